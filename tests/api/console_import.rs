//! Tests the console's import page over HTTP.

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use http_body_util::Full;
use hyper::{Request, StatusCode};
use pb::right::Over;

use super::certificates::TestPki;
use super::console::page;
use super::http::client::HttpClient;
use super::rights::{grant, grant_all_roles};

const STOCK: &str = "Item,Location,Quantity,Colour\n<b>Glue,Shelf,10,red\n<b>Glue,Yard,5,red\n";

/// Builds a browser's submission of the import form. The field `file` is sent as an uploaded file. Defaults for `plant`
/// and `kind` are appended; `fields` can override them, because the console uses a field's first value.
fn upload(site: &str, fields: &[(&str, &str)]) -> Request<Full<Bytes>> {
    let mut body = String::new();
    for (name, value) in fields.iter().chain(&[("plant", "WORKS"), ("kind", "stock")]) {
        let file = if *name == "file" { "; filename=\"stock.csv\"" } else { "" };
        body += &format!("--B\r\nContent-Disposition: form-data; name=\"{name}\"{file}\r\n\r\n{value}\r\n");
    }
    let request = Request::post("/import").header("sec-fetch-site", site);
    let request = request.header("content-type", "multipart/form-data; boundary=B");
    request.body((body + "--B--\r\n").into()).expect("valid request")
}

/// Returns the value of a form field in a page.
fn value<'a>(page: &'a str, name: &str) -> &'a str {
    let (_, rest) = page.split_once(&format!("name=\"{name}\" value=\"")).unwrap_or_else(|| panic!("{name}: {page}"));
    rest.split('"').next().unwrap_or_default()
}

/// Returns the plant that a page links to.
fn plant_of(page: &str) -> Over {
    let id = page.split("/plants/").nth(1).and_then(|rest| rest.split('"').next()?.parse().ok());
    Over::PlantId(id.expect("a link to the plant"))
}

async fn expect(web: &HttpClient, node: usize, fields: &[(&str, &str)], status: u16, text: &str) -> String {
    let (actual, _, page) = web.read(node, upload("same-origin", fields)).await;
    assert!(actual.as_u16() == status && page.contains(text) && !page.contains("<b>"), "{actual}: {page}");
    page
}

#[tokio::test(flavor = "multi_thread")]
async fn upload_is_previewed_and_applied_once_with_the_users_permissions() {
    let pki = TestPki::new();
    let (cluster, anonymous) = HttpClient::with_access_control_and(&pki, 3, |_| {}).await;
    let leader = cluster.leader().await;
    let (node, follower) = (&cluster.nodes[leader], (leader + 1) % 3);
    grant_all_roles(node).await;
    let web = anonymous.as_client(&pki, Some("client"), None);
    assert!(web.read(leader, page("/production", "")).await.2.contains("href=\"/import\""));
    assert_eq!(web.read(leader, upload("cross-site", &[("file", STOCK)])).await.0, StatusCode::FORBIDDEN);

    // The form shows the option that the error mentions before the other options, and keeps the uploaded file.
    let stopped = expect(&web, leader, &[("file", STOCK)], 400, "does not have these locations: Shelf, Yard").await;
    assert!(stopped.contains("Colour") && stopped.find("name=\"unknown-locations\"") < stopped.find("<details"));
    let mut fields = vec![("content", value(&stopped, "content")), ("unknown-locations", "add")];
    let preview = expect(&web, leader, &fields, 200, "10 counted, 0 on hand, at WORKS:Shelf").await;
    fields.push(("confirm", value(&preview, "confirm")));
    expect(&web, leader, &[&fields[..], &[("lot-tracked", "yes")]].concat(), 200, "imported nothing").await;
    assert!(web.read(leader, page("/production", "")).await.2.contains("No plants."));
    let done = expect(&web, follower, &fields, 200, "Balances counted: 2").await;
    expect(&web, leader, &fields, 200, "There is nothing to import").await;

    let plant = plant_of(&done);
    grant(node, "ann", pb::Role::Planner, plant).await;
    grant(node, "bob", pb::Role::Reader, Over::Everything(true)).await;
    let depot = [("plant", "DEPOT"), ("file", STOCK), ("unknown-locations", "merge")];
    let preview = expect(&web, leader, &depot, 200, "15 counted").await;
    let done = expect(&web, leader, &[&depot[..], &[("confirm", value(&preview, "confirm"))]].concat(), 200, "").await;
    grant(node, "cem", pb::Role::Planner, plant_of(&done)).await;
    grant(node, "cem", pb::Role::Reader, plant).await;
    let [ann, bob, cem] = ["ann", "bob", "cem"].map(|name| anonymous.as_client(&pki, Some(name), None));
    let recount = ("file", "Item,Location,Quantity\n<b>Glue,Shelf,8\n");
    expect(&anonymous.as_client(&pki, None, None), leader, &[recount], 401, "Sign in").await;
    expect(&bob, leader, &[recount], 403, "Importing requires the planner role").await;
    expect(&cem, leader, &[recount], 403, "the planner role over the plant is required").await;
    expect(&ann, leader, &[("file", "Item,Quantity\nNut,1\n")], 403, "the operator role over everything").await;
    expect(&ann, leader, &[("file", &STOCK.replace("Yard", "Cellar"))], 400, "may not read the names").await;
    let priced = ("file", "Item,Location,Quantity,Unit cost\n<b>Glue,Shelf,12,3.00\n");
    expect(&ann, leader, &[priced], 200, "standard costs are unchanged").await;
    let preview = expect(&ann, leader, &[recount], 200, "8 counted, 10 on hand").await;
    expect(&ann, leader, &[recount, ("confirm", value(&preview, "confirm"))], 200, "Balances counted: 1").await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_access_control_an_upload_is_only_previewed() {
    let (cluster, web) = HttpClient::start(1).await;
    cluster.only().wait_until_serving().await;
    let preview = expect(&web, 0, &[("file", STOCK), ("unknown-locations", "merge")], 200, "15 counted").await;
    assert!(preview.contains("read-only") && !preview.contains("name=\"confirm\""), "{preview}");
    expect(&web, 0, &[("file", &"x".repeat((4 << 20) + 1))], 400, "larger than 4.0 MiB").await;
    expect(&web, 0, &[("content", "%")], 400, "malformed").await;
    expect(&web, 0, &[("file", STOCK), ("lead-days", "soon")], 400, "--lead-days").await;
    expect(&web, 0, &[], 400, "Choose a file").await;
    cluster.stop().await;
}
