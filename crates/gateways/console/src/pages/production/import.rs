//! The import page: a planner uploads a file, reviews the preview and confirms it.
//!
//! The node keeps nothing between requests. Each page carries the file in a hidden field, and each request reads it and
//! compares it with the ledger again, with the user's permissions. The confirmation carries a digest of the preview, so
//! only an import that the user has seen is applied. Imports are idempotent, so confirming twice or on another node is
//! harmless.

use std::time::Duration;

use counterfoil_client::{ClientError, derived_id};
use counterfoil_http::Body;
use counterfoil_import::{Action, ControlTotal, Counts, Entry, ImportError, PreparedImport, Report};
use counterfoil_machine as machine;
use counterfoil_proto::v1 as pb;
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use hyper::body::Incoming;
use hyper::{Response, StatusCode};
use maud::{Html, html};
use pb::right::Over;
use tokio::runtime::Handle;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::timeout;
use tonic::Status;

use super::import_form::{BODY_BYTES_MAX, PATH, Upload, too_large};
use crate::api::client::ApiClient;
use crate::api::viewer::Viewer;
use crate::http::query::Query;
use crate::http::respond;
use crate::view::page::{self, Page, PageError, Refresh, Section};
use crate::view::table::head;

/// The maximum number of files that a node receives or imports at a time.
pub const CONCURRENT_MAX: usize = 2;
/// The timeout for receiving a form.
const BODY_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of rows in the preview.
const ENTRIES_SHOWN: usize = 1_000;

/// Returns whether the user may open the page. Without access control, everyone may preview an import.
fn may_upload(viewer: &Viewer) -> bool {
    let caller = &viewer.caller;
    let plans = |right: &pb::Right| {
        right.role() == pb::Role::Planner && matches!(right.over, Some(Over::Everything(_) | Over::PlantId(_)))
    };
    !caller.enabled || !caller.suspended && caller.rights.iter().chain(&caller.inherited_rights).any(plans)
}

/// Fails unless the user may open the page.
///
/// # Errors
/// Returns `PERMISSION_DENIED` if the user is not a planner.
pub fn authorize(viewer: &Viewer) -> Result<(), Status> {
    if may_upload(viewer) { Ok(()) } else { Err(Status::permission_denied("Importing requires the planner role.")) }
}

/// Adds the link to the import page to a production page, if the user is a planner.
pub fn with_link(page: Page, viewer: &Viewer) -> Page {
    if !may_upload(viewer) {
        return page;
    }
    page.part("import", html! { p { a href=(PATH) { "Import parts, stock or suppliers from a file" } } })
}

/// Renders the empty form.
pub async fn page(client: &ApiClient, viewer: &Viewer) -> Result<Page, PageError> {
    authorize(viewer)?;
    let page = Some(pb::Page { size: 2, ..Default::default() });
    let plants = client.call(pb::ListPlantsRequest { page, consistency: client.read_consistency() }).await?.plants;
    let plant = if let [only] = &plants[..] { only.name.as_str() } else { "" };
    let upload = Upload { fields: Query::of(&[("plant", plant)]), file: None };
    Ok(titled("Import").part("form", upload.form("", None)))
}

fn titled(title: &str) -> Page {
    Page::new(Section::Production, title).at(Refresh::Never)
}

/// Receives a form, and previews or applies its import. `permit` is held until the import ends, even if the browser
/// disconnects first.
///
/// # Errors
/// Returns an error if the form is too large or incomplete.
pub async fn submit(
    client: ApiClient,
    viewer: Viewer,
    (body, boundary): (Incoming, String),
    permit: OwnedSemaphorePermit,
) -> Result<Response<Body>, Status> {
    let body = match timeout(BODY_TIMEOUT, Limited::new(body, BODY_BYTES_MAX).collect()).await {
        Ok(Ok(body)) => body.to_bytes(),
        Ok(Err(error)) if error.is::<LengthLimitError>() => return Err(Status::invalid_argument(too_large())),
        _ => return Err(Status::invalid_argument("The upload is incomplete or took too long.")),
    };
    let runtime = Handle::current();
    let client = client.for_import(runtime.clone());
    // Reading a file and comparing it with the ledger can take seconds, so it must not run on the runtime's threads.
    let respond = move || {
        let _permit = permit;
        let upload = Upload::parse(&body, &boundary).map_err(Status::invalid_argument)?;
        let (status, page) = runtime.block_on(outcome(&client, &viewer, &upload));
        Ok(respond::page(status, page::document(&page, &viewer)))
    };
    machine::blocking(respond).await.map_err(|error| Status::internal(format!("The import failed: {error}")))?
}

