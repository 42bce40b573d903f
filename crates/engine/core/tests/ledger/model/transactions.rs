//! Models transactions, holds and reversals. A command runs leg by leg on a copy of the model, which is kept only if
//! every leg succeeds.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    self, Body, Command, CommandKey, IncreaseTransaction, PostTransaction, ReverseTransaction, Scope,
};
use counterfoil_core::event::{EventBody, LegChange, LegChanged, LegReversed};
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, Day, Timestamp};

use super::Model;
use super::undo::{Original, UNDO_RULES};

#[derive(Debug, Clone)]
pub struct Transaction {
    /// The legs, in the order in which they were applied.
    pub legs: Vec<Leg>,
    pub is_pending: bool,
    pub expires_at: Option<Timestamp>,
    /// The sequence of the transaction's first event.
    pub since: u64,
    /// Each amount that a leg has posted: the leg's number, its posted total before and after, and the effective date.
    postings: Vec<(u16, i64, i64, Day)>,
    /// For a refund: the payment, and its legs directly after the refund.
    refunded: Option<(CommandId, Vec<Leg>)>,
    /// For a transaction that undid a refund from feature level 4: the payment, which it made reversible again.
    restored: Option<CommandId>,
    /// Each change of a leg's unreversed amount: the leg's number, the effective date and the difference.
    entries: Vec<(u16, Day, i64)>,
    /// Whether it was reversed below feature level 4.
    has_old_refund: bool,
}

#[derive(Debug, Clone, Copy)]
pub struct Leg {
    pub number: u16,
    pub debit: AccountId,
    pub credit: AccountId,
    pub asset: AssetId,
    pub held: i64,
    pub posted: i64,
    pub reversed: i64,
    /// For items: the reversed total as of the last reversal at feature level 4, and as of the leg's last capture.
    refunded: [i64; 2],
    /// Whether a refund stood after the last reversal while the leg was pending.
    has_early_refund: bool,
    restored_on: Option<Day>,
    from_proceeds: bool,
}

impl Leg {
    fn new(number: u16, debit: AccountId, credit: AccountId, asset: AssetId) -> Self {
        Self {
            number,
            debit,
            credit,
            asset,
            held: 0,
            posted: 0,
            reversed: 0,
            refunded: [0; 2],
            has_early_refund: false,
            restored_on: None,
            from_proceeds: false,
        }
    }

    pub fn reserved(&self) -> i64 {
        if self.from_proceeds { 0 } else { self.held }
    }

    /// Returns the leg's entry in a command's list of amounts.
    fn listed(&self, amounts: &[Amount]) -> Option<i64> {
        amounts.get(usize::from(self.number) - 1).map(|amount| amount.0)
    }

    fn captured_after(&self, post: &PostTransaction) -> i128 {
        (self.posted + self.listed(&post.amounts).unwrap_or(self.held).min(self.held)).into()
    }

    /// Returns what the leg must have posted to keep up with another. That is rounded up if their assets differ.
    fn due_beside(&self, other: &Self, post: &PostTransaction) -> i128 {
        let exact = i128::from(self.posted + self.held) * other.captured_after(post);
        let whole = i128::from(other.posted + other.held).max(1);
        if self.asset == other.asset { exact / whole } else { (exact + whole - 1) / whole }
    }

    /// Returns the amount that a reversal takes back.
    pub fn refund(&self, reverse: &ReverseTransaction) -> i64 {
        self.listed(&reverse.amounts).unwrap_or(self.posted - self.reversed)
    }
}

/// The valid reasons to reject a command, and the number of the first leg that failed.
pub type Failure = (Vec<Rejection>, Option<u16>);

type Events = Result<Vec<EventBody>, Failure>;

fn check(rejections: Vec<Rejection>, leg: Option<u16>) -> Result<(), Failure> {
    if rejections.is_empty() { Ok(()) } else { Err((rejections, leg)) }
}

fn require(holds: bool, reason: Rejection, leg: Option<u16>) -> Result<(), Failure> {
    if holds { Ok(()) } else { Err((vec![reason], leg)) }
}

