//! Gateway sessions.

use counterfoil_core::Rejection;
use counterfoil_core::command::{Body, Command, GatewayAction, Scope, UpdateGatewaySession};
use counterfoil_core::event::{EventBody, GatewaySessionUpdated};
use counterfoil_core::types::{OwnerId, PrincipalId, Timestamp};

use super::{Model, after};

#[derive(Debug, Clone, Copy, Default)]
pub struct Session {
    owner: Option<OwnerId>,
    /// The time from which a claim takes the session from its owner.
    free_at: Option<Timestamp>,
}

fn has_gateway_key(command: &Command) -> bool {
    command.key().scope == Scope::Trading
        && command.annotations.as_ref().is_some_and(|it| it.owner.is_some() && it.key.is_some())
}

impl Model {
    pub(super) fn use_gateway_key(&mut self, command: &Command) {
        if has_gateway_key(command) {
            self.gateway_keys.insert((self.caller, command.id), self.sequence + 1);
        }
    }

    pub(super) fn use_in_other_account(&self, command: &Command) -> Option<u64> {
        let is_checked = has_gateway_key(command) && !matches!(command.body, Body::MassCancel(_));
        self.gateway_keys.get(&(self.caller, command.id)).copied().filter(|_| is_checked)
    }

    pub(super) fn is_fenced(&self, command: &Command) -> bool {
        let Some(owner) = command.annotations.as_ref().and_then(|it| it.owner) else { return false };
        !self.gateway_sessions.iter().any(|((principal, _), it)| (*principal, it.owner) == (self.caller, Some(owner)))
    }

    fn session_key(&self, update: &UpdateGatewaySession) -> Option<(PrincipalId, String)> {
        let principal = update.principal.map_or(Some(self.caller), |name| self.access.id(name))?;
        Some((principal, update.name.to_string()))
    }

    pub(super) fn check_gateway_session(&self, update: &UpdateGatewaySession) -> Option<Rejection> {
        let Some(key) = self.session_key(update) else { return Some(Rejection::UnknownPrincipal) };
        match (update.action, self.gateway_sessions.get(&key)) {
            (GatewayAction::Claim, _) | (GatewayAction::Forget, Some(_)) => None,
            (_, None) => Some(Rejection::UnknownGatewaySession),
            (_, Some(session)) => (session.owner != update.owner).then_some(Rejection::Fenced),
        }
    }

    pub(super) fn update_gateway_session(&mut self, update: &UpdateGatewaySession) -> Vec<EventBody> {
        let key = self.session_key(update).expect("checked");
        let (principal, now) = (key.0, self.time);
        let session = self.gateway_sessions.entry(key).or_default();
        let is_defended =
            session.owner.is_some_and(|owner| Some(owner) != update.owner && Some(owner) != update.replaces);
        *session = match update.action {
            GatewayAction::Claim if is_defended && session.free_at.is_none_or(|at| now < at) => {
                Session { free_at: session.free_at.or(Some(after(now, 3))), ..*session }
            }
            GatewayAction::Claim | GatewayAction::Save => Session { owner: update.owner, free_at: None },
            GatewayAction::Release | GatewayAction::Forget => Session::default(),
        };
        let updated = GatewaySessionUpdated { update: update.clone(), principal, owner: session.owner };
        vec![EventBody::GatewaySessionUpdated(Box::new(updated))]
    }
}
