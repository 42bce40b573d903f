//! Stage 3: turns rows into parts, stock, accounts and transactions.

pub mod assemblies;
pub mod bills;
pub mod bold;
pub mod books;
pub mod catalogue;
pub mod cells;
pub mod conflicts;
pub mod conversion;
mod currency;
pub mod duplicates;
pub mod exports;
pub mod lists;
mod marks;
pub mod member;
pub mod merge;
mod mixed_units;
pub mod naming;
pub mod nesting;
pub mod part;
pub mod portions;
pub mod prices;
pub mod problems;
pub mod rows;
pub mod sections;
pub mod spellings;
pub mod subassemblies;
pub mod tree;

pub use catalogue::{BY_CODE, BY_NAME, BY_NUMBER, Catalogue, INVENTREE, Part, PartKey};
pub use cells::Reader;
pub use lists::{List, LotSize};
pub use part::{AccountRef, Holding, Offer, agree};
pub use problems::{is_text, row_questions};
pub use rows::Entry;
