//! `ctl` changes only the settings whose options are given.

use counterfoil::client::api::{self, command::Body};
use counterfoil::client::{Client, ClientOptions, key_to_bytes};
use serde_json::json;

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

#[test]
fn a_new_limit_keeps_the_other_limits() {
    let works = Works::start();
    let set = "account set-limits 1001 --asset USD";
    let order = "order place --account 1001 --market AAPL/USD --side buy --quantity 100 --limit 180";
    works.run(&format!("{set} --order-max 500"));
    works.run(&format!("{set} --open-max 200000"));
    works.rejects(order, "ABOVE_TRADING_LIMIT");
    works.rejects(&format!("{set} --order-max 0"), "use `none` to remove the limit");
    works.run(&format!("{set} --order-max none"));
    works.run(order);
}

#[test]
fn a_market_keeps_its_omitted_bands_and_auction_rules() {
    let works = Works::start();
    works.run("market bands AAPL/USD --static 20% --dynamic 2% --auction 2m");
    works.run("market bands AAPL/USD --static 10%");
    works.run("market auction-rules AAPL/USD --extension 1m");
    works.run("market auction-rules AAPL/USD --extensions 2");
    let market = &works.run("market get AAPL/USD")["market"];
    assert_eq!(market["bands"], json!({"static_band": 100_000, "dynamic_band": 20_000, "auction_seconds": 120}));
    assert_eq!([&market["auction_rules"]["extension_seconds"], &market["auction_rules"]["extensions_max"]], [60, 2]);
}

#[tokio::test]
async fn a_setting_that_an_earlier_ctl_sent_in_full_is_retried() {
    let works = Works::start();
    let client = Client::new(&Vec::from_iter(works.dev.endpoints()), ClientOptions::default()).unwrap();
    let asset_id = works.run("asset get USD")["asset"]["asset_id"].as_u64().unwrap().try_into().unwrap();
    let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
    let bands = Some(api::PriceBands { static_band: 100_000, dynamic_band: 20_000, auction_seconds: 0 });
    let rules = Some(api::AuctionRules { extension_seconds: 60, extensions_max: 3, ..Default::default() });
    let terms = api::SetAccountAsset {
        account_id: 1001,
        asset_id,
        allowed: true,
        credit_limit: 100,
        clear,
        ..Default::default()
    };
    for (key, body, line, other) in [
        (
            "bands",
            Body::SetPriceBands(api::SetPriceBands { market_id: 1, bands, clear }),
            "market bands AAPL/USD --static 10%",
            "--dynamic 0%",
        ),
        (
            "rules",
            Body::SetAuctionRules(api::SetAuctionRules { market_id: 1, rules, seed: 0, clear }),
            "market auction-rules AAPL/USD --extension 1m",
            "--extensions 0",
        ),
        ("terms", Body::SetAccountAsset(terms), "account set-asset 1001 --asset USD --credit-limit 1", "--forbid"),
    ] {
        let first = client.execute(api::Command { id: key_to_bytes(key), linked: false, body: Some(body) }).await;
        assert_eq!(first.unwrap().rejection, 0, "{line}");
        assert_eq!(works.run(&format!("{line} --key {key}"))["duplicate"], true, "{line}");
        works.rejects(&format!("{line} --key {key} {other}"), "ID_REUSED");
    }
}
