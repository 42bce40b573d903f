//! The forms for transfers and stock movements.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use super::field::Field;
use super::form::Form;
use super::parse::Values;
use crate::api::viewer::Viewer;
use crate::http::query::Query;

/// The element id of the list of a plant's locations.
const LOCATIONS: &str = "locations";

pub const TRANSFER: Form = Form {
    name: "transfer",
    title: "New transfer",
    command: "transfer",
    fields: &[
        Field::required("from", "debit_account_id", "From account"),
        Field::required("to", "credit_account_id", "To account"),
        Field::required("asset", "asset_id", "Asset"),
        Field::required("quantity", "amount", "Amount"),
    ],
    describe: |values| describe(values, "transferred"),
};

const RECEIVE: Form = Form {
    name: "stock",
    title: "New stock movement",
    command: "receive_stock",
    fields: &stock_fields("from_account_id", "location_id"),
    describe: |values| describe(values, "received"),
};

const ISSUE: Form = Form {
    command: "issue_stock",
    fields: &stock_fields("location_id", "to_account_id"),
    describe: |values| describe(values, "issued"),
    ..RECEIVE
};

const MOVE: Form = Form {
    command: "move_stock",
    fields: &stock_fields("from_location_id", "to_location_id"),
    describe: |values| describe(values, "moved"),
    ..RECEIVE
};

/// The commands of the stock form, by the value of its field `kind`.
pub const STOCK: &[(&str, Form)] = &[("receive", RECEIVE), ("issue", ISSUE), ("move", MOVE)];

const fn stock_fields(from: &'static str, to: &'static str) -> [Field; 5] {
    [
        Field::required("asset", "asset_id", "Item"),
        Field::required("quantity", "quantity", "Quantity"),
        Field::required("from", from, "From account"),
        Field::required("to", to, "To account"),
        Field::optional("lot", "lot", "Lot"),
    ]
}

fn describe(values: &Values, verb: &str) -> Html {
    let lot = values.get("lot").filter(|&lot| !lot.clone().into_string().is_empty());
    html! {
        (values["quantity"]) @if let Some(lot) = lot { " of lot " (lot) }
        " will be " (verb) " from account " (values["from"]) " to account " (values["to"]) "."
    }
}

/// Renders the form for a transfer from an account, if access control is enabled and the user is a trader.
pub fn transfer(viewer: &Viewer, account: &pb::Account) -> Option<Html> {
    let fixed = Query::of(&[("from", &account.account_id.to_string())]);
    (viewer.caller.enabled && viewer.trades_for(account.account_id, &account.name)).then(|| TRANSFER.render(&fixed))
}

/// Renders the stock form for a plant, if access control is enabled and the user is a planner.
pub fn stock(viewer: &Viewer, plant: &pb::Plant) -> Option<Html> {
    if !viewer.caller.enabled || !viewer.may(pb::Role::Planner, pb::right::Over::PlantId(plant.plant_id)) {
        return None;
    }
    Some(RECEIVE.frame(&html! {
        label {
            "Type"
            select name="kind" { @for (kind, _) in STOCK { option { (kind) } } }
        }
        @for field in RECEIVE.fields { (field.input(&RECEIVE.message(), Some(LOCATIONS))) }
        datalist id=(LOCATIONS) { @for id in &plant.location_ids { option value=(id) {} } }
    }))
}
