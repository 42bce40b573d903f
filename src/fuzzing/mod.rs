//! The list of all decoders. The fuzz targets in `tests/fuzz` run them for hours, and the `tests` module runs them on
//! thousands of mutations of valid input. See tests/README.md.
//!
//! A decode function accepts arbitrary bytes. It must not panic or allocate more than its [`Decoder::memory`] limit.
//! Each function is defined in the layer that owns the decoder.

#[cfg(test)]
mod tests;

use std::io::{Cursor, Write as _};
use std::path::Path;

use counterfoil_fix::fuzzing as fix;

use crate::config::Config;
use crate::core::codec::{Decode, Encode};
use crate::core::command::{Command, Proposal};
use crate::core::event::Record;
use crate::replay::lobster;
use crate::store::fuzzing::{self as store, seeds};
use crate::{http, replication, server};

/// A decoder.
#[derive(Debug, Clone, Copy)]
pub struct Decoder {
    /// The name of the decoder and of its fuzz target.
    pub name: &'static str,
    /// Decodes arbitrary bytes.
    pub decode: fn(&[u8]),
    /// Returns valid encodings for the seed corpus.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// The decoder's memory limit.
    pub memory: Memory,
}

/// The memory limit for decoding, in bytes.
#[derive(Debug, Clone, Copy)]
pub struct Memory {
    /// The allowance for fixed-size buffers, independent of the input.
    fixed: usize,
    /// The allowance per input byte.
    per_byte: usize,
}

impl Memory {
    /// Returns the limit for an input of this length.
    #[must_use]
    pub const fn of(self, bytes: usize) -> usize {
        self.fixed + self.per_byte * bytes
    }
}

/// Allows for copies of the input and small decoded structures.
const PLAIN: Memory = Memory { fixed: 64 << 10, per_byte: 64 };

/// Like [`PLAIN`], for compressed input. Includes the buffers of zstd and zip.
const PACKED: Memory = Memory { fixed: 4 << 20, per_byte: 1_024 };

/// Like [`PLAIN`], for JSON. Each object becomes a map of fields.
const JSON: Memory = Memory { fixed: 64 << 10, per_byte: 256 };

/// Allows for parsing the FIX dictionary on first use, and for a whole order per empty protobuf field.
const FIX: Memory = Memory { fixed: 4 << 20, per_byte: 512 };

