//! Exports the ledger to other systems. It is a client of the public API; docs/guides/export.md is its manual.
//!
//! ```text
//! Watch ─▶ source ─▶ convert ─▶ Batch ─▶ exporter ─▶ Sink: postgres, parquet, webhook, or that of counterfoil-tlog
//! ```
//!
//! [`schema`] defines the tables. To add a destination, implement [`Sink`] and add a subcommand in `src/cli/export/`.

mod catalog;
mod convert;
mod error;
mod exporter;
mod metrics;
pub mod parquet;
mod payees;
pub mod postgres;
mod rows;
pub mod schema;
mod sink;
mod source;
mod timeline;
pub mod webhook;

pub use error::{ExportError, SinkError};
pub use exporter::{Options, export};
pub use metrics::Metrics;
pub use rows::{Rows, Value};
pub use sink::{Batch, Cursor, EarlyNames, RecordMark, Rewind, Sink};
pub use source::scope_of;
pub use timeline::{ForkPoint, Timeline};
