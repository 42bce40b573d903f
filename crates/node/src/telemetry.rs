//! What a process says about itself on standard error: structured log lines. Which ones can be changed while it runs.

use std::sync::{Mutex, OnceLock, PoisonError};

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::LevelFilter;

use crate::config::{ConfigError, LogFormat, TelemetryConfig};

/// Layers that are crates of their own. Filters written when they were modules of one crate name them so.
const LAYERS: [&str; 11] =
    ["checker", "client", "core", "http", "machine", "net", "node", "proto", "replication", "server", "store"];

/// How the names of those begin who write log lines: this program and what it is made of.
const WRITERS: [&str; 11] =
    ["counterfoil", "h2", "hyper", "object_store", "openraft", "reqwest", "rustls", "sled", "tokio", "tonic", "tower"];

/// Reads which log lines are written.
///
/// # Errors
/// When that makes no sense. A level that is misspelt would be taken for the name of a writer, and nothing be written.
pub(crate) fn filter(text: &str) -> Result<EnvFilter, ConfigError> {
    read(text).map_err(|reason| ConfigError::BadValue { key: "telemetry.log_filter".to_owned(), reason })
}

/// The filter, or what is wrong with it.
fn read(text: &str) -> Result<EnvFilter, String> {
    let is_known = |word: &str| {
        let is_writer = WRITERS.iter().any(|writer| word.starts_with(writer));
        word.is_empty() || word.contains(['=', '[']) || is_writer || word.parse::<LevelFilter>().is_ok()
    };
    if let Some(unknown) = text.split(',').map(str::trim).find(|word| !is_known(word)) {
        let levels = "off, error, warn, info, debug or trace";
        return Err(format!("{unknown:?} is neither a level ({levels}) nor of the form WRITER=LEVEL"));
    }
    EnvFilter::try_new(by_crate(text)).map_err(|error| error.to_string())
}

/// What decides which lines are written.
struct Filters {
    configured: String,
    now: String,
    /// Puts another one in its place.
    replace: Box<dyn Fn(EnvFilter) + Send>,
}

/// Those of this process, once it writes log lines.
static FILTERS: OnceLock<Mutex<Filters>> = OnceLock::new();

/// Changes which lines are written from now on, until the process ends; an empty text is what was configured. Returns the
/// filter that holds now, and the one before.
///
/// # Errors
/// What is wrong with the filter.
pub fn change_filter(text: &str) -> Result<(String, String), String> {
    let filters = FILTERS.get().ok_or("this process writes no log lines of its own")?;
    let mut filters = filters.lock().unwrap_or_else(PoisonError::into_inner);
    let text = if text.trim().is_empty() { filters.configured.clone() } else { text.trim().to_owned() };
    (filters.replace)(read(&text)?);
    let before = std::mem::replace(&mut filters.now, text.clone());
    // Whatever the filter is, who reads the lines has to know why they changed.
    tracing::warn!(filter = text, before, "other log lines are written from now on");
    Ok((text, before))
}

/// Starts logging, once per process.
///
/// # Errors
/// When the filter cannot be read.
pub fn start(config: &TelemetryConfig) -> Result<(), ConfigError> {
    let filter = filter(&config.log_filter)?;
    let is_terminal = std::io::IsTerminal::is_terminal(&std::io::stderr());
    let lines = tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(is_terminal);
    // Where a line cannot be written nothing can be said of that either: to try would end the process.
    let lines = lines.log_internal_errors(false);
    macro_rules! start {
        ($lines:expr) => {{
            let lines = $lines.with_filter_reloading();
            let handle = lines.reload_handle();
            // A second start (tests run many nodes in one process) keeps the first one's settings.
            if lines.try_init().is_ok() {
                // It fails when nobody writes lines any more.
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

/// The filter with the layers named as log lines name them: `counterfoil::store` is `counterfoil_store`.
fn by_crate(filter: &str) -> String {
    LAYERS.iter().fold(filter.to_owned(), |filter, layer| {
        filter.replace(&format!("counterfoil::{layer}"), &format!("counterfoil_{layer}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_filter_may_name_a_layer_as_a_module() {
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
