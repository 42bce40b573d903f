//! Fuzz targets for the decoders of backup objects. See tests/README.md.

use bytes::Bytes;

use super::manifest::{Manifest, Part, PartKind, sample};
use super::part::{Entries, Entry, PartBuilder, PartUploader, Records};
use super::testing::MemoryVault;
use super::vault::Vault as _;
use super::{BackupError, Control};
use crate::Position;
use crate::fuzzing::seeds;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::types::{LogIndex, Sequence, Term};

const ID: &str = "a";

/// Decodes a manifest and uses it as a restore plan would.
pub fn manifest(bytes: &[u8]) {
    let object = Manifest::object(ID);
    if let Ok(manifest) = Manifest::decode(&object, bytes) {
        let again = Manifest::decode(&object, &manifest.encode());
        assert_eq!(again.ok().as_ref(), Some(&manifest), "a manifest must round-trip");
        let _ = (manifest.log_after.next_index(), manifest.end.next_index(), manifest.bytes());
    }
}

/// Recomputes the digest of a manifest.
pub fn fix_manifest_digest(bytes: &mut [u8]) {
    let mut lines = bytes.splitn_mut(3, |byte| *byte == b'\n');
    let (Some(_), Some(digest), Some(json)) = (lines.next(), lines.next(), lines.next()) else { return };
    let [json @ .., b'\n'] = json else { return };
    let hex = blake3::hash(json).to_hex();
    if digest.len() == hex.len() {
        digest.copy_from_slice(hex.as_bytes());
    }
}

/// Returns valid manifests as seeds.
#[must_use]
pub fn manifests() -> Vec<Vec<u8>> {
    vec![sample(ID).encode()]
}

/// Reads every item of a journal or log part.
pub fn part(bytes: &[u8]) {
    for holds in [PartKind::Journal, PartKind::Log] {
        let digest = blake3::hash(bytes).to_hex().to_string();
        let part = Part {
            name: "p".to_owned(),
            holds,
            run: None,
            first: 1,
            last: u64::MAX,
            bytes: bytes.len() as u64,
            digest,
        };
        let manifest = Manifest { parts: vec![part], ..sample(ID) };
        let vault = MemoryVault::default();
        if vault.put(&manifest.part_object(&manifest.parts[0]), Bytes::copy_from_slice(bytes)).is_err() {
            return;
        }
        match holds {
            PartKind::Journal => {
                let mut records = Records::new(&vault, &[&manifest], Sequence(1));
                while let Ok(Some(_)) = records.next() {}
            }
            _ => {
                let mut entries = Entries::new(&vault, &[&manifest], LogIndex(1));
                while let Ok(Some(_)) = entries.next() {}
            }
        }
    }
}

/// Returns a journal part and a log part as seeds.
#[must_use]
pub fn parts() -> Vec<Vec<u8>> {
    let records = seeds::first_records();
    let entries = seeds::proposals().into_iter().zip(1..).map(|(proposal, index)| {
        let position = Position { term: Term(1), index: LogIndex(index) };
        Entry { position, proposal: Some(proposal.into()) }.to_bytes()
    });
    [written(PartKind::Journal, records.into_iter()), written(PartKind::Log, entries)]
        .into_iter()
        .flatten()
        .flatten()
        .collect()
}

fn written(holds: PartKind, items: impl Iterator<Item = Vec<u8>>) -> Result<Vec<Vec<u8>>, BackupError> {
    let (vault, control) = (MemoryVault::default(), Control::default());
    let mut manifest = Manifest { parts: Vec::new(), ..sample(ID) };
    let mut shipper = PartUploader { vault: &vault, control: &control, manifest: &mut manifest };
    let mut cutter = PartBuilder::new(&mut shipper, holds);
    for (item, number) in items.zip(1..) {
        cutter.push(&item, number, number)?;
    }
    cutter.finish()?;
    let parts = manifest.parts.iter().map(|part| vault.get(&manifest.part_object(part)));
    parts.map(|found| Ok(found?.unwrap_or_default().to_vec())).collect()
}
