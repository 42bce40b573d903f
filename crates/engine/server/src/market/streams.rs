//! The streams of a market: its book by price level, its book by order, and its trades.

use std::collections::VecDeque;
use std::ops::Range;

use futures::Stream;
use tonic::Status;

use super::book::{BookChange, BookProjection, OrderChange, RestingOrder};
use super::depth::DepthView;
use super::shared_books::BookChanges;
use super::{MarketData, level, no_market};
use crate::authorized::Authorized;
use crate::errors::ApiError;
use crate::filter::Subject;
use crate::limits::{BOOK_DEPTH_MAX, SCAN_ORDERS_MAX, STREAM_MESSAGE_ITEMS_MAX};
use crate::position::StreamStart;
use crate::progress::{Item, Progress};
use crate::reads::StateRead;
use crate::stream::{ResponseStream, Resume};
use counterfoil_core::event::EventBody;
use counterfoil_core::ledger::records::Order;
use counterfoil_core::types::{MarketId, OrderId, Price, Sequence, Side};
use counterfoil_core::{Ledger, Record};
use counterfoil_proto::convert::request::Consistency;
use counterfoil_proto::convert::trades::book_trade;
use counterfoil_proto::convert::{ToWire, request};
use counterfoil_proto::v1 as pb;

/// The part of a book snapshot that one read of the live state returns.
struct SnapshotChunk {
    orders: Vec<(OrderId, RestingOrder)>,
    last_price: Option<Price>,
    phase: i32,
    /// The order slots that remain to be scanned.
    left: Range<u32>,
}

/// The orders or levels of the live book at one sequence.
struct Snapshot<T> {
    bids: Vec<T>,
    asks: Vec<T>,
    last_price: Option<Price>,
    phase: i32,
    position: pb::Position,
}

/// The changes that follow a snapshot.
struct BookFeed {
    changes: BookChanges,
    resume: Resume,
}

/// Reads a market's orders: all of them if there are few, or otherwise those in the next range of slots, so that the
/// apply thread is not blocked for long.
fn inspect(ledger: &Ledger, market: MarketId, left: Option<Range<u32>>) -> Option<SnapshotChunk> {
    let book = ledger.book(market)?;
    let market_record = ledger.market(market)?;
    let taken = |order: &Order| (order.id, RestingOrder::of(order));
    let few = book.order_count(Side::Buy) + book.order_count(Side::Sell) <= SCAN_ORDERS_MAX;
    let (orders, left) = match left {
        None if few => (ledger.market_orders(market).map(taken).collect(), 0..0),
        left => {
            // Scan only the order slots that existed at the first step. Orders in slots that were added later reach the
            // stream through the journal.
            let Range { start, end } = left.unwrap_or(0..ledger.order_slot_count());
            let next = start.saturating_add(SCAN_ORDERS_MAX as u32).min(end);
            (ledger.market_orders_in(market, start..next).map(taken).collect(), next..end)
        }
    };
    Some(SnapshotChunk {
        orders,
        last_price: market_record.last_price,
        phase: i32::from(market_record.phase.number()),
        left,
    })
}

