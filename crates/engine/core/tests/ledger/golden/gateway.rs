//! Parses and prints gateway sessions in transcripts.

use counterfoil_core::command::{Body, GatewayAction, UpdateGatewaySession};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{OwnerId, PrincipalName, Text};

use crate::golden::parse::{Parser, Result};
use crate::golden::print::word;

impl Parser<'_, '_> {
    /// Parses what follows `gateway`.
    pub fn gateway_session(&mut self) -> Result<Body> {
        let action = GatewayAction::ALL.iter().copied().find(|action| self.eat(&word(action)));
        let action = action.ok_or("an action is missing")?;
        let name = Text::cut(self.next("a name")?);
        let (owner, replaces) = (self.owner("by")?, self.owner("replacing")?);
        let principal = if self.eat("of") { PrincipalName::new(self.next("a principal")?) } else { None };
        let update = UpdateGatewaySession { name, action, owner, replaces, data: Vec::new(), principal };
        Ok(Body::UpdateGatewaySession(Box::new(update)))
    }

    pub fn owner(&mut self, keyword: &str) -> Result<Option<OwnerId>> {
        self.eat(keyword).then(|| self.decimal("an owner", 0).map(OwnerId)).transpose()
    }
}

/// Formats the event of a gateway session. Returns `None` for any other event.
pub fn event(body: &EventBody) -> Option<String> {
    let EventBody::GatewaySessionUpdated(it) = body else { return None };
    let owner = it.owner.map_or("nobody".to_owned(), |owner| owner.0.to_string());
    Some(format!("{} {}: owned by {owner}", word(&it.update.action), it.update.name))
}
