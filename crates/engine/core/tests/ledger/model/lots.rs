//! Models lot tracking.

use counterfoil_core::Rejection;
use counterfoil_core::event::{EventBody, LotMove, LotsMoved};
use counterfoil_core::types::{AccountId, AssetId, Code, Quantity, StockMoveKind};

use super::Model;
use super::origins::{LOT_RULES, SOURCE_BLOCKED};
use super::work_orders::OpenOrder;

/// One account's quantity of one lot.
#[derive(Debug, Clone)]
pub struct Lot {
    pub account: AccountId,
    pub asset: AssetId,
    pub number: Code,
    /// The event that created the lot.
    pub since: u64,
    pub quantity: i128,
}

/// A work order's quantity of one lot, with the event that created the lot and the last event that issued it.
#[derive(Debug, Clone, Copy)]
pub struct IssuedLot {
    pub component: AssetId,
    pub number: Code,
    pub since: u64,
    pub issued: u64,
    pub quantity: i128,
}

/// A balance change of an event that has not been emitted yet.
#[derive(Debug, Clone, Copy)]
pub struct Movement {
    pub account: AccountId,
    pub asset: AssetId,
    pub amount: i128,
    pub before: i128,
}

/// Units that have been debited from one account and not yet credited to another.
struct Piece {
    asset: AssetId,
    from: AccountId,
    lot: Option<(Code, u64)>,
    quantity: i128,
    /// The reason to quarantine a new lot.
    reason: Option<&'static str>,
}

impl OpenOrder {
    /// Rejects a return of more than was issued from a lot.
    pub(super) fn check_lot_back(
        &self,
        component: AssetId,
        number: Option<Code>,
        quantity: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        let Some(number) = number else { return };
        let own = self.lots.iter().find(|lot| (lot.component, lot.number) == (component, number));
        rejections.extend(match own {
            None => Some(Rejection::LotNotIssued),
            Some(lot) if quantity > lot.quantity => Some(Rejection::ReturnAboveIssued),
            Some(_) => None,
        });
    }

    /// Subtracts a return from the order's lots.
    pub(super) fn give_lots_back(
        &mut self,
        component: AssetId,
        number: Option<Code>,
        quantity: u64,
    ) -> Vec<(AssetId, Code, u64, i128)> {
        let back = self.lots_back(component, number, quantity);
        for (number, _, part) in &back {
            let mut lots = self.lots.iter_mut();
            let own = lots.find(|lot| (lot.component, lot.number) == (component, *number)).expect("checked");
            own.quantity -= part;
        }
        self.lots.retain(|lot| lot.quantity > 0);
        back.into_iter().map(|(number, since, part)| (component, number, since, part)).collect()
    }

    /// Returns the lots that a return draws from: the named lot, or else the most recently issued ones.
    fn lots_back(&self, component: AssetId, number: Option<Code>, quantity: u64) -> Vec<(Code, u64, i128)> {
        let mut own: Vec<&IssuedLot> = self.lots.iter().filter(|lot| lot.component == component).collect();
        own.retain(|lot| number.is_none_or(|number| number == lot.number));
        own.sort_by_key(|lot| (lot.issued, lot.since, lot.number));
        let (mut left, mut parts) = (i128::from(quantity), Vec::new());
        for lot in own.iter().rev().take_while(|_| quantity > 0) {
            let part = left.min(lot.quantity);
            left -= part;
            parts.extend((part > 0).then_some((lot.number, lot.since, part)));
        }
        parts
    }
}

impl Model {
    /// Records the lots that an event issued to production.
    pub(super) fn remember_issued(&mut self, body: &EventBody, sequence: u64, moves: &[(LotMove, u64)]) {
        let (order, materials) = match body {
            EventBody::MaterialsIssued(issued) => (issued.order, &issued.materials),
            EventBody::OperationReported(reported) => (reported.order, &reported.materials),
            EventBody::WorkOrderCompleted(completed) => (completed.order, &completed.materials),
            _ => return,
        };
        let works = self.works_of(order.plant);
        let lots = &mut self.open_mut(order.id).lots;
        let issued = moves.iter().filter(|(lot, _)| (lot.from, lot.to) == (order.location, works));
        for (LotMove { asset, lot: number, quantity, .. }, since) in issued {
            assert!(materials.iter().any(|moved| moved.component == *asset));
            let quantity = i128::from(quantity.0);
            match lots.iter_mut().find(|lot| (lot.component, lot.number) == (*asset, *number)) {
                Some(lot) => (lot.quantity, lot.issued) = (lot.quantity + quantity, sequence),
                None => {
                    let (component, number, since, issued) = (*asset, *number, *since, sequence);
                    lots.push(IssuedLot { component, number, since, issued, quantity });
                }
            }
        }
    }

