//! The fuzz target of the message parser. The target `http_request` covers the content of `params`.

use serde_json::Value;

use crate::message::{self, ClientMessage, ID_MAX};
use crate::requests::request_number;

/// Parses a client's message.
///
/// # Panics
/// Panics if an error is not valid JSON, or if the id and the `params` of a valid message do not round-trip.
pub fn client_message(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    match message::parse(text) {
        Err(error) => assert!(serde_json::from_slice::<Value>(&message::error(None, &error).into_data()).is_ok()),
        Ok(ClientMessage::Request { id, params } | ClientMessage::Start { id, params: Some(params), .. }) => {
            assert!(id <= ID_MAX);
            let again = format!(r#"{{"id":{id},"params":{params}}}"#);
            assert_eq!(message::parse(&again), Ok(ClientMessage::Request { id, params }));
            request_number(params.as_bytes());
        }
        Ok(_) => {}
    }
}

/// Returns valid messages.
#[must_use]
pub fn client_messages() -> Vec<Vec<u8>> {
    let samples = [
        r#"{"id":0,"method":"Authenticate","params":{"token":"cf_1_2","ledgerId":"5c0e"}}"#,
        r#"{"id":1,"method":"MarketDataService\/StreamBook","params":{"marketId":"AAPL/USD"}}"#,
        r#"{"id":2,"params":{"requestNumber":"7","commands":[{"key":"a","massCancel":{"accountId":1001}}]}}"#,
        r#"{"id":1,"cancel":true}"#,
        r#"{"ping":7}"#,
        r#"{"pong":7}"#,
    ];
    samples.map(Vec::from).into()
}
