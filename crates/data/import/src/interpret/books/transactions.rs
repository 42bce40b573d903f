//! Turns journal entries into validated transactions, each with a key that stays the same when the file is saved again.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use counterfoil_client::{DerivedIds, api, dates};
use counterfoil_proto::convert::command::command;
use counterfoil_vocabulary::types::{CommandId, Memo, Text};

use crate::base::{ImportError, LineRemarks, Question, counted, ranges};
use crate::interpret::books::amounts::symbol;
use crate::interpret::books::assets::Assets;
use crate::interpret::books::chart::{self, AccountIndex, Chart};
use crate::interpret::books::journal::{Entry, or_skip};
use crate::interpret::books::keys::{ID_BYTES_MAX, Identity, LABEL_KEY, VOUCHER_KEY};
use crate::interpret::books::legs::{self, Imbalance, Leg, Posting};
use crate::map::books::reading::{READING_KEY, Reading};
use crate::map::books::{BooksOptions, Field, Sheet, has_movements, identifier, is_from_hledger};
use crate::notation::format_finest;
use crate::read::Row;

const LAYOUT_ADVICE: &str = ". Each transaction requires both sides. If a column gives the side, specify --columns \
    side=HEADING and --value 'X=debit;Y=credit'. If a row names both accounts, specify --columns \
    debit-account=HEADING,credit-account=HEADING. If a positive amount increases an account of any type, specify \
    --value '(sign)=normal'. If an account without an amount takes the rest, specify --value '(blank)=rest'";

/// A transaction of the file.
#[derive(Debug)]
pub struct Transaction {
    /// The line of its first row.
    pub line: usize,
    /// The lines of all its rows.
    pub lines: Box<[usize]>,
    /// The first attempt whose key no reversed transaction has.
    pub first_attempt: u32,
    pub identity: Identity,
    /// The result of [`digest`].
    pub digest: CommandId,
    pub day: i32,
    /// Empty if the transaction changes no balance. It is then only compared with earlier imports, and never sent.
    pub legs: Box<[Leg]>,
    memo: String,
    pub reference: String,
    /// The voucher number, if the transaction has one but no id.
    pub voucher: String,
    metadata: Vec<api::MetadataEntry>,
}

impl Transaction {
    /// Returns the command for an attempt to import the transaction. The first attempt is number 0.
    pub fn command(&self, chart: &Chart, label: &str, attempt: u32) -> api::Command {
        let mut transaction = self.message(chart);
        transaction.metadata.push(api::MetadataEntry { key: LABEL_KEY.to_owned(), value: label.to_owned() });
        let body = Some(api::command::Body::Transaction(transaction));
        let id = self.identity.key(label, self.first_attempt.saturating_add(attempt)).into();
        api::Command { id, linked: false, body }
    }

    fn message(&self, chart: &Chart) -> api::Transaction {
        let leg = |leg: &Leg| api::Leg {
            debit_account: chart.name(leg.debit).to_owned(),
            credit_account: chart.name(leg.credit).to_owned(),
            asset_id: leg.asset,
            amount: leg.amount,
            ..api::Leg::default()
        };
        api::Transaction {
            legs: self.legs.iter().map(leg).collect(),
            memo: self.memo.clone(),
            reference: self.reference.clone(),
            metadata: self.metadata.clone(),
            effective_date: dates::format(self.day),
            ..api::Transaction::default()
        }
    }
}

/// Hashes a transaction's date, memo and reference, and its effect on each account. Each leg is a debit account, a
/// credit account, an asset and an amount. Keys contain the hash, so its inputs must never change.
pub fn digest<'a>(texts: [&str; 3], legs: impl Iterator<Item = (&'a str, &'a str, u32, u64)>) -> CommandId {
    let mut effects: BTreeMap<(&str, u32), i128> = BTreeMap::new();
    for (debit, credit, asset, amount) in legs {
        *effects.entry((debit, asset)).or_default() -= i128::from(amount);
        *effects.entry((credit, asset)).or_default() += i128::from(amount);
    }
    let mut bytes = Vec::new();
    for ((account, asset), amount) in effects {
        // A name has no control characters, so a zero byte ends it.
        bytes.extend_from_slice(&[account.as_bytes(), &[0], &asset.to_le_bytes(), &amount.to_le_bytes()].concat());
    }
    DerivedIds::after(&texts.map(str::as_bytes)).id(&[&bytes])
}

