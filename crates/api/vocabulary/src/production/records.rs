//! The records of the production tables, in the form used both in memory and on disk.

use crate::codec::{record, tagged};
use crate::command::{BomLine, ByProduct, DemandLine, Operation, Substitute, Supplier, SupplierPrice, Units};
use crate::types::{
    AccountId, AssetId, BomVersion, Code, CommandId, Day, LongText, LotRule, OverIssue, PlanId, PlanState, PlantId,
    Price, PurchaseId, Quantity, Sequence, Source, Text, WorkOrderId, WorkOrderState,
};

record! {
    /// A plant.
    pub struct Plant {
        /// The plant id.
        pub id: PlantId,
        /// The plant's name.
        pub name: Code,
        /// The issuer that receives consumed materials and supplies products.
        pub production: AccountId,
        /// The issuer that receives scrap.
        pub scrap: AccountId,
        /// The issuer against which stock differences are posted.
        pub adjustment: AccountId,
        /// The accounts that hold the plant's stock.
        pub locations: Vec<AccountId>,
    }
}

record! {
    /// A plant's working calendar.
    pub struct Calendar {
        /// The plant.
        pub plant: PlantId,
        /// The working weekdays as a bit mask, with bit 0 for Monday.
        pub weekdays: u8,
        /// The additional non-working days, in ascending order.
        pub holidays: Vec<Day>,
        /// The working time per day, in seconds.
        pub seconds_per_day: u32,
    }
}

impl Calendar {
    /// Returns whether `day` is a working day.
    #[must_use]
    #[inline]
    pub fn works(&self, day: Day) -> bool {
        self.weekdays >> day.weekday() & 1 == 1 && self.holidays.binary_search(&day).is_err()
    }
}

record! {
    /// The planning data of an asset.
    #[derive(Copy)]
    pub struct Item {
        /// The asset.
        pub asset: AssetId,
        /// Whether the item is made or bought.
        pub source: Source,
        /// The working days from order to receipt. For a made item, the minimum lead time.
        pub lead_days: u32,
        /// The rule for order quantities.
        pub lot_rule: LotRule,
        /// The stock that planning keeps in reserve.
        pub safety_stock: Quantity,
        /// The level at or below which the item should be reordered. Zero disables the reorder point.
        pub reorder_point: Quantity,
        /// The cost of one whole unit, in the currency's smallest unit.
        pub standard_cost: Price,
        /// The currency in which the item is costed.
        pub currency: AssetId,
        /// Whether the item is never stocked, so that its BOM lines replace it in parent orders.
        pub phantom: bool,
        /// Whether units are tracked by lot number.
        pub lot_tracked: bool,
        /// The exact standard cost minus `standard_cost`, in millionths of the currency's smallest unit.
        pub cost_remainder: i32,
    }
}

impl Item {
    /// The number of fine cost units (millionths) in the smallest unit of a currency. See [`Self::fine_cost`].
    pub const FINE_COST_UNIT: u64 = 1_000_000;

    /// Returns the cost of one whole unit, in millionths of the currency's smallest unit.
    #[must_use]
    #[inline]
    pub fn fine_cost(&self) -> i128 {
        i128::from(self.standard_cost.0) * i128::from(Self::FINE_COST_UNIT) + i128::from(self.cost_remainder)
    }
}

record! {
    /// An item's descriptive and sourcing data.
    #[derive(Default)]
    pub struct ItemDetails {
        /// The display name.
        pub name: LongText,
        /// A free-text description.
        pub description: LongText,
        /// The units of measure.
        pub units: Units,
        /// The substitutes, in order of preference.
        pub substitutes: Vec<Substitute>,
        /// The suppliers. Planning uses the first.
        pub suppliers: Vec<Supplier>,
    }
    optional {
        /// The firm's own part number.
        1 => pub part_number: Text,
        /// The suppliers' prices that are per pack, or include a fraction of the currency's smallest unit.
        2 => pub exact_prices: Vec<SupplierPrice>,
    }
}

record! {
    /// The difference between a work order's requirement for a component and the quantity that its BOM specifies.
    #[derive(Copy)]
    pub struct Deviation {
        /// The component.
        pub component: AssetId,
        /// The additional quantity; negative for a reduction.
        pub more: i64,
    }
}

