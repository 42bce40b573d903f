//! Only the core knows what a feature level changes. Other code serves the floor and every later level in the same way.

use super::{expect_none, sources};

/// The code that defines the levels.
const OWNERS: &[&str] = &["crates/engine/core/", "crates/api/vocabulary/"];

/// The other code that may depend on a level, with the reason.
const EXCEPTIONS: &[(&str, &str)] = &[
    ("crates/daemon/node/src/config.rs", "it refuses a hold below the floor"),
    ("crates/data/tlog/src/ledger.rs", "it must not sign records that have fields of a later version"),
    ("crates/engine/replication/src/membership/upgrade.rs", "it raises the level, and waits for the floor"),
    ("crates/engine/replication/src/replica.rs", "it starts the raise"),
    ("crates/engine/server/src/admission/mod.rs", "it returns LEVEL_TOO_LOW for a declared level"),
    ("crates/engine/server/src/field_check.rs", "it returns LEVEL_TOO_LOW for a field"),
    ("crates/engine/store/src/backup/catalogue.rs", "it reads the backup formats of every release"),
    ("crates/engine/store/src/backup/write.rs", "it writes the backup format of the ledger's level"),
    ("crates/engine/store/src/error.rs", "it refuses the data of a later version"),
];

/// The expressions that are a feature level.
const LEVELS: &[&str] = &[
    "feature_level",
    "feature_level()",
    "applied_level()",
    "policy.level",
    "policy().level",
    "LEVEL_FIRST",
    "LEVEL_FLOOR",
    "LEVEL_NEWEST",
];

/// Returns whether a line names the level of a feature, or tests whether a level is above or below another.
fn depends_on_level(line: &str) -> bool {
    let is_level = |operand: &str| LEVELS.iter().any(|level| operand.trim_end_matches([',', ';']).ends_with(level));
    let words: Vec<&str> = line.split_whitespace().collect();
    let is_ordered = words.array_windows().any(|[left, operator, right]| {
        ["<", "<=", ">", ">="].contains(operator)
            && (is_level(left) || is_level(right) || is_level(right.trim_end_matches([')', ',', ';'])))
    });
    is_ordered || line.contains("_SINCE") || line.contains("::SINCE")
}

#[test]
fn only_the_core_knows_what_a_level_changes() {
    let mut problems = Vec::new();
    for source in sources(&["src", "crates"]).iter().filter(|source| source.is_product()) {
        let is_test = source.path.contains("/test");
        if is_test || OWNERS.iter().any(|owner| source.path.starts_with(owner)) {
            continue;
        }
        let lines = (1..).zip(source.code.lines()).filter(|(_, line)| depends_on_level(line));
        let found: Vec<String> =
            lines.map(|(number, line)| format!("{}:{number}: {}", source.path, line.trim())).collect();
        if !EXCEPTIONS.iter().any(|(path, _)| *path == source.path) {
            problems.extend(found);
        } else if found.is_empty() {
            problems.push(format!("{} no longer needs its exception", source.path));
        }
    }
    expect_none("Put a rule that depends on the feature level in the core, and write no fallback:", &problems);
}

#[test]
fn comparisons_of_levels_are_recognised() {
    for line in ["if status.feature_level < 6 {", "require(level >= LEVEL_NEWEST);", "if self.level >= LEASES_SINCE {"]
    {
        assert!(depends_on_level(line), "{line}");
    }
    for line in ["feature_level: status.feature_level,", "if level.quantity > 0 {", "fn feature_level() -> u32 {"] {
        assert!(!depends_on_level(line), "{line}");
    }
}
