//! Authorization by certificate. Tries every RPC and every kind of command with every role on every kind of scope, and
//! compares the result with the table in docs/operations/security.md.

mod anonymous;
mod denials;
mod figures;
mod foreign_tokens;
mod lagging;
mod limits;
mod operations;
mod prefixes;
mod private_ids;
mod random_history;
mod samples;
mod stream_equals_queries;
mod together;
mod venue;
mod visibility;

use std::collections::{BTreeMap, BTreeSet};

use counterfoil::proto::v1 as pb;
use futures::StreamExt as _;
use pb::command::Body;
use pb::right::Over;
use prost_reflect::DescriptorPool;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};

use self::samples::{Objects, SampleRequest, every_command, leg_by_number};
use self::together::{CompoundPermissions, together};
use super::certificates::{TestPki, dial};
use super::node::{ANN, BOB, ISSUER, MARKET, TestNode, USD, account, by_order_id, command, fresh_id, order};
use super::node::{buy, sell, set_up, transfer};
use super::planning::{asked, firm, line, plan, requirements};
use super::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, act, client, create, market, stock};
use super::venue::report;

/// A market and a plant that no request refers to.
const OTHER_MARKET: u32 = 2;
const OTHER_PLANT: u32 = 2;
/// The market that the sample command delists, because the other samples need `MARKET`. Every role that is granted over
/// `MARKET` is also granted over this market.
const DELISTED_MARKET: u32 = 3;

const ROLES: [pb::Role; 4] = [pb::Role::Reader, pb::Role::Trader, pb::Role::Planner, pb::Role::Operator];

/// Each kind of scope, with the scope that the requests refer to and another one of the same kind.
const OVER: [(&str, Over, Over); 3] = [
    ("account", Over::AccountId(ANN), Over::AccountId(BOB)),
    ("market", Over::MarketId(MARKET), Over::MarketId(OTHER_MARKET)),
    ("plant", Over::PlantId(PLANT), Over::PlantId(OTHER_PLANT)),
];

/// Returns whether the caller was allowed, that is, the request was neither denied nor redacted to `NOT_FOUND`.
fn allowed<T>(reply: Result<T, Status>) -> bool {
    let hidden = [Code::PermissionDenied, Code::Unauthenticated, Code::NotFound];
    reply.err().is_none_or(|status| !hidden.contains(&status.code()))
}

