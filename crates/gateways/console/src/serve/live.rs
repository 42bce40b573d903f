//! Live updates: a page's URL, requested as server-sent events, streams the parts that change.
//!
//! The page is re-rendered at its own pace by the code that first rendered it, and a part is sent only if its HTML
//! differs from the last version sent. A page therefore needs no separate update logic, and costs the node a few reads
//! per second.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use counterfoil_http::{Body, RESPONSE_READ_TIMEOUT};
use futures::StreamExt as _;
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use hyper::{Response, StatusCode};
use serde_json::json;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, sleep};

use super::renderer::Renderer;
use super::request::PageRequest;
use crate::api::viewer::Viewer;
use crate::http::respond;
use crate::view::page::{self, Page, PageError, Refresh, STATUS_LINE_ID, status_line};

/// The content type of an update stream.
pub const KIND: &str = "text/event-stream";
/// The maximum number of concurrent update streams.
pub const STREAMS_MAX: usize = 128;
/// The polling interval.
const TICK: Duration = Duration::from_millis(500);
/// The number of ticks after which a page is re-rendered even without new events.
const TICKS_QUIET: u32 = 20;
/// After rendering a page, its stream waits for the render time multiplied by this factor. This bounds the share of the
/// node's time that one page uses, unless the wait reaches [`COOLDOWN_MAX`].
const COOLDOWN_FACTOR: u32 = 40;
/// The upper limit on the wait after a render.
const COOLDOWN_MAX: Duration = Duration::from_secs(10);
/// The minimum number of ticks between renders of an expensive page.
const TICKS_THROTTLED: u32 = 6;
/// The number of ticks between renders of a page that shows elapsed times. Faster updates would be unreadable.
const TICKS_TIME: u32 = 2;
/// The lifetime of a stream. It is shorter than `RESPONSE_READ_TIMEOUT`, after which the server would close the
/// connection. When a stream ends, the browser opens another.
const STREAM_LIFETIME: Duration = Duration::from_secs(RESPONSE_READ_TIMEOUT.as_secs() / 5 * 4);

/// The state of one update stream.
#[derive(Debug)]
struct UpdateStream {
    renderer: Arc<Renderer>,
    address: PageRequest,
    until: Instant,
    /// The HTML last sent for each part.
    sent: HashMap<&'static str, String>,
    /// The last render.
    last_render: Option<LastRender>,
    /// The error message, if the last update failed.
    error: Option<String>,
    /// Whether the user has lost access to the page, which ends the stream.
    is_over: bool,
    _permit: OwnedSemaphorePermit,
}

/// The record of a render, used to schedule the next one.
#[derive(Debug, Clone, Copy)]
struct LastRender {
    refresh: Refresh,
    /// The sequence of the last event at the time of the render.
    sequence: u64,
    /// The number of ticks since the render.
    ticks: u32,
    /// The earliest time for the next render.
    cooldown_until: Instant,
}

/// Returns the response that streams a page's updates.
pub fn events(renderer: Arc<Renderer>, address: PageRequest, permit: OwnedSemaphorePermit) -> Response<Body> {
    let until = Instant::now() + STREAM_LIFETIME;
    let sent = HashMap::new();
    let state = UpdateStream {
        renderer,
        address,
        until,
        sent,
        last_render: None,
        error: None,
        is_over: false,
        _permit: permit,
    };
    let events = futures::stream::unfold((state, Duration::ZERO), |(mut state, pause)| async move {
        sleep(pause).await;
        let is_over = state.is_over || Instant::now() > state.until;
        if is_over { None } else { Some((state.poll().await, (state, TICK))) }
    });
    // Make the browser reconnect 100 ms after the stream ends.
    let events = futures::stream::once(async { "retry: 100\n\n".to_owned() }).chain(events);
    let frames = events.map(|text| Ok(Frame::data(Bytes::from(text))));
    respond::with_headers(StatusCode::OK, KIND, StreamBody::new(frames).boxed_unsync())
}

impl UpdateStream {
    /// Returns the changes since the last poll as server-sent events. The result is never empty, so a browser that
    /// receives nothing knows that the node is unreachable.
    async fn poll(&mut self) -> String {
        let mut text = String::new();
        match self.address.viewer().await {
            Ok(viewer) => {
                self.send(&mut text, STATUS_LINE_ID, respond::to_html(&status_line(&viewer)));
                if self.last_render.as_mut().is_none_or(|last_render| last_render.is_due(viewer.status.sequence)) {
                    self.render(&mut text, &viewer).await;
                }
            }
            Err(status) => self.fail(&status.into()),
        }
        if let Some(error) = &self.error {
            text += &event(if self.is_over { "over" } else { "trouble" }, &json!(error));
        }
        // The `complete` event marks the end of an update and serves as the keep-alive. A browser page that polls
        // instead of streaming closes its stream when it receives the first one.
        text + &event("complete", &json!(null))
    }

    async fn render(&mut self, text: &mut String, viewer: &Viewer) {
        let begun = Instant::now();
        let page = self.renderer.page(&self.address, viewer).await;
        let cooldown_until = Instant::now() + (begun.elapsed() * COOLDOWN_FACTOR).min(COOLDOWN_MAX);
        let refresh = page.as_ref().map_or(Refresh::Events, |page| page.refresh);
        self.last_render = Some(LastRender { refresh, sequence: viewer.status.sequence, ticks: 0, cooldown_until });
        match page {
            Ok(page) => {
                self.error = None;
                for (id, body) in parts(page) {
                    self.send(text, id, body);
                }
            }
            Err(problem) => self.fail(&problem),
        }
    }

    fn fail(&mut self, problem: &PageError) {
        self.error = Some(problem.message().to_owned());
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

impl LastRender {
    /// Counts a tick and returns whether the page should be re-rendered.
    fn is_due(&mut self, sequence: u64) -> bool {
        self.ticks += 1;
        let has_news = self.sequence != sequence || self.ticks >= TICKS_QUIET;
        let is_wanted = match self.refresh {
            Refresh::Never => false,
            Refresh::Events => has_news,
            Refresh::Throttled => has_news && self.ticks >= TICKS_THROTTLED,
            Refresh::Time => self.ticks >= TICKS_TIME,
        };
        is_wanted && Instant::now() >= self.cooldown_until
    }
}

fn parts(page: Page) -> impl Iterator<Item = (&'static str, String)> {
    page.parts.into_iter().map(|page::Part { id, body }| (id, respond::to_html(&body)))
}

/// Encodes a server-sent event. The data fits on one line, because compact JSON has no unescaped line breaks.
fn event(name: &str, data: &serde_json::Value) -> String {
    format!("event: {name}\ndata: {data}\n\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_breaks_in_data_do_not_split_an_event() {
        let text = event("part", &json!({ "html": "a\n\ndata: b\r\nevent: c" }));
        assert_eq!(text.lines().count(), 3, "{text}");
    }
}
