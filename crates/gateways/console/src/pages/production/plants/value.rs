//! The current value of a plant's stock and work in progress, at actual cost.

use std::collections::BTreeMap;

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::view::table::head;

/// The number of items per request.
const PAGE_SIZE: u32 = 1_000;
/// The maximum number of requests for one plant.
const PAGES_MAX: usize = 20;

/// The value of a plant's items.
#[derive(Debug, Default)]
pub struct PlantValue {
    items: BTreeMap<u32, pb::StockValue>,
    /// Whether the plant has more items than were fetched.
    truncated: bool,
}

impl PlantValue {
    /// Fetches the values. Returns `None` if that fails.
    pub async fn fetch(client: &ApiClient, plant_id: u32) -> Option<Self> {
        // Request a period that begins in the future. The response then has only the current values, which the node has
        // in memory.
        let request = pb::ListStockValueRequest {
            plant_id,
            from_time: u64::MAX,
            moving_average: true,
            page: Some(pb::Page { size: PAGE_SIZE, ..pb::Page::default() }),
            consistency: client.read_consistency(),
            ..pb::ListStockValueRequest::default()
        };
        let mut pages = client.node.pages(request);
        let mut items = BTreeMap::new();
        for _ in 0..PAGES_MAX {
            let Some(page) = pages.next().await.ok()? else { break };
            items.extend(page.values.into_iter().map(|value| (value.item_id, value)));
        }
        Some(Self { items, truncated: pages.request_mut().is_some() })
    }

    /// Returns the currency of each item.
    pub fn currencies(&self) -> impl Iterator<Item = u32> {
        self.items.values().map(|value| value.currency_asset_id)
    }

    /// Formats the value of an item's stock, or returns an empty text if it has none.
    pub fn of_item(&self, item: u32, assets: &Assets) -> String {
        let value = self.items.get(&item).filter(|value| value.currency_asset_id != 0);
        value.map(|value| assets.sum(value.currency_asset_id, value.closing_value)).unwrap_or_default()
    }

    /// Renders the totals in each currency.
    pub fn totals(&self, assets: &Assets) -> Html {
        let mut sums = BTreeMap::<u32, (i128, i128)>::new();
        for value in self.items.values().filter(|value| value.currency_asset_id != 0) {
            let (stock, in_progress) = sums.entry(value.currency_asset_id).or_default();
            *stock += i128::from(value.closing_value);
            *in_progress += value.work_in_progress.as_ref().map_or(0, |it| i128::from(it.closing_value));
        }
        html! {
            h2 { "Value at actual cost" }
            @if self.truncated {
                p.quiet {
                    "The plant has too many items to add up here. Use "
                    code { "counterfoil ctl inventory value --summary" }
                    "."
                }
            } @else if sums.is_empty() {
                p.quiet { "No stock or work in progress." }
            } @else {
                div.table {
                    table {
                        (head("Currency | Stock: | Work in progress: | Total:"))
                        tbody {
                            @for (&currency, &(stock, in_progress)) in &sums {
                                tr {
                                    td { (assets.code(currency)) }
                                    td.number { (assets.amount(currency, stock)) }
                                    td.number { (assets.amount(currency, in_progress)) }
                                    td.number {
                                        strong { (assets.amount(currency, stock + in_progress)) }
                                    }
                                }
                            }
                        }
                    }
                }
            }
            @if self.items.values().any(|value| value.provisional) {
                p.quiet { "Some values are provisional: after an upgrade, their average costs are not restored yet." }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn totals_include_work_in_progress_and_are_never_partial() {
        let item = |item_id, closing_value, in_progress| {
            let work_in_progress = Some(pb::WorkInProgressValue { closing_value: in_progress, ..Default::default() });
            (
                item_id,
                pb::StockValue { item_id, currency_asset_id: 1, closing_value, work_in_progress, ..Default::default() },
            )
        };
        let value = PlantValue { items: [item(7, 1_000, 0), item(8, 250, 505)].into(), truncated: false };
        let assets = Assets::of(&[(1, "USD", 2)]);
        let text = value.totals(&assets).into_string();
        assert!([">12.50<", ">5.05<", "<strong>17.55<"].iter().all(|it| text.contains(it)), "{text}");
        assert_eq!([8, 9].map(|item| value.of_item(item, &assets)), ["2.50 USD", ""]);
        assert!(!PlantValue { truncated: true, ..value }.totals(&assets).into_string().contains("17.55"));
    }
}
