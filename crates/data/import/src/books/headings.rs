//! The column headings of charts of accounts and of journals, as hledger, GnuCash, QuickBooks and Xero write them.
//!
//! Headings are compared by their letters and digits only. Each list is in order of preference.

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
    /// The only field that can have several columns.
    Memo,
    Reference,
}

/// The columns that one kind of file can have.
#[derive(Debug)]
pub struct Layout {
    /// Each field with its name in a column mapping, and its headings.
    pub fields: &'static [(Field, &'static str, &'static str)],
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
    fields: &[
        (Field::Account, "name", "fullaccountname fullname fullyqualifiedname accountname account name"),
        (Field::Type, "type", "accounttype type accountclass class classification"),
        (Field::Code, "code", "accountcode code accountnumber accountno acctno accntno glcode number no"),
        (Field::Number, "number", ""),
        (Field::Issuer, "issuer", "issuer"),
    ],
    shapes: &[&[Field::Account]],
    requirement: "a column of account names. Specify it, as in --account-columns name=Konto,type=Art",
    columns_option: "--account-columns",
    sheet_option: "--account-sheet",
};

pub const JOURNAL: Layout = Layout {
    fields: &[
        (
            Field::Id,
            "id",
            "transactionid txnid txnidx txnno transno transactionno transactionnumber journalid journalno \
             journalnumber entryid entryno entrynumber transaction txn entry id",
        ),
        (Field::Date, "date", "effectivedate date transactiondate txndate journaldate postingdate entrydate"),
        (
            Field::Account,
            "account",
            "fullaccountname accountfullname account accountname distributionaccount accountcode accountnumber \
             accountno",
        ),
        (Field::DebitAccount, "debit-account", "debitaccount accountdebit debitaccountname draccount"),
        (Field::CreditAccount, "credit-account", "creditaccount accountcredit creditaccountname craccount"),
        (Field::Debit, "debit", "debit debits debitamount dr"),
        (Field::Credit, "credit", "credit credits creditamount cr"),
        // GnuCash's currency column describes the transaction, so only the symbol shows the currency of a posting.
        (Field::Amount, "amount", "amountwithsym amount lineamount netamount amountnum"),
        (Field::Side, "side", "side debitcredit drcr dc"),
        (Field::Currency, "currency", "currency currencycode commodity asset ccy"),
        (
            Field::Memo,
            "memo",
            "narration description memodescription memo narrative details notes note comment postingcomment",
        ),
        (Field::Reference, "reference", "reference ref refno refnumber num number no code"),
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
