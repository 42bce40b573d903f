//! The exporter's sink. It writes the records, the entries and the tiles, and then a checkpoint, which is the commit point.
//!
//! The sink has no cursor of its own. It derives one from the signed checkpoint, so a changed file cannot make it sign
//! anything that it has not read from the ledger.

use std::time::Duration;

use bytes::Bytes;
use counterfoil_client::api;
use counterfoil_export::schema::SCHEMA_VERSION;
use counterfoil_export::{Batch, Cursor, ExportError, Rewind, Sink, SinkError};
use futures::future::try_join_all;
use object_store::PutMode;
use prost::Message as _;
use ring::hmac;
use tlog_tiles::{Hash, record_hash};
use tokio::time::Instant;

use crate::entry::{FORMAT, Fork, Header, StoredRecord};
use crate::error::{LogError, invalid};
use crate::files::{CHECKPOINT, LogFiles, RECORDS, Tile, segment_name};
use crate::ledger::check_level;
use crate::log::Log;
use crate::note::SigningKey;
use crate::tree::{Edge, TileId, WIDTH};

/// The size at which a file of records ends before its bundle does.
const SEGMENT_BYTES: usize = 8 << 20;
/// The number of files that are written concurrently.
const FILES_IN_FLIGHT: usize = 16;

/// What to do when the log cannot continue.
const NEW_LOG: &str = "A log is never rewritten, so this one ends here: keep it. To start a log that names the fork, run \
                       `export tlog --to NEW --forked-from THIS`, where THIS is this log and NEW an empty destination";

/// Writes a transparency log.
pub struct LogSink {
    files: LogFiles,
    key: SigningKey,
    /// The longest time for which a record waits for its checkpoint.
    interval: Duration,
    /// The predecessor that a new log names.
    forked_from: Option<Fork>,
    /// `None` while the destination is empty.
    writer: Option<Writer>,
}

/// The growing end of a log.
struct Writer {
    origin: String,
    timeline_id: String,
    salt_key: hmac::Key,
    edge: Edge,
    /// The encoded entries of the partial bundle.
    bundle: Vec<u8>,
    /// The encoded records from the entry `segment_start` on, which have no file yet.
    segment: Vec<u8>,
    segment_start: u64,
    /// The complete files that are not written yet.
    unwritten: Vec<(String, Bytes)>,
    /// The last event that has an entry.
    sequence: u64,
    signed: Signed,
}

/// The last checkpoint.
struct Signed {
    size: u64,
    sequence: u64,
    at: Instant,
}

impl LogSink {
    /// Creates a sink that signs a checkpoint at most every `interval`. An existing log must already name `forked_from`.
    #[must_use]
    pub const fn new(files: LogFiles, key: SigningKey, interval: Duration, forked_from: Option<Fork>) -> Self {
        Self { files, key, interval, forked_from, writer: None }
    }

    async fn resume(&mut self, log: &Log) -> Result<Cursor, LogError> {
        let (header, edge, last) = (log.header().await?, log.edge().await?, log.last_commitment().await?);
        if self
            .forked_from
            .as_ref()
            .is_some_and(|it| header.forked_from.as_ref().map(Fork::origin) != Some(it.origin()))
        {
            let name = &self.files.name;
            return Err(invalid(format!("the log in {name} does not name this fork: use an empty destination")));
        }
        let (size, sequence) = (edge.size, last.map_or(0, |last| last.last()));
        let mut writer = Writer::new(&self.key, log.checkpoint.origin.clone(), &header);
        if let Some(hashes) = edge.partial.0.get(&TileId { level: 0, index: size / WIDTH }) {
            let entries = log.bundle(size / WIDTH).await?;
            if !entries.iter().map(|entry| record_hash(entry)).eq(hashes.iter().copied()) {
                return Err(log.corrupt("its last entries do not match its checkpoint"));
            }
            entries.iter().for_each(|entry| writer.add_to_bundle(entry));
        }
        let mut record = None;
        if let Some(last) = last {
            record = log.records(size - 1, &[last]).await?[0].mark()?;
        }
        let signed = Signed { size, sequence, at: Instant::now() };
        self.writer = Some(Writer { edge, segment_start: size, sequence, signed, ..writer });
        let (ledger_id, timelines) = (header.timeline.ledger_id.clone(), vec![header.timeline]);
        Ok(Cursor { schema_version: SCHEMA_VERSION, ledger_id, sequence, record, timelines, ..Cursor::default() })
    }

