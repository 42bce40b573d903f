//! Models the administration of a market: its terms, fee tiers and delisting.

use counterfoil_core::Rejection;
use counterfoil_core::codec::Form as _;
use counterfoil_core::command::{
    AmendMarket, Body, CreateMarket, DelistMarket, FeeRates, FeeSchedule, Pricing, SetFeeTier, SetMarketSchedule,
    UnitFees,
};
use counterfoil_core::event::{EventBody, MassCancelled, ReportState};

use super::{AccountId, CancelReason, MarketId, Model, Order};

pub(super) fn check_rates(rates: FeeRates, rejections: &mut Vec<Rejection>) {
    let (maker, taker) = (rates.maker.0, rates.taker.0);
    if maker > 1_000_000 || taker > 1_000_000 || maker < -taker || taker < 0 {
        rejections.push(Rejection::FeeOutOfRange);
    }
}

fn check_unit_fees(fees: UnitFees, rejections: &mut Vec<Rejection>) {
    let is_inverted = fees.maximum.0 != 0 && fees.maximum < fees.minimum;
    rejections.extend((is_inverted || fees.maker + fees.taker < 0).then_some(Rejection::FeeOutOfRange));
}

fn rates(market: &CreateMarket) -> FeeRates {
    FeeRates { maker: market.maker_fee, taker: market.taker_fee }
}

fn amended(market: &CreateMarket, amend: &AmendMarket) -> CreateMarket {
    CreateMarket {
        tick: amend.tick.unwrap_or(market.tick),
        lot: amend.lot.unwrap_or(market.lot),
        quantity_max: amend.quantity_max.unwrap_or(market.quantity_max),
        notional_max: amend.notional_max.unwrap_or(market.notional_max),
        maker_fee: amend.maker_fee.unwrap_or(market.maker_fee),
        taker_fee: amend.taker_fee.unwrap_or(market.taker_fee),
        ..market.clone()
    }
}

impl Order {
    /// Returns whether the order's prices are on a market's tick, and its quantities are whole lots.
    fn fits(&self, market: &CreateMarket) -> bool {
        let terms = self.terms;
        let fixed = terms.stop.filter(|_| !self.trails() && self.reached_trail.is_none());
        let stops = [fixed, terms.trail, self.reached_trail.and_then(|(trail, _)| trail), terms.activation].into_iter();
        let mut prices = stops
            .chain([
                self.limit().filter(|_| terms.protection.is_none() || !terms.waits()),
                terms.stop_leg.and_then(Pricing::limit),
            ])
            .flatten();
        let quantities = [self.filled, self.open, self.shown, self.display.unwrap_or(0)];
        prices.all(|price| price.0.is_multiple_of(market.tick.0))
            && quantities.iter().all(|quantity| quantity % i128::from(market.lot.0) == 0)
    }
}

impl Model {
    /// Returns the fees of a new order: those of the account's tier for the market or for all markets, else the
    /// market's own.
    pub(super) fn fees_of(&self, account: AccountId, market: MarketId) -> FeeSchedule {
        let of_tier = |market| self.tiers.get(&(*self.assigned_tiers.get(&account)?, market)).copied();
        let rates = rates(&self.market(market).expect("the market exists").0);
        let own = FeeSchedule { rates, unit_fees: self.unit_fees.get(&market).copied().unwrap_or_default() };
        of_tier(Some(market)).or(of_tier(None)).unwrap_or(own)
    }

    /// Returns whether self-trade prevention applies to two orders.
    pub(super) fn is_self_trade(&self, one: &Order, other: &Order) -> bool {
        let groups = [one, other].map(|order| self.groups.get(&order.new.account));
        one.new.account == other.new.account || (groups[0].is_some() && groups[0] == groups[1])
    }

    /// Returns whether price × quantity can be a fraction of a quote unit.
    pub(super) fn rounds(&self, market: &CreateMarket) -> bool {
        i128::from(market.tick.0) * i128::from(market.lot.0) % self.unit(market) != 0
    }

