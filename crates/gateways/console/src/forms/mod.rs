//! Forms for transfers, stock movements and prefix roles, and the confirmation and submission of all forms.
//! Forms require access control, except for the orders of the demo accounts (`console.demo_accounts`).
//!
//! A form leads to a confirmation page, which submits the command through the same API call as any other client. The
//! confirmation page carries the command id, so a form that is submitted twice takes effect once.

mod fields;
pub mod orders;

use bytes::Bytes;
use counterfoil_http::Body;
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use hyper::{Response, StatusCode};
use maud::{Markup, html};
use pb::command::Body as Command;
use tonic::Status;

use self::fields::{account, amount};
use self::orders::OrderCommand;
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::format::{describe, hex, parse_hex};
use crate::http::query::{Query, in_path};
use crate::http::respond;
use crate::view::accounts::{ACCOUNT_HINT, named_link};
use crate::view::filter::{Choices, choice, choice_input};
use crate::view::page::{self, Page, PageError, Refresh, Section, error_page};

/// The roles that can be granted over a name prefix.
const PREFIX_ROLES: &Choices<pb::Role> = &[
    (pb::Role::Reader, "reader", "reader"),
    (pb::Role::Trader, "trader", "trader"),
    (pb::Role::Planner, "planner", "planner"),
    (pb::Role::Operator, "operator", "operator"),
];
/// Whether a role is granted or revoked.
const ROLE_CHANGES: &Choices<bool> = &[(true, "grant", "Grant"), (false, "revoke", "Revoke")];

/// Returns whether access control is enabled and the user has `role` over `scope`.
fn has_role(viewer: &Viewer, role: pb::Role, scope: pb::right::Over) -> bool {
    viewer.caller.enabled && viewer.may(role, scope)
}

/// Renders the form for a transfer from an account, if the user is a trader.
pub fn transfer(viewer: &Viewer, account: &pb::Account) -> Option<Markup> {
    let caller = &viewer.caller;
    (caller.enabled && caller.may_account(pb::Role::Trader, account.account_id, &account.name)).then(|| {
        html! {
            h2 { "New transfer" }
            form.sheet action="/enter/transfer" {
                input type="hidden" name="from" value=(account.account_id);
                label {
                    "To account"
                    input name="to" placeholder=(ACCOUNT_HINT) required;
                }
                label {
                    "Asset"
                    input name="asset" placeholder="USD" required;
                }
                label {
                    "Amount"
                    input name="quantity" inputmode="decimal" required;
                }
                button { "Review" }
            }
        }
    })
}

/// Renders the stock movement form for a plant, if the user is a planner.
pub fn stock(viewer: &Viewer, plant: &pb::Plant) -> Option<Markup> {
    has_role(viewer, pb::Role::Planner, pb::right::Over::PlantId(plant.plant_id)).then(|| {
        html! {
            h2 { "New stock movement" }
            form.sheet action="/enter/stock" {
                label {
                    "Type"
                    select name="kind" {
                        option { "receive" }
                        option { "issue" }
                        option { "move" }
                    }
                }
                label {
                    "Item"
                    input name="asset" required;
                }
                label {
                    "Quantity"
                    input name="quantity" inputmode="decimal" required;
                }
                label {
                    "From account"
                    input name="from" placeholder=(ACCOUNT_HINT) list="locations" required;
                }
                label {
                    "To account"
                    input name="to" placeholder=(ACCOUNT_HINT) list="locations" required;
                }
                label {
                    "Lot"
                    input name="lot" placeholder="Automatic";
                }
                datalist id="locations" {
                    @for id in &plant.location_ids {
                        option value=(id) {}
                    }
                }
                button { "Review" }
            }
        }
    })
}

/// Renders the form that grants or revokes a role over a name prefix, if the user is an administrator.
pub fn prefix_role(viewer: &Viewer) -> Option<Markup> {
    viewer.administers().then(|| {
        html! {
            h2 { "Grant or revoke a role over a name prefix" }
            form.sheet action="/enter/role" {
                (choice_input(&Query::default(), "change", "Change", ROLE_CHANGES))
                label {
                    "Principal"
                    input name="principal" required;
                }
                (choice_input(&Query::default(), "role", "Role", PREFIX_ROLES))
                label {
                    "Name prefix"
                    input name="prefix" placeholder="customers:ann" required;
                }
                button { "Review" }
            }
        }
    })
}

/// The command that a form specifies.
#[derive(Debug)]
enum Entry {
    Order(Box<OrderCommand>),
    /// Any other command, and its description for the confirmation page.
    Other(Box<Command>, Markup),
}

