//! The ledger's assets, items, plants and bills of materials, loaded before any command is sent.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::{Client, ClientError, api};
use futures::{StreamExt as _, TryStreamExt as _};

use crate::base::ImportError;
use crate::notation::alike;

/// The maximum number of concurrent queries.
pub const QUERIES_IN_FLIGHT: usize = 32;

/// The parts of the ledger's state that an import depends on.
#[derive(Debug, Default)]
pub struct LedgerState {
    /// Assets, by id.
    pub assets: BTreeMap<u32, api::Asset>,
    /// Asset ids, by code.
    codes: BTreeMap<String, u32>,
    /// Items, by asset.
    pub items: BTreeMap<u32, api::Item>,
    /// Plants.
    pub plants: Vec<api::Plant>,
    /// The user's permissions.
    pub caller: api::GetCallerResponse,
    /// All versions of the loaded bills of materials, by product.
    boms: BTreeMap<u32, Vec<api::Bom>>,
}

/// Converts a `NOT_FOUND` error to `None`.
pub fn found<T>(response: Result<T, ClientError>) -> Result<Option<T>, ClientError> {
    match response {
        Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => Ok(None),
        response => response.map(Some),
    }
}

impl LedgerState {
    /// Loads everything except bills of materials.
    pub async fn load(client: &Client) -> Result<Self, ImportError> {
        let items = client.list(api::ListItemsRequest::default()).await?;
        let items = items.into_iter().map(|item| (item.asset_id, item)).collect();
        let plants = client.list(api::ListPlantsRequest::default()).await?;
        let caller = client.get_caller(api::GetCallerRequest {}).await?;
        let assets = Self::of_assets(client.list(api::ListAssetsRequest::default()).await?);
        Ok(Self { items, plants, caller, ..assets })
    }

    /// Creates a state that contains only assets.
    pub fn of_assets(assets: impl IntoIterator<Item = api::Asset>) -> Self {
        let assets: BTreeMap<u32, api::Asset> = assets.into_iter().map(|asset| (asset.asset_id, asset)).collect();
        let codes = assets.values().map(|asset| (asset.code.clone(), asset.asset_id)).collect();
        Self { assets, codes, ..Self::default() }
    }

    /// Loads the bills of materials of those `items` that are made, are phantoms or are in `products`, and recursively
    /// those of their components.
    pub async fn load_boms(
        &mut self,
        client: &Client,
        products: &BTreeSet<u32>,
        items: impl Iterator<Item = u32>,
    ) -> Result<(), ImportError> {
        let mut open: BTreeSet<u32> = items.collect();
        while !open.is_empty() {
            let is_made = |item: &api::Item| item.source() == api::Source::Make || item.phantom;
            let wanted = |id: &u32| self.items.get(id).is_some_and(|item| is_made(item) || products.contains(id));
            open.retain(|id| wanted(id) && !self.boms.contains_key(id));
            let fetch = async |product_id| {
                let boms = client.list(api::ListBomsRequest { product_id, ..Default::default() }).await;
                boms.map(|boms| (product_id, boms))
            };
            let responses = futures::stream::iter(open).map(fetch).buffered(QUERIES_IN_FLIGHT);
            let found: Vec<(u32, Vec<api::Bom>)> = responses.try_collect().await?;
            let lines = found.iter().flat_map(|(_, boms)| boms).flat_map(|bom| &bom.lines);
            open = lines.map(|line| line.component_id).collect();
            self.boms.extend(found);
        }
        Ok(())
    }

    /// Returns the loaded versions of a product's bill of materials.
    pub fn boms_of(&self, product_id: u32) -> &[api::Bom] {
        self.boms.get(&product_id).map_or(&[], Vec::as_slice)
    }

    /// Returns an item's details, if it has any.
    pub fn details(&self, asset_id: u32) -> Option<&api::ItemDetails> {
        self.items.get(&asset_id)?.details.as_ref()
    }

    /// Returns whether an item has a part number, and `number` is a different one.
    pub fn has_other_number(&self, asset_id: u32, number: &str) -> bool {
        let stored = self.details(asset_id).map_or("", |details| &details.part_number);
        !stored.is_empty() && !number.is_empty() && alike(stored) != alike(number)
    }

    /// Returns the asset with this code.
    pub fn asset_of_code(&self, code: &str) -> Option<&api::Asset> {
        self.codes.get(code).and_then(|id| self.assets.get(id))
    }
}
