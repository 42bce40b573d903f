//! The item page: bill of materials, where-used list, and stock by location.

use std::collections::BTreeMap;

use counterfoil_client::amounts::format_fine;
use counterfoil_client::format::grouped;
use counterfoil_client::prices;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::format::{count, day, describe, today};
use crate::http::query::in_path;
use crate::view::accounts;
use crate::view::page::{Page, PageError, Refresh, Section};
use crate::view::production::item_link;
use crate::view::table::head;

/// The maximum number of bills of materials fetched for one tree.
const BOMS_MAX: usize = 300;
/// The maximum number of lines in the tree. A component can appear many times.
const LINES_MAX: usize = 2_000;
/// The maximum number of lots listed per location.
const LOTS_SHOWN: u32 = 50;

/// Renders an item's page.
pub async fn item(client: &ApiClient, viewer: &Viewer, asset_id: u32) -> Result<Page, PageError> {
    let consistency = client.read_consistency();
    let key = Some(pb::get_asset_request::Key::AssetId(asset_id));
    let asset = client.call(pb::GetAssetRequest { key, consistency }).await?.asset.unwrap_or_default();
    let page = Page::new(Section::Production, asset.code.clone()).at(Refresh::Throttled);
    let kind = describe!(pb::AssetKind, "ASSET_KIND", asset.kind);
    let request = pb::GetItemRequest { asset_id, consistency };
    let response = if viewer.reads_any_plant() { client.call_optional(request).await? } else { None };
    let Some(item) = response.and_then(|it| it.item) else {
        return Ok(page.part(
            "item",
            html! {
                p {
                    "Type: " (kind) ", " (count(asset.scale as usize, "decimal place"))
                    "."
                    @if viewer.reads_any_plant() { " This asset is not a production item." }
                }
            },
        ));
    };
    let boms = boms(client, asset_id).await?;
    let list = Some(pb::Page { size: 100, ..pb::Page::default() });
    let uses =
        client.call(pb::ListWhereUsedRequest { component_id: asset_id, page: list.clone(), consistency }).await?.uses;
    let plants = client.call(pb::ListPlantsRequest { page: list, consistency }).await?.plants;
    let mut stock = Vec::new();
    for plant in plants {
        let request = pb::ListStockRequest { plant_id: plant.plant_id, asset_id, consistency, ..Default::default() };
        for level in client.call_optional(request).await?.unwrap_or_default().stock {
            stock.extend(level.locations.into_iter().map(|location| (plant.name.clone(), location)));
        }
    }
    stock.retain(|(_, location)| location.on_hand != 0);
    let lots = if item.lot_tracked { lots(client, asset_id, &stock).await? } else { Vec::new() };
    let parts = boms.values().flat_map(|bom| bom.lines.iter().map(|line| line.component_id).chain([bom.product_id]));
    let ids = parts.chain(uses.iter().map(|it| it.product_id)).chain([asset_id, item.currency_asset_id]);
    let assets = client.assets(ids).await?;
    Ok(page
        .part("item", summary(&item, &kind, &assets))
        .part(
            "tree",
            html! {
                h2 { "Bill of materials" }
                @if boms.contains_key(&asset_id) {
                    p.quiet { "Showing the versions in effect today, " (day(today())) "." }
                    ul.tree { (branch(&boms, asset_id, &assets, &mut Vec::new(), &mut 0)) }
                } @else {
                    p.quiet { "No bill of materials." }
                }
            },
        )
        .part("suppliers", suppliers(&item, &assets))
        .part("uses", used(&uses, &assets))
        .part("stock", stocked(&stock, &lots, asset_id, &assets)))
}

/// Fetches the bills of materials of a product and of its components at every level, keyed by product.
async fn boms(client: &ApiClient, product: u32) -> Result<BTreeMap<u32, pb::Bom>, Status> {
    let (mut boms, mut pending, mut seen) = (BTreeMap::new(), vec![product], vec![product]);
    while let Some(product_id) = pending.pop() {
        let key = Some(pb::get_bom_request::Key::OnDay(today()));
        let response =
            client.call_optional(pb::GetBomRequest { product_id, key, consistency: client.read_consistency() }).await?;
        let Some(bom) = response.and_then(|response| response.bom) else { continue };
        for line in &bom.lines {
            if !seen.contains(&line.component_id) && seen.len() < BOMS_MAX {
                seen.push(line.component_id);
                pending.push(line.component_id);
            }
        }
        boms.insert(product_id, bom);
    }
    Ok(boms)
}

