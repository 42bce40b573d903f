//! Models how a lot's block (expiry or quarantine) passes to goods that come from the lot and get a new lot number.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, LotChange, ReleaseIssuedLot, Substitute};
use counterfoil_core::event::{EventBody, LotMove, LotSet};
use counterfoil_core::production::records::{LotTerms, WorkOrder};
use counterfoil_core::types::{AccountId, AssetId, Code, WorkOrderId};

use super::Model;
use super::lots::Movement;
use super::undo::NARROW_UNDO_RULES;
use super::work_orders::OpenOrder;

/// The first feature level at which blocks propagate and disassembly is bounded.
pub const LOT_RULES: u32 = 3;

pub const SOURCE_BLOCKED: &str = "SOURCE-BLOCKED";
const LOT_UNKNOWN: &str = "LOT-UNKNOWN";

/// What is known about goods whose lots are no longer in stock.
#[derive(Debug, Clone, Default)]
pub struct Origins {
    /// What is known about the units that issuers supply in the next event.
    pub next: Option<Provenance>,
    /// The issuers and overdrawn accounts that have received each asset.
    pub receivers: BTreeSet<(AccountId, AssetId)>,
    pub undone: BTreeSet<(WorkOrderId, AssetId, Code)>,
    /// The manually issued lots that each order has not used up.
    pub unconsumed: BTreeSet<(WorkOrderId, AssetId, Code)>,
    /// The units that a started order still had to make when its requirement for a component last rose.
    pub additions: BTreeMap<(WorkOrderId, AssetId), u64>,
    /// Whether the next event returns unblocked goods to their supplier.
    pub is_clean_return: bool,
    /// The unblocked lots that went back to each supplier.
    pub sent_back: BTreeSet<(AssetId, Code, AccountId)>,
    /// Whether the next event has no price, and so may be a return.
    pub may_be_return: bool,
    /// Whether a transfer or a leg has created an asset's first blocked lot while a location has reserved on credit.
    pub is_credit_conflict: bool,
    pub released: BTreeSet<(WorkOrderId, AssetId, Code)>,
    /// The material that ended orders consumed beyond their BOM, as (product, component, quantity, units of the order).
    pub contents: Vec<(AssetId, AssetId, u64, u64)>,
    /// The last substitution of each item by each substitute.
    pub substitutes: BTreeMap<(AssetId, AssetId), Substitute>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Provenance {
    Clean,
    NextToBlocked,
    Returned,
    Blocked,
}

/// Returns the part of a material quantity that an order's finished units account for.
pub fn finished_share(order: &WorkOrder, total: u64) -> u64 {
    let (share, quantity) = (u128::from(total) * u128::from(order.done()), u128::from(order.quantity.0));
    (if order.backflush { share.div_ceil(quantity) } else { share / quantity }) as u64
}

pub fn quarantined(terms: LotTerms, reason: &str) -> EventBody {
    EventBody::LotSet(Box::new(LotSet { terms, change: LotChange::Quarantine(Code::new(reason).expect("a code")) }))
}

impl Model {
    pub(super) fn has_blocked_lots(&self, asset: AssetId) -> bool {
        self.level >= LOT_RULES && self.lot_terms.keys().any(|lot| lot.0 == asset && self.is_blocked_lot(asset, lot.1))
    }

    /// Returns whether returned goods require a lot: always at feature level 4, and later only if they may have a date or a
    /// block.
    pub(super) fn does_lot_matter(&self, asset: AssetId) -> bool {
        let mut lots = self.lot_terms.values().filter(|it| it.asset == asset);
        self.level < NARROW_UNDO_RULES || lots.any(|it| it.expires.is_some() || it.quarantined)
    }

    /// Returns whether blocked lots prevent an account from using its credit limit.
    pub(super) fn is_credit_suspended(&self, account: AccountId, asset: AssetId) -> bool {
        self.blocked(account, asset) > 0 || self.plant_of(account).is_some() && self.has_blocked_lots(asset)
    }

