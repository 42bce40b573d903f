//! Describes what a denied command attempted, as a noun phrase: `transfer of 5.00 USD from account 1 to 2`.

use counterfoil_proto::convert::keys;

use super::{Labels, changes, plural};
use crate::accounting::name_or_number;
use crate::api::command::Body;
use crate::api::receive_goods::Receipt;
use crate::format::enum_name;
use crate::{api, id_to_hex};

/// The maximum number of legs that the description of a transaction lists.
const LEGS_DESCRIBED: usize = 3;

/// Describes a denied command. A command that was too large to record is described by its kind alone.
pub fn describe(denied: &api::CommandDenied, labels: &Labels) -> String {
    let body = denied.command.as_ref().and_then(|command| command.body.as_ref());
    let described = body.and_then(|body| {
        let change = changes::of_command(body, labels).map(|change| change.attempted());
        change.or_else(|| [accounting, trading, stock, production].iter().find_map(|describe| describe(body, labels)))
    });
    described.unwrap_or_else(|| format!("{} command", denied.kind))
}

/// Formats a reference to a command: its text key in quotes, or its id in hexadecimal.
fn key(given: &[u8]) -> String {
    keys::as_text(given).map_or_else(|| id_to_hex(given), |key| format!("\"{key}\""))
}

fn transaction(it: &api::Transaction, labels: &Labels) -> String {
    let leg = |leg: &api::Leg| {
        let (up_to, amount) = (if leg.up_to { "up to " } else { "" }, labels.amount(leg.asset_id, leg.amount));
        let from = name_or_number(&leg.debit_account, leg.debit_account_id);
        format!("{up_to}{amount} from account {from} to {}", name_or_number(&leg.credit_account, leg.credit_account_id))
    };
    let mut legs: Vec<String> = it.legs.iter().take(LEGS_DESCRIBED).map(leg).collect();
    if it.legs.len() > LEGS_DESCRIBED {
        legs.push(plural(it.legs.len() - LEGS_DESCRIBED, "more leg"));
    }
    format!("{}transaction of {}", if it.pending { "pending " } else { "" }, legs.join(" and "))
}

fn accounting(body: &Body, labels: &Labels) -> Option<String> {
    Some(match body {
        Body::Transaction(it) => transaction(it, labels),
        Body::PostTransaction(it) => format!("posting of pending transaction {}", key(&it.transaction_id)),
        Body::VoidTransaction(it) => format!("voiding of pending transaction {}", key(&it.transaction_id)),
        Body::IncreaseTransaction(it) => format!("increase of pending transaction {}", key(&it.transaction_id)),
        Body::ReverseTransaction(it) => format!("reversal of transaction {}", key(&it.original_id)),
        _ => return None,
    })
}

fn transfer(it: &api::Transfer, labels: &Labels) -> String {
    let (pending, amount) = (if it.pending { "pending " } else { "" }, labels.amount(it.asset_id, it.amount));
    format!("{pending}transfer of {amount} from account {} to {}", it.debit_account_id, it.credit_account_id)
}

fn new_order(it: &api::NewOrder, labels: &Labels) -> String {
    use api::new_order::Pricing;
    let price = |price| labels.price(it.market_id, price);
    let pricing = match it.pricing {
        Some(Pricing::LimitPrice(limit)) => format!(" at a limit of {}", price(limit)),
        Some(Pricing::WorstPrice(worst)) => format!(" at no worse than {}", price(worst)),
        Some(Pricing::QuoteBudget(budget)) => format!(" with a budget of {}", price(budget)),
        None => String::new(),
    };
    let (side, quantity) = (enum_name(it.side().as_str_name(), "SIDE"), labels.quantity(it.market_id, it.quantity));
    format!("order to {side} {quantity}{pricing} in {} for account {}", labels.market(it.market_id), it.account_id)
}

