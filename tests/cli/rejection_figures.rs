//! The details of a rejection, as `ctl`, generated gRPC stubs and the Rust client receive them.

use counterfoil::client::names::Names;
use counterfoil::client::{Client, ClientOptions, rejections};
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::query_service_client::QueryServiceClient;

use crate::support::dev::{Dev, free_ports};

const PRINTED: &str = "Account 7, asset USD, required 90.00 USD, available 43.21 USD.";

/// Runs `ctl`, checks its exit code, and returns its output.
fn ctl(dev: &Dev, code: i32, line: &str) -> String {
    let (actual, stdout, stderr) = dev.run(&["ctl"].into_iter().chain(line.split(' ')).collect::<Vec<_>>());
    assert_eq!(actual, code, "{line}: {stderr}");
    stdout + &stderr
}

/// Starts a node on which account 7 has 43.21 USD.
fn start(directory: &tempfile::TempDir) -> Dev {
    let dev = Dev::start_with(directory.path(), free_ports(), &["--nodes", "1"]);
    ctl(&dev, 0, "account create --account-id 7");
    ctl(&dev, 0, "transfer create --debit 1 --credit 7 --asset USD --amount 43.21");
    dev
}

fn overdraft() -> pb::Command {
    let transfer = pb::Transfer {
        debit_account_id: 7,
        credit_account_id: 1_001,
        asset_id: 1,
        amount: 9_000,
        ..Default::default()
    };
    pb::Command { id: "overdraft".into(), body: Some(Body::Transfer(transfer)), ..Default::default() }
}

#[tokio::test]
async fn generated_stubs_read_the_figures_that_ctl_prints() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let dev = start(&directory);
    let printed = ctl(&dev, 3, "transfer create --debit 7 --credit 1001 --asset USD --amount 90");
    assert!(printed.contains(PRINTED), "{printed}");

    let url = format!("http://{}", dev.endpoints().next().expect("an endpoint"));
    let channel = tonic::transport::Endpoint::new(url).expect("a URL").connect().await.expect("a connection");
    let mut commands = CommandServiceClient::new(channel.clone());
    let request = pb::ExecuteRequest { command: Some(overdraft()) };
    let first = commands.execute(request.clone()).await.expect("a response").into_inner().result.expect("a result");
    let figures = pb::RejectionFigures {
        account_id: 7,
        asset_id: 1,
        required: Some(9_000),
        available: Some(4_321),
        ..Default::default()
    };
    assert_eq!(first.figures.as_deref(), Some(&figures));

    // The details do not follow the balance.
    ctl(&dev, 0, "transfer create --debit 1 --credit 7 --asset USD --amount 500");
    let retried = commands.execute(request).await.expect("a response").into_inner().result;
    assert_eq!(retried, Some(pb::CommandResult { duplicate: true, ..first.clone() }));
    let scope = pb::CommandScope::Transfer.into();
    let query = pb::GetCommandResultRequest { scope, id: overdraft().id, ..Default::default() };
    let stored = QueryServiceClient::new(channel).get_command_result(query).await.expect("a response");
    assert_eq!(stored.into_inner().result, Some(first));
    let printed = ctl(&dev, 0, "command result --scope transfer --command-key overdraft");
    assert!(printed.contains(PRINTED), "{printed}");
}

#[tokio::test]
async fn the_rust_client_formats_the_figures() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let dev = start(&directory);
    let client = Client::new(&Vec::from_iter(dev.endpoints()), ClientOptions::default()).expect("a client");
    let mut names = Names::new(client.clone());
    let result = client.execute(overdraft()).await.expect("a result");
    let body = overdraft().body.expect("a body");
    assert_eq!(rejections::details(&client, &mut names, &body, &result).await.as_deref(), Some(PRINTED));
}
