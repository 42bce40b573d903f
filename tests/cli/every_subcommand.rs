//! Runs the script every_subcommand.txt through the real binary, and checks that it covers every subcommand.
//!
//! Each line has the arguments of one command, which must succeed. `$NAME` is replaced by a variable.
//!
//! | Line | Meaning |
//! | --- | --- |
//! | `ctl ...` | A command. With `--output csv` it must fail without any effect; with `--output json` it must print JSON |
//! | `! ctl ...` | A command that ignores `--output` |
//! | `? ctl ...` | A query. It must print a table and JSON, and either print or refuse CSV and XLSX |
//! | `NAME=/pointer ~ ctl ...` | A query that is repeated until its JSON output has the value |
//! | `NAME=/pointer ...` | Also stores a value from the JSON output in a variable |
//! | `& ...` | A command that runs in the background. The script continues once it has printed that it runs |
//! | `stop` | Stops the background commands |

use std::collections::{BTreeSet, HashMap};
use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use calamine::{Reader as _, Xlsx};
use clap::CommandFactory as _;
use counterfoil::cli::Cli;
use counterfoil::client::{Client, ClientOptions, api};
use counterfoil::net::tls::{Credentials, TlsFiles, dial_tls};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;

use super::recording::Recording;
use crate::support::dev::{TIMEOUT, free_ports};

const SCRIPT: &str = include_str!("every_subcommand.txt");

/// The settings of the nodes that the script starts with `serve`.
const NODE_SETTINGS: &str = r#"
telemetry.metrics_listen = ""
console.listen = ""
[tls]
certificate_file = "dev/certificates/node2.pem"
key_file = "dev/certificates/node2-key.pem"
node_ca_file = "dev/certificates/node-ca.pem"
client_ca_file = "dev/certificates/client-ca.pem"
"#;

struct Line {
    /// The name of a variable, and the JSON pointer to its value.
    capture: Option<(&'static str, &'static str)>,
    /// `!`, `?`, `~`, `&` or nothing.
    marker: &'static str,
    words: Vec<&'static str>,
}

fn lines() -> impl Iterator<Item = Line> {
    SCRIPT.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(|line| {
        let mut words = line.split_whitespace().peekable();
        let capture = words.next_if(|word| word.contains('=')).and_then(|word| word.split_once('='));
        let marker = words.next_if(|word| ["!", "?", "~", "&"].contains(word)).unwrap_or_default();
        Line { capture, marker, words: words.collect() }
    })
}

/// Returns the path of each subcommand that has no subcommands, such as `ctl asset get`.
fn leaves(command: &clap::Command) -> Vec<String> {
    let paths = command.get_subcommands().flat_map(|subcommand| {
        let (name, below) = (subcommand.get_name(), leaves(subcommand));
        if below.is_empty() { vec![name.to_owned()] } else { below.iter().map(|it| format!("{name} {it}")).collect() }
    });
    paths.collect()
}

#[test]
fn the_script_covers_every_subcommand() {
    let lines: Vec<String> = lines().map(|line| line.words.join(" ") + " ").collect();
    let mut missing = leaves(&Cli::command());
    missing.retain(|leaf| !lines.iter().any(|line| line.starts_with(&format!("{leaf} "))));
    // These require other servers, so tests/export runs them.
    missing.retain(|leaf| !["export postgres", "export webhook"].contains(&leaf.as_str()));
    // The gateway requires a FIX client, so tests/fix_gateway runs it and manages its sessions.
    missing.retain(|leaf| leaf != "fix" && !leaf.starts_with("ctl gateway-session"));
    // The report fails for a cluster of one node, so services.rs runs it.
    missing.retain(|leaf| leaf != "ctl cluster readiness");
    // These require a provider, a second person or redirected output, so tests/controls runs them.
    let controls = ["ctl login", "ctl logout", "ctl approval ", "tlog ", "export tlog"];
    missing.retain(|leaf| !controls.iter().any(|start| leaf.starts_with(start)));
    assert!(missing.is_empty(), "add these subcommands to tests/cli/every_subcommand.txt: {missing:#?}");
}

/// clap silently merges two arguments with the same id, so the global option would take the other's value.
#[test]
fn no_argument_has_the_id_of_a_global_option() {
    fn check(command: &clap::Command, mut globals: BTreeSet<String>) {
        for argument in command.get_arguments() {
            let id = argument.get_id().as_str();
            assert!(!globals.contains(id), "rename the field `{id}` of the subcommand `{}`", command.get_name());
        }
        globals.extend(command.get_arguments().filter(|it| it.is_global_set()).map(|it| it.get_id().to_string()));
        command.get_subcommands().for_each(|subcommand| check(subcommand, globals.clone()));
    }
    check(&Cli::command(), BTreeSet::new());
}

/// These subcommands have effects that add no event, so the script cannot detect whether they took effect despite an
/// unsupported output format.
#[test]
fn cluster_operations_refuse_an_output_format_before_connecting() {
    for arguments in ["cluster transfer", "cluster log-filter info", "backup run full", "backup verify 1"] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
        command.args(["ctl", "--endpoint", "127.0.0.1:1", "--timeout", "1", "--output", "xlsx"]);
        assert_refused(&command.args(arguments.split(' ')).output().expect("the binary runs"), arguments);
    }
}

