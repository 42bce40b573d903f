//! `ctl inventory disassemble`: takes products apart and returns their components to stock.

mod parts;

use tonic::Code;

use self::parts::{Part, Unclear};
use super::inventory::Goods;
use super::production::{material, require_level_3};
use super::{Context, Key};
use crate::cli::table::amount;
use crate::cli::{CliError, warn};
use crate::client::bom::{self, BomError};
use crate::client::{ClientError, api, dates, stock};
use api::command::Body;

#[derive(Debug, clap::Args)]
pub struct Disassemble {
    #[command(flatten)]
    goods: Goods,
    /// Lot of the products; it may be expired or quarantined [default: the usable lots that expire first, then the
    /// oldest]
    #[arg(long, default_value = "", hide_default_value = true)]
    lot: String,
    /// Work order that made the products; required if several orders made them from different parts
    #[arg(long, value_name = "ID", value_parser = clap::value_parser!(u64).range(1..))]
    work_order: Option<u64>,
    /// If several work orders made the products, prefer those that used the bill of materials in effect on this date
    /// (YYYY-MM-DD). If no work order made them, recover the components of that bill of materials, without its losses,
    /// setup quantities and optional lines
    #[arg(long, value_parser = dates::parse, value_name = "DATE", conflicts_with = "recovered")]
    as_made_on: Option<i32>,
    /// Component to return to stock, such as WHEEL=4 or GLUE=0.5,lot=G-9 (repeatable) [default: all components that the
    /// products contain]
    #[arg(long, value_name = "ITEM=QUANTITY[,lot=LOT]")]
    recovered: Vec<String>,
    /// Lot to return a component to, if production used several lots of that component (repeatable)
    #[arg(long, value_name = "LOT")]
    part_lot: Vec<String>,
    /// Do not quarantine the parts recovered from an expired or quarantined product, and record this reason code
    #[arg(long, value_name = "REASON")]
    release: Option<String>,
    #[command(flatten)]
    key: Key,
}

/// The products to disassemble, and the work orders that made them.
#[derive(Debug, Default)]
struct Products {
    lot: String,
    is_blocked: bool,
    made_by: api::GetCompositionResponse,
}

pub async fn run(context: &mut Context, args: Disassemble) -> Result<(), CliError> {
    let (location_id, component_id, quantity) = args.goods.read(context).await?;
    if args.release.is_some() {
        require_level_3(context, "--release", "releasing parts").await?;
    }
    let mut recovered = Vec::new();
    for text in &args.recovered {
        recovered.push(material(context, "--recovered", text).await?);
    }
    let product = Some(api::Material { component_id, quantity, lot: args.lot.clone() });
    let mut disassemble = api::Disassemble { location_id, product, recovered };
    // A retry cannot derive the parts again, because they depend on the stock, and the first attempt has changed the
    // stock.
    if let Some(result) = earlier_result(context, &args, &disassemble).await? {
        return context.report(&api::CommandResult { duplicate: true, ..result }, None).await;
    }
    let products = find_products(context, &args, location_id, component_id, quantity).await?;
    let product = api::Material { component_id, quantity, lot: products.lot.clone() };
    let mut merged = Vec::new();
    if !products.made_by.compositions.is_empty() {
        let parts = built_in(context, &args, &products, &product, &disassemble.recovered).await?;
        (disassemble.recovered, merged) = assign_lots(context, &args, products.is_blocked, parts).await?;
    } else if disassemble.recovered.is_empty() {
        disassemble.recovered = by_bom(context, &args, &products, &product).await?;
    }
    disassemble.product = Some(product);
    let body = match args.release {
        Some(reason) => Body::Salvage(api::Salvage { disassemble: Some(disassemble), reason }),
        None => Body::Disassemble(disassemble),
    };
    context.execute(args.key, body).await?;
    if !merged.is_empty() {
        warn(&format!("{}: production used several lots, so the parts were returned in a new lot", merged.join(", ")));
    }
    Ok(())
}

