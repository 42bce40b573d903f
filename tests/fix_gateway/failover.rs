//! Sessions that continue on a gateway that has none of their files.

use std::time::{Duration, Instant};

use counterfoil_fix::codec::Message;
use nix::sys::signal::Signal;

use super::support::{Gateway, LOGON, Trader, Venue, connect};
use crate::support::dev::TIMEOUT;

const ANN: &str = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]";

/// Returns the position of the session's last save, or `None` if it has none.
fn saved_at(venue: &Venue) -> Option<serde_json::Value> {
    let (_, output, _) = venue.dev.run(&["ctl", "--output", "json", "gateway-session", "show", "fix:ANN"]);
    let session: serde_json::Value = serde_json::from_str(&output).ok()?;
    session.get("saved_at").filter(|it| **it != 0).cloned()
}

/// Runs `act`, and waits until the gateway has saved the session again.
pub fn saving<T>(venue: &Venue, act: impl FnOnce() -> T) -> T {
    let (before, deadline) = (saved_at(venue), Instant::now() + TIMEOUT);
    let result = act();
    while saved_at(venue) == before {
        assert!(Instant::now() < deadline, "the session was not saved");
        std::thread::sleep(Duration::from_millis(100));
    }
    result
}

fn log_out(trader: &mut Trader) {
    trader.send("5").expect("5");
    assert!(trader.receive().is_none());
}

/// Returns the fields that a resend must not change.
fn content(message: &Message) -> Vec<(u32, Vec<u8>)> {
    let fields = message.fields().filter(|(tag, _)| ![9, 10, 43, 52, 122].contains(tag));
    fields.map(|(tag, value)| (tag, value.to_vec())).collect()
}

/// Logs on after a crash, and returns the number of the Logon.
fn take_over(trader: &mut Trader, gateway: &Gateway) -> u64 {
    let number = trader.reconnect(gateway).expect("A").seq_num();
    assert!(number > 10_000, "{number} may have been used");
    number
}

#[test]
fn a_standby_resends_the_same_reports_and_reports_what_was_missed() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.diskless_gateway(ANN), venue.diskless_gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    let requests = ["D|11=a|38=10|40=2|44=100|59=1", "G|11=b|41=a|38=9|40=2|44=102", "D|11=c|38=1|40=2|44=1|59=0"];
    let sent = requests.map(|request| saving(&venue, || ann.send(request).expect("8")));
    drop(first);
    venue.sell(4, 100);

    let logon = take_over(&mut ann, &second);
    ann.expect("8|97=Y|150=F|11=b|38=9|14=4|151=5|6=102.00");
    ann.send(&format!("2|7=2|16={logon}"));
    for original in &sent {
        assert_eq!(content(&ann.expect("8|43=Y")), content(original));
    }
    ann.expect(&format!("4|34=5|36={}", logon + 1));
    ann.send("F|11=d|41=b").expect("8|97=|150=4|41=b|14=4");

    // After a logout, nothing is skipped or repeated.
    log_out(&mut ann);
    ann.reconnect(&venue.diskless_gateway(ANN)).expect(&format!("A|34={}", logon + 4));
}

#[test]
fn a_live_gateway_keeps_its_session_and_a_paused_one_is_fenced() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.diskless_gateway(ANN), venue.diskless_gateway(ANN));
    let mut stale = Trader::log_on(&first.address, "ANN");
    Trader::new(connect(&second.address), "ANN")
        .send(&format!("{LOGON}|141=Y"))
        .expect("5|58=the session is already logged on, on this gateway or another");
    stale.send("1|112=alive").expect("0|112=alive");

    first.signal(Signal::SIGSTOP);
    let mut ann = Trader::new(connect(&second.address), "ANN");
    ann.send(&format!("{LOGON}|141=Y")).expect("A|34=1");
    stale.send("D|11=late|38=1|40=2|44=10|59=1").flush();
    first.signal(Signal::SIGCONT);
    while let Some(message) = stale.receive() {
        assert!(
            matches!(message.get(58), Some("FENCED" | "the session has moved to another connection")),
            "{message:?}"
        );
    }
    assert_eq!(venue.ctl("order list --account 1001")["orders"], serde_json::json!([]));
    ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|150=0");
}

#[test]
fn a_request_that_the_gateway_rejected_is_not_requested_again() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.diskless_gateway(ANN), venue.diskless_gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    ann.send("D|11=a|55=NEW/USD|38=1|40=2|44=10|59=1").expect("8|150=8|103=1");
    drop(first);
    take_over(&mut ann, &second);
    // A ResendRequest would come first.
    ann.send("1|112=next").expect("0|112=next");
}

