//! Command ids and text keys.
//!
//! Wherever a request has a command id, it may have a text key instead. The ledger knows only 128-bit ids, so a key is
//! hashed with BLAKE3, and stored with its command so that it can be returned as given. The key is also part of the
//! command's fingerprint: if two keys ever had the same hash, the second would be rejected, not mistaken for a retry.
//!
//! A key of exactly 16 bytes is its own id. It is stored from feature level 5, and is not part of the fingerprint.

use std::time::Duration;

use bytes::Bytes;

use crate::invalid::{Invalid, Reason};
use crate::v1 as pb;
use counterfoil_vocabulary::command::{AddToken, Annotations, Command};
use counterfoil_vocabulary::event::RecordView;
use counterfoil_vocabulary::types::{CommandId, TextKey};

/// The length of a binary id. A text key of this length is its own id.
const ID_BYTES: usize = size_of::<CommandId>();

/// The maximum length of a text key.
pub const TEXT_KEY_BYTES_MAX: usize = TextKey::LEN_MAX;

/// The offsets of the dashes in a UUID (RFC 9562, section 4).
const UUID_DASHES: [usize; 4] = [8, 13, 18, 23];

/// The length of a UUID, including dashes.
const UUID_LENGTH: usize = 36;

/// The prefix of a token's text form. The token's id and secret follow, both in hexadecimal.
pub const TOKEN_PREFIX: &str = "cf_";

/// The first half of the id of every command with which a principal opens or ends its own session. Without this rule,
/// any holder of a token could use up the ids of administrators' commands.
const SESSION_ID_PREFIX: u64 = u64::from_be_bytes(*b"\0session");

/// The parent of a session that is opened with a token of the identity provider.
pub const PROVIDER_PARENT: CommandId = AddToken::PROVIDER;

/// Returns the id of a session, or of the command that ends one.
#[must_use]
pub const fn session_id(random: u64) -> CommandId {
    CommandId((SESSION_ID_PREFIX as u128) << u64::BITS | random as u128)
}

/// Returns whether an id has the form of [`session_id`].
#[must_use]
pub const fn is_session_id(id: CommandId) -> bool {
    (id.0 >> u64::BITS) as u64 == SESSION_ID_PREFIX
}

/// The bits that mark a generated id, and their value. The hash of a text key has them with a probability of 2^-32.
const GENERATED_MASK: u128 = (u32::MAX as u128) << u64::BITS;
const GENERATED_MARK: u128 = (u32::from_be_bytes(*b"\0gen") as u128) << u64::BITS;

/// Returns a marked id that keeps 96 of these random bits, including the lower 64.
#[must_use]
pub const fn generated_id(random: u128) -> CommandId {
    CommandId(random & !GENERATED_MASK | GENERATED_MARK)
}

/// How long before and after the present a time-ordered id may have been generated. The hash of a text key falls into
/// that period with a probability of 2.5e-6.
const ID_AGE_MAX: Duration = Duration::from_hours(7 * 24);
const ID_LEAD_MAX: Duration = Duration::from_hours(24);

/// Returns whether a binary id or a text key has the form of a random one, which no other principal will choose. `now` is
/// the time since the Unix epoch. These forms count:
///
/// - the text of a UUID of version 4 or 7;
/// - a [generated id](generated_id), or that of a [session](session_id);
/// - a recent time-ordered id, such as a UUID of version 7 or a ULID, whose first 48 bits are Unix milliseconds.
#[must_use]
pub fn is_random_id(given: &[u8], now: Duration) -> bool {
    if let Some(text) = as_text(given) {
        let uuid = parse_hex(text).filter(|_| text.len() >= 2 * ID_BYTES);
        // The version and the variant of RFC 9562, section 4.
        return uuid.is_some_and(|uuid| matches!(((uuid >> 76) & 0xf, (uuid >> 62) & 0b11), (4 | 7, 0b10)));
    }
    let id = id_of(given);
    let generated_at = Duration::from_millis((id.0 >> 80) as u64);
    is_session_id(id)
        || id == generated_id(id.0)
        || (now.saturating_sub(ID_AGE_MAX)..=now + ID_LEAD_MAX).contains(&generated_at)
}

/// Returns whether this is the key of an imported transaction: `import:...`, or `import.N:...` for a further attempt.
/// All principals share these keys, so that concurrent imports of one file post each transaction once. An import skips
/// a key that other books have used.
#[must_use]
pub fn is_import_key(given: &[u8]) -> bool {
    let Some((head, _)) = as_text(given).and_then(|text| text.split_once(':')) else { return false };
    let is_attempt = |attempt: &str| attempt.parse::<u32>().is_ok();
    head == "import" || head.strip_prefix("import.").is_some_and(is_attempt)
}

