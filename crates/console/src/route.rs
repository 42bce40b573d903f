//! Maps URL paths to pages.

use crate::console::PageRequest;
use crate::page::{Page, PageError, Viewer};
use crate::query::from_path;
use crate::survey::Surveys;
use crate::{accounts, audit, backups, cluster, forms, markets, orders, principals, production, search};

/// Renders the page at `address`.
///
/// # Errors
/// Returns a [`PageError`] if the page does not exist, the user may not view it, or an API call fails.
pub async fn page(address: &PageRequest, viewer: &Viewer, surveys: &Surveys) -> Result<Page, PageError> {
    let PageRequest { path, query, client, .. } = address;
    let parts: Vec<String> = path.split('/').filter(|part| !part.is_empty()).map(from_path).collect();
    let parts: Vec<&str> = parts.iter().map(String::as_str).collect();
    match parts[..] {
        [] => cluster::page(client, query, viewer, surveys.recent().await).await,
        ["markets"] => markets::list(client, query, viewer).await,
        ["markets", id] => markets::page(client, query, viewer, number(id)?).await,
        ["accounts"] => accounts::list(client, query).await,
        ["accounts", id] => accounts::page(client, query, viewer, number(id)?).await,
        ["orders", id] => orders::order(client, viewer, number(id)?).await,
        ["transfers", id] => orders::transfer(client, id).await,
        ["production"] => production::plants(client, query, viewer).await,
        ["plants", id] => production::plant(client, viewer, number(id)?).await,
        ["plans", id] => production::plan(client, number(id)?).await,
        ["work-orders", id] => production::work_order(client, number(id)?).await,
        ["items", id] => production::item(client, viewer, number(id)?).await,
        ["lots", id, lot] => production::lot(client, number(id)?, lot).await,
        ["backups"] => backups::page(client, query, viewer.now_ms()).await,
        ["principals"] => principals::page(client, query, viewer).await,
        ["audit"] => audit::page(client, query).await,
        ["enter", kind] => forms::confirm(client, viewer, kind, query).await,
        ["search"] => search::page(client, query, viewer).await,
        _ => Err(PageError::Missing("Page not found.".to_owned())),
    }
}

fn number<T: std::str::FromStr>(part: &str) -> Result<T, PageError> {
    part.parse().map_err(|_| PageError::Missing(format!("{part:?} is not a valid ID.")))
}
