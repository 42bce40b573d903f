//! Conversion of commands to protobuf: the inverse of [`command`](super::command::command).

use bytes::Bytes;

use super::event::{self, unsigned};
use super::production_event::{self as production, text};
use super::{
    access, id_bytes, inventory, keys, market, master_data, planning, wire_accounting as accounting, wire_number,
    wire_venue as venue,
};
use crate::v1 as pb;
use counterfoil_core::command::{
    Body, ChangeMaterials, Command, CreateWorkOrder, Disassemble, EnterOrder, FirmPlan, LotChange, Material,
    MaterialChange, OrderRef, OrderTerms, OrderToFirm, PlacePurchaseOrder, ReceivePurchase, ReceiveStock, SetLot,
    SetMarketSchedule, SetPriceBands,
};
use counterfoil_core::event::{CommandDenied, Right};
use pb::command::Body as Wire;

/// Converts a command to the message that a client would send.
#[must_use]
pub fn command(command: &Command) -> pb::Command {
    let annotations = command.annotations.as_deref();
    let body = body(&command.body, annotations.map(accounting::annotations).unwrap_or_default());
    pb::Command { id: keys::given(command.id, annotations), linked: command.linked, body: Some(body) }
}

/// Converts a `CommandDenied` event.
pub(super) fn denied(denied: &CommandDenied) -> pb::CommandDenied {
    // The ledger's `EnterOrder` (an order with extra terms) is also a `NewOrder` in the API.
    let kind = denied.kind_name().replace("EnterOrder", "NewOrder");
    let body = denied.command.as_ref().map(|command| body(command, pb::Annotations::default()));
    pb::CommandDenied { kind, command: body.map(|body| pb::Command { body: Some(body), ..Default::default() }) }
}

