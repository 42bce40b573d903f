//! Validation and conversion of production and inventory commands.

use super::shape::{account, amount_or_zero, asset, code, optional_enum, price, quantity, required_enum};
use super::{Invalid, Reason};
use crate::v1 as pb;
use counterfoil_core::command::{
    AdjustStock, BomLine, ByProduct, CompleteWorkOrder, CountStock, CreateWorkOrder, DefineBom, DefineItem,
    DefinePlant, IssueMaterials, IssueStock, Material, MoveStock, Operation, ReceiveStock, ReleaseWorkOrder,
    ReportOperation, ReturnMaterials, ScrapStock, SetCalendar, SetWorkOrder,
};
use counterfoil_core::production::EXPLOSION_MAX;
use counterfoil_core::types::{
    Amount, Attrition, BomVersion, Code, Day, LotRule, OverIssue, PlantId, Price, Quantity, Source, WorkOrderChange,
    WorkOrderId,
};

type Validated<T> = Result<T, Invalid>;

/// Validates a plant id.
pub(super) fn plant(number: u32) -> Validated<PlantId> {
    if number == 0 { Err(Invalid::missing("plant_id")) } else { Ok(PlantId(number)) }
}

/// Validates a work order id.
pub(super) fn work_order(number: u64) -> Validated<WorkOrderId> {
    if number == 0 { Err(Invalid::missing("work_order_id")) } else { Ok(WorkOrderId(number)) }
}

/// Validates an optional lot number.
pub(super) fn lot(text: &str, field: &str) -> Validated<Option<Code>> {
    if text.is_empty() { Ok(None) } else { code(text, field).map(Some) }
}

/// Validates a quantity that may be zero.
pub(super) fn quantity_or_zero(number: u64, field: &str) -> Validated<Quantity> {
    amount_or_zero(number, field).map(|amount| Quantity(amount.0.unsigned_abs()))
}

fn at_most<T>(list: &[T], most: usize, field: &str) -> Validated<()> {
    let too_many = || Invalid::new(field, Reason::TooMany, format!("must have at most {most} items"));
    if list.len() > most { Err(too_many()) } else { Ok(()) }
}

/// Converts a list of at most `most` elements, adding the element's index to the path of an error.
pub fn list<W, T>(wire: &[W], most: usize, field: &str, item: impl Fn(&W) -> Validated<T>) -> Validated<Vec<T>> {
    at_most(wire, most, field)?;
    let items = wire.iter().enumerate().map(|(index, wire)| item(wire).map_err(|e| e.within_item(field, index)));
    items.collect()
}

/// Validates and converts a `DefinePlant` command.
pub(super) fn define_plant(wire: &pb::DefinePlant) -> Validated<DefinePlant> {
    at_most(&wire.location_ids, DefinePlant::LOCATIONS_MAX, "location_ids")?;
    let locations = wire.location_ids.iter().map(|number| account(*number, "location_ids"));
    Ok(DefinePlant {
        plant: plant(wire.plant_id)?,
        name: code(&wire.name, "name")?,
        production: account(wire.production_account_id, "production_account_id")?,
        scrap: account(wire.scrap_account_id, "scrap_account_id")?,
        adjustment: account(wire.adjustment_account_id, "adjustment_account_id")?,
        locations: locations.collect::<Validated<_>>()?,
    })
}

/// Validates and converts a `SetCalendar` command.
pub(super) fn set_calendar(wire: &pb::SetCalendar) -> Validated<SetCalendar> {
    at_most(&wire.holidays, SetCalendar::HOLIDAYS_MAX, "holidays")?;
    let out_of_range = |field, message: &str| Invalid::new(field, Reason::OutOfRange, message);
    let weekdays = u8::try_from(wire.weekdays).ok().filter(|days| (1..=SetCalendar::EVERY_DAY).contains(days));
    if !wire.holidays.is_sorted_by(|one, next| one < next) {
        return Err(out_of_range("holidays", "must be in ascending order, without duplicates"));
    }
    if wire.seconds_per_day == 0 {
        return Err(Invalid::missing("seconds_per_day"));
    }
    Ok(SetCalendar {
        plant: plant(wire.plant_id)?,
        weekdays: weekdays
            .ok_or_else(|| out_of_range("weekdays", "must be a bit mask from 1 to 127; bit 0 is Monday"))?,
        holidays: wire.holidays.iter().copied().map(Day).collect(),
        seconds_per_day: wire.seconds_per_day,
    })
}

