//! `EditItemDetails`: changes single entries of an item's lists, which commands replace only as a whole.

use tonic::{Request, Status};

use super::operation::{Operation, invalid};
use super::service::{Operations, RpcResult};
use counterfoil_proto::convert::Reason;
use counterfoil_proto::v1 as pb;
use pb::command::Body;
use pb::event::Body as Event;

/// The maximum number of list entries in a field. It bounds the work before the command is validated, and exceeds
/// the number that an item can have.
const ENTRIES_MAX: usize = 1_000;

impl Operations {
    pub(crate) async fn edit_item_details(
        &self,
        request: Request<pb::EditItemDetailsRequest>,
    ) -> RpcResult<pb::EditItemDetailsResponse> {
        self.edit(request, edit).await
    }
}

async fn edit(
    operation: Operation,
    request: pb::EditItemDetailsRequest,
) -> Result<pb::EditItemDetailsResponse, Status> {
    check_entries(&request)?;
    let asset_id = request.asset_id;
    let item = operation.get_item(pb::GetItemRequest { asset_id, consistency: None }).await?.item;
    let mut details = item.and_then(|item| item.details).unwrap_or_default();
    let earlier = operation.earlier_production_event(&request.id).await?;
    let was_update = matches!(earlier, Some(Event::ItemUpdated(_)));
    match earlier {
        Some(event) => restore_lists(&request, &mut details, event),
        None => check_removals(&request, &details, &operation.asset_code(asset_id).await?)?,
    }

    let had_exact_prices = !details.exact_prices.is_empty();
    let changes_suppliers = edit_suppliers(&request, &mut details);
    let changes_exact_prices = changes_suppliers && (had_exact_prices || !details.exact_prices.is_empty());
    let describe = pb::DescribeItem {
        asset_id,
        units: edit_units(&request, details.units.unwrap_or_default()),
        name: request.name,
        description: request.description,
        substitutes: request.substitutes,
        suppliers: changes_suppliers.then_some(pb::Suppliers { suppliers: details.suppliers }),
        fine_cost: None,
    };
    // The retry of a first attempt without a request hash must repeat its kind of command.
    let body = if request.part_number.is_some() || changes_exact_prices || was_update {
        Body::UpdateItem(Box::new(pb::UpdateItem {
            describe: Some(describe),
            part_number: request.part_number,
            exact_prices: changes_suppliers.then_some(pb::SupplierPrices { prices: details.exact_prices }),
            ..Default::default()
        }))
    } else {
        Body::DescribeItem(Box::new(describe))
    };
    Ok(pb::EditItemDetailsResponse { result: Some(operation.execute(request.id, body).await?) })
}

fn check_entries(request: &pb::EditItemDetailsRequest) -> Result<(), Status> {
    let mut lengths = vec![
        ("remove_conversions", request.remove_conversions.len()),
        ("set_conversions", request.set_conversions.len()),
        ("remove_supplier_ids", request.remove_supplier_ids.len()),
    ];
    for (field, edits) in [("add_suppliers", &request.add_suppliers), ("set_suppliers", &request.set_suppliers)] {
        lengths.push((field, edits.iter().map(|edit| 1 + edit.prices.len() + edit.exact_prices.len()).sum()));
        if edits.iter().any(|edit| edit.exact_prices.iter().any(|price| price.supplier_account_id != edit.account_id)) {
            return Err(invalid(field, Reason::NotAllowed, "has an exact price that does not name its supplier"));
        }
    }
    match lengths.into_iter().find(|(_, length)| *length > ENTRIES_MAX) {
        Some((field, _)) => Err(invalid(field, Reason::TooMany, format!("has more than {ENTRIES_MAX} entries"))),
        None => Ok(()),
    }
}

fn check_removals(request: &pb::EditItemDetailsRequest, details: &pb::ItemDetails, code: &str) -> Result<(), Status> {
    for unit in &request.remove_conversions {
        let mut conversions = details.units.iter().flat_map(|units| &units.conversions);
        if !conversions.any(|conversion| conversion.unit.eq_ignore_ascii_case(unit)) {
            let message = format!("has {unit:?}, which is not an additional unit of {code}");
            return Err(invalid("remove_conversions", Reason::UnknownValue, message));
        }
    }
    for account in &request.remove_supplier_ids {
        if !details.suppliers.iter().any(|supplier| supplier.account_id == *account) {
            let message = format!("has account {account}, which is not a supplier of {code}");
            return Err(invalid("remove_supplier_ids", Reason::UnknownValue, message));
        }
    }
    Ok(())
}

