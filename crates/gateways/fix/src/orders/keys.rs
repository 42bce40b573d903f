//! The idempotency keys of a session's commands: `fix:COMPID:CLORDID`. The ledger's events carry the key, so they
//! identify the session and the ClOrdID without any state in the gateway. With a schedule, a ClOrdID is unique only
//! within a trading day, and the key is `fix:COMPID@YYYYMMDD:CLORDID`.
//!
//! A Latin-1 ClOrdID can be too long for a key in UTF-8. Its characters then lose their top bits, which precede the
//! colon as a hexadecimal mask: `fix:COMPID~MASK:ASCII`.

use std::borrow::Cow;

use bytes::Bytes;
use counterfoil_client::derived_id;
use counterfoil_proto::keys::TEXT_KEY_BYTES_MAX;

/// The maximum length of a ClOrdID, in the session's encoding.
pub const CL_ORD_ID_BYTES_MAX: usize = 64;

/// The start of every key.
pub const PREFIX: &str = "fix:";

/// The parts of a key.
#[derive(Debug, Clone)]
pub struct Key<'a> {
    pub comp_id: &'a str,
    /// The trading day, as YYYYMMDD; 0 for a session without a schedule.
    pub day: u32,
    pub cl_ord_id: Cow<'a, str>,
}

impl<'a> Key<'a> {
    /// Returns `None` unless the key is from a FIX session.
    pub fn parse(key: &'a str) -> Option<Self> {
        let (session, cl_ord_id) = key.strip_prefix(PREFIX)?.split_once(':')?;
        let (session, cl_ord_id) = match session.split_once('~') {
            Some((session, mask)) => (session, Cow::Owned(unpack(u64::from_str_radix(mask, 16).ok()?, cl_ord_id)?)),
            None => (session, Cow::Borrowed(cl_ord_id)),
        };
        let (comp_id, day) = session.split_once('@').unwrap_or((session, "0"));
        Some(Self { comp_id, day: day.parse().ok()?, cl_ord_id })
    }

    pub fn into_bytes(self) -> Bytes {
        let Self { comp_id, day, cl_ord_id } = self;
        let key =
            if day == 0 { format!("fix:{comp_id}:{cl_ord_id}") } else { format!("fix:{comp_id}@{day}:{cl_ord_id}") };
        if key.len() > TEXT_KEY_BYTES_MAX
            && let Some((mask, ascii)) = pack(&cl_ord_id)
        {
            let session = &key[..key.len() - cl_ord_id.len() - 1];
            return format!("{session}~{mask:x}:{ascii}").into();
        }
        key.into()
    }
}

/// Splits a ClOrdID into its characters' top bits and the rest. Returns `None` if it is too long or not Latin-1.
fn pack(cl_ord_id: &str) -> Option<(u64, String)> {
    let mut mask = 0;
    let mut ascii = String::new();
    for (index, character) in (0..).zip(cl_ord_id.chars()) {
        let byte = u8::try_from(character).ok()?;
        mask |= u64::from(byte >> 7).checked_shl(index)?;
        ascii.push(char::from(byte & 0x7f));
    }
    Some((mask, ascii))
}

fn unpack(mask: u64, ascii: &str) -> Option<String> {
    let restore =
        |(index, byte): (u32, u8)| Some(char::from(byte | (u8::from(mask.checked_shr(index)? & 1 == 1) << 7)));
    (0..).zip(ascii.bytes()).map(restore).collect()
}

/// Returns the trading day in a key, or 0 if it has none.
pub fn day_of(key: &str) -> u32 {
    Key::parse(key).map_or(0, |key| key.day)
}

/// Returns the number that tags a session's orders, and is the id of its lease: between 1 and 2^63.
pub fn session_id(comp_id: &str) -> u64 {
    (derived_id(&[b"fix", comp_id.as_bytes()]).0 as u64 >> 1).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_proto::keys::as_text;

    #[test]
    fn the_longest_latin_1_cl_ord_id_fits_in_a_key() {
        let comp_id = "C".repeat(32);
        for cl_ord_id in ["é".repeat(64), "ÿ:~º".repeat(16), "~".repeat(64)] {
            let key = Key { comp_id: &comp_id, day: 20_270_104, cl_ord_id: cl_ord_id.as_str().into() }.into_bytes();
            assert!(key.len() <= TEXT_KEY_BYTES_MAX);
            let parsed = Key::parse(as_text(&key).unwrap()).unwrap();
            assert_eq!((parsed.comp_id, parsed.day, &*parsed.cl_ord_id), (&*comp_id, 20_270_104, &*cl_ord_id));
        }
        assert!(Key::parse(&format!("fix:C~1:{}", "a".repeat(65))).is_none());
    }
}