/// Validates and converts a `DefineItem` command.
pub(super) fn define_item(wire: &pb::DefineItem) -> Validated<DefineItem> {
    Ok(DefineItem {
        asset: asset(wire.asset_id, "asset_id")?,
        source: required_enum(wire.source, Source::from_number, "source")?,
        lead_days: wire.lead_days,
        lot_rule: lot_rule(wire.lot_rule.as_ref()).map_err(|e| e.within("lot_rule"))?,
        safety_stock: quantity_or_zero(wire.safety_stock, "safety_stock")?,
        reorder_point: quantity_or_zero(wire.reorder_point, "reorder_point")?,
        standard_cost: match wire.standard_cost {
            0 => Price(0),
            cost => price(cost, "standard_cost")?,
        },
        currency: asset(wire.currency_asset_id, "currency_asset_id")?,
        phantom: wire.phantom,
        lot_tracked: wire.lot_tracked,
    })
}

/// Validates a lot-sizing rule. An unset or empty rule is lot-for-lot.
pub(super) fn lot_rule(wire: Option<&pb::LotRule>) -> Validated<LotRule> {
    use pb::lot_rule::Rule;
    match wire.and_then(|wire| wire.rule) {
        None => Ok(LotRule::LotForLot),
        Some(Rule::Fixed(fixed)) => quantity(fixed, "fixed").map(LotRule::Fixed),
        Some(Rule::Multiple(wire)) => Ok(LotRule::Multiple {
            minimum: quantity_or_zero(wire.minimum, "multiple.minimum")?,
            multiple: quantity(wire.multiple, "multiple.multiple")?,
        }),
    }
}

/// Validates and converts a `DefineBom` command.
pub(super) fn define_bom(wire: &pb::DefineBom) -> Validated<DefineBom> {
    Ok(DefineBom {
        product: asset(wire.product_id, "product_id")?,
        version: BomVersion(wire.version),
        from: Day(wire.from_day),
        output: quantity(wire.output, "output")?,
        lines: list(&wire.lines, DefineBom::LINES_MAX, "lines", bom_line)?,
        by_products: list(&wire.by_products, DefineBom::BY_PRODUCTS_MAX, "by_products", by_product)?,
        operations: list(&wire.operations, DefineBom::OPERATIONS_MAX, "operations", operation)?,
    })
}

