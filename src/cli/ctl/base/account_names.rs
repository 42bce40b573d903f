//! Account names in arguments and in output.
//!
//! Every argument that takes an account has the type [`Account`], and most tables show names next to account
//! numbers. An account that is given by number requires no lookup.

use std::str::FromStr;

use super::context::Context;
use crate::cli::error::CliError;
use crate::cli::table::{Column, Presence, Series};
use crate::cli::terminal::warn;
use crate::proto::convert::accounting::new_account_name;

/// The text between the accounts in a cell that lists several.
const SEPARATOR: &str = ", ";

/// An argument that gives an account by name or number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Account {
    Number(u64),
    Name(String),
}

impl FromStr for Account {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        if let Ok(number) = text.strip_prefix("id:").unwrap_or(text).parse() {
            return Ok(Self::Number(number));
        }
        let name = new_account_name(text, "a name");
        name.map(|name| Self::Name(name.to_string()))
            .map_err(|why| format!("expected an account number or name; {why}"))
    }
}

/// Formats an account as `1001 (customers:ann)`, or as its number alone if it has no name.
pub fn label(account_id: u64, name: &str) -> String {
    if name.is_empty() { account_id.to_string() } else { format!("{account_id} ({name})") }
}

/// Joins the names of a cell's parts. An unnamed part keeps its number, so that the names line up with the numbers. The
/// result is empty if no part has a name.
fn names_cell(parts: &[(&str, &str)]) -> String {
    if parts.iter().all(|(_, name)| name.is_empty()) {
        return String::new();
    }
    let names: Vec<&str> = parts.iter().map(|&(part, name)| if name.is_empty() { part } else { name }).collect();
    names.join(SEPARATOR)
}

impl Context {
    /// Resolves an account to its number.
    pub async fn account(&mut self, account: &Account) -> Result<u64, CliError> {
        match account {
            Account::Number(number) => Ok(*number),
            Account::Name(name) => Ok(self.names.account(name).await?),
        }
    }

    /// Resolves an optional account.
    pub async fn optional_account(&mut self, account: Option<&Account>) -> Result<Option<u64>, CliError> {
        match account {
            Some(account) => self.account(account).await.map(Some),
            None => Ok(None),
        }
    }

    /// Resolves an optional account. Returns 0, which the API reads as "not set", for `None`.
    pub async fn account_or_zero(&mut self, account: Option<&Account>) -> Result<u64, CliError> {
        Ok(self.optional_account(account).await?.unwrap_or(0))
    }

    /// Resolves a list of accounts.
    pub async fn accounts(&mut self, accounts: &[Account]) -> Result<Vec<u64>, CliError> {
        let text = |account: &Account| match account {
            Account::Number(number) => number.to_string(),
            Account::Name(name) => name.clone(),
        };
        let texts: Vec<String> = accounts.iter().map(text).collect();
        Ok(self.names.accounts(&texts.iter().map(String::as_str).collect::<Vec<_>>()).await?)
    }

    /// Formats an account with its name, as [`label`] does.
    pub async fn account_label(&mut self, account_id: u64) -> String {
        label(account_id, &self.names.account_name(account_id).await)
    }

    /// Fills in the account names that a table's columns request. A failed lookup causes only a warning.
    pub async fn add_account_names(&mut self, table: &mut [Series]) {
        let mut lookup = Ok(());
        for index in 0..table.len() {
            let Presence::NamesOf(heading) = table[index].presence else { continue };
            let Some(numbers) = table.iter_mut().find(|series| series.column.heading() == heading) else { continue };
            if lookup.is_ok() {
                let parts = numbers.cells.iter().flat_map(|cell| cell.split(SEPARATOR));
                lookup = self.names.try_load_account_names(parts.filter_map(|part| part.parse().ok())).await;
            }
            if self.is_for_spreadsheet() {
                let names = numbers.cells.iter().map(|cell| names_cell(&self.cell_parts(cell).collect::<Vec<_>>()));
                table[index].cells = names.collect();
                continue;
            }
            let labels: Vec<String> = numbers.cells.iter().map(|cell| self.labels(cell)).collect();
            if labels != numbers.cells {
                numbers.cells = labels;
                numbers.column = Column::Text(heading);
            }
        }
        if let Err(error) = lookup {
            warn(&format!("failed to look up account names, so some may be missing from the output: {error}"));
        }
    }

    /// Replaces each account number in a cell with its [`label`].
    fn labels(&self, cell: &str) -> String {
        let parts =
            self.cell_parts(cell).map(|(part, name)| part.parse().map_or(part.to_owned(), |id| label(id, name)));
        parts.collect::<Vec<_>>().join(SEPARATOR)
    }

    /// Splits a cell into its parts, each with its name if it is the number of a named account.
    fn cell_parts<'a>(&'a self, cell: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
        cell.split(SEPARATOR).map(|part| (part, part.parse().map_or("", |id| self.names.cached_account_name(id))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_line_up_with_their_numbers() {
        assert_eq!(names_cell(&[("1", ""), ("2", "stock"), ("3", "")]), "1, stock, 3");
        assert_eq!(names_cell(&[("1", ""), ("3", "")]), "");
    }

    #[test]
    fn an_account_is_a_number_or_a_valid_name() {
        assert_eq!(" 1001".parse(), Ok(Account::Number(1_001)));
        assert_eq!("id:1001".parse(), Ok(Account::Number(1_001)));
        assert_eq!("1000 Cash".parse(), Ok(Account::Name("1000 Cash".to_owned())));
        for bad in ["", "-1", "1.5", "18446744073709551616", "a::b", "a\u{1b}[2J"] {
            assert!(bad.parse::<Account>().is_err(), "{bad:?}");
        }
    }
}
