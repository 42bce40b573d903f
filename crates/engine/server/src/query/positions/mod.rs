//! An account's positions by asset, which the state holds, and by market, now or at a past time.
//!
//! The state also holds the current positions by market, unless they have revised trades or trades from before feature level 4.
//! The others are a fold over the account's trades, in which a cancelled trade is skipped and a correction replaces its
//! original. The fold leaves checkpoints in a cache. A query continues from the latest checkpoint that is valid for it,
//! so after a cancellation it rereads only the trades since the last checkpoint before the cancelled trade.

#[cfg(test)]
mod tests;
mod valuation;

use std::collections::BTreeMap;
use std::sync::Arc;

use self::valuation::{capped, valued};
use super::Queries;
use super::trades::creation;
use crate::errors::ApiError;
use crate::history::{Creation, EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::CACHED_POSITIONS_MAX;
use crate::lru::Lru;
use crate::market::revisions::{Revisions, last_price};
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, SettledTrade};
use counterfoil_core::trading::{AssetPosition, TradeTotals};
use counterfoil_core::types::{AccountId, MarketId, Price, Sequence, Timestamp};
use counterfoil_proto::convert::Invalid;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// The number of events of an account's trade history between two checkpoints.
const CHECKPOINT_INTERVAL: u64 = 4_096;
/// A query that must read more events than this waits for a calculation permit, so that few long reads run at once.
const EVENTS_WITHOUT_PERMIT_MAX: usize = 20_000;

/// An account's positions after a prefix of its trade history.
#[derive(Debug, Clone, Default)]
struct Checkpoint {
    positions: BTreeMap<MarketId, TradeTotals>,
    /// The length of the prefix.
    events: u64,
    /// The last event of the prefix, or a later one that precedes the account's next trade.
    through: Sequence,
    /// The newest cancellation that the positions reflect. It can be after `through`.
    revised_through: Sequence,
}

/// The checkpoints of recently queried accounts. Cheap to clone.
#[derive(Debug, Clone)]
pub struct PositionCache {
    /// The latest checkpoint in each interval of an account's history, by the interval's number and by
    /// `revised_through`. A checkpoint that a cancellation invalidates still serves queries for earlier times.
    checkpoints: Lru<(AccountId, u64, Sequence), Checkpoint>,
    interval: u64,
}

impl Default for PositionCache {
    fn default() -> Self {
        Self { checkpoints: Lru::new(CACHED_POSITIONS_MAX), interval: CHECKPOINT_INTERVAL }
    }
}

/// A position and, for a past time, its market's last price.
type MarkedPosition = (MarketId, TradeTotals, Option<Price>);

/// A query for an account's positions.
#[derive(Debug, Clone, Copy)]
struct PositionQuery {
    account: AccountId,
    market: Option<MarketId>,
    /// The account has no trade before this event.
    first: Sequence,
    /// Whether the query is for a past time. Current positions get their prices from the state instead of the history.
    is_past: bool,
    last: Sequence,
    /// The last cancellation or correction that counts. It does not precede `last`.
    revised: Sequence,
}

