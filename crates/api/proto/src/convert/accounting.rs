//! The mappings of accounting, and the validation of the names and dates that queries also accept.

use std::borrow::Cow;

use jiff::Span;
use jiff::civil::Date;
use unicode_normalization::UnicodeNormalization as _;

use super::prelude::*;
use crate::text::hidden_characters;

/// The date of `Day(0)`.
const EPOCH: Date = Date::constant(1970, 1, 1);

two_way! {
    |wire, it|
    DescribeAccount { account_id: account }
    incoming { description: description(&wire.name, wire.r#type, &wire.metadata)? }
    outgoing {
        name: it.description.name.to_wire(),
        r#type: it.description.kind.to_wire(),
        metadata: it.description.metadata.to_wire(),
    };
    MetadataEntry { key = non_empty_line, value };

    // The unmapped fields are the command's annotations.
    Transaction {
        legs = legs(wire.pending),
        pending = pending(wire),
        expires_after_seconds: expires_after,
        conditions = counted_list(Transaction::CONDITIONS_MAX),
        force,
        allow_deficit,
    }
    unmapped { memo, reference, metadata, effective_date };
    PostTransaction { transaction_id: transaction, amounts = amounts, keep_pending }
    unmapped { memo, reference, metadata, effective_date };
    ReverseTransaction { original_id: original, amounts = amounts, force }
    unmapped { memo, reference, metadata, effective_date };
    VoidTransaction { transaction_id: transaction } unmapped { memo };
    IncreaseTransaction { transaction_id: transaction, amounts = amounts, expires_after_seconds: expires_after }
    unmapped { memo }
    check increases_something;

    Leg {
        debit_account: debit = account_ref(wire.debit_account_id),
        credit_account: credit = account_ref(wire.credit_account_id),
        asset_id: asset,
        amount = or_zero,
    }
    incoming { terms: leg_terms(wire)? }
    outgoing {
        debit_account_id: it.debit.to_wire(),
        credit_account_id: it.credit.to_wire(),
        up_to: it.terms.up_to,
        takes_rest: it.terms.takes_rest,
        from_proceeds: it.terms.from_proceeds,
    };

    BalanceCondition {
        account_id: account, asset_id: asset, version, available_min, available_max, posted_min, posted_max,
    } check is_satisfiable;

    ClosePeriod { through_date: through, reopen } check closing_has_date;
    MarkClosingEntry { entry_id: entry, ordinary };
}

one_way! {
    |it|
    Annotations { key, memo, reference, metadata, effective_date };
    AccountDescribed {
        account_id: account,
        name: description.name,
        r#type: description.kind,
        metadata: description.metadata,
    };
    LegChanged {
        transaction_id: transaction,
        leg,
        change,
        debit_account_id: debit,
        credit_account_id: credit,
        asset_id: asset,
        amount,
        posted,
        held,
        expires_at,
        forced,
        in_deficit,
        from_proceeds,
    };
    LegReversed {
        original_id: original,
        leg,
        debit_account_id: debit,
        credit_account_id: credit,
        asset_id: asset,
        reversed,
    };
    PeriodClosed { through_date: through };
    ClosingEntryMarked { entry_id: entry, entry_sequence: first, ordinary };
}

scalars!(String: Day; |wire, field| required(date(wire, field)?, field); |it| date_text(*it));
scalars!(String: AccountRef; |it| if let Self::Name(name) = it { name.to_wire() } else { String::new() });
scalars!(u64: AccountRef; |it| if let Self::Id(id) = it { id.0 } else { 0 });
scalars!(Vec<pb::MetadataEntry>: Metadata; |it| it.entries().to_wire());

impl FromWire<pb::OpenAccount> for CreateAccount {
    fn from_wire(wire: &pb::OpenAccount, field: &str) -> Validated<Self> {
        open_account(wire).map_err(|error| error.within(field))
    }
}

impl ToWire<pb::OpenAccount> for CreateAccount {
    fn to_wire(&self) -> pb::OpenAccount {
        let description = self.description.as_deref().cloned().unwrap_or_default();
        let pb::CreateAccount { account_id, issuer, restricted, user_data } = self.to_wire();
        let pb::DescribeAccount { name, r#type, metadata, .. } =
            DescribeAccount { account: self.account, description }.to_wire();
        pb::OpenAccount { name, r#type, metadata, account_id, issuer, restricted, user_data }
    }
}

fn open_account(wire: &pb::OpenAccount) -> Validated<CreateAccount> {
    let description = description(&wire.name, wire.r#type, &wire.metadata)?;
    description.name.as_ref().ok_or_else(|| Invalid::missing("name"))?;
    Ok(CreateAccount {
        account: AccountId(wire.account_id),
        issuer: wire.issuer,
        restricted: wire.restricted,
        user_data: user_data(&wire.user_data, "user_data")?,
        description: Some(Box::new(description)),
    })
}

fn description(name: &str, kind: i32, entries: &[pb::MetadataEntry]) -> Validated<AccountDescription> {
    Ok(AccountDescription {
        name: (!name.is_empty()).then(|| new_account_name(name, "name")).transpose()?,
        kind: FromWire::from_wire(&kind, "type")?,
        metadata: metadata(entries)?,
    })
}

fn metadata(wire: &[pb::MetadataEntry]) -> Validated<Metadata> {
    let entries = counted_list(wire, "metadata", Metadata::ENTRIES_MAX)?;
    Metadata::new(entries).ok_or_else(|| Invalid::not_allowed("metadata", "has two entries with the same key"))
}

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

/// Formats a day as YYYY-MM-DD. A day outside the range of the API's dates becomes empty text.
#[must_use]
pub fn date_text(day: Day) -> String {
    let date = Span::new().try_days(day.0).and_then(|days| EPOCH.checked_add(days));
    date.map(|date| date.to_string()).unwrap_or_default()
}

fn account_ref(name: &str, field: &str, number: u64) -> Validated<AccountRef> {
    match (name, number) {
        (name, 0) => account_name(name, field).map(AccountRef::Name),
        ("", number) => Ok(AccountRef::Id(AccountId(number))),
        _ => Err(Invalid::not_allowed(&format!("{field}_id"), &format!("cannot be combined with {field}"))),
    }
}

fn legs(wire: &[pb::Leg], field: &str, is_pending: bool) -> Validated<Vec<Leg>> {
    required(wire.first(), field)?;
    for (index, leg) in wire.iter().enumerate().filter(|(_, leg)| terms_of(leg).takes_rest) {
        let previous = index.checked_sub(1).map(|index| &wire[index]);
        let has_rest = previous.is_some_and(|previous| previous.up_to && previous.asset_id == leg.asset_id);
        forbid(!has_rest, "takes_rest", "requires a previous leg with up_to in the same asset")
            .map_err(|error| error.within_item(field, index))?;
    }
    counted_list(wire, field, if is_pending { Transaction::PENDING_LEGS_MAX } else { Transaction::LEGS_MAX })
}

#[inline]
const fn terms_of(wire: &pb::Leg) -> LegTerms {
    LegTerms { up_to: wire.up_to, takes_rest: wire.takes_rest, from_proceeds: wire.from_proceeds }
}

#[inline]
fn leg_terms(wire: &pb::Leg) -> Validated<LegTerms> {
    let terms @ LegTerms { up_to, takes_rest, from_proceeds } = terms_of(wire);
    forbid(takes_rest && wire.amount != 0, "amount", "must be 0 for a leg that takes the rest")?;
    forbid(from_proceeds && (up_to || takes_rest), "from_proceeds", "cannot be combined with up_to or takes_rest")?;
    Ok(terms)
}

fn pending(&is_pending: &bool, _field: &str, wire: &pb::Transaction) -> Validated<bool> {
    if is_pending {
        let message = "is not allowed for a pending transaction: give the date when you post it";
        forbid(!wire.effective_date.is_empty(), "effective_date", message)?;
        forbid(wire.force, "force", "is not allowed for a pending transaction")?;
        forbid(wire.allow_deficit, "allow_deficit", "is not allowed for a pending transaction")?;
    } else {
        forbid(wire.expires_after_seconds != 0, "expires_after_seconds", "is allowed only for pending transactions")?;
    }
    Ok(is_pending)
}

fn amounts(wire: &[u64], field: &str) -> Validated<Vec<Amount>> {
    check_count(wire.len(), field, Transaction::LEGS_MAX)?;
    wire.iter().map(|amount| or_zero(amount, field)).collect()
}

fn is_satisfiable(it: &BalanceCondition) -> Validated<()> {
    let bounds = [("available_max", it.available_min, it.available_max), ("posted_max", it.posted_min, it.posted_max)];
    for (field, min, max) in bounds {
        ensure(max.is_none() || min <= max, field, Reason::OutOfRange, "must not be below the minimum")?;
    }
    let has_bound = bounds.iter().any(|(_, min, max)| min.is_some() || max.is_some());
    ensure(has_bound || it.version.is_some(), "version", Reason::Missing, "is required unless a bound is set")
}

fn increases_something(it: &IncreaseTransaction) -> Validated<()> {
    let has_change = !it.amounts.is_empty() || it.expires_after != 0;
    ensure(has_change, "amounts", Reason::Missing, "is required unless expires_after_seconds is set")
}

fn closing_has_date(it: &ClosePeriod) -> Validated<()> {
    if it.reopen || it.through.is_some() { Ok(()) } else { Err(Invalid::missing("through_date")) }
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
            request_hash: None,
            owner: None,
            credential: None,
            kept: 0,
            is_preview: false,
        })
    };
    let annotations = validate().map_err(|error: Invalid| error.within(field))?;
    Ok((annotations != Annotations::default()).then(|| Box::new(annotations)))
}

/// Sets the fields that [`annotations`] reads.
pub(super) fn annotate(body: &mut pb::command::Body, annotations: pb::Annotations) {
    use pb::command::Body;
    use std::mem::take;
    let pb::Annotations { key: _, memo, reference, metadata, effective_date } = annotations;
    match body {
        Body::Transaction(it) => *it = pb::Transaction { memo, reference, metadata, effective_date, ..take(it) },
        Body::PostTransaction(it) => {
            **it = pb::PostTransaction { memo, reference, metadata, effective_date, ..take(&mut **it) };
        }
        Body::ReverseTransaction(it) => {
            **it = pb::ReverseTransaction { memo, reference, metadata, effective_date, ..take(&mut **it) };
        }
        Body::VoidTransaction(it) => it.memo = memo,
        Body::IncreaseTransaction(it) => it.memo = memo,
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
