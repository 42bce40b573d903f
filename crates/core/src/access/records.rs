//! The records of access, as they are in memory and on disk.

use crate::codec::record;
use crate::types::{CommandId, Over, PrincipalId, PrincipalName, Role, Timestamp};

record! {
    /// Somebody who has, or had, a role.
    #[derive(Copy)]
    pub struct Principal {
        /// Its number.
        pub id: PrincipalId,
        /// What its certificate or token shows.
        pub name: PrincipalName,
        /// May do nothing until it is let in again.
        pub suspended: bool,
    }
}

record! {
    /// A role that somebody has.
    #[derive(Copy)]
    pub struct Grant {
        /// Who.
        pub principal: PrincipalId,
        /// Which.
        pub role: Role,
        /// Over what.
        pub over: Over,
    }
}

record! {
    /// What stands for a certificate. Of its secret only a hash is kept.
    #[derive(Copy)]
    pub struct Token {
        /// The command that added it.
        pub id: CommandId,
        /// Whom it shows.
        pub principal: PrincipalId,
        /// BLAKE3 of its secret.
        pub hash: [u8; 32],
        /// When it ends by itself.
        pub expires_at: Option<Timestamp>,
    }
}
