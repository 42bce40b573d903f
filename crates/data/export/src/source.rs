//! Reads the ledger: checks that an export may continue from its cursor, and turns `Watch` into batches.
//!
//! One task receives and decodes records, a second converts them, and the sink writes concurrently with both. The queues
//! between them are bounded, so a slow sink slows the stream.

use std::collections::BTreeSet;
use std::time::Duration;

use counterfoil_client::api::right::Over;
use counterfoil_client::{Client, ClientError, api, derived_id};
use tokio::sync::mpsc;
use tokio::time::sleep;
use tokio_util::task::AbortOnDropHandle;

use crate::catalog::{Catalog, MissingIds};
use crate::convert::convert;
use crate::error::ExportError;
use crate::exporter::Options;
use crate::metrics::Metrics;
use crate::payees;
use crate::schema::SCHEMA_VERSION;
use crate::sink::{Batch, Cursor, RecordMark, Sink};
use crate::timeline::{Ancestry, ForkPoint, Timeline, first_retimed};

/// The number of `Watch` messages that may wait for conversion.
const MESSAGES_QUEUED_MAX: usize = 8;

/// Queued `Watch` messages are added to a batch until it has at least this many events.
const BATCH_EVENTS: usize = 8_192;

/// The pause before a read that timed out is retried.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

/// The ledger, as the origin of an export.
#[derive(Debug, Clone)]
pub struct Source {
    pub client: Client,
    pub options: Options,
    pub metrics: Metrics,
    /// See [`Sink::TAKES_RECORDS`].
    pub keeps_records: bool,
    /// See [`Sink::requires_payees`].
    pub finds_payees: bool,
}

/// The consecutive batches after a cursor.
pub struct Batches {
    batches: mpsc::Receiver<Batch>,
    converter: AbortOnDropHandle<Result<(), ExportError>>,
}

impl Batches {
    /// Waits for the next batch. This method is cancel safe, and must not be called again after an error.
    pub async fn next(&mut self) -> Result<Batch, ExportError> {
        if let Some(batch) = self.batches.recv().await {
            return Ok(batch);
        }
        (&mut self.converter).await.map_err(|error| ExportError::Task(error.to_string()))??;
        Err(ExportError::Task("the stream of records ended".to_owned()))
    }
}

/// Repeats a read of the ledger while it times out, as it does when the nodes are down or cannot read their archive.
macro_rules! retry {
    ($source:expr, $read:expr) => {
        loop {
            match $read {
                Err(error @ ClientError::Deadline { .. }) => $source.pause_after(&error).await,
                result => break result,
            }
        }
    };
}

impl Source {
    /// Returns the sequence of the ledger's last event, from a linearizable read.
    pub async fn end(&self) -> Result<u64, ClientError> {
        let page = Some(api::Page { size: 1, ..api::Page::default() });
        let response = self.client.list_assets(api::ListAssetsRequest { page, consistency: None }).await?;
        let end = response.position.map_or(0, |position| position.sequence);
        self.metrics.ledger_sequence.set(end.cast_signed());
        Ok(end)
    }

    /// Checks that the export may continue from the stored cursor. Returns the cursor to start from, which is earlier
    /// if the sink must be rewound, and the fork point if the ledger is on a new timeline. The sink skips the events
    /// before `first`.
    pub async fn resume(&self, stored: Option<Cursor>, first: u64) -> Result<(Cursor, Option<u64>), ExportError> {
        let (end, ledger_id) = loop {
            let end = retry!(self, self.end().await)?;
            let id = retry!(self, self.client.get_status(api::GetStatusRequest::default()).await)?.ledger_id;
            // A ledger has no id before its first event.
            if !id.is_empty() || (end == 0 && stored.is_some()) {
                break (end, id);
            }
            sleep(RETRY_PAUSE).await;
        };
        let scope = self.scope().await?;
        let known = stored.as_ref().map(Cursor::history).unwrap_or_default();
        let ancestry = retry!(self, Ancestry::query(&self.client, &known).await)?;
        let Some(mut cursor) = stored else {
            let timelines = ancestry.timelines;
            let cursor = Cursor { schema_version: SCHEMA_VERSION, ledger_id, scope, timelines, ..Cursor::default() };
            return Ok((cursor, None));
        };
        let fork = adopt_ancestry(&mut cursor, ancestry)?;
        let shared = fork.as_ref().map(|fork| fork.sequence);
        if let Some(fork) = fork {
            let is_ancestor = known.iter().any(|timeline| timeline.timeline_id == fork.timeline_id);
            if is_ancestor && self.options.rewind_to.as_ref() != Some(&fork) {
                return Err(ExportError::Superseded(fork));
            }
            let retimed = first_retimed(&known, &cursor.timelines);
            self.change_timeline(&mut cursor, fork, retimed, first).await?;
        }
        check_cursor(&cursor, &ledger_id, end)?;
        if cursor.scope != scope {
            self.change_scope(&mut cursor, scope)?;
        }
        self.check_record(&cursor).await?;
        Ok((cursor, shared))
    }