record! {
    /// A version of a bill of materials. Its lines, by-products and operations are [`BomPart`]s.
    #[derive(Copy)]
    pub struct Bom {
        /// The product.
        pub product: AssetId,
        /// The version number.
        pub version: BomVersion,
        /// The day on which the version takes effect. It applies until the next version does.
        pub from: Day,
        /// The quantity that one run makes.
        pub output: Quantity,
        /// The number of parts: lines, then by-products, then operations.
        pub parts: u32,
    }
}

record! {
    /// One part of a version of a bill of materials.
    #[derive(Copy)]
    pub struct BomPart {
        /// The product.
        pub product: AssetId,
        /// The version.
        pub version: BomVersion,
        /// The part's index within the version.
        pub index: u32,
        /// The part's content.
        pub part: Part,
    }
}

tagged! {
    /// The content of a BOM part.
    #[derive(Copy)]
    pub enum Part {
        /// A component of one run.
        1 => Line(BomLine),
        /// A by-product of one run.
        2 => ByProduct(ByProduct),
        /// A step of the routing.
        3 => Operation(Operation),
    }
}

record! {
    /// The part of a balance that belongs to one lot. The lots of a positive tracked balance add up to the balance.
    /// Issuers and negative balances have no lots.
    #[derive(Copy)]
    pub struct Lot {
        /// The account that holds the units.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// The lot number.
        pub number: Code,
        /// The sequence of the event with which the lot entered the ledger. When units move to an account that does not
        /// hold the lot yet, its new record copies this value from the sender's record. Among lots with the same
        /// expiry, older lots are used first.
        pub since: Sequence,
        /// The quantity. Never zero.
        pub quantity: Quantity,
    }
}

record! {
    /// The expiry and quarantine status of a lot, wherever its units are.
    #[derive(Copy)]
    pub struct LotTerms {
        /// The asset.
        pub asset: AssetId,
        /// The lot number.
        pub number: Code,
        /// The last day on which the lot may be used.
        pub expires: Option<Day>,
        /// Whether the `expires` day has ended.
        pub expired: bool,
        /// Whether the lot is in quarantine.
        pub quarantined: bool,
    }
}

impl LotTerms {
    /// Returns the default terms: no expiry and no quarantine.
    #[must_use]
    #[inline]
    pub const fn none(asset: AssetId, number: Code) -> Self {
        Self { asset, number, expires: None, expired: false, quarantined: false }
    }

    /// Returns whether the lot is expired or quarantined, and therefore must not be used.
    #[must_use]
    #[inline]
    pub const fn is_blocked(&self) -> bool {
        self.expired || self.quarantined
    }
}

record! {
    /// The quantity of a lot that was issued to a work order and not returned. For a lot-tracked component, these
    /// records add up to the component's issued quantity.
    #[derive(Copy)]
    pub struct IssuedLot {
        /// The order.
        pub work_order: WorkOrderId,
        /// The component.
        pub component: AssetId,
        /// The lot number.
        pub number: Code,
        /// The sequence of the event with which the lot entered the ledger. The value is copied from the location's lot
        /// record when this record is created.
        pub since: Sequence,
        /// The event that last issued from the lot. The most recently issued lot is returned first.
        pub issued: Sequence,
        /// The quantity. Never zero.
        pub quantity: Quantity,
    }
}

record! {
    /// A work order. It is removed from the table when it ends.
    #[derive(Copy)]
    pub struct WorkOrder {
        /// The id, which is the sequence of the event that created the order.
        pub id: WorkOrderId,
        /// The command that created the order.
        pub command: CommandId,
        /// The plant.
        pub plant: PlantId,
        /// The item to make.
        pub product: AssetId,
        /// The BOM version.
        pub version: BomVersion,
        /// The location from which materials are taken.
        pub location: AccountId,
        /// The location that receives the products.
        pub output: AccountId,
        /// The quantity to make. Each unit is eventually completed, scrapped or lost. An order that allows over-issue
        /// may also make more.
        pub quantity: Quantity,
        /// The good units made.
        pub completed: Quantity,
        /// The finished units that were scrapped.
        pub scrapped: Quantity,
        /// The units that were spoilt at an operation or never produced.
        pub lost: Quantity,
        /// The first day of work.
        pub start: Day,
        /// The due day.
        pub due: Day,
        /// Whether completing products automatically consumes their materials.
        pub backflush: bool,
        /// Whether the optional BOM lines are included.
        pub optional: bool,
        /// The policy for issuing more than the order requires.
        pub over_issue: OverIssue,
        /// The order's state.
        pub state: WorkOrderState,
        /// Whether the order is on hold.
        pub held: bool,
        /// The material cost so far at standard cost, in 10⁻¹² of the smallest unit of the product's currency.
        pub cost: i128,
        /// The number of parts: lines, yields and operations. Zero until the order is released.
        pub parts: u32,
        /// The plan that the order was created for.
        pub plan: Option<PlanId>,
    }
}

