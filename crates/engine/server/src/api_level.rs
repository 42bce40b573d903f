//! The declaration of an API level: the lowest feature level that a caller requires.

use tonic::codegen::http::{HeaderMap, HeaderName};
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::errors::ApiError;
use counterfoil_proto::api_level::{self, ApiLevel, InvalidApiLevel};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::fine_prices;

// A lookup by string would parse the name for every request.
static LEVEL_HEADER: HeaderName = HeaderName::from_static(api_level::METADATA);

/// Returns the level that a request declares, if any. `level` returns the cluster's feature level.
///
/// # Errors
/// Returns an error if this node does not serve the declared level.
pub fn declared(headers: &HeaderMap, level: impl FnOnce() -> u32) -> Result<Option<ApiLevel>, ApiError> {
    let mut values = headers.get_all(&LEVEL_HEADER).iter();
    let Some(value) = values.next() else { return Ok(None) };
    if values.any(|other| other != value) {
        return Err(Invalid::not_allowed(api_level::METADATA, "is given twice, with different values").into());
    }
    value.to_str().map_or(Err(InvalidApiLevel::Malformed), str::parse).map(Some).map_err(|invalid| match invalid {
        InvalidApiLevel::TooNew(needed) => ApiError::LevelTooLow { needed, level: level() },
        invalid => Invalid::new(api_level::METADATA, Reason::OutOfRange, invalid.to_string()).into(),
    })
}

/// Repeats the caller's declaration in a forwarded request, so that the leader alone decides its meaning: a leader of version
/// 0.4.0 recognises the retry of an undeclared request only if it is undeclared too. Such a leader also refuses fine prices
/// unless they are declared.
pub fn pass_on(level: Option<ApiLevel>, metadata: &mut MetadataMap) {
    if let Some(level) = level {
        metadata.insert(api_level::METADATA, level.number().into());
    }
    metadata.insert(fine_prices::METADATA, MetadataValue::from_static(fine_prices::DECLARED));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn level_of(values: &[&str]) -> Result<Option<ApiLevel>, ApiError> {
        let mut headers = HeaderMap::new();
        for value in values {
            headers.append(&LEVEL_HEADER, value.parse().expect("a header value"));
        }
        declared(&headers, || 6)
    }

    #[test]
    fn a_forwarded_request_keeps_its_level_and_declares_fine_prices() {
        for values in [&[][..], &["5"], &["6"]] {
            let mut metadata = MetadataMap::new();
            pass_on(level_of(values).expect("a valid declaration"), &mut metadata);
            assert_eq!(
                metadata.get(api_level::METADATA).and_then(|level| level.to_str().ok()),
                values.first().copied()
            );
            assert!(metadata.contains_key(fine_prices::METADATA));
        }
    }

    #[test]
    fn two_declarations_must_agree() {
        assert!(level_of(&["5", "5"]).is_ok());
        assert!(level_of(&["6", "5"]).is_err());
    }
}
