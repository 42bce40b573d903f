//! Additional planning master data for items, locations and work centres.

use crate::codec::record;
use crate::command::can_be_ordered;
use crate::types::quantities::fits;
use crate::types::{
    AccountId, AssetId, Code, Day, ExactPrice, LongText, LotRule, PlantId, Price, Quantity, Source, Text, UnitName,
};

record! {
    /// Sets additional master data of an item. Omitted fields are unchanged, and a list replaces the previous list.
    #[derive(Default)]
    pub struct DescribeItem {
        /// The item.
        pub asset: AssetId,
        /// The display name.
        pub name: Option<LongText>,
        /// A free-text description.
        pub description: Option<LongText>,
        /// The units of measure.
        pub units: Option<Units>,
        /// The substitutes, in order of preference.
        pub substitutes: Option<Vec<Substitute>>,
        /// The suppliers. Planning uses the first.
        pub suppliers: Option<Vec<Supplier>>,
        /// The standard cost of one whole unit, in millionths of the currency's smallest unit. It applies until the
        /// item is redefined.
        pub fine_cost: Option<u64>,
    }
}

impl DescribeItem {
    /// The maximum number of substitutes per item.
    pub const SUBSTITUTES_MAX: usize = 16;
    /// The maximum number of suppliers per item.
    pub const SUPPLIERS_MAX: usize = 16;
}

record! {
    /// Changes any fields of an existing item atomically. Omitted fields are unchanged.
    #[derive(Default)]
    pub struct UpdateItem {
        /// The item, and the changes to its details and standard cost.
        pub describe: DescribeItem,
        /// Whether the item is made or bought.
        pub source: Option<Source>,
        /// The lead time in working days.
        pub lead_days: Option<u32>,
        /// The lot-sizing rule.
        pub lot_rule: Option<LotRule>,
        /// The stock that plans do not consume.
        pub safety_stock: Option<Quantity>,
        /// The reorder point.
        pub reorder_point: Option<Quantity>,
        /// The cost of one whole unit, in the currency's smallest unit. `describe.fine_cost` takes precedence.
        pub standard_cost: Option<Price>,
        /// Whether the item is a phantom.
        pub phantom: Option<bool>,
        /// The firm's own part number. Empty removes it.
        pub part_number: Option<Text>,
        /// The suppliers' prices that a [`PriceBreak`] cannot express: prices per pack, and prices with a fraction of
        /// the currency's smallest unit. The list replaces the previous list.
        pub exact_prices: Option<Vec<SupplierPrice>>,
    }
    form {
        /// Whether the command arrived as `DescribeItem`, which has only `describe`.
        pub older_form: bool,
    }
}

impl UpdateItem {
    /// The maximum number of exact prices per item.
    pub const EXACT_PRICES_MAX: usize = DescribeItem::SUPPLIERS_MAX * Supplier::PRICES_MAX;
}

record! {
    /// A supplier's price break whose price is per pack, or includes a fraction of the currency's smallest unit. It
    /// applies in addition to the breaks in [`Supplier::prices`].
    #[derive(Copy)]
    pub struct SupplierPrice {
        /// The supplier, which must be one of the item's.
        pub supplier: AccountId,
        /// The minimum order quantity for this price.
        pub from: Quantity,
        /// The price.
        pub price: ExactPrice,
    }
}

record! {
    /// The units of measure of an item.
    #[derive(Default)]
    pub struct Units {
        /// The name of one whole unit of the asset. Empty for pieces, or if not specified.
        pub stock: UnitName,
        /// Other units in which the item is bought, used or counted.
        pub conversions: Vec<Conversion>,
    }
}

impl Units {
    /// The maximum number of conversions per item.
    pub const CONVERSIONS_MAX: usize = 16;
}

record! {
    /// An alternative unit of measure for an item.
    pub struct Conversion {
        /// The name of the unit.
        pub unit: UnitName,
        /// The quantity of the item that equals one `unit`.
        pub quantity: Quantity,
    }
}

record! {
    /// An item that can be used instead of another.
    #[derive(Copy)]
    pub struct Substitute {
        /// The substitute item.
        pub item: AssetId,
        /// The quantity of the substitute that replaces `per` of the original item.
        pub quantity: Quantity,
        /// The quantity of the original item that `quantity` replaces.
        pub per: Quantity,
    }
}

record! {
    /// A supplier's terms for an item.
    pub struct Supplier {
        /// The account that the goods come from.
        pub account: AccountId,
        /// The supplier's code for the item.
        pub code: Text,
        /// The working days from order to receipt, if they differ from the item's lead time.
        pub lead_days: Option<u32>,
        /// The minimum order quantity.
        pub minimum: Quantity,
        /// The order multiple. Zero allows any quantity.
        pub multiple: Quantity,
        /// Price breaks, by ascending quantity.
        pub prices: Vec<PriceBreak>,
    }
}

impl Supplier {
    /// The maximum number of price breaks per supplier.
    pub const PRICES_MAX: usize = 16;
}

record! {
    /// A price that applies from a minimum quantity upwards.
    #[derive(Copy)]
    pub struct PriceBreak {
        /// The minimum order quantity for this price.
        pub from: Quantity,
        /// The price of one whole unit, in the smallest unit of the item's currency.
        pub price: Price,
    }
}

