//! Repeatedly calculates material requirements for a plant with thousands of items, concurrently with the load. The
//! effect on trading shows in the load's latencies.

use std::thread;
use std::time::{Duration, Instant};

use serde::Serialize;
use tokio::sync::oneshot;

use super::workload::MONEY_ASSET;
use crate::BenchError;
use api::command::Body;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_rng::Rng;

/// The number of items in the plant.
const ITEMS: u64 = 5_000;
/// The number of bill-of-materials levels below the products.
const DEPTH: u64 = 10;
const PER_LEVEL: u64 = ITEMS / (DEPTH + 1);
/// The first item's id, in a range that no other workload uses.
const FIRST_ITEM: u32 = 920_000;
const PLANT: u32 = 900_002;
const SHELF: u64 = 899_904;
const WORKS: u64 = 899_905;
/// The number of commands per request.
const BATCH: usize = 500;
/// The API's limits on the lines per command and per plan.
const COMMAND_LINES: u32 = 1_000;
const PLAN_LINES: u32 = 10_000;
/// The range of due days for demand. The planning day is 0.
const DUE: std::ops::Range<u64> = 20..365;

/// The results of the concurrent requirements calculations.
#[derive(Debug, Clone, Serialize)]
pub struct PlannerReport {
    /// The number of demand lines in each calculation.
    pub lines: u32,
    /// The number of calculations that started during the measurement.
    pub calculations: u32,
    /// The longest calculation, from the request to the complete response, in milliseconds.
    pub longest_ms: u64,
}

/// Creates the plant and firmed plans with `lines` lines in total, unless they exist.
pub async fn prepare(client: &Client, lines: u32) -> Result<(), BenchError> {
    define(client).await?;
    for (number, first) in (0_u32..).zip((0..lines).step_by(PLAN_LINES as usize)) {
        plan(client, number, PLAN_LINES.min(lines - first), lines).await?;
    }
    Ok(())
}

/// Repeatedly calculates the requirements of all plans until `end`. Uses its own thread and connection, because reading
/// the large responses would otherwise delay the load.
pub async fn run(
    connect: impl FnOnce() -> Result<Client, BenchError> + Send + 'static,
    lines: u32,
    start: Instant,
    end: Instant,
) -> Result<PlannerReport, BenchError> {
    let (done, receiver) = oneshot::channel();
    thread::spawn(move || {
        let result = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
            Ok(runtime) => runtime.block_on(async { calculate(&connect()?, lines, start, end).await }),
            Err(error) => Err(BenchError::Run(format!("failed to start the planner's runtime: {error}"))),
        };
        // Sending fails only if the run has already failed and dropped the receiver.
        let _ = done.send(result);
    });
    receiver.await.unwrap_or_else(|_| Err(BenchError::Run("the planner thread exited without a result".to_owned())))
}

async fn calculate(client: &Client, lines: u32, start: Instant, end: Instant) -> Result<PlannerReport, BenchError> {
    let mut planned = PlannerReport { lines, calculations: 0, longest_ms: 0 };
    while Instant::now() < end {
        let begin = Instant::now();
        client.get_requirements(api::GetRequirementsRequest { plant_id: PLANT, ..Default::default() }).await?;
        if begin >= start {
            planned.calculations += 1;
            planned.longest_ms = planned.longest_ms.max(milliseconds(begin.elapsed()));
        }
    }
    Ok(planned)
}

async fn define(client: &Client) -> Result<(), BenchError> {
    let account =
        |account_id, issuer| Body::CreateAccount(api::CreateAccount { account_id, issuer, ..Default::default() });
    let plant = api::DefinePlant {
        plant_id: PLANT,
        name: "BENCH-PLANNED".to_owned(),
        production_account_id: WORKS,
        scrap_account_id: WORKS,
        adjustment_account_id: WORKS,
        location_ids: vec![SHELF],
    };
    let mut bodies = vec![account(SHELF, false), account(WORKS, true), Body::DefinePlant(plant)];
    let mut random = Rng::xorshift(1);
    bodies.extend((0..ITEMS).map(|number| {
        Body::CreateAsset(api::CreateAsset {
            asset_id: id_of(number),
            code: format!("BENCH-ITEM-{number}"),
            scale: 0,
            kind: api::AssetKind::Material.into(),
        })
    }));
    bodies.extend((0..ITEMS).map(|number| Body::DefineItem(item(number, &mut random))));
    // Define the lowest level first, so that components precede their parents.
    let made = (0..PER_LEVEL * DEPTH).rev();
    bodies.extend(made.map(|number| Body::DefineBom(bom(number, &mut random))));
    let named: Vec<(String, Body)> =
        (0..).zip(bodies).map(|(index, body): (u32, _)| (index.to_string(), body)).collect();
    for part in named.chunks(BATCH) {
        send(client, part).await?;
    }
    Ok(())
}

