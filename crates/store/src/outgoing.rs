//! A state write in progress, capturing the ledger at one point in time.
//!
//! Pages are built in parts, so the ledger never pauses for all of them and few are in memory at once. The ledger keeps
//! applying commands between parts, and preserves the old value of each record that the commands change, until this
//! write has read that record.

use crate::image::{Page, PageKey, slots_per_page};
use crate::state_writer::{Part, State};
use counterfoil_core::Ledger;

/// The number of pages per part, chosen so that a part delays a proposal no longer than another proposal would. A large
/// state uses larger parts, because the longer the write takes, the more records change and are held in memory in both
/// their old and new versions.
const PART_PAGES_MIN: usize = 32;
const PART_PAGES_MAX: usize = 256;

/// The number of parts for a medium-sized state.
const PARTS: usize = 128;

/// The pages that have not yet been passed to the state writer.
#[derive(Debug)]
pub struct Outgoing {
    whole: bool,
    /// Pages of tables that cannot be frozen.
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
