//! The subcommands for markets, orders, trades and positions.

pub mod book;
mod candles;
mod executions;
pub mod fee_tier;
mod hours;
mod kept_calendar;
pub mod market;
mod market_admin;
mod market_display;
pub mod order;
pub mod position;
pub mod quote;
pub mod trade;
mod trade_capture;
mod unit_fees;
