//! Reads the result of a parts import back from the ledger.

use std::collections::BTreeMap;

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api};

use crate::apply::prepared::PreparedImport;
use crate::apply::stock::load_levels;
use crate::apply::work::Count;
use crate::base::{ControlTotal, ImportError};
use crate::interpret::PartKey;

impl PreparedImport {
    /// Compares the files' stock and bills of materials with the ledger's.
    pub(crate) async fn totals(&self, client: &Client) -> Result<Vec<ControlTotal>, ImportError> {
        let keys: BTreeMap<u32, &PartKey> = self.parts.ids.iter().map(|(key, id)| (*id, key)).collect();
        let mut totals = self.stock_by_unit(client, &keys).await?;
        totals.extend(self.stock_value(client).await?);
        let mut lines = ControlTotal::new("lines of new bills of materials".to_owned(), 0);
        for step in &self.work.boms {
            let Body::DefineBom(new) = &step.body else { continue };
            let boms = client.list(api::ListBomsRequest { product_id: new.product_id, ..Default::default() }).await?;
            let stored = boms.iter().find(|bom| bom.version == new.version);
            lines.in_files += self.catalogue.boms[keys[&new.product_id]].lines.len() as i128;
            lines.in_ledger += stored.map_or(0, |bom| bom.lines.len()) as i128;
        }
        totals.extend((!self.work.boms.is_empty()).then_some(lines));
        Ok(totals)
    }

    /// Compares the value of the priced stock with the plant's value of the same items.
    async fn stock_value(&self, client: &Client) -> Result<Vec<ControlTotal>, ImportError> {
        if self.work.stock.iter().all(|count| count.value.is_none()) {
            return Ok(Vec::new());
        }
        let request = api::ListStockValueRequest {
            plant_id: self.site.plant.plant_id,
            moving_average: true,
            ..Default::default()
        };
        let mut values: BTreeMap<u32, i64> =
            client.list(request).await?.iter().map(|it| (it.item_id, it.closing_value)).collect();
        let mut totals = BTreeMap::new();
        for count in &self.work.stock {
            let Some((value, api::Asset { code, scale, .. })) = &count.value else { continue };
            let total =
                totals.entry(code).or_insert_with(|| ControlTotal::new(format!("stock value in {code}"), *scale));
            total.in_files = total.in_files.saturating_add(*value);
            total.in_ledger += values.remove(&count.asset_id).map_or(0, i128::from);
        }
        Ok(totals.into_values().collect())
    }

    async fn stock_by_unit(
        &self,
        client: &Client,
        keys: &BTreeMap<u32, &PartKey>,
    ) -> Result<Vec<ControlTotal>, ImportError> {
        let scale = |count: &Count| self.parts.scales[keys[&count.asset_id]];
        let Some(finest) = self.work.stock.iter().map(scale).max() else { return Ok(Vec::new()) };
        let mut levels = load_levels(client, self.site.plant.plant_id).await?;
        let mut totals = BTreeMap::new();
        for count in &self.work.stock {
            let unit = &self.catalogue.parts[keys[&count.asset_id]].unit;
            let unit = if unit.is_empty() { "units" } else { unit };
            let total = totals.entry(unit).or_insert_with(|| ControlTotal::new(format!("stock in {unit}"), finest));
            let factor = 10_i128.pow(finest - scale(count));
            // A location's stock counts once, however many lots it has.
            let on_hand = levels.remove(&(count.asset_id, count.location_id)).map_or(0, |level| level.on_hand);
            total.in_files += i128::from(count.counted) * factor;
            total.in_ledger += i128::from(on_hand) * factor;
        }
        Ok(totals.into_values().collect())
    }
}
