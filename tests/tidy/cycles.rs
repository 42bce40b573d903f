//! Finds import cycles between the modules of a crate.
//!
//! A directory counts as one module for everything outside it, so two directories must not use each other either.

use std::collections::{BTreeMap, BTreeSet};

use super::{expect_none, sources};

/// The crates whose top-level modules have no import cycle, although the files within one of them may.
const LAYERED_CRATES: &[&str] = &["crates/api/vocabulary/src/", "crates/engine/core/src/", "crates/engine/server/src/"];

/// The other crates that have import cycles. Do not add to this list.
const CYCLIC_CRATES: &[&str] = &[
    "crates/api/proto/src/",
    "crates/daemon/node/src/",
    "crates/data/export/src/",
    "crates/engine/replication/src/",
    "crates/engine/store/src/",
    "crates/gateways/fix/src/",
    "crates/gateways/http/src/",
    "crates/gateways/websocket/src/",
    "crates/platform/machine/src/",
    "crates/platform/net/src/",
    "crates/tools/bench/src/",
    "crates/tools/chaos/src/",
    "crates/tools/checker/src/",
    "crates/tools/devcluster/src/",
    "crates/tools/replay/src/",
];

/// The segments of a path such as `crate::view::page`.
type Path<'a> = Vec<&'a str>;

/// The paths that each module of a crate contains, as they are written.
type Modules<'a> = BTreeMap<Path<'a>, Vec<Path<'a>>>;

/// The modules that each module uses.
type Graph = BTreeMap<String, BTreeSet<String>>;

fn is_in_name(letter: char) -> bool {
    letter.is_alphanumeric() || letter == '_'
}

/// Reads the path or the `use` tree at the start of `text` into `paths`, and returns the remaining text.
fn read_tree<'a>(text: &'a str, mut prefix: Path<'a>, paths: &mut Vec<Path<'a>>) -> &'a str {
    let mut text = text.trim_start();
    if text.starts_with('{') {
        while let Some(branch) = text.strip_prefix(['{', ',']) {
            text = read_tree(branch, prefix.clone(), paths).trim_start_matches(|letter| !matches!(letter, ',' | '}'));
        }
        return text.strip_prefix('}').unwrap_or(text);
    }
    if text.starts_with('}') {
        return text;
    }
    let (name, rest) = text.split_at(text.find(|letter| !is_in_name(letter)).unwrap_or(text.len()));
    prefix.push(name);
    if let Some(rest) = rest.strip_prefix("::") {
        return read_tree(rest, prefix, paths);
    }
    if prefix.len() > 1 {
        paths.push(prefix);
    }
    rest
}

fn paths_in(mut code: &str) -> Vec<Path<'_>> {
    let mut paths = Vec::new();
    while let Some(start) = code.find(is_in_name) {
        code = read_tree(&code[start..], Path::new(), &mut paths);
    }
    paths
}

/// Returns the module of a file, given its path below `src/`.
fn module_of(file: &str) -> Path<'_> {
    file.trim_end_matches(".rs").split('/').filter(|name| !matches!(*name, "lib" | "mod")).collect()
}

/// Returns the module that `path` leads to from the module `from`. That is `from` for a path into another crate.
fn resolve<'a>(modules: &Modules<'a>, from: &[&'a str], path: &[&'a str]) -> Path<'a> {
    let mut module = from.to_vec();
    for &name in path {
        match name {
            "crate" => module.clear(),
            "self" => {}
            "super" => module.truncate(module.len().saturating_sub(1)),
            _ if modules.contains_key(&[&module[..], &[name]].concat()) => module.push(name),
            _ => break,
        }
    }
    module
}

/// Returns the name of the file or directory at `depth` that contains `module`.
fn name_at(module: &[&str], depth: usize) -> String {
    match module.get(..=depth) {
        Some(ancestor) => ancestor.join("::"),
        None => [module, &["self"]].concat().join("::"),
    }
}

