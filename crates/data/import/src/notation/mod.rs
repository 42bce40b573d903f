//! The notations in cells: numbers, dates, units, currencies and words.

pub mod currencies;
pub mod dates;
pub mod designators;
pub mod numbers;
pub mod units;
pub mod vocabulary;
pub mod words;
