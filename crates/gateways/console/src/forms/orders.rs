//! Builds the commands that place, amend and cancel an order, with the total and the fee for the confirmation page.
//!
//! A command depends only on the form and on facts that never change, such as an order's account. A retry is therefore
//! the same command, even if the order has changed in the meantime.

use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use pb::command::Body as Command;
use tonic::Status;

use super::field::Field;
use super::parse::fill_typed;
use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::api::orders;
use crate::format::{describe, percent};
use crate::http::query::Query;
use crate::view::accounts::link;
use crate::view::filter::Choices;
use crate::view::markets::notices;
use crate::view::orders::{screen_url, status};
use crate::view::page::PageError;

/// The denominator of a fee rate.
const RATE_UNIT: i128 = 1_000_000;

/// The times in force that the order form offers.
pub const TIMES_IN_FORCE: &Choices<i32> = &[
    (pb::TimeInForce::Unspecified as i32, "gtc", "Good till cancelled"),
    (pb::TimeInForce::Day as i32, "day", "Day"),
    (pb::TimeInForce::ImmediateOrCancel as i32, "ioc", "Immediate or cancel"),
    (pb::TimeInForce::FillOrKill as i32, "fok", "Fill or kill"),
];

/// The name of the form's field that chooses among [`TYPES`].
pub const TYPE: &str = "type";
/// The order types, each with whether it is a market order.
pub const TYPES: &Choices<bool> = &[(false, "limit", "Limit"), (true, "market", "Market")];

/// How far from the best price a market order may trade, in millionths.
const PROTECTION: u32 = 50_000;
/// The distance from the last price above which the confirmation warns, in percent.
const FAR_PERCENT: u128 = 10;

const SIDES: &Choices<i32> = &[(pb::Side::Buy as i32, "buy", "Buy"), (pb::Side::Sell as i32, "sell", "Sell")];

/// The fields of `NewOrder`.
pub const PLACE: &[Field] = &[
    Field::required("market", "market_id", "Market"),
    Field::required("side", "side", "Side").one_of(SIDES),
    Field::required("account", "account_id", "Account"),
    Field::required("quantity", "quantity", "Quantity"),
    Field::required("price", "limit_price", "Limit price"),
    Field::optional("stop", "stop_price", "Stop price"),
    Field::required("tif", "time_in_force", "Time in force").one_of(TIMES_IN_FORCE),
];

/// The fields of `AmendOrder`.
pub const AMEND: &[Field] = &[
    Field::required("quantity", "quantity", "Total quantity"),
    Field::optional("price", "limit_price", "Limit price"),
    Field::optional("stop", "stop_price", "Stop price"),
];

/// The stop price that the amendment form showed.
pub const OLD_STOP: &[Field] = &[Field::optional("old_stop", "stop_price", "Previous stop price")];

/// A command, its description and its order.
type OrderCommand = (Command, Html, OrderContext);

/// The order that a command places or changes.
#[derive(Debug)]
pub struct OrderContext {
    pub account_id: u64,
    instrument: Instrument,
    /// What the order can still trade after the command; `None` for a cancellation.
    exposure: Option<Exposure>,
}

/// The open quantity of an order at its limit or worst price.
#[derive(Debug, Clone, Copy)]
struct Exposure {
    side: pb::Side,
    quantity: u64,
    price: u64,
}