/// Sets the units and suppliers to those that the first attempt sent. Applying the same edits again leaves them
/// unchanged.
fn restore_lists(request: &pb::EditItemDetailsRequest, details: &mut pb::ItemDetails, earlier: Event) {
    let (describe, exact_prices) = match earlier {
        Event::ItemDescribed(describe) => (describe, None),
        Event::ItemUpdated(update) => (update.describe.expect("an update names its item"), update.exact_prices),
        _ => return,
    };
    if describe.units.is_some() {
        details.units = describe.units;
    }
    if let Some(pb::Suppliers { mut suppliers }) = describe.suppliers {
        // Appending is the exception, so undo it.
        let first_added = request.add_suppliers.first().map(|edit| edit.account_id);
        if let Some(index) = suppliers.iter().position(|supplier| Some(supplier.account_id) == first_added) {
            suppliers.truncate(index);
        }
        details.suppliers = suppliers;
        details.exact_prices = exact_prices.unwrap_or_default().prices;
    }
}

/// Returns the new units, if the request edits them.
fn edit_units(request: &pb::EditItemDetailsRequest, mut units: pb::Units) -> Option<pb::Units> {
    let edits_entries = !request.remove_conversions.is_empty() || !request.set_conversions.is_empty();
    if request.stock_unit.is_none() && !request.clear_conversions && !edits_entries {
        return None;
    }
    units.edit(request.stock_unit.clone(), request.clear_conversions, &request.remove_conversions);
    for conversion in &request.set_conversions {
        units.set_conversion(conversion.clone());
    }
    Some(units)
}

/// Edits the suppliers and their exact prices. Returns whether the request has any such edit.
fn edit_suppliers(request: &pb::EditItemDetailsRequest, details: &mut pb::ItemDetails) -> bool {
    let pb::ItemDetails { suppliers, exact_prices, .. } = details;
    let stays = |account| !request.clear_suppliers && !request.remove_supplier_ids.contains(&account);
    suppliers.retain(|supplier| stays(supplier.account_id));
    exact_prices.retain(|price| stays(price.supplier_account_id));
    for edit in &request.add_suppliers {
        suppliers.push(edited(pb::Supplier::default(), edit, exact_prices));
    }
    for edit in &request.set_suppliers {
        match suppliers.iter_mut().find(|supplier| supplier.account_id == edit.account_id) {
            Some(supplier) => *supplier = edited(supplier.clone(), edit, exact_prices),
            None => suppliers.push(edited(pb::Supplier::default(), edit, exact_prices)),
        }
    }
    request.clear_suppliers
        || !request.remove_supplier_ids.is_empty()
        || !request.add_suppliers.is_empty()
        || !request.set_suppliers.is_empty()
}

fn edited(before: pb::Supplier, edit: &pb::SupplierEdit, exact_prices: &mut Vec<pb::SupplierPrice>) -> pb::Supplier {
    let mut replaced: Vec<u64> = edit.prices.iter().map(|price| price.quantity).collect();
    replaced.extend(edit.exact_prices.iter().map(|price| price.quantity));

    exact_prices.retain(|price| price.supplier_account_id != edit.account_id || !replaced.contains(&price.quantity));
    exact_prices.extend(&edit.exact_prices);
    exact_prices.sort_by_key(|price| (price.supplier_account_id, price.quantity));

    let mut prices = before.prices;
    prices.retain(|price| !replaced.contains(&price.quantity));
    prices.extend(&edit.prices);
    prices.sort_by_key(|price| price.quantity);
    pb::Supplier {
        account_id: edit.account_id,
        code: edit.code.clone().unwrap_or(before.code),
        lead_days: edit.lead_days.or(before.lead_days),
        minimum: edit.minimum.unwrap_or(before.minimum),
        multiple: edit.multiple.unwrap_or(before.multiple),
        prices,
    }
}
