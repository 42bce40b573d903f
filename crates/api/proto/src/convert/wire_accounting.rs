//! Conversion of accounting commands and events to protobuf.

use jiff::Span;

use super::accounting::EPOCH;
use super::event::unsigned;
use super::{id_bytes, user_data_bytes, wire_number};
use crate::v1 as pb;
use counterfoil_core::command::{
    AccountDescription, AccountRef, Annotations, ClosePeriod, CreateAccount, DescribeAccount, IncreaseTransaction, Leg,
    PostTransaction, ReverseTransaction, Transaction, VoidTransaction,
};
use counterfoil_core::event::{AccountDescribed, LegChanged, LegReversed};
use counterfoil_core::types::{AccountType, Amount, Day, Metadata};

/// Formats a day as YYYY-MM-DD. A day outside the range of the API's dates becomes empty text.
#[must_use]
pub fn date_text(day: Day) -> String {
    let date = Span::new().try_days(day.0).and_then(|days| EPOCH.checked_add(days));
    date.map(|date| date.to_string()).unwrap_or_default()
}

/// Converts metadata.
#[must_use]
pub fn metadata(metadata: &Metadata) -> Vec<pb::MetadataEntry> {
    let entries = metadata.entries().iter();
    entries.map(|entry| pb::MetadataEntry { key: entry.key.to_string(), value: entry.value.to_string() }).collect()
}

/// Converts an account type. `None` becomes unspecified.
#[must_use]
pub fn account_type(kind: Option<AccountType>) -> i32 {
    kind.map_or(0, |kind| wire_number!(kind))
}

/// Returns the name in a description, or empty text.
pub(super) fn name(description: &AccountDescription) -> String {
    description.name.as_ref().map(ToString::to_string).unwrap_or_default()
}

/// Converts annotations.
#[must_use]
pub fn annotations(it: &Annotations) -> pb::Annotations {
    pb::Annotations {
        key: it.key.as_ref().map(ToString::to_string).unwrap_or_default(),
        memo: it.memo.to_string(),
        reference: it.reference.to_string(),
        metadata: metadata(&it.metadata),
        effective_date: it.effective_date.map(date_text).unwrap_or_default(),
    }
}

pub(super) fn open_account(it: &CreateAccount, description: &AccountDescription) -> pb::OpenAccount {
    pb::OpenAccount {
        name: name(description),
        r#type: account_type(description.kind),
        metadata: metadata(&description.metadata),
        account_id: it.account.0,
        issuer: it.issuer,
        restricted: it.restricted,
        user_data: user_data_bytes(it.user_data),
    }
}

pub(super) fn describe_account(DescribeAccount { account, description }: &DescribeAccount) -> pb::DescribeAccount {
    let (r#type, metadata) = (account_type(description.kind), metadata(&description.metadata));
    pb::DescribeAccount { account_id: account.0, name: name(description), r#type, metadata }
}

pub(super) fn described(AccountDescribed { account, description }: &AccountDescribed) -> pb::AccountDescribed {
    let (r#type, metadata) = (account_type(description.kind), metadata(&description.metadata));
    pb::AccountDescribed { account_id: account.0, name: name(description), r#type, metadata }
}

fn leg(leg: &Leg) -> pb::Leg {
    let fields = |account: &AccountRef| match account {
        AccountRef::Id(id) => (String::new(), id.0),
        AccountRef::Name(name) => (name.to_string(), 0),
    };
    let ((debit_account, debit_account_id), (credit_account, credit_account_id)) =
        (fields(&leg.debit), fields(&leg.credit));
    let (asset_id, amount, up_to) = (leg.asset.0, unsigned(leg.amount), leg.up_to);
    pb::Leg { debit_account, credit_account, asset_id, amount, up_to, debit_account_id, credit_account_id }
}

pub(super) fn amounts(amounts: &[Amount]) -> Vec<u64> {
    amounts.iter().copied().map(unsigned).collect()
}

pub(super) fn transaction(it: &Transaction, notes: pb::Annotations) -> pb::Transaction {
    let pb::Annotations { memo, reference, metadata, effective_date, .. } = notes;
    let (legs, pending, expires_after_seconds) = (it.legs.iter().map(leg).collect(), it.pending, it.expires_after);
    pb::Transaction { legs, memo, reference, metadata, effective_date, pending, expires_after_seconds }
}

pub(super) fn post_transaction(it: &PostTransaction, notes: pb::Annotations) -> pb::PostTransaction {
    let pb::Annotations { memo, reference, metadata, effective_date, .. } = notes;
    let (transaction_id, amounts, keep_pending) = (id_bytes(it.transaction), amounts(&it.amounts), it.keep_pending);
    pb::PostTransaction { transaction_id, amounts, keep_pending, memo, reference, metadata, effective_date }
}

pub(super) fn void_transaction(it: &VoidTransaction, notes: pb::Annotations) -> pb::VoidTransaction {
    pb::VoidTransaction { transaction_id: id_bytes(it.transaction), memo: notes.memo }
}

pub(super) fn increase_transaction(it: &IncreaseTransaction, notes: pb::Annotations) -> pb::IncreaseTransaction {
    pb::IncreaseTransaction {
        transaction_id: id_bytes(it.transaction),
        amounts: amounts(&it.amounts),
        expires_after_seconds: it.expires_after,
        memo: notes.memo,
    }
}

pub(super) fn reverse_transaction(it: &ReverseTransaction, notes: pb::Annotations) -> pb::ReverseTransaction {
    let pb::Annotations { memo, reference, metadata, effective_date, .. } = notes;
    let (original_id, amounts) = (id_bytes(it.original), amounts(&it.amounts));
    pb::ReverseTransaction { original_id, amounts, memo, reference, metadata, effective_date }
}

pub(super) fn close_period(it: &ClosePeriod) -> pb::ClosePeriod {
    pb::ClosePeriod { through_date: it.through.map(date_text).unwrap_or_default(), reopen: it.reopen }
}

pub(super) fn leg_changed(it: &LegChanged) -> pb::LegChanged {
    pb::LegChanged {
        transaction_id: id_bytes(it.transaction),
        leg: it.leg.into(),
        change: wire_number!(it.change),
        debit_account_id: it.debit.0,
        credit_account_id: it.credit.0,
        asset_id: it.asset.0,
        amount: unsigned(it.amount),
        posted: unsigned(it.posted),
        held: unsigned(it.held),
        expires_at: it.expires_at.map_or(0, |at| at.0),
    }
}

pub(super) fn leg_reversed(it: &LegReversed) -> pb::LegReversed {
    pb::LegReversed {
        original_id: id_bytes(it.original),
        leg: it.leg.into(),
        debit_account_id: it.debit.0,
        credit_account_id: it.credit.0,
        asset_id: it.asset.0,
        reversed: unsigned(it.reversed),
    }
}
