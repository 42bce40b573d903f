//! The columns of charts of accounts and of journals.

pub mod columns;
pub mod headings;
pub mod options;
pub mod questions;
pub mod roles;
pub mod sheet;
