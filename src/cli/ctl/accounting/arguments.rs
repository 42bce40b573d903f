//! Parsers for the dates, the bounds and the metadata of accounts and transactions.

use crate::cli::ctl::base::CliError;
use crate::cli::ctl::base::values::parse;
use crate::client::{api, dates};

/// Validates a `YYYY-MM-DD` date.
pub fn date(text: &str) -> Result<String, dates::DateError> {
    dates::parse(text).map(dates::format)
}

/// Parses a bound on a balance, which may be negative.
pub fn bound(option: &'static str, text: &str, scale: u32) -> Result<i64, CliError> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |digits| (-1, digits));
    let amount =
        i64::try_from(parse(option, digits, scale)?).map_err(|_| CliError::usage(option, "the amount is too large"))?;
    Ok(sign * amount)
}

/// Parses `KEY=VALUE`.
pub fn metadata_entry(text: &str) -> Result<api::MetadataEntry, &'static str> {
    let (key, value) = text.split_once('=').filter(|(key, _)| !key.is_empty()).ok_or("expected KEY=VALUE")?;
    Ok(api::MetadataEntry { key: key.to_owned(), value: value.to_owned() })
}

/// Parses `[KEY=]VALUE`. An empty key matches every key.
pub fn metadata_filter(text: &str) -> Result<api::MetadataEntry, &'static str> {
    match text.split_once('=').unwrap_or(("", text)) {
        (_, "") => Err("expected VALUE or KEY=VALUE"),
        (key, value) => Ok(api::MetadataEntry { key: key.to_owned(), value: value.to_owned() }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_metadata_value_may_contain_an_equals_sign() {
        let pair = |entry: api::MetadataEntry| format!("{}|{}", entry.key, entry.value);
        assert_eq!(metadata_entry("url=a=b").map(pair).as_deref(), Ok("url|a=b"));
        assert_eq!(metadata_entry("tier=").map(pair).as_deref(), Ok("tier|"));
        assert_eq!(metadata_filter("=a=b").map(pair).as_deref(), Ok("|a=b"));
        assert_eq!(metadata_filter("gold").map(pair).as_deref(), Ok("|gold"));
        assert!(metadata_entry("=a").is_err() && metadata_entry("a").is_err() && metadata_filter("tier=").is_err());
    }
}
