//! Trial balances and income statements.
//!
//! The balances are copied from the live state in chunks while writes continue, and then rolled back to the report's
//! sequence by using the journal. A report by effective date starts from the report by recorded date, and adds the
//! difference that [`dated_totals`] computes. A report for a period is the difference of two such reports.

mod closing;
mod dated_totals;
mod rows;
mod scope;
mod stock_value;
mod untyped;

pub(crate) use closing::closing_mark;
pub use dated_totals::DatedTotals;

use std::collections::HashMap;
use std::sync::Arc;

use prost::Message as _;

use super::period::Period;
use super::reports::{
    Bookmark, DatedRecords, Dating, ReportPage, for_each_record, is_effective_basis, outside, posted_at, unknown_value,
};
use crate::auth::authenticate::Caller;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{HistoryReader, ReadFault};
use crate::limits::{REPORT_PAGE_BYTES, TRIAL_BALANCE_PAGE_DEFAULT, TRIAL_BALANCE_PAGE_MAX};
use crate::query::Queries;
use closing::{ClosingEntries, Omission};
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::types::{AccountId, AccountName, Day, Sequence};
use counterfoil_proto::convert::accounting::{date_text, name_prefix};
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;
use dated_totals::{StepKey, steps};
use rows::{Layout, Report, Row};
use scope::{Scope, Selection, StateCopy, Types};
use stock_value::ValueTotals;

/// The maximum number of accounts for which backdated and postdated records are looked up per account. With more
/// accounts, the index of the whole ledger is scanned.
const DATED_ACCOUNTS_MAX: usize = 1_000;

/// Everything that determines a report. It is the cache key: each page derives the scope from the caller's current
/// roles, so a report is never served from the cache after a role that it needed was revoked.
#[derive(Debug, Clone, PartialEq, Eq)]
struct ReportKey {
    scope: Scope,
    selection: Selection,
    /// The last event that counts.
    last: Sequence,
    period: Period,
    is_effective: bool,
    layout: Layout,
    has_stock_value: bool,
    omission: Omission,
}

impl Queries {
    pub(in crate::query) async fn get_trial_balance(
        &self,
        req: pb::GetTrialBalanceRequest,
        caller: Caller,
    ) -> Result<pb::GetTrialBalanceResponse, ApiError> {
        let consistency = request::consistency(req.consistency.as_ref())?;
        let period = Period::of(&req.from_date, &req.through_date)?;
        let is_effective = is_effective_basis(req.basis)?;
        let (prefix, layout) = (name_prefix(&req.name_prefix, "name_prefix")?, layout(&req)?);
        let filters = pb::GetTrialBalanceRequest { page: None, consistency: None, ..req.clone() };
        let sizes = (TRIAL_BALANCE_PAGE_DEFAULT, TRIAL_BALANCE_PAGE_MAX);
        let page = ReportPage::of(req.page.as_ref(), "trial balance", &filters, sizes)?;
        let find = move |ledger: &Ledger| {
            let pinned = page.after.map_or(ledger.sequence(), |after| after.pinned);
            let reads_everything = Viewer::of(&caller).is_ok_and(|viewer| viewer.reads_everything());
            (Scope::of(ledger, &caller, prefix.as_ref(), pinned), reads_everything, ledger.closed_through())
        };
        let state_read = self.inspect_pinned(&page, consistency, find).await?;
        let (scope, reads_everything, closed_through) = state_read.value;
        let pinned = state_read.sequence;
        let has_stock_value = req.include_stock_value && reads_everything;
        let last = match Sequence(req.at_sequence) {
            Sequence(0) => pinned,
            requested if requested > pinned => {
                return Err(ApiError::SequenceOutOfRange { field: "at_sequence", requested, last: pinned });
            }
            requested => self.history.read(move |reading| reading.end_of_transaction(requested)).await?,
        };
        let types = if req.income_statement { Types::Income } else { Types::All };
        let selection = Selection { asset: request::asset_id_or_all(req.asset_id), pinned, types };
        let omission = Omission::of(&req);
        let key = ReportKey { scope: scope?, selection, last, period, is_effective, layout, has_stock_value, omission };
        let report = self.report(&key).await?;
        let response = page_of(&report, &page, pinned, closed_through)?;
        if !response.next_page_token.is_empty() {
            self.reports.put(key, Arc::clone(&report), size_of_val(&report.rows[..]));
        }
        let position = Some(pb::Position { sequence: last.0, ..state_read.position });
        Ok(pb::GetTrialBalanceResponse { position, ..response })
    }

