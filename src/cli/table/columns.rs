//! Builds a table column by column, so that each heading is declared together with its cells.

use crate::client::accounting::Column;
use crate::client::names::Market;
use crate::client::{amounts, api};

/// The text of a value that the caller may not read.
pub const HIDDEN: &str = "hidden";

/// A value that can be shown in a table.
pub trait Cell {
    /// Returns the text, or `None` if there is no value.
    fn text(self) -> Option<String>;
}

macro_rules! cells {
    ($($type:ty),*) => {$(
        impl Cell for $type {
            fn text(self) -> Option<String> {
                Some(self.to_string())
            }
        }
    )*};
}
cells!(&str, &String, std::borrow::Cow<'_, str>, u16, u32, u64, usize, i32, i64);

impl Cell for String {
    fn text(self) -> Option<String> {
        Some(self)
    }
}

impl Cell for bool {
    fn text(self) -> Option<String> {
        self.then_some("yes").text()
    }
}

impl<T: Cell> Cell for Option<T> {
    fn text(self) -> Option<String> {
        self?.text()
    }
}

/// Returns `None` for 0 or an empty string, which the API uses for "not set".
pub fn nonzero<T: Default + PartialEq>(value: T) -> Option<T> {
    (value != T::default()).then_some(value)
}

/// The output formats that have a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    Always,
    /// Only CSV and XLSX.
    Export,
    /// Like `Export`. The column holds the names of the accounts in the column with this heading.
    NamesOf(&'static str),
}

/// One column with its cells.
#[derive(Debug)]
pub struct Series {
    pub column: Column,
    pub presence: Presence,
    pub cells: Vec<String>,
    /// The rows whose value the caller may not read, each with the name of that value.
    hidden: Vec<(usize, &'static str)>,
}

/// A table with one row for each element of a slice.
#[must_use]
pub struct Table<'a, T> {
    rows: &'a [T],
    pub series: Vec<Series>,
}

impl<'a, T> Table<'a, T> {
    pub const fn of(rows: &'a [T]) -> Self {
        Self { rows, series: Vec::new() }
    }

    /// Adds a left-aligned column.
    pub fn text<C: Cell>(self, heading: &'static str, cell: impl Fn(&'a T) -> C) -> Self {
        self.add(Column::Text(heading), Presence::Always, &|row| cell(row).text())
    }

    /// Adds a right-aligned column, which a workbook stores as numbers.
    pub fn number<C: Cell>(self, heading: &'static str, cell: impl Fn(&'a T) -> C) -> Self {
        self.add(Column::Number(heading), Presence::Always, &|row| cell(row).text())
    }

    /// Adds a text column that only CSV and XLSX output has.
    pub fn export<C: Cell>(self, heading: &'static str, cell: impl Fn(&'a T) -> C) -> Self {
        self.add(Column::Text(heading), Presence::Export, &|row| cell(row).text())
    }

    /// Adds the names of the accounts whose numbers are in the column `numbers`. CSV and XLSX output gets a column; a
    /// text table shows each name next to its number.
    pub fn names_of(self, numbers: &'static str, heading: &'static str) -> Self {
        self.add(Column::Text(heading), Presence::NamesOf(numbers), &|_| None)
    }

    /// Removes the preceding column unless `condition` holds.
    pub fn only_if(mut self, condition: bool) -> Self {
        self.series.pop_if(|_| !condition);
        self
    }

    /// Marks the cells of the preceding column that the caller may not read. A text table shows [`HIDDEN`]. CSV and
    /// XLSX output keeps the API's empty value, so that a column has one format.
    pub fn hidden_if(mut self, name: &'static str, is_hidden: impl Fn(&'a T) -> bool) -> Self {
        let rows = self.rows;
        let series = self.series.last_mut().expect("hidden_if follows a column");
        series.hidden.extend((0..rows.len()).filter(|row| is_hidden(&rows[*row])).map(|row| (row, name)));
        self
    }

    /// Adds the column in which CSV and XLSX output names the hidden values of the preceding columns.
    pub fn hidden_names(mut self) -> Self {
        let mut names = vec![Vec::new(); self.rows.len()];
        for &(row, name) in self.series.iter().flat_map(|series| &series.hidden) {
            names[row].push(name);
        }
        let cells = names.iter().map(|names| names.join(" ")).collect();
        self.series.push(Series {
            column: Column::Text(HIDDEN),
            presence: Presence::Export,
            cells,
            hidden: Vec::new(),
        });
        self
    }

    fn add(mut self, column: Column, presence: Presence, cell: &dyn Fn(&'a T) -> Option<String>) -> Self {
        let cells = self.rows.iter().map(|row| cell(row).unwrap_or_default()).collect();
        self.series.push(Series { column, presence, cells, hidden: Vec::new() });
        self
    }
}

