//! The daemon and everything around it, in one binary.

use clap::Parser as _;

// What one thread makes, another lets go of: a message, a proposal, a block of the journal. glibc's allocator gives
// memory back to the kernel and asks for it again in the middle of that; docs/reference/performance.md has both beside each other.
#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// How the allocator works: memory in pages of 2 MiB where the kernel has them, since commands touch records all over it
/// and a processor knows the places of few pages; and what was let go of stays for a minute, since it is needed again.
/// `_RJEM_MALLOC_CONF` in the environment says otherwise.
// SAFETY: jemalloc declares this name, as a pointer to such bytes that end with a zero.
#[cfg(feature = "jemalloc")]
#[allow(unsafe_code)]
#[unsafe(export_name = "_rjem_malloc_conf")]
pub static ALLOCATOR_OPTIONS: &[u8; 32] = b"thp:always,dirty_decay_ms:60000\0";

fn main() -> std::process::ExitCode {
    counterfoil::cli::run(counterfoil::cli::Cli::parse())
}
