//! Connects each part's hooks to the part that serves them. The calls are static, and are inlined.

use super::Ledger;
use crate::access::{Access, AccessHooks};
use crate::base::{Changes, Context, Parts};
use crate::books::{Books, BooksHooks, Inflow};
use crate::event::Posting;
use crate::plants::{Plants, PlantsHooks};
use crate::rejection::Rejection;
use crate::state::{RecordKey, Table};
use crate::table::Slot;
use crate::types::{AccountId, AccountName, AssetId, CancelReason, CommandId, PlantId, PrincipalId, Quantity};
use crate::venue::{CancelledOrders, PositionView, Venue, VenueHooks};

/// The parts of the [`Ledger`].
#[derive(Debug)]
pub struct AllParts;

impl Parts for AllParts {
    type Books = Books;
    type Venue = Venue;
    type Plants = Plants;
    type Access = Access;

    fn encode_record(ledger: &Ledger, key: RecordKey, out: &mut Vec<u8>) {
        ledger.encode_record(key, out);
    }

    fn changes_of(ledger: &mut Ledger, table: Table) -> &mut Changes {
        if PositionView::TABLES.contains(&table) { ledger.venue.position_view_changes() } else { &mut ledger.changes }
    }

    #[inline]
    fn after_event(ledger: &mut Ledger, cx: &mut Context<'_>) {
        ledger.follow_event(cx);
    }
}

impl BooksHooks for AllParts {
    fn keep_preview(ledger: &mut Ledger, cx: &mut Context<'_>) {
        ledger.keep_preview(cx);
    }

    #[inline]
    fn balance_added(ledger: &mut Ledger, account: AccountId, asset: AssetId) {
        ledger.index_location_balance(account, asset);
    }

    #[inline]
    fn move_position(ledger: &mut Ledger, balance: Slot, amount: i64) {
        if ledger.venue.has_positions(ledger.books.balances().entries[balance].asset) {
            ledger.transfer_position(balance, amount.into());
        }
    }

    #[inline]
    fn move_lots(ledger: &mut Ledger, balance: Slot, posting: &Posting) {
        ledger.move_lots(balance, posting);
    }

    #[inline]
    fn account_frozen(ledger: &mut Ledger, owner: Slot, cx: &mut Context<'_>) {
        ledger.cancel_all(owner, CancelReason::AccountFrozen, cx);
    }

    #[inline]
    fn account_named(ledger: &mut Ledger, account: AccountId, name: &AccountName) {
        ledger.access.note_named(account, name);
    }

    #[inline]
    fn roll_back(ledger: &mut Ledger) {
        ledger.venue.roll_back_positions();
        ledger.roll_back_plants();
    }

    #[inline]
    fn clear_undo_logs(ledger: &mut Ledger) {
        ledger.venue.clear_undo_log();
        ledger.plants.clear_undo_log();
    }

    #[inline]
    fn check_inflow(
        ledger: &Ledger,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        inflow: Inflow,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        ledger.check_inflow(account, asset, increase, inflow, cx)
    }

    #[inline]
    fn collects_fees(ledger: &Ledger, account: AccountId, asset: Option<AssetId>) -> bool {
        ledger.venue.collects_fees(account, asset)
    }

    #[inline]
    fn check_usable(ledger: &Ledger, balance: Slot, amount: i64) -> Result<(), Rejection> {
        ledger.check_usable(balance, amount)
    }

    #[inline]
    fn check_lot_span(ledger: &Ledger, balance: Slot, amount: i64) -> Result<(), Rejection> {
        ledger.check_lot_span(balance, amount)
    }

    #[inline]
    fn blocked_stock(ledger: &Ledger, account: AccountId, asset: AssetId) -> u64 {
        ledger.blocked_stock(account, asset)
    }

    #[inline]
    fn is_credit_suspended(ledger: &Ledger, balance: Slot) -> bool {
        ledger.is_credit_suspended(balance)
    }

    #[inline]
    fn is_item(ledger: &Ledger, asset: AssetId) -> bool {
        ledger.is_item(asset)
    }

    #[inline]
    fn plant_at(ledger: &Ledger, account: AccountId) -> Option<PlantId> {
        ledger.plant_at(account).map(|plant| plant.id)
    }

    #[inline]
    fn caller_may_trade(ledger: &Ledger, account: AccountId, cx: &Context<'_>) -> bool {
        ledger.caller_may_trade(account, cx)
    }

    #[inline]
    fn caller_may_run_deficit(ledger: &Ledger, account: AccountId, cx: &Context<'_>) -> bool {
        ledger.caller_may_run_deficit(account, cx)
    }

    #[inline]
    fn confining_books(ledger: &Ledger, name: &AccountName, cx: &Context<'_>) -> Option<Vec<AccountName>> {
        ledger.confining_books(name, cx)
    }
}

impl VenueHooks for AllParts {
    #[inline]
    fn finish_record(ledger: &mut Ledger, cx: &mut Context<'_>) {
        ledger.finish_record(cx);
    }

    #[inline]
    fn link_order(ledger: &mut Ledger, purchase: Slot, order: CommandId, cx: &mut Context<'_>) {
        ledger.set_link(purchase, Some(order), cx);
    }

    #[inline]
    fn receive_bought(
        ledger: &mut Ledger,
        order: (AccountId, CommandId),
        asset: AssetId,
        quantity: Quantity,
        cx: &mut Context<'_>,
    ) -> bool {
        ledger.receive_bought(order, asset, quantity, cx)
    }

    #[inline]
    fn has_linked_orders(ledger: &Ledger) -> bool {
        ledger.plants.has_linked_orders()
    }

    #[inline]
    fn lot_count(ledger: &Ledger, balance: Slot) -> u32 {
        ledger.plants.lot_count(balance)
    }

    #[inline]
    fn moved_lot_count(ledger: &Ledger) -> u32 {
        ledger.plants.moved_lot_count()
    }
}

impl PlantsHooks for AllParts {
    #[inline]
    fn cancel_newest_orders(
        ledger: &mut Ledger,
        owner: Slot,
        balance: Slot,
        missing: u64,
        cx: &mut Context<'_>,
    ) -> u64 {
        ledger.cancel_newest_orders(owner, balance, missing, cx)
    }

    #[inline]
    fn fail_newest_reports(
        ledger: &mut Ledger,
        account: AccountId,
        asset: AssetId,
        missing: u64,
        cx: &mut Context<'_>,
    ) {
        ledger.fail_newest_reports(account, asset, missing, cx);
    }
}

impl AccessHooks for AllParts {
    #[inline]
    fn cancel_orders_of(ledger: &mut Ledger, principal: PrincipalId, cx: &mut Context<'_>) -> CancelledOrders {
        ledger.cancel_orders_of(principal, cx)
    }
}
