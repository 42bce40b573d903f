//! Returns to suppliers and undone completions remove the lots that the purchase or the work order brought in. Also
//! covers numeric identifiers, suppliers' terms and the columns of long lists. Expected values are literals.

use std::fmt::Write as _;
use std::path::Path;

use serde_json::Value;

use crate::cli::production::number;
use crate::support::dev::{Dev, free_ports};

const ORDER: &str = "production purchase order --plant WORKS --location 20 --supplier 33 --number PO-1";

/// Runs `ctl` as the administrator, or as the owner of `token`.
#[derive(Clone, Copy)]
struct User<'a> {
    dev: &'a Dev,
    dir: &'a Path,
    token: Option<&'a str>,
}

impl User<'_> {
    /// Asserts the exit code, and returns stdout and stderr.
    fn run(self, code: i32, line: &str) -> (String, String) {
        let (mut command, certificates) = (self.dev.command(&["ctl"]), self.dir.join("certificates"));
        command.env("COUNTERFOIL_CA_FILE", certificates.join("node-ca.pem"));
        match self.token {
            Some(token) => command.args(["--token", token]),
            None => command
                .env("COUNTERFOIL_CERTIFICATE_FILE", certificates.join("admin.pem"))
                .env("COUNTERFOIL_KEY_FILE", certificates.join("admin-key.pem")),
        };
        let output = command.args(line.split_whitespace()).output().expect("the binary runs");
        let [printed, error] = [output.stdout, output.stderr].map(|bytes| String::from_utf8(bytes).expect("UTF-8"));
        assert_eq!(output.status.code(), Some(code), "{line}: {error}");
        (printed, error)
    }

    /// Asserts the exit code, and that stderr contains `text`.
    fn expect(self, code: i32, line: &str, text: &str) {
        let error = self.run(code, line).1;
        assert!(error.contains(text), "{line}: {error}");
    }

    fn json(self, line: &str) -> Value {
        serde_json::from_str(&self.run(0, &format!("--output json {line}")).0).expect("valid JSON")
    }

    fn sequence(self, line: &str) -> u64 {
        number(&self.json(line)["position"]["sequence"])
    }

    fn csv(self, line: &str) -> Vec<String> {
        self.run(0, &format!("--output csv {line}")).0.lines().map(str::to_owned).collect()
    }

    fn define(self, id: u32, code: &str, scale: u32, options: &str) {
        self.json(&format!("asset create --asset-id {id} --code {code} --scale {scale} --kind material"));
        self.json(&format!("production item define --asset {code} --currency USD {options}"));
    }

    /// Returns an item's lots at the main location, such as `A=1 B=2`.
    fn lots(self, item: &str) -> String {
        let listed = self.json(&format!("inventory lots --location 20 --asset {item}"));
        let lots = listed["lots"].as_array().expect("a list").iter();
        let lots = lots.map(|it| format!("{}={}", it["lot"].as_str().expect("a lot"), number(&it["quantity"])));
        lots.collect::<Vec<_>>().join(" ")
    }
}

#[test]
fn reversals_take_their_own_lots_and_nothing_is_selected_silently() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let mut dev = Dev::start_with(dir.path(), free_ports(), &["--secure", "--nodes", "1"]);
    let admin = User { dev: &dev, dir: dir.path(), token: None };
    for line in [
        "account create --account-id 20",
        "account create --account-id 21",
        "account create --account-id 30 --issuer",
        "account create --account-id 33 --issuer",
        "production plant define --plant-id 1 --name WORKS --production 30 --scrap 30 --adjustment 30 --locations 20,21",
        "access grant ann planner --plant WORKS",
        "access grant ann planner --account 33",
    ] {
        admin.json(line);
    }
    admin.define(50, "PIN", 0, "--source buy");
    let token = admin.run(0, "access token ann").0;
    // The planner may not read the location's postings, in which the node finds a purchase's lots.
    for (id, user) in [(60, admin), (70, User { token: Some(token.trim()), ..admin })] {
        a_return_takes_the_purchases_lot(admin, user, id);
        an_undo_takes_the_orders_lot(admin, user, id + 1);
    }
    a_receipt_without_goods_allows_any_lot(admin);
    a_number_that_identifies_an_item_selects_no_other_asset(admin);
    an_order_observes_the_suppliers_terms(admin);
    columns_depend_on_all_pages(admin);
    dev.stop();
}

