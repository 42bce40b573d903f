//! Production and inventory commands.

use super::OrderLine;
use crate::codec::{numbered, record};
use crate::types::{
    AccountId, Amount, AssetId, Attrition, BomVersion, Code, Day, LotRule, OverIssue, PlantId, Price, Quantity, Source,
    WorkOrderChange, WorkOrderId,
};

record! {
    /// Defines or redefines a plant: the accounts that hold its stock, and the accounts that value passes through
    /// during production.
    pub struct DefinePlant {
        /// The plant's id. Zero creates a plant with an id that the ledger assigns.
        pub plant: PlantId,
        /// A short, unique name.
        pub name: Code,
        /// The issuer account that receives consumed materials and supplies the products.
        pub production: AccountId,
        /// The issuer account that receives scrap.
        pub scrap: AccountId,
        /// The issuer account that count differences and adjustments are posted against.
        pub adjustment: AccountId,
        /// The accounts that hold the plant's stock, at most [`DefinePlant::LOCATIONS_MAX`]. A location belongs to one
        /// plant only and cannot be removed.
        pub locations: Vec<AccountId>,
    }
}

impl DefinePlant {
    /// The maximum number of locations per plant. It bounds the size of the plant's record.
    pub const LOCATIONS_MAX: usize = 32;
}

record! {
    /// Sets a plant's working days. A plant without a calendar works every day.
    pub struct SetCalendar {
        /// The plant.
        pub plant: PlantId,
        /// A bit mask of working weekdays, where bit 0 is Monday. At least one bit must be set.
        pub weekdays: u8,
        /// Non-working days that fall on working weekdays, in date order. At most [`SetCalendar::HOLIDAYS_MAX`].
        pub holidays: Vec<Day>,
        /// The working time of a day, in seconds; at least 1.
        pub seconds_per_day: u32,
    }
}

impl SetCalendar {
    /// The maximum number of holidays per calendar. It bounds the size of the calendar's record.
    pub const HOLIDAYS_MAX: usize = 366;
    /// Every day of the week.
    pub const EVERY_DAY: u8 = 0b111_1111;
}

record! {
    /// Defines or redefines how an asset is planned. The currency and lot tracking cannot change after the first
    /// definition.
    pub struct DefineItem {
        /// The asset.
        pub asset: AssetId,
        /// Whether the item is made or bought.
        pub source: Source,
        /// The lead time in working days. For a bought item, this is the time from order to receipt. For a manufactured
        /// item, the lead time is the duration of its operations, but at least this many days.
        pub lead_days: u32,
        /// The lot-sizing rule.
        pub lot_rule: LotRule,
        /// The stock that plans do not consume.
        pub safety_stock: Quantity,
        /// The stock level at or below which the item appears on the reorder list. Zero disables the reorder point.
        pub reorder_point: Quantity,
        /// The cost of one whole unit, in the currency's smallest unit.
        pub standard_cost: Price,
        /// The asset in which the item's cost is measured.
        pub currency: AssetId,
        /// Whether the item is a phantom, which is never stocked. Where a phantom is a component, the lines of its own
        /// bill of materials replace it.
        pub phantom: bool,
        /// Whether units are tracked by lot number. Can be set only before any account has held the asset.
        pub lot_tracked: bool,
    }
}

record! {
    /// Adds a version of a product's bill of materials: the inputs, outputs and operations of one production run.
    /// Versions are immutable.
    pub struct DefineBom {
        /// The product, which must be an item.
        pub product: AssetId,
        /// The new version's number.
        pub version: BomVersion,
        /// The first effective day. A version is effective until the next version starts, and the first version also
        /// covers all earlier days. No two versions of a product may start on the same day.
        pub from: Day,
        /// The quantity that one run produces, at least 1.
        pub output: Quantity,
        /// The components of one run, at most [`DefineBom::LINES_MAX`].
        pub lines: Vec<BomLine>,
        /// The by-products of one run, at most [`DefineBom::BY_PRODUCTS_MAX`], with each item listed once.
        pub by_products: Vec<ByProduct>,
        /// The operations, in order, at most [`DefineBom::OPERATIONS_MAX`].
        pub operations: Vec<Operation>,
    }
}

impl DefineBom {
    /// The maximum number of lines per version. It keeps a command's record small enough to store and send.
    pub const LINES_MAX: usize = 512;
    /// The maximum number of by-products per version.
    pub const BY_PRODUCTS_MAX: usize = 16;
    /// The maximum number of operations per version.
    pub const OPERATIONS_MAX: usize = 64;
    /// The maximum number of levels below a product. It bounds every traversal of the structure.
    pub const LEVELS_MAX: u32 = 32;
}

record! {
    /// A line of a bill of materials: the quantity of one component that one production run requires.
    #[derive(Copy)]
    pub struct BomLine {
        /// The component, which must be an item.
        pub component: AssetId,
        /// The quantity per run, at least 1.
        pub quantity: Quantity,
        /// The allowance for losses during production.
        pub attrition: Attrition,
        /// An extra quantity that is required once per order, regardless of the order's size.
        pub setup: Quantity,
        /// The requirement is rounded up to a multiple of this quantity. Zero disables rounding.
        pub multiple: Quantity,
        /// Whether the line applies only to orders that include optional lines.
        pub optional: bool,
    }
}