/// Returns a cycle that continues `trail`. Removes the modules that it visits from the graph.
fn search(graph: &mut Graph, trail: &[&str], module: &str) -> Option<String> {
    if let Some(start) = trail.iter().position(|earlier| *earlier == module) {
        return Some(format!("{} -> {module}", trail[start..].join(" -> ")));
    }
    let trail = [trail, &[module]].concat();
    graph.remove(module)?.iter().find_map(|next| search(graph, &trail, next))
}

fn cycle_in(mut graph: Graph) -> Option<String> {
    let starts: Vec<String> = graph.keys().cloned().collect();
    starts.iter().find_map(|module| search(&mut graph, &[], module))
}

/// Returns one import cycle of a crate, given the path below `src/` and the code of each file.
fn find_cycle(files: &[(&str, &str)]) -> Option<String> {
    let modules: Modules = files.iter().map(|(file, code)| (module_of(file), paths_in(code))).collect();
    let mut graph = Graph::new();
    for (from, paths) in &modules {
        for to in paths.iter().map(|path| resolve(&modules, from, path)).filter(|to| to != from) {
            let depth = from.iter().zip(&to).take_while(|(left, right)| left == right).count();
            graph.entry(name_at(from, depth)).or_default().insert(name_at(&to, depth));
        }
    }
    cycle_in(graph)
}

/// Returns the top-level module that defines the item at `path`, or `None` for an item of another crate. An item that the
/// crate's root re-exports belongs to the module that it comes from, and one that the root defines belongs to `self`.
fn top_level_owner<'a>(
    modules: &Modules<'a>,
    root_imports: &[Path<'a>],
    from: &[&'a str],
    path: &[&'a str],
) -> Option<&'a str> {
    if let Some(module) = resolve(modules, from, path).first() {
        return Some(module);
    }
    let name = path.iter().find(|name| !matches!(**name, "crate" | "self" | "super"))?;
    match root_imports.iter().find(|import| import.last() == Some(name)) {
        Some(import) => resolve(modules, &[], import).first().copied(),
        None => Some("self"),
    }
}

/// Returns the paths of a file's `use` declarations.
fn imports_in(code: &str) -> Vec<Path<'_>> {
    let declarations = code.split(';').filter_map(|statement| statement.split_once("use "));
    declarations.flat_map(|(_, tree)| paths_in(tree)).collect()
}

/// Like [`find_cycle`], but only for cycles between top-level modules.
fn find_top_level_cycle(files: &[(&str, &str)]) -> Option<String> {
    let modules: Modules = files.iter().map(|(file, code)| (module_of(file), paths_in(code))).collect();
    let (_, root) = files.iter().find(|(file, _)| *file == "lib.rs").expect("a library has a root");
    let root_imports = imports_in(root);
    let mut graph = Graph::new();
    // A test module may use any layer, whether it is inline or a file.
    for (from, paths) in modules.iter().filter(|(from, _)| from.last() != Some(&"tests")) {
        let own = from.first().copied().unwrap_or("self");
        let owners = paths.iter().filter_map(|path| top_level_owner(&modules, &root_imports, from, path));
        graph.entry(own.to_owned()).or_default().extend(owners.filter(|owner| *owner != own).map(str::to_owned));
    }
    cycle_in(graph)
}

#[test]
fn modules_have_no_import_cycles() {
    let sources = sources(&["src", "crates"]);
    let mut crates: BTreeMap<&str, Vec<(&str, &str)>> = BTreeMap::new();
    for source in &sources {
        if let Some(start) = source.path.find("src/") {
            let (directory, file) = source.path.split_at(start + "src/".len());
            crates.entry(directory).or_default().push((file, &source.code));
        }
    }
    let mut problems = Vec::new();
    for (directory, files) in crates {
        let is_layered = LAYERED_CRATES.contains(&directory);
        let cycle = if is_layered { find_top_level_cycle(&files) } else { find_cycle(&files) };
        match (cycle, CYCLIC_CRATES.contains(&directory)) {
            (Some(cycle), false) => problems.push(format!("{directory}: {cycle}")),
            (None, true) => problems.push(format!("{directory} has no cycle: remove it from CYCLIC_CRATES")),
            _ => {}
        }
    }
    expect_none("Modules must not import each other. Move the code that they share to a module of its own:", &problems);
}

