//! Reads the formatting of a workbook that changes what its cells mean: percentages, currencies and units in number
//! formats, struck-out text, indentation, merged cells and hidden rows.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{BufReader, Cursor};
use std::ops::Range;

use quick_xml::XmlVersion;
use quick_xml::events::{BytesStart, Event};

use crate::base::Question;
use crate::notation::{currencies, numbers, units};
use crate::read::table::{Cell, Kind};

pub type Archive<'a> = zip::ZipArchive<Cursor<&'a [u8]>>;

/// The number of spaces that one step of a cell's indentation counts as.
const INDENT_SPACES: u8 = 2;
/// The maximum length of a unit or currency in a number format.
const SUFFIX_BYTES_MAX: usize = 16;

/// The format of a cell.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CellFormat {
    /// The percent sign, currency or unit that is displayed with a number, or empty.
    suffix: String,
    /// The currency sign that the format declares, and its code if the format's locale gives one, or else the sign again.
    pub currency: Option<[String; 2]>,
    is_percentage: bool,
    indent: u8,
    is_bold: bool,
    is_struck: bool,
}

impl CellFormat {
    pub fn of_style(style: &calamine::Style) -> Self {
        let code = style.number_format.as_ref().map_or("", |format| &format.format_code);
        let indent = style.alignment.as_ref().and_then(|alignment| alignment.indent).unwrap_or(0);
        Self {
            indent: indent.saturating_mul(INDENT_SPACES),
            is_bold: style.font.as_ref().is_some_and(calamine::Font::is_bold),
            is_struck: style.font.as_ref().is_some_and(calamine::Font::has_strikethrough),
            ..Self::of_code(code)
        }
    }

    /// Parses a number format such as `0.0%`, `0" kg"` or `[$€-407]#,##0.00` (ECMA-376, part 1, 18.8.31).
    fn of_code(code: &str) -> Self {
        let (mut literal, mut is_percentage) = (String::new(), false);
        let mut currency = None;
        let mut letters = code.chars();
        while let Some(letter) = letters.next() {
            match letter {
                ';' => break,
                '%' => is_percentage = true,
                '"' => literal.extend(letters.by_ref().take_while(|letter| *letter != '"')),
                '\\' => literal.extend(letters.next()),
                '_' | '*' => drop(letters.next()),
                '[' => {
                    let inside: String = letters.by_ref().take_while(|letter| *letter != ']').collect();
                    let declaration = inside.strip_prefix('$').unwrap_or_default();
                    let (sign, locale) = declaration.split_once('-').unwrap_or((declaration, ""));
                    let code = currency_of(sign, locale);
                    // Templates from the United States are used for other dollars too.
                    let is_clear = code == "USD" || currencies::in_heading(sign) == Some(code);
                    literal.push_str(if is_clear { sign } else { code });
                    if !sign.is_empty() && code.len() <= SUFFIX_BYTES_MAX {
                        currency = Some([sign, code].map(str::to_owned));
                    }
                }
                // Ignore an unquoted dollar sign: in the built-in formats it means the currency of the user's locale,
                // not dollars.
                letter if !letter.is_ascii() => literal.push(letter),
                _ => {}
            }
        }
        let literal = if is_percentage { "%" } else { literal.trim() };
        let is_known = literal == "%" || units::is_known(literal) || currencies::in_heading(literal).is_some();
        let suffix = if is_known && literal.len() <= SUFFIX_BYTES_MAX { literal } else { "" };
        Self { suffix: suffix.to_owned(), currency, is_percentage, ..Self::default() }
    }

    /// Shows the format's currency in a number if its text would not distinguish it from that of another format.
    pub fn distinguish(&self, cell: &mut Cell, used: &BTreeSet<&[String; 2]>) {
        let Some([sign, code]) = &self.currency else { return };
        if used.iter().any(|[other_sign, other]| other != code && (other_sign == sign || self.suffix.is_empty())) {
            cell.text = format!("{} {code}", cell.text.trim_end_matches(&self.suffix).trim_end());
        }
    }

    /// Makes a cell's text say what the spreadsheet displays, without rounding it.
    pub fn apply(&self, cell: &mut Cell) {
        (cell.is_bold, cell.is_struck) = (self.is_bold, self.is_struck);
        cell.indent = cell.indent.saturating_add(self.indent);
        if cell.kind != Kind::Number || self.suffix.is_empty() {
            return;
        }
        let number = if self.is_percentage { numbers::without_exponent(&format!("{}e2", cell.text)) } else { None };
        let space = if self.suffix == "%" { "" } else { " " };
        cell.text = format!("{}{space}{}", number.as_ref().unwrap_or(&cell.text), self.suffix);
    }
}

