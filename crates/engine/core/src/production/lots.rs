//! Lot tracking: which accounts hold which lots of a tracked asset.
//!
//! Every change to a tracked balance moves lots, whether it is a receipt, a transfer, a trade or a work order. Debits
//! are posted before credits. A debit takes units from the balance's lots and queues them in transit. It takes the
//! specified lot first, then the lots that [expire](super::lot_terms) first, then the oldest. A credit takes units from
//! the queue. After the event is emitted, a separate event reports the lot movements.
//!
//! An issuer tracks no lots. Units from an issuer form a new lot, with the number specified in the command or else `L`
//! followed by the event's sequence. Units sent to an issuer are no longer tracked. A negative balance has no lots
//! either: units taken from it form a new lot, and incoming units are stored in lots only after the deficit is covered.
//! The lots of a balance therefore add up to the balance if it is positive, and to zero otherwise. A new lot is
//! quarantined if its units [may come from a blocked lot](super::blocking).

use std::collections::{BTreeMap, VecDeque};

use super::blocking::{Cause, Provenance};
use super::lot_terms::Terms;
use super::materials::Issue;
use super::records::{Lot, LotTerms, WorkOrder};
use crate::event::{Effects, EventBody, LotMove, LotsMoved, Posting};
use crate::figures::Figure;
use crate::injected_bugs::{self, Bug};
use crate::ledger::Ledger;
use crate::ledger::slots::Slab;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, Code, Quantity, Sequence};

/// The number of lots per balance beyond which new lots are merged into existing ones (see `storage_number`).
pub const LOTS_MAX: u32 = 1 << 12;

/// The number of lots that a balance may hold beyond [`LOTS_MAX`]. They are for units that cannot be merged into an
/// existing lot, because the merge would unblock them or give them a later expiry date.
pub(super) const SPARE_LOTS: u32 = 1 << 8;

/// The maximum number of lots that one command may take from stock for a work order. A single event lists them all, and
/// it must stay small enough to store and send.
const LOTS_ISSUED_MAX: usize = 1 << 14;

/// The lots of all balances, and the movements collected for the next event.
#[derive(Debug, Default)]
pub struct Lots {
    /// The stored lots.
    pub entries: Slab<Lot>,
    /// The lots' expiry and quarantine status.
    pub terms: Terms,
    by_age: BTreeMap<(Slot, Sequence, Code), Slot>,
    by_number: BTreeMap<(Slot, Code), Slot>,
    by_holder: BTreeMap<(AssetId, Code, AccountId), Slot>,
    counts: BTreeMap<Slot, u32>,
    /// The lot numbers specified by the command, by asset.
    named: Vec<(AssetId, Code)>,
    /// The lots that the next event returns from an issuer account to stock, in order.
    returned_lots: Vec<(AssetId, LotPortion)>,
    /// The units that have been debited but not yet credited. Credits take them in debit order.
    in_transit: VecDeque<TransitLot>,
    moves: Vec<LotMove>,
    /// For each entry of `moves`, the sequence at which its lot entered the ledger (the lot's `since`).
    ages: Vec<Sequence>,
    /// What the command knows about the units that issuers supply.
    pub provenance: Provenance,
    /// Whether the next event returns unblocked goods to their supplier. Such a return does not count as the supplier
    /// having received a possibly blocked lot, so it does not cause later receipts from that supplier to be
    /// quarantined.
    pub is_clean_return: bool,
    /// The lots to quarantine after the next event.
    to_quarantine: Vec<(AssetId, Code, Cause)>,
}

/// A quantity of a lot that went to an issuer or is returned by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LotPortion {
    /// The lot number.
    pub number: Code,
    /// The event with which the lot entered the ledger.
    pub since: Sequence,
    /// The quantity.
    pub quantity: u64,
}

