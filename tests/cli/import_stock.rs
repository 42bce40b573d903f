//! `ctl production import`: stock by location and lot, suppliers, and the product's own exports.

use std::process::{Command, Output};

use counterfoil::config::{Config, MemberConfig};
use counterfoil::node::Node;
use serde_json::Value;

use crate::support::ports::free_port;

/// An empty cluster of one node, and a directory for files.
struct Firm {
    endpoint: String,
    _node: Node,
    files: tempfile::TempDir,
}

impl Firm {
    async fn start() -> Self {
        let (files, mut config) = (tempfile::tempdir().expect("a temporary directory"), Config::default());
        let [endpoint, raft_endpoint] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
        config.node.id = 1;
        config.node.data_dir = files.path().join("data");
        config.node.client_listen = endpoint.parse().expect("an address");
        config.node.raft_listen = raft_endpoint.parse().expect("an address");
        config.cluster.name = "test".to_owned();
        config.cluster.members = vec![MemberConfig { id: 1, client_endpoint: endpoint.clone(), raft_endpoint }];
        let firm = Self { endpoint, _node: Node::start(config).await.expect("the node starts"), files };
        firm.ctl("account create --account-id 1 --issuer");
        firm
    }

    fn run(&self, line: &str) -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_counterfoil"));
        command.current_dir(self.files.path()).args(["ctl", "--endpoint", &self.endpoint]);
        command.args(line.split_whitespace()).output().expect("ctl runs")
    }

    /// Runs `ctl`, asserts that it succeeds, and returns its stdout.
    fn bytes(&self, line: &str) -> Vec<u8> {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    }

    fn ctl(&self, line: &str) -> String {
        String::from_utf8(self.bytes(line)).expect("UTF-8")
    }

    fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.ctl(&format!("--output json {line}"))).expect("JSON")
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        std::fs::write(self.files.path().join(name), content).expect("the file is written");
    }

    /// Imports a file. `options` ends with the option that takes the file.
    fn import(&self, options: &str, content: &str) -> Value {
        self.write("list.csv", content);
        self.json(&format!("production import --plant WORKS {options} list.csv"))
    }

    /// Asserts that an import stops with a message that contains `expected`, and changes nothing.
    fn stops(&self, options: &str, content: &str, expected: &str) {
        let sequence = || self.json("asset list")["position"]["sequence"].clone();
        let before = sequence();
        self.write("list.csv", content);
        let output = self.run(&format!("production import --plant WORKS {options} list.csv"));
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && error.contains(expected), "{content}: {error}");
        assert_eq!(sequence(), before, "{expected}");
    }

    /// Returns some columns of a list, as sorted rows.
    fn table(&self, line: &str, columns: &str) -> Vec<String> {
        let text = self.bytes(&format!("--output csv {line}"));
        let mut reader = csv::Reader::from_reader(&text[..]);
        let headings = reader.headers().expect("a header").clone();
        let index = |name| headings.iter().position(|it| it == name).unwrap_or_else(|| panic!("{name}: {headings:?}"));
        let indexes: Vec<usize> = columns.split(',').map(index).collect();
        let pick = |row: csv::StringRecord| indexes.iter().map(|index| &row[*index]).collect::<Vec<_>>().join(",");
        let mut rows: Vec<String> = reader.records().map(|row| pick(row.expect("a row"))).collect();
        rows.sort();
        rows
    }

    fn lots(&self) -> Vec<String> {
        self.table("inventory lots --plant WORKS", "item,location name,lot,quantity,expires,quarantined")
    }

    fn level(&self, item: &str, field: &str) -> Value {
        self.json(&format!("inventory on-hand WORKS --asset {item}"))["stock"][0][field].clone()
    }

    fn suppliers(&self) -> Vec<String> {
        let columns = "item,supplier name,supplier code,lead days,minimum,multiple,from quantity,price,per";
        self.table("production item suppliers", columns)
    }
}

