//! Models the settings that a command keeps.

use counterfoil_core::command::{Body, Command, Setting};
use counterfoil_core::types::Amount;

use super::Model;

impl Model {
    /// Returns the command that states every setting.
    pub(super) fn with_kept_settings(&self, command: &Command) -> Command {
        let keeps = |setting: Setting| setting.is_in(command.kept_settings());
        let mut merged = command.clone();
        match &mut merged.body {
            Body::SetAccountAsset(set) => {
                let old = self.balance(set.account, set.asset);
                if keeps(Setting::Allowed) {
                    set.allowed = old.allowed || self.accounts.get(&set.account).is_some_and(|it| !it.restricted);
                }
                if keeps(Setting::CreditLimit) && set.may_issue != Some(true) {
                    set.credit_limit = Amount(i64::try_from(old.credit).expect("a limit that a command set"));
                }
            }
            Body::SetTradingLimits(set) => {
                let old = self.limits.get(&(set.account, set.asset)).copied().unwrap_or_default();
                let pick = |setting: Setting, old: Amount, new: Amount| if keeps(setting) { old } else { new };
                set.limits.order_max = pick(Setting::OrderMax, old.order_max, set.limits.order_max);
                set.limits.open_max = pick(Setting::OpenMax, old.open_max, set.limits.open_max);
                set.limits.position_max = pick(Setting::PositionMax, old.position_max, set.limits.position_max);
            }
            Body::SetPriceBands(set) => {
                let old = self.bands.get(&set.market).copied().unwrap_or_default();
                let pick = |setting: Setting, old: u32, new: u32| if keeps(setting) { old } else { new };
                let new = &mut set.bands;
                new.static_band = pick(Setting::StaticBand, old.static_band, new.static_band);
                new.dynamic_band = pick(Setting::DynamicBand, old.dynamic_band, new.dynamic_band);
                new.auction_seconds = pick(Setting::AuctionSeconds, old.auction_seconds, new.auction_seconds);
            }
            _ => {}
        }
        merged
    }
}
