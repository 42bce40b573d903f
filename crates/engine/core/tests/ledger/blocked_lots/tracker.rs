//! Follows each lot-tracked unit through a history, and decides from the commands alone which units are blocked.
//!
//! The tracker reads movements from the events, but ignores the quarantines that the ledger reports. Where the ledger
//! cannot know which units moved, the tracker assumes the worst: blocked units move first.

use std::collections::BTreeMap;

use counterfoil_core::Ledger;
use counterfoil_core::codec::Form as _;
use counterfoil_core::command::{Body, LotChange, ReceiveStock, ReleaseIssuedLot, SetLot};
use counterfoil_core::event::{EventBody, LotMove, Record, StockMoved};
use counterfoil_core::production::records::WorkOrder;
use counterfoil_core::types::{AccountId, AssetId, Code, Day, Sequence, StockMoveKind, Timestamp, WorkOrderId};
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::fold::Fold;

pub const RESERVED: &str = "reserved beyond the usable stock";
pub const UNTRACKED: &str = "built into goods without lots";

/// A violation of the invariant.
#[derive(Debug)]
pub struct Escape {
    /// How the units escaped.
    pub path: &'static str,
    #[expect(dead_code, reason = "it is printed")]
    detail: String,
}

fn escape<T>(path: &'static str, detail: impl std::fmt::Debug) -> Result<T, Escape> {
    Err(Escape { path, detail: format!("{detail:?}") })
}

#[derive(Debug, Clone, Copy)]
struct Unit {
    asset: AssetId,
    lot: Code,
    /// If the unit came from a blocked lot, a description of how. Cleared when the unit's own lot is released.
    taint: Option<&'static str>,
    /// Whether the unit's lot was released for the work order that holds the unit.
    is_accepted: bool,
    was_released: bool,
}

/// A lot's own expiry date and block, regardless of where its units came from.
#[derive(Debug, Clone, Copy, Default)]
struct Status {
    expires: Option<Day>,
    /// Why the lot is blocked, until it is released.
    block: Option<&'static str>,
}

/// The units in a work order.
#[derive(Debug, Default)]
struct Contents {
    unconsumed: Vec<Unit>,
    consumed: Vec<Unit>,
    /// Products whose completion was undone. The order makes them again.
    undone: Vec<Unit>,
}

/// The units of one asset that an account has.
#[derive(Debug, Default)]
struct Holding {
    balance: i64,
    in_stock: Vec<Unit>,
    /// The units that an issuer received, or that covered a negative balance. The ledger stores no lot for them, so
    /// they can come back without their lot number.
    absorbed: Vec<Unit>,
}

/// What is known about the units that get a new number in an event.
#[derive(Debug, Clone, Copy)]
enum Supply {
    /// The units are new, with this taint.
    New(Option<&'static str>),
    /// The units of a completion, with the taints of the product and of the by-products.
    Made(AssetId, Option<&'static str>, Option<&'static str>),
    /// The units may be any of the sender's `absorbed` units. The text describes how they came back.
    Unknown(&'static str),
    /// The command specified the number.
    Named,
}

#[derive(Debug, Default)]
pub struct Tracker {
    pub coverage: Coverage,
    now: Timestamp,
    lots: BTreeMap<(AssetId, Code), Status>,
    holdings: BTreeMap<(AccountId, AssetId), Holding>,
    orders: BTreeMap<WorkOrderId, Contents>,
    /// Whether the product of the current disassembly was blocked.
    is_product_blocked: bool,
}

/// Removes the last unit that matches.
fn take(units: &mut Vec<Unit>, matches: impl Fn(&Unit) -> bool) -> Option<Unit> {
    units.iter().rposition(matches).map(|index| units.remove(index))
}

fn is_undo(command: Option<&Body>) -> bool {
    matches!(command, Some(Body::ReverseTransfer(_) | Body::ReverseTransaction(_) | Body::CancelTrade(_)))
}

fn is_location(fold: &Fold, account: AccountId) -> bool {
    fold.production.plants.values().any(|plant| plant.locations.contains(&account))
}

/// Returns why a unit is blocked, if it is.
fn block_of(lots: &BTreeMap<(AssetId, Code), Status>, unit: &Unit) -> Option<&'static str> {
    unit.taint.or_else(|| lots.get(&(unit.asset, unit.lot))?.block)
}

impl Tracker {
    pub fn pass_time(&mut self, now: Timestamp) {
        self.now = now;
        for status in self.lots.values_mut().filter(|status| status.expires.is_some_and(|day| day.end() <= now)) {
            status.block.get_or_insert("expired");
        }
    }

