//! A state on its way to the disk, as the ledger was at one moment.
//!
//! The ledger does not wait until all of its pages are made, nor are there ever many of them in memory: it goes on
//! with its commands between two parts, and keeps what these change until it was read.

use crate::image::{Page, PageKey, slots_per_page};
use crate::state_writer::{Part, State};
use counterfoil_core::Ledger;

/// Pages made at once: so many that a proposal behind them waits no longer than for another proposal. A large state
/// has larger parts: the longer it is on its way, the more of its records are changed and kept twice meanwhile.
const PART_PAGES_MIN: usize = 32;
const PART_PAGES_MAX: usize = 256;

/// Parts of a state of medium size.
const PARTS: usize = 128;

/// What is left to be handed over.
#[derive(Debug)]
pub struct Outgoing {
    whole: bool,
    /// Pages of tables that cannot be frozen.
    made: std::vec::IntoIter<Page>,
    frozen: std::vec::IntoIter<PageKey>,
    state: Option<State>,
    part_pages: usize,
}

impl Outgoing {
    /// These pages as the ledger has them now, which make `state`. The ledger must not have another one on its way.
    pub fn begin(ledger: &mut Ledger, whole: bool, pages: Vec<PageKey>, state: State) -> Self {
        let part_pages = (pages.len() / PARTS).clamp(PART_PAGES_MIN, PART_PAGES_MAX);
        let (frozen, others): (Vec<_>, Vec<_>) = pages.into_iter().partition(|page| Ledger::can_freeze(page.table));
        for page in &frozen {
            let slots = slots_per_page(page.table) as u32;
            ledger.freeze(page.table, page.page * slots..(page.page + 1) * slots);
        }
        let made: Vec<Page> = others.into_iter().map(|key| Page::of(ledger, key)).collect();
        Self { whole, made: made.into_iter(), frozen: frozen.into_iter(), state: Some(state), part_pages }
    }

    /// The next part. Behind the one that says what all of them make there is none.
    pub fn next(&mut self, ledger: &mut Ledger) -> Part {
        let read = |key| Page::made(key, |key, out| ledger.read_frozen(key, out));
        let pages = self.made.by_ref().chain(self.frozen.by_ref().map(read)).take(self.part_pages).collect();
        let state = if self.made.len() + self.frozen.len() == 0 { self.state.take() } else { None };
        Part { whole: self.whole, pages, state }
    }
}