#[test]
fn parts_of_the_core_use_only_earlier_parts() {
    const LAYERS: [&str; 7] = ["base", "books", "venue", "plants", "access", "reversals", "ledger"];
    // The crate's root re-exports these.
    const ALIASES: [(&str, &str); 6] = [
        ("accounting", "books"),
        ("trading", "venue"),
        ("Revision", "venue"),
        ("production", "plants"),
        ("gateway", "access"),
        ("Ledger", "ledger"),
    ];
    let rank = |name: &str| {
        let layer = ALIASES.iter().find(|(alias, _)| *alias == name).map_or(name, |(_, layer)| layer);
        LAYERS.iter().position(|other| *other == layer)
    };
    let mut problems = Vec::new();
    for (own, layer) in LAYERS.iter().enumerate() {
        let sources = sources(&[&format!("crates/engine/core/src/{layer}")]);
        for source in sources.iter().filter(|source| !source.path.ends_with("/tests.rs")) {
            let later =
                paths_in(&source.code).into_iter().filter(|path| path[0] == "crate" && rank(path[1]) > Some(own));
            problems.extend(later.map(|path| format!("{} uses {}", source.path, path.join("::"))));
        }
    }
    expect_none("A part of the core may use only the parts below it. Reach the others through a hook:", &problems);
}

#[test]
fn import_stages_use_only_earlier_stages() {
    const STAGES: [&str; 7] = ["base", "notation", "read", "map", "interpret", "reconcile", "apply"];
    let rank = |name: &str| STAGES.iter().position(|stage| *stage == name);
    let mut problems = Vec::new();
    for (own, stage) in STAGES.iter().enumerate() {
        for source in sources(&[&format!("crates/data/import/src/{stage}")]) {
            for path in paths_in(&source.code) {
                let target = path.iter().find(|name| !matches!(**name, "crate" | "super")).and_then(|name| rank(name));
                let is_later = target.map_or(path[0] == "crate", |target| target > own);
                if is_later && matches!(path[0], "crate" | "super") {
                    problems.push(format!("{} uses {}", source.path, path.join("::")));
                }
            }
        }
    }
    expect_none("A stage of the importer may use only the stages before it:", &problems);
}

#[test]
fn cycles_are_found_between_files_directories_and_parents() {
    let cycle = |code| {
        let a = "use crate::{\n    b::{y::{self, Y as Z},},\n};";
        find_cycle(&[("a.rs", a), ("b/mod.rs", "x::run()"), ("b/x.rs", code), ("b/y.rs", "use super::x::*;")])
    };
    assert_eq!(cycle("use other::a::A;"), None);
    assert_eq!(cycle("crate::a::run()").as_deref(), Some("a -> b -> a"));
    assert_eq!(cycle("use super::y;").as_deref(), Some("b::x -> b::y -> b::x"));
    assert_eq!(cycle("use super::Shared;").as_deref(), Some("b::self -> b::x -> b::self"));
}

#[test]
fn top_level_cycles_follow_the_roots_exports_and_ignore_inner_cycles() {
    let cycle = |code| {
        let root = "pub use a::A;\npub use other::{types, Foreign};\npub struct Own;";
        let a = "use crate::b::B;";
        find_top_level_cycle(&[("lib.rs", root), ("a.rs", a), ("b/mod.rs", "x::run()"), ("b/x.rs", code)])
    };
    assert_eq!(cycle("use super::B;"), None);
    assert_eq!(cycle("use crate::{Foreign, types::Id};"), None);
    assert_eq!(cycle("use crate::a::A;").as_deref(), Some("a -> b -> a"));
    assert_eq!(cycle("use super::super::a::A;").as_deref(), Some("a -> b -> a"));
    assert_eq!(cycle("use crate::A;").as_deref(), Some("a -> b -> a"));
    assert_eq!(cycle("use crate::Own;").as_deref(), Some("a -> b -> self -> a"));
}