fn body(body: &Body, notes: pb::Annotations) -> Wire {
    match body {
        Body::CreateAsset(it) => Wire::CreateAsset(event::create_asset(it)),
        Body::CreateAccount(it) => match &it.description {
            Some(description) => Wire::OpenAccount(accounting::open_account(it, description)),
            None => Wire::CreateAccount(event::create_account(it)),
        },
        Body::DescribeAccount(it) => Wire::DescribeAccount(accounting::describe_account(it)),
        Body::SetAccountState(it) => Wire::SetAccountState(event::set_account_state(it)),
        Body::SetAccountAsset(it) => Wire::SetAccountAsset(event::set_account_asset(it)),
        Body::CreateMarket(it) => Wire::CreateMarket(event::create_market(it)),
        Body::SetMarketPhase(it) => Wire::SetMarketPhase(event::set_market_phase(it)),
        Body::SetMarketSchedule(it) => Wire::SetMarketSchedule(set_market_schedule(it)),
        Body::SetPriceBands(it) => Wire::SetPriceBands(set_price_bands(it)),
        Body::SetTradingLimits(it) => Wire::SetTradingLimits(market::trading_limits(it)),
        Body::AmendMarket(it) => Wire::AmendMarket(venue::amend_market(it)),
        Body::DelistMarket(it) => Wire::DelistMarket(pb::DelistMarket { market_id: it.market.0 }),
        Body::SetFeeTier(it) => Wire::SetFeeTier(venue::set_fee_tier(it)),
        Body::AssignFeeTier(it) => Wire::AssignFeeTier(venue::assign_fee_tier(it)),
        Body::SuspendMarket(it) => Wire::SuspendMarket(venue::suspend_market(it)),
        Body::SetReferencePrice(it) => Wire::SetReferencePrice(venue::set_reference_price(it)),
        Body::SetAuctionRules(it) => Wire::SetAuctionRules(venue::set_auction_rules(it.market, it.rules, it.seed)),
        Body::SetTradingHours(it) => Wire::SetTradingHours(Box::new(venue::set_trading_hours(it))),

        Body::ReportTrade(it) => Wire::ReportTrade(venue::report_trade(it)),
        Body::ConfirmTrade(it) => {
            Wire::ConfirmTrade(pb::ConfirmTrade { account_id: it.account.0, report_id: it.report.0 })
        }
        Body::WithdrawTrade(it) => {
            Wire::WithdrawTrade(pb::WithdrawTrade { account_id: it.account.0, report_id: it.report.0 })
        }
        Body::CancelTrade(it) => venue::cancel_trade(it),

        Body::Transfer(it) => Wire::Transfer(event::transfer(it)),
        Body::PostPending(it) => Wire::PostPending(pb::PostPending {
            transfer_id: id_bytes(it.transfer),
            amount: it.amount.map_or(0, unsigned),
        }),
        Body::VoidPending(it) => Wire::VoidPending(pb::VoidPending { transfer_id: id_bytes(it.transfer) }),
        Body::ReverseTransfer(it) => Wire::ReverseTransfer(pb::ReverseTransfer {
            original_id: id_bytes(it.original),
            transfer: Some(event::transfer(&it.transfer)),
        }),

        Body::Transaction(it) => Wire::Transaction(accounting::transaction(it, notes)),
        Body::PostTransaction(it) => Wire::PostTransaction(Box::new(accounting::post_transaction(it, notes))),
        Body::VoidTransaction(it) => Wire::VoidTransaction(accounting::void_transaction(it, notes)),
        Body::IncreaseTransaction(it) => Wire::IncreaseTransaction(accounting::increase_transaction(it, notes)),
        Body::ReverseTransaction(it) => Wire::ReverseTransaction(Box::new(accounting::reverse_transaction(it, notes))),
        Body::ClosePeriod(it) => Wire::ClosePeriod(accounting::close_period(it)),

        Body::NewOrder(it) => Wire::NewOrder(event::new_order(it)),
        Body::EnterOrder(it) => Wire::NewOrder(enter_order(it)),
        Body::BuyPurchase(it) => {
            Wire::BuyPurchase(pb::BuyPurchase { purchase_id: it.purchase.0, order: Some(event::new_order(&it.order)) })
        }
        Body::ReplaceOrder(it) => Wire::ReplaceOrder(pb::ReplaceOrder {
            account_id: it.account.0,
            order: Some(order_reference(it.order)),
            quantity: it.quantity.0,
            limit_price: it.price.unwrap_or_default().0,
        }),
        Body::AmendOrder(it) => Wire::AmendOrder(pb::AmendOrder {
            account_id: it.account.0,
            order: Some(order_reference(it.order)),
            quantity: it.quantity.unwrap_or_default().0,
            limit_price: it.price.unwrap_or_default().0,
            stop_price: it.stop.unwrap_or_default().0,
        }),
        Body::CancelOrder(it) => {
            Wire::CancelOrder(pb::CancelOrder { account_id: it.account.0, order: Some(order_reference(it.order)) })
        }
        Body::MassCancel(it) => Wire::MassCancel(pb::MassCancel {
            account_id: it.account.0,
            market_id: it.market.map_or(0, |market| market.0),
            side: it.side.map_or(0, |side| wire_number!(side)),
        }),
        Body::CancelAllAfter(it) => Wire::CancelAllAfter(pb::CancelAllAfter {
            account_id: it.account.0,
            seconds: it.seconds,
            while_connected: false,
        }),
        Body::CancelSessionAfter(it) => Wire::CancelSessionAfter(pb::CancelSessionAfter {
            account_id: it.account.0,
            session_id: it.session.0,
            seconds: it.seconds,
            while_connected: false,
        }),

        Body::DefinePlant(it) => Wire::DefinePlant(production::define_plant(it)),
        Body::SetCalendar(it) => Wire::SetCalendar(production::set_calendar(it)),
        Body::DefineItem(it) => Wire::DefineItem(production::define_item(it)),
        Body::DefineBom(it) => Wire::DefineBom(production::define_bom(it)),
        Body::DescribeItem(it) => Wire::DescribeItem(Box::new(master_data::described(it))),
        Body::SetStockPolicy(it) => Wire::SetStockPolicy(master_data::stock_policy_set(it)),
        Body::SetWorkCentre(it) => Wire::SetWorkCentre(master_data::work_centre_set(it)),

        Body::ReceiveStock(it) => Wire::ReceiveStock(receive_stock(it)),
        Body::IssueStock(it) => Wire::IssueStock(pb::IssueStock {
            location_id: it.location.0,
            asset_id: it.asset.0,
            quantity: it.quantity.0,
            to_account_id: it.to.0,
            lot: text(it.lot),
        }),
        Body::AdjustStock(it) => Wire::AdjustStock(pb::AdjustStock {
            location_id: it.location.0,
            asset_id: it.asset.0,
            difference: it.difference.0,
            lot: text(it.lot),
            reason: it.reason.to_string(),
        }),
        Body::CountStock(it) => Wire::CountStock(pb::CountStock {
            location_id: it.location.0,
            asset_id: it.asset.0,
            counted: it.counted.0,
            lot: text(it.lot),
            reason: it.reason.to_string(),
        }),
        Body::ScrapStock(it) => Wire::ScrapStock(pb::ScrapStock {
            location_id: it.location.0,
            asset_id: it.asset.0,
            quantity: it.quantity.0,
            lot: text(it.lot),
            reason: it.reason.to_string(),
        }),
        Body::MoveStock(it) => Wire::MoveStock(pb::MoveStock {
            from_location_id: it.from.0,
            to_location_id: it.to.0,
            asset_id: it.asset.0,
            quantity: it.quantity.0,
            lot: text(it.lot),
        }),
        Body::ReceiveGoods(it) => Wire::ReceiveGoods(Box::new(inventory::to_receive_goods(it))),
        Body::Salvage(it) => Wire::Salvage(inventory::to_salvage(it)),
        Body::UpdateItem(it) => Wire::UpdateItem(Box::new(inventory::to_update_item(it))),
        Body::PlacePricedOrder(it) => Wire::PlacePricedOrder(inventory::to_priced_order(it)),
        Body::ReleaseIssuedLot(it) => Wire::ReleaseIssuedLot(inventory::to_release(it)),
        Body::RevalueStock(it) => Wire::RevalueStock(inventory::to_revalue_stock(it)),
        Body::CarryOverValue(it) => Wire::CarryOverValue(inventory::to_carry_over(it)),
        Body::SetLot(it) => Wire::SetLot(set_lot(it)),
        Body::Disassemble(it) => Wire::Disassemble(disassemble(it)),

        Body::CreateWorkOrder(it) => Wire::CreateWorkOrder(create_work_order(it)),
        Body::ReleaseWorkOrder(it) => {
            Wire::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id: it.work_order.0, partial: it.partial })
        }
        Body::SetWorkOrder(it) => {
            Wire::SetWorkOrder(pb::SetWorkOrder { work_order_id: it.work_order.0, change: wire_number!(it.change) })
        }
        Body::IssueMaterials(it) => Wire::IssueMaterials(pb::IssueMaterials {
            work_order_id: it.work_order.0,
            materials: it.materials.iter().map(material).collect(),
        }),
        Body::ReturnMaterials(it) => Wire::ReturnMaterials(pb::ReturnMaterials {
            work_order_id: it.work_order.0,
            material: Some(material(&it.material)),
        }),
        Body::ReportOperation(it) => Wire::ReportOperation(pb::ReportOperation {
            work_order_id: it.work_order.0,
            operation: it.operation,
            good: it.good.0,
            scrap: it.scrap.0,
        }),
        Body::CompleteWorkOrder(it) => Wire::CompleteWorkOrder(pb::CompleteWorkOrder {
            work_order_id: it.work_order.0,
            good: it.good.0,
            scrap: it.scrap.0,
            loss: it.loss.0,
            lot: text(it.lot),
        }),
        Body::UndoCompletion(it) => Wire::UndoCompletion(pb::UndoCompletion {
            work_order_id: it.work_order.0,
            good: it.good.0,
            scrap: it.scrap.0,
            loss: it.loss.0,
            lot: text(it.lot),
        }),
        Body::ReplanWorkOrder(it) => Wire::ReplanWorkOrder(pb::ReplanWorkOrder {
            work_order_id: it.work_order.0,
            quantity: it.quantity.0,
            start_day: it.start.0,
            due_day: it.due.0,
        }),
        Body::ChangeMaterials(it) => Wire::ChangeMaterials(change_materials(it)),

        Body::CreatePlan(it) => Wire::CreatePlan(pb::CreatePlan { plant_id: it.plant.0, name: it.name.to_string() }),
        Body::SetPlanLines(it) => Wire::SetPlanLines(planning::lines_set(it)),
        Body::FirmPlan(it) => Wire::FirmPlan(firm_plan(it)),
        Body::ClosePlan(it) => Wire::ClosePlan(pb::ClosePlan { plan_id: it.plan.0 }),
        Body::PlaceCustomerOrder(it) => Wire::PlaceCustomerOrder(pb::PlaceCustomerOrder {
            plant_id: it.plant.0,
            customer_account_id: it.customer.0,
            number: it.number.to_string(),
            lines: it.lines.iter().map(planning::line).collect(),
        }),

        Body::PlacePurchaseOrder(it) => Wire::PlacePurchaseOrder(place_purchase_order(it)),
        Body::ConfirmPurchase(it) => Wire::ConfirmPurchase(pb::ConfirmPurchase {
            purchase_id: it.purchase.0,
            quantity: it.quantity.0,
            due_day: it.due.0,
        }),
        Body::ReceivePurchase(it) => Wire::ReceivePurchase(receive_purchase(it)),
        Body::ReturnPurchase(it) => Wire::ReturnPurchase(pb::ReturnPurchase {
            purchase_id: it.purchase.0,
            quantity: it.quantity.0,
            lot: text(it.lot),
            reason: it.reason.to_string(),
            replace: it.replace,
        }),
        Body::LinkPurchase(it) => Wire::LinkPurchase(pb::LinkPurchase {
            purchase_id: it.purchase.0,
            client_order_id: it.order.map(id_bytes).unwrap_or_default(),
        }),
        Body::ClosePurchase(it) => Wire::ClosePurchase(pb::ClosePurchase { purchase_id: it.purchase.0 }),

        Body::SetRole(it) if let Some(prefix) = &it.prefix => Wire::SetPrefixRole(pb::SetPrefixRole {
            principal: it.principal.to_string(),
            role: wire_number!(it.role),
            name_prefix: prefix.to_string(),
            granted: it.granted,
        }),
        Body::SetRole(it) => Wire::SetRole(pb::SetRole {
            principal: it.principal.to_string(),
            right: Some(access::to_right(Right { role: it.role, over: it.over })),
            granted: it.granted,
        }),
        Body::SuspendPrincipal(it) => Wire::SuspendPrincipal(pb::SuspendPrincipal {
            principal: it.principal.to_string(),
            suspended: it.suspended,
        }),
        Body::AddToken(it) => Wire::AddToken(pb::AddToken {
            principal: it.principal.to_string(),
            secret_hash: Bytes::copy_from_slice(&it.hash),
            expires_at: it.expires_at.map_or(0, |time| time.0),
        }),
        Body::RemoveToken(it) => Wire::RemoveToken(pb::RemoveToken { token_id: id_bytes(it.token) }),
        Body::SetKeyWindow(it) => Wire::SetKeyWindow(pb::SetKeyWindow { seconds: it.seconds.unwrap_or(0) }),
        Body::SetAccess(it) => Wire::SetAccess(pb::SetAccess { enabled: it.enabled }),
        Body::AddAuditEntry(it) => Wire::AddAuditEntry(access::to_audit_entry(it)),
    }
}

