//! Journals whose statuses, currencies, codes or balances change what is posted.

use super::Settings;
use super::books::{assert_contains, options, read_with};
use crate::base::report::list;
use crate::books::InputFile;
use crate::map::books::options::BooksOptions;

const HLEDGER: &str = "txnidx,date,account,amount,commodity,posting-comment\n";

/// Returns the legs of all transactions, or the error.
pub fn legs(accounts: &str, journal: impl AsRef<[u8]>, settings: Settings<'_>) -> String {
    let mut options = BooksOptions { transactions: Some(InputFile::default()), round: true, ..options() };
    for (name, value) in settings {
        options.set(name, value).expect("a valid option");
    }
    read_with(accounts, &journal, options)
        .map_or_else(|error| error, |books| list(books.transactions.iter().filter_map(|it| it.rsplit("] ").next())))
}

#[test]
fn only_posted_entries_count() {
    let journal = "Id,Date,Status,Account,Amount\n1,2024-03-01,Voided,a,9\n,,,b,-9\n2,2024-03-01,Posted,a,5\n,,,b,-5\n3,2024-03-01,Parked,a,7\n3,2024-03-01,,b,-7";
    assert_contains(&legs("", journal, &[]), &["line 6, Status", "--value Parked=exclude"]);
    assert_eq!(legs("", journal, &[("value", "Parked=exclude")]), "a > b 500 USD");
}

#[test]
fn a_code_identifies_the_account_next_to_a_name() {
    let chart = "Code,Name,Type\n4,Income:Interest,Revenue\n6,Expenses:Interest,Expense\n3,Fund,Net Assets";
    let journal = "Date,Account Code,Account Name,Amount\n2024-03-01,6,Interest,3\n2024-03-01,4,Interest,-3";
    assert_eq!(legs(chart, journal, &[]), "Expenses:Interest > Income:Interest 300 USD");
    assert_contains(&legs("", journal, &[]), &["has the codes 6 and 4"]);
    assert_eq!(read_with(chart, "", options()).expect("a chart").accounts[2], "Fund Equity false");
}

#[test]
fn amounts_of_1_are_no_flags() {
    let journal =
        "txnidx,date,account,amount,commodity,credit,debit\n1,2024-01-02,a,1,USD,,1\n1,2024-01-02,b,-1,USD,1,";
    assert_eq!(legs("", journal, &[]), "a > b 100 USD");
}

#[test]
fn each_currency_has_its_own_decimal_separator() {
    let journal =
        format!("{HLEDGER}1,2024-01-02,a,\"9,50\",EUR,\n1,,b,\"-9,50\",EUR,\n2,2024-01-03,a,1.250,F,\n2,,b,-1.250,F,");
    let fund = ("new-asset", "F=3");
    let expected = "a > b 950 EUR, a > b 1250 F";
    assert_eq!(legs("", &journal, &[fund]), expected);
    let manual = journal.replace("txnidx", "id");
    assert_contains(&legs("", &manual, &[fund]), &["--value F=point"]);
    assert_eq!(legs("", &manual, &[fund, ("value", "F=point")]), expected);
}

#[test]
fn amounts_keep_their_currency_their_side_and_their_exact_value() {
    let odoo =
        "Date,Account,Amount in Currency,Currency,Debit,Credit\n2024-03-05,a,10,EUR,11,0\n2024-03-05,b,-10,EUR,0,11";
    assert_eq!(legs("", odoo, &[]), "a > b 1100 USD");
    let workbook = super::workbooks::sheet("Date,Debit,Credit,Amount\n2024-03-01,a,b,^3");
    assert_eq!(legs("", workbook, &[]), "a > b 300 EUR");
    let flagged = "Date,Debit,Credit,Amount,Flag\n2024-03-01,a,b,3,C";
    assert_contains(&legs("", flagged, &[]), &["--columns side=Flag"]);
    assert_eq!(legs("", flagged, &[("columns", "side=Flag")]), "b > a 300 USD");
    let cents = "Date,Debit,Credit,amount_cents\n2024-03-01,a,b,250";
    let assigned = ("columns", "amount=amount_cents");
    assert_contains(&legs("", cents, &[assigned]), &["--value amount_cents=0.01"]);
    assert_eq!(legs("", cents, &[assigned, ("value", "amount_cents=0.01")]), "a > b 250 USD");
    let thirds = "Date,Account,Amount\n2024-03-01,a,0.333\n,b,0.333\n,c,0.334\n,bank,-1.00";
    assert_eq!(legs("", thirds, &[]), "a > bank 33 USD, b > bank 33 USD, c > bank 34 USD");
}