/// Builds the command that places an order.
///
/// # Errors
/// Returns an error if a field is invalid or an API call fails.
pub async fn place(client: &ApiClient, form: &Query) -> Result<OrderCommand, PageError> {
    let is_market = form.get(TYPE) == "market";
    let fields: Vec<Field> = PLACE.iter().copied().filter(|field| !(is_market && field.name == "price")).collect();
    let mut order = pb::NewOrder::default();
    let values = fill_typed(client, &mut order, &fields, form).await?;
    let is_fill_or_kill = order.time_in_force() == pb::TimeInForce::FillOrKill;
    if is_market {
        order.protection_rate = Some(PROTECTION);
        order.set_time_in_force(if is_fill_or_kill {
            pb::TimeInForce::FillOrKill
        } else {
            pb::TimeInForce::ImmediateOrCancel
        });
    }
    let description = html! {
        "Account " (values["account"]) " will " (values["side"]) " " (values["quantity"])
        @if is_market {
            " at the market, within " (percent(PROTECTION.cast_signed())) " of the "
            @if order.stop_price == 0 { "best price" } @else { "stop price," }
        } @else {
            " at " (values["price"]) " or better"
        }
        @if order.stop_price != 0 {
            " after a trade at or " @if order.side() == pb::Side::Buy { "above " } @else { "below " } (values["stop"])
        }
        @if is_market && !is_fill_or_kill { ". Any remainder is cancelled." } @else { " (" (values["tif"]) ")." }
    };
    let price = match order.pricing {
        Some(pb::new_order::Pricing::LimitPrice(price)) => Some(price),
        _ => expected_worst_price(client, &order).await?,
    };
    let context = OrderContext {
        account_id: order.account_id,
        instrument: Instrument::fetch(client, pb::get_market_request::Key::MarketId(order.market_id)).await?,
        exposure: price.map(|price| Exposure { side: order.side(), quantity: order.quantity, price }),
    };
    Ok((Command::NewOrder(order), description, context))
}

/// Returns the worst price that a market order would have now, or `None` if the other side of the book is empty.
async fn expected_worst_price(client: &ApiClient, order: &pb::NewOrder) -> Result<Option<u64>, Status> {
    let request = pb::GetBookRequest { market_id: order.market_id, depth: 1, consistency: client.read_consistency() };
    let (book, buys) = (client.call(request).await?, order.side() == pb::Side::Buy);
    let best = if buys { book.asks.first() } else { book.bids.first() }.map(|level| level.price);
    Ok(Some(order.stop_price).filter(|stop| *stop != 0).or(best).map(|start| {
        let distance = (i128::from(start) * i128::from(PROTECTION) / RATE_UNIT) as u64;
        if buys { start.saturating_add(distance) } else { start - distance }
    }))
}

/// Returns the distance of a price from the last one in percent, if it is far enough to be a typing error.
fn far_percent(price: u64, last_price: u64) -> Option<u128> {
    (u128::from(price.abs_diff(last_price)) * 100).checked_div(last_price.into()).filter(|it| *it >= FAR_PERCENT)
}

/// Fetches the order in a form's `order` field, and its market.
async fn existing(client: &ApiClient, form: &Query) -> Result<(pb::Order, Instrument), PageError> {
    let id = form.number("order").ok_or_else(|| Status::invalid_argument("The order ID is missing or invalid."))?;
    let order = client.call(orders::request(client, id)).await?.order.unwrap_or_default();
    let instrument = Instrument::fetch(client, pb::get_market_request::Key::MarketId(order.market_id)).await?;
    Ok((order, instrument))
}

fn order_name(order: &pb::Order) -> Html {
    html! {
        "The " (describe!(pb::Side, "SIDE", order.side)) " order " (order.order_id)
        " of account " (link(order.account_id))
    }
}

/// Builds the command that amends an order.
///
/// # Errors
/// Returns an error if a field is invalid or an API call fails.
pub async fn amend(client: &ApiClient, form: &Query) -> Result<OrderCommand, PageError> {
    let (old, instrument) = existing(client, form).await?;
    let order = Some(orders::reference(old.order_id));
    let mut amendment = pb::AmendOrder { account_id: old.account_id, order, ..Default::default() };
    let mut previous = amendment.clone();
    let values = fill_typed(client, &mut amendment, AMEND, form).await?;
    fill_typed(client, &mut previous, OLD_STOP, form).await?;
    let pb::AmendOrder { account_id, quantity, limit_price, stop_price, .. } = amendment;
    let moves_stop = stop_price != 0 && stop_price != previous.stop_price;
    // The form repeats the old stop price, which the ledger would refuse once the stop has triggered.
    let command = if moves_stop {
        Command::AmendOrder(amendment)
    } else {
        Command::ReplaceOrder(pb::ReplaceOrder { account_id, order: amendment.order, quantity, limit_price })
    };
    let description = html! {
        (order_name(&old)) " will be amended to " (values["quantity"])
        @if limit_price != 0 { " at " (values["price"]) }
        @if moves_stop { ", with the stop price " (values["stop"]) }
        "."
        @if old.filled != 0 { " This includes the " (instrument.quantity(old.filled)) " already filled." }
    };
    let price = match old.pricing {
        _ if limit_price != 0 => Some(limit_price),
        Some(pb::order::Pricing::LimitPrice(price) | pb::order::Pricing::WorstPrice(price)) => Some(price),
        _ => None,
    };
    let exposure =
        price.map(|price| Exposure { side: old.side(), quantity: quantity.saturating_sub(old.filled), price });
    Ok((command, description, OrderContext { account_id, instrument, exposure }))
}