fn check_count(amounts: &[Amount], legs: &[Leg]) -> Result<(), Failure> {
    require([0, legs.len()].contains(&amounts.len()), Rejection::LegCountDiffers, None)
}

impl Model {
    /// Applies a command on a transaction. Returns `None` for any other command.
    pub(super) fn try_transaction(&mut self, Command { id, body, .. }: &Command) -> Option<Events> {
        let copy = || self.clone();
        let (after, events) = match body {
            Body::Transaction(new) => copy().attempt(|model| model.transaction(*id, new)),
            Body::PostTransaction(post) => copy().attempt(|model| model.capture(post)),
            Body::IncreaseTransaction(increase) => copy().attempt(|model| model.increase(increase)),
            Body::ReverseTransaction(reverse) => copy().attempt(|model| model.refund(*id, reverse)),
            Body::VoidTransaction(void) => copy().attempt(|model| {
                model.held_legs(void.transaction)?;
                Ok(model.end_hold(void.transaction, LegChange::Voided))
            }),
            _ => return None,
        };
        if events.is_ok() {
            *self = after;
        }
        Some(events)
    }

    fn attempt(mut self, apply: impl FnOnce(&mut Self) -> Events) -> (Self, Events) {
        let events = apply(&mut self);
        (self.is_forced, self.allows_deficit, self.in_deficit) = (false, false, false);
        (self, events)
    }

    fn transaction(&mut self, id: CommandId, new: &command::Transaction) -> Events {
        let expires_at = self.expiry(new.expires_after).filter(|_| new.pending);
        (self.is_forced, self.allows_deficit) = (new.force, new.allow_deficit && !new.pending);
        check(new.conditions.iter().flat_map(|it| self.version_failures(it)).collect(), None)?;
        self.add_transaction(id, new.pending, expires_at);
        let (mut events, mut wanted) = (Vec::new(), 0);
        for (number, given) in (1..).zip(&new.legs) {
            let (Some(debit), Some(credit)) = (self.account_of(&given.debit), self.account_of(&given.credit)) else {
                return Err((vec![Rejection::UnknownAccount], Some(number)));
            };
            let available = self.unheld(debit, given.asset).max(0) as i64;
            if !given.terms.takes_rest {
                wanted = given.amount.0;
            }
            let amount = if given.terms.up_to { wanted.min(available) } else { wanted };
            wanted -= amount;
            let from_proceeds = new.pending && given.terms.from_proceeds;
            let leg = Leg { from_proceeds, ..Leg::new(number, debit, credit, given.asset) };
            self.check_addition(id, &leg, amount)?;
            self.in_deficit = self.allows_deficit && self.runs_deficit(debit, given.asset, amount.into());
            self.check_leg_receiver(&leg, if new.pending || new.force { 0 } else { amount })?;
            self.transactions.get_mut(&id).expect("added").legs.push(leg);
            let change = if new.pending { LegChange::Held } else { LegChange::Posted };
            self.change_leg(id, number, change, amount, &mut events)?;
        }
        require(new.conditions.iter().all(|it| self.is_within_bounds(it)), Rejection::BalanceConditionFailed, None)?;
        Ok(events)
    }

    fn capture(&mut self, post: &PostTransaction) -> Events {
        let legs = self.held_legs(post.transaction)?;
        check_count(&post.amounts, &legs)?;
        for leg in legs.iter().filter(|leg| self.level >= UNDO_RULES && !self.may_trade(leg.credit)) {
            let keeps_up = |leg: Leg, other: Leg| leg.due_beside(&other, post) <= leg.captured_after(post);
            let rest = |leg: &Leg| Leg { posted: 0, ..*leg };
            let takes_from_others = |it: &&Leg| it.listed(&post.amounts) != Some(0) && !self.may_trade(it.debit);
            let mut others = legs.iter().filter(|other| self.level < 5 || takes_from_others(other));
            let is_fair = others.all(|other| keeps_up(*leg, *other) && keeps_up(rest(leg), rest(other)));
            require(is_fair, Rejection::CaptureOutOfProportion, Some(leg.number))?;
        }
        let change = if post.keep_pending { LegChange::Captured } else { LegChange::Settled };
        self.transactions.get_mut(&post.transaction).expect("pending").is_pending = post.keep_pending;
        let mut events = Vec::new();
        for leg in legs {
            let amount = leg.listed(&post.amounts).unwrap_or(leg.held);
            require(amount <= leg.held, Rejection::AmountExceedsPending, Some(leg.number))?;
            if amount > 0 {
                // A reserved amount needs no further funds.
                self.check_leg(&leg, 0, false)?;
                check(Vec::from_iter(self.capture_exceeds(leg.credit, leg.asset, amount.into())), Some(leg.number))?;
                if leg.from_proceeds {
                    let mut rejections = Vec::new();
                    self.check_debit([leg.debit, leg.credit], leg.asset, amount.into(), false, &mut rejections);
                    check(rejections, Some(leg.number))?;
                }
            }
            self.change_leg(post.transaction, leg.number, change, amount, &mut events)?;
        }
        Ok(events)
    }

