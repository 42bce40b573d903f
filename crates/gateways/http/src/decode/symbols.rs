//! The market symbols, asset codes and account names that a request gives in place of numbers.

use std::collections::BTreeMap;

use counterfoil_proto::convert::accounting::new_account_name;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::Symbol;

use crate::error::{HttpError, shortened};

/// The maximum number of distinct market symbols and asset codes in a request.
const SYMBOLS_MAX: usize = 10_000;
/// The maximum number of distinct account names in a request. The largest batch of transfers can name 16,380 accounts.
const ACCOUNT_NAMES_MAX: usize = 20_000;

/// The maximum number of resolved names that a session keeps for its next request.
const CACHED_MAX: usize = 1_000;

/// The market symbols, asset codes and account names that one request, or one session, uses in place of numeric ids.
#[derive(Debug, Default)]
pub struct Symbols {
    /// The market symbols and asset codes.
    pub(crate) codes: Lookups<Symbol, u32>,
    /// The account names.
    pub(crate) accounts: Lookups<String, u64>,
    /// Whether the request's credential is a stream ticket, which cannot run the query that resolves account names.
    pub(crate) has_ticket: bool,
    /// The consistency level of the current request, if it specifies a valid one.
    pub(crate) consistency: Option<Consistency>,
    /// The settings that the current command gives as zero or false.
    pub(crate) cleared: Vec<String>,
}

impl Symbols {
    /// Returns whether the names are few enough to keep for another request.
    pub(crate) fn is_cacheable(&self) -> bool {
        self.codes.0.len() + self.accounts.0.len() <= CACHED_MAX
    }

    /// Forgets the symbols that did not exist, because they may be created before the next request.
    pub(crate) fn forget_missing(&mut self) {
        self.codes.0.retain(|_, resolution| *resolution != Resolution::Missing);
    }

    /// Like [`Self::id`], but returns `None` if the symbol does not exist.
    pub(super) fn find(&mut self, symbol: &Symbol) -> Result<Option<u32>, HttpError> {
        self.codes.get(symbol, SYMBOLS_MAX, "symbols")
    }

    /// Returns the id of a market or an asset, or 0 if the symbol has not been looked up yet.
    pub(super) fn id(&mut self, symbol: Symbol) -> Result<u32, HttpError> {
        self.find(&symbol)?.ok_or_else(|| match &symbol {
            Symbol::Market(symbol) => HttpError::no_symbol("market", symbol),
            Symbol::Asset(code) => HttpError::no_symbol("asset", code),
        })
    }

    /// Returns the number of a named account, or 0 if the name has not been looked up yet.
    pub(super) fn account(&mut self, name: &String) -> Result<u64, HttpError> {
        // One invalid name would fail the lookup of all names, with an error that does not identify its field.
        if let Err(invalid) = new_account_name(name, "a name") {
            let why = format!("'{}' is neither an account number nor an account name: {invalid}", shortened(name));
            return Err(HttpError::malformed("", &why));
        }
        if self.has_ticket {
            let why = "a stream ticket cannot look up account names; send the number that GetAccountNames returns";
            return Err(HttpError::malformed("", why));
        }
        let number = self.accounts.get(name, ACCOUNT_NAMES_MAX, "account names")?;
        number.ok_or_else(|| HttpError::no_symbol("account", name))
    }
}

/// Names of one kind, and the ids of those that have been looked up.
#[derive(Debug)]
pub struct Lookups<Name, Id>(BTreeMap<Name, Resolution<Id>>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Resolution<Id> {
    Pending,
    Missing,
    Id(Id),
}

impl<Name, Id> Default for Lookups<Name, Id> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<Name: Ord + Clone, Id: Copy + Default + Eq> Lookups<Name, Id> {
    /// Returns the names that have not been looked up.
    pub fn pending(&self) -> Vec<Name> {
        let pending = self.0.iter().filter(|(_, resolution)| **resolution == Resolution::Pending);
        pending.map(|(name, _)| name.clone()).collect()
    }

    /// Stores the ids of the [pending](Self::pending) names, in the same order. `None` means that the name does not
    /// exist.
    pub fn resolve(&mut self, ids: Vec<Option<Id>>) {
        let mut ids = ids.into_iter();
        for resolution in self.0.values_mut().filter(|resolution| **resolution == Resolution::Pending) {
            *resolution = ids.next().flatten().map_or(Resolution::Missing, Resolution::Id);
        }
    }

    /// Returns a name's id, 0 while it is pending, or `None` if it does not exist. Fails if a new name would exceed
    /// `max` names.
    fn get(&mut self, name: &Name, max: usize, what: &str) -> Result<Option<Id>, HttpError> {
        match self.0.get(name) {
            Some(Resolution::Id(id)) => return Ok(Some(*id)),
            Some(Resolution::Missing) => return Ok(None),
            Some(Resolution::Pending) => {}
            None if self.0.len() >= max => {
                return Err(HttpError::too_large(format!("the request exceeds the limit of {max} distinct {what}")));
            }
            None => {
                self.0.insert(name.clone(), Resolution::Pending);
            }
        }
        Ok(Some(Id::default()))
    }
}