/// Builds the command that cancels an order.
///
/// # Errors
/// Returns an error if the order does not exist or an API call fails.
pub async fn cancel(client: &ApiClient, form: &Query) -> Result<OrderCommand, PageError> {
    let (old, instrument) = existing(client, form).await?;
    let account_id = old.account_id;
    let order = Some(orders::reference(old.order_id));
    let description = html! {
        (order_name(&old))
        @if old.open == 0 {
            " is already " (status(&old)) "."
        } @else {
            " will be cancelled. It has " (instrument.quantity(old.open)) " " (instrument.base.code) " open"
            @if let Some(pb::order::Pricing::LimitPrice(price)) = old.pricing { " at " (instrument.quoted_price(price)) }
            "."
        }
    };
    let command = Command::CancelOrder(pb::CancelOrder { account_id, order });
    Ok((command, description, OrderContext { account_id, instrument, exposure: None }))
}

impl OrderContext {
    /// Renders the order's value, fee and total, and the market's notices.
    ///
    /// # Errors
    /// Returns the API's error if the fee rates cannot be read.
    pub async fn details(&self, client: &ApiClient) -> Result<Html, Status> {
        let Some(exposure) = self.exposure else { return Ok(html! {}) };
        let (instrument, market) = (&self.instrument, &self.instrument.market);
        let fees = instrument.fees(client, self.account_id).await?;
        let rate = fees.rates.maker_fee.max(fees.rates.taker_fee);
        let (value, fee) = exposure
            .value_and_fee(instrument, rate, fees.units)
            .ok_or_else(|| Status::invalid_argument("The order's price × quantity is too large."))?;
        let is_outside = market.band_high != 0 && !(market.band_low..=market.band_high).contains(&exposure.price);
        Ok(html! {
            dl.amounts {
                dt { "Value" }
                dd { (instrument.money(value)) }
                dt { "Fee" @if fees.units == pb::UnitFees::default() { " (" (percent(rate)) ")" } }
                dd { (instrument.money(fee)) }
                @if exposure.side == pb::Side::Buy {
                    dt { "Total to pay" }
                    dd { strong { (instrument.money(value + fee)) } }
                } @else {
                    dt { "Total to receive" }
                    dd { strong { (instrument.money(value - fee)) } }
                }
            }
            p.quiet {
                "The total assumes that the open quantity trades at " (instrument.price(exposure.price))
                " and pays the higher of the account's current rates: " (instrument.describe_fees(fees)) "."
            }
            @if let Some(distance) = far_percent(exposure.price, market.last_price) {
                p.alert {
                    "Check the price: " (instrument.price(exposure.price)) " is " (distance) "% "
                    @if exposure.price > market.last_price { "above" } @else { "below" }
                    " the last trade at " (instrument.price(market.last_price)) "."
                }
            }
            @if is_outside {
                p.alert {
                    "The price is outside the price bands. The market currently trades only from "
                    (instrument.price(market.band_low)) " to " (instrument.price(market.band_high)) "."
                }
            }
            (notices(market))
        })
    }

    /// Returns the URL of the page that shows an order after this command.
    pub fn result_url(&self, command: &Command, form: &Query, order_id: u64, after: u64) -> String {
        if matches!(command, Command::NewOrder(_)) && form.get("screen").is_empty() {
            return format!("/orders/{order_id}?after={after}");
        }
        let screen =
            screen_url(self.instrument.market.market_id, self.account_id, form, "order", &order_id.to_string());
        format!("{screen}&after={after}")
    }

