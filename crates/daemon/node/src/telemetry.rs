//! Structured logging to standard error. The log filter can be changed at run time.
//!
//! Lines pass through a queue to a thread that writes them, so a process must call [`flush`] before it exits.

use std::io::Write;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use counterfoil_proto::text::escape_hidden;
use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::LevelFilter;

use crate::config::{ConfigError, LogFormat, TelemetryConfig};
use crate::error::NodeError;
use crate::log_queue::LogQueue;
use counterfoil_machine as machine;

/// How long an exiting process waits for standard error to accept the queued lines.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The queue of this process, set when logging starts.
static QUEUE: OnceLock<Arc<LogQueue>> = OnceLock::new();

/// The crates that were once modules of a single crate. Older log filters still name them as modules, such as
/// `counterfoil::store`.
const LAYERS: [&str; 11] =
    ["checker", "client", "core", "http", "machine", "net", "node", "proto", "replication", "server", "store"];

/// Prefixes of the known log targets: this program and its dependencies.
const KNOWN_TARGETS: [&str; 11] =
    ["counterfoil", "h2", "hyper", "object_store", "openraft", "reqwest", "rustls", "sled", "tokio", "tonic", "tower"];

/// The log target of the WebSocket library. It is always off, because it logs whole messages, including tokens.
const WEBSOCKET_LIBRARY: &str = "tungstenite";

/// Parses a log filter.
///
/// # Errors
/// Returns an error if the filter is invalid. That includes a misspelt level, which would otherwise be treated as a
/// target name and silence all logging.
pub(crate) fn filter(text: &str) -> Result<EnvFilter, ConfigError> {
    read(text).map_err(|reason| ConfigError::BadValue { key: "telemetry.log_filter".to_owned(), reason })
}

/// Parses a log filter, or returns why it is invalid.
fn read(text: &str) -> Result<EnvFilter, String> {
    let is_known = |word: &str| {
        let is_target = KNOWN_TARGETS.iter().any(|writer| word.starts_with(writer));
        word.is_empty() || word.contains(['=', '[']) || is_target || word.parse::<LevelFilter>().is_ok()
    };
    if let Some(unknown) = text.split(',').map(str::trim).find(|word| !is_known(word)) {
        let levels = "off, error, warn, info, debug or trace";
        return Err(format!("{unknown:?} is neither a level ({levels}) nor of the form TARGET=LEVEL"));
    }
    if text.contains(WEBSOCKET_LIBRARY) {
        return Err(format!("the target {WEBSOCKET_LIBRARY} cannot be logged, because its lines contain tokens"));
    }
    let silenced = |filter: EnvFilter| Ok(filter.add_directive(format!("{WEBSOCKET_LIBRARY}=off").parse()?));
    EnvFilter::try_new(by_crate(text)).and_then(silenced).map_err(|error| error.to_string())
}

/// The configured and the active log filter.
struct Filters {
    configured: String,
    now: String,
    /// Installs a new filter.
    replace: Box<dyn Fn(EnvFilter) + Send>,
}

/// The filters of this process, set when logging starts.
static FILTERS: OnceLock<Mutex<Filters>> = OnceLock::new();

/// Changes the log filter until the process exits. An empty `text` restores the configured filter. Returns the new
/// filter and the previous one.
///
/// # Errors
/// Returns the reason if the filter is invalid.
pub fn change_filter(text: &str) -> Result<(String, String), String> {
    let filters = FILTERS.get().ok_or("cannot change the log filter: logging is not initialized in this process")?;
    let mut filters = filters.lock().unwrap_or_else(PoisonError::into_inner);
    let text = if text.trim().is_empty() { filters.configured.clone() } else { text.trim().to_owned() };
    (filters.replace)(read(&text)?);
    let before = std::mem::replace(&mut filters.now, text.clone());
    // Log at warn level, so that readers of the log can see why its contents changed.
    tracing::warn!(filter = text, before, "log filter changed");
    Ok((text, before))
}

/// Replaces the configured log filter, and applies it. Does nothing if it is unchanged.
///
/// # Errors
/// Returns the errors of [`change_filter`].
pub fn reconfigure_filter(text: &str) -> Result<(), String> {
    let Some(filters) = FILTERS.get() else { return Ok(()) };
    let lock = || filters.lock().unwrap_or_else(PoisonError::into_inner);
    if lock().configured != text {
        let (applied, _) = change_filter(text)?;
        lock().configured = applied;
    }
    Ok(())
}

/// Escapes the hidden characters in log lines, which may contain user-supplied text. Each write is one whole line.
struct EscapingWriter<W> {
    inner: W,
    /// Whether lines contain the escape sequences that select colours.
    has_colours: bool,
}

