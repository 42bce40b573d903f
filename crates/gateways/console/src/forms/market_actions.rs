//! The actions that a market's page offers to its operators.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use super::field::Field;
use super::form::Form;
use crate::api::viewer::Viewer;
use crate::http::query::Query;

/// The market of the page. Every action has this field.
pub const MARKET: Field = Field::required("market", "market_id", "Market");

/// A new action needs only a row here.
pub const MARKET_ACTIONS: &[Form] = &[Form {
    name: "cancel-market-orders",
    title: "Cancel all orders",
    command: "cancel_market_orders",
    fields: &[MARKET],
    describe: |values| html! { "All open orders in " (values["market"]) " will be cancelled." },
}];

/// Renders the actions, if access control is enabled and the user is an operator of the market.
pub fn forms(viewer: &Viewer, market: &pb::Market) -> Option<Html> {
    let is_operator = viewer.may(pb::Role::Operator, pb::right::Over::MarketId(market.market_id));
    let fixed = Query::of(&[(MARKET.name, &market.symbol)]);
    (viewer.caller.enabled && is_operator).then(|| html! { @for action in MARKET_ACTIONS { (action.render(&fixed)) } })
}
