//! What people stored with the first release opens whole: the same digest, the same events, the same answers.

mod shape;

use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;

use shape::{Shape, keys};

/// The state's digest when the cluster was stopped, after event [`LAST`].
const DIGEST: &str = "bacb95579da870a8495eca1286008143";
const LAST: u64 = 193;
const ENDPOINTS: &str = "127.0.0.1:25101,127.0.0.1:25102,127.0.0.1:25103";
const TIMEOUT: Duration = Duration::from_secs(60);

fn unpack() -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let archive = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/left.zip");
    let mut archive = zip::ZipArchive::new(File::open(archive).expect("it is there")).expect("an archive");
    archive.extract(folder.path()).expect("unpacked");
    folder
}

fn counterfoil(arguments: &[&str]) -> Result<Vec<Value>, String> {
    let output = Command::new(env!("CARGO_BIN_EXE_counterfoil")).args(arguments).output().expect("the binary runs");
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if !output.status.success() {
        return Err(format!("{arguments:?}: {}{}", text(&output.stdout), text(&output.stderr)));
    }
    let values = serde_json::Deserializer::from_slice(&output.stdout).into_iter();
    values.collect::<Result<_, _>>().map_err(|error| format!("{arguments:?}: {error}"))
}

fn ctl(arguments: &[&str]) -> Result<Vec<Value>, String> {
    counterfoil(&[&["ctl", "--output", "json", "--endpoint", ENDPOINTS], arguments].concat())
}

/// The nodes of a cluster; dropping them kills them.
struct Nodes(Vec<Child>);

impl Nodes {
    fn start(folder: &Path) -> Self {
        let start = |id| {
            let config = folder.join(format!("data/node-{id}.toml"));
            let text = std::fs::read_to_string(&config).expect("a configuration");
            let text = text.replace("FOLDER", folder.to_str().expect("a plain path"));
            std::fs::write(&config, text).expect("written");
            let mut serve = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
            serve.arg("serve").arg("--config").arg(config).stderr(Stdio::null()).spawn().expect("the node starts")
        };
        Self([1, 2, 3].map(start).into())
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        for node in &mut self.0 {
            // It may have ended by itself.
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

fn eventually<T>(what: impl Fn() -> Result<T, String>) -> T {
    let deadline = Instant::now() + TIMEOUT;
    loop {
        match what() {
            Ok(answer) => return answer,
            Err(error) => assert!(Instant::now() < deadline, "{error}"),
        }
        std::thread::sleep(Duration::from_millis(100));
    }
}

/// Demands that everything that was told then is told now. More may be told.
fn expect_told(then: &Value, now: &Value, path: &str) {
    match (then, now) {
        (Value::Object(then), Value::Object(now)) => {
            for (key, then) in then {
                expect_told(then, now.get(key).unwrap_or(&Value::Null), &format!("{path}.{key}"));
            }
        }
        (Value::Array(then), Value::Array(now)) => {
            assert_eq!(then.len(), now.len(), "{path}");
            for (place, (then, now)) in then.iter().zip(now).enumerate() {
                expect_told(then, now, &format!("{path}[{place}]"));
            }
        }
        _ => assert_eq!(then, now, "{path}"),
    }
}

fn expected(folder: &Path, name: &str) -> Vec<Value> {
    let text = std::fs::read(folder.join("expected").join(name)).expect("it is there");
    serde_json::Deserializer::from_slice(&text).into_iter().collect::<Result<_, _>>().expect("JSON")
}

/// Demands that every command of shape/answers.txt is answered with the keys that it had, and their types.
fn expect_answers() {
    for block in include_str!("shape/answers.txt").split("$ ").skip(1) {
        let (command, then) = block.split_once('\n').expect("a command and its keys");
        let now = keys(&ctl(&command.split(' ').collect::<Vec<_>>()).expect("answered"));
        // What was absent then may be there now.
        let names: Shape = now.iter().filter_map(|line| line.rsplit_once(' ')).map(|(key, _)| key.to_owned()).collect();
        let is_kept = |line: &&str| line.strip_suffix(" null").map_or(now.contains(*line), |key| names.contains(key));
        let gone: Vec<&str> = then.lines().filter(|line| !is_kept(line)).collect();
        assert!(gone.is_empty(), "{command}: {gone:#?}");
    }
}

#[test]
fn folders_of_the_first_release_open_whole_and_are_upgraded() {
    let folder = unpack();
    let node = folder.path().join("data/node-2");
    let verified = counterfoil(&["verify", "--output", "json", node.to_str().expect("a plain path")]);
    let verified = verified.expect("all is well")[0].to_string();
    assert!(verified.contains(DIGEST), "{verified}");

    let _nodes = Nodes::start(folder.path());
    let last = LAST.to_string();
    for account in [1001, 1002, 20, 21, 30] {
        let account = account.to_string();
        let ask = || ctl(&["balance", "list", "--account", &account, "--at-sequence", &last]);
        let then = expected(folder.path(), &format!("balances-{account}.json"));
        expect_told(&then[0]["balances"], &eventually(ask)[0]["balances"], &account);
    }
    // The node that was away has everything, too.
    let all = ["watch", "--from", "1", "--to", "190"];
    let first = eventually(|| {
        let own = ["ctl", "--output", "json", "--endpoint", "127.0.0.1:25101"];
        counterfoil(&[&own[..], &all].concat())
    });
    expect_told(&expected(folder.path(), "watch.json").into(), &first.into(), "watch");

    expect_answers();

    let level = |status: &Value| (status["feature_level"].clone(), status["feature_level_known"].clone());
    assert_eq!(level(&eventually(|| ctl(&["cluster", "status"]))[0]), (1.into(), 2.into()));
    let upgraded = eventually(|| ctl(&["cluster", "upgrade"]));
    assert_eq!((&upgraded[0]["previous_feature_level"], &upgraded[0]["feature_level"]), (&1.into(), &2.into()));
    assert_eq!(level(&ctl(&["cluster", "status"]).expect("answered")[0]), (2.into(), 2.into()));
}

#[test]
fn backups_of_the_first_release_are_restored() {
    let folder = unpack();
    let path = |name: &str| folder.path().join(name).to_str().expect("a plain path").to_owned();
    counterfoil(&["verify", "--output", "json", &path("backups")]).expect("all is well");
    let data = format!("node.data_dir={}", path("restored"));
    let settings = ["--set", &data, "--set", "cluster.name=restored", "--set", "node.id=1"];
    let from = path("backups");
    let restored = counterfoil(&[&["restore", "--output", "json", "--from", &from], &settings[..]].concat());
    assert_eq!(restored.expect("restored")[0]["restored"]["state_digest"], DIGEST);
    counterfoil(&["verify", "--output", "json", &path("restored")]).expect("all is well");
}
