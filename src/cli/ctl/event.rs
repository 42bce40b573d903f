//! Formats events for display: ids become names, amounts get their decimal places, and dates and times are formatted.
//!
//! API messages do not declare the unit of a field, so [`unit`] derives it from the field name. A quantity takes its
//! scale from the asset named in the same object, in a sibling object, or else in the enclosing object.

use std::collections::HashMap;

use serde_json::{Map, Value};

use super::Context;
use super::account_names::label;
use super::keys::one_line;
use super::production::weekdays;
use crate::cli::json::to_json;
use crate::cli::table::{amount, fine_amount, time};
use crate::client::amounts::PERCENT_SCALE;
use crate::client::audit::{self, Labels};
use crate::client::names::{Market, Names};
use crate::client::{api, dates};
use crate::proto::audit::kind_of;

type Fields = Map<String, Value>;

/// Fields that name the asset an object refers to. The first one present is used.
const SUBJECTS: [&str; 4] = ["asset_id", "product_id", "component_id", "item_id"];
/// Fields that hold a nested object whose asset also sets the scale of the enclosing object's other fields. The first
/// field present is used, so a line takes precedence over its work order.
const NEIGHBOURS: [&str; 4] = ["line", "work_order", "purchase", "describe"];
/// Events that create an entity. The entity's id is printed as a number, because the event also contains the entity's
/// name.
const CREATIONS: [&str; 3] = ["asset_created", "market_created", "plant_defined"];
/// Events that are printed with the wording of the audit trail instead of field by field. Their fields hold rates or
/// long lists, or are significant even when they are unset.
const SENTENCES: [&str; 7] = [
    "key_window_set",
    "market_amended",
    "fee_tier_set",
    "fee_tier_assigned",
    "market_suspended",
    "auction_rules_set",
    "trading_hours_set",
];

/// Fields that are printed even if they are zero or false. Elsewhere, such a value means that the field does not apply.
const ALWAYS_PRINTED: [&str; 19] = [
    "allowed",
    "amount",
    "count",
    "credit_limit",
    "expires_day",
    "fine_cost",
    "lead_days",
    "open",
    "operation",
    "priority_kept",
    "quantity",
    "quarantined",
    "required",
    "reversible",
    "scale",
    "seconds_per_day",
    "standard_cost",
    "version",
    "working_seconds",
];
/// Fields that are printed as `none` if they are empty, because the event then removes a setting.
const REMOVABLE: [&str; 10] = [
    "bands",
    "cancel_all_at",
    "cancel_at",
    "capacity",
    "changes",
    "description",
    "limits",
    "name",
    "policy",
    "through_date",
];

/// The unit of a numeric field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Unit {
    /// A count, or an id that is displayed as a number.
    Plain,
    Account,
    Asset,
    Market,
    Plant,
    /// A quantity of the object's asset, or of the base asset in a market.
    Quantity,
    /// A quantity of the enclosing object's asset.
    QuantityAbove,
    /// An amount of the market's quote asset.
    Price,
    /// An amount of the item's currency.
    Cost,
    /// An amount in millionths of the smallest unit of the item's currency.
    FineCost,
    Percent,
    Day,
    Weekdays,
    Time,
}

