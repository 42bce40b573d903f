//! Changes of access on nodes that have not applied them yet.

use std::sync::Mutex;
use std::time::Duration;

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use futures::future::join_all;
use http_body_util::Full;
use pb::access_service_client::AccessServiceClient;
use pb::backup_service_client::BackupServiceClient;
use pb::cluster_service_client::ClusterServiceClient;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::event_service_client::EventServiceClient;
use pb::market_data_service_client::MarketDataServiceClient;
use pb::query_service_client::QueryServiceClient;
use pb::right::Over;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Request, Response, Status, Streaming};
use tonic_types::StatusExt as _;

use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::http::client::HttpClient;
use crate::api::node::{ANN, BOB, ISSUER, MARKET, TIMEOUT, TestNode, USD, account, buy, command, free_address};
use crate::api::node::{fresh_id, sell, set_up, transfer};
use crate::api::partition::{RaftProxies, slow_elections};

/// An account that Ann may read whenever she can authenticate and is not suspended.
const OWN_ACCOUNT: u64 = 12;

/// How long the follower's Raft traffic stays held back after the requests were sent to it.
const LAG: Duration = Duration::from_millis(100);

/// A request that requires the operator role over everything, or the read access that it includes.
#[derive(Debug, Clone, Copy)]
enum Probe {
    Balances,
    Book,
    AuditTrail,
    Watch,
    StreamBook,
    StreamOrderBook,
    StreamTrades,
    StreamStatistics,
    StreamCandles,
    Execute,
    Submit,
    Session,
    BackupStatus,
    CheckBackup,
    LogFilter,
    ConsolePage,
}

const PROBES: [Probe; 16] = [
    Probe::Balances,
    Probe::Book,
    Probe::AuditTrail,
    Probe::Watch,
    Probe::StreamBook,
    Probe::StreamOrderBook,
    Probe::StreamTrades,
    Probe::StreamStatistics,
    Probe::StreamCandles,
    Probe::Execute,
    Probe::Submit,
    Probe::Session,
    Probe::BackupStatus,
    Probe::CheckBackup,
    Probe::LogFilter,
    Probe::ConsolePage,
];

/// A client of one node that authenticates with a token.
struct User {
    channel: Channel,
    web: HttpClient,
    node: usize,
    token: String,
}

type OpenSession = (mpsc::Sender<pb::SessionRequest>, Streaming<pb::SessionResponse>);

impl User {
    fn new(pki: &TestPki, web: &HttpClient, (index, node): (usize, &TestNode)) -> Self {
        let dial = counterfoil::net::tls::dial_uncertified(&pki.nodes.file).expect("a valid CA certificate");
        let channel = dial(Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address"));
        Self { channel, web: web.as_client(pki, None, None), node: index, token: String::new() }
    }

    fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        request.metadata_mut().insert("authorization", format!("Bearer {}", self.token).parse().expect("a header"));
        request
    }

    async fn whoami(&self) -> Result<pb::GetCallerResponse, Status> {
        let mut access = AccessServiceClient::new(self.channel.clone());
        access.get_caller(self.request(pb::GetCallerRequest {})).await.map(Response::into_inner)
    }

    async fn watch(&self, account_ids: Vec<u64>) -> Result<Streaming<pb::WatchResponse>, Status> {
        let filter = Some(pb::EventFilter { account_ids, ..Default::default() });
        let request = self.request(pb::WatchRequest { from_sequence: 0, filter });
        EventServiceClient::new(self.channel.clone()).watch(request).await.map(Response::into_inner)
    }

    async fn trades(&self) -> Result<Streaming<pb::StreamTradesResponse>, Status> {
        let request = self.request(pb::StreamTradesRequest { market_id: MARKET, from_sequence: 0 });
        MarketDataServiceClient::new(self.channel.clone()).stream_trades(request).await.map(Response::into_inner)
    }

    async fn session(&self) -> Result<OpenSession, Status> {
        let (sender, requests) = mpsc::channel(1);
        let request = self.request(ReceiverStream::new(requests));
        Ok((sender, CommandServiceClient::new(self.channel.clone()).session(request).await?.into_inner()))
    }

