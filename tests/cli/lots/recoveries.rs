//! A disassembly returns no more to a lot than that lot supplied, and operations recognise their retries.

use counterfoil::core::rules::LEVEL_NEWEST;

use super::{DISASSEMBLE, Shop};

/// Makes boxes of one lot, and returns the work order's id.
fn build(shop: &Shop, quantity: u64, lot: &str) -> u64 {
    shop.receive("PIN", 2 * quantity, "");
    let complete = format!("complete --good {quantity} --lot {lot}");
    shop.order(&format!("--product BOX --quantity {quantity} --backflush"), &["release", &complete])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn an_order_accounts_only_for_the_products_that_it_made() {
    let shop = Shop::start(LEVEL_NEWEST).await;
    shop.receive("GLUE", 4, "--lot BAD");
    build(&shop, 4, "B-1");
    shop.receive("GLUE", 1, "--lot GOOD");
    let order = build(&shop, 1, "B-1");
    shop.json("inventory quarantine --asset GLUE --lot BAD --reason CRACKS");
    shop.expect(&format!("{DISASSEMBLE} 5 --work-order {order}"), 2, &["exceeds what the selected orders made"]);
    // A part's lot identifies the order too.
    shop.json(&format!("{DISASSEMBLE} 1 --recovered GLUE=1,lot=GOOD"));
    shop.expect(&format!("{DISASSEMBLE} 1 --work-order {order}"), 2, &["this quantity of lot GOOD"]);
    assert_eq!(shop.stock(), ["GLUE,GOOD,1", "BOX,B-1,4"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn only_the_lot_that_expires_first_takes_the_parts_of_other_lots() {
    let shop = Shop::start(LEVEL_NEWEST).await;
    shop.receive("GLUE", 3, "--lot SOON --expires 2099-01-31");
    shop.receive("GLUE", 9, "--lot FRESH --expires 2099-12-31");
    build(&shop, 4, "B-1");
    build(&shop, 8, "B-2");
    shop.expect(&format!("{DISASSEMBLE} 4 --part-lot FRESH"), 2, &["this quantity of lot FRESH"]);
    shop.json(&format!("{DISASSEMBLE} 4 --part-lot SOON"));
    assert_eq!(shop.stock(), ["PIN,,8", "GLUE,SOON,4,2099-01-31", "BOX,B-2,8"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_subassembly_in_a_new_lot_requires_the_lots_of_its_parts() {
    let shop = Shop::start(LEVEL_NEWEST).await;
    shop.all(&[
        "asset create --asset-id 9 --code KIT --scale 0 --kind material",
        "production item define --currency USD --asset KIT --source make",
        "production bom define --product KIT --line BOX=2",
    ]);
    shop.receive("GLUE", 2, "--lot G-1 --expires 2099-01-31");
    build(&shop, 1, "B-1");
    build(&shop, 1, "B-2");
    shop.order("--product KIT --quantity 1 --backflush", &["release", "complete --good 1"]);
    shop.json("inventory disassemble --location 20 --asset KIT --quantity 1");
    shop.expect(&format!("{DISASSEMBLE} 2 --recovered GLUE=2"), 2, &["specify each part's lot"]);
    shop.json(&format!("{DISASSEMBLE} 2 --recovered GLUE=2,lot=G-1"));
    assert_eq!(shop.stock(), ["GLUE,G-1,2,2099-01-31"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_retry_matches_an_explicit_or_rejected_first_attempt() {
    let shop = Shop::start(LEVEL_NEWEST).await;
    shop.receive("GLUE", 5, "--lot G-1");
    let order = build(&shop, 5, "B-1");
    // Older clients derived these values themselves.
    for (line, derived) in [
        (format!("production work-order undo {order} --good 1 --key undo"), "--lot B-1"),
        (format!("{DISASSEMBLE} 1 --key apart"), "--recovered PIN=2 --recovered GLUE=1,lot=G-1"),
    ] {
        shop.json(&format!("{line} {derived}"));
        assert_eq!(shop.json(&line)["duplicate"], true, "{line}");
    }
    let too_few = format!("production work-order replan {order} --quantity 2 --key fewer");
    shop.expect(&too_few, 3, &["rejected"]);
    shop.json(&format!("production work-order replan {order} --due 2099-01-09"));
    shop.expect(&too_few, 3, &["duplicate request"]);
}
