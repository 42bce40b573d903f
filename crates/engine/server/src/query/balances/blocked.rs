//! The blocked quantity of a location's past balance.
//!
//! Expiry and quarantine change what is available without a posting. The blocked quantity is therefore derived from the
//! lots that the balance held, found by undoing the later lot movements, and from each lot's status at that time.

use std::collections::BTreeMap;

use crate::history::{EventReader, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use crate::query::trail::PostingChain;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::production::records::LotTerms;
use counterfoil_core::types::{AssetId, Code, Sequence};
use counterfoil_store::index::HistoryKey;

/// The quantity of each lot in a balance.
pub(super) type Holdings = BTreeMap<Code, u64>;

/// Returns the blocked quantity after event `at` of a balance that holds `lots` today. Returns `None` once the reader
/// has read [`LIST_EVENTS_MAX`] events.
pub(super) fn blocked_at(
    events: &mut EventReader<'_>,
    today: &Balance,
    mut lots: Holdings,
    at: Sequence,
) -> Result<Option<u64>, ReadFault> {
    let mut chain = PostingChain::begin(today, today.last_posting, true, events)?;
    while let Some(sequence) = chain.next(events)?.filter(|sequence| *sequence > at) {
        if events.events_read() >= LIST_EVENTS_MAX {
            return Ok(None);
        }
        let Some((EventBody::LotsMoved(moved), _)) = events.record(sequence)?.view().event(sequence.plus(1)) else {
            continue;
        };
        for moved in moved.moves.iter().rev().filter(|moved| moved.asset == today.asset) {
            if moved.to == today.account {
                // Saturate, because the lot may have received fewer units than were moved: units that offset a negative
                // balance are not added to any lot.
                let held = lots.entry(moved.counted_to.unwrap_or(moved.lot)).or_default();
                *held = held.saturating_sub(moved.quantity.0);
            }
            if moved.from == today.account {
                let held = lots.entry(moved.lot).or_default();
                *held = held.saturating_add(moved.quantity.0);
            }
        }
    }
    let time = events.record(at)?.stamp.time;
    let mut blocked = 0_u64;
    for (number, quantity) in lots.into_iter().filter(|(_, quantity)| *quantity > 0) {
        let Some(terms) = terms_at(events, today.asset, number, at)? else { return Ok(None) };
        if terms.quarantined || terms.expires.is_some_and(|day| day.end() <= time) {
            blocked = blocked.saturating_add(quantity);
        }
    }
    Ok(Some(blocked))
}

/// Returns the terms that were last set for a lot up to event `at`, or `None` if the reader reaches its limit.
fn terms_at(
    events: &mut EventReader<'_>,
    asset: AssetId,
    number: Code,
    at: Sequence,
) -> Result<Option<LotTerms>, ReadFault> {
    for sequence in Scan::backward(events.reading(), HistoryKey::Lot(asset, number.into()), Sequence(1)..=at) {
        if events.events_read() >= LIST_EVENTS_MAX {
            return Ok(None);
        }
        if let (_, EventBody::LotSet(set), _) = events.event(sequence?)?
            && (set.terms.asset, set.terms.number) == (asset, number)
        {
            return Ok(Some(set.terms));
        }
    }
    Ok(Some(LotTerms::none(asset, number)))
}
