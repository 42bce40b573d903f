//! `AccountingService`: named accounts, transactions, holds and reports. Responses are redacted while they are built.

mod accounts;
mod holds;
mod metadata;
mod names;
mod period;
mod prefix;
mod reports;
mod search;
mod statement;
mod transactions;
mod trial_balance;

pub use reports::{Bookmark, ReportCache, ReportPage};
pub use statement::DatedTables;
pub use trial_balance::DatedTotals;
pub(crate) use trial_balance::closing_mark;