    /// Sends the probe, and returns `Ok` if it was permitted.
    async fn attempt(&self, probe: Probe) -> Result<(), Status> {
        let (channel, market_id) = (self.channel.clone(), MARKET);
        let mut market = MarketDataServiceClient::new(channel.clone());
        match probe {
            Probe::Balances => {
                let request = self.request(pb::ListBalancesRequest { account_id: ANN, ..Default::default() });
                QueryServiceClient::new(channel).list_balances(request).await.map(drop)
            }
            Probe::Book => {
                market.get_book(self.request(pb::GetBookRequest { market_id, ..Default::default() })).await.map(drop)
            }
            Probe::AuditTrail => {
                let request = self.request(pb::ListAuditTrailRequest::default());
                AccessServiceClient::new(channel).list_audit_trail(request).await.map(drop)
            }
            Probe::Watch => self.watch(vec![ANN]).await.map(drop),
            Probe::StreamBook => {
                market.stream_book(self.request(pb::StreamBookRequest { market_id, depth: 0 })).await.map(drop)
            }
            Probe::StreamOrderBook => {
                market.stream_order_book(self.request(pb::StreamOrderBookRequest { market_id })).await.map(drop)
            }
            Probe::StreamTrades => self.trades().await.map(drop),
            Probe::StreamStatistics => {
                market.stream_statistics(self.request(pb::StreamStatisticsRequest { market_id })).await.map(drop)
            }
            Probe::StreamCandles => {
                let request = self.request(pb::StreamCandlesRequest {
                    market_id,
                    interval_seconds: 60,
                    from_time: 0,
                    utc_days: false,
                });
                market.stream_candles(request).await.map(drop)
            }
            Probe::Execute => {
                let request = self.request(pb::ExecuteRequest { command: Some(operator_command()) });
                permitted(CommandServiceClient::new(channel).execute(request).await?.into_inner().result.as_slice())
            }
            Probe::Submit => {
                let request = self.request(pb::SubmitRequest { commands: vec![operator_command()] });
                permitted(&CommandServiceClient::new(channel).submit(request).await?.into_inner().results)
            }
            Probe::Session => send_in(self.session().await?).await,
            Probe::BackupStatus => {
                let request = self.request(pb::GetBackupStatusRequest {});
                BackupServiceClient::new(channel).get_backup_status(request).await.map(drop)
            }
            Probe::CheckBackup => {
                let request = self.request(pb::CheckBackupRequest::default());
                // The nodes have no backup target.
                fails_with(Code::FailedPrecondition, BackupServiceClient::new(channel).check_backup(request).await)
            }
            Probe::LogFilter => {
                // Use an invalid (too long) filter, so that the request does not change the test process's log filter.
                let request = self.request(pb::SetLogFilterRequest { filter: "x".repeat(10_000) });
                fails_with(Code::InvalidArgument, ClusterServiceClient::new(channel).set_log_filter(request).await)
            }
            Probe::ConsolePage => {
                let request = hyper::Request::get(format!("/accounts/{ANN}"));
                let request = request.header("authorization", format!("Bearer {}", self.token));
                match self.web.read(self.node, request.body(Full::default()).expect("a request")).await.0.as_u16() {
                    200 => Ok(()),
                    401 => Err(Status::unauthenticated("")),
                    403 => Err(Status::permission_denied("")),
                    429 | 503 | 504 => Err(Status::unavailable("")),
                    other => panic!("the console returned {other}"),
                }
            }
        }
    }
}

/// Returns a command that requires the operator role. It changes nothing, because the account exists.
fn operator_command() -> pb::Command {
    account(ANN, false)
}

fn permitted(results: &[pb::CommandResult]) -> Result<(), Status> {
    if results[0].rejection() == pb::Rejection::NotAllowed { Err(Status::permission_denied("")) } else { Ok(()) }
}

/// Treats a failure with `code` as a permitted request, because the node returns that error only after authorization.
fn fails_with<T>(code: Code, reply: Result<T, Status>) -> Result<(), Status> {
    reply.map(drop).or_else(|status| if status.code() == code { Ok(()) } else { Err(status) })
}

async fn send_in((sender, mut responses): OpenSession) -> Result<(), Status> {
    // If the session has ended, its responses report why.
    let _ = sender
        .send(pb::SessionRequest { gateway_owner: 0, request_number: 1, commands: vec![operator_command()] })
        .await;
    let response = responses.message().await?.expect("a response");
    match response.error {
        Some(error) => Err(Status::new(Code::from_i32(error.status), error.message)),
        None => permitted(&response.results),
    }
}

