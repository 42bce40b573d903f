//! The vocabulary that the ledger shares with the API and its clients: commands, events, identifiers, amounts and
//! rejections, their binary encoding, and the feature levels.
//!
//! A method here computes from its arguments alone. Whatever reads or changes the ledger's state belongs to the core,
//! which re-exports these modules. Like the core, this crate has no clock, randomness, I/O, async code or iteration in
//! hash order. It depends on no other crate.
//!
//! Small functions are marked `#[inline]`, because the core calls them for every command.

pub mod codec;
pub mod command;
pub mod decimal;
pub mod digest;
pub mod event;
pub mod figures;
pub mod production;
pub mod rejection;
pub mod reply;
pub mod rules;
pub mod types;

pub use codec::{Decode, DecodeError, Encode, Input, Output, Reader};
pub use command::Command;
pub use event::Record;
pub use rejection::Rejection;
