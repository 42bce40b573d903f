//! Asserts that a set of logs exercises every feature level. Logs prove nothing about what they never do.

use std::collections::BTreeSet;

use counterfoil_core::archive::ArchiveStep;
use counterfoil_core::command::Proposal;
use counterfoil_core::event::{EventBody, Outcome, Record};
use counterfoil_core::rules::LEVEL_FIRST;
use counterfoil_testkit::bench::Bench;

use crate::log::Log;

/// What the logs must do at a feature level.
struct Requirements {
    /// The tags of the commands and forms that the level introduced. Each must be accepted at this and every later level.
    commands: &'static [u8],
    /// The situations that must occur at this and every later level.
    situations: &'static [&'static str],
    /// The minimum number of kinds of event at this level.
    events: usize,
    /// The minimum number of reasons for a rejection at this level.
    rejections: usize,
}

const LEVELS: [Requirements; 5] = [
    Requirements {
        commands: &[
            1, 2, 3, 4, 5, 6, 10, 11, 12, 20, 21, 22, 23, 24, 30, 31, 32, 33, 40, 41, 42, 43, 44, 45, 50, 51, 52, 53,
            54, 55, 56, 60, 61, 62, 63, 64, 65, 66,
        ],
        situations: &["start", "retry", "reused id", "linked chain", "deadline", "new term", "earlier time"],
        events: 38,
        rejections: 66,
    },
    Requirements {
        commands: &[13, 25, 26, 27, 28, 29, 34, 35, 36, 46, 47, 57, 58, 59, 67, 68, 69, 70, 71, 72, 73, 74, 75, 80],
        situations: &["several callers"],
        events: 70,
        rejections: 83,
    },
    Requirements {
        commands: &[
            37, 48, 49, 81, 82, 83, 84, 90, 91, 92, 93, 94, 95, 96, 100, 101, 102, 103, 104, 105, 106, 107, 108, 109,
            110, 111, 112, 113, 115,
        ],
        situations: &["annotations", "archive horizon", "key horizon", "attached record"],
        events: 100,
        rejections: 110,
    },
    Requirements {
        commands: &[116, 117, 118, 119],
        situations: &["lot resolution", "coarse command", "stall", "accepted loss", "fork", "lost volume"],
        events: 105,
        rejections: 135,
    },
    Requirements {
        commands: &[120, 121, 122, 123, 124, 125, 126],
        situations: &["preview", "lapse"],
        events: 115,
        rejections: 158,
    },
];

/// What the logs did at one feature level.
#[derive(Default)]
struct Coverage {
    commands: BTreeSet<u8>,
    situations: BTreeSet<&'static str>,
    events: BTreeSet<u8>,
    rejections: BTreeSet<u8>,
    /// The levels from which a ledger with events was upgraded to this one.
    upgrades: BTreeSet<u32>,
}

impl Coverage {
    fn see(&mut self, situation: &'static str, occurs: bool) {
        self.situations.extend(occurs.then_some(situation));
    }

    /// Counts a proposal that `bench` is about to apply.
    fn count_proposal(&mut self, proposal: &Proposal, term: u64, bench: &Bench) {
        let horizons = bench.ledger.horizons();
        let has_commands = !proposal.commands.is_empty();
        self.see("start", has_commands && bench.records.is_empty());
        self.see("new term", bench.proposals.last().is_some_and(|(stamp, _)| stamp.term.0 < term));
        self.see("earlier time", proposal.time < bench.ledger.time());
        self.see("linked chain", proposal.commands.iter().any(|command| command.linked));
        self.see("annotations", proposal.commands.iter().any(|command| command.annotations.is_some()));
        self.see("several callers", proposal.callers.len() > 1 && bench.ledger.access_control_enabled());
        self.see("archive horizon", has_commands && horizons.records.0 > 0);
        self.see("key horizon", has_commands && horizons.keys.0 > 0);
        self.see("attached record", proposal.attached.iter().any(|record| record.sequence <= horizons.records));
        self.see("lot resolution", proposal.resolved.is_some());
        self.see("coarse command", !proposal.coarse.is_empty());
        self.see("stall", proposal.follows_stall);
        self.see("lapse", !proposal.lapses.is_empty());
        self.see("accepted loss", !bench.ledger.lost_volumes().is_empty());
        self.see("fork", !bench.ledger.forks().is_empty());
        self.see("lost volume", matches!(proposal.archive, Some(ArchiveStep::AddLostVolume(_))));
    }

