//! The layout that all pages share, including the status line that shows how current a page is.

use counterfoil_client::health::SILENCE_MAX_MS;
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use hyper::StatusCode;
use maud::{DOCTYPE, Markup, html};
use tonic::{Code, Status};

use crate::answer::{ICON, SCRIPT, STYLE};
use crate::format::{clock_ms, span};

/// A section of the console's navigation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Cluster,
    Markets,
    Accounts,
    Production,
    Backups,
    Audit,
    /// No section is highlighted.
    Elsewhere,
}

const PLACES: [(Place, &str, &str); 6] = [
    (Place::Cluster, "/", "Cluster"),
    (Place::Markets, "/markets", "Markets"),
    (Place::Accounts, "/accounts", "Accounts"),
    (Place::Production, "/production", "Production"),
    (Place::Backups, "/backups", "Backups"),
    (Place::Audit, "/audit", "Audit"),
];

/// When a page is re-rendered for live updates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// Never: the page is static.
    Still,
    /// As soon as there are new events.
    Events,
    /// After new events, but at a reduced rate, because the page is expensive to render.
    Seldom,
    /// Periodically, because the page shows elapsed times.
    Time,
}

/// A page, made of parts that are updated independently.
#[derive(Debug)]
pub struct Page {
    pub title: String,
    pub place: Place,
    pub pace: Pace,
    pub parts: Vec<Part>,
}

/// A part of a page, identified by its element id.
#[derive(Debug)]
pub struct Part {
    pub id: &'static str,
    pub body: Markup,
}

impl Page {
    /// Creates an empty page that is re-rendered after new events.
    pub fn new(place: Place, title: impl Into<String>) -> Self {
        Self { title: title.into(), place, pace: Pace::Events, parts: Vec::new() }
    }

    /// Sets the page's pace.
    pub fn at(self, pace: Pace) -> Self {
        Self { pace, ..self }
    }

    /// Appends a part.
    pub fn part(mut self, id: &'static str, body: Markup) -> Self {
        self.parts.push(Part { id, body });
        self
    }
}

/// An error that prevents a page from being rendered.
#[derive(Debug)]
pub enum Problem {
    /// The URL does not identify a page.
    Missing(String),
    /// An API call failed, or the request was invalid or denied.
    Refused(Status),
}

impl From<Status> for Problem {
    fn from(status: Status) -> Self {
        Self::Refused(status)
    }
}

impl Problem {
    /// Returns the message for the user.
    pub fn message(&self) -> &str {
        match self {
            Self::Missing(what) => what,
            Self::Refused(status) => status.message(),
        }
    }

    /// Returns the corresponding HTTP status.
    pub fn status(&self) -> StatusCode {
        match self {
            Self::Missing(_) => StatusCode::NOT_FOUND,
            Self::Refused(status) => match status.code() {
                Code::NotFound => StatusCode::NOT_FOUND,
                Code::Unauthenticated => StatusCode::UNAUTHORIZED,
                Code::PermissionDenied => StatusCode::FORBIDDEN,
                Code::InvalidArgument | Code::FailedPrecondition | Code::OutOfRange => StatusCode::BAD_REQUEST,
                Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
                Code::DeadlineExceeded | Code::Cancelled => StatusCode::GATEWAY_TIMEOUT,
                Code::Unavailable | Code::Aborted => StatusCode::SERVICE_UNAVAILABLE,
                _ => StatusCode::INTERNAL_SERVER_ERROR,
            },
        }
    }
}

/// The user and the serving node, as shown at the top of every page.
#[derive(Debug, Clone, Default)]
pub struct Reader {
    /// The serving node's status, including its view of the cluster.
    pub status: pb::GetStatusResponse,
    /// The user's identity and permissions, as reported by the API.
    pub caller: pb::GetCallerResponse,
    /// Whether the user signed in with a token, and can therefore sign out.
    pub has_token: bool,
}

/// Returns a warning if the node's data may be stale because it has no contact with a leader.
pub fn old(status: &pb::GetStatusResponse) -> Option<String> {
    let figures = status.figures.unwrap_or_default();
    if status.leader_id == 0 {
        let since = match figures.leaderless_now_ms {
            0 => String::new(),
            since => format!(" (for {})", span(since)),
        };
        return Some(format!("Node {} has no leader{since}. This page may be out of date.", status.node_id));
    }
    let leader = status.members.iter().find(|member| member.node_id == status.leader_id);
    let silence = leader.filter(|_| status.leader_id != status.node_id).and_then(|leader| leader.silence_ms);
    silence.filter(|silence| *silence > SILENCE_MAX_MS).map(|silence| {
        let (node, leader) = (status.node_id, status.leader_id);
        format!(
            "Node {node} has had no contact with its leader, node {leader}, for {}. This page may be out of date.",
            span(silence)
        )
    })
}

