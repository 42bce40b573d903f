//! `ctl order`: places, replaces, cancels and shows orders.

use super::trade;
use crate::cli::ctl::base::keys::text_key;
use crate::cli::ctl::base::values::{above_zero, optional, positive};
use crate::cli::ctl::base::words::{self, SelfTradePrevention, Side, TimeInForce};
use crate::cli::ctl::base::{Account, CliError, ConsistencyArgs, Context, Expiry, Key, ListArgs, print};
use crate::cli::table::{Column, Table, list, nonzero, time};
use crate::client::amounts::format_percent;
use crate::client::names::Market;
use crate::client::notation::TimeUnit;
use crate::client::{api, id_from_hex, id_to_bytes, key_to_bytes, notation};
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
        /// Timeout from now, such as 30s, up to 1d; a bare number is in seconds, and 0 disables the timer
        #[arg(value_name = "DURATION", value_parser = notation::within(TimeUnit::Seconds, 0..=86_400_u32))]
        seconds: u32,
        /// Set a separate timer, which cancels only the orders placed with this `order place --session` number. The
        /// timer of session 0 cancels all of the account's orders
        #[arg(long, value_name = "NUMBER")]
        session: Option<u64>,
        /// Grant or renew this lease instead, which cancels the orders placed with `order place --lease`. A timeout of 0
        /// releases the lease and keeps its orders
        #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
        lease: Option<u64>,
        #[command(flatten)]
        key: Key,
    },
    /// List an account's running cancel timers: the dead man's switch, the timers of its sessions, and its leases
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
        list: ListArgs,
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
    /// Protected market order: the ledger sets the worst price this far, such as 5%, from the price at which the order
    /// starts to execute
    #[arg(long, group = "pricing", value_name = "RATE", value_parser = notation::rate::<u32>)]
    protection: Option<u32>,
    /// Market buy order: spend at most this amount of the quote asset, including fees
    #[arg(long, group = "pricing")]
    budget: Option<String>,
    /// Stop order: trigger on a trade at or above this price (buy), or at or below it (sell)
    #[arg(long, group = "trigger")]
    stop: Option<String>,
    /// Trailing stop: trigger on a trade this far below the highest price since placement (sell), or this far above the
    /// lowest price (buy). The distance is a price difference, or a rate such as 2% or 50bp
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
    /// Self-trade prevention: the action taken when the order would match an order of the same account or
    /// self-trade group [default: cancel-newest]
    #[arg(long, ignore_case = true, value_enum)]
    stp: Option<SelfTradePrevention>,
    /// Tag the order with a number of your choice, so that `order cancel-all-after --session` with the same number
    /// cancels it
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    session: Option<u64>,
    /// Cancel the order when this lease of the account ends. `order cancel-all-after --lease` grants a lease
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u64).range(1..))]
    lease: Option<u64>,
    /// Exempt a good-till-cancel or good-till-date order from session timers and leases
    #[arg(long, conflicts_with = "lease")]
    keep_on_disconnect: bool,
    /// Reject the order if it reaches the ledger after this time, such as 2027-01-31T17:00:00Z (UTC unless a zone is given)
    #[arg(long, value_name = "TIME", value_parser = notation::time)]
    deadline: Option<u64>,
    /// Mark a sell order as a short sale, for reports
    #[arg(long)]
    short_sale: bool,
    /// Id of the planned purchase that this order fulfils; the order's trades count as receipts. The market must trade
    /// the purchased item, and --account must be the purchase's receiving location
    #[arg(long)]
    purchase: Option<u64>,
    #[command(flatten)]
    key: Key,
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
        None => Err(CliError::usage("ORDER", reason())),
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
        Verb::CancelAllAfter { account, seconds, session, lease, key } => {
            let (account_id, while_connected) = (context.account(&account).await?, false);
            let body = match (session, lease) {
                (None, None) => Body::CancelAllAfter(api::CancelAllAfter { account_id, seconds, while_connected }),
                _ => Body::CancelSessionAfter(api::CancelSessionAfter {
                    account_id,
                    session_id: session.unwrap_or(0),
                    seconds,
                    while_connected,
                    lease_id: lease.unwrap_or(0),
                    renew_only: false,
                }),
            };
            context.execute(key, body).await
        }
        Verb::Timers { account, fresh } => {
            let account_id = context.account(&account).await?;
            let request = api::GetCancelTimersRequest { account_id, consistency: fresh.consistency() };
            context.show_table(request, print_timers).await
        }
        Verb::Get { order, account, fresh } => {
            let order = Some(reference(&order)?);
            let account_id = context.account(&account).await?;
            context
                .show(api::GetOrderRequest { account_id, order, consistency: fresh.consistency() }, print_order)
                .await
        }
        Verb::List { account, market, side, all, list } => {
            let request = api::ListOrdersRequest {
                market_id: context.market_id(market.as_deref()).await?,
                account_id: context.account(&account).await?,
                side: side.map_or(0, Into::into),
                include_ended: all,
                page: None,
                consistency: list.consistency(),
            };
            context.list(request, &list.page, print_orders).await
        }
    }
}