/// Every decoder.
pub const DECODERS: &[Decoder] = &[
    Decoder { name: "request", decode: server::fuzzing::commands, seeds: server::fuzzing::requests, memory: PLAIN },
    Decoder { name: "question", decode: server::fuzzing::question, seeds: server::fuzzing::questions, memory: PLAIN },
    Decoder {
        name: "peer_message",
        decode: replication::fuzzing::peer_message,
        seeds: replication::fuzzing::peer_messages,
        memory: PLAIN,
    },
    Decoder {
        name: "log_payload",
        decode: replication::fuzzing::log_payload,
        seeds: replication::fuzzing::log_payloads,
        memory: PLAIN,
    },
    Decoder { name: "command", decode: canonical::<Command>, seeds: seeds::commands, memory: PLAIN },
    Decoder { name: "proposal", decode: canonical::<Proposal>, seeds: seeds::proposals, memory: PLAIN },
    Decoder { name: "record", decode: record, seeds: seeds::records, memory: PLAIN },
    Decoder { name: "log_segment", decode: store::log_segment, seeds: seeds::log_segments, memory: PLAIN },
    Decoder { name: "journal_segment", decode: store::journal_segment, seeds: seeds::journal_segments, memory: PACKED },
    Decoder { name: "journal_tail", decode: store::journal_tail, seeds: seeds::journal_tails, memory: PLAIN },
    Decoder { name: "journal_base", decode: store::journal_base, seeds: seeds::journal_bases, memory: PLAIN },
    Decoder { name: "shipped_records", decode: store::shipped_records, seeds: seeds::shipped_records, memory: PLAIN },
    Decoder { name: "snapshot", decode: store::snapshot, seeds: seeds::snapshots, memory: PACKED },
    Decoder {
        name: "backup_manifest",
        decode: store::backup_manifest,
        seeds: crate::store::backup::fuzzing::manifests,
        memory: PLAIN,
    },
    Decoder {
        name: "backup_part",
        decode: store::backup_part,
        seeds: crate::store::backup::fuzzing::parts,
        memory: PACKED,
    },
    Decoder { name: "state_pages", decode: store::state_pages, seeds: seeds::state_pages, memory: PLAIN },
    Decoder { name: "state_meta", decode: store::state_meta, seeds: seeds::state_metas, memory: PLAIN },
    Decoder { name: "index_run", decode: store::index_run, seeds: seeds::index_runs, memory: PLAIN },
    Decoder { name: "identity", decode: store::identity, seeds: seeds::identities, memory: PLAIN },
    Decoder { name: "vote_copy", decode: store::vote_copy, seeds: seeds::vote_copies, memory: PLAIN },
    Decoder { name: "repair_book", decode: store::repair_history, seeds: seeds::repair_histories, memory: PLAIN },
    Decoder { name: "http_request", decode: http::fuzzing::request, seeds: http::fuzzing::requests, memory: JSON },
    Decoder {
        name: "websocket_message",
        decode: counterfoil_websocket::fuzzing::client_message,
        seeds: counterfoil_websocket::fuzzing::client_messages,
        memory: PLAIN,
    },
    Decoder { name: "fix_message", decode: fix::messages, seeds: fix::message_seeds, memory: FIX },
    Decoder { name: "fix_store", decode: fix::store, seeds: fix::store_seeds, memory: FIX },
    Decoder { name: "config", decode: config, seeds: configs, memory: PACKED },
    Decoder { name: "lobster", decode: lobster_day, seeds: lobster_days, memory: PACKED },
];

/// Passes bytes to the named decoder.
///
/// # Panics
/// Panics if there is no such decoder, or if the decoder has a bug.
pub fn decode(name: &str, bytes: &[u8]) {
    let decoder = DECODERS.iter().find(|decoder| decoder.name == name);
    (decoder.expect("unknown decoder").decode)(bytes);
}

/// Checks that a decoded value encodes back to exactly the input bytes.
fn canonical<T: Decode + Encode>(bytes: &[u8]) {
    if let Ok(value) = T::from_bytes(bytes) {
        assert_eq!(value.to_bytes(), bytes, "the encoding of a value must be canonical");
    }
}

fn record(bytes: &[u8]) {
    if let Ok(record) = Record::from_bytes(bytes) {
        assert_eq!(record.view().to_bytes(), bytes, "the encoding of a record must be canonical");
        let _ = record.view().events().count();
    }
}

fn config(bytes: &[u8]) {
    if let Ok(text) = std::str::from_utf8(bytes) {
        let _ = Config::layered(Some((Path::new("node.toml"), text)), [], &[]);
    }
}

fn configs() -> Vec<Vec<u8>> {
    vec![Config::default().to_toml().into_bytes()]
}

fn lobster_day(bytes: &[u8]) {
    let _ = lobster::Day::read(Cursor::new(bytes));
}

/// Returns a zip archive with two messages and two order book rows.
fn lobster_days() -> Vec<Vec<u8>> {
    let files = [
        ("AAPL_message_1.csv", "34200.1,1,7,100,5850000,-1\n34200.2,4,7,10,5850000,-1\n"),
        ("AAPL_orderbook_1.csv", "5850000,100,-9999999999,0\n5850000,90,-9999999999,0\n"),
    ];
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, text) in files {
        let begun = zip.start_file(name, zip::write::SimpleFileOptions::default());
        if begun.is_err() || zip.write_all(text.as_bytes()).is_err() {
            return Vec::new();
        }
    }
    zip.finish().map(Cursor::into_inner).into_iter().collect()
}