impl PositionCache {
    /// Returns the account's positions as of event `last`, or `None` if that requires more than `events_max` events.
    fn positions(
        &self,
        reading: &HistoryReader,
        PositionQuery { account, market, first, is_past, last, revised }: PositionQuery,
        events_max: usize,
    ) -> Result<Option<Vec<MarkedPosition>>, ReadFault> {
        let mut revisions = Revisions::new(reading, HistoryKey::CancellationsOf(account), revised);
        let mut state = self.latest_valid(account, (last, revised), &mut revisions)?;
        let first = first.max(state.through.plus(1));
        revisions.load_after(Sequence(first.0 - 1))?;
        let mut events = EventReader::new(reading);
        for sequence in Scan::forward(reading, HistoryKey::TradesOf(account), first..=last) {
            if events.events_read() >= events_max {
                self.save(account, &state);
                return Ok(None);
            }
            let sequence = sequence?;
            let (record, body, _) = events.event(sequence)?;
            let mut trade = SettledTrade::of(sequence, record.stamp.time, body).filter(|it| it.original == sequence);
            let next = Arc::make_mut(&mut state);
            if let EventBody::TradeCancelled(cancelled) = body
                && cancelled.trade.terms.has_bounds()
            {
                let SettledTrade { id, terms: refunded, .. } = cancelled.trade;
                let (record, body, _) = events.event(id)?;
                let charged = SettledTrade::of(id, record.stamp.time, body).ok_or(ApiError::Faulty)?.terms;
                next.positions.entry(charged.market).or_default().keep_fee(account, &charged, &refunded);
            }
            if let Some(revision) = revisions.latest.get(&sequence) {
                trade = revision.correction;
                next.revised_through = next.revised_through.max(revision.sequence);
            }
            if let Some(trade) = trade {
                next.positions.entry(trade.terms.market).or_default().apply(account, &trade.terms);
            }
            (next.events, next.through) = (next.events + 1, sequence);
            if next.events.is_multiple_of(self.interval) {
                self.save(account, &state);
            }
        }
        // Advance the checkpoint past the events that only the archive has, so that the next query does not search them
        // again, even if the account has no new trades.
        let searched = Sequence(reading.first_local().0 - 1).min(last);
        if state.through < searched {
            Arc::make_mut(&mut state).through = searched;
        }
        self.save(account, &state);
        let wanted = state.positions.iter().filter(|(id, _)| market.is_none_or(|market| market == **id));
        let wanted = wanted.filter(|(_, position)| **position != TradeTotals::default());
        let past_price = |id| if is_past { last_price(reading, id, Sequence(1)..=last, last) } else { Ok(None) };
        let marked = wanted.map(|(id, position)| Ok((*id, *position, past_price(*id)?)));
        marked.collect::<Result<_, _>>().map(Some)
    }

    /// Returns the latest checkpoint up to event `last` that reflects exactly the cancellations up to event `revised`.
    fn latest_valid(
        &self,
        account: AccountId,
        (last, revised): (Sequence, Sequence),
        revisions: &mut Revisions<'_>,
    ) -> Result<Arc<Checkpoint>, ReadFault> {
        let mut end = (account, u64::MAX, Sequence(0));
        let is_early_enough = |it: &Checkpoint| it.through <= last && it.revised_through <= revised;
        while let Some((key, checkpoint)) = self.checkpoints.last_in((account, 0, Sequence(0))..end, is_early_enough) {
            revisions.load_after(checkpoint.through)?;
            if revisions.latest.range(..=checkpoint.through).all(|(_, it)| it.sequence <= checkpoint.revised_through) {
                return Ok(checkpoint);
            }
            end = key;
        }
        Ok(Arc::default())
    }

    fn save(&self, account: AccountId, state: &Arc<Checkpoint>) {
        let key = (account, state.events.div_ceil(self.interval), state.revised_through);
        self.checkpoints.put(key, state, 1 + state.positions.len(), |cached| cached.through > state.through);
    }
}

