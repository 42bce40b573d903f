//! A random history that spans several days. The tests of a live cluster record all their entries on one day.

use crate::history::History;
use crate::history::testing::TestStore;
use counterfoil_core::command::Proposal;
use counterfoil_core::ledger::records::Balance;
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AccountId, AssetId, Day, Sequence, Timestamp};
use counterfoil_proto::convert::{accounting::date_text, command::command};
use counterfoil_proto::v1 as pb;
use counterfoil_rng::Rng;
use pb::command::Body;

/// The first day on which entries are recorded, and the number of such days.
const FIRST_DAY: i32 = 20_000;
const DAYS: i32 = 8;
/// The number of accounts, all of which are issuers.
pub const ACCOUNTS: u64 = 4;

/// A posting that moved an amount.
#[derive(Debug, Clone, Copy)]
pub struct Entry {
    pub sequence: Sequence,
    pub account: AccountId,
    pub asset: AssetId,
    pub amount: i64,
    recorded: Day,
    effective: Day,
}

impl Entry {
    pub const fn day(&self, is_effective: bool) -> Day {
        if is_effective { self.effective } else { self.recorded }
    }
}

/// The history, its entries in recorded order, and the final balances in account and asset order.
pub struct Books {
    pub history: History,
    pub entries: Vec<Entry>,
    pub balances: Vec<Balance>,
    pub last: Sequence,
    pub store: TestStore,
}

/// Returns a day from shortly before the first recorded day to shortly after the last.
pub fn random_day(rng: &mut Rng) -> Day {
    Day(FIRST_DAY - 2 + rng.below(DAYS as u64 + 4) as i32)
}

fn transaction(rng: &mut Rng, assets: u32) -> Body {
    let legs = (0..rng.between(1, 3)).map(|_| {
        let debit = rng.below(ACCOUNTS);
        pb::Leg {
            debit_account_id: 1 + debit,
            credit_account_id: 1 + (debit + rng.between(1, ACCOUNTS - 1)) % ACCOUNTS,
            asset_id: rng.between(1, assets.into()) as u32,
            amount: rng.below(100),
            ..Default::default()
        }
    });
    let (legs, pending) = (legs.collect(), rng.chance(20));
    let effective_date = if !pending && rng.chance(40) { date_text(random_day(rng)) } else { String::new() };
    Body::Transaction(pb::Transaction { legs, pending, effective_date, ..Default::default() })
}

fn reference_data(assets: u32) -> Vec<Body> {
    let kind = pb::AssetKind::Currency.into();
    let asset =
        |asset_id| Body::CreateAsset(pb::CreateAsset { asset_id, code: format!("A{asset_id}"), scale: 0, kind });
    let account =
        |account_id| Body::CreateAccount(pb::CreateAccount { account_id, issuer: true, ..Default::default() });
    (1..=assets).map(asset).chain((1..=ACCOUNTS).map(account)).collect()
}

impl Books {
    /// Records 150 transactions per day in this many assets.
    pub fn random(rng: &mut Rng, assets: u32) -> Self {
        Self::with_volumes(rng, assets, 0)
    }

    /// Like [`Self::random`], with this many of the first days in pruned volumes.
    pub fn with_volumes(rng: &mut Rng, assets: u32, volumes: i32) -> Self {
        let (mut store, mut entries) = (TestStore::new(), Vec::new());
        for index in 0..=DAYS {
            let bodies =
                if index == 0 { reference_data(assets) } else { (0..150).map(|_| transaction(rng, assets)).collect() };
            let commands = bodies.into_iter().map(|body| {
                let id = rng.nonzero_u128().to_be_bytes().to_vec().into();
                command(&pb::Command { id, linked: false, body: Some(body) }).expect("valid command")
            });
            // Alternate between the first and the last instant of a day.
            let day = Day(FIRST_DAY - 1 + index);
            let time = if index % 2 == 0 { Day(day.0 - 1).end() } else { Timestamp(day.end().0 - 1) };
            let proposal = Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(time, commands.collect()) };
            let effects = store.apply(&proposal);
            if (1..=volumes).contains(&index) {
                store.add_volume();
            }
            for record in effects.records() {
                for (sequence, _, postings) in record.events() {
                    entries.extend(postings.iter().filter(|it| it.amount.0 != 0).map(|it| Entry {
                        sequence,
                        account: it.account,
                        asset: it.asset,
                        amount: it.amount.0,
                        recorded: day,
                        effective: record.effective_date(),
                    }));
                }
            }
        }
        assert!(entries.len() > 1_000, "the transactions should be accepted");
        if volumes > 0 {
            store.prune(Sequence(0));
        }
        let ledger = store.ledger();
        let mut balances: Vec<Balance> = ledger.balances_in(0..ledger.balance_count()).copied().collect();
        balances.sort_by_key(|balance| (balance.account, balance.asset));
        let (history, last) = (store.history(), ledger.sequence());
        Self { history, entries, balances, last, store }
    }
}
