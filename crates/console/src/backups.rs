//! The backups page: the restorable time ranges, the last test restore, the list of backups, and the archive.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use tokio::time::{Duration, timeout};

use crate::api::ApiClient;
use crate::format::{
    DAY_MS, INVALID_TIME_MESSAGE, NANOS_PER_MS, TIME_EXAMPLE, bytes, count, describe, format_with, parse_time, span,
    time, time_ms,
};
use crate::page::{Page, PageError, Refresh, Section};
use crate::query::Query;
use crate::table::head;

/// The timeout for reading an event's timestamp from the journal.
const TIMEOUT: Duration = Duration::from_secs(1);

/// The maximum number of backups listed.
const BACKUPS_SHOWN: usize = 100;

/// A time range within which the ledger can be restored to any point.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Range {
    /// The range starts after this event; 0 is the start of the ledger.
    after_sequence: u64,
    through_sequence: u64,
    /// The start and end of the range, in milliseconds since the Unix epoch.
    from_ms: u64,
    until_ms: u64,
}

/// Renders the backups page.
pub async fn page(client: &ApiClient, query: &Query, now_ms: u64) -> Result<Page, PageError> {
    let page = backup_parts(client, query, now_ms).await?;
    Ok(page.part("archive", crate::archive::section(client).await))
}

async fn backup_parts(client: &ApiClient, query: &Query, now_ms: u64) -> Result<Page, PageError> {
    let page = Page::new(Section::Backups, "Backups").at(Refresh::Time);
    let Some(status) = client.call_cached(pb::GetBackupStatusRequest {}).await else {
        let why = "The backup status is unavailable: the request failed or timed out, or you do not have \
             permission to view it.";
        return Ok(page.part(
            "restore",
            html! {
                p.alert { (why) }
            },
        ));
    };
    if status.target.is_empty() {
        let body = html! {
            p.alert { "Backups are not configured." }
            p {
                "To enable them, set "
                code { "backup.target" }
                " in the configuration to a directory or an object store."
            }
        };
        return Ok(page.part("restore", body));
    }
    let Some(list) = client.call_cached(pb::ListBackupsRequest {}).await else {
        let why = "Listing the backups failed or timed out, so the restorable ranges are unknown.";
        return Ok(page
            .part(
                "restore",
                html! {
                    p.alert { (why) }
                },
            )
            .part("status", state(&status, &[])));
    };
    let mut ranges = ranges(&list.backups);
    for range in &mut ranges {
        range.from_ms = start_time(client, range).await?;
    }
    Ok(page
        .part("restore", restore(&ranges, &list.backups, query.get("at"), now_ms))
        .part("status", state(&status, &list.problems))
        .part("backups", list_of(&list.backups)))
}

/// Merges the backups into contiguous ranges, oldest first. Skips backups that failed verification.
fn ranges(backups: &[pb::Backup]) -> Vec<Range> {
    let is_good = |backup: &&pb::Backup| backup.check.as_ref().is_none_or(|check| check.problem.is_empty());
    let mut pieces: Vec<Range> = backups
        .iter()
        .filter(is_good)
        .map(|backup| Range {
            after_sequence: backup.first_sequence,
            through_sequence: backup.last_sequence,
            from_ms: 0,
            until_ms: backup.last_time / NANOS_PER_MS,
        })
        .collect();
    pieces.sort_by_key(|piece| (piece.after_sequence, piece.through_sequence));
    let mut ranges: Vec<Range> = Vec::new();
    for piece in pieces {
        match ranges.last_mut() {
            Some(last) if piece.after_sequence <= last.through_sequence => {
                last.through_sequence = last.through_sequence.max(piece.through_sequence);
                last.until_ms = last.until_ms.max(piece.until_ms);
            }
            _ => ranges.push(piece),
        }
    }
    ranges
}

/// Reads a range's start time from the journal. Returns the range's end time if the record cannot be read.
async fn start_time(client: &ApiClient, range: &Range) -> Result<u64, PageError> {
    let from_sequence = range.after_sequence.max(1);
    let mut records = client.watch(pb::WatchRequest { from_sequence, filter: None }).await?;
    let first = async {
        loop {
            match records.message().await {
                Ok(Some(message)) if message.records.is_empty() => {}
                Ok(Some(message)) => return message.records.first().map(|record| record.time / NANOS_PER_MS),
                _ => return None,
            }
        }
    };
    // If the record cannot be read, fall back to the range's end time.
    Ok(timeout(TIMEOUT, first).await.ok().flatten().unwrap_or(range.until_ms))
}

