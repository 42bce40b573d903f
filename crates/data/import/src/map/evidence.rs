//! What the values in a column reveal about its meaning.

use std::collections::{BTreeMap, BTreeSet};

use crate::notation::vocabulary::LEVEL_LABELS;
use crate::notation::{DecimalMark, Style, designators, readings, units, words};
use crate::read::{Cell, Kind, Row};

/// The tolerance of comparisons that only choose a column.
pub const HALF_CENT: f64 = 0.005;

/// The values of one column in the rows that describe parts.
#[derive(Debug, Clone, Copy)]
pub struct Values<'a> {
    pub rows: &'a [&'a Row],
    pub column: usize,
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Parses a whole number, which a data tool may have written as `4.0`.
pub fn whole(text: &str) -> Option<u64> {
    let digits = text.strip_suffix(".0").unwrap_or(text);
    digits.parse().ok().filter(|_| is_digits(digits))
}

/// Returns whether a cell is a number without a unit.
pub fn is_number(cell: &Cell) -> bool {
    cell.has_digit() && cell.text.chars().all(|letter| letter.is_numeric() || "., '-".contains(letter))
}

/// Normalizes a position in a list: `1,3`, `1-3` and `1.3.` become `1.3`, and `2.0` becomes `2`.
pub fn position(text: &str) -> String {
    let text = text.replace([',', '-', '/', '_'], ".");
    let text = text.trim_end_matches('.');
    text.strip_suffix(".0").unwrap_or(text).to_owned()
}

/// Returns whether a text is a position in a list, such as `2` or `1.3`.
pub fn is_position(text: &str) -> bool {
    position(text).split('.').all(is_digits)
}

/// Returns whether a text is a valid date in some order, or a month such as `03/2027`.
fn is_date(text: &str) -> bool {
    let text = text.replace(['年', '月'], "-").replace('日', "");
    let is_valid = |text: &str| !readings(text, None).is_empty();
    let is_month = || {
        text.contains(['/', '-'])
            && text.contains("20")
            && [format!("1/{text}"), format!("{text}-1")].iter().any(|day| is_valid(day))
    };
    // Eight digits can also be a part number.
    (!is_digits(&text) || text.starts_with("20")) && (is_valid(&text) || is_month())
}

