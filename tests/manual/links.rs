//! Links, anchors and repository paths in the Markdown files.

use std::path::{Path, PathBuf};

use super::root;

/// A word in backticks that starts with one of these is a path from the root of the repository.
const TOP_DIRECTORIES: [&str; 10] =
    [".ci/", "benches/", "clients/", "config/", "crates/", "docs/", "packaging/", "proto/", "src/", "tests/"];

fn pages() -> Vec<PathBuf> {
    let mut pages = Vec::new();
    let mut directories = vec![root().to_owned()];
    while let Some(directory) = directories.pop() {
        for entry in std::fs::read_dir(directory).expect("a directory").map(|entry| entry.expect("an entry")) {
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.ends_with(".md") {
                pages.push(entry.path());
            } else if entry.path().is_dir() && !name.starts_with('.') && !["target", "build"].contains(&name.as_str()) {
                directories.push(entry.path());
            }
        }
    }
    assert!(pages.len() > 20, "the manual was found");
    pages
}

/// Returns the lines of a page that are outside code blocks.
fn prose(page: &Path) -> Vec<String> {
    let mut in_block = false;
    let text = std::fs::read_to_string(page).expect("a page");
    let lines = text.lines().filter(|line| {
        in_block ^= line.trim_start().starts_with("```");
        !in_block && !line.trim_start().starts_with("```")
    });
    lines.map(str::to_owned).collect()
}

/// Returns the anchor that GitHub gives to a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.trim_start_matches('#').trim().chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

#[test]
fn links_and_anchors_exist() {
    let mut anchors = std::collections::HashMap::new();
    let mut broken = Vec::new();
    for page in pages() {
        let text = prose(&page).join("\n");
        let links = text.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
        for link in links.filter(|link| !link.contains("://")) {
            let (file, fragment) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { page.clone() } else { page.with_file_name(file) };
            let headings = |page: &PathBuf| -> Vec<String> {
                prose(page).iter().filter(|line| line.starts_with('#')).map(|line| anchor(line)).collect()
            };
            let mut has_anchor =
                || anchors.entry(target.clone()).or_insert_with_key(headings).contains(&fragment.to_owned());
            if !target.exists() || !fragment.is_empty() && !has_anchor() {
                broken.push(format!("{}: {link}", page.display()));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

/// Keeps the code map of ARCHITECTURE.md and the recipes of CONTRIBUTING.md in step with the tree.
#[test]
fn repository_paths_exist() {
    let mut missing = Vec::new();
    for page in pages() {
        for line in prose(&page) {
            let words = line.split('`').skip(1).step_by(2).flat_map(str::split_whitespace);
            let paths = words.filter(|word| TOP_DIRECTORIES.iter().any(|top| word.starts_with(top)));
            let literal =
                paths.filter(|path| !path.contains(['*', '{']) && !path.contains("NAME") && !path.contains("COMMIT"));
            missing.extend(
                literal.filter(|path| !root().join(path).exists()).map(|path| format!("{}: {path}", page.display())),
            );
        }
    }
    assert!(missing.is_empty(), "{missing:#?}");
}

#[test]
fn the_architecture_page_lists_every_crate() {
    let page = include_str!("../../ARCHITECTURE.md");
    let children =
        |directory| std::fs::read_dir(directory).expect("a directory").map(|it| it.expect("an entry").path());
    for path in children(root().join("crates")).flat_map(children) {
        let path = path.strip_prefix(root()).expect("a path in the repository").display();
        assert!(page.contains(&format!("| `{path}`")), "{path}");
    }
}

/// The site's navigation is built from these lists. A page such as `api.md` lists the directory of the same name.
#[test]
fn the_index_lists_every_page() {
    let docs = root().join("docs");
    let main_index = docs.join("README.md");
    for page in pages().iter().filter(|page| page.starts_with(&docs) && **page != main_index) {
        let section_index = page.parent().expect("a directory").with_extension("md");
        let index = if section_index.exists() { &section_index } else { &main_index };
        let link = page.strip_prefix(index.parent().expect("a directory")).expect("a page below its index");
        assert!(prose(index).concat().contains(&format!("]({}", link.display())), "{}", page.display());
    }
}