impl MarketData {
    /// Returns a snapshot of the book and a feed of later changes.
    ///
    /// A large book is read in several steps and can change between them. Each order is captured as of the step that
    /// read it. Replaying the records since the first step brings all orders to the same sequence.
    async fn follow<T: Send + 'static>(
        &self,
        market: MarketId,
        list: fn(&BookProjection, Side) -> Vec<T>,
    ) -> Result<(Snapshot<T>, BookFeed), ApiError> {
        let mut orders = Vec::new();
        let mut left = None;
        let mut first: Option<Sequence> = None;
        let last: StateRead<SnapshotChunk> = loop {
            // A stale read is enough, because the stream catches up from the journal.
            let state_read =
                self.reads.inspect(Consistency::Stale, move |ledger| inspect(ledger, market, left)).await?;
            let mut value = state_read.value.ok_or_else(|| no_market(market))?;
            first.get_or_insert(state_read.sequence);
            orders.append(&mut value.orders);
            if value.left.is_empty() {
                break StateRead { value, sequence: state_read.sequence, position: state_read.position };
            }
            left = Some(value.left);
        };
        let next = first.unwrap_or(last.sequence).plus(1);
        let mut feed = self.feeds.open(next);
        let mut book = self.history.read(move |_| Ok(BookProjection::new(market, orders))).await?;
        let SnapshotChunk { mut last_price, mut phase, .. } = last.value;
        while feed.position() <= last.sequence {
            for record in feed.next().await? {
                let Some(change) = book.take(record.view()) else { continue };
                last_price = change.last_price.or(last_price);
                phase = change.phase.map_or(phase, |phase| i32::from(phase.number()));
            }
        }
        let next = feed.position();
        let sequence = Sequence(next.0 - 1);
        let position = pb::Position { sequence: sequence.0, ..last.position };
        let sorted = move |_: &_| {
            let (bids, asks) = (list(&book, Side::Buy), list(&book, Side::Sell));
            Ok((Snapshot { bids, asks, last_price, phase, position }, book))
        };
        let (snapshot, book) = self.history.read(sorted).await?;
        let resume = Resume::default();
        resume.set(next);
        Ok((snapshot, BookFeed { changes: self.books.follow(market, book, sequence), resume }))
    }

    pub(super) async fn book_stream(
        &self,
        call: Authorized<pb::StreamBookRequest>,
    ) -> Result<ResponseStream<pb::StreamBookResponse>, ApiError> {
        use pb::stream_book_response::Update;
        let market = request::market_id(call.req.market_id, "market_id")?;
        let depth = request::size(call.req.depth, "depth", 0, BOOK_DEPTH_MAX)?;
        let (snapshot, feed) = self.follow(market, |book, side| book.levels(side).collect()).await?;
        let (view, bids, asks) = if depth == 0 {
            (None, snapshot.bids, snapshot.asks)
        } else {
            let view = DepthView::new(depth, snapshot.bids, snapshot.asks);
            let (bids, asks) = (view.levels(Side::Buy).collect(), view.levels(Side::Sell).collect());
            (Some(view), bids, asks)
        };
        let first = in_parts(bids, asks, |bids, asks, continues| {
            Update::Snapshot(pb::GetBookResponse {
                bids: bids.into_iter().map(level).collect(),
                asks: asks.into_iter().map(level).collect(),
                last_price: snapshot.last_price.map_or(0, |price| price.0),
                phase: snapshot.phase,
                position: Some(snapshot.position),
                continues,
                checksum: view.as_ref().map(DepthView::checksum),
            })
        });
        let resume = feed.resume.clone();
        let mut changes = LevelChanges { view, previous: Sequence(snapshot.position.sequence) };
        let updates = updates(first, feed, move |change, _| changes.messages(change));
        let responses = responses(updates, |it| pb::StreamBookResponse { update: Some(it) });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }

    pub(super) async fn order_book_stream(
        &self,
        call: Authorized<pb::StreamOrderBookRequest>,
    ) -> Result<ResponseStream<pb::StreamOrderBookResponse>, ApiError> {
        use pb::stream_order_book_response::Update;
        let market = request::market_id(call.req.market_id, "market_id")?;
        let (snapshot, feed) = self.follow(market, BookProjection::queue).await?;
        let orders = |orders: &[(OrderId, RestingOrder)]| orders.iter().map(|(id, it)| book_order(*id, it)).collect();
        let first = in_parts(orders(&snapshot.bids), orders(&snapshot.asks), |bids, asks, continues| {
            let position = Some(snapshot.position);
            Update::Snapshot(pb::GetOrderBookResponse { bids, asks, position, continues })
        });
        let resume = feed.resume.clone();
        let responses =
            responses(updates(first, feed, order_book_change), |it| pb::StreamOrderBookResponse { update: Some(it) });
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }

    /// Checks that the market exists before a stream starts.
    pub(super) async fn check_market_exists(&self, market: MarketId) -> Result<(), ApiError> {
        let exists = self.reads.inspect(Consistency::Stale, move |ledger| ledger.market(market).is_some()).await?;
        if exists.value { Ok(()) } else { Err(no_market(market)) }
    }

    pub(super) async fn trade_stream(
        &self,
        call: Authorized<pb::StreamTradesRequest>,
        start: StreamStart,
    ) -> Result<ResponseStream<pb::StreamTradesResponse>, ApiError> {
        let market = request::market_id(call.req.market_id, "market_id")?;
        self.check_market_exists(market).await?;
        let from = start.from;
        let feed = self.feeds.open(from).about(vec![Subject::Market(market)]);
        let pick =
            move |record: &Record, items: &mut VecDeque<Item<TradeUpdate>>| pick_trades(record, market, from, items);
        let (responses, resume) = Progress::new(feed, start, pick).responses(trades_response);
        Ok(call.answer(responses).with_read_timeout(self.config.slow_reader_timeout, resume))
    }
}

