//! The processes as an operator runs them: signals, file modes, revocation, and which cluster a tool writes to.

use std::fs::{File, Permissions};
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::support::dev::{Dev, TIMEOUT, free_ports};

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_default()
}

fn wait_until(what: &str, mut condition: impl FnMut() -> bool) {
    let deadline = Instant::now() + TIMEOUT;
    while !condition() {
        assert!(Instant::now() < deadline, "timed out waiting until {what}");
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// Returns the files and directories at or below `path` that other users may access.
fn exposed(path: &Path) -> Vec<PathBuf> {
    let own = path.metadata().is_ok_and(|it| it.permissions().mode() & 0o007 != 0).then(|| path.to_owned());
    let below = std::fs::read_dir(path).into_iter().flatten().flatten().flat_map(|entry| exposed(&entry.path()));
    own.into_iter().chain(below).collect()
}

/// A process whose output goes to a file. Dropping it kills the process.
struct Background {
    child: Child,
    log: PathBuf,
}

impl Background {
    fn start(mut command: Command, log: PathBuf) -> Self {
        let file = File::create(&log).expect("a log file");
        command.stdin(Stdio::null()).stdout(file.try_clone().expect("a second handle")).stderr(file);
        Self { child: command.spawn().expect("the process starts"), log }
    }

    fn wait_for(&mut self, text: &str, times: usize) {
        wait_until(text, || {
            assert!(self.child.try_wait().expect("a status").is_none(), "the process exited: {}", read(&self.log));
            read(&self.log).matches(text).count() >= times
        });
    }

    fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.child.id().cast_signed()), signal).expect("the process runs");
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        let _ = self.child.kill().and(self.child.wait());
    }
}

#[test]
fn sighup_reloads_every_service_and_their_files_are_private() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let at = |name: &str| dir.path().join(name);
    let dev = Dev::start_with(&at("dev"), free_ports(), &["--nodes", "1"]);
    let config = read(&at("dev/node-1.toml")).replace(r#"log_filter = "info"#, r#"log_filter = "info,h2=warn"#);
    std::fs::write(at("dev/node-1.toml"), config).expect("written");
    kill(dev.pid_of(1), Signal::SIGHUP).expect("the node runs");
    wait_until("the node applies the new filter", || read(&at("dev/node-1.log")).contains("h2=warn"));
    assert!(!read(&at("dev/node-1.log")).contains("after a restart"), "nothing else has changed");

    let (endpoint, store) = (dev.endpoints().next().expect("a node"), at("fix"));
    let sessions = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]";
    let config =
        format!("listen = '127.0.0.1:0'\nstore_dir = {store:?}\n[cluster]\nendpoints = ['{endpoint}']\n{sessions}");
    std::fs::write(at("fix.toml"), config).expect("written");
    let (fix, parquet) = (at("fix.toml").display().to_string(), at("parquet").display().to_string());
    for (arguments, started, starts) in [
        (&["fix", "--config", &fix][..], "ready: ", 1),
        (&["export", "parquet", "--to", &parquet], "caught up with the ledger", 2),
    ] {
        let mut service = Background::start(dev.command(arguments), at("service.log"));
        service.wait_for(started, 1);
        service.signal(Signal::SIGHUP);
        service.wait_for("received SIGHUP", 1);
        service.wait_for(started, starts);
        service.signal(Signal::SIGTERM);
        assert!(service.child.wait().expect("a status").success(), "{}", read(&service.log));
        assert!(read(&service.log).contains("received a shutdown signal"), "{}", read(&service.log));
    }
    kill(dev.pid_of(1), None).expect("the node's first process still runs");
    for name in ["dev/node-1", "fix", "parquet"] {
        assert!(at(name).is_dir() && exposed(&at(name)).is_empty(), "{name}: {:?}", exposed(&at(name)));
    }
}

