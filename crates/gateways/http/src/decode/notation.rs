//! The integer fields that also accept text.

use counterfoil_proto::schema::{Entity, FieldUnit, Meaning};
use prost_reflect::FieldDescriptor;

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
        match Meaning::of(field)? {
            Meaning::Unit(FieldUnit::UnixNanoseconds) => Some(Self::Time),
            Meaning::Reference(Entity::Market) => Some(Self::MarketSymbol),
            Meaning::Reference(Entity::Asset) => Some(Self::AssetCode),
            Meaning::Reference(Entity::Account) => Some(Self::AccountName),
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
