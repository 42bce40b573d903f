//! The events that the model copies from the core instead of predicting them: blocked stock and changes in value. The
//! model needs them to keep its sequence numbers in step. The fold and the tests in `value` check their content.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Revaluation, RevalueStock};
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::types::{AccountId, AssetId, PlantId, Quantity, Sequence, ValueStage};

use super::Model;

impl Model {
    /// Notes the events of a record that the model is about to predict.
    pub fn preview(&mut self, record: &Record) {
        for (sequence, body, _) in record.view().events() {
            match body {
                EventBody::BlockedStock(_) | EventBody::StockValued(_) => {
                    self.previewed.insert(sequence.0, body.clone());
                }
                EventBody::LotSet(it) if sequence > record.sequence && it.terms.quarantined => {
                    self.origins.previewed.insert((it.terms.asset, it.terms.number.to_string()));
                }
                EventBody::Rejected(it)
                    if matches!(
                        it.reason,
                        Rejection::UnknownDelivery | Rejection::GoodsReturned | Rejection::DemandRefilled
                    ) =>
                {
                    let leg = record
                        .view()
                        .bodies()
                        .find_map(|it| if let EventBody::LegRejected(leg) = it { Some(*leg) } else { None });
                    self.delivery_rejections.push((sequence.0, it.reason, leg))
                }
                EventBody::Rejected(it)
                    if matches!(it.reason, Rejection::InsufficientAvailable | Rejection::LotBlocked) =>
                {
                    let figures = it.figures.to_vec();
                    self.origins.rejections.extend(record.origin.map(|origin| (origin.key, figures)));
                }
                _ => {}
            }
        }
    }

    /// Appends the events that end a record.
    pub fn finish_record(&mut self, events: &mut Vec<EventBody>) {
        self.deliver(events);
        while let Some(event) = self.previewed.remove(&(self.sequence + events.len() as u64 + 1)) {
            if let EventBody::StockValued(valued) = &event {
                for it in valued.changes.iter().filter(|it| it.stage == ValueStage::Stock) {
                    *self.stock_values.entry((it.plant, it.item)).or_default() += it.change.value;
                }
            }
            events.push(event);
        }
    }

    pub(super) fn check_delivery(
        &self,
        _item: AssetId,
        _account: AccountId,
        _delivery: Sequence,
        _quantity: Quantity,
        rejections: &mut Vec<Rejection>,
    ) {
        rejections.extend(self.copied(Rejection::UnknownDelivery));
    }

    pub(super) fn copied(&self, reason: Rejection) -> Option<Rejection> {
        self.delivery_rejections.contains(&(self.sequence + 1, reason, None)).then_some(reason)
    }

    pub(super) fn check_stock_key(&self, plant: PlantId, item: AssetId, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.plants.iter().all(|it| it.plant != plant).then_some(Rejection::UnknownPlant));
        rejections.extend(self.items.iter().all(|it| it.asset != item).then_some(Rejection::UnknownItem));
    }

    pub(super) fn check_revalue(&self, revalue: &RevalueStock, rejections: &mut Vec<Rejection>) {
        let RevalueStock { plant, item, change, .. } = *revalue;
        self.check_stock_key(plant, item, rejections);
        let locations = self.plants.iter().filter(|it| it.plant == plant).flat_map(|it| &it.locations);
        let quantity: i128 = locations.map(|location| self.balance(*location, item).posted).sum();
        let value = self.stock_values.get(&(plant, item)).copied().unwrap_or(0);
        let is_negative = matches!(change, Revaluation::By(amount) if value + i128::from(amount.0) < 0);
        rejections.extend((quantity <= 0 || is_negative).then_some(Rejection::NothingToRevalue));
        if let Revaluation::Price(price) = change {
            let fits = price.is_valid() && price.total(Quantity(quantity.max(0) as u64)) < 1 << 63;
            rejections.extend((!fits).then_some(Rejection::Overflow));
        }
    }
}
