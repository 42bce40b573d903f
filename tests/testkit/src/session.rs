//! Runs one generated sequence through a ledger, with an audit after every proposal.

use std::collections::BTreeMap;

use counterfoil_core::Table;
use counterfoil_core::command::{Command, SetTradingLimits};
use counterfoil_core::event::Outcome;
use counterfoil_core::ledger::records;
use counterfoil_core::production::records::{
    Bom, BomPart, CustomerOrder, IssuedLot, Item, Lot, LotTerms, OperationProgress, OrderYield, PlanLine, Plant,
    ProductionPlan, Progress, Purchase, PurchaseTerms, WorkOrder, WorkOrderPart,
};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{Day, OrderId, PrincipalId, Sequence, TimeInForce, Timestamp};

use crate::bench::Bench;
use crate::coverage::Coverage;
use crate::fold::{Fold, FoldBalance, Order};
use crate::generate::Generator;
use counterfoil_rng::Rng;

/// A generator, a ledger and the fold that audits it.
#[derive(Debug)]
pub struct Session {
    /// Generates the commands.
    pub generator: Generator,
    /// Applies the commands.
    pub bench: Bench,
    /// Audits the records.
    pub fold: Fold,
    /// Counts the events and outcomes.
    pub counters: Coverage,
    /// The result of each command, in order.
    pub results: Vec<ResultPosition>,
    /// Whether every proposal is audited.
    is_audited: bool,
    time: Timestamp,
}

/// The result of a command, as a journal position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ResultPosition {
    /// The command's record starts at this sequence.
    At(u64),
    /// The command has no record, because its id was already used by the command whose record starts at this sequence.
    Taken(u64),
}

/// Chooses a feature level that has the accounting, venue and stock value commands. Tests of those commands thus cover
/// the closed levels as well as the newest.
pub fn level_3_or_later(seed: u64) -> u32 {
    // Keeps the level independent of the other choices that are made from the seed.
    const SALT: u64 = u64::from_le_bytes(*b"level 3+");
    let mut rng = Rng::new(seed ^ SALT);
    // Half of the seeds start at level 3, however many levels there are: tests name seeds that have rare upgrades.
    if rng.below(2) == 0 { 3 } else { rng.between(4, u64::from(LEVEL_NEWEST)) as u32 }
}

/// Chooses the level to which a ledger below the newest level is raised: level 4 or a later one. Tests thus cover
/// upgrades that skip a level as well as those that do not.
pub fn upgrade_target(from: u32, seed: u64) -> u32 {
    const SALT: u64 = u64::from_le_bytes(*b"upgrades");
    Rng::new(seed ^ SALT).between(u64::from(from.max(3) + 1), u64::from(LEVEL_NEWEST)) as u32
}

impl Session {
    /// Creates a session with assets, funded accounts and markets. It may start at a closed feature level, which
    /// [`Self::step`] raises.
    pub fn new(seed: u64) -> Self {
        Self::start(Generator::new(seed), level_3_or_later(seed))
    }

    /// Like [`Self::new`], with the given generator.
    pub fn with(generator: Generator) -> Self {
        Self::start(generator, LEVEL_NEWEST)
    }

    /// Starts at `level`, or at the first level if that supports the generator's features.
    fn start(generator: Generator, level: u32) -> Self {
        let (mut bench, mut fold, counters) = (Bench::new(), Fold::default(), Coverage::default());
        if generator.swarm.fractions || generator.swarm.has_accounting() || generator.swarm.has_venue() {
            bench.raise(level);
            fold.level = level;
        }
        let time = Timestamp(0);
        let mut session = Self { generator, bench, fold, counters, results: Vec::new(), is_audited: true, time };
        let commands = session.generator.preamble();
        session.propose(session.generator.now, commands);
        assert!(session.counters.0.keys().all(|name| !name.starts_with("Rejected")), "{:?}", session.counters);
        session
    }

    /// Runs a whole sequence, with one proposal for each of `words`, and then some resolved commands and a scenario.
    pub fn run(seed: u64, words: &[u64]) -> Self {
        let mut session = Self::new(seed);
        for word in words {
            session.step(*word);
        }
        let rng = &mut Rng::new(!seed);
        for _ in 0..Generator::RESOLVED_COMMANDS {
            if let Some((command, resolution)) = session.generator.resolved_command(rng, &session.fold) {
                session.bench.resolution = Some(resolution);
                session.propose(session.generator.now, vec![command]);
            }
        }
        session.run_scenario(rng);
        session.finish();
        session
    }

