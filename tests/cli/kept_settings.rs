//! At API level 5, `ctl` changes only the settings whose options are given, even if the others have a default.

use super::documents::Works;

#[test]
fn an_option_with_a_default_keeps_its_value() {
    let works = Works::start();
    let tier = "fee-tier set gold --market AAPL/USD --maker-fee 0 --taker-fee 0";
    works.run(&format!("{tier} --taker-unit-fee 0.003"));
    works.run(&format!("{tier} --minimum-fee 1.00"));
    let tiers = works.run("fee-tier list");
    let gold = tiers["tiers"].as_array().unwrap().iter().find(|it| it["tier"] == "gold").unwrap();
    assert_eq!([&gold["unit_fees"]["taker_per_unit"], &gold["unit_fees"]["minimum"]], [300_000, 100]);

    let protect = "quote protect --account 1001 --asset AAPL";
    works.run(&format!("{protect} --traded-max 9 --net-max 5 --window 60s"));
    works.run(&format!("{protect} --net-max none"));
    let limits = &works.run("quote show --account 1001")["protections"][0]["limits"];
    assert_eq!([&limits["window_ms"], &limits["traded_max"], &limits["net_max"]], [60_000, 9, 0]);

    works.run("production plant calendar WORKS --weekdays mon --seconds-per-day 16h");
    works.run("production plant calendar WORKS --weekdays mon,tue");
    assert_eq!(works.run("production plant get WORKS")["plant"]["seconds_per_day"], 57_600);
}
