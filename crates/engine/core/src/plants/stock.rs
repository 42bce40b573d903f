//! Stock movements: receipts, issues, adjustments, counts, scrap and moves.
//!
//! Each is a transfer between a location and another account, with lots and a reason. A movement can take only
//! available stock, not reserved stock. The exception is a [write-off](super::write_off), which can also take reserved
//! stock.

use super::blocking::Provenance;
use super::hooks::PlantsHooks;
use super::lots::LotPortion;
use crate::base::{Context, LedgerOf};
use crate::command::{AdjustStock, CountStock, IssueStock, MoveStock, ReceiveStock, ScrapStock};
use crate::event::{EventBody, StockMoved};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, Code, Quantity, StockMoveKind};

impl<P: PlantsHooks> LedgerOf<P> {
    pub(super) fn receive_stock(&mut self, receive: &ReceiveStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.receive_returned(receive, &[], cx)
    }

    /// Receives goods. `lots` are the lots in which they were delivered, if they are returned without a lot number.
    pub(super) fn receive_returned(
        &mut self,
        receive: &ReceiveStock,
        lots: &[LotPortion],
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let ReceiveStock { location, asset, quantity, from, lot } = *receive;
        self.plant_of(location)?;
        let moved =
            StockMoved { lot, ..StockMoved::new(StockMoveKind::Receipt, location, [from, location], asset, quantity) };
        self.check_move(&moved, cx)?;
        self.check_recorded_lots(from, asset, lots, false, cx)?;
        self.queue_recorded_lots(from, asset, lots);
        self.put_goods(moved, cx);
        Ok(())
    }

    /// Receives goods that were bought. They are assumed not to come from a blocked lot, unless the sender is the
    /// plant's own production, scrap or adjustment account.
    pub(super) fn receive_purchased(&mut self, receive: &ReceiveStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let plant = self.plant_of(receive.location)?;
        let is_own = [plant.production, plant.scrap, plant.adjustment].contains(&receive.from);
        let provenance = if is_own { Provenance::Unknown } else { Provenance::Clean };
        self.with_provenance(provenance, |ledger| ledger.receive_stock(receive, cx))
    }

    pub(crate) fn issue_stock(&mut self, issue: &IssueStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let IssueStock { location, asset, quantity, to, lot, order_line } = *issue;
        self.plant_of(location)?;
        order_line.map_or(Ok(()), |named| self.check_order_line(issue, named, cx))?;
        let moved = StockMoved::new(StockMoveKind::Issue, location, [location, to], asset, quantity);
        self.move_goods(StockMoved { lot, order_line, ..moved }, cx)
    }

    pub(crate) fn scrap_stock(&mut self, scrap: &ScrapStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let ScrapStock { location, asset, quantity, lot, reason } = *scrap;
        let to = self.plant_of(location)?.scrap;
        let moved = StockMoved::new(StockMoveKind::Scrap, location, [location, to], asset, quantity);
        self.move_goods(StockMoved { lot, reason: Some(reason), ..moved }, cx)
    }

    pub(crate) fn move_stock(&mut self, moved: &MoveStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let MoveStock { from, to, asset, quantity, lot } = *moved;
        self.plant_of(from)?;
        self.plant_of(to)?;
        self.move_goods(
            StockMoved { lot, ..StockMoved::new(StockMoveKind::Move, from, [from, to], asset, quantity) },
            cx,
        )
    }

    pub(crate) fn adjust_stock(&mut self, adjust: &AdjustStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let AdjustStock { location, asset, difference, lot, reason, require_lot } = *adjust;
        let kind = StockMoveKind::Adjustment;
        let moved = self.difference(kind, (location, asset), difference.0.into(), None, (lot, reason))?;
        self.check_lot_named(asset, lot, require_lot, cx)?;
        self.post_difference(moved, cx)
    }

