//! A cache of asset codes and scales. They never change, so each asset is fetched once and shared by all pages.

use std::collections::{BTreeSet, HashMap};
use std::sync::PoisonError;

use counterfoil_client::amounts;
use counterfoil_proto::v1 as pb;
use futures::future::BoxFuture;
use tonic::Status;

use super::client::ApiClient;
use crate::format::grouped;

/// The maximum number of cached assets. The cache is cleared when it is full.
const CACHE_ENTRIES_MAX: usize = 100_000;

/// The assets that one page displays.
#[derive(Debug, Default, Clone)]
pub struct Assets(HashMap<u32, pb::Asset>);

impl ApiClient {
    /// Fetches an asset.
    ///
    /// # Errors
    /// Returns the API's error if there is no such asset or the call fails.
    pub async fn asset(&self, key: pb::get_asset_request::Key) -> Result<pb::Asset, Status> {
        let request = pb::GetAssetRequest { key: Some(key), consistency: self.read_consistency() };
        self.call(request).await?.asset.ok_or_else(|| Status::internal("The response has no asset."))
    }

    /// Returns the assets with these ids, omitting any that do not exist or cannot be read.
    ///
    /// # Errors
    /// Returns the API's error if fetching an asset fails.
    pub fn assets(&self, ids: impl IntoIterator<Item = u32>) -> BoxFuture<'_, Result<Assets, Status>> {
        let ids = ids.into_iter().filter(|id| *id != 0).collect();
        Box::pin(self.get_or_fetch(ids))
    }

    async fn get_or_fetch(&self, ids: BTreeSet<u32>) -> Result<Assets, Status> {
        let mut found = HashMap::new();
        let mut missing = Vec::new();
        {
            let cache = self.names.0.lock().unwrap_or_else(PoisonError::into_inner);
            for id in ids {
                match cache.get(&id) {
                    Some(asset) => drop(found.insert(id, asset.clone())),
                    None => missing.push(id),
                }
            }
        }
        for id in missing {
            let key = Some(pb::get_asset_request::Key::AssetId(id));
            let Some(response) =
                self.call_optional(pb::GetAssetRequest { key, consistency: self.read_consistency() }).await?
            else {
                continue;
            };
            let asset = response.asset.unwrap_or_default();
            let mut cache = self.names.0.lock().unwrap_or_else(PoisonError::into_inner);
            if cache.len() >= CACHE_ENTRIES_MAX {
                cache.clear();
            }
            cache.insert(id, asset.clone());
            found.insert(id, asset);
        }
        Ok(Assets(found))
    }
}

impl Assets {
    /// Builds a set of assets from `(id, code, scale)` tuples.
    #[cfg(test)]
    pub fn of(assets: &[(u32, &str, u32)]) -> Self {
        let asset = |&(asset_id, code, scale): &(u32, &str, u32)| {
            (asset_id, pb::Asset { asset_id, code: code.to_owned(), scale, ..pb::Asset::default() })
        };
        Self(assets.iter().map(asset).collect())
    }

    /// Returns whether an asset is known.
    pub fn contains(&self, id: u32) -> bool {
        self.0.contains_key(&id)
    }

    /// Returns an asset. An unknown asset has no decimal places, and a code such as `asset 7`.
    pub fn get(&self, id: u32) -> pb::Asset {
        self.0.get(&id).cloned().unwrap_or_else(|| pb::Asset {
            asset_id: id,
            code: self.code(id),
            ..Default::default()
        })
    }

    /// Returns an asset's code, or text such as `asset 7` if the asset is unknown.
    pub fn code(&self, id: u32) -> String {
        self.0.get(&id).map_or_else(|| format!("asset {id}"), |asset| asset.code.clone())
    }

    /// Returns an asset's number of decimal places.
    pub fn scale(&self, id: u32) -> u8 {
        self.0.get(&id).and_then(|asset| u8::try_from(asset.scale).ok()).unwrap_or(0)
    }

    /// Formats an amount of an asset as a decimal with thousands separators.
    pub fn amount(&self, id: u32, amount: impl Into<i128>) -> String {
        grouped(&amounts::format(amount, self.scale(id).into()))
    }

    /// Formats an amount followed by the asset's code.
    pub fn sum(&self, id: u32, amount: impl Into<i128>) -> String {
        format!("{} {}", self.amount(id, amount), self.code(id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_have_the_scale_of_their_asset() {
        let assets = Assets::of(&[(1, "USD", 2), (2, "AAPL", 0)]);
        assert_eq!(assets.sum(1, 123_456_789_i64), "1,234,567.89 USD");
        assert_eq!(assets.sum(1, -5_i64), "−0.05 USD");
        assert_eq!(assets.amount(2, 100_u64), "100");
        assert_eq!(assets.sum(9, 1_000_u64), "1,000 asset 9");
    }
}
