//! Expands a bill of materials with [`Client::get_components`].

use crate::{Client, ClientError, api};

/// The reason why a bill of materials could not be expanded.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum BomError {
    /// A request failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The quantity of a component does not fit in 64 bits.
    #[error("the quantity of a component is too large")]
    Overflow,
}

/// Returns the components contained in `quantity` of a product, rounded down, using the bills of materials in effect on
/// `day`. Optional lines, attrition and set-up quantities are excluded. Phantom items are never stocked, so they are
/// replaced by their own components.
///
/// # Errors
/// Returns a [`BomError`] if a request fails or a quantity overflows.
pub async fn components(
    client: &Client,
    product_id: u32,
    quantity: u64,
    day: i32,
) -> Result<Vec<api::Material>, BomError> {
    let request = api::GetComponentsRequest { product_id, quantity, on_day: day, consistency: None };
    match client.get_components(request).await {
        Err(ClientError::Refused(refusal)) if refusal.reason == "INCALCULABLE" => Err(BomError::Overflow),
        response => Ok(response?.components),
    }
}
