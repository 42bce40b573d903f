//! An account's position, balances, open orders and fills in one market.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use super::screen::Screen;
use crate::api::instrument::Instrument;
use crate::format::{NANOS_PER_MS, PLACEHOLDER, time, time_short, today};
use crate::view::accounts::ACCOUNT_HINT;
use crate::view::orders::{cancel_explanation, order_actions, side, status, trade_tags};
use crate::view::table::head;

/// The number of open orders listed, newest first. The account's page lists the rest.
const ORDERS_SHOWN: u32 = 20;
/// Fills per page.
const FILLS_SHOWN: u32 = 15;
/// The query field with the page token of the fills.
const FILLS_FIELD: &str = "fills";

impl Screen<'_> {
    /// Renders the account selector, the position and the balances of the market's two assets.
    pub(super) async fn position(&self) -> Result<Html, Status> {
        let mut details = html! {};
        if let Some((account, response)) = self.account().zip(self.account.as_ref()) {
            let request = pb::ListPositionsRequest {
                by_asset: true,
                account_id: account.account_id,
                market_id: self.instrument.market.market_id,
                at_time: 0,
                consistency: self.client.read_consistency(),
            };
            let positions = self.client.call_optional(request).await?.unwrap_or_default().positions;
            let held = positions.first().copied().unwrap_or_default();
            // Another market can give the asset's mark and currency.
            let marking = match held.market_id {
                id if id == 0 || id == self.instrument.market.market_id => self.instrument.clone(),
                id => Instrument::fetch(self.client, pb::get_market_request::Key::MarketId(id)).await?,
            };
            details = html! {
                (position(held, &marking))
                (balances(&response.balances, account, self.instrument))
            };
        } else if !self.query.get("account").is_empty() {
            details = html! { p.alert { "The account does not exist, or you do not have permission to view it." } };
        }
        Ok(html! {
            h2 { "Position and balances" }
            form.selector autocomplete="off" {
                (self.interval_input())
                input name="account" value=(self.account_text()) placeholder=(ACCOUNT_HINT) list="own-accounts"
                    aria-label="Account to show" required;
                button.plain { "Show" }
            }
            datalist id="own-accounts" {
                @for text in &self.suggestions { option value=(text) {} }
            }
            (details)
        })
    }

    pub(super) async fn open_orders(&self, account: &pb::Account) -> Result<Html, Status> {
        let (instrument, account_id) = (self.instrument, account.account_id);
        let request = pb::ListOrdersRequest {
            account_id,
            market_id: instrument.market.market_id,
            page: Some(pb::Page { size: ORDERS_SHOWN, token: String::new(), descending: true }),
            consistency: self.client.read_consistency(),
            ..pb::ListOrdersRequest::default()
        };
        let list = self.client.call(request).await?;
        let may_trade = self.viewer.trades_for(account_id, &account.name);
        Ok(html! {
            h2 { "Open orders" }
            @if list.orders.is_empty() {
                p.quiet { "No open orders." }
            } @else {
                div.table {
                    table {
                        (head("Order | Side | Price: | Open: | "))
                        tbody {
                            @for order in &list.orders {
                                tr {
                                    td { (order_link(order.order_id)) }
                                    td { (side(order.side)) }
                                    td.number { (prices(order, instrument)) }
                                    td.number {
                                        (instrument.quantity(order.open))
                                        @if order.filled != 0 {
                                            span.quiet { " of " (instrument.quantity(order.quantity)) }
                                        }
                                    }
                                    td.number { @if may_trade { (order_actions(order, self.query)) } }
                                }
                            }
                        }
                    }
                }
            }
            p.quiet {
                @if !list.next_page_token.is_empty() { "Only the newest open orders are shown. " }
                a href=(format!("/accounts/{account_id}?orders=all#orders")) { "All orders of the account" }
            }
        })
    }

    pub(super) async fn fills(&self, account: &pb::Account) -> Result<Html, Status> {
        let market_id = self.instrument.market.market_id;
        let token = self.query.get(FILLS_FIELD);
        let request = pb::ListFillsRequest {
            account_id: account.account_id,
            market_id,
            page: Some(pb::Page { size: FILLS_SHOWN, token: token.to_owned(), descending: true }),
            consistency: self.client.read_consistency(),
            ..pb::ListFillsRequest::default()
        };
        let list = self.client.call_optional(request).await?.unwrap_or_default();
        let page_url = |token| self.query.with(&format!("/markets/{market_id}"), FILLS_FIELD, token) + "#own-fills";
        Ok(html! {
            h2 { "Fills" }
            @if list.fills.is_empty() {
                p.quiet { "No fills." }
            } @else {
                div.table {
                    table {
                        (head("Time (UTC) | Side | Price: | Quantity: | Fee: | Order"))
                        tbody {
                            @for fill in &list.fills { (fill_row(fill, self.instrument)) }
                        }
                    }
                }
            }
            nav.choices aria-label="Pages of fills" {
                @if !token.is_empty() { a href=(page_url("")) { "Newest fills" } }
                @if !list.next_page_token.is_empty() { a href=(page_url(&list.next_page_token)) { "Older fills" } }
            }
        })
    }
}

