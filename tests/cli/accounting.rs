//! Named accounts, text keys, transactions, reports and periods through `ctl`.

use calamine::{Data, Reader as _, Xlsx};
use counterfoil::client::api::command::Body;
use counterfoil::client::{Client, ClientOptions, api, key_to_bytes};
use serde_json::{Value, json};

use crate::support::dev::{Dev, free_ports};

/// A one-node cluster with an asset and accounts that the demo data does not use. `club:ann` has 100.00 SEK.
struct Books {
    dev: Dev,
    _dir: tempfile::TempDir,
}

/// Splits a command line at spaces, except between single quotes.
fn words(line: &str) -> Vec<&str> {
    let parts = line.split('\'').enumerate();
    parts
        .flat_map(|(index, part)| if index % 2 == 1 { vec![part] } else { part.split_whitespace().collect() })
        .collect()
}

/// Asserts that each of `expected` is part of a line of `text`, ignoring the padding between cells.
#[track_caller]
fn assert_shows(text: &str, expected: &[&str]) {
    let lines: Vec<String> = text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    for expected in expected {
        assert!(lines.iter().any(|line| line.contains(expected)), "{expected:?} is not in:\n{text}");
    }
}

impl Books {
    fn open() -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let books = Self { dev: Dev::start_with(dir.path(), free_ports(), &["--nodes", "1"]), _dir: dir };
        for line in [
            "asset create --asset-id 900 --code SEK --scale 2 --kind currency",
            "account open vault --type asset --number 70",
            "account open club:ann --type liability --number 71 --metadata tier=gold",
            "account open 'club:Corner Shop' --type liability --number 72",
            "account open takings --type revenue --number 73",
            "transaction create --key deposit --leg vault club:ann 100 SEK --date 2024-01-10 --memo Deposit",
        ] {
            books.text(line);
        }
        books
    }

    /// Runs `ctl`, asserts its exit code, and returns its standard output and standard error.
    #[track_caller]
    fn exits(&self, code: i32, line: &str) -> (String, String) {
        let (actual, out, error) = self.dev.run(&[vec!["ctl"], words(line)].concat());
        assert_eq!(actual, code, "{line}: {out}{error}");
        (out, error)
    }

    #[track_caller]
    fn text(&self, line: &str) -> String {
        self.exits(0, line).0
    }

    fn json(&self, line: &str) -> Value {
        self.dev.ctl(&words(line))
    }

    #[track_caller]
    fn fails(&self, code: i32, line: &str, expected: &[&str]) {
        assert_shows(&self.exits(code, line).1, expected);
    }

    /// Runs a command twice, and asserts that the second attempt returns the result of the first.
    fn twice(&self, line: &str) -> Value {
        let (first, second) = (self.json(line), self.json(line));
        assert_eq!((&first["duplicate"], &second["duplicate"]), (&json!(false), &json!(true)), "{line}");
        assert_eq!((&first["position"], &first["key"]), (&second["position"], &second["key"]), "{line}");
        first
    }
}

#[test]
fn accounts_are_named_described_and_found() {
    let books = Books::open();
    let number = books.twice("account open club:bob --key open-bob")["account_id"].as_u64().expect("a number");
    assert!(number > 1_000_000_000_000);
    books.fails(3, "account open club:ann", &["ACCOUNT_NAME_TAKEN", "Account 71 (club:ann)."]);
    books.fails(3, "account describe 71 --name other", &["ACCOUNT_ALREADY_NAMED", "Account 71 (club:ann)."]);
    books.fails(1, "account show club:unknown", &["no such account: club:unknown"]);
    books.fails(2, "account show 1.5", &["expected an account number or name"]);

    books.text("account create --account-id 74");
    books.text("account describe 74 --name club:old --type liability --metadata tier=gold --metadata city=Lund");
    books.text("account describe club:old --metadata tier=");
    let shown = books.text("account show club:old");
    assert_shows(&shown, &["74 club:old liability active", "city Lund"]);
    assert!(!shown.contains("gold"), "{shown}");

    let names = |filter: &str| -> Vec<Value> {
        let listed = books.json(&format!("account list {filter}"));
        listed["accounts"].as_array().expect("a list").iter().map(|it| it["account"]["name"].clone()).collect()
    };
    assert_eq!(names("--prefix club"), ["club:Corner Shop", "club:ann", "club:bob", "club:old"]);
    assert_eq!(names("--prefix club --metadata tier=gold"), ["club:ann"]);
    assert_eq!(names("--metadata Lund --type liability"), ["club:old"]);
    assert_shows(&books.text("account list --named --limit 0"), &["70 vault asset active SEK 100.00 debit"]);
    let all = books.text("account list --limit 0 --output csv");
    assert_shows(&all, &["id,state,issuer,restricted,user data,name,type,metadata", "71,active,,,,club:ann,liability"]);

    books.text("access grant eve trader --prefix club:");
    assert_shows(&books.text("access list"), &["trader over prefix club"]);
    books.text("access revoke eve trader --prefix club");
    let trail = books.text("access audit --limit 0");
    assert_shows(&trail, &["revoked the role trader on the accounts at or below club from eve"]);
    assert!(!trail.contains("cannot describe"), "{trail}");
    assert_payment_controls(&books);
    assert_reports_of_a_period(&books);
}