    fn increase(&mut self, increase: &IncreaseTransaction) -> Events {
        let legs = self.held_legs(increase.transaction)?;
        check_count(&increase.amounts, &legs)?;
        if let Some(at) = self.expiry(increase.expires_after) {
            self.transactions.get_mut(&increase.transaction).expect("pending").expires_at = Some(at);
        }
        let mut events = Vec::new();
        for leg in legs {
            let amount = leg.listed(&increase.amounts).unwrap_or(0);
            if amount > 0 {
                self.check_addition(increase.transaction, &leg, amount)?;
            }
            self.change_leg(increase.transaction, leg.number, LegChange::Increased, amount, &mut events)?;
        }
        Ok(events)
    }

    /// Ends a pending transaction because it is voided or has expired.
    pub(super) fn end_hold(&mut self, id: CommandId, change: LegChange) -> Vec<EventBody> {
        let transaction = self.transactions.get_mut(&id).expect("pending");
        transaction.is_pending = false;
        let mut events = Vec::new();
        for leg in transaction.legs.clone() {
            events.push(self.leg_event(id, leg.number, change, leg.held));
        }
        events
    }

    fn refund(&mut self, id: CommandId, reverse: &ReverseTransaction) -> Events {
        let original = self.transactions.get(&reverse.original).ok_or((vec![Rejection::UnknownTransaction], None))?;
        let legs: Vec<Leg> = original.legs.iter().rev().copied().collect();
        check_count(&reverse.amounts, &legs)?;
        require(legs.iter().any(|leg| leg.reversed < leg.posted), Rejection::ReversalAboveTransfer, None)?;
        let is_undone = |&&(number, before, after, _): &&(u16, i64, i64, Day)| {
            let leg = legs.iter().find(|leg| leg.number == number).expect("known");
            let left = leg.posted - leg.reversed;
            let may_stand = leg.has_early_refund && !self.is_item(leg.asset) && left.min(leg.refund(reverse)) > 0;
            before.max(left - leg.refund(reverse)) < if may_stand { after } else { after.min(left) }
        };
        let is_early =
            self.level >= UNDO_RULES && original.postings.iter().filter(is_undone).any(|it| it.3 > self.date);
        let precedes_undo = legs.iter().any(|leg| leg.refund(reverse) > 0 && leg.restored_on > Some(self.date));
        let counted_until = original.postings.iter().all(|it| it.3 < self.date).then_some(self.date);
        let taken: Vec<_> =
            legs.iter().map(|it| (it.number, it.refund(reverse).min(it.posted - it.reversed))).collect();
        let is_too_early = self.is_too_early(original, &taken).unwrap_or(is_early || precedes_undo);
        require(!is_too_early, Rejection::ReversalBeforeOriginal, None)?;
        let repeated = original.restored;
        repeated.map_or(Ok(()), |payment| self.check_repeated_refund(&self.transactions[&payment], &taken))?;
        let mut refunded = original.refunded.clone().filter(|_| self.level >= UNDO_RULES && repeated.is_none());
        if let Some((payment, then)) = &refunded.clone() {
            for ((now, then), leg) in self.transactions[payment].legs.iter().zip(then).zip(&legs) {
                let undone = leg.refund(reverse).min(leg.posted - leg.reversed);
                let stack =
                    self.deliveries.filled.stacks.get(&(Original::Leg(reverse.original, leg.number), leg.asset));
                let are_distinct = self.is_tracked(leg.asset) || stack.is_some_and(|it| it.is_part);
                let is_in_order = now.reversed + leg.reversed == then.reversed || !are_distinct;
                let is_old = then.refunded[0] != then.reversed;
                let is_renumbered = now.reversed - undone < now.refunded[1]
                    || is_old && self.is_item(leg.asset) && now.posted > then.posted;
                if undone > 0 && (!is_in_order || is_renumbered) {
                    require(self.level >= 5, Rejection::LaterReversalStands, None)?;
                    refunded = None;
                }
            }
        }
        let record = self.sequence + 1;
        self.is_forced = reverse.force;
        self.add_transaction(id, false, None);
        let mut events = Vec::new();
        let mut undone = Vec::new();
        for leg in &legs {
            let (amount, back) = (leg.refund(reverse), Leg::new(leg.number, leg.credit, leg.debit, leg.asset));
            require(leg.reversed + amount <= leg.posted, Rejection::ReversalAboveTransfer, Some(leg.number))?;
            if amount > 0 {
                let original = Original::Leg(reverse.original, leg.number);
                let mut rejections = self.check_leg(&back, amount, true).err().map(|it| it.0).unwrap_or_default();
                let units = self.last_received(original, amount.into());
                self.check_undone(original, amount.into(), &units, &mut rejections);
                check(rejections, Some(leg.number))?;
                self.undo_last(original, amount.into());
                let left = leg.posted - leg.reversed;
                undone.push((original, left - amount..left, record + events.len() as u64));
            }
            self.in_deficit = self.runs_deficit(back.debit, back.asset, amount.into());
            self.transactions.get_mut(&id).expect("added").legs.push(back);
            self.change_leg(id, leg.number, LegChange::Posted, amount, &mut events)?;
        }
        if let Some((payment, ref then)) = refunded {
            for leg in legs.iter().rev() {
                let reversed = |legs: &[Leg]| legs.iter().find(|it| it.number == leg.number).expect("known").reversed;
                let is_last = reversed(&self.transactions[&payment].legs) + leg.reversed == reversed(then);
                let counted_until = if is_last { counted_until } else { Some(self.date) };
                self.restore_last(Original::Leg(payment, leg.number), leg.refund(reverse).into());
                self.restore_units((Original::Leg(payment, leg.number), leg.asset), leg.refund(reverse).unsigned_abs());
                events.push(self.add_reversed(payment, leg.number, -leg.refund(reverse), counted_until));
            }
        }
        if let Some(payment) = repeated {
            events.extend(taken.iter().map(|(number, amount)| self.add_reversed(payment, *number, *amount, None)));
        }
        events
            .extend(legs.iter().map(|leg| self.add_reversed(reverse.original, leg.number, leg.refund(reverse), None)));
        events.extend(undone.into_iter().filter_map(|(leg, units, event)| self.undo_delivery(leg, units, event)));
        let payment = repeated.unwrap_or(reverse.original);
        let after = self.transactions[&payment].legs.clone();
        let own = self.transactions.get_mut(&id).expect("added");
        own.refunded = Some((payment, after));
        own.restored = refunded.map(|(payment, _)| payment);
        Ok(events)
    }

