//! Trading: markets, order entry, the order book, matching and settlement.
//!
//! All funds stay in the ledger and move through its postings. An order reserves its maximum cost on entry (`entry`,
//! `replace`), trades settle against the reservation (`matching`, `settle`), and an order that ends releases the rest
//! (`cancel`). This module holds no money or stock of its own.

mod amend;
mod auction;
mod auction_end;
mod bands;
pub mod book;
mod calendar;
mod cancel;
mod clearing;
mod control;
mod entry;
mod explain;
mod fee_classes;
mod fees;
mod fill_or_kill;
mod hours;
mod iceberg;
mod limits;
mod markets;
mod matching;
mod orders;
mod prices;
mod replace;
mod reservation;
mod revised_stops;
mod rounding;
mod schedule;
mod sessions;
mod settle;
mod stops;
mod suspension;
mod terms;
mod tiers;
mod trading_day;
mod trailing;

pub use book::{BookLevel, BookView};
pub use calendar::InvalidCalendar;
pub use clearing::Clearing;
pub use control::TradingDay;
pub(crate) use control::{ControlKey, PeakSearches};
pub(crate) use limits::Limits;
pub(crate) use markets::MarketEntry;
pub(crate) use orders::{ACCOUNT_ORDERS, OrderEntry, Orders};
pub(crate) use prices::PriceRevision;
pub(crate) use reservation::reservation;
pub(crate) use schedule::Schedule;
pub(crate) use stops::ReachedStop;
pub(crate) use terms::{TermsKey, TradingTerms};
