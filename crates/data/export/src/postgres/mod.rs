//! The PostgreSQL sink.
//!
//! Each batch is one transaction, which first advances the cursor if it still has the expected value, and then copies
//! the rows. Delivery is therefore exactly once:
//!
//! - If the response to a commit is lost, `open` locks the cursor's row. It thereby waits until that transaction has
//!   ended, and reads the outcome.
//! - If two exporters start from the same cursor, only one of them can advance it. The other stops.

mod copy;
mod hosts;
mod rewind;
mod server;

use std::collections::BTreeMap;
use std::error::Error as _;
use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use futures::SinkExt as _;
use tokio_postgres::{Client, IsolationLevel, Transaction};

use self::server::Connection;
pub use self::server::Server;
use crate::schema::{SCHEMA_VERSION, Table};
use crate::{Batch, Cursor, Rewind, Rows, Sink, SinkError};

/// The table whose only row holds the cursor.
const CURSOR_TABLE: &str = "export_cursor";

/// The condition that the stored cursor has the sequence `$1` and the timelines `$2`. The sequence alone is not enough:
/// after a rewind, it can have the same value on another timeline.
const IS_OWN_CURSOR: &str = "sequence = $1 AND coalesce(state::jsonb -> 'timelines', '[]') = $2::text::jsonb";

/// PostgreSQL truncates longer identifiers.
const IDENTIFIER_BYTES_MAX: usize = 63;

/// The advisory lock that serializes the creation of tables: "counterf" in ASCII.
const CREATION_LOCK: i64 = i64::from_be_bytes(*b"counterf");

/// The size of a `COPY` message. The server inserts one while the next is encoded.
const MESSAGE_BYTES: usize = 64 << 10;

/// The SQLSTATE classes of errors that a retry cannot fix: unsupported features, invalid data, violated constraints,
/// failed authentication, a missing database or schema, and missing or forbidden objects.
const FATAL_CLASSES: [&str; 7] = ["0A", "22", "23", "28", "3D", "3F", "42"];

/// Exports to the tables of one schema in a PostgreSQL database.
pub struct PostgresSink {
    server: Server,
    /// The schema's name, quoted.
    schema: String,
    timeout: Duration,
    /// `None` after a failed or cancelled call, which may have left a transaction open.
    connection: Option<Connection>,
    /// The stored cursor.
    cursor: Option<Cursor>,
}

/// The cause of a failed operation.
enum Failure {
    Database(tokio_postgres::Error),
    /// The database is not in a state that this exporter can continue from.
    Conflict(String),
    /// The tables have returned to an earlier state, for example from a dump.
    Reverted,
}

impl From<tokio_postgres::Error> for Failure {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Database(error)
    }
}

impl PostgresSink {
    /// Creates a sink without connecting. `timeout` limits connecting to each host, and each transaction.
    ///
    /// # Errors
    ///
    /// Returns the reason if `schema` is not a valid name.
    pub fn new(server: Server, schema: &str, timeout: Duration) -> Result<Self, String> {
        if !(1..=IDENTIFIER_BYTES_MAX).contains(&schema.len()) || schema.contains(char::is_control) {
            return Err(format!("the name must have 1 to {IDENTIFIER_BYTES_MAX} bytes and no control characters"));
        }
        Ok(Self { server, schema: quote(schema), timeout, connection: None, cursor: None })
    }

