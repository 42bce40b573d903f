//! Command-line arguments, usage errors and exit codes. These tests need no cluster.

use std::path::Path;
use std::process::{Command, Output};

fn counterfoil(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_counterfoil"))
        .args(arguments)
        .env_remove("COUNTERFOIL_ENDPOINT")
        .output()
        .expect("the binary runs")
}

/// Asserts that the command exits with `code` and that its stderr contains `words`.
fn assert_fails(arguments: &[&str], code: i32, words: &str) {
    let output = counterfoil(arguments);
    let printed = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {printed}");
    assert!(printed.contains(words), "{arguments:?}: {printed}");
}

#[test]
fn every_subcommand_has_help() {
    for subcommand in ["dev", "serve", "config", "ctl", "replay", "bench", "verify", "completions"] {
        let output = counterfoil(&[subcommand, "--help"]);
        assert!(output.status.success(), "{subcommand}");
        assert!(String::from_utf8_lossy(&output.stdout).contains("Usage: counterfoil"), "{subcommand}");
    }
}

/// `config check` reports the errors that would stop a node at startup.
#[test]
fn config_check_validates_values_and_referenced_files() {
    let check = |settings: &[&str]| {
        let flags = settings.iter().flat_map(|setting| ["--set", setting]);
        ["config", "check"].into_iter().chain(flags).map(ToOwned::to_owned).collect::<Vec<String>>()
    };
    let assert_refused = |settings: &[&str], words: &str| {
        let arguments = check(settings);
        assert_fails(&arguments.iter().map(String::as_str).collect::<Vec<_>>(), 1, words);
    };
    assert_refused(&["telemetry.log_filter=inf"], "neither a level");
    assert_refused(&["telemetry.log_filter=counterfoil=loud"], "telemetry.log_filter");
    assert_refused(
        &["backup.target=s3://b/x", "backup.unencrypted=true", "backup.options=[\"reigon=eu\"]"],
        "no option reigon",
    );
    let files =
        ["certificate_file=a", "key_file=b", "node_ca_file=c", "client_ca_file=d"].map(|key| format!("tls.{key}"));
    let settings = [&files.each_ref().map(String::as_str)[..], &["cluster.administrator=admin"]].concat();
    assert_refused(&settings, "certificates: a: No such file");
    let everywhere = "cluster.members=[{id=1,client_endpoint=\"10.0.0.1:1\",raft_endpoint=\"0.0.0.0:2\"}]";
    assert_refused(&[everywhere], "is a wildcard listen address");
    let mut without_authorities = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    without_authorities
        .args(check(&["backup.target=s3://b/x", "backup.unencrypted=true"]))
        .env_clear()
        .env("SSL_CERT_FILE", "/nowhere");
    assert!(
        !without_authorities.output().expect("the binary runs").status.success(),
        "there is no fallback to built-in CAs"
    );
    assert_refused(&["backup.target=/nowhere/that/is/there"], "is missing");
    assert!(!Path::new("/nowhere").exists(), "the check creates no directory");
}

#[test]
fn bad_usage_is_refused_before_anything_happens() {
    assert_fails(&["ctl", "order", "place", "--account", "one"], 2, "--account");
    assert_fails(&["ctl", "account", "freeze", "7", "--id", "xyz"], 2, "hexadecimal");
    assert_fails(&["ctl", "account", "get", "7", "--consistency", "soon"], 2, "linearizable");
    assert_fails(&["ctl", "order", "cancel", "c:zz", "--account", "1"], 2, "client order id");
    assert_fails(&["bench", "--batch", "9000"], 2, "8190");
    assert_fails(&["bench", "--seconds", "18446744073709551615"], 2, "86400");
    assert_fails(&["bench", "--warm-up", "18446744073709551615"], 2, "86400");
    assert_fails(&["ctl", "--timeout", "18446744073709551615", "asset", "list"], 2, "86400");
    assert_fails(&["dev", "--nodes", "0"], 2, "--nodes");
    assert_fails(&["replay", "--format", "lobster", "--speed", "0", "day.zip"], 2, "--speed");
}

#[test]
fn option_without_effect_is_refused() {
    for read in [&["ctl", "asset", "list"][..], &["ctl", "order", "get", "1"], &["ctl", "cluster", "status"]] {
        assert_fails(&[read, &["--id", "5"]].concat(), 2, "--id");
    }
    for other in [&["ctl", "account", "close", "1"][..], &["ctl", "cluster", "status"], &["ctl", "watch"]] {
        assert_fails(&[other, &["--consistency", "stale"]].concat(), 2, "--consistency");
    }
}

#[test]
fn production_commands_validate_their_arguments() {
    let plan = |start| {
        let create =
            ["ctl", "production", "work-order", "create", "--plant", "W", "--product", "CART", "--quantity", "1"];
        [&create[..], &["--location", "1", "--start", start, "--due", "2026-12-01"]].concat()
    };
    assert_fails(&plan("2026-11-31"), 2, "expected a date such as");
    assert_fails(&["ctl", "production", "plant", "calendar", "W", "--weekdays", "mon,day"], 2, "one of mon, tue");
    assert_fails(&["ctl", "production", "bom", "get", "CART"], 2, "--bom-version");
    assert_fails(&["ctl", "inventory", "lots", "--asset", "GLUE"], 2, "--location");
    assert_fails(&["ctl", "inventory", "scrap", "--location", "1", "--asset", "A", "--quantity", "1"], 2, "--reason");
}