#[test]
fn files_are_not_used_after_another_gateway_has_served_the_session() {
    let venue = Venue::start(&[]);
    let (with_files, without) = (venue.gateway(ANN), venue.diskless_gateway(ANN));
    let mut ann = Trader::log_on(&with_files.address, "ANN");
    ann.send("D|11=a|38=10|40=2|44=100|59=1").expect("8|34=2");
    log_out(&mut ann);
    ann.reconnect(&without).expect("A|34=4");
    venue.sell(4, 100);
    ann.expect("8|34=5|14=4");
    log_out(&mut ann);

    ann.reconnect(&with_files).expect("A|34=7");
    ann.send("H|11=a").expect("8|34=8|150=I|14=4");
    ann.send("2|7=5|16=5").expect("8|34=5|43=Y|14=4");
    log_out(&mut ann);
    venue.ctl("gateway-session forget fix:ANN");
    Trader::log_on(&with_files.address, "ANN").send("F|11=b|41=a").expect("8|34=2|150=4|14=4");
}

#[test]
fn order_entry_a_later_drop_copy_and_the_api_agree_after_a_trade_is_cancelled() {
    let venue = Venue::start(&[]);
    let gateway = venue.diskless_gateway(&format!("{ANN}\n[[session]]\ncomp_id = 'COPY'\nkind = 'drop_copy'"));
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let order_id = ann.send("D|11=a|38=10|40=2|44=100|59=1").expect("8").get(37).unwrap().to_owned();
    let totals = || {
        let order = venue.ctl(&format!("order get {order_id}"))["order"].clone();
        ["quantity", "filled", "open", "filled_notional"]
            .map(|field| order[field].to_string().replace('"', ""))
            .join(" ")
    };
    venue.sell(4, 100);
    venue.ctl(&format!("trade cancel {}", ann.expect("8|150=F").get(527).unwrap()));
    ann.expect("8|150=H|39=0|38=6|14=0|151=6");
    assert_eq!(totals(), "6 0 6 0");
    ann.send("G|11=b|41=a|38=8|40=2|44=101").expect("8|150=5|38=8|14=0|151=8");

    let mut copy = Trader::log_on(&gateway.address, "COPY");
    venue.sell(8, 100);
    let fill = "8|150=F|11=b|39=2|38=8|14=8|151=0|6=101.00";
    let trade_id = ann.expect(fill).get(527).unwrap().to_owned();
    copy.expect("8|150=0");
    copy.expect(fill);
    log_out(&mut ann);
    venue.ctl(&format!("trade correct {trade_id} --quantity 5"));
    ann.reconnect(&gateway).expect("A");
    ann.expect("8|150=G|11=b|39=4|38=8|14=5|151=0|6=101.00");
    assert_eq!(totals(), "8 5 0 50500");
}

#[test]
fn an_ended_order_has_the_same_status_on_every_connection_and_in_the_api() {
    let venue = Venue::start(&[]);
    let gateway = venue.diskless_gateway(ANN);
    let mut ann = Trader::log_on(&gateway.address, "ANN");
    let order_id = ann.send("D|11=a|38=10|40=2|44=100|59=1").expect("8").get(37).unwrap().to_owned();
    venue.sell(4, 100);
    let trade_id = ann.expect("8|150=F").get(527).unwrap().to_owned();
    ann.send("F|11=b|41=a").expect("8|39=4");
    ann.send("D|11=stop|38=1|40=3|99=900|44=901|59=1").expect("8|636=N");
    ann.send("F|11=c|41=stop").expect("8|39=4|636=N");
    log_out(&mut ann);

    ann.reconnect(&gateway).expect("A");
    ann.send("H|11=c").expect("8|150=I|39=4|636=N");
    venue.ctl(&format!("trade correct {trade_id} --quantity 10"));
    ann.expect("8|150=G|11=b|39=2");
    assert_eq!(venue.ctl(&format!("order get {order_id}"))["order"]["status"], "FILLED");
}

#[test]
fn a_request_that_got_a_reject_is_not_requested_again() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.diskless_gateway(ANN), venue.diskless_gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    ann.send("D|11=a|38=1|40=2|44=10|59=1|110=1").expect("3|371=110");
    drop(first);
    take_over(&mut ann, &second);
    ann.send("1|112=next").expect("0|112=next");
}

#[test]
fn a_paused_gateway_does_not_keep_its_session_by_the_lock_of_shared_files() {
    let venue = Venue::start(&[]);
    let (first, second) = (venue.gateway(ANN), venue.gateway(ANN));
    let mut ann = Trader::log_on(&first.address, "ANN");
    saving(&venue, || ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|150=0"));
    first.signal(Signal::SIGSTOP);
    // The old connection stays open, because the signal may take effect late.
    let mut moved = Trader::new(connect(&second.address), "ANN");
    moved.next_seq_num = ann.next_seq_num;
    moved.send(LOGON).expect("A");
    moved.send("F|11=b|41=a").expect("8|150=4");
}

#[test]
fn the_wait_for_a_failed_gateway_does_not_count_towards_cancel_on_disconnect() {
    let venue = Venue::start(&[]);
    let settings = format!("{ANN}\ncancel_on_disconnect_seconds = 3");
    let (first, second) = (venue.diskless_gateway(&settings), venue.diskless_gateway(&settings));
    let mut ann = Trader::log_on(&first.address, "ANN");
    saving(&venue, || ann.send("D|11=a|38=1|40=2|44=10|59=1").expect("8|150=0"));
    drop(first);
    take_over(&mut ann, &second);
    ann.send("H|11=a").expect("8|150=I|39=0");
}
