//! Runs an export: passes batches from the ledger to a sink, and restarts from the sink's cursor after a failure.

use std::collections::BTreeSet;
use std::time::Duration;

use counterfoil_client::{Client, random_id};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

use crate::error::{ExportError, SinkError};
use crate::metrics::Metrics;
use crate::schema::Table;
use crate::sink::{Batch, Cursor, Rewind, Sink};
use crate::source::Source;
use crate::timeline::{ForkPoint, Timeline};

/// The first pause after a failure of the sink. It doubles with each failure until the sink commits again, and is
/// shortened at random by up to half.
const BACKOFF_MIN: Duration = Duration::from_millis(100);
const BACKOFF_MAX: Duration = Duration::from_secs(30);

/// How long the sink may take to commit after a request to stop.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

/// The interval at which the ledger's end and timeline are polled, and at which an idle sink is called.
const TICK: Duration = Duration::from_secs(1);

/// The options that all sinks share.
#[derive(Debug, Clone, Default)]
pub struct Options {
    /// Stops once the events that existed at the start are committed.
    pub until_end: bool,
    /// Accepts a principal that may read only a part of the ledger.
    pub allow_restricted: bool,
    /// Continues with a warning when the principal's read permissions change.
    pub allow_permission_change: bool,
    /// Allows the removal of exported events, if the ledger has forked from the export at exactly this point.
    pub rewind_to: Option<ForkPoint>,
}

/// Exports the ledger until `stop` completes or, with [`Options::until_end`], until the sink has caught up.
///
/// A client is bound to the first ledger id that it sees, so `new_client` creates another to find a restored cluster.
///
/// # Errors
/// Returns an error if the cluster does not respond at the start, or if the export cannot continue without an operator.
/// Other failures are logged and retried. With [`Options::until_end`], stopping before the end is also an error.
pub async fn export<S: Sink>(
    client: Client,
    new_client: &dyn Fn() -> Option<Client>,
    sink: S,
    options: Options,
    metrics: Metrics,
    stop: impl Future<Output = ()>,
) -> Result<(), ExportError> {
    let until_end = options.until_end;
    let source =
        Source { client, options, metrics, keeps_records: S::TAKES_RECORDS, finds_payees: sink.requires_payees() };
    let stopping = CancellationToken::new();
    let stop_timeout = async {
        stop.await;
        stopping.cancel();
        sleep(STOP_TIMEOUT).await;
    };
    let mut exporter = Exporter { source, sink, stopping: &stopping, has_reached_end: false };
    let has_finished = tokio::select! {
        result = exporter.follow(new_client) => result.map(|()| true).map_err(S::explain)?,
        () = stop_timeout => false,
    };
    if !has_finished {
        tracing::warn!("the sink did not finish within {STOP_TIMEOUT:?}; the next start exports its uncommitted rows");
        // The sink may still be able to record the part of the cancelled write that succeeded.
        let _ = timeout(TICK, exporter.sink.close()).await;
        exporter.report_committed();
    }
    if until_end && !exporter.has_reached_end { Err(ExportError::Interrupted) } else { Ok(()) }
}

/// Polls the ledger's end for the metrics, until the endpoints serve another timeline. Returns a client for it.
async fn poll_ledger(source: Source, seen: &[Timeline], new_client: &dyn Fn() -> Option<Client>) -> (Client, Timeline) {
    loop {
        sleep(TICK).await;
        if let Some(found) = find_other_timeline(source.clone(), seen, new_client).await {
            return found;
        }
    }
}

/// Returns the ledger's current timeline and a client for it, if the cluster responds and the export has not been on
/// that timeline or one of its descendants.
async fn find_other_timeline(
    mut source: Source,
    seen: &[Timeline],
    new_client: &dyn Fn() -> Option<Client>,
) -> Option<(Client, Timeline)> {
    // The source reports its own failures to reach the cluster.
    if source.end().await.is_err()
        && let Some(client) = new_client()
    {
        source.client = client;
    }
    let current = source.timelines().await.ok()?.pop()?;
    if seen.contains(&current) { None } else { Some((source.client, current)) }
}

struct Exporter<'a, S> {
    source: Source,
    sink: S,
    stopping: &'a CancellationToken,
    /// Whether the events that [`Options::until_end`] requires are committed.
    has_reached_end: bool,
}

