//! Keeps the nodes of different timelines apart. Two restores or recoveries under one name have the same cluster id.
//!
//! A node that is empty, under repair or catching up has applied only a prefix of its cluster's timelines.

use tonic::Status;
use tonic::metadata::MetadataValue;

use crate::transport::wire::Route;
use counterfoil_store::identity::DiskId;

/// The metadata key of a status that refuses a caller from another timeline. Neither node stops.
pub(crate) const OTHER_TIMELINE_METADATA: &str = "counterfoil-other-timeline";

/// Refuses a request from another timeline. `timelines` and `disk` are those of this node.
pub(crate) fn check_timeline(route: &Route, timelines: &[u8], disk: DiskId) -> Result<(), Status> {
    // A sender with fewer timelines that expects another disk here never shared a membership with this node.
    let may_lag = timelines.starts_with(&route.timelines) && route.target_disk.is_none_or(|expected| expected == disk);
    if may_lag || route.timelines.starts_with(timelines) {
        return Ok(());
    }
    let mut status = Status::failed_precondition(format!(
        "nodes {} and {} are on different timelines: they belong to separate clusters of the same name. Stop the \
         nodes of the abandoned cluster, and empty their data directories",
        route.source, route.target
    ));
    status.metadata_mut().insert(OTHER_TIMELINE_METADATA, MetadataValue::from_static("1"));
    Err(status)
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_store::identity::ClusterId;

    #[test]
    fn only_a_sender_that_may_share_the_timeline_is_accepted() {
        // Each letter is a timeline. The results are for a request to no known disk, this disk, and another disk.
        for (own, theirs, expected) in [
            ("", "", [true; 3]),
            ("", "a", [true; 3]),
            ("a", "a", [true; 3]),
            ("a", "ab", [true; 3]),
            ("a", "", [true, true, false]),
            ("ab", "a", [true, true, false]),
            ("a", "b", [false; 3]),
            ("a", "bc", [false; 3]),
            ("ab", "ac", [false; 3]),
        ] {
            let accepted = [None, Some(DiskId(1)), Some(DiskId(9))].map(|target_disk| {
                let timelines = bytes::Bytes::from_static(theirs.as_bytes());
                let route = Route {
                    cluster: ClusterId(7),
                    source: 2,
                    target: 1,
                    source_disk: DiskId(2),
                    target_disk,
                    timelines,
                };
                check_timeline(&route, own.as_bytes(), DiskId(1)).is_ok()
            });
            assert_eq!(accepted, expected, "{own:?} and {theirs:?}");
        }
    }
}
