//! The filter fields that statements and trial balances share: dates, the date basis and the asset.

use counterfoil_client::dates;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::{Code, Status};

use crate::api::client::ApiClient;
use crate::http::query::Query;

/// The choices of a drop-down field: the value, its text in a URL, and its label. The first choice is the default.
pub type Choices<T> = [(T, &'static str, &'static str)];

const BASES: &Choices<pb::DateBasis> = &[
    (pb::DateBasis::Effective, "effective", "Effective date"),
    (pb::DateBasis::Recorded, "recorded", "Recorded date"),
];

/// Returns the choice in a field.
///
/// # Errors
/// Returns `INVALID_ARGUMENT` if the field has another value.
pub fn choice<T: Copy>(query: &Query, name: &str, choices: &Choices<T>) -> Result<T, Status> {
    let text = query.get(name);
    let found = choices.iter().find(|(_, other, _)| text.is_empty() || *other == text);
    found.map(|it| it.0).ok_or_else(|| Status::invalid_argument(format!("\"{text}\" is not a valid value of {name}.")))
}

/// Renders a drop-down field.
pub fn choice_input<T>(query: &Query, name: &str, label: &str, choices: &Choices<T>) -> Html {
    html! {
        label {
            (label) " "
            select name=(name) {
                @for (_, value, label) in choices {
                    option value=(value) selected[*value == query.get(name)] { (label) }
                }
            }
        }
    }
}

/// Returns the date basis.
///
/// # Errors
/// Returns `INVALID_ARGUMENT` if the basis is unknown.
pub fn basis(query: &Query) -> Result<pb::DateBasis, Status> {
    choice(query, "basis", BASES)
}

/// Renders the field for [`basis`].
pub fn basis_input(query: &Query) -> Html {
    choice_input(query, "basis", "Basis", BASES)
}

/// Returns the date in a field, which may be empty.
///
/// # Errors
/// Returns `INVALID_ARGUMENT` if the text is not a date.
pub fn date(query: &Query, name: &str) -> Result<String, Status> {
    match query.get(name) {
        "" => Ok(String::new()),
        text => dates::parse(text)
            .map(dates::format)
            .map_err(|why| Status::invalid_argument(format!("\"{text}\" is not a valid date: {why}."))),
    }
}

/// Renders a field for [`date`].
pub fn date_input(query: &Query, name: &str, label: &str) -> Html {
    html! {
        label { (label) " " input type="date" name=(name) value=(query.get(name)); }
    }
}

/// Returns the id of the asset with the given code, or 0 if the field is empty.
///
/// # Errors
/// Returns the API's error if there is no such asset or the call fails.
pub async fn asset(client: &ApiClient, query: &Query) -> Result<u32, Status> {
    match query.get("asset") {
        "" => Ok(0),
        code => Ok(client.asset(pb::get_asset_request::Key::Code(code.to_owned())).await?.asset_id),
    }
}

/// Renders the field for [`asset`].
pub fn asset_input(query: &Query) -> Html {
    html! {
        label { "Asset " input name="asset" value=(query.get("asset")) placeholder="All" size="8"; }
    }
}

/// Renders an error that another filter can avoid, so that the page can show it below the form: an invalid value, or a
/// selection that has no result, such as an income statement over an account without a type.
///
/// # Errors
/// Returns `status` if it is any other error.
pub fn problem(status: Status) -> Result<Html, Status> {
    match status.code() {
        Code::InvalidArgument | Code::NotFound | Code::FailedPrecondition => {
            Ok(html! { p.alert { (status.message()) } })
        }
        _ => Err(status),
    }
}
