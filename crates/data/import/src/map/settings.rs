//! The settings that tell an import how to read files that are ambiguous.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use encoding_rs::Encoding;

use crate::base::{ImportError, list};
use crate::map::mapping::ColumnMapping;
use crate::map::pairs;
use crate::notation::{DateOrder, Decimal, DecimalMark};
use crate::read::encoding;
use crate::read::workbook::SHEET_SEPARATOR;

/// The value of `--sheet` that selects all worksheets.
pub const ALL_SHEETS: &str = "*";

/// The names that [`ReadSettings::set`] accepts, each with a description.
pub const READ_SETTINGS: &[(&str, &str)] = &[
    ("columns", "Column mapping as FIELD=HEADING pairs, such as part=Article,quantity=Pieces"),
    ("ignore-columns", "Headings of columns to ignore"),
    ("value", "Meanings of unknown values, such as Q2=blocked;Old=exclude;Ltrs=l"),
    ("fill-down", "Headings of columns whose empty cells repeat the cell above"),
    ("skip-rows", "Lines to ignore, such as 7,12-15"),
    ("keep-rows", "Lines to import although they are hidden, struck out, marked do-not-place or look like a total"),
    ("missing-quantity", "Quantity to use for rows without a quantity"),
    ("similar-rows", "merge or separate rows that have the same name or number but differ in another column"),
    ("sheet", "Worksheet to import, several as in A/B, or * for all"),
    ("table", "Numbers of the tables to import, or all"),
    ("decimal", "Decimal separator: point or comma"),
    ("date-order", "Order of day, month and year: dmy, mdy or ymd"),
    ("encoding", "Character encoding, such as windows-1251"),
];

/// How to treat rows that have the same name or number but differ in another column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SimilarRows {
    Merge,
    Separate,
}

/// What the user said that a value means.
#[derive(Debug, Clone)]
struct Meaning {
    text: String,
    /// Whether the value was looked up, in these settings or in a copy.
    is_used: Arc<AtomicBool>,
}

/// The settings for reading files. By default everything is inferred, and an ambiguity is an error.
#[derive(Debug, Clone, Default)]
pub struct ReadSettings {
    /// Explicit column assignments.
    pub columns: ColumnMapping,
    /// The worksheets to read, separated by `/`, or `*` for all that list parts.
    pub sheet: Option<String>,
    /// The decimal separator.
    pub decimal: Option<DecimalMark>,
    /// The order of day, month and year.
    pub date_order: Option<DateOrder>,
    /// The encoding of text files that are not UTF-8.
    pub encoding: Option<&'static Encoding>,
    /// Whether a node reads the files, which requires lower limits.
    pub is_upload: bool,
    /// The days per week on which the plant does not work.
    pub(crate) days_off: u32,
    /// The reading that earlier imports of the same books recorded, if there were any.
    pub(crate) recorded: Option<String>,
    pub(crate) ignored_columns: Vec<String>,
    /// The meanings that the user gave to values, by the lower-case value.
    values: BTreeMap<String, Meaning>,
    pub(crate) filled_columns: Vec<String>,
    pub(crate) skipped_rows: Selection,
    pub(crate) kept_rows: Selection,
    pub(crate) tables: Selection,
    pub(crate) missing_quantity: Option<Decimal>,
    pub(crate) similar_rows: Option<SimilarRows>,
}

impl ReadSettings {
    /// Returns what the user said that a value means.
    pub(crate) fn meaning(&self, text: &str) -> Option<&str> {
        let meaning = self.values.get(&text.to_lowercase())?;
        meaning.is_used.store(true, Ordering::Relaxed);
        Some(&meaning.text)
    }

    /// Returns a note about the `--value` options that have matched nothing. A mapping file can have such options.
    pub(crate) fn unused_values(&self) -> Option<String> {
        let unused = self.values.iter().filter(|it| !it.1.is_used.load(Ordering::Relaxed));
        let names = list(unused.map(|it| format!("{:?}", it.0)));
        (!names.is_empty())
            .then(|| format!("--value has no effect for {names}: it is misspelled, or the files do not require it"))
    }