/// An item of a trade stream.
enum TradeUpdate {
    Trade(pb::Trade),
    Cancelled(Sequence),
}

/// Selects a record's trades and cancellations in one market's book, from event `from`.
fn pick_trades(record: &Record, market: MarketId, from: Sequence, items: &mut VecDeque<Item<TradeUpdate>>) {
    for (sequence, body, _) in record.view().events().filter(|(sequence, ..)| *sequence >= from) {
        let (bytes, value) = match body {
            EventBody::TradeCancelled(it) if it.trade.terms.market == market && it.trade.is_from_book() => {
                (prost::encoding::uint64::encoded_len(3, &it.trade.id.0), TradeUpdate::Cancelled(it.trade.id))
            }
            _ => match book_trade(sequence, record.stamp.time, body).filter(|trade| trade.market_id == market.0) {
                Some(trade) => (prost::encoding::message::encoded_len(1, &trade), TradeUpdate::Trade(trade)),
                None => continue,
            },
        };
        items.push_back(Item { value, bytes, through: sequence });
    }
}

fn trades_response(updates: Vec<TradeUpdate>, through: Sequence, timeline: String) -> pb::StreamTradesResponse {
    let mut response = pb::StreamTradesResponse { through_sequence: through.0, timeline, ..Default::default() };
    for update in updates {
        match update {
            TradeUpdate::Trade(trade) => response.trades.push(trade),
            TradeUpdate::Cancelled(id) => response.cancelled_trade_ids.push(id.0),
        }
    }
    response
}

/// Yields the parts of the snapshot, then the parts of each change.
fn updates<U: Send + 'static>(
    first: Vec<U>,
    feed: BookFeed,
    change: impl FnMut(&BookChange, Sequence) -> Vec<U> + Send + 'static,
) -> impl Stream<Item = Result<U, ApiError>> + Send + 'static {
    let parts = VecDeque::from(first);
    futures::stream::unfold((parts, Some(feed), change), async |(mut parts, feed, mut change)| {
        let mut feed = feed?;
        while parts.is_empty() {
            match feed.changes.next().await {
                Ok((changed, previous)) => {
                    feed.resume.set(changed.sequence.plus(1));
                    parts.extend(change(&changed, previous));
                }
                Err(api_error) => return Some((Err(api_error), (parts, None, change))),
            }
        }
        let part = parts.pop_front()?;
        Some((Ok(part), (parts, Some(feed), change)))
    })
}

fn responses<U, T>(
    updates: impl Stream<Item = Result<U, ApiError>> + Send + 'static,
    to_response: impl Fn(U) -> T + Send + 'static,
) -> impl Stream<Item = Result<T, Status>> + Send + 'static {
    use futures::StreamExt;
    updates.map(move |update| update.map(&to_response).map_err(Status::from))
}

/// Splits bids and asks into messages within the item limit. Every message but the last has `continues` set.
fn in_parts<T, U>(bids: Vec<T>, asks: Vec<T>, make: impl Fn(Vec<T>, Vec<T>, bool) -> U) -> Vec<U> {
    let (mut bids, mut asks) = (bids.into_iter(), asks.into_iter());
    let mut parts = Vec::with_capacity(1);
    loop {
        let some_bids: Vec<T> = bids.by_ref().take(STREAM_MESSAGE_ITEMS_MAX).collect();
        let some_asks: Vec<T> = asks.by_ref().take(STREAM_MESSAGE_ITEMS_MAX - some_bids.len()).collect();
        let continues = bids.len() + asks.len() > 0;
        parts.push(make(some_bids, some_asks, continues));
        if !continues {
            return parts;
        }
    }
}

/// Returns the `previous_sequence` of one part of a change that is split across messages: the previous change's
/// sequence for the first part, and this change's sequence for the other parts.
fn previous_of_part(part: usize, change: &BookChange, previous: Sequence) -> u64 {
    if part == 0 { previous.0 } else { change.sequence.0 }
}

