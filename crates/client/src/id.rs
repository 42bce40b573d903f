//! Command ids: 128 bits that the client chooses, its idempotency keys.

use std::hash::{BuildHasher as _, RandomState};

use bytes::Bytes;

use counterfoil_core::types::CommandId;

/// A random id, for commands that a person or a program sends once. Never zero.
///
/// The standard library's hash keys are the process's source of randomness: they come from the
/// operating system, and no two are alike.
#[must_use]
pub fn random_id() -> CommandId {
    let half = || u128::from(RandomState::new().hash_one(std::process::id()));
    CommandId(((half() << 64) | half()).max(1))
}

/// The id that follows from `parts`: the same ones give the same id, for what may be sent again by
/// another process. Never zero.
#[must_use]
pub fn derived_id(parts: &[&[u8]]) -> CommandId {
    DerivedIds::after(parts).id(&[])
}

/// Ids that follow from the same first parts, which are hashed once, and some more.
#[derive(Debug, Clone)]
pub struct DerivedIds(blake3::Hasher);

impl DerivedIds {
    /// Ids whose first parts are these.
    #[must_use]
    pub fn after(parts: &[&[u8]]) -> Self {
        let mut ids = Self(blake3::Hasher::new());
        ids.add(parts);
        ids
    }

    /// What [`derived_id`] gives for all parts, of which these are the last.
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
            // With its length, so that no two lists of parts run together.
            self.0.update(&(part.len() as u64).to_le_bytes());
            self.0.update(part);
        }
    }
}

/// The id as the API carries it.
#[must_use]
pub fn id_to_bytes(id: CommandId) -> Bytes {
    Bytes::copy_from_slice(&id.0.to_be_bytes())
}

/// The 16 bytes of an id, or any other bytes, in hexadecimal, as people read it.
#[must_use]
pub fn id_to_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Where the dashes of a UUID stand (RFC 9562, section 4).
const UUID_DASHES: [usize; 4] = [8, 13, 18, 23];
/// How long it is with them.
const UUID_LENGTH: usize = 36;

/// The id that `text` writes in up to 32 hexadecimal digits, or as a UUID with its dashes; `None` when it is none, or
/// zero.
#[must_use]
pub fn id_from_hex(text: &str) -> Option<CommandId> {
    let text = text.trim();
    let is_uuid = text.len() == UUID_LENGTH && text.match_indices('-').map(|(at, _)| at).eq(UUID_DASHES);
    let text = if is_uuid { text.replace('-', "") } else { text.to_owned() };
    let digits = !text.is_empty() && text.len() <= 32 && text.bytes().all(|b| b.is_ascii_hexdigit());
    let id = digits.then(|| u128::from_str_radix(&text, 16).ok()).flatten()?;
    (id != 0).then_some(CommandId(id))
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
    fn an_id_is_read_as_it_is_written() {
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