/// Returns a sentence that states whether the ledger can be restored to the time `at`.
fn can_restore(ranges: &[Range], at: u64) -> String {
    let Some(newest) = ranges.last() else { return "Not restorable: there is no valid backup.".to_owned() };
    if ranges.iter().any(|range| (range.from_ms..=range.until_ms).contains(&at)) {
        return format!("Restorable: run counterfoil restore --to-time {}", format_with(at, "%Y-%m-%dT%H:%M:%SZ"));
    }
    match ranges.first() {
        _ if at > newest.until_ms => {
            format!(
                "The latest restorable time is {} UTC. Later events are not backed up yet.",
                time_ms(newest.until_ms)
            )
        }
        Some(first) if at < first.from_ms && first.after_sequence == 0 => {
            format!("Nothing to restore: the ledger's first event was at {} UTC.", time_ms(first.from_ms))
        }
        _ => "Not restorable: no remaining backup covers that time.".to_owned(),
    }
}

/// Returns a label that states how much of the day starting at `begin` is restorable.
fn day(ranges: &[Range], begin: u64) -> &'static str {
    let end = begin + DAY_MS - 1;
    let is_first = |range: &Range| range.after_sequence == 0;
    let covers = |range: &&Range| (range.from_ms <= begin || is_first(range)) && range.until_ms >= end;
    let touches = |range: &&Range| range.from_ms <= end && range.until_ms >= begin;
    match ranges.iter().find(covers) {
        Some(range) if range.from_ms > end => "Before the start of the ledger",
        Some(_) => "Fully restorable",
        None if ranges.iter().any(|range| touches(&range)) => "Partly restorable",
        None => "Not covered by any backup",
    }
}

fn restore(ranges: &[Range], backups: &[pb::Backup], entered: &str, now: u64) -> Markup {
    let today = now - now % DAY_MS;
    let trial = backups.iter().filter_map(|backup| Some((backup, backup.check.as_ref().filter(|check| check.trial)?)));
    let trial = trial.max_by_key(|(_, check)| check.at_ms);
    let answer = match parse_time(entered) {
        _ if entered.is_empty() => None,
        Some(at) => Some(can_restore(ranges, at)),
        None => Some(INVALID_TIME_MESSAGE.to_owned()),
    };
    html! {
        h2 { "Point-in-time restore" }
        dl {
            @for range in ranges.iter().rev() {
                dt { "Restorable range" }
                dd {
                    "From "
                    (time_ms(range.from_ms))
                    @if range.after_sequence == 0 { " (start of the ledger)" }
                    " to "
                    strong { (time_ms(range.until_ms)) }
                    " UTC"
                }
            }
            @if ranges.is_empty() {
                dt { "Restorable range" }
                dd { "None: there is no valid backup yet." }
            }
            dt { "Yesterday, " (format_with(today.saturating_sub(DAY_MS), "%Y-%m-%d")) }
            dd { (day(ranges, today.saturating_sub(DAY_MS))) }
            dt { "Last test restore" }
            dd {
                @match trial {
                    Some((backup, check)) => {
                        (time_ms(check.at_ms))
                        " UTC, backup of "
                        (time_ms(backup.begun_ms))
                        " UTC, took "
                        (span(check.took_ms))
                        ": "
                        @if check.problem.is_empty() {
                            span.good { "passed" }
                        } @else {
                            span.bad { (check.problem) }
                        }
                    }
                    None => span.bad { "Never" },
                }
            }
        }
        form.line {
            label {
                "Time (UTC) "
                input name="at" value=(entered) placeholder=(TIME_EXAMPLE) size="22";
            }
            button { "Check if restorable" }
        }
        @if let Some(answer) = answer {
            p.answer role="status" { (answer) }
        }
    }
}