    /// Returns whether taking amounts from the numbered legs today overdraws one of them on some day. Returns `None` if the
    /// rule of feature level 4 decides.
    fn is_too_early(&self, original: &Transaction, taken: &[(u16, i64)]) -> Option<bool> {
        let is_overdrawn = |&(number, amount): &(u16, i64)| {
            let own = || original.entries.iter().filter(|it| it.0 == number);
            let standing = |day: Day| own().filter(|it| it.1 <= day).map(|it| i128::from(it.2)).sum::<i128>();
            amount > 0
                && own().any(|it| standing(it.1.max(self.date)) < amount.into() || standing(self.date) < amount.into())
        };
        (self.level >= 5 && !original.has_old_refund).then(|| taken.iter().any(is_overdrawn))
    }

    /// Checks the reversal of an undo, which refunds the payment again.
    fn check_repeated_refund(&self, payment: &Transaction, taken: &[(u16, i64)]) -> Result<(), Failure> {
        require(self.level >= 5, Rejection::UndoIsFinal, None)?;
        let mut precedes_undo = false;
        for &(number, amount) in taken.iter().filter(|it| it.1 > 0) {
            let leg = payment.legs.iter().find(|leg| leg.number == number).expect("known");
            require(leg.reversed + amount <= leg.posted && !self.is_item(leg.asset), Rejection::UndoIsFinal, None)?;
            precedes_undo |= leg.restored_on > Some(self.date);
        }
        require(!self.is_too_early(payment, taken).unwrap_or(precedes_undo), Rejection::ReversalBeforeOriginal, None)
    }