    pub(crate) fn count_stock(&mut self, count: &CountStock, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let CountStock { location, asset, counted, lot, reason, require_lot } = *count;
        self.plant_of(location)?;
        self.books.known_asset(asset)?;
        self.plants.check_tracked(asset, lot)?;
        self.check_lot_named(asset, lot, require_lot, cx)?;
        let in_stock = self.on_hand(location, asset, lot);
        let found = i64::try_from(counted.0).map_err(|_| Rejection::Overflow)?;
        let difference = i128::from(found) - i128::from(in_stock);
        let kind = StockMoveKind::Count;
        let moved = self.difference(kind, (location, asset), difference, Some(counted), (lot, reason))?;
        if difference == 0 {
            self.emit(EventBody::StockMoved(Box::new(moved)), cx);
            return Ok(());
        }
        self.post_difference(moved, cx)
    }

    fn check_lot_named(
        &self,
        asset: AssetId,
        lot: Option<Code>,
        is_required: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        if is_required && lot.is_none() && self.plants.is_tracked(asset) {
            return Err(self.explain_lot(Rejection::LotRequired, asset, None, cx));
        }
        Ok(())
    }

    /// Posts a count or an adjustment. If the location has blocked stock of the item, a surplus may belong to a blocked
    /// lot, so it is quarantined unless the command specifies its lot.
    fn post_difference(&mut self, moved: StockMoved, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let is_suspect = self.has(Rule::BlocksPropagate) && self.blocked_stock(moved.to, moved.asset) > 0;
        let provenance = if is_suspect { Provenance::Suspect } else { Provenance::Unknown };
        self.with_provenance(provenance, |ledger| ledger.move_goods(moved, cx))
    }

    /// Returns an account's posted quantity of an asset, or of one of its lots.
    pub(super) fn on_hand(&self, account: AccountId, asset: AssetId, lot: Option<Code>) -> i64 {
        let Some(balance) = self.books.balances().entries.slot((account, asset)) else {
            return 0;
        };
        match lot {
            None => self.books.balances().entries[balance].balance.posted.0,
            Some(number) => {
                let slot = self.plants.lots.find(balance, number);
                slot.map_or(0, |slot| self.plants.lots.entries()[slot].quantity.0 as i64)
            }
        }
    }

    /// Builds a movement between a location and its plant's adjustment account.
    fn difference(
        &self,
        kind: StockMoveKind,
        (location, asset): (AccountId, AssetId),
        difference: i128,
        counted: Option<Quantity>,
        (lot, reason): (Option<Code>, Code),
    ) -> Result<StockMoved, Rejection> {
        let adjustment = self.plant_of(location)?.adjustment;
        let (from, to) = if difference > 0 { (adjustment, location) } else { (location, adjustment) };
        let quantity = u64::try_from(difference.unsigned_abs()).map(Quantity).map_err(|_| Rejection::Overflow)?;
        Ok(StockMoved {
            counted,
            lot,
            reason: Some(reason),
            ..StockMoved::new(kind, location, [from, to], asset, quantity)
        })
    }

    /// Rejects taking more than an account may spend. Expired or quarantined stock counts only if `blocked` is set,
    /// which means that the command specifies such a lot.
    pub(super) fn check_withdrawal(
        &self,
        from: AccountId,
        asset: AssetId,
        amount: i64,
        blocked: bool,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let (owner, of) = (self.known_account(from)?, self.books.known_asset(asset)?);
        if blocked {
            let balance = self.books.balances().entries.slot((from, asset));
            let checked = self.books.balances().check_spend(balance, of, amount, false);
            return checked.map_err(|reason| self.explain_spend(reason, from, asset, amount, true, cx));
        }
        self.check_supply(owner, of, amount, cx)
    }

    pub(super) fn move_goods(&mut self, moved: StockMoved, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let held = self.check_move(&moved, cx)?;
        if held > 0 {
            self.release_reservations(moved.from, moved.asset, held, cx);
        }
        self.plants.transit.is_clean_return =
            moved.kind == StockMoveKind::Return && !self.plants.is_blocked(moved.from, moved.asset, moved.lot);
        self.put_goods(moved, cx);
        self.plants.transit.is_clean_return = false;
        Ok(())
    }

