//! The warnings that nodes attach to their responses.

use std::sync::{Mutex, MutexGuard, PoisonError};

use counterfoil_proto::api_level::WARNING_METADATA;
use tonic::metadata::MetadataMap;

/// The number of distinct warnings that a client keeps. Nodes have fewer.
const WARNINGS_MAX: usize = 64;

/// The distinct warnings so far, in the order of their arrival.
#[derive(Debug, Default)]
pub(crate) struct Warnings(Mutex<Vec<String>>);

impl Warnings {
    fn texts(&self) -> MutexGuard<'_, Vec<String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Keeps the new warnings in a response's metadata.
    pub fn add(&self, metadata: &MetadataMap) {
        for warning in metadata.get_all(WARNING_METADATA).iter().filter_map(|value| value.to_str().ok()) {
            let mut texts = self.texts();
            if texts.len() < WARNINGS_MAX && !texts.iter().any(|known| known == warning) {
                texts.push(warning.to_owned());
            }
        }
    }

    pub fn all(&self) -> Vec<String> {
        self.texts().clone()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_warning_is_kept_once_up_to_the_limit() {
        let mut metadata = MetadataMap::new();
        for number in [7, 7].into_iter().chain(0..2 * WARNINGS_MAX) {
            metadata.append(WARNING_METADATA, number.into());
        }
        let warnings = Warnings::default();
        warnings.add(&metadata);
        assert_eq!(warnings.all()[..3], ["7", "0", "1"]);
        assert_eq!(warnings.all().len(), WARNINGS_MAX);
    }
}
