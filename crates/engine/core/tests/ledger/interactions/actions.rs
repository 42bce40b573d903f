//! Crosses the operator's commands with every phase and every kind of open order. The manual's table of commands gives
//! the resulting phase, and its table of interactions the fate of the order.

use counterfoil_core::command::{
    AmendMarket, Body, CancelTrade, Correction, EarlyClose, EditTradingCalendar, EnterOrder, NewOrder, OneOffSession,
    OrderTerm, Pricing, SetMarketPhase, SetReferencePrice, SetTradingHours, SuspendMarket, TradingCalendar,
    TradingPeriod, UtcOffset,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{
    CancelReason, Day, FeeRate, OrderId, Phase, Price, Quantity, Sequence, Side, Text, TimeInForce,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::scale::cases;

use super::venue::{BASE, BUYER, MARKET, QUOTE, SELLER, TRADER, Venue, limit, seconds};
use super::{MANUAL, table};

const DAY_MINUTES: u64 = 24 * 60;

/// The orders, each with its row in the table of interactions. They are entered after a trade at 100. Their prices are odd,
/// and a trade at 80 would trigger a sell's stop, and one at 120 a buy's.
fn orders() -> Vec<(&'static str, NewOrder, Vec<OrderTerm>)> {
    let (buy, sell) = (limit(TRADER, Side::Buy, 10, 61), limit(TRADER, Side::Sell, 10, 71));
    let lasting = |time_in_force, order: &NewOrder| NewOrder { time_in_force, ..order.clone() };
    let stop = OrderTerm::Stop(Price(91));
    let at_market = NewOrder { pricing: Pricing::MarketToPrice(Price(0)), ..sell.clone() };
    vec![
        ("Limit GTC", buy.clone(), vec![]),
        ("Limit day", lasting(TimeInForce::Day, &buy), vec![]),
        ("Limit GFA", lasting(TimeInForce::GoodForAuction, &buy), vec![]),
        ("Limit GFA", lasting(TimeInForce::AtTheOpen, &buy), vec![]),
        ("Limit GFA", lasting(TimeInForce::AtTheClose, &buy), vec![]),
        ("Iceberg GTC", buy, vec![OrderTerm::Display(Quantity(2))]),
        ("Stop-limit GTC", sell.clone(), vec![stop]),
        ("Stop-limit GTC", limit(TRADER, Side::Buy, 10, 131), vec![OrderTerm::Stop(Price(109))]),
        ("Stop-limit day", lasting(TimeInForce::Day, &sell), vec![stop]),
        ("Stop-market GTC", at_market, vec![stop, OrderTerm::Protection(50_000)]),
        ("Trailing stop-limit GTC", sell, vec![OrderTerm::Trail(Price(9))]),
        ("OCO GTC", limit(TRADER, Side::Sell, 10, 141), vec![stop, OrderTerm::StopLeg(Pricing::Limit(Price(71)))]),
    ]
}

fn place(venue: &mut Venue, order: NewOrder, terms: Vec<OrderTerm>) -> OrderId {
    venue.send(if terms.is_empty() {
        Body::NewOrder(order)
    } else {
        Body::EnterOrder(Box::new(EnterOrder { order, terms }))
    })
}

/// Returns daily periods, in hours of UTC, with auctions of 10 minutes.
fn hours(periods: &[(i32, i32)]) -> Body {
    let calendar = Some(TradingCalendar {
        zone: Text::cut("UTC"),
        weekdays: 0b111_1111,
        periods: periods.iter().map(|(open, close)| TradingPeriod { open: open * 60, close: close * 60 }).collect(),
        opening_auction: 10,
        closing_auction: 10,
        offsets: vec![UtcOffset::default()],
        ..TradingCalendar::default()
    });
    Body::SetTradingHours(Box::new(SetTradingHours {
        market: MARKET,
        changes: Vec::new(),
        calendar,
        older_form: false,
    }))
}

fn edit(change: impl FnOnce(&mut EditTradingCalendar)) -> Body {
    let mut edit = EditTradingCalendar { market: MARKET, ..EditTradingCalendar::default() };
    change(&mut edit);
    Body::EditTradingCalendar(Box::new(edit))
}

fn suspend(suspended: bool) -> Body {
    Body::SuspendMarket(SuspendMarket { market: MARKET, suspended })
}

/// Returns a market at 10:00 on day 1, which trades from 09:00 to 12:00 and from 13:00 to 17:00.
fn open_market() -> Venue {
    let mut venue = Venue::new();
    venue.wait_until((DAY_MINUTES + 10 * 60) * 60);
    venue.accept(hours(&[(9, 12), (13, 17)]));
    venue
}

fn enter_state(venue: &mut Venue, state: &str) {
    let mut wait = |hour: u64, minute: u64| venue.wait_until((DAY_MINUTES + hour * 60 + minute) * 60);
    match state {
        "Continuous" => {}
        "Break" => wait(12, 30),
        "Closing auction" => wait(16, 55),
        "Closed" => wait(17, 30),
        "Opening auction" => wait(24 + 8, 55),
        "Halt" => venue.phase(Phase::Halted),
        "Manual auction" => venue.phase(Phase::Auction),
        "Manual close" => venue.phase(Phase::Closed),
        "Suspension" => _ = venue.accept(suspend(true)),
        other => panic!("the manual has the unknown column {other:?}"),
    }
}

/// Returns a command that would move the price to `price`, and the column of the interactions that it stands for.
fn command(name: &str, today: Day, trade: Sequence, price: Price) -> (Body, Option<&'static str>) {
    let revise = |correction| Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: false }));
    let amend = |amend| Body::AmendMarket(Box::new(AmendMarket { market: MARKET, ..amend }));
    let body = match name {
        "Cancel a trade" => revise(None),
        "Correct a trade" => revise(Some(Correction { price: Some(price), quantity: None })),
        "Set the reference price" => {
            Body::SetReferencePrice(SetReferencePrice { market: MARKET, price, corrects_first_price: false })
        }
        "Change the fees" => {
            return (amend(AmendMarket { taker_fee: Some(FeeRate(9)), ..Default::default() }), Some("New terms"));
        }
        "Change the tick" => {
            return (amend(AmendMarket { tick: Some(Price(2)), ..Default::default() }), Some("Off step"));
        }
        "Edit a future date" => edit(|it| it.add_holidays.push(Day(today.0 + 1))),
        "Make today a holiday" => edit(|it| it.add_holidays.push(today)),
        "Set hours that trade now" => hours(&[(1, 23)]),
        "Set hours that are closed now" => hours(&[(1, 2)]),
        "Halt" => Body::SetMarketPhase(SetMarketPhase { market: MARKET, phase: Phase::Halted }),
        other => panic!("the manual has the unknown row {other:?}"),
    };
    (body, None)
}

