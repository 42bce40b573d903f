//! Client-side calculations on bills of materials.

use std::collections::BTreeMap;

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
    let mut parts: BTreeMap<u32, u64> = BTreeMap::new();
    // Breadth first, so that a phantom used by several lines of a level is expanded only once.
    let mut level = BTreeMap::from([(product_id, quantity)]);
    while !level.is_empty() {
        for (product_id, quantity) in std::mem::take(&mut level) {
            let key = Some(api::get_bom_request::Key::OnDay(day));
            let bom = client.get_bom(api::GetBomRequest { product_id, key, consistency: None }).await?.bom;
            let bom = bom.unwrap_or_default();
            for line in bom.lines.iter().filter(|line| !line.optional) {
                let request = api::GetItemRequest { asset_id: line.component_id, consistency: None };
                let is_phantom = client.get_item(request).await?.item.is_some_and(|item| item.phantom);
                let sum = if is_phantom { &mut level } else { &mut parts }.entry(line.component_id).or_default();
                let more = (u128::from(line.quantity) * u128::from(quantity)).checked_div(bom.output.into());
                *sum = more.and_then(|more| u64::try_from(more + u128::from(*sum)).ok()).ok_or(BomError::Overflow)?;
            }
        }
    }
    let nonzero = parts.into_iter().filter(|(_, quantity)| *quantity > 0);
    Ok(nonzero.map(|(component_id, quantity)| api::Material { component_id, quantity, lot: String::new() }).collect())
}