/// Converts the changes of a book by price for one stream.
struct LevelChanges {
    /// `None` if the stream shows the whole book.
    view: Option<DepthView>,
    /// The sequence of the snapshot or change that was last sent.
    previous: Sequence,
}

impl LevelChanges {
    /// Returns the messages for a change. There are none if the stream does not show it.
    fn messages(&mut self, change: &BookChange) -> Vec<pb::stream_book_response::Update> {
        let shown = self.view.as_mut().map(|view| view.apply(change));
        if shown.as_ref().is_some_and(Vec::is_empty) && change.last_price.is_none() && change.phase.is_none() {
            return Vec::new();
        }
        let levels = shown.as_ref().unwrap_or(&change.levels);
        let previous = std::mem::replace(&mut self.previous, change.sequence);
        let checksum = self.view.as_ref().map(DepthView::checksum);
        let of = |side| levels.iter().filter(move |(of, _)| *of == side).map(|(_, it)| level(*it)).collect();
        let parts = in_parts(of(Side::Buy), of(Side::Sell), |bids, asks, continues| pb::BookChange {
            sequence: change.sequence.0,
            previous_sequence: 0,
            bids,
            asks,
            last_price: change.last_price.map_or(0, |price| price.0),
            last_price_cleared: change.last_price == Some(Price(0)),
            phase: change.phase.map_or(0, |phase| i32::from(phase.number())),
            continues,
            time: change.time.0,
            checksum,
        });
        let parts = parts.into_iter().enumerate().map(|(part_index, part)| pb::BookChange {
            previous_sequence: previous_of_part(part_index, change, previous),
            ..part
        });
        parts.map(pb::stream_book_response::Update::Change).collect()
    }
}

fn order_book_change(change: &BookChange, previous: Sequence) -> Vec<pb::stream_order_book_response::Update> {
    let of = |it: &OrderChange| pb::OrderChange { order: Some(book_order(it.order, &it.now)), requeued: it.requeued };
    let orders = change.orders.iter().map(of).collect();
    let parts = in_parts(orders, Vec::new(), |orders, _, continues| pb::OrderBookChange {
        sequence: change.sequence.0,
        previous_sequence: 0,
        orders,
        continues,
        time: change.time.0,
    });
    let parts = parts.into_iter().enumerate().map(|(part_index, part)| pb::OrderBookChange {
        previous_sequence: previous_of_part(part_index, change, previous),
        ..part
    });
    parts.map(pb::stream_order_book_response::Update::Change).collect()
}

fn book_order(id: OrderId, resting: &RestingOrder) -> pb::BookOrder {
    pb::BookOrder {
        order_id: id.0,
        account_id: resting.account.0,
        side: resting.side.to_wire(),
        price: resting.price.0,
        open: resting.open.0,
        account_hidden: false,
    }
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    #[test]
    fn large_updates_are_split_within_the_message_limit() {
        let order = |order_id| pb::BookOrder {
            order_id,
            account_id: u64::MAX,
            side: 2,
            price: u64::MAX,
            open: u64::MAX,
            account_hidden: false,
        };
        let change = |part_index| pb::OrderChange { order: Some(order(u64::MAX - part_index)), requeued: true };
        let level = pb::BookLevel { price: u64::MAX, quantity: u64::MAX, order_count: u32::MAX };
        let items = STREAM_MESSAGE_ITEMS_MAX as u64;
        let full = pb::OrderBookChange { orders: (0..items).map(change).collect(), ..Default::default() };
        assert!(full.encoded_len() < crate::limits::STREAM_MESSAGE_BYTES_MAX);
        assert!(level.encoded_len() < order(u64::MAX).encoded_len());

        let asks: Vec<u64> = (0..2 * items).collect();
        let parts = in_parts(vec![7, 8, 9], asks.clone(), |bids, asks, continues| (bids, asks, continues));
        assert_eq!(parts.iter().map(|part| part.2).collect::<Vec<_>>(), [true, true, false]);
        assert!(parts.iter().all(|part| part.0.len() + part.1.len() <= STREAM_MESSAGE_ITEMS_MAX));
        assert_eq!(parts[0].0, [7, 8, 9]);
        assert_eq!(parts.into_iter().flat_map(|part| part.1).collect::<Vec<_>>(), asks);
        let nothing = in_parts(Vec::<u64>::new(), Vec::new(), |_, _, continues| continues);
        assert_eq!(nothing, [false], "an empty book is sent as one message");
    }
}
