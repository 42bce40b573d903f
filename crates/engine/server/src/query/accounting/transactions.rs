//! A transaction's state and changes, read from the journal.
//!
//! A caller sees the legs of which it may read at least one account. If there is such a leg, it also sees the
//! transaction's id, text and changes.

use std::ops::RangeInclusive;

use super::names::name_accounts;
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::{ITEM_PAGE_BYTES, LIST_EVENTS_MAX};
use crate::paging::{Cursor, PageQuery};
use crate::query::Queries;
use crate::query::transfers::{TransferLookup, key_or_given, not_found};
use crate::query::walk::scan_from;
use counterfoil_core::accounting::{LegTotals, TransactionTotals};
use counterfoil_core::event::{EventBody, LegChange, LegChanged};
use counterfoil_core::types::{CommandId, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::event::unsigned;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::convert::{ToWire, accounting::date_text, id_bytes, keys};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;
use prost::Message as _;

impl Queries {
    pub(in crate::query) async fn get_transaction(
        &self,
        req: pb::GetTransactionRequest,
        caller: Caller,
    ) -> Result<pb::GetTransactionResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::client_id(&req.transaction_id, "transaction_id")?;
        let page = PageQuery::of(req.page.as_ref(), "transaction changes", &[id.0 as u64, (id.0 >> u64::BITS) as u64])?;
        let state_read = self.reads.inspect(consistency, move |ledger| TransferLookup::of(ledger, id)).await?;
        let (lookup, viewer, last) = (state_read.value, Viewer::of(&caller)?, state_read.sequence);
        let read = move |reading: &HistoryReader| {
            let mut events = EventReader::new(reading);
            let Some(entered) = lookup.transaction_entered(reading)? else { return Ok(None) };
            let Some(details) = details(&mut events, id, &viewer, entered..=last)? else { return Ok(None) };
            let changes = changes(reading, id, &details.legs, &viewer, (&page, entered..=last))?;
            Ok(Some((details, changes)))
        };
        let found = self.history.read(read).await?;
        let (mut details, (changes, next_page_token)) =
            found.ok_or_else(|| not_found("transaction", &req.transaction_id))?;
        details.key = key_or_given(details.key, &req.transaction_id);
        let transaction = self.with_account_names(vec![details]).await?.pop();
        Ok(pb::GetTransactionResponse { transaction, changes, next_page_token, position: Some(state_read.position) })
    }

    /// Adds the names of the legs' accounts. Names are permanent, so any state that is at least as new will do.
    pub(super) async fn with_account_names(
        &self,
        mut transactions: Vec<pb::TransactionDetails>,
    ) -> Result<Vec<pb::TransactionDetails>, ApiError> {
        let name = move |ledger: &Ledger| {
            transactions.iter_mut().flat_map(|it| &mut it.legs).for_each(|leg| name_accounts(ledger, leg));
            transactions
        };
        Ok(self.reads.inspect(Consistency::Stale, name).await?.value)
    }
}

/// Returns the record of a transaction's latest event under one index key. `range` must start at the event that created
/// the transaction.
pub(super) fn latest_record<'a>(
    events: &'a mut EventReader<'_>,
    key: fn(CommandId) -> HistoryKey,
    id: CommandId,
    range: RangeInclusive<Sequence>,
) -> Result<Option<&'a Record>, ReadFault> {
    let latest = events.reading().last_of_transfer(key(id), id, range)?;
    latest.map(|sequence| events.record(sequence)).transpose()
}

/// Returns the changes to legs in a record.
pub(super) fn leg_changes(record: &Record) -> impl Iterator<Item = &LegChanged> {
    record.events.iter().filter_map(|event| match &event.body {
        EventBody::LegChanged(leg) => Some(leg),
        _ => None,
    })
}

/// Returns whether the caller may read a leg.
pub(super) fn reads_leg(viewer: &Viewer, leg: &LegChanged) -> bool {
    viewer.reads_account(leg.debit.0) || viewer.reads_account(leg.credit.0)
}

/// Returns the transaction that was created at the start of `range`, in its state at the end of `range` and without
/// account names. Returns `None` if the command at the start is not a transaction, or if the caller may read none of
/// its legs.
pub(super) fn details(
    events: &mut EventReader<'_>,
    id: CommandId,
    viewer: &Viewer,
    range: RangeInclusive<Sequence>,
) -> Result<Option<pb::TransactionDetails>, ReadFault> {
    let record = events.record(*range.start())?;
    let Some((_, first, postings)) = record.view().events().next() else { return Ok(None) };
    let was_pending = match first {
        EventBody::LegChanged(leg) if leg.change.is_first() && leg_changes(record).any(|it| reads_leg(viewer, it)) => {
            leg.change.leaves_pending()
        }
        EventBody::Rejected(rejected) if viewer.reads_event(record, first, postings) => {
            let (state, rejection) = (pb::TransactionState::Rejected.into(), rejected.reason.number().into());
            return Ok(Some(pb::TransactionDetails { state, rejection, ..heading(id, record) }));
        }
        _ => return Ok(None),
    };
    let (mut details, mut totals) = (heading(id, record), TransactionTotals::new(id));
    let original = record.view().reversed_transactions().next();
    record.events.iter().for_each(|event| totals.apply(&event.body));
    let later = [HistoryKey::ChangesOfTransaction, HistoryKey::ReversalsOfTransaction];
    for key in later.into_iter().skip(usize::from(!was_pending)) {
        let latest = latest_record(events, key, id, range.clone())?;
        latest.iter().flat_map(|record| &record.events).for_each(|event| totals.apply(&event.body));
    }
    if let Some(original) = original {
        details.original_id = id_bytes(original);
        if let Some(entered) = events.reading().transfer_as_of(original, *range.start())? {
            details.original_key = keys::key_of(events.record(entered)?.view());
        }
    }
    if let Some(LegTotals { latest, .. }) = totals.legs().first() {
        details.state = state_after(latest.change).into();
        details.forced = latest.forced;
        details.expires_at = latest.expires_at.map_or(0, |at| at.0);
    }
    details.legs = totals.legs().iter().filter(|leg| reads_leg(viewer, &leg.latest)).map(leg_state).collect();
    details.legs.sort_unstable_by_key(|leg| leg.leg);
    details.legs_hidden = details.legs.len() < totals.legs().len();
    Ok(Some(details))
}