#[test]
fn a_key_file_is_created_private_and_a_readable_one_is_reported() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let key = dir.path().join("backup.key");
    let counterfoil = || Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    let file = File::create(&key).expect("a file");
    file.set_permissions(Permissions::from_mode(0o644)).expect("a mode");
    assert!(counterfoil().args(["backup", "key"]).stdout(file).status().expect("it runs").success());
    std::fs::create_dir(dir.path().join("backups")).expect("a directory");
    let warnings = || {
        let target = format!("--set=backup.target={}", dir.path().join("backups").display());
        let arguments = ["config", "check", &target, &format!("--set=backup.key_file={}", key.display())];
        let output = counterfoil().args(arguments).output().expect("it runs");
        assert!(output.status.success(), "{output:?}");
        String::from_utf8_lossy(&output.stderr).into_owned()
    };
    assert_eq!(warnings(), "");
    std::fs::set_permissions(&key, Permissions::from_mode(0o644)).expect("a mode");
    assert!(warnings().contains("every user may read the secret in"), "{}", warnings());
    let file = File::options().append(true).open(&key).expect("the file");
    assert!(counterfoil().args(["backup", "key"]).stdout(file).status().expect("it runs").success());
    assert_eq!(key.metadata().expect("the file").permissions().mode() & 0o777, 0o640, "the group keeps its access");
}

#[test]
fn revoking_a_certificate_ends_its_open_connections() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let dev = Dev::start_with(dir.path(), free_ports(), &["--nodes", "1", "--secure"]);
    let certificates = dir.path().join("certificates");
    let certs = |arguments: &[&str]| {
        let status = dev.command(&["certs"]).args(arguments).arg("--dir").arg(&certificates).output().expect("it runs");
        assert!(status.status.success(), "{status:?}");
    };
    let ctl = |name: &str, arguments: &str| {
        let mut command = dev.command(&["ctl", "--timeout", "2"]);
        command.args(arguments.split(' ')).env("COUNTERFOIL_CA_FILE", certificates.join("node-ca.pem"));
        command.env("COUNTERFOIL_CERTIFICATE_FILE", certificates.join(format!("{name}.pem")));
        command.env("COUNTERFOIL_KEY_FILE", certificates.join(format!("{name}-key.pem")));
        command
    };
    let succeeds = |name, arguments| ctl(name, arguments).output().expect("it runs").status.success();
    certs(&["client", "ann"]);
    wait_until("the role is granted", || succeeds("admin", "access grant ann reader --everything"));
    let [mut revoked, mut other] = ["ann", "admin"].map(|name| {
        let mut watch = Background::start(ctl(name, "watch --from 1"), dir.path().join(name));
        watch.wait_for("AAPL", 1);
        watch
    });

    certs(&["revoke", "ann"]);
    kill(dev.pid_of(1), Signal::SIGHUP).expect("the node runs");
    wait_until("the revoked client gives up", || revoked.child.try_wait().expect("a status").is_some());
    assert!(read(&revoked.log).contains("CertificateRevoked"), "{}", read(&revoked.log));
    certs(&["client", "ann"]);
    wait_until("the new certificate works", || succeeds("ann", "access whoami"));
    wait_until("the account is opened", || succeeds("admin", "account open afterwards --key afterwards"));
    other.wait_for("afterwards", 1);
}

