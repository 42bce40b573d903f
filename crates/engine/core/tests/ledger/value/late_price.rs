//! A corrected purchase leaves the values that the right price would have given from the start.
//!
//! Two ledgers apply the same commands. One buys at a mistyped price, and corrects it later. They are compared as long as
//! the history is linear in that price: a value that is held at a bound is not, and neither is a disassembly, an
//! undone completion or a return of used material, which weight parts by their cost. Goods that go back at their own cost
//! are compared in transcripts.

use std::cell::RefCell;
use std::collections::BTreeMap;

use counterfoil_core::command::{Body, CancelTrade, Correction, ReportTrade};
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AssetId, MarketId, PlantId, Price, Quantity, StockCause, ValueAccount, ValueStage};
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
    let returns_material = record.view().bodies().any(|body| matches!(body, EventBody::MaterialsReturned(_)));
    parts.count() <= 1
        && !(returns_material && record.view().value_changes().any(|it| it.cause == StockCause::Scrapped))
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

/// Returns the values by cause. A purchase that prices an earlier receipt books only the difference from that receipt's
/// estimate, so the causes of received goods are compared together, as their account shows them.
fn totals(history: &History) -> BTreeMap<(PlantId, AssetId, ValueStage, StockCause), i128> {
    let mut totals = BTreeMap::new();
    for (&(plant, item, stage, cause), total) in &history.fold.values.totals {
        let is_received = cause.offset_account() == Some(ValueAccount::GoodsReceived);
        let cause = if is_received { StockCause::Supplied } else { cause };
        *totals.entry((plant, item, stage, cause)).or_default() += total.value;
    }
    totals
}

fn compare(ledgers: &[History; 2]) {
    let totals = ledgers.each_ref().map(totals);
    let commands = || {
        let commands = ledgers[0].bench.proposals[3..].iter().flat_map(|it| &it.1.commands);
        commands.map(|it| format!("{:?}", it.body)).collect::<Vec<_>>()
    };
    for key in totals.iter().flat_map(BTreeMap::keys) {
        let [expected, actual] = totals.each_ref().map(|totals| totals.get(key).copied().unwrap_or(0));
        assert!((expected - actual).abs() <= TOLERANCE, "{key:?} is {actual}, not {expected}: {:#?}", commands());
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