/// Returns the unit of a field, based on its name.
fn unit(field: &str) -> Option<Unit> {
    Some(match field {
        "asset_id" | "base_asset_id" | "quote_asset_id" | "currency_asset_id" | "product_id" | "component_id"
        | "item_id" | "substitute_id" => Unit::Asset,
        "market_id" => Unit::Market,
        "plant_id" => Unit::Plant,
        "amount" | "quantity" | "open" | "shown" | "display_quantity" | "reduced" | "maker_open" | "taker_open"
        | "lot" | "quantity_max" | "credit_limit" | "order_max" | "open_max" | "position_max" | "counted" | "over"
        | "required" | "reserved" | "issued" | "good" | "scrap" | "loss" | "completed" | "scrapped" | "lost"
        | "received" | "delivered" | "safety_stock" | "reorder_point" | "fixed" | "minimum" | "multiple" | "setup"
        | "output" | "maximum" | "asked" | "returned" | "reversible" => Unit::Quantity,
        "hold" | "posted" | "held" | "reversed" | "per_quantity" => Unit::Quantity,
        "per" => Unit::QuantityAbove,
        "price" | "limit_price" | "worst_price" | "stop_price" | "trail" | "stop_limit_price" | "stop_worst_price"
        | "tick" | "quote_budget" | "notional" | "notional_max" | "maker_fee" | "taker_fee" => Unit::Price,
        "activation_price" | "last_price" | "buyer_fee" | "seller_fee" => Unit::Price,
        "cost" | "standard_cost" | "hourly_cost" | "unit_price" | "value" | "added_value" => Unit::Cost,
        "fine_cost" => Unit::FineCost,
        "attrition" | "static_band" | "dynamic_band" | "trail_rate" => Unit::Percent,
        "weekdays" => Unit::Weekdays,
        "holidays" => Unit::Day,
        "time" | "expires_at" | "cancel_all_at" | "cancel_at" | "until_time" | "reported_at" | "settles_at" => {
            Unit::Time
        }
        "sequence"
        | "leg"
        | "leg_rejected"
        | "scale"
        | "cancelled"
        | "left"
        | "code"
        | "version"
        | "operation"
        | "count"
        | "feature_level"
        | "previous_feature_level"
        | "seconds"
        | "seconds_per_day"
        | "extensions_max"
        | "seed"
        | "computed_at"
        | "firming_computed_at"
        | "millionths"
        | "delivery_sequence"
        | "changed_sequence" => Unit::Plain,
        _ if ["account_id", "location_id", "location_ids", "output_id"].iter().any(|it| field.ends_with(it)) => {
            Unit::Account
        }
        _ if field.ends_with("_day") => Unit::Day,
        _ if ["_id", "_ids", "_count", "_seconds", "_minute", "_minutes", "_days"]
            .iter()
            .any(|ending| field.ends_with(ending)) =>
        {
            Unit::Plain
        }
        _ => return None,
    })
}

/// A cache of the assets, markets and plants that events have referred to, by id.
#[derive(Debug, Default)]
pub struct EventFormatter {
    assets: HashMap<u32, api::Asset>,
    markets: HashMap<u32, Market>,
    plants: HashMap<u32, String>,
    /// The currency asset id of each item.
    currencies: HashMap<u32, u32>,
    /// The names used in access control events.
    labels: Labels,
}

fn id(value: Option<&Value>) -> Option<u32> {
    value.and_then(Value::as_u64).and_then(|id| u32::try_from(id).ok()).filter(|&id| id > 0)
}

/// Caches the names of the accounts that a response's events refer to.
pub async fn load_account_names(context: &mut Context, response: &api::WatchResponse) {
    for event in response.records.iter().flat_map(|record| &record.events) {
        if let Some(api::event::Body::AccountDescribed(it)) = &event.body {
            context.names.add_account_name(it.account_id, &it.name);
        }
    }
    let json = to_json(response);
    let (mut open, mut ids) = (vec![("", &json)], Vec::new());
    while let Some((field, value)) = open.pop() {
        match value {
            Value::Object(fields) => open.extend(fields.iter().map(|(field, value)| (field.as_str(), value))),
            Value::Array(values) => open.extend(values.iter().map(|value| (field, value))),
            value => ids.extend(value.as_u64().filter(|_| unit(field) == Some(Unit::Account))),
        }
    }
    context.names.load_account_names(ids).await;
}

