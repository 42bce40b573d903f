//! `OperationService`: changes whose commands depend on the ledger's state.
//!
//! An operation uses the ordinary queries and commands on the caller's behalf (`operation`), so it has no permissions or
//! stored state of its own. The command of an edit or a firming carries the hash of its request,
//! by which the ledger recognises a retry. A first attempt from an earlier release may have no hash, and the command
//! must then be identical. An operation therefore takes
//! the values that it would read from the first attempt's record, if there is one.

mod closing;
mod edit;
mod firming;
mod item;
mod item_details;
mod lots;
mod operation;
mod order;
mod plan_lines;
mod purchase;
mod recall;
mod service;
mod transfer;
mod work_order;

pub(crate) use service::Operations;
