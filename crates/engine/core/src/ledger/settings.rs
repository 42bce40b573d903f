//! Fills in the settings that a command keeps, so that its permission check and its handler see the resulting values.

use super::Ledger;
use crate::command::{Body, Command, Setting};
use crate::types::Amount;

fn keep<T>(kept: u32, setting: Setting, field: &mut T, current: T) {
    if setting.is_in(kept) {
        *field = current;
    }
}

impl Ledger {
    /// Returns a copy of the command with the current value of each setting that it keeps.
    #[cold]
    pub(super) fn with_kept_settings(&self, command: &Command) -> Command {
        let kept = command.kept_settings();
        let mut merged = command.clone();
        match &mut merged.body {
            Body::SetAccountAsset(set) => {
                let balance = self.balance(set.account, set.asset);
                let is_allowed =
                    self.account(set.account).is_some_and(|it| !it.restricted) || balance.is_some_and(|it| it.allowed);
                // The right to issue replaces a credit limit.
                let limit = balance.filter(|_| set.may_issue != Some(true)).map_or(Amount(0), |it| it.credit_limit);
                keep(kept, Setting::Allowed, &mut set.allowed, is_allowed);
                keep(kept, Setting::CreditLimit, &mut set.credit_limit, limit);
            }
            Body::SetTradingLimits(set) => {
                let current = self.trading_limits(set.account).find(|it| it.asset == set.asset);
                let current = current.map(|it| it.limits).unwrap_or_default();
                keep(kept, Setting::OrderMax, &mut set.limits.order_max, current.order_max);
                keep(kept, Setting::OpenMax, &mut set.limits.open_max, current.open_max);
                keep(kept, Setting::PositionMax, &mut set.limits.position_max, current.position_max);
            }
            Body::SetPriceBands(set) => {
                let current = self.market(set.market).map(|it| it.bands).unwrap_or_default();
                keep(kept, Setting::StaticBand, &mut set.bands.static_band, current.static_band);
                keep(kept, Setting::DynamicBand, &mut set.bands.dynamic_band, current.dynamic_band);
                keep(kept, Setting::AuctionSeconds, &mut set.bands.auction_seconds, current.auction_seconds);
            }
            _ => {}
        }
        merged
    }
}
