//! The audit trail, as far as it is no command: who ran the cluster, who read the trail, and who was refused.
//!
//! The ledger tells of commands by itself. Everything else each node notes as it answers, while rights are asked for, and has
//! carried out as a command of its own: so it stands in the log and in the hash chain like the rest. What is alike is counted
//! together, so that whoever floods a node with what is refused fills no journal. A node that dies takes the notes of its last
//! second along.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{Notify, watch};
use tonic::body::Body;
use tonic::codegen::http;
use tonic::{Code, Response, Status};

use crate::admission::{Purpose, Rpc};
use crate::auth::authenticate::Caller;
use crate::commands::Commands;
use counterfoil_core::types::{AuditAct, Text};
use counterfoil_machine as machine;
use counterfoil_net::Peer;
use counterfoil_proto::{convert, v1 as pb};
use counterfoil_replication::{Leadership, NodeId, Principals};

/// Different notes that wait at a time. What comes beyond is counted as one.
const NOTES_MAX: usize = 64;

/// For so long notes are gathered.
const GATHERED_FOR: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Note {
    act: AuditAct,
    principal: Text,
    address: Text,
    what: Text,
    why: Text,
}

/// Takes notes. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Audit(Arc<AuditInner>);

#[derive(Debug, Default)]
struct AuditInner {
    /// With how often each was made.
    notes: Mutex<BTreeMap<Note, u32>>,
    noted: Notify,
}

impl Audit {
    fn note(&self, note: Note) {
        // Nothing panics while it holds the lock.
        let mut notes = self.0.notes.lock().unwrap_or_else(PoisonError::into_inner);
        let note = if notes.len() < NOTES_MAX || notes.contains_key(&note) { note } else { others(note.act) };
        let count = notes.entry(note).or_default();
        *count = count.saturating_add(1);
        self.0.noted.notify_one();
    }

    fn take(&self) -> BTreeMap<Note, u32> {
        std::mem::take(&mut *self.0.notes.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// A call whose end is to be noted. What another node passes on that one notes.
    pub fn call(&self, rpc: &'static Rpc, peer: &Peer, caller: Option<&Caller>) -> AuditedCall {
        let identity = peer.identity().cloned().unwrap_or_default();
        let name = caller.and_then(Caller::name).map(|name| name.to_string()).or(identity.name).unwrap_or_default();
        let (principal, address) = (Text::cut(&name), Text::cut(&identity.address));
        AuditedCall { audit: self.clone(), rpc, principal, address }
    }
}

/// What is noted of those for whom there was no room.
fn others(act: AuditAct) -> Note {
    let none = Text::default();
    Note { act, principal: none.clone(), address: none.clone(), what: Text::cut("others"), why: none }
}

/// A call whose end is noted.
#[derive(Debug)]
pub struct AuditedCall {
    audit: Audit,
    rpc: &'static Rpc,
    principal: Text,
    address: Text,
}

impl AuditedCall {
    /// Notes how it ended, if that is of interest.
    pub fn end(self, response: &http::Response<Body>) {
        let Self { audit, rpc, principal, address } = self;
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
        let what = match response.extensions().get::<Said>() {
            Some(Said(what)) => Text::cut(&format!("{method}: {what}")),
            None => Text::cut(method),
        };
        audit.note(Note { act, principal, address, what, why });
    }
}

/// What a call was about, for the audit trail.
#[derive(Debug, Clone)]
struct Said(String);

/// An answer that says for the audit trail what the call was about.
pub fn saying<T>(answer: T, what: String) -> Response<T> {
    let mut response = Response::new(answer);
    response.extensions_mut().insert(Said(what));
    response
}

/// Has the notes carried out as commands.
#[derive(Debug)]
pub struct AuditTask {
    /// The notes.
    pub audit: Audit,
    /// What carries commands out.
    pub commands: Commands,
    /// Whom the node takes for whom.
    pub principals: Principals,
    /// Who leads.
    pub leadership: watch::Receiver<Leadership>,
    /// This node.
    pub me: NodeId,
}

impl AuditTask {
    /// Runs until the replica stops.
    pub async fn run(mut self) {
        while self.wait().await {
            tokio::time::sleep(GATHERED_FOR).await;
            for (note, count) in self.audit.take() {
                self.tell(note, count).await;
            }
        }
    }

    /// Whether there is something to tell, once there is.
    async fn wait(&mut self) -> bool {
        loop {
            tokio::select! {
                () = self.audit.0.noted.notified() => return true,
                changed = self.leadership.changed() => if changed.is_err() {
                    return false;
                },
            }
        }
    }

    async fn tell(&self, note: Note, count: u32) {
        let caller = Caller::node(self.principals.clone());
        let Note { act, principal, address, what, why } = note;
        let entry =
            counterfoil_core::command::AddAuditEntry { act, principal, address, what, why, count, node: self.me };
        let body = pb::command::Body::AddAuditEntry(convert::access::to_audit_entry(&entry));
        let id = (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
        let id = id.to_be_bytes().to_vec().into();
        let message = pb::ExecuteRequest { command: Some(pb::Command { id, linked: false, body: Some(body) }) };
        // Sent again under one id it is there once.
        while let Err(status) = self.commands.carry_out(message.clone(), &caller, false, GATHERED_FOR * 5).await {
            let may_pass = [Code::Unavailable, Code::DeadlineExceeded, Code::ResourceExhausted, Code::Aborted];
            if !may_pass.contains(&status.code()) || self.leadership.has_changed().is_err() {
                tracing::warn!(%status, ?entry, "the audit trail lacks an entry");
                return;
            }
            tokio::time::sleep(GATHERED_FOR).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_alike_is_counted_and_a_flood_of_names_has_a_bound() {
        let audit = Audit::default();
        let note = |name: &str| Note {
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
        assert_eq!((notes[&note("eve")], notes.len()), (6, NOTES_MAX + 1));
        assert_eq!(notes.values().sum::<u32>(), 1_006);
        assert_eq!(notes[&others(AuditAct::Refused)], 1_000 - (NOTES_MAX as u32 - 1));
        assert!(audit.take().is_empty());
    }
}
