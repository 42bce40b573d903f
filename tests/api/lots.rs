//! Blocked stock in balances and results, recalls, and the composition of products.

mod rules;

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::set_lot::Change;

use super::console::page;
use super::http::client::HttpClient;
use super::node::{ANN, TestNode, command, set_up};
use super::production::{CART, GLUE, PLANT, SHELF, SUPPLIER, WHEEL, YARD, act, client, shop, stock};

const CASTOR: u32 = 20;

fn set_lot(asset_id: u32, lot: &str, change: Change) -> Body {
    Body::SetLot(pb::SetLot { asset_id, lot: lot.to_owned(), change: Some(change) })
}

fn quarantine(asset_id: u32, lot: &str) -> Body {
    set_lot(asset_id, lot, Change::Quarantine("CRACKS".to_owned()))
}

fn receive(asset_id: u32, quantity: u64, lot: &str) -> Body {
    let lot = lot.to_owned();
    Body::ReceiveStock(pb::ReceiveStock { location_id: SHELF, asset_id, quantity, from_account_id: SUPPLIER, lot })
}

fn material(component_id: u32, quantity: u64, lot: &str) -> pb::Material {
    pb::Material { component_id, quantity, lot: lot.to_owned() }
}

/// Defines a version of the cart without operations: 4 wheels with 25% attrition, and 1 glue.
async fn define_cart(node: &TestNode) {
    let line =
        |component_id, quantity, attrition| pb::BomLine { component_id, quantity, attrition, ..Default::default() };
    let lines = vec![line(WHEEL, 4, 250_000), line(GLUE, 1, 0)];
    let bom = pb::DefineBom { product_id: CART, version: 3, from_day: 30, output: 1, lines, ..Default::default() };
    act(node, Body::DefineBom(bom)).await;
}

/// A released work order for carts.
struct Order<'a> {
    node: &'a TestNode,
    id: u64,
}

impl<'a> Order<'a> {
    async fn release(node: &'a TestNode, quantity: u64, backflush: bool) -> Self {
        let order = pb::CreateWorkOrder {
            plant_id: PLANT,
            product_id: CART,
            quantity,
            location_id: SHELF,
            output_id: YARD,
            start_day: 31,
            due_day: 39,
            backflush,
            ..Default::default()
        };
        let id =
            node.accept(command(Body::CreateWorkOrder(order))).await.work_order.expect("a work order").work_order_id;
        act(node, Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id: id, partial: false })).await;
        Self { node, id }
    }

    async fn issue(&self) {
        act(self.node, Body::IssueMaterials(pb::IssueMaterials { work_order_id: self.id, materials: Vec::new() }))
            .await;
    }

    async fn complete(&self, good: u64, scrap: u64, lot: &str) -> pb::CommandResult {
        let complete = pb::CompleteWorkOrder {
            work_order_id: self.id,
            good,
            scrap,
            lot: lot.to_owned(),
            loss: 0,
            missing_issues: 0,
        };
        self.node.accept(command(Body::CompleteWorkOrder(complete))).await
    }
}

/// Describes what each work order built into a lot of carts, as `units: item/lot=quantity ...`.
async fn composition(node: &TestNode, lot: &str) -> Vec<String> {
    let request =
        pb::GetCompositionRequest { plant_id: PLANT, product_id: CART, lot: lot.to_owned(), ..Default::default() };
    let response = client(node).get_composition(request).await.expect("the query succeeds").into_inner();
    assert!(!response.truncated);
    let describe = |it: &pb::Composition| {
        let parts = it.parts.iter().map(|part| format!(" {}/{}={}", part.item_id, part.lot, part.quantity));
        format!("{}:{}", it.units, parts.collect::<String>())
    };
    response.compositions.iter().map(describe).collect()
}

async fn recall(node: &TestNode, asset_id: u32, lot: &str) -> pb::GetRecallResponse {
    let request = pb::GetRecallRequest { asset_id, lot: lot.to_owned(), consistency: None };
    let mut client = client(node);
    let whole = client.get_recall(request).await.expect("the query succeeds").into_inner();
    // Pages of one entry must add up to the same recall.
    let mut paged = pb::GetRecallResponse { position: whole.position, ..Default::default() };
    let mut token = Some(String::new());
    while let Some(page) = token.map(|token| pb::Page { size: 1, token, descending: false }) {
        let request = pb::ListRecallRequest { asset_id, lot: lot.to_owned(), page: Some(page), consistency: None };
        let page = client.list_recall(request).await.expect("the query succeeds").into_inner();
        let [entry] = page.entries.try_into().expect("one entry");
        paged.lots.extend(entry.lot);
        paged.issued_lots.extend(entry.issued_lots);
        paged.untracked.extend(entry.untracked);
        token = Some(page.next_page_token).filter(|token| !token.is_empty());
    }
    paged.issued_lots.sort_by_key(|it| (it.work_order_id, it.asset_id, it.lot.clone()));
    assert_eq!(paged, whole);
    whole
}

