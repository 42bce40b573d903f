//! The expected reports, computed in the plainest way from the whole event stream.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use pb::EntryKind;
use pb::event::Body;

use crate::api::node::{AAPL, FEES, TIMEOUT, TestNode, USD};

/// A statement line of an account, without its balance and its counterparties' names.
struct Entry {
    account: u64,
    recorded_date: String,
    /// The first sequence at which a report includes the entry. All legs of a transaction have the same.
    counts_from: u64,
    line: pb::StatementLine,
}

impl Entry {
    fn date(&self, basis: pb::DateBasis) -> &str {
        if basis == pb::DateBasis::Recorded { &self.recorded_date } else { &self.line.effective_date }
    }

    fn counts_by(&self, basis: pb::DateBasis, through_date: &str) -> bool {
        through_date.is_empty() || self.date(basis) <= through_date
    }
}

/// The ledger as of one sequence.
#[derive(Default)]
pub struct Fold {
    entries: Vec<Entry>,
    /// Each account's name and type.
    labels: BTreeMap<u64, (String, i32)>,
    /// The accounts and assets that have had a posting.
    used: BTreeSet<(u64, u32)>,
    /// The annotations of each command.
    texts: BTreeMap<Bytes, pb::Annotations>,
}

impl Fold {
    /// Reads the events up to `last`.
    pub async fn read(node: &TestNode, last: u64) -> Self {
        let request = pb::WatchRequest { from_sequence: 1, filter: None };
        let mut stream = node.events().watch(request).await.expect("a stream").into_inner();
        let mut fold = Self::default();
        loop {
            let message = tokio::time::timeout(TIMEOUT, stream.message()).await.expect("no timeout");
            let message = message.expect("no error").expect("a message");
            message.records.iter().filter(|it| it.events[0].sequence <= last).for_each(|record| fold.add(record));
            if message.through_sequence >= last {
                return fold;
            }
        }
    }

