//! `ctl cluster`: node status, membership changes and leadership transfer.

use std::time::Duration;

use crate::cli::ctl::base::{CliError, Context, print, words};
use crate::cli::table::{Facts, Table, nonzero, time, time_ms};
use crate::client::format::{clock_offset, duration};
use crate::client::membership::{MembershipError, replacement_of, when_in_sync};
use crate::client::{Refusal, api, notation};

/// A node's advertised addresses.
#[derive(Debug, Clone, clap::Args)]
pub struct Addresses {
    /// Address at which clients reach the node
    #[arg(long = "client", value_name = "HOST:PORT")]
    client_endpoint: String,
    /// Address at which the other nodes reach the node
    #[arg(long = "raft", value_name = "HOST:PORT")]
    raft_endpoint: String,
}

/// The timeout for a new node to catch up.
#[derive(Debug, Clone, Copy, clap::Args)]
pub struct CatchUp {
    /// Time to wait for the new node to catch up with the leader's log, such as 10m; a bare number is in seconds. After
    /// that, the command fails and the node stays a learner
    #[arg(long = "catch-up", value_name = "DURATION", value_parser = notation::seconds::<u64>, default_value_t = 600)]
    seconds: u64,
}

impl CatchUp {
    const fn timeout(self) -> Duration {
        Duration::from_secs(self.seconds)
    }
}

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Show the cluster status, as reported by the first node that responds. Exits with 1 if that node knows of no
    /// leader and so cannot serve requests
    Status {
        /// Exit with 0 whenever a node responds, even without a leader; for liveness probes
        #[arg(long)]
        alive: bool,
    },
    /// List what makes the cluster unfit for production, each with its remedy. Exits with 1 if there is anything
    Readiness(super::readiness::Args),
    /// Add a node as a learner (non-voting member). It must be running with an empty data directory and `cluster.join =
    /// true`
    Add {
        /// Id of the new node; must never have been used in this cluster
        node: u64,
        #[command(flatten)]
        at: Addresses,
        /// Promote the node to voter as soon as it has caught up
        #[arg(long)]
        promote: bool,
        #[command(flatten)]
        catch_up: CatchUp,
    },
    /// Promote a learner (non-voting member) to voter as soon as it has caught up with the leader's log
    Promote {
        /// Node id
        node: u64,
        #[command(flatten)]
        catch_up: CatchUp,
    },
    /// Remove a node; its id cannot be reused
    Remove {
        /// Node id
        node: u64,
    },
    /// Replace a node that has failed or lost its disk with a new node. The new node must be running, as for
    /// `cluster add`
    Replace {
        /// Id of the node to remove
        old: u64,
        /// Id of the new node; must never have been used in this cluster
        new: u64,
        /// Address at which clients reach the new node [default: the old node's]
        #[arg(long, value_name = "HOST:PORT", requires = "raft")]
        client: Option<String>,
        /// Address at which the other nodes reach the new node [default: the old node's]
        #[arg(long, value_name = "HOST:PORT", requires = "client")]
        raft: Option<String>,
        #[command(flatten)]
        catch_up: CatchUp,
    },
    /// Change a node's addresses; the node must already be listening on the new ones
    SetAddress {
        /// Node id
        node: u64,
        #[command(flatten)]
        at: Addresses,
    },
    /// Wait for the feature level (the version of the ledger's rules) to rise, or show which member blocks it. The
    /// leader raises the level by itself once every member runs the new release without `cluster.hold_level`
    Upgrade,
    /// Change the log filter of the first node that responds, until that node restarts
    LogFilter {
        /// Filter in the syntax of `telemetry.log_filter`, such as info,counterfoil::replication=debug [default: the
        /// configured filter]
        #[arg(default_value = "", hide_default_value = true)]
        filter: String,
    },
    /// Transfer leadership to another node
    Transfer {
        /// Id of the new leader [default: the most up-to-date follower]
        #[arg(default_value_t = 0, hide_default_value = true)]
        node: u64,
    },
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    context.require_non_spreadsheet()?;
    let client = context.client.clone();
    match verb {
        Verb::Status { alive } => {
            let response = client.get_status(api::GetStatusRequest {}).await?;
            if !context.printed_json(&response)? {
                print_status(&response)?;
            }
            if response.leader_id != 0 || alive {
                return Ok(());
            }
            let node = response.node_id;
            Err(CliError::Check(format!(
                "node {node} cannot serve requests: it knows of no leader in contact with a majority"
            )))
        }
        Verb::Readiness(args) => super::readiness::run(context, args).await,
        Verb::Add { node, at, promote, catch_up } => {
            let added = client.add_member(add(node, at)).await?;
            if !promote {
                return if context.printed_json(&added)? { Ok(()) } else { print_members(&added.members) };
            }
            promoted(context, node, catch_up).await
        }
        Verb::Promote { node, catch_up } => promoted(context, node, catch_up).await,
        Verb::Remove { node } => {
            context.show(api::RemoveMemberRequest { node_id: node }, async |_, it| print_members(&it.members)).await
        }
        Verb::Replace { old, new, client: for_clients, raft, catch_up } => {
            let addition = match for_clients.zip(raft) {
                Some((client_endpoint, raft_endpoint)) => add(new, Addresses { client_endpoint, raft_endpoint }),
                None => replacement_of(&client, old, new).await?,
            };
            client.add_member(addition).await?;
            let request = api::ReplaceMemberRequest { old_node_id: old, new_node_id: new };
            let response = when_in_sync(catch_up.timeout(), print_progress, || client.replace_member(request)).await?;
            if context.printed_json(&response)? { Ok(()) } else { print_members(&response.members) }
        }
        Verb::SetAddress { node, at } => {
            let Addresses { client_endpoint, raft_endpoint } = at;
            let request = api::SetMemberAddressRequest { node_id: node, client_endpoint, raft_endpoint };
            context.show(request, async |_, it| print_members(&it.members)).await
        }
        Verb::LogFilter { filter } => context.show(api::SetLogFilterRequest { filter }, print_log_filter).await,
        Verb::Upgrade => context.show(api::UpgradeClusterRequest {}, print_upgrade).await,
        Verb::Transfer { node } => {
            let request = api::TransferLeadershipRequest { node_id: node };
            let response = client.transfer_leadership(request).await?;
            let leader = response.leader_id;
            if !context.printed_json(&response)? {
                print(&format!("node {leader} is the leader"))?;
            }
            if node != 0 && node != leader {
                let advice = "check it with `ctl cluster status`, then retry";
                return Err(CliError::Check(format!("node {node} did not become the leader: {advice}")));
            }
            Ok(())
        }
    }
}