fn a_return_takes_the_purchases_lot(admin: User, user: User, id: u32) {
    let item = format!("GLUE-{id}");
    admin.define(id, &item, 0, "--source buy --lot-tracked");
    let [purchase, other] = [(); 2].map(|()| admin.sequence(&format!("{ORDER} --line {item}=10,due=2099-01-05")));
    admin.json(&format!("production purchase receive {other} --quantity 10 --from 33 --lot OTHER"));
    admin.json(&format!("production purchase receive {purchase} --quantity 6 --from 33 --lot MINE"));
    admin.json(&format!("inventory quarantine --asset {item} --lot MINE --reason BAD"));
    let give = format!("production purchase return {purchase} --reason BAD --quantity");
    user.expect(2, &format!("{give} 1 --lot OTHER"), "its lots: MINE (6)");
    user.expect(3, &format!("{give} 7"), "RETURN_ABOVE_RECEIVED");
    let first = format!("{give} 2 --replace --key ann/first-{id}");
    user.json(&first);
    assert_eq!(admin.lots(&item), "OTHER=10 MINE=4");

    admin.json(&format!("production purchase receive {purchase} --quantity 3 --from 33 --lot SECOND"));
    user.expect(2, &format!("{give} 1"), "MINE (4), SECOND (3)");
    admin.json(&format!("inventory move --location 20 --to 21 --asset {item} --quantity 2 --lot SECOND"));
    let expected =
        format!("lot SECOND, required 3 {item}, available 1 {item}. If the goods were moved, move them back");
    user.expect(3, &format!("{give} 3 --lot SECOND"), &expected);

    let all = format!("{give} 4 --lot MINE --key ann/all-{id}");
    user.json(&all);
    admin.json(&format!("production purchase close {purchase}"));
    for retry in [first, all] {
        assert_eq!(user.json(&retry)["duplicate"], true, "{retry}");
    }
    assert_eq!(admin.lots(&item), "OTHER=10 SECOND=1");
}

fn an_undo_takes_the_orders_lot(admin: User, user: User, id: u32) {
    let item = format!("BOX-{id}");
    admin.define(id, &item, 0, "--source make --lot-tracked");
    admin.json(&format!("production bom define --product {item} --line PIN=1"));
    admin.json("inventory receive --location 20 --from 33 --asset PIN --quantity 10");
    admin.json(&format!("inventory receive --location 20 --from 33 --asset {item} --quantity 5 --lot OLD"));
    let order = admin.sequence(&format!(
        "production work-order create --plant WORKS --location 20 --start 2099-01-05 --due 2099-01-07 --backflush \
         --product {item} --quantity 10"
    ));
    admin.json(&format!("production work-order release {order}"));
    admin.json(&format!("production work-order complete {order} --good 5"));
    let undo = format!("production work-order undo {order} --good");
    user.expect(2, &format!("{undo} 5 --lot OLD"), &format!("lot OLD did not come from work order {order}"));
    let first = format!("{undo} 5 --key ann/undo-{id}");
    user.json(&first);
    assert_eq!(admin.lots(&item), "OLD=5");

    for lot in ["A", "B"] {
        admin.json(&format!("production work-order complete {order} --good 3 --lot {lot}"));
    }
    assert_eq!(user.json(&first)["duplicate"], true);
    user.expect(2, &format!("{undo} 1"), "lots A (3), B (3)");
    user.json(&format!("{undo} 3 --lot B"));
    user.json(&format!("{undo} 1"));
    assert_eq!(admin.lots(&item), "OLD=5 A=2");
    admin.json(&format!("inventory move --location 20 --to 21 --asset {item} --quantity 2 --lot A"));
    user.expect(3, &format!("{undo} 1"), &format!("required 1 {item}, available 0 {item}"));
}

