//! The codes and scales of assets, which never change: asked for once, and then known to all pages.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Mutex, PoisonError};

use counterfoil_client::amounts;
use counterfoil_proto::v1 as pb;
use futures::future::BoxFuture;
use tonic::Status;

use crate::api::Ask;
use crate::format::grouped;

/// Assets that are known at a time. When there are more, all are asked for again.
const KNOWN_MAX: usize = 100_000;

/// What is known of assets.
#[derive(Debug, Default)]
pub struct Names(Mutex<HashMap<u32, pb::Asset>>);

/// The assets of one page.
#[derive(Debug, Default, Clone)]
pub struct Assets(HashMap<u32, pb::Asset>);

impl Ask {
    /// The assets with these ids. Those that do not exist are left out.
    ///
    /// # Errors
    /// When the API refuses it.
    pub fn assets(&self, ids: impl IntoIterator<Item = u32>) -> BoxFuture<'_, Result<Assets, Status>> {
        let ids = ids.into_iter().filter(|id| *id != 0).collect();
        Box::pin(self.known_or_asked(ids))
    }

    async fn known_or_asked(&self, ids: BTreeSet<u32>) -> Result<Assets, Status> {
        let mut found = HashMap::new();
        let mut missing = Vec::new();
        {
            let known = self.names.0.lock().unwrap_or_else(PoisonError::into_inner);
            for id in ids {
                match known.get(&id) {
                    Some(asset) => drop(found.insert(id, asset.clone())),
                    None => missing.push(id),
                }
            }
        }
        for id in missing {
            let key = Some(pb::get_asset_request::Key::AssetId(id));
            let Some(answer) = self.if_there(pb::GetAssetRequest { key, consistency: self.fresh() }).await? else {
                continue;
            };
            let asset = answer.asset.unwrap_or_default();
            let mut known = self.names.0.lock().unwrap_or_else(PoisonError::into_inner);
            if known.len() >= KNOWN_MAX {
                known.clear();
            }
            known.insert(id, asset.clone());
            found.insert(id, asset);
        }
        Ok(Assets(found))
    }
}

impl Assets {
    /// These, for tests.
    #[cfg(test)]
    pub fn of(assets: &[(u32, &str, u32)]) -> Self {
        let asset = |&(asset_id, code, scale): &(u32, &str, u32)| {
            (asset_id, pb::Asset { asset_id, code: code.to_owned(), scale, ..pb::Asset::default() })
        };
        Self(assets.iter().map(asset).collect())
    }

    /// An asset's code.
    pub fn code(&self, id: u32) -> String {
        self.0.get(&id).map_or_else(|| format!("asset {id}"), |asset| asset.code.clone())
    }

    /// Its decimal places.
    pub fn scale(&self, id: u32) -> u8 {
        self.0.get(&id).and_then(|asset| u8::try_from(asset.scale).ok()).unwrap_or(0)
    }

    /// An amount of it, as a decimal with commas between the thousands.
    pub fn amount(&self, id: u32, amount: impl Into<i128>) -> String {
        grouped(&amounts::format(amount, self.scale(id).into()))
    }

    /// An amount with the asset's code.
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