pub(super) fn set_market_schedule(set: &SetMarketSchedule) -> pb::SetMarketSchedule {
    let changes = set.changes.iter().copied().map(market::phase_change).collect();
    pb::SetMarketSchedule { market_id: set.market.0, changes }
}

pub(super) fn set_price_bands(set: &SetPriceBands) -> pb::SetPriceBands {
    pb::SetPriceBands { market_id: set.market.0, bands: market::price_bands(set.bands) }
}

fn enter_order(enter: &EnterOrder) -> pb::NewOrder {
    let terms = event::order_terms(&OrderTerms::of(&enter.terms));
    pb::NewOrder {
        stop_price: terms.stop_price,
        display_quantity: terms.display_quantity,
        trail: terms.trail,
        stop_limit_price: terms.stop_limit_price,
        stop_worst_price: terms.stop_worst_price,
        trail_rate: terms.trail_rate,
        activation_price: terms.activation_price,
        session_id: terms.session_id,
        ..event::new_order(&enter.order)
    }
}

fn order_reference(order: OrderRef) -> pb::OrderReference {
    use pb::order_reference::Reference;
    let reference = match order {
        OrderRef::OrderId(id) => Reference::OrderId(id.0),
        OrderRef::ClientOrderId(id) => Reference::ClientOrderId(id_bytes(id)),
    };
    pb::OrderReference { reference: Some(reference) }
}

