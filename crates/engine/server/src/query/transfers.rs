//! Queries for transfers and for the results of past commands.

use std::ops::RangeInclusive;

use super::Queries;
use super::postings::AccountPostings;
use super::walk::{page_of_items, page_of_parts, split_after};
use crate::auth::authenticate::Caller;
use crate::auth::redact::{Viewer, redact_result};
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::limits::PAGE_SIZE_MAX;
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::command::{CommandKey, Scope, TransferMode};
use counterfoil_core::event::EventBody;
use counterfoil_core::reply::Summary;
use counterfoil_core::types::{AccountId, CommandId, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::{ToWire, event, id_bytes, keys, request, result};
use counterfoil_proto::text::escape_hidden;
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::{HistoryKey, TransferTag};

impl Queries {
    pub(super) async fn get_transfer(
        &self,
        req: pb::GetTransferRequest,
        caller: Caller,
    ) -> Result<pb::GetTransferResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let id = request::client_id(&req.transfer_id, "transfer_id")?;
        let state_read = self.reads.inspect(consistency, move |ledger| TransferLookup::of(ledger, id)).await?;
        let (lookup, viewer) = (state_read.value, Viewer::of(&caller)?);
        let read = move |reading: &HistoryReader| {
            let Some(entered) = lookup.transfer_entered(reading)? else { return Ok(None) };
            let mut events = EventReader::new(reading);
            let record = events.record(entered)?;
            // A transfer that is still pending has no later events, so the search can end at the event that created it.
            let last = lookup.pending.unwrap_or(lookup.last);
            if is_visible(record, &viewer) { transfer(reading, id, record, last) } else { Ok(None) }
        };
        let response = self.history.read(read).await?.ok_or_else(|| not_found("transfer", &req.transfer_id))?;
        let transfer_key = key_or_given(response.transfer_key, &req.transfer_id);
        Ok(pb::GetTransferResponse { position: Some(state_read.position), transfer_key, ..response })
    }

    pub(super) async fn list_transfers(
        &self,
        req: pb::ListTransfersRequest,
        caller: Caller,
    ) -> Result<pb::ListTransfersResponse, ApiError> {
        let pb::ListTransfersRequest { account_id, asset_id, from_time, until_time, code, consistency, .. } = req;
        let user_data = request::user_data(&req.user_data, "user_data")?;
        let own = [user_data as u64, (user_data >> u64::BITS) as u64];
        let filters = [account_id, asset_id.into(), from_time, until_time, code.into(), own[0], own[1]];
        let page = PageQuery::of(req.page.as_ref(), "transfers", &filters)?;
        let postings = pb::ListPostingsRequest { account_id, asset_id, page: None, consistency, from_time, until_time };
        let make = move |reading: &HistoryReader, source: &AccountPostings, range| {
            TransferList { reading, source, code, user_data }.page(&page, range)
        };
        let ((transfers, next_page_token), position) = self.read_postings(&postings, caller, make).await?;
        Ok(pb::ListTransfersResponse { transfers, next_page_token, position: Some(position) })
    }

    pub(super) async fn get_command_result(
        &self,
        req: pb::GetCommandResultRequest,
        caller: Caller,
    ) -> Result<pb::GetCommandResultResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let key = match (req.scope(), req.account_id) {
            (pb::CommandScope::Trading, 0) => CommandKey::gateway(caller.id(), keys::command_id(&req.id, "id")?),
            _ => request::command_key(&req)?,
        };
        let (request_key, now) = (key.of_request(caller.id()), caller.principals().now());
        let inspect = move |ledger: &Ledger| {
            let mut viewer = Viewer::of(&caller)?;
            viewer.find_locations(ledger);
            let has_requests = ledger.waiting_requests(now).next().is_some();
            Ok::<_, ApiError>((ledger.horizons().keys, viewer, has_requests))
        };
        let state_read = self.reads.inspect(consistency, inspect).await?;
        let ((horizon, viewer, has_requests), last) = (state_read.value?, state_read.sequence);
        let find = |key| self.history.read(move |reading| command_record(reading, &key, horizon, last));
        let mut record = find(key).await?;
        if record.is_none()
            && has_requests
            && let Some(request) = find(request_key).await?
        {
            let id = request.sequence;
            let is_waiting = self.reads.inspect(consistency, move |ledger| ledger.is_request_waiting(id, now)).await?;
            // It may have been approved since the first read, and must then not be reported as missing.
            let latest = is_waiting.sequence;
            let executed = self.history.read(move |reading| command_record(reading, &key, horizon, latest));
            record = if is_waiting.value { Some(request) } else { executed.await? };
        }
        // Another principal's command is reported as not found, so that knowing its id reveals nothing.
        let record = record.filter(|record| viewer.reads_result(record));
        let Some(record) = record else {
            // A caller that forgot the account must not conclude that its command was never executed.
            request::command_key(&req)?;
            return Err(not_found("command", &req.id));
        };
        let mut result = result::result(&req.id, &Summary::of(record.view()), false);
        result.key = key_or_given(keys::key_of(record.view()), &req.id);
        redact_result(&mut result, |account| viewer.reads_account(account), |plant| viewer.reads_plant(plant));
        let sender = record.origin.map(|origin| origin.by).filter(|_| !viewer.hidden_origin(&record).principal);
        let principal_id = sender.unwrap_or_default().0;
        // Only a command in the transfer scope reports a transfer id. A write-off reports none, even if it voided
        // pending transfers.
        let first = record.events.first().filter(|_| key.scope == Scope::Transfer);
        let transfer_id = first.and_then(|event| transfer_id(&event.body)).map(id_bytes).unwrap_or_default();
        Ok(pb::GetCommandResultResponse {
            result: Some(result),
            position: Some(state_read.position),
            principal_id,
            transfer_id,
            transaction_id: first.and_then(|event| event.body.transaction()).map(id_bytes).unwrap_or_default(),
        })
    }
}