    /// Validates a movement. Returns the reserved quantity that must be released for it.
    pub(super) fn check_move(&self, moved: &StockMoved, cx: &Context<'_>) -> Result<i64, Rejection> {
        let StockMoved { kind, from, to, asset: id, quantity, lot, .. } = *moved;
        let amount = i64::try_from(quantity.0).map_err(|_| Rejection::Overflow)?;
        if amount < 1 {
            return Err(Rejection::Overflow);
        }
        if from == to {
            return Err(Rejection::SameAccount);
        }
        let asset = self.books.known_asset(id)?;
        let sender = self.active_account(from)?;
        let receiver = self.active_account(to)?;
        self.check_allowed(receiver, id)?;
        let is_blocked = self.plants.is_blocked(from, id, lot);
        if is_blocked && !kind.is_for_blocked() {
            return Err(self.explain_lot(Rejection::LotBlocked, id, lot, cx));
        }
        if let Some(balance) = self.books.balances().entries.slot((from, id)).filter(|_| lot.is_none()) {
            self.check_lot_span(balance, amount)?;
        }
        let is_supplier = kind == StockMoveKind::Receipt && self.is_supplier(from, id);
        let held = if kind.is_write_off() {
            self.reserved_to_write_off(sender, asset, amount, is_blocked, cx)?
        } else if is_supplier {
            self.check_spend_as(sender, asset, amount, true, cx)?;
            0
        } else {
            self.check_withdrawal(from, id, amount, is_blocked, cx)?;
            0
        };
        if !kind.is_write_off() && !is_blocked {
            self.check_outflow(sender, Some(receiver), asset, amount, cx)?;
        }
        // A supplier's stored lots leave first, so it can name a new lot only if it has none.
        if self.books.accounts()[sender].issues_goods() || is_supplier && self.on_hand(from, id, None) <= 0 {
            self.plants.check_tracked(id, lot)?;
        } else {
            self.check_lot(from, id, lot, quantity.0, cx)?;
        }
        // Position limits apply only to these kinds of movement. The other kinds record goods that were found, lost or
        // sent back.
        if matches!(
            kind,
            StockMoveKind::Receipt | StockMoveKind::Issue | StockMoveKind::Move | StockMoveKind::Disassembly
        ) {
            self.check_position(to, id, amount.into(), cx)?;
        }
        Ok(held)
    }

