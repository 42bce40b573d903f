//! Imports parts lists into a three-node cluster through the command line. Besides small files, one test uses
//! third-party bills of materials: the InvenTree demo data set and the open-source rover. Those files are not in this
//! repository, so that test is ignored by default.

use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::support::dev::{Dev, free_ports};

/// Returns the directory with the third-party files.
pub fn data() -> PathBuf {
    std::env::var_os("COUNTERFOIL_BOM_DATA")
        .expect("COUNTERFOIL_BOM_DATA must name the data directory: see tests/README.md")
        .into()
}

/// Returns the number of purchased parts in a product, their total quantity in thousandths, and their cost in cents.
fn needs(dev: &Dev, product: &str, quantity: &str) -> (usize, u64, u64) {
    let explode = ["production", "bom", "explode", product, "--quantity", quantity, "--on", "2026-12-01"];
    let response = dev.ctl(&explode);
    let bought = |need: &&Value| need["leaf"] == true;
    let leaves: Vec<&Value> = response["needs"].as_array().expect("needs").iter().filter(bought).collect();
    let units = |need: &&Value| {
        let asset = dev.ctl(&["asset", "get", &need["asset_id"].to_string()]);
        let scale = asset["asset"]["scale"].as_u64().expect("a scale") as u32;
        need["quantity"].as_u64().expect("a quantity") * 1_000 / 10_u64.pow(scale)
    };
    (leaves.len(), leaves.iter().map(units).sum(), response["cost"].as_u64().expect("a cost"))
}

#[test]
#[ignore = "requires COUNTERFOIL_BOM_DATA"]
fn third_party_bills_of_materials_are_imported_once_and_add_up() {
    let data = data();
    let file = |name: &str| data.join(name).to_str().expect("a UTF-8 path").to_owned();
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    let import = ["production", "import", "--plant", "DEMO", "--product", "ROVER"];
    let (bom, stock) = (file("inventree_demo_bom.csv"), file("inventree_demo_stock.csv"));
    let rover = file("open_source_rover_bom.csv");
    let files = ["--bom", &bom, "--bom", &rover, "--stock", &stock];
    let first = dev.ctl(&[&import[..], &files].concat());
    let counted = |key: &str| first[key].as_u64().expect("a number");
    assert_eq!((counted("assets_created"), counted("boms_defined"), counted("balances_counted")), (414 + 51, 26, 414));

    // Importing the same files again does not count the stock again, so it does not undo this stock issue.
    let location = first["location_id"].to_string();
    let issue = ["inventory", "issue", "--location", &location, "--asset", "Doohickey", "--quantity", "2", "--to", "1"];
    dev.ctl(&issue);
    let again = dev.ctl(&[&import[..], &files].concat());
    for nothing in ["assets_created", "items_defined", "boms_defined", "balances_counted"] {
        assert_eq!(again[nothing], 0, "{again:#}");
    }
    let left = dev.ctl(&["inventory", "on-hand", "DEMO", "--asset", "Doohickey"]);
    assert_eq!(left["stock"][0]["on_hand"], 18);

    assert_eq!(needs(&dev, "Master-Assembly", "1"), (72, 3_267_000, 0));
    let (parts, _, cost) = needs(&dev, "ROVER", "1");
    assert_eq!((parts, cost), (45, 125_331));
    assert_eq!(needs(&dev, "ROVER", "25").2, 25 * 125_331);
    let costs = dev.ctl(&["production", "item", "cost", "ROVER", "--on", "2026-12-01"]);
    assert_eq!((&costs["costs"][0]["level"], &costs["costs"][0]["total"]), (&Value::from(0), &Value::from(125_331)));
    dev.stop();
}

/// Imports these files. Returns the JSON output (`None` if the import failed) and stderr.
fn import(dev: &Dev, dir: &Path, files: &[(&str, &str, &str)], options: &[&str]) -> (Option<Value>, String) {
    let mut arguments =
        ["ctl", "--output", "json", "production", "import", "--plant", "WORKS"].map(str::to_owned).to_vec();
    for (option, name, text) in files {
        let path = dir.join(name);
        std::fs::write(&path, text).expect("a file");
        arguments.extend([(*option).to_owned(), path.display().to_string()]);
    }
    arguments.extend(options.iter().map(|option| (*option).to_owned()));
    let (code, printed, notes) = dev.run(&arguments.iter().map(String::as_str).collect::<Vec<_>>());
    ((code == 0).then(|| serde_json::from_str(&printed).expect("JSON")), notes)
}

