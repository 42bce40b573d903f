//! Account statements.
//!
//! A statement is never held in memory as a whole. Each page follows the account's posting chains, and merges them with
//! the *dated* entries: those whose effective date differs from the day on which they were recorded. Only the dated
//! entries are read in advance and cached.

mod corrections;
mod dated_table;
mod lines;
mod pager;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use super::reports::{Bookmark, ReportPage, is_effective_basis, name_at};
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::convert::state;
use crate::errors::ApiError;
use crate::history::HistoryReader;
use crate::limits::{PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX};
use crate::query::Queries;
use crate::query::reference::no_account;
use corrections::Corrections;
use counterfoil_core::Ledger;
use counterfoil_core::event::Posting;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AssetId, Day, Sequence, Timestamp};
use counterfoil_proto::convert::accounting::date;
use counterfoil_proto::convert::request::{self, Consistency};
use counterfoil_proto::convert::{Invalid, Reason};
use counterfoil_proto::v1 as pb;
pub use dated_table::DatedTables;
use pager::{LineCursor, Pager};

/// A statement with more backdated or postdated records than this waits for a calculation permit to read them.
const DATED_WITHOUT_PERMIT_MAX: usize = 10_000;

/// Everything that determines the amounts of a statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct StatementQuery {
    account: AccountId,
    asset: Option<AssetId>,
    /// The first and last day of the period. An open end is the earliest or latest possible day.
    from: Day,
    through: Day,
    is_effective: bool,
    /// The last event that counts.
    pinned: Sequence,
}

impl StatementQuery {
    /// Validates a request. The sequence is pinned later.
    fn of(req: &pb::GetStatementRequest) -> Result<Self, Invalid> {
        let from = date(&req.from_date, "from_date")?.unwrap_or(Day(i32::MIN));
        let through = date(&req.through_date, "through_date")?.unwrap_or(Day(i32::MAX));
        if through < from {
            return Err(Invalid::new("through_date", Reason::OutOfRange, "must not be before from_date"));
        }
        let (account, asset) =
            (request::account_id(req.account_id, "account_id")?, request::asset_id_or_all(req.asset_id));
        Ok(Self { account, asset, from, through, is_effective: is_effective_basis(req.basis)?, pinned: Sequence(0) })
    }

    /// Returns the day before the period.
    const fn eve(&self) -> Day {
        Day(self.from.0.saturating_sub(1))
    }

    /// Returns whether a posting changes one of the statement's settled balances.
    fn lists(&self, posting: &Posting) -> bool {
        posting.account == self.account && posting.amount.0 != 0 && self.asset.is_none_or(|it| it == posting.asset)
    }

    /// Returns the statement's balances that have postings, in asset order.
    fn balances(&self, ledger: &Ledger) -> Vec<Balance> {
        let mut balances: Vec<Balance> = match self.asset {
            Some(asset) => ledger.balance(self.account, asset).copied().into_iter().collect(),
            None => ledger.balances(self.account).copied().collect(),
        };
        balances.retain(|balance| balance.postings > 0);
        balances.sort_unstable_by_key(|balance| balance.asset);
        balances
    }
}

/// The position of an event in a statement: by date (effective or recorded, as requested), and then by sequence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct LineKey {
    day: Day,
    sequence: Sequence,
}

impl LineKey {
    const fn recorded(time: Timestamp, sequence: Sequence) -> Self {
        Self { day: Day::of(time), sequence }
    }

    /// Returns a key that follows all events of a day.
    const fn last_of(day: Day) -> Self {
        Self { day, sequence: Sequence(u64::MAX) }
    }

    const fn previous(self) -> Self {
        Self { sequence: Sequence(self.sequence.0.saturating_sub(1)), ..self }
    }

    const fn next(self) -> Self {
        Self { sequence: Sequence(self.sequence.0.saturating_add(1)), ..self }
    }
}

impl Queries {
    pub(in crate::query) async fn get_statement(
        &self,
        req: pb::GetStatementRequest,
        caller: Caller,
    ) -> Result<pb::GetStatementResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let query = StatementQuery::of(&req)?;
        let filters = pb::GetStatementRequest { page: None, consistency: None, ..req.clone() };
        let page = ReportPage::of(req.page.as_ref(), "statement", &filters, (PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX))?;
        let find = move |ledger: &Ledger| -> Result<_, ApiError> {
            let account = ledger.account(query.account).ok_or_else(|| no_account(query.account))?;
            let mut viewer = Viewer::of(&caller)?;
            viewer.find_locations(ledger);
            Ok((state::account(ledger, account), query.balances(ledger), viewer))
        };
        let state_read = self.inspect_pinned(&page, consistency, find).await?;
        let ((account, balances, viewer), pinned) = (state_read.value?, state_read.sequence);
        let query = StatementQuery { pinned, ..query };
        let corrections = self.corrections(query).await?;
        let shared = Arc::clone(&corrections);
        let read = move |reading: &HistoryReader| {
            let mut pager = Pager::new(reading, &query, &balances, &shared, &viewer);
            let balances = if page.after.is_none() { pager.period_balances()? } else { Vec::new() };
            Ok((balances, pager.page(page.size, page.descending, page.after.map(cursor))?))
        };
        let (balances, (lines, end)) = self.history.read_available(read).await?;
        let bytes = corrections.bytes();
        if end.is_some() && bytes > 0 {
            self.reports.put(query, corrections, bytes);
        }
        let lines =
            self.reads.inspect(Consistency::Stale, move |ledger| with_names(ledger, lines, pinned)).await?.value;
        Ok(pb::GetStatementResponse {
            account: Some(account),
            balances,
            lines,
            next_page_token: end.map(|end| page.token(bookmark(end, pinned))).unwrap_or_default(),
            position: Some(state_read.position),
        })
    }

    /// Returns a statement's corrections from the cache, or else reads them. They do not depend on the caller.
    async fn corrections(&self, query: StatementQuery) -> Result<Arc<Corrections>, ApiError> {
        if !query.is_effective {
            return Ok(Arc::default());
        }
        if let Some(corrections) = self.reports.get(&query) {
            return Ok(corrections);
        }
        let tables = self.dated.clone();
        let load_few = move |reading: &HistoryReader| {
            let is_large = Corrections::exceed(reading, &tables, &query, DATED_WITHOUT_PERMIT_MAX)?;
            (!is_large).then(|| Corrections::load(reading, &tables, &query)).transpose()
        };
        if let Some(corrections) = self.history.read(load_few).await? {
            return Ok(Arc::new(corrections));
        }
        let permit = self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?;
        let tables = self.dated.clone();
        self.history
            .calculate(Some(permit), move |reading| Corrections::load(reading, &tables, &query))
            .await
            .map(Arc::new)
    }
}

fn bookmark(LineCursor { key, lines }: LineCursor, pinned: Sequence) -> Bookmark {
    Bookmark { pinned, cursor: [key.day.0.cast_unsigned().into(), key.sequence.0, lines] }
}

fn cursor(Bookmark { cursor: [day, sequence, lines], .. }: Bookmark) -> LineCursor {
    LineCursor { key: LineKey { day: Day(day as i32), sequence: Sequence(sequence) }, lines }
}

/// Adds the names that the counterparties had at the pinned sequence.
fn with_names(ledger: &Ledger, mut lines: Vec<pb::StatementLine>, pinned: Sequence) -> Vec<pb::StatementLine> {
    for label in lines.iter_mut().flat_map(|line| &mut line.counterparties) {
        label.name = name_at(ledger, AccountId(label.account_id), pinned).map(ToString::to_string).unwrap_or_default();
    }
    lines
}
