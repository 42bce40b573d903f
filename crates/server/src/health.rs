//! gRPC health: this node serves when it can, which takes a leader that hears from a majority.

use std::time::Duration;

use tokio::time::timeout;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use counterfoil_replication::Replica;

/// The services whose health is told, besides the node's as a whole (the empty name).
pub const SERVICES: &[&str] = &[
    "counterfoil.v1.CommandService",
    "counterfoil.v1.QueryService",
    "counterfoil.v1.ProductionService",
    "counterfoil.v1.MarketDataService",
    "counterfoil.v1.EventService",
    "counterfoil.v1.ClusterService",
    "counterfoil.v1.BackupService",
    "counterfoil.v1.AccessService",
];

/// What is healthy as long as the process does its work, also while it waits for the others. Who restarts what is not healthy
/// has to ask for this: a node that is restarted because the others are away would be away when they come.
pub const LIVENESS: &str = "liveness";

/// Between two looks: that a leader falls silent is no event.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// Keeps the health that is told in step with whether clients can be served. Runs until the replica stops.
pub async fn report_health(reporter: HealthReporter, replica: Replica) {
    reporter.set_service_status(LIVENESS, ServingStatus::Serving).await;
    let mut leadership = replica.leadership();
    let mut told = None;
    loop {
        let serves = replica.can_serve();
        if told.replace(serves) != Some(serves) {
            tell(&reporter, if serves { ServingStatus::Serving } else { ServingStatus::NotServing }).await;
        }
        if let Ok(Err(_)) = timeout(LOOK_EVERY, leadership.changed()).await {
            tell(&reporter, ServingStatus::NotServing).await;
            return;
        }
    }
}

/// Tells one status for the node and all its services.
pub async fn tell(reporter: &HealthReporter, status: ServingStatus) {
    for service in std::iter::once(&"").chain(SERVICES) {
        reporter.set_service_status(*service, status).await;
    }
}
