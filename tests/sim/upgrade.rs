//! A rolling upgrade: the nodes start on the previous release and are replaced under load. The leader must raise the
//! feature level by itself, and only once no member runs that release or has a hold.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use counterfoil_core::rules::{LEVEL_FLOOR, LEVEL_NEWEST};
use counterfoil_node::config::Config;
use counterfoil_rng::Rng;

use crate::full_stop::LEVEL_OLD;
use crate::host::Host;
use crate::operator::Membership;

/// The interval between two checks of the nodes.
pub const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// What a node runs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Build {
    /// A release below the floor.
    Old,
    /// The previous release.
    Previous,
    /// This version, with the feature level held at that of the previous release.
    Held,
    /// This version.
    #[default]
    Newest,
}

impl Build {
    /// Makes a node behave like this build.
    pub fn configure(self, config: &mut Config) {
        match self {
            Self::Old => config.raft.level_known = LEVEL_OLD,
            Self::Previous => config.raft.level_known = LEVEL_FLOOR,
            Self::Held => config.cluster.hold_level = LEVEL_FLOOR,
            Self::Newest => {}
        }
    }
}

/// The restart of a node on another build.
#[derive(Debug, Clone, Copy)]
pub struct Replacement {
    /// The time since the start of the faults.
    pub after_ms: u64,
    pub host_index: usize,
    pub build: Build,
}

/// Plans the replacements, which all happen before the faults end. In half of the upgrades, one node holds the level
/// until well after the last one has been replaced.
pub fn plan(random: &mut Rng, nodes: usize, end_ms: u64) -> Vec<Replacement> {
    let holder = random.chance(50).then(|| random.below(nodes as u64) as usize);
    let replace = |host_index| Replacement {
        after_ms: random.below(end_ms / 2),
        host_index,
        build: if holder == Some(host_index) { Build::Held } else { Build::Newest },
    };
    let release = |host_index| Replacement { after_ms: end_ms * 2 / 3, host_index, build: Build::Newest };
    (0..nodes).map(replace).chain(holder.map(release)).collect()
}

/// Waits until a node has applied the newest feature level.
pub async fn wait_for_newest_level(hosts: &[Host]) {
    let is_raised =
        |host: &Host| host.replica().is_some_and(|it| it.principals().access_policy().level == LEVEL_NEWEST);
    while !hosts.iter().any(is_raised) {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Sets `raised` once the feature level has risen.
///
/// # Errors
/// Returns an error if the level is raised although a member does not allow it.
pub async fn watch_level(hosts: Vec<Host>, membership: Arc<Membership>, raised: Arc<AtomicBool>) -> turmoil::Result {
    wait_for_newest_level(&hosts).await;
    tracing::info!("feature level raised");
    // The set of members is uncertain during a membership change.
    let members = membership.members();
    for host in hosts.iter().filter(|host| membership.is_idle() && members.contains(&host.id)) {
        if let Some(build) = host.build().filter(|build| *build != Build::Newest) {
            return Err(format!("node {} does not allow the feature level: its build is {build:?}", host.id).into());
        }
    }
    raised.store(true, Ordering::Relaxed);
    Ok(())
}
