//! An account's fills: its own side of each trade.

use super::Queries;
use super::paging::PageQuery;
use super::trades::creation;
use super::walk::page_within;
use crate::errors::ApiError;
use crate::history::HistoryReader;
use counterfoil_core::Record;
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::types::{AccountId, Side, Timestamp};
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Queries {
    pub(super) async fn list_fills(&self, req: pb::ListFillsRequest) -> Result<pb::ListFillsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let market = request::market_id_or_all(req.market_id);
        let (from_time, until_time) = (req.from_time, req.until_time);
        let filters = [req.account_id, u64::from(req.market_id), from_time, until_time];
        let page = PageQuery::of(req.page.as_ref(), "fills", &filters)?;
        let exists = self.reads.inspect(consistency, move |ledger| creation(ledger, Some(account), market)).await?;
        let (created, last) = (exists.value?, exists.sequence);
        let convert_event = move |record: &Record, sequence, body: &EventBody| {
            let trade = SettledTrade::of(sequence, record.stamp.time, body)?;
            market.is_none_or(|market| market == trade.terms.market).then(|| fill(&trade, record.stamp.time, account))
        };
        let read = move |reading: &HistoryReader| {
            let before = |time| reading.last_before(Timestamp(time), last);
            let end = if until_time == 0 { last } else { before(until_time)? };
            let first = before(from_time)?.plus(1).max(reading.first_since(created));
            page_within(reading, HistoryKey::TradesOf(account), &page, first..=end, convert_event)
        };
        let (mut fills, next_page_token) = self.history.read_available(read).await?;
        let cancelled = self.cancelled_among(fills.iter().map(|fill| fill.trade_id).collect(), last).await?;
        for fill in &mut fills {
            fill.cancelled = cancelled.contains(&fill.trade_id);
        }
        Ok(pb::ListFillsResponse { fills, next_page_token, position: Some(exists.position) })
    }
}

/// Returns an account's side of a trade that settled at `time`. An account never trades with itself.
fn fill(trade: &SettledTrade, time: Timestamp, account: AccountId) -> pb::Fill {
    let terms = trade.terms;
    let (side, order, fee) = if account == terms.buyer {
        (Side::Buy, trade.buy_order, terms.fees.buyer)
    } else {
        (Side::Sell, trade.sell_order, terms.fees.seller)
    };
    pb::Fill {
        trade_id: trade.id.0,
        market_id: terms.market.0,
        side: side.to_wire(),
        price: terms.price.0,
        quantity: terms.quantity.0,
        notional: terms.notional.0.unsigned_abs(),
        fee: fee.0,
        order_id: order.0,
        maker: trade.taker_side == Some(side.opposite()),
        time: time.0,
        report_id: trade.report.0,
        corrects_trade_id: trade.corrects.0,
        cancelled: false,
    }
}
