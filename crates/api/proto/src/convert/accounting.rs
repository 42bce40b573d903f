//! Validation of accounting commands, and of the names, dates and metadata that queries also accept.

use std::borrow::Cow;

use jiff::civil::Date;
use unicode_normalization::UnicodeNormalization as _;

use super::keys::command_id;
use super::shape::{account, amount_or_zero, asset, line, optional_enum, user_data};
use super::{Invalid, Reason};
use crate::text::hidden_characters;
use crate::v1 as pb;
use counterfoil_core::command::{
    AccountDescription, AccountRef, Annotations, ClosePeriod, CreateAccount, DescribeAccount, IncreaseTransaction, Leg,
    PostTransaction, ReverseTransaction, Transaction, VoidTransaction,
};
use counterfoil_core::types::{AccountId, AccountName, AccountType, Amount, Day, Metadata, MetadataEntry};

type Validated<T> = Result<T, Invalid>;

/// The date of `Day(0)`.
pub(super) const EPOCH: Date = Date::constant(1970, 1, 1);

/// Validates an account name, and converts it to Unicode normalization form C, so that names which look the same are
/// the same.
///
/// # Errors
/// Returns [`Invalid`] if the text is empty or is not a valid name.
pub fn account_name(text: &str, field: &str) -> Validated<AccountName> {
    if text.is_empty() {
        return Err(Invalid::missing(field));
    }
    // Normalization shortens text by a factor of three at most, so longer text is invalid in any form.
    let needs_normalizing = !text.is_ascii() && text.len() <= 4 * AccountName::LEN_MAX;
    let text = if needs_normalizing { Cow::Owned(text.nfc().collect()) } else { Cow::Borrowed(text) };
    AccountName::new(&text).ok_or_else(|| {
        let message = format!(
            "must be at most {} bytes in at most {} colon-separated segments; a segment must not be empty, start or \
             end with a space, or contain control characters",
            AccountName::LEN_MAX,
            AccountName::SEGMENTS_MAX
        );
        Invalid::new(field, Reason::Malformed, message)
    })
}

/// Validates a prefix of account names. A final colon is ignored, and empty text becomes `None`.
///
/// # Errors
/// Returns [`Invalid`] if the text is not a valid name.
pub fn name_prefix(text: &str, field: &str) -> Validated<Option<AccountName>> {
    let prefix = text.strip_suffix(AccountName::SEPARATOR).filter(|rest| !rest.is_empty()).unwrap_or(text);
    (!text.is_empty()).then(|| account_name(prefix, field)).transpose()
}

/// Validates the name to give to an account. It must not be possible to mistake it for a number or for another name.
///
/// # Errors
/// Returns [`Invalid`] if the text is not a valid name, is a number or has invisible characters.
pub fn new_account_name(text: &str, field: &str) -> Validated<AccountName> {
    let name = account_name(text, field)?;
    // Tools read `id:7` as the number 7.
    let number = text.strip_prefix("id:").unwrap_or(text);
    if number.contains(|it: char| it.is_ascii_digit()) && number.parse::<f64>().is_ok() {
        return Err(Invalid::new(field, Reason::Malformed, "must not be a number, because accounts also have numbers"));
    }
    check_visible(&name, field).map(|()| name)
}

pub(super) fn check_visible(name: &AccountName, field: &str) -> Validated<()> {
    let Some((_, hidden)) = hidden_characters(name.as_str()).next() else { return Ok(()) };
    let message = format!("contains the invisible or direction-changing character U+{:04X}", u32::from(hidden));
    Err(Invalid::new(field, Reason::Malformed, message))
}

/// Validates a date in the form YYYY-MM-DD. Empty text becomes `None`.
///
/// # Errors
/// Returns [`Invalid`] if the text has another form or is not a day of the calendar.
pub fn date(text: &str, field: &str) -> Validated<Option<Day>> {
    if text.is_empty() {
        return Ok(None);
    }
    // The parser also accepts other forms of ISO 8601, and would silently drop a time of day.
    let has_form = text.len() == "YYYY-MM-DD".len() && text.as_bytes()[4] == b'-';
    let days = text.parse::<Date>().ok().filter(|_| has_form).and_then(|date| date.since(EPOCH).ok());
    let malformed = || Invalid::new(field, Reason::Malformed, "must be a valid date in the form YYYY-MM-DD");
    days.map(|days| Some(Day(days.get_days()))).ok_or_else(malformed)
}

