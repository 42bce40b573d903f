//! Accounting clients. They send transactions with account names and text keys: split payments and their refunds, and
//! holds that are increased, captured, voided or left to expire.

use api::command::Body;
use bytes::Bytes;
use tokio::time::sleep;

use super::super::fixture::{self, BANK_ACCOUNTS, MONEY, SHARE};
use super::{PENDING_LIFE, TRADE_PERIOD, Trader};
use counterfoil_client::api;

/// The kinds of event that every round produces.
pub(super) const EVENTS: [&str; 5] = ["leg_posted", "leg_reversed", "leg_held", "leg_increased", "leg_captured"];
/// The smallest amount of a leg that is partly captured or refunded.
const AMOUNT_MIN: u64 = 10;

impl Trader {
    /// Alternates between payments and holds until the load is stopped.
    pub(super) async fn keep_books(mut self) {
        while self.is_running() {
            self.pay_and_refund().await;
            self.hold_and_capture().await;
        }
    }

    /// Sends a command with a new text key, and returns the key. One command in eight is sent twice.
    async fn send_with_key(&mut self, body: Body) -> Bytes {
        let key = Bytes::from(format!("chaos-{:032x}", self.random.nonzero_u128()));
        let command = api::Command { id: key.clone(), linked: false, body: Some(body) };
        if self.random.below(8) == 0 {
            self.submit(vec![command.clone()]).await;
        }
        self.submit(vec![command]).await;
        sleep(TRADE_PERIOD).await;
        key
    }

    fn leg(&mut self, asset_id: u32) -> api::Leg {
        let from = self.random.below(BANK_ACCOUNTS);
        let to = from + 1 + self.random.below(BANK_ACCOUNTS - 1);
        api::Leg {
            debit_account: fixture::bank_account_name(from),
            credit_account: fixture::bank_account_name(to),
            asset_id,
            amount: AMOUNT_MIN + self.random.below(100),
            ..api::Leg::default()
        }
    }

    /// Sends a payment in two assets, and reverses it in part or in full. The last leg of one payment in four is made
    /// to fail, which must undo the other legs.
    async fn pay_and_refund(&mut self) {
        let fee = if self.random.below(4) == 0 { u64::from(u32::MAX) << 16 } else { self.random.below(3) };
        let legs = vec![
            self.leg(MONEY),
            api::Leg { up_to: true, ..self.leg(SHARE) },
            api::Leg { amount: fee, ..self.leg(MONEY) },
        ];
        let (memo, reference) = ("Split payment".to_owned(), format!("chaos-invoice-{}", self.random.next()));
        let payment = api::Transaction { legs, memo, reference, ..api::Transaction::default() };
        let original_id = self.send_with_key(Body::Transaction(payment)).await;
        let amounts = if self.random.below(2) == 0 { vec![AMOUNT_MIN, 0, 0] } else { Vec::new() };
        let refund = api::ReverseTransaction { original_id, amounts, ..api::ReverseTransaction::default() };
        self.send_with_key(Body::ReverseTransaction(Box::new(refund))).await;
    }

    /// Places a hold, increases it and captures part of it. Then posts or voids the remainder, or lets it expire.
    async fn hold_and_capture(&mut self) {
        let legs = vec![self.leg(MONEY), self.leg(SHARE)];
        let hold = api::Transaction { legs, pending: true, ..api::Transaction::default() };
        let transaction_id = self.send_with_key(Body::Transaction(hold)).await;
        let increase = api::IncreaseTransaction { transaction_id: transaction_id.clone(), ..Default::default() };
        let post = api::PostTransaction { transaction_id: transaction_id.clone(), ..Default::default() };
        let amounts = vec![AMOUNT_MIN, self.random.below(AMOUNT_MIN)];
        let more = api::IncreaseTransaction { amounts: amounts.clone(), ..increase.clone() };
        self.send_with_key(Body::IncreaseTransaction(more)).await;
        let capture = api::PostTransaction { amounts, keep_pending: true, ..post.clone() };
        self.send_with_key(Body::PostTransaction(Box::new(capture))).await;
        let expires_after_seconds = PENDING_LIFE.as_secs() as u32;
        let end = match self.random.below(3) {
            0 => Body::PostTransaction(Box::new(post)),
            1 => Body::VoidTransaction(api::VoidTransaction { transaction_id, memo: "Cancelled".to_owned() }),
            _ => Body::IncreaseTransaction(api::IncreaseTransaction { expires_after_seconds, ..increase }),
        };
        self.send_with_key(end).await;
    }
}