    /// Applies a validated movement.
    pub(super) fn put_goods(&mut self, moved: StockMoved, cx: &mut Context<'_>) {
        let StockMoved { from, to, asset, quantity, lot, .. } = moved;
        let amount = quantity.0 as i64;
        self.plants.transit.name(asset, lot);
        let [debit, credit] = [from, to].map(|account| self.balance_of(account, asset));
        self.post(debit, -amount, 0, cx);
        self.post(credit, amount, 0, cx);
        self.emit(EventBody::StockMoved(Box::new(moved)), cx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, LotChange, NewOrder, SetLot};
    use crate::fixture::{ANN, BOLT, FUNDS, ISSUER, USD, limit, pending, transfer};
    use crate::plants::lots::{LOTS_MAX, LOTS_TAKEN_MAX, SPARE_LOTS};
    use crate::shop::{GLUE, SHELF, SUPPLIER, Shop, WHEEL, WORKS, YARD, code};
    use crate::types::{Amount, Day, Side};

    fn receive(asset: AssetId, quantity: u64, lot: Option<&str>) -> Body {
        let (location, quantity) = (SHELF, Quantity(quantity));
        Body::from(ReceiveStock { location, asset, quantity, from: SUPPLIER, lot: lot.map(code) })
    }

    fn count(asset: AssetId, counted: u64, lot: Option<&str>) -> Body {
        let (counted, lot, reason) = (Quantity(counted), lot.map(code), code("YEAR-END"));
        Body::CountStock(CountStock { location: SHELF, asset, counted, lot, reason, require_lot: false })
    }

    fn lots(shop: &Shop, account: AccountId) -> Vec<(String, u64)> {
        shop.ledger.lots(account, GLUE).map(|lot| (lot.number.to_string(), lot.quantity.0)).collect()
    }

    fn named(lots: &[(&str, u64)]) -> Vec<(String, u64)> {
        lots.iter().map(|(number, quantity)| ((*number).to_owned(), *quantity)).collect()
    }

    #[test]
    fn count_posts_only_the_difference() {
        let mut shop = Shop::new();
        shop.accept(receive(WHEEL, 10, None));
        shop.accept(count(WHEEL, 8, None));
        shop.accept(count(WHEEL, 8, None));
        shop.accept(count(WHEEL, 11, None));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(WORKS, WHEEL)), ((11, 0), (-1, 0)));
        assert_eq!(shop.expect_rejection(count(WHEEL, u64::MAX, None)), Rejection::Overflow);
        shop.accept(Body::Transfer(pending(SHELF, ANN, WHEEL, 6, None)));
        assert_eq!(shop.expect_rejection(count(WHEEL, 5, None)), Rejection::InsufficientAvailable);
        shop.accept(count(WHEEL, 6, None));
    }

    #[test]
    fn oldest_lot_is_issued_first_unless_a_lot_is_specified() {
        let mut shop = Shop::new();
        for (quantity, lot) in [(5, "A"), (5, "B"), (5, "C")] {
            shop.accept(receive(GLUE, quantity, Some(lot)));
        }
        let (asset, quantity, to) = (GLUE, Quantity(7), ANN);
        shop.accept(Body::IssueStock(IssueStock { location: SHELF, asset, quantity, to, lot: None, order_line: None }));
        assert_eq!(lots(&shop, SHELF), named(&[("B", 3), ("C", 5)]));
        assert_eq!(lots(&shop, ANN), named(&[("A", 5), ("B", 2)]));
        let moved = |quantity, lot| {
            let (quantity, lot) = (Quantity(quantity), Some(code(lot)));
            Body::MoveStock(MoveStock { from: SHELF, to: YARD, asset, quantity, lot })
        };
        assert_eq!(shop.expect_rejection(moved(6, "C")), Rejection::LotTooSmall);
        shop.accept(moved(4, "C"));
        assert_eq!(lots(&shop, YARD), named(&[("C", 4)]));
        shop.accept(count(GLUE, 9, Some("C")));
        assert_eq!(lots(&shop, SHELF), named(&[("B", 3), ("C", 9)]), "the surplus is added to the counted lot");
        assert_eq!(shop.expect_rejection(receive(WHEEL, 1, Some("A"))), Rejection::NotLotTracked);
    }

    #[test]
    fn trades_and_transfers_move_lots_and_issuers_create_them() {
        let mut shop = Shop::new();
        shop.accept(Body::Transfer(transfer(ISSUER, ANN, GLUE, 5)));
        let auto = lots(&shop, ANN);
        assert!(auto[0].0.starts_with('L') && auto[0].1 == 5, "{auto:?}");
        let market = shop.open_market(GLUE);
        shop.accept(Body::Transfer(transfer(ISSUER, SHELF, USD, 1_000)));
        shop.accept(receive(GLUE, 1, Some("Z")));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(ANN, Side::Sell, 3, 10) }));
        shop.accept(Body::NewOrder(NewOrder { market, ..limit(SHELF, Side::Buy, 2, 10) }));
        assert_eq!(lots(&shop, ANN), vec![(auto[0].0.clone(), 3)]);
        assert_eq!(lots(&shop, SHELF), vec![(auto[0].0.clone(), 2), ("Z".to_owned(), 1)], "oldest first");
    }

    #[test]
    fn deficit_is_covered_before_lots_are_tracked() {
        let mut shop = Shop::new();
        let terms = crate::command::SetAccountAsset {
            account: ANN,
            asset: GLUE,
            allowed: true,
            credit_limit: Amount(9),
            ..Default::default()
        };
        shop.accept(Body::SetAccountAsset(terms));
        shop.accept(Body::Transfer(transfer(ANN, SHELF, GLUE, 4)));
        assert_eq!((shop.balance(ANN, GLUE), lots(&shop, ANN)), ((-4, 0), vec![]));
        shop.accept(receive(GLUE, 6, Some("A")));
        shop.accept(Body::Transfer(transfer(SHELF, ANN, GLUE, 10)));
        assert_eq!(lots(&shop, ANN), named(&[("A", 6)]));
    }

    #[test]
    fn rejected_chain_rolls_back_all_lot_moves() {
        let mut shop = Shop::new();
        shop.accept(receive(GLUE, 3, Some("A")));
        shop.accept(receive(GLUE, 3, Some("B")));
        let before = shop.content();
        let chain = vec![
            Body::Transfer(transfer(SHELF, ANN, GLUE, 4)),
            Body::Transfer(transfer(ANN, YARD, GLUE, 3)),
            Body::Transfer(transfer(ISSUER, SHELF, GLUE, 2)),
            Body::Transfer(transfer(ANN, SHELF, GLUE, 2)),
        ];
        shop.propose(true, chain);
        assert_eq!(shop.content(), before);
        assert_eq!(lots(&shop, SHELF), named(&[("A", 3), ("B", 3)]));
    }

    #[test]
    fn full_balance_merges_new_lots_into_the_newest() {
        let mut shop = Shop::new();
        for number in 0..LOTS_MAX {
            shop.send_unchecked(receive(GLUE, 1, Some(&format!("N{number}"))));
        }
        shop.accept(receive(GLUE, 5, Some("MORE")));
        let last = lots(&shop, SHELF).pop();
        assert_eq!(last, Some((format!("N{}", LOTS_MAX - 1), 6)));
    }

    #[test]
    fn merging_never_makes_a_lot_usable_for_longer() {
        let mut shop = Shop::new();
        shop.raise_to(3);
        let set = |lot: &str, change| Body::SetLot(SetLot { asset: GLUE, lot: code(lot), change });
        for number in 0..LOTS_MAX {
            shop.send_unchecked(receive(GLUE, 1, Some(&format!("N{number}"))));
        }
        // Each of these lots expires before all the others.
        let receive_dated = |shop: &mut Shop, number: u32| {
            let lot = format!("D{number}");
            shop.send_unchecked(set(&lot, LotChange::Expires(Some(Day(9_999 - number as i32)))));
            shop.send_unchecked(receive(GLUE, 1, Some(&lot)));
        };
        (0..SPARE_LOTS).for_each(|number| receive_dated(&mut shop, number));
        assert_eq!(
            (lots(&shop, SHELF).len() as u32, shop.ledger.blocked_stock(SHELF, GLUE)),
            (LOTS_MAX + SPARE_LOTS, 0)
        );
        receive_dated(&mut shop, SPARE_LOTS);
        assert_eq!(shop.ledger.blocked_stock(SHELF, GLUE), 1, "the unit forms a quarantined lot of its own");
        receive_dated(&mut shop, SPARE_LOTS + 1);
        shop.accept(set("BAD", LotChange::Quarantine(code("CRACKS"))));
        shop.accept(receive(GLUE, 5, Some("BAD")));
        assert_eq!(
            (lots(&shop, SHELF).len() as u32, shop.ledger.blocked_stock(SHELF, GLUE)),
            (LOTS_MAX + SPARE_LOTS + 1, 7)
        );
    }

    #[test]
    fn serial_numbers_stay_apart_and_one_movement_takes_a_limited_number() {
        let mut shop = Shop::new();
        shop.raise();
        let count = LOTS_TAKEN_MAX as u64 + 2;
        shop.propose(false, (0..count).map(|number| receive(GLUE, 1, Some(&format!("SN-{number}")))).collect());
        assert_eq!(lots(&shop, SHELF).len() as u64, count);
        let change = LotChange::Quarantine(code("CRACKS"));
        shop.accept(Body::SetLot(SetLot { asset: GLUE, lot: code("SN-9001"), change }));
        assert_eq!(shop.ledger.blocked_stock(SHELF, GLUE), 1);
        let deliver = |quantity: u64| Body::Transfer(transfer(SHELF, ANN, GLUE, quantity as i64));
        assert_eq!(shop.expect_rejection(deliver(count - 1)), Rejection::LotsAboveMax);
        assert_eq!(shop.expect_rejection(self::count(GLUE, 0, None)), Rejection::LotsAboveMax);
        shop.accept(deliver(count - 2));
        assert_eq!(lots(&shop, SHELF), named(&[("SN-9001", 1), (&format!("SN-{}", count - 1), 1)]));
    }

    #[test]
    fn full_balance_keeps_a_blocked_lot_apart() {
        let mut shop = Shop::new();
        shop.raise_to(3);
        for number in 0..LOTS_MAX {
            shop.send_unchecked(receive(GLUE, 1, Some(&format!("N{number}"))));
        }
        let change = LotChange::Quarantine(code("CRACKS"));
        shop.accept(Body::SetLot(SetLot { asset: GLUE, lot: code("BAD"), change }));
        shop.accept(receive(GLUE, 5, Some("BAD")));
        shop.accept(receive(GLUE, 2, Some("GOOD")));
        assert_eq!(lots(&shop, SHELF).pop(), Some(("BAD".to_owned(), 5)));
        assert_eq!(shop.ledger.blocked_stock(SHELF, GLUE), 5, "the good units joined an unblocked lot");
    }

    #[test]
    fn invalid_commands_get_the_expected_rejection() {
        let mut shop = Shop::new();
        shop.accept(receive(WHEEL, 10, None));
        let (asset, quantity, lot) = (WHEEL, Quantity(1), None);
        let issue = |location, quantity, to| {
            Body::IssueStock(IssueStock { location, asset, quantity, to, lot, order_line: None })
        };
        let scrap = |location| Body::ScrapStock(ScrapStock { location, asset, quantity, lot, reason: code("BROKEN") });
        for (body, reason) in [
            (issue(ANN, quantity, SHELF), Rejection::NotALocation),
            (issue(AccountId(99), quantity, SHELF), Rejection::UnknownAccount),
            (issue(SHELF, quantity, SHELF), Rejection::SameAccount),
            (issue(SHELF, Quantity(0), ANN), Rejection::Overflow),
            (issue(SHELF, Quantity(11), ANN), Rejection::InsufficientAvailable),
            (scrap(ANN), Rejection::NotALocation),
            (Body::MoveStock(MoveStock { from: SHELF, to: ANN, asset, quantity, lot }), Rejection::NotALocation),
            (receive(AssetId(99), 1, None), Rejection::UnknownAsset),
            (count(AssetId(99), 0, None), Rejection::UnknownAsset),
        ] {
            assert_eq!(shop.expect_rejection(body), reason);
        }
        shop.accept(issue(SHELF, Quantity(3), ANN));
        shop.accept(scrap(SHELF));
        let (difference, reason) = (Amount(-2), code("LOST"));
        shop.accept(Body::AdjustStock(AdjustStock {
            location: SHELF,
            asset,
            difference,
            lot,
            reason,
            require_lot: false,
        }));
        assert_eq!((shop.balance(SHELF, WHEEL), shop.balance(ANN, WHEEL)), ((4, 0), (3, 0)));
        assert_eq!((shop.balance(ANN, BOLT).0, USD), (FUNDS, USD));
    }
}
