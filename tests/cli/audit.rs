//! The audit trail, the display of hidden characters and ambiguous input, on a cluster with access control.

use std::path::PathBuf;
use std::process::Output;
use std::time::{Duration, Instant};

use counterfoil::client::{Client, ClientOptions, api, key_to_bytes};
use counterfoil::net::tls::{Credentials, TlsFiles, dial_tls};
use serde_json::Value;

use crate::support::dev::{Dev, TIMEOUT, free_ports};

struct SecureCluster {
    dev: Dev,
    certificates: PathBuf,
    _dir: tempfile::TempDir,
}

impl SecureCluster {
    fn start() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let dev = Dev::start_with(&dir.path().join("dev"), free_ports(), &["--nodes", "1", "--secure"]);
        Self { dev, certificates: dir.path().join("dev/certificates"), _dir: dir }
    }

    /// Runs a command line with a token, or as the administrator.
    fn run(&self, token: Option<&str>, line: &str) -> Output {
        let mut command = self.dev.command(&line.split(' ').collect::<Vec<_>>());
        command.env("COUNTERFOIL_CA_FILE", self.certificates.join("node-ca.pem"));
        if let Some(token) = token {
            command.env("COUNTERFOIL_TOKEN", token);
        } else {
            command.env("COUNTERFOIL_CERTIFICATE_FILE", self.certificates.join("admin.pem"));
            command.env("COUNTERFOIL_KEY_FILE", self.certificates.join("admin-key.pem"));
        }
        command.output().expect("the binary runs")
    }

    fn succeed(&self, token: Option<&str>, line: &str) -> String {
        let output = self.run(token, line);
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("UTF-8")
    }

    fn ctl(&self, arguments: &str) -> String {
        self.succeed(None, &format!("ctl {arguments}"))
    }

    fn json(&self, arguments: &str) -> Value {
        serde_json::from_str(&self.ctl(&format!("{arguments} --output json"))).expect("JSON")
    }

    /// Grants a role, and returns a token of the principal.
    fn principal(&self, name: &str, role: &str) -> String {
        self.ctl(&format!("access grant {name} {role}"));
        self.ctl(&format!("access token {name}")).trim().to_owned()
    }

    /// Returns the rows of the audit trail's CSV export: sequence, time, principal, kind, action and command.
    fn trail(&self, token: Option<&str>, filter: &str) -> Vec<csv::StringRecord> {
        let csv = self.succeed(token, &format!("ctl access audit --output csv --limit 0 {filter}"));
        csv::Reader::from_reader(csv.as_bytes()).records().map(|row| row.expect("valid CSV")).collect()
    }

    fn actions(&self, filter: &str) -> Vec<String> {
        self.trail(None, filter).iter().map(|row| row[4].to_owned()).collect()
    }

    /// Returns a client of the administrator.
    fn client(&self) -> Client {
        let [certificate, key, authority] =
            ["admin.pem", "admin-key.pem", "node-ca.pem"].map(|file| self.certificates.join(file));
        let files = TlsFiles { certificate, key, authorities: vec![authority], ..TlsFiles::default() };
        let dial = dial_tls(Credentials::load(files).expect("valid certificates"));
        Client::over(dial, &Vec::from_iter(self.dev.endpoints()), ClientOptions::default()).expect("a valid endpoint")
    }

    fn add_plant(&self) {
        self.ctl("account create --account-id 20");
        self.ctl(
            "production plant define --plant-id 1 --name WORKS --production 1 --scrap 1 --adjustment 1 --locations 20",
        );
        self.ctl("asset create --asset-id 900 --code GOLD --kind material");
        self.ctl("production item define --asset GOLD --source buy --currency USD");
    }
}

