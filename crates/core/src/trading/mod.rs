//! Trading: markets, order entry, the book, matching and settlement.
//!
//! All of it is the ledger's: an order reserves what it could cost through the ledger's postings when
//! it enters (`entry`, `replace`), trades settle through them (`matching`, `settle`), and
//! what ends gives the rest back (`cancel`). Nothing here holds money or stock of its own.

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
pub(crate) use orders::{OF_OWNER, OrderEntry, Orders};
pub(crate) use reservation::reservation;
pub(crate) use schedule::Schedule;
pub(crate) use stops::Reached;
