//! Serves programs that were written for earlier releases.
//!
//! Admission computes each caller's [`Profile`] from its headers. `requests` and `presence` then translate the caller's
//! meaning into explicit fields, and `responses` gives a response the form that the caller expects. The rest of the
//! server knows only those fields, and the ledger never sees an API level.
//! [`Change`](counterfoil_proto::api_level::Change) lists the differences between the levels.

mod commands;
mod presence;
mod profile;
mod requests;
mod responses;

pub(crate) use commands::translate_command;
pub(crate) use presence::{check_amount, command_warning, with_warning};
pub use profile::Profile;
pub(crate) use requests::translate_request;
pub(crate) use responses::{respond, translate_response};
