//! Tests that a task counts as passed only if it ran to its end, and that no task is silently left out.

use crate::catalog::{self, Group, Task};
use crate::report::{NOT_RUN, Report};
use crate::runner::{Schedule, run_all};
use crate::{Result, root};

fn parse(text: &str) -> Result<Vec<Task>> {
    let mut tasks = Vec::new();
    catalog::parse(Group::Gate, "tasks.sh", text, &mut tasks)?;
    Ok(tasks)
}

fn run(text: &str) -> Result<Report> {
    let mut tasks = parse(text)?;
    for task in &mut tasks {
        task.script = format!("{text}\n. .ci/common.sh; task_{}", task.name);
    }
    Ok(run_all(&root()?, &catalog::select(&tasks, Group::Gate, &[])?, Schedule::Concurrent))
}

#[test]
fn only_a_complete_run_passes() -> Result<()> {
    for (body, outcome, status) in [
        ("[ -z \"${CARGO_PKG_NAME:-}\" ]", "passed", 0),
        ("false; true", "failed (exit status: 1)", 1),
        ("false | true", "failed (exit status: 1)", 1),
        ("value=$(false; true)", "failed (exit status: 1)", 1),
        ("exit 77", "failed (exit status: 77)", 1),
        ("require absent-tool", "not run (absent-tool is not installed)", NOT_RUN),
        ("(not_run no data) || true", "not run (no data)", NOT_RUN),
    ] {
        let report = run(&format!("## Example.\ntask_example() {{ {body}; }}"))?;
        assert_eq!(report.rows[0].outcome.to_string(), outcome, "{body}");
        assert_eq!(report.exit_status(), status, "{body}");
    }
    Ok(())
}

#[test]
fn a_failure_stops_only_dependent_tasks() -> Result<()> {
    let report = run("## A\ntask_a() { false; }\n## B\n## after: a\ntask_b() { true; }\n## C\ntask_c() { true; }")?;
    let outcomes: Vec<String> = report.rows.iter().map(|row| row.outcome.to_string()).collect();
    assert_eq!(outcomes, ["failed (exit status: 1)", "not run (a did not pass)", "passed"]);
    assert_eq!(report.exit_status(), 1);
    Ok(())
}

#[test]
fn malformed_definitions_are_errors() {
    for text in ["task_a()", "## A\ntsak_a()", "## A\n## after: a\ntask_a()", "## A\ntask_a()\n## A\ntask_a()"] {
        assert!(parse(text).is_err(), "{text}");
    }
}

#[test]
fn a_name_selects_whole_words() -> Result<()> {
    let tasks = parse("## A\ntask_sim-1()\n## B\ntask_sim-2()\n## C\ntask_simple()")?;
    assert_eq!(catalog::select(&tasks, Group::Gate, &["sim".to_owned()])?.len(), 2);
    assert!(catalog::select(&tasks, Group::Gate, &["si".to_owned()]).is_err());
    Ok(())
}
