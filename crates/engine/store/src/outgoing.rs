//! A state write in progress: it produces the pages of the ledger as they were when the write began.
//!
//! Pages are built in batches called *parts*, so the ledger never pauses to build all pages, and few pages are in
//! memory at once. The ledger keeps applying commands between parts. When a command changes a record that this write
//! has not read yet, the ledger preserves the record's old value for the write.

use crate::image::{Page, PageKey, slots_per_page};
use crate::state_writer::{Part, State};
use counterfoil_core::Ledger;

/// The minimum and maximum number of pages per part. A part of the minimum size delays a proposal no longer than
/// another proposal would. A large state uses larger parts to finish sooner, because the longer the write takes, the
/// more records change and must be held in memory in both their old and new versions.
const PART_PAGES_MIN: usize = 32;
const PART_PAGES_MAX: usize = 256;

/// The number of parts into which a write is split, unless the limits on the part size require more or fewer.
const PARTS: usize = 128;

/// The pages that have not yet been passed to the state writer.
#[derive(Debug)]
pub struct Outgoing {
    whole: bool,
    /// Pages that were built when the write began, because the ledger cannot preserve old record values for their
    /// tables.
    built: std::vec::IntoIter<Page>,
    frozen: std::vec::IntoIter<PageKey>,
    state: Option<State>,
    part_pages: usize,
}

impl Outgoing {
    /// Captures the current content of `pages`: every page of `state` if `whole` is set, and otherwise the pages that
    /// changed since the last write. The ledger must have no other state write in progress.
    pub fn begin(ledger: &mut Ledger, whole: bool, pages: Vec<PageKey>, state: State) -> Self {
        let part_pages = (pages.len() / PARTS).clamp(PART_PAGES_MIN, PART_PAGES_MAX);
        let (frozen, others): (Vec<_>, Vec<_>) = pages.into_iter().partition(|page| Ledger::can_freeze(page.table));
        for page in &frozen {
            let slots = slots_per_page(page.table) as u32;
            ledger.freeze(page.table, page.page * slots..(page.page + 1) * slots);
        }
        let built: Vec<Page> = others.into_iter().map(|key| Page::of(ledger, key)).collect();
        Self { whole, built: built.into_iter(), frozen: frozen.into_iter(), state: Some(state), part_pages }
    }

    /// Returns the next part. The part whose `state` is set is the last.
    pub fn next(&mut self, ledger: &mut Ledger) -> Part {
        let read = |key| Page::built(key, |key, out| ledger.read_frozen(key, out));
        let pages = self.built.by_ref().chain(self.frozen.by_ref().map(read)).take(self.part_pages).collect();
        let state = if self.built.len() + self.frozen.len() == 0 { self.state.take() } else { None };
        Part { whole: self.whole, pages, state }
    }
}