    /// Like [`Self::run`], without the audits and the resolved commands, for tests of other properties.
    pub fn run_unaudited(seed: u64, words: &[u64]) -> Self {
        let mut session = Self::new(seed).unaudited();
        for word in words {
            session.step(*word);
        }
        session
    }

    /// Disables the audits from now on.
    pub fn unaudited(mut self) -> Self {
        self.is_audited = false;
        self
    }

    /// Generates one proposal from the seed `word` and applies it.
    pub fn step(&mut self, word: u64) {
        // Upgrade the cluster at a random point in the sequence.
        if self.fold.level < LEVEL_NEWEST && word.is_multiple_of(16) {
            let first = self.bench.records.len();
            self.bench.raise(upgrade_target(self.fold.level, word));
            self.bench.records[first..].iter().for_each(|record| self.fold.add(record, None));
        }
        let (time, commands) = self.generator.proposal(&mut Rng::new(word), &self.fold);
        self.propose(time, commands);
    }

    /// Applies and audits one proposal.
    pub fn propose(&mut self, time: Timestamp, commands: Vec<Command>) {
        self.propose_by(PrincipalId(0), time, commands);
    }

    /// Like [`Self::propose`], on behalf of the principal `by`.
    pub fn propose_by(&mut self, by: PrincipalId, time: Timestamp, commands: Vec<Command>) {
        let (outcomes, first) = self.bench.propose_by(by, time, commands.clone());
        self.time = self.time.max(time);
        let records = self.bench.records[first..].to_vec();
        let mut command_of_record = BTreeMap::new();
        for (command, outcome) in commands.iter().zip(&outcomes) {
            self.counters.outcome(outcome);
            self.results.push(match outcome {
                Outcome::Applied { record } => {
                    assert_eq!(command_of_record.insert(*record as usize, command), None, "one record per command");
                    ResultPosition::At(records[*record as usize].sequence.0)
                }
                Outcome::Duplicate { sequence } => ResultPosition::At(sequence.0),
                Outcome::IdReused { sequence } => ResultPosition::Taken(sequence.0),
                Outcome::Previewed { .. } => unreachable!("a session has no previews"),
            });
        }
        for (place, record) in records.iter().enumerate() {
            assert_eq!(record.stamp.time, self.time, "time never runs backwards");
            self.counters.record(record);
            self.fold.add(record, command_of_record.get(&place).copied());
            self.fold.check_limits();
        }
        assert_eq!(self.bench.ledger.sequence().0, self.fold.sequence);
        if self.is_audited {
            self.fold.check_books();
            self.check_deadlines();
            self.check_stored();
        }
    }

    /// Asserts that no deadline is overdue and that the ledger reports the correct next deadline.
    fn check_deadlines(&self) {
        let orders = self.fold.open.iter().map(|id| &self.fold.orders[id]);
        // A day order stays until the end of a delayed closing auction.
        let is_deferred = |order: &&Order| {
            let is_overdue = order.time_in_force == TimeInForce::Day && order.expires_at <= Some(self.time);
            is_overdue && self.fold.level >= 3 && self.fold.reopenings.contains_key(&order.market)
        };
        let orders = orders.filter(|order| !is_deferred(order)).filter_map(|order| order.expires_at);
        let pending = self.fold.pending.values().filter_map(|(_, _, _, deadline)| *deadline);
        let pending = pending.chain(self.fold.accounting.pending_legs().filter_map(|leg| leg.expires_at));
        let uncalled = self.fold.accounts.values().filter_map(|account| account.cancel_all_at);
        let phases = self.fold.schedule.keys().map(|(_, at)| *at).chain(self.fold.reopenings.values().copied());
        let lots = self.fold.production.lot_terms.values().filter(|terms| !terms.expired);
        let lots = lots.filter_map(|terms| terms.expires.map(Day::end));
        let holds_leases = self.fold.venue.leases.values().any(|lease| lease.is_held);
        let tick = holds_leases.then(|| Timestamp(self.bench.ledger.time().0 + 1_000_000_000));
        let timers = self.fold.venue.deadlines().chain(tick);
        let next = orders.chain(pending).chain(uncalled).chain(phases).chain(lots).chain(timers).min();
        assert!(next.is_none_or(|next| next > self.time), "{next:?} is due at {}", self.time);
        let reported = self.bench.ledger.next_deadline();
        let is_random_end = !self.fold.venue.random_ends.is_empty() && Some(self.time) < reported && reported < next;
        assert!(reported == next || is_random_end, "the next deadline is {next:?}, not {reported:?}");
    }

