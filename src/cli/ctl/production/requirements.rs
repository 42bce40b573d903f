//! `ctl production plan requirements`, `shortages` and `orders`: runs the MRP calculation and prints its results.

use std::collections::{BTreeMap, BTreeSet};

use super::demand::{demand_lines, number_lines};
use super::output::more;
use super::settings::{number, pair};
use crate::cli::ctl::base::{CliError, ConsistencyArgs, Context, print};
use crate::cli::table::{Table, amount, nonzero};
use crate::client::{api, dates, notation, prices};
use api::RequirementsPart as Part;

/// The options of a requirements calculation.
#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("plan_or_plant").required(true))]
pub struct RequirementsArgs {
    /// Plan name or id; it may be a draft. The calculation also includes the plant's firmed plans (see `plan firm`)
    #[arg(group = "plan_or_plant")]
    plan: Option<String>,
    /// Plant name or id: calculate its firmed plans (see `plan firm`) and no draft. Specify either this option or PLAN
    #[arg(long, group = "plan_or_plant")]
    plant: Option<String>,
    /// Planning date (YYYY-MM-DD): the first day on which work can start or orders can be placed
    #[arg(long, value_parser = dates::parse, value_name = "DATE")]
    on: i32,
    #[command(flatten)]
    assumptions: WhatIfArgs,
    /// Additional demand that is not in any plan, such as LAMP=10,due=2027-02-01 (repeatable)
    #[arg(long, value_name = "ITEM=QUANTITY,due=DATE")]
    what_if: Vec<String>,
    /// Show only the requirements and orders of this item, by code or id (repeatable)
    #[arg(long = "item")]
    items: Vec<String>,
    /// Length of each reporting period (time bucket), in calendar days, from 1 to 366. The first period starts on the
    /// planning date
    #[arg(long, default_value_t = 7, value_name = "DURATION", value_parser = notation::days::<u32>)]
    bucket_days: u32,
    /// Number of reporting periods (time buckets), from 1 to 366. Later requirements are added to the last period;
    /// later work centre load is omitted
    #[arg(long, default_value_t = 26, value_name = "COUNT")]
    buckets: u32,
    /// Maximum number of demand sources (pegs), such as plan lines, listed per order or period, up to 1000; the rest
    /// are summed as "others". 0 means the default
    #[arg(long, default_value_t = 10, value_name = "COUNT")]
    pegs: u32,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

impl RequirementsArgs {
    /// Returns the request for the given parts of the result, or for the default parts if `parts` is empty.
    pub async fn request(self, context: &mut Context, parts: &[Part]) -> Result<api::GetRequirementsRequest, CliError> {
        let plan_id = match self.plan {
            Some(plan) => context.names.plan(&plan).await?.plan_id,
            None => 0,
        };
        let plant_id = context.plant_id(self.plant.as_deref()).await?;
        let mut what_if = demand_lines(context, "--what-if", &self.what_if).await?;
        number_lines("--what-if", &mut what_if)?;
        let mut item_ids = Vec::new();
        for item in &self.items {
            item_ids.push(context.names.item_asset(item).await?.asset_id);
        }
        Ok(api::GetRequirementsRequest {
            plant_id,
            plan_id,
            what_if,
            versions: self.assumptions.read(context).await?,
            planning_day: self.on,
            bucket_days: self.bucket_days,
            bucket_count: self.buckets,
            item_ids,
            pegs_max: self.pegs,
            parts: parts.iter().map(|part| (*part).into()).collect(),
            consistency: self.fresh.consistency(),
            expedited: self.assumptions.expedited,
            substituted: self.assumptions.substituted,
            ahead_days: 0,
        })
    }
}

/// The what-if assumptions of a calculation.
#[derive(Debug, clap::Args)]
pub struct WhatIfArgs {
    /// Use this version of an item's bill of materials instead of the version in effect, such as LAMP=2 (repeatable)
    #[arg(long = "by-version", value_name = "ITEM=VERSION")]
    versions: Vec<String>,
    /// Assume that late work orders and purchases are brought forward to the date they are needed, instead of ordering
    /// more
    #[arg(long)]
    pub expedited: bool,
    /// Assume that the proposed substitute items are taken from stock instead of buying the original items
    #[arg(long)]
    pub substituted: bool,
}

impl WhatIfArgs {
    /// Parses the bill of materials versions given with `--by-version`.
    pub async fn read(&self, context: &mut Context) -> Result<Vec<api::ChosenVersion>, CliError> {
        const OPTION: &str = "--by-version";
        let mut versions = Vec::new();
        for text in &self.versions {
            let (product, version) = pair(OPTION, text)?;
            let product_id = context.names.item_asset(product).await?.asset_id;
            versions.push(api::ChosenVersion { product_id, version: number(OPTION, version)? });
        }
        Ok(versions)
    }
}

/// Prints the default parts of a calculation.
pub async fn print_all(context: &mut Context, response: &api::GetRequirementsResponse) -> Result<(), CliError> {
    let plans = Plans::of(context, response.plant_id).await?;
    print_heading(context, response).await?;
    print_orders(context, &plans, response).await?;
    more(response.orders_truncated)?;
    print_shortages(context, &plans, &response.shortages).await?;
    more(response.shortages_truncated)?;
    print_advice(context, &response.advice).await?;
    more(response.advice_truncated)?;
    print_substitutes(context, &response.substitutes).await?;
    more(response.substitutes_truncated)?;
    print_items(context, &plans, &response.items).await?;
    more(response.items_truncated)?;
    warn_of_expired_materials(context, response).await
}

pub async fn print_only_shortages(
    context: &mut Context,
    response: &api::GetRequirementsResponse,
) -> Result<(), CliError> {
    let plans = Plans::of(context, response.plant_id).await?;
    print_heading(context, response).await?;
    if response.shortages.is_empty() {
        return print("no shortages: all demand can be met on time");
    }
    print_shortages(context, &plans, &response.shortages).await?;
    more(response.shortages_truncated)
}

/// Prints all proposed work orders, purchases and transfers as one table.
pub async fn print_order_list(context: &mut Context, response: &api::GetRequirementsResponse) -> Result<(), CliError> {
    let mut currencies = BTreeMap::new();
    let is_priced = |order: &api::PlannedOrder| order.unit_price > 0 || order.exact_price.is_some();
    for item_id in
        response.orders.iter().filter(|order| is_priced(order)).map(|order| order.item_id).collect::<BTreeSet<_>>()
    {
        currencies.insert(item_id, context.names.currency_of(item_id).await?);
    }
    let currency = |order: &api::PlannedOrder| currencies.get(&order.item_id).filter(|_| is_priced(order));
    let rows = context.with_assets(&response.orders, |order| order.item_id).await?;
    let table = Table::of(&rows)
        .text("what", |(order, _)| action(order))
        .text("item", |(_, item)| &item.code)
        .amount("quantity", |order| order.quantity)
        .text("begin", |(order, _)| dates::format(order.release_day))
        .text("due", |(order, _)| dates::format(order.due_day))
        .number("from", |(order, _)| nonzero(order.supplier_account_id.max(order.from_location_id)))
        .number("one costs", |(order, item)| currency(order).map(|currency| unit_price(order, item, currency)))
        .text("currency", |(order, _)| currency(order).map(|currency| &currency.code))
        .names_of("from", "from name");
    context.print(table).await?;
    warn_if_cut(response.orders_truncated);
    warn_of_expired_materials(context, response).await
}

/// Formats the price of one whole unit, to a millionth of the currency's smallest unit.
fn unit_price(order: &api::PlannedOrder, item: &api::Asset, currency: &api::Asset) -> String {
    const MILLION: u32 = 1_000_000;
    let exact = order.exact_price.and_then(|price| {
        let million_units = 10_u64.checked_pow(item.scale)?.checked_mul(MILLION.into())?;
        let total = prices::total(price, million_units);
        let (amount, millionths) = (total / i128::from(MILLION), total % i128::from(MILLION));
        Some(api::ExactPrice { amount: amount.try_into().ok()?, millionths: millionths.try_into().ok()?, ..price })
    });
    exact.map_or_else(|| amount(order.unit_price, currency.scale), |price| prices::format_amount(price, currency))
}

/// Warns on stderr about the materials that expire before a delayed order can start.
pub async fn warn_of_expired_materials(
    context: &mut Context,
    response: &api::GetRequirementsResponse,
) -> Result<(), CliError> {
    let planned = response.orders.iter().map(|it| (it.item_id, it.due_day, &it.expired_item_ids));
    let scheduled = response.schedule.iter().map(|it| (it.item_id, it.due_day, &it.expired_item_ids));
    for (product, due, materials) in planned.chain(scheduled) {
        for material in materials {
            let material = context.names.asset_by_id(*material).await?.code;
            let (product, due) = (context.names.asset_by_id(product).await?.code, dates::format(due));
            eprintln!(
                "counterfoil: {material} expires before the delayed order for {product} due {due} can start; \
                 move the order or its demand to a later date to plan a replacement"
            );
        }
    }
    Ok(())
}

fn action(order: &api::PlannedOrder) -> &'static str {
    match order {
        api::PlannedOrder { version: Some(_), .. } => "make",
        api::PlannedOrder { from_location_id: 0, .. } => "buy",
        _ => "transfer",
    }
}

