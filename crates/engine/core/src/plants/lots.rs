//! Lot tracking: which accounts hold which lots of a tracked asset.
//!
//! Every change to a tracked balance moves lots, whether it is a receipt, a transfer, a trade or a work order. Debits
//! are posted before credits. A debit takes units from the balance's lots and queues them in transit. An undo takes
//! the [lots that its original moved](super::recorded_lots). Any other debit takes the specified lot first, then the lots
//! that [expire](super::lot_terms) first, then the oldest. A credit takes units from the queue. After the event is
//! emitted, a separate event reports the lot movements.
//!
//! An issuer tracks no lots, and neither does an offset account (`books/goods.rs`), which counts as one here.
//! Units from an issuer form a new lot, with the number specified in the command or else `L` followed by the event's
//! sequence. Units sent to an issuer are no longer tracked. A negative balance has no lots either: units taken from it
//! form a new lot, and incoming units are stored in lots only after the deficit is covered. The lots of a balance
//! therefore add up to the balance if it is positive, and to zero otherwise. A new lot is quarantined if its units [may
//! come from a blocked lot](super::blocking).

use std::collections::{BTreeMap, VecDeque};

use super::Plants;
use super::blocking::{Cause, Provenance};
use super::hooks::PlantsHooks;
use super::materials::Issue;
use super::records::{Lot, LotTerms, WorkOrder};
use super::undo::PlantsStep;
use crate::base::{Context, LedgerOf, SupplierLot};
use crate::event::{EventBody, LotMove, LotsMoved, Posting};
use crate::figures::Figure;
use crate::injected_bugs::{self, Bug};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, Code, Quantity, Sequence};

/// The maximum number of lots of one component in a work order. Below feature level 4, a balance merges the lots beyond
/// this number into others (see `storage_number`).
pub const LOTS_MAX: u32 = 1 << 12;

/// The number of lots that a balance may hold beyond [`LOTS_MAX`]. They are for units that cannot be merged into an
/// existing lot, because the merge would unblock them or give them a later expiry date.
pub(super) const SPARE_LOTS: u32 = 1 << 8;

/// The maximum number of lots that one movement may take. A single event lists them all, and it must stay small enough
/// to store and send.
pub(super) const LOTS_TAKEN_MAX: usize = 1 << 14;

/// The lot movements of the next event.
#[derive(Debug, Default)]
pub struct LotTransit {
    /// The lot numbers specified by the command, by asset.
    named: Vec<(AssetId, Code)>,
    /// The lots that each sender gives back in the next event, in order.
    returned_lots: BTreeMap<(AccountId, AssetId), VecDeque<LotPortion>>,
    /// The units that have been debited but not yet credited. Credits take them in debit order.
    in_transit: VecDeque<TransitLot>,
    moves: Vec<LotMove>,
    /// For each entry of `moves`, the sequence at which its lot entered the ledger (the lot's `since`).
    ages: Vec<Sequence>,
    /// What the command knows about the units that issuers supply.
    pub provenance: Provenance,
    /// Whether the next event returns unblocked goods to their supplier. Such a return does not count as the supplier
    /// having received a possibly blocked lot, so it does not cause later receipts from that supplier to be
    /// quarantined until that lot is blocked.
    pub is_clean_return: bool,
    /// Whether the lots that go back in the next event regain the ages in `returned_lots`, instead of the sender's.
    pub restores_ages: bool,
    /// The lots to quarantine after the next event.
    to_quarantine: Vec<(AssetId, Code, Cause)>,
}

/// A quantity of a lot that moved, or that moves back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LotPortion {
    /// The lot number.
    pub number: Code,
    /// The event with which the lot entered the ledger or, if that is unknown, the event that moved it.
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

impl LotTransit {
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

    /// Specifies the lot of the next units that an account sends in the next event. Unless the account is an issuer, it
    /// must hold them.
    pub fn queue_return(&mut self, sender: AccountId, asset: AssetId, part: LotPortion) {
        self.returned_lots.entry((sender, asset)).or_default().push_back(part);
    }

