//! `ctl order`: places, replaces, cancels and shows orders.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::account_names::Account;
use super::keys::text_key;
use super::pages::PageArgs;
use super::values::{optional, parse, positive};
use super::words::{self, SelfTradePrevention, Side, TimeInForce};
use super::{ConsistencyArgs, Context, Key, print, trade};
use crate::cli::CliError;
use crate::cli::table::{Column, list, time};
use crate::client::amounts::{PERCENT_SCALE, format_percent};
use crate::client::{api, dates, id_from_hex, id_to_bytes, key_to_bytes};
use crate::core::decimal::DecimalError;
use api::command::Body;

#[derive(Debug, clap::Subcommand)]
pub enum Verb {
    /// Place an order; `--id` or `--key` is its client order id
    Place(Box<Place>),
    /// Change an open order's price, quantity or stop price
    #[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
    Replace {
        #[command(flatten)]
        order: Reference,
        /// New total quantity, including the quantity already filled [default: unchanged]
        #[arg(long, group = "change")]
        quantity: Option<String>,
        /// New limit price [default: unchanged]
        #[arg(long, group = "change")]
        limit: Option<String>,
        /// New stop price of an order that has not triggered [default: unchanged]
        #[arg(long, group = "change")]
        stop: Option<String>,
        #[command(flatten)]
        key: Key,
    },
    /// Cancel an open order
    Cancel {
        #[command(flatten)]
        order: Reference,
        #[command(flatten)]
        key: Key,
    },
    /// Cancel all open orders of an account
    CancelAll {
        /// Account whose orders are cancelled
        #[arg(long)]
        account: Account,
        /// Cancel only orders in this market (symbol or id)
        #[arg(long)]
        market: Option<String>,
        /// Cancel only orders on this side
        #[arg(long, ignore_case = true, value_enum)]
        side: Option<Side>,
        #[command(flatten)]
        key: Key,
    },
    /// Set a dead man's switch: cancel all open orders of an account after a timeout, unless this command is repeated
    /// first
    CancelAllAfter {
        /// Account whose orders are cancelled
        #[arg(long)]
        account: Account,
        /// Timeout in seconds from now, up to 86,400; 0 disables the timer
        #[arg(value_parser = clap::value_parser!(u32).range(0..=86_400))]
        seconds: u32,
        /// Set a separate timer, which cancels only the orders placed with this `order place --session` number. The
        /// timer of session 0 cancels all of the account's orders
        #[arg(long, value_name = "NUMBER")]
        session: Option<u64>,
        #[command(flatten)]
        key: Key,
    },
    /// List an account's running cancel timers: the dead man's switch and the timers of its sessions
    Timers {
        /// Account name or number
        #[arg(long)]
        account: Account,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// Show an order and its fills
    Get {
        /// The order's id, such as 123; or `c:` and the --id that it was placed with (its client order id), such as
        /// c:1f; or `k:` and its --key, such as k:order-7
        order: String,
        /// Account name or number; required if ORDER starts with `c:` or `k:`
        #[arg(long, default_value = "0", hide_default_value = true)]
        account: Account,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
    /// List the open orders of an account or a market
    List {
        /// Account name or number. Omit it to list the orders of all accounts in the market given by --market
        #[arg(long, default_value = "0", hide_default_value = true)]
        account: Account,
        /// Show only orders in this market (symbol or id)
        #[arg(long)]
        market: Option<String>,
        /// Show only orders on this side
        #[arg(long, ignore_case = true, value_enum)]
        side: Option<Side>,
        /// Include orders that are no longer open; requires --account
        #[arg(long)]
        all: bool,
        #[command(flatten)]
        page: PageArgs,
        #[command(flatten)]
        fresh: ConsistencyArgs,
    },
}

#[derive(Debug, clap::Args)]
pub struct Place {
    /// Account name or number
    #[arg(long)]
    account: Account,
    /// Market symbol or id
    #[arg(long)]
    market: String,
    /// Order side
    #[arg(long, ignore_case = true, value_enum)]
    side: Side,
    /// Quantity of the base asset, such as 10 or 0.5; with --budget, the maximum quantity to buy
    #[arg(long)]
    quantity: String,
    /// Limit order: trade at this price or better, and rest the remainder in the book
    #[arg(long, group = "pricing")]
    limit: Option<String>,
    /// Market order: trade at this price or better, and cancel the remainder
    #[arg(long, group = "pricing")]
    worst: Option<String>,
    /// Market buy order: spend at most this amount of the quote asset, including fees
    #[arg(long, group = "pricing")]
    budget: Option<String>,
    /// Stop order: trigger on a trade at or above this price (buy), or at or below it (sell)
    #[arg(long, group = "trigger")]
    stop: Option<String>,
    /// Trailing stop: trigger on a trade this far below the highest price since placement (sell), or this far above the
    /// lowest price (buy). The distance is a price difference, or a percentage such as 2%
    #[arg(long, group = "trigger", value_name = "DISTANCE")]
    trail: Option<String>,
    /// Start trailing only after a trade at or above this price (sell), or at or below it (buy)
    #[arg(long, requires = "trail", conflicts_with = "stop", value_name = "PRICE")]
    activation: Option<String>,
    /// Make this a one-cancels-the-other order: it rests at --limit until --stop or --trail triggers, and then its
    /// remainder is entered again with this limit price
    #[arg(long, group = "leg", requires = "trigger", value_name = "PRICE")]
    then_limit: Option<String>,
    /// Like --then-limit, but the remainder is entered as a market order with this worst price
    #[arg(long, group = "leg", requires = "trigger", value_name = "PRICE")]
    then_worst: Option<String>,
    /// Iceberg order: display only this quantity in the book at a time; at least 1% of --quantity
    #[arg(long, value_name = "QUANTITY")]
    display: Option<String>,
    /// Time in force [default: gtc; gtd if an expiry is given; ioc for a market order without --stop or --trail]
    #[arg(long, ignore_case = true, value_enum)]
    tif: Option<TimeInForce>,
    #[command(flatten)]
    expiry: Expiry,
    /// Reject the order if it would trade immediately
    #[arg(long)]
    post_only: bool,
    /// Self-trade prevention: the action taken when the order would match an order of the same account
    /// [default: cancel-newest]
    #[arg(long, ignore_case = true, value_enum)]
    stp: Option<SelfTradePrevention>,
    /// Tag the order with a number of your choice, so that `order cancel-all-after --session` with the same number
    /// cancels it
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    session: Option<u64>,
    /// Id of the planned purchase that this order fulfils; the order's trades count as receipts. The market must trade
    /// the purchased item, and --account must be the purchase's receiving location
    #[arg(long)]
    purchase: Option<u64>,
    #[command(flatten)]
    key: Key,
}

/// Options that set an expiry time.
#[derive(Debug, Clone, clap::Args)]
pub struct Expiry {
    /// Expiry time of an order or a pending transfer, such as 2027-01-31T17:00:00Z (UTC unless a zone is given), or
    /// Unix time in seconds; 0 means no expiry
    #[arg(long, value_name = "TIME")]
    expires_at: Option<String>,
    /// Expiry in seconds from now. Use --expires-at if you may retry with the same `--id` or `--key`: a retry with
    /// --expires-in computes a different time and is rejected
    #[arg(long, value_name = "SECONDS", conflicts_with = "expires_at")]
    expires_in: Option<u64>,
}

const EXPIRES_AT: &str = "--expires-at";
/// The scale that converts seconds to nanoseconds.
const NANOSECOND_SCALE: u32 = 9;

/// Characters that distinguish a date from a number of seconds.
const DATE_SIGNS: [char; 2] = ['-', ':'];

impl Expiry {
    /// Returns the expiry in nanoseconds since the Unix epoch, or 0 for none.
    pub fn nanoseconds(&self) -> Result<u64, CliError> {
        match (&self.expires_at, self.expires_in) {
            (Some(text), _) if text.contains(DATE_SIGNS) => match dates::parse_time(text) {
                // The API would read this time as "no expiry".
                Ok(0) => {
                    Err(CliError::Usage { option: EXPIRES_AT, reason: "must be after the start of 1970".to_owned() })
                }
                time => time.map_err(|error| CliError::Usage { option: EXPIRES_AT, reason: error.to_string() }),
            },
            (Some(text), _) => parse(EXPIRES_AT, text, NANOSECOND_SCALE).map_err(|error| match error {
                CliError::Decimal { source: DecimalError::Overflow, .. } => {
                    let reason = format!("{text} is too large for Unix time in seconds: is it in milliseconds?");
                    CliError::Usage { option: EXPIRES_AT, reason }
                }
                CliError::Decimal { source: DecimalError::NotADigit(_), .. } => {
                    let reason =
                        format!("{text:?} is neither a time such as 2027-01-31T17:00:00Z nor Unix time in seconds");
                    CliError::Usage { option: EXPIRES_AT, reason }
                }
                error => error,
            }),
            (None, Some(seconds)) => {
                let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
                let then = now.saturating_add(Duration::from_secs(seconds));
                let too_late = |_| CliError::Usage { option: "--expires-in", reason: "is too large".to_owned() };
                u64::try_from(then.as_nanos()).map_err(too_late)
            }
            (None, None) => Ok(0),
        }
    }
}

/// Arguments that identify an account's order.
#[derive(Debug, Clone, clap::Args)]
pub struct Reference {
    /// The order's id, such as 123; or `c:` and the --id that it was placed with (its client order id), such as c:1f;
    /// or `k:` and its --key, such as k:order-7
    order: String,
    /// Account that owns the order
    #[arg(long)]
    account: Account,
}

/// Parses an order id such as `123`, a client order id such as `c:1f`, or a text key such as `k:order-7`.
fn reference(text: &str) -> Result<api::OrderReference, CliError> {
    use api::order_reference::Reference;
    let reference = match text.split_once(':') {
        Some(("c", hex)) => id_from_hex(hex).map(|id| Reference::ClientOrderId(id_to_bytes(id))),
        Some(("k", key)) => text_key(key).ok().map(|key| Reference::ClientOrderId(key_to_bytes(&key))),
        _ => text.parse().ok().map(Reference::OrderId),
    };
    let reason = || format!("{text:?} is not an order id (123), a client order id (c:1f) or a text key (k:order-7)");
    match reference {
        Some(reference) => Ok(api::OrderReference { reference: Some(reference) }),
        None => Err(CliError::Usage { option: "ORDER", reason: reason() }),
    }
}

pub async fn run(context: &mut Context, verb: Verb) -> Result<(), CliError> {
    match verb {
        Verb::Place(place) => place_order(context, *place).await,
        Verb::Replace { order, quantity, limit, stop, key } => {
            replace(context, key, &order, [quantity.as_deref(), limit.as_deref(), stop.as_deref()]).await
        }
        Verb::Cancel { order, key } => {
            let cancel = api::CancelOrder {
                order: Some(reference(&order.order)?),
                account_id: context.account(&order.account).await?,
            };
            context.execute(key, Body::CancelOrder(cancel)).await
        }
        Verb::CancelAll { account, market, side, key } => {
            let market_id = context.market_id(market.as_deref()).await?;
            let side = side.map_or(0, Into::into);
            let cancel = api::MassCancel { account_id: context.account(&account).await?, market_id, side };
            context.execute(key, Body::MassCancel(cancel)).await
        }
        Verb::CancelAllAfter { account, seconds, session, key } => {
            let (account_id, while_connected) = (context.account(&account).await?, false);
            let body = match session {
                None => Body::CancelAllAfter(api::CancelAllAfter { account_id, seconds, while_connected }),
                Some(session_id) => Body::CancelSessionAfter(api::CancelSessionAfter {
                    account_id,
                    session_id,
                    seconds,
                    while_connected,
                }),
            };
            context.execute(key, body).await
        }
        Verb::Timers { account, fresh } => timers(context, &account, fresh).await,
        Verb::Get { order, account, fresh } => get(context, &account, reference(&order)?, fresh).await,
        Verb::List { account, market, side, all, page, fresh } => {
            let market_id = context.market_id(market.as_deref()).await?;
            let (client, consistency) = (context.client.clone(), fresh.consistency());
            let request = api::ListOrdersRequest {
                account_id: context.account(&account).await?,
                market_id,
                side: side.map_or(0, Into::into),
                include_ended: all,
                page: None,
                consistency,
            };
            let fetch =
                async |page| client.list_orders(api::ListOrdersRequest { page: Some(page), ..request.clone() }).await;
            context
                .print_pages(&page, fetch, async |context, response| print_orders(context, &response.orders).await)
                .await
        }
    }
}

async fn place_order(context: &mut Context, place: Place) -> Result<(), CliError> {
    use api::new_order::Pricing;
    let market = context.names.market(&place.market).await?;
    let pricing = match (&place.limit, &place.worst, &place.budget) {
        (Some(limit), _, _) => Pricing::LimitPrice(positive("--limit", limit, market.quote.scale)?),
        (_, Some(worst), _) => Pricing::WorstPrice(positive("--worst", worst, market.quote.scale)?),
        (_, _, Some(budget)) => Pricing::QuoteBudget(positive("--budget", budget, market.quote.scale)?),
        (None, None, None) => {
            return Err(CliError::Usage {
                option: "--limit",
                reason: "an order requires one of --limit, --worst or --budget".to_owned(),
            });
        }
    };
    // An expiry time makes good-till-date the default time in force of a limit or stop order. This does not apply to a
    // plain market order, which never rests in the book.
    let expires_at = place.expiry.nanoseconds()?;
    let ends = expires_at != 0 && (place.limit.is_some() || place.stop.is_some() || place.trail.is_some());
    let time_in_force = place.tif.or(ends.then_some(TimeInForce::Gtd));
    let price = |option, text: Option<String>| text.map_or(Ok(0), |text| positive(option, &text, market.quote.scale));
    let (trail, trail_rate) = match place.trail.as_deref().and_then(|text| text.trim().strip_suffix('%')) {
        // The node rejects a rate of 100% or more.
        Some(percent) => (0, u32::try_from(positive("--trail", percent, PERCENT_SCALE)?).unwrap_or(u32::MAX)),
        None => (price("--trail", place.trail)?, 0),
    };
    let order = api::NewOrder {
        account_id: context.account(&place.account).await?,
        market_id: market.market.market_id,
        side: place.side.into(),
        quantity: positive("--quantity", &place.quantity, market.base.scale)?,
        pricing: Some(pricing),
        time_in_force: time_in_force.map_or(0, Into::into),
        expires_at,
        post_only: place.post_only,
        self_trade_prevention: place.stp.map_or(0, Into::into),
        display_quantity: optional("--display", place.display.as_deref(), market.base.scale)?.unwrap_or(0),
        stop_price: price("--stop", place.stop)?,
        trail,
        trail_rate,
        activation_price: price("--activation", place.activation)?,
        session_id: place.session.unwrap_or(0),
        stop_limit_price: price("--then-limit", place.then_limit)?,
        stop_worst_price: price("--then-worst", place.then_worst)?,
    };
    let body = match place.purchase {
        Some(purchase_id) => Body::BuyPurchase(api::BuyPurchase { purchase_id, order: Some(order) }),
        None => Body::NewOrder(order),
    };
    context.execute(place.key, body).await
}

async fn replace(
    context: &mut Context,
    key: Key,
    order: &Reference,
    [quantity, limit, stop]: [Option<&str>; 3],
) -> Result<(), CliError> {
    let named = reference(&order.order)?;
    let account_id = context.account(&order.account).await?;
    let request = api::GetOrderRequest { account_id, order: Some(named.clone()), consistency: None };
    let now = context.client.get_order(request).await?.order.unwrap_or_default();
    let market = context.names.market_by_id(now.market_id).await?;
    let quantity = optional("--quantity", quantity, market.base.scale)?;
    let (order, limit_price) = (Some(named), optional("--limit", limit, market.quote.scale)?.unwrap_or(0));
    if let Some(stop_price) = optional("--stop", stop, market.quote.scale)? {
        let amend = api::AmendOrder { account_id, order, quantity: quantity.unwrap_or(0), limit_price, stop_price };
        return context.execute(key, Body::AmendOrder(amend)).await;
    }
    let Some(quantity) = quantity else {
        let request = api::RepriceOrderRequest { account_id, order, limit_price, ..Default::default() };
        return context.operate(&key, request, &[]).await.map(drop);
    };
    // Unlike AmendOrder, ReplaceOrder works at every feature level.
    context.execute(key, Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, limit_price })).await
}