    /// Returns the settings without the meanings of some columns, or `None` if no option gives them one.
    pub(crate) fn without_columns(&self, is_dropped: impl Fn(&str) -> bool) -> Option<Self> {
        self.columns.0.iter().map(|it| &it.1).chain(self.values.keys()).find(|it| is_dropped(it))?;
        let mut settings = self.clone();
        settings.columns.0.retain(|it| !is_dropped(&it.1));
        settings.values.retain(|name, _| !is_dropped(name));
        Some(settings)
    }

    /// Returns whether `--sheet` selects all worksheets, or lists several.
    pub(crate) fn has_several_sheets(&self) -> bool {
        self.sheet.as_ref().is_some_and(|names| names == ALL_SHEETS || names.contains(SHEET_SEPARATOR))
    }

    /// Returns the factor that the user gave to the amounts under a heading.
    pub(crate) fn factor(&self, heading: &str) -> Option<Decimal> {
        Decimal::read(self.meaning(heading)?).ok()
    }

    /// Sets one of the [`READ_SETTINGS`] from its text on the command line, or adds to it if it is a list. An empty
    /// value changes nothing.
    ///
    /// # Errors
    /// Returns [`ImportError::InvalidOption`] if the name or the value is invalid.
    pub fn set(&mut self, name: &str, value: &str) -> Result<(), ImportError> {
        let value = if name == "sheet" { value } else { value.trim() };
        let headings = || value.split(',').map(|heading| heading.trim().to_owned()).filter(|it| !it.is_empty());

        let expected =
            |option, forms: &str| ImportError::option(option, format!("expected {forms}, but found {value:?}"));
        match (name, value.to_lowercase().as_str()) {
            (_, "") => {}
            ("columns", _) => self.columns.extend(ColumnMapping::parse(value)?),
            ("ignore-columns", _) => self.ignored_columns.extend(headings()),
            ("value", _) => {
                for (text, meaning) in pairs::parse(value).ok_or_else(|| expected("--value", "VALUE=MEANING"))? {
                    let meaning = Meaning { text: meaning.trim().to_owned(), is_used: Arc::default() };
                    self.values.insert(text.trim().to_lowercase(), meaning);
                }
            }
            ("fill-down", _) => self.filled_columns.extend(headings()),
            ("skip-rows", _) => self.skipped_rows.add("--skip-rows", value)?,
            ("keep-rows", _) => self.kept_rows.add("--keep-rows", value)?,
            ("table", _) => self.tables.add("--table", value)?,
            ("missing-quantity", _) => {
                let quantity =
                    Decimal::read(value).map_err(|_| expected("--missing-quantity", "a number such as 1"))?;
                self.missing_quantity = Some(quantity);
            }
            ("similar-rows", "merge") => self.similar_rows = Some(SimilarRows::Merge),
            ("similar-rows", "separate") => self.similar_rows = Some(SimilarRows::Separate),
            ("similar-rows", _) => return Err(expected("--similar-rows", "merge or separate")),
            ("sheet", _) => self.sheet = Some(value.to_owned()),
            ("decimal", "point") => self.decimal = Some(DecimalMark::Point),
            ("decimal", "comma") => self.decimal = Some(DecimalMark::Comma),
            ("decimal", _) => return Err(expected("--decimal", "point or comma")),
            ("date-order", "dmy") => self.date_order = Some(DateOrder::DayFirst),
            ("date-order", "mdy") => self.date_order = Some(DateOrder::MonthFirst),
            ("date-order", "ymd") => self.date_order = Some(DateOrder::YearFirst),
            ("date-order", _) => return Err(expected("--date-order", "dmy, mdy or ymd")),
            ("encoding", _) => {
                self.encoding = Some(encoding::by_name(value).map_err(|it| ImportError::option("--encoding", it))?)
            }
            _ => return Err(ImportError::option("option", format!("{name:?} is not a setting for reading files"))),
        }
        Ok(())
    }
}

