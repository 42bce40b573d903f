//! Stock movements that name their documents.

use serde_json::Value;

use crate::cli::production::{ctl_error, ctl_json, number};
use crate::support::dev::{Dev, free_ports};

/// A plant with the location 20 and the suppliers 33 and 34. It makes a frame from two tubes, and glue has lots.
pub struct Works {
    pub dev: Dev,
    _directory: tempfile::TempDir,
}

impl Works {
    pub fn start() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let works =
            Self { dev: Dev::start_with(directory.path(), free_ports(), &["--nodes", "1"]), _directory: directory };
        works.run("account create --account-id 20");
        [30, 33, 34].into_iter().for_each(|id| _ = works.run(&format!("account create --account-id {id} --issuer")));
        works.run("production plant define --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20");
        for (code, options) in [("TUBE", "buy --lead-days 5"), ("GLUE", "buy --lot-tracked"), ("FRAME", "make")] {
            works.run(&format!("asset create --code {code} --scale 0 --kind material"));
            works.run(&format!("production item define --asset {code} --currency USD --source {options}"));
        }
        works.run("production bom define --product FRAME --bom-version 1 --line TUBE=2");
        works
    }

    pub fn run(&self, line: &str) -> Value {
        ctl_json(&self.dev, line)
    }

    fn sequence(&self, line: &str) -> u64 {
        number(&self.run(line)["position"]["sequence"])
    }

    #[track_caller]
    pub fn rejects(&self, line: &str, expected: &str) {
        let error = ctl_error(&self.dev, line);
        assert!(error.contains(expected), "{line}: {error}");
    }

    fn receive(&self, item: &str, options: &str) -> u64 {
        self.sequence(&format!("inventory receive --location 20 --asset {item} --quantity 10 {options}"))
    }

    fn purchase(&self, line: &str) -> u64 {
        self.sequence(&format!(
            "production purchase order --plant WORKS --location 20 --supplier 33 --number PO --line {line}"
        ))
    }

    fn released_order(&self) -> u64 {
        let dates = "--start 2027-01-04 --due 2027-01-05";
        let id = self.sequence(&format!(
            "production work-order create --plant WORKS --product FRAME --quantity 2 --location 20 {dates}"
        ));
        self.run(&format!("production work-order release {id}"));
        id
    }

    fn value_of_tubes(&self) -> u64 {
        number(&self.run("inventory value WORKS --moving-average")["values"][0]["closing_value"])
    }
}

#[test]
fn counted_goods_do_not_escape_a_recall() {
    let works = Works::start();
    works.receive("GLUE", "--from 33 --lot G-1");
    let count = "inventory count --location 20 --asset GLUE --reason STOCKTAKE --counted";
    works.run(&format!("{count} 1 --lot G-1"));
    works.rejects(&format!("{count} 10"), "LOT_REQUIRED");
    works.rejects("inventory adjust --location 20 --asset GLUE --by 9 --reason FOUND", "LOT_REQUIRED");
    works.run(&format!("{count} 10 --lot G-1"));
    works.run("inventory quarantine --asset GLUE --lot G-1 --reason RECALL");
    let stock = &works.run("inventory on-hand WORKS --asset GLUE")["stock"][0];
    assert_eq!([&stock["on_hand"], &stock["available"]], [10, 0]);
}

#[test]
fn a_purchase_does_not_guess_its_receipt() {
    let works = Works::start();
    let [cheap, dear] =
        ["10.00", "16.00"].map(|price| works.purchase(&format!("TUBE=10,due=2027-01-04,price={price}")));
    let first = works.receive("TUBE", "--from 33");
    works.run("inventory issue --location 20 --asset TUBE --quantity 10 --to 1001");
    works.receive("TUBE", "--from 33");
    let assign = |purchase| format!("production purchase receive {purchase} --quantity 10");
    works.rejects(&assign(cheap), "RECEIPT_REQUIRED");
    works.run(&format!("{} --receipt {first}", assign(cheap)));
    works.run(&assign(dear));
    assert_eq!(works.value_of_tubes(), 16_000);
}

#[test]
fn a_work_order_does_not_guess_what_happened_to_its_materials() {
    let works = Works::start();
    works.receive("TUBE", "--from 33 --price 3.00");
    let order = works.released_order();
    let complete = format!("production work-order complete {order} --good 1");
    works.rejects(&complete, "MATERIALS_NOT_ISSUED");
    works.run(&format!("{complete} --missing-issues issue"));
    works.run(&format!("production work-order issue {order}"));
    let cancel = format!("production work-order cancel {order}");
    works.rejects(&cancel, "MATERIALS_UNUSED");
    works.run(&format!("{cancel} --unused-materials return"));
    let values = &works.run("inventory value WORKS --moving-average")["values"];
    assert_eq!([&values[0]["closing_value"], &values[1]["closing_value"]], [2_400, 600], "8 tubes and a frame");
}

#[test]
fn a_late_price_reaches_the_receipt_of_its_supplier() {
    let works = Works::start();
    let purchase = works.purchase("TUBE=10,due=2027-01-04,price=10.00");
    let receipt = works.receive("TUBE", "--from 33");
    works.run("inventory issue --location 20 --asset TUBE --quantity 10 --to 1001");
    let other = works.receive("TUBE", "--from 34 --price 14.00");
    works.run(&format!("production purchase receive {purchase} --quantity 10 --price 11.00"));
    works.run(&format!("inventory invoice {receipt} --price 12.00 --number INV-1"));
    assert_eq!(works.value_of_tubes(), 14_000);
    works.run(&format!("inventory invoice {other} --price 15.00 --number INV-2"));
    assert_eq!(works.value_of_tubes(), 15_000);
}

#[test]
fn a_cancellation_names_the_count_in_its_way_and_leaves_nothing_to_recall() {
    let works = Works::start();
    let receipt = works.receive("GLUE", "--from 33 --lot G-1");
    let count = works.sequence("inventory count --location 20 --asset GLUE --lot G-1 --counted 10 --reason STOCKTAKE");
    let cancel = |movement| format!("inventory cancel {movement} --reason TYPO");
    works.rejects(&cancel(receipt), &format!("later movement sequence {count}"));
    works.run(&cancel(count));
    works.run(&cancel(receipt));
    works.rejects(&cancel(receipt), "MOVEMENT_CANCELLED");
    assert_eq!(works.run("inventory recall --asset GLUE --lot G-1")["lots"][0]["whereabouts"], serde_json::json!([]));
}

#[test]
fn a_distant_purchase_does_not_hide_a_shortage() {
    let works = Works::start();
    works.run("production item define --asset TUBE --reorder-point 20");
    let purchase = works.purchase("TUBE=50,due=2099-01-01,price=1.00");
    assert_eq!(works.run("inventory reorder WORKS")["stock"][0]["late_on_order"], 50);
    works.run(&format!("production purchase confirm {purchase} --due 2020-01-01"));
    assert_eq!(works.run("inventory reorder WORKS")["stock"], serde_json::json!([]));
}
