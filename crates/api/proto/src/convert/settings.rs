//! Converts between the settings that a request clears and those that its command keeps. Together they are the settings
//! that are zero, false or empty.

use super::prelude::*;
use pb::command::Body as Wire;

/// Declares the conversions between a mask and the flags of `ClearedSettings`.
macro_rules! flags {
    ($($flag:ident: $setting:ident,)*) => {
        fn mask_of(clear: &pb::ClearedSettings) -> u64 {
            0 $(| if clear.$flag { Setting::$setting.bit() } else { 0 })*
        }

        const fn flags_of(mask: u64) -> pb::ClearedSettings {
            pb::ClearedSettings { all: false, $($flag: Setting::$setting.is_in(mask),)* }
        }
    };
}

flags! {
    allowed: Allowed,
    credit_limit: CreditLimit,
    order_max: OrderMax,
    open_max: OpenMax,
    position_max: PositionMax,
    static_band: StaticBand,
    dynamic_band: DynamicBand,
    auction_seconds: AuctionSeconds,
    extension_seconds: ExtensionSeconds,
    extensions_max: ExtensionsMax,
    random_end_seconds: RandomEndSeconds,
    nearest_limit: NearestLimit,
    maker_fee: MakerFee,
    taker_fee: TakerFee,
    unit_fees: UnitFees,
    traded_max: TradedMax,
    net_max: NetMax,
    block_ms: BlockMs,
    commands_per_second: CommandsPerSecond,
    reads_per_second: ReadsPerSecond,
    safety_stock: SafetyStock,
    reorder_point: ReorderPoint,
    maximum: Maximum,
    from_location_id: FromLocation,
    lead_days: LeadDays,
    lot_rule: LotRule,
    standard_cost: StandardCost,
    phantom: Phantom,
    lot_tracked: LotTracked,
    seconds_per_day: SecondsPerDay,
    days: Days,
    holidays: Holidays,
}

/// Declares the accessors of the field `clear`, for the commands that have it.
macro_rules! commands {
    ($($command:ident: $field:ident,)*) => {
        /// Returns a command's field `clear` and its path, if the command has one.
        #[inline]
        pub fn clear_field(wire: &mut Wire) -> Option<(&mut Option<pb::ClearedSettings>, &'static str)> {
            match wire {
                $(Wire::$command(it) => Some((&mut it.clear, concat!(stringify!($field), ".clear"))),)*
                _ => None,
            }
        }

        #[inline]
        fn clear_of(wire: &Wire) -> Option<(&pb::ClearedSettings, &'static str)> {
            match wire {
                $(Wire::$command(it) => Some((it.clear.as_ref()?, concat!(stringify!($field), ".clear"))),)*
                _ => None,
            }
        }
    };
}

commands! {
    SetAccountAsset: set_account_asset,
    SetTradingLimits: set_trading_limits,
    SetPriceBands: set_price_bands,
    SetAuctionRules: set_auction_rules,
    SetFeeTier: set_fee_tier,
    SetQuoteProtection: set_quote_protection,
    SetRateLimits: set_rate_limits,
    SetStockPolicy: set_stock_policy,
    SetWorkCentre: set_work_centre,
    SetCalendar: set_calendar,
    DefineItem: define_item,
    SetTradingHours: set_trading_hours,
}

/// Returns the mask of the settings that a command keeps. `body` is the conversion of `wire`.
#[inline]
pub(super) fn kept(wire: &Wire, body: &Body) -> Validated<u64> {
    let Some((clear, field)) = clear_of(wire).filter(|(clear, _)| !clear.all) else { return Ok(0) };
    let (cleared, zeros) = (mask_of(clear), body.zero_settings());
    forbid(cleared & !zeros != 0, field, "names a setting that the command also sets, or does not have")?;
    // A message that is present replaces the setting, even if it is empty.
    let given = match wire {
        Wire::SetFeeTier(set) if set.unit_fees.is_some() => Setting::UnitFees.bit(),
        Wire::DefineItem(new) if new.lot_rule.is_some() => Setting::LotRule.bit(),
        _ => 0,
    };
    Ok(zeros & !cleared & !given)
}

/// Sets the field that [`kept`] reads.
pub(super) fn set_clear(wire: &mut Wire, command: &Command) {
    let kept = command.kept_settings();
    if let Some((clear, _)) = clear_field(wire).filter(|_| kept != 0) {
        *clear = Some(flags_of(command.body.zero_settings() & !kept));
    }
}