    pub(super) fn is_tracked(&self, asset: AssetId) -> bool {
        self.item(asset).is_some_and(|item| item.lot_tracked)
    }

    pub(super) fn lot_quantity(&self, account: AccountId, asset: AssetId, number: Code) -> i128 {
        let own = self.lots.iter().filter(|lot| (lot.account, lot.asset, lot.number) == (account, asset, number));
        own.map(|lot| lot.quantity).sum()
    }

    /// Rejects a lot number for an asset that is not lot-tracked.
    pub(super) fn check_tracked(&self, asset: AssetId, number: Option<Code>, rejections: &mut Vec<Rejection>) {
        if number.is_some() && !self.is_tracked(asset) {
            rejections.push(Rejection::NotLotTracked);
        }
    }

    /// Rejects a debit of more than the account has of a named lot. An issuer may name new lots.
    pub(super) fn check_lot(
        &self,
        account: AccountId,
        asset: AssetId,
        number: Option<Code>,
        quantity: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        self.check_tracked(asset, number, rejections);
        let is_issuer = self.accounts.get(&account).is_some_and(|account| account.keeps_no_lots);
        if let Some(number) = number.filter(|_| !is_issuer) {
            rejections.extend((self.lot_quantity(account, asset, number) < quantity).then_some(Rejection::LotTooSmall));
        }
    }

    /// Names the lot of `asset` that the next event moves or creates.
    pub(super) fn name_lot(&mut self, asset: AssetId, number: Option<Code>) {
        self.named.extend(number.map(|number| (asset, number)));
    }

    /// Emits an event, followed by the lots that it moved and the quarantines that they cause.
    pub(super) fn emit(&mut self, events: &mut Vec<EventBody>, body: EventBody) {
        events.push(body);
        let sequence = self.sequence + events.len() as u64;
        let mut movements = std::mem::take(&mut self.movements);
        self.note_taken(events.last().expect("the event was just added"), sequence, &movements);
        self.values.movements.insert(sequence, movements.clone());
        movements.retain(|movement| self.is_tracked(movement.asset));
        self.origins.is_clean_return = match events.last() {
            Some(EventBody::StockMoved(moved)) if moved.kind == StockMoveKind::Return => {
                !moved.lot.is_some_and(|lot| self.is_blocked_lot(moved.asset, lot))
            }
            _ => false,
        };
        let is_transfer = events.last().is_some_and(|it| it.settled_transfer().or(it.transaction()).is_some());
        let is_receipt = self.origins.next == Some(super::origins::Provenance::Returned);
        self.origins.may_be_return = is_transfer || is_receipt;
        let mut on_the_way = Vec::new();
        for movement in movements.iter().filter(|movement| movement.amount < 0) {
            self.give(movement, &mut on_the_way);
        }
        let (mut moves, mut to_quarantine) = (Vec::new(), Vec::new());
        for movement in movements.iter().filter(|movement| movement.amount > 0) {
            to_quarantine.extend(self.receive(movement, sequence, &mut on_the_way, &mut moves));
        }
        self.named.clear();
        self.coming_back.clear();
        self.undo.next.clear();
        self.origins.next = None;
        let body = events.last().expect("the event was just added").clone();
        self.remember_issued(&body, sequence, &moves);
        let moves: Vec<LotMove> = moves.into_iter().map(|(lot, _)| lot).collect();
        if self.origins.is_clean_return && self.level >= 4 {
            let to_issuers = moves.iter().filter(|it| self.accounts[&it.to].keeps_no_lots);
            self.origins.sent_back.extend(to_issuers.map(|it| (it.asset, it.lot, it.to)));
        }
        self.remember_received(&body, sequence, &moves);
        self.remember_undone(&body, &moves);
        self.track_consumption(&body, &moves);
        if !moves.is_empty() {
            events.push(EventBody::LotsMoved(LotsMoved { moves, ages: Vec::new() }));
        }
        for (asset, number, reason) in to_quarantine {
            self.quarantine((asset, number), reason, is_transfer, events);
        }
    }

