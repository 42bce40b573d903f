//! Backup and restore of a mass expiry that exceeds one batch of effects.

use super::super::expiry::{COUNT, END, pending};
use super::*;
use counterfoil_core::types::Term;

#[test]
fn a_mass_expiry_is_restored_and_compared() {
    let entry = |index, time, commands| Entry {
        position: Position { term: Term(1), index: LogIndex(index) },
        proposal: Some(Proposal::new(time, commands).to_bytes().into()),
    };
    let entries =
        vec![entry(2, Timestamp(2_000_000), (0..COUNT).map(pending).collect()), entry(3, END, vec![pending(COUNT)])];
    let mut node = Node::new();
    node.apply_to(1);
    for Entry { position, proposal } in &entries {
        let payload = Payload::Commands(proposal.as_ref().expect("exists"));
        node.running.engine.apply(*position, payload).expect("applied");
    }
    let vault = MemoryVault::default();
    node.back_up_from(&WithMore(entries), &vault, Kind::Full).expect("written");
    let dir = tempfile::tempdir().expect("temp dir");
    let restored = restore_to(&vault, &Goal::Newest, dir.path()).expect("restored");
    assert_eq!(restored.digest, node.running.engine.digest());
}
