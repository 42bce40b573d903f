//! User errors in production commands. Each must fail with a message that names the problem, and have no effect.

use std::path::Path;

use serde_json::Value;

use crate::support::dev::{Dev, free_ports};

pub fn number(value: &Value) -> u64 {
    value.as_u64().unwrap_or_else(|| panic!("{value} is not a number"))
}

/// Runs `ctl` with the whitespace-separated arguments in `line` and returns its JSON output.
pub fn ctl_json(dev: &Dev, line: &str) -> Value {
    dev.ctl(&line.split_whitespace().collect::<Vec<_>>())
}

/// Runs `ctl` with the arguments in `line`, asserts that it fails, and returns its stderr.
pub fn ctl_error(dev: &Dev, line: &str) -> String {
    let (code, printed, error) = dev.run(&["ctl"].into_iter().chain(line.split_whitespace()).collect::<Vec<_>>());
    assert_ne!(code, 0, "{line}: {printed}");
    error
}

fn last_event(dev: &Dev) -> u64 {
    number(&ctl_json(dev, "asset list")["position"]["sequence"])
}

/// Writes a bill-of-materials file and returns its path.
fn bom(dir: &Path, name: &str, rows: &[&str]) -> String {
    let path = dir.join(name);
    let header = "parent_id,parent,child_id,child,qty,optional,consumable,reference";
    std::fs::write(&path, format!("{header}\n{}\n", rows.join("\n"))).expect("a file");
    path.to_str().expect("a UTF-8 path").to_owned()
}

/// Sets up a plant that makes carts from wheels, a market for wheels, and a plan.
fn shop(dev: &Dev) {
    for line in [
        "account create --account-id 20",
        "account create --account-id 30 --issuer",
        "account create --account-id 33 --issuer",
        "production plant define --plant-id 1 --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20",
        "asset create --asset-id 50 --code WHEEL --scale 0 --kind material",
        "asset create --asset-id 51 --code CART --scale 0 --kind product",
        "production item define --asset WHEEL --source buy --currency USD --lot-tracked",
        "production item define --asset CART --source make --currency USD",
        "production bom define --product CART --bom-version 1 --line WHEEL=4",
        "market create --market-id 40 --symbol WHEEL/USD --base WHEEL --quote USD --tick 0.01 --lot 1 --fee-account 2 \
         --quantity-max 1000 --notional-max 100000",
        "inventory receive --location 20 --asset WHEEL --quantity 8 --from 33 --lot W-1",
        "production plan create --plant WORKS --name SPRING --id a1",
        "production plan add SPRING --demand CART=4,due=2027-02-01",
    ] {
        ctl_json(dev, line);
    }
}

#[test]
fn user_errors_are_named_and_have_no_effect() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    shop(&dev);
    ids_are_used_once(&dev);
    purchase_is_linked_only_to_a_valid_order(&dev);
    order_results_show_the_filled_quantity(&dev);
    returned_material_keeps_its_lot(&dev);
    overflow_errors_name_the_item(&dev);
    imports_are_validated_before_any_change(&dev);
    import_succeeds_after_the_cause_of_a_rejection_is_fixed(&dev);
    dev.stop();
}

fn ids_are_used_once(dev: &Dev) {
    let firm = "production plan firm SPRING --on 2027-01-04 --location 20";
    let before = last_event(dev);
    assert!(ctl_error(dev, &format!("{firm} --id a1")).contains("ID_REUSED"));
    assert_eq!(last_event(dev), before, "nothing was firmed");
    let firmed = ctl_json(dev, &format!("{firm} --id a2"));
    assert_eq!(
        ctl_json(dev, &format!("{firm} --id a2"))["position"],
        firmed["position"],
        "a retry returns the original result"
    );
    ctl_json(dev, "production plan create --plant WORKS --name OTHER --id a3");
    let other = ctl_error(dev, "production plan firm OTHER --on 2027-01-04 --location 20 --id a2");
    assert!(other.contains("ID_REUSED"), "{other}");
    for _ in 0..2 {
        let rejected = ctl_error(dev, "production plan firm OTHER --on 2027-01-04 --location 999 --key rejected");
        assert!(rejected.contains("UNKNOWN_ACCOUNT"), "{rejected}");
    }
}

fn purchase(dev: &Dev) -> Value {
    ctl_json(dev, "production purchase list WORKS")["purchases"][0].clone()
}

fn purchase_is_linked_only_to_a_valid_order(dev: &Dev) {
    let id = number(&purchase(dev)["purchase_id"]);
    for (terms, reason) in [
        ("--side buy --quantity 1 --limit 9000.00", "INSUFFICIENT_AVAILABLE"),
        ("--side sell --quantity 1 --limit 9.00", "NOT_THE_PURCHASE"),
        ("--side buy --quantity 5000 --limit 0.01", "QUANTITY_ABOVE_MAX"),
    ] {
        let error = ctl_error(dev, &format!("order place --account 20 --market WHEEL/USD {terms} --purchase {id}"));
        assert!(error.contains(reason), "{terms}: {error}");
        assert_eq!(purchase(dev)["client_order_id"], "", "{terms} must not link the purchase");
    }
    ctl_json(dev, "transfer create --debit 1001 --credit 20 --asset USD --amount 500");
    let buy =
        format!("order place --account 20 --market WHEEL/USD --side buy --quantity 8 --limit 2.00 --purchase {id}");
    ctl_json(dev, &format!("{buy} --id b1"));
    assert!(ctl_error(dev, &format!("{buy} --tif ioc --id b2")).contains("PURCHASE_LINKED"));
    assert_eq!(purchase(dev)["client_order_id"], "000000000000000000000000000000b1");
}