    /// Moves a cursor back to the last event that the sink and the ledger agree on.
    async fn change_timeline(
        &self,
        cursor: &mut Cursor,
        mut point: ForkPoint,
        retimed: Option<u64>,
        first: u64,
    ) -> Result<(), ExportError> {
        let kept = point.sequence;
        let unchanged = retimed.map_or(kept, |sequence| kept.min(sequence.saturating_sub(1)));
        self.check_fork(cursor, unchanged).await?;
        if let Some(mark) = cursor.record.filter(|mark| unchanged < mark.sequence && mark.sequence <= kept) {
            cursor.record = self.retimed_record(cursor, mark).await?;
        }
        // Deliveries are not repeated for a new time, because their events and ids have not changed.
        if cursor.attempted.is_none() && unchanged < kept.min(cursor.sequence) {
            point.sequence = unchanged;
            if self.options.rewind_to.as_ref() != Some(&point) {
                return Err(ExportError::TimeRewound { point, kept });
            }
        }
        follow_fork(cursor, &point, self.options.rewind_to.as_ref())?;
        if first.saturating_sub(1) > kept {
            return Err(ExportError::StartAfterFork { fork: kept });
        }
        tracing::info!(timeline_id = point.timeline_id, shared_sequence = kept, "following a restore or recovery");
        Ok(())
    }

    /// Returns the cursor's record with its new time, or `None` if it is lost. Fails if it is of another command.
    async fn retimed_record(&self, cursor: &Cursor, mark: RecordMark) -> Result<Option<RecordMark>, ExportError> {
        let Some(response) = self.read_at(cursor, mark.sequence).await? else { return Ok(None) };
        let found = response.records.first().and_then(RecordMark::of).filter(|found| is_same_command(mark, *found));
        found.map(Some).ok_or(ExportError::Diverged(mark.sequence))
    }

    /// Returns the ledger's timelines.
    pub async fn timelines(&self) -> Result<Vec<Timeline>, ClientError> {
        Ok(Ancestry::query(&self.client, &[]).await?.timelines)
    }

    /// Returns the accounts whose names in the sink are from discarded events. The sink has rows through `exported`.
    pub async fn unnamed_accounts(
        &self,
        sink: &mut impl Sink,
        cursor: &Cursor,
        fork: u64,
        exported: u64,
    ) -> Result<BTreeSet<u64>, ExportError> {
        let after = cursor.early_names.filter(|names| names.as_of > fork).map_or(fork, |names| names.after.min(fork));
        if after >= exported {
            return Ok(BTreeSet::new());
        }
        let mut names = sink.names_after(after, fork).await?;
        let mut catalog = Catalog::default();
        let missing = MissingIds { accounts: names.keys().copied().collect(), ..MissingIds::default() };
        retry!(self, catalog.fetch(&self.client, &missing).await)?;
        names.retain(|id, name| catalog.accounts.get(id).map(AsRef::as_ref) != Some(name.as_str()));
        Ok(names.into_keys().collect())
    }