fn assert_payment_controls(books: &Books) {
    let pay = "transaction create --leg club:ann takings 30 SEK --date 2024-02-05 --require club:ann SEK";
    books.fails(3, &format!("{pay} available-min=70.01"), &["BALANCE_CONDITION_FAILED"]);
    books.fails(2, &format!("{pay} balance=1"), &["expected available-min="]);
    assert_eq!(books.json("balance list --account club:ann")["balances"][0]["version"], 1);
    books.twice(&format!("{pay} version=1 --require vault SEK posted-max=-100 --key dues"));
    books.fails(3, &format!("{pay} version=1"), &["BALANCE_VERSION_DIFFERS"]);

    books.text("account freeze club:ann --side debit");
    books.fails(3, "transaction create --leg club:ann takings 1 SEK", &["ACCOUNT_FROZEN"]);
    books.text("transaction reverse dues --key mistake");
    books.text("account unfreeze club:ann");
    books.text("transaction reverse mistake");
    assert_shows(&books.text("transaction show dues"), &["reversal undone 30.00 SEK", "SEK 30.00 0.00 0.00"]);

    books.fails(3, "transaction reverse deposit", &["INSUFFICIENT_AVAILABLE"]);
    books.text("transaction reverse deposit --force --key chargeback");
    assert_shows(&books.text("transaction show chargeback"), &["forced yes"]);
    assert_shows(&books.text("access audit --kind forced-posting"), &["100.00"]);
    books.text("account set-asset vault --asset SEK --balance-max 0");
    books.fails(3, "transaction create --leg takings vault 1 SEK", &["BALANCE_ABOVE_MAX"]);
}

fn assert_reports_of_a_period(books: &Books) {
    books.text("account open postage --type expense");
    books.text("transaction create --leg postage club:ann 1 SEK --date 2024-01-31");
    books.text("transaction create --leg postage club:ann 4 SEK --date 2024-02-29 --key stamps");
    let february = "--from 2024-02-01 --through 2024-02-29";
    let report = books.text(&format!("report income-statement {february}"));
    assert_shows(&report, &["postage expense SEK 4.00", "takings revenue SEK 30.00", "(net income) SEK 26.00"]);
    assert!(!report.contains("club:ann"), "{report}");
    let listed = books.json(&format!("transaction list {february}"));
    let keys: Vec<_> = listed["transactions"].as_array().expect("a list").iter().map(|it| it["key"].clone()).collect();
    assert_eq!(keys, ["dues", "stamps"]);
    books.text("account open retained --type equity");
    books.text(
        "transaction create --leg takings retained 30 SEK --key close --date 2024-02-29 --metadata entry=closing-entry",
    );
    assert_shows(&books.text(&format!("report income-statement {february}")), &["(net income) SEK 26.00"]);
    for (original, key) in [("close", "reopen"), ("reopen", "undo")] {
        books.text(&format!("transaction reverse {original} --key {key} --date 2024-02-29"));
        assert_shows(&books.text(&format!("report income-statement {february}")), &["(net income) SEK 26.00"]);
    }
    // The mark of a hold applies to its captures, and that of a sale has no effect.
    books.text("transaction create --leg retained postage 4 SEK --key held --pending --metadata entry=closing-entry");
    books.text("transaction post held --date 2024-02-29");
    books.text("transaction create --leg vault takings 1 SEK --date 2024-02-29 --metadata entry=closing-entry");
    assert_shows(&books.text(&format!("report income-statement {february}")), &["(net income) SEK 27.00"]);
}