async fn print_log_filter(_: &mut Context, it: &api::SetLogFilterResponse) -> Result<(), CliError> {
    print(&format!("node {} now uses log filter {} (was {})", it.node_id, it.filter, it.previous_filter))
}

async fn print_upgrade(_: &mut Context, response: &api::UpgradeClusterResponse) -> Result<(), CliError> {
    let api::UpgradeClusterResponse { feature_level: now, previous_feature_level: before } = response;
    let was = if now == before { "unchanged".to_owned() } else { format!("was {before}") };
    print(&format!("the cluster is at feature level {now} ({was})"))
}

fn add(node_id: u64, at: Addresses) -> api::AddMemberRequest {
    let Addresses { client_endpoint, raft_endpoint } = at;
    api::AddMemberRequest { node_id, client_endpoint, raft_endpoint }
}

impl From<MembershipError> for CliError {
    fn from(error: MembershipError) -> Self {
        match error {
            MembershipError::Client(error) => Self::Client(error),
            error => Self::Check(format!("{error}: check `ctl cluster status`, or connect to another node")),
        }
    }
}

async fn promoted(context: &Context, node: u64, catch_up: CatchUp) -> Result<(), CliError> {
    let client = context.client.clone();
    let request = api::PromoteMemberRequest { node_id: node };
    let response = when_in_sync(catch_up.timeout(), print_progress, || client.promote_member(request)).await?;
    if context.printed_json(&response)? { Ok(()) } else { print_members(&response.members) }
}

