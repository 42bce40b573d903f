//! Pages of an account's postings, in order over all of its balances.
//!
//! There are two ways. The postings of each balance lead to one another, and the ways through all of them are merged: a
//! balance that was not touched beyond where the page begins costs nothing, since it says where its last posting is. Where
//! many were, finding the beginning of each would cost more than the page, and the journal is read in its order.

use std::collections::BTreeSet;

use super::Queries;
use super::paging::{Cursor, PageQuery};
use super::reference::no_account;
use super::trail::Trail;
use crate::errors::Refusal;
use crate::history::{EventReader, ReadFault, Reading};
use crate::limits::LIST_EVENTS_MAX;
use counterfoil_core::event::Posting;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AssetId, Sequence, Timestamp};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::{event, id_bytes, request};
use counterfoil_proto::v1 as pb;

/// Balances whose place in the history is looked for: each costs as much as some hundred events of the journal.
const TRAILS_SOUGHT_MAX: usize = 128;
/// Events of the journal that are looked at together, where it is read backwards.
const STEP_EVENTS: u64 = 4_096;
/// Records and bytes that one read of the journal takes at most.
const STEP_RECORDS_MAX: usize = 4_096;
const STEP_BYTES_MAX: usize = 1 << 20;

impl Queries {
    pub(super) async fn list_postings(
        &self,
        asked: pb::ListPostingsRequest,
    ) -> Result<pb::ListPostingsResponse, Refusal> {
        let (from_time, until_time) = (asked.from_time, asked.until_time);
        let filters = [asked.account_id, u64::from(asked.asset_id), from_time, until_time];
        // The tokens of a list without times are as they were.
        let filters = if (from_time, until_time) == (0, 0) { &filters[..2] } else { &filters[..] };
        let page = PageQuery::of(asked.page.as_ref(), "postings", filters)?;
        let (shown, position) = self.read_postings(&asked, page, |_, _, shown| Ok(shown)).await?;
        let (postings, next_page_token) = shown;
        Ok(pb::ListPostingsResponse { postings, next_page_token, position: Some(position) })
    }

    /// Reads a page of postings, and makes something of it while the history is at hand. That gets the last event that counts.
    pub(super) async fn read_postings<T: Send + 'static>(
        &self,
        asked: &pb::ListPostingsRequest,
        page: PageQuery,
        make: impl FnOnce(&Reading, Sequence, Shown) -> Result<T, ReadFault> + Send + 'static,
    ) -> Result<(T, pb::Position), Refusal> {
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let account = request::account_id(asked.account_id, "account_id")?;
        let asset = request::asset_id_or_all(asked.asset_id);
        let (from_time, until_time) = (asked.from_time, asked.until_time);
        let find = move |ledger: &Ledger| {
            ledger.account(account)?;
            Some(match asset {
                Some(asset) => ledger.balance(account, asset).copied().into_iter().collect::<Vec<_>>(),
                None => ledger.balances(account).copied().collect(),
            })
        };
        let seen = self.reads.look(consistency, find).await?;
        let balances = seen.value.ok_or_else(|| no_account(account))?;
        let last = seen.sequence;
        let read = move |reading: &Reading| {
            let before = |time| reading.last_before(Timestamp(time), last);
            let first = if from_time == 0 { Sequence(1) } else { before(from_time)?.plus(1) };
            let end = if until_time == 0 { last } else { before(until_time)? };
            let shown = postings(reading, (account, asset), &balances, &page, (first, end))?;
            make(reading, last, shown)
        };
        Ok((self.history.read(read).await?, seen.position))
    }
}

/// What is shown of the postings, and where the next page begins.
pub(super) type Shown = (Vec<pb::PostingEntry>, String);

/// A page of an account's postings, of these balances and of the events from `first` to `last`. It can be short, and still
/// have a next one.
fn postings(
    reading: &Reading,
    (account, asset): (AccountId, Option<AssetId>),
    balances: &[Balance],
    page: &PageQuery,
    (first, last): (Sequence, Sequence),
) -> Result<Shown, ReadFault> {
    if first > last {
        return Ok(Shown::default());
    }
    let begin = if page.descending { last } else { first };
    let from = page.after_within(last)?.map_or(begin, |after| Sequence(after.key));
    let sought = balances.iter().filter(|balance| !Trail::is_known(balance, from, page.descending));
    if sought.take(TRAILS_SOUGHT_MAX + 1).count() <= TRAILS_SOUGHT_MAX {
        return by_trails(reading, balances, page, (from, first, last));
    }
    let is_wanted = |posting: &Posting| posting.account == account && asset.is_none_or(|asset| asset == posting.asset);
    by_journal(reading, is_wanted, page, (from, first, last))
}

/// The entries of one event behind where the page before ended.
fn entries(
    page: &PageQuery,
    sequence: Sequence,
    (record, all): (&Record, &[Posting]),
    mut postings: Vec<&Posting>,
) -> Vec<(Cursor, pb::PostingEntry)> {
    let shown = page.after.filter(|after| after.key == sequence.0).map_or(0, |after| after.place as usize);
    if page.descending {
        postings.reverse();
    }
    let entry = |(place, posting): (u32, &Posting)| {
        let entry = pb::PostingEntry {
            sequence: sequence.0,
            time: record.stamp.time.0,
            posting: Some(event::posting(posting)),
            command_id: record.origin.map(|origin| id_bytes(origin.key.id)).unwrap_or_default(),
            principal_id: record.origin.map_or(0, |origin| origin.by.0),
            counterparty_ids: counterparties(posting, all),
        };
        (Cursor { key: sequence.0, place }, entry)
    };
    (1..).zip(postings).skip(shown).map(entry).collect()
}