    /// Returns the reason, if any, to quarantine the new lot that is created when a debit exceeds the account's lots.
    pub(super) fn reason_for_new_lot(&self, debit: &Movement, is_named: bool) -> Option<&'static str> {
        let is_issuer = self.accounts[&debit.account].keeps_no_lots;
        let mut locations = self.plants.iter().flat_map(|plant| &plant.locations);
        let is_supplier = locations.any(|to| self.supplies([debit.account, *to], debit.asset));
        if is_supplier && matches!(self.origins.next, Some(Provenance::Clean)) {
            return None;
        }
        let is_suspect = match self.origins.next.filter(|_| is_issuer) {
            Some(Provenance::Blocked) => return Some(SOURCE_BLOCKED),
            Some(Provenance::Clean) => false,
            Some(Provenance::NextToBlocked) => true,
            None | Some(Provenance::Returned) => {
                self.origins.receivers.contains(&(debit.account, debit.asset)) || is_issuer && debit.before > 0
            }
        };
        let is_customer = is_issuer && (debit.before > 0 || self.has_unreturned_goods(debit.account, debit.asset));
        let is_return =
            self.origins.may_be_return && is_customer && self.level >= 4 && self.does_lot_matter(debit.asset);
        (is_suspect && !is_named && (is_return || self.has_blocked_lots(debit.asset))).then_some(LOT_UNKNOWN)
    }

    /// Returns the assets of which a location has reserved more than its usable stock.
    pub(super) fn reserved_on_credit(&self) -> impl Iterator<Item = AssetId> {
        let reserving = self.balances.iter().filter(|(key, it)| it.reserved > 0 && self.plant_of(key.0).is_some());
        reserving.filter(|(key, _)| self.unheld(key.0, key.1) < 0).map(|(key, _)| key.1)
    }

    pub(super) fn quarantine(
        &mut self,
        (asset, number): (AssetId, Code),
        reason: &str,
        is_transfer: bool,
        events: &mut Vec<EventBody>,
    ) {
        let before = self.terms(asset, number);
        if before.quarantined {
            return;
        }
        let terms = LotTerms { quarantined: true, ..before };
        let is_first = !self.has_blocked_lots(asset);
        if reason == SOURCE_BLOCKED || is_first && !is_transfer {
            events.extend(self.put_terms(terms));
        } else {
            self.lot_terms.insert((asset, number), terms);
            self.origins.is_credit_conflict |= is_first && self.reserved_on_credit().any(|it| it == asset);
        }
        events.push(quarantined(terms, reason));
    }

    /// Notes that the next event receives goods that were bought, unless they come from one of the plant's own issuers.
    pub(super) fn begin_purchase(&mut self, location: AccountId, from: AccountId) {
        let plant = self.plant_of(location).expect("checked");
        let is_own = [plant.production, plant.scrap, plant.adjustment].contains(&from);
        self.origins.next = (!is_own).then_some(Provenance::Clean);
    }

    /// Notes that the next event receives goods without a price, which a customer may be returning.
    pub(super) fn begin_possible_return(&mut self) {
        self.origins.next = Some(Provenance::Returned);
    }

    pub(super) fn receive_purchased(&mut self, body: &Body) -> EventBody {
        let moved = self.stock_move(body);
        self.begin_purchase(moved.location, moved.from);
        self.put_goods(moved)
    }

    /// Tracks which manually issued lots are unconsumed. A completion consumes a lot that has not expired, if the
    /// finished units account for all issued material of its component.
    pub(super) fn track_consumption(&mut self, body: &EventBody, moves: &[LotMove]) {
        match body {
            EventBody::MaterialsIssued(issued) if self.level >= LOT_RULES => {
                self.origins.unconsumed.extend(moves.iter().map(|lot| (issued.order.id, lot.asset, lot.lot)));
            }
            EventBody::WorkOrderCompleted(completed) => {
                let OpenOrder { order, lines, lots, .. } = self.open(completed.order.id).expect("checked").clone();
                for line in lines.iter().filter(|line| line.issued.0 <= finished_share(&order, line.required.0)) {
                    for lot in lots.iter().filter(|lot| lot.component == line.component) {
                        if !self.terms(lot.component, lot.number).expired {
                            self.origins.unconsumed.remove(&(order.id, lot.component, lot.number));
                        }
                    }
                }
            }
            _ => {}
        }
    }

