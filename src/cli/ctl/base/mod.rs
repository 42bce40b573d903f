//! What all subcommands share: option groups, name lookups, calls, paging and output formats.

pub mod account_names;
mod context;
pub mod import_answers;
mod json_pages;
pub mod keys;
pub mod lot_notes;
mod operate;
mod option_groups;
pub mod options;
mod output;
mod pages;
pub mod rejection;
mod rights;
mod send;
pub mod values;
pub mod words;

pub use self::account_names::Account;
pub use self::context::Context;
pub use self::keys::Key;
pub use self::option_groups::{ConsistencyArgs, DecimalSeparator, Expiry, Period};
pub use self::output::Output;
pub use self::pages::{ListArgs, PageArgs};
pub use crate::cli::error::CliError;
pub use crate::cli::terminal::{print, warn};

/// Warns of calendar dates that were dropped.
pub fn warn_of_past_dates(dates: &[String]) {
    for date in dates {
        warn(&format!("{date} is in the past and was not stored; check the year"));
    }
}

/// Warns if a setting has changed although the command line omits its option. The warning has the old value, so that
/// the user can restore it. Such settings cannot be kept, because released scripts omit an option to reset it.
pub fn warn_of_reset<T: std::fmt::Display + PartialEq>(option: &str, old: &T, new: &T) {
    if old != new && !options::is_typed(option) {
        warn(&format!("{option} was omitted, so its setting was reset to the default; it was {old}"));
    }
}
