//! Demo traders: market makers that quote around a drifting price, and takers that trade against the best orders.
//!
//! They use accounts of their own and the public API only. Each round is one batch of about 45 commands.

use std::time::{Duration, SystemTime};

use api::command::Body;
use counterfoil_client::{Client, ClientError, api, id_to_bytes, random_id};

use super::{AAPL, AMZN, ISSUER, TRADERS, USD, books};
use crate::ClusterError;

/// The accounts that a visitor may trade for in the console.
pub const VISITOR_ACCOUNTS: [u64; 2] = TRADERS;

const MAKERS: [&str; 2] = ["demo:maker-1", "demo:maker-2"];
const TAKERS: [&str; 2] = ["demo:taker-1", "demo:taker-2"];
/// The demo markets, each with the price in cents to which it tends to return.
const MARKETS: [(u32, u64); 2] = [(1, 18_723), (2, 22_150)];

/// The pause between rounds.
const PAUSE: Duration = Duration::from_secs(1);
/// The number of first rounds that have no pause, so that the chart has trades at once.
const FIRST_ROUNDS: usize = 100;
/// The number of orders that a maker keeps on each side of a market.
const LEVELS: u64 = 10;
/// The distance between a maker's orders, in ticks.
const LEVEL_TICKS: u64 = 3;
/// The maximum size of a maker's and of a taker's order, in lots.
const MAKER_LOTS_MAX: u64 = 120;
const TAKER_LOTS_MAX: u64 = 60;
/// The lifetime of a quote, so that no quote stays in the book after the traders stop.
const QUOTE_LIFETIME: Duration = Duration::from_secs(30);
/// The maximum random move of the price in one round, in cents.
const MOVE_MAX: u64 = 3;
/// In each round, the price moves this fraction of the way back to its usual level.
const REVERSION_DIVISOR: u64 = 200;

/// The balances that each trader is topped up to: 100 million dollars and a million shares. A trader can spend less than
/// a third of either between two top-ups.
const FUNDS: [(u32, u64); 3] = [(USD, 10_000_000_000), (AAPL, 1_000_000), (AMZN, 1_000_000)];
const ROUNDS_PER_TOP_UP: usize = 60;

/// The demo traders of a cluster that has the demo data.
#[derive(Debug)]
pub struct Traders {
    client: Client,
    makers: Vec<u64>,
    takers: Vec<u64>,
    /// The price around which the makers quote, for each of [`MARKETS`]; 0 before the first round.
    prices: [u64; MARKETS.len()],
}

