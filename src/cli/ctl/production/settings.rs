//! Parses compound option values in the form `ITEM=QUANTITY,name=value,flag`.

use crate::cli::ctl::base::CliError;

/// The name/value pairs after an item's quantity. A flag has an empty value.
pub type Settings<'a> = Vec<(&'a str, &'a str)>;

/// The names of the settings that can follow an item's quantity.
const ITEM_SETTINGS: [&str; 10] =
    ["due", "line", "loss", "lot", "multiple", "optional", "per", "planned", "price", "setup"];

fn name_of(part: &str) -> &str {
    part.split_once('=').map_or(part, |(name, _)| name)
}

/// Returns whether `name` has the form of a setting's name, although it may be misspelled.
fn is_word(name: &str) -> bool {
    !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-')
}

/// Splits `name=quantity,key=value,flag` into the name, the quantity and the settings. The name may contain commas and
/// `=`: the text is split at the first `=` that is followed by a number and then by nothing but settings.
pub fn split<'a>(option: &'static str, text: &'a str) -> Result<(&'a str, &'a str, Settings<'a>), CliError> {
    let is_setting = |part: &str| ITEM_SETTINGS.contains(&name_of(part).trim());
    let ends = text.match_indices(',').map(|(at, _)| at).chain([text.len()]);
    let mut readings = ends.filter_map(|end| {
        let (head, rest) = (&text[..end], text.get(end + 1..));
        let (name, quantity) = head.rsplit_once('=').filter(|(_, quantity)| !quantity.contains(','))?;
        (!head.rsplit_once(',').is_some_and(|(_, last)| is_setting(last))).then_some((name, quantity, rest))
    });
    let is_plausible = |(name, quantity, rest): &(&str, &str, Option<&str>)| {
        // If the name has no comma, accept any word after the quantity as a setting. Such a word is more likely a
        // misspelled setting than part of an item name that contains `=` and a comma.
        let follows = |part: &str| is_setting(part) || (!name.contains(',') && is_word(name_of(part)));
        quantity.trim_start().starts_with(|first: char| first.is_ascii_digit() || first == '.')
            && rest.is_none_or(|rest| rest.split(',').all(follows))
    };
    let (name, quantity, rest) = (readings.clone().find(is_plausible).or_else(|| readings.next()))
        .ok_or_else(|| CliError::usage(option, format!("{text:?} is not in the form ITEM=QUANTITY")))?;
    Ok((name, quantity, settings(option, rest)?))
}

/// Like [`split`], for a value that has no settings.
pub fn pair<'a>(option: &'static str, text: &'a str) -> Result<(&'a str, &'a str), CliError> {
    let (name, quantity, settings) = split(option, text)?;
    settings.first().map_or(Ok((name, quantity)), |(setting, _)| Err(unknown(option, setting)))
}

/// Parses a part of an option's value with a value parser.
pub fn parsed<T, E: std::fmt::Display>(
    option: &'static str,
    text: &str,
    parse: fn(&str) -> Result<T, E>,
) -> Result<T, CliError> {
    parse(text).map_err(|error| CliError::usage(option, format!("{text:?}: {error}")))
}

/// Splits `name,key=value,flag` into the name and the settings.
pub fn named<'a>(option: &'static str, text: &'a str) -> Result<(&'a str, Settings<'a>), CliError> {
    let (name, rest) = text.split_once(',').map_or((text, None), |(name, rest)| (name, Some(rest)));
    Ok((name, settings(option, rest)?))
}

/// Splits `key=value,flag` into settings. A repeated setting is an error, because one of its values would be ignored.
fn settings<'a>(option: &'static str, mut rest: Option<&'a str>) -> Result<Settings<'a>, CliError> {
    let mut settings = Settings::new();
    while let Some(text) = rest {
        // A supplier's code may contain commas: it extends to the next `name=`.
        let is_code = name_of(text).trim() == "code";
        let ends = |at: &usize| !is_code || text[at + 1..].split(',').next().is_some_and(|next| next.contains('='));
        let end = text.match_indices(',').map(|(at, _)| at).find(ends).unwrap_or(text.len());
        let part = &text[..end];
        rest = text.get(end + 1..);
        let (name, value) = part.split_once('=').map_or((part.trim(), ""), |(name, value)| (name.trim(), value));
        // A supplier has a price for each of several quantities.
        let is_repeatable = option.ends_with("-supplier") && name == "price";
        if !is_repeatable && settings.iter().any(|(other, _)| *other == name) {
            return Err(CliError::usage(option, format!("the setting {name:?} is given more than once")));
        }
        settings.push((name, value));
    }
    Ok(settings)
}

/// Returns the usage error for an unknown setting.
pub fn unknown(option: &'static str, name: &str) -> CliError {
    // A name that starts with a digit is probably the rest of a number with a comma in it.
    let hint =
        if name.starts_with(|letter: char| letter.is_ascii_digit()) { "; write numbers without commas" } else { "" };
    CliError::usage(option, format!("unknown setting {name:?}{hint}"))
}

/// Parses an unsigned integer.
pub fn number(option: &'static str, text: &str) -> Result<u32, CliError> {
    let reason = || format!("{text:?} is not a whole number from 0 to 4294967295");
    text.trim().parse().map_err(|_| CliError::usage(option, reason()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_may_contain_commas_and_equals_signs() {
        for name in ["GLUE", "Screw,-M3", "Screw, M3", "R=10k, 1%", "Cable, L=2m, red", "a=b", "1,2", "六角螺栓", "=,="]
        {
            assert_eq!(split("--line", &format!("{name}=2box")).expect(name), (name, "2box", Vec::new()));
            let settings = vec![("due", "2027-01-04"), ("optional", "")];
            let text = format!("{name}=.5,due=2027-01-04, optional");
            assert_eq!(split("--line", &text).expect(name), (name, ".5", settings));
        }
    }

    #[test]
    fn mistakes_are_not_read_as_part_of_the_name() {
        assert_eq!(split("--line", "GLUE=1,los=2").expect("a line"), ("GLUE", "1", vec![("los", "2")]));
        assert_eq!(split("--line", "GLUE=1,5").expect("a line"), ("GLUE", "1", vec![("5", "")]));
        assert_eq!(split("--line", "GLUE=x,loss=2").expect("a line"), ("GLUE", "x", vec![("loss", "2")]));
        assert!(split("--line", "GLUE,loss=2").is_err());
    }

    #[test]
    fn a_suppliers_code_may_contain_commas() {
        let read = settings("--supplier", Some("code=74HC04D,653,price=1,price=2@5")).expect("settings");
        assert_eq!(read, [("code", "74HC04D,653"), ("price", "1"), ("price", "2@5")]);
        for name in ["lead_days", "Price", "lead days", "min2"] {
            let text = format!("code=W-17,B,{name}=5");
            assert_eq!(settings("--supplier", Some(&text)).expect(name), [("code", "W-17,B"), (name, "5")]);
        }
    }
}
