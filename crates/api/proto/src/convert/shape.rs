//! Validation errors, and the field validators that all messages share.

use counterfoil_core::types::{AccountId, Amount, AssetId, Code, Line, MarketId, OrderId, Price, Quantity, Timestamp};

pub(super) use super::keys::command_id;

/// The reason why a field is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reason {
    /// The field is required but not set.
    Missing,
    /// The value is outside the allowed range.
    OutOfRange,
    /// The value has the wrong number of bytes.
    WrongLength,
    /// The enum value is unknown.
    UnknownValue,
    /// The field conflicts with another field.
    NotAllowed,
    /// The list has too many elements.
    TooMany,
    /// The text is malformed.
    Malformed,
}

impl Reason {
    /// Returns the machine-readable reason used in the API.
    #[must_use]
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Missing => "MISSING",
            Self::OutOfRange => "OUT_OF_RANGE",
            Self::WrongLength => "WRONG_LENGTH",
            Self::UnknownValue => "UNKNOWN_VALUE",
            Self::NotAllowed => "NOT_ALLOWED_HERE",
            Self::TooMany => "TOO_MANY",
            Self::Malformed => "MALFORMED",
        }
    }
}

/// A validation error for one field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Invalid {
    /// The field's path in the request, such as `commands[3].new_order.quantity`.
    pub field: String,
    /// The kind of error.
    pub reason: Reason,
    /// A human-readable description, written to follow the field path.
    pub message: String,
}

impl Invalid {
    /// Creates an error for a field of the current message.
    #[must_use]
    pub fn new(field: &str, reason: Reason, message: impl Into<String>) -> Self {
        Self { field: field.to_owned(), reason, message: message.into() }
    }

    /// Creates an error for a required field that is not set.
    #[must_use]
    pub fn missing(field: &str) -> Self {
        Self::new(field, Reason::Missing, "is required")
    }

    /// Creates an error for a field that conflicts with another field.
    #[must_use]
    pub fn not_allowed(field: &str, message: &str) -> Self {
        Self::new(field, Reason::NotAllowed, message)
    }

    /// Prefixes the path with the parent message's `field`.
    #[must_use]
    pub fn within(mut self, field: &str) -> Self {
        self.field = format!("{field}.{}", self.field);
        self
    }

    /// Prefixes the path with the parent message's list `field` and the index `index`.
    #[must_use]
    pub fn within_item(mut self, field: &str, index: usize) -> Self {
        self.field = format!("{field}[{index}].{}", self.field);
        self
    }
}

impl std::fmt::Display for Invalid {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}", self.field, self.message)
    }
}

impl std::error::Error for Invalid {}

/// Validates a value that is required.
pub(super) fn id<N: Default + PartialEq>(number: N, field: &str) -> Result<N, Invalid> {
    if number == N::default() { Err(Invalid::missing(field)) } else { Ok(number) }
}

pub(super) fn account(number: u64, field: &str) -> Result<AccountId, Invalid> {
    id(number, field).map(AccountId)
}

pub(super) fn asset(number: u32, field: &str) -> Result<AssetId, Invalid> {
    id(number, field).map(AssetId)
}

pub(super) fn market(number: u32, field: &str) -> Result<MarketId, Invalid> {
    id(number, field).map(MarketId)
}

pub(super) fn order(number: u64, field: &str) -> Result<OrderId, Invalid> {
    id(number, field).map(OrderId)
}

/// Validates application-defined user data: empty or 16 bytes.
pub(super) fn user_data(bytes: &[u8], field: &str) -> Result<u128, Invalid> {
    if bytes.is_empty() {
        return Ok(0);
    }
    let wrong = |_| Invalid::new(field, Reason::WrongLength, format!("must be empty or 16 bytes, not {}", bytes.len()));
    <[u8; 16]>::try_from(bytes).map(u128::from_be_bytes).map_err(wrong)
}

/// Validates a line of text, which may be empty.
pub(super) fn line<const MAX: usize>(text: &str, field: &str) -> Result<Line<MAX>, Invalid> {
    let wrong = || {
        let message = format!("must be at most {MAX} bytes, without control characters");
        Invalid::new(field, Reason::Malformed, message)
    };
    Line::new(text).ok_or_else(wrong)
}

/// Validates an amount that may be zero.
pub(super) fn amount_or_zero(number: u64, field: &str) -> Result<Amount, Invalid> {
    let wrong = |_| Invalid::new(field, Reason::OutOfRange, format!("must be at most {}", i64::MAX));
    i64::try_from(number).map(Amount).map_err(wrong)
}

fn positive(number: u64, field: &str) -> Result<u64, Invalid> {
    if number == 0 || i64::try_from(number).is_err() {
        return Err(Invalid::new(field, Reason::OutOfRange, format!("must be between 1 and {}", i64::MAX)));
    }
    Ok(number)
}

pub(super) fn amount(number: u64, field: &str) -> Result<Amount, Invalid> {
    positive(number, field).map(|number| Amount(number as i64))
}

pub(super) fn quantity(number: u64, field: &str) -> Result<Quantity, Invalid> {
    positive(number, field).map(Quantity)
}

pub(super) fn price(number: u64, field: &str) -> Result<Price, Invalid> {
    positive(number, field).map(Price)
}

/// Validates a number for which zero means "not set".
pub(super) fn optional<T>(
    number: u64,
    check: fn(u64, &str) -> Result<T, Invalid>,
    field: &str,
) -> Result<Option<T>, Invalid> {
    (number != 0).then(|| check(number, field)).transpose()
}

/// Validates a number between zero and `max`.
pub(super) fn at_most<W, T>(number: W, max: T, field: &str) -> Result<T, Invalid>
where
    T: TryFrom<W> + PartialOrd + std::fmt::Display,
{
    let number = T::try_from(number).ok().filter(|number| *number <= max);
    number.ok_or_else(|| Invalid::new(field, Reason::OutOfRange, format!("must be at most {max}")))
}

/// Converts an optional time. Zero becomes `None`.
pub(super) fn time(nanoseconds: u64) -> Option<Timestamp> {
    (nanoseconds != 0).then_some(Timestamp(nanoseconds))
}

pub(super) fn code(text: &str, field: &str) -> Result<Code, Invalid> {
    if text.is_empty() {
        return Err(Invalid::missing(field));
    }
    let wrong = || {
        let message = format!("must be 1 to {} printable ASCII characters without spaces", Code::LEN_MAX);
        Invalid::new(field, Reason::Malformed, message)
    };
    Code::new(text).ok_or_else(wrong)
}

/// Validates an optional enum value.
pub(super) fn optional_enum<T>(number: i32, from: fn(u8) -> Option<T>, field: &str) -> Result<Option<T>, Invalid> {
    if number == 0 {
        return Ok(None);
    }
    let unknown = || Invalid::new(field, Reason::UnknownValue, format!("has unknown value {number}"));
    u8::try_from(number).ok().and_then(from).map(Some).ok_or_else(unknown)
}

/// Validates a required enum value.
pub(super) fn required_enum<T>(number: i32, from: fn(u8) -> Option<T>, field: &str) -> Result<T, Invalid> {
    optional_enum(number, from, field)?.ok_or_else(|| Invalid::missing(field))
}
