//! Lets payments and queries run between the steps of a large amount of due work, such as a million expiries.
//!
//! Any other command waits for all due work, because it must not trade with an expired order, capture an expired hold or
//! miss the funds that an expiry releases. The leader proposes ticks until no work is due.

use super::Ledger;
use crate::command::{Body, Leg, Proposal};
use crate::rules::Rule;
use crate::types::{AccountId, Amount, AssetId};

/// The number of events after which a proposal may leave the remaining due work to the next one.
pub(super) const DUE_EVENTS_MAX: u64 = 1 << 15;

impl Ledger {
    pub(super) fn may_postpone_due_work(&self, proposal: &Proposal) -> bool {
        self.sequence() >= self.proposal_after.plus(DUE_EVENTS_MAX)
            && self.has(Rule::BoundedWork)
            && proposal.commands.iter().all(|command| self.is_independent(&command.body))
    }

    fn is_independent(&self, body: &Body) -> bool {
        let is_independent_leg = |leg: &Leg| {
            [&leg.debit, &leg.credit].iter().all(|it| self.resolve(it).is_ok_and(|id| self.is_settled(id, leg.asset)))
        };
        match body {
            Body::Transfer(it) => [it.debit, it.credit].iter().all(|account| self.is_settled(*account, it.asset)),
            Body::Transaction(it) => it.conditions.is_empty() && it.legs.iter().all(is_independent_leg),
            Body::AddAuditEntry(_) => true,
            _ => false,
        }
    }

    /// Returns whether a balance is no stock, and no order, hold or trade report is waiting to change it.
    fn is_settled(&self, account: AccountId, asset: AssetId) -> bool {
        self.item(asset).is_none()
            && self.order_count(account) == 0
            && self.balance(account, asset).is_none_or(|balance| balance.reserved == Amount(0))
            && self.pendings.incoming(account, asset) == 0
            && self.incoming_reported(account, asset) == 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Transfer, TransferMode};
    use crate::fixture::{ANN, BOB, Exchange, FEES, FUNDS, ISSUER, USD, transfer};
    use crate::types::Timestamp;

    /// Returns an exchange in which ten more of Ann's holds are due than one proposal must end.
    fn with_due_holds(level: u32) -> Exchange {
        let mut exchange = Exchange::new();
        exchange.raise_to(level);
        let mode = TransferMode::Pending { expires_at: Some(Timestamp(10)) };
        let hold = Body::Transfer(Transfer { mode, ..transfer(ANN, BOB, USD, 1) });
        exchange.propose(false, vec![hold; DUE_EVENTS_MAX as usize + 10]);
        exchange.time = 10;
        exchange
    }

    #[test]
    fn an_unrelated_payment_runs_between_the_steps_of_a_mass_expiry() {
        for (level, left) in [(3, 0), (4, 10)] {
            let mut exchange = with_due_holds(level);
            exchange.accept(Body::Transfer(transfer(ISSUER, FEES, USD, 1)));
            assert_eq!(exchange.balance(ANN, USD), (FUNDS, left));
            exchange.restore();
            exchange.wait_until(10);
            assert_eq!((exchange.balance(ANN, USD), exchange.ledger.next_deadline()), ((FUNDS, 0), None));
        }
    }

    #[test]
    fn a_payment_waits_for_the_funds_that_a_mass_expiry_releases() {
        let mut exchange = with_due_holds(4);
        exchange.accept(Body::Transfer(transfer(ANN, FEES, USD, FUNDS)));
        assert_eq!(exchange.balance(ANN, USD), (0, 0));
    }
}
