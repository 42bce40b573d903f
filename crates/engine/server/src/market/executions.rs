//! The stream of an account's executions: the changes to its orders, and its fills.
//!
//! An execution has the facts of one event. Only the client's ids and the side come from the order's acceptance. The
//! stream remembers them while the order is open, and reads them from the journal for an order that it has not seen.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::Arc;

use super::MarketData;
use crate::authorized::Authorized;
use crate::convert::executions::{client_order_key, fill};
use crate::errors::ApiError;
use crate::filter::Subject;
use crate::history::{EventReader, History, HistoryReader};
use crate::position::StreamStart;
use crate::progress::{Item, Pick, Progress};
use crate::shortcut::Shortcut;
use crate::stream::ResponseStream;
use counterfoil_core::Record;
use counterfoil_core::event::{EventBody, ExecType, Execution, SettledTrade};
use counterfoil_core::ledger::records::Order;
use counterfoil_core::types::{AccountId, CommandId, OrderId, Sequence, Side, Timestamp};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1::{self as pb, ExecutionKind as Kind};

impl MarketData {
    pub(super) async fn execution_stream(
        &self,
        call: Authorized<pb::StreamExecutionsRequest>,
        start: StreamStart,
    ) -> Result<ResponseStream<pb::StreamExecutionsResponse>, ApiError> {
        let account = request::account_id(call.req.account_id, "account_id")?;
        if !self.reads.inspect(Consistency::Stale, move |ledger| ledger.account(account).is_some()).await?.value {
            return Err(ApiError::NotFound { what: "account", key: account.to_string() });
        }
        let feed = self.feeds.open(start.from).about(vec![Subject::Account(account)]);
        let feed = feed.with_shortcut(Some(Shortcut::to_orders_of(&[account])));
        let pick = Executions::new(self.history.clone(), account, start.from);
        let (responses, resume) = Progress::new(feed, start, pick).responses(|executions, through, timeline| {
            pb::StreamExecutionsResponse { executions, through_sequence: through.0, timeline }
        });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}

/// What an order's executions repeat from its acceptance.
#[derive(Debug, Clone)]
struct Acceptance {
    id: CommandId,
    key: String,
    side: Side,
}

impl Acceptance {
    fn of(record: &Record, body: &EventBody) -> Option<Self> {
        let EventBody::OrderAccepted(accepted) = body else { return None };
        Some(Self { id: accepted.id, key: client_order_key(record, accepted.id), side: accepted.order.side })
    }
}

/// Selects the executions of one stream.
struct Executions {
    history: History,
    account: AccountId,
    from: Sequence,
    /// The open orders that the stream has reported.
    orders: HashMap<OrderId, Acceptance>,
}

impl Executions {
    fn new(history: History, account: AccountId, from: Sequence) -> Self {
        Self { history, account, from, orders: HashMap::new() }
    }

    /// Reads the acceptances that the stream does not have. Omits those that the archive cannot provide in time, because
    /// a fill must not wait for it.
    async fn read_acceptances(&mut self, executions: &[pb::Execution]) -> Result<(), ApiError> {
        let is_missing = |order: &OrderId| order.0 != 0 && !self.orders.contains_key(order);
        let missing: BTreeSet<_> = executions.iter().map(|it| OrderId(it.order_id)).filter(is_missing).collect();
        if missing.is_empty() {
            return Ok(());
        }
        let read = move |reading: &HistoryReader| {
            let (mut events, mut found) = (EventReader::new(reading), Vec::new());
            for order in &missing {
                let acceptance = events.event(Sequence(order.0)).map(|(record, body, _)| Acceptance::of(record, body));
                found.extend(reading.optional(acceptance)?.flatten().map(|acceptance| (*order, acceptance)));
            }
            Ok(found)
        };
        self.orders.extend(self.history.read_available(read).await?);
        Ok(())
    }

