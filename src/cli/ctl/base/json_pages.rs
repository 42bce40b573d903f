//! Prints the pages of a list as one JSON object: the entries as they arrive, followed by the other fields of the last
//! page. A page is formatted and written on another thread while the next page is fetched.

use std::io;

use prost::Name;
use serde::Serialize;
use tokio::task::{JoinHandle, spawn_blocking};

use super::output::Output;
use crate::cli::error::CliError;
use crate::cli::json;
use crate::cli::terminal::{print, print_raw};
use crate::client::format::escape_hidden;

/// A list that is being printed.
pub struct JsonPages {
    output: Output,
    /// The name of the field that holds the entries.
    field: &'static str,
    pages: usize,
    entries: usize,
    printing: Option<JoinHandle<Result<(), CliError>>>,
}

impl JsonPages {
    pub const fn new(output: Output, field: &'static str) -> Self {
        Self { output, field, pages: 0, entries: 0, printing: None }
    }

    /// Starts printing `count` entries. [`Self::flush`] must have completed since the previous page.
    pub fn start(&mut self, page: impl Name + 'static, count: usize, is_last: bool) {
        let Self { output, field, .. } = *self;
        let is_first = self.pages == 0;
        let needs_comma = self.entries > 0 && count > 0;
        self.pages += 1;
        self.entries += count;
        self.spawn(Box::new(move || {
            if is_first && is_last {
                return print(&format!("{:#}", output.to_json(&page)));
            }
            let name = output.json_name(field);
            if is_first {
                print_raw(format!("{{\n  \"{name}\": [").as_bytes())?;
            } else if needs_comma {
                print_raw(b",")?;
            }
            match output {
                Output::Protojson => print_entries(&output.to_json(&page)[&name])?,
                _ => json::with_field(&page, &name, |entries| print_entries(entries)).unwrap_or(Ok(()))?,
            }
            if is_last { print_end(&output.to_json(&page), &name) } else { Ok(()) }
        }));
    }

    fn spawn(&mut self, print_page: Box<dyn FnOnce() -> Result<(), CliError> + Send>) {
        self.printing = Some(spawn_blocking(print_page));
    }

    /// Waits until the last page that was started has been written.
    pub async fn flush(&mut self) -> Result<(), CliError> {
        match self.printing.take() {
            Some(printing) => printing.await.map_err(io::Error::other)?,
            None => Ok(()),
        }
    }
}

/// Prints the elements of an array, without its brackets.
fn print_entries(entries: &impl Serialize) -> Result<(), CliError> {
    // The outer array gives the elements the indentation that they have inside the list's object.
    let text = serde_json::to_string_pretty(&[entries]).map_err(io::Error::other)?;
    let elements = text.strip_prefix("[\n  [").and_then(|text| text.strip_suffix("\n  ]\n]"));
    print_raw(escape_hidden(elements.unwrap_or_default()).as_bytes())
}

/// Closes the array of entries, and prints the other fields of the last page.
fn print_end(page: &serde_json::Value, entries: &str) -> Result<(), CliError> {
    let mut text = "\n  ]".to_owned();
    for (name, value) in page.as_object().into_iter().flatten().filter(|(name, _)| *name != entries) {
        text += &format!(",\n  \"{name}\": {}", format!("{value:#}").replace('\n', "\n  "));
    }
    print(&(text + "\n}"))
}
