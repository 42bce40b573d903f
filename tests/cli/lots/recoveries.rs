//! A disassembly returns no more to a lot than that lot supplied, and operations recognise their retries.

use counterfoil::client::random_id;

use super::{BOX, DISASSEMBLE, GLUE, Shop, TRAY, disassembly, material};
use crate::cli::production::number;

/// Makes boxes of one lot, and returns the work order's id.
fn build(shop: &Shop, quantity: u64, lot: &str) -> u64 {
    shop.receive("PIN", 2 * quantity, "");
    let complete = format!("complete --good {quantity} --lot {lot}");
    shop.order(&format!("--product BOX --quantity {quantity} --backflush"), &["release", &complete])
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn an_order_accounts_only_for_the_products_that_it_made() {
    let shop = Shop::start().await;
    shop.receive("GLUE", 4, "--lot BAD");
    build(&shop, 4, "B-1");
    shop.receive("GLUE", 2, "--lot GOOD");
    let order = build(&shop, 2, "B-1");
    shop.expect(&format!("{DISASSEMBLE} 5 --work-order {order}"), 2, &["exceeds what the selected orders made"]);
    // A part's lot identifies the order too.
    shop.json(&format!("{DISASSEMBLE} 1 --recovered GLUE=1,lot=GOOD"));
    shop.expect(&format!("production work-order undo {order} --good 2"), 2, &["the rest was disassembled"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_disassembly_of_level_3_counts_against_its_order() {
    let shop = Shop::start_at(3).await;
    shop.receive("PIN", 14, "");
    shop.receive("GLUE", 4, "--lot BAD");
    shop.old_order("--product BOX --quantity 4", 4, "B-1").await;
    shop.receive("GLUE", 3, "--lot GOOD");
    let order = shop.old_order("--product BOX --quantity 2", 2, "B-1").await;
    shop.old_order("--product BOX --quantity 1", 1, "B-2").await;
    shop.json("inventory quarantine --asset GLUE --lot BAD --reason CRACKS");
    shop.append(random_id(), disassembly(material(BOX, 1, "B-1"), vec![material(GLUE, 1, "GOOD")])).await;
    let shop = shop.upgrade().await;
    shop.expect(&format!("{DISASSEMBLE} 9 --lot B-1 --recovered PIN=1"), 3, &[]);
    // The disassembly at level 3 recorded no draw, but it counts.
    shop.expect(&format!("production work-order undo {order} --good 2"), 2, &["the rest was disassembled"]);
    shop.expect(&format!("production work-order return {order} --material GLUE=2"), 3, &["RETURN_ABOVE_ISSUED"]);
    let of_order = format!("{DISASSEMBLE} 1 --work-order {order}");
    shop.json(&of_order);
    shop.expect(&of_order, 2, &["no BOX left"]);
    assert_eq!(shop.stock(), ["PIN,,2", "GLUE,GOOD,2", "BOX,B-1,4", "BOX,B-2,1"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn the_orders_of_every_plant_count() {
    let shop = Shop::start().await;
    shop.all(&[
        "account create --account-id 21",
        "account create --account-id 31 --issuer",
        "production plant define --plant-id 2 --name EAST --production 31 --scrap 31 --adjustment 31 --locations 21",
        "inventory receive --location 21 --from 33 --asset PIN --quantity 2",
        "inventory receive --location 21 --from 33 --asset GLUE --quantity 1 --lot BAD",
    ]);
    let create = "production work-order create --plant EAST --location 21 --start 2099-01-05 --due 2099-01-07 \
                  --product BOX --quantity 1 --backflush";
    let order = number(&shop.json(create)["work_order"]["work_order_id"]);
    shop.receive("GLUE", 1, "--lot GOOD");
    build(&shop, 1, "B-1");
    shop.all(&[
        &format!("production work-order release {order}"),
        &format!("production work-order complete {order} --good 1 --lot B-1"),
        "inventory move --location 21 --to 20 --asset BOX --quantity 1",
        "inventory quarantine --asset GLUE --lot BAD --reason CRACKS",
    ]);
    shop.expect(&format!("{DISASSEMBLE} 1"), 2, &["specify the order"]);
    shop.json(&format!("{DISASSEMBLE} 2"));
    assert_eq!(shop.stock(), ["PIN,,4", "GLUE,BAD,1,,yes", "GLUE,GOOD,1"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn only_the_lot_that_expires_first_takes_the_parts_of_other_lots() {
    let shop = Shop::start().await;
    shop.receive("GLUE", 3, "--lot SOON --expires 2099-01-31");
    shop.receive("GLUE", 9, "--lot FRESH --expires 2099-12-31");
    build(&shop, 4, "B-1");
    build(&shop, 8, "B-2");
    shop.expect(&format!("{DISASSEMBLE} 4 --part-lot FRESH"), 2, &["this quantity of lot FRESH"]);
    shop.json(&format!("{DISASSEMBLE} 4 --part-lot SOON"));
    assert_eq!(shop.stock(), ["PIN,,8", "GLUE,SOON,4,2099-01-31", "BOX,B-2,8"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_subassembly_in_a_new_lot_keeps_the_terms_of_its_parts() {
    let shop = Shop::start().await;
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
    let relabel = format!("{DISASSEMBLE} 1 --recovered GLUE=1,lot=NEW");
    shop.all(&[&relabel, "inventory quarantine --asset GLUE --lot G-1 --reason CRACKS"]);
    shop.expect(&relabel, 2, &["G-1, which is blocked"]);
    shop.json(&format!("{DISASSEMBLE} 1"));
    assert_eq!(shop.stock(), ["PIN,,2", "GLUE,NEW,1,2099-01-31", "GLUE,G-1,1,2099-01-31,yes"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_retry_matches_an_explicit_or_rejected_first_attempt() {
    let shop = Shop::start().await;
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

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_part_lot_identifies_the_order_of_listed_parts() {
    let shop = Shop::start().await;
    shop.receive("GLUE", 5, "--lot A --expires 2099-01-31");
    shop.receive("GLUE", 5, "--lot B --expires 2099-12-31");
    build(&shop, 5, "B-1");
    build(&shop, 5, "B-1");
    shop.json(&format!("{DISASSEMBLE} 5 --recovered GLUE=5 --part-lot A"));
    shop.json(&format!("{DISASSEMBLE} 5"));
    assert_eq!(shop.stock(), ["PIN,,10", "GLUE,A,5,2099-01-31", "GLUE,B,5,2099-12-31"]);

    // A guessed order affects a return only if the returning order supplied the product's lot.
    shop.receive("PIN", 10, "");
    let order = shop.order("--product BOX --quantity 10", &["release", "issue", "complete --good 1 --lot B-2"]);
    for lot in ["--lot C", "--lot D"] {
        shop.receive("GLUE", 1, lot);
        build(&shop, 1, "B-3");
    }
    shop.json(&format!("{DISASSEMBLE} 1 --lot B-3 --recovered GLUE=1"));
    let return_glue = format!("production work-order return {order} --material GLUE=1");
    shop.json(&return_glue);
    shop.json(&format!("production work-order complete {order} --good 1 --lot B-3"));
    shop.expect(&return_glue, 3, &["LOT_REQUIRED"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn recovered_parts_cannot_be_returned() {
    let shop = Shop::start().await;
    shop.receive("PIN", 20, "");
    shop.receive("GLUE", 5, "--lot A --expires 2099-01-31");
    shop.receive("GLUE", 5, "--lot B --expires 2099-12-31");
    let order = shop.order("--product BOX --quantity 10", &["release", "issue", "complete --good 5 --lot B-1"]);
    let return_material = format!("production work-order return {order} --material");
    shop.json(&format!("{return_material} PIN=4"));
    shop.json(&format!("{DISASSEMBLE} 1 --part-lot B"));
    shop.expect(&format!("{return_material} GLUE=5"), 3, &["LOT_REQUIRED"]);
    shop.json(&format!("{DISASSEMBLE} 4 --part-lot B"));
    for material in ["PIN=7", "GLUE=6", "GLUE=1,lot=B"] {
        shop.expect(&format!("{return_material} {material}"), 3, &["RETURN_ABOVE_ISSUED"]);
    }
    shop.all(&[&format!("{return_material} PIN=6"), &format!("{return_material} GLUE=5")]);
    let mut stock = shop.stock();
    stock.sort();
    assert_eq!(stock, ["GLUE,A,5,2099-01-31", "GLUE,B,5,2099-12-31", "PIN,,20"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_product_is_either_disassembled_or_undone() {
    let shop = Shop::start().await;
    shop.receive("PIN", 12, "");
    shop.receive("GLUE", 12, "--lot A");
    for (product, complete) in [("BOX", "complete --good 3 --lot B-1"), ("TRAY", "complete --good 3")] {
        let options = format!("--product {product} --quantity 3 --backflush");
        let order = shop.order(&options, &["release", complete]);
        shop.order(&options, &["release", complete]);
        let disassemble = format!("inventory disassemble --location 20 --asset {product} --work-order {order}");
        shop.json(&format!("{disassemble} --quantity 2"));
        shop.expect(&format!("production work-order undo {order} --good 2"), 2, &["the rest was disassembled"]);
        shop.json(&format!("production work-order undo {order} --good 1"));
        shop.expect(&format!("{disassemble} --quantity 1"), 2, &["left to disassemble"]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_disassembly_without_parts_limits_an_undo() {
    let disassemblies = || [BOX, TRAY].into_iter().map(|product| disassembly(material(product, 1, ""), Vec::new()));
    let shop = Shop::start_at(3).await;
    shop.receive("GLUE", 6, "--lot A");
    shop.receive("PIN", 6, "");
    let boxes = shop.old_order("--product BOX --quantity 3", 3, "B-1").await;
    let trays = shop.old_order("--product TRAY --quantity 3", 3, "").await;
    for body in disassemblies() {
        shop.append(random_id(), body).await;
    }
    let shop = shop.upgrade().await;
    shop.submit(disassemblies()).await;
    shop.expect(&format!("production work-order undo {boxes} --good 2"), 2, &["has 1 BOX left"]);
    shop.expect(&format!("production work-order undo {trays} --good 2"), 2, &["has 1 TRAY left"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn bought_products_can_be_disassembled_after_made_ones_were_shipped() {
    let shop = Shop::start().await;
    shop.all(&[
        "asset create --asset-id 9 --code KIT --scale 0 --kind material",
        "production item define --currency USD --asset KIT --source make",
        "production bom define --product KIT --line PIN=2",
    ]);
    shop.receive("PIN", 4, "");
    let disassemble = "inventory disassemble --location 20 --asset KIT --quantity 5";
    for parts in ["--recovered PIN=10", "--as-made-on 2099-01-05"] {
        shop.order("--product KIT --quantity 1 --backflush", &["release", "complete --good 1"]);
        shop.json("inventory issue --location 20 --asset KIT --quantity 1 --to 40");
        shop.receive("KIT", 5, "");
        shop.expect(&format!("{disassemble} --recovered PIN=11"), 2, &["at most 1 KIT left"]);
        shop.json(&format!("{disassemble} {parts}"));
    }
    assert_eq!(shop.stock(), ["PIN,,20"]);
}
