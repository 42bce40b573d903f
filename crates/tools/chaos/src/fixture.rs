//! The accounts, assets and markets that a chaos test uses. The ids are fixed, so a later test on the same cluster
//! reuses them.

use crate::ChaosError;
use counterfoil_client::{Client, api, derived_id};
use counterfoil_devcluster::FixturePlant;
use counterfoil_devcluster::fixture::{self, Fixture};

/// The currency.
pub const MONEY: u32 = 910_001;
/// The traded security.
pub const SHARE: u32 = 910_002;
/// The market for the security.
pub const MARKET: u32 = 910_001;
/// The number of accounts that the steady writers transfer between.
pub const BANK_ACCOUNTS: u64 = 32;
/// The number of trader accounts.
pub const TRADERS_MAX: u64 = 8;

/// The market for the plant's product.
pub const PRODUCT_MARKET: u32 = 910_002;
/// The plant of the inventory workload.
pub const PLANT: FixturePlant = FixturePlant {
    purpose: "chaos",
    plant: 910_001,
    money: MONEY,
    tracked: 910_011,
    plain: 910_012,
    product: 910_013,
    issuer: 910_300,
    supplier: 910_301,
    shelf: 910_302,
    yard: 910_303,
    parts: 20_000,
};

const ISSUER: u64 = 910_000;
const FEES: u64 = 910_001;
const FIRST_BANK_ACCOUNT: u64 = 910_100;
const FIRST_TRADER: u64 = 910_200;
/// Each account's initial balance in both assets.
const FUNDS: u64 = 1_000_000_000;
/// The maker fee is 1 basis point and the taker fee 2.
const MAKER_FEE: i32 = 100;
const TAKER_FEE: i32 = 200;

/// Returns the id of a transfer account. `number` wraps around.
pub const fn bank_account(number: u64) -> u64 {
    FIRST_BANK_ACCOUNT + number % BANK_ACCOUNTS
}

/// Returns the name that [`name_accounts`] gives to a transfer account. `number` wraps around.
pub fn bank_account_name(number: u64) -> String {
    format!("chaos:customers:{}", number % BANK_ACCOUNTS)
}

/// Returns the id of a trader account. `number` wraps around.
pub const fn trader(number: u64) -> u64 {
    FIRST_TRADER + number % TRADERS_MAX
}

/// Returns the accounts that are funded initially.
fn holders() -> impl DoubleEndedIterator<Item = u64> + Clone {
    (0..BANK_ACCOUNTS).map(bank_account).chain((0..TRADERS_MAX).map(trader))
}

/// Returns all accounts of the test.
pub fn accounts() -> Vec<u64> {
    let works = [PLANT.issuer, PLANT.supplier, PLANT.shelf, PLANT.yard];
    [ISSUER, FEES].into_iter().chain(works).chain(holders()).collect()
}

/// Names the transfer accounts, unless they have names.
pub async fn name_accounts(client: &Client) -> Result<(), ChaosError> {
    let describe = |number| {
        let (account_id, name) = (bank_account(number), bank_account_name(number));
        let id = derived_id(&[b"chaos", name.as_bytes()]);
        let describe = api::DescribeAccount { account_id, name, ..api::DescribeAccount::default() };
        fixture::command(id, api::command::Body::DescribeAccount(describe))
    };
    Ok(fixture::prepare(client, (0..BANK_ACCOUNTS).map(describe)).await?)
}

/// Creates the fixture data unless it already exists.
pub async fn prepare(client: &Client) -> Result<(), ChaosError> {
    let fixture = Fixture {
        markets: 1,
        purpose: "chaos",
        money: MONEY,
        share: SHARE,
        market: MARKET,
        issuer: ISSUER,
        fees: FEES,
        maker_fee: MAKER_FEE,
        taker_fee: TAKER_FEE,
        funds: FUNDS,
    };
    fixture.prepare(client, holders()).await?;
    PLANT.prepare(client).await?;
    let market = api::CreateMarket {
        market_id: PRODUCT_MARKET,
        symbol: "CHAOS-PRODUCT".to_owned(),
        base_asset_id: PLANT.product,
        quote_asset_id: MONEY,
        tick: 1,
        lot: 1,
        maker_fee: MAKER_FEE,
        taker_fee: TAKER_FEE,
        fee_account_id: FEES,
        quantity_max: 1_000_000,
        notional_max: FUNDS,
        ..api::CreateMarket::default()
    };
    let id = derived_id(&[b"chaos", b"market of products"]);
    let command = fixture::command(id, api::command::Body::CreateMarket(market));
    Ok(fixture::prepare(client, std::iter::once(command)).await?)
}
