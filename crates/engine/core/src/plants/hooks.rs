//! Everything that the plants change in the venue. Both hooks serve the write-off of reserved goods.
//! `ledger/hooks.rs` has the implementations.

use super::Plants;
use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::table::Slot;
use crate::types::{AccountId, AssetId};
use crate::venue::Venue;

/// The bound of the plants' rules: they see the books and the plants, and call these hooks. They can read the venue,
/// but cannot call its rules, which require `VenueHooks`.
pub trait PlantsHooks: BooksHooks<Venue = Venue, Plants = Plants> {
    /// Cancels the orders that reserve from a balance until `missing` is released. Returns what is still missing.
    fn cancel_newest_orders(
        ledger: &mut LedgerOf<Self>,
        owner: Slot,
        balance: Slot,
        missing: u64,
        cx: &mut Context<'_>,
    ) -> u64;

    /// Ends the trade reports that reserve an account's asset until `missing` is released.
    fn fail_newest_reports(
        ledger: &mut LedgerOf<Self>,
        account: AccountId,
        asset: AssetId,
        missing: u64,
        cx: &mut Context<'_>,
    );
}
