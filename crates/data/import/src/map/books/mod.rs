//! The columns of charts of accounts and of journals.

pub mod columns;
mod details;
pub mod headings;
mod inference;
mod normalize;
mod numbered;
pub mod options;
mod partial_dates;
pub mod questions;
pub mod reading;
pub mod roles;
mod sections;
pub mod sheet;
mod suggestions;
mod swapped_dates;

pub use headings::{ACCOUNT_FIELDS, AMOUNT_FIELDS, CHART, Field, JOURNAL};
pub use normalize::{CODES, normalize};
pub use options::{BooksOptions, account_type};
pub use questions::{find_account_types, find_types, keep_or_skip, of_chart, of_journal, of_possible_types};
pub use roles::{classify, entry_rows, has_no_amount};
pub use sheet::{RowRole, Sheet, has_movements, identifier, is_from_hledger, is_total};
