//! Selects the backups needed to restore a point: the newest image (state snapshot) before that point, the journal up
//! to that image, and the journal and log after the image.
//!
//! Each backup holds a range of one history, and the ranges may overlap. The chain of backups for a restore is
//! therefore not found by following parent links. It is built greedily: each step takes the available range that
//! reaches furthest. If a backup is lost, overlapping backups can then replace it.

use std::collections::{BTreeMap, BTreeSet};

use super::BackupError;
use super::base::Base;
use super::manifest::{ImageFacts, Kind, LogPosition, Manifest, Mark, Part, PartKind};
use counterfoil_core::types::{LogIndex, Sequence, Timestamp};

/// The requested restore point.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Goal {
    /// The end of the newest backup.
    Newest,
    /// The end of this backup.
    Backup(String),
    /// Just after the command that produced this event, or after its whole linked chain. If the event is an expiry,
    /// just after all expirations of the same log entry.
    Sequence(Sequence),
    /// Just after the last event at or before this time.
    Time(Timestamp),
}

impl std::fmt::Display for Goal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Newest => write!(f, "the newest point"),
            Self::Backup(id) => write!(f, "the end of backup {id}"),
            Self::Sequence(sequence) => write!(f, "event {sequence}"),
            Self::Time(time) => write!(f, "the time {}", super::time_text(*time)),
        }
    }
}

/// The backups that a restore reads, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan<'a> {
    /// The backup whose image the restore starts from, or `None` to start from an empty ledger.
    pub image: Option<&'a Manifest>,
    /// The point after which the restored journal starts, or `None` if the restore needs no archive.
    pub base: Option<&'a Base>,
    /// The backups that provide the command ids up to the base, or `None` if only the archive has them.
    pub keys: Option<Vec<&'a Manifest>>,
    /// All backups, including damaged ones, any of which may replace a part with command ids.
    pub all: &'a [Manifest],
    /// The [accepted losses](Manifest::lost) of the newest backup.
    pub lost: &'a [(u64, Vec<u32>)],
    /// The backups that provide the journal from the base up to the image.
    pub journal: Vec<&'a Manifest>,
    /// The backups that provide the log after the image.
    pub log: Vec<&'a Manifest>,
    /// The point after which replayed records are compared with the backups'. It is the image, unless part of the
    /// journal is damaged. The log reproduces that part, and the state's digest verifies it.
    pub records_after: Mark,
    /// The backups that provide the journal from there on.
    pub records: Vec<&'a Manifest>,
    /// The point at which the restore stops.
    pub until: Until,
    /// The end of the range that the selected backups must cover.
    pub end: Mark,
}

/// The point at which a restore stops.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Until {
    /// After this entry.
    Entry(LogIndex),
    /// After the command, linked chain or group of expirations that produced this event (see [`Goal::Sequence`]).
    Sequence(Sequence),
    /// Before the first record later than this time.
    Time(Timestamp),
}

impl Until {
    /// Returns whether the restored ledger has everything up to `at`.
    pub(super) fn includes(self, at: &Mark) -> bool {
        match self {
            Self::Entry(index) => at.next_index().0 <= index.0 + 1,
            Self::Sequence(sequence) => at.sequence() <= sequence,
            Self::Time(time) => at.time() <= time,
        }
    }
}

impl<'a> Plan<'a> {
    /// Returns the distinct backups that the plan reads.
    #[must_use]
    pub fn backups(&self) -> Vec<&'a Manifest> {
        let all = self
            .image
            .iter()
            .chain(self.keys.iter().flatten())
            .chain(&self.journal)
            .chain(&self.log)
            .chain(&self.records);
        let by_id: BTreeMap<&str, &'a Manifest> = all.map(|manifest| (manifest.id.as_str(), *manifest)).collect();
        by_id.into_values().collect()
    }

    /// Returns the point at which replay starts.
    #[must_use]
    pub fn start(&self) -> Mark {
        self.image.and_then(|manifest| manifest.image.as_ref()).map_or_else(Mark::default, |image| image.at)
    }

    /// Returns the total size in bytes of the plan's backups, including parts that the restore does not read.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.backups().iter().map(|manifest| manifest.bytes()).sum()
    }
}

