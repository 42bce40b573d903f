//! Value is conserved: it enters with receipts and reported work, and leaves with deliveries, scrap and explicit
//! adjustments. Every other operation only moves it.
//!
//! The [`factory`] generates histories in which goods move by every path. The fold checks after each record that value
//! only moved and that the valued quantities equal the balances. The [`oracle`] recomputes the amounts.

mod factory;
mod late_price;
mod movements;
mod oracle;
mod work;

use std::cell::RefCell;

use counterfoil_core::command::{Body, Command, CreateAsset, DefineItem};
use counterfoil_core::event::{EventBody, Outcome, Valuation};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AssetId, AssetKind, CommandId, Timestamp, ValueStage};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::fold::Fold;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::session::level_3_or_later;

use crate::properties::for_sequences;
use factory::Factory;
use oracle::Oracle;

/// The maximum number of proposals per history.
const STEPS_MAX: usize = 120;
/// The last feature level without a valuation.
const UNVALUED: u32 = 2;

/// A ledger with its two checkers.
struct History {
    bench: Bench,
    fold: Fold,
    oracle: Oracle,
    last_id: u128,
}

impl History {
    fn new(level: u32) -> Self {
        let (mut bench, fold) = (Bench::new(), Fold { level, ..Fold::default() });
        bench.raise(level);
        let mut history = Self { bench, fold, oracle: Oracle::default(), last_id: 0 };
        history.propose(factory::setup(), false);
        assert!(!history.bench.records.iter().any(|it| matches!(it.events[0].body, EventBody::Rejected(_))));
        history
    }

    fn commands(&mut self, bodies: Vec<Body>, linked: bool) -> Vec<Command> {
        let last = self.last_id + bodies.len() as u128;
        let command = |body| {
            self.last_id += 1;
            Command { linked: linked && self.last_id < last, ..Command::new(CommandId(self.last_id), body) }
        };
        bodies.into_iter().map(command).collect()
    }

    /// Proposes commands one second after the previous proposal.
    fn propose(&mut self, bodies: Vec<Body>, linked: bool) {
        let commands = self.commands(bodies, linked);
        let time = Timestamp(self.bench.ledger.time().0 + factory::SECOND);
        let (outcomes, first) = self.bench.propose(time, commands.clone());
        for (index, record) in (0..).zip(&self.bench.records[first..]) {
            let position = outcomes.iter().position(|outcome| *outcome == Outcome::Applied { record: index });
            let command = position.map(|position| &commands[position]);
            self.fold.add(record, command);
            self.oracle.check(record, command.map(|command| &command.body), &self.fold);
        }
    }

    fn raise(&mut self) {
        self.bench.raise(LEVEL_NEWEST);
        let record = self.bench.records.last().unwrap();
        self.fold.add(record, None);
        self.oracle.check(record, None, &self.fold);
    }

    /// Continues with a ledger that is restored from the stored state, which also checks the ledger's invariants.
    fn restart(&mut self) {
        self.bench.check_every_change_was_marked();
        self.bench = Bench::restored_from(&self.bench);
    }

    /// Asserts that the ledger holds exactly the value that entered and has not left.
    fn check_closing_value(&self) {
        let ledger = &self.bench.ledger;
        let keys = ledger.plants().flat_map(|plant| ledger.items().map(move |item| (plant.id, item.asset)));
        let held =
            keys.flat_map(|(plant, item)| ValueStage::ALL.iter().map(move |it| ledger.value_held(plant, item, *it)));
        assert_eq!(held.sum::<Valuation>().value, self.oracle.net_inflow);
    }
}

#[test]
fn value_is_conserved() {
    let total = RefCell::new(Coverage::default());
    for_sequences(STEPS_MAX, |seed, words| {
        let mut history = History::new(if seed % 4 == 0 { UNVALUED } else { level_3_or_later(seed) });
        let factory = Factory::new(seed);
        history.propose(factory::opening_stock(&mut Rng::new(seed)), false);
        for (step, word) in words.iter().enumerate() {
            if history.fold.level == UNVALUED && step >= words.len() / 3 {
                history.raise();
            }
            if word % 128 == 0 {
                history.restart();
            }
            let (bodies, linked) = factory.proposal(&mut Rng::new(*word), &history.fold, &history.oracle);
            history.propose(bodies, linked);
        }
        history.restart();
        history.check_closing_value();
        total.borrow_mut().add(&history.oracle.coverage);
    });
    let total = total.into_inner();
    total.demand(scaled(100), oracle::CASES.iter().chain(work::CASES).copied());
    let skipped = total.count("records checked for conservation only");
    assert!(10 * skipped < total.count("records recomputed"), "the oracle skips too many records: {total:#?}");
}

#[test]
fn opening_a_large_catalogue_takes_several_records() {
    let mut history = History::new(UNVALUED);
    let stocked = |asset: AssetId| {
        let new = CreateAsset { asset, code: factory::code(&format!("P{asset}")), scale: 0, kind: AssetKind::Material };
        let item = DefineItem { asset, ..factory::item(factory::GLUE) };
        [Body::CreateAsset(new), Body::DefineItem(item), factory::receive(factory::STORE, asset, 2)]
    };
    let commands = history.commands((100..2_600).map(AssetId).flat_map(stocked).collect(), false);
    history.bench.propose(Timestamp(0), commands);
    let first = history.bench.records.len();
    history.bench.raise(LEVEL_NEWEST);

    let changes = |body: &EventBody| if let EventBody::StockValued(it) = body { it.changes.len() } else { 0 };
    let records = &history.bench.records[first..];
    let sizes: Vec<usize> = records.iter().map(|record| record.view().bodies().map(changes).sum()).collect();
    assert_eq!(sizes, [1_000, 1_000, 500]);
    let raised = records[0].sequence;
    history.restart();
    assert_eq!(
        (history.bench.ledger.valued_since(), history.bench.ledger.provisional_values().count()),
        (Some(raised), 2_500)
    );
}
