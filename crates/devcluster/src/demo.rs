//! The demo data of a development cluster. The command ids are fixed, so loading the data again after a restart returns
//! the original results and changes nothing.

use crate::ClusterError;
use counterfoil_client::{Client, api, derived_id, id_to_bytes};

/// A one-line description of the demo data.
pub const SUMMARY: &str = "USD, AAPL, AMZN; accounts 1001 and 1002 with money and shares; AAPL/USD (1), AMZN/USD (2)";

/// Arguments of `ctl` commands that make a trade and then show the remaining order book.
pub const FIRST_STEPS: [&str; 3] = [
    "order place --account 1002 --market AAPL/USD --side sell --quantity 10 --limit 187.23",
    "order place --account 1001 --market AAPL/USD --side buy --quantity 4 --limit 187.30",
    "book AAPL/USD",
];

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
    bodies.push(market(1, "AAPL/USD", AAPL));
    bodies.push(market(2, "AMZN/USD", AMZN));
    bodies
}

/// Loads the demo data unless it already exists.
pub async fn fill(client: &Client) -> Result<(), ClusterError> {
    let command = |(index, body): (usize, api::command::Body)| {
        let id = id_to_bytes(derived_id(&[b"development cluster", &index.to_le_bytes()]));
        api::Command { id, linked: false, body: Some(body) }
    };
    let commands = bodies().into_iter().enumerate().map(command).collect();
    let response = client.submit(api::SubmitRequest { commands }).await?;
    for (index, result) in response.results.iter().enumerate() {
        if result.rejection != 0 {
            let reason = result.rejection().as_str_name();
            return Err(ClusterError::Rejected(format!("step {index} of the demo: {reason}")));
        }
    }
    Ok(())
}