    /// Checks that the ledger blocks every blocked unit, and that no location has reserved a blocked unit.
    pub fn check(&self, ledger: &Ledger) -> Result<(), Escape> {
        for (&(account, asset), holding) in &self.holdings {
            let blocked = holding.in_stock.iter().filter_map(|unit| Some((block_of(&self.lots, unit)?, unit)));
            if let Some((path, unit)) = blocked.clone().find(|(_, it)| !ledger.lot_terms(asset, it.lot).is_blocked()) {
                return escape(path, (account, unit));
            }
            if ledger.plants().any(|plant| plant.locations.contains(&account)) {
                assert!(ledger.blocked_stock(account, asset) >= blocked.count() as u64);
            }
        }
        // The ledger also blocks units that the tracker knows to be good. Blocked units can move to any other location.
        let locations = ledger.plants().flat_map(|plant| &plant.locations);
        let balances: Vec<_> = locations.flat_map(|location| ledger.balances(*location)).collect();
        for balance in balances.iter().filter(|it| it.reserved.0 > 0) {
            let blocked = |account| ledger.blocked_stock(account, balance.asset) as i64;
            if balance.available().0 < blocked(balance.account) && balances.iter().any(|it| blocked(it.account) > 0) {
                return escape(RESERVED, balance);
            }
        }
        Ok(())
    }

    /// Applies a record. `fold` must already include it.
    pub fn follow(&mut self, record: &Record, command: Option<&Body>, fold: &Fold) -> Result<(), Escape> {
        if matches!(record.events[0].body, EventBody::Rejected(_)) {
            return Ok(());
        }
        for (index, event) in record.events.iter().enumerate() {
            let moves = match record.events.get(index + 1).map(|next| &next.body) {
                Some(EventBody::LotsMoved(lots)) => &lots.moves[..],
                _ => &[],
            };
            self.event(&event.body, record.sequence.plus(index as u64), moves, command, fold)?;
        }
        match command {
            Some(Body::SetLot(set)) => self.set_lot(set.clone()),
            Some(Body::ReleaseIssuedLot(release)) => self.accept(release),
            Some(Body::ReceiveGoods(goods)) if goods.terms.expires.is_some() => {
                let mut moves = record.events.iter().filter_map(|event| match &event.body {
                    EventBody::StockMoved(moved) => Some((moved.asset, moved.lot?)),
                    _ => None,
                });
                let (asset, lot) = moves.next().expect("the generator dates only numbered lots");
                self.set_lot(SetLot { asset, lot, change: LotChange::Expires(goods.terms.expires) });
            }
            _ => {}
        }
        Ok(())
    }

    fn units_in_orders(&mut self) -> impl Iterator<Item = &mut Unit> {
        self.orders.values_mut().flat_map(|it| it.unconsumed.iter_mut().chain(&mut it.consumed).chain(&mut it.undone))
    }

    fn set_lot(&mut self, SetLot { asset, lot, change }: SetLot) {
        let is_of_lot = |unit: &&mut Unit| (unit.asset, unit.lot) == (asset, lot);
        let status = self.lots.entry((asset, lot)).or_default();
        match change {
            LotChange::Expires(day) => {
                if status.block == Some("expired") && day.is_none_or(|day| day.end() > self.now) {
                    status.block = Some("new date of an expired lot");
                    self.coverage.see("new date of an expired lot");
                }
                status.expires = day;
            }
            LotChange::Quarantine(_) => {
                status.block = Some("quarantined");
                self.units_in_orders().filter(is_of_lot).for_each(|unit| unit.is_accepted = false);
            }
            LotChange::Release(_) => {
                status.block = None;
                let release = |unit: &mut Unit| unit.was_released |= unit.taint.take().is_some();
                self.units_in_orders().filter(is_of_lot).for_each(release);
                let held = self.holdings.values_mut().flat_map(|it| it.in_stock.iter_mut().chain(&mut it.absorbed));
                held.filter(is_of_lot).for_each(release);
            }
        }
        self.pass_time(self.now);
    }

    fn accept(&mut self, release: &ReleaseIssuedLot) {
        let contents = self.orders.entry(release.work_order).or_default();
        for unit in contents.unconsumed.iter_mut().chain(&mut contents.undone) {
            unit.is_accepted |= (unit.asset, unit.lot) == (release.asset, release.lot);
        }
    }