fn print_progress(refusal: &Refusal) {
    eprintln!("{}", refusal.message);
}

fn print_status(status: &api::GetStatusResponse) -> Result<(), CliError> {
    let leader = match status.leader_id {
        0 => "none".to_owned(),
        id => format!("node {id}, {}", status.leader_endpoint),
    };
    let mut facts = Facts::default();
    facts.add("cluster", ids(status));
    facts.add("leader", leader);
    let role = words::node_role(status.role);
    facts.add("reported by", format!("node {}, {role}, {}", status.node_id, version(status)));
    facts.add("feature level", feature_level(status));
    facts.add("term", status.term);
    facts.add("sequence", status.sequence);
    facts.add("time", time(status.time));
    facts.add(
        "log",
        format!(
            "applied {} of {} committed, last {}, snapshot {}, purged {}",
            status.applied_index,
            status.committed_index,
            status.last_log_index,
            status.snapshot_index,
            status.purged_index
        ),
    );
    facts.add("digest", &status.state_digest);
    facts.add("leaderless", status.figures.as_ref().map(leaderless).unwrap_or_default());
    facts.add("replicas in sync", status.figures.as_ref().map(copies).unwrap_or_default());
    facts.add("clocks", status.clock.as_ref().map(|clock| clocks(clock, &status.members)));
    facts.add("votes", missing_votes(&status.members));
    facts.add("repair", status.repair.as_ref().map(repaired));
    for absent in &status.absent {
        facts.add("missing", format!("node {}, {}: {}", absent.node_id, absent.raft_endpoint, absent.reason));
    }
    for condition in status.health.iter().flat_map(|health| &health.conditions) {
        facts.add("condition", format!("{}: {}. {}", condition.name, condition.cause, condition.remedy));
    }
    facts.print()?;
    print_members(&status.members)
}

/// Formats the cluster id and the ledger id. Clusters with the same name share a cluster id; only the ledger id shows
/// that they were bootstrapped separately.
fn ids(status: &api::GetStatusResponse) -> String {
    match status.ledger_id.as_str() {
        "" if status.leader_id != 0 => format!("{}, empty, led by node {}", status.cluster_id, status.leader_id),
        "" => status.cluster_id.clone(),
        ledger => format!("{}, ledger {ledger}", status.cluster_id),
    }
}

/// Formats the node's version, its commit if the build has one, and the highest feature level that it supports.
fn version(status: &api::GetStatusResponse) -> String {
    let commit = if status.commit.is_empty() { String::new() } else { format!("commit {}, ", status.commit) };
    format!("version {} ({commit}highest feature level {})", status.version, status.feature_level_known)
}

fn feature_level(status: &api::GetStatusResponse) -> String {
    let api::GetStatusResponse { feature_level: now, feature_level_known: known, .. } = status;
    if now < known {
        format!("{now}; it rises to {known} when every member runs this version without cluster.hold_level")
    } else {
        now.to_string()
    }
}