    /// Compares the records that the last proposal stored with the fold.
    fn check_stored(&self) {
        for key in self.bench.changed() {
            match key.table {
                Table::Balance => {
                    if let Some(row) = self.bench.row(*key) {
                        self.check_balance(&row);
                    }
                }
                Table::Order => {
                    if let Some(row) = self.bench.row(*key) {
                        self.check_order(&row);
                    }
                }
                Table::Stop => {
                    if let Some(row) = self.bench.row::<records::Stop>(*key) {
                        let order = &self.fold.orders[&row.order];
                        let terms = order.terms;
                        let trails = terms.trail.is_some() || terms.trail_rate.is_some();
                        let price = if trails { terms.activation } else { terms.stop };
                        let keeps_trail = order.is_reached && self.fold.level >= 3;
                        let (trail, rate) =
                            if keeps_trail { order.reached_trail } else { (terms.trail, terms.trail_rate) };
                        let expected = (price.unwrap_or_default(), trail.unwrap_or_default(), rate.unwrap_or(0));
                        assert_eq!((row.price, row.trail, row.trail_rate), expected);
                        assert_eq!(
                            (order.terms.stop_leg, order.terms.waits()),
                            (row.leg, order.priority == Sequence(0))
                        );
                    }
                }
                // `reads` compares the positions with the balances.
                Table::Position | Table::MarketPosition => {}
                Table::TradingLimits => {
                    if let Some(row) = self.bench.row::<SetTradingLimits>(*key) {
                        assert_eq!(self.fold.limits[&(row.account, row.asset)], row.limits);
                    }
                }
                Table::PhaseChange => {
                    if let Some(row) = self.bench.row::<records::ScheduledPhase>(*key) {
                        assert_eq!(self.fold.schedule[&(row.market, row.change.at)], row.change.phase);
                    }
                }
                Table::Market => {
                    let row: records::Market = self.bench.row(*key).expect("markets are never removed");
                    let (_, phase, last) = &self.fold.markets[&row.id];
                    assert_eq!((row.phase, row.last_price), (*phase, *last), "{row:?}");
                }
                Table::Account => {
                    let row: records::Account = self.bench.row(*key).expect("accounts are never removed");
                    assert_eq!(row.state, self.fold.accounts[&row.id].state);
                }
                Table::WorkOrder => {
                    if let Some(row) = self.bench.row::<WorkOrder>(*key) {
                        assert_eq!(self.fold.production.orders[&row.id].order, row);
                    }
                }
                Table::WorkOrderPart => {
                    if let Some(row) = self.bench.row(*key) {
                        self.check_work_order_part(&row);
                    }
                }
                Table::Lot => {
                    if let Some(row) = self.bench.row::<Lot>(*key) {
                        let lots = &self.fold.production.lots;
                        assert_eq!(lots.get(&(row.account, row.asset, row.number)), Some(&row.quantity.0), "{row:?}");
                    }
                }
                Table::LotTerms => {
                    if let Some(row) = self.bench.row::<LotTerms>(*key) {
                        let terms = &self.fold.production.lot_terms;
                        assert_eq!(terms.get(&(row.asset, row.number)), Some(&row));
                    }
                }
                Table::IssuedLot => {
                    if let Some(row) = self.bench.row::<IssuedLot>(*key) {
                        let open = &self.fold.production.orders[&row.work_order];
                        let lot = open.lots.get(&(row.component, row.number));
                        assert_eq!(lot, Some(&row.quantity.0), "{row:?}");
                    }
                }
                Table::Plan => {
                    if let Some(row) = self.bench.row::<ProductionPlan>(*key) {
                        assert_eq!(self.fold.planning.plans[&row.id].plan, row);
                    }
                }
                Table::PlanLine => {
                    if let Some(row) = self.bench.row::<PlanLine>(*key) {
                        let open = &self.fold.planning.plans[&row.plan];
                        let delivered = open.delivered.get(&row.line.line).copied().unwrap_or_default();
                        assert_eq!((open.lines[&row.line.line], delivered), (row.line, row.delivered.0));
                    }
                }
                Table::Purchase => {
                    if let Some(row) = self.bench.row::<Purchase>(*key) {
                        assert_eq!(self.fold.planning.purchases[&row.id], row);
                    }
                }
                Table::CustomerOrder => {
                    if let Some(row) = self.bench.row::<CustomerOrder>(*key) {
                        assert_eq!(self.fold.planning.plans[&row.plan].customer, Some(row.customer));
                    }
                }
                Table::PurchaseTerms => {
                    if let Some(row) = self.bench.row::<PurchaseTerms>(*key) {
                        assert_eq!(self.fold.planning.terms[&row.purchase], row);
                    }
                }
                Table::Header | Table::Asset | Table::Pending => {}
                // These tables are checked by the access control property tests, which restore the ledger from these
                // records.
                Table::Principal | Table::Grant | Table::Token => {}
                // These tables are checked at the end of a sequence.
                Table::Plant | Table::Calendar | Table::Item | Table::Bom | Table::BomPart | Table::Piece => {}
            }
        }
    }