fn assert_refused(output: &Output, line: &str) {
    let error = String::from_utf8_lossy(&output.stderr);
    assert!(
        output.status.code() == Some(2) && error.contains("--output"),
        "{line}: the format was not refused: {error}"
    );
    assert!(output.stdout.is_empty(), "{line}");
}

fn stdout(output: Output, line: &str) -> Vec<u8> {
    assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

/// The background commands. Dropping this stops them, newest first.
#[derive(Default)]
struct Background(Vec<Child>);

impl Drop for Background {
    fn drop(&mut self) {
        for child in self.0.iter_mut().rev() {
            if let (Ok(None), Ok(pid)) = (child.try_wait(), i32::try_from(child.id())) {
                let _ = kill(Pid::from_raw(pid), Signal::SIGTERM);
                let _ = child.wait();
            }
        }
    }
}

/// Creates released backups and `lost.toml`, for a node that has lost their archive. This is much quicker than filling
/// a journal segment.
fn prepare_lost_archive(dir: &Path, client: &str, raft: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/86b1b5a/archive.zip");
    let mut released = zip::ZipArchive::new(File::open(path).expect("the file exists")).expect("a zip file");
    for index in 0..released.len() {
        let mut file = released.by_index(index).expect("an entry");
        let name = file.enclosed_name().expect("a relative path");
        if name.starts_with("backups") && !file.is_dir() {
            let path = dir.join("released").join(name);
            std::fs::create_dir_all(path.parent().expect("a directory")).expect("a writable directory");
            std::io::copy(&mut file, &mut File::create(path).expect("a writable directory")).expect("it unpacks");
        }
    }
    let config = format!(
        r#"node = {{ id = 2, data_dir = "lost", client_listen = "{client}", raft_listen = "{raft}" }}
        cluster = {{ name = "lost", members = [{{ id = 2, client_endpoint = "{client}", raft_endpoint = "{raft}" }}] }}
        archive = {{ target = "empty-archive", scrub_seconds = 1 }}
        {NODE_SETTINGS}"#
    );
    std::fs::create_dir(dir.join("empty-archive")).expect("a writable directory");
    std::fs::write(dir.join("lost.toml"), config).expect("a writable directory");
}

struct Runner<'a> {
    dir: &'a Path,
    endpoint: String,
    variables: HashMap<String, String>,
}

impl<'a> Runner<'a> {
    /// Creates the files and variables that the script uses.
    fn new(dir: &'a Path) -> Self {
        let port = free_ports();
        let mut variables = HashMap::from([("PORT".to_owned(), port.to_string())]);
        for id in [2, 3] {
            let [client, raft] = [port + id - 1, port + id + 99].map(|port| format!("127.0.0.1:{port}"));
            let config = format!(
                r#"node = {{ id = {id}, data_dir = "node-{id}", client_listen = "{client}", raft_listen = "{raft}" }}
                cluster = {{ name = "dev", join = true }}
                {NODE_SETTINGS}"#
            );
            std::fs::write(dir.join(format!("node-{id}.toml")), config).expect("a writable directory");
            variables.extend([(format!("CLIENT_{id}"), client), (format!("RAFT_{id}"), raft)]);
        }
        prepare_lost_archive(dir, &format!("127.0.0.1:{port}"), &variables["RAFT_2"]);
        for file in ["lamp-bom.csv", "lamp-stock.csv"] {
            let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/production").join(file);
            std::fs::copy(source, dir.join(file)).expect("the example exists");
        }
        std::fs::write(dir.join("journal.csv"), "Date,Debit,Credit,Amount\n2025-06-30,assets:safe,equity:old,5 USD\n")
            .expect("a writable directory");
        Recording::make(3, 50, 100).write("TEST", &dir.join("day.zip"));
        std::fs::create_dir(dir.join("backups")).expect("a writable directory");
        Self { dir, endpoint: format!("127.0.0.1:{port}"), variables }
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
        let arguments = words.iter().map(|word| word.strip_prefix('$').map_or(*word, |name| &self.variables[name]));
        command.args(arguments).current_dir(self.dir).stdin(Stdio::null());
        match words[0] {
            "dev" => command.env("COUNTERFOIL_BACKUP_TARGET", "backups"),
            "ctl" | "top" | "export" | "replay" | "bench" | "demo" => command.envs([
                ("COUNTERFOIL_ENDPOINT", self.endpoint.as_str()),
                ("COUNTERFOIL_CA_FILE", "dev/certificates/node-ca.pem"),
                ("COUNTERFOIL_CERTIFICATE_FILE", "dev/certificates/admin.pem"),
                ("COUNTERFOIL_KEY_FILE", "dev/certificates/admin-key.pem"),
            ]),
            _ => command.env_remove("COUNTERFOIL_ENDPOINT"),
        };
        command
    }

