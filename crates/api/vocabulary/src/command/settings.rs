//! The settings that a command can omit, so that they keep their values.
//!
//! [`Annotations::kept`](super::Annotations::kept) lists them. The ledger fills in their current values before it checks
//! and executes the command, so the event has the resulting values.

use super::{Body, Command};

/// A setting that a command can keep. It has the name of its field. Its number is its bit in the log, so never reuse one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "the commands describe their fields")]
pub enum Setting {
    Allowed = 0,
    CreditLimit = 1,
    OrderMax = 2,
    OpenMax = 3,
    PositionMax = 4,
    StaticBand = 5,
    DynamicBand = 6,
    AuctionSeconds = 7,
    ExtensionSeconds = 8,
    ExtensionsMax = 9,
    RandomEndSeconds = 10,
    NearestLimit = 11,
    Seed = 12,
    MakerFee = 13,
    TakerFee = 14,
    UnitFees = 15,
    WindowMs = 16,
    TradedMax = 17,
    NetMax = 18,
    BlockMs = 19,
    CommandsPerSecond = 20,
    ReadsPerSecond = 21,
    SafetyStock = 22,
    ReorderPoint = 23,
    Maximum = 24,
    FromLocation = 25,
    LeadDays = 26,
    LotRule = 27,
    StandardCost = 28,
    Phantom = 29,
    LotTracked = 30,
    SecondsPerDay = 31,
    Days = 32,
    Holidays = 33,
}

impl Setting {
    /// The feature level from which a command can keep settings.
    pub const KEPT_SINCE: u32 = 5;

    /// Returns the setting's bit in a mask.
    #[must_use]
    pub const fn bit(self) -> u64 {
        1 << (self as u32)
    }

    /// Returns whether a mask has this setting.
    #[must_use]
    pub const fn is_in(self, mask: u64) -> bool {
        mask & self.bit() != 0
    }
}

/// One pass over the settings of a command.
struct Merge {
    kept: u64,
    zeros: u64,
}

impl Merge {
    fn field<T: Clone + Default + PartialEq>(&mut self, setting: Setting, field: &mut T, current: &T) {
        if *field == T::default() {
            self.zeros |= setting.bit();
        }
        if setting.is_in(self.kept) {
            field.clone_from(current);
        }
    }
}

/// Merges fields, which are written as `Setting: path`, between two values of one type.
macro_rules! merge {
    ($merge:ident, $new:expr, $current:expr; $($setting:ident: $($field:ident).+),+) => {{
        $($merge.field(Setting::$setting, &mut $new.$($field).+, &$current.$($field).+);)+
    }};
}

impl Body {
    /// Returns the mask of the command's settings that are zero, false or empty. Only those can be kept.
    #[must_use]
    pub fn zero_settings(&self) -> u64 {
        self.clone().keep_settings(0, self)
    }

    /// Copies the settings in the mask `kept` from `current`, which is a command of the same kind. Returns the
    /// [`Self::zero_settings`] from before.
    pub fn keep_settings(&mut self, kept: u64, current: &Self) -> u64 {
        let mut merge = Merge { kept, zeros: 0 };
        match (self, current) {
            (Self::SetAccountAsset(new), Self::SetAccountAsset(old)) => {
                merge!(merge, new, old; Allowed: allowed, CreditLimit: credit_limit);
            }
            (Self::SetTradingLimits(new), Self::SetTradingLimits(old)) => {
                merge!(merge, new.limits, old.limits; OrderMax: order_max, OpenMax: open_max, PositionMax: position_max);
            }
            (Self::SetPriceBands(new), Self::SetPriceBands(old)) => merge!(merge, new.bands, old.bands;
                StaticBand: static_band, DynamicBand: dynamic_band, AuctionSeconds: auction_seconds),
            (Self::SetAuctionRules(new), Self::SetAuctionRules(old)) => merge!(merge, new, old;
                ExtensionSeconds: rules.extension_seconds, ExtensionsMax: rules.extensions_max,
                RandomEndSeconds: rules.random_end_seconds, NearestLimit: rules.nearest_limit, Seed: seed),
            (Self::SetFeeTier(new), Self::SetFeeTier(old)) => {
                let Some(rates) = &mut new.rates else { return 0 };
                merge!(merge, rates, old.rates.unwrap_or_default(); MakerFee: maker, TakerFee: taker);
                merge!(merge, new, old; UnitFees: unit_fees);
            }
            (Self::SetQuoteProtection(new), Self::SetQuoteProtection(old)) => merge!(merge, new, old;
                WindowMs: window_ms, TradedMax: traded_max, NetMax: net_max, BlockMs: block_ms),
            (Self::SetRateLimits(new), Self::SetRateLimits(old)) => merge!(merge, new.limits, old.limits;
                CommandsPerSecond: commands_per_second, ReadsPerSecond: reads_per_second),
            (Self::SetStockPolicy(new), Self::SetStockPolicy(old)) => {
                let Some(policy) = &mut new.policy else { return 0 };
                merge!(merge, policy, old.policy.unwrap_or_default(); SafetyStock: safety_stock,
                    ReorderPoint: reorder_point, Maximum: maximum, FromLocation: from, LeadDays: lead_days);
            }
            (Self::SetWorkCentre(new), Self::SetWorkCentre(old)) => {
                let Some(capacity) = &mut new.capacity else { return 0 };
                merge!(merge, capacity, old.capacity.clone().unwrap_or_default(); SecondsPerDay: seconds_per_day, Days: days);
            }
            (Self::SetCalendar(new), Self::SetCalendar(old)) => merge!(merge, new, old; Holidays: holidays),
            (Self::DefineItem(new), Self::DefineItem(old)) => merge!(merge, new, old;
                LeadDays: lead_days, LotRule: lot_rule, SafetyStock: safety_stock, ReorderPoint: reorder_point,
                StandardCost: standard_cost, Phantom: phantom, LotTracked: lot_tracked),
            _ => {}
        }
        merge.zeros
    }
}

impl Command {
    /// Returns the mask of the settings that keep their values.
    #[must_use]
    #[inline]
    pub fn kept_settings(&self) -> u64 {
        self.annotations.as_ref().map_or(0, |annotations| annotations.kept)
    }
}
