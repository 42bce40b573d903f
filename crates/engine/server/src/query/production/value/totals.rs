//! Valuation from running totals, from feature level 3.
//!
//! The state holds the current total of each plant, item, stage and cause, and each change in the journal carries the
//! total that results from it. The total at any time is therefore one index lookup, however long the history is.

use std::collections::BTreeMap;

use super::{Report, stock_value};
use crate::errors::ApiError;
use crate::history::{EventReader, ReadFault};
use counterfoil_core::Ledger;
use counterfoil_core::event::{EventBody, Valuation};
use counterfoil_core::types::{AssetId, Day, PlantId, Sequence, StockCause, ValueStage};
use counterfoil_store::index::HistoryKey;

/// The events that a valuation covers.
#[derive(Debug, Clone, Copy)]
pub struct Period {
    /// The last event before the period.
    pub opening: Sequence,
    /// The last event of the period.
    pub end: Sequence,
    /// The event at which the state was read.
    pub last: Sequence,
    /// Whether to find the closing value of each day.
    pub by_day: bool,
}

/// The current totals of an item's stock or work in progress: one for each cause that has ever changed it.
#[derive(Debug)]
pub struct Totals {
    plant: PlantId,
    item: AssetId,
    stage: ValueStage,
    current: Vec<(StockCause, Valuation)>,
}

/// The change of a running total in one event.
#[derive(Debug, Clone, Copy)]
struct Change {
    sequence: Sequence,
    day: Day,
    /// The total before the event.
    before: Valuation,
    total: Valuation,
}

impl Totals {
    /// Copies the totals from the state.
    pub fn of(ledger: &Ledger, plant: PlantId, item: AssetId, stage: ValueStage) -> Self {
        Self { plant, item, stage, current: ledger.value_totals(plant, item, stage).collect() }
    }

    /// Returns the valuation over a period. For each cause, this reads at most one event for either end of the period,
    /// and with `by_day` one more for each day with a change.
    pub(super) fn over(&self, period: Period, events: &mut EventReader<'_>) -> Result<Report, ReadFault> {
        let (mut opening, mut changes, mut daily) = (Valuation::default(), Vec::new(), BTreeMap::new());
        for &(cause, current) in &self.current {
            let key = HistoryKey::Value(self.plant, self.item, self.stage, cause);
            let mut total_at = |at| total_at(key, (current, period.last), at, events);
            let (before, after) = (total_at(period.opening)?, total_at(period.end)?);
            opening += before;
            changes.push((cause, after - before));
            if period.by_day {
                add_daily_changes(key, (period, before), &mut daily, events)?;
            }
        }
        let mut held = opening;
        let days = daily.into_iter().map(|(day, change)| {
            held += change;
            (day, held)
        });
        Ok(Report { value: stock_value(opening, changes), days: days.collect() })
    }
}

/// Returns a running total after event `at`. The state had the total `current` after event `last`.
pub fn total_at(
    key: HistoryKey,
    (current, last): (Valuation, Sequence),
    at: Sequence,
    events: &mut EventReader<'_>,
) -> Result<Valuation, ReadFault> {
    let reading = events.reading();
    // If the events after `at` are on the local disk, derive the total from the next change, because the previous
    // change may be in the archive.
    if at > Sequence(0) && at.plus(1) >= reading.first_local() {
        let next = change_at(key, reading.first_in(key, at.plus(1)..=last)?, events)?;
        return Ok(next.map_or(current, |next| next.before));
    }
    let previous = change_at(key, reading.last_in(key, Sequence(1)..=at)?, events)?;
    Ok(previous.map(|it| it.total).unwrap_or_default())
}

/// Adds one total's net change on each day of the period to `daily`. It reads only the last change of each day.
/// `opening` is the total before the period.
fn add_daily_changes(
    key: HistoryKey,
    (period, opening): (Period, Valuation),
    daily: &mut BTreeMap<Day, Valuation>,
    events: &mut EventReader<'_>,
) -> Result<(), ReadFault> {
    let reading = events.reading();
    let mut last_until = |end| change_at(key, reading.last_in(key, period.opening.plus(1)..=end)?, events);
    let mut latest = last_until(period.end)?;
    while let Some(change) = latest {
        latest = last_until(reading.last_before(Day(change.day.0 - 1).end(), Sequence(change.sequence.0 - 1))?)?;
        *daily.entry(change.day).or_default() += change.total - latest.map_or(opening, |earlier| earlier.total);
    }
    Ok(())
}

/// Returns the stock with which the valuation of a plant's item began, if it began with any.
pub fn first_opening(
    plant: PlantId,
    item: AssetId,
    events: &mut EventReader<'_>,
) -> Result<Option<Valuation>, ReadFault> {
    let key = HistoryKey::Value(plant, item, ValueStage::Stock, StockCause::Opened);
    let first = events.reading().first_in(key, Sequence(1)..=Sequence(u64::MAX))?;
    Ok(change_at(key, first, events)?.map(|change| change.total))
}

/// Reads the change of a total from the event that a search of the index has found.
fn change_at(
    key: HistoryKey,
    found: Option<Sequence>,
    events: &mut EventReader<'_>,
) -> Result<Option<Change>, ReadFault> {
    let Some(sequence) = found else { return Ok(None) };
    let (record, EventBody::StockValued(valued), _) = events.event(sequence)? else {
        return Err(ApiError::Faulty.into());
    };
    let mut changes =
        valued.changes.iter().filter(|it| HistoryKey::Value(it.plant, it.item, it.stage, it.cause) == key);
    let first = changes.next().ok_or(ApiError::Faulty)?;
    let (before, total) = (first.total - first.change, changes.next_back().unwrap_or(first).total);
    Ok(Some(Change { sequence, day: Day::of(record.stamp.time), before, total }))
}
