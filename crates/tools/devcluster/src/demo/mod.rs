//! The demo data of a development cluster. The command ids are fixed, so loading the data again after a restart returns
//! the original results and changes nothing.

mod books;
mod plant;
mod traders;

pub use self::plant::open_plant;
pub use self::traders::{Traders, VISITOR_ACCOUNTS};
use crate::ClusterError;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_core::types::CommandId;

/// The demo data that a cluster has.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Demo {
    /// The reason why the account names or the transactions are missing; `None` if the data is complete.
    pub omission: Option<String>,
}

impl Demo {
    /// Returns the traders' accounts: their names if the data is complete, and otherwise their numbers.
    fn traders(&self) -> [String; 2] {
        if self.omission.is_none() { books::TRADER_NAMES.map(str::to_owned) } else { TRADERS.map(|id| id.to_string()) }
    }

    /// Returns a one-line description of the data.
    #[must_use]
    pub fn summary(&self) -> String {
        let [buyer, seller] = self.traders();
        let accounts = match self.omission {
            None => format!("{buyer} ({}) and {seller} ({})", TRADERS[0], TRADERS[1]),
            Some(_) => format!("accounts {buyer} and {seller}"),
        };
        format!("USD, AAPL, AMZN; {accounts} with money and shares; AAPL/USD (1), AMZN/USD (2)")
    }

    /// Returns the arguments of `ctl` commands that make a trade and then show the remaining order book.
    #[must_use]
    pub fn first_steps(&self) -> [String; 3] {
        let [buyer, seller] = self.traders();
        [
            format!("order place --account {seller} --market AAPL/USD --side sell --quantity 10 --limit 187.23"),
            format!("order place --account {buyer} --market AAPL/USD --side buy --quantity 4 --limit 187.30"),
            "book AAPL/USD".to_owned(),
        ]
    }
}

/// The ids of the markets AAPL/USD and AMZN/USD.
pub const MARKETS: [u32; 2] = [1, 2];

const USD: u32 = 1;
const AAPL: u32 = 2;
const AMZN: u32 = 3;

const ISSUER: u64 = 1;
const FEES: u64 = 2;
const TRADERS: [u64; 2] = [1001, 1002];

/// One million dollars, in cents.
const MONEY: u64 = 100_000_000;
const SHARES: u64 = 10_000;
const QUANTITY_MAX: u64 = 1_000_000;
/// 100 million dollars, in cents.
const NOTIONAL_MAX: u64 = 10_000_000_000;
/// The maker fee is 1 basis point and the taker fee 2.
const MAKER_FEE: i32 = 100;
const TAKER_FEE: i32 = 200;

fn bodies() -> Vec<api::command::Body> {
    use api::command::Body;
    let asset = |asset_id, code: &str, scale, kind: api::AssetKind| {
        Body::CreateAsset(api::CreateAsset { asset_id, code: code.to_owned(), scale, kind: kind.into() })
    };
    let account = |account_id| {
        let issuer = account_id == ISSUER;
        Body::CreateAccount(api::CreateAccount { account_id, issuer, ..api::CreateAccount::default() })
    };
    let market = |market_id, symbol: &str, base_asset_id| {
        Body::CreateMarket(api::CreateMarket {
            market_id,
            symbol: symbol.to_owned(),
            base_asset_id,
            quote_asset_id: USD,
            tick: 1,
            lot: 1,
            maker_fee: MAKER_FEE,
            taker_fee: TAKER_FEE,
            fee_account_id: FEES,
            quantity_max: QUANTITY_MAX,
            notional_max: NOTIONAL_MAX,
            ..api::CreateMarket::default()
        })
    };
    let mut bodies = vec![
        asset(USD, "USD", 2, api::AssetKind::Currency),
        asset(AAPL, "AAPL", 0, api::AssetKind::Security),
        asset(AMZN, "AMZN", 0, api::AssetKind::Security),
        account(ISSUER),
        account(FEES),
    ];
    for trader in TRADERS {
        bodies.push(account(trader));
        for (asset_id, amount) in [(USD, MONEY), (AAPL, SHARES), (AMZN, SHARES)] {
            bodies.push(Body::Transfer(api::Transfer {
                debit_account_id: ISSUER,
                credit_account_id: trader,
                asset_id,
                amount,
                ..api::Transfer::default()
            }));
        }
    }
    bodies.push(market(MARKETS[0], "AAPL/USD", AAPL));
    bodies.push(market(MARKETS[1], "AMZN/USD", AMZN));
    bodies
}

/// Loads the demo data unless it already exists.
pub async fn fill(client: &Client) -> Result<Demo, ClusterError> {
    fill_exchange(client).await?;
    Ok(Demo { omission: fill_books(client).await? })
}

/// Fails unless a ledger has no assets and no accounts, or started with the demo data.
pub async fn require_empty_or_demo(client: &Client) -> Result<(), ClusterError> {
    let assets = client.list_assets(api::ListAssetsRequest::default()).await?.assets;
    let accounts = client.list_accounts(api::ListAccountsRequest::default()).await?.accounts;
    let first = client.find_command_result(api::CommandScope::Admin, 0, command_id(0)).await?;
    let is_demo = first.is_some_and(|result| result.rejection == 0);
    if is_demo || (assets.is_empty() && accounts.is_empty()) { Ok(()) } else { Err(ClusterError::NotEmpty) }
}

fn command_id(index: usize) -> CommandId {
    derived_id(&[b"development cluster", &index.to_le_bytes()])
}

/// Loads only the assets, funded accounts and markets, which are the whole demo data of the earlier releases.
pub async fn fill_exchange(client: &Client) -> Result<(), ClusterError> {
    let command = |(index, body): (usize, api::command::Body)| api::Command {
        id: id_to_bytes(command_id(index)),
        linked: false,
        body: Some(body),
    };
    let commands: Vec<_> = bodies().into_iter().enumerate().map(command).collect();
    if crate::fixture::is_created(client, &commands[commands.len() - 1]).await {
        return Ok(());
    }
    submit(client, commands).await?.map_or(Ok(()), |rejection| Err(ClusterError::Rejected(rejection)))
}

/// Loads the account names and the transactions, or returns the reason why they cannot be loaded. That is not an error:
/// the user of an older data directory may already have taken one of the names or closed a period.
async fn fill_books(client: &Client) -> Result<Option<String>, ClusterError> {
    match submit(client, books::accounts()).await? {
        // The transactions refer to accounts by name, so they must not run if a name belongs to another account.
        Some(rejection) => Ok(Some(rejection)),
        None => submit(client, books::transactions()).await,
    }
}

/// Submits commands, and describes the first rejection, if there is one.
async fn submit(client: &Client, commands: Vec<api::Command>) -> Result<Option<String>, ClusterError> {
    let results = client.submit(api::SubmitRequest { commands }).await?.results;
    let rejected = results.iter().enumerate().find(|(_, result)| result.rejection != 0);
    Ok(rejected.map(|(index, result)| format!("step {index} of the demo: {}", result.rejection().as_str_name())))
}
