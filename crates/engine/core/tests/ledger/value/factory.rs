//! Generates the commands of a small firm with two plants, which makes frames and bikes.

use counterfoil_core::command::*;
use counterfoil_core::types::*;
use counterfoil_rng::Rng;
use counterfoil_testkit::fold::{Fold, OpenOrder};

use super::oracle::Oracle;

pub const SECOND: u64 = 1_000_000_000;

const WORKS: PlantId = PlantId(1);
const DEPOT: PlantId = PlantId(2);
pub const STORE: AccountId = AccountId(1);
/// A location of the works that may have negative stock.
const YARD: AccountId = AccountId(2);
const SHOP: AccountId = AccountId(3);
/// An account that may become a location of the depot.
const ANNEX: AccountId = AccountId(4);
pub const DEALER: AccountId = AccountId(5);
const FEES: AccountId = AccountId(6);
/// The issuer for production, scrap and adjustments.
const PROCESS: AccountId = AccountId(11);
pub const SUPPLIER: AccountId = AccountId(12);
const CUSTOMER: AccountId = AccountId(13);
const BANK: AccountId = AccountId(14);

const USD: AssetId = AssetId(1);
const EUR: AssetId = AssetId(2);
/// Has one decimal place.
const TUBE: AssetId = AssetId(3);
/// Has no standard cost.
pub const BOLT: AssetId = AssetId(4);
/// Is lot-tracked.
pub const GLUE: AssetId = AssetId(5);
const FRAME: AssetId = AssetId(6);
const BIKE: AssetId = AssetId(7);
const SWARF: AssetId = AssetId(8);
/// An asset that may become an item.
const SPARE: AssetId = AssetId(9);

/// The supplier's list price for one whole unit of any part.
pub const LIST_PRICE: Price = Price(37);
const PARTS: [AssetId; 3] = [TUBE, BOLT, GLUE];
const MARKETS: [(AssetId, AssetId); 4] = [(BOLT, USD), (GLUE, USD), (BOLT, EUR), (FRAME, BOLT)];

pub fn code(text: &str) -> Code {
    Code::new(text).unwrap()
}

pub fn item(asset: AssetId) -> DefineItem {
    DefineItem {
        asset,
        source: if [FRAME, BIKE].contains(&asset) { Source::Make } else { Source::Buy },
        lead_days: 0,
        lot_rule: LotRule::LotForLot,
        safety_stock: Quantity(0),
        reorder_point: Quantity(0),
        standard_cost: Price(if [BOLT, BIKE, SWARF].contains(&asset) { 0 } else { 11 * u64::from(asset.0) }),
        currency: USD,
        phantom: false,
        lot_tracked: asset == GLUE,
    }
}

fn plant(plant: PlantId, locations: Vec<AccountId>) -> Body {
    let (name, production, scrap, adjustment) = (code(&format!("P{plant}")), PROCESS, PROCESS, PROCESS);
    Body::DefinePlant(DefinePlant { plant, name, production, scrap, adjustment, locations })
}

fn bom(product: AssetId, output: u64, lines: &[(AssetId, u64)]) -> DefineBom {
    let line = |&(component, quantity)| {
        let (quantity, setup, multiple) = (Quantity(quantity), Quantity(0), Quantity(0));
        BomLine { component, quantity, attrition: Attrition(0), setup, multiple, optional: false }
    };
    let (version, from, output, lines) = (BomVersion(1), Day(0), Quantity(output), lines.iter().map(line).collect());
    DefineBom { product, version, from, output, lines, by_products: Vec::new(), operations: Vec::new() }
}

fn transfer(debit: AccountId, credit: AccountId, asset: AssetId, amount: u64) -> Transfer {
    Transfer {
        debit,
        credit,
        asset,
        amount: Amount(amount as i64),
        mode: TransferMode::Immediate,
        user_data: 0,
        code: 0,
    }
}

pub fn receive(location: AccountId, asset: AssetId, quantity: u64) -> Body {
    Body::from(ReceiveStock { location, asset, quantity: Quantity(quantity), from: SUPPLIER, lot: None })
}

