//! The records of the header, the books and the venue, as stored in memory and on disk.

pub use crate::books::records::{Account, Asset, Balance, Pending};
pub use crate::header::{Header, TicketInTerm};
pub use crate::venue::records::{Market, Order, ScheduledPhase, Stop};