impl WorkOrder {
    /// Returns the number of units that are completed, scrapped or lost.
    #[must_use]
    #[inline]
    pub const fn done(&self) -> u64 {
        self.completed.0 + self.scrapped.0 + self.lost.0
    }

    /// Returns the quantity still to make, or zero if the order overproduced.
    #[must_use]
    #[inline]
    pub const fn left(&self) -> u64 {
        self.quantity.0.saturating_sub(self.done())
    }

    /// Returns the order's shortage of a component. A completed or ended order has no shortage, whatever was issued to
    /// it: any materials that were not posted are assumed to have been used anyway.
    #[must_use]
    #[inline]
    pub const fn shortage_of(&self, line: &Requirement) -> u64 {
        match self.state {
            WorkOrderState::Planned | WorkOrderState::Released | WorkOrderState::InProgress => line.short(),
            WorkOrderState::Completed | WorkOrderState::Closed | WorkOrderState::Cancelled => 0,
        }
    }

    /// Returns the cost so far, in the smallest unit of the product's currency, rounded up.
    #[must_use]
    #[inline]
    pub fn cost_rounded(&self) -> i128 {
        cost_rounded(self.cost)
    }

    /// The number of internal cost units in the smallest unit of a currency. The cost of a material issue is exact at
    /// this resolution, unless the item has both a `cost_remainder` and more than six decimal places.
    pub const COST_UNIT: i128 = 1_000_000_000_000;
}

/// Converts a cost from 10⁻¹² of the currency's smallest unit to that unit, rounding up.
#[must_use]
#[inline]
pub fn cost_rounded(exact: i128) -> i128 {
    exact.div_euclid(WorkOrder::COST_UNIT) + i128::from(exact.rem_euclid(WorkOrder::COST_UNIT) > 0)
}

record! {
    /// A part of a work order.
    #[derive(Copy)]
    pub struct WorkOrderPart {
        /// The order.
        pub work_order: WorkOrderId,
        /// The part's index within the order.
        pub index: u32,
        /// The part's content.
        pub part: Progress,
    }
}

tagged! {
    /// The content and progress of a work order part.
    #[derive(Copy)]
    pub enum Progress {
        /// A material requirement.
        1 => Line(Requirement),
        /// An operation.
        2 => Operation(OperationProgress),
        /// A by-product.
        3 => Yield(OrderYield),
    }
}

record! {
    /// A work order's requirement for one component. An order has one per component.
    #[derive(Copy)]
    pub struct Requirement {
        /// The component.
        pub component: AssetId,
        /// The total required quantity.
        pub required: Quantity,
        /// The quantity reserved in stock.
        pub reserved: Quantity,
        /// The quantity issued and not returned.
        pub issued: Quantity,
        /// The cost of the issued quantity, in 10⁻¹² of the smallest unit of the product's currency.
        pub cost: i128,
    }
}

impl Requirement {
    /// Returns the quantity still to be issued.
    #[must_use]
    #[inline]
    pub const fn outstanding(&self) -> u64 {
        self.required.0.saturating_sub(self.issued.0)
    }

    /// Returns the outstanding quantity that is not reserved.
    #[must_use]
    #[inline]
    pub const fn short(&self) -> u64 {
        self.outstanding() - self.reserved.0
    }
}

record! {
    /// A by-product of a work order. It is yielded for every unit, whether completed, scrapped or lost.
    #[derive(Copy)]
    pub struct OrderYield {
        /// The by-product.
        pub asset: AssetId,
        /// The quantity of the by-product.
        pub quantity: Quantity,
        /// The number of units of the order's product that yield `quantity`.
        pub per: Quantity,
    }
}

