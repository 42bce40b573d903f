//! MassQuote, QuoteCancel and their acknowledgement.

use super::support::{Trader, Venue};

const SESSIONS: &str = "session = [
    { comp_id = 'ANN', accounts = [1001] },
    { comp_id = 'COPY', kind = 'drop_copy', accounts = [1001] },
]";

/// Returns a MassQuote with one entry.
fn quote(id: &str, sides: &str) -> String {
    format!("i|117={id}|296=1|302=set|304=1|295=1|299=entry|55=AAPL/USD|{sides}")
}

#[test]
fn quotes_are_acknowledged_and_only_their_fills_and_unrequested_ends_are_reported() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let [mut ann, mut copy] = ["ANN", "COPY"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    ann.send(&quote("a", "132=100|133=300|134=10|135=10")).expect("b|117=a|297=0");
    copy.expect("8|150=0|11=a|54=1|44=100.00");
    copy.expect("8|150=0|11=a|54=2|44=300.00");
    ann.send(&quote("b", "132=101|133=301|134=5|135=999999999"));
    let rejected = ann.expect("b|117=b|297=0|302=set|295=1|299=entry|133=301|368=3");
    assert_eq!(rejected.get(132), None, "the bid was accepted");
    venue.sell(2, 101);
    let order = ann.expect("8|150=F|11=b|54=1|32=2|31=101.00|151=3").number(37).unwrap();
    ann.send(&quote("b", "132=101|134=1")).expect("b|117=b|297=5|300=6");

    // The next connection reads the quote from the ledger.
    ann.send("5").expect("5");
    ann.reconnect(&gateway).expect("A");
    let refusal = ann.send(&format!("F|11=x|37={order}")).expect("9|102=99");
    assert!(refusal.get(58).unwrap().contains("is a quote"));
    venue.ctl("quote protect --account 1001 --asset AAPL --traded-max 1");
    venue.sell(1, 101);
    ann.expect("8|150=F|11=b|151=2");
    ann.expect("8|150=4|11=b|58=QUOTE_PROTECTION");
    ann.send(&quote("c", "132=100|134=1")).expect("b|117=c|297=5|300=3|58=QUOTING_BLOCKED");

    // Without a rejection, the first of these has no acknowledgement.
    ann.send(&quote("d|301=1|9773=Y", "132=100|133=300|134=1|135=1"));
    ann.send("Z|117=e|298=1|295=1|55=AAPL/USD").expect("b|117=e|297=1");
    ann.send("AF|584=m|585=7").expect("8|150=I|911=0");
    ann.send(&quote("f", "132=100|134=1")).expect("b|117=f|297=0");
    ann.send("Z|117=g|298=4").expect("b|117=g|297=4");
    ann.send("AF|584=n|585=7").expect("8|150=I|911=0");
    for (id, sides) in [("h", "132=100.001|134=1"), ("i", "132=100|133=100|134=1|135=1"), ("j", "132=100")] {
        ann.send(&quote(id, sides)).expect(&format!("b|117={id}|297=5|300=99"));
    }
}

#[test]
fn a_quote_that_its_own_opposite_side_cancels_is_reported() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send(&quote("a|537=1", "133=100|135=10")).expect("b|117=a|297=0");
    ann.send(&quote("b", "132=100|134=10|711=1|311=AAPL")).expect("8|150=4|11=a|54=2|58=SELF_TRADE");
    ann.expect("b|117=b|297=0");
    let status = ann.send("H|11=b|54=2|55=AAPL/USD").expect("8|150=I|39=8");
    assert!(status.get(58).unwrap().contains("OrderID(37)"));
}