pub(super) fn set_lot(set: &SetLot) -> pb::SetLot {
    use pb::set_lot::Change;
    let change = match set.change {
        LotChange::Expires(None) => Change::NeverExpires(true),
        LotChange::Expires(Some(day)) => Change::ExpiresDay(day.0),
        LotChange::Quarantine(reason) => Change::Quarantine(reason.to_string()),
        LotChange::Release(reason) => Change::Release(reason.to_string()),
    };
    pb::SetLot { asset_id: set.asset.0, lot: set.lot.to_string(), change: Some(change) }
}

fn material(material: &Material) -> pb::Material {
    pb::Material { component_id: material.component.0, quantity: material.quantity.0, lot: text(material.lot) }
}

fn create_work_order(order: &CreateWorkOrder) -> pb::CreateWorkOrder {
    pb::CreateWorkOrder {
        plant_id: order.plant.0,
        product_id: order.product.0,
        quantity: order.quantity.0,
        version: order.version.map(|version| version.0),
        location_id: order.location.0,
        output_id: order.output.0,
        start_day: order.start.0,
        due_day: order.due.0,
        backflush: order.backflush,
        optional: order.optional,
        over_issue: wire_number!(order.over_issue),
    }
}

pub(super) fn change_materials(command: &ChangeMaterials) -> pb::ChangeMaterials {
    use pb::change_materials::Change;
    let change = match command.change {
        MaterialChange::Require(required) => Change::Required(required.0),
        MaterialChange::Substitute(it) => {
            Change::Substitution(pb::Substitution { quantity: it.quantity.0, substitute_id: it.by.0 })
        }
    };
    pb::ChangeMaterials { work_order_id: command.work_order.0, component_id: command.component.0, change: Some(change) }
}

