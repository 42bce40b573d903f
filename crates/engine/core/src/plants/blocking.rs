//! Propagation of blocks: nothing that is, contains or came from a [blocked](super::lot_terms) lot becomes available
//! without an explicit release.
//!
//! Units keep their lot number, and therefore its block, for as long as they move between balances. Units could lose
//! their block only when they get a new lot number. [Lot tracking](super::lots) assigns all numbers, and asks this
//! module whether the units must be quarantined:
//!
//! | Units | Reason code |
//! | --- | --- |
//! | Made by a work order that holds a blocked lot, or recovered from a blocked lot | `SOURCE-BLOCKED` |
//! | Without a number, from an account that may have received a blocked lot, or from a customer that may have a dated one | `LOT-UNKNOWN` |
//! | Merged into a new lot because the balance has too many, at feature level 3 | `LOT-MERGED` |
//! | In an expired lot whose date changes | `EXPIRY-CHANGED` |
//!
//! A lot number that a command specifies for incoming goods is trusted. Goods that were made before their material was
//! blocked stay available; a recall must trace them through the journal.

use std::collections::BTreeSet;

use super::Plants;
use super::hooks::PlantsHooks;
use super::origins::OriginChange;
use super::records::{LotTerms, Requirement, WorkOrder};
use super::undo::PlantsStep;
use crate::base::{Context, LedgerOf, OrderLot, OriginKey};
use crate::command::{LotChange, ReleaseIssuedLot};
use crate::event::{BlockedBalance, BlockedStock, EventBody, LotSet, Posting};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Code, Quantity};

/// What a command knows about the units that an issuer supplies to it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Provenance {
    /// The units may be any that the issuer has received.
    #[default]
    Unknown,
    /// The units are new, or explicitly released.
    Clean,
    /// The units are a surplus from a count or an adjustment, in a location that has blocked stock of the item.
    Suspect,
    /// The units may come back from a customer, so they would lose their lot's expiry date under a new number.
    Returned,
    /// The units contain or came from a blocked lot.
    Blocked,
}

/// The cause of an automatic quarantine.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cause {
    SourceBlocked,
    LotUnknown,
    /// Like `LotUnknown`, but only if a transfer or a transaction moves the units. A trade is a purchase.
    FromCustomer,
    LotMerged,
    ExpiryChanged,
}

impl Cause {
    pub fn change(self) -> LotChange {
        let reason = match self {
            Self::SourceBlocked => "SOURCE-BLOCKED",
            Self::LotUnknown | Self::FromCustomer => "LOT-UNKNOWN",
            Self::LotMerged => "LOT-MERGED",
            Self::ExpiryChanged => "EXPIRY-CHANGED",
        };
        LotChange::Quarantine(Code::new(reason).expect("the reasons are valid codes"))
    }
}

/// Returns the share of a `total` material quantity that corresponds to the order's finished units. The share is
/// rounded up if the order backflushes, and down otherwise.
pub(super) fn finished_share(order: &WorkOrder, total: Quantity) -> u128 {
    let (share, quantity) = (u128::from(total.0) * u128::from(order.done()), u128::from(order.quantity.0));
    if order.backflush { share.div_ceil(quantity) } else { share / quantity }
}

