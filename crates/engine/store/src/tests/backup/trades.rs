//! A trade cancellation must find its trade and the market's last price wherever they are stored: in the same proposal,
//! in memory or on disk. It must also find them after a restart, a snapshot transfer and a restore.

use super::*;
use crate::tests::transfer::send;
use counterfoil_core::Rejection;
use counterfoil_core::command::{
    CancelTrade, Correction, CreateAccount, CreateAsset, CreateMarket, NewOrder, ReportTrade,
};
use counterfoil_core::event::{EventBody, Record, SettledTrade};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{AssetKind, Code, FeeRate, MarketId, Phase, Price, Quantity, Side, Term};

const ENTRIES: u64 = 40;
const BUYER: AccountId = AccountId(1);
const SELLER: AccountId = AccountId(2);
const MARKETS: [MarketId; 2] = [MarketId(1), MarketId(2)];

/// A log of trades and cancellations, and the records that each entry must produce.
#[derive(Default)]
struct Script {
    entries: Vec<Entry>,
    records: Vec<Vec<Record>>,
    /// The ledger that produces the expected records. It applies one command at a time, with a history in memory.
    ledger: Ledger,
    history: MemoryHistory,
    commands: Vec<Command>,
    /// The trades that have not been cancelled, by their position.
    trades: BTreeMap<Sequence, SettledTrade>,
}

struct Log(Vec<Entry>);

impl LogSource for Log {
    fn purged(&self) -> Option<Position> {
        None
    }

    fn read(&self, from: LogIndex, to_exclusive: LogIndex, _bytes_max: usize) -> Result<Vec<Entry>, StoreError> {
        Ok(self.0[from.0 as usize..to_exclusive.0 as usize].to_vec())
    }
}

impl Script {
    fn new() -> Self {
        let (mut script, mut random) = (Self::default(), Rng::new(9));
        for index in 0..ENTRIES {
            script.records.push(Vec::new());
            if index == 0 {
                script.create_markets();
            }
            (0..20).for_each(|_| script.trade(&mut random));
            (0..random.below(40)).for_each(|_| script.cancel(&mut random));
            for unknown in [0, 1, script.ledger.sequence().0 + 1, u64::MAX] {
                let events = script.send(cancellation(Sequence(unknown), None));
                assert_eq!(events, [EventBody::Rejected(Rejection::UnknownTrade.into())]);
            }
            let proposal = Some(proposal(index, std::mem::take(&mut script.commands)).to_bytes().into());
            script.entries.push(Entry { position: Position { term: Term(1), index: LogIndex(index) }, proposal });
        }
        script
    }

    fn create_markets(&mut self) {
        let code = |text| Code::new(text).expect("a valid code");
        for (asset, code) in [(AssetId(1), code("A")), (AssetId(2), code("B"))] {
            self.send(Body::CreateAsset(CreateAsset { asset, code, scale: 0, kind: AssetKind::Currency }));
        }
        for account in [BUYER, SELLER] {
            let new = CreateAccount { account, issuer: true, restricted: false, user_data: 0, description: None };
            self.send(Body::CreateAccount(new));
        }
        for (market, symbol) in MARKETS.into_iter().zip(["A/B", "A/B#2"]) {
            self.send(Body::CreateMarket(CreateMarket {
                market,
                symbol: code(symbol),
                base: AssetId(1),
                quote: AssetId(2),
                tick: Price(1),
                lot: Quantity(1),
                maker_fee: FeeRate(0),
                taker_fee: FeeRate(1_000),
                fee_account: SELLER,
                quantity_max: Quantity(1),
                notional_max: Amount(i64::MAX),
                phase: Phase::Continuous,
                price_decimals: 0,
            }));
        }
    }

    fn trade(&mut self, random: &mut Rng) {
        let (market, price, quantity) = (MARKETS[random.below(2) as usize], any_price(random), Quantity(1));
        if random.below(5) == 0 {
            let (buyer, seller, reporter, settles_at, fees) = (BUYER, SELLER, None, None, None);
            let report = ReportTrade { market, buyer, seller, price, quantity, reporter, settles_at, fees };
            self.send(Body::ReportTrade(Box::new(report)));
        } else {
            for (account, side) in [(BUYER, Side::Buy), (SELLER, Side::Sell)] {
                self.send(Body::NewOrder(NewOrder::limit(account, market, side, quantity, price)));
            }
        }
    }

