//! Checks histories with market administration and trade capture.

use super::*;

fn accept(world: &mut World, body: Body) -> api::CommandResult {
    let (_, result) = world.send(body.clone());
    assert_eq!(result.rejection(), api::Rejection::Unspecified, "{body:?}");
    result
}

fn report(world: &mut World, reporter: api::Side, fees: Option<api::TradeFees>) -> api::CommandResult {
    let report = api::ReportTrade {
        market_id: MARKET,
        buyer_account_id: ANN,
        seller_account_id: BOB,
        price: 11,
        quantity: 7,
        reporter: reporter.into(),
        settles_at: 0,
        fees,
    };
    accept(world, Body::ReportTrade(report))
}

#[test]
fn foreign_venue_commands_are_reconstructed_from_records() {
    let mut world = World::new();
    world.level = Some(counterfoil_core::rules::LEVEL_NEWEST);
    let (market_id, tier) = (MARKET, "vip".to_owned());
    let rates = Some(api::FeeRates { maker_fee: 0, taker_fee: 20_000 });
    let clear = Some(api::ClearedSettings { all: true, ..Default::default() });
    for body in [
        Body::AmendMarket(api::AmendMarket { market_id, taker_fee: Some(50_000), ..Default::default() }),
        Body::SetFeeTier(api::SetFeeTier { tier: tier.clone(), market_id: 0, rates, unit_fees: None, clear: None }),
        Body::AssignFeeTier(api::AssignFeeTier { account_id: ANN, tier }),
        Body::SetReferencePrice(api::SetReferencePrice { market_id, price: 10, corrects_first_price: false }),
        Body::SetAuctionRules(api::SetAuctionRules { market_id, clear, ..Default::default() }),
        Body::SuspendMarket(api::SuspendMarket { market_id, suspended: true }),
        Body::SuspendMarket(api::SuspendMarket { market_id, suspended: false }),
        Body::CancelSessionAfter(api::CancelSessionAfter {
            account_id: ANN,
            session_id: 4,
            seconds: 9,
            ..Default::default()
        }),
    ] {
        accept(&mut world, body);
    }

    let Body::NewOrder(sell) = order(ANN, api::Side::Sell, 5, 3) else { unreachable!() };
    accept(&mut world, Body::NewOrder(api::NewOrder { trail_rate: 1_000, activation_price: 50, ..sell }));
    let stop = accept(&mut world, Body::NewOrder(api::NewOrder { stop_price: 5, session_id: 4, ..sell }));
    let reference = stop.order.map(|it| api::order_reference::Reference::OrderId(it.order_id));
    let amend =
        api::AmendOrder { account_id: ANN, order: Some(api::OrderReference { reference }), ..Default::default() };
    accept(&mut world, Body::AmendOrder(api::AmendOrder { stop_price: 6, ..amend }));

    let report_id = report(&mut world, api::Side::Buy, None).report.expect("a report").report_id;
    let trade_id = accept(&mut world, Body::ConfirmTrade(api::ConfirmTrade { account_id: BOB, report_id })).trade_id;
    accept(&mut world, Body::CorrectTrade(api::CorrectTrade { trade_id, quantity: 3, ..Default::default() }));
    let report_id = report(&mut world, api::Side::Sell, None).report.expect("a report").report_id;
    accept(&mut world, Body::WithdrawTrade(api::WithdrawTrade { account_id: ANN, report_id }));
    let fees = Some(api::TradeFees { buyer_fee: 1, seller_fee: 0 });
    let trade_id = report(&mut world, api::Side::Unspecified, fees).trade_id;
    accept(&mut world, Body::CancelTrade(api::CancelTrade { trade_id, allow_overdraft: false }));
    accept(&mut world, Body::CancelMarketOrders(api::CancelMarketOrders { market_id }));
    accept(&mut world, Body::DelistMarket(api::DelistMarket { market_id }));

    world.history = History::new();
    let report = world.check();
    assert!(report.holds() && report.complete, "{:#?}", report.kept);
}

#[test]
fn foreign_phase_commands_that_extend_an_auction_are_reconstructed() {
    let mut world = World::new();
    world.level = Some(counterfoil_core::rules::LEVEL_NEWEST);
    let market_id = MARKET;
    let phase = |phase: api::Phase| Body::SetMarketPhase(api::SetMarketPhase { market_id, phase: phase.into() });
    let bands = Some(api::PriceBands { static_band: 100_000, dynamic_band: 0, auction_seconds: 3_600 });
    for body in [
        Body::SetPriceBands(api::SetPriceBands { market_id, bands, clear: None }),
        Body::SetReferencePrice(api::SetReferencePrice { market_id, price: 100, corrects_first_price: false }),
        phase(api::Phase::Auction),
        order(ANN, api::Side::Sell, 5, 3),
        order(BOB, api::Side::Buy, 5, 3),
        phase(api::Phase::Closed),
        phase(api::Phase::Halted),
        phase(api::Phase::Continuous),
    ] {
        accept(&mut world, body);
    }
    let events = world.journal.iter().flat_map(|record| &record.events);
    let next_phases = events.filter_map(|event| match &event.body {
        Some(api::event::Body::AuctionExtended(it)) => Some(it.next_phase()),
        _ => None,
    });
    assert_eq!(next_phases.collect::<Vec<_>>(), [api::Phase::Closed, api::Phase::Continuous]);

    world.history = History::new();
    let report = world.check();
    assert!(report.holds() && report.complete, "{:#?}", report.kept);
}

#[test]
fn foreign_calendars_and_their_edits_are_reconstructed() {
    let mut world = World::new();
    world.level = Some(counterfoil_core::rules::LEVEL_NEWEST);
    let market_id = MARKET;
    let calendar = Some(api::TradingCalendar {
        zone: "UTC".to_owned(),
        weekdays: (1..=7).collect(),
        periods: vec![api::TradingPeriod { open_minute: 540, close_minute: 960 }],
        ..Default::default()
    });
    let set =
        Body::SetTradingHours(Box::new(api::SetTradingHours { market_id, changes: Vec::new(), calendar, clear: None }));
    let auction = Body::SetMarketPhase(api::SetMarketPhase { market_id, phase: api::Phase::Auction.into() });
    let edit =
        api::EditTradingCalendar { market_id, add_holidays: vec!["2200-01-01".to_owned()], ..Default::default() };
    for body in [auction.clone(), set.clone(), auction, Body::EditTradingCalendar(Box::new(edit)), set] {
        accept(&mut world, body);
    }
    world.history = History::new();
    let report = world.check();
    assert!(report.holds() && report.complete, "{:#?}", report.kept);
}