#[test]
fn a_failed_handshake_does_not_reset_the_connection() {
    use std::io::{Read as _, Write as _};
    let (dir, port) = (tempfile::tempdir().expect("a temporary directory"), free_ports());
    let _dev = Dev::start_with(dir.path(), port, &["--nodes", "1", "--secure", "--bare"]);
    let mut socket = std::net::TcpStream::connect(("127.0.0.1", port)).expect("a connection");
    socket.write_all(b"not a TLS record").expect("the first write");
    let mut alert = Vec::new();
    socket.read_to_end(&mut alert).expect("an alert and the end of the stream");
    assert_eq!(alert.first(), Some(&0x15));
    // A closed socket responds to a write with a reset, which fails the next write.
    for _ in 0..3 {
        socket.write_all(b"a request").expect("the connection is still open");
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
}

#[test]
fn tools_do_not_write_to_another_cluster() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let port = free_ports();
    let dev = Dev::start_with(&dir.path().join("first"), port, &["--nodes", "1", "--bare"]);
    let second = dir.path().join("second").display().to_string();
    let (code, _, error) = dev.run(&["dev", "--nodes", "1", "--port", &port.to_string(), "--dir", &second]);
    assert!(code == 1 && error.contains("--port"), "{error}");
    let (code, _, error) = dev.run(&["ctl", "--cluster-id", &"7".repeat(32), "account", "open", "ann"]);
    assert!(code == 1 && error.contains("WRONG_CLUSTER"), "{error}");
    let status = dev.ctl(&["cluster", "status"]);
    assert_eq!(status["sequence"], 0);

    dev.ctl(&["--cluster-id", status["cluster_id"].as_str().expect("an id"), "account", "open", "ann"]);
    let (code, _, error) = dev.run(&["top", "--cluster-id", &"7".repeat(32)]);
    assert!(code == 1 && error.contains("WRONG_CLUSTER"), "{error}");
    let (code, _, error) =
        dev.run(&["ctl", "--timeout", "1", "--ledger-id", &"7".repeat(32), "account", "open", "bob"]);
    assert!(code == 1 && error.contains("WRONG_LEDGER"), "{error}");
    wait_until("the ledger has an id", || dev.ctl(&["cluster", "status"])["ledger_id"] != "");
    let ledger_id = dev.ctl(&["cluster", "status"])["ledger_id"].clone();
    dev.ctl(&["--ledger-id", ledger_id.as_str().expect("an id"), "account", "open", "bob"]);
    let (code, _, error) = dev.run(&["demo"]);
    assert!(code == 1 && error.contains("only into an empty ledger"), "{error}");

    let (code, report, _) = dev.run(&["ctl", "cluster", "readiness"]);
    let subjects: Vec<_> = report.lines().filter_map(|line| Some(line.split_once(": ")?.0)).collect();
    assert!(code == 1 && ["members", "tls", "access", "backups"].iter().all(|it| subjects.contains(it)), "{report}");
}

#[test]
fn sighup_does_not_stop_a_node_that_is_reading_its_configuration() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let config = dir.path().join("node.toml");
    nix::unistd::mkfifo(&config, nix::sys::stat::Mode::S_IRWXU).expect("a pipe");
    let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
    command.args(["serve", "--config"]).arg(&config);
    let mut node = Background::start(command, dir.path().join("log"));
    // Opening the pipe waits until the node reads it.
    let mut pipe = File::options().write(true).open(&config).expect("the pipe opens");
    node.signal(Signal::SIGHUP);
    pipe.write_all(b"unknown = 1").expect("written");
    drop(pipe);
    assert!(node.child.wait().expect("a status").code().is_some(), "a signal ended the node");
    assert!(read(&node.log).contains("unknown"), "{}", read(&node.log));
}

#[test]
fn an_export_keeps_its_credentials_if_the_new_ones_may_read_less() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let dev = Dev::start_with(dir.path(), free_ports(), &["--nodes", "1", "--secure"]);
    let file = |name: &str| dir.path().join("certificates").join(name);
    let as_admin = |arguments: &[&str]| {
        let mut command = dev.command(arguments);
        command.env("COUNTERFOIL_CA_FILE", file("node-ca.pem")).env("COUNTERFOIL_CERTIFICATE_FILE", file("admin.pem"));
        command.env("COUNTERFOIL_KEY_FILE", file("admin-key.pem"));
        command
    };
    let succeeds = |arguments: &[&str]| as_admin(arguments).output().expect("it runs").status.success();
    assert!(succeeds(&["certs", "--dir", &file("").display().to_string(), "client", "ann"]));
    assert!(succeeds(&["ctl", "access", "grant", "ann", "reader", "--account", "1001"]));
    let target = dir.path().join("parquet").display().to_string();
    let mut export =
        Background::start(as_admin(&["export", "parquet", "--to", &target]), dir.path().join("export.log"));
    export.wait_for("caught up with the ledger", 1);
    for suffix in [".pem", "-key.pem"] {
        std::fs::rename(file(&format!("ann{suffix}")), file(&format!("admin{suffix}"))).expect("renamed");
    }
    export.signal(Signal::SIGHUP);
    export.wait_for("failed to reload", 1);
    export.signal(Signal::SIGTERM);
    assert!(export.child.wait().expect("a status").success(), "{}", read(&export.log));
}
