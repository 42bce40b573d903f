//! Tests how users find their way in the web console: tabs, links, search and the list of principals.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use counterfoil::client::id_to_hex;
use counterfoil::proto::v1 as pb;
use http_body_util::Full;
use hyper::{Request, StatusCode};
use pb::Role;
use pb::command::Body;
use pb::right::Over;

use super::certificates::TestPki;
use super::console_accounting::{BAKERY, set_up_books};
use super::http::client::HttpClient;
use super::node::{
    AAPL, ANN, BOB, ISSUER, MARKET, TIMEOUT, TestNode, USD, account, buy, command, sell, set_up, transfer,
};
use super::rights::{grant, grant_all_roles};

pub const PLANT: u32 = 1;
pub const SHELF: u64 = 20;
pub const WHEEL: u32 = 3;

/// Creates an exchange with one trade, and a plant with a plan. Lot `Mix-7b` is in stock, and Bob holds lot `SOLD-1`.
pub async fn set_up_with_plant(node: &TestNode) {
    set_up(node).await;
    for command in [sell(ANN, 5, 100), buy(BOB, 2, 100), account(SHELF, false)] {
        node.accept(command).await;
    }
    let receive = |lot: &str| {
        let lot = lot.to_owned();
        let receipt =
            pb::ReceiveStock { location_id: SHELF, asset_id: WHEEL, quantity: 1, from_account_id: ISSUER, lot };
        Body::ReceiveStock(receipt)
    };
    let kind = pb::AssetKind::Material.into();
    for body in [
        Body::CreateAsset(pb::CreateAsset { asset_id: WHEEL, code: "WHEEL".to_owned(), scale: 0, kind }),
        Body::DefinePlant(pb::DefinePlant {
            plant_id: PLANT,
            name: "WORKS".to_owned(),
            production_account_id: ISSUER,
            scrap_account_id: ISSUER,
            adjustment_account_id: ISSUER,
            location_ids: vec![SHELF],
        }),
        Body::DefineItem(pb::DefineItem {
            asset_id: WHEEL,
            source: pb::Source::Buy.into(),
            currency_asset_id: USD,
            lot_tracked: true,
            ..Default::default()
        }),
        receive("SOLD-1"),
        Body::Transfer(transfer(SHELF, BOB, WHEEL, 1)),
        receive("Mix-7b"),
        Body::CreatePlan(pb::CreatePlan { plant_id: PLANT, name: "WEEK-1".to_owned() }),
    ] {
        node.accept(command(body)).await;
    }
}

pub async fn get(web: &HttpClient, path: &str) -> (StatusCode, String) {
    let request = Request::builder().uri(path).body(Full::default()).expect("valid request");
    let (status, _, html) = web.read(0, request).await;
    (status, html)
}

pub async fn page(web: &HttpClient, path: &str) -> String {
    let (status, html) = get(web, path).await;
    assert_eq!(status, StatusCode::OK, "{path}: {html}");
    html
}

/// Returns the targets of the links in `html`, without fragments.
pub fn links(html: &str) -> Vec<String> {
    let targets = html.split("<a href=\"").skip(1).filter_map(|link| link.split(['"', '#']).next());
    targets.map(|target| target.replace("&amp;", "&")).collect()
}

/// Returns the text of `html` between the first `start` and the next `end`.
pub fn between<'a>(html: &'a str, start: &str, end: &str) -> &'a str {
    let found = html.split_once(start).and_then(|(_, rest)| rest.split_once(end));
    found.unwrap_or_else(|| panic!("{start} is missing from {html}")).0
}

