//! Everything that the venue reaches in the plants. `ledger/hooks.rs` has the implementations.

use super::Venue;
use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, CommandId, Quantity};

/// The bound of the venue's rules: they see the books and the venue, and call these hooks.
pub trait VenueHooks: BooksHooks<Venue = Venue> {
    /// Ends a record that the venue began, with the demand and the value that its movements change.
    fn finish_record(ledger: &mut LedgerOf<Self>, cx: &mut Context<'_>);

    /// Links a new order to the planned purchase in this slot.
    fn link_order(ledger: &mut LedgerOf<Self>, purchase: Slot, order: CommandId, cx: &mut Context<'_>);

    /// Records the trade that was just emitted as a receipt, if the buyer's order is linked. Returns whether it is.
    fn receive_bought(
        ledger: &mut LedgerOf<Self>,
        order: (AccountId, CommandId),
        asset: AssetId,
        quantity: Quantity,
        cx: &mut Context<'_>,
    ) -> bool;

    /// Returns whether any order is linked to a planned purchase.
    fn has_linked_orders(ledger: &LedgerOf<Self>) -> bool;

    /// Returns the number of lots in a balance. Lots count towards the match limit.
    fn lot_count(ledger: &LedgerOf<Self>, balance: Slot) -> u32;

    /// Returns the number of lots that the postings since the last event have moved.
    fn moved_lot_count(ledger: &LedgerOf<Self>) -> u32;
}
