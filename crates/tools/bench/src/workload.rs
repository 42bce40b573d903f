//! Generates the commands and queries of each workload.

use std::collections::VecDeque;
use std::ops::AddAssign;
use std::sync::Arc;

use serde::Serialize;

use super::accounts::Accounts;
use super::ids::Ids;
use super::{Options, Workload, transactions};
use crate::BenchError;
use counterfoil_client::{Client, api, id_to_bytes};
use counterfoil_core::types::CommandId;
use counterfoil_devcluster::{FixturePlant, fixture};
use counterfoil_rng::Rng;

/// The currency of all workloads.
pub const MONEY_ASSET: u32 = 900_001;
/// The first market's base asset. The other markets' assets have the following ids.
const SHARE_ASSET: u32 = 930_001;
const MARKET: u32 = 900_001;
/// The plant of the production workload.
const PLANT: FixturePlant = FixturePlant {
    purpose: "bench",
    plant: 900_001,
    money: MONEY_ASSET,
    tracked: 900_011,
    plain: 900_012,
    product: 900_013,
    issuer: 899_900,
    supplier: 899_901,
    shelf: 899_902,
    yard: 899_903,
    parts: FUNDS,
};
const ISSUER: u64 = 900_000;
/// The id of the first trading account.
pub const FIRST_ACCOUNT: u64 = 1_000_000;
/// Each account's initial balance, in the smallest unit. The sum over the maximum number of accounts still fits in an
/// amount.
const FUNDS: u64 = 100_000_000_000;
/// The mid price around which orders are placed.
const PRICE: u64 = 10_000;
/// The maximum distance of a resting order from the mid price.
const DEPTH: u64 = 50;
/// How far an aggressive order crosses the mid price: far enough that it usually fills completely.
const REACH: u64 = 10;
/// The number of price levels per side for the standing orders: the orders that are placed before the run, at prices
/// that the load never reaches.
const STANDING_PRICES: u64 = 1_000;
/// The maximum number of open orders per client. At the limit, the client cancels orders instead of placing them.
const OPEN_ORDERS_MAX: usize = 20_000;
/// The number of postings per read.
const POSTINGS: u32 = 100;
/// The quantity of each work order.
const WORK_ORDER_UNITS: u64 = 4;

/// The accounts, assets and markets that a workload uses.
#[derive(Debug)]
pub struct Fixture {
    workload: Workload,
    references: bool,
    random_ids: bool,
    markets: u32,
    accounts: Arc<Accounts>,
}

impl Fixture {
    /// Creates the fixture data and the standing orders, unless they exist.
    pub async fn prepare(client: &Client, options: &Options) -> Result<Self, BenchError> {
        let Options { workload, references, random_ids, markets, open_orders, .. } = *options;
        let accounts = Accounts::new(options.accounts, options.zipf);
        let fixture = fixture::Fixture {
            purpose: "bench",
            money: MONEY_ASSET,
            share: SHARE_ASSET,
            market: MARKET,
            markets: if workload.trades() || open_orders > 0 { markets } else { 0 },
            issuer: ISSUER,
            fees: ISSUER,
            maker_fee: 0,
            taker_fee: 0,
            funds: FUNDS,
        };
        fixture.prepare(client, FIRST_ACCOUNT..FIRST_ACCOUNT + accounts.count()).await?;
        let orders = (0..open_orders).map(|number| standing(number, markets.into(), accounts.count()));
        fixture::prepare(client, orders).await?;
        if workload == Workload::Production {
            PLANT.prepare(client).await?;
        }
        if workload == Workload::Transactions {
            transactions::name_accounts(client, accounts.count()).await?;
        }
        Ok(Self { workload, references, random_ids, markets, accounts: Arc::new(accounts) })
    }

    /// Creates the traffic generator for one client.
    pub fn traffic(&self) -> Traffic {
        Traffic {
            workload: self.workload,
            references: self.references,
            random_ids: self.random_ids,
            markets: u64::from(self.markets),
            accounts: Arc::clone(&self.accounts),
            random: Rng::new(counterfoil_client::random_id().0 as u64),
            ids: Ids::fresh(),
            pending: VecDeque::new(),
            open: Vec::new(),
            works: VecDeque::new(),
        }
    }
}

