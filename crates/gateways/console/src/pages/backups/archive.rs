//! The archive's section of the backups page.

use counterfoil_client::backups::describe_scrub;
use counterfoil_client::health::ARCHIVE_LAG_MAX;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::client::ApiClient;
use crate::format::{bytes, count, grouped, sentence, span, time};

/// Renders the section. It is empty if the status is unavailable.
pub async fn section(client: &ApiClient) -> Html {
    client.call_cached(pb::GetArchiveStatusRequest {}).await.map(|status| render(&status)).unwrap_or_default()
}

/// Renders the rows that the statuses of the backups and of the archive have in common.
pub fn scrub_rows(second_target: &str, scrub: Option<&pb::ScrubStatus>) -> Html {
    html! {
        @if !second_target.is_empty() {
            dt { "Second target" }
            dd {
                code { (second_target) }
            }
        }
        @if let Some(scrub) = scrub {
            dt { "Scrub" }
            dd.bad[!scrub.problem.is_empty()] { (sentence(describe_scrub(scrub))) }
        }
    }
}

fn render(status: &pb::GetArchiveStatusResponse) -> Html {
    let is_behind = u128::from(status.lag_ms) > ARCHIVE_LAG_MAX.as_millis();
    html! {
        h2 { "Archive" }
        @if !status.problem.is_empty() {
            p.alert { (sentence(status.problem.clone())) }
        }
        @if status.target.is_empty() {
            p {
                "This node keeps all history on its disk. To move old history to an object store, set "
                code { "archive.target" }
                " on every node."
            }
        } @else {
            dl {
                dt { "Target" }
                dd {
                    code { (status.target) }
                }
                (scrub_rows(&status.second_target, status.scrub.as_ref()))
                @for (label, ranges) in [("Damaged", &status.damaged), ("Accepted as lost", &status.lost)] {
                    @for range in ranges {
                        dt { (label) }
                        dd.bad { "Events " (range.first_sequence) " to " (range.last_sequence) }
                    }
                }
                dt { "Archived" }
                dd {
                    (count(status.volume_count as usize, "volume"))
                    @if status.volume_count > 0 {
                        ", " (bytes(status.archived_bytes))
                        ", through event " (grouped(&status.archived_sequence.to_string()))
                        " at " (time(status.archived_time)) " UTC"
                    }
                }
                dt { "Waiting for upload" }
                dd.bad[is_behind] {
                    (bytes(status.waiting_bytes))
                    @if status.lag_ms >= 1_000 { ", " (span(status.lag_ms / 1_000 * 1_000)) " behind" }
                }
                dt { "Journal on this node" }
                dd { (bytes(status.local_bytes)) }
                dt { "Key window" }
                dd {
                    @if status.key_window_seconds == 0 { "Unlimited" } @else { (span(status.key_window_seconds * 1_000)) }
                }
                @if !status.last_read_error.is_empty() {
                    dt { "Last failed read" }
                    dd { (span(status.last_read_error_age_ms / 1_000 * 1_000)) " ago: " (status.last_read_error) }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_section_shows_damage() {
        let status = pb::GetArchiveStatusResponse {
            target: "s3://history".to_owned(),
            scrub: Some(pb::ScrubStatus { problem: "x is missing".to_owned(), ..Default::default() }),
            damaged: vec![pb::EventRange { first_sequence: 1, last_sequence: 9 }],
            ..Default::default()
        };
        let page = render(&status).into_string();
        assert!(page.contains("x is missing") && page.contains("Events 1 to 9"), "{page}");
    }

    #[test]
    fn the_section_shows_the_setting_to_change_or_the_lag() {
        let off = render(&pb::GetArchiveStatusResponse::default()).into_string();
        assert!(off.contains("archive.target") && !off.contains("alert"), "{off}");
        let (target, problem) = ("s3://history".to_owned(), "the target is unreachable".to_owned());
        let status = pb::GetArchiveStatusResponse { target, problem, lag_ms: 7_200_000, ..Default::default() };
        let behind = render(&status).into_string();
        for expected in ["s3://history", "The target is unreachable", "class=\"bad\"", " behind"] {
            assert!(behind.contains(expected), "{expected}: {behind}");
        }
    }
}
