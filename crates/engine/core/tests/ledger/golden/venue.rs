//! Parses and prints market administration in transcripts. crates/engine/core/tests/golden/README.md describes the notation.

use std::fmt::Write;

use counterfoil_core::Ledger;
use counterfoil_core::command::{
    AmendMarket, AmendOrder, AssignFeeTier, AssignSelfTradeGroup, AuctionRules, Body, CancelMarketOrders,
    CancelSessionAfter, DelistMarket, EarlyClose, EditTradingCalendar, FeeRates, OneOffSession, SetAuctionRules,
    SetFeeTier, SetReferencePrice, SetTradingHours, SuspendMarket, TradingCalendar, TradingPeriod, UnitFees, UtcOffset,
};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Amount, Code, Day, LeaseId, MarketId, Price, Quantity, SessionId, Text, Timestamp};

use crate::golden::START;
use crate::golden::names::{Market, Names};
use crate::golden::parse::{Parser, Result, number};
use crate::golden::print::word;

impl Parser<'_, '_> {
    /// Parses a command of market administration. Returns `None` for any other verb.
    pub fn venue(&mut self, verb: &str) -> Option<Result<Body>> {
        Some(match verb {
            "amend-market" => self.amend_market(),
            "delist" => self.known_market().map(|it| Body::DelistMarket(DelistMarket { market: it.id })),
            "cancel-orders" => {
                self.known_market().map(|it| Body::CancelMarketOrders(CancelMarketOrders { market: it.id }))
            }
            "fee-tier" => self.fee_tier(),
            "assign-tier" => self.assign_tier(),
            "assign-group" => self.assign_group(),
            "suspend-market" | "resume-market" => self
                .known_market()
                .map(|it| Body::SuspendMarket(SuspendMarket { market: it.id, suspended: verb == "suspend-market" })),
            "reference" => self.reference_price(),
            "auction-rules" => self.auction_rules(),
            "hours" => self.trading_hours(),
            "edit-hours" => self.edit_hours(),
            "amend" => self.amend_order(),
            "cancel-session-after" => self.session_timer(),
            "quote" => self.mass_quote(),
            "protect" => self.quote_protection(),
            _ => return None,
        })
    }

    /// Parses a number that follows `key`, if the next word is `key`.
    pub fn number_after(&mut self, key: &str, scale: u8) -> Result<Option<u64>> {
        self.eat(key).then(|| self.decimal(key, scale)).transpose()
    }

    /// Parses `in AAPL/USD`.
    pub fn in_market(&mut self) -> Result<Market> {
        if self.eat("in") { self.known_market() } else { Err("'in MARKET' is missing".to_owned()) }
    }

    fn amend_market(&mut self) -> Result<Body> {
        let Market { id: market, base, quote, places } = self.known_market()?;
        Ok(Body::AmendMarket(Box::new(AmendMarket {
            market,
            tick: self.number_after("tick", places)?.map(Price),
            lot: self.number_after("lot", base.scale)?.map(Quantity),
            maker_fee: (self.peek() == Some("maker")).then(|| self.fee("maker")).transpose()?,
            taker_fee: (self.peek() == Some("taker")).then(|| self.fee("taker")).transpose()?,
            quantity_max: self.number_after("max", base.scale)?.map(Quantity),
            notional_max: self.number_after("notional", quote.scale)?.map(|amount| Amount(amount as i64)),
            unit_fees: self.unit_fees(quote.scale)?,
            notional_min: self.number_after("least-notional", quote.scale)?.map(|amount| Amount(amount as i64)),
        })))
    }

    /// Parses `per-unit -0.002 0.003 least 1.00 most 5.00`.
    fn unit_fees(&mut self, scale: u8) -> Result<Option<UnitFees>> {
        if !self.eat("per-unit") {
            return Ok(None);
        }
        let mut per_unit = || {
            let text = self.next("a fee")?;
            let (sign, text) = text.strip_prefix('-').map_or((1, text), |text| (-1, text));
            number(text, scale + 6).map(|fee| sign * fee as i64)
        };
        let (maker, taker) = (per_unit()?, per_unit()?);
        let (least, most) = (self.keyed("least", scale, 0)?, self.keyed("most", scale, 0)?);
        Ok(Some(UnitFees { maker, taker, minimum: Amount(least as i64), maximum: Amount(most as i64) }))
    }

    fn assign_group(&mut self) -> Result<Body> {
        let account = self.known_account()?;
        let group = if self.eat("none") { None } else { Some(self.tier_name()?) };
        Ok(Body::AssignSelfTradeGroup(Box::new(AssignSelfTradeGroup { account, group })))
    }

