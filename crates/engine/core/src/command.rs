//! The vocabulary's commands, and the proposals that carry them through the log.

mod proposal;

pub use counterfoil_vocabulary::command::*;
pub(crate) use proposal::Callers;
pub use proposal::{
    LeaseLapse, Proposal, Ticket, append_attached, append_callers, append_lease_fields, append_resolved,
};