record! {
    /// An output of one run other than the product.
    #[derive(Copy)]
    pub struct ByProduct {
        /// The item.
        pub asset: AssetId,
        /// The quantity per run, at least 1.
        pub quantity: Quantity,
    }
}

record! {
    /// A step of the production process.
    #[derive(Copy)]
    pub struct Operation {
        /// The work centre that performs the operation.
        pub work_centre: Code,
        /// The setup time per order, in seconds.
        pub setup_seconds: u32,
        /// Time per run, in seconds.
        pub run_seconds: u32,
        /// Additional working days, such as for waiting, drying or transport to a subcontractor.
        pub lead_days: u32,
        /// The work centre's cost per hour, in the smallest unit of the product's currency. Must not be negative.
        pub hourly_cost: Amount,
    }
}

record! {
    /// Receives goods into stock.
    pub struct ReceiveStock {
        /// The receiving location.
        pub location: AccountId,
        /// The asset received.
        pub asset: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The source account: an issuer, such as a supplier, or any account that holds the goods.
        pub from: AccountId,
        /// The lot number. If omitted, lot-tracked goods from an issuer get a generated number.
        pub lot: Option<Code>,
    }
}

record! {
    /// Issues goods from stock.
    pub struct IssueStock {
        /// The issuing location.
        pub location: AccountId,
        /// The asset to issue.
        pub asset: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The receiving account.
        pub to: AccountId,
        /// The lot to issue from. If omitted, the usable lots that expire first are taken, then the oldest.
        pub lot: Option<Code>,
    }
    optional {
        /// The demand line that the goods fill. If omitted, they fill the receiver's lines by due day.
        1 => pub order_line: Option<OrderLine>,
    }
}

record! {
    /// Adjusts stock by a known difference.
    pub struct AdjustStock {
        /// The location.
        pub location: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The signed change in quantity. Must not be zero.
        pub difference: Amount,
        /// The lot to adjust.
        pub lot: Option<Code>,
        /// The reason code.
        pub reason: Code,
    }
    optional {
        /// Whether lot-tracked goods are rejected without `lot`.
        1 => pub require_lot: bool,
    }
}

record! {
    /// Records a stock count and posts the difference.
    pub struct CountStock {
        /// The location.
        pub location: AccountId,
        /// The asset that was counted.
        pub asset: AssetId,
        /// The counted quantity. If `lot` is set, it covers only that lot.
        pub counted: Quantity,
        /// The lot that was counted, if the count covers only one.
        pub lot: Option<Code>,
        /// The reason for the count.
        pub reason: Code,
    }
    optional {
        /// Whether lot-tracked goods are rejected without `lot`.
        1 => pub require_lot: bool,
    }
}

record! {
    /// Scraps goods.
    pub struct ScrapStock {
        /// The location that holds the goods.
        pub location: AccountId,
        /// The asset to scrap.
        pub asset: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The lot to scrap from. If omitted, the usable lots that expire first are taken, then the oldest. Expired and
        /// quarantined lots are taken last.
        pub lot: Option<Code>,
        /// The reason code.
        pub reason: Code,
    }
}

record! {
    /// Moves goods between two locations, within a plant or between plants.
    pub struct MoveStock {
        /// The source location.
        pub from: AccountId,
        /// The destination location.
        pub to: AccountId,
        /// The asset to move.
        pub asset: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The lot to move from. If omitted, the usable lots that expire first are taken, then the oldest. Expired and
        /// quarantined lots move only if named.
        pub lot: Option<Code>,
    }
}

record! {
    /// Creates a work order. It reserves nothing until it is released.
    pub struct CreateWorkOrder {
        /// The plant that makes the product.
        pub plant: PlantId,
        /// The product, which must be an item with a bill of materials.
        pub product: AssetId,
        /// The quantity, from 1 to [`CreateWorkOrder::QUANTITY_MAX`].
        pub quantity: Quantity,
        /// The version of the bill of materials. Defaults to the version effective on the due date. The order keeps
        /// this version.
        pub version: Option<BomVersion>,
        /// The plant location that supplies the materials.
        pub location: AccountId,
        /// The plant location that receives the products.
        pub output: AccountId,
        /// The first day of work.
        pub start: Day,
        /// The due date. Must not be before `start`.
        pub due: Day,
        /// Whether completing products automatically consumes their materials.
        pub backflush: bool,
        /// Whether to include the optional lines of the bill of materials.
        pub optional: bool,
        /// What happens when more is issued than the order requires.
        pub over_issue: OverIssue,
    }
}

