//! Random logs: the testkit's commands, with what leaders add to them.

use counterfoil_core::Encode;
use counterfoil_core::archive::{AcceptedLoss, ArchiveStep, Horizons, Timeline};
use counterfoil_core::command::{
    AddAuditEntry, Body, CallerRun, CarryOverValue, Command, Proposal, ResolvedCommand, SetKeyWindow, Ticket,
};
use counterfoil_core::event::Outcome;
use counterfoil_core::rules::{ARCHIVE_SINCE, CALLERS_SINCE, LEVEL_FIRST, TIMELINES_SINCE};
use counterfoil_core::types::{Amount, AuditAct, PrincipalId, Timestamp};
use counterfoil_rng::Rng;
use counterfoil_testkit::bench::Bench;
use counterfoil_testkit::fold::Fold;
use counterfoil_testkit::generate::{Generator, SentProposal};
use counterfoil_testkit::swarm::Swarm;

use super::{COARSE_SINCE, restrict_to_level};
use crate::log::{Entry, Log};

/// The number of steps of a log. Most steps add one entry.
const STEPS: u64 = 160;
const SECOND: u64 = 1_000_000_000;

/// Returns the log for a seed. Consecutive seeds take turns through every series of levels up to `newest`.
pub fn log(seed: u64, newest: u32) -> Log {
    let series_count = (1 << newest) - 1;
    let series = seed % series_count + 1;
    let levels: Vec<u32> = (LEVEL_FIRST..=newest).filter(|level| series & (1 << (level - LEVEL_FIRST)) != 0).collect();
    let mut leader = Leader::new(seed, swarm(seed, seed / series_count));
    for level in &levels {
        leader.upgrade(*level);
        for _ in 0..STEPS / levels.len() as u64 {
            leader.step();
        }
    }
    let levels: Vec<String> = levels.iter().map(u32::to_string).collect();
    Log { name: format!("random/{seed}/{}", levels.join("-")), entries: leader.entries }
}

/// Returns the configuration of a log. Consecutive rounds favour different subjects.
fn swarm(seed: u64, round: u64) -> Swarm {
    let mut swarm = Swarm::new(seed);
    match round % 5 {
        0 => swarm = Swarm::trading(seed),
        1 => swarm = Swarm::deliveries(seed),
        2 => swarm.add_accounting(),
        3 => swarm = (seed << 8..).map(Swarm::new).find(|swarm| swarm.production.is_some()).expect("half have it"),
        _ => {}
    }
    swarm
}

/// Writes a log, and applies it so that the generator can refer to the state.
struct Leader {
    rng: Rng,
    generator: Generator,
    bench: Bench,
    fold: Fold,
    entries: Vec<Entry>,
    term: u64,
    /// The ticket of the next proposal.
    ticket: Ticket,
    wants_access_control: bool,
    has_principals: bool,
    archives: bool,
}

impl Leader {
    fn new(seed: u64, swarm: Swarm) -> Self {
        let mut rng = Rng::new(!seed);
        let mut generator = Generator::with(swarm);
        generator.acts_as_leader = true;
        Self {
            wants_access_control: rng.chance(25),
            has_principals: false,
            archives: rng.chance(35),
            rng,
            generator,
            bench: Bench::new(),
            fold: Fold::default(),
            entries: Vec::new(),
            term: 1,
            ticket: Ticket { run: 0, number: 0 },
        }
    }

    fn level(&self) -> u32 {
        self.bench.ledger.feature_level()
    }

    fn tick(&self) -> Proposal {
        Proposal::new(self.generator.now, Vec::new())
    }

    /// Raises the level, and sets up the features that the log uses from this level on.
    fn upgrade(&mut self, level: u32) {
        if level > self.level() {
            self.propose(Proposal { level: Some(level), ..self.tick() });
        }
        self.fold.level = level;
        let mut commands = if self.generator.sent.is_empty() { self.generator.preamble() } else { Vec::new() };
        if self.archives && level >= ARCHIVE_SINCE && !self.has_principals {
            let window = SetKeyWindow { seconds: Some(SetKeyWindow::SECONDS_MIN) };
            commands.push(self.generator.command(Body::SetKeyWindow(window)));
        }
        self.send_anonymously(self.generator.now, commands);
        if self.wants_access_control && level >= CALLERS_SINCE && !self.has_principals {
            self.has_principals = true;
            let commands = self.generator.access_preamble(&mut self.rng, &self.fold);
            self.send_anonymously(self.generator.now, commands);
        }
    }

    fn step(&mut self) {
        match self.rng.below(100) {
            0 => self.elect(),
            1 => self.lose_proposal(),
            2 => self.audit(),
            3..6 => self.wait(),
            6..14 if self.archives && self.level() >= ARCHIVE_SINCE => self.archive(),
            14..20 if self.generator.swarm.production.is_some() => self.resolve_lots(),
            20..24 if self.bench.ledger.provisional_values().next().is_some() => self.carry_over_value(),
            _ if self.has_principals => {
                let requests = self.generator.access_proposals(&mut self.rng, &self.fold);
                self.send(requests);
            }
            _ => {
                let (time, commands) = self.generator.proposal(&mut self.rng, &self.fold);
                self.send_anonymously(time, commands);
            }
        }
    }

