//! Queries and command results for market administration, fee tiers and trade reports.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::trading_service_client::TradingServiceClient;
use tonic::Code;
use tonic::transport::Channel;

use super::node::{ANN, BOB, FEES, MARKET, TestCluster, TestNode, USD, command};

pub fn trading(channel: &Channel) -> TradingServiceClient<Channel> {
    TradingServiceClient::new(channel.clone())
}

/// Returns one side's report that Ann buys 10 shares from Bob at 1,000.
pub fn report(reporter: pb::Side) -> pb::ReportTrade {
    pb::ReportTrade {
        market_id: MARKET,
        buyer_account_id: ANN,
        seller_account_id: BOB,
        price: 1_000,
        quantity: 10,
        reporter: reporter.into(),
        ..Default::default()
    }
}

async fn get_report(node: &TestNode, report_id: u64) -> Result<pb::TradeReport, Code> {
    let response =
        trading(&node.channel).get_trade_report(pb::GetTradeReportRequest { report_id, consistency: None }).await;
    response.map(|it| it.into_inner().report.expect("a report")).map_err(|status| status.code())
}

#[tokio::test(flavor = "multi_thread")]
async fn trade_reports_are_listed_while_open_and_found_after_they_end() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut open = Vec::new();
    for _ in 0..5 {
        let result = node.accept(command(Body::ReportTrade(report(pb::Side::Buy)))).await;
        assert_eq!(result.trade_id, 0);
        open.push(*result.report.expect("a report"));
    }
    let list = async |account_id| {
        let request = pb::ListTradeReportsRequest { account_id, ..Default::default() };
        listed!(trading(&node.channel), list_trade_reports, reports, request.clone())
    };
    assert_eq!([list(0).await, list(BOB).await, list(FEES).await], [open.clone(), open.clone(), vec![]]);
    assert_eq!(get_report(node, open[0].report_id).await, Ok(open[0]));
    let account = node.queries().get_account(pb::GetAccountRequest { account_id: ANN, consistency: None }).await;
    let holder = Some(pb::hold::Holder::ReportId(open[0].report_id));
    let hold = pb::Hold { asset_id: USD, amount: 10_010, holder };
    assert!(account.expect("an account").into_inner().holds.contains(&hold));

    let confirm = command(Body::ConfirmTrade(pb::ConfirmTrade { account_id: BOB, report_id: open[0].report_id }));
    let confirmed = node.accept(confirm.clone()).await;
    assert_eq!(node.accept(confirm).await, pb::CommandResult { duplicate: true, ..confirmed.clone() });
    let settled = pb::TradeReport { state: pb::ReportState::Settled.into(), trade_id: confirmed.trade_id, ..open[0] };
    assert_eq!(confirmed.report.as_deref(), Some(&settled));
    assert_eq!(get_report(node, settled.report_id).await, Ok(settled));

    node.accept(command(Body::WithdrawTrade(pb::WithdrawTrade { account_id: BOB, report_id: open[1].report_id })))
        .await;
    let withdrawn = pb::TradeReport { state: pb::ReportState::Withdrawn.into(), ..open[1] };
    assert_eq!(get_report(node, withdrawn.report_id).await, Ok(withdrawn));
    assert_eq!(list(ANN).await, open[2..]);

    let at_once = node.accept(command(Body::ReportTrade(report(pb::Side::Unspecified)))).await;
    let at_once = *at_once.report.expect("a report");
    assert_eq!((at_once.state(), get_report(node, at_once.report_id).await), (pb::ReportState::Settled, Ok(at_once)));
    for (id, code) in [
        (0, Code::InvalidArgument),
        (1, Code::NotFound),
        (settled.trade_id, Code::NotFound),
        (u64::MAX, Code::NotFound),
    ] {
        assert_eq!(get_report(node, id).await, Err(code), "{id}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn market_terms_and_fee_tiers_can_be_read_back() {
    let cluster = TestCluster::exchange().await;
    let (node, market_id) = (cluster.only(), MARKET);
    let tomorrow = SystemTime::now().duration_since(UNIX_EPOCH).expect("a time after 1970") + Duration::from_hours(24);
    let changes = vec![pb::PhaseChange { time: tomorrow.as_nanos() as u64, phase: pb::Phase::Closed.into() }];
    let calendar = Some(pb::TradingCalendar {
        zone: "Europe/Berlin".to_owned(),
        weekdays: vec![1, 2],
        periods: vec![pb::TradingPeriod { open_minute: 540, close_minute: 1_050 }],
        ..Default::default()
    });
    let hours = pb::SetTradingHours { market_id, changes, calendar, clear: None };
    let rules = Some(pb::AuctionRules {
        extension_seconds: 60,
        extensions_max: 2,
        random_end_seconds: 30,
        nearest_limit: true,
    });
    let bands = Some(pb::PriceBands { static_band: 100_000, ..Default::default() });
    let rates = Some(pb::FeeRates { maker_fee: 0, taker_fee: 500 });
    let tier = pb::SetFeeTier { tier: "GOLD".to_owned(), market_id: 0, rates, unit_fees: None, clear: None };
    for body in [
        Body::SetTradingHours(Box::new(hours.clone())),
        Body::SetAuctionRules(pb::SetAuctionRules { market_id, rules, seed: 7, clear: None }),
        Body::SetPriceBands(pb::SetPriceBands { market_id, bands, clear: None }),
        Body::SetReferencePrice(pb::SetReferencePrice { market_id, price: 1_000, corrects_first_price: false }),
        Body::SuspendMarket(pb::SuspendMarket { market_id, suspended: true }),
        Body::SetFeeTier(tier.clone()),
        Body::AssignFeeTier(pb::AssignFeeTier { account_id: ANN, tier: tier.tier.clone() }),
    ] {
        node.accept(command(body)).await;
    }
    let get_market = async || {
        let request =
            pb::GetMarketRequest { key: Some(pb::get_market_request::Key::MarketId(MARKET)), consistency: None };
        node.queries().get_market(request).await.expect("a response").into_inner().market.expect("a market")
    };
    let market = get_market().await;
    assert_eq!((market.suspended, market.delisted, market.band_low, market.band_high), (true, false, 900, 1_100));
    assert_eq!((market.auction_rules, market.schedule_ends_at), (rules, hours.changes[0].time));
    assert_eq!(market.calendar, hours.calendar);

    let tiers = trading(&node.channel).list_fee_tiers(pb::ListFeeTiersRequest::default()).await.expect("a list");
    assert_eq!(tiers.into_inner().tiers, [tier]);
    let rates_of = async |account_id, market_id| {
        let request = pb::GetFeeRatesRequest { account_id, market_id, consistency: None };
        let response =
            trading(&node.channel).get_fee_rates(request).await.map_err(|status| status.code())?.into_inner();
        Ok((response.tier, response.rates.expect("rates").taker_fee))
    };
    assert_eq!(rates_of(ANN, MARKET).await, Ok(("GOLD".to_owned(), 500)));
    assert_eq!(rates_of(BOB, MARKET).await, Ok((String::new(), 1_000)));
    assert_eq!([rates_of(99, MARKET).await, rates_of(ANN, 99).await], [Err(Code::NotFound), Err(Code::NotFound)]);
    assert_eq!(rates_of(ANN, 0).await, Err(Code::InvalidArgument));

    node.accept(command(Body::DelistMarket(pb::DelistMarket { market_id }))).await;
    let market = get_market().await;
    assert_eq!((market.delisted, market.phase(), market.schedule_ends_at), (true, pb::Phase::Closed, 0));
    cluster.stop().await;
}
