//! The storage, network and runtime traits that openraft requires, and the encoding of its types.

pub(crate) mod codec;
pub(crate) mod invariants;
pub(crate) mod log_store;
pub(crate) mod network;
pub(crate) mod runtime;
pub(crate) mod state_machine;
#[cfg(test)]
mod tests;
