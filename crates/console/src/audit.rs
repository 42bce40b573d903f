//! The audit trail page, available when access control is enabled.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use pb::event::Body;

use crate::api::ApiClient;
use crate::format::{count, describe, time};
use crate::page::{Page, PageError, Refresh, Section, Viewer};
use crate::principals::Principals;
use crate::query::Query;
use crate::table::head;

/// Records per page.
const RECORDS_SHOWN: u32 = 50;

/// Renders the audit trail. The page has no live updates, because every read of the trail is itself audited.
pub async fn page(client: &ApiClient, query: &Query, viewer: &Viewer) -> Result<Page, PageError> {
    let page = Some(pb::Page { size: RECORDS_SHOWN, token: query.get("page").to_owned(), descending: true });
    let response = client.of(pb::ListAuditTrailRequest { page }).await?;
    let principals = Principals::visible_to(client, viewer).await?;
    let next = &response.next_page_token;
    let body = html! {
        p {
            "Changes to permissions and reference data, denied requests, cluster operations and reads of the audit \
             trail. Newest first."
        }
        @if response.records.is_empty() {
            p.quiet { "No audit records." }
        } @else {
            div.table {
                table {
                    (head("Time (UTC) | Principal | Action"))
                    tbody {
                        @for record in &response.records {
                            @for event in &record.events {
                                @if let Some(body) = &event.body {
                                    tr {
                                        td {
                                            time { (time(record.time)) }
                                        }
                                        td { (audited_caller(body).unwrap_or_else(|| principals.name(record.principal_id))) }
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
                a href=(query.with("/audit", "page", next)) { "Older records" }
            }
        }
    };
    Ok(Page::new(Section::Audit, "Audit trail").at(Refresh::Never).part("trail", body))
}

/// Returns the caller named in an audit entry that a node recorded, or `None` for any other event.
fn audited_caller(body: &Body) -> Option<String> {
    match body {
        Body::AuditEntryAdded(it) if it.principal.is_empty() => Some(format!("anonymous ({})", it.address)),
        Body::AuditEntryAdded(it) => Some(it.principal.clone()),
        _ => None,
    }
}

fn right(right: Option<&pb::Right>) -> String {
    use pb::right::Over;
    let Some(right) = right else { return "(unknown)".to_owned() };
    let over = match right.over {
        Some(Over::Everything(_)) | None => "all resources".to_owned(),
        Some(Over::AccountId(id)) => format!("account {id}"),
        Some(Over::MarketId(id)) => format!("market {id}"),
        Some(Over::PlantId(id)) => format!("plant {id}"),
        Some(Over::SameAsPrincipalId(id)) => format!("the same resources as principal {id}"),
    };
    format!("{} on {over}", describe!(pb::Role, "ROLE", right.role))
}

fn what(body: &Body) -> Markup {
    html! {
        @match body {
            Body::AuditEntryAdded(it) => {
                @match pb::AuditAct::try_from(it.act) {
                    Ok(pb::AuditAct::Refused) => span.bad { "Access denied" },
                    Ok(pb::AuditAct::Audited) => "Read the audit trail",
                    _ => "Cluster operation",
                }
                ": "
                (it.what)
                @if !it.why.is_empty() { " (" (it.why) ")" }
                @if it.count > 1 { ", " (count(it.count as usize, "time")) }
                ", on node "
                (it.node_id)
            }
            Body::Rejected(reason) => {
                span.bad { "Command rejected" }
                ": "
                (describe!(pb::Rejection, "REJECTION", * reason))
            }
            Body::RightMissing(missing) => { "Missing role: " (right(Some(missing))) }
            Body::CommandDenied(it) => { "Command: " (it.kind) }
            Body::RoleSet(it) => {
                @if it.granted { "Granted to " } @else { "Revoked from " }
                strong { (it.principal) }
                ": role "
                (right(it.right.as_ref()))
            }
            Body::PrincipalSuspended(it) => {
                @if it.suspended { "Suspended " } @else { "Reinstated " }
                strong { (it.principal) }
            }
            Body::TokenAdded(it) => {
                "Created a token for "
                strong { (it.principal) }
            }
            Body::TokenRemoved(it) => { "Revoked a token of principal " (it.principal_id) }
            Body::AccessSet(it) => {
                "Access control "
                @if it.enabled { "enabled" } @else { "disabled" }
            }
            Body::AssetCreated(it) => {
                "Created asset "
                strong { (it.code) }
            }
            Body::AccountCreated(it) => { "Created account " (it.account_id) }
            Body::AccountStateSet(it) => {
                "Set account "
                (it.account_id)
                " to "
                (describe!(pb::AccountState, "ACCOUNT_STATE", it.state))
            }
            Body::AccountAssetSet(it) => { "Set the terms of account " (it.account_id) " for asset " (it.asset_id) }
            Body::MarketCreated(it) => {
                "Created market "
                strong { (it.symbol) }
            }
            Body::MarketPhaseSet(it) => {
                "Set the phase of market " (it.market_id) " to " (describe!(pb::Phase, "PHASE", it.phase))
            }
            Body::PlantDefined(it) => {
                "Defined plant "
                strong { (it.name) }
            }
            Body::CalendarSet(it) => { "Set the calendar of plant " (it.plant_id) }
            Body::ItemDefined(it) => { "Defined asset " (it.asset_id) " as a production item" }
            Body::BomDefined(it) => {
                "Defined version "
                (it.version)
                " of the bill of materials of asset "
                (it.product_id)
            }
            Body::FeatureLevelRaised(it) => { "Raised the feature level to " (it.feature_level) }
            other => (format!("{other:?}").split(['(', ' ']).next().unwrap_or_default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn denied_request_text_is_escaped() {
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
        assert_eq!(audited_caller(&body).as_deref(), Some("<b>eve</b>"));
    }

    #[test]
    fn role_is_formatted_with_its_scope() {
        let over = |over| right(Some(&pb::Right { role: pb::Role::Trader.into(), over: Some(over) }));
        assert_eq!(over(pb::right::Over::AccountId(7)), "trader on account 7");
        assert_eq!(over(pb::right::Over::Everything(true)), "trader on all resources");
    }
}
