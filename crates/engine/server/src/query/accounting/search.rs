//! Searches for transactions by reference, metadata and effective date.
//!
//! The index lists the records whose commands carried a reference or a metadata value. A transaction is listed at the
//! first of its records that matches. The search alternates between the journal, which has the transactions, and the
//! state, which has the names of their accounts.

use std::sync::Arc;

use prost::Message as _;

use super::metadata::MetadataFilter;
use super::period::Period;
use super::prefix::PrefixAccounts;
use super::transactions::{details, leg_changes, reads_leg};
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault, Scan};
use crate::limits::{ITEM_PAGE_BYTES, LIST_EVENTS_MAX, PAGE_SIZE_MAX};
use crate::paging::{Cursor, PageQuery};
use crate::query::Queries;
use crate::query::walk::walk;
use counterfoil_core::digest::hash64;
use counterfoil_core::event::LegChange;
use counterfoil_core::types::{AccountName, CommandId, Sequence};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::accounting::name_prefix;
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;
use counterfoil_store::index::HistoryKey;

/// A search in progress.
#[derive(Debug)]
struct Search {
    /// The index key under which the candidate records are listed. Without one, the period determines them.
    key: Option<HistoryKey>,
    period: Period,
    /// Empty for any reference.
    reference: String,
    metadata: Option<MetadataFilter>,
    /// The accounts within the name prefix. `None` if there is no prefix, or if it has too many accounts.
    accounts: Option<PrefixAccounts>,
    viewer: Viewer,
    /// The event after which the index lists all transactions.
    indexed_after: Sequence,
    /// The last event that the response reflects.
    last: Sequence,
}

/// The result of one read of the journal.
#[derive(Debug, Default)]
struct Step {
    /// The cursor of each transaction.
    cursors: Vec<Cursor>,
    transactions: Vec<pb::TransactionDetails>,
    /// The last candidate that was read, or `None` if there are no more candidates.
    end: Option<Cursor>,
    events_read: usize,
    /// Whether the step may have ended early because of the archive.
    is_partial: bool,
}

impl Queries {
    pub(in crate::query) async fn list_transactions(
        &self,
        req: pb::ListTransactionsRequest,
        caller: Caller,
    ) -> Result<pb::ListTransactionsResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let prefix = name_prefix(&req.name_prefix, "name_prefix")?;
        let metadata = MetadataFilter::of(&req.metadata_key, &req.metadata_value)?;
        let period = Period::of(&req.from_date, &req.through_date)?;
        let key = match (req.reference.as_str(), &metadata) {
            ("", None) if period.is_bounded() => None,
            ("", None) => {
                return Err(Invalid::new(
                    "reference",
                    Reason::Missing,
                    "or metadata_value is required, unless a date is set",
                )
                .into());
            }
            ("", Some(metadata)) => Some(HistoryKey::CommandMetadata(metadata.value.as_str().into())),
            (reference, _) => Some(HistoryKey::Reference(reference.into())),
        };
        let filters = [&req.reference, &req.metadata_key, &req.metadata_value, &req.name_prefix];
        // Unset dates are not part of a token's digest, so that the token is also valid on older nodes.
        let dates = [&req.from_date, &req.through_date].into_iter().filter(|_| period.is_bounded());
        let filters: Vec<_> = filters.into_iter().chain(dates).map(|text| hash64(text.as_bytes())).collect();
        let page = PageQuery::of(req.page.as_ref(), "transactions", &filters)?;
        let within = prefix.clone();
        let find = move |ledger: &Ledger| {
            (ledger.level_4_after(), within.as_ref().and_then(|prefix| PrefixAccounts::of(ledger, prefix)))
        };
        let state_read = self.reads.inspect(consistency, find).await?;
        let (indexed_after, accounts) = state_read.value;
        let (viewer, last) = (Viewer::of(&caller)?, state_read.sequence);
        let search =
            Arc::new(Search { key, period, reference: req.reference, metadata, accounts, viewer, indexed_after, last });
        let (transactions, next_page_token) = self.search_page(search, prefix.as_ref(), page).await?;
        Ok(pb::ListTransactionsResponse { transactions, next_page_token, position: Some(state_read.position) })
    }

    async fn search_page(
        &self,
        search: Arc<Search>,
        prefix: Option<&AccountName>,
        page: PageQuery,
    ) -> Result<(Vec<pb::TransactionDetails>, String), ApiError> {
        let (mut found, mut bytes, mut events_read, mut rest) = (Vec::new(), 0, 0, page);
        loop {
            let (shared, wanted) = (search.clone(), page.size + 1);
            let step = self.history.read_available(move |reading| shared.step(reading, &rest, wanted)).await?;
            let mut is_full = false;
            for (at, transaction) in step.cursors.into_iter().zip(self.with_account_names(step.transactions).await?) {
                if prefix.is_none_or(|prefix| has_account_within(&transaction, prefix)) {
                    is_full = found.len() >= page.size || bytes >= ITEM_PAGE_BYTES;
                    bytes += transaction.encoded_len();
                    found.push((at, transaction));
                }
            }
            events_read += step.events_read;
            // If the caller may not read everything, continue the search instead of returning a short page, whose token
            // would reveal hidden transactions.
            let is_exhausted = (events_read >= LIST_EVENTS_MAX || step.is_partial) && search.viewer.reads_everything();
            if is_full || is_exhausted || step.end.is_none() {
                return Ok(page.fill(found.into_iter(), step.end));
            }
            rest.after = step.end;
        }
    }
}

