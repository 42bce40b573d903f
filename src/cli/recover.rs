//! `counterfoil recover`: the last resort after a quorum is permanently lost.

use serde_json::json;

use super::args::{ConfigSource, Output};
use super::certs::access_instructions;
use super::error::CliError;
use super::terminal::{print, print_json, warn};
use crate::config::Config;
use crate::node::restore::Recovery;
use crate::replication::membership::recover::Survivor;
use crate::store::identity::ClusterId;

/// Create a new cluster from one surviving node after the quorum is permanently lost.
///
/// This is the last resort after a majority of the voters is permanently lost. Commands that the other nodes
/// acknowledged but this node never received are lost. Run it on the node with the most recent log (`--dry-run` prints
/// the last entry), with a configuration that has a new `cluster.name`. Then start the node with that configuration and
/// add new nodes. With `--fence`, nodes of the old cluster stop permanently when they reach this node at its old
/// address.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    source: ConfigSource,
    /// Only print what the data directory contains and what may be lost
    #[arg(long)]
    dry_run: bool,
    /// Run the recovery, accepting that acknowledged commands may be lost
    #[arg(long, conflicts_with = "dry_run", required_unless_present = "dry_run")]
    i_accept_data_loss: bool,
    /// Make each node of the old cluster stop permanently when it contacts this node. Do not use this option in a
    /// drill, because it would stop the healthy cluster
    #[arg(long)]
    fence: bool,
    /// Recover even if the backups are newer than this node's log and revoke access, or if they cannot be read
    #[arg(long)]
    allow_missing_revocations: bool,
    /// Output format
    #[arg(long, value_enum, default_value_t)]
    output: Output,
}

pub fn run(args: &Args) -> Result<(), CliError> {
    let mut config = args.source.load()?;
    let recovery = Recovery::open(&mut config)?;
    if args.output == Output::Table {
        print(&warning(&config, &recovery.survivor, args.fence))?;
    }
    if !args.allow_missing_revocations {
        match recovery.check_revocations(&config) {
            Err(error) if args.dry_run => warn(&format!("the recovery would be refused: {error}")),
            checked => checked?,
        }
    }
    let report = facts(&recovery.survivor, recovery.cluster, args.i_accept_data_loss);
    if args.i_accept_data_loss {
        recovery.run(args.fence)?;
    }
    if args.output == Output::Json {
        print_json(&report)?;
    } else if args.i_accept_data_loss {
        print(&format!(
            "\ndone: node {} is the only voter of cluster \"{}\". Start it with this configuration, check its balances, \
             then add nodes with new ids and empty data directories (`counterfoil ctl cluster add`). Never start an old \
             node's data directory under the new name.\n\
             \n\
             If access control was enabled, it still is. Authenticate with the name of an existing administrator \
             (NAME below). {}",
            config.node.id,
            config.cluster.name,
            access_instructions(&config, "NAME")
        ))?;
    }
    Ok(())
}

fn warning(config: &Config, survivor: &Survivor, fences: bool) -> String {
    let Survivor { voters, last, committed, identity, under_repair, .. } = survivor;
    let repair_note = under_repair.as_ref().map_or_else(String::new, |damage| {
        format!(
            "This node was being repaired: its log is missing entries that it had acknowledged ({damage}). Prefer any \
             other node's data directory.\n"
        )
    });
    let voters: Vec<String> = voters.iter().map(u64::to_string).collect();
    let uncommitted_note = if last > committed {
        format!(
            "Unacknowledged commands may take effect: commands after log entry {committed} will be applied, although their \
             clients may never have received a response. A retry with the same id returns the original result.\n"
        )
    } else {
        String::new()
    };
    let fencing_note = match fences {
        true => {
            "Fencing: nodes of the old cluster stop permanently when they reach this node at its old address, even if \
             they have a majority. With TLS, this requires that they stay listed in cluster.members and that \
             cluster.join is false.\n"
        }
        false => "No fencing: if a majority of the old nodes returns, it accepts commands again. See --fence.\n",
    };
    format!(
        "WARNING: this makes node {node} the only member of cluster \"{name}\". It cannot be undone.\n\
         \n\
         directory  {dir}\n\
         voters     {voters} (continue only if a majority of them is permanently lost)\n\
         log        ends at entry {last}; the last entry known to be committed is {committed}\n\
         \n\
         Possible data loss: any command that the other nodes acknowledged after log entry {last}. Clients saw those \
         commands succeed, but the recovered cluster will not have them. Reconcile against client records.\n\
         {repair_note}{uncommitted_note}{fencing_note}\
         If another surviving node has a more recent log, recover that node instead.",
        node = identity.node,
        name = config.cluster.name,
        dir = config.node.data_dir.display(),
        voters = voters.join(", "),
    )
}

fn facts(survivor: &Survivor, new: ClusterId, done: bool) -> serde_json::Value {
    let position = |position: crate::store::Position| json!({ "term": position.term.0, "index": position.index.0 });
    json!({
        "node": survivor.identity.node.0,
        "old_cluster_id": format!("{:032x}", survivor.identity.cluster.0),
        "new_cluster_id": format!("{:032x}", new.0),
        "voters": survivor.voters,
        "under_repair": survivor.under_repair,
        "last": position(survivor.last),
        "committed": position(survivor.committed),
        "recovered": done,
    })
}
