//! Validation and conversion of market schedules, price bands, trading limits and the trades of market data.

use super::event::{self, unsigned};
use super::shape::{account, amount_or_zero, asset, market, required_enum};
use super::{Invalid, Reason, wire_number};
use crate::v1 as pb;
use counterfoil_core::command::{
    PhaseChange, PriceBands, SetMarketSchedule, SetPriceBands, SetTradingLimits, TradingLimits,
};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Phase, Sequence, Side, Timestamp};

type Validated<T> = Result<T, Invalid>;

/// Validates and converts a market's schedule.
///
/// # Errors
/// Returns [`Invalid`] if there are too many changes or their times are not strictly ascending.
pub fn set_schedule(wire: &pb::SetMarketSchedule) -> Validated<Box<SetMarketSchedule>> {
    if wire.changes.len() > SetMarketSchedule::CHANGES_MAX {
        let message = format!("must have at most {} items", SetMarketSchedule::CHANGES_MAX);
        return Err(Invalid::new("changes", Reason::TooMany, message));
    }
    let change = |wire: &pb::PhaseChange| {
        Ok(PhaseChange { at: Timestamp(wire.time), phase: required_enum(wire.phase, Phase::from_number, "phase")? })
    };
    let changes: Validated<Vec<PhaseChange>> = wire.changes.iter().map(change).collect();
    let changes = changes.map_err(|error| error.within("changes"))?;
    if !changes.is_sorted_by(|one, next| one.at < next.at) {
        return Err(Invalid::not_allowed("changes", "must be in strictly ascending order of time"));
    }
    Ok(Box::new(SetMarketSchedule { market: market(wire.market_id, "market_id")?, changes }))
}

/// Validates and converts a market's price bands.
///
/// # Errors
/// Returns [`Invalid`] if a value is too large.
pub fn set_price_bands(wire: &pb::SetPriceBands) -> Validated<SetPriceBands> {
    let bands = wire.bands.unwrap_or_default();
    for (value, most, field) in [
        (bands.static_band, PriceBands::UNIT, "bands.static_band"),
        (bands.dynamic_band, PriceBands::UNIT, "bands.dynamic_band"),
        (bands.auction_seconds, PriceBands::SECONDS_MAX, "bands.auction_seconds"),
    ] {
        if value > most {
            return Err(Invalid::new(field, Reason::OutOfRange, format!("must be at most {most}")));
        }
    }
    let pb::PriceBands { static_band, dynamic_band, auction_seconds } = bands;
    let bands = PriceBands { static_band, dynamic_band, auction_seconds };
    Ok(SetPriceBands { market: market(wire.market_id, "market_id")?, bands })
}

/// Validates and converts an account's trading limits.
///
/// # Errors
/// Returns [`Invalid`] if an id is missing or a limit is too large.
pub fn set_trading_limits(wire: &pb::SetTradingLimits) -> Validated<SetTradingLimits> {
    let limits = wire.limits.unwrap_or_default();
    let limits = TradingLimits {
        order_max: amount_or_zero(limits.order_max, "limits.order_max")?,
        open_max: amount_or_zero(limits.open_max, "limits.open_max")?,
        position_max: amount_or_zero(limits.position_max, "limits.position_max")?,
    };
    Ok(SetTradingLimits {
        account: account(wire.account_id, "account_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        limits,
    })
}

/// Converts trading limits to protobuf.
#[must_use]
pub fn trading_limits(set: &SetTradingLimits) -> pb::SetTradingLimits {
    let TradingLimits { order_max, open_max, position_max } = set.limits;
    let [order_max, open_max, position_max] = [order_max, open_max, position_max].map(unsigned);
    let limits = pb::TradingLimits { order_max, open_max, position_max };
    let limits = (set.limits != TradingLimits::default()).then_some(limits);
    pb::SetTradingLimits { account_id: set.account.0, asset_id: set.asset.0, limits }
}

/// Converts price bands to protobuf. Returns `None` if all fields are zero.
#[must_use]
pub fn price_bands(bands: PriceBands) -> Option<pb::PriceBands> {
    let PriceBands { static_band, dynamic_band, auction_seconds } = bands;
    (bands != PriceBands::default()).then_some(pb::PriceBands { static_band, dynamic_band, auction_seconds })
}

/// Converts a scheduled phase change to protobuf.
#[must_use]
pub fn phase_change(change: PhaseChange) -> pb::PhaseChange {
    pb::PhaseChange { time: change.at.0, phase: wire_number!(change.phase) }
}

/// Converts a book trade, or a correction of one, to protobuf. Returns `None` for any other event.
#[must_use]
pub fn book_trade(sequence: Sequence, time: Timestamp, body: &EventBody) -> Option<pb::Trade> {
    let settled = match body {
        EventBody::Trade(trade) => return Some(event::trade(sequence, time, trade)),
        EventBody::TradeSettled(settled) => settled,
        _ => return None,
    };
    let (terms, taker_side) = (settled.terms, settled.taker_side?);
    let buyer = (settled.buy_order.0, terms.buyer.0, terms.fees.buyer.0);
    let seller = (settled.sell_order.0, terms.seller.0, terms.fees.seller.0);
    let ((taker_order_id, taker_account_id, taker_fee), (maker_order_id, maker_account_id, maker_fee)) =
        if taker_side == Side::Buy { (buyer, seller) } else { (seller, buyer) };
    Some(pb::Trade {
        trade_id: sequence.0,
        market_id: terms.market.0,
        price: terms.price.0,
        quantity: terms.quantity.0,
        notional: unsigned(terms.notional),
        taker_side: wire_number!(taker_side),
        maker_order_id,
        maker_account_id,
        taker_order_id,
        taker_account_id,
        maker_fee,
        taker_fee,
        time: time.0,
        corrects_trade_id: settled.corrects.0,
        ..pb::Trade::default()
    })
}
