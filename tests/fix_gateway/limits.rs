//! Malformed, oversized and too frequent messages.

use super::support::{Trader, Venue};

#[test]
fn a_misbehaving_session_does_not_affect_another() {
    let venue = Venue::start(&[]);
    let gateway = venue.gateway(
        "session = [{ comp_id = 'GOOD' }, { comp_id = 'BAD' }, { comp_id = 'FAST', messages_per_second = 2 }]",
    );
    let [mut good, mut bad, mut fast] =
        ["GOOD", "BAD", "FAST"].map(|comp_id| Trader::log_on(&gateway.address, comp_id));
    bad.output.extend_from_slice(b"\xff\x00 garbage 8=FIX.4.4\x019=x\x01");
    bad.send("D|11=a|38=ten|40=1").expect("3|371=38|373=6");
    bad.send("B|148=news").expect("j|380=3");
    bad.send("4|36=18446744073709551615").expect("3|373=5");
    bad.send(&format!("1|112={}", "x".repeat(20_000))).expect("5|58=BodyLength exceeds the maximum of 16384");
    assert!(bad.receive().is_none());

    let order = |id: u32| format!("D|11={id}|1=1001|38=1|40=2|44=10|59=1");
    fast.send(&order(1)).send(&order(2)).send(&order(3)).expect("8|150=0");
    fast.expect("8|150=0");
    fast.expect("j|379=3|380=0");
    for _ in 0..100 {
        fast.send("0");
    }
    fast.expect("5|58=rate limit exceeded");
    good.send(&order(1)).expect("8|150=0");
}
