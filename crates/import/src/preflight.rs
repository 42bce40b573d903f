//! Detects missing roles and frozen or closed accounts before the first command of an import is sent. An import is not
//! atomic: another rejection or a failed request can still interrupt it.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::api::command::Body;
use counterfoil_client::{Client, api, rejections};
use futures::{StreamExt as _, TryStreamExt as _};

use crate::error::ImportError;
use crate::identity::was_applied;
use crate::known::{QUERIES_IN_FLIGHT, on_hand};
use crate::ledger::{Step, Work, created};

/// Fails if the caller is missing a role required to create or define something, or if a stock count would change a
/// frozen or closed account. The permission to count stock is not checked.
pub async fn check(client: &Client, work: &Work) -> Result<(), ImportError> {
    check_permissions(client, work).await?;
    frozen(client, work).await
}

/// Returns the error for a command that the ledger would reject. `detail` follows the rejection's name.
fn rejected(about: &str, rejection: api::Rejection, detail: &str) -> ImportError {
    let message = format!("{about}: {}{detail}; nothing was changed", rejections::name(rejection.into()));
    ImportError::Rejected { rejection, message }
}

async fn check_permissions(client: &Client, work: &Work) -> Result<(), ImportError> {
    let caller = client.get_caller(api::GetCallerRequest {}).await?;
    // Skip the check if the caller inherits permissions from another principal, because those cannot be evaluated here.
    // The ledger's response to the first command then reveals a missing role.
    let is_plain = |right: &api::Right| !matches!(right.over, Some(api::right::Over::SameAsPrincipalId(_)));
    if !caller.enabled || !caller.rights.iter().all(is_plain) {
        return Ok(());
    }
    let is_missing = |role: api::Role| {
        let is_it =
            |right: &api::Right| right.role() == role && matches!(right.over, Some(api::right::Over::Everything(_)));
        !caller.rights.iter().any(is_it)
    };
    for (steps, role, name) in [
        (work.basics.iter().chain(&work.assets).next(), api::Role::Operator, "operator"),
        (work.items.iter().chain(&work.boms).next(), api::Role::Planner, "planner"),
    ] {
        if let Some(step) = steps.filter(|_| is_missing(role)) {
            let detail = format!(", the {name} role over everything is required");
            return Err(rejected(&step.about, api::Rejection::NotAllowed, &detail));
        }
    }
    Ok(())
}

/// Returns the stock counts that an earlier import of the same files has not booked, each with the quantity on hand.
pub async fn open_counts<'a>(client: &Client, work: &'a Work) -> Result<Vec<(&'a Step, i64)>, ImportError> {
    let there = match work.is_new_plant() {
        true => BTreeMap::new(),
        false => on_hand(client, work.counts.plant_id, work.counts.location_id).await?,
    };
    // A part that does not exist yet cannot have been counted.
    let is_new: BTreeSet<u32> = created(&work.assets).map(|asset| asset.asset_id).collect();
    let query = async |step: &'a Step| {
        let Body::CountStock(count) = &step.body else { return Ok::<_, ImportError>(None) };
        let done =
            !is_new.contains(&count.asset_id) && was_applied(client, api::CommandScope::Production, step.id).await?;
        Ok((!done).then(|| (step, there.get(&count.asset_id).copied().unwrap_or_default())))
    };
    let open: Vec<Option<(&Step, i64)>> =
        futures::stream::iter(&work.stock).map(query).buffered(QUERIES_IN_FLIGHT).try_collect().await?;
    Ok(open.into_iter().flatten().collect())
}

async fn frozen(client: &Client, work: &Work) -> Result<(), ImportError> {
    if work.stock.is_empty() || work.is_new_plant() {
        return Ok(());
    }
    for account_id in [work.counts.location_id, work.adjustment_id] {
        let response = client.get_account(api::GetAccountRequest { account_id, consistency: None }).await?;
        let state = response.account.map_or(api::AccountState::Unspecified, |account| account.state());
        let reason = match state {
            api::AccountState::Frozen => api::Rejection::AccountFrozen,
            api::AccountState::Closed => api::Rejection::AccountClosed,
            _ => continue,
        };
        let moves = |(step, there): &&(&Step, i64)| match &step.body {
            Body::CountStock(count) => i64::try_from(count.counted) != Ok(*there),
            _ => false,
        };
        if let Some((step, _)) = open_counts(client, work).await?.iter().find(moves) {
            return Err(rejected(&step.about, reason, &format!(" ({account_id})")));
        }
    }
    Ok(())
}
