//! A chart of accounts, and random commands of every kind that posts to it.

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::AccountType;
use pb::command::Body;

use crate::api::node::{
    AAPL, ANN, BOB, FEES, FUNDS, ISSUER, TestNode, USD, account, command, fresh_id, order, set_up, transfer,
};

/// A second market, in which makers get a rebate.
const REBATE_MARKET: u32 = 2;
pub const ANN_SAVINGS: u64 = 20;
pub const OLD_CUSTOMERS: u64 = 22;
/// An account without a name.
pub const UNNAMED: u64 = 5;
pub const ACCOUNTS: [u64; 9] = [ISSUER, FEES, UNNAMED, 6, ANN, BOB, ANN_SAVINGS, 21, OLD_CUSTOMERS];

pub fn describe(account_id: u64, name: &str, kind: AccountType) -> pb::Command {
    let (name, r#type) = (name.to_owned(), kind.into());
    command(Body::DescribeAccount(pb::DescribeAccount { account_id, name, r#type, ..Default::default() }))
}

pub fn leg(debit_account_id: u64, credit_account_id: u64, asset_id: u32, amount: u64) -> pb::Leg {
    pb::Leg { debit_account_id, credit_account_id, asset_id, amount, ..Default::default() }
}

/// Submits commands and asserts that all are accepted.
pub async fn accept_all(node: &TestNode, commands: Vec<pb::Command>) {
    for result in node.submit(commands).await {
        assert_eq!(result.rejection(), pb::Rejection::Unspecified, "{result:?}");
    }
}

/// Creates and funds [`ACCOUNTS`], and creates two markets.
pub async fn open_books(node: &TestNode) {
    set_up(node).await;
    let mut commands: Vec<_> = [UNNAMED, 6, ANN_SAVINGS, 21, OLD_CUSTOMERS].map(|id| account(id, false)).into();
    commands.extend([
        describe(ISSUER, "bank", AccountType::Asset),
        describe(FEES, "revenue:fees", AccountType::Revenue),
        describe(ANN, "customers:ann", AccountType::Liability),
        describe(BOB, "customers:bob:cash", AccountType::Liability),
        describe(ANN_SAVINGS, "customers:ann:savings", AccountType::Liability),
        describe(21, "customers:zoë", AccountType::Unspecified),
        describe(OLD_CUSTOMERS, "customers old", AccountType::Equity),
        describe(6, "", AccountType::Equity),
    ]);
    let legs = ACCOUNTS[1..].iter().flat_map(|id| [USD, AAPL].map(|asset| leg(ISSUER, *id, asset, FUNDS))).collect();
    commands.push(command(Body::Transaction(pb::Transaction { legs, ..Default::default() })));
    commands.push(command(Body::CreateMarket(pb::CreateMarket {
        market_id: REBATE_MARKET,
        symbol: "AAPL/USD.R".to_owned(),
        base_asset_id: AAPL,
        quote_asset_id: USD,
        tick: 1,
        lot: 1,
        maker_fee: -2_000,
        taker_fee: 5_000,
        fee_account_id: FEES,
        quantity_max: 1_000_000,
        notional_max: 1_000_000_000,
        phase: pb::Phase::Continuous.into(),
        price_decimals: 0,
    })));
    accept_all(node, commands).await;
}

/// A source of random commands. The ledger rejects some of them.
pub struct Traffic {
    pub rng: Rng,
    count: u64,
    transactions: Vec<Bytes>,
    transfers: Vec<(Bytes, pb::Transfer)>,
}

impl Traffic {
    pub const fn new(seed: u64) -> Self {
        Self { rng: Rng::new(seed), count: 0, transactions: Vec::new(), transfers: Vec::new() }
    }

    /// Returns a date within two days of today, or sometimes none.
    pub fn date(&mut self) -> String {
        let time = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24 * (self.rng.below(5) as i64 - 2));
        if self.rng.chance(30) { String::new() } else { time.to_string()[..10].to_owned() }
    }

    fn text(&mut self, label: &str) -> String {
        if self.rng.chance(50) { String::new() } else { format!("{label} {}", self.count) }
    }

    fn leg(&mut self) -> pb::Leg {
        let [debit, credit] = [(); 2].map(|()| *self.rng.pick(&ACCOUNTS));
        leg(debit, credit, *self.rng.pick(&[USD, AAPL]), self.rng.below(20) * 50)
    }

    pub fn commands(&mut self, count: usize) -> Vec<pb::Command> {
        (0..count).map(|_| self.command()).collect()
    }

    fn command(&mut self) -> pb::Command {
        self.count += 1;
        let id = if self.rng.chance(70) { format!("key-{}", self.count).into() } else { fresh_id() };
        let body = match self.rng.below(3) {
            0 => self.transaction(&id),
            1 => self.transfer(&id),
            _ => {
                let (account, side) =
                    (*self.rng.pick(&[ANN, BOB, FEES]), *self.rng.pick(&[pb::Side::Buy, pb::Side::Sell]));
                let order = order(account, side, self.rng.between(1, 30), self.rng.between(98, 102));
                Body::NewOrder(pb::NewOrder { market_id: self.rng.between(1, REBATE_MARKET.into()) as u32, ..order })
            }
        };
        pb::Command { id, linked: false, body: Some(body) }
    }

    /// Returns a new transaction, or a capture or reversal of the previous one.
    fn transaction(&mut self, id: &Bytes) -> Body {
        let (memo, reference, effective_date) = (self.text("memo"), self.text("invoice"), self.date());
        match (self.rng.below(4), self.transactions.last().cloned()) {
            (0, Some(transaction_id)) => {
                let post =
                    pb::PostTransaction { transaction_id, memo, reference, effective_date, ..Default::default() };
                Body::PostTransaction(Box::new(pb::PostTransaction { keep_pending: self.rng.chance(50), ..post }))
            }
            (1, Some(original_id)) => Body::ReverseTransaction(Box::new(pb::ReverseTransaction {
                original_id,
                memo,
                reference,
                effective_date,
                ..Default::default()
            })),
            _ => {
                self.transactions.push(id.clone());
                let (legs, pending) = ((0..self.rng.between(1, 3)).map(|_| self.leg()).collect(), self.rng.chance(35));
                let effective_date = if pending { String::new() } else { effective_date };
                Body::Transaction(pb::Transaction {
                    legs,
                    pending,
                    memo,
                    reference,
                    effective_date,
                    ..Default::default()
                })
            }
        }
    }

    /// Returns a new transfer, or a capture or reversal of the previous one.
    fn transfer(&mut self, id: &Bytes) -> Body {
        match (self.rng.below(4), self.transfers.last().cloned()) {
            (0, Some((transfer_id, _))) => {
                Body::PostPending(pb::PostPending { transfer_id, amount: 1, full_amount: false })
            }
            (1, Some((original_id, it))) => {
                let transfer = Some(transfer(it.credit_account_id, it.debit_account_id, it.asset_id, 1));
                Body::ReverseTransfer(pb::ReverseTransfer { original_id, transfer })
            }
            _ => {
                let leg = self.leg();
                let new = transfer(leg.debit_account_id, leg.credit_account_id, leg.asset_id, leg.amount + 1);
                let new = pb::Transfer { pending: self.rng.chance(35), ..new };
                self.transfers.push((id.clone(), new.clone()));
                Body::Transfer(new)
            }
        }
    }
}
