//! The event of a gateway's session.

use crate::codec::record;
use crate::command::UpdateGatewaySession;
use crate::types::{OwnerId, PrincipalId};

record! {
    /// A gateway's session was claimed, saved, released or forgotten.
    pub struct GatewaySessionUpdated {
        /// The command. The state refers to this event for the saved data.
        pub update: UpdateGatewaySession,
        /// The session's principal.
        pub principal: PrincipalId,
        /// The owner after the command.
        pub owner: Option<OwnerId>,
    }
}