/// Returns the commands that create the firm.
pub fn setup() -> Vec<Body> {
    let mut bodies = Vec::new();
    for account in [STORE, YARD, SHOP, ANNEX, DEALER, FEES, PROCESS, SUPPLIER, CUSTOMER, BANK] {
        let (issuer, restricted) = (account >= PROCESS, false);
        bodies.push(Body::CreateAccount(CreateAccount {
            account,
            issuer,
            restricted,
            user_data: 0,
            description: None,
        }));
    }
    for asset in (USD.0..=SPARE.0).map(AssetId) {
        let (code, scale) = (code(&format!("A{asset}")), u8::from(asset == TUBE));
        bodies.push(Body::CreateAsset(CreateAsset { asset, code, scale, kind: AssetKind::Material }));
    }
    bodies.extend([TUBE, BOLT, GLUE, FRAME, BIKE, SWARF].map(|asset| Body::DefineItem(item(asset))));
    bodies.extend([plant(WORKS, vec![STORE, YARD]), plant(DEPOT, vec![SHOP])]);
    for asset in PARTS {
        let (prices, minimum, multiple) =
            (vec![PriceBreak { from: Quantity(0), price: LIST_PRICE }], Quantity(0), Quantity(0));
        let supplier =
            Supplier { account: SUPPLIER, code: Text::default(), lead_days: None, minimum, multiple, prices };
        let describe = DescribeItem { asset, suppliers: Some(vec![supplier]), ..DescribeItem::default() };
        bodies.push(Body::from(describe));
        let credit_limit = Amount(20);
        bodies.push(Body::SetAccountAsset(SetAccountAsset {
            account: YARD,
            asset,
            allowed: true,
            credit_limit,
            ..Default::default()
        }));
    }
    let operation = |setup_seconds, run_seconds, rate| Operation {
        work_centre: code("BENCH"),
        setup_seconds,
        run_seconds,
        lead_days: 0,
        hourly_cost: Amount(rate),
    };
    bodies.push(Body::DefineBom(Box::new(DefineBom {
        by_products: vec![ByProduct { asset: SWARF, quantity: Quantity(1) }],
        operations: vec![operation(600, 125, 4_000), operation(0, 77, 2_500)],
        ..bom(FRAME, 2, &[(TUBE, 5), (BOLT, 1)])
    })));
    bodies.push(Body::DefineBom(Box::new(bom(BIKE, 3, &[(FRAME, 3), (BOLT, 4), (GLUE, 1)]))));
    for (id, (base, quote)) in (1..).zip(MARKETS) {
        bodies.push(Body::CreateMarket(CreateMarket {
            market: MarketId(id),
            symbol: code(&format!("M{id}")),
            base,
            quote,
            tick: Price(1),
            lot: Quantity(1),
            maker_fee: FeeRate(0),
            taker_fee: FeeRate(5_000),
            fee_account: FEES,
            quantity_max: Quantity(1_000),
            notional_max: Amount(1_000_000),
            phase: Phase::Continuous,
            price_decimals: 0,
        }));
    }
    for account in [STORE, YARD, SHOP, DEALER] {
        bodies.extend([USD, EUR].map(|asset| Body::Transfer(transfer(BANK, account, asset, 100_000))));
    }
    for account in [DEALER, ANNEX] {
        bodies.extend([BOLT, GLUE, FRAME, SPARE].map(|asset| Body::Transfer(transfer(BANK, account, asset, 50))));
    }
    bodies
}

/// Returns the first receipts. Some parts stay out of stock.
pub fn opening_stock(rng: &mut Rng) -> Vec<Body> {
    let stocked = |asset| rng.chance(85).then(|| receive(STORE, asset, 10 + rng.below(50)));
    [TUBE, BOLT, GLUE, FRAME, SPARE].into_iter().filter_map(stocked).collect()
}

fn some<T: Copy>(rng: &mut Rng, choices: impl IntoIterator<Item = T>) -> Option<T> {
    let choices: Vec<T> = choices.into_iter().collect();
    (!choices.is_empty()).then(|| *rng.pick(&choices))
}

fn units(rng: &mut Rng) -> Quantity {
    let most = *rng.pick(&[3, 3, 12, 30]);
    Quantity(1 + rng.below(most))
}