/// Describes the origin of cluster time, followed by each clock that is too far from it.
fn clocks(clock: &api::ClockStatus, members: &[api::Member]) -> String {
    let span = |ms: u64| duration(Duration::from_millis(ms));
    let mut parts = vec![match clock.state() {
        api::ClockState::Unspecified => "unknown: too few voters have responded".to_owned(),
        api::ClockState::Agreed => format!("a majority agrees within {}", span(clock.offset_max_ms)),
        api::ClockState::Holdover => "no majority agrees: continuing from the last agreed time".to_owned(),
        api::ClockState::LowerBound => {
            "no majority agrees: using the latest time that a majority has reached".to_owned()
        }
    }];
    for member in members {
        if let Some(offset_ms) = member.clock_offset_ms.filter(|ms| ms.unsigned_abs() > clock.offset_max_ms) {
            let direction = if offset_ms > 0 { "ahead" } else { "behind" };
            parts.push(format!("node {} is {} {direction}", member.node_id, clock_offset(offset_ms.unsigned_abs())));
        }
    }
    if clock.ledger_ahead_ms > 0 {
        parts.push(format!("the ledger's time is {} in the future", clock_offset(clock.ledger_ahead_ms)));
    }
    parts.join("; ")
}

/// Describes the voters that cannot vote during repair, and the effect on elections.
fn missing_votes(members: &[api::Member]) -> Option<String> {
    let voters: Vec<_> = members.iter().filter(|member| member.voter).collect();
    let without: Vec<_> =
        voters.iter().filter(|member| member.under_repair).map(|member| format!("node {}", member.node_id)).collect();
    if without.is_empty() {
        return None;
    }
    let (have, needed) = (voters.len() - without.len(), voters.len() / 2 + 1);
    let then = if have < needed {
        format!("an election needs {needed} votes, so a failed leader cannot be replaced until then")
    } else {
        format!("an election needs {needed} of the {have} other votes")
    };
    let verb = if without.len() == 1 { "is" } else { "are" };
    Some(format!("{} {verb} under repair and cannot vote until resynced by a leader; {then}", without.join(" and ")))
}

fn repaired(repair: &api::Repair) -> String {
    let api::Repair { count, damage, aside, begun_ms, ended_ms, goal_index, matched_index, .. } = repair;
    if repair.under_way {
        let goal = match goal_index {
            0 => "until resynced by a leader; no leader has contacted it yet".to_owned(),
            goal => format!("until its log reaches entry {goal}; it is at entry {matched_index}"),
        };
        return format!(
            "in progress since {}: the node cannot vote {goal}; {damage}; corrupt files moved to {aside}",
            time_ms(*begun_ms)
        );
    }
    format!(
        "{count} in total, the last at {}: {} log entries and {} KiB from node {} in {} ms; {damage}; corrupt files moved to {aside}",
        time_ms(*ended_ms),
        repair.entries,
        repair.bytes.div_ceil(1 << 10),
        repair.from_node_id,
        ended_ms.saturating_sub(*begun_ms),
    )
}

fn leaderless(figures: &api::Figures) -> String {
    let api::Figures { leaderless_count: count, leaderless_last_ms: last, leaderless_total_ms: total, .. } = figures;
    let before = format!("{count} times since the node started, last {last} ms, total {total} ms");
    match figures.leaderless_now_ms {
        0 => before,
        now => format!("currently for {now} ms; previously {before}"),
    }
}

fn copies(figures: &api::Figures) -> String {
    if figures.copies_in_sync == 0 {
        return "known only to the leader".to_owned();
    }
    let back = match figures.resync_count {
        0 => String::new(),
        count => format!("; {count} resync(s), the last took {} ms", figures.resync_last_ms),
    };
    format!("{} of {}{back}", figures.copies_in_sync, figures.copies_wanted)
}

fn print_members(members: &[api::Member]) -> Result<(), CliError> {
    Table::of(members)
        .number("node", |member| member.node_id)
        .text("vote", |member| match (member.voter, member.under_repair) {
            (true, true) => "under repair",
            (true, false) => "voter",
            (false, _) => "learner",
        })
        .text("client address", |member| &member.client_endpoint)
        .text("raft address", |member| &member.raft_endpoint)
        .number("matched", |member| nonzero(member.matched_index))
        .number("last contact", |member| member.silence_ms.map(|silence| format!("{silence} ms")))
        .number("φ", |member| member.phi.map(|phi| format!("{phi:.1}")))
        .print()
}
