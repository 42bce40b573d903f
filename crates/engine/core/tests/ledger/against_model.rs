//! Compares the core with the reference model in crates/engine/core/tests/ledger/model, step by step on generated commands.
//! Events, rejections, balances, reservations and versions must match.

mod goods;

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{AccountDescription, Body, Command, LeaseLapse};
use counterfoil_core::event::{EventBody, Outcome, Record, ValueChange};
use counterfoil_core::rules::{CALLERS_SINCE, LEVEL_FIRST, LEVEL_NEWEST};
use counterfoil_core::types::{AccountId, AccountType, StockCause, Timestamp};

use crate::model::{Expected, Model};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::coverage::{
    Coverage, interesting, interesting_in_accounting, interesting_in_production, interesting_in_venue,
};
use counterfoil_testkit::fold::Fold;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::session::{level_3_or_later, upgrade_target};
use counterfoil_testkit::swarm::{BANK, FIRST_TRADER, Swarm};

/// The number of sequences, and of proposals in each. A failure names a seed and a step.
const SEQUENCES: u64 = 4_000;
const STEPS: usize = 120;
/// The number of proposals after which an upgrade to a closed level is followed by another.
const STEPS_BETWEEN_UPGRADES: usize = 40;
/// The upgrades that the tests of accounting must cover.
const UPGRADES: [&str; 3] = ["upgrade from 3 to 4", "upgrade from 3 to 5", "upgrade from 4 to 5"];
/// The number of sequences with access control.
const ACCESS_SEQUENCES: u64 = 500;
/// The number of additional sequences that all have accounting commands, each with and without access control.
const ACCOUNTING_SEQUENCES: u64 = 400;
/// The number of additional sequences in which the trading features often interact. A second test runs a quarter as
/// many with access control.
const VENUE_SEQUENCES: u64 = 600;
/// The number of additional sequences that deliver goods against demand, and undo the deliveries.
const DELIVERY_SEQUENCES: u64 = 400;
/// The number of additional sequences that receive, deliver and return a few units at different costs.
const RETURN_SEQUENCES: u64 = 400;

/// The coverage counter of late prices that reached delivered goods.
const LATE_PRICE_OF_DELIVERY: &str = "late price of a delivery";

/// The coverage counter of the commands and chains that were removed because the model does not predict them.
const AVOIDED: &str = "avoided";

/// The features that all sequences of a test have. Any sequence may have accounting and venue commands by chance.
#[derive(Clone, Copy, Default)]
struct Features {
    access_control: bool,
    accounting: bool,
    venue: bool,
    deliveries: bool,
    returns: bool,
    /// Whether the plant's accounts and one trader are expense accounts.
    expense_accounts: bool,
}

/// The number of proposals after which the leader changes.
const PROPOSALS_PER_TERM: u64 = 30;
/// The number of proposals after which the leader stalls.
const PROPOSALS_PER_STALL: usize = 4;
/// The number of proposals after which the leader reports that every other lease has lapsed.
const PROPOSALS_PER_LAPSE: usize = 7;

/// A core and a model that receive the same commands.
pub struct Pair {
    pub bench: Bench,
    pub model: Model,
    pub fold: Fold,
    pub counters: Coverage,
}

impl Pair {
    /// Creates an empty pair that starts at a feature level.
    pub fn at_level(level: u32) -> Self {
        let (mut bench, counters) = (Bench::new(), Coverage::default());
        bench.raise(level);
        Self { bench, model: Model { level, ..Model::default() }, fold: Fold { level, ..Fold::default() }, counters }
    }

    /// Sets the inputs that the next proposal has apart from its commands.
    fn prepare(&mut self) {
        self.model.resolution.clone_from(&self.bench.resolution);
        self.bench.elections = self.bench.proposals.len() as u64 / PROPOSALS_PER_TERM;
        self.model.elections = self.bench.elections;
        self.bench.follows_stall = self.bench.proposals.len().is_multiple_of(PROPOSALS_PER_STALL);
        self.model.follows_stall = self.bench.follows_stall;
        let is_lapsing = self.bench.proposals.len().is_multiple_of(PROPOSALS_PER_LAPSE);
        let lapsing = self.model.leases.iter().filter(|_| is_lapsing).step_by(2);
        self.bench.lapses =
            lapsing.map(|it| LeaseLapse { account: it.account, lease: it.id, ends_at: it.ends_at }).collect();
        self.model.lapses.clone_from(&self.bench.lapses);
    }

