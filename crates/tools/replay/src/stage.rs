//! Builds the API commands of a replay: the setup of assets, accounts and the market, and the planned orders. All ids
//! are derived from the file, so a second run, or one that resumes after a failure, repeats the same commands.

use bytes::Bytes;

use super::lobster::{Day, PRICE_SCALE};
use super::plan::{Action, PlannedCommand, Step};
use crate::ReplayError;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_core::types::Side;

/// Each trader's initial money, in the smallest unit: more than one day can use.
pub(crate) const MONEY: u64 = 100_000_000_000_000_000;
/// Each trader's initial shares: more than one day can use.
pub(crate) const SHARES: u64 = 1_000_000_000_000;
/// The maximum quantity of an order.
const QUANTITY_MAX: u64 = 1_000_000_000;
/// The maximum price × quantity of an order.
const NOTIONAL_MAX: u64 = 10_000_000_000_000_000;

/// The accounts of a replay. Each side has separate maker and taker accounts, so recorded orders never self-trade.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Role {
    Issuer = 1,
    RestingBuyer = 2,
    RestingSeller = 3,
    TakingBuyer = 4,
    TakingSeller = 5,
    /// The two accounts of the random orders, which both buy and sell.
    FirstRandom = 6,
    SecondRandom = 7,
}

const TRADERS: [Role; 4] = [Role::RestingBuyer, Role::RestingSeller, Role::TakingBuyer, Role::TakingSeller];
const RANDOM_TRADERS: [Role; 2] = [Role::FirstRandom, Role::SecondRandom];

/// The market, assets and accounts that a day is replayed into.
#[derive(Debug, Clone)]
pub struct Stage {
    /// The market's symbol.
    pub symbol: String,
    ticker: String,
    digest: [u8; 32],
    /// The base from which the account, asset and market ids are derived.
    tag: u32,
    /// The seed of the random orders, if any are added.
    pub(super) seed: Option<u32>,
}

impl Stage {
    /// Creates the stage for `day`. The symbol defaults to `TICKER.LOBSTER`.
    #[must_use]
    pub fn new(day: &Day, symbol: Option<&str>) -> Self {
        let symbol = symbol.map_or_else(|| format!("{}.LOBSTER", day.ticker), str::to_owned);
        Self::of(day, symbol, day.digest, None)
    }

    /// Creates the stage for `day` with random orders. Each seed has its own market.
    #[must_use]
    pub fn with_random(day: &Day, symbol: Option<&str>, seed: u32) -> Self {
        let symbol = symbol.map_or_else(|| format!("{}.R{seed}", day.ticker), str::to_owned);
        let digest = blake3::keyed_hash(&day.digest, &seed.to_le_bytes());
        Self::of(day, symbol, digest.into(), Some(seed))
    }

    fn of(day: &Day, symbol: String, digest: [u8; 32], seed: Option<u32>) -> Self {
        let tag = derived_id(&[b"stage", symbol.as_bytes(), &digest]);
        // Set the high bit to avoid the small ids that users choose.
        let tag = 0x8000_0000 | ((tag.0 as u32) & 0x7FFF_FFF0);
        Self { symbol, ticker: day.ticker.clone(), digest, tag, seed }
    }

    /// Returns the market's id.
    #[must_use]
    pub fn market_id(&self) -> u32 {
        self.tag
    }

    /// Returns the asset that orders on `side` reserve.
    pub(super) fn held_asset_id(&self, side: Side) -> u32 {
        match side {
            Side::Buy => self.quote_asset_id(),
            Side::Sell => self.base_asset_id(),
        }
    }

    /// Returns the accounts of the random orders.
    pub(super) fn random_account_ids(&self) -> [u64; 2] {
        RANDOM_TRADERS.map(|role| self.account_id(role))
    }

    /// Returns the accounts that trade.
    pub(super) fn trader_account_ids(&self) -> Vec<u64> {
        self.traders().map(|role| self.account_id(role)).collect()
    }

    fn traders(&self) -> impl Iterator<Item = Role> {
        TRADERS.into_iter().chain(self.seed.map(|_| RANDOM_TRADERS).into_iter().flatten())
    }

    fn base_asset_id(&self) -> u32 {
        self.tag
    }

    fn quote_asset_id(&self) -> u32 {
        self.tag + 1
    }

    fn account_id(&self, role: Role) -> u64 {
        u64::from(self.tag) * 16 + role as u64
    }

    fn setup_id(&self, name: &str) -> Bytes {
        id_to_bytes(derived_id(&[b"setup", self.symbol.as_bytes(), &self.digest, name.as_bytes()]))
    }

    /// Returns the id of a step's command.
    #[must_use]
    pub fn step_id(&self, step: Step) -> Bytes {
        let Step { event, number } = step;
        let index = [event.to_le_bytes(), number.to_le_bytes()].concat();
        id_to_bytes(derived_id(&[b"step", self.symbol.as_bytes(), &self.digest, &index]))
    }

