//! The outcome of resolving a command's lots.

use crate::errors::ApiError;
use counterfoil_core::command::LotResolution;
use counterfoil_core::event::Right;
use counterfoil_core::types::{AssetId, Over, PlantId, PrincipalId, Role};
use counterfoil_core::{Ledger, Rejection};
use counterfoil_proto::convert::Invalid;

/// The lots that were selected for a command.
#[derive(Debug, Default)]
pub struct Selection {
    pub resolution: LotResolution,
    /// The parts that came from several lots, and form a new one.
    pub merged: Vec<AssetId>,
    /// Whether the bill of materials applies because the search for a work order reached its limit.
    pub is_search_truncated: bool,
}

/// The reason why no lots were selected.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// The command breaks a rule. Holds the ledger's rejection, and the explanation that an operation returns.
    #[error("{0}")]
    Rule(Rejection, Invalid),
    /// The ledger will deny the command, so the history was not read.
    #[error("the caller is not a planner of the plant")]
    Denied,
    #[error(transparent)]
    Read(#[from] ApiError),
}

impl Failure {
    pub(super) fn rule(rejection: Rejection, field: &str, message: &str) -> Self {
        Self::Rule(rejection, Invalid::not_allowed(field, message))
    }
}

pub(super) fn has_role(ledger: &Ledger, by: PrincipalId, role: Role, plant: PlantId) -> bool {
    let right = Right { role, over: Over::Plant(plant) };
    !ledger.access_control_enabled() || ledger.access().principal(by).is_some_and(|caller| caller.may(right, ledger))
}
