//! Whether this node can serve, and why not: what a probe of readiness asks.

use std::fmt;
use std::sync::atomic::Ordering;

use crate::health::status::Role;
use crate::replica::Replica;

/// Why a node cannot serve.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unready {
    /// It ends.
    Stopping,
    /// Its files are being made good by the others.
    UnderRepair,
    /// It hears of no leader that hears from a majority.
    NoLeader,
    /// It was added and has no vote yet: it may still lack most of the log.
    Learner,
}

impl fmt::Display for Unready {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Stopping => "this node is stopping",
            Self::UnderRepair => "this node is under repair: the others bring it up",
            Self::NoLeader => "this node knows no leader that hears from a majority",
            Self::Learner => "this node is a learner: it follows without a vote",
        })
    }
}

/// Why a node cannot serve, if it cannot; `is_led` is whether it leads, or follows somebody, who hears from a majority.
fn unready(role: Role, is_under_repair: bool, is_led: bool) -> Option<Unready> {
    match role {
        Role::Stopped => Some(Unready::Stopping),
        _ if is_under_repair => Some(Unready::UnderRepair),
        _ if !is_led => Some(Unready::NoLeader),
        Role::Learner => Some(Unready::Learner),
        // An election that goes as it should is no reason.
        Role::Leader | Role::Follower | Role::Candidate => None,
    }
}

impl Replica {
    /// Why this node should get no requests now; `None` when it can serve.
    #[must_use]
    pub fn unready(&self) -> Option<Unready> {
        if self.shared.stopping.load(Ordering::Relaxed) {
            return Some(Unready::Stopping);
        }
        let status = self.status();
        unready(status.role, status.repair.now.is_some(), self.can_serve())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_cannot_serve_says_the_first_thing_to_look_at() {
        for (role, is_under_repair, is_led, why) in [
            (Role::Leader, false, true, None),
            (Role::Follower, false, true, None),
            (Role::Candidate, false, true, None),
            (Role::Candidate, false, false, Some(Unready::NoLeader)),
            (Role::Learner, false, false, Some(Unready::NoLeader)),
            (Role::Learner, false, true, Some(Unready::Learner)),
            (Role::Follower, true, false, Some(Unready::UnderRepair)),
            (Role::Stopped, true, false, Some(Unready::Stopping)),
        ] {
            assert_eq!(unready(role, is_under_repair, is_led), why, "{role:?}");
        }
    }
}