fn has_unconsumed(order: &WorkOrder, line: &Requirement) -> bool {
    u128::from(line.issued.0) > finished_share(order, line.required)
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Runs `apply`. All units that issuers supply during the call get this provenance.
    pub(super) fn with_provenance<T>(&mut self, provenance: Provenance, apply: impl FnOnce(&mut Self) -> T) -> T {
        self.plants.transit.provenance = provenance;
        let result = apply(self);
        self.plants.transit.provenance = Provenance::Unknown;
        result
    }

    /// Returns whether [`Rule::BlocksPropagate`] is in force and the asset has a blocked lot, whether or not that lot
    /// is in stock.
    pub(super) fn has_blocked_lots(&self, asset: AssetId) -> bool {
        self.has(Rule::BlocksPropagate) && self.plants.lots.terms.has_blocked(asset)
    }

    /// Returns whether a command may move an asset's units without knowing their lot, because no lot has an expiry date
    /// or a block that they could lose. Accounts outside plants pass lots on unseen, so every lot of the asset counts.
    #[must_use]
    pub fn has_interchangeable_lots(&self, asset: AssetId) -> bool {
        self.has(Rule::NarrowGuards) && !self.plants.lots.terms.has_terms_for(asset)
    }

    /// Returns the reason to quarantine debited units that come from no stored lot, because the sender is an issuer or
    /// is overdrawn. Returns `None` if they are usable. `is_named` is whether the command specifies a lot number.
    pub(super) fn cause_for_new_lot(&self, debit: &Posting, is_issuer: bool, is_named: bool) -> Option<Cause> {
        match if is_issuer { self.plants.transit.provenance } else { Provenance::Unknown } {
            Provenance::Blocked => Some(Cause::SourceBlocked),
            Provenance::Clean => None,
            _ if is_named || self.has_interchangeable_lots(debit.asset) => None,
            Provenance::Returned => Some(Cause::LotUnknown),
            Provenance::Suspect => self.has_blocked_lots(debit.asset).then_some(Cause::LotUnknown),
            Provenance::Unknown => {
                // Receipts below feature level 3 are not in `origins`. However, an issuer whose balance was positive
                // before this debit must have received the asset.
                let was_positive = is_issuer && debit.posted.0 > debit.amount.0;
                let has_received = was_positive || self.plants.origins.has_received(debit.account, debit.asset);
                if has_received && self.has_blocked_lots(debit.asset) {
                    return Some(Cause::LotUnknown);
                }
                let is_customer =
                    was_positive || is_issuer && self.plants.has_unreturned_goods(debit.account, debit.asset);
                (is_customer && self.has(Rule::UndoReplaysRecord)).then_some(Cause::FromCustomer)
            }
        }
    }

    /// Quarantines a lot that the preceding event added units to.
    pub(super) fn quarantine(&mut self, asset: AssetId, number: Code, cause: Cause, cx: &mut Context<'_>) {
        let before = self.plants.lots.terms.of(asset, number);
        if before.quarantined {
            return;
        }
        let terms = LotTerms { quarantined: true, ..before };
        // An asset's first blocked lot suspends the credit of all locations. `LotMerged` keeps its released behaviour.
        let suspends_credit = !self.has_blocked_lots(asset) && cause != Cause::LotMerged;
        if cause == Cause::SourceBlocked || suspends_credit && !self.undo.is_active() {
            self.put_terms(terms, cx);
        } else {
            // Unlike `put_terms`, `store_terms` releases no reservations. Reservations cannot be released during
            // matching or in a transfer. None depends on a new lot, unless it was made on credit.
            self.store_terms(terms);
            self.record_step(PlantsStep::Origin(OriginChange::Quarantined(before)));
            if suspends_credit && let Err(reason) = self.check_no_credit_reserved(asset, cx) {
                self.undo.reject(reason);
            }
        }
        self.emit(EventBody::LotSet(Box::new(LotSet { terms, change: cause.change() })), cx);
    }

    /// Rejects blocking a lot while a location's reservations exceed its usable stock, because the lot could settle them.
    fn check_no_credit_reserved(&self, asset: AssetId, cx: &Context<'_>) -> Result<(), Rejection> {
        self.locations_holding(asset).try_for_each(|location| {
            let reserved = self.balance(location, asset).map_or(0, |balance| balance.reserved.0);
            let available = self.unreserved(location, asset);
            if reserved == 0 || available >= 0 {
                return Ok(());
            }
            let figures = [Figure::Available(available), Figure::Reserved(reserved.into()), Figure::Quarantined(true)];
            Err(self.explain_for(Rejection::LotBlocked, location, asset, figures, cx))
        })
    }

    /// Returns the provenance of the goods that an order makes next.
    ///
    /// # Errors
    /// Returns [`Rejection::SourceBlocked`] if the goods are blocked and one of `outputs` is not lot-tracked.
    pub(super) fn provenance_of_output(
        &self,
        slot: Slot,
        mut outputs: impl Iterator<Item = AssetId>,
    ) -> Result<Provenance, Rejection> {
        if !self.has(Rule::BlocksPropagate)
            || !self.plants.holds_blocked_lot(slot, !self.has(Rule::ExpiryCheckedAtIssue))
        {
            return Ok(Provenance::Clean);
        }
        if outputs.all(|asset| self.plants.is_tracked(asset)) {
            Ok(Provenance::Blocked)
        } else {
            Err(Rejection::SourceBlocked)
        }
    }

    /// Below feature level 5, marks the lots that the next event issues manually (not by backflush) as unconsumed. They keep that mark at
    /// least until the next completion, even if earlier units were completed before their material was issued.
    pub(super) fn remember_unconsumed_lots(&mut self, order: &WorkOrder) {
        if self.has(Rule::BlocksPropagate) && !self.has(Rule::ExpiryCheckedAtIssue) {
            for (asset, number) in self.plants.transit.sent_by(order.location).collect::<Vec<_>>() {
                self.put_origin_flag(OriginKey::Unconsumed(OrderLot { work_order: order.id, asset, number }), true);
            }
        }
    }

    /// After a completion, forgets the lots of the components that are used up. A lot that has already expired stays
    /// marked as unconsumed, so that it keeps blocking the order's products whatever later changes are made to the
    /// order.
    pub(super) fn forget_consumed_lots(&mut self, order: &WorkOrder, lines: &[Requirement]) {
        let used_up: BTreeSet<_> =
            lines.iter().filter(|it| !has_unconsumed(order, it)).map(|it| it.component).collect();
        let is_consumed =
            |lot: &OrderLot| used_up.contains(&lot.asset) && !self.lot_terms(lot.asset, lot.number).expired;
        for lot in self.plants.origins.unconsumed_lots(order.id).filter(is_consumed).collect::<Vec<_>>() {
            self.put_origin_flag(OriginKey::Unconsumed(lot), false);
        }
    }

    /// Records the lots that the next event moves from an order's output back into production. The order makes the
    /// same units again, so a block on one of these lots applies to its products.
    pub(super) fn remember_undone_lots(&mut self, order: &WorkOrder) {
        if !self.has(Rule::BlocksPropagate) {
            return;
        }
        for (asset, number) in self.plants.transit.sent_by(order.output).collect::<Vec<_>>() {
            let lot = OrderLot { work_order: order.id, asset, number };
            self.put_origin_flag(OriginKey::Undone(lot), true);
            self.put_origin_flag(OriginKey::Released(lot), false);
        }
    }

    pub(crate) fn release_issued_lot(
        &mut self,
        release: &ReleaseIssuedLot,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let ReleaseIssuedLot { work_order, asset, lot: number, .. } = *release;
        let slot = self.find_work_order(work_order)?;
        let lot = OrderLot { work_order, asset, number };
        if !self.plants.lots_in_order(slot).any(|held| held == lot) {
            return Err(Rejection::LotNotIssued);
        }
        self.put_origin_flag(OriginKey::Released(lot), true);
        self.emit(EventBody::IssuedLotReleased(Box::new(*release)), cx);
        Ok(())
    }

    /// Reports the blocked stock in the balances that the current record changed. Each location has its own
    /// event, so that access control can show it to that location's readers alone.
    #[inline]
    pub(crate) fn emit_blocked_stock(&mut self, cx: &mut Context<'_>) {
        if self.plants.lots.terms.has_any_blocked() && self.has(Rule::BlocksPropagate) {
            self.report_blocked_stock(cx);
        }
    }

    #[cold]
    fn report_blocked_stock(&mut self, cx: &mut Context<'_>) {
        let Some(record) = cx.effects.last_record() else { return };
        let changed = record.postings().iter().map(|posting| (posting.account, posting.asset));
        let terms = &self.plants.lots.terms;
        let changed: BTreeSet<(AccountId, AssetId)> =
            changed.filter(|(account, asset)| terms.has_blocked(*asset) && self.plants.is_location(*account)).collect();
        let blocked = |(account, asset)| {
            let quantity = Quantity(self.blocked_stock(account, asset));
            (quantity > Quantity(0)).then_some(BlockedBalance { account, asset, quantity })
        };
        let balances: Vec<BlockedBalance> = changed.into_iter().filter_map(blocked).collect();
        for balances in balances.chunk_by(|one, next| one.account == next.account) {
            self.emit(EventBody::BlockedStock(BlockedStock { balances: balances.to_vec() }), cx);
        }
    }
}

