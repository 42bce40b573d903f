//! CPU cache prefetching.
//!
//! After a cache miss, a processor executes a few hundred more instructions and then stalls. A prefetch completes
//! immediately, so the memory latencies of many prefetches overlap. Prefetching has no observable effect on the
//! program.

#![allow(unsafe_code)]

/// The size of a cache line.
const LINE_BYTES: usize = 64;

/// Prefetches every cache line that `value` occupies. Does nothing on unsupported architectures.
#[inline(always)]
pub fn prefetch<T>(value: &T) {
    let first = std::ptr::from_ref(value).cast::<i8>();
    let last = first.wrapping_add(size_of::<T>().saturating_sub(1));
    for line in 0..size_of::<T>().div_ceil(LINE_BYTES) {
        prefetch_line(first.wrapping_add(line * LINE_BYTES));
    }
    if align_of::<T>() < LINE_BYTES && size_of::<T>() > align_of::<T>() {
        prefetch_line(last);
    }
}

/// Prefetches the row at this index, if it exists.
#[inline(always)]
pub fn prefetch_at<T>(rows: &[T], position: usize) {
    if let Some(row) = rows.get(position) {
        prefetch(row);
    }
}

#[inline(always)]
fn prefetch_line(position: *const i8) {
    #[cfg(target_arch = "x86_64")]
    // SAFETY: a prefetch has no observable effect and does not fault, whatever the address.
    unsafe {
        use std::arch::x86_64::{_MM_HINT_T0, _mm_prefetch};
        _mm_prefetch::<_MM_HINT_T0>(position);
    }
    #[cfg(target_arch = "aarch64")]
    // SAFETY: a prefetch has no observable effect and does not fault, whatever the address.
    unsafe {
        std::arch::asm!("prfm pldl1keep, [{}]", in(reg) position, options(nostack, preserves_flags, readonly));
    }
    #[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
    let _ = position;
}