/// Returns the phase after the command if it has changed, the column of the interactions that applies, and the order's
/// fate. Returns `None` if such an order cannot be open in this state.
fn run(
    name: &str,
    state: &str,
    order: &NewOrder,
    terms: &[OrderTerm],
    price: u64,
) -> Option<(String, Option<&'static str>, &'static str)> {
    let mut venue = open_market();
    venue.cross(price);
    venue.cross(100);
    let trade = venue.bench.ledger.sequence();
    let early = (!order.time_in_force.is_for_auction()).then(|| place(&mut venue, order.clone(), terms.to_vec()));
    enter_state(&mut venue, state);
    let id = early.unwrap_or_else(|| place(&mut venue, order.clone(), terms.to_vec()));
    let priority = venue.bench.ledger.order(id)?.priority;
    let before = if state == "Suspension" { Phase::Continuous } else { venue.current_phase() };
    let (body, column) = command(name, Day::of(venue.bench.ledger.time()), trade, Price(price));
    venue.events.clear();
    if (name, state) == ("Halt", "Suspension") {
        venue.send(body);
    } else {
        venue.accept(body);
    }
    if state == "Suspension" {
        venue.accept(suspend(false));
    }
    let changed = Some(venue.current_phase()).filter(|phase| *phase != before);
    let column = column.or(match changed {
        Some(Phase::Closed) => Some("Close"),
        Some(Phase::Continuous) => Some(if before == Phase::Auction { "Unmatched" } else { "Pause" }),
        _ => None,
    });
    let ended = venue.events.iter().find_map(|event| match event {
        EventBody::OrderCancelled(it) => Some(if it.reason == CancelReason::Expired { "expire" } else { "cancel" }),
        _ => None,
    });
    let fate = ended
        .unwrap_or_else(|| if venue.bench.ledger.order(id).unwrap().priority == priority { "keep" } else { "requeue" });
    check_stop_waits_for_a_trade(&mut venue, id);
    Some((changed.map_or("=".to_owned(), |phase| format!("{phase:?}").to_lowercase()), column, fate))
}

/// Resumes trading, and checks that only a real trade triggers the order's stop.
fn check_stop_waits_for_a_trade(venue: &mut Venue, id: OrderId) {
    let has_triggered =
        |venue: &Venue| venue.events.iter().any(|it| matches!(it, EventBody::OrderTriggered(_) | EventBody::Trade(_)));
    venue.phase(Phase::Continuous);
    assert!(!has_triggered(venue), "{:?}", venue.events);
    if venue.bench.ledger.order_terms(id).has_stop() {
        [120, 80].into_iter().for_each(|price| venue.cross(price));
        assert!(venue.events.iter().any(|it| matches!(it, EventBody::OrderTriggered(_))), "{:?}", venue.events);
    }
}

