//! Record filters for `Watch` streams.

use crate::limits::FILTER_IDS_MAX;
use counterfoil_core::event::{EventBody, Origin, Posting, Record, RecordView};
use counterfoil_core::types::{AccountId, AssetId, MarketId};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;

/// Something that a record concerns.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Subject {
    /// Every record has this subject.
    Any,
    Account(AccountId),
    Market(MarketId),
    Asset(AssetId),
}

impl Subject {
    /// Calls `note` at least once with each subject of a record.
    pub fn for_each_of(record: RecordView<'_>, note: impl FnMut(Self)) {
        Self::for_each(record.origin, record.postings().iter(), record.bodies(), note);
    }

    fn for_each<'a, 'b>(
        origin: Option<Origin>,
        postings: impl Iterator<Item = &'a Posting>,
        bodies: impl Iterator<Item = &'b EventBody>,
        mut note: impl FnMut(Self),
    ) {
        note(Self::Any);
        if let Some(origin) = origin {
            note(Self::Account(origin.key.account));
        }
        for posting in postings {
            note(Self::Account(posting.account));
            note(Self::Asset(posting.asset));
        }
        for subjects in bodies.map(EventBody::subjects) {
            subjects.accounts.into_iter().flatten().map(Self::Account).for_each(&mut note);
            subjects.market.into_iter().map(Self::Market).for_each(&mut note);
            subjects.assets.into_iter().flatten().map(Self::Asset).for_each(&mut note);
        }
    }
}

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
    /// Returns subjects of which each matching record has at least one.
    pub fn subjects(&self) -> Vec<Subject> {
        let lists: [Vec<Subject>; 3] = [
            self.accounts.iter().copied().map(Subject::Account).collect(),
            self.markets.iter().copied().map(Subject::Market).collect(),
            self.assets.iter().copied().map(Subject::Asset).collect(),
        ];
        lists.into_iter().find(|list| !list.is_empty()).unwrap_or_else(|| vec![Subject::Any])
    }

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
        Subject::for_each(origin, postings, bodies, |subject| match subject {
            Subject::Any => {}
            Subject::Account(id) => account |= self.accounts.binary_search(&id).is_ok(),
            Subject::Market(id) => market |= self.markets.binary_search(&id).is_ok(),
            Subject::Asset(id) => asset |= self.assets.binary_search(&id).is_ok(),
        });
        account && market && asset
    }
}