impl<'a> Values<'a> {
    pub fn cells(self) -> impl Iterator<Item = &'a Cell> {
        self.rows.iter().map(move |row| row.cell(self.column)).filter(|cell| !words::is_placeholder(&cell.text))
    }

    /// Returns the line and the text of every cell.
    pub fn lines(self) -> impl Iterator<Item = (usize, &'a str)> {
        self.rows.iter().map(move |row| (row.line, row.cell(self.column).text.as_str()))
    }

    fn texts(self) -> impl Iterator<Item = &'a str> {
        self.cells().map(|cell| cell.text.as_str())
    }

    pub fn is_empty(self) -> bool {
        self.cells().next().is_none()
    }

    /// Returns whether there are values, and all of them pass the test.
    pub fn all(self, test: impl Fn(&Cell) -> bool) -> bool {
        !self.is_empty() && self.cells().all(test)
    }

    /// Returns whether more than half of the values pass the test.
    pub fn most(self, test: impl Fn(&Cell) -> bool) -> bool {
        self.cells().filter(|cell| test(cell)).count() * 2 > self.cells().count()
    }

    pub fn equal(self, other: usize) -> bool {
        self.rows.iter().all(|row| row.cell(self.column).text == row.cell(other).text)
    }

    /// Returns whether the values are line numbers, such as 1, 2, 3 or 1, 1.1, 1.2, 2. The first value must be a
    /// typical first line number, which a part number rarely is.
    pub fn are_positions(self) -> bool {
        let firsts = ["1", "0", "1.1", "01", "001", "10", "0010"];
        self.texts().next().is_some_and(|first| firsts.contains(&position(first).as_str()))
            && self.texts().all(is_position)
    }

    /// Returns whether the values count the rows: 1, 2, 3.
    pub fn are_consecutive(self) -> bool {
        let first = self.texts().next().and_then(whole).filter(|first| *first <= 1);
        first.is_some_and(|first| {
            self.cells().count() > 2 && (first..).zip(self.texts()).all(|(n, it)| whole(it) == Some(n))
        })
    }

    /// Returns whether the values enumerate the rows: a, b, c.
    pub fn are_row_letters(self) -> bool {
        self.rows.iter().zip('a'..).all(|(row, letter)| row.cell(self.column).text.chars().eq([letter]))
    }

    /// Returns whether the values number the rows in ascending order. The numbers of removed rows may be missing.
    pub fn are_row_numbers(self) -> bool {
        let Some(numbers) = self.texts().map(whole).collect::<Option<Vec<u64>>>() else { return false };
        matches!(numbers[..], [0 | 1, .., last] if last <= 2 * numbers.len() as u64)
            && numbers.is_sorted_by(|a, b| a < b)
    }

    /// Like [`Self::are_row_numbers`], for rows that were then sorted by another column.
    pub fn are_shuffled_row_numbers(self) -> bool {
        let Some(numbers) = self.texts().map(whole).collect::<Option<BTreeSet<u64>>>() else { return false };
        numbers.len() == self.rows.len() && numbers.last().is_some_and(|last| *last <= 2 * numbers.len() as u64)
    }

    /// Returns whether the values could be quantities.
    pub fn are_counts(self) -> bool {
        /// Longer numbers are more likely to be part numbers.
        const COUNT_MAX: u64 = 99_999;
        let is_count =
            |cell: &Cell| !cell.text.starts_with("00") && whole(&cell.text).is_some_and(|it| it <= COUNT_MAX);
        self.most(is_count) && !self.are_consecutive()
    }

    /// Returns whether a position such as 2.1 directly follows its parent.
    pub fn are_nested_positions(self) -> bool {
        let is_first_child =
            |(parent, child): (&str, &str)| is_position(parent) && position(child) == position(parent) + ".1";
        self.texts().zip(self.texts().skip(1)).any(is_first_child)
    }

    /// Returns whether the values are units, and not all of them pieces.
    pub fn are_units(self) -> bool {
        self.most(|cell| units::is_known(&cell.text))
            && self.texts().any(|text| units::is_known(text) && !units::canonical(text).is_empty())
    }

    pub fn are_dates(self) -> bool {
        self.most(|cell| cell.kind == Kind::Date || is_date(&cell.text))
    }

    pub fn are_designators(self) -> bool {
        self.most(|cell| designators::is_list(&cell.text))
    }

    /// Returns whether the values are designators that include a resistor and a capacitor, unlike most part numbers.
    pub fn are_circuit_designators(self) -> bool {
        let has = |prefix| {
            self.texts().any(|text| {
                text.strip_prefix(prefix).is_some_and(|it| it.starts_with(|digit| matches!(digit, '1'..='9')))
            })
        };
        self.are_designators() && has('R') && has('C')
    }

    /// Returns whether the values are lists of designators whose lengths match the quantities in the column `quantity`.
    pub fn are_designators_of(self, quantity: usize) -> bool {
        let counts = |row: &&Row| designators::count(&row.cell(self.column).text).zip(whole(&row.cell(quantity).text));
        let agreeing = || self.rows.iter().filter_map(counts).filter(|(count, quantity)| count == quantity);
        self.are_designators()
            && agreeing().count() * 2 > self.cells().count()
            && agreeing().any(|(count, _)| count > 1)
    }

    /// Returns whether each row has as many designators as the column `quantity` says.
    pub fn count_exactly(self, quantity: usize) -> bool {
        self.rows.iter().all(|row| designators::count(&row.cell(self.column).text) == whole(&row.cell(quantity).text))
    }

    /// Returns whether this column determines the column `name`: each row with a name has a value, and each value
    /// always appears with the same name.
    pub fn determine(self, name: usize) -> bool {
        let mut names: BTreeMap<&str, &str> = BTreeMap::new();
        self.rows.iter().filter(|row| !row.cell(name).is_blank()).all(|row| {
            let (code, name) = (row.cell(self.column).text.as_str(), row.cell(name).text.as_str());
            !code.is_empty() && *names.entry(code).or_insert(name) == name
        })
    }

    /// Returns whether each value is the product of two other columns.
    pub fn are_products(self, one: usize, other: usize) -> bool {
        let difference = |row: &Row| Some(amount(row, one)? * amount(row, other)? - amount(row, self.column)?);
        self.rows.iter().all(|row| difference(row).is_some_and(|it| it.abs() < HALF_CENT))
    }

    /// Returns whether each pair of a value and its cell in the column `other` also appears the other way round.
    pub fn mirror(self, other: usize) -> bool {
        let pairs: BTreeSet<_> =
            self.rows.iter().map(|row| (&row.cell(other).text, &row.cell(self.column).text)).collect();
        pairs.iter().all(|(other, own)| own.is_empty() || pairs.contains(&(own, other)))
    }

    /// Returns whether every row has a value.
    pub fn is_complete(self) -> bool {
        self.cells().count() == self.rows.len()
    }

    /// Returns whether every row has the same value.
    pub fn is_constant(self) -> bool {
        self.distinct() == 1 && self.is_complete()
    }

    pub fn distinct(self) -> usize {
        self.distinct_texts().len()
    }

    pub fn distinct_texts(self) -> BTreeSet<&'a str> {
        self.texts().collect()
    }

    /// Returns whether at least half of the values name the part of another row.
    pub fn refer_to(self, part: usize) -> bool {
        let parts: BTreeSet<&str> = Self { column: part, ..self }.texts().collect();
        let others = self.rows.iter().filter(|row| row.cell(self.column).text != row.cell(part).text);
        let count = others.filter(|row| parts.contains(row.cell(self.column).text.as_str())).count();
        count > 0 && count * 2 >= self.cells().count()
    }
}

