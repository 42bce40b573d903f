//! How much time has really passed since each event, by the nodes' monotonic clocks.
//!
//! Expiry of backups and of command ids cannot be undone, so it must not trust a wall clock, even one that all voters
//! agree on. Each node notes when it sees events, keeps the ages in the file `AGES`, and merges in those of its peers.
//! Time during which no node runs does not count, and a lost file only delays expiry.

mod marks;

use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::time::sleep;

use self::marks::{AgeMark, AgeMarks};
use crate::replica::Replica;
use counterfoil_core::injected_bugs::{self, Bug};
use counterfoil_core::types::Sequence;
use counterfoil_machine::{self as machine, Instant};
use counterfoil_proto::raft::v1 as pb;
use counterfoil_store::Disk;

const FILE_NAME: &str = "AGES";

/// The interval at which the last event is noted.
const NOTE_INTERVAL: Duration = Duration::from_secs(1);

/// The delay before the first exchange with the peers, and the interval of the later ones. Each also writes the file.
const FIRST_EXCHANGE: Duration = Duration::from_secs(5);
const EXCHANGE_INTERVAL: Duration = Duration::from_secs(60);

/// The ages that a node knows, and the time at which they held.
#[derive(Debug)]
pub(crate) struct EventAges(Mutex<(AgeMarks, Instant)>);

impl Default for EventAges {
    fn default() -> Self {
        Self(Mutex::new((AgeMarks::default(), Instant::now())))
    }
}

impl EventAges {
    fn with_marks<T>(&self, use_marks: impl FnOnce(&mut AgeMarks) -> T) -> T {
        let (marks, as_of) = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let elapsed_ms = as_of.elapsed().as_millis() as u64;
        if elapsed_ms > 0 {
            *as_of += Duration::from_millis(elapsed_ms);
            marks.advance(elapsed_ms);
        }
        use_marks(marks)
    }

    /// Returns whether at least `age` has certainly passed since an event.
    pub fn has_age(&self, event: Sequence, age: Duration) -> bool {
        Duration::from_millis(self.with_marks(|marks| marks.age_ms(event))) >= age
            || injected_bugs::is_active(Bug::ExpiryByClock)
    }

    pub fn to_wire(&self) -> Vec<pb::EventAge> {
        let convert = |mark: &AgeMark| pb::EventAge { sequence: mark.sequence.0, age_ms: mark.age_ms };
        self.with_marks(|marks| marks.as_slice().iter().map(convert).collect())
    }
}

impl Replica {
    /// Tracks the ages of events, and stores them in `data_dir`. Never returns.
    pub async fn track_event_ages(&self, disk: &Disk, data_dir: &Path) {
        tokio::join!(self.note_events(), self.exchange_and_store_ages(disk, data_dir));
    }

    async fn note_events(&self) {
        loop {
            let sequence = self.published().borrow().sequence;
            self.shared.ages.with_marks(|marks| marks.merge([AgeMark { sequence, age_ms: 0 }]));
            sleep(NOTE_INTERVAL).await;
        }
    }

    async fn exchange_and_store_ages(&self, disk: &Disk, data_dir: &Path) {
        let file = || (disk.clone(), data_dir.join(FILE_NAME));
        let (disk, path) = file();
        if let Ok(Ok(Some(bytes))) = machine::blocking(move || disk.read_file(&path)).await {
            self.shared.ages.with_marks(|marks| marks.merge(AgeMarks::decode(&bytes).into_iter().flatten()));
        }
        sleep(FIRST_EXCHANGE).await;
        loop {
            self.fetch_ages().await;
            let (disk, path) = file();
            let bytes = self.shared.ages.with_marks(|marks| marks.encode());
            if let Ok(Err(error)) = machine::blocking(move || disk.replace_file(&path, &bytes)).await {
                tracing::warn!(%error, "failed to store the ages of events; a restart may delay expiry");
            }
            sleep(EXCHANGE_INTERVAL).await;
        }
    }

    async fn fetch_ages(&self) {
        let status = self.status();
        let peers = &self.shared.peers;
        for (&id, member) in status.members.iter().filter(|(id, _)| **id != status.node) {
            let request = pb::GetEventAgesRequest { header: Some(peers.route(id).header()) };
            let Ok(reply) = peers.call(id, &member.node, peers.config().call_timeout, &request).await else { continue };
            // If this node becomes the survivor of a recovery, the sequences after its own will mean new events.
            let applied = self.published().borrow().sequence;
            let convert =
                |it: &pb::EventAge| AgeMark { sequence: applied.min(Sequence(it.sequence)), age_ms: it.age_ms };
            self.shared.ages.with_marks(|marks| marks.merge(reply.ages.iter().map(convert)));
        }
    }
}
