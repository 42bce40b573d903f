//! Trading: markets, order entry, the order book, matching and settlement.
//!
//! All funds stay in the ledger and move through its postings. An order reserves its maximum cost on entry (`entry`,
//! `replace`), trades settle against the reservation (`matching`, `settle`), and an order that ends releases the rest
//! (`cancel`). This module holds no money or stock of its own.

mod amend;
mod auction;
mod auction_end;
mod average_cost;
mod bands;
pub mod book;
mod cancel;
pub(crate) mod capture;
mod clearing;
mod control;
mod earlier_trades;
mod entry;
mod explain;
mod fee_classes;
mod fees;
mod fill_or_kill;
mod groups;
mod hours;
mod iceberg;
mod indications;
mod leases;
mod limits;
mod market_positions;
mod markets;
mod matching;
mod order_lists;
mod order_table;
mod orders;
mod positions;
mod prices;
mod protection;
mod replace;
mod reservation;
mod revised_fees;
mod revised_stops;
mod rounding;
mod schedule;
mod search;
mod sessions;
mod settle;
mod stops;
mod suspension;
mod tags;
mod terms;
mod tiers;
mod trading_day;
mod trailing;
mod unit_fees;

pub(crate) use average_cost::Position;
pub use average_cost::scaled;
pub use book::{BookLevel, BookView};
pub use clearing::Clearing;
pub use control::TradingDay;
pub(crate) use control::{ControlKey, PeakSearches};
pub use counterfoil_vocabulary::command::InvalidCalendar;
pub use counterfoil_vocabulary::types::PhaseSetter;
pub use earlier_trades::EarlierTrades;
pub(crate) use indications::Indications;
pub(crate) use limits::{Inflow, Limits};
pub use market_positions::TradeTotals;
pub(crate) use market_positions::{MarketPosition, MarketPositions};
pub(crate) use markets::MarketEntry;
pub(crate) use orders::{ACCOUNT_ORDERS, OrderEntry, Orders};
pub use positions::AssetPosition;
pub(crate) use positions::Positions;
pub(crate) use prices::PriceRevision;
pub(crate) use reservation::reservation;
pub(crate) use revised_fees::{allows_fees_of, fee_refunds};
pub(crate) use schedule::Schedule;
pub(crate) use stops::ReachedStop;
pub(crate) use terms::{TermsKey, TradingTerms};
pub(crate) use unit_fees::{ACCRUED_MAX, CARRIED_ROUNDING_MAX, FeeFunds, Fill, Party, new_order_fees};
