//! Audits lots: every moved unit of a lot-tracked asset must be attributed to a lot.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_core::event::{BlockedBalance, BlockedStock, EventBody, LotsMoved, Posting, Record};
use counterfoil_core::types::{AccountId, AssetId, Quantity, WorkOrderId};

use super::Fold;

/// The first feature level that reports blocked stock.
const BLOCKED_STOCK_SINCE: u32 = 3;

impl Fold {
    /// Asserts that the lots that an event moves are reported by a `LotsMoved` event directly after it, and nowhere
    /// else.
    pub(super) fn expect_lots(&mut self, body: &EventBody, postings: &[Posting]) {
        let unreported = std::mem::take(&mut self.production.unreported);
        let moving = self.production.moving.take();
        if let (EventBody::LotsMoved(lots), Some((order, back))) = (body, moving) {
            self.lots_of_order(order, back, lots);
        }
        self.production.moving = match body {
            EventBody::MaterialsIssued(issued) => Some((issued.order.id, false)),
            EventBody::OperationReported(reported) => Some((reported.order.id, false)),
            EventBody::WorkOrderCompleted(completed) => Some((completed.order.id, false)),
            EventBody::MaterialsReturned(returned) => Some((returned.order.id, true)),
            _ => None,
        };
        match body {
            EventBody::LotsMoved(lots) => self.lots_moved(lots, &unreported),
            _ => assert!(unreported.is_empty(), "the lots of {unreported:?} were not reported"),
        }
        let moved = postings.iter().filter(|posting| posting.amount.0 != 0);
        self.production.unreported = moved.filter(|posting| self.is_tracked(posting.asset)).copied().collect();
    }

    /// Checks that a work order returns materials only from lots that were issued to it.
    fn lots_of_order(&mut self, order: WorkOrderId, back: bool, lots: &LotsMoved) {
        let open = self.production.orders.get_mut(&order).expect("open");
        let works = self.production.plants[&open.order.plant].production;
        let (from, to) = if back { (works, open.order.location) } else { (open.order.location, works) };
        for part in lots.moves.iter().filter(|part| (part.from, part.to) == (from, to)) {
            let own = open.lots.entry((part.asset, part.lot)).or_default();
            *own = match back {
                true => {
                    own.checked_sub(part.quantity.0).expect("a return must not exceed the quantity issued from the lot")
                }
                false => *own + part.quantity.0,
            };
        }
        open.lots.retain(|_, quantity| *quantity > 0);
    }

    /// Asserts that the lots of every event have been reported.
    pub(super) fn assert_lots_reported(&self) {
        assert!(
            self.production.unreported.is_empty(),
            "the lots of {:?} were not reported",
            self.production.unreported
        );
    }

    fn lots_moved(&mut self, lots: &LotsMoved, postings: &[Posting]) {
        let is_issuer = |account: &AccountId| self.accounts[account].keeps_no_lots;
        let mut given: BTreeMap<(AccountId, AssetId), i64> = BTreeMap::new();
        let mut moves = lots.moves.iter();
        for posting in postings.iter().filter(|posting| posting.amount.0 > 0) {
            // A receipt covers a negative balance first. Only the remainder is stored as a lot.
            let mut deficit = (posting.amount.0 - posting.posted.0).max(0).unsigned_abs();
            let mut left = posting.amount.0.unsigned_abs();
            while left > 0 {
                let part = moves.next().expect("every unit received must belong to a lot");
                assert_eq!((part.to, part.asset), (posting.account, posting.asset), "{lots:?}");
                assert!(part.quantity.0 > 0);
                left = left.checked_sub(part.quantity.0).expect("the lots must not exceed the quantity received");
                *given.entry((part.from, part.asset)).or_default() += part.quantity.0 as i64;
                let kept = part.quantity.0 - part.quantity.0.min(deficit);
                deficit -= part.quantity.0 - kept;
                let held = self.production.lots.get_mut(&(part.from, part.asset, part.lot));
                if let Some(held) = held {
                    *held = held.checked_sub(part.quantity.0).expect("a move must not exceed the lot's quantity");
                }
                self.production.lots.retain(|_, quantity| *quantity > 0);
                if kept > 0 && !is_issuer(&part.to) {
                    let number = part.counted_to.unwrap_or(part.lot);
                    *self.production.lots.entry((part.to, part.asset, number)).or_default() += kept;
                }
            }
        }
        assert_eq!(moves.next(), None, "more lots than units: {lots:?}");
        for posting in postings.iter().filter(|posting| posting.amount.0 < 0) {
            *given.entry((posting.account, posting.asset)).or_default() += posting.amount.0;
        }
        assert!(given.values().all(|sum| *sum == 0), "every unit debited must belong to a lot: {lots:?}, {postings:?}");
    }

    /// Asserts that a record reports the blocked stock of exactly the location balances that it changed, in one event
    /// per location.
    pub(super) fn check_blocked_stock(&self, record: &Record) {
        let production = &self.production;
        let is_location = |account| production.plants.values().any(|plant| plant.locations.contains(&account));
        let changed = record.postings.iter().map(|posting| (posting.account, posting.asset));
        let changed = changed.filter(|(account, asset)| self.is_tracked(*asset) && is_location(*account));
        let mut expected: BTreeMap<AccountId, Vec<BlockedBalance>> = BTreeMap::new();
        for (account, asset) in changed.filter(|_| self.level >= BLOCKED_STOCK_SINCE).collect::<BTreeSet<_>>() {
            let is_blocked = |number| production.lot_terms.get(&(asset, number)).is_some_and(|it| it.is_blocked());
            let lots =
                production.lots.iter().filter(|(lot, _)| (lot.0, lot.1) == (account, asset) && is_blocked(lot.2));
            let quantity = Quantity(lots.map(|(_, quantity)| quantity).sum());
            if quantity.0 > 0 {
                expected.entry(account).or_default().push(BlockedBalance { account, asset, quantity });
            }
        }
        let reported = record.events.iter().filter_map(|event| match &event.body {
            EventBody::BlockedStock(BlockedStock { balances }) => Some(balances),
            _ => None,
        });
        assert!(reported.eq(expected.values()), "the blocked stock must be {expected:?}: {record:?}");
    }

    /// Asserts that the lots of each balance add up to the balance if it is positive, and to zero otherwise.
    pub(super) fn check_lots(&self) {
        let mut sums: BTreeMap<(AccountId, AssetId), u64> = BTreeMap::new();
        for ((account, asset, _), quantity) in &self.production.lots {
            *sums.entry((*account, *asset)).or_default() += quantity;
        }
        for (key @ (account, asset), held) in &self.balances {
            let keeps = self.is_tracked(*asset) && !self.accounts[account].keeps_no_lots;
            let expected = if keeps { held.posted.max(0).unsigned_abs() } else { 0 };
            assert_eq!(sums.remove(key).unwrap_or(0), expected, "the lots of account {account} asset {asset}");
        }
        assert!(sums.is_empty(), "lots without a balance: {sums:?}");
    }
}
