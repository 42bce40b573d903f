//! What happened to who may do what.

use crate::codec::record;
use crate::types::{CommandId, Over, PrincipalId, PrincipalName, Role, Timestamp};

record! {
    /// Somebody has a role from now on, or has it no more.
    pub struct RoleSet {
        /// Who.
        pub principal: PrincipalId,
        /// What they are called.
        pub name: PrincipalName,
        /// Which role.
        pub role: Role,
        /// Over what.
        pub over: Over,
        /// Whether they have it.
        pub granted: bool,
    }
}

record! {
    /// Somebody was suspended, or let in again.
    pub struct PrincipalSuspended {
        /// Who.
        pub principal: PrincipalId,
        /// What they are called.
        pub name: PrincipalName,
        /// Whether they may do nothing.
        pub suspended: bool,
        /// Orders of theirs that the events before cancelled.
        pub cancelled: u32,
        /// Orders of theirs that are still open: the same asked again ends these.
        pub left: u32,
    }
}

record! {
    /// A token was added.
    pub struct TokenAdded {
        /// Its id.
        pub token: CommandId,
        /// Whom it shows.
        pub principal: PrincipalId,
        /// What they are called.
        pub name: PrincipalName,
        /// When it ends by itself.
        pub expires_at: Option<Timestamp>,
    }
}

record! {
    /// A token was ended.
    pub struct TokenRemoved {
        /// Its id.
        pub token: CommandId,
        /// Whom it showed.
        pub principal: PrincipalId,
    }
}

record! {
    /// Rights are asked for from now on, or not any more.
    pub struct AccessSet {
        /// Whether they are.
        pub enabled: bool,
    }
}

record! {
    /// A role over something.
    #[derive(Copy)]
    pub struct Right {
        /// Which role.
        pub role: Role,
        /// Over what.
        pub over: Over,
    }
}

impl std::fmt::Display for Right {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} over {}", format!("{:?}", self.role).to_lowercase(), self.over)
    }
}
