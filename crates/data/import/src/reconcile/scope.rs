//! Separates the books of several tenants that share a label, for a user who can read more than one of them.

use counterfoil_client::api;

use crate::base::{ImportError, lines};
use crate::interpret::books::{Chart, Transaction};
use crate::map::books::BooksOptions;
use crate::map::value_option;

/// The name in `--value` for the prefix of the accounts that these books debit.
const BOOKS: &str = "(books)";

/// The transactions with a label that belong to an import's books: all, or those that debit an account with a prefix.
/// A credit does not count, because one tenant can pay another.
#[derive(Debug, Clone, Default)]
pub struct Scope(Option<String>);

impl Scope {
    pub fn chosen(options: &BooksOptions) -> Self {
        Self(options.reading.meaning(BOOKS).map(|prefix| prefix.trim_end_matches(':').to_owned()))
    }

    /// Returns the scope of a file that could be a tenant's: it debits only one branch of accounts, and credits it too.
    pub fn of_file(transactions: &[Transaction], chart: &Chart) -> Self {
        let branch = |account| chart.name(account).split(':').next().unwrap_or_default();
        let legs = || transactions.iter().flat_map(|it| &it.legs);
        let own = legs()
            .next()
            .map(|leg| branch(leg.debit))
            .filter(|own| legs().all(|leg| branch(leg.debit) == *own) && legs().any(|leg| branch(leg.credit) == *own));
        Self(own.map(str::to_owned))
    }

    /// Returns the option that chooses this scope.
    pub fn option(&self) -> Option<String> {
        self.0.as_deref().map(|prefix| value_option(BOOKS, prefix))
    }

    fn covers(&self, account: &str) -> bool {
        let is_below = |rest: &str| rest.is_empty() || rest.starts_with(':');
        self.0.as_deref().is_none_or(|prefix| account.strip_prefix(prefix).is_some_and(is_below))
    }

    pub fn includes(&self, earlier: &api::TransactionDetails) -> bool {
        self.0.is_none() || earlier.legs.iter().any(|leg| self.covers(&leg.debit_account))
    }

    /// Fails if a later import would not find one of the transactions, and so would post it again.
    pub fn check(&self, transactions: &[Transaction], chart: &Chart) -> Result<(), ImportError> {
        let is_outside =
            |it: &&Transaction| !it.legs.is_empty() && !it.legs.iter().any(|leg| self.covers(chart.name(leg.debit)));
        let mut outside: Vec<usize> = transactions.iter().filter(is_outside).map(|it| it.line).collect();
        outside.sort_unstable();
        let Some(prefix) = self.0.as_ref().filter(|_| !outside.is_empty()) else { return Ok(()) };
        let reason = format!("{BOOKS} cannot apply: only accounts outside {prefix} are debited in {}", lines(&outside));
        Err(ImportError::option("--value", reason))
    }
}
