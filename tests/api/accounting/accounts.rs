//! Name lookups and lists of named accounts.

use counterfoil::proto::v1 as pb;
use pb::command::Body;

use super::{account_names, accounts_with, books, client, invalid_field, metadata, open, opening, payment};
use crate::api::node::{ANN, BOB, ISSUER, TestCluster, USD, command, transfer};

#[tokio::test(flavor = "multi_thread")]
async fn names_and_numbers_are_translated_in_request_order() {
    let (cluster, [ann, ..]) = books().await;
    let cafe = open(cluster.only(), "café", &[]).await;
    let mut client = client(&cluster.only().channel);
    let request = |names: &[&str], account_ids| {
        let names = names.iter().map(ToString::to_string).collect();
        pb::GetAccountNamesRequest { names, account_ids, consistency: None }
    };
    let found = client.get_account_names(request(&["cafe\u{301}", "shop", "ann"], vec![BOB, ann, 999])).await;
    let found = found.expect("labels").into_inner().accounts;
    let found: Vec<_> = found.iter().map(|it| (it.account_id, it.name.as_str())).collect();
    assert_eq!(found, [(cafe, "café"), (0, "shop"), (ann, "ann"), (BOB, ""), (ann, "ann"), (999, "")]);
    assert_eq!(invalid_field(client.get_account_names(request(&["ann", "a::b"], Vec::new())).await), "names[1]");
    assert_eq!(invalid_field(client.get_account_names(request(&["ann"; 1_001], Vec::new())).await), "names");
    assert_eq!(invalid_field(client.get_account_names(request(&[], vec![1; 1_001])).await), "account_ids");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn accounts_are_listed_by_prefix_type_and_current_metadata() {
    let cluster = TestCluster::exchange().await;
    let (node, gold) = (cluster.only(), [("tier", "gold")]);
    let mut ids = Vec::new();
    for name in ["c:bob", "c-old", "c:ann:cash", "b", "c", "c:ann"] {
        ids.push(open(node, name, &gold).await);
    }
    let describe = async |account_id, r#type: pb::AccountType, entries: &[(&str, &str)]| {
        let (r#type, metadata) = (r#type.into(), metadata(entries));
        node.accept(command(Body::DescribeAccount(pb::DescribeAccount {
            account_id,
            r#type,
            metadata,
            name: String::new(),
        })))
        .await;
    };
    describe(ids[0], pb::AccountType::Revenue, &[]).await;
    describe(ids[2], pb::AccountType::Unspecified, &[("tier", "")]).await;
    describe(ids[4], pb::AccountType::Unspecified, &[("tier", "silver"), ("colour", "gold")]).await;
    describe(ANN, pb::AccountType::Unspecified, &gold).await;

    let names = async |request| account_names(&node.channel, request).await;
    assert_eq!(names(accounts_with("", "")).await, ["b", "c", "c:ann", "c:ann:cash", "c:bob", "c-old"]);
    assert_eq!(names(accounts_with("c:", "")).await, ["c", "c:ann", "c:ann:cash", "c:bob"]);
    assert_eq!(names(accounts_with("c:an", "")).await, [""; 0]);
    let revenue = pb::ListNamedAccountsRequest { r#type: pb::AccountType::Revenue.into(), ..Default::default() };
    assert_eq!(names(revenue).await, ["c:bob"]);
    let liabilities = pb::ListNamedAccountsRequest { r#type: pb::AccountType::Liability.into(), ..Default::default() };
    assert_eq!(names(liabilities).await, ["b", "c", "c:ann", "c:ann:cash", "c-old"]);
    assert_eq!(names(accounts_with("", "gold")).await, ["c-old", "b", "c:ann", "c:bob", "c", ""]);
    assert_eq!(names(accounts_with("c", "gold")).await, ["c:ann", "c:bob", "c"]);
    let tier = |value| pb::ListNamedAccountsRequest { metadata_key: "tier".to_owned(), ..accounts_with("", value) };
    assert_eq!(names(tier("gold")).await, ["c-old", "b", "c:ann", "c:bob", ""]);

    let mut client = client(&node.channel);
    let listed = client.list_named_accounts(accounts_with("b", "")).await.expect("a list").into_inner().accounts;
    assert_eq!(listed[0].balances.iter().map(|it| it.posted).collect::<Vec<_>>(), [1_000]);
    assert_eq!(invalid_field(client.list_named_accounts(tier("")).await), "metadata_value");
    assert_eq!(invalid_field(client.list_named_accounts(accounts_with("::", "")).await), "name_prefix");
    let unknown = pb::ListNamedAccountsRequest { r#type: 9, ..Default::default() };
    assert_eq!(invalid_field(client.list_named_accounts(unknown).await), "type");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_account_is_listed_with_at_most_100_balances() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let account = node.accept(opening("collector", &[])).await.account_id;
    let fund = |asset_id| {
        let (code, kind) = (format!("A{asset_id}"), pb::AssetKind::Currency.into());
        let asset = Body::CreateAsset(pb::CreateAsset { asset_id, code, scale: 2, kind });
        [asset, Body::Transfer(transfer(ISSUER, account, asset_id, 1))].map(command)
    };
    for (assets, is_truncated) in [(100..200, false), (200..201, true)] {
        node.submit(assets.flat_map(fund).collect()).await;
        let listed = client(&node.channel).list_named_accounts(accounts_with("", "")).await;
        let listed = &listed.expect("a list").into_inner().accounts[0];
        assert_eq!((listed.balances.len(), listed.balances_truncated), (100, is_truncated));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn every_page_has_the_balances_as_of_the_first() {
    let cluster = TestCluster::exchange().await;
    let (node, gold) = (cluster.only(), [("tier", "gold")]);
    let ids = [open(node, "a", &gold).await, open(node, "b", &gold).await];
    let mut client = client(&node.channel);
    for request in [accounts_with("", ""), accounts_with("", "gold")] {
        let page = |token| Some(pb::Page { size: 1, token, ..Default::default() });
        let first = pb::ListNamedAccountsRequest { page: page(String::new()), ..request.clone() };
        let first = client.list_named_accounts(first).await.expect("a page").into_inner();
        node.accept(command(Body::Transfer(transfer(ids[0], ids[1], USD, 300)))).await;
        let second = pb::ListNamedAccountsRequest { page: page(first.next_page_token.clone()), ..request };
        let second = client.list_named_accounts(second).await.expect("a page").into_inner();
        let balances = [&first, &second].map(|page| page.accounts[0].balances[0]);
        assert_eq!(balances.iter().map(|it| it.available).sum::<i64>(), 2_000);
        assert_eq!(first.position.map(|it| it.sequence), second.position.map(|it| it.sequence));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_past_balance_has_all_legs_of_a_transaction_or_none() {
    let (cluster, [ann, ..]) = books().await;
    let node = cluster.only();
    let leg =
        |amount| pb::Leg { debit_account_id: ann, credit_account_id: BOB, asset_id: USD, amount, ..Default::default() };
    let result = node.accept(command(Body::Transaction(payment(vec![leg(100), leg(10)], "")))).await;
    let first = result.position.expect("a position").sequence;
    for (at_sequence, posted) in [(first - 1, 1_000), (first, 890)] {
        let request = pb::ListBalancesRequest { account_id: ann, at_sequence, ..Default::default() };
        let balances = node.queries().list_balances(request).await.expect("balances").into_inner().balances;
        assert_eq!(balances[0].posted, posted);
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_description_between_two_pages_repeats_and_omits_no_account() {
    let cluster = TestCluster::exchange().await;
    let node = cluster.only();
    let mut client = client(&node.channel);
    let mut ids = Vec::new();
    for name in ["c:1", "c:2", "c:3", "c:4"] {
        ids.push(open(node, name, &[("region", "eu")]).await);
    }
    let mut list_across = async |mut request: pb::ListNamedAccountsRequest, descending, change: pb::DescribeAccount| {
        request.page = Some(pb::Page { size: 2, descending, ..Default::default() });
        let first = client.list_named_accounts(request.clone()).await?.into_inner();
        for &account_id in &ids {
            node.accept(command(Body::DescribeAccount(pb::DescribeAccount { account_id, ..change.clone() }))).await;
        }
        request.page = Some(pb::Page { size: 10, descending, token: first.next_page_token });
        let rest = client.list_named_accounts(request).await?.into_inner().accounts;
        let accounts = first.accounts.into_iter().chain(rest).filter_map(|row| row.account);
        let mut listed: Vec<u64> = accounts.map(|account| account.account_id).collect();
        listed.sort_unstable();
        Ok::<_, tonic::Status>(listed)
    };
    for (prefix, descending) in [("", false), ("", true), ("c", false), ("c", true)] {
        let phone = pb::DescribeAccount { metadata: metadata(&[("phone", "1")]), ..Default::default() };
        assert_eq!(list_across(accounts_with(prefix, "eu"), descending, phone).await.expect("a list"), ids);
    }
    let moved = pb::DescribeAccount { metadata: metadata(&[("region", "us")]), ..Default::default() };
    list_across(accounts_with("", "eu"), false, moved).await.expect_err("the remaining accounts no longer match");
    let liabilities = pb::ListNamedAccountsRequest { r#type: pb::AccountType::Liability.into(), ..Default::default() };
    let revenue = pb::DescribeAccount { r#type: pb::AccountType::Revenue.into(), ..Default::default() };
    let refusal = list_across(liabilities, false, revenue).await.expect_err("the types have changed");
    assert!(refusal.message().contains("start again"), "{refusal}");
    cluster.stop().await;
}
