//! Checks that the groups of crates, which are the directories of `crates/`, depend on each other in one direction.

use std::path::{Path, PathBuf};

use super::{expect_none, root};

/// Each group, with the other groups that it may depend on. Those must be listed before it.
const GROUPS: &[(&str, &[&str])] = &[
    ("platform", &[]),
    ("api", &["platform"]),
    ("engine", &["platform", "api"]),
    ("data", &["platform", "api"]),
    ("gateways", &["platform", "api", "data"]),
    ("daemon", &["platform", "api", "engine", "gateways"]),
    ("tools", &["platform", "api", "engine", "data", "gateways", "daemon"]),
];

/// The crate in `crates/GROUP/NAME`.
struct Crate {
    group: String,
    package: String,
    manifest: String,
}

impl Crate {
    /// Returns the packages in the manifest's tables whose headers end with `suffix`.
    fn packages_in(&self, suffix: &str) -> Vec<&str> {
        let mut packages = Vec::new();
        let mut is_selected = false;
        for line in self.manifest.lines() {
            if line.starts_with('[') {
                is_selected = line.ends_with(suffix);
            } else if is_selected && line.starts_with(char::is_alphabetic) {
                packages.extend(line.split(['.', ' ']).next());
            }
        }
        packages
    }
}

fn children(directory: &Path) -> Vec<PathBuf> {
    std::fs::read_dir(directory).expect("a directory").map(|entry| entry.expect("an entry").path()).collect()
}

fn name_of(path: &Path) -> String {
    path.file_name().expect("a named directory").to_string_lossy().into_owned()
}

fn crates() -> Vec<Crate> {
    let mut crates = Vec::new();
    for group in children(&root().join("crates")) {
        for directory in children(&group) {
            let manifest = std::fs::read_to_string(directory.join("Cargo.toml")).expect("a crate has a manifest");
            crates.push(Crate {
                group: name_of(&group),
                package: format!("counterfoil-{}", name_of(&directory)),
                manifest,
            });
        }
    }
    crates
}

#[test]
fn groups_depend_only_on_lower_groups() {
    let mut problems = Vec::new();
    for (index, (group, allowed)) in GROUPS.iter().enumerate() {
        let later = allowed.iter().filter(|name| GROUPS[..index].iter().all(|(earlier, _)| earlier != *name));
        problems.extend(later.map(|name| format!("GROUPS allows {group} to use {name}, which is not below it")));
    }
    let crates = crates();
    for user in &crates {
        let Some((_, allowed)) = GROUPS.iter().find(|(group, _)| *group == user.group) else {
            problems.push(format!("crates/{} is missing from GROUPS", user.group));
            continue;
        };
        let packages = user.packages_in("dependencies]");
        for used in crates.iter().filter(|other| packages.contains(&other.package.as_str())) {
            if used.group != user.group && !allowed.contains(&used.group.as_str()) {
                problems.push(format!("{} in {} uses {} in {}", user.package, user.group, used.package, used.group));
            }
        }
    }
    expect_none("A crate may depend only on its own group and on the groups that ARCHITECTURE.md lists:", &problems);
}

/// A dependency could bring in a clock or hash order, which the check of the sources would not see.
#[test]
fn the_core_depends_only_on_the_vocabulary_which_depends_on_nothing() {
    let crates = crates();
    let dependencies = |package: &str| {
        crates.iter().find(|it| it.package == package).expect("the crate exists").packages_in("[dependencies]")
    };
    assert_eq!(dependencies("counterfoil-core"), ["counterfoil-vocabulary"]);
    assert_eq!(dependencies("counterfoil-vocabulary"), [""; 0]);
}