impl<S: Sink> Exporter<'_, S> {
    /// Runs the export, and restarts it from the sink's cursor whenever the ledger's timeline changes.
    async fn follow(&mut self, new_client: &dyn Fn() -> Option<Client>) -> Result<(), ExportError> {
        let Some(seen) = self.stopping.run_until_cancelled(self.source.timelines()).await else { return Ok(()) };
        let mut seen = seen?;
        loop {
            let poll = poll_ledger(self.source.clone(), &seen, new_client);
            let (client, next) = tokio::select! {
                result = self.run() => match result {
                    Ok(()) | Err(ExportError::Sink(_)) => return result,
                    Err(error) => {
                        // A read may have reached the restored cluster before the poll did.
                        let Some(found) = find_other_timeline(self.source.clone(), &seen, new_client).await else {
                            self.commit_before_failing().await;
                            return Err(error);
                        };
                        found
                    }
                },
                found = poll => found,
            };
            self.source.client = client;
            seen.push(next);
        }
    }

    /// Commits the rows that preceded an error of the source. They are valid unless a restore caused the error.
    async fn commit_before_failing(&mut self) {
        if let Err(error) = self.sink.close().await {
            tracing::warn!("{error}; the next start exports the uncommitted rows");
        }
        self.report_committed();
    }

    /// Exports, and retries after failures of the sink.
    async fn run(&mut self) -> Result<(), ExportError> {
        let Some(end) = self.stopping.run_until_cancelled(self.source.end()).await.transpose()? else { return Ok(()) };
        let last = if self.source.options.until_end { end } else { u64::MAX };
        let (mut backoff, mut committed) = (BACKOFF_MIN, 0);
        loop {
            let result = self.attempt(last).await;
            self.report_committed();
            let Err(ExportError::Sink(SinkError::Retryable(error))) = result else { return result };
            if self.sink.committed() > committed {
                (backoff, committed) = (BACKOFF_MIN, self.sink.committed());
            }
            self.source.metrics.sink_errors.inc();
            let pause = backoff.mul_f64(1.0 - f64::from(random_id().0 as u8) / 512.0);
            tracing::warn!("{error}; retrying in {pause:.1?}");
            if self.stopping.run_until_cancelled(sleep(pause)).await.is_none() {
                return Ok(());
            }
            backoff = BACKOFF_MAX.min(backoff * 2);
        }
    }

    /// Opens the sink, rewinds it if needed, and returns the cursor to start from.
    async fn resume(&mut self, last: u64) -> Result<Option<Cursor>, ExportError> {
        let stored = self.sink.open().await?;
        // An empty ledger has nothing to export, and no id for a cursor yet.
        if stored.is_none() && last == 0 {
            return Ok(None);
        }
        let exported = stored.as_ref().map_or(0, Cursor::last_sent);
        let timeline = stored.as_ref().and_then(|cursor| cursor.timelines.last()).cloned();
        let (cursor, fork) = self.source.resume(stored, self.sink.first_sequence()).await?;
        let unnamed_accounts = match fork {
            Some(fork) => self.source.unnamed_accounts(&mut self.sink, &cursor, fork, exported).await?,
            None => BTreeSet::new(),
        };
        if cursor.last_sent() < exported || !unnamed_accounts.is_empty() {
            self.sink.rewind(&Rewind { cursor: cursor.clone(), unnamed_accounts }).await?;
            tracing::warn!("rewound the export from sequence {exported} to {}", cursor.last_sent());
        }
        self.sink.start(&cursor)?;
        if timeline.is_some() && timeline.as_ref() != cursor.timelines.last() && cursor.last_sent() >= exported {
            // Like a rewind, this stores the new timeline, so that an idle export cannot return to the old one.
            self.sink.write(Batch::new(cursor.clone())).await?;
        }
        Ok(Some(cursor))
    }

    /// Exports from the sink's cursor through at least the sequence `last`, or until the exporter stops.
    async fn attempt(&mut self, last: u64) -> Result<(), ExportError> {
        let source = self.source.clone();
        let stopping = self.stopping;
        let Some(cursor) = stopping.run_until_cancelled(self.resume(last)).await.transpose()? else { return Ok(()) };
        let Some(mut cursor) = cursor else {
            self.has_reached_end = true;
            return Ok(());
        };
        cursor.sequence = cursor.sequence.max(self.sink.first_sequence().saturating_sub(1));
        tracing::info!(ledger_id = cursor.ledger_id, from_sequence = cursor.sequence + 1, "exporting");
        let mut written = cursor.sequence;
        let mut batches = source.read(cursor);
        loop {
            source.metrics.written_sequence.set(written.cast_signed());
            self.report_committed();
            if written >= last || stopping.is_cancelled() {
                break;
            }
            match stopping.run_until_cancelled(timeout(TICK, batches.next())).await {
                Some(Ok(Ok(batch))) => {
                    let rows = batch.tables.each_ref().map(|rows| rows.len());
                    written = batch.cursor.sequence;
                    self.sink.write(batch).await?;
                    for (table, rows) in Table::ALL.into_iter().zip(rows) {
                        source.metrics.count_rows(table, rows);
                    }
                }
                Some(Ok(Err(error))) => return Err(error),
                Some(Err(_)) => self.sink.tick().await?,
                None => {}
            }
        }
        self.sink.close().await?;
        self.has_reached_end = written >= last;
        Ok(())
    }

    fn report_committed(&self) {
        self.source.metrics.committed_sequence.set(self.sink.committed().cast_signed());
    }
}
