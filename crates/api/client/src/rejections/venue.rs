//! Explains the rejections of fee tiers, stop amendments, cancel timers, trade reports and trade cancellations.

use std::collections::BTreeSet;

use super::{available, get_account, join, market_rule, notional, with_code};
use crate::Client;
use crate::api::command::Body;
use crate::api::{self, Rejection, Side};
use crate::format::enum_name;
use crate::names::{Market, Names};

/// The maximum number of fee tiers that an explanation names.
const TIERS_NAMED: usize = 10;

/// Returns the numbers for a rejected command of this area.
pub async fn numbers(client: &Client, names: &mut Names, body: &Body, rejection: Rejection) -> Option<String> {
    match (body, rejection) {
        (_, Rejection::UnknownFeeTier | Rejection::FeeTiersAboveMax) => fee_tiers(client, names).await,
        (Body::SetReferencePrice(it), Rejection::PriceNotOnTick) => {
            market_rule(rejection, &names.market_by_id(it.market_id).await.ok()?, &priced_at(it.price))
        }
        (Body::AmendOrder(it), Rejection::NoStopPrice) => {
            let request =
                api::GetOrderRequest { account_id: it.account_id, order: it.order.clone(), consistency: None };
            let order = client.get_order(request).await.ok()?.order?;
            let state = match order {
                api::Order { trail: 1.., .. } | api::Order { trail_rate: 1.., .. } => "is a trailing stop",
                api::Order { stop_price: 0, .. } => "has no stop price",
                api::Order { waiting: true, .. } => "has reached its stop price, and triggers in continuous trading",
                _ => "has already reached its stop price",
            };
            Some(format!("Order {} {state}.", order.order_id))
        }
        (Body::CancelSessionAfter(api::CancelSessionAfter { account_id, .. }), Rejection::SessionTimersAboveMax) => {
            let request = api::GetCancelTimersRequest { account_id: *account_id, consistency: None };
            let timers = client.get_cancel_timers(request).await.ok()?.sessions.len();
            Some(format!("Account {account_id} currently has {timers} cancel-on-disconnect timers."))
        }
        (Body::ReportTrade(it), Rejection::InsufficientAvailable) => {
            let market = names.market_by_id(it.market_id).await.ok()?;
            let value = notional(&market, &priced_at(it.price), it.quantity)?;
            let buyer = (it.reporter() != Side::Sell).then_some(it.buyer_account_id);
            let seller = (it.reporter() != Side::Buy).then_some(it.seller_account_id);
            Some(deliveries(client, names, &market, (buyer, value), (seller, it.quantity)).await)
        }
        (Body::ConfirmTrade(it), Rejection::InsufficientAvailable) => {
            let terms = get_report(client, it.report_id).await?.terms?;
            let market = names.market_by_id(terms.market_id).await.ok()?;
            let own = |account_id| (account_id == it.account_id).then_some(account_id);
            let buyer = (own(terms.buyer_account_id), terms.notional.into());
            Some(deliveries(client, names, &market, buyer, (own(terms.seller_account_id), terms.quantity)).await)
        }
        (
            Body::ConfirmTrade(api::ConfirmTrade { report_id, .. })
            | Body::WithdrawTrade(api::WithdrawTrade { report_id, .. }),
            Rejection::UnknownReport | Rejection::ReportNotUnconfirmed,
        ) => report_state(&get_report(client, *report_id).await?),
        (
            Body::CancelTrade(api::CancelTrade { trade_id, .. })
            | Body::CorrectTrade(api::CorrectTrade { trade_id, .. }),
            Rejection::TradeCancelled | Rejection::ProceedsSpent,
        ) => trade_state(client, names, *trade_id).await,
        _ => None,
    }
}

fn priced_at(price: u64) -> api::NewOrder {
    api::NewOrder { pricing: Some(api::new_order::Pricing::LimitPrice(price)), ..api::NewOrder::default() }
}

async fn fee_tiers(client: &Client, names: &mut Names) -> Option<String> {
    if !names.caller().await.ok()?.reads(api::right::Over::Everything(true)) {
        return None;
    }
    let rates = client.list_fee_tiers(api::ListFeeTiersRequest::default()).await.ok()?.tiers;
    let tiers: Vec<&str> = BTreeSet::from_iter(rates.iter().map(|it| it.tier.as_str())).into_iter().collect();
    Some(match tiers.len() {
        0 => "There are currently no fee tiers.".to_owned(),
        1..=TIERS_NAMED => format!("The fee tiers are currently: {}.", tiers.join(", ")),
        count => format!("There are currently {count} fee tiers with {} sets of rates.", rates.len()),
    })
}

async fn get_report(client: &Client, report_id: u64) -> Option<api::TradeReport> {
    client.get_trade_report(api::GetTradeReportRequest { report_id, consistency: None }).await.ok()?.report
}

fn report_state(report: &api::TradeReport) -> Option<String> {
    let terms = report.terms?;
    let state = match (report.state(), report.reporter()) {
        (api::ReportState::Unconfirmed, Side::Buy) => {
            format!("waiting for account {} to confirm", terms.seller_account_id)
        }
        (api::ReportState::Unconfirmed, _) => format!("waiting for account {} to confirm", terms.buyer_account_id),
        (state, _) => enum_name(state.as_str_name(), "REPORT_STATE"),
    };
    Some(format!("Report {} is currently {state}.", report.report_id))
}

/// Describes what each side of a reported trade delivers, and the balances of the accounts that are given.
async fn deliveries(
    client: &Client,
    names: &mut Names,
    market: &Market,
    (buyer, value): (Option<u64>, i128),
    (seller, quantity): (Option<u64>, u64),
) -> String {
    let (value, quantity) = (with_code(value, &market.quote), with_code(quantity, &market.base));
    let text = format!("The buyer pays {value} plus fees, and the seller delivers {quantity}.");
    with_balances(client, names, text, [(buyer, &market.quote), (seller, &market.base)]).await
}

/// Describes what replaced a cancelled trade, or what the sides of a valid trade would have to return.
async fn trade_state(client: &Client, names: &mut Names, trade_id: u64) -> Option<String> {
    let response = client.get_trade(api::GetTradeRequest { trade_id, consistency: None }).await.ok()?;
    match (response.cancelled_sequence, response.correction_trade_id) {
        (0, _) => {}
        (sequence, 0) => return Some(format!("Trade {trade_id} was cancelled at sequence {sequence}.")),
        (_, correction) => return Some(format!("Trade {trade_id} was replaced by trade {correction}.")),
    }
    let terms = response.trade?.terms?;
    let market = names.market_by_id(terms.market_id).await.ok()?;
    let proceeds = i128::from(terms.notional) - i128::from(terms.fees.unwrap_or_default().seller_fee);
    let (quantity, proceeds) = (with_code(terms.quantity, &market.base), with_code(proceeds, &market.quote));
    let before_fees = if terms.seller_fee_hidden { " before fees" } else { "" };
    let text = format!("The buyer received {quantity} and the seller {proceeds}{before_fees}.");
    let sides = [(terms.buyer_account_id, &market.base), (terms.seller_account_id, &market.quote)];
    Some(with_balances(client, names, text, sides.map(|(id, asset)| ((id != 0).then_some(id), asset))).await)
}

async fn with_balances(
    client: &Client,
    names: &mut Names,
    mut text: String,
    sides: [(Option<u64>, &api::Asset); 2],
) -> String {
    for (account_id, asset) in sides {
        let Some(account_id) = account_id else { continue };
        text = join(text, get_account(client, names, account_id).await.map(|account| available(&account, asset)));
    }
    text
}
