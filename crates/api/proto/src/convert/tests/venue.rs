//! Invalid and valid commands of market administration, order terms and trade capture.

use super::{Case, TOO_LARGE, assert_invalid, of, order, reference, with};
use crate::convert::command::command;
use crate::convert::{Reason, ToWire};
use crate::v1 as pb;
use crate::v1::command::Body as Wire;
use Reason::{Malformed, Missing, NotAllowed, OutOfRange, TooMany, UnknownValue};

/// Asserts that `valid` survives a round trip, and that each change makes it invalid.
fn check<T: Clone>(valid: &T, kind: (fn(T) -> Wire, &str), cases: &[Case<T>]) {
    let wire = of(kind.0(valid.clone()));
    assert_eq!(command(&wire).map(|it| it.to_wire()), Ok(wire));
    assert_invalid(valid, kind, cases);
}

#[test]
fn market_terms_are_validated() {
    let amend = pb::AmendMarket { market_id: 1, maker_fee: Some(0), ..Default::default() };
    let cases: &[Case<pb::AmendMarket>] = &[
        (|it| it.market_id = 0, "market_id", Missing),
        (|it| it.maker_fee = None, "tick", Missing),
        (|it| it.tick = Some(0), "tick", OutOfRange),
        (|it| it.lot = Some(TOO_LARGE), "lot", OutOfRange),
        (|it| it.quantity_max = Some(0), "quantity_max", OutOfRange),
        (|it| it.notional_max = Some(TOO_LARGE), "notional_max", OutOfRange),
    ];
    check(&amend, (Wire::AmendMarket, "amend_market"), cases);
    let delist = pb::DelistMarket { market_id: 1 };
    check(&delist, (Wire::DelistMarket, "delist_market"), &[(|it| it.market_id = 0, "market_id", Missing)]);
    let suspend = pb::SuspendMarket { market_id: 1, suspended: true };
    check(&suspend, (Wire::SuspendMarket, "suspend_market"), &[(|it| it.market_id = 0, "market_id", Missing)]);
    let cases: &[Case<pb::SetReferencePrice>] =
        &[(|it| it.market_id = 0, "market_id", Missing), (|it| it.price = 0, "price", OutOfRange)];
    check(
        &pb::SetReferencePrice { market_id: 1, price: 2, corrects_first_price: false },
        (Wire::SetReferencePrice, "set_reference_price"),
        cases,
    );
}

#[test]
fn fee_tiers_are_validated() {
    let rates = Some(pb::FeeRates { maker_fee: -1, taker_fee: 2 });
    let cases: &[Case<pb::SetFeeTier>] =
        &[(|it| it.tier.clear(), "tier", Missing), (|it| it.tier = "A B".to_owned(), "tier", Malformed)];
    check(
        &pb::SetFeeTier { tier: "GOLD".to_owned(), market_id: 0, rates, unit_fees: None, clear: None },
        (Wire::SetFeeTier, "set_fee_tier"),
        cases,
    );
    let cases: &[Case<pb::AssignFeeTier>] =
        &[(|it| it.account_id = 0, "account_id", Missing), (|it| it.tier = "x".repeat(25), "tier", Malformed)];
    check(&pb::AssignFeeTier { account_id: 1, tier: String::new() }, (Wire::AssignFeeTier, "assign_fee_tier"), cases);
}

#[test]
fn auction_rules_are_validated() {
    let rules = Some(pb::AuctionRules {
        extension_seconds: 3_600,
        extensions_max: 20,
        random_end_seconds: 3_600,
        nearest_limit: true,
    });
    let cases: &[Case<pb::SetAuctionRules>] = &[
        (|it| it.market_id = 0, "market_id", Missing),
        (|it| it.seed = 0, "seed", Missing),
        (|it| it.rules.get_or_insert_default().extension_seconds += 1, "rules.extension_seconds", OutOfRange),
        (|it| it.rules.get_or_insert_default().extensions_max += 1, "rules.extensions_max", OutOfRange),
        (|it| it.rules.get_or_insert_default().extensions_max = 256, "rules.extensions_max", OutOfRange),
        (|it| it.rules.get_or_insert_default().random_end_seconds += 1, "rules.random_end_seconds", OutOfRange),
    ];
    check(
        &pb::SetAuctionRules { market_id: 1, rules, seed: 9, clear: None },
        (Wire::SetAuctionRules, "set_auction_rules"),
        cases,
    );
}

fn calendar() -> pb::TradingCalendar {
    let period = |open_minute, close_minute| pb::TradingPeriod { open_minute, close_minute };
    let early = |date: &str| pb::EarlyClose { date: date.to_owned(), close_minute: 780 };
    pb::TradingCalendar {
        zone: "Asia/Tokyo".to_owned(),
        weekdays: vec![1, 5, 7],
        periods: vec![period(-540, 690), period(750, 900)],
        opening_auction_minutes: 10,
        closing_auction_minutes: 5,
        holidays: vec!["2027-01-01".to_owned(), "2027-05-03".to_owned()],
        early_closes: vec![early("2027-01-04"), early("2027-12-30")],
        last_date: "2030-12-31".to_owned(),
        one_off_sessions: Vec::new(),
    }
}

