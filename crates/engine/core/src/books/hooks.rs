//! Everything that the books reach in the other parts. `ledger/hooks.rs` has the implementations.

use super::Books;
use super::funds::Inflow;
use crate::base::{Context, LedgerOf, Parts};
use crate::event::Posting;
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, AccountName, AssetId, PlantId};

/// The bound of the books' rules: they see the books, and call these hooks.
pub trait BooksHooks: Parts<Books = Books> {
    /// Keeps the record of a preview that has succeeded, just before its rollback.
    fn keep_preview(ledger: &mut LedgerOf<Self>, cx: &mut Context<'_>);

    /// Indexes a new balance, if its account is a location.
    fn balance_added(ledger: &mut LedgerOf<Self>, account: AccountId, asset: AssetId);

    /// Adds an amount that is about to be posted to the account's position, if the asset has positions.
    fn move_position(ledger: &mut LedgerOf<Self>, balance: Slot, amount: i64);

    /// Moves the lots of a posting to a lot-tracked balance.
    fn move_lots(ledger: &mut LedgerOf<Self>, balance: Slot, posting: &Posting);

    /// Cancels the open orders of an account that is being frozen.
    fn account_frozen(ledger: &mut LedgerOf<Self>, owner: Slot, cx: &mut Context<'_>);

    /// Reports a new name to access control.
    fn account_named(ledger: &mut LedgerOf<Self>, account: AccountId, name: &AccountName);

    /// Rolls back the positions, lots and demand of a failed chain or transaction.
    fn roll_back(ledger: &mut LedgerOf<Self>);

    /// Discards the undo logs of the other parts when a chain or a transaction ends.
    fn clear_undo_logs(ledger: &mut LedgerOf<Self>);

    /// Rejects an increase beyond an account's position limit or maximum balance. Both count its open orders.
    fn check_inflow(
        ledger: &LedgerOf<Self>,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        inflow: Inflow,
        cx: &Context<'_>,
    ) -> Result<(), Rejection>;

    /// Returns whether an account collects a market's fees in `asset`, or in any asset if `asset` is `None`.
    fn collects_fees(ledger: &LedgerOf<Self>, account: AccountId, asset: Option<AssetId>) -> bool;

    /// Rejects spending blocked stock, too many lots, or credit that is suspended.
    fn check_usable(ledger: &LedgerOf<Self>, balance: Slot, amount: i64) -> Result<(), Rejection>;

    /// Rejects an amount that spans more lots than one movement may take.
    fn check_lot_span(ledger: &LedgerOf<Self>, balance: Slot, amount: i64) -> Result<(), Rejection>;

    /// Returns the part of a balance that is in expired or quarantined lots.
    fn blocked_stock(ledger: &LedgerOf<Self>, account: AccountId, asset: AssetId) -> u64;

    /// Returns whether blocked lots prevent a balance from using its credit limit.
    fn is_credit_suspended(ledger: &LedgerOf<Self>, balance: Slot) -> bool;

    /// Returns whether an asset is an item of the plants.
    fn is_item(ledger: &LedgerOf<Self>, asset: AssetId) -> bool;

    /// Returns the plant that has this account as a location.
    fn plant_at(ledger: &LedgerOf<Self>, account: AccountId) -> Option<PlantId>;

    /// Returns whether the caller may spend from an account.
    fn caller_may_trade(ledger: &LedgerOf<Self>, account: AccountId, cx: &Context<'_>) -> bool;

    /// Returns whether the caller may take a revenue or equity account below zero.
    fn caller_may_run_deficit(ledger: &LedgerOf<Self>, account: AccountId, cx: &Context<'_>) -> bool;

    /// Returns the prefixes to which an account that the caller opens is local, unless the caller may create money.
    fn confining_books(ledger: &LedgerOf<Self>, name: &AccountName, cx: &Context<'_>) -> Option<Vec<AccountName>>;
}