async fn timers(context: &mut Context, account: &Account, fresh: ConsistencyArgs) -> Result<(), CliError> {
    let account_id = context.account(account).await?;
    let request = api::GetCancelTimersRequest { account_id, consistency: fresh.consistency() };
    let response = context.client.get_cancel_timers(request).await?;
    if context.printed_list_json(&response)? {
        return Ok(());
    }
    let switch = (response.cancel_all_at != 0).then_some(("dead man's switch", String::new(), response.cancel_all_at));
    let sessions = response.sessions.iter().map(|timer| ("session", timer.session_id.to_string(), timer.cancel_at));
    let rows = switch.into_iter().chain(sessions).map(|(kind, session, at)| vec![kind.to_owned(), session, time(at)]);
    context.print_table(&[Column::Text("timer"), Column::Number("session"), Column::Text("cancels at")], rows)
}

async fn get(
    context: &mut Context,
    account: &Account,
    order: api::OrderReference,
    fresh: ConsistencyArgs,
) -> Result<(), CliError> {
    let account_id = context.account(account).await?;
    let request = api::GetOrderRequest { account_id, order: Some(order), consistency: fresh.consistency() };
    let response = context.client.get_order(request).await?;
    if context.printed_json(&response)? {
        return Ok(());
    }
    print_orders(context, response.order.as_slice()).await?;
    if let Some(order) = response.order.as_ref().filter(|order| order.session_id != 0) {
        print(&list([("session", order.session_id.to_string())]))?;
    }
    if !response.fills.is_empty() {
        trade::print_trades(context, &response.fills).await?;
    }
    let shown: u64 = response.fills.iter().map(|fill| fill.quantity).sum();
    if response.order.is_some_and(|order| order.filled > shown) {
        return print("… and more: `ctl trade list` shows all fills");
    }
    Ok(())
}

