//! Orders transactions so that no ordinary account goes below zero.
//!
//! The ledger checks funds when it records a transaction, whatever the effective date. A transaction that an account
//! cannot pay yet therefore waits for the later transactions that fund it. Its effective date stays the same.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use crate::interpret::books::{AccountIndex, Leg};

/// An account and an asset.
pub type BalanceKey = (AccountIndex, u32);

/// The amounts that accounts can spend, as transactions are applied.
#[derive(Debug, Clone)]
pub struct Funds {
    /// Whether each account can spend any amount.
    pub is_unlimited: Vec<bool>,
    /// The same, for the balances that have their own terms.
    pub exceptions: HashMap<BalanceKey, bool>,
    /// The available balances plus the credit limits.
    pub spendable: HashMap<BalanceKey, i128>,
}

/// A workable order of transactions.
#[derive(Debug, PartialEq, Eq)]
pub struct Schedule {
    /// The indexes of the transactions, in the order in which to send them.
    pub order: Vec<usize>,
    /// The transactions that had to wait for later ones.
    pub delayed: Vec<usize>,
}

/// An account that cannot pay a transaction, even after all transactions that can be paid.
#[derive(Debug, PartialEq, Eq)]
pub struct Shortfall {
    pub balance: BalanceKey,
    /// The index of the account's first transaction that cannot be paid.
    pub transaction: usize,
    /// The amount that is missing for that transaction.
    pub missing: i128,
}

impl Funds {
    /// Orders transactions, which are given by their legs, with as few changes as necessary.
    pub fn schedule(mut self, transactions: &[&[Leg]]) -> Result<Schedule, Vec<Shortfall>> {
        let mut schedule = Schedule { order: Vec::with_capacity(transactions.len()), delayed: Vec::new() };
        // For each balance: the amount at which a waiting transaction can be paid, and that transaction.
        let mut waiting: BTreeMap<BalanceKey, BTreeSet<(i128, usize)>> = BTreeMap::new();
        for next in 0..transactions.len() {
            let (mut ready, mut credited) = (Some(next), Vec::new());
            while let Some(index) = ready.take().or_else(|| self.take_payable(&mut credited, &mut waiting)) {
                if let Err((balance, required)) = self.apply(transactions[index]) {
                    waiting.entry(balance).or_default().insert((required, index));
                    continue;
                }
                schedule.order.push(index);
                schedule.delayed.extend((index != next).then_some(index));
                credited.extend(transactions[index].iter().map(|leg| (leg.credit, leg.asset)));
            }
        }
        let shortfall = |(balance, queue): (BalanceKey, BTreeSet<(i128, usize)>)| {
            let (required, transaction) = queue.into_iter().min_by_key(|(_, index)| *index)?;
            Some(Shortfall { balance, transaction, missing: required - self.of(balance) })
        };
        let shortfalls: Vec<Shortfall> = waiting.into_iter().filter_map(shortfall).collect();
        if shortfalls.is_empty() { Ok(schedule) } else { Err(shortfalls) }
    }

    /// Returns by how much the limited balances are overdrawn after all transactions, and at their lowest.
    pub fn deficits(mut self, transactions: &[&[Leg]]) -> [BTreeMap<BalanceKey, i128>; 2] {
        let mut lowest = BTreeMap::new();
        for leg in transactions.iter().copied().flatten() {
            self.transfer(leg, leg.amount.into());
            let balance = (leg.debit, leg.asset);
            if !self.has_no_limit(balance) && self.of(balance) < 0 {
                let deficit = lowest.entry(balance).or_insert(0);
                *deficit = (-self.of(balance)).max(*deficit);
            }
        }
        [lowest.keys().map(|balance| (*balance, -self.of(*balance))).filter(|it| it.1 > 0).collect(), lowest]
    }

    /// Removes and returns a waiting transaction that one of the `credited` balances can now pay.
    fn take_payable(
        &self,
        credited: &mut Vec<BalanceKey>,
        waiting: &mut BTreeMap<BalanceKey, BTreeSet<(i128, usize)>>,
    ) -> Option<usize> {
        while let Some(&balance) = credited.last() {
            if let Some(queue) = waiting.get_mut(&balance)
                && queue.first().is_some_and(|(required, _)| *required <= self.of(balance))
            {
                return queue.pop_first().map(|(_, index)| index);
            }
            credited.pop();
        }
        None
    }

    /// Applies all legs or none. The error has the balance that is too low, and the amount that it must reach.
    fn apply(&mut self, legs: &[Leg]) -> Result<(), (BalanceKey, i128)> {
        for (applied, leg) in legs.iter().enumerate() {
            let balance = (leg.debit, leg.asset);
            let missing = if self.has_no_limit(balance) { 0 } else { i128::from(leg.amount) - self.of(balance) };
            if missing > 0 {
                legs[..applied].iter().for_each(|leg| self.transfer(leg, -i128::from(leg.amount)));
                return Err((balance, self.of(balance) + missing));
            }
            self.transfer(leg, leg.amount.into());
        }
        Ok(())
    }

    fn transfer(&mut self, leg: &Leg, amount: i128) {
        for (account, change) in [(leg.debit, -amount), (leg.credit, amount)] {
            if !self.has_no_limit((account, leg.asset)) {
                *self.spendable.entry((account, leg.asset)).or_default() += change;
            }
        }
    }

    fn has_no_limit(&self, balance: BalanceKey) -> bool {
        self.exceptions.get(&balance).copied().unwrap_or(self.is_unlimited[balance.0])
    }

    fn of(&self, balance: BalanceKey) -> i128 {
        self.spendable.get(&balance).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Schedules transactions of one leg each. Only account 0 is an issuer, and account 1 starts with 5.
    fn schedule(legs: &[(AccountIndex, AccountIndex, u64)]) -> Result<Schedule, Vec<Shortfall>> {
        let legs: Vec<Leg> =
            legs.iter().map(|&(debit, credit, amount)| Leg { debit, credit, asset: 1, amount }).collect();
        let funds = Funds {
            is_unlimited: vec![true, false, false],
            exceptions: HashMap::new(),
            spendable: HashMap::from([((1, 1), 5)]),
        };
        funds.schedule(&legs.chunks(1).collect::<Vec<_>>())
    }

    #[test]
    fn a_payment_waits_for_the_transactions_that_fund_it() {
        let expected = Schedule { order: vec![2, 3, 1, 0, 4], delayed: vec![1, 0] };
        assert_eq!(schedule(&[(2, 0, 30), (1, 2, 30), (0, 1, 10), (0, 1, 15), (0, 2, 1)]), Ok(expected));
    }

    #[test]
    fn a_shortfall_names_the_first_transaction_that_cannot_be_paid() {
        let expected = Shortfall { balance: (1, 1), transaction: 1, missing: 6 };
        assert_eq!(schedule(&[(1, 0, 2), (1, 0, 10), (1, 0, 9), (0, 1, 1)]), Err(vec![expected]));
    }
}