#[derive(Debug, Clone, Copy)]
struct TransitLot {
    asset: AssetId,
    from: AccountId,
    /// The lot number and `since` sequence, or `None` for a new lot.
    lot: Option<(Code, Sequence)>,
    quantity: u64,
    /// Why a new lot must be quarantined, if it must.
    cause: Option<Cause>,
}

impl Lots {
    /// Returns whether the next event has lot movements.
    #[inline]
    pub fn have_moved(&self) -> bool {
        !self.moves.is_empty()
    }

    /// Returns the number of lot movements of the next event.
    #[inline]
    pub fn moved_count(&self) -> u32 {
        self.moves.len() as u32
    }

    /// Specifies the lot of this asset that the next event takes or creates.
    pub fn name(&mut self, asset: AssetId, number: Option<Code>) {
        self.named.extend(number.map(|number| (asset, number)));
    }

    /// Specifies the lot of the next units that an issuer supplies in the next event. An issuer tracks no lots, so the
    /// caller must say which lot the units belong to.
    pub fn queue_return(&mut self, asset: AssetId, part: LotPortion) {
        self.returned_lots.push((asset, part));
    }

    /// Returns the last consecutive movements of an asset from `from` to `to`, among those recorded for the event that
    /// is about to be emitted.
    pub fn moved(&self, asset: AssetId, from: AccountId, to: AccountId) -> impl Iterator<Item = LotPortion> {
        let of = |lot: &&LotMove| (lot.asset, lot.from, lot.to) == (asset, from, to);
        let begin = self.moves.len() - self.moves.iter().rev().take_while(of).count();
        let moves = self.moves[begin..].iter().zip(&self.ages[begin..]);
        moves.map(|(lot, &since)| LotPortion { number: lot.lot, since, quantity: lot.quantity.0 })
    }

    /// Returns the lots that an account sends in the event that is about to be emitted.
    pub fn sent_by(&self, account: AccountId) -> impl Iterator<Item = (AssetId, Code)> {
        self.moves.iter().filter(move |lot| lot.from == account).map(|lot| (lot.asset, lot.lot))
    }

    fn named(&self, asset: AssetId) -> Option<Code> {
        self.named.iter().find(|(named, _)| *named == asset).map(|(_, number)| *number)
    }

    /// Returns the slot of a balance's lot with this number.
    pub fn find(&self, balance: Slot, number: Code) -> Option<Slot> {
        self.by_number.get(&(balance, number)).copied()
    }

    /// Returns a balance's lots, oldest first.
    pub fn of_balance(&self, balance: Slot) -> impl DoubleEndedIterator<Item = Slot> {
        let (first, last) = ((balance, Sequence(0), Code::FIRST), (balance, Sequence(u64::MAX), Code::LAST));
        self.by_age.range(first..=last).map(|(_, slot)| *slot)
    }

    /// Returns the holdings of a lot, ordered by account.
    pub fn holders(&self, asset: AssetId, number: Code) -> impl Iterator<Item = Slot> {
        let all = (asset, number, AccountId(0))..=(asset, number, AccountId(u64::MAX));
        self.by_holder.range(all).map(|(_, slot)| *slot)
    }

    /// Returns the number of lots in a balance.
    pub fn count(&self, balance: Slot) -> u32 {
        self.counts.get(&balance).copied().unwrap_or(0)
    }

    /// Adds a lot that its balance does not have yet.
    pub fn insert(&mut self, balance: Slot, lot: Lot) -> Slot {
        let slot = self.entries.insert(lot);
        self.index(balance, lot, slot);
        slot
    }

    /// Adds a lot that is already in the slab to the indexes.
    pub fn index(&mut self, balance: Slot, lot: Lot, slot: Slot) {
        self.by_age.insert((balance, lot.since, lot.number), slot);
        self.by_number.insert((balance, lot.number), slot);
        self.by_holder.insert((lot.asset, lot.number, lot.account), slot);
        *self.counts.entry(balance).or_default() += 1;
    }