/// Parses a level such as `2`, `..2`, `L2`, `Level 2`, `2.0` or `++`.
pub fn level(text: &str) -> Option<u32> {
    const MARKS: [char; 8] = ['.', '…', '+', '-', '*', '>', '_', ' '];
    // A spreadsheet turns SAP's `.1` into `0.1`.
    let text = text.strip_suffix(".0").or_else(|| text.strip_prefix("0.")).unwrap_or(text);
    let rest = text.trim_start_matches(MARKS).trim_end_matches(['.', '级', '层']);
    if rest.is_empty() {
        return u32::try_from(text.chars().filter(|letter| *letter != ' ').count()).ok().filter(|count| *count > 0);
    }
    let (word, number) = rest.split_at(rest.find(|letter: char| letter.is_ascii_digit())?);
    let is_word = word.trim().is_empty() || LEVEL_LABELS.contains(&word.trim().to_lowercase());
    number.parse::<u16>().ok().filter(|_| is_word).map(u32::from)
}

/// Reads a cell as a number for comparisons only. An empty cell is 0.
pub fn amount(row: &Row, column: usize) -> Option<f64> {
    let text = &row.cell(column).text;
    if words::is_placeholder(text) {
        return Some(0.0);
    }
    let read = |mark| Style::fixed(mark).read(text.trim_start_matches(['-', '+'])).ok();
    let size = read(DecimalMark::Point).or_else(|| read(DecimalMark::Comma))?.value.approximate();
    Some(if text.starts_with('-') { -size } else { size })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn levels_are_parsed_in_their_common_spellings() {
        for text in ["2", "02", "..2", "0.2", "2.0", "L2", "Level 2", "++", "--2", "2级"] {
            assert_eq!(level(text), Some(2), "{text}");
        }
        for text in ["", "1.2", "M2", "top"] {
            assert_eq!(level(text), None, "{text}");
        }
    }
}