    /// Returns the URL of the trading screen with the form that led to this command.
    pub fn back_url(&self, command: &Command, form: &Query) -> String {
        let market_id = self.instrument.market.market_id;
        match command {
            Command::NewOrder(_) => {
                let fields =
                    ["account", "interval", "side", "quantity", "price", "stop", TYPE].map(|it| (it, form.get(it)));
                Query::of(&fields).with(&format!("/markets/{market_id}"), "tif", form.get("tif"))
            }
            Command::CancelOrder(_) => screen_url(market_id, self.account_id, form, "amend", ""),
            _ => screen_url(market_id, self.account_id, form, "amend", form.get("order")),
        }
    }
}

impl Exposure {
    /// Returns the notional and the highest fee, both rounded against the trader as the ledger rounds them. Returns `None`
    /// if the notional exceeds the largest amount.
    fn value_and_fee(self, instrument: &Instrument, rate: i32, units: pb::UnitFees) -> Option<(i128, i128)> {
        let exact = u128::from(self.price) * u128::from(self.quantity);
        let unit = 10_u128.checked_pow(instrument.base.scale + instrument.market.price_decimals)?;
        let value = if self.side == pb::Side::Buy { exact.div_ceil(unit) } else { exact / unit };
        let value = i128::from(i64::try_from(value).ok()?);
        let per_unit = i128::from(units.maker_per_unit.max(units.taker_per_unit));
        let for_units = per_unit * i128::from(self.quantity) / 10_i128.pow(instrument.base.scale);
        let fee = (value * i128::from(rate) + RATE_UNIT - 1).saturating_add(for_units).div_euclid(RATE_UNIT);
        let fee = if units.maximum == 0 { fee } else { fee.min(units.maximum.into()) };
        let fee = if units.minimum == 0 { fee } else { fee.max(units.minimum.into()) };
        Some((value, if self.side == pb::Side::Sell { fee.min(value) } else { fee }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_price_is_far_from_ten_percent_in_either_direction() {
        let distances = [18_723, 20_500, 20_596, 1_872, 187_230].map(|price| far_percent(price, 18_723));
        assert_eq!(distances, [None, None, Some(10), Some(90), Some(900)]);
        assert_eq!(far_percent(u64::MAX, 0), None, "a market without trades has no price to compare with");
    }

    #[test]
    fn value_and_fee_are_rounded_against_the_trader() {
        // 0.12345 BTC at 64,321.07 USD is 7,940.436… USD.
        let buy = Exposure { side: pb::Side::Buy, quantity: 12_345_000, price: 6_432_107 };
        let (mut instrument, none) = (Instrument::shares("USD"), pb::UnitFees::default());
        assert_eq!(Exposure { quantity: u64::MAX, price: u64::MAX, ..buy }.value_and_fee(&instrument, 200, none), None);
        instrument.base.scale = 8;
        assert_eq!(buy.value_and_fee(&instrument, 200, none), Some((794_044, 159)));
        assert_eq!(Exposure { side: pb::Side::Sell, ..buy }.value_and_fee(&instrument, 0, none), Some((794_043, 0)));
        assert_eq!(buy.value_and_fee(&instrument, -100, none), Some((794_044, -79)));
    }

    #[test]
    fn the_total_has_fine_prices_and_fees_per_unit() {
        // 1,000 shares at 0.4321 USD, with 0.005 USD per share.
        let (mut instrument, buy) =
            (Instrument::shares("USD"), Exposure { side: pb::Side::Buy, quantity: 1_000, price: 4_321 });
        instrument.market.price_decimals = 2;
        let total = |minimum, maximum| {
            buy.value_and_fee(
                &instrument,
                0,
                pb::UnitFees { maker_per_unit: 0, taker_per_unit: 500_000, minimum, maximum },
            )
        };
        assert_eq!([total(0, 0), total(700, 0), total(100, 300)], [500, 700, 300].map(|fee| Some((43_210, fee))));
    }
}
