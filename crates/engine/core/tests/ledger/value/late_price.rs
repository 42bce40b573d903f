//! A corrected purchase leaves the values that the right price would have given from the start.
//!
//! Two ledgers apply the same commands. One buys at a mistyped price, and corrects it later. They are compared as long as
//! the history is linear in that price: a value that is held at a bound is not, and neither is a disassembly or an
//! undone completion, which weight parts by their cost. Goods that go back at their own cost are compared in transcripts.

use std::cell::RefCell;

use counterfoil_core::command::{Body, CancelTrade, Correction, ReportTrade};
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{MarketId, Price, Quantity, StockCause, ValueAccount};
use counterfoil_rng::Rng;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::scale::scaled;

use super::History;
use super::factory::{self, BOLT, DEALER, Factory, STORE};
use crate::properties::for_sequences;

const STEPS_MAX: usize = 50;
/// The right price and the mistyped one, in either order.
const PRICES: [Price; 2] = [Price(20), Price(2_000)];
/// The rounding that a total may accumulate. The late cost is 59,400.
const TOLERANCE: i128 = 30;

fn buy(seed: u64, price: Price) -> History {
    let mut history = History::new(LEVEL_NEWEST);
    history.propose(factory::opening_stock(&mut Rng::new(seed)), false);
    let report = ReportTrade {
        market: MarketId(1),
        buyer: STORE,
        seller: DEALER,
        price,
        quantity: Quantity(30),
        reporter: None,
        settles_at: None,
        fees: None,
    };
    history.propose(vec![Body::ReportTrade(Box::new(report))], false);
    history
}

fn is_linear(record: &Record) -> bool {
    let parts =
        record.view().value_changes().filter(|it| it.cause == StockCause::Disassembled && it.change.quantity > 0);
    parts.count() <= 1
        && record.view().value_changes().all(|it| it.cause != StockCause::Corrected)
        && !record.view().bodies().any(|body| matches!(body, EventBody::CompletionUndone(it) if it.order.done() > 0))
        && !record.view().value_changes().any(|it| {
            it.item == BOLT && it.change.quantity < 0 && it.cause.offset_account() == Some(ValueAccount::GoodsReceived)
        })
}

/// Applies the same proposals to both ledgers. Returns whether they can still be compared.
fn apply(ledgers: &mut [History; 2], factory: &Factory, words: &[u64]) -> bool {
    words.iter().all(|word| {
        let (bodies, linked) = factory.proposal(&mut Rng::new(*word), &ledgers[0].fold, &ledgers[0].oracle);
        let are_linear = ledgers.each_mut().map(|history| {
            let first = history.bench.records.len();
            history.propose(bodies.clone(), linked);
            history.bench.records[first..].iter().all(is_linear)
        });
        are_linear == [true; 2] && ledgers[0].fold.sequence == ledgers[1].fold.sequence
    })
}

fn compare([right, corrected]: &[History; 2]) {
    let totals = [right, corrected].map(|history| &history.fold.values.totals);
    for key in totals.iter().flat_map(|totals| totals.keys()) {
        let [expected, actual] = totals.map(|totals| totals.get(key).map_or(0, |total| total.value));
        assert!(
            (expected - actual).abs() <= TOLERANCE,
            "{key:?} is {actual}, not {expected}: {:#?}",
            right.bench.proposals[3..]
                .iter()
                .flat_map(|it| &it.1.commands)
                .map(|it| format!("{:?}", it.body))
                .collect::<Vec<_>>()
        );
    }
}

#[test]
fn a_corrected_price_gives_the_values_of_the_right_price() {
    let total = RefCell::new(Coverage::default());
    for_sequences(STEPS_MAX, |seed, words| {
        let mut prices = PRICES;
        prices.rotate_left(seed as usize % 2);
        let mut ledgers = prices.map(|price| buy(seed, price));
        let trade = *ledgers[1].fold.venue.trades.keys().next().unwrap();
        let factory = Factory::new(seed);
        let (before, after) = words.split_at(words.len() * 2 / 3);
        if !apply(&mut ledgers, &factory, before) {
            return;
        }
        let correction = Some(Correction { price: Some(prices[0]), quantity: None });
        let correct = Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: true }));
        ledgers.iter_mut().for_each(|history| history.propose(vec![correct.clone()], false));
        for change in ledgers[1].bench.records.last().unwrap().view().value_changes() {
            total.borrow_mut().see(&format!("{:?} {:?}", change.stage, change.cause));
        }
        compare(&ledgers);
        // Rejections give the other ledger as many events, so that later ids agree.
        let missing = ledgers[1].fold.sequence - ledgers[0].fold.sequence;
        ledgers[0].propose(vec![correct; missing as usize], false);
        ledgers[1].propose(Vec::new(), false);
        ledgers[1].restart();
        if apply(&mut ledgers, &factory, after) {
            compare(&ledgers);
        }
    });
    let causes = ["Issued", "Sold", "Sent", "Moved", "Consumed", "Made"].map(|cause| format!("Stock {cause}"));
    total.into_inner().demand(scaled(100), causes.iter().map(String::as_str).chain(["InProgress Scrapped"]));
}