    /// Proposes generated commands, except those whose result the model does not predict.
    pub fn propose_modelled(&mut self, time: Timestamp, mut commands: Vec<Command>) {
        self.prepare();
        for _ in 0..self.model.avoid_gaps(time, &mut commands) {
            self.counters.see(AVOIDED);
        }
        self.propose(time, commands);
    }

    pub fn propose(&mut self, time: Timestamp, commands: Vec<Command>) {
        self.prepare();
        let (outcomes, first) = self.bench.propose_by(self.model.caller, time, commands.clone());
        let records: Vec<Record> = self.bench.records[first..].to_vec();
        let mut records = records.into_iter();
        for events in self.model.pass_time(time) {
            let record = records.next().expect("the core must process the due deadline");
            assert_eq!((record.origin, bodies(&record)), (None, events), "due at {time}");
            self.fold.add(&record, None);
            self.counters.record(&record);
        }
        let mut outcomes = outcomes.iter();
        for chain in commands.split_inclusive(|command| !command.linked) {
            for (command, expected) in chain.iter().zip(self.model.apply(chain)) {
                assert_eq!(self.model.gap.get(), None, "the model does not predict {chain:?}");
                let outcome = outcomes.next().expect("one outcome per command");
                self.counters.outcome(outcome);
                self.compare(command, &expected, outcome, &mut records);
            }
        }
        assert_eq!(records.next(), None, "the core produced an unexpected record");
        assert_eq!(self.bench.ledger.sequence().0, self.model.sequence);
        self.compare_balances();
    }

    pub fn raise(&mut self, to: u32) {
        let first = self.bench.records.len();
        self.bench.raise(to);
        let record = self.bench.records[first].clone();
        self.fold.add(&record, None);
        self.counters.record(&record);
        self.counters.see(&format!("upgrade from {} to {to}", self.model.level));
        assert_eq!(bodies(&record), self.model.raise(to));
    }

    fn compare(
        &mut self,
        command: &Command,
        expected: &Expected,
        outcome: &Outcome,
        records: &mut impl Iterator<Item = Record>,
    ) {
        match (expected, outcome) {
            (Expected::Duplicate(at), Outcome::Duplicate { sequence }) => assert_eq!(*at, sequence.0),
            (Expected::IdReused(at), Outcome::IdReused { sequence }) => assert_eq!(*at, sequence.0),
            (Expected::Rejected(..) | Expected::Applied(_), Outcome::Applied { .. }) => {
                let record = records.next().expect("an applied command has a record");
                match (expected, &record.events[0].body) {
                    (Expected::Rejected(reasons, missing), EventBody::Rejected(rejected)) => {
                        let reason = &rejected.reason;
                        crate::figures::check(rejected, command, self.model.level, &self.fold);
                        assert!(reasons.contains(reason), "{reason} is not one of {reasons:?} for {command:?}");
                        assert_eq!(record.events.get(1).map(|event| &event.body), missing.as_ref(), "{command:?}");
                    }
                    (Expected::Applied(events), _) => {
                        let mut bodies = bodies(&record);
                        bodies.iter_mut().for_each(|body| self.check_rejected_sides(command, body));
                        assert_eq!(&bodies, events, "{command:?}");
                    }
                    (expected, event) => panic!("got {event:?}, expected {expected:?} for {command:?}"),
                }
                self.counters.record(&record);
                self.counters.see_if(record.view().value_changes().any(reprices_delivery), LATE_PRICE_OF_DELIVERY);
                self.fold.add(&record, Some(command));
            }
            (expected, outcome) => panic!("got {outcome:?}, expected {expected:?} for {command:?}"),
        }
    }

    /// Checks that each rejected side of a mass quote has a valid reason, and replaces it with the one that the model chose.
    fn check_rejected_sides(&self, command: &Command, body: &mut EventBody) {
        let EventBody::QuotesSet(set) = body else { return };
        for result in &mut set.results {
            let key = (set.request.account, command.id, result.market, result.side);
            if let Some((reason, valid)) = result.rejection.as_mut().zip(self.model.quoting.rejections.get(&key)) {
                assert!(valid.contains(reason), "{reason} is not one of {valid:?} for {key:?} of {command:?}");
                *reason = valid[0];
            }
        }
    }

