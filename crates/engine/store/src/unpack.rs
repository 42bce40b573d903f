//! Bounded zstd decompression of a snapshot or backup chunk.

use std::io::{self, Read as _};

/// The largest buffer allocated up front, in bytes. Beyond this, the buffer grows with the actual output.
const INITIAL_CAPACITY_BYTES: usize = 2 << 20;

/// Decompresses a chunk whose uncompressed length is `raw_len`. The caller must have checked that length against a
/// limit. A false length in a header does not cause a large allocation. Excess output is cut off or causes an error.
///
/// # Errors
/// Returns an error if the data cannot be decompressed.
pub fn unpack(stored: &[u8], raw_len: usize) -> io::Result<Vec<u8>> {
    if raw_len <= INITIAL_CAPACITY_BYTES {
        return zstd::bulk::decompress(stored, raw_len);
    }
    let mut decoder = zstd::stream::read::Decoder::with_buffer(stored)?;
    // Limit the decoder's window, and so its memory use. Valid chunks are compressed in one call, which uses a window
    // no larger than the input.
    decoder.window_log_max(raw_len.next_power_of_two().ilog2())?;
    let mut raw = Vec::with_capacity(INITIAL_CAPACITY_BYTES);
    decoder.take(raw_len as u64 + 1).read_to_end(&mut raw)?;
    Ok(raw)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_and_long_chunks_round_trip() {
        for len in [0, 1, 1_000, INITIAL_CAPACITY_BYTES, INITIAL_CAPACITY_BYTES + 1, 9 << 20] {
            let raw: Vec<u8> = (0..len).map(|at| (at / 7) as u8).collect();
            let stored = zstd::bulk::compress(&raw, 1).expect("packed");
            assert!(unpack(&stored, len).expect("unpacked") == raw, "{len} bytes");
        }
    }

    #[test]
    fn a_false_length_causes_no_large_allocation() {
        let stored = zstd::bulk::compress(b"little", 1).expect("packed");
        let raw = unpack(&stored, 256 << 20).expect("unpacked");
        assert_eq!(raw, b"little");
        assert!(raw.capacity() <= INITIAL_CAPACITY_BYTES);
    }
}
