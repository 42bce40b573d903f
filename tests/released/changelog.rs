//! A released name may be removed or changed only with an entry in the changelog.

use std::path::Path;

/// Returns the section of the newest version, which is the first.
fn newest_section(changelog: &str) -> &str {
    changelog.split("\n## ").nth(1).expect("the changelog has a version")
}

/// Returns whether `name` is a whole word of some code in backticks.
fn mentions(section: &str, name: &str) -> bool {
    let code = section.split('`').skip(1).step_by(2);
    let is_separator = |character: char| !character.is_alphanumeric() && !"_-".contains(character);
    code.flat_map(|code| code.split(is_separator)).any(|word| word == name)
}

/// Checks that the newest section mentions each change. A change is a line of the pinned `file`, and the name in it.
pub fn assert_mentions<'a>(file: &str, changes: impl Iterator<Item = (&'a str, &'a str)>) {
    let changelog = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("CHANGELOG.md")).unwrap();
    let section = newest_section(&changelog);
    let unexplained: Vec<_> =
        changes.filter(|(_, name)| !mentions(section, name)).map(|(line, name)| format!("`{name}`: {line}")).collect();
    assert!(unexplained.is_empty(), "{file}: changed without an upgrade step in CHANGELOG.md: {unexplained:#?}");
}

#[test]
fn only_a_whole_name_in_the_newest_section_is_a_mention() {
    let section = newest_section("# Changelog\n\n## 2\n\nUse `ctl list --limit-max`, not sort.\n\n## 1\n\n`--old`\n");
    assert!(mentions(section, "list") && mentions(section, "--limit-max"));
    for name in ["--limit", "sort", "--old"] {
        assert!(!mentions(section, name), "{name}");
    }
}
