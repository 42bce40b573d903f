//! Encodes the metrics of one scrape as Prometheus text.

use std::fmt;
use std::time::Duration;

use prometheus_client::encoding::{EncodeMetric, MetricEncoder, NoLabelSet};
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::{Registry, Unit};

use crate::counters::{BOUNDS_US, HistogramSnapshot};

/// The labels that identify one series of a metric.
pub type Labels = Vec<(&'static str, String)>;

/// The value of a series.
#[derive(Debug, Clone, Copy)]
pub enum Value {
    /// An integer.
    Whole(u64),
    /// A floating-point number.
    Real(f64),
    /// A latency histogram.
    Histogram(HistogramSnapshot),
}

/// All series of one metric.
#[derive(Debug)]
struct Rows {
    kind: MetricType,
    rows: Vec<(Labels, Value)>,
}

impl Rows {
    fn encode_value(&self, value: Value, encoder: &mut MetricEncoder) -> fmt::Result {
        match (self.kind, value) {
            (MetricType::Counter, Value::Whole(value)) => encoder.encode_counter::<NoLabelSet, _, f64>(&value, None),
            (MetricType::Counter, Value::Real(value)) => encoder.encode_counter::<NoLabelSet, _, f64>(&value, None),
            (_, Value::Whole(value)) => encoder.encode_gauge(&value),
            (_, Value::Real(value)) => encoder.encode_gauge(&value),
            (_, Value::Histogram(times)) => {
                let bounds = BOUNDS_US.iter().map(|bound| Duration::from_micros(*bound).as_secs_f64());
                let buckets: Vec<_> = bounds.chain([f64::INFINITY]).zip(times.buckets).collect();
                encoder.encode_histogram::<NoLabelSet>(times.sum.as_secs_f64(), times.count(), &buckets, None)
            }
        }
    }
}

impl EncodeMetric for Rows {
    fn encode(&self, mut encoder: MetricEncoder) -> fmt::Result {
        for (labels, value) in &self.rows {
            if labels.is_empty() {
                self.encode_value(*value, &mut encoder)?;
            } else {
                self.encode_value(*value, &mut encoder.encode_family(labels)?)?;
            }
        }
        Ok(())
    }

    fn metric_type(&self) -> MetricType {
        self.kind
    }

    fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}

/// Collects the metrics of one scrape.
pub struct Page(Registry);

impl Page {
    /// Creates a page whose metric names all start with `prefix`.
    pub fn new(prefix: &str) -> Self {
        Self(Registry::with_prefix(prefix))
    }

    fn rows(&mut self, name: &str, help: &str, kind: MetricType, rows: impl IntoIterator<Item = (Labels, Value)>) {
        let rows = Rows { kind, rows: rows.into_iter().collect() };
        for (ending, unit) in [("_seconds", Unit::Seconds), ("_bytes", Unit::Bytes)] {
            if let Some(name) = name.strip_suffix(ending) {
                return self.0.register_with_unit(name, help, unit, rows);
            }
        }
        self.0.register(name, help, rows);
    }

    /// Adds a gauge with one series per label set.
    pub fn gauges(&mut self, name: &str, help: &str, rows: impl IntoIterator<Item = (Labels, Value)>) {
        self.rows(name, help, MetricType::Gauge, rows);
    }

    /// Adds a gauge without labels.
    pub fn gauge(&mut self, name: &str, help: &str, value: u64) {
        self.gauges(name, help, [(vec![], Value::Whole(value))]);
    }

    /// Adds a counter with one series per label set.
    pub fn counts(&mut self, name: &str, help: &str, rows: impl IntoIterator<Item = (Labels, u64)>) {
        let rows = rows.into_iter().map(|(labels, count)| (labels, Value::Whole(count)));
        self.rows(name, help, MetricType::Counter, rows);
    }

    /// Adds a counter without labels.
    pub fn count(&mut self, name: &str, help: &str, value: u64) {
        self.counts(name, help, [(vec![], value)]);
    }

    /// Adds a latency histogram with one series per label set.
    pub fn times(&mut self, name: &str, help: &str, rows: impl IntoIterator<Item = (Labels, Value)>) {
        self.rows(name, help, MetricType::Histogram, rows);
    }

    /// Adds a gauge in seconds.
    pub fn seconds(&mut self, name: &str, help: &str, value: Duration) {
        self.gauges(&format!("{name}_seconds"), help, [(vec![], Value::Real(value.as_secs_f64()))]);
    }

    /// Adds a counter in seconds.
    pub fn seconds_total(&mut self, name: &str, help: &str, value: Duration) {
        let row = (vec![], Value::Real(value.as_secs_f64()));
        self.rows(&format!("{name}_seconds"), help, MetricType::Counter, [row]);
    }

    /// Adds a gauge in bytes.
    pub fn bytes(&mut self, name: &str, help: &str, value: u64) {
        self.gauge(&format!("{name}_bytes"), help, value);
    }

    /// Returns the encoded page.
    pub fn text(&self) -> String {
        let mut text = String::new();
        // Writing to a string cannot fail.
        let _ = prometheus_client::encoding::text::encode(&mut text, &self.0);
        text
    }
}