/// Counts of the outcomes in command results.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub struct ResultCounts {
    /// Rejected commands, excluding those in `too_late`.
    pub errors: u64,
    /// Cancels and replacements that were rejected because the order was no longer open.
    pub too_late: u64,
    /// Trades that incoming orders executed.
    pub trades: u64,
}

impl AddAssign for ResultCounts {
    fn add_assign(&mut self, other: Self) {
        self.errors += other.errors;
        self.too_late += other.too_late;
        self.trades += other.trades;
    }
}

/// An endless generator of one client's commands.
#[derive(Debug)]
pub struct Traffic {
    workload: Workload,
    references: bool,
    random_ids: bool,
    markets: u64,
    accounts: Arc<Accounts>,
    random: Rng,
    ids: Ids,
    /// One entry per command in flight, in order: the command's account if it may leave an open order, else `None`.
    pending: VecDeque<Option<u64>>,
    /// The account id and order id of each open order.
    open: Vec<(u64, u64)>,
    /// The id and last reported state of each work order that is not closed.
    works: VecDeque<(u64, api::WorkOrderState)>,
}

impl Traffic {
    /// Returns the next `size` commands.
    pub fn batch(&mut self, size: u32) -> Vec<api::Command> {
        (0..size).map(|_| self.command()).collect()
    }

    /// Returns the next command.
    pub fn command(&mut self) -> api::Command {
        let id = if self.random_ids { CommandId(self.random.nonzero_u128()) } else { self.ids.next(&mut self.random) };
        let body = match self.workload {
            Workload::Transactions => {
                self.pending.push_back(None);
                return transactions::payment(id, self.references, &self.accounts, &mut self.random);
            }
            Workload::Orders => self.order(),
            Workload::Production => self.work(),
            Workload::Mixed if self.random.below(2) == 0 => self.order(),
            Workload::Transfers | Workload::Mixed | Workload::Reads | Workload::Postings => self.transfer(),
        };
        self.pending.push_back(match &body {
            api::command::Body::NewOrder(new) => Some(new.account_id),
            api::command::Body::ReplaceOrder(replace) => Some(replace.account_id),
            _ => None,
        });
        api::Command { id: id_to_bytes(id), linked: false, body: Some(body) }
    }

    fn transfer(&mut self) -> api::command::Body {
        let (from, to) = self.accounts.two(&mut self.random);
        api::command::Body::Transfer(api::Transfer {
            debit_account_id: FIRST_ACCOUNT + from,
            credit_account_id: FIRST_ACCOUNT + to,
            asset_id: MONEY_ASSET,
            amount: 1 + self.random.below(100),
            ..api::Transfer::default()
        })
    }

    /// Returns an order command: 45% resting orders, 35% cancels, 10% replacements and 10% orders that trade.
    fn order(&mut self) -> api::command::Body {
        match self.random.below(100) {
            0..45 if self.open.len() < OPEN_ORDERS_MAX => self.enter(false),
            0..80 if !self.open.is_empty() => self.cancel(),
            80..90 if !self.open.is_empty() => self.replace(),
            90.. => self.enter(true),
            _ => self.enter(false),
        }
    }

    fn enter(&mut self, trades: bool) -> api::command::Body {
        let side = if self.random.below(2) == 0 { api::Side::Buy } else { api::Side::Sell };
        // Most orders rest near the mid price.
        let away = 1 + self.random.below(DEPTH).min(self.random.below(DEPTH));
        let price = match (side, trades) {
            (api::Side::Buy, false) => PRICE - away,
            (api::Side::Buy, true) => PRICE + REACH,
            (_, false) => PRICE + away,
            (_, true) => PRICE - REACH,
        };
        let time_in_force = if trades { api::TimeInForce::ImmediateOrCancel } else { api::TimeInForce::GoodTillCancel };
        api::command::Body::NewOrder(api::NewOrder {
            account_id: FIRST_ACCOUNT + self.accounts.one(&mut self.random),
            market_id: MARKET + self.random.below(self.markets) as u32,
            side: side.into(),
            quantity: 1 + self.random.below(100),
            pricing: Some(api::new_order::Pricing::LimitPrice(price)),
            time_in_force: time_in_force.into(),
            self_trade_prevention: api::SelfTradePrevention::CancelOldest.into(),
            ..api::NewOrder::default()
        })
    }

