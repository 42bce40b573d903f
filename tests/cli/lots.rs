//! Expiry, recalls and disassembly through `ctl`. The expected quantities are literals.

mod recoveries;
mod stubs;

use std::process::Command;

use counterfoil::client::api::command::Body;
use counterfoil::client::{Client, ClientOptions, api, dates, id_to_bytes, random_id};
use counterfoil::config::{Config, MemberConfig};
use counterfoil::core::codec::Encode as _;
use counterfoil::core::command::Proposal;
use counterfoil::core::rules::LEVEL_NEWEST;
use counterfoil::core::types::CommandId;
use counterfoil::node::Node;
use counterfoil::proto::convert;
use serde_json::Value;

use crate::cli::production::number;
use crate::support::ports::{free_port, wait_until_released};

const PIN: u32 = 2;
const GLUE: u32 = 4;
const BOX: u32 = 5;
const TRAY: u32 = 6;

fn item(asset_id: u32, source: api::Source) -> api::DefineItem {
    api::DefineItem { asset_id, source: source.into(), currency_asset_id: 1, ..Default::default() }
}

fn material(component_id: u32, quantity: u64, lot: &str) -> api::Material {
    api::Material { component_id, quantity, lot: lot.to_owned() }
}

/// Returns a disassembly in the form that names every lot.
fn disassembly(product: api::Material, recovered: Vec<api::Material>) -> Body {
    Body::Disassemble(api::Disassemble { location_id: 20, product: Some(product), recovered, options: None })
}

/// One node with a plant that makes lot-tracked boxes from 2 pins and 1 lot-tracked glue.
struct Shop {
    endpoint: String,
    config: Config,
    node: Node,
    _directory: tempfile::TempDir,
}

impl Shop {
    async fn start() -> Self {
        Self::start_at(LEVEL_NEWEST).await
    }

    /// Starts a node that imitates an older version, to write history for an upgrade.
    async fn start_at(level: u32) -> Self {
        let (directory, mut config) = (tempfile::tempdir().expect("a temporary directory"), Config::default());
        let [endpoint, raft_endpoint] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
        config.node.id = 1;
        config.node.data_dir = directory.path().to_owned();
        config.node.client_listen = endpoint.parse().expect("an address");
        config.node.raft_listen = raft_endpoint.parse().expect("an address");
        config.cluster.name = "test".to_owned();
        config.cluster.members = vec![MemberConfig { id: 1, client_endpoint: endpoint.clone(), raft_endpoint }];
        config.raft.level_known = level;
        let node = Node::start(config.clone()).await.expect("the node starts");
        let shop = Self { endpoint, config, node, _directory: directory };
        shop.all(&[
            "asset create --asset-id 1 --code USD --scale 2 --kind currency",
            "account create --account-id 20",
            "account create --account-id 30 --issuer",
            "account create --account-id 33 --issuer",
            "account create --account-id 40",
            "production plant define --plant-id 1 --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20",
        ]);
        for (asset_id, (code, source, lot_tracked)) in (PIN..).zip([
            ("PIN", api::Source::Buy, false),
            ("PIN-B", api::Source::Buy, false),
            ("GLUE", api::Source::Buy, true),
            ("BOX", api::Source::Make, true),
            ("TRAY", api::Source::Make, false),
        ]) {
            shop.json(&format!("asset create --asset-id {asset_id} --code {code} --scale 0 --kind material"));
            shop.append(random_id(), Body::DefineItem(api::DefineItem { lot_tracked, ..item(asset_id, source) })).await;
        }
        shop.all(&[
            "production bom define --product BOX --line PIN=2 --line GLUE=1",
            "production bom define --product TRAY --line GLUE=1",
        ]);
        shop
    }

    /// Restarts the node with support for the newest feature level, and raises the level.
    async fn upgrade(mut self) -> Self {
        self.node.shutdown().await;
        wait_until_released(&self.config).await;
        self.config.raft.level_known = LEVEL_NEWEST;
        self.node = Node::start(self.config.clone()).await.expect("the node restarts");
        self.expect("cluster upgrade", 0, &[format!("feature level {LEVEL_NEWEST}").as_str()]);
        self
    }

