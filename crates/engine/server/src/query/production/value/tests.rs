//! Compares the valuation of past periods with the stock at the time, and counts the events that a valuation reads.

use super::*;
use crate::history::History;
use counterfoil_core::codec::Encode as _;
use counterfoil_core::command::Proposal;
use counterfoil_core::event::EventBody;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AccountId, LogIndex, Term};
use counterfoil_proto::convert::command::command;
use counterfoil_replication::FaultCell;
use counterfoil_rng::Rng;
use counterfoil_store::Position;
use counterfoil_store::engine::{Engine, EngineOptions, Payload};
use pb::command::Body;

const HOUR: u64 = 3_600_000_000_000;
const PLANT: u32 = 1;
const USD: u32 = 1;
const BOLT: u32 = 2;
const SHELF: u64 = 1;
const OUTSIDE: u64 = 2;
const STANDARD_COST: i64 = 70;

/// A store with one plant that buys and uses one item.
struct Shop {
    engine: Engine,
    random: Rng,
    now: u64,
    index: u64,
    replays: ReplayCache,
    _dir: tempfile::TempDir,
}

impl Shop {
    fn new(seed: u64, level: u32) -> Self {
        let dir = tempfile::tempdir().expect("create a temporary directory");
        let (engine, _) = Engine::open(dir.path(), EngineOptions::default()).expect("open a new store");
        let (random, replays) = (Rng::new(seed), ReplayCache::default());
        let mut shop = Self { engine, random, now: 20_000 * 24 * HOUR, index: 0, replays, _dir: dir };
        shop.raise(level);
        for (asset_id, kind) in [(USD, pb::AssetKind::Currency), (BOLT, pb::AssetKind::Material)] {
            let code = format!("A{asset_id}");
            shop.send(Body::CreateAsset(pb::CreateAsset { asset_id, code, scale: 0, kind: kind.into() }));
        }
        for (account_id, issuer) in [(SHELF, false), (OUTSIDE, true)] {
            shop.send(Body::CreateAccount(pb::CreateAccount { account_id, issuer, ..Default::default() }));
        }
        shop.send(Body::DefineItem(pb::DefineItem {
            asset_id: BOLT,
            source: pb::Source::Buy.into(),
            standard_cost: STANDARD_COST.unsigned_abs(),
            currency_asset_id: USD,
            ..Default::default()
        }));
        shop.send(Body::DefinePlant(pb::DefinePlant {
            plant_id: PLANT,
            name: "WORKS".to_owned(),
            production_account_id: OUTSIDE,
            scrap_account_id: OUTSIDE,
            adjustment_account_id: OUTSIDE,
            location_ids: vec![SHELF],
        }));
        shop
    }

    fn propose(&mut self, proposal: &Proposal) {
        self.index += 1;
        let position = Position { term: Term(1), index: LogIndex(self.index) };
        let effects = self.engine.apply(position, Payload::Commands(&proposal.to_bytes())).expect("applied");
        for record in effects.records() {
            assert!(record.events().all(|(_, body, _)| !matches!(body, EventBody::Rejected(_))), "{proposal:?}");
        }
    }

    fn raise(&mut self, level: u32) {
        self.propose(&Proposal { level: Some(level), ..Proposal::new(Timestamp(self.now), Vec::new()) });
    }

    /// Applies a command that must be accepted, and returns the sequence of its first event.
    fn send(&mut self, body: Body) -> u64 {
        let (id, sequence) = (u128::from(self.index).to_be_bytes().to_vec().into(), self.engine.ledger().sequence());
        let command = command(&pb::Command { id, linked: false, body: Some(body) }).expect("a valid command");
        self.propose(&Proposal::new(Timestamp(self.now), vec![command]));
        sequence.0 + 1
    }

    fn quantity(&self) -> i64 {
        self.engine.ledger().balance(AccountId(SHELF), AssetId(BOLT)).map_or(0, |balance| balance.posted.0)
    }

    /// Buys bolts at a random price, and delivers some of the stock.
    fn buy_and_deliver(&mut self) {
        let (quantity, price) = (self.random.between(2, 9), self.random.between(50, 99));
        let lines = vec![pb::PurchaseOrderLine { item_id: BOLT, quantity, price, due_day: 20_000, purchase_id: 0 }];
        let (location_id, supplier_account_id, number) = (SHELF, OUTSIDE, format!("PO-{}", self.index));
        let order = pb::PlacePurchaseOrder { plant_id: PLANT, location_id, supplier_account_id, number, lines };
        let purchase_id = self.send(Body::PlacePurchaseOrder(order));
        let receipt = Some(pb::PurchaseReceipt { from_account_id: OUTSIDE, lot: String::new() });
        self.send(Body::ReceivePurchase(pb::ReceivePurchase {
            purchase_id,
            quantity,
            receipt,
            earlier_receipt_sequence: 0,
            refuse_ambiguous: false,
        }));
        self.send(Body::ClosePurchase(pb::ClosePurchase { purchase_id }));
        let (quantity, lot) = (self.random.between(1, self.quantity().unsigned_abs()), String::new());
        self.send(Body::IssueStock(pb::IssueStock {
            location_id,
            asset_id: BOLT,
            quantity,
            to_account_id: OUTSIDE,
            lot,
            order_line: None,
        }));
    }

