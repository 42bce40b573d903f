//! Queries and streams for a market's daily statistics and candles.
//!
//! These streams are conflated: of several changes in quick succession, only the latest value is sent.

use futures::stream::try_unfold;
use tokio::sync::watch;

use super::candles::{Asked, Interval, to_wire};
use super::{MarketData, level, no_market};
use crate::auth::authorized::Admitted;
use crate::errors::Refusal;
use crate::history::{EventReader, ReadFault, Reading};
use crate::limits::NEWS_INTERVAL;
use crate::query::PageQuery;
use crate::reads::Seen;
use crate::stream::{AnswerStream, Resume};
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{MarketId, Phase, Sequence, Side, Timestamp};
use counterfoil_machine::Instant;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;
use counterfoil_replication::Published;
use counterfoil_store::candles::Candle;
use counterfoil_store::index::{Direction, HistoryKey};

/// Returns the statistics that come from the live state, and the ledger's time.
fn live(ledger: &Ledger, market: MarketId) -> Option<(pb::MarketStatistics, Timestamp)> {
    let (known, book) = (ledger.market(market)?, ledger.book(market)?);
    let best = |side| book.levels(side).next().map(level);
    let statistics = pb::MarketStatistics {
        market_id: market.0,
        phase: i32::from(known.phase.number()),
        last_price: known.last_price.map_or(0, |price| price.0),
        best_bid: best(Side::Buy),
        best_ask: best(Side::Sell),
        day: None,
        previous_close: 0,
        auction: Some(market)
            .filter(|_| known.phase == Phase::Auction)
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
fn close_before(reading: &Reading, market: MarketId, time: Timestamp, last: Sequence) -> Result<u64, ReadFault> {
    let before = reading.last_before(time, last)?;
    let trades = reading.index().scan(HistoryKey::TradesIn(market), before, Direction::Backward, 1)?;
    let Some(&trade) = trades.first() else { return Ok(0) };
    match EventReader::new(reading).event(trade)? {
        (_, EventBody::Trade(trade), _) => Ok(trade.price.0),
        _ => Ok(0),
    }
}

/// Throttles a conflated stream: an update is due when there are new events and `NEWS_INTERVAL` has passed.
struct News {
    published: watch::Receiver<Published>,
    /// The last event already examined.
    through: Sequence,
    looked: Option<Instant>,
}

impl News {
    async fn next(&mut self) -> Result<(), Refusal> {
        if let Some(looked) = self.looked {
            tokio::time::sleep(NEWS_INTERVAL.saturating_sub(looked.elapsed())).await;
        }
        let through = self.through;
        let newer = self.published.wait_for(|published| published.sequence > through).await;
        newer.map(drop).map_err(|_| Refusal::ShuttingDown)?;
        self.looked = Some(Instant::now());
        Ok(())
    }
}

impl MarketData {
    fn news(&self) -> News {
        News { published: self.reads.published(), through: Sequence(0), looked: None }
    }

    async fn statistics_at(
        &self,
        market: MarketId,
        consistency: Consistency,
    ) -> Result<Seen<pb::MarketStatistics>, Refusal> {
        let seen = self.reads.look(consistency, move |ledger| live(ledger, market)).await?;
        let (statistics, now) = seen.value.ok_or_else(|| no_market(market))?;
        let (today, last) = (Interval::DAY.begin_of(now), seen.sequence);
        let previous_close = self.history.read(move |reading| close_before(reading, market, today, last)).await?;
        let asked = Asked::new(market, Interval::DAY, (today, None), last);
        // The first query may take several steps if the day has many trades from before the node started.
        let day = loop {
            let (day, is_whole) = self.candles_from(asked).await?;
            if is_whole {
                break day;
            }
        };
        // The candle may include trades that are newer than the state read above. Its close is then the last price.
        let last_price = day.first().filter(|day| day.last > last).map_or(statistics.last_price, |day| day.close.0);
        let day = day.first().map(to_wire);
        let value = pb::MarketStatistics { day, previous_close, last_price, ..statistics };
        Ok(Seen { value, sequence: seen.sequence, position: seen.position })
    }

    /// Returns the first page of the requested candles, and whether it is the only page.
    async fn candles_from(&self, asked: Asked) -> Result<(Vec<Candle>, bool), Refusal> {
        let (candles, page) = (self.candles.clone(), PageQuery::largest("candles"));
        let (found, next) = self.history.read(move |reading| candles.page(reading, asked, &page)).await?;
        Ok((found, next.is_empty()))
    }

    pub(super) async fn statistics(
        &self,
        asked: pb::GetStatisticsRequest,
    ) -> Result<pb::GetStatisticsResponse, Refusal> {
        let market = request::market_id(asked.market_id, "market_id")?;
        let seen = self.statistics_at(market, request::consistency(asked.consistency.as_ref())?).await?;
        Ok(pb::GetStatisticsResponse { statistics: Some(seen.value), position: Some(seen.position) })
    }

    pub(super) async fn statistics_stream(
        &self,
        admitted: Admitted<pb::StreamStatisticsRequest>,
    ) -> Result<AnswerStream<pb::StreamStatisticsResponse>, Refusal> {
        let market = request::market_id(admitted.asked.market_id, "market_id")?;
        self.check_known(market).await?;
        let resume = Resume::default();
        let begin = (self.clone(), self.news(), None, resume.clone());
        let answers = try_unfold(begin, move |(data, mut news, mut told, resume)| async move {
            loop {
                news.next().await?;
                let seen = data.statistics_at(market, Consistency::Stale).await?;
                news.through = seen.sequence;
                resume.set(seen.sequence.plus(1));
                if told.as_ref() != Some(&seen.value) {
                    let statistics = *told.insert(seen.value);
                    let through_sequence = seen.sequence.0;
                    let answer = pb::StreamStatisticsResponse { statistics: Some(statistics), through_sequence };
                    return Ok(Some((answer, (data, news, told, resume))));
                }
            }
        });
        Ok(admitted.answer(answers).with_patience(self.config.slow_reader_timeout, resume))
    }

    pub(super) async fn candle_page(&self, asked: pb::ListCandlesRequest) -> Result<pb::ListCandlesResponse, Refusal> {
        let market = request::market_id(asked.market_id, "market_id")?;
        let interval = Interval::of(asked.interval_seconds, "interval_seconds")?;
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let filters =
            [u64::from(asked.market_id), u64::from(asked.interval_seconds), asked.from_time, asked.until_time];
        let page = PageQuery::of(asked.page.as_ref(), "candles", &filters)?;
        let seen = self.reads.look(consistency, move |ledger| ledger.market(market).is_some()).await?;
        if !seen.value {
            return Err(no_market(market));
        }
        let until = (asked.until_time > 0).then_some(Timestamp(asked.until_time));
        let asked = Asked::new(market, interval, (Timestamp(asked.from_time), until), seen.sequence);
        let candles = self.candles.clone();
        let (candles, next_page_token) = self.history.read(move |reading| candles.page(reading, asked, &page)).await?;
        let candles = candles.iter().map(to_wire).collect();
        Ok(pb::ListCandlesResponse { candles, next_page_token, position: Some(seen.position) })
    }

    pub(super) async fn candle_stream(
        &self,
        admitted: Admitted<pb::StreamCandlesRequest>,
    ) -> Result<AnswerStream<pb::StreamCandlesResponse>, Refusal> {
        let market = request::market_id(admitted.asked.market_id, "market_id")?;
        let interval = Interval::of(admitted.asked.interval_seconds, "interval_seconds")?;
        self.check_known(market).await?;
        let from = match admitted.asked.from_time {
            0 => interval.begin_of(self.reads.look(Consistency::Stale, Ledger::time).await?.value),
            time => Timestamp(time),
        };
        let resume = Resume::default();
        let begin = (self.clone(), self.news(), from, None::<Candle>, resume.clone());
        let answers = try_unfold(begin, move |(data, mut news, mut from, mut told, resume)| async move {
            loop {
                news.next().await?;
                let last = data.reads.last();
                let (mut candles, is_whole) =
                    data.candles_from(Asked::new(market, interval, (from, None), last)).await?;
                // The query returns the last sent candle again. Skip it if it is unchanged.
                if candles.first() == told.as_ref() {
                    candles.drain(..candles.len().min(1));
                }
                if is_whole {
                    news.through = last;
                } else {
                    news.looked = None;
                }
                let Some(newest) = candles.last().copied() else { continue };
                (from, told) = (newest.time, Some(newest));
                let through = if is_whole { last } else { newest.last };
                resume.set(through.plus(1));
                let candles = candles.iter().map(to_wire).collect();
                let answer = pb::StreamCandlesResponse { candles, through_sequence: through.0 };
                return Ok(Some((answer, (data, news, from, told, resume))));
            }
        });
        Ok(admitted.answer(answers).with_patience(self.config.slow_reader_timeout, resume))
    }
}