/// Encodes a client's 128-bit id as 16 big-endian bytes.
#[must_use]
pub fn id_bytes(id: CommandId) -> Bytes {
    Bytes::copy_from_slice(&id.0.to_be_bytes())
}

/// Parses 1 to 32 hexadecimal digits, or a UUID with dashes.
#[must_use]
pub fn parse_hex(text: &str) -> Option<u128> {
    let is_uuid = text.len() == UUID_LENGTH && text.match_indices('-').map(|(at, _)| at).eq(UUID_DASHES);
    let digits = if is_uuid { text.replace('-', "") } else { text.to_owned() };
    let is_valid = digits.len() <= 2 * ID_BYTES && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    u128::from_str_radix(&digits, 16).ok().filter(|_| is_valid)
}

/// Validates a binary id or a text key, and returns the id.
///
/// # Errors
/// Returns [`Invalid`] if the bytes are empty, are 16 zeros, or are neither 16 bytes nor UTF-8 of at most 128 bytes.
#[inline]
pub fn command_id(bytes: &[u8], field: &str) -> Result<CommandId, Invalid> {
    match <[u8; ID_BYTES]>::try_from(bytes).map(u128::from_be_bytes) {
        Ok(0) => Err(Invalid::new(field, Reason::OutOfRange, "must not be all zero")),
        Ok(number) => Ok(CommandId(number)),
        Err(_) => check_text(bytes, field).map(|()| id_of(bytes)),
    }
}

fn check_text(bytes: &[u8], field: &str) -> Result<(), Invalid> {
    let (len, max) = (bytes.len(), TextKey::LEN_MAX);
    let problem = match len {
        0 => return Err(Invalid::missing(field)),
        _ if len > max => "is too long",
        _ if std::str::from_utf8(bytes).is_err() => "is not UTF-8",
        _ => return Ok(()),
    };
    let message = format!("must be 16 bytes or a text key of up to {max} bytes, but has {len} bytes and {problem}");
    Err(Invalid::new(field, Reason::WrongLength, message))
}

/// Returns the id of a command that has this binary id or text key.
#[must_use]
pub fn id_of(given: &[u8]) -> CommandId {
    CommandId(<[u8; ID_BYTES]>::try_from(given).map_or_else(
        |_| {
            let hash = blake3::hash(given);
            u128::from_be_bytes(std::array::from_fn(|index| hash.as_bytes()[index])).max(1)
        },
        u128::from_be_bytes,
    ))
}

/// Returns the text key to store with a command, given the valid binary id or text key that the client sent. Returns
/// `None` for 16 bytes, which [`store_id_as_key`] handles.
#[inline]
#[must_use]
pub fn stored_key(given: &[u8]) -> Option<TextKey> {
    if given.len() == ID_BYTES { None } else { TextKey::new(std::str::from_utf8(given).ok()?) }
}

/// Stores the text key of a command whose key is its own id, and does nothing for any other command. The fingerprint does
/// not change, because the first attempt of a retried command may have been recorded without the key.
#[inline]
pub fn store_id_as_key(command: &mut Command, given: &[u8]) {
    if given.len() == ID_BYTES
        && let Some(text) = as_text(given)
    {
        store_key_outside_fingerprint(command, text);
    }
}

#[cold]
fn store_key_outside_fingerprint(command: &mut Command, text: &str) {
    command.pin_fingerprint().key = TextKey::new(text);
}

/// Returns a binary id or text key as text. Sixteen bytes count as text if they are UTF-8 and have no control
/// characters other than white space, which is true of fewer than one in a million random ids.
#[inline]
#[must_use]
pub fn as_text(given: &[u8]) -> Option<&str> {
    let is_control = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    if given.len() == ID_BYTES && given.iter().any(is_control) { None } else { std::str::from_utf8(given).ok() }
}

/// Returns the bytes that a client sends to identify a command: the text key in `annotations` if there is one, and
/// otherwise the binary id.
#[must_use]
pub fn given(id: CommandId, annotations: Option<&Annotations>) -> Bytes {
    let key = annotations.and_then(|annotations| annotations.key.as_ref());
    key.map_or_else(|| id_bytes(id), |key| Bytes::copy_from_slice(key.as_str().as_bytes()))
}

