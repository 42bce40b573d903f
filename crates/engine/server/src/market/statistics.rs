//! A market's statistics for the trading day and for the last 24 hours, and the tickers of all markets.

use std::sync::Arc;
use std::time::Duration;

use futures::stream::try_unfold;

use super::candles::{Interval, merged, merged_from, to_wire};
use super::hours::Hours;
use super::minutes::Minutes;
use super::revisions::last_price;
use super::shared_updates::{Coverage, Update};
use super::throttle::UpdateThrottle;
use super::trading_day::{DayStart, day_start};
use super::{MarketData, level, no_market};
use crate::auth::authenticate::{Caller, Permission};
use crate::authorized::Authorized;
use crate::errors::ApiError;
use crate::history::{Creation, HistoryReader, ReadFault};
use crate::limits::{LIST_EVENTS_MAX, PAGE_SIZE_MAX};
use crate::lru::Lru;
use crate::paging::PageQuery;
use crate::reads::StateRead;
use crate::stream::{ResponseStream, Resume};
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Market;
use counterfoil_core::trading::TradingDay;
use counterfoil_core::types::{MarketId, Over, Phase, Price, Sequence, Side, Timestamp};
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// The maximum number of markets whose previous close is cached.
const CACHED_CLOSES_MAX: usize = 10_000;

/// What a node remembers about the trades of all markets. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Caches {
    pub minutes: Minutes,
    hours: Hours,
    closes: PreviousCloses,
}

/// The part of a market's statistics that comes from the live state.
#[derive(Debug)]
pub struct LiveStatistics {
    statistics: pb::MarketStatistics,
    created: Creation,
    /// The trading day that the ledger has recorded. Without one, days follow the clock from `day_start`.
    day: Option<TradingDay>,
    day_start: Option<DayStart>,
    /// The ledger's time, which advances only with commands.
    time: Timestamp,
}

impl LiveStatistics {
    /// Reads everything but the indicative auction result, whose cost grows with the book.
    pub fn of(ledger: &Ledger, market: &Market) -> Self {
        let best = |side| ledger.book(market.id)?.levels(side).next().map(level);
        let statistics = pb::MarketStatistics {
            market_id: market.id.0,
            phase: i32::from(market.phase.number()),
            last_price: market.last_price.map_or(0, |price| price.0),
            best_bid: best(Side::Buy),
            best_ask: best(Side::Sell),
            ..pb::MarketStatistics::default()
        };
        let created = Creation::of_market(ledger, market.id);
        let (day, day_start) = (ledger.trading_day(market.id), ledger.calendar_of(market.id).map(DayStart::of));
        Self { statistics, created, day, day_start, time: ledger.time() }
    }

    fn with_auction(ledger: &Ledger, id: MarketId) -> Option<Self> {
        let market = ledger.market(id)?;
        let mut live = Self::of(ledger, market);
        let clearing = if market.phase == Phase::Auction { ledger.cached_indication(id) } else { None };
        live.statistics.auction = clearing.map(|clearing| pb::IndicativeAuction {
            price: clearing.price.0,
            quantity: clearing.quantity.0,
            surplus: i64::try_from(clearing.surplus).unwrap_or(if clearing.surplus > 0 { i64::MAX } else { i64::MIN }),
        });
        Some(live)
    }

