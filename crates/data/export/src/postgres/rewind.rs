//! Removes discarded events from the tables, in one transaction with the cursor.

use std::collections::BTreeMap;

use futures::TryFutureExt as _;
use tokio_postgres::{Client, Transaction};

use super::{Failure, PostgresSink, quote};
use crate::schema::{Table, Type};
use crate::{Rewind, Sink as _, SinkError};

/// The number of events that one statement covers. Each statement has its own timeout, so a rewind can be of any size.
const STATEMENT_EVENTS: u64 = 100_000;

impl PostgresSink {
    /// Implements [`Sink::names_after`](crate::Sink::names_after).
    pub(super) async fn read_names(
        &self,
        client: &Client,
        after: u64,
        fork: u64,
    ) -> Result<BTreeMap<u64, String>, SinkError> {
        let schema = &self.schema;
        let mut names = BTreeMap::new();
        for table in self.tables() {
            for [id, name] in account_columns(table) {
                let select = format!("SELECT DISTINCT {id}::text, {name} FROM {schema}.{}", table.name());
                for range in ranges(after, self.committed()) {
                    let query = format!("{select} WHERE {name} IS NOT NULL AND {range}");
                    names.extend(self.attempt("read", Self::query_accounts(client, &query)).await?);
                }
            }
        }
        for range in ranges(fork, self.committed()) {
            let query = format!(
                "SELECT account_id::text, event FROM {schema}.accounts WHERE event = 'account_created' AND {range}"
            );
            for id in self.attempt("read", Self::query_accounts(client, &query)).await?.into_keys() {
                names.remove(&id);
            }
        }
        Ok(names)
    }

    /// Runs a query whose rows have an account's number and a text.
    async fn query_accounts(client: &Client, query: &str) -> Result<BTreeMap<u64, String>, Failure> {
        let mut names = BTreeMap::new();
        for row in client.query(query, &[]).await? {
            let id: &str = row.try_get(0)?;
            let id = id.parse().map_err(|_| Failure::Conflict(format!("{id} is not an account number")))?;
            names.insert(id, row.try_get(1)?);
        }
        Ok(names)
    }

    pub(super) async fn commit_rewind(&self, client: &mut Client, rewind: &Rewind) -> Result<(), SinkError> {
        let fork = rewind.cursor.sequence;
        let ids = rewind.unnamed_accounts.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
        let transaction = self.attempt("rewind", self.move_cursor(client, &rewind.cursor)).await?;
        for table in self.tables() {
            let name = format!("{}.{}", self.schema, table.name());
            self.execute_between(&transaction, &format!("DELETE FROM {name} WHERE"), fork, self.committed()).await?;
            if !ids.is_empty() {
                for [id, account] in account_columns(table) {
                    let update = format!("UPDATE {name} SET {account} = NULL WHERE {id} IN ({ids}) AND");
                    self.execute_between(&transaction, &update, 0, fork).await?;
                }
            }
        }
        self.attempt("rewind", transaction.commit().err_into()).await
    }

    /// Completes a statement with a condition on `sequence`, and executes it for the events in `after + 1..=last`.
    async fn execute_between(
        &self,
        transaction: &Transaction<'_>,
        prefix: &str,
        after: u64,
        last: u64,
    ) -> Result<(), SinkError> {
        for range in ranges(after, last) {
            let statement = format!("{prefix} {range}");
            self.attempt("rewind", transaction.batch_execute(&statement).err_into()).await?;
        }
        Ok(())
    }
}

/// Returns conditions that divide the events in `after + 1..=last` among statements.
fn ranges(after: u64, last: u64) -> Vec<String> {
    let starts = (after..last).step_by(STATEMENT_EVENTS as usize);
    starts.map(|start| format!("sequence > {start} AND sequence <= {}", last.min(start + STATEMENT_EVENTS))).collect()
}

/// Returns the quoted columns of each account in a table. The column after an account's number holds its name.
fn account_columns(table: Table) -> Vec<[String; 2]> {
    let pairs = table.columns().windows(2).filter(|pair| pair[0].kind == Type::AccountId);
    pairs.map(|pair| [pair[0].name, pair[1].name].map(quote)).collect()
}
