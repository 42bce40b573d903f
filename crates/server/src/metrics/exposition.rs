//! Every figure of a node, each with its help, which is also its line in docs/operations/monitoring.md.

use std::collections::BTreeMap;
use std::path::PathBuf;

use tonic::Code;

use super::page::{Labels, Page, Value};
use crate::load::Load;
use crate::metrics::counters::Became;
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::backup::BackupStatus;
use counterfoil_replication::{Principals, Role, Status};

/// What the figures of one moment are made of.
#[derive(Debug)]
pub struct Moment<'a> {
    /// This node's part in the cluster.
    pub status: &'a Status,
    /// What it has to do.
    pub load: &'a Load,
    /// Whose commands it carries out.
    pub principals: &'a Principals,
    /// Its view of the backups, where there is a target.
    pub backups: Option<&'a BackupStatus>,
    /// Until when its certificates are valid, in seconds since the Unix epoch.
    pub certificates: &'a [(PathBuf, u64)],
}

/// Every figure of a node, as text.
#[must_use]
pub fn render(moment: &Moment) -> String {
    let Moment { status, load, principals, backups, certificates } = *moment;
    let mut page = Page::new("counterfoil");
    let version = ("version", env!("CARGO_PKG_VERSION").to_owned());
    page.gauges("build_info", "The version that runs", [(vec![version], Value::Whole(1))]);
    log(&mut page, status);
    cluster(&mut page, status);
    page.count("repairs", "Repairs of this data folder by the other nodes", status.repair.count);
    let under_repair = u64::from(status.repair.now.is_some());
    page.gauge("under_repair", "Whether this node is under repair and has no vote", under_repair);
    peers(&mut page, status);
    calls(&mut page, load);
    commands(&mut page, load, principals);
    if let Some(free) = load.disk.free() {
        page.bytes("disk_free", "Free space of the disk that holds the data folder", free);
    }
    if let Some(machine::Usage { cpu, memory_max }) = machine::usage() {
        page.seconds_total("cpu", "Time of processors that this process took", cpu);
        page.bytes("memory_max", "The most memory that this process had at once", memory_max);
    }
    if let Some(status) = backups {
        self::backups(&mut page, status);
    }
    let expiry = |(path, until): &(PathBuf, u64)| (vec![("file", path.display().to_string())], Value::Whole(*until));
    let help = "When the certificates of a file expire, since the Unix epoch";
    page.gauges("certificate_expiry_timestamp_seconds", help, certificates.iter().map(expiry));
    page.text()
}

fn log(page: &mut Page, status: &Status) {
    let index = |index: Option<counterfoil_core::types::LogIndex>| index.map_or(0, |index| index.0);
    page.gauge("log_last_index", "The last entry in the log", index(status.last));
    page.gauge("log_committed_index", "The last entry known to be committed", index(status.committed));
    page.gauge("log_applied_index", "The last entry applied", index(status.applied));
    page.gauge("log_purged_index", "The last entry purged from the log", index(status.purged));
    page.gauge("snapshot_index", "The last entry in the newest snapshot", index(status.snapshot));
    page.gauge("sequence", "The last event applied", status.sequence.0);
    let syncs = &status.measured.log_syncs;
    page.count("log_syncs", "Syncs of the log to disk", syncs.count);
    page.seconds_total("log_sync", "Time spent in syncs of the log", syncs.total);
    page.seconds("log_sync_max", "The longest sync of the log", syncs.max);
}

fn cluster(page: &mut Page, status: &Status) {
    let measured = &status.measured;
    page.gauge("term", "The term", status.term.0);
    page.gauge(
        "leader_id",
        "The node that leads; 0 while none is known",
        status.leader.as_ref().map_or(0, |(id, _)| *id),
    );
    page.gauge("is_leader", "Whether this node leads", u64::from(status.role == Role::Leader));
    page.count("leaderless", "Times without a leader, changes of the leader among them", measured.leaderless.count);
    page.seconds_total("leaderless", "Time without a leader", measured.leaderless.total);
    page.seconds("leaderless_last", "The last time without a leader", measured.leaderless.last);
    page.seconds("leaderless_now", "Since when there is no leader", measured.leaderless_now.unwrap_or_default());
    page.gauge("copies_wanted", "Members", measured.copies_wanted as u64);
    page.gauge("absent_nodes", "Members, and nodes that are configured, that are missing", status.absent.len() as u64);
    if let Some(copies) = measured.copies_in_sync {
        page.gauge("copies_in_sync", "Copies of the log that are in sync; told by the leader", copies as u64);
        page.count("resyncs", "Returns of nodes that were away; told by the leader", measured.resyncs.count);
        page.seconds_total("resync", "Time from a return until the node is in sync", measured.resyncs.total);
        page.seconds("resync_last", "The last time from a return until the node was in sync", measured.resyncs.last);
    }
}

