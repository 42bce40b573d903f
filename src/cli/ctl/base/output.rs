//! The output formats of `ctl`.

use clap::ValueEnum;
use prost::Name;
use serde_json::Value;

use crate::cli::json::to_json;

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Default)]
pub enum Output {
    /// Human-readable tables
    #[default]
    Table,
    /// JSON, with amounts as integers in the smallest unit
    Json,
    /// JSON in the canonical protobuf mapping, as returned by the HTTP API
    Protojson,
    /// Comma-separated values (lists only)
    Csv,
    /// Excel workbook (lists only); redirect the output to a file
    Xlsx,
}

impl Output {
    /// Converts a message to this JSON format.
    pub fn to_json<M: Name>(self, message: &M) -> Value {
        match self {
            Self::Protojson => crate::http::json::to_json(message),
            Self::Table | Self::Json | Self::Csv | Self::Xlsx => to_json(message),
        }
    }

    /// Returns a field's key in this JSON format.
    pub fn json_name(self, field: &str) -> String {
        if self != Self::Protojson {
            return field.to_owned();
        }
        let mut words = field.split('_');
        let first = words.next().unwrap_or_default().to_owned();
        words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..])
    }
}