    /// Returns the bolts' valuation, and the number of events that were read for it.
    async fn value(
        &self,
        (from_time, until_time): (u64, u64),
        method: Method,
        by_day: bool,
    ) -> (pb::StockValue, usize) {
        let moving_average = method == Method::Average;
        let req = pb::ListStockValueRequest { from_time, until_time, moving_average, by_day, ..Default::default() };
        let page = ItemPage::of(self.engine.ledger(), PlantId(PLANT), PageQuery::largest("")).expect("a plant");
        let replays = self.replays.clone();
        let read = move |reading: &HistoryReader| {
            Ok((page.values(&req, &replays, reading)?.values.pop().unwrap_or_default(), reading.events_read()))
        };
        History::new(self.engine.readers(), 1, FaultCell::default()).read(read).await.expect("the read succeeds")
    }
}

#[tokio::test]
async fn every_period_opens_and_closes_with_the_stock_of_its_time_across_an_upgrade() {
    for (seed, upgrade_at) in [(1, 0), (2, 10), (3, 25), (4, usize::MAX)] {
        let mut shop = Shop::new(seed, 2);
        // The time, quantity and average value after each step.
        let mut past = vec![(shop.now, 0, 0)];
        for step in 0..40 {
            shop.now += shop.random.pick(&[1, 5, 12, 24, 60]) * HOUR;
            if step == upgrade_at {
                shop.raise(LEVEL_NEWEST);
            }
            shop.buy_and_deliver();
            past.push((
                shop.now,
                shop.quantity(),
                shop.value((u64::MAX, 0), Method::Average, false).await.0.closing_value,
            ));
        }
        for _ in 0..200 {
            let (method, first) = (*shop.random.pick(&[Method::Standard, Method::Average]), shop.random.between(1, 40));
            let (first, last) = (first as usize, shop.random.between(first, 40) as usize);
            let held = |&(_, quantity, value): &(u64, i64, i64)| {
                (quantity, if method == Method::Average { value } else { quantity * STANDARD_COST })
            };
            let (it, _) = shop.value((past[first].0, past[last].0 + 1), method, true).await;
            let context = format!("seed {seed}, steps {first} to {last}: {it:?}");
            assert_eq!((it.opening_quantity, it.opening_value), held(&past[first - 1]), "{context}");
            assert_eq!((it.closing_quantity, it.closing_value), held(&past[last]), "{context}");
            let changes = it.changes.iter().fold((0, 0), |sum, it| (sum.0 + it.quantity, sum.1 + it.value));
            assert_eq!((it.opening_quantity + changes.0, it.opening_value + changes.1), held(&past[last]), "{context}");
            assert!(it.changes.iter().all(|it| it.cause() != pb::StockCause::Opened || it.quantity == 0), "{context}");
            let days: BTreeMap<_, _> =
                past[first..=last].iter().map(|it| (Day::of(Timestamp(it.0)).0, held(it))).collect();
            let listed: Vec<_> = it.days.iter().map(|day| (day.on_day, (day.quantity, day.value))).collect();
            assert_eq!(listed, Vec::from_iter(days), "{context}");
        }
    }
}

#[tokio::test]
async fn ten_times_the_history_requires_no_more_events() {
    let mut counts = Vec::new();
    for per_day in [3, 30] {
        let mut shop = Shop::new(1, LEVEL_NEWEST);
        let start = shop.now;
        for _ in 0..10 {
            shop.now += 24 * HOUR;
            (0..per_day).for_each(|_| shop.buy_and_deliver());
        }
        let mut read = Vec::new();
        for method in [Method::Standard, Method::Average] {
            assert_eq!(shop.value((0, 0), method, false).await.1, 0, "the state has the current totals");
            for by_day in [false, true] {
                read.push(shop.value((start + 50 * HOUR, start + 200 * HOUR), method, by_day).await.1);
            }
        }
        counts.push(read);
    }
    assert_eq!(counts[0], counts[1]);
}

#[tokio::test]
async fn the_history_before_an_upgrade_is_replayed_once() {
    let mut shop = Shop::new(1, 2);
    (0..20).for_each(|_| shop.buy_and_deliver());
    shop.raise(LEVEL_NEWEST);
    shop.buy_and_deliver();
    for method in [Method::Standard, Method::Average] {
        assert!(shop.value((0, 0), method, false).await.1 > 40);
        shop.buy_and_deliver();
        let (value, read) = shop.value((0, 0), method, false).await;
        assert_eq!((value.closing_quantity, read), (shop.quantity(), 0));
    }
}

