//! Reversals must find their transfers in the index and the journal, whether in memory or on disk.

use super::expiry::pending;
use super::*;
use crate::Position;
use crate::engine::Payload;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::{Body, Command, PostPending, Proposal, ReverseTransfer, Transfer, TransferMode};
use counterfoil_core::rejection::Rejection;
use counterfoil_core::reply::Summary;
use counterfoil_core::types::{Amount, LogIndex, Term, Timestamp};

/// Applies the commands with new ids, followed by enough other commands to fill the index memtable.
fn apply(dir: &Path, index: u64, bodies: &[Body]) -> Vec<Option<Rejection>> {
    let mut running = Running::open(dir).expect("opens");
    running.apply_to(Workload(11), 1).expect("applied");
    let mut commands: Vec<Command> = (0..600).map(|nth| pending(u128::from(index) * 1_000 + nth)).collect();
    commands.iter_mut().zip(bodies).for_each(|(command, body)| command.body = body.clone());
    let bytes = Proposal::new(Timestamp(2_000_000), commands).to_bytes();
    let position = Position { term: Term(1), index: LogIndex(index) };
    let effects = running.engine.apply(position, Payload::Commands(&bytes)).expect("applied");
    running.close();
    effects.records().take(bodies.len()).map(|record| Summary::of(record).rejection).collect()
}

#[test]
fn reversals_never_exceed_the_transfer_across_restarts() {
    let dir = tempfile::tempdir().expect("temp dir");
    let Body::Transfer(one) = pending(0).body else { unreachable!("it is a transfer") };
    let held = Transfer { amount: Amount(9), ..one };
    let at_once = Transfer { amount: Amount(5), mode: TransferMode::Immediate, ..one };
    let [first, second, unposted] = [2_000, 2_001, 2_100].map(|number| pending(number).id);
    let post = Body::PostPending(PostPending { transfer: second, amount: Some(Amount(5)) });
    assert_eq!(apply(dir.path(), 2, &[Body::Transfer(at_once.clone()), Body::Transfer(held), post]), [None; 3]);

    let reverse = |original, amount| {
        let transfer = Transfer { debit: one.credit, credit: one.debit, amount: Amount(amount), ..at_once };
        Body::ReverseTransfer(Box::new(ReverseTransfer { original, transfer }))
    };
    let above = Some(Rejection::ReversalAboveTransfer);
    for (index, amount, response) in [(3, 6, above), (4, 3, None), (5, 3, above), (6, 2, None), (7, 1, above)] {
        let answers = apply(dir.path(), index, &[first, second, unposted].map(|id| reverse(id, amount)));
        assert_eq!(answers, [response, response, Some(Rejection::UnknownTransfer)], "entry {index}");
    }
}
