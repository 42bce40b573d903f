//! A small manufacturing plant for load generators: two parts, one product made from them, and two locations. The ids
//! are fixed, so a later run reuses the data of an earlier one.

use crate::{ClusterError, fixture};
use api::command::Body;
use counterfoil_client::{Client, api, derived_id};

/// The ids of the plant, its items and its accounts.
#[derive(Debug, Clone, Copy)]
pub struct FixturePlant {
    /// The name from which asset codes and command ids are derived.
    pub purpose: &'static str,
    /// The plant's id.
    pub plant: u32,
    /// The currency of the standard costs.
    pub money: u32,
    /// A lot-tracked part. Each product requires 2 units.
    pub tracked: u32,
    /// A part without lot tracking. Each product requires 3 units plus 10% attrition.
    pub plain: u32,
    /// The lot-tracked product.
    pub product: u32,
    /// The issuer account for production, scrap and adjustments.
    pub issuer: u64,
    /// The issuer account that supplies the parts.
    pub supplier: u64,
    /// The location that stores the parts.
    pub shelf: u64,
    /// The location that receives the products.
    pub yard: u64,
    /// The initial stock of each part.
    pub parts: u64,
}

impl FixturePlant {
    /// Creates the plant unless it already exists. The currency must exist.
    pub async fn prepare(&self, client: &Client) -> Result<(), ClusterError> {
        let command = |(name, body): (&str, Body)| {
            fixture::command(derived_id(&[b"works", self.purpose.as_bytes(), name.as_bytes()]), body)
        };
        // The last setup command adds this part to the shelf, so a balance shows that the setup is complete. Retrying
        // the commands would fail once the key window has passed.
        if fixture::has_balances(client, self.shelf, [self.plain]).await {
            return Ok(());
        }
        fixture::prepare(client, self.bodies().into_iter().map(command)).await
    }

    fn bodies(&self) -> Vec<(&'static str, Body)> {
        let prefix = self.purpose.to_uppercase();
        let asset = |asset_id, what: &str, kind: api::AssetKind| {
            let code = format!("{prefix}-{what}");
            Body::CreateAsset(api::CreateAsset { asset_id, code, scale: 0, kind: kind.into() })
        };
        let account = |account_id, issuer| {
            Body::CreateAccount(api::CreateAccount { account_id, issuer, ..api::CreateAccount::default() })
        };
        let item = |asset_id, source: api::Source, lot_tracked| {
            Body::DefineItem(api::DefineItem {
                asset_id,
                source: source.into(),
                standard_cost: 7,
                currency_asset_id: self.money,
                lot_tracked,
                ..api::DefineItem::default()
            })
        };
        let line = |component_id, quantity, attrition| api::BomLine {
            component_id,
            quantity,
            attrition,
            ..api::BomLine::default()
        };
        let bom = api::DefineBom {
            product_id: self.product,
            version: 1,
            output: 1,
            lines: vec![line(self.tracked, 2, 0), line(self.plain, 3, 100_000)],
            ..api::DefineBom::default()
        };
        let plant = api::DefinePlant {
            plant_id: self.plant,
            name: format!("{prefix}-WORKS"),
            production_account_id: self.issuer,
            scrap_account_id: self.issuer,
            adjustment_account_id: self.issuer,
            location_ids: vec![self.shelf, self.yard],
        };
        vec![
            ("tracked", asset(self.tracked, "PART-A", api::AssetKind::Material)),
            ("plain", asset(self.plain, "PART-B", api::AssetKind::Material)),
            ("product", asset(self.product, "PRODUCT", api::AssetKind::Product)),
            ("issuer", account(self.issuer, true)),
            ("supplier", account(self.supplier, true)),
            ("shelf", account(self.shelf, false)),
            ("yard", account(self.yard, false)),
            ("item tracked", item(self.tracked, api::Source::Buy, true)),
            ("item plain", item(self.plain, api::Source::Buy, false)),
            ("item product", item(self.product, api::Source::Make, true)),
            ("plant", Body::DefinePlant(plant)),
            ("bom", Body::DefineBom(bom)),
            ("parts tracked", self.receive(self.tracked, self.parts)),
            ("parts plain", self.receive(self.plain, self.parts)),
        ]
    }

    /// Builds a command that receives parts from the supplier.
    pub fn receive(&self, asset_id: u32, quantity: u64) -> Body {
        let (location_id, from_account_id, lot) = (self.shelf, self.supplier, String::new());
        Body::ReceiveStock(api::ReceiveStock { location_id, asset_id, quantity, from_account_id, lot })
    }

    /// Builds a command that creates a work order, with parts from `shelf` and output to `yard`.
    pub fn create(&self, quantity: u64, backflush: bool) -> Body {
        Body::CreateWorkOrder(api::CreateWorkOrder {
            plant_id: self.plant,
            product_id: self.product,
            quantity,
            location_id: self.shelf,
            output_id: self.yard,
            start_day: 1,
            due_day: 2,
            backflush,
            ..api::CreateWorkOrder::default()
        })
    }

    /// Builds a command that reports `good` finished units of a work order.
    pub fn complete(work_order_id: u64, good: u64) -> Body {
        Body::CompleteWorkOrder(api::CompleteWorkOrder { work_order_id, good, ..api::CompleteWorkOrder::default() })
    }

    /// Builds a command that holds, resumes, cancels or closes a work order. Unused materials return to stock.
    pub fn set(work_order_id: u64, change: api::WorkOrderChange) -> Body {
        let unused_materials = api::UnusedMaterials::Return.into();
        Body::SetWorkOrder(api::SetWorkOrder { work_order_id, change: change.into(), unused_materials })
    }
}
