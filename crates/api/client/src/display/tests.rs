//! Tests the display of messages.

use counterfoil_proto::rpc::{Payload, UnaryRequest};
use counterfoil_proto::schema::{self, Meaning};
use prost_reflect::MessageDescriptor;

use super::*;

fn displayed(message: &impl prost::Name) -> String {
    let mut labels = Labels::default();
    for (asset_id, code, scale) in [(1, "USD", 2), (2, "AAPL", 0), (7, "GLUE", 1)] {
        labels.assets.insert(asset_id, api::Asset { asset_id, code: code.to_owned(), scale, kind: 0 });
    }
    labels.markets.insert(5, market());
    labels.accounts.insert(1_001, "ann".to_owned());
    Formatter::new(&labels).fields(&[&reflect(message)])
}

fn market() -> api::Market {
    api::Market { symbol: "AAPL/USD".to_owned(), base_asset_id: 2, quote_asset_id: 1, ..Default::default() }
}

#[test]
fn ids_become_names_and_amounts_use_the_scale_of_their_asset() {
    let order = api::NewOrder {
        account_id: 1_001,
        market_id: 5,
        side: api::Side::Buy.into(),
        quantity: 4,
        pricing: Some(api::new_order::Pricing::LimitPrice(18_730)),
        trail_rate: 25_000,
        ..Default::default()
    };
    assert_eq!(
        displayed(&order),
        "account 1001 (ann), market AAPL/USD, side BUY, quantity 4 AAPL, limit price 187.30 USD, trail rate 2.5%"
    );
    let transfer = |asset_id| api::Transfer { asset_id, amount: 25, pending: true, ..Default::default() };
    assert_eq!(displayed(&transfer(7)), "asset GLUE, amount 2.5 GLUE, pending");
    assert_eq!(displayed(&transfer(8)), "asset 8, amount 25 smallest units, pending");
}

#[test]
fn an_unset_value_that_states_a_fact_is_displayed() {
    for limits in [None, Some(api::TradingLimits::default())] {
        let removed = api::SetTradingLimits { account_id: 7, asset_id: 1, limits, ..Default::default() };
        assert_eq!(displayed(&removed), "account 7, asset USD, limits none");
    }
    assert_eq!(displayed(&api::CancelAllSet { account_id: 7, cancel_all_at: 0 }), "account 7, cancel all at none");
    let released = api::LotTerms { asset_id: 7, lot: "L1, expired".to_owned(), ..Default::default() };
    assert_eq!(displayed(&released), "asset GLUE, lot \"L1, expired\", quarantined no");
}

#[test]
fn a_path_leads_through_other_fields() {
    let terms = Some(api::TradeTerms { market_id: 5, ..Default::default() });
    let trade = Some(api::SettledTrade { terms, ..Default::default() });
    assert!(displayed(&api::TradeCancelled { trade, last_price: 18_700 }).ends_with("last price 187.00 USD"));
    let work_order = Some(api::WorkOrder { product_id: 2, ..Default::default() });
    let line = Some(api::Requirement { component_id: 7, ..Default::default() });
    assert!(displayed(&api::ReservationLost { work_order, line, lost: 15 }).ends_with("lost 1.5 GLUE"));
}

/// An API in which every order is in [`market`].
struct OneMarket;

impl Source for OneMarket {
    async fn read<R: UnaryRequest>(&self, _: R) -> Option<R::Response> {
        let response = if R::PATH == api::GetOrderRequest::PATH {
            let order = Some(api::Order { market_id: 5, ..Default::default() });
            api::GetOrderResponse { order, ..Default::default() }.to_bytes()
        } else {
            api::GetMarketResponse { market: Some(market()), ..Default::default() }.to_bytes()
        };
        Payload::from_bytes(response).ok()
    }
}

#[tokio::test]
async fn a_path_resolves_in_a_partly_filled_request() {
    let mut request = api::ReplaceOrder::default();
    assert_eq!(asset_id(&OneMarket, &[&reflect(&request)], "order.market.base", 0).await, None);
    request.order = Some(api::OrderReference { reference: Some(api::order_reference::Reference::OrderId(9)) });
    assert_eq!(asset_id(&OneMarket, &[&reflect(&request)], "order.market.base", 0).await, Some(2));
}

/// Adds the amounts in the last scope and below it whose paths start with a field that no scope has.
fn find_unresolved(scopes: &[MessageDescriptor], unresolved: &mut Vec<String>) {
    for field in scopes.last().expect("a scope").fields() {
        if let Some(Meaning::Amount(path) | Meaning::Price(path)) = Meaning::of(&field) {
            let first = path.split('.').next().expect("a step");
            let fields = scopes.iter().flat_map(MessageDescriptor::fields);
            let single = fields.filter(|field| !field.is_list() && field.containing_oneof().is_none());
            let held = single.filter_map(|field| field.kind().as_message().cloned());
            if scopes.iter().cloned().chain(held).all(|scope| scope.get_field_by_name(first).is_none()) {
                let names: Vec<_> = scopes.iter().map(MessageDescriptor::name).collect();
                unresolved.push(format!("{}.{}: {path}", names.join("."), field.name()));
            }
        }
        // `priced_item` finds the item of an exact price.
        if let Some(inner) = field.kind().as_message().filter(|it| !scopes.contains(it) && it.name() != "ExactPrice") {
            find_unresolved(&[scopes, std::slice::from_ref(inner)].concat(), unresolved);
        }
    }
}

#[test]
fn every_amount_of_an_event_or_a_command_has_an_asset() {
    let mut unresolved = Vec::new();
    find_unresolved(&[schema::descriptor::<api::Event>()], &mut unresolved);
    assert!(unresolved.is_empty(), "{unresolved:#?}");
}