/// Retries after retryable errors, as a client does, and returns the final outcome.
pub async fn settled<T>(attempt: impl AsyncFn() -> Result<T, Status>) -> Result<T, Code> {
    let retry = async {
        loop {
            match attempt().await.map_err(|status| status.code()) {
                Err(Code::Unavailable | Code::DeadlineExceeded) => {}
                outcome => return outcome,
            }
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(TIMEOUT, retry).await.expect("a final outcome in time")
}

/// Reads a watch through event `last`, or until it ends. Returns whether it delivered a posting of Ann's account.
async fn delivers_posting(mut watch: Streaming<pb::WatchResponse>, last: u64) -> bool {
    while let Ok(Some(response)) = timeout(TIMEOUT, watch.message()).await.expect("a message in time") {
        let mut postings = response.records.iter().flat_map(|record| &record.events).flat_map(|event| &event.postings);
        if postings.any(|posting| posting.account_id == ANN) {
            return true;
        }
        if response.through_sequence >= last {
            break;
        }
    }
    false
}

/// Waits for a stream's first trade, or its end.
async fn first_trade(mut trades: Streaming<pb::StreamTradesResponse>) -> Result<(), Code> {
    loop {
        let message = timeout(TIMEOUT, trades.message()).await.expect("a message in time");
        if !message.map_err(|status| status.code())?.expect("a message").trades.is_empty() {
            return Ok(());
        }
    }
}

/// Returns the id and the text of a new token for Ann, and the command that adds it.
fn new_token() -> (Bytes, String, pb::Command) {
    let secret_hash = blake3::hash(b"secret").as_bytes().to_vec().into();
    let add = pb::AddToken { principal: "ann".to_owned(), secret_hash, expires_at: 0, ..Default::default() };
    let id = fresh_id();
    let text = format!("cf_{}_secret", counterfoil::client::id_to_hex(&id));
    (id.clone(), text, pb::Command { id, linked: false, body: Some(Body::AddToken(add)) })
}

/// A change of access: its name, its command, the token that Ann then uses, and the outcome of her requests.
type Change = (&'static str, pb::Command, String, Result<(), Code>);

/// Returns every kind of change. Initially Ann and the group are operators, and Ann has no token.
fn every_change(group: u32) -> Vec<Change> {
    let role = |principal: &str, over, granted| {
        let right = Some(pb::Right { role: pb::Role::Operator.into(), over: Some(over) });
        command(Body::SetRole(pb::SetRole { principal: principal.to_owned(), right, granted }))
    };
    let suspend =
        |suspended| command(Body::SuspendPrincipal(pb::SuspendPrincipal { principal: "ann".to_owned(), suspended }));
    let enable = |enabled| command(Body::SetAccess(pb::SetAccess { enabled }));
    let revoke = |token_id| command(Body::RemoveToken(pb::RemoveToken { token_id }));
    let (all, same_as) = (Over::Everything(true), Over::SameAsPrincipalId(group));
    let ((first_id, first, add_first), (second_id, second, add_second)) = (new_token(), new_token());
    let (denied, unknown) = (Err(Code::PermissionDenied), Err(Code::Unauthenticated));
    let with_first = [
        ("add a token", add_first, Ok(())),
        ("suspend", suspend(true), denied),
        ("resume", suspend(false), Ok(())),
        ("revoke a role", role("ann", all, false), denied),
        ("join a group", role("ann", same_as, true), Ok(())),
        ("revoke the group's role", role("desk", all, false), denied),
        ("grant the group a role", role("desk", all, true), Ok(())),
        ("leave the group", role("ann", same_as, false), denied),
        ("grant a role", role("ann", all, true), Ok(())),
        ("revoke the token", revoke(first_id), unknown),
    ];
    let with_second = [
        ("add another token", add_second, Ok(())),
        ("revoke the role again", role("ann", all, false), denied),
        ("disable access control", enable(false), Ok(())),
        ("enable access control", enable(true), denied),
        ("disable access control again", enable(false), Ok(())),
        ("revoke the token without access control", revoke(second_id), unknown),
    ];
    let with_first = with_first.map(|(name, command, outcome)| (name, command, first.clone(), outcome));
    let with_second = with_second.map(|(name, command, outcome)| (name, command, second.clone(), outcome));
    with_first.into_iter().chain(with_second).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn every_change_of_access_holds_on_a_lagging_follower() {
    let (pki, proxies, addresses) = (TestPki::new(), RaftProxies::default(), Mutex::new(Vec::new()));
    let cluster = pki.with_access_control_and(3, |config| {
        proxies.intercept(config);
        slow_elections(config);
        let address = free_address();
        config.console.listen = address.to_string();
        addresses.lock().expect("the lock is not poisoned").push(address);
    });
    let cluster = cluster.await;
    let mut web = HttpClient::default();
    web.addresses.extend(addresses.into_inner().expect("the lock is not poisoned"));
    join_all(cluster.nodes.iter().map(TestNode::wait_until_serving)).await;
    let leading = cluster.leader().await;
    let (leader, lagging) = (&cluster.nodes[leading], (leading + 1) % 3);
    grant_all_roles(leader).await;
    set_up(leader).await;
    leader.accept(account(OWN_ACCOUNT, false)).await;
    grant(leader, "ann", pb::Role::Reader, Over::AccountId(OWN_ACCOUNT)).await;
    for principal in ["ann", "desk"] {
        grant(leader, principal, pb::Role::Operator, Over::Everything(true)).await;
    }
    let desk = AccessServiceClient::new(channel(&pki, "desk", leader)).get_caller(pb::GetCallerRequest {}).await;
    let desk = desk.expect("the group's identity").into_inner().principal_id;

    let mut users: Vec<User> = cluster.nodes.iter().enumerate().map(|node| User::new(&pki, &web, node)).collect();
    let mut before = Err(Code::Unauthenticated);
    for (name, change, token, expected) in every_change(desk) {
        users.iter_mut().for_each(|user| user.token.clone_from(&token));
        let user = &users[lagging];
        let watch = settled(async || user.watch(Vec::new()).await).await;
        let trades = settled(async || user.trades().await).await;
        let session = settled(async || user.session().await).await;
        assert!(before.is_err() || (watch.is_ok() && trades.is_ok() && session.is_ok()), "before: {name}");
        before = expected;

        proxies.hold(lagging, true);
        leader.accept(change).await;
        let pay = command(Body::Transfer(transfer(ISSUER, OWN_ACCOUNT, USD, 1)));
        let results = leader.submit(vec![sell(BOB, 1, 100), buy(ANN, 1, 100), pay]).await;
        let last = results[2].position.expect("a position").sequence;

        let probes = users.iter().flat_map(|user| PROBES.map(|probe| (user, probe)));
        let probes = join_all(probes.map(|(user, probe)| async move {
            let outcome = settled(async || user.attempt(probe).await).await;
            assert_eq!(outcome, expected, "{name}: {probe:?} on node index {}; {lagging} lags", user.node);
        }));
        let open_session = async {
            if let Ok(session) = session {
                assert_eq!(send_in(session).await.map_err(|status| status.code()), expected, "{name}: open session");
            }
        };
        let release = async {
            sleep(LAG).await;
            proxies.hold(lagging, false);
        };
        let (_, whoami, (), ()) = tokio::join!(probes, settled(async || user.whoami().await), open_session, release);
        assert_eq!(whoami, settled(async || users[leading].whoami().await).await, "{name}");
        if let Ok(watch) = watch {
            assert_eq!(delivers_posting(watch, last).await, expected.is_ok(), "{name}: open watch");
        }
        if let Ok(trades) = trades {
            assert_eq!(first_trade(trades).await, expected, "{name}: open trade stream");
        }
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_without_a_quorum_serves_status_and_stale_reads_but_no_final_denial() {
    let (pki, proxies) = (TestPki::new(), RaftProxies::default());
    let cluster = pki.with_access_control_and(3, |config| proxies.intercept(config)).await;
    let index = cluster.leader().await;
    let node = &cluster.nodes[index];
    node.wait_until_serving().await;
    let assets = async |channel: &Channel, level| {
        let request = pb::ListAssetsRequest { page: None, consistency: Some(pb::Consistency { level: Some(level) }) };
        QueryServiceClient::new(channel.clone()).list_assets(request).await.map(drop)
    };
    let (stale, linearizable) = (pb::consistency::Level::Stale(true), pb::consistency::Level::Linearizable(true));
    assert_eq!(settled(async || assets(&node.channel, linearizable).await).await, Ok(()));
    (0..3).for_each(|node| proxies.hold(node, true));

    let mut user = User::new(&pki, &HttpClient::default(), (index, node));
    user.token = new_token().1;
    let without_role = channel(&pki, "eve", node);
    let (unknown_token, no_role, read) =
        tokio::join!(user.whoami(), assets(&without_role, stale), assets(&node.channel, linearizable));
    for failure in [unknown_token.expect_err("an unknown token"), no_role.expect_err("no role")] {
        let reason = failure.get_error_details().error_info().map(|info| info.reason.clone());
        assert_eq!((failure.code(), reason.as_deref()), (Code::Unavailable, Some("ACCESS_UNCONFIRMED")), "{failure}");
    }
    assert!(read.is_err(), "a linearizable read requires a quorum");
    let anonymous = assets(&user.channel, stale).await.expect_err("no credential");
    assert_eq!(anonymous.code(), Code::Unauthenticated, "no change of access admits this caller");

    assets(&node.channel, stale).await.expect("a stale read");
    assert_eq!(node.status().await.node_id, index as u64 + 1);
    let whoami = async || AccessServiceClient::new(node.channel.clone()).get_caller(pb::GetCallerRequest {}).await;
    assert_eq!(settled(whoami).await.expect("whoami").into_inner().principal, "client");
    let mut backups = BackupServiceClient::new(node.channel.clone());
    backups.get_backup_status(pb::GetBackupStatusRequest {}).await.expect("the backup status");
    (0..3).for_each(|node| proxies.hold(node, false));
    assert_eq!(settled(async || user.whoami().await).await, Err(Code::Unauthenticated));
    cluster.stop().await;
}
