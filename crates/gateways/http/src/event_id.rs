//! The ids of server-sent events: `SEQUENCE`, or on request `SEQUENCE-TIMELINE` after a restore or a recovery.

use std::borrow::Cow;

use hyper::Request;
use hyper::header::HeaderValue;

use crate::error::HttpError;

/// The metadata key of the timeline, in the requests and responses of resumable streams.
pub const TIMELINE_METADATA: &str = "counterfoil-timeline";
/// The header in which a reconnecting browser sends its position in a stream.
pub const LAST_EVENT_ID: &str = "last-event-id";
/// The query parameter with the same meaning. A new `EventSource` cannot set the header.
pub const PARAMETER: &str = "lastEventId";
/// The services' name for the original timeline.
const ORIGINAL: &str = "original";

/// The position after which a stream resumes.
pub struct EventId {
    pub sequence: u64,
    /// `None` if the reader's ids have no timelines.
    pub timeline: Option<HeaderValue>,
}

impl EventId {
    /// Returns a request's last event id. The header has priority, because a browser reconnects with the same URL.
    pub fn of<B>(request: &Request<B>) -> Result<Option<Self>, HttpError> {
        let (field, text) = match request.headers().get(LAST_EVENT_ID).filter(|id| !id.is_empty()) {
            Some(id) => ("Last-Event-ID", Some(String::from_utf8_lossy(id.as_bytes()))),
            None => (PARAMETER, parameter(request).filter(|id| !id.is_empty())),
        };
        let invalid = || HttpError::malformed(field, "not an event id issued by this API");
        text.map(|text| Self::parse(text.trim(), has_timelines(request)).ok_or_else(invalid)).transpose()
    }

    fn parse(text: &str, has_timelines: bool) -> Option<Self> {
        if !has_timelines {
            return Some(Self { sequence: text.parse().ok()?, timeline: None });
        }
        let (sequence, timeline) = text.split_once('-').unwrap_or((text, ORIGINAL));
        let timeline = HeaderValue::from_str(timeline).ok().filter(|id| !id.is_empty())?;
        Some(Self { sequence: sequence.parse().ok()?, timeline: Some(timeline) })
    }
}

/// Returns whether a request asks for ids with timelines. Programs written for earlier releases parse ids as numbers.
pub fn has_timelines<B>(request: &Request<B>) -> bool {
    parameter(request).is_some()
}

fn parameter<B>(request: &Request<B>) -> Option<Cow<'_, str>> {
    let mut parameters = form_urlencoded::parse(request.uri().query()?.as_bytes());
    parameters.find(|(name, _)| name == PARAMETER).map(|(_, id)| id)
}

/// Returns the id of an event in a stream whose [`TIMELINE_METADATA`] is `timeline`: `ID.FORK-ID.FORK-ID`.
pub fn format(timeline: &str, sequence: u64) -> String {
    let mut id = None;
    // If old timelines are omitted, the oldest listed one also identifies their events.
    for entry in timeline.rsplit('.') {
        let fork = entry.split_once('-');
        id = fork.map(|(_, id)| id);
        if fork.is_some_and(|(fork, _)| fork.parse().is_ok_and(|fork: u64| fork < sequence)) {
            break;
        }
    }
    id.map_or_else(|| sequence.to_string(), |id| format!("{sequence}-{id}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_names_the_timeline_that_created_the_event() {
        assert_eq!([5, 6, 8, 9].map(|sequence| format("a.5-b.8-c", sequence)), ["5", "6-b", "8-b", "9-c"]);
        assert_eq!(["", "a", "5-b.8-c"].map(|timeline| format(timeline, 3)), ["3", "3", "3-b"]);
        assert!(["-1", "1-", "x"].into_iter().all(|text| EventId::parse(text, true).is_none()));
    }
}
