//! The rows of `transactions`.

use counterfoil_client::api::event::Body;
use counterfoil_client::api::{self, LegChange};
use counterfoil_client::record_key;

use super::text::{ShortText, json, optional};
use super::{Converter, decimal, timestamp, unless_zero};
use crate::rows::Value::{self, Integer, Json, Null, Text};
use crate::schema::Table;

/// Details of a command, such as its annotations, that are stored in later events of its record but belong in the rows
/// of the earlier events.
#[derive(Default)]
pub struct Command<'a> {
    pub annotations: Option<&'a api::Annotations>,
    /// The text key; empty for a binary id.
    key: &'a str,
    /// The annotations' metadata, if there is any.
    metadata: Option<String>,
    /// The transaction that the command reverses; otherwise empty.
    reverses: &'a [u8],
}

impl<'a> Command<'a> {
    pub fn of(record: &'a api::Record) -> Self {
        let mut command = Self { key: record_key(record), ..Self::default() };
        for body in record.events.iter().filter_map(|event| event.body.as_ref()) {
            match body {
                Body::Annotated(it) => {
                    command.annotations = Some(it);
                    command.metadata = (!it.metadata.is_empty()).then(|| json(&it.metadata));
                }
                Body::TransferReversed(it) => command.reverses = &it.original_id,
                // The undoing of a refund also reports the new totals of the refunded payment.
                Body::LegReversed(it) => command.reverses = &it.original_id,
                _ => {}
            }
        }
        command
    }
}

impl Converter<'_> {
    pub(super) fn payment(&mut self, body: &Body, postings: &[api::Posting], command: &Command<'_>, date: Value<'_>) {
        // The end of a pending transfer names its accounts and its asset only in its postings.
        let payee = self.catalog.payees.get(&self.sequence).copied();
        let ended = |change: LegChange, amount: u64| {
            let account = |is_side: fn(&&api::Posting) -> bool| postings.iter().find(is_side).map(|it| it.account_id);
            Some(api::LegChanged {
                leg: 1,
                change: change.into(),
                debit_account_id: account(|it| it.hold < 0).unwrap_or_default(),
                credit_account_id: account(|it| it.amount > 0).or(payee).unwrap_or_default(),
                asset_id: postings.first()?.asset_id,
                amount,
                ..api::LegChanged::default()
            })
        };
        let (id, leg, transfer) = match body {
            Body::LegChanged(it) => (&it.transaction_id, Some(it.clone()), None),
            Body::Transferred(api::Transferred { transfer_id, transfer: Some(it) }) => {
                let leg = api::LegChanged {
                    leg: 1,
                    change: if it.pending { LegChange::Held } else { LegChange::Posted }.into(),
                    debit_account_id: it.debit_account_id,
                    credit_account_id: it.credit_account_id,
                    asset_id: it.asset_id,
                    amount: it.amount,
                    expires_at: it.expires_at,
                    ..api::LegChanged::default()
                };
                (transfer_id, Some(leg), Some(it))
            }
            Body::PendingPosted(it) => (&it.transfer_id, ended(LegChange::Settled, it.amount), None),
            Body::PendingVoided(it) => (&it.transfer_id, ended(LegChange::Voided, it.amount), None),
            Body::PendingExpired(it) => (&it.transfer_id, ended(LegChange::Expired, it.amount), None),
            _ => return,
        };
        let Some(leg) = leg else { return };

        let (debit, credit) = (self.account(leg.debit_account_id), self.account(leg.credit_account_id));
        let asset = self.asset(leg.asset_id);
        let (id, reverses) = (ShortText::hex(id), ShortText::hex(command.reverses));
        let change = ShortText::word(leg.change().as_str_name(), "LEG_CHANGE_");
        let user_data = transfer.map(|it| ShortText::hex(&it.user_data)).unwrap_or_default();
        let row = [
            id.required(),
            Integer(leg.leg.into()),
            change.required(),
            debit.0,
            debit.1,
            credit.0,
            credit.1,
            Integer(leg.asset_id.into()),
            Text(&asset.code),
            decimal(asset, leg.amount),
            date,
            unless_zero(leg.expires_at, timestamp),
            reverses.optional(),
            optional(command.key),
            command.annotations.map_or(Null, |it| optional(&it.memo)),
            command.annotations.map_or(Null, |it| optional(&it.reference)),
            command.metadata.as_deref().map_or(Null, Json),
            transfer.map_or(Null, |it| Integer(it.code.into())),
            user_data.optional(),
        ];
        self.push(Table::Transactions, &row);
    }
}
