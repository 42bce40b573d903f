//! The name of a run, which gives its event range and its kind.
//!
//! | File name | Kind |
//! | --- | --- |
//! | `FIRST-LAST-LEVEL.run` | A *full run*, with every entry of its events |
//! | `FIRST-LAST-keys.run` | A *key run*, with only the entries that applying a command needs |
//! | `FIRST-LAST-volume.run` | The full run of an archived volume |

use super::piece::RunMark;
use counterfoil_core::codec::{Encode as _, record};
use counterfoil_core::types::Sequence;

/// The highest level of a merged run. The levels above it denote the other kinds of run.
const MERGED_LEVEL_MAX: u8 = 253;

const VOLUME_LEVEL: u8 = 254;

const KEYS_LEVEL: u8 = 255;

record! {
    /// A run's event range and level, which determine its file name and its content.
    #[derive(Copy, PartialOrd, Ord, Hash)]
    pub struct RunName {
        /// The first sequence covered.
        pub first: Sequence,
        /// The last sequence covered.
        pub last: Sequence,
        /// Zero for a flushed memtable, and one more than the highest level of the inputs for a merged run. Key runs
        /// and the runs of volumes each have a level of their own.
        pub level: u8,
    }
}

impl RunName {
    /// Returns the name of a volume's run.
    #[must_use]
    pub const fn archived(first: Sequence, last: Sequence) -> Self {
        Self { first, last, level: VOLUME_LEVEL }
    }

    /// Returns the name of a key run.
    #[must_use]
    pub const fn key_run(first: Sequence, last: Sequence) -> Self {
        Self { first, last, level: KEYS_LEVEL }
    }

    /// Returns the name of a full run that is merged from runs of at most `level`.
    pub(super) fn merged(first: Sequence, last: Sequence, level: u8) -> Self {
        Self { first, last, level: level.saturating_add(1).min(MERGED_LEVEL_MAX) }
    }

    /// Returns whether this is a key run.
    #[must_use]
    pub const fn is_key_run(&self) -> bool {
        self.level == KEYS_LEVEL
    }

    /// Returns the file name.
    #[must_use]
    pub fn file_name(&self) -> String {
        let level = match self.level {
            KEYS_LEVEL => "keys".to_owned(),
            VOLUME_LEVEL => "volume".to_owned(),
            level => level.to_string(),
        };
        format!("{:020}-{:020}-{level}.run", self.first, self.last)
    }

    /// Returns the checksum seed that distinguishes this run's pieces from those of other runs. See
    /// [`piece`](super::piece).
    #[must_use]
    pub fn mark(&self) -> RunMark {
        crc32c::crc32c(&self.to_bytes())
    }

    /// Parses a run's file name.
    #[must_use]
    pub fn from_file_name(name: &str) -> Option<Self> {
        let mut parts = name.strip_suffix(".run")?.split('-');
        let name = Self {
            first: Sequence(parts.next()?.parse().ok()?),
            last: Sequence(parts.next()?.parse().ok()?),
            level: match parts.next()? {
                "keys" => KEYS_LEVEL,
                "volume" => VOLUME_LEVEL,
                level => level.parse().ok()?,
            },
        };
        (parts.next().is_none() && name.first <= name.last).then_some(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_reads_back() {
        let (first, last) = (Sequence(1), Sequence(u64::MAX));
        for name in [RunName::merged(first, last, 2), RunName::key_run(first, last), RunName::archived(first, last)] {
            assert_eq!(RunName::from_file_name(&name.file_name()), Some(name));
            assert_eq!(name.is_key_run(), name.file_name().ends_with("-keys.run"));
        }
        assert_eq!(RunName::from_file_name("7-6-0.run"), None);
        assert_eq!(RunName::from_file_name("LOCK"), None);
    }
}