    pub(super) fn check_listed(&self, market: MarketId, rejections: &mut Vec<Rejection>) {
        rejections.extend(self.market(market).is_none().then_some(Rejection::UnknownMarket));
        rejections.extend(self.delisted.contains(&market).then_some(Rejection::MarketDelisted));
    }

    pub(super) fn check_market_command(&self, body: &Body, rejections: &mut Vec<Rejection>) {
        let terms = |market| self.market(market).map(|(terms, _)| terms);
        let market = match body {
            Body::SetMarketPhase(set) => {
                self.check_not_suspended(set.market, rejections);
                set.market
            }
            Body::SetTradingHours(hours) if let Some(set) = SetMarketSchedule::of(hours) => {
                let first = set.changes.first().filter(|change| change.at <= self.time);
                rejections.extend(first.map(|_| Rejection::AlreadyExpired));
                set.market
            }
            Body::SetReferencePrice(set) => {
                let off_tick = terms(set.market).filter(|terms| !set.price.0.is_multiple_of(terms.tick.0));
                rejections.extend(off_tick.map(|_| Rejection::PriceNotOnTick));
                set.market
            }
            Body::AmendMarket(amend) => {
                terms(amend.market)
                    .into_iter()
                    .for_each(|terms| check_rates(rates(&amended(terms, amend)), rejections));
                check_unit_fees(amend.unit_fees.unwrap_or_default(), rejections);
                amend.market
            }
            Body::SetTradingHours(set) => set.market,
            Body::EditTradingCalendar(edit) => edit.market,
            Body::SetPriceBands(set) => set.market,
            Body::SetAuctionRules(set) => set.market,
            Body::SuspendMarket(suspend) => suspend.market,
            Body::DelistMarket(delist) => delist.market,
            Body::CancelMarketOrders(cancel) => cancel.market,
            Body::AssignSelfTradeGroup(assign) => return self.check_known(assign.account, rejections),
            Body::SetFeeTier(set) => return self.check_fee_tier(set, rejections),
            Body::AssignFeeTier(assign) => {
                self.check_known(assign.account, rejections);
                let unknown = assign.tier.filter(|tier| self.tiers.keys().all(|(other, _)| other != tier));
                return rejections.extend(unknown.map(|_| Rejection::UnknownFeeTier));
            }
            other => unreachable!("{other:?} is not a market command"),
        };
        rejections.extend(self.requested_calendar(body).and_then(|(_, calendar)| calendar.err()).unwrap_or_default());
        self.check_listed(market, rejections);
    }

    fn check_fee_tier(&self, set: &SetFeeTier, rejections: &mut Vec<Rejection>) {
        if let Some(rates) = set.rates {
            set.market.into_iter().for_each(|market| self.check_listed(market, rejections));
            check_unit_fees(set.unit_fees, rejections);
            return check_rates(rates, rejections);
        }
        rejections.extend(set.market.filter(|id| self.market(*id).is_none()).map(|_| Rejection::UnknownMarket));
        let is_last = self.tiers.keys().filter(|(tier, _)| *tier == set.tier).count() == 1;
        if !self.tiers.contains_key(&(set.tier, set.market)) {
            rejections.push(Rejection::UnknownFeeTier);
        } else if is_last && self.assigned_tiers.values().any(|tier| *tier == set.tier) {
            rejections.push(Rejection::FeeTierInUse);
        }
    }

