//! Generates receipts, deliveries and returns of a few units, so that costs differ and returns meet their deliveries.

use counterfoil_core::command::{
    Body, CancelTrade, Correction, CreateAccount, DefinePlant, IssueStock, PlacePurchaseOrder, PurchaseOrderLine,
    PurchaseReceipt, Receipt, ReceiptTerms, ReceiveGoods, ReceivePurchase, ReceiveStock, ReportTrade, ReturnPurchase,
    Transfer, TransferMode,
};
use counterfoil_core::event::Record;
use counterfoil_core::types::{
    AccountId, Amount, AssetId, Code, Day, ExactPrice, MarketId, PlantId, Price, Quantity, Sequence,
};
use counterfoil_rng::Rng;
use counterfoil_testkit::fold::Fold;
use counterfoil_testkit::swarm::{AAPL, AccountingKind, BANK, FIRST_TRADER, Kind, Swarm, VenueKind};

/// A location of the main plant.
const SHELF: AccountId = AccountId(FIRST_TRADER);
/// A customer that holds lots.
const DEALER: AccountId = AccountId(FIRST_TRADER + 2);
/// The location of a second plant.
const DEPOT: AccountId = AccountId(FIRST_TRADER + 3);
/// A customer that is an issuer.
const CUSTOMER: AccountId = AccountId(40);

/// Each round of this many steps begins with [`FORWARD_STEPS`] in which no goods come back.
const ROUND: usize = 30;
const FORWARD_STEPS: usize = 10;

/// Returns a configuration with little stock, whose own commands mostly undo the movements of [`command`].
pub fn swarm(seed: u64) -> Swarm {
    let weights = vec![
        (Kind::Reverse, 30),
        (Kind::Venue(VenueKind::CancelTrade), 14),
        (Kind::Stock, 14),
        (Kind::CustomerOrder, 6),
        (Kind::Accounting(AccountingKind::Transaction), 6),
        (Kind::Accounting(AccountingKind::Refund), 10),
    ];
    Swarm { weights, wealth: 3_000, batch_max: 1, ..Swarm::deliveries(seed) }
}

/// Returns the commands that add the customer and the second plant, and remove the initial stock.
pub fn setup(swarm: &Swarm, fold: &Fold) -> Vec<Body> {
    let customer =
        CreateAccount { account: CUSTOMER, issuer: true, restricted: false, user_data: 0, description: None };
    let main = fold.production.plants.values().next().expect("the preamble defines a plant");
    let name = Code::new("DEPOT").unwrap();
    let depot = DefinePlant { plant: PlantId(2), name, locations: vec![DEPOT], ..main.clone() };
    let stock = Quantity(swarm.wealth.unsigned_abs());
    let locations = main.locations.iter().chain([&DEPOT]);
    let mut bodies: Vec<Body> = locations.map(|location| transfer(*location, main.scrap, AAPL, stock)).collect();
    bodies.extend([Body::CreateAccount(customer), Body::DefinePlant(depot)]);
    bodies
}

/// Returns a command that moves goods or gives them a late price, or `None` if the step is left to the [`swarm`].
pub fn command(rng: &mut Rng, step: usize, fold: &Fold, records: &[Record]) -> Option<Body> {
    if step % ROUND < FORWARD_STEPS {
        return Some(forward(rng, fold));
    }
    rng.chance(65).then(|| any_movement(rng, fold, records))
}

/// Buys goods, delivers them, or corrects their price. The model can follow a late price through these movements.
fn forward(rng: &mut Rng, fold: &Fold) -> Body {
    let (customer, quantity) = (*rng.pick(&[CUSTOMER, DEALER]), Quantity(rng.between(1, 6)));
    let bought = Quantity(2 * quantity.0);
    match rng.below(10) {
        0..2 => trade(rng, [SHELF, DEALER], bought),
        2 => trade(rng, [DEALER, SHELF], quantity),
        3..5 => Body::IssueStock(IssueStock {
            location: SHELF,
            asset: AAPL,
            quantity,
            to: customer,
            lot: None,
            order_line: None,
        }),
        5..7 => transfer(SHELF, customer, AAPL, quantity),
        _ => correction(rng, fold).unwrap_or_else(|| trade(rng, [SHELF, DEALER], bought)),
    }
}