/// Returns the text key of a record's command. It is empty if the command had a binary id. The record of a rejected
/// command stores no key. In such a record, and below feature level 5, a key of 16 bytes is read from the id.
#[must_use]
pub fn key_of(record: RecordView<'_>) -> String {
    let given = record.origin.map(|origin| given(origin.key.id, record.annotations())).unwrap_or_default();
    as_text(&given).unwrap_or_default().to_owned()
}

/// Returns the text key of the command of a record from `Watch`, or an empty text if it has none. A key of 16 bytes is
/// read from the id if the record does not store it, as is the case below feature level 5.
#[must_use]
pub fn record_key(record: &pb::Record) -> &str {
    let stored = record.events.iter().rev().find_map(|event| match &event.body {
        Some(pb::event::Body::Annotated(annotations)) => Some(annotations.key.as_str()),
        _ => None,
    });
    stored.filter(|key| !key.is_empty()).or_else(|| as_text(&record.command_id)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_vocabulary::command::{Body, VoidPending};

    #[test]
    fn storing_a_key_of_16_bytes_keeps_the_fingerprint_and_ignores_binary_ids() {
        let sent = |given: &[u8]| Command::new(id_of(given), Body::VoidPending(VoidPending { transfer: CommandId(1) }));
        let admitted = |given: &[u8]| {
            let mut command = sent(given);
            store_id_as_key(&mut command, given);
            command
        };
        let key = "order-2024-10000";
        let command = admitted(key.as_bytes());
        assert_eq!(command.fingerprint(), sent(key.as_bytes()).fingerprint());
        assert_eq!(command.annotations.and_then(|it| it.key), TextKey::new(key));
        for id in [CommandId(7), CommandId(u128::MAX), generated_id(id_of(key.as_bytes()).0)] {
            assert_eq!(admitted(&id.0.to_be_bytes()), sent(&id.0.to_be_bytes()));
        }
    }

    #[test]
    fn text_keys_have_distinct_permanent_ids() {
        let long = "k".repeat(128);
        let keys = ["1", "01", "order-1", "Order-1", "order-1 ", "\0", "é", "e\u{301}", "sixteen bytes ok", &long];
        let ids = keys.map(|key| command_id(key.as_bytes(), "id").expect("valid key"));
        assert_eq!(std::collections::BTreeSet::from(ids).len(), keys.len());
        assert_eq!(keys.map(|key| as_text(key.as_bytes())), keys.map(Some));
        // The first half of the published BLAKE3 test vector for one zero byte.
        assert_eq!(id_of(b"\0"), CommandId(0x2d3a_dedf_f11b_61f1_4c88_6e35_afa0_3673));
        assert_eq!(as_text(&id_bytes(CommandId(7))), None);
    }

    #[test]
    fn only_ids_that_cannot_be_guessed_count_as_random() {
        let now = Duration::from_secs(1_800_000_000);
        let ordered = |time: Duration| id_bytes(CommandId((time.as_millis() << 80) | 0x7000_8000_0000_0000_0001));
        let day = Duration::from_hours(24);
        for (given, is_random) in [
            (Bytes::from("3f2b8c1e-9d4a-4e6b-a1c7-5d8e2f9b0a34"), true),
            ("01a3185c-5000-7e6b-81c7-5d8e2f9b0a34".into(), true),
            ("3f2b8c1e9d4a4e6ba1c75d8e2f9b0a34".into(), true),
            (id_bytes(generated_id(u128::MAX)), true),
            (id_bytes(session_id(7)), true),
            (ordered(now), true),
            (ordered(now - 6 * day), true),
            (ordered(now - 8 * day), false),
            (ordered(now + 2 * day), false),
            // A UUID of version 5 is the hash of a name.
            ("3f2b8c1e-9d4a-5e6b-a1c7-5d8e2f9b0a34".into(), false),
            ("4000a000000000000001".into(), false),
            ("order-17".into(), false),
            (id_bytes(id_of(b"ann/17")), false),
            (id_bytes(CommandId(1)), false),
        ] {
            assert_eq!(is_random_id(&given, now), is_random, "{given:?}");
        }
    }

    #[test]
    fn other_bytes_are_refused() {
        for (bytes, reason) in [
            (&[][..], Reason::Missing),
            (&[0; 16], Reason::OutOfRange),
            (&[0xff; 15], Reason::WrongLength),
            (&[b'k'; 129], Reason::WrongLength),
        ] {
            assert_eq!(command_id(bytes, "id").map_err(|invalid| invalid.reason), Err(reason));
        }
    }
}
