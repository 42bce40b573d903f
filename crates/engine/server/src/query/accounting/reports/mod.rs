//! The parts that statements and trial balances share.
//!
//! The first page of a report pins the ledger's current sequence, and the page token carries that sequence. The history
//! up to it never changes, so any node can compute any page. The cache only saves work.

mod cache;
mod dated;
mod page;
mod past;
#[cfg(test)]
pub(super) mod testing;

pub use cache::ReportCache;
pub(super) use dated::{DatedRecords, Dating, for_each_record, outside};
pub use page::{Bookmark, ReportPage};
pub(super) use past::{posted_at, seek_posted};

use crate::errors::ApiError;
use crate::query::Queries;
use crate::reads::StateRead;
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, AccountName, Sequence};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

impl Queries {
    /// Reads the live state for a page of a report. The result has the report's pinned sequence, although its value
    /// may be newer.
    pub(in crate::query) async fn inspect_pinned<T: Send + 'static>(
        &self,
        page: &ReportPage,
        consistency: Consistency,
        inspect: impl FnOnce(&Ledger) -> T + Send + 'static,
    ) -> Result<StateRead<T>, ApiError> {
        let Some(Bookmark { pinned, .. }) = page.after else { return self.reads.inspect(consistency, inspect).await };
        self.reads.reach(pinned).await?;
        // The requested consistency still applies, because it determines how fresh the caller's permissions are.
        let StateRead { value, position, .. } = self.reads.inspect(consistency, inspect).await?;
        Ok(StateRead { value, sequence: pinned, position: pb::Position { sequence: pinned.0, ..position } })
    }
}

/// Validates a date basis, and returns whether it selects entries by their effective dates.
pub(super) fn is_effective_basis(basis: i32) -> Result<bool, Invalid> {
    let basis = pb::DateBasis::try_from(basis).map_err(|_| unknown_value("basis", basis))?;
    Ok(basis != pb::DateBasis::Recorded)
}

/// Returns the error for a number that is not a value of the field's enum.
pub(super) fn unknown_value(field: &str, number: i32) -> Invalid {
    Invalid::new(field, Reason::UnknownValue, format!("has unknown value {number}"))
}

/// Returns the name that an account had at a sequence.
pub(super) fn name_at(ledger: &Ledger, account: AccountId, at: Sequence) -> Option<&AccountName> {
    ledger.profile(account).filter(|profile| profile.named_at <= at)?.description.name.as_ref()
}

/// Converts a sum to the type of its response field, or fails if it does not fit. The ledger checks balances for
/// overflow in recorded order, so a sum by effective date can exceed any balance that the ledger ever held.
pub(super) fn narrow<T: TryFrom<i128>>(sum: i128) -> Result<T, ApiError> {
    let message =
        || format!("the report has an amount of {sum}, which does not fit in 64 bits; use the recorded date basis");
    T::try_from(sum).map_err(|_| ApiError::Incalculable(message()))
}
