//! Names a rejection, and formats the details in its result.

use std::time::Duration;

use counterfoil_proto::schema::reflect;
use prost_reflect::DynamicMessage;

use crate::Client;
use crate::api::command::Body;
use crate::api::{self, Rejection};
use crate::display::{self, Formatter, Labels};
use crate::names::Names;

/// The time allowed for looking up names and scales. After it, the text has ids and smallest units.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns a rejection's API name without its prefix, such as `ACCOUNT_FROZEN`, or the number of an unknown rejection.
#[must_use]
pub fn name(number: i32) -> String {
    Rejection::try_from(number)
        .map_or_else(|_| number.to_string(), |reason| reason.as_str_name().trim_start_matches("REJECTION_").to_owned())
}

/// Formats the details of a rejection, such as `Account 7, asset USD, required 5.00 USD, available 1.00 USD.`
pub async fn describe(client: &Client, figures: &api::RejectionFigures) -> String {
    if figures.hidden {
        return "The cause is in an account that you may not read.".to_owned();
    }
    let mut text = fields(client, &reflect(figures)).await;
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text + "."
}

/// Describes the leg that caused a rejection, and the details in the result. Returns `None` if it has neither.
pub async fn details(client: &Client, _: &mut Names, body: &Body, result: &api::CommandResult) -> Option<String> {
    let mut sentences = Vec::new();
    if let Some(index) = (result.rejected_leg as usize).checked_sub(1) {
        let leg = if let Body::Transaction(transaction) = body { transaction.legs.get(index) } else { None };
        sentences.push(match leg {
            Some(leg) => format!("Leg {}: {}.", result.rejected_leg, fields(client, &reflect(leg)).await),
            None => format!("Leg {} failed.", result.rejected_leg),
        });
    }
    if let Some(figures) = &result.figures {
        sentences.push(describe(client, figures).await);
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

async fn fields(client: &Client, message: &DynamicMessage) -> String {
    let described = tokio::time::timeout(LOOKUP_TIMEOUT, display::describe(client, message)).await;
    described.unwrap_or_else(|_| Formatter::new(&Labels::default()).fields(&[message]))
}
