//! The charts of candles and of single trades, with round price ticks and the last price.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::instrument::Instrument;
use crate::format::{DAY_MS, NANOS_PER_MS, format_with};
use crate::view::chart::{WHOLE, per_cent};

/// The maximum and minimum number of intervals that the chart spans. The minimum keeps the candles narrow when there
/// are only a few.
pub const INTERVALS_MAX: u32 = 90;
const INTERVALS_MIN: u32 = 30;
/// The top and bottom of the price area, and of the volume area below it. Time labels use the remaining height. These
/// positions and the sizes below are in hundredths of a percent of the chart.
const PRICES: (u64, u64) = (300, 7_500);
const VOLUMES: (u64, u64) = (7_900, 9_200);
/// The minimum height of a candle's body.
const BODY_MIN: u64 = 40;
/// A price label this close to the last price is omitted, because the two labels would overlap.
const LABEL_HEIGHT: u64 = 700;
/// A time label this close to the left edge is omitted, because it would not fit.
const LABEL_MARGIN: u64 = 600;
/// Each axis uses a tick step so large that the range of prices, or of times, covers at most this many steps.
const STEPS_MAX: u64 = 5;

const MINUTE_MS: u64 = 60_000;
/// The steps of the time axis that are shorter than a day, in minutes. Longer steps are [`DAY_STEPS`] or whole weeks.
const MINUTE_STEPS: [u64; 9] = [5, 10, 15, 30, 60, 120, 180, 360, 720];
const DAY_STEPS: [u64; 2] = [1, 2];
const WEEK_MS: u64 = 7 * DAY_MS;
/// The first Monday after the Unix epoch. Steps of whole weeks start on Mondays.
const MONDAY_MS: u64 = 4 * DAY_MS;

/// Returns `value / range` of `whole`, at most `whole`.
fn share(value: u64, range: u64, whole: u64) -> u64 {
    u64::try_from(u128::from(value.min(range)) * u128::from(whole) / u128::from(range.max(1))).unwrap_or(whole)
}

/// A price axis whose ends and ticks are multiples of 1, 2 or 5 times a power of ten.
#[derive(Debug, PartialEq, Eq)]
struct PriceAxis {
    low: u64,
    high: u64,
    step: u64,
}

impl PriceAxis {
    fn covering(low: u64, high: u64) -> Self {
        // Centre a single price.
        let (low, high) = if low == high { (low.saturating_sub(1), high.saturating_add(1)) } else { (low, high) };
        let mut steps =
            (0..=u64::MAX.ilog10()).flat_map(|power| [1, 2, 5].map(|it| 10_u64.pow(power).saturating_mul(it)));
        let step = steps.find(|step| *step >= (high - low).div_ceil(STEPS_MAX)).unwrap_or(u64::MAX);
        Self { low: low / step * step, high: high.div_ceil(step).saturating_mul(step), step }
    }

    fn ticks(&self) -> impl Iterator<Item = u64> {
        (self.low / self.step..=self.high / self.step).map(|index| index * self.step)
    }

    fn y(&self, price: u64) -> u64 {
        PRICES.1 - share(price.saturating_sub(self.low), self.high - self.low, PRICES.1 - PRICES.0)
    }

    fn grid(&self, instrument: &Instrument, last_price: u64) -> Html {
        html! {
            @for price in self.ticks() {
                @let y = per_cent(self.y(price));
                line.grid x1="0" x2="100%" y1=(y) y2=(y) {}
                @if self.y(price).abs_diff(self.y(last_price)) >= LABEL_HEIGHT {
                    text.price x="100%" y=(y) dx="8" { (instrument.price(price)) }
                }
            }
        }
    }

    fn last(&self, instrument: &Instrument, last_price: u64) -> Html {
        let y = per_cent(self.y(last_price));
        html! {
            line.last x1="0" x2="100%" y1=(y) y2=(y) {}
            text.price.last x="100%" y=(y) dx="8" { (instrument.price(last_price)) }
        }
    }
}

/// A linear time axis that ends with the newest candle, so an interval without trades is a gap.
#[derive(Debug)]
struct TimeAxis {
    from_ms: u64,
    length_ms: u64,
}

impl TimeAxis {
    fn covering(candles: &[pb::Candle], interval_ms: u64) -> Self {
        let until_ms = candles.last().map_or(0, start_ms) + interval_ms;
        let [shortest, longest] = [INTERVALS_MIN, INTERVALS_MAX].map(|count| u64::from(count) * interval_ms);
        let oldest = candles.iter().map(|candle| until_ms.saturating_sub(start_ms(candle))).find(|age| *age <= longest);
        let length_ms = oldest.unwrap_or(0).max(shortest);
        Self { from_ms: until_ms.saturating_sub(length_ms), length_ms }
    }

