//! Fills a message from a form. The options of each protobuf field select how its text is parsed.

use std::collections::BTreeMap;
use std::fmt::Display;

use counterfoil_client::{amounts, display};
use counterfoil_proto::schema::{self, Entity, Meaning};
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use prost::Name;
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, ReflectMessage as _, Value};
use tonic::Status;

use super::field::{Choice, Field};
use super::units::Notation;
use crate::api::client::ApiClient;
use crate::format::grouped;
use crate::http::query::Query;
use crate::view::accounts::named_link;

/// The value of each form field as the confirmation page shows it, by name. It is empty if the field is empty.
pub type Values = BTreeMap<&'static str, Html>;

/// The way to read a field's text.
#[derive(Debug)]
pub enum Parser {
    Text,
    Choice(Vec<Choice>),
    Unit(Notation),
    Account,
    Asset,
    Market,
    /// The number of any other entity.
    Id,
    /// An amount or a price, in the asset at this path.
    Amount(String),
}

impl Parser {
    /// Returns the parser for a field, or `None` if forms do not support its type.
    pub fn of(field: &Field, descriptor: &FieldDescriptor) -> Option<Self> {
        if descriptor.is_list() || descriptor.kind() == Kind::Bytes {
            return None;
        }
        if descriptor.kind() == Kind::String {
            return Some(Self::Text);
        }
        match Meaning::of(descriptor) {
            None => field.drop_down(descriptor).map(Self::Choice),
            Some(Meaning::Unit(unit)) => Notation::of(unit).map(Self::Unit),
            Some(Meaning::Reference(Entity::Account)) => Some(Self::Account),
            Some(Meaning::Reference(Entity::Asset)) => Some(Self::Asset),
            Some(Meaning::Reference(Entity::Market)) => Some(Self::Market),
            Some(Meaning::Reference(_) | Meaning::NewId(_)) => Some(Self::Id),
            Some(Meaning::Amount(path) | Meaning::Price(path)) => Some(Self::Amount(path)),
        }
    }
}

/// Sets the fields of `message` from a form.
///
/// # Errors
/// Returns an error if a field is invalid, a name is unknown or an API call fails.
pub async fn fill(
    client: &ApiClient,
    message: &mut DynamicMessage,
    fields: &[Field],
    form: &Query,
) -> Result<Values, Status> {
    let mut inputs: Vec<_> = fields.iter().map(|field| Input::new(*field, &message.descriptor(), form)).collect();
    // The ids determine the asset of each amount.
    inputs.sort_by_key(|input| matches!(input.parser, Parser::Amount(_)));
    let mut values = Values::new();
    for input in inputs {
        if input.text.is_empty() && input.field.is_optional {
            values.insert(input.field.name, Html::default());
            continue;
        }
        let (value, label) = Box::pin(input.parse(client, message)).await?;
        parent_mut(message, input.field.path).set_field(&input.descriptor, value);
        values.insert(input.field.name, label);
    }
    Ok(values)
}

/// Like [`fill`], for a generated message.
///
/// # Errors
/// Returns the same errors as [`fill`].
pub async fn fill_typed<M: Name + Default>(
    client: &ApiClient,
    message: &mut M,
    fields: &[Field],
    form: &Query,
) -> Result<Values, Status> {
    let mut dynamic = schema::reflect(message);
    let values = fill(client, &mut dynamic, fields, form).await?;
    *message = dynamic.transcode_to().expect("a message matches its descriptor");
    Ok(values)
}

/// Returns the message that holds the field at `path`, and creates it if it is unset.
fn parent_mut<'a>(message: &'a mut DynamicMessage, path: &str) -> &'a mut DynamicMessage {
    let Some((first, rest)) = path.split_once('.') else { return message };
    let inner = message.get_field_by_name_mut(first).and_then(Value::as_message_mut);
    parent_mut(inner.expect("the path leads to a field"), rest)
}

/// Returns the messages that enclose the field at `path`, outermost first, as far as they are set.
fn scopes<'a>(mut message: &'a DynamicMessage, path: &str) -> Vec<&'a DynamicMessage> {
    let mut scopes = vec![message];
    for name in path.split('.') {
        let Some((_, Value::Message(inner))) = message.fields().find(|(field, _)| field.name() == name) else { break };
        scopes.push(inner);
        message = inner;
    }
    scopes
}

/// The text that the user entered in one field.
struct Input<'a> {
    field: Field,
    descriptor: FieldDescriptor,
    parser: Parser,
    text: &'a str,
}

