//! Detects missing roles and frozen or closed accounts before the first command of an import is sent. An import is not
//! atomic: another rejection or a failed request can still interrupt it.

use std::collections::BTreeMap;

use counterfoil_client::api::command::Body;
use counterfoil_client::api::right::Over;
use counterfoil_client::{Client, api, rejections};

use crate::apply::accounts;
use crate::apply::prepared::PreparedImport;
use crate::apply::work::Step;
use crate::base::ImportError;

/// Fails if the caller is missing a required role, or if a stock count would change a frozen or closed account.
pub async fn check(client: &Client, import: &PreparedImport) -> Result<(), ImportError> {
    check_permissions(import)?;
    check_accounts(client, import).await
}

/// Returns the error for a command that the ledger would reject. `detail` follows the rejection's name.
fn rejected(step: &Step, rejection: api::Rejection, detail: &str) -> ImportError {
    let message = format!("{}: {}{detail}; nothing was changed", step.about, rejections::name(rejection.into()));
    ImportError::Rejected { rejection, message }
}

fn check_permissions(PreparedImport { known, site, work, .. }: &PreparedImport) -> Result<(), ImportError> {
    let caller = &known.caller;
    let stock = || work.stock.iter().flat_map(|count| &count.steps);
    let items = work.items.iter().flat_map(|item| &item.steps);
    let lots = stock().filter(|step| matches!(step.body, Body::SetLot(_)));
    let (everything, plant) = (Over::Everything(true), Over::PlantId(site.plant.plant_id));
    let creation = work.basics.iter().chain(&work.assets).next();
    for (step, role, scope, name) in [
        (creation, api::Role::Operator, everything, "operator role over everything"),
        (items.chain(&work.boms).chain(lots).next(), api::Role::Planner, everything, "planner role over everything"),
        (stock().next(), api::Role::Planner, plant, "planner role over the plant"),
    ] {
        if let Some(step) = step.filter(|_| !caller.may(role, scope)) {
            return Err(rejected(step, api::Rejection::NotAllowed, &format!(", the {name} is required")));
        }
    }
    Ok(())
}

async fn check_accounts(client: &Client, import: &PreparedImport) -> Result<(), ImportError> {
    let PreparedImport { known, site, work, .. } = import;
    // The first command that changes each existing account.
    let mut changed: BTreeMap<u64, &Step> = BTreeMap::new();
    for count in work.stock.iter().filter(|count| count.moves && !site.is_new()) {
        let location = Some(count.location_id).filter(|id| site.has(*id));
        for (id, step) in location.into_iter().chain([site.plant.adjustment_account_id]).zip(count.steps.iter().cycle())
        {
            changed.entry(id).or_insert(step);
        }
    }
    for (id, step) in changed.into_iter().filter(|(id, _)| known.caller.reads(Over::AccountId(*id))) {
        let rejection = match accounts::get(client, id).await?.unwrap_or_default().state() {
            api::AccountState::Frozen | api::AccountState::DebitsFrozen | api::AccountState::CreditsFrozen => {
                api::Rejection::AccountFrozen
            }
            api::AccountState::Closed => api::Rejection::AccountClosed,
            _ => continue,
        };
        return Err(rejected(step, rejection, &format!(" ({id})")));
    }
    Ok(())
}