    /// Adds the statistics of the trades, as of the cluster time `now`. The live state was read at event `last`.
    pub fn complete(
        &self,
        Caches { minutes, hours, closes }: &Caches,
        reading: &HistoryReader,
        now: Timestamp,
        last: Sequence,
    ) -> Result<pb::MarketStatistics, ReadFault> {
        let (market, now) = (MarketId(self.statistics.market_id), now.max(self.time));
        let starts_at = self.day.map_or_else(|| day_start(self.day_start.as_ref(), now), |day| day.starts_at);
        let (opened_at, after) = self.day.map_or((starts_at, Sequence(0)), |day| (day.opened_at, day.after));
        let first_minute = Interval::MINUTE.begin_of(opened_at);
        let day_ago = Interval::MINUTE.begin_of(Interval::DAY.before(now));
        let recent =
            reading.optional(hours.since(minutes, reading, market, [first_minute, day_ago], (self.time, last)))?;
        let read_day = || -> Result<_, ReadFault> {
            let before_minute = reading.last_before(first_minute, last)?;
            let close = closes.before(reading, self, before_minute.max(after), last)?;
            let shares_minute = before_minute < after
                && reading.last_in(HistoryKey::TradesIn(market), before_minute.plus(1)..=after)?.is_some();
            if !shares_minute {
                return Ok((close, None, first_minute));
            }
            let first = minutes.after(reading, market, (first_minute, after), last)?;
            Ok((close, first, Interval::MINUTE.end_of(first_minute)))
        };
        let day = reading.optional(read_day())?;
        let details_unavailable = recent.is_none() || day.is_none();
        let (recent, (close, first, whole_from)) =
            (recent.unwrap_or_default(), day.unwrap_or((None, None, first_minute)));
        let today = first.iter().chain(recent.iter().filter(|minute| minute.time >= whole_from));
        // The candles may include trades that are newer than the live state. The last price then comes from them.
        let newer = recent.last().filter(|newest| newest.last > last);
        Ok(pb::MarketStatistics {
            last_price: newer.map_or(self.statistics.last_price, |newest| newest.close.0),
            day: merged(today, starts_at).as_ref().map(to_wire),
            previous_close: close.map_or(0, |price| price.0),
            last_24_hours: merged_from(&recent, day_ago).as_ref().map(to_wire),
            day_starts_at: starts_at.0,
            details_unavailable,
            ..self.statistics
        })
    }
}

/// Adds the trade statistics to each market in turn. Stops once `events_max` journal events have been read.
pub fn complete_within(
    live: &[LiveStatistics],
    caches: &Caches,
    reading: &HistoryReader,
    (now, last): (Timestamp, Sequence),
    events_max: usize,
) -> Result<Vec<pb::MarketStatistics>, ReadFault> {
    let within = live.iter().take_while(|_| reading.events_read() < events_max);
    within.map(|live| live.complete(caches, reading, now, last)).collect()
}

/// The previous day's closing price of each market. The price is cached, because finding it requires reading every
/// cancellation since the closing trade.
#[derive(Debug, Clone)]
struct PreviousCloses(Lru<MarketId, PreviousClose>);

#[derive(Debug, Clone)]
struct PreviousClose {
    /// The last event of the previous day.
    through: Sequence,
    /// The price reflects the cancellations up to this event.
    revised_through: Sequence,
    price: Option<Price>,
}

impl Default for PreviousCloses {
    fn default() -> Self {
        Self(Lru::new(CACHED_CLOSES_MAX))
    }
}

impl PreviousCloses {
    /// Returns the price of the last trade up to event `through`, as of event `last`.
    fn before(
        &self,
        reading: &HistoryReader,
        live: &LiveStatistics,
        through: Sequence,
        last: Sequence,
    ) -> Result<Option<Price>, ReadFault> {
        let market = MarketId(live.statistics.market_id);
        let price = if let Some(cached) =
            self.0.get(market).filter(|it| it.through == through && it.revised_through <= last)
            && reading.last_in(HistoryKey::CancellationsIn(market), cached.revised_through.plus(1)..=last)?.is_none()
        {
            cached.price
        } else if reading.last_in(HistoryKey::TradesIn(market), through.plus(1)..=last)?.is_none() {
            // There has been no trade since then, so the last price in the state is the result. This avoids a search
            // for a trade that may be very old.
            return Ok(Some(Price(live.statistics.last_price)).filter(|price| price.0 > 0));
        } else {
            last_price(reading, market, reading.first_since(live.created)..=through, last)?
        };
        let close = PreviousClose { through, revised_through: last, price };
        self.0.put(market, &Arc::new(close), 1, |cached| cached.revised_through > last);
        Ok(price)
    }
}

impl MarketData {
    /// Reads a market's statistics as of the cluster time `now`.
    async fn statistics_at(
        &self,
        market: MarketId,
        consistency: Consistency,
        now: Timestamp,
    ) -> Result<StateRead<pb::MarketStatistics>, ApiError> {
        let inspect = move |ledger: &Ledger| LiveStatistics::with_auction(ledger, market);
        let StateRead { value, sequence, position } = self.reads.inspect(consistency, inspect).await?;
        let (live, caches) = (value.ok_or_else(|| no_market(market))?, self.caches.clone());
        let value = self.history.read_available(move |reading| live.complete(&caches, reading, now, sequence)).await?;
        Ok(StateRead { value, sequence, position })
    }

