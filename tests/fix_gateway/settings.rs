//! Schedules, and changes of the configuration.

use std::time::Instant;

use counterfoil_fix::codec::Timestamp;
use nix::sys::signal::{Signal, kill};

use super::support::{LOGON, Trader, Venue, connect};
use crate::support::dev::TIMEOUT;

const TERMS: &str = "38=1|40=2|44=10|59=1";
const SECOND: u64 = 1_000_000_000;

/// Returns the time of day that is `seconds` from now, in UTC.
fn clock(seconds: i64) -> String {
    Timestamp(Timestamp::now().0.saturating_add_signed(seconds * SECOND.cast_signed())).to_string()[9..17].to_owned()
}

#[test]
fn a_new_trading_day_restarts_sequence_numbers_and_cl_ord_ids() {
    let venue = Venue::start(&[]);
    let (start, closed) = (clock(8), format!("start_time = '{}', end_time = '{}'", clock(600), clock(900)));
    let gateway = venue.gateway(&format!(
        "session = [{{ comp_id = 'ANN', accounts = [1001], start_time = '{start}' }}, {{ comp_id = 'LATE', {closed} }}]"
    ));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let first = ann.send(&format!("D|11=1|{TERMS}")).expect("8|150=0");
    let first_sent = first.get(52).unwrap();
    ann.send(&format!("D|11=overnight|{TERMS}")).expect("8|150=0");
    ann.send("D|11=filled|38=1|40=2|44=100|59=1").expect("8|150=0");
    venue.sell(1, 100);
    ann.expect("8|150=F");
    ann.send("D|11=immediate|38=1|40=2|44=10|59=3").expect("8|150=0");
    ann.expect("8|150=4");
    let mut late = Trader::new(connect(&gateway.address), "LATE");
    late.send(&format!("{LOGON}|141=Y")).expect("5|58=the Logon is outside the session's hours");
    ann.expect("5|58=the trading day has ended");
    assert!(ann.send("5").receive().is_none());

    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send(&format!("D|43=Y|122={first_sent}|11=overnight|{TERMS}")).expect("j|379=overnight");
    ann.send(&format!("D|97=Y|11=overnight|60={first_sent}|{TERMS}")).expect("j|379=overnight");
    ann.send("D|11=1|38=1|40=2|44=10.001|59=1").expect("8|150=8|103=11|39=8");
    let second = ann.send(&format!("D|11=1|{TERMS}")).expect("8|150=0");
    assert_ne!(first.get(37), second.get(37));
    ann.send(&format!("D|11=1|{TERMS}")).expect("8|150=8|103=6");
    ann.send("5").expect("5");
    ann.reconnect(&gateway).expect("A|34=8");
    let [first, second] = [&first, &second].map(|report| report.get(37).unwrap());
    ann.send(&format!("F|11=2|41=1|37={first}")).expect(&format!("8|150=4|37={first}"));
    ann.send("F|11=3|41=1").expect(&format!("8|150=4|37={second}"));
    // A resent cancel's own ClOrdID does not identify an order of an earlier day.
    ann.send("F|43=Y|11=overnight|41=unknown").expect("9|102=1");
    ann.send("F|11=4|41=overnight").expect("8|150=4|41=overnight");
    ann.send("H|11=filled").expect("8|150=I|39=2|14=1");
    ann.send("F|11=5|41=filled").expect("9|102=0|39=2");
    // This could be about an order of today that never arrived.
    ann.send("H|11=immediate").expect("8|39=8|103=5");
}

