//! Invalid input. Each error must name the problem, and the request must have no effect.

use bytes::{Buf, BufMut, Bytes};
use counterfoil::proto::v1 as pb;
use pb::command::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::{Code, Request, Status};
use tonic_types::StatusExt;

use super::node::{ANN, BOB, MARKET, TestCluster, TestNode, USD, account, buy, command, sell, transfer};

/// Returns the reason and the field from an error's details.
fn reason_and_field(status: &Status) -> (String, String) {
    let details = status.get_error_details();
    let reason = details.error_info().map(|info| info.reason.clone()).unwrap_or_default();
    let field = details.bad_request().and_then(|bad| bad.field_violations.first().map(|one| one.field.clone()));
    (reason, field.unwrap_or_default())
}

/// A gRPC codec that passes messages through as raw bytes.
#[derive(Clone, Default)]
struct RawCodec;

impl Codec for RawCodec {
    type Encode = Bytes;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for RawCodec {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, item: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put(item);
        Ok(())
    }
}

impl Decoder for RawCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}

/// Calls a method with raw bytes as the request.
async fn raw(node: &TestNode, method: &'static str, bytes: Bytes) -> Result<Bytes, Status> {
    let mut grpc = tonic::client::Grpc::new(node.channel.clone());
    grpc.ready().await.expect("the channel is ready");
    let path = tonic::codegen::http::uri::PathAndQuery::from_static(method);
    grpc.unary(Request::new(bytes), path, RawCodec).await.map(tonic::Response::into_inner)
}

#[tokio::test(flavor = "multi_thread")]
async fn node_survives_malformed_requests() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut random = counterfoil_rng::Rng::new(1);
    for length in (0..300).step_by(7) {
        let bytes: Vec<u8> = (0..length).map(|_| random.next() as u8).collect();
        for method in [
            "/counterfoil.v1.CommandService/Execute",
            "/counterfoil.v1.CommandService/Submit",
            "/counterfoil.v1.QueryService/ListOrders",
        ] {
            let failure = raw(node, method, Bytes::from(bytes.clone())).await.expect_err("the request is malformed");
            assert_eq!(failure.code(), Code::InvalidArgument, "{failure}");
            assert!(["UNDECODABLE", "MISSING"].contains(&reason_and_field(&failure).0.as_str()), "{failure}");
        }
    }
    let unknown =
        raw(node, "/counterfoil.v1.CommandService/Nothing", Bytes::new()).await.expect_err("the method does not exist");
    assert_eq!(unknown.code(), Code::Unimplemented);
    let huge = raw(node, "/counterfoil.v1.CommandService/Submit", Bytes::from(vec![0; 80 << 20])).await;
    assert_eq!(reason_and_field(&huge.expect_err("the request is too large")).0, "MESSAGE_TOO_LARGE");
    // Two million empty commands fit in 4 MiB, but decoding them would take hundreds of times as much memory.
    let empty = raw(node, "/counterfoil.v1.CommandService/Submit", Bytes::from([10, 0].repeat(2_000_000))).await;
    assert_eq!(reason_and_field(&empty.expect_err("too many commands")).0, "MESSAGE_TOO_LARGE");
    node.accept(buy(BOB, 1, 100)).await;
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bad_command_names_its_field() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut bad = super::node::order(BOB, pb::Side::Buy, 0, 100);
    let commands = vec![buy(BOB, 1, 100), account(77, false), command(Body::NewOrder(bad))];
    let failure = node.commands().submit(pb::SubmitRequest { commands }).await.expect_err("a bad command");
    assert_eq!(failure.code(), Code::InvalidArgument);
    assert_eq!(reason_and_field(&failure), ("OUT_OF_RANGE".to_owned(), "commands[2].new_order.quantity".to_owned()));
    let query = pb::GetAccountRequest { account_id: 77, consistency: None };
    let missing = node.queries().get_account(query).await.expect_err("no command of the batch was applied");
    assert_eq!((missing.code(), reason_and_field(&missing).0.as_str()), (Code::NotFound, "NOT_FOUND"));

    bad.quantity = 1;
    bad.side = 9;
    let command = Some(command(Body::NewOrder(bad)));
    let failure = node.commands().execute(pb::ExecuteRequest { command }).await.expect_err("a bad side");
    assert_eq!(reason_and_field(&failure), ("UNKNOWN_VALUE".to_owned(), "command.new_order.side".to_owned()));
    let failure =
        node.commands().execute(pb::ExecuteRequest { command: None }).await.expect_err("the command is missing");
    assert_eq!(reason_and_field(&failure), ("MISSING".to_owned(), "command".to_owned()));
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_for_another_cluster_is_refused() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let ours = node.status().await.cluster_id;
    for (sent, wanted) in
        [(ours.clone(), None), (ours.to_uppercase(), None), ("12ab".to_owned(), Some("WRONG_CLUSTER"))]
    {
        let transfer_one = command(Body::Transfer(transfer(ANN, BOB, USD, 1)));
        let mut request = Request::new(pb::ExecuteRequest { command: Some(transfer_one) });
        request.metadata_mut().insert("counterfoil-cluster-id", sent.parse().expect("ASCII"));
        let failure = node.commands().execute(request).await.err();
        assert_eq!(failure.as_ref().map(|status| reason_and_field(status).0).as_deref(), wanted);
        assert!(failure.is_none_or(|status| status.code() == Code::FailedPrecondition));
    }
    cluster.stop().await;
}

