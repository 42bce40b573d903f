//! Tests the console's forms for planners and operators over HTTP.

use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use pb::command::Body;

use super::certificates::TestPki;
use super::console::form;
use super::console_navigation::{PLANT, SHELF, WHEEL, get, set_up_with_plant};
use super::console_trading::{enter, shows};
use super::http::client::HttpClient;
use super::node::{ANN, ISSUER, MARKET, TestCluster, account, command};
use super::rights::{grant, grant_all_roles};

const YARD: u64 = 21;

/// Starts one node with access control, and returns a browser whose user has every role.
async fn start(pki: &TestPki) -> (TestCluster, HttpClient) {
    let (cluster, web) = HttpClient::with_access_control_and(pki, 1, |_| {}).await;
    grant_all_roles(cluster.only()).await;
    set_up_with_plant(cluster.only()).await;
    (cluster, web.as_client(pki, Some("client"), None))
}

#[tokio::test(flavor = "multi_thread")]
async fn each_stock_movement_goes_from_its_source_to_its_destination() {
    let pki = TestPki::new();
    let (cluster, web) = start(&pki).await;
    let node = cluster.only();
    node.accept(account(YARD, false)).await;
    let plant = pb::DefinePlant {
        plant_id: PLANT,
        name: "WORKS".to_owned(),
        production_account_id: ISSUER,
        scrap_account_id: ISSUER,
        adjustment_account_id: ISSUER,
        location_ids: vec![SHELF, YARD],
    };
    node.accept(command(Body::DefinePlant(plant))).await;
    shows(&web, &format!("/plants/{PLANT}"), &["action=\"/enter/stock\"", "list=\"locations\""]).await;
    for (kind, quantity, from, to) in [("receive", 7, ISSUER, YARD), ("move", 4, YARD, SHELF), ("issue", 2, SHELF, ANN)]
    {
        let fields = format!("kind={kind}&asset=WHEEL&quantity={quantity}&from={from}&to={to}&lot=L9");
        let sentence = format!("{quantity} WHEEL of lot L9 will be {kind}d from account {from} to account {to}");
        shows(&web, &format!("/enter/stock?{fields}"), &[&sentence, "name=\"kind\"", "name=\"lot\" value=\"L9\""])
            .await;
        enter(&web, "stock", &fields, &format!("d{quantity}")).await;
    }
    for (account_id, expected) in [(YARD, 3), (SHELF, 3), (ANN, 2)] {
        let request = pb::GetAccountRequest { account_id, consistency: None };
        let balances = node.queries().get_account(request).await.expect("an account").into_inner().balances;
        assert_eq!(balances.iter().find(|it| it.asset_id == WHEEL).map(|it| it.posted), Some(expected), "{account_id}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn invalid_fields_and_rejections_are_explained() {
    let pki = TestPki::new();
    let (cluster, web) = start(&pki).await;
    let transfer = format!("from={SHELF}&to={ANN}&asset=USD&quantity=12.5");
    for (change, expected, message) in [
        ("quantity=0.001", StatusCode::BAD_REQUEST, "Amount: "),
        ("to=", StatusCode::BAD_REQUEST, "To account is required"),
        ("to=nobody", StatusCode::NOT_FOUND, "No account is named"),
    ] {
        let (status, html) = get(&web, &format!("/enter/transfer?{change}&{transfer}")).await;
        assert!(status == expected && html.contains(message), "{change}: {status}: {html}");
    }
    let (_, _, html) = web.read(0, form("/enter/transfer", "", "same-origin", &format!("{transfer}&id=d1"))).await;
    assert!(html.contains("required 12.50 USD"), "{html}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn only_an_operator_cancels_all_orders_of_a_market() {
    let pki = TestPki::new();
    let (cluster, operator) = start(&pki).await;
    grant(cluster.only(), "rex", pb::Role::Reader, pb::right::Over::Everything(true)).await;
    let reader = operator.as_client(&pki, Some("rex"), None);
    let screen = format!("/markets/{MARKET}");
    let action = "/enter/cancel-market-orders";
    let fields = "market=AAPL%2FUSD";

    let submission = format!("{fields}&id={:032x}", counterfoil::client::random_id().0);
    let (_, _, html) = reader.read(0, form(action, "", "same-origin", &submission)).await;
    assert!(html.contains("not allowed"), "{html}");
    assert!(!shows(&reader, &screen, &["one side is empty"]).await.contains(action));

    shows(&operator, &screen, &[action]).await;
    shows(&operator, &format!("{action}?{fields}"), &["AAPL/USD", "will be cancelled"]).await;
    let result = enter(&operator, "cancel-market-orders", fields, "e2").await;
    shows(&operator, &result, &["The order book is empty."]).await;
    cluster.stop().await;
}
