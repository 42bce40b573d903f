//! Generates commands of market administration and trade capture, and the order terms of the same feature level:
//! sessions, trailing rates and activation prices.

use counterfoil_core::command::{
    AmendMarket, AmendOrder, AssignFeeTier, AssignSelfTradeGroup, AuctionRules, Body, CancelMarketOrders,
    CancelSessionAfter, CancelTrade, ConfirmTrade, Correction, CreateMarket, DelistMarket, EnterOrder, FeeRates,
    OrderRef, OrderTerm, PhaseChange, Pricing, ReportTrade, SetAuctionRules, SetFeeTier, SetReferencePrice,
    SetTradingHours, SuspendMarket, TradeFees, TradingCalendar, TradingPeriod, UnitFees, WithdrawTrade,
};
use counterfoil_core::event::{ReportState, TradeReport};
use counterfoil_core::types::{
    AccountId, Amount, Code, FeeRate, LeaseId, MarketId, Phase, Price, Quantity, Sequence, SessionId, Side, Text,
    TimeInForce, Timestamp,
};
use counterfoil_rng::Rng;

use super::gateway::gateway_session;
use super::{DAY, Generator, SECOND};
use crate::fold::Fold;
use crate::swarm::{FEES, VenueKind};

/// The feature level of these commands.
const VENUE_SINCE: u32 = 3;
/// The difference between the id of a delisted market and the id of the market that replaces it.
const SUCCESSOR_STEP: u32 = 12;
/// The highest id of a market that may be delisted. Its successor's id must stay below the unknown id, 99.
const DELISTED_MAX: u32 = 98 - SUCCESSOR_STEP;

impl Generator {
    /// Returns whether the sequence has these commands and the ledger supports them.
    fn uses_venue(&self, fold: &Fold) -> bool {
        self.swarm.has_venue() && fold.level >= VENUE_SINCE
    }

    /// Returns a command of this kind, or a limit order if the ledger does not support the kind yet.
    pub(super) fn venue(&mut self, kind: VenueKind, rng: &mut Rng, fold: &Fold) -> Body {
        if !self.uses_venue(fold) {
            return self.limit(rng);
        }
        let terms = self.market(rng);
        let market = terms.market;
        match kind {
            VenueKind::AmendMarket if fold.level >= 4 && rng.chance(20) => {
                Body::CancelMarketOrders(CancelMarketOrders { market })
            }
            VenueKind::AmendMarket => Self::amend_market(rng, fold, &terms),
            VenueKind::Delist if market.0 <= DELISTED_MAX => Body::DelistMarket(DelistMarket { market }),
            VenueKind::FeeTier if fold.level >= 4 && rng.chance(25) => {
                let group =
                    rng.chance(80).then(|| Code::new(rng.pick::<&str>(&["DESK", "DESK", "FUND"])).expect("a code"));
                Body::AssignSelfTradeGroup(Box::new(AssignSelfTradeGroup { account: self.account(rng), group }))
            }
            VenueKind::FeeTier => self.fee_tier(rng, fold),
            VenueKind::Suspend => Body::SuspendMarket(SuspendMarket { market, suspended: rng.chance(85) }),
            VenueKind::Reference => {
                let price = self.price(rng, &terms);
                let corrects_first_price = fold.level >= 4 && (price.0 / terms.tick.0).is_multiple_of(3);
                Body::SetReferencePrice(SetReferencePrice { market, price, corrects_first_price })
            }
            VenueKind::AuctionRules => {
                let [extension_seconds, random_end_seconds] = [0; 2].map(|_: u32| rng.below(2) as u32);
                let rules = AuctionRules {
                    extension_seconds,
                    extensions_max: rng.below(3) as u8,
                    random_end_seconds,
                    nearest_limit: rng.chance(50),
                };
                Body::SetAuctionRules(SetAuctionRules { market, rules, seed: rng.next() | 1 })
            }
            VenueKind::Calendar if fold.level >= 4 => self.calendar(rng, fold, market),
            VenueKind::Hours | VenueKind::Calendar => self.hours(rng, market),
            VenueKind::AmendOrder if fold.level >= 5 && rng.chance(60) => self.quoting(rng, fold),
            VenueKind::AmendOrder => self.amend_order(rng, fold),
            VenueKind::SessionTimer if fold.level >= 4 && rng.chance(25) => gateway_session(rng),
            VenueKind::SessionTimer => {
                let account = self.account(rng);
                let session = SessionId(rng.below(3));
                let seconds = u32::from(rng.chance(85));
                let lease = (fold.level >= 4 && rng.chance(60)).then(|| self.lease(rng));
                let renew_only = session == SessionId(2) && lease.is_some_and(|lease| !lease.is_anonymous());
                let held = self.acts_as_leader && fold.level >= 5 && lease.is_some() && rng.chance(30);
                Body::CancelSessionAfter(CancelSessionAfter { account, session, seconds, lease, renew_only, held })
            }
            VenueKind::Confirm | VenueKind::Withdraw if !fold.venue.reports.is_empty() || rng.chance(10) => {
                self.answer_report(rng, fold, kind == VenueKind::Confirm)
            }
            VenueKind::Report | VenueKind::Confirm | VenueKind::Withdraw => self.report(rng, &terms),
            VenueKind::CancelTrade => self.cancel_trade(rng, fold),
            VenueKind::Wait | VenueKind::Delist => {
                self.now.0 += if rng.chance(10) { DAY } else { SECOND / 2 * rng.between(1, 3) };
                self.limit(rng)
            }
        }
    }

