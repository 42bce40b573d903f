//! Fine prices: those of a market with `price_decimals`.
//!
//! A program that does not know that field would read such a price as many times its value. A request must therefore
//! declare that its sender does, with [`METADATA`]. Without it, nodes neither accept nor return a fine price.

use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, ReflectMessage as _, Value};

use crate::schema::Meaning;

/// The request metadata key with which a client declares that it applies `price_decimals`. Its value is [`DECLARED`].
pub const METADATA: &str = "counterfoil-fine-prices";

/// The value of [`METADATA`].
pub const DECLARED: &str = "1";

/// Where the `price_decimals` of a price are found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Decimals<'a> {
    /// In the message that has the price, which describes the market.
    Sibling,
    /// In the market at this path.
    OfMarket(&'a str),
}

impl<'a> Decimals<'a> {
    /// Interprets the path of a `price_in` option. Returns `None` for the price of an item.
    #[must_use]
    pub fn of(path: &'a str) -> Option<Self> {
        if path == "quote_asset_id" { Some(Self::Sibling) } else { path.strip_suffix(".quote").map(Self::OfMarket) }
    }
}

fn is_market_price(field: &FieldDescriptor) -> bool {
    matches!(Meaning::of(field), Some(Meaning::Price(path)) if Decimals::of(&path).is_some())
}

/// Returns whether a message of this type can contain a market's price.
#[must_use]
pub fn can_have_prices(message: &MessageDescriptor) -> bool {
    let (mut seen, mut open) = (vec![message.clone()], vec![message.clone()]);
    while let Some(message) = open.pop() {
        for field in message.fields() {
            match field.kind() {
                Kind::Message(inner) if !seen.contains(&inner) => {
                    seen.push(inner.clone());
                    open.push(inner);
                }
                _ if is_market_price(&field) => return true,
                _ => {}
            }
        }
    }
    false
}

/// Returns the first market for which `is_fine` holds, and of which the message or a part of it can state a price.
/// `market` is the market of the enclosing message, or 0.
pub fn find(message: &DynamicMessage, market: u32, is_fine: &dyn Fn(u32) -> bool) -> Option<u32> {
    let own = message.get_field_by_name("market_id").and_then(|id| id.as_u32());
    let market = own.unwrap_or(market);
    if is_fine(market) && message.descriptor().fields().any(|field| is_market_price(&field)) {
        return Some(market);
    }
    let in_part = |value: &Value| find(value.as_message()?, market, is_fine);
    message
        .fields()
        .find_map(|(_, value)| value.as_list().map_or_else(|| in_part(value), |all| all.iter().find_map(in_part)))
}
