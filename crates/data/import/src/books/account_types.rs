//! The words that accounting programs use for account types, normalized like headings.

use counterfoil_client::api::AccountType;

use crate::headings::plain;

/// Each type, the first segments of names that imply it, and the further words of a type column.
const WORDS: [(AccountType, &str, &str); 5] = [
    (
        AccountType::Asset,
        "asset assets",
        "a c bank cash receivable receivables accountsreceivable accountsreceivablear ar inventory prepayment \
         prepayments stock mutual current fixed noncurrent accruedincome accruedrevenue",
    ),
    (
        AccountType::Liability,
        "liability liabilities debt debts",
        "l credit creditcard payable payables accountspayable accountspayableap ap loan salestax gst vat currliab \
         termliab unpaidexpenseclaims wagespayable historical rounding tracking accruedexpense accruedexpenses",
    ),
    (AccountType::Equity, "equity", "e v capital retainedearnings trading conversion"),
    (AccountType::Revenue, "revenue revenues income incomes", "r sale sales"),
    (
        AccountType::Expense,
        "expense expenses",
        "x costofgoodssold cogs costofsales directcost directcosts overhead overheads depreciation costofrevenue \
         costofrevenues baddebt baddebts",
    ),
];

/// The built-in words, and those that the user defined.
#[derive(Debug)]
pub struct TypeWords(Vec<(String, AccountType)>);

impl TypeWords {
    pub fn new(defined: &[(String, AccountType)]) -> Self {
        Self(defined.iter().map(|(word, kind)| (plain(word), *kind)).collect())
    }

    /// Returns the type that the first segment of a name implies.
    pub fn of_name(&self, name: &str) -> Option<AccountType> {
        self.of_segment(&plain(name.split(':').next()?))
    }

    /// Returns the type for a value of the type column. In a phrase such as "Other Current Assets", the last word
    /// decides.
    pub fn of_value(&self, text: &str) -> Option<AccountType> {
        let word = plain(text);
        let further = || WORDS.iter().find(|(_, _, words)| has(words, &word)).map(|(kind, ..)| *kind);
        let by_last_word =
            || self.of_segment(&plain(text.rsplit([' ', '_']).next()?)).filter(|kind| !contradicts(&word, *kind));
        self.of_segment(&word).or_else(further).or_else(by_last_word)
    }

    fn of_segment(&self, word: &str) -> Option<AccountType> {
        let defined = self.0.iter().find(|(defined, _)| defined == word).map(|(_, kind)| *kind);
        defined.or_else(|| WORDS.iter().find(|(_, words, _)| has(words, word)).map(|(kind, ..)| *kind))
    }
}

/// Returns whether a normalized phrase has a qualifier that overrides the type of its last word. For example, deferred
/// revenue is a liability, and a prepaid expense is an asset.
fn contradicts(phrase: &str, kind: AccountType) -> bool {
    let qualifiers = match kind {
        AccountType::Revenue => "accrued deferred unearned prepaid unbilled cost",
        AccountType::Expense => "accrued deferred unearned prepaid unpaid outstanding",
        AccountType::Liability => "baddebt doubtful",
        _ => "",
    };
    qualifiers.split_whitespace().any(|qualifier| phrase.contains(qualifier))
}

fn has(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|known| known == word)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_are_recognized_by_their_usual_words() {
        let words = TypeWords::new(&[("Wallets".to_owned(), AccountType::Liability)]);
        for (value, kind) in [
            ("BANK", Some(AccountType::Asset)),
            ("Accounts receivable (A/R)", Some(AccountType::Asset)),
            ("Long Term Liabilities", Some(AccountType::Liability)),
            ("Other Income", Some(AccountType::Revenue)),
            ("Cost of Goods Sold", Some(AccountType::Expense)),
            ("wallets", Some(AccountType::Liability)),
            ("Accrued Expenses", Some(AccountType::Liability)),
            ("Accrued Liabilities", Some(AccountType::Liability)),
            ("Accrued Income", Some(AccountType::Asset)),
            ("Cost of Revenue", Some(AccountType::Expense)),
            ("Bad Debts", Some(AccountType::Expense)),
            ("Bad Debt Expense", Some(AccountType::Expense)),
            ("Other Accrued Expenses", None),
            ("Cost of Service Revenue", None),
            ("Allowance for Doubtful Debts", None),
            ("Deferred Revenue", None),
            ("Prepaid Expenses", None),
            ("Non-Posting", None),
        ] {
            assert_eq!(words.of_value(value), kind, "{value}");
        }
        let kinds = ["Income:Fees", "wallets:ann", "bank:fees"].map(|name| words.of_name(name));
        assert_eq!(kinds, [Some(AccountType::Revenue), Some(AccountType::Liability), None]);
    }
}
