//! Stage 2: finds the tables, and accounts for each of their columns.

pub mod books;
pub mod columns;
pub mod evidence;
pub mod flows;
pub mod header;
pub mod headings;
pub mod layout;
pub mod mapping;
pub mod missing;
pub mod options;
pub mod products;
pub mod programs;
pub mod questions;
pub mod settings;
pub mod shape;
pub mod sheet;
pub mod side_by_side;
pub mod titles;
pub mod values;
