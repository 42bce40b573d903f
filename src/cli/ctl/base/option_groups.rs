//! Groups of options that several subcommands share.

use crate::cli::args::choices;
use crate::client::amounts::{self, AmountError};
use crate::client::{api, dates, notation};
use crate::core::decimal::DecimalError;

/// The scale that converts seconds to nanoseconds.
const NANOSECOND_SCALE: u32 = 9;

/// The consistency option shared by all reads.
#[derive(Debug, Clone, Copy, clap::Args)]
pub struct ConsistencyArgs {
    /// Read consistency: `linearizable` sees every acknowledged command; `stale` reads the node's local state, which
    /// may lag; a sequence number waits until the node has applied that event
    #[arg(long, value_parser = level, default_value = "linearizable")]
    consistency: api::consistency::Level,
}

impl ConsistencyArgs {
    pub fn consistency(self) -> Option<api::Consistency> {
        Some(api::Consistency { level: Some(self.consistency) })
    }
}

fn level(text: &str) -> Result<api::consistency::Level, String> {
    use api::consistency::Level;
    match text.to_ascii_lowercase().as_str() {
        "linearizable" => Ok(Level::Linearizable(true)),
        "stale" => Ok(Level::Stale(true)),
        _ => text
            .parse()
            .map(Level::AtLeastSequence)
            .map_err(|_| "expected linearizable, stale or a sequence number".to_owned()),
    }
}

/// Options that select a time range.
#[derive(Debug, clap::Args)]
pub struct Period {
    /// Start of the period (inclusive), such as 2026-12-01 or 2026-12-01T17:00:00Z; UTC unless a zone is given
    #[arg(long, value_name = "TIME", value_parser = notation::time)]
    pub from: Option<u64>,
    /// End of the period (exclusive), in the format of --from. A date means 00:00 UTC, so that day is not included
    /// [default: no limit]
    #[arg(long, value_name = "TIME", value_parser = notation::time)]
    pub to: Option<u64>,
}

impl Period {
    /// Returns the start and end in the API's form, where 0 means unbounded.
    pub fn bounds(&self) -> (u64, u64) {
        (self.from.unwrap_or(0), self.to.unwrap_or(0))
    }
}

/// Options that set an expiry time.
#[derive(Debug, Clone, clap::Args)]
pub struct Expiry {
    /// Expiry time of an order or a pending transfer, such as 2027-01-31T17:00:00Z (UTC unless a zone is given), or
    /// Unix time in seconds; 0 means no expiry
    #[arg(long, value_name = "TIME", value_parser = expiry_time)]
    expires_at: Option<u64>,
    /// Time until the expiry, such as 1h; a bare number is in seconds. A retry keeps the original expiry time
    #[arg(long, value_name = "DURATION", value_parser = lifetime, conflicts_with = "expires_at")]
    expires_in: Option<u32>,
}

impl Expiry {
    /// Returns the command's `expires_at` and `expires_after_seconds`. At most one is above 0.
    pub fn fields(&self) -> (u64, u32) {
        (self.expires_at.unwrap_or(0), self.expires_in.unwrap_or(0))
    }
}

/// Parses the time until an expiry. The API would read 0 as "no expiry".
pub fn lifetime(text: &str) -> Result<u32, notation::NotationError> {
    notation::within(notation::TimeUnit::Seconds, 1..=u32::MAX)(text)
}

/// Parses a time, or Unix time in seconds. A date alone is an error: it could mean the start or the end of that day.
fn expiry_time(text: &str) -> Result<u64, String> {
    if text.contains(['-', ':']) {
        let time = dates::parse_time(text).map_err(|error| error.to_string())?;
        // The API would read 0 as "no expiry".
        return if time == 0 { Err("must be after the start of 1970".to_owned()) } else { Ok(time) };
    }
    amounts::parse(text, NANOSECOND_SCALE).map_err(|error| match error {
        AmountError::Decimal(DecimalError::Overflow) => {
            "too large for Unix time in seconds: is it in milliseconds?".to_owned()
        }
        _ => "neither a time such as 2027-01-31T17:00:00Z nor Unix time in seconds".to_owned(),
    })
}

choices! {
    pub DecimalSeparator for counterfoil_import::DecimalMark:
    /// Decimal point: 0.25, and 1,234 is 1234
    Point,
    /// Decimal comma: 0,25, and 1.234 is 1234
    Comma,
}
