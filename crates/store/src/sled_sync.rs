//! Makes sled's syncs durable.
//!
//! sled 0.34 syncs what it wrote with `sync_file_range`, which neither flushes the disk's cache nor
//! writes the file's metadata: a power cut then loses or mixes data that `flush` had promised. So
//! this binary defines a `sync_file_range` of its own, which the linker prefers to the C library's,
//! and which does an fdatasync. [`calls`] counts its calls: the state store checks at start that
//! sled really comes through here, and refuses to run otherwise.
//!
//! sled asks from several threads at once, for one file. An fdatasync that begins after a call serves it, whoever
//! does it: so there is one at a time, and the log's own syncs wait for fewer.

// The places where the product steps outside safe Rust; each says why it may.
#![allow(unsafe_code)]

use std::collections::BTreeMap;
use std::os::fd::{AsRawFd as _, BorrowedFd, RawFd};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};

use nix::errno::Errno;

static CALLS: AtomicU64 = AtomicU64::new(0);

/// How often [`sync_file_range`] was called in this process.
#[must_use]
pub fn calls() -> u64 {
    // Naming the function keeps the linker from dropping this copy of it.
    std::hint::black_box(sync_file_range as *const ());
    CALLS.load(Ordering::Relaxed)
}

/// The syncs of one descriptor, numbered from 1 on.
#[derive(Debug, Clone, Copy, Default)]
struct Syncs {
    begun: u64,
    ended: u64,
    /// The last one that failed.
    failed: Option<(u64, Errno)>,
}

static SYNCS: Mutex<BTreeMap<RawFd, Syncs>> = Mutex::new(BTreeMap::new());
static ENDED: Condvar = Condvar::new();

/// Returns when a `sync` of the file has ended that began after this call.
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

/// Syncs the whole file's data and size, whatever range is named.
///
/// The signature is that of Linux's `sync_file_range(2)`: 0, or -1 with `errno` set.
// SAFETY: the name is the C library's on purpose, the signature is the same, and the function does
// more than the contract of the one it replaces.
#[unsafe(no_mangle)]
pub extern "C" fn sync_file_range(file: RawFd, _offset: i64, _bytes: i64, _flags: u32) -> i32 {
    CALLS.fetch_add(1, Ordering::Relaxed);
    // SAFETY: the caller owns the descriptor for the length of the call, as for any system call.
    let descriptor = unsafe { BorrowedFd::borrow_raw(file) };
    match sync_together(file, || nix::unistd::fdatasync(descriptor)) {
        Ok(()) => 0,
        Err(error) => {
            error.set();
            -1
        }
    }
}

/// Begins to write what is changed in a part of a file, and does not wait for it. What goes wrong shows at the next sync.
///
/// This is what `sync_file_range(2)` is for, which the function above hides: so by the system call. `posix_fadvise` begins it,
/// too, but makes every processor empty its lists of pages for each call.
pub fn begin_write_out(file: BorrowedFd<'_>, offset: u64, bytes: u64) {
    use nix::libc::{SYNC_FILE_RANGE_WRITE, SYS_sync_file_range, syscall};
    // SAFETY: the descriptor is borrowed for the length of the call, which touches no memory of the process.
    unsafe { syscall(SYS_sync_file_range, file.as_raw_fd(), offset as i64, bytes as i64, SYNC_FILE_RANGE_WRITE) };
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::*;

    /// No descriptor of this process.
    const FILE: RawFd = -7;

    #[test]
    fn who_comes_during_a_sync_shares_the_next_one_and_its_error() {
        let (begin, begun) = mpsc::channel();
        let (end, ends) = mpsc::channel::<Result<(), Errno>>();
        let ends = Mutex::new(ends);
        let sync = |begin: mpsc::Sender<()>| {
            let ends = &ends;
            move || {
                begin.send(()).expect("the test waits");
                ends.lock().expect("one at a time").recv().expect("the test says how it ends")
            }
        };
        std::thread::scope(|threads| {
            let first = threads.spawn({
                let sync = sync(begin.clone());
                || sync_together(FILE, sync)
            });
            begun.recv().expect("it began");
            let others: Vec<_> = (0..5)
                .map(|_| {
                    let sync = sync(begin.clone());
                    threads.spawn(|| sync_together(FILE, sync))
                })
                .collect();
            assert!(begun.recv_timeout(Duration::from_millis(50)).is_err(), "there is one at a time");
            end.send(Ok(())).expect("a sync waits");
            assert_eq!(first.join().expect("no panic"), Ok(()));
            begun.recv().expect("the next one began");
            end.send(Err(Errno::EIO)).expect("a sync waits");
            for other in others {
                assert_eq!(other.join().expect("no panic"), Err(Errno::EIO));
            }
            assert!(begun.try_recv().is_err(), "they shared one");
        });
        assert_eq!(sync_together(FILE, || Ok(())), Ok(()), "an error is told to those whom it concerns");
    }
}
