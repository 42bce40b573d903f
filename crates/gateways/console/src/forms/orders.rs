//! Builds the commands that place, amend and cancel an order, with the total and the fee for the confirmation page.
//!
//! A command depends only on the form and on facts that never change, such as an order's account. A retry is therefore
//! the same command, even if the order has changed in the meantime.

use counterfoil_proto::v1 as pb;
use maud::{Markup, html};
use pb::command::Body as Command;
use tonic::Status;

use super::fields::{account, amount};
use crate::api::client::ApiClient;
use crate::api::instrument::Instrument;
use crate::api::orders;
use crate::format::{describe, percent};
use crate::http::query::Query;
use crate::view::accounts::{link, named_link};
use crate::view::filter::{Choices, choice};
use crate::view::markets::notices;
use crate::view::orders::{screen_url, status};
use crate::view::page::PageError;

/// The denominator of a fee rate.
const RATE_UNIT: i128 = 1_000_000;

/// The times in force that the order form offers.
pub const TIMES_IN_FORCE: &Choices<pb::TimeInForce> = &[
    (pb::TimeInForce::Unspecified, "gtc", "Good till cancelled"),
    (pb::TimeInForce::Day, "day", "Day"),
    (pb::TimeInForce::ImmediateOrCancel, "ioc", "Immediate or cancel"),
    (pb::TimeInForce::FillOrKill, "fok", "Fill or kill"),
];