/// An account's transfers with a code and user data, where zero matches any.
struct TransferList<'a> {
    reading: &'a HistoryReader,
    source: &'a AccountPostings,
    code: u32,
    user_data: u128,
}

type TransferPage = (Vec<pb::GetTransferResponse>, String);

impl TransferList<'_> {
    fn page(&self, page: &PageQuery, range: RangeInclusive<Sequence>) -> Result<TransferPage, ReadFault> {
        let Some(tag) = TransferTag::all(self.code, self.user_data, self.source.asset).next() else {
            return self.scan(page, range);
        };
        let key = HistoryKey::TransfersOf(self.source.account, tag);
        page_of_parts(
            self.reading,
            page,
            split_after(page, range, self.source.level_4_after)?,
            |is_indexed, page, range| {
                if is_indexed {
                    page_of_items(self.reading, key, page, range, |events, at| self.selected(events, at))
                } else {
                    self.scan(page, range)
                }
            },
        )
    }

    fn selected(
        &self,
        events: &mut EventReader<'_>,
        at: Sequence,
    ) -> Result<Option<pb::GetTransferResponse>, ReadFault> {
        let is_selected = |it: &pb::Transfer| {
            (self.code == 0 || it.code == self.code)
                && (self.user_data == 0 || request::user_data(&it.user_data, "user_data") == Ok(self.user_data))
                && self.source.asset.is_none_or(|asset| asset.0 == it.asset_id)
        };
        let transfer = transfer_of(events, self.source.account, at, self.source.last)?;
        Ok(transfer.filter(|it| it.transfer.as_ref().is_some_and(is_selected)))
    }

    /// Scans a full page of postings, because many of them do not belong to transfers.
    fn scan(&self, page: &PageQuery, range: RangeInclusive<Sequence>) -> Result<TransferPage, ReadFault> {
        let (entries, token) = self.source.page(self.reading, &page.sized(PAGE_SIZE_MAX), range)?;
        let mut events = EventReader::new(self.reading);
        let mut found = Vec::new();
        let mut end = None;
        for entry in &entries {
            let transfer = match self.selected(&mut events, Sequence(entry.sequence)) {
                Err(fault) if self.reading.tolerates(&fault) && end.is_some() => return Ok(page.finish(found, end)),
                transfer => transfer?,
            };
            // A transfer has one posting per account, so offset 1 continues after the transfer's event.
            let at = Cursor { key: entry.sequence, offset: 1 };
            found.extend(transfer.map(|transfer| (at, transfer)));
            end = Some(at);
            if found.len() > page.size {
                break;
            }
        }
        let (transfers, cut) = page.finish(found, None);
        Ok((transfers, if cut.is_empty() { token } else { cut }))
    }
}