/// Warns about a truncated result on stderr, because stdout may be redirected to a file.
pub fn warn_if_cut(truncated: bool) {
    if truncated {
        eprintln!("counterfoil: the result is truncated because it does not fit in one response");
    }
}

/// The names of a plant's plans by id. Ambiguous names are omitted.
struct Plans(BTreeMap<u64, String>);

impl Plans {
    async fn of(context: &Context, plant_id: u32) -> Result<Self, CliError> {
        let plans = context.names.plans(plant_id).await?;
        let mut named = BTreeMap::<&str, u32>::new();
        plans.iter().for_each(|plan| *named.entry(&plan.name).or_default() += 1);
        let unique = plans.iter().filter(|plan| named[plan.name.as_str()] == 1);
        Ok(Self(unique.map(|plan| (plan.plan_id, plan.name.clone())).collect()))
    }

    /// Formats a plan line as `SPRING line 2`, or as `plan 84 line 2` if the plan has no unique name.
    fn line(&self, line: api::PlanLine) -> String {
        match self.0.get(&line.plan_id) {
            Some(name) => format!("{name} line {}", line.line_id),
            None => format!("plan {} line {}", line.plan_id, line.line_id),
        }
    }

    /// Formats the source of demand that a peg refers to.
    async fn cause(&self, context: &mut Context, peg: &api::RequirementPeg) -> Result<String, CliError> {
        use api::requirement_peg::Cause;
        Ok(match peg.cause {
            Some(Cause::PlanLine(line)) => self.line(line),
            Some(Cause::WhatIfLineId(line)) => format!("what-if line {line}"),
            Some(Cause::WorkOrderId(order)) => format!("work order {order}"),
            Some(Cause::TransferPurchaseId(purchase)) => format!("transfer to purchase {purchase}"),
            Some(Cause::SafetyStockItemId(item)) => {
                format!("safety stock of {}", context.names.asset_by_id(item).await?.code)
            }
            Some(Cause::LotRuleItemId(item)) => format!("lot size of {}", context.names.asset_by_id(item).await?.code),
            None => "others".to_owned(),
        })
    }