impl<'a, T> Table<'a, (T, api::Asset)> {
    /// Adds a column of amounts of each row's asset.
    pub fn amount<N: Into<i128>>(self, heading: &'static str, number: impl Fn(&'a T) -> N) -> Self {
        self.number(heading, |(row, asset)| amounts::format(number(row), asset.scale))
    }

    /// Like [`Self::amount`], with an empty cell for 0.
    pub fn amount_or_blank<N: Into<i128>>(self, heading: &'static str, number: impl Fn(&'a T) -> N) -> Self {
        self.number(heading, |(row, asset)| nonzero(number(row).into()).map(|it| amounts::format(it, asset.scale)))
    }
}

impl<'a, T> Table<'a, (T, Market)> {
    /// Adds the symbol of each row's market.
    pub fn market(self) -> Self {
        self.text("market", |(_, market)| &market.market.symbol)
    }

    /// Adds a column of prices, which may be optional.
    pub fn price<P: Into<Option<u64>>>(self, heading: &'static str, price: impl Fn(&'a T) -> P) -> Self {
        self.number(heading, |(row, market)| price(row).into().map(|price| market.price(price)))
    }

    /// Adds a column of quantities of the base asset.
    pub fn quantity<N: Into<i128>>(self, heading: &'static str, quantity: impl Fn(&'a T) -> N) -> Self {
        self.number(heading, |(row, market)| amounts::format(quantity(row), market.base.scale))
    }

    /// Adds a column of amounts of the quote asset.
    pub fn money<N: Into<i128>>(self, heading: &'static str, number: impl Fn(&'a T) -> N) -> Self {
        self.number(heading, |(row, market)| market.money(number(row)))
    }
}

/// Returns the columns and the rows of a text table, or of CSV and XLSX output.
pub fn into_rows(all: Vec<Series>, is_export: bool) -> (Vec<Column>, Vec<Vec<String>>) {
    let mut columns = Vec::new();
    let mut rows = vec![Vec::new(); all.first().map_or(0, |series| series.cells.len())];
    for mut series in all.into_iter().filter(|series| is_export || series.presence == Presence::Always) {
        for (row, _) in series.hidden.into_iter().filter(|_| !is_export) {
            series.cells[row] = HIDDEN.to_owned();
        }
        columns.push(series.column);
        for (row, cell) in rows.iter_mut().zip(series.cells) {
            row.push(cell);
        }
    }
    (columns, rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(is_export: bool) -> Vec<String> {
        let table = Table::of(&[7_u64, 0])
            .number("account", |id| *id)
            .hidden_if("owner", |id| *id == 0)
            .text("unused", |_| true)
            .only_if(false)
            .hidden_names()
            .export("key", |id| nonzero(*id));
        let (columns, rows) = into_rows(table.series, is_export);
        let headings: Vec<_> = columns.into_iter().map(Column::heading).collect();
        [headings.join(",")].into_iter().chain(rows.iter().map(|row| row.join(","))).collect()
    }

    #[test]
    fn an_export_keeps_empty_values_and_names_the_hidden_ones() {
        assert_eq!(lines(false), ["account", "7", "hidden"]);
        assert_eq!(lines(true), ["account,hidden,key", "7,,7", "0,owner,"]);
    }
}
