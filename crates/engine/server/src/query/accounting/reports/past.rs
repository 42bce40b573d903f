//! The settled amounts of balances at a past sequence.

use std::collections::HashMap;

use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::query::trail::PostingChain;
use counterfoil_core::event::Posting;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::Sequence;

/// The cost of a seek in a balance's chain of postings, expressed as the number of events that a sequential scan reads
/// in the same time.
const SEEK_EVENTS: u64 = 200;
/// The maximum number of records and bytes per journal read.
const STEP_RECORDS_MAX: usize = 4_096;
const STEP_BYTES_MAX: usize = 1 << 20;

/// Returns the settled amount of each balance after event `at`, or `None` if the balance had no posting by then. The
/// balances may have been copied from the state at different sequences, none of them before `at`.
///
/// The balances that have changed since `at` are looked up in the cheapest of three ways: a seek in each chain, a scan
/// of the journal up to `at`, or a scan from there on.
pub fn posted_at(reading: &HistoryReader, balances: &[Balance], at: Sequence) -> Result<Vec<Option<i64>>, ReadFault> {
    let changed = || balances.iter().zip(0_usize..).filter(|(balance, _)| balance.last_posting > at);
    let newest = changed().map(|(balance, _)| balance.last_posting).max().unwrap_or(at);
    // If all events after `at` are on the local disk, never scan from the first event. That would read the archive.
    let first_local = reading.first_local();
    let is_recent = first_local > Sequence(1) && at.plus(1) >= first_local;
    let (events_before, events_after) = (if is_recent { u64::MAX } else { at.0 }, newest.0 - at.0);
    if changed().count() as u64 * SEEK_EVENTS <= events_before.min(events_after) {
        let mut events = EventReader::new(reading);
        return balances.iter().map(|balance| seek_posted(&mut events, balance, at)).collect();
    }
    let mut amounts: Vec<_> = balances.iter().map(|balance| unchanged(balance, at)).collect();
    let mut slots: HashMap<_, _> = changed().map(|(balance, slot)| ((balance.account, balance.asset), slot)).collect();
    if events_before <= events_after {
        for_each_posting(reading, (Sequence(1), at), |posting| {
            if let Some(&slot) = slots.get(&(posting.account, posting.asset)) {
                amounts[slot] = Some(posting.posted.0);
            }
        })?;
    } else {
        for_each_posting(reading, (at.plus(1), newest), |posting| {
            if let Some(slot) = slots.remove(&(posting.account, posting.asset)) {
                amounts[slot] = (posting.number > 1).then(|| posting.posted.0 - posting.amount.0);
            }
        })?;
    }
    Ok(amounts)
}

/// Like [`posted_at`], for one balance.
pub fn seek_posted(events: &mut EventReader<'_>, balance: &Balance, at: Sequence) -> Result<Option<i64>, ReadFault> {
    Ok(PostingChain::balance_at(balance, at, events)?.map(|balance| balance.posted.0))
}

/// Returns a balance's settled amount if it has postings and none of them is after `at`.
fn unchanged(balance: &Balance, at: Sequence) -> Option<i64> {
    (balance.postings > 0 && balance.last_posting <= at).then_some(balance.posted.0)
}

/// Visits the postings of events `first..=last`, in order.
fn for_each_posting(
    reading: &HistoryReader,
    (first, last): (Sequence, Sequence),
    mut visit: impl FnMut(&Posting),
) -> Result<(), ReadFault> {
    let mut next = first;
    while next <= last {
        reading.check()?;
        let records = reading.records(next, STEP_RECORDS_MAX, STEP_BYTES_MAX)?;
        // Every applied event is in the journal, so an empty read is a fault.
        next = records.last().map(|record| record.view().last_sequence().plus(1)).ok_or(ApiError::Faulty)?;
        let events = records.iter().flat_map(|record| record.view().events());
        let inside = events.filter(|(sequence, ..)| (first..=last).contains(sequence));
        inside.flat_map(|(_, _, postings)| postings).for_each(&mut visit);
    }
    Ok(())
}