    fn check_balance(&self, row: &records::Balance) {
        let held = self.fold.balances.get(&(row.account, row.asset)).copied().unwrap_or_default();
        assert_eq!(held, FoldBalance { posted: row.posted.0, reserved: row.reserved.0 }, "{row:?}");
        let terms = self.fold.accounts[&row.account].terms.get(&row.asset).copied().unwrap_or((0, false));
        assert_eq!((row.credit_limit.0, row.allowed), terms, "{row:?}");
    }

    fn check_order(&self, row: &records::Order) {
        assert!(self.fold.open.contains(&row.id), "{row:?} is not open");
        let order = &self.fold.orders[&row.id];
        assert_eq!((row.account, row.market, row.side), (order.account, order.market, order.side));
        assert_eq!((row.client_order_id, row.pricing), (order.id, order.pricing));
        assert_eq!((row.quantity.0, row.filled.0, row.open.0), (order.quantity, order.filled, order.open));
        assert_eq!((row.reserved.0, row.priority), (order.held, order.priority), "{row:?}");
        assert_eq!((row.fee_paid.0, row.fee_accrued), (order.fee_paid, self.fold.fee_accrued(order)), "{row:?}");
        assert_eq!(row.shown().0, order.shown.unwrap_or(order.open), "{row:?}");
    }

    fn check_work_order_part(&self, row: &WorkOrderPart) {
        let open = &self.fold.production.orders[&row.work_order];
        let place = row.index as usize;
        match row.part {
            Progress::Line(line) => assert_eq!(open.lines[place], line),
            // The ledger may store the by-products in any order, so check only that this one is among them.
            Progress::Yield(OrderYield { asset, quantity, per }) => {
                assert!((open.lines.len()..open.lines.len() + open.yields.len()).contains(&place));
                assert!(open.yields.contains(&(asset, quantity.0, per.0)));
            }
            Progress::Operation(OperationProgress { good, scrap }) => {
                assert_eq!(open.operations[place - open.lines.len() - open.yields.len()], (good.0, scrap.0));
            }
        }
    }

    fn check_pending_legs(&self, rows: &[records::Pending]) {
        assert_eq!(rows.len(), self.fold.accounting.pending_legs().count(), "the stored legs are the pending ones");
        for (row, leg) in rows.iter().zip(self.fold.accounting.pending_legs()) {
            assert_eq!((row.id, row.leg, row.expires_at), (leg.transaction, leg.leg, leg.expires_at));
            assert_eq!((row.debit, row.credit, row.asset), (leg.debit, leg.credit, leg.asset));
            assert_eq!((row.amount, row.posted, row.from_proceeds.0), (leg.held, leg.posted, leg.from_proceeds));
        }
    }

