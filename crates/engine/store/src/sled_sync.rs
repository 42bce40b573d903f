//! Makes sled's syncs durable.
//!
//! sled 0.34 syncs with `sync_file_range`, which neither flushes the disk's write cache nor writes file metadata. A
//! power failure can then lose or mix up data that `flush` reported as durable. This binary therefore defines its own
//! `sync_file_range`, which calls fdatasync and which the linker prefers to the C library's. [`calls`] counts the
//! calls: at startup the state store checks that sled uses the override, and refuses to run otherwise.
//!
//! sled syncs the same file from several threads at once. A sync request is satisfied by any fdatasync that starts
//! after the request, so requests are coalesced and only one fdatasync per file runs at a time. Fewer fdatasyncs mean
//! less delay for the write-ahead log's fsyncs.

// This module needs unsafe code. Each use has a SAFETY comment.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::os::fd::{AsRawFd as _, BorrowedFd, RawFd};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};

use nix::errno::Errno;

static CALLS: AtomicU64 = AtomicU64::new(0);

/// Returns the number of calls to [`sync_file_range`] in this process.
#[must_use]
pub fn calls() -> u64 {
    // Referencing the function stops the linker from discarding this definition.
    std::hint::black_box(sync_file_range as *const ());
    CALLS.load(Ordering::Relaxed)
}

/// The syncs of one file descriptor, numbered from 1.
#[derive(Debug, Clone, Copy, Default)]
struct Syncs {
    begun: u64,
    ended: u64,
    /// The number and error of the last failed sync.
    failed: Option<(u64, Errno)>,
}

static SYNCS: Mutex<BTreeMap<RawFd, Syncs>> = Mutex::new(BTreeMap::new());
static ENDED: Condvar = Condvar::new();

/// Waits until the file has been synced by a sync that started after this call. Runs `sync` unless another thread
/// starts such a sync first.
fn sync_together(file: RawFd, sync: impl FnOnce() -> Result<(), Errno>) -> Result<(), Errno> {
    let mut all = SYNCS.lock().unwrap_or_else(PoisonError::into_inner);
    let own = all.entry(file).or_default().begun + 1;
    loop {
        let syncs = all.entry(file).or_default();
        if syncs.ended >= own {
            return syncs.failed.filter(|(number, _)| *number >= own).map_or(Ok(()), |(_, error)| Err(error));
        }
        if syncs.begun == syncs.ended {
            break;
        }
        all = ENDED.wait(all).unwrap_or_else(PoisonError::into_inner);
    }
    let syncs = all.entry(file).or_default();
    syncs.begun += 1;
    let number = syncs.begun;
    drop(all);
    let result = sync();
    let mut all = SYNCS.lock().unwrap_or_else(PoisonError::into_inner);
    let syncs = all.entry(file).or_default();
    syncs.ended = number;
    if let Err(error) = result {
        syncs.failed = Some((number, error));
    }
    ENDED.notify_all();
    result
}

/// Syncs the whole file's data and size, ignoring the requested range.
///
/// Has the signature of Linux's `sync_file_range(2)`: returns 0, or -1 with `errno` set.
// SAFETY: the symbol deliberately overrides the C library's. The signature is the same, and the guarantees are
// stronger.
#[unsafe(no_mangle)]
pub extern "C" fn sync_file_range(file: RawFd, _offset: i64, _bytes: i64, _flags: u32) -> i32 {
    CALLS.fetch_add(1, Ordering::Relaxed);
    // SAFETY: the caller keeps the descriptor open for the duration of the call, as for any system call.
    let descriptor = unsafe { BorrowedFd::borrow_raw(file) };
    match sync_together(file, || nix::unistd::fdatasync(descriptor)) {
        Ok(()) => 0,
        Err(error) => {
            error.set();
            -1
        }
    }
}

/// Starts writeback of the dirty pages in a byte range without waiting. Errors surface at the next fsync.
///
/// This needs the real `sync_file_range(2)`, which the override above hides, so it makes the system call directly.
/// `posix_fadvise` would also start writeback, but it makes every CPU drain its page lists on each call.
pub fn begin_write_out(file: BorrowedFd<'_>, offset: u64, bytes: u64) {
    use nix::libc::{SYNC_FILE_RANGE_WRITE, SYS_sync_file_range, syscall};
    // SAFETY: the descriptor is borrowed for the duration of the call, which accesses no process memory.
    unsafe { syscall(SYS_sync_file_range, file.as_raw_fd(), offset as i64, bytes as i64, SYNC_FILE_RANGE_WRITE) };
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::*;

    /// A descriptor number that this process cannot have.
    const FILE: RawFd = -7;

    #[test]
    fn callers_during_a_sync_share_the_next_sync_and_its_error() {
        let (begin, begun) = mpsc::channel();
        let (end, ends) = mpsc::channel::<Result<(), Errno>>();
        let ends = Mutex::new(ends);
        let sync = |begin: mpsc::Sender<()>| {
            let ends = &ends;
            move || {
                begin.send(()).expect("the test waits");
                ends.lock().expect("one sync at a time").recv().expect("the test sends the result")
            }
        };
        std::thread::scope(|threads| {
            let first = threads.spawn({
                let sync = sync(begin.clone());
                || sync_together(FILE, sync)
            });
            begun.recv().expect("the sync started");
            let others: Vec<_> = (0..5)
                .map(|_| {
                    let sync = sync(begin.clone());
                    threads.spawn(|| sync_together(FILE, sync))
                })
                .collect();
            assert!(begun.recv_timeout(Duration::from_millis(50)).is_err(), "only one sync may run at a time");
            end.send(Ok(())).expect("a sync waits");
            assert_eq!(first.join().expect("no panic"), Ok(()));
            begun.recv().expect("the next sync started");
            end.send(Err(Errno::EIO)).expect("a sync waits");
            for other in others {
                assert_eq!(other.join().expect("no panic"), Err(Errno::EIO));
            }
            assert!(begun.try_recv().is_err(), "the waiters must share one sync");
        });
        assert_eq!(sync_together(FILE, || Ok(())), Ok(()), "a later caller must not see the earlier error");
    }
}
