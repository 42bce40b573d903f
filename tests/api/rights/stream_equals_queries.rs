//! A property of redaction: for random histories and roles, a principal's streams show what its queries show, and
//! nothing else.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use counterfoil::proto::v1 as pb;
use pb::event::Body;
use pb::market_data_service_client::MarketDataServiceClient;
use pb::production_service_client::ProductionServiceClient;
use pb::query_service_client::QueryServiceClient;
use pb::right::Over;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::random_history::{ACCOUNTS, History, LOCATIONS, MARKETS, PLANTS, Principal, REFERENCE, generate};
use crate::api::accounting;
use crate::api::certificates::TestPki;
use crate::api::node::{AAPL, ISSUER, MARKET, TIMEOUT};
use crate::api::production::{CART, GLUE, SUPPLIER, WORKS};

/// Each seed costs a few seconds. Add more to search for a counterexample.
const SEEDS: [u64; 1] = [1];

/// The events that the histories must contain for the test to be meaningful.
const COVERED: [&str; 13] = [
    "LegChanged",
    "LegReversed",
    "Annotated",
    "Rejected",
    "PendingPosted",
    "PendingVoided",
    "PendingExpired",
    "TransferReversed",
    "Trade",
    "WorkOrderCompleted",
    "LotsMoved",
    "PlanLinesSet",
    "DemandDelivered",
];

#[tokio::test(flavor = "multi_thread")]
async fn streams_show_exactly_what_queries_show() {
    let mut kinds = BTreeSet::<String>::new();
    for seed in SEEDS {
        let pki = TestPki::new();
        let cluster = pki.with_access_control(1).await;
        let history = generate(cluster.only(), &pki, seed).await;
        let all = watch(&cluster.only().channel, None, history.last).await;
        kinds.extend(bodies(&all).filter_map(|body| Some(format!("{body:?}").split_once('(')?.0.to_owned())));
        let check = async |principal: &Principal| {
            let records = watch(&principal.channel, None, history.last).await;
            let context = format!("seed {seed}, roles on {:?}", principal.scopes);
            let view = View { principal, history: &history, all: &all, records, context };
            view.check_postings().await;
            view.check_transfers().await;
            view.check_transactions().await;
            view.check_keys();
            view.check_trading().await;
            view.check_production().await;
            view.check_lots().await;
            view.check_filters().await;
        };
        futures::future::join_all(history.principals.iter().map(|principal| Box::pin(check(principal)))).await;
        cluster.stop().await;
    }
    assert_eq!(COVERED.iter().find(|kind| !kinds.contains(**kind)), None, "the histories have only {kinds:?}");
}

/// Returns the records of a stream, from the first event up to `last`.
pub async fn watch(channel: &Channel, filter: Option<pb::EventFilter>, last: u64) -> Vec<pb::Record> {
    let mut client = pb::event_service_client::EventServiceClient::new(channel.clone());
    let mut stream = client.watch(pb::WatchRequest { from_sequence: 1, filter }).await.expect("a stream").into_inner();
    let mut records = Vec::new();
    loop {
        let response = tokio::time::timeout(TIMEOUT, stream.message()).await.expect("the stream reports its progress");
        let response = response.expect("no error").expect("the stream continues");
        records.extend(response.records);
        if response.through_sequence >= last {
            return records;
        }
    }
}

fn events(records: &[pb::Record]) -> impl Iterator<Item = (&pb::Record, &pb::Event)> {
    records.iter().flat_map(|record| record.events.iter().map(move |event| (record, event)))
}

fn bodies(records: &[pb::Record]) -> impl Iterator<Item = &Body> {
    events(records).map(|(_, event)| event.body.as_ref().expect("every event has a body"))
}

/// Returns the text key in a record's annotations, or empty text.
fn text_key(record: &pb::Record) -> &str {
    match record.events.last().and_then(|event| event.body.as_ref()) {
        Some(Body::Annotated(annotations)) => &annotations.key,
        _ => "",
    }
}

/// Returns the response, or an empty one if the caller may not read the data.
fn or_empty<T: Default>(response: Result<Response<T>, Status>) -> T {
    match response {
        Ok(response) => response.into_inner(),
        Err(status) if matches!(status.code(), Code::PermissionDenied | Code::NotFound) => T::default(),
        Err(status) => panic!("{status}"),
    }
}

/// Returns a page request that is large enough for any list in these histories.
fn page() -> Option<pb::Page> {
    Some(pb::Page { size: 1_000, ..Default::default() })
}

