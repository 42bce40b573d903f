//! Input and output of `ctl`: numeric names, common ways to write numbers and times, and errors that name the option.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::Value;

use crate::support::dev::{Dev, free_ports};

/// Runs `ctl` with the whitespace-separated arguments in `line` and returns its JSON output.
fn ctl_json(dev: &Dev, line: &str) -> Value {
    dev.ctl(&line.split_whitespace().collect::<Vec<_>>())
}

/// Runs `ctl` and returns its human-readable output.
fn prints(dev: &Dev, line: &str) -> String {
    let (code, printed, error) = dev.run(&["ctl"].into_iter().chain(line.split_whitespace()).collect::<Vec<_>>());
    assert_eq!(code, 0, "{line}: {printed}{error}");
    printed
}

/// Runs `ctl`, asserts that it fails with this exit code, and returns its stderr.
fn ctl_error(dev: &Dev, code: i32, line: &str) -> String {
    let (ended, printed, error) = dev.run(&["ctl"].into_iter().chain(line.split_whitespace()).collect::<Vec<_>>());
    assert_eq!(ended, code, "{line}: {printed}{error}");
    error
}

#[test]
fn user_input_is_parsed_or_fails_with_a_clear_error() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    numeric_names_take_precedence_over_ids(&dev);
    plants_and_plans_can_have_numeric_names(&dev);
    common_number_formats_are_accepted(&dev);
    expiry_accepts_common_time_formats(&dev);
    errors_name_the_option(&dev);
    replace_can_change_only_the_price(&dev);
    a_currency_requires_a_scale(&dev);
    events_have_names_and_decimals(&dev);
    an_unsupported_output_format_fails_before_the_command_is_sent(&dev);
    a_token_is_revoked_by_its_id(&dev);
    watch_ends_even_if_its_filter_matches_nothing(&dev);
    a_statement_shows_a_reversal_between_its_balances(&dev);
    long_lists_are_paginated(&dev, dir.path());
    dev.stop();
}

fn asset(dev: &Dev, name: &str) -> u64 {
    ctl_json(dev, &format!("asset get {name}"))["asset"]["asset_id"].as_u64().expect("an id")
}

/// The share with code 7203 has id 50, while id 7203 belongs to another asset.
fn numeric_names_take_precedence_over_ids(dev: &Dev) {
    ctl_json(dev, "asset create --asset-id 50 --code 7203 --scale 0 --kind security");
    ctl_json(dev, "asset create --asset-id 7203 --code OTHER --scale 2 --kind security");
    ctl_json(dev, "asset create --asset-id 7204 --code THIRD --scale 0 --kind security");
    assert_eq!([asset(dev, "7203"), asset(dev, "id:7203"), asset(dev, "7204")], [50, 7_203, 7_204]);
    ctl_json(dev, "account create --account-id 70 --issuer");
    ctl_json(dev, "account create --account-id 71");
    ctl_json(dev, "transfer create --debit 70 --credit 71 --asset 7203 --amount 5 --id 70");
    assert_eq!(ctl_json(dev, "transfer get 70")["transfer"]["asset_id"], 50);
    // Tables look assets up by id and must not mistake an id for a code.
    ctl_json(dev, "transfer create --debit 70 --credit 71 --asset OTHER --amount 7.25");
    let table = prints(dev, "balance list --account 71");
    assert!(table.contains("OTHER") && table.contains("7.25") && table.contains(" 7203 "), "{table}");
    let market = "--tick 0.01 --lot 1 --fee-account 70 --quantity-max 1000 --notional-max 100000";
    ctl_json(dev, &format!("market create --market-id 60 --symbol 61 --base 7203 --quote USD {market}"));
    ctl_json(dev, &format!("market create --market-id 61 --symbol 7203/USD --base THIRD --quote USD {market}"));
    for (name, id) in [("61", 60), ("id:61", 61), ("60", 60)] {
        assert_eq!(ctl_json(dev, &format!("market get {name}"))["market"]["market_id"], id, "{name}");
    }
    assert!(prints(dev, "market list").contains("7203/USD"));
}

