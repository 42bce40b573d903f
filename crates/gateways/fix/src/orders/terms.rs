//! Converts the fields of a NewOrderSingle or an OrderCancelReplaceRequest to the ledger's order terms.

use counterfoil_client::api::new_order::Pricing;
use counterfoil_client::api::{self, Rejection, SelfTradePrevention, Side, TimeInForce};
use counterfoil_proto::convert;

use super::failure::{Failure, RequestError, invalid};
use super::lookup::Lookup;
use super::order::{BASIS_POINT_SCALE, Order};
use crate::codec::{Decimal, Message, Timestamp};
use crate::config::SessionConfig;
use crate::instruments::{self, Instrument};
use crate::tags;

/// Side(54) of a short sale.
const SELL_SHORT: &str = "5";
const MILLISECOND: u64 = 1_000_000;
const DAY_NANOSECONDS: u64 = 86_400_000_000_000;
/// The ledger's rates are in millionths.
const RATE_UNIT: u128 = 1_000_000;

/// Returns Side(54), which is unspecified if the tag is missing.
pub fn side(request: &Message) -> Result<Side, Failure> {
    match request.get(tags::SIDE) {
        None => Ok(Side::Unspecified),
        Some("1") => Ok(Side::Buy),
        Some("2" | SELL_SHORT) => Ok(Side::Sell),
        Some(_) => Err(invalid("Side(54) must be 1 (buy), 2 (sell) or 5 (sell short)")),
    }
}

/// Returns the Side(54) of a mass request. The ledger cannot select short sales, and must not select all sales instead.
pub fn side_filter(request: &Message) -> Result<Side, Failure> {
    match request.get(tags::SIDE) {
        None | Some("1" | "2") => side(request),
        Some(_) => Err(invalid("Side(54) must be 1 (buy) or 2 (sell, including short sales)")),
    }
}

fn positive(text: &str, tag: u32, scale: u32) -> Result<u64, Failure> {
    let units = Decimal::units(text, scale).filter(|units| (1..=i64::MAX.cast_unsigned()).contains(units));
    units.ok_or_else(|| {
        let rule =
            format!("tag {tag} must be a positive multiple of {}, below 2^63 times that step", Decimal(1, scale));
        if tag == tags::ORDER_QTY { Failure::InvalidQuantity(rule) } else { invalid(rule) }
    })
}

fn amount(request: &Message, tag: u32, scale: u32) -> Result<Option<u64>, Failure> {
    request.get(tag).map(|text| positive(text, tag, scale)).transpose()
}

/// Parses an order's terms, without its account. `pricing` is `None` for a market order that has neither a worst
/// price nor a budget.
pub fn parse(request: &Message, instrument: &Instrument) -> Result<api::NewOrder, Failure> {
    // Equity clients send the currency of the price, and foreign exchange clients send that of the quantity.
    if request.get(tags::CURRENCY).is_some_and(|code| code != instrument.currency && code != instrument.base_code) {
        return Err(invalid("Currency(15) must be the market's quote or base asset"));
    }
    let quantity = |tag| amount(request, tag, instrument.quantity_scale).map(Option::unwrap_or_default);
    let ord_type = request.get(tags::ORD_TYPE).unwrap_or_default();
    let mut terms = api::NewOrder {
        market_id: instrument.market_id,
        side: side(request)?.into(),
        short_sale: request.get(tags::SIDE) == Some(SELL_SHORT),
        quantity: quantity(tags::ORDER_QTY)?,
        pricing: pricing(request, ord_type, instrument)?,
        time_in_force: time_in_force(request, ord_type)?.into(),
        expires_at: expiry(request)?,
        self_trade_prevention: self_trade_prevention(request)?.into(),
        stop_price: amount(request, tags::STOP_PX, instrument.price_scale)?.unwrap_or_default(),
        display_quantity: quantity(tags::MAX_FLOOR)?,
        ..api::NewOrder::default()
    };
    let mut trails = false;
    for instruction in request.get(tags::EXEC_INST).unwrap_or_default().split_whitespace() {
        match instruction {
            "6" => terms.post_only = true,
            "a" => trails = true,
            _ => return Err(invalid("ExecInst(18) supports only 6 (post-only) and a (trailing stop)")),
        }
    }
    match (ord_type, terms.stop_price, trails, request.get(tags::PEG_OFFSET_VALUE)) {
        ("1" | "2", 0, false, None) | ("3" | "4", 1.., false, None) => {}
        ("P" | "4", 0, true, Some(offset)) => set_trail(&mut terms, request, offset, instrument.price_scale)?,
        ("1" | "2" | "3" | "4", _, false, None) => {
            return Err(invalid("StopPx(99) is required for stop orders, and only for them"));
        }
        _ => return Err(invalid("a trailing stop has OrdType P or 4, ExecInst a, PegOffsetValue and no StopPx")),
    }
    Ok(terms)
}

