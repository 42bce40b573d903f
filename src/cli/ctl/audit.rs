//! `ctl access audit`: lists the audit trail.

use std::collections::BTreeMap;

use super::pages::PageArgs;
use super::posting::Period;
use super::{Context, words};
use crate::cli::CliError;
use crate::cli::table::{Column, time};
use crate::client::audit::{Labels, entries, kind_name};
use crate::client::{ClientError, api, id_to_hex};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// List only the actions of this principal
    #[arg(long, value_name = "NAME", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    principal: Option<String>,
    /// List only this kind of action
    #[arg(long, ignore_case = true, value_enum)]
    kind: Option<words::AuditKind>,
    #[command(flatten)]
    period: Period,
    #[command(flatten)]
    page: PageArgs,
}

/// The columns of the list. Only CSV and XLSX output has the last one.
const COLUMNS: [Column; 6] = [
    Column::Number("sequence"),
    Column::Text("time"),
    Column::Text("principal"),
    Column::Text("kind"),
    Column::Text("action"),
    Column::Text("command"),
];

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    let (from_time, until_time) = args.period.bounds();
    let (principal, kind) = (args.principal.unwrap_or_default(), args.kind.map_or(0, i32::from));
    let filter = api::ListAuditTrailRequest { page: None, principal, from_time, until_time, kind };
    let (client, mut names) = (context.client.clone(), BTreeMap::new());
    let fetch = async |page| -> Result<api::ListAuditTrailResponse, ClientError> {
        let mut response =
            client.list_audit_trail(api::ListAuditTrailRequest { page: Some(page), ..filter.clone() }).await?;
        if !response.filters_supported && filter != api::ListAuditTrailRequest::default() {
            return Err(ClientError::Protocol("the node cannot filter the audit trail: upgrade it".to_owned()));
        }
        // Accumulate the principal names in each response, because JSON output takes every field except the records
        // from the last page only.
        names.extend(response.principals.drain(..).map(|it| (it.principal_id, it)));
        response.principals.extend(names.values().cloned());
        Ok(response)
    };
    let mut labels = Labels::default();
    let show = async |context: &mut Context, response: &api::ListAuditTrailResponse| {
        labels.add_principals(response);
        labels.fetch(&mut context.names, &response.records).await;
        let mut rows = Vec::new();
        for record in &response.records {
            for entry in entries(record, &labels) {
                let (at, kind, command) = (time(record.time), kind_name(entry.kind), id_to_hex(&record.command_id));
                rows.push(vec![entry.sequence.to_string(), at, entry.principal, kind, entry.action, command]);
            }
        }
        context.print_table(&COLUMNS[..COLUMNS.len() - usize::from(!context.is_for_spreadsheet())], rows)
    };
    context.print_pages(&args.page, fetch, show).await
}
