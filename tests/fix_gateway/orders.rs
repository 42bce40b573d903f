//! Order entry and drop copy.

use std::io::{Read as _, Write as _};
use std::net::SocketAddr;

use counterfoil_fix::codec::Timestamp;

use super::support::{Trader, Venue, connect};

const SESSIONS: &str = "session = [
    { comp_id = 'ANN', accounts = [1001] },
    { comp_id = 'OTHER', accounts = [1001] },
    { comp_id = 'COPY', kind = 'drop_copy', accounts = [1001] },
]";

#[test]
fn reports_follow_an_order_through_replaces_fills_and_corrections() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let [mut ann, mut other] = ["ANN", "OTHER"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    // This ClOrdID makes a key of exactly 16 bytes, which the ledger stores differently.
    let order = ann.send("D|11=12345678|1=customers:ann|38=10|40=2|44=100|59=1").expect("8|150=0|11=12345678|1=1001");
    other.send(&format!("F|11=x|37={}", order.get(37).unwrap())).expect("9|102=1");
    venue.sell(1, 100);
    ann.expect("8|150=F|39=1|32=1|31=100.00|14=1|151=9|6=100.00|12=0.01|851=1");
    let mut copy = Trader::log_on(&gateway.address, "COPY");
    ann.send("G|11=b|41=12345678|38=9|40=2|44=99").send("G|11=c: é|41=b|38=8|40=2|44=101");
    let mut both = |text: &str| (ann.expect(text), copy.expect(text)).0;
    both("8|150=5|11=b|41=12345678|38=9|14=1|151=8");
    both("8|150=5|11=c: é|41=b|38=8|44=101.00|151=7");
    venue.sell(2, 100);
    let trade = both("8|150=F|11=c: é|14=3|151=5|6=100.66666667").number(527).unwrap();
    venue.ctl(&format!("trade correct {trade} --price 103"));
    let trade = both(&format!("8|150=G|19={trade}-B|31=103.00|14=3|6=102.00")).number(527).unwrap();
    venue.ctl(&format!("trade cancel {trade}"));
    both(&format!("8|150=H|19={trade}-B|38=6|14=1|151=5|6=100.00"));
    ann.send("G|11=d|41=c: é|38=4|40=2|44=101").expect("8|150=5|38=4|14=1|151=3");
    ann.send("D|11=12345678|38=10|40=2|44=100|59=1").expect("8|150=8|103=6|39=1|11=12345678|151=3");
    ann.send("H|11=b|790=s").expect("8|150=I|17=0|11=d|790=s");
    ann.send("F|11=e|41=d").send("F|11=f|41=d").expect("8|150=4|39=4|11=e|41=d|14=1|151=0");
    ann.expect("9|11=f|39=4|102=0|434=1");
    other.send("AF|584=m|585=7").expect("8|150=I|911=0|912=Y");

    copy.expect("8|11=d");
    copy.expect("8|11=e");
    venue.ctl("trade report --market AAPL/USD --buyer 1001 --seller 1002 --price 99 --quantity 5");
    copy.expect("8|150=F|37=NONE|1=1001|32=5|39=2");
    copy.send("D|11=g|38=1|40=1").expect("j|380=3");
}

