//! The pending transactions and transfers that an account pays or receives.

use std::collections::BTreeMap;

use super::names::name_accounts;
use super::reports::unknown_value;
use super::transactions::latest_record;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::{Cursor, PageQuery};
use crate::query::Queries;
use crate::query::reference::no_account;
use counterfoil_core::Ledger;
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Pending;
use counterfoil_core::types::{AccountId, Sequence};
use counterfoil_proto::convert::event::unsigned;
use counterfoil_proto::convert::{id_bytes, keys, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

impl Queries {
    pub(in crate::query) async fn list_holds(
        &self,
        req: pb::ListHoldsRequest,
    ) -> Result<pb::ListHoldsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let side = pb::EntrySide::try_from(req.side).map_err(|_| unknown_value("side", req.side))?;
        let page = PageQuery::of(req.page.as_ref(), "holds", &[req.account_id, side as u64])?;
        let state_read = self.reads.inspect(consistency, move |ledger| holds(ledger, account, side, &page)).await?;
        let ((holds, token), last) = (state_read.value?, state_read.sequence);
        let read = move |reading: &HistoryReader| {
            let (mut events, mut holds) = (EventReader::new(reading), holds.clone());
            for index in 0..holds.len() {
                if events.events_read() >= LIST_EVENTS_MAX {
                    holds.truncate(index);
                    let token = page.token(Cursor::at(holds[index - 1].sequence));
                    return Ok((holds, token));
                }
                let hold = &mut holds[index];
                hold.details_unavailable = reading.optional(add_details(&mut events, hold, last))?.is_none();
            }
            Ok((holds, token.clone()))
        };
        let (holds, next_page_token) = self.history.read_available(read).await?;
        Ok(pb::ListHoldsResponse { holds, next_page_token, position: Some(state_read.position) })
    }
}

/// Returns a page of an account's holds, with the fields that the state has.
fn holds(
    ledger: &Ledger,
    account: AccountId,
    side: pb::EntrySide,
    page: &PageQuery,
) -> Result<(Vec<pb::HeldLeg>, String), ApiError> {
    ledger.account(account).ok_or_else(|| no_account(account))?;
    let last = ledger.sequence();
    let created = match page.after_within(last)? {
        Some(after) if page.descending => Sequence(0)..=Sequence(after.key.saturating_sub(1)),
        Some(after) => Sequence(after.key).plus(1)..=last,
        None => Sequence(0)..=last,
    };
    let mut nearest = BTreeMap::new();
    for listed in [pb::EntrySide::Debit, pb::EntrySide::Credit] {
        if side == listed || side == pb::EntrySide::Unspecified {
            let mut all = ledger.pendings_involving(account, listed == pb::EntrySide::Credit, created.clone());
            let in_order = std::iter::from_fn(|| if page.descending { all.next_back() } else { all.next() });
            nearest.extend(in_order.take(page.size + 1).map(|pending| (Cursor::at(pending.sequence.0), pending)));
        }
    }
    let (pendings, token) = page.pick(nearest.into_iter());
    Ok((pendings.into_iter().map(|pending| held_leg(ledger, pending)).collect(), token))
}

/// Adds what only the journal has: the hold's time and text, and the amount of its captures that had been reversed at
/// event `last`.
fn add_details(events: &mut EventReader<'_>, hold: &mut pb::HeldLeg, last: Sequence) -> Result<(), ReadFault> {
    let (id, entered) = (keys::id_of(&hold.transaction_id), Sequence(hold.sequence));
    if let Some(leg) = hold.leg.as_mut().filter(|leg| leg.posted > 0) {
        let reversal = latest_record(events, HistoryKey::ReversalsOfTransaction, id, entered..=last)?;
        let total = reversal.iter().flat_map(|record| &record.events).find_map(|event| match &event.body {
            EventBody::LegReversed(it) if it.original == id && u32::from(it.leg) == leg.leg => {
                Some(unsigned(it.reversed))
            }
            _ => None,
        });
        leg.reversed = total.unwrap_or_default();
    }
    let record = events.record(entered)?.view();
    (hold.key, hold.time) = (keys::key_of(record), record.stamp.time.0);
    if let Some(annotations) = record.annotations() {
        (hold.memo, hold.reference) = (annotations.memo.to_string(), annotations.reference.to_string());
    }
    Ok(())
}

fn held_leg(ledger: &Ledger, pending: &Pending) -> pb::HeldLeg {
    let mut leg = pb::LegState {
        leg: pending.leg.into(),
        debit_account_id: pending.debit.0,
        credit_account_id: pending.credit.0,
        asset_id: pending.asset.0,
        posted: unsigned(pending.posted),
        held: unsigned(pending.amount),
        ..Default::default()
    };
    name_accounts(ledger, &mut leg);
    let expires_at = pending.expires_at.map_or(0, |at| at.0);
    let hold = pb::HeldLeg { leg: Some(leg), sequence: pending.sequence.0, expires_at, ..Default::default() };
    if pending.is_leg() {
        pb::HeldLeg { transaction_id: id_bytes(pending.id), ..hold }
    } else {
        pb::HeldLeg { transfer_id: id_bytes(pending.id), ..hold }
    }
}