/// Returns the transfer that an event created or ended.
pub(super) fn transfer_id(body: &EventBody) -> Option<CommandId> {
    match body {
        EventBody::Transferred(it) => Some(it.id),
        EventBody::PendingPosted(it) => Some(it.transfer),
        EventBody::PendingVoided(it) | EventBody::PendingExpired(it) => Some(it.transfer),
        _ => None,
    }
}

/// What the state knows about the id of a transfer or a transaction.
#[derive(Debug, Clone, Copy)]
pub(super) struct TransferLookup {
    id: CommandId,
    /// The event that created the hold, while the hold is pending. A pending hold can be found by its id even after the
    /// key window has passed.
    pending: Option<Sequence>,
    horizon: Sequence,
    last: Sequence,
}

impl TransferLookup {
    pub(super) fn of(ledger: &Ledger, id: CommandId) -> Self {
        let pending = ledger.pending(id).or_else(|| ledger.pending_legs(id).next()).map(|it| it.sequence);
        Self { id, pending, horizon: ledger.horizons().keys, last: ledger.sequence() }
    }

    /// Returns an event of the command that created the transfer or transaction, or `None` if the id is unknown or has
    /// expired.
    pub(super) fn entered(&self, reading: &HistoryReader) -> Result<Option<Sequence>, ReadFault> {
        match self.pending {
            None => reading.command(&CommandKey::transfer(self.id), self.horizon, self.last),
            pending => Ok(pending),
        }
    }

    /// Like [`Self::entered`], but also finds a hold whose last change is within the key window.
    pub(super) fn transaction_entered(&self, reading: &HistoryReader) -> Result<Option<Sequence>, ReadFault> {
        self.entered_or_changed(reading, HistoryKey::ChangesOfTransaction(self.id))
    }

    /// Like [`Self::entered`], but also finds a pending transfer that has ended within the key window.
    fn transfer_entered(&self, reading: &HistoryReader) -> Result<Option<Sequence>, ReadFault> {
        self.entered_or_changed(reading, HistoryKey::EndOf(self.id))
    }

    fn entered_or_changed(&self, reading: &HistoryReader, changes: HistoryKey) -> Result<Option<Sequence>, ReadFault> {
        let entered = self.entered(reading)?;
        if entered.is_some() || self.horizon == Sequence(0) || self.horizon >= self.last {
            return Ok(entered);
        }
        match reading.last_in(changes, self.horizon.plus(1)..=self.last)? {
            Some(change) => reading.transfer_as_of(self.id, change),
            None => Ok(None),
        }
    }
}

/// Returns the transfer that posts to an account in event `at`, as of event `last`. Returns `None` for other events, and for the
/// sender's side of a posted pending transfer, because the sender's list already has that transfer at its creation.
fn transfer_of(
    events: &mut EventReader<'_>,
    account: AccountId,
    at: Sequence,
    last: Sequence,
) -> Result<Option<pb::GetTransferResponse>, ReadFault> {
    let reading = events.reading();
    let (record, body, postings) = events.event(at)?;
    let id = match body {
        EventBody::Transferred(it) => it.id,
        EventBody::PendingPosted(it) if postings.iter().any(|it| it.account == account && it.amount.0 > 0) => {
            it.transfer
        }
        _ => return Ok(None),
    };
    if record.origin.is_some_and(|origin| origin.key == CommandKey::transfer(id)) {
        return transfer(reading, id, record, last);
    }
    let Some(entered) = reading.transfer_as_of(id, at)? else { return Ok(None) };
    transfer(reading, id, events.record(entered)?, last)
}

