//! Models plants, items, bills of materials and stock movements.

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AdjustStock, Body, CountStock, DefineBom, DefineItem, DefinePlant, IssueStock, MoveStock, Receipt, ScrapStock,
};
use counterfoil_core::event::{EventBody, StockMoved};
use counterfoil_core::types::{AccountId, AssetId, Day, PlantId, Quantity, StockMoveKind};

use super::Model;
use super::origins::Provenance;

impl Model {
    pub(super) fn plant(&self, id: PlantId) -> Option<&DefinePlant> {
        self.plants.iter().find(|plant| plant.plant == id)
    }

    /// Returns the plant that has this account as a location.
    pub(super) fn plant_of(&self, location: AccountId) -> Option<&DefinePlant> {
        self.plants.iter().find(|plant| plant.locations.contains(&location))
    }

    pub(super) fn item(&self, asset: AssetId) -> Option<&DefineItem> {
        self.items.iter().find(|item| item.asset == asset)
    }

    pub(super) fn boms_of(&self, product: AssetId) -> impl Iterator<Item = &DefineBom> {
        self.boms.iter().filter(move |bom| bom.product == product)
    }

    /// Returns the version in effect on a day: the latest that has started, or else the earliest.
    pub(super) fn bom_on(&self, product: AssetId, day: Day) -> Option<&DefineBom> {
        let begun = self.boms_of(product).filter(|bom| bom.from <= day).max_by_key(|bom| bom.from);
        begun.or_else(|| self.boms_of(product).min_by_key(|bom| bom.from))
    }

    /// Returns the number of component levels below an item, across all versions.
    pub(super) fn height(&self, item: AssetId) -> u32 {
        let lines = self.boms_of(item).flat_map(|bom| &bom.lines);
        lines.map(|line| self.height(line.component) + 1).max().unwrap_or(0)
    }

    /// Returns whether `product` is `from` or one of its direct or indirect components.
    fn reaches(&self, from: AssetId, product: AssetId) -> bool {
        let mut lines = self.boms_of(from).flat_map(|bom| &bom.lines);
        from == product || lines.any(|line| self.reaches(line.component, product))
    }