/// Renders the components needed for one production run of a product, recursively. `above` holds the products on the
/// path from the root. It guards against cycles, although the ledger rejects them.
fn branch(
    boms: &BTreeMap<u32, pb::Bom>,
    product: u32,
    assets: &Assets,
    above: &mut Vec<u32>,
    shown: &mut usize,
) -> Html {
    let Some(bom) = boms.get(&product).filter(|_| !above.contains(&product)) else { return html! {} };
    above.push(product);
    let lines = &bom.lines[..bom.lines.len().min(LINES_MAX - *shown)];
    *shown += lines.len();
    let markup = html! {
        @for line in lines {
            @let id = line.component_id;
            li {
                (assets.amount(id, line.quantity))
                " "
                (item_link(assets, id))
                @if line.optional {
                    " "
                    span.tag { "optional" }
                }
                @if boms.contains_key(&id) {
                    ul { (branch(boms, id, assets, above, shown)) }
                }
            }
        }
        @for by_product in &bom.by_products {
            li.quiet {
                "By-product: "
                (assets.amount(by_product.asset_id, by_product.quantity))
                " "
                (item_link(assets, by_product.asset_id))
                " per run"
            }
        }
        li.quiet {
            "Output: " (assets.amount(product, bom.output)) " " (assets.code(product)) ", version " (bom.version)
        }
    };
    above.pop();
    markup
}

fn summary(item: &pb::Item, kind: &str, assets: &Assets) -> Html {
    let (id, details) = (item.asset_id, item.details.clone().unwrap_or_default());
    let currency = assets.get(item.currency_asset_id);
    let unit = details.units.unwrap_or_default().stock_unit;
    html! {
        dl {
            @for (what, text) in [("Name", details.name), ("Part number", details.part_number), ("Description", details.description), ("Unit", unit)] {
                @if !text.is_empty() {
                    dt { (what) }
                    dd { (text) }
                }
            }
            dt { "Type" }
            dd {
                (kind)
                ", "
                (describe!(pb::Source, "SOURCE", item.source))
                @if item.phantom { ", phantom (never stocked)" }
            }
            dt { "Lead time" }
            dd { (count(item.lead_days as usize, "working day")) }
            dt { "Safety stock" }
            dd { (assets.amount(id, item.safety_stock)) }
            dt { "Reorder point" }
            dd {
                @if item.reorder_point == 0 { "None" } @else { (assets.amount(id, item.reorder_point)) }
            }
            dt { "Standard cost" }
            dd {
                @if item.fine_cost == 0 {
                    (assets.sum(currency.asset_id, item.standard_cost))
                } @else {
                    (grouped(&format_fine(item.fine_cost, currency.scale))) " " (currency.code)
                }
            }
        }
    }
}

fn suppliers(item: &pb::Item, assets: &Assets) -> Html {
    let Some(details) = item.details.as_ref().filter(|it| !it.suppliers.is_empty()) else { return html! {} };
    let (asset, currency) = (assets.get(item.asset_id), assets.get(item.currency_asset_id));
    let units = details.units.clone().unwrap_or_default();
    html! {
        h2 { "Suppliers" }
        div.table {
            table {
                (head("Supplier | Supplier's code | Lead days: | Price: | Currency"))
                tbody {
                    @for supplier in &details.suppliers {
                        tr {
                            td { (accounts::link(supplier.account_id)) }
                            td { (supplier.code) }
                            td.number { (supplier.lead_days.unwrap_or(item.lead_days)) }
                            td.number {
                                @for (from, price) in prices::breaks(details, supplier, &asset) {
                                    div {
                                        (prices::format(price, &asset, &units, &currency))
                                        @if from > 0 { " from " (assets.amount(item.asset_id, from)) }
                                    }
                                }
                            }
                            td { (currency.code) }
                        }
                    }
                }
            }
        }
    }
}

fn used(uses: &[pb::WhereUsed], assets: &Assets) -> Html {
    html! {
        h2 { "Where used" }
        @if uses.is_empty() {
            p.quiet { "Not used in any bill of materials." }
        }
        ul.list {
            @for used in uses {
                @let line = used.line.unwrap_or_default();
                li {
                    (item_link(assets, used.product_id))
                    ": "
                    (assets.amount(line.component_id, line.quantity))
                    " per "
                    (assets.amount(used.product_id, used.output))
                    ", version "
                    (used.version)
                }
            }
        }
    }
}