/// Returns the transactions of a file in date order.
pub fn build(
    sheet: &Sheet,
    entries: Vec<Entry<'_>>,
    chart: &mut Chart,
    assets: &Assets,
    options: &BooksOptions,
    notes: &mut LineRemarks,
) -> Result<Vec<Transaction>, ImportError> {
    let has_stable_ids = !is_from_hledger(sheet);
    let joined = sheet.reading.joined.filter(|_| entries.iter().any(|it| !it.joints.is_empty()));
    let reading =
        options.reading.recorded.clone().unwrap_or_else(|| Reading { joined, ..sheet.reading }.format(&sheet.header));
    let mut builder =
        Builder { reading, sheet, chart, assets, options, notes, has_stable_ids, occurrences: HashMap::new() };
    let mut transactions = Vec::with_capacity(entries.len());
    let row_count = entries.iter().filter(|it| !it.postings.is_empty()).map(|entry| entry.rows.len()).sum();
    let numbers_rows = entries.iter().filter(|it| it.rows.len() == 1 && !it.id.is_empty()).count() * 2 > entries.len();
    let mut reasons = Vec::new();
    let mut lines = BTreeSet::new();
    for mut entry in entries {
        match builder.build(&mut entry) {
            Ok(transaction) => transactions.extend(transaction),
            Err(reason) if reason.assumption.is_some() => return Err(sheet.invalid_line(entry.line, reason)),
            Err(reason) if numbers_rows && entry.postings.len() == 1 => {
                let question = reason.answer("--columns id=", "if the id column only numbers the rows");
                return Err(sheet.invalid_line(entry.line, question));
            }
            Err(reason) => {
                reasons.push(format!("line {}: {reason}", entry.line));
                lines.extend(entry.rows.iter().map(|row| row.line));
            }
        }
    }
    if !reasons.is_empty() {
        let mut question = Question::new(counted(&reasons));
        if lines.len() * 2 > row_count && !has_movements(sheet) {
            question.text += LAYOUT_ADVICE;
        }
        // Without ids, an unbalanced entry includes the rest of its day.
        let numbers = sheet.columns.of(Field::Voucher).chain(sheet.columns.of(Field::Reference));
        if let Some(column) = numbers.take(1).find(|_| !sheet.columns.has(Field::Id) && !has_movements(sheet)) {
            let option = sheet.assign_option("--columns", "id", column);
            question.text += &format!(". If a column numbers the transactions, assign it, as in {option}");
            question = question.or_assuming([option]);
        }
        return Err(or_skip(sheet, question, lines, row_count));
    }
    transactions.sort_unstable_by_key(|transaction| (transaction.day, transaction.line));
    Ok(transactions)
}

struct Builder<'a> {
    sheet: &'a Sheet,
    chart: &'a mut Chart,
    assets: &'a Assets,
    options: &'a BooksOptions,
    notes: &'a mut LineRemarks,
    has_stable_ids: bool,
    /// The [`Reading`] that each transaction records.
    reading: String,
    /// The number of transactions without an id so far, by digest.
    occurrences: HashMap<CommandId, usize>,
}

