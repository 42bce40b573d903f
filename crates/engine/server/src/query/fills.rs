//! An account's fills: its own side of each trade.

use std::ops::RangeInclusive;

use super::Queries;
use super::trades::creation;
use super::walk::page_within;
use crate::convert::executions::fill;
use crate::errors::ApiError;
use crate::history::{HistoryReader, Keys, ReadFault};
use crate::paging::PageQuery;
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::types::{AccountId, MarketId, Sequence, Timestamp};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::request;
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
        let find =
            move |ledger: &Ledger| creation(ledger, Some(account), market).map(|it| (it, ledger.level_4_after()));
        let exists = self.reads.inspect(consistency, find).await?;
        let (created, indexed_after) = exists.value?;
        let last = exists.sequence;
        let read = move |reading: &HistoryReader| {
            let before = |time| reading.last_before(Timestamp(time), last);
            let end = if until_time == 0 { last } else { before(until_time)? };
            let first = before(from_time)?.plus(1).max(reading.first_since(created));
            page_of_fills(reading, (account, market), &page, first..=end, indexed_after)
        };
        let (mut fills, next_page_token) = self.history.read_available(read).await?;
        let cancelled = self.cancelled_among(fills.iter().map(|fill| fill.trade_id).collect(), last).await?;
        for fill in &mut fills {
            fill.cancelled = cancelled.contains(&fill.trade_id);
        }
        Ok(pb::ListFillsResponse { fills, next_page_token, position: Some(exists.position) })
    }
}

/// Lists the fills in a range of events. The index has those after `indexed_after` by market.
fn page_of_fills(
    reading: &HistoryReader,
    (account, market): (AccountId, Option<MarketId>),
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
    indexed_after: Sequence,
) -> Result<(Vec<pb::Fill>, String), ReadFault> {
    let convert_event = |record: &Record, sequence, body: &EventBody| {
        let trade = SettledTrade::of(sequence, record.stamp.time, body)?;
        market.is_none_or(|market| market == trade.terms.market).then(|| fill(&trade, record.stamp.time, account))
    };
    let in_market = market.map(|market| HistoryKey::FillsOf(account, market));
    let keys = Keys::narrowed(HistoryKey::TradesOf(account), in_market, indexed_after);
    page_within(reading, keys, page, range, convert_event)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::walk::all_pages;
    use crate::test_venue::{MARKETS, TRADERS, Venue};

    #[tokio::test]
    async fn the_index_lists_the_same_fills_as_a_scan_with_fewer_reads() {
        let mut venue = Venue::new(1);
        (0..200).for_each(|_| venue.step());
        let last = venue.last();
        for (size, descending) in [(1, false), (3, true), (100, false)] {
            let list = |indexed_after| {
                venue.read(move |reading| {
                    let owner = (TRADERS[0], Some(MARKETS[0].0));
                    let read =
                        |page: &_| page_of_fills(reading, owner, page, Sequence(1)..=last, Sequence(indexed_after));
                    Ok((all_pages(size, descending, read), reading.events_read()))
                })
            };
            let (scanned, scan_reads) = list(u64::MAX).await;
            assert!(scanned.iter().any(|it| it.report_id > 0) && scanned.iter().any(|it| it.corrects_trade_id > 0));
            for boundary in [0, scanned[scanned.len() / 2].trade_id] {
                let (found, reads) = list(boundary).await;
                assert_eq!(found, scanned);
                assert!(reads < scan_reads);
            }
        }
    }
}