#[test]
fn lost_repeated_and_redated_rows_stop_the_import() {
    for (journal, cause) in [
        ("Date,Debit,Credit,Amount,Memo\n2024-03-02,a,b,2,\"\n2024-03-03,a,b,3,\"\n".to_owned(), "line 2: unclosed"),
        ("Date,Debit,Credit,Amount,Ref".to_owned() + &"\n2024-01-31,a,b,4,J1".repeat(2), "lines 3 also appear"),
        ("Id,Date,Account,Amount\n2,2024-01-31,a,4\n2,2024-01-31,b,-4\n".repeat(2), "line 5: the row repeats"),
        ("Date,Debit,Credit,Amount\n2024-01-31,a,b,4\n".repeat(2), "lines 4 also appear"),
        (
            format!("{HLEDGER}1,2024-01-30,a,4,USD,\n1,2024-01-30,b,-4,USD,date:2024-02-02"),
            "line 3: the posting has its own date",
        ),
    ] {
        assert_contains(&legs("", journal, &[]), &[cause]);
    }
}

#[test]
fn running_balances_reveal_opening_balances_and_missing_rows() {
    let journal = "Date,Account,Amount,Balance\n2024-01-01,capital,,-50\n2024-01-10,bank,-4,46\n2024-01-10,rent,4,4\n2024-01-11,bank,-1,45\n2024-01-11,rent,1,5";
    assert_eq!(read_with("", journal, options()).expect("consistent balances").openings, ["capital", "bank"]);
    assert_contains(&legs("", journal.replace("45", "30"), &[]), &["line 5 (bank)"]);
}

#[test]
fn any_column_can_exclude_an_entry() {
    let journal = |heading, one, other| {
        format!("Date,Debit,Credit,Amount,{heading}\n2024-03-01,a,b,5,{one}\n2024-03-02,a,b,7,{other}")
    };
    for (heading, one, other, cause) in [
        ("Posted", "Yes", "", "(empty)=exclude"),
        ("Entry Type", "Actual", "Budget", "Budget=?"),
        ("is_deleted", "1", "1", "void=is_deleted"),
        ("Void", "", "*", "void=Void"),
        ("scenario_id", "ACT", "BUD", "BUD=?"),
        ("Voucher No", "J1\n2024-03-01,a,b,5,J1", "J2", "lines 3 also appear"),
        ("Void Reason", "", "Entered twice by mistake", "void=Void Reason"),
        ("Entry Type", "Actual", "Scenario B", "Scenario B=?"),
        ("Status Description", "Posted", "Awaiting approval", "Awaiting approval=?"),
        ("Commodity/Currency", "CURRENCY::USD", "CURRENCY::EUR", "currency=Commodity/Currency"),
        ("Payee,Status", "Shop,Posted", "Total,Parked", "Parked=exclude"),
        ("Fee", "125500", "118250", "\"Fee\" is not read"),
    ] {
        assert_contains(&legs("", journal(heading, one, other), &[]), &[cause]);
    }
    assert_eq!(legs("", journal("Posted", "Yes", ""), &[("value", "(empty)=exclude")]), "a > b 500 USD");
    assert_contains(&legs("", journal("Check", "Posted", "Draft"), &[("metadata", "Check")]), &["status=Check"]);
    assert_eq!(legs("", journal("Deleted", "No", "Yes"), &[("columns", "void=Deleted")]), "a > b 500 USD");
    assert_contains(&legs("", journal("Curr", "USD", "EUR"), &[("metadata", "Curr")]), &["currency=Curr"]);
    assert_eq!(legs("", journal("Zork,is_manual,Void", "0,1,0", "0,0,0"), &[]), "a > b 500 USD, a > b 700 USD");
    let void = ("columns", "void=Voided");
    assert_contains(&legs("", journal("Voided", "f", "t"), &[void]), &["--value f=include"]);
    assert_eq!(legs("", journal("Voided", "f", "t"), &[void, ("value", "f=include;t=exclude")]), "a > b 500 USD");
    assert_contains(&legs("", journal("Curr", "USD", "CAD").replace(",7,", ",$7,"), &[]), &["currency=Curr"]);
    let both = journal("Status,Approval", "Posted,Approved", "Voided,Approved");
    assert_eq!(legs("", both, &[("columns", "status=Approval")]), "a > b 500 USD");
}

