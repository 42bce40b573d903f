//! Tests the console's accounting pages: the account tree, statements, transactions, reports, exports and search.

use counterfoil::client::{id_to_hex, key_to_bytes, random_id};
use counterfoil::proto::v1 as pb;
use hyper::StatusCode;
use hyper::header::{CONTENT_DISPOSITION, LOCATION};
use pb::AccountType;
use pb::command::Body;

use super::certificates::TestPki;
use super::console::{self, form, header, until};
use super::console_navigation::{between, get, links, page};
use super::http::client::HttpClient;
use super::node::{ANN, BOB, TestNode, USD, account, command, order, set_up, transfer};
use super::rights::grant_all_roles;

const BANK: u64 = 500;
const WALLET: u64 = 501;
pub const BAKERY: u64 = 502;

fn keyed(key: &str, body: Body) -> pb::Command {
    pb::Command { id: key_to_bytes(key), linked: false, body: Some(body) }
}

fn metadata(key: &str, value: &str) -> Vec<pb::MetadataEntry> {
    vec![pb::MetadataEntry { key: key.to_owned(), value: value.to_owned() }]
}

fn open(account_id: u64, name: &str, kind: AccountType) -> pb::Command {
    let (name, metadata) = (name.to_owned(), metadata("owner", &format!("owner-{account_id}")));
    command(Body::OpenAccount(pb::OpenAccount {
        account_id,
        name,
        r#type: kind.into(),
        metadata,
        ..Default::default()
    }))
}

fn payment(debit: &str, credit: &str, amount: u64, memo: &str, date: &str) -> pb::Transaction {
    let (debit_account, credit_account) = (debit.to_owned(), credit.to_owned());
    let legs = vec![pb::Leg { debit_account, credit_account, asset_id: USD, amount, ..Default::default() }];
    pb::Transaction { legs, memo: memo.to_owned(), effective_date: date.to_owned(), ..Default::default() }
}

/// Adds a wallet that received 100.00 in January 2020, paid 12.50 to a bakery in February, and has a hold of 30.00 for
/// a hotel. The hotel has captured 10.00 and refunded 1.00.
pub async fn set_up_books(node: &TestNode) {
    let sale = pb::Transaction {
        reference: "INV-1".to_owned(),
        metadata: metadata("till", "north"),
        ..payment("wallets:cy", "shops:bakery", 1_250, "Bread", "2020-02-10")
    };
    let hold = pb::Transaction { pending: true, ..payment("wallets:cy", "shops:hotel", 3_000, "Deposit", "") };
    let (transaction_id, memo) = (key_to_bytes("hold-1"), "First night".to_owned());
    let original_id = transaction_id.clone();
    let capture =
        pb::PostTransaction { transaction_id, amounts: vec![1_000], keep_pending: true, memo, ..Default::default() };
    let refund = pb::ReverseTransaction { original_id, amounts: vec![100], ..Default::default() };
    for command in [
        open(BANK, "bank", AccountType::Asset),
        open(WALLET, "wallets:cy", AccountType::Liability),
        open(BAKERY, "shops:bakery", AccountType::Liability),
        open(503, "shops:hotel", AccountType::Liability),
        keyed("top-up-1", Body::Transaction(payment("bank", "wallets:cy", 10_000, "Top-up", "2020-01-15"))),
        keyed("sale-1", Body::Transaction(sale)),
        keyed("hold-1", Body::Transaction(hold)),
        keyed("capture-1", Body::PostTransaction(Box::new(capture))),
        keyed("refund-1", Body::ReverseTransaction(Box::new(refund))),
    ] {
        node.accept(command).await;
    }
}

/// Returns the text of a page's content, with one space in place of each run of tags.
fn text(html: &str) -> String {
    let main = between(html, "<main", "</main>");
    let words = main.split('<').filter_map(|piece| Some(piece.split_once('>')?.1)).flat_map(str::split_whitespace);
    words.collect::<Vec<_>>().join(" ")
}

