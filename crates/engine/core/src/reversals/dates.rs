//! The effective date of a reversal: on no date may a transaction's reversals exceed what it has posted.

use std::collections::BTreeMap;

use crate::attachments::follows_capture;
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, LegChange, RecordView};
use crate::history::{CHANGES_MAX, Original, Topic};
use crate::plants::PlantsHooks;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::transaction_totals::LegTotals;
use crate::types::{Day, Sequence};
use crate::venue::VenueHooks;

/// What a leg has posted or reversed after a reversal's date.
#[derive(Debug)]
struct LaterChanges {
    /// The leg, including that reversal.
    leg: LegTotals,
    /// The net amount that each day has added.
    by_day: BTreeMap<Day, i128>,
}

impl LaterChanges {
    /// Returns whether the leg is below zero before one of the days.
    fn is_overdrawn(&self) -> bool {
        let mut standing = i128::from(self.leg.reversible().0);
        self.by_day.values().rev().any(|change| {
            standing -= change;
            standing < 0
        })
    }
}

/// Adds the amounts that a capture or a reversal moved, if it is dated after `date`. A reversal's legs have the numbers of
/// the original's.
fn add_changes(legs: &mut BTreeMap<u16, LaterChanges>, record: RecordView<'_>, date: Day) {
    let day = record.effective_date();
    if day <= date {
        return;
    }
    for body in record.bodies() {
        if let EventBody::LegChanged(it) = body
            && matches!(it.change, LegChange::Posted | LegChange::Captured | LegChange::Settled)
            && let Some(changes) = legs.get_mut(&it.leg)
        {
            let sign = if it.debit == changes.leg.latest.debit { 1 } else { -1 };
            *changes.by_day.entry(day).or_default() += sign * i128::from(it.amount.0);
        }
    }
}

impl<P: VenueHooks + PlantsHooks> LedgerOf<P> {
    /// Rejects a reversal that is dated too early. `legs` are those from which it takes anything, with their totals after it.
    /// `latest` is the latest date of the captures whose units it takes.
    ///
    /// Feature level 4 compares the date with those captures and with the last undo. That rule still applies where the history
    /// does not show more.
    pub(super) fn check_reversal_date(
        &self,
        legs: &[LegTotals],
        date: Day,
        latest: Option<Day>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let restored_on = legs.iter().filter_map(|leg| leg.restored_on).max();
        let mut is_early = self.has(Rule::WholeTransactions) && latest.max(restored_on) > Some(date);
        // A hold's other captures matter even if these are early enough: an earlier refund may have relied on these too.
        let is_hold = legs.iter().any(|leg| leg.latest.change != LegChange::Posted);
        if self.has(Rule::NarrowGuards) && (is_early || is_hold) {
            is_early = self.precedes_its_amounts(legs, date, cx).unwrap_or(is_early);
        }
        if is_early { Err(Rejection::ReversalBeforeOriginal) } else { Ok(()) }
    }

    /// Returns whether a reversal on `date` would take more than stands on that day or a later one. Returns `None` if a record
    /// cannot be read, or if a refund is from below feature level 4, which did not check its date.
    fn precedes_its_amounts(&self, legs: &[LegTotals], date: Day, cx: &Context<'_>) -> Option<bool> {
        let Some(first) = legs.first() else { return Some(false) };
        let id = first.latest.transaction;
        let original = Original::Transaction(id);
        let unchanged = |leg: &LegTotals| (leg.latest.leg, LaterChanges { leg: *leg, by_day: BTreeMap::new() });
        let mut later: BTreeMap<u16, LaterChanges> = legs.iter().map(unchanged).collect();
        let captures = cx.history().read_changes(original, cx.effects, |record| {
            add_changes(&mut later, record, date);
            !follows_capture(record)
        });
        captures.ok()?;
        // Only a capture or an undo adds to a leg, so later refunds alone leave more standing before them.
        if later.values().all(|it| it.by_day.is_empty() && it.leg.restored_on <= Some(date)) {
            return Some(false);
        }
        let entered = cx.history().entered(original, cx.effects)?;
        let mut before = Sequence(u64::MAX);
        for _ in 0..CHANGES_MAX {
            let Some(reversal) =
                cx.history().last_between(Topic::ReversalsOfTransaction(id), entered, before, cx.effects)
            else {
                return Some(later.values().any(LaterChanges::is_overdrawn));
            };
            if reversal <= self.level_4_after() {
                return None;
            }
            cx.history().read_indexed(reversal, cx.effects, |record| add_changes(&mut later, record, date)).ok()?;
            before = reversal;
        }
        None
    }
}