    fn compare_balances(&self) {
        let nothing = (0, 0);
        let core: BTreeMap<_, _> = self
            .fold
            .balances
            .iter()
            .map(|(key, held)| (*key, (i128::from(held.posted), i128::from(held.reserved))))
            .collect();
        let model: BTreeMap<_, _> =
            self.model.balances.iter().map(|(key, balance)| (*key, (balance.posted, balance.reserved))).collect();
        for key in core.keys().chain(model.keys()) {
            let (core, model) = (core.get(key).unwrap_or(&nothing), model.get(key).unwrap_or(&nothing));
            assert_eq!(core, model, "posted and reserved of account {} asset {}", key.0, key.1);
        }
        for (&(account, asset), version) in &self.model.versions {
            let postings = self.bench.ledger.balance(account, asset).map(|balance| balance.postings);
            assert_eq!(postings, Some(*version), "version of account {account} asset {asset}");
        }
    }
}

fn reprices_delivery(it: &ValueChange) -> bool {
    it.change.quantity == 0 && matches!(it.cause, StockCause::Issued | StockCause::Sold | StockCause::Sent)
}

/// Returns a record's events, without the fields that only the ledger reads.
fn bodies(record: &Record) -> Vec<EventBody> {
    let mut bodies: Vec<EventBody> = record.events.iter().map(|event| event.body.clone()).collect();
    for body in &mut bodies {
        match body {
            EventBody::StockValued(valued) => {
                valued.returned.clear();
                valued.repriced.clear();
                valued.taken.clear();
            }
            EventBody::LotsMoved(lots) => lots.ages.clear(),
            EventBody::DemandDelivered(it) | EventBody::DemandRestored(it) => {
                (it.is_final, it.is_part, it.first_units) = (false, false, Vec::new());
            }
            EventBody::PurchaseReceived(it) => (it.receipts, it.has_ended) = (None, false),
            _ => {}
        }
    }
    bodies
}

/// Changes a command that opens a plant's account or the last trader, so that it opens an expense account.
fn open_as_expense(command: &mut Command, last_trader: AccountId) {
    if let Body::CreateAccount(new) = &mut command.body
        && (new.issuer && new.account != BANK || new.account == last_trader)
    {
        new.issuer = false;
        new.description = Some(Box::new(AccountDescription { kind: Some(AccountType::Expense), ..Default::default() }));
    }
}

fn run(seed: u64, features: Features) -> Coverage {
    let Features { access_control: has_access_control, accounting, venue, deliveries, returns, expense_accounts } =
        features;
    let swarm = match (deliveries, venue) {
        _ if returns => goods::swarm,
        (true, _) => Swarm::deliveries,
        (_, true) => Swarm::trading,
        _ => Swarm::new,
    };
    let mut generator = Generator::with(swarm(seed));
    generator.acts_as_leader = !has_access_control;
    if accounting {
        generator.swarm.add_accounting();
    }
    if generator.swarm.huge {
        return Coverage::default(); // The model has no overflow limits; properties.rs covers these.
    }
    let model = Model { level: LEVEL_FIRST, ..Model::default() };
    let mut pair = Pair { bench: Bench::new(), model, fold: Fold::default(), counters: Coverage::default() };
    if generator.swarm.fractions || has_access_control || accounting || generator.swarm.has_venue() {
        // Some sequences start at a closed level, and are upgraded with orders and auctions in progress.
        let requires_level_3 = accounting || (venue && !seed.is_multiple_of(3));
        let is_level_2 = !requires_level_3 && seed.is_multiple_of(2);
        pair = Pair::at_level(if is_level_2 { CALLERS_SINCE } else { level_3_or_later(seed) });
    }
    let mut preamble = generator.preamble();
    if expense_accounts {
        pair = Pair::at_level(LEVEL_NEWEST);
        let last_trader = AccountId(FIRST_TRADER + generator.swarm.traders - 1);
        preamble.iter_mut().for_each(|command| open_as_expense(command, last_trader));
    }
    pair.propose(generator.now, preamble);
    if returns {
        let setup = goods::setup(&generator.swarm, &pair.fold).into_iter().map(|it| generator.command(it)).collect();
        pair.propose(generator.now, setup);
    }
    let mut rng = Rng::new(!seed);
    let upgraded_at = rng.below(if venue { STEPS } else { 2 * STEPS } as u64) as usize;
    if has_access_control {
        let preamble = generator.access_preamble(&mut rng, &pair.fold);
        pair.propose(generator.now, preamble);
    }
    for step in 0..STEPS {
        if [upgraded_at, upgraded_at + STEPS_BETWEEN_UPGRADES].contains(&step) && pair.fold.level < LEVEL_NEWEST {
            pair.raise(upgrade_target(pair.fold.level, seed));
        }
        if has_access_control {
            for sent in generator.access_proposals(&mut rng, &pair.fold) {
                pair.model.caller = sent.by;
                pair.propose_modelled(sent.time, sent.commands);
            }
        } else if returns && let Some(body) = goods::command(&mut rng, step, &pair.fold, &pair.bench.records) {
            let command = generator.command(body);
            pair.propose_modelled(generator.now, vec![command]);
        } else {
            let (time, commands) = generator.proposal(&mut rng, &pair.fold);
            pair.propose_modelled(time, commands);
        }
    }
    for _ in 0..Generator::RESOLVED_COMMANDS {
        if !has_access_control && let Some((command, resolution)) = generator.resolved_command(&mut rng, &pair.fold) {
            pair.bench.resolution = Some(resolution);
            pair.propose(generator.now, vec![command]);
        }
    }
    pair.counters
}

