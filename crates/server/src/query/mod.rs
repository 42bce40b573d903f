//! The query services. Live data comes from the state on the apply thread, and past data from the journal and the
//! index. Each response reflects one position in the history, and reports that position.
//!
//! The modules in this directory implement `QueryService`, and those in `production` implement `ProductionService`.
//! `paging` provides pagination for both.

mod audit;
mod balances;
mod ending;
mod fold;
mod orders;
mod paging;
mod postings;
mod production;
mod reference;
mod trades;
mod trail;
mod transfers;

pub use audit::audit_trail;
pub use ending::ending;
pub use paging::{Cursor, PageQuery};

use std::sync::Arc;

use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use crate::auth::authenticate::{Caller, Permission};
use crate::auth::permissions::Authorize;
use crate::auth::redact::redacted;
use crate::errors::ApiError;
use crate::history::History;
use crate::limits::CALCULATIONS_MAX;
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_proto::convert::request;
use counterfoil_proto::v1 as pb;

/// The query services of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Queries {
    reads: Reads,
    history: History,
    /// Permits for requirements and cost calculations.
    calculations: Arc<Semaphore>,
}

impl Queries {
    /// Creates the services on top of the live state and the history.
    #[must_use]
    pub fn new(reads: Reads, history: History) -> Self {
        Self { reads, history, calculations: Arc::new(Semaphore::new(CALCULATIONS_MAX)) }
    }

    /// Returns whether a request concerns a location of a plant that the caller may read. Only the ledger knows which
    /// plant a location belongs to.
    async fn is_of_own_plant(&self, req: &(impl Authorize + Sync), caller: &Caller) -> Result<bool, ApiError> {
        let Some((location, consistency)) = req.location().filter(|_| caller.check(Permission::AnyPlant).is_ok())
        else {
            return Ok(false);
        };
        let find = move |ledger: &Ledger| {
            ledger.plants().find(|plant| plant.locations.contains(&location)).map(|plant| plant.id)
        };
        let plant = self.reads.inspect(request::consistency(consistency)?, find).await?.value;
        Ok(plant.is_some_and(|plant| caller.reads_plant(plant)))
    }
}

/// Implements a service. Each RPC authorizes the request, calls the method of the same name and redacts the response.
macro_rules! implement_service {
    ($service:path; $($(#[$doc:meta])* $rpc:ident($request:ident) -> $response:ident;)*) => {
        #[tonic::async_trait]
        impl $service for Queries {$(
            async fn $rpc(&self, request: Request<pb::$request>) -> Result<Response<pb::$response>, Status> {
                let caller = Caller::of(&request)?;
                let req = request.into_inner();
                if let Err(api_error) = caller.check(req.required_permission())
                    && !self.is_of_own_plant(&req, &caller).await?
                {
                    return Err(api_error.into());
                }
                Ok(Response::new(redacted(Queries::$rpc(self, req).await?, &caller)?))
            }
        )*}
    };
}

counterfoil_proto::query_calls!(implement_service pb::query_service_server::QueryService);
counterfoil_proto::production_calls!(implement_service pb::production_service_server::ProductionService);
