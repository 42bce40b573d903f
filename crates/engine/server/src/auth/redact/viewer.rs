//! The owners of data, and which of them a caller may read.

use std::collections::{BTreeMap, BTreeSet};

use crate::auth::authenticate::{Caller, Permission};
use crate::errors::ApiError;
use counterfoil_core::Ledger;
use counterfoil_core::event::Right;
use counterfoil_core::types::{AccountId, CommandId, MarketId, Over, PlanId, PlantId, PrincipalId, Role, Sequence};

/// An owner of data. Data is visible to a caller that may read at least one of its owners.
#[derive(Debug, Clone, Copy)]
pub enum Owner {
    /// Every principal that has a role.
    AnyRole,
    /// The readers of any plant.
    AnyPlant,
    Account(AccountId),
    Market(MarketId),
    Plant(PlantId),
    /// The sender of a command.
    Principal(PrincipalId),
    /// An account and, if it is a stock location, its plant. Call [`Viewer::find_locations`] before checking this
    /// owner.
    Location(AccountId),
    /// The plant of a plan. Requires [`Viewer::plans`].
    Plan(PlanId),
    /// The credit account of the pending transfer that ends in the record at this sequence. The id alone is ambiguous,
    /// because it can be reused. Requires [`Viewer::payees`].
    Payee(CommandId, Sequence),
}

/// A caller's read permissions. Create it after the data to redact was read, or in the same read of the state, so that
/// it reflects every change of access that precedes the data.
#[derive(Debug, Clone)]
pub struct Viewer {
    caller: Caller,
    id: PrincipalId,
    reads_everything: bool,
    reads_any_plant: bool,
    /// The locations of the plants that the caller may read.
    locations: BTreeSet<AccountId>,
    /// The plant of each plan that the data refers to.
    pub plans: BTreeMap<PlanId, PlantId>,
    /// The credit account of each pending transfer that the data refers to.
    pub payees: BTreeMap<(CommandId, Sequence), AccountId>,
}

impl Viewer {
    /// Returns the caller's read permissions.
    ///
    /// # Errors
    /// Returns the error of [`Caller::check`] if the caller may no longer read anything. Without that error, an empty
    /// response would look like missing data, and a stream would skip records that the client expects after it signs in
    /// again.
    pub fn of(caller: &Caller) -> Result<Self, ApiError> {
        let reads_everything = !caller.needs_redaction();
        let reads_any_plant = reads_everything || caller.check(Permission::AnyPlant).is_ok();
        if !reads_everything {
            caller.check(Permission::AnyRole)?;
        }
        Ok(Self {
            caller: caller.clone(),
            id: caller.id(),
            reads_everything,
            reads_any_plant,
            locations: BTreeSet::new(),
            plans: BTreeMap::new(),
            payees: BTreeMap::new(),
        })
    }

    /// Returns whether nothing is hidden from the caller.
    pub const fn reads_everything(&self) -> bool {
        self.reads_everything
    }

    /// Records the locations of the plants that the caller may read. A location never leaves its plant, so any state
    /// that is at least as new as the data will do.
    pub fn find_locations(&mut self, ledger: &Ledger) {
        if self.reads_any_plant && !self.reads_everything {
            let plants = ledger.plants().filter(|plant| self.reads(Owner::Plant(plant.id)));
            self.locations = plants.flat_map(|plant| plant.locations.iter().copied()).collect();
        }
    }

    /// Returns whether the caller may read the data of this owner.
    pub fn reads(&self, owner: Owner) -> bool {
        self.reads_everything
            || match owner {
                Owner::AnyRole => true,
                Owner::AnyPlant => self.reads_any_plant,
                Owner::Account(id) => self.has_role_over(Over::Account(id)),
                Owner::Market(id) => self.has_role_over(Over::Market(id)),
                Owner::Plant(id) => self.has_role_over(Over::Plant(id)),
                Owner::Principal(id) => id != PrincipalId(0) && id == self.id,
                Owner::Location(id) => self.locations.contains(&id) || self.reads(Owner::Account(id)),
                Owner::Plan(id) => self.plans.get(&id).is_some_and(|plant| self.reads(Owner::Plant(*plant))),
                Owner::Payee(id, at) => self.payees.get(&(id, at)).is_some_and(|it| self.reads(Owner::Account(*it))),
            }
    }

    /// Returns whether the caller may read the account with this id.
    pub fn reads_account(&self, id: u64) -> bool {
        self.reads(Owner::Account(AccountId(id)))
    }

    /// Returns whether the caller may read the results of this principal's commands.
    pub fn reads_principal(&self, id: PrincipalId) -> bool {
        self.reads(Owner::Principal(id))
    }

    /// Returns whether the caller may read the plant with this id.
    pub fn reads_plant(&self, id: u32) -> bool {
        self.reads(Owner::Plant(PlantId(id)))
    }

    fn has_role_over(&self, over: Over) -> bool {
        self.caller.principals().has_permission_by_id(self.id, Right { role: Role::Reader, over })
    }
}