/// A page token contains a position and identifies its list. A client can forge a token by changing the position.
#[tokio::test(flavor = "multi_thread")]
async fn forged_page_tokens_are_handled_safely() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    for _ in 0..4 {
        node.accept(sell(ANN, 2, 100)).await;
        node.accept(buy(BOB, 1, 100)).await;
    }
    macro_rules! forge {
        ($call:ident, $sequences:expr, $of:expr) => {
            for descending in [false, true] {
                let query = |token| $of(Some(pb::Page { size: 1, token, descending }));
                let first = node.queries().$call(query(String::new())).await.expect("a page").into_inner();
                let token = first.next_page_token;
                assert_eq!(token.len(), 32, "there is a second page");
                for key in [0, u64::MAX, u64::MAX - 1, u64::MAX / 2] {
                    for index in [0, u32::MAX] {
                        let forged = format!("{key:016x}{index:08x}{}", &token[24..]);
                        let response = node.queries().$call(query(forged)).await;
                        if $sequences && key > 0 {
                            let failure = response.expect_err("no such event");
                            let expected = ("SEQUENCE_OUT_OF_RANGE".to_owned(), "page.token".to_owned());
                            assert_eq!((failure.code(), reason_and_field(&failure)), (Code::OutOfRange, expected));
                        } else {
                            response.expect("a page, which may be empty");
                        }
                    }
                }
            }
        };
    }
    forge!(list_trades, true, |page| pb::ListTradesRequest { market_id: MARKET, page, ..Default::default() });
    let orders = |account_id, include_ended| {
        move |page| pb::ListOrdersRequest { account_id, market_id: MARKET, include_ended, page, ..Default::default() }
    };
    forge!(list_orders, true, orders(ANN, true));
    forge!(list_orders, true, orders(ANN, false));
    forge!(list_orders, true, orders(0, false));
    forge!(list_postings, true, |page| pb::ListPostingsRequest { account_id: BOB, page, ..Default::default() });
    forge!(list_transfers, true, |page| pb::ListTransfersRequest { account_id: BOB, page, ..Default::default() });
    forge!(list_accounts, false, |page| pb::ListAccountsRequest { page, ..Default::default() });
    forge!(list_assets, false, |page| pb::ListAssetsRequest { page, ..Default::default() });
    node.accept(buy(BOB, 1, 100)).await;
    cluster.stop().await;
}