    /// Returns a report from the cache, or else computes it.
    async fn report(&self, key: &ReportKey) -> Result<Arc<Report>, ApiError> {
        if let Some(report) = self.reports.get(key) {
            return Ok(report);
        }
        // Acquire the permit before copying the state, so that a waiting request does not hold a copy in memory.
        let permit = self.calculations.clone().acquire_owned().await.map_err(|_| ApiError::ShuttingDown)?;
        untyped::check(self, key).await?;
        let StateCopy { balances, labels } = StateCopy::read(&self.reads, &key.scope, key.selection).await?;
        let values = if key.has_stock_value { ValueTotals::read(&self.reads).await? } else { ValueTotals::default() };
        let ClosingEntries { totals: closed, inferred } = closing::find(self, key, &balances).await?;
        let (key, dated) = (key.clone(), self.dated_totals.clone());
        let calculate = move |reading: &HistoryReader| {
            let mut amounts = amounts(reading, &dated, &balances, &key)?;
            for (amount, balance) in amounts.iter_mut().zip(&balances) {
                if let Some(total) = closed.get(&(balance.account, balance.asset)) {
                    *amount.get_or_insert(0) -= *total;
                }
            }
            let rows = balances.into_iter().zip(labels).zip(amounts);
            let rows = rows.filter_map(|((it, label), amount)| Some(Row::new(it.account, label, it.asset, amount?)));
            let stock = values.amounts(reading, key.last, key.period, key.is_effective)?;
            let rows = rows.chain(stock_value::rows(stock, &key.scope, key.selection));
            Ok(Arc::new(Report { inferred, ..Report::of(rows.collect(), key.layout)? }))
        };
        self.history.calculate(Some(permit), calculate).await
    }
}

fn layout(req: &pb::GetTrialBalanceRequest) -> Result<Layout, Invalid> {
    let grouping = pb::Grouping::try_from(req.grouping).map_err(|_| unknown_value("grouping", req.grouping))?;
    let depth = if req.depth == 0 { AccountName::SEGMENTS_MAX } else { req.depth as usize };
    Ok(Layout { grouping, depth, include_zero: req.include_zero })
}

/// Returns each balance's amount from the events that the report includes. The amount is `None` if the balance had no
/// posting by then.
fn amounts(
    reading: &HistoryReader,
    dated: &DatedTotals,
    balances: &[Balance],
    key: &ReportKey,
) -> Result<Vec<Option<i128>>, ReadFault> {
    let mut amounts = amounts_through(reading, dated, balances, key, key.period.through)?;
    if let Some(day) = key.period.day_before() {
        for (amount, opening) in amounts.iter_mut().zip(amounts_through(reading, dated, balances, key, Some(day))?) {
            if let Some(opening) = opening {
                *amount.get_or_insert(0) -= opening;
            }
        }
    }
    Ok(amounts)
}

/// Like [`amounts`], for all entries through a day.
fn amounts_through(
    reading: &HistoryReader,
    dated: &DatedTotals,
    balances: &[Balance],
    key: &ReportKey,
    through: Option<Day>,
) -> Result<Vec<Option<i128>>, ReadFault> {
    let ReportKey { last, is_effective, .. } = *key;
    let recorded = through.map_or(Ok(last), |day| reading.last_before(day.end(), last))?;
    let mut amounts: Vec<_> =
        posted_at(reading, balances, recorded)?.into_iter().map(|it| it.map(i128::from)).collect();
    let Some(through) = through.filter(|_| is_effective) else { return Ok(amounts) };
    let slots: HashMap<_, _> =
        balances.iter().zip(0_usize..).map(|(it, slot)| ((it.account, it.asset), slot)).collect();
    let histories = dated_histories(balances, key.scope == Scope::Everything);
    let records = DatedRecords::of(reading, through..=through, last)?;
    for dating in Dating::ALL {
        let range = records.range(dating)?;
        // A report on a few accounts, or on one day's trades, does not pay for a table of the whole ledger.
        let table = if histories == [None] && dating.is_unbounded() {
            dated.covering(reading, dating, &range, last)?
        } else {
            dated.cached(dating, last)
        };
        for (amount, &Balance { account, asset, .. }) in amounts.iter_mut().zip(balances) {
            if let Some(total) = table.total_through(StepKey { account, asset, day: through }) {
                *amount.get_or_insert(0) += total;
            }
        }
        let parts = outside(&table.events, &range);
        for (&account, part) in histories.iter().flat_map(|account| parts.clone().map(|part| (account, part))) {
            let scan = records.scan(dating, account, part);
            let counts = |step: &StepKey| step.day <= through && account.is_none_or(|account| account == step.account);
            for_each_record(reading, scan, |record| {
                for (step, amount) in steps(record, last).filter(|(step, _)| counts(step)) {
                    if let Some(&slot) = slots.get(&(step.account, step.asset)) {
                        *amounts[slot].get_or_insert(0) += amount;
                    }
                }
                Ok(())
            })?;
        }
    }
    Ok(amounts)
}

