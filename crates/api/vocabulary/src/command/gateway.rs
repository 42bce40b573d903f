//! The command with which gateways keep their sessions in the ledger.

use crate::codec::{numbered, record};
use crate::types::{OwnerId, PrincipalName, Text};

numbered! {
    /// What [`UpdateGatewaySession`] does.
    pub enum GatewayAction {
        /// Takes the session if nobody owns it, or if its owner has not responded to an earlier claim.
        Claim = 1,
        /// Stores data, and responds to a claim.
        Save = 2,
        /// Gives up the session.
        Release = 3,
        /// Discards the session's data, and fences its owner.
        Forget = 4,
    }
}

record! {
    /// Claims, saves, releases or forgets a gateway's session.
    pub struct UpdateGatewaySession {
        /// The session's name, which is unique within its principal.
        pub name: Text,
        /// The action.
        pub action: GatewayAction,
        /// The connection that sends the command. Only `Forget` has none.
        pub owner: Option<OwnerId>,
        /// For `Claim`: an owner that is known to have stopped, so that the claim need not wait for it.
        pub replaces: Option<OwnerId>,
        /// For `Save`: the data, which the ledger does not interpret.
        pub data: Vec<u8>,
        /// For `Forget`: the session's principal, if it is not the caller.
        pub principal: Option<PrincipalName>,
    }
}

impl UpdateGatewaySession {
    /// The maximum size of the data, in bytes.
    pub const DATA_BYTES_MAX: usize = 64 << 10;
    /// The time that an owner has to respond to a claim, in nanoseconds.
    pub const RESPONSE_TIME: u64 = 3_000_000_000;
}
