//! Parses compound option values in the form `ITEM=QUANTITY,name=value,flag`.

use crate::cli::CliError;

/// The name/value pairs after an item's quantity. A flag has an empty value.
pub type Settings<'a> = Vec<(&'a str, &'a str)>;

/// Splits `name=quantity,key=value,flag` into the name, the quantity and the settings.
pub fn split<'a>(option: &'static str, text: &'a str) -> Result<(&'a str, &'a str, Settings<'a>), CliError> {
    let (head, rest) = text.split_once(',').map_or((text, None), |(head, rest)| (head, Some(rest)));
    // Split at the last `=`: an item code may contain one, but a quantity cannot.
    let (name, quantity) = head
        .rsplit_once('=')
        .ok_or_else(|| CliError::Usage { option, reason: format!("{text:?} is not in the form ITEM=QUANTITY") })?;
    Ok((name, quantity, settings(option, rest)?))
}

/// Splits `key=value,flag` into settings. A repeated setting is an error, because one of its values would be ignored.
pub fn settings<'a>(option: &'static str, rest: Option<&'a str>) -> Result<Settings<'a>, CliError> {
    let mut settings = Settings::new();
    for part in rest.into_iter().flat_map(|rest| rest.split(',')) {
        let (name, value) = part.split_once('=').map_or((part.trim(), ""), |(name, value)| (name.trim(), value));
        // A supplier has a price for each of several quantities.
        let is_repeatable = (option, name) == ("--supplier", "price");
        if !is_repeatable && settings.iter().any(|(other, _)| *other == name) {
            return Err(CliError::Usage { option, reason: format!("the setting {name:?} is given more than once") });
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
    CliError::Usage { option, reason: format!("unknown setting {name:?}{hint}") }
}

/// Parses an unsigned integer.
pub fn number(option: &'static str, text: &str) -> Result<u32, CliError> {
    let reason = || format!("{text:?} is not a whole number from 0 to 4294967295");
    text.trim().parse().map_err(|_| CliError::Usage { option, reason: reason() })
}
