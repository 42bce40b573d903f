//! Pages of an account's postings, ordered across all of its balances.
//!
//! There are two strategies. Each balance's postings form a linked chain, and the first strategy merges these chains. A
//! balance with no postings after the page's start costs nothing, because it records where its last posting is. If many
//! balances have later postings, seeking in each chain would cost more than the page itself, so the second strategy
//! scans the journal sequentially.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use super::Queries;
use super::reference::no_account;
use super::trail::PostingChain;
use super::transfers::transfer_id;
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{Creation, EventReader, HistoryReader, ReadFault};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::event::{EventBody, Posting};
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AssetId, Sequence, Timestamp};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::{ToWire, id_bytes, keys, request};
use counterfoil_proto::v1 as pb;

/// The maximum number of balance chains to seek in. Each seek costs as much as scanning a few hundred journal events.
const CHAIN_SEEKS_MAX: usize = 128;
/// The number of events per step of a journal scan. Steps make it possible to scan backwards.
const STEP_EVENTS: u64 = 4_096;
/// The maximum number of records and bytes per journal read.
const STEP_RECORDS_MAX: usize = 4_096;
const STEP_BYTES_MAX: usize = 1 << 20;

impl Queries {
    pub(super) async fn list_postings(
        &self,
        req: pb::ListPostingsRequest,
        caller: Caller,
    ) -> Result<pb::ListPostingsResponse, ApiError> {
        let (from_time, until_time) = (req.from_time, req.until_time);
        let filters = [req.account_id, u64::from(req.asset_id), from_time, until_time];
        // Omit unset times from the digest, so that tokens from before the time filters existed stay valid.
        let filters = if (from_time, until_time) == (0, 0) { &filters[..2] } else { &filters[..] };
        let page = PageQuery::of(req.page.as_ref(), "postings", filters)?;
        let read = move |reading: &HistoryReader, account: &AccountPostings, range| account.page(reading, &page, range);
        let (listed, position) = self.read_postings(&req, caller, read).await?;
        let (postings, next_page_token) = listed;
        Ok(pb::ListPostingsResponse { postings, next_page_token, position: Some(position) })
    }

    /// Calls `make` in a history read, with the requested account and range of events.
    pub(super) async fn read_postings<T: Send + 'static>(
        &self,
        req: &pb::ListPostingsRequest,
        caller: Caller,
        make: impl Fn(&HistoryReader, &AccountPostings, RangeInclusive<Sequence>) -> Result<T, ReadFault>
        + Send
        + Sync
        + 'static,
    ) -> Result<(T, pb::Position), ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let account = request::account_id(req.account_id, "account_id")?;
        let asset = request::asset_id_or_all(req.asset_id);
        let (from_time, until_time) = (req.from_time, req.until_time);
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            ledger.account(account).ok_or_else(|| no_account(account))?;
            let mut viewer = Viewer::of(&caller)?;
            viewer.find_locations(ledger);
            let balances = match asset {
                Some(asset) => ledger.balance(account, asset).copied().into_iter().collect::<Vec<_>>(),
                None => ledger.balances(account).copied().collect(),
            };
            let source = AccountPostings {
                account,
                asset,
                balances,
                viewer,
                last: ledger.sequence(),
                level_4_after: ledger.level_4_after(),
            };
            Ok((source, Creation::of_account(ledger, account)))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (source, created) = state_read.value?;
        let last = state_read.sequence;
        let read = move |reading: &HistoryReader| {
            let before = |time| reading.last_before(Timestamp(time), last);
            let first = before(from_time)?.plus(1).max(reading.first_since(created));
            let end = if until_time == 0 { last } else { before(until_time)? };
            make(reading, &source, first..=end)
        };
        Ok((self.history.read_available(read).await?, state_read.position))
    }
}

/// The state from which an account's postings are found.
pub(super) struct AccountPostings {
    pub account: AccountId,
    pub asset: Option<AssetId>,
    pub balances: Vec<Balance>,
    pub viewer: Viewer,
    /// The last event that the response reflects.
    pub last: Sequence,
    pub level_4_after: Sequence,
}

impl AccountPostings {
    pub fn page(
        &self,
        reading: &HistoryReader,
        page: &PageQuery,
        range: RangeInclusive<Sequence>,
    ) -> Result<PostingPage, ReadFault> {
        postings(reading, (self.account, self.asset), &self.balances, page, &self.viewer, range.into_inner())
    }
}

