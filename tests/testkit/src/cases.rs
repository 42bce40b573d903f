//! Benchmark cases: an initial ledger and a list of proposals for each workload.

use counterfoil_core::command::{Body, CancelOrder, EnterOrder, NewOrder, OrderRef, OrderTerm, Proposal, ReplaceOrder};
use counterfoil_core::types::{AccountId, OrderId, Price, Quantity, Side, TimeInForce};

use crate::flow::{Driver, OrderFlow, PER_PROPOSAL, accepted, any_transfer, one_by, order};
use counterfoil_rng::Rng;

pub const ACCOUNTS: u64 = 10_000;
const MARKETS: u32 = 16;

/// A benchmark case: a ledger factory and the proposals to apply.
pub struct Case {
    /// The kind of workload.
    pub group: &'static str,
    /// The parameters of this case within its group.
    pub name: String,
    /// Creates the initial ledger.
    pub driver: Box<dyn Fn() -> Driver>,
    /// The proposals to apply.
    pub proposals: Vec<Proposal>,
}

/// The operation that a book benchmark measures.
#[derive(Clone, Copy, PartialEq)]
enum Act {
    Enter,
    Replace,
    Cancel,
    Trade,
}

/// The constructors of all cases. Each takes the number of proposals to generate. A case generates only a tenth of that
/// number if the full number would change the shape of the order book.
pub const ALL: [fn(usize) -> Case; 20] = [
    |count| transfers(ACCOUNTS, count),
    |count| transfers_with_access_control(10, count),
    |count| transfers_with_access_control(100_000, count),
    |count| transfers(1_000_000, count),
    |count| orders(1, 0, count),
    |count| orders(1, 100_000, count),
    |count| orders(MARKETS, 0, count),
    |count| book(Act::Enter, 1, count / 10),
    |count| book(Act::Enter, 100, count / 10),
    |count| book(Act::Enter, 10_000, count / 10),
    |count| book(Act::Enter, 99_000, count / 10),
    |count| book(Act::Replace, 100, count / 10),
    |count| book(Act::Replace, 10_000, count / 10),
    |count| book(Act::Replace, 99_000, count / 10),
    |count| book(Act::Cancel, 100, count / 10),
    |count| book(Act::Cancel, 10_000, count / 10),
    |count| book(Act::Cancel, 99_000, count / 10),
    |count| book(Act::Trade, 100, count / 10),
    |count| book(Act::Trade, 10_000, count / 10),
    |count| book(Act::Trade, 99_000, count / 10),
];

fn transfers(accounts: u64, count: usize) -> Case {
    let mut rng = Rng::new(1);
    let mut maker = Driver::default();
    let proposals = (0..count).map(|_| {
        let bodies = (0..PER_PROPOSAL).map(|_| any_transfer(&mut rng, accounts)).collect();
        maker.proposal(bodies)
    });
    Case {
        group: "transfers",
        name: format!("{accounts} accounts"),
        proposals: proposals.collect(),
        driver: Box::new(move || Driver::new(accounts, 0)),
    }
}

/// Transfers by `principals` callers, with access control enabled.
fn transfers_with_access_control(principals: u32, count: usize) -> Case {
    let mut rng = Rng::new(1);
    let mut maker = Driver::default();
    let proposals = (0..count).map(|_| {
        let bodies = (0..PER_PROPOSAL).map(|_| any_transfer(&mut rng, ACCOUNTS)).collect();
        let callers = (0..PER_PROPOSAL).map(|_| one_by(rng.below(principals.into()) as u32)).collect();
        Proposal { callers, ..maker.proposal(bodies) }
    });
    Case {
        group: "transfers with access control",
        name: format!("{principals} principals"),
        proposals: proposals.collect(),
        driver: Box::new(move || Driver::with_access_control(ACCOUNTS, principals)),
    }
}

