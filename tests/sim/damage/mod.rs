//! Runs with damage: stored objects of the backups and the archive are lost, corrupted, truncated and denied.
//!
//! Random damage rarely meets a deletion, so these runs also repeat one scenario; see [`Phase`].

pub mod restores;
pub mod scrubs;

use std::collections::BTreeMap;
use std::sync::Arc;

use counterfoil_core::types::LogIndex;
use counterfoil_node::config::Config;
use counterfoil_rng::Rng;

use crate::archiving::Archiving;
use crate::backup_target::BackupTarget;
use crate::buckets::{DamageKind, EVIDENCE_MS};
use crate::deletions::SegmentMonitor;
use crate::lockstep;
use crate::object_store::ObjectStore;
use crate::world::World;

/// One seed in this many has damage.
const DAMAGE_EVERY: u64 = 5;
/// The first such seed. None of them has access control.
const FIRST_SEED: u64 = 3;
/// Derives a separate random stream for the damage.
const STREAM: u64 = 0x6461_6d61_6765_0000;
/// The node that keeps backups for a day, and so must never remove one. The others have no minimum age.
pub const RETAINING_NODE: u64 = 3;
/// The minimum interval between two passes of a scrub.
const SCRUB_SECONDS: u64 = 4;
/// The interval between two steps of the damage, in milliseconds.
const STEP_MS: u64 = 50;
/// The mean interval between two random objects being damaged, in milliseconds.
const DAMAGE_MS: u64 = 1_500;
/// The choices for the time until an operator undoes random damage, in milliseconds. Lasting damage blocks deletions.
const UNDO_MS: [u64; 4] = [1_000, 3_000, 8_000, 30_000];
/// The mean interval between two jumps of all clocks, in milliseconds.
const JUMP_MS: u64 = 12_000;
/// The interval between two samples for [`restores`], in milliseconds.
const SAMPLE_MS: u64 = 15_000;
/// The minimum duration of [`Phase::Calm`], in milliseconds.
const CALM_MS: u64 = 8_000;
/// The maximum duration of [`Phase::Absence`], in milliseconds.
const ABSENCE_MS_MAX: u64 = 20_000;
/// The time for which the scenario's damage lasts after [`Phase::Return`], in milliseconds.
const EXPOSURE_MS: u64 = 7_000;

/// The numbers of targets in a run with damage.
#[derive(Debug, Clone, Copy)]
pub struct DamageSettings {
    /// The number of backup targets.
    pub backup_targets: usize,
    /// The number of archive targets.
    pub archive_targets: usize,
}

impl DamageSettings {
    /// Returns the next seed that has damage.
    pub fn seed_after(seed: u64) -> u64 {
        (seed + 1).saturating_sub(FIRST_SEED).next_multiple_of(DAMAGE_EVERY) + FIRST_SEED
    }

    /// Returns the settings of a seed, if it has damage.
    pub fn for_seed(seed: u64) -> Option<Self> {
        let (backup_targets, archive_targets) = [(1, 2), (2, 1), (1, 1), (2, 2)][(seed / DAMAGE_EVERY % 4) as usize];
        (seed % DAMAGE_EVERY == FIRST_SEED).then_some(Self { backup_targets, archive_targets })
    }
}

/// Makes a node scrub often, and keep as few backups as possible.
pub fn configure(config: &mut Config) {
    config.backup.scrub_seconds = SCRUB_SECONDS;
    config.archive.scrub_seconds = SCRUB_SECONDS;
    config.backup.keep_full = 1;
    config.backup.keep_days = (config.node.id == RETAINING_NODE).into();
}

/// The follower that the scenario stops.
#[derive(Debug, Clone, Copy)]
struct AbsentNode {
    /// The index of its host.
    host: usize,
    /// Its last journal segment.
    segment: u64,
    /// Its last log entry.
    entry: Option<LogIndex>,
}