    /// Reads the current tick and lot sizes, and switches the generator from each delisted market to the market that
    /// replaced it.
    pub(super) fn follow_markets(&mut self, fold: &Fold) {
        for market in &mut self.swarm.markets {
            if fold.markets.contains_key(&successor(market).market) {
                *market = successor(market);
            }
            if let Some((current, ..)) = fold.markets.get(&market.market) {
                self.sizes.insert(market.market, (current.tick, current.lot));
            }
        }
    }

    /// Sometimes lifts a suspension or replaces a delisted market, so that the rest of the sequence can trade.
    pub(super) fn reopen_market(&self, rng: &mut Rng, fold: &Fold) -> Option<Body> {
        let reopen = |terms: &CreateMarket| match terms.market {
            market if fold.venue.delisted.contains(&market) => Some(Body::CreateMarket(successor(terms))),
            market if fold.venue.suspended.contains(&market) => {
                Some(Body::SuspendMarket(SuspendMarket { market, suspended: false }))
            }
            _ => None,
        };
        let mut body = self.swarm.markets.iter().find_map(reopen).filter(|_| rng.chance(20))?;
        if let Body::CreateMarket(new) = &mut body
            && fold.level >= 4
        {
            new.price_decimals = *rng.pick(&[0, 0, 1, 1, 12]);
        }
        Some(body)
    }

    /// Sometimes gives an order a session or a protection, and gives its trailing stop a rate or an activation price.
    pub(super) fn with_venue_terms(&self, rng: &mut Rng, fold: &Fold, body: Body) -> Body {
        let (mut order, mut terms) = match body {
            Body::NewOrder(order) if self.uses_venue(fold) => (order, Vec::new()),
            Body::EnterOrder(enter) if self.uses_venue(fold) => (enter.order, enter.terms),
            other => return other,
        };
        if let Some(trail) = terms.iter().position(|term| matches!(term, OrderTerm::Trail(_))) {
            if rng.chance(50) {
                terms.remove(trail);
                terms.push(OrderTerm::TrailRate(*rng.pick(&[1, 30_000, 100_000, 999_999])));
            }
            let market = self.market_of(rng, &order);
            terms.extend(rng.chance(40).then(|| OrderTerm::Activation(self.price(rng, &market))));
        }
        terms.extend(rng.chance(20).then(|| OrderTerm::Session(SessionId(rng.between(1, 2)))));
        let has_leg = terms.iter().any(|term| matches!(term, OrderTerm::StopLeg(_)));
        if fold.level >= 4 && matches!(order.pricing, Pricing::MarketToPrice(_)) && !has_leg && rng.chance(35) {
            order.pricing = Pricing::MarketToPrice(Price(0));
            terms.push(OrderTerm::Protection(*rng.pick(&[0, 50_000, 300_000, 1_000_000])));
        }
        if fold.level >= 4 {
            terms.extend((order.side == Side::Sell && rng.chance(5)).then_some(OrderTerm::ShortSale(true)));
            let leases = fold.venue.leases.keys().filter(|(account, _)| *account == order.account);
            let leases: Vec<_> = leases.map(|(_, lease)| *lease).collect();
            if fold.level >= 5 && rng.chance(5) {
                terms.push(OrderTerm::Deadline(self.entry_deadline(rng)));
            }
            if fold.level >= 5 && order.time_in_force == TimeInForce::GoodTillCancel && rng.chance(10) {
                terms.push(OrderTerm::KeptOnDisconnect(true));
            } else if !leases.is_empty() && rng.chance(50) {
                terms.push(OrderTerm::Lease(*rng.pick(&leases)));
            } else if rng.chance(2) {
                terms.push(OrderTerm::Lease(self.lease(rng)));
            }
        }
        if terms.is_empty() { Body::NewOrder(order) } else { Body::EnterOrder(Box::new(EnterOrder { order, terms })) }
    }

