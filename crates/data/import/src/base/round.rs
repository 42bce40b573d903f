//! Collects all questions of an import in one round. A question can hide later ones, so the import is prepared again
//! with assumed answers. Only the questions of these passes are used.
//!
//! The first passes assume one answer to each question. Each other likely answer then starts a branch of passes.

use std::collections::VecDeque;

use crate::base::error::ImportError;
use crate::base::question::{Question, split_option};
use crate::base::report::listed;

/// The maximum number of further passes over the files.
const PASSES_MAX: usize = 32;
/// The assumed answers to the errors that request an option.
const CHOICES: [&str; 3] = ["--unknown-locations merge", "--unknown-parts add", "--unlisted-lots keep"];

pub struct Round {
    first: ImportError,
    questions: Vec<Question>,
    /// The options that the next pass assumes.
    assumptions: Vec<String>,
    has_new_assumptions: bool,
    /// The answer that started the current branch.
    branch: Option<String>,
    /// The assumptions of the remaining branches. The last option of each starts it.
    branches: VecDeque<Vec<String>>,
    passes: usize,
}

impl Round {
    /// Starts with the error of the import itself.
    pub fn new(first: ImportError) -> Self {
        let questions = questions_of(&first);
        let mut round = Self {
            first,
            questions: Vec::new(),
            assumptions: Vec::new(),
            has_new_assumptions: false,
            branch: None,
            branches: VecDeque::new(),
            passes: 0,
        };
        round.add(questions);
        round
    }

    /// Returns the options of the next pass, if it can find more questions.
    pub fn next_pass<T: Clone>(
        &mut self,
        options: &T,
        set: impl Fn(&mut T, &str, &str) -> Result<(), ImportError>,
    ) -> Option<T> {
        while self.passes < PASSES_MAX {
            self.passes += 1;
            if !std::mem::take(&mut self.has_new_assumptions) {
                self.assumptions = self.branches.pop_front()?;
                self.branch = self.assumptions.last().cloned();
            }
            let mut assumed = options.clone();
            let pairs = self.assumptions.iter().filter_map(|option| split_option(option));
            if pairs.filter(|(name, value)| set(&mut assumed, name, value).is_ok()).count() > 0 {
                return Some(assumed);
            }
        }
        None
    }

    /// Adds the new questions of a pass.
    pub fn record<T>(&mut self, result: Result<T, ImportError>) {
        self.add(result.err().iter().flat_map(questions_of).collect());
    }

    fn add(&mut self, questions: Vec<Question>) {
        for option in questions.iter().filter_map(|question| question.assumption.as_ref()) {
            if !self.assumptions.contains(option) {
                self.assumptions.push(option.clone());
                self.has_new_assumptions = true;
            }
        }
        for question in questions {
            let conditional = self.branch.as_ref().map(|it| question.clone().at(format_args!("only with {it}")));
            if self.questions.iter().any(|it| it.text == question.text || Some(it) == conditional.as_ref()) {
                continue;
            }
            for option in other_answers(&question).filter(|_| self.branch.is_none()) {
                let others = self.assumptions.iter().filter(|it| Some(*it) != question.assumption.as_ref());
                self.branches.push_back(others.chain([option]).cloned().collect());
            }
            self.branches.truncate(PASSES_MAX);
            self.questions.push(conditional.unwrap_or(if self.passes == 0 { question } else { question.follow_up() }));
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

/// Returns the answers that start branches: the alternatives, and the second answer if the first one is assumed. The
/// meaning of a single value does not start one, because there are too many.
fn other_answers(question: &Question) -> impl Iterator<Item = &String> {
    let second = match &question.answers[..] {
        [first, second, ..] if Some(&first.option) == question.assumption.as_ref() => Some(&second.option),
        _ => None,
    };
    question.alternatives.iter().chain(second.filter(|it| !it.starts_with("--value") && !it.starts_with("--type")))
}
