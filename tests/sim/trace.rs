//! Hashes the events of a run, so that identical runs have the same hash, and optionally prints them.
//!
//! The hash covers every log line and the sender, receiver and time of each message. It excludes message payloads,
//! which would be slow to format.

use std::fmt::{Debug, Write as _};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::layer::{Context, Layer, SubscriberExt as _};
use tracing_subscriber::registry::Registry;
use tracing_subscriber::util::SubscriberInitExt as _;

use crate::{archiving, integrity, lockstep};

/// The name of turmoil's field for a message's payload.
const PAYLOAD: &str = "protocol";

/// The events of a run.
#[derive(Debug, Clone, Default)]
pub struct Trace {
    hash: Arc<Mutex<(DefaultHasher, u64)>>,
    print: Option<Level>,
    /// Whether messages are hashed too, which is slower.
    messages: bool,
}

impl Trace {
    /// Starts recording events, and prints those at level `print` and above.
    pub fn begin(print: Option<Level>, messages: bool) -> Self {
        let trace = Self { print, messages, ..Self::default() };
        tracing_subscriber::registry().with(trace.clone()).init();
        trace
    }

    /// Returns the hash and the number of events hashed.
    pub fn number(&self) -> (u64, u64) {
        let hash = self.hash.lock().unwrap_or_else(PoisonError::into_inner);
        (hash.0.finish(), hash.1)
    }
}

#[derive(Default)]
struct Line(String);

impl Visit for Line {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        if field.name() != PAYLOAD {
            let _ = write!(self.0, " {}={value:?}", field.name());
        }
    }
}

fn is_ours(target: &str) -> bool {
    target.starts_with("counterfoil") || target.starts_with("sim::")
}

/// Cuts a line at the place where sled found corruption. That place depends on sled's own threads, which the seed does
/// not control.
fn without_sled_offset(line: &str) -> &str {
    line.split_once("Read corrupted data at").map_or(line, |(before, _)| before)
}

/// The run's temporary directory. It differs between processes, so it is removed from the trace.
static TEMP_DIR: OnceLock<String> = OnceLock::new();

/// Sets the directory to remove from the trace.
pub fn mask(dir: &Path) {
    let _ = TEMP_DIR.set(dir.display().to_string());
}

/// Whether the simulated part of the run has ended.
static HAS_ENDED: AtomicBool = AtomicBool::new(false);

/// Excludes all later events from the hash.
pub fn stop_hashing() {
    HAS_ENDED.store(true, Ordering::Relaxed);
}

impl Layer<Registry> for Trace
where
    Registry: Subscriber,
{
    fn enabled(&self, metadata: &tracing::Metadata<'_>, _: Context<'_, Registry>) -> bool {
        match metadata.target() {
            // Spans add no information to the events.
            _ if metadata.is_span() => false,
            "turmoil" => self.messages,
            target if target.starts_with("openraft") => *metadata.level() <= Level::WARN,
            target => is_ours(target) && *metadata.level() <= Level::DEBUG,
        }
    }

    fn on_event(&self, event: &Event<'_>, _: Context<'_, Registry>) {
        let metadata = event.metadata();
        let mut line = Line::default();
        event.record(&mut line);
        if let Some(dir) = TEMP_DIR.get() {
            line.0 = line.0.replace(dir, "");
        }
        let ms = lockstep::elapsed_ms();
        let text = line.0.trim_start().trim_start_matches("message=");
        integrity::observe(metadata, text);
        archiving::observe(text);
        if is_ours(metadata.target()) && self.print.is_some_and(|print| *metadata.level() <= print) {
            eprintln!("{ms:>7} {:5} {}: {text}", metadata.level(), metadata.target());
        }
        if HAS_ENDED.load(Ordering::Relaxed) {
            return;
        }
        // Some of openraft's log lines contain the real time, so hash their source location instead of their text.
        let hashed =
            if metadata.target().starts_with("openraft") { metadata.name() } else { without_sled_offset(&line.0) };
        let mut hash = self.hash.lock().unwrap_or_else(PoisonError::into_inner);
        (ms, metadata.target(), hashed).hash(&mut hash.0);
        hash.1 += 1;
    }
}