fn pricing(request: &Message, ord_type: &str, instrument: &Instrument) -> Result<Option<Pricing>, Failure> {
    let price = amount(request, tags::PRICE, instrument.price_scale)?;
    match (ord_type, price, amount(request, tags::CASH_ORDER_QTY, instrument.money_scale)?) {
        ("1", None, Some(budget)) => Ok(Some(Pricing::QuoteBudget(budget))),
        (_, _, Some(_)) => Err(invalid("CashOrderQty(152) requires a market order without Price(44)")),
        ("1" | "3" | "P", price, _) => Ok(price.map(Pricing::WorstPrice)),
        ("2" | "4", Some(price), _) => Ok(Some(Pricing::LimitPrice(price))),
        ("2" | "4", None, _) => Err(invalid("a limit order requires Price(44)")),
        _ => Err(invalid("OrdType(40) must be 1, 2, 3, 4 or P")),
    }
}

fn time_in_force(request: &Message, ord_type: &str) -> Result<TimeInForce, Failure> {
    Ok(match request.get(tags::TIME_IN_FORCE).unwrap_or("0") {
        // A market order never rests in continuous trading.
        "0" | "1" if ord_type == "1" => TimeInForce::ImmediateOrCancel,
        "0" => TimeInForce::Day,
        "1" => TimeInForce::GoodTillCancel,
        "3" => TimeInForce::ImmediateOrCancel,
        "4" => TimeInForce::FillOrKill,
        "6" => TimeInForce::GoodTillDate,
        "2" => TimeInForce::AtTheOpen,
        "7" => TimeInForce::AtTheClose,
        "B" => TimeInForce::GoodForAuction,
        _ => return Err(invalid("TimeInForce(59) must be 0, 1, 2, 3, 4, 6, 7 or B")),
    })
}

fn expiry(request: &Message) -> Result<u64, Failure> {
    let time = request.get(tags::EXPIRE_TIME).and_then(Timestamp::parse);
    let date = request.get(tags::EXPIRE_DATE).and_then(Timestamp::parse_date);
    // A replace can omit any of these fields, because it cannot change them.
    let (is_dated, is_replace) = (request.get(tags::TIME_IN_FORCE) == Some("6"), request.msg_type() == "G");
    match (time, date) {
        (None, None) if is_replace || !is_dated => Ok(0),
        (Some(time), None) if is_replace || is_dated => Ok(time.0),
        (None, Some(date)) if is_replace || is_dated => Ok(date.0 + DAY_NANOSECONDS),
        _ => Err(invalid(
            "TimeInForce 6 requires exactly one of ExpireTime(126) and ExpireDate(432); other values allow neither",
        )),
    }
}

pub fn self_trade_prevention(request: &Message) -> Result<SelfTradePrevention, Failure> {
    Ok(match request.get(tags::SELF_MATCH_PREVENTION_INSTRUCTION).unwrap_or("1") {
        "1" => SelfTradePrevention::CancelNewest,
        "2" => SelfTradePrevention::CancelOldest,
        "3" => SelfTradePrevention::CancelBoth,
        "100" => SelfTradePrevention::Decrement,
        _ => return Err(invalid("SelfMatchPreventionInstruction(2964) must be 1, 2, 3 or 100")),
    })
}

