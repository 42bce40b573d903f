//! Fixture data for load generators: a currency, securities, funded accounts and markets. The ids are fixed, so a later
//! run reuses the data of an earlier one.

use crate::ClusterError;
use counterfoil_client::api::Rejection;
use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_core::types::CommandId;

/// The number of commands per request.
const BATCH: usize = 4_000;

/// The assets, markets and system accounts of a fixture. The trading accounts are passed to [`Fixture::prepare`].
#[derive(Debug)]
pub struct Fixture {
    /// The name from which asset codes, market symbols and command ids are derived.
    pub purpose: &'static str,
    /// The id of the quote asset.
    pub money: u32,
    /// The id of the first market's base asset. The other markets' assets have the following ids.
    pub share: u32,
    /// The id of the first market. The other markets have the following ids.
    pub market: u32,
    /// The number of markets.
    pub markets: u32,
    /// The account that issues all assets.
    pub issuer: u64,
    /// The account that receives fees; it may be the issuer.
    pub fees: u64,
    /// The maker fee, in hundredths of a basis point.
    pub maker_fee: i32,
    /// The taker fee, in hundredths of a basis point.
    pub taker_fee: i32,
    /// The amount of each asset that every account receives, in the asset's smallest unit.
    pub funds: u64,
}

impl Fixture {
    /// Creates the fixture with `accounts`, unless it already exists.
    pub async fn prepare(
        &self,
        client: &Client,
        accounts: impl DoubleEndedIterator<Item = u64> + Clone,
    ) -> Result<(), ClusterError> {
        // Accounts are created and funded in order, so only the last one is checked.
        let exists = match accounts.clone().next_back() {
            Some(last) => has_balances(client, last, self.funded()).await,
            None => true,
        };
        // Generate the commands lazily, because there may be millions of accounts.
        let accounts = accounts.take_while(|_| !exists).flat_map(|account| self.account(account));
        prepare(client, self.assets().chain(accounts).chain(self.markets())).await
    }

    /// Returns the ids of the assets that every account is funded with.
    fn funded(&self) -> impl Iterator<Item = u32> {
        std::iter::once(self.money).chain(self.share..self.share + self.markets)
    }

    fn named(&self, name: &str, body: Body) -> api::Command {
        command(derived_id(&[self.purpose.as_bytes(), name.as_bytes()]), body)
    }

    /// Returns the id of the command that creates `account` (if `asset` is 0) or funds it with `asset`. The ids
    /// increase with the account and stay below all time-based ids, so a node can tell quickly that they are unused.
    fn account_id(&self, account: u64, asset: u32) -> CommandId {
        let purpose = derived_id(&[self.purpose.as_bytes()]).0 as u32;
        CommandId(u128::from(account) << 64 | u128::from(asset) << 32 | u128::from(purpose))
    }

    /// Returns the commands that create the assets, the issuer account and the fee account.
    fn assets(&self) -> impl Iterator<Item = api::Command> {
        let asset = |asset_id, code: String, kind: api::AssetKind| {
            let name = format!("asset {code}");
            let scale = if kind == api::AssetKind::Currency { 2 } else { 0 };
            self.named(&name, Body::CreateAsset(api::CreateAsset { asset_id, code, scale, kind: kind.into() }))
        };
        let symbol = self.purpose.to_uppercase();
        let money = asset(self.money, format!("{symbol}-MONEY"), api::AssetKind::Currency);
        let shares = (0..self.markets).map(move |index| {
            asset(self.share + index, numbered(&format!("{symbol}-SHARE"), index), api::AssetKind::Security)
        });
        let fees = (self.fees != self.issuer).then_some(self.fees);
        let accounts = std::iter::once(self.issuer).chain(fees).map(|account| self.create(account));
        std::iter::once(money).chain(shares).chain(accounts)
    }

    fn create(&self, account_id: u64) -> api::Command {
        let account =
            api::CreateAccount { account_id, issuer: account_id == self.issuer, ..api::CreateAccount::default() };
        command(self.account_id(account_id, 0), Body::CreateAccount(account))
    }

