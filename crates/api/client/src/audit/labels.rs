//! The names and scales with which the ids and amounts in audit entries are displayed.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Mutex, PoisonError};

use crate::api::right::Over;
use crate::format::{enum_name, grouped};
use crate::names::Names;
use crate::{amounts, api};

/// An entity that an audit entry refers to, by id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reference {
    /// An asset.
    Asset(u32),
    /// A market.
    Market(u32),
    /// A plant.
    Plant(u32),
    /// A principal.
    Principal(u32),
}

/// A cache of the entities that audit entries refer to.
#[derive(Debug, Default)]
pub struct Labels {
    /// Assets, by id.
    pub assets: HashMap<u32, api::Asset>,
    /// Markets, by id.
    pub markets: HashMap<u32, api::Market>,
    /// Plant names, by id.
    pub plants: HashMap<u32, String>,
    /// Principal names, by id.
    pub principals: HashMap<u32, String>,
    /// The entities that descriptions needed but did not find.
    misses: Mutex<BTreeSet<Reference>>,
    /// The entities that [`Self::missing`] has returned.
    reported: BTreeSet<Reference>,
}

impl Labels {
    /// Adds the principal names of a response.
    pub fn add_principals(&mut self, response: &api::ListAuditTrailResponse) {
        self.principals.extend(response.principals.iter().map(|it| (it.principal_id, it.name.clone())));
    }

    /// Returns the entities that these records refer to and that are not cached. Each is returned only once. Add those
    /// that you can look up, and call this again until it returns none, because an added market refers to assets that
    /// may be missing too.
    pub fn missing(&mut self, records: &[api::Record]) -> Vec<Reference> {
        for record in records {
            drop(super::entries(record, self));
        }
        let misses = std::mem::take(self.misses.get_mut().unwrap_or_else(PoisonError::into_inner));
        misses.into_iter().filter(|reference| self.reported.insert(*reference)).collect()
    }

    /// Looks up the entities that these records refer to, as far as the caller may read them.
    pub async fn fetch(&mut self, names: &mut Names, records: &[api::Record]) {
        loop {
            let missing = self.missing(records);
            if missing.is_empty() {
                return;
            }
            for reference in missing {
                match reference {
                    Reference::Asset(id) => self.assets.extend(names.asset_by_id(id).await.map(|it| (id, it))),
                    Reference::Market(id) => {
                        self.markets.extend(names.market_by_id(id).await.map(|it| (id, it.market)))
                    }
                    Reference::Plant(id) => self.plants.extend(names.plant_name(id).await.map(|it| (id, it))),
                    Reference::Principal(id) => drop(self.principals.insert(id, names.principal_name(id).await)),
                }
            }
        }
    }

    fn find<'a, T>(&self, cache: &'a HashMap<u32, T>, id: u32, reference: fn(u32) -> Reference) -> Option<&'a T> {
        if id != 0 && !cache.contains_key(&id) {
            self.misses.lock().unwrap_or_else(PoisonError::into_inner).insert(reference(id));
        }
        cache.get(&id)
    }

    pub(super) fn principal(&self, id: u32) -> String {
        self.find(&self.principals, id, Reference::Principal).map_or_else(|| format!("principal {id}"), String::clone)
    }

    pub(super) fn asset(&self, id: u32) -> String {
        self.find(&self.assets, id, Reference::Asset).map_or_else(|| format!("asset {id}"), |asset| asset.code.clone())
    }

    /// Formats an amount with its asset's code, such as `1,000.00 USD`.
    pub(super) fn amount(&self, asset_id: u32, amount: impl Into<i128>) -> String {
        match self.find(&self.assets, asset_id, Reference::Asset) {
            Some(asset) => format!("{} {}", grouped(&amounts::format(amount, asset.scale)), asset.code),
            None => format!("{} smallest units of asset {asset_id}", grouped(&amount.into().to_string())),
        }
    }

    pub(super) fn market(&self, id: u32) -> String {
        let market = self.find(&self.markets, id, Reference::Market);
        format!("market {}", market.map_or_else(|| id.to_string(), |market| market.symbol.clone()))
    }

    /// Formats a quantity of a market's base asset.
    pub(super) fn quantity(&self, market_id: u32, quantity: u64) -> String {
        let market = self.find(&self.markets, market_id, Reference::Market);
        market.map_or_else(|| format!("{quantity} smallest units"), |it| self.amount(it.base_asset_id, quantity))
    }

    /// Formats an amount of a market's quote asset.
    pub(super) fn price(&self, market_id: u32, price: impl Into<i128>) -> String {
        let price = price.into();
        let market = self.find(&self.markets, market_id, Reference::Market);
        market.map_or_else(|| format!("{price} smallest units"), |it| self.amount(it.quote_asset_id, price))
    }

    pub(super) fn plant(&self, id: u32) -> String {
        format!("plant {}", self.find(&self.plants, id, Reference::Plant).map_or_else(|| id.to_string(), String::clone))
    }

    /// Formats a permission, such as `the role trader on account 7`.
    pub(super) fn role(&self, right: Option<&api::Right>) -> String {
        let right = right.copied().unwrap_or_default();
        let scope = match right.over {
            Some(Over::Everything(_)) => "everything".to_owned(),
            Some(Over::AccountId(id)) => format!("account {id}"),
            Some(Over::MarketId(id)) => self.market(id),
            Some(Over::PlantId(id)) => self.plant(id),
            Some(Over::SameAsPrincipalId(id)) => format!("the same scopes as {}", self.principal(id)),
            Some(Over::PrefixId(id)) => format!("the accounts under name prefix {id}"),
            None => "an unknown scope".to_owned(),
        };
        format!("the role {} on {scope}", enum_name(right.role().as_str_name(), "ROLE"))
    }
}
