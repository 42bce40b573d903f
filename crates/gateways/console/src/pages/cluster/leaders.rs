//! The leadership history: a timeline, and a lookup of the leader at a given time.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::format::{INVALID_TIME_MESSAGE, TIME_EXAMPLE, format_with, parse_time, time_ms};

/// The maximum number of terms on the timeline.
const TERMS_SHOWN: usize = 12;

/// Extends the last of `terms` (oldest first) to `now` if its leader is still active.
pub fn until_now(mut terms: Vec<pb::TermLeader>, status: &pb::GetStatusResponse, now: u64) -> Vec<pb::TermLeader> {
    let is_led = status.leader_id != 0 && crate::view::page::stale_warning(status).is_none();
    if let Some(last) = terms.last_mut().filter(|last| is_led && last.term == status.term) {
        last.until_ms = last.until_ms.max(now);
    }
    terms
}

/// Returns a sentence that names the leader at `at_ms`, or explains why none is known.
fn describe_leader_at(terms: &[pb::TermLeader], at_ms: u64, now: u64) -> String {
    if at_ms > now {
        return "That time is in the future.".to_owned();
    }
    let Some(first) = terms.first() else {
        return "No leader has been observed yet.".to_owned();
    };
    let Some(before) = terms.iter().rev().find(|term| term.from_ms <= at_ms) else {
        return format!("The leadership history starts at {} UTC.", time_ms(first.from_ms));
    };
    if at_ms <= before.until_ms {
        return format!("Node {} was the leader in term {}.", before.node_id, before.term);
    }
    let then = terms.iter().find(|term| term.term > before.term).map_or_else(String::new, |after| {
        format!(" Node {} became leader at {} UTC in term {}.", after.node_id, time_ms(after.from_ms), after.term)
    });
    format!(
        "No known leader. Node {} was last seen as leader at {} UTC.{then}",
        before.node_id,
        time_ms(before.until_ms)
    )
}

/// Renders the timeline, the lookup form, and the result if a time was entered.
pub fn led(terms: &[pb::TermLeader], entered: &str, now: u64) -> Html {
    let answer = match parse_time(entered) {
        _ if entered.is_empty() => None,
        Some(at) => Some(format!("{} UTC: {}", time_ms(at), describe_leader_at(terms, at, now))),
        None => Some(INVALID_TIME_MESSAGE.to_owned()),
    };
    html! {
        h2 { "Leadership history" }
        (chart(terms, now))
        form.line action="/#led" {
            label {
                "Time (UTC) "
                input name="at" value=(entered) placeholder=(TIME_EXAMPLE) size="22";
            }
            button { "Find leader" }
        }
        @if let Some(answer) = answer {
            p.answer role="status" { (answer) }
        }
    }
}

/// Renders the leaders of the latest terms as bars on a shared time axis.
fn chart(terms: &[pb::TermLeader], now: u64) -> Html {
    let shown = &terms[terms.len().saturating_sub(TERMS_SHOWN)..];
    let from = shown.first().map_or(now, |term| term.from_ms);
    let length = now.saturating_sub(from).max(1);
    // In tenths of a percent of the width.
    let offset = |at: u64| 1_000 * at.saturating_sub(from).min(length) / length;
    let per_cent = |tenths: u64| format!("{}.{}%", tenths / 10, tenths % 10);
    html! {
        @if !shown.is_empty() {
            svg.terms role="img" aria-label="Leadership timeline" {
                @for term in shown {
                    @let begin = offset(term.from_ms).min(997);
                    @let width = offset(term.until_ms).saturating_sub(begin).max(3);
                    @let description = format!(
                        "Node {} was the leader from {} to {} UTC (term {})",
                        term.node_id,
                        time_ms(term.from_ms),
                        time_ms(term.until_ms),
                        term.term,
                    );
                    g class=(format!("node{}", term.node_id % 5)) {
                        title { (description) }
                        rect x=(per_cent(begin)) width=(per_cent(width)) y="0" height="26" {}
                        @if width > 60 {
                            text x=(per_cent(begin)) dx="6" y="18" {
                                @if width > 180 { "Node " }
                                (term.node_id)
                            }
                        }
                    }
                }
            }
            p.axis {
                span { (format_with(from, "%Y-%m-%d %H:%M:%S")) " UTC" }
                span { "Now" }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leader_at_a_given_time_is_reported() {
        let term = |term, node_id, from_ms, until_ms| pb::TermLeader { term, node_id, from_ms, until_ms };
        let seen = vec![term(1, 1, 1_000, 5_000), term(3, 2, 5_400, 9_000)];
        let status = pb::GetStatusResponse { node_id: 2, leader_id: 2, term: 3, ..Default::default() };
        let terms = until_now(seen.clone(), &status, 10_000);
        let description = |at| describe_leader_at(&terms, at, 10_000);
        assert_eq!(description(2_000), "Node 1 was the leader in term 1.");
        assert_eq!(description(9_999), "Node 2 was the leader in term 3.");
        assert!(
            description(5_100).starts_with("No known leader. Node 1") && description(5_100).ends_with("in term 3.")
        );
        assert!(description(10).starts_with("The leadership history starts at"));
        assert_eq!(description(10_001), "That time is in the future.");
        assert_eq!(until_now(seen.clone(), &pb::GetStatusResponse { leader_id: 0, ..status }, 10_000), seen);
    }
}
