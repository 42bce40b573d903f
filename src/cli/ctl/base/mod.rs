//! What all subcommands share: option groups, name lookups, calls, paging and output formats.

pub mod account_names;
mod context;
mod earlier_forms;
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
pub use self::option_groups::{ConsistencyArgs, DecimalSeparator, Expiry, Period, lifetime};
pub use self::output::Output;
pub use self::pages::{ListArgs, PageArgs};
pub use crate::cli::error::CliError;
pub use crate::cli::terminal::{print, warn};

use crate::client::api;

/// Returns a command's field `clear`, which is absent if the command clears no setting.
pub fn cleared(settings: api::ClearedSettings) -> Option<api::ClearedSettings> {
    (settings != api::ClearedSettings::default()).then_some(settings)
}
