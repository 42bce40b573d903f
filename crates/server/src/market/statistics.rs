//! Queries and streams for a market's daily statistics and candles.
//!
//! These streams are conflated: of several changes in quick succession, only the latest value is sent.

use futures::stream::try_unfold;
use tokio::sync::watch;

use super::candles::{CandleQuery, Interval, to_wire};
use super::{MarketData, level, no_market};
use crate::auth::authorized::Authorized;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::CONFLATION_INTERVAL;
use crate::query::PageQuery;
use crate::reads::StateRead;
use crate::stream::{ResponseStream, Resume};
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{MarketId, Phase, Sequence, Side, Timestamp};
use counterfoil_machine::Instant;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;
use counterfoil_replication::AppliedPosition;
use counterfoil_store::candles::Candle;
use counterfoil_store::index::{Direction, HistoryKey};

/// Returns the statistics that come from the live state, and the ledger's time.
fn live(ledger: &Ledger, market: MarketId) -> Option<(pb::MarketStatistics, Timestamp)> {
    let (market_record, book) = (ledger.market(market)?, ledger.book(market)?);
    let best = |side| book.levels(side).next().map(level);
    let statistics = pb::MarketStatistics {
        market_id: market.0,
        phase: i32::from(market_record.phase.number()),
        last_price: market_record.last_price.map_or(0, |price| price.0),
        best_bid: best(Side::Buy),
        best_ask: best(Side::Sell),
        day: None,
        previous_close: 0,
        auction: Some(market)
            .filter(|_| market_record.phase == Phase::Auction)
            .and_then(|market| ledger.indication(market))
            .map(|clearing| pb::IndicativeAuction {
                price: clearing.price.0,
                quantity: clearing.quantity.0,
                surplus: i64::try_from(clearing.surplus).unwrap_or(if clearing.surplus > 0 {
                    i64::MAX
                } else {
                    i64::MIN
                }),
            }),
    };
    Some((statistics, ledger.time()))
}

/// Returns the price of the last trade before `time`, or zero if there is none.
fn close_before(reading: &HistoryReader, market: MarketId, time: Timestamp, last: Sequence) -> Result<u64, ReadFault> {
    let before = reading.last_before(time, last)?;
    let trades = reading.index().scan(HistoryKey::TradesIn(market), before, Direction::Backward, 1)?;
    let Some(&trade) = trades.first() else { return Ok(0) };
    match EventReader::new(reading).event(trade)? {
        (_, EventBody::Trade(trade), _) => Ok(trade.price.0),
        _ => Ok(0),
    }
}

/// Throttles a conflated stream: an update is due when there are new events and `CONFLATION_INTERVAL` has passed.
struct UpdateThrottle {
    published: watch::Receiver<AppliedPosition>,
    /// The last event already examined.
    through: Sequence,
    last_polled: Option<Instant>,
}

impl UpdateThrottle {
    async fn next(&mut self) -> Result<(), ApiError> {
        if let Some(last_polled) = self.last_polled {
            tokio::time::sleep(CONFLATION_INTERVAL.saturating_sub(last_polled.elapsed())).await;
        }
        let through = self.through;
        let newer = self.published.wait_for(|published| published.sequence > through).await;
        newer.map(drop).map_err(|_| ApiError::ShuttingDown)?;
        self.last_polled = Some(Instant::now());
        Ok(())
    }
}

impl MarketData {
    fn throttle(&self) -> UpdateThrottle {
        UpdateThrottle { published: self.reads.published(), through: Sequence(0), last_polled: None }
    }

    async fn statistics_at(
        &self,
        market: MarketId,
        consistency: Consistency,
    ) -> Result<StateRead<pb::MarketStatistics>, ApiError> {
        let state_read = self.reads.inspect(consistency, move |ledger| live(ledger, market)).await?;
        let (statistics, now) = state_read.value.ok_or_else(|| no_market(market))?;
        let (today, last) = (Interval::DAY.begin_of(now), state_read.sequence);
        let previous_close = self.history.read(move |reading| close_before(reading, market, today, last)).await?;
        let req = CandleQuery::new(market, Interval::DAY, (today, None), last);
        // Reading today's candle can require several bounded reads, if the day has many trades from before the node
        // started.
        let day = loop {
            let (day, is_whole) = self.candles_from(req).await?;
            if is_whole {
                break day;
            }
        };
        // The candle may include trades that are newer than the state read above. In that case, report the candle's
        // closing price as the last price.
        let last_price = day.first().filter(|day| day.last > last).map_or(statistics.last_price, |day| day.close.0);
        let day = day.first().map(to_wire);
        let value = pb::MarketStatistics { day, previous_close, last_price, ..statistics };
        Ok(StateRead { value, sequence: state_read.sequence, position: state_read.position })
    }