    fn add_reversed(&mut self, original: CommandId, number: u16, amount: i64, undone_on: Option<Day>) -> EventBody {
        let is_early = self.level >= UNDO_RULES && self.transactions[&original].is_pending;
        let is_kept = self.level >= UNDO_RULES;
        let Transaction { legs, entries, has_old_refund, .. } = self.transactions.get_mut(&original).expect("known");
        entries.push((number, self.date, -amount));
        *has_old_refund |= !is_kept;
        let leg = legs.iter_mut().find(|leg| leg.number == number).expect("known");
        leg.reversed += amount;
        leg.restored_on = leg.restored_on.max(undone_on.filter(|_| amount < 0));
        if is_early {
            leg.has_early_refund = leg.reversed > 0;
        }
        leg.refunded[0] = if is_kept { leg.reversed } else { 0 };
        let Leg { debit, credit, asset, reversed, restored_on, .. } = *leg;
        EventBody::LegReversed(LegReversed {
            original,
            leg: number,
            debit,
            credit,
            asset,
            reversed: Amount(reversed),
            restored_on,
        })
    }

    fn add_transaction(&mut self, id: CommandId, is_pending: bool, expires_at: Option<Timestamp>) {
        self.transactions.insert(
            id,
            Transaction {
                legs: Vec::new(),
                is_pending,
                expires_at,
                since: self.sequence + 1,
                postings: Vec::new(),
                refunded: None,
                restored: None,
                entries: Vec::new(),
                has_old_refund: false,
            },
        );
    }

    fn expiry(&self, seconds: u32) -> Option<Timestamp> {
        (seconds > 0).then(|| Timestamp(self.time.0 + u64::from(seconds) * 1_000_000_000))
    }

    /// Returns the pending transactions.
    pub(super) fn holds(&self) -> impl Iterator<Item = (CommandId, &Transaction)> {
        self.transactions.iter().filter(|(_, it)| it.is_pending).map(|(id, it)| (*id, it))
    }

    /// Returns the legs of a pending transaction.
    pub(super) fn held_legs(&self, id: CommandId) -> Result<Vec<Leg>, Failure> {
        let is_used =
            self.results_by_key.contains_key(&CommandKey { scope: Scope::Transfer, account: AccountId(0), id });
        let reason = if is_used { Rejection::TransactionNotPending } else { Rejection::UnknownTransaction };
        self.holds().find(|(other, _)| *other == id).map(|(_, it)| it.legs.clone()).ok_or((vec![reason], None))
    }

    /// Checks an amount that is added to a leg of a transaction.
    fn check_addition(&self, id: CommandId, leg: &Leg, amount: i64) -> Result<(), Failure> {
        if !leg.from_proceeds {
            return self.check_leg(leg, amount, false);
        }
        self.check_leg(leg, 0, false)?;
        let earlier =
            || self.transactions[&id].legs.iter().filter(|it| it.number < leg.number && it.asset == leg.asset);
        let received: i128 = earlier().filter(|it| it.credit == leg.debit).map(|it| i128::from(it.held)).sum();
        let paid: i128 =
            earlier().filter(|it| it.debit == leg.debit).map(|it| i128::from(it.held - it.reserved())).sum();
        let is_funded = amount == 0 || paid + i128::from(leg.held) + i128::from(amount) <= received;
        require(is_funded, Rejection::AmountExceedsPending, Some(leg.number))?;
        check(
            Vec::from_iter(self.exceeds_max(leg.credit, leg.asset, amount.into()).filter(|_| amount > 0)),
            Some(leg.number),
        )
    }