    /// Cancels or corrects a trade, usually one of the newest, and checks the last price against a plain search.
    fn cancel(&mut self, random: &mut Rng) {
        let among = if random.below(4) == 0 { self.trades.len() as u64 + 1 } else { 4 };
        let Some(&trade) = self.trades.values().nth_back(random.below(among) as usize) else { return };
        let correction = (random.below(3) == 0).then(|| Correction { price: Some(any_price(random)), quantity: None });
        self.trades.remove(&trade.original);
        let events = self.send(cancellation(trade.id, correction));
        let last = self.trades.values().rfind(|it| it.is_from_book() && it.terms.market == trade.terms.market);
        let expected = (trade, last.map(|it| it.terms.price));
        assert!(
            matches!(&events[0], EventBody::TradeCancelled(it) if (it.trade, it.last_price) == expected),
            "{events:?}"
        );
        let events = self.send(cancellation(trade.id, None));
        assert_eq!(Vec::from_iter(events.iter().map(EventBody::rejection)), [Some(Rejection::TradeCancelled)]);
    }

    /// Adds a command to the current entry, and returns its events.
    fn send(&mut self, body: Body) -> Vec<EventBody> {
        let command = Command::new(CommandId(u128::from(self.ledger.sequence().0) + 1), body);
        let (index, mut effects) = (self.entries.len() as u64, Effects::default());
        let stamp = Stamp { term: Term(1), index: LogIndex(index), time: Timestamp(index) };
        self.ledger.apply(stamp, &proposal(index, vec![command.clone()]), &mut self.history, &mut effects);
        self.commands.push(command);
        self.records[index as usize].extend(effects.records().map(|record| record.to_record()));
        let record = effects.record(effects.record_count() - 1);
        let trades = record.events().filter_map(|(id, ..)| record.settled_trade(id));
        self.trades.extend(trades.map(|trade| (trade.original, trade)));
        record.bodies().cloned().collect()
    }

    /// Applies the entries before `end` that the engine has not applied, and checks their records.
    fn apply(&self, running: &mut Running, end: u64) {
        for index in running.engine.applied().position.map_or(0, |position| position.index.0 + 1)..end {
            let Entry { position, proposal } = &self.entries[index as usize];
            let payload = Payload::Commands(proposal.as_ref().expect("every entry has commands"));
            let effects = running.engine.apply(*position, payload).expect("applied");
            let records: Vec<Record> = effects.records().map(|record| record.to_record()).collect();
            assert!(records == self.records[index as usize], "entry {index} has other records");
        }
    }
}

fn any_price(random: &mut Rng) -> Price {
    Price(1 + random.below(1_000_000))
}

fn proposal(index: u64, commands: Vec<Command>) -> Proposal {
    Proposal { level: Some(LEVEL_NEWEST), ..Proposal::new(Timestamp(index), commands) }
}

fn cancellation(trade: Sequence, correction: Option<Correction>) -> Body {
    Body::CancelTrade(Box::new(CancelTrade { trade, correction, allow_overdraft: false }))
}

#[test]
fn cancellations_give_the_same_results_after_a_restart_a_snapshot_transfer_and_a_restore() {
    let (script, vault, mut node) = (Script::new(), MemoryVault::default(), Node::new());
    script.apply(&mut node.running, 10);
    node.snapshot();
    script.apply(&mut node.running, 20);
    let backup = node.back_up_from(&Log(script.entries.clone()), &vault, Kind::Full).expect("backed up");

    let dir = tempfile::tempdir().expect("temp dir");
    let mut lagging = Running::open(dir.path()).expect("opens");
    script.apply(&mut lagging, 2);
    let received = send(&node.running.engine, &lagging.engine).and_then(|inbox| inbox.finish()).expect("verified");
    lagging.engine.install(received).expect("installed");
    script.apply(&mut lagging, 20);
    lagging.close();
    let mut restarted = Running::open(dir.path()).expect("opens");
    script.apply(&mut restarted, 30);
    restarted.abandon();
    let recovered = Running::open(dir.path()).expect("opens");

    let dir = tempfile::tempdir().expect("temp dir");
    let log_purged = restore_to(&vault, &Goal::Backup(backup.id), dir.path()).expect("restored").position;
    restore::finish(&Disk::real(), dir.path()).expect("finished");
    let options = EngineOptions { cluster: NEW_CLUSTER, log_purged, ..options() };
    let restored = Running::open_with(dir.path(), options).expect("opens");

    script.apply(&mut node.running, ENTRIES);
    for mut running in [recovered, restored] {
        script.apply(&mut running, ENTRIES);
        assert_eq!(running.facts(), node.running.facts());
        running.close();
    }
    node.running.close();
}
