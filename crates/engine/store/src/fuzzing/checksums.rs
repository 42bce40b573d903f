//! Recomputes the checksums and lengths in mutated input, as far as its structure can still be parsed.
//!
//! These functions must leave valid input unchanged. A test checks that for each function, so it fails if a file format
//! changes and this module is not updated.

use super::seeds;
use crate::image::page_len;
use crate::index::{Footer, write_piece_checksum};
use crate::segment::{RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES, record_bytes, record_checksum};
use counterfoil_core::Table;

const WORD: usize = 4;

fn word(bytes: &[u8], at: usize) -> Option<usize> {
    let word = bytes.get(at..at + WORD)?.try_into().ok()?;
    Some(u32::from_le_bytes(word) as usize)
}

fn put(bytes: &mut [u8], at: usize, word: u32) {
    if let Some(field) = bytes.get_mut(at..at + WORD) {
        field.copy_from_slice(&word.to_le_bytes());
    }
}

/// Writes the checksum of `bytes[from..to]` at offset `at`.
fn fix_checksum(bytes: &mut [u8], at: usize, from: usize, to: usize) {
    if let Some(sealed) = bytes.get(from..to) {
        let checksum = crc32c::crc32c(sealed);
        put(bytes, at, checksum);
    }
}

/// Fixes the first segment of a log: its size, its header, and every record that fits.
pub(super) fn log_segment(bytes: &mut [u8]) {
    const SIZE_AT: usize = 24;
    const CHECKSUM_AT: usize = SEGMENT_HEADER_BYTES - WORD;
    if bytes.len() < SEGMENT_HEADER_BYTES {
        return;
    }
    let size = bytes.len() as u64;
    bytes[SIZE_AT..SIZE_AT + 8].copy_from_slice(&size.to_le_bytes());
    fix_checksum(bytes, CHECKSUM_AT, 0, CHECKSUM_AT);
    let mut at = SEGMENT_HEADER_BYTES;
    while at + RECORD_HEADER_BYTES <= bytes.len() {
        let len = record_bytes(word(bytes, at + WORD).unwrap_or_default());
        let Some(record) = bytes.get(at..at + len) else { return };
        let checksum = record_checksum(record, 1, at as u64);
        if record.iter().any(|byte| *byte != 0) {
            put(bytes, at, checksum);
        }
        at += len;
    }
}

/// Fixes a journal segment: its header and, for every block that fits, the sections, section table, body checksum and
/// block header.
pub(super) fn journal_segment(bytes: &mut [u8]) {
    const SEGMENT_HEADER: usize = 32;
    const BLOCK_HEADER: usize = 128;
    const HEAD_CHECKSUM_AT: usize = 4;
    const STORED_CHECKSUM_AT: usize = 8;
    const STORED_LEN_AT: usize = 12;
    const DIGEST_AT: usize = 96;
    fix_checksum(bytes, SEGMENT_HEADER - WORD, 0, SEGMENT_HEADER - WORD);
    let mut at = SEGMENT_HEADER;
    while at + BLOCK_HEADER <= bytes.len() {
        let end = at + BLOCK_HEADER + word(bytes, at + STORED_LEN_AT).unwrap_or_default();
        let digest: Vec<u8> = bytes[at + DIGEST_AT..at + BLOCK_HEADER].to_vec();
        journal_sections(bytes, at + BLOCK_HEADER, end, &digest);
        fix_checksum(bytes, at + STORED_CHECKSUM_AT, at + BLOCK_HEADER, end);
        fix_checksum(bytes, at + HEAD_CHECKSUM_AT, at + STORED_CHECKSUM_AT, at + BLOCK_HEADER);
        at = end;
    }
}

/// Fixes the sections and section table of the block in `begin..end`.
fn journal_sections(bytes: &mut [u8], begin: usize, end: usize, digest: &[u8]) {
    const COUNT_AT: usize = 4;
    const TABLE_HEADER: usize = 8;
    const SECTION: usize = 20;
    const STORED_LEN_AT: usize = 12;
    const CHECKSUM_AT: usize = 16;
    let Some(count) = word(bytes, begin + COUNT_AT).filter(|_| end <= bytes.len()) else { return };
    let Some(following) = count.checked_mul(SECTION).map(|table| begin + TABLE_HEADER + table) else { return };
    let mut at = following;
    for entry in (begin + TABLE_HEADER..following.min(end)).step_by(SECTION) {
        let next = at.saturating_add(word(bytes, entry + STORED_LEN_AT).unwrap_or_default());
        fix_checksum(bytes, entry + CHECKSUM_AT, at, next.min(end));
        at = next;
    }
    if let Some(table) = bytes.get(begin + COUNT_AT..following) {
        let checksum = crc32c::crc32c_append(crc32c::crc32c(digest), table);
        put(bytes, begin, checksum);
    }
}

