//! The state of the archive: its volumes, the horizons and the key window. Also the forks of the history.
//!
//! Each volume is stored under its own piece key (see `pieces.rs`), so adding a volume changes two state records,
//! regardless of the number of volumes.

use std::time::Duration;

use super::composition::{LedgerOf, Parts};
use super::context::Context;
use super::invariants::{BrokenInvariant, ensure};
use super::piece_key::{PieceKey, RetentionKey};
use super::rows::read_value;
use crate::archive_records::{AcceptedLoss, EventRange, Fork, Horizons, Timeline, Volume};
use crate::codec::record;
use crate::command::SetKeyWindow;
use crate::event::EventBody;
use crate::header::HEADER_SLOT;
use crate::rejection::Rejection;
use crate::types::Sequence;

/// The replicated state of the archive.
#[derive(Debug, Default)]
pub struct ArchiveState {
    pub volumes: Vec<Volume>,
    pub retention: Retention,
    pub lost: Vec<AcceptedLoss>,
    pub forks: Vec<Fork>,
}

record! {
    /// The limits of the history that commands see. The state stores them only if they differ from the default.
    #[derive(Copy, Default)]
    pub struct Retention {
        /// The horizons.
        pub horizons: Horizons,
        /// The key window in seconds, or `None` if it is unlimited.
        pub key_window: Option<u32>,
    }
}

impl Volume {
    /// Returns whether the volume is not empty and starts where `previous` ends, or at the start of the journal.
    fn continues(&self, previous: Option<&Self>) -> bool {
        let (segment, last) = previous.map_or((0, Sequence(0)), |it| (it.end_segment, it.last));
        (self.first_segment, self.first.0.checked_sub(1)) == (segment, Some(last.0))
            && self.first_segment < self.end_segment
            && self.first <= self.last
    }
}

impl<P: Parts> LedgerOf<P> {
    /// Returns the archive's volumes, oldest first. They cover the journal from its start, without gaps.
    #[must_use]
    pub fn volumes(&self) -> &[Volume] {
        &self.archive.volumes
    }

    /// Returns the losses that an operator has accepted, oldest first.
    #[must_use]
    pub fn lost_volumes(&self) -> &[AcceptedLoss] {
        &self.archive.lost
    }

    /// Returns the start of each timeline but the original one, oldest first.
    #[must_use]
    pub fn forks(&self) -> &[Fork] {
        &self.archive.forks
    }

    /// Returns the horizons: the sequences up to which history is hidden from commands.
    #[must_use]
    pub const fn horizons(&self) -> Horizons {
        self.archive.retention.horizons
    }

    /// Returns the minimum time for which a command's id stays in use, or `None` if ids stay in use permanently.
    #[must_use]
    pub fn key_window(&self) -> Option<Duration> {
        self.archive.retention.key_window.map(|seconds| Duration::from_secs(seconds.into()))
    }

    #[allow(clippy::unnecessary_wraps, reason = "every command's handler returns a result")]
    pub(crate) fn set_key_window(&mut self, set: SetKeyWindow, cx: &mut Context<'_>) -> Result<(), Rejection> {
        self.set_retention(Retention { key_window: set.seconds, ..self.archive.retention });
        self.emit(EventBody::KeyWindowSet(set), cx);
        Ok(())
    }

    /// Appends the volume if it follows the last one, and returns whether it does.
    pub(crate) fn add_volume(&mut self, volume: &Volume) -> bool {
        let is_next = volume.continues(self.volumes().last()) && volume.last <= self.sequence();
        if is_next {
            self.put_pieces(PieceKey::Volume(volume.first), Some(volume));
            self.archive.volumes.push(*volume);
        }
        is_next
    }

    pub(crate) fn add_lost_volume(&mut self, volume: &Volume) {
        if self.add_volume(volume) {
            self.accept_loss(&AcceptedLoss::whole(volume.events()));
            let horizons = Horizons { records: volume.last, ..self.horizons() };
            self.set_retention(Retention { horizons, ..self.archive.retention });
        }
    }

