//! The scenarios of each column of the interaction table. All scenarios of a column must have the same outcome.

use counterfoil_core::command::{
    AmendMarket, AmendOrder, AuctionRules, Body, CancelAllAfter, CancelSessionAfter, DelistMarket, OrderRef,
    PhaseChange, PriceBands, ReplaceOrder, SetAuctionRules, SetPriceBands, SetTradingHours, SetTradingLimits,
    SuspendMarket, TradingLimits,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::Phase::{Auction, Closed, Continuous, Halted};
use counterfoil_core::types::{Amount, AssetId, FeeRate, Phase, Price, Quantity, SessionId};

use super::rows::{Case, EXPIRY, SESSION, STOP};
use super::venue::{BASE, MARKET, QUOTE, TRADER, seconds};
use Scenario::{New, Open};

#[derive(Clone, Copy)]
pub enum Scenario {
    /// The steps enter the order.
    New(fn(&mut Case)),
    /// The order is entered with this price, before the steps.
    Open(u64, fn(&mut Case)),
}

/// A bid below the last price.
const LOW: u64 = 95;

pub const COLUMNS: [(&str, &[Scenario]); 21] = [
    ("Continuous", &[New(|it| it.enter(LOW))]),
    ("Auction", &[New(|it| it.phases(&[Auction]).enter(LOW)), New(|it| it.in_random_delay(Closed).enter(LOW))]),
    (
        "Not open",
        &[
            New(|it| it.phases(&[Halted]).enter(LOW)),
            New(|it| it.phases(&[Closed]).enter(LOW)),
            New(|it| it.suspend(true).enter(LOW)),
            New(|it| it.delist().enter(LOW)),
        ],
    ),
    (
        "Limit",
        &[
            New(|it| it.limits(QUOTE, [1, 0, 0]).enter_in_its_phase()),
            New(|it| it.limits(QUOTE, [0, 1, 0]).enter_in_its_phase()),
            New(|it| it.limits(BASE, [0, 0, 1]).enter_in_its_phase()),
        ],
    ),
    ("Edge", &[New(meet_ask_below_the_band)]),
    ("Breach", &[New(|it| it.bands(0).meet_ask(150))]),
    ("Interruption", &[New(|it| it.bands(60).meet_ask(150))]),
    (
        "Call",
        &[
            Open(LOW, |it| _ = it.phases(&[Auction])),
            Open(LOW, |it| _ = it.in_random_delay(Closed)),
            Open(LOW, |it| _ = it.in_extension(Continuous)),
            Open(LOW, |it| _ = it.in_extension(Closed)),
        ],
    ),
    (
        "Unmatched",
        &[
            Open(LOW, |it| _ = it.phases(&[Auction, Continuous])),
            Open(LOW, |it| it.in_random_delay(Continuous).run_until(200, Continuous)),
        ],
    ),
    ("Uncross", &[Open(STOP, |it| _ = it.phases(&[Auction]).crossed_at(STOP).phases(&[Continuous]))]),
    ("Collar", &[Open(140, |it| _ = it.bands(0).phases(&[Auction]).crossed_at(130).phases(&[Continuous]))]),
    (
        "Pause",
        &[
            Open(LOW, |it| _ = it.phases(&[Halted, Continuous])),
            Open(LOW, |it| it.schedule(&[(100, Halted), (200, Continuous), (900, Closed)]).run_until(200, Continuous)),
            Open(LOW, |it| _ = it.suspend(true).suspend(false).phases(&[Continuous])),
        ],
    ),
    (
        "Close",
        &[
            Open(LOW, |it| _ = it.phases(&[Closed])),
            Open(LOW, |it| _ = it.phases(&[Halted, Closed])),
            Open(LOW, |it| it.schedule(&[(100, Closed)]).run_until(100, Closed)),
            Open(LOW, |it| it.schedule(&[(100, Closed)]).phases(&[Halted]).run_until(100, Closed)),
            Open(LOW, |it| it.schedule(&[(100, Closed)]).suspend(true).run_until(100, Halted)),
            Open(LOW, |it| it.in_random_delay(Closed).run_until(200, Closed)),
            Open(LOW, |it| it.in_extension(Closed).run_until(200, Closed)),
            Open(LOW, close_by_new_hours),
        ],
    ),
    ("Next day", &[Open(LOW, |it| _ = it.phases(&[Auction]).crossed_at(STOP).phases(&[Closed, Continuous]))]),
    (
        "Expiry",
        &[
            Open(LOW, |it| it.venue.wait_until(EXPIRY)),
            Open(LOW, |it| it.phases(&[Auction]).run_until(EXPIRY, Auction)),
            Open(LOW, |it| it.suspend(true).run_until(EXPIRY, Halted)),
        ],
    ),
    ("Reduce", &[Open(LOW, |it| it.limits(QUOTE, [1, 1, 0]).limits(BASE, [0, 0, 1]).replace(5, None))]),
    (
        "Replace",
        &[
            Open(LOW, |it| it.replace(20, None)),
            Open(LOW, |it| it.replace(10, Some(LOW + 1))),
            Open(LOW, |it| it.limits(QUOTE, [1, 1, 0]).replace(10, Some(LOW - 1))),
            Open(LOW, amend_price),
        ],
    ),
    (
        "New terms",
        &[
            Open(LOW, |it| it.amend(AmendMarket { taker_fee: Some(FeeRate(5_000)), ..AmendMarket::default() })),
            Open(LOW, |it| it.amend(AmendMarket { quantity_max: Some(Quantity(1)), ..AmendMarket::default() })),
            Open(LOW, |it| {
                it.amend(AmendMarket { tick: Some(Price(5)), lot: Some(Quantity(5)), ..AmendMarket::default() });
            }),
        ],
    ),
    (
        "Off step",
        &[
            Open(LOW, |it| it.amend(AmendMarket { tick: Some(Price(10)), ..AmendMarket::default() })),
            Open(LOW, |it| it.amend(AmendMarket { lot: Some(Quantity(3)), ..AmendMarket::default() })),
        ],
    ),
    ("Delisting", &[Open(LOW, |it| _ = it.delist()), Open(LOW, |it| _ = it.in_random_delay(Closed).delist())]),
    (
        "Disconnect",
        &[
            Open(LOW, |it| it.time_out(Body::CancelAllAfter(CancelAllAfter { account: TRADER, seconds: 10 }))),
            Open(LOW, |it| it.time_out(session_timer(SessionId(0)))),
            Open(LOW, |it| it.phases(&[Halted]).time_out(session_timer(SESSION))),
        ],
    ),
];

fn session_timer(session: SessionId) -> Body {
    Body::CancelSessionAfter(CancelSessionAfter {
        account: TRADER,
        session,
        seconds: 10,
        lease: None,
        renew_only: false,
        held: false,
    })
}

fn meet_ask_below_the_band(case: &mut Case) {
    case.bands(0).meet_ask(85);
    // A stop order is triggered by a trade at 108, which moves the band.
    let edge = Price(if case.row.has_stop() { 98 } else { 90 });
    for event in &case.venue.events {
        assert!(!matches!(event, EventBody::Trade(it) if it.taker == case.order && it.price != edge), "{event:?}");
    }
}

fn close_by_new_hours(case: &mut Case) {
    let changes = [(0, Closed), (100, Continuous)].map(|(at, phase)| PhaseChange { at: seconds(at), phase }).to_vec();
    case.venue.accept(Body::SetTradingHours(Box::new(SetTradingHours {
        market: MARKET,
        changes,
        calendar: None,
        older_form: false,
    })));
    assert_eq!(case.venue.current_phase(), Closed);
}

fn amend_price(case: &mut Case) {
    let (order, price) = (OrderRef::OrderId(case.order), Some(Price(LOW + 1)));
    case.venue.send(Body::AmendOrder(AmendOrder {
        account: TRADER,
        order,
        quantity: None,
        price,
        stop: None,
        older_form: false,
    }));
}

impl Case {
    fn phases(&mut self, phases: &[Phase]) -> &mut Self {
        for phase in phases {
            self.venue.phase(*phase);
            assert_eq!(self.venue.current_phase(), *phase);
        }
        self
    }

    fn schedule(&mut self, changes: &[(u64, Phase)]) -> &mut Self {
        self.venue.schedule(changes);
        self
    }

    fn run_until(&mut self, second: u64, expected: Phase) {
        self.venue.wait_until(second);
        assert_eq!(self.venue.current_phase(), expected);
    }

    fn accept(&mut self, body: Body) -> &mut Self {
        self.venue.accept(body);
        self
    }

    fn suspend(&mut self, suspended: bool) -> &mut Self {
        self.accept(Body::SuspendMarket(SuspendMarket { market: MARKET, suspended }))
    }

    fn delist(&mut self) -> &mut Self {
        self.accept(Body::DelistMarket(DelistMarket { market: MARKET }))
    }

    /// Sets a dynamic band of 10%.
    fn bands(&mut self, auction_seconds: u32) -> &mut Self {
        let bands = PriceBands { static_band: 0, dynamic_band: PriceBands::UNIT / 10, auction_seconds };
        self.accept(Body::SetPriceBands(SetPriceBands { market: MARKET, bands }))
    }

    fn limits(&mut self, asset: AssetId, limits: [i64; 3]) -> &mut Self {
        let [order_max, open_max, position_max] = limits.map(Amount);
        let limits = TradingLimits { order_max, open_max, position_max };
        self.accept(Body::SetTradingLimits(SetTradingLimits { account: TRADER, asset, limits }))
    }

    fn auction_rules(&mut self, rules: AuctionRules) -> &mut Self {
        self.accept(Body::SetAuctionRules(SetAuctionRules { market: MARKET, rules, seed: 1 }))
    }

    fn crossed_at(&mut self, price: u64) -> &mut Self {
        self.venue.cross(price);
        self
    }

    /// Runs an auction to its scheduled end at second 100, which is delayed by up to 30 seconds.
    fn in_random_delay(&mut self, next: Phase) -> &mut Self {
        self.auction_rules(AuctionRules { random_end_seconds: 30, ..AuctionRules::default() });
        self.phases(&[Auction]).schedule(&[(100, next)]).run_until(100, Auction);
        self
    }

    /// Runs an auction to its scheduled end at second 100, which is extended once because other orders cross at 150.
    fn in_extension(&mut self, next: Phase) -> &mut Self {
        self.bands(0).auction_rules(AuctionRules {
            extension_seconds: 30,
            extensions_max: 1,
            ..AuctionRules::default()
        });
        self.phases(&[Auction]).crossed_at(150).schedule(&[(100, next)]).run_until(100, Auction);
        self
    }

    fn enter_in_its_phase(&mut self) {
        self.phases(if self.row.is_for_auction() { &[Auction] } else { &[] }).enter(LOW);
    }

    fn replace(&mut self, quantity: u64, price: Option<u64>) {
        let (order, quantity, price) = (OrderRef::OrderId(self.order), Quantity(quantity), price.map(Price));
        self.venue.send(Body::from(ReplaceOrder { account: TRADER, order, quantity, price }));
    }

    fn amend(&mut self, mut amend: AmendMarket) {
        amend.market = MARKET;
        self.accept(Body::AmendMarket(Box::new(amend)));
    }

    fn time_out(&mut self, timer: Body) {
        self.accept(timer).venue.wait_until(20);
    }
}
