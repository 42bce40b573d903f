//! Prints markets, with their price bands, auction rules and hours.

use super::fee_tier::format_rate;
use super::unit_fees;
use crate::cli::ctl::base::{CliError, Context, print, warn, words};
use crate::cli::table::{Facts, Table, list, nonzero, time};
use crate::client::names::Market;
use crate::client::{api, calendar};
use crate::core::decimal;
use crate::machine;
use crate::proto::defaults::NO_LIMIT;

/// The scale that converts the API's millionths to percent.
const PERCENT_SCALE: u8 = 4;
/// The description of a band range without a price.
pub const EMPTY_RANGE: &str = "empty, so nothing can trade: set a reference price with `market reference`, or widen the bands with `market bands`";

/// Reads a market, and prints it as JSON or with `print`.
pub async fn show(
    context: &mut Context,
    name: &str,
    consistency: Option<api::Consistency>,
    print: impl AsyncFnOnce(&mut Context, &Market) -> Result<(), CliError>,
) -> Result<(), CliError> {
    let response = context.names.get_market(name, consistency).await?;
    let is_printed = context.printed_json(&response)?;
    let named = context.names.with_assets(response.market.unwrap_or_default()).await?;
    if !is_printed {
        print(context, &named).await?;
    }
    warn_of_expiry(&named.market);
    Ok(())
}

/// Prints a warning if the market's schedule runs out soon.
pub fn warn_of_expiry(market: &api::Market) {
    if let Some(warning) = calendar::expiry_warning(market, machine::unix_ms() * 1_000_000) {
        warn(&warning);
    }
}

pub async fn print_markets(context: &mut Context, markets: &[api::Market]) -> Result<(), CliError> {
    let mut rows = Vec::new();
    for market in markets {
        rows.push((market, context.names.with_assets(market.clone()).await?));
    }
    let rate = |rate| format_rate(rate, context);
    let table = Table::of(&rows)
        .number("id", |(market, _)| market.market_id)
        .text("symbol", |(market, _)| &market.symbol)
        .text("base", |(_, named)| &named.base.code)
        .text("quote", |(_, named)| &named.quote.code)
        .price("tick", |market| market.tick)
        .quantity("lot", |market| market.lot)
        .text("maker / taker fee", |(market, _)| format!("{} / {}", rate(market.maker_fee), rate(market.taker_fee)))
        .number("fees to", |(market, _)| market.fee_account_id)
        .text("phase", |(market, _)| words::phase(market.phase))
        .price("last", |market| nonzero(market.last_price))
        .text("status", |(_, named)| named.status())
        .names_of("fees to", "fee account name");
    context.print(table).await
}

pub async fn print_details(context: &mut Context, named: &Market) -> Result<(), CliError> {
    let market = &named.market;
    print_markets(context, std::slice::from_ref(market)).await?;
    let mut facts = Facts::default();
    let if_limited = |limit| Some(limit).filter(|limit| *limit != NO_LIMIT);
    facts.add("maximum quantity", if_limited(market.quantity_max).map(|limit| named.quantity(limit)));
    facts.add("maximum notional", if_limited(market.notional_max).map(|limit| named.money(limit)));
    facts.add("minimum notional", nonzero(market.notional_min).map(|minimum| named.money(minimum)));
    facts.add("price decimals", nonzero(market.price_decimals));
    unit_fees::add_facts(&mut facts, market.unit_fees, named);
    let reference = nonzero(market.reference_price).filter(|price| *price != market.last_price);
    facts.add("reference price", reference.map(|price| named.price(price)));
    facts.add("band range", band_range(named));
    facts.add("phase set by", phase_setter(market.phase_set_by()));
    facts.add("trading date", nonzero(market.trading_date.as_str()));
    facts.add("auction", nonzero(market.auction_kind).map(|_| format!("{:?}", market.auction_kind()).to_lowercase()));
    facts.add("auction ends by", nonzero(market.reopens_at).map(time));
    for (name, rule, _) in auction_rules(market) {
        facts.add(name, rule);
    }
    facts.add("hours", market.calendar.as_ref().map(calendar::describe));
    facts.add("scheduled through", nonzero(calendar::schedule_end(market)).map(time));
    facts.print()
}

