//! Converts the query parameters of a GET to a JSON request: `accountId=7&page.size=10&consistency.stale=true`.

use counterfoil_proto::api_level;
use hyper::header::{HeaderMap, HeaderValue};
use prost_reflect::{Kind, MessageDescriptor};
use serde_json::{Map, Value};

use crate::decode::{Member, Notation};
use crate::error::HttpError;
use crate::{event_id, ticket};

/// The clients send this declaration, which has no effect.
const FINE_PRICES: &str = "finePrices";
const API_LEVEL: &str = "apiLevel";
/// The parameters that are not fields of the request.
const RESERVED: [&str; 4] = [ticket::PARAMETER, event_id::PARAMETER, FINE_PRICES, API_LEVEL];

/// Parses query parameters. A repeated parameter forms a list, and a dotted name addresses a nested field.
///
/// # Errors
/// Returns a `MALFORMED` error if a field is unknown, is set twice or is a list of messages, or if the text is not
/// UTF-8.
pub fn read(descriptor: &MessageDescriptor, query: &str) -> Result<Value, HttpError> {
    // `form_urlencoded` would replace all invalid bytes with the same character.
    if percent_encoding::percent_decode_str(query).decode_utf8().is_err() {
        return Err(HttpError::malformed("", "the query string is not valid UTF-8"));
    }
    let mut request = Map::new();
    let parameters = form_urlencoded::parse(query.as_bytes());
    for (name, value) in parameters.filter(|(name, _)| !RESERVED.contains(&name.as_ref())) {
        put(descriptor, &mut request, &name, &value)?;
    }
    Ok(Value::Object(request))
}

/// Passes on the parameter `apiLevel` as a header, which an `EventSource` and a browser's WebSocket cannot set.
///
/// # Errors
/// Returns a `MALFORMED` error if the API level cannot be a header. The services check its value.
pub fn pass_on_api_level(query: Option<&str>, metadata: &mut HeaderMap) -> Result<(), HttpError> {
    let parameters = form_urlencoded::parse(query.unwrap_or_default().as_bytes());
    for (_, value) in parameters.filter(|(name, _)| name == API_LEVEL) {
        let level = HeaderValue::from_str(&value).map_err(|_| HttpError::malformed(API_LEVEL, "must be a number"))?;
        metadata.append(api_level::METADATA, level);
    }
    Ok(())
}

/// Sets the field at `path` within `message` to `value`.
fn put(
    descriptor: &MessageDescriptor,
    message: &mut Map<String, Value>,
    path: &str,
    value: &str,
) -> Result<(), HttpError> {
    let (name, inner) = path.split_once('.').map_or((path, None), |(name, inner)| (name, Some(inner)));
    let member = Member::find(descriptor, name).ok_or_else(|| HttpError::malformed(path, "no such parameter"))?;
    let (field, slot) = (&member.field, message.entry(member.name()));
    let error = |why| HttpError::malformed(member.name(), why);
    match (field.kind(), inner) {
        (Kind::Message(descriptor), Some(inner)) if !field.is_list() => {
            let slot = slot.or_insert_with(|| Value::Object(Map::new()));
            let Value::Object(message) = slot else { return Err(error("specified twice")) };
            put(&descriptor, message, inner, value).map_err(|error| error.within(field.json_name()))
        }
        (Kind::Message(_), _) | (_, Some(_)) => {
            Err(error("cannot be set by this query parameter; POST the request as JSON"))
        }
        (kind, None) => {
            let value = match (kind, value) {
                (Kind::Bool, "true" | "1" | "") => Value::Bool(true),
                (Kind::Bool, "false" | "0") => Value::Bool(false),
                (Kind::Uint32, _) if Notation::of(field).is_some() => id_or_code(value),
                // The JSON mapping accepts numbers and enum names as strings.
                _ => Value::from(value),
            };
            if field.is_list() {
                let list = slot.or_insert_with(|| Value::Array(Vec::new()));
                list.as_array_mut().into_iter().for_each(|list| list.push(value.clone()));
            } else if let serde_json::map::Entry::Vacant(slot) = slot {
                slot.insert(value);
            } else {
                return Err(error("specified twice"));
            }
            Ok(())
        }
    }
}

/// Converts a reference to a market or an asset. A URL has no quotes, so an id as responses spell it is a number.
fn id_or_code(text: &str) -> Value {
    let id = text.parse::<u32>().ok().filter(|id| id.to_string() == text);
    id.map_or_else(|| Value::from(text), Value::from)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::json::{PACKAGE, pool};

    fn read_as(name: &str, query: &str) -> Result<Value, HttpError> {
        read(&pool().get_message_by_name(&format!("{PACKAGE}.{name}")).expect("known message type"), query)
    }

    #[test]
    fn parameters_name_fields_at_any_depth() {
        let request =
            read_as("ListOrdersRequest", "account_id=7&include_ended&side=SIDE_BUY&page.size=2&page.token=a%2Bb");
        let page = json!({ "size": "2", "token": "a+b" });
        let expected = json!({ "accountId": "7", "includeEnded": true, "side": "SIDE_BUY", "page": page });
        assert_eq!(request, Ok(expected));
        let filter = json!({ "accountIds": ["7", "8"] });
        let request = read_as("WatchRequest", "filter.accountIds=7&filter.account_ids=8");
        assert_eq!(request, Ok(json!({ "filter": filter })));
        let request = read_as("GetOrderRequest", "order.client_order_key=a+b");
        assert_eq!(request, Ok(json!({ "order": { "clientOrderKey": "a b" } })));
        assert_eq!(read_as("GetStatusRequest", ""), Ok(json!({})));
    }

    #[test]
    fn parameter_errors_name_the_parameter() {
        for (query, field, word) in [
            ("acountId=7", "acountId", "no such"),
            ("page.length=7", "page.length", "no such"),
            ("accountId=7&accountId=8", "accountId", "twice"),
            ("accountId=7&account_id=7", "accountId", "twice"),
            ("page.token=%FF", "", "UTF-8"),
            ("page=7", "page", "POST"),
            ("accountId.size=7", "accountId", "POST"),
        ] {
            let refusal = read_as("ListOrdersRequest", query).expect_err("invalid parameter");
            assert_eq!(refusal.field(), field);
            assert!(refusal.message().contains(word), "{query}: {}", refusal.message());
        }
    }
}