#[test]
fn entries_state_what_happened_and_can_be_filtered() {
    let cluster = SecureCluster::start();
    let (formula, auditor) =
        (cluster.principal("=1+1", "trader --account 1001"), cluster.principal("rex", "reader --everything"));
    let start = cluster.json("access grant bob trader --market AAPL/USD")["time"].as_i64().expect("a time");
    for change in ["suspend bob", "resume bob", "revoke bob trader --market AAPL/USD"] {
        cluster.ctl(&format!("access {change}"));
    }
    let end = cluster.json("access disable")["time"].as_i64().expect("a time");
    cluster.ctl("access enable");
    let [from, to] = [start, end].map(|time| chrono::DateTime::from_timestamp_nanos(time).to_rfc3339());
    let mut expected = [
        "granted the role trader on market AAPL/USD to bob",
        "suspended bob (no open orders cancelled)",
        "resumed bob",
        "revoked the role trader on market AAPL/USD from bob",
    ];
    let period = format!("--from {from} --to {to}");
    assert_eq!(cluster.actions(&period), expected);
    expected.reverse();
    assert_eq!(cluster.actions(&format!("{period} --newest-first")), expected);
    let later = cluster.actions(&format!("--from {to} --kind access-change"));
    assert_eq!(later, ["disabled access control", "enabled access control"]);
    assert!(cluster.actions("--principal nobody").is_empty());
    // Only the commands that a new cluster applies from its configuration have the timestamp 0.
    let oldest = cluster.trail(None, "--to 1970-01-01");
    assert_eq!(oldest.iter().map(|row| &row[2]).collect::<Vec<_>>(), ["(configuration)"; 2]);

    let first = cluster.json(&format!("access audit {period} --limit 3"));
    let token = first["next_page_token"].as_str().expect("a token");
    assert_eq!(cluster.actions(&format!("{period} --page-token {token}")), expected[..1]);

    let theft = "ctl transfer create --debit 1002 --credit 1001 --asset USD --amount 900000";
    assert_eq!(cluster.run(Some(&formula), theft).status.code(), Some(3));
    // A reader sees the names in the trail, although it may not list principals.
    let rows = cluster.trail(Some(&auditor), "--principal =1+1");
    let action = "denied: transfer with debit account 1002 (customers:bob), credit account 1001 (customers:ann), \
         asset USD, amount 900000.00 USD (requires the role trader on account 1002)";
    assert_eq!(rows.iter().map(|row| [&row[2], &row[3], &row[4]]).collect::<Vec<_>>(), [["'=1+1", "denial", action]]);

    let events = cluster.ctl(&format!("watch --from 1 --to {}", &rows[0][0]));
    for text in expected.into_iter().chain(["disabled access control", "denied: transfer with debit account 1002"]) {
        assert!(events.contains(text), "{text}: {events}");
    }
}

#[test]
fn permitted_commands_leave_no_denials() {
    let cluster = SecureCluster::start();
    cluster.add_plant();
    let trader = cluster.principal("ann", "trader --account 1001");
    cluster.ctl("access grant ann trader --market AAPL/USD");
    cluster.ctl("access grant planners planner --plant WORKS");
    let planner = cluster.principal("pat", "planner --same-as planners");
    let order = "ctl order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 1 --id b1";
    let last = cluster.json("production plan create --plant WORKS --name WEEK")["position"]["sequence"].to_string();
    let watch = format!("ctl watch --from 1 --to {last}");
    for line in [order, "ctl order get c:b1 --account 1001", "ctl posting list --account 1001"] {
        cluster.succeed(Some(&trader), line);
    }
    assert!(cluster.succeed(Some(&trader), "top --every 0.2").contains("Counterfoil"));
    cluster.succeed(Some(&trader), &watch);
    cluster.succeed(Some(&planner), "ctl access whoami");
    assert!(cluster.succeed(Some(&planner), &watch).contains("plant WORKS"), "an inherited role permits the lookup");
    // A planner sees the stock of a location without permission to read its account.
    let scrap = "ctl inventory scrap --location 20 --asset GOLD --quantity 1 --reason LOST";
    let rejected = cluster.run(Some(&planner), scrap);
    assert_eq!(rejected.status.code(), Some(3));
    assert!(String::from_utf8_lossy(&rejected.stderr).contains("available 0 GOLD"), "{rejected:?}");

    // Cause one denial as a marker. Once the marker is in the audit trail, so is any denial that the commands above
    // caused.
    let stranger = cluster.principal("zoe", "reader --account 1002");
    assert!(!cluster.run(Some(&stranger), "ctl account get 1001").status.success());
    let deadline = Instant::now() + TIMEOUT;
    while cluster.actions("--principal zoe").is_empty() {
        assert!(Instant::now() < deadline, "the denial was not recorded");
        std::thread::sleep(Duration::from_millis(200));
    }
    let denials = cluster.actions("--kind denial");
    assert!(denials.len() == 1 && denials[0].starts_with("denied: GetAccount request"), "{denials:#?}");
}