#[test]
fn every_order_type_works_on_the_demo_gateway() {
    let mut venue = Venue::start(&["--fix"]);
    let address = venue.dev.wait_for("fix:").split_whitespace().nth(1).unwrap().to_owned();
    let mut ann = Trader::log_on(&address, "ANN");
    ann.send("D|11=day|38=1|40=2|44=10|15=USD|354=1|355=x").expect("8|150=0|59=0|126=");
    ann.send("G|11=day2|41=day|38=2|40=2|44=10|59=0").expect("8|150=5|59=0|126=");
    venue.ctl("market phase AAPL/USD closed");
    ann.expect("8|11=day2|150=C");
    venue.ctl("market hours AAPL/USD --none");
    venue.ctl("market phase AAPL/USD continuous");
    venue.sell(4, 100);
    ann.send("D|11=stop|38=1|40=4|44=90|99=105|59=1").expect("8|150=0|40=4|99=105.00|636=N");
    ann.send("G|11=stop2|41=stop|38=1|40=4|44=90|99=100").expect("8|150=5|99=100.00");
    ann.send("D|11=market|38=1|40=1").expect("8|150=0|40=1|44=105.00|59=3");
    ann.expect("8|150=F|39=2|851=2|12=0.02");
    ann.expect("8|11=stop2|150=D|636=Y|58=TRIGGERED");
    ann.send("G|11=stop3|41=stop2|38=5|40=4|44=91|99=100").expect("8|150=5|151=5");
    ann.send("D|11=post|38=1|40=2|44=100|59=1|18=6").expect("8|150=8|58=POST_ONLY_WOULD_TRADE");
    ann.send("D|11=fok|38=9|40=2|44=100|59=4").expect("8|150=8|58=NOT_FILLABLE");
    ann.send("D|11=cash|38=9|40=1|152=150").expect("8|150=0|152=150.00");
    ann.expect("8|150=F|14=1");
    ann.expect("8|150=D|39=2|38=1|151=0");
    ann.send("D|11=ioc|38=9|40=2|44=100|59=3").expect("8|150=0");
    ann.expect("8|150=F|14=2");
    ann.expect("8|150=4|11=ioc|41=|14=2|151=0");
    ann.send("D|11=self|54=2|38=2|40=2|44=91|59=1|2964=100").expect("8|150=0");
    ann.expect("8|11=stop3|150=D|38=3|151=3");
    ann.expect("8|11=self|150=4|58=SELF_TRADE");
    ann.send("D|11=trail|54=2|38=1|40=P|18=a|211=-250|836=1|59=1").expect("8|150=0|40=P|211=-250.00|836=1");
    ann.send("D|11=ice|38=10|111=2|40=2|44=80|59=6|432=20991231").expect("8|111=2|126=21000101-00:00:00.000");
    ann.send("AF|584=m|585=7|54=1").expect("8|11=stop3|911=2|912=N");
    ann.expect("8|11=ice|584=m|912=Y");
    ann.send("q|11=all|530=1|55=AAPL/USD|54=2").expect("8|150=4|11=trail");
    ann.expect("r|11=all|531=1|533=1");
    venue.ctl("market phase AAPL/USD auction");
    let mut copy = Trader::log_on(&address, "DROPCOPY");
    ann.send("D|11=open|38=1|40=2|44=70|59=2").expect("8|150=0|59=2");
    copy.expect("8|11=open|59=2");
    ann.send("G|11=close|41=open|38=1|40=2|44=70|59=7").expect("9|11=close|434=2");
    venue.ctl("market phase AAPL/USD continuous");
    ann.expect("8|11=open|151=0");
    let soon = Timestamp(Timestamp::now().0 + 4_000_000_000);
    ann.send(&format!("D|11=gtd|38=1|40=2|44=70|59=6|126={soon}")).expect("8|150=0");
    ann.expect("8|11=gtd|150=C|39=C");
}

