//! Items as planning input: BOMs, lot rules and lead times, and the arithmetic for one line, lot or order.

use super::calendar::{Calendar, Day};
pub use crate::types::LotRule;
pub use crate::types::quantities::Overflow;
pub(super) use crate::types::quantities::QUANTITY_MAX;
use crate::types::quantities::{checked_quantity, rounded_up};
use crate::types::{Amount, AssetId, Code, Quantity};

/// A material or product, and how it is procured.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Item {
    /// The asset.
    pub id: AssetId,
    /// Whether the item is made or bought.
    pub source: Source,
    /// The minimum lead time of a made item in working days, regardless of its operations.
    pub lead_days_min: u32,
    /// The rule for order quantities.
    pub lot: LotRule,
    /// The stock kept in reserve.
    pub safety_stock: Quantity,
    /// The stock level that an order fills up to, unless its size is fixed. Zero orders only what is needed.
    pub maximum: Quantity,
    /// Whether the item is a phantom. Where it is a component, its own components go into the parent's order instead.
    /// The phantom's operations, lot rule and stock apply only to direct demand for the phantom.
    pub phantom: bool,
}

/// How an item is procured.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Source {
    /// The item is bought.
    Buy {
        /// Working days from order to receipt.
        lead_days: u32,
    },
    /// The item is made. An order uses the BOM version in effect on its due day, or the earliest version if none is in
    /// effect yet.
    Make(Vec<Bom>),
}

/// One BOM version: the inputs and outputs of one run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bom {
    /// The version number, chosen by the caller.
    pub version: u32,
    /// The day on which the version takes effect. Two versions of an item cannot start on the same day.
    pub effective_from: Day,
    /// The quantity that one run makes. An order need not consist of whole runs unless its lot rule requires that.
    pub output: Quantity,
    /// The components.
    pub lines: Vec<Line>,
    /// The by-products, which become available when the order is completed.
    pub by_products: Vec<ByProduct>,
    /// The operations, in order.
    pub operations: Vec<Operation>,
}

/// A component of a bill of materials.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Line {
    /// The component item.
    pub component: AssetId,
    /// The quantity that one run requires.
    pub quantity: Quantity,
    /// The extra quantity allowed for losses, in millionths of the quantity: 50,000 is 5%.
    pub attrition: u32,
    /// The extra quantity required once per order, regardless of its size.
    pub setup: Quantity,
    /// The total is rounded up to a multiple of this. Zero disables rounding.
    pub multiple: Quantity,
    /// Whether the line is included.
    pub presence: Presence,
}

/// Whether a BOM line is included in orders.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    /// The line is mandatory.
    Required,
    /// The line is optional and was selected.
    Chosen,
    /// The line is optional and was not selected. Only cycle detection and where-used queries consider it.
    LeftOut,
}

impl Presence {
    /// Returns whether the line is included in orders.
    #[must_use]
    pub const fn counts(self) -> bool {
        !matches!(self, Self::LeftOut)
    }
}

/// An additional output of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ByProduct {
    /// The by-product item.
    pub item: AssetId,
    /// The quantity that one run yields.
    pub quantity: Quantity,
}

/// One step of a routing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Operation {
    /// The work centre that performs the operation.
    pub work_centre: Code,
    /// Working time before the first run of an order, in seconds.
    pub setup_seconds: u32,
    /// Working time of one run, in seconds.
    pub run_seconds: u32,
    /// Additional working days, for example for waiting, drying or transport to a subcontractor.
    pub lead_days: u32,
    /// The work centre's cost per hour of working time, in the currency's smallest unit.
    pub cost_per_hour: Amount,
}

/// The inputs and outputs of one order, which are the same for a planned order and a work order.
impl Bom {
    /// Returns a line's requirement for an order of this size: the quantity plus attrition, rounded up, plus the setup
    /// quantity, rounded up to the multiple.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the result does not fit in 63 bits.
    pub fn required(&self, line: &Line, order: Quantity) -> Result<Quantity, Overflow> {
        line.required(order, self.output)
    }

    /// Returns the by-product quantity for an order of this size. It is rounded down, so it is never overestimated.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the result does not fit in 63 bits.
    pub fn yielded(&self, by_product: &ByProduct, order: Quantity) -> Result<Quantity, Overflow> {
        by_product.yielded(order, self.output)
    }

    /// Returns the working time for an order of this size, in seconds, rounded up.
    #[must_use]
    pub fn work_seconds(&self, order: Quantity) -> u128 {
        Work::of(&self.operations).seconds(order, self.output)
    }

    /// Returns the working days from release to completion for an order of this size: the operations' lead days plus
    /// their total working time, rounded up once to whole days.
    ///
    /// # Errors
    /// Returns [`Overflow`] if the result does not fit in a `u32`.
    pub fn lead_days(&self, order: Quantity, calendar: &Calendar) -> Result<u32, Overflow> {
        Work::of(&self.operations).lead_days(order, self.output, calendar)
    }
}

impl Line {
    pub(super) fn required(&self, order: Quantity, output: Quantity) -> Result<Quantity, Overflow> {
        let base = u128::from(self.quantity.0) * u128::from(order.0);
        let with_losses = if self.attrition == 0 {
            base.div_ceil(u128::from(output.0))
        } else {
            let parts = base.checked_mul(u128::from(MILLION + u64::from(self.attrition))).ok_or(Overflow)?;
            parts.div_ceil(u128::from(output.0) * u128::from(MILLION))
        };
        let all = with_losses.checked_add(u128::from(self.setup.0)).ok_or(Overflow)?;
        rounded_up(all, self.multiple.0).map(Quantity)
    }
}

impl ByProduct {
    pub(super) fn yielded(&self, order: Quantity, output: Quantity) -> Result<Quantity, Overflow> {
        let base = u128::from(self.quantity.0) * u128::from(order.0);
        checked_quantity(base / u128::from(output.0)).map(Quantity)
    }
}

const MILLION: u64 = 1_000_000;

/// The total working time of a BOM's operations.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Work {
    setup_seconds: u64,
    run_seconds: u64,
    days: u64,
}

impl Work {
    pub(super) fn of(operations: &[Operation]) -> Self {
        operations.iter().fold(Self::default(), |sum, operation| Self {
            setup_seconds: sum.setup_seconds + u64::from(operation.setup_seconds),
            run_seconds: sum.run_seconds + u64::from(operation.run_seconds),
            days: sum.days + u64::from(operation.lead_days),
        })
    }

    pub(super) fn seconds(self, order: Quantity, output: Quantity) -> u128 {
        let runs = (u128::from(self.run_seconds) * u128::from(order.0)).div_ceil(u128::from(output.0));
        u128::from(self.setup_seconds) + runs
    }

    pub(super) fn lead_days(self, order: Quantity, output: Quantity, calendar: &Calendar) -> Result<u32, Overflow> {
        let worked = self.seconds(order, output).div_ceil(u128::from(calendar.seconds_per_day()));
        u32::try_from(worked + u128::from(self.days)).map_err(|_| Overflow)
    }
}

/// Adds two quantities, failing if the sum does not fit in 63 bits.
pub(super) fn sum(a: u64, b: u64) -> Result<u64, Overflow> {
    checked_quantity(u128::from(a) + u128::from(b))
}
