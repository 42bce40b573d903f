//! The demo's furniture plant: a bill of materials, stock, a customer order, and work orders in several states.
//!
//! Its ids are far from those that the manual's examples use.

use std::time::SystemTime;

use api::command::Body;
use counterfoil_client::{Client, api};

use super::{USD, books};
use crate::ClusterError;

const PLANT: u32 = 9_001;

const BOARD: u32 = 9_001;
const LEG: u32 = 9_002;
const SCREW: u32 = 9_003;
const DESK: u32 = 9_004;

const WORKS: u64 = 9_001;
const SAWMILL: u64 = 9_002;
const STORE: u64 = 9_003;
const DISPATCH: u64 = 9_004;
const CUSTOMER: u64 = 9_005;

/// A bought part of the desk.
struct Part {
    asset_id: u32,
    code: &'static str,
    cents: u64,
    per_desk: u64,
    stock: u64,
}

/// The boards suffice for the first two work orders, so the third has a shortage.
const PARTS: [Part; 3] = [
    Part { asset_id: BOARD, code: "OAK-BOARD", cents: 6_400, per_desk: 1, stock: 30 },
    Part { asset_id: LEG, code: "STEEL-LEG", cents: 850, per_desk: 4, stock: 240 },
    Part { asset_id: SCREW, code: "SCREW-M6", cents: 4, per_desk: 16, stock: 2_000 },
];
const DESK_CENTS: u64 = 9_864;

/// A work order for desks, with its days counted from today.
struct Job {
    desks: u64,
    start: i32,
    due: i32,
    completed: u64,
}

const JOBS: [Job; 3] = [
    Job { desks: 10, start: -3, due: 0, completed: 10 },
    Job { desks: 12, start: 0, due: 4, completed: 5 },
    Job { desks: 20, start: 5, due: 12, completed: 0 },
];

/// Creates the plant, unless the ledger has any plant.
pub async fn open_plant(client: &Client) -> Result<(), ClusterError> {
    if !client.list_plants(api::ListPlantsRequest::default()).await?.plants.is_empty() {
        return Ok(());
    }
    let today = (SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs() / 86_400) as i32;
    let mut steps = Steps { client, count: 0 };
    for body in master_data().into_iter().chain([customer_order(today)]) {
        steps.execute(body).await?;
    }
    for job in &JOBS {
        let work_order_id = steps.execute(job.create(today)).await?.work_order.unwrap_or_default().work_order_id;
        steps.execute(Body::ReleaseWorkOrder(api::ReleaseWorkOrder { work_order_id, partial: true })).await?;
        if job.completed > 0 {
            let complete = api::CompleteWorkOrder { work_order_id, good: job.completed, ..Default::default() };
            steps.execute(Body::CompleteWorkOrder(complete)).await?;
        }
    }
    Ok(())
}

/// Executes commands with consecutive keys.
struct Steps<'a> {
    client: &'a Client,
    count: usize,
}

impl Steps<'_> {
    async fn execute(&mut self, body: Body) -> Result<api::CommandResult, ClusterError> {
        self.count += 1;
        let result = self.client.execute(books::command(&format!("plant:{}", self.count), body)).await?;
        if result.rejection != 0 {
            let reason = result.rejection().as_str_name();
            return Err(ClusterError::Rejected(format!("step {} of the demo's plant: {reason}", self.count)));
        }
        Ok(result)
    }
}

fn account(account_id: u64, name: &str, issuer: bool) -> Body {
    Body::OpenAccount(api::OpenAccount { account_id, name: name.to_owned(), issuer, ..Default::default() })
}

fn item(asset_id: u32, code: &str, source: api::Source, standard_cost: u64) -> [Body; 2] {
    let is_made = source == api::Source::Make;
    let kind = if is_made { api::AssetKind::Product } else { api::AssetKind::Material };
    let item = api::DefineItem {
        asset_id,
        source: source.into(),
        standard_cost,
        currency_asset_id: USD,
        lead_days: if is_made { 3 } else { 5 },
        lot_tracked: is_made,
        ..Default::default()
    };
    let asset = api::CreateAsset { asset_id, code: code.to_owned(), scale: 0, kind: kind.into() };
    [Body::CreateAsset(asset), Body::DefineItem(item)]
}

fn master_data() -> Vec<Body> {
    let mut bodies = vec![
        account(WORKS, "furniture:production", true),
        account(SAWMILL, "furniture:suppliers:sawmill", true),
        account(STORE, "furniture:store", false),
        account(DISPATCH, "furniture:dispatch", false),
        account(CUSTOMER, "furniture:customers:library", false),
    ];
    bodies.extend(PARTS.iter().flat_map(|part| item(part.asset_id, part.code, api::Source::Buy, part.cents)));
    bodies.extend(item(DESK, "OAK-DESK", api::Source::Make, DESK_CENTS));
    let line =
        |part: &Part| api::BomLine { component_id: part.asset_id, quantity: part.per_desk, ..Default::default() };
    let lines = PARTS.iter().map(line).collect();
    bodies.push(Body::DefineBom(api::DefineBom {
        product_id: DESK,
        version: 1,
        output: 1,
        lines,
        ..Default::default()
    }));
    bodies.push(Body::DefinePlant(api::DefinePlant {
        plant_id: PLANT,
        name: "FURNITURE".to_owned(),
        production_account_id: WORKS,
        scrap_account_id: WORKS,
        adjustment_account_id: WORKS,
        location_ids: vec![STORE, DISPATCH],
    }));
    bodies.extend(PARTS.iter().map(|&Part { asset_id, stock: quantity, .. }| {
        let (location_id, from_account_id, lot) = (STORE, SAWMILL, String::new());
        Body::ReceiveStock(api::ReceiveStock { location_id, asset_id, quantity, from_account_id, lot })
    }));
    bodies
}

fn customer_order(today: i32) -> Body {
    let line = api::DemandLine { line_id: 1, product_id: DESK, quantity: 40, due_day: today + 14, delivered: 0 };
    Body::PlaceCustomerOrder(api::PlaceCustomerOrder {
        plant_id: PLANT,
        customer_account_id: CUSTOMER,
        number: "SO-2041".to_owned(),
        lines: vec![line],
    })
}

impl Job {
    fn create(&self, today: i32) -> Body {
        Body::CreateWorkOrder(api::CreateWorkOrder {
            plant_id: PLANT,
            product_id: DESK,
            quantity: self.desks,
            location_id: STORE,
            output_id: DISPATCH,
            start_day: today + self.start,
            due_day: today + self.due,
            backflush: true,
            ..Default::default()
        })
    }
}
