//! Models write-offs of reserved stock.

use std::cmp::Reverse;

use counterfoil_core::Rejection;
use counterfoil_core::command::Body;
use counterfoil_core::event::{EventBody, LegChange, ReportState, ReservationLost, StockMoved};
use counterfoil_core::production::records::Requirement;
use counterfoil_core::types::{
    AccountId, AssetId, CancelReason, CommandId, OrderId, Quantity, StockMoveKind, WorkOrderId,
};

use super::Model;
use super::work_orders::OpenOrder;

impl Model {
    /// Returns whether a movement is a write-off from a non-issuer account.
    pub(super) fn is_write_off(&self, moved: &StockMoved) -> bool {
        let is_loss = [StockMoveKind::Adjustment, StockMoveKind::Count, StockMoveKind::Scrap].contains(&moved.kind);
        self.level >= 2 && is_loss && !self.accounts.get(&moved.from).is_some_and(|account| account.keeps_no_lots)
    }

    fn write_off_credit(&self, location: AccountId, asset: AssetId) -> i128 {
        if self.has_blocked_lots(asset) { 0 } else { self.balance(location, asset).credit }
    }

    /// Rejects a write-off of more than the account has.
    pub(super) fn check_on_hand(&self, moved: &StockMoved, rejections: &mut Vec<Rejection>) {
        let balance = self.balance(moved.from, moved.asset);
        let gone = balance.posted + self.write_off_credit(moved.from, moved.asset) >= moved.quantity.0.into();
        rejections.extend((!gone).then_some(Rejection::InsufficientAvailable));
    }

    /// Takes the written-off quantity from reservations: first work orders, latest start first; then orders, then
    /// pending transfers and transactions, and then trade reports, each newest first.
    pub(super) fn release_for_write_off(&mut self, body: &Body, events: &mut Vec<EventBody>) {
        let moved = self.stock_move(body);
        if moved.quantity.0 == 0 || !self.is_write_off(&moved) {
            return;
        }
        let StockMoved { from, asset, quantity, lot, .. } = moved;
        let balance = self.balance(from, asset);
        // Blocked stock is written off last and is never reserved.
        let is_blocked_lot =
            lot.is_some_and(|number| self.is_blocked_lot(asset, number)) && self.plant_of(from).is_some();
        let usable = balance.posted + self.write_off_credit(from, asset)
            - if is_blocked_lot { 0 } else { self.blocked(from, asset) };
        let gone = i128::from(quantity.0).min(usable);
        self.lose_holds(from, asset, gone - (usable - balance.reserved).max(0), events);
    }

    /// Reduces the reservations of an asset in an account by `missing`.
    pub(super) fn lose_holds(&mut self, from: AccountId, asset: AssetId, missing: i128, events: &mut Vec<EventBody>) {
        let mut missing = missing;
        let holds = |open: &&OpenOrder| {
            let of_asset = |line: &Requirement| line.component == asset && line.reserved.0 > 0;
            open.order.location == from && open.lines.iter().any(of_asset)
        };
        let holding = self.work_orders.iter().filter(holds).map(|open| Reverse((open.order.start, open.order.id)));
        let mut holding: Vec<_> = holding.collect();
        holding.sort_unstable();
        for Reverse((_, id)) in holding {
            if missing > 0 {
                missing -= self.lose(id, asset, missing, events);
            }
        }
        let sells = self.orders.iter().filter(|order| order.new.account == from && self.asset_held(order) == asset);
        let mut orders: Vec<(OrderId, i128)> = sells.map(|order| (order.id, order.held)).collect();
        orders.sort_unstable();
        while let Some((id, held)) = orders.pop().filter(|_| missing > 0) {
            if held > 0 {
                missing -= held;
                self.cancel(id, CancelReason::GoodsGone, events);
            }
        }
        let own = self.pending.iter().filter(|it| (it.transfer.debit, it.transfer.asset) == (from, asset));
        let mut pending: Vec<(u64, CommandId, i64)> = own.map(|it| (it.since, it.id, it.transfer.amount.0)).collect();
        for (id, hold) in self.holds() {
            let held: i64 =
                hold.legs.iter().filter(|leg| (leg.debit, leg.asset) == (from, asset)).map(|leg| leg.reserved()).sum();
            pending.extend((held > 0).then_some((hold.since, id, held)));
        }
        pending.sort_unstable();
        while let Some((_, id, amount)) = pending.pop().filter(|_| missing > 0) {
            missing -= i128::from(amount);
            if self.held_legs(id).is_ok() {
                events.extend(self.end_hold(id, LegChange::Voided));
            } else {
                events.push(EventBody::PendingVoided(self.end_pending(id)));
            }
        }
        for report in self.reports.clone().values().rev() {
            let [held, _] = self.committed(report, from, asset);
            if missing > 0 && held > 0 {
                missing -= held;
                events.push(self.end_report(report.id, ReportState::Failed));
            }
        }
    }

    fn lose(&mut self, id: WorkOrderId, asset: AssetId, missing: i128, events: &mut Vec<EventBody>) -> i128 {
        let open = self.open_mut(id);
        let line =
            open.lines.iter_mut().find(|line| line.component == asset).expect("the order has reserved the asset");
        let lost = i128::from(line.reserved.0).min(missing);
        line.reserved.0 -= lost as u64;
        let (line, order) = (*line, open.order);
        self.change(order.location, asset, 0, -lost);
        let lost_event = ReservationLost { order, line, lost: Quantity(lost as u64) };
        events.push(EventBody::ReservationLost(Box::new(lost_event)));
        lost
    }
}
