//! Resolves the path of an `amount_of` or `price_in` option to an asset. options.proto defines paths.

use bytes::Bytes;
use prost_reflect::{DynamicMessage, ReflectMessage as _, Value};

use super::source::{self, Source};
use crate::api;
use crate::api::order_reference::Reference;

/// Returns the asset at a path, or `None` if an id on the path is unset or its entity cannot be read.
///
/// `scopes` lists the enclosing messages, outermost first, and ends with the message of the field. They may be partly
/// filled. `index` is the value's position in a repeated field, and otherwise 0.
pub async fn asset_id(source: &impl Source, scopes: &[&DynamicMessage], path: &str, index: usize) -> Option<u32> {
    AssetPath::new(scopes, path, index)?.resolve(source).await
}

/// Returns the decimal places that a price has beyond those of its asset. The parameters and `None` are as in
/// [`asset_id`].
pub async fn price_decimals(source: &impl Source, scopes: &[&DynamicMessage], path: &str, index: usize) -> Option<u32> {
    match PriceDecimals::new(scopes, path, index)? {
        PriceDecimals::Known(decimals) => Some(decimals),
        PriceDecimals::OfMarket(path) => {
            Some(source::market(source, path.resolve(source).await?).await?.price_decimals)
        }
    }
}

/// The further decimal places of a price, or the market that has them.
pub(super) enum PriceDecimals {
    Known(u32),
    OfMarket(AssetPath),
}

impl PriceDecimals {
    pub fn new(scopes: &[&DynamicMessage], path: &str, index: usize) -> Option<Self> {
        // The message that has such a price describes the market itself.
        if path == "quote_asset_id" {
            return Some(Self::Known(nearest(scopes, "price_decimals").and_then(Value::as_u32).unwrap_or(0)));
        }
        match path.strip_suffix(".quote") {
            Some(market) => AssetPath::new(scopes, market, index).map(Self::OfMarket),
            None => Some(Self::Known(0)),
        }
    }
}

/// The part of a path that remains after its fields were followed.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AssetPath {
    pub start: Id,
    /// The facts to look up, in order.
    pub facts: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Id {
    Number(u64),
    /// A command's id or key. A client order id is unique only within its account.
    Command {
        key: Bytes,
        account_id: u64,
        leg_index: usize,
    },
}

impl AssetPath {
    /// Follows the fields of a path. See [`asset_id`] for the parameters.
    pub fn new(scopes: &[&DynamicMessage], path: &str, index: usize) -> Option<Self> {
        let mut steps = path.split('.').peekable();
        let mut value = nearest(scopes, steps.next()?)?;
        let start = loop {
            value = match value {
                Value::U32(id) => break Id::Number((*id).into()),
                Value::U64(id) => break Id::Number(*id),
                Value::Bytes(key) => {
                    let account_id = nearest(scopes, "account_id").and_then(Value::as_u64).unwrap_or_default();
                    break Id::Command { key: key.clone(), account_id, leg_index: index };
                }
                Value::List(values) => values.get(index)?,
                Value::Message(message) => match steps.peek() {
                    None => get(message, "asset_id")?,
                    Some(step) if declares(message, step) => get(message, steps.next()?)?,
                    // The message is a reference with one of several kinds of id.
                    Some(_) => message.fields().next()?.1,
                },
                _ => return None,
            };
        };
        let is_buy = nearest(scopes, "side") == Some(&Value::EnumNumber(api::Side::Buy.into()));
        let facts = steps.map(|step| match step {
            "paid" if is_buy => "quote",
            "paid" => "base",
            fact => fact,
        });
        Some(Self { start, facts: facts.map(str::to_owned).collect() })
    }

    pub async fn resolve(&self, source: &impl Source) -> Option<u32> {
        let mut id = self.start.clone();
        for fact in &self.facts {
            let next = match id {
                Id::Number(id) => entity_fact(source, id, fact).await,
                Id::Command { key, account_id, leg_index } => {
                    command_fact(source, key, account_id, leg_index, fact).await
                }
            };
            id = Id::Number(next?.into());
        }
        id.short()
    }
}

impl Id {
    /// Returns the id of an asset or a market.
    pub fn short(&self) -> Option<u32> {
        if let Self::Number(id) = *self { id.try_into().ok() } else { None }
    }
}

fn declares(message: &DynamicMessage, name: &str) -> bool {
    message.descriptor().get_field_by_name(name).is_some()
}

/// Returns a field's value, if it is set.
fn get<'a>(message: &'a DynamicMessage, name: &str) -> Option<&'a Value> {
    message.fields().find(|(field, _)| field.name() == name).map(|(_, value)| value)
}

/// Returns a field of the innermost scope that declares it, or else of a message that a scope holds directly.
fn nearest<'a>(scopes: &[&'a DynamicMessage], name: &str) -> Option<&'a Value> {
    let enclosing = scopes.iter().rev().copied();
    let held = enclosing.clone().flat_map(DynamicMessage::fields).filter_map(|(_, value)| value.as_message());
    get(enclosing.chain(held).find(|scope| declares(scope, name))?, name)
}

async fn entity_fact(source: &impl Source, id: u64, fact: &str) -> Option<u32> {
    match fact {
        "base" => Some(source::market(source, id.try_into().ok()?).await?.base_asset_id),
        "quote" => Some(source::market(source, id.try_into().ok()?).await?.quote_asset_id),
        "market" => order_market(source, 0, Reference::OrderId(id)).await,
        "traded" => {
            let request = api::GetTradeRequest { trade_id: id, ..Default::default() };
            Some(source.read(request).await?.trade?.terms?.market_id)
        }
        _ if !source::caller(source).await.reads_any_plant() => None,
        "currency" => {
            let request = api::GetItemRequest { asset_id: id.try_into().ok()?, ..Default::default() };
            Some(source.read(request).await?.item?.currency_asset_id)
        }
        "made" => product(source, id).await,
        "bought" => purchased_item(source, id).await,
        "planned" => match product(source, id).await {
            None => purchased_item(source, id).await,
            product => product,
        },
        _ => None,
    }
}

async fn command_fact(source: &impl Source, key: Bytes, account_id: u64, leg_index: usize, fact: &str) -> Option<u32> {
    match fact {
        "market" => order_market(source, account_id, Reference::ClientOrderId(key)).await,
        "asset" => {
            let request = api::GetTransferRequest { transfer_id: key, ..Default::default() };
            Some(source.read(request).await?.transfer?.asset_id)
        }
        "legs" => {
            let request = api::GetTransactionRequest { transaction_id: key, ..Default::default() };
            let legs = source.read(request).await?.transaction?.legs;
            Some(legs.iter().find(|leg| leg.leg as usize == leg_index + 1)?.asset_id)
        }
        _ => None,
    }
}

async fn order_market(source: &impl Source, account_id: u64, reference: Reference) -> Option<u32> {
    let order = Some(api::OrderReference { reference: Some(reference) });
    Some(source.read(api::GetOrderRequest { account_id, order, ..Default::default() }).await?.order?.market_id)
}

async fn product(source: &impl Source, work_order_id: u64) -> Option<u32> {
    let request = api::GetWorkOrderRequest { work_order_id, ..Default::default() };
    Some(source.read(request).await?.work_order?.work_order?.product_id)
}

async fn purchased_item(source: &impl Source, purchase_id: u64) -> Option<u32> {
    Some(source.read(api::GetPurchaseRequest { purchase_id, ..Default::default() }).await?.purchase?.item_id)
}
