//! Authentication, authorization, response redaction, per-principal quotas and the audit trail.
//!
//! [`authenticate`] identifies the caller. `permissions` lists the permission that each request requires, and
//! `crate::authorized` checks it. `redact` removes what the caller may not read from responses. [`quota`] limits each
//! principal's load, and [`charge`] prices its commands. `audit` records actions that are not commands.
//! [`freshness`] makes these decisions hold on a node that lags.
//! [`ticket`] issues and verifies stream tickets, and [`provider`] accepts the identity provider's tokens.

pub(crate) mod access_commands;
pub(crate) mod audit;
pub mod authenticate;
pub mod charge;
pub mod command_ids;
pub mod freshness;
mod identity;
pub(crate) mod permissions;
pub mod provider;
pub mod provider_keys;
pub mod quota;
pub(crate) mod redact;
pub mod ticket;
