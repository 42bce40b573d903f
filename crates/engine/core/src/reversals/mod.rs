//! The commands that undo an earlier movement: reversals of transfers and transactions, and cancellations of trades.
//!
//! An undo restores balances in the books, positions in the venue, and lots, value and demand in the plants. It is
//! therefore built on all three parts, and has no state of its own.

mod dates;
mod trades;
mod transactions;
mod transfers;
