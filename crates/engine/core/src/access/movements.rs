//! The permissions of the commands that name an earlier stock movement.

use super::PrincipalEntry;
use super::hooks::AccessHooks;
use crate::base::{Context, LedgerOf};
use crate::command::Body;
use crate::event::{RecordView, Right};
use crate::types::{AccountId, Over, Role, Sequence, StockMoveKind};

impl<P: AccessHooks> LedgerOf<P> {
    /// A planner of the movement's plant may correct its price. A cancellation also requires the permissions of the opposite
    /// movement.
    pub(super) fn missing_for_movement(
        &self,
        caller: Option<&PrincipalEntry>,
        event: Sequence,
        body: &Body,
        cx: &Context<'_>,
    ) -> Option<Right> {
        // Only a planner can make the ledger read the journal.
        if let Some(right) = self.missing_over_owner(caller, Role::Planner, None) {
            return Some(right);
        }
        let read = |record: RecordView<'_>| record.stock_movement().map(|(_, moved)| moved.clone());
        let moved = cx.history().read_record(event, cx.effects, read).ok()???;
        let missing = |role, over| Some(Right { role, over }).filter(|it| !caller.is_some_and(|by| by.may(*it, self)));
        let plant_of = |location: AccountId| self.plant_at(location).expect("a location is never removed");
        let planner_of =
            |location| self.missing_over_owner(caller, Role::Planner, Some([Over::Plant(plant_of(location).id); 2]));
        planner_of(moved.location).or_else(|| match moved.kind {
            _ if !matches!(body, Body::CancelMovement(_)) => None,
            _ if self.is_money_and_no_item(moved.asset) => missing(Role::Operator, Over::Everything),
            StockMoveKind::Move => planner_of(moved.to),
            StockMoveKind::Issue | StockMoveKind::Return => missing(Role::Planner, Over::Account(moved.to)),
            _ => None,
        })
    }
}
