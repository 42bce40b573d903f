//! Who may do what, as commands.

use crate::codec::record;
use crate::types::{AuditAct, CommandId, Over, PrincipalId, PrincipalName, Role, Text, Timestamp};

record! {
    /// Gives somebody a role, or takes it away.
    pub struct SetRole {
        /// Whom; new ones are added.
        pub principal: PrincipalName,
        /// Which role.
        pub role: Role,
        /// Over what.
        pub over: Over,
        /// Whether the principal has it from now on.
        pub granted: bool,
    }
}

record! {
    /// Suspends somebody, or lets them in again. Open orders that a suspended principal entered are cancelled: up to
    /// [`SuspendPrincipal::ORDERS_MAX`] by one command.
    pub struct SuspendPrincipal {
        /// Whom.
        pub principal: PrincipalName,
        /// Whether the principal may do nothing from now on.
        pub suspended: bool,
    }
}

impl SuspendPrincipal {
    /// What one command cancels has to fit one record.
    pub const ORDERS_MAX: usize = 1 << 16;
}

record! {
    /// Adds a token for somebody who has a role. The command's id is the token's.
    pub struct AddToken {
        /// Whom it shows.
        pub principal: PrincipalName,
        /// BLAKE3 of its secret.
        pub hash: [u8; 32],
        /// When it ends by itself; never, when `None`.
        pub expires_at: Option<Timestamp>,
    }
}

record! {
    /// Ends a token.
    pub struct RemoveToken {
        /// Which.
        pub token: CommandId,
    }
}

record! {
    /// Says whether rights are asked for.
    pub struct SetAccess {
        /// Whether they are from now on.
        pub enabled: bool,
    }
}

record! {
    /// Tells the audit trail what somebody did besides giving commands. Only nodes do, each of what it was asked.
    pub struct AddAuditEntry {
        /// What it was.
        pub act: AuditAct,
        /// Who: what the certificate or the token showed; empty without either.
        pub principal: Text,
        /// From where.
        pub address: Text,
        /// What was asked for.
        pub what: Text,
        /// Why it was refused, if it was.
        pub why: Text,
        /// How many times the same was asked for, in one go.
        pub count: u32,
        /// The node that was asked.
        pub node: u64,
    }
}

record! {
    /// Commands that follow each other and came from one caller.
    #[derive(Copy)]
    pub struct CallerRun {
        /// Who.
        pub by: PrincipalId,
        /// How many commands.
        pub commands: u32,
    }
}