/// Selects the fewest ranges that cover `start` to `end`, extending as little as possible past `end`. If the ranges
/// leave a gap, returns the start of the gap as the error.
fn cover<'a>(pieces: &[(u64, u64, &'a Manifest)], start: u64, end: u64) -> Result<Vec<&'a Manifest>, u64> {
    let mut chosen = Vec::new();
    let mut at = start;
    while at < end {
        let next = pieces
            .iter()
            .filter(|(after, upto, _)| *after <= at && *upto > at)
            .max_by_key(|(_, upto, _)| (*upto.min(&end), std::cmp::Reverse(*upto)));
        let Some((_, upto, manifest)) = next else { return Err(at) };
        chosen.push(*manifest);
        at = *upto;
    }
    Ok(chosen)
}

/// The complete backups of one timeline.
#[derive(Debug, Clone, Default)]
pub struct Catalogue {
    /// The backups, sorted by end position.
    pub backups: Vec<Manifest>,
}

impl Catalogue {
    /// Creates a catalogue by sorting the backups.
    #[must_use]
    pub fn new(mut backups: Vec<Manifest>) -> Self {
        backups.sort_by(|one, other| (one.end.next_index(), &one.id).cmp(&(other.end.next_index(), &other.id)));
        Self { backups }
    }

    /// Returns the backup that ends last.
    #[must_use]
    pub fn newest(&self) -> Option<&Manifest> {
        self.backups.last()
    }

    /// Returns the full backup that ends last.
    #[must_use]
    pub fn newest_full(&self) -> Option<&Manifest> {
        self.backups.iter().rfind(|manifest| manifest.kind == Kind::Full)
    }

    /// Returns the backup with this id.
    #[must_use]
    pub fn find(&self, id: &str) -> Option<&Manifest> {
        self.backups.iter().find(|manifest| manifest.id == id)
    }

    /// Returns a copy without the given backup.
    #[must_use]
    pub fn without(&self, id: &str) -> Self {
        Self { backups: self.backups.iter().filter(|manifest| manifest.id != id).cloned().collect() }
    }

    /// Returns a copy that lacks the part with this object name, and the earlier parts of its type in its backup.
    /// Returns `None` if there is no such part.
    #[must_use]
    pub fn without_part(&self, object: &str) -> Option<Self> {
        let mut copy = self.clone();
        let manifest = copy.backups.iter_mut().find(|it| object.split('/').nth(1) == Some(it.id.as_str()))?;
        let Part { holds, last, .. } = *manifest.parts.iter().find(|part| manifest.part_object(part) == object)?;
        match holds {
            PartKind::Image => manifest.image = None,
            PartKind::Keys => manifest.keys_after = None,
            PartKind::Journal => manifest.journal_after = last,
            PartKind::Log => manifest.log_after.entry = Some(LogPosition { term: 0, index: last }),
        }
        manifest.parts.retain(|part| part.holds != holds || part.first > last);
        Some(copy)
    }

    /// Returns a copy in which this backup has no image.
    #[must_use]
    pub fn without_image(&self, backup: &Manifest) -> Self {
        let mut backups = self.without(&backup.id).backups;
        backups.push(Manifest { image: None, ..backup.clone() });
        Self::new(backups)
    }

    /// Returns whether the newest full backup, or a later one, depends on the archive for command ids.
    #[must_use]
    pub fn lacks_command_ids(&self) -> bool {
        let newest_full = self.backups.iter().rposition(|manifest| manifest.kind == Kind::Full);
        self.backups[newest_full.unwrap_or(0)..].iter().any(|it| self.keys_for(it.base.as_ref(), Some(it)).is_none())
    }

    /// Returns a copy whose plans do not rely on the archive for this event or later ones.
    #[must_use]
    pub fn without_archive_from(&self, event: Sequence) -> Self {
        let mut copy = self.clone();
        for manifest in &mut copy.backups {
            manifest.base.take_if(|base| base.sequence >= event.0);
        }
        copy
    }

