//! An export names the payee of a voided hold even after the key window, when the hold's id no longer finds it.

use counterfoil::client::{Client, ClientOptions};
use counterfoil::proto::v1 as pb;
use counterfoil_export::schema::Table;
use counterfoil_export::{Batch, Cursor, Metrics, Options, Rewind, Sink, SinkError, Value, export};
use pb::command::Body;

use super::archived_commands::{archive_until, start};
use super::node::{ANN, BOB, ISSUER, USD, command, transfer};

/// Collects the credit account of each voided transfer.
struct Payees<'a> {
    accounts: &'a mut Vec<Option<u64>>,
    committed: u64,
}

impl Sink for Payees<'_> {
    async fn open(&mut self) -> Result<Option<Cursor>, SinkError> {
        Ok(None)
    }

    async fn write(&mut self, batch: Batch) -> Result<(), SinkError> {
        let rows = &batch.tables[Table::Transactions as usize];
        let column = |name| rows.table().columns().iter().position(|it| it.name == name).expect("a column");
        for row in (0..rows.len()).filter(|row| rows.value(*row, column("change")) == Value::Text("voided")) {
            self.accounts.push(match rows.value(row, column("credit_account_id")) {
                Value::AccountId(id) => Some(id),
                _ => None,
            });
        }
        self.committed = batch.cursor.sequence;
        Ok(())
    }

    async fn rewind(&mut self, _: &Rewind) -> Result<(), SinkError> {
        unreachable!("the ledger is not restored")
    }

    fn committed(&self) -> u64 {
        self.committed
    }

    fn requires_payees(&self) -> bool {
        true
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_payee_is_found_after_the_id_has_expired_or_was_reused() {
    let target = tempfile::tempdir().expect("a temporary directory");
    let cluster = start(target.path()).await;
    let node = cluster.only();
    let hold = |payee| command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, payee, USD, 5) }));
    let void = |hold: &pb::Command| command(Body::VoidPending(pb::VoidPending { transfer_id: hold.id.clone() }));
    let (expired, reused) = (hold(BOB), hold(BOB));
    let window = command(Body::SetKeyWindow(pb::SetKeyWindow { seconds: 10 }));
    node.submit(vec![window, expired.clone(), reused.clone(), void(&expired), void(&reused)]).await;
    archive_until(node, |status| status.key_horizon_sequence).await;
    node.accept(pb::Command { id: reused.id.clone(), ..hold(ISSUER) }).await;
    node.accept(void(&reused)).await;

    let client = Client::new(std::slice::from_ref(&node.endpoint), ClientOptions::default()).expect("a client");
    let mut accounts = Vec::new();
    let sink = Payees { accounts: &mut accounts, committed: 0 };
    let options = Options { until_end: true, ..Options::default() };
    export(client, &|| None, sink, options, Metrics::default(), std::future::pending()).await.expect("an export");
    assert_eq!(accounts, [Some(BOB), Some(BOB), Some(ISSUER)]);
    cluster.stop().await;
}
