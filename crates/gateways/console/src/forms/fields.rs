//! Parses the fields of a form.

use counterfoil_client::amounts;
use counterfoil_proto::v1 as pb;
use tonic::Status;

use crate::api::client::ApiClient;
use crate::http::query::Query;
use crate::view::page::PageError;

fn invalid_input(what: String) -> PageError {
    PageError::Failed(Status::invalid_argument(what))
}

/// Returns the number and name of the account in a field.
///
/// # Errors
/// Returns an error if the field identifies no account, or the API call fails.
pub async fn account(client: &ApiClient, form: &Query, name: &str) -> Result<pb::AccountLabel, Status> {
    let label = client.account(form.get(name)).await?;
    if label.account_id == 0 {
        return Err(Status::invalid_argument("0 is not a valid account number."));
    }
    Ok(label)
}

/// Parses the amount of an asset in a field.
///
/// # Errors
/// Returns an error if the text is not such an amount.
pub fn amount(form: &Query, name: &str, asset: &pb::Asset) -> Result<u64, PageError> {
    let text = form.get(name);
    amounts::parse(text, asset.scale)
        .map_err(|why| invalid_input(format!("{text:?} is not a valid {} amount: {why}.", asset.code)))
}
