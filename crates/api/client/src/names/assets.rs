//! Resolves assets by code or id.

use super::{ALL_ASSETS, LookupError, NameOrId, Names, STALE, is_not_found, missing};
use crate::{ClientError, api};

impl Names {
    /// Returns the asset with this code or id, or else the only item with this part number, supplier's code or name.
    /// `part:1001` always means the part number.
    pub async fn asset(&mut self, key: &str) -> Result<api::Asset, LookupError> {
        let code = NameOrId::new(key).name;
        if let Some(asset) = self.assets.by_id.values().find(|asset| code == Some(&asset.code)) {
            return Ok(asset.clone());
        }
        let asset = match (self.fetch_asset(key, None).await, code) {
            (Err(error), Some(text)) if is_not_found(&error) => match self.only_item(text).await? {
                Some(asset) => asset,
                None => return Err(self.with_suggestions(&error, key, ALL_ASSETS, |asset| asset.code).await?),
            },
            (response, _) => {
                let asset = response?.asset.ok_or_else(|| missing("asset"))?;
                if let Some(number) = code.filter(|code| *code != asset.code) {
                    self.check_not_part_number(number, asset.asset_id).await?;
                }
                asset
            }
        };
        self.assets.by_id.insert(asset.asset_id, asset.clone());
        Ok(asset)
    }

    /// Returns the node's whole response for the asset with this code or id, bypassing the cache.
    pub async fn get_asset(
        &self,
        key: &str,
        consistency: Option<api::Consistency>,
    ) -> Result<api::GetAssetResponse, LookupError> {
        match self.fetch_asset(key, consistency).await {
            Err(error) if NameOrId::new(key).name.is_some() && is_not_found(&error) => {
                Err(self.with_suggestions(&error, key, ALL_ASSETS, |asset| asset.code).await?)
            }
            response => Ok(response?),
        }
    }

    async fn fetch_asset(
        &self,
        key: &str,
        consistency: Option<api::Consistency>,
    ) -> Result<api::GetAssetResponse, ClientError> {
        use api::get_asset_request::Key;
        let request = |key| api::GetAssetRequest { key: Some(key), consistency };
        self.by_name_or_id(key, |code| request(Key::Code(code)), |id| request(Key::AssetId(id))).await
    }

    /// Returns the asset with this id.
    pub async fn asset_by_id(&mut self, id: u32) -> Result<api::Asset, LookupError> {
        use api::get_asset_request::Key;
        if let Some(asset) = self.assets.get(id, |asset| asset.asset_id).await? {
            return Ok(asset);
        }
        let request = |consistency| api::GetAssetRequest { key: Some(Key::AssetId(id)), consistency };
        let mut response = self.client.get_asset(request(STALE)).await;
        if response.as_ref().is_err_and(is_not_found) {
            response = self.client.get_asset(request(None)).await;
        }
        let asset = response?.asset.ok_or_else(|| missing("asset"))?;
        self.assets.by_id.insert(id, asset.clone());
        Ok(asset)
    }
}