/// Line or table numbers, such as `3,5-7` or `all`. A prefix such as `bom.csv:` limits the numbers after it to one file
/// or worksheet.
#[derive(Debug, Clone, Default)]
pub struct Selection(Vec<(String, RangeInclusive<usize>)>);

impl Selection {
    fn add(&mut self, option: &'static str, text: &str) -> Result<(), ImportError> {
        let mut scope = "";
        for part in text.split(',') {
            let numbers;
            (scope, numbers) = part.rsplit_once(':').unwrap_or((scope, part));
            let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
            let range = match (first.trim().parse::<usize>(), last.trim().parse::<usize>()) {
                _ if numbers.trim() == "all" => 1..=usize::MAX,
                (Ok(first @ 1..), Ok(last)) if first <= last => first..=last,
                _ => {
                    let reason = format!("{part:?} is not a number such as 7, a range such as 12-15, or all");
                    return Err(ImportError::option(option, reason));
                }
            };
            self.0.push((scope.trim().to_owned(), range));
        }
        Ok(())
    }

    /// Returns whether some numbers have no prefix.
    pub fn has_unscoped(&self) -> bool {
        self.0.iter().any(|(scope, range)| scope.is_empty() && *range.end() < usize::MAX)
    }

    /// Returns the numbers that have a prefix.
    pub fn scoped(&self) -> Self {
        Self(self.0.iter().filter(|(scope, _)| !scope.is_empty()).cloned().collect())
    }

    /// Returns the numbers that apply to a worksheet of a file.
    pub fn of(&self, file: &str, sheet: &str) -> Numbers {
        let names = ["", file, file.rsplit(['/', '\\']).next().unwrap_or(file), sheet.trim()];
        let applies = |scope: &str| names.contains(&scope) || scope == format!("{file}:{}", sheet.trim());
        Numbers::new(self.0.iter().filter(|it| applies(&it.0)).map(|it| it.1.clone().into_inner()).collect())
    }
}

/// A set of line or table numbers.
#[derive(Debug, Clone, Default)]
pub struct Numbers(Vec<(usize, usize)>);

impl Numbers {
    fn new(mut ranges: Vec<(usize, usize)>) -> Self {
        ranges.sort_unstable();
        // Make the ends ascend too, so that a lookup is a binary search.
        let mut end = 0;
        for range in &mut ranges {
            end = range.1.max(end);
            range.1 = end;
        }
        Self(ranges)
    }

    pub fn union(&self, other: &Self) -> Self {
        Self::new(self.0.iter().chain(&other.0).copied().collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn contains(&self, number: usize) -> bool {
        self.0[..self.0.partition_point(|(first, _)| *first <= number)].last().is_some_and(|(_, last)| number <= *last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prefix_limits_numbers_to_a_file_or_worksheet() {
        let mut settings = ReadSettings::default();
        settings.set("skip-rows", "a.csv:2-9,3,12,Parts:4").expect("valid rows");
        let lines = |file, sheet| {
            let numbers = settings.skipped_rows.of(file, sheet);
            (1..20).filter(|line| numbers.contains(*line)).collect::<Vec<_>>()
        };
        assert_eq!(lines("lists/a.csv", ""), [2, 3, 4, 5, 6, 7, 8, 9, 12]);
        assert_eq!((lines("b.xlsx", "Parts"), lines("b.xlsx", "Notes")), (vec![4], vec![]));
    }

    #[test]
    fn every_setting_is_known_and_validated() {
        for (name, _) in READ_SETTINGS {
            let result = ReadSettings::default().set(name, "9-1");
            let accepts_text = ["ignore-columns", "fill-down", "sheet"].contains(name);
            let is_named = result.as_ref().is_err_and(|error| error.to_string().starts_with(&format!("--{name}")));
            assert!(if accepts_text { result.is_ok() } else { is_named }, "{name}: {result:?}");
        }
    }
}