    /// Removes a lot.
    pub fn remove(&mut self, balance: Slot, slot: Slot) -> Lot {
        let lot = self.entries.remove(slot);
        self.by_age.remove(&(balance, lot.since, lot.number));
        self.by_number.remove(&(balance, lot.number));
        self.by_holder.remove(&(lot.asset, lot.number, lot.account));
        if let Some(count) = self.counts.get_mut(&balance) {
            *count -= 1;
            if *count == 0 {
                self.counts.remove(&balance);
            }
        }
        lot
    }

    /// Undoes the most recent [`Self::remove`] that has not been undone yet.
    pub fn put_back(&mut self, balance: Slot, slot: Slot, lot: Lot) {
        self.entries.put_back(slot, lot);
        self.index(balance, lot, slot);
    }
}

impl Ledger {
    /// Moves the lots for a posting to a tracked balance.
    #[cold]
    pub(crate) fn move_lots(&mut self, balance: Slot, posting: &Posting) {
        let owner = self.accounts.find(posting.account).expect("a balance has an owner");
        let is_issuer = owner.account.issuer;
        match posting.amount {
            Amount(given) if given < 0 => self.debit_lots(balance, posting, given.unsigned_abs(), is_issuer),
            Amount(received) => self.receive_lots(balance, posting, received.unsigned_abs(), is_issuer),
        }
    }

    fn debit_lots(&mut self, balance: Slot, posting: &Posting, quantity: u64, is_issuer: bool) {
        let mut left = quantity;
        let named = self.production.lots.named(posting.asset);
        let taken = if is_issuer { Vec::new() } else { self.lots_in_issue_order(balance, named, quantity) };
        for slot in taken {
            let lot = self.production.lots.entries[slot];
            let part = left.min(lot.quantity.0);
            self.reduce_lot(balance, slot, part);
            self.send(posting, Some((lot.number, lot.since)), part, None);
            left -= part;
        }
        while let Some(part) = is_issuer.then(|| self.next_returned_portion(posting.asset, left)).flatten() {
            self.send(posting, Some((part.number, part.since)), part.quantity, None);
            left -= part.quantity;
        }
        if left > 0 {
            let cause = self.cause_for_new_lot(posting, is_issuer, named.is_some());
            self.send(posting, None, left, cause);
        }
    }

    /// Takes up to `needed` units from the next lot of an asset that an issuer is returning.
    fn next_returned_portion(&mut self, asset: AssetId, needed: u64) -> Option<LotPortion> {
        let parts = &mut self.production.lots.returned_lots;
        let index = parts.iter().position(|(of, part)| *of == asset && part.quantity > 0 && needed > 0)?;
        let part = &mut parts[index].1;
        let quantity = part.quantity.min(needed);
        part.quantity -= quantity;
        Some(LotPortion { quantity, ..*part })
    }

    fn send(&mut self, posting: &Posting, lot: Option<(Code, Sequence)>, quantity: u64, cause: Option<Cause>) {
        let piece = TransitLot { asset: posting.asset, from: posting.account, lot, quantity, cause };
        self.production.lots.in_transit.push_back(piece);
    }

