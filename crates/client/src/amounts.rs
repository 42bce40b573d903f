//! Numbers as people type them: with spaces around, and with commas between the thousands.

/// The number without what only people need.
///
/// # Errors
/// When its commas can mean two things, or mean a decimal point: what is wrong, and what was probably meant.
pub fn plain(text: &str) -> Result<String, String> {
    let text = text.trim();
    if !text.contains(',') {
        return Ok(text.to_owned());
    }
    let (whole, places) = text.split_once('.').unwrap_or((text, ""));
    let is_number = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let mut groups = whole.split(',');
    let first = groups.next().unwrap_or_default();
    let is_grouped = matches!(first.len(), 1..=3) && !first.starts_with('0') && is_number(first);
    let is_grouped =
        is_grouped && is_number(places) && groups.clone().all(|group| group.len() == 3 && is_number(group));
    let joined = text.replace(',', "");
    if is_grouped && (text.contains('.') || groups.count() > 1) {
        return Ok(joined);
    }
    let with_point = text.replace('.', "").replace(',', ".");
    if is_grouped {
        return Err(format!("{text:?} can mean {joined} or {with_point}: write it without the comma"));
    }
    match with_point.split_once('.') {
        Some((whole, places))
            if text.rfind(',') > text.rfind('.') && is_number(whole) && is_number(places) && !places.is_empty() =>
        {
            Err(format!("{text:?} has a comma where decimal places begin with a point: write {with_point}"))
        }
        _ => Err(format!("{text:?} has commas that are not between thousands")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commas_are_read_where_they_can_mean_one_thing() {
        for (text, number) in [
            ("187.30 ", "187.30"),
            ("\t5", "5"),
            ("1,000.50", "1000.50"),
            ("12,345,678", "12345678"),
            ("1,000.", "1000."),
            ("-1", "-1"),
        ] {
            assert_eq!(plain(text).as_deref(), Ok(number), "{text}");
        }
    }

    #[test]
    fn what_can_mean_two_things_is_told_with_what_it_can_mean() {
        for (text, meaning) in [
            ("1,000", "can mean 1000 or 1.000"),
            ("1,5", "write 1.5"),
            ("0,500", "write 0.500"),
            ("1.000,50", "write 1000.50"),
            ("1,00.5", "not between thousands"),
            ("1,00,000.5", "not between thousands"),
            ("1,000.5,0", "not between thousands"),
            (",", "not between thousands"),
        ] {
            let told = plain(text).expect_err(text);
            assert!(told.contains(meaning), "{told}");
        }
    }
}