/// Runs the sequences and returns their coverage. If `MODEL_SEED` is set, runs only that sequence and returns `None`.
fn run_all(sequences: u64, features: Features) -> Option<Coverage> {
    if let Some(seed) = std::env::var("MODEL_SEED").ok().and_then(|text| text.parse().ok()) {
        run(seed, features);
        return None;
    }
    let mut total = Coverage::default();
    for seed in 0..sequences {
        let result = std::panic::catch_unwind(|| run(seed, features));
        total.add(&result.unwrap_or_else(|_| panic!("to reproduce, set MODEL_SEED={seed}")));
    }
    let avoided = total.count(AVOIDED);
    assert!(avoided * 20 < sequences * STEPS as u64, "{avoided} commands were avoided, over 5% of the steps");
    Some(total)
}

#[test]
fn access_control_matches_reference_model() {
    let Some(total) = run_all(ACCESS_SEQUENCES, Features { access_control: true, ..Features::default() }) else {
        return;
    };
    total.demand(1_000, ["CommandDenied", "RoleSet", "PrincipalSuspended", "Duplicate", "IdReused"]);
    total.demand(50, ["TokenAdded", "TokenRemoved", "OrderCancelled PrincipalSuspended"]);
    let rejections = ["UNKNOWN_PRINCIPAL", "ROLE_NOT_GRANTED", "NOBODY_ADMINISTERS", "UNKNOWN_TOKEN"];
    total.demand(50, rejections.map(|reason| format!("Rejected {reason}")).iter().map(String::as_str));
}

#[test]
fn core_matches_reference_model() {
    let Some(total) = run_all(SEQUENCES, Features::default()) else { return };
    total.demand(400, interesting().iter().map(String::as_str));
    total.demand(200, interesting_in_production().iter().map(String::as_str));
    // Rare: requires a purchase, a linked order and a trade of that order.
    total.demand(50, ["PurchaseReceived by a trade"]);
    // Also rare: a delivery against a firmed plan, and a write-off of reserved stock.
    total.demand(100, ["DemandDelivered", "ReservationLost"]);
    total.demand(20, ["OrderCancelled GoodsGone"]);
    total.demand(5, ["Rejected MATERIALS_NOT_ISSUED", "Rejected MATERIALS_UNUSED", "Rejected NOT_THE_ORDER_LINE"]);
}

#[test]
fn undone_deliveries_match_reference_model() {
    let features = Features { deliveries: true, accounting: true, ..Features::default() };
    let Some(total) = run_all(DELIVERY_SEQUENCES, features) else { return };
    total.demand(200, ["DemandRestored"]);
    total.demand(10, ["DemandDelivered by a reversal", "DemandRestored without lines"]);
}

#[test]
fn returns_and_late_prices_match_reference_model() {
    let features = Features { returns: true, accounting: true, ..Features::default() };
    let Some(total) = run_all(RETURN_SEQUENCES, features) else { return };
    total.demand(100, ["Rejected UNKNOWN_DELIVERY", "Rejected GOODS_RETURNED", "PurchaseReturned"]);
    total.demand(400, [LATE_PRICE_OF_DELIVERY]);
}

/// These sequences have rare cases. A refund is undone after its hold was increased (4697). A hold is refunded after the
/// upgrade, and was refunded between its captures before it (5464).
#[test]
fn rare_undos_match_reference_model() {
    for seed in [4697, 5464] {
        let coverage = run(seed, Features { deliveries: true, accounting: true, ..Features::default() });
        assert_eq!(coverage.count(AVOIDED), 0, "seed {seed} may no longer reach its case");
    }
}

