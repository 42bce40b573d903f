//! Generates access tokens. The ledger stores only the hash of a token's secret.

use std::time::{Duration, UNIX_EPOCH};

use counterfoil_machine as machine;
use counterfoil_proto::keys::TOKEN_PREFIX;
use counterfoil_vocabulary::types::CommandId;

use crate::api::command::Body;
use crate::{api, id_from_hex, id_to_bytes, id_to_hex, random_id};

/// A generated token and the command that registers it. `Debug` is not implemented, to keep the secret out of logs.
pub struct NewToken {
    /// The command that makes the token valid. Its id is also the token's id.
    pub command: api::Command,
    /// The token that a client presents. It contains the secret, and cannot be recovered from the ledger.
    pub text: String,
}

impl NewToken {
    /// Generates a token for `principal`. The token expires after `lifetime`, if one is given.
    #[must_use]
    pub fn generate(principal: String, lifetime: Option<Duration>) -> Self {
        let now = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
        let end = lifetime.map(|lifetime| now.saturating_add(lifetime));
        Self::generate_with_id(
            random_id(),
            principal,
            end.map_or(0, |end| u64::try_from(end.as_nanos()).unwrap_or(u64::MAX)),
        )
    }

    /// Like [`Self::generate`], with the token's id and its expiry time in nanoseconds since the Unix epoch, or 0.
    #[must_use]
    pub fn generate_with_id(id: CommandId, principal: String, expires_at: u64) -> Self {
        // The secret consists of two random ids.
        let secret = id_to_hex(&id_to_bytes(random_id())) + &id_to_hex(&id_to_bytes(random_id()));
        let secret_hash = blake3::hash(secret.as_bytes()).as_bytes().to_vec().into();
        let add = api::AddToken { principal, secret_hash, expires_at, ..Default::default() };
        let id = id_to_bytes(id);
        let text = format!("{TOKEN_PREFIX}{}_{secret}", id_to_hex(&id));
        Self { command: api::Command { id, linked: false, body: Some(Body::AddToken(add)) }, text }
    }
}

/// Returns a token's id, given the token or the id in hexadecimal.
#[must_use]
pub fn id_of(text: &str) -> Option<CommandId> {
    match text.strip_prefix(TOKEN_PREFIX) {
        Some(token) => id_from_hex(token.split_once('_')?.0),
        None => id_from_hex(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn id_is_found_in_a_token() {
        let token = NewToken::generate("ann".to_owned(), None);
        for text in [token.text.clone(), id_to_hex(&token.command.id)] {
            assert_eq!(id_of(&text).map(id_to_bytes), Some(token.command.id.clone()));
        }
        assert_eq!(id_of("cf_12"), None);
    }
}
