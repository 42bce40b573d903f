//! Property tests of access control. Every proposal is also audited like those in properties.rs.

use counterfoil_core::command::{AddAuditEntry, Body, CallerRun, Command, Proposal};
use counterfoil_core::event::{EventBody, Outcome, Record, Right};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AuditAct, CommandId, Over, PrincipalId, Role};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::session::{ResultPosition, Session};

const STEPS: usize = 48;

/// Runs `property` on sequences with access control, at the newest feature level.
fn for_all_sequences(property: impl Fn(Session)) {
    let mut denials = 0;
    for seed in 0..scaled(2_000) {
        let mut generator = Generator::new(seed);
        // A session with fractional prices starts at the newest level.
        generator.swarm.fractions = true;
        let (mut session, rng) = (Session::with(generator), &mut Rng::new(!seed));
        let preamble = session.generator.access_preamble(rng, &session.fold);
        session.propose(session.generator.now, preamble);
        for _ in 0..STEPS {
            for sent in session.generator.access_proposals(rng, &session.fold) {
                session.propose_by(sent.by, sent.time, sent.commands);
            }
        }
        session.finish();
        denials += session.counters.0.get("CommandDenied").copied().unwrap_or_default();
        let outcome = std::panic::catch_unwind(std::panic::AssertUnwindSafe(|| property(session)));
        assert!(outcome.is_ok(), "the property does not hold for seed {seed}");
    }
    assert!(denials > scaled(20_000), "only {denials} commands were denied");
}

fn caller(proposal: &Proposal) -> PrincipalId {
    proposal.callers.first().map_or(PrincipalId(0), |run| run.by)
}

/// Returns a command whose only effect is to use up one event sequence number.
fn filler(sequence: u64) -> Command {
    let (principal, address, what, why) = Default::default();
    let entry = AddAuditEntry { act: AuditAct::Refused, principal, address, what, why, count: 1, node: 1 };
    Command {
        id: CommandId(u128::MAX - u128::from(sequence)),
        linked: false,
        body: Body::AddAuditEntry(Box::new(entry)),
        annotations: None,
    }
}

/// Denied commands have no side effects: if they had never been sent, every other command would have had the same
/// record.
#[test]
fn denied_commands_affect_no_other_command() {
    for_all_sequences(|session| {
        let (live, mut results) = (&session.bench, session.results.iter());
        let record_at = |sequence| &live.records[live.records.partition_point(|record| record.sequence.0 < sequence)];
        let (mut without, mut denied) = (Bench::new(), Vec::<&Record>::new());
        'proposals: for (stamp, proposal) in &live.proposals {
            let mut commands = Vec::new();
            for chain in proposal.commands.split_inclusive(|command| !command.linked) {
                let own_record = |result: &ResultPosition| match result {
                    ResultPosition::At(sequence) => Some(record_at(*sequence)),
                    ResultPosition::Taken(_) => None,
                };
                let records: Vec<Option<&Record>> = results.by_ref().take(chain.len()).map(own_record).collect();
                let is_denied = |(command, record): (&Command, &Option<&Record>)| {
                    record.is_some_and(|record| record.origin.unwrap().key != command.key())
                };
                if !chain.iter().zip(&records).any(is_denied) {
                    commands.extend_from_slice(chain);
                    continue;
                }
                for (command, record) in chain.iter().zip(records) {
                    let Some(record) = record.filter(|it| it.stamp.index == stamp.index && !denied.contains(it)) else {
                        continue;
                    };
                    assert!(matches!(record.events[0].body, EventBody::Rejected(_)), "{record:?}");
                    if record.origin.unwrap().key == command.key() {
                        // The caller linked a permitted command to a denied command, so the permitted command failed
                        // too. The two histories differ from here on, so compare them only up to this point.
                        break 'proposals;
                    }
                    commands.extend(record.view().events().map(|(sequence, ..)| filler(sequence.0)));
                    denied.push(record);
                }
            }
            let run = CallerRun { by: caller(proposal), commands: commands.len() as u32 };
            let callers = if commands.is_empty() { Vec::new() } else { vec![run] };
            without.apply(*stamp, Proposal { commands, callers, ..proposal.clone() });
        }
        without.records.retain(|record| !matches!(record.events[0].body, EventBody::AuditEntryAdded(_)));
        let end = without.proposals.last().unwrap().0.index;
        let others = live.records.iter().filter(|record| record.stamp.index <= end && !denied.contains(record));
        assert!(others.eq(&without.records));
    });
}

/// A caller that retries a command gets the original result, whatever has happened to its roles since.
#[test]
fn retries_return_the_original_results_after_a_restart() {
    for_all_sequences(|session| {
        let mut restarted = Bench::restored_from(&session.bench);
        assert_eq!(restarted.ledger.feature_level(), LEVEL_NEWEST);
        let sequence = restarted.ledger.sequence();
        let mut results = session.results.iter();
        for (stamp, proposal) in &session.bench.proposals {
            for chain in proposal.commands.split_inclusive(|command| !command.linked) {
                let first: Vec<_> = results.by_ref().take(chain.len()).collect();
                // The caller may also have received the result of an identical command from another caller.
                let own_record = |result: &&ResultPosition| {
                    let mut records = session.bench.records.iter();
                    let record = records.find(|record| **result == ResultPosition::At(record.sequence.0))?;
                    (record.origin?.by == caller(proposal)).then_some(Outcome::Duplicate { sequence: record.sequence })
                };
                if let Some(expected) = first.iter().map(own_record).collect::<Option<Vec<_>>>() {
                    assert_eq!(
                        restarted.propose_by(caller(proposal), stamp.time, chain.to_vec()).0,
                        expected,
                        "{chain:?}"
                    );
                }
            }
        }
        assert_eq!(restarted.ledger.sequence(), sequence);
    });
}

/// Roles over name prefixes are rebuilt from the stored grants, prefixes and account names.
#[test]
fn permissions_are_the_same_after_a_restart() {
    for_all_sequences(|session| {
        let restarted = Bench::restored_from(&session.bench);
        let over = |account| Role::ALL.iter().map(move |&role| Right { role, over: Over::Account(account) });
        let rights: Vec<Right> = session.fold.accounts.keys().copied().flat_map(over).collect();
        let [before, after] = [&session.bench.ledger, &restarted.ledger].map(|ledger| {
            let principals = (1..).map_while(|id| ledger.access().principal(PrincipalId(id)));
            principals.flat_map(|entry| rights.iter().map(move |right| entry.may(*right, ledger))).collect::<Vec<_>>()
        });
        assert_eq!(before, after);
    });
}