fn order_results_show_the_filled_quantity(dev: &Dev) {
    ctl_json(dev, "order place --account 33 --market WHEEL/USD --side sell --quantity 3 --limit 2.00");
    let filled = |line: &str| {
        let (code, printed, error) = dev.run(&["ctl"].into_iter().chain(line.split_whitespace()).collect::<Vec<_>>());
        assert_eq!(code, 0, "{printed}{error}");
        printed.lines().find_map(|line| line.trim().strip_prefix("filled ")).expect("a row").trim().to_owned()
    };
    assert_eq!(filled("order replace c:b1 --account 20 --quantity 7"), "3");
    assert_eq!(filled("order cancel c:b1 --account 20"), "3");
}

fn returned_material_keeps_its_lot(dev: &Dev) {
    let dates = "--start 2027-01-11 --due 2027-01-13";
    ctl_json(
        dev,
        &format!("production work-order create --plant WORKS --product CART --quantity 1 --location 20 {dates}"),
    );
    let list = ctl_json(dev, "production work-order list WORKS");
    let orders = list["work_orders"].as_array().expect("orders");
    let id = number(&orders.last().expect("a work order")["work_order_id"]);
    ctl_json(dev, &format!("production work-order release {id}"));
    ctl_json(dev, &format!("production work-order issue {id} --material WHEEL=4,lot=W-1"));
    let of = |lot: &str| format!("production work-order return {id} --material WHEEL=1{lot}");
    assert!(ctl_error(dev, &of(",lot=W-9")).contains("LOT_NOT_ISSUED (WHEEL)"));
    ctl_json(dev, &of(""));
    let lots = ctl_json(dev, "inventory lots --asset WHEEL --location 20");
    assert_eq!(number(&lots["lots"][0]["quantity"]), 5, "{lots}");
    ctl_json(dev, &format!("production work-order complete {id} --good 1 --missing-issues skip"));
    let state = ctl_json(dev, "production state WORKS");
    let short = state["shortages"].as_array().expect("a list").iter().filter(|it| it["work_order_id"] == id).count();
    assert_eq!(short, 0, "a completed work order has no shortages: {state:#}");
}

fn overflow_errors_name_the_item(dev: &Dev) {
    let create =
        "production work-order create --plant WORKS --product CART --location 20 --start 2027-01-11 --due 2027-01-13";
    for quantity in ["9223372036854775807", "100000000000000000"] {
        let error = ctl_error(dev, &format!("{create} --quantity {quantity}"));
        assert!(error.contains("OVERFLOW (CART)"), "{quantity}: {error}");
    }
    let error = ctl_error(dev, "production bom explode CART --quantity 9223372036854775807 --on 2027-01-04");
    assert!(error.contains("WHEEL"), "{error}");
    let taken =
        "production plant define --plant-id 2 --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20";
    assert!(ctl_error(dev, taken).contains("PLANT_NAME_TAKEN"));
}

fn imports_are_validated_before_any_change(dev: &Dev) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let import = |file: &str| format!("production import --plant WORKS --bom {file}");
    let table = "1,Table,2,Leg,4,False,False,";
    for (rows, wrong) in [
        (vec![table, "2,Leg,1,Table,1,False,False,"], "contains a cycle"),
        (vec![table, "1,Table,3,Top,x,False,False,"], "line 3, qty: \"x\" is not a number"),
        (vec![table, "1,Table,3,Top,-1,False,False,"], "line 3, qty: \"-1\" is negative"),
        (vec![table, "1,Table,3,USD,1,False,False,"], "USD is a currency"),
        // This cycle involves a bill that is already in the ledger: a cart needs wheels.
        (vec![table, "3,WHEEL,4,CART,1,False,False,"], "contains a cycle"),
    ] {
        let before = last_event(dev);
        let error = ctl_error(dev, &import(&bom(dir.path(), "bad.csv", &rows)));
        assert!(error.contains(wrong), "{rows:?}: {error}");
        assert_eq!(last_event(dev), before, "{wrong}: nothing was sent");
    }
    // The import reuses items that were created manually, and repeating it changes nothing.
    let file = bom(dir.path(), "good.csv", &[table, "1,Table,3,WHEEL,2,False,False,"]);
    let counts = ctl_json(dev, &import(&file));
    assert_eq!((number(&counts["assets_created"]), number(&counts["boms_defined"])), (2, 1), "{counts}");
    assert_eq!(
        number(&ctl_json(dev, "production bom get Table --bom-version 1")["bom"]["lines"][1]["component_id"]),
        50
    );
    assert_eq!(number(&ctl_json(dev, &import(&file))["boms_defined"]), 0);
}

/// Uses the parts that the previous import created.
fn import_succeeds_after_the_cause_of_a_rejection_is_fixed(dev: &Dev) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let path = dir.path().join("stock.csv");
    std::fs::write(&path, "part_id,part,qty,minimum_stock\n2,Leg,5,0\n").expect("a file");
    let import = format!("production import --plant WORKS --location 20 --stock {}", path.display());
    ctl_json(dev, "inventory receive --location 20 --asset Leg --quantity 10 --from 33");
    ctl_json(dev, "account freeze 20");
    let on_hand = || number(&ctl_json(dev, "inventory on-hand WORKS --asset Leg")["stock"][0]["on_hand"]);
    for _ in 0..2 {
        assert!(ctl_error(dev, &import).contains("Leg: ACCOUNT_FROZEN"));
        assert_eq!(on_hand(), 10);
    }
    ctl_json(dev, "account unfreeze 20");
    assert_eq!(number(&ctl_json(dev, &import)["balances_counted"]), 1);
    assert_eq!(on_hand(), 5);
    assert_eq!(number(&ctl_json(dev, &import)["balances_counted"]), 0, "the stock has already been counted");
}