    /// Returns the full and differential backups that can replace the parent of an incremental backup, newest first.
    ///
    /// Incremental backups keep running while a full or differential backup is written and verified, so it can happen
    /// that no incremental backup names that backup as its parent. That backup can still serve as the parent of the
    /// incremental backup whose range contains its end, because there is no gap between the two.
    pub fn parent_substitutes<'a>(&'a self, child: &'a Manifest) -> impl Iterator<Item = &'a Manifest> {
        fn order(manifest: &Manifest) -> (LogIndex, &str) {
            (manifest.end.next_index(), &manifest.id)
        }
        let before = match child.kind {
            Kind::Incremental => self.backups.partition_point(|other| order(other) < order(child)),
            Kind::Full | Kind::Differential => 0,
        };
        let is_continued = |other: &&Manifest| {
            other.end.next_index() >= child.log_after.next_index() && other.end.sequence >= child.journal_after
        };
        self.backups[..before].iter().rev().take_while(is_continued).filter(|other| other.kind != Kind::Incremental)
    }

    /// Returns the id of each missing parent backup, with the backup that depends on it. A missing parent was lost,
    /// because retention removes a parent before its child only if the parent has a substitute.
    pub fn missing(&self) -> impl Iterator<Item = (&str, &Manifest)> {
        let ids: BTreeSet<&str> = self.backups.iter().map(|manifest| manifest.id.as_str()).collect();
        self.backups.iter().filter_map(move |manifest| {
            let parent = manifest.parent.as_deref()?;
            let is_missing = !ids.contains(parent) && self.parent_substitutes(manifest).next().is_none();
            is_missing.then_some((parent, manifest))
        })
    }

    pub(super) fn log_pieces(&self) -> Vec<(u64, u64, &Manifest)> {
        let piece = |manifest: &'_ Manifest| (manifest.log_after.next_index().0, manifest.end.next_index().0);
        self.backups.iter().map(|manifest| (piece(manifest).0, piece(manifest).1, manifest)).collect()
    }

    pub(super) fn journal_pieces(&self) -> Vec<(u64, u64, &Manifest)> {
        self.backups.iter().map(|manifest| (manifest.journal_after, manifest.end.sequence, manifest)).collect()
    }

    /// Returns a backup that has the event after this one.
    pub(super) fn journal_after(&self, event: Sequence) -> Option<&Manifest> {
        self.backups.iter().rfind(|manifest| (manifest.journal_after..manifest.end.sequence).contains(&event.0))
    }

