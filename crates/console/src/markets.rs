//! The market list with daily statistics, and the market page with candles, order book and trades.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};

use crate::api::ApiClient;
use crate::chart;
use crate::format::{self, NANOS_PER_MS, PLACEHOLDER, describe, grouped, time_short};
use crate::forms;
use crate::names::Assets;
use crate::page::{Page, PageError, Section, Viewer};
use crate::query::Query;
use crate::table::head;

/// Markets per page.
const MARKETS_SHOWN: u32 = 50;
/// Candles per chart.
const CANDLES_SHOWN: u32 = 90;
/// Price levels per side: `LEVELS` in the depth chart, and `LEVELS_SHOWN` in the order book table.
const LEVELS: u32 = 50;
const LEVELS_SHOWN: usize = 10;
/// The number of recent trades listed.
const TRADES_SHOWN: u32 = 20;
/// The selectable candle intervals, in seconds, with their labels.
const INTERVALS: [(u32, &str); 5] = [(60, "1 min"), (300, "5 min"), (3_600, "1 h"), (14_400, "4 h"), (86_400, "1 day")];

/// Renders the market list.
pub async fn list(ask: &ApiClient, query: &Query, viewer: &Viewer) -> Result<Page, PageError> {
    let page = Some(pb::Page { size: MARKETS_SHOWN, token: query.get("page").to_owned(), descending: false });
    let response = ask.of(pb::ListMarketsRequest { page, consistency: ask.read_consistency() }).await?;
    let mut rows = Vec::new();
    for market in response.markets {
        let request = pb::GetStatisticsRequest { market_id: market.market_id, consistency: ask.read_consistency() };
        // A market is listed even if the user may not read its statistics.
        let response = if viewer.reads_market(market.market_id) { ask.call_optional(request).await? } else { None };
        let statistics = response.and_then(|response| response.statistics).unwrap_or_default();
        rows.push((market, statistics));
    }
    let assets = ask.assets(rows.iter().flat_map(|(market, _)| [market.base_asset_id, market.quote_asset_id])).await?;
    let next = &response.next_page_token;
    let table = html! {
        @if rows.is_empty() {
            p.quiet { "No markets. Create one with counterfoil ctl market create." }
        } @else {
            div.table {
                table {
                    (head("Market | Last: | Change: | Bid: | Ask: | Volume today: | Phase"))
                    tbody {
                        @for (market, day) in &rows { (row(market, day, &assets)) }
                    }
                }
            }
        }
        @if !next.is_empty() {
            p {
                a href=(query.with("/markets", "page", next)) { "Next page" }
            }
        }
    };
    Ok(Page::new(Section::Markets, "Markets").part("markets", table))
}

fn row(market: &pb::Market, day: &pb::MarketStatistics, assets: &Assets) -> Markup {
    let price = |level: Option<&pb::BookLevel>| {
        level.map_or_else(|| PLACEHOLDER.to_owned(), |level| assets.amount(market.quote_asset_id, level.price))
    };
    html! {
        tr {
            td {
                a href=(format!("/markets/{}", market.market_id)) { (market.symbol) }
            }
            td.number { (last(market, day.last_price, assets)) }
            td.number { (change(day)) }
            td.number { (price(day.best_bid.as_ref())) }
            td.number { (price(day.best_ask.as_ref())) }
            td.number { (assets.amount(market.base_asset_id, day.day.unwrap_or_default().quantity)) }
            td { (phase(market.phase)) }
        }
    }
}

fn last(market: &pb::Market, price: u64, assets: &Assets) -> String {
    if price == 0 { PLACEHOLDER.to_owned() } else { assets.amount(market.quote_asset_id, price) }
}

/// Renders the percentage change of the last price from the previous close.
fn change(day: &pb::MarketStatistics) -> Markup {
    if day.previous_close == 0 || day.last_price == 0 {
        return html! {
            (PLACEHOLDER)
        };
    }
    let (last, before) = (i128::from(day.last_price), i128::from(day.previous_close));
    let (class, sign) = if last < before { ("down", "−") } else { ("up", "+") };
    // In hundredths of a percent, rounded to the nearest.
    let size = ((last - before).abs() * 20_000 / before + 1) / 2;
    html! {
        span.(class) { (sign) (grouped(&(size / 100).to_string())) "." (format!("{:02}", size % 100)) " %" }
    }
}

