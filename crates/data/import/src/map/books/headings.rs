//! The fields of charts of accounts and of journals.

use crate::map::headings::fields;
use crate::notation::vocabulary::BOOKS;

fields! {
    Id = "id",
    /// A number that joins adjacent rows and reveals duplicates, but does not become part of a key.
    Voucher = "voucher",
    Date = "date",
    Account = "account" | "name",
    /// The last segment of the account's name.
    Subaccount = "subaccount",
    DebitAccount = "debit-account",
    CreditAccount = "credit-account",
    DebitSubaccount = "debit-subaccount",
    CreditSubaccount = "credit-subaccount",
    Debit = "debit",
    Credit = "credit",
    Amount = "amount",
    /// Whether the amount is a debit or a credit.
    Side = "side",
    /// Whether the entry counts.
    Status = "status",
    /// A mark of an entry that does not count.
    Void = "void",
    /// The account's balance after the row.
    Balance = "balance",
    /// The account's code in the old books.
    Code = "account-code" | "code",
    Type = "account-type" | "type",
    /// The account's number in the ledger.
    Number = "number",
    Issuer = "issuer",
    /// The amount in the row's currency, if the other amounts are converted to the currency of the books.
    ForeignAmount = "foreign-amount",
    Currency = "currency",
    Memo = "memo",
    Reference = "reference",
}

impl Field {
    /// Returns whether the field is read from every matching column.
    pub fn allows_several(self) -> bool {
        matches!(self, Self::Memo | Self::Voucher | Self::Status | Self::ForeignAmount)
    }
}

/// The columns that one kind of file can have.
#[derive(Debug)]
pub struct Layout {
    /// The table in `vocabulary/books.toml` that has the headings.
    pub name: &'static str,
    /// The combinations of fields that make a file usable.
    pub shapes: &'static [&'static [Field]],
    /// A description of `shapes`, with an example of a column mapping.
    pub requirement: &'static str,
    pub columns_option: &'static str,
    pub sheet_option: &'static str,
}

impl Layout {
    /// Returns each field with its name in a column mapping.
    pub fn fields(&self) -> impl Iterator<Item = (Field, &'static str)> {
        FIELDS.iter().filter(|(name, _)| BOOKS[self.name].get(name).is_some()).map(|(name, field)| (*field, *name))
    }
}

/// hledger's id column. It holds a transaction's position in the journal, which changes when another is inserted.
pub const POSITION: &str = "txnidx";

pub const CHART: Layout = Layout {
    name: "chart",
    shapes: &[&[Field::Account]],
    requirement: "a column of account names. Specify it, as in --account-columns name=Konto,type=Art",
    columns_option: "--account-columns",
    sheet_option: "--account-sheet",
};

pub const JOURNAL: Layout = Layout {
    name: "journal",
    shapes: &[
        &[Field::Date, Field::Account, Field::Debit, Field::Credit],
        &[Field::Date, Field::Account, Field::Amount],
        &[Field::Date, Field::DebitAccount, Field::CreditAccount, Field::Amount],
        &[Field::Date, Field::DebitAccount, Field::CreditAccount, Field::Debit, Field::Credit],
    ],
    requirement: "the columns date, account and amount (or debit and credit), or else date, debit-account, \
                  credit-account and amount. Specify them, as in --columns date=Datum,account=Konto,amount=Betrag",
    columns_option: "--columns",
    sheet_option: "--sheet",
};

pub const AMOUNT_FIELDS: [Field; 3] = [Field::Debit, Field::Credit, Field::Amount];

pub const ACCOUNT_FIELDS: [Field; 3] = [Field::Account, Field::DebitAccount, Field::CreditAccount];