    /// Starts to read the events after the cursor.
    pub fn read(&self, cursor: Cursor) -> Batches {
        let (sender, batches) = mpsc::channel(1);
        Batches { batches, converter: AbortOnDropHandle::new(tokio::spawn(self.clone().convert_all(cursor, sender))) }
    }

    async fn pause_after(&self, error: &ClientError) {
        self.metrics.ledger_errors.inc();
        tracing::warn!("failed to read the ledger, retrying: {error}");
        sleep(RETRY_PAUSE).await;
    }

    /// Returns what the principal may read now, as in [`Cursor::scope`].
    async fn scope(&self) -> Result<String, ExportError> {
        // A node without a quorum serves `GetCaller` from its old state. A linearizable read moves the client to a node
        // that has applied every event read so far.
        retry!(self, self.end().await)?;
        let scope = scope_of(&retry!(self, self.client.get_caller(api::GetCallerRequest::default()).await)?);
        if scope.is_empty() || self.options.allow_restricted { Ok(scope) } else { Err(ExportError::Restricted) }
    }

    fn change_scope(&self, cursor: &mut Cursor, scope: String) -> Result<(), ExportError> {
        if !self.options.allow_permission_change {
            return Err(ExportError::PermissionsChanged(cursor.sequence));
        }
        tracing::warn!(
            after_sequence = cursor.sequence,
            "the principal's read permissions changed; later rows may cover different accounts"
        );
        // Forget the last record, because the new permissions may hide it, which would look like a diverged ledger.
        (cursor.scope, cursor.record) = (scope, None);
        Ok(())
    }

    /// Checks that the ledger still has the last record that was read. Timelines do not show every divergence: a
    /// cluster can also be started from old copies of its data directories.
    async fn check_record(&self, cursor: &Cursor) -> Result<(), ExportError> {
        let Some(mark) = cursor.record else { return Ok(()) };
        let Some(response) = self.read_at(cursor, mark.sequence).await? else { return Ok(()) };
        let found = response.records.first().and_then(RecordMark::of);
        let is_same = found.is_some_and(|found| found.sequence == mark.sequence && found.time == mark.time);
        if is_same { Ok(()) } else { Err(ExportError::Diverged(mark.sequence)) }
    }

    /// Checks a fork point that is before the last record that was read, which therefore cannot be compared. Time never
    /// decreases within one history, so a newer record at the fork point shows that the ledger diverged earlier.
    async fn check_fork(&self, cursor: &Cursor, fork: u64) -> Result<(), ExportError> {
        let Some(mark) = cursor.record.filter(|mark| (1..mark.sequence).contains(&fork)) else { return Ok(()) };
        let Some(response) = self.read_at(cursor, fork).await? else { return Ok(()) };
        match response.records.first().and_then(RecordMark::of) {
            Some(found) if found.sequence == fork && found.time > mark.time => Err(ExportError::Diverged(fork)),
            _ => Ok(()),
        }
    }

    /// Reads the records from `sequence` for a comparison. Returns `None` if they are lost, and the ancestry has shown
    /// that they belong to this ledger.
    async fn read_at(&self, cursor: &Cursor, sequence: u64) -> Result<Option<api::WatchResponse>, ClientError> {
        match retry!(self, self.client.watch(sequence, None).next().await) {
            Err(ClientError::Refused(error)) if error.reason == "HISTORY_LOST" && !cursor.timelines.is_empty() => {
                Ok(None)
            }
            response => response.map(Some),
        }
    }

    async fn receive_all(self, from: u64, messages: mpsc::Sender<Result<api::WatchResponse, ClientError>>) {
        let mut watch = self.client.watch(from, None);
        loop {
            let message = retry!(self, watch.next().await);
            let has_failed = message.is_err();
            if messages.send(message).await.is_err() || has_failed {
                return;
            }
        }
    }

