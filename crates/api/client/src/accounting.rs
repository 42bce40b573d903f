//! Presents accounting data: the words for its enums, and the rows of statements and trial balances.
//!
//! Rows contain users' text as it is. Pass text cells through [`crate::format::csv_text`] before you write them as CSV.
//!
//! This example splits a payment between a shop and a fee account. The text key makes a retry safe:
//!
//! ```no_run
//! use counterfoil_client::api::{Command, Leg, Transaction, command::Body};
//! use counterfoil_client::{Client, ClientError, key_to_bytes};
//!
//! async fn pay(client: &Client, usd: u32) -> Result<(), ClientError> {
//!     let leg = |to: &str, cents| Leg {
//!         debit_account: "customers:ann".to_owned(),
//!         credit_account: to.to_owned(),
//!         asset_id: usd,
//!         amount: cents,
//!         ..Leg::default()
//!     };
//!     let legs = vec![leg("shops:bakery", 970), leg("revenue:fees", 30)];
//!     let payment = Transaction { legs, memo: "Order 1042".to_owned(), ..Transaction::default() };
//!     let command = Command { id: key_to_bytes("order-1042"), linked: false, body: Some(Body::Transaction(payment)) };
//!     let result = client.execute(command).await?;
//!     println!("{:?} {:?}", result.rejection(), result.leg_amounts);
//!     Ok(())
//! }
//! ```

use crate::format::enum_name;
use crate::{amounts, api, dates, id_to_hex};