    fn event(
        &mut self,
        body: &EventBody,
        sequence: Sequence,
        moves: &[LotMove],
        command: Option<&Body>,
        fold: &Fold,
    ) -> Result<(), Escape> {
        let (supply, may_be_blocked) = match body {
            EventBody::MaterialsIssued(it) => return self.issue(&it.order, moves, fold).map(drop),
            EventBody::OperationReported(it) => return self.make(&it.order, 0, moves, fold),
            EventBody::WorkOrderCompleted(it) => return self.make(&it.order, it.good.0, moves, fold),
            EventBody::MaterialsReturned(it) => return self.take_back(&it.order, moves, fold),
            EventBody::CompletionUndone(it) => return self.undo(&it.order, moves, fold),
            EventBody::StockMoved(moved) => (self.supply_of(moved, command, fold), moved.kind != StockMoveKind::Issue),
            EventBody::Trade(_) | EventBody::TradeSettled(_) | EventBody::TradeCancelled(_) => {
                (Supply::Unknown("traded without a number"), false)
            }
            _ => (Supply::Unknown("transferred without a number"), false),
        };
        for moved in moves {
            // An undo names the lots of its original, unless their units had no lot.
            let is_named = fold.level >= 4 && is_undo(command) && moved.lot.to_string() != format!("L{sequence}");
            for unit in self.send(moved, if is_named { Supply::Named } else { supply }, may_be_blocked, fold)? {
                self.coverage.see_if(unit.was_released && !may_be_blocked, "released and delivered");
                // Stop tracking unblocked units that are returned to a supplier: the supplier is trusted not to deliver
                // them again.
                if !matches!(command, Some(Body::ReturnPurchase(_))) || block_of(&self.lots, &unit).is_some() {
                    self.put(moved.to, unit, fold);
                }
            }
        }
        Ok(())
    }

    fn has_blocked(&self, account: AccountId, asset: AssetId, lot: Option<Code>) -> bool {
        let mut units = self.holdings.get(&(account, asset)).into_iter().flat_map(|holding| &holding.in_stock);
        units.any(|unit| lot.is_none_or(|lot| lot == unit.lot) && block_of(&self.lots, unit).is_some())
    }

    fn supply_of(&mut self, moved: &StockMoved, command: Option<&Body>, fold: &Fold) -> Supply {
        let StockMoved { kind, location, from, to, asset, lot, .. } = *moved;
        let is_part = kind == StockMoveKind::Disassembly && to == location;
        if kind == StockMoveKind::Disassembly && !is_part {
            self.is_product_blocked = lot.is_some() && self.has_blocked(from, asset, lot);
        }
        let is_from_scrap = fold.production.plants.values().any(|plant| plant.scrap == from);
        let is_difference = matches!(kind, StockMoveKind::Count | StockMoveKind::Adjustment);
        match command {
            Some(Body::Disassemble(it)) if it.release_reason.is_some() => {
                self.coverage.see_if(is_part && self.is_product_blocked, "salvaged");
                Supply::New(None)
            }
            _ if is_part && self.is_product_blocked => Supply::New(Some("recovered from a blocked lot")),
            _ if lot.is_some() => Supply::Named,
            _ if is_part => Supply::Unknown("recovered without a number"),
            // A `ReceiveGoods` without a lot number must have a price, so its goods are newly bought, like those of a
            // purchase.
            Some(Body::ReceiveGoods(it)) if ReceiveStock::of(it).is_none() && !is_from_scrap => Supply::New(None),
            _ if is_difference && self.has_blocked(to, asset, None) => Supply::New(Some("found next to blocked stock")),
            _ if is_difference => Supply::Unknown("found without a number"),
            _ => Supply::Unknown("received without a number"),
        }
    }

    /// Takes the units of a movement from its sender. A location may send blocked units only if `may_be_blocked`.
    fn send(
        &mut self,
        moved: &LotMove,
        supply: Supply,
        may_be_blocked: bool,
        fold: &Fold,
    ) -> Result<Vec<Unit>, Escape> {
        let LotMove { asset, lot, from, to, .. } = *moved;
        let deficit = -self.holdings.get(&(to, asset)).map_or(0, |holding| holding.balance);
        let lots = &self.lots;
        let holding = self.holdings.entry((from, asset)).or_default();
        let supply = if fold.accounts[&from].issuer { supply } else { Supply::Unknown("drawn on credit") };
        let new = |taint| Unit { asset, lot, taint, is_accepted: false, was_released: false };
        let mut units = Vec::new();
        for _ in 0..moved.quantity.0 {
            holding.balance -= 1;
            if let Some(unit) = take(&mut holding.in_stock, |unit| unit.lot == lot) {
                if let Some(path) = block_of(lots, &unit).filter(|_| !may_be_blocked && is_location(fold, from)) {
                    return escape(path, ("used or delivered", moved));
                }
                units.push(unit);
                continue;
            }
            let unit = match supply {
                Supply::New(taint) => new(taint),
                Supply::Made(product, own, other) => new(if asset == product { own } else { other }),
                Supply::Named => take(&mut holding.absorbed, |unit| unit.lot == lot).unwrap_or(new(None)),
                Supply::Unknown(path) => match take(&mut holding.absorbed, |unit| block_of(lots, unit).is_some()) {
                    // The unit keeps its identity until it is in stock again.
                    Some(unit) if fold.accounts[&to].issuer || (units.len() as i64) < deficit => unit,
                    Some(unit) => Unit { lot, taint: Some(path), ..unit },
                    None => new(None),
                },
            };
            unit.taint.filter(|_| unit.lot == lot).into_iter().for_each(|path| self.coverage.see(path));
            units.push(unit);
        }
        Ok(units)
    }

