//! Parses numbers in regional formats, such as `1,234.50`, `1.234,50` and `1 234,5 m`.
//!
//! The decimal separator is inferred from the number itself or from the other numbers in its file. An ambiguous number
//! is an error, because a wrong guess would be off by a factor of 1,000.

use counterfoil_vocabulary::decimal::{self, DecimalError};

pub const MINUS_SIGNS: [char; 3] = ['-', '−', '–'];
/// The maximum scale of an asset.
pub const PLACES_MAX: u32 = 12;
/// The maximum absolute value of an exponent.
const EXPONENT_MAX: i64 = 30;
/// The number of digits between thousands separators.
const GROUP: usize = 3;
/// The maximum length of a unit after a number.
const UNIT_LETTERS_MAX: usize = 12;

/// A non-negative decimal number without trailing zeros.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Decimal {
    units: u64,
    places: u32,
}

impl Decimal {
    pub const ONE: Self = Self { units: 1, places: 0 };

    /// Parses a number that uses a decimal point.
    pub fn read(text: &str) -> Result<Self, DecimalError> {
        let text = if text.contains('.') { text.trim_end_matches('0') } else { text };
        let places = text.split_once('.').map_or(0, |(_, places)| places.len());
        let scale = u8::try_from(places).ok().filter(|scale| u32::from(*scale) <= PLACES_MAX);
        let scale = scale.ok_or(DecimalError::ExcessDigits { scale: PLACES_MAX as u8 })?;
        Ok(Self { units: decimal::parse(text, scale)?, places: scale.into() })
    }

    /// Creates a whole number.
    pub fn whole(units: u64) -> Self {
        Self { units, places: 0 }
    }

    /// Returns the number of decimal places.
    pub fn places(self) -> u32 {
        self.places
    }

    pub fn is_zero(self) -> bool {
        self.units == 0
    }

    /// Converts to the smallest unit of `scale`. Fails if the result is inexact or exceeds the maximum amount.
    pub fn at(self, scale: u32) -> Result<u64, DecimalError> {
        let excess = DecimalError::ExcessDigits { scale: u8::try_from(scale).unwrap_or(u8::MAX) };
        let missing = scale.checked_sub(self.places).ok_or(excess)?;
        let units = 10_u64.checked_pow(missing).and_then(|power| self.units.checked_mul(power));
        units.filter(|units| i64::try_from(*units).is_ok()).ok_or(DecimalError::Overflow)
    }

    /// Converts to a number with [`PLACES_MAX`] decimal places, which is always exact.
    pub fn at_finest_scale(self) -> i128 {
        i128::from(self.units) * 10_i128.pow(PLACES_MAX - self.places)
    }

    /// Converts to the smallest unit of `scale`, rounding half up.
    pub fn rounded(self, scale: u32) -> Result<u64, DecimalError> {
        match self.places.checked_sub(scale) {
            Some(excess @ 1..) => {
                let power = 10_u64.pow(excess);
                Ok(self.units / power + u64::from(self.units % power >= power / 2))
            }
            _ => self.at(scale),
        }
    }

    /// Returns the product, or `None` if it is too large or has too many decimal places.
    pub fn times(self, other: Self) -> Option<Self> {
        let digits = (u128::from(self.units) * u128::from(other.units)).to_string();
        Self::read(&moved(&digits, "", -i64::from(self.places + other.places))).ok()
    }

    /// Returns the quotient, if it is exact.
    pub fn divided_by(self, other: Self) -> Option<Self> {
        let finest = self.at_finest_scale().checked_mul(10_i128.pow(other.places))?.checked_div(other.units.into())?;
        Self::read(&format_finest(finest)).ok().filter(|quotient| quotient.times(other) == Some(self))
    }

    /// Returns the nearest floating-point number, for comparisons that allow for rounding.
    pub fn approximate(self) -> f64 {
        self.units as f64 / 10_f64.powf(self.places.into())
    }

    /// Returns the sum, or `None` on overflow.
    pub fn plus(self, other: Self) -> Option<Self> {
        let places = self.places.max(other.places);
        let units = self.at(places).ok()?.checked_add(other.at(places).ok()?)?;
        // Parse again to remove trailing zeros: 0.5 + 0.5 has no decimal places.
        Self::read(&Self { units, places }.to_string()).ok()
    }
}

impl std::fmt::Display for Decimal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&decimal::format(self.units.into(), u8::try_from(self.places).unwrap_or(u8::MAX)))
    }
}

/// The decimal separator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DecimalMark {
    /// A point: `0.25`, and `1,234` is 1234.
    Point,
    /// A comma: `0,25`, and `1.234` is 1234.
    Comma,
}

