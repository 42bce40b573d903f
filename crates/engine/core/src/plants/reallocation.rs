//! Moves deliveries between demand lines when one of them is undone, or delivered again.
//!
//! An undo takes back a delivery's last units, and offers their lines to all later deliveries, oldest first. A delivery
//! that would have consumed such a line moves up to it, and offers its own last line instead. The undo reopens the
//! lines that are left at the end. It therefore does not matter which of two equal deliveries is undone.

use std::collections::BTreeMap;

use super::Plants;
use super::allocations::{Allocation, RankedLine, Share, Shipment, normalise, take_last, total};
use super::deliveries::Consumed;
use super::hooks::PlantsHooks;
use crate::base::{LedgerOf, ReceiverKey};
use crate::event::DeliverySource;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{PlanId, PlanLineId, Sequence};

/// The allocations and lines as they are after one or more undos. It does not change the ledger.
pub(super) struct Reallocation<'a, P: PlantsHooks> {
    ledger: &'a LedgerOf<P>,
    /// The receivers whose allocations have changed.
    pub changed: BTreeMap<ReceiverKey, Vec<Allocation>>,
    /// The units that the undos remove from each line.
    reopened: BTreeMap<(PlanId, PlanLineId), u64>,
}

/// The result of taking back a shipment.
pub(super) struct Removal {
    /// The shares that no delivery has any longer. Units above the quantity of their line are excess.
    pub freed: Vec<Share>,
    /// The units to remove from lines, last line first.
    pub reopened: Vec<Share>,
}

impl<'a, P: PlantsHooks> Reallocation<'a, P> {
    pub const fn new(ledger: &'a LedgerOf<P>) -> Self {
        Self { ledger, changed: BTreeMap::new(), reopened: BTreeMap::new() }
    }

    fn get(&self, key: ReceiverKey) -> &[Allocation] {
        self.changed.get(&key).map_or_else(|| self.ledger.plants.allocations.get(key), Vec::as_slice)
    }

    pub fn get_mut(&mut self, key: ReceiverKey) -> &mut Vec<Allocation> {
        self.changed.entry(key).or_insert_with(|| self.ledger.plants.allocations.get(key).to_vec())
    }

    /// Removes a shipment, as the last units of its original.
    pub fn take_back(&mut self, shipment: &Shipment) -> Result<Removal, Rejection> {
        let (key, mut missing) = (shipment.key, shipment.quantity);
        let (mut freed, mut reopened) = (Vec::new(), Vec::new());
        for index in (0..self.get(key).len()).rev() {
            if missing == 0 {
                break;
            }
            let allocation = &self.get(key)[index];
            let has_units = match allocation.source {
                Some(_) => allocation.includes(shipment),
                None => self.takes_from_summary(shipment, missing)?,
            };
            if has_units {
                let mut free = take_last(&mut self.get_mut(key)[index].shares, missing);
                missing -= total(&free);
                self.remove_surplus(&mut free, &mut reopened);
                for (_, receiver, later) in self.later_than(key, index, &free) {
                    self.offer(receiver, later, &mut free, &mut reopened)?;
                }
                for (plan, line, quantity) in free.iter().filter_map(Share::on_line) {
                    *self.reopened.entry((plan, line)).or_default() += quantity.0;
                }
                reopened.extend(free.iter().filter(|share| share.on_line().is_some()));
                freed.extend(free);
            }
        }
        if missing < shipment.quantity {
            self.get_mut(key).retain(|it| !it.shares.is_empty() || it.source.is_none());
        }
        let rank = |share: Share| self.ranked_for(key, share).unwrap_or(share);
        let [freed, mut reopened] = [freed, reopened].map(|shares| shares.into_iter().map(rank).collect::<Vec<_>>());
        normalise(&mut reopened);
        reopened.reverse();
        Ok(Removal { freed, reopened })
    }