    /// Writes everything that is pending, and then its checkpoint. It may be cancelled, and called again.
    async fn sign(&mut self) -> Result<(), LogError> {
        let Some(writer) = self.writer.as_mut().filter(|it| it.edge.size > it.signed.size) else { return Ok(()) };
        writer.end_segment();
        writer.queue_partial_tiles();
        writer.write_files(&self.files).await?;
        let (earlier, size) = (writer.signed.size, writer.edge.size);
        // An object store has no lock, and two exporters overlap when one replaces the other.
        let stored = Log::open_if_present(self.files.clone(), None).await?;
        if stored.is_some_and(|log| log.checkpoint.size > size) {
            return Err(invalid(format!("another exporter is writing to {}: run only one", self.files.name)));
        }
        let note = self.key.sign(&writer.origin, size, writer.edge.root());
        // Of two exporters that start in an empty destination, only one may give it an origin.
        let mode = if earlier == 0 { PutMode::Create } else { PutMode::Overwrite };
        self.files.put(CHECKPOINT, note.into(), mode).await?;
        writer.signed = Signed { size, sequence: writer.sequence, at: Instant::now() };
        let filled = TileId::above(earlier, earlier).filter(|id| id.width(earlier) > 0 && id.width(size) == WIDTH);
        for tile in filled.flat_map(tiles_at) {
            // A store that keeps every object is a good place for a log.
            if let Err(error) = self.files.clear(&tile.partial_directory()).await {
                tracing::debug!("{error}");
            }
        }
        Ok(())
    }

    async fn sign_if_due(&mut self) -> Result<(), LogError> {
        let is_due =
            self.writer.as_ref().is_some_and(|it| it.signed.size == 0 || it.signed.at.elapsed() >= self.interval);
        if is_due { self.sign().await } else { Ok(()) }
    }
}

/// Returns a tile of hashes and, on the lowest level, its bundle of entries.
fn tiles_at(id: TileId) -> impl Iterator<Item = Tile> {
    std::iter::once(Tile::Hashes(id)).chain((id.level == 0).then_some(Tile::Entries(id.index)))
}

impl Writer {
    fn new(key: &SigningKey, origin: String, header: &Header) -> Self {
        Self {
            salt_key: key.salt_key(&origin),
            origin,
            timeline_id: header.timeline.timeline_id.clone(),
            edge: Edge::default(),
            bundle: Vec::new(),
            segment: Vec::new(),
            segment_start: 1,
            unwritten: Vec::new(),
            sequence: 0,
            signed: Signed { size: 0, sequence: 0, at: Instant::now() },
        }
    }

    fn add_to_bundle(&mut self, entry: &[u8]) {
        self.bundle.extend(u16::try_from(entry.len()).expect("an entry is small").to_be_bytes());
        self.bundle.extend(entry);
    }

    fn add_entry(&mut self, entry: &[u8]) {
        self.add_to_bundle(entry);
        for (id, hashes) in self.edge.push(record_hash(entry)) {
            self.queue_tile(id, &hashes);
            if id.level == 0 {
                self.bundle.clear();
                self.end_segment();
            }
        }
    }

    fn add_record(&mut self, record: api::Record) -> Result<(), LogError> {
        let first = self.sequence + 1;
        if record.continues || record.events.first().is_none_or(|event| event.sequence != first) {
            return Err(invalid(format!("a node did not send the whole record of event {first}")));
        }
        for event in &record.events {
            if let Some(api::event::Body::FeatureLevelRaised(raised)) = &event.body {
                check_level(raised.feature_level)?;
            }
        }
        let stored = StoredRecord::new(record, hmac::sign(&self.salt_key, &first.to_be_bytes()).as_ref().to_vec());
        let commitment = stored.commitment(first);
        stored.encode_length_delimited(&mut self.segment).expect("a vector grows");
        self.sequence = commitment.last();
        self.add_entry(&commitment.encode());
        if self.segment.len() >= SEGMENT_BYTES {
            self.end_segment();
        }
        Ok(())
    }

    fn end_segment(&mut self) {
        if !self.segment.is_empty() {
            let entries = std::mem::replace(&mut self.segment_start, self.edge.size)..=self.edge.size - 1;
            self.unwritten.push((segment_name(&entries), std::mem::take(&mut self.segment).into()));
        }
    }

    fn queue_tile(&mut self, id: TileId, hashes: &[Hash]) {
        for tile in tiles_at(id) {
            let content = match tile {
                Tile::Hashes(_) => hashes.iter().flat_map(|hash| hash.0).collect(),
                Tile::Entries(_) => self.bundle.clone(),
            };
            self.unwritten.push((tile.name(hashes.len() as u64), content.into()));
        }
    }