impl EventFormatter {
    /// Returns an event's name and its formatted fields.
    pub async fn describe(
        &mut self,
        context: &mut Context,
        record: &api::Record,
        event: &api::Event,
    ) -> (String, String) {
        // Describe access control events with the same sentences as the audit trail.
        if let Some(body) = event.body.as_ref().filter(|body| !matches!(body, api::event::Body::Rejected(_)))
            && kind_of(body) != api::AuditKind::ReferenceData
        {
            self.labels.fetch(&mut context.names, std::slice::from_ref(record)).await;
            let caller = match body {
                api::event::Body::AuditEntryAdded(it) if !it.principal.is_empty() => format!("{}: ", it.principal),
                _ => String::new(),
            };
            let sentence = audit::sentence(body, &self.labels).unwrap_or_default();
            return (audit::kind_name(kind_of(body)).replace('-', " "), caller + &sentence);
        }
        let (sequence, message, event) = (event.sequence, event.body.as_ref(), &to_json(event));
        let fields = event.as_object().into_iter().flatten();
        let body = fields.clone().find(|(key, _)| !["sequence", "postings"].contains(&key.as_str()));
        let Some((name, body)) = body else { return Default::default() };
        if let Some(message) = message.filter(|_| SENTENCES.contains(&name.as_str())) {
            self.labels.fetch(&mut context.names, std::slice::from_ref(record)).await;
            return (name.replace('_', " "), audit::sentence(message, &self.labels).unwrap_or_default());
        }
        self.fetch_referenced(context, event).await;
        if name == "receipt_terms_set" {
            let item = serde_json::json!({ "item_id": supplemented_item(record, sequence) });
            self.fetch_referenced(context, &item).await;
        }
        // The event that ends a pending transfer does not name the asset, so take it from the first posting.
        let posting = event["postings"].as_array().and_then(|postings| postings.first());
        let asset = posting.and_then(|posting| id(posting.get("asset_id")));
        let (asset, names) = (asset.and_then(|id| self.assets.get(&id)), Some(&context.names));
        let about = FormatContext { asset, names, ..FormatContext::default() };
        let rendered = match body {
            _ if name == "hidden" => self.value(about, "postings", &event["postings"]),
            Value::Object(fields) if name == "receipt_terms_set" || name == "purchase_priced" => {
                self.object(self.about_item(about, supplemented_item(record, sequence)), fields, false)
            }
            Value::Object(fields) => self.object(about, fields, CREATIONS.contains(&name.as_str())),
            body => self.value(about, name, body),
        };
        (name.replace('_', " "), rendered)
    }

    /// Fetches the entities that the event refers to and that are not cached. An entity whose lookup fails is shown by
    /// id.
    async fn fetch_referenced(&mut self, context: &mut Context, event: &Value) {
        let mut open = vec![event];
        while let Some(value) = open.pop() {
            open.extend(value.as_array().into_iter().flatten());
            for (field, value) in value.as_object().into_iter().flatten() {
                open.push(value);
                let Some(id) = id(Some(value)) else { continue };
                match unit(field) {
                    Some(Unit::Asset) if !self.assets.contains_key(&id) => {
                        self.assets.extend(context.names.asset_by_id(id).await.map(|asset| (id, asset)));
                    }
                    Some(Unit::Market) if !self.markets.contains_key(&id) => {
                        self.markets.extend(context.names.market_by_id(id).await.map(|market| (id, market)));
                    }
                    Some(Unit::Plant) if !self.plants.contains_key(&id) => {
                        self.plants.extend(context.names.plant_name(id).await.map(|name| (id, name)));
                    }
                    _ => {}
                }
                let is_described =
                    field == "asset_id" && event.get("item_described").or(event.get("item_updated")).is_some();
                if (field == "product_id" || field == "item_id" || is_described)
                    && !self.currencies.contains_key(&id)
                    && context.names.caller().await.is_ok_and(|caller| caller.reads_any_plant())
                {
                    let request = api::GetItemRequest { asset_id: id, consistency: None };
                    let item = context.client.get_item(request).await.ok().and_then(|response| response.item);
                    let currency = item.map_or(0, |item| item.currency_asset_id);
                    self.assets.extend(context.names.asset_by_id(currency).await.map(|asset| (currency, asset)));
                    self.currencies.insert(id, currency);
                }
            }
        }
    }