#[test]
fn headings_titles_and_totals_count() {
    let journal = "Date,Account,Amount,Why\n2024-03-01,a,5,Rent for March\n2024-03-01,b,-5,Rent for March\n";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD");
    assert_eq!(legs("", journal.replace("Amount", "Amount (€)"), &[]), "a > b 500 EUR");
    assert_eq!(legs("", journal.replace("Amount", "net_eur"), &[("columns", "amount=net_eur")]), "a > b 500 EUR");
    assert_contains(&legs("", format!("In thousands\n{journal}"), &[]), &["may change all amounts"]);
    assert_contains(&legs("", format!("{journal}Total,,\"1,200\","), &[]), &["the total is 1200"]);
    let sections = "Date,Debit,Credit,Amount\n2024-03-01,a,b,5\nSubtotal,,,5\n2024-03-02,a,b,7\nGrand Total,,,7";
    assert_contains(&legs("", sections, &[]), &["add up to 12"]);
    let balances = "Date,Account,Amount,Balance\n2024-03-01,a,5,5\n2024-03-01,b,-5,-5\n";
    assert_contains(&legs("", format!("{balances}2024-03-31,a,,6"), &[]), &["line 4 (a)"]);
    let unnamed = read_with("", &format!("{balances},,,9"), options()).expect("a journal");
    assert_eq!(unnamed.openings, ["an unnamed account"]);
}

#[test]
fn sections_and_first_rows_apply_to_the_rows_below() {
    let entry = "2024-03-01,a,5,\n2024-03-01,b,,5";
    for (row, cause) in [
        ("Draft", "do not count"),
        ("Currency: EUR", "all amounts"),
        ("In $'000", "all amounts"),
        ("2024-03-31,Total,9,9", "the total is 9"),
    ] {
        assert_contains(&legs("", format!("Date,Account,Debit,Credit\n{entry}\n{row}\n{entry}"), &[]), &[cause]);
    }
    assert_eq!(legs("", "Date,Currency,Account,Amount\n2024-03-01,EUR,,\n,,a,5\n,,b,-5", &[]), "a > b 500 EUR");
    let exchange = "Date,Memo,Account,Amount\n2024-03-01,Change,a,€4\n2024-03-01,Change,b,-5";
    assert_contains(&legs("", exchange, &[("conversion-account", "fx")]), &["a > fx 400 EUR", "fx > b 500 USD"]);
}

