//! For random histories, every list of open orders agrees with every other, and an ended order shows its last terms.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil::proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::command::Body;
use pb::order::Pricing;

use super::node::{ANN, BOB, ISSUER, MARKET, TestCluster, TestNode, by_order_id, command, order};

const ACCOUNTS: [u64; 3] = [ISSUER, ANN, BOB];
/// Each seed costs a few seconds. Add more to search for a counterexample.
const SEEDS: [u64; 1] = [1];
/// The number of cases in `assert_terms_follow`. A history ends after the first round by which all of them have
/// occurred.
const CASES: usize = 6;
const STEPS_PER_ROUND: usize = 40;
const STEPS_MAX: usize = 10 * STEPS_PER_ROUND;

type Orders = BTreeMap<u64, pb::Order>;

async fn list(node: &TestNode, request: pb::ListOrdersRequest) -> Orders {
    let request = pb::ListOrdersRequest { page: Some(pb::Page { size: 1_000, ..Default::default() }), ..request };
    let orders = node.queries().list_orders(request).await.expect("a list").into_inner().orders;
    orders.into_iter().map(|order| (order.order_id, order)).collect()
}

async fn get(node: &TestNode, order_id: u64) -> pb::Order {
    let request = pb::GetOrderRequest { order: by_order_id(order_id), ..Default::default() };
    node.queries().get_order(request).await.expect("a response").into_inner().order.expect("an order")
}

/// Compares the market's list with the accounts' lists and holds, the book, and each order on its own.
async fn assert_lists_agree(node: &TestNode, open: &Orders, ended: &Orders) {
    let (mut by_account, mut with_ended, mut held) = (Orders::new(), Orders::new(), Vec::new());
    for account_id in ACCOUNTS {
        let request = pb::ListOrdersRequest { account_id, ..Default::default() };
        by_account.extend(list(node, request.clone()).await);
        let ever = pb::ListOrdersRequest { include_ended: true, ..request };
        let in_all_markets = list(node, ever.clone()).await;
        assert_eq!(list(node, pb::ListOrdersRequest { market_id: MARKET, ..ever }).await, in_all_markets);
        with_ended.extend(in_all_markets);
        let account = node.queries().get_account(pb::GetAccountRequest { account_id, consistency: None }).await;
        held.extend(account.expect("an account").into_inner().holds.into_iter().map(|hold| hold.holder));
    }
    assert_eq!(&by_account, open);
    assert_eq!(held.len(), open.len());
    for (id, order) in open.iter().chain(ended) {
        assert_eq!(with_ended.remove(id).as_ref(), Some(order));
    }
    assert!(with_ended.values().all(|order| order.open == 0), "{with_ended:?}");
    for (id, order) in open {
        assert!(held.contains(&Some(pb::hold::Holder::OrderId(*id))), "{order:?}");
        assert_eq!(&get(node, *id).await, order);
    }
    let book = node.market().get_order_book(pb::GetOrderBookRequest { market_id: MARKET, ..Default::default() }).await;
    let book = book.expect("a book").into_inner();
    let in_book: BTreeSet<u64> = book.bids.iter().chain(&book.asks).map(|order| order.order_id).collect();
    assert_eq!(in_book, open.values().filter(|order| !order.waiting).map(|order| order.order_id).collect());
}

fn random_order(rng: &mut Rng) -> pb::NewOrder {
    let side = *rng.pick(&[pb::Side::Buy, pb::Side::Sell]);
    let plain = order(*rng.pick(&ACCOUNTS), side, 1 + rng.below(4), 992 + rng.below(17));
    let (passive, aggressive) = if side == pb::Side::Buy { (500, 1_500) } else { (1_500, 500) };
    // The limit leg of a one-cancels-the-other order never trades here, so only a cancel or its stop leg ends it.
    let stop = match rng.below(3) {
        0 => pb::NewOrder { stop_worst_price: aggressive, ..order(plain.account_id, side, 2, passive) },
        _ => pb::NewOrder { session_id: rng.below(2), ..plain },
    };
    match rng.below(8) {
        0 | 1 => pb::NewOrder { stop_price: 990 + rng.below(21), ..stop },
        2 => pb::NewOrder { trail: 3 + rng.below(9), ..stop },
        3 => pb::NewOrder { trail_rate: 8_000, ..stop },
        _ => plain,
    }
}