    fn put(&mut self, account: AccountId, unit: Unit, fold: &Fold) {
        let holding = self.holdings.entry((account, unit.asset)).or_default();
        holding.balance += 1;
        let is_kept = holding.balance > 0 && !fold.accounts[&account].issuer;
        if is_kept { &mut holding.in_stock } else { &mut holding.absorbed }.push(Unit { is_accepted: false, ..unit });
    }

    /// Moves materials into an order, and returns the other movements.
    fn issue(&mut self, order: &WorkOrder, moves: &[LotMove], fold: &Fold) -> Result<Vec<LotMove>, Escape> {
        let (materials, others): (Vec<LotMove>, _) = moves.iter().partition(|moved| moved.from == order.location);
        for moved in &materials {
            for unit in self.send(moved, Supply::Named, false, fold)? {
                self.put(moved.to, unit, fold);
                self.orders.entry(order.id).or_default().unconsumed.push(unit);
            }
        }
        Ok(others)
    }

    /// Consumes the materials of an order's finished units, and returns the blocked ones among them. Material that was
    /// issued late goes into the units that are finished next.
    fn consume(&mut self, order: &WorkOrder, fold: &Fold) -> Vec<Unit> {
        let (lots, contents) = (&self.lots, self.orders.entry(order.id).or_default());
        let mut blocked = Vec::new();
        for line in &fold.production.orders[&order.id].lines {
            let is_own = |unit: &Unit| unit.asset == line.component;
            let (total, quantity) = (line.required.0 * order.done(), order.quantity.0);
            let due = if order.backflush { total.div_ceil(quantity) } else { total / quantity };
            for _ in contents.consumed.iter().filter(|unit| is_own(unit)).count()..due as usize {
                // From feature level 5, a unit that was issued in time may be used after its lot has expired.
                let blocks = |block| fold.level < 5 || block != "expired";
                let worst =
                    take(&mut contents.unconsumed, |unit| is_own(unit) && block_of(lots, unit).is_some_and(blocks));
                blocked.extend(worst);
                contents.consumed.extend(worst.or_else(|| take(&mut contents.unconsumed, is_own)));
            }
        }
        blocked
    }

    fn make(&mut self, order: &WorkOrder, good: u64, moves: &[LotMove], fold: &Fold) -> Result<(), Escape> {
        let outputs = self.issue(order, moves, fold)?;
        let materials = self.consume(order, fold);
        let is_tainted = materials.iter().any(|unit| !unit.is_accepted);
        self.coverage.see_if(!materials.is_empty() && !is_tainted, "made from a lot that was released for the order");
        let undone = &mut self.orders.entry(order.id).or_default().undone;
        let is_again =
            |unit: &Unit| unit.asset == order.product && !unit.is_accepted && block_of(&self.lots, unit).is_some();
        let again = (good > 0).then(|| take(undone, is_again)).flatten();
        let is_expired = materials.iter().all(|unit| block_of(&self.lots, unit) == Some("expired"));
        let path = if is_expired { "made from an expired lot" } else { "made from a blocked lot" };
        let own = is_tainted.then_some(path).or(again.map(|_| "made again after an undone completion"));
        if is_tainted && good > 0 && !fold.production.items[&order.product].lot_tracked {
            return escape(UNTRACKED, order);
        }
        let supply = Supply::Made(order.product, own, is_tainted.then_some("by-product of a blocked lot"));
        for moved in &outputs {
            self.send(moved, supply, true, fold)?.into_iter().for_each(|unit| self.put(moved.to, unit, fold));
        }
        Ok(())
    }

    fn take_back(&mut self, order: &WorkOrder, moves: &[LotMove], fold: &Fold) -> Result<(), Escape> {
        for moved in moves {
            for _ in 0..moved.quantity.0 {
                let contents = self.orders.entry(order.id).or_default();
                let is_own = |unit: &Unit| (unit.asset, unit.lot) == (moved.asset, moved.lot);
                let unit = take(&mut contents.unconsumed, is_own).or_else(|| take(&mut contents.consumed, is_own));
                let Some(unit) = unit else { return escape("returned under another number", moved) };
                self.put(moved.to, unit, fold);
            }
        }
        Ok(())
    }

    fn undo(&mut self, order: &WorkOrder, moves: &[LotMove], fold: &Fold) -> Result<(), Escape> {
        for moved in moves.iter().filter(|moved| moved.from == order.output) {
            for unit in self.send(moved, Supply::Named, true, fold)? {
                self.put(moved.to, unit, fold);
                self.orders.entry(order.id).or_default().undone.push(unit);
            }
        }
        Ok(())
    }
}