/// Creates and firms plan `number` with `lines` lines. `total` is the number of lines in all plans.
async fn plan(client: &Client, number: u32, lines: u32, total: u32) -> Result<(), BenchError> {
    let name = |part: &str| format!("plan {number} of {total} {part}");
    let create = api::CreatePlan { plant_id: PLANT, name: format!("BENCH-{number}") };
    let plan_id = send(client, &[(name("create"), Body::CreatePlan(create))]).await?;
    let mut random = Rng::xorshift(u64::from(number) + 2);
    let mut computed_at = plan_id;
    for first in (0..lines).step_by(COMMAND_LINES as usize) {
        let of_command = first..lines.min(first + COMMAND_LINES);
        let set = of_command.map(|line| demand(line, &mut random)).collect();
        let set = api::SetPlanLines { plan_id, set, remove_line_ids: Vec::new() };
        computed_at = send(client, &[(name(&first.to_string()), Body::SetPlanLines(set))]).await?;
    }
    // Firm the plan without creating orders, so that its demand counts in calculations.
    let firm = api::FirmPlan { plan_id, computed_at, location_id: SHELF, ..Default::default() };
    send(client, &[(name("firm"), Body::FirmPlan(firm))]).await.map(drop)
}

/// Submits commands with ids derived from their names. Returns the first command's sequence.
async fn send(client: &Client, named: &[(String, Body)]) -> Result<u64, BenchError> {
    let command = |(name, body): &(String, Body)| api::Command {
        id: id_to_bytes(derived_id(&[b"bench planner", name.as_bytes()])),
        linked: false,
        body: Some(body.clone()),
    };
    let commands = named.iter().map(command).collect();
    let response = client.submit(api::SubmitRequest { commands }).await?;
    if let Some(result) = response.results.iter().find(|result| result.rejection != 0) {
        return Err(BenchError::Rejected(format!("creating the plans: {}", result.rejection().as_str_name())));
    }
    let first = response.results.first().and_then(|result| result.position);
    Ok(first.map_or(0, |position| position.sequence))
}

fn id_of(number: u64) -> u32 {
    FIRST_ITEM + u32::try_from(number).unwrap_or_default()
}

fn item(number: u64, random: &mut Rng) -> api::DefineItem {
    let is_made = number < PER_LEVEL * DEPTH;
    let source = if is_made { api::Source::Make } else { api::Source::Buy };
    let lead_days = 1 + random.below(20);
    api::DefineItem {
        asset_id: id_of(number),
        source: source.into(),
        lead_days: if is_made { 0 } else { u32::try_from(lead_days).unwrap_or_default() },
        safety_stock: random.below(50),
        standard_cost: 1,
        currency_asset_id: MONEY_ASSET,
        ..Default::default()
    }
}

/// Builds a bill of materials. One component is from the next level, to guarantee the depth; the others are from any
/// lower level.
fn bom(number: u64, random: &mut Rng) -> api::DefineBom {
    let next_level = (number / PER_LEVEL + 1) * PER_LEVEL;
    let mut lines = Vec::new();
    for index in 0..2 + random.below(4) {
        let range = if index == 0 { PER_LEVEL } else { ITEMS - next_level };
        let component_id = id_of(next_level + random.below(range));
        lines.push(api::BomLine { component_id, quantity: 1 + random.below(3), ..Default::default() });
    }
    let operation = api::Operation {
        work_centre: "CELL".to_owned(),
        setup_seconds: 1_800,
        run_seconds: u32::try_from(random.below(60)).unwrap_or_default(),
        lead_days: 1,
        ..Default::default()
    };
    api::DefineBom {
        product_id: id_of(number),
        version: 1,
        output: 1,
        lines,
        operations: vec![operation],
        ..Default::default()
    }
}

/// Builds a demand line: 90% are for products and 10% for spare parts.
fn demand(line: u32, random: &mut Rng) -> api::DemandLine {
    let number = if random.below(10) < 9 { random.below(PER_LEVEL) } else { random.below(ITEMS) };
    let due = DUE.start + random.below(DUE.end - DUE.start);
    api::DemandLine {
        line_id: line,
        product_id: id_of(number),
        quantity: 1 + random.below(20),
        due_day: i32::try_from(due).unwrap_or_default(),
        delivered: 0,
    }
}

fn milliseconds(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}