fn phase(number: i32) -> Markup {
    let is_open = number == pb::Phase::Continuous as i32;
    html! {
        span.tag.bad[!is_open] { (describe!(pb::Phase, "PHASE", number)) }
    }
}

/// Renders a market's page.
pub async fn page(ask: &ApiClient, query: &Query, viewer: &Viewer, market_id: u32) -> Result<Page, PageError> {
    let consistency = ask.read_consistency();
    let key = Some(pb::get_market_request::Key::MarketId(market_id));
    let market = ask.of(pb::GetMarketRequest { key, consistency }).await?.market.unwrap_or_default();
    let assets = ask.assets([market.base_asset_id, market.quote_asset_id]).await?;
    let day = ask.of(pb::GetStatisticsRequest { market_id, consistency }).await?.statistics.unwrap_or_default();
    let seconds = query.number("interval").unwrap_or(INTERVALS[0].0);
    let newest = |size| Some(pb::Page { size, token: String::new(), descending: true });
    let request = pb::ListCandlesRequest {
        market_id,
        interval_seconds: seconds,
        page: newest(CANDLES_SHOWN),
        consistency,
        ..pb::ListCandlesRequest::default()
    };
    let mut candles = ask.of(request).await?.candles;
    candles.reverse();
    let book = ask.of(pb::GetBookRequest { market_id, depth: LEVELS, consistency }).await?;
    let request = pb::ListTradesRequest { market_id, account_id: 0, page: newest(TRADES_SHOWN), consistency };
    let trades = ask.of(request).await?.trades;
    let path = format!("/markets/{market_id}");
    let chart = html! {
        nav.choices aria-label="Interval" {
            @for (length, name) in INTERVALS {
                a   href=(query.with(&path, "interval", &length.to_string()))
                    aria-current=[(length == seconds).then_some("true")]
                { (name) }
            }
        }
        @if candles.is_empty() {
            p.quiet { "No trades yet." }
        } @else { (chart::candles(&candles, &market, &assets, seconds)) }
    };
    let page = Page::new(Section::Markets, market.symbol.clone())
        .part("day", today(&market, &day, &assets))
        .part("chart", chart)
        .part("book", ladder(&market, &book, &assets))
        .part("trades", tape(&market, &trades, &assets));
    Ok(match forms::order(viewer, &market) {
        Some(form) => page.part("enter", form),
        None => page,
    })
}

fn today(market: &pb::Market, day: &pb::MarketStatistics, assets: &Assets) -> Markup {
    let (base, quote) = (market.base_asset_id, market.quote_asset_id);
    let traded = day.day.unwrap_or_default();
    let price = |price| last(market, price, assets);
    let figures = [
        ("Open", price(traded.open)),
        ("High", price(traded.high)),
        ("Low", price(traded.low)),
        ("Previous close", price(day.previous_close)),
        ("Volume", assets.sum(base, traded.quantity)),
        ("Turnover", assets.sum(quote, traded.notional)),
        ("Trades", grouped(&traded.trades.to_string())),
    ];
    html! {
        p.headline {
            strong { (price(day.last_price)) }
            " "
            (assets.code(quote))
            " "
            (change(day))
            " "
            (phase(day.phase))
        }
        dl.row {
            @for (what, value) in figures {
                div {
                    dt { (what) }
                    dd { (value) }
                }
            }
        }
        @if let Some(auction) = &day.auction {
            p {
                "Indicative auction result: " (assets.amount(base, auction.quantity)) " " (assets.code(base)) " at "
                strong { (price(auction.price)) } "."
            }
        }
        p.quiet { "Daily statistics start at midnight UTC." }
    }
}

