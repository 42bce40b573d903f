//! The query services. Live data comes from the state on the apply thread, and past data from the journal and the
//! index. Each response reflects one position in the history, and reports that position.
//!
//! The modules in this directory implement `QueryService` and `TradingService`. Those in `accounting` implement
//! `AccountingService`, and those in `production` implement `ProductionService`. `walk` pages through the history.

mod accounting;
mod audit;
mod balances;
mod ending;
mod fills;
mod fold;
mod gateway;
mod order_states;
mod orders;
mod positions;
mod postings;
mod production;
mod profit;
mod readable;
mod reference;
mod revisions;
mod trades;
mod trail;
mod transfers;
mod venue;
mod walk;

pub(crate) use accounting::{ReportCache, closing_mark};
pub use audit::{AuditQuery, principal_labels, request_labels};
pub use ending::ending;
pub(crate) use production::{
    Content, OrderHistory, ProductFilter, Source, components, is_exhausted, name_of, possible_makers,
};
pub(crate) use trail::PostingChain;

use std::pin::pin;
use std::sync::Arc;

use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use crate::auth::authenticate::{Caller, Permission};
use crate::auth::freshness::Freshness;
use crate::auth::permissions::Authorize;
use crate::auth::redact::redacted;
use crate::errors::ApiError;
use crate::field_check::refuse_unknown_in;
use crate::history::History;
use crate::limits::CALCULATIONS_MAX;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::types::Over;
use counterfoil_proto::convert::request;
use counterfoil_proto::v1 as pb;

/// The query services of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Queries {
    reads: Reads,
    history: History,
    freshness: Freshness,
    /// Permits for requirements and cost calculations, and for large reports.
    calculations: Arc<Semaphore>,
    reports: accounting::ReportCache,
    dated: accounting::DatedTables,
    dated_totals: accounting::DatedTotals,
    positions: positions::PositionCache,
    replays: production::ReplayCache,
}

impl Queries {
    /// Creates the services on top of the live state and the history.
    #[must_use]
    pub fn new(reads: Reads, history: History, freshness: Freshness) -> Self {
        let calculations = Arc::new(Semaphore::new(CALCULATIONS_MAX));
        Self {
            reads,
            history,
            freshness,
            calculations,
            reports: accounting::ReportCache::default(),
            dated: accounting::DatedTables::default(),
            dated_totals: accounting::DatedTotals::default(),
            positions: positions::PositionCache::default(),
            replays: production::ReplayCache::default(),
        }
    }

    /// Returns the permission through which the caller may make a request. This is the permission that the request
    /// declares or, if the request is about a plant's stock location, the permission to read that plant. Only the
    /// ledger knows which plant a location belongs to.
    async fn held_permission(&self, req: &(dyn Authorize + Sync), caller: &Caller) -> Result<Permission, ApiError> {
        let permission = req.required_permission();
        let Err(denial) = caller.check(permission) else { return Ok(permission) };
        let Some((location, consistency)) = req.location().filter(|_| caller.check(Permission::AnyPlant).is_ok())
        else {
            return Err(denial);
        };
        let find = move |ledger: &Ledger| ledger.plant_at(location).map(|plant| plant.id);
        let plant = self.reads.inspect(request::consistency(consistency)?, find).await?.value;
        let plant = plant.filter(|plant| caller.reads_plant(*plant)).ok_or(denial)?;
        Ok(Permission::to_read(Over::Plant(plant)))
    }

    /// Like [`Self::held_permission`], but after a denial the node catches up and checks again.
    async fn authorize(&self, req: &(dyn Authorize + Sync), caller: &Caller) -> Result<Permission, ApiError> {
        match self.held_permission(req, caller).await {
            Ok(permission) => return Ok(permission),
            Err(denial) => self.freshness.confirm(denial).await?,
        }
        self.held_permission(req, caller).await
    }
}

/// Calls a query. Those that redact their response while they build it also get the caller.
macro_rules! run_query {
    (get_account_names, $($arguments:expr),*) => { Queries::get_account_names($($arguments),*) };
    (get_statement, $($arguments:expr),*) => { Queries::get_statement($($arguments),*) };
    (get_transaction, $($arguments:expr),*) => { Queries::get_transaction($($arguments),*) };
    (get_trial_balance, $($arguments:expr),*) => { Queries::get_trial_balance($($arguments),*) };
    (list_named_accounts, $($arguments:expr),*) => { Queries::list_named_accounts($($arguments),*) };
    (list_transactions, $($arguments:expr),*) => { Queries::list_transactions($($arguments),*) };
    (get_command_result, $($arguments:expr),*) => { Queries::get_command_result($($arguments),*) };
    (get_gateway_session, $($arguments:expr),*) => { Queries::get_gateway_session($($arguments),*) };
    (get_order_states, $($arguments:expr),*) => { Queries::get_order_states($($arguments),*) };
    (get_requirements, $($arguments:expr),*) => { Queries::get_requirements($($arguments),*) };
    (get_transfer, $($arguments:expr),*) => { Queries::get_transfer($($arguments),*) };
    (list_accounts, $($arguments:expr),*) => { Queries::list_accounts($($arguments),*) };
    (list_orders, $($arguments:expr),*) => { Queries::list_orders($($arguments),*) };
    (list_plans, $($arguments:expr),*) => { Queries::list_plans($($arguments),*) };
    (list_postings, $($arguments:expr),*) => { Queries::list_postings($($arguments),*) };
    (list_transfers, $($arguments:expr),*) => { Queries::list_transfers($($arguments),*) };
    ($rpc:ident, $queries:expr, $req:expr, $caller:expr) => { Queries::$rpc($queries, $req) };
}

/// The RPCs of the query services. Each authorizes the request, calls the query of the same name and redacts the
/// response.
pub(crate) struct QueryRpcs(pub Queries);

macro_rules! implement_service {
    (; $($(#[$doc:meta])* $rpc:ident($request:ident) -> $response:ident;)*) => {
        impl QueryRpcs {$(
            pub(crate) async fn $rpc(&self, request: Request<pb::$request>) -> Result<Response<pb::$response>, Status> {
                let caller = Caller::of(&request)?;
                refuse_unknown_in(&request)?;
                let req = request.into_inner();
                let permission = self.0.authorize(&req, &caller).await?;
                let read = async { redacted(run_query!($rpc, &self.0, req, caller.clone()).await?, &caller) };
                let response = self.0.freshness.serve_read(&caller, permission, pin!(read)).await?;
                Ok(Response::new(response))
            }
        )*}
    };
}

counterfoil_proto::query_calls!(implement_service);
counterfoil_proto::accounting_calls!(implement_service);
counterfoil_proto::trading_calls!(implement_service);
counterfoil_proto::production_calls!(implement_service);
