//! No interface reveals a book trade's counterparty, another account's fee or an auction's seed.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::event::Body as Event;
use pb::right::Over;
use tonic::Code;
use tonic::transport::Channel;

use super::stream_equals_queries::watch;
use super::{channel, grant, grant_all_roles};
use crate::api::certificates::TestPki;
use crate::api::node::{ANN, BOB, FEES, MARKET, TestNode, buy, command, sell, set_up};
use crate::api::production::act;
use crate::api::venue::{report, trading};

/// The buyer's and the seller's account, and then their fees, or `None` where they are marked as hidden.
type Visible = ([Option<u64>; 2], [Option<i64>; 2]);

/// Returns the visible values of a trade, and asserts that the hidden ones are cleared.
fn visible(terms: Option<pb::TradeTerms>) -> Visible {
    fn unless_hidden<T: Default + PartialEq>((value, is_hidden): (T, bool)) -> Option<T> {
        assert!(!is_hidden || value == T::default(), "a hidden value is cleared");
        (!is_hidden).then_some(value)
    }
    let it = terms.expect("terms");
    let fees = it.fees.expect("fees");
    (
        [(it.buyer_account_id, it.buyer_hidden), (it.seller_account_id, it.seller_hidden)].map(unless_hidden),
        [(fees.buyer_fee, it.buyer_fee_hidden), (fees.seller_fee, it.seller_fee_hidden)].map(unless_hidden),
    )
}

async fn get_trade(channel: &Channel, trade_id: u64) -> Result<pb::SettledTrade, (Code, String)> {
    let response = trading(channel).get_trade(pb::GetTradeRequest { trade_id, consistency: None }).await;
    response.map(|it| it.into_inner().trade.expect("a trade")).map_err(|it| (it.code(), it.message().to_owned()))
}

async fn events(node: &TestNode, channel: &Channel) -> Vec<Event> {
    let records = watch(channel, None, node.status().await.sequence).await;
    records.into_iter().flat_map(|record| record.events).filter_map(|event| event.body).collect()
}

/// Returns connections for three principals: a trader for Ann's account, a reader of the market, and a reader of both
/// the market and the fee account.
async fn principals(node: &TestNode, pki: &TestPki) -> [Channel; 3] {
    grant_all_roles(node).await;
    set_up(node).await;
    grant(node, "ann", pb::Role::Trader, Over::AccountId(ANN)).await;
    grant(node, "public", pb::Role::Reader, Over::MarketId(MARKET)).await;
    grant(node, "fees", pb::Role::Reader, Over::MarketId(MARKET)).await;
    grant(node, "fees", pb::Role::Reader, Over::AccountId(FEES)).await;
    ["ann", "public", "fees"].map(|name| channel(pki, name, node))
}

