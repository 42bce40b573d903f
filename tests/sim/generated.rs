//! The generated workload: commands of every kind except access control, from the property tests' generator.
//!
//! The generator has its own accounts, assets and markets, whose ids are below 100. It learns the ids that the ledger
//! assigns from a [`Mirror`], so it also cancels, replaces and posts what the other clients have entered.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;
use std::time::Duration;

use counterfoil_checker::is_well_formed;
use counterfoil_client::{Client, ClientError, Session, SessionOptions, api, id_to_bytes, random_id};
use counterfoil_core::command::{
    Body, BuyPurchase, CancelSessionAfter, Command, CreateMarket, EnterOrder, NewOrder, OrderTerm, Transfer,
    TransferMode,
};
use counterfoil_core::types::{AccountId, Amount, LeaseId, SessionId, Side, Timestamp};
use counterfoil_proto::convert::settings::clear_field;
use counterfoil_rng::Rng;
use counterfoil_testkit::generate::Generator;
use counterfoil_testkit::swarm::{BANK, FIRST_TRADER, Kind, Swarm};

use crate::lockstep;
use crate::mirror::{Mirror, log_index};
use crate::workload::{SharedState, client};
use counterfoil_proto::convert::ToWire;

/// Derives a separate random stream for this workload.
const STREAM: u64 = 0x6765_6e65_7261_7465;
/// The maximum pause between two requests, in milliseconds.
const PAUSE_MS_MAX: u64 = 600;
/// The maximum number of commands and linked chains in a request.
const BATCH_MAX: u64 = 24;
/// The number of further commands that are drawn for each request, in search of kinds that were never applied.
const UNCOVERED_DRAWS: u64 = 100;
/// The number of those commands that are sent for one kind. The ledger rejects most attempts at a rare kind.
const UNCOVERED_ATTEMPTS: usize = 4;
/// The money that an account receives to buy one lot at the lowest price.
const ORDER_FUNDS: Amount = Amount(1_000_000);
/// The probability, in percent, that a request opens two leases of one account.
const TWO_LEASES_PERCENT: u64 = 5;
/// The probability, in percent, that a session with cancel on disconnect is opened or dropped before a request.
const LEASE_SESSION_PERCENT: u64 = 10;
/// That session's lease.
const SESSION_LEASE: LeaseId = LeaseId(2);
/// The probability, in percent, that a request starts a new command mix. Each mix omits many kinds.
const NEW_MIX_PERCENT: u64 = 20;
/// The probability, in percent, that accounting commands and text keys are added to a mix. The generator starts to
/// produce them once the mirror shows that the cluster supports them.
const ACCOUNTING_PERCENT: u64 = 40;
/// The probability, in percent, that market administration and trade capture are added to a mix.
const VENUE_PERCENT: u64 = 30;
/// The maximum time until a generated deadline, in milliseconds.
const DEADLINE_MS_MAX: u64 = 2_000;
/// The time allowed for reading new records.
const READ_TIMEOUT: Duration = Duration::from_secs(1);

struct Workload<'a> {
    notes: &'a SharedState,
    client: Client,
    random: Rng,
    generator: Generator,
    mirror: Mirror,
    /// An idle session, for which the leader renews a lease.
    lease_session: Option<Session>,
}

/// Sends generated commands to a cluster with node ids in `1..=nodes`, until the workload stops.
///
/// # Errors
/// Returns an error if the journal differs from its replay, or on an unexpected client error.
pub async fn run_generated(notes: &SharedState, nodes: u64, seed: u64) -> turmoil::Result {
    notes.wait_until_ready().await;
    let mut random = Rng::new(seed ^ STREAM);
    let mut generator = Generator::new(random.next());
    generator.swarm.production = Some(random.next());
    generator.swarm.batch_max = 1;
    let level = notes.initial_level.load(Ordering::Relaxed);
    let client = client(&(1..=nodes).collect::<Vec<_>>())?;
    Workload { notes, client, random, generator, mirror: Mirror::new(level), lease_session: None }.run().await?;
    notes.end();
    Ok(())
}