/// Returns the currency of a locale if a sign can mean it, and otherwise the sign without marks of its direction.
fn currency_of<'a>(sign: &'a str, locale: &str) -> &'a str {
    let may_mean = |code: &&str| !sign.is_empty() && currencies::in_heading(sign).is_none_or(|it| it.contains(code));
    currencies::of_locale(locale).filter(may_mean).unwrap_or(sign.trim_matches(['\u{200e}', '\u{200f}']))
}

/// The formatting of a worksheet. Rows and columns are counted from 0.
#[derive(Debug, Default)]
pub struct Formatting {
    pub hidden: Vec<Range<u32>>,
    /// The rows and the first column of each merged region.
    pub merged: Vec<(Range<u32>, u32)>,
    /// The rows and columns of each formatted region. XLSX has none here, because its cells refer to their formats.
    pub formats: Vec<(Range<u32>, Range<u32>, CellFormat)>,
}

/// Calls `visit` for each element of an XML file in the archive. A missing file has no elements.
fn elements(
    archive: &mut Archive<'_>,
    path: &str,
    mut visit: impl FnMut(&str, &BytesStart<'_>),
) -> Result<(), Question> {
    let Ok(file) = archive.by_name(path) else { return Ok(()) };
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(file));
    reader.config_mut().check_end_names = false;
    let mut buffer = Vec::new();
    loop {
        match reader.read_event_into(&mut buffer).map_err(wrong)? {
            Event::Start(element) | Event::Empty(element) => visit(element.local_name().as_ref(), &element),
            Event::Eof => return Ok(()),
            _ => {}
        }
        buffer.clear();
    }
}

/// Returns an attribute's value, or an empty text.
fn attribute(element: &BytesStart<'_>, name: &str) -> String {
    let mut attributes = element.attributes();
    let found = attributes.with_checks(false).map_while(Result::ok).find(|it| it.key.local_name().as_ref() == name);
    found.and_then(|it| Some(it.normalized_value(XmlVersion::Implicit1_0).ok()?.into_owned())).unwrap_or_default()
}

fn span(start: u32, count: u32) -> Range<u32> {
    start..start.saturating_add(count)
}

/// Returns the row and column of a reference such as `B7`.
fn position(reference: &str) -> Option<(u32, u32)> {
    let (letters, digits) = reference.split_at(reference.find(|letter: char| !letter.is_ascii_uppercase())?);
    let add = |column: u32, letter: u8| column.checked_mul(26)?.checked_add(u32::from(letter - b'A') + 1);
    Some((digits.parse::<u32>().ok()?.checked_sub(1)?, letters.bytes().try_fold(0, add)?.checked_sub(1)?))
}

/// Returns the formatting of each worksheet in an XLSX workbook.
pub fn of_xlsx(archive: &mut Archive<'_>) -> Result<BTreeMap<String, Formatting>, Question> {
    let (mut names, mut paths) = (BTreeMap::new(), BTreeMap::new());
    elements(archive, "xl/workbook.xml", |tag, element| {
        names.extend((tag == "sheet").then(|| (attribute(element, "id"), attribute(element, "name"))));
    })?;
    elements(archive, "xl/_rels/workbook.xml.rels", |_, element| {
        let target = attribute(element, "Target");
        let path = target.strip_prefix('/').map_or_else(|| format!("xl/{target}"), str::to_owned);
        paths.extend(names.remove(&attribute(element, "Id")).map(|name| (path, name)));
    })?;
    let mut sheets = BTreeMap::new();
    for (path, name) in paths {
        let (mut sheet, mut line) = (Formatting::default(), 0_u32);
        elements(archive, &path, |tag, element| match tag {
            "row" => {
                line = attribute(element, "r").parse().unwrap_or(line.saturating_add(1));
                let is_hidden = matches!(attribute(element, "hidden").as_str(), "1" | "true");
                sheet.hidden.extend(is_hidden.then(|| span(line.saturating_sub(1), 1)));
            }
            "mergeCell" => {
                let reference = attribute(element, "ref");
                let ends = reference.split_once(':').and_then(|(first, last)| position(first).zip(position(last)));
                let ends = ends.filter(|(first, last)| first.0 < last.0);
                sheet.merged.extend(ends.map(|((first, column), (last, _))| (first..last.saturating_add(1), column)));
            }
            _ => {}
        })?;
        sheets.insert(name, sheet);
    }
    Ok(sheets)
}

