//! Runs this build's nodes on the data of a release.

use std::fs::File;
use std::path::Path;
use std::process::{Child, Stdio};
use std::time::{Duration, Instant};

use counterfoil::core::rules::LEVEL_NEWEST;
use serde_json::Value;

use super::{counterfoil, json_values};

/// The addresses in the stored membership of the level 1 and level 2 clusters.
pub const ENDPOINTS: &str = "127.0.0.1:25101,127.0.0.1:25102,127.0.0.1:25103";
pub const LEVEL_3_ENDPOINTS: &str = "127.0.0.1:24101,127.0.0.1:24102,127.0.0.1:24103";
pub const LEVEL_4_ENDPOINTS: &str = "127.0.0.1:30101,127.0.0.1:30102,127.0.0.1:30103";
pub const LEVEL_5_ENDPOINTS: &str = "127.0.0.1:31101,127.0.0.1:31102,127.0.0.1:31103";

const CONFIGS: [&str; 3] = ["data/node-1.toml", "data/node-2.toml", "data/node-3.toml"];
const TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Runs the binary with JSON output. Returns its messages if it fails.
pub fn run(directory: &Path, endpoints: &str, arguments: &str) -> Result<Vec<Value>, String> {
    let output = counterfoil(directory, endpoints, arguments).args(["--output", "json"]).output().expect("it runs");
    if !output.status.success() {
        return Err(format!("{arguments}: {}", String::from_utf8_lossy(&[output.stdout, output.stderr].concat())));
    }
    Ok(json_values(&output.stdout))
}

/// Waits until each node has raised its feature level to the newest, which no operator requests.
pub fn wait_for_newest_level(directory: &Path, endpoints: &str) {
    let deadline = Instant::now() + TIMEOUT;
    for endpoint in endpoints.split(',') {
        loop {
            match run(directory, endpoint, "ctl cluster status") {
                Ok(status) if status[0]["feature_level"] == LEVEL_NEWEST => break,
                other => assert!(Instant::now() < deadline, "{endpoint} is not at the newest level: {other:?}"),
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

/// The nodes of an unpacked release. Dropping the cluster kills them.
pub struct Cluster<'a> {
    directory: &'a Path,
    configs: &'a [&'a str],
    nodes: Vec<Child>,
    /// Locked while the cluster runs, if the stored membership fixes its ports.
    _ports: Option<File>,
}

impl<'a> Cluster<'a> {
    /// Starts the three nodes of `data.zip` or `archive.zip`, and waits for the newest level.
    pub fn start(directory: &'a Path, endpoints: &str) -> Self {
        // The ports belong to the machine, so the lock must also exclude the tests of other checkouts.
        let ports = File::open(std::env::temp_dir()).expect("a directory to lock");
        ports.lock().expect("the lock");
        Self::start_with(directory, endpoints, &CONFIGS, Some(ports))
    }

    /// Starts the node of `node.toml`, and waits for the newest level. A single node can run on any port.
    pub fn start_single(directory: &'a Path, endpoint: &str) -> Self {
        Self::start_with(directory, endpoint, &["node.toml"], None)
    }

    fn start_with(directory: &'a Path, endpoints: &str, configs: &'a [&'a str], ports: Option<File>) -> Self {
        let mut cluster = Self { directory, configs, nodes: Vec::new(), _ports: ports };
        cluster.restart();
        wait_for_newest_level(directory, endpoints);
        cluster
    }

    fn start_node(&self, config: &str) -> Child {
        let path = self.directory.join(config);
        let text = std::fs::read_to_string(&path).expect("a configuration");
        let text = text.replace("FOLDER", self.directory.to_str().expect("a UTF-8 path"));
        std::fs::write(path, text).expect("a writable directory");
        let mut serve = counterfoil(self.directory, ENDPOINTS, &format!("serve --config {config}"));
        serve.env_remove("COUNTERFOIL_ENDPOINT").stderr(Stdio::null()).spawn().expect("the node starts")
    }

    fn kill(&mut self) {
        for mut node in self.nodes.drain(..) {
            // The node may already have exited.
            let _ = node.kill();
            let _ = node.wait();
        }
    }

    /// Kills all nodes, and starts them again.
    pub fn restart(&mut self) {
        self.kill();
        self.nodes = self.configs.iter().map(|config| self.start_node(config)).collect();
    }

    /// Runs `ctl` against `endpoints`, and retries until it succeeds.
    pub fn ctl(&self, endpoints: &str, arguments: &str) -> Vec<Value> {
        let deadline = Instant::now() + TIMEOUT;
        loop {
            match run(self.directory, endpoints, &format!("ctl {arguments}")) {
                Ok(values) => return values,
                Err(error) => assert!(Instant::now() < deadline, "{error}"),
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    pub fn expected(&self, file: &str) -> Vec<Value> {
        json_values(&std::fs::read(self.directory.join("expected").join(file)).expect("an expected result"))
    }

    /// Checks that the node at `endpoint` gives the released result for each line of `expected/queries`.
    pub fn assert_queries(&self, endpoint: &str) {
        let queries = std::fs::read_to_string(self.directory.join("expected/queries")).expect("the queries");
        let mut found = Vec::new();
        for (line, query) in (1..).zip(queries.lines()) {
            let mut released = self.expected(&format!("{line}.json"));
            for response in released.iter_mut().filter_map(Value::as_object_mut) {
                // A restart begins a new term, and raising the level is an event, so the position differs.
                response.remove("position");
            }
            differences(&released.into(), &self.ctl(endpoint, query).into(), query, &mut found);
        }
        assert!(found.is_empty(), "{found:#?}");
    }

    /// Checks that the API's form of the history has not even gained a field. A transparency log has signed it,
    /// so an audit would report any change as tampering. `last` is the release's last event.
    pub fn assert_history(&self, endpoint: &str, last: u64, expected_hash: &str) {
        let arguments = format!("ctl watch --from 1 --to {last} --output protojson");
        let output = counterfoil(self.directory, endpoint, &arguments).output().expect("it runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        assert_eq!(&blake3::hash(&output.stdout).to_hex()[..32], expected_hash, "see crates/data/tlog/README.md");
    }
}

impl Drop for Cluster<'_> {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Checks that `current` has every value of `released`. Objects may have gained keys.
pub fn assert_includes(released: &Value, current: &Value, path: &str) {
    let mut found = Vec::new();
    differences(released, current, path, &mut found);
    assert!(found.is_empty(), "{found:#?}");
}

/// Describes each value of `released` that `current` does not have.
fn differences(released: &Value, current: &Value, path: &str, found: &mut Vec<String>) {
    match (released, current) {
        (Value::Object(released), Value::Object(current)) => {
            for (key, value) in released {
                differences(value, current.get(key).unwrap_or(&Value::Null), &format!("{path}.{key}"), found);
            }
        }
        (Value::Array(released), Value::Array(current)) if released.len() == current.len() => {
            for (index, (released, current)) in released.iter().zip(current).enumerate() {
                differences(released, current, &format!("{path}[{index}]"), found);
            }
        }
        _ if released == current => {}
        _ => found.push(format!("{path} was {released}, and is {current}")),
    }
}

pub fn assert_verifies(directory: &Path, data: &str, digest: &str) {
    let report = run(directory, ENDPOINTS, &format!("verify {data}")).expect("no problems");
    assert_eq!(report[0]["state"]["digest"], digest);
}