fn random_command(rng: &mut Rng, open: &Orders) -> Body {
    let Some(target) = open.values().nth(rng.below(2 * open.len() as u64 + 1) as usize) else {
        return Body::NewOrder(random_order(rng));
    };
    let (account_id, order) = (target.account_id, by_order_id(target.order_id));
    let amend = pb::AmendOrder { account_id, order: order.clone(), ..Default::default() };
    match (rng.below(5), target.pricing) {
        (0, _) => Body::CancelOrder(pb::CancelOrder { account_id, order }),
        (1 | 2, Some(Pricing::LimitPrice(price))) => {
            Body::AmendOrder(pb::AmendOrder { limit_price: price + rng.below(7) - 3, ..amend })
        }
        _ => Body::AmendOrder(pb::AmendOrder { stop_price: 990 + rng.below(21), ..amend }),
    }
}

/// Checks the terms of an order after an accepted command against those before it. Returns the case that this covers.
fn assert_terms_follow(before: &pb::Order, after: &pb::Order, body: &Body) -> &'static str {
    let (mut pricing, mut stop_price, mut case) = (before.pricing, before.stop_price, "unchanged");
    let is_target = |order| order == &by_order_id(before.order_id);
    let is_cancelled = matches!(body, Body::CancelOrder(cancel) if is_target(&cancel.order));
    match body {
        Body::AmendOrder(it) if is_target(&it.order) && it.stop_price != 0 => {
            (stop_price, case) = (it.stop_price, "amended stop");
        }
        Body::AmendOrder(it) if is_target(&it.order) => {
            (pricing, case) = (Some(Pricing::LimitPrice(it.limit_price)), "replaced price");
        }
        _ => {}
    }
    if before.stop_worst_price != 0 && after.open == 0 && !is_cancelled {
        (pricing, case) = (Some(Pricing::WorstPrice(before.stop_worst_price)), "triggered stop leg");
    }
    let trails = before.trail != 0 || before.trail_rate != 0;
    if trails && !is_cancelled && (before.waiting || before.stop_worst_price != 0) {
        // The command's own trades can move the stop, but only towards the market.
        let (low, high) = match before.side() {
            pb::Side::Sell => (stop_price, after.stop_price),
            _ => (after.stop_price, stop_price),
        };
        assert!(stop_price == 0 || (low != 0 && low <= high), "{before:?} became {after:?}");
        stop_price = after.stop_price;
    }
    assert_eq!((after.pricing, after.stop_price), (pricing, stop_price), "{before:?} became {after:?} by {body:?}");
    let fixed = |it: &pb::Order| (it.trail, it.trail_rate, it.stop_worst_price, it.session_id, it.accepted_at);
    assert_eq!(fixed(after), fixed(before));
    if trails && stop_price != 0 && after.open == 0 {
        case = if is_cancelled { "cancelled trailing stop" } else { "triggered trailing stop" };
    }
    case
}

#[tokio::test(flavor = "multi_thread")]
async fn order_lists_agree_and_ended_orders_keep_their_last_terms() {
    for seed in SEEDS {
        let mut cases = BTreeSet::new();
        let (cluster, mut rng) = (TestCluster::exchange().await, Rng::new(seed));
        let (node, mut open, mut ended) = (cluster.only(), Orders::new(), Orders::new());
        for step in 1..=STEPS_MAX {
            let body = random_command(&mut rng, &open);
            if node.send(command(body.clone())).await.rejection == 0 {
                let now = list(node, pb::ListOrdersRequest { market_id: MARKET, ..Default::default() }).await;
                for (id, before) in std::mem::replace(&mut open, now) {
                    if !open.contains_key(&id) {
                        ended.insert(id, get(node, id).await);
                    }
                    cases.insert(assert_terms_follow(&before, open.get(&id).unwrap_or_else(|| &ended[&id]), &body));
                }
            }
            if step % STEPS_PER_ROUND == 0 {
                assert_lists_agree(node, &open, &ended).await;
                if cases.len() == CASES {
                    break;
                }
            }
        }
        assert_eq!(cases.len(), CASES, "seed {seed} covers only {cases:?}");
        cluster.stop().await;
    }
}