    fn tier_name(&mut self) -> Result<Code> {
        Code::new(self.next("a tier")?).ok_or_else(|| "an invalid tier name".to_owned())
    }

    fn fee_tier(&mut self) -> Result<Body> {
        let tier = self.tier_name()?;
        let market = if self.eat("in") { Some(self.known_market()?) } else { None };
        let is_removed = self.eat("none");
        let rates = FeeRates { maker: self.fee("maker")?, taker: self.fee("taker")? };
        let unit_fees = self.unit_fees(market.map_or(0, |it| it.quote.scale))?.unwrap_or_default();
        let (market, rates) = (market.map(|it| it.id), (!is_removed).then_some(rates));
        Ok(Body::SetFeeTier(Box::new(SetFeeTier { tier, market, rates, unit_fees })))
    }

    fn assign_tier(&mut self) -> Result<Body> {
        let account = self.known_account()?;
        let tier = if self.eat("none") { None } else { Some(self.tier_name()?) };
        Ok(Body::AssignFeeTier(Box::new(AssignFeeTier { account, tier })))
    }

    fn reference_price(&mut self) -> Result<Body> {
        let market = self.known_market()?;
        let price = Price(self.decimal("a price", market.places)?);
        Ok(Body::SetReferencePrice(SetReferencePrice {
            market: market.id,
            price,
            corrects_first_price: self.eat("first"),
        }))
    }

    fn auction_rules(&mut self) -> Result<Body> {
        let market = self.known_market()?.id;
        let rules = AuctionRules {
            extension_seconds: self.keyed("extension", 0, 0)? as u32,
            extensions_max: self.keyed("extensions", 0, AuctionRules::default().extensions_max.into())? as u8,
            random_end_seconds: self.keyed("random-end", 0, 0)? as u32,
            nearest_limit: self.eat("nearest-limit"),
        };
        Ok(Body::SetAuctionRules(SetAuctionRules { market, rules, seed: self.keyed("seed", 0, 0)? }))
    }

    fn trading_hours(&mut self) -> Result<Body> {
        let market = self.known_market()?.id;
        let zone = self.zone()?;
        let offsets = self.offsets();
        let close = 60 * self.keyed("closes", 0, 17)? as i32;
        let auction = self.keyed("auctions", 0, 0)? as u16;
        let changes = self.phase_changes()?;
        let calendar = zone.map(|zone| TradingCalendar {
            zone,
            weekdays: 0b1_1111,
            periods: vec![TradingPeriod { open: 9 * 60, close }],
            opening_auction: auction,
            closing_auction: auction,
            offsets: if changes.is_empty() { offsets } else { Vec::new() },
            ..TradingCalendar::default()
        });
        Ok(Body::SetTradingHours(Box::new(SetTradingHours { market, changes, calendar, older_form: false })))
    }

    fn zone(&mut self) -> Result<Option<Text>> {
        self.eat("zone").then(|| self.next("a time zone").map(Text::cut)).transpose()
    }

    /// Returns Berlin's offsets of 2012. `outdated` stands for a database without the end of daylight saving time.
    fn offsets(&mut self) -> Vec<UtcOffset> {
        let summer = UtcOffset { from: 0, seconds: 7_200 };
        let winter = UtcOffset { from: 1_351_386_000, seconds: 3_600 };
        if self.eat("outdated") { vec![summer] } else { vec![summer, winter] }
    }

    fn edit_hours(&mut self) -> Result<Body> {
        let mut edit =
            EditTradingCalendar { market: self.known_market()?.id, zone: self.zone()?, ..Default::default() };
        if edit.zone.is_some() {
            edit.offsets = self.offsets();
        }
        while self.peek().is_some_and(|word| word != "as") {
            match self.next("a change")? {
                "holiday" => edit.add_holidays.push(self.day()?),
                "holidays" => edit.add_holidays.extend((self.day()?.0..=self.day()?.0).map(Day)),
                "no-holiday" => edit.remove_holidays.push(self.day()?),
                "early" => {
                    let day = self.day()?;
                    edit.early_closes.push(EarlyClose { day, close: 60 * self.decimal("an hour", 0)? as i32 });
                }
                "session" => {
                    let (day, open, close) = (self.day()?, self.decimal("an hour", 0)?, self.decimal("an hour", 0)?);
                    let periods = vec![TradingPeriod { open: 60 * open as i32, close: 60 * close as i32 }];
                    edit.one_off_sessions.push(OneOffSession { day, periods });
                }
                "no-session" => edit.remove_one_off_sessions.push(self.day()?),
                "until" => edit.last_day = Some(self.day()?),
                "renew" => edit.remove_last_day = true,
                other => return Err(format!("{other:?} is not understood")),
            }
        }
        Ok(Body::EditTradingCalendar(Box::new(edit)))
    }

