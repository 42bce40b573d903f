//! Server-rendered SVG charts. Coordinates are percentages, so a chart fits any screen without scaling its text.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};

use crate::format::{NANOS_PER_MS, format_with};
use crate::names::Assets;

/// A chart's full width or height, in hundredths of a percent.
const WHOLE: u64 = 10_000;
/// The top and bottom of the price area, and of the volume area below it. Time labels use the remaining height.
const PRICES: (u64, u64) = (600, 7_600);
const VOLUMES: (u64, u64) = (7_900, 9_200);
/// The width of the candle area. Price labels are to its right.
const CANDLES: u64 = 8_800;
/// The number of intervals between horizontal grid lines (`LINES`), and the number of candles per time label
/// (`CANDLES_PER_TIME`).
const LINES: u64 = 4;
const CANDLES_PER_TIME: usize = 30;

/// Formats hundredths of a percent as an SVG percentage.
fn per_cent(hundredths: u64) -> String {
    format!("{}.{:02}%", hundredths / 100, hundredths % 100)
}

/// Renders a market's candles and volumes, oldest first. Hovering over a candle shows its values.
pub fn candles(candles: &[pb::Candle], market: &pb::Market, assets: &Assets, seconds: u32) -> Markup {
    let (base, quote) = (market.base_asset_id, market.quote_asset_id);
    let highest = candles.iter().map(|candle| candle.high).max().unwrap_or(0);
    let lowest = candles.iter().map(|candle| candle.low).min().unwrap_or(0);
    // If there is only one price, centre it vertically.
    let (lowest, range) = if highest == lowest { (lowest.saturating_sub(1), 2) } else { (lowest, highest - lowest) };
    let most = candles.iter().map(|candle| candle.quantity).max().unwrap_or(0).max(1);
    let part = |value: u64, of: u64, whole: u64| {
        u64::try_from(u128::from(value) * u128::from(whole) / u128::from(of)).unwrap_or(whole)
    };
    let at = |price: u64| PRICES.1 - part(price.saturating_sub(lowest).min(range), range, PRICES.1 - PRICES.0);
    // Keep a minimum number of slots, so that a few candles are not stretched across the chart.
    let slots = candles.len().max(CANDLES_PER_TIME) as u64;
    let left = |place: usize| CANDLES * place as u64 / slots;
    let wide = CANDLES / slots;
    // Omit time labels near the right edge, where they would not fit.
    let timed =
        candles.iter().enumerate().step_by(CANDLES_PER_TIME).filter(|(place, _)| left(*place) < CANDLES * 3 / 4);
    let form = if seconds >= 86_400 { "%Y-%m-%d" } else { "%m-%d %H:%M" };
    let describe = |candle: &pb::Candle| {
        let price = |price: u64| assets.amount(quote, price);
        format!(
            "{} UTC  open {}  high {}  low {}  close {}  volume {}  trades {}",
            format_with(candle.time / NANOS_PER_MS, form),
            price(candle.open),
            price(candle.high),
            price(candle.low),
            price(candle.close),
            assets.amount(base, candle.quantity),
            candle.trades
        )
    };
    html! {
        output.says { (candles.last().map(describe).unwrap_or_default()) }
        svg.candles role="img" aria-label="Prices and volumes" {
            @for line in 0..=LINES {
                @let price = lowest.saturating_add(part(line, LINES, range));
                line.grid x1="0" x2="100%" y1=(per_cent(at(price))) y2=(per_cent(at(price))) {}
                text.price x="100%" y=(per_cent(at(price))) dy="-3" { (assets.amount(quote, price)) }
            }
            @for (place, candle) in timed {
                text x=(per_cent(left(place))) y="99%" { (format_with(candle.time / NANOS_PER_MS, form)) }
            }
            @for (place, candle) in candles.iter().enumerate() {
                @let (top, bottom) = (
                    at(candle.open.max(candle.close)),
                    at(candle.open.min(candle.close)),
                );
                @let middle = per_cent(left(place) + wide / 2);
                @let volume = part(candle.quantity, most, VOLUMES.1 - VOLUMES.0);
                @let (x, width) = (per_cent(left(place) + wide / 6), per_cent(wide * 2 / 3));
                g class=(if candle.close >= candle.open { "up" } else { "down" }) data-says=(describe(candle)) {
                    rect.slot x=(per_cent(left(place))) width=(per_cent(wide)) y="0" height="100%" {}
                    line x1=(middle) x2=(middle) y1=(per_cent(at(candle.high))) y2=(per_cent(at(candle.low))) {}
                    rect x=(x) width=(width) y=(per_cent(top)) height=(per_cent((bottom - top).max(40))) {}
                    rect.volume x=(x) width=(width) y=(per_cent(VOLUMES.1 - volume)) height=(per_cent(volume)) {}
                }
            }
        }
    }
}

