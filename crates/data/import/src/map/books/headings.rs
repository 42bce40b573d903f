//! The fields of charts of accounts and of journals.

/// The meaning of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Field {
    Account,
    Type,
    /// The account's code in the old books.
    Code,
    /// The account's number in the ledger.
    Number,
    Issuer,
    Id,
    Date,
    DebitAccount,
    CreditAccount,
    Debit,
    Credit,
    Amount,
    /// Whether the amount is a debit or a credit.
    Side,
    Currency,
    /// Whether the entry counts.
    Status,
    /// A mark of an entry that does not count.
    Void,
    /// The account's balance after the row.
    Balance,
    /// The amount in the row's currency, if the other amounts are converted to the currency of the books.
    ForeignAmount,

    Memo,
    Reference,
}

impl Field {
    /// Returns whether the field is read from every matching column.
    pub fn allows_several(self) -> bool {
        matches!(self, Self::Memo | Self::Status)
    }
}

/// The columns that one kind of file can have.
#[derive(Debug)]
pub struct Layout {
    /// The table in `vocabulary/books.toml` that has the headings.
    pub name: &'static str,
    /// Each field with its name in a column mapping.
    pub fields: &'static [(Field, &'static str)],
    /// The combinations of fields that make a file usable.
    pub shapes: &'static [&'static [Field]],
    /// A description of `shapes`, with an example of a column mapping.
    pub requirement: &'static str,
    pub columns_option: &'static str,
    pub sheet_option: &'static str,
}

/// hledger's id column. It holds a transaction's position in the journal, which changes when another is inserted.
pub const POSITION: &str = "txnidx";

pub const CHART: Layout = Layout {
    name: "chart",
    fields: &[
        (Field::Account, "name"),
        (Field::Type, "type"),
        (Field::Code, "code"),
        (Field::Number, "number"),
        (Field::Id, "id"),
        (Field::Currency, "currency"),
        (Field::Issuer, "issuer"),
        (Field::Balance, "balance"),
    ],
    shapes: &[&[Field::Account]],
    requirement: "a column of account names. Specify it, as in --account-columns name=Konto,type=Art",
    columns_option: "--account-columns",
    sheet_option: "--account-sheet",
};

pub const JOURNAL: Layout = Layout {
    name: "journal",
    fields: &[
        (Field::Id, "id"),
        (Field::Date, "date"),
        (Field::Account, "account"),
        (Field::DebitAccount, "debit-account"),
        (Field::CreditAccount, "credit-account"),
        (Field::Debit, "debit"),
        (Field::Credit, "credit"),
        (Field::Amount, "amount"),
        (Field::Side, "side"),
        (Field::Void, "void"),
        (Field::Status, "status"),
        (Field::Balance, "balance"),
        (Field::Code, "account-code"),
        (Field::Type, "account-type"),
        (Field::ForeignAmount, "foreign-amount"),
        (Field::Currency, "currency"),
        (Field::Memo, "memo"),
        (Field::Reference, "reference"),
    ],
    shapes: &[
        &[Field::Date, Field::Account, Field::Debit, Field::Credit],
        &[Field::Date, Field::Account, Field::Amount],
        &[Field::Date, Field::DebitAccount, Field::CreditAccount, Field::Amount],
    ],
    requirement: "the columns date, account and amount (or debit and credit), or else date, debit-account, \
                  credit-account and amount. Specify them, as in --columns date=Datum,account=Konto,amount=Betrag",
    columns_option: "--columns",
    sheet_option: "--sheet",
};

pub const AMOUNT_FIELDS: [Field; 3] = [Field::Debit, Field::Credit, Field::Amount];

pub const ACCOUNT_FIELDS: [Field; 3] = [Field::Account, Field::DebitAccount, Field::CreditAccount];
