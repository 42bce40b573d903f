//! A row that describes a part, as it is compared with the other rows of its file.

use crate::interpret::lists::PartRow;
use crate::map::{Columns, Sheet};
use crate::notation::Decimal;
use crate::read::Row;

/// A row that describes a part.
#[derive(Debug)]
pub struct Member<'a> {
    /// The index of the row's table in its file.
    pub table: usize,
    pub sheet: &'a Sheet<'a>,
    pub columns: &'a Columns,
    pub row: &'a Row,
    pub fact: &'a mut PartRow,
    /// See [`Entry::group`](crate::interpret::rows::Entry::group).
    pub group: Option<u64>,
    pub quantity: Option<Decimal>,
    /// See [`Entry::batch`](crate::interpret::rows::Entry::batch).
    pub batch: Option<(Decimal, &'a str)>,
    /// The index of the member of the enclosing assembly, in a nested list.
    pub parent: Option<usize>,
}

/// The kind and the text of a part's identifier.
pub type Key = (u8, String);

impl Member<'_> {
    /// Returns the identifier by which the catalogue tells parts apart.
    pub fn key(&self) -> Key {
        let part = &self.fact.part;
        let mut identifiers = (0..).zip([&part.id, &part.number, &part.name]);
        identifiers.find(|(_, text)| !text.is_empty()).map(|(kind, text)| (kind, text.clone())).unwrap_or_default()
    }
}
