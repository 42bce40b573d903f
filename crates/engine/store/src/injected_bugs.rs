//! Helpers for the store's injected bugs (see [`counterfoil_core::injected_bugs`]).

use std::time::UNIX_EPOCH;

use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;

/// On average, the injected bug drops one in this many changes.
const LOST_ONE_IN: u64 = 100;

/// Decides at random whether to drop a change.
pub(crate) fn is_lost() -> bool {
    machine::random().is_multiple_of(LOST_ONE_IN)
}

/// Returns the time of the node's local clock.
pub(crate) fn local_clock_time() -> Timestamp {
    let since = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_nanos()).unwrap_or(u64::MAX))
}