fn has_account_within(transaction: &pb::TransactionDetails, prefix: &AccountName) -> bool {
    let mut names = transaction.legs.iter().flat_map(|leg| [&leg.debit_account, &leg.credit_account]);
    names.any(|name| AccountName::new(name).is_some_and(|name| name.is_within(prefix)))
}

impl Search {
    /// Reads the candidates after `page.after`, until it has `wanted` transactions or reaches a limit.
    fn step(&self, reading: &HistoryReader, page: &PageQuery, wanted: usize) -> Result<Step, ReadFault> {
        let (mut events, mut step, mut bytes, mut scanned) = (EventReader::new(reading), Step::default(), 0, 0);
        let visit = |sequence| {
            if let Some((id, entered)) = self.listed_at(&mut events, sequence)? {
                let transaction =
                    details(&mut events, id, &self.viewer, entered..=self.last)?.ok_or(ApiError::Faulty)?;
                bytes += transaction.encoded_len() + transaction.legs.len() * 2 * AccountName::LEN_MAX;
                step.cursors.push(Cursor::at(sequence.0));
                step.transactions.push(transaction);
            }
            scanned += 1;
            let has_room = step.transactions.len() < wanted && bytes < ITEM_PAGE_BYTES;
            Ok(has_room && scanned < PAGE_SIZE_MAX && events.events_read() < LIST_EVENTS_MAX)
        };
        let mut journal_events = 0;
        let (all, bounds) = (Sequence(1)..=self.last, (self.indexed_after, self.last));
        let end = match (self.key, self.accounts.as_ref()) {
            (Some(key), Some(accounts)) => accounts.walk(reading, key.into(), page, all, &mut journal_events, visit)?,
            (Some(key), None) => walk(reading, key, page, all, visit)?,
            (None, accounts) => self.period.walk(reading, page, bounds, accounts, &mut journal_events, visit)?,
        };
        Ok(Step { end, events_read: events.events_read() + journal_events, is_partial: reading.is_partial(), ..step })
    }

    /// Returns the id of the transaction that the record at `sequence` belongs to, and the event that created that
    /// transaction. Returns `None` unless the caller may read the transaction and this is the first of its records that
    /// matches.
    fn listed_at(
        &self,
        events: &mut EventReader<'_>,
        sequence: Sequence,
    ) -> Result<Option<(CommandId, Sequence)>, ReadFault> {
        let record = events.record(sequence)?;
        // A capture has an event for every leg, so any record that can match names all accounts of its transaction.
        if self.accounts.as_ref().is_some_and(|accounts| !accounts.has_leg_in(record)) {
            return Ok(None);
        }
        let visible = leg_changes(record).find(|leg| reads_leg(&self.viewer, leg));
        let Some(leg) = visible.copied().filter(|_| self.matches(record)) else { return Ok(None) };
        let id = leg.transaction;
        if leg.change.is_first() {
            return Ok(Some((id, sequence)));
        }
        let entered = events.reading().transfer_as_of(id, sequence)?.ok_or(ApiError::Faulty)?;
        Ok((!self.matched_before(events, id, entered, sequence)?).then_some((id, entered)))
    }

    /// Returns whether a transaction, or one of its captures before event `sequence`, matches. The scan stops at the
    /// nearest match, so a search reads each capture once, however many of them match.
    fn matched_before(
        &self,
        events: &mut EventReader<'_>,
        id: CommandId,
        entered: Sequence,
        sequence: Sequence,
    ) -> Result<bool, ReadFault> {
        let range = entered..=Sequence(sequence.0 - 1);
        let captures = Scan::backward(events.reading(), HistoryKey::ChangesOfTransaction(id), range);
        for earlier in std::iter::once(Ok(entered)).chain(captures) {
            if self.matches(events.record(earlier?)?) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn matches(&self, record: &Record) -> bool {
        let counts = leg_changes(record)
            .next()
            .is_some_and(|leg| !matches!(leg.change, LegChange::Increased | LegChange::Voided | LegChange::Expired));
        counts
            && self.period.contains(record.view().effective_date())
            && (self.key.is_none() || self.matches_text(record))
    }

    fn matches_text(&self, record: &Record) -> bool {
        record.view().annotations().is_some_and(|annotations| {
            (self.reference.is_empty() || annotations.reference.as_str() == self.reference)
                && self.metadata.as_ref().is_none_or(|filter| filter.matches(&annotations.metadata))
        })
    }
}
