//! The forks of the ledger's history, for threads other than the apply thread.

use std::sync::{Arc, Mutex, PoisonError};

use counterfoil_core::archive::Fork;

/// A copy of the ledger's forks. A fork appears here before any event of its timeline is readable. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct Timelines(Arc<Mutex<Arc<[Fork]>>>);

impl Timelines {
    /// Returns the start of each timeline but the original one, oldest first.
    #[must_use]
    pub fn forks(&self) -> Arc<[Fork]> {
        Arc::clone(&self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn set(&self, forks: &[Fork]) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = forks.into();
    }
}