#[test]
fn an_income_statement_omits_only_marked_closing_entries() {
    let books = Books::open();
    for account in ["fees --type revenue", "rent --type expense", "owner --type equity"] {
        books.text(&format!("account open {account}"));
    }
    let post = |legs: &str, date: &str| books.text(&format!("transaction create --leg {legs} --date {date}"));
    let assert_income = |period: &str, income: &str| {
        assert_shows(&books.text(&format!("report income-statement {period}")), &[income]);
    };
    post("vault fees 100 SEK", "2023-03-01");
    // The owner pays the rent, and later takes over a part of it.
    post("rent owner 30 SEK", "2023-04-01");
    post("owner rent 5 SEK", "2023-05-01");
    post("vault fees 7 SEK", "2024-01-05");
    post("fees owner 100 SEK --leg owner rent 25 SEK --key close", "2023-12-31");
    let unmarked = books.text("report income-statement --from 2023-01-01 --through 2023-12-31");
    assert!(!unmarked.contains("SEK"), "the unmarked entry counts: {unmarked}");
    books.text("period mark-closing close");
    assert_income("--from 2023-01-01 --through 2023-12-31", "(net income) SEK 75.00");
    books.text("transaction reverse close --key reopen --date 2024-01-10");
    assert_income("--from 2024-01-01", "(net income) SEK 7.00");
    // This correction empties a revenue account into equity, but it is no closing entry.
    books.text("transfer create --debit fees --credit owner --asset SEK --amount 107");
    assert_income("--from 2023-01-01", "(net loss) SEK 25.00");
}

#[test]
fn an_income_statement_requires_the_type_of_every_account_that_changed() {
    let books = Books::open();
    books.text("account open workshops");
    books.text("transaction create --leg vault workshops 24 SEK");
    books.fails(1, "report income-statement --asset SEK", &["workshops"]);
    books.text("account describe workshops --type revenue");
    assert_shows(&books.text("report income-statement --asset SEK"), &["(net income) SEK 24.00"]);
}

#[test]
fn names_and_text_keys_work_for_transfers_orders_and_stock() {
    let books = Books::open();
    let create = "transfer create --debit club:ann --credit takings --asset SEK --amount 5 --pending";
    // The key and the id look the same, but they are different transfers.
    assert_eq!(books.twice(&format!("{create} --key a1"))["key"], "a1");
    assert_eq!(books.twice(&format!("{create} --id a1"))["key"], "");
    books.twice("transfer post --transfer-key a1 --amount 2 --key post-a1");
    books.text("transfer void a1");
    assert_shows(&books.text("transfer get --transfer-key a1"), &["key a1", "debit 71 (club:ann)", "posted 2.00 SEK"]);
    assert_shows(&books.text("transfer list --account takings"), &["UTC a1 posted 71 (club:ann) 73 (takings) 5.00"]);
    let csv = books.text("transfer list --account takings --output csv");
    assert_shows(&csv, &["user data,key,debit name,credit name", ",posted,71,73,5.00,SEK,", ",a1,club:ann,takings"]);
    assert_shows(&books.text("command result --scope transfer --command-key post-a1"), &["key post-a1"]);
    books.fails(2, &format!("{create} --key {}", "k".repeat(129)), &["1 to 128 bytes"]);
    books.fails(2, &format!("{create} --key a --id 1"), &["cannot be used with"]);

    for line in [
        "asset create --asset-id 901 --code TIN --kind material",
        "market create --market-id 90 --symbol TIN/SEK --base TIN --quote SEK --tick 0.01 --lot 1 \
         --fee-account takings --quantity-max 100 --notional-max 1000",
        "order place --account club:ann --market TIN/SEK --side buy --quantity 3 --limit 1 --key 'bid 1'",
        "account open works:made --issuer",
        "account open works:scrap --issuer",
        "account open works:adjusted --issuer",
        "account open works:store --number 75",
        "account open suppliers:tin --issuer",
        "production plant define --plant-id 90 --name TINWORKS --production works:made --scrap works:scrap \
         --adjustment works:adjusted --locations works:store",
    ] {
        books.text(line);
    }
    books.twice("order replace 'k:bid 1' --account club:ann --limit 2 --key reprice");
    assert_shows(&books.text("order list --account club:ann"), &["71 (club:ann) TIN/SEK buy 2.00 3", "gtc bid 1"]);
    assert_shows(&books.text("book TIN/SEK --by-order"), &["71 (club:ann)"]);
    books.text("order cancel 'k:bid 1' --account club:ann");

    // A cost with extra decimal places takes two commands, and the second id is derived from the key.
    let define = "production item define --asset TIN --source buy --currency SEK --cost 0.125 --key define-tin";
    assert_eq!(books.twice(define)["key"], "define-tin");
    books.text("inventory receive --location works:store --from suppliers:tin --asset TIN --quantity 4");
    assert_shows(&books.text("inventory on-hand TINWORKS --location works:store"), &["TIN 75 (works:store) 4"]);
    books.text("production plan create --plant TINWORKS --name TINS");
    books.text("production plan add TINS --demand TIN=9,due=2030-01-31");
    let firm = "production plan firm TINS --on 2030-01-02 --location works:store --key firm-tins";
    let (first, retry) = (books.json(firm), books.json(firm));
    assert_eq!((&retry["key"], &retry["position"]), (&json!("firm-tins"), &first["position"]));
    let printed = books.text(firm);
    assert!(printed.contains("duplicate request") && printed.contains(" to buy"), "{printed}");
}