const fn phase_setter(setter: api::PhaseSetter) -> Option<&'static str> {
    match setter {
        api::PhaseSetter::Unspecified => None,
        api::PhaseSetter::Schedule => Some("the schedule"),
        api::PhaseSetter::Operator => Some("an operator"),
        api::PhaseSetter::PriceBand => Some("a price band"),
    }
}

/// Returns the prices at which the market can trade now, if a band applies.
fn band_range(market: &Market) -> Option<String> {
    let api::Market { band_low, band_high, .. } = market.market;
    if band_low > band_high {
        return Some(EMPTY_RANGE.to_owned());
    }
    (band_high != 0).then(|| format!("{} to {}", market.price(band_low), market.price(band_high)))
}

pub fn print_bands(named: &Market) -> Result<(), CliError> {
    let Some(bands) = named.market.bands else { return print("the market has no price bands") };
    let mut facts = Facts::default();
    facts.add("static", band(named, bands.static_band, named.market.auction_price));
    facts.add("dynamic", band(named, bands.dynamic_band, named.market.reference_price));
    match bands.auction_seconds {
        0 => facts.add("on breach", "the order's remainder is cancelled"),
        seconds => facts.add("on breach", format!("an auction of {seconds} s")),
    }
    facts.add("band range", band_range(named));
    facts.print()
}

fn band(market: &Market, width: u32, reference: u64) -> String {
    let from = if reference == 0 { "no price yet".to_owned() } else { market.price(reference) };
    if width == 0 {
        "none".to_owned()
    } else {
        format!("{}% from {from}", decimal::format(width.into(), PERCENT_SCALE))
    }
}

pub fn print_auction_rules(named: &Market) -> Result<(), CliError> {
    print(&list(auction_rules(&named.market).map(|(name, rule, unset)| (name, rule.unwrap_or(unset.to_owned())))))
}

/// Returns each auction rule's name, its description if it is set, and its description otherwise.
fn auction_rules(market: &api::Market) -> [(&'static str, Option<String>, &'static str); 3] {
    let rules = market.auction_rules.unwrap_or_default();
    let seconds = nonzero(rules.extension_seconds).or(nonzero(market.bands.unwrap_or_default().auction_seconds));
    let extensions = nonzero(rules.extensions_max).zip(seconds);
    [
        ("auction extensions", extensions.map(|(count, seconds)| format!("up to {count} of {seconds} s")), "none"),
        ("random end", nonzero(rules.random_end_seconds).map(|seconds| format!("up to {seconds} s")), "none"),
        ("auction tie-break", rules.nearest_limit.then(|| "nearest limit price".to_owned()), "reference price"),
    ]
}

/// Prints the schedule, and then the calendar, which would otherwise scroll out of view.
pub async fn print_hours(context: &mut Context, Market { market, .. }: &Market) -> Result<(), CliError> {
    if market.schedule.is_empty() {
        print("the market has no schedule: its phase changes only manually or through a price band auction")?;
    } else {
        let table = Table::of(&market.schedule)
            .text("from", |change| time(change.time))
            .text("phase", |change| words::phase(change.phase));
        context.print(table).await?;
    }
    let Some(stored) = &market.calendar else { return Ok(()) };
    let early_closes: Vec<_> = stored.early_closes.iter().map(calendar::describe_early_close).collect();
    let mut facts = Facts::default();
    facts.add("hours", calendar::describe(stored));
    facts.add("opening auction", nonzero(stored.opening_auction_minutes).map(|minutes| format!("{minutes} min")));
    facts.add("closing auction", nonzero(stored.closing_auction_minutes).map(|minutes| format!("{minutes} min")));
    facts.add("holidays", nonzero(stored.holidays.join(", ")));
    facts.add("early closes", nonzero(early_closes.join(", ")));
    let sessions: Vec<_> = stored.one_off_sessions.iter().map(calendar::describe_one_off_session).collect();
    facts.add("one-off sessions", nonzero(sessions.join("; ")));
    facts.add("last date", nonzero(stored.last_date.as_str()));
    facts.print()
}
