//! The order page, order lists, and command results.

use std::collections::HashMap;
use std::time::Duration;

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use pb::event::Body;
use tokio::time::timeout;
use tonic::Status;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::api::orders::request;
use crate::api::principals::Principals;
use crate::api::viewer::Viewer;
use crate::format::{count, describe, hex, percent, time};
use crate::http::query::Query;
use crate::view::accounts::link;
use crate::view::orders::{cancel_explanation, order_actions, side, status, trade_tags};
use crate::view::page::{Page, PageError, Section};
use crate::view::table::head;
use crate::view::transactions::{id_label, text_entry, transaction_link, transfer_link};

/// The time limit for searching the journal for an order's history.
const SEARCH_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The maximum number of events shown in an order's history.
const STEPS_SHOWN: usize = 200;

/// Markets by id, with the assets that they trade.
#[derive(Debug, Default)]
pub struct Markets {
    markets: HashMap<u32, pb::Market>,
    assets: Assets,
}

/// Fetches the markets of these orders.
pub async fn markets(client: &ApiClient, orders: &[pb::Order]) -> Result<Markets, Status> {
    let mut markets = HashMap::new();
    for order in orders {
        if markets.contains_key(&order.market_id) {
            continue;
        }
        let key = Some(pb::get_market_request::Key::MarketId(order.market_id));
        let answer = client.call_optional(pb::GetMarketRequest { key, consistency: client.read_consistency() }).await?;
        markets.insert(order.market_id, answer.and_then(|answer| answer.market).unwrap_or_default());
    }
    let assets =
        client.assets(markets.values().flat_map(|market| [market.base_asset_id, market.quote_asset_id])).await?;
    Ok(Markets { markets, assets })
}

impl Markets {
    fn quantity(&self, order: &pb::Order, quantity: u64) -> String {
        self.assets.amount(self.markets.get(&order.market_id).map_or(0, |market| market.base_asset_id), quantity)
    }

    fn money(&self, order: &pb::Order, amount: impl Into<i128>) -> String {
        self.assets.amount(self.markets.get(&order.market_id).map_or(0, |market| market.quote_asset_id), amount)
    }

    /// Formats a price in an order's market.
    fn at(&self, order: &pb::Order, price: u64) -> String {
        let market = self.markets.get(&order.market_id);
        let scale = market.map_or(0, |it| u32::from(self.assets.scale(it.quote_asset_id)) + it.price_decimals);
        crate::format::grouped(&counterfoil_client::amounts::format(price, scale))
    }

    fn link(&self, id: u32) -> Html {
        let symbol = self.markets.get(&id).map_or_else(String::new, |market| market.symbol.clone());
        html! {
            a href=(format!("/markets/{id}")) {
                (if symbol.is_empty() { format!("market {id}") } else { symbol })
            }
        }
    }

    fn price(&self, order: &pb::Order) -> String {
        use pb::order::Pricing;
        match order.pricing {
            Some(Pricing::LimitPrice(price)) => self.at(order, price),
            Some(Pricing::WorstPrice(price)) => format!("market, worst price {}", self.at(order, price)),
            Some(Pricing::QuoteBudget(budget)) => format!("market, budget {}", self.money(order, budget)),
            None => "market".to_owned(),
        }
    }
}