    /// Checks a leg's accounts and asset, and that the debit account can spend `amount`.
    fn check_leg(&self, leg: &Leg, amount: i64, is_reversal: bool) -> Result<(), Failure> {
        let mut rejections = Vec::new();
        rejections.extend((leg.debit == leg.credit).then_some(Rejection::SameAccount));
        rejections.extend(self.assets.iter().all(|it| it.asset != leg.asset).then_some(Rejection::UnknownAsset));
        self.check_sides(leg.debit, leg.credit, &mut rejections);
        self.check_allowed(leg.credit, leg.asset, &mut rejections);
        if amount > 0 {
            self.check_debit([leg.debit, leg.credit], leg.asset, amount.into(), is_reversal, &mut rejections);
            rejections.extend(self.exceeds_max(leg.credit, leg.asset, amount.into()).filter(|_| !self.is_forced));
        }
        check(rejections, Some(leg.number))
    }

    /// Checks that the credit account's position limit allows `amount`.
    fn check_leg_receiver(&self, leg: &Leg, amount: i64) -> Result<(), Failure> {
        let mut rejections = Vec::new();
        self.check_position(leg.credit, leg.asset, amount.into(), &mut rejections);
        check(rejections, Some(leg.number))
    }

    /// Changes a leg, and emits its event and the lots that it moved.
    fn change_leg(
        &mut self,
        id: CommandId,
        number: u16,
        change: LegChange,
        amount: i64,
        events: &mut Vec<EventBody>,
    ) -> Result<(), Failure> {
        let event = self.leg_event(id, number, change, amount);
        self.emit(events, event);
        require(!self.origins.is_credit_conflict, Rejection::LotBlocked, Some(number))
    }

    /// Changes a leg and the balances of its accounts, and returns the event.
    fn leg_event(&mut self, id: CommandId, number: u16, change: LegChange, amount: i64) -> EventBody {
        let is_item = self.transactions[&id].legs.iter().any(|leg| leg.number == number && self.is_item(leg.asset));
        let transaction = self.transactions.get_mut(&id).expect("known");
        let expires_at = transaction.expires_at.filter(|_| transaction.is_pending);
        let leg = transaction.legs.iter_mut().find(|leg| leg.number == number).expect("known");
        let before = *leg;
        let refunded = if is_item { leg.refunded[0] } else { 0 };
        match change {
            LegChange::Posted => leg.posted = amount,
            LegChange::Held | LegChange::Increased => leg.held += amount,
            LegChange::Captured => (leg.posted, leg.held) = (leg.posted + amount, leg.held - amount),
            LegChange::Settled => (leg.posted, leg.held) = (leg.posted + amount, 0),
            LegChange::Voided | LegChange::Expired => leg.held = 0,
        }
        let (Leg { debit, credit, asset, posted, held, from_proceeds, .. }, reserved) = (*leg, leg.reserved());
        // The event omits the refunds from below feature level 4.
        let reversed = if is_item { before.reversed } else { 0 };
        if posted > before.posted {
            leg.refunded[1] = refunded;
            for earlier in transaction.postings.iter_mut().filter(|it| it.0 == number) {
                earlier.2 = earlier.2.min(before.posted - reversed);
            }
        }
        transaction.entries.push((number, self.date, posted - before.posted));
        transaction.postings.push((number, before.posted - reversed, posted - reversed, self.date));
        self.change(debit, asset, (before.posted - posted).into(), (reserved - before.reserved()).into());
        self.change(credit, asset, (posted - before.posted).into(), 0);
        let (transaction, leg, [amount, posted, held]) = (id, number, [amount, posted, held].map(Amount));
        EventBody::LegChanged(LegChanged {
            transaction,
            leg,
            change,
            debit,
            credit,
            asset,
            amount,
            posted,
            held,
            expires_at,
            forced: self.is_forced,
            refunded: Amount(refunded),
            in_deficit: self.in_deficit,
            from_proceeds,
        })
    }
}
