//! Searches by metadata.

use counterfoil_core::types::Metadata;
use counterfoil_proto::convert::{Invalid, Reason};

/// Selects metadata that has an entry with a value and, optionally, a key.
#[derive(Debug, Clone)]
pub(super) struct MetadataFilter {
    /// Empty for any key.
    key: String,
    pub value: String,
}

impl MetadataFilter {
    /// Validates a request's `metadata_key` and `metadata_value`. Returns `None` if both are empty.
    pub(super) fn of(key: &str, value: &str) -> Result<Option<Self>, Invalid> {
        match (key, value) {
            ("", "") => Ok(None),
            (_, "") => Err(Invalid::new("metadata_value", Reason::Missing, "is required with metadata_key")),
            _ => Ok(Some(Self { key: key.to_owned(), value: value.to_owned() })),
        }
    }

    /// Returns whether the metadata has a selected entry. The index holds only digests of values, so everything that it
    /// finds must be checked here.
    pub(super) fn matches(&self, metadata: &Metadata) -> bool {
        let mut entries = metadata.entries().iter();
        entries.any(|it| it.value.as_str() == self.value && (self.key.is_empty() || it.key.as_str() == self.key))
    }
}
