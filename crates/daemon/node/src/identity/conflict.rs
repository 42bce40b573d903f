//! The rules that compare a node with its backup target, and the refusals.

use super::live_cluster::LiveCluster;
use counterfoil_store::backup::ledger_record::{End, Evidence, LedgerRecord, directory};
use counterfoil_store::identity::ClusterId;

/// The reason why a node must not serve its data. The text names both ledgers, and the ways to continue.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Conflict(String);

impl Conflict {
    fn other_ledger(name: &str, cluster: ClusterId, own: Option<&LedgerRecord>, other: &str) -> Self {
        let own = own.map_or_else(|| "would form a new, empty ledger".to_owned(), |own| format!("has {own}"));
        Self(format!(
            "the backup target belongs to another ledger: it holds {other} of cluster \"{name}\", but this node {own}. \
             To continue the target's ledger, start the nodes with their original data directories, or run `counterfoil \
             restore --from TARGET --of-cluster {name} --config FILE` with a new cluster.name and an empty data \
             directory. To abandon that ledger, set a new, empty backup.target or, on empty nodes, a new cluster.name. \
             If it has no backups, you can instead delete {}/ in the target",
            directory(cluster)
        ))
    }

    fn outdated(name: &str, cluster: ClusterId, own: &LedgerRecord, recorded: &LedgerRecord) -> Self {
        Self(format!(
            "this cluster's data is an old copy: the backup target holds {recorded}, but this node has {own}, which \
             lacks that event. Start a member with current data, from which the others will catch up, or run \
             `counterfoil restore --from TARGET --of-cluster {name} --config FILE` with a new cluster.name and an empty data directory. To continue \
             from this copy and lose the later commands, run `counterfoil recover --config FILE --i-accept-data-loss` \
             with a new cluster.name. If a copy of this cluster wrote the record, stop that copy and delete {}/ in the \
             target",
            directory(cluster)
        ))
    }

    pub(super) fn address_in_use(own: Option<&LedgerRecord>, live: LiveCluster) -> Self {
        let own = own.map_or_else(|| "an empty ledger".to_owned(), ToString::to_string);
        let LiveCluster { endpoint, ledger_id, member } = live;
        let (id, address) = (member.node_id, member.client_endpoint);
        Self(format!(
            "this node's address belongs to a running cluster: {endpoint} serves ledger {ledger_id} and has node {id} at \
             {address}, but this node has {own}. To repair that cluster, start this node with an empty data directory, a \
             new node.id, the old cluster.name and cluster.join = true, and run `counterfoil ctl cluster replace {id} \
             NEW-ID --client ADDRESS --raft ADDRESS`. To replace that cluster, stop its nodes first. To run both, \
             restore at other addresses"
        ))
    }
}

/// Checks that a new ledger may be formed.
pub(super) fn check_new(name: &str, cluster: ClusterId, evidence: &Evidence) -> Result<(), Conflict> {
    let other = match evidence {
        Evidence::Nothing => return Ok(()),
        Evidence::Records(records) => list(records),
        Evidence::Backup { ledger: Some(ledger), .. } => ledger.to_string(),
        Evidence::Backup { id, ledger: None } => format!("backup {id}"),
    };
    Err(Conflict::other_ledger(name, cluster, None, &other))
}

/// Checks the ledger of a node that belongs to a cluster. `own` is `None` if it has no events.
pub(super) fn check_existing(
    name: &str,
    cluster: ClusterId,
    own: Option<&LedgerRecord>,
    evidence: &Evidence,
    has_event: impl Fn(End) -> bool,
) -> Result<(), Conflict> {
    let Some(own) = own else { return check_new(name, cluster, evidence) };
    let records = evidence.ledgers();
    match records.iter().find(|record| record.name == own.name) {
        Some(recorded) if recorded.end.is_none_or(has_event) => Ok(()),
        Some(recorded) => Err(Conflict::outdated(name, cluster, own, recorded)),
        // Several restores may have one name. Earlier releases also let a cluster be rebuilt under its old name, and an
        // upgrade must not stop it.
        None if own.name.timeline.is_some() || !matches!(evidence, Evidence::Records(_)) => Ok(()),
        None => Err(Conflict::other_ledger(name, cluster, Some(own), &list(records))),
    }
}

fn list(records: &[LedgerRecord]) -> String {
    records.iter().map(ToString::to_string).collect::<Vec<_>>().join(" and ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_store::backup::ledger_record::LedgerName;

    fn ledger(id: &str, timeline: Option<&str>, sequence: u64) -> LedgerRecord {
        let name = LedgerName { id: id.to_owned(), timeline: timeline.map(str::to_owned) };
        LedgerRecord { name, end: Some(End { sequence, time: 1, entry: None }), members: Vec::new() }
    }

    #[test]
    fn only_a_missing_event_or_an_unrecorded_new_ledger_is_a_conflict() {
        let records = |records: &[LedgerRecord]| Evidence::Records(records.to_vec());
        let backup = |ledger| Evidence::Backup { id: "b".to_owned(), ledger };
        let (own, restored) = (ledger("a", None, 5), ledger("a", Some("t"), 5));
        for (own, evidence, refusal) in [
            (Some(&own), Evidence::Nothing, None),
            (Some(&own), records(&[ledger("a", None, 5)]), None),
            (Some(&own), records(&[LedgerRecord { end: None, ..own.clone() }]), None),
            (Some(&own), records(&[ledger("b", None, 9), ledger("a", None, 4)]), None),
            (Some(&own), records(&[ledger("a", None, 6)]), Some("old copy")),
            (Some(&own), records(&[ledger("b", None, 1)]), Some("another ledger")),
            (Some(&own), backup(Some(ledger("a", None, 6))), Some("old copy")),
            (Some(&own), backup(Some(ledger("b", None, 6))), None),
            (Some(&own), backup(None), None),
            (Some(&restored), records(&[ledger("a", Some("u"), 9)]), None),
            (Some(&restored), records(&[ledger("a", Some("t"), 9)]), Some("old copy")),
            (None, Evidence::Nothing, None),
            (None, records(&[ledger("a", Some("t"), 1)]), Some("another ledger")),
            (None, backup(None), Some("another ledger")),
        ] {
            let result = check_existing("books", ClusterId(1), own, &evidence, |end| end.sequence <= 5);
            match (result, refusal) {
                (Ok(()), None) => {}
                (Err(conflict), Some(text)) if conflict.0.contains(text) => {}
                (result, _) => panic!("{own:?} and {evidence:?}: {result:?}"),
            }
        }
    }
}
