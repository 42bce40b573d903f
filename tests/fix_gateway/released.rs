//! A session continues from the store that a released gateway wrote. tests/released/README.md describes the data.

use std::time::Instant;

use super::failover::saving;
use super::support::{Gateway, LOGON, Trader, Venue, connect};
use crate::released::{LEVEL_3, LEVEL_4, LEVEL_5, start_dev};
use crate::support::dev::{TIMEOUT, free_ports};

#[test]
fn a_session_continues_from_a_level_3_store() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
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

/// Continues a session that a release's cluster holds, through the gateway that `start` returns.
fn assert_replicated_session_continues(release: &str, start: fn(&Venue, &str) -> Gateway) {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(release, dir.path(), free_ports());
    let venue = Venue { dev, dir };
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
fn a_session_continues_from_a_replicated_store() {
    for release in [LEVEL_4, LEVEL_5] {
        assert_replicated_session_continues(release, Venue::gateway);
    }
}

#[test]
fn a_session_continues_from_the_cluster_without_its_files() {
    for release in [LEVEL_4, LEVEL_5] {
        assert_replicated_session_continues(release, Venue::diskless_gateway);
    }
}

#[test]
fn a_logged_out_session_moves_into_the_cluster_when_its_gateway_starts() {
    let dir = tempfile::tempdir().unwrap();
    let dev = start_dev(LEVEL_3, dir.path(), free_ports());
    let venue = Venue { dev, dir };
    let settings = "[[session]]\ncomp_id = 'ANN'\naccounts = [1001]";
    let standby = venue.diskless_gateway(settings);
    let _with_files = saving(&venue, || venue.gateway(settings));
    let deadline = Instant::now() + TIMEOUT;
    while venue.ctl("gateway-session show fix:ANN")["owner"] != 0 {
        assert!(Instant::now() < deadline, "the session was not released");
    }
    let mut ann = Trader::new(connect(&standby.address), "ANN");
    ann.next_seq_num = 5;
    ann.send(LOGON).expect("A|34=6");
    ann.expect("8|34=7|97=|150=F|11=b|14=4");
}