    fn ticks(&self) -> impl Iterator<Item = u64> {
        let least = self.length_ms.div_ceil(STEPS_MAX);
        let mut steps = MINUTE_STEPS.map(|it| it * MINUTE_MS).into_iter().chain(DAY_STEPS.map(|it| it * DAY_MS));
        let step = steps.find(|step| *step >= least).unwrap_or_else(|| least.next_multiple_of(WEEK_MS));
        let first = self.from_ms.saturating_sub(MONDAY_MS).next_multiple_of(step) + MONDAY_MS;
        let until_ms = self.from_ms + self.length_ms;
        std::iter::successors(Some(first), move |time| Some(time + step)).take_while(move |time| *time < until_ms)
    }

    fn x(&self, time_ms: u64) -> u64 {
        share(time_ms.saturating_sub(self.from_ms), self.length_ms, WHOLE)
    }

    fn label(&self, time_ms: u64) -> String {
        let form = match time_ms % DAY_MS {
            0 if self.length_ms > 52 * WEEK_MS => "%b %Y",
            0 => "%-d %b",
            _ => "%H:%M",
        };
        format_with(time_ms, form)
    }
}

fn start_ms(candle: &pb::Candle) -> u64 {
    candle.time / NANOS_PER_MS
}

fn describe(candle: &pb::Candle, instrument: &Instrument) -> String {
    let [open, high, low, close] = [candle.open, candle.high, candle.low, candle.close].map(|it| instrument.price(it));
    let (time, volume) = (format_with(start_ms(candle), "%Y-%m-%d %H:%M"), instrument.quantity(candle.quantity));
    format!("{time} UTC  O\u{a0}{open}  H\u{a0}{high}  L\u{a0}{low}  C\u{a0}{close}  volume\u{a0}{volume}")
}

/// Renders candles of `seconds` each, given oldest first. Hovering over a candle shows its values.
pub fn chart(candles: &[pb::Candle], instrument: &Instrument, seconds: u32, last_price: u64) -> Html {
    let interval_ms = u64::from(seconds.max(1)) * 1_000;
    let times = TimeAxis::covering(candles, interval_ms);
    let candles = &candles[candles.partition_point(|candle| start_ms(candle) < times.from_ms)..];
    let low = candles.iter().map(|candle| candle.low).fold(last_price, u64::min);
    let prices = PriceAxis::covering(low, candles.iter().map(|candle| candle.high).fold(last_price, u64::max));
    let most = candles.iter().map(|candle| candle.quantity).max().unwrap_or(0);
    let slot = share(interval_ms, times.length_ms, WHOLE);
    html! {
        output.says { (candles.last().map(|candle| describe(candle, instrument)).unwrap_or_default()) }
        div.plot {
            svg.candles role="img" aria-label="Prices and volumes" {
                (prices.grid(instrument, last_price))
                @for time in times.ticks().filter(|time| times.x(*time) >= LABEL_MARGIN) {
                    @let x = per_cent(times.x(time));
                    line.grid x1=(x) x2=(x) y1=(per_cent(PRICES.0)) y2=(per_cent(VOLUMES.1)) {}
                    text.time x=(x) y="99%" { (times.label(time)) }
                }
                @for candle in candles {
                    @let left = times.x(start_ms(candle));
                    @let (top, bottom) =
                        (prices.y(candle.open.max(candle.close)), prices.y(candle.open.min(candle.close)));
                    @let middle = per_cent(left + slot / 2);
                    @let (x, width) = (per_cent(left + slot / 6), per_cent(slot * 2 / 3));
                    @let volume = share(candle.quantity, most, VOLUMES.1 - VOLUMES.0);
                    g class=(if candle.close >= candle.open { "up" } else { "down" })
                        data-says=(describe(candle, instrument)) {
                        rect.slot x=(per_cent(left)) width=(per_cent(slot)) y="0" height=(per_cent(VOLUMES.1)) {}
                        line x1=(middle) x2=(middle)
                            y1=(per_cent(prices.y(candle.high))) y2=(per_cent(prices.y(candle.low))) {}
                        rect x=(x) width=(width) y=(per_cent(top)) height=(per_cent((bottom - top).max(BODY_MIN))) {}
                        rect.volume x=(x) width=(width) y=(per_cent(VOLUMES.1 - volume)) height=(per_cent(volume)) {}
                    }
                }
                (prices.last(instrument, last_price))
            }
            // This invisible copy of the longest label reserves the width of the price axis.
            span aria-hidden="true" { (instrument.price(prices.high)) }
        }
    }
}

