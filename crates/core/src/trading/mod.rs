//! Trading: markets, order entry, the order book, matching and settlement.
//!
//! All funds stay in the ledger and move through its postings. An order reserves its maximum cost on entry (`entry`,
//! `replace`), trades settle against the reservation (`matching`, `settle`), and an order that ends releases the rest
//! (`cancel`). This module holds no money or stock of its own.

mod auction;
mod bands;
pub mod book;
mod cancel;
mod entry;
mod fees;
mod fill_or_kill;
mod iceberg;
mod limits;
mod markets;
mod matching;
mod orders;
mod replace;
mod reservation;
mod rounding;
mod schedule;
mod settle;
mod stops;
mod trailing;

pub use auction::Clearing;
pub use book::{BookLevel, BookView};
pub(crate) use limits::Limits;
pub(crate) use markets::MarketEntry;
pub(crate) use orders::{ACCOUNT_ORDERS, OrderEntry, Orders};
pub(crate) use reservation::reservation;
pub(crate) use schedule::Schedule;
pub(crate) use stops::ReachedStop;
