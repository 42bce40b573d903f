//! Converts between the settings that a request clears and those that its command keeps. Together they are the settings
//! that are zero or false.

use super::prelude::*;
use pb::command::Body as Wire;

/// Returns the mask of the settings that a command keeps. `body` is the conversion of `wire`.
#[inline]
pub(super) fn kept(wire: &Wire, body: &Body) -> Validated<u32> {
    let (field, clear) = match wire {
        Wire::SetAccountAsset(pb::SetAccountAsset { clear: Some(clear), .. }) => ("set_account_asset.clear", clear),
        Wire::SetTradingLimits(pb::SetTradingLimits { clear: Some(clear), .. }) => ("set_trading_limits.clear", clear),
        Wire::SetPriceBands(pb::SetPriceBands { clear: Some(clear), .. }) => ("set_price_bands.clear", clear),
        _ => return Ok(0),
    };
    let cleared = Setting::mask(&[
        (Setting::Allowed, clear.allowed),
        (Setting::CreditLimit, clear.credit_limit),
        (Setting::OrderMax, clear.order_max),
        (Setting::OpenMax, clear.open_max),
        (Setting::PositionMax, clear.position_max),
        (Setting::StaticBand, clear.static_band),
        (Setting::DynamicBand, clear.dynamic_band),
        (Setting::AuctionSeconds, clear.auction_seconds),
    ]);
    let zeros = body.zero_settings();
    forbid(cleared & !zeros != 0, field, "names a setting that the command also sets, or does not have")?;
    Ok(zeros & !cleared)
}

/// Sets the field that [`kept`] reads.
pub(super) fn set_clear(wire: &mut Wire, command: &Command) {
    let clear = match wire {
        Wire::SetAccountAsset(set) => &mut set.clear,
        Wire::SetTradingLimits(set) => &mut set.clear,
        Wire::SetPriceBands(set) => &mut set.clear,
        _ => return,
    };
    let kept = command.kept_settings();
    let cleared = command.body.zero_settings() & !kept;
    *clear = (kept != 0).then(|| pb::ClearedSettings {
        allowed: Setting::Allowed.is_in(cleared),
        credit_limit: Setting::CreditLimit.is_in(cleared),
        order_max: Setting::OrderMax.is_in(cleared),
        open_max: Setting::OpenMax.is_in(cleared),
        position_max: Setting::PositionMax.is_in(cleared),
        static_band: Setting::StaticBand.is_in(cleared),
        dynamic_band: Setting::DynamicBand.is_in(cleared),
        auction_seconds: Setting::AuctionSeconds.is_in(cleared),
    });
}
