//! Previews every payment of the generated command sequences just before it is executed.

use std::cell::RefCell;
use std::collections::BTreeSet;

use counterfoil_core::command::Command;
use counterfoil_core::event::Outcome;
use counterfoil_core::reply::Summary;
use counterfoil_core::types::Timestamp;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::Session;

use crate::properties::for_sequences;

/// Previews a command, executes it, and compares the two. Returns the result of a new command.
fn preview_and_execute(bench: &mut Bench, time: Timestamp, command: Command) -> Option<Summary> {
    let (digest, records) = (bench.digest, bench.records.len());
    let mut previewed = command.clone();
    previewed.make_preview();
    let (outcomes, _) = bench.propose(time, vec![previewed]);
    assert_eq!((bench.digest, bench.records.len()), (digest, records), "the preview changed the state: {command:?}");
    bench.ledger.check_invariants().expect("the invariants hold after a preview");
    let preview = bench.previews().first().map(|record| Summary::of(record.view()));

    let (executed, first) = bench.propose(time, vec![command]);
    let Some(preview) = preview else {
        assert!(outcomes == executed && !matches!(executed[0], Outcome::Applied { .. }), "{outcomes:?}, {executed:?}");
        return None;
    };
    let result = Summary::of(bench.records[first].view());
    assert_eq!(Summary { stamp: result.stamp, ..preview }, result);
    Some(result)
}

#[test]
fn a_preview_equals_the_execution_that_follows_it_and_changes_nothing() {
    // The kinds of command that were previewed, each with whether it was rejected.
    let seen = RefCell::new(BTreeSet::new());
    for_sequences(48, |seed, words| {
        let mut generator = Generator::new(seed);
        generator.swarm.fractions = true;
        let mut live = Session::with(generator).unaudited();
        words.iter().for_each(|word| live.step(*word));
        let mut bench = Bench::new();
        for (stamp, proposal) in &live.bench.proposals {
            match proposal.level {
                Some(level) => bench.raise(level),
                None => drop(bench.propose(proposal.time, Vec::new())),
            }
            for unit in proposal.commands.split_inclusive(|command| !command.linked) {
                match unit {
                    [command] if command.body.is_payment() => {
                        let result = preview_and_execute(&mut bench, stamp.time, command.clone());
                        seen.borrow_mut().extend(result.map(|it| (command.body.tag(), it.rejection.is_some())));
                    }
                    _ => drop(bench.propose(stamp.time, unit.to_vec())),
                }
            }
        }
        bench.check_every_change_was_marked();
        assert_eq!(bench.digest, live.bench.digest, "a preview changed a later result");
    });
    assert_eq!(seen.into_inner().len(), 2 * 9, "each of the 9 kinds of payment succeeds, and is rejected");
}
