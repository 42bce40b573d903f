//! End-to-end tests of the command line: arguments, replay of recorded order flow, and clusters started by `dev`.

mod accounting;
mod arguments;
mod audit;
mod books;
mod dev;
mod every_subcommand;
mod import_files;
mod import_stock;
mod imports;
mod lots;
mod market_data;
mod month_close;
mod notation;
mod planner;
mod planning;
mod production;
mod purchasing;
mod recording;
mod redaction;
mod rejection_figures;
mod replay;
mod replenishment;
mod returns;
mod services;
mod user_input;
mod venue;