/// A command on an order, as a form specifies it.
#[derive(Debug)]
pub struct OrderCommand {
    pub command: Command,
    pub description: Markup,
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

/// Parses an optional price. An empty field is 0, which the API reads as absent, so an entered 0 is an error.
fn optional_price(form: &Query, name: &str, instrument: &Instrument) -> Result<u64, PageError> {
    if form.get(name).is_empty() {
        return Ok(0);
    }
    match amount(form, name, &instrument.quote)? {
        0 => Err(Status::invalid_argument("A price must be greater than 0.").into()),
        price => Ok(price),
    }
}

/// Builds the command that places an order.
///
/// # Errors
/// Returns an error if a field is invalid or an API call fails.
pub async fn place(client: &ApiClient, form: &Query) -> Result<OrderCommand, PageError> {
    let instrument =
        Instrument::fetch(client, pb::get_market_request::Key::Symbol(form.get("market").to_owned())).await?;
    let side = choice(form, "side", &[(pb::Side::Buy, "buy", ""), (pb::Side::Sell, "sell", "")])?;
    let pb::AccountLabel { account_id, name } = account(client, form, "account").await?;
    let (quantity, price) = (amount(form, "quantity", &instrument.base)?, amount(form, "price", &instrument.quote)?);
    let time_in_force = choice(form, "tif", TIMES_IN_FORCE)?;
    let order = pb::NewOrder {
        account_id,
        market_id: instrument.market.market_id,
        side: side.into(),
        quantity,
        pricing: Some(pb::new_order::Pricing::LimitPrice(price)),
        time_in_force: time_in_force.into(),
        stop_price: optional_price(form, "stop", &instrument)?,
        ..pb::NewOrder::default()
    };
    let validity = TIMES_IN_FORCE.iter().find(|it| it.0 == time_in_force).map(|it| it.2.to_lowercase());
    let description = html! {
        "Account " (named_link(account_id, &name)) " will " (describe!(pb::Side, "SIDE", order.side)) " "
        (instrument.quantity(quantity)) " " (instrument.base.code) " at " (instrument.money(price)) " or better"
        @if order.stop_price != 0 {
            " after a trade at or " @if side == pb::Side::Buy { "above " } @else { "below " }
            (instrument.money(order.stop_price))
        }
        " (" (validity.unwrap_or_default()) ")."
    };
    let exposure = Some(Exposure { side, quantity, price });
    Ok(OrderCommand { command: Command::NewOrder(order), description, account_id, instrument, exposure })
}

/// Fetches the order in a form's `order` field, and its market.
async fn existing(client: &ApiClient, form: &Query) -> Result<(pb::Order, Instrument), PageError> {
    let id = form.number("order").ok_or_else(|| Status::invalid_argument("The order ID is missing or invalid."))?;
    let order = client.call(orders::request(client, id)).await?.order.unwrap_or_default();
    let instrument = Instrument::fetch(client, pb::get_market_request::Key::MarketId(order.market_id)).await?;
    Ok((order, instrument))
}

fn order_name(order: &pb::Order) -> Markup {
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
    let (account_id, order) = (old.account_id, Some(orders::reference(old.order_id)));
    let (quantity, limit_price) =
        (amount(form, "quantity", &instrument.base)?, optional_price(form, "price", &instrument)?);
    if quantity == 0 {
        return Err(Status::invalid_argument("The quantity must be greater than 0. Cancel the order instead.").into());
    }
    let stop_price = optional_price(form, "stop", &instrument)?;
    let moves_stop = stop_price != 0 && stop_price != optional_price(form, "old_stop", &instrument)?;
    // Use `AmendOrder` only if the stop price changes. Otherwise use `ReplaceOrder`, which also works below feature
    // level 3 and after the stop has triggered.
    let command = if moves_stop {
        Command::AmendOrder(pb::AmendOrder { account_id, order, quantity, limit_price, stop_price })
    } else {
        Command::ReplaceOrder(pb::ReplaceOrder { account_id, order, quantity, limit_price })
    };
    let description = html! {
        (order_name(&old)) " will be amended to " (instrument.quantity(quantity)) " " (instrument.base.code)
        @if limit_price != 0 { " at " (instrument.money(limit_price)) }
        @if moves_stop { ", with the stop price " (instrument.money(stop_price)) }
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
    Ok(OrderCommand { command, description, account_id, instrument, exposure })
}

/// Builds the command that cancels an order.
///
/// # Errors
/// Returns an error if the order does not exist or an API call fails.
pub async fn cancel(client: &ApiClient, form: &Query) -> Result<OrderCommand, PageError> {
    let (old, instrument) = existing(client, form).await?;
    let (account_id, order) = (old.account_id, Some(orders::reference(old.order_id)));
    let description = html! {
        (order_name(&old))
        @if old.open == 0 {
            " is already " (status(&old)) "."
        } @else {
            " will be cancelled. It has " (instrument.quantity(old.open)) " " (instrument.base.code) " open"
            @if let Some(pb::order::Pricing::LimitPrice(price)) = old.pricing { " at " (instrument.money(price)) }
            "."
        }
    };
    let command = Command::CancelOrder(pb::CancelOrder { account_id, order });
    Ok(OrderCommand { command, description, account_id, instrument, exposure: None })
}

impl OrderCommand {
    /// Renders the order's value, fee and total, and the market's notices.
    ///
    /// # Errors
    /// Returns the API's error if the fee rates cannot be read.
    pub async fn details(&self, client: &ApiClient) -> Result<Markup, Status> {
        let Some(exposure) = self.exposure else { return Ok(html! {}) };
        let (instrument, market) = (&self.instrument, &self.instrument.market);
        let rates = instrument.fee_rates(client, self.account_id).await?;
        let rate = rates.maker_fee.max(rates.taker_fee);
        let (value, fee) = exposure
            .value_and_fee(instrument.base.scale, rate)
            .ok_or_else(|| Status::invalid_argument("The order's price × quantity is too large."))?;
        let is_outside = market.band_high != 0 && !(market.band_low..=market.band_high).contains(&exposure.price);
        Ok(html! {
            dl.amounts {
                dt { "Value" }
                dd { (instrument.money(value)) }
                dt { "Fee (" (percent(rate)) ")" }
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
                " and pays the higher of the account's current rates: maker " (percent(rates.maker_fee)) ", taker "
                (percent(rates.taker_fee)) "."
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
    pub fn result_url(&self, form: &Query, order_id: u64, after: u64) -> String {
        if matches!(self.command, Command::NewOrder(_)) && form.get("screen").is_empty() {
            return format!("/orders/{order_id}?after={after}");
        }
        let screen =
            screen_url(self.instrument.market.market_id, self.account_id, form, "order", &order_id.to_string());
        format!("{screen}&after={after}")
    }

    /// Returns the URL of the trading screen with the form that led to this command.
    pub fn back_url(&self, form: &Query) -> String {
        let market_id = self.instrument.market.market_id;
        match self.command {
            Command::NewOrder(_) => {
                let fields = ["account", "interval", "side", "quantity", "price", "stop"].map(|it| (it, form.get(it)));
                Query::of(&fields).with(&format!("/markets/{market_id}"), "tif", form.get("tif"))
            }
            Command::CancelOrder(_) => screen_url(market_id, self.account_id, form, "amend", ""),
            _ => screen_url(market_id, self.account_id, form, "amend", form.get("order")),
        }
    }
}

impl Exposure {
    /// Returns the notional and the fee at `rate`, both rounded against the trader as the ledger rounds them. Returns
    /// `None` if the notional exceeds the largest amount.
    fn value_and_fee(self, base_scale: u32, rate: i32) -> Option<(i128, i128)> {
        let (exact, unit) = (u128::from(self.price) * u128::from(self.quantity), 10_u128.checked_pow(base_scale)?);
        let value = if self.side == pb::Side::Buy { exact.div_ceil(unit) } else { exact / unit };
        let value = i128::from(i64::try_from(value).ok()?);
        Some((value, (value * i128::from(rate) + RATE_UNIT - 1).div_euclid(RATE_UNIT)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_and_fee_are_rounded_against_the_trader() {
        // 0.12345 BTC at 64,321.07 USD is 7,940.436… USD.
        let buy = Exposure { side: pb::Side::Buy, quantity: 12_345_000, price: 6_432_107 };
        assert_eq!(buy.value_and_fee(8, 200), Some((794_044, 159)));
        assert_eq!(Exposure { side: pb::Side::Sell, ..buy }.value_and_fee(8, 0), Some((794_043, 0)));
        assert_eq!(buy.value_and_fee(8, -100), Some((794_044, -79)));
        assert_eq!(Exposure { quantity: u64::MAX, price: u64::MAX, ..buy }.value_and_fee(0, 200), None);
    }
}
