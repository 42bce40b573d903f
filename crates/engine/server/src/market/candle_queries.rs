//! The query and the stream for a market's candles.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::stream::try_unfold;

use super::candles::{CandleQuery, Interval, to_wire};
use super::minutes::Minutes;
use super::revisions::Revisions;
use super::throttle::UpdateThrottle;
use super::{MarketData, no_market};
use crate::authorized::Authorized;
use crate::errors::ApiError;
use crate::filter::Subject;
use crate::history::{Creation, HistoryReader, ReadFault};
use crate::limits::PAGE_SIZE_MAX;
use crate::paging::PageQuery;
use crate::stream::{ResponseStream, Resume};
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Day, MarketId, Sequence, Timestamp};
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;
use counterfoil_store::candles::Candle;

/// The position of a candle stream.
#[derive(Debug)]
pub struct CandleFeed {
    market: MarketId,
    interval: Interval,
    /// The earliest start time that the client requested.
    start: Timestamp,
    /// The newest candle sent.
    newest: Option<Candle>,
    /// The last event examined for cancellations.
    revised_through: Sequence,
    /// The intervals up to `newest` that contain a cancelled trade and must be resent.
    outdated: BTreeSet<Timestamp>,
    /// Whether the market has trading dates.
    has_dates: bool,
}

impl CandleFeed {
    /// Creates a feed of the candles from `start`. Its first update must cover at least the events up to `last`.
    pub const fn new(market: MarketId, interval: Interval, start: Timestamp, last: Sequence) -> Self {
        Self {
            market,
            interval,
            start,
            newest: None,
            revised_through: last,
            outdated: BTreeSet::new(),
            has_dates: false,
        }
    }

    /// See [`CandleQuery::with_trading_dates`].
    pub fn with_trading_dates(self, has_dates: bool) -> Self {
        Self { has_dates, ..self }
    }

    /// Returns as many of the changes up to event `last` as fit in one message, and whether those are all of the
    /// changes.
    pub fn update(
        &mut self,
        minutes: &Minutes,
        reading: &HistoryReader,
        last: Sequence,
    ) -> Result<(pb::StreamCandlesResponse, bool), ReadFault> {
        let (market, interval, has_dates) = (self.market, self.interval, self.has_dates);
        let query = |from, until| CandleQuery::new(market, interval, (from, until), last).with_trading_dates(has_dates);
        let from = self.newest.map_or(self.start, |newest| newest.time);
        let revisions = Revisions::of_market(reading, market, self.revised_through, last)?;
        for (original, revision) in revisions {
            let time = query(from, None).candle_of(reading, original, revision.time)?;
            self.outdated.extend(Some(time).filter(|time| self.newest.is_some() && (self.start..=from).contains(time)));
        }
        self.revised_through = last;

        let mut response = pb::StreamCandlesResponse::default();
        for time in std::iter::from_fn(|| self.outdated.pop_first()).take(PAGE_SIZE_MAX) {
            match query(time, Some(interval.end_of(time))).all(minutes, reading)?.first() {
                Some(candle) if time < from => response.candles.push(to_wire(candle)),
                // This is the newest candle sent. The query after this loop starts with it and resends it.
                Some(_) => {}
                None => response.removed_times.push(time.0),
            }
        }
        let (candles, token) = query(from, None).page(minutes, reading, &PageQuery::largest("candles"))?;
        response.candles.extend(candles.iter().filter(|candle| Some(**candle) != self.newest).map(to_wire));
        self.newest = candles.last().copied().or(self.newest);
        let is_whole = token.is_empty() && self.outdated.is_empty();
        response.through_sequence = if is_whole { last.0 } else { self.newest.map_or(0, |newest| newest.last.0) };
        Ok((response, is_whole))
    }
}

