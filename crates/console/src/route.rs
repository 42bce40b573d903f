//! Maps URL paths to pages.

use crate::console::Address;
use crate::page::{Page, Problem, Reader};
use crate::query::from_path;
use crate::survey::Surveys;
use crate::{accounts, audit, backups, cluster, forms, markets, orders, production, search};

/// Renders the page at `address`.
///
/// # Errors
/// Returns a [`Problem`] if the page does not exist, the user may not view it, or an API call fails.
pub async fn page(address: &Address, reader: &Reader, surveys: &Surveys) -> Result<Page, Problem> {
    let Address { path, query, ask, .. } = address;
    let parts: Vec<String> = path.split('/').filter(|part| !part.is_empty()).map(from_path).collect();
    let parts: Vec<&str> = parts.iter().map(String::as_str).collect();
    match parts[..] {
        [] => cluster::page(ask, query, reader, surveys.recent().await).await,
        ["markets"] => markets::list(ask, query).await,
        ["markets", id] => markets::page(ask, query, reader, number(id)?).await,
        ["accounts"] => accounts::list(ask, query).await,
        ["accounts", id] => accounts::page(ask, query, reader, number(id)?).await,
        ["orders", id] => orders::order(ask, reader, number(id)?).await,
        ["transfers", id] => orders::transfer(ask, id).await,
        ["production"] => production::plants(ask, query, reader).await,
        ["plants", id] => production::plant(ask, reader, number(id)?).await,
        ["plans", id] => production::plan(ask, number(id)?).await,
        ["work-orders", id] => production::work_order(ask, number(id)?).await,
        ["items", id] => production::item(ask, number(id)?).await,
        ["lots", id, lot] => production::lot(ask, number(id)?, lot).await,
        ["backups"] => backups::page(ask, query).await,
        ["audit"] => audit::page(ask, query, reader).await,
        ["enter", kind] => forms::confirm(ask, reader, kind, query).await,
        ["search"] => search::page(ask, query, reader).await,
        _ => Err(Problem::Missing("Page not found.".to_owned())),
    }
}

fn number<T: std::str::FromStr>(part: &str) -> Result<T, Problem> {
    part.parse().map_err(|_| Problem::Missing(format!("{part:?} is not a valid ID.")))
}