record! {
    /// Sets the stock policy of an item at a plant or at one of its locations.
    #[derive(Copy)]
    pub struct SetStockPolicy {
        /// The item, plant and location.
        pub key: PolicyKey,
        /// The policy, or `None` to remove it.
        pub policy: Option<StockPolicy>,
    }
}

record! {
    /// The item, plant and location that a stock policy applies to.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct PolicyKey {
        /// The plant.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
        /// One of the plant's locations, or `None` for the whole plant.
        pub location: Option<AccountId>,
    }
}

record! {
    /// The target stock levels of an item, and its source of replenishment.
    #[derive(Copy, Default)]
    pub struct StockPolicy {
        /// The stock that plans do not consume.
        pub safety_stock: Quantity,
        /// The minimum level: stock at or below it is due for replenishment. Zero disables the reorder point.
        pub reorder_point: Quantity,
        /// The level up to which stock is replenished. Zero replenishes only what is needed.
        pub maximum: Quantity,
        /// The location to replenish from. For a plant's policy, the location must belong to another plant. For a
        /// location's policy, it must belong to the same plant.
        pub from: Option<AccountId>,
        /// The lead time of a transfer between plants, in working days.
        pub lead_days: u32,
    }
}

record! {
    /// Sets the capacity of a work centre.
    pub struct SetWorkCentre {
        /// The work centre.
        pub key: WorkCentreKey,
        /// The capacity, or `None` to use the plant's working time.
        pub capacity: Option<Capacity>,
    }
}

impl SetWorkCentre {
    /// The maximum number of work centres per plant that have their own capacity.
    pub const WORK_CENTRES_MAX: usize = 1_000;
}

record! {
    /// A work centre of a plant.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct WorkCentreKey {
        /// The plant.
        pub plant: PlantId,
        /// The name by which operations refer to the work centre.
        pub name: Code,
    }
}

record! {
    /// The working time of a work centre.
    #[derive(Default)]
    pub struct Capacity {
        /// The working time on each of the plant's working days.
        pub seconds_per_day: u32,
        /// Days whose working time differs from `seconds_per_day`, in date order. They may include days on which the
        /// plant does not work.
        pub days: Vec<DayCapacity>,
    }
}

impl Capacity {
    /// The maximum number of exception days.
    pub const DAYS_MAX: usize = 200;
}

record! {
    /// The working time of one day.
    #[derive(Copy)]
    pub struct DayCapacity {
        /// The day.
        pub day: Day,
        /// The working time in seconds.
        pub seconds: u32,
    }
}

impl Substitute {
    /// Returns the quantity of the substitute that replaces `quantity` of the item, rounded up. Returns `None` if the
    /// result is not a valid order quantity.
    #[must_use]
    #[inline]
    pub fn needed_for(&self, quantity: Quantity) -> Option<Quantity> {
        let needed = (u128::from(quantity.0) * u128::from(self.quantity.0)).div_ceil(self.per.0.into());
        u64::try_from(needed).ok().map(Quantity).filter(|needed| can_be_ordered(*needed))
    }

    /// Returns the quantity of the item that `quantity` of the substitute replaces, rounded down.
    #[must_use]
    #[inline]
    pub fn covers(&self, quantity: Quantity) -> Quantity {
        let covered = u128::from(quantity.0) * u128::from(self.per.0) / u128::from(self.quantity.0);
        Quantity(u64::try_from(covered).unwrap_or(u64::MAX))
    }
}

impl Supplier {
    /// Returns whether the price breaks are in order, and every quantity and price is in range.
    #[inline]
    pub fn is_whole(&self) -> bool {
        let in_order = self.prices.is_sorted_by(|one, next| one.from < next.from);
        let can_be = self.prices.iter().all(|it| fits(it.from) && i64::try_from(it.price.0).is_ok());
        self.prices.len() <= Self::PRICES_MAX && in_order && can_be && fits(self.minimum) && fits(self.multiple)
    }

    /// Combines an item's own lot rule with the supplier's minimum and multiple. If both specify a multiple, the
    /// supplier's applies.
    #[inline]
    pub fn lot_rule(&self, own: LotRule) -> LotRule {
        let rule = |minimum: Quantity, multiple| LotRule::Multiple {
            minimum: minimum.max(self.minimum),
            multiple: if self.multiple.0 > 0 { self.multiple } else { multiple },
        };
        let sold = rule(Quantity(0), Quantity(1));
        match own {
            LotRule::LotForLot => sold,
            LotRule::Multiple { minimum, multiple } => rule(minimum, multiple),
            LotRule::Fixed(size) => sold.orders_for(size).map_or(own, |(_, size)| LotRule::Fixed(size)),
        }
    }
}

impl Supplier {
    /// Returns whether a price break starts at this quantity.
    #[inline]
    pub fn has_break_at(&self, quantity: Quantity) -> bool {
        self.prices.iter().any(|it| it.from == quantity)
    }
}

impl Capacity {
    /// Returns whether the exception days are strictly ascending and within the limit.
    #[must_use]
    #[inline]
    pub fn is_whole(&self) -> bool {
        self.days.len() <= Self::DAYS_MAX && self.days.is_sorted_by(|one, next| one.day < next.day)
    }
}