fn firm_plan(firm: &FirmPlan) -> pb::FirmPlan {
    pb::FirmPlan {
        plan_id: firm.plan.0,
        computed_at: firm.computed_at.0,
        location_id: firm.location.0,
        output_id: firm.output.0,
        backflush: firm.backflush,
        over_issue: wire_number!(firm.over_issue),
        orders: firm.orders.iter().map(order_to_firm).collect(),
        more: firm.more,
    }
}

fn order_to_firm(order: &OrderToFirm) -> pb::OrderToFirm {
    let pegs = order.pegs.iter().map(|peg| pb::DemandPeg {
        plan_id: peg.plan.0,
        line_id: peg.line.0,
        quantity: peg.quantity.0,
    });
    pb::OrderToFirm {
        item_id: order.item.0,
        version: order.version.map(|version| version.0),
        quantity: order.quantity.0,
        release_day: order.release.0,
        due_day: order.due.0,
        pegs: pegs.collect(),
    }
}

pub(super) fn receive_stock(it: &ReceiveStock) -> pb::ReceiveStock {
    pb::ReceiveStock {
        location_id: it.location.0,
        asset_id: it.asset.0,
        quantity: it.quantity.0,
        from_account_id: it.from.0,
        lot: text(it.lot),
    }
}

pub(super) fn receive_purchase(it: &ReceivePurchase) -> pb::ReceivePurchase {
    pb::ReceivePurchase {
        purchase_id: it.purchase.0,
        quantity: it.quantity.0,
        receipt: it
            .receipt
            .map(|receipt| pb::PurchaseReceipt { from_account_id: receipt.from.0, lot: text(receipt.lot) }),
    }
}

pub(super) fn disassemble(it: &Disassemble) -> pb::Disassemble {
    pb::Disassemble {
        location_id: it.location.0,
        product: Some(material(&it.product)),
        recovered: it.recovered.iter().map(material).collect(),
    }
}

pub(super) fn place_purchase_order(order: &PlacePurchaseOrder) -> pb::PlacePurchaseOrder {
    let lines = order.lines.iter().map(|line| pb::PurchaseOrderLine {
        purchase_id: line.planned.map_or(0, |purchase| purchase.0),
        item_id: line.item.0,
        quantity: line.quantity.0,
        due_day: line.due.0,
        price: line.price.0,
    });
    pb::PlacePurchaseOrder {
        plant_id: order.plant.0,
        location_id: order.location.0,
        supplier_account_id: order.supplier.0,
        number: order.number.to_string(),
        lines: lines.collect(),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use counterfoil_rng::Rng;
    use counterfoil_testkit::generate::Generator;
    use counterfoil_testkit::session::Session;

    use super::*;

    #[test]
    fn every_kind_of_command_round_trips() {
        let mut kinds = BTreeSet::from(["AddAuditEntry", "CarryOverValue"]);
        for seed in 0..200 {
            let mut generator = Generator::new(seed);
            generator.swarm.fractions = true;
            let (mut session, rng) = (Session::with(generator).unaudited(), &mut Rng::new(seed));
            // The commands that enable access control are generated but not applied.
            session.generator.access_preamble(rng, &session.fold);
            for _ in 0..100 {
                let sent = session.generator.access_proposals(rng, &session.fold).remove(0);
                if !matches!(sent.commands[..], [Command { body: Body::SetAccess(_), .. }]) {
                    session.propose(sent.time, sent.commands);
                }
            }
            for original in &session.generator.sent {
                // The generator also produces commands that validation refuses.
                if let Ok(converted) = super::super::command::command(&command(original)) {
                    assert_eq!(&converted, original);
                    kinds.insert(original.body.name());
                }
            }
        }
        let missing: Vec<_> = Body::VARIANTS.iter().filter(|(_, name)| !kinds.contains(name)).collect();
        assert!(missing.is_empty(), "not generated: {missing:?}");
    }
}