#[test]
fn conflicting_price_options_are_refused() {
    let place = ["ctl", "order", "place", "--account", "1", "--market", "1", "--side", "buy", "--quantity", "1"];
    assert_fails(&[&place[..], &["--limit", "1", "--budget", "2"]].concat(), 2, "cannot be used with");
}

#[test]
fn unreachable_cluster_fails_within_the_timeout() {
    let started = std::time::Instant::now();
    assert_fails(
        &["ctl", "--endpoint", "127.0.0.1:1", "--timeout", "1", "cluster", "status"],
        1,
        "no response within 1s",
    );
    assert!(started.elapsed() < std::time::Duration::from_secs(5));
    for bad in ["http://", "127.0.0.1:7401,garbage", "https://127.0.0.1:7401"] {
        assert_fails(&["ctl", "--endpoint", bad, "cluster", "status"], 1, "is not an endpoint");
    }
}

#[test]
fn a_missing_file_is_named() {
    assert_fails(&["replay", "--format", "lobster", "no-such-day.zip"], 1, "no-such-day.zip");
    assert_fails(&["verify", "no-such-folder"], 1, "no-such-folder");
    assert_fails(&["serve", "--config", "no-such.toml"], 1, "no-such.toml");
}

#[test]
fn a_configuration_is_checked_and_shown() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let file = dir.path().join("node.toml");
    let path = |file: &Path| file.to_str().expect("a UTF-8 path").to_owned();
    std::fs::write(&file, "[raft]\nheartbeat_ms = 20\n").expect("a file");
    assert!(counterfoil(&["config", "check", "--config", &path(&file)]).status.success());
    let shown = counterfoil(&["config", "show", "--config", &path(&file), "--set", "node.runtime_threads=7"]);
    let shown = String::from_utf8_lossy(&shown.stdout).into_owned();
    assert!(shown.contains("heartbeat_ms = 20") && shown.contains("runtime_threads = 7"), "{shown}");
    std::fs::write(&file, "[raft]\nheart_beat = 20\n").expect("a file");
    assert_fails(&["config", "check", "--config", &path(&file)], 1, "heart_beat");
    assert_fails(&["config", "check", "--set", "raft.heartbeat_ms=never"], 1, "raft.heartbeat_ms");
}

#[test]
fn completions_are_generated_for_each_shell() {
    for shell in ["bash", "zsh", "fish"] {
        let output = counterfoil(&["completions", shell]);
        assert!(output.status.success() && output.stdout.len() > 1_000, "{shell}");
    }
}

#[test]
fn bench_reports_why_its_cluster_cannot_start() {
    // Occupy the first port that `bench` uses. If another process already has it, the effect is the same.
    let taken = std::net::TcpListener::bind(("127.0.0.1", 17_401));
    let dir = tempfile::tempdir().expect("a temporary directory");
    let parent = dir.path().to_str().expect("a UTF-8 path");
    // This node's last words are its address, and a key with a default that an older build would not know.
    let node = format!("{parent}/node");
    std::fs::write(&node, "#!/bin/sh\ngrep -e '^client_listen' -e '^anonymous_principal' \"$3\" >&2\nexit 3\n")
        .expect("written");
    std::fs::set_permissions(&node, std::os::unix::fs::PermissionsExt::from_mode(0o755)).expect("executable");
    let output = counterfoil(&["bench", "--spawn", "--spawn-in", parent, "--spawn-binary", &node, "--seconds", "1"]);
    drop(taken);
    let printed = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(1) && printed.contains("client_listen"), "{printed}");
    assert!([":17401", ":17402", ":17403"].iter().all(|port| !printed.contains(port)), "{printed}");
    assert!(!printed.contains("anonymous_principal"), "{printed}");

    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    command.args(["bench", "--spawn", "--seconds", "1", "--spawn-in"]).arg(dir.path());
    let output = command.env("COUNTERFOIL_RAFT_MISSPELT", "1").output().expect("the binary runs");
    let printed = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{printed}");
    assert!(printed.contains(" ended (") && printed.contains("COUNTERFOIL_RAFT_MISSPELT"), "{printed}");
    // The nodes' logs are kept.
    let kept = std::fs::read_dir(dir.path())
        .expect("a readable directory")
        .next()
        .expect("the cluster's directory")
        .expect("a directory entry");
    assert!(
        kept.path().join("node-1.log").exists() && printed.contains(kept.path().to_str().expect("a UTF-8 path")),
        "{printed}"
    );
}

#[test]
fn ctl_without_a_command_prints_its_endpoints() {
    assert_fails(&["ctl"], 2, "Usage: counterfoil ctl");
    assert_fails(&["ctl"], 2, "would connect to http://127.0.0.1:7401, ");
    assert_fails(&["ctl", "--endpoint", "127.0.0.1:1"], 2, "would connect to 127.0.0.1:1 without TLS");
}

#[test]
fn the_man_pages_name_every_command() {
    let all = <counterfoil::cli::Cli as clap::CommandFactory>::command();
    for (page, command) in [
        (include_str!("../../packaging/man/counterfoil.1"), &all),
        (include_str!("../../packaging/man/counterfoil-ctl.1"), all.find_subcommand("ctl").expect("ctl")),
    ] {
        for name in command.get_subcommands().map(clap::Command::get_name) {
            assert!(
                page.contains(&format!(".TP\n.B {name}\n")),
                "packaging/man does not document `{} {name}`",
                command.get_name()
            );
        }
    }
}