impl Entry {
    /// Builds the command of a form. Without access control, only the orders of the demo accounts are accepted.
    async fn of(client: &ApiClient, viewer: &Viewer, kind: &str, form: &Query) -> Result<Self, PageError> {
        let is_enabled = viewer.caller.enabled;
        let order = match kind {
            _ if !is_enabled && viewer.demo_accounts.is_empty() => return Err(read_only("")),
            "order" => orders::place(client, form).await?,
            "amend" => orders::amend(client, form).await?,
            "cancel" => orders::cancel(client, form).await?,
            _ if !is_enabled => return Err(read_only(DEMO_EXCEPTION)),
            _ => {
                let (command, description) =
                    if kind == "role" { role_command(form)? } else { movement_command(client, kind, form).await? };
                return Ok(Self::Other(Box::new(command), description));
            }
        };
        if !is_enabled && !viewer.demo_accounts.contains(&order.account_id) {
            return Err(read_only(DEMO_EXCEPTION));
        }
        Ok(Self::Order(Box::new(order)))
    }

    /// Returns the URL of the form that led to the command, if it is known.
    fn back_url(&self, form: &Query) -> Option<String> {
        if let Self::Order(order) = self { Some(order.back_url(form)) } else { None }
    }
}

const DEMO_EXCEPTION: &str = ", except for the orders of the demo accounts,";

fn read_only(exception: &str) -> PageError {
    let message = format!("The console is read-only{exception} because access control is disabled.");
    Status::permission_denied(message + " See docs/operations/security.md.").into()
}

fn role_command(form: &Query) -> Result<(Command, Markup), PageError> {
    let role = pb::SetPrefixRole {
        principal: form.get("principal").to_owned(),
        role: choice(form, "role", PREFIX_ROLES)?.into(),
        name_prefix: form.get("prefix").to_owned(),
        granted: choice(form, "change", ROLE_CHANGES)?,
    };
    let description = html! {
        bdi { (role.principal) }
        @if role.granted { " will get" } @else { " will lose" }
        " the role " (describe!(pb::Role, "ROLE", role.role)) " on the accounts at or below " bdi { (role.name_prefix) }
        ", including those that are created later."
    };
    Ok((Command::SetPrefixRole(role), description))
}

/// Builds a transfer or a stock movement.
async fn movement_command(client: &ApiClient, kind: &str, form: &Query) -> Result<(Command, Markup), PageError> {
    let key = Some(pb::get_asset_request::Key::Code(form.get("asset").to_owned()));
    let asset = client
        .call(pb::GetAssetRequest { key, consistency: client.read_consistency() })
        .await?
        .asset
        .unwrap_or_default();
    let (payer, payee) = (account(client, form, "from").await?, account(client, form, "to").await?);
    let (from, to) = (payer.account_id, payee.account_id);
    let (payer, payee) = (named_link(from, &payer.name), named_link(to, &payee.name));
    let (quantity, asset_id) = (amount(form, "quantity", &asset)?, asset.asset_id);
    let lot = form.get("lot").to_owned();
    let (command, verb) = match (kind, form.get("kind")) {
        ("transfer", _) => {
            let (debit_account_id, credit_account_id, amount) = (from, to, quantity);
            let transfer = pb::Transfer { debit_account_id, credit_account_id, asset_id, amount, ..Default::default() };
            (Command::Transfer(transfer), "transferred")
        }
        ("stock", "receive") => {
            let receive = pb::ReceiveStock { location_id: to, asset_id, quantity, from_account_id: from, lot };
            (Command::ReceiveStock(receive), "received")
        }
        ("stock", "issue") => {
            let issue = pb::IssueStock { location_id: from, asset_id, quantity, to_account_id: to, lot };
            (Command::IssueStock(issue), "issued")
        }
        ("stock", "move") => {
            let moved = pb::MoveStock { from_location_id: from, to_location_id: to, asset_id, quantity, lot };
            (Command::MoveStock(moved), "moved")
        }
        _ => return Err(PageError::Missing("Form not found.".to_owned())),
    };
    let lot = if form.get("lot").is_empty() { String::new() } else { format!(" of lot {}", form.get("lot")) };
    let description = html! {
        (form.get("quantity")) " " (asset.code) (lot) " will be " (verb)
        " from account " (payer) " to account " (payee) "."
    };
    Ok((command, description))
}

/// The names of all form fields, which the confirmation page carries over as hidden inputs.
const FIELDS: [&str; 20] = [
    "market",
    "account",
    "side",
    "quantity",
    "price",
    "stop",
    "old_stop",
    "tif",
    "order",
    "screen",
    "interval",
    "asset",
    "from",
    "to",
    "kind",
    "lot",
    "principal",
    "role",
    "prefix",
    "change",
];