/// Asserts that a page contains each expected text, and returns its HTML.
async fn shows(web: &HttpClient, path: &str, expected: &[&str]) -> String {
    let html = page(web, path).await;
    let text = text(&html);
    for expected in expected {
        assert!(text.contains(expected), "{path} does not show {expected:?}: {text}");
    }
    html
}

fn link(html: &str, start: &str) -> Option<String> {
    links(html).into_iter().find(|link| link.starts_with(start))
}

#[tokio::test(flavor = "multi_thread")]
async fn pages_show_names_balances_holds_and_transactions() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    let unnamed = page(&web, "/accounts").await;
    assert!(links(&unnamed).contains(&format!("/accounts/{ANN}")), "without names, all accounts are listed: {unnamed}");
    set_up_books(node).await;

    let tree = "bank 500 asset 100.00 USD shops 21.50 USD bakery 502 liability 12.50 USD hotel 503 liability 9.00 USD";
    shows(&web, "/accounts", &[tree]).await;
    assert!(!text(&shows(&web, "/accounts?prefix=shops:", &["shops 21.50 USD"]).await).contains("wallets"));
    let unnamed = links(&page(&web, "/accounts?view=unnamed").await);
    assert!(unnamed.contains(&format!("/accounts/{ANN}")) && !unnamed.contains(&format!("/accounts/{BANK}")));

    shows(&web, "/accounts/bank", &["asset, debit balances", "owner owner-500", "USD 100.00 0.00 0.00 100.00"]).await;
    shows(&web, "/accounts/shops%3Ahotel", &["hold-1 from wallets:cy 20.00 USD 10.00 USD Deposit"]).await;
    let expected = ["USD 58.50 0.00 20.00 78.50", "hold-1 to shops:hotel", "shops:bakery transaction sale-1"];
    let wallet = shows(&web, &format!("/accounts/{WALLET}"), &expected).await;
    let hold = link(&wallet, "/transactions/").expect("a link to the hold");
    let legs = "1 wallets:cy shops:hotel USD 10.00 20.00 1.00";
    let expected =
        ["Deposit : pending", "Key hold-1", legs, "captured capture-1 10.00 USD First night", "reversed refund-1"];
    let refund = link(&shows(&web, &hold, &expected).await, "/transactions/").expect("a link to the refund");
    shows(&web, &refund, &["Key refund-1 Reverses hold-1"]).await;

    let moved = node.accept(keyed("move-1", Body::Transfer(transfer(ANN, WALLET, USD, 5)))).await;
    shows(&web, &format!("/transfers/{}", id_to_hex(&moved.id)), &["To wallets:cy", "Key move-1"]).await;
    let placed = node.accept(keyed("bid-1", Body::NewOrder(order(BOB, pb::Side::Buy, 1, 100)))).await;
    shows(&web, &format!("/orders/{}", placed.order.expect("an order").order_id), &["Key bid-1"]).await;
    for path in
        ["/accounts/nobody", "/accounts/a::b", "/accounts/nobody/statement.csv", "/transactions/1", "/transactions/x"]
    {
        assert_eq!(get(&web, path).await.0, StatusCode::NOT_FOUND, "{path}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn statements_and_reports_follow_their_filters() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    set_up_books(cluster.only()).await;
    let close = pb::ClosePeriod { through_date: "2020-01-31".to_owned(), reopen: false };
    cluster.only().accept(command(Body::ClosePeriod(close))).await;

    let february = "/accounts/wallets:cy/statement?from=2020-02-01&through=2020-02-29";
    let html =
        shows(&web, february, &["USD 100.00 87.50", "transaction Bread INV-1 shops:bakery USD 12.50 87.50"]).await;
    assert!(!html.contains("Top-up") && link(&html, "/transactions/").is_some(), "{html}");
    shows(&web, &format!("{february}&basis=recorded"), &["No entries in this period."]).await;
    let export = link(&html, &format!("/accounts/{WALLET}/statement.csv")).expect("a link to the export");
    let (_, headers, csv) = web.read(0, console::page(&export, "")).await;
    assert_eq!(
        header(&headers, CONTENT_DISPOSITION),
        "attachment; filename=\"statement-501-2020-02-01-2020-02-29.csv\""
    );
    let rows: Vec<String> =
        csv.lines().skip(1).map(|row| row.split(',').take(9).collect::<Vec<_>>().join(",")).collect();
    let sale = "2020-02-10,transaction,Bread,INV-1,shops:bakery,USD,12.50,,87.50";
    assert_eq!(rows, ["2020-02-01,opening,,,,USD,,,100.00", sale, "2020-02-29,closing,,,,USD,,,87.50"]);

    let january =
        ["bank asset USD 100.00 wallets:cy liability USD 100.00 Total USD 100.00 100.00", "closed through 2020-01-31"];
    shows(&web, "/reports?through=2020-01-31&asset=USD", &january).await;
    shows(&web, "/reports?through=2020-01-31&basis=recorded", &["No balances match"]).await;
    shows(
        &web,
        "/reports?by=prefix&depth=1&zero=on",
        &["shops liability USD 21.50 wallets", "Accounts without a name"],
    )
    .await;
    shows(&web, "/reports?by=type&prefix=shops", &["liability USD 21.50 Total"]).await;
    shows(&web, "/reports?report=income-statement", &["No balances match"]).await;
    shows(&web, "/reports?from=2020-02-01&through=2020-02-29", &["Total USD 12.50 12.50"]).await;
    shows(&web, "/transactions?through=2020-01-31", &["posted 2020-01-"]).await;
    let csv = page(&web, "/reports.csv?through=2020-01-31").await;
    assert_eq!(
        csv.lines().skip(1).collect::<Vec<_>>(),
        ["500,bank,asset,USD,100.00,0.00", "501,wallets:cy,liability,USD,0.00,100.00"]
    );

    for (path, filter, message) in [
        ("/accounts/bank/statement", "from=soon", "is not a valid date"),
        ("/accounts/bank/statement", "from=2020-02-01&through=2020-01-01", "ends before it starts"),
        ("/reports", "by=colour", "is not a valid value"),
        ("/reports", "by=prefix&depth=-1", "is not a valid depth"),
        ("/reports", "prefix=a::b", "segment"),
    ] {
        shows(&web, &format!("{path}?{filter}"), &[message]).await;
        assert_eq!(get(&web, &format!("{path}.csv?{filter}")).await.0, StatusCode::BAD_REQUEST, "{path}?{filter}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_income_statement_guesses_no_closing_entry_and_omits_no_account() {
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    let pay = |debit, credit, amount, date| command(Body::Transaction(payment(debit, credit, amount, "", date)));
    for command in [
        open(BANK, "bank", AccountType::Asset),
        open(501, "sales", AccountType::Revenue),
        open(502, "owner", AccountType::Equity),
        open(503, "workshops", AccountType::Unspecified),
        // The correction of a loan that was booked as revenue looks like a closing entry.
        pay("bank", "sales", 800_000, "2020-02-01"),
        pay("sales", "owner", 800_000, "2020-02-08"),
        pay("bank", "sales", 12_000, "2020-05-01"),
    ] {
        node.accept(command).await;
    }
    let filter = "report=income-statement&from=2020-01-01&through=2020-12-31";
    shows(&web, &format!("/reports?{filter}"), &["Net income 120.00 USD"]).await;

    node.accept(pay("bank", "workshops", 240_000, "2020-06-01")).await;
    let html = shows(&web, &format!("/reports?{filter}"), &["workshops"]).await;
    assert!(!html.contains("Net income"), "{html}");
    let (status, error) = get(&web, &format!("/reports.csv?{filter}")).await;
    assert!(status.is_client_error() && error.contains("workshops"), "{status}: {error}");
    cluster.stop().await;
}

/// Follows a list's next-page links, which contain `field`, and returns the pages.
async fn all_pages(web: &HttpClient, first: &str, field: &str) -> Vec<String> {
    let (mut pages, mut next) = (Vec::new(), Some(first.to_owned()));
    while let Some(path) = next {
        let html = page(web, &path).await;
        next = links(&html).into_iter().find(|link| link.contains(field));
        pages.push(html);
    }
    pages
}

#[tokio::test(flavor = "multi_thread")]
async fn long_lists_are_paged_and_exports_are_complete() {
    const CUSTOMERS: u64 = 1_050;
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    set_up_books(node).await;
    let customer = |number: u64| {
        let name = format!("customers:c{number:04}");
        [
            open(10_000 + number, &name, AccountType::Liability),
            command(Body::Transaction(payment("bank", &name, 100, "Gift", ""))),
        ]
    };
    let commands = (0..CUSTOMERS).flat_map(customer).chain((20_000..20_250).map(|id| account(id, false)));
    assert!(node.submit(commands.collect()).await.iter().all(|result| result.rejection == 0));

    // The first page lists only customers, but its subtotals also link to the prefixes that sort after them.
    let subtotals = "customers 1,050.00 USD shops 21.50 USD wallets 78.50 USD Accounts without a name";
    until("the subtotals are shown", async || text(&page(&web, "/accounts").await).contains(subtotals)).await;
    let has_total =
        async || text(&page(&web, "/accounts?prefix=customers").await).contains("customers 1,050.00 USD c0000");
    until("the prefix has a subtotal", has_total).await;
    let pages = all_pages(&web, "/accounts?prefix=customers", "next=").await;
    let count = |pages: &[String], what: &str| pages.iter().map(|html| html.matches(what).count()).sum::<usize>();
    assert_eq!((pages.len(), count(&pages, "title=\"Account 1")), (11, CUSTOMERS as usize));
    assert_eq!(count(&all_pages(&web, "/accounts?view=unnamed", "page=").await, "href=\"/accounts/20"), 250);
    assert_eq!(
        count(&all_pages(&web, "/reports?prefix=customers", "page=").await, "<bdi>customers:c"),
        CUSTOMERS as usize
    );

    let statement = page(&web, "/accounts/bank/statement").await;
    let second = link(&statement, "/accounts/500/statement?page=").expect("a second page");
    let export = link(&page(&web, &second).await, "/accounts/500/statement.csv").expect("a link to the export");
    let csv = page(&web, &export).await;
    assert_eq!(csv.matches(",Gift,").count(), CUSTOMERS as usize);
    assert!(csv.lines().last().is_some_and(|row| row.starts_with(",closing,,,,USD,,,1150.00")), "{csv}");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn search_finds_names_references_metadata_and_keys() {
    let (cluster, web) = HttpClient::start(1).await;
    set_up(cluster.only()).await;
    set_up_books(cluster.only()).await;
    let bid = Body::NewOrder(order(WALLET, pb::Side::Buy, 1, 100));
    cluster.only().accept(keyed("bid-1", bid)).await;
    // This key is also a valid hexadecimal id.
    cluster.only().accept(keyed("cafe", Body::Transfer(transfer(ANN, BOB, USD, 5)))).await;
    for (term, expected) in [
        ("shops:bakery", "Account shops:bakery"),
        ("502", "Account shops:bakery"),
        ("shops", "Accounts under shops"),
        ("shops:BAK", "Similar names Account shops:bakery"),
        ("INV-1", "with this reference sale-1 posted 2020-02-10 Bread"),
        ("north", "Transactions with this metadata sale-1"),
        ("till%3Dnorth", "Transactions with this metadata sale-1"),
        ("owner-502", "Accounts with this metadata shops:bakery"),
        ("hold-1", "Transaction hold-1 pending"),
        ("capture-1", "Key capture-1 Applied"),
        ("cafe", "Transfer cafe"),
        ("bid-1&account=wallets:cy", "Command: trading Key bid-1"),
        ("owner%3Dnorth", "No results"),
        (&"x".repeat(2_000), "No results"),
    ] {
        shows(&web, &format!("/search?q={term}"), &[expected]).await;
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn names_memos_and_keys_stay_text() {
    const NAME: &str = "=<b>\"a/b?c#&%:é x";
    const ENCODED: &str = "%3D%3Cb%3E%22a%2Fb%3Fc%23%26%25%3A%C3%A9%20x";
    let (cluster, web) = HttpClient::start(1).await;
    let node = cluster.only();
    set_up(node).await;
    set_up_books(node).await;
    node.accept(open(600, NAME, AccountType::Liability)).await;
    let hostile = pb::Transaction {
        reference: "@<b>".to_owned(),
        metadata: metadata("<b>", "<b>\u{202e}"),
        ..payment("bank", NAME, 1, "=1+1<b>\u{202e}", "")
    };
    let id = id_to_hex(&node.accept(keyed("+<b>\u{202e}\"", Body::Transaction(hostile))).await.id);
    let (account, transaction) = (format!("/accounts/{ENCODED}"), format!("/transactions/{id}"));
    let statement = format!("{account}/statement");
    for path in [
        "/accounts",
        "/accounts/bank",
        "/reports?by=prefix",
        "/search?q=%40%3Cb%3E",
        &account,
        &statement,
        &transaction,
    ] {
        let html = page(&web, path).await;
        assert!(html.contains("&lt;b&gt;") && !html.contains("<b>") && !html.contains('\u{202e}'), "{path}: {html}");
    }
    let prefix = link(&page(&web, &account).await, "/accounts?prefix=").expect("a link to the prefix");
    shows(&web, &prefix, &["é x 600"]).await;
    let csv = page(&web, "/accounts/bank/statement.csv").await;
    for cell in [",'=1+1<b>", ",'@<b>,", ",\"'=<b>\"\"a", ",\"'+<b>"] {
        assert!(csv.contains(cell), "{cell}: {csv}");
    }
    assert!(page(&web, "/reports.csv").await.contains("600,\"'=<b>"));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_prefix_role_granted_in_the_console_opens_only_its_accounts() {
    let pki = TestPki::new();
    let (cluster, web) = HttpClient::with_access_control(&pki).await;
    grant_all_roles(cluster.only()).await;
    set_up(cluster.only()).await;
    set_up_books(cluster.only()).await;
    let (administrator, sam) = (web.as_client(&pki, Some("client"), None), web.as_client(&pki, Some("sam"), None));
    let role = "principal=sam&role=trader&prefix=shops";
    shows(&administrator, &format!("/enter/role?{role}&change=grant"), &["sam will get the role trader"]).await;
    let (_, headers, _) = administrator.read(0, form("/enter/role", "", "same-origin", &format!("{role}&id=b1"))).await;
    shows(&administrator, &header(&headers, LOCATION), &["sam Active trader on accounts under shops"]).await;

    for path in ["/accounts", "/accounts?view=all", "/reports"] {
        let html = shows(&sam, path, &["bakery", "12.50"]).await;
        assert!(!html.contains("wallets") && !html.contains("bank"), "{path}: {html}");
    }
    assert!(!page(&sam, "/reports.csv").await.contains("wallets"));
    let bakery = shows(&sam, "/accounts/shops:bakery", &["New transfer"]).await;
    assert!(!links(&bakery).contains(&format!("/accounts/{WALLET}")), "{bakery}");
    for path in ["/accounts/wallets:cy", "/accounts/501/statement", "/accounts/501/statement.csv"] {
        assert_eq!(get(&sam, path).await.0, StatusCode::FORBIDDEN, "{path}");
    }

    let refund = "from=shops:bakery&to=wallets:cy&asset=USD&quantity=2";
    shows(&sam, &format!("/enter/transfer?{refund}"), &["from account shops:bakery to account wallets:cy"]).await;
    let with_id = |fields: &str| format!("{fields}&id={:032x}", random_id().0);
    let (_, headers, _) = sam.read(0, form("/enter/transfer", "", "same-origin", &with_id(refund))).await;
    shows(&sam, &header(&headers, LOCATION), &["2.00 USD: posted From shops:bakery"]).await;
    let promotion = form("/enter/role", "", "same-origin", &with_id("principal=sam&role=trader&prefix=wallets"));
    assert!(sam.read(0, promotion).await.2.contains("not allowed"));

    let revocation = form("/enter/role", "", "same-origin", &format!("{role}&change=revoke&id=b4"));
    assert_eq!(administrator.read(0, revocation).await.0, StatusCode::SEE_OTHER);
    assert_eq!(get(&sam, "/accounts/502").await.0, StatusCode::FORBIDDEN);
    cluster.stop().await;
}