/// Returns the fields that come from the record of the command that created a transaction.
fn heading(id: CommandId, record: &Record) -> pb::TransactionDetails {
    let pb::Annotations { memo, reference, metadata, .. } =
        record.view().annotations().map(|it| it.to_wire()).unwrap_or_default();
    pb::TransactionDetails {
        transaction_id: id_bytes(id),
        key: keys::key_of(record.view()),
        memo,
        reference,
        metadata,
        effective_date: date_text(record.view().effective_date()),
        sequence: record.sequence.0,
        time: record.stamp.time.0,
        ..Default::default()
    }
}

const fn state_after(change: LegChange) -> pb::TransactionState {
    match change {
        LegChange::Posted | LegChange::Settled => pb::TransactionState::Posted,
        LegChange::Held | LegChange::Increased | LegChange::Captured => pb::TransactionState::Pending,
        LegChange::Voided => pb::TransactionState::Voided,
        LegChange::Expired => pb::TransactionState::Expired,
    }
}

fn leg_state(LegTotals { latest, reversed, .. }: &LegTotals) -> pb::LegState {
    pb::LegState {
        leg: latest.leg.into(),
        debit_account_id: latest.debit.0,
        credit_account_id: latest.credit.0,
        asset_id: latest.asset.0,
        posted: unsigned(latest.posted),
        held: unsigned(latest.held),
        reversed: unsigned(*reversed),
        ..Default::default()
    }
}

/// Returns a page of a transaction's changes and reversals, with their amounts for the visible `legs`.
fn changes(
    reading: &HistoryReader,
    id: CommandId,
    legs: &[pb::LegState],
    viewer: &Viewer,
    (page, range): (&PageQuery, RangeInclusive<Sequence>),
) -> Result<(Vec<pb::TransactionChange>, String), ReadFault> {
    let mut sequences = Vec::new();
    for key in [HistoryKey::ChangesOfTransaction(id), HistoryKey::ReversalsOfTransaction(id)] {
        for sequence in scan_from(reading, key, page, range.clone())?.take(page.size + 1) {
            sequences.push(sequence?);
        }
    }
    sequences.sort_unstable();
    if page.descending {
        sequences.reverse();
    }
    let (mut events, mut listed, mut bytes) = (EventReader::new(reading), Vec::new(), 0);
    for (index, &sequence) in sequences.iter().enumerate() {
        if index == page.size || bytes >= ITEM_PAGE_BYTES || events.events_read() >= LIST_EVENTS_MAX {
            return Ok((listed, page.token(Cursor::at(sequences[index - 1].0))));
        }
        let change = change(events.record(sequence)?, sequence, legs, viewer).ok_or(ApiError::Faulty)?;
        bytes += change.encoded_len();
        listed.push(change);
    }
    Ok((listed, String::new()))
}

/// Converts the change or reversal that event `sequence` of the record belongs to.
fn change(
    record: &Record,
    sequence: Sequence,
    legs: &[pb::LegState],
    viewer: &Viewer,
) -> Option<pb::TransactionChange> {
    let view = record.view();
    let body = view.event(sequence)?.0;
    let reversal_undone = view.restored_transaction().is_some_and(|id| body.transaction() == Some(id));
    // The amounts of a reversal are in the legs of the reversing transaction.
    let (transaction, kind, sequence) = match body {
        EventBody::LegChanged(leg) => (leg.transaction, Some(leg.change), sequence),
        EventBody::LegReversed(_) => (record.origin?.key.id, None, record.sequence),
        _ => return None,
    };
    let mut amounts = vec![0; legs.len()];
    for changed in leg_changes(record).filter(|leg| leg.transaction == transaction) {
        if let Ok(index) = legs.binary_search_by_key(&u32::from(changed.leg), |leg| leg.leg) {
            amounts[index] = unsigned(changed.amount);
        }
    }
    // A stock write-off can void a transaction. The parties to the transaction may not be allowed to read that
    // command's id and text.
    let origin = record.origin.filter(|_| kind != Some(LegChange::Expired) && !viewer.hidden_origin(record).command_id);
    let pb::Annotations { memo, reference, metadata, .. } =
        origin.and(view.annotations()).map(|it| it.to_wire()).unwrap_or_default();
    Some(pb::TransactionChange {
        change: kind.map_or(0, |kind| kind.number().into()),
        reversal: kind.is_none() && !reversal_undone,
        reversal_undone,
        command_id: origin.map(|origin| id_bytes(origin.key.id)).unwrap_or_default(),
        key: origin.map(|_| keys::key_of(view)).unwrap_or_default(),
        sequence: sequence.0,
        time: record.stamp.time.0,
        effective_date: date_text(view.effective_date()),
        memo,
        reference,
        metadata,
        amounts,
    })
}
