//! Sessions that continue after a disconnect or on another gateway.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use counterfoil_fix::codec::{Message, frame};
use nix::sys::signal::Signal;

use super::support::{LOGON, Trader, Venue, connect};
use crate::support::dev::TIMEOUT;

const ANN: &str = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]\nmessages_per_second = 0";

#[test]
fn a_session_stays_with_a_live_gateway_and_misses_no_fill_when_it_moves() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.gateway(ANN), venue.gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    ann.send("D|11=a|38=10|40=2|44=100|59=1").expect("8|34=2");
    venue.sell(2, 100);
    ann.expect("8|34=3|14=2");
    let replaced = ann.send("G|11=b|41=a|38=9|40=2|44=102").expect("8|34=4|150=5");
    assert!(Trader::new(connect(&second.address), "ANN").send(LOGON).receive().is_none());
    first.signal(Signal::SIGSTOP);
    venue.sell(2, 100);
    drop(first);

    ann.reconnect(&second).expect("A|34=5");
    ann.expect("8|34=6|43=|97=|150=F|11=b|14=4|151=5|6=101.00");
    let resent = ann.send("2|7=4|16=0").expect("8|34=4|43=Y|11=b|41=a");
    assert_eq!((resent.get(17), resent.get(122)), (replaced.get(17), replaced.get(52)));
    ann.expect("4|34=5|123=Y|36=6");
    ann.expect("8|34=6|43=Y");
    second.signal(Signal::SIGTERM);
    ann.expect("5|34=7|58=the gateway is shutting down");
    assert!(ann.send("5").receive().is_none());

    // A reset restarts the numbers, but keeps the orders and the position in the ledger.
    venue.sell(1, 100);
    let third = venue.gateway(ANN);
    Trader::new(connect(&third.address), "ANN")
        .send(LOGON)
        .expect("5|58=MsgSeqNum too low, expecting 7 but received 1");
    let mut ann = Trader::new(connect(&third.address), "ANN");
    ann.send(&format!("{LOGON}|141=Y")).expect("A|34=1|141=Y");
    ann.expect("8|34=2|11=b|14=5");
    ann.send("5").expect("5|34=3");
    let mut resumed = Trader::new(connect(&third.address), "ANN");
    resumed.next_seq_num = ann.next_seq_num;
    resumed.send(&format!("{LOGON}|789=2")).expect("A|34=4|789=4");
    resumed.expect("8|34=2|43=Y|14=5");
}

#[test]
fn requests_in_flight_at_a_crash_are_executed_and_reported_once() {
    const REQUESTS: u64 = 1_500;
    let request = |number: u64, flag: &str| match number % 3 {
        0 => format!("D|{flag}11={number}|38=1|40=2|44=10|59=1"),
        1 => format!("G|{flag}11={number}|41={}|38=2|40=2|44=11", number - 1),
        _ => format!("F|{flag}11={number}|41={}", number - 1),
    };
    let venue = Venue::start(&[]);
    let (first, second) = (venue.gateway(ANN), venue.gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    let mut reports = BTreeMap::new();
    let mut note = |message: &Message| {
        if !["A", "2", "4"].contains(&message.msg_type()) {
            let fields = [11, 150, 17].map(|tag| message.get(tag).unwrap_or_else(|| panic!("{message:?}")).to_owned());
            assert_eq!(*reports.entry(message.seq_num()).or_insert(fields.clone()), fields);
        }
    };
    for number in 0..REQUESTS {
        ann.send(&request(number, ""));
    }
    note(&ann.expect("8|11=0"));
    drop(first);
    std::iter::from_fn(|| ann.receive()).for_each(|message| note(&message));

    ann.reconnect(&second).expect("A");
    ann.next_seq_num = 2;
    for number in 0..REQUESTS {
        ann.send(&request(number, "43=Y|"));
    }
    ann.next_seq_num += 1;
    ann.send("2|7=1|16=0").send("AF|584=end|585=7");
    std::iter::from_fn(|| ann.receive().filter(|it| it.get(911) != Some("0"))).for_each(|message| note(&message));
    let received: Vec<_> = reports.values().map(|[id, exec_type, _]| format!("{id} {exec_type}")).collect();
    let expected: Vec<_> = (0..REQUESTS).map(|number| format!("{number} {}", [0, 5, 4][number as usize % 3])).collect();
    assert_eq!(received, expected);
}

#[test]
fn reports_that_a_failed_host_did_not_store_are_repeated_under_new_numbers() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(ANN);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let store = venue.dir.path().join("fix/ANN");
    let on_disk = std::fs::read(store.join("0000000001-1-1.log")).unwrap();
    let original = ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|34=2");
    drop(gateway);
    // The page cache is lost, and the boot id in the lock file is no longer the kernel's.
    std::fs::write(store.join("0000000001-1-1.log"), on_disk).unwrap();
    let mut lock = std::fs::read(store.join("lock")).unwrap();
    lock[14] = b'x';
    let checksum = crc32c::crc32c(&lock[12..]);
    lock[8..12].copy_from_slice(&checksum.to_le_bytes());
    std::fs::write(store.join("lock"), lock).unwrap();

    let gateway = venue.gateway(ANN);
    ann.reconnect(&gateway).expect("A|34=10002");
    ann.expect("2|7=2");
    assert_eq!(ann.expect("8|97=Y|11=a").get(17), original.get(17));
    ann.next_seq_num = 2;
    ann.send("D|43=Y|11=a|38=1|40=2|44=10|59=1").send("4|43=Y|123=Y|36=4");
    ann.send("F|11=b|41=a").expect("8|97=|150=4");
    ann.send("2|7=3|16=0").expect("4|34=3|36=10004");
}

