//! Writes that bypass the page cache (`O_DIRECT`).
//!
//! A cached write makes the kernel allocate, fill, track and write back a page for every 4 KiB. That costs several times
//! as much CPU time as handing the bytes to the disk, and most of what a busy node writes is never read again soon.
//!
//! Only whole pages can bypass the cache, so partial pages at either end are written through it. The kernel keeps both
//! kinds of write coherent with cached reads, and both still need an fsync to be durable.

use std::cell::RefCell;
use std::fs;
use std::io;
use std::os::unix::fs::FileExt as _;

use nix::fcntl::{FcntlArg, OFlag, fcntl};

/// The required alignment of an uncached write's offset, length and memory.
pub(crate) const PAGE_BYTES: usize = 4 << 10;

/// The maximum size of one system call, which bounds each thread's buffer.
const CALL_BYTES_MAX: usize = 1 << 20;

thread_local! {
    /// Holds an aligned copy of the pages that are being written.
    static BUFFER: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Writes all of `bytes`. Uses the page cache if the file system refuses to bypass it.
///
/// The file is borrowed mutably because its mode changes during the call: an unaligned read would fail.
pub(crate) fn write_all_at(file: &mut fs::File, bytes: &[u8], offset: u64) -> io::Result<()> {
    let to_boundary = offset.next_multiple_of(PAGE_BYTES as u64) - offset;
    let (head, rest) = bytes.split_at(bytes.len().min(to_boundary as usize));
    let (pages, tail) = rest.split_at(rest.len() - rest.len() % PAGE_BYTES);
    let pages_at = offset + head.len() as u64;
    file.write_all_at(head, offset)?;
    if !pages.is_empty() {
        write_pages(file, pages, pages_at)?;
    }
    file.write_all_at(tail, pages_at + pages.len() as u64)
}

fn write_pages(file: &fs::File, pages: &[u8], offset: u64) -> io::Result<()> {
    if fcntl(file, FcntlArg::F_SETFL(OFlag::O_DIRECT)).is_err() {
        return file.write_all_at(pages, offset);
    }
    let written = BUFFER.with_borrow_mut(|buffer| write_aligned_copy(file, buffer, pages, offset));
    fcntl(file, FcntlArg::F_SETFL(OFlag::empty()))?;
    match written {
        // The file system accepted the mode, but requires a larger alignment.
        Err(error) if error.kind() == io::ErrorKind::InvalidInput => file.write_all_at(pages, offset),
        written => written,
    }
}

fn write_aligned_copy(file: &fs::File, buffer: &mut Vec<u8>, pages: &[u8], mut offset: u64) -> io::Result<()> {
    for part in pages.chunks(CALL_BYTES_MAX) {
        if buffer.len() < part.len() + PAGE_BYTES {
            buffer.resize(part.len() + PAGE_BYTES, 0);
        }
        let address = buffer.as_ptr().addr();
        let aligned = &mut buffer[address.next_multiple_of(PAGE_BYTES) - address..][..part.len()];
        aligned.copy_from_slice(part);
        file.write_all_at(aligned, offset)?;
        offset += part.len() as u64;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use counterfoil_rng::Rng;

    use super::*;

    /// Returns a number of bytes that is often at or next to a page boundary.
    fn near_boundary(random: &mut Rng, pages_max: u64) -> usize {
        let within = [0, 0, 1, PAGE_BYTES - 1, random.below(PAGE_BYTES as u64) as usize];
        random.below(pages_max) as usize * PAGE_BYTES + within[random.below(5) as usize]
    }

    #[test]
    fn cached_reads_see_every_mix_of_cached_and_uncached_writes() {
        let mut file = tempfile::tempfile().expect("a file");
        let (mut random, mut model) = (Rng::new(1), Vec::new());
        for round in 1..=120_u8 {
            let offset = near_boundary(&mut random, 8).min(model.len());
            let len = near_boundary(&mut random, if round % 40 == 0 { 600 } else { 6 });
            let bytes: Vec<u8> = (0..len).map(|at| (at % 251) as u8 ^ round).collect();
            match random.below(3) {
                0 => file.write_all_at(&bytes, offset as u64).expect("written"),
                _ => write_all_at(&mut file, &bytes, offset as u64).expect("written"),
            }
            model.resize(model.len().max(offset + len), 0);
            model[offset..offset + len].copy_from_slice(&bytes);
            let mut found = vec![0; file.metadata().expect("a length").len() as usize];
            file.read_exact_at(&mut found, 0).expect("the mode is restored");
            assert!(found == model, "round {round}: {len} bytes at {offset}");
        }
    }

    #[test]
    fn a_write_larger_than_one_call_is_complete() {
        let mut file = tempfile::tempfile().expect("a file");
        let bytes: Vec<u8> = (0..2 * CALL_BYTES_MAX + 3 * PAGE_BYTES).map(|at| (at % 251) as u8).collect();
        write_all_at(&mut file, &bytes, 7).expect("written");
        let mut found = vec![0; bytes.len()];
        file.read_exact_at(&mut found, 7).expect("read");
        assert!(found == bytes);
    }

    #[test]
    fn a_file_that_refuses_the_mode_is_still_written() {
        let mut file = fs::OpenOptions::new().write(true).open("/dev/full").expect("opened");
        assert!(fcntl(&file, FcntlArg::F_SETFL(OFlag::O_DIRECT)).is_err(), "the device must refuse the mode");
        let error = write_all_at(&mut file, &[1; PAGE_BYTES], 0).expect_err("the device is always full");
        assert_eq!(error.kind(), io::ErrorKind::StorageFull, "the write must reach the device");
    }
}