#[test]
fn hidden_characters_are_refused_in_new_principals_and_escaped_elsewhere() {
    let cluster = SecureCluster::start();
    let refused = cluster.run(None, "ctl access grant an\u{200b}n reader --everything");
    assert!(!refused.status.success() && String::from_utf8_lossy(&refused.stderr).contains("U+200B"), "{refused:?}");
    // Only creating a principal with such a name is refused. These commands reach the ledger, which has no such
    // principal.
    for change in ["suspend an\u{200b}n", "revoke an\u{200b}n reader --everything"] {
        let output = cluster.run(None, &format!("ctl access {change}"));
        assert!(matches!(output.status.code(), Some(0 | 3)), "{output:?}");
    }
    let persian = "علی\u{200c}رضا";
    cluster.ctl(&format!("access grant {persian} reader --everything"));
    assert!(cluster.ctl("access list").contains(persian));

    cluster.add_plant();
    let name = "go\u{202e}dl";
    cluster.ctl(&format!("production item describe GOLD --name {name}"));
    for query in ["production item get GOLD", "production item get GOLD --output json", "access audit --output csv"] {
        let printed = cluster.ctl(query);
        assert!(printed.contains(r"go\u202edl") && !printed.contains(name), "{query}: {printed}");
    }
    assert_eq!(cluster.json("production item get GOLD")["item"]["details"]["name"], name);
    let error = cluster.run(None, &format!("ctl production plant get {name}")).stderr;
    assert!(String::from_utf8_lossy(&error).contains(r"go\u202edl"));
}

#[test]
fn a_new_token_is_printed_as_plain_text_in_every_format() {
    let cluster = SecureCluster::start();
    for format in ["json", "protojson", "csv"] {
        let token = cluster.ctl(&format!("access token admin --output {format}"));
        assert!(cluster.succeed(Some(token.trim()), "ctl access whoami").contains("admin"), "{format}");
    }
}

#[test]
fn an_expiry_with_a_unit_means_the_same_for_tokens_and_transfers() {
    let cluster = SecureCluster::start();
    let json = |line: &str| -> serde_json::Value {
        serde_json::from_str(&cluster.ctl(&format!("{line} --output json"))).expect("JSON")
    };
    let hours_until = |time: &serde_json::Value| {
        let now = std::time::UNIX_EPOCH.elapsed().expect("after 1970").as_secs_f64();
        ((time.as_f64().expect("a time") / 1e9 - now) / 3_600.0).round() as u64
    };
    for (name, lifetime, hours) in [("ann", "1h", 1), ("bob", "2d", 48)] {
        cluster.ctl(&format!("access grant {name} reader --everything"));
        cluster.ctl(&format!("access token {name} --expires-in {lifetime}"));
        let list = json("access list");
        let principal = list["principals"].as_array().expect("a list").iter().find(|it| it["name"] == name);
        assert_eq!(hours_until(&principal.expect(name)["tokens"][0]["expires_at"]), hours);
    }
    let hold = "transfer create --debit 1001 --credit 1002 --asset USD --amount 1 --pending";
    for (id, lifetime) in [("a1", "1h"), ("a2", "3600")] {
        cluster.ctl(&format!("{hold} --id {id} --expires-in {lifetime}"));
        assert_eq!(hours_until(&json(&format!("transfer show {id}"))["transfer"]["expires_at"]), 1);
    }
    let order = "order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 1";
    cluster.ctl(&format!("{order} --id a1 --expires-in 1h"));
    for command in [hold, order] {
        assert!(cluster.ctl(&format!("{command} --id a1 --expires-in 1h")).contains("duplicate request"));
        assert_eq!(cluster.run(None, &format!("ctl {command} --id a1 --expires-in 3601")).status.code(), Some(3));
    }
    let unfunded = format!("ctl {} --id c1 --expires-in 1h", order.replace("--quantity 1", "--quantity 1000000000"));
    for _ in 0..2 {
        let output = cluster.run(None, &unfunded);
        assert_eq!(output.status.code(), Some(3));
        assert!(!format!("{output:?}").contains("ID_REUSED"), "{output:?}");
    }
}

