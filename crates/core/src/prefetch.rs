//! Asking the memory for what will be needed soon, without waiting for it.
//!
//! A processor goes on with some hundred instructions behind a read that no cache answers, and stands still then. A
//! prefetch is no read: it is done with at once, and the answers of many of them overlap. It changes nothing that a
//! program could see.

#![allow(unsafe_code)]

/// Bytes that come from the memory at once.
const LINE_BYTES: usize = 64;

/// Asks for all lines on which this lies, on processors that are named here.
#[inline(always)]
fn prefetch<T>(value: &T) {
    let first = std::ptr::from_ref(value).cast::<i8>();
    let last = first.wrapping_add(size_of::<T>().saturating_sub(1));
    for line in 0..size_of::<T>().div_ceil(LINE_BYTES) {
        prefetch_line(first.wrapping_add(line * LINE_BYTES));
    }
    if align_of::<T>() < LINE_BYTES && size_of::<T>() > align_of::<T>() {
        prefetch_line(last);
    }
}

/// Asks for the row in this place, if there is one.
#[inline(always)]
pub fn prefetch_at<T>(rows: &[T], place: usize) {
    if let Some(row) = rows.get(place) {
        prefetch(row);
    }
}

#[inline(always)]
fn prefetch_line(place: *const i8) {
    #[cfg(target_arch = "x86_64")]
    // SAFETY: it reads nothing that anyone sees, and does not fault, whatever the address.
    unsafe {
        use std::arch::x86_64::{_MM_HINT_T0, _mm_prefetch};
        _mm_prefetch::<_MM_HINT_T0>(place);
    }
    #[cfg(target_arch = "aarch64")]
    // SAFETY: the same.
    unsafe {
        std::arch::asm!("prfm pldl1keep, [{}]", in(reg) place, options(nostack, preserves_flags, readonly));
    }
    #[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
    let _ = place;
}
