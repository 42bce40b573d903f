//! The leader's upload of volumes.

use std::sync::Arc;

use tokio::time::sleep;

use super::{Archiver, INTERVAL, Task};
use counterfoil_core::archive::{ArchiveStep, Volume};
use counterfoil_store::StoreError;
use counterfoil_store::archive::upload::{discard, upload};
use counterfoil_store::backup::Control;

impl Archiver {
    /// Uploads every volume that is ready while this node is the leader. Never returns.
    pub async fn upload_loop(&self) {
        let mut pause = INTERVAL;
        loop {
            sleep(pause).await;
            let result = self.upload_ready_volumes().await;
            pause = self.finish_round(Task::Upload, result, pause);
        }
    }

    async fn upload_ready_volumes(&self) -> Result<(), StoreError> {
        while self.is_leader() {
            let previous = self.0.readers.archive.volumes().last().copied();
            let first = previous.map_or(0, |volume| volume.end_segment);
            let ready = self.state().segments.next_volume(first, self.0.options.volume_bytes);
            let Some((end_segment, _)) = ready else { break };
            let Some(volume) = self.upload_while_leader(previous, end_segment).await? else { break };
            self.add(volume).await;
        }
        Ok(())
    }

    /// Uploads a volume. Returns `None` if another node became the leader first, because that node starts its own
    /// upload.
    async fn upload_while_leader(&self, previous: Option<Volume>, end: u64) -> Result<Option<Volume>, StoreError> {
        let control = Arc::new(Control::default());
        self.state().upload = Arc::clone(&control);
        let mut uploading = std::pin::pin!(self.blocking(move |inner| {
            upload(&inner.readers.archive, inner.source(), previous.as_ref(), end, &control)
        }));
        tokio::select! {
            biased;
            uploaded = &mut uploading => uploaded.map(Some).inspect_err(|error| {
                if error.is_corruption() {
                    self.0.replica.shared.apply.faults().report_read_error(error.clone());
                }
            }),
            () = self.other_leader() => {
                self.state().upload.stop();
                // Wait for the thread, because the next upload uses the same scratch directory.
                Ok(uploading.await.ok())
            }
        }
    }

    /// Waits until another node is the leader.
    async fn other_leader(&self) {
        let me = self.0.replica.shared.peers.me();
        let mut leadership = self.0.replica.leadership();
        // An error means that the node is stopping.
        let _ = leadership.wait_for(|now| now.leader.as_ref().is_some_and(|(id, _)| *id != me)).await;
    }

    /// Waits until the ledger has a volume in the place of an uploaded one, and proposes the upload whenever this node
    /// is the leader. Removes the upload if another node's was added instead.
    async fn add(&self, volume: Volume) {
        let added = loop {
            if self.is_leader() {
                self.propose(ArchiveStep::AddVolume(Box::new(volume))).await;
            }
            let volumes = self.0.readers.archive.volumes();
            if let Some(added) = volumes.iter().rfind(|added| added.first_segment == volume.first_segment) {
                break *added;
            }
            sleep(INTERVAL).await;
        };
        if added.upload == volume.upload {
            tracing::info!(first = %volume.first, last = %volume.last, bytes = volume.bytes, "archived a volume");
        } else if let Err(error) = self.blocking(move |inner| discard(&inner.readers.archive, &volume)).await {
            tracing::warn!(%error, "failed to remove an unused upload; it only takes up space");
        }
    }
}