    /// Formats an object as `key value` pairs. Omits empty and zero values, which usually mean that a field does not
    /// apply.
    fn object(&self, above: FormatContext, fields: &Fields, is_new: bool) -> String {
        let about = self.about(above, fields);
        let is_set = |value: &Value| match value {
            Value::Null | Value::Bool(false) => false,
            Value::String(text) => !text.is_empty(),
            Value::Array(values) => !values.is_empty(),
            Value::Number(number) => number.as_u64() != Some(0),
            _ => true,
        };
        let is_printed = |(field, value): &(&String, &Value)| {
            let is_count = *field == "counted" && fields.get("kind").is_some_and(|kind| kind == "COUNT");
            is_set(value) || is_count || ALWAYS_PRINTED.contains(&field.as_str()) || REMOVABLE.contains(&field.as_str())
        };
        let rendered = fields.iter().filter(is_printed).map(|(field, value)| {
            let is_own_id = is_new && ["asset_id", "market_id", "plant_id"].contains(&field.as_str());
            // These fields are rates in a market definition, but amounts in a trade.
            let is_rate = is_new && ["maker_fee", "taker_fee"].contains(&field.as_str());
            let text = if is_own_id || is_rate { value.to_string() } else { self.value(about, field, value) };
            let is_named = !is_own_id && matches!(unit(field), Some(Unit::Asset | Unit::Market | Unit::Plant));
            let field = if is_named { field.trim_end_matches("_id").trim_end_matches("_asset") } else { field };
            match value {
                Value::Bool(true) => field.replace('_', " "),
                Value::Bool(false) => format!("{} no", field.replace('_', " ")),
                _ if text.is_empty() || (!is_set(value) && REMOVABLE.contains(&field)) => {
                    format!("{} none", field.replace('_', " "))
                }
                Value::Object(_) => format!("{} ({text})", field.replace('_', " ")),
                _ => format!("{} {text}", field.replace('_', " ")),
            }
        });
        rendered.collect::<Vec<_>>().join(", ")
    }

    fn value(&self, about: FormatContext, field: &str, value: &Value) -> String {
        match value {
            Value::Object(fields) if fields.contains_key("per_quantity") => exact_price(about, value),
            Value::Object(fields) => self.object(about, fields, false),
            Value::Array(values) => {
                let rendered = values.iter().map(|value| self.value(about, field, value));
                format!("[{}]", rendered.collect::<Vec<_>>().join("; "))
            }
            Value::String(text) => one_line(text),
            Value::Number(number) => {
                let number = number.as_i64().map(i128::from).or(number.as_u64().map(i128::from));
                number.and_then(|number| self.number(about, field, number)).unwrap_or_else(|| value.to_string())
            }
            other => other.to_string(),
        }
    }

    fn number(&self, about: FormatContext, field: &str, number: i128) -> Option<String> {
        let id = || u32::try_from(number).ok();
        let of = |asset: &api::Asset| amount(number, asset.scale);
        let base = about.market.map(|market| &market.base);
        match unit(field)? {
            Unit::Plain => None,
            Unit::Account => {
                u64::try_from(number).ok().zip(about.names).map(|(id, it)| label(id, it.cached_account_name(id)))
            }
            Unit::Asset => self.assets.get(&id()?).map(|asset| asset.code.clone()),
            Unit::Market => self.markets.get(&id()?).map(|market| market.market.symbol.clone()),
            Unit::Plant => self.plants.get(&id()?).cloned(),
            Unit::Quantity => base.or(about.asset).map(of),
            Unit::QuantityAbove => about.above.map(of),
            Unit::Price => about.market.map(|market| market.money(number)),
            Unit::Cost => about.currency.map(|currency| format!("{} {}", of(currency), currency.code)),
            Unit::FineCost => {
                about.currency.map(|currency| format!("{} {}", fine_amount(number, currency.scale), currency.code))
            }
            Unit::Percent => {
                Some(format!("{} %", amount(number, PERCENT_SCALE).trim_end_matches('0').trim_end_matches('.')))
            }
            Unit::Day => i32::try_from(number).ok().map(dates::format),
            Unit::Weekdays => id().map(weekdays),
            Unit::Time => u64::try_from(number).ok().map(time),
        }
    }

    /// Returns the context for the quantities and prices of an item.
    fn about_item<'a>(&'a self, above: FormatContext<'a>, item: u32) -> FormatContext<'a> {
        let currency = self.currencies.get(&item).and_then(|currency| self.assets.get(currency));
        FormatContext { asset: self.assets.get(&item), currency, ..above }
    }

