//! Compatibility with every release: its data opens, and its interfaces still exist. README.md describes the files.

mod archive;
mod data;
mod http;
mod interfaces;
mod naming;
mod outputs;
mod rust_client;
#[path = "86b1b5a/rust_client.rs"]
mod rust_client_level_3;
#[path = "f8ea26d5/rust_client.rs"]
mod rust_client_level_4;

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::support::dev::Dev;

/// The commit that released feature level 1.
const LEVEL_1: &str = "9098fec";
/// The commit that released feature level 2.
const LEVEL_2: &str = "3854503";
/// The commit that released feature level 3.
pub const LEVEL_3: &str = "86b1b5a";
/// The commit that released feature level 4.
pub const LEVEL_4: &str = "f8ea26d5";

/// An interface, with one line for each name.
type Names = BTreeSet<String>;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released")
}

fn read(release: &str, file: &str) -> String {
    std::fs::read_to_string(root().join(release).join(file)).expect("the release has this file")
}

/// Returns the names that each release pinned in `file`. With `PIN_RELEASE` set, first pins `current` for that release.
fn pinned(file: &str, current: &Names) -> Vec<(String, Names)> {
    if let Some(release) = std::env::var_os("PIN_RELEASE") {
        let lines: String = current.iter().map(|line| format!("{line}\n")).collect();
        std::fs::write(root().join(release).join(file), lines).expect("the release's directory exists");
    }
    let directories = std::fs::read_dir(root()).expect("tests/released").map(|entry| entry.expect("an entry").path());
    let releases: Vec<_> = directories
        .filter(|directory| directory.join(file).exists())
        .filter_map(|directory| Some(directory.file_name()?.to_str()?.to_owned()))
        .map(|release| (release.clone(), read(&release, file).lines().map(str::to_owned).collect()))
        .collect();
    assert!(releases.iter().any(|(release, _)| release == LEVEL_4), "the last release does not pin {file}");
    releases
}

/// Fails if a name that a release pinned in `file` is not in `current`.
fn assert_none_removed(file: &str, current: &Names) {
    for (release, names) in pinned(file, current) {
        let removed: Vec<&String> = names.difference(current).collect();
        assert!(removed.is_empty(), "{release}/{file}: removed or changed: {removed:#?}");
    }
}

fn extract(release: &str, file: &str, directory: &Path) {
    let archive = File::open(root().join(release).join(file)).expect("the release has this file");
    zip::ZipArchive::new(archive).expect("a zip file").extract(directory).expect("it unpacks");
}

/// Unpacks the data of a release into a temporary directory.
fn unpack(release: &str) -> tempfile::TempDir {
    let directory = tempfile::tempdir().expect("a temporary directory");
    extract(release, "data.zip", directory.path());
    directory
}

/// Unpacks a release's `dev.zip` into `directory`, and starts its node. A single node can run on any port.
pub fn start_dev(release: &str, directory: &Path, port: u16) -> Dev {
    extract(release, "dev.zip", directory);
    Dev::start_with(&directory.join("dev"), port, &["--nodes", "1", "--bare"])
}

/// Builds a command that runs the binary in `directory`. Spaces separate the arguments.
fn counterfoil(directory: &Path, endpoints: &str, arguments: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    command.args(arguments.split(' ')).current_dir(directory).env("COUNTERFOIL_ENDPOINT", endpoints);
    command
}

/// Parses a sequence of JSON values.
fn json_values(text: &[u8]) -> Vec<Value> {
    let values: Result<_, _> = serde_json::Deserializer::from_slice(text).into_iter().collect();
    values.unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(text)))
}

/// Returns the path of every key in `values`, with the type of its value.
fn json_keys(values: &[Value]) -> Names {
    fn collect(path: &str, value: &Value, names: &mut Names) {
        let kind = match value {
            Value::Object(object) => {
                for (key, value) in object {
                    collect(format!("{path}.{key}").trim_start_matches('.'), value, names);
                }
                return;
            }
            Value::Array(list) => {
                list.iter().for_each(|value| collect(&format!("{path}[]"), value, names));
                "list"
            }
            Value::Null => "null",
            Value::Bool(_) => "truth",
            Value::Number(_) => "number",
            Value::String(_) => "text",
        };
        names.insert(format!("{path} {kind}"));
    }
    let mut names = Names::new();
    values.iter().for_each(|value| collect("", value, &mut names));
    names
}