    /// Returns the exit code, stdout and stderr of `ctl`.
    fn run(&self, line: &str) -> (i32, String, String) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
        command.arg("ctl").args(line.split_whitespace()).env("COUNTERFOIL_ENDPOINT", &self.endpoint);
        let output = command.output().expect("the binary runs");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        (output.status.code().unwrap_or(-1), text(&output.stdout), text(&output.stderr))
    }

    /// Asserts the exit code, and that stdout and stderr together contain each of `parts`, ignoring alignment.
    fn expect(&self, line: &str, code: i32, parts: &[&str]) {
        let (actual, printed, error) = self.run(line);
        let text = format!("{printed} {error}").split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(actual == code && parts.iter().all(|part| text.contains(part)), "{line}: exit {actual}: {text}");
    }

    fn json(&self, line: &str) -> Value {
        let (code, printed, error) = self.run(&format!("--output json {line}"));
        assert_eq!(code, 0, "{line}: {error}");
        serde_json::from_str(&printed).expect("valid JSON")
    }

    fn all(&self, lines: &[&str]) {
        for line in lines {
            self.json(line);
        }
    }

    fn receive(&self, asset: &str, quantity: u64, options: &str) -> Value {
        self.json(&format!("inventory receive --location 20 --from 33 --asset {asset} --quantity {quantity} {options}"))
    }

    /// Creates a work order, runs the `work-order` subcommands in `steps` on it, and returns its id.
    fn order(&self, options: &str, steps: &[&str]) -> u64 {
        let create = "production work-order create --plant WORKS --location 20 --start 2099-01-05 --due 2099-01-07";
        let id = number(&self.json(&format!("{create} {options}"))["work_order"]["work_order_id"]);
        for step in steps {
            let (verb, rest) = step.split_once(' ').unwrap_or((step, ""));
            self.json(&format!("production work-order {verb} {id} {rest}"));
        }
        id
    }

    /// Appends a command to the log as it is. The server would add fields that an old level does not have.
    async fn append(&self, id: CommandId, body: Body) {
        let wire = api::Command { id: id_to_bytes(id), linked: false, body: Some(body) };
        let replica = self.node.replica();
        let command = convert::command::command(&wire).expect("a valid command");
        let proposal = Proposal::new(replica.principals().now(), vec![command]);
        replica.propose(proposal.to_bytes().into()).expect("the node leads").await.expect("the proposal is applied");
        let client = Client::new(&[&self.endpoint], ClientOptions::default()).expect("a valid endpoint");
        let result = client.find_command_result(api::CommandScope::Production, 0, id).await.expect("a response");
        assert_eq!(result.map(|result| result.rejection), Some(0), "{wire:?}");
    }

    /// Creates a work order with backflush, and completes units as an older version did. Returns the order's id.
    async fn old_order(&self, options: &str, good: u64, lot: &str) -> u64 {
        let work_order_id = self.order(&format!("{options} --backflush"), &["release"]);
        let complete = api::CompleteWorkOrder { work_order_id, good, lot: lot.to_owned(), ..Default::default() };
        self.append(random_id(), Body::CompleteWorkOrder(complete)).await;
        work_order_id
    }

    /// Submits many commands, and asserts that they succeed.
    async fn submit(&self, bodies: impl Iterator<Item = Body>) {
        let client = Client::new(&[&self.endpoint], ClientOptions::default()).expect("a valid endpoint");
        let command = |body| api::Command { id: id_to_bytes(random_id()), linked: false, body: Some(body) };
        for commands in bodies.map(command).collect::<Vec<_>>().chunks(500) {
            let response = client.submit(api::SubmitRequest { commands: commands.to_vec() }).await;
            assert!(response.expect("the request succeeds").results.iter().all(|result| result.rejection == 0));
        }
    }

    /// Returns the rows of the plant's stock as `item,lot,quantity,expires,quarantined`, with generated lots as `new`.
    fn stock(&self) -> Vec<String> {
        let (_, printed, error) = self.run("--output csv inventory lots --plant WORKS");
        let heading = "item,location,lot,quantity,expires,quarantined,unit,location name";
        assert_eq!(printed.lines().next(), Some(heading), "{error}");
        let row = |line: &str| {
            let cells: Vec<&str> = line.split(',').collect();
            let lot = if cells[2].starts_with('L') { "new" } else { cells[2] };
            [cells[0], lot, cells[3], cells[4], cells[5]].join(",").trim_end_matches(',').to_owned()
        };
        printed.lines().skip(1).map(row).collect()
    }
}