    async fn convert_all(self, mut cursor: Cursor, batches: mpsc::Sender<Batch>) -> Result<(), ExportError> {
        let (sender, mut messages) = mpsc::channel(MESSAGES_QUEUED_MAX);
        let _receiver = AbortOnDropHandle::new(tokio::spawn(self.clone().receive_all(cursor.sequence + 1, sender)));
        let (mut catalog, mut term) = (Catalog::default(), None);
        // Waiting for the sink first lets messages accumulate, so batches grow with the backlog.
        while let Ok(permit) = batches.reserve().await {
            let Some(first) = messages.recv().await else { break };
            let mut message = first?;
            check_timeline(&cursor, &message)?;
            let mut events = event_count(&message.records);
            while events < BATCH_EVENTS
                && let Ok(next) = messages.try_recv()
            {
                let mut next = next?;
                check_timeline(&cursor, &next)?;
                events += event_count(&next.records);
                message.records.append(&mut next.records);
                message.through_sequence = next.through_sequence;
            }

            // A node redacts records according to the principal's permissions at the time of the read. Fetch the
            // permissions after the records, to detect a change that affected this batch.
            let scope = self.scope().await?;
            let has_gap = cursor.scope.is_empty() && cursor.sequence + events as u64 != message.through_sequence;
            if scope != cursor.scope || has_gap {
                self.change_scope(&mut cursor, scope)?;
            }
            for record in &message.records {
                // When the term changes, check that the ledger has not diverged. A restore starts a new term, and
                // `Watch` may have reconnected to the restored cluster.
                let previous = std::mem::replace(&mut term, record.position.map(|position| position.term));
                if previous != term {
                    self.check_record(&cursor).await?;
                }
                cursor.record = RecordMark::of(record);
            }
            let after = std::mem::replace(&mut cursor.sequence, message.through_sequence);

            if self.keeps_records {
                permit.send(Batch { records: message.records, ..Batch::new(cursor.clone()) });
                continue;
            }
            catalog.learn(&message.records)?;
            if self.finds_payees {
                let payees = retry!(self, payees::of_released(&self.client, &message.records).await)?;
                catalog.payees = payees.into_iter().collect();
            }
            permit.send(loop {
                cursor.track_names(after, catalog.names_as_of);
                match convert(&catalog, &message.records, &cursor) {
                    Ok(batch) => break batch,
                    Err(missing) => retry!(self, catalog.fetch(&self.client, &missing).await)?,
                }
            });
        }
        Ok(())
    }
}

fn event_count(records: &[api::Record]) -> usize {
    records.iter().map(|record| record.events.len()).sum()
}

/// Returns whether `found` is the exported record, whatever its time.
fn is_same_command(exported: RecordMark, found: RecordMark) -> bool {
    found.sequence == exported.sequence && (exported.command.is_none() || found.command == exported.command)
}

/// Gives a stored cursor the ledger's timelines. Returns the fork point if the cursor was on another timeline.
fn adopt_ancestry(cursor: &mut Cursor, ancestry: Ancestry) -> Result<Option<ForkPoint>, ExportError> {
    let Some(current) = ancestry.timelines.last() else { return Ok(None) };
    let Some(shared) = ancestry.shared_sequence else {
        return Err(ExportError::OtherLedger { stored: cursor.ledger_id.clone(), found: current.ledger_id.clone() });
    };
    // A cursor of version 0.2.0 has only a ledger id. Two restores under one name share it; the record tells them apart.
    let previous =
        cursor.timelines.last().or_else(|| ancestry.timelines.iter().find(|it| it.ledger_id == cursor.ledger_id));
    if cursor.timelines.is_empty() && previous != ancestry.timelines.first() {
        cursor.bare_ids_through = Some(shared);
    }
    // On the same timeline, missing events have no fork point. `check_cursor` reports them.
    let has_forked = previous.is_none_or(|previous| previous.timeline_id != current.timeline_id);
    let fork = has_forked.then(|| ForkPoint { sequence: shared, timeline_id: current.timeline_id.clone() });
    cursor.ledger_id.clone_from(&current.ledger_id);
    cursor.timelines = ancestry.timelines;
    Ok(fork)
}