impl<'a> Input<'a> {
    fn new(field: Field, message: &MessageDescriptor, form: &'a Query) -> Self {
        let descriptor = field.descriptor(message);
        let parser = Parser::of(&field, &descriptor).expect("a test checks that every form field has a parser");
        let text = match (form.get(field.name), field.choices) {
            ("", Some([(_, default, _), ..])) if !field.is_optional => *default,
            (text, _) => text,
        };
        Self { field, descriptor, parser, text }
    }

    fn invalid(&self, reason: impl Display) -> Status {
        Status::invalid_argument(format!("{}: {:?} is not valid: {reason}.", self.field.label, self.text))
    }

    /// Returns the field's value, and the value as the confirmation page shows it.
    async fn parse(&self, client: &ApiClient, message: &DynamicMessage) -> Result<(Value, Html), Status> {
        let text = self.text;
        if text.is_empty() {
            return Err(Status::invalid_argument(format!("{} is required.", self.field.label)));
        }
        let (number, label): (i128, Html) = match &self.parser {
            Parser::Text => return Ok((Value::String(text.to_owned()), html! { bdi { (text) } })),
            Parser::Choice(choices) => {
                let choice = choices.iter().find(|choice| choice.text == text);
                let choice = choice.ok_or_else(|| self.invalid("it is not one of the choices"))?;
                (choice.number.into(), html! { (choice.label.to_lowercase()) })
            }
            Parser::Unit(notation) => {
                ((notation.parse)(text).map_err(|reason| self.invalid(reason))?, html! { (text) })
            }
            Parser::Account => {
                let account = client.account(text).await?;
                (account.account_id.into(), named_link(account.account_id, &account.name))
            }
            Parser::Asset => {
                let asset = client.asset(pb::get_asset_request::Key::Code(text.to_owned())).await?;
                (asset.asset_id.into(), html! { (asset.code) })
            }
            Parser::Market => {
                let market = client.market(pb::get_market_request::Key::Symbol(text.to_owned())).await?;
                (market.market_id.into(), html! { (market.symbol) })
            }
            Parser::Id => (text.parse::<i128>().map_err(|reason| self.invalid(reason))?, html! { (text) }),
            Parser::Amount(path) => self.amount(client, message, path).await?,
        };
        if number == 0 && self.is_zero_reserved() {
            return Err(self.invalid("it must be greater than 0"));
        }
        let value = to_value(number, &self.descriptor.kind()).ok_or_else(|| self.invalid("it is out of range"))?;
        Ok((value, label))
    }

    async fn amount(&self, client: &ApiClient, message: &DynamicMessage, path: &str) -> Result<(i128, Html), Status> {
        let scopes = scopes(message, self.field.path);
        let places = match Meaning::of(&self.descriptor) {
            _ if schema::is_in_millionths(&self.descriptor) => Some(amounts::FINE_PLACES),
            Some(Meaning::Price(_)) => display::price_decimals(client, &scopes, path, 0).await,
            _ => Some(0),
        };
        let Some((asset_id, places)) = display::asset_id(client, &scopes, path, 0).await.zip(places) else {
            return Err(Status::unavailable(format!("{}: its asset could not be read.", self.field.label)));
        };
        let asset = client.asset(pb::get_asset_request::Key::AssetId(asset_id)).await?;
        let scale = asset.scale + places;
        let amount = amounts::parse(self.text, scale).map_err(|reason| self.invalid(reason))?;
        Ok((amount.into(), html! { (grouped(&amounts::format(amount, scale))) " " (asset.code) }))
    }

    /// Returns whether the API reads 0 as "no value", which is not what a user who enters 0 means.
    fn is_zero_reserved(&self) -> bool {
        matches!(self.parser, Parser::Account | Parser::Id) || schema::zero_means(&self.descriptor).is_some()
    }
}

/// Converts a number to a protobuf type. Returns `None` if it does not fit.
fn to_value(number: i128, kind: &Kind) -> Option<Value> {
    match Value::default_value(kind) {
        Value::Bool(_) => Some(Value::Bool(number != 0)),
        Value::EnumNumber(_) => number.try_into().ok().map(Value::EnumNumber),
        Value::I32(_) => number.try_into().ok().map(Value::I32),
        Value::I64(_) => number.try_into().ok().map(Value::I64),
        Value::U32(_) => number.try_into().ok().map(Value::U32),
        Value::U64(_) => number.try_into().ok().map(Value::U64),
        _ => None,
    }
}