#[test]
fn different_accounts_are_never_merged() {
    let coded = "Date,Debit,Credit,Amount\n2024-03-01,1,2,5";
    for (chart, journal, expected) in [
        ("Code,Name\n1,a\n2,a", coded, "a > a (2) 500 USD"),
        ("Code,Name\n1,a: x\n2,b", coded, "a:x > b 500 USD"),
        ("Code,Name\n1,a\n2,a", "Date,Code,Account,Amount\n2024-03-01,1,a,5\n,2,a,-5", "a > a (2) 500 USD"),
        ("", "Date,Account,Account name,Amount\n2024-03-01,1,a,5\n,2,b,-5", "a > b 500 USD"),
        ("", "Date,Zork,Account,Foo,Bar\n2024-03-01,1001,a,5,\n2024-03-01,1001,b,,5", "debit=Foo,credit=Bar"),
        ("", "txnidx,date,account,amount\n1,2024-03-01,(a),5", "--skip-rows 2"),
        ("Id,Name\n1,a\n2,b", coded, "a > b 500 USD"),
        ("Name\n1\n2", coded, "Account 1 > Account 2 500 USD"),
        ("Code,Name,Currency\n1,a,EUR\n2,b,EUR", coded, "keeps a in EUR"),
        ("Code,Name,Type\n1,a,A\n2,b,E", coded, "--type E=expense"),
        ("Code,Name\n1,a\n2,a", "Date,Debit,Credit,Amount\n2024-03-01,a,2,5", "several accounts named a"),
        ("Code,Name\n1,a\n2,b", "Date,Account,Account Code,Amount\n2024-03-01,a,1,5\n,b,6,-5", "codes 2 and 6"),
        ("", "Date,Account,Account Type,Amount\n2024-03-01,a,Expense,5\n,a,Revenue,-5", "types Expense and Revenue"),
    ] {
        assert_contains(&legs(chart, journal, &[]), &[expected]);
    }
    assert_eq!(legs("", coded, &[("unknown-accounts", "add")]), "Account 1 > Account 2 500 USD");
    assert_eq!(legs("Code,Name\n1,a\n2,b\n2,c", coded, &[("skip-rows", "accounts.csv:4")]), "a > b 500 USD");
}

#[test]
fn columns_can_be_assigned_by_position() {
    for header in ["", "Date,,Amount\n"] {
        let journal = format!("{header}2024-03-01,a,5\n2024-03-01,b,-5");
        assert_eq!(legs("", journal, &[("columns", "date=#1,account=#2,amount=#3")]), "a > b 500 USD");
    }
    assert_contains(&legs("", "Firm,Date,Zork,Amount\nX,2024-03-01,till,5\nX,2024-03-01,b,-5", &[]), &["account=Zork"]);
}

#[test]
fn the_suggested_accounts_are_those_that_differ_between_the_sides() {
    let journal = "2024-03-01,J1,Rent,60,Rent,5.00,0.00\n2024-03-01,J1,Rent,10,Bank,0.00,5.00\n\
                   2024-03-02,J2,Sale,10,Bank,9.00,0.00\n2024-03-02,J2,Sale,40,Sales,0.00,9.00";
    for title in ["", ",,Journal of March,,,,\n"] {
        let error = legs("", format!("{title}{journal}"), &[]);
        let suggestions: Vec<&str> = error.lines().filter(|line| line.contains("date=#1")).collect();
        assert_eq!(suggestions.len(), 1, "{error}");
        assert_contains(suggestions[0], &["account=#5", "account-code=#4", "debit=#6", "credit=#7"]);
    }
}

#[test]
fn recurring_texts_without_a_heading_are_memos() {
    let memos = ["携帯電話", "家賃", "書籍", "切手代", "交通費", "文房具"].repeat(3);
    let journal: String = (1..).zip(memos).map(|(day, memo)| format!("2024-03-{day:02},a,b,5,{memo}\n")).collect();
    let mut options = BooksOptions { transactions: Some(InputFile::default()), ..options() };
    options.set("columns", "date=#1,debit-account=#2,credit-account=#3,amount=#4").expect("a valid option");
    assert_contains(&read_with("", &journal, options.clone()).expect("books").transactions[1], &["[家賃]"]);
    let described: String =
        (1..).zip(journal.lines()).map(|(day, row)| format!("{row},Paid invoice no {day}\n")).collect();
    assert_contains(&read_with("", &described, options).expect("books").transactions[1], &["[Paid invoice no 2]"]);
}

#[test]
fn a_datev_row_is_a_movement() {
    let journal = "Umsatz;S/H;Konto;Gegenkonto;Datum\n5,00;S;a;b;31.01.2024\n7,00;H;a;c;31.01.2024";
    assert_eq!(legs("", journal, &[]), "a > b 500 USD, c > a 700 USD");
    let mirrored = "Umsatz;S/H;Konto;Gegenkonto;Datum\n5,00;S;a;b;31.01.2024\n5,00;H;b;a;31.01.2024";
    assert_eq!(legs("", mirrored, &[]), "a > b 500 USD");
}

