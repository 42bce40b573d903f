//! Refuses an income statement that may be incomplete. An account without a type could be a revenue or an expense.

use super::scope::{Selection, StateCopy, Types};
use super::{ReportKey, amounts};
use crate::errors::ApiError;
use crate::history::HistoryReader;
use crate::query::Queries;

/// The number of accounts that the error names.
const NAMES_MAX: usize = 3;

/// Fails if the report is an income statement, and an account without a type has changed in its period.
pub(super) async fn check(queries: &Queries, key: &ReportKey) -> Result<(), ApiError> {
    if key.selection.types != Types::Income {
        return Ok(());
    }
    let selection = Selection { types: Types::Missing, ..key.selection };
    let StateCopy { balances, labels } = StateCopy::read(&queries.reads, &key.scope, selection).await?;
    if balances.is_empty() {
        return Ok(());
    }
    let (key, dated) = (key.clone(), queries.dated_totals.clone());
    let calculate = move |reading: &HistoryReader| amounts(reading, &dated, &balances, &key);
    let amounts = queries.history.calculate(None, calculate).await?;
    let changed = labels.iter().zip(amounts).filter(|(_, amount)| amount.is_some_and(|amount| amount != 0));
    let mut names: Vec<&str> = changed.filter_map(|((name, _), _)| Some(name.as_ref()?.as_str())).collect();
    names.dedup();
    if names.is_empty() {
        return Ok(());
    }
    let more = if names.len() > NAMES_MAX { format!(" and {} more", names.len() - NAMES_MAX) } else { String::new() };
    names.truncate(NAMES_MAX);
    Err(ApiError::Incalculable(format!(
        "the income statement would omit accounts that have no type. Set each type with `ctl account describe NAME \
         --type TYPE` (reopen a closed period first), or select a narrower prefix. Without a type: {}{more}",
        names.join(", ")
    )))
}