fn hours(calendar: pb::TradingCalendar) -> Wire {
    Wire::SetTradingHours(Box::new(pb::SetTradingHours {
        market_id: 1,
        changes: vec![],
        calendar: Some(calendar),
        clear: None,
    }))
}

#[test]
fn a_fixed_schedule_has_no_last_date() {
    const CLOSE: pb::PhaseChange = pb::PhaseChange { time: 1, phase: pb::Phase::Closed as i32 };
    let cases: &[Case<Box<pb::SetTradingHours>>] = &[(|it| it.changes = vec![CLOSE], "calendar.last_date", NotAllowed)];
    let valid = pb::SetTradingHours { market_id: 1, changes: vec![], calendar: Some(calendar()), clear: None };
    check(&Box::new(valid), (Wire::SetTradingHours, "set_trading_hours"), cases);
}

#[test]
fn calendar_edits_are_validated() {
    let cases: &[Case<Box<pb::EditTradingCalendar>>] = &[
        (|it| it.market_id = 0, "market_id", Missing),
        (|it| it.zone = "Europe/Atlantis".to_owned(), "zone", UnknownValue),
        (|it| it.last_date = "2027-02-30".to_owned(), "last_date", Malformed),
        (|it| it.add_holidays = vec![String::new(); 513], "add_holidays", TooMany),
    ];
    let pb::TradingCalendar { zone, holidays, early_closes, .. } = calendar();
    let valid =
        pb::EditTradingCalendar { market_id: 1, zone, add_holidays: holidays, early_closes, ..Default::default() };
    check(&Box::new(valid), (Wire::EditTradingCalendar, "edit_trading_calendar"), cases);
}

#[test]
fn trading_hours_are_validated() {
    let changes = vec![pb::PhaseChange { time: 5, phase: pb::Phase::Closed.into() }];
    let cases: &[Case<Box<pb::SetTradingHours>>] = &[
        (|it| it.market_id = 0, "market_id", Missing),
        (|it| it.changes[0].phase = 0, "changes.phase", Missing),
        (|it| it.changes.push(it.changes[0]), "changes", NotAllowed),
        (|it| it.changes = vec![it.changes[0]; 4_097], "changes", TooMany),
    ];
    let valid = Box::new(pb::SetTradingHours { market_id: 1, changes, calendar: None, clear: None });
    check(&valid, (Wire::SetTradingHours, "set_trading_hours"), cases);
    let cases: &[Case<pb::TradingCalendar>] = &[
        (|it| it.zone.clear(), "zone", Missing),
        (|it| it.zone = "x".repeat(257), "zone", Malformed),
        (|it| it.zone = "Europe/Atlantis".to_owned(), "zone", UnknownValue),
        (|it| it.zone = "Etc/Unknown".to_owned(), "zone", UnknownValue),
        (|it| it.weekdays.clear(), "weekdays", Missing),
        (|it| it.weekdays[0] = 0, "weekdays", OutOfRange),
        (|it| it.weekdays[0] = 8, "weekdays", OutOfRange),
        (|it| it.periods.clear(), "periods", Missing),
        (|it| it.periods = vec![it.periods[0]; 9], "periods", TooMany),
        (|it| it.periods.reverse(), "periods", NotAllowed),
        (|it| it.periods[1].close_minute += 1, "periods", OutOfRange),
        (|it| it.periods[0].open_minute = i32::MIN, "periods[0].open_minute", OutOfRange),
        (|it| it.periods[1].close_minute = 750, "periods[1].close_minute", OutOfRange),
        (|it| it.opening_auction_minutes = 1_441, "opening_auction_minutes", OutOfRange),
        (|it| it.closing_auction_minutes = 1 << 16, "closing_auction_minutes", OutOfRange),
        (|it| it.holidays[0] = "2027-02-30".to_owned(), "holidays", Malformed),
        (|it| it.holidays[0].clear(), "holidays", Missing),
        (|it| it.holidays = vec![String::new(); 513], "holidays", TooMany),
        (|it| it.early_closes[1].date.clear(), "early_closes[1].date", Missing),
        (|it| it.early_closes[1].close_minute = 1_441, "early_closes[1].close_minute", OutOfRange),
        (|it| it.early_closes[1] = it.early_closes[0].clone(), "early_closes", NotAllowed),
        (|it| it.early_closes = vec![pb::EarlyClose::default(); 513], "early_closes", TooMany),
    ];
    check(&calendar(), (hours, "set_trading_hours.calendar"), cases);
    let shuffled = with(calendar(), |it| {
        it.holidays.push(it.holidays[0].clone());
        it.early_closes.reverse();
    });
    assert_eq!(command(&of(hours(shuffled))), command(&of(hours(calendar()))));
}

