//! What a node knows of its cluster beyond its own status: what the other members say, and who led before it started.
//!
//! The node gathers it, once for all readers. It is shown to whoever may ask for the status, which they could ask of each node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use counterfoil_proto::v1 as pb;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, timeout};

/// Terms that are remembered; the oldest goes first.
const TERMS_MAX: usize = 1_024;
/// An older survey says nothing of now.
const AGE_MAX: Duration = Duration::from_secs(4);
/// How long a page waits for a new one.
const WAIT: Duration = Duration::from_millis(1_200);

/// What was gathered last.
#[derive(Debug, Clone, Default)]
pub struct Survey {
    /// When the others were asked, if they were.
    pub at: Option<Instant>,
    /// The status of each other member that answered.
    pub others: Vec<pb::GetStatusResponse>,
    /// Who led, oldest first.
    pub terms: Vec<pb::TermLeader>,
}

impl Survey {
    fn is_recent(&self) -> bool {
        self.at.is_some_and(|at| at.elapsed() <= AGE_MAX)
    }
}

/// Where surveys come from. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Surveys {
    /// Told when a page would like another one.
    pub wanted: Arc<Notify>,
    /// The last one.
    pub last: watch::Receiver<Survey>,
}

impl Surveys {
    /// The last survey. A page that goes on keeps it recent, so that it never waits for a member that hangs.
    pub(crate) async fn recent(&self) -> Survey {
        self.wanted.notify_one();
        let mut last = self.last.clone();
        let is_recent = timeout(WAIT, last.wait_for(Survey::is_recent)).await.is_ok_and(|seen| seen.is_ok());
        let survey = last.borrow().clone();
        if is_recent { survey } else { Survey { others: Vec::new(), ..survey } }
    }
}

/// Each term once, oldest first: from when anybody first knew its leader until anybody last did.
#[must_use]
pub fn merge_terms(seen: impl IntoIterator<Item = pb::TermLeader>) -> Vec<pb::TermLeader> {
    let mut terms = BTreeMap::new();
    for seen in seen {
        let term = terms.entry(seen.term).or_insert(seen);
        (term.from_ms, term.until_ms) = (term.from_ms.min(seen.from_ms), term.until_ms.max(seen.until_ms));
    }
    let too_many = terms.len().saturating_sub(TERMS_MAX);
    terms.into_values().skip(too_many).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_term_lasts_as_long_as_anybody_knew_it() {
        let term = |term, from_ms, until_ms| pb::TermLeader { term, node_id: term % 3, from_ms, until_ms };
        let merged = merge_terms([term(4, 70, 90), term(1, 10, 20), term(4, 50, 60), term(1, 11, 40)]);
        assert_eq!(merged, [term(1, 10, 40), term(4, 50, 90)]);
        let many = merge_terms((0..2_000).map(|number| term(number, number, number)));
        assert_eq!((many.len(), many.last().map(|it| it.term)), (TERMS_MAX, Some(1_999)));
    }
}
