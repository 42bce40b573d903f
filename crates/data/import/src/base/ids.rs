//! Deterministic ids, which let a later import find what an earlier import created. The hash inputs must never change.

use counterfoil_client::derived_id;
use counterfoil_proto::keys;
use counterfoil_vocabulary::types::CommandId;

/// The bit that is set in every derived id. Ids that users choose rarely have it.
pub const DERIVED: u32 = 1 << 30;

/// Returns the id under which to retry a command that was rejected under `id`.
pub fn retry_id(id: CommandId) -> CommandId {
    derived_id(&[b"anew", &id.0.to_le_bytes()])
}

/// Returns the form of a derived id that every principal may use. It is as hard to guess as a random id for anyone
/// who does not have the imported files.
pub const fn unrestricted(id: CommandId) -> CommandId {
    keys::generated_id(id.0)
}

/// Derives a numeric id from the parts of a name.
pub fn number(parts: &[&str]) -> u32 {
    let parts: Vec<&[u8]> = parts.iter().map(|part| part.as_bytes()).collect();
    derived_id(&parts).0 as u32 & (DERIVED - 1) | DERIVED
}
