//! A session continues from the store that a released gateway wrote. tests/released/README.md describes the data.

use std::time::Instant;

use nix::sys::signal::Signal;

use super::failover::saving;
use super::support::{Gateway, LOGON, Trader, Venue, connect};
use crate::released::{LEVEL_3, LEVEL_4, start_dev};
use crate::support::dev::{TIMEOUT, free_ports};

#[test]
fn a_session_continues_from_a_level_3_store() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    venue.ctl("cluster upgrade");
    let gateway = venue.gateway("[[session]]\ncomp_id = 'ANN'\naccounts = [1001]");
    let mut ann = Trader::new(connect(&gateway.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    // This fill happened after the released gateway had stopped.
    ann.expect("8|34=7|43=|97=|150=F|11=b|14=4|151=5|6=101.00");

    // The cluster now has the session, including the released gateway's messages.
    ann.send("5").expect("5|34=8");
    let gateway = venue.diskless_gateway("[[session]]\ncomp_id = 'ANN'\naccounts = [1001]");
    ann.reconnect(&gateway).expect("A|34=9");
    ann.send("2|7=2|16=4");
    let reports = std::fs::read_to_string(venue.dir.path().join("fix-reports.txt")).unwrap();
    for report in reports.lines() {
        ann.expect(&format!("{report}|43=Y"));
    }
    ann.send("F|11=c|41=b").expect("8|34=10|150=4|11=c|41=b|14=4");
}

/// Continues the level 4 session through the gateway that `start` returns, after an upgrade.
fn assert_level_4_session_continues(start: fn(&Venue, &str) -> Gateway) {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_4, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    venue.ctl("cluster upgrade");
    let gateway = start(&venue, "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]");
    let mut ann = Trader::new(connect(&gateway.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    // This fill happened after the released gateway had stopped.
    ann.expect("8|34=7|43=|97=|150=F|11=b|14=4|151=5|6=101.00");
    ann.send("2|7=2|16=4");
    let reports = std::fs::read_to_string(venue.dir.path().join("fix-reports.txt")).unwrap();
    for report in reports.lines() {
        ann.expect(&format!("{report}|43=Y"));
    }
    ann.send("F|11=c|41=b").expect("8|34=8|150=4|11=c|41=b|14=4");
}

#[test]
fn a_session_continues_from_a_level_4_store() {
    assert_level_4_session_continues(Venue::gateway);
}

#[test]
fn a_session_continues_from_a_level_4_cluster_without_its_files() {
    assert_level_4_session_continues(Venue::diskless_gateway);
}

#[test]
fn below_level_4_a_session_uses_its_files_and_counts_only_standing_fills() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    let settings = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]";
    let diskless = venue.diskless_gateway(settings);
    Trader::new(connect(&diskless.address), "ANN")
        .send(&format!("{LOGON}|141=Y"))
        .expect("5|58=the gateway requires store_dir until the cluster has feature level 4");

    let gateway = venue.gateway(settings);
    let mut ann = Trader::new(connect(&gateway.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    venue.ctl(&format!("trade cancel {}", ann.expect("8|150=F|14=4|151=5").get(527).unwrap()));
    ann.expect("8|150=H|38=7|14=2|151=5");
    ann.send("5").expect("5");
    ann.reconnect(&gateway).expect("A");
    ann.send("G|11=c|41=b|38=8|40=2|44=102").expect("8|150=5|41=b|38=8|14=2|151=6");
}

#[test]
fn a_connected_session_moves_into_the_cluster_when_the_level_is_raised() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    let settings = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]\ncancel_on_disconnect_seconds = 60";
    let (first, second) = (venue.gateway(settings), venue.diskless_gateway(settings));
    let mut ann = Trader::new(connect(&first.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    ann.expect("8|34=7|150=F|11=b");
    saving(&venue, || venue.ctl("cluster upgrade"));

    Trader::new(connect(&second.address), "ANN")
        .send(&format!("{LOGON}|141=Y"))
        .expect("5|58=the session is already logged on, on this gateway or another");
    saving(&venue, || ann.send("D|11=new|38=1|40=2|44=10|59=1").expect("8|34=8|150=0"));
    first.signal(Signal::SIGSTOP);
    let mut stale = ann;
    let mut ann = Trader::new(connect(&second.address), "ANN");
    ann.next_seq_num = stale.next_seq_num;
    ann.send(LOGON).expect("A");
    ann.send("2|7=7|16=8").expect("8|34=7|43=Y|150=F|11=b");
    ann.expect("8|34=8|43=Y|150=0|11=new");

    // The connection from before the upgrade is fenced.
    stale.send("F|11=late|41=new").flush();
    first.signal(Signal::SIGCONT);
    while stale.receive().is_some() {}
    ann.send("F|11=cancel|41=new").expect("8|150=4|11=cancel");
}

#[test]
fn a_logged_out_session_moves_into_the_cluster_when_the_level_is_raised() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    let settings = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]";
    let (_with_files, standby) = (venue.gateway(settings), venue.diskless_gateway(settings));
    saving(&venue, || venue.ctl("cluster upgrade"));
    let deadline = Instant::now() + TIMEOUT;
    while venue.ctl("gateway-session show fix:ANN")["owner"] != 0 {
        assert!(Instant::now() < deadline, "the session was not released");
    }
    let mut ann = Trader::new(connect(&standby.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    ann.expect("8|34=7|97=|150=F|11=b|14=4");
}