/// Renders a table of orders. With `may_trade`, each open order has links that amend and cancel it.
pub fn list(orders: &[pb::Order], markets: &Markets, may_trade: bool) -> Html {
    html! {
        @if orders.is_empty() {
            p.quiet { "No orders." }
        } @else {
            div.table {
                table {
                    (head("Order | Market | Side | Price: | Quantity: | Open: | Status | Created (UTC) | "))
                    tbody {
                        @for order in orders {
                            tr {
                                td {
                                    a href=(format!("/orders/{}", order.order_id)) { (order.order_id) }
                                    @if !order.client_order_key.is_empty() {
                                        " " (id_label(&order.client_order_id, &order.client_order_key))
                                    }
                                }
                                td { (markets.link(order.market_id)) }
                                td { (side(order.side)) }
                                td.number { (markets.price(order)) }
                                td.number { (markets.quantity(order, order.quantity)) }
                                td.number { (markets.quantity(order, order.open)) }
                                td title=[cancel_explanation(order.end_reason)] {
                                    (status(order))
                                    @if order.end_reason != 0 {
                                        span.quiet { " " (describe!(pb::CancelReason, "CANCEL_REASON", order.end_reason)) }
                                    }
                                }
                                td {
                                    time { (time(order.accepted_at)) }
                                }
                                td.number {
                                    @if may_trade && order.open != 0 { (order_actions(order, &Query::default())) }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Renders an order's page, including its history.
pub async fn order(client: &ApiClient, viewer: &Viewer, order_id: u64) -> Result<Page, PageError> {
    let answer = client.call(request(client, order_id)).await?;
    let order = answer.order.unwrap_or_default();
    let markets = markets(client, std::slice::from_ref(&order)).await?;
    let history = history(client, &order, answer.position.unwrap_or_default().sequence).await?;
    let principals = Principals::visible_to(client, viewer).await?;
    let title = format!("Order {order_id}");
    let name = client.account_names(vec![order.account_id]).await?.get(order.account_id).to_owned();
    let summary = html! {
        (summary(&order, &markets, &principals))
        @if order.open != 0 && viewer.trades_for(order.account_id, &name) {
            p { (order_actions(&order, &Query::default())) }
        }
    };
    Ok(Page::new(Section::Accounts, title)
        .part("order", summary)
        .part(
            "life",
            html! {
                h2 { "History" }
                ol.happenings {
                    @for step in &history.steps {
                        li {
                            time { (time(step.time)) }
                            " "
                            (step.describe(&order, &markets, &principals))
                        }
                    }
                }
                @if !history.is_complete {
                    p.quiet {
                        "The history may be incomplete: the search stops after "
                        (SEARCH_TIMEOUT.as_millis())
                        " ms or when the list is full. The order's current status is shown above."
                    }
                }
                p.quiet { "Times are in UTC." }
            },
        )
        .part("fills", fills(&order, &answer.fills, &markets)))
}

fn summary(order: &pb::Order, markets: &Markets, principals: &Principals) -> Html {
    let id = hex(&order.client_order_id);
    html! {
        p.headline {
            (side(order.side))
            " "
            (markets.quantity(order, order.quantity))
            " on "
            (markets.link(order.market_id))
            ": "
            strong { (status(order)) }
        }
        @if let Some(cancel_explanation) = cancel_explanation(order.end_reason) {
            p.answer { "Reason: " (cancel_explanation) }
        }
        dl {
            dt { "Account" }
            dd { (link(order.account_id)) }
            dt { "Price" }
            dd { (markets.price(order)) }
            @if order.stop_price != 0 {
                dt { "Stop price" }
                dd { (markets.at(order, order.stop_price)) }
            }
            @if order.trail != 0 {
                dt { "Trailing distance" }
                dd { (markets.at(order, order.trail)) }
            }
            @if order.trail_rate != 0 {
                dt { "Trailing distance" }
                dd { (percent(order.trail_rate)) }
            }
            @if order.activation_price != 0 {
                dt { "Activation price" }
                dd { (markets.at(order, order.activation_price)) }
            }
            @if order.stop_limit_price != 0 {
                dt { "Price after trigger" }
                dd { (markets.at(order, order.stop_limit_price)) }
            } @else if order.stop_worst_price != 0 {
                dt { "Price after trigger" }
                dd { "market, worst price " (markets.at(order, order.stop_worst_price)) }
            }
            @if order.display_quantity != 0 {
                dt { "Display quantity" }
                dd { (markets.quantity(order, order.display_quantity)) }
            }
            dt { "Filled" }
            dd {
                (markets.quantity(order, order.filled))
                " for "
                (markets.money(order, order.filled_notional))
                ", fees "
                (markets.money(order, order.fees))
            }
            dt { "Open" }
            dd { (markets.quantity(order, order.open)) }
            dt { "Time in force" }
            dd {
                (describe!(pb::TimeInForce, "TIME_IN_FORCE", order.time_in_force))
                @if order.expires_at != 0 { " until " (time(order.expires_at)) " UTC" }
            }
            (text_entry("Key", &order.client_order_key))
            dt { "Client order ID" }
            dd {
                code { (id) }
            }
            @if order.principal_id != 0 {
                dt { "Placed by" }
                dd { (principals.name(order.principal_id)) }
            }
        }
    }
}

fn fills(order: &pb::Order, fills: &[pb::Trade], markets: &Markets) -> Html {
    html! {
        h2 { "Trades" }
        @if fills.is_empty() {
            p.quiet { "No trades." }
        } @else {
            div.table {
                table {
                    (head("Time (UTC) | Price: | Quantity: | Counterparty | Fee:"))
                    tbody {
                        @for fill in fills {
                            @let is_maker = fill.maker_order_id == order.order_id;
                            @let (other, fee) = if is_maker {
                                (fill.taker_account_id, fill.maker_fee)
                            } else {
                                (fill.maker_account_id, fill.taker_fee)
                            };
                            tr.cancelled[fill.cancelled] {
                                td.tags {
                                    time { (time(fill.time)) }
                                    (trade_tags(fill.cancelled, fill.corrects_trade_id))
                                }
                                td.number { (markets.at(order, fill.price)) }
                                td.number { (markets.quantity(order, fill.quantity)) }
                                td { (link(other)) }
                                td.number { (markets.money(order, fee)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// An order's history, as read from the journal.
#[derive(Debug, Default)]
struct OrderHistory {
    steps: Vec<Step>,
    /// Whether the history is complete.
    is_complete: bool,
}

#[derive(Debug)]
struct Step {
    time: u64,
    /// The principal that submitted the command; 0 if unknown.
    principal: u32,
    body: Body,
}

/// Reads an order's events from the journal. Stops at the order's end, at sequence `last`, after [`STEPS_SHOWN`] events
/// or after [`SEARCH_TIMEOUT`], whichever comes first.
async fn history(client: &ApiClient, order: &pb::Order, last: u64) -> Result<OrderHistory, Status> {
    let filter = pb::EventFilter { account_ids: vec![order.account_id], ..pb::EventFilter::default() };
    let mut records =
        client.transport.watch(pb::WatchRequest { from_sequence: order.order_id, filter: Some(filter) }).await?;
    let mut history = OrderHistory::default();
    let read = async {
        while let Some(message) = records.message().await? {
            for record in message.records {
                for event in record.events {
                    let Some(body) = event.body.filter(|body| concerns(body, order.order_id, event.sequence)) else {
                        continue;
                    };
                    let is_end = matches!(body, Body::OrderCancelled(_)) || is_filled(&body, order.order_id);
                    history.steps.push(Step { time: record.time, principal: record.principal_id, body });
                    if is_end || history.steps.len() == STEPS_SHOWN {
                        history.is_complete = is_end;
                        return Ok(());
                    }
                }
            }
            if message.through_sequence >= last {
                history.is_complete = true;
                return Ok(());
            }
        }
        Ok::<(), Status>(())
    };
    // On a timeout, return the events found so far.
    if let Ok(read) = timeout(SEARCH_TIMEOUT, read).await {
        read?;
    }
    Ok(history)
}

fn concerns(body: &Body, id: u64, sequence: u64) -> bool {
    match body {
        Body::OrderAccepted(_) => sequence == id,
        Body::OrderTriggered(it) => it.order_id == id,
        Body::Trade(it) => it.maker_order_id == id || it.taker_order_id == id,
        Body::OrderReplaced(it) => it.order_id == id,
        Body::StopAmended(it) => it.order_id == id,
        Body::OrderReduced(it) => it.order_id == id,
        Body::OrderCancelled(it) => it.order_id == id,
        _ => false,
    }
}

fn is_filled(body: &Body, id: u64) -> bool {
    match body {
        Body::Trade(it) => (if it.maker_order_id == id { it.maker_open } else { it.taker_open }) == 0,
        Body::OrderReplaced(it) => it.open == 0,
        _ => false,
    }
}

impl Step {
    fn describe(&self, order: &pb::Order, markets: &Markets, principals: &Principals) -> Html {
        let quantity = |quantity| markets.quantity(order, quantity);
        let by = match self.principal {
            0 => String::new(),
            id => format!(" (submitted by {})", principals.name(id)),
        };
        match &self.body {
            Body::OrderAccepted(_) => html! {
                "Accepted"
                (by)
                "."
            },
            Body::OrderTriggered(it) => {
                html! {
                    "Stop triggered; entered the book with quantity "
                    (quantity(it.open))
                    "."
                }
            }
            Body::Trade(it) => {
                let open = if it.maker_order_id == order.order_id { it.maker_open } else { it.taker_open };
                html! {
                    "Traded "
                    (quantity(it.quantity))
                    " at "
                    (markets.at(order, it.price))
                    "; "
                    @if open == 0 { "filled." } @else { (quantity(open)) " remaining." }
                }
            }
            Body::OrderReplaced(it) => {
                html! {
                    "Amended to "
                    (quantity(it.quantity))
                    " at "
                    (markets.at(order, it.limit_price))
                    (by)
                    "."
                }
            }
            Body::StopAmended(it) => html! { "Stop price amended to " (markets.at(order, it.stop_price)) (by) "." },
            Body::OrderReduced(it) => {
                html! {
                    "Reduced by "
                    (quantity(it.reduced))
                    " to prevent a self-trade."
                }
            }
            Body::OrderCancelled(it) => {
                html! {
                    strong { "Cancelled" }
                    " with "
                    (quantity(it.open))
                    " open"
                    (by)
                    ". "
                    (cancel_explanation(it.reason).unwrap_or_default())
                }
            }
            _ => html! {},
        }
    }
}

/// Renders a command's result.
pub fn result(scope: &str, answer: &pb::GetCommandResultResponse, principals: &Principals) -> Html {
    let result = answer.result.clone().unwrap_or_default();
    let position = result.position.unwrap_or_default();
    html! {
        h3 { "Command: " (scope) }
        @if !result.key.is_empty() {
            p { "Key " bdi { (result.key) } }
        }
        p {
            @if result.rejection == 0 { "Applied" } @else {
                strong { "Rejected: " (describe!(pb::Rejection, "REJECTION", result.rejection)) }
            }
            " at "
            (time(result.time))
            " UTC, event "
            (position.sequence)
            ", term "
            (position.term)
            @if answer.principal_id != 0 { ", submitted by " (principals.name(answer.principal_id)) }
            "."
        }
        @if let Some(order) = &result.order {
            p {
                "Order "
                a href=(format!("/orders/{}", order.order_id)) { (order.order_id) }
            }
        }
        @if let Some(order) = &result.work_order {
            p {
                "Work order "
                a href=(format!("/work-orders/{}", order.work_order_id)) { (order.work_order_id) }
            }
        }
        @if result.cancelled_count > 0 {
            p { (count(result.cancelled_count as usize, "order")) " cancelled." }
        }
        @if !answer.transfer_id.is_empty() {
            p { "Transfer " (transfer_link(&answer.transfer_id, "")) }
        }
        @if !answer.transaction_id.is_empty() {
            p { "Transaction " (transaction_link(&answer.transaction_id, "")) }
        }
        @if result.account_id != 0 {
            p { "Account " (link(result.account_id)) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_order_ends_with_its_last_fill() {
        let trade = |maker_open, taker_open| {
            Body::Trade(pb::Trade {
                maker_order_id: 1,
                taker_order_id: 2,
                maker_open,
                taker_open,
                ..Default::default()
            })
        };
        assert!(is_filled(&trade(0, 5), 1) && !is_filled(&trade(0, 5), 2));
        assert!(concerns(&trade(1, 1), 2, 9) && !concerns(&trade(1, 1), 3, 9));
    }
}