    /// Runs an operation with the timeout, and classifies its failure.
    async fn attempt<T>(
        &self,
        verb: &str,
        operation: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, SinkError> {
        let message = |cause| format!("failed to {verb} schema {} at {}: {cause}", self.schema, self.server);
        Err(match tokio::time::timeout(self.timeout, operation).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(Failure::Database(error))) if is_retryable(&error) => {
                SinkError::Retryable(message(describe(&error)))
            }
            Ok(Err(Failure::Database(error))) => SinkError::Fatal(message(describe(&error))),
            Ok(Err(Failure::Conflict(cause))) => SinkError::Fatal(message(cause)),
            Ok(Err(Failure::Reverted)) => SinkError::Retryable(message("its cursor has moved back".to_owned())),
            Err(_) => SinkError::Retryable(message(format!("timed out after {:?}", self.timeout))),
        })
    }

    fn take_connection(&mut self) -> Result<Connection, SinkError> {
        self.connection.take().ok_or_else(|| SinkError::Retryable("the connection to PostgreSQL is closed".to_owned()))
    }

    /// Prepares a new session and the tables, and returns the cursor.
    async fn prepare(&self, connection: &mut Connection) -> Result<Option<Cursor>, Failure> {
        // Make the server abort the transaction if this exporter becomes unreachable, because the transaction holds the
        // lock on the cursor.
        let (milliseconds, seconds) = (self.timeout.as_millis(), self.timeout.as_secs().div_ceil(4));
        let settings = format!(
            "SET statement_timeout = {milliseconds}; SET idle_in_transaction_session_timeout = {milliseconds}; \
             SET tcp_keepalives_idle = {seconds}; SET tcp_keepalives_interval = {seconds}; SET tcp_keepalives_count = 3"
        );
        connection.client.batch_execute(&settings).await?;
        let transaction = begin(&mut connection.client).await?;
        self.create_tables(&transaction).await?;
        let cursor = self.read_cursor(&transaction).await?;
        transaction.commit().await?;
        Ok(cursor)
    }

    /// Creates the schema and the tables, unless the cursor's table exists.
    async fn create_tables(&self, transaction: &Transaction<'_>) -> Result<(), Failure> {
        let schema = &self.schema;
        let cursor = format!("{schema}.{CURSOR_TABLE}");
        transaction.execute("SELECT pg_advisory_xact_lock($1)", &[&CREATION_LOCK]).await?;
        let query =
            "SELECT to_regnamespace($1) IS NOT NULL, to_regclass($2) IS NOT NULL, current_setting('server_encoding')";
        let row = transaction.query_one(query, &[schema, &cursor]).await?;
        let (has_schema, has_tables, encoding): (bool, bool, &str) =
            (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
        if has_tables {
            return self.upgrade_unused(transaction).await;
        }
        if encoding != "UTF8" {
            return Err(Failure::Conflict(format!("the database's encoding is {encoding}; use a UTF8 database")));
        }
        // `IF NOT EXISTS` would require the privilege to create schemas even if this one exists.
        let mut statements = if has_schema { Vec::new() } else { vec![format!("CREATE SCHEMA {schema}")] };
        statements.extend(Table::ALL.map(|table| self.definition_of(table)));
        statements.push(format!(
            "CREATE TABLE {cursor} (schema_version bigint PRIMARY KEY, sequence bigint NOT NULL, state text); \
             INSERT INTO {cursor} VALUES ({SCHEMA_VERSION}, 0, NULL)"
        ));
        Ok(transaction.batch_execute(&statements.join("; ")).await?)
    }

    /// Adds the newer tables to a schema of version 1 that has no events yet, because its export starts afresh.
    async fn upgrade_unused(&self, transaction: &Transaction<'_>) -> Result<(), Failure> {
        let update = format!(
            "UPDATE {}.{CURSOR_TABLE} SET schema_version = {SCHEMA_VERSION} WHERE schema_version = 1 AND state IS NULL",
            self.schema
        );
        if transaction.execute(&update, &[]).await? > 0 {
            for table in Table::ALL.into_iter().filter(|table| table.since() > 1) {
                transaction.batch_execute(&self.definition_of(table)).await?;
            }
        }
        Ok(())
    }

    fn definition_of(&self, table: Table) -> String {
        let columns = table.columns().iter().map(|column| {
            let constraint = if column.nullable { "" } else { " NOT NULL" };
            format!("{} {}{constraint}, ", quote(column.name), copy::sql_type(column.kind))
        });
        let columns: String = columns.collect();
        format!("CREATE TABLE {}.{} ({columns}PRIMARY KEY (sequence, line))", self.schema, table.name())
    }

    /// Returns the tables that the schema has.
    fn tables(&self) -> Vec<Table> {
        Table::of_version(self.cursor.as_ref().map_or(SCHEMA_VERSION, |cursor| cursor.schema_version)).collect()
    }

    async fn read_cursor(&self, transaction: &Transaction<'_>) -> Result<Option<Cursor>, Failure> {
        let conflict = |cause: String| Failure::Conflict(format!("{cause}; export to a new schema"));
        let query = format!("SELECT schema_version, sequence, state FROM {}.{CURSOR_TABLE} FOR UPDATE", self.schema);
        let [row] = &transaction.query(&query, &[]).await?[..] else {
            return Err(conflict(format!("{CURSOR_TABLE} must have exactly one row")));
        };
        let (version, sequence, state): (i64, i64, Option<&str>) = (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
        if !(1..=i64::from(SCHEMA_VERSION)).contains(&version) {
            return Err(conflict(format!(
                "the tables have schema version {version}, but this exporter writes version {SCHEMA_VERSION}"
            )));
        }
        match state.map(serde_json::from_str::<Cursor>).transpose() {
            Ok(cursor) if cursor.as_ref().map_or(0, |it| it.sequence) == sequence.cast_unsigned() => Ok(cursor),
            _ => Err(conflict(format!("the row in {CURSOR_TABLE} was modified"))),
        }
    }

    /// Starts a transaction that replaces the cursor, unless another exporter has changed it.
    async fn move_cursor<'a>(&self, client: &'a mut Client, cursor: &Cursor) -> Result<Transaction<'a>, Failure> {
        let transaction = begin(client).await?;
        let update =
            format!("UPDATE {}.{CURSOR_TABLE} SET sequence = $3, state = $4 WHERE {IS_OWN_CURSOR}", self.schema);
        let new = cursor.sequence.cast_signed();
        let state = serde_json::json!(cursor).to_string();
        let old = self.committed().cast_signed();
        if transaction.execute(&update, &[&old, &self.timelines(), &new, &state]).await? != 1 {
            return Err(self.unexpected_cursor(self.read_cursor(&transaction).await?));
        }
        Ok(transaction)
    }

    /// Classifies a stored cursor that is not the one that this exporter committed last.
    fn unexpected_cursor(&self, stored: Option<Cursor>) -> Failure {
        if self.cursor.as_ref().is_some_and(|own| stored.unwrap_or_default().precedes(own)) {
            return Failure::Reverted;
        }
        Failure::Conflict("another exporter has moved the cursor; run one exporter per schema".to_owned())
    }

    /// Checks that the server is writable and still has this exporter's cursor.
    async fn probe(&self, client: &mut Client) -> Result<(), Failure> {
        // The statement normally matches no row, but fails on a server that has become read-only.
        let probe =
            format!("UPDATE {}.{CURSOR_TABLE} SET sequence = sequence WHERE NOT ({IS_OWN_CURSOR})", self.schema);
        let transaction = begin(client).await?;
        if transaction.execute(&probe, &[&self.committed().cast_signed(), &self.timelines()]).await? == 0 {
            return Ok(transaction.commit().await?);
        }
        Err(self.unexpected_cursor(self.read_cursor(&transaction).await?))
    }

    /// Returns the committed cursor's timelines as JSON.
    fn timelines(&self) -> String {
        serde_json::json!(self.cursor.as_ref().map_or(&[][..], |it| &it.timelines)).to_string()
    }

    async fn commit(&self, client: &mut Client, batch: &Batch) -> Result<(), Failure> {
        let transaction = self.move_cursor(client, &batch.cursor).await?;
        for rows in batch.tables.iter().filter(|rows| !rows.is_empty()) {
            self.copy(&transaction, rows).await?;
        }
        Ok(transaction.commit().await?)
    }

    async fn copy(&self, transaction: &Transaction<'_>, rows: &Rows) -> Result<(), tokio_postgres::Error> {
        let table = rows.table();
        // List the columns explicitly, so that `COPY` still works if users add their own columns to a table.
        let columns: Vec<_> = table.columns().iter().map(|column| quote(column.name)).collect();
        let statement =
            format!("COPY {}.{} ({}) FROM STDIN (FORMAT binary)", self.schema, table.name(), columns.join(", "));
        let mut stream = pin!(transaction.copy_in::<_, Bytes>(&statement).await?);
        let mut message = copy::HEADER.to_vec();
        for row in 0..rows.len() {
            copy::put_row(&mut message, rows.row(row));
            if message.len() >= MESSAGE_BYTES {
                stream.send(std::mem::replace(&mut message, Vec::with_capacity(2 * MESSAGE_BYTES)).into()).await?;
            }
        }
        message.extend_from_slice(copy::TRAILER);
        stream.send(message.into()).await?;
        stream.finish().await.map(drop)
    }
}