/// Returns the record of the command with this key, if it is after the key horizon and at or before event `last`.
pub(super) fn command_record(
    reading: &HistoryReader,
    key: &CommandKey,
    horizon: Sequence,
    last: Sequence,
) -> Result<Option<Record>, ReadFault> {
    reading.command(key, horizon, last)?.map(|first| EventReader::new(reading).record(first).cloned()).transpose()
}

/// Returns whether the caller may read a transfer: a party may, and so may the sender of a rejected one.
fn is_visible(record: &Record, viewer: &Viewer) -> bool {
    record.view().events().next().is_some_and(|(_, body, postings)| viewer.reads_event(record, body, postings))
}

/// Returns a transfer's state as of event `last`, or `None` if the record is not that of a transfer.
fn transfer(
    reading: &HistoryReader,
    id: CommandId,
    record: &Record,
    last: Sequence,
) -> Result<Option<pb::GetTransferResponse>, ReadFault> {
    use pb::TransferState as State;
    let Some((sequence, body, _)) = record.view().events().next() else { return Ok(None) };
    let response = pb::GetTransferResponse {
        transfer_id: id_bytes(id),
        transfer_key: keys::key_of(record.view()),
        sequence: sequence.0,
        time: record.stamp.time.0,
        ..Default::default()
    };
    let response = match body {
        EventBody::Transferred(transferred) => {
            let amount = event::unsigned(transferred.transfer.amount);
            let response = pb::GetTransferResponse { transfer: Some(transferred.transfer.to_wire()), ..response };
            match transferred.transfer.mode {
                TransferMode::Immediate => {
                    pb::GetTransferResponse { state: State::Posted.into(), posted_amount: amount, ..response }
                }
                TransferMode::Pending { .. } => with_end(reading, id, response, last)?,
            }
        }
        EventBody::Rejected(rejected) => pb::GetTransferResponse {
            state: State::Rejected.into(),
            rejection: i32::from(rejected.reason.number()),
            ..response
        },
        _ => return Ok(None),
    };
    let original = record.events.iter().find_map(|event| match &event.body {
        EventBody::TransferReversed(it) => Some(id_bytes(it.original)),
        _ => None,
    });
    let left = if response.posted_amount > 0 { left_of(reading, id, sequence, last)? } else { None };
    let reversed_amount = left.map_or(0, |left| response.posted_amount.saturating_sub(left));
    Ok(Some(pb::GetTransferResponse { original_id: original.unwrap_or_default(), reversed_amount, ..response }))
}

/// Returns the amount of a transfer that remains after its reversals up to `last`, or `None` if it has no reversals.
fn left_of(
    reading: &HistoryReader,
    id: CommandId,
    entered: Sequence,
    last: Sequence,
) -> Result<Option<u64>, ReadFault> {
    let newest = reading.last_of_transfer(HistoryKey::ReversalsOf(id), id, entered..=last)?;
    let Some(newest) = newest else { return Ok(None) };
    let mut events = EventReader::new(reading);
    let (_, body, postings) = events.event(newest)?;
    Ok(body.reversible(id, postings).map(|left| event::unsigned(left.amount)))
}

