//! What planted mistakes of the store do (see [`counterfoil_core::injected_bugs`]).

use std::time::UNIX_EPOCH;

use counterfoil_core::types::Timestamp;
use counterfoil_machine as machine;

/// Of so many changes one is lost.
const LOST_ONE_IN: u64 = 100;

/// Whether this change is lost.
pub(crate) fn is_lost() -> bool {
    machine::random().is_multiple_of(LOST_ONE_IN)
}

/// The node's own clock.
pub(crate) fn own_time() -> Timestamp {
    let since = machine::time_of_day().duration_since(UNIX_EPOCH).unwrap_or_default();
    Timestamp(u64::try_from(since.as_nanos()).unwrap_or(u64::MAX))
}
