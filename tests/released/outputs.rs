//! The JSON keys, CSV headings and exit codes of the command line.
//!
//! A transcript has one block for each command: `$ ARGUMENTS`, then `exit CODE` unless the code is 0, then the JSON keys
//! with their types, or the CSV heading. Keys that an earlier block lists for the same subcommand are not repeated.
//!
//! Ids are sequences, and a later level may emit more events. So `$ NAME=POINTER ARGUMENTS` saves the value at a JSON
//! pointer in the output, and `$NAME` inserts it into a later command or page.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::Value;

use super::{
    LAST_RELEASE, Names, changelog, counterfoil, http, json_keys, json_values, last_part, read, start_dev, unpack,
};
use crate::support::dev::free_ports;

/// The saved values, by their names with the `$`.
type Variables = BTreeMap<String, String>;

fn expand(text: &str, variables: &Variables) -> String {
    // `$PLANNED` must be replaced before `$PLAN`.
    variables.iter().rev().fold(text.to_owned(), |text, (name, value)| text.replace(name, value))
}

/// Runs the commands of `transcript` in order, and checks that nothing is missing from their output.
fn assert_transcript(transcript: &str, directory: &Path, endpoints: &str) -> Variables {
    let mut variables = Variables::new();
    let mut removed = Vec::new();
    for block in transcript.split("$ ").skip(1) {
        let mut lines = block.lines().peekable();
        let line = lines.next().expect("a command");
        let (first_word, rest) = line.split_once(' ').expect("several words");
        let saved = first_word.split_once('=');
        let command = expand(if saved.is_some() { rest } else { line }, &variables);
        let code = lines.next_if(|line| line.starts_with("exit ")).and_then(|line| line["exit ".len()..].parse().ok());
        let output = counterfoil(directory, endpoints, &command).output().expect("the binary runs");
        assert_eq!(output.status.code(), code.or(Some(0)), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        if command.ends_with("--output csv") {
            // New columns may follow the released ones.
            let heading = format!("{},", String::from_utf8_lossy(&output.stdout).lines().next().unwrap_or_default());
            assert!(heading.starts_with(&format!("{},", lines.next().expect("a heading"))), "{command}: {heading}");
            continue;
        }
        let values = json_values(&output.stdout);
        if let Some((name, pointer)) = saved {
            variables.insert(format!("${name}"), values[0].pointer(pointer).expect("the saved value").to_string());
        }
        let missing = missing_keys(lines.collect(), &values);
        removed.extend(missing.into_iter().map(|key| (format!("{command}: {key}"), last_part(key))));
    }
    changelog::assert_mentions("outputs.txt", removed.iter().map(|(line, name)| (line.as_str(), *name)));
    variables
}

/// Returns the lines of a transcript whose key is not in `values`, or has another type there.
fn missing_keys<'a>(mut lines: Vec<&'a str>, values: &[Value]) -> Vec<&'a str> {
    let typed = json_keys(values);
    // A key that was null may have a value now.
    let keys: Names = typed.iter().filter_map(|line| Some(line.rsplit_once(' ')?.0.to_owned())).collect();
    let exists = |line: &str| line.strip_suffix(" null").map_or(typed.contains(line), |key| keys.contains(key));
    lines.retain(|line| !exists(line));
    lines
}

#[test]
fn released_outputs_and_pages_still_exist() {
    let directory = unpack(LAST_RELEASE);
    let port = free_ports();
    let mut dev = start_dev(LAST_RELEASE, directory.path(), port);
    let variables = assert_transcript(&read("outputs.txt"), directory.path(), &format!("127.0.0.1:{port}"));
    http::assert_routes(port, &expand(&read("http-pages.txt"), &variables));
    dev.stop();
}