impl MarketData {
    pub(super) async fn candle_page(&self, req: pb::ListCandlesRequest) -> Result<pb::ListCandlesResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let interval = Interval::of(req.interval_seconds, "interval_seconds")?;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let filters = [u64::from(req.market_id), u64::from(req.interval_seconds), req.from_time, req.until_time];
        let page = PageQuery::of(req.page.as_ref(), "candles", &filters)?;
        let inspect = move |ledger: &Ledger| Some((ledger.market_rank(market)?, ledger.has_trading_dates(market)));
        let state_read = self.reads.inspect(consistency, inspect).await?;
        let (rank, has_dates) = state_read.value.ok_or_else(|| no_market(market))?;
        let created = Creation::Market(rank);
        let has_dates = has_dates && !req.utc_days;
        let until = (req.until_time > 0).then_some(Timestamp(req.until_time));
        let req = CandleQuery::new(market, interval, (Timestamp(req.from_time), until), state_read.sequence);
        let req = req.with_trading_dates(has_dates);
        let minutes = self.caches.minutes.clone();
        let read =
            move |reading: &HistoryReader| req.since(reading.first_since(created)).page(&minutes, reading, &page);
        let (candles, next_page_token) = self.history.read_available(read).await?;
        let candles = candles.iter().map(to_wire).collect();
        Ok(pb::ListCandlesResponse { candles, next_page_token, position: Some(state_read.position) })
    }

    pub(super) async fn candle_stream(
        &self,
        call: Authorized<pb::StreamCandlesRequest>,
    ) -> Result<ResponseStream<pb::StreamCandlesResponse>, ApiError> {
        let market = request::market_id(call.req.market_id, "market_id")?;
        let interval = Interval::of(call.req.interval_seconds, "interval_seconds")?;
        self.check_market_exists(market).await?;
        let inspect =
            move |ledger: &Ledger| (ledger.time(), ledger.trading_day(market), ledger.has_trading_dates(market));
        let (now, day, has_dates) = self.reads.inspect(Consistency::Stale, inspect).await?.value;
        let (day, has_dates) = if call.req.utc_days { (None, false) } else { (day, has_dates) };
        let start = match (call.req.from_time, day) {
            (0, Some(day)) if interval >= Interval::DAY => interval.begin_of(Day(day.date.0 - 1).end()),
            (0, _) => interval.begin_of(now),
            (time, _) => Timestamp(time),
        };
        let feed = CandleFeed::new(market, interval, start, self.reads.last()).with_trading_dates(has_dates);
        let resume = Resume::default();
        let begin = (self.clone(), UpdateThrottle::new(&self.reads), feed, resume.clone());
        let responses = try_unfold(begin, async |(data, mut throttle, mut feed, resume)| {
            loop {
                throttle.next(Duration::MAX).await?;
                let (minutes, last) = (data.caches.minutes.clone(), data.reads.last());
                let update = move |reading: &HistoryReader| Ok((feed.update(&minutes, reading, last)?, feed));
                let ((response, is_whole), updated) = data.history.read(update).await?;
                feed = updated;
                if is_whole {
                    throttle.through = last;
                } else {
                    throttle.skip_pause();
                }
                if !response.candles.is_empty() || !response.removed_times.is_empty() {
                    resume.set(Sequence(response.through_sequence).plus(1));
                    return Ok(Some((response, (data, throttle, feed, resume))));
                }
                if is_whole {
                    data.wait_for_trade(feed.market, last).await?;
                }
            }
        });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }

    /// Waits until a trade of the market is made or cancelled after event `last`.
    async fn wait_for_trade(&self, market: MarketId, last: Sequence) -> Result<(), ApiError> {
        let is_trade = |body: &EventBody| match body {
            EventBody::Trade(trade) => trade.market == market,
            EventBody::TradeCancelled(it) => it.trade.terms.market == market,
            _ => false,
        };
        let mut feed = self.feeds.open(last.plus(1)).about(vec![Subject::Market(market)]);
        while !feed.next().await?.iter().any(|record| record.view().bodies().any(is_trade)) {}
        Ok(())
    }
}
