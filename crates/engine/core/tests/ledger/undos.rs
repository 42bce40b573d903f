//! Compares the core with the reference model on undos that generated histories rarely reach.

use counterfoil_core::Rejection;
use counterfoil_core::event::EventBody;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::Timestamp;
use counterfoil_rng::Rng;

use crate::against_model::Pair;
use crate::golden::names::Names;
use crate::golden::parse;

const SETUP: &str = "\
asset USD 2; asset CART 0 product; account supplier issuer; account works issuer; account shelf; account ann
item CART buy; plant WEST production works scrap works adjustment works at shelf; receive shelf 9999 CART from supplier";

const HISTORIES: u64 = 6;
const DELIVERIES: u64 = 300;
/// The number of deliveries that the core has summarised by then.
const SUMMARISED: u64 = 32;

struct History {
    pair: Pair,
    names: Names,
}

impl History {
    fn new(level: u32) -> Self {
        Self { pair: Pair::at_level(level), names: Names::default() }
    }

    /// Proposes the commands of a line together. Returns the last one's rejection, if any.
    fn run(&mut self, line: &str) -> Option<Rejection> {
        let commands = line.split(';').map(|it| parse::command(it.trim(), &mut self.names, Timestamp(1)).unwrap());
        self.pair.propose(Timestamp(1), commands.collect());
        match &self.pair.bench.records.last().unwrap().events[0].body {
            EventBody::Rejected(rejected) => Some(rejected.reason),
            _ => None,
        }
    }
}

/// Returns the number of summarised deliveries that could be undone, and the number that could not.
fn undo_old_deliveries(delivered_at: u32, level: u32, seed: u64) -> [usize; 2] {
    let mut rng = Rng::new(seed);
    let mut history = History::new(delivered_at);
    SETUP.split([';', '\n']).for_each(|line| assert_eq!(history.run(line), None));
    for delivery in 0..DELIVERIES {
        // Orders are due roughly in sequence. In every third history, the first one is due last.
        let due = if delivery == 0 && seed.is_multiple_of(3) { 999 } else { 10 + delivery + rng.below(20) };
        let quantity = rng.between(2, 4);
        assert_eq!(history.run(&format!("sell SO for WEST to ann 1: {quantity} CART due {due}")), None);
        assert_eq!(history.run(&format!("transfer shelf ann {quantity} CART as t{delivery}")), None);
    }
    if level > delivered_at {
        history.pair.raise(level);
    }
    let mut counts = [0; 2];
    for delivery in (0..SUMMARISED).step_by(3) {
        history.pair.model.deliveries.is_summary_ambiguous = level < 5 || delivered_at < 5 && seed.is_multiple_of(3);
        let rejection = history.run(&format!("reverse t{delivery} ann shelf {} CART", rng.between(1, 2)));
        assert!(matches!(rejection, None | Some(Rejection::DemandRefilled)), "{rejection:?}");
        history.pair.model.deliveries.is_summary_ambiguous = false;
        counts[usize::from(rejection.is_some())] += 1;
        assert_eq!(history.run(&format!("reverse t{} ann shelf 1 CART", DELIVERIES - 1 - delivery)), None);
    }
    history.pair.bench.ledger.check_invariants().unwrap();
    counts
}

/// At level 4, the core summarises a receiver's oldest deliveries, and the model keeps them all.
#[test]
fn undoing_a_summarised_delivery_reopens_the_right_line() {
    for seed in 0..HISTORIES {
        let [undone, rejected] = undo_old_deliveries(4, LEVEL_NEWEST, seed);
        assert_eq!(if seed.is_multiple_of(3) { undone } else { rejected }, 0, "seed {seed}");
    }
}

#[test]
fn a_summarised_delivery_cannot_be_undone_at_level_4() {
    assert_eq!(undo_old_deliveries(4, 4, 1)[0], 0);
}

#[test]
fn a_delivery_of_the_newest_level_can_be_undone_however_old_it_is() {
    assert_eq!(undo_old_deliveries(LEVEL_NEWEST, LEVEL_NEWEST, 0)[1], 0);
}

#[test]
fn the_model_agrees_with_the_transcripts_of_interchangeable_lots() {
    for transcript in [
        include_str!("../golden/return-interchangeable.txt"),
        include_str!("../golden/undo-interchangeable.txt"),
        include_str!("../golden/undo-remainder-named.txt"),
    ] {
        for level in [4, LEVEL_NEWEST] {
            let mut history = History::new(level);
            let commands = transcript.lines().filter_map(|line| line.strip_prefix(['.', '>']));
            let rejected = commands.flat_map(|line| line.split(';')).filter_map(|line| history.run(line)).count();
            assert_eq!(rejected == transcript.matches(" rejected ").count(), level == LEVEL_NEWEST, "{transcript}");
        }
    }
}

/// The customer's balance is negative, so only its unreturned delivery makes the goods a possible return.
#[test]
fn a_transaction_and_a_chain_cannot_pass_on_goods_that_they_put_in_quarantine() {
    let mut history = History::new(LEVEL_NEWEST);
    let setup = "\
asset USD 2; asset GLUE 0 material; account customer issuer; account works issuer; account shelf; account yard
item GLUE buy tracked; plant WEST production works scrap works adjustment works at shelf yard
receive shelf 5 GLUE from customer lot A; lot GLUE B expires 17000; transfer shelf customer 2 GLUE";
    setup.split([';', '\n']).for_each(|line| assert_eq!(history.run(line), None));
    let rejection = Some(Rejection::InsufficientAvailable);
    assert_eq!(history.run("transaction customer yard 2 GLUE and yard shelf 2 GLUE"), rejection);
    assert_eq!(history.run("linked transfer customer yard 2 GLUE; transfer yard shelf 2 GLUE"), rejection);
}

#[test]
#[should_panic(expected = "the model does not predict")]
fn a_command_that_the_model_does_not_predict_fails_the_comparison() {
    let mut history = History::new(4);
    let lines = "\
asset USD 2; asset GLUE 0 material; account house; account bank issuer; account works issuer; account shelf; account bob
item GLUE buy tracked; plant WEST production works scrap works adjustment works at shelf; market GLUE/USD
receive shelf 1 GLUE from bank lot A; receive shelf 9 GLUE from bank lot B; transfer bank bob 99.00 USD
report-trade bob shelf 1 GLUE/USD @ 2.00; with GLUE delivery #19 receive shelf 1 GLUE from bob lot A
correct-trade #19 in GLUE/USD to 3";
    lines.split([';', '\n']).for_each(|line| assert_eq!(history.run(line), None));
}