    /// Removes a random order from `open`. [`Self::learn`] adds it back if the result shows that it is still open.
    fn take(&mut self) -> (u64, Option<api::OrderReference>) {
        let index = self.random.below(self.open.len() as u64) as usize;
        let (account_id, order_id) = self.open.swap_remove(index);
        (account_id, Some(reference(order_id)))
    }

    fn cancel(&mut self) -> api::command::Body {
        let (account_id, order) = self.take();
        api::command::Body::CancelOrder(api::CancelOrder { account_id, order })
    }

    fn replace(&mut self) -> api::command::Body {
        let (account_id, order) = self.take();
        let quantity = 1 + self.random.below(100);
        api::command::Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, limit_price: 0 })
    }

    /// Returns the next step of the oldest work order, or creates a work order.
    fn work(&mut self) -> api::command::Body {
        use api::WorkOrderState as State;
        use api::command::Body;
        match self.works.pop_front() {
            None => PLANT.create(WORK_ORDER_UNITS, true),
            Some((work_order_id, State::Planned)) => {
                Body::ReleaseWorkOrder(api::ReleaseWorkOrder { work_order_id, partial: false })
            }
            Some((work_order_id, State::Released)) => FixturePlant::complete(work_order_id, WORK_ORDER_UNITS),
            Some((work_order_id, _)) => FixturePlant::set(work_order_id, api::WorkOrderChange::Close),
        }
    }

    /// Processes results in the order of their commands. Remembers open orders for later cancels and replacements, and
    /// unfinished work orders for their next step.
    pub fn learn(&mut self, results: &[api::CommandResult]) -> ResultCounts {
        let mut counts = ResultCounts::default();
        for result in results {
            if let Some(order) = result.work_order.as_ref().filter(|order| order.state() != api::WorkOrderState::Closed)
            {
                self.works.push_back((order.work_order_id, order.state()));
            }
            let account = self.pending.pop_front().flatten();
            match result.rejection() {
                api::Rejection::Unspecified => {}
                api::Rejection::OrderNotOpen => counts.too_late += 1,
                _ => counts.errors += 1,
            }
            if let Some(order) = &result.order {
                counts.trades += u64::from(order.trade_count);
                self.open.extend(account.filter(|_| order.open > 0).map(|account| (account, order.order_id)));
            }
        }
        counts
    }

    /// Returns a request for a random account's balances.
    pub fn balances(&mut self) -> api::ListBalancesRequest {
        let account_id = FIRST_ACCOUNT + self.accounts.one(&mut self.random);
        api::ListBalancesRequest { account_id, ..api::ListBalancesRequest::default() }
    }

    /// Returns a request for a random account's latest postings.
    pub fn postings(&mut self) -> api::ListPostingsRequest {
        let account_id = FIRST_ACCOUNT + self.accounts.one(&mut self.random);
        let page = Some(api::Page { size: POSTINGS, descending: true, ..api::Page::default() });
        api::ListPostingsRequest { account_id, page, ..api::ListPostingsRequest::default() }
    }
}

/// Returns the symbol of one of the workload's markets.
pub fn symbol(market_id: u32) -> String {
    fixture::numbered("BENCH", market_id - MARKET)
}

/// Builds a standing order, priced outside the load's range so that it never trades.
fn standing(number: u64, markets: u64, accounts: u64) -> api::Command {
    let (pair, is_sell) = (number / 2, number % 2 == 1);
    let away = DEPTH + 1 + pair / markets % STANDING_PRICES;
    let (side, price) = if is_sell { (api::Side::Sell, PRICE + away) } else { (api::Side::Buy, PRICE - away) };
    let order = api::NewOrder {
        account_id: FIRST_ACCOUNT + number % accounts,
        market_id: MARKET + (pair % markets) as u32,
        side: side.into(),
        quantity: 1,
        pricing: Some(api::new_order::Pricing::LimitPrice(price)),
        time_in_force: api::TimeInForce::GoodTillCancel.into(),
        ..api::NewOrder::default()
    };
    // The ids increase with `number` and stay below all time-based ids. The same options produce the same ids, so a
    // second run does not place the orders again.
    let id = u128::from(number + 1) << 64 | u128::from(markets) << 32 | u128::from(accounts);
    fixture::command(CommandId(id), api::command::Body::NewOrder(order))
}

fn reference(order_id: u64) -> api::OrderReference {
    api::OrderReference { reference: Some(api::order_reference::Reference::OrderId(order_id)) }
}