/// The phases of the scenario in which a returning node and an expiring backup have the last copies of a segment.
#[derive(Debug, Clone, Copy)]
enum Phase {
    /// Only random damage occurs.
    Calm,
    /// A follower that has the segment is down until the others have pruned past its journal and its log. No full
    /// backup is requested, so the existing backups stay.
    Absence(AbsentNode),
    /// The segment is damaged in every target, and the follower returns. Full backups resume when all reads of the
    /// segment are stale.
    Return,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum StoreKind {
    Backups,
    Archive,
}

/// Injects the damage of a run.
pub struct DamageInjector {
    backups: Arc<BackupTarget>,
    archiving: Arc<Archiving>,
    random: Rng,
    phase: Phase,
    phase_end_ms: u64,
    /// The time at which the damage to each object is undone.
    undo_ms: BTreeMap<(StoreKind, String), u64>,
    monitors: BTreeMap<u64, SegmentMonitor>,
}

impl DamageInjector {
    /// Creates the injector for a seed.
    pub fn new(seed: u64, backups: Arc<BackupTarget>, archiving: Arc<Archiving>) -> Self {
        Self {
            backups,
            archiving,
            random: Rng::new(seed ^ STREAM),
            phase: Phase::Calm,
            phase_end_ms: CALM_MS,
            undo_ms: BTreeMap::new(),
            monitors: BTreeMap::new(),
        }
    }

    /// Checks the nodes' disks and, while the workload runs, injects what is due. Call it after every step.
    pub fn poll(&mut self, world: &mut World<'_>) {
        let now_ms = world.now_ms();
        if !now_ms.is_multiple_of(STEP_MS) || !world.notes.is_ready() {
            return;
        }
        for host in &world.hosts {
            world.problems.extend(self.monitors.entry(host.id).or_default().poll(host, &self.archiving).err());
        }
        if world.notes.is_stopped() {
            return;
        }
        let due: Vec<_> = self.undo_ms.extract_if(.., |_, undo_ms| *undo_ms <= now_ms).collect();
        for ((store, name), _) in due {
            tracing::info!(name, "damage undone");
            self.store(store).buckets().undo(&name);
        }
        if self.random.below(DAMAGE_MS) < STEP_MS {
            self.damage_random_object(world);
        }
        if self.random.below(JUMP_MS) < STEP_MS {
            world.clocks.jump_together(&world.hosts, &mut self.random);
            self.archiving.count("jumps_of_all_clocks");
        }
        if now_ms.is_multiple_of(SAMPLE_MS) {
            self.backups.add_sample(restores::Sample::new(&self.backups, &self.archiving, None));
        }
        self.advance_scenario(world);
    }

    fn store(&self, kind: StoreKind) -> &ObjectStore {
        match kind {
            StoreKind::Backups => &self.backups.store,
            StoreKind::Archive => &self.archiving.store,
        }
    }

    fn damage_random_object(&mut self, world: &World<'_>) {
        let store = if self.random.chance(35) { StoreKind::Backups } else { StoreKind::Archive };
        let mut names = match store {
            StoreKind::Backups => self.backups.store.buckets().names(""),
            StoreKind::Archive => self.archiving.volumes().iter().flat_map(|it| self.archiving.objects(it)).collect(),
        };
        names.retain(|name| self.store(store).buckets().is_intact(name));
        if matches!(self.phase, Phase::Absence(_)) {
            let required = self.required_for_pruning(world);
            names.retain(|name| !required.contains(name));
        }
        if names.is_empty() {
            return;
        }
        let name = self.random.pick(&names);
        let kind = *self.random.pick(&DamageKind::ALL);
        let for_ms = *self.random.pick(&UNDO_MS);
        let is_total = self.random.chance(40);
        self.damage(store, name, kind, is_total, for_ms);
    }

