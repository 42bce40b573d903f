//! Mass quotes and their protection through the API.

use counterfoil::proto::v1 as pb;
use pb::command::Body;
use pb::trading_service_client::TradingServiceClient;
use tonic::Code;

use super::node::{ANN, BOB, MARKET, TestCluster, USD, command, sell};

fn quote(bid: (u64, u64), ask: (u64, u64)) -> pb::Quote {
    pb::Quote {
        market_id: MARKET,
        bid_quantity: Some(bid.0),
        bid_price: bid.1,
        ask_quantity: Some(ask.0),
        ask_price: ask.1,
    }
}

fn mass_quote(quotes: Vec<pb::Quote>) -> pb::Command {
    command(Body::MassQuote(pb::MassQuote { account_id: ANN, quotes, ..Default::default() }))
}

fn outcomes(result: &pb::CommandResult) -> Vec<(pb::Side, u64, pb::Rejection)> {
    result.quotes.iter().map(|it| (it.side(), it.open, it.rejection())).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn each_side_has_its_own_result_and_a_protection_blocks_the_account() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let limits = pb::SetQuoteProtection {
        account_id: ANN,
        asset_id: USD,
        window_ms: 600_000,
        traded_max: 300,
        ..Default::default()
    };
    node.accept(command(Body::SetQuoteProtection(limits))).await;
    let request = mass_quote(vec![quote((5, 100), (u64::from(u32::MAX), 105))]);
    let first = node.accept(request.clone()).await;
    let expected =
        [(pb::Side::Buy, 5, pb::Rejection::Unspecified), (pb::Side::Sell, 0, pb::Rejection::QuantityAboveMax)];
    assert_eq!((outcomes(&first), first.order), (expected.to_vec(), None));
    assert_eq!(node.accept(request).await, pb::CommandResult { duplicate: true, ..first.clone() });

    let state = async || {
        let request = pb::GetQuotesRequest { account_id: ANN, consistency: None };
        TradingServiceClient::new(node.channel.clone()).get_quotes(request).await.expect("a response").into_inner()
    };
    node.accept(sell(BOB, 2, 100)).await;
    let open = state().await;
    let order_id = first.quotes[0].order_id;
    assert_eq!(
        open.quotes,
        [pb::OpenQuote { market_id: MARKET, side: pb::Side::Buy.into(), price: 100, open: 3, order_id }]
    );
    assert_eq!(open.protections, [pb::QuoteProtection { limits: Some(limits), traded: 200, net: -200 }]);

    node.accept(sell(BOB, 1, 100)).await;
    let blocked = state().await;
    assert_eq!((blocked.quotes.len(), blocked.blocked, blocked.blocked_until), (0, true, 0));
    let refused = node.submit(vec![mass_quote(vec![quote((1, 100), (0, 0))])]).await;
    assert_eq!(refused[0].rejection(), pb::Rejection::QuotingBlocked);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_malformed_mass_quote_is_refused_with_its_field() {
    let cluster = TestCluster::exchange().await;
    let valid = quote((1, 100), (1, 101));
    for (quotes, field) in [
        (Vec::new(), "mass_quote.quotes"),
        (vec![valid; 257], "mass_quote.quotes"),
        (vec![valid; 2], "quotes[1].market_id"),
        (vec![quote((1, 100), (1, 100))], "quotes[0].bid_price"),
        (vec![quote((1, 100), (1, 0))], "quotes[0].ask_price"),
        (vec![pb::Quote { bid_quantity: None, ..valid }], "quotes[0].bid_quantity"),
    ] {
        let request = pb::SubmitRequest { commands: vec![mass_quote(quotes)] };
        let status = cluster.only().commands().submit(request).await.expect_err(field);
        assert!(status.code() == Code::InvalidArgument && status.message().contains(field), "{field}: {status}");
    }
    cluster.stop().await;
}
