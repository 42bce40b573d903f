//! Fetches paginated lists and prints each page as it arrives.

use std::io::IsTerminal as _;

use prost::{Message as _, Name};

use super::context::Context;
use super::json_pages::JsonPages;
use super::option_groups::ConsistencyArgs;
use super::output::Output;
use crate::cli::error::CliError;
use crate::cli::table::{Column, Sheet, Table, into_rows, table};
use crate::cli::terminal::{print, print_raw, warn};
use crate::client::format::escape_hidden;
use crate::client::{ClientError, Subscription, api};
use crate::proto::rpc::PagedRequest;

/// The number of entries that a list has by default. A spreadsheet has all, because it cannot show that more follow.
const LIMIT_DEFAULT: u32 = 100;

#[derive(Debug, Clone, clap::Args)]
pub struct PageArgs {
    /// Maximum number of entries; 0 lists all [default: 100; all with --output csv or xlsx]
    #[arg(long, value_name = "COUNT")]
    limit: Option<u32>,
    /// List in reverse order: the newest entries or the highest ids first
    #[arg(long)]
    newest_first: bool,
    /// Continue a truncated list from the token that it printed (`next_page_token` in JSON)
    #[arg(long, value_name = "TOKEN", default_value = "", hide_default_value = true)]
    page_token: String,
}

impl PageArgs {
    /// The arguments that list every entry, in order.
    pub const ALL: Self = Self::new(0, false, String::new());

    /// Creates page arguments for a subcommand that defines its own paging options.
    pub const fn new(limit: u32, newest_first: bool, page_token: String) -> Self {
        Self { limit: Some(limit), newest_first, page_token }
    }
}

/// The paging and consistency options of a list.
#[derive(Debug, clap::Args)]
pub struct ListArgs {
    #[command(flatten)]
    pub page: PageArgs,
    #[command(flatten)]
    fresh: ConsistencyArgs,
}

impl ListArgs {
    pub fn consistency(&self) -> Option<api::Consistency> {
        self.fresh.consistency()
    }
}

/// The request of a list that can be printed.
pub trait ListRequest: PagedRequest<Response: Name + Default + 'static> {}

impl<R: PagedRequest<Response: Name + Default + 'static>> ListRequest for R {}

impl Context {
    /// Prints a list until the limit or the end is reached. `print` prints one page's entries in the non-JSON formats.
    pub async fn list<R: ListRequest>(
        &mut self,
        request: R,
        args: &PageArgs,
        mut print: impl AsyncFnMut(&mut Self, &[R::Item]) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        self.list_pages(request, args, async |context, page| print(context, R::items(page)).await).await
    }

    /// Like [`Self::list`], but `print` receives the whole response.
    pub async fn list_pages<R: ListRequest>(
        &mut self,
        request: R,
        args: &PageArgs,
        print: impl AsyncFnMut(&mut Self, &R::Response) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        self.list_as::<R, R>(request, args, async |page| Ok(page), print).await
    }

    /// Like [`Self::list_pages`], for a list whose columns depend on its entries. `print` is called once, with the
    /// entries of all pages.
    pub async fn list_merged<R: ListRequest>(
        &mut self,
        request: R,
        args: &PageArgs,
        print: impl AsyncFnOnce(&mut Self, &R::Response) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        // Decoding concatenated protobuf messages appends to their repeated fields.
        let mut encoded = Vec::new();
        self.list_pages(request, args, async |_, page| page.encode(&mut encoded).map_err(CliError::failed)).await?;
        if self.prints_json() {
            return Ok(());
        }
        print(self, &R::Response::decode(encoded.as_slice()).map_err(CliError::failed)?).await
    }

