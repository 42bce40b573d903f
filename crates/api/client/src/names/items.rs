//! Resolves an item by its part number, a supplier's code or its name.

use counterfoil_proto::text::search_key;

use super::{LookupError, NameOrId, Names};
use crate::api;

/// The prefix that marks a key as a part number.
const PART_PREFIX: &str = "part:";
/// The maximum number of candidates that an error lists.
const CANDIDATES_MAX: usize = 10;

fn part_number(item: &api::Item) -> &str {
    item.details.as_ref().map_or("", |details| &details.part_number)
}

/// Returns whether `text` is one of the item's identifiers, with the same case.
fn has_verbatim(item: &api::Item, text: &str) -> bool {
    item.details.as_ref().is_some_and(|details| {
        details.part_number == text || details.name == text || details.suppliers.iter().any(|it| it.code == text)
    })
}

impl Names {
    /// Like [`Self::asset`], for a key that is expected to be an item. A number is an error if it is the id of any asset
    /// and also the part number, supplier's code or name of another.
    pub async fn item_asset(&mut self, key: &str) -> Result<api::Asset, LookupError> {
        let (asset, named) = (self.asset(key).await?, NameOrId::new(key));
        let is_id = |text: &&str| *text != asset.code && named.short_id() == Some(asset.asset_id);
        if let Some(text) = named.name.filter(is_id)
            && let Some(other) = self.find_items(text).await?.iter().find(|item| item.asset_id != asset.asset_id)
        {
            let item = self.asset_by_id(other.asset_id).await?.code;
            return Err(LookupError::AmbiguousNumber { text: text.to_owned(), asset: asset.code, item });
        }
        Ok(asset)
    }

    /// Returns the asset of the only item that `key` identifies, or `None` if it identifies no item.
    pub(super) async fn only_item(&mut self, key: &str) -> Result<Option<api::Asset>, LookupError> {
        let part = key.strip_prefix(PART_PREFIX);
        let text = part.unwrap_or(key).trim();
        let mut items = self.find_items(text).await?;
        items.retain(|item| part.is_none() || search_key(part_number(item)) == search_key(text));
        // Case can be significant: 1 mΩ is not 1 MΩ.
        if items.iter().any(|item| has_verbatim(item, text)) {
            items.retain(|item| has_verbatim(item, text));
        }
        match items.as_slice() {
            [] => Ok(None),
            [item] => Ok(Some(self.asset_by_id(item.asset_id).await?)),
            _ => Err(self.ambiguous(key, &items).await),
        }
    }

    /// Fails if the number `key` is both the id of one item and the part number of another.
    pub(super) async fn check_not_part_number(&mut self, key: &str, asset_id: u32) -> Result<(), LookupError> {
        // Ignore a failed search, so that an id still works if the caller may not search items or the node is too old.
        let mut items = self.find_items(key).await.unwrap_or_default();
        items.retain(|item| item.asset_id != asset_id && part_number(item) == key);
        if !items.is_empty()
            && let Ok(item) = self.item(asset_id).await
        {
            items.insert(0, item);
            return Err(self.ambiguous(key, &items).await);
        }
        Ok(())
    }

    /// Returns the items that have `text` as a whole identifier. There are none for a caller who may not read items.
    async fn find_items(&mut self, text: &str) -> Result<Vec<api::Item>, LookupError> {
        if text.is_empty() || !self.caller().await?.reads_any_plant() {
            return Ok(Vec::new());
        }
        let request = api::FindItemsRequest { text: text.to_owned(), partial: false, page: None, consistency: None };
        Ok(self.client.list(request).await?)
    }

    async fn ambiguous(&mut self, key: &str, items: &[api::Item]) -> LookupError {
        let mut candidates = Vec::new();
        for item in items.iter().take(CANDIDATES_MAX) {
            let code = match self.asset_by_id(item.asset_id).await {
                Ok(asset) => asset.code,
                Err(error) => return error,
            };
            let name = item.details.as_ref().map_or("", |details| &details.name);
            let labels: Vec<&str> = [part_number(item), name].into_iter().filter(|it| !it.is_empty()).collect();
            candidates.push(if labels.is_empty() { code } else { format!("{code} ({})", labels.join(", ")) });
        }
        LookupError::AmbiguousItem { text: key.to_owned(), count: items.len(), candidates }
    }
}