    fn add_acceptance(&self, execution: &mut pb::Execution) {
        match self.orders.get(&OrderId(execution.order_id)) {
            Some(Acceptance { id, key, side }) => {
                execution.client_order_id = id.to_wire();
                execution.client_order_key.clone_from(key);
                execution.side = side.to_wire();
            }
            None => execution.details_unavailable = execution.order_id != 0,
        }
    }
}

impl Pick<pb::Execution> for Executions {
    async fn pick(
        &mut self,
        records: Vec<Arc<Record>>,
        items: &mut VecDeque<Item<pb::Execution>>,
    ) -> Result<(), ApiError> {
        let mut executions = Vec::new();
        for record in &records {
            for (sequence, body, _) in record.view().events().filter(|(sequence, ..)| *sequence >= self.from) {
                let time = record.stamp.time;
                let Some(execution) = execution_of(self.account, sequence, time, body) else { continue };
                self.orders.extend(Acceptance::of(record, body).map(|it| (OrderId(sequence.0), it)));
                executions.push(pb::Execution { sequence: sequence.0, time: time.0, ..execution });
            }
        }
        self.read_acceptances(&executions).await?;
        for execution in &mut executions {
            self.add_acceptance(execution);
        }
        for execution in executions {
            if execution.open() == 0 {
                self.orders.remove(&OrderId(execution.order_id));
            }
            let (bytes, through) = (prost::encoding::message::encoded_len(1, &execution), Sequence(execution.sequence));
            items.push_back(Item { value: execution, bytes, through });
        }
        Ok(())
    }
}

/// Returns an event's effect on an account. An account never trades with itself, so there is at most one.
fn execution_of(account: AccountId, sequence: Sequence, time: Timestamp, body: &EventBody) -> Option<pb::Execution> {
    match body {
        EventBody::OrderAccepted(it) if it.order.account == account => {
            let order = Order::entered(sequence, it.id, &it.order);
            Some(pb::Execution {
                kind: Kind::Accepted.into(),
                market_id: order.market.0,
                order_id: order.id.0,
                open: Some(order.open.0),
                price: order.limit().unwrap_or_default().0,
                ..pb::Execution::default()
            })
        }
        EventBody::TradeSettled(trade) => of_trade(Kind::TradeSettled, trade, time, account),
        EventBody::TradeCancelled(it) => of_trade(Kind::TradeCancelled, &it.trade, time, account),
        _ => {
            let Execution { order, market, open, exec, .. } = body.executions().find(|it| it.account == account)?;
            let mut execution =
                pb::Execution { market_id: market.0, order_id: order.0, open: Some(open.0), ..Default::default() };
            let kind = match exec {
                ExecType::Trade { .. } => {
                    execution.fill = SettledTrade::of(sequence, time, body).map(|trade| fill(&trade, time, account));
                    Kind::Fill
                }
                ExecType::Replaced { price, .. } => {
                    execution.price = price.0;
                    Kind::Replaced
                }
                ExecType::Triggered => {
                    if let EventBody::OrderTriggered(triggered) = body {
                        execution.price = triggered.price.0;
                    }
                    Kind::Triggered
                }
                ExecType::Restated(_) => Kind::Reduced,
                ExecType::Cancelled { reason, .. } => {
                    execution.end_reason = reason.to_wire();
                    Kind::Ended
                }
            };
            Some(pb::Execution { kind: kind.into(), ..execution })
        }
    }
}

/// Returns an account's side of a trade that settles outside the book, or that is cancelled.
fn of_trade(kind: Kind, trade: &SettledTrade, time: Timestamp, account: AccountId) -> Option<pb::Execution> {
    [trade.terms.buyer, trade.terms.seller].contains(&account).then(|| {
        let fill = pb::Fill { cancelled: kind == Kind::TradeCancelled, ..fill(trade, time, account) };
        let pb::Fill { market_id, order_id, side, .. } = fill;
        pb::Execution { kind: kind.into(), market_id, order_id, side, fill: Some(fill), ..Default::default() }
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::history::testing::Condition;
    use crate::test_venue::{MARKETS, TRADERS, Venue};
    use pb::command::Body;

    async fn executions(venue: &Venue, from: Sequence) -> Vec<pb::Execution> {
        let (mut stream, mut items) = (Executions::new(venue.store.history(), TRADERS[0], from), VecDeque::new());
        let mut next = from;
        while next <= venue.last() {
            let records = venue.read(move |reading| reading.records(next, 7, usize::MAX)).await;
            next = records.last().expect("a record").view().last_sequence().plus(1);
            stream.pick(records.into_iter().map(Into::into).collect(), &mut items).await.expect("a readable journal");
        }
        assert!(stream.orders.len() <= venue.store.ledger().order_count(TRADERS[0]), "ended orders are forgotten");
        items.into_iter().map(|item| item.value).collect()
    }

    #[tokio::test]
    async fn the_fills_are_the_accounts_trades_and_a_resumed_stream_repeats_the_rest() {
        let mut venue = Venue::new(1);
        (0..200).for_each(|_| venue.step());
        let all = executions(&venue, Sequence(1)).await;
        let kinds: BTreeSet<_> = all.iter().map(pb::Execution::kind).collect();
        assert!(kinds.is_superset(&[Kind::Accepted, Kind::Fill, Kind::TradeSettled, Kind::TradeCancelled].into()));
        let mut standing = BTreeMap::new();
        for fill in all.iter().filter_map(|it| it.fill) {
            if fill.cancelled {
                assert!(standing.remove(&fill.trade_id).is_some());
            } else {
                assert!(standing.insert(fill.trade_id, (fill.price, fill.quantity)).is_none());
            }
        }
        let own = venue.trades.iter().filter(|it| [it.terms.buyer, it.terms.seller].contains(&TRADERS[0]));
        assert_eq!(standing, own.map(|it| (it.id.0, (it.terms.price.0, it.terms.quantity.0))).collect());
        assert!(all.iter().all(|it| it.side != 0 && it.client_order_id.is_empty() == (it.order_id == 0)));
        for (index, execution) in all.iter().enumerate().step_by(11) {
            assert_eq!(executions(&venue, Sequence(execution.sequence)).await, all[index..]);
        }
    }

    #[tokio::test]
    async fn an_execution_does_not_wait_for_an_archive_that_is_down() {
        let (mut venue, account_id) = (Venue::new(1), TRADERS[0].0);
        let (market_id, side) = (MARKETS[0].0.0, pb::Side::Buy.into());
        let pricing = Some(pb::new_order::Pricing::LimitPrice(900));
        let order = pb::NewOrder { account_id, market_id, side, quantity: 9, pricing, ..Default::default() };
        venue.send(Body::NewOrder(order));
        venue.store.add_volume();
        venue.store.prune(Sequence(0));
        let from = venue.last().plus(1);
        venue.send(Body::MassCancel(pb::MassCancel { account_id, ..Default::default() }));
        for (condition, expected) in [(Condition::Down, (true, 0)), (Condition::Up, (false, side))] {
            venue.store.set_condition(condition);
            let ended = executions(&venue, from).await.remove(0);
            assert_eq!((ended.kind(), ended.end_reason()), (Kind::Ended, pb::CancelReason::MassCancel));
            assert_eq!((ended.details_unavailable, ended.side), expected);
        }
    }
}
