//! Applies the steps that archive the history or fork it.

use super::Ledger;
use crate::archive_records::ArchiveStep;
use crate::rules::Rule;

impl Ledger {
    /// Applies a step, or ignores it if it is not valid in the current state.
    #[cold]
    pub(super) fn apply_archive_step(&mut self, step: &ArchiveStep) {
        match step {
            ArchiveStep::Fork(timeline) => {
                if self.fork(*timeline) {
                    self.forget_sessions();
                }
            }
            ArchiveStep::AddLostVolume(volume) => self.add_lost_volume(volume),
            _ if !self.has(Rule::Archive) => {}
            ArchiveStep::AddVolume(volume) => {
                self.add_volume(volume);
            }
            ArchiveStep::Advance(horizons) => {
                if self.advance_horizons(*horizons) {
                    self.expire_early_refunds();
                    self.expire_return_marks();
                }
            }
            _ if !self.has(Rule::AcceptedLoss) => {}
            ArchiveStep::AcceptLoss(loss) => self.accept_loss(loss),
        }
    }
}
