//! Who led when: as bars on a time axis, and in a sentence for a time that is asked for.

use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use maud::{Markup, html};

use crate::format::{TIME_EXAMPLE, TIME_FORMS, in_form, read_time, time_ms};

/// Terms that the chart has room for.
const TERMS_SHOWN: usize = 12;

/// Who led, oldest first, as of now.
pub fn until_now(mut terms: Vec<pb::TermLeader>, status: &pb::GetStatusResponse, now: u64) -> Vec<pb::TermLeader> {
    let is_led = status.leader_id != 0 && crate::page::old(status).is_none();
    if let Some(last) = terms.last_mut().filter(|last| is_led && last.term == status.term) {
        last.until_ms = last.until_ms.max(now);
    }
    terms
}

/// Who led at a time, in a sentence.
fn who_led(terms: &[pb::TermLeader], at_ms: u64, now: u64) -> String {
    if at_ms > now {
        return "That is yet to come.".to_owned();
    }
    let Some(first) = terms.first() else {
        return "No leader was seen yet.".to_owned();
    };
    let Some(before) = terms.iter().rev().find(|term| term.from_ms <= at_ms) else {
        return format!("Who led is known from {} UTC on.", time_ms(first.from_ms));
    };
    if at_ms <= before.until_ms {
        return format!("Node {} led, in term {}.", before.node_id, before.term);
    }
    let then = terms.iter().find(|term| term.term > before.term).map_or_else(String::new, |after| {
        format!(" Node {} led from {} UTC on, in term {}.", after.node_id, time_ms(after.from_ms), after.term)
    });
    format!("No leader was seen then: node {} last at {} UTC.{then}", before.node_id, time_ms(before.until_ms))
}

/// The chart, the question, and its answer if it was asked.
pub fn led(terms: &[pb::TermLeader], asked: &str) -> Markup {
    let now = machine::unix_ms();
    let answer = match read_time(asked) {
        _ if asked.is_empty() => None,
        Some(at) => Some(format!("{} UTC: {}", time_ms(at), who_led(terms, at, now))),
        None => Some(TIME_FORMS.to_owned()),
    };
    html! {
        h2 { "Who led" }
        (chart(terms, now))
        form.line action="/#led" {
            label {
                "At (UTC) "
                input name="at" value=(asked) placeholder=(TIME_EXAMPLE) size="22";
            }
            button { "Who led?" }
        }
        @if let Some(answer) = answer {
            p.answer role="status" { (answer) }
        }
    }
}

/// Who led in the last terms, as bars on a common time axis.
fn chart(terms: &[pb::TermLeader], now: u64) -> Markup {
    let shown = &terms[terms.len().saturating_sub(TERMS_SHOWN)..];
    let from = shown.first().map_or(now, |term| term.from_ms);
    let length = now.saturating_sub(from).max(1);
    // In tenths of a per cent of the width.
    let place = |at: u64| 1_000 * at.saturating_sub(from).min(length) / length;
    let per_cent = |tenths: u64| format!("{}.{}%", tenths / 10, tenths % 10);
    html! {
        @if !shown.is_empty() {
            svg.terms role="img" aria-label="Who led since when" {
                @for term in shown {
                    @let begin = place(term.from_ms).min(997);
                    @let width = place(term.until_ms).saturating_sub(begin).max(3);
                    @let said = format!(
                        "Node {} led from {} to {} UTC, in term {}",
                        term.node_id,
                        time_ms(term.from_ms),
                        time_ms(term.until_ms),
                        term.term,
                    );
                    g class=(format!("node{}", term.node_id % 5)) {
                        title { (said) }
                        rect x=(per_cent(begin)) width=(per_cent(width)) y="0" height="26" {}
                        @if width > 60 {
                            text x=(per_cent(begin)) dx="6" y="18" {
                                @if width > 180 { "node " }
                                (term.node_id)
                            }
                        }
                    }
                }
            }
            p.axis {
                span { (in_form(from, "%Y-%m-%d %H:%M:%S")) " UTC" }
                span { "now" }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_led_at_a_time_is_said() {
        let term = |term, node_id, from_ms, until_ms| pb::TermLeader { term, node_id, from_ms, until_ms };
        let seen = vec![term(1, 1, 1_000, 5_000), term(3, 2, 5_400, 9_000)];
        let status = pb::GetStatusResponse { node_id: 2, leader_id: 2, term: 3, ..Default::default() };
        let terms = until_now(seen.clone(), &status, 10_000);
        let said = |at| who_led(&terms, at, 10_000);
        assert_eq!(said(2_000), "Node 1 led, in term 1.");
        assert_eq!(said(9_999), "Node 2 led, in term 3.");
        assert!(said(5_100).starts_with("No leader was seen then: node 1") && said(5_100).ends_with("in term 3."));
        assert!(said(10).starts_with("Who led is known from"));
        assert_eq!(said(10_001), "That is yet to come.");
        assert_eq!(until_now(seen.clone(), &pb::GetStatusResponse { leader_id: 0, ..status }, 10_000), seen);
    }
}
