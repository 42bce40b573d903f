//! Roles over name prefixes, and what the parties to a transaction may do and see.

use std::time::Duration;

use counterfoil::core::rules::LEVEL_NEWEST;
use counterfoil::proto::v1 as pb;
use futures::future::join_all;
use pb::Role::{Operator, Reader, Trader};
use pb::access_service_client::AccessServiceClient;
use pb::command::Body;
use pb::command_service_client::CommandServiceClient;
use pb::query_service_client::QueryServiceClient;
use pb::right::Over;
use tonic::transport::Channel;
use tonic::{Code, Status};

use super::stream_equals_queries::watch;
use super::{channel, grant, grant_all_roles, grant_prefix};
use crate::api::accounting::{account_names, accounts_with, by_reference, capture, client, get_transaction};
use crate::api::accounting::{hold, open, opening, payment, search};
use crate::api::certificates::TestPki;
use crate::api::node::{AAPL, BOB, TestCluster, TestNode, USD, command, set_up};
use crate::api::partition::{RaftProxies, slow_elections};
use crate::api::production::{GLUE, PLANT, SHELF, WHEEL, stock};
use crate::support::books::{keyed, leg};

async fn start(pki: &TestPki) -> TestCluster {
    let cluster = pki.with_access_control(1).await;
    grant_all_roles(cluster.only()).await;
    set_up(cluster.only()).await;
    cluster
}

async fn send(channel: &Channel, command: pb::Command) -> Result<pb::CommandResult, Status> {
    let response =
        CommandServiceClient::new(channel.clone()).execute(pb::ExecuteRequest { command: Some(command) }).await;
    Ok(response?.into_inner().result.expect("a result"))
}

async fn is_allowed(channel: &Channel, command: pb::Command) -> bool {
    let rejection = send(channel, command).await.expect("a result").rejection();
    assert!(matches!(rejection, pb::Rejection::Unspecified | pb::Rejection::NotAllowed), "{rejection:?}");
    rejection == pb::Rejection::Unspecified
}

async fn whoami(channel: &Channel) -> pb::GetCallerResponse {
    AccessServiceClient::new(channel.clone()).get_caller(pb::GetCallerRequest {}).await.expect("a caller").into_inner()
}

