//! Stage 5: builds the commands, predicts their rejections, and sends them.

pub mod accounts;
pub mod books;
pub mod check;
pub mod codes;
pub mod identity;
pub mod items;
pub mod known;
pub mod ledger;
pub mod locations;
pub mod preflight;
pub mod prepared;
pub mod preview;
pub mod recipe;
pub mod renamed;
pub mod stock;
pub mod stock_units;
pub mod suppliers;
pub mod totals;
pub mod unknown;
pub mod work;
