//! The venue's share in an undo: the positions of a chain that is rolled back, or of a movement that is reversed.

use super::Venue;
use super::hooks::VenueHooks;
use crate::base::LedgerOf;
use crate::state::Table;
use crate::types::Sequence;

/// An event that is undone in full or in part.
#[derive(Debug, Clone, Copy)]
pub(crate) struct UndoneEvent {
    pub sequence: Sequence,
    /// The event's units that had not been undone before.
    pub standing: u64,
}

impl Venue {
    #[inline]
    pub(crate) fn clear_undo_log(&mut self) {
        self.undo_log.clear();
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn roll_back_positions(&mut self) {
        while let Some((slot, before)) = self.venue.undo_log.pop() {
            self.touch(Table::Position, slot);
            match before {
                Some(position) => self.venue.positions.entries[slot] = position,
                None => {
                    assert_eq!(slot + 1, self.venue.positions.entries.len(), "only the newest position can be removed");
                    self.venue.positions.entries.pop();
                }
            }
        }
    }
}