    /// Like [`Self::list_pages`], but first converts each page to a page of the list `L`, in all output formats.
    pub async fn list_as<L: ListRequest, R: PagedRequest>(
        &mut self,
        mut request: R,
        args: &PageArgs,
        mut convert: impl AsyncFnMut(R::Response) -> Result<L::Response, ClientError>,
        mut print: impl AsyncFnMut(&mut Self, &L::Response) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        request.page_mut().token.clone_from(&args.page_token);
        request.page_mut().descending = args.newest_first;
        let mut pages = self.client.pages(request);
        let limit = args.limit.unwrap_or(if self.is_for_spreadsheet() { 0 } else { LIMIT_DEFAULT });
        let mut remaining = if limit == 0 { usize::MAX } else { limit as usize };
        let mut json = JsonPages::new(self.output, L::ITEMS_FIELD);
        self.sheet = Some(Sheet::default());
        while remaining > 0
            && let Some(next) = pages.request_mut().map(R::page_mut)
        {
            next.size = next.size.min(u32::try_from(remaining).unwrap_or(u32::MAX));
            let page = pages.next().await;
            json.flush().await?;
            let page = convert(page?.expect("the pager has a request")).await?;
            let count = L::items(&page).len();
            remaining = remaining.saturating_sub(count);
            if self.prints_json() {
                json.start(page, count, remaining == 0 || pages.request_mut().is_none());
            } else {
                print(self, &page).await?;
            }
        }
        json.flush().await?;
        self.sheet = None;
        if let Some(api::Page { token, .. }) = pages.request_mut().map(R::page_mut) {
            // Warn, so that a partial list is not mistaken for the complete one.
            warn(&format!("the list is truncated; use --limit 0 to list all, or --page-token {token} to continue"));
        }
        Ok(())
    }

    /// Prints a table in the selected format, or appends its rows to the list that is being printed.
    pub async fn print<T>(&mut self, mut table: Table<'_, T>) -> Result<(), CliError> {
        self.add_account_names(&mut table.series).await;
        let (columns, rows) = into_rows(table.series, self.is_for_spreadsheet());
        self.print_table(&columns, rows)
    }

    /// Prints a market data stream until interrupted, as one continuous table or as one line of JSON per message.
    pub async fn print_feed<S: Subscription<Message: Name>>(
        &mut self,
        request: S,
        mut show: impl AsyncFnMut(&mut Self, S::Message) -> Result<(), CliError>,
    ) -> Result<(), CliError> {
        if self.output == Output::Xlsx {
            let reason = "cannot write a stream as a workbook, because it never ends; use csv instead".to_owned();
            return Err(CliError::usage("--output", reason));
        }
        let mut feed = self.client.feed(request);
        self.sheet = Some(Sheet::default());
        loop {
            let message = feed.next().await?;
            if self.prints_json() {
                print(&self.output.to_json(&message).to_string())?;
            } else {
                show(self, message).await?;
            }
        }
    }

    /// Prints a table, or appends rows to the list that is being printed.
    pub fn print_table(
        &mut self,
        columns: &[Column],
        rows: impl IntoIterator<Item = Vec<String>>,
    ) -> Result<(), CliError> {
        let text = match &mut self.sheet {
            _ if self.output == Output::Xlsx => {
                return self.workbook.get_or_insert_default().add(columns, rows).map_err(no_workbook);
            }
            sheet if self.output == Output::Csv => {
                let csv = sheet.get_or_insert_default().csv(columns, rows)?;
                // A text key may contain control characters. Programs get them as they are, but a terminal must not.
                if std::io::stdout().is_terminal() {
                    return print_raw(escape_hidden(&String::from_utf8_lossy(&csv)).as_bytes());
                }
                return print_raw(&csv);
            }
            Some(sheet) => sheet.part(columns, rows),
            None => table(columns, rows),
        };
        // A page can be empty even if more pages follow.
        if text.is_empty() { Ok(()) } else { print(&text) }
    }

    /// Writes the workbook, if there is one.
    pub fn write_workbook(&mut self) -> Result<(), CliError> {
        self.workbook.take().map_or(Ok(()), |table| print_raw(&table.finish().map_err(no_workbook)?))
    }
}

fn no_workbook(error: rust_xlsxwriter::XlsxError) -> CliError {
    CliError::usage("--output", format!("failed to create the workbook ({error}); use csv instead"))
}
