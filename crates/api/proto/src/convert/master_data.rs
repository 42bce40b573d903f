//! The mappings of plants, items, bills of materials, stock policies and capacities.

use super::prelude::*;
use counterfoil_vocabulary::production::BomView;
use counterfoil_vocabulary::production::records::ItemDetails;
use pb::lot_rule::Rule;

const ASCENDING: &str = "must be in ascending order, without duplicates";

two_way! {
    |wire, it|
    DefinePlant {
        plant_id: plant = or(PlantId(0)),
        name,
        production_account_id: production,
        scrap_account_id: scrap,
        adjustment_account_id: adjustment,
        location_ids: locations = list(Self::LOCATIONS_MAX),
    };
    SetCalendar {
        plant_id: plant,
        weekdays = weekdays,
        holidays = list(Self::HOLIDAYS_MAX),
        seconds_per_day = non_zero,
    }
    outgoing { clear: None }
    check holidays_ascend;

    DefineItem {
        asset_id: asset,
        source,
        lead_days,
        lot_rule = or(LotRule::LotForLot),
        safety_stock = or_zero,
        reorder_point = or_zero,
        standard_cost = or(Price(0)),
        currency_asset_id: currency,
        phantom,
        lot_tracked,
    }
    outgoing { clear: None };
    DescribeItem { asset_id: asset, name, description, units, substitutes, suppliers, fine_cost = if_set(or_zero) };
    UpdateItem {
        describe,
        source,
        lead_days,
        lot_rule,
        safety_stock = if_set(or_zero),
        reorder_point = if_set(or_zero),
        standard_cost = if_set(or_zero),
        phantom,
        part_number,
        exact_prices,
    }
    incoming { older_form: false };
    Units { stock_unit: stock, conversions = list(Self::CONVERSIONS_MAX) } check units_are_distinct;
    UnitConversion as Conversion { unit, quantity };
    Substitute { item_id: item, quantity, per };

    Supplier {
        account_id: account,
        code,
        lead_days,
        minimum = or_zero,
        multiple = or_zero,
        prices = list(Self::PRICES_MAX),
    }
    check price_breaks_ascend;
    PriceBreak { quantity: from = or_zero, unit_price: price };
    SupplierPrice { supplier_account_id: supplier, quantity: from = or_zero, price };
    ExactPrice { amount = or_zero, millionths = at_most(Self::UNIT - 1), per_quantity: per };

    DefineBom {
        product_id: product,
        version,
        from_day: from,
        output,
        lines = list(Self::LINES_MAX),
        by_products = list(Self::BY_PRODUCTS_MAX),
        operations = list(Self::OPERATIONS_MAX),
    };
    BomLine { component_id: component, quantity, attrition = attrition, setup = or_zero, multiple = or_zero, optional };
    ByProduct { asset_id: asset, quantity };
    Operation { work_centre, setup_seconds, run_seconds, lead_days, hourly_cost = or_zero };

    SetStockPolicy { policy }
    incoming { key: PolicyKey::from_wire(wire, "")? }
    outgoing { ..it.key.to_wire() }
    check policy_is_consistent;
    SetStockPolicy as PolicyKey { plant_id: plant, item_id: item, location_id: location }
    outgoing { clear: None }
    unmapped { policy };
    StockPolicy {
        safety_stock = or_zero,
        reorder_point = or_zero,
        maximum = or_zero,
        from_location_id: from,
        lead_days,
    };

    SetWorkCentre { capacity } incoming { key: WorkCentreKey::from_wire(wire, "")? } outgoing { ..it.key.to_wire() };
    SetWorkCentre as WorkCentreKey { plant_id: plant, work_centre: name }
    outgoing { clear: None }
    unmapped { capacity };
    Capacity { seconds_per_day, days = list(Self::DAYS_MAX) } check days_ascend;
    DayCapacity { on_day: day, working_seconds: seconds };
}

one_way! {
    |it|
    Bom as BomView<'_> {
        product_id: bom.product,
        version: bom.version,
        from_day: bom.from,
        output: bom.output,
        lines,
        by_products,
        operations,
    };
    ItemDetails { name, description, units, substitutes, suppliers, part_number, exact_prices };
}

