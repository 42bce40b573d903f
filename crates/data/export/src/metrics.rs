//! The exporter's progress and errors, as Prometheus metrics.

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::Gauge;
use prometheus_client::registry::Registry;

use crate::schema::Table;

/// The metrics of one export. Clones share their values.
#[derive(Debug, Clone, Default)]
pub struct Metrics {
    /// The sequence of the ledger's last event.
    pub ledger_sequence: Gauge,
    /// The sequence through which the sink has accepted rows.
    pub written_sequence: Gauge,
    /// The sequence through which the export is durable.
    pub committed_sequence: Gauge,
    pub(crate) ledger_errors: Counter,
    pub(crate) sink_errors: Counter,
    rows: Family<[(&'static str, &'static str); 1], Counter>,
}

impl Metrics {
    pub(crate) fn count_rows(&self, table: Table, rows: usize) {
        self.rows.get_or_create(&[("table", table.name())]).inc_by(rows as u64);
    }

    /// Returns a registry that reports the current values of these metrics.
    #[must_use]
    pub fn registry(&self) -> Registry {
        let Self { ledger_sequence, written_sequence, committed_sequence, ledger_errors, sink_errors, rows } =
            self.clone();
        let mut registry = Registry::with_prefix("counterfoil_export");
        registry.register("ledger_sequence", "The sequence of the ledger's last event", ledger_sequence);
        registry.register("written_sequence", "The sequence through which the sink accepted rows", written_sequence);
        registry.register("committed_sequence", "The sequence through which the export is durable", committed_sequence);
        registry.register("rows", "Rows that the sink accepted, including repeats after a failure", rows);
        registry.register("ledger_errors", "Reads of the ledger that timed out", ledger_errors);
        registry.register("sink_errors", "Retryable failures of the sink", sink_errors);
        registry
    }
}