    fn amend_order(&mut self) -> Result<Body> {
        let (account, order, market) = (self.known_account()?, self.order_ref()?, self.in_market()?);
        Ok(Body::AmendOrder(AmendOrder {
            account,
            order,
            quantity: self.number_after("to", market.base.scale)?.map(Quantity),
            price: self.number_after("@", market.places)?.map(Price),
            stop: self.number_after("stop", market.places)?.map(Price),
            older_form: false,
        }))
    }

    fn session_timer(&mut self) -> Result<Body> {
        let (account, session) = (self.known_account()?, SessionId(self.decimal("a session", 0)?));
        let seconds = self.decimal("seconds", 0)? as u32;
        let lease = if self.eat("lease") { Some(self.lease()?) } else { None };
        let renew_only = self.eat("renew-only");
        let held = self.eat("held");
        Ok(Body::CancelSessionAfter(CancelSessionAfter { account, session, seconds, lease, renew_only, held }))
    }

    /// Parses a lease's id: `7` if a client chose it, `client 7` or `anonymous 7`.
    pub(super) fn lease(&mut self) -> Result<LeaseId> {
        if self.eat("client") {
            return Ok(LeaseId::of_client(self.decimal("a lease", 0)?));
        }
        let is_anonymous = self.eat("anonymous");
        let id = self.decimal("a lease", 0)?;
        Ok(if is_anonymous { LeaseId::anonymous(id) } else { LeaseId(id) })
    }
}

/// Formats a time as the seconds since the start of the transcript.
pub fn time(at: Timestamp) -> String {
    let seconds = decimal(i128::from(at.0) - i128::from(START.0), 9);
    format!("{}s", seconds.trim_end_matches('0').trim_end_matches('.'))
}

/// Formats a price in a market's quote asset.
pub fn price(price: Price, market: MarketId, names: &Names) -> String {
    decimal(price.0.into(), names.market_symbol(market).1.places)
}

fn rates(rates: FeeRates) -> String {
    format!("maker {}bp, taker {}bp", decimal(rates.maker.0.into(), 2), decimal(rates.taker.0.into(), 2))
}

/// Formats an event of market administration. Returns `None` for any other event.
pub fn event(body: &EventBody, names: &Names) -> Option<String> {
    let symbol = |market| names.market_symbol(market).0;
    Some(match body {
        EventBody::MarketAmended(it) => format!("{} is amended", symbol(it.market)),
        EventBody::MarketDelisted(it) => format!("{} is delisted", symbol(it.market)),
        EventBody::FeeTierSet(it) => {
            let scope = it.market.map_or("all markets".to_owned(), symbol);
            format!("fee tier {} in {scope}: {}", it.tier, it.rates.map_or("none".to_owned(), rates))
        }
        EventBody::FeeTierAssigned(it) => {
            let tier = it.tier.map_or("no fee tier".to_owned(), |tier| format!("fee tier {tier}"));
            format!("{} has {tier}", names.account_name(it.account))
        }
        EventBody::SelfTradeGroupAssigned(it) => {
            let group = it.group.map_or("no self-trade group".to_owned(), |group| format!("self-trade group {group}"));
            format!("{} is in {group}", names.account_name(it.account))
        }
        EventBody::MarketSuspended(it) if it.suspended => format!("{} is suspended", symbol(it.market)),
        EventBody::MarketSuspended(it) => format!("{} is no longer suspended", symbol(it.market)),
        EventBody::ReferencePriceSet(it) => {
            format!("{} has the reference price {}", symbol(it.market), price(it.price, it.market, names))
        }
        EventBody::AuctionRulesSet(it) => format!("{} has auction rules", symbol(it.market)),
        EventBody::AuctionExtended(it) => {
            let outside = |outside| format!("{} is outside the bands", price(outside, it.market, names));
            let cause = it.price.map_or("random end".to_owned(), outside);
            let (until, next) = (time(it.until), word(&it.next_phase));
            format!("auction of {} is extended until {until}, {cause}, then {next}", symbol(it.market))
        }
        EventBody::TradingHoursSet(it) => match it.calendar.as_ref().filter(|calendar| !calendar.offsets.is_empty()) {
            Some(calendar) => {
                let until = calendar.last_day.map_or(String::new(), |day| format!(" until {}", day.0));
                let dates =
                    format!("holidays: {}, early closes: {}", calendar.holidays.len(), calendar.early_closes.len());
                format!("{} follows its calendar{until}, {dates}", symbol(it.market))
            }
            None => format!("{} has hours, changes: {}", symbol(it.market), it.changes.len()),
        },
        EventBody::SessionTimerSet(it) => {
            let state = it.at.map_or("is off".to_owned(), |at| format!("fires at {}", time(at)));
            let state = if it.held { "is held".to_owned() } else { state };
            let timer = it.lease.map_or("timer".to_owned(), lease_name);
            format!("{timer} of {} session {} {state}", names.account_name(it.account), it.session)
        }
        _ => return None,
    })
}