fn price(rng: &mut Rng) -> ExactPrice {
    let millionths = if rng.chance(50) { rng.below(1_000_000) as u32 } else { 0 };
    ExactPrice { amount: Price(rng.below(900)), millionths, per: Quantity(1 + rng.below(7)) }
}

fn location(rng: &mut Rng) -> AccountId {
    *rng.pick(&[STORE, STORE, STORE, YARD, SHOP])
}

fn goods(rng: &mut Rng) -> AssetId {
    *rng.pick(&[TUBE, BOLT, BOLT, GLUE, FRAME, FRAME, BIKE, SWARF, SPARE])
}

fn any_transfer(rng: &mut Rng) -> Transfer {
    let (own, other) = (location(rng), *rng.pick(&[DEALER, CUSTOMER, SUPPLIER, SHOP]));
    let (debit, credit) = if rng.chance(60) { (own, other) } else { (other, own) };
    transfer(debit, credit, goods(rng), units(rng).0)
}

fn with_terms(receipt: Receipt, terms: ReceiptTerms) -> Body {
    Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false }))
}

/// The mix of commands in one history.
pub struct Factory {
    /// The weights of stock movements, transfers, purchases, trades and work orders.
    weights: [u64; 5],
}

impl Factory {
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::new(!seed);
        Self { weights: [2, 1, 2, 2, 6].map(|weight| weight * *rng.pick(&[1, 1, 4])) }
    }

    /// Returns the commands of one proposal, and whether they are linked.
    pub fn proposal(&self, rng: &mut Rng, fold: &Fold, oracle: &Oracle) -> (Vec<Body>, bool) {
        let kinds = (0..).zip(self.weights).flat_map(|(kind, weight)| std::iter::repeat_n(kind, weight as usize));
        let bodies = match some(rng, kinds) {
            Some(0) => stock_command(rng, oracle).map(|body| vec![body]),
            Some(1) if rng.chance(25) => return ([(); 2].map(|()| Body::Transfer(any_transfer(rng))).into(), true),
            Some(1) => transfer_command(rng, fold, oracle).map(|body| vec![body]),
            Some(2) => purchase_commands(rng, fold),
            Some(3) => trade_commands(rng, fold),
            _ => work_commands(rng, fold),
        };
        // The server does not admit a command before its feature level.
        let mut bodies = bodies.unwrap_or_default();
        bodies.retain(|body| body.since() <= fold.level);
        (bodies, false)
    }
}

fn stock_command(rng: &mut Rng, oracle: &Oracle) -> Option<Body> {
    let (location, asset, quantity, lot, reason) = (location(rng), goods(rng), units(rng), None, code("TESTED"));
    let receipt = ReceiveStock { location, asset, quantity, from: SUPPLIER, lot };
    let plant_id = if location == SHOP { DEPOT } else { WORKS };
    Some(match rng.below(18) {
        0 => Body::from(receipt),
        1..=3 => with_terms(Receipt::Stock(receipt), ReceiptTerms { price: Some(price(rng)), ..Default::default() }),
        4..=6 => Body::IssueStock(IssueStock {
            location,
            asset,
            quantity,
            to: *rng.pick(&[CUSTOMER, DEALER]),
            lot,
            order_line: None,
        }),
        7..=9 => {
            let (asset, from, delivery, delivered) = some(rng, oracle.deliveries())?;
            let receipt = ReceiveStock { asset, from, quantity: Quantity(1 + rng.below(delivered + 1)), ..receipt };
            let terms = ReceiptTerms { delivery: Some(delivery), ..Default::default() };
            if rng.chance(50) { with_terms(Receipt::Stock(receipt), terms) } else { Body::from(receipt) }
        }
        10 => Body::MoveStock(MoveStock { from: location, to: *rng.pick(&[YARD, SHOP]), asset, quantity, lot }),
        11 if rng.chance(50) => Body::ScrapStock(ScrapStock { location, asset, quantity, lot, reason }),
        11 => Body::CountStock(CountStock {
            location,
            asset,
            counted: Quantity(quantity.0 - 1),
            lot,
            reason,
            require_lot: false,
        }),
        12 => Body::AdjustStock(AdjustStock {
            location,
            asset,
            difference: Amount(rng.below(9) as i64 - 4),
            lot,
            reason,
            require_lot: false,
        }),
        13 => {
            let by = Revaluation::By(Amount(rng.below(900) as i64 - 450));
            let change = if rng.chance(50) { Revaluation::Price(price(rng)) } else { by };
            Body::RevalueStock(Box::new(RevalueStock { plant: plant_id, item: asset, change, reason }))
        }
        14 | 15 => {
            let material = |component, quantity| Material { component, quantity: Quantity(quantity), lot };
            let (product, parts) = *rng.pick(&[(FRAME, [(TUBE, 4), (BOLT, 1)]), (BIKE, [(BOLT, 1), (FRAME, 2)])]);
            let recovered = parts.iter().filter(|_| rng.chance(70)).map(|it| material(it.0, it.1)).collect();
            Body::Disassemble(Box::new(Disassemble {
                location: STORE,
                product: material(product, 2),
                recovered,
                options: None,
                release_reason: None,
            }))
        }
        16 => Body::CarryOverValue(CarryOverValue {
            plant: plant_id,
            item: asset,
            value: Amount(rng.below(3_000) as i64),
        }),
        _ if rng.chance(50) => plant(DEPOT, vec![SHOP, ANNEX]),
        _ => Body::DefineItem(item(SPARE)),
    })
}

