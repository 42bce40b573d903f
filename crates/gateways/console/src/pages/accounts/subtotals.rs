//! The subtotals of a name prefix whose accounts do not fit on one page.
//!
//! They come from a trial balance, which reads every account under the prefix and can take seconds. It therefore runs
//! in the background, and all pages of the same user share its result until it is due again.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use prost::Message as _;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, timeout};
use tonic::Status;

use super::tree::{self, Row, Subject, Sums};
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::view::accounts::SEPARATOR;

/// The maximum number of trial balance rows shown. The reports page has the rest.
const ROWS_SHOWN: u32 = 50;
/// The maximum number of cached results. The cache is cleared when it is full.
const ENTRIES_MAX: usize = 256;
/// The maximum number of concurrent calculations.
const CALCULATIONS_MAX: usize = 2;
/// How long a page waits for a calculation that it started. After that, a live update delivers the result.
const WAIT: Duration = Duration::from_millis(500);
/// A result is reused for at least this long.
const REUSE_MIN: Duration = Duration::from_secs(15);
/// A result is also reused for the calculation time multiplied by this factor, which bounds the share of the node's time
/// that an open page uses.
const REUSE_FACTOR: u32 = 50;

/// The result of a calculation.
#[derive(Debug, Clone)]
struct Calculation {
    report: Result<Arc<pb::GetTrialBalanceResponse>, Status>,
    reuse_until: Instant,
}

impl Calculation {
    /// Returns whether to calculate again, given the sequence of the node's last event.
    fn is_due(&self, sequence: u64, now: Instant) -> bool {
        let is_current = self.report.as_ref().is_ok_and(|it| it.position.is_some_and(|at| at.sequence >= sequence));
        !is_current && now >= self.reuse_until
    }
}

/// The latest result for one user and prefix.
#[derive(Debug, Default)]
struct Entry {
    latest: watch::Sender<Option<Calculation>>,
    /// Locked while a calculation is in progress.
    in_progress: Arc<tokio::sync::Mutex<()>>,
}

/// The user's encoded identity and roles, which determine the accounts that a report includes, and the prefix.
type Key = (Vec<u8>, String);

/// The cached subtotals.
#[derive(Debug)]
pub struct SubtotalCache {
    entries: Mutex<HashMap<Key, Arc<Entry>>>,
    permits: Arc<Semaphore>,
}

impl Default for SubtotalCache {
    fn default() -> Self {
        Self { entries: Mutex::default(), permits: Arc::new(Semaphore::new(CALCULATIONS_MAX)) }
    }
}

/// Returns the number of segments in the names directly below `prefix`.
fn child_depth(prefix: &str) -> usize {
    prefix.split_terminator(SEPARATOR).count() + 1
}

impl SubtotalCache {
    /// Renders the subtotals of `prefix` and of the names directly below it. Returns `None` while the first calculation
    /// is in progress.
    ///
    /// # Errors
    /// Returns the API's error if fetching an asset fails.
    pub async fn render(&self, client: &ApiClient, viewer: &Viewer, prefix: &str) -> Result<Option<Html>, Status> {
        let report = match self.latest(client, viewer, prefix).await.map(|it| it.report) {
            None => return Ok(None),
            Some(Ok(report)) => report,
            Some(Err(status)) => {
                return Ok(Some(html! { p.alert { "Failed to calculate the subtotals: " (status.message()) } }));
            }
        };
        let depth = child_depth(prefix).to_string();
        let whole_report = Query::of(&[("by", "prefix"), ("prefix", prefix)]).with("/reports", "depth", &depth);
        Ok(Some(html! {
            (tree::table(client, &rows(&report, prefix)).await?)
            p.quiet {
                "As of event " (report.position.unwrap_or_default().sequence) ". "
                @if !report.next_page_token.is_empty() { "Only the first subtotals are shown. " }
                a href=(whole_report) { "Open as a report" }
            }
        }))
    }