/// Returns the formatting of each worksheet in an ODS workbook.
pub fn of_ods(archive: &mut Archive<'_>) -> Result<BTreeMap<String, Formatting>, Question> {
    let mut sheets: Vec<(String, Formatting)> = Vec::new();
    let mut styles: BTreeMap<String, CellFormat> = BTreeMap::new();
    let (mut style, mut rows, mut columns) = (String::new(), 0..0, 0..0);
    elements(archive, "content.xml", |tag, element| {
        let count = |name| attribute(element, name).parse().unwrap_or(1_u32);
        match (tag, sheets.last_mut()) {
            ("style", _) => style = attribute(element, "name"),
            ("text-properties", None) => {
                let format = styles.entry(std::mem::take(&mut style)).or_default();
                format.is_bold = attribute(element, "font-weight") == "bold";
                format.is_struck = !matches!(attribute(element, "text-line-through-style").as_str(), "" | "none");
            }
            ("table", _) => {
                sheets.push((attribute(element, "name"), Formatting::default()));
                rows = 0..0;
            }
            ("table-row", Some((_, sheet))) => {
                (rows, columns) = (span(rows.end, count("number-rows-repeated")), 0..0);
                let is_hidden = matches!(attribute(element, "visibility").as_str(), "collapse" | "filter");
                sheet.hidden.extend(is_hidden.then(|| rows.clone()));
            }
            ("table-cell" | "covered-table-cell", Some((_, sheet))) => {
                columns = span(columns.end, count("number-columns-repeated"));
                let (kind, spanned) = (attribute(element, "value-type"), count("number-rows-spanned"));
                sheet.merged.extend((spanned > 1).then(|| (span(rows.start, spanned), columns.start)));
                let name = attribute(element, "style-name");
                let mut format = styles.get(&name).filter(|_| !name.is_empty()).cloned().unwrap_or_default();
                format.is_percentage = kind == "percentage";
                format.suffix = if format.is_percentage { "%".to_owned() } else { attribute(element, "currency") };
                if !kind.is_empty() && format != CellFormat::default() && format.suffix.len() <= SUFFIX_BYTES_MAX {
                    sheet.formats.push((rows.clone(), columns.clone(), format));
                }
            }
            _ => {}
        }
    })?;
    Ok(sheets.into_iter().collect())
}

pub fn wrong(error: impl std::fmt::Display) -> Question {
    format!("cannot be read as a workbook: {error}").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_formats_add_their_percent_sign_unit_or_currency() {
        for (code, expected) in [
            ("General", "0.05"),
            ("0.0%", "5%"),
            ("0.00\"%\"", "0.05%"),
            ("0.0\" kg\"", "0.05 kg"),
            ("#,##0.00\\ [$€-407];[Red]-0", "0.05 €"),
            ("_(\"$\"* #,##0.00_)", "0.05 $"),
            ("\"Rev. \"0", "0.05"),
            ("[$R-1C09]\\ #,##0.00", "0.05 ZAR"),
            ("#,##0.00\\ [$kr-41D]", "0.05 SEK"),
            ("[$Q-100A]0.00", "0.05"),
            ("[$-41D]0.00", "0.05"),
            ("[$$-409]0.00", "0.05 $"),
            ("[$$-en-CA]0.00", "0.05 CAD"),
        ] {
            let mut cell = Cell::typed("0.05".to_owned(), Kind::Number);
            CellFormat::of_code(code).apply(&mut cell);
            assert_eq!(cell.text, expected, "{code}");
        }
    }

    #[test]
    fn currencies_that_look_alike_are_distinguished() {
        for (codes, expected) in [
            (["[$$-409]0", "[$$-1009]0"], ["5 USD", "5 CAD"]),
            (["[$$-409]0", "[$Q-100A]0"], ["5 $", "5 Q"]),
            (["[$$-409]0", "[$€-407]0"], ["5 $", "5 €"]),
            (["[$Ksh-441]0", "[$Ksh-441]0.0"], ["5", "5"]),
        ] {
            let formats = codes.map(CellFormat::of_code);
            let used = formats.iter().filter_map(|format| format.currency.as_ref()).collect();
            let show = |format: &CellFormat| {
                let mut cell = Cell::typed("5".to_owned(), Kind::Number);
                format.apply(&mut cell);
                format.distinguish(&mut cell, &used);
                cell.text
            };
            assert_eq!(formats.each_ref().map(show), expected);
        }
    }
}