fn a_receipt_without_goods_allows_any_lot(admin: User) {
    admin.define(80, "INK", 0, "--source buy --lot-tracked");
    let purchase = admin.sequence(&format!("{ORDER} --line INK=10,due=2099-01-05"));
    for lot in ["A", "B"] {
        admin.json(&format!("inventory receive --location 20 --from 33 --asset INK --quantity 5 --lot {lot}"));
    }
    admin.json(&format!("production purchase receive {purchase} --quantity 10"));
    let give = format!("production purchase return {purchase} --reason BAD --quantity 2");
    admin.expect(2, &give, "A (5), B (5)");
    admin.json(&format!("{give} --lot B"));
    assert_eq!(admin.lots("INK"), "A=5 B=3");
}

fn a_number_that_identifies_an_item_selects_no_other_asset(admin: User) {
    let count = "inventory count --location 20 --counted 5 --reason COUNT --asset";
    for (identifier, text) in [("--part-number 0001", "0001"), ("--name 01", "01"), ("--supplier 33,code=1", "1")] {
        admin.json(&format!("production item describe PIN {identifier}"));
        for command in [count, "production item get"] {
            admin.expect(1, &format!("{command} {text}"), "is the id of USD and also identifies the item PIN");
        }
    }
    assert_eq!(number(&admin.json(&format!("{count} part:0001"))["balances"][0]["asset_id"]), 50);
    admin.json("transfer create --debit 1001 --credit 1002 --asset 1 --amount 0.01");
}

fn an_order_observes_the_suppliers_terms(admin: User) {
    admin.define(81, "FLOUR", 3, "--source buy");
    admin.json("production item describe FLOUR --unit kg --supplier 33,minimum=15,multiple=5");
    let order = |quantity| admin.run(0, &format!("{ORDER} --line FLOUR={quantity},due=2099-01-05,price=1/lb"));
    let (printed, notes) = order(100);
    assert!(printed.contains("1.00/lb") && printed.contains("220.46 USD") && notes.is_empty(), "{printed}{notes}");
    assert!(order(10).1.trim_end().ends_with("10.000 FLOUR is below the supplier's minimum of 15.000"));
    assert!(order(16).1.contains("16.000 FLOUR is not a multiple of 5.000"));
}

/// The only blocked stock and the only ordered purchase of a plant follow a full page of other entries.
fn columns_depend_on_all_pages(admin: User) {
    const PAGE: usize = 1_000;
    admin.json("account create --account-id 25");
    admin.json(
        "production plant define --plant-id 2 --name DEPOT --production 30 --scrap 30 --adjustment 30 --locations 25",
    );
    let (mut rows, mut demand) = ("item,qty\n".to_owned(), String::new());
    for part in 0..PAGE {
        writeln!(rows, "PART-{part},5").expect("a string");
        write!(demand, " --demand PART-{part}=6,due=2099-01-05").expect("a string");
    }
    let file = admin.dir.join("stock.csv");
    std::fs::write(&file, rows).expect("a file");
    admin.json(&format!("production import --plant DEPOT --stock {}", file.display()));
    admin.define(900_000, "LAST", 0, "--source buy --lot-tracked");
    for line in [
        "inventory receive --location 25 --from 33 --asset LAST --quantity 2 --lot A",
        "inventory quarantine --asset LAST --lot A --reason BAD",
        "production plan create --plant DEPOT --name SPRING",
        &format!("production plan add SPRING {demand}"),
        "production plan firm SPRING --on 2098-12-01 --location 25",
        "production purchase order --plant DEPOT --location 25 --supplier 33 --number PO-2 --line LAST=1,due=2099-01-05",
    ] {
        admin.run(0, line);
    }
    for (list, heading, last) in [("inventory on-hand", "blocked", "2"), ("production purchase list", "number", "PO-2")]
    {
        let rows = admin.csv(&format!("{list} DEPOT --limit 0"));
        let cells: Vec<Vec<&str>> = rows.iter().map(|row| row.split(',').collect()).collect();
        let column = cells[0].iter().position(|it| *it == heading).expect(heading);
        assert_eq!((cells.len(), cells[PAGE + 1][column]), (PAGE + 2, last), "{list}");
        assert!(cells.iter().all(|row| row.len() == cells[0].len()), "{list}");
    }
}