#[test]
fn order_terms_are_validated() {
    let trailing = pb::NewOrder {
        time_in_force: pb::TimeInForce::GoodTillCancel.into(),
        self_trade_prevention: pb::SelfTradePrevention::CancelNewest.into(),
        trail_rate: 999_999,
        activation_price: 5,
        session_id: TOO_LARGE - 1,
        ..order()
    };
    let cases: &[Case<pb::NewOrder>] = &[
        (|it| it.trail_rate += 1, "trail_rate", OutOfRange),
        (|it| it.trail = 1, "trail_rate", NotAllowed),
        (|it| it.stop_price = 1, "trail_rate", NotAllowed),
        (|it| it.post_only = true, "post_only", NotAllowed),
        (|it| it.trail_rate = 0, "activation_price", NotAllowed),
        (|it| it.activation_price = TOO_LARGE, "activation_price", OutOfRange),
        (|it| it.session_id += 1, "session_id", OutOfRange),
    ];
    check(&trailing, (Wire::NewOrder, "new_order"), cases);
    let buy = |order| Wire::BuyPurchase(pb::BuyPurchase { purchase_id: 1, order: Some(order) });
    assert_invalid(&order(), (buy, "buy_purchase.order"), &[(|it| it.session_id = 1, "session_id", NotAllowed)]);

    let order = reference(pb::order_reference::Reference::OrderId(1));
    let cases: &[Case<pb::AmendOrder>] = &[
        (|it| it.account_id = 0, "account_id", Missing),
        (|it| it.order = None, "order", Missing),
        (|it| it.stop_price = 0, "quantity", Missing),
        (|it| it.quantity = TOO_LARGE, "quantity", OutOfRange),
        (|it| it.limit_price = TOO_LARGE, "limit_price", OutOfRange),
        (|it| it.stop_price = TOO_LARGE, "stop_price", OutOfRange),
    ];
    let amend = pb::AmendOrder { account_id: 1, order, stop_price: 2, ..Default::default() };
    check(&amend, (Wire::AmendOrder, "amend_order"), cases);
    let cases: &[Case<pb::CancelSessionAfter>] = &[
        (|it| it.account_id = 0, "account_id", Missing),
        (|it| it.session_id = TOO_LARGE, "session_id", OutOfRange),
        (|it| it.seconds += 1, "seconds", OutOfRange),
    ];
    let timer = pb::CancelSessionAfter { account_id: 1, seconds: 86_400, ..Default::default() };
    check(&timer, (Wire::CancelSessionAfter, "cancel_session_after"), cases);
}

#[test]
fn trade_reports_are_validated() {
    let report = pb::ReportTrade {
        market_id: 1,
        buyer_account_id: 2,
        seller_account_id: 3,
        price: 4,
        quantity: 5,
        reporter: pb::Side::Sell.into(),
        settles_at: 6,
        fees: Some(pb::TradeFees { buyer_fee: 7, seller_fee: -8 }),
    };
    let cases: &[Case<pb::ReportTrade>] = &[
        (|it| it.market_id = 0, "market_id", Missing),
        (|it| it.buyer_account_id = 0, "buyer_account_id", Missing),
        (|it| it.seller_account_id = 0, "seller_account_id", Missing),
        (|it| it.price = 0, "price", OutOfRange),
        (|it| it.quantity = TOO_LARGE, "quantity", OutOfRange),
        (|it| it.reporter = 3, "reporter", UnknownValue),
        (|it| it.fees.get_or_insert_default().buyer_fee = i64::MIN, "fees.buyer_fee", OutOfRange),
        (|it| it.fees.get_or_insert_default().seller_fee = i64::MIN, "fees.seller_fee", OutOfRange),
    ];
    check(&report, (Wire::ReportTrade, "report_trade"), cases);
    let cases: &[Case<pb::ConfirmTrade>] =
        &[(|it| it.account_id = 0, "account_id", Missing), (|it| it.report_id = 0, "report_id", Missing)];
    check(&pb::ConfirmTrade { account_id: 1, report_id: 2 }, (Wire::ConfirmTrade, "confirm_trade"), cases);
    let withdraw = pb::WithdrawTrade { account_id: 0, report_id: 2 };
    check(&withdraw, (Wire::WithdrawTrade, "withdraw_trade"), &[(|it| it.report_id = 0, "report_id", Missing)]);
}

#[test]
fn trade_cancellations_are_validated() {
    let cancel = pb::CancelTrade { trade_id: 1, allow_overdraft: true };
    check(&cancel, (Wire::CancelTrade, "cancel_trade"), &[(|it| it.trade_id = 0, "trade_id", Missing)]);
    let cases: &[Case<pb::CorrectTrade>] = &[
        (|it| it.trade_id = 0, "trade_id", Missing),
        (|it| it.quantity = 0, "price", Missing),
        (|it| it.price = TOO_LARGE, "price", OutOfRange),
        (|it| it.quantity = TOO_LARGE, "quantity", OutOfRange),
    ];
    let correct = pb::CorrectTrade { trade_id: 1, quantity: 2, ..Default::default() };
    check(&correct, (Wire::CorrectTrade, "correct_trade"), cases);
}

/// A batch holds thousands of commands, each as large as the largest kind that is not boxed.
#[test]
fn large_kinds_of_command_are_boxed() {
    assert!(size_of::<Wire>() <= 160, "{} bytes: box the new kind in build.rs", size_of::<Wire>());
}
