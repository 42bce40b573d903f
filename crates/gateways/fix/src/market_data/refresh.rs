//! MarketDataRequest (V): snapshots (W) and incremental refreshes (X) of books and trades.

use std::collections::BTreeSet;
use std::sync::Arc;

use counterfoil_client::api;
use futures::TryStreamExt as _;
use futures::future::try_join;
use futures::stream::FuturesUnordered;

use super::book::{Action, BookSide, Side, Update};
use super::error::DataError;
use super::feed::{BookFeed, MarketState};
use super::request::{DataRequest, Mode};
use super::{Context, MARKETS_MAX, tags};
use crate::codec::{Body, Timestamp};
use crate::instruments::{Instrument, Instruments};

/// The maximum MarketDepth(264), and the maximum number of levels per side in one snapshot.
pub const DEPTH_MAX: usize = 1_000;
/// The maximum depth of a subscription that receives a snapshot after every change.
const FULL_REFRESH_DEPTH_MAX: usize = 50;
/// The maximum number of entries in one incremental refresh.
const ENTRIES_MAX: usize = 1_000;

/// Values of MDEntryType(269).
const BID: &str = "0";
const OFFER: &str = "1";
const TRADE: &str = "2";

/// The messages that follow the first snapshot.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Refresh {
    None,
    Full,
    Incremental,
}

/// The data that a request selects in each of its markets.
#[derive(Debug)]
struct Selection {
    sides: Vec<Side>,
    trades: bool,
    /// The number of levels per side; `None` for all.
    depth: Option<usize>,
    refresh: Refresh,
}

impl Selection {
    fn parse(DataRequest { message, mode, .. }: &DataRequest) -> Result<Self, DataError> {
        if message.get(tags::AGGREGATED_BOOK) == Some("N") {
            return Err(DataError::NotAggregated);
        }
        let types: Vec<&str> = message.all(tags::MD_ENTRY_TYPE).collect();
        if types.is_empty() || types.iter().any(|entry_type| ![BID, OFFER, TRADE].contains(entry_type)) {
            return Err(DataError::EntryType);
        }
        let depth = match message.number(tags::MARKET_DEPTH).map(usize::try_from) {
            Some(Ok(0)) => None,
            Some(Ok(depth @ 1..=DEPTH_MAX)) => Some(depth),
            _ => return Err(DataError::Depth),
        };
        let (refresh, depth) = match (mode, message.number(tags::MD_UPDATE_TYPE)) {
            (Mode::Subscribe, Some(0)) => (Refresh::Full, Some(depth.unwrap_or(DEPTH_MAX).min(FULL_REFRESH_DEPTH_MAX))),
            (Mode::Subscribe, _) => (Refresh::Incremental, depth),
            _ => (Refresh::None, depth),
        };
        let sides = [Side::Bid, Side::Offer].into_iter().filter(|side| types.contains(&entry_type(*side))).collect();
        Ok(Self { sides, trades: types.contains(&TRADE), depth, refresh })
    }
}

/// Parses a message as a market data request, for fuzzing.
#[cfg(any(test, feature = "testing"))]
pub fn parse_request(message: &crate::codec::Message) {
    let _ = DataRequest::new(message).map(|request| Selection::parse(&request));
}

pub(super) async fn serve(context: &Context, request: &DataRequest) -> Result<(), DataError> {
    let selection = &Selection::parse(request)?;
    let symbols: BTreeSet<&str> = request.message.all(tags::SYMBOL).collect();
    match symbols.len() {
        0 => return Err(DataError::MissingSymbol),
        1..=MARKETS_MAX => {}
        _ => return Err(DataError::Limit),
    }
    // Resolve every symbol first, so that a request with an unknown one sends no data.
    let mut instruments = Instruments::new(context.client.clone());
    let publishers = FuturesUnordered::new();
    for symbol in symbols {
        let instrument =
            instruments.by_symbol(symbol).await?.ok_or_else(|| DataError::UnknownSymbol(symbol.to_owned()))?;
        publishers.push(Publisher { context, request, selection, instrument }.run());
    }
    let _permit = context.reserve(publishers.len())?;
    publishers.try_collect().await
}

/// Sends the data of one market for one request.
struct Publisher<'a> {
    context: &'a Context,
    request: &'a DataRequest,
    selection: &'a Selection,
    instrument: Arc<Instrument>,
}

