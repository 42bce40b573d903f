//! Creating transactions, and the steps that every change of a leg shares.

use crate::command::{Leg, Transaction};
use crate::event::{Effects, EventBody, LegChange, LegChanged};
use crate::figures::Figure;
use crate::ledger::records::Pending;
use crate::ledger::{Ledger, PartFailure};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, CommandId, Timestamp};

/// The maximum number of undo log entries per transaction. Each moved lot needs one or two. The limit is lower than
/// that of a linked chain, because a transaction is a single record, which must stay small enough to send.
pub(super) const STEPS_MAX: usize = 1 << 15;

/// The slots of a leg's accounts and asset.
#[derive(Debug, Clone, Copy)]
pub(super) struct Route {
    pub debtor: Slot,
    pub creditor: Slot,
    pub asset: Slot,
}

impl Ledger {
    pub(crate) fn transaction(
        &mut self,
        id: CommandId,
        new: &Transaction,
        effects: &mut Effects,
    ) -> Result<(), Rejection> {
        if !(1..=Transaction::LEGS_MAX).contains(&new.legs.len()) {
            return Err(Rejection::Overflow);
        }
        // The legs of a pending transaction are stored only after all of them have been reserved. A rollback therefore
        // never has to remove a stored leg.
        let mut held = Vec::new();
        self.apply_legs(new.legs.len(), effects, |ledger, index, effects| {
            let (leg, number) = (&new.legs[index], index as u16 + 1);
            let (debit, credit) = ledger.resolve_leg(&new.legs, index)?;
            let route = ledger.route(debit, credit, leg.asset)?;
            let event = immediate(id, number, [debit, credit], leg.asset, ledger.amount_of(leg, debit));
            if !new.pending {
                ledger.check_funds(route, event.amount)?;
                ledger.check_position(credit, leg.asset, event.amount.0.into())?;
                ledger.post_leg(route, event, effects);
                return Ok(());
            }
            let pending = Pending {
                id,
                debit,
                credit,
                asset: leg.asset,
                amount: event.amount,
                expires_at: ledger.time_after(new.expires_after),
                user_data: 0,
                code: 0,
                sequence: ledger.next_sequence(),
                leg: number,
                posted: Amount(0),
            };
            ledger.reserve(route, pending.amount, effects)?;
            ledger.emit_leg(&pending, LegChange::Held, pending.amount, effects);
            held.push((route.debtor, pending));
            Ok(())
        })?;
        held.into_iter().for_each(|(debtor, pending)| self.add_pending(debtor, pending));
        Ok(())
    }

    /// Like [`Self::atomically`], for the legs of a transaction in the order of their numbers. If a leg is rejected,
    /// records its number for the `LegRejected` event.
    pub(super) fn apply_legs(
        &mut self,
        legs: usize,
        effects: &mut Effects,
        apply: impl FnMut(&mut Self, usize, &mut Effects) -> Result<(), Rejection>,
    ) -> Result<(), Rejection> {
        let applied = self.atomically(legs, STEPS_MAX, effects, apply);
        applied.map_err(|PartFailure { index, reason }| self.blame_leg(index as u16 + 1, reason))
    }

    pub(super) fn blame_leg(&mut self, leg: u16, reason: Rejection) -> Rejection {
        self.rejected_leg = Some(leg);
        reason
    }

    /// Checks that an asset may move between two accounts.
    pub(super) fn route(&self, debit: AccountId, credit: AccountId, asset: AssetId) -> Result<Route, Rejection> {
        if debit == credit {
            return Err(Rejection::SameAccount);
        }
        let route = Route {
            asset: self.known_asset(asset)?,
            debtor: self.active_account(debit)?,
            creditor: self.active_account(credit)?,
        };
        self.check_allowed(route.creditor, asset)?;
        Ok(route)
    }

    /// Returns the amount that a leg moves or reserves.
    fn amount_of(&self, leg: &Leg, debit: AccountId) -> Amount {
        if !leg.up_to {
            return leg.amount;
        }
        let available = self.balance(debit, leg.asset).map_or(0, |balance| balance.available().0);
        let usable = available.saturating_sub_unsigned(self.blocked_stock(debit, leg.asset));
        leg.amount.min(Amount(usable.max(0)))
    }

    /// Checks that the debit account can spend or reserve an amount. A zero amount is always allowed.
    fn check_funds(&self, route: Route, Amount(amount): Amount) -> Result<(), Rejection> {
        match amount {
            ..0 => Err(Rejection::Overflow),
            0 => Ok(()),
            _ => self.check_spend(route.debtor, route.asset, amount),
        }
    }

    fn post_leg(&mut self, route: Route, event: LegChanged, effects: &mut Effects) {
        self.move_amount(route, event.amount, Amount(0), effects);
        self.emit(EventBody::LegChanged(event), effects);
    }

    /// Reserves an amount in the debit account.
    pub(super) fn reserve(&mut self, route: Route, amount: Amount, effects: &mut Effects) -> Result<(), Rejection> {
        self.check_funds(route, amount)?;
        if amount > Amount(0) {
            let balance = self.balance_slot(route.debtor, route.asset);
            self.post(balance, 0, amount.0, effects);
        }
        Ok(())
    }

    /// Moves an amount, and lowers the debit account's reservation by `released`. Does nothing if `amount` is zero.
    pub(super) fn move_amount(&mut self, route: Route, amount: Amount, released: Amount, effects: &mut Effects) {
        if amount > Amount(0) {
            let [debit, credit] = [route.debtor, route.creditor].map(|owner| self.balance_slot(owner, route.asset));
            self.post(debit, -amount.0, -released.0, effects);
            self.post(credit, amount.0, 0, effects);
        }
    }

    /// Returns the time that is `seconds` from now, or `None` for zero.
    pub(crate) fn time_after(&self, seconds: u32) -> Option<Timestamp> {
        const SECOND: u64 = 1_000_000_000;
        let at = Timestamp(self.header.time.0.saturating_add(u64::from(seconds) * SECOND));
        Some(at).filter(|at| *at > self.header.time)
    }
}

/// Checks that a list has either no amounts or a non-negative amount for each leg.
pub(super) fn check_amounts(ledger: &Ledger, amounts: &[Amount], legs: usize) -> Result<(), Rejection> {
    if !amounts.is_empty() && amounts.len() != legs {
        return Err(ledger.explain(Rejection::LegCountDiffers, [Figure::LegCount(legs as u64)]));
    }
    if amounts.iter().any(|amount| *amount < Amount(0)) { Err(Rejection::Overflow) } else { Ok(()) }
}

/// Returns the event for a leg of an immediate transaction.
pub(super) const fn immediate(
    id: CommandId,
    leg: u16,
    accounts: [AccountId; 2],
    asset: AssetId,
    amount: Amount,
) -> LegChanged {
    let ([debit, credit], change, held) = (accounts, LegChange::Posted, Amount(0));
    LegChanged { transaction: id, leg, change, debit, credit, asset, amount, posted: amount, held, expires_at: None }
}
