//! Tests of mass expiry at a single timestamp.

use super::*;
use crate::Position;
use crate::engine::Payload;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::{Body, Command, Proposal, Transfer, TransferMode};
use counterfoil_core::event::{Effects, EventBody, Outcome};
use counterfoil_core::rejection::Rejection;
use counterfoil_core::types::{AccountId, Amount, AssetId, CommandId, LogIndex, Term, Timestamp};

pub(super) const END: Timestamp = Timestamp(1_000_000_000);
pub(super) const COUNT: u128 = 20_000;

/// Returns a pending transfer of one unit that expires at `END`.
pub(super) fn pending(number: u128) -> Command {
    let body = Body::Transfer(Transfer {
        debit: AccountId(1),
        credit: AccountId(2),
        asset: AssetId(1),
        amount: Amount(1),
        mode: TransferMode::Pending { expires_at: Some(END) },
        user_data: 0,
        code: 0,
    });
    Command { id: CommandId(1 << 64 | number), linked: false, body, annotations: None }
}

#[test]
fn a_mass_expiry_is_processed_in_batches() {
    let dir = tempfile::tempdir().expect("temp dir");
    let mut running = Running::open(dir.path()).expect("opens");
    running.apply_to(Workload(11), 1).expect("applied");
    let mut apply = |index, time, commands| -> std::sync::Arc<Effects> {
        let bytes = Proposal::new(time, commands).to_bytes();
        let position = Position { term: Term(1), index: LogIndex(index) };
        running.engine.apply(position, Payload::Commands(&bytes)).expect("applied")
    };
    apply(2, Timestamp(2_000_000), (0..COUNT).map(pending).collect());
    let effects = apply(3, END, vec![pending(COUNT)]);
    assert!(effects.record_count() < 10_000, "{} records are in memory at once", effects.record_count());
    let [Outcome::Applied { record }] = effects.outcomes[..] else { panic!("{:?}", effects.outcomes) };
    let response = &effects.record(record as usize).to_record().events[0].body;
    assert_eq!(
        *response,
        EventBody::Rejected(Rejection::AlreadyExpired.into()),
        "the command must run after all expirations"
    );
    let ledger = running.engine.ledger();
    assert_eq!(ledger.next_deadline(), None);
    assert_eq!(ledger.balance(AccountId(1), AssetId(1)).map(|balance| balance.reserved), Some(Amount(0)));
    // Check that every expiration is in the journal and the index.
    running.facts();
    running.close();
}
