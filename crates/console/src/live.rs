//! Live updates: a page's URL, requested as server-sent events, streams the parts that change.
//!
//! The page is re-rendered at its own pace by the code that first rendered it, and a part is sent only if its HTML
//! differs from the last version sent. A page therefore needs no separate update logic, and costs the node a few reads
//! per second.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use counterfoil_http::{Body, READING_MAX};
use futures::StreamExt as _;
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use hyper::{Response, StatusCode};
use serde_json::json;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, sleep};

use crate::console::{Address, Console};
use crate::page::{Pace, Page, Problem, Reader, STANDING, standing};
use crate::{answer, page};

/// The content type of an update stream.
pub const KIND: &str = "text/event-stream";
/// The maximum number of concurrent update streams.
pub const READERS_MAX: usize = 128;
/// The polling interval.
const TICK: Duration = Duration::from_millis(500);
/// The number of ticks after which a page is re-rendered even without new events.
const TICKS_QUIET: u32 = 20;
/// After a render, a page waits this many times the render time. This bounds its share of the node's time, whatever its
/// size.
const RESTS: u32 = 40;
/// The upper limit on the wait after a render.
const REST_MAX: Duration = Duration::from_secs(10);
/// The minimum number of ticks between renders of an expensive page.
const TICKS_SELDOM: u32 = 6;
/// The number of ticks between renders of a page that shows elapsed times. Faster updates would be unreadable.
const TICKS_TIME: u32 = 2;
/// The lifetime of a stream. It ends, and the browser opens another, before the server would close the connection for
/// exceeding `READING_MAX`.
const LIFE: Duration = Duration::from_secs(READING_MAX.as_secs() / 5 * 4);

/// The state of one update stream.
#[derive(Debug)]
struct Follower {
    console: Arc<Console>,
    address: Address,
    until: Instant,
    /// The HTML last sent for each part.
    sent: HashMap<&'static str, String>,
    /// The last render.
    made: Option<Made>,
    /// The error message, if the last update failed.
    trouble: Option<String>,
    /// Whether the user has lost access to the page, which ends the stream.
    is_over: bool,
    _place: OwnedSemaphorePermit,
}

/// The record of a render, used to schedule the next one.
#[derive(Debug, Clone, Copy)]
struct Made {
    pace: Pace,
    /// The sequence of the last event at the time of the render.
    sequence: u64,
    /// The number of ticks since the render.
    looks: u32,
    /// The earliest time for the next render.
    rests_until: Instant,
}

/// Returns the response that streams a page's updates.
pub fn events(console: Arc<Console>, address: Address, place: OwnedSemaphorePermit) -> Response<Body> {
    let until = Instant::now() + LIFE;
    let sent = HashMap::new();
    let follower = Follower { console, address, until, sent, made: None, trouble: None, is_over: false, _place: place };
    let events = futures::stream::unfold((follower, Duration::ZERO), |(mut follower, pause)| async move {
        sleep(pause).await;
        let is_over = follower.is_over || Instant::now() > follower.until;
        if is_over { None } else { Some((follower.look().await, (follower, TICK))) }
    });
    // Make the browser reconnect 100 ms after the stream ends.
    let events = futures::stream::once(async { "retry: 100\n\n".to_owned() }).chain(events);
    let frames = events.map(|text| Ok(Frame::data(Bytes::from(text))));
    answer::with_headers(StatusCode::OK, KIND, StreamBody::new(frames).boxed_unsync())
}

impl Follower {
    /// Returns the changes since the last poll as server-sent events. The clock in the status line changes every
    /// second, so a browser that receives nothing knows that the node is unreachable.
    async fn look(&mut self) -> String {
        let mut text = String::new();
        match self.console.reader(&self.address).await {
            Ok(reader) => {
                self.send(&mut text, STANDING, standing(&reader).into_string());
                if self.made.as_mut().is_none_or(|made| made.is_due(reader.status.sequence)) {
                    self.make(&mut text, &reader).await;
                }
            }
            Err(status) => self.fail(&status.into()),
        }
        if let Some(trouble) = &self.trouble {
            text += &event(if self.is_over { "over" } else { "trouble" }, &json!(trouble));
        }
        // An empty comment, as a keep-alive.
        if text.is_empty() { ":\n\n".to_owned() } else { text }
    }

    async fn make(&mut self, text: &mut String, reader: &Reader) {
        let begun = Instant::now();
        let page = self.console.page(&self.address, reader).await;
        let rests_until = Instant::now() + (begun.elapsed() * RESTS).min(REST_MAX);
        let pace = page.as_ref().map_or(Pace::Events, |page| page.pace);
        self.made = Some(Made { pace, sequence: reader.status.sequence, looks: 0, rests_until });
        match page {
            Ok(page) => {
                self.trouble = None;
                for (id, body) in parts(page) {
                    self.send(text, id, body);
                }
            }
            Err(problem) => self.fail(&problem),
        }
    }

    fn fail(&mut self, problem: &Problem) {
        self.trouble = Some(problem.message().to_owned());
        // End the stream after a denial, so that the audit trail records the denial only once.
        self.is_over = matches!(problem.status(), StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN);
    }

    fn send(&mut self, text: &mut String, id: &'static str, body: String) {
        if self.sent.get(id) != Some(&body) {
            *text += &event("part", &json!({ "id": id, "html": body }));
            self.sent.insert(id, body);
        }
    }
}

impl Made {
    /// Counts a tick and returns whether the page should be re-rendered.
    fn is_due(&mut self, sequence: u64) -> bool {
        self.looks += 1;
        let has_news = self.sequence != sequence || self.looks >= TICKS_QUIET;
        let is_wanted = match self.pace {
            Pace::Still => false,
            Pace::Events => has_news,
            Pace::Seldom => has_news && self.looks >= TICKS_SELDOM,
            Pace::Time => self.looks >= TICKS_TIME,
        };
        is_wanted && Instant::now() >= self.rests_until
    }
}

fn parts(page: Page) -> impl Iterator<Item = (&'static str, String)> {
    page.parts.into_iter().map(|page::Part { id, body }| (id, body.into_string()))
}

/// Encodes a server-sent event. The data fits on one line, because compact JSON has no unescaped line breaks.
fn event(name: &str, data: &serde_json::Value) -> String {
    format!("event: {name}\ndata: {data}\n\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_one_whatever_its_text_has() {
        let text = event("part", &json!({ "html": "a\n\ndata: b\r\nevent: c" }));
        assert_eq!(text.lines().count(), 3, "{text}");
    }
}