/// Returns the shelf's posted, blocked and available glue, now or after event `at_sequence`, and the sequence read.
async fn glue(node: &TestNode, at_sequence: u64) -> ([i64; 3], u64) {
    let request = pb::ListBalancesRequest { account_id: SHELF, at_sequence, ..Default::default() };
    let response = node.queries().list_balances(request).await.expect("the query succeeds").into_inner();
    let glue = response.balances.iter().find(|it| it.asset_id == GLUE).expect("a balance");
    assert!(!glue.blocked_unknown);
    ([glue.posted, glue.blocked, glue.available], response.position.expect("a position").sequence)
}

#[tokio::test(flavor = "multi_thread")]
async fn results_accounts_and_past_balances_agree_on_what_is_available() {
    let cluster = shop().await;
    let node = cluster.only();
    let scrap = |quantity, lot: &str| {
        let (lot, reason) = (lot.to_owned(), "BAD".to_owned());
        Body::ScrapStock(pb::ScrapStock { location_id: SHELF, asset_id: GLUE, quantity, lot, reason })
    };
    let issue = pb::IssueStock {
        location_id: SHELF,
        asset_id: GLUE,
        quantity: 2,
        to_account_id: ANN,
        lot: String::new(),
        order_line: None,
    };
    let mut history = Vec::new();
    for (body, expected) in [
        (quarantine(GLUE, "G-1"), [8, 3, 5]),
        (receive(GLUE, 4, "G-1"), [12, 7, 5]),
        (Body::IssueStock(issue), [10, 7, 3]),
        (set_lot(GLUE, "G-2", Change::ExpiresDay(1)), [10, 10, 0]),
        (scrap(1, "G-1"), [9, 9, 0]),
        (set_lot(GLUE, "G-1", Change::Release("OK".to_owned())), [9, 3, 6]),
        (scrap(3, "G-2"), [6, 0, 6]),
    ] {
        let sent = command(body);
        let result = node.accept(sent.clone()).await;
        assert_eq!(node.send(sent).await, pb::CommandResult { duplicate: true, ..result.clone() });
        for left in result.balances.iter().filter(|left| left.account_id == SHELF) {
            assert_eq!([left.posted, left.blocked, left.available], expected);
        }
        let account = node.queries().get_account(pb::GetAccountRequest { account_id: SHELF, consistency: None }).await;
        let balances = account.expect("the query succeeds").into_inner().balances;
        assert!(balances.iter().any(|it| it.asset_id == GLUE && [it.posted, it.blocked, it.available] == expected));
        let (now, sequence) = glue(node, 0).await;
        assert_eq!(now, expected);
        history.push((now, sequence));
    }
    for then in history {
        assert_eq!(glue(node, then.1).await, then);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn composition_excludes_allowances_returns_and_unmade_units() {
    let cluster = shop().await;
    let node = cluster.only();
    define_cart(node).await;
    let order = Order::release(node, 6, false).await;
    order.issue().await;
    assert_eq!(composition(node, "C-1").await, [""; 0]);
    order.complete(2, 1, "C-1").await;
    assert_eq!(composition(node, "C-1").await, ["2: 11/=8 12/G-1=1 12/G-2=1"]);
    order.complete(3, 0, "C-2").await;
    let returned =
        |material| Body::ReturnMaterials(pb::ReturnMaterials { work_order_id: order.id, material: Some(material) });
    // The first wheels returned are the unused attrition allowance. Returning more reduces the wheels that the carts
    // are recorded to contain.
    act(node, returned(material(WHEEL, 6, ""))).await;
    act(node, returned(material(GLUE, 3, "G-2"))).await;
    assert_eq!(composition(node, "C-2").await, ["3: 11/=12 12/G-1=1"]);
    act(node, returned(material(WHEEL, 6, ""))).await;
    assert_eq!(composition(node, "C-2").await, ["3: 11/=9 12/G-1=1"]);
    let undo = pb::UndoCompletion { work_order_id: order.id, good: 3, lot: "C-2".to_owned(), ..Default::default() };
    act(node, Body::UndoCompletion(undo)).await;
    assert_eq!(composition(node, "C-2").await, [""; 0]);

    for (product_id, lot, plant_id, code) in [
        (WHEEL, "W-1", PLANT, tonic::Code::InvalidArgument),
        (CART, "no spaces", PLANT, tonic::Code::InvalidArgument),
        (99, "", PLANT, tonic::Code::NotFound),
        (CART, "C-1", 99, tonic::Code::NotFound),
    ] {
        let request = pb::GetCompositionRequest { plant_id, product_id, lot: lot.to_owned(), ..Default::default() };
        assert_eq!(client(node).get_composition(request).await.expect_err(lot).code(), code);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_lot_of_an_order_has_its_own_substitutes_and_part_lots() {
    let cluster = shop().await;
    let node = cluster.only();
    define_cart(node).await;
    let (code, kind) = ("CASTOR".to_owned(), pb::AssetKind::Material.into());
    act(node, Body::CreateAsset(pb::CreateAsset { asset_id: CASTOR, code, scale: 0, kind })).await;
    let item =
        pb::DefineItem { asset_id: CASTOR, source: pb::Source::Buy.into(), currency_asset_id: 1, ..Default::default() };
    act(node, Body::DefineItem(item)).await;
    let substitutes =
        Some(pb::Substitutes { substitutes: vec![pb::Substitute { item_id: CASTOR, quantity: 1, per: 1 }] });
    act(node, Body::DescribeItem(Box::new(pb::DescribeItem { asset_id: WHEEL, substitutes, ..Default::default() })))
        .await;
    act(node, receive(CASTOR, 15, "")).await;

    let order = Order::release(node, 6, true).await;
    order.complete(3, 0, "C-1").await;
    let change =
        Some(pb::change_materials::Change::Substitution(pb::Substitution { quantity: 15, substitute_id: CASTOR }));
    act(node, Body::ChangeMaterials(pb::ChangeMaterials { work_order_id: order.id, component_id: WHEEL, change }))
        .await;
    order.complete(3, 0, "C-2").await;
    assert_eq!(composition(node, "C-1").await, ["3: 11/=12 12/G-1=3"]);
    assert_eq!(composition(node, "C-2").await, ["3: 12/G-2=3 20/=12"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recall_follows_a_recovered_part_only_from_its_disassembly_on() {
    let cluster = shop().await;
    let node = cluster.only();
    define_cart(node).await;
    for lot in ["EARLIER", "FAULTY", "LATER"] {
        Order::release(node, 1, true).await.complete(1, 0, lot).await;
        if lot == "FAULTY" {
            let (product, recovered) =
                (Some(material(CART, 1, lot)), vec![material(GLUE, 1, "G-1"), material(WHEEL, 3, "")]);
            act(node, Body::Disassemble(pb::Disassemble { location_id: YARD, product, recovered, options: None }))
                .await;
        }
    }
    let found = recall(node, CART, "FAULTY").await;
    let lots: Vec<_> = found.lots.iter().filter_map(|it| it.terms.as_ref()).map(|terms| terms.lot.as_str()).collect();
    assert_eq!(lots, ["FAULTY", "G-1", "LATER"]);
    assert_eq!(found.untracked, [pb::UntrackedGoods { asset_id: WHEEL, work_order_id: 0, quantity: 3 }]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_api_and_the_console_show_the_open_orders_that_hold_a_blocked_lot() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    stock(node).await;
    define_cart(node).await;
    let order = Order::release(node, 2, false).await;
    order.issue().await;
    act(node, quarantine(GLUE, "G-1")).await;
    let issued =
        pb::IssuedLot { work_order_id: order.id, product_id: CART, asset_id: GLUE, lot: "G-1".to_owned(), quantity: 2 };
    assert_eq!(recall(node, GLUE, "G-1").await.issued_lots, [issued]);
    let (_, _, html) = web.read(0, page(&format!("/lots/{GLUE}/G-1"), "")).await;
    assert!(html.contains("in quarantine") && html.contains("Issued to open work orders"), "{html}");
    let (_, _, html) = web.read(0, page(&format!("/accounts/{SHELF}"), "")).await;
    assert!(html.contains(">Blocked<"), "{html}");

    let result = order.complete(2, 0, "C-1").await;
    let quarantined: Vec<_> =
        result.quarantined.iter().filter_map(|set| set.terms.as_ref()).map(|it| it.lot.as_str()).collect();
    assert_eq!(quarantined, ["C-1"]);
    assert!(
        result.balances.iter().any(|it| (it.account_id, it.asset_id, it.blocked, it.available) == (YARD, CART, 2, 0))
    );
    assert_eq!(recall(node, GLUE, "G-1").await.issued_lots, []);
    cluster.stop().await;
}