/// Tests extreme values in fields that the server uses as a sequence, a time or a size.
#[tokio::test(flavor = "multi_thread")]
async fn extreme_numbers_are_handled() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let stale = || Some(pb::Consistency { level: Some(pb::consistency::Level::Stale(true)) });
    for number in [u64::MAX, u64::MAX - 1, 1 << 63] {
        let query = pb::WatchRequest { from_sequence: number, filter: None };
        assert_eq!(
            node.events().watch(query).await.expect_err("the sequence is in the future").code(),
            Code::OutOfRange
        );
        let query = pb::StreamTradesRequest { market_id: MARKET, from_sequence: number };
        assert_eq!(
            node.market().stream_trades(query).await.expect_err("the sequence is in the future").code(),
            Code::OutOfRange
        );
        let query =
            pb::ListBalancesRequest { account_id: ANN, at_sequence: number, consistency: None, page: None, at_time: 0 };
        assert_eq!(
            node.queries().list_balances(query).await.expect_err("the sequence is in the future").code(),
            Code::OutOfRange
        );
        let query =
            pb::GetOrderRequest { account_id: 0, order: super::node::by_order_id(number), consistency: stale() };
        assert_eq!(node.queries().get_order(query).await.expect_err("no order").code(), Code::NotFound);
        let pending = pb::Transfer { pending: true, expires_at: number, ..transfer(ANN, BOB, USD, 1) };
        node.accept(command(Body::Transfer(pending))).await;
        node.send(command(Body::Transfer(transfer(ANN, BOB, USD, number >> 1)))).await;
    }
    let mut request = Request::new(pb::ExecuteRequest { command: Some(buy(BOB, 1, 100)) });
    request.metadata_mut().insert("grpc-timeout", "99999999H".parse().expect("ASCII"));
    node.commands().execute(request).await.expect("a very long timeout is valid");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn bad_queries_name_their_field() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut queries = node.queries();
    let page = |size, token: &str| Some(pb::Page { size, token: token.to_owned(), descending: false });
    let level = |level| Some(pb::Consistency { level: Some(level) });

    let query = pb::ListAccountsRequest { page: page(1_001, ""), consistency: None };
    let failure = queries.list_accounts(query).await.expect_err("the page is too large");
    assert_eq!(reason_and_field(&failure), ("OUT_OF_RANGE".to_owned(), "page.size".to_owned()));
    let query = pb::ListAccountsRequest { page: page(1, "made up"), consistency: None };
    let failure = queries.list_accounts(query).await.expect_err("the token is invalid");
    assert_eq!(reason_and_field(&failure), ("MALFORMED".to_owned(), "page.token".to_owned()));
    let query = pb::ListAccountsRequest { page: page(1, ""), consistency: None };
    let token = queries.list_accounts(query).await.expect("a page").into_inner().next_page_token;
    let query = pb::ListAssetsRequest { page: page(1, &token), consistency: None };
    let failure = queries.list_assets(query).await.expect_err("another list's token");
    assert_eq!(reason_and_field(&failure), ("NOT_ALLOWED_HERE".to_owned(), "page.token".to_owned()));

    let failure = queries
        .list_orders(pb::ListOrdersRequest::default())
        .await
        .expect_err("neither an account nor a market is given");
    assert_eq!(reason_and_field(&failure), ("MISSING".to_owned(), "account_id".to_owned()));
    let query = pb::ListOrdersRequest { market_id: MARKET, include_ended: true, ..Default::default() };
    let failure = queries.list_orders(query).await.expect_err("ended orders require an account");
    assert_eq!(reason_and_field(&failure).1, "account_id");
    let failure = queries
        .list_trades(pb::ListTradesRequest::default())
        .await
        .expect_err("neither an account nor a market is given");
    assert_eq!(reason_and_field(&failure).1, "account_id");
    let failure = queries.get_asset(pb::GetAssetRequest::default()).await.expect_err("no key");
    assert_eq!(reason_and_field(&failure), ("MISSING".to_owned(), "key".to_owned()));

    let query =
        pb::ListBalancesRequest { account_id: ANN, at_sequence: 1 << 40, consistency: None, page: None, at_time: 0 };
    let failure = queries.list_balances(query).await.expect_err("the sequence is in the future");
    assert_eq!(failure.code(), Code::OutOfRange);
    assert_eq!(reason_and_field(&failure), ("SEQUENCE_OUT_OF_RANGE".to_owned(), "at_sequence".to_owned()));
    let consistency = level(pb::consistency::Level::Stale(false));
    let failure = queries
        .get_account(pb::GetAccountRequest { account_id: ANN, consistency })
        .await
        .expect_err("stale must be true");
    assert_eq!(reason_and_field(&failure).1, "consistency.stale");
    let watched = node.events().watch(pb::WatchRequest { from_sequence: 1 << 40, filter: None }).await;
    assert_eq!(watched.expect_err("the sequence is in the future").code(), Code::OutOfRange);
    let unknown = node.market().get_book(pb::GetBookRequest { market_id: 9, ..Default::default() }).await;
    assert_eq!(unknown.expect_err("no such market").code(), Code::NotFound);
    let deep = pb::GetBookRequest { market_id: MARKET, depth: 1_001, ..Default::default() };
    assert_eq!(reason_and_field(&node.market().get_book(deep).await.expect_err("the depth is too large")).1, "depth");
    cluster.stop().await;
}
