//! Which ledger this is. The cluster's id follows from its name, so that nodes of one name can find one another. Two clusters
//! that were formed apart under one name, by mistake, have the same; their first records have another time.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::time::sleep;
use tonic::codegen::http::HeaderValue;

use counterfoil_core::types::Sequence;
use counterfoil_machine as machine;
use counterfoil_replication::Replica;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::JournalReader;

/// As many as the cluster's id has.
const DIGITS: usize = 32;

/// Before the next look when the first record cannot be read.
const LOOK_AGAIN: Duration = Duration::from_secs(1);

/// The id, once it is known: there is none before the first event. Clones share it.
#[derive(Debug, Clone, Default)]
pub struct LedgerId(Arc<Known>);

#[derive(Debug, Default)]
struct Known {
    /// There is a first event, whether or not it could be read.
    has_begun: AtomicBool,
    id: OnceLock<HeaderValue>,
}

impl LedgerId {
    /// In hexadecimal; empty as long as it is not known.
    #[must_use]
    pub fn text(&self) -> &str {
        self.0.id.get().and_then(|id| id.to_str().ok()).unwrap_or_default()
    }

    /// As requests and answers carry it.
    #[must_use]
    pub fn header(&self) -> Option<HeaderValue> {
        self.0.id.get().cloned()
    }

    /// Whether somebody who knows that ledger is wrong here: in another one, or in one that is still empty.
    #[must_use]
    pub fn is_other(&self, theirs: &HeaderValue) -> bool {
        self.0.id.get().map_or_else(|| !self.0.has_begun.load(Ordering::Relaxed), |ours| ours != theirs)
    }

    /// Waits for the first event. The same on every node of the cluster, and after every restart.
    pub async fn learn(&self, cluster: ClusterId, replica: &Replica, journal: &JournalReader) {
        let mut published = replica.published();
        // Otherwise the node is stopping.
        if published.wait_for(|now| now.sequence >= Sequence(1)).await.is_err() {
            return;
        }
        self.0.has_begun.store(true, Ordering::Relaxed);
        while self.0.id.get().is_none() {
            let journal = journal.clone();
            // What is damaged is told by who needs it.
            let first = machine::blocking(move || journal.record_at(Sequence(1))).await;
            if let Ok(Ok(Some(record))) = first {
                let time = record.stamp.time.0.to_be_bytes();
                let digest = blake3::hash(&[&cluster.0.to_be_bytes()[..], &time].concat()).to_hex();
                // Digits are a header's value, and it is learned once.
                let _ = HeaderValue::from_str(&digest[..DIGITS]).map(|id| self.0.id.set(id));
                return;
            }
            sleep(LOOK_AGAIN).await;
        }
    }
}