/// Moves a cursor back to the fork point. If the destination has later events, `rewind_to` must be that point.
fn follow_fork(cursor: &mut Cursor, fork: &ForkPoint, rewind_to: Option<&ForkPoint>) -> Result<(), ExportError> {
    let shared = fork.sequence;
    if cursor.last_sent() > shared && rewind_to != Some(fork) {
        return Err(ExportError::Forked { fork: fork.clone(), exported: cursor.last_sent() });
    }
    cursor.sequence = cursor.sequence.min(shared);
    cursor.attempted = cursor.attempted.min(Some(shared));
    cursor.bare_ids_through = cursor.bare_ids_through.min(Some(shared));
    cursor.record = cursor.record.filter(|mark| mark.sequence <= shared);
    Ok(())
}

/// Checks that the cursor has a message's timeline, from which webhook ids derive. `Watch` continues on a new timeline
/// if a restore kept its position.
fn check_timeline(cursor: &Cursor, message: &api::WatchResponse) -> Result<(), ExportError> {
    let sequence = message.through_sequence;
    // While the client holds back part of a record, the id can be that of the next event.
    let expected = [sequence, sequence.saturating_add(1)].map(|sequence| cursor.timeline_id_of(sequence));
    if message.timeline_id.is_empty() || expected.contains(&message.timeline_id.as_str()) {
        return Ok(());
    }
    Err(ExportError::OtherTimeline { sequence, timeline_id: message.timeline_id.clone() })
}

/// Checks a stored cursor against the ledger's id and last sequence.
fn check_cursor(cursor: &Cursor, ledger_id: &str, end: u64) -> Result<(), ExportError> {
    let exported = cursor.sequence.max(cursor.record.map_or(0, |mark| mark.sequence));
    if !(1..=SCHEMA_VERSION).contains(&cursor.schema_version) {
        Err(ExportError::SchemaVersion(cursor.schema_version))
    } else if cursor.ledger_id != ledger_id && !ledger_id.is_empty() {
        Err(ExportError::OtherLedger { stored: cursor.ledger_id.clone(), found: ledger_id.to_owned() })
    } else if exported > end {
        Err(ExportError::LedgerBehind { exported, end })
    } else {
        Ok(())
    }
}

