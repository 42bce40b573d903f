//! The ids of server-sent events: `SEQUENCE` on the original timeline, and `SEQUENCE-TIMELINE` on later ones.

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
    pub timeline: HeaderValue,
}

impl EventId {
    /// Returns a request's last event id. The header has priority, because a browser reconnects with the same URL.
    pub fn of<B>(request: &Request<B>) -> Result<Option<Self>, HttpError> {
        let mut parameters = form_urlencoded::parse(request.uri().query().unwrap_or_default().as_bytes());
        let (field, text) = match request.headers().get(LAST_EVENT_ID).filter(|id| !id.is_empty()) {
            Some(id) => ("Last-Event-ID", Some(String::from_utf8_lossy(id.as_bytes()))),
            None => (PARAMETER, parameters.find(|(name, id)| name == PARAMETER && !id.is_empty()).map(|(_, id)| id)),
        };
        let invalid = || HttpError::malformed(field, "not an event id issued by this API");
        text.map(|text| Self::parse(text.trim()).ok_or_else(invalid)).transpose()
    }

    fn parse(text: &str) -> Option<Self> {
        let (sequence, timeline) = text.split_once('-').unwrap_or((text, ORIGINAL));
        let timeline = HeaderValue::from_str(timeline).ok().filter(|id| !id.is_empty())?;
        Some(Self { sequence: sequence.parse().ok()?, timeline })
    }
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
        assert!(["-1", "1-", "x"].into_iter().all(|text| EventId::parse(text).is_none()));
    }
}