/// Returns a sell stop far below the market. Half of them are trailing stops.
fn stop(rng: &mut Rng) -> Body {
    let far = Price(40_000 + rng.below(20_000));
    let terms = vec![if rng.below(2) == 0 { OrderTerm::Stop(far) } else { OrderTerm::Trail(far) }];
    Body::EnterOrder(Box::new(EnterOrder { order: order(rng, ACCOUNTS, 1, Side::Sell, 1), terms }))
}

fn orders(markets: u32, stops: usize, count: usize) -> Case {
    let mut flow = OrderFlow::new(1, ACCOUNTS, markets);
    let mut maker = Driver::new(ACCOUNTS, markets);
    let (mut rng, mut resting) = (Rng::new(4), Vec::new());
    for _ in 0..stops / PER_PROPOSAL {
        let waiting = maker.proposal((0..PER_PROPOSAL).map(|_| stop(&mut rng)).collect());
        maker.apply(&waiting);
        resting.push(waiting);
    }
    resting.extend(flow.fill(&mut maker, 100));
    let proposals = flow.proposals(&mut maker, count);
    let driver = move || {
        let mut driver = Driver::new(ACCOUNTS, markets);
        for proposal in &resting {
            driver.apply(proposal);
        }
        driver
    };
    let waiting = if stops > 0 { format!("; {stops} stops") } else { String::new() };
    let name = format!("45 new, 45 cancel, 10 trade; {markets} markets{waiting}");
    Case { group: "orders", name, driver: Box::new(driver), proposals }
}

/// Returns a resting buy order, `away` ticks below the mid price.
fn resting(rng: &mut Rng, away: u64) -> Body {
    Body::NewOrder(order(rng, ACCOUNTS, 1, Side::Buy, away as i64))
}

/// Creates a ledger whose book has one order at each of `depth` prices, plus `further` orders, each at a randomly
/// chosen one of those prices. Also returns those `further` orders.
fn with_book(depth: u64, further: usize) -> (Driver, Vec<(OrderId, AccountId)>) {
    let mut rng = Rng::new(2);
    let mut driver = Driver::new(ACCOUNTS, 1);
    let mut entered = Vec::new();
    let mut away: Vec<u64> = (1..=depth).collect();
    away.extend((0..further).map(|_| 1 + rng.below(depth)));
    for away in away.chunks(PER_PROPOSAL) {
        let bodies = away.iter().map(|away| resting(&mut rng, *away)).collect();
        let proposal = driver.proposal(bodies);
        entered.extend(accepted(driver.apply(&proposal)));
    }
    (driver, entered.split_off(depth as usize))
}

/// Applies `act` to orders at random prices in a book with `depth` price levels.
fn book(act: Act, depth: u64, count: usize) -> Case {
    let further = if act == Act::Enter { 0 } else { count * PER_PROPOSAL };
    let (mut maker, mut orders) = with_book(depth, further);
    let mut rng = Rng::new(3);
    let mut next = || match act {
        Act::Enter => {
            let away = 1 + rng.below(depth);
            resting(&mut rng, away)
        }
        Act::Trade => {
            let order = order(&mut rng, ACCOUNTS, 1, Side::Sell, -(depth as i64));
            Body::NewOrder(NewOrder { time_in_force: TimeInForce::ImmediateOrCancel, ..order })
        }
        Act::Replace | Act::Cancel => {
            let (order, account) = orders.swap_remove(rng.below(orders.len() as u64) as usize);
            let order = OrderRef::OrderId(order);
            // Larger than any existing order, so that the replaced order loses its time priority.
            let quantity = Quantity(200);
            match act {
                Act::Cancel => Body::CancelOrder(CancelOrder { account, order }),
                _ => Body::from(ReplaceOrder { account, order, quantity, price: None }),
            }
        }
    };
    let proposals = (0..count).map(|_| maker.proposal((0..PER_PROPOSAL).map(|_| next()).collect())).collect();
    let group = match act {
        Act::Enter => "new order",
        Act::Replace => "replaced order",
        Act::Cancel => "cancelled order",
        Act::Trade => "order that trades",
    };
    let name = format!("a book of {depth} prices");
    Case { group, name, proposals, driver: Box::new(move || with_book(depth, further).0) }
}