fn returns_by_transfer(oracle: &Oracle) -> impl Iterator<Item = (CommandId, &Transfer)> {
    let transfers = oracle.transfers.iter().filter_map(|(id, transfer)| Some((*id, transfer.as_ref()?)));
    transfers.filter(|(_, it)| it.credit == STORE && [CUSTOMER, DEALER].contains(&it.debit))
}

/// Returns the last transfer, if it went from one plant to another.
fn last_between_plants(oracle: &Oracle) -> Option<(CommandId, &Transfer)> {
    let (id, transfer) = oracle.transfers.last()?;
    let is_between = |it: &&Transfer| it.debit.max(it.credit) == SHOP;
    Some((*id, transfer.as_ref().filter(is_between)?))
}

fn reversal(rng: &mut Rng, original: CommandId, of: &Transfer) -> Body {
    let transfer = transfer(of.credit, of.debit, of.asset, 1 + rng.below(of.amount.0 as u64));
    Body::ReverseTransfer(Box::new(ReverseTransfer { original, transfer }))
}

fn transfer_command(rng: &mut Rng, fold: &Fold, oracle: &Oracle) -> Option<Body> {
    let leg = |Transfer { debit, credit, asset, amount, .. }| Leg {
        debit: AccountRef::Id(debit),
        credit: AccountRef::Id(credit),
        asset,
        amount,
        terms: counterfoil_core::command::LegTerms { up_to: true, ..Default::default() },
    };
    Some(match rng.below(9) {
        1 if let Some((item, holder, _, quantity)) = some(rng, oracle.deliveries()) => {
            Body::Transfer(transfer(holder, STORE, item, 1 + rng.below(quantity.max(1))))
        }
        0 if let Some((id, moved)) = last_between_plants(oracle) => reversal(rng, id, moved),
        0 | 1 => Body::Transfer(any_transfer(rng)),
        2 => Body::Transfer(Transfer { mode: TransferMode::Pending { expires_at: None }, ..any_transfer(rng) }),
        3 => Body::PostPending(PostPending { transfer: some(rng, fold.pending.keys().copied())?, amount: None }),
        4 | 5 => {
            let legs = (0..=rng.below(3)).map(|_| leg(any_transfer(rng))).collect();
            Body::Transaction(Transaction { legs, pending: false, expires_after: 0, ..Default::default() })
        }
        6 if let Some((original, it)) = some(rng, returns_by_transfer(oracle)) => reversal(rng, original, it),
        _ => match some(rng, &oracle.transfers)? {
            (original, Some(it)) => reversal(rng, *original, it),
            (original, None) => {
                Body::ReverseTransaction(ReverseTransaction { original: *original, amounts: Vec::new(), force: false })
            }
        },
    })
}