fn peers(page: &mut Page, status: &Status) {
    let of = |node: &u64| vec![("node", node.to_string())];
    let lives = || status.measured.peers.iter();
    let help = "How surely a peer is gone: -log10 of the probability that one that lives is silent for so long";
    page.gauges("peer_phi", help, lives().filter_map(|(node, life)| Some((of(node), Value::Real(life.phi?)))));
    let silence = lives().map(|(node, life)| (of(node), Value::Real(life.silence.as_secs_f64())));
    page.gauges("peer_silence_seconds", "Since the last sign of life of a peer", silence);
    let help = "How far a member's log is known to equal the leader's; told by the leader";
    let matched = status.members.iter().filter_map(|(node, member)| Some((of(node), Value::Whole(member.matched?.0))));
    page.gauges("peer_matched_index", help, matched);
}

/// A method without what all have in common.
fn method(path: &str) -> (&'static str, String) {
    let path = path.trim_start_matches('/');
    ("method", path.strip_prefix("counterfoil.v1.").unwrap_or(path).to_owned())
}

fn calls(page: &mut Page, load: &Load) {
    let tally = &load.tally;
    let code = |code| if code == Code::Ok { "OK".to_owned() } else { format!("{code:?}") };
    let ended = tally.codes().map(|(path, how, count)| (vec![method(path), ("code", code(how))], count));
    page.counts("calls", "Calls that ended, and streams that were asked for, by their gRPC code", ended);
    let times = tally.calls().map(|(path, times)| (vec![method(path)], Value::Times(times)));
    page.times("call_seconds", "How long calls took", times);
    let streams = tally.streams().map(|(path, open)| (vec![method(path)], Value::Whole(open)));
    page.gauges("streams", "Streams that are open, sessions among them", streams);
    let of = |name: &str| vec![("of", name.to_owned())];
    let taken = load.pools().map(|(name, pool)| (of(name), Value::Whole(pool.taken() as u64)));
    page.gauges("in_use", "Places that clients take: for connections, calls, streams and commands", taken);
    let sizes = load.pools().map(|(name, pool)| (of(name), Value::Whole(pool.size() as u64)));
    page.gauges("in_use_max", "How many places there are; who comes when all are taken is refused, or waits", sizes);
}

/// The name that a kind of command has in the API: `NewOrder` is `new_order`.
fn kind(name: &str) -> String {
    // An order with further terms is one of its own to the ledger alone.
    let name = if name == "EnterOrder" { "NewOrder" } else { name };
    let mut words = String::with_capacity(name.len() + 4);
    for letter in name.chars() {
        if letter.is_ascii_uppercase() && !words.is_empty() {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
    }
    words
}

fn result(result: Became) -> String {
    match result {
        Became::Accepted => "accepted".to_owned(),
        Became::Duplicate => "duplicate".to_owned(),
        Became::Rejected(rejection) => {
            let name = pb::Rejection::try_from(i32::from(rejection.number())).unwrap_or_default().as_str_name();
            name.trim_start_matches("REJECTION_").to_ascii_lowercase()
        }
    }
}

fn commands(page: &mut Page, load: &Load, principals: &Principals) {
    let mut counts: BTreeMap<Labels, u64> = BTreeMap::new();
    for (name, became, count) in load.tally.commands() {
        *counts.entry(vec![("kind", kind(name)), ("result", result(became))]).or_default() += count;
    }
    page.counts("commands", "Commands that this node answered as the leader, by what became of them", counts);
    let waits = load.tally.waits();
    let help = "From a command's arrival at the leader until its outcome: on the disks of a majority, and applied";
    page.times("command_seconds", help, [(vec![], Value::Times(waits))]);
    let name = |id| principals.get(id).map(|entry| entry.principal.name.to_string());
    let by = load.tally.principals().map(|(id, count)| {
        let name = id.map_or_else(|| Some("(others)".to_owned()), name).unwrap_or_default();
        (vec![("principal", name)], count)
    });
    let help = "Commands by who gave them, where rights are asked for; the first 1,000 principals are told apart";
    page.counts("principal_commands", help, by);
}

fn backups(page: &mut Page, status: &BackupStatus) {
    page.gauge("backups", "Complete backups in the target", status.backups as u64);
    if let Some((_, age)) = &status.newest_good {
        page.seconds("backup_age", "Since the newest backup that was found good was begun", *age);
    }
    if let Some(rate) = status.recovery_rate {
        let help = "1 - lost / all, of events, at the last restore on trial";
        page.gauges("backup_recovery_rate", help, [(vec![], Value::Real(rate))]);
    }
    let alarm = u64::from(status.alarm.is_some());
    page.gauge("backup_alarm", "Whether a backup is overdue or not good", alarm);
    page.gauge("backup_working", "Whether this node is at work with backups", u64::from(status.work.is_some()));
    let failed = u64::from(status.last_problem.is_some());
    page.gauge("backup_failed", "Whether the last work with backups on this node failed", failed);
}

#[cfg(test)]
#[path = "tests.rs"]
mod tests;
