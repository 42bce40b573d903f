//! Models lot expiry and quarantine.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, DefinePlant, LotChange, SetLot};
use counterfoil_core::event::{BlockedBalance, BlockedStock, EventBody, LotExpired, LotSet};
use counterfoil_core::production::records::LotTerms;
use counterfoil_core::types::{AccountId, AssetId, Code, Day, Quantity};

use super::Model;
use super::lots::Lot;
use super::origins::{LOT_RULES, quarantined};
use super::work_orders::OpenOrder;

impl Model {
    pub(super) fn terms(&self, asset: AssetId, number: Code) -> LotTerms {
        let nothing = LotTerms { asset, number, expires: None, expired: false, quarantined: false };
        self.lot_terms.get(&(asset, number)).copied().unwrap_or(nothing)
    }

    /// Returns whether a lot is blocked: expired or in quarantine.
    pub(super) fn is_blocked_lot(&self, asset: AssetId, number: Code) -> bool {
        let terms = self.terms(asset, number);
        terms.expired || terms.quarantined
    }

    /// Returns the blocked quantity at a plant's location.
    pub(super) fn blocked(&self, account: AccountId, asset: AssetId) -> i128 {
        let own = |lot: &&Lot| (lot.account, lot.asset) == (account, asset) && self.is_blocked_lot(asset, lot.number);
        let is_location = self.plant_of(account).is_some();
        self.lots.iter().filter(own).filter(|_| is_location).map(|lot| lot.quantity).sum()
    }

    /// Returns the blocked stock in the balances that the current record changed, in one event for each location.
    pub(super) fn report_blocked_stock(&mut self) -> Vec<EventBody> {
        let mut by_location: BTreeMap<AccountId, Vec<BlockedBalance>> = BTreeMap::new();
        for (account, asset) in std::mem::take(&mut self.touched) {
            if self.has_blocked_lots(asset) && self.blocked(account, asset) > 0 {
                let quantity = Quantity(self.blocked(account, asset) as u64);
                by_location.entry(account).or_default().push(BlockedBalance { account, asset, quantity });
            }
        }
        by_location.into_values().map(|balances| EventBody::BlockedStock(BlockedStock { balances })).collect()
    }

    /// Returns the quantity that is neither reserved nor blocked.
    pub(super) fn unheld(&self, account: AccountId, asset: AssetId) -> i128 {
        let balance = self.balance(account, asset);
        balance.posted - balance.reserved - self.blocked(account, asset)
    }

    /// Returns the picking order of a lot: usable lots first, then earliest expiry, then oldest.
    pub(super) fn turn(&self, lot: &Lot) -> (bool, Day, u64, Code) {
        let last = self.terms(lot.asset, lot.number).expires.unwrap_or(Day(i32::MAX));
        (self.is_blocked_lot(lot.asset, lot.number), last, lot.since, lot.number)
    }

    pub(super) fn check_set_lot(&self, set: &SetLot, rejections: &mut Vec<Rejection>) {
        let known = self.assets.iter().any(|asset| asset.asset == set.asset);
        rejections.extend((!known).then_some(Rejection::UnknownAsset));
        self.check_tracked(set.asset, Some(set.lot), rejections);
    }

    pub(super) fn set_lot(&mut self, set: &SetLot) -> Vec<EventBody> {
        let SetLot { asset, lot, change } = *set;
        let mut terms = self.terms(asset, lot);
        match change {
            LotChange::Expires(day) => {
                terms.expires = day;
                terms.expired = day.is_some_and(|day| day.end() <= self.time);
            }
            LotChange::Quarantine(_) => {
                terms.quarantined = true;
                self.withdraw_releases(asset, lot);
            }
            LotChange::Release(_) => terms.quarantined = false,
        }
        let is_revived = self.level >= LOT_RULES && self.terms(asset, lot).expired && !terms.expired;
        let needs_quarantine = is_revived && !terms.quarantined;
        terms.quarantined |= is_revived;
        let mut events = self.put_terms(terms);
        events.push(EventBody::LotSet(Box::new(LotSet { terms, change })));
        events.extend(needs_quarantine.then(|| quarantined(terms, "EXPIRY-CHANGED")));
        events
    }

    pub(super) fn check_receipt_expiry(&self, asset: AssetId, lot: Code, day: Day, rejections: &mut Vec<Rejection>) {
        self.check_tracked(asset, Some(lot), rejections);
        let is_in = |open: &OpenOrder| {
            open.lots.iter().any(|issued| (issued.component, issued.number) == (asset, lot))
                || self.origins.undone.contains(&(open.order.id, asset, lot))
        };
        let is_held =
            self.lots.iter().any(|it| (it.asset, it.number) == (asset, lot)) || self.work_orders.iter().any(is_in);
        let differs = self.terms(asset, lot).expires.map_or(is_held, |known| known != day);
        rejections.extend(differs.then_some(Rejection::LotExpiryDiffers));
    }

    pub(super) fn set_receipt_expiry(&mut self, asset: AssetId, lot: Code, day: Day) -> Vec<EventBody> {
        self.set_lot(&SetLot { asset, lot, change: LotChange::Expires(Some(day)) })
    }

    /// Defines a plant. In a new location, neither blocked stock nor suspended credit can cover reservations.
    pub(super) fn define_plant(&mut self, new: &DefinePlant) -> Vec<EventBody> {
        let added: Vec<AccountId> = new.locations.iter().copied().filter(|it| self.plant_of(*it).is_none()).collect();
        let mut events = vec![self.define(&Body::DefinePlant(new.clone()))];
        for location in added {
            let assets = self.balances.keys().filter(|key| key.0 == location && self.has_blocked_lots(key.1));
            for asset in assets.map(|key| key.1).collect::<Vec<_>>() {
                self.lose_holds(location, asset, -self.unheld(location, asset), &mut events);
            }
        }
        events
    }

    pub(super) fn expire_lot(&mut self, asset: AssetId, number: Code) -> Vec<EventBody> {
        let terms = LotTerms { expired: true, ..self.terms(asset, number) };
        let mut events = self.put_terms(terms);
        events.push(EventBody::LotExpired(Box::new(LotExpired { terms })));
        events
    }

    /// Stores a lot's terms. If the lot becomes expired or quarantined, its units can no longer cover reservations.
    pub(super) fn put_terms(&mut self, terms: LotTerms) -> Vec<EventBody> {
        let (asset, number) = (terms.asset, terms.number);
        let was_bad = self.is_blocked_lot(asset, number);
        let before = self.terms(asset, number);
        if terms.expired && !before.expired || terms.quarantined && !before.quarantined {
            self.withdraw_releases(asset, number);
        }
        self.lot_terms.insert((asset, number), terms);
        let mut events = Vec::new();
        let mut locations: Vec<AccountId> = self.plants.iter().flat_map(|plant| plant.locations.clone()).collect();
        locations.sort_unstable();
        let turned_bad = self.is_blocked_lot(asset, number) && !was_bad;
        let suppliers = self.origins.sent_back.iter().filter(|it| turned_bad && (it.0, it.1) == (asset, number));
        self.origins.receivers.extend(suppliers.map(|it| (it.2, asset)));
        for location in locations.into_iter().filter(|_| turned_bad) {
            if self.level >= LOT_RULES || self.lot_quantity(location, asset, number) > 0 {
                let missing = -self.unheld(location, asset);
                self.lose_holds(location, asset, missing, &mut events);
            }
        }
        events
    }
}
