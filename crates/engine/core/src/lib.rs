//! The deterministic state machine: the ledger, matching, production and their rules.
//!
//! This crate has no clock, randomness, I/O, async code or iteration in hash order. Time and ids arrive with the
//! commands. The same commands with the same log positions and times produce bit-identical events on every node and in
//! every test. Any other crate may depend on this one, and this crate depends on no other.

pub mod access;
pub mod accounting;
pub mod archive;
pub mod attachments;
mod capture;
pub mod codec;
pub mod command;
pub mod decimal;
pub mod digest;
pub mod event;
pub mod figures;
pub mod gateway;
pub mod history;
pub mod injected_bugs;
pub mod ledger;
pub mod prefetch;
pub mod production;
pub mod rejection;
pub mod reply;
pub mod rules;
mod slot_set;
pub mod state;
pub(crate) mod table;
pub mod trading;
pub mod types;
mod volume_summary;

pub use capture::Revision;
pub use codec::{Decode, DecodeError, Encode, Input, Output, Reader};
pub use command::Command;
pub use digest::StateDigest;
pub use event::{Effects, Outcome, Record};
pub use ledger::Ledger;
pub use rejection::Rejection;
pub use state::{History, HistoryEntry, MemoryHistory, RecordKey, RestoreError, Table};
pub use table::{HashSeed, Index, Slot};

#[cfg(any(test, feature = "testing"))]
pub mod fixture;
#[cfg(test)]
pub(crate) mod shop;