    /// Takes up to `needed` units from the next lot that a posting's account gives back.
    fn next_returned(&mut self, posting: &Posting, needed: u64) -> Option<LotPortion> {
        let queue = self.returned_lots.get_mut(&(posting.account, posting.asset)).filter(|_| needed > 0)?;
        let mut part = queue.pop_front()?;
        if part.quantity > needed {
            queue.push_front(LotPortion { quantity: part.quantity - needed, ..part });
            part.quantity = needed;
        }
        Some(part)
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
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Moves the lots for a posting to a tracked balance.
    #[cold]
    pub(crate) fn move_lots(&mut self, balance: Slot, posting: &Posting) {
        let owner = self.books.accounts().find(posting.account).expect("a balance has an owner");
        let is_issuer = owner.issues_goods();
        match posting.amount {
            Amount(given) if given < 0 => self.debit_lots(balance, posting, given.unsigned_abs(), is_issuer),
            Amount(received) => self.receive_lots(balance, posting, received.unsigned_abs(), is_issuer),
        }
    }

    fn debit_lots(&mut self, balance: Slot, posting: &Posting, quantity: u64, is_issuer: bool) {
        let mut left = quantity;
        while let Some(part) = self.plants.transit.next_returned(posting, left) {
            if is_issuer {
                self.plants.send(posting, Some((part.number, part.since)), part.quantity, None);
            } else {
                let slot = self.plants.lots.find(balance, part.number).expect("the sender's lots were checked");
                let since = self.plants.transit.restores_ages.then_some(part.since);
                self.send_stored(balance, slot, posting, part.quantity, since);
            }
            left -= part.quantity;
        }
        let named = self.plants.transit.named(posting.asset);
        for slot in self.plants.lots.in_issue_order(balance, named, left).collect::<Vec<_>>() {
            let part = left.min(self.plants.lots.entries()[slot].quantity.0);
            self.send_stored(balance, slot, posting, part, None);
            left -= part;
        }
        if left > 0 {
            let is_bought =
                self.plants.transit.provenance == Provenance::Clean && self.is_supplier(posting.account, posting.asset);
            let cause = self.cause_for_new_lot(posting, is_issuer || is_bought, named.is_some());
            self.plants.send(posting, None, left, cause);
        }
    }

    fn send_stored(&mut self, balance: Slot, slot: Slot, posting: &Posting, quantity: u64, since: Option<Sequence>) {
        let lot = self.plants.lots.entries()[slot];
        let left = lot.quantity.0.checked_sub(quantity).expect("the lot has the units");
        self.touch(Table::Lot, slot);
        if left == 0 {
            self.plants.lots.remove(balance, slot);
            self.record_step(PlantsStep::LotRemoved { balance, slot, lot });
        } else if !injected_bugs::is_active(Bug::LotNotReduced) {
            self.set_lot_quantity(balance, slot, Quantity(left));
        }
        self.plants.send(posting, Some((lot.number, since.unwrap_or(lot.since))), quantity, None);
    }

    fn set_lot_quantity(&mut self, balance: Slot, slot: Slot, quantity: Quantity) {
        let before = self.plants.lots.set_quantity(balance, slot, quantity);
        self.record_step(PlantsStep::LotChanged { balance, slot, before });
    }

    fn receive_lots(&mut self, balance: Slot, posting: &Posting, quantity: u64, is_issuer: bool) {
        let since = self.next_sequence();
        let before = posting.posted.0 - posting.amount.0;
        let mut deficit = if before < 0 { before.unsigned_abs() } else { 0 };
        if (is_issuer || deficit > 0) && self.has(Rule::BlocksPropagate) && !self.plants.transit.is_clean_return {
            self.note_receiver(posting.account, posting.asset);
        }
        let mut left = quantity;
        while left > 0 {
            let lots = &mut self.plants.transit;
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
            if is_issuer && lots.is_clean_return {
                self.note_sent_back(SupplierLot { asset: posting.asset, number, account: posting.account });
            }
            let portion = LotPortion { number, since, quantity: kept };
            let counted_to = (kept > 0).then(|| self.keep_lot(balance, posting, portion, cause.is_some())).flatten();
            self.plants.transit.ages.push(since);
            self.plants.transit.moves.push(LotMove {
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
        let lots = &mut self.plants.lots;
        if let Some(slot) = lots.find(balance, number) {
            self.touch(Table::Lot, slot);
            let held = self.plants.lots.entries()[slot].quantity;
            self.set_lot_quantity(balance, slot, Quantity(held.0 + quantity));
        } else {
            let Posting { account, asset, .. } = *posting;
            let slot = lots.insert(balance, Lot { account, asset, number, since, quantity: Quantity(quantity) });
            self.touch_new(Table::Lot, slot);
            self.record_step(PlantsStep::LotAdded { balance, slot });
        }
        (number != own).then_some(number)
    }

    /// Returns the lot number under which a balance stores incoming units. This is their own number, unless, below
    /// feature level 4, the lot is new to a balance that already has [`LOTS_MAX`] lots. The first of these that is available then applies:
    ///
    /// 1. The newest compatible lot: for blocked units a blocked lot, and for other units an unblocked lot that expires
    ///    no later than they do. Below feature level 3, every lot is compatible.
    /// 2. Their own number, as one of the [`SPARE_LOTS`].
    /// 3. Any blocked lot.
    /// 4. A new, quarantined lot.
    ///
    /// A merge therefore never blocks stock that is already reserved.
    fn storage_number(&mut self, balance: Slot, asset: AssetId, number: Code, is_suspect: bool) -> Code {
        let lots = &self.plants.lots;
        if self.has(Rule::LotsNeverMerge) || lots.count(balance) < LOTS_MAX || lots.find(balance, number).is_some() {
            return number;
        }
        let own = lots.terms.of(asset, number);
        let is_blocked = is_suspect || own.is_blocked();
        let others = || lots.of_balance(balance).rev().map(|slot| lots.terms.of(asset, lots.entries()[slot].number));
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
        self.plants.transit.to_quarantine.push((asset, new, Cause::LotMerged));
        new
    }

    /// Emits the lot movements of the preceding event, and the quarantines that they cause.
    #[cold]
    fn emit_lot_moves(&mut self, cx: &mut Context<'_>) {
        let follows_stock_move = matches!(
            cx.effects.last_record().and_then(|record| record.bodies().next_back()),
            Some(EventBody::StockMoved(_))
        );
        let has_ages = follows_stock_move && self.has(Rule::DocumentsRecorded);
        let lots = &mut self.plants.transit;
        let ages = if has_ages { lots.ages.clone() } else { Vec::new() };
        assert!(lots.in_transit.is_empty(), "every debited lot is credited in the same event");
        lots.named.clear();
        lots.returned_lots.clear();
        lots.ages.clear();
        let moves = std::mem::take(&mut lots.moves);
        let mut to_quarantine = std::mem::take(&mut lots.to_quarantine);
        let is_transfer = || {
            let event = cx.effects.last_record().and_then(|record| record.bodies().next_back());
            event.is_some_and(|it| it.settled_transfer().or(it.transaction()).is_some())
        };
        to_quarantine.retain(|(.., cause)| *cause != Cause::FromCustomer || is_transfer());
        self.emit(EventBody::LotsMoved(LotsMoved { moves, ages }), cx);
        for (asset, number, cause) in to_quarantine {
            self.quarantine(asset, number, cause, cx);
        }
    }

    /// Rejects taking more of a specified lot than the account has, or specifying a lot for an untracked asset.
    pub(super) fn check_lot(
        &self,
        account: AccountId,
        asset: AssetId,
        number: Option<Code>,
        quantity: u64,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let Some(number) = number else {
            return Ok(());
        };
        self.plants.check_tracked(asset, Some(number))?;
        let balance = self.books.balances().entries.slot((account, asset));
        let lot = balance.and_then(|balance| self.plants.lots.find(balance, number));
        let in_stock = lot.map_or(0, |slot| self.plants.lots.entries()[slot].quantity.0);
        if in_stock < quantity {
            let figures = [Figure::Lot(number), Figure::Required(quantity.into()), Figure::Available(in_stock.into())];
            return Err(self.explain_for(Rejection::LotTooSmall, account, asset, figures, cx));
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
        let balances =
            taken.filter_map(|(account, asset, it)| Some((self.books.balances().entries.slot((account, asset))?, it)));
        let mut lots = balances.flat_map(|(balance, it)| self.plants.lots.in_issue_order(balance, None, it.0));
        if lots.nth(LOTS_TAKEN_MAX).is_some() { Err(Rejection::LotsAboveMax) } else { Ok(()) }
    }

    /// Rejects spending or reserving an amount that spans more lots than one movement may take.
    pub(crate) fn check_lot_span(&self, balance: Slot, amount: i64) -> Result<(), Rejection> {
        if amount <= LOTS_TAKEN_MAX as i64 || self.plants.lots.count(balance) <= LOTS_TAKEN_MAX as u32 {
            return Ok(());
        }
        let balance = &self.books.balances().entries[balance].balance;
        self.check_lots_taken(std::iter::once((balance.account, balance.asset, Quantity(amount.unsigned_abs()))))
    }

    /// Emits the lot movements of the preceding event, if it has any.
    #[inline]
    pub(crate) fn follow_event(&mut self, cx: &mut Context<'_>) {
        if self.plants.transit.have_moved() {
            self.emit_lot_moves(cx);
        }
    }
}

impl Plants {
    /// Returns the number of lots in a balance.
    pub(crate) fn lot_count(&self, balance: Slot) -> u32 {
        self.lots.count(balance)
    }

    /// Returns the number of lots that the postings since the last event have moved.
    #[inline]
    pub(crate) fn moved_lot_count(&self) -> u32 {
        self.transit.moved_count()
    }

    fn send(&mut self, posting: &Posting, lot: Option<(Code, Sequence)>, quantity: u64, cause: Option<Cause>) {
        let piece = TransitLot { asset: posting.asset, from: posting.account, lot, quantity, cause };
        self.transit.in_transit.push_back(piece);
    }

    /// Rejects a lot number for an asset that is not lot-tracked.
    pub(super) fn check_tracked(&self, asset: AssetId, number: Option<Code>) -> Result<(), Rejection> {
        if number.is_none() || self.is_tracked(asset) { Ok(()) } else { Err(Rejection::NotLotTracked) }
    }

    pub(crate) fn is_tracked(&self, asset: AssetId) -> bool {
        self.items.find(asset).is_some_and(|entry| entry.item.lot_tracked)
    }
}
