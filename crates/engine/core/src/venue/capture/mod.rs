//! Trade capture: trades that were agreed outside the book, and the cancellation and correction of any trade.
//!
//! The state holds the open reports and a few small entries per cancelled trade. Settled trades are only in the journal, so
//! a cancellation reads its trade from the [`History`](crate::History).

mod cancel;
mod cancellations;
mod fees;
mod open_reports;
mod postings;
mod reports;
mod revisions;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use cancellations::Cancellations;
use open_reports::OpenReports;

use super::hooks::VenueHooks;
use crate::base::{CaptureKey, LedgerOf, RevisionKey, read_value};

pub(crate) use postings::Movements;
pub use revisions::Revision;

/// The state of trade capture.
#[derive(Debug, Default)]
pub struct Capture {
    reports: OpenReports,
    cancellations: Cancellations,
    /// The sum of an order's revisions after each of them.
    revisions: BTreeMap<RevisionKey, Revision>,
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Restores one stored value. The values must be restored in key order, after the accounts and markets.
    pub(crate) fn restore_capture_piece(&mut self, key: CaptureKey, bytes: &[u8]) -> Result<(), String> {
        match key {
            CaptureKey::Report(id) => self.restore_report(id, &read_value(bytes)?)?,
            CaptureKey::Cancellation(trade) => self.venue.capture.cancellations.insert(trade, read_value(bytes)?),
            CaptureKey::Revision(key) => _ = self.venue.capture.revisions.insert(key, read_value(bytes)?),
            CaptureKey::Overdraft(_) => unreachable!("overdrafts belong to the books"),
        }
        Ok(())
    }
}