    fn run(&self, words: &[&str], format: &str) -> Output {
        self.command(words).args(["--output", format]).output().expect("the binary runs")
    }

    fn json(&self, words: &[&str]) -> Value {
        let line = words.join(" ");
        let printed = stdout(self.run(words, "json"), &line);
        // A stream prints one value per line.
        let values: Result<Vec<Value>, _> = serde_json::Deserializer::from_slice(&printed).into_iter().collect();
        values.ok().and_then(|mut values| values.pop()).unwrap_or_else(|| panic!("{line}: the output is not JSON"))
    }

    fn poll(&self, words: &[&str], pointer: &str) -> Value {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let json = self.json(words);
            if json.pointer(pointer).is_some() || Instant::now() > deadline {
                return json;
            }
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    fn query(&self, words: &[&str]) -> Value {
        let line = words.join(" ");
        let check_spreadsheets = || {
            let output = self.run(words, "csv");
            if !output.status.success() {
                return assert_refused(&output, &line);
            }
            let mut reader = csv::Reader::from_reader(output.stdout.as_slice());
            let columns = reader.headers().expect("headings").len();
            assert!(columns > 1 && reader.records().all(|row| row.is_ok()), "{line}: the output is not CSV");
            let workbook = Xlsx::new(std::io::Cursor::new(stdout(self.run(words, "xlsx"), &line)));
            let sheet = workbook.ok().and_then(|mut workbook| workbook.worksheet_range_at(0)?.ok());
            assert_eq!(sheet.map(|sheet| sheet.width()), Some(columns), "{line}: the workbook differs from the CSV");
        };
        std::thread::scope(|threads| {
            threads.spawn(check_spreadsheets);
            assert!(!stdout(self.run(words, "table"), &line).is_empty(), "{line}");
            self.json(words)
        })
    }

    /// Starts a command, and waits until its output shows that it runs.
    fn start(&self, words: &[&str], background: &mut Background) {
        let log = self.dir.join(format!("background-{}.log", background.0.len()));
        let file = File::create(&log).expect("a writable directory");
        let child = self.command(words).stdout(file.try_clone().expect("a file")).stderr(file).spawn();
        background.0.push(child.expect("the binary runs"));
        let sign = match words[0] {
            "dev" => "ready: ",
            "serve" => "started",
            _ => "price",
        };
        let deadline = Instant::now() + TIMEOUT;
        loop {
            let is_running = background.0.last_mut().is_some_and(|child| matches!(child.try_wait(), Ok(None)));
            let printed = std::fs::read_to_string(&log).unwrap_or_default();
            assert!(is_running && Instant::now() < deadline, "{words:?}: {printed}");
            if printed.contains(sign) {
                return;
            }
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    fn administrator(&self) -> Client {
        let [certificate, key, authority] =
            ["admin.pem", "admin-key.pem", "node-ca.pem"].map(|file| self.dir.join("dev/certificates").join(file));
        let files = TlsFiles { certificate, key, authorities: vec![authority], ..TlsFiles::default() };
        let dial = dial_tls(Credentials::load(files).expect("valid certificates"));
        Client::over(dial, &[&self.endpoint], ClientOptions::default()).expect("a valid endpoint")
    }
}

/// Returns the last event's sequence, and each member with whether it votes.
async fn state(client: &Client) -> (u64, Vec<(u64, bool)>) {
    // Take the sequence from this read, which is linearizable, unlike the status.
    let assets = client.list_assets(api::ListAssetsRequest::default()).await.expect("the cluster responds");
    let members = client.get_status(api::GetStatusRequest {}).await.expect("the cluster responds").members;
    (assets.position.unwrap_or_default().sequence, members.iter().map(|it| (it.node_id, it.voter)).collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn every_subcommand_succeeds_and_honours_or_refuses_each_output_format() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let (mut runner, mut background, mut client) = (Runner::new(dir.path()), Background::default(), None);
    for Line { capture, marker, words } in lines() {
        let line = words.join(" ");
        let json = match (marker, words[0]) {
            ("?", _) => runner.query(&words),
            ("~", _) => runner.poll(&words, capture.expect("a variable").1),
            ("", "ctl") => {
                let client: &Client = client.get_or_insert_with(|| runner.administrator());
                let before = state(client).await;
                assert_refused(&runner.run(&words, "csv"), &line);
                assert_eq!(state(client).await, before, "{line}: the command took effect although it failed");
                runner.json(&words)
            }
            ("&", _) => {
                runner.start(&words, &mut background);
                continue;
            }
            (_, "stop") => {
                drop(std::mem::take(&mut background));
                // A client refuses any cluster but the first that it has used.
                client = None;
                continue;
            }
            _ => {
                stdout(runner.command(&words).output().expect("the binary runs"), &line);
                continue;
            }
        };
        if let Some((name, pointer)) = capture {
            let value = json.pointer(pointer).unwrap_or_else(|| panic!("{line}: {pointer} is not in {json}"));
            runner.variables.insert(name.to_owned(), value.as_str().map_or_else(|| value.to_string(), str::to_owned));
        }
    }
}
