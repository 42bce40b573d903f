//! Gateway sessions: who owns each, and which event has its saved data.
//!
//! An idle owner writes nothing. A claim on an owned session therefore only *contests* it. An owner that is alive
//! responds by saving; otherwise a later claim takes the session. From then on the old owner is *fenced*: the ledger
//! rejects its saves, and every command that names it.

use std::collections::{BTreeMap, BTreeSet};

use super::Access;
use super::hooks::AccessHooks;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::codec::record;
use crate::command::{Body, Command, CommandKey, GatewayAction, UpdateGatewaySession};
use crate::event::{EventBody, GatewaySessionUpdated, Outcome};
use crate::figures::Figure;
use crate::history::HistoryView;
use crate::rejection::Rejection;
use crate::types::{OwnerId, PrincipalId, Sequence, Text, Timestamp};

/// The maximum number of sessions of one principal.
const SESSIONS_MAX: usize = 1 << 14;

record! {
    /// A gateway's session.
    pub struct GatewaySession {
        /// The event of the first claim.
        pub id: Sequence,
        /// The principal that the session belongs to.
        pub principal: PrincipalId,
        /// The name.
        pub name: Text,
        /// The connection that owns the session.
        pub owner: Option<OwnerId>,
        /// The time of the first claim to which the owner has not responded.
        pub contested_at: Option<Timestamp>,
        /// The last event that saved or discarded the session's data.
        pub saved_at: Option<Sequence>,
    }
}

impl GatewaySession {
    /// Returns the session after a claim.
    fn claimed(self, claim: &UpdateGatewaySession, now: Timestamp) -> Self {
        // A restore can set the ledger's time back.
        let contested_at = self.contested_at.map_or(now, |at| at.min(now));
        let is_silent = now.0 - contested_at.0 >= UpdateGatewaySession::RESPONSE_TIME;
        if is_silent || [None, claim.owner, claim.replaces].contains(&self.owner) {
            Self { owner: claim.owner, contested_at: None, ..self }
        } else {
            Self { contested_at: Some(contested_at), ..self }
        }
    }
}

/// All gateway sessions.
#[derive(Debug, Default)]
pub(crate) struct GatewaySessions {
    by_principal: BTreeMap<PrincipalId, BTreeMap<Box<str>, GatewaySession>>,
    /// The sessions that have an owner, by principal, owner and id.
    owned: BTreeSet<(PrincipalId, OwnerId, Sequence)>,
}

impl GatewaySessions {
    /// Adds or replaces a session.
    pub fn insert(&mut self, session: GatewaySession) {
        let owned = |it: &GatewaySession| Some((it.principal, it.owner?, it.id));
        let now = owned(&session);
        let sessions = self.by_principal.entry(session.principal).or_default();
        if let Some(before) = sessions.insert(session.name.as_str().into(), session).as_ref().and_then(owned) {
            self.owned.remove(&before);
        }
        self.owned.extend(now);
    }
}

/// Returns the outcome of a command whose gateway key was used in another account. A mass cancel is exempt, because one
/// request becomes a command for each account.
pub(crate) fn reused_key(key: &CommandKey, command: &Command, history: HistoryView<'_>) -> Option<Outcome> {
    let used = history.find(key).filter(|_| !matches!(command.body, Body::MassCancel(_)))?;
    Some(Outcome::IdReused { sequence: used.sequence })
}

impl<P: AccessHooks> LedgerOf<P> {
    /// Returns a principal's gateway session.
    #[must_use]
    pub fn gateway_session(&self, principal: PrincipalId, name: &str) -> Option<&GatewaySession> {
        self.access.gateway_sessions.by_principal.get(&principal)?.get(name)
    }

    pub(crate) fn update_gateway_session(
        &mut self,
        update: &UpdateGatewaySession,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let principal = match update.principal {
            Some(name) => self.access.by_name(name).ok_or(Rejection::UnknownPrincipal)?.principal.id,
            None => cx.caller,
        };
        let before = match self.gateway_session(principal, update.name.as_str()) {
            Some(session) => session.clone(),
            None if update.action == GatewayAction::Claim => self.new_gateway_session(principal, &update.name, cx)?,
            None => return Err(Rejection::UnknownGatewaySession),
        };
        let saved_at = Some(self.next_sequence());
        let session = match update.action {
            GatewayAction::Claim => before.claimed(update, self.time()),
            GatewayAction::Forget => GatewaySession { owner: None, contested_at: None, saved_at, ..before },
            _ if before.owner != update.owner => return Err(Rejection::Fenced),
            GatewayAction::Save => GatewaySession { contested_at: None, saved_at, ..before },
            GatewayAction::Release => GatewaySession { owner: None, contested_at: None, ..before },
        };
        let updated = GatewaySessionUpdated { update: update.clone(), principal, owner: session.owner };
        self.put_pieces(PieceKey::GatewaySession(session.id), Some(&session));
        self.access.gateway_sessions.insert(session);
        self.emit(EventBody::GatewaySessionUpdated(Box::new(updated)), cx);
        Ok(())
    }

    fn new_gateway_session(
        &self,
        principal: PrincipalId,
        name: &Text,
        cx: &Context<'_>,
    ) -> Result<GatewaySession, Rejection> {
        if self
            .access
            .gateway_sessions
            .by_principal
            .get(&principal)
            .is_some_and(|sessions| sessions.len() >= SESSIONS_MAX)
        {
            return Err(cx.explain(Rejection::GatewaySessionsAboveMax, [Figure::MaximumCount(SESSIONS_MAX as u64)]));
        }
        let id = self.next_sequence();
        Ok(GatewaySession { id, principal, name: name.clone(), owner: None, contested_at: None, saved_at: None })
    }
}

impl Access {
    /// Rejects a command unless `owner` owns one of the caller's sessions.
    pub(crate) fn check_owner(&self, owner: OwnerId, cx: &Context<'_>) -> Result<(), Rejection> {
        let of_owner = (cx.caller, owner, Sequence(0))..=(cx.caller, owner, Sequence(u64::MAX));
        self.gateway_sessions.owned.range(of_owner).next().map(drop).ok_or(Rejection::Fenced)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixture::Exchange;

    fn claim(number: usize) -> Body {
        Body::UpdateGatewaySession(Box::new(UpdateGatewaySession {
            name: Text::cut(&number.to_string()),
            action: GatewayAction::Claim,
            owner: Some(OwnerId(1)),
            replaces: None,
            data: Vec::new(),
            principal: None,
        }))
    }

    #[test]
    fn the_limit_refuses_only_new_sessions() {
        let mut exchange = Exchange::new();
        exchange.raise();
        exchange.propose(false, (0..SESSIONS_MAX).map(claim).collect());
        assert_eq!(exchange.expect_rejection(claim(SESSIONS_MAX)), Rejection::GatewaySessionsAboveMax);
        exchange.accept(claim(0));
    }
}