    /// Returns whether an undo takes `quantity` units from the summary of its receiver's oldest allocations. The summary
    /// does not record which delivery had which line, so the undo is rejected if the reopened lines depend on that.
    fn takes_from_summary(&self, shipment: &Shipment, quantity: u64) -> Result<bool, Rejection> {
        let ledger = self.ledger;
        if !ledger.has(Rule::NarrowGuards) {
            return Err(Rejection::DemandRefilled);
        }
        let (summary, later) = self.get(shipment.key).split_first().expect("the summary is the first allocation");
        if summary.shares.iter().all(|share| share.on_line().is_none()) {
            return Ok(false);
        }
        // The captures of a hold may be inside or outside the summary.
        let DeliverySource::Event(original) = shipment.source else { return Err(Rejection::DemandRefilled) };
        if original <= ledger.level_4_after()
            || original > summary.last
            || ledger.plants.became_location_after(shipment.sender, original)
        {
            return Ok(false);
        }
        // If all its units are on the receiver's own orders, and enough later units would move up to any of them, the undo
        // reopens the last of those later units.
        let is_on_own_order = |share: &Share| share.on_line().is_some() && !share.is_on_shared_line();
        let last_line = summary.shares.last().and_then(|share| share.line);
        let shares = later.iter().filter(|it| !it.is_undone).flat_map(|it| &it.shares);
        let following: Vec<_> = shares.filter(|it| it.line.is_none() || it.line >= last_line).copied().collect();
        if original >= summary.first && summary.shares.iter().all(is_on_own_order) && total(&following) >= quantity {
            Ok(true)
        } else {
            Err(Rejection::DemandRefilled)
        }
    }

    /// Turns the free units that exceed the quantity of their line into excess, because they leave no room on it.
    fn remove_surplus(&mut self, free: &mut Vec<Share>, reopened: &mut Vec<Share>) {
        let (plans, mut excess) = (&self.ledger.plants.plans, 0);
        for share in free.iter_mut() {
            let Some((plan, line, quantity)) = share.on_line() else { continue };
            let row = &plans.lines[plans.line_slot(plan, line).expect("an allocated line exists")];
            let removed = self.reopened.entry((plan, line)).or_default();
            let surplus = (row.delivered.0 - *removed).saturating_sub(row.line.quantity.0).min(quantity.0);
            *removed += surplus;
            excess += surplus;
            share.quantity.0 -= surplus;
            reopened.extend((surplus > 0).then(|| share.with_quantity(surplus)));
        }
        free.push(Share::excess(excess));
        normalise(free);
    }

    /// Returns the allocations after a receiver's allocation `index` that may move up, oldest first. Those of other
    /// receivers matter only if a shared line is free, or can become free.
    fn later_than(&self, key: ReceiverKey, index: usize, free: &[Share]) -> Vec<(Sequence, ReceiverKey, usize)> {
        let (own, all) = (self.get(key), &self.ledger.plants.allocations);
        let mut later: Vec<_> = (index + 1..own.len()).map(|at| (own[at].first, key, at)).collect();
        let mut shares = free.iter().chain(own[index + 1..].iter().flat_map(|it| &it.shares));
        if shares.any(|share| share.line.is_some_and(|line| line.is_shared)) {
            for (&other, _) in all.of_item(key.of()).filter(|it| *it.0 != key) {
                // A summary has no order, so it counts as later if any of its deliveries is.
                let event = |it: &Allocation| if it.source.is_some() { it.first } else { it.last };
                let events = self.get(other).iter().map(event).enumerate();
                later.extend(events.filter(|it| it.1 > own[index].first).map(|(at, event)| (event, other, at)));
            }
            later.sort_unstable();
        }
        later
    }

    /// Lets an allocation exchange its last units for the free ones that it would have consumed first.
    fn offer(
        &mut self,
        key: ReceiverKey,
        index: usize,
        free: &mut Vec<Share>,
        reopened: &mut Vec<Share>,
    ) -> Result<(), Rejection> {
        let later = &self.get(key)[index];
        let Some(last) = later.shares.last().filter(|_| !later.is_undone) else { return Ok(()) };
        let delivered = if let Some(DeliverySource::Event(original)) = later.source { original } else { later.first };
        let better = |share: &Share| {
            let ranked = self.ranked_for(key, *share)?;
            let is_better = |line: RankedLine| last.line.is_none_or(|last| line < last);
            ranked.line.is_some_and(|it| is_better(it) && it.ended.is_none_or(|end| end > delivered)).then_some(ranked)
        };
        let offered: Vec<_> = free.iter().filter_map(better).collect();
        if offered.is_empty() {
            return Ok(());
        } else if later.source.is_none() {
            return Err(Rejection::DemandRefilled);
        }
        free.retain(|share| better(share).is_none());
        let shares = &mut self.get_mut(key)[index].shares;
        shares.extend(&offered);
        normalise(shares);
        free.extend(take_last(shares, total(&offered)));
        self.remove_surplus(free, reopened);
        Ok(())
    }

