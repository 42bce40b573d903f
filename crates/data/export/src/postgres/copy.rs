//! Encodes rows in the binary format of `COPY`. Values are length-prefixed, so no text can be mistaken for a delimiter.

use bytes::BufMut as _;

use crate::Value;
use crate::schema::{ACCOUNT_ID_PRECISION, DECIMAL_PRECISION, DECIMAL_SCALE, Type};

/// The signature, followed by empty flags and an empty extension area.
pub const HEADER: &[u8] = b"PGCOPY\n\xff\r\n\0\0\0\0\0\0\0\0\0";

/// A field count of -1.
pub const TRAILER: &[u8] = &[0xff, 0xff];

/// PostgreSQL's epoch, 2000-01-01, in days since the Unix epoch.
const EPOCH_DAYS: i32 = 10_957;
const EPOCH_MICROSECONDS: i64 = EPOCH_DAYS as i64 * 86_400_000_000;

const NULL_LENGTH: i32 = -1;
const JSONB_VERSION: u8 = 1;
const NUMERIC_NEGATIVE: u16 = 0x4000;

/// A `numeric` has digits in base 10,000, each of which holds this many decimal digits.
const DECIMALS_PER_DIGIT: u32 = 4;
const _: () = assert!(DECIMAL_SCALE.is_multiple_of(DECIMALS_PER_DIGIT));

/// Replaces NUL, which PostgreSQL cannot store in `text` or `jsonb`.
const REPLACEMENT: &str = "\u{fffd}";

/// Returns the SQL type whose binary format [`put_row`] writes for a column.
pub fn sql_type(kind: Type) -> String {
    match kind {
        Type::Boolean => "boolean".to_owned(),
        Type::Integer => "bigint".to_owned(),
        Type::AccountId => format!("numeric({ACCOUNT_ID_PRECISION})"),
        Type::Decimal => format!("numeric({DECIMAL_PRECISION}, {DECIMAL_SCALE})"),
        Type::Text => "text".to_owned(),
        Type::Json => "jsonb".to_owned(),
        Type::Timestamp => "timestamptz".to_owned(),
        Type::Date => "date".to_owned(),
    }
}

/// Appends one row.
pub fn put_row<'a>(out: &mut Vec<u8>, row: impl ExactSizeIterator<Item = Value<'a>>) {
    out.put_i16(row.len() as i16);
    for value in row {
        match value {
            Value::Null => out.put_i32(NULL_LENGTH),
            Value::Boolean(it) => put_field(out, &[it.into()]),
            Value::Integer(it) => put_field(out, &it.to_be_bytes()),
            Value::AccountId(it) => put_numeric(out, it.into(), 0),
            Value::Decimal(it) => put_numeric(out, it, DECIMAL_SCALE),
            Value::Text(it) if it.contains('\0') => put_field(out, it.replace('\0', REPLACEMENT).as_bytes()),
            Value::Text(it) => put_field(out, it.as_bytes()),
            Value::Json(it) => put_field(out, &[&[JSONB_VERSION], json_without_nul(it).as_bytes()].concat()),
            Value::Timestamp(it) => put_field(out, &(it - EPOCH_MICROSECONDS).to_be_bytes()),
            Value::Date(it) => put_field(out, &(it - EPOCH_DAYS).to_be_bytes()),
        }
    }
}

fn put_field(out: &mut Vec<u8>, bytes: &[u8]) {
    out.put_i32(bytes.len() as i32);
    out.extend_from_slice(bytes);
}

fn json_without_nul(json: &str) -> String {
    // After an escaped backslash, `u0000` is ordinary text.
    json.split(r"\\").map(|part| part.replace(r"\u0000", REPLACEMENT)).collect::<Vec<_>>().join(r"\\")
}

/// Appends `value` / 10^`scale` as a digit count, the exponent of the first digit, a sign, a scale and the digits.
fn put_numeric(out: &mut Vec<u8>, value: i128, scale: u32) {
    const BASE: u64 = 10u64.pow(DECIMALS_PER_DIGIT);
    // 128-bit division is slow, so each one yields this many digits.
    const GROUP_DIGITS: usize = 4;
    const GROUP: u128 = (BASE as u128).pow(GROUP_DIGITS as u32);

    // The least significant digit comes first.
    let mut digits = [0; 3 * GROUP_DIGITS];
    let mut rest = value.unsigned_abs();
    for group in digits.chunks_mut(GROUP_DIGITS) {
        if rest == 0 {
            break;
        }
        let mut part = (rest % GROUP) as u64;
        rest /= GROUP;
        for digit in group {
            *digit = (part % BASE) as u16;
            part /= BASE;
        }
    }
    let end = digits.iter().rposition(|&digit| digit != 0).map_or(0, |last| last + 1);
    let significant = &digits[digits.iter().position(|&digit| digit != 0).unwrap_or(0)..end];
    let exponent = if end == 0 { 0 } else { end as i16 - 1 - (scale / DECIMALS_PER_DIGIT) as i16 };
    let sign = if value < 0 { NUMERIC_NEGATIVE } else { 0 };
    let header = [significant.len() as u16, exponent.cast_unsigned(), sign, scale as u16];
    out.put_i32(2 * (header.len() + significant.len()) as i32);
    for word in header.iter().chain(significant.iter().rev()) {
        out.extend_from_slice(&word.to_be_bytes());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected values are the output of PostgreSQL's `numeric_send`.
    #[test]
    fn numerics_are_encoded_as_postgresql_encodes_them() {
        for (value, scale, expected) in [
            (0, 12, "000000000000000c"),
            (1, 12, "0001fffd0000000c0001"),
            (-12_500_000_000_000, 12, "000200004000000c000c1388"),
            (100_000_000, 0, "00010002000000000001"),
            (u64::MAX.into(), 0, "000500040000000007341a5802e103bb064f"),
            (i128::from(i64::MIN) * 1_000_000_000_000, 12, "000500044000000c039a0d2c0170156516b0"),
        ] {
            let mut out = Vec::new();
            put_numeric(&mut out, value, scale);
            assert_eq!(out[..4], (out.len() as u32 - 4).to_be_bytes());
            assert_eq!(out[4..].iter().map(|byte| format!("{byte:02x}")).collect::<String>(), expected, "{value}");
        }
    }

    #[test]
    fn only_nul_is_replaced_in_json() {
        assert_eq!(json_without_nul(r#"{"\u0000":"\\u0000\\\u0000"}"#), "{\"\u{fffd}\":\"\\\\u0000\\\\\u{fffd}\"}");
    }
}