#[tokio::test(flavor = "multi_thread")]
async fn sides_of_a_reported_trade_see_each_other_but_not_each_others_fees() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    let [ann, public, fees] = principals(node, &pki).await;
    let expected = ([Some(ANN), Some(BOB)], [Some(10), None]);

    let sent = command(Body::ReportTrade(report(pb::Side::Buy)));
    let mut commands = pb::command_service_client::CommandServiceClient::new(ann.clone());
    let result = commands.execute(pb::ExecuteRequest { command: Some(sent.clone()) }).await.expect("a response");
    let reported = *result.into_inner().result.and_then(|result| result.report).expect("a report");
    assert_eq!(visible(reported.terms), expected);
    let (scope, report_id) = (pb::CommandScope::Trading.into(), reported.report_id);
    let request = pb::GetCommandResultRequest { scope, account_id: ANN, id: sent.id, consistency: None };
    let result = pb::query_service_client::QueryServiceClient::new(ann.clone()).get_command_result(request).await;
    assert_eq!(result.expect("a response").into_inner().result.and_then(|it| it.report), Some(Box::new(reported)));
    let request = pb::ListTradeReportsRequest { account_id: ANN, ..Default::default() };
    assert_eq!(trading(&ann).list_trade_reports(request).await.expect("a list").into_inner().reports, [reported]);
    let request = pb::GetTradeReportRequest { report_id, consistency: None };
    assert_eq!(trading(&ann).get_trade_report(request).await.expect("a report").into_inner().report, Some(reported));

    let confirm = pb::ConfirmTrade { account_id: BOB, report_id };
    let trade_id = node.accept(command(Body::ConfirmTrade(confirm))).await.trade_id;
    node.accept(command(Body::CancelTrade(pb::CancelTrade { trade_id, allow_overdraft: false }))).await;
    assert_eq!(visible(get_trade(&ann, trade_id).await.expect("a trade").terms), expected);
    let terms = |event| match event {
        Event::TradeReported(it) => Some(visible(it.terms)),
        Event::TradeSettled(it) => Some(visible(it.terms)),
        Event::TradeCancelled(it) => Some(visible(it.trade?.terms)),
        _ => None,
    };
    let streamed: Vec<_> = events(node, &ann).await.into_iter().filter_map(terms).collect();
    assert!(streamed.len() >= 4 && streamed.iter().all(|it| *it == expected), "{streamed:?}");

    let (code, missing) = get_trade(&public, 1).await.expect_err("event 1 is not a trade");
    for other in [&public, &fees] {
        assert_eq!(get_trade(other, trade_id).await, Err((code, missing.replace('1', &trade_id.to_string()))));
        assert_eq!(trading(other).get_trade_report(request).await.expect_err("hidden").code(), Code::NotFound);
        assert_eq!(events(node, other).await.into_iter().find_map(terms), None);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn corrections_tiers_and_auction_rules_reveal_nothing_private() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control(1).await;
    let node = cluster.only();
    let [ann, public, fees] = principals(node, &pki).await;
    let (tier, rates) = (|| "GOLD".to_owned(), Some(pb::FeeRates { maker_fee: 500, taker_fee: 500 }));
    act(
        node,
        Body::SetFeeTier(pb::SetFeeTier { tier: tier(), market_id: MARKET, rates, unit_fees: None, clear: None }),
    )
    .await;
    act(node, Body::AssignFeeTier(pb::AssignFeeTier { account_id: BOB, tier: tier() })).await;
    let rules = Some(pb::AuctionRules { random_end_seconds: 30, ..Default::default() });
    let clear = Some(pb::ClearedSettings { all: true, ..Default::default() });
    act(node, Body::SetAuctionRules(pb::SetAuctionRules { market_id: MARKET, rules, seed: 77, clear })).await;
    node.accept(sell(BOB, 10, 1_000)).await;
    node.accept(buy(ANN, 10, 1_000)).await;
    let trades = node.queries().list_trades(pb::ListTradesRequest { market_id: MARKET, ..Default::default() }).await;
    let trade_id = trades.expect("a list").into_inner().trades[0].trade_id;
    let correct = pb::CorrectTrade { trade_id, price: 2_000, ..Default::default() };
    let correction = node.accept(command(Body::CorrectTrade(correct))).await.trade_id;

    for (reader, is_buyer, streamed_trades) in [(&ann, true, 2), (&public, false, 0), (&fees, false, 2)] {
        let mut trades = Vec::new();
        for event in events(node, reader).await {
            match event {
                Event::TradeSettled(it) => trades.push(it),
                Event::TradeCancelled(it) => trades.extend(it.trade),
                Event::FeeTierSet(_) | Event::FeeTierAssigned(_) => panic!("{event:?} is visible"),
                _ => {}
            }
        }
        let queried = [get_trade(reader, trade_id).await, get_trade(reader, correction).await];
        let queried = queried.map(|trade| trade.expect("a trade"));
        assert_eq!(trades, queried[..streamed_trades]);
        for (trade, fee) in queried.into_iter().zip([10, 20]) {
            assert_eq!(visible(trade.terms), ([is_buyer.then_some(ANN), None], [is_buyer.then_some(fee), None]));
            assert_eq!((trade.buy_order_id != 0, trade.sell_order_id), (is_buyer, 0));
        }
        let tickers = pb::market_data_service_client::MarketDataServiceClient::new(reader.clone())
            .list_tickers(pb::ListTickersRequest::default())
            .await;
        assert_eq!(tickers.expect("a list").into_inner().tickers.len(), usize::from(!is_buyer));
    }
    let without_seed = Event::AuctionRulesSet(pb::SetAuctionRules { market_id: MARKET, rules, seed: 0, clear: None });
    assert!(events(node, &node.channel).await.contains(&without_seed), "not even an administrator sees the seed");
    cluster.stop().await;
}
