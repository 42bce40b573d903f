//! `OperationService`: changes whose commands depend on the ledger's state.
//!
//! An operation uses the ordinary queries and commands on the caller's behalf (`operation`), so it has no permissions,
//! stored state or feature level of its own. The ledger recognises a retry only if the command is identical. An
//! operation therefore takes the values that it would read from the first attempt's record, if there is one.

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