    /// Returns the first page of the requested candles, and whether it is the only page.
    async fn candles_from(&self, req: CandleQuery) -> Result<(Vec<Candle>, bool), ApiError> {
        let (candles, page) = (self.candles.clone(), PageQuery::largest("candles"));
        let (found, next) = self.history.read(move |reading| candles.page(reading, req, &page)).await?;
        Ok((found, next.is_empty()))
    }

    pub(super) async fn statistics(
        &self,
        req: pb::GetStatisticsRequest,
    ) -> Result<pb::GetStatisticsResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let state_read = self.statistics_at(market, request::consistency(req.consistency.as_ref())?).await?;
        Ok(pb::GetStatisticsResponse { statistics: Some(state_read.value), position: Some(state_read.position) })
    }

    pub(super) async fn statistics_stream(
        &self,
        call: Authorized<pb::StreamStatisticsRequest>,
    ) -> Result<ResponseStream<pb::StreamStatisticsResponse>, ApiError> {
        let market = request::market_id(call.req.market_id, "market_id")?;
        self.check_market_exists(market).await?;
        let resume = Resume::default();
        let begin = (self.clone(), self.throttle(), None, resume.clone());
        let responses = try_unfold(begin, move |(data, mut throttle, mut last_sent, resume)| async move {
            loop {
                throttle.next().await?;
                let state_read = data.statistics_at(market, Consistency::Stale).await?;
                throttle.through = state_read.sequence;
                resume.set(state_read.sequence.plus(1));
                if last_sent.as_ref() != Some(&state_read.value) {
                    let statistics = *last_sent.insert(state_read.value);
                    let through_sequence = state_read.sequence.0;
                    let response = pb::StreamStatisticsResponse { statistics: Some(statistics), through_sequence };
                    return Ok(Some((response, (data, throttle, last_sent, resume))));
                }
            }
        });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }

    pub(super) async fn candle_page(&self, req: pb::ListCandlesRequest) -> Result<pb::ListCandlesResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let interval = Interval::of(req.interval_seconds, "interval_seconds")?;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let filters = [u64::from(req.market_id), u64::from(req.interval_seconds), req.from_time, req.until_time];
        let page = PageQuery::of(req.page.as_ref(), "candles", &filters)?;
        let state_read = self.reads.inspect(consistency, move |ledger| ledger.market(market).is_some()).await?;
        if !state_read.value {
            return Err(no_market(market));
        }
        let until = (req.until_time > 0).then_some(Timestamp(req.until_time));
        let req = CandleQuery::new(market, interval, (Timestamp(req.from_time), until), state_read.sequence);
        let candles = self.candles.clone();
        let (candles, next_page_token) = self.history.read(move |reading| candles.page(reading, req, &page)).await?;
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
        let from = match call.req.from_time {
            0 => interval.begin_of(self.reads.inspect(Consistency::Stale, Ledger::time).await?.value),
            time => Timestamp(time),
        };
        let resume = Resume::default();
        let begin = (self.clone(), self.throttle(), from, None::<Candle>, resume.clone());
        let responses = try_unfold(begin, move |(data, mut throttle, mut from, mut last_sent, resume)| async move {
            loop {
                throttle.next().await?;
                let last = data.reads.last();
                let (mut candles, is_whole) =
                    data.candles_from(CandleQuery::new(market, interval, (from, None), last)).await?;
                // The query returns the last sent candle again. Skip it if it is unchanged.
                if candles.first() == last_sent.as_ref() {
                    candles.drain(..candles.len().min(1));
                }
                if is_whole {
                    throttle.through = last;
                } else {
                    throttle.last_polled = None;
                }
                let Some(newest) = candles.last().copied() else { continue };
                (from, last_sent) = (newest.time, Some(newest));
                let through = if is_whole { last } else { newest.last };
                resume.set(through.plus(1));
                let candles = candles.iter().map(to_wire).collect();
                let response = pb::StreamCandlesResponse { candles, through_sequence: through.0 };
                return Ok(Some((response, (data, throttle, from, last_sent, resume))));
            }
        });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}