fn plants_and_plans_can_have_numeric_names(dev: &Dev) {
    for location in [20, 21] {
        ctl_json(dev, &format!("account create --account-id {location}"));
    }
    let plant = "--production 70 --scrap 70 --adjustment 70 --locations";
    ctl_json(dev, &format!("production plant define --plant-id 1 --name 2 {plant} 20"));
    ctl_json(dev, &format!("production plant define --plant-id 2 --name WORKS {plant} 21"));
    for (name, id) in [("2", 1), ("id:2", 2), ("1", 1), ("WORKS", 2)] {
        assert_eq!(ctl_json(dev, &format!("production plant get {name}"))["plant"]["plant_id"], id, "{name}");
    }
    assert!(ctl_error(dev, 1, "production plant get works").contains("did you mean WORKS?"));
    // Part codes can be numeric. The id 7203 belongs to another asset.
    ctl_json(dev, "production item define --asset 7203 --source buy --currency USD");
    ctl_json(dev, "production item define --asset THIRD --source make --currency USD");
    ctl_json(dev, "production bom define --product THIRD --line 7203=4");
    assert_eq!(ctl_json(dev, "production bom get THIRD --bom-version 1")["bom"]["lines"][0]["component_id"], 50);
    let first = ctl_json(dev, "production plan create --plant WORKS --name SPRING")["position"]["sequence"].to_string();
    let second =
        ctl_json(dev, &format!("production plan create --plant WORKS --name {first}"))["position"]["sequence"].clone();
    let shown = |name: &str| ctl_json(dev, &format!("production plan show {name}"))["plan"]["plan_id"].to_string();
    assert_eq!(shown(&first), second.to_string(), "the name takes precedence over the id");
    assert_eq!(
        [shown(&format!("id:{first}")), shown("SPRING"), shown(&second.to_string())],
        [first.clone(), first, second.to_string()]
    );
    ctl_json(dev, "production plan add SPRING --demand THIRD=1.0,due=2027-02-01");
    assert_eq!(ctl_json(dev, "production plan show SPRING")["lines"][0]["quantity"], 1);
}

const BUY: &str = "order place --account 1001 --market AAPL/USD --side";

fn common_number_formats_are_accepted(dev: &Dev) {
    let order = |line: &str| {
        let id = ctl_json(dev, &format!("{BUY} {line}"))["order"]["order_id"].clone();
        ctl_json(dev, &format!("order get {id}"))["order"].clone()
    };
    for (line, quantity, price) in
        [("buy --quantity 1.0 --limit 87.230", 1, 8_723), ("BUY --quantity 2 --limit 88", 2, 8_800)]
    {
        let order = order(line);
        assert_eq!((&order["quantity"], &order["limit_price"]), (&quantity.into(), &price.into()), "{line}");
    }
    let (code, out, error) = dev.run(&[
        "ctl",
        "transfer",
        "create",
        "--debit",
        "1001",
        "--credit",
        "1002",
        "--asset",
        "USD",
        "--amount",
        " 1,000.50 ",
        "--id",
        "018F3C5E-7b1a-7cc3-98c4-dc0c0c07398f",
    ]);
    assert_eq!(code, 0, "{out}{error}");
    assert_eq!(ctl_json(dev, "transfer get 018f3c5e7b1a7cc398c4dc0c0c07398f")["transfer"]["amount"], 100_050);
    let transfer = "transfer create --debit 1001 --credit 1002 --asset USD --amount";
    assert!(ctl_error(dev, 2, &format!("{transfer} 1,000")).contains("can mean 1000 or 1.000"));
    assert!(ctl_error(dev, 2, &format!("{transfer} 1,5")).contains("write 1.5"));
    for (name, meant) in [("aapl/usd", "AAPL/USD"), ("AAPL-USD", "AAPL/USD"), ("amzn", "AMZN/USD")] {
        let printed = ctl_error(dev, 1, &format!("book {name}"));
        assert!(printed.contains("NOT_FOUND") && printed.contains(&format!("did you mean {meant}?")), "{printed}");
    }
}