    /// Formats pegs with their quantities, such as `SPRING line 2: 20, work order 62: 4`.
    async fn causes(
        &self,
        context: &mut Context,
        pegs: &[api::RequirementPeg],
        unpegged: u64,
        scale: u32,
    ) -> Result<String, CliError> {
        let others = api::RequirementPeg { cause: None, quantity: unpegged };
        let mut causes = Vec::new();
        for peg in pegs.iter().chain((unpegged > 0).then_some(&others)) {
            causes.push(format!("{}: {}", self.cause(context, peg).await?, amount(peg.quantity, scale)));
        }
        Ok(causes.join(", "))
    }
}

async fn print_heading(context: &mut Context, response: &api::GetRequirementsResponse) -> Result<(), CliError> {
    let plant = context.names.plant_by_id(response.plant_id).await?.name;
    print(&format!(
        "{plant}, planning date {}, at sequence {}",
        dates::format(response.planning_day),
        response.computed_at
    ))
}

/// Prints the proposed work orders, purchases and transfers from other plants, as one table each.
async fn print_orders(
    context: &mut Context,
    plans: &Plans,
    response: &api::GetRequirementsResponse,
) -> Result<(), CliError> {
    for what in ["make", "buy", "transfer"] {
        let mut rows = Vec::new();
        for order in response.orders.iter().filter(|order| action(order) == what) {
            let item = context.names.asset_by_id(order.item_id).await?;
            let causes = plans.causes(context, &order.pegs, order.unpegged, item.scale).await?;
            rows.push((order, item, causes));
        }
        Table::of(&rows)
            .text(what, |(_, item, _)| &item.code)
            .number("quantity", |(order, item, _)| amount(order.quantity, item.scale))
            .number("version", |(order, ..)| order.version)
            .only_if(what == "make")
            .text(if what == "make" { "start" } else { "order on" }, |(order, ..)| dates::format(order.release_day))
            .text("due", |(order, ..)| dates::format(order.due_day))
            .text("not before", |(order, ..)| (order.ready_day > order.due_day).then(|| dates::format(order.ready_day)))
            .text("for", |(.., causes)| causes)
            .print_unless_empty()?;
    }
    if response.orders.is_empty() { print("nothing has to be made or bought") } else { Ok(()) }
}