fn state(status: &pb::GetBackupStatusResponse, problems: &[String]) -> Markup {
    html! {
        h2 { "Status" }
        @if !status.alarm.is_empty() {
            p.alert { (status.alarm) }
        }
        dl {
            dt { "Target" }
            dd {
                code { (status.target) }
            }
            dt { "Latest valid backup" }
            dd {
                @if status.newest_good_id.is_empty() { "None" } @else {
                    "Started "
                    (span(status.newest_good_age_ms / 1_000 * 1_000))
                    " ago"
                }
            }
            @if !status.work.is_empty() {
                dt { "In progress on this node" }
                dd { (status.work) ", " (bytes(status.work_bytes)) }
            }
            @if !status.last_problem.is_empty() {
                dt { "Last error" }
                dd.bad { (status.last_problem) }
            }
        }
        @for problem in problems {
            p.alert { (problem) }
        }
        @for failure in &status.failures {
            p {
                time { (time_ms(failure.at_ms)) }
                " UTC, node "
                (failure.node_id)
                ", "
                (failure.work)
                ": "
                (failure.reason)
            }
        }
    }
}

fn list_of(backups: &[pb::Backup]) -> Markup {
    html! {
        h2 { (count(backups.len(), "backup")) }
        @if !backups.is_empty() {
            div.table {
                table {
                    (head("Started (UTC) | Type | Size: | Node | Covers up to (UTC) | Last event: | Verification"))
                    tbody {
                        @for backup in backups.iter().rev().take(BACKUPS_SHOWN) {
                            tr {
                                td {
                                    time title=(backup.backup_id) { (time_ms(backup.begun_ms)) }
                                }
                                td { (describe!(pb::BackupKind, "BACKUP_KIND", backup.kind)) }
                                td.number { (bytes(backup.bytes)) }
                                td { (backup.node_id) }
                                td { (time(backup.last_time)) }
                                td.number { (backup.last_sequence) }
                                td { (checked(backup.check.as_ref())) }
                            }
                        }
                    }
                }
            }
        }
        @if backups.len() > BACKUPS_SHOWN {
            p.quiet { "Showing the latest " (BACKUPS_SHOWN) " backups." }
        }
    }
}

fn checked(check: Option<&pb::BackupCheck>) -> Markup {
    html! {
        @match check {
            None => "Not verified",
            Some(check) if !check.problem.is_empty() => span.bad { (check.problem) },
            Some(check) if check.trial => "Test restore passed",
            Some(_) => "Verified",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn backup(first_sequence: u64, last_sequence: u64, last_ms: u64, problem: &str) -> pb::Backup {
        let check = Some(pb::BackupCheck { problem: problem.to_owned(), ..pb::BackupCheck::default() });
        pb::Backup { first_sequence, last_sequence, last_time: last_ms * NANOS_PER_MS, check, ..pb::Backup::default() }
    }

    #[test]
    fn adjacent_backups_merge_into_one_range() {
        let list =
            [backup(0, 10, 100, ""), backup(10, 20, 200, ""), backup(20, 30, 300, "corrupt"), backup(30, 40, 400, "")];
        let found: Vec<_> =
            ranges(&list).iter().map(|it| (it.after_sequence, it.through_sequence, it.until_ms)).collect();
        assert_eq!(found, [(0, 20, 200), (30, 40, 400)]);
    }

    #[test]
    fn restorability_is_reported_for_times_and_days() {
        let range = |after_sequence, from_ms, until_ms| Range {
            after_sequence,
            through_sequence: after_sequence + 9,
            from_ms,
            until_ms,
        };
        let ranges = [range(0, 1_000, 5_000), range(20, 7_000, 9_000)];
        for (at, describe) in [
            (500, "Nothing to restore"),
            (3_000, "Restorable:"),
            (6_000, "Not restorable"),
            (9_500, "not backed up yet"),
        ] {
            assert!(can_restore(&ranges, at).contains(describe), "{at}: {}", can_restore(&ranges, at));
        }
        assert!(can_restore(&[], 7).starts_with("Not restorable"));
        let days = [range(0, DAY_MS + 5, 3 * DAY_MS + 7)];
        let describe = [0, 1, 2, 3, 4].map(|it| day(&days, it * DAY_MS));
        assert_eq!(describe[0], "Before the start of the ledger");
        assert_eq!((describe[1], describe[2]), ("Fully restorable", "Fully restorable"));
        assert_eq!((describe[3], describe[4]), ("Partly restorable", "Not covered by any backup"));
    }
}
