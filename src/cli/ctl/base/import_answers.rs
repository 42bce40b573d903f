//! The answers to an import's questions: from a mapping file, from options, or typed at a terminal.

use std::io::IsTerminal as _;
use std::path::PathBuf;

use counterfoil_import::{Answers, ImportError, Question, split_option};

use super::context::Context;
use crate::cli::error::CliError;
use crate::cli::terminal::warn;

/// The options that all imports share.
#[derive(Debug, clap::Args)]
pub struct AnswerArgs {
    /// Columns to ignore, by heading or position, such as Checked,#7 (#7 is the seventh column) (repeatable)
    #[arg(long, value_name = "COLUMNS")]
    ignore_columns: Vec<String>,
    /// Meaning of an unknown status, side or unit, such as Q2=blocked, Old=exclude or Ltrs=l (repeatable). A
    /// semicolon separates pairs, and a backslash escapes a semicolon, an equals sign or a backslash
    #[arg(long = "value", value_name = "VALUE=MEANING", allow_hyphen_values = true)]
    values: Vec<String>,
    /// Lines to ignore, such as 7,12-15, or bom.csv:7 if there are several parts files (repeatable)
    #[arg(long, value_name = "LINES")]
    skip_rows: Vec<String>,
    /// Lines to import although they are hidden or struck out, look like a total, or are marked do-not-place (DNP);
    /// same format as --skip-rows (repeatable)
    #[arg(long, value_name = "LINES")]
    keep_rows: Vec<String>,
    /// Mapping file with saved answers. Options take precedence over it
    #[arg(long, value_name = "FILE")]
    mapping: Option<PathBuf>,
    /// Save the answers, except line numbers, as a mapping file. It is saved even with --dry-run
    #[arg(long, value_name = "FILE")]
    save_mapping: Option<PathBuf>,
}

impl AnswerArgs {
    /// Returns the answers in the mapping file, in these options and in the import's `own` options.
    pub fn load(&self, own: &[(&str, &[String])]) -> Result<Answers, ImportError> {
        let mut answers = self.mapping.as_deref().map(Answers::load).transpose()?.unwrap_or_default();
        let shared = [
            ("ignore-columns", self.ignore_columns.as_slice()),
            ("value", &self.values),
            ("skip-rows", &self.skip_rows),
            ("keep-rows", &self.keep_rows),
        ];
        for (name, values) in shared.iter().chain(own) {
            for value in *values {
                answers.add(name, value);
            }
        }
        Ok(answers)
    }

    pub fn save(&self, answers: &Answers) -> Result<(), ImportError> {
        self.save_mapping.as_deref().map_or(Ok(()), |path| answers.save(path))
    }
}

/// Returns the name by which the command line knows a choice.
pub fn choice_name(choice: Option<impl clap::ValueEnum>) -> Option<String> {
    Some(choice?.to_possible_value()?.get_name().to_owned())
}

/// Asks an error's questions at the terminal. Returns the error if there is no terminal, or the user stops. The
/// questions are shortened unless the output format is JSON.
pub fn ask(context: &Context, error: ImportError, answers: &mut Answers) -> Result<(), CliError> {
    let error = if context.prints_json() { error } else { error.shortened() };
    let is_interactive = std::io::stdin().is_terminal() && std::io::stderr().is_terminal();
    let questions = match &error {
        _ if !is_interactive => Vec::new(),
        ImportError::Questions(questions) => questions.clone(),
        ImportError::File { .. } if error.to_string().contains(" --") => error.questions(),
        _ => Vec::new(),
    };
    // An answer can settle or change the later questions, so the files are read again after each.
    let Some((name, value)) = questions.first().map(prompt).transpose()?.flatten() else { return Err(error.into()) };
    answers.add(&name, &value);
    Ok(())
}

fn prompt(question: &Question) -> Result<Option<(String, String)>, CliError> {
    warn(&question.text);
    for (number, answer) in (1..).zip(&question.answers) {
        warn(&format!("  {number}) {}  {}", answer.option, answer.condition));
    }
    loop {
        warn(&"enter a number, an option with its value, or nothing to stop:");
        let mut line = String::new();
        std::io::stdin().read_line(&mut line)?;
        let line = line.trim();
        let chosen = line.parse::<usize>().ok().and_then(|number| question.answers.get(number.checked_sub(1)?));
        let option = split_option(chosen.map_or(line, |answer| &answer.option));
        if option.is_some() || line.is_empty() {
            return Ok(option);
        }
    }
}
