//! Checks and sends the commands that import books.

pub mod existing;
pub mod funding;
pub mod preflight;
pub mod prepared;
pub mod send;
