//! The pages about accounts.

mod account;
mod holds;
mod list;
mod postings;
pub mod statement;
pub mod subtotals;
mod tree;

pub use self::account::page;
pub use self::list::list;