    /// Returns a deadline that has just passed, is now, or is a second away.
    pub(super) fn entry_deadline(&self, rng: &mut Rng) -> Timestamp {
        Timestamp(*rng.pick(&[self.now.0 - 1, self.now.0, self.now.0 + SECOND]))
    }

    fn lease(&self, rng: &mut Rng) -> LeaseId {
        let id = rng.between(1, 3);
        let assigned = if id == 3 { LeaseId::of_client(id) } else { LeaseId::anonymous(id) };
        if self.acts_as_leader && rng.chance(60) { assigned } else { LeaseId(id) }
    }

    /// Returns an amendment that may halve or double the tick and lot size. Halving can make price × quantity
    /// fractional, and doubling cancels the open orders that no longer fit.
    fn amend_market(rng: &mut Rng, fold: &Fold, terms: &CreateMarket) -> Body {
        let resize = |rng: &mut Rng, size: u64| (size * *rng.pick(&[1, 2, 2, 4])).div_ceil(2);
        let (maker, taker) = *rng.pick(&FEES);
        Body::AmendMarket(Box::new(AmendMarket {
            market: terms.market,
            tick: rng.chance(50).then(|| Price(resize(rng, terms.tick.0))),
            lot: rng.chance(50).then(|| Quantity(resize(rng, terms.lot.0))),
            quantity_max: rng.chance(20).then(|| Quantity(terms.quantity_max.0 >> rng.below(4))),
            notional_max: rng.chance(20).then(|| Amount(terms.notional_max.0 >> rng.below(9))),
            maker_fee: rng.chance(50).then_some(FeeRate(maker)),
            taker_fee: rng.chance(60).then_some(FeeRate(taker)),
            unit_fees: (fold.level >= 4 && rng.chance(50)).then(|| unit_fees(rng)),
            notional_min: (fold.level >= 5 && rng.chance(20)).then(|| Amount(*rng.pick(&[0, 20, 500]))),
        }))
    }

    fn fee_tier(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let tier = Code::new(rng.pick::<&str>(&["MAKER", "MAKER", "MAKER", "VIP"])).expect("a code");
        if !fold.venue.tiers.is_empty() && rng.chance(55) {
            let tier = rng.chance(90).then_some(tier);
            return Body::AssignFeeTier(Box::new(AssignFeeTier { account: self.account(rng), tier }));
        }
        let (maker, taker) = if rng.chance(5) { (0, 1_000_001) } else { *rng.pick(&FEES) };
        let keeps_rates = rng.chance(if fold.venue.assigned_tiers.is_empty() { 90 } else { 35 });
        let rates = keeps_rates.then_some(FeeRates { maker: FeeRate(maker), taker: FeeRate(taker) });
        let market = rng.chance(30).then(|| self.market(rng).market);
        let has_unit_fees = fold.level >= 4 && market.is_some() && keeps_rates && rng.chance(60);
        let unit_fees = if has_unit_fees { unit_fees(rng) } else { UnitFees::default() };
        Body::SetFeeTier(Box::new(SetFeeTier { tier, market, rates, unit_fees }))
    }

    /// Returns a schedule for a trading day that has usually begun. Its phase changes are either nanoseconds apart,
    /// like the generator's commands, or about a second apart, so that a delayed auction can end before the next
    /// change.
    fn hours(&self, rng: &mut Rng, market: MarketId) -> Body {
        use Phase::{Auction, Closed, Continuous, Halted};
        let step = *rng.pick(&[2, 2, SECOND / 2]);
        let mut at = Timestamp(self.now.0 - rng.below(8));
        let mut changes = Vec::new();
        for phase in [Auction, Continuous, Halted, Auction, Closed, Auction] {
            changes.extend(rng.chance(70).then_some(PhaseChange { at, phase }));
            at.0 += rng.between(1, 3) * if changes.len() > 1 { step } else { 2 };
        }
        changes.push(PhaseChange { at, phase: Continuous });
        let calendar = rng.chance(50).then(|| TradingCalendar {
            zone: Text::new("UTC").expect("a text"),
            weekdays: 0b1_1111,
            periods: vec![TradingPeriod { open: 9 * 60, close: 17 * 60 }],
            ..TradingCalendar::default()
        });
        Body::SetTradingHours(Box::new(SetTradingHours { market, changes, calendar, older_form: false }))
    }