/// Fixes the length and checksum of a journal tail.
pub(super) fn journal_tail(bytes: &mut [u8]) {
    let len = bytes.len();
    put(bytes, WORD, len as u32);
    fix_checksum(bytes, 0, WORD, len);
}

/// Fixes a snapshot or backup part: its header, its chunks and the final digest.
pub(super) fn chunked(bytes: &mut [u8]) {
    const HEADER_LEN_AT: usize = 8;
    const CHUNK: u8 = 1;
    const CHUNK_STORED_AT: usize = 5;
    const CHUNK_CHECKSUM_AT: usize = 9;
    const CHUNK_HEAD: usize = 13;
    const END: u8 = 2;
    let Some(header_len) = word(bytes, HEADER_LEN_AT) else { return };
    let header_end = HEADER_LEN_AT + WORD + header_len;
    fix_checksum(bytes, header_end, 0, header_end);
    let mut at = header_end + WORD;
    while let Some(kind) = bytes.get(at) {
        match *kind {
            CHUNK => {
                let end = at + CHUNK_HEAD + word(bytes, at + CHUNK_STORED_AT).unwrap_or_default();
                fix_checksum(bytes, at + CHUNK_CHECKSUM_AT, at + CHUNK_HEAD, end);
                at = end;
            }
            END => {
                let digest = *blake3::hash(&bytes[..=at]).as_bytes();
                if let Some(field) = bytes.get_mut(at + 1..at + 1 + digest.len()) {
                    field.copy_from_slice(&digest);
                }
                return;
            }
            _ => return,
        }
    }
}

/// Fixes the record counts and checksums of concatenated state pages.
pub(super) fn state_pages(bytes: &mut [u8]) {
    const OCCUPIED_AT: usize = 2;
    const CHECKSUM_AT: usize = 8;
    const HEADER: usize = 12;
    let mut at = 0;
    while let Some(table) = bytes.get(at + 1).and_then(|number| Table::from_number(*number)) {
        let Some(page) = bytes.get_mut(at..at + page_len(table)) else { return };
        let records = page[HEADER..].chunks_exact(table.record_len());
        let occupied = records.filter(|record| record[0] != 0).count() as u16;
        page[OCCUPIED_AT..OCCUPIED_AT + 2].copy_from_slice(&occupied.to_le_bytes());
        let checksum = crc32c::crc32c_append(crc32c::crc32c(&page[..CHECKSUM_AT]), &page[HEADER..]);
        put(page, CHECKSUM_AT, checksum);
        at += page_len(table);
    }
}

/// Fixes the length and checksum of the state's meta record.
pub(super) fn state_meta(bytes: &mut [u8]) {
    let Some(body_end) = bytes.len().checked_sub(WORD).filter(|end| *end >= WORD) else { return };
    put(bytes, 0, (body_end - WORD) as u32);
    fix_checksum(bytes, body_end, 0, body_end);
}

/// Fixes an index run: its footer and, if that decodes, its blocks and pages.
pub(super) fn index_run(bytes: &mut [u8]) {
    const TRAILER: usize = 24;
    const FOOTER_LEN_AT: usize = 8;
    const CHECKSUM_AT: usize = 12;
    let Some(trailer) = bytes.len().checked_sub(TRAILER) else { return };
    let footer_len = word(bytes, trailer + FOOTER_LEN_AT).unwrap_or_default();
    let Some(footer_at) = trailer.checked_sub(footer_len) else { return };
    bytes[trailer..trailer + 8].copy_from_slice(&(footer_at as u64).to_le_bytes());
    fix_checksum(bytes, trailer + CHECKSUM_AT, footer_at, trailer);
    let Ok(footer) = Footer::decode(&bytes[footer_at..trailer]) else { return };
    for (offset, len) in footer.pieces(bytes) {
        let start = usize::try_from(offset).unwrap_or(usize::MAX);
        if let Some(piece) = bytes.get_mut(start..start.saturating_add(len as usize)) {
            write_piece_checksum(piece, seeds::RUN.mark(), offset);
        }
    }
}

/// Fixes both copies in a vote file.
pub(super) fn vote_copy(bytes: &mut [u8]) {
    for copy in bytes.chunks_mut(4096) {
        let len = copy.get(8..12).map_or(0, |len| u32::from_le_bytes([len[0], len[1], len[2], len[3]]) as usize);
        let end = len.saturating_add(12);
        if end.checked_add(4).is_some_and(|following| following <= copy.len()) {
            let sum = crc32c::crc32c(&copy[..end]);
            copy[end..end + 4].copy_from_slice(&sum.to_le_bytes());
        }
    }
}

/// Fixes the trailing checksum of an identity or repair history file.
pub(super) fn identity(bytes: &mut [u8]) {
    if let Some(body_end) = bytes.len().checked_sub(WORD) {
        fix_checksum(bytes, body_end, 0, body_end);
    }
}