fn order(account_id: u64, order: Option<&api::OrderReference>) -> String {
    use api::order_reference::Reference;
    let order = match order.and_then(|order| order.reference.as_ref()) {
        Some(Reference::OrderId(id)) => format!("order {id}"),
        Some(Reference::ClientOrderId(id)) => format!("client order {}", key(id)),
        None => "an order".to_owned(),
    };
    format!("{order} of account {account_id}")
}

fn trading(body: &Body, labels: &Labels) -> Option<String> {
    Some(match body {
        Body::Transfer(it) => transfer(it, labels),
        Body::PostPending(it) => format!("posting of pending transfer {}", key(&it.transfer_id)),
        Body::VoidPending(it) => format!("voiding of pending transfer {}", key(&it.transfer_id)),
        Body::ReverseTransfer(it) => {
            format!("{} to reverse transfer {}", transfer(it.transfer.as_ref()?, labels), key(&it.original_id))
        }
        Body::NewOrder(it) => new_order(it, labels),
        Body::BuyPurchase(it) => {
            format!("{}, to fill purchase {}", new_order(it.order.as_ref()?, labels), it.purchase_id)
        }
        Body::ReplaceOrder(it) => format!("replacement of {}", order(it.account_id, it.order.as_ref())),
        Body::AmendOrder(it) => format!("amendment of {}", order(it.account_id, it.order.as_ref())),
        Body::CancelSessionAfter(it) => {
            let timer = format!("the cancel timer of session {} of account {}", it.session_id, it.account_id);
            match it.seconds {
                0 => format!("disabling of {timer}"),
                seconds => format!("setting of {timer} to {seconds} s"),
            }
        }
        Body::CancelOrder(it) => format!("cancellation of {}", order(it.account_id, it.order.as_ref())),
        Body::MassCancel(it) => {
            let side = match it.side() {
                api::Side::Unspecified => String::new(),
                side => enum_name(side.as_str_name(), "SIDE") + " ",
            };
            let market = if it.market_id == 0 { String::new() } else { format!(" in {}", labels.market(it.market_id)) };
            format!("cancellation of all {side}orders of account {}{market}", it.account_id)
        }
        Body::CancelAllAfter(it) if it.seconds == 0 => {
            format!("disabling of the dead man's switch of account {}", it.account_id)
        }
        Body::CancelAllAfter(it) => {
            format!("cancellation of all orders of account {} after {} s", it.account_id, it.seconds)
        }
        _ => return None,
    })
}

fn stock(body: &Body, labels: &Labels) -> Option<String> {
    let goods = |asset_id, quantity: i128, lot: &str| {
        let quantity = labels.amount(asset_id, quantity);
        if lot.is_empty() { quantity } else { format!("{quantity} (lot {lot})") }
    };
    Some(match body {
        Body::ReceiveStock(it) => {
            let goods = goods(it.asset_id, it.quantity.into(), &it.lot);
            format!("receipt of {goods} from account {} into location {}", it.from_account_id, it.location_id)
        }
        Body::IssueStock(it) => {
            let goods = goods(it.asset_id, it.quantity.into(), &it.lot);
            format!("issue of {goods} from location {} to account {}", it.location_id, it.to_account_id)
        }
        Body::MoveStock(it) => {
            let goods = goods(it.asset_id, it.quantity.into(), &it.lot);
            format!("move of {goods} from location {} to {}", it.from_location_id, it.to_location_id)
        }
        Body::AdjustStock(it) => {
            format!(
                "adjustment of location {} by {}",
                it.location_id,
                goods(it.asset_id, it.difference.into(), &it.lot)
            )
        }
        Body::CountStock(it) => {
            format!("count of {} in location {}", goods(it.asset_id, it.counted.into(), &it.lot), it.location_id)
        }
        Body::ScrapStock(it) => {
            format!("scrapping of {} in location {}", goods(it.asset_id, it.quantity.into(), &it.lot), it.location_id)
        }
        Body::Disassemble(it) => {
            let product = it.product.as_ref()?;
            let goods = goods(product.component_id, product.quantity.into(), &product.lot);
            format!("disassembly of {goods} in location {}", it.location_id)
        }
        Body::ReceiveGoods(it) => {
            return match it.receipt.clone()? {
                Receipt::Stock(it) => stock(&Body::ReceiveStock(it), labels),
                Receipt::Purchase(it) => production(&Body::ReceivePurchase(it), labels),
            };
        }
        Body::Salvage(it) => {
            format!("{} with a release of the parts", stock(&Body::Disassemble(it.disassemble.clone()?), labels)?)
        }
        Body::ReleaseIssuedLot(it) => {
            format!("release of lot {} of {} for work order {}", it.lot, labels.asset(it.asset_id), it.work_order_id)
        }
        Body::RevalueStock(it) => {
            format!("revaluation of {} in {}", labels.asset(it.item_id), labels.plant(it.plant_id))
        }
        Body::UpdateItem(it) => format!("change of item {}", labels.asset(it.describe.as_ref()?.asset_id)),
        Body::SetLot(it) => {
            format!("change of the expiry or quarantine of lot {} of {}", it.lot, labels.asset(it.asset_id))
        }
        _ => return None,
    })
}

