//! Reconstructs commands on named accounts and transactions.

use std::collections::BTreeMap;

use api::command::Body;
use api::event::Body as Event;
use counterfoil_proto::v1 as api;

use super::NANOSECONDS;

/// The metadata of each account. An event holds the metadata after a change, so the change itself is the difference
/// from the earlier metadata.
#[derive(Debug, Default)]
pub(crate) struct AccountMetadata(BTreeMap<u64, Vec<api::MetadataEntry>>);

impl AccountMetadata {
    /// Applies the journal's next record.
    pub(crate) fn apply(&mut self, record: &api::Record) {
        for event in bodies(record) {
            if let Event::AccountDescribed(it) = event {
                self.0.insert(it.account_id, it.metadata.clone());
            }
        }
    }

    /// Returns the metadata changes that turn the account's earlier metadata into `after`. An empty value removes a
    /// key.
    fn changes(&self, after: &api::AccountDescribed) -> Vec<api::MetadataEntry> {
        let before = self.0.get(&after.account_id).map_or(&[][..], Vec::as_slice);
        let set = after.metadata.iter().filter(|entry| !before.contains(entry)).cloned();
        let removed = before.iter().filter(|entry| after.metadata.iter().all(|kept| kept.key != entry.key));
        set.chain(removed.map(|entry| api::MetadataEntry { key: entry.key.clone(), value: String::new() })).collect()
    }
}

fn bodies(record: &api::Record) -> impl DoubleEndedIterator<Item = &Event> {
    record.events.iter().filter_map(|event| event.body.as_ref())
}

/// Returns the annotations of the record's command, which are empty if it had none.
pub(super) fn annotations(record: &api::Record) -> api::Annotations {
    match bodies(record).next_back() {
        Some(Event::Annotated(annotations)) => annotations.clone(),
        _ => api::Annotations::default(),
    }
}

/// Reconstructs the record's command if it opened or described an account, or created or changed a transaction.
pub(super) fn command_of(record: &api::Record, metadata: &AccountMetadata) -> Option<Body> {
    let mut events = bodies(record);
    match (events.next()?, events.next()) {
        (Event::AccountCreated(new), Some(Event::AccountDescribed(it))) => Some(Body::OpenAccount(api::OpenAccount {
            name: it.name.clone(),
            r#type: it.r#type,
            metadata: it.metadata.clone(),
            account_id: new.account_id,
            issuer: new.issuer,
            restricted: new.restricted,
            user_data: new.user_data.clone(),
        })),
        (Event::AccountDescribed(it), _) => Some(Body::DescribeAccount(api::DescribeAccount {
            account_id: it.account_id,
            name: it.name.clone(),
            r#type: it.r#type,
            metadata: metadata.changes(it),
        })),
        (Event::LegChanged(first), _) => transaction_command(first, record),
        _ => None,
    }
}

fn transaction_command(first: &api::LegChanged, record: &api::Record) -> Option<Body> {
    use api::LegChange as Change;
    let mut legs = Vec::new();
    let mut original = None;
    for event in bodies(record) {
        match event {
            Event::LegChanged(leg) => legs.push(leg),
            Event::LegReversed(reversed) => original = Some(reversed.original_id.clone()),
            _ => {}
        }
    }
    // A reversal applies its last leg first.
    legs.sort_by_key(|leg| leg.leg);
    let amounts = legs.iter().map(|leg| leg.amount).collect();
    let api::Annotations { memo, reference, metadata, effective_date, .. } = annotations(record);
    let (transaction_id, expires_after_seconds) = (first.transaction_id.clone(), lifetime(first, record.time));
    Some(match (first.change(), original) {
        (_, Some(original_id)) => Body::ReverseTransaction(Box::new(api::ReverseTransaction {
            original_id,
            force: first.forced,
            amounts,
            memo,
            reference,
            metadata,
            effective_date,
        })),
        (Change::Posted | Change::Held, _) => Body::Transaction(api::Transaction {
            allow_deficit: legs.iter().any(|leg| leg.in_deficit),
            legs: legs.into_iter().map(leg).collect(),
            memo,
            reference,
            metadata,
            effective_date,
            pending: first.change() == Change::Held,
            expires_after_seconds,
            conditions: Vec::new(),
            force: first.forced,
        }),
        (Change::Captured | Change::Settled, _) => Body::PostTransaction(Box::new(api::PostTransaction {
            transaction_id,
            amounts,
            keep_pending: first.change() == Change::Captured,
            memo,
            reference,
            metadata,
            effective_date,
        })),
        (Change::Increased, _) => {
            Body::IncreaseTransaction(api::IncreaseTransaction { transaction_id, amounts, expires_after_seconds, memo })
        }
        (Change::Voided, _) => Body::VoidTransaction(api::VoidTransaction { transaction_id, memo }),
        (Change::Expired | Change::Unspecified, _) => return None,
    })
}

/// Returns a leg that moves exactly the event's amount. This also reproduces a leg whose amount was a maximum.
fn leg(it: &api::LegChanged) -> api::Leg {
    let api::LegChanged { debit_account_id, credit_account_id, asset_id, amount, from_proceeds, .. } = *it;
    api::Leg { debit_account_id, credit_account_id, asset_id, amount, from_proceeds, ..api::Leg::default() }
}

/// Returns the number of seconds from `now` until the leg expires. If that is not a whole number, this command did not
/// set the expiry, and the result is 0.
fn lifetime(leg: &api::LegChanged, now: u64) -> u32 {
    let remaining = Some(leg.expires_at.saturating_sub(now)).filter(|remaining| remaining.is_multiple_of(NANOSECONDS));
    remaining.and_then(|remaining| u32::try_from(remaining / NANOSECONDS).ok()).unwrap_or_default()
}
