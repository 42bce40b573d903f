//! Checks that every dependency comes from the registry, is locked, and has a licence that deny.toml allows, and
//! that each build enables the right features.

use std::collections::BTreeSet;
use std::process::Command;

fn allowed() -> BTreeSet<String> {
    let rules: toml::Table = include_str!("../deny.toml").parse().expect("deny.toml is TOML");
    let allow = rules["licenses"]["allow"].as_array().expect("a list");
    allow.iter().map(|name| name.as_str().expect("a name").to_owned()).collect()
}

/// Returns the supported targets. Dependencies of other targets are not checked.
fn platforms() -> Vec<String> {
    let rules: toml::Table = include_str!("../deny.toml").parse().expect("deny.toml is TOML");
    let targets = rules["graph"]["targets"].as_array().expect("a list");
    targets.iter().map(|name| name.as_str().expect("a name").to_owned()).collect()
}

/// Returns whether a licence expression (SPDX, or the older `A/B`) can be satisfied with allowed licences.
fn permitted(expression: &str, allowed: &BTreeSet<String>) -> bool {
    let expression = expression.replace('/', " OR ").replace(['(', ')'], " ");
    let any = |part: &str| {
        part.split(" OR ").any(|name| allowed.contains(name.split_whitespace().collect::<Vec<_>>().join(" ").as_str()))
    };
    expression.split(" AND ").all(any)
}

#[test]
fn every_dependency_is_locked_from_the_registry_and_freely_licensed() {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--locked"])
        .args(platforms().iter().flat_map(|platform| ["--filter-platform", platform]))
        .arg("--manifest-path")
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml"))
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");

    let allowed = allowed();
    let mut problems = Vec::new();
    let packages = metadata["packages"].as_array().expect("a list");
    assert!(packages.len() > 100, "the whole tree was read");
    for package in packages {
        let name = format!("{} {}", package["name"].as_str().unwrap(), package["version"].as_str().unwrap());
        match package["source"].as_str() {
            None if package["name"].as_str().is_some_and(|name| name.starts_with("counterfoil")) => {}
            Some(source) if source.starts_with("registry+") => {}
            source => problems.push(format!("{name}: comes from {source:?}")),
        }
        match package["license"].as_str() {
            Some(license) if permitted(license, &allowed) => {}
            license => problems.push(format!("{name}: licence {license:?}")),
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn licence_expressions_are_evaluated() {
    let allowed = BTreeSet::from(["MIT".to_owned(), "Apache-2.0".to_owned()]);
    assert!(permitted("MIT OR GPL-3.0", &allowed));
    assert!(permitted("(GPL-3.0 OR MIT) AND Apache-2.0", &allowed));
    assert!(permitted("MIT/Apache-2.0", &allowed));
    assert!(!permitted("GPL-3.0", &allowed));
    assert!(!permitted("MIT AND GPL-3.0", &allowed));
}

/// Returns each package that `cargo tree` lists with these arguments, followed by its features.
fn packages_with_features(arguments: &[&str]) -> BTreeSet<String> {
    let output = Command::new(env!("CARGO"))
        .args(["tree", "--locked", "--prefix", "none", "--format", "{p} [{f}]"])
        .args(arguments)
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let packages: BTreeSet<String> =
        String::from_utf8_lossy(&output.stdout).lines().map(|line| line.replace(" (*)", "")).collect();
    assert!(packages.len() > 100, "the whole tree was read");
    packages
}

#[test]
fn tests_reuse_the_libraries_of_a_plain_build() {
    let built = packages_with_features(&["--edges", "normal,no-proc-macro"]);
    let tested = packages_with_features(&["--edges", "normal,dev,no-proc-macro"]);
    let recompiled: Vec<&String> = built.difference(&tested).collect();
    assert!(recompiled.is_empty(), "tests add features to {recompiled:?}: enable them in tests/features/Cargo.toml");
}

#[test]
fn the_release_binary_has_no_test_features() {
    let config: toml::Table = include_str!("../.cargo/config.toml").parse().expect("the file is TOML");
    let ship = config["alias"]["ship"].as_str().expect("a command");
    let mut arguments = vec!["--edges", "normal"];
    arguments.extend(ship.split(' ').filter(|word| !["build", "--locked", "--release"].contains(word)));
    for package in packages_with_features(&arguments) {
        let features = package.rsplit('[').next().unwrap();
        assert!(!features.contains("testing") && !features.contains("test-util"), "{package}");
    }
}
