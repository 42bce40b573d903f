//! Models the lot resolution that the leader attaches to a command.

use counterfoil_core::command::{Body, Command, LotResolution, Material};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{AssetId, Code, Day};

use super::Model;
use super::transactions::Failure;

impl Model {
    pub(super) fn try_resolved(
        &mut self,
        sent: &Command,
        resolution: &LotResolution,
    ) -> Result<Vec<EventBody>, Failure> {
        if let Some(reason) = resolution.rejection.filter(|_| !self.is_dated_in_closed_period(sent)) {
            return Err(([self.rejection_reasons(sent), vec![reason]].concat(), None));
        }
        let mut command = sent.clone();
        match &mut command.body {
            Body::UndoCompletion(it) => it.lot = resolution.lot,
            Body::ReturnPurchase(it) => it.lot = resolution.lot,
            Body::ReturnMaterials(it) => it.material.lot = resolution.lot,
            Body::Disassemble(it) => {
                it.product.lot = resolution.lot;
                it.recovered = resolution.parts.iter().map(|part| part.material).collect();
            }
            other => panic!("{other:?} has no lots to resolve"),
        }
        let mut events = self.try_command(&command)?;
        let is_released = matches!(events.last(), Some(EventBody::PartsReleased(_)));
        events.insert(events.len() - usize::from(is_released), EventBody::LotsResolved(Box::new(resolution.clone())));
        Ok(events)
    }

    /// Returns the expiry dates that recovered parts pass to their lots. A lot keeps an earlier date.
    pub(super) fn inherited_dates(&self) -> Vec<(AssetId, Option<Code>, Day)> {
        let mut dates = Vec::new();
        for part in self.resolution.iter().flat_map(|resolution| &resolution.parts) {
            let Material { component, lot, .. } = part.material;
            let own = lot.and_then(|lot| self.terms(component, lot).expires);
            dates.extend(part.expires.filter(|day| own.is_none_or(|own| own > *day)).map(|day| (component, lot, day)));
        }
        dates
    }
}
