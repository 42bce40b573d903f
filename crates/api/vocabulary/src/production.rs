//! The production data that events, responses and clients share with the ledger.

mod master_data;
pub mod records;

use crate::command::{BomLine, ByProduct, Operation};
use crate::types::{AssetId, WorkOrderId};
use records::Bom;

/// The maximum number of BOM lines in one work order, including the lines of phantoms. The same limit applies to
/// by-products. It bounds an order's requirements and yields, and therefore the size of every record about the order.
pub const EXPLOSION_MAX: usize = 512;

/// A version of a bill of materials.
#[derive(Debug, Clone, Copy)]
pub struct BomView<'a> {
    /// The version's record.
    pub bom: &'a Bom,
    /// The components of one run.
    pub lines: &'a [BomLine],
    /// The by-products of one run.
    pub by_products: &'a [ByProduct],
    /// The operations, in order.
    pub operations: &'a [Operation],
}

/// A plant's stock of one item across all its locations.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ItemStock {
    /// The item.
    pub asset: AssetId,
    /// The posted quantity.
    pub on_hand: i128,
    /// The quantity reserved by orders, pending transfers and transactions, work orders and trade reports.
    pub reserved: i128,
    /// The quantity in expired or quarantined lots.
    pub blocked: i128,
    /// The quantity still expected from the plant's open work orders and planned purchases.
    pub on_order: i128,
}

impl ItemStock {
    /// Returns `on_hand - reserved - blocked`.
    #[must_use]
    #[inline]
    pub const fn available(&self) -> i128 {
        self.on_hand - self.reserved - self.blocked
    }
}

/// A component that a work order requires but has not reserved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shortage {
    /// The order.
    pub work_order: WorkOrderId,
    /// The component.
    pub component: AssetId,
    /// The missing quantity.
    pub short: u64,
}