/// Returns the result of the command with this key, if it was a successful disassembly that agrees with `given` and the
/// options. `--work-order` is not compared, because the command's record does not name the work order.
async fn earlier_result(
    context: &Context,
    args: &Disassemble,
    given: &api::Disassemble,
) -> Result<Option<api::CommandResult>, CliError> {
    let Some((result, events)) = context.earlier_record(&args.key).await? else { return Ok(None) };
    let release = events.iter().find_map(|event| match event {
        api::event::Body::PartsReleased(reason) => Some(reason),
        _ => None,
    });
    let moves = events.iter().filter_map(|event| match event {
        api::event::Body::StockMoved(moved) if moved.kind() == api::StockMoveKind::Disassembly => Some(moved),
        _ => None,
    });
    let moves: Vec<_> = moves.collect();
    let has_part_lots = args.part_lot.iter().all(|lot| moves.iter().skip(1).any(|moved| moved.lot == *lot));
    if release != args.release.as_ref() || !has_part_lots {
        return Ok(None);
    }
    let is_same = |(material, moved): (&api::Material, &&api::StockMoved)| {
        (given.location_id, material.component_id, material.quantity)
            == (moved.location_id, moved.asset_id, moved.quantity)
            && (material.lot.is_empty() || material.lot == moved.lot)
    };
    let is_complete =
        if given.recovered.is_empty() { !moves.is_empty() } else { moves.len() == given.recovered.len() + 1 };
    Ok((is_complete && given.product.iter().chain(&given.recovered).zip(&moves).all(is_same)).then_some(result))
}

/// Determines the lots that the disassembly takes, and the work orders that made them.
async fn find_products(
    context: &mut Context,
    args: &Disassemble,
    location_id: u64,
    product_id: u32,
    quantity: u64,
) -> Result<Products, CliError> {
    let mut products = Products { lot: args.lot.clone(), ..Products::default() };
    let plants = plants_from(context, location_id).await?;
    // Handles a failed lookup. With `--as-made-on` or `--recovered`, the parts are known without a work order, so the
    // command is sent anyway and the ledger validates it. Otherwise the failure is a usage error.
    let unavailable = |products, option, reason: &str| {
        let has_parts = args.as_made_on.is_some() || !args.recovered.is_empty();
        if has_parts { Ok(products) } else { Err(CliError::Usage { option, reason: reason.to_owned() }) }
    };
    if plants.is_empty() {
        return unavailable(products, "--location", "is not a location of a plant that you may read");
    }
    let mut taken = vec![args.lot.clone()];
    if context.names.item(product_id).await?.lot_tracked {
        let held = stock::lots_of(&context.client, location_id, product_id, None).await?;
        if args.lot.is_empty() {
            let Some(lots) = parts::lots_taken(held, quantity) else {
                return unavailable(
                    products,
                    "--lot",
                    "the location has too few products in lots that are not blocked (expired or quarantined)",
                );
            };
            taken = lots;
        } else {
            let Some(lot) = held.iter().find(|lot| lot.lot == args.lot && lot.quantity >= quantity) else {
                return unavailable(products, "--lot", "the location does not have this quantity of the lot");
            };
            products.is_blocked = lot.expired || lot.quarantined;
        }
    } else if !args.lot.is_empty() {
        return unavailable(products, "--lot", "the product is not lot-tracked");
    }
    let mut made = Vec::new();
    for lot in &taken {
        let request = api::GetCompositionRequest {
            product_id,
            lot: lot.clone(),
            work_order_id: args.work_order.unwrap_or(0),
            ..Default::default()
        };
        let Some(made_by) = compositions(context, &plants, request).await? else {
            let reason = "the node is too old to report which parts were used; use --as-made-on or --recovered";
            if args.work_order.is_some() {
                return Err(CliError::Usage { option: "--work-order", reason: reason.to_owned() });
            }
            return unavailable(products, "--as-made-on", reason);
        };
        made.extend((!made_by.compositions.is_empty()).then_some(lot));
        products.made_by.truncated |= made_by.truncated;
        products.made_by.compositions.extend(made_by.compositions);
    }
    if let Some(&lot) = made.first() {
        let is_known = made.len() == taken.len() && !products.made_by.truncated;
        if taken.len() == 1 {
            products.lot.clone_from(lot);
        } else if !is_known || parts::all(&products.made_by.compositions, quantity).is_none() {
            let count = taken.len();
            let reason =
                format!("the products would come from {count} lots whose parts may differ; specify one, such as {lot}");
            return Err(CliError::Usage { option: "--lot", reason });
        }
        return Ok(products);
    }
    match args.work_order {
        Some(id) => {
            Err(CliError::Usage { option: "--work-order", reason: format!("order {id} did not make these products") })
        }
        None => Ok(products),
    }
}