    pub(super) async fn statistics(
        &self,
        req: pb::GetStatisticsRequest,
    ) -> Result<pb::GetStatisticsResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let state_read = self.statistics_at(market, consistency, self.reads.now()).await?;
        Ok(pb::GetStatisticsResponse { statistics: Some(state_read.value), position: Some(state_read.position) })
    }

    pub(super) async fn tickers(
        &self,
        req: pb::ListTickersRequest,
        caller: Caller,
    ) -> Result<pb::ListTickersResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let page = PageQuery::of(req.page.as_ref(), "markets", &[])?;
        let page = if req.page.is_some_and(|page| page.size > 0) { page } else { page.sized(PAGE_SIZE_MAX) };
        let list = move |ledger: &Ledger| {
            let (markets, token) = page.slice(ledger.markets().enumerate());
            let may_read = |id| caller.check(Permission::to_read(Over::Market(id))).is_ok();
            let listed =
                markets.into_iter().filter(|(_, market)| !ledger.is_delisted(market.id) && may_read(market.id));
            let live = listed.map(|(index, market)| (index, LiveStatistics::of(ledger, market)));
            (live.unzip::<_, _, Vec<_>, Vec<_>>(), token)
        };
        let StateRead { value: ((indexes, live), token), sequence, position } =
            self.reads.inspect(consistency, list).await?;
        let (caches, now) = (self.caches.clone(), self.reads.now());
        let complete =
            move |reading: &HistoryReader| complete_within(&live, &caches, reading, (now, sequence), LIST_EVENTS_MAX);
        let tickers = self.history.read_available(complete).await?;
        let next_page_token = indexes.get(tickers.len()).map_or(token, |&index| page.token_before(index));
        Ok(pb::ListTickersResponse { tickers, next_page_token, position: Some(position) })
    }

    pub(super) async fn statistics_stream(
        &self,
        call: Authorized<pb::StreamStatisticsRequest>,
    ) -> Result<ResponseStream<pb::StreamStatisticsResponse>, ApiError> {
        let market = request::market_id(call.req.market_id, "market_id")?;
        self.check_market_exists(market).await?;
        let resume = Resume::default();
        let feed = StatisticsFeed {
            data: self.clone(),
            market,
            throttle: UpdateThrottle::new(&self.reads),
            now: Timestamp(0),
            update: None,
            last_sent: None,
            resume: resume.clone(),
        };
        let responses = try_unfold(feed, |mut feed| async move { Ok(Some((feed.next().await?, feed))) });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}

/// The state of a statistics stream.
struct StatisticsFeed {
    data: MarketData,
    market: MarketId,
    throttle: UpdateThrottle,
    /// The cluster time of the last update.
    now: Timestamp,
    /// The last update, which is kept for the market's other subscribers.
    update: Option<Arc<Update<StateRead<pb::MarketStatistics>>>>,
    last_sent: Option<pb::MarketStatistics>,
    resume: Resume,
}

impl StatisticsFeed {
    async fn next(&mut self) -> Result<pb::StreamStatisticsResponse, ApiError> {
        loop {
            // The trading day and the 24-hour window move at the start of a minute, even without new events.
            let until_next_minute = Interval::MINUTE.end_of(self.now).0.saturating_sub(self.data.reads.now().0);
            self.throttle.next(Duration::from_nanos(until_next_minute)).await?;
            let StateRead { value, sequence, .. } = self.read().await?;
            self.throttle.through = sequence;
            self.resume.set(sequence.plus(1));
            if self.last_sent.replace(value) != Some(value) {
                return Ok(pb::StreamStatisticsResponse { statistics: Some(value), through_sequence: sequence.0 });
            }
        }
    }

    async fn read(&mut self) -> Result<StateRead<pb::MarketStatistics>, ApiError> {
        self.now = self.data.reads.now();
        let Self { market, now, .. } = *self;
        let last = self.data.reads.last();
        // The first message is current. A later one only needs to be newer than its predecessor.
        let sequence = if self.update.is_some() { last.min(self.throttle.through.plus(1)) } else { last };
        let needed = Coverage { sequence, minute: Interval::MINUTE.begin_of(now) };
        let data = self.data.clone();
        let compute = async move { data.statistics_at(market, Consistency::Stale, now).await };
        self.update.insert(self.data.updates.get(market, needed, last, compute)).result.clone().await
    }
}