#[tokio::test(flavor = "multi_thread")]
async fn lists_contain_exactly_the_accounts_that_roles_cover() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    let mut ids = Vec::new();
    for name in ["t:2", "t-x", "u:1", "t:1:a", "v", "v:1", "t:1", "w:1"] {
        ids.push(open(node, name, &[("tier", "gold")]).await);
    }
    for (principal, role, prefix) in
        [("ann", Reader, "t"), ("ann", Reader, "t:1"), ("desk", Reader, "u"), ("desk", Trader, "w")]
    {
        grant_prefix(node, principal, role, prefix).await;
    }
    let desk = whoami(&channel(&pki, "desk", node)).await.principal_id;
    for over in [Over::SameAsPrincipalId(desk), Over::AccountId(ids[4]), Over::AccountId(ids[0]), Over::AccountId(BOB)]
    {
        grant(node, "ann", Reader, over).await;
    }
    let ann = channel(&pki, "ann", node);
    let all =
        listed!(QueryServiceClient::new(ann.clone()), list_accounts, accounts, pb::ListAccountsRequest::default());
    assert_eq!(all.iter().map(|it| it.name.as_str()).collect::<Vec<_>>(), ["", "t:2", "v", "t:1", "t:1:a", "u:1"]);
    assert_eq!(account_names(&ann, accounts_with("", "")).await, ["t:1", "t:1:a", "t:2", "u:1", "v"]);
    assert_eq!(account_names(&ann, accounts_with("t:1", "")).await, ["t:1", "t:1:a"]);
    assert_eq!(account_names(&ann, accounts_with("w", "")).await, [""; 0]);
    assert_eq!(account_names(&ann, accounts_with("", "gold")).await, ["t:2", "u:1", "t:1:a", "v", "t:1"]);

    let caller = whoami(&ann).await;
    assert_eq!(caller.prefixes.iter().map(|it| it.name_prefix.as_str()).collect::<Vec<_>>(), ["t", "t:1", "u"]);
    let reads = ["t", "t:9", "u:1", "t-x", "w:1", ""].map(|name| caller.may_account(Reader, 0, name));
    assert_eq!(reads, [true, true, true, false, false, false]);
    assert!(caller.may_account(Reader, BOB, "") && !caller.may_account(Trader, ids[0], "t:2"));

    // A page token that points to an account that the caller may not read fails in the same way as one that points to
    // no account.
    let request = |token| pb::ListNamedAccountsRequest {
        page: Some(pb::Page { size: 1, token, descending: false }),
        ..Default::default()
    };
    let token =
        client(&ann).list_named_accounts(request(String::new())).await.expect("a page").into_inner().next_page_token;
    let after = async |id: u64| {
        let failure = client(&ann).list_named_accounts(request(format!("{id:016x}{}", &token[16..]))).await;
        failure.expect_err("an invalid token").message().to_owned()
    };
    assert_eq!(after(ids[1]).await, after(999).await);

    let labels = async |channel: &Channel| {
        let request = pb::GetAccountNamesRequest {
            names: vec!["t:2".into(), "t-x".into()],
            account_ids: ids[..2].to_vec(),
            consistency: None,
        };
        let labels = client(channel).get_account_names(request).await.expect("labels").into_inner().accounts;
        ([labels[0].account_id, labels[1].account_id], [labels[2].name.clone(), labels[3].name.clone()])
    };
    assert_eq!(labels(&ann).await, ([ids[0], 0], ["t:2".to_owned(), String::new()]));
    assert_eq!(
        labels(&channel(&pki, "desk", node)).await,
        ([ids[0], ids[1]], [String::new(), String::new()]),
        "a trader"
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_of_a_large_subtree_skips_hidden_accounts() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    // The subtree is too large to be searched in the live state.
    node.submit((0..5_001).map(|number| opening(&format!("t:{number}"), &[])).collect()).await;
    let gold = ["x:1", "t:a", "x:2", "x:3", "x:4", "t:b", "t:c", "x:5"];
    node.submit(gold.map(|name| opening(name, &[("tier", "gold")])).to_vec()).await;
    grant_prefix(node, "ann", Reader, "t").await;
    let ann = channel(&pki, "ann", node);
    assert_eq!(account_names(&ann, accounts_with("", "gold")).await, ["t:a", "t:b", "t:c"]);
    let page = Some(pb::Page { size: 3, ..Default::default() });
    let whole =
        client(&ann).list_named_accounts(pb::ListNamedAccountsRequest { page, ..accounts_with("", "gold") }).await;
    assert_eq!(whole.expect("a page").into_inner().next_page_token, "", "a token would reveal the hidden match");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn parties_change_and_see_only_their_legs() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    for name in ["ann", "shop", "fees", "eve"] {
        open(node, &format!("{name}:cash"), &[]).await;
        grant_prefix(node, name, Trader, name).await;
    }
    let [ann, shop, fees, eve] = ["ann", "shop", "fees", "eve"].map(|name| channel(&pki, name, node));
    let legs = || vec![leg("ann:cash", "shop:cash", USD, 100), leg("shop:cash", "fees:cash", USD, 10)];
    assert!(!is_allowed(&ann, hold("ann/both", legs(), "order-7")).await, "Ann may not spend the shop's money");
    let absent = get_transaction(&eve, "auth").await.expect_err("it does not exist yet");
    node.accept(hold("auth", legs(), "order-7")).await;
    let hidden = get_transaction(&eve, "auth").await.expect_err("Eve is not a party");
    assert_eq!((hidden.code(), hidden.message()), (Code::NotFound, absent.message()));

    let more = pb::IncreaseTransaction { transaction_id: "auth".into(), amounts: vec![1, 0], ..Default::default() };
    assert!(!is_allowed(&shop, command(Body::IncreaseTransaction(more))).await, "a payee may not increase a hold");
    assert!(!is_allowed(&ann, capture("ann/parcel", "auth", &[50, 5], "")).await, "Ann is not a party to the fee");
    assert!(is_allowed(&shop, capture("shop/parcel", "auth", &[50, 5], "")).await);
    let refund = |amounts| {
        let original_id = "auth".into();
        command(Body::ReverseTransaction(Box::new(pb::ReverseTransaction {
            original_id,
            amounts,
            ..Default::default()
        })))
    };
    assert!(!is_allowed(&shop, refund(vec![5, 1])).await && !is_allowed(&ann, refund(vec![5, 0])).await);
    assert!(is_allowed(&shop, refund(vec![5, 0])).await);

    for (party, numbers, captured) in [(&ann, &[1][..], &[50][..]), (&shop, &[1, 2], &[50, 5]), (&fees, &[2], &[5])] {
        let found = get_transaction(party, "auth").await.expect("found");
        let details = found.transaction.expect("details");
        assert_eq!(details.legs.iter().map(|leg| leg.leg).collect::<Vec<_>>(), numbers);
        assert_eq!((details.legs_hidden, &found.changes[0].amounts[..]), (numbers.len() < 2, captured));
        assert_eq!(search(party, by_reference("order-7", "shop")).await, ["auth"]);
    }
    assert_eq!(search(&ann, by_reference("order-7", "fees")).await, [""; 0], "a hidden leg does not match");
    assert_eq!(search(&eve, by_reference("order-7", "")).await, [""; 0]);

    let result = async |channel: &Channel| {
        let (scope, id) = (pb::CommandScope::Transfer.into(), "shop/parcel".into());
        let request = pb::GetCommandResultRequest { scope, id, ..Default::default() };
        QueryServiceClient::new(channel.clone()).get_command_result(request).await.map(tonic::Response::into_inner)
    };
    assert_eq!(result(&shop).await.expect("the sender's result").result.expect("a result").balances.len(), 1);
    assert_eq!(result(&ann).await.expect_err("Ann did not send it").message(), "no such command: shop/parcel");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_of_a_prefix_opens_accounts_only_below_it() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    grant_prefix(node, "ann", Operator, "t").await;
    grant(node, "ann", Operator, Over::AccountId(BOB)).await;
    let ann = channel(&pki, "ann", node);
    for (name, account_id, expected) in [("t:bank", 0, true), ("t-x", 0, false), ("t:chosen", 77, false)] {
        let open = pb::OpenAccount { name: name.to_owned(), account_id, issuer: true, ..Default::default() };
        assert_eq!(is_allowed(&ann, command(Body::OpenAccount(open))).await, expected, "{name}");
    }
    for (name, expected) in [("u:bob", false), ("t:bob", true)] {
        let describe = pb::DescribeAccount { account_id: BOB, name: name.to_owned(), ..Default::default() };
        assert_eq!(is_allowed(&ann, command(Body::DescribeAccount(describe))).await, expected, "{name}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_write_off_that_voids_a_transaction_hides_its_key_from_the_payee() {
    let pki = TestPki::new();
    let cluster = start(&pki).await;
    let node = cluster.only();
    stock(node).await;
    open(node, "buyer", &[]).await;
    grant_prefix(node, "buyer", Reader, "buyer").await;
    grant(node, "planner", Reader, Over::PlantId(PLANT)).await;
    node.accept(hold("wheels", vec![pb::Leg { debit_account_id: SHELF, ..leg("", "buyer", WHEEL, 40) }], "")).await;
    let count =
        pb::CountStock { location_id: SHELF, asset_id: WHEEL, reason: "COUNT".to_owned(), ..Default::default() };
    node.accept(keyed("stocktaking", Body::CountStock(count))).await;
    // This command belongs to no plant.
    let lot =
        pb::SetLot { asset_id: GLUE, lot: "G-1".to_owned(), change: Some(pb::set_lot::Change::ExpiresDay(99_999)) };
    node.accept(keyed("best before", Body::SetLot(lot))).await;

    let (buyer, last) = (channel(&pki, "buyer", node), node.status().await.sequence);
    for (reader, key) in [(&buyer, ""), (&node.channel, "stocktaking")] {
        let change = get_transaction(reader, "wheels").await.expect("found").changes.remove(0);
        assert_eq!(
            (change.change(), &*change.key, change.command_id.is_empty()),
            (pb::LegChange::Voided, key, key.is_empty())
        );
    }
    for (reader, expected) in [(buyer, "wheels"), (channel(&pki, "planner", node), "stocktaking")] {
        let events = watch(&reader, None, last).await.into_iter().flat_map(|record| record.events);
        let keys =
            events.filter_map(
                |event| if let Some(pb::event::Body::Annotated(it)) = event.body { Some(it.key) } else { None },
            );
        assert_eq!(keys.collect::<Vec<_>>(), [expected]);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn each_leg_counts_toward_the_rate_limit() {
    let pki = TestPki::new();
    let cluster = pki.with_access_control_and(1, |config| config.server.principal_commands_per_second = 10).await;
    let node = cluster.only();
    grant_all_roles(node).await;
    for name in ["setup", "payer", "payee"] {
        grant(node, name, if name == "setup" { Operator } else { Trader }, Over::Everything(true)).await;
    }
    let asset =
        pb::CreateAsset { asset_id: AAPL, code: "AAPL".to_owned(), scale: 0, kind: pb::AssetKind::Security.into() };
    for command in [command(Body::CreateAsset(asset)), opening("a", &[]), opening("b", &[])] {
        assert!(is_allowed(&channel(&pki, "setup", node), command).await);
    }
    let large =
        [("payer", hold("auth", vec![leg("a", "b", AAPL, 0); 100], "")), ("payee", capture("parcel", "auth", &[], ""))];
    for (name, large) in large {
        let sender = channel(&pki, name, node);
        assert!(is_allowed(&sender, large).await);
        let next = send(&sender, command(Body::Transaction(payment(vec![leg("a", "b", AAPL, 0)], "")))).await;
        assert_eq!(next.expect_err("10 seconds of quota are used").code(), Code::ResourceExhausted, "{name}");
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lagging_follower_serves_a_new_account_to_the_reader_of_its_prefix() {
    let (pki, proxies) = (TestPki::new(), RaftProxies::default());
    let cluster = pki.with_access_control_and(3, |config| {
        proxies.intercept(config);
        slow_elections(config);
    });
    let cluster = cluster.await;
    join_all(cluster.nodes.iter().map(TestNode::wait_until_serving)).await;
    let leading = cluster.leader().await;
    let (leader, lagging) = (&cluster.nodes[leading], (leading + 1) % 3);
    grant_all_roles(leader).await;
    set_up(leader).await;
    grant_prefix(leader, "ann", Reader, "t").await;
    let ann = channel(&pki, "ann", &cluster.nodes[lagging]);
    assert_eq!(account_names(&ann, accounts_with("", "")).await, [""; 0]);

    proxies.hold(lagging, true);
    let (own, other) = (open(leader, "t:new", &[]).await, open(leader, "u:new", &[]).await);
    let read = async |account_id| {
        super::lagging::settled(async || {
            let request = pb::GetAccountRequest { account_id, consistency: None };
            QueryServiceClient::new(ann.clone()).get_account(request).await.map(drop)
        })
        .await
    };
    let release = async {
        tokio::time::sleep(Duration::from_millis(100)).await;
        proxies.hold(lagging, false);
    };
    let (own, other, ()) = tokio::join!(read(own), read(other), release);
    assert_eq!((own, other), (Ok(()), Err(Code::PermissionDenied)));
    assert_eq!(account_names(&ann, accounts_with("", "")).await, ["t:new"]);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_operator_from_level_3_grants_credit_only_while_the_cluster_is_held_at_level_5() {
    let pki = TestPki::new();
    let mut cluster = pki.with_access_control_and(1, |config| config.raft.level_known = 3).await;
    grant_all_roles(cluster.only()).await;
    set_up(cluster.only()).await;
    grant_prefix(cluster.only(), "desk", Operator, "t").await;
    let desk = whoami(&channel(&pki, "desk", cluster.only())).await;
    grant(cluster.only(), "ann", Operator, Over::SameAsPrincipalId(desk.principal_id)).await;
    assert_eq!(desk.grandfathered_rights, []);

    cluster.stop_node(0).await;
    cluster.start_node(0, |config| (config.raft.level_known, config.cluster.hold_level) = (LEVEL_NEWEST, 5)).await;
    cluster.wait_for_level(5).await;
    let node = cluster.only();
    grant(node, "bob", Operator, Over::SameAsPrincipalId(desk.principal_id)).await;
    let account_id = open(node, "t:1", &[]).await;
    let credit = |credit_limit| {
        let terms = pb::SetAccountAsset { account_id, asset_id: USD, credit_limit, ..Default::default() };
        command(Body::SetAccountAsset(terms))
    };
    for (name, limit, is_grandfathered) in [("desk", 1, true), ("ann", 2, true), ("bob", 3, false)] {
        let channel = channel(&pki, name, node);
        assert_eq!(whoami(&channel).await.grandfathered_rights.contains(&desk.rights[0]), is_grandfathered, "{name}");
        assert_eq!(is_allowed(&channel, credit(limit)).await, is_grandfathered, "{name}");
    }
    let mut access = AccessServiceClient::new(node.channel.clone());
    let principals =
        access.list_principals(pb::ListPrincipalsRequest::default()).await.unwrap().into_inner().principals;
    assert_eq!(principals.iter().find(|it| it.name == "desk").unwrap().grandfathered_rights, desk.rights);

    cluster.upgrade().await;
    for name in ["desk", "ann"] {
        let channel = channel(&pki, name, cluster.only());
        assert_eq!(whoami(&channel).await.grandfathered_rights, []);
        assert!(!is_allowed(&channel, credit(4)).await, "{name}");
    }
    cluster.stop().await;
}
