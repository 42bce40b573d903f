//! Transfers. A transfer is either immediate, or pending until it is posted, is voided, or expires.

use super::funds::Inflow;
use super::hooks::BooksHooks;
use super::pendings::PendingEntry;
use super::records::Pending;
use super::transactions::Route;
use crate::base::{Context, LedgerOf};
use crate::codec::optional::Present;
use crate::command::{CommandKey, PostPending, Transfer, TransferMode, VoidPending};
use crate::event::{EventBody, LegChange, PendingEnded, PendingPosted, Transferred};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{Amount, CommandId, Sequence, Timestamp};

impl<P: BooksHooks> LedgerOf<P> {
    #[inline]
    pub(crate) fn transfer(
        &mut self,
        id: CommandId,
        transfer: &Transfer,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let amount = transfer.amount.0;
        let route = self.route_of(transfer)?;
        self.check_payment(route.debtor, Some(route.creditor), route.asset, amount, cx)?;
        self.check_outflow(route.debtor, Some(route.creditor), route.asset, amount, cx)?;
        let inflow = if transfer.mode == TransferMode::Immediate { Inflow::New } else { Inflow::HoldOrReversal };
        P::check_inflow(self, transfer.credit, transfer.asset, amount.into(), inflow, cx)?;
        self.apply_transfer(id, transfer, route, cx, |ledger, [debit, credit], cx| {
            ledger.post(debit, -amount, 0, cx);
            ledger.post(credit, amount, 0, cx);
        })
    }

    /// Checks all of a transfer that does not depend on balances.
    #[inline(always)]
    pub(crate) fn route_of(&self, transfer: &Transfer) -> Result<Route, Rejection> {
        if transfer.amount < Amount(1) {
            return Err(Rejection::Overflow);
        }
        if transfer.debit == transfer.credit {
            return Err(Rejection::SameAccount);
        }
        let asset = self.books.known_asset(transfer.asset)?;
        let debtor = self.payer(transfer.debit)?;
        let creditor = self.payee(transfer.credit)?;
        self.check_allowed(creditor, transfer.asset)?;
        if let TransferMode::Pending { expires_at: Some(at) } = transfer.mode {
            self.check_future(at)?;
        }
        Ok(Route { debtor, creditor, asset })
    }

