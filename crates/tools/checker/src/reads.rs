//! Checks that each read shows the ledger as of the read's sequence.

use crate::history::{History, Read, ReadKind};
use crate::replay::Replay;
use crate::report::{Report, Violation};
use crate::trial_balance;
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, MarketId, Sequence, Side};
use counterfoil_proto::v1 as api;
use counterfoil_server::convert::state;

/// Reads, sorted by sequence, that wait for the replay to reach them.
#[derive(Debug)]
pub(crate) struct PendingReads {
    /// Sorted in descending order, so the next read is at the end.
    rest: Vec<Read>,
}

impl PendingReads {
    pub(crate) fn of(history: &History) -> Self {
        let mut rest = history.reads().to_vec();
        rest.sort_by_key(|read| std::cmp::Reverse(read.position().sequence));
        Self { rest }
    }

    /// Checks the reads whose sequence is before `next`, the first event not yet replayed.
    pub(crate) fn compare_before(&mut self, next: Sequence, replay: &Replay, report: &mut Report) {
        while let Some(read) = self.rest.pop_if(|read| read.position().sequence < next.0) {
            let Some(ledger) = replay.ledger() else { continue };
            let saw = Sequence(read.position().sequence);
            if saw != ledger.sequence() {
                // A state is observable only between proposals, never in the middle of one.
                report.add(Violation::WrongRead { saw, what: "a partly applied log entry".to_owned() });
            } else if let Some(what) = difference(&read.saw, ledger) {
                report.add(Violation::WrongRead { saw, what });
            }
        }
    }

    /// Reports the remaining reads, which saw events after the end of the journal.
    pub(crate) fn refuse_rest(&mut self, end: Sequence, report: &mut Report) {
        for read in self.rest.drain(..) {
            let saw = Sequence(read.position().sequence);
            report.add(Violation::FutureRead { saw, sent_later: end.plus(1) });
        }
    }
}

/// Describes how a read differs from the ledger, if it does.
fn difference(saw: &ReadKind, ledger: &Ledger) -> Option<String> {
    match saw {
        ReadKind::Account(saw) => account_difference(saw, ledger),
        ReadKind::Book { market, depth, book } => book_difference(MarketId(*market), *depth as usize, book, ledger),
        ReadKind::TrialBalance(pages) => trial_balance::difference(pages, ledger),
    }
}

fn account_difference(saw: &api::GetAccountResponse, ledger: &Ledger) -> Option<String> {
    let returned = saw.account.as_ref()?;
    let id = AccountId(returned.account_id);
    let expected = ledger.account(id).map(|account| state::account(ledger, account));
    if expected.as_ref() != Some(returned) {
        return Some(format!("account {id} with the wrong attributes"));
    }
    let balances: Vec<_> = ledger.balances(id).map(|balance| state::balance(ledger, balance)).collect();
    if balances != saw.balances {
        return Some(format!("balances of account {id} {:?} instead of {balances:?}", saw.balances));
    }
    let count = if saw.holds_truncated { saw.holds.len() } else { usize::MAX };
    let holds: Vec<_> =
        ledger.holds(id).take(count).map(|(hold, asset, held)| state::hold(hold, asset, held)).collect();
    (holds != saw.holds).then(|| format!("holds of account {id} {:?} instead of {holds:?}", saw.holds))
}

fn book_difference(market: MarketId, depth: usize, saw: &api::GetBookResponse, ledger: &Ledger) -> Option<String> {
    let Some(book) = ledger.book(market) else { return Some(format!("market {market}, which does not exist")) };
    for (side, returned) in [(Side::Buy, &saw.bids), (Side::Sell, &saw.asks)] {
        let levels = book.levels(side).take(depth);
        let levels: Vec<_> = levels
            .map(|level| api::BookLevel { price: level.price.0, quantity: level.quantity.0, order_count: level.orders })
            .collect();
        if levels != *returned {
            return Some(format!("{side:?} levels of market {market} {returned:?} instead of {levels:?}"));
        }
    }
    None
}
