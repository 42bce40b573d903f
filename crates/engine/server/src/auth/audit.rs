//! Audit entries for actions that are not commands: cluster operations, reads of the audit trail, and denied requests.
//!
//! The ledger records commands itself. While access control is enabled, each node buffers the other actions as it
//! responds and submits them as commands of its own, so they enter the log and the hash chain like any other command.
//! Identical entries are merged and counted, so that a flood of denied requests cannot fill the journal. A node that
//! crashes loses the entries that it has not submitted: those of its last second, or more if there was no leader.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use tokio::sync::Notify;
use tonic::body::Body;
use tonic::codegen::http;
use tonic::{Code, Response, Status};

use crate::auth::authenticate::Caller;
use crate::methods::{Purpose, Rpc};
use counterfoil_core::types::{AuditAct, PrincipalName, Text};
use counterfoil_net::Peer;

/// The maximum number of distinct buffered entries. Further entries are counted under one overflow entry per action.
const ENTRIES_MAX: usize = 64;

/// An action that has not been submitted yet.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct PendingEntry {
    pub act: AuditAct,
    pub principal: Text,
    pub address: Text,
    pub what: Text,
    pub why: Text,
}

/// The buffer of pending audit entries. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Audit(Arc<AuditInner>);

#[derive(Debug, Default)]
struct AuditInner {
    /// Each entry with its number of occurrences.
    notes: Mutex<BTreeMap<PendingEntry, u32>>,
    noted: Notify,
}

impl Audit {
    fn note(&self, note: PendingEntry) {
        // No code panics while holding the lock.
        let mut notes = self.0.notes.lock().unwrap_or_else(PoisonError::into_inner);
        let note = if notes.len() < ENTRIES_MAX || notes.contains_key(&note) { note } else { overflow_entry(note.act) };
        let count = notes.entry(note).or_default();
        *count = count.saturating_add(1);
        self.0.noted.notify_one();
    }

    /// Waits until an entry is buffered.
    pub(crate) async fn noted(&self) {
        self.0.noted.notified().await;
    }

    /// Removes and returns the buffered entries, each with its number of occurrences.
    pub(crate) fn take(&self) -> BTreeMap<PendingEntry, u32> {
        std::mem::take(&mut *self.0.notes.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Starts auditing a call. `forwarded_from` is the address of the original caller, if another node forwarded it.
    pub fn call(
        &self,
        rpc: &'static Rpc,
        peer: &Peer,
        forwarded_from: Option<&str>,
        caller: Option<&Caller>,
    ) -> CallAudit {
        let identity = peer.identity().cloned().unwrap_or_default();
        let name = match caller.and_then(Caller::name) {
            Some(name) => name.to_string(),
            None => identity.name.map(certificate_label).unwrap_or_default(),
        };
        let (principal, address) = (Text::cut(&name), Text::cut(forwarded_from.unwrap_or(&identity.address)));
        let by_leader = (rpc.1 == Purpose::Operate).then(AuditedByLeader::default);
        CallAudit { audit: self.clone(), rpc, principal, address, by_leader }
    }
}

/// Returns the name to record for a certificate. An invalid name is escaped, so that it cannot pass for a valid one.
fn certificate_label(name: String) -> String {
    if PrincipalName::new(&name).is_some() { name } else { format!("invalid name {name:?}") }
}

/// Returns the overflow entry, which counts the entries that did not fit in the buffer.
fn overflow_entry(act: AuditAct) -> PendingEntry {
    let none = Text::default();
    PendingEntry { act, principal: none.clone(), address: none.clone(), what: Text::cut("others"), why: none }
}

/// A call whose outcome may be audited.
#[derive(Debug)]
pub struct CallAudit {
    audit: Audit,
    rpc: &'static Rpc,
    principal: Text,
    address: Text,
    /// The handler's way to report that it forwarded a cluster operation.
    pub by_leader: Option<AuditedByLeader>,
}

/// A request extension that marks a cluster operation as audited by the leader. The forwarding node could lose the
/// entry, because the operation may remove that node.
#[derive(Debug, Clone, Default)]
pub struct AuditedByLeader(Arc<AtomicBool>);

impl AuditedByLeader {
    /// Records that the leader has completed the operation.
    pub fn set(&self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl CallAudit {
    /// Records the outcome if the call was denied, or if it succeeded and operated the cluster or read the audit trail.
    /// Other failures are not recorded.
    pub fn end(self, response: &http::Response<Body>) {
        let Self { audit, rpc, principal, address, by_leader } = self;
        if by_leader.is_some_and(|mark| mark.0.load(Ordering::Relaxed)) {
            return;
        }
        let refused = Status::from_header_map(response.headers());
        let (act, why) = match (&refused, rpc.1) {
            (Some(status), _) if matches!(status.code(), Code::PermissionDenied | Code::Unauthenticated) => {
                (AuditAct::Refused, Text::cut(status.message()))
            }
            (None, Purpose::Operate) => (AuditAct::Operated, Text::default()),
            (None, Purpose::Audit) => (AuditAct::Audited, Text::default()),
            _ => return,
        };
        let method = rpc.0.rsplit('/').next().unwrap_or_default();
        let what = match response.extensions().get::<AuditSubject>() {
            Some(AuditSubject(what)) => Text::cut(&format!("{method}: {what}")),
            None => Text::cut(method),
        };
        audit.note(PendingEntry { act, principal, address, what, why });
    }
}

/// A description of a call's subject, for the audit trail.
#[derive(Debug, Clone)]
struct AuditSubject(String);

/// Builds a response that carries a description of the call for the audit trail.
pub fn with_audit_subject<T>(reply: T, what: String) -> Response<T> {
    let mut response = Response::new(reply);
    response.extensions_mut().insert(AuditSubject(what));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_certificate_name_cannot_pass_for_a_principal() {
        let recorded = |name: &str| Text::cut(&certificate_label(name.to_owned())).to_string();
        assert_eq!(recorded("admin"), "admin");
        assert_eq!(recorded("ad\tmin"), r#"invalid name "ad\tmin""#);
        assert_eq!(recorded("admin "), r#"invalid name "admin ""#);
    }

    #[test]
    fn identical_entries_are_merged_and_buffer_is_bounded() {
        let audit = Audit::default();
        let note = |name: &str| PendingEntry {
            act: AuditAct::Refused,
            principal: Text::cut(name),
            address: Text::default(),
            what: Text::cut("GetAccount"),
            why: Text::default(),
        };
        (0..5).for_each(|_| audit.note(note("eve")));
        (0..1_000).for_each(|number| audit.note(note(&format!("eve{number}"))));
        audit.note(note("eve"));
        let notes = audit.take();
        assert_eq!((notes[&note("eve")], notes.len()), (6, ENTRIES_MAX + 1));
        assert_eq!(notes.values().sum::<u32>(), 1_006);
        assert_eq!(notes[&overflow_entry(AuditAct::Refused)], 1_000 - (ENTRIES_MAX as u32 - 1));
        assert!(audit.take().is_empty());
    }
}
