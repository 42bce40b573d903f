//! The permission that an RPC requires, and whether the node catches up before it starts the RPC.

use crate::auth::authenticate::{Caller, Permission};
use crate::auth::freshness::CatchUp;
use crate::methods::{Kind, Purpose, Rpc};

impl Purpose {
    pub(super) const fn permission(self) -> Permission {
        match self {
            Self::Probe => Permission::Nothing,
            Self::Read | Self::ReadStatus | Self::Command => Permission::AnyRole,
            Self::Monitor | Self::Audit => Permission::TO_READ_ALL,
            Self::Operate => Permission::TO_OPERATE,
            Self::Administer => Permission::TO_ADMINISTER,
        }
    }
}

/// Returns whether a node must apply every acknowledged change before it starts this RPC for this caller.
pub(super) fn catch_up(&(path, purpose, kind): &Rpc, caller: &Caller) -> CatchUp {
    let is_needed_in_outage = || {
        path.starts_with("/counterfoil.v1.BackupService/")
            || path.ends_with("/SetLogFilter")
            || path.ends_with("/GetArchiveStatus")
    };
    match (purpose, kind) {
        (Purpose::Read, Kind::Stream) => CatchUp::Always,
        _ if !caller.is_subject_to_access_changes() => CatchUp::Never,
        // The console identifies its user with this call before each page and each live update.
        (Purpose::Probe, _) if path.ends_with("/GetCaller") => CatchUp::IfConnected,
        (Purpose::Probe | Purpose::ReadStatus, _) => CatchUp::Never,
        // These calls are checked later: a read is authorized again after it has run, and a command is authorized by
        // the leader.
        (Purpose::Read | Purpose::Administer | Purpose::Audit | Purpose::Command, Kind::Call) => CatchUp::Never,
        _ if is_needed_in_outage() => CatchUp::IfConnected,
        _ => CatchUp::Always,
    }
}