#[test]
fn a_transaction_is_held_captured_and_reversed() {
    let books = Books::open();
    // Each leg depends on the one before it, so another order would move other amounts.
    let split = "transaction create --key split --leg club:ann 'club:Corner Shop' 10 SEK \
                 --leg-up-to 72 takings 25 SEK --leg club:ann 72 0.50 SEK --reference INV-7 --metadata order=1042";
    assert_eq!(books.twice(split)["leg_amounts"], json!([1_000, 1_000, 50]));
    for filter in ["--reference INV-7", "--metadata order=1042 --prefix takings", "--metadata 1042"] {
        assert_shows(&books.text(&format!("transaction list {filter}")), &["split posted 2 club:Corner Shop takings"]);
    }
    let overdraft = "transaction create --leg club:ann takings 1 SEK --leg club:ann 72 500 SEK";
    let explanation = "Account 71 (club:ann), asset SEK, required 500.00 SEK, available 88.50 SEK.";
    books.fails(3, overdraft, &["INSUFFICIENT_AVAILABLE", "Leg 2: debit account club:ann", explanation]);
    books.fails(3, "transaction create --leg club:ann club:typo 1 SEK", &["Unknown name club:typo."]);

    books.twice(
        "transaction create --key card --leg club:ann 72 30 SEK --leg 71 takings 1 SEK --pending --expires-after 7d",
    );
    books.twice("transaction increase card 10 0 --key tip");
    let holds = books.text("transaction holds 'club:Corner Shop' --side credit");
    assert_shows(&holds, &["transaction card 1 club:ann club:Corner Shop SEK 0.00 40.00"]);
    books.fails(2, "transaction post card 5", &["expected 2, but got 1"]);
    books.fails(3, "transaction post card 41 0", &["Leg 1", "requested 41.00 SEK, maximum 40.00 SEK."]);
    books.twice("transaction post card 12.50 1 --keep-pending --key first --memo 'First parcel'");
    assert_eq!(books.twice("transaction post card 7.50 0 --key second")["leg_amounts"], json!([750, 0]));
    books.fails(3, "transaction void card", &["TRANSACTION_NOT_PENDING", "Its state is posted."]);
    assert_shows(&books.text("transaction reverse card 5 0 --key refund"), &["1 club:Corner Shop club:ann SEK 5.00"]);
    assert_eq!(books.twice("transaction reverse card --key rest")["leg_amounts"], json!([1_500, 100]));

    let shown = books.text("transaction show card");
    let changes = ["captured 12.50 SEK, 1.00 SEK first First parcel", "reversed 5.00 SEK, 0.00 SEK refund"];
    assert_shows(&shown, &["state posted", "1 club:ann club:Corner Shop SEK 20.00 0.00 20.00", changes[0], changes[1]]);
    let details = &books.json("transaction show card")["transaction"];
    let id = details["transaction_id"].as_str().expect("an id");
    assert_eq!(books.text(&format!("transaction show {id} --by-id")), shown);
    books.fails(1, &format!("transaction show {id}"), &["if this is an id, add --by-id"]);
    books.fails(3, &format!("transaction void {id}"), &["UNKNOWN_TRANSACTION", "If this is an id, add --by-id."]);
    assert!(!books.exits(1, "transaction show cafe").1.contains("--by-id"));

    let events = books.text(&format!("watch --account club:ann --from {0} --to {0}", details["sequence"]));
    assert_shows(&events, &["UTC card", "asset SEK, amount 30.00 SEK", "change HELD, debit account 71 (club:ann)"]);
}

