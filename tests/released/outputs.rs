//! The JSON keys, CSV headings and exit codes of the command line.
//!
//! A transcript has one block for each command: `$ ARGUMENTS`, then `exit CODE` unless the code is 0, then the JSON keys
//! with their types, or the CSV heading. Keys that an earlier block lists for the same subcommand are not repeated.

use std::path::Path;
use std::time::{Duration, Instant};

use counterfoil::client::{Client, ClientOptions};
use counterfoil_devcluster::demo;
use serde_json::Value;

use super::{LEVEL_2, LEVEL_3, LEVEL_4, Names, counterfoil, http, json_keys, json_values, read, start_dev, unpack};
use crate::support::dev::{Dev, free_ports};

/// The first sequence of each command in the level 2 transcript that creates work orders or purchases.
const LEVEL_2_CREATIONS: [u64; 4] = [70, 81, 85, 98];
const HEARTBEATS_TIMEOUT: Duration = Duration::from_secs(60);

/// Translates the ids of work orders and purchases in a command. They are sequences, and later levels emit more events.
/// `created` has the released and the actual first sequence of each command that has created some.
fn with_actual_ids(command: &str, created: &[(u64, u64)]) -> String {
    let mut words: Vec<String> = command.split(' ').map(str::to_owned).collect();
    for index in 2..words.len() {
        let is_id = ["work-order", "purchase"].contains(&words[index - 2].as_str()) || words[index - 1] == "--purchase";
        let Some(id) = words[index].parse::<u64>().ok().filter(|_| is_id) else { continue };
        if let Some((released, actual)) = created.iter().rfind(|(released, _)| *released <= id) {
            words[index] = (actual + id - released).to_string();
        }
    }
    words.join(" ")
}

/// Runs the commands of `transcript` in order, and checks that nothing is missing from their output. `creations` has
/// the released first sequences of the commands that create the work orders and purchases that it refers to.
/// Returns each of them with its actual sequence.
pub fn assert_transcript(transcript: &str, creations: &[u64], directory: &Path, endpoints: &str) -> Vec<(u64, u64)> {
    let (mut created, mut newest) = (Vec::new(), 0);
    for block in transcript.split("$ ").skip(1) {
        let mut lines = block.lines().peekable();
        let command = with_actual_ids(lines.next().expect("a command"), &created);
        // The level 2 transcript watches the events of the earlier commands.
        let command = &command.replace("--from 1 --to 140", &format!("--from 1 --to {newest}"));
        let code = lines.next_if(|line| line.starts_with("exit ")).and_then(|line| line["exit ".len()..].parse().ok());
        let output = counterfoil(directory, endpoints, command).output().expect("the binary runs");
        assert_eq!(output.status.code(), code.or(Some(0)), "{command}: {}", String::from_utf8_lossy(&output.stderr));
        if command.ends_with("--output csv") {
            // New columns may follow the released ones.
            let heading = format!("{},", String::from_utf8_lossy(&output.stdout).lines().next().unwrap_or_default());
            assert!(heading.starts_with(&format!("{},", lines.next().expect("a heading"))), "{command}: {heading}");
            continue;
        }
        let values = json_values(&output.stdout);
        let sequence = values.first().and_then(|value| value["position"]["sequence"].as_u64());
        newest = sequence.unwrap_or_default().max(newest);
        if command.contains("work-order create") || command.contains("plan firm") {
            created.extend(creations.get(created.len()).copied().zip(sequence));
        }
        let mut removed = missing_keys(lines.collect(), &values);
        // A node reports φ only after several heartbeats from the current leader or its followers.
        let deadline = Instant::now() + HEARTBEATS_TIMEOUT;
        while !removed.is_empty() && command.starts_with("ctl cluster status") && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(100));
            let output = counterfoil(directory, endpoints, command).output().expect("the binary runs");
            removed = missing_keys(removed, &json_values(&output.stdout));
        }
        assert!(removed.is_empty(), "{command}: removed or changed: {removed:#?}");
    }
    created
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
fn level_2_outputs_and_pages_still_exist() {
    let directory = unpack(LEVEL_2);
    let port = free_ports();
    // The transcript needs exactly the released demo data.
    let mut dev = Dev::start_with(&directory.path().join("dev"), port, &["--bare"]);
    tokio::runtime::Runtime::new().expect("a runtime").block_on(async {
        let client = Client::new(&dev.endpoints().collect::<Vec<_>>(), ClientOptions::default()).expect("a client");
        demo::fill_exchange(&client).await.expect("the demo data is loaded");
    });
    let endpoints = dev.endpoints().collect::<Vec<_>>().join(",");
    let created = assert_transcript(&read(LEVEL_2, "outputs.txt"), &LEVEL_2_CREATIONS, directory.path(), &endpoints);
    // The pages refer to objects that the transcript creates, including its first work order.
    let (released, actual) = created[0];
    let pages =
        read(LEVEL_2, "http-pages.txt").replace(&format!("/work-orders/{released}"), &format!("/work-orders/{actual}"));
    http::assert_routes(port, &pages);
    dev.stop();
}

/// The transcript runs on the release's own ledger, and so at its level. Its ids therefore need no translation.
fn assert_outputs_and_pages(release: &str) {
    let directory = unpack(release);
    let port = free_ports();
    let mut dev = start_dev(release, directory.path(), port);
    assert_transcript(&read(release, "outputs.txt"), &[], directory.path(), &format!("127.0.0.1:{port}"));
    http::assert_routes(port, &read(release, "http-pages.txt"));
    dev.stop();
}

#[test]
fn level_3_outputs_and_pages_still_exist() {
    assert_outputs_and_pages(LEVEL_3);
}

#[test]
fn level_4_outputs_and_pages_still_exist() {
    assert_outputs_and_pages(LEVEL_4);
}
