//! A market's phase, its daily statistics, and the notices that traders and operators must see.

use counterfoil_client::health::schedule_finding;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};

use crate::api::instrument::Instrument;
use crate::format::{
    NANOS_PER_MS, PLACEHOLDER, describe, format_with, grouped, sentence, time_short, today, with_code,
};

/// The format of a scheduled time.
const MINUTE_FORMAT: &str = "%Y-%m-%d %H:%M";

/// Renders the percentage change from the price `before` to the price `last`.
pub fn change(before: u64, last: u64) -> Html {
    if before == 0 || last == 0 {
        return html! { (PLACEHOLDER) };
    }
    let (last, before) = (i128::from(last), i128::from(before));
    let (class, sign) = if last < before { ("down", "−") } else { ("up", "+") };
    // In hundredths of a percent, rounded to the nearest.
    let size = ((last - before).abs() * 20_000 / before + 1) / 2;
    html! {
        span.(class) { (sign) (grouped(&(size / 100).to_string())) "." (format!("{:02}", size % 100)) " %" }
    }
}

/// Renders a market's phase, or that it is suspended or delisted.
pub fn phase(market: &pb::Market) -> Html {
    html! {
        span.tag.bad[market.phase() != pb::Phase::Continuous] {
            @if market.delisted {
                "delisted"
            } @else if market.suspended {
                "suspended"
            } @else {
                (describe!(pb::Phase, "PHASE", market.phase))
            }
        }
    }
}

/// Renders a warning if the schedule of one of these markets ends soon or has ended.
pub fn schedule_warning(markets: &[pb::Market], now_ms: u64) -> Html {
    html! {
        @if let Some(finding) = schedule_finding(markets, now_ms * NANOS_PER_MS) {
            p.alert { (with_code(&sentence(finding.message))) }
        }
    }
}

/// Renders why a market does not trade continuously.
pub fn notices(market: &pb::Market) -> Html {
    let notice = match market.phase() {
        _ if market.delisted => Some("The market is delisted. It accepts no orders and will not reopen."),
        _ if market.suspended => {
            Some("The market is suspended until an operator resumes it. Orders can only be cancelled.")
        }
        pb::Phase::Halted => Some("The market is halted. Orders can only be cancelled."),
        pb::Phase::Closed => Some("The market is closed. Orders can only be cancelled."),
        _ => None,
    };
    html! {
        @if let Some(notice) = notice { p.alert { (notice) } }
        @if market.phase() == pb::Phase::Auction {
            p.answer {
                "An auction is collecting orders. They trade when it ends"
                @if market.reopens_at != 0 {
                    ", which is due by " (time_short(market.reopens_at / NANOS_PER_MS, today())) " UTC"
                }
                "."
            }
        }
    }
}

/// Renders the top of a market's page.
pub fn summary(instrument: &Instrument, statistics: &pb::MarketStatistics, now_ms: u64) -> Html {
    let market = &instrument.market;
    let (day, recent) = (statistics.day.unwrap_or_default(), statistics.last_24_hours.unwrap_or_default());
    let price = |price| instrument.known_price(price);
    let volume = |quantity: u64| format!("{} {}", instrument.quantity(quantity), instrument.base.code);
    let mut figures = vec![
        ("Open", price(day.open)),
        ("High", price(day.high)),
        ("Low", price(day.low)),
        ("VWAP", price(day.average_price)),
        ("Previous close", price(statistics.previous_close)),
        ("Volume", volume(day.quantity)),
        ("Turnover", instrument.money(day.notional)),
        ("Trades", grouped(&day.trades.to_string())),
        ("24 h volume", volume(recent.quantity)),
    ];
    if market.band_low > market.band_high {
        figures.push(("Price band", "Empty: nothing can trade".to_owned()));
    } else if market.band_high != 0 {
        figures.push(("Price band", format!("{} to {}", price(market.band_low), price(market.band_high))));
    }
    let next = market.schedule.iter().find(|change| change.time / NANOS_PER_MS > now_ms);
    html! {
        p.headline {
            strong { (price(statistics.last_price)) } " " (instrument.quote.code) " "
            @if statistics.previous_close != 0 { (change(statistics.previous_close, statistics.last_price)) " " }
            (phase(market))
        }
        dl.row {
            @for (name, value) in figures {
                div { dt { (name) } dd { (value) } }
            }
        }
        p.quiet {
            "The trading day started at " (format_with(statistics.day_starts_at / NANOS_PER_MS, MINUTE_FORMAT)) " UTC."
            @if let Some(next) = next {
                " Next scheduled phase: " (describe!(pb::Phase, "PHASE", next.phase)) " at "
                (format_with(next.time / NANOS_PER_MS, MINUTE_FORMAT)) " UTC."
            }
        }
        (notices(market))
        (schedule_warning(std::slice::from_ref(market), now_ms))
        @if let Some(auction) = &statistics.auction {
            p { "Indicative auction result: " (volume(auction.quantity)) " at " strong { (price(auction.price)) } "." }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_is_rounded_to_the_nearest() {
        assert!(change(18_726, 18_723).into_string().contains("−0.02 %"));
    }

    #[test]
    fn the_summary_escapes_asset_codes() {
        let day = pb::MarketStatistics { last_price: 9_900, previous_close: 10_000, ..Default::default() };
        let text = summary(&Instrument::shares("<script>"), &day, 0).into_string();
        assert!(text.contains("−1.00 %") && text.contains("&lt;script&gt;") && !text.contains("<script>"), "{text}");
    }
}
