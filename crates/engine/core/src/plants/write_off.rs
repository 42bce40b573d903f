//! Write-offs of goods that are reserved.
//!
//! A count, an adjustment or scrap records a physical fact, so it is posted regardless of reservations. Reservations
//! that exceed the remaining stock are then released, starting where that does the least harm. Work orders lose their
//! reservations first, and stay open with a shortage. Among them, the work order with the latest start loses its
//! reservation first, because it has the most time to replace the goods. Next, orders on markets are cancelled.
//! Finally, pending transfers and then trade reports, which could no longer settle, are ended. Orders on markets,
//! pending transfers and trade reports are each ended newest first.

use std::cmp::Reverse;

use super::Plants;
use super::hooks::PlantsHooks;
use crate::base::{Context, LedgerOf};
use crate::event::{EventBody, ReservationLost};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, AssetId, Quantity};

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the reserved quantity that must be released to write off `amount`. Blocked (expired or quarantined)
    /// stock is written off last, unless the command specifies a blocked lot, which `blocked` indicates. That lot's
    /// units are then written off directly, and no reservation is released because blocked units are never reserved.
    ///
    /// # Errors
    /// Returns a rejection if the account does not have `amount`.
    pub(super) fn reserved_to_write_off(
        &self,
        owner: Slot,
        asset: Slot,
        amount: i64,
        blocked: bool,
        cx: &Context<'_>,
    ) -> Result<i64, Rejection> {
        let account = &self.books.accounts()[owner].account;
        let is_issuer = self.books.accounts()[owner].issues_goods();
        let balance = self.balance(account.id, self.books.assets()[asset].id);
        let Some(balance) = balance.filter(|_| !is_issuer && self.has(Rule::WriteOffReserved)) else {
            let spent = if blocked {
                let slot = self.books.balances().entries.slot((account.id, self.books.assets()[asset].id));
                let checked = self.books.balances().check_spend(slot, asset, amount, is_issuer);
                checked.map_err(|reason| {
                    self.explain_spend(reason, account.id, self.books.assets()[asset].id, amount, true, cx)
                })
            } else {
                self.check_supply(owner, asset, amount, cx)
            };
            return spent.map(|()| 0);
        };
        let is_suspended = self.has_blocked_lots(balance.asset) && self.plants.is_location(account.id);
        let credit = if is_suspended { 0 } else { i128::from(balance.credit_limit.0) };
        if i128::from(amount) > i128::from(balance.posted.0) + credit {
            let figures = [Figure::Required(amount.into()), Figure::Available(balance.posted.0.into())];
            let figures = figures.into_iter().chain((credit > 0).then_some(Figure::CreditLimit(credit)));
            return Err(self.explain_for(Rejection::InsufficientAvailable, account.id, balance.asset, figures, cx));
        }
        let kept = if blocked { 0 } else { i128::from(self.blocked_stock(account.id, balance.asset)) };
        let usable = i128::from(balance.posted.0) + credit - kept;
        let free = (usable - i128::from(balance.reserved.0)).max(0);
        // Both values are at most `amount` and are not negative, so the casts are lossless.
        let written_off = usable.min(amount.into()).max(0) as i64;
        let spent = free.min(written_off.into()) as i64;
        let slot = self.books.balances().entries.slot((account.id, balance.asset));
        self.books.balances().check_spend(slot, asset, spent, false)?;
        Ok(written_off - spent)
    }

    /// Releases reservations of an asset in a location until `missing` units are freed.
    pub(super) fn release_reservations(
        &mut self,
        location: AccountId,
        asset: AssetId,
        missing: i64,
        cx: &mut Context<'_>,
    ) {
        let mut missing = missing.unsigned_abs();
        let balance = self.books.balances().entries.slot((location, asset)).expect("a reservation has a balance");
        for (order, part) in self.plants.holding_work_orders(location, asset) {
            if missing == 0 {
                return;
            }
            let line = self.plants.work_orders.line_mut(part);
            let lost = missing.min(line.reserved.0);
            line.reserved.0 -= lost;
            missing -= lost;
            let (line, order) = (*line, self.plants.work_orders.entries[order].order);
            self.touch(Table::WorkOrderPart, part);
            self.post(balance, 0, -(lost as i64), cx);
            let lost = ReservationLost { order, line, lost: Quantity(lost) };
            self.emit(EventBody::ReservationLost(Box::new(lost)), cx);
        }
        if missing == 0 {
            return;
        }
        let owner = self.books.accounts().slot(location).expect("a location is an account");
        let missing = P::cancel_newest_orders(self, owner, balance, missing, cx);
        if missing == 0 {
            return;
        }
        let reserved = |ledger: &Self| ledger.books.balances().entries[balance].balance.reserved.0;
        let before = reserved(self);
        self.void_newest(owner, self.books.balances().entries[balance].asset, missing, cx);
        let missing = missing.saturating_sub(before.abs_diff(reserved(self)));
        P::fail_newest_reports(self, location, asset, missing, cx);
    }
}

