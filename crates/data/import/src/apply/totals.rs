//! Reads the result of a parts import back from the ledger.

use std::collections::BTreeMap;

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api};

use crate::apply::prepared::PreparedImport;
use crate::base::error::ImportError;
use crate::base::report::ControlTotal;
use crate::interpret::catalogue::PartKey;

/// What the files say that the ledger holds after the import.
pub struct Expectation {
    plant_id: u32,
    /// By item and location: the quantity, its unit and its scale.
    stock: BTreeMap<(u32, u64), (i128, String, u32)>,
    /// The product, the version and the number of lines of each new bill of materials.
    boms: Vec<(u32, u32, usize)>,
}

impl Expectation {
    pub fn of(import: &PreparedImport) -> Self {
        let PreparedImport { catalogue, parts, work, .. } = import;
        let keys: BTreeMap<u32, &PartKey> = parts.ids.iter().map(|(key, id)| (*id, key)).collect();
        let mut stock = BTreeMap::new();
        for count in &work.stock {
            let key = keys[&count.asset_id];
            let empty = || (0, catalogue.parts[key].unit.clone(), parts.scales[key]);
            stock.entry((count.asset_id, count.location_id)).or_insert_with(empty).0 += i128::from(count.counted);
        }
        let mut boms = Vec::new();
        for step in &work.boms {
            if let Body::DefineBom(bom) = &step.body {
                boms.push((bom.product_id, bom.version, catalogue.boms[keys[&bom.product_id]].lines.len()));
            }
        }
        Self { plant_id: work.counts.plant_id, stock, boms }
    }

    pub async fn compare(self, client: &Client) -> Result<Vec<ControlTotal>, ImportError> {
        let mut totals = if self.stock.is_empty() { Vec::new() } else { self.stock_by_unit(client).await? };
        let mut lines = ControlTotal::new("lines of new bills of materials".to_owned(), 0);
        for &(product_id, version, count) in &self.boms {
            let boms = client.list(api::ListBomsRequest { product_id, ..Default::default() }).await?;
            lines.in_files += count as i128;
            lines.in_ledger +=
                boms.iter().filter(|bom| bom.version == version).flat_map(|bom| &bom.lines).count() as i128;
        }
        totals.extend((!self.boms.is_empty()).then_some(lines));
        Ok(totals)
    }

    async fn stock_by_unit(&self, client: &Client) -> Result<Vec<ControlTotal>, ImportError> {
        let mut on_hand = BTreeMap::new();
        for level in client.list(api::ListStockRequest { plant_id: self.plant_id, ..Default::default() }).await? {
            on_hand.extend(level.locations.iter().map(|at| ((level.asset_id, at.location_id), i128::from(at.on_hand))));
        }
        let finest = self.stock.values().map(|(.., scale)| *scale).max().unwrap_or(0);
        let mut totals = BTreeMap::new();
        for (key, (counted, unit, scale)) in &self.stock {
            let unit = if unit.is_empty() { "units" } else { unit };
            let total = totals.entry(unit).or_insert_with(|| ControlTotal::new(format!("stock in {unit}"), finest));
            let factor = 10_i128.pow(finest - scale);
            total.in_files += counted * factor;
            total.in_ledger += on_hand.get(key).unwrap_or(&0) * factor;
        }
        Ok(totals.into_values().collect())
    }
}