impl Sink for PostgresSink {
    async fn open(&mut self) -> Result<Option<Cursor>, SinkError> {
        self.connection = None;
        let mut connection = self.server.connect(self.timeout).await?;
        self.cursor = self.attempt("open", self.prepare(&mut connection)).await?;
        self.connection = Some(connection);
        Ok(self.cursor.clone())
    }

    async fn write(&mut self, batch: Batch) -> Result<(), SinkError> {
        let mut connection = self.take_connection()?;
        self.attempt("write to", self.commit(&mut connection.client, &batch)).await?;
        self.connection = Some(connection);
        self.cursor = Some(batch.cursor);
        Ok(())
    }

    async fn names_after(&mut self, after: u64, fork: u64) -> Result<BTreeMap<u64, String>, SinkError> {
        let connection = self.take_connection()?;
        let names = self.read_names(&connection.client, after, fork).await?;
        self.connection = Some(connection);
        Ok(names)
    }

    async fn rewind(&mut self, rewind: &Rewind) -> Result<(), SinkError> {
        let mut connection = self.take_connection()?;
        self.commit_rewind(&mut connection.client, rewind).await?;
        self.connection = Some(connection);
        self.cursor = Some(rewind.cursor.clone());
        Ok(())
    }

    fn committed(&self) -> u64 {
        self.cursor.as_ref().map_or(0, |cursor| cursor.sequence)
    }

