//! `AccessService`: reports the caller's identity, and lists the principals, the audit trail and the requests for
//! approval.

use std::collections::{BTreeMap, BTreeSet};

use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use crate::auth::authenticate::{Caller, Permission};
use crate::auth::freshness::Freshness;
use crate::authorized::{Authorized, authorized_read};
use crate::convert::access::{self, to_prefixes};
use crate::errors::ApiError;
use crate::history::{History, HistoryReader};
use crate::paging::{Cursor, PageQuery};
use crate::query::{AuditQuery, principal_labels, request_labels};
use crate::reads::Reads;
use counterfoil_core::Ledger;
use counterfoil_core::access::PrincipalEntry;
use counterfoil_core::access::records::WaitingRequest;
use counterfoil_core::types::{Over, PrefixId};
use counterfoil_proto::convert::ToWire;
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::gateway::HAS_ACCESS_METADATA;
use counterfoil_proto::v1 as pb;
use counterfoil_replication::Principals;

/// The access service of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct Access {
    reads: Reads,
    history: History,
    freshness: Freshness,
    provider: Option<pb::IdentityProvider>,
}

impl Access {
    /// Creates the service. It reads principals from `reads` and the audit trail from `history`.
    #[must_use]
    pub const fn new(
        reads: Reads,
        history: History,
        freshness: Freshness,
        provider: Option<pb::IdentityProvider>,
    ) -> Self {
        Self { reads, history, freshness, provider }
    }

    async fn requests(
        &self,
        req: pb::ListApprovalRequestsRequest,
        caller: Caller,
    ) -> Result<pb::ListApprovalRequestsResponse, ApiError> {
        let page = PageQuery::of(req.page.as_ref(), "approval requests", &[])?;
        let list = move |ledger: &Ledger| {
            let reads = |scope: &Over| caller.check(Permission::to_read(*scope)).is_ok();
            let is_visible = |it: &&WaitingRequest| it.requester == caller.id() || it.scopes.iter().all(reads);
            let waiting = ledger.waiting_requests(caller.principals().now()).filter(is_visible);
            let following = page.following(waiting.map(|it| (Cursor::at(it.request.id.0), it)), page.after.as_ref());
            let converted = following.into_iter().map(|(at, it)| (at, it.request.without_secrets().to_wire()));
            let (requests, next_page_token) = page.fill::<pb::ApprovalRequest>(converted, None);
            let mut policy = ledger.access().approval_policy().cloned().unwrap_or_default();
            policy.automated_payers.retain(|name| !caller.needs_redaction() || caller.name() == Some(*name));
            let (policy, principals) = (policy.to_wire(), request_labels(&requests, caller.principals()));
            pb::ListApprovalRequestsResponse { requests, next_page_token, position: None, policy, principals }
        };
        let state_read = self.reads.inspect(Consistency::Linearizable, list).await?;
        Ok(pb::ListApprovalRequestsResponse { position: Some(state_read.position), ..state_read.value })
    }

    async fn audit(
        &self,
        req: pb::ListAuditTrailRequest,
        principals: Principals,
    ) -> Result<pb::ListAuditTrailResponse, ApiError> {
        let query = AuditQuery::of(req)?;
        let state_read = self.reads.inspect(Consistency::Linearizable, Ledger::level_4_after).await?;
        let indexed_after = state_read.value;
        let (names, last) = (principals.clone(), state_read.sequence);
        let read = move |reading: &HistoryReader| query.read(reading, &names, indexed_after, last);
        let (records, next_page_token) = self.history.read_available(read).await?;
        let (principals, position) = (principal_labels(&records, &principals), Some(state_read.position));
        Ok(pb::ListAuditTrailResponse { records, next_page_token, position, principals, filters_supported: true })
    }

    async fn list(&self, req: pb::ListPrincipalsRequest) -> Result<pb::ListPrincipalsResponse, ApiError> {
        let page = PageQuery::of(req.page.as_ref(), "principals", &[])?;
        let list = move |ledger: &Ledger| {
            let (principals, token) = page.slice(ledger.access().principals());
            (principals.into_iter().map(|it| principal(it, ledger)).collect(), token)
        };
        let state_read = self.reads.inspect(Consistency::Linearizable, list).await?;
        let (principals, next_page_token) = state_read.value;
        Ok(pb::ListPrincipalsResponse { principals, next_page_token, position: Some(state_read.position) })
    }
}

fn principal(entry: &PrincipalEntry, ledger: &Ledger) -> pb::Principal {
    let mut principal = access::principal(entry);
    for (wire, token) in principal.tokens.iter_mut().zip(entry.tokens()) {
        wire.parent_token_id = ledger.access().token_parent(token.id).to_wire();
    }
    principal
}

