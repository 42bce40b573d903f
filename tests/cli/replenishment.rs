//! Order quantities, expiry dates and depots in plans, promises and replenishment lists.

use crate::cli::planner::rows;
use crate::cli::production::ctl_json;
use crate::support::dev::{Dev, free_ports};

fn run(dev: &Dev, lines: &[&str]) {
    for line in lines {
        ctl_json(dev, line);
    }
}

/// Returns the words of stdout and stderr, separated by single spaces and without the rules of tables.
fn text(dev: &Dev, line: &str) -> String {
    let (code, printed, error) = dev.run(&["ctl"].into_iter().chain(line.split_whitespace()).collect::<Vec<_>>());
    assert_eq!(code, 0, "{line}: {error}");
    let words = printed.split_whitespace().chain(error.split_whitespace());
    words.filter(|word| !word.starts_with('─')).collect::<Vec<_>>().join(" ")
}

/// Returns the plant's proposed orders for an item on Monday, 2097-01-07.
fn orders(dev: &Dev, item: &str, options: &str) -> Vec<String> {
    rows(dev, &format!("production plan orders --plant WORKS --on 2097-01-07 --item {item} {options}"))
}

#[test]
fn plans_respect_multiples_expiry_dates_and_depots() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start(dir.path(), free_ports());
    run(
        &dev,
        &[
            "account create --account-id 20",
            "account create --account-id 25",
            "account create --account-id 30 --issuer",
            "account create --account-id 33 --issuer",
            "production plant define --plant-id 1 --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20",
            "production plant define --plant-id 2 --name DEPOT --production 30 --scrap 30 --adjustment 30 --locations 25",
            "asset create --asset-id 50 --code PIN --scale 0 --kind material",
            "asset create --asset-id 51 --code GLUE --scale 0 --kind material",
            "asset create --asset-id 52 --code LEG --scale 0 --kind material",
            "asset create --asset-id 53 --code CHAIR --scale 0 --kind product",
            "production item define --asset PIN --source buy --currency USD",
            "production item define --asset GLUE --source buy --currency USD --lot-tracked --lead-days 5",
            "production item define --asset LEG --source buy --currency USD --lead-days 30",
            "production item define --asset CHAIR --source make --currency USD",
            "production bom define --product CHAIR --bom-version 1 --line GLUE=1 --line LEG=4",
        ],
    );
    plans_and_lists_order_the_same_quantity(&dev);
    a_lot_counts_until_it_expires(&dev);
    a_delivery_consumes_the_order_of_a_depot(&dev);
    a_new_policy_keeps_the_settings_that_it_omits(&dev);
    dev.stop();
}

fn a_new_policy_keeps_the_settings_that_it_omits(dev: &Dev) {
    run(dev, &["inventory keep WORKS --item PIN --minimum 100 --maximum 400"]);
    assert!(rows(dev, "inventory policies WORKS")[0].starts_with("PIN,all,200,100,400,"));
    run(dev, &["inventory keep WORKS --item PIN --safety-stock 0"]);
    assert!(rows(dev, "inventory policies WORKS")[0].starts_with("PIN,all,,100,400,"));
}

fn plans_and_lists_order_the_same_quantity(dev: &Dev) {
    run(
        dev,
        &[
            "production item describe PIN --supplier 33,multiple=100,price=4.20/1000",
            "inventory receive --location 20 --asset PIN --quantity 194 --from 33",
            "inventory keep WORKS --item PIN --safety-stock 200 --reorder-point 195 --maximum 300",
        ],
    );
    assert_eq!(orders(dev, "PIN", ""), ["buy,PIN,100,2097-01-07,2097-01-07,33,0.0042,USD,"]);
    assert_eq!(rows(dev, "inventory replenish WORKS"), ["PIN,all,200,195,300,194,0,100,,,"]);
    assert_eq!(rows(dev, "inventory reorder WORKS"), ["PIN,194,0,195,200,100"]);
}

fn a_lot_counts_until_it_expires(dev: &Dev) {
    run(dev, &["inventory receive --location 20 --asset GLUE --quantity 100 --from 33 --lot G-1 --expires 2097-01-10"]);
    assert_eq!(
        text(dev, "production promise WORKS --item GLUE --on 2097-01-07 --quantity 80"),
        "from can be promised 2097-01-07 100 2097-01-11 0 \
         80 GLUE can be promised for 2097-01-07, until stock expires after 2097-01-10"
    );
    assert_eq!(text(dev, "production promise WORKS --item GLUE --on 2097-02-01"), "from can be promised 2097-02-01 0");
    let bought = orders(dev, "GLUE", "--what-if GLUE=80,due=2097-03-01");
    assert!(matches!(&bought[..], [order] if order.starts_with("buy,GLUE,80,")), "{bought:?}");

    let plan =
        text(dev, "production plan requirements --plant WORKS --on 2097-01-07 --what-if CHAIR=30,due=2097-01-09");
    assert!(plan.contains("releases expiring projected"), "{plan}");
    assert!(plan.contains("GLUE 1 available 100 2097-01-07 30 70 0 "), "{plan}");
    assert!(plan.contains("GLUE expires before the delayed order for CHAIR due 2097-01-09 can start"), "{plan}");
}

fn a_delivery_consumes_the_order_of_a_depot(dev: &Dev) {
    run(
        dev,
        &[
            "inventory receive --location 20 --asset LEG --quantity 10 --from 33",
            "inventory keep DEPOT --item LEG --from 20",
            "production customer-order --plant WORKS --customer 25 --number SO-1 --line LEG=12,due=2097-06-03",
            "inventory move --location 20 --asset LEG --quantity 10 --to 25",
        ],
    );
    let bought = orders(dev, "LEG", "");
    assert!(matches!(&bought[..], [order] if order.starts_with("buy,LEG,2,")), "{bought:?}");
}