    fn receive_lots(&mut self, balance: Slot, posting: &Posting, quantity: u64, is_issuer: bool) {
        let since = self.next_sequence();
        let before = posting.posted.0 - posting.amount.0;
        let mut deficit = if before < 0 { before.unsigned_abs() } else { 0 };
        if (is_issuer || deficit > 0) && self.has(Rule::BlocksPropagate) && !self.production.lots.is_clean_return {
            self.note_receiver(posting.account, posting.asset);
        }
        let mut left = quantity;
        while left > 0 {
            let lots = &mut self.production.lots;
            let index = lots.in_transit.iter().position(|piece| piece.asset == posting.asset);
            let index = index.expect("debits are posted before credits");
            let piece = lots.in_transit[index];
            let part = left.min(piece.quantity);
            lots.in_transit[index].quantity -= part;
            if part == piece.quantity {
                lots.in_transit.remove(index);
            }
            let new = || (lots.named(posting.asset).unwrap_or_else(|| Code::numbered(since)), since);
            let (number, since) = piece.lot.unwrap_or_else(new);
            let paid = part.min(deficit);
            deficit -= paid;
            let kept = if is_issuer { 0 } else { part - paid };
            // Units of unknown origin that go to an issuer or cover a deficit join no stored lot. They are quarantined
            // later, when a balance stores them.
            let cause = piece.cause.filter(|cause| kept > 0 || *cause == Cause::SourceBlocked);
            lots.to_quarantine.extend(cause.map(|cause| (posting.asset, number, cause)));
            let portion = LotPortion { number, since, quantity: kept };
            let counted_to = (kept > 0).then(|| self.keep_lot(balance, posting, portion, cause.is_some())).flatten();
            self.production.lots.ages.push(since);
            self.production.lots.moves.push(LotMove {
                asset: posting.asset,
                lot: number,
                from: piece.from,
                to: posting.account,
                quantity: Quantity(part),
                counted_to,
            });
            left -= part;
        }
    }

    /// Adds units to a balance's lot with this number. If the balance is at its lot limit and does not have this lot,
    /// merges them into another lot and returns that lot's number. `is_suspect` means that the units are about to be
    /// quarantined.
    fn keep_lot(&mut self, balance: Slot, posting: &Posting, portion: LotPortion, is_suspect: bool) -> Option<Code> {
        let LotPortion { number: own, since, quantity } = portion;
        let number = self.storage_number(balance, posting.asset, own, is_suspect);
        let lots = &mut self.production.lots;
        if let Some(slot) = lots.find(balance, number) {
            self.touch(Table::Lot, slot);
            let lot = &mut self.production.lots.entries[slot];
            self.undo.lot_changed(slot, lot.quantity);
            lot.quantity.0 += quantity;
        } else {
            let Posting { account, asset, .. } = *posting;
            let slot = lots.insert(balance, Lot { account, asset, number, since, quantity: Quantity(quantity) });
            self.touch_new(Table::Lot, slot);
            self.undo.lot_added(balance, slot);
        }
        (number != own).then_some(number)
    }

    /// Returns the lot number under which a balance stores incoming units. This is their own number, unless the lot is
    /// new to a balance that already has [`LOTS_MAX`] lots. The first of these that is available then applies:
    ///
    /// 1. The newest compatible lot: for blocked units a blocked lot, and for other units an unblocked lot that expires
    ///    no later than they do. Below feature level 3, every lot is compatible.
    /// 2. Their own number, as one of the [`SPARE_LOTS`].
    /// 3. Any blocked lot.
    /// 4. A new, quarantined lot.
    ///
    /// A merge therefore never blocks stock that is already reserved.
    fn storage_number(&mut self, balance: Slot, asset: AssetId, number: Code, is_suspect: bool) -> Code {
        let lots = &self.production.lots;
        if lots.count(balance) < LOTS_MAX || lots.find(balance, number).is_some() {
            return number;
        }
        let own = lots.terms.of(asset, number);
        let is_blocked = is_suspect || own.is_blocked();
        let others = || lots.of_balance(balance).rev().map(|slot| lots.terms.of(asset, lots.entries[slot].number));
        let is_alike = |other: &LotTerms| {
            let expires_in_time = own.expires.is_none_or(|day| other.expires.is_some_and(|other| other <= day));
            !self.has(Rule::BlocksPropagate) || other.is_blocked() == is_blocked && (is_blocked || expires_in_time)
        };
        if let Some(alike) = others().find(is_alike) {
            return alike.number;
        }
        if lots.count(balance) < LOTS_MAX + SPARE_LOTS {
            return number;
        }
        if let Some(blocked) = others().find(LotTerms::is_blocked) {
            return blocked.number;
        }
        let new = Code::numbered(self.next_sequence());
        self.production.lots.to_quarantine.push((asset, new, Cause::LotMerged));
        new
    }

