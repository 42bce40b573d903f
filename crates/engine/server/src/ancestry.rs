//! The ledger's timelines as clients see them, and the history that two lists of timelines have in common.

use crate::ledger_id::LedgerId;
use counterfoil_core::archive::Fork;
use counterfoil_core::types::{Sequence, Timestamp};
use counterfoil_proto::v1 as pb;
use counterfoil_store::identity::ClusterId;
use counterfoil_store::timelines::Timelines;

/// Names the original timeline where its id, which derives from the first event, is unknown.
pub const ORIGINAL: &str = "original";

/// The source of a node's timelines. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Ancestry {
    pub cluster: ClusterId,
    pub ledger: LedgerId,
    pub timelines: Timelines,
}

impl Ancestry {
    /// Waits for the first event, and returns the timelines, oldest first. Returns `None` if that event is unreadable.
    pub async fn timelines(&self) -> Option<Vec<pb::Timeline>> {
        let first_time = self.ledger.first_time().await?;
        Some(describe(self.cluster, Some(first_time), &self.timelines.forks()))
    }

    /// Returns the timelines of a ledger that ends at `end`, even if its first event is missing or unreadable.
    pub async fn timelines_at(&self, end: Sequence) -> Vec<pb::Timeline> {
        let first_time = if end == Sequence(0) { None } else { self.ledger.first_time().await };
        describe(self.cluster, first_time, &self.timelines.forks())
    }
}

fn describe(cluster: ClusterId, first_time: Option<Timestamp>, forks: &[Fork]) -> Vec<pb::Timeline> {
    let clusters = forks.iter().map(|fork| ClusterId(fork.timeline.parent_cluster)).chain([cluster]);
    let starts = std::iter::once(None).chain(forks.iter().map(Some));
    let timeline = |(cluster, start): (ClusterId, Option<&Fork>)| {
        let ledger_id = first_time.map_or_else(|| ORIGINAL.to_owned(), |time| cluster.ledger_id(time));
        let timeline_id = start.map_or_else(|| ledger_id.clone(), |fork| format!("{:032x}", fork.timeline.id));
        let first_retimed_sequence = start.and_then(|fork| fork.timeline.first_retimed).map(|first| first.0);
        pb::Timeline {
            timeline_id,
            fork_sequence: start.map_or(0, |fork| fork.sequence.0),
            ledger_id,
            first_retimed_sequence,
        }
    };
    clusters.zip(starts).map(timeline).collect()
}

/// Returns the id of the timeline on which an event occurred.
pub fn timeline_of(timelines: &[pb::Timeline], event: Sequence) -> Option<&str> {
    timelines.iter().rfind(|timeline| timeline.fork_sequence < event.0).map(|timeline| timeline.timeline_id.as_str())
}

/// Returns the last event that a ledger, which ends at `end`, shares with a reader's history.
pub fn shared_sequence(own: &[pb::Timeline], end: Sequence, known: &[pb::Timeline]) -> Option<u64> {
    known.iter().enumerate().rev().find_map(|(index, theirs)| {
        // Several timelines can have one ledger id. The oldest shares the least, so it is the safe choice.
        let own_index = match theirs.timeline_id.is_empty() {
            true => own.iter().position(|ours| ours.ledger_id == theirs.ledger_id),
            false => own.iter().position(|ours| ours.timeline_id == theirs.timeline_id),
        }?;
        let next = own.get(own_index + 1).into_iter().chain(known.get(index + 1));
        Some(next.map(|timeline| timeline.fork_sequence).fold(end.0, u64::min))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::archive::Timeline;

    /// Returns the timelines of cluster 1 after restores at these events. Each restore has the next cluster id.
    fn history(restores: &[u64]) -> Vec<pb::Timeline> {
        let fork = |(parent_cluster, at): (u128, &u64)| Fork {
            timeline: Timeline { id: (*at).into(), parent_cluster, first_retimed: None },
            sequence: Sequence(*at),
        };
        let forks: Vec<Fork> = (1..).zip(restores).map(fork).collect();
        describe(ClusterId(restores.len() as u128 + 1), Some(Timestamp(5)), &forks)
    }

    #[test]
    fn two_histories_share_the_events_before_the_first_fork_that_only_one_has() {
        let cases: [(&[u64], &[u64], u64); 6] = [
            (&[], &[], 99),
            (&[10], &[], 10),
            (&[], &[10], 10),
            (&[10, 20], &[10], 20),
            (&[10, 30], &[10, 20], 20),
            (&[10, 30], &[10, 30], 99),
        ];
        for (own, known, shared) in cases {
            assert_eq!(
                shared_sequence(&history(own), Sequence(99), &history(known)),
                Some(shared),
                "{own:?} {known:?}"
            );
        }
        let shared = |known: &[pb::Timeline]| shared_sequence(&history(&[10]), Sequence(99), known);
        assert_eq!(shared(&describe(ClusterId(1), Some(Timestamp(6)), &[])), None, "another ledger of the same name");
        assert_eq!(shared(&history(&[20])[1..]), None, "another restore under the same name");
        assert_eq!(shared(&[pb::Timeline { timeline_id: String::new(), ..history(&[]).remove(0) }]), Some(10));
    }

    #[test]
    fn an_event_keeps_its_timeline_across_restores() {
        let (before, after) = (history(&[]), history(&[10]));
        assert_eq!(timeline_of(&before, Sequence(10)), timeline_of(&after, Sequence(10)));
        assert_ne!(timeline_of(&before, Sequence(11)), timeline_of(&after, Sequence(11)));
    }
}