/// Returns the plants that the caller may read, starting with the location's plant. Returns an empty list if
/// `location_id` is not a location of any of them.
async fn plants_from(context: &Context, location_id: u64) -> Result<Vec<u32>, CliError> {
    let (mut plants, mut page) = (Vec::new(), api::Page::default());
    loop {
        let response =
            context.client.list_plants(api::ListPlantsRequest { page: Some(page), consistency: None }).await?;
        plants.extend(response.plants.iter().map(|plant| (!plant.location_ids.contains(&location_id), plant.plant_id)));
        if response.next_page_token.is_empty() {
            break;
        }
        page = api::Page { token: response.next_page_token, ..Default::default() };
    }
    plants.sort_unstable();
    let has_location = plants.first().is_some_and(|(is_other, _)| !is_other);
    Ok(plants.into_iter().filter(|_| has_location).map(|(_, id)| id).collect())
}

/// Returns the products' compositions (the parts that work orders built into them) from the first plant in `plants`
/// that has any. Returns `None` if the node is too old to report compositions.
async fn compositions(
    context: &Context,
    plants: &[u32],
    request: api::GetCompositionRequest,
) -> Result<Option<api::GetCompositionResponse>, CliError> {
    let mut truncated = false;
    for &plant_id in plants {
        match context.client.get_composition(api::GetCompositionRequest { plant_id, ..request.clone() }).await {
            Ok(response) if response.compositions.is_empty() => truncated |= response.truncated,
            Err(ClientError::Refused(refusal)) if refusal.code == Code::Unimplemented => return Ok(None),
            response => return Ok(Some(response?)),
        }
    }
    Ok(Some(api::GetCompositionResponse { truncated, ..Default::default() }))
}

/// Returns the components of products that no work order made.
async fn by_bom(
    context: &Context,
    args: &Disassemble,
    products: &Products,
    product: &api::Material,
) -> Result<Vec<api::Material>, CliError> {
    let searched = if products.made_by.truncated { "no recent work order" } else { "no work order" };
    let Some(day) = args.as_made_on else {
        let reason = format!(
            "{searched} made these products; specify the date of their bill of materials, or list the \
             parts with --recovered"
        );
        return Err(CliError::Usage { option: "--as-made-on", reason });
    };
    if products.made_by.truncated {
        warn(&format!("{searched} made these products, so the bill of materials applies"));
    }
    bom::components(&context.client, product.component_id, product.quantity, day).await.map_err(|error| match error {
        BomError::Client(error) => CliError::Client(error),
        error => CliError::Usage { option: "--quantity", reason: error.to_string() },
    })
}