const DISASSEMBLE: &str = "inventory disassemble --location 20 --asset BOX --quantity";
const RECEIVE_GLUE: &str = "inventory receive --location 20 --from 33 --asset GLUE --quantity";

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_receipt_never_changes_a_lots_date() {
    let shop = Shop::start().await;
    shop.receive("GLUE", 10, "--lot G-1 --expires 2024-01-31");
    shop.expect(&format!("{RECEIVE_GLUE} 1 --lot G-1 --expires 2099-01-31"), 3, &["LOT_EXPIRY_DIFFERS", "2024-01-31"]);
    shop.receive("GLUE", 1, "--lot G-1 --expires 2024-01-31");
    shop.json("inventory expiry --asset GLUE --lot G-2 --day 2098-05-06");
    shop.expect(&format!("{RECEIVE_GLUE} 1 --lot G-2 --expires 2099-01-31"), 3, &["expires", "2098-05-06"]);
    assert_eq!(shop.stock(), ["GLUE,G-1,11,2024-01-31"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn every_output_excludes_blocked_lots_from_available() {
    let shop = Shop::start().await;
    shop.receive("GLUE", 5, "--lot NEW");
    shop.receive("GLUE", 10, "--lot OLD --expires 2024-01-31");
    let count = "inventory count --location 20 --asset GLUE --counted 8 --lot OLD --reason STOCKTAKE";
    shop.expect(count, 0, &["reserved blocked available", "20 GLUE 13 0 8 5"]);
    shop.expect("inventory on-hand WORKS", 0, &["GLUE 20 13 0 8 5"]);
    shop.expect("--output csv balance list --account 20", 0, &["account name,blocked", "20,GLUE,13,0,5,,,,8"]);
    shop.expect(
        "--output csv inventory lots --asset GLUE --lot OLD",
        0,
        &["state,account name,item", "2024-01-31,,GLUE"],
    );
    let issue = "inventory issue --location 20 --asset GLUE --to 40 --quantity";
    shop.expect(&format!("{issue} 6"), 3, &["required 6 GLUE, available 5 GLUE, blocked 8 GLUE"]);
    shop.expect(&format!("{issue} 1 --lot OLD"), 3, &["lot OLD, expires 2024-01-31, expired."]);

    shop.expect("inventory release --asset GLUE --lot OLD --reason OK", 0, &["stays blocked"]);
    shop.expect("inventory expiry --asset GLUE --lot OLD --day 2099-01-31", 0, &["stays in quarantine"]);
    shop.json("inventory release --asset GLUE --lot OLD --reason RETESTED");
    shop.expect("inventory on-hand WORKS", 0, &["GLUE 20 13 0 13"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_receipt_takes_a_price_or_the_cost_of_a_delivery() {
    let shop = Shop::start().await;
    shop.receive("PIN", 10, "--price 2.00");
    let delivery = shop.json("inventory issue --location 20 --asset PIN --quantity 10 --to 40");
    shop.receive("PIN", 1_000, "--price 4.20/1000");
    let returned = "inventory receive --location 20 --from 40 --asset PIN --quantity 5 --return-of";
    shop.expect(&format!("{returned} 1"), 3, &["UNKNOWN_DELIVERY"]);
    shop.json(&format!("{returned} {}", delivery["position"]["sequence"]));
    shop.expect("--output csv inventory value WORKS --moving-average", 0, &["after,1005,14.20,USD"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_recall_reaches_finished_open_and_untracked_products() {
    let shop = Shop::start().await;
    shop.receive("PIN", 100, "");
    shop.receive("GLUE", 20, "--lot BAD");
    shop.order("--product BOX --quantity 2", &["release", "issue", "complete --good 2 --lot B-1"]);
    let trays = shop.order("--product TRAY --quantity 3", &["release", "issue", "complete --good 3"]);
    let open = shop.order("--product BOX --quantity 10", &["release", "issue"]);
    let untracked = format!("cannot be traced or blocked: 3 TRAY from order {trays}");
    shop.expect(
        "inventory quarantine --asset GLUE --lot BAD --reason CRACKS",
        0,
        &["went into BOX lot B-1", &untracked],
    );

    // A recall withdraws an earlier release for a work order.
    let release = format!("inventory release --asset GLUE --lot BAD --work-order {open} --reason TESTED");
    shop.json(&release);
    let recall = "inventory recall --asset GLUE --lot BAD --quarantine CRACKS --consistency stale";
    shop.expect(recall, 0, &[&format!("{open} BOX GLUE BAD 10"), &untracked]);
    let complete = format!("production work-order complete {open} --good 5 --lot");
    shop.expect(&format!("{complete} B-2"), 0, &["quarantined BOX lot B-2", "inventory release"]);
    shop.expect("inventory issue --location 20 --asset BOX --quantity 1 --to 40", 3, &["INSUFFICIENT_AVAILABLE"]);
    shop.all(&[&release, &format!("{complete} B-3")]);
    assert_eq!(
        shop.stock(),
        ["PIN,,76", "GLUE,BAD,5,,yes", "BOX,B-1,2,,yes", "BOX,B-2,5,,yes", "BOX,B-3,5", "TRAY,,3"]
    );
    shop.expect("inventory recall --asset GLUE --lot TYPO --quarantine CRACKS", 1, &["TYPO"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_recall_reaches_parts_recovered_from_untracked_products() {
    let shop = Shop::start().await;
    let [bad, good, _] = ["BAD", "GOOD", "OTHER"].map(|lot| {
        shop.receive("GLUE", 5, &format!("--lot {lot}"));
        shop.order("--product TRAY --quantity 5 --backflush", &["release", "complete --good 5"])
    });
    let disassemble = "inventory disassemble --location 20 --asset TRAY --quantity 1 --recovered GLUE=1";
    shop.all(&[
        &format!("{disassemble},lot=FROM-1 --work-order {bad}"),
        &format!("{disassemble},lot=FROM-2 --work-order {good}"),
        // The order is a guess, so the new lot may contain any of the three lots.
        disassemble,
    ]);
    let recall = "inventory recall --asset GLUE --lot BAD --quarantine CRACKS";
    shop.expect(recall, 0, &[&format!("blocked: 4 TRAY from order {bad}")]);
    assert_eq!(shop.stock(), ["GLUE,FROM-1,1,,yes", "GLUE,FROM-2,1", "GLUE,new,1,,yes", "TRAY,,12"]);
    assert_eq!(shop.json("inventory trace --asset GLUE --lot OTHER")["lots"].as_array().map(Vec::len), Some(2));
    assert_eq!(shop.json("inventory trace --asset GLUE --lot FROM-2 --backward")["lots"][1]["lot"], "GOOD");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_recall_follows_serial_numbers_and_any_number_of_movements() {
    let shop = Shop::start().await;
    shop.receive("PIN", 2_400, "");
    shop.receive("GLUE", 1_200, "--lot BAD");
    let work_order_id = shop.order("--product BOX --quantity 1200", &["release", "issue"]);
    let complete = |serial| api::CompleteWorkOrder {
        work_order_id,
        good: 1,
        lot: format!("S-{serial}"),
        scrap: 0,
        loss: 0,
        missing_issues: 0,
    };
    shop.submit((0..1_200).map(complete).map(Body::CompleteWorkOrder)).await;
    assert_eq!(shop.json("inventory recall --asset GLUE --lot BAD")["lots"].as_array().map(Vec::len), Some(1_201));

    let receipt =
        api::ReceiveStock { location_id: 20, asset_id: 4, quantity: 1, from_account_id: 33, lot: "BAD".to_owned() };
    shop.submit(std::iter::repeat_n(Body::ReceiveStock(receipt), 20_000)).await;
    let recall = "inventory recall --asset GLUE --lot BAD --quarantine CRACKS";
    shop.expect(recall, 0, &["GLUE BAD in quarantine 20000 in stock", "S-1199 order 24 in quarantine 1"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn disassembly_returns_what_was_built_in_and_no_more() {
    let shop = Shop::start().await;
    shop.json("production item describe PIN --substitute PIN-B");
    shop.receive("PIN-B", 20, "");
    shop.receive("GLUE", 10, "--lot G-1 --expires 2099-06-30");
    let steps = [
        "release --partial",
        "substitute --material PIN=20 --by PIN-B",
        "release",
        "complete --good 10 --lot B-1",
        "close",
    ];
    shop.order("--product BOX --quantity 10 --backflush", &steps);
    shop.json(&format!("{DISASSEMBLE} 4 --lot B-1 --as-made-on 2099-01-05"));
    assert_eq!(shop.stock(), ["PIN-B,,8", "GLUE,G-1,4,2099-06-30", "BOX,B-1,6"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --recovered PIN=1"), 2, &["contain no PIN,"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --recovered PIN-B=3"), 2, &["at most 2 PIN-B"]);
    shop.json(&format!("{DISASSEMBLE} 1 --recovered GLUE=1"));

    // The first command uses up the lot, but its retry must still be recognised as a duplicate.
    assert_eq!(shop.json(&format!("{DISASSEMBLE} 5 --id a1"))["duplicate"], false);
    assert_eq!(shop.json(&format!("{DISASSEMBLE} 5 --id a1"))["duplicate"], true);
    shop.expect(&format!("{DISASSEMBLE} 4 --lot B-1 --as-made-on 2099-01-05 --id a1"), 3, &["ID_REUSED"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-1"), 2, &["does not have this quantity"]);
    assert_eq!(shop.stock(), ["PIN-B,,18", "GLUE,G-1,10,2099-06-30"]);

    // Bought products follow the bill of materials.
    shop.receive("BOX", 2, "--lot BOUGHT");
    shop.expect(&format!("{DISASSEMBLE} 1"), 2, &["--as-made-on", "no work order"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --recovered PIN=200"), 3, &["NOT_BUILT_IN"]);
    shop.json(&format!("{DISASSEMBLE} 2 --as-made-on 2099-01-05"));
    assert_eq!(shop.stock(), ["PIN,,4", "PIN-B,,18", "GLUE,G-1,10,2099-06-30", "GLUE,new,2"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn disassembly_asks_when_orders_or_lots_differ() {
    let shop = Shop::start().await;
    shop.receive("PIN", 14, "");
    shop.receive("GLUE", 2, "--lot G-1 --expires 2099-01-31");
    shop.receive("GLUE", 3, "--lot G-2 --expires 2099-02-28");
    shop.receive("GLUE", 2, "--lot G-3");
    let make = |quantity, lot| {
        let complete = format!("complete --good {quantity} --lot {lot}");
        shop.order(&format!("--product BOX --quantity {quantity} --backflush"), &["release", &complete])
    };
    let (first, second) = (make(2, "B-1"), make(2, "B-1"));
    make(3, "B-2");
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-1"), 2, &["--work-order", &format!("{second}, {first}")]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-2 --work-order {first}"), 2, &["did not make"]);
    shop.expect(&format!("{DISASSEMBLE} 5"), 2, &["--lot", "2 lots"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-2"), 2, &["--part-lot", "G-2, G-3"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-2 --part-lot G-1"), 2, &["from lot G-1"]);
    shop.all(&[
        &format!("{DISASSEMBLE} 1 --lot B-1 --work-order {first}"),
        &format!("{DISASSEMBLE} 1 --lot B-2 --part-lot G-3"),
    ]);
    assert_eq!(shop.stock(), ["PIN,,4", "GLUE,G-1,1,2099-01-31", "GLUE,G-3,1", "BOX,B-1,3", "BOX,B-2,2"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn parts_of_blocked_goods_stay_blocked_until_released() {
    let shop = Shop::start().await;
    shop.receive("PIN", 8, "");
    shop.receive("GLUE", 4, "--lot G-1");
    shop.order("--product BOX --quantity 4 --backflush", &["release", "complete --good 4 --lot B-1"]);
    shop.json("inventory quarantine --asset BOX --lot B-1 --reason DENTS");
    shop.expect(&format!("{DISASSEMBLE} 1"), 2, &["not blocked"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-1"), 3, &["SOURCE_BLOCKED", "--release"]);
    shop.expect(&format!("{DISASSEMBLE} 1 --lot B-1 --recovered GLUE=1"), 0, &["quarantined GLUE lot L"]);
    shop.json(&format!("{DISASSEMBLE} 1 --lot B-1 --release INSPECTED"));
    assert_eq!(shop.stock(), ["PIN,,2", "GLUE,new,1,,yes", "GLUE,G-1,1", "BOX,B-1,2,,yes"]);

    // The product is released, but it contains a part from a blocked lot. Disassembly must not make that part available
    // under a new lot number.
    shop.all(&[
        "inventory release --asset BOX --lot B-1 --reason OK",
        "inventory quarantine --asset GLUE --lot G-1 --reason OLD",
    ]);
    shop.expect(&format!("{DISASSEMBLE} 1 --recovered GLUE=1,lot=FRESH"), 2, &["G-1, which is blocked"]);
    shop.json(&format!("{DISASSEMBLE} 1"));
    assert_eq!(shop.stock(), ["PIN,,4", "GLUE,new,1,,yes", "GLUE,G-1,2,,yes", "BOX,B-1,1"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn parts_from_good_and_blocked_lots_cannot_all_return_to_the_good_lot() {
    let shop = Shop::start().await;
    shop.receive("PIN", 8, "");
    shop.receive("GLUE", 2, "--lot GOOD");
    shop.receive("GLUE", 2, "--lot BAD");
    shop.order("--product BOX --quantity 4 --backflush", &["release", "complete --good 4 --lot B-1"]);
    shop.json("inventory quarantine --asset GLUE --lot BAD --reason CRACKS");
    for options in ["--part-lot GOOD", "--recovered GLUE=2,lot=GOOD"] {
        shop.expect(&format!("{DISASSEMBLE} 2 {options}"), 2, &["BAD, which is blocked"]);
    }
    shop.expect(&format!("{DISASSEMBLE} 2 --part-lot BAD --part-lot GOOD"), 2, &["no part returns to lot GOOD"]);

    let blocked = format!("{DISASSEMBLE} 1 --key blocked --part-lot BAD");
    let released = format!("{DISASSEMBLE} 1 --key released --part-lot GOOD --release TESTED");
    for duplicate in [false, true] {
        assert_eq!([&blocked, &released].map(|line| shop.json(line)["duplicate"].clone()), [duplicate; 2]);
    }
    for other in [format!("{blocked} --release OK"), released.replace("TESTED", "OK"), released.replace("GOOD", "BAD")]
    {
        shop.expect(&other, 3, &["ID_REUSED"]);
    }
    assert_eq!(shop.stock(), ["PIN,,4", "GLUE,BAD,1,,yes", "GLUE,GOOD,1", "BOX,B-1,2"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn disassembly_takes_several_lots_that_contain_the_same_parts() {
    let shop = Shop::start().await;
    shop.receive("PIN", 18, "");
    shop.receive("GLUE", 9, "--lot G-1");
    for lot in 1..=3 {
        let complete = format!("complete --good 3 --lot B-{lot}");
        shop.order("--product BOX --quantity 3 --backflush", &["release", &complete]);
    }
    shop.expect(&format!("{DISASSEMBLE} 4 --recovered PIN=9"), 2, &["at most 8 PIN"]);
    shop.all(&[&format!("{DISASSEMBLE} 4 --recovered PIN=8"), &format!("{DISASSEMBLE} 4")]);
    assert_eq!(shop.stock(), ["PIN,,16", "GLUE,G-1,4", "BOX,B-3,1"]);
    shop.receive("BOX", 1, "--lot BOUGHT");
    shop.expect(&format!("{DISASSEMBLE} 2"), 2, &["--lot", "2 lots"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn commands_of_level_2_can_be_retried_after_an_upgrade() {
    let shop = Shop::start_at(2).await;
    let order = "production purchase order --plant WORKS --location 20 --supplier 33 --number PO-1 --line";
    let purchase = number(&shop.json(&format!("{order} GLUE=2,due=2099-01-05"))["position"]["sequence"]);
    let lines = [
        &format!("{RECEIVE_GLUE} 1 --lot G-7 --expires 2099-01-31 --id a1"),
        &format!("production purchase receive {purchase} --quantity 3 --from 33 --lot G-7 --allow-excess --id a2"),
        "production item define --asset PIN --lot-minimum 5 --id a3",
        "production item describe PIN --set-supplier 33,price=2 --id a4",
    ];
    // At that level, `ctl` set a lot's date with a separate command, and sent a receipt without its terms.
    shop.json("inventory expiry --asset GLUE --lot G-7 --day 2099-01-31");
    for line in &lines[..2] {
        shop.json(&line.replace("--expires 2099-01-31", "").replace("--allow-excess", ""));
    }
    let rule = Some(api::lot_rule::Rule::Multiple(api::MultipleLot { minimum: 5, multiple: 1 }));
    let define = api::DefineItem { lot_rule: Some(api::LotRule { rule }), ..item(PIN, api::Source::Buy) };
    shop.append(CommandId(0xa3), Body::DefineItem(define)).await;
    let prices = vec![api::PriceBreak { quantity: 0, unit_price: 200 }];
    let suppliers = vec![api::Supplier { account_id: 33, prices, ..Default::default() }];
    let describe =
        api::DescribeItem { asset_id: PIN, suppliers: Some(api::Suppliers { suppliers }), ..Default::default() };
    shop.append(CommandId(0xa4), Body::DescribeItem(Box::new(describe))).await;
    let shop = shop.upgrade().await;
    shop.json("production item define --asset PIN --lot-multiple 3 --cost 0.0042");
    shop.json("production item describe PIN --set-supplier 40,price=0.001");
    for line in lines {
        assert_eq!(shop.json(line)["duplicate"], true, "{line}");
    }
    shop.expect(&lines[0].replace("01-31", "02-28"), 3, &["ID_REUSED"]);
    assert_eq!(shop.stock(), ["GLUE,G-7,4,2099-01-31"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_change_to_an_item_can_be_retried_after_later_changes() {
    let shop = Shop::start().await;
    shop.all(&[
        "asset create --code NUT --kind material",
        "production item define --asset NUT --source buy --currency USD",
    ]);
    let new = &shop.json("production item get NUT")["item"];
    assert_eq!(["standard_cost", "lead_days", "safety_stock", "reorder_point"].map(|it| number(&new[it])), [0; 4]);
    let lines = [
        "production item define --asset PIN --lot-minimum 5 --key minimum",
        "production item define --asset PIN --lot-multiple 3 --key multiple",
        "production item describe PIN --set-supplier 33,price=2 --key plain",
        "production item describe PIN --set-conversion box=10 --key box",
        "production item describe PIN --set-supplier 40,price=0.001 --key exact",
        "production item describe PIN --set-supplier 30,price=0.002 --set-conversion reel=100",
        "production item define --asset PIN --lot-minimum 7",
    ];
    shop.all(&lines);
    for line in &lines[..5] {
        assert_eq!(shop.json(line)["duplicate"], true, "{line}");
    }
    for other in [lines[0].replace('5', "6"), lines[2].replace("=2", "=3"), lines[3].replace("10", "12")] {
        shop.expect(&other, 3, &["ID_REUSED"]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn derived_lots_of_level_3_can_be_retried_after_an_upgrade() {
    let shop = Shop::start_at(3).await;
    shop.receive("PIN", 12, "");
    shop.receive("BOX", 1, "--lot OLD");
    shop.receive("GLUE", 6, "--lot G-1");
    let order = shop.old_order("--product BOX --quantity 6", 4, "B-1").await;
    let [start_day, due_day] = ["2099-01-05", "2099-01-08"].map(|date| dates::parse(date).expect("a date"));
    let replan =
        |quantity| Body::ReplanWorkOrder(api::ReplanWorkOrder { work_order_id: order, quantity, start_day, due_day });
    let undo = api::UndoCompletion { work_order_id: order, good: 1, lot: "B-1".to_owned(), ..Default::default() };
    let apart = disassembly(material(BOX, 3, "B-1"), vec![material(PIN, 6, ""), material(GLUE, 3, "G-1")]);
    for (id, body) in (0xa1..).zip([Body::UndoCompletion(undo), apart, replan(6), replan(5)]) {
        shop.append(CommandId(id), body).await;
    }
    let shop = shop.upgrade().await;
    let lines = [
        format!("production work-order undo {order} --good 1 --id a1"),
        format!("{DISASSEMBLE} 3 --lot B-1 --work-order {order} --id a2"),
        format!("production work-order replan {order} --due 2099-01-08 --id a3"),
        format!("production work-order replan {order} --quantity 5 --id a4"),
    ];
    assert_eq!(lines.each_ref().map(|line| shop.json(line)["duplicate"].clone()), [true; 4]);
    shop.expect(&format!("{} --lot OLD", lines[0]), 3, &["ID_REUSED"]);
    shop.expect(&format!("{} --recovered PIN=1", lines[1]), 3, &["ID_REUSED"]);
    assert_eq!(shop.stock(), ["PIN,,10", "GLUE,G-1,5", "BOX,OLD,1"]);
}