/// Returns the page for a submitted form.
async fn outcome(client: &ApiClient, viewer: &Viewer, upload: &Upload) -> (StatusCode, Page) {
    let mut report = Report::default();
    let (status, page) = match run(client, viewer, upload, &mut report).await {
        Ok(page) => (StatusCode::OK, page),
        Err(error) => {
            let status = match &error {
                ImportError::Client(ClientError::Refused(it)) => PageError::Failed(Status::new(it.code, "")).status(),
                ImportError::Rejected { rejection: pb::Rejection::NotAllowed, .. } => StatusCode::FORBIDDEN,
                ImportError::Interrupted(_) => StatusCode::SERVICE_UNAVAILABLE,
                _ => StatusCode::BAD_REQUEST,
            };
            let message = error.to_string();
            let (headline, questions) = message.split_once('\n').unwrap_or((&message, ""));
            let alert = html! {
                p.alert role="alert" { (headline) }
                @if !questions.is_empty() { pre.report { (questions) } }
            };
            let page = titled("The import stopped").part("error", alert);
            (status, page.part("form", upload.form(&message, None)))
        }
    };
    let report = report.to_string();
    if report.is_empty() {
        return (status, page);
    }
    // The report comes before the form, so that the user reads it before confirming.
    let mut page = page.part("report", html! { h2 { "How the file was read" } pre.report { (report) } });
    page.parts[1..].rotate_right(1);
    (status, page)
}

async fn run(client: &ApiClient, viewer: &Viewer, upload: &Upload, report: &mut Report) -> Result<Page, ImportError> {
    let mut options = upload.options()?;
    let location = upload.fields.get("location");
    if !location.is_empty() {
        let account = client.account(location).await.map_err(|status| ClientError::Refused(status.into()))?;
        options.location = Some(account.account_id);
    }
    let import = PreparedImport::new(&client.node, &options, report).await?;
    let (counts, entries) = import.dry_run(&client.node).await?;
    let (digest, confirmed) = (digest(upload, &entries), upload.fields.get("confirm"));
    let has_changes = entries.iter().any(|entry| entry.change != Action::Keep);
    let may_confirm = has_changes && viewer.caller.enabled;
    if may_confirm && confirmed == digest {
        let (counts, totals) = import.execute(&client.node).await?;
        return Ok(done(&counts, &totals));
    }
    let message = if !has_changes {
        "The ledger already matches this file. There is nothing to import."
    } else if !may_confirm {
        "The console is read-only because access control is disabled. Import this file with counterfoil ctl."
    } else if confirmed.is_empty() {
        "Nothing has been changed yet. Review the import, then confirm it below."
    } else {
        "The options or the ledger changed since the preview, so this request imported nothing. Review the import again."
    };
    let page = titled("Review the import").part("status", html! { p.headline.wraps { (message) } });
    Ok(page.part("preview", preview(&counts, entries)).part("form", upload.form("", may_confirm.then_some(&*digest))))
}

/// Returns a digest of the file, the import options and the previewed changes. It excludes the quantities on hand: they
/// keep changing in a busy plant, so the confirmation would never match the preview.
fn digest(upload: &Upload, entries: &[Entry<'_>]) -> String {
    let mut parts: Vec<&[u8]> = upload.file.iter().map(|file| &file.bytes[..]).collect();
    parts.extend(upload.values().map(str::as_bytes));
    for entry in entries {
        let details = if entry.what == Entry::STOCK { "" } else { &entry.details };
        parts.extend([entry.change.as_str(), entry.what, &entry.code, details].map(str::as_bytes));
    }
    format!("{:032x}", derived_id(&parts).0)
}

fn summary(counts: &Counts) -> Html {
    let rows = [
        ("Assets created", counts.assets),
        ("Items defined", counts.items),
        ("Bills of materials defined", counts.boms),
        ("Supplier terms set", counts.suppliers),
        ("Balances counted", counts.counted),
        ("Unchanged", counts.unchanged),
    ];
    html! {
        ul.list {
            @for (what, count) in rows {
                @if count > 0 { li { (what) ": " (count) } }
            }
        }
    }
}

fn preview(counts: &Counts, mut entries: Vec<Entry<'_>>) -> Html {
    // List the changed entries first, so that truncating the list drops the unchanged ones.
    entries.sort_by_key(|entry| entry.change == Action::Keep);
    html! {
        h2 { "Preview" }
        (summary(counts))
        div.table {
            table {
                (head("Action | Object | Code | Name | Details"))
                tbody {
                    @for entry in entries.iter().take(ENTRIES_SHOWN) {
                        tr {
                            td { (entry.change.as_str()) }
                            td { (entry.what) }
                            td { (entry.code) }
                            td.wraps { bdi { (entry.name) } }
                            td.wraps { (entry.details) }
                        }
                    }
                }
            }
        }
        @if entries.len() > ENTRIES_SHOWN {
            p.quiet { (entries.len() - ENTRIES_SHOWN) " more rows are not shown." }
        }
    }
}

fn done(counts: &Counts, totals: &[ControlTotal]) -> Page {
    let body = html! {
        (summary(counts))
        @for total in totals { p { (total.to_string()) } }
        @if let Some(warning) = counts.warning() { p.alert { (warning) } }
        p {
            a href=(format!("/plants/{}", counts.plant_id)) { "Show the plant" }
            " · "
            a href=(PATH) { "Import another file" }
        }
    };
    titled("The file was imported").part("status", body)
}