impl Builder<'_> {
    /// Builds the transaction for an entry. Returns `None` if the entry changes no balance and has no id. An entry with
    /// an id is kept even then, because it must be compared with what an earlier import recorded under that id.
    fn build(&mut self, entry: &mut Entry<'_>) -> Result<Option<Transaction>, Question> {
        let (line, day, legs) = (entry.line, entry.day, self.legs(entry)?);
        let has_id = self.has_stable_ids && !entry.id.is_empty();
        if legs.is_empty() {
            self.notes.add(line, "skipped as a transaction that changes no balance");
            if !has_id {
                return Ok(None);
            }
        }
        let [mut memo, mut reference] = [Field::Memo, Field::Reference]
            .map(|field| entry.text(&Vec::from_iter(self.sheet.columns.of(field)), self.notes));
        if let Some(column) = self.sheet.description {
            memo = entry.text(&[column], self.notes);
        }
        for (text, name, bytes_max) in
            [(&mut memo, "memo", Memo::LEN_MAX), (&mut reference, "reference", Text::LEN_MAX)]
        {
            if text.len() > bytes_max {
                text.truncate(text.floor_char_boundary(bytes_max));
                self.notes.add(line, format!("shortened the {name} to the maximum length"));
            }
        }
        let values: Vec<String> = self.sheet.metadata.iter().map(|column| entry.text(&[*column], self.notes)).collect();
        let vouchers = entry.rows.iter().map(|row| identifier(self.sheet.cell(row, Field::Voucher)));
        let voucher = vouchers.filter(|it| !has_id && it.len() <= ID_BYTES_MAX).max().unwrap_or_default().to_owned();
        let entries = self.sheet.metadata_keys().zip(values.iter().map(String::as_str));
        let metadata = chart::metadata(entries.chain([(VOUCHER_KEY, voucher.as_str()), (READING_KEY, &self.reading)]));

        let named = |leg: &Leg| (self.chart.name(leg.debit), self.chart.name(leg.credit), leg.asset, leg.amount);
        let hashed_memo = if self.sheet.description.is_some() { "" } else { &memo };
        let digest = digest([&dates::format(day), hashed_memo, &reference], legs.iter().map(named));
        let identity = if has_id {
            Identity::of_id(entry.id)?
        } else {
            let occurrence = self.occurrences.entry(digest).or_default();
            *occurrence += 1;
            if *occurrence > 1 {
                self.notes.add(line, "imported although identical to an earlier transaction");
            }
            Identity::of_content(digest, *occurrence)
        };
        let lines = entry.rows.iter().map(|row| row.line).collect();
        let transaction = Transaction {
            line,
            lines,
            first_attempt: 0,
            identity,
            digest,
            day,
            legs,
            memo,
            reference,
            voucher,
            metadata,
        };
        if !transaction.legs.is_empty() {
            command(&transaction.command(self.chart, &self.options.label, 0)).map_err(|invalid| invalid.to_string())?;
        }
        Ok(Some(transaction))
    }

    fn legs(&mut self, entry: &mut Entry<'_>) -> Result<Box<[Leg]>, Question> {
        let assets = self.assets;
        let pair = |postings: &[Posting]| legs::pair(postings, |asset| assets.get(asset).scale);
        let exact: Vec<_> = if has_movements(self.sheet) {
            entry.postings.chunks(2).flat_map(pair).collect()
        } else {
            self.balance(entry)?;
            let bounds = [&[0], &entry.joints[..], &[entry.postings.len()]].concat();
            bounds.windows(2).flat_map(|it| pair(&entry.postings[it[0]..it[1]])).collect()
        };
        let scaled = exact.into_iter().map(|leg| leg.at_scale(self.assets.get(leg.asset).scale));
        let legs = scaled.filter(|leg| leg.is_none_or(|leg| leg.amount > 0)).collect::<Option<_>>();
        legs.ok_or_else(|| "an amount exceeds the ledger's maximum".into())
    }

    /// Checks that an entry balances in each asset, and adds the conversion postings of an exchange.
    fn balance(&mut self, entry: &mut Entry<'_>) -> Result<(), Question> {
        let imbalance = Imbalance::of(&entry.postings);
        if imbalance.0.is_empty() {
            return Ok(());
        }
        let is_rounding = imbalance.is_rounding(|asset| self.assets.get(asset).scale);
        if is_rounding && self.options.reading.meaning("(imbalance)") == Some("round") {
            self.notes.add(entry.line, "balances only after rounding");
            return Ok(());
        }
        let open = account_without_amount(self.sheet, entry).filter(|_| imbalance.0.len() == 1);
        if let Some([name, code]) = open.filter(|_| self.sheet.has_implied_amounts) {
            entry.postings.extend(balancing(&imbalance, self.chart.resolve_described(name, code, "")?));
            self.notes.add(entry.line, "balanced through the account without an amount");
            return Ok(());
        }
        self.check_exchange(entry, &imbalance)?;
        let mut commodities = entry.rows.iter().map(|row| self.sheet.cell(row, Field::Currency).is_blank());
        let has_bare_amounts = commodities.clone().any(|is_blank| is_blank) && commodities.any(|is_blank| !is_blank);
        let mut assumption = None;
        let advice = match (imbalance.is_exchange(), &self.options.conversion_account) {
            (false, _) if is_rounding => {
                assumption = Some("--value (imbalance)=round");
                ". Besides --round, specify --value '(imbalance)=round' to accept differences that round to zero"
            }
            (false, _) if open.is_some() => {
                assumption = Some("--value (blank)=rest");
                ". If an account without an amount takes the rest of its transaction, specify --value '(blank)=rest'"
            }
            (false, _) if is_from_hledger(self.sheet) && imbalance.0.len() == 1 && has_bare_amounts => {
                ". In hledger, amounts without a commodity are an asset of their own: name it with --currency, and \
                 map each currency sign with --symbol"
            }
            (false, _) => "",
            (true, account)
                if entry.ends_by_balance
                    && !entry.has_one_memo(self.sheet)
                    && (account.is_some() || !self.sheet.columns.has(Field::Memo)) =>
            {
                ". If it is a currency exchange, give its rows a transaction id"
            }
            (true, None) => {
                assumption = Some("--conversion-account equity:conversion");
                ". If it is a currency exchange, specify --conversion-account, such as equity:conversion"
            }
            (true, Some(name)) => {
                entry.postings.extend(balancing(&imbalance, self.chart.resolve_conversion(name)?));
                self.notes.add(entry.line, "balanced through the conversion account");
                return Ok(());
            }
        };
        let excess = |(asset, sum): (&u32, &i128)| {
            let amount = format_finest(sum.abs());
            let sides = if *sum > 0 { "debits exceed credits" } else { "credits exceed debits" };
            format!("{sides} by {amount} {}", self.assets.get(*asset).code)
        };
        let excesses: Vec<String> = imbalance.0.iter().map(excess).collect();
        let text = format!("the transaction does not balance: {}{advice}", excesses.join(", and "));
        Err(assumption.into_iter().fold(Question::new(text), Question::assuming))
    }

    /// Fails if an entry is an exchange at the rate 1 only because some of its rows omit their currency.
    fn check_exchange(&self, entry: &Entry<'_>, imbalance: &Imbalance) -> Result<(), Question> {
        let sheet = self.sheet;
        let is_at_par = imbalance.is_exchange() && imbalance.0.values().sum::<i128>() == 0;
        let omits_currency = |row: &&&Row| {
            sheet.cell(row, Field::Currency).is_blank() && sheet.amounts(row).any(|it| symbol(it.1).is_empty())
        };
        match entry.rows.iter().find(omits_currency).filter(|_| is_at_par && sheet.columns.has(Field::Currency)) {
            Some(row) => Err(Question::new(format!(
                "the transaction would exchange equal amounts of two currencies, because line {} has no currency: \
                 write it in that row",
                row.line
            ))),
            None => Ok(()),
        }
    }
}

