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
use counterfoil_replication::AppliedPosition;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::journal::JournalReader;

/// The retry interval if the first record cannot be read.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The ledger id, which is unknown until the first event exists. Clones share the value.
#[derive(Debug, Clone)]
pub struct LedgerId(Arc<LedgerIdState>);

#[derive(Debug)]
struct LedgerIdState {
    applied: watch::Receiver<AppliedPosition>,
    id: OnceLock<HeaderValue>,
    /// The result of the last attempt to read the time of the first event.
    first_time: watch::Sender<Option<Option<Timestamp>>>,
}

impl LedgerId {
    /// Creates the id of the ledger whose progress is `applied`. It is unknown until [`Self::learn`] has read it.
    #[must_use]
    pub fn new(applied: watch::Receiver<AppliedPosition>) -> Self {
        Self(Arc::new(LedgerIdState { applied, id: OnceLock::new(), first_time: watch::Sender::default() }))
    }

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
    /// another id, or no events yet. Waits while the first event is being read. A node that cannot read that event
    /// accepts any id, so that it keeps serving.
    pub async fn is_other(&self, theirs: &HeaderValue) -> bool {
        if self.0.id.get().is_none() {
            if self.0.applied.borrow().sequence == Sequence(0) {
                return true;
            }
            Box::pin(self.first_time()).await;
        }
        self.0.id.get().is_some_and(|ours| ours != theirs)
    }

    /// Waits for the first event, and returns its time, or `None` if it is unreadable.
    pub async fn first_time(&self) -> Option<Timestamp> {
        self.0.first_time.subscribe().wait_for(Option::is_some).await.ok()?.flatten()
    }

    /// Waits for the first event and derives the id. The id is the same on every node and across restarts.
    pub async fn learn(&self, cluster: ClusterId, journal: &JournalReader) {
        // An error means that the node is stopping.
        if self.0.applied.clone().wait_for(|now| now.sequence >= Sequence(1)).await.is_err() {
            return;
        }
        while self.0.id.get().is_none() {
            let journal = journal.clone();
            // Read errors are ignored here. Corruption is reported by the readers that need the data.
            if let Ok(Ok(Some(time))) = machine::blocking(move || journal.first_time()).await {
                return self.set(cluster, time);
            }
            self.0.first_time.send_replace(Some(None));
            sleep(RETRY_INTERVAL).await;
        }
    }

    fn set(&self, cluster: ClusterId, first_time: Timestamp) {
        // Cannot fail: hexadecimal digits are a valid header value, and the id is set only once.
        let _ = HeaderValue::from_str(&cluster.ledger_id(first_time)).map(|id| self.0.id.set(id));
        self.0.first_time.send_replace(Some(Some(first_time)));
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures::FutureExt;

    use super::*;

    #[test]
    fn a_request_waits_while_the_first_event_is_being_read() {
        let (cluster, time) = (ClusterId(7), Timestamp(1_000));
        let ours = HeaderValue::from_str(&cluster.ledger_id(time)).unwrap();
        let theirs = HeaderValue::from_str(&cluster.ledger_id(Timestamp(1_001))).unwrap();
        let applied = watch::Sender::new(AppliedPosition::default());
        let ledger = LedgerId::new(applied.subscribe());
        assert_eq!(ledger.is_other(&ours).now_or_never(), Some(true), "a ledger without events has no id");

        applied.send_modify(|position| position.sequence = Sequence(1));
        let (mut for_ours, mut for_theirs) = (pin!(ledger.is_other(&ours)), pin!(ledger.is_other(&theirs)));
        assert_eq!(((&mut for_ours).now_or_never(), (&mut for_theirs).now_or_never()), (None, None));

        ledger.set(cluster, time);
        assert_eq!((for_ours.now_or_never(), for_theirs.now_or_never()), (Some(false), Some(true)));
    }
}
