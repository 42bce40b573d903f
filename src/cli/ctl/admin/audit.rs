//! `ctl access audit`: lists the audit trail.

use std::collections::BTreeMap;

use crate::cli::ctl::base::{CliError, Context, PageArgs, Period, words};
use crate::cli::table::{Table, time};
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

pub async fn run(context: &mut Context, args: Args) -> Result<(), CliError> {
    let (from_time, until_time) = args.period.bounds();
    let principal = args.principal.unwrap_or_default();
    let kind = args.kind.map_or(0, i32::from);
    let request = api::ListAuditTrailRequest { page: None, principal, from_time, until_time, kind };
    let is_filtered = request != api::ListAuditTrailRequest::default();
    let mut names = BTreeMap::new();
    let add_names = async |mut response: api::ListAuditTrailResponse| {
        if is_filtered && !response.filters_supported {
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
            rows.extend(entries(record, &labels).into_iter().map(|entry| (record, entry)));
        }
        let table = Table::of(&rows)
            .number("sequence", |(_, entry)| entry.sequence)
            .text("time", |(record, _)| time(record.time))
            .text("principal", |(_, entry)| &entry.principal)
            .text("kind", |(_, entry)| kind_name(entry.kind))
            .text("action", |(_, entry)| &entry.action)
            .export("command", |(record, _)| id_to_hex(&record.command_id));
        context.print(table).await
    };
    context.list_as::<api::ListAuditTrailRequest, _>(request, &args.page, add_names, show).await
}
