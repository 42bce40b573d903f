//! `MarketDataService`: books, trades, statistics and candles.
//!
//! A book stream is a snapshot of the live state at some sequence, followed by a projection of the journal after that
//! sequence. It therefore has no gaps, and every node serves the same data. `book` is the projection, `streams` serves
//! books and trades, and `minutes` and `candles` aggregate trades for `candle_queries` and `statistics`. `revisions`
//! finds the trades that were cancelled or corrected. `depth` limits a book stream to its best levels, and `executions`
//! streams an account's own orders and fills.

mod book;
mod candle_queries;
mod candles;
mod depth;
mod executions;
mod hours;
mod minutes;
pub mod revisions;
mod shared_books;
mod shared_updates;
mod statistics;
mod streams;
mod throttle;
mod trading_dates;
mod trading_day;

use std::sync::Arc;

use tonic::{Request, Response, Status};

use self::shared_books::SharedBooks;
use self::shared_updates::SharedUpdates;
use self::statistics::Caches;
use crate::ancestry::Ancestry;
use crate::auth::authenticate::Caller;
use crate::auth::freshness::Freshness;
use crate::auth::redact::redacted;
use crate::authorized::{Authorized, authorized_read};
use crate::convert::state;
use crate::errors::ApiError;
use crate::feed::Feeds;
use crate::history::History;
use crate::limits::{BOOK_DEPTH_DEFAULT, BOOK_DEPTH_MAX, BOOK_ORDERS_DEFAULT, BOOK_ORDERS_MAX, ServerConfig};
use crate::position::ReaderTimeline;
use crate::reads::{Reads, StateRead};
use crate::stream::ResponseStream;
use counterfoil_core::Ledger;
use counterfoil_core::ledger::records::Market;
use counterfoil_core::trading::{BookLevel, BookView};
use counterfoil_core::types::{MarketId, Side};
use counterfoil_proto::convert::request;
use counterfoil_proto::v1 as pb;

/// The market data service of one node. Cheap to clone.
#[derive(Debug, Clone)]
pub struct MarketData {
    reads: Reads,
    history: History,
    feeds: Feeds,
    ancestry: Ancestry,
    freshness: Freshness,
    caches: Caches,
    books: SharedBooks,
    updates: SharedUpdates<StateRead<pb::MarketStatistics>>,
    config: Arc<ServerConfig>,
}

impl MarketData {
    /// Creates the service on top of the live state and the history.
    #[must_use]
    pub fn new(
        reads: Reads,
        history: History,
        feeds: Feeds,
        ancestry: Ancestry,
        freshness: Freshness,
        config: Arc<ServerConfig>,
    ) -> Self {
        Self {
            reads,
            history,
            books: SharedBooks::new(feeds.clone()),
            feeds,
            updates: SharedUpdates::default(),
            ancestry,
            freshness,
            caches: Caches::default(),
            config,
        }
    }

    async fn book(&self, req: pb::GetBookRequest) -> Result<pb::GetBookResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let depth = request::size(req.depth, "depth", BOOK_DEPTH_DEFAULT, BOOK_DEPTH_MAX)?;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let state_read = self.reads.inspect(consistency, move |ledger| book_by_price(ledger, market, depth)).await?;
        let book = state_read.value.ok_or_else(|| no_market(market))?;
        Ok(pb::GetBookResponse { position: Some(state_read.position), ..book })
    }

    async fn order_book(&self, req: pb::GetOrderBookRequest) -> Result<pb::GetOrderBookResponse, ApiError> {
        let market = request::market_id(req.market_id, "market_id")?;
        let limit = request::size(req.limit, "limit", BOOK_ORDERS_DEFAULT, BOOK_ORDERS_MAX)?;
        let consistency = request::consistency(req.consistency.as_ref())?;
        let state_read = self.reads.inspect(consistency, move |ledger| book_by_order(ledger, market, limit)).await?;
        let book = state_read.value.ok_or_else(|| no_market(market))?;
        Ok(pb::GetOrderBookResponse { position: Some(state_read.position), ..book })
    }
}