    /// Queues the partial tiles that have grown since the last checkpoint.
    fn queue_partial_tiles(&mut self) {
        for (id, hashes) in self.edge.partial.0.clone() {
            if id.width(self.signed.size) != hashes.len() as u64 {
                self.queue_tile(id, &hashes);
            }
        }
    }

    /// A file stays queued until it is written, so that no checkpoint can follow a cancelled write.
    async fn write_files(&mut self, files: &LogFiles) -> Result<(), LogError> {
        for chunk in self.unwritten.chunks(FILES_IN_FLIGHT) {
            try_join_all(chunk.iter().map(|(name, content)| files.put(name, content.clone(), PutMode::Overwrite)))
                .await?;
        }
        self.unwritten.clear();
        Ok(())
    }
}

fn ended(cause: &str) -> SinkError {
    SinkError::Fatal(format!("{cause}. {NEW_LOG}"))
}

impl Sink for LogSink {
    const TAKES_RECORDS: bool = true;

    fn explain(error: ExportError) -> ExportError {
        let cause = match error {
            ExportError::Forked { fork, exported } => {
                format!("a restore or recovery discarded the logged events {} to {exported}", fork.sequence + 1)
            }
            ExportError::TimeRewound { point, .. } => {
                format!("a restore set back the times of the logged events after {}", point.sequence)
            }
            ExportError::Diverged(sequence) => format!("the ledger's event {sequence} is not the one that was logged"),
            ExportError::LedgerBehind { exported, end } => {
                format!("the log has events through {exported}, but the ledger ends at {end}")
            }
            ExportError::Superseded(_) => {
                let text = "the log is of a later timeline than this cluster: use the restored cluster's endpoints";
                return SinkError::Fatal(text.to_owned()).into();
            }
            ExportError::Restricted => {
                let text =
                    "a transparency log covers the whole ledger: grant the principal the reader role on everything";
                return SinkError::Fatal(text.to_owned()).into();
            }
            other => return other,
        };
        ended(&cause).into()
    }

    async fn open(&mut self) -> Result<Option<Cursor>, SinkError> {
        self.writer = None;
        if let Some(log) = Log::open_if_present(self.files.clone(), Some(self.key.public())).await? {
            return Ok(Some(self.resume(&log).await?));
        }
        if self.files.has_files_in(RECORDS).await? {
            let name = &self.files.name;
            return Err(SinkError::Fatal(format!(
                "{name} has records but no {CHECKPOINT}: restore it, or use a new destination"
            )));
        }
        Ok(None)
    }

    fn start(&mut self, cursor: &Cursor) -> Result<(), SinkError> {
        let is_empty = || SinkError::Fatal("failed to start the log: the ledger has no events".to_owned());
        let timeline = cursor.timelines.last().ok_or_else(is_empty)?.clone();
        match &self.writer {
            Some(writer) if writer.timeline_id == timeline.timeline_id => {}
            // The destination may itself be an old copy, so the exporter cannot know that no signed event was discarded.
            Some(_) => return Err(ended("a restore or recovery has started a new timeline of the ledger")),
            None => {
                let header = Header { counterfoil_tlog: FORMAT, timeline, forked_from: self.forked_from.clone() };
                let mut writer = Writer::new(&self.key, self.key.new_origin(), &header);
                writer.add_entry(&serde_json::to_vec(&header).expect("a header is valid JSON"));
                tracing::info!(origin = writer.origin, "starting a new transparency log");
                self.writer = Some(writer);
            }
        }
        Ok(())
    }

    async fn write(&mut self, batch: Batch) -> Result<(), SinkError> {
        // This also signs the header of a new log by itself, so that every file of records belongs to the final origin.
        self.sign_if_due().await?;
        let writer = self.writer.as_mut().expect("the sink was started");
        for record in batch.records {
            writer.add_record(record)?;
        }
        Ok(writer.write_files(&self.files).await?)
    }

    async fn rewind(&mut self, _: &Rewind) -> Result<(), SinkError> {
        Err(ended("a restore or recovery discarded logged events"))
    }

    fn committed(&self) -> u64 {
        self.writer.as_ref().map_or(0, |writer| writer.signed.sequence)
    }

    async fn tick(&mut self) -> Result<(), SinkError> {
        Ok(self.sign_if_due().await?)
    }

    async fn close(&mut self) -> Result<(), SinkError> {
        Ok(self.sign().await?)
    }
}
