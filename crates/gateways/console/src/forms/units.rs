//! The notation for each unit in a form. It is the notation of `ctl`.

use counterfoil_client::{dates, notation};
use counterfoil_proto::schema::FieldUnit;

/// A number in a field's unit, or the reason why the text is invalid.
type ParseResult = Result<i128, Box<dyn std::error::Error>>;

/// The way to write the values of one unit.
#[derive(Debug)]
pub struct Notation {
    pub example: &'static str,
    pub parse: fn(&str) -> ParseResult,
}

impl Notation {
    /// Returns the notation for a unit, or `None` if forms do not support the unit.
    pub fn of(unit: FieldUnit) -> Option<Self> {
        Some(match unit {
            FieldUnit::Count | FieldUnit::Number | FieldUnit::Sequence => {
                Self { example: "10", parse: |text| Ok(text.parse::<i128>()?) }
            }
            FieldUnit::UnixNanoseconds => {
                Self { example: "2026-11-28T17:00:00Z", parse: |text| Ok(notation::time(text)?.into()) }
            }
            FieldUnit::UnixDays => Self { example: "2026-11-28", parse: |text| Ok(dates::parse(text)?.into()) },
            FieldUnit::Milliseconds => Self { example: "500ms", parse: |text| Ok(notation::milliseconds(text)?) },
            FieldUnit::Seconds => Self { example: "90s", parse: |text| Ok(notation::seconds(text)?) },
            FieldUnit::Minutes => Self { example: "15m", parse: |text| Ok(notation::minutes(text)?) },
            FieldUnit::Days => Self { example: "30d", parse: |text| Ok(notation::days(text)?) },
            FieldUnit::Millionths => Self { example: "0.1%", parse: |text| Ok(notation::rate(text)?) },
            _ => return None,
        })
    }
}
