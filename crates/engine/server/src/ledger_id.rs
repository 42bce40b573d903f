//! The ledger id. The cluster id is derived from the cluster name, so that nodes with the same name can find each
//! other. Two clusters that were formed separately under one name by mistake therefore share a cluster id. The ledger
//! id distinguishes them by the timestamp of their first record.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::sleep;
use tonic::codegen::http::HeaderValue;

use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_machine as machine;
use counterfoil_replication::Replica;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::JournalReader;

/// The retry interval if the first record cannot be read.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The ledger id, which is unknown until the first event exists. Clones share the value.
#[derive(Debug, Clone, Default)]
pub struct LedgerId(Arc<LedgerIdState>);

#[derive(Debug, Default)]
struct LedgerIdState {
    id: OnceLock<HeaderValue>,
    /// The result of the last attempt to read the time of the first event.
    first_time: watch::Sender<Option<Option<Timestamp>>>,
}

impl LedgerId {
    /// Returns the id in hexadecimal, or an empty string while it is unknown.
    #[must_use]
    pub fn text(&self) -> &str {
        self.0.id.get().and_then(|id| id.to_str().ok()).unwrap_or_default()
    }

    /// Returns the id as a header value for requests and responses.
    #[must_use]
    pub fn header(&self) -> Option<HeaderValue> {
        self.0.id.get().cloned()
    }

    /// Returns whether a client that expects ledger `theirs` has reached the wrong ledger: this node's ledger has
    /// another id, or none yet. A node that cannot read its first event accepts any id, so that it keeps serving.
    #[must_use]
    pub fn is_other(&self, theirs: &HeaderValue) -> bool {
        match self.0.id.get() {
            Some(ours) => ours != theirs,
            None => *self.0.first_time.borrow() != Some(None),
        }
    }

    /// Waits for the first event, and returns its time, or `None` if it is unreadable.
    pub async fn first_time(&self) -> Option<Timestamp> {
        self.0.first_time.subscribe().wait_for(Option::is_some).await.ok()?.flatten()
    }

    /// Waits for the first event and derives the id. The id is the same on every node and across restarts.
    pub async fn learn(&self, cluster: ClusterId, replica: &Replica, journal: &JournalReader) {
        let mut published = replica.published();
        // An error means that the node is stopping.
        if published.wait_for(|now| now.sequence >= Sequence(1)).await.is_err() {
            return;
        }
        while self.0.id.get().is_none() {
            let journal = journal.clone();
            // Read errors are ignored here. Corruption is reported by the readers that need the data.
            if let Ok(Ok(Some(time))) = machine::blocking(move || journal.first_time()).await {
                // Cannot fail: hexadecimal digits are a valid header value, and the id is set only once.
                let _ = HeaderValue::from_str(&cluster.ledger_id(time)).map(|id| self.0.id.set(id));
                self.0.first_time.send_replace(Some(Some(time)));
                return;
            }
            self.0.first_time.send_replace(Some(None));
            sleep(RETRY_INTERVAL).await;
        }
    }
}
