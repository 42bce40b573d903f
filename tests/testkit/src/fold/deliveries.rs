//! Audits the demand that deliveries consume, and that their undos reopen.

use std::collections::BTreeMap;

use counterfoil_core::command::OrderLine;
use counterfoil_core::event::{DemandDelivered, EventBody, Posting, RecordView, TradeTerms};
use counterfoil_core::types::{
    AccountId, Amount, AssetId, PlanId, PlanLineId, PlanState, PlantId, Sequence, StockMoveKind,
};

use super::Fold;
use super::planning::OpenPlan;

/// The stock that left plants, by receiver.
type Taken = BTreeMap<(AssetId, PlantId), BTreeMap<AccountId, u64>>;

/// The movements of the current record.
#[derive(Debug, Clone, Default)]
pub struct Deliveries {
    is_reversal: bool,
    /// The stock that each event removed. Below feature level 4, they all have the key 0.
    taken: BTreeMap<Sequence, Taken>,
    /// The events that undo another.
    undos: Vec<Sequence>,
    /// The terms of the trade that the record cancels.
    cancelled: Option<TradeTerms>,
    /// The last event below feature level 4.
    upgraded_after: Sequence,
    /// The most stock that any replaced version of a trade removed, by the trade's original.
    largest: BTreeMap<Sequence, Taken>,
    /// All stock that the record's correction adds, if an earlier version of its trade had some of it.
    added_again: Option<Taken>,
    /// From feature level 5: how many more units of each item the record's correction removes than its trade did.
    increases: BTreeMap<AssetId, u64>,
    /// The line that the record's issue names.
    named: Option<OrderLine>,
}

fn units_of(taken: &Taken, item: AssetId) -> u64 {
    taken.iter().filter(|(of, _)| of.0 == item).flat_map(|(_, receivers)| receivers.values()).sum()
}

/// Limits what each receiver gets of an item to the increase of the item's total.
fn limit_to(taken: &mut Taken, increases: &BTreeMap<AssetId, u64>) {
    for ((item, _), receivers) in taken {
        let most = increases.get(item).copied().unwrap_or(u64::MAX);
        receivers.values_mut().for_each(|units| *units = most.min(*units));
    }
}

impl Fold {
    pub(super) fn begin_deliveries(&mut self, record: RecordView<'_>) {
        let reverses = |body: &EventBody| matches!(body, EventBody::TransferReversed(_) | EventBody::LegReversed(_));
        let is_reversal = self.level >= 4 && record.bodies().any(reverses);
        let upgraded_after = if self.level < 4 {
            record.sequence.plus(record.events().count() as u64 - 1)
        } else {
            self.planning.deliveries.upgraded_after
        };
        let largest = std::mem::take(&mut self.planning.deliveries.largest);
        let reopens = record.bodies().any(|body| matches!(body, EventBody::ReceiptTermsSet(it) if it.reopen_demand));
        let undos = Vec::from_iter(reopens.then_some(record.sequence));
        self.planning.deliveries = Deliveries { is_reversal, upgraded_after, largest, undos, ..Deliveries::default() };
    }

    /// Notes what an event delivered or undid. A return to a supplier is neither.
    pub(super) fn note_delivery(&mut self, event: Sequence, body: &EventBody, postings: &[Posting]) {
        let deliveries = &mut self.planning.deliveries;
        match body {
            EventBody::StockMoved(moved) if moved.kind == StockMoveKind::Return => {}
            EventBody::StockMoved(moved) if moved.cancels.is_some() => deliveries.undos.push(event),
            EventBody::StockMoved(moved) => {
                deliveries.named = moved.order_line;
                self.note_taken(event, postings);
            }
            EventBody::TradeCancelled(cancelled) => {
                deliveries.cancelled = Some(cancelled.trade.terms);
                deliveries.undos.push(event);
            }
            EventBody::TradeSettled(trade) if trade.corrects > Sequence(0) => {
                let old = deliveries.cancelled.expect("a correction follows a cancellation");
                if trade.original > deliveries.upgraded_after {
                    self.note_added(event, trade.original, &old, &trade.terms);
                }
            }
            _ if deliveries.is_reversal => deliveries.undos.push(event),
            _ => self.note_taken(event, postings),
        }
    }

