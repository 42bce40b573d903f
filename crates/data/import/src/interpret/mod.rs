//! Stage 3: turns rows into parts, stock, accounts and transactions.

pub mod assemblies;
pub mod bills;
pub mod books;
pub mod catalogue;
pub mod cells;
pub mod conversion;
pub mod duplicates;
pub mod exports;
pub mod lists;
pub mod member;
pub mod merge;
pub mod naming;
pub mod part;
pub mod prices;
pub mod problems;
pub mod rows;
pub mod tree;