#[test]
fn pipelined_requests_fail_independently_and_in_order() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let script = [
        ("D|11=a|38=1|40=2|44=10|59=1", "8|150=0"),
        ("D|11=a|38=1|40=2|44=10|59=1", "8|150=8|103=6|39=0"),
        ("D|11=a|38=2|40=2|44=10|59=1", "8|150=8|103=6|39=0"),
        ("D|97=Y|11=a|38=1|40=2|44=10|59=1", "8|150=I|39=0"),
        ("D|11=b|38=1|40=2|44=10", "8|150=8|103=11"),
        ("F|11=c|41=b", "9|102=1|37=NONE|39=8"),
        ("D|11=d|38=1|40=2|44=10.001|59=1", "8|150=8|103=11"),
        ("D|11=d2|38=1.5|40=2|44=10|59=1", "8|150=8|103=13"),
        ("D|11=e|38=1|40=2|44=10|59=3|18=6", "8|150=8|103=11"),
        ("D|11=f|38=1|40=1|55=NOPE", "8|150=8|103=1"),
        ("D|11=g|38=1|40=1|1=1002", "8|150=8|103=15"),
        ("D|11=h|38=90000|40=2|44=100|59=1", "8|150=8|103=3|58=INSUFFICIENT_AVAILABLE"),
        ("G|11=i|41=a|38=1|40=2|44=10|59=3", "9|434=2|102=99|39=0"),
        ("F|11=j|41=a|54=2", "9|102=99"),
        ("H|11=nope", "8|150=I|39=8|103=5"),
        ("q|11=k|530=1|55=NOPE", "r|531=0|532=1"),
        ("F|11=l|41=a", "8|150=4|11=l|41=a"),
        ("D|11=m|38=1|40=2|44=10|59=1|15=EUR", "8|150=8|103=11"),
        ("D|11=n|38=1|40=2|44=10|59=6|126=20990101-00:00:00.123456", "8|150=0|126=20990101-00:00:00.123"),
        ("D|11=n|38=1|40=2|44=10.001|59=1", "8|150=8|103=6|39=0"),
        ("D|43=Y|11=n|38=7|40=2|44=10|59=1", "8|150=8|103=6|39=0"),
        ("F|43=Y|11=n|41=n", "9|102=6|39=0"),
        ("G|11=o|41=n|38=2|40=2|44=10|126=20990101-00:00:00.123", "8|150=5"),
        ("G|11=p|41=o|38=3|40=2|44=10|59=6", "8|150=5"),
        ("G|43=Y|11=p|41=o|38=4|40=2|44=10", "8|150=I|38=3"),
        ("G|11=q|41=p|38=3|40=2|44=10|126=20990101-00:00:00.124", "9|102=99"),
        ("5", "5"),
    ];
    for (request, _) in script {
        ann.send(request);
    }
    for (_, response) in script {
        ann.expect(response);
    }
}

#[test]
fn a_cl_ord_id_identifies_one_order_in_all_accounts_of_a_session() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway("store_fsync = true\nsession = [{ comp_id = 'ANN', accounts = [1001, 1002] }]");
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=first|38=1|40=2|44=10|59=1").expect("8|150=0");
    ann.send("D|11=a|1=1002|38=1|40=2|44=10|59=1").expect("8|150=0");
    ann.send("G|11=first|41=a|38=2|40=2|44=10").expect("9|102=6");
    ann.send("G|11=b|41=a|38=2|40=2|44=10").expect("8|150=5");
    ann.send("F|11=c|41=b").expect("8|150=4");
    // The resent requests were already reported, so the next message is the status.
    ann.send("G|43=Y|11=b|41=a|38=2|40=2|44=10").send("F|43=Y|11=c|41=b");
    ann.send("H|11=a|790=s").expect("8|150=I|790=s|11=c|1=1002|39=4");
}

#[test]
fn an_older_order_of_another_interface_requires_one_query_and_a_late_cancel_none() {
    let venue = Venue::start(&[]);
    venue.sell(1, 100);
    let gateway = venue.gateway("session = [{ comp_id = 'ALL', messages_per_second = 0 }]");
    let mut trader = Trader::log_on(&gateway.address, "ALL");
    trader.send("D|11=a|1=1001|38=1|40=2|44=100|59=1").expect("8|150=0");
    let order_id = trader.expect("8|150=F").number(37).unwrap();
    // These orders evict the filled order from the session's memory.
    for batch in 0..42 {
        for number in 0..100 {
            trader.send(&format!("D|11={batch}-{number}|1=1001|38=1|40=2|44=10|59=3"));
        }
        (0..200).for_each(|_| drop(trader.expect("8")));
    }
    trader.send(&format!("F|11=b|41=a|37={order_id}")).expect(&format!("9|37={order_id}|41=a|39=2|102=0"));

    let node: SocketAddr = venue.dev.endpoints().next().unwrap().parse().unwrap();
    let (mut stream, mut metrics) = (connect(&format!("127.0.0.1:{}", node.port() + 200)), String::new());
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").unwrap();
    stream.read_to_string(&mut metrics).unwrap();
    let reads = metrics.lines().filter(|line| line.contains("Order") && line.contains("code=\"OK\""));
    let reads: Vec<_> = reads.collect();
    assert!(matches!(reads[..], [line] if line.contains("/GetOrderStates") && line.ends_with(" 1")), "{reads:?}");
}

