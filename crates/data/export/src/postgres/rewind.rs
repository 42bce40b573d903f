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
    pub(super) async fn query_names(&self, client: &Client, sequence: u64) -> Result<BTreeMap<u64, String>, Failure> {
        let query = format!(
            "SELECT account_id::text, max(account) FROM {}.accounts WHERE sequence > $1 AND account IS NOT NULL \
             GROUP BY account_id HAVING bool_and(event <> 'account_created')",
            self.schema
        );
        let mut names = BTreeMap::new();
        for row in client.query(&query, &[&sequence.cast_signed()]).await? {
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
        for table in Table::ALL {
            let name = format!("{}.{}", self.schema, table.name());
            self.execute_between(&transaction, &format!("DELETE FROM {name} WHERE"), fork, self.committed()).await?;
            // The column after an account's number holds its name.
            for pair in table.columns().windows(2) {
                if pair[0].kind == Type::AccountId && !ids.is_empty() {
                    let [id, account] = [pair[0].name, pair[1].name].map(quote);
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
        for start in (after..last).step_by(STATEMENT_EVENTS as usize) {
            let end = last.min(start + STATEMENT_EVENTS);
            let statement = format!("{prefix} sequence > {start} AND sequence <= {end}");
            self.attempt("rewind", transaction.batch_execute(&statement).err_into()).await?;
        }
        Ok(())
    }
}