async fn place_order(context: &mut Context, place: Place) -> Result<(), CliError> {
    use api::new_order::Pricing;
    let market = context.names.market(&place.market).await?;
    let pricing = match (&place.limit, &place.worst, &place.budget) {
        (Some(limit), _, _) => Some(Pricing::LimitPrice(positive("--limit", limit, market.price_scale())?)),
        (_, Some(worst), _) => Some(Pricing::WorstPrice(positive("--worst", worst, market.price_scale())?)),
        (_, _, Some(budget)) => Some(Pricing::QuoteBudget(positive("--budget", budget, market.quote.scale)?)),
        _ if place.protection.is_some() => None,
        (None, None, None) => {
            return Err(CliError::usage(
                "--limit",
                "an order requires one of --limit, --worst, --protection or --budget",
            ));
        }
    };
    // An expiry time makes good-till-date the default time in force of a limit or stop order. This does not apply to a
    // plain market order, which never rests in the book.
    let (expires_at, expires_after_seconds) = place.expiry.fields();
    let ends = (expires_at != 0 || expires_after_seconds != 0)
        && (place.limit.is_some() || place.stop.is_some() || place.trail.is_some());
    let time_in_force = place.tif.or(ends.then_some(TimeInForce::Gtd));
    let price = |option, text: Option<String>| text.map_or(Ok(0), |text| positive(option, &text, market.price_scale()));
    let (trail, trail_rate) = match place.trail {
        Some(text) if notation::is_rate(&text) => (0, trail_rate(&text)?),
        distance => (price("--trail", distance)?, 0),
    };
    let order = api::NewOrder {
        account_id: context.account(&place.account).await?,
        market_id: market.market.market_id,
        side: place.side.into(),
        quantity: positive("--quantity", &place.quantity, market.base.scale)?,
        pricing,
        protection_rate: place.protection,
        time_in_force: time_in_force.map_or(0, Into::into),
        expires_at,
        expires_after_seconds,
        post_only: place.post_only,
        self_trade_prevention: place.stp.map_or(0, Into::into),
        display_quantity: optional("--display", place.display.as_deref(), market.base.scale)?.unwrap_or(0),
        stop_price: price("--stop", place.stop)?,
        trail,
        trail_rate,
        activation_price: price("--activation", place.activation)?,
        session_id: place.session.unwrap_or(0),
        lease_id: place.lease.unwrap_or(0),
        short_sale: place.short_sale,
        keep_on_disconnect: place.keep_on_disconnect,
        deadline: place.deadline.map_or(0, |deadline| deadline.max(1)),
        stop_limit_price: price("--then-limit", place.then_limit)?,
        stop_worst_price: price("--then-worst", place.then_worst)?,
    };
    let body = match place.purchase {
        Some(purchase_id) => Body::BuyPurchase(api::BuyPurchase { purchase_id, order: Some(order) }),
        None => Body::NewOrder(order),
    };
    context.execute(place.key, body).await
}

fn trail_rate(text: &str) -> Result<u32, CliError> {
    let rate = notation::rate(text).map_err(|error| CliError::usage("--trail", error))?;
    // The node rejects a rate of 100% or more.
    Ok(u32::try_from(above_zero("--trail", rate)?).unwrap_or(u32::MAX))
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
    let (order, limit_price) = (Some(named), optional("--limit", limit, market.price_scale())?.unwrap_or(0));
    if let Some(stop_price) = optional("--stop", stop, market.price_scale())? {
        let amend = api::AmendOrder { account_id, order, quantity: quantity.unwrap_or(0), limit_price, stop_price };
        return context.execute(key, Body::AmendOrder(amend)).await;
    }
    let Some(quantity) = quantity else {
        let request = api::RepriceOrderRequest { account_id, order, limit_price, ..Default::default() };
        return context.operate(&key, request, &[]).await.map(drop);
    };
    // The ids that earlier versions stored have the fingerprint of ReplaceOrder, not of AmendOrder.
    context.execute(key, Body::ReplaceOrder(api::ReplaceOrder { account_id, order, quantity, limit_price })).await
}

