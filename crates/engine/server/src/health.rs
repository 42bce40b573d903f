//! gRPC health reporting. The node and its API services report `SERVING` only while a leader has a quorum.

use std::time::Duration;

use tokio::time::timeout;
use tonic_health::ServingStatus;
use tonic_health::server::HealthReporter;

use counterfoil_replication::Replica;

/// The services whose health is reported, in addition to the whole node (the empty name).
pub const SERVICES: &[&str] = &[
    "counterfoil.v1.CommandService",
    "counterfoil.v1.OperationService",
    "counterfoil.v1.QueryService",
    "counterfoil.v1.AccountingService",
    "counterfoil.v1.TradingService",
    "counterfoil.v1.ProductionService",
    "counterfoil.v1.MarketDataService",
    "counterfoil.v1.EventService",
    "counterfoil.v1.ClusterService",
    "counterfoil.v1.BackupService",
    "counterfoil.v1.AccessService",
];

/// The service name for liveness probes. It stays healthy while the process works, even when the node is waiting for
/// its peers. A supervisor that restarts unhealthy nodes must probe this name. Otherwise it would keep restarting a
/// node whose peers are down, and that node could be down when the peers return.
pub const LIVENESS: &str = "liveness";

/// The service name that only the serving leader reports as healthy. Load balancers and clients use it to find the
/// leader. Like every health check, it requires no permission.
const LEADER: &str = "leader";

/// The polling interval. Polling is needed because no notification arrives when a leader goes silent.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Keeps the reported health in sync with the node's ability to serve clients. Runs until the task is cancelled.
pub async fn report_health(reporter: HealthReporter, replica: Replica) {
    reporter.set_service_status(LIVENESS, ServingStatus::Serving).await;
    let mut leadership = replica.leadership();
    let (mut reported, mut reported_leader) = (None, None);
    loop {
        let accepts_commands = leadership.borrow_and_update().serving;
        let serves = replica.can_serve();
        let is_leader = accepts_commands && serves;
        if reported_leader.replace(is_leader) != Some(is_leader) {
            reporter.set_service_status(LEADER, status(is_leader)).await;
        }
        if reported.replace(serves) != Some(serves) {
            report_status(&reporter, status(serves)).await;
        }
        // `replica` owns the sender, so the channel cannot close.
        let _ = timeout(POLL_INTERVAL, leadership.changed()).await;
    }
}

const fn status(is_serving: bool) -> ServingStatus {
    if is_serving { ServingStatus::Serving } else { ServingStatus::NotServing }
}

/// Reports that the node is neither serving nor the leader, as at startup and during shutdown.
pub async fn report_stopped(reporter: &HealthReporter) {
    reporter.set_service_status(LEADER, ServingStatus::NotServing).await;
    report_status(reporter, ServingStatus::NotServing).await;
}

/// Ends the watches of the `leader` service. Every client with a stream has one, which would delay a graceful shutdown.
pub async fn end_leader_watches(mut reporter: HealthReporter) {
    reporter.clear_service_status(LEADER).await;
}

/// Reports the same status for the node and all of its services.
async fn report_status(reporter: &HealthReporter, status: ServingStatus) {
    for service in std::iter::once(&"").chain(SERVICES) {
        reporter.set_service_status(*service, status).await;
    }
}