impl CreateWorkOrder {
    /// The maximum quantity, in the smallest unit, of a work order, planned purchase or demand line. The same limit
    /// applies to an order's requirement for one component and to its yield of one by-product. The limit is about 1% of
    /// the maximum balance, so that planning can add dozens of such quantities without overflowing 63 bits.
    pub const QUANTITY_MAX: Quantity = Quantity(100_000_000_000_000_000);
}

record! {
    /// Reserves a work order's materials. If the order is already released, reserves the materials that are still
    /// missing.
    pub struct ReleaseWorkOrder {
        /// The order.
        pub work_order: WorkOrderId,
        /// Whether to reserve whatever is available, instead of all or nothing.
        pub partial: bool,
    }
}

record! {
    /// Starts, holds, resumes or ends a work order.
    pub struct SetWorkOrder {
        /// The order.
        pub work_order: WorkOrderId,
        /// The state change to apply.
        pub change: WorkOrderChange,
    }
    optional {
        /// What happens to unused materials if the change ends the order. If omitted, they are scrapped.
        1 => pub unused_materials: Option<UnusedMaterials>,
    }
}

numbered! {
    /// What happens to the materials that were issued to an order that ends, and that no finished unit has used.
    pub enum UnusedMaterials {
        /// The command is rejected.
        Refuse = 1,
        /// They return to stock.
        Return = 2,
        /// They are written off as scrap.
        Scrap = 3,
    }
}

record! {
    /// A quantity of a component that goes into a work order.
    #[derive(Copy)]
    pub struct Material {
        /// The component, which the order must require.
        pub component: AssetId,
        /// The quantity, at least 1.
        pub quantity: Quantity,
        /// The lot to use. If omitted, the usable lots that expire first are taken, then the oldest.
        pub lot: Option<Code>,
    }
}

record! {
    /// Issues materials from stock to a work order.
    pub struct IssueMaterials {
        /// The order.
        pub work_order: WorkOrderId,
        /// The materials to issue, with each component listed once. If empty, issues all remaining requirements.
        pub materials: Vec<Material>,
    }
}

record! {
    /// Returns issued material to stock. The material is not reserved again.
    pub struct ReturnMaterials {
        /// The order.
        pub work_order: WorkOrderId,
        /// The material to return, at most the quantity issued. If a lot is given, the limit is the quantity issued
        /// from that lot. Otherwise lot-tracked goods return to the most recently issued lots.
        pub material: Material,
    }
}

record! {
    /// Reports work on an operation.
    pub struct ReportOperation {
        /// The order.
        pub work_order: WorkOrderId,
        /// The zero-based index of the operation in the bill of materials.
        pub operation: u32,
        /// The units that passed and move on to the next operation.
        pub good: Quantity,
        /// The units scrapped at this operation. These units no longer count as still to be made, and their by-products
        /// are received now.
        pub scrap: Quantity,
    }
}

record! {
    /// Completes products of a work order, moving them from production into stock.
    pub struct CompleteWorkOrder {
        /// The order.
        pub work_order: WorkOrderId,
        /// The good units, which go into stock.
        pub good: Quantity,
        /// The finished units that are scrapped.
        pub scrap: Quantity,
        /// The units that were lost and never produced.
        pub loss: Quantity,
        /// The lot number of the good units. If omitted, lot-tracked goods get a generated number.
        pub lot: Option<Code>,
    }
    optional {
        /// What happens if the finished units require more than was issued. If omitted, nothing is issued.
        1 => pub missing_issues: Option<MissingIssues>,
    }
}

numbered! {
    /// What a completion does about the materials that its units require, and that have not been issued.
    pub enum MissingIssues {
        /// The command is rejected.
        Refuse = 1,
        /// They are issued now.
        Issue = 2,
        /// They stay in stock, and the products cost only what was issued.
        Skip = 3,
    }
}

/// Returns whether a quantity is valid for a work order, a planned purchase or a demand line.
#[inline]
pub fn can_be_ordered(quantity: Quantity) -> bool {
    quantity > Quantity(0) && quantity <= CreateWorkOrder::QUANTITY_MAX
}

impl BomLine {
    /// Returns the component quantity required for `quantity` of the product, where one run makes `output`. Returns
    /// `None` if the result does not fit in 63 bits.
    ///
    /// The line's quantity is scaled to the order, increased by the attrition and rounded up to an integer. The setup
    /// quantity is then added once, and the sum is rounded up to the multiple.
    #[must_use]
    #[inline]
    pub fn needed(&self, quantity: u64, output: u64) -> Option<u64> {
        let runs = u128::from(self.quantity.0).checked_mul(u128::from(quantity))?;
        let with_loss = runs.checked_mul(u128::from(Attrition::UNIT) + u128::from(self.attrition.0))?;
        let whole = with_loss.div_ceil(u128::from(output) * u128::from(Attrition::UNIT));
        let needed = whole.checked_add(u128::from(self.setup.0))?;
        let rounded = match u128::from(self.multiple.0) {
            0 => needed,
            multiple => needed.checked_next_multiple_of(multiple)?,
        };
        i64::try_from(rounded).ok().map(i64::unsigned_abs)
    }
}
