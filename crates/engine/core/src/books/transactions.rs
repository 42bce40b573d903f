//! Creating transactions, and the steps that every change of a leg shares.

use super::funds::Inflow;
use super::hooks::BooksHooks;
use super::records::Pending;
use super::undo::PartFailure;
use crate::base::{BalanceKey, Context, LedgerOf};
use crate::codec::optional::Present;
use crate::command::Transaction;
use crate::event::{EventBody, LegChange, LegChanged};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, CommandId, Timestamp};

/// The maximum number of undo log entries per transaction. Each moved lot needs one or two. The limit is lower than
/// that of a linked chain, because a transaction is a single record, which must stay small enough to send.
pub(crate) const STEPS_MAX: usize = 1 << 15;

/// The slots of a leg's accounts and asset.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Route {
    pub debtor: Slot,
    pub creditor: Slot,
    pub asset: Slot,
}

/// What a transaction's legs leave for its later steps. Holds and overdrafts are stored only after all checks have
/// passed, so that a rollback need not remove them.
#[derive(Debug, Default)]
struct Deferred {
    /// The part of the previous leg's amount that it did not move or reserve.
    rest: Amount,
    /// The pending legs, each with the slot of its debit account.
    held: Vec<(Slot, Pending)>,
    overdrawn: Vec<BalanceKey>,
}

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn transaction(
        &mut self,
        id: CommandId,
        new: &Transaction,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        if !(1..=Transaction::LEGS_MAX).contains(&new.legs.len()) {
            return Err(Rejection::Overflow);
        }
        new.conditions.iter().try_for_each(|condition| self.check_version(condition, cx))?;
        let mut deferred = Deferred::default();
        let legs = new.legs.len();
        let applied = self.atomically(legs + 1, STEPS_MAX, cx, |ledger, index, cx| {
            if index < legs {
                ledger.create_leg(id, new, index, &mut deferred, cx)
            } else {
                new.conditions.iter().try_for_each(|condition| ledger.check_resulting_balance(condition, cx))
            }
        });
        if let Err(PartFailure { index, reason }) = applied {
            return Err(if index < legs { cx.blame_leg(index as u16 + 1, reason) } else { reason });
        }
        if new.pending {
            // The id may have belonged to a hold that has left the key window.
            self.forget_early_refund(id);
        }
        deferred.held.into_iter().for_each(|(debtor, pending)| self.add_pending(debtor, pending));
        deferred.overdrawn.into_iter().for_each(|balance| self.note_overdraft(balance));
        Ok(())
    }

    #[inline]
    fn create_leg(
        &mut self,
        id: CommandId,
        new: &Transaction,
        index: usize,
        deferred: &mut Deferred,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let leg = &new.legs[index];
        let number = index as u16 + 1;
        let (debit, credit) = self.resolve_leg(&new.legs, index, cx)?;
        let route = self.route(debit, credit, leg.asset, new.force)?;
        let wanted = if leg.terms.takes_rest { deferred.rest } else { leg.amount };
        let amount = if leg.terms.up_to { wanted.min(Amount(self.own_funds(debit, leg.asset).max(0))) } else { wanted };
        deferred.rest = Amount(wanted.0 - amount.0);
        if !new.pending {
            let in_deficit = new.allow_deficit && self.runs_deficit(route.debtor, route.asset, amount, cx);
            let funds =
                if in_deficit { self.check_deficit(route, amount, cx) } else { self.check_funds(route, amount, cx) };
            if in_deficit {
                deferred.overdrawn.push(BalanceKey { account: debit, asset: leg.asset });
            }
            if !new.force {
                funds?;
                self.check_position(credit, leg.asset, amount.0.into(), cx)?;
            } else if let Err(failure) = funds {
                deferred.overdrawn.push(self.overdraw(failure, route.debtor, route.asset, amount.0)?);
            }
            let event = immediate(id, number, [debit, credit], leg.asset, amount, new.force);
            self.post_leg(route, LegChanged { in_deficit, ..event }, cx);
            return Ok(());
        }
        let pending = Pending {
            id,
            debit,
            credit,
            asset: leg.asset,
            amount,
            expires_at: self.time_after(new.expires_after),
            user_data: 0,
            code: 0,
            sequence: self.next_sequence(),
            leg: number,
            posted: Amount(0),
            from_proceeds: Present(leg.terms.from_proceeds),
        };
        self.fund(route, &pending, amount, deferred.held.iter().map(|(_, leg)| leg), cx)?;
        self.check_room(&pending, deferred.held.iter().map(|(_, leg)| leg), cx)?;
        self.emit_leg(&pending, LegChange::Held, amount, cx);
        deferred.held.push((route.debtor, pending));
        Ok(())
    }

    /// Like [`Self::atomically`], for the legs of a transaction in the order of their numbers. If a leg is rejected,
    /// records its number for the `LegRejected` event.
    pub(super) fn apply_legs(
        &mut self,
        legs: usize,
        cx: &mut Context<'_>,
        apply: impl FnMut(&mut Self, usize, &mut Context<'_>) -> Result<(), Rejection>,
    ) -> Result<(), Rejection> {
        let applied = self.atomically(legs, STEPS_MAX, cx, apply);
        applied.map_err(|PartFailure { index, reason }| cx.blame_leg(index as u16 + 1, reason))
    }

    /// Checks that an asset may move between two accounts. A forced leg passes a freeze of debits, because lifting that for
    /// a chargeback would let the owner spend.
    pub(crate) fn route(
        &self,
        debit: AccountId,
        credit: AccountId,
        asset: AssetId,
        force: bool,
    ) -> Result<Route, Rejection> {
        if debit == credit {
            return Err(Rejection::SameAccount);
        }
        let debtor = match self.payer(debit) {
            Err(Rejection::AccountFrozen) if force && self.has(Rule::ForcePassesFreezes) => self.known_account(debit),
            Err(_) if force => self.payee(debit),
            payer => payer,
        };
        let route = Route { asset: self.books.known_asset(asset)?, debtor: debtor?, creditor: self.payee(credit)? };
        self.check_allowed(route.creditor, asset)?;
        Ok(route)
    }

    /// Checks that the debit account can spend or reserve an amount. A zero amount is always allowed.
    pub(super) fn check_funds(&self, route: Route, Amount(amount): Amount, cx: &Context<'_>) -> Result<(), Rejection> {
        match amount {
            ..0 => Err(Rejection::Overflow),
            0 => Ok(()),
            _ => {
                self.check_payment(route.debtor, Some(route.creditor), route.asset, amount, cx)?;
                self.check_outflow(route.debtor, Some(route.creditor), route.asset, amount, cx)
            }
        }
    }

    fn post_leg(&mut self, route: Route, event: LegChanged, cx: &mut Context<'_>) {
        self.move_amount(route, event.amount, Amount(0), cx);
        self.emit(EventBody::LegChanged(event), cx);
    }

    /// Secures an amount that a leg of a hold adds. `leg` includes it. The amount is reserved in the debit account,
    /// unless the `earlier` legs fund it.
    pub(super) fn fund<'a>(
        &mut self,
        route: Route,
        leg: &Pending,
        amount: Amount,
        earlier: impl Iterator<Item = &'a Pending>,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        if leg.from_proceeds.0 && amount > Amount(0) {
            return self.check_proceeds(leg, earlier, cx);
        }
        self.check_funds(route, amount, cx)?;
        if amount > Amount(0) {
            let balance = self.balance_slot(route.debtor, route.asset);
            self.post(balance, 0, amount.0, cx);
        }
        Ok(())
    }

    /// Checks that the earlier legs of a hold bring a leg's debit account at least what the leg takes from it.
    #[cold]
    fn check_proceeds<'a>(
        &self,
        leg: &Pending,
        earlier: impl Iterator<Item = &'a Pending>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let mut proceeds = 0;
        for other in earlier.filter(|other| other.asset == leg.asset) {
            if other.credit == leg.debit {
                proceeds += i128::from(other.amount.0);
            } else if other.debit == leg.debit && other.from_proceeds.0 {
                proceeds -= i128::from(other.amount.0);
            }
        }
        if proceeds >= leg.amount.0.into() {
            return Ok(());
        }
        let figures = [Figure::Requested(leg.amount.0.into()), Figure::Maximum(proceeds)];
        Err(self.explain_for(Rejection::AmountExceedsPending, leg.debit, leg.asset, figures, cx))
    }

    /// Checks a newly held amount against its payee's maximum balance. `earlier` are the amounts that the same command
    /// has held, which are not stored yet.
    pub(super) fn check_room<'a>(
        &self,
        new: &Pending,
        earlier: impl Iterator<Item = &'a Pending>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if new.amount == Amount(0) || self.books.balance_max(new.credit, new.asset).is_none() {
            return Ok(());
        }
        let alike = earlier.filter(|leg| leg.credit == new.credit && leg.asset == new.asset);
        let held: i128 = alike.map(|leg| i128::from(leg.amount.0)).sum();
        P::check_inflow(self, new.credit, new.asset, held + i128::from(new.amount.0), Inflow::HoldOrReversal, cx)
    }

    /// Moves an amount, and lowers the debit account's reservation by `released`. Does nothing if `amount` is zero.
    pub(super) fn move_amount(&mut self, route: Route, amount: Amount, released: Amount, cx: &mut Context<'_>) {
        if amount > Amount(0) {
            let [debit, credit] = [route.debtor, route.creditor].map(|owner| self.balance_slot(owner, route.asset));
            self.post(debit, -amount.0, -released.0, cx);
            self.post(credit, amount.0, 0, cx);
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
pub(crate) fn check_amounts(amounts: &[Amount], legs: usize, cx: &Context<'_>) -> Result<(), Rejection> {
    if !amounts.is_empty() && amounts.len() != legs {
        return Err(cx.explain(Rejection::LegCountDiffers, [Figure::LegCount(legs as u64)]));
    }
    if amounts.iter().any(|amount| *amount < Amount(0)) { Err(Rejection::Overflow) } else { Ok(()) }
}

/// Returns the event for a leg of an immediate transaction.
pub(crate) const fn immediate(
    id: CommandId,
    leg: u16,
    accounts: [AccountId; 2],
    asset: AssetId,
    amount: Amount,
    forced: bool,
) -> LegChanged {
    let ([debit, credit], change, held) = (accounts, LegChange::Posted, Amount(0));
    LegChanged {
        transaction: id,
        leg,
        change,
        debit,
        credit,
        asset,
        amount,
        posted: amount,
        held,
        expires_at: None,
        forced,
        refunded: Amount(0),
        in_deficit: false,
        from_proceeds: false,
    }
}
