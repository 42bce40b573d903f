//! Turns rows into accounts and transactions.

pub mod account_types;
pub mod amounts;
pub mod assets;
pub mod chart;
pub mod journal;
pub mod keys;
pub mod legs;
pub mod money;
pub mod transactions;