    /// Applies a transfer that has been checked. If it is immediate, `post` posts it to the debited and credited balance.
    #[inline]
    pub(crate) fn apply_transfer(
        &mut self,
        id: CommandId,
        transfer: &Transfer,
        Route { debtor, creditor, asset }: Route,
        cx: &mut Context<'_>,
        post: impl Fn(&mut Self, [Slot; 2], &mut Context<'_>),
    ) -> Result<(), Rejection> {
        self.post_transfer(asset, cx, |ledger, cx| {
            let debit = ledger.balance_slot(debtor, asset);
            match transfer.mode {
                TransferMode::Immediate => {
                    let credit = ledger.balance_slot(creditor, asset);
                    post(ledger, [debit, credit], cx);
                }
                TransferMode::Pending { expires_at } => {
                    ledger.post(debit, 0, transfer.amount.0, cx);
                    ledger.add_pending(debtor, ledger.pending_of(id, transfer, expires_at));
                }
            }
            ledger.emit(EventBody::Transferred(Transferred { id, transfer: transfer.clone() }), cx);
        })
    }

    /// Runs `post`. If it moves lots, it runs under the undo log, because their quarantine can reject the transfer.
    #[inline]
    fn post_transfer(
        &mut self,
        asset: Slot,
        cx: &mut Context<'_>,
        post: impl Fn(&mut Self, &mut Context<'_>),
    ) -> Result<(), Rejection> {
        if !self.books.balances.tracks_lots(asset) || self.undo.is_active() {
            post(self, cx);
            return Ok(());
        }
        let posted = self.atomically(1, usize::MAX, cx, |ledger, _, cx| {
            post(ledger, cx);
            Ok(())
        });
        posted.map_err(|failure| failure.reason)
    }

    /// Posts a pending transfer. Neither side may be frozen, and the credit account must be allowed to hold the
    /// asset. These conditions are checked at the time of posting, even though they held when the amount was reserved.
    pub(crate) fn post_pending(&mut self, post: &PostPending, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_pending(post.transfer, cx)?;
        let pending = self.books.pendings.entries[slot].pending;
        let amount = post.amount.unwrap_or(pending.amount);
        if amount > pending.amount {
            let figures = [
                Figure::Counterparty(pending.credit),
                Figure::Requested(amount.0.into()),
                Figure::Maximum(pending.amount.0.into()),
            ];
            return Err(self.explain_for(Rejection::AmountExceedsPending, pending.debit, pending.asset, figures, cx));
        }
        if amount < Amount(1) {
            return Err(Rejection::Overflow);
        }
        let debtor = self.payer(pending.debit)?;
        let creditor = self.payee(pending.credit)?;
        self.check_allowed(creditor, pending.asset)?;
        let asset = self.books.known_asset(pending.asset)?;
        P::check_inflow(self, pending.credit, pending.asset, amount.0.into(), Inflow::Capture, cx)?;
        let debit = self.balance_slot(debtor, asset);
        P::check_lot_span(self, debit, amount.0)?;

        let (code, user_data) = if self.has(Rule::CompoundKeys) { (pending.code, pending.user_data) } else { (0, 0) };
        self.post_transfer(asset, cx, |ledger, cx| {
            ledger.remove_pending(slot);
            let credit = ledger.balance_slot(creditor, asset);
            ledger.post(debit, -amount.0, -pending.amount.0, cx);
            ledger.post(credit, amount.0, 0, cx);
            let posted = PendingPosted { transfer: pending.id, amount, code, user_data };
            ledger.emit(EventBody::PendingPosted(posted), cx);
        })
    }

    /// Voids a pending transfer. This also works for frozen accounts, because a reservation can always be released.
    pub(crate) fn void_pending(&mut self, void: &VoidPending, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.find_pending(void.transfer, cx)?;
        let ended = self.release_pending(slot, cx);
        self.emit(EventBody::PendingVoided(ended), cx);
        Ok(())
    }

    /// Voids an account's pending transfers and transactions that hold an asset, newest first, until at least `missing`
    /// has been released. A transaction is voided with all its legs.
    pub(crate) fn void_newest(&mut self, debtor: Slot, asset: Slot, missing: u64, cx: &mut Context<'_>) {
        let balance = self.balance_slot(debtor, asset);
        let reserved = |ledger: &Self| ledger.books.balances.entries[balance].balance.reserved.0;
        let (before, asset) = (reserved(self), self.books.assets[asset].id);
        let of_debtor = self.books.accounts[debtor].pendings.iter(&self.books.pendings.of_debtor);
        let mut found: Vec<(Sequence, Slot)> = of_debtor
            .map(|slot| (&self.books.pendings.entries[slot].pending, slot))
            .filter(|(pending, _)| pending.asset == asset && pending.reserved() > Amount(0))
            .map(|(pending, slot)| (pending.sequence, slot))
            .collect();
        found.sort_unstable();
        while let Some((_, slot)) = found.pop().filter(|_| before.abs_diff(reserved(self)) < missing) {
            match self.books.pendings.entries.get(slot).map(|entry| entry.pending) {
                // This leg was already released, when the loop voided its transaction because of a later leg.
                None => {}
                Some(leg) if leg.is_leg() => self.release_transaction(leg.id, LegChange::Voided, cx),
                Some(_) => {
                    let ended = self.release_pending(slot, cx);
                    self.emit(EventBody::PendingVoided(ended), cx);
                }
            }
        }
    }

    pub(crate) fn expire_pending(&mut self, id: CommandId, cx: &mut Context<'_>) {
        let Some(slot) = self.books.pendings.slot(id) else {
            return self.release_transaction(id, LegChange::Expired, cx);
        };
        let ended = self.release_pending(slot, cx);
        self.emit(EventBody::PendingExpired(ended), cx);
    }

    /// Rejects a time that is not in the future.
    pub(crate) fn check_future(&self, at: Timestamp) -> Result<(), Rejection> {
        if at <= self.header.time { Err(Rejection::AlreadyExpired) } else { Ok(()) }
    }

    fn pending_of(&self, id: CommandId, transfer: &Transfer, expires_at: Option<Timestamp>) -> Pending {
        Pending {
            id,
            debit: transfer.debit,
            credit: transfer.credit,
            asset: transfer.asset,
            amount: transfer.amount,
            expires_at,
            user_data: transfer.user_data,
            code: transfer.code,
            sequence: self.next_sequence(),
            leg: 0,
            posted: Amount(0),
            from_proceeds: Present(false),
        }
    }

    fn release_pending(&mut self, slot: Slot, cx: &mut Context<'_>) -> PendingEnded {
        let PendingEntry { pending, debtor, .. } = self.remove_pending(slot);
        let asset = self.books.assets.slot(pending.asset).expect("assets are never removed");
        let balance = self.balance_slot(debtor, asset);
        self.post(balance, 0, -pending.amount.0, cx);
        PendingEnded { transfer: pending.id, amount: pending.amount }
    }

    /// Returns whether an id whose key is forgotten is that of a pending transfer which ended after the key horizon.
    pub(crate) fn has_ended_recently(&self, id: CommandId, cx: &Context<'_>) -> bool {
        self.has(Rule::TransfersAgeFromEnd) && cx.history().end_of_old_transfer(id, cx.effects).is_some()
    }

    fn find_pending(&self, id: CommandId, cx: &Context<'_>) -> Result<Slot, Rejection> {
        if let Some(slot) = self.books.pendings.slot(id) {
            return Ok(slot);
        }
        let key = CommandKey::transfer(id);
        let existed_before =
            cx.history().find(&key).is_some() || self.books.has_ended_pending(id) || self.has_ended_recently(id, cx);
        Err(if existed_before { Rejection::TransferNotPending } else { Rejection::UnknownTransfer })
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, PostPending, SetAccountState, VoidPending};
    use crate::event::EventBody;
    use crate::fixture::{ANN, BOB, Exchange, FUNDS, ISSUER, USD, pending, transfer};
    use crate::rejection::Rejection;
    use crate::types::{AccountState, Amount, CommandId, Timestamp};

    fn reserve(exchange: &mut Exchange, amount: i64, expires_at: Option<u64>) -> CommandId {
        let record = exchange.send(Body::Transfer(pending(ANN, BOB, USD, amount, expires_at)));
        record.origin.expect("a command's record has an origin").key.id
    }

    #[test]
    fn partial_post_releases_the_remainder() {
        let mut exchange = Exchange::new();
        let held = reserve(&mut exchange, 100, None);
        assert_eq!(exchange.balance(ANN, USD), (FUNDS, 100));
        exchange.accept(Body::PostPending(PostPending { transfer: held, amount: Some(Amount(40)) }));
        assert_eq!((exchange.balance(ANN, USD), exchange.balance(BOB, USD)), ((FUNDS - 40, 0), (FUNDS + 40, 0)));
        let again = Body::PostPending(PostPending { transfer: held, amount: None });
        assert_eq!(exchange.expect_rejection(again), Rejection::TransferNotPending);
    }

    #[test]
    fn posted_amount_must_be_positive_and_within_the_pending_amount() {
        let mut exchange = Exchange::new();
        let held = reserve(&mut exchange, 100, None);
        let post = |amount| Body::PostPending(PostPending { transfer: held, amount: Some(Amount(amount)) });
        assert_eq!(exchange.expect_rejection(post(101)), Rejection::AmountExceedsPending);
        assert_eq!(exchange.expect_rejection(post(0)), Rejection::Overflow);
        let unknown = Body::VoidPending(VoidPending { transfer: CommandId(77) });
        assert_eq!(exchange.expect_rejection(unknown), Rejection::UnknownTransfer);
    }

    #[test]
    fn pending_transfers_expire_in_time_order() {
        let mut exchange = Exchange::new();
        let late = reserve(&mut exchange, 5, Some(20));
        let early = reserve(&mut exchange, 7, Some(10));
        assert_eq!(exchange.ledger.next_deadline(), Some(Timestamp(10)));
        assert_eq!(exchange.wait_until(9), []);
        let ended: Vec<CommandId> = exchange.wait_until(20).iter().map(ended_transfer).collect();
        assert_eq!(ended, [early, late]);
        assert_eq!((exchange.balance(ANN, USD), exchange.ledger.next_deadline()), ((FUNDS, 0), None));
    }

    fn ended_transfer(event: &EventBody) -> CommandId {
        match event {
            EventBody::PendingExpired(ended) => ended.transfer,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn a_stamp_that_runs_backwards_is_raised_to_the_latest() {
        let mut exchange = Exchange::new();
        exchange.wait_until(100);
        exchange.time = 50;
        let expired = Body::Transfer(pending(ANN, BOB, USD, 1, Some(100)));
        assert_eq!(exchange.expect_rejection(expired), Rejection::AlreadyExpired);
        assert_eq!(exchange.ledger.time(), Timestamp(100));
    }

    #[test]
    fn frozen_account_can_void_but_not_post() {
        let mut exchange = Exchange::new();
        let held = reserve(&mut exchange, 100, None);
        exchange.accept(Body::SetAccountState(SetAccountState {
            account: ANN,
            state: AccountState::Frozen,
            lift: false,
        }));
        let post = Body::PostPending(PostPending { transfer: held, amount: None });
        assert_eq!(exchange.expect_rejection(post), Rejection::AccountFrozen);
        exchange.accept(Body::VoidPending(VoidPending { transfer: held }));
        assert_eq!(exchange.balance(ANN, USD), (FUNDS, 0));
    }

    #[test]
    fn one_account_can_hold_the_full_63_bit_supply() {
        let mut exchange = Exchange::new();
        let rest = i64::MAX - 2 * FUNDS;
        let too_much = Body::Transfer(transfer(ISSUER, ANN, USD, rest + 1));
        assert_eq!(exchange.expect_rejection(too_much), Rejection::Overflow);
        exchange.accept(Body::Transfer(transfer(ISSUER, ANN, USD, rest)));
        exchange.accept(Body::Transfer(transfer(BOB, ANN, USD, FUNDS)));
        assert_eq!(exchange.balance(ANN, USD), (i64::MAX, 0));
        for amount in [0, -1, i64::MIN] {
            let not_an_amount = Body::Transfer(transfer(ANN, BOB, USD, amount));
            assert_eq!(exchange.expect_rejection(not_an_amount), Rejection::Overflow);
        }
    }
}