fn production(body: &Body, labels: &Labels) -> Option<String> {
    Some(match body {
        Body::CreateWorkOrder(it) => {
            let product = labels.amount(it.product_id, it.quantity);
            format!("creation of a work order for {product} in {}", labels.plant(it.plant_id))
        }
        Body::ReleaseWorkOrder(it) => format!("release of work order {}", it.work_order_id),
        Body::SetWorkOrder(it) => {
            let change = enum_name(it.change().as_str_name(), "WORK_ORDER_CHANGE");
            format!("command to {change} work order {}", it.work_order_id)
        }
        Body::IssueMaterials(it) => format!("issue of materials to work order {}", it.work_order_id),
        Body::ReturnMaterials(it) => format!("return of materials from work order {}", it.work_order_id),
        Body::ChangeMaterials(it) => format!("change of the materials of work order {}", it.work_order_id),
        Body::ReportOperation(it) => format!("report on operation {} of work order {}", it.operation, it.work_order_id),
        Body::CompleteWorkOrder(it) => format!("completion of work order {}", it.work_order_id),
        Body::UndoCompletion(it) => format!("undoing of a completion of work order {}", it.work_order_id),
        Body::ReplanWorkOrder(it) => format!("replanning of work order {}", it.work_order_id),
        Body::CreatePlan(it) => format!("creation of plan {} in {}", it.name, labels.plant(it.plant_id)),
        Body::SetPlanLines(it) => {
            format!("change of {} of plan {}", plural(it.set.len() + it.remove_line_ids.len(), "line"), it.plan_id)
        }
        Body::FirmPlan(it) => format!("firming of plan {}", it.plan_id),
        Body::ClosePlan(it) => format!("closing of plan {}", it.plan_id),
        Body::PlaceCustomerOrder(it) => {
            format!(
                "customer order {} of account {} in {}",
                it.number,
                it.customer_account_id,
                labels.plant(it.plant_id)
            )
        }
        Body::PlacePurchaseOrder(it) => {
            format!(
                "purchase order {} with account {} in {}",
                it.number,
                it.supplier_account_id,
                labels.plant(it.plant_id)
            )
        }
        Body::PlacePricedOrder(it) => return production(&Body::PlacePurchaseOrder(it.order.clone()?), labels),
        Body::ConfirmPurchase(it) => format!("confirmation of purchase {}", it.purchase_id),
        Body::ReceivePurchase(it) => format!("receipt of goods for purchase {}", it.purchase_id),
        Body::ReturnPurchase(it) => format!("return of goods of purchase {}", it.purchase_id),
        Body::LinkPurchase(it) => format!("change of the buy order of purchase {}", it.purchase_id),
        Body::ClosePurchase(it) => format!("closing of purchase {}", it.purchase_id),
        _ => return None,
    })
}