/// Writes the range of prices at which a market can trade now.
pub fn bands(ledger: &Ledger, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol).id;
    let range =
        ledger.band_range(market).map(|range| [*range.start(), *range.end()].map(|it| price(it, market, names)));
    write_lines(range.map(|range| range.join(" to ")), out);
}

/// Writes a market's trading day, and the kind of its current auction.
pub fn day(ledger: &Ledger, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol).id;
    let day = ledger.trading_day(market).map(|day| format!("day {}, trades after #{}", day.date.0, day.after));
    let auction = ledger.auction_kind(market).map(|kind| format!("{} auction", super::print::word(&kind)));
    write_lines(day.into_iter().chain(auction), out);
}

/// Writes a market's indicative auction result.
pub fn indication(ledger: &Ledger, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol);
    let line = ledger.indication(market.id).map(|it| {
        let [quantity, surplus] = [it.quantity.0.into(), it.surplus].map(|it| decimal(it, market.base.scale));
        format!("{quantity} @ {}, surplus {surplus}", price(it.price, market.id, names))
    });
    write_lines(line, out);
}

/// Writes a market's open orders, including waiting stop orders, with their current stop prices.
pub fn open_orders(ledger: &Ledger, symbol: &str, names: &Names, out: &mut String) {
    let market = names.market(symbol);
    let lines = ledger.market_open_orders(market.id).map(|order| {
        let label = names.command_label(order.client_order_id).unwrap_or(format!("#{}", order.id));
        let stop = ledger.stop_price(order.id).map(|stop| format!(", stop {}", price(stop, market.id, names)));
        let open = decimal(order.open.0.into(), market.base.scale);
        format!("{} {label}, open {open}{}", names.account_name(order.account), stop.unwrap_or_default())
    });
    write_lines(lines, out);
}

pub fn lease_name(lease: LeaseId) -> String {
    if lease.is_of_client() {
        return format!("lease client {}", lease.0 - LeaseId::of_client(0).0);
    }
    let kind = if lease.is_anonymous() { "anonymous " } else { "" };
    format!("lease {kind}{}", lease.0 & (u64::MAX >> 1))
}

/// Writes an account's running session timers and its leases.
pub fn timers(ledger: &Ledger, account: &str, names: &Names, out: &mut String) {
    let timers = ledger.session_timers(names.account(account)).map(|(session, at)| (format!("session {session}"), at));
    let leases = ledger.leases(names.account(account)).map(|(lease, _, at)| (lease_name(lease), at));
    write_lines(timers.chain(leases).map(|(name, at)| format!("{name} fires at {}", time(at))), out);
}

/// Writes the lines of a query's result, or `none`.
pub fn write_lines(lines: impl IntoIterator<Item = String>, out: &mut String) {
    let lines: Vec<String> = lines.into_iter().collect();
    let _ = writeln!(out, "  {}", if lines.is_empty() { "none".to_owned() } else { lines.join("\n  ") });
}

/// Writes the fee rates of an account's next order. `subject` is the account and the market.
pub fn fee_rates(ledger: &Ledger, subject: &str, names: &Names, out: &mut String) {
    let (account, symbol) = subject.split_once(' ').unwrap_or_default();
    let found = ledger.fee_rates(names.account(account), names.market(symbol).id);
    write_lines(found.map(rates), out);
}

/// Writes an account's positions by asset.
pub fn positions(ledger: &Ledger, account: &str, names: &Names, out: &mut String) {
    let lines = ledger.asset_positions(names.account(account), &Default::default()).into_iter().map(|it| {
        let (symbol, market) = names.market_symbol(it.market);
        let [realised, unrealised, fees] =
            [it.realised, it.unrealised, it.fees].map(|it| decimal(it, market.quote.scale));
        let mark = it.mark.map_or("none".to_owned(), |mark| price(mark, it.market, names));
        let (quantity, average) =
            (decimal(it.quantity.into(), market.base.scale), decimal(it.average_price, market.places));
        let average = if it.is_estimate { format!("{average} (estimate)") } else { average };
        format!(
            "{quantity} {symbol} @ {average}, mark {mark}, realised {realised}, unrealised {unrealised}, fees {fees}"
        )
    });
    write_lines(lines, out);
}