/// A page of postings and the next page's token.
pub(super) type PostingPage = (Vec<pb::PostingEntry>, String);

/// Returns a page of the postings to `balances` in events `first..=last`. A short page may still have a next page.
pub(super) fn postings(
    reading: &HistoryReader,
    (account, asset): (AccountId, Option<AssetId>),
    balances: &[Balance],
    page: &PageQuery,
    viewer: &Viewer,
    (first, last): (Sequence, Sequence),
) -> Result<PostingPage, ReadFault> {
    if first > last {
        return Ok(PostingPage::default());
    }
    let begin = if page.descending { last } else { first };
    let from = page.after_within(last)?.map_or(begin, |after| Sequence(after.key));
    let to_seek = balances.iter().filter(|balance| !PostingChain::needs_no_seek(balance, from, page.descending));
    if to_seek.take(CHAIN_SEEKS_MAX + 1).count() <= CHAIN_SEEKS_MAX {
        return by_trails(reading, balances, page, viewer, (from, first, last));
    }
    let is_wanted = |posting: &Posting| posting.account == account && asset.is_none_or(|asset| asset == posting.asset);
    by_journal(reading, is_wanted, page, viewer, (from, first, last))
}

/// Returns the redacted entries of one event, skipping those that the previous page returned.
fn entries(
    page: &PageQuery,
    viewer: &Viewer,
    sequence: Sequence,
    (record, body, all): (&Record, &EventBody, &[Posting]),
    mut postings: Vec<&Posting>,
) -> Vec<(Cursor, pb::PostingEntry)> {
    let listed = page.after.filter(|after| after.key == sequence.0).map_or(0, |after| after.offset as usize);
    if page.descending {
        postings.reverse();
    }
    let hidden = viewer.hidden_origin(record);
    let knows_counterparties = viewer.knows_counterparties(record, body, all);
    let entry = |(offset, posting): (u32, &Posting)| {
        let mut counterparty_ids = counterparties(posting, all);
        let count = counterparty_ids.len();
        counterparty_ids.retain(|id| knows_counterparties || viewer.reads_account(*id));
        let entry = pb::PostingEntry {
            sequence: sequence.0,
            time: record.stamp.time.0,
            posting: Some(posting.to_wire()),
            command_id: record
                .origin
                .filter(|_| !hidden.command_id)
                .map(|origin| id_bytes(origin.key.id))
                .unwrap_or_default(),
            principal_id: record.origin.filter(|_| !hidden.principal).map_or(0, |origin| origin.by.0),
            transfer_id: transfer_id(body).map(id_bytes).unwrap_or_default(),
            command_id_hidden: hidden.command_id,
            principal_hidden: hidden.principal,
            counterparties_hidden: counterparty_ids.len() < count,
            counterparty_ids,
            transaction_id: body.transaction().map(id_bytes).unwrap_or_default(),
            command_key: if hidden.command_id { String::new() } else { keys::key_of(record.view()) },
        };
        (Cursor { key: sequence.0, offset }, entry)
    };
    (1..).zip(postings).skip(listed).map(entry).collect()
}

/// Returns the accounts whose balance of the same asset moved in the opposite direction in the same event.
pub(super) fn counterparties(posting: &Posting, all: &[Posting]) -> Vec<u64> {
    let others = all.iter().filter(|other| {
        other.asset == posting.asset
            && other.account != posting.account
            && other.amount.0.signum() == -posting.amount.0.signum()
    });
    let mut ids: Vec<u64> = others.filter(|other| other.amount.0 != 0).map(|other| other.account.0).collect();
    ids.sort_unstable();
    ids.dedup();
    ids
}

