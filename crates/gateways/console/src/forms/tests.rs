//! Checks the forms against the API's descriptors.

use std::sync::Arc;

use counterfoil_http::Api;
use counterfoil_proto::{schema, v1 as pb};
use maud::html;
use prost::Name;
use tonic::Status;

use super::entry::forms;
use super::field::Field;
use super::market_actions::{MARKET, MARKET_ACTIONS};
use super::orders;
use super::parse::{Parser, Values, fill_typed};
use crate::api::client::ApiClient;
use crate::api::transport::UserTransport;
use crate::http::query::Query;

#[test]
fn every_field_exists_and_has_a_parser() {
    let orders = [
        (schema::descriptor::<pb::NewOrder>(), orders::PLACE),
        (schema::descriptor::<pb::AmendOrder>(), orders::AMEND),
        (schema::descriptor::<pb::AmendOrder>(), orders::OLD_STOP),
    ];
    for (message, fields) in forms().map(|form| (form.message(), form.fields)).chain(orders) {
        for field in fields {
            assert!(Parser::of(field, &field.descriptor(&message)).is_some(), "{}.{}", message.name(), field.path);
        }
    }
    for action in MARKET_ACTIONS {
        assert!(action.fields.iter().any(|field| field.name == MARKET.name), "{} has no market", action.name);
    }
}

#[test]
fn every_description_shows_values_of_its_own_fields() {
    for form in forms() {
        let values: Values = form.fields.iter().map(|field| (field.name, html! { "VALUE" })).collect();
        assert!((form.describe)(&values).into_string().contains("VALUE"), "{}", form.command);
    }
}

/// Fills one field that requires no lookup.
async fn parse<M: Name + Default>(path: &'static str, text: &str) -> Result<M, String> {
    let api = Api::new(tower::service_fn(|_| async { Ok(Status::unimplemented("no lookups").into_http()) }));
    let client = ApiClient::new(UserTransport::new(api, Default::default(), &Default::default()), 0, Arc::default());
    let mut message = M::default();
    let fields = [Field::required("field", path, "Label")];
    let result = fill_typed(&client, &mut message, &fields, &Query::of(&[("field", text)])).await;
    result.map(|_| message).map_err(|status| status.message().to_owned())
}

#[tokio::test]
async fn the_descriptor_selects_the_notation() -> Result<(), String> {
    assert_eq!(parse::<pb::NewOrder>("expires_at", "1970-01-01T01:00:02+01:00").await?.expires_at, 2_000_000_000);
    assert_eq!(parse::<pb::NewOrder>("trail_rate", "10bp").await?.trail_rate, 1_000);
    assert_eq!(parse::<pb::NewOrder>("side", "sell").await?.side(), pb::Side::Sell);
    assert!(parse::<pb::NewOrder>("post_only", "yes").await?.post_only);
    let bands = parse::<pb::SetPriceBands>("bands.auction_seconds", "2m").await?.bands;
    assert_eq!(bands.map(|bands| bands.auction_seconds), Some(120));
    Ok(())
}

#[tokio::test]
async fn an_error_names_its_field() {
    for (path, text) in
        [("trail_rate", "-1%"), ("trail_rate", "5"), ("side", "unspecified"), ("side", ""), ("account_id", "0")]
    {
        let error = parse::<pb::NewOrder>(path, text).await.expect_err(text);
        assert!(error.starts_with("Label"), "{error}");
    }
}