impl DecimalMark {
    fn letter(self) -> char {
        match self {
            Self::Point => '.',
            Self::Comma => ',',
        }
    }

    fn other(self) -> Self {
        match self {
            Self::Point => Self::Comma,
            Self::Comma => Self::Point,
        }
    }
}

/// A number with its unit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Number {
    pub value: Decimal,
    /// The unit or currency, or empty.
    pub unit: String,
}

/// The components of a number's text.
struct RawNumber {
    /// Digits, points and commas.
    digits: String,
    exponent: i64,
    unit: String,
}

impl RawNumber {
    fn read(text: &str) -> Option<Self> {
        // Map full-width characters, typed on East Asian keyboards, to ASCII.
        let narrow = |letter: char| match letter {
            '\u{ff01}'..='\u{ff5e}' => char::from_u32(letter as u32 - 0xfee0).unwrap_or(letter),
            letter if letter.is_whitespace() => ' ',
            letter => letter,
        };
        let text: Vec<char> = text.chars().map(narrow).collect();
        let begin = text.iter().position(|letter| letter.is_ascii_digit())?;
        let begin = begin - usize::from(begin > 0 && matches!(text[begin - 1], '.' | ','));
        let before: String = text[..begin].iter().collect::<String>().trim().to_owned();
        let (mut digits, mut index) = (String::new(), begin);
        while let Some(letter) = text.get(index) {
            let group = || text[index + 1..].iter().take_while(|letter| letter.is_ascii_digit()).count() == GROUP;
            match letter {
                '0'..='9' | '.' | ',' => digits.push(*letter),
                ' ' | '\'' | '’' if group() => {}
                _ => break,
            }
            index += 1;
        }
        let rest: String = text[index..].iter().collect();
        let raised = rest.strip_prefix(['e', 'E']).and_then(|power| power.parse::<i64>().ok());
        let exponent = raised.unwrap_or(0);
        let suffix = if raised.is_some() { "" } else { rest.trim() };
        let unit = match (before.as_str(), suffix) {
            ("", unit) => unit,
            // Only a currency can precede the number.
            (currency, "") if is_currency(currency) => currency,
            _ => return None,
        };
        let is_unit =
            unit.chars().count() <= UNIT_LETTERS_MAX && !unit.contains(|letter: char| letter.is_ascii_digit());
        let is_in_range = (-EXPONENT_MAX..=EXPONENT_MAX).contains(&exponent);
        (is_unit && is_in_range).then(|| Self { digits, exponent, unit: unit.to_owned() })
    }

    /// Returns what this number reveals about the decimal separator.
    fn mark(&self) -> MarkEvidence {
        let count = |letter| self.digits.matches(letter).count();
        let (mark, times) = match (self.digits.rfind('.'), self.digits.rfind(',')) {
            (None, None) => return MarkEvidence::Whole,
            (Some(point), Some(comma)) => {
                return MarkEvidence::One(if point > comma { DecimalMark::Point } else { DecimalMark::Comma });
            }
            (Some(_), None) => (DecimalMark::Point, count('.')),
            (None, Some(_)) => (DecimalMark::Comma, count(',')),
        };
        let (whole, places) = self.digits.rsplit_once(mark.letter()).unwrap_or_default();
        match times {
            1 if places.len() == GROUP && (1..=GROUP).contains(&whole.len()) && !whole.starts_with('0') => {
                MarkEvidence::Either
            }
            1 => MarkEvidence::One(mark),
            _ => MarkEvidence::One(mark.other()),
        }
    }

    /// Returns the number with a decimal point and no grouping, or `None` if it is invalid with `mark` as the decimal
    /// separator.
    fn plain(&self, mark: DecimalMark) -> Option<String> {
        let (whole, places) = self.digits.split_once(mark.letter()).unwrap_or((&self.digits, ""));
        let mut groups = whole.split(mark.other().letter());
        let first = groups.next().unwrap_or_default();
        let rest: Vec<&str> = groups.collect();
        let grouped = rest.is_empty() || (1..=GROUP).contains(&first.len()) && !first.starts_with('0');
        let all_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let is_one =
            grouped && rest.iter().all(|group| group.len() == GROUP && all_digits(group)) && all_digits(places);
        is_one.then(|| moved(&[first, &rest.concat()].concat(), places, self.exponent))
    }
}

/// The evidence that one number gives about the decimal separator.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MarkEvidence {
    Whole,
    One(DecimalMark),
    Either,
}

fn is_currency(text: &str) -> bool {
    let is_sign = |letter: char| "$€£¥₹₽₩₺₴₪฿元円".contains(letter);
    text.chars().any(is_sign) && text.chars().count() <= GROUP
        || text.len() == GROUP && text.bytes().all(|it| it.is_ascii_uppercase())
}

