//! A session continues from the store that a released gateway wrote. tests/released/README.md describes the data.

use super::support::{LOGON, Trader, Venue, connect};
use crate::released::{LEVEL_3, start_dev};
use crate::support::dev::free_ports;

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

    ann.send("2|7=2|16=4");
    let reports = std::fs::read_to_string(venue.dir.path().join("fix-reports.txt")).unwrap();
    for report in reports.lines() {
        ann.expect(&format!("{report}|43=Y"));
    }
    ann.send("F|11=c|41=b").expect("8|34=8|150=4|11=c|41=b|14=4");
}