    /// Amends the stop price of a stop order, or any terms of any order.
    fn amend_order(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let Body::AmendOrder(replace) = self.replace(rng, fold) else { unreachable!("`replace` returns a replace") };
        let stops: Vec<_> = fold.open.iter().filter(|id| fold.orders[id].terms.has_stop()).collect();
        let (mut account, mut order, mut market) = (replace.account, replace.order, self.market(rng));
        let is_of_stop = !stops.is_empty() && rng.chance(60);
        if is_of_stop {
            let id = **rng.pick(&stops);
            (account, order) = (fold.orders[&id].account, OrderRef::OrderId(id));
            market = self.swarm.market(fold.orders[&id].market).unwrap_or(market);
        }
        let stop = rng.chance(if is_of_stop { 90 } else { 10 }).then(|| self.price(rng, &market));
        let price = rng.chance(30).then(|| self.price(rng, &market));
        let quantity = replace.quantity.filter(|_| rng.chance(30) || stop.or(price).is_none());
        Body::AmendOrder(AmendOrder { account, order, quantity, price, stop, older_form: false })
    }

    fn report(&self, rng: &mut Rng, terms: &CreateMarket) -> Body {
        let buyer = self.account(rng);
        let seller = (0..4).map(|_| self.account(rng)).find(|seller| *seller != buyer).unwrap_or(buyer);
        let fee = |rng: &mut Rng| Amount(*rng.pick(&[0, 1, 7, 500]));
        let delay = *rng.pick(&[0, 0, SECOND, 2 * DAY]);
        Body::ReportTrade(Box::new(ReportTrade {
            market: terms.market,
            buyer,
            seller,
            price: Price(self.price(rng, terms).0.saturating_add(rng.below(2))),
            quantity: Quantity(self.quantity(rng, terms).0.saturating_add(rng.below(2))),
            reporter: *rng.pick(&[None, Some(Side::Buy), Some(Side::Sell)]),
            settles_at: rng.chance(50).then(|| Timestamp(self.deadline(rng).0 + delay)),
            fees: rng.chance(20).then(|| TradeFees { buyer: fee(rng), seller: fee(rng) }),
        }))
    }

    /// Confirms or withdraws a report, usually an open one on behalf of an account that may do so.
    fn answer_report(&self, rng: &mut Rng, fold: &Fold, confirms: bool) -> Body {
        let mut open: Vec<&TradeReport> = fold.venue.reports.values().collect();
        if confirms && open.iter().any(|report| report.state == ReportState::Unconfirmed) && rng.chance(90) {
            open.retain(|report| report.state == ReportState::Unconfirmed);
        }
        let (mut report, mut account) = (Sequence(7), self.account(rng));
        if !open.is_empty() && rng.chance(95) {
            let TradeReport { id, terms, reporter, .. } = **rng.pick(&open);
            report = id;
            if rng.chance(80) {
                account = if reporter == Some(Side::Buy) { terms.seller } else { terms.buyer };
            }
        }
        if confirms {
            return Body::ConfirmTrade(ConfirmTrade { account, report });
        }
        Body::WithdrawTrade(WithdrawTrade { account: if rng.chance(40) { AccountId(0) } else { account }, report })
    }

    /// Cancels or corrects a recent trade in one of the generator's own markets.
    fn cancel_trade(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let own =
            fold.venue.trades.values().rev().filter(|trade| trade.terms.market.0 <= DELISTED_MAX + SUCCESSOR_STEP);
        let recent: Vec<_> = own.take(5).collect();
        let mut market = self.market(rng);
        let mut trade = Sequence(7);
        if recent.is_empty() && rng.chance(80) {
            return self.limit(rng);
        } else if !recent.is_empty() && rng.chance(95) {
            let picked = rng.pick(&recent);
            (trade, market) = (picked.id, self.swarm.market(picked.terms.market).unwrap_or(market));
        }
        let price = rng.chance(60).then(|| self.price(rng, &market));
        let quantity = (price.is_none() || rng.chance(40)).then(|| self.quantity(rng, &market));
        let correction = rng.chance(50).then_some(Correction { price, quantity });
        Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: rng.chance(30) }))
    }
}

/// Returns fees per unit, which are sometimes zero or invalid.
fn unit_fees(rng: &mut Rng) -> UnitFees {
    let taker = *rng.pick(&[0, 3, 300_000, 1_500_000]);
    let maker = *rng.pick(&[0, -taker, -taker / 2, 700_000]);
    UnitFees { maker, taker, minimum: Amount(*rng.pick(&[0, 0, 2, 30])), maximum: Amount(*rng.pick(&[0, 0, 5, 40])) }
}

/// Returns the market that replaces a delisted market.
fn successor(terms: &CreateMarket) -> CreateMarket {
    let market = MarketId(terms.market.0 + SUCCESSOR_STEP);
    CreateMarket { market, symbol: Code::new(&format!("NEXT{market}")).expect("a code"), ..terms.clone() }
}