impl Plants {
    /// Returns the work orders that reserve an asset in a location, each with its line's slot, latest start first.
    fn holding_work_orders(&self, location: AccountId, asset: AssetId) -> Vec<(Slot, Slot)> {
        let orders = &self.work_orders;
        let lines = orders.by_component.get(&(location, asset)).copied().unwrap_or_default();
        let reserving = lines.iter(&orders.of_component).filter(|&part| orders.line(part).reserved > Quantity(0));
        let mut holding: Vec<_> =
            reserving.map(|part| (orders.open_slot(orders.parts[part].work_order), part)).collect();
        holding.sort_unstable_by_key(|(order, _)| {
            let order = &orders.entries[*order].order;
            Reverse((order.start, order.id))
        });
        holding
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{AdjustStock, Body, CountStock, CreateWorkOrder, NewOrder, ReleaseWorkOrder, ScrapStock};
    use crate::fixture::{ANN, limit, pending};
    use crate::shop::{PLANT, SHELF, Shop, WHEEL, cart, code};
    use crate::types::{Amount, CancelReason, Day, Side};

    fn count(counted: u64) -> Body {
        let (location, asset, counted, lot) = (SHELF, WHEEL, Quantity(counted), None);
        Body::CountStock(CountStock { location, asset, counted, lot, reason: code("STOCKTAKE"), require_lot: false })
    }

    fn scrap(quantity: u64) -> Body {
        let (location, asset, quantity, lot) = (SHELF, WHEEL, Quantity(quantity), None);
        Body::ScrapStock(ScrapStock { location, asset, quantity, lot, reason: code("BROKEN") })
    }

    fn short(shop: &Shop) -> Vec<u64> {
        shop.ledger.shortages(PLANT).map(|it| it.short).collect()
    }

    #[test]
    fn write_off_hits_the_latest_work_order_first() {
        let mut shop = Shop::stocked();
        shop.raise();
        let late = CreateWorkOrder { start: Day(2), ..cart(2) };
        let [late, early] = [late, cart(3)].map(|new| shop.release(new));
        assert_eq!(shop.balance(SHELF, WHEEL), (20, 20));
        let events = shop.accept(count(17));
        assert!(matches!(&events[0], EventBody::ReservationLost(it) if it.order.id == late && it.lost.0 == 3));
        assert_eq!((shop.balance(SHELF, WHEEL), short(&shop)), ((17, 17), vec![3]));
        shop.accept(scrap(7));
        assert_eq!((shop.balance(SHELF, WHEEL), short(&shop)), ((10, 10), vec![8, 2]));
        let (difference, reason) = (Amount(-1), code("LOST"));
        let (location, asset, lot) = (SHELF, WHEEL, None);
        shop.accept(Body::AdjustStock(AdjustStock { location, asset, difference, lot, reason, require_lot: false }));
        assert_eq!(short(&shop), [8, 3]);
        // When a later count finds the stock again, the lost reservation is not restored until the work order is
        // released again.
        shop.accept(count(20));
        for work_order in [early, late] {
            shop.accept(Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: false }));
        }
        assert!(short(&shop).is_empty());
    }

    #[test]
    fn write_off_cancels_orders_and_voids_pending_transfers() {
        let mut shop = Shop::stocked();
        shop.raise();
        let market = shop.open_market(WHEEL);
        let sell = |quantity| Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Sell, quantity, 9) });
        for body in [sell(3), Body::Transfer(pending(SHELF, ANN, WHEEL, 4, None)), sell(5)] {
            shop.accept(body);
        }
        shop.release(cart(2));
        assert_eq!(shop.balance(SHELF, WHEEL), (20, 20));
        shop.accept(count(13));
        assert_eq!((shop.balance(SHELF, WHEEL), short(&shop)), ((13, 13), vec![7]));
        // The work order still reserves one wheel. The newer of the two sell orders is cancelled.
        let events = shop.accept(count(10));
        let reasons = events.iter().filter_map(|event| match event {
            EventBody::OrderCancelled(it) => Some((it.open.0, it.reason)),
            _ => None,
        });
        assert_eq!(reasons.collect::<Vec<_>>(), [(5, CancelReason::GoodsGone)]);
        assert_eq!(shop.balance(SHELF, WHEEL), (10, 7));
        let events = shop.accept(count(0));
        assert!(events.iter().any(|event| matches!(event, EventBody::PendingVoided(_))), "{events:?}");
        assert_eq!(shop.balance(SHELF, WHEEL), (0, 0));
        assert_eq!(
            shop.expect_rejection(scrap(1)),
            Rejection::InsufficientAvailable,
            "there is no stock left to scrap"
        );
    }
}