#[test]
fn each_side_can_have_a_subaccount() {
    let movements = "Date,Debit account,Debit subaccount,Credit account,Credit subaccount,Amount\n2024-03-01,a,x,b,,5";
    let answer = [("columns", "debit-subaccount=Debit subaccount")];
    assert_contains(&legs("", movements, &[]), &["--columns 'debit-subaccount=Debit subaccount'"]);
    assert_eq!(legs("", movements, &answer), "a:x > b 500 USD");
    let sides = "日付,借方科目,借方補助,借方金額,貸方科目,貸方補助,貸方金額\n2024-03-01,a,,5,b,y,5";
    assert_contains(&legs("", sides, &[]), &["--columns credit-subaccount=貸方補助"]);
    assert_eq!(legs("", sides, &[("columns", "credit-subaccount=貸方補助")]), "a > b:y 500 USD");
}

#[test]
fn an_option_settles_a_name_and_a_code_of_different_accounts() {
    let chart = "Code,Name,Type\n1,Bank,Asset\n2,Till,Asset\n3,Sales,Revenue";
    let journal = "Date,Account code,Account name,Amount\n2024-03-01,2,Bank,5\n2024-03-01,3,Takings,-5";
    assert_contains(&legs(chart, journal, &[]), &["the code 2 belongs to Till", "(conflicts)=name"]);
    assert_eq!(legs(chart, journal, &[("value", "(conflicts)=name")]), "Bank > Sales 500 USD");
    assert_eq!(legs(chart, journal, &[("value", "(conflicts)=code")]), "Till > Sales 500 USD");
}

#[test]
fn an_undated_row_after_a_balanced_entry_is_a_question_if_it_may_start_another() {
    let journal = |rows: &str| format!("Date,Ref,Account,Amount\n2024-03-01,J1,a,5\n,,b,-5\n{rows}");
    assert_eq!(legs("", journal(",,c,2\n,,d,-2"), &[]), "a > b 500 USD, c > d 200 USD");
    for doubtful in [",,b,2\n,,d,-2", "\n,,c,2\n,,d,-2", ",J2,c,2\n,,d,-2"] {
        assert_contains(&legs("", journal(doubtful), &[]), &["(undated)=separate", "(undated)=merge"]);
    }
    let closing = journal(",,b,5\n,,d,-5");
    assert_eq!(legs("", &closing, &[("value", "(undated)=separate")]), "a > b 500 USD, b > d 500 USD");
    assert_eq!(legs("", &closing, &[("value", "(undated)=merge")]), "a > d 500 USD");
    let later = journal("2024-04-05,,c,2\n,,d,-2\n,,c,3\n,,d,-3");
    assert_contains(
        &legs("", later, &[("value", "(undated)=separate"), ("skip-rows", "4-5")]),
        &["line 4", "its date"],
    );
}

#[test]
fn an_explanation_can_be_in_a_column_of_amounts() {
    let journal = "Date,Account,Debit,Credit\n2024-03-01,a,5,\n,b,,5\n,,(To close sales),";
    let books = read_with("", journal, options()).expect("valid books");
    assert_eq!(books.transactions, ["2024-03-01 [] [(To close sales)] a > b 500 USD"]);
}

#[test]
fn documents_of_different_kinds_can_share_a_number() {
    let journal = "Date,Type,Voucher,Account,Amount\n2024-03-01,Invoice,7,a,5\n2024-03-01,Invoice,7,b,-5\n\
                   2024-03-01,Payment,7,c,5\n2024-03-01,Payment,7,a,-5";
    let count = |journal: &str| read_with("", journal, options()).expect("valid books").transactions.len();
    assert_eq!(count(journal), 2);
    assert_eq!(count(&journal.replace("Payment", "Invoice")), 1);
}

#[test]
fn full_names_settle_an_unknown_type() {
    let chart = "Name,Type\nOwned,Header\nOwed,Header";
    let mut options = options();
    options.set("type", "Owned=asset").expect("a valid option");
    assert_contains(&read_with(chart, "", options.clone()).expect_err("a question"), &["line 3", "--type NAME=TYPE"]);
    options.set("type", "Owed=liability").expect("a valid option");
    assert_eq!(read_with(chart, "", options).expect("a chart").accounts, ["Owned Asset false", "Owed Liability false"]);
}

