//! A backup's reference to the archive, which replaces a copy of the oldest part of the journal.

use serde::{Deserialize, Serialize};

use super::manifest::{hex128, hex256, parse_hex128, parse_hex256};
use crate::journal::JournalBase;
use counterfoil_core::archive::Volume;
use counterfoil_core::types::Sequence;

/// The point after which a restored journal starts, which is the end of an archived volume. This point is at or before
/// the archive horizon of the backup's image, so replaying the log from that image never reads a record before this
/// point.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Base {
    /// The volume's last event.
    pub sequence: u64,
    /// The journal's hash chain at that event, in hexadecimal.
    pub chain: String,
    /// The number of the volume's first segment.
    pub first_segment: u64,
    /// The number of the segment that follows the volume.
    pub end_segment: u64,
    /// The id of the cluster that uploaded the volume, in hexadecimal.
    pub cluster: String,
    /// The number that identifies the upload, in hexadecimal.
    pub upload: String,
    /// The digest of the volume's manifest, in hexadecimal.
    pub manifest: String,
    /// The image's key horizon: the last event whose command id has expired. A restore requires the command ids of the
    /// later events.
    pub key_horizon: u64,
}

impl Base {
    pub(super) fn new(volume: &Volume, key_horizon: Sequence) -> Self {
        Self {
            sequence: volume.last.0,
            chain: hex256(&volume.chain),
            first_segment: volume.first_segment,
            end_segment: volume.end_segment,
            cluster: hex128(volume.cluster),
            upload: format!("{:016x}", volume.upload),
            manifest: hex256(&volume.manifest),
            key_horizon: key_horizon.0,
        }
    }

    /// Returns the fields that locate the volume and its end, or `None` if they are invalid.
    pub(super) fn volume(&self) -> Option<Volume> {
        let volume = Volume {
            last: Sequence(self.sequence),
            chain: parse_hex256(&self.chain)?,
            first_segment: self.first_segment,
            end_segment: self.end_segment,
            cluster: parse_hex128(&self.cluster)?,
            upload: u64::from_str_radix(&self.upload, 16).ok()?,
            manifest: parse_hex256(&self.manifest)?,
            ..Volume::default()
        };
        // The limit keeps block numbers from overflowing.
        (self.first_segment < self.end_segment && self.end_segment <= self.sequence.min(u32::MAX.into()))
            .then_some(volume)
    }

    pub(super) fn journal_base(&self) -> JournalBase {
        self.volume().as_ref().map(JournalBase::from).unwrap_or_default()
    }
}