    /// Detects a failover or a reloaded dump while there is nothing to write, because the last rows may then be missing.
    async fn tick(&mut self) -> Result<(), SinkError> {
        let mut connection = self.take_connection()?;
        self.attempt("check", self.probe(&mut connection.client)).await?;
        self.connection = Some(connection);
        Ok(())
    }
}

/// Starts a transaction in which a statement that waited for the cursor's lock sees the new cursor.
async fn begin(client: &mut Client) -> Result<Transaction<'_>, tokio_postgres::Error> {
    client.build_transaction().isolation_level(IsolationLevel::ReadCommitted).start().await
}

fn quote(identifier: &str) -> String {
    format!("\"{}\"", identifier.replace('"', "\"\""))
}

fn is_retryable(error: &tokio_postgres::Error) -> bool {
    if let Some(state) = error.code() {
        return !FATAL_CLASSES.iter().any(|class| state.code().starts_with(class));
    }
    // An error without a source means that the connection was closed, which is retryable. A source that is not an I/O
    // error is a configuration error, such as a missing password.
    error.source().is_none_or(|cause| {
        cause.downcast_ref::<std::io::Error>().is_some_and(|io| {
            let tls = io.get_ref().and_then(|inner| inner.downcast_ref());
            !matches!(tls, Some(rustls::Error::InvalidCertificate(_)))
        })
    })
}

fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(error), _) => format!("{} (SQLSTATE {})", error.message(), error.code().code()),
        (None, Some(cause)) => format!("{error}: {cause}"),
        (None, None) => error.to_string(),
    }
}
