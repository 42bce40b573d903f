//! Everything that access control changes in the other parts. `ledger/hooks.rs` has the implementations.

use super::Access;
use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::plants::Plants;
use crate::types::PrincipalId;
use crate::venue::{CancelledOrders, Venue};

/// The bound of access control. It can read the venue and the plants, but cannot call their rules.
pub trait AccessHooks: BooksHooks<Venue = Venue, Plants = Plants, Access = Access> {
    /// Cancels the open orders of a principal that is being suspended.
    fn cancel_orders_of(ledger: &mut LedgerOf<Self>, principal: PrincipalId, cx: &mut Context<'_>) -> CancelledOrders;
}