#[tokio::test]
async fn an_actual_cost_is_unknown_beyond_the_event_limit() {
    const KIT: u32 = 3;
    let mut shop = Shop::new(1, LEVEL_NEWEST);
    let (kind, source) = (pb::AssetKind::Material.into(), pb::Source::Make.into());
    shop.send(Body::CreateAsset(pb::CreateAsset { asset_id: KIT, code: "KIT".to_owned(), scale: 0, kind }));
    shop.send(Body::DefineItem(pb::DefineItem { asset_id: KIT, source, currency_asset_id: USD, ..Default::default() }));
    let lines = vec![pb::BomLine { component_id: BOLT, quantity: 1, ..Default::default() }];
    shop.send(Body::DefineBom(pb::DefineBom { product_id: KIT, version: 1, output: 1, lines, ..Default::default() }));
    let (location_id, quantity, lot) = (SHELF, 100, String::new());
    shop.send(Body::ReceiveStock(pb::ReceiveStock {
        location_id,
        asset_id: BOLT,
        quantity,
        from_account_id: OUTSIDE,
        lot,
    }));
    let work_order_id = shop.send(Body::CreateWorkOrder(pb::CreateWorkOrder {
        plant_id: PLANT,
        product_id: KIT,
        quantity,
        location_id,
        output_id: SHELF,
        start_day: 20_000,
        due_day: 20_000,
        backflush: true,
        ..Default::default()
    }));
    shop.send(Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false }));
    for _ in 0..quantity {
        shop.send(Body::CompleteWorkOrder(pb::CompleteWorkOrder { work_order_id, good: 1, ..Default::default() }));
    }

    let (product, last) = (*shop.engine.ledger().item(AssetId(KIT)).expect("an item"), shop.engine.ledger().sequence());
    let id = counterfoil_core::types::WorkOrderId(work_order_id);
    for (events_max, materials) in [(1_000, Some(100 * STANDARD_COST)), (50, None)] {
        let read = move |reading: &HistoryReader| {
            Ok((actual_cost(reading, id, &product, last, events_max)?, reading.events_read()))
        };
        let history = History::new(shop.engine.readers(), 1, FaultCell::default());
        let (cost, events) = history.read(read).await.expect("the read succeeds");
        assert_eq!((cost.value.map(|it| it.components[0].value), cost.is_unknown), (materials, materials.is_none()));
        assert!(events <= events_max + 10, "{events} events were read");
    }
}

#[tokio::test]
async fn possible_makers_omit_only_older_valued_orders_without_completions() {
    const NUT: u32 = 3;
    let mut shop = Shop::new(1, 2);
    let kind = pb::AssetKind::Product.into();
    shop.send(Body::CreateAsset(pb::CreateAsset { asset_id: NUT, code: "NUT".to_owned(), scale: 0, kind }));
    let source = pb::Source::Make.into();
    shop.send(Body::DefineItem(pb::DefineItem { asset_id: NUT, source, currency_asset_id: USD, ..Default::default() }));
    let lines = vec![pb::BomLine { component_id: BOLT, quantity: 1, ..Default::default() }];
    shop.send(Body::DefineBom(pb::DefineBom { product_id: NUT, version: 1, output: 1, lines, ..Default::default() }));
    shop.send(Body::ReceiveStock(pb::ReceiveStock {
        location_id: SHELF,
        asset_id: BOLT,
        quantity: 9,
        from_account_id: OUTSIDE,
        lot: String::new(),
    }));
    let create = Body::CreateWorkOrder(pb::CreateWorkOrder {
        plant_id: PLANT,
        product_id: NUT,
        quantity: 1,
        location_id: SHELF,
        output_id: SHELF,
        start_day: 20_000,
        due_day: 20_000,
        backflush: true,
        ..Default::default()
    });
    let unvalued = shop.send(create.clone());
    shop.raise(LEVEL_NEWEST);
    let ids: Vec<u64> = (0..40).map(|_| shop.send(create.clone())).collect();
    for work_order_id in [ids[7], ids[8], ids[0], unvalued] {
        shop.send(Body::ReleaseWorkOrder(pb::ReleaseWorkOrder { work_order_id, partial: false }));
        shop.send(Body::CompleteWorkOrder(pb::CompleteWorkOrder { work_order_id, good: 1, ..Default::default() }));
    }
    let since = shop.engine.ledger().valued_since();
    let last = shop.engine.ledger().sequence();
    let read = move |reading: &HistoryReader| {
        let makers = crate::query::possible_makers(reading, (PlantId(PLANT), AssetId(NUT)), since, last);
        makers.map(|id| id.map(|id| id.0)).collect::<Result<Vec<_>, _>>()
    };
    let found =
        History::new(shop.engine.readers(), 1, FaultCell::default()).read(read).await.expect("the read succeeds");
    assert_eq!(found, ids[7..].iter().rev().copied().chain([ids[0], unvalued]).collect::<Vec<_>>());
}