async fn print_orders(context: &mut Context, orders: &[api::Order]) -> Result<(), CliError> {
    use api::order::Pricing;
    let mut rows = Vec::new();
    for order in orders {
        let market = context.names.market_by_id(order.market_id).await?;
        let price = match order.pricing {
            Some(Pricing::LimitPrice(price)) => market.price(price),
            Some(Pricing::WorstPrice(price)) => format!("market to {}", market.price(price)),
            Some(Pricing::QuoteBudget(budget)) => format!("market for {}", market.money(budget)),
            None => String::new(),
        };
        let terms = [
            ("stop", order.stop_price),
            ("trail", order.trail),
            ("activation", order.activation_price),
            ("then", order.stop_limit_price),
            ("then market to", order.stop_worst_price),
        ];
        let terms = terms.into_iter().filter(|(_, term)| *term != 0);
        let price = match order.trail_rate {
            0 => price,
            rate => format!("{price}, trail {}", format_percent(rate)),
        };
        let price = terms.fold(price, |price, (name, term)| format!("{price}, {name} {}", market.price(term)));
        let price = match order.display_quantity {
            0 => price,
            display => format!("{price}, shows {}", market.quantity(display)),
        };
        let status = if order.waiting { "waiting".to_owned() } else { words::ended(order.status, order.end_reason) };
        rows.push(vec![
            order.order_id.to_string(),
            order.account_id.to_string(),
            market.market.symbol.clone(),
            words::side(order.side),
            price,
            market.quantity(order.quantity),
            market.quantity(order.filled),
            market.quantity(order.open),
            status,
            words::time_in_force(order.time_in_force),
            context.id_cell(&order.client_order_key, &order.client_order_id),
            order.client_order_key.clone(),
        ]);
    }
    let mut columns = vec![
        Column::Number("order"),
        Column::Number("account"),
        Column::Text("market"),
        Column::Text("side"),
        Column::Number("price"),
        Column::Number("quantity"),
        Column::Number("filled"),
        Column::Number("open"),
        Column::Text("status"),
        Column::Text("tif"),
        Column::Text("client order id"),
    ];
    columns.extend(context.is_for_spreadsheet().then_some(Column::Text("key")));
    context.print_with_names(&columns, rows, &[("account", "account name")]).await
}