fn purchase_commands(rng: &mut Rng, fold: &Fold) -> Option<Vec<Body>> {
    let (item, quantity, due) = (*rng.pick(&PARTS), units(rng), Day(9));
    let open = some(rng, fold.planning.purchases.values()).filter(|_| rng.chance(80));
    let Some(open) = open else {
        if rng.chance(30) {
            let (plan, computed_at) = (PlanId(fold.sequence + 1), Sequence(fold.sequence + 1));
            let orders = vec![OrderToFirm { item, version: None, quantity, release: due, due, pegs: Vec::new() }];
            let (location, output, over_issue) = (STORE, STORE, OverIssue::Refuse);
            let firm =
                FirmPlan { plan, computed_at, location, output, backflush: false, over_issue, orders, more: false };
            return Some(vec![Body::CreatePlan(CreatePlan { plant: WORKS, name: code("PLAN") }), Body::FirmPlan(firm)]);
        }
        let lines = vec![PurchaseOrderLine { planned: None, item, quantity, due, price: Price(rng.below(3) * 45) }];
        let (location, number) = (*rng.pick(&[STORE, YARD]), code("PO"));
        let order = PlacePurchaseOrder { plant: WORKS, location, supplier: SUPPLIER, number, lines };
        let priced = PlacePricedOrder { order: order.clone(), prices: vec![Some(price(rng))], older_form: false };
        return Some(vec![if rng.chance(50) { Body::PlacePricedOrder(Box::new(priced)) } else { Body::from(order) }]);
    };
    let (purchase, quantity) = (open.id, Quantity(1 + rng.below(open.outstanding().max(1))));
    let mut receive_from = |from: Option<AccountId>| {
        let receipt = ReceivePurchase {
            purchase,
            quantity,
            receipt: from.map(|from| PurchaseReceipt { from, lot: None }),
            earlier_receipt: None,
            refuse_ambiguous: false,
        };
        let terms = ReceiptTerms { price: Some(price(rng)), allow_excess: true, ..Default::default() };
        if rng.chance(25) { with_terms(Receipt::Purchase(receipt), terms) } else { Body::from(receipt) }
    };
    let [bought, moved, claimed] = [Some(SUPPLIER), Some(SHOP), None].map(&mut receive_from);
    Some(match rng.below(12) {
        0..=3 => vec![bought],
        4 => vec![moved],
        5 => vec![receive(open.location, open.item, quantity.0), claimed],
        6 | 7 => vec![claimed],
        8..=10 => {
            let quantity = Quantity(1 + rng.below(open.received.0.max(1)));
            vec![Body::ReturnPurchase(ReturnPurchase {
                purchase,
                quantity,
                lot: None,
                reason: code("BAD"),
                replace: true,
            })]
        }
        _ => vec![Body::ClosePurchase(ClosePurchase { purchase })],
    })
}

fn trade_commands(rng: &mut Rng, fold: &Fold) -> Option<Vec<Body>> {
    let market = MarketId(*rng.pick(&[1, 1, 1, 2, 2, 3, 4]));
    let (quantity, price) = (units(rng), Price(1 + rng.below(if market == MarketId(4) { 3 } else { 200 })));
    let (own, other) = (location(rng), *rng.pick(&[DEALER, DEALER, SHOP]));
    let (buyer, seller) = if rng.chance(60) { (own, other) } else { (other, own) };
    let order = |account, side, quantity| Body::NewOrder(NewOrder::limit(account, market, side, quantity, price));
    Some(match rng.below(6) {
        0 | 1 => {
            let offer = order(seller, Side::Sell, quantity);
            vec![offer.clone(), offer, order(buyer, Side::Buy, Quantity(2 * quantity.0))]
        }
        2 => {
            let settles_at = rng.chance(50).then_some(Timestamp(fold.time.0 + 3 * SECOND));
            let report = ReportTrade { market, buyer, seller, price, quantity, reporter: None, settles_at, fees: None };
            vec![Body::ReportTrade(Box::new(report))]
        }
        _ => {
            let trade = some(rng, fold.venue.trades.keys().copied().filter(|id| !fold.venue.cancelled.contains(id)))?;
            let correction = Correction { price: Some(price), quantity: rng.chance(50).then_some(quantity) };
            let correction = rng.chance(50).then_some(correction);
            vec![Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: true }))]
        }
    })
}

