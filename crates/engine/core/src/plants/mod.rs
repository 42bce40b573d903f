//! Production and inventory: plants, items, bills of materials (BOMs), stock and work orders.
//!
//! There is no separate inventory. Materials and products are assets, a plant's locations are accounts, stock is their
//! balances, and work orders reserve on those balances. Production goes through a plant's issuer accounts, so every
//! asset sums to zero here as it does elsewhere. Consumed materials move from a location to the production account, and
//! products come from that account, whose balances therefore show total consumption and output. Trading and production
//! share the same balances, so goods go to whichever order or work order reserves them first. Trading depends on
//! production for lots, for blocked stock, and for orders that are linked to a planned purchase.

mod allocations;
mod blocking;
mod boms;
mod complete;
mod costs;
mod customer_orders;
mod deliveries;
mod details;
mod deviations;
mod disassembly;
mod expired_lots;
mod firming;
mod groups;
mod invariants;
mod issued;
mod items;
mod lot_table;
mod lot_terms;
pub(crate) mod lots;
mod materials;
pub mod mrp;
mod on_order;
mod origins;
mod persist;
mod plans;
mod plant_table;
mod policies;
mod promise;
mod purchase_orders;
mod purchases;
mod query;
mod reallocation;
mod receipts;
mod recorded_lots;
mod release;
mod replan;
mod requirements;
mod resolution;
mod returns;
mod search;
mod staging;
mod stock;
mod substitution;
mod supplier_prices;
mod undone_demand;
mod usage;
mod valuation;
mod value;
mod work_centres;
mod work_orders;
mod write_off;

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::command::{Capacity, PolicyKey, StockPolicy, WorkCentreKey};
use crate::ledger::slots::KeyedTable;
use crate::table::{HashSeed, Slot};
use crate::types::{AccountId, AssetId, Code, ExactPrice, PurchaseId, WorkOrderId};

use allocations::Allocations;
pub(crate) use allocations::{Allocation, ReceiverKey};
use boms::BomEntry;
use groups::Groups;
use items::ItemEntry;
use lot_table::LotTable;
use lots::LotTransit;
use on_order::OnOrder;
use origins::Origins;
use plans::Plans;
use plant_table::PlantEntry;
use purchases::Purchases;
use records::{Deviation, ItemDetails};
use search::SearchIndex;
pub(crate) use undone_demand::{DemandChange, undone_delivery};
use usage::Usage;
use valuation::Values;
use work_orders::WorkOrders;

pub use costs::{CostInput, RollUpError, RolledUpCost};
pub use counterfoil_vocabulary::command::UnitError;
pub use counterfoil_vocabulary::production::{BomView, EXPLOSION_MAX, ItemStock, Shortage, records};
pub use expired_lots::BlockKey;
pub(crate) use origins::OriginChange;
pub use origins::OriginKey;
pub(crate) use persist::Rows;
pub use promise::AvailableToPromise;
pub use query::{GrossNeed, WorkOrderView};
pub use requirements::{
    DemandSource, OrderAdvice, Procurement, ReceiptSource, Requirements, RequirementsError, RequirementsInput,
    RequirementsQuery,
};
pub use substitution::ProposedSubstitute;
pub use usage::ItemCursor;
pub(crate) use valuation::{Journal, RecordedCost, is_valued_delivery, recorded_costs};
pub use valuation::{TotalKey, ValueKey};
pub use value::{MovingAverage, StockValue, UnitCost};

/// The production state, apart from the balances.
#[derive(Debug)]
pub(crate) struct Production {
    plants: KeyedTable<PlantEntry>,
    /// The slot of each plant, by name.
    plant_names: BTreeMap<Code, Slot>,
    /// The slot of each location's plant.
    locations: BTreeMap<AccountId, Slot>,
    items: KeyedTable<ItemEntry>,
    boms: KeyedTable<BomEntry>,
    /// For each slot in the table of BOM parts: the BOM version's slot and the part's index within it.
    bom_parts: Vec<(Slot, u32)>,
    pub(crate) lots: LotTable,
    pub(crate) transit: LotTransit,
    work_orders: WorkOrders,
    plans: Plans,
    pub(crate) purchases: Purchases,
    on_order: OnOrder,
    groups: Groups,
    usage: Usage,
    search: RefCell<SearchIndex>,
    // These are stored as pieces (`ledger/pieces.rs`).
    pub(crate) details: BTreeMap<AssetId, ItemDetails>,
    pub(crate) policies: BTreeMap<PolicyKey, StockPolicy>,
    pub(crate) capacities: BTreeMap<WorkCentreKey, Capacity>,
    pub(crate) deviations: BTreeMap<WorkOrderId, Vec<Deviation>>,
    pub(crate) exact_prices: BTreeMap<PurchaseId, ExactPrice>,
    pub(crate) allocations: Allocations,
    pub(crate) origins: Origins,
    pub(crate) values: Values,
}

impl Production {
    /// Creates an empty state.
    pub(crate) fn new(seed: HashSeed) -> Self {
        Self {
            plants: KeyedTable::new(seed),
            plant_names: BTreeMap::new(),
            locations: BTreeMap::new(),
            items: KeyedTable::new(seed),
            boms: KeyedTable::new(seed),
            bom_parts: Vec::new(),
            lots: LotTable::default(),
            transit: LotTransit::default(),
            work_orders: WorkOrders::default(),
            plans: Plans::default(),
            purchases: Purchases::default(),
            on_order: OnOrder::default(),
            groups: Groups::default(),
            usage: Usage::default(),
            search: RefCell::default(),
            details: BTreeMap::new(),
            policies: BTreeMap::new(),
            capacities: BTreeMap::new(),
            deviations: BTreeMap::new(),
            exact_prices: BTreeMap::new(),
            allocations: Allocations::default(),
            origins: Origins::default(),
            values: Values::default(),
        }
    }
}
