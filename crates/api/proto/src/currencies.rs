//! The scale that a new currency requires. Protobuf cannot distinguish an omitted scale from 0, and a scale is permanent.

/// The currencies to which ISO 4217 gives no minor unit.
const WHOLE_CURRENCIES: [&str; 17] = [
    "BIF", "CLP", "DJF", "GNF", "ISK", "JPY", "KMF", "KRW", "PYG", "RWF", "UGX", "UYI", "VND", "VUV", "XAF", "XOF",
    "XPF",
];

/// Returns whether a new currency with this code may have the scale 0.
#[must_use]
pub fn may_have_no_decimals(code: &str) -> bool {
    WHOLE_CURRENCIES.contains(&code)
}