    /// Notes the goods, the payment and the fees that a correction adds to its trade.
    fn note_added(&mut self, event: Sequence, original: Sequence, old: &TradeTerms, new: &TradeTerms) {
        let [before, after] = [old, new].map(|terms| {
            let (market, fees) = (&self.markets[&terms.market].0, terms.fees);
            let [hold, posted, reserved] = [Amount(0); 3];
            let postings = [
                (terms.seller, market.base, -(terms.quantity.0 as i64)),
                (terms.buyer, market.base, terms.quantity.0 as i64),
                (terms.buyer, market.quote, -terms.notional.0 - fees.buyer.0),
                (terms.seller, market.quote, terms.notional.0 - fees.seller.0),
                (market.fee_account, market.quote, fees.buyer.0 + fees.seller.0),
            ];
            let posting = |(account, asset, amount)| Posting {
                account,
                asset,
                amount: Amount(amount),
                hold,
                posted,
                reserved,
                number: 0,
                back: 0,
            };
            self.note_taken(event, &postings.map(posting));
            self.planning.deliveries.taken.remove(&event).unwrap_or_default()
        });
        let deliveries = &mut self.planning.deliveries;
        let largest = deliveries.largest.entry(original).or_default();
        for (of, receivers) in &before {
            for (receiver, units) in receivers {
                let most = largest.entry(*of).or_default().entry(*receiver).or_default();
                *most = (*most).max(*units);
            }
        }
        let [added, mut new] = [&before, &*largest].map(|other| {
            let mut rest = after.clone();
            for (of, receivers) in &mut rest {
                for (receiver, units) in receivers {
                    *units = units.saturating_sub(other.get(of).and_then(|it| it.get(receiver)).copied().unwrap_or(0));
                }
            }
            rest
        });
        if self.level >= 5 {
            let increase = |item| (item, units_of(&after, item).saturating_sub(units_of(&before, item)));
            deliveries.increases = after.keys().map(|(item, _)| increase(*item)).collect();
            limit_to(&mut new, &deliveries.increases);
        }
        deliveries.added_again = (added != new).then_some(added);
        deliveries.taken.insert(event, new);
    }

    /// Checks and applies the lines of a delivery, or of an undo.
    pub(super) fn change_demand(&mut self, demand: &DemandDelivered, is_restored: bool) {
        let is_undo = self.planning.deliveries.undos.contains(&demand.movement);
        if !is_undo {
            assert!(!is_restored, "only an undo restores demand: {demand:?}");
            let mut later = self.planning.deliveries.taken.split_off(&demand.movement);
            self.assert_deliveries_reported();
            let taken = later.remove(&demand.movement).expect("the event removed stock");
            let expected = match self.planning.deliveries.named {
                Some(named) => vec![((named.plan, named.line), taken.values().flat_map(|it| it.values()).sum())],
                None => self.consumed_demand(&taken),
            };
            let lines = demand.lines.iter().map(|it| ((it.plan, it.line), it.quantity.0));
            if let Some(mut added) = self.planning.deliveries.added_again.take() {
                if demand.is_final {
                    limit_to(&mut added, &self.planning.deliveries.increases);
                }
                // Units that the trade had before return to their lines, which may have ended.
                let [least, most] = [expected, self.consumed_demand(&added)].map(|it| it.iter().map(|it| it.1).sum());
                let total: u64 = lines.map(|it| it.1).sum();
                assert!(
                    (least..=most).contains(&total),
                    "a correction must deliver {least} to {most} units: {demand:?}"
                );
            } else {
                assert_eq!(lines.collect::<Vec<_>>(), expected, "the earliest demand must be consumed first");
            }
            self.planning.deliveries.taken = later;
        }
        for it in &demand.lines {
            let open = self.planning.plans.get_mut(&it.plan).expect("the plan is open");
            assert_eq!(open.lines[&it.line].product, it.product);
            let delivered = open.delivered.entry(it.line).or_default();
            *delivered = if is_restored { *delivered - it.quantity.0 } else { *delivered + it.quantity.0 };
            assert_eq!(*delivered, it.delivered.0);
            // Undoing an undo fills the same lines, even if other deliveries have filled them since.
            assert!(
                is_restored || is_undo && demand.is_final || it.delivered <= open.lines[&it.line].quantity,
                "a line is overfilled: {it:?}"
            );
        }
    }

