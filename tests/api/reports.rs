//! Statements and trial balances.

mod fold;
mod traffic;

use std::collections::BTreeSet;

use counterfoil::proto::v1 as pb;
use pb::accounting_service_client::AccountingServiceClient;
use pb::command::Body;
use pb::{AccountType, DateBasis, EntryKind, Grouping};
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, Status};

use self::fold::Fold;
use self::traffic::{ACCOUNTS, ANN_SAVINGS, OLD_CUSTOMERS, Traffic, UNNAMED, accept_all, describe, leg, open_books};
use super::certificates::{TestPki, dial};
use super::node::{AAPL, ANN, BOB, FEES, FUNDS, ISSUER, TestCluster, TestNode, USD, account, command, transfer};
use super::partition::slow_elections;
use super::production::{SHELF, act, shop};
use super::rights::{grant, grant_all_roles};

type Client = AccountingServiceClient<Channel>;

fn client(node: &TestNode) -> Client {
    Client::new(node.channel.clone())
}

fn page(size: u32, token: &str) -> Option<pb::Page> {
    Some(pb::Page { size, token: token.to_owned(), descending: false })
}

/// Reads all pages of a report from the clients in turn, and awaits `$between` after each page but the last. Returns
/// the first page with the items of all pages, in ascending order.
macro_rules! all_pages {
    ($clients:expr, $call:ident, $request:expr, $items:ident, $first_only:ident, $between:expr) => {{
        let mut request = $request.clone();
        let mut page = request.page.clone().unwrap_or_default();
        let mut report = $clients[0].clone().$call(request.clone()).await.expect("the first page").into_inner();
        let clients = &$clients;
        let mut clients = clients.iter().cycle().skip(1);
        while !report.next_page_token.is_empty() {
            $between.await;
            page.token = report.next_page_token;
            request.page = Some(page.clone());
            let mut client = clients.next().expect("a client").clone();
            let next = client.$call(request.clone()).await.expect("a further page").into_inner();
            assert_eq!(next.position.map(|it| it.sequence), report.position.map(|it| it.sequence));
            assert!(next.$first_only.is_empty() && (page.size == 0 || next.$items.len() <= page.size as usize));
            report.$items.extend(next.$items);
            report.next_page_token = next.next_page_token;
        }
        if page.descending {
            report.$items.reverse();
        }
        report
    }};
}

async fn trial_balance(client: &Client, request: &pb::GetTrialBalanceRequest) -> pb::GetTrialBalanceResponse {
    all_pages!(std::slice::from_ref(client), get_trial_balance, request, rows, totals, async {})
}

async fn statement(client: &Client, request: &pb::GetStatementRequest) -> pb::GetStatementResponse {
    all_pages!(std::slice::from_ref(client), get_statement, request, lines, balances, async {})
}

fn random_page(traffic: &mut Traffic, sizes: &[u32]) -> Option<pb::Page> {
    Some(pb::Page { size: *traffic.rng.pick(sizes), token: String::new(), descending: traffic.rng.chance(50) })
}

fn random_trial_balance(traffic: &mut Traffic, last: u64) -> pb::GetTrialBalanceRequest {
    let (page, through_date, rng) = (random_page(traffic, &[2, 5, 0]), traffic.date(), &mut traffic.rng);
    pb::GetTrialBalanceRequest {
        through_date,
        basis: (*rng.pick(&[DateBasis::Unspecified, DateBasis::Effective, DateBasis::Recorded])).into(),
        grouping: (*rng.pick(&[Grouping::Account, Grouping::Prefix, Grouping::Type])).into(),
        name_prefix: (*rng.pick(&["", "", "", "customers", "customers:ann", "customers:an"])).to_owned(),
        depth: rng.below(3) as u32,
        asset_id: *rng.pick(&[0, 0, USD]),
        at_sequence: if rng.chance(30) { rng.between(1, last) } else { 0 },
        page,
        ..Default::default()
    }
}

