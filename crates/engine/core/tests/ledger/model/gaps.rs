//! The cases that the model does not predict, and the filter that keeps them out of generated proposals.

use std::cell::Cell;
use std::ops::Range;
use std::rc::Rc;

use counterfoil_core::command::{Body, Command, UnusedMaterials};
use counterfoil_core::types::Timestamp;

use super::Model;
use super::undo::UNDO_RULES;

/// A case that the model does not predict. All of them require feature level 4.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Gap {
    /// A late price whose goods the model cannot follow. It follows the goods of one receipt through priced receipts,
    /// deliveries, scrap and shrinkage, while the stock is not negative. `value/late_price.rs` tests the other paths.
    DistantLatePrice,
    /// An undo or a receipt that may take costs which were merged at feature level 3.
    MergedCosts,
    /// The refund of a leg with several captures, after goods of one of them have come back.
    ReturnOfSeveralCaptures,
    /// An undo that takes a lot from an issuer, if that lot was delivered and moved again below feature level 4.
    EarlierReturn,
    /// A correction that increases a sale after all of its goods were returned: at feature level 4 some of them by lot,
    /// which the core then accepts again, and later without a lot.
    IncreaseAfterReturn,
}

/// The gap that a model has reached. Its copies share it, because a rejection discards the copy that ran the command.
pub type GapFlag = Rc<Cell<Option<Gap>>>;

const fn may_reach_gap(command: &Command) -> bool {
    matches!(
        command.body,
        Body::ReceiveGoods(_) | Body::CancelTrade(_) | Body::ReverseTransfer(_) | Body::ReverseTransaction(_)
    )
}

/// Returns whether a command corrects a stock movement. The model in `documents` predicts those.
fn is_correction(command: &Command) -> bool {
    match &command.body {
        Body::CancelMovement(_) | Body::CorrectPrice(_) => true,
        Body::ReceiveGoods(receive) => receive.terms.reopen_demand,
        Body::SetWorkOrder(set) => set.unused_materials == Some(UnusedMaterials::Return),
        _ => false,
    }
}

impl Model {
    pub(super) fn note_gap(&self, gap: Gap) {
        self.gap.set(Some(gap));
    }

    /// Removes the commands and chains of a proposal that would reach a gap. Returns their number.
    pub fn avoid_gaps(&self, time: Timestamp, commands: &mut Vec<Command>) -> usize {
        commands.retain(|command| !is_correction(command));
        let mut removed = 0;
        while let Some(chain) = self.first_gap(time, commands) {
            commands.drain(chain);
            removed += 1;
        }
        removed
    }

    /// Tries a proposal on a copy. Returns the indexes of the first chain that reaches a gap.
    fn first_gap(&self, time: Timestamp, commands: &[Command]) -> Option<Range<usize>> {
        let last = commands.iter().rposition(may_reach_gap)?;
        if self.level < UNDO_RULES || self.plants.is_empty() {
            return None;
        }
        let mut copy = self.clone();
        copy.gap = GapFlag::default();
        copy.pass_time(time);
        let mut start = 0;
        for chain in commands.split_inclusive(|command| !command.linked) {
            copy.apply(chain);
            if copy.gap.get().is_some() {
                return Some(start..start + chain.len());
            }
            start += chain.len();
            if start > last {
                break;
            }
        }
        None
    }
}