/// Returns everything that was built into the products, or the `listed` parts if the products contain them.
async fn built_in(
    context: &mut Context,
    args: &Disassemble,
    products: &Products,
    product: &api::Material,
    listed: &[api::Material],
) -> Result<Vec<Part>, CliError> {
    let api::GetCompositionResponse { compositions, truncated, .. } = &products.made_by;
    let is_lot = !products.lot.is_empty();
    let units: u128 = compositions.iter().map(|it| u128::from(it.units)).sum();
    let mut candidates = compositions.clone();
    if is_lot && !truncated && units == product.quantity.into() {
        candidates = vec![parts::sum(compositions, product.quantity)];
    } else if let Some(day) = args.as_made_on.filter(|_| compositions.len() > 1) {
        let key = Some(api::get_bom_request::Key::OnDay(day));
        let request = api::GetBomRequest { product_id: product.component_id, key, consistency: None };
        let version = context.client.get_bom(request).await?.bom.unwrap_or_default().version;
        if compositions.iter().any(|it| it.version == version) {
            candidates.retain(|it| it.version == version);
        }
    }
    let mut ids: Vec<String> = compositions.iter().map(|it| it.work_order_id.to_string()).collect();
    ids.dedup();
    let orders = format!("work order{} {}", if ids.len() == 1 { "" } else { "s" }, ids.join(", "));
    let orders = if *truncated { format!("{orders} and earlier ones") } else { orders };
    if listed.is_empty() {
        let Some(parts) = parts::all(&candidates, product.quantity).filter(|_| !(is_lot && *truncated)) else {
            let reason = format!("{orders} made these products from different parts or lots; specify the order");
            return Err(CliError::Usage { option: "--work-order", reason });
        };
        if parts.is_empty() {
            let reason =
                format!("this quantity has no recoverable parts, according to {orders}; use `inventory scrap` instead");
            return Err(CliError::Usage { option: "--quantity", reason });
        }
        return Ok(parts);
    }
    let reason = match parts::listed(&candidates, product.quantity, listed) {
        Ok(parts) => return Ok(parts),
        Err(None) => format!("no single work order used all of these parts; checked {orders}"),
        Err(Some((item, most))) => {
            let item = context.names.asset_by_id(item).await?;
            let most = if most == 0 { "no".to_owned() } else { format!("at most {}", amount(most, item.scale)) };
            format!("these products contain {most} {}, according to {orders}", item.code)
        }
    };
    let hint = if *truncated { "; specify an earlier order with --work-order" } else { "" };
    Err(CliError::Usage { option: "--recovered", reason: format!("{reason}{hint}") })
}

/// Chooses each part's lot. Also returns the codes of the parts whose lots are merged into a new one.
async fn assign_lots(
    context: &mut Context,
    args: &Disassemble,
    is_blocked: bool,
    parts: Vec<Part>,
) -> Result<(Vec<api::Material>, Vec<String>), CliError> {
    if let Some(lot) = args.part_lot.iter().find(|lot| !parts.iter().any(|part| part.source(lot).is_some())) {
        let reason = format!("no recovered part came from lot {lot}");
        return Err(CliError::Usage { option: "--part-lot", reason });
    }
    let (mut recovered, mut merged) = (Vec::new(), Vec::new());
    for mut part in parts {
        if let Some(lot) = args.part_lot.iter().find(|lot| part.material.lot.is_empty() && part.source(lot).is_some()) {
            part.material.lot.clone_from(lot);
        }
        let lot = part.lot(is_blocked, args.release.is_some());
        if lot.as_ref().is_ok_and(|lot| !lot.is_empty() || part.sources.len() < 2) {
            recovered.push(api::Material { lot: lot.unwrap_or_default(), ..part.material });
            continue;
        }
        let code = context.names.asset_by_id(part.material.component_id).await?.code;
        let reason = match lot {
            Ok(_) => {
                merged.push(code);
                recovered.push(part.material);
                continue;
            }
            Err(Unclear::SeveralLots) => {
                let lots: Vec<&str> = part.sources.iter().map(|source| source.lot.as_str()).collect();
                format!("{code} came from lots {}; specify the lot to return it to", lots.join(", "))
            }
            Err(Unclear::FromBlocked(lot)) => {
                format!("{code} came from lot {lot}, which is blocked; return it to that lot, or use --release")
            }
        };
        return Err(CliError::Usage { option: "--part-lot", reason });
    }
    if let Some(lot) = args.part_lot.iter().find(|lot| recovered.iter().all(|part| part.lot != **lot)) {
        let reason = format!("no part returns to lot {lot}, because another lot is already specified for that part");
        return Err(CliError::Usage { option: "--part-lot", reason });
    }
    Ok((recovered, merged))
}