impl<W: Write> Write for EscapingWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        const COLOUR_PREFIX: &str = "\u{1b}[";
        let line = String::from_utf8_lossy(bytes);
        let escaped = if self.has_colours {
            line.split(COLOUR_PREFIX).map(escape_hidden).collect::<Vec<_>>().join(COLOUR_PREFIX).into()
        } else {
            escape_hidden(&line)
        };
        self.inner.write_all(escaped.as_bytes())?;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        self.inner.flush()
    }
}

/// Starts logging, once per process.
///
/// # Errors
/// Returns an error if the filter is invalid, or if the writer thread cannot be started.
pub fn start(config: &TelemetryConfig) -> Result<(), NodeError> {
    let filter = filter(&config.log_filter)?;
    let queue = Arc::new(LogQueue::default());
    let writer = Arc::clone(&queue);
    let report = |lines: u64| tracing::warn!(lines, "dropped log lines because standard error did not accept them");
    machine::spawn("logging", move || writer.write_to(std::io::stderr(), report))
        .map_err(|source| NodeError::Thread { name: "logging", source })?;
    let queue: &LogQueue = QUEUE.get_or_init(|| queue);
    let is_terminal = std::io::IsTerminal::is_terminal(&std::io::stderr());
    let writer = move || EscapingWriter { inner: queue, has_colours: is_terminal };
    let lines = tracing_subscriber::fmt().with_env_filter(filter).with_writer(writer).with_ansi(is_terminal);
    // Do not report a failure to write a log line. The report would go to the same failing output, and that attempt
    // would abort the process.
    let lines = lines.log_internal_errors(false);
    macro_rules! start {
        ($lines:expr) => {{
            let lines = $lines.with_filter_reloading();
            let handle = lines.reload_handle();
            // A second call (tests run many nodes in one process) keeps the settings of the first.
            if lines.try_init().is_ok() {
                // Reloading only fails if the subscriber has been dropped.
                let replace = Box::new(move |filter| drop(handle.reload(filter)));
                let (configured, now) = (config.log_filter.clone(), config.log_filter.clone());
                let _ = FILTERS.set(Mutex::new(Filters { configured, now, replace }));
            }
        }};
    }
    match config.log_format {
        LogFormat::Text => start!(lines),
        LogFormat::Json => start!(lines.json()),
    }
    Ok(())
}

/// Writes a line to standard error, whatever the filter. Once logging has started, the line is queued like a log line.
pub fn print(line: &str) {
    match QUEUE.get() {
        Some(queue) => queue.push(format!("{line}\n").as_bytes()),
        None => eprintln!("{line}"),
    }
}

/// Waits until the queued lines are written. Gives up after two seconds if standard error is blocked.
pub fn flush() {
    if let Some(queue) = QUEUE.get() {
        queue.wait_until_written(FLUSH_TIMEOUT);
    }
}

/// Returns the number of log lines that this process has dropped.
pub(crate) fn dropped_lines() -> u64 {
    QUEUE.get().map_or(0, |queue| queue.dropped())
}

/// Rewrites old module paths in a filter to crate names: `counterfoil::store` becomes `counterfoil_store`.
fn by_crate(filter: &str) -> String {
    LAYERS.iter().fold(filter.to_owned(), |filter, layer| {
        filter.replace(&format!("counterfoil::{layer}"), &format!("counterfoil_{layer}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hidden_characters_in_log_lines_are_escaped() {
        for (has_colours, expected) in [(true, "\u{1b}[2mbob\\u202e\n"), (false, "\\u001b[2mbob\\u202e\n")] {
            let mut writer = EscapingWriter { inner: Vec::new(), has_colours };
            writer.write_all("\u{1b}[2mbob\u{202e}\n".as_bytes()).expect("memory is writable");
            assert_eq!(String::from_utf8_lossy(&writer.inner), expected);
        }
    }

    #[test]
    fn websocket_messages_are_never_logged() {
        assert!(read("trace").unwrap().to_string().contains("tungstenite=off"));
        assert!(read("tungstenite::protocol=trace").is_err());
    }

    #[test]
    fn filter_accepts_old_module_paths() {
        let filter =
            by_crate("info,counterfoil::replication::raft::network=debug,counterfoil::cli=warn,counterfoil=info");
        assert_eq!(filter, "info,counterfoil_replication::raft::network=debug,counterfoil::cli=warn,counterfoil=info");
    }

    #[test]
    fn a_filter_that_would_silence_everything_is_refused() {
        for good in ["", "info", "WARN,openraft=error", "counterfoil::store", "off", "h2"] {
            assert!(filter(good).is_ok(), "{good:?}");
        }
        for bad in ["inf", "warning", "counterfoil=loud", "verbose,openraft=error"] {
            let refused = filter(bad).expect_err(bad).to_string();
            assert!(refused.starts_with("`telemetry.log_filter`"), "{refused}");
        }
    }
}