fn by_trails(
    reading: &HistoryReader,
    balances: &[Balance],
    page: &PageQuery,
    viewer: &Viewer,
    (from, first, last): (Sequence, Sequence, Sequence),
) -> Result<PostingPage, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut trails = Vec::with_capacity(balances.len());
    // The next event of each balance, with the balance's index.
    let mut heads = BTreeSet::new();
    for (offset, balance) in balances.iter().enumerate() {
        let mut trail = PostingChain::begin(balance, from, page.descending, &mut events)?;
        heads.extend(trail.next(&mut events)?.map(|event| (event, offset)));
        trails.push(trail);
    }
    let next = |heads: &BTreeSet<(Sequence, usize)>| {
        let head = if page.descending { heads.last() } else { heads.first() };
        head.map(|(event, _)| *event)
    };
    // The initial seeks do not count against the page's read limit. Otherwise long seeks could use up the limit, and
    // the page would cover only one event.
    let begun = events.events_read();
    let mut listed: Vec<(Cursor, pb::PostingEntry)> = Vec::new();
    // Returns whether the postings continue after those that are listed.
    let mut fill = || -> Result<bool, ReadFault> {
        while let Some(sequence) = next(&heads).filter(|next| (first..=last).contains(next)) {
            let here: Vec<usize> =
                heads.range((sequence, 0)..=(sequence, usize::MAX)).map(|(_, offset)| *offset).collect();
            let (record, body, postings) = events.event(sequence)?;
            let matching =
                postings.iter().filter(|posting| here.iter().any(|offset| trails[*offset].contains_posting(posting)));
            listed.append(&mut entries(page, viewer, sequence, (record, body, postings), matching.collect()));
            if listed.len() > page.size || (events.events_read() - begun >= LIST_EVENTS_MAX && !listed.is_empty()) {
                return Ok(true);
            }
            for offset in here {
                heads.remove(&(sequence, offset));
                heads.extend(trails[offset].next(&mut events)?.map(|event| (event, offset)));
            }
        }
        Ok(false)
    };
    let has_more = match fill() {
        Err(fault) if reading.tolerates(&fault) && !listed.is_empty() => true,
        filled => filled?,
    };
    let end = listed.last().map(|(end, _)| *end).filter(|_| has_more);
    Ok(page.finish(listed, end))
}

/// Scans the journal from `from` in the page's direction, within events `least..=last`.
fn by_journal(
    reading: &HistoryReader,
    is_wanted: impl Fn(&Posting) -> bool,
    page: &PageQuery,
    viewer: &Viewer,
    (from, least, last): (Sequence, Sequence, Sequence),
) -> Result<PostingPage, ReadFault> {
    let mut listed: Vec<(Cursor, pb::PostingEntry)> = Vec::new();
    let (mut at, mut read) = (from, 0);
    while at >= least && at <= last && listed.len() <= page.size {
        // Event `at` has not been scanned yet, so the cursor points to the event before it in scan order, and marks all
        // of that event's postings as returned.
        let scanned = Cursor { key: if page.descending { at.0 + 1 } else { at.0 - 1 }, offset: u32::MAX };
        if read >= LIST_EVENTS_MAX as u64 {
            return Ok(page.finish(listed, Some(scanned)));
        }
        // End a backward step at the first event on the local disk. If that fills the page, the archive need not be
        // read.
        let floor = Some(reading.first_local()).filter(|first_local| *first_local <= at).unwrap_or_default();
        let (first, end) = match page.descending {
            true => (Sequence(at.0.saturating_sub(STEP_EVENTS - 1)).max(least).max(floor), at),
            false => (at, Sequence(at.0.saturating_add(STEP_EVENTS - 1).min(last.0))),
        };
        match found(reading, &is_wanted, page, viewer, (first, end)) {
            Err(fault) if reading.tolerates(&fault) && read > 0 => return Ok(page.finish(listed, Some(scanned))),
            step => listed.append(&mut step?),
        }
        read += end.0 - first.0 + 1;
        at = if page.descending { Sequence(first.0 - 1) } else { end.plus(1) };
    }
    Ok(page.finish(listed, None))
}

/// Returns the entries of events `first..=end`, in the page's direction.
fn found(
    reading: &HistoryReader,
    is_wanted: &impl Fn(&Posting) -> bool,
    page: &PageQuery,
    viewer: &Viewer,
    (first, end): (Sequence, Sequence),
) -> Result<Vec<(Cursor, pb::PostingEntry)>, ReadFault> {
    let (mut events, mut next) = (Vec::new(), first);
    while next <= end {
        reading.check()?;
        let records = reading.records(next, STEP_RECORDS_MAX, STEP_BYTES_MAX)?;
        // Every applied event is in the journal, so an empty read is a fault.
        next = records.last().map(|record| record.view().last_sequence().plus(1)).ok_or(ApiError::Faulty)?;
        for record in &records {
            let inside = record.view().events().filter(|(sequence, ..)| (first..=end).contains(sequence));
            for (sequence, body, postings) in inside {
                let matching: Vec<&Posting> = postings.iter().filter(|posting| is_wanted(posting)).collect();
                if !matching.is_empty() {
                    events.push(entries(page, viewer, sequence, (record, body, postings), matching));
                }
            }
        }
    }
    if page.descending {
        events.reverse();
    }
    Ok(events.into_iter().flatten().collect())
}