    /// Returns the bases that a restore from the image at `start` can use, the better one first.
    ///
    /// A differential backup may come from a node that has pruned less than the node that made its parent. No backup
    /// may then hold the journal right after the image's own base. The latest base of an older image is valid too,
    /// because the archive horizon never moves back.
    pub(super) fn bases<'a>(&'a self, image: Option<&'a Manifest>, start: Mark) -> [Option<&'a Base>; 2] {
        let inherited = self.images_up_to(start).filter_map(|other| other.base.as_ref());
        [image.and_then(|manifest| manifest.base.as_ref()), inherited.max_by_key(|base| base.sequence)]
    }

    fn images_up_to(&self, point: Mark) -> impl Iterator<Item = &Manifest> {
        let is_earlier = move |image: &ImageFacts| image.at.next_index() <= point.next_index();
        self.backups.iter().filter(move |manifest| manifest.image.as_ref().is_some_and(is_earlier))
    }

    /// Returns the backups that have the command ids up to `base`: the one with the image, or earlier ones.
    fn keys_for(&self, base: Option<&Base>, image: Option<&Manifest>) -> Option<Vec<&Manifest>> {
        let Some((base, image)) = base.zip(image) else { return Some(Vec::new()) };
        let earlier = self.backups.iter().filter(|other| other.end.next_index() <= image.end.next_index());
        let pieces = earlier.filter_map(|it| Some((it.keys_after?, it.base.as_ref()?.sequence, it)));
        cover(&pieces.collect::<Vec<_>>(), base.key_horizon, base.sequence).ok()
    }

    /// Builds a plan that reaches the goal.
    ///
    /// # Errors
    /// Returns [`BackupError::NotRestorable`] if the goal is unknown or no chain reaches it.
    pub fn plan(&self, goal: &Goal) -> Result<Plan<'_>, BackupError> {
        self.plan_among(self, goal)
    }

    /// Like [`Self::plan`], where `self` is a subset of `all`. The goal is resolved against `all`, but the plan uses
    /// only backups from `self`.
    ///
    /// # Errors
    /// Same as [`Self::plan`].
    pub fn plan_among<'a>(&'a self, all: &'a Self, goal: &Goal) -> Result<Plan<'a>, BackupError> {
        self.try_plan(all, goal).map(|plan| Plan { all: &all.backups, ..plan }).map_err(|mut reason| {
            for (parent, child) in self.missing() {
                reason +=
                    &format!(", and {}, the parent of {}, is missing or corrupt", Manifest::object(parent), child.id);
            }
            let newest = super::mark_text(self.newest_restorable().as_ref());
            BackupError::NotRestorable { requested: goal.to_string(), reason, newest }
        })
    }

    fn try_plan(&self, all: &Self, goal: &Goal) -> Result<Plan<'_>, String> {
        let entry = |manifest: &Manifest| Until::Entry(LogIndex(manifest.end.next_index().0 - 1));
        match goal {
            Goal::Newest => {
                let newest = all.newest().ok_or_else(|| "there is no backup".to_owned())?;
                self.build_chain(newest.end, entry(newest))
            }
            Goal::Backup(id) => {
                let manifest = all.find(id).ok_or_else(|| format!("there is no backup {id}"))?;
                self.build_chain(manifest.end, entry(manifest))
            }
            Goal::Sequence(sequence) => {
                let ends = all.backups.iter().filter(|manifest| manifest.end.sequence() >= *sequence);
                self.build_first_chain(ends, Until::Sequence(*sequence))
            }
            Goal::Time(time) => {
                let (later, earlier): (Vec<_>, Vec<_>) =
                    all.backups.iter().partition(|manifest| manifest.end.time() >= *time);
                // A backup with an event at or after `time` covers `time`. A backup whose last event is earlier also
                // covers `time` if the backup was requested late enough, because the ledger was then idle in between.
                // Another backup with more events disproves that, whatever a wrong clock has recorded.
                let last = earlier.last().map(|manifest| manifest.end.sequence);
                let quiet =
                    earlier.into_iter().filter(|it| Some(it.end.sequence) == last && it.complete_until() >= *time);
                self.build_first_chain(later.into_iter().chain(quiet), Until::Time(*time))
            }
        }
    }

    /// Tries the backups in `ends` in order, and returns the plan for the first one whose end an unbroken chain of
    /// backups reaches.
    fn build_first_chain<'a>(
        &self,
        ends: impl Iterator<Item = &'a Manifest>,
        until: Until,
    ) -> Result<Plan<'_>, String> {
        let mut reason = "the backups end before the requested point".to_owned();
        for manifest in ends {
            match self.build_chain(manifest.end, until) {
                Ok(plan) => return Ok(plan),
                Err(missing) => reason = missing,
            }
        }
        Err(reason)
    }

    /// Builds a chain that reaches `until`, which must not be after `end`.
    fn build_chain(&self, end: Mark, until: Until) -> Result<Plan<'_>, String> {
        let images = self.backups.iter().rev().filter_map(|manifest| Some((manifest, manifest.image.as_ref()?.at)));
        let mut starts: Vec<(Option<&Manifest>, Mark)> =
            images.filter(|(_, at)| until.includes(at)).map(|(manifest, at)| (Some(manifest), at)).collect();
        // Try the newest image first, because it leaves the least to replay.
        starts.sort_by_key(|(_, at)| std::cmp::Reverse(at.next_index()));
        starts.push((None, Mark::default()));
        let mut reason = None;
        for (image, start) in starts {
            match self.build_chain_from(image, start, end, until) {
                Ok(plan) => return Ok(plan),
                Err(missing) => reason = reason.or(Some(missing)),
            }
        }
        Err(reason.unwrap_or_default())
    }

    fn build_chain_from<'a>(
        &'a self,
        image: Option<&'a Manifest>,
        start: Mark,
        end: Mark,
        until: Until,
    ) -> Result<Plan<'a>, String> {
        let gap = |what: &'static str| move |at: u64| format!("no backup has {what} {at}");
        let (log, journal) = (self.log_pieces(), self.journal_pieces());
        let after = |base: Option<&'a Base>| {
            cover(&journal, base.map_or(0, |base| base.sequence), start.sequence).map(|chosen| (base, chosen))
        };
        let [own, inherited] = self.bases(image, start);
        let covered = after(own).or_else(|_| after(inherited));
        let (base, before_image) = covered.map_err(|at| gap("event")(at + 1))?;
        let log = cover(&log, start.next_index().0, end.next_index().0).map_err(gap("log entry"))?;
        let records_from = |after: Mark| cover(&journal, after.sequence, end.sequence).map(|chosen| (after, chosen));
        let last_end = log.iter().map(|manifest| manifest.end).chain([end]).rfind(|end| until.includes(end));
        let records = records_from(start).or_else(|_| records_from(last_end.unwrap_or(start)));
        let (records_after, records) = records.map_err(|at| gap("event")(at + 1))?;
        Ok(Plan {
            image,
            base,
            keys: self.keys_for(base, image),
            lost: self.newest().map_or(&[], |newest| &newest.lost),
            journal: before_image,
            log,
            records_after,
            records,
            all: &self.backups,
            until,
            end,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::manifest::sample;
    use super::*;

    fn mark(index: u64) -> Mark {
        Mark { entry: Some(LogPosition { term: 1, index }), sequence: 10 * index, time: 100 * index }
    }

    fn backup(id: &str, image: Option<u64>, after: Option<u64>, journal_after: u64, end: u64) -> Manifest {
        let facts = |index| ImageFacts { at: mark(index), digest: String::new(), records: 0, bytes: 0 };
        Manifest {
            image: image.map(facts),
            log_after: after.map_or_else(Mark::default, mark),
            journal_after,
            end: mark(end),
            ..sample(id)
        }
    }

    /// Returns two full backups with three incremental backups between them, and a differential backup that covers the
    /// first two incremental backups.
    fn catalogue() -> Catalogue {
        Catalogue::new(vec![
            backup("full-1", Some(8), Some(8), 0, 10),
            backup("inc-1", None, Some(10), 100, 20),
            backup("inc-2", None, Some(20), 200, 30),
            backup("diff", None, Some(10), 100, 30),
            backup("inc-3", None, Some(30), 300, 40),
            backup("full-2", Some(45), Some(40), 0, 50),
        ])
    }

    fn ids(manifests: &[&Manifest]) -> Vec<String> {
        manifests.iter().map(|manifest| manifest.id.clone()).collect()
    }

    #[test]
    fn the_ranges_are_exactly_the_points_that_have_a_plan() {
        let all = catalogue().backups;
        for subset in 0..1 << all.len() {
            let chosen = all.iter().enumerate().filter(|(bit, _)| subset >> bit & 1 == 1);
            let catalogue = Catalogue::new(chosen.map(|(_, manifest)| manifest.clone()).collect());
            let ranges = catalogue.ranges();
            for event in (5..=505).step_by(5) {
                let is_listed = ranges.iter().any(|it| (it.first.sequence..=it.last.sequence).contains(&event));
                assert_eq!(is_listed, catalogue.plan(&Goal::Sequence(Sequence(event))).is_ok(), "{subset:b} {event}");
            }
        }
    }

    #[test]
    fn a_backup_that_is_dated_in_the_future_does_not_hide_later_events() {
        let future = backup("21000101T000000000Z-full-n1-0", None, None, 0, 10);
        let correct = backup("20260101T000000000Z-incremental-n1-0", None, Some(10), 100, 20);
        let catalogue = Catalogue::new(vec![future, correct]);
        assert_eq!(catalogue.plan(&Goal::Time(Timestamp(9_000))).expect("exists").end, mark(20));
    }

    #[test]
    fn a_plan_uses_the_fewest_backups() {
        let catalogue = catalogue();
        let plan = catalogue.plan(&Goal::Sequence(Sequence(305))).expect("exists");
        assert_eq!(plan.image.map(|manifest| manifest.id.as_str()), Some("full-1"));
        assert_eq!(ids(&plan.journal), ["full-1"]);
        assert_eq!(ids(&plan.log), ["full-1", "diff", "inc-3"]);
        let newest = catalogue.plan(&Goal::Newest).expect("exists");
        assert_eq!((ids(&newest.log), newest.start()), (vec!["full-2".to_owned()], mark(45)));
        let between = catalogue.plan(&Goal::Time(Timestamp(4_200))).expect("exists");
        assert_eq!(ids(&between.log), ["full-1", "diff", "inc-3", "full-2"], "the newer image is after the goal");
    }

    #[test]
    fn a_lost_backup_is_substituted_or_reported() {
        let catalogue = catalogue();
        let detour = catalogue.without("diff");
        let plan = detour.plan(&Goal::Sequence(Sequence(305))).expect("another chain exists");
        assert_eq!(ids(&plan.log), ["full-1", "inc-1", "inc-2", "inc-3"]);
        let broken = detour.without("inc-2");
        let error = broken.plan(&Goal::Sequence(Sequence(305))).expect_err("a gap").to_string();
        assert!(error.contains("no backup has log entry 21"), "{error}");
        assert!(error.contains("event 500"), "the newest restorable point: {error}");
        let before = catalogue.plan(&Goal::Sequence(Sequence(70))).expect_err("before the image").to_string();
        assert!(before.contains("no backup has log entry 0"), "{before}");
        let past = catalogue.without("inc-1").without("diff");
        let missing = past.plan_among(&catalogue, &Goal::Sequence(Sequence(150))).expect_err("a gap").to_string();
        assert!(missing.contains("no backup has log entry 11"), "{missing}");
        let another = catalogue.without("inc-1");
        let plan = another.plan_among(&catalogue, &Goal::Backup("inc-1".to_owned())).expect("another backup covers it");
        assert_eq!((ids(&plan.log), plan.end), (vec!["full-1".to_owned(), "diff".to_owned()], mark(20)));
        let following = catalogue.plan(&Goal::Time(Timestamp(5_001))).expect_err("after the end").to_string();
        assert!(following.contains("end before the requested point"), "{following}");
        assert!(Catalogue::default().plan(&Goal::Newest).is_err());
        assert!(catalogue.plan(&Goal::Backup("none".to_owned())).is_err());
    }

    #[test]
    fn an_image_without_a_base_inherits_one_only_if_the_journal_is_incomplete() {
        let volume = counterfoil_core::archive::Volume { last: Sequence(50), ..Default::default() };
        let base = Base::new(&volume, Sequence(0));
        let full = Manifest { base: Some(base.clone()), ..backup("full", Some(8), Some(8), 50, 10) };
        let differential = Catalogue::new(vec![full.clone(), backup("diff", Some(15), Some(15), 100, 20)]);
        let plan = differential.plan(&Goal::Newest).expect("exists");
        assert_eq!((plan.start(), plan.base), (mark(15), Some(&base)));
        assert_eq!(ids(&plan.journal), ["full", "diff"]);
        let complete = Catalogue::new(vec![full, backup("unpruned", Some(15), Some(15), 0, 20)]);
        assert_eq!(complete.plan(&Goal::Newest).expect("exists").base, None);
    }

    /// The ledger is idle for an hour, and then a backup is taken.
    #[test]
    fn an_idle_period_is_restorable_up_to_the_backup_start() {
        let (hour, nanos) = (3_600_000, 1_000_000);
        let id = super::super::new_id(Kind::Full, crate::identity::NodeId(1), 2 * hour);
        let quiet = Manifest { id, end: Mark { time: hour * nanos, ..mark(10) }, ..backup("x", None, None, 0, 10) };
        let catalogue = Catalogue::new(vec![quiet]);
        let plan = |ms: u64| catalogue.plan(&Goal::Time(Timestamp(ms * nanos))).map(|plan| plan.until);
        assert_eq!(plan(hour + 60_000).ok(), Some(Until::Time(Timestamp((hour + 60_000) * nanos))));
        assert!(plan(2 * hour - 60_000).is_ok());
        let following = plan(2 * hour).expect_err("a command may have been in flight").to_string();
        assert!(following.contains("end before the requested point"), "{following}");
    }
}
