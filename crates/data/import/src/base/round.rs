//! Collects all questions of an import in one round. A question can hide later ones, so the import is prepared again
//! with assumed answers. Only the questions of these passes are used.
//!
//! The first passes assume one answer to each question, preferably the one that keeps the most data. Each other likely
//! answer then starts a branch of passes. A check must report all rows that fail it, so that the number of passes does
//! not grow with the rows.

use std::collections::{HashMap, VecDeque};

use crate::base::error::ImportError;
use crate::base::question::{Question, split_option};

/// The maximum number of further passes over the files.
const PASSES_MAX: usize = 64;
/// Branches start until this many passes have run, or longer while the passes have read less than [`BRANCH_BYTES`].
const BRANCH_PASSES: usize = 3;
const BRANCH_BYTES: usize = 8 << 20;
/// The option that chooses a worksheet. Each worksheet has its own branches, and is read at least once.
const SHEET: &str = "--sheet ";
/// The assumed answers to the errors that request an option.
const CHOICES: [&str; 3] = ["--unknown-locations merge", "--unknown-parts add", "--unlisted-lots keep"];

pub struct Round {
    first: ImportError,
    /// Each question, with the answers that raise it if only branches do.
    questions: Vec<(Question, Vec<String>)>,
    /// The index of each question, by its text.
    indexes: HashMap<String, usize>,
    /// The options that the next pass assumes.
    assumptions: Vec<String>,
    has_new_assumptions: bool,
    /// The options that started the current branch: `--sheet`, another option, or both.
    branch: Vec<String>,
    /// The rank and the assumptions of each remaining branch. Its last option starts it.
    branches: VecDeque<(usize, Vec<String>)>,
    passes: usize,
    file_bytes: usize,
}

impl Round {
    /// Starts with the error of the import itself, and the size of its files.
    pub fn new(first: ImportError, file_bytes: usize) -> Self {
        let questions = questions_of(&first);
        let mut round = Self {
            first,
            questions: Vec::new(),
            indexes: HashMap::new(),
            assumptions: Vec::new(),
            has_new_assumptions: false,
            branch: Vec::new(),
            branches: VecDeque::new(),
            passes: 0,
            file_bytes,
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
                let may_branch = self.passes <= BRANCH_PASSES || self.passes * self.file_bytes <= BRANCH_BYTES;
                self.assumptions = self.branches.pop_front().filter(|it| may_branch || it.0 == 0)?.1;
                let (last, others) = self.assumptions.split_last().expect("an option starts the branch");
                self.branch = others.iter().filter(|it| it.starts_with(SHEET)).chain([last]).cloned().collect();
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
        let options = || questions.iter().filter_map(|question| question.assumption.as_ref());
        // A skipped row raises no more questions, so rows are skipped only once the columns are settled.
        let has_new_columns = options().any(|it| it.starts_with("--columns") && !self.assumptions.contains(it));
        for option in options().filter(|it| !(has_new_columns && it.starts_with("--skip-rows"))) {
            if !self.assumptions.contains(option) {
                self.assumptions.push(option.clone());
                self.has_new_assumptions = true;
            }
        }
        let cause = (!self.branch.is_empty()).then(|| self.branch.join(" and "));
        let may_fork = self.branch.iter().all(|it| it.starts_with(SHEET));
        self.branch.extend(options().find(|it| cause.is_none() && it.starts_with(SHEET)).cloned());
        for question in questions {
            let index = *self.indexes.entry(question.text.clone()).or_insert(self.questions.len());
            if let Some((_, causes)) = self.questions.get_mut(index) {
                let is_implied =
                    |cause: &String| causes.iter().any(|it| it == cause || self.branch.first() == Some(it));
                let further = cause.clone().filter(|it| !causes.is_empty() && !is_implied(it));
                causes.extend(further);
                continue;
            }
            for (rank, option) in (1..).zip(other_answers(&question).filter(|_| may_fork)) {
                let rank = if option.starts_with(SHEET) { 0 } else { rank };
                let others = self.assumptions.iter().filter(|it| Some(*it) != question.assumption.as_ref());
                // Every question's most likely alternative precedes the others.
                let index = self.branches.partition_point(|it| it.0 <= rank);
                self.branches.insert(index, (rank, others.chain([option]).cloned().collect()));
            }
            self.branches.truncate(PASSES_MAX);
            let question = if self.passes > 0 && cause.is_none() { question.follow_up() } else { question };
            self.questions.push((question, Vec::from_iter(cause.clone())));
        }
    }

    /// Adds the later questions to the error of the first pass.
    pub fn finish(self) -> ImportError {
        let questions = self.questions.into_iter().map(|(question, causes)| {
            if causes.is_empty() { question } else { question.at(format_args!("only with {}", causes.join(" or "))) }
        });
        match self.first {
            first if questions.len() == 1 => first,
            ImportError::InvalidOption { option, reason } => {
                ImportError::option(option, questions.skip(1).fold(reason, |text, it| format!("{text}\n{it}")))
            }
            _ => ImportError::Questions(questions.collect()),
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
