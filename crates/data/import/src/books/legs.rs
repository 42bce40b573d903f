//! Converts the postings of a journal entry into legs, each of which moves one asset between two accounts.

use std::collections::BTreeMap;

use super::chart::AccountIndex;
use crate::numbers::PLACES_MAX;

/// A debit or, if the amount is negative, a credit. The amount has [`PLACES_MAX`] decimal places, whatever the asset.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Posting {
    pub account: AccountIndex,
    pub asset: u32,
    pub amount: i128,
}

/// A positive amount that moves from the debit account to the credit account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Leg<Amount = u64> {
    pub debit: AccountIndex,
    pub credit: AccountIndex,
    pub asset: u32,
    pub amount: Amount,
}

/// Debits minus credits, for each asset in which they differ.
#[derive(Debug, Default)]
pub struct Imbalance(pub BTreeMap<u32, i128>);

impl Imbalance {
    pub fn of(postings: &[Posting]) -> Self {
        let mut imbalance = Self::default();
        postings.iter().for_each(|posting| imbalance.add(posting));
        imbalance
    }

    pub fn add(&mut self, posting: &Posting) {
        let sum = self.0.entry(posting.asset).or_default();
        *sum += posting.amount;
        if *sum == 0 {
            self.0.remove(&posting.asset);
        }
    }

    /// Returns whether one asset was given for another.
    pub fn is_exchange(&self) -> bool {
        self.0.values().any(|sum| *sum > 0) && self.0.values().any(|sum| *sum < 0)
    }
}

/// Matches the debits of balanced postings with their credits, in order. The postings of one account in one asset are
/// netted first, so no account pays itself, and the order of the legs cannot cause a shortfall.
pub fn pair(postings: &[Posting]) -> Vec<Leg<i128>> {
    let mut sums: BTreeMap<(u32, AccountIndex), (usize, i128)> = BTreeMap::new();
    for (position, posting) in postings.iter().enumerate() {
        sums.entry((posting.asset, posting.account)).or_insert((position, 0)).1 += posting.amount;
    }
    let mut sums: Vec<_> = sums.into_iter().filter(|(_, (_, sum))| *sum != 0).collect();
    sums.sort_by_key(|((asset, _), (position, _))| (*asset, *position));
    let net = sums.into_iter().map(|((asset, account), (_, amount))| Posting { account, asset, amount });
    let (debits, mut credits): (Vec<Posting>, Vec<Posting>) = net.partition(|posting| posting.amount > 0);
    credits.reverse();
    let mut legs = Vec::new();
    for mut debit in debits {
        while let Some(credit) = credits.last_mut().filter(|_| debit.amount > 0) {
            let amount = debit.amount.min(-credit.amount);
            legs.push(Leg { debit: debit.account, credit: credit.account, asset: debit.asset, amount });
            debit.amount -= amount;
            credit.amount += amount;
            credits.pop_if(|credit| credit.amount == 0);
        }
    }
    legs
}

impl Leg<i128> {
    /// Converts the amount to an asset's scale, rounding half up. Rounding legs instead of postings keeps a transaction
    /// balanced. Returns `None` if the amount exceeds the ledger's maximum.
    pub fn at_scale(self, scale: u32) -> Option<Leg> {
        let unit = 10_i128.pow(PLACES_MAX.saturating_sub(scale));
        let amount = i64::try_from((self.amount + unit / 2) / unit).ok()?.unsigned_abs();
        Some(Leg { debit: self.debit, credit: self.credit, asset: self.asset, amount })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn legs_have_the_same_effect_as_their_postings() {
        let postings = [(0, 1, 70), (1, 2, -5), (2, 1, -100), (3, 1, 40), (0, 2, 5), (0, 1, -10), (4, 1, 0)];
        let postings = postings.map(|(account, asset, amount)| Posting { account, asset, amount });
        assert!(Imbalance::of(&postings).0.is_empty());
        let legs: Vec<_> = pair(&postings).iter().map(|leg| (leg.debit, leg.credit, leg.asset, leg.amount)).collect();
        assert_eq!(legs, [(0, 2, 1, 60), (3, 2, 1, 40), (0, 1, 2, 5)]);
        assert!(Imbalance::of(&postings[..2]).is_exchange() && !Imbalance::of(&postings[..3]).is_exchange());
    }
}
