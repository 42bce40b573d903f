//! Serves programs that were written for earlier releases.
//!
//! Admission computes each caller's [`Profile`] from its headers. `requests` then translates an older meaning into
//! explicit fields, and `responses` gives a response the form that the caller expects. The rest of the server knows
//! only the newest meanings, and the ledger never sees an API level.
//! [`Change`](counterfoil_proto::api_level::Change) lists the differences between the levels.

mod profile;
mod requests;
mod responses;

pub use profile::Profile;
pub(crate) use requests::translate_request;
pub(crate) use responses::{respond, translate_response};