    /// Returns the archived objects whose damage would keep a running node from uploading or pruning.
    fn required_for_pruning(&self, world: &World<'_>) -> Vec<String> {
        let running = world.hosts.iter().filter(|host| host.replica().is_some());
        let first = running.map(|host| host.disk.first_segment()).min().unwrap_or(0);
        let volumes = self.archiving.volumes().into_iter().filter(|volume| volume.end_segment >= first);
        volumes.flat_map(|volume| self.archiving.objects(&volume)).collect()
    }

    /// Damages every copy of an object if `is_total`, and otherwise one.
    fn damage(&mut self, store: StoreKind, name: &str, kind: DamageKind, is_total: bool, for_ms: u64) {
        self.archiving.count("damaged_objects");
        self.undo_ms.insert((store, name.to_owned()), lockstep::elapsed_ms() + for_ms);
        let mut random = Rng::new(self.random.next());
        let mut buckets = self.store(store).buckets();
        let chosen = random.below(buckets.count() as u64) as usize;
        for bucket in (0..buckets.count()).filter(|bucket| is_total || *bucket == chosen) {
            buckets.damage(bucket, name, kind, &mut random);
        }
    }

    fn advance_scenario(&mut self, world: &mut World<'_>) {
        let is_due = world.now_ms() >= self.phase_end_ms;
        match self.phase {
            Phase::Calm if is_due => {
                if let Some(absent) = follower_with_segment(world) {
                    world.crash(absent.host);
                    for name in self.required_for_pruning(world) {
                        self.archiving.store.buckets().undo(&name);
                    }
                    self.enter(Phase::Absence(absent), ABSENCE_MS_MAX);
                }
            }
            Phase::Absence(absent) => {
                let is_overtaken = have_others_pruned(world, absent);
                if is_overtaken {
                    self.archiving.count("returns_after_pruning");
                }
                if is_overtaken || is_due {
                    self.damage_segment(absent.segment);
                    world.start(absent.host);
                    self.enter(Phase::Return, EVIDENCE_MS);
                }
            }
            Phase::Return if is_due => self.enter(Phase::Calm, CALM_MS),
            Phase::Calm | Phase::Return => {}
        }
    }

    fn enter(&mut self, phase: Phase, for_ms: u64) {
        tracing::info!(?phase, "damage scenario");
        self.backups.pause_full_backups(!matches!(phase, Phase::Calm));
        self.phase = phase;
        self.phase_end_ms = lockstep::elapsed_ms() + for_ms;
    }

    fn damage_segment(&mut self, segment: u64) {
        // The scrub soon repairs the other kinds from the backups.
        let kind = if self.random.chance(70) { DamageKind::Denial } else { *self.random.pick(&DamageKind::ALL) };
        for name in self.archiving.segment_objects(segment) {
            self.damage(StoreKind::Archive, &name, kind, true, EVIDENCE_MS + EXPOSURE_MS);
        }
    }
}

/// Returns a running follower that has a journal segment.
fn follower_with_segment(world: &World<'_>) -> Option<AbsentNode> {
    let (_, leader) = world.leader?;
    let members = world.membership.members();
    members.into_iter().filter(|id| *id != leader).find_map(|id| {
        let host = id as usize - 1;
        let segment = *world.hosts[host].disk.segments("journal").last()?;
        Some(AbsentNode { host, segment, entry: world.hosts[host].replica()?.status().last })
    })
}

/// Returns whether the absent node requires a snapshot that replaces its journal, whichever member sends it.
fn have_others_pruned(world: &World<'_>, absent: AbsentNode) -> bool {
    let members = world.membership.members().into_iter().map(|id| id as usize - 1);
    members.filter(|index| *index != absent.host).all(|index| {
        let host = &world.hosts[index];
        // The absent node's journal may end in the segment after its last file.
        host.disk.first_segment() > absent.segment + 1
            && host.replica().is_some_and(|replica| replica.status().purged > absent.entry)
    })
}
