//! The subcommands for assets, accounts, transfers, transactions, reports and accounting periods.

pub mod account;
mod accounts;
mod arguments;
pub mod asset;
pub mod balance;
pub mod books;
mod conditions;
mod legs;
pub mod period;
pub mod posting;
pub mod report;
pub mod transaction;
mod transaction_output;
pub mod transfer;
