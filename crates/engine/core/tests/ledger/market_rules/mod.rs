//! The invariants of trading, over generated sequences in which the trading features interact.
//!
//! The checks use only the events, the fold and the ledger's queries, and never the reference model. The fold itself
//! checks delivery versus payment, the effect of a trade cancellation, and the price of every trailing stop.

mod bands;
mod limits;

use std::cell::RefCell;
use std::collections::BTreeSet;

use counterfoil_core::command::Command;
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::types::{
    CancelReason, MarketId, OrderId, Phase, Price, Quantity, Sequence, TimeInForce, Timestamp,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::coverage::{Coverage, interesting_in_venue};
use counterfoil_testkit::fold::{Fold, Order};
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::reads;
use counterfoil_testkit::scale::scaled;
use counterfoil_testkit::session::Session;
use counterfoil_testkit::swarm::Swarm;

use crate::properties::for_sequences;

/// The maximum number of proposals per sequence.
const STEPS_MAX: usize = 160;

/// The situations in which a check could fail. Each must occur, or its check proves nothing.
const SITUATIONS: [&str; 20] = [
    "order for another auction cancelled",
    "trade within bands",
    "auction trade within bands",
    "trade at the edge of a band",
    "auction price limited by a band",
    "band breach",
    "indicative price confirmed",
    "indicative price with self-trade prevention",
    "stop triggered when trading resumes",
    "trailing stop outside continuous trading",
    "day order in a delayed close",
    "order ended by a close without trading",
    "post-only order arrived last in an auction",
    "reduction above a limit",
    "position increased under a limit",
    "acquisition without an order rejected",
    "report settled on its date",
    "cancellation with an overdraft",
    "fee rates differ from the market's",
    "last price restored",
];

/// A session whose proposals are checked one command at a time.
struct Audit {
    session: Session,
    bands: bands::Bands,
    counters: Coverage,
}

fn bodies(records: &[Record]) -> impl Iterator<Item = &EventBody> {
    records.iter().flat_map(|record| &record.events).map(|event| &event.body)
}

fn open_orders(fold: &Fold) -> impl Iterator<Item = (OrderId, &Order)> {
    fold.open.iter().map(|id| (*id, &fold.orders[id]))
}

fn is_cancelled(body: &EventBody, reasons: &[CancelReason]) -> bool {
    matches!(body, EventBody::OrderCancelled(it) if reasons.contains(&it.reason))
}

impl Audit {
    fn step(&mut self, word: u64) {
        let rng = &mut Rng::new(word);
        let (time, commands) = self.session.generator.proposal(rng, &self.session.fold);
        // A leader usually proposes at each deadline. After an outage, one proposal passes many deadlines.
        let is_punctual = rng.chance(70);
        while let Some(due) = self.session.bench.ledger.next_deadline().filter(|due| *due <= time) {
            self.propose(if is_punctual { due } else { time }, Vec::new());
        }
        for chain in commands.split_inclusive(|command| !command.linked) {
            self.propose(time, chain.to_vec());
        }
    }

    fn propose(&mut self, time: Timestamp, commands: Vec<Command>) {
        let Session { fold, bench, .. } = &self.session;
        let indicated =
            fold.markets.keys().map(|id| (*id, bench.ledger.indication(*id).map(|it| (it.price, it.quantity))));
        let indicated: Vec<_> = indicated.collect();
        let closes = fold.schedule.iter().filter(|((_, at), phase)| *at <= time && **phase == Phase::Closed);
        let closing: BTreeSet<MarketId> = closes.map(|((market, _), _)| *market).collect();
        let (first, limits) = (bench.records.len(), limits::Before::of(fold, &commands));
        self.session.propose(time, commands);

        let Self { session: Session { fold, bench, .. }, bands, counters } = self;
        let records = &bench.records[first..];
        reads::check_order_lists(&bench.ledger, fold);
        bands.check(records, fold, &bench.ledger, counters);
        limits.check(records, fold, counters);
        // The indicative auction result was taken before the proposal, so compare it only with the first record.
        for (market, indication) in indicated {
            check_indication(&records[..records.len().min(1)], market, indication, counters);
        }
        check_stops(records, fold, counters);
        check_time_in_force(records, fold, &closing, counters);
        check_post_only(records, fold, counters);
        count_capture(records, fold, counters);
    }
}

/// An auction trades exactly the indicated quantity, all at the indicated price.
fn check_indication(
    record: &[Record],
    market: MarketId,
    indication: Option<(Price, Quantity)>,
    counters: &mut Coverage,
) {
    let events = bodies(record).skip_while(|body| !matches!(body, EventBody::AuctionEnded(it) if it.market == market));
    let events: Vec<_> = events.take_while(|body| !matches!(body, EventBody::OrderTriggered(_))).collect();
    let Some(EventBody::AuctionEnded(ended)) = events.first() else { return };
    // The indication includes the orders for another kind of auction, which are cancelled first.
    let mut before = bodies(record).take_while(|body| !matches!(body, EventBody::AuctionEnded(_)));
    if before.any(|body| is_cancelled(body, &[CancelReason::NotFilled])) {
        return counters.see("order for another auction cancelled");
    }
    assert_eq!(ended.price.map(|price| (price, ended.quantity)), indication, "{record:?}");
    // The indication does not foresee that a seller's proceeds overflow or exceed its position limit, or that a fill triggers
    // a quote protection (docs/guides/market-making.md).
    let unforeseen = [CancelReason::OutOfRange, CancelReason::PositionLimit, CancelReason::QuoteProtection];
    if events.iter().any(|body| is_cancelled(body, &unforeseen)) {
        return;
    }
    let mut traded = 0;
    for body in &events {
        if let EventBody::Trade(trade) = body {
            assert_eq!(Some(trade.price), ended.price, "{record:?}");
            traded += trade.quantity.0;
        }
    }
    assert_eq!(traded, ended.quantity.0, "{record:?}");
    let prevents = events.iter().any(|body| is_cancelled(body, &[CancelReason::SelfTrade]));
    counters.see_if(traded > 0, "indicative price confirmed");
    counters.see_if(traded > 0 && prevents, "indicative price with self-trade prevention");
}

/// In continuous trading, no stop waits at a price that the live price has passed, or that an earlier trade reached.
fn check_stops(records: &[Record], fold: &Fold, counters: &mut Coverage) {
    for (id, order) in open_orders(fold) {
        let (phase, last) = (fold.markets[&order.market].1, fold.live_price(order.market));
        let is_due = order.is_reached || last.is_some_and(|last| order.is_passed_by(last));
        assert!(!is_due || phase != Phase::Continuous, "order {id} still waits at last price {last:?}: {order:?}");
        let trails = order.terms.stop.is_some() && (order.terms.trail.is_some() || order.terms.trail_rate.is_some());
        counters.see_if(trails && phase != Phase::Continuous, "trailing stop outside continuous trading");
    }
    let next = bodies(records).skip_while(|body| !matches!(body, EventBody::MarketPhaseSet(_)));
    let next = next
        .take_while(|body| !matches!(body, EventBody::Trade(_)))
        .any(|it| matches!(it, EventBody::OrderTriggered(_)));
    counters.see_if(next, "stop triggered when trading resumes");
}

/// No order outlives its time in force. `closing` lists the markets whose scheduled close was due in this proposal.
fn check_time_in_force(records: &[Record], fold: &Fold, closing: &BTreeSet<MarketId>, counters: &mut Coverage) {
    let mut closed: BTreeSet<MarketId> =
        closing.iter().copied().filter(|id| !fold.reopenings.contains_key(id)).collect();
    closed.extend(bodies(records).filter_map(|body| match body {
        EventBody::MarketPhaseSet(set) if set.phase == Phase::Closed => Some(set.market),
        _ => None,
    }));
    for (id, order) in open_orders(fold) {
        let (phase, is_delayed) = (fold.markets[&order.market].1, fold.reopenings.contains_key(&order.market));
        let is_overdue = order.expires_at.is_some_and(|at| at <= fold.time);
        let may_stay = match order.time_in_force {
            TimeInForce::GoodTillCancel => true,
            TimeInForce::GoodTillDate => !is_overdue,
            TimeInForce::ImmediateOrCancel | TimeInForce::FillOrKill => order.terms.waits(),
            _ if closed.contains(&order.market) || phase == Phase::Closed => false,
            TimeInForce::Day => !is_overdue || is_delayed,
            TimeInForce::GoodForAuction | TimeInForce::AtTheOpen | TimeInForce::AtTheClose => {
                phase != Phase::Continuous
            }
        };
        assert!(may_stay, "order {id} is still open in phase {phase:?} at {}: {order:?}", fold.time);
        counters.see_if(is_overdue, "day order in a delayed close");
    }
    let uncrosses = bodies(records).any(|body| matches!(body, EventBody::AuctionEnded(_)));
    let ends = bodies(records).any(|body| is_cancelled(body, &[CancelReason::NotFilled, CancelReason::Expired]));
    counters.see_if(!closed.is_empty() && ends && !uncrosses, "order ended by a close without trading");
}

/// A post-only order is never the taker. The fold checks that each maker pays its own maker rate.
fn check_post_only(records: &[Record], fold: &Fold, counters: &mut Coverage) {
    for body in bodies(records) {
        let EventBody::Trade(trade) = body else { continue };
        let [maker, taker] = [trade.maker, trade.taker].map(|id| &fold.orders[&id]);
        assert!(!taker.post_only, "{trade:?}");
        counters.see_if(maker.post_only && trade.maker > trade.taker, "post-only order arrived last in an auction");
        counters.see_if(
            maker.fees.rates.maker != fold.markets[&trade.market].0.maker_fee,
            "fee rates differ from the market's",
        );
    }
}

/// Counts the situations of trade capture that the fold has checked.
fn count_capture(records: &[Record], fold: &Fold, counters: &mut Coverage) {
    for record in records {
        match &record.events[0].body {
            EventBody::TradeSettled(_) => counters.see_if(record.origin.is_none(), "report settled on its date"),
            EventBody::TradeCancelled(it) => {
                let is_overdrawn =
                    |key| !fold.accounts[&it.trade.terms.seller].issuer && fold.balances[key].available() < 0;
                let key = (it.trade.terms.seller, fold.markets[&it.trade.terms.market].0.quote);
                counters.see_if(
                    fold.venue.overdrafts.contains_key(&key) && is_overdrawn(&key),
                    "cancellation with an overdraft",
                );
                let is_restored = it.trade.report == Sequence(0) && it.last_price != Some(it.trade.terms.price);
                counters.see_if(is_restored, "last price restored");
            }
            _ => {}
        }
    }
}

#[test]
fn trading_invariants_hold_after_every_command() {
    let total = RefCell::new(Coverage::default());
    for_sequences(STEPS_MAX, |seed, words| {
        let session = Session::with(Generator::with(Swarm::trading(seed)));
        let mut audit = Audit { session, bands: bands::Bands::default(), counters: Coverage::default() };
        words.iter().for_each(|word| audit.step(*word));
        audit.session.finish();
        total.borrow_mut().add(&audit.counters);
        total.borrow_mut().add(&audit.session.counters);
    });
    let total = total.into_inner();
    total.demand(scaled(10), SITUATIONS);
    total.demand(scaled(50), interesting_in_venue().iter().map(String::as_str));
}
