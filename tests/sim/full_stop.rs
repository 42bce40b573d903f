//! An upgrade with a full stop, from a release below the floor. The ledger has stock from before the state held its
//! value, so the leader must also carry that value over.

use counterfoil_client::api::command::Body;
use counterfoil_client::{api, id_to_bytes};
use counterfoil_core::types::CommandId;

use crate::host::Host;
use crate::upgrade::{Build, POLL_INTERVAL, wait_for_newest_level};
use crate::workload::{SharedState, client};

/// The last feature level whose state has no value of stock.
pub const LEVEL_OLD: u32 = 2;

/// These ids, and the command ids from `FIRST_COMMAND`, are used by no other client.
const PLANT: u32 = 900;
const MONEY: u32 = 900;
const PART: u32 = 901;
const SUPPLIER: u64 = 900;
const SHELF: u64 = 901;
const FIRST_COMMAND: u128 = 900 << 64;

/// Returns whether a seed has this upgrade, unless it has access control or damage. These seeds have neither backups nor
/// an archive, which this version does not write at the old level.
pub fn is_for_seed(seed: u64) -> bool {
    seed % 8 == 4
}

/// Writes the old history, restarts every node on this version, and waits for the newest feature level.
///
/// # Errors
/// Returns an error if a command fails or is rejected.
pub async fn upgrade(notes: &SharedState, founders: &[Host]) -> turmoil::Result {
    // A follower forwards no field that is newer than the cluster's level, such as `clear`.
    let leader = client(&[wait_for_leader(founders).await])?;
    let command = |(id, body)| api::Command { id: id_to_bytes(CommandId(id)), linked: false, body: Some(body) };
    let results = notes.submit(&leader, (FIRST_COMMAND..).zip(stock()).map(command).collect()).await?;
    if let Some(rejected) = results.iter().find(|result| result.rejection != 0) {
        return Err(format!("the old history was rejected: {rejected:?}").into());
    }
    founders.iter().for_each(|host| host.install(Build::Newest));
    wait_for_newest_level(founders).await;
    Ok(())
}

async fn wait_for_leader(hosts: &[Host]) -> u64 {
    let serves = |host: &&Host| host.replica().is_some_and(|replica| replica.leadership().borrow().serving);
    loop {
        if let Some(leader) = hosts.iter().find(serves) {
            return leader.id;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn stock() -> Vec<Body> {
    let asset = |asset_id, code: &str, scale, kind: api::AssetKind| {
        Body::CreateAsset(api::CreateAsset { asset_id, code: code.to_owned(), scale, kind: kind.into() })
    };
    let account =
        |account_id, issuer| Body::CreateAccount(api::CreateAccount { account_id, issuer, ..Default::default() });
    vec![
        asset(MONEY, "OLD-MONEY", 2, api::AssetKind::Currency),
        asset(PART, "OLD-PART", 0, api::AssetKind::Material),
        account(SUPPLIER, true),
        account(SHELF, false),
        Body::DefineItem(api::DefineItem {
            asset_id: PART,
            source: api::Source::Buy.into(),
            standard_cost: 7,
            currency_asset_id: MONEY,
            clear: Some(api::ClearedSettings { all: true, ..Default::default() }),
            ..Default::default()
        }),
        Body::DefinePlant(api::DefinePlant {
            plant_id: PLANT,
            name: "OLD-WORKS".to_owned(),
            production_account_id: SUPPLIER,
            scrap_account_id: SUPPLIER,
            adjustment_account_id: SUPPLIER,
            location_ids: vec![SHELF],
        }),
        Body::ReceiveStock(api::ReceiveStock {
            location_id: SHELF,
            asset_id: PART,
            quantity: 100,
            from_account_id: SUPPLIER,
            lot: String::new(),
        }),
    ]
}