    /// Returns the latest result, and starts a calculation if one is due.
    async fn latest(&self, client: &ApiClient, viewer: &Viewer, prefix: &str) -> Option<Calculation> {
        let entry = self.entry((viewer.caller.encode_to_vec(), prefix.to_owned()));
        let mut latest = entry.latest.subscribe();
        let is_due = latest.borrow().as_ref().is_none_or(|it| it.is_due(viewer.status.sequence, Instant::now()));
        if is_due
            && let Ok(in_progress) = entry.in_progress.clone().try_lock_owned()
            && let Ok(permit) = self.permits.clone().try_acquire_owned()
        {
            let (client, prefix) = (client.clone(), prefix.to_owned());
            tokio::spawn(async move {
                entry.latest.send_replace(Some(calculate(&client, prefix).await));
                drop((in_progress, permit));
            });
            // After a timeout, the page shows the previous result.
            let _ = timeout(WAIT, latest.changed()).await;
        }
        latest.borrow().clone()
    }

    fn entry(&self, key: Key) -> Arc<Entry> {
        let mut entries = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        if entries.len() >= ENTRIES_MAX && !entries.contains_key(&key) {
            entries.clear();
        }
        entries.entry(key).or_default().clone()
    }
}

async fn calculate(client: &ApiClient, name_prefix: String) -> Calculation {
    let request = pb::GetTrialBalanceRequest {
        grouping: pb::Grouping::Prefix.into(),
        depth: u32::try_from(child_depth(&name_prefix)).unwrap_or(0),
        name_prefix,
        include_zero: true,
        page: Some(pb::Page { size: ROWS_SHOWN, ..pb::Page::default() }),
        consistency: client.read_consistency(),
        ..Default::default()
    };
    let started = Instant::now();
    let report = client.call(request).await.map(Arc::new);
    let reuse = if report.is_ok() { (started.elapsed() * REUSE_FACTOR).max(REUSE_MIN) } else { REUSE_MIN };
    Calculation { report, reuse_until: Instant::now() + reuse }
}

/// Combines the report's rows, which have one asset each, into one row per name. Omits the names above `prefix`.
fn rows<'a>(report: &'a pb::GetTrialBalanceResponse, prefix: &str) -> Vec<Row<'a>> {
    let top = (child_depth(prefix) - 1).max(1);
    let row = |of_name: &'a [pb::TrialBalanceRow]| {
        let name = of_name.first()?.name.as_str();
        let by_asset = of_name.iter().map(|it| (it.asset_id, i128::from(it.credit) - i128::from(it.debit))).collect();
        let is_partial = !report.next_page_token.is_empty() && of_name.last() == report.rows.last();
        Some(Row {
            subject: if name.is_empty() { Subject::Unnamed } else { Subject::Group(name) },
            label: name.rsplit(SEPARATOR).next()?,
            indent: name.split(SEPARATOR).count().checked_sub(top)?,
            sums: Some(Sums { by_asset, is_partial }),
        })
    };
    let mut rows: Vec<Row<'a>> = report.rows.chunk_by(|a, b| a.name == b.name).filter_map(row).collect();
    // Drop the last row, which may be incomplete: its name may have more assets on the report's next page.
    if rows.len() > 1 && !report.next_page_token.is_empty() {
        rows.pop();
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_is_reused_until_it_is_both_old_and_out_of_date() {
        let (now, later) = (Instant::now(), Instant::now() + REUSE_MIN);
        let position = Some(pb::Position { sequence: 7, ..Default::default() });
        let report = Ok(Arc::new(pb::GetTrialBalanceResponse { position, ..Default::default() }));
        let result = Calculation { report, reuse_until: later };
        assert_eq!([result.is_due(8, now), result.is_due(7, later), result.is_due(8, later)], [false, false, true]);
        let failure = Calculation { report: Err(Status::unavailable("busy")), ..result };
        assert_eq!([failure.is_due(7, now), failure.is_due(7, later)], [false, true]);
    }
}
