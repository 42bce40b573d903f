//! The settings that a command can omit, so that they keep their values.
//!
//! [`Annotations::kept`](super::Annotations::kept) lists them. The ledger fills in their current values before it checks
//! and executes the command, so the event has the resulting values.

use super::{Body, Command};

/// A setting that a command can keep. Its number is its bit in the log, so never reuse one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Setting {
    /// Whether an account may receive an asset.
    Allowed = 0,
    /// An account's credit limit.
    CreditLimit = 1,
    /// The trading limit of one order.
    OrderMax = 2,
    /// The trading limit of all reservations.
    OpenMax = 3,
    /// The trading limit of a position.
    PositionMax = 4,
    /// A market's static price band.
    StaticBand = 5,
    /// A market's dynamic price band.
    DynamicBand = 6,
    /// The duration of the auction that a breach of a band starts.
    AuctionSeconds = 7,
}

impl Setting {
    /// The feature level from which a command can keep settings.
    pub const KEPT_SINCE: u32 = 5;

    /// Returns the mask of the settings whose flag is true.
    #[must_use]
    pub fn mask(flags: &[(Self, bool)]) -> u32 {
        flags.iter().fold(0, |mask, &(setting, flag)| mask | (u32::from(flag) << (setting as u32)))
    }

    /// Returns whether a mask has this setting.
    #[must_use]
    pub const fn is_in(self, mask: u32) -> bool {
        mask & (1 << (self as u32)) != 0
    }
}

impl Body {
    /// Returns the mask of the command's settings that are zero or false. Only those can be kept.
    #[must_use]
    pub fn zero_settings(&self) -> u32 {
        match self {
            Self::SetAccountAsset(set) => {
                Setting::mask(&[(Setting::Allowed, !set.allowed), (Setting::CreditLimit, set.credit_limit.0 == 0)])
            }
            Self::SetTradingLimits(set) => Setting::mask(&[
                (Setting::OrderMax, set.limits.order_max.0 == 0),
                (Setting::OpenMax, set.limits.open_max.0 == 0),
                (Setting::PositionMax, set.limits.position_max.0 == 0),
            ]),
            Self::SetPriceBands(set) => Setting::mask(&[
                (Setting::StaticBand, set.bands.static_band == 0),
                (Setting::DynamicBand, set.bands.dynamic_band == 0),
                (Setting::AuctionSeconds, set.bands.auction_seconds == 0),
            ]),
            _ => 0,
        }
    }
}

impl Command {
    /// Returns the mask of the settings that keep their values.
    #[must_use]
    #[inline]
    pub fn kept_settings(&self) -> u32 {
        self.annotations.as_ref().map_or(0, |annotations| annotations.kept)
    }
}