impl OrderYield {
    /// Returns the yield of `units` order units, rounded down, or `None` if it does not fit in 63 bits.
    #[must_use]
    #[inline]
    pub fn of(&self, units: u64) -> Option<u64> {
        let sum = u128::from(self.quantity.0) * u128::from(units) / u128::from(self.per.0);
        i64::try_from(sum).ok().map(i64::unsigned_abs)
    }
}

record! {
    /// The progress of an operation.
    #[derive(Copy)]
    pub struct OperationProgress {
        /// The units that passed the operation.
        pub good: Quantity,
        /// The units that were spoilt at the operation.
        pub scrap: Quantity,
    }
}

record! {
    /// A production plan. It is removed from the table when it is closed.
    #[derive(Copy)]
    pub struct ProductionPlan {
        /// The id, which is the sequence of the event that created the plan.
        pub id: PlanId,
        /// The plant.
        pub plant: PlantId,
        /// The plan's name.
        pub name: Code,
        /// The plan's state.
        pub state: PlanState,
        /// The number of demand lines.
        pub lines: u32,
        /// The last event that changed the lines or created the plan.
        pub changed: Sequence,
        /// The calculation that is being firmed by several commands. Set only while more of those commands are
        /// expected.
        pub firming: Option<Firming>,
    }
}

record! {
    /// A calculation that is partly firmed.
    #[derive(Copy)]
    pub struct Firming {
        /// The sequence of the state that the calculation is based on.
        pub computed_at: Sequence,
        /// The last event of the most recent command that firmed its orders.
        pub last: Sequence,
    }
}

record! {
    /// Marks a plan as a customer order.
    #[derive(Copy)]
    pub struct CustomerOrder {
        /// The plan.
        pub plan: PlanId,
        /// The account that receives the goods.
        pub customer: AccountId,
    }
}

record! {
    /// A line of a plan's demand.
    #[derive(Copy)]
    pub struct PlanLine {
        /// The plan.
        pub plan: PlanId,
        /// The line.
        pub line: DemandLine,
        /// The quantity delivered since the plan was firmed. The first release did not have this field. In records that
        /// it wrote, the field is read from the zero padding and is therefore zero.
        pub delivered: Quantity,
    }
}

impl PlanLine {
    /// Returns the quantity still to be delivered.
    #[must_use]
    #[inline]
    pub const fn open(&self) -> u64 {
        self.line.quantity.0.saturating_sub(self.delivered.0)
    }
}

record! {
    /// A planned purchase. It is removed from the table when it ends.
    #[derive(Copy)]
    pub struct Purchase {
        /// The id, which is the sequence of the event that created the purchase.
        pub id: PurchaseId,
        /// The plan that the purchase was created for; zero for a manual entry.
        pub plan: PlanId,
        /// The plant.
        pub plant: PlantId,
        /// The location that receives the goods.
        pub location: AccountId,
        /// The item to buy.
        pub item: AssetId,
        /// The quantity to buy.
        pub quantity: Quantity,
        /// The quantity received so far, minus returns to the supplier.
        pub received: Quantity,
        /// The day on which the goods must be ordered.
        pub release: Day,
        /// The day by which the goods must arrive.
        pub due: Day,
        /// The client order id of the linked order, which belongs to `location`.
        pub order: Option<CommandId>,
    }
}

record! {
    /// The terms of a purchase that was ordered from a supplier.
    #[derive(Copy)]
    pub struct PurchaseTerms {
        /// The purchase.
        pub purchase: PurchaseId,
        /// The supplier's account.
        pub supplier: AccountId,
        /// The number of the purchase order that the purchase is a line of.
        pub number: Code,
        /// The price of one whole unit, in the smallest unit of the item's currency; zero if unknown.
        pub price: Price,
        /// The quantity originally ordered.
        pub asked: Quantity,
        /// The delivery day originally requested.
        pub wanted: Day,
        /// Whether the supplier has confirmed the purchase's quantity and day.
        pub confirmed: bool,
        /// The quantity returned to the supplier.
        pub returned: Quantity,
    }
}

impl Purchase {
    /// Returns the quantity not yet received.
    #[must_use]
    #[inline]
    pub const fn outstanding(&self) -> u64 {
        self.quantity.0.saturating_sub(self.received.0)
    }
}

impl Purchase {
    /// The percentage by which receipts may exceed the quantity, unless a receipt explicitly allows more.
    pub const EXCESS_PERCENT_MAX: u32 = 25;
}