/// Renders the confirmation page for a form. The command id is random, unless the URL has one: the page's script adds
/// it, so that reloading the page or returning to it cannot create a second command.
pub async fn confirm(client: &ApiClient, viewer: &Viewer, kind: &str, form: &Query) -> Result<Page, PageError> {
    let entry = Entry::of(client, viewer, kind, form).await?;
    let random = || (u128::from(machine::random()) << u64::BITS) | u128::from(machine::random().max(1));
    let id = parse_hex(form.get("id")).map_or_else(|| format!("{:032x}", random()), |id| hex(&id));
    let (description, details) = match &entry {
        Entry::Order(order) => (&order.description, order.details(client).await?),
        Entry::Other(_, description) => (description, html! {}),
    };
    // Pass on the sequence that this page was rendered at. If the node restarts before the form is submitted, its reads
    // then wait until it has caught up with that sequence.
    let action = format!("/enter/{kind}?after={}", viewer.status.sequence);
    let body = html! {
        p.headline.wraps { (description) }
        (details)
        (submission(&action, form, &id, "Confirm", entry.back_url(form)))
    };
    Ok(Page::new(Section::Other, "Review and confirm").at(Refresh::Never).part("confirm", body))
}

/// Renders the form that submits a command with this id.
fn submission(action: &str, form: &Query, id: &str, label: &str, back_url: Option<String>) -> Markup {
    html! {
        form.line method="post" action=(action) data-command {
            input type="hidden" name="id" value=(id);
            @for name in FIELDS {
                @if !form.get(name).is_empty() {
                    input type="hidden" name=(name) value=(form.get(name));
                }
            }
            button autofocus { (label) }
            @if let Some(url) = back_url { a href=(url) { "Back" } }
        }
        p #progress.quiet role="status" { "The command is applied only once, even if you submit this form again." }
    }
}

/// Executes a confirmed form's command, then redirects to the result or shows the rejection or error.
pub async fn submit(client: &ApiClient, viewer: Result<Viewer, Status>, kind: &str, form: &Query) -> Response<Body> {
    let outcome = match &viewer {
        Ok(viewer) => try_submit(client, viewer, kind, form).await,
        Err(status) => Err(status.clone().into()),
    };
    let viewer = viewer.unwrap_or_default();
    let (status, title, body) = match outcome {
        Ok(Outcome::Applied(url)) => return respond::redirect(&url),
        Ok(Outcome::Rejected { reason, back_url }) => {
            let body = html! {
                p.headline { "The ledger rejected the command: " strong { (reason) } "." }
                p {
                    "Nothing was changed. "
                    @if let Some(url) = back_url {
                        a href=(url) { "Back to the market" }
                    } @else {
                        "Go back to correct the form."
                    }
                }
            };
            (StatusCode::OK, "Command rejected", body)
        }
        Err(problem) if problem.status().is_server_error() || problem.status() == StatusCode::TOO_MANY_REQUESTS => {
            let action = format!("/enter/{}", in_path(kind));
            let body = html! {
                p.headline.wraps { "The command may or may not have been applied: " (problem.message()) }
                (submission(&action, form, form.get("id"), "Retry", None))
            };
            (problem.status(), "Result unknown", body)
        }
        Err(problem) => return respond::page(problem.status(), error_page(&problem, &viewer)),
    };
    let page = Page::new(Section::Other, title).at(Refresh::Never).part("confirm", body);
    respond::page(status, page::document(&page, &viewer))
}

enum Outcome {
    /// The command was applied. Holds the URL of the page that shows the result.
    Applied(String),
    Rejected {
        reason: String,
        back_url: Option<String>,
    },
}

async fn try_submit(client: &ApiClient, viewer: &Viewer, kind: &str, form: &Query) -> Result<Outcome, PageError> {
    let entry = Entry::of(client, viewer, kind, form).await?;
    let no_id =
        || PageError::Failed(Status::invalid_argument("The form's command ID is missing or invalid. Reload the form."));
    let id: Bytes = parse_hex(form.get("id")).ok_or_else(no_id)?.into();
    let body = match &entry {
        Entry::Order(order) => order.command.clone(),
        Entry::Other(command, _) => command.as_ref().clone(),
    };
    let command = pb::Command { id: id.clone(), linked: false, body: Some(body) };
    let result = client.call(pb::ExecuteRequest { command: Some(command) }).await?.result.unwrap_or_default();
    if result.rejection != 0 {
        let reason = describe!(pb::Rejection, "REJECTION", result.rejection);
        return Ok(Outcome::Rejected { reason, back_url: entry.back_url(form) });
    }
    // The next page must include this command's effects (read-your-writes).
    let after = result.position.unwrap_or_default().sequence;
    Ok(Outcome::Applied(match (&entry, kind) {
        (Entry::Order(order), _) => order.result_url(form, result.order.unwrap_or_default().order_id, after),
        (_, "transfer") => format!("/transfers/{}?after={after}", hex(&id)),
        (_, "role") => format!("/principals?after={after}"),
        _ => format!("/production?after={after}"),
    }))
}