    pub(crate) fn accept_loss(&mut self, loss: &AcceptedLoss) {
        if !self.is_volume(loss.events) {
            return;
        }
        let stored = Some(loss).filter(|loss| !loss.bitmap.is_empty());
        self.put_pieces(PieceKey::LostVolume(loss.events.first), stored);
        self.archive.lost.retain(|other| other.events != loss.events);
        self.archive.lost.extend(stored.cloned());
        self.archive.lost.sort_by_key(|other| other.events.first);
    }

    fn is_volume(&self, events: EventRange) -> bool {
        self.volume_ending_at(events.last).is_some_and(|volume| volume.events() == events)
    }

    fn may_advance_to(&self, to: Horizons) -> bool {
        let from = self.horizons();
        let is_outside_window = |volume: &Volume| {
            let age = Duration::from_nanos(self.header.time.0.saturating_sub(volume.last_time.0));
            self.key_window().is_some_and(|window| age >= window)
        };
        to.records >= from.records
            && to.keys >= from.keys
            && self.are_valid(to)
            && (to.keys == from.keys || self.volume_ending_at(to.keys).is_some_and(is_outside_window))
    }

    fn are_valid(&self, Horizons { records, keys }: Horizons) -> bool {
        let is_boundary = |event| event == Sequence(0) || self.volume_ending_at(event).is_some();
        keys <= records && is_boundary(records) && is_boundary(keys)
    }

    fn volume_ending_at(&self, last: Sequence) -> Option<&Volume> {
        let volumes = self.volumes();
        volumes.binary_search_by_key(&last, |volume| volume.last).ok().map(|index| &volumes[index])
    }

    fn set_retention(&mut self, retention: Retention) {
        self.archive.retention = retention;
        let stored = Some(&retention).filter(|it| **it != Retention::default());
        self.put_pieces(PieceKey::Retention(RetentionKey {}), stored);
    }

    pub(crate) fn check_archive(&self) -> Result<(), BrokenInvariant> {
        let mut previous = None;
        for volume in self.volumes() {
            let is_valid = volume.continues(previous) && volume.last <= self.sequence();
            ensure!(
                is_valid,
                Header,
                HEADER_SLOT,
                "the volume that starts at event {} has an invalid range",
                volume.first
            );
            previous = Some(volume);
        }
        ensure!(self.are_valid(self.horizons()), Header, HEADER_SLOT, "a horizon is not the end of a volume");
        for lost in self.lost_volumes().iter().map(|loss| loss.events) {
            ensure!(self.is_volume(lost), Header, HEADER_SLOT, "the lost {lost} are not a volume");
        }
        let fork_points = self.forks().iter().map(|fork| fork.sequence).chain([self.sequence()]);
        ensure!(fork_points.is_sorted(), Header, HEADER_SLOT, "the timelines are out of order");
        Ok(())
    }

    /// Starts a timeline, and returns whether it is new.
    pub(crate) fn fork(&mut self, timeline: Timeline) -> bool {
        let is_new = self.forks().iter().all(|fork| fork.timeline.id != timeline.id);
        if is_new {
            let fork = Fork { timeline, sequence: self.sequence() };
            self.put_pieces(PieceKey::Fork(self.forks().len() as u32), Some(&fork));
            self.archive.forks.push(fork);
        }
        is_new
    }

    /// Moves the horizons if that is valid, and returns whether it is.
    pub(crate) fn advance_horizons(&mut self, horizons: Horizons) -> bool {
        let is_valid = self.may_advance_to(horizons);
        if is_valid {
            self.set_retention(Retention { horizons, ..self.archive.retention });
        }
        is_valid
    }

    /// Restores one stored value of the archive. Values are restored in the order of their keys.
    pub(crate) fn restore_archive_piece(&mut self, key: PieceKey, bytes: &[u8]) -> Result<(), String> {
        match key {
            PieceKey::Volume(_) => self.archive.volumes.push(read_value(bytes)?),
            PieceKey::Retention(_) => self.archive.retention = read_value(bytes)?,
            PieceKey::LostVolume(_) => self.archive.lost.push(read_value(bytes)?),
            PieceKey::Fork(_) => self.archive.forks.push(read_value(bytes)?),
            _ => unreachable!("{key:?} is not a key of the archive"),
        }
        Ok(())
    }
}
