//! Conversion of the core's records to protobuf. [`counterfoil_proto::convert`] converts the vocabulary's types.

pub mod access;
pub mod executions;
pub mod production_state;
pub mod state;