    /// Returns whether an order holds a lot that blocks its products.
    fn is_blocked_order(&self, open: &OpenOrder) -> bool {
        let id = open.order.id;
        let issued = open.lots.iter().filter(|lot| {
            let line = open.lines.iter().find(|line| line.component == lot.component).expect("it was issued");
            let terms = self.terms(lot.component, lot.number);
            let is_unconsumed = line.issued.0 > finished_share(&open.order, line.required.0)
                || self.origins.unconsumed.contains(&(id, lot.component, lot.number));
            terms.quarantined || terms.expired && is_unconsumed && self.level < 5
        });
        let undone = self.origins.undone.iter().filter(|lot| lot.0 == id && self.is_blocked_lot(lot.1, lot.2));
        let mut blocked = issued.map(|lot| (id, lot.component, lot.number)).chain(undone.copied());
        self.level >= LOT_RULES && blocked.any(|lot| !self.origins.released.contains(&lot))
    }

    /// Rejects an output that is not lot-tracked if the order holds a blocked lot, because such an output cannot be
    /// quarantined.
    pub(super) fn check_output(&self, open: &OpenOrder, asset: AssetId, rejections: &mut Vec<Rejection>) {
        rejections.extend((!self.is_tracked(asset) && self.is_blocked_order(open)).then_some(Rejection::SourceBlocked));
    }

    /// Marks the work order's output in the next event as blocked if the order holds a blocking lot, or else as clean.
    pub(super) fn begin_output(&mut self, id: WorkOrderId) {
        let is_blocked = self.is_blocked_order(self.open(id).expect("checked"));
        self.origins.next = Some(if is_blocked { Provenance::Blocked } else { Provenance::Clean });
    }

    /// Records the lots that an undone completion took back into production.
    pub(super) fn remember_undone(&mut self, body: &EventBody, moves: &[LotMove]) {
        let EventBody::CompletionUndone(undone) = body else { return };
        for lot in moves.iter().filter(|lot| lot.from == undone.order.output && self.level >= LOT_RULES) {
            self.origins.undone.insert((undone.order.id, lot.asset, lot.lot));
            self.origins.released.remove(&(undone.order.id, lot.asset, lot.lot));
        }
    }

    /// Forgets what is known about the lots of an order that the next event returns completely.
    pub(super) fn forget_returned_lots(&mut self, id: WorkOrderId) {
        for (asset, number, ..) in self.coming_back.clone() {
            if self.open_mut(id).lots.iter().all(|lot| (lot.component, lot.number) != (asset, number)) {
                self.origins.released.remove(&(id, asset, number));
                self.origins.unconsumed.remove(&(id, asset, number));
            }
        }
    }

    pub(super) fn withdraw_releases(&mut self, asset: AssetId, number: Code) {
        self.origins.released.retain(|lot| (lot.1, lot.2) != (asset, number));
    }

    pub(super) fn check_release_issued_lot(&self, release: &ReleaseIssuedLot, rejections: &mut Vec<Rejection>) {
        let ReleaseIssuedLot { work_order, asset, lot, .. } = *release;
        let Some(open) = self.open(work_order) else {
            return rejections.extend([Rejection::UnknownWorkOrder, Rejection::WorkOrderNotOpen]);
        };
        let is_held = open.lots.iter().any(|issued| (issued.component, issued.number) == (asset, lot))
            || self.origins.undone.contains(&(work_order, asset, lot));
        rejections.extend((!is_held).then_some(Rejection::LotNotIssued));
    }

    pub(super) fn release_issued_lot(&mut self, release: &ReleaseIssuedLot) -> EventBody {
        self.origins.released.insert((release.work_order, release.asset, release.lot));
        EventBody::IssuedLotReleased(Box::new(*release))
    }
}