#[test]
fn cancel_on_disconnect_cancels_only_the_orders_of_the_session() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(&format!("{ANN}\ncancel_on_disconnect_seconds = 3"));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    venue.ctl("order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 10");
    ann.send("D|11=a|38=1|40=2|44=10|59=1").send("5").expect("8|150=0");
    while ann.receive().is_some() {}
    let deadline = Instant::now() + TIMEOUT;
    while venue.ctl("order list --account 1001")["orders"].as_array().unwrap().len() != 1 {
        assert!(Instant::now() < deadline, "the order was not cancelled");
        std::thread::sleep(Duration::from_millis(500));
    }
    ann.reconnect(&gateway).expect("A");
    ann.expect("8|150=4|11=a|58=NOT_CALLED_AGAIN");
}

#[test]
fn a_refused_logon_does_not_reset_the_session() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(ANN);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|34=2");
    ann.send("5").expect("5");
    Trader::new(connect(&gateway.address), "ANN").send(&format!("{LOGON}|141=Y|789=9")).expect("5");
    ann.reconnect(&gateway).expect("A|34=5");
    ann.send("2|7=2|16=2").expect("8|43=Y|11=a");
}

#[test]
fn a_store_serves_only_its_own_ledger_and_open_orders_survive_its_removal() {
    let sessions = "session = [{ comp_id = 'ANN', accounts = [1001] }, { comp_id = 'ALL' }]";
    let (venue, other) = (Venue::start(&[]), Venue::start(&[]));
    let gateway = venue.gateway(sessions);
    for comp_id in ["ANN", "ALL"] {
        Trader::log_on(&gateway.address, comp_id).send("D|11=12345678|1=1001|38=1|40=2|44=10|59=1").expect("8|150=0");
        venue.ctl("order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 10");
    }
    drop(gateway);
    std::fs::rename(venue.dir.path().join("fix"), other.dir.path().join("fix")).unwrap();
    venue.ctl("gateway-session forget fix:ANN");
    venue.ctl("gateway-session forget fix:ALL");

    let gateway = venue.gateway(sessions);
    let traders = ["ANN", "ALL"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    venue.sell(4, 10);
    for mut trader in traders {
        trader.expect("8|150=F|11=12345678");
        trader.send("AF|584=m|585=7").expect("8|911=0");
    }

    // Advance the other ledger beyond the position in the store.
    (0..5).for_each(|_| other.sell(1, 10));
    let gateway = other.gateway(sessions);
    Trader::new(connect(&gateway.address), "ANN")
        .send(&format!("{LOGON}|141=Y"))
        .expect("5|58=the session's state belongs to another ledger; the operator must discard the session");
}

#[test]
fn a_request_with_a_stale_sending_time_is_rejected_last_and_never_resent() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(ANN);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=a|38=1|40=2|44=10|59=1");
    let stale = "35=D|34=3|49=ANN|52=20200101-00:00:00|56=COUNTERFOIL|11=b|55=AAPL/USD|54=1|38=1|40=2|44=10|59=1|";
    frame(&[&stale.replace('|', "\x01")], &mut ann.output);
    ann.next_seq_num += 1;
    ann.expect("8|11=a|150=0");
    ann.expect("3|45=3|373=10");
    ann.expect("5");
    assert!(ann.send("5").receive().is_none());
    // A ResendRequest would come first.
    ann.reconnect(&gateway).expect("A");
    ann.send("AF|584=m|585=7").expect("8|11=a|911=1");
}

#[test]
fn a_reused_id_is_rejected_after_the_report_of_its_order() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(ANN);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("5").expect("5");
    // The ledger has an order of the session that has not been reported, as after a crash of the gateway.
    venue.ctl("order place --account 1001 --market AAPL/USD --side buy --quantity 1 --limit 10 --key fix:ANN:a");
    ann.reconnect(&gateway).send("D|11=a|38=2|40=2|44=10|59=1").expect("A");
    let accepted = ann.expect("8|11=a|150=0");
    assert_eq!(ann.expect("8|11=a|150=8|103=6|39=0").get(37), accepted.get(37));
}

#[test]
fn an_outage_ends_a_subscription_and_a_logon_without_revealing_the_nodes() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway("session = [{ comp_id = 'PRICES', kind = 'market_data' }, { comp_id = 'ANN' }]");
    let mut prices = Trader::log_on(&gateway.address, "PRICES");
    prices.send("V|262=a|263=1|264=0|267=1|269=0|146=1|55=AAPL/USD").expect("W|262=a");
    drop(venue.dev);
    let mut ann = Trader::new(connect(&gateway.address), "ANN");
    ann.send(&format!("{LOGON}|141=Y")).expect("5|58=the service is unavailable; log on again");
    prices.expect("Y|262=a|281=|58=market data is unavailable; retry the request");
}

#[test]
fn a_message_that_is_garbled_during_a_resend_is_requested_again() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway("session = [{ comp_id = 'ANN', accounts = [1001] }]");
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.next_seq_num = 4;
    ann.send("1|112=late").expect("2|7=2");
    ann.next_seq_num = 2;
    ann.send("0|43=Y").send("0|43=Y");
    let checksum_digit = ann.output.len() - 2;
    ann.output[checksum_digit] ^= 1;
    ann.send("1|43=Y|112=late").expect("2|7=3");
    ann.next_seq_num = 3;
    ann.send("0|43=Y").expect("0|112=late");
}