#[test]
fn expense_accounts_in_production_match_reference_model() {
    let features = Features { accounting: true, expense_accounts: true, ..Features::default() };
    let Some(total) = run_all(2 * ACCOUNTING_SEQUENCES, features) else { return };
    total.demand(100, ["LotsMoved", "MaterialsIssued", "MaterialsReturned"]);
}

#[test]
fn accounting_matches_reference_model() {
    let features = Features { accounting: true, ..Features::default() };
    let Some(total) = run_all(ACCOUNTING_SEQUENCES, features) else { return };
    total.demand(100, interesting_in_accounting().iter().map(String::as_str));
    total.demand(10, UPGRADES);
    total.demand(3, ["LegChanged by a write-off"]);
    let rejections =
        Rejection::ALL.iter().filter(|it| (Rejection::AccountNameTaken..Rejection::MarketSuspended).contains(it));
    let names: Vec<String> = rejections.map(|reason| format!("Rejected {reason}")).collect();
    total.demand(20, names.iter().map(String::as_str));
    total.demand(3, ["Rejected REVERSAL_BEFORE_ORIGINAL"]);
    total.demand(
        20,
        ["Rejected BALANCE_ABOVE_MAX", "Rejected BALANCE_CONDITION_FAILED", "Rejected BALANCE_VERSION_DIFFERS"],
    );
    total.demand(3, ["Rejected UNDO_IS_FINAL"]);
}

#[test]
fn accounting_permissions_match_reference_model() {
    let features = Features { access_control: true, accounting: true, ..Features::default() };
    let Some(total) = run_all(ACCOUNTING_SEQUENCES, features) else { return };
    total.demand(1_000, ["CommandDenied", "RoleSet over a prefix"]);
    total.demand(10, UPGRADES);
    total.demand(50, interesting_in_accounting().iter().map(String::as_str));
}

#[test]
fn venue_matches_reference_model() {
    let Some(total) = run_all(3 * VENUE_SEQUENCES, Features { venue: true, ..Features::default() }) else { return };
    total.demand(20, interesting_in_venue().iter().map(String::as_str));
    // Short sequences do not reach the limits on tiers, timers, reports, sessions and searches, and archive nothing. Their senders
    // know fine prices. A scenario of `properties.rs` returns goods and then reverses their transfer.
    let never = [
        Rejection::GoodsReturned,
        Rejection::FeeTiersAboveMax,
        Rejection::SessionTimersAboveMax,
        Rejection::ReportsAboveMax,
        Rejection::GatewaySessionsAboveMax,
        Rejection::SearchLimit,
        Rejection::HistoryArchived,
        Rejection::FinePrices,
    ];
    // The accounting tests, `holds.rs` and the transcripts demand these.
    let of_accounting = Rejection::CaptureOutOfProportion..=Rejection::PrefixNotFunded;
    let rejections = Rejection::ALL.iter().filter(|it| **it >= Rejection::MarketSuspended && !never.contains(it));
    let rejections = rejections.filter(|it| !of_accounting.contains(*it));
    // This one requires hundreds of deliveries; see undone-delivery-limit.txt.
    let rejections = rejections.filter(|it| **it != Rejection::DemandRefilled);
    // `documents` and the transcripts demand those of stock movements.
    let rejections = rejections.filter(|it| !(Rejection::UnknownMovement..=Rejection::NotTheOrderLine).contains(*it));
    // `approvals.rs` and the transcripts demand those of approvals and sign-ins.
    let rejections = rejections.filter(|it| !(Rejection::ApprovalPending..=Rejection::TokenForPerson).contains(*it));
    let names: Vec<String> = rejections.map(|reason| format!("Rejected {reason}")).collect();
    total.demand(
        3,
        names.iter().map(String::as_str).chain(["OrderCancelled PositionLimit", "SessionTimerSet lease extended"]),
    );
}

#[test]
fn venue_permissions_match_reference_model() {
    let features = Features { access_control: true, venue: true, ..Features::default() };
    let Some(total) = run_all(VENUE_SEQUENCES / 4, features) else { return };
    total.demand(1_000, ["CommandDenied"]);
    total.demand(20, ["TradeCancelled", "TradeSettled", "TradeReported Withdrawn", "FeeTierSet", "AuctionRulesSet"]);
}