impl Traders {
    /// Opens the traders' accounts, unless they already exist.
    pub async fn open(client: Client) -> Result<Self, ClusterError> {
        let mut makers = Vec::new();
        for name in MAKERS.into_iter().chain(TAKERS) {
            let r#type = api::AccountType::Liability.into();
            let open = api::OpenAccount { name: name.to_owned(), r#type, ..Default::default() };
            let result = client.execute(books::command(name, Body::OpenAccount(open))).await?;
            if result.rejection != 0 {
                let reason = result.rejection().as_str_name();
                return Err(ClusterError::Rejected(format!("opening the account {name}: {reason}")));
            }
            makers.push(result.account_id);
        }
        let takers = makers.split_off(MAKERS.len());
        Ok(Self { client, makers, takers, prices: [0; MARKETS.len()] })
    }

    /// Trades until the future is dropped.
    pub async fn run(mut self) {
        let mut round = 0;
        loop {
            // A round fails while the cluster has no leader. It is then repeated with new prices and new ids.
            let has_traded = self.trade(round).await.is_ok();
            round += usize::from(has_traded);
            if !has_traded || round >= FIRST_ROUNDS {
                tokio::time::sleep(PAUSE).await;
            }
        }
    }

    /// Runs one round. Rejections are ignored, because the user may freeze an account or change a market at any time.
    async fn trade(&mut self, round: usize) -> Result<(), ClientError> {
        let mut bodies = if round.is_multiple_of(ROUNDS_PER_TOP_UP) { self.top_ups().await? } else { Vec::new() };
        for ((market_id, usual), price) in MARKETS.into_iter().zip(&mut self.prices) {
            let key = Some(api::get_market_request::Key::MarketId(market_id));
            let market = self.client.get_market(api::GetMarketRequest { key, consistency: None }).await?.market;
            let market = market.unwrap_or_default();
            *price = next_price(*price, usual, &market);
            if matches!(market.phase(), api::Phase::Continuous | api::Phase::Auction) {
                bodies.extend(quotes(self.makers[round % MAKERS.len()], &market, *price));
            }
            if market.phase() == api::Phase::Continuous {
                let takers = self.takers.iter().filter(|_| random_below(2) == 0);
                bodies.extend(takers.map(|taker| take(*taker, &market, *price)));
            }
        }
        let command = |body| api::Command { id: id_to_bytes(random_id()), linked: false, body: Some(body) };
        if !bodies.is_empty() {
            self.client.submit(api::SubmitRequest { commands: bodies.into_iter().map(command).collect() }).await?;
        }
        Ok(())
    }

    /// Returns the transfers that refill each balance that is below half of its target.
    async fn top_ups(&self) -> Result<Vec<Body>, ClientError> {
        let mut transfers = Vec::new();
        for &account_id in self.makers.iter().chain(&self.takers) {
            let request = api::ListBalancesRequest { account_id, ..Default::default() };
            let balances = self.client.list_balances(request).await?.balances;
            for (asset_id, target) in FUNDS {
                let balance = balances.iter().find(|balance| balance.asset_id == asset_id);
                let held = balance.and_then(|balance| u64::try_from(balance.posted).ok()).unwrap_or(0);
                if held < target / 2 {
                    transfers.push(Body::Transfer(api::Transfer {
                        debit_account_id: ISSUER,
                        credit_account_id: account_id,
                        asset_id,
                        amount: target - held,
                        ..Default::default()
                    }));
                }
            }
        }
        Ok(transfers)
    }
}

fn random_below(bound: u64) -> u64 {
    u64::try_from(random_id().0 % u128::from(bound)).unwrap_or(0)
}

/// Returns the next step of a random walk that starts at the last trade price and stays within 20% of `usual`.
fn next_price(price: u64, usual: u64, market: &api::Market) -> u64 {
    let price = [price, market.last_price].into_iter().find(|price| *price != 0).unwrap_or(usual);
    let price = price.clamp(usual - usual / 5, usual + usual / 5);
    let reversion = (price.abs_diff(usual) + random_below(REVERSION_DIVISOR)) / REVERSION_DIVISOR;
    let price = if price > usual { price - reversion } else { price + reversion };
    price + random_below(2 * MOVE_MAX + 1) - MOVE_MAX
}

/// Returns a limit order of random size, `ticks` above or below `price`.
fn order(
    account_id: u64,
    market: &api::Market,
    side: api::Side,
    price: u64,
    ticks: i64,
    lots_max: u64,
) -> api::NewOrder {
    let tick = market.tick.max(1);
    let limit = (price / tick).saturating_add_signed(ticks).max(1).saturating_mul(tick);
    api::NewOrder {
        account_id,
        market_id: market.market_id,
        side: side.into(),
        quantity: market.lot.saturating_mul(1 + random_below(lots_max)),
        pricing: Some(api::new_order::Pricing::LimitPrice(limit)),
        ..Default::default()
    }
}

/// Returns the commands that replace all of a maker's orders in a market.
fn quotes(account_id: u64, market: &api::Market, price: u64) -> Vec<Body> {
    let expiry = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default() + QUOTE_LIFETIME;
    let expires_at = u64::try_from(expiry.as_nanos()).unwrap_or(u64::MAX);
    let mut bodies = vec![Body::MassCancel(api::MassCancel { account_id, market_id: market.market_id, side: 0 })];
    for level in 1..=LEVELS {
        for (side, direction) in [(api::Side::Buy, -1), (api::Side::Sell, 1)] {
            let ticks = direction * (level * LEVEL_TICKS + random_below(LEVEL_TICKS)).cast_signed();
            let order = order(account_id, market, side, price, ticks, MAKER_LOTS_MAX);
            let time_in_force = api::TimeInForce::GoodTillDate.into();
            bodies.push(Body::NewOrder(api::NewOrder { time_in_force, expires_at, ..order }));
        }
    }
    bodies
}

/// Returns an immediate-or-cancel order on a random side, priced to trade with the makers' best few price levels.
fn take(account_id: u64, market: &api::Market, price: u64) -> Body {
    let (side, direction) = if random_below(2) == 0 { (api::Side::Buy, 1) } else { (api::Side::Sell, -1) };
    let order = order(account_id, market, side, price, direction * (3 * LEVEL_TICKS).cast_signed(), TAKER_LOTS_MAX);
    Body::NewOrder(api::NewOrder { time_in_force: api::TimeInForce::ImmediateOrCancel.into(), ..order })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_price_stays_near_its_usual_level_after_any_last_trade() {
        for last_price in [0, 1, u64::MAX] {
            let (market, mut price) = (api::Market { last_price, ..Default::default() }, 0);
            for _ in 0..1_000 {
                price = next_price(price, 10_000, &market);
                assert!((7_990..=12_010).contains(&price), "{price}");
            }
        }
    }

    #[test]
    fn quotes_fit_the_tick_and_lot_and_do_not_cross() {
        let market = api::Market { tick: 5, lot: 10, ..Default::default() };
        let bodies = quotes(7, &market, 18_723);
        assert!(matches!(bodies[0], Body::MassCancel(_)) && bodies.len() as u64 == 1 + 2 * LEVELS);
        for body in &bodies[1..] {
            let Body::NewOrder(order) = body else { panic!("{body:?}") };
            let Some(api::new_order::Pricing::LimitPrice(price)) = order.pricing else { panic!("{order:?}") };
            assert_eq!((price % 5, order.quantity % 10, price < 18_723), (0, 0, order.side() == api::Side::Buy));
        }
    }
}
