//! Validation errors.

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
    /// This version does not know the field.
    UnknownField,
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
            Self::UnknownField => "UNKNOWN_FIELD",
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

    /// Prefixes the path with the parent message's `field`. Either may be empty.
    #[must_use]
    pub fn within(mut self, field: &str) -> Self {
        let separator = if field.is_empty() || self.field.is_empty() { "" } else { "." };
        self.field = format!("{field}{separator}{}", self.field);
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