#[test]
fn reports_follow_dates_and_keep_text_inert() {
    let books = Books::open();
    let sale = "transaction create --leg club:ann 72 9.70 SEK --leg club:ann takings 0.30 SEK --date 2024-02-05";
    books.text(&format!("{sale} --memo '=1+1 \u{202e}x' --reference @ref --key 'sale\u{1b}[2J\n'"));
    let trial_balance = |options: &str| books.text(&format!("report trial-balance --asset SEK {options}"));
    let heading = "account_id,name,type,asset,debit,credit\n";
    let january = format!("{heading}71,club:ann,liability,SEK,0.00,100.00\n70,vault,asset,SEK,100.00,0.00\n");
    assert_eq!(trial_balance("--through 2024-01-31 --output csv"), january);
    let deposit = &books.json("transaction show deposit")["transaction"]["sequence"];
    assert_eq!(trial_balance(&format!("--at-sequence {deposit} --output csv")), january);
    assert_eq!(trial_balance("--through 2024-12-31 --basis recorded --output csv"), heading);
    assert_eq!(
        trial_balance("--prefix club --depth 1 --output csv"),
        format!("{heading},club,liability,SEK,0.00,99.70\n")
    );
    assert_shows(&trial_balance("--by type"), &["at sequence", "revenue SEK 0.30", "(total) SEK 100.00 100.00"]);
    books.fails(2, "report trial-balance --by type --depth 1", &["requires --by prefix"]);

    let statement = "report statement club:ann --from 2024-02-01 --through 2024-02-29";
    let table = books.text(statement);
    let line = r"2024-02-05 transaction =1+1 \u202ex @ref takings SEK 0.30 90.00 sale\u001b[2J\n";
    assert_shows(&table, &["2024-02-01 opening SEK 100.00", line, "2024-02-29 closing SEK 90.00"]);
    let (csv, title) = books.exits(0, &format!("{statement} --output csv"));
    assert_shows(&csv, &["transaction,'=1+1 \u{202e}x,'@ref,club:Corner Shop,SEK,9.70,,90.30"]);
    assert_shows(&title, &["statement of account 71 (club:ann) from 2024-02-01 through 2024-02-29", "at sequence"]);
    let workbook = books.dev.command(&words(&format!("ctl {statement} --output xlsx"))).output().expect("ctl runs");
    let mut workbook = Xlsx::new(std::io::Cursor::new(workbook.stdout)).expect("a workbook");
    let sheet = workbook.worksheet_range_at(0).expect("a worksheet").expect("a readable worksheet");
    assert_eq!((&sheet[(2, 3)], &sheet[(2, 6)]), (&Data::String("@ref".to_owned()), &Data::Float(9.7)));
    assert_shows(&books.text("report statement vault"), &["Deposit club:ann SEK 100.00 100.00", "closing SEK 100.00"]);

    assert_eq!(books.text("period show"), "no period is closed\n");
    books.text("period close 2024-02-29");
    books.fails(3, sale, &["PERIOD_CLOSED", "Closed through 2024-02-29."]);
    books.text("period reopen 2024-01-31");
    assert_eq!(books.json("period show")["through_date"], "2024-01-31");
    books.text(sale);
    books.text("period reopen");
    assert_eq!(books.text("period show"), "no period is closed\n");
}

#[tokio::test]
async fn reports_of_several_pages_have_every_row_and_their_totals() {
    const ACCOUNTS: usize = 10_001;
    let books = Books::open();
    let client = Client::new(&books.dev.endpoints().collect::<Vec<_>>(), ClientOptions::default()).expect("endpoints");
    let names: Vec<String> = (0..ACCOUNTS).map(|index| format!("members:{index:05}")).collect();
    for names in names.chunks(1_000) {
        let command = |key: &str, body| api::Command { id: key_to_bytes(key), linked: false, body: Some(body) };
        let open = |name: &String| Body::OpenAccount(api::OpenAccount { name: name.clone(), ..Default::default() });
        let leg = api::Leg { debit_account_id: 70, asset_id: 900, amount: 1, ..Default::default() };
        let legs = names.iter().map(|name| api::Leg { credit_account: name.clone(), ..leg.clone() }).collect();
        let mut commands: Vec<_> = names.iter().map(|name| command(name, open(name))).collect();
        commands.push(command(&names[0], Body::Transaction(api::Transaction { legs, ..Default::default() })));
        let results = client.submit(api::SubmitRequest { commands }).await.expect("a response").results;
        assert!(results.iter().all(|result| result.rejection == 0));
    }
    let report = books.json("report trial-balance --asset SEK");
    assert_eq!(report["rows"].as_array().map(Vec::len), Some(ACCOUNTS + 2));
    assert_eq!(report["totals"], json!([{"asset_id": 900, "debit": 20_001, "credit": 20_001}]));
    let statement = books.text("report statement vault --output csv");
    assert_eq!(statement.lines().count(), ACCOUNTS + 4, "the heading, the deposit and both balances");
    assert_eq!(statement.lines().last(), Some(",closing,,,,SEK,,,200.01,,,,"));
}
