//! Decides whether a session continues from its files or from the cluster.

use std::cmp::Ordering;
use std::ops::RangeInclusive;

use super::record::Commit;
use super::saved::Saved;

/// The copy that has a session's latest state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    /// The files are outdated or empty.
    Cluster,
    /// The files continue the cluster's last save.
    FilesAfterSave,
    /// The cluster has nothing of the files' sequence: they are from an earlier version, or it was restored.
    Files,
}

impl Source {
    /// `since_save` is the time from the last save, or from when the session was forgotten, until now. Files
    /// that `may_be_stale` have lost their last commits in a crash of the host, so their numbers prove nothing.
    pub fn of(files: &Commit, may_be_stale: bool, saved: Option<&Saved>, since_save: RangeInclusive<u64>) -> Self {
        let is_unused = (files.next_incoming, files.next_outgoing) == (1, 1);
        match saved {
            _ if is_unused => Self::Cluster,
            Some(saved) if saved.commit.owner == files.owner => match files.resets.cmp(&saved.commit.resets) {
                Ordering::Greater => Self::Files,
                Ordering::Equal if may_be_stale && saved.end >= saved.commit.next_outgoing => Self::Cluster,
                Ordering::Equal if files.next_outgoing >= saved.end => Self::FilesAfterSave,
                _ => Self::Cluster,
            },
            // A gateway without the files offered a new sequence, which the client did not accept.
            Some(saved) if files.owner == 0 && saved.commit.next_incoming == 1 => Self::Files,
            _ if *since_save.start() == 0 || since_save.contains(&files.claimed_at) => Self::Files,
            _ => Self::Cluster,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn files_count_only_if_nobody_has_used_the_session_since() {
        let files = Commit { next_incoming: 5, next_outgoing: 9, owner: 1, claimed_at: 50, ..Commit::default() };
        let saved =
            |owner, resets, end| Saved { commit: Commit { owner, resets, ..files.state() }, end, ..Saved::default() };
        let of_version_2 = Commit { owner: 0, ..files.state() };
        let refused = Saved { commit: Commit { owner: 2, ..Commit::first() }, ..Saved::default() };
        for (case, files, saved, saved_time, expected) in [
            ("crash", &files, Some(saved(1, 0, 7)), 60, Source::FilesAfterSave),
            ("crash after a save", &files, Some(saved(1, 0, 10)), 60, Source::Cluster),
            ("crash after a reset", &files, Some(saved(1, 1, 2)), 60, Source::Cluster),
            ("another owner since", &files, Some(saved(2, 0, 7)), 60, Source::Cluster),
            ("restore", &files, Some(saved(2, 0, 7)), 40, Source::Files),
            ("forgotten", &files, None, 60, Source::Cluster),
            ("erased", &Commit::first(), Some(saved(1, 0, 7)), 60, Source::Cluster),
            ("migration", &of_version_2, None, 0, Source::Files),
            ("migration after a refused logon", &of_version_2, Some(refused), 60, Source::Files),
            ("interrupted migration", &of_version_2, Some(saved(0, 0, 3)), 60, Source::FilesAfterSave),
            ("migrated elsewhere", &of_version_2, Some(saved(2, 0, 7)), 60, Source::Cluster),
        ] {
            assert_eq!(Source::of(files, false, saved.as_ref(), saved_time..=100), expected, "{case}");
        }
        let after_reboot = |files, saved| Source::of(files, true, Some(&saved), 60..=100);
        assert_eq!(after_reboot(&files, saved(1, 0, 9)), Source::Cluster);
        assert_eq!(after_reboot(&of_version_2, saved(0, 0, 3)), Source::FilesAfterSave);
    }
}
