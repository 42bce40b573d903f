//! The ledger's timelines. Each restore and each recovery starts one.

use std::fmt;
use std::str::FromStr;

use counterfoil_client::{Client, ClientError, api};
use serde::{Deserialize, Serialize};

/// A branch of the ledger's history: the stored form of [`api::Timeline`].
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Timeline {
    /// The id, in hexadecimal.
    pub timeline_id: String,
    /// The last event that this timeline shares with the previous one.
    pub fork_sequence: u64,
    /// The ledger id of the cluster that runs or ran this timeline.
    pub ledger_id: String,
    /// The first event whose time the restore set back, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_retimed_sequence: Option<u64>,
}

impl From<api::Timeline> for Timeline {
    fn from(it: api::Timeline) -> Self {
        Self {
            timeline_id: it.timeline_id,
            fork_sequence: it.fork_sequence,
            ledger_id: it.ledger_id,
            first_retimed_sequence: it.first_retimed_sequence,
        }
    }
}

impl From<Timeline> for api::Timeline {
    fn from(it: Timeline) -> Self {
        Self {
            timeline_id: it.timeline_id,
            fork_sequence: it.fork_sequence,
            ledger_id: it.ledger_id,
            first_retimed_sequence: it.first_retimed_sequence,
        }
    }
}

/// The cluster's timelines, and how they relate to an export.
#[derive(Debug, Default)]
pub struct Ancestry {
    /// Oldest first. Empty if the ledger has no events.
    pub timelines: Vec<Timeline>,
    /// The last event that the ledger shares with the export's timelines, or `None` if they are unrelated.
    pub shared_sequence: Option<u64>,
}

impl Ancestry {
    pub async fn query(client: &Client, known: &[Timeline]) -> Result<Self, ClientError> {
        let known = known.iter().cloned().map(Into::into).collect();
        let response = client.get_ancestry(api::GetAncestryRequest { known }).await?;
        let timelines = response.timelines.into_iter().map(Into::into).collect();
        Ok(Self { timelines, shared_sequence: response.shared_sequence })
    }
}

/// Returns the first event whose time was set back in only one of two related histories.
pub fn first_retimed(exported: &[Timeline], current: &[Timeline]) -> Option<u64> {
    let common = match exported {
        // A cursor of version 0.2.0 has only a ledger id.
        [only] if only.timeline_id.is_empty() => current.iter().position(|it| it.ledger_id == only.ledger_id)? + 1,
        _ => exported.iter().zip(current).take_while(|(old, new)| old.timeline_id == new.timeline_id).count(),
    };
    exported.iter().skip(common).chain(current.iter().skip(common)).filter_map(|it| it.first_retimed_sequence).min()
}

/// Where a restored ledger leaves an export's history, written as `SEQUENCE@TIMELINE`. The timeline limits an
/// operator's consent to one restore: a second restore of the same backup has the same sequence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ForkPoint {
    /// The last event that the export and the ledger share.
    pub sequence: u64,
    /// The ledger's current timeline.
    pub timeline_id: String,
}

impl fmt::Display for ForkPoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}", self.sequence, self.timeline_id)
    }
}

impl FromStr for ForkPoint {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        const EXPECTED: &str = "expected SEQUENCE@TIMELINE; run the exporter without this option to see the value";
        let (sequence, timeline_id) = text.split_once('@').ok_or(EXPECTED)?;
        if timeline_id.is_empty() || !timeline_id.bytes().all(|digit| digit.is_ascii_hexdigit()) {
            return Err(EXPECTED);
        }
        Ok(Self { sequence: sequence.parse().map_err(|_| EXPECTED)?, timeline_id: timeline_id.to_ascii_lowercase() })
    }
}
