//! The words that accounting programs use for account types, normalized like headings.

use counterfoil_client::api::AccountType;

use crate::map::books::account_type;
use crate::notation::vocabulary::{BOOKS, TYPE_QUALIFIERS, entries, groups};
use crate::notation::{plain, words};

/// The built-in words, and those that the user defined.
#[derive(Debug, Default)]
pub struct TypeWords(Vec<(String, AccountType)>);

impl TypeWords {
    pub fn new(defined: &[(String, AccountType)]) -> Self {
        let pattern = |word: &str| plain(word) + if word.ends_with('*') { "*" } else { "" };
        Self(defined.iter().map(|(word, kind)| (pattern(word), *kind)).collect())
    }

    /// Returns the type that the user gave to a name or its nearest parent, or that its first segment implies.
    pub fn of_name(&self, name: &str) -> Option<AccountType> {
        let mut parents = std::iter::successors(Some(name), |name| Some(name.rsplit_once(':')?.0)).map(plain);
        let named = parents.find_map(|parent| self.0.iter().find(|(word, _)| *word == parent));
        named.map(|(_, kind)| *kind).or_else(|| self.of_segment(&plain(name.split(':').next()?)))
    }

    /// Returns the type that the user gave to exactly this name.
    pub fn of_account(&self, name: &str) -> Option<AccountType> {
        self.0.iter().find(|it| it.0 == plain(name)).map(|it| it.1)
    }

    /// Returns the type for a value of the type column. Every word must be known, as in "Other Current Assets".
    pub fn of_value(&self, text: &str) -> Option<AccountType> {
        let whole = plain(text);
        let unqualified: String = words(text).filter(|word| !TYPE_QUALIFIERS.contains(word)).collect();
        self.of_segment(&whole).or_else(|| built_in(&whole, 2)).or_else(|| self.of_segment(&unqualified))
    }

    fn of_segment(&self, word: &str) -> Option<AccountType> {
        self.defined(word).or_else(|| built_in(word, 1))
    }

    /// Returns the type that the user gave to a word, or else to its longest prefix, as in `Account 4*`.
    pub fn defined(&self, word: &str) -> Option<AccountType> {
        let matches =
            self.0.iter().filter(|(it, _)| it.strip_suffix('*').map_or(it == word, |start| word.starts_with(start)));
        matches.rev().max_by_key(|(it, _)| (it == word, it.len())).map(|(_, kind)| *kind)
    }
}

/// Returns the type that has a word in one of its first `group_count` groups of the vocabulary.
fn built_in(word: &str, group_count: usize) -> Option<AccountType> {
    let has_word = |words| groups(words).take(group_count).flat_map(str::split_whitespace).any(|known| known == word);
    let (name, _) = entries(&BOOKS["types"]).iter().find(|(_, words)| has_word(words))?;
    account_type(name)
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
        let words = TypeWords::new(&[("Bank:Cheque".to_owned(), AccountType::Asset)]);
        assert_eq!(["Bank:Cheque:1", "Bank:Fees"].map(|name| words.of_name(name)), [Some(AccountType::Asset), None]);
    }
}
