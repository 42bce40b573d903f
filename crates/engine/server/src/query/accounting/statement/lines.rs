//! Describes an event's postings as statement lines.

use super::StatementQuery;
use crate::auth::redact::Viewer;
use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::query::postings::counterparties;
use counterfoil_core::Record;
use counterfoil_core::event::{EventBody, Posting, SettledTrade, Trade};
use counterfoil_core::types::{CommandId, Sequence, Side};
use counterfoil_proto::convert::accounting::date_text;
use counterfoil_proto::convert::{id_bytes, keys};
use counterfoil_proto::v1 as pb;
use pb::EntryKind;

/// A statement line, and the account's balance after that line in recorded order. The line's own `balance` field and
/// the names of its counterparties are not set yet.
pub type Line = (pb::StatementLine, i128);

/// The amount of one statement line: a whole posting or, for a trade, either the fee or the rest of the posting.
struct Part {
    kind: EntryKind,
    amount: i64,
    order_id: u64,
    counterparties: Vec<u64>,
}

/// The text that a command carried.
#[derive(Debug, Clone, Default)]
struct Texts {
    key: String,
    memo: String,
    reference: String,
}

impl Texts {
    fn of(record: &Record) -> Self {
        let annotations = record.view().annotations();
        let (memo, reference) =
            annotations.map(|it| (it.memo.to_string(), it.reference.to_string())).unwrap_or_default();
        Self { key: keys::key_of(record.view()), memo, reference }
    }
}

/// Builds the lines of one statement.
pub struct LineBuilder<'a> {
    reading: &'a HistoryReader,
    query: &'a StatementQuery,
    viewer: &'a Viewer,
    /// The last hold that was looked up, by the sequence of its capture, because the legs of a capture share it.
    hold: Option<(Sequence, Texts)>,
}

impl<'a> LineBuilder<'a> {
    pub const fn new(reading: &'a HistoryReader, query: &'a StatementQuery, viewer: &'a Viewer) -> Self {
        Self { reading, query, viewer, hold: None }
    }

    /// Returns the lines of an event, in order.
    pub fn lines(&mut self, record: &Record, sequence: Sequence) -> Result<Vec<Line>, ReadFault> {
        let (body, all) = record.view().event(sequence).ok_or(ApiError::Faulty)?;
        let template = self.template(record, sequence, body)?;
        let knows_all = self.viewer.knows_counterparties(record, body, all);
        let moved: Vec<&Posting> = all.iter().filter(|posting| posting.amount.0 != 0).collect();
        let mut lines = Vec::new();
        for (index, posting) in moved.iter().enumerate().filter(|(_, posting)| self.query.lists(posting)) {
            let (kind, amount) = (template.kind(), posting.amount.0);
            let parts = match body {
                EventBody::Trade(trade) => trade_parts(trade, &moved, index),
                EventBody::TradeSettled(trade) => settlement_parts(trade, kind, &moved, index),
                EventBody::TradeCancelled(cancelled) => settlement_parts(&cancelled.trade, kind, &moved, index),
                _ => vec![Part { kind, amount, order_id: 0, counterparties: counterparties(posting, all) }],
            };
            let mut balance = i128::from(posting.posted.0) - i128::from(posting.amount.0);
            for Part { kind, amount, order_id, counterparties } in parts.into_iter().filter(|part| part.amount != 0) {
                let known = counterparties.into_iter().filter(|id| knows_all || self.viewer.reads_account(*id));
                let counterparties = known.map(|account_id| pb::AccountLabel { account_id, name: String::new() });
                let (kind, asset_id, counterparties) = (kind.into(), posting.asset.0, counterparties.collect());
                balance += i128::from(amount);
                lines.push((
                    pb::StatementLine { kind, asset_id, amount, order_id, counterparties, ..template.clone() },
                    balance,
                ));
            }
        }
        Ok(lines)
    }