/// Returns the indexes to scan for the backdated and postdated records of these balances: one per account if there are
/// few accounts, which is cheaper, and otherwise a single `None` for the index of the whole ledger.
fn dated_histories(balances: &[Balance], is_everything: bool) -> Vec<Option<AccountId>> {
    let mut accounts: Vec<_> = balances.iter().map(|balance| Some(balance.account)).collect();
    // Unless the report covers the whole ledger, each account's balances are adjacent, so no sort is required.
    accounts.dedup();
    if is_everything || accounts.len() > DATED_ACCOUNTS_MAX { vec![None] } else { accounts }
}

/// Returns a page of a report. The cursor holds the number of rows already returned, the report's checksum, and the
/// closing date as of the first page.
fn page_of(
    report: &Report,
    page: &ReportPage,
    pinned: Sequence,
    closed_through: Option<Day>,
) -> Result<pb::GetTrialBalanceResponse, ApiError> {
    const NO_DAY: i64 = i64::MIN;
    let first = [0, report.checksum, closed_through.map_or(NO_DAY, |day| day.0.into()).cast_unsigned()];
    let [returned, checksum, closed] = page.after.map_or(first, |after| after.cursor);
    if checksum != report.checksum {
        let message = "belongs to a report that has changed, because roles or account types have changed; start again \
                       from the first page";
        return Err(Invalid::new("page.token", Reason::Malformed, message).into());
    }
    let count = report.rows.len();
    let start = usize::try_from(returned).map_or(count, |returned| returned.min(count));
    let (mut rows, mut bytes) = (Vec::new(), 0);
    for index in (start..count).take(page.size) {
        let row = report.rows[if page.descending { count - 1 - index } else { index }].to_wire()?;
        bytes += row.encoded_len();
        rows.push(row);
        if bytes >= REPORT_PAGE_BYTES {
            break;
        }
    }
    let end = start + rows.len();
    let next = (end < count).then(|| page.token(Bookmark { pinned, cursor: [end as u64, checksum, closed] }));
    Ok(pb::GetTrialBalanceResponse {
        rows,
        totals: if page.after.is_none() { report.totals.clone() } else { Vec::new() },
        inferred_closing_entries: if page.after.is_none() { report.inferred.clone() } else { Vec::new() },
        closed_through_date: i32::try_from(closed.cast_signed()).map(Day).map(date_text).unwrap_or_default(),
        next_page_token: next.unwrap_or_default(),
        position: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::accounting::reports::testing::{Books, random_day};
    use counterfoil_rng::Rng;

    /// The number of balances and the position in the history determine which lookup strategy is used.
    #[tokio::test]
    async fn amounts_over_several_recorded_days_match_the_sums_of_the_entries() {
        let mut rng = Rng::new(3);
        let books = Books::with_volumes(&mut rng, 3, 4);
        let mut dated = DatedTotals::default();
        for round in 0..400 {
            // Successive reports extend the tables at both ends, until the tables are full.
            if round % 10 == 0 {
                dated = DatedTotals::new(*rng.pick(&[60, 1_000]));
            }
            let last = if rng.chance(50) { books.last } else { Sequence(rng.between(1, books.last.0)) };
            let (through, is_effective) = (rng.chance(80).then(|| random_day(&mut rng)), rng.chance(70));
            let from =
                rng.chance(40).then(|| random_day(&mut rng)).filter(|from| through.is_none_or(|day| *from <= day));
            let mut balances = books.balances.clone();
            let mut scope = Scope::Everything;
            if rng.chance(50) {
                balances.retain(|_| rng.chance(20));
                scope = Scope::Part { prefixes: Vec::new(), accounts: Vec::new() };
            }
            let sum = |balance: &Balance| -> i128 {
                let own = books.entries.iter().filter(|it| (it.account, it.asset) == (balance.account, balance.asset));
                let counted =
                    own.filter(|it| it.sequence <= last && through.is_none_or(|day| it.day(is_effective) <= day));
                counted.filter(|it| from <= Some(it.day(is_effective))).map(|it| i128::from(it.amount)).sum()
            };
            let expected: Vec<i128> = balances.iter().map(sum).collect();
            let layout = Layout { grouping: pb::Grouping::Account, depth: 1, include_zero: false };
            let key = ReportKey {
                scope,
                selection: Selection { asset: None, pinned: last, types: Types::All },
                last,
                period: Period { from, through },
                is_effective,
                layout,
                has_stock_value: false,
                omission: Omission::Nothing,
            };
            let context = format!("{key:?}");
            let dated = dated.clone();
            let read = move |reading: &HistoryReader| {
                let without_tables = amounts(reading, &DatedTotals::new(0), &balances, &key)?;
                Ok((amounts(reading, &dated, &balances, &key)?, without_tables))
            };
            let (found, without_tables) = books.history.read(read).await.expect("amounts");
            assert_eq!(found, without_tables, "a table changes which balances have a row: {context}");
            assert_eq!(found.into_iter().map(Option::unwrap_or_default).collect::<Vec<_>>(), expected, "{context}");
        }
    }
}
