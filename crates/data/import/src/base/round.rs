//! Collects all questions of an import in one round. A question can hide later ones, so the import is prepared again
//! with assumed answers. Only the questions of these passes are used.

use std::collections::HashSet;

use crate::base::error::ImportError;
use crate::base::question::{Question, split_option};
use crate::base::report::listed;

/// The maximum number of further passes over the files.
const PASSES_MAX: usize = 16;
/// The assumed answers to the errors that request an option.
const CHOICES: [&str; 3] = ["--unknown-locations merge", "--unknown-parts add", "--unlisted-lots keep"];

pub struct Round {
    first: ImportError,
    questions: Vec<Question>,
    assumptions: HashSet<String>,
    passes: usize,
}

impl Round {
    /// Starts with the error of the import itself.
    pub fn new(first: ImportError) -> Self {
        Self { questions: questions_of(&first), first, assumptions: HashSet::new(), passes: 0 }
    }

    /// Gives the new assumed answers to `set`. Returns whether another pass can find more questions.
    pub fn assume(&mut self, mut set: impl FnMut(&str, &str) -> Result<(), ImportError>) -> bool {
        let mut has_changed = false;
        for option in self.questions.iter().filter_map(|question| question.assumption.as_ref()) {
            if self.assumptions.insert(option.clone())
                && let Some((name, value)) = split_option(option)
            {
                has_changed |= set(&name, &value).is_ok();
            }
        }
        self.passes += 1;
        has_changed && self.passes <= PASSES_MAX
    }

    /// Adds the new questions of a pass.
    pub fn record<T>(&mut self, result: Result<T, ImportError>) {
        for question in result.err().iter().flat_map(questions_of) {
            if self.questions.iter().all(|it| it.text != question.text) {
                self.questions.push(question.follow_up());
            }
        }
    }

    /// Adds the later questions to the error of the first pass.
    pub fn finish(self) -> ImportError {
        match self.first {
            first if self.questions.len() == 1 => first,
            ImportError::InvalidOption { option, reason } => {
                let reason = format!("{reason}\n{}", listed(&self.questions[1..], "\n"));
                ImportError::InvalidOption { option, reason }
            }
            _ => ImportError::Questions(self.questions),
        }
    }
}

fn questions_of(error: &ImportError) -> Vec<Question> {
    let mut questions = error.questions();
    if let ImportError::InvalidOption { option, .. } = error {
        questions[0].assumption = CHOICES.into_iter().find(|it| it.starts_with(option)).map(str::to_owned);
    }
    questions
}