/// Returns the best `depth` levels of each side.
fn book_by_price(ledger: &Ledger, market: MarketId, depth: usize) -> Option<pb::GetBookResponse> {
    let book = ledger.book(market)?;
    let Market { last_price, phase, .. } = *ledger.market(market)?;
    let levels = |side| book.levels(side).take(depth).map(level).collect();
    Some(pb::GetBookResponse {
        bids: levels(Side::Buy),
        asks: levels(Side::Sell),
        last_price: last_price.map_or(0, |price| price.0),
        phase: i32::from(phase.number()),
        position: None,
        continues: false,
        checksum: None,
    })
}

/// Returns the best `limit` orders of each side.
fn book_by_order(ledger: &Ledger, market: MarketId, limit: usize) -> Option<pb::GetOrderBookResponse> {
    let book: BookView<'_> = ledger.book(market)?;
    let orders = |side| book.orders(side).take(limit).map(state::book_order).collect();
    Some(pb::GetOrderBookResponse {
        bids: orders(Side::Buy),
        asks: orders(Side::Sell),
        position: None,
        continues: false,
    })
}

fn level(level: BookLevel) -> pb::BookLevel {
    pb::BookLevel { price: level.price.0, quantity: level.quantity.0, order_count: level.orders }
}

fn no_market(id: MarketId) -> ApiError {
    ApiError::NotFound { what: "market", key: id.to_string() }
}

/// The RPCs of `MarketDataService`.
impl MarketData {
    pub(crate) async fn get_book(
        &self,
        request: Request<pb::GetBookRequest>,
    ) -> Result<Response<pb::GetBookResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.book(req).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn get_order_book(
        &self,
        request: Request<pb::GetOrderBookRequest>,
    ) -> Result<Response<pb::GetOrderBookResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.order_book(req).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn stream_book(
        &self,
        request: Request<pb::StreamBookRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamBookResponse>>, Status> {
        Ok(Response::new(self.book_stream(Authorized::of(request)?).await?))
    }

    pub(crate) async fn stream_order_book(
        &self,
        request: Request<pb::StreamOrderBookRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamOrderBookResponse>>, Status> {
        Ok(Response::new(self.order_book_stream(Authorized::of(request)?).await?))
    }

    pub(crate) async fn stream_trades(
        &self,
        request: Request<pb::StreamTradesRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamTradesResponse>>, Status> {
        let reader = ReaderTimeline::of(request.metadata());
        let call = Authorized::of(request)?;
        let start = Box::pin(reader.check(&self.ancestry, &self.reads, &self.history, call.req.from_sequence)).await?;
        let timeline = start.metadata()?;
        Ok(self.trade_stream(call, start).await?.into_resumable_response(timeline))
    }

    pub(crate) async fn stream_executions(
        &self,
        request: Request<pb::StreamExecutionsRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamExecutionsResponse>>, Status> {
        let reader = ReaderTimeline::of(request.metadata());
        let call = Authorized::of(request)?;
        let start = Box::pin(reader.check(&self.ancestry, &self.reads, &self.history, call.req.from_sequence)).await?;
        let timeline = start.metadata()?;
        Ok(self.execution_stream(call, start).await?.into_resumable_response(timeline))
    }

    pub(crate) async fn get_statistics(
        &self,
        request: Request<pb::GetStatisticsRequest>,
    ) -> Result<Response<pb::GetStatisticsResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.statistics(req).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn stream_statistics(
        &self,
        request: Request<pb::StreamStatisticsRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamStatisticsResponse>>, Status> {
        Ok(Response::new(self.statistics_stream(Authorized::of(request)?).await?))
    }

    pub(crate) async fn list_tickers(
        &self,
        request: Request<pb::ListTickersRequest>,
    ) -> Result<Response<pb::ListTickersResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.tickers(req, caller.clone()).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn list_candles(
        &self,
        request: Request<pb::ListCandlesRequest>,
    ) -> Result<Response<pb::ListCandlesResponse>, Status> {
        let read = |req, caller: Caller| async move { redacted(self.candle_page(req).await?, &caller) };
        authorized_read(&self.freshness, request, read).await
    }

    pub(crate) async fn stream_candles(
        &self,
        request: Request<pb::StreamCandlesRequest>,
    ) -> Result<Response<ResponseStream<pb::StreamCandlesResponse>>, Status> {
        Ok(Response::new(self.candle_stream(Authorized::of(request)?).await?))
    }
}