fn order_link(id: u64) -> Html {
    html! { a href=(format!("/orders/{id}")) { (id) } }
}

/// Renders an order's limit or worst price, and its stop.
fn prices(order: &pb::Order, instrument: &Instrument) -> Html {
    use pb::order::Pricing;
    html! {
        @match order.pricing {
            Some(Pricing::LimitPrice(price)) => (instrument.price(price)),
            Some(Pricing::WorstPrice(price)) => { span.quiet { "worst " } (instrument.price(price)) }
            _ => "market",
        }
        @if order.trail != 0 || order.trail_rate != 0 {
            " " span.tag { "trailing stop" }
        } @else if order.waiting || order.stop_limit_price != 0 || order.stop_worst_price != 0 {
            " " span.tag { "stop " (instrument.price(order.stop_price)) }
        }
    }
}

/// Renders a one-line summary of an order's current state.
pub fn outcome(order: &pb::Order, instrument: &Instrument) -> Html {
    let is_resting = order.status() == pb::OrderStatus::New && !order.waiting;
    html! {
        p role="status" {
            "Order " (order_link(order.order_id)) " to " (side(order.side)) " "
            (instrument.quantity(order.quantity)) " "
            (instrument.base.code) " at " (prices(order, instrument)) " is "
            strong { @if is_resting { "open" } @else { (status(order)) } } "."
            @if order.filled != 0 {
                " Filled " (instrument.quantity(order.filled)) " for " (instrument.money(order.filled_notional))
                ", fees " (instrument.money(order.fees)) "."
            }
            @if order.end_reason() != pb::CancelReason::Requested {
                " " (cancel_explanation(order.end_reason).unwrap_or_default())
            }
        }
    }
}

fn fill_row(fill: &pb::Fill, instrument: &Instrument) -> Html {
    html! {
        tr.cancelled[fill.cancelled] {
            td { time title=(time(fill.time)) { (time_short(fill.time / NANOS_PER_MS, today())) } }
            td { (side(fill.side)) }
            td.number { (instrument.price(fill.price)) }
            td.number { (instrument.quantity(fill.quantity)) }
            td.number { (crate::format::amount(fill.fee, &instrument.quote)) }
            td.tags {
                @if fill.report_id == 0 {
                    (order_link(fill.order_id))
                } @else {
                    a href=(format!("/trade-reports/{}", fill.report_id)) { "report" }
                }
                (trade_tags(fill.cancelled, fill.corrects_trade_id))
            }
        }
    }
}

fn position(position: pb::MarketPosition, instrument: &Instrument) -> Html {
    let profit = |amount: i64| {
        html! { span.up[amount > 0].down[amount < 0] { @if amount > 0 { "+" } (instrument.money(amount)) } }
    };
    html! {
        dl.amounts {
            dt { "Position" }
            dd { strong { (instrument.quantity(position.quantity)) " " (instrument.base.code) } }
            dt { "Average cost" @if position.cost_is_estimate { " (estimate)" } }
            dd { @if position.quantity == 0 { (PLACEHOLDER) } @else { (instrument.quoted_price(position.average_price)) } }
            dt { "Unrealised P&L" }
            dd { (profit(position.unrealised)) }
            dt { "Realised P&L" }
            dd { (profit(position.realised)) }
            dt { "Fees paid" }
            dd { (instrument.money(position.fees)) }
        }
    }
}

fn balances(balances: &[pb::Balance], account: &pb::Account, instrument: &Instrument) -> Html {
    html! {
        div.table {
            table.compact {
                (head("Asset | Available: | Reserved:"))
                tbody {
                    @for asset in [&instrument.base, &instrument.quote] {
                        @let balance =
                            balances.iter().find(|it| it.asset_id == asset.asset_id).copied().unwrap_or_default();
                        @let amount = |amount: i128| crate::format::amount(amount, asset);
                        tr {
                            @let url = format!("/accounts/{}?asset={}#postings", account.account_id, asset.asset_id);
                            td.name { a href=(url) { (asset.code) } }
                            td.number { (amount(balance.normal.map_or(balance.available, |it| it.available).into())) }
                            td.number { (amount(balance.reserved.into())) }
                        }
                    }
                }
            }
        }
    }
}