fn bom_line(wire: &pb::BomLine) -> Validated<BomLine> {
    if wire.attrition > Attrition::UNIT {
        let message = format!("must be at most {} parts per million (100%)", Attrition::UNIT);
        return Err(Invalid::new("attrition", Reason::OutOfRange, message));
    }
    Ok(BomLine {
        component: asset(wire.component_id, "component_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        attrition: Attrition(wire.attrition),
        setup: quantity_or_zero(wire.setup, "setup")?,
        multiple: quantity_or_zero(wire.multiple, "multiple")?,
        optional: wire.optional,
    })
}

fn by_product(wire: &pb::ByProduct) -> Validated<ByProduct> {
    Ok(ByProduct { asset: asset(wire.asset_id, "asset_id")?, quantity: quantity(wire.quantity, "quantity")? })
}

fn operation(wire: &pb::Operation) -> Validated<Operation> {
    Ok(Operation {
        work_centre: code(&wire.work_centre, "work_centre")?,
        setup_seconds: wire.setup_seconds,
        run_seconds: wire.run_seconds,
        lead_days: wire.lead_days,
        hourly_cost: amount_or_zero(wire.hourly_cost, "hourly_cost")?,
    })
}

/// Validates and converts a `ReceiveStock` command.
pub(super) fn receive_stock(wire: &pb::ReceiveStock) -> Validated<ReceiveStock> {
    Ok(ReceiveStock {
        location: account(wire.location_id, "location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        from: account(wire.from_account_id, "from_account_id")?,
        lot: lot(&wire.lot, "lot")?,
    })
}

/// Validates and converts an `IssueStock` command.
pub(super) fn issue_stock(wire: &pb::IssueStock) -> Validated<IssueStock> {
    Ok(IssueStock {
        location: account(wire.location_id, "location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        to: account(wire.to_account_id, "to_account_id")?,
        lot: lot(&wire.lot, "lot")?,
    })
}

/// Validates and converts an `AdjustStock` command.
pub(super) fn adjust_stock(wire: &pb::AdjustStock) -> Validated<AdjustStock> {
    if wire.difference == 0 || wire.difference == i64::MIN {
        return Err(Invalid::new("difference", Reason::OutOfRange, "must be non-zero and greater than -2^63"));
    }
    Ok(AdjustStock {
        location: account(wire.location_id, "location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        difference: Amount(wire.difference),
        lot: lot(&wire.lot, "lot")?,
        reason: code(&wire.reason, "reason")?,
    })
}

/// Validates and converts a `CountStock` command.
pub(super) fn count_stock(wire: &pb::CountStock) -> Validated<CountStock> {
    Ok(CountStock {
        location: account(wire.location_id, "location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        counted: quantity_or_zero(wire.counted, "counted")?,
        lot: lot(&wire.lot, "lot")?,
        reason: code(&wire.reason, "reason")?,
    })
}

/// Validates and converts a `ScrapStock` command.
pub(super) fn scrap_stock(wire: &pb::ScrapStock) -> Validated<ScrapStock> {
    Ok(ScrapStock {
        location: account(wire.location_id, "location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        lot: lot(&wire.lot, "lot")?,
        reason: code(&wire.reason, "reason")?,
    })
}

/// Validates and converts a `MoveStock` command.
pub(super) fn move_stock(wire: &pb::MoveStock) -> Validated<MoveStock> {
    Ok(MoveStock {
        from: account(wire.from_location_id, "from_location_id")?,
        to: account(wire.to_location_id, "to_location_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        lot: lot(&wire.lot, "lot")?,
    })
}

/// Validates and converts a `CreateWorkOrder` command.
pub(super) fn create_work_order(wire: &pb::CreateWorkOrder) -> Validated<CreateWorkOrder> {
    let location = account(wire.location_id, "location_id")?;
    if wire.due_day < wire.start_day {
        return Err(Invalid::new("due_day", Reason::OutOfRange, "must not be before start_day"));
    }
    Ok(CreateWorkOrder {
        plant: plant(wire.plant_id)?,
        product: asset(wire.product_id, "product_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        version: wire.version.map(BomVersion),
        location,
        output: if wire.output_id == 0 { location } else { account(wire.output_id, "output_id")? },
        start: Day(wire.start_day),
        due: Day(wire.due_day),
        backflush: wire.backflush,
        optional: wire.optional,
        over_issue: optional_enum(wire.over_issue, OverIssue::from_number, "over_issue")?.unwrap_or(OverIssue::Refuse),
    })
}

/// Validates and converts a `ReleaseWorkOrder` command.
pub(super) fn release_work_order(wire: &pb::ReleaseWorkOrder) -> Validated<ReleaseWorkOrder> {
    Ok(ReleaseWorkOrder { work_order: work_order(wire.work_order_id)?, partial: wire.partial })
}

/// Validates and converts a `SetWorkOrder` command.
pub(super) fn set_work_order(wire: &pb::SetWorkOrder) -> Validated<SetWorkOrder> {
    Ok(SetWorkOrder {
        work_order: work_order(wire.work_order_id)?,
        change: required_enum(wire.change, WorkOrderChange::from_number, "change")?,
    })
}

pub(super) fn material(wire: &pb::Material) -> Validated<Material> {
    Ok(Material {
        component: asset(wire.component_id, "component_id")?,
        quantity: quantity(wire.quantity, "quantity")?,
        lot: lot(&wire.lot, "lot")?,
    })
}

/// Validates and converts an `IssueMaterials` command.
pub(super) fn issue_materials(wire: &pb::IssueMaterials) -> Validated<IssueMaterials> {
    Ok(IssueMaterials {
        work_order: work_order(wire.work_order_id)?,
        materials: list(&wire.materials, EXPLOSION_MAX, "materials", material)?,
    })
}

/// Validates and converts a `ReturnMaterials` command.
pub(super) fn return_materials(wire: &pb::ReturnMaterials) -> Validated<ReturnMaterials> {
    let returned = wire.material.as_ref().ok_or_else(|| Invalid::missing("material"))?;
    Ok(ReturnMaterials {
        work_order: work_order(wire.work_order_id)?,
        material: material(returned).map_err(|e| e.within("material"))?,
    })
}

/// Checks that at least one of the quantities is positive.
pub(super) fn some(quantities: &[Quantity], field: &str) -> Validated<()> {
    let nothing = quantities.iter().all(|quantity| quantity.0 == 0);
    if nothing {
        Err(Invalid::new(field, Reason::Missing, "or scrap (or loss, if the command has it) must be positive"))
    } else {
        Ok(())
    }
}

/// Validates and converts a `ReportOperation` command.
pub(super) fn report_operation(wire: &pb::ReportOperation) -> Validated<ReportOperation> {
    let (good, scrap) = (quantity_or_zero(wire.good, "good")?, quantity_or_zero(wire.scrap, "scrap")?);
    some(&[good, scrap], "good")?;
    let work_order = work_order(wire.work_order_id)?;
    Ok(ReportOperation { work_order, operation: wire.operation, good, scrap })
}

/// Validates and converts a `CompleteWorkOrder` command.
pub(super) fn complete_work_order(wire: &pb::CompleteWorkOrder) -> Validated<CompleteWorkOrder> {
    let good = quantity_or_zero(wire.good, "good")?;
    let scrap = quantity_or_zero(wire.scrap, "scrap")?;
    let loss = quantity_or_zero(wire.loss, "loss")?;
    some(&[good, scrap, loss], "good")?;
    Ok(CompleteWorkOrder {
        work_order: work_order(wire.work_order_id)?,
        good,
        scrap,
        loss,
        lot: lot(&wire.lot, "lot")?,
    })
}