async fn print_shortages(
    context: &mut Context,
    plans: &Plans,
    shortages: &[api::DemandShortage],
) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for shortage in shortages {
        let mut waits_for = Vec::new();
        for id in &shortage.waits_for_item_ids {
            waits_for.push(context.names.asset_by_id(*id).await?.code);
        }
        rows.push((shortage, plans.cause(context, &shortage.demand.unwrap_or_default()).await?, waits_for));
    }
    Table::of(&context.with_assets(rows, |(shortage, ..)| shortage.item_id).await?)
        .text("late demand", |((_, cause, _), _)| cause)
        .text("item", |(_, item)| &item.code)
        .amount("quantity", |(shortage, ..)| shortage.demand.unwrap_or_default().quantity)
        .text("due", |((shortage, ..), _)| dates::format(shortage.due_day))
        .amount("short", |(shortage, ..)| shortage.short)
        .text("feasible", |((shortage, ..), _)| dates::format(shortage.feasible_day))
        .text("waits for", |((.., waits_for), _)| waits_for.join(" ← "))
        .print_unless_empty()
}

/// Prints rescheduling advice for open orders.
async fn print_advice(context: &mut Context, advice: &[api::OrderAdvice]) -> Result<(), CliError> {
    use api::order_advice::{Advice, Order};
    Table::of(&context.with_assets(advice, |it| it.item_id).await?)
        .text("open order", |(it, _)| match it.order? {
            Order::WorkOrderId(id) => Some(format!("work order {id}")),
            Order::PurchaseId(id) => Some(format!("purchase {id}")),
        })
        .text("item", |(_, item)| &item.code)
        .amount("outstanding", |it| it.quantity)
        .text("due", |(it, _)| dates::format(it.due_day))
        .text("advice", |(it, item)| match it.advice? {
            Advice::ExpediteToDay(day) => Some(format!("expedite to {}", dates::format(day))),
            Advice::PostponeToDay(day) => Some(format!("postpone to {}", dates::format(day))),
            Advice::ReduceTo(quantity) => Some(format!("reduce to {}", amount(quantity, item.scale))),
            Advice::Cancel(_) => Some("cancel".to_owned()),
        })
        .print_unless_empty()
}

/// Prints the substitutes in stock that could be used instead of buying.
async fn print_substitutes(context: &mut Context, proposed: &[api::ProposedSubstitute]) -> Result<(), CliError> {
    let rows = context.with_assets(proposed, |it| it.item_id).await?;
    Table::of(&context.with_assets(rows, |(it, _)| it.substitute_id).await?)
        .text("substitute", |(_, substitute)| &substitute.code)
        .amount("available", |(it, _)| it.substitute_quantity)
        .text("instead of", |((_, item), _)| &item.code)
        .number("quantity", |((it, item), _)| amount(it.quantity, item.scale))
        .print_unless_empty()
}

/// Prints each item's time-phased record: one row for the available stock and one for each non-empty bucket.
async fn print_items(context: &mut Context, plans: &Plans, items: &[api::ItemRequirements]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    // List products before their components.
    let mut items: Vec<&api::ItemRequirements> = items.iter().collect();
    items.sort_by_key(|item| (item.level, item.item_id));
    // Most plants have no expiring stock, so the column appears only when needed.
    let any_expiring = items.iter().flat_map(|item| &item.buckets).any(|bucket| bucket.expiring > 0);
    for item in items {
        let asset = context.names.asset_by_id(item.item_id).await?;
        rows.push(((item, None, String::new()), asset.clone()));
        for bucket in &item.buckets {
            let mut causes = plans.causes(context, &bucket.pegs, bucket.unpegged, asset.scale).await?;
            if bucket.safety_stock > 0 {
                let keep = format!("safety stock {}", amount(bucket.safety_stock, asset.scale));
                causes = if causes.is_empty() { keep } else { format!("{causes}; {keep}") };
            }
            rows.push(((item, Some(bucket), causes), asset.clone()));
        }
    }
    Table::of(&rows)
        .text("item", |((_, bucket, _), asset)| bucket.is_none().then_some(&asset.code))
        .number("level", |((item, bucket, _), _)| bucket.is_none().then_some(item.level))
        .text("from", |((_, bucket, _), _)| bucket.map_or("available".to_owned(), |it| dates::format(it.start_day)))
        .amount_or_blank("gross", |(_, bucket, _)| bucket.map_or(0, |it| it.gross))
        .amount_or_blank("scheduled", |(_, bucket, _)| bucket.map_or(0, |it| it.scheduled))
        .amount_or_blank("net", |(_, bucket, _)| bucket.map_or(0, |it| it.net))
        .amount_or_blank("receipts", |(_, bucket, _)| bucket.map_or(0, |it| it.planned_receipts))
        .amount_or_blank("releases", |(_, bucket, _)| bucket.map_or(0, |it| it.planned_releases))
        .amount_or_blank("expiring", |(_, bucket, _)| bucket.map_or(0, |it| it.expiring))
        .only_if(any_expiring)
        .amount("projected", |(item, bucket, _)| bucket.map_or(item.available, |it| it.projected))
        .text("for", |((.., causes), _)| causes)
        .print_unless_empty()
}