fn expiry_accepts_common_time_formats(dev: &Dev) {
    let end = 4_102_419_600_u64 * 1_000_000_000;
    for at in ["2099-12-31T17:00:00Z", "2099-12-31T18:00:00+01:00", "4102419600"] {
        let placed = ctl_json(dev, &format!("{BUY} buy --quantity 1 --limit 1 --expires-at {at}"));
        let order = ctl_json(dev, &format!("order get {}", placed["order"]["order_id"]))["order"].clone();
        assert_eq!((&order["time_in_force"], &order["expires_at"]), (&"GOOD_TILL_DATE".into(), &end.into()), "{at}");
    }
    let placed = ctl_json(dev, &format!("{BUY} buy --quantity 1 --limit 1 --expires-in 3600"));
    assert_eq!(placed["order"]["status"], "NEW");
    for (at, expected) in
        [("2099-12-31", "no time of day"), ("4102419600000", "milliseconds"), ("soon", "2027-01-31T17:00:00Z")]
    {
        let printed = ctl_error(dev, 2, &format!("{BUY} buy --quantity 1 --limit 1 --expires-at {at}"));
        assert!(printed.contains("--expires-at") && printed.contains(expected), "{printed}");
    }
    let hold = "transfer create --debit 1001 --credit 1002 --asset USD --amount 1 --pending --id e0e0";
    ctl_json(dev, &format!("{hold} --expires-at 0"));
    assert_eq!(ctl_json(dev, hold)["duplicate"], true, "an expiry of 0 is the same as none");
    ctl_json(dev, "transfer void e0e0");
    // A printed time is valid input.
    let pending = "transfer create --debit 1001 --credit 1002 --asset USD --amount 1 --pending --id 99";
    ctl_json(dev, &format!("{pending} --expires-at 2099-12-31T17:00:00Z"));
    let table = prints(dev, "transfer get 99");
    assert!(table.contains("2099-12-31 17:00:00.000 UTC"), "{table}");
    let arguments: Vec<&str> = ["ctl"].into_iter().chain(pending.split_whitespace()).collect();
    let (code, printed, error) = dev.run(&[&arguments[..], &["--expires-at", "2099-12-31 17:00:00.000 UTC"]].concat());
    assert!(code == 0 && printed.contains("duplicate request"), "{printed}{error}");
}

fn errors_name_the_option(dev: &Dev) {
    let printed = ctl_error(dev, 1, &format!("{BUY} buy --quantity 1 --limit 1 --tif ioc --expires-in 60"));
    assert!(
        printed.contains("--expires-in") && !printed.contains("expires_at") && printed.contains("NOT_ALLOWED_HERE"),
        "{printed}"
    );
    let printed = ctl_error(dev, 1, "order list --account 1001 --page-token x");
    assert!(printed.contains("--page-token is not a valid page token"), "{printed}");
}

fn replace_can_change_only_the_price(dev: &Dev) {
    ctl_json(dev, &format!("{BUY} buy --quantity 7 --limit 50.10 --id c1"));
    let replace = "order replace c:c1 --account 1001";
    ctl_json(dev, &format!("{replace} --limit 50.20 --id c2"));
    let order = || ctl_json(dev, "order get c:c1 --account 1001")["order"].clone();
    assert_eq!((&order()["quantity"], &order()["limit_price"]), (&7.into(), &5_020.into()));
    ctl_json(dev, &format!("{replace} --quantity 5"));
    assert_eq!((&order()["quantity"], &order()["limit_price"]), (&5.into(), &5_020.into()));
    // A retry is still a duplicate, although the order's quantity has changed since.
    assert_eq!(ctl_json(dev, &format!("{replace} --limit 50.20 --id c2"))["duplicate"], true);
    assert!(ctl_error(dev, 2, replace).contains("--limit"));
}

fn a_currency_requires_a_scale(dev: &Dev) {
    for options in ["--code CHF", "--code BTC", "--code EUR --scale 0"] {
        let error = ctl_error(dev, 1, &format!("asset create --kind currency {options}"));
        assert!(error.contains("--scale") && error.contains("such as 2 for cents"), "{options}: {error}");
    }
    for options in ["--code CHF --kind currency --scale 2", "--code JPY --kind currency", "--code A --kind security"] {
        ctl_json(dev, &format!("asset create {options}"));
    }
}

fn events_have_names_and_decimals(dev: &Dev) {
    let placed = ctl_json(dev, &format!("{BUY} buy --quantity 3 --limit 50.30"));
    let sequence = &placed["position"]["sequence"];
    let printed = prints(dev, &format!("watch --from {sequence} --to {sequence}"));
    assert!(
        printed.contains("market AAPL/USD, side BUY, quantity 3 AAPL, limit price 50.30 USD,")
            && printed.contains("UTC"),
        "{printed}"
    );
}