    /// Determines the market, asset and currency that apply to an object's numbers.
    fn about<'a>(&'a self, above: FormatContext<'a>, fields: &Fields) -> FormatContext<'a> {
        let subject = |fields: &Fields| SUBJECTS.iter().find_map(|field| id(fields.get(*field)));
        let sibling = |field: &str| fields.get(field).and_then(Value::as_object).and_then(subject);
        let own = subject(fields);
        let subject = own.or_else(|| NEIGHBOURS.iter().find_map(|field| sibling(field)));
        // Material costs are in the currency of the product that consumes the materials.
        let product = own.or_else(|| sibling("work_order")).or_else(|| sibling("describe"));
        let currency = id(fields.get("currency_asset_id"));
        let currency = currency.or_else(|| product.and_then(|id| self.currencies.get(&id).copied()));
        // A trade cancellation names its market only in the terms of the trade.
        let market = fields.get("market_id").or_else(|| fields.get("trade")?.pointer("/terms/market_id"));
        FormatContext {
            market: id(market).and_then(|id| self.markets.get(&id)).or(above.market),
            asset: subject.and_then(|id| self.assets.get(&id)).or(above.asset),
            above: above.asset,
            names: above.names,
            currency: above.currency.or_else(|| currency.and_then(|id| self.assets.get(&id))),
        }
    }
}

/// Returns the item of the last receipt or purchase before an event, or 0 if there is none.
fn supplemented_item(record: &api::Record, sequence: u64) -> u32 {
    use api::event::Body;
    let mut earlier = record.events.iter().rev().filter(|event| event.sequence < sequence);
    let item = earlier.find_map(|event| match event.body.as_ref()? {
        Body::StockMoved(it) => Some(it.asset_id),
        Body::PurchaseReceived(api::PurchaseReceived { purchase, .. })
        | Body::PurchaseOrdered(api::PurchaseOrdered { purchase }) => Some(purchase.as_ref()?.item_id),
        _ => None,
    });
    item.unwrap_or_default()
}

/// Formats an `ExactPrice`, such as `21.00 USD per 5000`.
fn exact_price(about: FormatContext, price: &Value) -> String {
    let number = |field: &str| i128::from(price[field].as_u64().unwrap_or_default());
    let millionths = number("amount") * 1_000_000 + number("millionths");
    let money = fine_amount(millionths, about.currency.map_or(0, |currency| currency.scale));
    let code = about.currency.map(|currency| format!(" {}", currency.code)).unwrap_or_default();
    format!("{money}{code} per {}", amount(number("per_quantity"), about.asset.map_or(0, |asset| asset.scale)))
}

