//! Replaces the C library's clock and random source on the simulation's threads.
//!
//! Counterfoil gets both through `machine`, but its dependencies do not. For example, h2 forgets a reset stream after
//! one second of the standard library's clock, and hash maps take their keys from the operating system. This binary
//! defines the two functions that all such code calls, so the linker prefers them to the C library's. Other threads,
//! which are sled's, get the real clock and real randomness.

#![allow(unsafe_code, reason = "defines functions of the C library")]

use std::cell::{Cell, RefCell};
use std::time::Duration;

use counterfoil_rng::Rng;
use nix::libc;

use crate::lockstep;

/// The monotonic clock's value at the start of a run. Code may subtract durations from it.
const UPTIME: Duration = Duration::from_secs(1_000_000);

thread_local! {
    static IS_CLOCK_SIMULATED: Cell<bool> = const { Cell::new(false) };
    static RANDOM: RefCell<Option<Rng>> = const { RefCell::new(None) };
}

/// Runs `work` with simulated clocks on this thread. The thread must not block with a timeout, because the kernel still
/// uses the real clock. Use this only on the simulation thread: the nodes' threads block while they wait for sled.
pub fn with_simulated_clock<T>(work: impl FnOnce() -> T) -> T {
    IS_CLOCK_SIMULATED.set(true);
    let result = work();
    IS_CLOCK_SIMULATED.set(false);
    result
}

/// Derives this thread's random bytes from `seed`.
pub fn seed_thread(seed: u64) {
    RANDOM.set(Some(Rng::new(seed)));
}

/// # Safety
/// `time` must be valid for writes, as for the C function.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_gettime(clock: libc::clockid_t, time: *mut libc::timespec) -> libc::c_int {
    let now = match clock {
        libc::CLOCK_REALTIME if IS_CLOCK_SIMULATED.get() => lockstep::true_time(),
        libc::CLOCK_MONOTONIC if IS_CLOCK_SIMULATED.get() => UPTIME + Duration::from_millis(lockstep::elapsed_ms()),
        // SAFETY: the system call has the same contract as this function.
        _ => return unsafe { libc::syscall(libc::SYS_clock_gettime, clock, time) } as libc::c_int,
    };
    // SAFETY: the caller guarantees that `time` is valid for writes.
    unsafe { time.write(libc::timespec { tv_sec: now.as_secs() as _, tv_nsec: now.subsec_nanos().into() }) };
    0
}

/// # Safety
/// `buffer` must be valid for writes of `len` bytes, as for the C function.
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut libc::c_void, len: usize, flags: libc::c_uint) -> isize {
    RANDOM.with_borrow_mut(|random| {
        let Some(random) = random else {
            // SAFETY: the system call has the same contract as this function.
            return unsafe { libc::syscall(libc::SYS_getrandom, buffer, len, flags) } as isize;
        };
        for offset in 0..len {
            // SAFETY: the caller guarantees that `buffer` is valid for writes of `len` bytes.
            unsafe { buffer.cast::<u8>().add(offset).write(random.next() as u8) };
        }
        len as isize
    })
}