macro_rules! words {
    ($($(#[$doc:meta])* $function:ident($name:ident, $prefix:literal);)*) => {$(
        $(#[$doc])*
        ///
        /// The unspecified value gives an empty string, and an unknown value its number.
        #[must_use]
        pub fn $function(number: i32) -> String {
            match api::$name::try_from(number) {
                Ok(api::$name::Unspecified) => String::new(),
                Ok(value) => enum_name(value.as_str_name(), $prefix),
                Err(_) => number.to_string(),
            }
        }
    )*};
}

words! {
    /// Returns the word for an account type, such as `liability`.
    account_type(AccountType, "ACCOUNT_TYPE");
    /// Returns the word for a side of an account: `debit` or `credit`.
    entry_side(EntrySide, "ENTRY_SIDE");
    /// Returns the word for the cause of a statement line, such as `capture`.
    entry_kind(EntryKind, "ENTRY_KIND");
    /// Returns the word for the state of a transaction, such as `pending`.
    transaction_state(TransactionState, "TRANSACTION_STATE");
    /// Returns the word for a change to a leg, such as `captured`.
    leg_change(LegChange, "LEG_CHANGE");
}

/// Returns the word for a later change to a transaction, such as `captured` or `reversed`.
#[must_use]
pub fn transaction_change(change: &api::TransactionChange) -> String {
    if change.reversal_undone {
        return "reversal undone".to_owned();
    }
    if change.reversal { "reversed".to_owned() } else { leg_change(change.change) }
}

/// Returns the last row of an income statement in one asset: a profit is a credit, and a loss a debit.
#[must_use]
pub fn net_income(total: &api::TrialBalanceTotal) -> api::TrialBalanceRow {
    api::TrialBalanceRow {
        name: if total.debit > total.credit { "(net loss)" } else { "(net income)" }.to_owned(),
        asset_id: total.asset_id,
        debit: total.debit.saturating_sub(total.credit),
        credit: total.credit.saturating_sub(total.debit),
        ..api::TrialBalanceRow::default()
    }
}

/// Returns an account's name, or its number if it has no name.
#[must_use]
pub fn name_or_number(name: &str, account_id: u64) -> String {
    if name.is_empty() { account_id.to_string() } else { name.to_owned() }
}

/// Returns a command's text key, or its id in hexadecimal if it has no key.
#[must_use]
pub fn key_or_id(key: &str, id: &[u8]) -> String {
    if key.is_empty() { id_to_hex(id) } else { key.to_owned() }
}

/// Formats metadata as `key=value, key=value`.
#[must_use]
pub fn metadata(entries: &[api::MetadataEntry]) -> String {
    entries.iter().map(|entry| format!("{}={}", entry.key, entry.value)).collect::<Vec<_>>().join(", ")
}

/// Converts a balance from credits minus debits to an account's normal side, on which it is usually positive.
#[must_use]
pub fn on_normal_side(balance: i64, normal_side: api::EntrySide) -> i128 {
    if normal_side == api::EntrySide::Debit { -i128::from(balance) } else { balance.into() }
}

/// Formats credits minus debits as a debit cell and a credit cell, one of which is empty.
#[must_use]
pub fn debit_and_credit(amount: i64, scale: u32) -> [String; 2] {
    let text = amounts::format(amount.unsigned_abs(), scale);
    if amount < 0 { [text, String::new()] } else { [String::new(), text] }
}

/// A column of a report, with its heading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Column {
    /// Text, which may come from users.
    Text(&'static str),
    /// Numbers.
    Number(&'static str),
}

impl Column {
    /// Returns the column's heading.
    #[must_use]
    pub const fn heading(self) -> &'static str {
        match self {
            Self::Text(heading) | Self::Number(heading) => heading,
        }
    }
}

/// The columns of [`trial_balance_row`].
pub const TRIAL_BALANCE_COLUMNS: &[Column] = &[
    Column::Number("account_id"),
    Column::Text("name"),
    Column::Text("type"),
    Column::Text("asset"),
    Column::Number("debit"),
    Column::Number("credit"),
];

/// Formats a row of a trial balance for export. `account_id` is empty for a group, and both amounts are always present.
#[must_use]
pub fn trial_balance_row(row: &api::TrialBalanceRow, asset: &api::Asset) -> Vec<String> {
    vec![
        if row.account_id == 0 { String::new() } else { row.account_id.to_string() },
        row.name.clone(),
        account_type(row.r#type),
        asset.code.clone(),
        amounts::format(row.debit, asset.scale),
        amounts::format(row.credit, asset.scale),
    ]
}

/// The columns of [`statement_row`] and [`statement_balance_row`].
pub const STATEMENT_COLUMNS: &[Column] = &[
    Column::Text("date"),
    Column::Text("kind"),
    Column::Text("memo"),
    Column::Text("reference"),
    Column::Text("counterparty"),
    Column::Text("asset"),
    Column::Number("debit"),
    Column::Number("credit"),
    Column::Number("balance"),
    Column::Text("key"),
    Column::Number("sequence"),
    Column::Text("recorded"),
    Column::Text("id"),
];

/// Lists the accounts on the other side of a statement line.
#[must_use]
pub fn counterparties(line: &api::StatementLine) -> String {
    line.counterparties.iter().map(|it| name_or_number(&it.name, it.account_id)).collect::<Vec<_>>().join(", ")
}

/// Formats a statement line for export. The date is the effective date, and the balance is on the account's normal
/// side.
#[must_use]
pub fn statement_row(line: &api::StatementLine, asset: &api::Asset, normal_side: api::EntrySide) -> Vec<String> {
    let [debit, credit] = debit_and_credit(line.amount, asset.scale);
    vec![
        line.effective_date.clone(),
        entry_kind(line.kind),
        line.memo.clone(),
        line.reference.clone(),
        counterparties(line),
        asset.code.clone(),
        debit,
        credit,
        amounts::format(on_normal_side(line.balance, normal_side), asset.scale),
        line.key.clone(),
        line.sequence.to_string(),
        format!("{} UTC", dates::format_time_ms(line.time / 1_000_000)),
        id_to_hex(if line.transaction_id.is_empty() { &line.transfer_id } else { &line.transaction_id }),
    ]
}

/// Formats an opening or closing balance as a row of a statement. `kind` is `opening` or `closing`.
#[must_use]
pub fn statement_balance_row(
    kind: &str,
    date: &str,
    balance: i64,
    asset: &api::Asset,
    normal_side: api::EntrySide,
) -> Vec<String> {
    let cell = |column: &Column| match column {
        Column::Text("date") => date.to_owned(),
        Column::Text("kind") => kind.to_owned(),
        Column::Text("asset") => asset.code.clone(),
        Column::Number("balance") => amounts::format(on_normal_side(balance, normal_side), asset.scale),
        _ => String::new(),
    };
    STATEMENT_COLUMNS.iter().map(cell).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn usd() -> api::Asset {
        api::Asset { asset_id: 1, code: "USD".to_owned(), scale: 2, kind: 0 }
    }

    #[test]
    fn enum_values_have_words() {
        assert_eq!([0, 2, 99].map(account_type), ["", "liability", "99"]);
        assert_eq!(entry_kind(api::EntryKind::Fee.into()), "fee");
    }

    #[test]
    fn a_group_in_a_trial_balance_has_no_account_id() {
        let row = api::TrialBalanceRow { name: "assets".to_owned(), r#type: 1, debit: 1_050, ..Default::default() };
        assert_eq!(trial_balance_row(&row, &usd()).join(","), ",assets,asset,USD,10.50,0.00");
    }

    #[test]
    fn a_statement_shows_balances_on_the_normal_side() {
        let party = |account_id, name: &str| api::AccountLabel { account_id, name: name.to_owned() };
        let line = api::StatementLine {
            effective_date: "2026-01-31".to_owned(),
            kind: api::EntryKind::Transaction.into(),
            amount: -250,
            balance: -1_000,
            counterparties: vec![party(7, ""), party(8, "sales")],
            ..api::StatementLine::default()
        };
        let row = statement_row(&line, &usd(), api::EntrySide::Debit);
        assert_eq!(row.len(), STATEMENT_COLUMNS.len());
        assert_eq!(row[..9].join("|"), "2026-01-31|transaction|||7, sales|USD|2.50||10.00");
        let opening = statement_balance_row("opening", "", -750, &usd(), api::EntrySide::Credit);
        assert_eq!(opening.join("|"), "|opening||||USD|||-7.50||||");
        assert_eq!(on_normal_side(i64::MIN, api::EntrySide::Debit), 1 << 63);
    }
}
