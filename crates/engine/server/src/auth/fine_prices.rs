//! Keeps [fine prices](counterfoil_proto::fine_prices) from the callers that would misread them.

use std::collections::HashMap;
use std::sync::LazyLock;

use prost::Name;
use prost_reflect::DynamicMessage;

use crate::auth::authenticate::{Caller, Permission};
use crate::errors::ApiError;
use counterfoil_core::types::{MarketId, Over};
use counterfoil_proto::{fine_prices, schema};

/// Returns whether the caller would misread the prices of this market.
pub fn would_misread(caller: &Caller, market: MarketId) -> bool {
    caller.would_misread_prices() && caller.principals().is_fine_market(market)
}

/// Checks a request for a market's data, whose response may not name the market.
///
/// # Errors
/// Returns [`ApiError::FinePrices`] if the permission is over a market whose prices the caller would misread.
pub fn check_subject(caller: &Caller, permission: Permission) -> Result<(), ApiError> {
    match permission {
        Permission::Right(right)
            if let Over::Market(market) = right.over
                && would_misread(caller, market) =>
        {
            Err(ApiError::FinePrices(market.0))
        }
        _ => Ok(()),
    }
}

/// Checks a response.
///
/// # Errors
/// Returns [`ApiError::FinePrices`] if the message has a price that the caller would misread.
#[inline]
pub fn check<M: Name>(caller: &Caller, message: &M) -> Result<(), ApiError> {
    if caller.would_misread_prices() { check_encoded(caller, M::NAME, &|| message.encode_to_vec()) } else { Ok(()) }
}

#[cold]
fn check_encoded(caller: &Caller, name: &str, encode: &dyn Fn() -> Vec<u8>) -> Result<(), ApiError> {
    static WITH_PRICES: LazyLock<HashMap<String, prost_reflect::MessageDescriptor>> = LazyLock::new(|| {
        let messages = schema::pool().all_messages().filter(|it| it.package_name() == schema::PACKAGE);
        messages.filter(fine_prices::can_have_prices).map(|it| (it.name().to_owned(), it)).collect()
    });
    let Some(descriptor) = WITH_PRICES.get(name) else { return Ok(()) };
    let message = DynamicMessage::decode(descriptor.clone(), &encode()[..]).expect("a message matches its descriptor");
    let is_fine = |market| caller.principals().is_fine_market(MarketId(market));
    fine_prices::find(&message, 0, &is_fine).map_or(Ok(()), |market| Err(ApiError::FinePrices(market)))
}