    /// Compares the stored production state with the fold.
    fn finish_production(&self) {
        let production = &self.fold.production;
        let plants: Vec<Plant> = self.bench.rows(Table::Plant);
        assert_eq!(plants.len(), production.plants.len());
        for plant in plants {
            let folded = &production.plants[&plant.id];
            let accounts = (folded.production, folded.scrap, folded.adjustment);
            assert_eq!((plant.production, plant.scrap, plant.adjustment), accounts);
            assert_eq!(plant.locations, folded.locations);
        }
        let items: Vec<Item> = self.bench.rows(Table::Item);
        assert_eq!(items.len(), production.items.len());
        for item in items {
            let folded = &production.items[&item.asset];
            assert_eq!((item.standard_cost, item.lot_tracked), (folded.standard_cost, folded.lot_tracked));
        }
        let boms: Vec<Bom> = self.bench.rows(Table::Bom);
        assert_eq!(boms.len(), production.boms.len());
        let parts: Vec<BomPart> = self.bench.rows(Table::BomPart);
        for bom in boms {
            let folded = &production.boms[&(bom.product, bom.version)];
            let own = parts.iter().filter(|part| (part.product, part.version) == (bom.product, bom.version));
            assert_eq!(own.count(), bom.parts as usize);
            assert_eq!((bom.from, bom.output), (folded.from, folded.output));
        }
        assert_eq!(self.bench.rows::<Lot>(Table::Lot).len(), production.lots.len());
        let orders: Vec<WorkOrder> = self.bench.rows(Table::WorkOrder);
        assert_eq!(orders.len(), production.orders.len());
        let parts: Vec<WorkOrderPart> = self.bench.rows(Table::WorkOrderPart);
        let orders = production.orders.values();
        let expected = orders.map(|open| open.lines.len() + open.yields.len() + open.operations.len());
        assert_eq!(parts.len(), expected.sum::<usize>());
        parts.iter().for_each(|row| self.check_work_order_part(row));
        let issued = production.orders.values().map(|open| open.lots.len()).sum::<usize>();
        assert_eq!(self.bench.rows::<IssuedLot>(Table::IssuedLot).len(), issued);
        let planning = &self.fold.planning;
        assert_eq!(self.bench.rows::<ProductionPlan>(Table::Plan).len(), planning.plans.len());
        let lines = planning.plans.values().map(|open| open.lines.len());
        assert_eq!(self.bench.rows::<PlanLine>(Table::PlanLine).len(), lines.sum::<usize>());
        assert_eq!(self.bench.rows::<Purchase>(Table::Purchase).len(), planning.purchases.len());
    }

    /// Compares the whole stored state with the fold and the ledger, at the end of a sequence.
    pub fn finish(&self) {
        self.bench.check_every_change_was_marked();
        let orders: Vec<records::Order> = self.bench.rows(Table::Order);
        let open: Vec<OrderId> = self.fold.open.iter().copied().collect();
        let mut stored: Vec<OrderId> = orders.iter().map(|row| row.id).collect();
        stored.sort_unstable();
        assert_eq!(stored, open, "the stored orders are the open ones");
        orders.iter().for_each(|row| self.check_order(row));
        let balances: Vec<records::Balance> = self.bench.rows(Table::Balance);
        balances.iter().for_each(|row| self.check_balance(row));
        let missing = |key| !balances.iter().any(|row| (row.account, row.asset) == key);
        let lost = self.fold.balances.iter().find(|(key, held)| **held != FoldBalance::default() && missing(**key));
        assert_eq!(lost, None, "every balance is stored");
        let mut rows = self.bench.rows::<records::Pending>(Table::Pending);
        rows.sort_by_key(|row| (row.id, row.leg));
        let (legs, pending): (Vec<_>, Vec<_>) = rows.into_iter().partition(records::Pending::is_leg);
        self.check_pending_legs(&legs);
        let stored: Vec<_> =
            pending.iter().map(|row| (row.id, row.debit, row.asset, row.amount.0, row.expires_at)).collect();
        let folded: Vec<_> = self
            .fold
            .pending
            .iter()
            .map(|(id, (debit, asset, amount, at))| (*id, *debit, *asset, *amount, *at))
            .collect();
        assert_eq!(stored, folded, "the stored pending transfers are the open ones");
        let header: Vec<records::Header> = self.bench.rows(Table::Header);
        assert_eq!((header[0].sequence.0, header[0].time), (self.fold.sequence, self.time));
        assert_eq!(header[0].planning_changed, self.fold.planning.changed);
        assert_eq!(header[0].closed_through, self.fold.accounting.closed_through);
        self.finish_production();
        crate::reads::check(&self.bench.ledger, &self.fold);
        self.bench.ledger.check_invariants().expect("the ledger's invariants hold");
    }
}
