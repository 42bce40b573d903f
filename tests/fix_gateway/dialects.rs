//! The variations with which counterparties send the same request.

use super::support::{Trader, Venue, connect};

const SESSIONS: &str = "session = [
    { comp_id = 'ANN', accounts = [1001] },
    { comp_id = 'LATIN', accounts = [1002], encoding = 'latin-1' },
    { comp_id = 'COPY', kind = 'drop_copy', accounts = [1001] },
]";
const TERMS: &str = "38=1|40=2|44=10|59=1";

#[test]
fn descriptive_tags_are_ignored_and_tags_with_an_effect_are_rejected() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.is_latin1 = true;
    let harmless = ["63=0", "107=Apple|461=ESXXXX", "454=2|455=a|456=1|455=b|456=4", "9001=desk|9001=4", "58=Zürich"];
    for (number, fields) in harmless.iter().enumerate() {
        ann.send(&format!("D|11={number}|{fields}|{TERMS}")).expect("8|150=0");
        ann.send(&format!("F|11=cancel-{number}|41={number}|40=2|44=10|59=1|{fields}")).expect("8|150=4");
        ann.send(&format!("1|{fields}|112=x")).expect("0|112=x");
    }
    for field in
        ["110=1", "63=6", "64=20270105", "65=WI", "202=190", "168=20270105-00:00:00", "388=0", "854=1", "1138=1"]
    {
        let (tag, _) = field.split_once('=').unwrap();
        ann.send(&format!("D|11=x|{TERMS}|{field}")).expect(&format!("3|371={tag}"));
    }
    // A report could not repeat this ClOrdID in UTF-8.
    ann.send(&format!("D|11=é|{TERMS}")).expect("3|371=11|373=6");
    let mut latin = Trader::log_on(&gateway.address, "LATIN");
    latin.is_latin1 = true;
    latin.send(&format!("D|11=é|{TERMS}")).expect("8|150=0|11=é");
    latin.send("F|11=ü|41=é").expect("8|150=4|11=ü|41=é");
    let longest = "é".repeat(64);
    latin.send(&format!("D|11={longest}e|{TERMS}")).expect("8|150=8|103=11");
    latin.send(&format!("D|11={longest}|{TERMS}")).expect(&format!("8|150=0|11={longest}"));
    latin.send("5").expect("5");
    latin.reconnect(&gateway).expect("A");
    latin.send(&format!("F|11=last|41={longest}")).expect(&format!("8|150=4|41={longest}"));
}

#[test]
fn every_route_reports_a_short_sale() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let report = ann.send("D|11=a|54=5|38=2|40=2|44=100|59=1").expect("8|150=0|54=5");
    let mut copy = Trader::log_on(&gateway.address, "COPY");
    venue.ctl("order place --account 1002 --market AAPL/USD --side buy --quantity 1 --limit 100");
    ann.expect("8|150=F|54=5");
    copy.expect("8|150=F|54=5");
    assert_eq!(venue.ctl(&format!("order get {}", report.get(37).unwrap()))["order"]["short_sale"], true);
    ann.send("G|11=b|41=a|54=2|38=3|40=2|44=100").expect("9|434=2");
    ann.send("q|11=all|530=7|54=5").expect("r|531=0");
    ann.send("F|11=c|41=a|54=5").expect("8|150=4|54=5");
}

#[test]
fn descriptive_groups_are_ignored_on_every_message() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let groups =
        "384=2|372=D|385=S|372=8|385=R|768=1|769=20270105-09:00:00|770=2|864=1|865=1|868=put|870=1|871=5|872=a";
    let mut ann = Trader::new(connect(&gateway.address), "ANN");
    ann.send(&format!("A|98=0|108=30|{groups}")).expect("A");
    ann.send(&format!("D|11=a|{TERMS}|{groups}")).expect("8|150=0");
    ann.send(&format!("G|11=b|41=a|38=2|40=2|44=10|{groups}")).expect("8|150=5");
    ann.send(&format!("V|262=book|263=0|264=1|267=1|269=0|146=1|55=AAPL/USD|{groups}")).expect("W|262=book");
    ann.send(&format!("q|11=all|530=7|{groups}")).expect("8|150=4");
    ann.expect("r|531=7");
    // Allocations and trading sessions would change the execution.
    ann.send(&format!("D|11=c|{TERMS}|78=1|79=other|80=1")).expect("3|371=78");
    ann.send(&format!("D|11=c|{TERMS}|386=1|336=late")).expect("3|371=386");
}