fn watch_ends_even_if_its_filter_matches_nothing(dev: &Dev) {
    let last = &ctl_json(dev, &format!("{BUY} buy --quantity 3 --limit 50.30"))["position"]["sequence"];
    assert_eq!(prints(dev, &format!("watch --from {last} --to {last} --account 71")), "");
}

fn a_statement_shows_a_reversal_between_its_balances(dev: &Dev) {
    ctl_json(dev, "account create --account-id 7700");
    ctl_json(dev, "transfer create --debit 1001 --credit 7700 --asset USD --amount 100 --id 7701");
    let paid = ctl_json(dev, "transfer get 7701")["time"].as_i64().expect("a time");
    let from = chrono::DateTime::from_timestamp_nanos(paid + 1).to_rfc3339();
    ctl_json(dev, "transfer reverse 7701 --amount 30");
    let printed = prints(dev, &format!("--output csv posting list --account 7700 --from {from} --statement"));
    let rows: Vec<Vec<&str>> = printed.lines().skip(1).map(|line| line.split(',').collect()).collect();
    assert_eq!(rows.iter().map(|row| row[5]).collect::<Vec<_>>(), ["100.00", "70.00", "70.00"], "{printed}");
    assert_eq!([rows[0][1], rows[1][7], rows[2][1]], ["opening", "1001", "closing"]);
}

fn long_lists_are_paginated(dev: &Dev, dir: &Path) {
    const PARTS: usize = 1_050;
    let mut rows = "item,part_no,qty,minimum_stock\n".to_owned();
    (0..PARTS).for_each(|part| writeln!(rows, "PART-{part},,5,0").expect("a string"));
    let file = dir.join("stock.csv");
    std::fs::write(&file, rows).expect("a file");
    let import = format!("production import --plant WORKS --stock {}", file.to_str().expect("a UTF-8 path"));
    let location = &ctl_json(dev, &import)["location_id"];
    let stock = ctl_json(dev, "inventory on-hand WORKS --limit 0");
    assert_eq!((stock["stock"].as_array().map(Vec::len), &stock["next_page_token"]), (Some(PARTS), &"".into()));
    let table = prints(dev, "inventory on-hand WORKS --limit 0");
    let rows = table.lines().filter(|line| line.starts_with(" PART-")).count();
    assert_eq!((rows, table.matches("on hand").count()), (PARTS, 1));
    assert_eq!(prints(dev, "inventory on-hand WORKS").matches("PART-").count(), 100);
    assert_eq!(prints(dev, "--output csv inventory on-hand WORKS").matches("PART-").count(), PARTS);
    let all = ctl_json(dev, &format!("balance list --account {location}"));
    assert_eq!(all["balances"].as_array().map(Vec::len), Some(PARTS), "without a limit, all balances are listed");
    let first = ctl_json(dev, &format!("balance list --account {location} --limit 3"));
    let token = first["next_page_token"].as_str().expect("a next page");
    let next = ctl_json(dev, &format!("balance list --account {location} --limit 3 --page-token {token}"));
    let pages = [&first, &next].into_iter().flat_map(|page| page["balances"].as_array().expect("a page"));
    assert!(pages.eq(all["balances"].as_array().expect("a list").iter().take(6)));
    assert_eq!(prints(dev, &format!("balance list --account {location}")).matches("PART-").count(), PARTS);
}

fn an_unsupported_output_format_fails_before_the_command_is_sent(dev: &Dev) {
    let balances = || ctl_json(dev, "balance list --account 1002")["balances"].clone();
    let before = balances();
    let error = ctl_error(dev, 2, "--output csv transfer create --debit 1001 --credit 1002 --asset USD --amount 1");
    assert!(error.contains("only for lists"), "{error}");
    assert_eq!(balances(), before);
}

fn a_token_is_revoked_by_its_id(dev: &Dev) {
    let tokens = || ctl_json(dev, "access list")["principals"][0]["tokens"].as_array().expect("a list").clone();
    prints(dev, "access grant ann trader --account 1001");
    prints(dev, "access token ann");
    let id = tokens()[0]["token_id"].as_str().expect("an id").to_owned();
    prints(dev, &format!("access revoke-token {id}"));
    assert!(tokens().is_empty());
}
