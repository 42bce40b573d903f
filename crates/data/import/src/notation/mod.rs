//! The notations in cells: numbers, dates, units, currencies and words.

pub mod currencies;
pub mod dates;
pub mod designators;
pub mod numbers;
mod translation;
pub mod units;
pub mod vocabulary;
pub mod words;

pub use currencies::SIGNS;
pub use dates::{DateOrder, DateStyle, has_two_digit_year, looks_like_date, readings, today};
pub use numbers::{Decimal, DecimalMark, MINUS_SIGNS, Number, PLACES_MAX, Style, format_finest};
pub use translation::{in_english, translations};
pub use units::{canonical, is_measure};
pub use words::{alike, ascii, is_east_asian, is_placeholder, mentions, plain, words, written};
