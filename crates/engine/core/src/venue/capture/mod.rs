//! Trade capture: trades that were agreed outside the book, and the cancellation and correction of any trade.
//!
//! The state holds the open reports and a few small entries per cancelled trade. Settled trades are only in the journal, so
//! a cancellation reads its trade from the [`History`](crate::History).

mod cancel;
mod cancellations;
mod fees;
mod lots;
mod open_reports;
mod postings;
mod reports;
mod revisions;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use cancellations::Cancellations;
use open_reports::OpenReports;
pub use revisions::Revision;
use revisions::RevisionKey;

use crate::codec::{Decode, record, tagged};
use crate::ledger::Ledger;
use crate::types::{AccountId, Amount, AssetId, Sequence};

/// The state of trade capture.
#[derive(Debug, Default)]
pub struct Capture {
    reports: OpenReports,
    cancellations: Cancellations,
    /// The sum of an order's revisions after each of them.
    revisions: BTreeMap<RevisionKey, Revision>,
    /// For each balance that a trade cancellation overdrew, the lowest available amount that any cancellation left it
    /// with. Only a trade cancellation can take a balance below its credit limit.
    overdrafts: BTreeMap<BalanceKey, Amount>,
}

record! {
    /// The key of a balance.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct BalanceKey {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
    }
}

tagged! {
    /// The key of a stored part of [`Capture`].
    #[derive(Copy, PartialOrd, Ord)]
    pub enum CaptureKey {
        /// An open trade report.
        1 => Report(Sequence),
        /// The cancellation of this trade.
        2 => Cancellation(Sequence),
        /// The overdraft of a balance.
        3 => Overdraft(BalanceKey),
        /// The sum of an order's revisions after this one.
        4 => Revision(RevisionKey),
    }
}

impl Ledger {
    /// Returns the lowest available amount at which a trade cancellation has left this balance, if one overdrew it.
    pub(crate) fn lowest_overdraft(&self, account: AccountId, asset: AssetId) -> Option<Amount> {
        self.capture.overdrafts.get(&BalanceKey { account, asset }).copied()
    }

    /// Restores one stored value. The values must be restored in key order, after the accounts and markets.
    pub(crate) fn restore_capture_piece(&mut self, key: CaptureKey, bytes: &[u8]) -> Result<(), String> {
        fn read<V: Decode>(bytes: &[u8]) -> Result<V, String> {
            V::from_bytes(bytes).map_err(|error| error.to_string())
        }
        match key {
            CaptureKey::Report(id) => self.restore_report(id, &read(bytes)?)?,
            CaptureKey::Cancellation(trade) => self.capture.cancellations.insert(trade, read(bytes)?),
            CaptureKey::Revision(key) => _ = self.capture.revisions.insert(key, read(bytes)?),
            CaptureKey::Overdraft(balance) => _ = self.capture.overdrafts.insert(balance, read(bytes)?),
        }
        Ok(())
    }
}