#[test]
fn a_reload_logs_out_only_the_sessions_that_changed() {
    let venue = Venue::start(&[]);
    let sessions = |more: &str| format!("session = [{{ comp_id = 'BOB', accounts = [1002] }}, {more}]");
    let gateway = venue.gateway(&sessions("{ comp_id = 'ANN', accounts = [1001] }, { comp_id = 'OLD' }"));
    let [mut ann, mut bob, mut old] = ["ANN", "BOB", "OLD"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    ann.send(&format!("D|11=earlier|{TERMS}")).expect("8|150=0");
    venue.configure(&sessions(
        "{ comp_id = 'ANN', accounts = [1001], cancel_on_disconnect_seconds = 2 }, { comp_id = 'NEW' }",
    ));
    gateway.signal(Signal::SIGHUP);
    for changed in [&mut ann, &mut old] {
        changed.expect("5|58=the session's configuration has changed");
        assert!(changed.send("5").receive().is_none());
    }
    assert!(old.reconnect(&gateway).receive().is_none());
    Trader::log_on(&gateway.address, "NEW");

    // An invalid file changes nothing.
    venue.configure("session = [{ comp_id = 'BOB' }, { comp_id = 'BOB' }]");
    gateway.signal(Signal::SIGHUP);
    ann.reconnect(&gateway).expect("A");
    drop(ann);
    let deadline = Instant::now() + TIMEOUT;
    while venue.ctl("order list --account 1001")["orders"].as_array().is_some_and(|orders| !orders.is_empty()) {
        assert!(Instant::now() < deadline, "the order from before cancel on disconnect was not cancelled");
        std::thread::sleep(std::time::Duration::from_millis(200));
    }
    bob.send("1|112=alive").expect("0|112=alive");
}

#[test]
fn a_session_ends_with_its_lease_and_keeps_its_orders_once_the_setting_is_off() {
    let venue = Venue::start(&[]);
    let sessions = |seconds: u32| {
        format!("session = [{{ comp_id = 'ANN', accounts = [1001], cancel_on_disconnect_seconds = {seconds} }}]")
    };
    let gateway = venue.gateway(&sessions(3));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let timers = || venue.ctl("order timers --account 1001")["sessions"].as_array().cloned().unwrap_or_default();
    let lease = timers()[0]["lease_id"].to_string();
    venue.ctl(&format!("order cancel-all-after --account 1001 --lease {} 0", lease.trim_matches('"')));
    ann.send(&format!("D|11=late|{TERMS}")).expect("8|150=8");
    ann.expect("5|58=the lease for cancel on disconnect has ended; log on again");
    ann.reconnect(&gateway).expect("A");
    ann.send(&format!("D|11=kept|{TERMS}")).expect("8|150=0");

    // A stall of the whole cluster does not end the lease.
    kill(venue.dev.pid_of(1), Signal::SIGSTOP).unwrap();
    std::thread::sleep(std::time::Duration::from_secs(4));
    kill(venue.dev.pid_of(1), Signal::SIGCONT).unwrap();
    ann.send(&format!("D|11=after-stall|{TERMS}")).expect("8|150=0");

    venue.configure(&sessions(0));
    gateway.signal(Signal::SIGHUP);
    ann.expect("5|58=the session's configuration has changed");
    assert!(ann.send("5").receive().is_none());
    ann.reconnect(&gateway).expect("A");
    assert!(timers().is_empty());
    ann.send("H|11=kept").expect("8|150=I|39=0");
}

#[test]
fn an_account_that_returns_to_a_session_has_the_orders_of_the_ledger() {
    let venue = Venue::start(&[]);
    let sessions = |accounts: &str| format!("session = [{{ comp_id = 'ANN', accounts = [{accounts}] }}]");
    let gateway = venue.gateway(&sessions("1001, 1002"));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let gone = ann.send(&format!("D|11=gone|{TERMS}")).expect("8|150=0");
    ann.send(&format!("D|11=kept|{TERMS}")).expect("8|150=0");
    let change_to = |ann: &mut Trader, accounts: &str| {
        venue.configure(&sessions(accounts));
        gateway.signal(Signal::SIGHUP);
        ann.expect("5|58=the session's configuration has changed");
        assert!(ann.send("5").receive().is_none());
        ann.reconnect(&gateway).expect("A");
    };
    change_to(&mut ann, "1002");
    venue.ctl(&format!("order cancel --account 1001 {}", gone.get(37).unwrap()));
    ann.send(&format!("D|11=other|{TERMS}")).expect("8|150=0");
    change_to(&mut ann, "1001, 1002");
    ann.send("H|11=gone").expect("8|150=I|39=4|151=0");
    ann.send("AF|584=all|585=7|1=1001").expect("8|150=I|11=kept|911=1");
    ann.send("F|11=cancel|41=kept").expect("8|150=4");
}

#[test]
fn a_cl_ord_id_is_not_executed_again_in_another_account() {
    let venue = Venue::start(&[]);
    let sessions = |accounts: &str| format!("session = [{{ comp_id = 'ANN', accounts = [{accounts}] }}]");
    let gateways = ["1001", "1002, 1001", "1002"].map(|accounts| venue.diskless_gateway(&sessions(accounts)));
    let mut ann = Trader::log_on(&gateways[0].address, "ANN");
    // The key of the second order has 16 bytes, and is therefore its own id.
    for cl_ord_id in ["x", "16-bytes"] {
        ann.send(&format!("D|11={cl_ord_id}|38=1|40=2|44=10|59=3")).expect("8|150=0|1=1001");
        ann.expect("8|150=4");
    }
    for (gateway, response) in gateways[1..].iter().zip(["8|150=I|1=1001|39=4", "8|150=8|103=6"]) {
        ann.send("5").expect("5");
        ann.reconnect(gateway).expect("A");
        ann.send("D|97=Y|11=x|38=1|40=2|44=10|59=3").expect(response);
        for cl_ord_id in ["x", "16-bytes"] {
            ann.send(&format!("D|11={cl_ord_id}|1=1002|{TERMS}")).expect("8|150=8|103=6");
        }
    }
}

#[test]
fn a_day_that_ends_without_a_logout_repeats_its_last_reports() {
    let venue = Venue::start(&[]);
    let gateway =
        venue.gateway(&format!("session = [{{ comp_id = 'ANN', accounts = [1001], start_time = '{}' }}]", clock(8)));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    ann.send("D|11=a|38=10|40=2|44=100|59=1").expect("8|150=0");
    venue.sell(4, 100);
    let fill = ann.expect("8|150=F");
    ann.expect("5|58=the trading day has ended");
    assert!(ann.receive().is_none());

    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let mut reports = std::iter::from_fn(|| Some(ann.expect("8|97=Y|11=a")));
    assert_eq!(reports.find(|report| report.get(150) == Some("F")).unwrap().get(17), fill.get(17));
    // The cancel is for today's order, which is rejected, and not for yesterday's.
    ann.send("D|11=a|38=1|40=2|44=10|59=0").send("F|11=b|41=a").expect("8|150=8");
    ann.expect("9|37=NONE");
}
