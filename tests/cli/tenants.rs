//! Imports by principals whose roles cover only a part of the ledger.

use std::process::Output;

use serde_json::Value;

use crate::support::dev::{Dev, free_ports};

/// An empty secure cluster of one node.
struct Firm {
    dev: Dev,
    dir: tempfile::TempDir,
}

impl Firm {
    fn start() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        Self {
            dev: Dev::start_with(&dir.path().join("dev"), free_ports(), &["--secure", "--bare", "--nodes", "1"]),
            dir,
        }
    }

    /// Runs `ctl` with a token, or as the administrator if the token is empty.
    fn run(&self, token: &str, line: &str) -> Output {
        let certificates = self.dir.path().join("dev/certificates");
        let mut command = self.dev.command(&["ctl"]);
        command.current_dir(self.dir.path()).env("COUNTERFOIL_CA_FILE", certificates.join("node-ca.pem"));
        match token {
            "" => command
                .env("COUNTERFOIL_CERTIFICATE_FILE", certificates.join("admin.pem"))
                .env("COUNTERFOIL_KEY_FILE", certificates.join("admin-key.pem")),
            token => command.args(["--token", token]),
        };
        command.args(line.split_whitespace()).output().expect("the binary runs")
    }

    fn ctl(&self, token: &str, line: &str) -> String {
        let output = self.run(token, line);
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("UTF-8").trim().to_owned()
    }

    fn json(&self, token: &str, line: &str) -> Value {
        serde_json::from_str(&self.ctl(token, &format!("--output json {line}"))).expect("JSON")
    }

    /// Grants roles, such as `trader --prefix club:`, and returns a token of the principal.
    fn principal(&self, name: &str, roles: &[&str]) -> String {
        roles.iter().for_each(|role| _ = self.ctl("", &format!("access grant {name} {role}")));
        self.ctl("", &format!("access token {name}"))
    }

    fn write(&self, name: &str, content: &str) {
        std::fs::write(self.dir.path().join(name), content).expect("the file is written");
    }
}

#[test]
fn tenants_import_books_with_the_same_label_and_ids() {
    let firm = Firm::start();
    firm.ctl("", "asset create --code USD --kind currency --scale 2");
    let bookkeeper = |name, tenant| {
        firm.principal(name, &[&format!("operator --prefix {tenant}:"), &format!("trader --prefix {tenant}:")])
    };
    let import = |token: &str, tenant: &str, amounts: &[u32]| {
        let row = |(amount, id)| format!("{id},2026-01-05,{tenant}:cash,{tenant}:capital,{amount}\n");
        let rows: String = amounts.iter().zip(1..).map(row).collect();
        firm.write("journal.csv", &format!("Id,Date,Debit account,Credit account,Amount\n{rows}"));
        let options = format!(
            "--currency USD --transactions journal.csv --type {tenant}:cash=asset --type {tenant}:capital=equity"
        );
        let summary = firm.json(token, &format!("books import {options}"));
        ["transactions_imported", "transactions_imported_earlier"].map(|key| summary[key].as_u64().expect("a count"))
    };
    let (ann, abe, bob) = (bookkeeper("ann", "club"), bookkeeper("abe", "club"), bookkeeper("bob", "shop"));

    assert_eq!(import(&ann, "club", &[10, 20]), [2, 0]);
    assert_eq!(import(&bob, "shop", &[1, 2, 3]), [3, 0]);
    assert_eq!(import(&abe, "club", &[10, 20, 30]), [1, 2]);
    assert_eq!(import(&bob, "shop", &[1, 2, 3]), [0, 3]);
    let posted = |account| firm.json("", &format!("balance list --account {account}"))["balances"][0]["posted"].clone();
    assert_eq!([posted("club:capital"), posted("shop:capital")], [6_000, 600]);
}

#[test]
fn a_planner_of_one_plant_imports_stock_and_recognises_every_earlier_import() {
    const IMPORT: &str = "production import --plant WORKS --stock";
    let firm = Firm::start();
    firm.write("january.csv", "Item,Quantity\nGLUE,10\n");
    firm.write("february.csv", "Item,Quantity\nGLUE,7\n");
    firm.ctl("", &format!("{IMPORT} january.csv"));
    let ann = firm.principal("ann", &["planner --plant WORKS"]);
    let on_hand_after = |token: &str, file: &str| {
        firm.ctl(token, &format!("{IMPORT} {file}"));
        firm.json("", "inventory on-hand WORKS --asset GLUE")["stock"][0]["on_hand"].clone()
    };

    assert_eq!(on_hand_after(&ann, "february.csv"), 7);
    assert_eq!(on_hand_after(&ann, "january.csv"), 7, "the administrator has imported it");
    firm.write("march.csv", "Item,Quantity\nGLUE,4\n");
    assert_eq!(on_hand_after(&ann, "march.csv"), 4);
    assert_eq!(on_hand_after("", "february.csv"), 4, "the planner has imported it");
}
