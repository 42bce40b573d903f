//! What commands that drive a cluster need in it: money, something to trade for it, accounts that have
//! enough of all, and markets. The ids are fixed, so that a later run finds what an earlier one made.

use crate::ClusterError;
use counterfoil_client::api::Rejection;
use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_core::types::CommandId;

/// Commands of one request.
const BATCH: usize = 4_000;

/// Everything but the accounts.
#[derive(Debug)]
pub struct Fixture {
    /// What it is for; names and command ids are made of it.
    pub purpose: &'static str,
    /// The asset that is paid with.
    pub money: u32,
    /// The asset that is traded in the first market; those of the others follow.
    pub share: u32,
    /// The first market; the others follow.
    pub market: u32,
    /// How many markets.
    pub markets: u32,
    /// The account that all assets come from.
    pub issuer: u64,
    /// The account that fees go to; it may be the issuer.
    pub fees: u64,
    /// In hundredths of a basis point.
    pub maker_fee: i32,
    /// In hundredths of a basis point.
    pub taker_fee: i32,
    /// What every account gets of each asset, in the smallest unit.
    pub funds: u64,
}

impl Fixture {
    /// Makes it, with these accounts, or finds it made.
    pub async fn prepare(
        &self,
        client: &Client,
        accounts: impl DoubleEndedIterator<Item = u64> + Clone,
    ) -> Result<(), ClusterError> {
        let is_made = match accounts.clone().next_back() {
            Some(last) => self.has_funds(client, last).await,
            None => true,
        };
        // Commands are made as they are sent: there may be millions of accounts.
        let accounts = accounts.take_while(|_| !is_made).flat_map(|account| self.account(account));
        prepare(client, self.assets().chain(accounts).chain(self.markets())).await
    }

    /// Whether the account is there with all its funds. Then those before it are, too.
    async fn has_funds(&self, client: &Client, account_id: u64) -> bool {
        let request = api::ListBalancesRequest { account_id, ..api::ListBalancesRequest::default() };
        let found = client.list_balances(request).await.map_or_else(|_| Vec::new(), |answer| answer.balances);
        self.funded().all(|asset| found.iter().any(|balance| balance.asset_id == asset))
    }

    /// The assets that every account has.
    fn funded(&self) -> impl Iterator<Item = u32> {
        std::iter::once(self.money).chain(self.share..self.share + self.markets)
    }

    fn named(&self, name: &str, body: Body) -> api::Command {
        command(derived_id(&[self.purpose.as_bytes(), name.as_bytes()]), body)
    }

    /// Of an account, and of its funds of an asset. These ids rise from account to account, below all that hold a time: a
    /// node tells soon that they were not used.
    fn account_id(&self, account: u64, asset: u32) -> CommandId {
        let purpose = derived_id(&[self.purpose.as_bytes()]).0 as u32;
        CommandId(u128::from(account) << 64 | u128::from(asset) << 32 | u128::from(purpose))
    }

    /// The assets, and the accounts that they come from and fees go to.
    fn assets(&self) -> impl Iterator<Item = api::Command> {
        let asset = |asset_id, code: String, kind: api::AssetKind| {
            let name = format!("asset {code}");
            self.named(&name, Body::CreateAsset(api::CreateAsset { asset_id, code, scale: 0, kind: kind.into() }))
        };
        let symbol = self.purpose.to_uppercase();
        let money = asset(self.money, format!("{symbol}-MONEY"), api::AssetKind::Currency);
        let shares = (0..self.markets).map(move |place| {
            asset(self.share + place, numbered(&format!("{symbol}-SHARE"), place), api::AssetKind::Security)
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

    /// An account and its funds.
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
        (0..self.markets).map(|place| {
            let market = api::CreateMarket {
                market_id: self.market + place,
                symbol: numbered(&self.purpose.to_uppercase(), place),
                base_asset_id: self.share + place,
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
            self.named(&numbered("market", place), Body::CreateMarket(market))
        })
    }
}

/// Carries out what a load needs, or finds it done: the commands have the same ids each time.
pub async fn prepare(client: &Client, mut commands: impl Iterator<Item = api::Command>) -> Result<(), ClusterError> {
    loop {
        let commands: Vec<api::Command> = commands.by_ref().take(BATCH).collect();
        if commands.is_empty() {
            return Ok(());
        }
        let answer = client.submit(api::SubmitRequest { commands }).await?;
        // An account may have been made under another id, by an earlier version.
        let is_there = |result: &api::CommandResult| {
            [Rejection::Unspecified, Rejection::AccountExists].contains(&result.rejection())
        };
        if let Some(result) = answer.results.iter().find(|result| !is_there(result)) {
            return Err(ClusterError::Rejected(format!("preparing: {}", result.rejection().as_str_name())));
        }
    }
}

/// A command that stands alone.
pub fn command(id: CommandId, body: Body) -> api::Command {
    api::Command { id: id_to_bytes(id), linked: false, body: Some(body) }
}

/// The first market's names have no number: they are those of a cluster that has but one.
fn numbered(name: &str, place: u32) -> String {
    if place == 0 { name.to_owned() } else { format!("{name}-{place}") }
}