/// Maps a list to a message that wraps it. Such a message distinguishes an empty list from an absent one.
macro_rules! wrapped_list {
    ($message:ident { $list:ident: $item:ty }, $max:expr) => {
        scalars! {
            pb::$message: Vec<$item>;
            |wire, field| list(&wire.$list, stringify!($list), $max).map_err(|error| error.within(field));
            |it| pb::$message { $list: it.to_wire() }
        }
    };
}
wrapped_list!(Substitutes { substitutes: Substitute }, DescribeItem::SUBSTITUTES_MAX);
wrapped_list!(Suppliers { suppliers: Supplier }, DescribeItem::SUPPLIERS_MAX);
wrapped_list!(SupplierPrices { prices: SupplierPrice }, UpdateItem::EXACT_PRICES_MAX);

scalars! {
    pb::LotRule: LotRule;
    |wire, field| lot_rule(wire).map_err(|error| error.within(field));
    |it| pb::LotRule { rule: wire_rule(*it) }
}
scalars!(Option<pb::LotRule>: LotRule; |it| (*it != Self::LotForLot).then(|| it.to_wire()));

fn lot_rule(wire: &pb::LotRule) -> Validated<LotRule> {
    match &wire.rule {
        None => Ok(LotRule::LotForLot),
        Some(Rule::Fixed(fixed)) => Quantity::from_wire(fixed, "fixed").map(LotRule::Fixed),
        Some(Rule::Multiple(pb::MultipleLot { minimum, multiple })) => Ok(LotRule::Multiple {
            minimum: or_zero(minimum, "multiple.minimum")?,
            multiple: Quantity::from_wire(multiple, "multiple.multiple")?,
        }),
    }
}

const fn wire_rule(rule: LotRule) -> Option<Rule> {
    match rule {
        LotRule::LotForLot => None,
        LotRule::Fixed(fixed) => Some(Rule::Fixed(fixed.0)),
        LotRule::Multiple { minimum, multiple } => {
            Some(Rule::Multiple(pb::MultipleLot { minimum: minimum.0, multiple: multiple.0 }))
        }
    }
}

fn weekdays(bits: &u32, field: &str) -> Validated<u8> {
    let bits = u8::try_from(*bits).ok().filter(|bits| (1..=SetCalendar::EVERY_DAY).contains(bits));
    bits.ok_or_else(|| Invalid::new(field, Reason::OutOfRange, "must be a bit mask from 1 to 127; bit 0 is Monday"))
}

fn attrition(rate: &u32, field: &str) -> Validated<Attrition> {
    let max = Attrition::UNIT;
    ensure(*rate <= max, field, Reason::OutOfRange, format_args!("must be at most {max} parts per million (100%)"))?;
    Ok(Attrition(*rate))
}

fn holidays_ascend(it: &SetCalendar) -> Validated<()> {
    ensure(it.holidays.is_sorted_by(|one, next| one < next), "holidays", Reason::OutOfRange, ASCENDING)
}

fn days_ascend(it: &Capacity) -> Validated<()> {
    ensure(it.is_whole(), "days", Reason::OutOfRange, ASCENDING)
}

fn units_are_distinct(it: &Units) -> Validated<()> {
    ensure(it.is_whole(), "conversions", Reason::OutOfRange, "must each have a unique, non-empty unit name")
}

fn price_breaks_ascend(it: &Supplier) -> Validated<()> {
    let is_sorted = it.prices.is_sorted_by(|one, next| one.from < next.from);
    ensure(is_sorted, "prices", Reason::OutOfRange, "must be in strictly ascending order of quantity")
}

fn policy_is_consistent(it: &SetStockPolicy) -> Validated<()> {
    let Some(policy) = it.policy else { return Ok(()) };
    let is_between_plants = policy.from.is_some() && it.key.location.is_none();
    let message = "is allowed only for transfers between plants: set from_location_id and omit location_id";
    forbid(policy.lead_days > 0 && !is_between_plants, "policy.lead_days", message)?;
    let message = "must be above the reorder point and at least the safety stock, or 0";
    ensure(policy.is_whole(), "policy.maximum", Reason::OutOfRange, message)
}
