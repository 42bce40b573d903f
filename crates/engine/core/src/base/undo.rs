//! Whether the current changes may still be rolled back. Each part keeps its own undo log; `books/undo.rs` runs them.

use crate::rejection::Rejection;

/// The progress of an atomic sequence of commands or legs.
#[derive(Debug, Default)]
pub struct Undo {
    active: bool,
    /// The number of steps in the parts' logs.
    steps: usize,
    /// The reason to reject the current command or leg, if its own postings revealed one.
    rejection: Option<Rejection>,
}

impl Undo {
    pub fn begin(&mut self) {
        assert!(!self.active, "atomic sequences are not nested");
        self.active = true;
    }

    pub fn end(&mut self) {
        self.active = false;
        self.steps = 0;
    }

    /// Returns whether the current changes may still be rolled back.
    #[inline]
    pub fn is_active(&self) -> bool {
        self.active
    }

    pub fn steps(&self) -> usize {
        self.steps
    }

    /// Adds a step to a part's log, if the change may be rolled back.
    #[inline]
    pub fn record<T>(&mut self, log: &mut Vec<T>, step: T) {
        if self.active {
            self.steps += 1;
            log.push(step);
        }
    }

    /// Makes the current command or leg fail when it ends.
    pub fn reject(&mut self, reason: Rejection) {
        assert!(self.active, "only changes that can be rolled back are rejected afterwards");
        self.rejection = Some(reason);
    }

    pub fn take_rejection(&mut self) -> Option<Rejection> {
        self.rejection.take()
    }
}