    /// Records the stock that an event moved from a plant's locations to accounts outside the plant.
    fn note_taken(&mut self, event: Sequence, postings: &[Posting]) {
        let movement = if self.level >= 4 { event } else { Sequence(0) };
        for plant in self.production.plants.values().filter(|_| self.level >= 2) {
            let own = [plant.production, plant.scrap, plant.adjustment];
            let mut changes: BTreeMap<AssetId, i64> = BTreeMap::new();
            for posting in postings {
                let consumed = own.contains(&posting.account) && posting.amount.0 > 0;
                if consumed || plant.locations.contains(&posting.account) {
                    *changes.entry(posting.asset).or_default() += posting.amount.0;
                }
            }
            for (asset, change) in changes.into_iter().filter(|(_, change)| *change < 0) {
                let mut left = change.unsigned_abs();
                for posting in postings.iter().filter(|posting| posting.asset == asset && posting.amount.0 > 0) {
                    let stays = plant.locations.contains(&posting.account) || own.contains(&posting.account);
                    let part = if stays { 0 } else { left.min(posting.amount.0.unsigned_abs()) };
                    left -= part;
                    if part > 0 && (self.level >= 3 || !self.is_transfer(plant.plant, posting.account, asset)) {
                        let taken = self.planning.deliveries.taken.entry(movement).or_default();
                        let receivers = taken.entry((asset, plant.plant)).or_default();
                        *receivers.entry(posting.account).or_default() += part;
                    }
                }
                assert_eq!(left, 0, "all removed stock must have a receiver");
            }
        }
    }

    /// Returns the demand lines, with quantities, that count as delivered by the stock that left plants. Stock counts
    /// first against the receiving account's customer orders, and then against those of the other locations of that
    /// account's plant. The rest counts against other firmed plans, unless it is a transfer that a stock policy
    /// requires.
    fn consumed_demand(&self, taken: &Taken) -> Vec<((PlanId, PlanLineId), u64)> {
        let mut used = Vec::new();
        for (of, receivers) in taken {
            let mut rest = 0;
            for (customer, quantity) in receivers {
                let plants = self.production.plants.values().filter(|_| self.level >= 3);
                let others = plants.filter(|it| it.locations.contains(customer)).flat_map(|it| &it.locations);
                let consume = |left, customer: &AccountId| self.consume_demand(*of, Some(*customer), left, &mut used);
                let excess = [customer].into_iter().chain(others).fold(*quantity, consume);
                rest += if self.is_transfer(of.1, *customer, of.0) { 0 } else { excess };
                if self.level >= 4 {
                    self.consume_demand(*of, None, std::mem::take(&mut rest), &mut used);
                }
            }
            self.consume_demand(*of, None, rest, &mut used);
        }
        used
    }

    /// Consumes demand, earliest first. Returns the quantity left over.
    fn consume_demand(
        &self,
        (asset, plant): (AssetId, PlantId),
        customer: Option<AccountId>,
        quantity: u64,
        used: &mut Vec<((PlanId, PlanLineId), u64)>,
    ) -> u64 {
        let mut left = quantity;
        let mut lines = Vec::new();
        let firmed = |open: &&OpenPlan| {
            (open.plan.plant, open.plan.state, open.customer) == (plant, PlanState::Firmed, customer)
        };
        for open in self.planning.plans.values().filter(firmed) {
            for line in open.lines.values().filter(|line| line.product == asset) {
                let earlier = used.iter().filter(|(key, _)| *key == (open.plan.id, line.line)).map(|(_, part)| part);
                let delivered = open.delivered.get(&line.line).copied().unwrap_or_default() + earlier.sum::<u64>();
                lines.push((line.due, open.plan.id, line.line, line.quantity.0.saturating_sub(delivered)));
            }
        }
        lines.sort_unstable();
        for (_, plan, line, wanted) in lines {
            let part = wanted.min(left);
            left -= part;
            used.extend((part > 0).then_some(((plan, line), part)));
        }
        left
    }

    /// Asserts that the record reported all its deliveries.
    pub(super) fn assert_deliveries_reported(&self) {
        for taken in self.planning.deliveries.taken.values() {
            let unreported = self.consumed_demand(taken);
            assert!(unreported.is_empty(), "the deliveries {unreported:?} were not reported");
        }
    }
}