fn work_commands(rng: &mut Rng, fold: &Fold) -> Option<Vec<Body>> {
    let orders = &fold.production.orders;
    if let Some(open) = some(rng, orders.values()).filter(|_| orders.len() > 2 || rng.chance(90)) {
        return work_command(rng, open).map(|body| vec![body]);
    }
    let work_order = WorkOrderId(fold.sequence + 1);
    let new = CreateWorkOrder {
        plant: WORKS,
        product: *rng.pick(&[FRAME, BIKE]),
        quantity: Quantity(1 + rng.below(7)),
        version: None,
        location: *rng.pick(&[STORE, STORE, YARD]),
        output: STORE,
        start: Day(1),
        due: Day(9),
        backflush: rng.chance(40),
        optional: false,
        over_issue: *rng.pick(&[OverIssue::Refuse, OverIssue::Warn]),
    };
    let issue = Body::IssueMaterials(IssueMaterials { work_order, materials: Vec::new() });
    let issue = (!new.backflush && rng.chance(80)).then_some(issue);
    let release = Body::ReleaseWorkOrder(ReleaseWorkOrder { work_order, partial: true });
    Some([Body::CreateWorkOrder(new), release].into_iter().chain(issue).collect())
}

/// Usually returns the order's next step, and sometimes a deviation.
fn work_command(rng: &mut Rng, open: &OpenOrder) -> Option<Body> {
    let (order, work_order, lot) = (&open.order, open.order.id, None);
    let line = some(rng, &open.lines)?;
    let material = Material { component: line.component, quantity: Quantity(1 + rng.below(3)), lot };
    let failed = |rng: &mut Rng| Quantity(rng.chance(15).into());
    let (scrap, loss) = (failed(rng), failed(rng));
    let end = |change| Body::SetWorkOrder(SetWorkOrder { work_order, change, unused_materials: None });
    Some(match rng.below(if order.left() == 0 { 6 } else { 24 }) {
        0 => Body::IssueMaterials(IssueMaterials { work_order, materials: vec![material] }),
        1 => Body::ReturnMaterials(ReturnMaterials { work_order, material }),
        2 => {
            let (scrap, loss) = (order.scrapped.min(Quantity(1)), loss.min(order.lost));
            Body::UndoCompletion(UndoCompletion {
                work_order,
                good: Quantity(rng.below(order.completed.0 + 1)),
                scrap,
                loss,
                lot,
            })
        }
        3 => end(*rng.pick(&[WorkOrderChange::Close, WorkOrderChange::Close, WorkOrderChange::Cancel])),
        4 => {
            let quantity = Quantity(order.done() + rng.below(3));
            Body::ReplanWorkOrder(ReplanWorkOrder { work_order, quantity, start: order.start, due: order.due })
        }
        _ => {
            // The units that wait for each operation, and then for completion.
            let spoilt: u64 = open.operations.iter().map(|it| it.1).sum();
            let passed = std::iter::once(order.quantity.0).chain(open.operations.iter().map(|it| it.0));
            let handled = open.operations.iter().map(|it| it.0 + it.1).chain([order.done() - spoilt]);
            let waiting = passed.zip(handled).map(|(passed, handled)| passed.saturating_sub(handled));
            let (step, waiting) = some(rng, waiting.enumerate().filter(|(_, waiting)| *waiting > 0)).unwrap_or((0, 1));
            let units = if rng.chance(50) { waiting } else { 1 + rng.below(waiting) };
            if step < open.operations.len() {
                let (operation, good) = (step as u32, Quantity(units - scrap.0));
                Body::ReportOperation(ReportOperation { work_order, operation, good, scrap })
            } else {
                let good = Quantity(units.saturating_sub(scrap.0 + loss.0));
                Body::CompleteWorkOrder(CompleteWorkOrder { work_order, good, scrap, loss, lot, missing_issues: None })
            }
        }
    })
}