/// Adds the state that a pending transfer has at event `last` to `response`.
fn with_end(
    reading: &HistoryReader,
    id: CommandId,
    response: pb::GetTransferResponse,
    last: Sequence,
) -> Result<pb::GetTransferResponse, ReadFault> {
    use pb::TransferState as State;
    // An id cannot be reused while its transfer is pending, so the first end belongs to this transfer.
    let Some(end) = reading.first_in(HistoryKey::EndOf(id), Sequence(response.sequence).plus(1)..=last)? else {
        return Ok(pb::GetTransferResponse { state: State::Pending.into(), ..response });
    };
    let mut events = EventReader::new(reading);
    let (record, body, _) = events.event(end)?;
    let (state, posted_amount) = match body {
        EventBody::PendingPosted(posted) => (State::Posted, event::unsigned(posted.amount)),
        EventBody::PendingVoided(_) => (State::Voided, 0),
        EventBody::PendingExpired(_) => (State::Expired, 0),
        _ => return Err(ReadFault::Refused(ApiError::Faulty)),
    };
    let ended_at = record.stamp.time.0;
    Ok(pb::GetTransferResponse { state: state.into(), posted_amount, ended_sequence: end.0, ended_at, ..response })
}

/// Returns a record's stored text key, or else the request's key. A rejected command's record stores none.
pub(super) fn key_or_given(stored: String, given: &[u8]) -> String {
    if stored.is_empty() { keys::as_text(given).unwrap_or_default().to_owned() } else { stored }
}