async fn print_timers(context: &mut Context, response: &api::GetCancelTimersResponse) -> Result<(), CliError> {
    let switch =
        (response.cancel_all_at != 0).then(|| ("dead man's switch".to_owned(), String::new(), response.cancel_all_at));
    let kind = |lease_id: u64| if lease_id == 0 { "session".to_owned() } else { format!("lease {lease_id}") };
    let sessions = response.sessions.iter().map(|it| (kind(it.lease_id), it.session_id.to_string(), it.cancel_at));
    let rows = switch.into_iter().chain(sessions).map(|(kind, session, at)| vec![kind, session, time(at)]);
    context.print_table(&[Column::Text("timer"), Column::Number("session"), Column::Text("cancels at")], rows)
}

async fn print_order(context: &mut Context, response: &api::GetOrderResponse) -> Result<(), CliError> {
    print_orders(context, response.order.as_slice()).await?;
    if let Some(order) = response.order.as_ref().filter(|order| order.session_id != 0) {
        print(&list([("session", order.session_id.to_string())]))?;
    }
    if let Some(order) = response.order.as_ref().filter(|order| order.lease_id != 0) {
        print(&list([("lease", order.lease_id.to_string())]))?;
    }
    if !response.fills.is_empty() {
        trade::print_trades(context, &response.fills).await?;
    }
    let shown: u64 = response.fills.iter().map(|fill| fill.quantity).sum();
    if response.order.as_ref().is_some_and(|order| order.filled > shown) {
        return print("… and more: `ctl trade list` shows all fills");
    }
    Ok(())
}

async fn print_orders(context: &mut Context, orders: &[api::Order]) -> Result<(), CliError> {
    let rows = context.with_markets(orders, |order| order.market_id).await?;
    let table = Table::of(&rows)
        .number("order", |(order, _)| order.order_id)
        .number("account", |(order, _)| order.account_id)
        .market()
        .text("side", |(order, _)| words::side(order.side))
        .number("price", |(order, market)| terms(order, market))
        .quantity("quantity", |order| order.quantity)
        .quantity("filled", |order| order.filled)
        .quantity("open", |order| order.open)
        .text(
            "status",
            |(it, _)| if it.waiting { "waiting".to_owned() } else { words::ended(it.status, it.end_reason) },
        )
        .text("tif", |(order, _)| words::time_in_force(order.time_in_force))
        .text("client order id", |(order, _)| context.id_cell(&order.client_order_key, &order.client_order_id))
        .export("key", |(order, _)| &order.client_order_key)
        .names_of("account", "account name");
    context.print(table).await
}

/// Formats an order's price, followed by its stop and iceberg terms.
fn terms(order: &api::Order, market: &Market) -> String {
    use api::order::Pricing;
    let mut parts = vec![match order.pricing {
        Some(Pricing::LimitPrice(price)) => market.price(price),
        Some(Pricing::WorstPrice(price)) => format!("market to {}", market.price(price)),
        Some(Pricing::QuoteBudget(budget)) => format!("market for {}", market.money(budget)),
        None => String::new(),
    }];
    parts.extend(order.short_sale.then(|| "short sale".to_owned()));
    parts.extend(order.quote.then(|| "quote".to_owned()));
    parts.extend(order.keep_on_disconnect.then(|| "kept on disconnect".to_owned()));
    parts.extend(order.protection_rate.map(|rate| format!("protection {}", format_percent(rate))));
    parts.extend(nonzero(order.trail_rate).map(|rate| format!("trail {}", format_percent(rate))));
    for (name, price) in [
        ("stop", order.stop_price),
        ("trail", order.trail),
        ("activation", order.activation_price),
        ("then", order.stop_limit_price),
        ("then market to", order.stop_worst_price),
    ] {
        parts.extend(nonzero(price).map(|price| format!("{name} {}", market.price(price))));
    }
    parts.extend(nonzero(order.display_quantity).map(|display| format!("shows {}", market.quantity(display))));
    parts.join(", ")
}
