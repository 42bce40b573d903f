//! Record filters for `Watch` streams.

use crate::limits::FILTER_IDS_MAX;
use counterfoil_core::event::{EventBody, Origin, Posting, Record};
use counterfoil_core::types::{AccountId, AssetId, MarketId};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

/// Selects the records that a watcher receives. An empty list matches everything.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Filter {
    /// The accounts to match, sorted.
    pub accounts: Vec<AccountId>,
    /// The markets to match, sorted.
    pub markets: Vec<MarketId>,
    /// The assets to match, sorted.
    pub assets: Vec<AssetId>,
}

/// Validates and converts the filter of a `Watch` request.
///
/// # Errors
/// Returns [`Invalid`] if a list is too long or contains an id of zero.
pub fn filter(wire: Option<pb::EventFilter>) -> Result<Filter, Invalid> {
    let wire = wire.unwrap_or_default();
    Ok(Filter {
        accounts: ids(&wire.account_ids, AccountId, "filter.account_ids")?,
        markets: ids(&wire.market_ids, MarketId, "filter.market_ids")?,
        assets: ids(&wire.asset_ids, AssetId, "filter.asset_ids")?,
    })
}

fn ids<N: Copy + Default + PartialEq, T: Ord>(numbers: &[N], make: fn(N) -> T, field: &str) -> Result<Vec<T>, Invalid> {
    if numbers.len() > FILTER_IDS_MAX {
        return Err(Invalid::new(field, Reason::TooMany, format!("must have at most {FILTER_IDS_MAX} ids")));
    }
    if numbers.contains(&N::default()) {
        return Err(Invalid::new(field, Reason::OutOfRange, "must not contain zero"));
    }
    let mut ids: Vec<T> = numbers.iter().copied().map(make).collect();
    ids.sort_unstable();
    Ok(ids)
}

impl Filter {
    /// Returns whether the record matches every non-empty list.
    #[must_use]
    pub fn passes(&self, record: &Record) -> bool {
        self.matches(record.origin, record.postings.iter(), record.events.iter().map(|event| &event.body))
    }

    /// Returns whether these parts of a record match every non-empty list.
    pub fn matches<'a, 'b>(
        &self,
        origin: Option<Origin>,
        postings: impl Iterator<Item = &'a Posting>,
        bodies: impl Iterator<Item = &'b EventBody>,
    ) -> bool {
        if self.accounts.is_empty() && self.markets.is_empty() && self.assets.is_empty() {
            return true;
        }
        let (mut account, mut market, mut asset) =
            (self.accounts.is_empty(), self.markets.is_empty(), self.assets.is_empty());
        if let Some(origin) = origin {
            account |= self.accounts.binary_search(&origin.key.account).is_ok();
        }
        for posting in postings {
            account |= self.accounts.binary_search(&posting.account).is_ok();
            asset |= self.assets.binary_search(&posting.asset).is_ok();
        }
        for body in bodies {
            let subjects = body.subjects();
            account |= subjects.accounts.iter().flatten().any(|id| self.accounts.binary_search(id).is_ok());
            market |= subjects.market.is_some_and(|id| self.markets.binary_search(&id).is_ok());
            asset |= subjects.assets.iter().flatten().any(|id| self.assets.binary_search(id).is_ok());
        }
        account && market && asset
    }
}