    /// Returns the commands that create the assets, accounts, funds and market, each with a descriptive name.
    #[must_use]
    pub fn setup(&self) -> Vec<(String, api::Command)> {
        use api::command::Body;
        let mut commands = Vec::new();
        let mut add = |name: String, body: Body| {
            let id = self.setup_id(&name);
            commands.push((name, api::Command { id, linked: false, body: Some(body) }));
        };
        let asset = |asset_id, code: String, scale, kind: api::AssetKind| {
            Body::CreateAsset(api::CreateAsset { asset_id, code, scale, kind: kind.into() })
        };
        let money = format!("USD:{}", self.symbol);
        add(
            format!("asset {}", self.symbol),
            asset(self.base_asset_id(), self.symbol.clone(), 0, api::AssetKind::Security),
        );
        add(format!("asset {money}"), asset(self.quote_asset_id(), money, PRICE_SCALE, api::AssetKind::Currency));
        for role in [Role::Issuer].into_iter().chain(self.traders()) {
            let account_id = self.account_id(role);
            let account =
                api::CreateAccount { account_id, issuer: role == Role::Issuer, ..api::CreateAccount::default() };
            add(format!("account {account_id}"), Body::CreateAccount(account));
        }
        for role in self.traders() {
            for (asset_id, amount) in [(self.base_asset_id(), SHARES), (self.quote_asset_id(), MONEY)] {
                let credit_account_id = self.account_id(role);
                let transfer = api::Transfer {
                    debit_account_id: self.account_id(Role::Issuer),
                    credit_account_id,
                    asset_id,
                    amount,
                    ..api::Transfer::default()
                };
                add(format!("funding of {credit_account_id} with {asset_id}"), Body::Transfer(transfer));
            }
        }
        let market = api::CreateMarket {
            market_id: self.market_id(),
            symbol: self.symbol.clone(),
            base_asset_id: self.base_asset_id(),
            quote_asset_id: self.quote_asset_id(),
            tick: 1,
            lot: 1,
            fee_account_id: self.account_id(Role::Issuer),
            quantity_max: QUANTITY_MAX,
            notional_max: NOTIONAL_MAX,
            ..api::CreateMarket::default()
        };
        add(format!("market {}", self.symbol), Body::CreateMarket(market));
        commands
    }

    /// Submits the setup commands, which have no effect if they were applied before. Returns the sequence at which the
    /// market was created; all of the market's events come after it.
    ///
    /// # Errors
    /// Returns an error if the request fails or a command is rejected, for example because another market has the
    /// symbol.
    pub async fn set(&self, client: &Client) -> Result<u64, ReplayError> {
        let (names, commands): (Vec<_>, Vec<_>) = self.setup().into_iter().unzip();
        let response = client.submit(api::SubmitRequest { commands }).await?;
        for (name, result) in names.iter().zip(&response.results) {
            if result.rejection != 0 {
                let reason = result.rejection().as_str_name();
                return Err(ReplayError::Rejected(format!(
                    "{name} for the replay of {}: {reason}; choose another symbol with --market",
                    self.ticker
                )));
            }
        }
        let market = response.results.last().and_then(|result| result.position);
        Ok(market.map_or(1, |position| position.sequence))
    }

    /// Builds the API command for a planned step.
    #[must_use]
    pub fn command(&self, planned: &PlannedCommand) -> api::Command {
        use api::command::Body;
        let body = match planned.action {
            Action::Enter { side, price, quantity, .. } => Body::NewOrder(self.order(
                self.resting(side),
                side,
                quantity.0,
                price.0,
                api::TimeInForce::GoodTillCancel,
            )),
            Action::Take { side, price, quantity, .. } => {
                let account = self.account_id(match side {
                    Side::Buy => Role::TakingBuyer,
                    Side::Sell => Role::TakingSeller,
                });
                Body::NewOrder(self.order(account, side, quantity.0, price.0, api::TimeInForce::ImmediateOrCancel))
            }
            Action::Reduce { order, side, total } => Body::ReplaceOrder(api::ReplaceOrder {
                account_id: self.resting(side),
                order: Some(self.reference(order)),
                quantity: total.0,
                limit_price: 0,
            }),
            Action::Cancel { order, side } => Body::CancelOrder(api::CancelOrder {
                account_id: self.resting(side),
                order: Some(self.reference(order)),
            }),
        };
        api::Command { id: self.step_id(planned.step), linked: false, body: Some(body) }
    }

    fn resting(&self, side: Side) -> u64 {
        self.account_id(match side {
            Side::Buy => Role::RestingBuyer,
            Side::Sell => Role::RestingSeller,
        })
    }

    pub(super) fn reference(&self, order: Step) -> api::OrderReference {
        let reference = api::order_reference::Reference::ClientOrderId(self.step_id(order));
        api::OrderReference { reference: Some(reference) }
    }

    pub(super) fn order(
        &self,
        account_id: u64,
        side: Side,
        quantity: u64,
        price: u64,
        time_in_force: api::TimeInForce,
    ) -> api::NewOrder {
        api::NewOrder {
            account_id,
            market_id: self.market_id(),
            side: match side {
                Side::Buy => api::Side::Buy,
                Side::Sell => api::Side::Sell,
            }
            .into(),
            quantity,
            pricing: Some(api::new_order::Pricing::LimitPrice(price)),
            time_in_force: time_in_force.into(),
            ..api::NewOrder::default()
        }
    }
}