impl Queries {
    pub(super) async fn list_positions(
        &self,
        req: pb::ListPositionsRequest,
    ) -> Result<pb::ListPositionsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let market = request::market_id_or_all(req.market_id);
        if req.by_asset {
            if req.at_time != 0 {
                return Err(Invalid::not_allowed("at_time", "cannot be combined with by_asset").into());
            }
            return self.positions_by_asset(account, market, consistency).await;
        }
        let at_time = Some(Timestamp(req.at_time)).filter(|time| time.0 != 0);
        let inspect = move |ledger: &Ledger| {
            let stored = if at_time.is_none() { ledger.trade_totals(account, market) } else { None };
            creation(ledger, Some(account), market).map(|created| (created, stored, ledger.positions_upgraded_at()))
        };
        let state_read = self.reads.inspect(consistency, inspect).await?;
        let (created, stored, upgraded_at) = state_read.value?;
        let now = state_read.sequence;
        let has_earlier_trades = match upgraded_at.filter(|_| stored.is_some()) {
            Some(last) => !self.fold_trades(account, market, created, None, (last, now)).await?.is_empty(),
            None => false,
        };
        let marked = match stored.filter(|_| !has_earlier_trades) {
            Some(stored) => stored.into_iter().map(|(market, totals)| (market, totals, None)).collect(),
            None => self.fold_trades(account, market, created, at_time, (now, now)).await?,
        };
        // Assets and markets are never removed, and their scales never change.
        let value = move |ledger: &Ledger| {
            let valued = |&(id, position, past_price): &MarkedPosition| {
                let price = if at_time.is_none() { ledger.mark_price(id) } else { past_price };
                let valued = valued(&position, id, price, ledger.notional_divisor(id)?);
                Some(pb::MarketPosition { asset_id: ledger.market(id)?.base.0, ..valued })
            };
            marked.iter().filter_map(valued).collect()
        };
        let positions = self.reads.inspect(Consistency::Stale, value).await?.value;
        Ok(pb::ListPositionsResponse { positions, position: Some(state_read.position) })
    }

    /// Reads the positions from the state. Only the trades from before feature level 4 come from the history.
    async fn positions_by_asset(
        &self,
        account: AccountId,
        market: Option<MarketId>,
        consistency: Consistency,
    ) -> Result<pb::ListPositionsResponse, ApiError> {
        let inspect = move |ledger: &Ledger| {
            creation(ledger, Some(account), market)?;
            Ok::<_, ApiError>((creation(ledger, Some(account), None)?, ledger.positions_upgraded_at()))
        };
        let state_read = self.reads.inspect(consistency, inspect).await?;
        let (created, upgraded_at) = state_read.value?;
        let mut earlier = BTreeMap::new();
        if let Some(last) = upgraded_at {
            let folded = self.fold_trades(account, None, created, None, (last, state_read.sequence)).await?;
            earlier.extend(folded.into_iter().map(|(market, position, _)| (market, position.into())));
        }
        let list = move |ledger: &Ledger| {
            let asset = market.and_then(|id| ledger.market(id)).map(|market| market.base);
            let positions = ledger.asset_positions(account, &earlier).into_iter();
            positions.filter(|it| asset.is_none_or(|asset| asset == it.asset)).map(to_wire).collect()
        };
        let state_read = self.reads.inspect(Consistency::Stale, list).await?;
        Ok(pb::ListPositionsResponse { positions: state_read.value, position: Some(state_read.position) })
    }

    /// Folds an account's trades up to event `through`, as they stand at event `now` or just before `at_time`.
    async fn fold_trades(
        &self,
        account: AccountId,
        market: Option<MarketId>,
        created: Creation,
        at_time: Option<Timestamp>,
        (through, now): (Sequence, Sequence),
    ) -> Result<Vec<MarkedPosition>, ApiError> {
        let mut permit = None;
        loop {
            let cache = self.positions.clone();
            let events_max = if permit.is_some() { usize::MAX } else { EVENTS_WITHOUT_PERMIT_MAX };
            let read = move |reading: &HistoryReader| {
                let revised = at_time.map_or(Ok(now), |time| reading.last_before(time, now))?;
                let last = revised.min(through);
                let (first, is_past) = (reading.first_since(created), at_time.is_some());
                cache.positions(reading, PositionQuery { account, market, first, is_past, last, revised }, events_max)
            };
            if let Some(found) = self.history.calculate(permit, read).await? {
                return Ok(found);
            }
            permit = Some(self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?);
        }
    }
}

fn to_wire(position: AssetPosition) -> pb::MarketPosition {
    pb::MarketPosition {
        market_id: position.market.0,
        asset_id: position.asset.0,
        quantity: position.quantity,
        cost: capped(position.cost),
        average_price: capped(position.average_price).unsigned_abs(),
        realised: capped(position.realised),
        unrealised: capped(position.unrealised),
        fees: capped(position.fees),
        mark_price: position.mark.map_or(0, |price| price.0),
        cost_is_estimate: position.is_estimate,
    }
}
