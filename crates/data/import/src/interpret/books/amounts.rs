//! Parses signed amounts of money, such as `-$1,200.50`, `(1.200,50 €)`, `1200.50-` and `1200.50 CR`.

use crate::notation::numbers::{PLACES_MAX, format_finest, without_excess_places};
use crate::notation::{Decimal, DecimalMark, MINUS_SIGNS, Number, Style};
use crate::read::{Cell, Kind};

const EXPONENT_LETTERS: [char; 4] = ['e', 'E', 'ｅ', 'Ｅ'];

/// The decimal places that are kept of an amount that has too many to be represented.
pub const APPROXIMATE_PLACES: u32 = 9;

/// An amount as a cell shows it.
#[derive(Debug, PartialEq, Eq)]
pub struct Money<'a> {
    pub is_negative: bool,
    /// Whether the sign comes from the suffix CR (negative) or DR (positive).
    pub has_side: bool,
    pub value: Decimal,
    /// Whether the value was rounded to [`APPROXIMATE_PLACES`].
    pub is_approximate: bool,
    /// The currency symbol or code, or empty.
    pub symbol: &'a str,
}

/// Infers the decimal separator from a file's amounts.
pub fn style<'a>(specified: Option<DecimalMark>, cells: impl Iterator<Item = &'a Cell>) -> Style {
    let texts = cells.filter(|cell| cell.kind == Kind::Text).filter_map(|cell| split(&cell.text));
    // Do not infer the decimal separator from the CSV field separator. That guess can be wrong, and a wrong amount
    // cannot be removed from the ledger.
    Style::of(specified, None, texts.map(|[_, number, _]| number))
}

/// Parses an amount. The suffixes CR and DR mean a credit and a debit, unless `is_asset` reports that the suffix is an
/// asset code.
pub fn read(cell: &Cell, style: Style, is_asset: impl Fn(&str) -> bool) -> Result<Money<'_>, String> {
    let invalid = || format!("{:?} is not an amount", cell.text);
    let style = match cell.kind {
        Kind::Text => style,
        Kind::Number => Style::fixed(DecimalMark::Point),
        Kind::Date => return Err(invalid()),
    };
    let side = split_side(&cell.text).filter(|(_, suffix)| !is_asset(suffix));
    let [before, number, after] = split(side.map_or(&cell.text, |(rest, _)| rest)).ok_or_else(invalid)?;
    if has_dash_for_decimals(&cell.text) {
        return Err(format!(
            "{:?} has a dash after the decimal separator, which can mean no cents or a negative amount: write 120.00 \
             or -120.00",
            cell.text
        ));
    }
    let count = |signs: &[char]| before.matches(signs).count() + after.matches(signs).count();
    let is_negative = match (count(&MINUS_SIGNS), count(&['(', ')']), count(&['+'])) {
        (0, 0, 0) => side.is_some_and(|(_, suffix)| suffix.eq_ignore_ascii_case("CR")),
        _ if side.is_some() => return Err(format!("{:?} has both a sign and CR or DR: remove one", cell.text)),
        (0, 0, 1) => false,
        (1, 0, 0) => true,
        (0, 2, 0) if before.contains('(') && after.contains(')') => true,
        _ => return Err(invalid()),
    };

    let symbol = match (before.trim_matches(is_sign), after.trim_matches(is_sign)) {
        (symbol, "") | ("", symbol) => symbol,
        _ => return Err(invalid()),
    };
    if split_side(symbol).is_some_and(|(_, suffix)| !is_asset(suffix)) {
        return Err(format!("{}: CR or DR can only be its last word", invalid()));
    }
    let has_exponent = cell.kind == Kind::Text && number.contains(EXPONENT_LETTERS);
    let exact = style.read(number);
    let is_approximate = exact.is_err();
    let number = exact.or_else(|reason| approximate(number, style).ok_or(reason))?;
    if has_exponent {
        return Err(format!("{:?} has an exponent, so a spreadsheet may have rounded it: write all digits", cell.text));
    }
    let money = Money { is_negative, has_side: side.is_some(), value: number.value, is_approximate, symbol };
    if number.unit.is_empty() { Ok(money) } else { Err(invalid()) }
}

/// Returns whether a dash replaces the decimal places, as in the Swiss `120.–` and the German `120,-`.
fn has_dash_for_decimals(text: &str) -> bool {
    let end = text.trim_end_matches(|letter: char| !letter.is_numeric()).len();
    text[end..].strip_prefix(['.', ',']).is_some_and(|rest| rest.trim_start().starts_with(MINUS_SIGNS))
}

/// Splits off a final CR or DR, in any case and with an optional period. The end of a code such as IDR does not count.
fn split_side(text: &str) -> Option<(&str, &str)> {
    let text = text.strip_suffix('.').unwrap_or(text);
    let (rest, suffix) = text.split_at(text.trim_end_matches(char::is_alphabetic).len());
    ["CR", "DR"].iter().any(|side| suffix.eq_ignore_ascii_case(side)).then_some((rest, suffix))
}