/// Returns the permissions that a principal has through its groups, and the name prefixes that these or its own
/// permissions refer to. A group's other prefixes are not revealed.
fn inherited_rights(entry: &PrincipalEntry, principals: &Principals) -> (Vec<pb::Right>, Vec<pb::NamePrefix>) {
    let mut inherited = Vec::new();
    let mut prefixes: BTreeMap<_, _> = to_prefixes(entry).map(|prefix| (prefix.prefix_id, prefix)).collect();
    for (role, group) in entry.memberships() {
        let Some(group) = principals.get(group) else { continue };
        // Groups do not nest.
        let rights = group.roles().filter(|it| it.role == role && !matches!(it.over, Over::SameAs(_)));
        let rights: Vec<_> = rights.filter(|right| principals.may(entry.principal.name, *right)).collect();
        let scopes: BTreeSet<Over> = rights.iter().map(|right| right.over).collect();
        let used = to_prefixes(&group).filter(|prefix| scopes.contains(&Over::Prefix(PrefixId(prefix.prefix_id))));
        prefixes.extend(used.map(|prefix| (prefix.prefix_id, prefix)));
        inherited.extend(rights.into_iter().map(|it| -> pb::Right { it.to_wire() }));
    }
    (inherited, prefixes.into_values().collect())
}

/// Returns a principal's grandfathered roles, and those of the groups in which its membership is grandfathered.
fn grandfathered_rights(entry: &PrincipalEntry, principals: &Principals) -> Vec<pb::Right> {
    let mut rights: Vec<_> = entry.grandfathered_roles().collect();
    for membership in entry.grandfathered_roles() {
        let Over::SameAs(group) = membership.over else { continue };
        let Some(group) = principals.get(group) else { continue };
        let inherited = group.grandfathered_roles();
        rights.extend(inherited.filter(|it| it.role == membership.role && !matches!(it.over, Over::SameAs(_))));
    }
    rights.into_iter().map(|it| -> pb::Right { it.to_wire() }).collect()
}

/// The RPCs of `AccessService`.
impl Access {
    pub(crate) async fn get_caller(
        &self,
        request: Request<pb::GetCallerRequest>,
    ) -> Result<Response<pb::GetCallerResponse>, Status> {
        let Authorized { caller, .. } = Authorized::of(request)?;
        let entry = caller.name().and_then(|name| caller.principals().named(name));
        let (inherited_rights, prefixes) =
            entry.as_ref().map(|entry| inherited_rights(entry, caller.principals())).unwrap_or_default();
        let groups =
            entry.iter().flat_map(PrincipalEntry::provider_groups).filter_map(|id| caller.principals().get(*id));
        let mut response = Response::new(pb::GetCallerResponse {
            provider_groups: groups.map(|group| group.principal.name.to_string()).collect(),
            identity_provider: self.provider.clone(),
            principal: caller.name().map(|name| name.to_string()).unwrap_or_default(),
            principal_id: caller.id().0,
            enabled: caller.access_policy().enforced,
            rights: entry.iter().flat_map(|entry| entry.roles()).map(|it| it.to_wire()).collect(),
            inherited_rights,
            grandfathered_rights: entry.iter().flat_map(|it| grandfathered_rights(it, caller.principals())).collect(),
            prefixes,
            suspended: entry.is_some_and(|entry| entry.principal.suspended),
            strict_command_ids: caller.has_checked_ids(),
        });
        if caller.check(Permission::AnyRole).is_ok() {
            response.metadata_mut().insert(HAS_ACCESS_METADATA, MetadataValue::from_static("1"));
        }
        Ok(response)
    }

    pub(crate) async fn list_principals(
        &self,
        request: Request<pb::ListPrincipalsRequest>,
    ) -> Result<Response<pb::ListPrincipalsResponse>, Status> {
        authorized_read(&self.freshness, request, |req, _| self.list(req)).await
    }

    pub(crate) async fn list_approval_requests(
        &self,
        request: Request<pb::ListApprovalRequestsRequest>,
    ) -> Result<Response<pb::ListApprovalRequestsResponse>, Status> {
        authorized_read(&self.freshness, request, |req, caller| self.requests(req, caller)).await
    }

    pub(crate) async fn list_audit_trail(
        &self,
        request: Request<pb::ListAuditTrailRequest>,
    ) -> Result<Response<pb::ListAuditTrailResponse>, Status> {
        authorized_read(&self.freshness, request, |req, caller: Caller| self.audit(req, caller.principals().clone()))
            .await
    }
}