#[tokio::test]
async fn a_new_requirement_of_approval_keeps_the_others() {
    let cluster = SecureCluster::start();
    cluster.ctl("access grant ann administrator --everything");
    let directory = cluster.certificates.display();
    cluster.succeed(None, &format!("certs client ann --dir {directory}"));
    let request = |line: &str| {
        let error = String::from_utf8(cluster.run(None, &format!("ctl {line}")).stderr).expect("UTF-8");
        assert!(error.contains("APPROVAL_PENDING"), "{line}: {error}");
    };
    let policy_after = |options: &str| {
        request(&format!("approval require {options}"));
        let id = &cluster.json("approval list")["requests"][0]["request_id"];
        let second = String::from_utf8(cluster.run(None, "ctl approval require --trade-corrections").stderr);
        let second = second.expect("UTF-8");
        assert!(second.contains(&format!("request {id} already changes the policy")), "{second}");
        cluster.ctl(&format!(
            "--certificate-file {directory}/ann.pem --key-file {directory}/ann-key.pem approval approve {id}"
        ));
        cluster.json("approval policy")
    };
    let first = "--forced-postings --payments-above USD=5 --payments-above AAPL=7 --automated-payer ann --expires-in 2h --key first";
    let mut expected = policy_after(first);
    expected["credit_limits"] = true.into();
    expected["payment_thresholds"][0]["amount"] = 900.into();
    assert_eq!(policy_after("--credit-limits --payments-above USD=9"), expected);
    assert_eq!(cluster.json(&format!("approval require {first}"))["duplicate"], true);

    let reset = policy_after("--credit-limits --reset-omitted");
    assert_eq!([&reset["credit_limits"], &reset["forced_postings"]], [true, false]);
    assert_eq!(reset["payment_thresholds"], serde_json::json!([]));

    // The form that `ctl` sent before version 0.5.0 waits for approval, and its retry must say so.
    let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
    let terms = api::SetAccountAsset {
        account_id: 1001,
        asset_id: 1,
        allowed: true,
        credit_limit: 5_000,
        clear,
        ..Default::default()
    };
    let body = Some(api::command::Body::SetAccountAsset(terms));
    let waiting = cluster.client().execute(api::Command { id: key_to_bytes("credit"), linked: false, body }).await;
    assert_eq!(waiting.expect("a result").rejection(), api::Rejection::ApprovalPending);
    request("account set-asset 1001 --asset USD --credit-limit 50 --key credit");
}

#[test]
fn ambiguous_values_are_usage_errors() {
    let cluster = SecureCluster::start();
    cluster.add_plant();
    cluster.ctl("production plan create --plant WORKS --name WEEK");
    cluster.ctl("production plan add WEEK --demand GOLD=1,due=2027-01-01,line=4294967295");
    let hold = "transfer create --debit 1001 --credit 1002 --asset USD --amount 1 --pending";
    for (arguments, expected) in [
        (&*format!("{hold} --expires-at 1970-01-01T00:00:00Z"), "after the start of 1970"),
        (&*format!("{hold} --expires-in 18446744073709551615"), "too large"),
        (&*format!("{hold} --expires-in 0"), "--expires-in"),
        ("access token admin --expires-in 30", "requires a unit, such as 30d or 30s"),
        ("archive key-window 30", "requires a unit, such as 30d or 30s"),
        ("market hours AAPL/USD --open 09:00 --close 17:00 --holiday 27-01-06", "expected a date"),
        ("production plan add WEEK --demand GOLD=1,due=2027-01-01,due=2027-02-01", "more than once"),
        ("production plan add WEEK --demand GOLD=2,due=2027-01-01", "no line number after"),
    ] {
        let output = cluster.run(None, &format!("ctl {arguments}"));
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && error.contains(expected), "{arguments}: {error}");
    }
}
