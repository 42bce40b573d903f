//! The venue's share in an undo: the positions of a chain that is rolled back, or of a movement that is reversed.

use super::Venue;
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
        self.position_changes.commit();
    }

    pub(crate) fn roll_back_positions(&mut self) {
        self.position_changes.roll_back();
    }
}
