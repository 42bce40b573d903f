//! Finds the tasks: the shell functions in `.ci/tasks/`, and the executables in `benches/`.
//!
//! ```text
//! ## The summary.
//! ## after: other-task
//! task_NAME() { ... }
//! ```

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use crate::Result;

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Group {
    Gate,
    Nightly,
    Generators,
    Packaging,
    Benchmarks,
}

impl Group {
    pub fn title(self) -> &'static str {
        match self {
            Self::Gate => "Gate steps",
            Self::Nightly => "Nightly parts",
            Self::Generators => "Generators",
            Self::Packaging => "Packaging",
            Self::Benchmarks => "Benchmarks (those of a cluster require `cargo ship` first)",
        }
    }
}

const FILES: [(Group, &str); 5] = [
    (Group::Gate, ".ci/tasks/gate.sh"),
    (Group::Nightly, ".ci/tasks/nightly.sh"),
    (Group::Generators, ".ci/tasks/generators.sh"),
    (Group::Packaging, ".ci/tasks/packaging.sh"),
    (Group::Benchmarks, ".ci/tasks/benchmarks.sh"),
];

#[derive(Debug)]
pub struct Task {
    pub name: String,
    pub group: Group,
    pub summary: String,
    /// The tasks that must pass first, if they are part of the same run.
    pub after: Vec<String>,
    /// The Bash command, to which arguments are appended.
    pub script: String,
}

pub fn load(root: &Path) -> Result<Vec<Task>> {
    let mut tasks = Vec::new();
    for (group, file) in FILES {
        parse(group, file, &read(&root.join(file))?, &mut tasks)?;
    }
    tasks.extend(benchmarks(root)?);
    Ok(tasks)
}

fn read(path: &Path) -> Result<String> {
    Ok(std::fs::read_to_string(path).map_err(|error| format!("failed to read {}: {error}", path.display()))?)
}

/// Appends the tasks that a shell file defines.
pub fn parse(group: Group, file: &str, text: &str, tasks: &mut Vec<Task>) -> Result<()> {
    let mut summary = None;
    let mut after = Vec::new();
    for line in text.lines().chain([""]) {
        if let Some(names) = line.strip_prefix("## after:") {
            after.extend(names.split_whitespace().map(str::to_owned));
        } else if let Some(text) = line.strip_prefix("## ") {
            summary = Some(text.trim_end_matches('.').to_owned());
        } else if let Some((name, _)) = line.strip_prefix("task_").and_then(|rest| rest.split_once("()")) {
            let is_defined = |name: &str| tasks.iter().any(|task| task.name == name);
            if is_defined(name) {
                return Err(format!("{file}: {name} is defined twice").into());
            }
            // Allowing only earlier tasks rules out cycles.
            if let Some(other) = after.iter().find(|other| !is_defined(other)) {
                return Err(format!("{file}: {name} runs after {other}, which is not defined above it").into());
            }
            tasks.push(Task {
                name: name.to_owned(),
                group,
                summary: summary.take().ok_or_else(|| format!("{file}: {name} has no `## ` summary"))?,
                after: std::mem::take(&mut after),
                script: format!(". {file}; task_{name}"),
            });
        } else if let Some(summary) = summary {
            return Err(format!("{file}: no `task_NAME()` follows the summary \"{summary}\"").into());
        }
    }
    Ok(())
}

/// Returns a task for each benchmark. Its summary is the first sentence of its docstring.
fn benchmarks(root: &Path) -> Result<Vec<Task>> {
    let mut tasks = Vec::new();
    for entry in std::fs::read_dir(root.join("benches"))? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        if !metadata.is_file() || metadata.permissions().mode() & 0o100 == 0 {
            continue;
        }
        let name = entry.file_name().to_string_lossy().into_owned();
        let text = read(&entry.path())?;
        let docstring = text.lines().find_map(|line| line.strip_prefix("\"\"\""));
        let docstring = docstring.ok_or_else(|| format!("benches/{name} has no docstring"))?;
        let sentence = docstring.split_once(". ").map_or(docstring, |(first, _)| first);
        tasks.push(Task {
            name: format!("bench-{name}"),
            group: Group::Benchmarks,
            summary: sentence.trim_end_matches('.').to_owned(),
            after: Vec::new(),
            script: format!("exec benches/{name}"),
        });
    }
    tasks.sort_by(|a, b| a.name.cmp(&b.name));
    Ok(tasks)
}

/// Returns the tasks of a group that are called `NAME` or `NAME-*` for one of `names`. No names select the whole group.
pub fn select<'a>(tasks: &'a [Task], group: Group, names: &[String]) -> Result<Vec<&'a Task>> {
    let matches = |task: &Task, name: &str| task.name == name || task.name.starts_with(&format!("{name}-"));
    let mut selected: Vec<&Task> = tasks.iter().filter(|task| task.group == group).collect();
    if let Some(name) = names.iter().find(|name| !selected.iter().any(|task| matches(task, name))) {
        return Err(unknown(name).into());
    }
    selected.retain(|task| names.is_empty() || names.iter().any(|name| matches(task, name)));
    Ok(selected)
}

pub fn unknown(name: &str) -> String {
    format!("unknown task {name:?}; `cargo xtask` lists the tasks of each group")
}