impl Publisher<'_> {
    /// Sends a snapshot, and then the requested refreshes.
    async fn run(self) -> Result<(), DataError> {
        let sides = self.selection.sides.iter().map(|side| BookSide::new(*side, self.selection.depth)).collect();
        let mut feed = BookFeed::new(&self.context.client, self.instrument.market_id, sides);
        let state = feed.next().await?;
        publish(state);
        self.context.send(self.snapshot(state)).await;
        let (sequence, last_price) = (state.sequence, self.last_price(state));
        match self.selection.refresh {
            Refresh::None => Ok(()),
            Refresh::Full => self.follow_snapshots(feed, last_price).await,
            Refresh::Incremental => {
                let deeper: Vec<Update> =
                    state.sides.iter().flat_map(|side| side.published().skip(DEPTH_MAX)).collect();
                self.send_entries(&deeper, Self::push_update).await;
                try_join(self.follow_book(feed), self.follow_trades(sequence + 1)).await.map(drop)
            }
        }
    }

    async fn follow_snapshots(&self, mut feed: BookFeed, mut last_price: Option<u64>) -> Result<(), DataError> {
        loop {
            let state = feed.next().await?;
            if !publish(state).is_empty() || self.last_price(state) != last_price {
                last_price = self.last_price(state);
                self.context.send(self.snapshot(state)).await;
            }
        }
    }

    async fn follow_book(&self, mut feed: BookFeed) -> Result<(), DataError> {
        if self.selection.sides.is_empty() {
            return Ok(());
        }
        loop {
            let updates = publish(feed.next().await?);
            self.send_entries(&updates, Self::push_update).await;
        }
    }

    async fn follow_trades(&self, from_sequence: u64) -> Result<(), DataError> {
        if !self.selection.trades {
            return Ok(());
        }
        let market_id = self.instrument.market_id;
        let mut feed = self.context.client.feed(api::StreamTradesRequest { market_id, from_sequence });
        loop {
            let response = feed.next().await?;
            self.send_entries(&response.trades, Self::push_trade).await;
            self.send_entries(&response.cancelled_trade_ids, Self::push_cancelled_trade).await;
        }
    }

    /// Returns the last trade price, if there is one and the request selects trades.
    fn last_price(&self, state: &MarketState) -> Option<u64> {
        (self.selection.trades && state.last_price > 0).then_some(state.last_price)
    }

    fn snapshot(&self, state: &MarketState) -> Body {
        let levels: Vec<Update> = state.sides.iter().flat_map(|side| side.published().take(DEPTH_MAX)).collect();
        let last_price = self.last_price(state);
        let mut body = self.request.response("W").with(tags::SYMBOL, &self.instrument.symbol);
        body.push(tags::NO_MD_ENTRIES, levels.len() + usize::from(last_price.is_some()));
        for update in &levels {
            body.push(tags::MD_ENTRY_TYPE, entry_type(update.side));
            self.push_level(&mut body, update);
        }
        if let Some(price) = last_price {
            body.push(tags::MD_ENTRY_TYPE, TRADE);
            body.push(tags::MD_ENTRY_PX, self.instrument.price(price));
        }
        body
    }

    /// Sends entries in as few incremental refreshes as possible.
    async fn send_entries<T: Sync>(&self, entries: &[T], push: fn(&Self, &mut Body, &T)) {
        for chunk in entries.chunks(ENTRIES_MAX) {
            let mut body = self.request.response("X").with(tags::NO_MD_ENTRIES, chunk.len());
            chunk.iter().for_each(|entry| push(self, &mut body, entry));
            self.context.send(body).await;
        }
    }

    fn start_entry(&self, body: &mut Body, action: Action, entry_type: &str, id: Option<u64>) {
        let action = match action {
            Action::New => 0,
            Action::Change => 1,
            Action::Delete => 2,
        };
        body.push(tags::MD_UPDATE_ACTION, action);
        body.push(tags::MD_ENTRY_TYPE, entry_type);
        if let Some(id) = id {
            body.push(tags::MD_ENTRY_ID, id);
        }
        body.push(tags::SYMBOL, &self.instrument.symbol);
    }

    fn push_update(&self, body: &mut Body, update: &Update) {
        self.start_entry(body, update.action, entry_type(update.side), None);
        self.push_level(body, update);
    }

    fn push_level(&self, body: &mut Body, Update { action, level, .. }: &Update) {
        body.push(tags::MD_ENTRY_PX, self.instrument.price(level.price));
        if *action != Action::Delete {
            body.push(tags::MD_ENTRY_SIZE, self.instrument.quantity(level.quantity));
            body.push(tags::NUMBER_OF_ORDERS, level.order_count);
        }
    }

    fn push_trade(&self, body: &mut Body, trade: &api::Trade) {
        self.start_entry(body, Action::New, TRADE, Some(trade.trade_id));
        body.push(tags::MD_ENTRY_PX, self.instrument.price(trade.price));
        body.push(tags::MD_ENTRY_SIZE, self.instrument.quantity(trade.quantity));
        if let Some((date, time)) = Timestamp(trade.time).to_string().split_once('-') {
            body.push(tags::MD_ENTRY_DATE, date);
            body.push(tags::MD_ENTRY_TIME, time);
        }
        body.push(tags::AGGRESSOR_SIDE, if trade.taker_side() == api::Side::Buy { 1 } else { 2 });
    }

    fn push_cancelled_trade(&self, body: &mut Body, trade_id: &u64) {
        self.start_entry(body, Action::Delete, TRADE, Some(*trade_id));
    }
}

/// Returns the updates of both sides since the last call, in the order in which they are sent.
fn publish(state: &mut MarketState) -> Vec<Update> {
    let mut updates: Vec<Update> = state.sides.iter_mut().flat_map(BookSide::publish).collect();
    updates.sort_by_key(|update| update.action);
    updates
}

const fn entry_type(side: Side) -> &'static str {
    match side {
        Side::Bid => BID,
        Side::Offer => OFFER,
    }
}