    /// Returns the fields that the lines of an event share. Every party to a transfer or a transaction may read its id
    /// and its text.
    fn template(
        &mut self,
        record: &Record,
        sequence: Sequence,
        body: &EventBody,
    ) -> Result<pb::StatementLine, ReadFault> {
        let unless_reversal = |kind| {
            let mut bodies = record.events.iter().rev().map(|event| &event.body);
            let is_reversal = bodies.any(|it| matches!(it, EventBody::LegReversed(_) | EventBody::TransferReversed(_)));
            if is_reversal { EntryKind::Reversal } else { kind }
        };
        let (kind, transaction, transfer) = match body {
            EventBody::LegChanged(leg) if leg.change.is_first() => {
                (unless_reversal(EntryKind::Transaction), Some(leg.transaction), None)
            }
            EventBody::LegChanged(leg) => (EntryKind::Capture, Some(leg.transaction), None),
            EventBody::Transferred(it) => (unless_reversal(EntryKind::Transfer), None, Some(it.id)),
            EventBody::PendingPosted(it) => (EntryKind::Capture, None, Some(it.transfer)),
            EventBody::Trade(_) => (EntryKind::Trade, None, None),
            EventBody::TradeSettled(it) if it.corrects == Sequence(0) => (EntryKind::ReportedTrade, None, None),
            EventBody::TradeSettled(_) => (EntryKind::TradeCorrection, None, None),
            EventBody::TradeCancelled(_) => (EntryKind::TradeCancellation, None, None),
            EventBody::StockMoved(_) => (EntryKind::Stock, None, None),
            // Every other event that moves an amount belongs to a work order.
            _ => (EntryKind::Production, None, None),
        };
        let Texts { key, memo, reference } = match transaction.or(transfer) {
            Some(hold) if kind == EntryKind::Capture => self.capture_texts(record, hold)?,
            Some(_) => Texts::of(record),
            None => Texts::default(),
        };
        let trade_id = match body {
            EventBody::Trade(_) | EventBody::TradeSettled(_) => sequence.0,
            EventBody::TradeCancelled(cancelled) => cancelled.trade.id.0,
            _ => 0,
        };
        Ok(pb::StatementLine {
            sequence: sequence.0,
            trade_id,
            time: record.stamp.time.0,
            effective_date: date_text(record.view().effective_date()),
            kind: kind.into(),
            memo,
            reference,
            transaction_id: transaction.map(id_bytes).unwrap_or_default(),
            transfer_id: transfer.map(id_bytes).unwrap_or_default(),
            key,
            ..Default::default()
        })
    }

    /// Returns the key of a hold, and the memo and reference of its capture, which default to those of the hold.
    fn capture_texts(&mut self, capture: &Record, id: CommandId) -> Result<Texts, ReadFault> {
        let hold = match self.hold.take() {
            Some((cached, texts)) if cached == capture.sequence => texts,
            _ => {
                let entered = self.reading.transfer_as_of(id, capture.sequence)?.ok_or(ApiError::Faulty)?;
                Texts::of(EventReader::new(self.reading).record(entered)?)
            }
        };
        self.hold = Some((capture.sequence, hold.clone()));
        let Texts { memo, reference, .. } = Texts::of(capture);
        let or = |own: String, default| if own.is_empty() { default } else { own };
        Ok(Texts { key: hold.key, memo: or(memo, hold.memo), reference: or(reference, hold.reference) })
    }
}