/// One principal's stream, next to the unredacted stream.
struct View<'a> {
    principal: &'a Principal,
    history: &'a History,
    all: &'a [pb::Record],
    records: Vec<pb::Record>,
    context: String,
}

impl View<'_> {
    fn queries(&self) -> QueryServiceClient<Channel> {
        QueryServiceClient::new(self.principal.channel.clone())
    }

    fn production(&self) -> ProductionServiceClient<Channel> {
        ProductionServiceClient::new(self.principal.channel.clone())
    }

    fn reads(&self, account: u64) -> bool {
        self.principal.scopes.contains(&Over::AccountId(account))
    }

    fn reads_location(&self, account: u64) -> bool {
        let plant = LOCATIONS.iter().find(|(location, _)| *location == account);
        self.reads(account) || plant.is_some_and(|(_, plant)| self.principal.scopes.contains(&Over::PlantId(*plant)))
    }

    fn unredacted(&self, sequence: u64) -> &Body {
        let (_, event) = events(self.all).find(|(_, event)| event.sequence == sequence).expect("the event exists");
        event.body.as_ref().expect("a body")
    }

    async fn statement(&self, account_id: u64) -> Vec<pb::PostingEntry> {
        let request = pb::ListPostingsRequest { account_id, page: page(), ..Default::default() };
        or_empty(self.queries().list_postings(request).await).postings
    }

    async fn check_postings(&self) {
        let entries = |records: &[pb::Record], account| {
            let mut entries = Vec::new();
            for (record, event) in events(records) {
                entries.extend(event.postings.iter().filter(|it| it.account_id == account).map(|posting| {
                    let origin = (record.command_id.clone(), record.principal_id);
                    (event.sequence, *posting, origin, record.command_id_hidden, record.principal_hidden)
                }));
            }
            entries
        };
        for account in ACCOUNTS {
            let statement = self.statement(account).await;
            let listed = statement.iter().map(|it| {
                let origin = (it.command_id.clone(), it.principal_id);
                (it.sequence, it.posting.expect("a posting"), origin, it.command_id_hidden, it.principal_hidden)
            });
            let (streamed, all) = (entries(&self.records, account), entries(self.all, account));
            assert_eq!(streamed, listed.collect::<Vec<_>>(), "account {account}, {}", self.context);
            assert_eq!(streamed.len(), if self.reads(account) { all.len() } else { 0 }, "{}", self.context);
            for (entry, (_, posting, (command_id, principal_id), ..)) in statement.iter().zip(all) {
                let context = format!("{entry:?}, {}", self.context);
                assert_eq!(entry.posting, Some(posting), "{context}");
                let command_id = if entry.command_id_hidden { Bytes::new() } else { command_id };
                assert_eq!(entry.command_id, command_id, "{context}");
                let record = self.records.iter().find(|it| it.events.iter().any(|it| it.sequence == entry.sequence));
                assert_eq!(entry.command_key, text_key(record.expect("a streamed record")), "{context}");
                assert_eq!(entry.principal_id, if entry.principal_hidden { 0 } else { principal_id }, "{context}");
                if let Body::Trade(trade) = self.unredacted(entry.sequence) {
                    assert!(entry.counterparty_ids.iter().all(|id| self.reads(*id)), "{context}");
                    assert_eq!(entry.command_id_hidden, !self.reads(trade.taker_account_id), "{context}");
                    let has_other = !self.reads(trade.maker_account_id) || !self.reads(trade.taker_account_id);
                    let is_party = [trade.maker_account_id, trade.taker_account_id].contains(&account);
                    assert!(entry.counterparties_hidden || !has_other || !is_party, "{context}");
                }
            }
        }
    }

    async fn check_transfers(&self) {
        use pb::TransferState as State;
        let mut streamed: BTreeMap<Bytes, (Option<pb::Transfer>, State)> = BTreeMap::new();
        for (record, event) in events(&self.records) {
            let (id, transfer, state) = match event.body.as_ref().expect("a body") {
                Body::Transferred(it) => {
                    let is_pending = it.transfer.as_ref().is_some_and(|it| it.pending);
                    (&it.transfer_id, it.transfer.clone(), if is_pending { State::Pending } else { State::Posted })
                }
                Body::PendingPosted(it) => (&it.transfer_id, None, State::Posted),
                Body::PendingVoided(it) => (&it.transfer_id, None, State::Voided),
                Body::PendingExpired(it) => (&it.transfer_id, None, State::Expired),
                // A denied command does not use up its id, so it cannot be looked up.
                Body::Rejected(rejection) if *rejection == pb::Rejection::NotAllowed as i32 => continue,
                Body::Rejected(_) if self.history.transfers.contains(&record.command_id) => {
                    (&record.command_id, None, State::Rejected)
                }
                _ => continue,
            };
            streamed.entry(id.clone()).or_insert((transfer, state)).1 = state;
        }
        let mut found = BTreeMap::new();
        for id in self.history.transfers.iter().chain(streamed.keys()).collect::<BTreeSet<_>>() {
            let request = pb::GetTransferRequest { transfer_id: id.clone(), consistency: None };
            let response = or_empty(self.queries().get_transfer(request).await);
            if response.sequence != 0 && response.rejection() != pb::Rejection::NotAllowed {
                found.insert(id.clone(), (response.transfer.clone(), response.state()));
            }
        }
        assert_eq!(streamed, found, "{}", self.context);
        for transfer in found.values().filter_map(|(transfer, _)| transfer.as_ref()) {
            assert!(self.reads(transfer.debit_account_id) || self.reads(transfer.credit_account_id), "{transfer:?}");
        }
        for account_id in ACCOUNTS.into_iter().filter(|id| self.reads(*id)) {
            let request = pb::ListTransfersRequest { account_id, page: page(), ..Default::default() };
            let listed = or_empty(self.queries().list_transfers(request).await).transfers;
            let mut on_statement = BTreeSet::new();
            for entry in self.statement(account_id).await.into_iter().filter(|it| !it.transfer_id.is_empty()) {
                let transfer = found[&entry.transfer_id].0.as_ref().expect("an accepted transfer");
                let other = transfer.debit_account_id + transfer.credit_account_id - account_id;
                let expected = if entry.posting.is_some_and(|it| it.amount != 0) { vec![other] } else { Vec::new() };
                assert_eq!((entry.counterparty_ids, entry.counterparties_hidden), (expected, false), "{transfer:?}");
                on_statement.insert(entry.transfer_id);
            }
            let listed: BTreeSet<Bytes> = listed.into_iter().map(|it| it.transfer_id).collect();
            assert_eq!(on_statement, listed, "account {account_id}, {}", self.context);
        }
    }

    /// Checks that a command's text key is visible exactly if its id is.
    fn check_keys(&self) {
        for record in &self.records {
            let whole = self.all.iter().find(|it| it.events.iter().any(|it| it.sequence == record.events[0].sequence));
            let expected = if record.command_id_hidden { "" } else { text_key(whole.expect("the record exists")) };
            assert_eq!(text_key(record), expected, "{record:?}, {}", self.context);
        }
    }

    async fn check_transactions(&self) {
        // The debit and credit accounts and the posted, held and reversed amounts, by transaction and leg.
        let mut streamed = BTreeMap::<(Bytes, u32), [u64; 5]>::new();
        for body in bodies(&self.records) {
            match body {
                Body::LegChanged(it) => {
                    assert!(self.reads(it.debit_account_id) || self.reads(it.credit_account_id), "{it:?}");
                    let leg = streamed.entry((it.transaction_id.clone(), it.leg)).or_default();
                    *leg = [it.debit_account_id, it.credit_account_id, it.posted, it.held, leg[4]];
                }
                Body::LegReversed(it) => streamed.entry((it.original_id.clone(), it.leg)).or_default()[4] = it.reversed,
                _ => {}
            }
        }
        let (mut client, mut found) = (accounting::client(&self.principal.channel), Vec::new());
        for id in &self.history.transactions {
            let request = pb::GetTransactionRequest { transaction_id: id.clone(), ..Default::default() };
            found.extend(or_empty(client.get_transaction(request).await).transaction);
        }
        let request = pb::ListTransactionsRequest { page: page(), ..accounting::by_reference(REFERENCE, "") };
        assert_eq!(or_empty(client.list_transactions(request).await).transactions, found, "{}", self.context);
        let row = |id: &Bytes, it: &pb::LegState| {
            ((id.clone(), it.leg), [it.debit_account_id, it.credit_account_id, it.posted, it.held, it.reversed])
        };
        let legs = found.iter().flat_map(|it| it.legs.iter().map(move |leg| row(&it.transaction_id, leg)));
        assert_eq!(streamed, legs.collect::<BTreeMap<_, _>>(), "{}", self.context);
        let mut held = BTreeMap::new();
        for account_id in ACCOUNTS.into_iter().filter(|id| self.reads(*id)) {
            let request = pb::ListHoldsRequest { account_id, page: page(), ..Default::default() };
            let holds = or_empty(client.list_holds(request).await).holds;
            let legs = holds.iter().filter(|it| it.transfer_id.is_empty());
            held.extend(legs.map(|it| row(&it.transaction_id, it.leg.as_ref().expect("a leg"))));
        }
        streamed.retain(|_, leg| leg[3] > 0);
        assert_eq!(streamed, held, "{}", self.context);
    }

    async fn check_trading(&self) {
        let (mut orders, mut trades) = (BTreeSet::<u64>::new(), BTreeMap::<u64, pb::Trade>::new());
        for account_id in ACCOUNTS {
            let request = pb::ListOrdersRequest { account_id, include_ended: true, page: page(), ..Default::default() };
            orders.extend(or_empty(self.queries().list_orders(request).await).orders.iter().map(|it| it.order_id));
            let request = pb::ListTradesRequest { account_id, page: page(), ..Default::default() };
            let listed = or_empty(self.queries().list_trades(request).await).trades;
            trades.extend(listed.into_iter().map(|trade| (trade.trade_id, trade)));
        }
        let accepted = events(&self.records).filter(|(_, it)| matches!(it.body, Some(Body::OrderAccepted(_))));
        assert_eq!(accepted.map(|(_, it)| it.sequence).collect::<BTreeSet<_>>(), orders, "{}", self.context);
        let mut market_data = BTreeMap::<u64, pb::Trade>::new();
        for market_id in MARKETS {
            let request = pb::ListTradesRequest { market_id, page: page(), ..Default::default() };
            let listed = or_empty(self.queries().list_trades(request).await).trades;
            if !listed.is_empty() {
                assert_eq!(self.stream_trades(market_id, listed.len()).await, listed, "{}", self.context);
            }
            market_data.extend(listed.into_iter().map(|trade| (trade.trade_id, trade)));
        }
        for trade in trades.values().chain(market_data.values()) {
            let Body::Trade(whole) = self.unredacted(trade.trade_id) else { panic!("{trade:?} is not a trade") };
            let maker = |it: &pb::Trade| (it.maker_hidden, it.maker_account_id, it.maker_order_id, it.maker_fee);
            let taker = |it: &pb::Trade| (it.taker_hidden, it.taker_account_id, it.taker_order_id, it.taker_fee);
            for (side, whole) in [(maker(trade), maker(whole)), (taker(trade), taker(whole))] {
                assert_eq!(side, if self.reads(whole.1) { whole } else { (true, 0, 0, 0) }, "{}", self.context);
            }
        }
        for body in bodies(&self.records) {
            if let Body::Trade(trade) = body {
                let listed = trades.remove(&trade.trade_id).or_else(|| market_data.remove(&trade.trade_id));
                assert_eq!(listed.as_ref(), Some(trade), "{}", self.context);
            }
        }
        assert!(trades.is_empty(), "missing from the stream: {trades:?}, {}", self.context);
    }

    async fn stream_trades(&self, market_id: u32, count: usize) -> Vec<pb::Trade> {
        let mut client = MarketDataServiceClient::new(self.principal.channel.clone());
        let request = pb::StreamTradesRequest { market_id, from_sequence: 1 };
        let mut stream = client.stream_trades(request).await.expect("a stream").into_inner();
        let mut trades = Vec::new();
        while trades.len() < count {
            let response = tokio::time::timeout(TIMEOUT, stream.message()).await.expect("more trades");
            trades.extend(response.expect("no error").expect("the stream continues").trades);
        }
        trades
    }

    async fn check_production(&self) {
        // From the stream, collect each work order's state, the delivered quantity of each plan's only line, and the
        // item ids.
        let (mut orders, mut plans, mut items) =
            (BTreeMap::<u64, i32>::new(), BTreeMap::<u64, u64>::new(), BTreeSet::<u32>::new());
        for (_, event) in events(&self.records) {
            let mut order = None;
            match event.body.as_ref().expect("a body") {
                Body::WorkOrderCreated(it) => order = it.work_order.as_ref(),
                Body::WorkOrderReleased(it) => order = it.work_order.as_ref(),
                Body::MaterialsIssued(it) => order = it.work_order.as_ref(),
                Body::OperationReported(it) => order = it.work_order.as_ref(),
                Body::WorkOrderCompleted(it) => order = it.work_order.as_ref(),
                Body::CustomerOrderPlaced(_) => plans.extend([(event.sequence, 0)]),
                Body::PlanLinesSet(it) => plans.extend([(it.plan_id, 0)]),
                Body::DemandDelivered(it) | Body::DemandRestored(it) => {
                    plans.extend(it.lines.iter().map(|it| (it.plan_id, it.delivered)))
                }
                Body::ItemDefined(it) => items.extend([it.asset_id]),
                Body::StockMoved(it) => {
                    let is_party = self.reads_location(it.from_account_id) || self.reads_location(it.to_account_id);
                    assert!(is_party && (it.counted == 0 || self.reads_location(it.location_id)), "{it:?}");
                }
                _ => {}
            }
            orders.extend(order.map(|it| (it.work_order_id, it.state)));
        }
        let mut listed_orders = BTreeMap::<u64, i32>::new();
        for plant_id in PLANTS {
            let request =
                pb::ListWorkOrdersRequest { plant_id, include_ended: true, page: page(), ..Default::default() };
            let listed = or_empty(self.production().list_work_orders(request).await).work_orders;
            listed_orders.extend(listed.iter().map(|it| (it.work_order_id, it.state)));
        }
        assert_eq!(orders, listed_orders, "{}", self.context);
        let mut listed_plans = BTreeMap::new();
        let request = pb::ListPlansRequest { page: page(), ..Default::default() };
        for plan in or_empty(self.production().list_plans(request).await).plans {
            let request = pb::GetPlanRequest { plan_id: plan.plan_id, consistency: None };
            listed_plans.insert(plan.plan_id, or_empty(self.production().get_plan(request).await).lines[0].delivered);
        }
        assert_eq!(plans, listed_plans, "{}", self.context);
        let listed = or_empty(self.production().list_items(pb::ListItemsRequest::default()).await).items;
        assert_eq!(items, listed.iter().map(|it| it.asset_id).collect::<BTreeSet<_>>(), "{}", self.context);
    }

    async fn check_lots(&self) {
        let mut streamed: BTreeMap<(u64, u32, String), i128> = BTreeMap::new();
        for (_, event) in events(&self.records) {
            let Some(Body::LotsMoved(lots)) = &event.body else { continue };
            let is_trade = matches!(self.unredacted(event.sequence - 1), Body::Trade(_));
            for it in &lots.moves {
                assert!(self.reads_location(it.from_account_id) || self.reads_location(it.to_account_id), "{it:?}");
                for (account, is_hidden, sign) in
                    [(it.from_account_id, it.from_hidden, -1), (it.to_account_id, it.to_hidden, 1)]
                {
                    assert_eq!(account == 0, is_hidden, "{it:?}");
                    assert!(!is_trade || is_hidden || self.reads_location(account), "{it:?}, {}", self.context);
                    // Issuers hold no lots.
                    if self.reads_location(account) && ![ISSUER, WORKS, SUPPLIER].contains(&account) {
                        *streamed.entry((account, it.asset_id, it.lot.clone())).or_default() +=
                            sign * i128::from(it.quantity);
                    }
                }
            }
        }
        streamed.retain(|_, quantity| *quantity != 0);
        let mut listed = BTreeMap::<(u64, u32, String), i128>::new();
        for account in ACCOUNTS {
            for asset_id in [GLUE, CART] {
                let of = Some(pb::list_lots_request::Of::AccountId(account));
                let request = pb::ListLotsRequest { asset_id, of, page: page(), consistency: None };
                let lots = or_empty(self.production().list_lots(request).await).lots;
                listed.extend(lots.into_iter().map(|it| ((account, asset_id, it.lot), i128::from(it.quantity))));
            }
        }
        assert_eq!(streamed, listed, "{}", self.context);
    }

    /// Checks that a filter selects exactly the records whose visible parts name its market or asset, so that filtering
    /// reveals nothing hidden.
    async fn check_filters(&self) {
        let check = async |filter: pb::EventFilter, field: String| {
            let filtered = watch(&self.principal.channel, Some(filter), self.history.last).await;
            // Rejections never match a filter, even though the events after a rejection may name a market or an asset.
            let is_accepted = |record: &&pb::Record| !matches!(record.events[0].body, Some(Body::Rejected(_)));
            let names_it = |record: &&pb::Record| format!("{record:?}").contains(&field);
            let expected: Vec<&pb::Record> = self.records.iter().filter(is_accepted).filter(names_it).collect();
            assert_eq!(filtered.iter().filter(is_accepted).collect::<Vec<_>>(), expected, "{field} {}", self.context);
        };
        let by_market = pb::EventFilter { market_ids: vec![MARKET], ..Default::default() };
        let by_asset = pb::EventFilter { asset_ids: vec![AAPL], ..Default::default() };
        tokio::join!(check(by_market, format!("market_id: {MARKET},")), check(by_asset, format!("asset_id: {AAPL},")));
    }
}
