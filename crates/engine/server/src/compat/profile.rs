//! The meanings that a caller expects. No other code reads the headers that declare them, or the user agent.

use tonic::codegen::http::header::USER_AGENT;
use tonic::codegen::http::{HeaderMap, HeaderName};
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::errors::ApiError;
use counterfoil_proto::api_level::{self, ApiLevel, Change, InvalidApiLevel};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::fine_prices;

// A lookup by string would parse the name for every request.
static LEVEL_HEADER: HeaderName = HeaderName::from_static(api_level::METADATA);
static FINE_PRICES_HEADER: HeaderName = HeaderName::from_static(fine_prices::METADATA);

/// The meanings that a caller expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Profile {
    declared: Option<ApiLevel>,
    /// The caller applies a market's `price_decimals`.
    reads_fine_prices: bool,
    /// The caller declares nothing, and has tonic's default user agent, which the Rust client sent before version 0.3.0.
    may_be_older_rust_client: bool,
}

impl Profile {
    /// The profile of a node that acts on its own behalf. It declares no level, so that any leader serves it.
    pub(crate) const NODE: Self = Self { declared: None, reads_fine_prices: true, may_be_older_rust_client: false };

    /// Computes the profile of a request.
    ///
    /// # Errors
    /// Returns an error if the request declares an API level that this node does not know.
    pub(crate) fn of(headers: &HeaderMap) -> Result<Self, ApiError> {
        let declared = declared_level(headers)?;
        let reads_fine_prices = headers.get(&FINE_PRICES_HEADER).is_some_and(|value| value == fine_prices::DECLARED);
        let may_be_older_rust_client = declared.is_none()
            && !reads_fine_prices
            && headers.get(USER_AGENT).is_some_and(|agent| agent.as_bytes().starts_with(b"tonic/"));
        Ok(Self { declared, reads_fine_prices, may_be_older_rust_client })
    }

    /// Returns the API level that the caller has declared, if any.
    #[must_use]
    pub const fn declared_level(self) -> Option<ApiLevel> {
        self.declared
    }

    /// Returns whether the caller applies a market's `price_decimals`.
    #[must_use]
    pub const fn reads_fine_prices(self) -> bool {
        self.reads_fine_prices
    }

    pub(super) fn has(self, change: Change) -> bool {
        self.declared.unwrap_or(ApiLevel::UNDECLARED).has(change)
    }

    pub(super) const fn may_be_older_rust_client(self) -> bool {
        self.may_be_older_rust_client
    }

    /// Repeats the caller's declarations in a request that is forwarded to the leader.
    pub(crate) fn pass_on(self, metadata: &mut MetadataMap) {
        if let Some(level) = self.declared {
            metadata.insert(api_level::METADATA, level.number().into());
        }
        if self.reads_fine_prices {
            metadata.insert(fine_prices::METADATA, MetadataValue::from_static(fine_prices::DECLARED));
        }
    }
}

fn declared_level(headers: &HeaderMap) -> Result<Option<ApiLevel>, ApiError> {
    let mut values = headers.get_all(&LEVEL_HEADER).iter();
    let Some(value) = values.next() else { return Ok(None) };
    if values.any(|other| other != value) {
        return Err(Invalid::not_allowed(api_level::METADATA, "is given twice, with different values").into());
    }
    match value.to_str().map_or(Err(InvalidApiLevel::Malformed), str::parse) {
        Ok(level) => Ok(Some(level)),
        Err(InvalidApiLevel::TooNew(declared)) => Err(ApiError::ApiLevelUnknown { declared }),
        Err(invalid) => Err(Invalid::new(api_level::METADATA, Reason::OutOfRange, invalid.to_string()).into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn profile(headers: &[(&'static str, &'static str)]) -> Result<Profile, ApiError> {
        let mut map = HeaderMap::new();
        for (name, value) in headers {
            map.append(*name, value.parse().expect("a header value"));
        }
        Profile::of(&map)
    }

    #[test]
    fn a_forwarded_request_keeps_its_declarations() {
        for headers in
            [&[][..], &[(api_level::METADATA, "3")], &[(api_level::METADATA, "5"), (fine_prices::METADATA, "1")]]
        {
            let original = profile(headers).expect("valid declarations");
            let mut metadata = MetadataMap::new();
            original.pass_on(&mut metadata);
            assert_eq!(Profile::of(&metadata.into_headers()), Ok(original));
        }
    }

    #[test]
    fn two_declarations_must_agree() {
        assert!(profile(&[(api_level::METADATA, "5"), (api_level::METADATA, "5")]).is_ok());
        assert!(profile(&[(api_level::METADATA, "3"), (api_level::METADATA, "5")]).is_err());
    }
}