/// Splits one of a trade's non-zero postings into the traded amount and the fee.
///
/// One account can be the buyer, the seller and the fee account at once, so a posting's role follows from its position.
/// Settlement posts, in this order: the seller's base, the buyer's quote, a refund by the fee account, the buyer's
/// base, the seller's quote, and the fees that the fee account collects. Only the base postings are always present.
fn trade_parts(trade: &Trade, postings: &[&Posting], index: usize) -> Vec<Part> {
    let taker = (trade.taker_account.0, trade.taker.0, trade.taker_fee.0);
    let maker = (trade.maker_account.0, trade.maker.0, trade.maker_fee.0);
    let (buyer, seller) = if trade.taker_side == Side::Buy { (taker, maker) } else { (maker, taker) };
    let (base, amount) = (postings[0].asset, postings[index].amount.0);
    let bought = postings.iter().rposition(|posting| posting.asset == base).unwrap_or_default();
    let collected = match trade.taker_fee.0 + trade.maker_fee.0 {
        0 => None,
        ..0 => bought.checked_sub(1),
        1.. => Some(postings.len() - 1),
    };
    if collected == Some(index) {
        return vec![collected_fees(amount, [buyer, seller].map(|(id, _, fee)| (id, fee)))];
    }
    let ((_, order_id, fee), (other, ..)) =
        if (1..=bought).contains(&index) { (buyer, seller) } else { (seller, buyer) };
    let fee = if postings[index].asset == base { 0 } else { fee };
    let fee_account = collected.map(|collected| postings[collected].account.0);
    vec![
        Part { kind: EntryKind::Trade, amount: amount + fee, order_id, counterparties: vec![other] },
        Part { kind: EntryKind::Fee, amount: -fee, order_id, counterparties: fee_account.into_iter().collect() },
    ]
}

/// Like [`trade_parts`], for a reported trade, a correction or a cancellation.
///
/// Their postings have no fixed order, except that a base posting comes first, so a quote posting's role follows from
/// its account and amount. A correction of lot-tracked goods can have no base postings.
fn settlement_parts(trade: &SettledTrade, kind: EntryKind, postings: &[&Posting], index: usize) -> Vec<Part> {
    let (terms, posting) = (trade.terms, postings[index]);
    let sign = if kind == EntryKind::TradeCancellation { -1 } else { 1 };
    let [notional, buyer_fee, seller_fee] = [terms.notional, terms.fees.buyer, terms.fees.seller].map(|it| sign * it.0);
    // Each side's account, quote amount, fee, order and counterparty.
    let buyer = (terms.buyer, -notional - buyer_fee, buyer_fee, trade.buy_order.0, terms.seller.0);
    let seller = (terms.seller, notional - seller_fee, seller_fee, trade.sell_order.0, terms.buyer.0);
    let quote_count = [buyer.1, seller.1, buyer_fee + seller_fee].iter().filter(|amount| **amount != 0).count();
    let is_base = |posting: &Posting| postings.len() > quote_count && posting.asset == postings[0].asset;
    let amount = posting.amount.0;
    if is_base(posting) {
        let (.., order_id, other) = if posting.account == terms.buyer { buyer } else { seller };
        return vec![Part { kind, amount, order_id, counterparties: vec![other] }];
    }
    let quotes = || postings.iter().enumerate().filter(|(_, posting)| !is_base(posting));
    let [paid, received] = [buyer, seller].map(|(account, amount, ..)| {
        quotes().find(|(_, it)| (it.account, it.amount.0) == (account, amount)).map(|(at, _)| at)
    });
    let (_, _, fee, order_id, other) = match Some(index) {
        at if at == paid => buyer,
        at if at == received => seller,
        _ => return vec![collected_fees(amount, [(terms.buyer.0, buyer_fee), (terms.seller.0, seller_fee)])],
    };
    let fee_account = quotes().filter(|(at, _)| ![paid, received].contains(&Some(*at))).map(|(_, it)| it.account.0);
    vec![
        Part { kind, amount: amount + fee, order_id, counterparties: vec![other] },
        Part { kind: EntryKind::Fee, amount: -fee, order_id, counterparties: fee_account.collect() },
    ]
}

/// Returns the fee account's part of a trade. `sides` has the account and the fee of the buyer and of the seller.
fn collected_fees(amount: i64, sides: [(u64, i64); 2]) -> Part {
    let mut payers: Vec<u64> = sides.iter().filter(|(_, fee)| *fee != 0).map(|(id, _)| *id).collect();
    payers.sort_unstable();
    payers.dedup();
    Part { kind: EntryKind::Fee, amount, order_id: 0, counterparties: payers }
}