    fn reduce_lot(&mut self, balance: Slot, slot: Slot, part: u64) {
        self.touch(Table::Lot, slot);
        let lot = &mut self.production.lots.entries[slot];
        if lot.quantity.0 > part {
            self.undo.lot_changed(slot, lot.quantity);
            if !injected_bugs::is_active(Bug::LotNotReduced) {
                lot.quantity.0 -= part;
            }
        } else {
            let lot = self.production.lots.remove(balance, slot);
            self.undo.lot_removed(balance, slot, lot);
        }
    }

    /// Emits the lot movements of the preceding event, and the quarantines that they cause.
    #[cold]
    pub(crate) fn emit_lot_moves(&mut self, effects: &mut Effects) {
        let lots = &mut self.production.lots;
        assert!(lots.in_transit.is_empty(), "every debited lot is credited in the same event");
        lots.named.clear();
        lots.returned_lots.clear();
        lots.ages.clear();
        let moves = std::mem::take(&mut lots.moves);
        let to_quarantine = std::mem::take(&mut lots.to_quarantine);
        self.emit(EventBody::LotsMoved(LotsMoved { moves }), effects);
        for (asset, number, cause) in to_quarantine {
            self.quarantine(asset, number, cause, effects);
        }
    }

    /// Rejects taking more of a specified lot than the account has, or specifying a lot for an untracked asset.
    pub(super) fn check_lot(
        &self,
        account: AccountId,
        asset: AssetId,
        number: Option<Code>,
        quantity: u64,
    ) -> Result<(), Rejection> {
        let Some(number) = number else {
            return Ok(());
        };
        self.check_tracked(asset, Some(number))?;
        let balance = self.balances.entries.slot((account, asset));
        let lot = balance.and_then(|balance| self.production.lots.find(balance, number));
        let in_stock = lot.map_or(0, |slot| self.production.lots.entries[slot].quantity.0);
        if in_stock < quantity {
            let figures = [Figure::Lot(number), Figure::Required(quantity.into()), Figure::Available(in_stock.into())];
            return Err(self.explain_for(Rejection::LotTooSmall, account, asset, figures));
        }
        Ok(())
    }

    /// Rejects issues that span more lots than one event can list, or than the order can record.
    pub(super) fn check_lot_count(&self, order: &WorkOrder, issues: &[Issue]) -> Result<(), Rejection> {
        let of_any_lot = issues.iter().map(|issue| &issue.moved).filter(|moved| moved.lot.is_none());
        self.check_lots_taken(of_any_lot.map(|moved| (order.location, moved.component, moved.quantity)))?;
        issues.iter().try_for_each(|issue| self.check_room_for_lots(order, &issue.moved))
    }

    /// Rejects withdrawals that span more lots than one command may move.
    pub(super) fn check_lots_taken(
        &self,
        taken: impl Iterator<Item = (AccountId, AssetId, Quantity)>,
    ) -> Result<(), Rejection> {
        let mut count = 0;
        for (account, asset, Quantity(quantity)) in taken {
            let balance = self.balances.entries.slot((account, asset));
            count += balance.map_or(0, |balance| self.lots_in_issue_order(balance, None, quantity).len());
            if count > LOTS_ISSUED_MAX {
                return Err(Rejection::LotsAboveMax);
            }
        }
        Ok(())
    }

    /// Rejects a lot number for an asset that is not lot-tracked.
    pub(super) fn check_tracked(&self, asset: AssetId, number: Option<Code>) -> Result<(), Rejection> {
        if number.is_none() || self.is_tracked(asset) { Ok(()) } else { Err(Rejection::NotLotTracked) }
    }

    pub(super) fn is_tracked(&self, asset: AssetId) -> bool {
        self.production.items.find(asset).is_some_and(|entry| entry.item.lot_tracked)
    }
}