fn balancing(imbalance: &Imbalance, account: AccountIndex) -> impl Iterator<Item = Posting> {
    imbalance.0.iter().map(move |(&asset, sum)| Posting { account, asset, amount: -sum, tolerance: 0 })
}

/// Returns the name and the code of the only account with a blank `amount`, if the file marks where the entry ends.
fn account_without_amount<'a>(sheet: &Sheet, entry: &Entry<'a>) -> Option<[&'a str; 2]> {
    let is_open =
        |row: &&&Row| !sheet.cell(row, Field::Account).is_blank() && sheet.cell(row, Field::Amount).is_blank();
    let [row] = entry.rows.iter().filter(is_open).collect::<Vec<_>>()[..] else { return None };
    let is_plain =
        sheet.columns.has(Field::Amount) && !sheet.columns.has(Field::Side) && sheet.account_names.is_empty();
    (is_plain && !entry.ends_by_balance)
        .then(|| [Field::Account, Field::Code].map(|it| identifier(sheet.cell(row, it))))
}

/// Formats the lines of transactions for `--skip-rows`.
pub fn lines_of<'a>(transactions: impl Iterator<Item = &'a Transaction>) -> String {
    let mut lines: Vec<usize> = transactions.flat_map(|it| it.lines.iter().copied()).collect();
    lines.sort_unstable();
    ranges(&lines)
}
