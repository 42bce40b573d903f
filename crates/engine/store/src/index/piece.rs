//! A *piece* is a checksummed unit of a run file: a block, a fence page or a filter page.
//!
//! A piece starts with a CRC32C (u32) over the run's name, the piece's offset and the piece's body. Without the name
//! and offset, a misdirected read or write would pass the check, and a used id could be reported as unused.

/// The size of the checksum in bytes.
pub const CHECKSUM_BYTES: usize = size_of::<u32>();

/// The checksum seed for a run's pieces: [`RunName::mark`](super::name::RunName::mark).
pub type RunMark = u32;

fn checksum(body: &[u8], run: RunMark, offset: u64) -> [u8; CHECKSUM_BYTES] {
    crc32c::crc32c_append(crc32c::crc32c_append(run, &offset.to_le_bytes()), body).to_le_bytes()
}

/// Appends a piece to be written at `offset` in its file: the checksum, then the body that `write` appends. Returns the
/// piece's length.
pub fn append(out: &mut Vec<u8>, run: RunMark, offset: u64, write: impl FnOnce(&mut Vec<u8>)) -> u32 {
    let start = out.len();
    out.extend_from_slice(&[0; CHECKSUM_BYTES]);
    write(out);
    write_checksum(&mut out[start..], run, offset);
    (out.len() - start) as u32
}

/// Writes the checksum into the first bytes of `piece`, which starts at `offset` in its file.
pub fn write_checksum(piece: &mut [u8], run: RunMark, offset: u64) {
    if let Some((field, body)) = piece.split_first_chunk_mut() {
        *field = checksum(body, run, offset);
    }
}

/// Returns the piece's body, or `None` if the checksum does not match for this run and offset.
pub fn open(piece: &[u8], run: RunMark, offset: u64) -> Option<&[u8]> {
    let (found, body) = piece.split_first_chunk()?;
    (*found == checksum(body, run, offset)).then_some(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_piece_verifies_only_unchanged_and_at_its_offset() {
        let mut piece = Vec::new();
        assert_eq!(append(&mut piece, 7, 4_096, |out| out.extend_from_slice(b"what it holds")), 17);
        assert_eq!(open(&piece, 7, 4_096), Some(&b"what it holds"[..]));
        assert_eq!(open(&piece, 7, 8_192), None);
        assert_eq!(open(&piece, 8, 4_096), None);
        assert_eq!(open(&piece[..piece.len() - 1], 7, 4_096), None);
        assert_eq!(open(&piece[..CHECKSUM_BYTES - 1], 7, 4_096), None);
        for bit in 0..piece.len() * 8 {
            piece[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(open(&piece, 7, 4_096), None, "bit {bit}");
            piece[bit / 8] ^= 1 << (bit % 8);
        }
    }
}
