//! The ids of server-sent events: `SEQUENCE`, or `SEQUENCE-TIMELINE` with the text that the stream reported.

use std::borrow::Cow;

use hyper::Request;
use hyper::header::{ACCEPT, CACHE_CONTROL, HeaderName, HeaderValue};
use prost::Message as _;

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
        text.map(|text| Self::parse(text.trim(), IdStyle::of(request)).ok_or_else(invalid)).transpose()
    }

    fn parse(text: &str, style: IdStyle) -> Option<Self> {
        if style == IdStyle::Numbers && !text.contains('-') {
            return Some(Self { sequence: text.parse().ok()?, timeline: None });
        }
        let (sequence, timeline) = text.split_once('-').unwrap_or((text, ORIGINAL));
        let timeline = HeaderValue::from_str(timeline).ok().filter(|id| !id.is_empty())?;
        Some(Self { sequence: sequence.parse().ok()?, timeline: Some(timeline) })
    }
}

/// Where a stream's ids have their timeline. A program may parse ids as numbers, unless it has sent [`PARAMETER`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdStyle {
    /// Nowhere.
    Numbers,
    /// In every id. The reader has sent [`PARAMETER`].
    Timelines,
    /// In an id without data after each message. An `EventSource` reconnects with that id, but dispatches no event for
    /// it, so its program sees only numbers (HTML Standard, 9.2.6). Only a restored ledger sends that id: a bare
    /// number means the original timeline.
    EventSource,
}

impl IdStyle {
    pub fn of<B>(request: &Request<B>) -> Self {
        let has = |name: HeaderName, value: &str| request.headers().get(name).is_some_and(|found| found == value);
        if parameter(request).is_some() {
            Self::Timelines
        } else if has(ACCEPT, "text/event-stream") && has(CACHE_CONTROL, "no-cache") {
            Self::EventSource
        } else {
            Self::Numbers
        }
    }
}

/// The field that the messages of all resumable streams share. Decoding skips their records.
#[derive(prost::Message)]
struct ResumableMessage {
    #[prost(string, tag = "4")]
    timeline: String,
}

/// Writes the ids of one stream.
pub struct IdWriter {
    style: IdStyle,
    timeline: String,
    position: u64,
}

impl IdWriter {
    /// `timeline` is the stream's [`TIMELINE_METADATA`].
    pub fn new(style: IdStyle, timeline: &str) -> Self {
        let timeline = match style {
            IdStyle::Timelines => timeline,
            IdStyle::EventSource if timeline.contains('.') => timeline,
            IdStyle::EventSource | IdStyle::Numbers => "",
        };
        Self { style, timeline: timeline.to_owned(), position: 0 }
    }

    /// Uses the timeline of an encoded message for the next id.
    pub fn adopt_timeline(&mut self, encoded: &[u8]) {
        if !self.timeline.is_empty()
            && let Ok(message) = ResumableMessage::decode(encoded)
        {
            self.timeline = message.timeline;
        }
    }

    /// Returns an id without data, for the position after which the stream starts.
    pub fn start(&mut self, position: u64) -> String {
        self.position = position;
        format!("id: {}\n\n", format(&self.timeline, position))
    }

    /// Returns the text before and after a message. A message without a sequence leaves the position unchanged.
    pub fn around(&mut self, sequence: Option<u64>) -> [String; 2] {
        self.position = sequence.unwrap_or(self.position);
        let id = format(&self.timeline, self.position);
        if self.style == IdStyle::EventSource && id.contains('-') {
            return [format!("id: {}\n", self.position), format!("id: {id}\n\n")];
        }
        [sequence.map(|_| format!("id: {id}\n")).unwrap_or_default(), String::new()]
    }
}

fn parameter<B>(request: &Request<B>) -> Option<Cow<'_, str>> {
    let mut parameters = form_urlencoded::parse(request.uri().query()?.as_bytes());
    parameters.find(|(name, _)| name == PARAMETER).map(|(_, id)| id)
}

fn format(timeline: &str, sequence: u64) -> String {
    if timeline.is_empty() { sequence.to_string() } else { format!("{sequence}-{timeline}") }
}

#[cfg(test)]
mod tests {
    use counterfoil_proto::v1 as pb;

    use super::*;

    #[test]
    fn an_id_has_the_timeline_of_its_message() {
        let records = pb::WatchResponse { timeline: "a@6-7".into(), ..Default::default() };
        let trades = pb::StreamTradesResponse { timeline: "a@6-7".into(), ..Default::default() };
        for encoded in [prost::Message::encode_to_vec(&records), prost::Message::encode_to_vec(&trades)] {
            for (style, id) in [(IdStyle::Timelines, "id: 6-a@6-7\n"), (IdStyle::EventSource, "id: 6\n")] {
                let mut ids = IdWriter::new(style, "a@4-5");
                ids.adopt_timeline(&encoded);
                assert_eq!(ids.around(Some(6)), [id, ""]);
            }
        }
        assert_eq!(EventId::parse("6-a@6-7", IdStyle::Timelines).unwrap().timeline.unwrap(), "a@6-7");
        assert!(["-1", "1-", "x"].into_iter().all(|text| EventId::parse(text, IdStyle::Timelines).is_none()));
    }

    #[test]
    fn an_event_source_dispatches_numbers_and_reconnects_with_the_timeline() {
        let request = Request::builder().header(ACCEPT, "text/event-stream").header(CACHE_CONTROL, "no-cache");
        let request = request.header(LAST_EVENT_ID, "4").body(()).unwrap();
        assert_eq!(EventId::of(&request).ok().flatten().unwrap().timeline.unwrap(), ORIGINAL);
        let mut ids = IdWriter::new(IdStyle::of(&request), "a.5-b");
        assert_eq!(ids.start(4), "id: 4-a.5-b\n\n");
        for sequence in [Some(6), None] {
            assert_eq!(ids.around(sequence), ["id: 6\n", "id: 6-a.5-b\n\n"]);
        }
        assert_eq!(IdWriter::new(IdStyle::Numbers, "a.5-b").around(Some(6)), ["id: 6\n", ""]);
    }
}
