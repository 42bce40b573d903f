//! What surrounds each page, and how it says for when it holds.

use counterfoil_client::health::SILENCE_MAX_MS;
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use hyper::StatusCode;
use maud::{DOCTYPE, Markup, html};
use tonic::{Code, Status};

use crate::answer::{ICON, SCRIPT, STYLE};
use crate::format::{clock_ms, span};

/// A part of the console.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    Cluster,
    Markets,
    Accounts,
    Production,
    Backups,
    Audit,
    /// What belongs to none of them.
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

/// How a page keeps up with the ledger.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Pace {
    /// It is as it was loaded.
    Still,
    /// It is made again as soon as something has happened.
    Events,
    /// It is made again when something has happened, but seldom: it takes much to make.
    Seldom,
    /// It is made again all the time: it has times in it.
    Time,
}

/// A page: parts that are sent again by themselves when they change.
#[derive(Debug)]
pub struct Page {
    pub title: String,
    pub place: Place,
    pub pace: Pace,
    pub parts: Vec<Part>,
}

/// A part of a page, by its id there.
#[derive(Debug)]
pub struct Part {
    pub id: &'static str,
    pub body: Markup,
}

impl Page {
    /// A page without parts, which is made again when something has happened.
    pub fn new(place: Place, title: impl Into<String>) -> Self {
        Self { title: title.into(), place, pace: Pace::Events, parts: Vec::new() }
    }

    /// The same at another pace.
    pub fn at(self, pace: Pace) -> Self {
        Self { pace, ..self }
    }

    /// The same with another part.
    pub fn part(mut self, id: &'static str, body: Markup) -> Self {
        self.parts.push(Part { id, body });
        self
    }
}

/// Why there is no page.
#[derive(Debug)]
pub enum Problem {
    /// There is nothing at the address.
    Missing(String),
    /// The API refused what it takes.
    Refused(Status),
}

impl From<Status> for Problem {
    fn from(status: Status) -> Self {
        Self::Refused(status)
    }
}

impl Problem {
    /// In words.
    pub fn message(&self) -> &str {
        match self {
            Self::Missing(what) => what,
            Self::Refused(status) => status.message(),
        }
    }

    /// As HTTP says it.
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

/// Who reads, and of whom: what every page says at its top.
#[derive(Debug, Clone, Default)]
pub struct Reader {
    /// The answering node and how it sees the cluster.
    pub status: pb::GetStatusResponse,
    /// For whom the API takes the reader.
    pub caller: pb::GetCallerResponse,
    /// Whether there is a token to take back.
    pub has_token: bool,
}

/// Why what the node shows may be old, if it may.
pub fn old(status: &pb::GetStatusResponse) -> Option<String> {
    let figures = status.figures.unwrap_or_default();
    if status.leader_id == 0 {
        let since = match figures.leaderless_now_ms {
            0 => String::new(),
            since => format!(" for {}", span(since)),
        };
        return Some(format!("Node {} knows no leader{since}. What it shows may be old.", status.node_id));
    }
    let leader = status.members.iter().find(|member| member.node_id == status.leader_id);
    let silence = leader.filter(|_| status.leader_id != status.node_id).and_then(|leader| leader.silence_ms);
    silence.filter(|silence| *silence > SILENCE_MAX_MS).map(|silence| {
        let (node, leader) = (status.node_id, status.leader_id);
        format!("Node {node} has not heard its leader, node {leader}, for {}. What it shows may be old.", span(silence))
    })
}

/// The id of the part that says how things stand.
pub const STANDING: &str = "standing";

/// How things stand, and since when this is known.
pub fn standing(reader: &Reader) -> Markup {
    let status = &reader.status;
    let role = match status.leader_id {
        0 => "knows no leader".to_owned(),
        leader if leader == status.node_id => "leads".to_owned(),
        leader => format!("follows node {leader}"),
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

/// The whole page.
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

/// A page that says why there is no other.
pub fn trouble(problem: &Problem, reader: &Reader) -> Markup {
    frame(
        "Nothing to show",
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
                        " as somebody who may see it."
                    }
                }
            }
        },
    )
}

/// What surrounds everything.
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
                a.skip href="#main" { "To the page" }
                header {
                    a.brand href="/" { "Counterfoil" }
                    nav aria-label="Parts" {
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
                    // Who may know nothing is told nothing.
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

/// Who has signed in, where that matters.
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
        assert_eq!(old(&status(2, 9_000)), None, "a leader hears from others");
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
