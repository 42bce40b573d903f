//! The page of a trade report: a trade that was agreed outside the order book.

use counterfoil_proto::v1 as pb;
use maud::html;

use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::format::{describe, time};
use crate::view::accounts::link;
use crate::view::orders::trade_tags;
use crate::view::page::{Page, PageError, Section};

/// Renders a trade report's page.
pub async fn page(client: &ApiClient, report_id: u64) -> Result<Page, PageError> {
    let consistency = client.read_consistency();
    let report = client.call(pb::GetTradeReportRequest { report_id, consistency }).await?.report.unwrap_or_default();
    let terms = report.terms.unwrap_or_default();
    let instrument = Instrument::fetch(client, pb::get_market_request::Key::MarketId(terms.market_id)).await?;
    let trade = match report.trade_id {
        0 => None,
        trade_id => client.call_optional(pb::GetTradeRequest { trade_id, consistency }).await?,
    };
    let fees = terms.fees.unwrap_or_default();
    let body = html! {
        p.headline {
            (instrument.quantity(terms.quantity)) " " (instrument.base.code) " at " (instrument.quoted_price(terms.price)) ": "
            strong { (describe!(pb::ReportState, "REPORT_STATE", report.state)) }
            (trade_tags(trade.is_some_and(|trade| trade.cancelled_sequence != 0), 0))
        }
        dl {
            dt { "Market" }
            dd { a href=(format!("/markets/{}", terms.market_id)) { (instrument.market.symbol) } }
            dt { "Buyer" }
            dd {
                (link(terms.buyer_account_id))
                @if !terms.buyer_fee_hidden { ", fee " (instrument.money(fees.buyer_fee)) }
            }
            dt { "Seller" }
            dd {
                (link(terms.seller_account_id))
                @if !terms.seller_fee_hidden { ", fee " (instrument.money(fees.seller_fee)) }
            }
            dt { "Value" }
            dd { (instrument.money(terms.notional)) }
            dt { "Reported" }
            dd {
                (time(report.reported_at)) " UTC "
                @match report.reporter() {
                    pb::Side::Buy => "by the buyer",
                    pb::Side::Sell => "by the seller",
                    pb::Side::Unspecified => "for both sides",
                }
            }
            dt { "Settlement" }
            dd {
                @if report.settles_at == 0 { "As soon as both sides agree" } @else { (time(report.settles_at)) " UTC" }
            }
        }
    };
    Ok(Page::new(Section::Markets, format!("Trade report {report_id}")).part("report", body))
}