/// Returns a report's totals and rows in the form of [`Fold::trial_balance`].
fn comparable(
    mut report: pb::GetTrialBalanceResponse,
    request: &pb::GetTrialBalanceRequest,
) -> (Vec<pb::TrialBalanceTotal>, Vec<pb::TrialBalanceRow>) {
    report.rows.iter_mut().filter(|_| request.grouping() == Grouping::Prefix).for_each(|row| row.r#type = 0);
    (report.totals, report.rows)
}

/// Submits random commands, and returns the last sequence afterwards.
async fn write(node: &TestNode, traffic: &mut Traffic, count: usize) -> u64 {
    node.submit(traffic.commands(count)).await;
    let response = node.queries().list_assets(pb::ListAssetsRequest::default()).await.expect("a linearizable read");
    response.into_inner().position.expect("a position").sequence
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_match_the_event_stream_across_nodes_and_writes() {
    let cluster = TestCluster::start_with(3, slow_elections).await;
    let node = &cluster.nodes[cluster.leader().await];
    let clients: Vec<Client> = cluster.nodes.iter().map(client).collect();
    let mut traffic = Traffic::new(1);
    open_books(node).await;
    write(node, &mut traffic, 300).await;
    let mut kinds = BTreeSet::new();
    for round in 0..36 {
        let last = write(node, &mut traffic, 1).await;
        let fold = Fold::read(node, last).await;
        let request = random_trial_balance(&mut traffic, last);
        let found = all_pages!(clients, get_trial_balance, request, rows, totals, write(node, &mut traffic, 1));
        assert_eq!(comparable(found, &request), fold.trial_balance(&request, |_| true), "{request:?}");

        let fold = Fold::read(node, write(node, &mut traffic, 1).await).await;
        let mut dates = [traffic.date(), traffic.date()];
        if dates.iter().all(|date| !date.is_empty()) {
            dates.sort();
        }
        let [from_date, through_date] = dates;
        let request = pb::GetStatementRequest {
            account_id: ACCOUNTS[round % ACCOUNTS.len()],
            asset_id: *traffic.rng.pick(&[0, 0, USD, AAPL]),
            basis: (*traffic.rng.pick(&[DateBasis::Unspecified, DateBasis::Effective, DateBasis::Recorded])).into(),
            page: random_page(&mut traffic, &[7, 20, 0]),
            from_date,
            through_date,
            consistency: None,
        };
        let found = all_pages!(clients, get_statement, request, lines, balances, write(node, &mut traffic, 1));
        kinds.extend(found.lines.iter().map(pb::StatementLine::kind));
        assert_eq!((found.balances, found.lines), fold.statement(&request), "{request:?}");
    }
    assert_eq!(kinds.len(), 6, "every kind except stock and production: {kinds:?}");

    // With a page size of 1, page boundaries also fall between the lines of a single trade.
    let fold = Fold::read(node, write(node, &mut traffic, 1).await).await;
    for descending in [false, true] {
        let page = Some(pb::Page { size: 1, token: String::new(), descending });
        let request = pb::GetStatementRequest { account_id: FEES, page, ..Default::default() };
        let found = all_pages!(clients, get_statement, request, lines, balances, async {});
        assert_eq!((found.balances, found.lines), fold.statement(&request));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn later_pages_ignore_new_names_and_periods_on_every_node() {
    let cluster = TestCluster::start_with(3, slow_elections).await;
    let node = &cluster.nodes[cluster.leader().await];
    let clients: Vec<Client> = cluster.nodes.iter().map(client).collect();
    open_books(node).await;
    let close = |date: &str| Body::ClosePeriod(pb::ClosePeriod { through_date: date.to_owned(), reopen: false });
    act(node, close("2020-01-31")).await;
    let request = |grouping: Grouping, size, token: &str| pb::GetTrialBalanceRequest {
        grouping: grouping.into(),
        asset_id: USD,
        page: page(size, token),
        ..Default::default()
    };
    let read =
        async |index: usize, request| clients[index].clone().get_trial_balance(request).await.map(|it| it.into_inner());
    let whole = read(0, request(Grouping::Prefix, 0, "")).await.expect("a report");
    let types: Vec<_> = whole.rows.iter().map(|row| (row.name.as_str(), row.r#type())).collect();
    assert_eq!(
        types[..3],
        [
            ("bank", AccountType::Asset),
            ("customers", AccountType::Unspecified),
            ("customers:ann", AccountType::Liability)
        ]
    );
    let by_prefix = read(0, request(Grouping::Prefix, 1, "")).await.expect("a page").next_page_token;
    let by_type = read(0, request(Grouping::Type, 1, "")).await.expect("a page").next_page_token;

    act(node, Body::ClosePeriod(pb::ClosePeriod { through_date: String::new(), reopen: true })).await;
    accept_all(node, vec![describe(UNNAMED, "aardvark", AccountType::Revenue), command(close("2020-02-29"))]).await;
    for index in 0..2 {
        let rest = read(index, request(Grouping::Prefix, 0, &by_prefix)).await.expect("the rest");
        assert_eq!((&rest.rows[..], rest.closed_through_date.as_str()), (&whole.rows[1..], "2020-01-31"));
    }
    // The state does not keep an account's earlier type, so a node that has to recompute the report cannot continue it.
    let failure = read(1, request(Grouping::Type, 0, &by_type)).await.expect_err("the report has changed");
    assert!(failure.message().contains("start again from the first page"), "{failure}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn restricted_caller_sees_only_its_accounts_and_no_trading_partners() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    open_books(node).await;
    let mut traffic = Traffic::new(2);
    let set_prefix = |name_prefix: &str, granted| {
        let (principal, role, name_prefix) = ("ann".to_owned(), pb::Role::Reader.into(), name_prefix.to_owned());
        Body::SetPrefixRole(pb::SetPrefixRole { principal, role, name_prefix, granted })
    };
    // The grants overlap.
    act(node, set_prefix("customers:ann", true)).await;
    act(node, set_prefix("customers:ann:savings", true)).await;
    for id in [ANN_SAVINGS, UNNAMED, OLD_CUSTOMERS] {
        grant(node, "ann", pb::Role::Reader, pb::right::Over::AccountId(id)).await;
    }
    let last = write(node, &mut traffic, 200).await;
    let fold = Fold::read(node, last).await;
    let endpoint = Endpoint::from_shared(format!("http://{}", node.endpoint)).expect("an address");
    let mut ann = Client::new(dial(pki.client_named("ann"))(endpoint));
    let reads = |id| [ANN, ANN_SAVINGS, UNNAMED, OLD_CUSTOMERS].contains(&id);
    for _ in 0..40 {
        let request = random_trial_balance(&mut traffic, last);
        // The administrator's report is in the cache now.
        trial_balance(&client(node), &request).await;
        let found = comparable(trial_balance(&ann, &request).await, &request);
        assert_eq!(found, fold.trial_balance(&request, reads), "{request:?}");
    }

    let request = pb::GetStatementRequest { account_id: ANN, ..Default::default() };
    let (_, mut expected) = fold.statement(&request);
    assert!(expected.iter().any(|line| line.kind() == EntryKind::Trade && line.counterparties[0].account_id == BOB));
    for line in expected.iter_mut().filter(|line| matches!(line.kind(), EntryKind::Trade | EntryKind::Fee)) {
        line.counterparties.retain(|other| reads(other.account_id));
    }
    assert_eq!(statement(&ann, &request).await.lines, expected);
    let of_bob = ann.get_statement(pb::GetStatementRequest { account_id: BOB, ..Default::default() }).await;
    assert_eq!(of_bob.expect_err("Ann may not read Bob's account").code(), Code::PermissionDenied);

    let rows = |token: &str| pb::GetTrialBalanceRequest { page: page(1, token), ..Default::default() };
    let lines = |token: &str| pb::GetStatementRequest { page: page(1, token), ..request.clone() };
    let rows_token = ann.get_trial_balance(rows("")).await.expect("a page").into_inner().next_page_token;
    let lines_token = ann.get_statement(lines("")).await.expect("a page").into_inner().next_page_token;
    act(node, set_prefix("customers:ann", false)).await;
    assert_eq!(ann.get_trial_balance(rows(&rows_token)).await.expect_err("revoked").code(), Code::InvalidArgument);
    assert_eq!(ann.get_statement(lines(&lines_token)).await.expect_err("revoked").code(), Code::PermissionDenied);
    cluster.stop().await;
}

/// There are too many accounts for one read of the state, and 10,000 rows with the longest names exceed the byte limit
/// of a page.
#[tokio::test(flavor = "multi_thread")]
async fn large_trial_balance_lists_every_account_once() {
    const NAMED: u64 = 9_000;
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let name = |number: u64| format!("wallets:{number:0248}");
    for first in (0..NAMED).step_by(1_000) {
        let numbers = first..first + 1_000;
        let open = |it| pb::OpenAccount { name: name(it), account_id: 100_000 - it, ..Default::default() };
        let mut commands: Vec<_> = numbers.clone().map(|it| command(Body::OpenAccount(open(it)))).collect();
        let legs = numbers.map(|it| leg(ISSUER, 100_000 - it, USD, it + 1)).collect();
        let effective_date = "2020-01-01".to_owned();
        commands.push(command(Body::Transaction(pb::Transaction { legs, effective_date, ..Default::default() })));
        accept_all(node, commands).await;
    }
    accept_all(node, vec![account(7, false), command(Body::Transfer(transfer(ANN, 7, USD, FUNDS)))]).await;
    let wallets: Vec<_> = (0..NAMED).map(|it| (name(it), it + 1)).collect();
    let credits = |rows: &[pb::TrialBalanceRow]| rows.iter().map(|it| (it.name.clone(), it.credit)).collect::<Vec<_>>();

    let request =
        pb::GetTrialBalanceRequest { asset_id: USD, include_zero: true, page: page(10_000, ""), ..Default::default() };
    let first = client(node).get_trial_balance(request.clone()).await.expect("a page").into_inner();
    assert!(first.rows.len() < wallets.len() && first.totals[0].debit == first.totals[0].credit);
    let rows = trial_balance(&client(node), &request).await.rows;
    let (named, unnamed) = rows.split_at(wallets.len());
    assert_eq!(credits(named), wallets);
    let unnamed: Vec<_> = unnamed.iter().map(|row| (row.account_id, row.credit)).collect();
    assert_eq!(unnamed, [(ISSUER, 0), (7, FUNDS), (ANN, 0), (BOB, FUNDS)]);

    let (name_prefix, through_date) = ("wallets:".to_owned(), "2020-01-01".to_owned());
    let request = pb::GetTrialBalanceRequest { name_prefix, through_date, ..Default::default() };
    assert_eq!(credits(&trial_balance(&client(node), &request).await.rows), wallets);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_requests_and_oversized_sums_are_refused() {
    let cluster = shop().await;
    let (node, mut client) = (cluster.only(), client(cluster.only()));
    let refusal = |failure: Status, text: &str| {
        assert!(failure.message().contains(text), "{failure}");
        failure.code()
    };
    let valid = pb::GetStatementRequest { account_id: SHELF, page: page(1, ""), ..Default::default() };
    let first = client.get_statement(valid.clone()).await.expect("a page").into_inner();
    assert_eq!(first.lines[0].kind(), EntryKind::Stock);
    let dates = |from: &str, through: &str| pb::GetStatementRequest {
        from_date: from.to_owned(),
        through_date: through.to_owned(),
        ..valid.clone()
    };
    for (request, text) in [
        (dates("2024-02-30", ""), "from_date"),
        (dates("2024-02-02", "2024-02-01"), "through_date"),
        (pb::GetStatementRequest { basis: 9, ..valid.clone() }, "basis"),
        (pb::GetStatementRequest { page: page(1_001, ""), ..valid.clone() }, "page.size"),
        (pb::GetStatementRequest { page: page(1, &"é".repeat(40)), ..valid.clone() }, "not a valid page token"),
        (
            pb::GetStatementRequest { page: page(1, &first.next_page_token), ..dates("2024-01-01", "") },
            "another report",
        ),
    ] {
        assert_eq!(refusal(client.get_statement(request).await.expect_err(text), text), Code::InvalidArgument);
    }
    let unknown = client.get_statement(pb::GetStatementRequest { account_id: 999, ..valid }).await;
    assert_eq!(refusal(unknown.expect_err("no such account"), "999"), Code::NotFound);
    let any = pb::GetTrialBalanceRequest::default;
    for (request, text, code) in [
        (pb::GetTrialBalanceRequest { grouping: 9, ..any() }, "grouping", Code::InvalidArgument),
        (pb::GetTrialBalanceRequest { name_prefix: "a::b".to_owned(), ..any() }, "name_prefix", Code::InvalidArgument),
        (pb::GetTrialBalanceRequest { page: page(10_001, ""), ..any() }, "page.size", Code::InvalidArgument),
        (pb::GetTrialBalanceRequest { at_sequence: u64::MAX, ..any() }, "at_sequence", Code::OutOfRange),
    ] {
        assert_eq!(refusal(client.get_trial_balance(request).await.expect_err(text), text), code);
    }

    // Each payment is paid back at once, so no balance overflows. The repayment has a later effective date, so a report
    // by effective date sums all the payments.
    let dated = |from, to, date: &str| {
        let (legs, effective_date) = (vec![leg(from, to, USD, 1 << 62)], date.to_owned());
        command(Body::Transaction(pb::Transaction { legs, effective_date, ..Default::default() }))
    };
    let payments = (0..4).flat_map(|_| [dated(ISSUER, ANN, "2020-01-01"), dated(ANN, ISSUER, "2020-01-02")]);
    accept_all(node, payments.collect()).await;
    let rows =
        client.get_trial_balance(pb::GetTrialBalanceRequest { through_date: "2020-01-01".to_owned(), ..any() }).await;
    assert_eq!(refusal(rows.expect_err("too large"), "64 bits"), Code::FailedPrecondition);
    let lines = client.get_statement(pb::GetStatementRequest { account_id: ANN, ..Default::default() }).await;
    assert_eq!(refusal(lines.expect_err("too large"), "64 bits"), Code::FailedPrecondition);
    cluster.stop().await;
}
