//! Generates logs from three sources: the testkit's random commands, the golden transcripts, and large states.

mod large;
mod random;

use std::ops::Range;
use std::path::Path;

use counterfoil_core::Encode;
use counterfoil_core::archive::ArchiveStep;
use counterfoil_core::command::Proposal;
use counterfoil_core::rules::{
    ACCEPTED_LOSS_SINCE, ARCHIVE_SINCE, CALLERS_SINCE, LEASES_SINCE, LEVEL_FIRST, LOT_RESOLUTION_SINCE,
    RUNNING_CALENDARS_SINCE, SEPARATE_ISSUERS_SINCE,
};

use crate::log::Log;

/// The first level at which a proposal lists the commands whose senders do not know fine prices.
const COARSE_SINCE: u32 = 4;

/// Returns logs that stay within the feature level `newest`, with one random log per seed.
pub fn logs(seeds: Range<u64>, newest: u32) -> Vec<Log> {
    let mut logs = transcripts();
    logs.retain(|log| log.level() <= newest);
    logs.extend(large::logs(newest));
    logs.extend(seeds.map(|seed| random::log(seed, newest)));
    logs
}

/// Reads the logs that crates/engine/core/tests/ledger/golden/logs.rs has written.
fn transcripts() -> Vec<Log> {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("transcript-logs");
    let files = std::fs::read_dir(directory).expect("run `cargo test --test ledger golden::logs -- --ignored` first");
    let mut logs = Vec::new();
    for file in files.map(|file| file.expect("the directory is readable")) {
        let name = format!("transcript/{}", file.file_name().display());
        let mut log = Log::parse(name, &std::fs::read(file.path()).expect("the file is readable"));
        let mut level = LEVEL_FIRST;
        for entry in &mut log.entries {
            let mut proposal = entry.proposal();
            level = level.max(proposal.level.unwrap_or(level));
            restrict_to_level(&mut proposal, level);
            entry.bytes = proposal.to_bytes();
        }
        logs.push(log);
    }
    logs
}

/// Removes from a proposal what no leader writes at this level. Its commands must exist at the level.
fn restrict_to_level(proposal: &mut Proposal, level: u32) {
    for command in &mut proposal.commands {
        assert!(command.since() <= level, "level {level} does not have {command:?}");
        if level < SEPARATE_ISSUERS_SINCE {
            command.body.imply_issuer();
        }
        if level < RUNNING_CALENDARS_SINCE {
            command.body = command.body.without_utc_offsets();
        }
    }
    if level < CALLERS_SINCE {
        proposal.callers.clear();
    }
    if level < ARCHIVE_SINCE {
        proposal.attached.clear();
    }
    if level < LOT_RESOLUTION_SINCE {
        proposal.resolved = None;
    }
    proposal.follows_stall &= level >= LEASES_SINCE;
    proposal.archive.take_if(|step| match step {
        ArchiveStep::AddVolume(_) | ArchiveStep::Advance(_) => level < ARCHIVE_SINCE,
        ArchiveStep::AcceptLoss(_) => level < ACCEPTED_LOSS_SINCE,
        _ => false,
    });
}