    fn elect(&mut self) {
        self.term += 1;
        self.ticket = Ticket { run: 0, number: 0 };
    }

    /// Skips a ticket, which makes the next proposal void, and starts a new run.
    fn lose_proposal(&mut self) {
        self.ticket.number += 1;
        self.propose(Proposal::new(Timestamp(self.generator.now.0 + SECOND), Vec::new()));
        self.ticket = Ticket { run: self.ticket.run + 1, number: 0 };
    }

    fn audit(&mut self) {
        let (principal, address, what, why) = Default::default();
        let entry = AddAuditEntry { act: AuditAct::Refused, principal, address, what, why, count: 1, node: 1 };
        let command = self.generator.command(Body::AddAuditEntry(Box::new(entry)));
        self.send_anonymously(self.generator.now, vec![command]);
    }

    fn carry_over_value(&mut self) {
        let provisional: Vec<_> = self.bench.ledger.provisional_values().collect();
        let (plant, item) = *self.rng.pick(&provisional);
        let value = Amount(self.rng.below(100_000).cast_signed());
        let command = self.generator.command(Body::CarryOverValue(CarryOverValue { plant, item, value }));
        self.send_anonymously(self.generator.now, vec![command]);
    }

    fn wait(&mut self) {
        self.generator.now.0 += self.rng.pick(&[1, 1, 2, 15, 3_600, 86_400]) * SECOND;
        self.propose(self.tick());
    }

    fn archive(&mut self) {
        let volumes = self.bench.ledger.volumes();
        let has_timelines = self.level() >= TIMELINES_SINCE;
        let step = match self.rng.below(12) {
            _ if volumes.is_empty() => ArchiveStep::AddVolume(self.bench.next_volume()),
            0 if has_timelines => ArchiveStep::AddLostVolume(self.bench.next_volume()),
            1 if has_timelines => {
                ArchiveStep::Fork(Timeline { id: self.rng.nonzero_u128(), parent_cluster: 1, first_retimed: None })
            }
            2 => ArchiveStep::AcceptLoss(AcceptedLoss::whole(self.rng.pick(volumes).events())),
            3..9 => ArchiveStep::Advance(Horizons {
                records: volumes[volumes.len() - 1].last,
                keys: if self.rng.chance(50) { self.rng.pick(volumes).last } else { self.bench.ledger.horizons().keys },
            }),
            _ => ArchiveStep::AddVolume(self.bench.next_volume()),
        };
        self.propose(Proposal { archive: Some(step), ..self.tick() });
    }

    fn resolve_lots(&mut self) {
        let Some((command, resolution)) = self.generator.resolved_command(&mut self.rng, &self.fold) else { return };
        if command.since() <= self.level() {
            let resolved = Some(Box::new(ResolvedCommand { fingerprint: command.fingerprint(), resolution }));
            let callers = Vec::from_iter(self.has_principals.then_some(CallerRun { by: PrincipalId(1), commands: 1 }));
            self.propose(Proposal { resolved, callers, commands: vec![command], ..self.tick() });
        }
    }

    fn send_anonymously(&mut self, time: Timestamp, commands: Vec<Command>) {
        self.send(vec![SentProposal { by: PrincipalId(0), time, commands }]);
    }

    /// Proposes the requests together, without the commands and chains that the level does not have.
    fn send(&mut self, requests: Vec<SentProposal>) {
        let level = self.level();
        let mut proposal = self.tick();
        for request in requests {
            let chains = request.commands.split_inclusive(|command| !command.linked);
            let admitted = chains.filter(|chain| chain.iter().all(|command| command.since() <= level));
            let commands: Vec<Command> = admitted.flatten().cloned().collect();
            if self.has_principals {
                proposal.callers.push(CallerRun { by: request.by, commands: commands.len() as u32 });
            }
            proposal.commands.extend(commands);
            proposal.time = request.time;
        }
        if proposal.commands.is_empty() {
            return;
        }
        if level >= COARSE_SINCE && self.rng.chance(10) {
            proposal.coarse = (0..proposal.commands.len() as u32).collect();
        }
        if !self.bench.ledger.volumes().is_empty() {
            proposal.attached = self.bench.records_to_attach(&proposal.commands);
        }
        self.propose(proposal);
    }

    fn propose(&mut self, mut proposal: Proposal) {
        proposal.ticket = Some(self.ticket);
        self.ticket.number += 1;
        proposal.follows_stall = self.rng.chance(5);
        restrict_to_level(&mut proposal, self.level());
        let entry = Entry { term: self.term, bytes: proposal.to_bytes() };
        let stamp = entry.stamp(self.entries.len() as u64 + 1, &proposal);
        self.entries.push(entry);
        let (outcomes, first) = self.bench.apply(stamp, proposal.clone());
        self.fold.horizons = self.bench.ledger.horizons();
        for (number, record) in (0..).zip(&self.bench.records[first..]) {
            let command = outcomes.iter().position(|outcome| *outcome == Outcome::Applied { record: number });
            self.fold.add(record, command.map(|index| &proposal.commands[index]));
        }
    }
}