    pub(super) fn check_definition(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::DefinePlant(new) => self.check_plant(new, rejections),
            Body::SetCalendar(set) => {
                rejections.extend(self.plant(set.plant).is_none().then_some(Rejection::UnknownPlant));
                let can_be = (1..=127).contains(&set.weekdays) && set.seconds_per_day > 0;
                let in_order = set.holidays.windows(2).all(|pair| pair[0] < pair[1]);
                rejections.extend((!can_be || !in_order).then_some(Rejection::Overflow));
            }
            Body::DefineItem(new) => self.check_item(new, rejections),
            Body::DefineBom(new) => self.check_bom(new, rejections),
            other => unreachable!("{other:?} is not a definition"),
        }
    }

    fn check_plant(&self, new: &DefinePlant, rejections: &mut Vec<Rejection>) {
        let taken = self.plants.iter().any(|other| other.plant != new.plant && other.name == new.name);
        rejections.extend(taken.then_some(Rejection::PlantNameTaken));
        for account in [new.production, new.scrap, new.adjustment] {
            self.check_active(account, rejections);
            let holds_lots =
                self.balances.iter().any(|(key, it)| key.0 == account && it.posted > 0 && self.is_tracked(key.1));
            let is_free = self.level >= 5 && !holds_lots && self.plant_of(account).is_none();
            let is_issuer =
                self.accounts.get(&account).is_some_and(|it| it.keeps_no_lots || it.is_debit_normal() && is_free);
            rejections.extend((!is_issuer).then_some(Rejection::NotAnIssuer));
        }
        let kept = self.plant(new.plant).map_or(&[][..], |plant| &plant.locations);
        for (index, location) in new.locations.iter().enumerate() {
            if !kept.contains(location) {
                self.check_active(*location, rejections);
            }
            let is_issuer = self.accounts.get(location).is_some_and(|account| account.keeps_no_lots)
                || [new.production, new.scrap, new.adjustment].contains(location);
            rejections.extend(is_issuer.then_some(Rejection::IssuerAsLocation));
            let others = self.plant_of(*location).is_some_and(|plant| plant.plant != new.plant);
            let twice = new.locations[..index].contains(location);
            rejections.extend((others || twice).then_some(Rejection::LocationInUse));
        }
        let loses = kept.iter().any(|location| !new.locations.contains(location));
        rejections.extend(loses.then_some(Rejection::LocationInUse));
    }

    fn check_item(&self, new: &DefineItem, rejections: &mut Vec<Rejection>) {
        for asset in [new.asset, new.currency] {
            let known = self.assets.iter().any(|known| known.asset == asset);
            rejections.extend((!known).then_some(Rejection::UnknownAsset));
        }
        match self.item(new.asset) {
            Some(old) if (old.currency, old.lot_tracked) != (new.currency, new.lot_tracked) => {
                rejections.push(Rejection::ItemFixed);
            }
            Some(_) => {}
            None => {
                let had = self.balances.keys().any(|(_, asset)| *asset == new.asset);
                rejections.extend((new.lot_tracked && had).then_some(Rejection::AssetInUse));
            }
        }
    }

    fn check_bom(&self, new: &DefineBom, rejections: &mut Vec<Rejection>) {
        let currency = self.item(new.product).map(|item| item.currency);
        rejections.extend(currency.is_none().then_some(Rejection::UnknownItem));
        let exists = self.boms_of(new.product).any(|bom| bom.version == new.version);
        rejections.extend(exists.then_some(Rejection::BomExists));
        let taken = self.boms_of(new.product).any(|bom| bom.from == new.from);
        rejections.extend(taken.then_some(Rejection::BomDateTaken));
        for line in &new.lines {
            match self.item(line.component) {
                None => rejections.push(Rejection::UnknownItem),
                Some(item) => {
                    rejections.extend((Some(item.currency) != currency).then_some(Rejection::CurrencyDiffers))
                }
            }
            rejections.extend(self.reaches(line.component, new.product).then_some(Rejection::BomCycle));
        }
        for (index, by_product) in new.by_products.iter().enumerate() {
            rejections.extend(self.item(by_product.asset).is_none().then_some(Rejection::UnknownItem));
            let twice = new.by_products[..index].iter().any(|other| other.asset == by_product.asset);
            rejections.extend((twice || by_product.asset == new.product).then_some(Rejection::SameAsset));
        }
    }

    pub(super) fn define(&mut self, body: &Body) -> EventBody {
        if let Body::DefineItem(new) = body {
            self.fine_costs.remove(&new.asset);
        }
        match body {
            Body::DefinePlant(new) => {
                let mut new = new.clone();
                super::admin::assign_id(&mut new.plant.0, self.plants.len());
                self.plants.retain(|plant| plant.plant != new.plant);
                self.plants.push(new.clone());
                for account in [new.production, new.scrap, new.adjustment] {
                    self.accounts.get_mut(&account).expect("checked").keeps_no_lots = true;
                }
                EventBody::PlantDefined(new)
            }
            Body::SetCalendar(set) => {
                self.planning_changed = self.sequence + 1;
                self.calendars.retain(|calendar| calendar.plant != set.plant);
                self.calendars.push(set.clone());
                EventBody::CalendarSet(set.clone())
            }
            Body::DefineItem(new) => {
                self.planning_changed = self.sequence + 1;
                // A redefined item keeps its position.
                match self.items.iter_mut().find(|item| item.asset == new.asset) {
                    Some(old) => *old = new.clone(),
                    None => self.items.push(new.clone()),
                }
                EventBody::ItemDefined(new.clone())
            }
            Body::DefineBom(new) => {
                self.planning_changed = self.sequence + 1;
                self.boms.push((**new).clone());
                EventBody::BomDefined(new.clone())
            }
            other => unreachable!("{other:?} is not a definition"),
        }
    }

    fn check_location(&self, location: AccountId, rejections: &mut Vec<Rejection>) {
        self.check_known(location, rejections);
        rejections.extend(self.plant_of(location).is_none().then_some(Rejection::NotALocation));
    }

    pub(super) fn check_stock(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        match body {
            Body::MoveStock(MoveStock { from, to, .. }) => {
                self.check_location(*from, rejections);
                self.check_location(*to, rejections);
            }
            Body::CountStock(CountStock { location, asset, lot, .. }) => {
                self.check_location(*location, rejections);
                let known = self.assets.iter().any(|known| known.asset == *asset);
                rejections.extend((!known).then_some(Rejection::UnknownAsset));
                self.check_tracked(*asset, *lot, rejections);
            }
            Body::ReceiveGoods(goods) if let Receipt::Stock(it) = &goods.receipt => {
                self.check_location(it.location, rejections)
            }
            Body::IssueStock(IssueStock { location, .. })
            | Body::AdjustStock(AdjustStock { location, .. })
            | Body::ScrapStock(ScrapStock { location, .. }) => self.check_location(*location, rejections),
            other => unreachable!("{other:?} is not a stock movement"),
        }
        if rejections.is_empty() {
            self.check_goods(&self.stock_move(body), rejections);
        }
    }

    /// Returns the movement that a command requests. Its locations must exist.
    pub(super) fn stock_move(&self, body: &Body) -> StockMoved {
        let of = |location| self.plant_of(location).expect("checked");
        let (counted, reason, lot) = (None, None, None);
        let moved = |kind, location, from, to, asset, quantity| StockMoved {
            kind,
            location,
            from,
            to,
            asset,
            quantity,
            counted,
            lot,
            reason,
            cancels: None,
            order_line: None,
        };
        match body {
            Body::ReceiveGoods(goods) if let Receipt::Stock(it) = &goods.receipt => {
                let moved = moved(StockMoveKind::Receipt, it.location, it.from, it.location, it.asset, it.quantity);
                StockMoved { lot: it.lot, ..moved }
            }
            Body::IssueStock(it) => {
                let moved = moved(StockMoveKind::Issue, it.location, it.location, it.to, it.asset, it.quantity);
                StockMoved { lot: it.lot, order_line: it.order_line, ..moved }
            }
            Body::ScrapStock(it) => {
                let to = of(it.location).scrap;
                let moved = moved(StockMoveKind::Scrap, it.location, it.location, to, it.asset, it.quantity);
                StockMoved { lot: it.lot, reason: Some(it.reason), ..moved }
            }
            Body::MoveStock(it) => {
                let moved = moved(StockMoveKind::Move, it.from, it.from, it.to, it.asset, it.quantity);
                StockMoved { lot: it.lot, ..moved }
            }
            Body::AdjustStock(it) => {
                let (more, quantity) = (it.difference.0 > 0, Quantity(it.difference.0.unsigned_abs()));
                let (from, to) = self.against(it.location, more);
                let moved = moved(StockMoveKind::Adjustment, it.location, from, to, it.asset, quantity);
                StockMoved { lot: it.lot, reason: Some(it.reason), ..moved }
            }
            Body::CountStock(it) => {
                let all = self.balance(it.location, it.asset).posted;
                let there = it.lot.map_or(all, |lot| self.lot_quantity(it.location, it.asset, lot));
                let difference = i128::from(it.counted.0) - there;
                let (from, to) = self.against(it.location, difference > 0);
                let quantity = Quantity(difference.unsigned_abs() as u64);
                let moved = moved(StockMoveKind::Count, it.location, from, to, it.asset, quantity);
                StockMoved { lot: it.lot, reason: Some(it.reason), counted: Some(it.counted), ..moved }
            }
            other => unreachable!("{other:?} is not a stock movement"),
        }
    }

    /// Returns the source and destination accounts of an adjustment for a surplus (`more`) or a deficit.
    fn against(&self, location: AccountId, more: bool) -> (AccountId, AccountId) {
        let adjustment = self.plant_of(location).expect("checked").adjustment;
        if more { (adjustment, location) } else { (location, adjustment) }
    }

    /// Checks that the source can supply the quantity. Blocked stock is never reserved, so all of it can be moved.
    pub(super) fn check_given(
        &self,
        from: AccountId,
        asset: AssetId,
        quantity: i128,
        is_blocked_lot: bool,
        rejections: &mut Vec<Rejection>,
    ) {
        if !is_blocked_lot {
            let is_plant_account = self.accounts.get(&from).is_some_and(|it| it.keeps_no_lots);
            if !is_plant_account || self.balance(from, asset).may_issue == Some(false) {
                self.check_spend(from, asset, quantity, rejections);
            }
            return;
        }
        let balance = self.balance(from, asset);
        let there = balance.posted - balance.reserved + balance.credit;
        rejections.extend((there < quantity).then_some(Rejection::InsufficientAvailable));
    }

    pub(super) fn check_goods(&self, moved: &StockMoved, rejections: &mut Vec<Rejection>) {
        let StockMoved { kind, from, to, asset, quantity, lot, .. } = *moved;
        if quantity.0 == 0 {
            // A count that matches the balance moves nothing.
            return rejections.extend((kind != StockMoveKind::Count).then_some(Rejection::Overflow));
        }
        rejections.extend((from == to).then_some(Rejection::SameAccount));
        let known = self.assets.iter().any(|known| known.asset == asset);
        rejections.extend((!known).then_some(Rejection::UnknownAsset));
        self.check_active(from, rejections);
        self.check_active(to, rejections);
        self.check_allowed(to, asset, rejections);
        let is_blocked_lot =
            lot.is_some_and(|number| self.is_blocked_lot(asset, number)) && self.plant_of(from).is_some();
        let is_use = [StockMoveKind::Receipt, StockMoveKind::Issue].contains(&kind);
        rejections.extend((is_blocked_lot && is_use).then_some(Rejection::LotBlocked));
        if self.is_write_off(moved) {
            self.check_on_hand(moved, rejections);
        } else if kind != StockMoveKind::Receipt || !self.supplies([from, to], asset) {
            self.check_given(from, asset, quantity.0.into(), is_blocked_lot, rejections);
        }
        if !is_blocked_lot && ![StockMoveKind::Adjustment, StockMoveKind::Count, StockMoveKind::Scrap].contains(&kind) {
            self.check_outflow(from, Some(to), asset, quantity.0.into(), rejections);
        }
        if self.supplies([from, to], asset) && self.balance(from, asset).posted <= 0 {
            self.check_tracked(asset, lot, rejections);
        } else {
            self.check_lot(from, asset, lot, quantity.0.into(), rejections);
        }
        if is_use || [StockMoveKind::Move, StockMoveKind::Disassembly].contains(&kind) {
            self.check_position(to, asset, quantity.0.into(), rejections);
        }
    }

    pub(super) fn move_stock(&mut self, body: &Body) -> EventBody {
        let moved = self.stock_move(body);
        if matches!(body, Body::CountStock(_) | Body::AdjustStock(_)) && self.blocked(moved.to, moved.asset) > 0 {
            self.origins.next = Some(Provenance::NextToBlocked);
        }
        self.put_goods(moved)
    }

    pub(super) fn put_goods(&mut self, moved: StockMoved) -> EventBody {
        let StockMoved { from, to, asset, quantity, lot, .. } = moved;
        if quantity.0 > 0 {
            self.name_lot(asset, lot);
            self.change(from, asset, -i128::from(quantity.0), 0);
            self.change(to, asset, quantity.0.into(), 0);
        }
        EventBody::StockMoved(Box::new(moved))
    }
}
