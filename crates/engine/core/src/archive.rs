//! The archive's volumes, horizons and forks, and a reader that finds them in a stored state.

pub use crate::archive_records::*;
pub use crate::base::StoredHistory;
