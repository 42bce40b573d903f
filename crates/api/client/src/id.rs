//! Idempotency keys that the client chooses: 128-bit command ids, and text keys from which the ledger derives such ids.

use bytes::Bytes;

use counterfoil_proto::keys;
pub use counterfoil_proto::keys::id_bytes as id_to_bytes;
use counterfoil_vocabulary::types::CommandId;

/// Returns a non-zero id with 96 random bits. Every principal may use it.
///
/// The randomness comes from the standard library's hash keys, which the operating system seeds.
#[must_use]
pub fn random_id() -> CommandId {
    let half = || u128::from(counterfoil_machine::random());
    keys::generated_id((half() << 64) | half())
}

/// Returns a non-zero id derived deterministically from `parts`. Use it for commands that another process may retry.
#[must_use]
pub fn derived_id(parts: &[&[u8]]) -> CommandId {
    DerivedIds::after(parts).id(&[])
}

/// A generator of derived ids that share a prefix, which is hashed only once.
#[derive(Debug, Clone)]
pub struct DerivedIds(blake3::Hasher);

impl DerivedIds {
    /// Creates a generator whose prefix is `parts`.
    #[must_use]
    pub fn after(parts: &[&[u8]]) -> Self {
        let mut ids = Self(blake3::Hasher::new());
        ids.add(parts);
        ids
    }

    /// Returns the [`derived_id`] of the prefix followed by `parts`.
    #[must_use]
    pub fn id(&self, parts: &[&[u8]]) -> CommandId {
        let mut ids = self.clone();
        ids.add(parts);
        let mut id = [0; 16];
        id.copy_from_slice(&ids.0.finalize().as_bytes()[..16]);
        CommandId(u128::from_be_bytes(id).max(1))
    }

    fn add(&mut self, parts: &[&[u8]]) {
        for part in parts {
            // The length prefix keeps different lists of parts from hashing the same bytes.
            self.0.update(&(part.len() as u64).to_le_bytes());
            self.0.update(part);
        }
    }
}

/// Encodes a text key of 1 to 128 bytes, for `Command.id` or for any request field that refers to a command.
#[must_use]
pub fn key_to_bytes(key: &str) -> Bytes {
    Bytes::copy_from_slice(key.as_bytes())
}

/// Returns the id that the ledger derives from a text key. Responses and events refer to the command by this id. Send
/// the key itself with the command and its retries, because the key is part of the command's content.
#[must_use]
pub fn id_of_key(key: &str) -> CommandId {
    keys::id_of(key.as_bytes())
}

/// Formats an id's bytes, or any other bytes, as lower-case hexadecimal.
#[must_use]
pub fn id_to_hex(bytes: &[u8]) -> String {
    let mut hex = String::with_capacity(bytes.len() * 2);
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 0xf]);
    hex.extend(digits.map(|digit| char::from(b"0123456789abcdef"[usize::from(digit)])));
    hex
}

/// Parses an id given as up to 32 hexadecimal digits or as a UUID with dashes. Returns `None` if the text is invalid or
/// the id is zero.
#[must_use]
pub fn id_from_hex(text: &str) -> Option<CommandId> {
    keys::parse_hex(text.trim()).filter(|id| *id != 0).map(CommandId)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn random_ids_differ_and_derived_ids_do_not() {
        assert_ne!(random_id(), random_id());
        assert_eq!(derived_id(&[b"a", b"b"]), derived_id(&[b"a", b"b"]));
        assert_ne!(derived_id(&[b"a", b"b"]), derived_id(&[b"ab", b""]));
        assert_eq!(DerivedIds::after(&[b"a"]).id(&[b"b", b"c"]), derived_id(&[b"a", b"b", b"c"]));
    }

    #[test]
    fn only_a_key_of_sixteen_bytes_is_its_own_id() {
        assert_eq!(id_to_bytes(id_of_key("sixteen bytes ok")), key_to_bytes("sixteen bytes ok"));
        assert_ne!(Some(id_of_key("1f")), id_from_hex("1f"));
    }

    #[test]
    fn ids_round_trip_through_hex() {
        let id = derived_id(&[b"order"]);
        assert_eq!(id_from_hex(&id_to_hex(&id_to_bytes(id))), Some(id));
        assert_eq!(id_from_hex("1f"), Some(CommandId(31)));
        let uuid = id_from_hex("018F3C5E-7b1a-7cc3-98c4-dc0c0c07398f");
        assert_eq!(uuid, Some(CommandId(0x018f_3c5e_7b1a_7cc3_98c4_dc0c_0c07_398f)));
        let no_uuids = ["018f3c5e-7b1a7cc3-98c4-dc0c0c07398f", "018f3c5e-7b1a-7cc3-98c4-dc0c0c07398", "1-f"];
        for bad in ["", "0", "xyz", "+1", "123456789012345678901234567890123"].into_iter().chain(no_uuids) {
            assert_eq!(id_from_hex(bad), None, "{bad:?}");
        }
    }
}
