//! Import errors. Messages give the location, the cause and, where possible, the fix.

use std::path::PathBuf;

use counterfoil_client::ClientError;
use counterfoil_client::api::Rejection;

use crate::base::question::{Question, message, shortened};

/// The reason why an import failed.
#[derive(Debug, thiserror::Error)]
pub enum ImportError {
    /// A request to the cluster failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// A file cannot be read or written.
    #[error("{path}: {source}")]
    Io {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// The contents of a file are invalid.
    #[error("{path}: {source}")]
    File {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: Box<Question>,
    },
    /// The files leave questions open. Nothing was sent.
    #[error("{}", message(.0))]
    Questions(Vec<Question>),
    /// An option is invalid, or is required for these files.
    #[error("{option}: {reason}")]
    InvalidOption {
        /// The option's name on the command line, such as `--plant`.
        option: &'static str,
        /// The cause.
        reason: String,
    },
    /// The files conflict with the ledger or exceed its limits. Nothing was sent.
    #[error("{0}")]
    Invalid(String),
    /// The data of one item conflicts with the ledger or exceeds its limits. Nothing was sent.
    #[error("{name} {reason}; nothing was changed")]
    Item {
        /// The item's name.
        name: String,
        /// The cause, which continues the name and can end in `(line N)`.
        reason: String,
    },
    /// The ledger rejected a command, or would reject it.
    #[error("{message}")]
    Rejected {
        /// The rejection.
        rejection: Rejection,
        /// A description of the command, the rejection's name and the progress so far.
        message: String,
    },
    /// A request failed while commands were being sent. The message reports the progress so far.
    #[error("{0}")]
    Interrupted(String),
}

impl ImportError {
    pub(crate) fn option(option: &'static str, reason: String) -> Self {
        Self::InvalidOption { option, reason }
    }

    pub(crate) fn in_file(path: impl Into<PathBuf>, source: Question) -> Self {
        Self::File { path: path.into(), source: Box::new(source) }
    }

    /// Returns the error as questions, with their answers if it has any.
    #[must_use]
    pub fn questions(&self) -> Vec<Question> {
        match self {
            Self::Questions(questions) => questions.clone(),
            Self::File { path, source } => vec![source.clone().at(path.display())],
            Self::Item { name, reason } => {
                let end = reason.rfind(" (line ").filter(|_| reason.ends_with(')')).unwrap_or(reason.len());
                let (problem, line) = reason.split_at(end);
                vec![Question::new(self.to_string()).case_of(problem, format!("{name}{line}"))]
            }
            other => vec![Question::new(other.to_string())],
        }
    }

    /// Returns the error for a person to read: at most three answers to each question, and a count in place of repeated
    /// messages.
    #[must_use]
    pub fn shortened(self) -> Self {
        match self {
            Self::Questions(questions) => Self::Questions(shortened(&questions)),
            Self::File { path, source } => Self::in_file(path, shortened(&[*source]).remove(0)),
            Self::InvalidOption { option, reason } => {
                // Each further error about the same option is a line that starts with its name.
                let prefix = format!("{option}: ");
                let (repeats, lines): (Vec<&str>, Vec<&str>) = reason.lines().partition(|it| it.starts_with(&prefix));
                let more = format!("\n({} more with --output json)", repeats.len());
                Self::option(option, if repeats.is_empty() { reason.clone() } else { lines.join("\n") + &more })
            }
            other => other,
        }
    }
}

/// Returns the result if no question is open. Otherwise returns all questions, followed by the result's error.
pub fn unless_open<T>(result: Result<T, ImportError>, mut questions: Vec<Question>) -> Result<T, ImportError> {
    if questions.is_empty() {
        return result;
    }
    questions.extend(result.err().iter().flat_map(ImportError::questions).map(Question::follow_up));
    Err(ImportError::Questions(questions))
}

/// Returns the error for a query that failed after the last command was applied.
pub fn after_completion(error: &ImportError) -> ImportError {
    ImportError::Interrupted(format!("the import is complete, but reading its totals from the ledger failed: {error}"))
}

/// Returns all values, or one error with every failure, so that correcting one failure does not reveal the next.
pub fn collect_all<T>(results: impl IntoIterator<Item = Result<T, ImportError>>) -> Result<Vec<T>, ImportError> {
    let mut values = Vec::new();
    let mut errors = Vec::new();
    for result in results {
        match result {
            Ok(value) => values.push(value),
            Err(error) => errors.push(error),
        }
    }
    if errors.is_empty() { Ok(values) } else { Err(joined(errors)) }
}

/// Like [`collect_all`], for two results of different types.
pub fn both<A, B>(first: Result<A, ImportError>, second: Result<B, ImportError>) -> Result<(A, B), ImportError> {
    match (first, second) {
        (Err(first), Err(second)) => Err(joined(vec![first, second])),
        (first, second) => Ok((first?, second?)),
    }
}

/// Joins errors. A failed request replaces the others, and an error about an option keeps its kind.
fn joined(mut errors: Vec<ImportError>) -> ImportError {
    errors.sort_by_key(|it| (!matches!(it, ImportError::Client(_)), !matches!(it, ImportError::InvalidOption { .. })));
    match &errors[..] {
        [_] | [ImportError::Client(_), ..] => errors.remove(0),
        [ImportError::InvalidOption { option, reason }, others @ ..] => {
            let lines: Vec<String> = others.iter().map(ImportError::to_string).collect();
            ImportError::option(option, format!("{reason}\n{}", lines.join("\n")))
        }
        _ => ImportError::Questions(errors.iter().flat_map(ImportError::questions).collect()),
    }
}