    /// Returns a share as a receiver ranks it, or `None` if the receiver does not consume its line.
    fn ranked_for(&self, key: ReceiverKey, share: Share) -> Option<Share> {
        let line = share.line.filter(|it| it.is_shared || it.customer == Some(key.receiver))?;
        Some(Share { line: Some(RankedLine { group: self.ledger.group_of(key, line.customer)?, ..line }), ..share })
    }
}

impl Allocation {
    fn undoes(&self, shipment: &Shipment) -> bool {
        self.is_undone && self.source == Some(shipment.source)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Delivers units of an original again, by putting back the shares that its undos freed, latest undo first. The
    /// original has had `earlier` more units than it has now. Only units beyond those, and units whose line has since
    /// been filled or has ended, are a new delivery.
    pub(super) fn ship_again(&mut self, shipment: Shipment, earlier: u64, movement: Sequence, consumed: &mut Consumed) {
        let (key, first) = (shipment.key, consumed.lines_from(0).len());
        let mut allocations = self.plants.allocations.get(key).to_vec();
        let forgotten = earlier.saturating_sub(self.plants.undone_units(&shipment)).min(shipment.quantity);
        let (mut left, mut ended, mut undone) =
            (shipment.quantity - forgotten, vec![Share::forgotten(forgotten)], Vec::new());
        for allocation in allocations.iter_mut().rev().filter(|it| it.undoes(&shipment)) {
            allocation.shares.reverse();
            let shares = take_last(&mut allocation.shares, left);
            allocation.shares.reverse();
            left -= total(&shares);
            undone.extend(shares.into_iter().map(|share| (allocation.first, share)));
        }
        let mut excess = Vec::new();
        for (undo, share) in undone {
            match share.line {
                None => excess.push((undo, share.quantity.0)),
                Some(line) if line.ended.is_some_and(|end| end < undo) => ended.push(share),
                Some(_) => left += share.quantity.0 - self.refill(key, share, consumed),
            }
        }
        self.consume_for(key, left, consumed);
        // Excess units would have moved up to the lines that later undos have reopened.
        for (undo, mut quantity) in excess {
            for share in self.plants.freed_after(key, undo) {
                quantity -= self.refill(key, share.with_quantity(quantity.min(share.quantity.0)), consumed);
            }
        }
        allocations.retain(|it| !it.shares.is_empty() || it.source.is_none());
        consumed.merge_from(first);
        self.allocate(allocations, shipment, movement, consumed.lines_from(first), ended);
    }

    /// Counts a share against its line as far as there is room and the receiver is eligible. Returns the counted units.
    fn refill(&mut self, key: ReceiverKey, share: Share, consumed: &mut Consumed) -> u64 {
        let is_eligible = share.line.is_some_and(|line| self.group_of(key, line.customer).is_some());
        let Some((plan, line, quantity)) = share.on_line().filter(|_| is_eligible) else { return 0 };
        let at = self.plants.plans.line_slot(plan, line).expect("an allocated line exists");
        self.consume_line(at, quantity.0, consumed)
    }
}

impl Plants {
    /// Returns the number of units of a shipment's original that are in undone allocations.
    pub(super) fn undone_units(&self, shipment: &Shipment) -> u64 {
        let undone = self.allocations.get(shipment.key).iter().filter(|it| it.undoes(shipment));
        undone.fold(0, |sum, it| total(&it.shares).saturating_add(sum))
    }

    /// Returns the shares that were freed after the event `undo`, and that may concern a receiver, oldest first.
    fn freed_after(&self, key: ReceiverKey, undo: Sequence) -> Vec<Share> {
        let all = &self.allocations;
        let others =
            all.shared_since(key.of()).into_iter().flat_map(|_| all.of_item(key.of())).filter(|it| *it.0 != key);
        let allocations = all.get(key).iter().chain(others.flat_map(|it| it.1));
        let mut later: Vec<_> = allocations.filter(|it| it.is_undone && it.first > undo).collect();
        later.sort_by_key(|it| it.first);
        later.into_iter().flat_map(|it| &it.shares).copied().collect()
    }
}