    fn count_results(&mut self, proposal: &Proposal, outcomes: &[Outcome], records: &[Record]) {
        for (command, outcome) in proposal.commands.iter().zip(outcomes) {
            match outcome {
                Outcome::Applied { record } => match &records[*record as usize].events[0].body {
                    EventBody::Rejected(rejected) => self.rejections.insert(rejected.reason.number()),
                    _ => self.commands.insert(command.body.tag()),
                },
                Outcome::Duplicate { .. } => self.situations.insert("retry"),
                Outcome::IdReused { .. } => self.situations.insert("reused id"),
                Outcome::Previewed { .. } => self.situations.insert("preview"),
            };
        }
        for record in records {
            self.see("deadline", record.origin.is_none() && proposal.level.is_none());
            for event in &record.events {
                self.events.insert(event.body.tag());
                if let EventBody::FeatureLevelRaised(raised) = &event.body {
                    self.upgrades.insert(raised.from);
                }
            }
        }
    }

    /// Lists what is missing at `level`.
    fn gaps(&self, level: u32) -> Vec<String> {
        let levels = &LEVELS[..level as usize];
        let own = &levels[levels.len() - 1];
        let commands = levels.iter().flat_map(|level| level.commands).filter(|tag| !self.commands.contains(tag));
        let situations = levels.iter().flat_map(|level| level.situations);
        let upgrades = (LEVEL_FIRST..level).filter(|from| !self.upgrades.contains(from));
        let mut gaps: Vec<String> = commands.map(|tag| format!("an accepted command {tag}")).collect();
        gaps.extend(situations.filter(|name| !self.situations.contains(*name)).map(ToString::to_string));
        gaps.extend(upgrades.map(|from| format!("an upgrade from level {from}")));
        if self.events.len() < own.events {
            gaps.push(format!("{} kinds of event (only {})", own.events, self.events.len()));
        }
        if self.rejections.len() < own.rejections {
            gaps.push(format!("{} reasons for a rejection (only {})", own.rejections, self.rejections.len()));
        }
        gaps
    }
}

/// Fails unless the logs meet the requirements of every level up to `newest`.
pub fn assert_complete<'a>(logs: impl Iterator<Item = &'a Log>, newest: u32) {
    assert!(newest as usize <= LEVELS.len(), "add the requirements of level {newest} to `LEVELS`");
    let mut levels: Vec<Coverage> = (LEVEL_FIRST..=newest).map(|_| Coverage::default()).collect();
    for log in logs {
        let mut bench = Bench::new();
        for (index, entry) in log.indexed() {
            let proposal = entry.proposal();
            let level = bench.ledger.feature_level().max(proposal.level.unwrap_or(LEVEL_FIRST));
            let coverage = &mut levels[(level - LEVEL_FIRST) as usize];
            coverage.count_proposal(&proposal, entry.term, &bench);
            let (outcomes, first) = bench.apply(entry.stamp(index, &proposal), proposal.clone());
            coverage.count_results(&proposal, &outcomes, &bench.records[first..]);
        }
    }
    let mut gaps = Vec::new();
    for (level, coverage) in (LEVEL_FIRST..).zip(&levels) {
        println!("level {level}: {} kinds of event, {} reasons", coverage.events.len(), coverage.rejections.len());
        gaps.extend(coverage.gaps(level).iter().map(|gap| format!("level {level}: {gap}")));
    }
    assert!(gaps.is_empty(), "missing from the logs: {gaps:#?}");
}