/// Returns the text before the number, the number, and the text after it.
fn split(text: &str) -> Option<[&str; 3]> {
    let first = text.find(char::is_numeric)?;
    // A separator directly before the digits belongs to the number, unless it ends an abbreviation such as "Fr.".
    let start = text[..first].strip_suffix(['.', ',']).filter(|rest| !rest.ends_with(char::is_alphabetic));
    let start = start.map_or(first, str::len);
    let end = text.trim_end_matches(|letter: char| !letter.is_numeric()).len();
    Some([&text[..start], &text[start..end], text[end..].strip_prefix(['.', ',']).unwrap_or(&text[end..])])
}

impl Money<'_> {
    /// Returns the amount with its sign, at the finest scale.
    pub fn signed(&self) -> i128 {
        if self.is_negative { -self.value.at_finest_scale() } else { self.value.at_finest_scale() }
    }
}

/// Returns the currency symbol or code next to a number, or an empty text.
pub fn symbol(cell: &Cell) -> &str {
    let text = split_side(&cell.text).map_or(cell.text.as_str(), |(rest, _)| rest);
    let [before, _, after] = split(text).unwrap_or_default();
    [before, after].into_iter().map(|it| it.trim_matches(is_sign)).find(|it| !it.is_empty()).unwrap_or_default()
}

fn is_sign(letter: char) -> bool {
    letter.is_whitespace() || MINUS_SIGNS.contains(&letter) || "+()".contains(letter)
}

/// Reads a result of floating-point arithmetic, such as 99.99999999999999.
fn approximate(text: &str, style: Style) -> Option<Number> {
    let number = style.read(&without_excess_places(text, APPROXIMATE_PLACES + 1)).ok()?;
    let units = i128::from(number.value.rounded(APPROXIMATE_PLACES).ok()?);
    let value = Decimal::read(&format_finest(units * 10_i128.pow(PLACES_MAX - APPROXIMATE_PLACES))).ok()?;
    Some(Number { value, ..number })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(text: &str) -> Result<String, String> {
        let cell = Cell::text(text);
        let money = read(&cell, style(None, [&cell].into_iter()), |_| false)?;
        Ok(format!("{}{}{}", if money.is_negative { "-" } else { "" }, money.value, money.symbol))
    }

    #[test]
    fn signs_and_symbols_are_read_on_either_side() {
        for (text, expected) in [
            ("-$1,200.50", "-1200.5$"),
            ("$-45.10", "-45.1$"),
            ("$ (45.10)", "-45.1$"),
            ("(1.200,50 €)", "-1200.5€"),
            ("12.50-", "-12.5"),
            ("−.5", "-0.5"),
            ("+7 EUR", "7EUR"),
            ("JP¥-1,680,543", "-1680543JP¥"),
            ("Fr.5.20", "5.2Fr."),
            ("3. ACME", "3ACME"),
            ("3, ACME", "3ACME"),
            ("5.00 CR", "-5"),
            ("5.00DR", "5"),
            ("$1,200.50 Cr.", "-1200.5$"),
            ("7 EUR dr", "7EUR"),
            ("7 IDR", "7IDR"),
            ("7 SCR", "7SCR"),
        ] {
            assert_eq!(parsed(text).as_deref(), Ok(expected), "{text}");
        }
    }

    #[test]
    fn a_side_must_be_last_and_excludes_a_sign() {
        for (text, expected) in [("-5 CR", "both a sign"), ("(5) DR", "both a sign"), ("CR 5", "its last word")] {
            assert!(parsed(text).is_err_and(|error| error.contains(expected)), "{text}");
        }
    }

    #[test]
    fn a_dash_after_the_decimal_separator_is_not_a_sign() {
        for text in ["120.–", "CHF 120.-", "120,-", "120,-- €", "-120.-"] {
            assert!(parsed(text).is_err_and(|error| error.contains("write 120.00 or -120.00")), "{text}");
        }
    }

    #[test]
    fn only_a_numeric_cell_can_have_an_exponent() {
        for text in ["1.23457E+11", "5e3"] {
            assert!(parsed(text).is_err_and(|error| error.contains("has an exponent")), "{text}");
        }
        let cell = Cell { kind: Kind::Number, ..Cell::text("5e3") };
        let money = read(&cell, style(None, [&cell].into_iter()), |_| false).expect("an exact number");
        assert_eq!(money.value, Decimal::whole(5_000));
    }

    #[test]
    fn invalid_and_ambiguous_amounts_are_errors() {
        for text in ["n/a", "--5", "(5", "(-5)", "$5 EUR", "5 of 10", "1.2.3", "1,234", "1.234", "½"] {
            assert!(parsed(text).is_err(), "{text}");
        }
        assert_eq!(
            ["", "-", "$ -", "-5", "n/a"].map(|text| crate::map::books::roles::has_no_amount(&Cell::text(text))),
            [true, true, true, false, false]
        );
    }
}