#[test]
fn a_mass_cancel_that_fails_for_one_account_counts_the_orders_of_the_others() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway("session = [{ comp_id = 'ANN', accounts = [1001, 4040] }]");
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|150=0");
    ann.send("q|11=b|530=7").expect("8|150=4|11=a");
    ann.expect("r|11=b|531=0|533=1|58=UNKNOWN_ACCOUNT");
}

#[test]
fn prices_are_finer_than_amounts_and_the_ledger_protects_market_orders() {
    let venue = Venue::start(&[]);
    venue.ctl(
        "market create --symbol PENNY --base AMZN --quote USD --tick 0.0001 --price-decimals 2 --lot 1 \
         --fee-account 2 --quantity-max 10000 --notional-max 10000",
    );
    venue.ctl("market amend PENNY --taker-unit-fee 0.005 --minimum-fee 1");
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=a|55=PENNY|38=400|40=1").expect("8|150=8|40=1");
    venue.ctl("order place --account 1002 --market PENNY --side sell --quantity 1000 --limit 0.4321");
    ann.send("D|11=b|55=PENNY|38=400|40=1").expect("8|150=0|40=1|44=0.4537");
    ann.expect("8|150=F|31=0.4321|6=0.4321|381=172.84|12=2.00");
    ann.send("D|11=c|55=PENNY|38=10|40=3|99=0.5|59=1").expect("8|150=0|44=0.5250");
    ann.send("G|11=d|41=c|55=PENNY|38=10|40=3|99=0.6|59=1").expect("8|150=5|44=0.6300");
    for account in [1001, 1002] {
        venue.ctl(&format!("account set-self-trade-group {account} FIRM"));
    }
    ann.send("D|11=e|55=PENNY|38=10|40=1|152=20.00").expect("8|150=0|152=20.00");
    ann.expect("8|150=4|58=SELF_TRADE");
}

#[test]
fn expire_date_is_a_trading_date_of_the_market() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let dated = "38=1|40=2|44=100|59=6|432=20990106";
    ann.send(&format!("D|11=utc|{dated}")).expect("8|150=0|126=20990107-00:00:00.000");
    venue.ctl("market hours AAPL/USD --open 00:00 --close 00:00 --days mon,tue,wed,thu,fri,sat,sun --zone Asia/Tokyo");
    ann.send(&format!("D|11=tokyo|{dated}")).expect("8|150=0|126=20990106-15:00:00.000");
    for order in ["utc", "tokyo"] {
        ann.send(&format!("G|11={order}-2|41={order}|{dated}")).expect("8|150=5");
    }
}

#[test]
fn multi_day_orders_can_be_exempt_from_cancel_on_disconnect() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(
        "session = [
            { comp_id = 'ANN', accounts = [1001], cancel_on_disconnect_seconds = 1, keep_multi_day_orders = true },
            { comp_id = 'COPY', kind = 'drop_copy', accounts = [1001] },
        ]",
    );
    let [mut ann, mut copy] = ["ANN", "COPY"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    ann.send("D|11=kept|38=1|40=2|44=100|59=1").expect("8|150=0");
    ann.send("i|117=quote|296=1|302=s|304=1|295=1|299=e|55=AAPL/USD|132=99|134=1").expect("b|297=0");
    drop(ann);
    for report in ["150=0|11=kept", "150=0|11=quote", "150=4|11=quote|58=NOT_CALLED_AGAIN"] {
        copy.expect(&format!("8|{report}"));
    }
    venue.sell(1, 100);
    copy.expect("8|150=F|11=kept");
}

#[test]
fn market_data_deletes_a_cancelled_trade() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(SESSIONS);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("V|262=trades|263=1|264=0|265=1|267=1|269=2|146=1|55=AAPL/USD").expect("W|262=trades");
    venue.sell(1, 100);
    venue.ctl("order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 100");
    let trade_id = ann.expect("X|279=0|269=2").get(278).unwrap().to_owned();
    venue.ctl(&format!("trade cancel {trade_id}"));
    ann.expect(&format!("X|279=2|269=2|278={trade_id}"));
}