pub(super) fn check_count(count: usize, max: usize, field: &str) -> Validated<()> {
    if count > max {
        return Err(Invalid::new(field, Reason::TooMany, format!("has {count} items, at most {max} are allowed")));
    }
    Ok(())
}

fn metadata(wire: &[pb::MetadataEntry]) -> Validated<Metadata> {
    check_count(wire.len(), Metadata::ENTRIES_MAX, "metadata")?;
    let entry = |wire: &pb::MetadataEntry| match wire.key.as_str() {
        "" => Err(Invalid::missing("key")),
        key => Ok(MetadataEntry { key: line(key, "key")?, value: line(&wire.value, "value")? }),
    };
    let entries = wire.iter().enumerate().map(|(index, it)| entry(it).map_err(|e| e.within_item("metadata", index)));
    Metadata::new(entries.collect::<Validated<_>>()?)
        .ok_or_else(|| Invalid::not_allowed("metadata", "has two entries with the same key"))
}

fn description(name: &str, kind: i32, entries: &[pb::MetadataEntry]) -> Validated<AccountDescription> {
    Ok(AccountDescription {
        name: (!name.is_empty()).then(|| new_account_name(name, "name")).transpose()?,
        kind: optional_enum(kind, AccountType::from_number, "type")?,
        metadata: metadata(entries)?,
    })
}