    /// Debits the lots of an undo or the named lot first, then the others in picking order. Any remainder becomes a new lot.
    fn give(&mut self, movement: &Movement, on_the_way: &mut Vec<Piece>) {
        let Movement { account, asset, amount, .. } = *movement;
        let named = self.named.iter().find(|(of, _)| *of == asset).map(|(_, number)| *number);
        let mut left = -amount;
        for (of, number, since, quantity) in self.coming_back.iter().filter(|_| self.accounts[&account].keeps_no_lots) {
            if *of == asset {
                left -= quantity;
                let lot = Some((*number, *since));
                on_the_way.push(Piece { asset, from: account, lot, quantity: *quantity, reason: None });
            }
        }
        for unit in self.undo.next.iter_mut().filter(|it| (it.account, it.asset) == (account, asset)) {
            let quantity = left.min(unit.quantity);
            if quantity > 0 {
                let is_own = |lot: &&mut Lot| (lot.account, lot.asset, lot.number) == (account, asset, unit.number);
                let since = self.lots.iter_mut().find(is_own).map_or(unit.event, |lot| {
                    lot.quantity -= quantity;
                    lot.since
                });
                (left, unit.quantity) = (left - quantity, unit.quantity - quantity);
                on_the_way.push(Piece {
                    asset,
                    from: account,
                    lot: Some((unit.number, since)),
                    quantity,
                    reason: None,
                });
            }
        }
        self.lots.retain(|lot| lot.quantity > 0);
        while left > 0 {
            let own = self.lots.iter().filter(|lot| (lot.account, lot.asset) == (account, asset));
            let next = own.min_by_key(|lot| (Some(lot.number) != named, self.turn(lot))).map(|lot| lot.number);
            let is_next = |lot: &&mut Lot| (lot.account, lot.asset, Some(lot.number)) == (account, asset, next);
            let (lot, quantity) = match self.lots.iter_mut().find(is_next) {
                None => (None, left),
                Some(lot) => {
                    let quantity = left.min(lot.quantity);
                    lot.quantity -= quantity;
                    (Some((lot.number, lot.since)), quantity)
                }
            };
            self.lots.retain(|lot| lot.quantity > 0);
            let reason = self.reason_for_new_lot(movement, named.is_some()).filter(|_| lot.is_none());
            on_the_way.push(Piece { asset, from: account, lot, quantity, reason });
            left -= quantity;
        }
    }

    /// Credits units in the order in which they were debited. Units that cover a negative balance are not stored as a
    /// lot, and an issuer stores no lots. Returns the lots to quarantine.
    fn receive(
        &mut self,
        movement: &Movement,
        sequence: u64,
        on_the_way: &mut Vec<Piece>,
        moves: &mut Vec<(LotMove, u64)>,
    ) -> Vec<(AssetId, Code, &'static str)> {
        let Movement { account, asset, amount, before } = *movement;
        let named = self.named.iter().find(|(of, _)| *of == asset).map(|(_, number)| *number);
        let new = named.unwrap_or_else(|| Code::new(&format!("L{sequence}")).expect("a code"));
        let is_issuer = self.accounts[&account].keeps_no_lots;
        let (mut deficit, mut left) = ((-before).max(0), amount);
        if self.level >= LOT_RULES && (is_issuer || deficit > 0) && !self.origins.is_clean_return {
            self.origins.receivers.insert((account, asset));
        }
        let mut to_quarantine = Vec::new();
        while left > 0 {
            let index = on_the_way.iter().position(|piece| piece.asset == asset).expect("every credit has a debit");
            let piece = &mut on_the_way[index];
            let quantity = left.min(piece.quantity);
            piece.quantity -= quantity;
            let (number, since) = piece.lot.unwrap_or((new, sequence));
            let (from, reason) = (piece.from, piece.reason);
            if piece.quantity == 0 {
                on_the_way.remove(index);
            }
            left -= quantity;
            let kept = (quantity - deficit).max(0);
            deficit -= quantity - kept;
            let reason = reason.filter(|reason| kept > 0 && !is_issuer || *reason == SOURCE_BLOCKED);
            to_quarantine.extend(reason.map(|reason| (asset, number, reason)));
            if kept > 0 && !is_issuer {
                let known = |lot: &&mut Lot| (lot.account, lot.asset, lot.number) == (account, asset, number);
                match self.lots.iter_mut().find(known) {
                    Some(lot) => lot.quantity += kept,
                    None => self.lots.push(Lot { account, asset, number, since, quantity: kept }),
                }
            }
            let quantity = Quantity(quantity as u64);
            moves.push((LotMove { asset, lot: number, from, to: account, quantity, counted_to: None }, since));
        }
        to_quarantine
    }
}