fn units_are_converted_or_require_a_conversion(dev: &Dev, dir: &Path) {
    let stock = |name, text| import(dev, dir, &[("--stock", name, text)], &[]);
    let bom = ("--bom", "bread.csv", "Assembly,Part,Qty,Unit\nBread,Flour,0.5,kg\nBread,Bag,1,pcs\n");
    import(dev, dir, &[bom], &[]).0.expect("the import succeeds");
    let (done, printed) = stock("grams.csv", "Part,On hand,Unit\nFlour,125,g\n");
    assert!(done.is_some(), "{printed}");
    let (_, on_hand, _) = dev.run(&["ctl", "--output", "csv", "inventory", "on-hand", "WORKS"]);
    assert!(on_hand.lines().any(|row| row.starts_with("Flour,") && row.contains(",0.125,")), "{on_hand}");
    let (done, printed) = stock("boxes.csv", "Part,On hand,Unit\nBag,3,box\n");
    assert!(done.is_none() && printed.contains("--conversion box=12"), "{printed}");
}

/// Returns how many entries of a dry run would be created, changed and kept.
fn changes(response: &Value) -> [usize; 3] {
    let entries = response["entries"].as_array().expect("entries");
    ["create", "change", "keep"].map(|change| entries.iter().filter(|entry| entry["change"] == change).count())
}

#[test]
fn import_has_a_dry_run_and_is_all_or_nothing() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    let bom = (
        "--bom",
        "door.csv",
        "Door, rev. 3\nPart,Qty,Unit price\nWood,2,1.005\nScrew M4,8,0.0042\nScrew M4,4,0.0042\nTotal,14,\n",
    );
    let stock = ("--stock", "stock.csv", "Part;On hand\nwood;1,5\nScrew M4;100\n");
    let parts = || dev.ctl(&["asset", "list"])["assets"].as_array().expect("assets").len();
    let before = parts();

    let dry = ["--product", "DOOR", "--dry-run"];
    let (shown, notes) = import(&dev, dir.path(), &[bom, stock], &dry);
    let shown = shown.expect("the dry run succeeds");
    assert_eq!((changes(&shown), parts()), ([9, 2, 0], before), "{shown:#}");
    for note in ["line 6: ignored: total", "wood was matched to Wood"] {
        assert!(notes.contains(note), "{notes}");
    }
    let (done, _) = import(&dev, dir.path(), &[bom, stock], &dry[..2]);
    let done = done.expect("the import succeeds");
    for key in ["plant_id", "location_id", "assets_created", "items_defined", "boms_defined", "balances_counted"] {
        assert_eq!(done[key], shown[key], "{key}");
    }
    let (again, _) = import(&dev, dir.path(), &[bom, stock], &dry);
    assert_eq!(changes(&again.expect("the dry run succeeds")), [0, 0, 6]);
    let made_of = dev.ctl(&["production", "bom", "get", "DOOR", "--bom-version", "1"]);
    let quantities: Vec<&Value> =
        made_of["bom"]["lines"].as_array().expect("lines").iter().map(|line| &line["quantity"]).collect();
    assert_eq!(quantities, [20, 12], "2.0 of wood, and 8 + 4 screws");

    // If any row cannot be imported, no row is.
    let (parts_before, location) = (parts(), done["location_id"].to_string());
    let other = ("--stock", "more.csv", "Part,On hand\nWood,3\nHinge,4\n");
    let (refused, asked) = import(&dev, dir.path(), &[other], &[]);
    assert!(refused.is_none() && asked.contains("Hinge (line 3)") && asked.contains("--unknown-parts"), "{asked}");
    dev.ctl(&["account", "freeze", &location]);
    let (refused, frozen) = import(&dev, dir.path(), &[other], &["--unknown-parts", "add"]);
    assert!(
        refused.is_none() && frozen.contains("ACCOUNT_FROZEN") && frozen.contains("nothing was changed"),
        "{frozen}"
    );
    assert_eq!(parts(), parts_before);
    dev.ctl(&["account", "unfreeze", &location]);
    let (skipped, _) = import(&dev, dir.path(), &[other], &["--unknown-parts", "skip"]);
    assert_eq!((&skipped.expect("the import succeeds")["balances_counted"], parts()), (&Value::from(1), parts_before));
    units_are_converted_or_require_a_conversion(&dev, dir.path());
    dev.stop();
}
