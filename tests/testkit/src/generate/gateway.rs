//! Generates the commands of gateway sessions.

use counterfoil_core::command::{Body, Command, GatewayAction, UpdateGatewaySession};
use counterfoil_core::types::{OwnerId, Text};
use counterfoil_rng::Rng;

use super::Generator;
use crate::fold::Fold;

/// The number of connections that compete for the sessions.
const OWNERS: u64 = 2;

pub(super) fn gateway_session(rng: &mut Rng) -> Body {
    let action = if rng.chance(40) { GatewayAction::Claim } else { *rng.pick(GatewayAction::ALL) };
    let owner = (action != GatewayAction::Forget).then(|| OwnerId(rng.between(1, OWNERS)));
    let replaces = (action == GatewayAction::Claim && rng.chance(20)).then(|| OwnerId(rng.between(1, OWNERS)));
    let data = if action == GatewayAction::Save { vec![7; rng.below(4) as usize] } else { Vec::new() };
    let name = Text::cut(if rng.chance(85) { "fix:ANN" } else { "fix:BOB" });
    Body::UpdateGatewaySession(Box::new(UpdateGatewaySession { name, action, owner, replaces, data, principal: None }))
}

impl Generator {
    /// Makes a few cancels conditional on the owner of a gateway session.
    pub(super) fn sometimes_fenced(&self, mut command: Command, fold: &Fold) -> Command {
        let is_chosen = matches!(command.body, Body::CancelOrder(_)) && command.id.0 % 8 == 1;
        if self.acts_as_leader && fold.level >= 4 && is_chosen {
            command.fence(OwnerId(1));
        }
        command
    }
}