/// Whose balances of the same asset went the other way in the same event.
fn counterparties(posting: &Posting, all: &[Posting]) -> Vec<u64> {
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
    reading: &Reading,
    balances: &[Balance],
    page: &PageQuery,
    (from, first, last): (Sequence, Sequence, Sequence),
) -> Result<Shown, ReadFault> {
    let mut events = EventReader::new(reading);
    let mut trails = Vec::with_capacity(balances.len());
    // The next event of each balance, with the balance's place.
    let mut heads = BTreeSet::new();
    for (place, balance) in balances.iter().enumerate() {
        let mut trail = Trail::begin(balance, from, page.descending, &mut events)?;
        heads.extend(trail.next(&mut events)?.map(|event| (event, place)));
        trails.push(trail);
    }
    let next = |heads: &BTreeSet<(Sequence, usize)>| {
        let head = if page.descending { heads.last() } else { heads.first() };
        head.map(|(event, _)| *event)
    };
    // What it took to begin is not the page's: else a long beginning would leave room for one event.
    let begun = events.events_read();
    let mut shown: Vec<(Cursor, pb::PostingEntry)> = Vec::new();
    while let Some(sequence) = next(&heads).filter(|next| (first..=last).contains(next)) {
        let here: Vec<usize> = heads.range((sequence, 0)..=(sequence, usize::MAX)).map(|(_, place)| *place).collect();
        let (record, _, postings) = events.event(sequence)?;
        let mine = postings.iter().filter(|posting| here.iter().any(|place| trails[*place].is_of(posting)));
        shown.append(&mut entries(page, sequence, (record, postings), mine.collect()));
        if shown.len() > page.size {
            break;
        }
        if events.events_read() - begun >= LIST_EVENTS_MAX
            && let Some((end, _)) = shown.last()
        {
            let token = page.token(*end);
            return Ok((shown.into_iter().map(|(_, entry)| entry).collect(), token));
        }
        for place in here {
            heads.remove(&(sequence, place));
            heads.extend(trails[place].next(&mut events)?.map(|event| (event, place)));
        }
    }
    let token = page.cut(&mut shown, |(cursor, _)| *cursor);
    Ok((shown.into_iter().map(|(_, entry)| entry).collect(), token))
}

/// Reads the events of the journal in the page's direction, from `from` on, of those between `first` and `last`.
fn by_journal(
    reading: &Reading,
    is_wanted: impl Fn(&Posting) -> bool,
    page: &PageQuery,
    (from, least, last): (Sequence, Sequence, Sequence),
) -> Result<Shown, ReadFault> {
    let mut shown: Vec<(Cursor, pb::PostingEntry)> = Vec::new();
    let (mut at, mut read) = (from, 0);
    while at >= least && at <= last && shown.len() <= page.size {
        if read >= LIST_EVENTS_MAX as u64 {
            // The event `at` is still to come, and the one before it has been shown whole.
            let before = if page.descending { at.0 + 1 } else { at.0 - 1 };
            let token = page.token(Cursor { key: before, place: u32::MAX });
            return Ok((shown.into_iter().map(|(_, entry)| entry).collect(), token));
        }
        let (first, end) = match page.descending {
            true => (Sequence(at.0.saturating_sub(STEP_EVENTS - 1).max(least.0)), at),
            false => (at, Sequence(at.0.saturating_add(STEP_EVENTS - 1).min(last.0))),
        };
        let mut step = found(reading, &is_wanted, page, (first, end))?;
        shown.append(&mut step);
        read += end.0 - first.0 + 1;
        at = if page.descending { Sequence(first.0 - 1) } else { end.plus(1) };
    }
    let token = page.cut(&mut shown, |(cursor, _)| *cursor);
    Ok((shown.into_iter().map(|(_, entry)| entry).collect(), token))
}

/// The entries of the events from `first` to `end`, in the page's direction.
fn found(
    reading: &Reading,
    is_wanted: &impl Fn(&Posting) -> bool,
    page: &PageQuery,
    (first, end): (Sequence, Sequence),
) -> Result<Vec<(Cursor, pb::PostingEntry)>, ReadFault> {
    let (mut events, mut next) = (Vec::new(), first);
    while next <= end {
        reading.check()?;
        let records = reading.records(next, STEP_RECORDS_MAX, STEP_BYTES_MAX)?;
        // What is applied is in the journal.
        next = records.last().map(|record| record.view().last_sequence().plus(1)).ok_or(Refusal::Faulty)?;
        for record in &records {
            let inside = record.view().events().filter(|(sequence, ..)| (first..=end).contains(sequence));
            for (sequence, _, postings) in inside {
                let mine: Vec<&Posting> = postings.iter().filter(|posting| is_wanted(posting)).collect();
                if !mine.is_empty() {
                    events.push(entries(page, sequence, (record, postings), mine));
                }
            }
        }
    }
    if page.descending {
        events.reverse();
    }
    Ok(events.into_iter().flatten().collect())
}