#[test]
fn every_command_has_the_effect_that_the_manual_states() {
    let page = std::fs::read_to_string(MANUAL).unwrap();
    let (commands, interactions) = (table(&page, "Command"), table(&page, "Order"));
    let (mut wrong, mut crossed) = (Vec::new(), std::collections::BTreeSet::new());
    for line in &commands[1..] {
        let moves_price = ["Cancel a trade", "Correct a trade", "Set the reference price"].contains(&line[0]);
        for (state, phase) in commands[0].iter().zip(line).skip(1) {
            for (index, (kind, order, terms)) in orders().into_iter().enumerate() {
                let row = interactions.iter().find(|row| row[0] == kind).unwrap();
                for &price in if moves_price { &[80, 120][..] } else { &[80] } {
                    let Some((found, column, fate)) = run(line[0], state, &order, &terms, price) else { continue };
                    let expected =
                        column.map_or("keep", |name| row[interactions[0].iter().position(|it| *it == name).unwrap()]);
                    if (found.as_str(), fate) != (*phase, expected) {
                        wrong.push(format!(
                            "{}, {state}, {kind} ({index}): {found} and {fate}, not {phase} and {expected}",
                            line[0]
                        ));
                    }
                    crossed.insert((line[0], index));
                }
            }
        }
    }
    assert!(wrong.is_empty(), "the ledger and the manual disagree:\n{}", wrong.join("\n"));
    assert_eq!(crossed.len(), 10 * orders().len(), "every command meets every kind of order");
}

fn random_future_edit(rng: &mut Rng) -> Body {
    let day = Day(2 + rng.below(3) as i32);
    edit(|it| match rng.below(6) {
        0 => it.add_holidays.push(day),
        1 => it.remove_holidays.push(day),
        2 => it.early_closes.push(EarlyClose { day, close: 11 * 60 }),
        3 => it
            .one_off_sessions
            .push(OneOffSession { day, periods: vec![TradingPeriod { open: 8 * 60, close: 20 * 60 }] }),
        4 => it.last_day = Some(Day(day.0 + 5)),
        _ => it.remove_last_day = true,
    })
}

/// Describes everything that can be observed today.
fn today(venue: &Venue) -> String {
    let (ledger, midnight) = (&venue.bench.ledger, seconds(2 * DAY_MINUTES * 60));
    let orders = ledger
        .market_open_orders(MARKET)
        .map(|it| (it.account, it.pricing, it.open, it.expires_at.map(|at| at.min(midnight))));
    let balances =
        [TRADER, BUYER, SELLER].map(|id| [BASE, QUOTE].map(|asset| ledger.balance(id, asset).map(|it| it.posted)));
    let day = ledger.trading_day(MARKET).map(|day| (day.date, day.opened_at));
    let phase = (venue.current_phase(), ledger.auction_kind(MARKET), ledger.phase_set_by(MARKET));
    format!("{phase:?} {day:?} {:?} {balances:?}", orders.collect::<Vec<_>>())
}

#[test]
fn changing_a_future_date_changes_nothing_today() {
    for seed in 0..u64::from(cases()) {
        let rng = &mut Rng::new(seed);
        let [mut plain, mut edited] = [open_market(), open_market()];
        let mut minute = DAY_MINUTES + 10 * 60;
        while minute < 2 * DAY_MINUTES {
            let (step, (_, order, terms)) = (rng.below(8), rng.pick(&orders()).clone());
            let (phase, price) = (*rng.pick(Phase::ALL), rng.between(60, 140));
            for venue in [&mut plain, &mut edited] {
                venue.wait_until(minute * 60);
                match step {
                    0 => _ = venue.send(Body::SetMarketPhase(SetMarketPhase { market: MARKET, phase })),
                    1 => _ = venue.send(suspend(price % 3 == 0)),
                    2 | 3 => {
                        _ = [(SELLER, Side::Sell), (BUYER, Side::Buy)]
                            .map(|(id, side)| place(venue, limit(id, side, 1, price), vec![]))
                    }
                    _ => _ = place(venue, order.clone(), terms.clone()),
                }
            }
            edited.send(random_future_edit(rng));
            assert_eq!(today(&edited), today(&plain), "seed {seed}, minute {minute}");
            minute += *rng.pick(&[5, 5, 45, 135]);
        }
    }
}