fn any_movement(rng: &mut Rng, fold: &Fold, records: &[Record]) -> Body {
    let location = if rng.chance(85) { SHELF } else { DEPOT };
    let customer = *rng.pick(&[CUSTOMER, DEALER]);
    let quantity = Quantity(rng.between(1, 6));
    let is_tracked = fold.production.items[&AAPL].lot_tracked;
    let lot = (is_tracked && rng.chance(40)).then(|| Code::new(&format!("LOT-{}", rng.below(2))).unwrap());
    let arrival = ReceiveStock { location, asset: AAPL, quantity, from: customer, lot };
    match rng.below(20) {
        0..3 => {
            let from = if rng.chance(85) { BANK } else { customer };
            let terms = ReceiptTerms { price: rng.chance(80).then(|| price(rng)), ..ReceiptTerms::default() };
            receipt(Receipt::Stock(ReceiveStock { from, quantity: Quantity(2 * quantity.0), ..arrival }), terms)
        }
        3..5 => Body::IssueStock(IssueStock { location, asset: AAPL, quantity, to: customer, lot, order_line: None }),
        5..8 => transfer(location, *rng.pick(&[customer, customer, DEPOT]), AAPL, quantity),
        8 => transfer(customer, location, AAPL, quantity),
        9..11 => receipt(Receipt::Stock(arrival), ReceiptTerms::default()),
        11..14 => named_return(rng, arrival, records),
        14 => trade(rng, [location, DEALER], quantity),
        15 => trade(rng, [if location == SHELF { DEALER } else { DEPOT }, SHELF], quantity),
        _ => purchase(rng, fold, quantity, lot),
    }
}

fn price(rng: &mut Rng) -> ExactPrice {
    ExactPrice { amount: Price(rng.between(1, 90)), millionths: 0, per: Quantity(rng.between(1, 3)) }
}

fn receipt(receipt: Receipt, terms: ReceiptTerms) -> Body {
    Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false }))
}

fn transfer(debit: AccountId, credit: AccountId, asset: AssetId, quantity: Quantity) -> Body {
    let amount = Amount(quantity.0.cast_signed());
    Body::Transfer(Transfer { debit, credit, asset, amount, mode: TransferMode::Immediate, user_data: 0, code: 0 })
}

/// Returns goods of one of the last events that credited their sender.
fn named_return(rng: &mut Rng, arrival: ReceiveStock, records: &[Record]) -> Body {
    let events = records.iter().rev().flat_map(|record| record.view().events());
    let credits = events.filter(|(_, _, postings)| {
        postings.iter().any(|it| (it.account, it.asset) == (arrival.from, AAPL) && it.amount.0 > 0)
    });
    let mut recent: Vec<Sequence> = credits.map(|(event, ..)| event).take(3).collect();
    recent.extend(recent.is_empty().then_some(Sequence(1)));
    let terms = ReceiptTerms { delivery: Some(*rng.pick(&recent)), ..ReceiptTerms::default() };
    receipt(Receipt::Stock(ReceiveStock { quantity: Quantity(rng.between(1, 3)), ..arrival }), terms)
}

/// Reports a trade that settles at once.
fn trade(rng: &mut Rng, [buyer, seller]: [AccountId; 2], quantity: Quantity) -> Body {
    let price = Price(rng.between(1, 60));
    Body::ReportTrade(Box::new(ReportTrade {
        market: MarketId(1),
        buyer,
        seller,
        price,
        quantity,
        reporter: None,
        settles_at: None,
        fees: None,
    }))
}

/// Corrects the price of the shelf's last purchase.
fn correction(rng: &mut Rng, fold: &Fold) -> Option<Body> {
    let trade = fold.venue.trades.values().rfind(|trade| trade.terms.buyer == SHELF)?.id;
    let correction = Some(Correction { price: Some(Price(rng.between(1, 60))), quantity: None });
    Some(Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: false })))
}

/// Orders goods, receives them, assigns earlier receipts to their purchase, or returns them.
fn purchase(rng: &mut Rng, fold: &Fold, quantity: Quantity, lot: Option<Code>) -> Body {
    let code = Code::new("PO-1").unwrap();
    let Some(&purchase) = fold.planning.terms.keys().next() else {
        let line =
            PurchaseOrderLine { planned: None, item: AAPL, quantity: Quantity(99), due: Day(9), price: Price(20) };
        let order =
            PlacePurchaseOrder { plant: PlantId(1), location: SHELF, supplier: BANK, number: code, lines: vec![line] };
        return Body::from(order);
    };
    if rng.chance(35) {
        return Body::ReturnPurchase(ReturnPurchase { purchase, quantity, lot, reason: code, replace: true });
    }
    let goods = rng.chance(50).then_some(PurchaseReceipt { from: BANK, lot });
    let terms = ReceiptTerms { price: rng.chance(50).then(|| price(rng)), ..ReceiptTerms::default() };
    receipt(
        Receipt::Purchase(ReceivePurchase {
            purchase,
            quantity,
            receipt: goods,
            earlier_receipt: None,
            refuse_ambiguous: false,
        }),
        terms,
    )
}
