//! The data of every release opens, and the last release's interfaces still exist. README.md describes the files.

mod archive;
mod changelog;
mod cluster;
mod crash;
mod data;
mod http;
mod interfaces;
mod naming;
mod outputs;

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
/// The commit that released feature level 5.
pub const LEVEL_5: &str = "8ed3876b";
/// The only release whose names are pinned.
const LAST_RELEASE: &str = LEVEL_5;

/// An interface, with one line for each name.
type Names = BTreeSet<String>;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released")
}

/// Reads a file of the last release.
fn read(file: &str) -> String {
    std::fs::read_to_string(root().join(LAST_RELEASE).join(file)).expect("the release has this file")
}

/// Returns the names that the last release pinned in `file`. With `PIN_RELEASE` set, first pins `current` for that release.
fn pinned(file: &str, current: &Names) -> Names {
    if let Some(release) = std::env::var_os("PIN_RELEASE") {
        let lines: String = current.iter().map(|line| format!("{line}\n")).collect();
        std::fs::write(root().join(release).join(file), lines).expect("the release's directory exists");
    }
    read(file).lines().map(str::to_owned).collect()
}

/// Fails if a line that the last release pinned in `file` is not in `current`, unless the changelog mentions its name.
fn assert_none_removed(file: &str, current: &Names, name_of: fn(&str) -> &str) {
    let released = pinned(file, current);
    changelog::assert_mentions(file, released.difference(current).map(|line| (line.as_str(), name_of(line))));
}

/// Returns the last part of the dotted name with which a line begins.
fn last_part(line: &str) -> &str {
    let name = line.split([' ', '(']).next().unwrap_or(line);
    name.rsplit('.').next().unwrap_or(name).trim_end_matches("[]")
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

/// Unpacks a release's `dev.zip` into `directory`, starts its node, and waits for the newest level.
pub fn start_dev(release: &str, directory: &Path, port: u16) -> Dev {
    extract(release, "dev.zip", directory);
    let dev = Dev::start_with(&directory.join("dev"), port, &["--nodes", "1", "--bare"]);
    cluster::wait_for_newest_level(directory, &format!("127.0.0.1:{port}"));
    dev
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
