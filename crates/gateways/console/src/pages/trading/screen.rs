//! The data that the parts of the trading screen share.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::api::orders;
use crate::api::viewer::Viewer;
use crate::http::query::Query;

/// The data that all parts of the trading screen share.
#[derive(Debug)]
pub struct Screen<'a> {
    pub client: &'a ApiClient,
    pub query: &'a Query,
    pub viewer: &'a Viewer,
    pub instrument: &'a Instrument,
    /// The selected account; `None` if there is none, or if the user may not read it.
    pub account: Option<pb::GetAccountResponse>,
    /// The names or numbers of some accounts that the user may trade for.
    pub suggestions: Vec<String>,
}

impl Screen<'_> {
    pub fn account(&self) -> Option<&pb::Account> {
        self.account.as_ref()?.account.as_ref()
    }

    /// Returns the text of an account field: the selected account, or else what the user entered.
    pub fn account_text(&self) -> String {
        self.account().map_or_else(|| self.query.get("account").to_owned(), |it| label(it.account_id, &it.name))
    }

    /// Renders the hidden field that keeps the chart's interval when a form is submitted.
    pub fn interval_input(&self) -> Html {
        html! { input type="hidden" name="interval" value=(self.query.get("interval")); }
    }
}

/// Returns the text that identifies an account in a form: its name if it has one, and otherwise its number.
pub fn label(id: u64, name: &str) -> String {
    if name.is_empty() { id.to_string() } else { name.to_owned() }
}

/// Fetches an order, if it is in this market and the user may read it.
pub async fn order_in(
    client: &ApiClient,
    id: Option<u64>,
    instrument: &Instrument,
) -> Result<Option<pb::Order>, Status> {
    let Some(id) = id.filter(|id| *id != 0) else { return Ok(None) };
    let order = client.call_optional(orders::request(client, id)).await?.and_then(|response| response.order);
    Ok(order.filter(|order| order.market_id == instrument.market.market_id))
}
