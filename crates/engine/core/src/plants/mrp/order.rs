//! The inputs and outputs of one order: its BOM with phantoms expanded.

use std::collections::BTreeMap;

use super::calendar::{Calendar, Day};
use super::item::{Overflow, sum};
use super::network::{CompiledByProduct, Network, Version};
use super::situation::PlanError;
use crate::types::{AssetId, Quantity};

/// The inputs and outputs of one order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OrderContent {
    /// The BOM version number.
    pub version: u32,
    /// The materials in the order of the BOM's lines, followed by those of phantoms. An item that is on two lines
    /// appears twice.
    pub materials: Vec<(AssetId, Quantity)>,
    /// The by-products.
    pub by_products: Vec<(AssetId, Quantity)>,
    /// Working days from release to completion.
    pub lead_days: u32,
}

impl Network {
    /// Returns the inputs and outputs of an order with this size and due day, exactly as a plan counts them. Returns
    /// `None` for a bought item.
    ///
    /// # Errors
    /// Returns an error if the item is unknown, or a quantity or the lead time overflows.
    pub fn order_content(
        &self,
        item: AssetId,
        size: Quantity,
        due: Day,
        calendar: &Calendar,
    ) -> Result<Option<OrderContent>, PlanError> {
        let position = self.position(item).ok_or(PlanError::UnknownItem(item))?;
        let Some(version) = self.version(position, due) else {
            return Ok(None);
        };
        let lead_days = self.nodes[position].days_to_make(version, size, calendar)?;
        let mut content =
            OrderContent { version: version.number, materials: Vec::new(), by_products: Vec::new(), lead_days };
        Explosion::default().each(self, version, size, due, |flow| {
            match flow {
                Flow::Consumes { item, quantity } => content.materials.push((self.nodes[item].id, quantity)),
                Flow::Produces { by_product, quantity } => {
                    content.by_products.push((self.nodes[by_product.item as usize].id, quantity));
                }
            }
            Ok(())
        })?;
        Ok(Some(content))
    }
}

/// An input or output of an order.
pub(super) enum Flow<'a> {
    /// A material.
    Consumes { item: usize, quantity: Quantity },
    /// A by-product.
    Produces { by_product: &'a CompiledByProduct, quantity: Quantity },
}

/// Reusable state for exploding orders.
#[derive(Debug, Default)]
pub(super) struct Explosion {
    /// The phantoms still to be expanded, keyed by their position in the netting order. A phantom is expanded only
    /// after its total quantity in the order is known, so the setup and rounding of its BOM lines apply once.
    phantoms: BTreeMap<u32, Quantity>,
}

impl Explosion {
    /// Calls `emit` for each non-zero input and output of an order.
    pub(super) fn each<'a>(
        &mut self,
        network: &'a Network,
        version: &'a Version,
        size: Quantity,
        due: Day,
        mut emit: impl FnMut(Flow<'a>) -> Result<(), PlanError>,
    ) -> Result<(), PlanError> {
        self.phantoms.clear();
        let mut next = Some((version, size));
        while let Some((version, size)) = next {
            for line in network.lines_of(version).iter().filter(|line| line.line.presence.counts()) {
                let item = line.component as usize;
                let node = &network.nodes[item];
                let overflow = |Overflow| PlanError::Overflow(node.id);
                let quantity = line.line.required(size, version.output).map_err(overflow)?;
                if quantity.0 == 0 {
                    continue;
                }
                if node.phantom {
                    let all = self.phantoms.entry(network.rank[item]).or_default();
                    all.0 = sum(all.0, quantity.0).map_err(overflow)?;
                } else {
                    emit(Flow::Consumes { item, quantity })?;
                }
            }
            for by_product in network.by_products_of(version) {
                let overflow = |Overflow| PlanError::Overflow(network.nodes[by_product.item as usize].id);
                let quantity = by_product.by_product.yielded(size, version.output).map_err(overflow)?;
                if quantity.0 > 0 {
                    emit(Flow::Produces { by_product, quantity })?;
                }
            }
            next = self.phantoms.pop_first().and_then(|(rank, quantity)| {
                let phantom = network.order[rank as usize] as usize;
                Some((network.version(phantom, due)?, quantity))
            });
        }
        Ok(())
    }
}