/// The market, assets and currency that determine how numbers are formatted.
#[derive(Debug, Clone, Copy, Default)]
struct FormatContext<'a> {
    market: Option<&'a Market>,
    asset: Option<&'a api::Asset>,
    above: Option<&'a api::Asset>,
    currency: Option<&'a api::Asset>,
    /// The cache of account names.
    names: Option<&'a Names>,
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use prost_reflect::{Kind, MessageDescriptor};

    use super::*;
    use crate::cli::json::descriptor;

    fn formatter() -> EventFormatter {
        let asset = |asset_id, code: &str, scale| api::Asset { asset_id, code: code.to_owned(), scale, kind: 0 };
        let (usd, aapl) = (asset(1, "USD", 2), asset(2, "AAPL", 0));
        let market = api::Market { market_id: 5, symbol: "AAPL/USD".to_owned(), ..api::Market::default() };
        let assets = [usd.clone(), aapl.clone(), asset(7, "GLUE", 1)];
        EventFormatter {
            assets: assets.map(|asset| (asset.asset_id, asset)).into(),
            markets: [(5, Market { market, base: aapl, quote: usd })].into(),
            plants: [(3, "WORKS".to_owned())].into(),
            currencies: [(2, 1)].into(),
            labels: Labels::default(),
        }
    }

    fn rendered<M: prost::Message>(message: &M) -> String {
        formatter().value(FormatContext::default(), "", &to_json(message))
    }

    #[test]
    fn numbers_use_the_scale_of_their_asset() {
        let order = api::NewOrder {
            account_id: 1_001,
            market_id: 5,
            side: api::Side::Buy.into(),
            quantity: 4,
            pricing: Some(api::new_order::Pricing::LimitPrice(18_730)),
            ..api::NewOrder::default()
        };
        assert_eq!(rendered(&order), "account id 1001, limit price 187.30, market AAPL/USD, quantity 4, side BUY");
        let transfer = api::Transfer { asset_id: 7, amount: 25, pending: true, ..api::Transfer::default() };
        assert_eq!(rendered(&transfer), "amount 2.5, asset GLUE, pending");
        let issued = api::MaterialsIssued {
            work_order: Some(api::WorkOrder {
                plant_id: 3,
                product_id: 2,
                quantity: 10,
                cost: 950,
                ..Default::default()
            }),
            materials: vec![api::MaterialMoved { component_id: 7, quantity: 15, cost: 950, ..Default::default() }],
        };
        let order = "cost 9.50 USD, plant WORKS, product AAPL, quantity 10, version 0";
        let materials = "[component GLUE, cost 9.50 USD, quantity 1.5]";
        assert_eq!(rendered(&issued), format!("materials {materials}, work order ({order})"));
    }

    #[test]
    fn a_zero_or_false_value_that_states_a_fact_is_printed() {
        let terms = api::SetAccountAsset { account_id: 7, asset_id: 1, allowed: false, credit_limit: 0 };
        assert_eq!(rendered(&terms), "account id 7, allowed no, asset USD, credit limit 0.00");
        let limits = |limits| api::SetTradingLimits { account_id: 7, asset_id: 1, limits };
        for removed in [None, Some(api::TradingLimits::default())] {
            assert_eq!(rendered(&limits(removed)), "account id 7, asset USD, limits none");
        }
        let switch = api::CancelAllSet { account_id: 7, cancel_all_at: 0 };
        assert_eq!(rendered(&switch), "account id 7, cancel all at none");
        let released = api::LotTerms { asset_id: 7, lot: "L1".to_owned(), ..api::LotTerms::default() };
        assert_eq!(rendered(&released), "asset GLUE, lot L1, quarantined no");
    }

    #[test]
    fn a_trade_cancellation_uses_the_market_of_its_trade() {
        let terms = api::TradeTerms { market_id: 5, price: 18_730, quantity: 4, ..Default::default() };
        let trade = api::SettledTrade { trade_id: 9, terms: Some(terms), ..Default::default() };
        assert_eq!(
            rendered(&api::TradeCancelled { trade: Some(trade), last_price: 18_700 }),
            "last price 187.00, trade (terms (market AAPL/USD, price 187.30, quantity 4), trade id 9)"
        );
    }

    #[test]
    fn a_lost_reservation_uses_the_scale_of_the_component() {
        let lost = api::ReservationLost {
            work_order: Some(api::WorkOrder { product_id: 2, quantity: 10, ..Default::default() }),
            line: Some(api::Requirement { component_id: 7, required: 40, cost: 950, ..Default::default() }),
            lost: 15,
        };
        let line = "component GLUE, cost 9.50 USD, required 4.0";
        assert_eq!(
            rendered(&lost),
            format!("line ({line}), lost 1.5, work order (product AAPL, quantity 10, version 0)")
        );
    }

    /// Every numeric event field must have a unit, so that a newly added field is not printed as a raw integer.
    #[test]
    fn every_numeric_event_field_has_a_unit() {
        let (mut open, mut seen): (Vec<MessageDescriptor>, _) = (vec![descriptor("Event")], BTreeSet::new());
        while let Some(message) = open.pop() {
            // A denied command is printed as a sentence.
            for field in message.fields().filter(|field| !["postings", "command_denied"].contains(&field.name())) {
                match field.kind() {
                    Kind::Message(message) if seen.insert(message.full_name().to_owned()) => open.push(message),
                    Kind::Message(_) | Kind::Enum(_) | Kind::String | Kind::Bytes | Kind::Bool => {}
                    _ => assert!(unit(field.name()).is_some(), "add the unit of {} to `unit`", field.full_name()),
                }
            }
        }
        assert!(seen.len() > 20, "too few event messages were found: {seen:?}");
    }
}