const STOCK: &str = "Item,Warehouse,Batch,Expiry Date,Quantity,Unit price\n\
    GLUE,Shelf A,B1,2024-01-31,10,2.00\nGLUE,Shelf A,B2,2142-01-31,5,3.00\nGLUE,Yard,B2,,1,3.00\n\
    GLUE,Yard,,2141-06-30,2,4.00\nSCREW,Yard,,,4000,0.0042\nSCREW,yard,,,6000,0.0042\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn stock_arrives_by_location_and_lot_with_its_value() {
    let firm = Firm::start().await;
    firm.stops("--stock", STOCK, "--unknown-locations");
    assert_eq!(firm.import("--unknown-locations add --stock", STOCK)["balances_counted"], 5);
    let imported = [
        "GLUE,WORKS:Shelf A,B1,10,2024-01-31,",
        "GLUE,WORKS:Shelf A,B2,5,2142-01-31,",
        "GLUE,WORKS:Yard,B2,1,2142-01-31,",
        "GLUE,WORKS:Yard,EXP-2141-06-30,2,2141-06-30,",
        "SCREW,WORKS:Yard,,10000,,",
    ];
    assert_eq!(firm.lots(), imported);
    assert_eq!(firm.level("GLUE", "available"), 8, "the expired lot is blocked");
    let values = firm.json("inventory value WORKS --moving-average");
    let values: Vec<&Value> =
        values["values"].as_array().expect("values").iter().map(|it| &it["closing_value"]).collect();
    assert_eq!(values, [2_000 + 1_500 + 300 + 800, 4_200]);
    assert_eq!(firm.import("--stock", STOCK)["balances_counted"], 0);

    let report = String::from_utf8(firm.run("production import --plant WORKS --stock list.csv").stderr).expect("UTF-8");
    assert!(report.contains("stock value in USD: 88.00 in the files, 88.00 in the ledger"), "{report}");

    let list = |rows: &str| format!("Item,Location,Lot,Expiry,Quantity\n{rows}\n");
    // The expired lot is in another location.
    firm.stops("--stock", &list("GLUE,Yard,B1,2142-01-31,3"), "2142-01-31 in the file but 2024-01-31 in the ledger");
    firm.stops("--stock", &list("GLUE,Yard,C,2142-01-31,3\nGLUE,Shelf A,C,2142-02-01,3"), "in an earlier row");
    firm.stops("--stock", &list("GLUE,Yard,C 1,,3\nGLUE,Yard,C-1,,3"), "would both be C-1");
    firm.stops("--stock", &list("SCREW,Yard,S1,2024-01-31,3"), "is not lot-tracked");
    let recount = list("GLUE,Outside,B2,,7");
    firm.stops("--stock", &recount, "--map-location");
    firm.stops("--map-location Outside=1 --stock", &recount, "1 is not a location");
    firm.stops("--map-location Outside=Yard --stock", &recount, "--unlisted-lots");
    firm.import("--map-location Outside=Yard --unlisted-lots zero --stock", &recount);
    assert_eq!(firm.lots(), [imported[0], imported[1], "GLUE,WORKS:Yard,B2,7,2142-01-31,", imported[4]]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn stock_is_not_doubled_by_other_options_or_revived_by_another_spelling() {
    let firm = Firm::start().await;
    let list = "Part,Qty,Location,Lot,Expiry\nOIL,5,Shelf A,L1,2024-01-31\nOIL,7,Shelf B,L2,\n";
    firm.import("--unknown-locations merge --stock", list);
    firm.stops("--unknown-locations add --stock", list, "already counted from these files");
    assert_eq!(firm.import("--unknown-locations merge --stock", list)["balances_counted"], 0);
    firm.stops("--unlisted-lots zero --stock", "Part,Qty,Lot\nOIL,5,l1\n", "L1 and l1, which differ only in case");
    assert_eq!([firm.level("OIL", "on_hand"), firm.level("OIL", "available")], [12, 7]);

    // Earlier releases ignored locations and lots, and counted each item's total.
    let list = "Part,Qty,Location,Lot\nWAX,5,Shelf A,L1\nWAX,7,Shelf B,L2\n";
    firm.import("--unknown-parts add --columns location=,lot= --stock", list);
    firm.stops("--unknown-locations add --stock", list, "already counted from these files");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_list_that_version_0_4_0_imported_is_not_counted_again() {
    let firm = Firm::start().await;
    firm.import("--stock", "Part,Qty\nOIL,1\n");
    // The location and the id are those of that version's import of the list below.
    let count = "inventory count --location 1641752900 --asset OIL --reason IMPORT";
    firm.ctl(&format!("{count} --counted 5 --id 4e79e286832b4ed434621b18a9765ee5"));
    firm.ctl(&format!("{count} --counted 3"));
    assert_eq!(firm.import("--stock", "Part,Qty\nOIL,5\n")["balances_counted"], 0);
    assert_eq!(firm.level("OIL", "on_hand"), 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn new_locations_do_not_double_the_stock_of_an_earlier_list() {
    let firm = Firm::start().await;
    let list = "Part,Qty,Location,Lot\nOIL,5,North,L1\nOIL,7,South,L2\nWAX,7,South,\n";
    firm.import("--unknown-locations merge --stock", list);
    let later = list.replace('7', "6");
    firm.stops("--unknown-locations add --stock", &later, "(default-location)=zero");
    for _ in 0..2 {
        firm.import("--unknown-locations add --value (default-location)=zero --stock", &later);
        assert_eq!([firm.level("OIL", "on_hand"), firm.level("WAX", "on_hand")], [11, 6]);
    }

    firm.import("--stock", "Part,Qty\nWAX,2\n");
    firm.import("--unknown-locations add --value (default-location)=keep --stock", "Part,Qty,Location\nWAX,1,East\n");
    assert_eq!(firm.level("WAX", "on_hand"), 9);
    firm.import("--unknown-parts add --stock", "Part,Qty\nTAR,3\n");
    firm.stops("--stock", "Part,Qty,Location\nWAX,1,East\nTAR,3,East\n", "elsewhere: TAR, WAX");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn weeks_of_lead_time_follow_the_calendar_of_the_plant() {
    let firm = Firm::start().await;
    firm.write("list.csv", "Part,Qty,Lead time\nOIL,5,2 weeks\n");
    let report = String::from_utf8(firm.run("production import --plant WORKS --stock list.csv").stderr).expect("UTF-8");
    let items = || firm.ctl("--output csv production item list");
    assert!(items().contains("OIL,buy,14,"), "{}", items());
    firm.ctl(report.split('`').find(|it| it.starts_with("production plant calendar")).expect(&report));
    firm.ctl("production import --plant WORKS --stock list.csv");
    assert!(items().contains("OIL,buy,10,"), "{}", items());
}

const SUPPLIERS: &str = "Part number,Name,Supplier,Supplier part number,Lead time,MOQ,Order multiple,Price\n\
    R-1,Resistor,North,N-17,5,5000,5000,21.00/5000\nR-1,Resistor,North,N-17,5,50000,5000,0.0031\n\
    R-1,Resistor,South,\"S,9\",10,100,,0.02\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn supplier_lists_change_only_what_they_give() {
    let firm = Firm::start().await;
    // The part is first known only by its name.
    firm.import("--lead-days 9 --stock", "Part,On hand,Minimum stock,Unit price\nResistor,10,3,0.0042\n");
    let done = firm.import("--suppliers", SUPPLIERS);
    assert_eq!((&done["assets_created"], &done["suppliers_set"]), (&0.into(), &2.into()));
    let south = "Resistor,suppliers:South,S,9,10,100,,,0.02,1";
    let north = [",21.00,5000", "50000,0.0031,1"].map(|it| format!("Resistor,suppliers:North,N-17,5,5000,5000,{it}"));
    assert_eq!(firm.suppliers(), [&north[0], &north[1], south]);
    let item = firm.table("production item list", "item,part number,lead days,reorder at,standard cost");
    assert_eq!(item, ["Resistor,R-1,9,3,0.0042 USD"]);
    assert_eq!(firm.import("--suppliers", SUPPLIERS)["items_defined"], 0);

    firm.import("--suppliers", "Part number,Supplier,Price\nR-1,NORTH,0.01\n");
    assert_eq!(firm.suppliers(), ["Resistor,suppliers:North,N-17,5,5000,5000,,0.01,1", south]);
    firm.stops("--suppliers", "Part number,Supplier,Price\nR-1,North,1\nR-1,North,2\n", "a second price");
    firm.stops("--suppliers", "Part number,Supplier,Price\nR-1,North,21.00/reel\n", "--conversion reel=");
    // A bill of materials neither creates suppliers nor replaces their terms.
    let before = firm.suppliers();
    let bom = "Part number,Qty,Supplier,Unit price\nR-1,2,North,0.05\nC-1,1,West,0.10\n";
    firm.import("--product BOARD --bom", bom);
    assert_eq!(firm.suppliers(), before);

    firm.import("--suppliers", "Part number,Supplier,Preferred\nR-1,North,no\nR-1,South,yes\n");
    let listed = firm.ctl("--output csv production item suppliers");
    assert!(listed.find("South") < listed.find("North"), "{listed}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn parts_with_different_numbers_or_units_are_never_merged() {
    let firm = Firm::start().await;
    firm.write("bom.csv", "Part number,Name,Qty,Unit\nB-1,Bolt,4,pcs\nW-1,Wire,2,m\n");
    let (with_bom, other_bolt) =
        ("--product KIT --bom bom.csv --stock", "Part number,Name,On hand\nB-2,Bolt,7\nW-1,Wire,1\n");
    firm.stops(with_bom, other_bolt, "--unknown-parts");
    firm.stops(with_bom, "Part number,On hand,Unit\nB-1,3,kg\n", "both in pieces and in kg");
    firm.ctl("production import --plant WORKS --product KIT --bom bom.csv");
    firm.stops("--stock", other_bolt, "--unknown-parts");
    firm.stops("--stock", "Part number,On hand,Unit\nW-1,3,pcs\n", "its item is counted in m");
    firm.import("--unknown-parts add --stock", other_bolt);
    assert_eq!(firm.table("inventory lots --plant WORKS", "item,quantity"), ["Bolt.B-2,7", "Wire,1.000"]);
}

const EXPORTS: [(&str, &str); 3] = [
    ("--items", "production item list"),
    ("--suppliers", "production item suppliers"),
    ("--stock", "inventory lots --plant WORKS"),
];

/// Returns the rows of all exports, without regard to their order.
fn state(firm: &Firm) -> Vec<String> {
    let text = EXPORTS.map(|(_, list)| firm.ctl(&format!("--output csv {list}"))).concat();
    let mut rows: Vec<String> = text.lines().map(str::to_owned).collect();
    rows.sort();
    rows
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn exports_import_again_to_the_same_state() {
    let firm = Firm::start().await;
    firm.import("--unknown-locations add --stock", STOCK);
    firm.import("--suppliers", SUPPLIERS);
    for line in [
        "asset create --asset-id 7 --code EUR --scale 2 --kind currency",
        "asset create --asset-id 8 --code =1,5 --scale 3 --kind product",
        "production item define --asset 8 --source make --currency EUR --cost 1.234 --lead-days 4 --lot-minimum 1 \
         --lot-multiple 0.25 --safety-stock 1.5 --reorder-point 2",
        "production item describe 8 --name Größe --description @home --unit kg --supplier 1,price=1.50",
        "inventory receive --location WORKS:Yard --asset 8 --quantity 1.5 --from 1",
        "asset create --asset-id 9 --code 0042 --scale 0 --kind material",
        "production item define --asset 9 --source buy --currency USD --lot-fixed 12 --phantom",
        "inventory quarantine --asset GLUE --lot B2 --reason QA",
    ] {
        firm.ctl(line);
    }
    let original = state(&firm);
    for format in ["csv", "xlsx"] {
        let copy = Firm::start().await;
        let export = |name: &str, list: &str| {
            let content = firm.bytes(&format!("--output {format} {list}"));
            [&firm, &copy].iter().for_each(|it| it.write(name, &content));
        };
        let mut import = "production import --plant WORKS --unknown-locations add".to_owned();
        for (option, list) in EXPORTS {
            export(&option[2..], list);
            import += &format!(" {option} {}", &option[2..]);
        }
        export("on-hand", "inventory on-hand WORKS");
        let on_hand = "production import --plant WORKS --unknown-locations add --stock on-hand";
        let error = String::from_utf8_lossy(&copy.run(on_hand).stderr).into_owned();
        assert!(error.contains("GLUE has blocked stock in lots that the file does not name"), "{error}");

        assert_eq!(firm.json(&import)["items_defined"], 0, "{format}");
        copy.ctl(&import);
        assert_eq!((&state(&firm), &state(&copy)), (&original, &original), "{format}");

        export("expiring", "inventory expiring WORKS --by 2141-12-31");
        export("lot", "inventory lots --asset GLUE --lot B1");
        for file in ["on-hand", "expiring", "lot"] {
            let done = firm.json(&format!("production import --plant WORKS --stock {file}"));
            assert!(done["items_defined"] == 0 && done["balances_counted"] != 0, "{file}: {done}");
            assert_eq!(state(&firm), original, "{file}.{format}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn an_import_that_created_only_some_assets_resumes() {
    let firm = Firm::start().await;
    let list = "Part,Qty\nOIL,5\nWAX,7\n";
    let preview = firm.import("--dry-run --stock", list);
    let oil = preview["entries"].as_array().expect("entries").iter().find(|it| it["code"] == "OIL").expect("a part");
    firm.ctl(&format!(
        "asset create --asset-id {} --code OIL --scale 0 --kind material",
        oil["create_asset"]["asset_id"]
    ));
    assert_eq!(firm.import("--stock", list)["balances_counted"], 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn free_stock_does_not_get_the_price_of_other_rows() {
    let firm = Firm::start().await;
    firm.import("--stock", "Part,Lot,Qty,Unit cost\nBolt,A,1,10\nBolt,B,9,0\n");
    let report = String::from_utf8(firm.run("production import --plant WORKS --stock list.csv").stderr).expect("UTF-8");
    assert!(report.contains("10.00 in the files, 10.00 in the ledger"), "{report}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_price_has_one_column_and_can_give_a_new_item_its_unit() {
    let firm = Firm::start().await;
    firm.stops("--columns price=A,price=B --items", "Part,A,B\nSand,1,2\n", "a second column");
    firm.import("--items", "Part,Price per kg\nSand,2.50\n");
    assert_eq!(firm.table("production item list", "item,unit"), ["Sand,kg"]);
    firm.stops("--stock", "Part,Qty,Price per kg\nLime,4,2.50\n", "--value 'per kg=unit'");
    firm.stops("--stock", "Part,Qty,Price per kg\nLime,4,2.50\nPail,1,3\n", "priced per kg: Lime, Pail.");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn one_error_names_the_lines_of_all_cycles() {
    let firm = Firm::start().await;
    let list = "Parent,Part,Qty\nA,B,1\nB,A,1\nC,D,1\nD,C,1\n";
    firm.stops("--bom", list, "(lines 2, 3)");
    firm.stops("--bom", list, "--skip-rows 3,5");
    firm.import("--skip-rows 3,5 --bom", list);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_later_option_replaces_the_column_of_a_field() {
    let firm = Firm::start().await;
    firm.import("--columns part=Name --columns part=Thing --items", "Name,Thing\nSand,Lime\n");
    assert_eq!(firm.table("production item list", "item"), ["Lime"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_bill_starts_on_the_date_in_its_file() {
    let firm = Firm::start().await;
    firm.write("list.csv", "Parent,Part,Qty,Valid from\nA,B,1,2020-03-04\n");
    let import = "production import --plant WORKS --bom list.csv --dry-run";
    assert!(firm.ctl(import).contains("from 2020-03-04"));
    assert!(firm.ctl(&format!("{import} --from 2019-01-01")).contains("from 2019-01-01"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn one_error_names_every_conflict() {
    let firm = Firm::start().await;
    let lots = "Part,Lot,Expiry,Qty\nOil,L1,2140-01-31,1\nWax,L2,2140-01-31,1\nWax,L3,2140-01-31,1\n";
    firm.import("--stock", lots);
    firm.stops("--stock", &lots.replace(",L1", ",l1").replace(",L3", ",l3"), "L3 and l3");
    firm.stops("--stock", &lots.replace("2140", "2141"), "lot L3 with the expiry date");
    let prices = "Part,Supplier,Price\nOil,North,1/10\nOil,North,3/20\nWax,North,1/10\nWax,North,3/20\n";
    firm.stops("--suppliers", prices, "(line 5)");
    firm.stops("--suppliers", &prices.replace("/20", "/10"), "--skip-rows 3,5");
    firm.stops("--stock", "SKU,store_id,Qty\nOil,S1,1\nOil,S2,2\n", "--unknown-locations");
    firm.stops("--stock", "SKU,store_id,Qty\nOil,S1,1\nOil,S2,2\n", "in column \"store_id\"");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_row_number_does_not_give_stock_to_another_part() {
    let firm = Firm::start().await;
    let stock = || ["OIL-10W", "OIL-20W"].map(|code| firm.level(code, "on_hand"));
    firm.import("--stock", "SKU,Name,Qty\n1,OIL-10W,5\n2,OIL-20W,7\n");
    firm.stops("--stock", "SKU,Name,Qty\n1,TAR,50\n", r#"1 is "TAR" in the files but "OIL-10W" in the ledger"#);

    let sorted = "SKU,Name,Qty\n1,OIL-20W,8\n2,OIL-10W,6\n";
    firm.stops("--stock", sorted, "--ignore-columns");
    firm.import("--ignore-columns SKU --stock", sorted);
    assert_eq!(stock(), [6, 8]);

    firm.import("--stock", "SKU,Name,Qty\n1,oil 10w,1\n");
    firm.import("--value (renamed)=yes --stock", "SKU,Name,Qty\n2,Lubricant,2\n");
    assert_eq!(stock(), [1, 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_revision_that_would_not_take_effect_stops() {
    let firm = Firm::start().await;
    let cart = "Level,Part,Qty\n0,Cart,1\n1,Wheel,4\n2,Hub,2";
    firm.import("--from 2026-06-01 --bom", cart);
    firm.stops("--bom", &cart.replace("Hub,2", "Hub,3"), "applies from 2026-06-01");
    let emptied = cart.replace("Hub,2", "Hub,0");
    firm.stops("--from 2026-07-01 --bom", &emptied, "--skip-rows 4");
    assert_eq!(firm.import("--from 2026-07-01 --skip-rows 4 --bom", &emptied)["boms_defined"], 0);
    firm.stops("--from 2026-07-01 --bom", "Parent,Part,Qty\nCart,Wheel,4\nWheel,Hub,0", "--skip-rows 3");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_batch_is_converted_to_the_unit_of_its_item() {
    let firm = Firm::start().await;
    firm.import("--stock", "Part,Qty,Unit\nGlue,500,g\n");
    let odoo = "Product,Quantity,Unit of Measure,BoM Lines/Component,BoM Lines/Quantity\nGlue,1,kg,Resin,8\nBun,2,Dozens,Egg,1\n";
    firm.import("--bom", odoo);
    let output = |item: &str| firm.json(&format!("production bom get {item} --bom-version 1"))["bom"]["output"].clone();
    assert_eq!([output("Glue"), output("Bun")], [1_000, 24]);
    firm.import("--bom", &odoo.replace("Glue", "Paste"));
    assert_eq!(firm.import("--bom", &odoo.replace("Glue,1,kg,Resin,8", "Paste,500,g,Resin,4"))["boms_defined"], 0);
}

/// Returns the credits minus the debits of the plant's `goods_received` and `count_variance`, in cents.
fn received_and_variance(firm: &Firm) -> [i64; 2] {
    let report = firm.json("report trial-balance");
    let net = |row: &Value| row["credit"].as_i64().expect("a credit") - row["debit"].as_i64().expect("a debit");
    [":goods_received", ":count_variance"].map(|account| {
        let rows = report["rows"].as_array().expect("rows").iter();
        rows.filter(|row| row["name"].as_str().is_some_and(|name| name.ends_with(account))).map(net).sum::<i64>()
    })
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn the_surplus_of_a_stocktake_is_count_variance() {
    let firm = Firm::start().await;
    let list = |bolts: u32, nuts: u32| format!("Part,Qty,Unit cost\nBOLT,{bolts},2.00\nNUT,{nuts},2.00\n");
    firm.import("--stock", &list(100, 100));
    assert_eq!(received_and_variance(&firm), [40_000, 0]);
    firm.import("--stock", &list(110, 90));
    assert_eq!(received_and_variance(&firm), [40_000, 0]);

    // An item that had run out is not new to the plant.
    firm.import("--stock", &list(0, 90));
    firm.import("--stock", &list(5, 90));
    assert_eq!(received_and_variance(&firm), [40_000, -21_000]);

    firm.stops("--value (stock)=new --stock", &list(6, 90), "opening or count");
    firm.import("--value (stock)=opening --stock", &list(6, 90));
    assert_eq!(received_and_variance(&firm), [40_200, -21_000]);
    firm.import("--value (stock)=count --unknown-parts add --stock", "Part,Qty,Unit cost\nPIN,3,1.00\n");
    assert_eq!(received_and_variance(&firm), [40_200, -20_700]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_further_location_has_opening_stock_only_on_request() {
    let firm = Firm::start().await;
    let list = |location: &str| format!("Part,Location,Qty,Unit cost\nBOLT,{location},10,2.00\n");
    let options = "--unknown-locations add --value (default-location)=keep --stock";
    firm.import(options, &list("North"));
    firm.import(&format!("--value (stock)=opening {options}"), &list("South"));
    assert_eq!(received_and_variance(&firm), [4_000, 0]);
    firm.import(options, &list("East"));
    assert_eq!(received_and_variance(&firm), [4_000, 2_000]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn every_count_of_a_lot_tracked_item_names_a_lot() {
    let firm = Firm::start().await;
    let options = "--lot-tracked --unknown-parts add --stock";
    let lots = |item: &str| {
        let all = firm.table("inventory lots --plant WORKS", "item,lot,quantity");
        all.into_iter().filter(|row| row.starts_with(item)).collect::<Vec<_>>()
    };
    for quantity in [5, 8] {
        firm.import(options, &format!("Part,Qty,Unit cost\nOIL,{quantity},2.00\n"));
        assert_eq!(lots("OIL"), [format!("OIL,NO-LOT,{quantity}")]);
    }

    firm.import(options, "Part,Lot,Qty\nWAX,A,3\nWAX,B,4\n");
    firm.stops(options, "Part,Qty\nWAX,6\n", "which lots differ");
    assert_eq!(firm.import(options, "Part,Qty\nWAX,7\n")["balances_counted"], 1);
    assert_eq!(lots("WAX"), ["WAX,A,3", "WAX,B,4"]);
    firm.import(options, "Part,Qty\nWAX,0\n");
    assert_eq!(firm.level("WAX", "on_hand"), 0);

    // The lot that the import assigns is not part of a count's key.
    let first = "Part,Qty\nTAR,9\n";
    firm.import(options, first);
    firm.import(options, "Part,Qty\nTAR,4\n");
    assert_eq!(firm.import(options, first)["balances_counted"], 0);
    assert_eq!(firm.level("TAR", "on_hand"), 4);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn questions_are_shortened_unless_the_output_is_json() {
    let firm = Firm::start().await;
    let error = |format: &str| {
        let output = firm.run(&format!("{format} production import --plant WORKS --stock list.csv"));
        assert_eq!(output.status.code(), Some(1));
        String::from_utf8(output.stderr).expect("UTF-8")
    };
    let answers = |error: &str| error.lines().filter(|line| line.starts_with("    --")).count();
    firm.write("list.csv", "Part,Qty,Zork\nA,4,7\nB,1,9\n");
    let (short, full) = (error(""), error("--output json"));
    let first_question = short.split("\n2. ").next().expect("a question");
    assert!(answers(first_question) == 3 && first_question.contains("--ignore-columns Zork"), "{short}");
    assert!(answers(&full) > 10 && !full.contains("more with"), "{full}");

    firm.write("list.csv", "Part,Qty,Status\nA,1,Q1\nB,1,Q2\nC,2,Q3\n");
    let (short, full) = (error(""), error("--output json"));
    assert!(short.contains(r#""Q1" is unknown. The same applies to 2 more: "Q2", "Q3""#), "{short}");
    assert!(!short.contains("Q3=blocked") && full.contains("--value Q3=blocked"), "{short}{full}");
}