/// The element id of the status line.
pub const STANDING: &str = "standing";

/// Renders the status line: the node's role, its last event, the current time and any staleness warning.
pub fn standing(reader: &Reader) -> Markup {
    let status = &reader.status;
    let role = match status.leader_id {
        0 => "(no leader)".to_owned(),
        leader if leader == status.node_id => "(leader)".to_owned(),
        leader => format!("(follower of node {leader})"),
    };
    let old = old(status);
    html! {
        p.state.bad[old.is_some()] {
            span.dot {}
            span { "Node " (status.node_id) " " (role) }
            span.wide { " · event " (status.sequence) }
            span {
                " · "
                time #clock { (clock_ms(machine::unix_ms())) }
                " UTC"
            }
        }
        @if let Some(why) = old {
            p.alert role="status" { (why) }
        }
    }
}

/// Renders a page as a complete HTML document.
pub fn whole(page: &Page, reader: &Reader) -> Markup {
    frame(
        &page.title,
        page.place,
        page.pace != Pace::Still,
        reader,
        &html! {
            @for part in &page.parts {
                section id=(part.id) { (part.body) }
            }
        },
    )
}

/// Renders an error page.
pub fn trouble(problem: &Problem, reader: &Reader) -> Markup {
    frame(
        "Unable to load this page",
        Place::Elsewhere,
        false,
        reader,
        &html! {
            section {
                p { (problem.message()) }
                @if {
                    matches!(
                        problem.status(),
                        StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN
                    )
                } {
                    p {
                        a href="/sign-in" { "Sign in" }
                        " as a user with the required permission."
                    }
                }
            }
        },
    )
}

/// Renders the document head, the navigation and the status line around `body`.
pub fn frame(title: &str, place: Place, is_live: bool, reader: &Reader, body: &Markup) -> Markup {
    let has_audit = reader.caller.enabled;
    html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                meta name="color-scheme" content="light dark";
                title { (title) " · Counterfoil" }
                link rel="icon" href=(ICON.address()) type="image/svg+xml";
                link rel="stylesheet" href=(STYLE.address());
                script src=(SCRIPT.address()) defer {}
                @if is_live {
                    noscript {
                        meta http-equiv="refresh" content="10";
                    }
                }
            }
            body data-live[is_live] {
                a.skip href="#main" { "Skip to content" }
                header {
                    a.brand href="/" { "Counterfoil" }
                    nav aria-label="Main" {
                        @for (other, path, name) in {
                            PLACES
                                .iter()
                                .filter(|(place, ..)| *place != Place::Audit || has_audit)
                        } {
                            a href=(path) aria-current=[(*other == place).then_some("page")] { (name) }
                        }
                    }
                    form.search action="/search" role="search" {
                        input type="search" name="q" aria-label="Search" placeholder="Search ( / )";
                    }
                    (who(reader))
                }
                div id=(STANDING) {
                    // Omit the status line if the node's status was not fetched, as for an unauthenticated user.
                    @if reader.status.node_id != 0 { (standing(reader)) }
                }
                p #silent.alert role="status" hidden {}
                main id="main" {
                    h1 { (title) }
                    (body)
                }
            }
        }
    }
}

/// Renders the user's name and the sign-in or sign-out control, if access control is enabled.
fn who(reader: &Reader) -> Markup {
    let caller = &reader.caller;
    html! {
        @if caller.enabled {
            @if caller.principal.is_empty() {
                a href="/sign-in" { "Sign in" }
            } @else {
                span.who { (caller.principal) }
            }
            @if reader.has_token {
                form method="post" action="/sign-out" {
                    button.plain { "Sign out" }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_says_when_it_may_be_old() {
        let member = |node_id, silence_ms| pb::Member { node_id, silence_ms, ..pb::Member::default() };
        let status = |leader_id, silence| pb::GetStatusResponse {
            node_id: 2,
            leader_id,
            members: vec![member(1, Some(silence)), member(2, None)],
            ..pb::GetStatusResponse::default()
        };
        assert_eq!(old(&status(1, 400)), None);
        assert_eq!(old(&status(2, 9_000)), None, "a silent follower does not make the leader's data stale");
        assert!(old(&status(1, 9_000)).is_some_and(|why| why.contains("node 1, for 9.0 s")));
        assert!(old(&status(0, 0)).is_some_and(|why| why.contains("no leader")));
    }

    #[test]
    fn what_users_wrote_stays_text() {
        let page = Page::new(Place::Markets, "<script>alert(1)</script>");
        let reader = Reader {
            caller: pb::GetCallerResponse { principal: "\"><img>".to_owned(), enabled: true, ..Default::default() },
            ..Reader::default()
        };
        let text = whole(&page, &reader).into_string();
        assert!(!text.contains("<script>alert") && !text.contains("<img"), "{text}");
    }
}
