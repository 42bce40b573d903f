//! Compares the commands that name and cancel stock movements with [a model](model), on seeded sequences.

mod model;

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{
    AdjustStock, Body, CancelMovement, ClosePlan, ClosePurchase, Command, CorrectPrice, CountStock, CreateAccount,
    CreateAsset, DefineItem, DefinePlant, DemandLine, IssueStock, MoveStock, OrderLine, PlaceCustomerOrder,
    PlacePurchaseOrder, PurchaseOrderLine, PurchaseReceipt, Receipt, ReceiptTerms, ReceiveGoods, ReceivePurchase,
    ReceiveStock, ReceivedGoods, ReturnPurchase, ReverseTransfer, ScrapStock, Transfer, TransferMode,
};
use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::figures::Figure;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{
    AccountId, Amount, AssetId, AssetKind, Code, CommandId, Day, ExactPrice, LotRule, PlanId, PlanLineId, PlantId,
    Price, PurchaseId, Quantity, Sequence, Source, Timestamp, ValueStage,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::coverage::Coverage;
use counterfoil_testkit::fold::Fold;
use model::{Cost, Document, Documents};

const SEQUENCES: u64 = 400;
const STEPS: usize = 60;

const USD: AssetId = AssetId(1);
const ITEM: AssetId = AssetId(2);
const PLANT: PlantId = PlantId(1);
const LOCATIONS: [AccountId; 2] = [AccountId(1), AccountId(2)];
/// A customer that keeps its lots, and one that is an issuer.
const CUSTOMERS: [AccountId; 2] = [AccountId(3), AccountId(4)];
const SUPPLIER: AccountId = AccountId(5);
const ISSUERS: [AccountId; 3] = [AccountId(6), AccountId(7), AccountId(8)];

fn code(text: &str) -> Code {
    Code::new(text).unwrap()
}

const fn exact(cents: u64) -> ExactPrice {
    ExactPrice { amount: Price(cents), millionths: 0, per: Quantity(1) }
}

/// An open line of a customer order.
#[derive(Clone, Copy)]
struct Ordered {
    id: OrderLine,
    customer: AccountId,
    due: Day,
    quantity: i64,
}

struct Plant {
    rng: Rng,
    bench: Bench,
    fold: Fold,
    seen: Coverage,
    is_tracked: bool,
    documents: Documents,
    orders: Vec<Ordered>,
    /// The open purchases, each with its receipts.
    purchases: BTreeMap<PurchaseId, Vec<Sequence>>,
    /// The documents that are transfers, which only a reversal can undo, with their ids.
    transfers: BTreeMap<Sequence, CommandId>,
    invoices: Vec<Sequence>,
    transcript: String,
}

impl Plant {
    fn new(seed: u64) -> Self {
        let mut bench = Bench::new();
        bench.raise(LEVEL_NEWEST);
        let mut plant = Self {
            rng: Rng::new(seed),
            bench,
            fold: Fold { level: LEVEL_NEWEST, ..Fold::default() },
            seen: Coverage::default(),
            is_tracked: seed.is_multiple_of(2),
            documents: Documents::default(),
            orders: Vec::new(),
            purchases: BTreeMap::new(),
            transfers: BTreeMap::new(),
            invoices: Vec::new(),
            transcript: String::new(),
        };
        for (asset, name, kind) in [(USD, "USD", AssetKind::Currency), (ITEM, "TUBE", AssetKind::Material)] {
            plant.accept(Body::CreateAsset(CreateAsset { asset, code: code(name), scale: 0, kind }));
        }
        for account in (1..=8).map(AccountId) {
            let issuer = account > CUSTOMERS[0];
            plant.accept(Body::CreateAccount(CreateAccount {
                account,
                issuer,
                restricted: false,
                user_data: 0,
                description: None,
            }));
        }
        let ([production, scrap, adjustment], locations) = (ISSUERS, LOCATIONS.to_vec());
        plant.accept(Body::DefinePlant(DefinePlant {
            plant: PLANT,
            name: code("WEST"),
            production,
            scrap,
            adjustment,
            locations,
        }));
        plant.accept(Body::DefineItem(DefineItem {
            asset: ITEM,
            source: Source::Buy,
            lead_days: 0,
            lot_rule: LotRule::LotForLot,
            safety_stock: Quantity(0),
            reorder_point: Quantity(0),
            standard_cost: Price(0),
            currency: USD,
            phantom: false,
            lot_tracked: plant.is_tracked,
        }));
        plant
    }

    fn execute(&mut self, body: Body) -> Record {
        let command = Command::new(CommandId(self.bench.records.len() as u128 + 1), body);
        let (_, first) = self.bench.propose(Timestamp(1), vec![command.clone()]);
        let record = self.bench.records[first].clone();
        self.fold.add(&record, Some(&command));
        self.seen.record(&record);
        let changes: Vec<_> = record.view().value_changes().map(|it| (it.cause, it.change)).collect();
        self.transcript += &format!("{}: {:?} {changes:?}\n", record.sequence, command.body);
        record
    }

    fn accept(&mut self, body: Body) -> Sequence {
        let record = self.execute(body);
        assert_eq!(record.events[0].body.rejection(), None, "after\n{}", self.transcript);
        record.sequence
    }

    /// Returns everything that a cancellation must restore.
    fn snapshot(&self) -> String {
        let ledger = &self.bench.ledger;
        let accounts = || (1..=8).map(AccountId);
        let posted: Vec<_> = accounts().map(|it| ledger.balance(it, ITEM).map_or(0, |it| it.posted.0)).collect();
        let lots: Vec<_> = accounts().flat_map(|it| ledger.lots(it, ITEM)).collect();
        let mut totals: Vec<_> = ledger.value_totals(PLANT, ITEM, ValueStage::Stock).collect();
        totals.retain(|(_, total)| (total.quantity, total.value) != (0, 0));
        let lines: Vec<_> = ledger.plans().flat_map(|plan| ledger.plan_lines(plan.id)).collect();
        let purchases: Vec<_> = ledger.purchases(PLANT).map(|it| (it, ledger.purchase_terms(it.id))).collect();
        format!("{posted:?}\n{lots:?}\n{totals:?}\n{lines:?}\n{purchases:?}")
    }

    /// Checks that cancelling a movement at once restores everything.
    fn try_and_cancel(&mut self, body: Body) {
        let before = self.snapshot();
        let record = self.execute(body.clone());
        if record.events[0].body.rejection().is_none() {
            self.accept(Body::CancelMovement(CancelMovement { movement: record.sequence, reason: code("TYPO") }));
            self.seen.see("cancelled at once");
        }
        assert_eq!(self.snapshot(), before, "{body:?}");
    }

    fn book(&mut self, body: Body, document: Document) -> Sequence {
        if !matches!(body, Body::Transfer(_) | Body::ReverseTransfer(_)) && self.rng.chance(30) {
            self.try_and_cancel(body.clone());
        }
        let sequence = self.accept(body);
        self.documents.standing.insert(sequence, document);
        sequence
    }

    fn pick<T: Copy>(&mut self, from: impl IntoIterator<Item = T>) -> Option<T> {
        let all: Vec<T> = from.into_iter().collect();
        (!all.is_empty()).then(|| *self.rng.pick(&all))
    }

    /// Returns a location, a lot, what it holds, and a part of that.
    fn some_stock(&mut self) -> Option<(AccountId, Option<Code>, i64, i64)> {
        let ((location, lot), held) = self.pick(self.documents.stock())?;
        Some((location, lot, held, 1 + self.rng.below(held.min(9) as u64) as i64))
    }

    fn receive(&mut self) {
        let (location, units) = (*self.rng.pick(&LOCATIONS), 1 + self.rng.below(12));
        let lot = self.is_tracked.then(|| code(&format!("L-{}", self.rng.below(4))));
        let (quantity, cents) = (Quantity(units), 1_000 + self.rng.below(90_000));
        let has_price = self.documents.stock().is_empty() || self.rng.chance(80);
        let purchase = (has_price && self.rng.chance(50)).then(|| {
            let line = PurchaseOrderLine { planned: None, item: ITEM, quantity, due: Day(9), price: Price(cents) };
            let order = PlacePurchaseOrder {
                plant: PLANT,
                location,
                supplier: SUPPLIER,
                number: code("PO"),
                lines: vec![line],
            };
            PurchaseId(self.accept(Body::from(order)).0)
        });
        let receipt = match purchase {
            Some(purchase) => Receipt::Purchase(ReceivePurchase {
                purchase,
                quantity,
                receipt: Some(PurchaseReceipt { from: SUPPLIER, lot }),
                earlier_receipt: None,
                refuse_ambiguous: false,
            }),
            None => Receipt::Stock(ReceiveStock { location, asset: ITEM, quantity, from: SUPPLIER, lot }),
        };
        let terms =
            ReceiptTerms { price: (has_price && purchase.is_none()).then_some(exact(cents)), ..Default::default() };
        let cost = if has_price { Cost::Price(cents as f64) } else { Cost::Average };
        let document =
            Document { lot, changes: vec![(location, units as i64)], cost, partner: SUPPLIER, lines: Vec::new() };
        let sequence =
            self.book(Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false })), document);
        self.purchases.extend(purchase.map(|purchase| (purchase, vec![sequence])));
    }

    fn sell(&mut self) {
        let (customer, due) = (*self.rng.pick(&CUSTOMERS), Day(1 + self.rng.below(5) as i32));
        let line = DemandLine { line: PlanLineId(1), product: ITEM, quantity: Quantity(1 + self.rng.below(6)), due };
        let order = PlaceCustomerOrder { plant: PLANT, customer, number: code("SO"), lines: vec![line] };
        let id = OrderLine { plan: PlanId(self.accept(Body::PlaceCustomerOrder(order)).0), line: line.line };
        self.orders.push(Ordered { id, customer, due, quantity: line.quantity.0 as i64 });
        self.orders.sort_by_key(|it| (it.due, it.id));
    }

    fn deliver(&mut self) -> Option<()> {
        let (location, lot, _, mut units) = self.some_stock()?;
        let to = *self.rng.pick(&CUSTOMERS);
        let open = self.orders.iter().filter(|it| it.customer == to);
        let open = open.flat_map(|it| (self.documents.delivered(it.id)..it.quantity).map(|_| it.id));
        let mut open: Vec<_> = open.collect();
        let order_line = self.pick(open.clone()).filter(|_| self.rng.chance(40));
        if let Some(named) = order_line {
            open.retain(|line| *line == named);
            units = units.min(open.len() as i64);
        }
        let lines = (0..units as usize).map(|unit| open.get(unit).copied()).collect();
        let document = Document { lot, changes: vec![(location, -units)], cost: Cost::Average, partner: to, lines };
        if self.is_tracked || order_line.is_some() || self.rng.chance(50) {
            let issue = IssueStock { location, asset: ITEM, quantity: Quantity(units as u64), to, lot, order_line };
            self.book(Body::IssueStock(issue), document);
        } else {
            let id = CommandId(self.bench.records.len() as u128 + 1);
            let sequence = self.book(Body::Transfer(transfer(location, to, units)), document);
            self.transfers.insert(sequence, id);
        }
        Some(())
    }

    /// Takes back the last units of a delivery, by a return or a reversal.
    fn take_back(&mut self) -> Option<()> {
        let deliveries = self.documents.standing.iter().filter(|it| it.1.quantity() < 0 && !it.1.lines.is_empty());
        let delivery = self.pick(deliveries.map(|it| *it.0).collect::<Vec<_>>())?;
        let (mut kept, Document { lot, changes, partner, .. }) =
            (self.documents.kept_units(delivery), self.documents.standing[&delivery].clone());
        let first = self.pick(0..kept.len())?;
        let (lines, location) = (kept.split_off(first), changes[0].0);
        let units = lines.len() as i64;
        let document = Document { lot, changes: vec![(location, units)], cost: Cost::Of(delivery), partner, lines };
        if let Some(&original) = self.transfers.get(&delivery) {
            let reverse = ReverseTransfer { original, transfer: transfer(partner, location, units) };
            let sequence = self.book(Body::ReverseTransfer(Box::new(reverse)), document);
            self.transfers.insert(sequence, original);
        } else {
            let receipt = Receipt::Stock(ReceiveStock {
                location,
                asset: ITEM,
                quantity: Quantity(units as u64),
                from: partner,
                lot,
            });
            let terms = ReceiptTerms { delivery: Some(delivery), reopen_demand: true, ..Default::default() };
            self.book(Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false })), document);
        }
        Some(())
    }

    /// Counts, adjusts, scraps or moves stock.
    fn handle(&mut self) -> Option<()> {
        let (location, lot, held, part) = self.some_stock()?;
        let (asset, reason, require_lot, quantity) = (ITEM, code("WHY"), true, Quantity(part as u64));
        let difference = if self.rng.chance(50) { part } else { -part };
        let other = LOCATIONS[usize::from(location == LOCATIONS[0])];
        let (body, changes) = match self.rng.below(4) {
            0 => {
                let counted = Quantity((held + difference) as u64);
                (
                    Body::CountStock(CountStock { location, asset, counted, lot, reason, require_lot }),
                    vec![(location, difference)],
                )
            }
            1 => {
                let adjust = AdjustStock { location, asset, difference: Amount(difference), lot, reason, require_lot };
                (Body::AdjustStock(adjust), vec![(location, difference)])
            }
            2 => (Body::ScrapStock(ScrapStock { location, asset, quantity, lot, reason }), vec![(location, -part)]),
            _ => {
                let moved = MoveStock { from: location, to: other, asset, quantity, lot };
                (Body::MoveStock(moved), vec![(location, -part), (other, part)])
            }
        };
        self.book(body, Document { lot, changes, cost: Cost::Average, partner: ISSUERS[0], lines: Vec::new() });
        Some(())
    }

    /// Cancels movements that the model does not follow: one across lots, a guessed return, and a return to the supplier.
    fn cancel_others_at_once(&mut self) {
        let (location, to, quantity) =
            (*self.rng.pick(&LOCATIONS), *self.rng.pick(&CUSTOMERS), Quantity(1 + self.rng.below(20)));
        self.try_and_cancel(Body::IssueStock(IssueStock {
            location,
            asset: ITEM,
            quantity,
            to,
            lot: None,
            order_line: None,
        }));
        self.try_and_cancel(Body::from(ReceiveStock { location, asset: ITEM, quantity, from: to, lot: None }));
        if let Some(purchase) = self.pick(self.purchases.keys().copied().collect::<Vec<_>>()) {
            let (reason, replace) = (code("BENT"), self.rng.chance(50));
            self.try_and_cancel(Body::ReturnPurchase(ReturnPurchase {
                purchase,
                quantity: Quantity(1),
                lot: None,
                reason,
                replace,
            }));
        }
    }

    fn invoice(&mut self) -> Option<()> {
        let receipts = self.documents.standing.iter().filter(|it| it.1.partner == SUPPLIER);
        let receipt = self.pick(receipts.map(|it| *it.0).collect::<Vec<_>>())?;
        let purchase =
            self.purchases.iter().find(|it| it.1.contains(&receipt)).map(|it| *it.0).filter(|_| self.rng.chance(50));
        let (goods, cents) =
            (purchase.map_or(ReceivedGoods::Receipt(receipt), ReceivedGoods::Purchase), 1_000 + self.rng.below(90_000));
        let invoice =
            self.accept(Body::CorrectPrice(Box::new(CorrectPrice { goods, price: exact(cents), reason: code("INV") })));
        self.invoices.push(invoice);
        self.documents.standing.get_mut(&receipt)?.cost = Cost::Price(cents as f64);
        self.seen.see("invoice");
        Some(())
    }

    /// Cancels a recent movement. A rejection must name a later one that stands.
    fn cancel(&mut self) -> Option<()> {
        let recent = self.documents.standing.keys().rev().take(6).filter(|it| !self.transfers.contains_key(it));
        let movement = self.pick(recent.copied().collect::<Vec<_>>())?;
        let cancel = Body::CancelMovement(CancelMovement { movement, reason: code("TYPO") });
        let is_latest = self.documents.standing.keys().next_back() == Some(&movement);
        let EventBody::Rejected(rejected) = &self.execute(cancel.clone()).events[0].body else {
            self.documents.standing.remove(&movement);
            self.seen.see_if(!is_latest, "cancelled after later movements");
            assert_eq!(self.execute(cancel).events[0].body.rejection(), Some(Rejection::MovementCancelled));
            return Some(());
        };
        let later =
            rejected.figures.iter().find_map(|it| if let Figure::LaterMovement(it) = it { Some(*it) } else { None });
        let stands = |later| {
            later > movement && (self.documents.standing.contains_key(&later) || self.invoices.contains(&later))
        };
        let is_closed = rejected.reason == Rejection::UnknownPurchase
            && !self.purchases.values().flatten().any(|it| *it == movement);
        assert!(is_closed || later.is_some_and(stands), "cancelling {movement}: {rejected:?}");
        Some(())
    }

    fn close(&mut self) -> Option<()> {
        if self.rng.chance(50) {
            let index = self.pick(0..self.orders.len())?;
            let plan = self.orders.remove(index).id.plan;
            self.accept(Body::ClosePlan(ClosePlan { plan }));
        } else {
            let (purchase, _) = self.purchases.pop_first()?;
            self.accept(Body::ClosePurchase(ClosePurchase { purchase }));
        }
        Some(())
    }

    fn step(&mut self) {
        match self.rng.below(20) {
            0..4 => self.receive(),
            4..6 => self.sell(),
            6..10 => _ = self.deliver(),
            10..12 => _ = self.take_back(),
            12..14 => _ = self.handle(),
            14 => _ = self.invoice(),
            15 => _ = self.close(),
            16 => self.cancel_others_at_once(),
            _ => _ = self.cancel(),
        }
    }

    fn compare(&self) {
        let ledger = &self.bench.ledger;
        let mut stock = BTreeMap::new();
        for location in LOCATIONS {
            let posted = ledger.balance(location, ITEM).map(|it| it.posted.0).filter(|it| *it != 0 && !self.is_tracked);
            stock.extend(posted.map(|posted| ((location, None), posted)));
            stock.extend(ledger.lots(location, ITEM).map(|lot| ((location, Some(lot.number)), lot.quantity.0 as i64)));
        }
        assert_eq!(stock, self.documents.stock());
        for order in &self.orders {
            let delivered = ledger.plan_lines(order.id.plan).next().unwrap().delivered.0;
            assert_eq!(delivered as i64, self.documents.delivered(order.id), "delivered on {:?}", order.id);
        }
        // The ledger rounds each movement to a cent. A wrong cost would differ by hundreds.
        let (value, expected) = (ledger.value_held(PLANT, ITEM, ValueStage::Stock).value, self.documents.value());
        assert!(
            (value as f64 - expected).abs() <= 25.0,
            "the stock is worth {value}, not {expected}, after\n{}",
            self.transcript
        );
    }
}

const fn transfer(debit: AccountId, credit: AccountId, units: i64) -> Transfer {
    Transfer { debit, credit, asset: ITEM, amount: Amount(units), mode: TransferMode::Immediate, user_data: 0, code: 0 }
}

fn run(seed: u64) -> Coverage {
    let mut plant = Plant::new(seed);
    for _ in 0..STEPS {
        plant.step();
        plant.compare();
    }
    assert_eq!(Bench::restored_from(&plant.bench).ledger.check_invariants(), Ok(()));
    plant.seen
}

#[test]
fn stock_is_as_if_cancelled_movements_had_never_happened() {
    if let Some(seed) = std::env::var("MODEL_SEED").ok().and_then(|text| text.parse().ok()) {
        run(seed);
        return;
    }
    let mut total = Coverage::default();
    for seed in 0..SEQUENCES {
        total.add(
            &std::panic::catch_unwind(|| run(seed)).unwrap_or_else(|_| panic!("to reproduce, set MODEL_SEED={seed}")),
        );
    }
    total.demand(400, ["cancelled at once", "cancelled after later movements", "invoice", "DemandRestored"]);
    total.demand(400, ["Rejected LATER_MOVEMENT_STANDS", "Rejected MOVEMENT_CANCELLED"]);
}
