//! Seed commands for market administration, session timers and trade capture.

use counterfoil_proto::v1::{self as pb, command::Body};

pub(super) fn commands() -> Vec<Body> {
    let (market_id, account_id, report_id, trade_id) = (1, 7, 8, 9);
    let rates = Some(pb::FeeRates { maker_fee: -100, taker_fee: 300 });
    let rules = Some(pb::AuctionRules {
        extension_seconds: 60,
        extensions_max: 2,
        random_end_seconds: 30,
        nearest_limit: true,
    });
    let calendar = Some(pb::TradingCalendar {
        zone: "America/Chicago".to_owned(),
        weekdays: vec![1, 2, 3, 4, 5],
        periods: vec![pb::TradingPeriod { open_minute: -420, close_minute: 960 }],
        opening_auction_minutes: 15,
        closing_auction_minutes: 5,
        holidays: vec!["2027-12-24".to_owned()],
        early_closes: vec![pb::EarlyClose { date: "2027-11-26".to_owned(), close_minute: 735 }],
        last_date: "2030-12-31".to_owned(),
        one_off_sessions: vec![pb::OneOffSession {
            date: "2027-11-06".to_owned(),
            periods: vec![pb::TradingPeriod { open_minute: 600, close_minute: 660 }],
        }],
    });
    let unit_fees = Some(pb::UnitFees { maker_per_unit: -2, taker_per_unit: 3, minimum: 1, maximum: 9 });
    let changes = vec![pb::PhaseChange { time: 5, phase: pb::Phase::Auction.into() }];
    let order = Some(pb::OrderReference { reference: Some(pb::order_reference::Reference::OrderId(9)) });
    vec![
        Body::AmendMarket(pb::AmendMarket { market_id, tick: Some(5), maker_fee: Some(0), ..Default::default() }),
        Body::CancelMarketOrders(pb::CancelMarketOrders { market_id }),
        Body::DelistMarket(pb::DelistMarket { market_id }),
        Body::SetFeeTier(pb::SetFeeTier { tier: "GOLD".to_owned(), market_id, rates, unit_fees, clear: None }),
        Body::UpdateGatewaySession(pb::UpdateGatewaySession {
            name: "fix:ANN".to_owned(),
            action: pb::GatewayAction::Claim.into(),
            owner: 7,
            ..Default::default()
        }),
        Body::AssignSelfTradeGroup(pb::AssignSelfTradeGroup { account_id, group: "DESK".to_owned() }),
        Body::MassQuote(pb::MassQuote {
            account_id,
            quotes: vec![pb::Quote {
                market_id,
                bid_price: 99,
                bid_quantity: Some(3),
                ask_price: 101,
                ask_quantity: Some(2),
            }],
            cancel_others: true,
            ..Default::default()
        }),
        Body::SetQuoteProtection(pb::SetQuoteProtection {
            account_id,
            asset_id: 1,
            window_ms: 1_000,
            traded_max: 5,
            net_max: 3,
            block_ms: 500,
            clear: None,
        }),
        Body::AssignFeeTier(pb::AssignFeeTier { account_id, tier: "GOLD".to_owned() }),
        Body::SuspendMarket(pb::SuspendMarket { market_id, suspended: true }),
        Body::SetReferencePrice(pb::SetReferencePrice { market_id, price: 100, corrects_first_price: false }),
        Body::SetAuctionRules(pb::SetAuctionRules { market_id, rules, seed: 5, clear: None }),
        Body::SetTradingHours(Box::new(pb::SetTradingHours { market_id, changes, calendar: None, clear: None })),
        Body::SetTradingHours(Box::new(pb::SetTradingHours { market_id, changes: Vec::new(), calendar, clear: None })),
        Body::EditTradingCalendar(Box::new(pb::EditTradingCalendar {
            market_id,
            add_holidays: vec!["2027-12-31".to_owned()],
            zone: "America/Chicago".to_owned(),
            ..Default::default()
        })),
        Body::NewOrder(pb::NewOrder {
            account_id,
            market_id,
            side: pb::Side::Sell.into(),
            quantity: 3,
            pricing: Some(pb::new_order::Pricing::WorstPrice(4)),
            trail_rate: 20_000,
            activation_price: 110,
            session_id: 2,
            ..Default::default()
        }),
        Body::AmendOrder(pb::AmendOrder { account_id, order, quantity: 2, limit_price: 3, stop_price: 4 }),
        Body::CancelSessionAfter(pb::CancelSessionAfter {
            lease_id: 9,
            renew_only: true,
            account_id,
            session_id: 2,
            seconds: 9,
            ..Default::default()
        }),
        Body::ReportTrade(pb::ReportTrade {
            market_id,
            buyer_account_id: account_id,
            seller_account_id: 6,
            price: 100,
            quantity: 3,
            reporter: pb::Side::Buy.into(),
            settles_at: 5,
            fees: Some(pb::TradeFees { buyer_fee: 2, seller_fee: -1 }),
        }),
        Body::ConfirmTrade(pb::ConfirmTrade { account_id, report_id }),
        Body::WithdrawTrade(pb::WithdrawTrade { account_id, report_id }),
        Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: true }),
        Body::CorrectTrade(pb::CorrectTrade { trade_id, price: 99, quantity: 2, allow_overdraft: false }),
    ]
}