impl Plants {
    /// Returns whether a lot blocks an order's products. A quarantine also applies to consumed material, because the ledger
    /// cannot tell which units contain it. An expiry applies only to products that are made again and, if `unused_expires`,
    /// to material that has not been consumed.
    fn holds_blocked_lot(&self, slot: Slot, unused_expires: bool) -> bool {
        let (orders, origins) = (&self.work_orders, &self.origins);
        let (entry, terms) = (&orders.entries[slot], &self.lots.terms);
        let work_order = entry.order.id;
        let blocks = |lot: OrderLot, is_unconsumed: bool| {
            let terms = terms.of(lot.asset, lot.number);
            (terms.quarantined || terms.expired && is_unconsumed) && !origins.is_released(lot)
        };
        let mut lines = entry.lines.iter().map(|&part| orders.line(part)).filter(|it| terms.has_blocked(it.component));
        let is_material_blocked = lines.any(|line| {
            let is_unconsumed = unused_expires && has_unconsumed(&entry.order, line);
            let mut lots = entry.lots.range(super::issued::all_of(line.component));
            lots.any(|(&(asset, number), _)| blocks(OrderLot { work_order, asset, number }, is_unconsumed))
        });
        let mut unused =
            origins.unconsumed_lots(work_order).filter(|_| unused_expires).chain(origins.undone_lots(work_order));
        is_material_blocked || unused.any(|lot| blocks(lot, true))
    }
}
