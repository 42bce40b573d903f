//! The audit trail, where rights are asked for.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use pb::event::Body;

use crate::api::Ask;
use crate::format::{count, said, time};
use crate::page::{Pace, Page, Place, Problem, Reader};
use crate::principals::Principals;
use crate::query::Query;
use crate::table::head;

/// Records on one page.
const RECORDS_SHOWN: u32 = 50;

/// The page. Reading the trail is told there, so that it is not read again by itself.
pub async fn page(ask: &Ask, query: &Query, reader: &Reader) -> Result<Page, Problem> {
    let page = Some(pb::Page { size: RECORDS_SHOWN, token: query.get("page").to_owned(), descending: true });
    let answer = ask.of(pb::ListAuditTrailRequest { page }).await?;
    let principals = Principals::known_to(ask, reader).await?;
    let next = &answer.next_page_token;
    let body = html! {
        p {
            "Changes of rights and reference data, what was refused, who ran the cluster, and who read this. Newest first."
        }
        @if answer.records.is_empty() {
            p.quiet { "Nothing yet." }
        } @else {
            div.table {
                table {
                    (head("UTC | Who | What"))
                    tbody {
                        @for record in &answer.records {
                            @for event in &record.events {
                                @if let Some(body) = &event.body {
                                    tr {
                                        td {
                                            time { (time(record.time)) }
                                        }
                                        td { (told_by(body).unwrap_or_else(|| principals.name(record.principal_id))) }
                                        td.wraps { (what(body)) }
                                    }
                                }
                            }
                        }
                    }
                }
            }
        }
        @if !next.is_empty() {
            p {
                a href=(query.with("/audit", "page", next)) { "Older ones" }
            }
        }
    };
    Ok(Page::new(Place::Audit, "Audit trail").at(Pace::Still).part("trail", body))
}

/// Whom a node names that tells what somebody did.
fn told_by(body: &Body) -> Option<String> {
    match body {
        Body::AuditEntryAdded(it) if it.principal.is_empty() => Some(format!("somebody at {}", it.address)),
        Body::AuditEntryAdded(it) => Some(it.principal.clone()),
        _ => None,
    }
}

fn right(right: Option<&pb::Right>) -> String {
    use pb::right::Over;
    let Some(right) = right else { return "a right".to_owned() };
    let over = match right.over {
        Some(Over::Everything(_)) | None => "everything".to_owned(),
        Some(Over::AccountId(id)) => format!("account {id}"),
        Some(Over::MarketId(id)) => format!("market {id}"),
        Some(Over::PlantId(id)) => format!("plant {id}"),
        Some(Over::SameAsPrincipalId(id)) => format!("whatever principal {id} has it over"),
    };
    format!("{} over {over}", said!(pb::Role, "ROLE", right.role))
}

fn what(body: &Body) -> Markup {
    html! {
        @match body {
            Body::AuditEntryAdded(it) => {
                @match pb::AuditAct::try_from(it.act) {
                    Ok(pb::AuditAct::Refused) => span.bad { "was refused" },
                    Ok(pb::AuditAct::Audited) => "read the audit trail",
                    _ => "ran the cluster",
                }
                ": "
                (it.what)
                @if !it.why.is_empty() { " (" (it.why) ")" }
                @if it.count > 1 { ", " (count(it.count as usize, "time")) }
                ", on node "
                (it.node_id)
            }
            Body::Rejected(reason) => {
                span.bad { "was refused" }
                ": "
                (said!(pb::Rejection, "REJECTION", * reason))
            }
            Body::RightMissing(missing) => { "lacked the role " (right(Some(missing))) }
            Body::RoleSet(it) => {
                @if it.granted { "gave " } @else { "took from " }
                strong { (it.principal) }
                " the role "
                (right(it.right.as_ref()))
            }
            Body::PrincipalSuspended(it) => {
                @if it.suspended { "suspended " } @else { "let in again " }
                strong { (it.principal) }
            }
            Body::TokenAdded(it) => {
                "made a token for "
                strong { (it.principal) }
            }
            Body::TokenRemoved(it) => { "ended a token of principal " (it.principal_id) }
            Body::AccessSet(it) => {
                "switched rights "
                @if it.enabled { "on" } @else { "off" }
            }
            Body::AssetCreated(it) => {
                "added the asset "
                strong { (it.code) }
            }
            Body::AccountCreated(it) => { "added account " (it.account_id) }
            Body::AccountStateSet(it) => {
                "made account "
                (it.account_id)
                " "
                (said!(pb::AccountState, "ACCOUNT_STATE", it.state))
            }
            Body::AccountAssetSet(it) => { "set the terms of account " (it.account_id) " for asset " (it.asset_id) }
            Body::MarketCreated(it) => {
                "added the market "
                strong { (it.symbol) }
            }
            Body::MarketPhaseSet(it) => { "made market " (it.market_id) " " (said!(pb::Phase, "PHASE", it.phase)) }
            Body::PlantDefined(it) => {
                "defined the plant "
                strong { (it.name) }
            }
            Body::CalendarSet(it) => { "set the calendar of plant " (it.plant_id) }
            Body::ItemDefined(it) => { "defined how asset " (it.asset_id) " is planned" }
            Body::BomDefined(it) => {
                "defined version "
                (it.version)
                " of the bill of materials of asset "
                (it.product_id)
            }
            Body::FeatureLevelRaised(it) => { "raised the feature level to " (it.feature_level) }
            other => (format!("{other:?}").split(['(', ' ']).next().unwrap_or_default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_refused_stays_text() {
        let entry = pb::AddAuditEntry {
            act: pb::AuditAct::Refused.into(),
            principal: "<b>eve</b>".to_owned(),
            what: "<script>alert(1)</script>".to_owned(),
            count: 3,
            ..pb::AddAuditEntry::default()
        };
        let body = Body::AuditEntryAdded(entry);
        let text = what(&body).into_string();
        assert!(text.contains("&lt;script&gt;") && text.contains("3 times") && !text.contains("<script>"), "{text}");
        assert_eq!(told_by(&body).as_deref(), Some("<b>eve</b>"));
    }

    #[test]
    fn a_right_is_said_with_what_it_is_over() {
        let over = |over| right(Some(&pb::Right { role: pb::Role::Trader.into(), over: Some(over) }));
        assert_eq!(over(pb::right::Over::AccountId(7)), "trader over account 7");
        assert_eq!(over(pb::right::Over::Everything(true)), "trader over everything");
    }
}