/// Renders the depth chart: the cumulative bid and ask quantity at each price.
pub fn depth(book: &pb::GetBookResponse) -> Markup {
    let sums = |levels: &[pb::BookLevel]| {
        let mut sum = 0_u64;
        let add = |level: &pb::BookLevel| {
            sum = sum.saturating_add(level.quantity);
            (level.price, sum)
        };
        levels.iter().map(add).collect::<Vec<_>>()
    };
    let (bids, asks) = (sums(&book.bids), sums(&book.asks));
    let most = bids.last().into_iter().chain(asks.last()).map(|(_, sum)| *sum).max().unwrap_or(0).max(1);
    let prices = || bids.iter().chain(&asks).map(|(price, _)| *price);
    let (lowest, highest) = (prices().min().unwrap_or(0), prices().max().unwrap_or(0));
    let range = u128::from(highest - lowest).max(1);
    let across = |price: u64| u128::from(price - lowest) * 1_000 / range;
    let up = |sum: u64| 100 - u128::from(sum) * 96 / u128::from(most);
    // A stepped outline, from the best price outwards.
    let outline = |side: &[(u64, u64)], end: u128| {
        let Some((best, _)) = side.first() else { return String::new() };
        let mut path = format!("M{} 100", across(*best));
        for (price, sum) in side {
            path += &format!("H{}V{}", across(*price), up(*sum));
        }
        path + &format!("H{end}V100Z")
    };
    html! {
        svg.depth viewBox="0 0 1000 100" preserveAspectRatio="none" role="img" aria-label="Market depth" {
            path.bid d=(outline(&bids, 0)) {}
            path.ask d=(outline(&asks, 1_000)) {}
        }
    }
}

/// Renders a horizontal bar that fills `value / most` of the available width.
pub fn bar(class: &str, value: u64, most: u64) -> Markup {
    let part = u128::from(value) * 10_000 / u128::from(most.max(1));
    html! {
        svg.bar.(class) aria-hidden="true" {
            rect width=(per_cent(u64::try_from(part).unwrap_or(WHOLE).min(WHOLE))) height="100%" {}
        }
    }
}

/// A bar in a Gantt chart.
#[derive(Debug)]
pub struct Span {
    pub name: Markup,
    pub from_day: i32,
    pub until_day: i32,
    /// The progress, in hundredths of a percent.
    pub done: u64,
    /// The bar's CSS class.
    pub class: &'static str,
    pub says: String,
}

/// Renders a Gantt chart: one row per span, on a shared axis of days.
pub fn days(spans: &[Span], today: i32, day: impl Fn(i32) -> String) -> Markup {
    let from = spans.iter().map(|span| span.from_day).min().unwrap_or(today).min(today);
    let until = spans.iter().map(|span| span.until_day).max().unwrap_or(today).max(today);
    let length = i64::from(until) - i64::from(from) + 1;
    let place = |day: i32| u64::try_from((i64::from(day) - i64::from(from)) * 10_000 / length).unwrap_or(0);
    html! {
        div.spans {
            div.name {}
            div.axis {
                span { (day(from)) }
                span { (day(until)) }
            }
            div.when {}
            @for span in spans {
                @let (begin, end) = (
                    place(span.from_day),
                    place(span.until_day.saturating_add(1)),
                );
                @let width = end.saturating_sub(begin).max(60);
                div.name { (span.name) }
                svg aria-hidden="true" {
                    title { (span.says) }
                    line.today x1=(per_cent(place(today))) x2=(per_cent(place(today))) y1="0" y2="100%" {}
                    rect.(span.class) x=(per_cent(begin)) width=(per_cent(width)) y="4" height="14" rx="2" {}
                    rect
                        .done
                        x=(per_cent(begin))
                        width=(per_cent(width * span.done / 10_000))
                        y="4"
                        height="14"
                        rx="2" {}
                }
                div.when { (span.says) }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn charts_stay_in_bounds_for_extreme_values() {
        let candle =
            |open, high, low, close, quantity| pb::Candle { open, high, low, close, quantity, ..Default::default() };
        let market = pb::Market { base_asset_id: 2, quote_asset_id: 1, ..pb::Market::default() };
        let assets = Assets::of(&[(1, "USD", 2), (2, "AAPL", 0)]);
        for list in [
            vec![],
            vec![candle(5, 5, 5, 5, 0)],
            vec![candle(1, u64::MAX, 1, 7, u64::MAX), candle(7, 9, 2, 3, 5)],
            vec![candle(0, 0, 0, 0, 1); 200],
        ] {
            let text = candles(&list, &market, &assets, 60).into_string();
            assert_eq!(text.matches("<g ").count(), list.len());
            assert!(!text.contains("-1") && !text.contains("NaN"), "{text}");
        }
        let level = |price, quantity| pb::BookLevel { price, quantity, order_count: 1 };
        let mut book = pb::GetBookResponse::default();
        let _ = depth(&book);
        (book.bids, book.asks) = (vec![level(99, 5), level(98, u64::MAX)], vec![level(101, 7)]);
        let text = depth(&book).into_string();
        assert!(text.contains("M333 100H333V100H0V4H0V100Z"), "{text}");
        let _ = bar("bid", u64::MAX, 1);
        let span =
            Span { name: html! {}, from_day: i32::MIN, until_day: i32::MAX, done: 0, class: "", says: String::new() };
        let _ = days(&[span], 0, |day| day.to_string());
    }
}