macro_rules! walk {
    ($client:expr, $objects:expr, $found:expr; $($(#[$doc:meta])* $rpc:ident($request:ident) -> $response:ident;)*) => {$(
        $found.insert(stringify!($request).trim_end_matches("Request").to_owned(), allowed($client.$rpc(pb::$request::sample($objects)).await));
    )*};
}

/// Calls every RPC except those that send commands, and returns whether each was allowed.
async fn every_rpc(channel: &Channel, objects: &Objects) -> BTreeMap<String, bool> {
    let mut found = BTreeMap::new();
    let of = || channel.clone();
    let mut queries = pb::query_service_client::QueryServiceClient::new(of());
    counterfoil::proto::query_calls!(walk queries, objects, found);
    let mut accounting = pb::accounting_service_client::AccountingServiceClient::new(of());
    counterfoil::proto::accounting_calls!(walk accounting, objects, found);
    let mut trading = pb::trading_service_client::TradingServiceClient::new(of());
    counterfoil::proto::trading_calls!(walk trading, objects, found);
    let mut production = pb::production_service_client::ProductionServiceClient::new(of());
    counterfoil::proto::production_calls!(walk production, objects, found);
    let mut books = pb::market_data_service_client::MarketDataServiceClient::new(of());
    counterfoil::proto::marketdata_calls!(walk books, objects, found);
    let mut cluster = pb::cluster_service_client::ClusterServiceClient::new(of());
    counterfoil::proto::cluster_calls!(walk cluster, objects, found);
    let mut backups = pb::backup_service_client::BackupServiceClient::new(of());
    counterfoil::proto::backup_calls!(walk backups, objects, found);
    let mut access = pb::access_service_client::AccessServiceClient::new(of());
    counterfoil::proto::access_calls!(walk access, objects, found);
    let market_id = MARKET;
    found.insert(
        "StreamBook".to_owned(),
        allowed(books.stream_book(pb::StreamBookRequest { market_id, depth: 0 }).await),
    );
    let asked = pb::StreamOrderBookRequest { market_id };
    found.insert("StreamOrderBook".to_owned(), allowed(books.stream_order_book(asked).await));
    let asked = pb::StreamTradesRequest { market_id, from_sequence: 1 };
    found.insert("StreamTrades".to_owned(), allowed(books.stream_trades(asked).await));
    let asked = pb::StreamExecutionsRequest { account_id: ANN, from_sequence: 1 };
    found.insert("StreamExecutions".to_owned(), allowed(books.stream_executions(asked).await));
    let asked = pb::StreamStatisticsRequest { market_id };
    found.insert("StreamStatistics".to_owned(), allowed(books.stream_statistics(asked).await));
    let asked = pb::StreamCandlesRequest { market_id, interval_seconds: 60, from_time: 0, utc_days: false };
    found.insert("StreamCandles".to_owned(), allowed(books.stream_candles(asked).await));
    let asked =
        pb::ListLotsRequest { of: Some(pb::list_lots_request::Of::AccountId(SHELF)), ..SampleRequest::sample(objects) };
    found.insert("ListLots by location".to_owned(), allowed(production.list_lots(asked).await));
    let asked = pb::ListLotsRequest {
        of: Some(pb::list_lots_request::Of::Lot("G-1".to_owned())),
        ..SampleRequest::sample(objects)
    };
    found.insert("ListLots by lot number".to_owned(), allowed(production.list_lots(asked).await));
    let mut events = pb::event_service_client::EventServiceClient::new(of());
    found.insert("Watch".to_owned(), allowed(events.watch(pb::WatchRequest { from_sequence: 1, filter: None }).await));
    found.insert("GetAncestry".to_owned(), allowed(events.get_ancestry(pb::GetAncestryRequest::sample(objects)).await));
    found
}

fn kind(body: &Body) -> String {
    let text = format!("{body:?}");
    text.split('(').next().unwrap_or_default().to_owned()
}

/// Returns the names of all kinds of command in the API.
fn kinds() -> BTreeSet<String> {
    let pool = DescriptorPool::decode(counterfoil::proto::FILE_DESCRIPTOR_SET).expect("valid descriptors");
    let command = pool.get_message_by_name("counterfoil.v1.Command").expect("the Command message");
    let bodies = command.oneofs().flat_map(|bodies| bodies.fields().collect::<Vec<_>>());
    bodies.filter_map(|body| body.kind().as_message().map(|message| message.name().to_owned())).collect()
}

/// Returns the names of all RPCs except those that send commands.
fn rpcs() -> Vec<String> {
    const SENDERS: [&str; 2] = ["CommandService", "OperationService"];
    let pool = DescriptorPool::decode(counterfoil::proto::FILE_DESCRIPTOR_SET).expect("valid descriptors");
    let services = pool.services().filter(|it| it.package_name() == "counterfoil.v1" && !SENDERS.contains(&it.name()));
    services.flat_map(|service| service.methods().map(|method| method.name().to_owned()).collect::<Vec<_>>()).collect()
}

/// Sends every command in a session and in a batch, and returns whether each was allowed.
async fn allowed_commands(channel: &Channel, objects: &Objects) -> BTreeMap<String, bool> {
    let mut commands = pb::command_service_client::CommandServiceClient::new(channel.clone());
    let bodies = every_command(objects);
    let names: Vec<String> = bodies.iter().map(kind).collect();
    let of = |bodies: Vec<Body>| bodies.into_iter().map(command).collect::<Vec<_>>();
    let request = pb::SessionRequest { gateway_owner: 0, request_number: 1, commands: of(bodies.clone()) };
    let session = commands.session(futures::stream::iter([request])).await;
    let batch = match session {
        Err(failure) => {
            assert_eq!(failure.code(), Code::PermissionDenied, "{failure}");
            let failure =
                commands.submit(pb::SubmitRequest { commands: of(bodies) }).await.expect_err("a batch is denied too");
            assert_eq!(failure.code(), Code::PermissionDenied, "{failure}");
            names.iter().map(|name| (name.clone(), false)).collect()
        }
        Ok(responses) => {
            let reply = responses.into_inner().next().await.expect("a message").expect("a response");
            assert_eq!(reply.error, None);
            let found = |results: &[pb::CommandResult]| -> BTreeMap<String, bool> {
                let allowed = results.iter().map(|result| result.rejection() != pb::Rejection::NotAllowed);
                names.iter().cloned().zip(allowed).collect()
            };
            let by_session = found(&reply.results);
            let reply = commands.submit(pb::SubmitRequest { commands: of(bodies) }).await.expect("a batch");
            let by_batch = found(&reply.into_inner().results);
            // The batch may be allowed more than the session, but not less. The session's commands may have ended an
            // object, such as a work order, and a command on an ended object requires only that the caller has the role
            // on some scope.
            assert!(by_session.iter().all(|(name, allowed)| !allowed || by_batch[name]), "{by_session:?} {by_batch:?}");
            by_session
        }
    };
    // A caller without permission to enable access control is denied before the command reaches the log.
    let enable = command(Body::SetAccess(pb::SetAccess { enabled: true }));
    let enabled = allowed(commands.execute(pb::ExecuteRequest { command: Some(enable) }).await);
    // Only nodes may add audit entries.
    let entry = pb::AddAuditEntry { act: pb::AuditAct::Operated.into(), ..Default::default() };
    let audit_result =
        commands.execute(pb::ExecuteRequest { command: Some(command(Body::AddAuditEntry(entry))) }).await;
    // Only nodes may send `CarryOverValue`, which carries stock values over an upgrade.
    let carry = command(Body::CarryOverValue(pb::CarryOverValue { plant_id: 1, item_id: 1, value: 1 }));
    let carried = allowed(commands.execute(pb::ExecuteRequest { command: Some(carry) }).await);
    // Only nodes may record a sign-in.
    let (issuer, subject, principal) = ("issuer".to_owned(), "7".to_owned(), "sso:eve".to_owned());
    let sign_in = command(Body::SignIn(pb::SignIn { issuer, subject, principal, ..Default::default() }));
    let signed_in = allowed(commands.execute(pb::ExecuteRequest { command: Some(sign_in) }).await);
    batch
        .into_iter()
        .chain([
            ("SignIn".to_owned(), signed_in),
            ("CarryOverValue".to_owned(), carried),
            ("SetAccess".to_owned(), enabled),
            ("AddAuditEntry".to_owned(), allowed(audit_result)),
        ])
        .collect()
}

pub async fn grant(node: &TestNode, principal: &str, role: pb::Role, over: Over) {
    set_role(node, principal, pb::Right { role: role.into(), over: Some(over) }, true).await;
}

async fn grant_prefix(node: &TestNode, principal: &str, role: pb::Role, prefix: &str) {
    let (principal, name_prefix) = (principal.to_owned(), prefix.to_owned());
    act(node, Body::SetPrefixRole(pb::SetPrefixRole { principal, role: role.into(), name_prefix, granted: true }))
        .await;
}

async fn set_role(node: &TestNode, principal: &str, right: pb::Right, granted: bool) {
    act(node, Body::SetRole(pb::SetRole { principal: principal.to_owned(), right: Some(right), granted })).await;
}

/// Has the administrator grant itself every other role.
pub async fn grant_all_roles(node: &TestNode) {
    node.wait_until_serving().await;
    for role in ROLES {
        grant(node, "client", role, Over::Everything(true)).await;
    }
}

fn channel(pki: &TestPki, name: &str, node: &TestNode) -> Channel {
    dial(pki.client_named(name))(Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address"))
}

async fn objects(node: &TestNode, purchase: u64, work_order: u64) -> Objects {
    let (name, action) = ("fix:ANN".to_owned(), pb::GatewayAction::Claim.into());
    let claim = pb::UpdateGatewaySession { name, action, owner: 7, ..Default::default() };
    node.accept(command(Body::UpdateGatewaySession(claim))).await;
    let order =
        node.accept(command(Body::NewOrder(order(ANN, pb::Side::Buy, 1, 1)))).await.order.expect("an order").order_id;
    let pending = command(Body::Transfer(pb::Transfer { pending: true, ..transfer(ANN, BOB, USD, 5) }));
    let transfer = pending.id.clone();
    node.accept(pending).await;
    let hold = pb::Transaction { legs: vec![leg_by_number(ANN, BOB, 5)], pending: true, ..Default::default() };
    let hold = node.accept(command(Body::Transaction(hold))).await.id;
    let payment = pb::Transaction { legs: vec![leg_by_number(BOB, ANN, 5)], ..Default::default() };
    let payment = node.accept(command(Body::Transaction(payment))).await.id;
    let name = format!("P{order}");
    let plan = plan(node, &name, vec![line(1, CART, 1, 20)]).await;
    // No sample request may involve Bob's account, so use the issuer as Ann's counterparty.
    node.accept(sell(ISSUER, 1, 2)).await;
    node.accept(buy(ANN, 1, 2)).await;
    let fills = pb::ListTradesRequest {
        account_id: ANN,
        page: Some(pb::Page { descending: true, ..Default::default() }),
        ..Default::default()
    };
    let trade = node.queries().list_trades(fills).await.expect("a list").into_inner().trades[0].trade_id;
    let report = pb::ReportTrade { seller_account_id: ISSUER, ..report(pb::Side::Sell) };
    let report = node.accept(command(Body::ReportTrade(report))).await;
    let report = report.report.expect("a report").report_id;
    let goods = pb::ReceiveStock {
        location_id: SHELF,
        asset_id: WHEEL,
        quantity: 1,
        from_account_id: SUPPLIER,
        lot: String::new(),
    };
    let receipt = node.accept(command(Body::ReceiveStock(goods))).await.position.expect("a position").sequence;
    Objects { receipt, order, trade, report, transfer, hold, payment, work_order, plan, purchase }
}

/// Whether each request was allowed. The outer key is the role with its kind of scope, and whether the role was granted
/// over the scope that the requests refer to (`asked`) or over another (`other`). The inner key is the request.
type Matrix = BTreeMap<(String, &'static str), BTreeMap<String, bool>>;

/// Returns the table cell that describes the scope that `role` needs for the request `what`.
fn cell(matrix: &Matrix, role: pb::Role, what: &str) -> String {
    let allowed = |over: &str, which| matrix[&(format!("{role:?}-{over}"), which)][what];
    let kinds: Vec<(&str, bool, bool)> =
        OVER.iter().map(|(over, ..)| (*over, allowed(over, "asked"), allowed(over, "other"))).collect();
    let everything = allowed("everything", "asked");
    assert!(
        kinds.iter().all(|(_, asked, other)| (*asked || !other) && (everything || !asked)),
        "{what}: {over:?}",
        over = kinds
    );
    if kinds.iter().all(|(_, asked, other)| *asked && *other) {
        return "any".to_owned();
    }
    let words = kinds.iter().filter(|(_, asked, _)| *asked);
    let words: Vec<String> =
        words.map(|(over, _, other)| if *other { format!("any {over}") } else { format!("the {over}") }).collect();
    match (words.is_empty(), everything) {
        (false, _) => words.join(", "),
        (true, true) => "everything".to_owned(),
        (true, false) => String::new(),
    }
}

fn table(matrix: &Matrix, together: &CompoundPermissions) -> String {
    let administrator = &matrix[&("administrator".to_owned(), "asked")];
    let no_role = &matrix[&("nobody".to_owned(), "asked")];
    assert_eq!(rpcs().iter().find(|rpc| !no_role.contains_key(*rpc)), None, "every RPC is covered");
    let mut rows = BTreeMap::new();
    for (what, allowed) in administrator {
        let cells = ROLES.map(|role| cell(matrix, role, what)).join(" | ");
        let last = if *allowed && cells.contains("any |") {
            "any"
        } else if *allowed {
            "everything"
        } else {
            ""
        };
        let unrestricted = if no_role[what] { " (no role required)" } else { "" };
        rows.insert(what, (format!("{what}{unrestricted}"), format!("{cells} | {last}")));
    }
    for (what, rights) in together {
        let cells = ROLES.map(|role| together::cell(rights, role)).join(" | ");
        let both = if rights.iter().any(|right| right.role != rights[0].role) { " (both roles)" } else { "" };
        rows.insert(what, (format!("{what}{both}"), format!("{cells} | ")));
    }
    // Requests with the same permissions share a row.
    let mut groups = BTreeMap::<String, Vec<String>>::new();
    for (request, cells) in rows.into_values() {
        groups.entry(cells).or_default().push(request);
    }
    let lines: Vec<String> =
        groups.iter().map(|(cells, requests)| format!("| {} | {cells} |\n", requests.join(", "))).collect();
    let head = "| | reader | trader | planner | operator | administrator |\n| --- | --- | --- | --- | --- | --- |\n";
    head.to_owned() + &lines.concat()
}

#[tokio::test(flavor = "multi_thread")]
async fn permissions_match_the_documented_table() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    stock(node).await;
    for (id, issuer) in [(110, false), (111, true)] {
        node.accept(account(id, issuer)).await;
    }
    act(node, market(OTHER_MARKET, "GLUE/USD", GLUE)).await;
    act(node, market(DELISTED_MARKET, "GLUE/OLD", GLUE)).await;
    act(
        node,
        Body::DefinePlant(pb::DefinePlant {
            plant_id: OTHER_PLANT,
            name: "EAST".to_owned(),
            production_account_id: 111,
            scrap_account_id: 111,
            adjustment_account_id: 111,
            location_ids: vec![110],
        }),
    )
    .await;
    let spring = plan(node, "FIRST", vec![line(1, CART, 20, 15), line(2, CART, 20, 30)]).await;
    let found = requirements(&mut client(node), asked(spring)).await;
    firm(node, spring, &found).await;
    let purchases =
        client(node).list_purchases(pb::ListPurchasesRequest { plant_id: PLANT, ..Default::default() }).await;
    let purchases = purchases.expect("a list").into_inner().purchases;
    let purchase = purchases[0].purchase_id;
    let work_order = create(node, CART, 1, SHELF).await;
    assert_eq!(kinds().len(), every_command(&objects(node, purchase, work_order).await).len() + 4, "{:?}", kinds());

    let mut names = vec![("nobody".to_owned(), "asked", None)];
    for role in ROLES {
        for (over, asked, other) in OVER {
            names.push((format!("{role:?}-{over}"), "other", Some((role, other))));
            names.push((format!("{role:?}-{over}"), "asked", Some((role, asked))));
        }
        names.push((format!("{role:?}-everything"), "asked", Some((role, Over::Everything(true)))));
    }
    names.push(("administrator".to_owned(), "asked", Some((pb::Role::Administrator, Over::Everything(true)))));
    // Test the principals that may close a purchase last, because the others need the purchase to be open.
    names
        .sort_by_key(|(name, which, _)| (name.starts_with("Planner"), *which == "asked", name.ends_with("everything")));
    let mut matrix = Matrix::new();
    for (name, which, right) in names {
        let principal = format!("{name}-{which}");
        if let Some((role, over)) = right {
            grant(node, &principal, role, over).await;
            if over == Over::MarketId(MARKET) {
                grant(node, &principal, role, Over::MarketId(DELISTED_MARKET)).await;
            }
        }
        let channel = channel(&pki, &principal, node);
        // The first principal that is allowed to close the first purchase closes it, so principals with a role over
        // everything use the second purchase.
        let purchase = purchases[usize::from(name.ends_with("everything"))].purchase_id;
        let objects = objects(node, purchase, work_order).await;
        let mut found = every_rpc(&channel, &objects).await;
        found.extend(allowed_commands(&channel, &objects).await);
        matrix.insert((name, which), found);
    }
    let open = client(node).list_purchases(pb::ListPurchasesRequest { plant_id: PLANT, ..Default::default() }).await;
    let open =
        open.expect("a list").into_inner().purchases.pop().expect("a purchase that was ordered meanwhile").purchase_id;
    let table = table(&matrix, &together(node, &pki, &objects(node, open, work_order).await).await);
    if !include_str!("../../docs/operations/security.md").contains(&table) {
        panic!("the table in docs/operations/security.md should be:\n{table}");
    }
    cluster.stop().await;
}

/// Returns the next records of a watch, or the error that ended it.
async fn next(stream: &mut tonic::Streaming<pb::WatchResponse>) -> Result<Vec<pb::Record>, Status> {
    loop {
        let reply = stream.message().await?.ok_or_else(|| Status::cancelled("ended"))?;
        if !reply.records.is_empty() {
            return Ok(reply.records);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn trader_uses_any_node_and_sees_only_own_data_until_suspended() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(3).await;
    let leader = &cluster.nodes[cluster.leader().await];
    grant_all_roles(leader).await;
    set_up(leader).await;
    grant(leader, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(leader, "ann", pb::Role::Trader, Over::MarketId(MARKET)).await;
    leader.accept(command(Body::NewOrder(order(BOB, pb::Side::Sell, 5, 100)))).await;
    for node in &cluster.nodes {
        let sequence = leader.status().await.sequence;
        let consistency = Some(pb::Consistency { level: Some(pb::consistency::Level::AtLeastSequence(sequence)) });
        let channel = channel(&pki, "ann", node);
        let mut commands = pb::command_service_client::CommandServiceClient::new(channel.clone());
        let mut send = async |body| {
            let reply = commands.execute(pb::ExecuteRequest { command: Some(command(body)) }).await;
            reply.expect("the request succeeds").into_inner().result.expect("a result")
        };
        let bought = send(Body::NewOrder(order(ANN, pb::Side::Buy, 1, 100))).await;
        assert_eq!(bought.order.map(|order| order.filled), Some(1), "{bought:?}");
        let moved = send(Body::Transfer(transfer(ANN, BOB, USD, 1))).await;
        assert_eq!(
            moved.balances.iter().map(|left| left.account_id).collect::<Vec<_>>(),
            [ANN],
            "Bob's balance is redacted"
        );
        let stolen = send(Body::Transfer(transfer(BOB, ANN, USD, 1))).await;
        assert_eq!(stolen.rejection(), pb::Rejection::NotAllowed);
        assert_eq!(stolen.right_missing.and_then(|right| right.over), Some(Over::AccountId(BOB)));

        let mut books = pb::market_data_service_client::MarketDataServiceClient::new(channel.clone());
        let book = books.get_order_book(pb::GetOrderBookRequest { market_id: MARKET, limit: 0, consistency }).await;
        let book = book.expect("a book").into_inner();
        assert!(
            book.asks.iter().all(|order| order.account_hidden && order.account_id == 0 && order.open > 0),
            "{book:?}"
        );
        let mut queries = pb::query_service_client::QueryServiceClient::new(channel.clone());
        let asked = pb::ListTradesRequest { market_id: MARKET, ..Default::default() };
        let trades = queries.list_trades(asked).await.expect("trades").into_inner().trades;
        assert!(trades.iter().all(|trade| (trade.maker_account_id, trade.maker_order_id) == (0, 0)), "{trades:?}");
        assert!(trades.iter().all(|trade| trade.taker_account_id == ANN));
        let accounts = queries.list_accounts(pb::ListAccountsRequest::default()).await.expect("a list").into_inner();
        assert_eq!(accounts.accounts.iter().map(|account| account.account_id).collect::<Vec<_>>(), [ANN]);
    }
    let follower = &cluster.nodes[(cluster.leader().await + 1) % 3];
    let channel = channel(&pki, "ann", follower);
    let mut events = pb::event_service_client::EventServiceClient::new(channel.clone());
    let watch = pb::WatchRequest { from_sequence: 1, filter: None };
    let mut stream = events.watch(watch).await.expect("a stream").into_inner();
    let records = next(&mut stream).await.expect("records");
    let postings = records.iter().flat_map(|record| &record.events).flat_map(|event| &event.postings);
    assert!(postings.clone().count() > 0 && postings.clone().all(|posting| posting.account_id == ANN));
    let orders = records.iter().flat_map(|record| &record.events).filter_map(|event| match &event.body {
        Some(pb::event::Body::OrderAccepted(accepted)) => accepted.order.as_ref(),
        _ => None,
    });
    assert!(orders.clone().count() > 0 && orders.clone().all(|order| order.account_id == ANN), "{records:?}");

    // Leave an order, a session and a stream open.
    let open = leader.accept(command(Body::NewOrder(order(BOB, pb::Side::Buy, 1, 1)))).await;
    let mut commands = pb::command_service_client::CommandServiceClient::new(channel.clone());
    let resting = command(Body::NewOrder(order(ANN, pb::Side::Buy, 1, 2)));
    let resting = commands
        .execute(pb::ExecuteRequest { command: Some(resting) })
        .await
        .expect("the request succeeds")
        .into_inner();
    let resting = resting.result.and_then(|result| result.order).expect("an order").order_id;
    let mut session = commands.session(futures::stream::pending()).await.expect("a session").into_inner();
    act(leader, Body::SuspendPrincipal(pb::SuspendPrincipal { principal: "ann".to_owned(), suspended: true })).await;
    let ended = session.message().await.expect_err("the session has ended");
    assert_eq!(ended.code(), Code::PermissionDenied, "{ended}");
    let ended = loop {
        if let Err(ended) = next(&mut stream).await {
            break ended;
        }
    };
    assert_eq!(ended.code(), Code::PermissionDenied, "{ended}");
    let asked = |order_id| pb::GetOrderRequest { order: by_order_id(order_id), ..Default::default() };
    let state = async |order_id| {
        let reply = leader.queries().get_order(asked(order_id)).await.expect("an order").into_inner();
        reply.order.expect("an order").status()
    };
    assert_eq!(state(resting).await, pb::OrderStatus::Cancelled, "Ann's order is cancelled");
    assert_eq!(state(open.order.expect("an order").order_id).await, pb::OrderStatus::New, "Bob's order stays open");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn token_replaces_a_certificate_until_it_is_revoked() {
    use counterfoil::client::{Client, ClientError, ClientOptions, api};
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Reader, Over::AccountId(ANN)).await;
    let add = pb::AddToken {
        principal: "ann".to_owned(),
        secret_hash: blake3::hash(b"secret").as_bytes().to_vec().into(),
        expires_at: 0,
        ..Default::default()
    };
    let token_id = fresh_id();
    node.accept(pb::Command { id: token_id.clone(), linked: false, body: Some(Body::AddToken(add)) }).await;
    let dial = counterfoil::net::tls::dial_uncertified(&pki.nodes.file).expect("a valid CA certificate");
    let client = || Client::over(dial.clone(), &[&node.endpoint], ClientOptions::default()).expect("an endpoint");
    let with = |secret: &str| {
        let id = counterfoil::client::id_to_hex(&token_id);
        client().with_token(&format!("cf_{id}_{secret}")).expect("a valid token")
    };
    let read = async |client: Client, account_id| {
        let reply = client.get_account(api::GetAccountRequest { account_id, consistency: None }).await;
        match reply {
            Ok(_) => Code::Ok,
            Err(ClientError::Refused(refusal)) => refusal.code,
            Err(error) => panic!("{error}"),
        }
    };
    assert_eq!(read(with("secret"), ANN).await, Code::Ok);
    assert_eq!(read(with("secret"), BOB).await, Code::PermissionDenied);
    assert_eq!(read(with("guess"), ANN).await, Code::Unauthenticated);
    assert_eq!(read(client(), ANN).await, Code::Unauthenticated, "neither certificate nor token");
    act(node, Body::RemoveToken(pb::RemoveToken { token_id: token_id.clone() })).await;
    assert_eq!(read(with("secret"), ANN).await, Code::Unauthenticated);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn audit_trail_records_actions_and_denials() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(3).await;
    let leader = cluster.leader().await;
    let (leader, follower) = (&cluster.nodes[leader], &cluster.nodes[(leader + 1) % 3]);
    grant_all_roles(leader).await;
    set_up(leader).await;
    grant(leader, "eve", pb::Role::Reader, Over::AccountId(BOB)).await;
    let mut eve = pb::query_service_client::QueryServiceClient::new(channel(&pki, "eve", follower));
    for _ in 0..3 {
        let asked = pb::GetAccountRequest { account_id: ANN, ..Default::default() };
        let failure = eve.get_account(asked).await.expect_err("the account belongs to another principal");
        assert_eq!(failure.code(), Code::PermissionDenied, "{failure}");
    }
    let mut nodes = pb::cluster_service_client::ClusterServiceClient::new(channel(&pki, "client", follower));
    let reply = nodes.transfer_leadership(pb::TransferLeadershipRequest { node_id: 0 }).await;
    let moved = reply.is_ok();

    let mut trail = pb::access_service_client::AccessServiceClient::new(channel(&pki, "client", follower));
    let entry = |event: &pb::Event| match &event.body {
        Some(pb::event::Body::AuditEntryAdded(entry)) => Some(entry.clone()),
        _ => None,
    };
    let mut waited = 0;
    loop {
        let page = Some(pb::Page { size: 1_000, ..Default::default() });
        let asked = pb::ListAuditTrailRequest { page, ..Default::default() };
        let records = match trail.list_audit_trail(asked).await {
            Ok(reply) => reply.into_inner().records,
            // The request can fail during the leadership transfer.
            Err(_) => Vec::new(),
        };
        let events: Vec<&pb::Event> = records.iter().flat_map(|record| &record.events).collect();
        let entries: Vec<pb::AddAuditEntry> = events.iter().filter_map(|event| entry(event)).collect();
        let failure: Vec<_> = entries.iter().filter(|it| it.act() == pb::AuditAct::Refused).collect();
        let audited = entries.iter().any(|it| it.act() == pb::AuditAct::Audited && it.principal == "client");
        let operated = entries.iter().any(|it| it.act() == pb::AuditAct::Operated && it.what.contains("to node"));
        if failure.iter().map(|it| it.count).sum::<u32>() == 3 && audited && operated == moved {
            let it = failure[0];
            assert_eq!((it.principal.as_str(), it.address.as_str()), ("eve", "127.0.0.1"));
            assert_eq!((it.what.as_str(), it.node_id), ("GetAccount", follower.status().await.node_id));
            assert!(it.why.contains("reader"), "{}", it.why);
            let has = |is: fn(&pb::event::Body) -> bool| events.iter().any(|it| it.body.as_ref().is_some_and(is));
            assert!(has(|it| matches!(it, pb::event::Body::RoleSet(set) if set.principal == "eve")));
            assert!(has(|it| matches!(it, pb::event::Body::AssetCreated(_))), "reference data is audited");
            assert!(!has(|it| matches!(it, pb::event::Body::Transferred(_))), "transfers are not audited");
            break;
        }
        waited += 1;
        assert!(waited < 100, "{entries:?}");
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
    }
    cluster.stop().await;
}
