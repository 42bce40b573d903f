//! The plants: items, bills of materials (BOMs), stock, lots, value, work orders and plans. They are built on the books and
//! read the venue; `hooks.rs` lists all that they change there.
//!
//! There is no separate inventory. Materials and products are assets, a plant's locations are accounts, stock is their
//! balances, and work orders reserve on those balances. Production goes through a plant's issuer accounts, so every
//! asset sums to zero here as it does elsewhere. Consumed materials move from a location to the production account, and
//! products come from that account, whose balances therefore show total consumption and output. Trading and production
//! share the same balances, so goods go to whichever order or work order reserves them first.

mod allocations;
mod assignment;
mod blocking;
mod boms;
mod cancellation;
mod complete;
mod costs;
mod customer_orders;
mod deliveries;
mod details;
mod deviations;
mod disassembly;
mod expired_lots;
mod filled_lines;
mod firming;
mod groups;
mod hooks;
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
mod reorder;
mod replan;
mod requirements;
mod resolution;
mod returns;
mod search;
mod staging;
mod stock;
mod substitution;
mod supplier_prices;
mod traded_lots;
mod undo;
mod undo_trail;
mod undone_demand;
mod usage;
mod valuation;
mod value;
mod work_centres;
mod work_orders;
mod write_off;

use std::cell::RefCell;
use std::collections::BTreeMap;

use allocations::Allocations;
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
use undo::UndoLog;
use usage::Usage;
use valuation::Values;
use work_orders::WorkOrders;

use crate::base::slots::KeyedTable;
use crate::command::{Capacity, PolicyKey, StockPolicy, WorkCentreKey};
use crate::table::{HashSeed, Slot};
use crate::types::{AccountId, AssetId, Code, ExactPrice, PurchaseId, WorkOrderId};

pub use crate::base::{BlockKey, OriginKey, TotalKey, ValueKey};
pub use costs::{CostInput, RollUpError, RolledUpCost};
pub use counterfoil_vocabulary::command::UnitError;
pub use counterfoil_vocabulary::production::{BomView, EXPLOSION_MAX, ItemStock, Shortage, records};
pub(crate) use hooks::PlantsHooks;
pub(crate) use persist::Rows;
pub use promise::AvailableToPromise;
pub use query::{GrossNeed, WorkOrderView};
pub use requirements::{
    DemandSource, OrderAdvice, Procurement, ReceiptSource, Requirements, RequirementsError, RequirementsInput,
    RequirementsQuery,
};
pub use substitution::ProposedSubstitute;
pub(crate) use undo_trail::UndoTrail;
pub(crate) use undone_demand::DemandChange;
pub use usage::ItemCursor;
pub(crate) use valuation::Journal;
pub use value::{MovingAverage, StockValue, UnitCost};

/// The state of the plants, apart from the balances.
#[derive(Debug)]
pub struct Plants {
    entries: KeyedTable<PlantEntry>,
    /// The slot of each plant, by name.
    plant_names: BTreeMap<Code, Slot>,
    /// The slot of each location's plant.
    locations: BTreeMap<AccountId, Slot>,
    items: KeyedTable<ItemEntry>,
    boms: KeyedTable<BomEntry>,
    /// For each slot in the table of BOM parts: the BOM version's slot and the part's index within it.
    bom_parts: Vec<(Slot, u32)>,
    lots: LotTable,
    transit: LotTransit,
    work_orders: WorkOrders,
    plans: Plans,
    purchases: Purchases,
    on_order: OnOrder,
    groups: Groups,
    usage: Usage,
    search: RefCell<SearchIndex>,
    // These are stored as pieces (`base/pieces.rs`).
    details: BTreeMap<AssetId, ItemDetails>,
    policies: BTreeMap<PolicyKey, StockPolicy>,
    capacities: BTreeMap<WorkCentreKey, Capacity>,
    deviations: BTreeMap<WorkOrderId, Vec<Deviation>>,
    exact_prices: BTreeMap<PurchaseId, ExactPrice>,
    allocations: Allocations,
    origins: Origins,
    values: Values,
    undo_log: UndoLog,
}

impl Plants {
    /// Creates an empty state.
    pub(crate) fn new(seed: HashSeed) -> Self {
        Self {
            entries: KeyedTable::new(seed),
            plant_names: BTreeMap::new(),
            locations: BTreeMap::new(),
            items: KeyedTable::new(seed),
            boms: KeyedTable::new(seed),
            bom_parts: Vec::new(),
            lots: LotTable::new(seed),
            transit: LotTransit::default(),
            work_orders: WorkOrders::new(seed),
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
            values: Values::new(seed),
            undo_log: UndoLog::default(),
        }
    }
}
