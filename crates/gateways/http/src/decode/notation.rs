//! The integer fields that also accept text. They are recognized by the API's naming conventions.

use prost_reflect::{FieldDescriptor, Kind};

/// A field holds an asset id if its name ends with one of these nouns and `_id` or `_ids`. Items are assets.
const ASSET_NOUNS: [&str; 5] = ["asset", "component", "item", "product", "substitute"];

/// A field holds an account number if its name ends with one of these nouns and `_id` or `_ids`. Stock locations,
/// including a work order's output location, are accounts.
const ACCOUNT_NOUNS: [&str; 3] = ["account", "location", "output"];

/// The fields whose names match a naming convention but that accept only numbers: `computed_at` is a sequence, not a
/// time, and the others are the ids of objects that do not exist yet.
const EXCEPTIONS: [&str; 5] = [
    "counterfoil.v1.FirmPlan.computed_at",
    "counterfoil.v1.CreateAccount.account_id",
    "counterfoil.v1.OpenAccount.account_id",
    "counterfoil.v1.CreateAsset.asset_id",
    "counterfoil.v1.CreateMarket.market_id",
];

/// The text that a request's field accepts in place of a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Notation {
    /// An RFC 3339 time, for nanoseconds since the Unix epoch.
    Time,
    /// A market's symbol, for its id.
    MarketSymbol,
    /// An asset's code, for its id.
    AssetCode,
    /// An account's name, for its number.
    AccountName,
}

impl Notation {
    /// Returns the notation of a request's field, or `None` if the field accepts only numbers.
    pub fn of(field: &FieldDescriptor) -> Option<Self> {
        if EXCEPTIONS.contains(&field.full_name()) {
            return None;
        }
        let mut words = field.name().rsplit('_');
        match (field.kind(), words.next()?, words.next()) {
            (Kind::Uint64, "time" | "at", _) => Some(Self::Time),
            (Kind::Uint32, "id" | "ids", Some("market")) => Some(Self::MarketSymbol),
            (Kind::Uint32, "id" | "ids", Some(noun)) if ASSET_NOUNS.contains(&noun) => Some(Self::AssetCode),
            (Kind::Uint64, "id" | "ids", Some(noun)) if ACCOUNT_NOUNS.contains(&noun) => Some(Self::AccountName),
            _ => None,
        }
    }

    /// Returns a sentence for the field's documentation.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Time => "A request may use an RFC 3339 time instead.",
            Self::MarketSymbol => "A request may use a market symbol instead.",
            Self::AssetCode => "A request may use an asset code instead.",
            Self::AccountName => "A request may use an account name instead.",
        }
    }
}