#[tokio::test(flavor = "multi_thread")]
async fn search_ignores_case_and_completes_names() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up_with_plant(cluster.only()).await;
    for (term, expected) in [
        ("aapl", format!("/items/{AAPL}")),
        ("aapl", format!("/markets/{MARKET}")),
        ("aapl-usd", format!("/markets/{MARKET}")),
        ("whe", format!("/items/{WHEEL}")),
        ("works", format!("/plants/{PLANT}")),
        ("week1", "/plans/".to_owned()),
        ("MIX-7B", format!("/lots/{WHEEL}/Mix-7b")),
        ("mix", format!("/lots/{WHEEL}/Mix-7b")),
        ("sold-1", format!("/lots/{WHEEL}/SOLD-1")),
    ] {
        let html = page(&web, &format!("/search?q={term}")).await;
        let similar = between(&html, "Similar names", "</main>");
        assert!(links(similar).iter().any(|link| link.starts_with(&expected)), "{term}: {similar}");
    }
    let exact = page(&web, "/search?q=Mix-7b").await;
    assert!(exact.matches("/Mix-7b\"").count() == 1 && !exact.contains("Similar names"), "{exact}");
    for term in ["zebra", "0", "%00%2F"] {
        assert!(page(&web, &format!("/search?q={term}")).await.contains("No results"), "{term}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn users_see_only_usable_links_and_leave_no_denials() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up_with_plant(node).await;
    // Principal 1 is the administrator, so this group is principal 2.
    grant(node, "planners", Role::Planner, Over::PlantId(PLANT)).await;
    grant(node, "pat", Role::Planner, Over::SameAsPrincipalId(2)).await;
    grant(node, "ann", Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "max", Role::Reader, Over::MarketId(MARKET)).await;
    grant(node, "rex", Role::Reader, Over::Everything(true)).await;
    set_up_books(node).await;
    let (principal, name_prefix) = ("sam".to_owned(), "shops".to_owned());
    let role = pb::SetPrefixRole { principal, role: Role::Reader.into(), name_prefix, granted: true };
    node.accept(command(Body::SetPrefixRole(role))).await;
    for (name, tabs, reachable) in [
        ("sam", " /reports", format!("/accounts/{BAKERY}/statement")),
        ("ann", " /reports", format!("/accounts/{ANN}")),
        ("max", "", format!("/markets/{MARKET}")),
        ("pat", " /production", format!("/items/{WHEEL}")),
        ("rex", " /reports /production /backups /audit", format!("/lots/{WHEEL}/Mix-7b")),
    ] {
        let web = web.as_client(&pki, Some(name), None);
        let html = page(&web, "/").await;
        assert_eq!(links(between(&html, "<nav", "</nav>")).join(" "), format!("/ /markets /accounts{tabs}"), "{name}");
        let searches = [
            format!("{BOB}&account={BOB}"),
            "aapl".to_owned(),
            "mix".to_owned(),
            "works".to_owned(),
            "INV-1".to_owned(),
            "wallets".to_owned(),
            "sale-1&account=wallets:cy".to_owned(),
        ];
        let mut queue: Vec<String> = searches.iter().map(|term| format!("/search?q={term}")).collect();
        let mut visited = BTreeSet::new();
        while let Some(path) = queue.pop() {
            if visited.insert(path.clone()) {
                let (status, html) = get(&web, &path).await;
                // The API reports another principal's order or transfer as not found, which is not a denial.
                assert!(matches!(status, StatusCode::OK | StatusCode::NOT_FOUND), "{name} at {path}: {html}");
                // Links with a query lead to variants of the same pages.
                queue.extend(links(&html).into_iter().filter(|link| !link.contains('?')));
            }
        }
        assert!(visited.contains(&reachable), "{name} reached only {visited:?}");
    }

    // Cause one denial as a marker. The node records denials in order, so once the marker is in the audit trail, so is
    // any denial that the pages caused.
    let eve = web.as_client(&pki, Some("eve"), None);
    let (status, html) = get(&eve, "/").await;
    assert_eq!((status, links(between(&html, "<nav", "</nav>")).len()), (StatusCode::FORBIDDEN, 0));
    let (administrator, deadline) = (web.as_client(&pki, Some("client"), None), Instant::now() + TIMEOUT);
    let trail = loop {
        let request = administrator.post(0, "/v1/AccessService/ListAuditTrail", r#"{"page":{"size":1000}}"#);
        let trail = request.await.1.to_string();
        if trail.contains("\"eve\"") {
            break trail;
        }
        assert!(Instant::now() < deadline, "the denial was not recorded: {trail}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    };
    assert_eq!(trail.matches("AUDIT_ACT_REFUSED").count(), 1, "{trail}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn principals_are_listed_with_roles_groups_tokens_and_suspension() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "desk", Role::Trader, Over::MarketId(MARKET)).await;
    let name = "<b>a&b";
    grant(node, name, Role::Trader, Over::SameAsPrincipalId(2)).await;
    grant(node, name, Role::Reader, Over::AccountId(ANN)).await;
    let expires_at = 4_102_444_800 * 1_000_000_000;
    let token = pb::AddToken {
        principal: name.to_owned(),
        secret_hash: vec![0xab; 32].into(),
        expires_at,
        ..Default::default()
    };
    let token_id = id_to_hex(&node.accept(command(Body::AddToken(token))).await.id);
    node.accept(command(Body::SuspendPrincipal(pb::SuspendPrincipal { principal: name.to_owned(), suspended: true })))
        .await;
    let reader = |number| {
        let right = Some(pb::Right { role: Role::Reader.into(), over: Some(Over::Everything(true)) });
        command(Body::SetRole(pb::SetRole { principal: format!("reader-{number}"), right, granted: true }))
    };
    node.submit((1..=50).map(reader).collect()).await;

    let administrator = web.as_client(&pki, Some("client"), None);
    let html = page(&administrator, "/principals").await;
    assert!(links(between(&html, "<nav", "</nav>")).contains(&"/principals".to_owned()), "{html}");
    let desk = between(&html, "<bdi>desk", "</tr>");
    assert!(desk.contains("Active") && desk.contains("trader on market") && desk.contains("AAPL/USD"), "{desk}");
    let row = between(&html, "<bdi>&lt;b&gt;a&amp;b", "</tr>");
    for text in ["Suspended", "reader on account", "desk</bdi> (trader)", token_id.as_str(), "expires 2100-01-01"] {
        assert!(row.contains(text), "{text}: {row}");
    }
    assert_eq!(links(row), [format!("/accounts/{ANN}"), "/audit?principal=%3Cb%3Ea%26b".to_owned()]);
    let next = links(&html).into_iter().find(|link| link.starts_with("/principals?page=")).expect("a next page");
    assert!(!html.contains("reader-50") && page(&administrator, &next).await.contains("reader-50"));

    let reader = web.as_client(&pki, Some("reader-1"), None);
    assert_eq!(get(&reader, "/principals").await.0, StatusCode::FORBIDDEN);
    cluster.stop().await;
}