pub(super) fn open_account(wire: &pb::OpenAccount) -> Validated<CreateAccount> {
    let description = description(&wire.name, wire.r#type, &wire.metadata)?;
    description.name.as_ref().ok_or_else(|| Invalid::missing("name"))?;
    Ok(CreateAccount {
        account: AccountId(wire.account_id),
        issuer: wire.issuer || description.kind.is_some_and(AccountType::is_debit_normal),
        restricted: wire.restricted,
        user_data: user_data(&wire.user_data, "user_data")?,
        description: Some(Box::new(description)),
    })
}

pub(super) fn describe_account(wire: &pb::DescribeAccount) -> Validated<Box<DescribeAccount>> {
    let account = account(wire.account_id, "account_id")?;
    Ok(Box::new(DescribeAccount { account, description: description(&wire.name, wire.r#type, &wire.metadata)? }))
}

fn account_ref(name: &str, number: u64, [name_field, number_field]: [&str; 2]) -> Validated<AccountRef> {
    match (name, number) {
        (name, 0) => account_name(name, name_field).map(AccountRef::Name),
        ("", number) => Ok(AccountRef::Id(AccountId(number))),
        _ => Err(Invalid::not_allowed(number_field, &format!("cannot be combined with {name_field}"))),
    }
}

fn leg(wire: &pb::Leg) -> Validated<Leg> {
    Ok(Leg {
        debit: account_ref(&wire.debit_account, wire.debit_account_id, ["debit_account", "debit_account_id"])?,
        credit: account_ref(&wire.credit_account, wire.credit_account_id, ["credit_account", "credit_account_id"])?,
        asset: asset(wire.asset_id, "asset_id")?,
        amount: amount_or_zero(wire.amount, "amount")?,
        up_to: wire.up_to,
    })
}

pub(super) fn transaction(wire: &pb::Transaction) -> Validated<Transaction> {
    if wire.legs.is_empty() {
        return Err(Invalid::missing("legs"));
    }
    let legs_max = if wire.pending { Transaction::PENDING_LEGS_MAX } else { Transaction::LEGS_MAX };
    check_count(wire.legs.len(), legs_max, "legs")?;
    if !wire.pending && wire.expires_after_seconds != 0 {
        return Err(Invalid::not_allowed("expires_after_seconds", "is allowed only for pending transactions"));
    }
    if wire.pending && !wire.effective_date.is_empty() {
        let message = "is not allowed for a pending transaction: give the date when you post it";
        return Err(Invalid::not_allowed("effective_date", message));
    }
    let mut legs = Vec::with_capacity(wire.legs.len());
    for (index, wire) in wire.legs.iter().enumerate() {
        legs.push(leg(wire).map_err(|error| error.within_item("legs", index))?);
    }
    Ok(Transaction { legs, pending: wire.pending, expires_after: wire.expires_after_seconds })
}

fn amounts(wire: &[u64]) -> Validated<Vec<Amount>> {
    check_count(wire.len(), Transaction::LEGS_MAX, "amounts")?;
    wire.iter().map(|amount| amount_or_zero(*amount, "amounts")).collect()
}

pub(super) fn post_transaction(wire: &pb::PostTransaction) -> Validated<PostTransaction> {
    let transaction = command_id(&wire.transaction_id, "transaction_id")?;
    Ok(PostTransaction { transaction, amounts: amounts(&wire.amounts)?, keep_pending: wire.keep_pending })
}

pub(super) fn void_transaction(wire: &pb::VoidTransaction) -> Validated<VoidTransaction> {
    Ok(VoidTransaction { transaction: command_id(&wire.transaction_id, "transaction_id")? })
}

pub(super) fn increase_transaction(wire: &pb::IncreaseTransaction) -> Validated<IncreaseTransaction> {
    let transaction = command_id(&wire.transaction_id, "transaction_id")?;
    if wire.amounts.is_empty() && wire.expires_after_seconds == 0 {
        return Err(Invalid::new("amounts", Reason::Missing, "is required unless expires_after_seconds is set"));
    }
    Ok(IncreaseTransaction { transaction, amounts: amounts(&wire.amounts)?, expires_after: wire.expires_after_seconds })
}

pub(super) fn reverse_transaction(wire: &pb::ReverseTransaction) -> Validated<ReverseTransaction> {
    Ok(ReverseTransaction { original: command_id(&wire.original_id, "original_id")?, amounts: amounts(&wire.amounts)? })
}

pub(super) fn close_period(wire: &pb::ClosePeriod) -> Validated<ClosePeriod> {
    match date(&wire.through_date, "through_date")? {
        None if !wire.reopen => Err(Invalid::missing("through_date")),
        through => Ok(ClosePeriod { through, reopen: wire.reopen }),
    }
}

/// Validates the memo, reference, metadata and effective date of a command that has such fields.
#[inline]
pub(super) fn annotations(wire: &pb::command::Body) -> Validated<Option<Box<Annotations>>> {
    use pb::command::Body;
    let (field, memo, reference, entries, day): (_, &str, &str, &[_], &str) = match wire {
        Body::Transaction(it) => ("transaction", &it.memo, &it.reference, &it.metadata, &it.effective_date),
        Body::PostTransaction(it) => ("post_transaction", &it.memo, &it.reference, &it.metadata, &it.effective_date),
        Body::ReverseTransaction(it) => {
            ("reverse_transaction", &it.memo, &it.reference, &it.metadata, &it.effective_date)
        }
        Body::VoidTransaction(it) => ("void_transaction", &it.memo, "", &[], ""),
        Body::IncreaseTransaction(it) => ("increase_transaction", &it.memo, "", &[], ""),
        _ => return Ok(None),
    };
    let validate = || {
        Ok(Annotations {
            key: None,
            memo: line(memo, "memo")?,
            reference: line(reference, "reference")?,
            // Applying the entries as changes drops those with empty values.
            metadata: Metadata::default().updated(&metadata(entries)?).unwrap_or_default(),
            effective_date: date(day, "effective_date")?,
        })
    };
    let annotations = validate().map_err(|error: Invalid| error.within(field))?;
    Ok((annotations != Annotations::default()).then(|| Box::new(annotations)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::convert::wire_accounting::date_text;

    #[test]
    fn dates_have_one_form() {
        for (text, day) in [("1970-01-01", 0), ("1969-12-31", -1), ("2024-02-29", 19_782), ("9999-12-31", 2_932_896)] {
            assert_eq!((date(text, "date"), date_text(Day(day))), (Ok(Some(Day(day))), text.to_owned()));
        }
        for bad in ["2023-02-29", "2024-1-5", "20240105", "20240105T1", "2024-01-05T23:00:00Z", "05/01/2024", "éééé-1"]
        {
            assert!(date(bad, "date").is_err(), "{bad}");
        }
    }

    #[test]
    fn a_new_name_cannot_pose_as_a_number_or_another_name() {
        assert_eq!(new_account_name("cafe\u{301}", "name"), new_account_name("café", "name"));
        for good in ["1000 Cash", "2024:sales", "inf", "1000-01"] {
            assert!(new_account_name(good, "name").is_ok(), "{good}");
        }
        for bad in ["1000", "id:1000", "+5", "1e3", "10.5", "ca\u{200b}sh", "cash\u{202e}"] {
            assert!(new_account_name(bad, "name").is_err(), "{bad}");
        }
        assert_eq!(name_prefix("customers:", "prefix"), name_prefix("customers", "prefix"));
        assert!(name_prefix(":", "prefix").is_err());
    }
}