#[test]
fn a_column_of_account_types_requires_no_usual_heading() {
    let accounts = |journal: &str| read_with("", journal, options()).expect("valid books").accounts;
    let journal = "Date,Account,Debit,Credit,Category\n2024-03-01,Till,5,,Asset\n2024-03-01,Owed,,5,Liability";
    assert_eq!(accounts(journal), ["Till Asset false", "Owed Liability false"]);
    let with_gap = format!("{journal}\n2024-03-02,Till,5,,\n2024-03-02,Owed,,5,Liability");
    assert_eq!(accounts(&with_gap), accounts(journal));

    let counter_accounts = "Date,Account,Split,Debit,Credit\n2024-03-01,Bank,Sales,5,\n2024-03-01,Sales,Bank,,5";
    assert_eq!(accounts(counter_accounts), ["Bank Unspecified false", "Sales Unspecified false"]);
    let of_transactions = "Date,Account,Debit,Credit,Category\n2024-03-01,Till,5,,Income\n2024-03-01,Fees,,5,Income\n\
                           2024-03-02,Fuel,5,,Expense\n2024-03-02,Card,,5,Expense";
    let of_assets = of_transactions.replace("Expense", "Fixed Assets");
    let in_first_rows = of_assets.replace(",,5,Income", ",,5,").replace(",,5,Fixed Assets", ",,5,");
    for journal in [of_transactions.to_owned(), of_transactions.replace("Income", "Fixed Assets"), in_first_rows] {
        assert!(accounts(&journal).iter().all(|it| it.contains("Unspecified")));
    }
}

#[test]
fn german_entry_numbers_and_sides_require_no_answer() {
    let journal = "Buchungssatznummer,Buchungsdatum,Konto,Typ,Betrag\n1,31.01.2024,a,Soll,50\n1,31.01.2024,b,Haben,50";
    assert_eq!(
        read_with("", journal, options()).expect("valid books").transactions,
        ["2024-01-31 [] [] a > b 5000 USD"]
    );
}

#[test]
fn a_journal_without_dates_is_told_so() {
    let journal = "Date,2024-03-31\nNominal Code,FIX,BRK,Debit,Credit\n4500,ZA,,,100\n6200,,M2,100,";
    let error = read_with("", journal, options()).expect_err("no dates");
    assert!(error.contains("add a column with each entry's date") && !error.contains("both hold accounts"), "{error}");
}

#[test]
fn a_group_id_joins_rows_that_balance_in_pairs() {
    let journal = "group_id,date,account,amount\n1,2024-01-01,a,5\n1,2024-01-01,b,-5\n1,2024-01-01,c,3\n\
                   1,2024-01-01,d,-3\n2,2024-01-02,a,1\n2,2024-01-02,b,-1";
    assert_eq!(read_with("", journal, options()).expect("valid books").transactions.len(), 2);
}

#[test]
fn a_total_can_include_a_skipped_entry() {
    let journal =
        "Date,Id,Account,Debit,Credit\n2024-01-01,1,a,,100\n2024-01-02,2,b,20,\n2024-01-02,2,c,,20\n,,Total,20,120";
    assert_eq!(legs("", journal, &[("skip-rows", "2")]), "b > c 2000 USD");
    assert_contains(&legs("", journal.replace("120", "130"), &[("skip-rows", "2")]), &["the total is 130"]);
}

#[test]
fn an_entry_with_a_word_that_is_also_a_heading_is_no_header() {
    let journal = "2024-03-01,a,Asset,5\n2024-03-01,b,Income,-5\n2024-03-02,b,Income,2\n2024-03-02,a,Asset,-2";
    assert_contains(&legs("", journal, &[]), &["has the headings \"#1\"", "date=#1"]);
}

#[test]
fn a_header_may_have_a_date_and_a_year() {
    let chart = "Name,Type,2024-12-31,2023\na,Asset,,\nb,Equity,,";
    assert_eq!(legs(chart, "Date,Account,Amount\n2024-03-01,a,5\n2024-03-01,b,-5", &[]), "a > b 500 USD");
}