/// Shifts the decimal point by `exponent`, and removes leading and trailing zeros.
fn moved(whole: &str, places: &str, exponent: i64) -> String {
    let digits = [whole, places].concat();
    let point = whole.len() as i64 + exponent;
    let (before, after) = match usize::try_from(point) {
        Err(_) | Ok(0) => (String::new(), format!("{}{digits}", "0".repeat(point.unsigned_abs() as usize))),
        Ok(point) if point >= digits.len() => (format!("{digits:0<point$}"), String::new()),
        Ok(point) => (digits[..point].to_owned(), digits[point..].to_owned()),
    };
    let (before, after) = (before.trim_start_matches('0'), after.trim_end_matches('0'));
    let before = if before.is_empty() { "0" } else { before };
    if after.is_empty() { before.to_owned() } else { format!("{before}.{after}") }
}

/// Expands scientific notation such as `-1.5e3`.
pub fn without_exponent(text: &str) -> Option<String> {
    let (sign, text) = text.strip_prefix('-').map_or(("", text), |text| ("-", text));
    let (digits, exponent) = text.split_once('e')?;
    let (whole, places) = digits.split_once('.').unwrap_or((digits, ""));
    Some(format!("{sign}{}", moved(whole, places, exponent.parse().ok()?)))
}

/// The number format of one file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Style {
    /// The separator that the user specified. It overrides all inference.
    specified: Option<DecimalMark>,
    /// The separator inferred from the file's numbers.
    inferred: Option<DecimalMark>,
}

impl Style {
    pub fn fixed(mark: DecimalMark) -> Self {
        Self { specified: Some(mark), inferred: None }
    }

    /// Infers the format from all numbers in a file. In a comma-separated file, the point in an ambiguous number such
    /// as `1.234` is taken as a decimal point. Such files rarely use decimal commas, because every fractional number
    /// would have to be quoted.
    pub fn of<'a>(
        specified: Option<DecimalMark>,
        separator: Option<char>,
        texts: impl Iterator<Item = &'a str>,
    ) -> Self {
        let (mut point, mut comma) = (false, false);
        for written in texts.filter_map(RawNumber::read) {
            match written.mark() {
                MarkEvidence::One(DecimalMark::Point) => point = true,
                MarkEvidence::One(DecimalMark::Comma) => comma = true,
                MarkEvidence::Either if separator == Some(',') && written.digits.contains('.') => point = true,
                MarkEvidence::Whole | MarkEvidence::Either => {}
            }
        }
        let inferred = match (point, comma) {
            (true, false) => Some(DecimalMark::Point),
            (false, true) => Some(DecimalMark::Comma),
            _ => None,
        };
        Self { specified, inferred }
    }

    /// Returns the name of the separator that is assumed for a number such as `1,234`, which could use either.
    pub fn assumed(self, text: &str) -> Option<&'static str> {
        let mark = self.inferred.filter(|_| self.specified.is_none() && text.contains(['.', ',']))?;
        let name = if mark == DecimalMark::Point { "point" } else { "comma" };
        (RawNumber::read(text)?.mark() == MarkEvidence::Either).then_some(name)
    }

    /// Parses one of the file's numbers.
    pub fn read(self, text: &str) -> Result<Number, String> {
        let no_number = || format!("{text:?} is not a number");
        if text.trim_start().starts_with(['-', '−', '(']) {
            return Err(format!("{text:?} is negative"));
        }
        let written = RawNumber::read(text).ok_or_else(no_number)?;
        let mark = match (self.specified, written.mark(), self.inferred) {
            (Some(mark), _, _) | (None, MarkEvidence::One(mark), _) | (None, MarkEvidence::Either, Some(mark)) => mark,
            (None, MarkEvidence::Whole, _) => DecimalMark::Point,
            (None, MarkEvidence::Either, None) => {
                let [one, other] =
                    [DecimalMark::Point, DecimalMark::Comma].map(|mark| written.plain(mark).unwrap_or_default());
                return Err(format!("{text:?} can be {one} or {other}: specify --decimal point or --decimal comma"));
            }
        };
        let plain = written.plain(mark).ok_or_else(no_number)?;
        let value = Decimal::read(&plain).map_err(|error| format!("{text:?}: {error}"))?;
        Ok(Number { value, unit: written.unit })
    }
}