/// Sets a trailing stop's distance. The offset's sign is ignored, because the side determines the direction.
fn set_trail(terms: &mut api::NewOrder, request: &Message, offset: &str, scale: u32) -> Result<(), Failure> {
    let distance = |scale| positive(offset.trim_start_matches('-'), tags::PEG_OFFSET_VALUE, scale);
    match request.get(tags::PEG_OFFSET_TYPE).unwrap_or("0") {
        "0" => terms.trail = distance(scale)?,
        "1" => terms.trail_rate = distance(BASIS_POINT_SCALE)?.try_into().unwrap_or(u32::MAX),
        _ => return Err(invalid("PegOffsetType(836) must be 0 (price) or 1 (basis points)")),
    }
    Ok(())
}

fn is_for_auction(terms: &api::NewOrder) -> bool {
    matches!(terms.time_in_force(), TimeInForce::GoodForAuction | TimeInForce::AtTheOpen | TimeInForce::AtTheClose)
}

/// Rejects a replacement that changes anything except the quantity, the price and the stop price.
pub fn check_replacement(request: &Message, order: &Order, new: &api::NewOrder) -> Result<(), Failure> {
    let old = &order.terms;
    // An at-the-open or at-the-close order from below feature level 4 is stored as a good-for-auction order.
    let is_adapted = old.time_in_force() == TimeInForce::GoodForAuction && is_for_auction(new);
    let changes = [
        (tags::SIDE, new.short_sale != old.short_sale),
        (tags::ORD_TYPE, request.get(tags::ORD_TYPE) != Some(order.ord_type())),
        (tags::TIME_IN_FORCE, new.time_in_force != old.time_in_force && !is_adapted),
        // Compare in milliseconds, because the client may repeat the time from a report, which has that precision.
        (tags::EXPIRE_TIME, new.expires_at / MILLISECOND != old.expires_at / MILLISECOND),
        (tags::EXPIRE_DATE, new.expires_at != old.expires_at),
        (tags::EXEC_INST, new.post_only != old.post_only),
        (tags::MAX_FLOOR, new.display_quantity != old.display_quantity),
        (tags::PEG_OFFSET_VALUE, (new.trail, new.trail_rate) != (old.trail, old.trail_rate)),
        (tags::SELF_MATCH_PREVENTION_INSTRUCTION, new.self_trade_prevention != old.self_trade_prevention),
        (tags::CASH_ORDER_QTY, true),
    ];
    match changes.into_iter().find(|(tag, differs)| *differs && request.get(*tag).is_some()) {
        Some((tag, _)) => Err(invalid(format!("tag {tag} cannot be changed; only OrderQty, Price and StopPx can"))),
        None => Ok(()),
    }
}

async fn market(lookup: &Lookup, market_id: u32) -> Result<api::Market, RequestError> {
    Ok(instruments::market(&lookup.client, api::get_market_request::Key::MarketId(market_id)).await?)
}

/// Moves the expiry of an order with ExpireDate(432) from the end of that date in UTC to the end of that trading date,
/// if the market has a calendar.
pub async fn expire_with_trading_date(lookup: &Lookup, terms: &mut api::NewOrder) -> Result<(), RequestError> {
    let Some(calendar) = market(lookup, terms.market_id).await?.calendar else { return Ok(()) };
    terms.expires_at = convert::trading_date_start(&calendar, terms.expires_at)
        .map_err(|error| invalid(format!("ExpireDate(432) requires the market's calendar, but {error}")))?;
    Ok(())
}

/// Returns the protection of a market order that states no worst price.
pub fn protection_rate(config: &SessionConfig) -> u32 {
    u32::from(config.market_protection_percent) * (RATE_UNIT / 100) as u32
}

/// Returns a new worst price for a stop order that was entered with a worst price, and so has no protection rate.
pub async fn protection_price(lookup: &Lookup, terms: &api::NewOrder) -> Result<u64, RequestError> {
    let tick = u128::from(market(lookup, terms.market_id).await?.tick.max(1));
    let reference = u128::from(terms.stop_price);
    let distance = reference * u128::from(protection_rate(&lookup.config)) / RATE_UNIT;
    let is_buy = terms.side() == Side::Buy;
    let ticks = if is_buy { (reference + distance) / tick } else { reference.saturating_sub(distance).div_ceil(tick) };
    u64::try_from(ticks.max(1) * tick).map_err(|_| Rejection::Overflow.into())
}