/// Returns a hash of what the caller may read, or an empty string if it may read everything. Every role includes
/// reading.
#[must_use]
pub fn scope_of(caller: &api::GetCallerResponse) -> String {
    let mut scopes = BTreeSet::new();
    for over in caller.rights.iter().chain(&caller.inherited_rights).filter_map(|right| right.over) {
        scopes.insert(match over {
            Over::Everything(_) => return String::new(),
            Over::AccountId(id) => format!("account {id}"),
            Over::MarketId(id) => format!("market {id}"),
            Over::PlantId(id) => format!("plant {id}"),
            Over::PrefixId(id) => format!("prefix {id}"),
            // `inherited_rights` has the group's scopes.
            Over::SameAsPrincipalId(_) => continue,
        });
    }
    let parts: Vec<&[u8]> = scopes.iter().map(String::as_bytes).collect();
    if caller.enabled { format!("{:032x}", derived_id(&parts).0) } else { String::new() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cursor_of_another_version_or_ledger_or_past_the_end_is_refused() {
        let record = Some(RecordMark { sequence: 9, time: 1, command: None });
        let cursor =
            Cursor { schema_version: SCHEMA_VERSION, ledger_id: "a".into(), sequence: 7, record, ..Cursor::default() };
        assert_eq!(check_cursor(&cursor, "a", 9), Ok(()));
        assert_eq!(check_cursor(&cursor, "a", 8), Err(ExportError::LedgerBehind { exported: 9, end: 8 }));
        assert_eq!(check_cursor(&cursor, "", 0), Err(ExportError::LedgerBehind { exported: 9, end: 0 }));
        assert!(matches!(check_cursor(&cursor, "b", 9), Err(ExportError::OtherLedger { .. })));
        assert_eq!(check_cursor(&Cursor { schema_version: 99, ..cursor }, "a", 9), Err(ExportError::SchemaVersion(99)));
    }

    #[test]
    fn only_the_same_command_may_have_a_new_time() {
        let exported = RecordMark { sequence: 9, time: 5, command: Some(1) };
        for (time, command, expected) in [(4, 1, true), (4, 2, false), (6, 1, true)] {
            assert_eq!(is_same_command(exported, RecordMark { sequence: 9, time, command: Some(command) }), expected);
        }
    }

    #[test]
    fn times_differ_from_the_first_rewind_that_only_one_history_has() {
        let mut all = timelines(&[("a", 0), ("b", 8), ("c", 9)]);
        all[1].first_retimed_sequence = Some(5);
        for (exported, current, expected) in [(1, 3, Some(5)), (2, 1, Some(5)), (2, 3, None)] {
            assert_eq!(first_retimed(&all[..exported], &all[..current]), expected);
        }
    }

    fn timelines(forks: &[(&str, u64)]) -> Vec<Timeline> {
        let timeline = |&(id, fork_sequence): &(&str, u64)| Timeline {
            timeline_id: id.into(),
            fork_sequence,
            first_retimed_sequence: None,
            ledger_id: id.into(),
        };
        forks.iter().map(timeline).collect()
    }

    #[test]
    fn discarded_events_that_were_read_but_not_delivered_need_no_rewind() {
        let record = Some(RecordMark { sequence: 9, time: 1, command: None });
        let mut cursor = Cursor { ledger_id: "a".into(), sequence: 7, record, ..Cursor::default() };
        let ancestry = Ancestry { timelines: timelines(&[("a", 0), ("b", 8)]), shared_sequence: Some(8) };
        let fork = adopt_ancestry(&mut cursor, ancestry).unwrap().unwrap();
        assert_eq!(follow_fork(&mut cursor, &fork, None), Ok(()));
        assert_eq!((cursor.sequence, cursor.record, cursor.ledger_id.as_str()), (7, None, "b"));
    }

    #[test]
    fn a_rewind_covers_attempted_deliveries_and_ends_the_ids_without_a_timeline() {
        let mut cursor = Cursor { sequence: 7, attempted: Some(9), bare_ids_through: Some(12), ..Cursor::default() };
        let fork: ForkPoint = "8@b".parse().unwrap();
        for offer in ["8@c", "7@b", "8@B"] {
            let point: ForkPoint = offer.parse().unwrap();
            assert_eq!(follow_fork(&mut cursor, &fork, Some(&point)).is_ok(), offer == "8@B");
        }
        assert_eq!((cursor.sequence, cursor.attempted, cursor.bare_ids_through), (7, Some(8), Some(8)));
    }

    #[test]
    fn a_message_of_another_timeline_is_refused() {
        let cursor = Cursor { timelines: timelines(&[("a", 0), ("b", 8), ("c", 8)]), ..Cursor::default() };
        for (through_sequence, id, is_accepted) in
            [(8, "a", true), (8, "c", true), (9, "c", true), (9, "", true), (9, "a", false), (9, "b", false)]
        {
            let message = api::WatchResponse { through_sequence, timeline_id: id.into(), ..Default::default() };
            assert_eq!(check_timeline(&cursor, &message).is_ok(), is_accepted, "{message:?}");
        }
    }

    #[test]
    fn the_scope_depends_only_on_what_the_principal_may_read() {
        let scope = |enabled, own: &[Over], inherited: &[Over]| {
            let rights = |scopes: &[Over]| {
                (1..).zip(scopes).map(|(role, over)| api::Right { role, over: Some(*over) }).collect()
            };
            let (rights, inherited_rights) = (rights(own), rights(inherited));
            scope_of(&api::GetCallerResponse { enabled, rights, inherited_rights, ..Default::default() })
        };
        let (one, two, group) = (Over::AccountId(1), Over::AccountId(2), Over::SameAsPrincipalId(3));
        assert_eq!(scope(false, &[one], &[]), "");
        assert_eq!(scope(true, &[one, group], &[Over::Everything(true)]), "");
        assert_eq!(scope(true, &[one, two], &[]), scope(true, &[two, group], &[one]));
        assert_ne!(scope(true, &[one], &[]), scope(true, &[Over::MarketId(1)], &[]));
        assert_ne!(scope(true, &[], &[]), "");
    }
}
