//! Fee tiers: named fee rates that replace a market's own rates for the accounts that are assigned to them.

use std::collections::{BTreeMap, BTreeSet};

use super::hooks::VenueHooks;
use crate::base::{Context, LedgerOf, MarketTierKey, TermsKey};
use crate::command::{AssignFeeTier, FeeRates, FeeSchedule, SetFeeTier, UnitFees};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::types::{AccountId, Code, MarketId};

/// The maximum number of rate entries across all tiers. The limit exists because a single response lists them all.
const TIER_RATES_MAX: usize = 1 << 14;

/// The fee tiers and their accounts. A tier exists while it has rates.
#[derive(Debug, Default)]
pub(super) struct FeeTiers {
    rates: BTreeMap<(Code, Option<MarketId>), FeeSchedule>,
    of_account: BTreeMap<AccountId, Code>,
    accounts: BTreeSet<(Code, AccountId)>,
}

impl FeeTiers {
    /// Returns whether any account is assigned to a tier.
    #[inline]
    pub(super) fn are_assigned(&self) -> bool {
        !self.of_account.is_empty()
    }

    /// Returns the rates that an account's tier has for a market.
    fn rates_of(&self, account: AccountId, market: MarketId) -> Option<FeeSchedule> {
        let tier = *self.of_account.get(&account)?;
        self.rates.get(&(tier, Some(market))).or_else(|| self.rates.get(&(tier, None))).copied()
    }

    /// Returns the markets for which a tier has rates.
    fn markets(&self, tier: Code) -> impl Iterator<Item = Option<MarketId>> {
        self.rates.range((tier, None)..=(tier, Some(MarketId(u32::MAX)))).map(|((_, market), _)| *market)
    }

    fn set_rates(&mut self, tier: Code, market: Option<MarketId>, rates: FeeSchedule) -> Result<(), Rejection> {
        rates.check()?;
        if market.is_none() && rates.unit_fees != UnitFees::default() {
            return Err(Rejection::FeeOutOfRange);
        }
        if self.rates.len() >= TIER_RATES_MAX && !self.rates.contains_key(&(tier, market)) {
            return Err(Rejection::FeeTiersAboveMax);
        }
        self.rates.insert((tier, market), rates);
        Ok(())
    }

    fn remove_rates(&mut self, tier: Code, market: Option<MarketId>) -> Result<(), Rejection> {
        if !self.rates.contains_key(&(tier, market)) {
            return Err(Rejection::UnknownFeeTier);
        }
        let has_accounts = self.accounts.range((tier, AccountId(0))..=(tier, AccountId(u64::MAX))).next().is_some();
        if has_accounts && self.markets(tier).all(|other| other == market) {
            return Err(Rejection::FeeTierInUse);
        }
        self.rates.remove(&(tier, market));
        Ok(())
    }

    pub(super) fn restore_rates(
        &mut self,
        tier: Code,
        market: Option<MarketId>,
        rates: FeeSchedule,
    ) -> Result<(), String> {
        self.set_rates(tier, market, rates).map_err(|reason| reason.code())
    }

    pub(super) fn assign(&mut self, account: AccountId, tier: Option<Code>) -> Result<(), Rejection> {
        if tier.is_some_and(|tier| self.markets(tier).next().is_none()) {
            return Err(Rejection::UnknownFeeTier);
        }
        if let Some(before) = self.of_account.remove(&account) {
            self.accounts.remove(&(before, account));
        }
        self.of_account.extend(tier.map(|tier| (account, tier)));
        self.accounts.extend(tier.map(|tier| (tier, account)));
        Ok(())
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the rates that a new order of an account gets in a market, or `None` if there is no such market.
    #[must_use]
    pub fn fee_rates(&self, account: AccountId, market: MarketId) -> Option<FeeRates> {
        self.fee_schedule(account, market).map(|schedule| schedule.rates)
    }

    /// Like [`Self::fee_rates`], with the fees per unit. A tier replaces all of the market's terms.
    #[must_use]
    pub fn fee_schedule(&self, account: AccountId, market: MarketId) -> Option<FeeSchedule> {
        let own = self.venue.markets.find(market)?.schedule();
        Some(self.venue.terms.tiers.rates_of(account, market).unwrap_or(own))
    }

    /// Returns the tier to which an account is assigned.
    #[must_use]
    pub fn fee_tier(&self, account: AccountId) -> Option<Code> {
        self.venue.terms.tiers.of_account.get(&account).copied()
    }

    /// Returns the rates of all tiers, by name and then by market. A tier's rates for all markets come first.
    pub fn fee_tiers(&self) -> impl Iterator<Item = SetFeeTier> {
        self.venue.terms.tiers.rates.iter().map(|(&(tier, market), &FeeSchedule { rates, unit_fees })| SetFeeTier {
            tier,
            market,
            rates: Some(rates),
            unit_fees,
        })
    }

    #[cold]
    pub(crate) fn set_fee_tier(&mut self, set: &SetFeeTier, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let SetFeeTier { tier, market, rates, unit_fees } = *set;
        let rates = rates.map(|rates| FeeSchedule { rates, unit_fees });
        if market.is_some_and(|market| self.market(market).is_none()) {
            return Err(Rejection::UnknownMarket);
        }
        match rates {
            Some(_) if market.is_some_and(|market| self.is_delisted(market)) => return Err(Rejection::MarketDelisted),
            Some(rates) => self.venue.terms.tiers.set_rates(tier, market, rates)?,
            None => self.venue.terms.tiers.remove_rates(tier, market)?,
        }
        let key = market.map_or(TermsKey::Tier(tier), |market| TermsKey::MarketTier(MarketTierKey { tier, market }));
        self.store_term(key, rates);
        self.emit(EventBody::FeeTierSet(Box::new(set.clone())), cx);
        Ok(())
    }

    #[cold]
    pub(crate) fn assign_fee_tier(&mut self, assign: &AssignFeeTier, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.known_account(assign.account)?;
        self.venue.terms.tiers.assign(assign.account, assign.tier)?;
        self.store_term(TermsKey::TierOf(assign.account), assign.tier);
        self.emit(EventBody::FeeTierAssigned(Box::new(assign.clone())), cx);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::Body;
    use crate::fixture::{BOLT_USD, Exchange};

    #[test]
    fn the_number_of_tier_rates_is_limited() {
        let mut exchange = Exchange::new();
        exchange.raise();
        let set = |number: usize, rates| {
            // The longest name and a market give the longest key of any piece.
            let tier = Code::new(&format!("{number:024}")).expect("valid code");
            Body::SetFeeTier(Box::new(SetFeeTier {
                tier,
                market: Some(BOLT_USD),
                rates,
                unit_fees: Default::default(),
            }))
        };
        let free = Some(FeeRates::default());
        exchange.propose(false, (0..TIER_RATES_MAX).map(|number| set(number, free)).collect());
        assert_eq!(exchange.expect_rejection(set(TIER_RATES_MAX, free)), Rejection::FeeTiersAboveMax);
        exchange.accept(set(0, free));
        exchange.accept(set(0, None));
        exchange.accept(set(TIER_RATES_MAX, free));
        exchange.restore();
        assert_eq!(exchange.ledger.fee_tiers().count(), TIER_RATES_MAX);
    }
}