impl Workload<'_> {
    async fn run(mut self) -> turmoil::Result {
        let preamble = self.generator.preamble();
        let preamble: Vec<_> = preamble.iter().filter_map(|command| self.to_wire(command)).collect();
        while !self.submit(&preamble).await? {
            self.pause().await;
        }
        self.change_mix();
        while !self.notes.is_stopped() {
            self.pause().await;
            self.catch_up().await?;
            if self.random.chance(NEW_MIX_PERCENT) {
                self.change_mix();
            }
            let mut commands: Vec<_> = (0..self.random.between(1, BATCH_MAX)).flat_map(|_| self.generate()).collect();
            commands.extend(self.generate_uncovered());
            if !self.mirror.applied.contains_key("BuyPurchase") {
                commands.extend(self.buy_purchases());
            }
            if self.random.chance(TWO_LEASES_PERCENT) {
                commands.extend(self.two_leases());
            }
            if self.random.chance(LEASE_SESSION_PERCENT) {
                self.toggle_lease_session().await;
            }
            if !commands.is_empty() {
                self.submit(&commands).await?;
            }
        }
        Ok(())
    }

    async fn pause(&mut self) {
        tokio::time::sleep(Duration::from_millis(self.random.between(1, PAUSE_MS_MAX))).await;
    }

    fn change_mix(&mut self) {
        // Prefer production, which has the most kinds and which no other client sends.
        let [first, second] = [self.random.next(), self.random.next()].map(Swarm::new);
        let mut mix = if first.production.is_some() { first } else { second };
        if self.random.chance(ACCOUNTING_PERCENT) {
            mix.add_accounting();
        }
        if self.random.chance(VENUE_PERCENT) {
            mix.add_venue(&mut self.random);
        }
        // The checker identifies a command by its id, so an id must not have two meanings.
        mix.weights.retain(|(kind, _)| *kind != Kind::ReuseId);
        self.generator.swarm.weights = mix.weights;
    }

    /// Returns one command or one linked chain, or nothing if the cluster would refuse it.
    fn generate(&mut self) -> Vec<api::Command> {
        let commands = self.draw();
        commands.iter().map(|command| self.to_wire(command)).collect::<Option<_>>().unwrap_or_default()
    }

    /// Returns a few commands of each kind that has not been applied yet, so that a short run covers rare kinds.
    fn generate_uncovered(&mut self) -> Vec<api::Command> {
        let sent = self.generator.sent.len();
        let mut by_kind: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for _ in 0..UNCOVERED_DRAWS {
            if let [command] = self.draw().as_slice()
                && !command.linked
                && !self.mirror.applied.contains_key(command.body.name())
            {
                by_kind.entry(command.body.name()).or_default().push(command.clone());
            }
            // Later commands must not repeat or refer to a draw that is discarded.
            self.generator.sent.truncate(sent);
        }
        let attempts = by_kind.values().flat_map(|commands| commands.iter().take(UNCOVERED_ATTEMPTS));
        attempts.filter_map(|command| self.to_wire(command)).collect()
    }

    /// Returns funded orders for planned purchases. Random orders rarely meet all the conditions of `BuyPurchase`.
    fn buy_purchases(&mut self) -> Vec<api::Command> {
        let fold = &self.mirror.fold;
        let mut attempts = Vec::new();
        for purchase in fold.planning.purchases.values().filter(|it| !fold.planning.terms.contains_key(&it.id)) {
            for (market, ..) in fold.markets.values().filter(|(market, ..)| market.base == purchase.item) {
                let (funds, order) = funded_bid(purchase.location, market);
                attempts.push([funds, Body::BuyPurchase(BuyPurchase { purchase: purchase.id, order })]);
            }
        }
        self.with_new_ids(attempts.into_iter().rev().take(UNCOVERED_ATTEMPTS).flatten().collect())
    }

    /// Returns two leases of one account that end at different times, each with a bid in every market. Random commands
    /// rarely leave an order open under one lease while another ends.
    fn two_leases(&mut self) -> Vec<api::Command> {
        let account = AccountId(FIRST_TRADER);
        let mut bodies = Vec::new();
        for (lease, seconds) in [(LeaseId(1), 1), (SESSION_LEASE, 3)] {
            let grant = CancelSessionAfter {
                account,
                session: SessionId(0),
                seconds,
                lease: Some(lease),
                renew_only: false,
                held: false,
            };
            bodies.push(Body::CancelSessionAfter(grant));
            for (market, ..) in self.mirror.fold.markets.values() {
                let (funds, order) = funded_bid(account, market);
                let enter = EnterOrder { order, terms: vec![OrderTerm::Lease(lease)] };
                bodies.extend([funds, Body::EnterOrder(Box::new(enter))]);
            }
        }
        self.with_new_ids(bodies)
    }

    /// Opens or drops a session that holds a lease, which other commands also renew, release and place orders under.
    async fn toggle_lease_session(&mut self) {
        if self.lease_session.take().is_some() {
            return;
        }
        let registration = api::CancelSessionAfter {
            account_id: FIRST_TRADER,
            seconds: self.random.between(1, 3) as u32,
            while_connected: true,
            lease_id: SESSION_LEASE.0,
            ..Default::default()
        };
        let body = Some(api::command::Body::CancelSessionAfter(registration));
        let mut session = self.client.session(SessionOptions::default());
        let sent = session.sender.send(vec![api::Command { id: id_to_bytes(random_id()), linked: false, body }]).await;
        self.lease_session = sent.ok().map(|_| session);
    }

    /// Gives each body a new id, and converts it.
    fn with_new_ids(&mut self, bodies: Vec<Body>) -> Vec<api::Command> {
        let commands: Vec<_> = bodies.into_iter().map(|body| self.generator.command(body)).collect();
        commands.iter().filter_map(|command| self.to_wire(command)).collect()
    }

    /// Draws one command or one linked chain from the generator.
    fn draw(&mut self) -> Vec<Command> {
        // The generator sets deadlines a few nanoseconds after its own clock's time, so that clock must be set in the
        // future.
        let now = lockstep::true_time() + Duration::from_millis(self.random.below(DEADLINE_MS_MAX));
        self.generator.now = Timestamp(now.as_nanos() as u64);
        let (_, mut commands) = self.generator.proposal(&mut self.random, &self.mirror.fold);
        // The generator may repeat a chain with its last link changed, which also gives an id two meanings.
        let mut ids = BTreeSet::new();
        commands.retain(|command| ids.insert(command.id));
        commands
    }

    /// Converts a command, unless it is malformed, requires a higher feature level or has an id that may have expired.
    fn to_wire(&self, command: &Command) -> Option<api::Command> {
        let mut wire: api::Command = command.to_wire();
        wire.body.iter_mut().for_each(state_omissions);
        let is_valid = command.since() <= self.mirror.fold.level && is_well_formed(&wire);
        (is_valid && self.notes.may_send(&wire)).then_some(wire)
    }

    /// Sends one request. Returns whether the results arrived.
    async fn submit(&self, commands: &[api::Command]) -> turmoil::Result<bool> {
        match self.notes.submit(&self.client, commands.to_vec()).await {
            Ok(_) => Ok(true),
            // A lagging node may not know the feature level or the caller's roles yet.
            Err(ClientError::Refused(refusal)) if refusal.code != tonic::Code::InvalidArgument => Ok(false),
            Err(ClientError::Deadline { .. }) => Ok(false),
            Err(error) => Err(error.into()),
        }
    }

    /// Adds the records that a node has available to the mirror. The generator tolerates a stale mirror.
    async fn catch_up(&mut self) -> turmoil::Result {
        let mut watch = self.client.watch(self.mirror.fold.sequence + 1, None);
        let read = async {
            loop {
                match watch.next().await {
                    Ok(response) if response.records.is_empty() => {}
                    response => return response,
                }
            }
        };
        let mut records = match tokio::time::timeout(READ_TIMEOUT, read).await {
            Ok(Ok(response)) => response.records,
            Ok(Err(ClientError::Refused(_) | ClientError::Deadline { .. })) | Err(_) => return Ok(()),
            Ok(Err(error)) => return Err(error.into()),
        };
        // A response may end in the middle of a log entry.
        let last = records.last().map(log_index);
        records.retain(|record| Some(log_index(record)) != last);
        Ok(self.mirror.extend(&records, &self.notes.history())?)
    }
}

/// Adds the fields with which a request means what the ledger's command means by a zero or an omitted setting.
fn state_omissions(body: &mut api::command::Body) {
    if let api::command::Body::PostPending(post) = body {
        post.full_amount = post.amount == 0;
    }
    if let Some((clear, _)) = clear_field(body) {
        clear.get_or_insert(api::ClearedSettings { all: true, ..Default::default() });
    }
}

/// Returns a bid for one lot at the lowest price, and a transfer that pays for it.
fn funded_bid(account: AccountId, market: &CreateMarket) -> (Body, NewOrder) {
    let funds = Transfer {
        debit: BANK,
        credit: account,
        asset: market.quote,
        amount: ORDER_FUNDS,
        mode: TransferMode::Immediate,
        user_data: 0,
        code: 0,
    };
    (Body::Transfer(funds), NewOrder::limit(account, market.market, Side::Buy, market.lot, market.tick))
}
