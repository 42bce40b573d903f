//! A page that goes on: the same address as a stream of the parts that have changed.
//!
//! The page is made again at its own pace, by the same code, and a part is sent when its text differs from what was sent
//! before. So a page has no second description of what can change in it, and it costs its node a few reads a second.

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

/// What such a stream is.
pub const KIND: &str = "text/event-stream";
/// Pages that go on at one time.
pub const READERS_MAX: usize = 128;
/// How often a page is looked at.
const TICK: Duration = Duration::from_millis(500);
/// After so many looks a page is made again, though nothing has happened.
const TICKS_QUIET: u32 = 20;
/// A page rests for so many times as long as it took to make: however large it is, it takes no more of a node's time than that.
const RESTS: u32 = 40;
/// But no longer than this.
const REST_MAX: Duration = Duration::from_secs(10);
/// So many looks lie between two pages that take much to make.
const TICKS_SELDOM: u32 = 6;
/// And between two that have times in them: nobody reads faster.
const TICKS_TIME: u32 = 2;
/// A stream ends in time for its reader to begin another: one that takes longer than this to read loses its connection.
const LIFE: Duration = Duration::from_secs(READING_MAX.as_secs() / 5 * 4);

/// What was sent to one reader.
#[derive(Debug)]
struct Follower {
    console: Arc<Console>,
    address: Address,
    until: Instant,
    /// The text of each part.
    sent: HashMap<&'static str, String>,
    /// When the page was made last.
    made: Option<Made>,
    /// Why it could not be made again, if it could not.
    trouble: Option<String>,
    /// The reader may see it no more.
    is_over: bool,
    _place: OwnedSemaphorePermit,
}

/// A page that was made.
#[derive(Debug, Clone, Copy)]
struct Made {
    pace: Pace,
    /// The last event then.
    sequence: u64,
    /// Looks since then.
    looks: u32,
    /// Before this it is not made again.
    rests_until: Instant,
}

/// The changes of a page.
pub fn events(console: Arc<Console>, address: Address, place: OwnedSemaphorePermit) -> Response<Body> {
    let until = Instant::now() + LIFE;
    let sent = HashMap::new();
    let follower = Follower { console, address, until, sent, made: None, trouble: None, is_over: false, _place: place };
    let events = futures::stream::unfold((follower, Duration::ZERO), |(mut follower, pause)| async move {
        sleep(pause).await;
        let is_over = follower.is_over || Instant::now() > follower.until;
        if is_over { None } else { Some((follower.look().await, (follower, TICK))) }
    });
    // A reader comes back at once.
    let events = futures::stream::once(async { "retry: 100\n\n".to_owned() }).chain(events);
    let frames = events.map(|text| Ok(Frame::data(Bytes::from(text))));
    answer::with_headers(StatusCode::OK, KIND, StreamBody::new(frames).boxed_unsync())
}

impl Follower {
    /// What has changed since the last look, as events. There is always one within a second: a reader who hears nothing knows
    /// that the node is gone.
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
        // A line that says nothing.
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
        // Who is refused is noted in the audit trail: once.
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
    /// Whether it is time to make the page again.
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

/// JSON has no line breaks outside of its texts, and escapes them there.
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
