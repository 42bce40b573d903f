//! Previews. A previewed command runs through the same checks and handler as any other. Its record is copied before the
//! undo log (`books/undo.rs`) rolls it back, so a preview cannot differ from an execution in the same state.

use super::Ledger;
use crate::base::Context;
use crate::command::{Body, Command};
use crate::event::{EventBody, Origin, Outcome, Right};
use crate::rejection::Rejection;

impl Ledger {
    /// Reports the record that a new command would have. `missing` is the permission that its caller does not have.
    #[cold]
    pub(super) fn preview(&mut self, command: &Command, origin: Origin, missing: Option<Right>, cx: &mut Context<'_>) {
        let (mark, sequence) = (cx.effects.mark(), self.header.sequence);
        let preview = cx.effects.previews.len();
        self.begin_record(Some(origin), cx);
        cx.begin_command(origin.by);
        let reason = if missing.is_some() { Rejection::NotAllowed } else { self.execute_and_roll_back(command, cx) };
        let has_succeeded = cx.effects.previews.len() > preview;
        if !has_succeeded {
            self.reject_with_leg(reason, cx);
            if let Some(right) = missing {
                self.emit(EventBody::RightMissing(right), cx);
            }
            copy_record(cx);
        }
        cx.rejected_leg = None;
        cx.effects.rewind(&mark);
        self.header.sequence = sequence;
        cx.effects.outcomes.push(Outcome::Previewed { preview: preview as u32 });
    }

    /// Returns the reason for the rollback. It has no meaning if [`Self::keep_preview`] has run.
    fn execute_and_roll_back(&mut self, command: &Command, cx: &mut Context<'_>) -> Rejection {
        // Request validation refuses the preview of other commands.
        if !command.body.is_payment() {
            return Rejection::NotAllowed;
        }
        self.store_values();
        cx.is_preview = true;
        let executed = if command.body.is_linkable() || matches!(command.body, Body::VoidTransaction(_)) {
            let executed = self.atomically(1, usize::MAX, cx, |ledger, _, cx| ledger.execute(command, cx));
            executed.map_err(|failure| failure.reason)
        } else {
            // These handlers make their first change in an atomic sequence of their own.
            self.execute(command, cx)
        };
        cx.is_preview = false;
        self.plants.discard_unstored_values();
        executed.expect_err("a preview's atomic sequence always fails")
    }

    /// Keeps the record of a preview that has succeeded, just before its rollback.
    #[cold]
    pub(super) fn keep_preview(&mut self, cx: &mut Context<'_>) {
        if self.plants.has_locations() {
            self.emit_blocked_stock(cx);
        }
        copy_record(cx);
    }
}

fn copy_record(cx: &mut Context<'_>) {
    let record = cx.effects.last_record().expect("the preview has begun a record").to_record();
    cx.effects.previews.push(record);
}