    pub(super) fn apply_market_command(&mut self, body: &Body) -> Vec<EventBody> {
        if let Some((market, calendar)) = self.requested_calendar(body) {
            return self.run_calendar(market, calendar.expect("checked"), matches!(body, Body::EditTradingCalendar(_)));
        }
        match body {
            Body::SetMarketPhase(set) => self.set_phase_manually(set),
            Body::SetTradingHours(hours) if let Some(set) = SetMarketSchedule::of(hours) => {
                self.set_schedule(set.market, &set.changes);
                self.adjust_day(set.market, None);
                vec![EventBody::MarketScheduleSet(Box::new(set))]
            }
            Body::SetTradingHours(set) => self.set_hours(set),
            Body::SetPriceBands(set) => {
                self.bands.insert(set.market, set.bands);
                vec![EventBody::PriceBandsSet(set.clone())]
            }
            Body::SetReferencePrice(set) => vec![self.set_reference_price(set)],
            Body::SetAuctionRules(set) => vec![self.set_auction_rules(set)],
            Body::SuspendMarket(suspend) => self.suspend(suspend),
            Body::AmendMarket(amend) => self.amend_market(amend),
            Body::DelistMarket(delist) => self.delist(delist),
            Body::CancelMarketOrders(cancel) => self.cancel_market_orders(cancel.market),
            Body::SetFeeTier(set) => {
                self.tiers.remove(&(set.tier, set.market));
                self.tiers.extend(
                    set.rates.map(|rates| ((set.tier, set.market), FeeSchedule { rates, unit_fees: set.unit_fees })),
                );
                vec![EventBody::FeeTierSet(set.clone())]
            }
            Body::AssignFeeTier(assign) => {
                self.assigned_tiers.remove(&assign.account);
                self.assigned_tiers.extend(assign.tier.map(|tier| (assign.account, tier)));
                vec![EventBody::FeeTierAssigned(assign.clone())]
            }
            Body::AssignSelfTradeGroup(assign) => {
                self.groups.remove(&assign.account);
                self.groups.extend(assign.group.map(|group| (assign.account, group)));
                vec![EventBody::SelfTradeGroupAssigned(assign.clone())]
            }
            other => unreachable!("{other:?} is not a market command"),
        }
    }

    fn amend_market(&mut self, amend: &AmendMarket) -> Vec<EventBody> {
        let terms = &mut self.markets.iter_mut().find(|(terms, _)| terms.market == amend.market).expect("checked").0;
        let new = amended(terms, amend);
        let old = std::mem::replace(terms, new.clone());
        self.unit_fees.extend(amend.unit_fees.map(|fees| (amend.market, fees)));
        self.minimum_notionals.extend(amend.notional_min.map(|minimum| (amend.market, minimum)));
        let mut events = vec![EventBody::MarketAmended(Box::new(amend.clone()))];
        // An order's fills are rounded together, so a partly filled order cannot change to another kind of rounding.
        let changes_rounding = self.rounds(&old) != self.rounds(&new);
        let is_unfit =
            |it: &Order| it.new.market == amend.market && (!it.fits(&new) || (changes_rounding && it.filled > 0));
        if (old.tick, old.lot) != (new.tick, new.lot) {
            self.cancel_all(is_unfit, CancelReason::MarketAmended, &mut events);
        }
        events
    }

    fn cancel_market_orders(&mut self, market: MarketId) -> Vec<EventBody> {
        let count = self.orders.iter().filter(|order| order.new.market == market).count() as u32;
        let mut events = vec![EventBody::MassCancelled(MassCancelled {
            account: AccountId(0),
            market: Some(market),
            side: None,
            count,
        })];
        self.cancel_all(|order| order.new.market == market, CancelReason::MassCancel, &mut events);
        events
    }

    fn delist(&mut self, delist: &DelistMarket) -> Vec<EventBody> {
        let (market, mut events) = (delist.market, vec![EventBody::MarketDelisted(delist.clone())]);
        self.delisted.insert(market);
        self.close_permanently(market, &mut events);
        for report in self.reports.clone().into_values() {
            if report.terms.market == market && report.state == ReportState::Unconfirmed {
                events.push(self.end_report(report.id, ReportState::Failed));
            }
        }
        self.cancel_all(|order| order.new.market == market, CancelReason::MarketDelisted, &mut events);
        events
    }
}
