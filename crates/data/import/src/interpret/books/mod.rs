//! Turns rows into accounts and transactions.

pub mod account_types;
pub mod amounts;
pub mod assets;
pub mod chart;
mod grouping;
pub mod journal;
pub mod keys;
pub mod legs;
pub mod money;
pub mod transactions;
mod undated;
pub mod vouchers;

pub use assets::{ASSUMED_SCALE, Assets, UNKNOWN};
pub use chart::{Account, AccountIndex, CODE_BYTES_MAX, CODE_KEY, Chart, account_name};
pub use legs::{Leg, Posting, unit};
pub use money::MoneyReader;
pub use transactions::{Transaction, digest, lines_of};