async fn lots(
    client: &ApiClient,
    asset_id: u32,
    stock: &[(String, pb::LocationStock)],
) -> Result<Vec<pb::Lot>, Status> {
    let mut lots = Vec::new();
    for (_, location) in stock {
        let of = Some(pb::list_lots_request::Of::AccountId(location.location_id));
        let page = Some(pb::Page { size: LOTS_SHOWN, ..pb::Page::default() });
        let request = pb::ListLotsRequest { asset_id, of, page, consistency: client.read_consistency() };
        lots.extend(client.call_optional(request).await?.unwrap_or_default().lots);
    }
    Ok(lots)
}

fn stocked(stock: &[(String, pb::LocationStock)], lots: &[pb::Lot], id: u32, assets: &Assets) -> Html {
    html! {
        h2 { "Stock" }
        @if stock.is_empty() {
            p.quiet { "No stock." }
        } @else {
            div.table {
                table {
                    (head("Plant | Location | On hand: | Reserved: | Blocked: | Available:"))
                    tbody {
                        @for (plant, location) in stock {
                            tr {
                                td { (plant) }
                                td { (accounts::link(location.location_id)) }
                                td.number { (assets.amount(id, location.on_hand)) }
                                td.number { (assets.amount(id, location.reserved)) }
                                td.number { (assets.amount(id, location.blocked)) }
                                td.number { (assets.amount(id, location.available)) }
                            }
                        }
                    }
                }
            }
        }
        @if !lots.is_empty() {
            h2 { "Lots" }
            div.table {
                table {
                    (head("Lot | Location | Quantity: | State"))
                    tbody {
                        @for lot in lots {
                            tr {
                                td {
                                    a href=(format!("/lots/{id}/{}", in_path(&lot.lot))) { (lot.lot) }
                                }
                                td { (accounts::link(lot.account_id)) }
                                td.number { (assets.amount(id, lot.quantity)) }
                                td { (super::lots::state(lot.expires_day, lot.expired, lot.quarantined)) }
                            }
                        }
                    }
                }
            }
            p.quiet { "Oldest first, up to " (LOTS_SHOWN) " lots per location." }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bom_tree_terminates_on_a_cycle() {
        let line = |component_id| pb::BomLine { component_id, quantity: 2, ..pb::BomLine::default() };
        let bom = |product_id, parts: &[u32]| {
            let lines = parts.iter().map(|id| line(*id)).collect();
            (product_id, pb::Bom { product_id, output: 1, lines, ..pb::Bom::default() })
        };
        let boms = BTreeMap::from([bom(1, &[2, 3, 3]), bom(2, &[3]), bom(3, &[1])]);
        let assets = Assets::of(&[(1, "BIKE", 0), (2, "WHEEL", 0), (3, "BOLT", 0)]);
        let text = branch(&boms, 1, &assets, &mut Vec::new(), &mut 0).into_string();
        assert_eq!(text.matches("BOLT</a>").count(), 3, "{text}");
    }

    #[test]
    fn exact_costs_and_prices_are_shown_and_text_is_escaped() {
        let price = Some(pb::ExactPrice { amount: 2_100, millionths: 0, per_quantity: 5_000 });
        let details = pb::ItemDetails {
            part_number: "<b>R-1".to_owned(),
            suppliers: vec![pb::Supplier { account_id: 9, code: "<i>".to_owned(), ..pb::Supplier::default() }],
            exact_prices: vec![pb::SupplierPrice { supplier_account_id: 9, quantity: 0, price }],
            ..pb::ItemDetails::default()
        };
        let details = Some(details);
        let item = pb::Item { asset_id: 2, currency_asset_id: 1, fine_cost: 420_000, details, ..pb::Item::default() };
        let assets = Assets::of(&[(1, "USD", 2), (2, "RES", 0)]);
        let text = summary(&item, "material", &assets).into_string() + &suppliers(&item, &assets).into_string();
        for expected in ["0.0042 USD", "21.00/5000", "&lt;b&gt;R-1", "&lt;i&gt;"] {
            assert!(text.contains(expected), "{text}");
        }
    }

    #[test]
    fn lot_number_is_escaped() {
        let lot = pb::Lot { lot: "=HYPERLINK(\"x\")<img/>".to_owned(), account_id: 9, ..pb::Lot::default() };
        let location = pb::LocationStock { location_id: 9, on_hand: 1, ..pb::LocationStock::default() };
        let stock = [("works".to_owned(), location)];
        let text = stocked(&stock, &[lot], 1, &Assets::default()).into_string();
        assert!(text.contains("/lots/1/%3DHYPERLINK%28%22x%22%29%3Cimg%2F%3E") && !text.contains("<img"), "{text}");
    }
}