    fn add(&mut self, record: &pb::Record) {
        let texts = match &record.events[record.events.len() - 1].body {
            Some(Body::Annotated(texts)) => texts.clone(),
            _ => pb::Annotations::default(),
        };
        self.texts.insert(record.command_id.clone(), texts.clone());
        let recorded_date =
            jiff::Timestamp::from_nanosecond(record.time.into()).expect("a time").to_string()[..10].to_owned();
        let mut bodies = record.events.iter().filter_map(|event| event.body.as_ref());
        let is_reversal = bodies.any(|body| matches!(body, Body::LegReversed(_) | Body::TransferReversed(_)));
        for event in &record.events {
            self.used.extend(event.postings.iter().map(|posting| (posting.account_id, posting.asset_id)));
            let lines = match event.body.as_ref().expect("a body") {
                Body::AccountDescribed(it) => {
                    self.labels.insert(it.account_id, (it.name.clone(), it.r#type));
                    continue;
                }
                Body::Trade(trade) => trade_lines(trade),
                _ => self.payment_lines(event, &texts, is_reversal),
            };
            for (account, line) in lines.into_iter().filter(|(_, line)| line.amount != 0) {
                let effective_date = or(&texts.effective_date, &recorded_date);
                let line = pb::StatementLine { sequence: event.sequence, time: record.time, effective_date, ..line };
                let is_leg = matches!(event.body, Some(Body::LegChanged(_)));
                let counts_from = if is_leg { record.events[0].sequence } else { event.sequence };
                self.entries.push(Entry { account, recorded_date: recorded_date.clone(), counts_from, line });
            }
        }
    }

    fn payment_lines(
        &self,
        event: &pb::Event,
        own: &pb::Annotations,
        is_reversal: bool,
    ) -> Vec<(u64, pb::StatementLine)> {
        let [debit, credit] = event.postings[..] else { return Vec::new() };
        let (kind, transaction_id, transfer_id) = match event.body.clone() {
            Some(Body::LegChanged(it)) if it.change() == pb::LegChange::Posted => {
                (EntryKind::Transaction, it.transaction_id, Bytes::new())
            }
            Some(Body::LegChanged(it)) => (EntryKind::Capture, it.transaction_id, Bytes::new()),
            Some(Body::Transferred(it)) => (EntryKind::Transfer, Bytes::new(), it.transfer_id),
            Some(Body::PendingPosted(it)) => (EntryKind::Capture, Bytes::new(), it.transfer_id),
            other => panic!("unexpected postings in {other:?}"),
        };
        let first = &self.texts[if transfer_id.is_empty() { &transaction_id } else { &transfer_id }];
        let side = |posting: pb::Posting, other: pb::Posting| {
            let kind = if is_reversal { EntryKind::Reversal } else { kind };
            let line = pb::StatementLine {
                memo: or(&own.memo, &first.memo),
                reference: or(&own.reference, &first.reference),
                key: first.key.clone(),
                transaction_id: transaction_id.clone(),
                transfer_id: transfer_id.clone(),
                ..line(kind, posting.asset_id, posting.amount, 0, &[other.account_id])
            };
            (posting.account_id, line)
        };
        vec![side(debit, credit), side(credit, debit)]
    }

    fn label(&self, account: u64) -> (String, i32) {
        self.labels.get(&account).cloned().unwrap_or_default()
    }

    /// Returns the balances and the lines, oldest first.
    pub fn statement(&self, request: &pb::GetStatementRequest) -> (Vec<pb::StatementBalance>, Vec<pb::StatementLine>) {
        let is_selected = |account, asset| account == request.account_id && [0, asset].contains(&request.asset_id);
        let used = self.used.iter().filter(|(account, asset)| is_selected(*account, *asset));
        let mut balances: BTreeMap<u32, pb::StatementBalance> =
            used.map(|&(_, asset_id)| (asset_id, pb::StatementBalance { asset_id, opening: 0, closing: 0 })).collect();
        let mut entries: Vec<&Entry> =
            self.entries.iter().filter(|it| is_selected(it.account, it.line.asset_id)).collect();
        entries.retain(|entry| entry.counts_by(request.basis(), &request.through_date));
        entries.sort_by_key(|entry| entry.date(request.basis()));
        let mut lines = Vec::new();
        for entry in entries {
            let balance = balances.get_mut(&entry.line.asset_id).expect("a used balance");
            balance.closing += entry.line.amount;
            if entry.date(request.basis()) < request.from_date.as_str() {
                balance.opening += entry.line.amount;
                continue;
            }
            let mut line = pb::StatementLine { balance: balance.closing, ..entry.line.clone() };
            line.counterparties.iter_mut().for_each(|other| other.name = self.label(other.account_id).0);
            lines.push(line);
        }
        (balances.into_values().collect(), lines)
    }

    /// Returns the totals and the non-zero rows of the accounts that `reads` accepts.
    pub fn trial_balance(
        &self,
        request: &pb::GetTrialBalanceRequest,
        reads: impl Fn(u64) -> bool,
    ) -> (Vec<pb::TrialBalanceTotal>, Vec<pb::TrialBalanceRow>) {
        let mut balances: BTreeMap<(u64, u32), i64> = BTreeMap::new();
        for entry @ Entry { account, line, .. } in &self.entries {
            let is_selected = reads(*account)
                && [0, line.asset_id].contains(&request.asset_id)
                && (request.name_prefix.is_empty()
                    || format!("{}:", self.label(*account).0).starts_with(&format!("{}:", request.name_prefix)));
            let is_included = entry.counts_by(request.basis(), &request.through_date)
                && (request.at_sequence == 0 || entry.counts_from <= request.at_sequence);
            if is_selected && is_included {
                *balances.entry((*account, line.asset_id)).or_default() += line.amount;
            }
        }
        let (mut totals, mut sums) = (BTreeMap::new(), BTreeMap::new());
        for (&(account, asset_id), &amount) in balances.iter().filter(|(_, amount)| **amount != 0) {
            let total = totals.entry(asset_id).or_insert(pb::TrialBalanceTotal { asset_id, debit: 0, credit: 0 });
            *(if amount < 0 { &mut total.debit } else { &mut total.credit }) += amount.unsigned_abs();
            for group in self.groups(account, request) {
                *sums.entry((group, asset_id)).or_insert(0) += amount;
            }
        }
        let rows = sums.into_iter().filter(|(_, amount)| *amount != 0).map(|((group, asset_id), amount): (_, i64)| {
            let (_, segments, account_id, r#type) = group;
            let (debit, credit) = (amount.min(0).unsigned_abs(), amount.max(0).unsigned_abs());
            pb::TrialBalanceRow { account_id, name: segments.join(":"), r#type, asset_id, debit, credit }
        });
        (totals.into_values().collect(), rows.collect())
    }

    /// Returns the sort key of each row that includes an account: whether the row sorts last because it has no name or
    /// no type, then its name, account and type. The type is 0 in the row of a prefix.
    fn groups(&self, account: u64, request: &pb::GetTrialBalanceRequest) -> Vec<(bool, Vec<String>, u64, i32)> {
        let (name, kind) = self.label(account);
        let segments: Vec<String> = name.split(':').map(str::to_owned).collect();
        match request.grouping() {
            pb::Grouping::Unspecified | pb::Grouping::Account => vec![(name.is_empty(), segments, account, kind)],
            pb::Grouping::Type => vec![(kind == 0, Vec::new(), 0, kind)],
            pb::Grouping::Prefix => {
                let depths =
                    (1..=segments.len()).filter(|depth| request.depth == 0 || *depth <= request.depth as usize);
                depths.map(|depth| (name.is_empty(), segments[..depth].to_vec(), 0, 0)).collect()
            }
        }
    }
}

fn or(text: &str, default: &str) -> String {
    if text.is_empty() { default } else { text }.to_owned()
}

fn line(kind: EntryKind, asset_id: u32, amount: i64, order_id: u64, others: &[u64]) -> pb::StatementLine {
    let others: BTreeSet<u64> = others.iter().copied().collect();
    let counterparties = others.into_iter().map(|account_id| pb::AccountLabel { account_id, name: String::new() });
    let counterparties = counterparties.collect();
    pb::StatementLine { kind: kind.into(), asset_id, amount, order_id, counterparties, ..Default::default() }
}

/// Derives a trade's lines from its terms, without reading its postings.
fn trade_lines(trade: &pb::Trade) -> Vec<(u64, pb::StatementLine)> {
    let taker = (trade.taker_account_id, trade.taker_order_id, trade.taker_fee);
    let maker = (trade.maker_account_id, trade.maker_order_id, trade.maker_fee);
    let (buyer, seller) = if trade.taker_side() == pb::Side::Buy { (taker, maker) } else { (maker, taker) };
    let (quantity, notional, fees) = (trade.quantity as i64, trade.notional as i64, taker.2 + maker.2);
    let collector: &[u64] = if fees == 0 { &[] } else { &[FEES] };
    let payers: Vec<u64> = [buyer, seller].iter().filter(|side| side.2 != 0).map(|side| side.0).collect();
    let lines = [
        (seller.0, line(EntryKind::Trade, AAPL, -quantity, seller.1, &[buyer.0])),
        (buyer.0, line(EntryKind::Trade, USD, -notional, buyer.1, &[seller.0])),
        (buyer.0, line(EntryKind::Fee, USD, -buyer.2, buyer.1, collector)),
        (buyer.0, line(EntryKind::Trade, AAPL, quantity, buyer.1, &[seller.0])),
        (seller.0, line(EntryKind::Trade, USD, notional, seller.1, &[buyer.0])),
        (seller.0, line(EntryKind::Fee, USD, -seller.2, seller.1, collector)),
        (FEES, line(EntryKind::Fee, USD, fees, 0, &payers)),
    ];
    lines.map(|(account, line)| (account, pb::StatementLine { trade_id: trade.trade_id, ..line })).into()
}