/// Renders trades, given oldest first, at equal distances. The list must not be empty.
pub fn trade_chart(trades: &[&pb::Trade], instrument: &Instrument) -> Html {
    let (first, last) = (trades[0], trades[trades.len() - 1]);
    let all = || trades.iter().map(|trade| trade.price);
    let prices = PriceAxis::covering(all().fold(last.price, u64::min), all().fold(last.price, u64::max));
    let most = trades.iter().map(|trade| trade.quantity).max().unwrap_or(0);
    let slots = (trades.len() as u64).max(INTERVALS_MIN.into());
    let (slot, unused) = (WHOLE / slots, slots - trades.len() as u64);
    let clock = |trade: &pb::Trade| format_with(trade.time / NANOS_PER_MS, "%Y-%m-%d %H:%M:%S");
    let describe = |trade: &pb::Trade| {
        format!("{} UTC · {} at {}", clock(trade), instrument.quantity(trade.quantity), instrument.price(trade.price))
    };
    html! {
        output.says { (describe(last)) }
        div.plot {
            svg.candles role="img" aria-label="Prices and quantities of the newest trades" {
                (prices.grid(instrument, last.price))
                text x="0" y="99%" { (trades.len()) @if trades.len() == 1 { " trade" } @else { " trades" } " since " (clock(first)) " UTC" }
                @for (index, trade) in trades.iter().enumerate() {
                    @let left = share(unused + index as u64, slots, WHOLE);
                    @let before = trades[index.saturating_sub(1)].price;
                    @let (x, y) = (per_cent(left), per_cent(prices.y(trade.price)));
                    @let volume = share(trade.quantity, most, VOLUMES.1 - VOLUMES.0);
                    g class=(if trade.taker_side() == pb::Side::Buy { "up" } else { "down" }) data-says=(describe(trade)) {
                        rect.slot x=(x) width=(per_cent(slot)) y="0" height=(per_cent(VOLUMES.1)) {}
                        line.step x1=(x) x2=(x) y1=(per_cent(prices.y(before))) y2=(y) {}
                        line.step x1=(x) x2=(per_cent(left + slot)) y1=(y) y2=(y) {}
                        rect.volume x=(x) width=(per_cent(slot * 2 / 3)) y=(per_cent(VOLUMES.1 - volume))
                            height=(per_cent(volume)) {}
                    }
                }
                (prices.last(instrument, last.price))
            }
            span aria-hidden="true" { (instrument.price(prices.high)) }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2026-12-23 00:00 UTC.
    const MIDNIGHT_MS: u64 = 20_810 * DAY_MS;

    fn at_minute(minute: u64) -> pb::Candle {
        pb::Candle { time: (MIDNIGHT_MS + minute * MINUTE_MS) * NANOS_PER_MS, ..pb::Candle::default() }
    }

    #[test]
    fn price_ticks_are_round_and_cover_the_prices() {
        let ticks = |low, high| PriceAxis::covering(low, high).ticks().collect::<Vec<_>>();
        assert_eq!(ticks(18_723, 18_791), [18_720, 18_740, 18_760, 18_780, 18_800]);
        assert_eq!(ticks(6_432_107, 6_610_000), [6_400_000, 6_450_000, 6_500_000, 6_550_000, 6_600_000, 6_650_000]);
        assert_eq!(ticks(5, 5), [4, 5, 6]);
    }

    #[test]
    fn the_time_axis_is_linear_and_has_round_ticks() {
        let candles = [0, 562, 563, 601].map(at_minute);
        let axis = TimeAxis::covering(&candles, MINUTE_MS);
        assert_eq!(candles[1..].iter().map(|candle| axis.x(start_ms(candle))).collect::<Vec<_>>(), [0, 250, 9_750]);
        assert_eq!(axis.ticks().map(|time| axis.label(time)).collect::<Vec<_>>(), ["09:30", "09:40", "09:50", "10:00"]);
        let days = TimeAxis::covering(&[at_minute(0)], DAY_MS);
        assert_eq!(
            days.ticks().map(|time| days.label(time)).collect::<Vec<_>>(),
            ["30 Nov", "7 Dec", "14 Dec", "21 Dec"]
        );
    }

    #[test]
    fn extreme_values_stay_in_bounds() {
        let candle = |open, high, low, close, quantity| pb::Candle { open, high, low, close, quantity, ..at_minute(1) };
        for list in [
            vec![],
            vec![candle(5, 5, 5, 5, 0)],
            vec![candle(1, u64::MAX, 1, 7, u64::MAX), candle(7, 9, 2, 3, 5)],
            vec![pb::Candle::default(); 200],
        ] {
            for seconds in [0, 60, u32::MAX] {
                let text = chart(&list, &Instrument::shares("USD"), seconds, 5).into_string();
                assert_eq!(text.matches("<g ").count(), list.len());
                assert!(
                    text.matches("class=\"grid\"").count() <= 13 && text.contains("<line class=\"last\""),
                    "{text}"
                );
            }
        }
    }
}
