//! Authentication, authorization, response redaction, per-principal quotas and the audit trail.

pub(crate) mod audit;
pub mod authenticate;
pub(crate) mod authorized;
pub(crate) mod permissions;
pub mod quota;
pub(crate) mod redact;
pub(crate) mod service;