/// Formats a number that has [`PLACES_MAX`] decimal places, without trailing zeros.
pub fn format_finest(number: i128) -> String {
    decimal::format(number, PLACES_MAX as u8).trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Rounds a number that has too many decimal places only because of a floating-point error: 58.599999999999994.
pub fn without_float_error(text: &str) -> Option<String> {
    const RELATIVE_ERROR_MAX: f64 = 1e-13;
    let mark = if text.contains(',') { "," } else { "." };
    text.split_once(mark).filter(|(_, places)| places.trim_end_matches('0').len() > PLACES_MAX as usize)?;
    let value: f64 = text.replace(mark, ".").parse().ok()?;
    let rounded = format!("{value:.6}");
    let error = (rounded.parse::<f64>().ok()? - value).abs();
    (value < 1e6 && error <= value * RELATIVE_ERROR_MAX).then(|| rounded.replace('.', mark))
}

/// Truncates a computed number such as 1.55555555555556.
pub fn without_excess_places(text: &str, places_max: u32) -> String {
    let start = text.rfind(['.', ',']).map_or(text.len(), |mark| mark + 1);
    let places = text[start..].bytes().take_while(u8::is_ascii_digit).count();
    [&text[..start + places.min(places_max as usize)], &text[start + places..]].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses `text` in a file that also contains `others`.
    fn read(text: &str, others: &[&str], separator: char) -> Result<(String, String), String> {
        let texts = others.iter().copied().chain([text]);
        let number = Style::of(None, Some(separator), texts).read(text)?;
        Ok((number.value.to_string(), number.unit))
    }

    #[test]
    fn regional_number_formats_are_parsed() {
        for (text, value, unit) in [
            ("12", "12", ""),
            ("3.00000", "3", ""),
            ("0,25", "0.25", ""),
            ("1,234.50", "1234.5", ""),
            ("1.234,50 €", "1234.5", "€"),
            ("1 234,5 m", "1234.5", "m"),
            ("1'234.5", "1234.5", ""),
            ("1,234,567", "1234567", ""),
            ("$ 0.0042", "0.0042", "$"),
            ("USD 12", "12", "USD"),
            ("1.80E+01", "18", ""),
            ("1.1e-05", "0.000011", ""),
            (".5", "0.5", ""),
            ("0.125", "0.125", ""),
            ("1\u{ff12}.\u{ff15}", "12.5", ""),
            ("5%", "5", "%"),
        ] {
            assert_eq!(read(text, &[], ';'), Ok((value.to_owned(), unit.to_owned())), "{text}");
        }
    }

    #[test]
    fn an_ambiguous_separator_is_inferred_or_reported() {
        let value = |text, others: &[&str], separator| read(text, others, separator).map(|(value, _)| value);
        assert_eq!(value("1,234", &["12.50"], ',').as_deref(), Ok("1234"));
        assert_eq!(value("1.234", &["12,50"], ';').as_deref(), Ok("1234"));
        assert_eq!(value("1.234", &["0.5"], ';').as_deref(), Ok("1.234"));
        assert_eq!(value("1.500", &[], ',').as_deref(), Ok("1.5"), "a decimal comma would need quotes");
        for (text, others, separator) in [("1,234", &[][..], ','), ("1.234", &[], ';'), ("1,234", &["0,5", "0.5"], ';')]
        {
            let error = value(text, others, separator).expect_err(text);
            assert!(error.contains("can be 1234 or 1.234") || error.contains("can be 1.234 or 1234"), "{error}");
        }
        let specified = Style::of(Some(DecimalMark::Comma), Some(';'), std::iter::empty());
        assert_eq!(specified.read("1,234").map(|number| number.value.to_string()).as_deref(), Ok("1.234"));
        assert!(specified.read("12.5").is_err(), "the separator was specified as a comma");
    }

    #[test]
    fn invalid_numbers_are_errors() {
        for text in [
            "",
            "n/a",
            "about 5",
            "4 x 100",
            "1,2,3",
            "12.5.5",
            "#N/A",
            "NaN",
            "1e99",
            "5 of 10",
            "1e-9223372036854775808",
        ] {
            assert!(read(text, &[], ';').is_err(), "{text}");
        }
        assert!(read("-5", &[], ';').is_err_and(|error| error.contains("is negative")));
    }

    #[test]
    fn decimals_are_added_and_rounded_exactly() {
        let decimal = |text| Decimal::read(text).expect(text);
        assert_eq!(decimal("0.5").plus(decimal("0.5")), Some(Decimal::ONE));
        assert_eq!(decimal("1.25").plus(decimal("2")).map(|sum| sum.to_string()).as_deref(), Some("3.25"));
        assert_eq!(
            (decimal("0.0049").rounded(2), decimal("0.005").rounded(2), decimal("7").rounded(2)),
            (Ok(0), Ok(1), Ok(700))
        );
        assert_eq!((decimal("10.12500").at(3), decimal("0.5").at(0).is_err()), (Ok(10_125), true));
        assert!(decimal("9300000000000000000").at(0).is_err(), "exceeds the maximum balance");
    }
}