    /// Returns the commands that create and fund an account.
    fn account(&self, account_id: u64) -> impl Iterator<Item = api::Command> {
        let funds = self.funded().map(move |asset_id| {
            let transfer = api::Transfer {
                debit_account_id: self.issuer,
                credit_account_id: account_id,
                asset_id,
                amount: self.funds,
                ..api::Transfer::default()
            };
            command(self.account_id(account_id, asset_id), Body::Transfer(transfer))
        });
        std::iter::once(self.create(account_id)).chain(funds)
    }

    fn markets(&self) -> impl Iterator<Item = api::Command> {
        (0..self.markets).map(|index| {
            let market = api::CreateMarket {
                market_id: self.market + index,
                symbol: numbered(&self.purpose.to_uppercase(), index),
                base_asset_id: self.share + index,
                quote_asset_id: self.money,
                tick: 1,
                lot: 1,
                maker_fee: self.maker_fee,
                taker_fee: self.taker_fee,
                fee_account_id: self.fees,
                quantity_max: 1_000_000,
                notional_max: self.funds,
                ..api::CreateMarket::default()
            };
            self.named(&numbered("market", index), Body::CreateMarket(market))
        })
    }
}

/// Submits setup commands in batches. Their ids must be the same in every run, so that repeating them has no effect.
pub async fn prepare(client: &Client, mut commands: impl Iterator<Item = api::Command>) -> Result<(), ClusterError> {
    loop {
        let commands: Vec<api::Command> = commands.by_ref().take(BATCH).collect();
        if commands.is_empty() {
            return Ok(());
        }
        let response = client.submit(api::SubmitRequest { commands: commands.clone() }).await?;
        for (command, result) in commands.iter().zip(&response.results) {
            match result.rejection() {
                // An earlier version may have created the account with a different command id.
                Rejection::Unspecified | Rejection::AccountExists => {}
                _ if is_created(client, command).await => {}
                rejection => {
                    let reason = format!("creating the fixture data: {}", rejection.as_str_name());
                    return Err(ClusterError::Rejected(reason));
                }
            }
        }
    }
}

/// Returns whether the account exists and has a balance in each of the assets.
pub(crate) async fn has_balances(client: &Client, account_id: u64, assets: impl IntoIterator<Item = u32>) -> bool {
    let request = api::ListBalancesRequest { account_id, ..api::ListBalancesRequest::default() };
    let found = client.list_balances(request).await.map_or_else(|_| Vec::new(), |response| response.balances);
    assets.into_iter().all(|asset| found.iter().any(|balance| balance.asset_id == asset))
}

/// Returns whether the command creates an asset or a market that already exists with the same id and name. Retrying the
/// command cannot show this once the key window has passed, because the ledger no longer recognises the retry as a
/// duplicate.
pub(crate) async fn is_created(client: &Client, command: &api::Command) -> bool {
    match &command.body {
        Some(Body::CreateAsset(asset)) => {
            let key = Some(api::get_asset_request::Key::AssetId(asset.asset_id));
            let response = client.get_asset(api::GetAssetRequest { key, consistency: None }).await;
            response.ok().and_then(|it| it.asset).is_some_and(|it| it.code == asset.code)
        }
        Some(Body::CreateMarket(market)) => {
            let key = Some(api::get_market_request::Key::MarketId(market.market_id));
            let response = client.get_market(api::GetMarketRequest { key, consistency: None }).await;
            response.ok().and_then(|it| it.market).is_some_and(|it| it.symbol == market.symbol)
        }
        _ => false,
    }
}

/// Builds an unlinked command.
pub fn command(id: CommandId, body: Body) -> api::Command {
    api::Command { id: id_to_bytes(id), linked: false, body: Some(body) }
}

/// Appends the market's index to `name`. The first market has no suffix, so its names are the same as in a fixture with
/// one market.
pub fn numbered(name: &str, index: u32) -> String {
    if index == 0 { name.to_owned() } else { format!("{name}-{index}") }
}