/// Returns the `NOT_FOUND` error for a binary id or text key. It depends only on the request, so it is the same for a
/// hidden command as for one that does not exist.
pub(super) fn not_found(what: &'static str, given: &[u8]) -> ApiError {
    let key = keys::as_text(given).map(|key| escape_hidden(key).into_owned());
    ApiError::NotFound { what, key: key.unwrap_or_else(|| format!("{:032x}", keys::id_of(given).0)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::walk::all_pages;
    use crate::test_venue::{QUOTE, SECOND, Venue};
    use counterfoil_core::command::Proposal;
    use counterfoil_core::event::Outcome;
    use counterfoil_proto::convert::command::command;
    use pb::command::Body;

    const SETTLED: CommandId = CommandId(1_001);
    const HELD: CommandId = CommandId(1_002);

    /// Applies a command that must be accepted, and returns its first event.
    fn send(venue: &mut Venue, id: CommandId, body: Body) -> Sequence {
        let command = command(&pb::Command { id: id_bytes(id), linked: false, body: Some(body) }).expect("valid");
        let effects = venue.store.apply(&Proposal::new(venue.now, vec![command]));
        assert_eq!(Summary::of(effects.record(0)).rejection, None);
        effects.record(0).sequence
    }

    fn pay(amount: u64, pending: bool) -> Body {
        let (debit_account_id, credit_account_id, asset_id) = (1, 2, QUOTE);
        Body::Transfer(pb::Transfer {
            debit_account_id,
            credit_account_id,
            asset_id,
            amount,
            pending,
            ..Default::default()
        })
    }

    fn reverse(amount: u64) -> Body {
        let (debit_account_id, credit_account_id, asset_id) = (2, 1, QUOTE);
        let transfer =
            Some(pb::Transfer { debit_account_id, credit_account_id, asset_id, amount, ..Default::default() });
        Body::ReverseTransfer(pb::ReverseTransfer { original_id: id_bytes(SETTLED), transfer })
    }

    async fn entered(venue: &Venue, id: CommandId) -> Option<Sequence> {
        let lookup = TransferLookup::of(venue.store.ledger(), id);
        venue.read(move |reading| lookup.entered(reading)).await
    }

    /// Returns the transfer that a list shows for the payee's posting in event `at`.
    async fn listed(venue: &Venue, at: Sequence) -> pb::GetTransferResponse {
        let last = venue.last();
        venue
            .read(move |reading| transfer_of(&mut EventReader::new(reading), AccountId(2), at, last))
            .await
            .expect("a transfer")
    }

    #[tokio::test]
    async fn the_index_lists_the_same_transfers_as_a_scan_with_fewer_reads() {
        let mut venue = Venue::new(1);
        for number in 1_000..1_090 {
            let Body::Transfer(transfer) = pay(5, number % 2 == 0) else { unreachable!() };
            let user_data = if number % 5 == 0 { id_bytes(CommandId(7)) } else { Default::default() };
            send(
                &mut venue,
                CommandId(number),
                Body::Transfer(pb::Transfer { code: number as u32 % 3, user_data, ..transfer }),
            );
            if number % 4 == 0 {
                venue.send(Body::PostPending(pb::PostPending {
                    transfer_id: id_bytes(CommandId(number)),
                    amount: 3,
                    full_amount: false,
                }));
            }
        }
        let last = venue.last();
        for (account, code, user_data, descending) in
            [(1, 1, 0, false), (2, 2, 0, true), (2, 0, 7, false), (1, 1, 7, true)]
        {
            let account = AccountId(account);
            let list = |boundary| {
                let balances = venue.store.ledger().balances(account).copied().collect();
                let viewer = Viewer::of(&Caller::anonymous()).expect("access control is disabled");
                let source =
                    AccountPostings { account, asset: None, balances, viewer, last, level_4_after: Sequence(boundary) };
                venue.read(move |reading| {
                    let list = TransferList { reading, source: &source, code, user_data };
                    Ok((all_pages(4, descending, |page| list.page(page, Sequence(1)..=last)), reading.events_read()))
                })
            };
            let (scanned, scan_reads) = list(u64::MAX).await;
            for boundary in [0, scanned[scanned.len() / 2].sequence] {
                let (found, reads) = list(boundary).await;
                assert_eq!(found, scanned);
                assert!(reads < scan_reads);
            }
        }
    }

    #[tokio::test]
    async fn a_reused_id_and_its_forgotten_transfer_keep_their_own_histories() {
        let mut venue = Venue::new(1);
        venue.send(Body::SetKeyWindow(pb::SetKeyWindow { seconds: 86_400 }));
        let (old, held) = (send(&mut venue, SETTLED, pay(100, false)), send(&mut venue, HELD, pay(50, true)));
        send(&mut venue, CommandId(1_003), reverse(30));
        venue.store.add_volume();
        let horizon = venue.store.ledger().volumes()[0].last;
        venue.now.0 += 2 * 86_400 * SECOND;
        send(&mut venue, CommandId(1_004), pay(1, false));
        venue.store.prune(horizon);
        assert_eq!((entered(&venue, SETTLED).await, entered(&venue, HELD).await), (None, Some(held)));

        let new = send(&mut venue, SETTLED, pay(200, false));
        assert_eq!(entered(&venue, SETTLED).await, Some(new));
        assert_eq!(listed(&venue, new).await.reversed_amount, 0);
        send(&mut venue, CommandId(1_005), reverse(5));
        assert_eq!((listed(&venue, new).await.reversed_amount, venue.store.requests()), (5, 0));
        assert_eq!(listed(&venue, old).await.reversed_amount, 30);

        let post = pb::PostPending { transfer_id: id_bytes(HELD), amount: 50, full_amount: false };
        let posted = send(&mut venue, CommandId(1_006), Body::PostPending(post));
        assert_eq!(entered(&venue, HELD).await, None);
        // The id stays in use for another window after the transfer's end.
        let retry = command(&pb::Command { id: id_bytes(HELD), linked: false, body: Some(pay(50, true)) });
        let effects = venue.store.apply(&Proposal::new(venue.now, vec![retry.expect("valid")]));
        assert_eq!(effects.outcomes, [Outcome::IdReused { sequence: Sequence(0) }]);
        venue.store.add_volume();
        let horizon = venue.store.ledger().volumes()[1].last;
        venue.now.0 += 2 * 86_400 * SECOND;
        send(&mut venue, CommandId(1_007), pay(1, false));
        venue.store.prune(horizon);
        let again = send(&mut venue, HELD, pay(60, true));
        let (first, second) = (listed(&venue, posted).await, listed(&venue, again).await);
        assert_eq!((first.sequence, first.state(), first.posted_amount), (held.0, pb::TransferState::Posted, 50));
        assert_eq!(second.state(), pb::TransferState::Pending);
    }
}