fn ladder(market: &pb::Market, book: &pb::GetBookResponse, assets: &Assets) -> Markup {
    let (base, quote) = (market.base_asset_id, market.quote_asset_id);
    let shown = |side: &[pb::BookLevel]| side[..side.len().min(LEVELS_SHOWN)].to_vec();
    let (bids, mut asks) = (shown(&book.bids), shown(&book.asks));
    let most = bids.iter().chain(&asks).map(|level| level.quantity).max().unwrap_or(1);
    let best = book.asks.first().zip(book.bids.first());
    // The book can be crossed while an auction collects orders, which would make the spread negative.
    let spread = best.map(|(ask, bid)| ask.price.checked_sub(bid.price));
    asks.reverse();
    let level = |class: &'static str, level: &pb::BookLevel| {
        html! {
            tr {
                td.number {
                    span.(class) { (assets.amount(quote, level.price)) }
                }
                td.number { (assets.amount(base, level.quantity)) }
                td.number { (level.order_count) }
                td.bars { (chart::bar(class, level.quantity, most)) }
            }
        }
    };
    html! {
        h2 { "Order book" }
        @if bids.is_empty() && asks.is_empty() {
            p.quiet { "The order book is empty." }
        } @else {
            (chart::depth(book))
            table.ladder {
                thead {
                    tr {
                        th.number { "Price" }
                        th.number { (assets.code(base)) }
                        th.number { "Orders" }
                        th { "" }
                    }
                }
                tbody {
                    @for ask in &asks { (level("ask", ask)) }
                    tr.spread {
                        td colspan="4" {
                            @match spread {
                                Some(Some(spread)) => { "Spread " (assets.amount(quote, spread)) }
                                Some(None) => { "Crossed: collecting orders for an auction" }
                                None => { "No spread: one side is empty" }
                            }
                        }
                    }
                    @for bid in &bids { (level("bid", bid)) }
                }
            }
        }
    }
}

fn tape(market: &pb::Market, trades: &[pb::Trade], assets: &Assets) -> Markup {
    let (base, quote) = (market.base_asset_id, market.quote_asset_id);
    html! {
        h2 { "Recent trades" }
        @if trades.is_empty() {
            p.quiet { "No trades yet." }
        } @else {
            table {
                thead {
                    tr {
                        th { "Time (UTC)" }
                        th.number { "Price" }
                        th.number { (assets.code(base)) }
                        th { "Taker side" }
                    }
                }
                tbody {
                    @for trade in trades {
                        @let buys = trade.taker_side == pb::Side::Buy as i32;
                        tr {
                            td {
                                time title=(format::time(trade.time)) { (time_short(trade.time / NANOS_PER_MS, format::today())) }
                            }
                            td.number {
                                span.(if buys { "bid" } else { "ask" }) { (assets.amount(quote, trade.price)) }
                            }
                            td.number { (assets.amount(base, trade.quantity)) }
                            td {
                                @if buys { "buy" } @else { "sell" }
                            }
                        }
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_rounded_to_the_nearest() {
        let day = pb::MarketStatistics { previous_close: 18_726, last_price: 18_723, ..Default::default() };
        assert!(change(&day).into_string().contains("−0.02 %"));
    }

    #[test]
    fn a_market_is_shown_in_its_assets_decimals() {
        let assets = Assets::of(&[(1, "<script>", 2), (2, "AAPL", 0)]);
        let market = pb::Market { base_asset_id: 2, quote_asset_id: 1, ..pb::Market::default() };
        let level = |price, quantity| pb::BookLevel { price, quantity, order_count: 1 };
        let book = pb::GetBookResponse {
            bids: vec![level(18_723, 4)],
            asks: vec![level(18_730, 1_000), level(18_731, 7)],
            ..pb::GetBookResponse::default()
        };
        let text = ladder(&market, &book, &assets).into_string();
        for shown in ["187.23", "1,000", "Spread 0.07"] {
            assert!(text.contains(shown), "{shown}: {text}");
        }
        assert!(text.find("187.31") < text.find("187.30"), "the best ask should be next to the spread");
        let day = pb::MarketStatistics { last_price: 9_900, previous_close: 10_000, ..Default::default() };
        let text = today(&market, &day, &assets).into_string();
        assert!(text.contains("−1.00 %") && text.contains("&lt;script&gt;") && !text.contains("<script>"), "{text}");
    }
}
