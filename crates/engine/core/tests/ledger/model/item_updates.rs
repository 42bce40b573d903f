//! Models updates of single fields of an item.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, DefineItem, DescribeItem, UpdateItem};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::Price;

use super::Model;

const MILLION: u64 = 1_000_000;

impl Model {
    pub(super) fn check_update(&self, update: &UpdateItem, rejections: &mut Vec<Rejection>) {
        self.check_describe(&update.describe, rejections);
        let suppliers = update.describe.suppliers.as_ref().or(self.suppliers.get(&update.describe.asset));
        let prices = update.exact_prices.as_deref().unwrap_or_default();
        for exact in prices {
            let Some(supplier) = suppliers.into_iter().flatten().find(|it| it.account == exact.supplier) else {
                rejections.push(Rejection::UnknownAccount);
                continue;
            };
            let own = prices.iter().filter(|it| it.supplier == exact.supplier).map(|it| it.from);
            let times = own.chain(supplier.prices.iter().map(|it| it.from)).filter(|from| *from == exact.from).count();
            rejections.extend((times > 1 || !exact.price.is_valid()).then_some(Rejection::Overflow));
        }
    }

    pub(super) fn update_item(&mut self, update: &UpdateItem) -> Vec<EventBody> {
        let asset = update.describe.asset;
        let mut before = self.item(asset).expect("checked").clone();
        let fine = self.fine_costs.get(&asset).copied();
        before.standard_cost = fine.map_or(before.standard_cost, |fine| Price((fine + MILLION / 2) / MILLION));
        let fraction = fine.filter(|fine| !fine.is_multiple_of(MILLION));
        let kept = fraction.filter(|_| update.standard_cost.is_none());
        let after = DefineItem {
            source: update.source.unwrap_or(before.source),
            lead_days: update.lead_days.unwrap_or(before.lead_days),
            lot_rule: update.lot_rule.unwrap_or(before.lot_rule),
            safety_stock: update.safety_stock.unwrap_or(before.safety_stock),
            reorder_point: update.reorder_point.unwrap_or(before.reorder_point),
            standard_cost: update.standard_cost.unwrap_or(before.standard_cost),
            phantom: update.phantom.unwrap_or(before.phantom),
            ..before
        };

        self.exact_prices.extend(update.exact_prices.clone().map(|prices| (asset, prices)));
        let mut events = vec![EventBody::ItemUpdated(Box::new(update.clone()))];
        let mut describe = update.describe.clone();
        // Each part of the update derives its event's number from `self.sequence`, so advance it for each part.
        let start = self.sequence;
        if after != before || kept != fraction {
            self.sequence += 1;
            events.push(self.define(&Body::DefineItem(after)));
            describe.fine_cost = describe.fine_cost.or(kept);
        }
        if describe != (DescribeItem { asset, ..DescribeItem::default() }) {
            self.sequence += 1;
            events.push(self.set_master_data(&Body::from(describe)));
        }
        self.sequence = start;
        events
    }
}
