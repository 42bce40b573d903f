//! What planners know of items, places and work centres, beyond what defines them.

use crate::codec::record;
use crate::types::{AccountId, AssetId, Code, Day, LongText, PlantId, Price, Quantity, Text, UnitName};

record! {
    /// Says more of an item. What is left out stays as it is; a list takes the place of the one before.
    #[derive(Default)]
    pub struct DescribeItem {
        /// The item.
        pub asset: AssetId,
        /// What people call it.
        pub name: Option<LongText>,
        /// What else there is to say.
        pub description: Option<LongText>,
        /// What it is measured in.
        pub units: Option<Units>,
        /// What can be used in its place, the best first.
        pub substitutes: Option<Vec<Substitute>>,
        /// Who sells it. Plans count on the first.
        pub suppliers: Option<Vec<Supplier>>,
        /// Its standard cost in millionths of the currency's smallest unit, until it is defined anew.
        pub fine_cost: Option<u64>,
    }
}

impl DescribeItem {
    /// Substitutes of one item.
    pub const SUBSTITUTES_MAX: usize = 16;
    /// Suppliers of one item.
    pub const SUPPLIERS_MAX: usize = 16;
}

record! {
    /// The units of measure of an item.
    #[derive(Default)]
    pub struct Units {
        /// What one whole unit of its asset is; empty for pieces, and when nobody has said.
        pub stock: UnitName,
        /// Other units that it is bought, used or counted in.
        pub conversions: Vec<Conversion>,
    }
}

impl Units {
    /// Conversions of one item.
    pub const CONVERSIONS_MAX: usize = 16;
}

record! {
    /// A further unit of an item.
    pub struct Conversion {
        /// Its name.
        pub unit: UnitName,
        /// What one of it is.
        pub quantity: Quantity,
    }
}

record! {
    /// What can be used in the place of an item.
    #[derive(Copy)]
    pub struct Substitute {
        /// The other item.
        pub item: AssetId,
        /// So much of it…
        pub quantity: Quantity,
        /// …takes the place of so much.
        pub per: Quantity,
    }
}

record! {
    /// On which terms somebody sells an item.
    pub struct Supplier {
        /// The account that the goods come from.
        pub account: AccountId,
        /// What the supplier calls the item.
        pub code: Text,
        /// Working days from order to receipt, where they are not the item's.
        pub lead_days: Option<u32>,
        /// The least that is sold.
        pub minimum: Quantity,
        /// It is sold in multiples of this; zero is any.
        pub multiple: Quantity,
        /// Price breaks, by ascending quantity.
        pub prices: Vec<PriceBreak>,
    }
}

impl Supplier {
    /// Price breaks of one supplier.
    pub const PRICES_MAX: usize = 16;
}

record! {
    /// A price that holds from a quantity on.
    #[derive(Copy)]
    pub struct PriceBreak {
        /// The least quantity of an order.
        pub from: Quantity,
        /// What one whole unit costs, in units of the item's currency.
        pub price: Price,
    }
}

record! {
    /// Says how much a plant, or one of its locations, keeps of an item.
    #[derive(Copy)]
    pub struct SetStockPolicy {
        /// Where, and of what.
        pub key: PolicyKey,
        /// None takes it away.
        pub policy: Option<StockPolicy>,
    }
}

record! {
    /// What a stock policy is for.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct PolicyKey {
        /// The plant.
        pub plant: PlantId,
        /// The item.
        pub item: AssetId,
        /// One of the plant's locations; none for all of them together.
        pub location: Option<AccountId>,
    }
}

record! {
    /// How much is kept of an item, and where more comes from.
    #[derive(Copy, Default)]
    pub struct StockPolicy {
        /// What plans leave untouched.
        pub safety_stock: Quantity,
        /// The minimum: at or below this it is to be replenished; never, when zero.
        pub reorder_point: Quantity,
        /// What is replenished is filled up to this; zero is no more than is needed.
        pub maximum: Quantity,
        /// The location that more is transferred from: for a plant one of another plant, for a location one of its own.
        pub from: Option<AccountId>,
        /// Working days of a transfer between plants.
        pub lead_days: u32,
    }
}

record! {
    /// Says how long a work centre works.
    pub struct SetWorkCentre {
        /// Which.
        pub key: WorkCentreKey,
        /// Without one it works as long as its plant.
        pub capacity: Option<Capacity>,
    }
}

impl SetWorkCentre {
    /// Work centres of one plant that have a capacity of their own.
    pub const WORK_CENTRES_MAX: usize = 1_000;
}

record! {
    /// A work centre of a plant.
    #[derive(Copy, PartialOrd, Ord)]
    pub struct WorkCentreKey {
        /// The plant.
        pub plant: PlantId,
        /// As operations name it.
        pub name: Code,
    }
}

record! {
    /// The working time of a work centre.
    pub struct Capacity {
        /// On each day that its plant works.
        pub seconds_per_day: u32,
        /// On days that differ, be they the plant's working days or not; in order.
        pub days: Vec<DayCapacity>,
    }
}

impl Capacity {
    /// Days that differ.
    pub const DAYS_MAX: usize = 200;
}

record! {
    /// The working time of one day.
    #[derive(Copy)]
    pub struct DayCapacity {
        /// The day.
        pub day: Day,
        /// How long.
        pub seconds: u32,
    }
}
