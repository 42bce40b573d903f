//! Names a rejection, and describes the limit or balance that caused it.
//!
//! A result does not contain these numbers. They are read afterwards and may have changed in the meantime, which is why
//! the text says "currently".

mod accounting;
mod lots;
mod returns;
mod venue;

use std::time::Duration;

use crate::accounting::name_or_number;
use crate::api::command::Body;
use crate::api::new_order::Pricing;
use crate::api::{self, Rejection};
use crate::names::{Market, Names};
use crate::{Client, amounts, dates};

/// The total time allowed for the lookups of one explanation. If they take longer, the explanation has no numbers.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns a rejection's API name without its prefix, such as `ACCOUNT_FROZEN`, or the number of an unknown rejection.
#[must_use]
pub fn name(number: i32) -> String {
    Rejection::try_from(number)
        .map_or_else(|_| number.to_string(), |reason| reason.as_str_name().trim_start_matches("REJECTION_").to_owned())
}

/// The order that a rejected command would have placed, or would have left after a replacement.
#[derive(Debug, Default)]
struct RejectedOrder {
    terms: api::NewOrder,
    /// The quantity filled before a replacement.
    filled: u64,
    /// The amount reserved before a replacement.
    reserved: i64,
}

/// Returns the numbers that explain why `body` was rejected. Returns `None` if there are none for this rejection,
/// or if a lookup fails or times out.
pub async fn numbers(client: &Client, names: &mut Names, body: &Body, rejection: Rejection) -> Option<String> {
    tokio::time::timeout(LOOKUP_TIMEOUT, look_up_numbers(client, names, body, rejection)).await.ok().flatten()
}

/// Like [`numbers`], but also explains the rejections of accounting commands, including the leg that failed.
pub async fn details(client: &Client, names: &mut Names, body: &Body, result: &api::CommandResult) -> Option<String> {
    let look_up = async {
        match accounting::details(client, names, body, result.rejection(), result.rejected_leg).await {
            None => look_up_numbers(client, names, body, result.rejection()).await,
            details => details,
        }
    };
    tokio::time::timeout(LOOKUP_TIMEOUT, look_up).await.ok().flatten()
}

async fn look_up_numbers(client: &Client, names: &mut Names, body: &Body, rejection: Rejection) -> Option<String> {
    if let Some(details) = lots::details(client, names, body, rejection).await {
        return Some(details);
    }
    if let Some(details) = returns::details(client, names, body, rejection).await {
        return Some(details);
    }
    if let Some(numbers) = venue::numbers(client, names, body, rejection).await {
        return Some(numbers);
    }
    if let Some((account_id, asset_id, required)) = debit_of(body) {
        if rejection != Rejection::InsufficientAvailable {
            return None;
        }
        let asset = names.asset_by_id(asset_id).await.ok()?;
        let required = format!("The command requires {}.", with_code(required, &asset));
        return Some(join(
            required,
            get_account(client, names, account_id).await.map(|account| available(&account, &asset)),
        ));
    }
    let order = rejected_order(client, body).await?;
    // Bypass the cache, because the phase and the reference prices change.
    let market = names.get_market(&format!("id:{}", order.terms.market_id), None).await.ok()?.market?;
    let market = names.with_assets(market).await.ok()?;
    if !matches!(rejection, Rejection::InsufficientAvailable | Rejection::AboveTradingLimit) {
        return market_rule(rejection, &market, &order.terms);
    }
    let account = get_account(client, names, order.terms.account_id).await;
    let current = account.and_then(|account| match rejection {
        Rejection::AboveTradingLimit => trading_limits(&account, &market, order.terms.side()),
        _ => Some(available(&account, reserved_asset(&market, order.terms.side()))),
    });
    Some(join(requirement(&market, &order)?, current))
}

/// Fetches an account, if the caller may read it. The check is needed because a planner may move a location's stock
/// without permission to read the location's account.
async fn get_account(client: &Client, names: &mut Names, account_id: u64) -> Option<api::GetAccountResponse> {
    if !names.reads_account(account_id).await {
        return None;
    }
    client.get_account(api::GetAccountRequest { account_id, consistency: None }).await.ok()
}

/// Returns the order of a command that places or replaces one.
async fn rejected_order(client: &Client, body: &Body) -> Option<RejectedOrder> {
    let (account_id, order, quantity, limit_price, stop_price) = match body {
        Body::NewOrder(terms) => return Some(RejectedOrder { terms: *terms, ..RejectedOrder::default() }),
        Body::BuyPurchase(buy) => return Some(RejectedOrder { terms: buy.order?, ..RejectedOrder::default() }),
        Body::ReplaceOrder(it) => (it.account_id, it.order.clone(), it.quantity, it.limit_price, 0),
        Body::AmendOrder(it) => (it.account_id, it.order.clone(), it.quantity, it.limit_price, it.stop_price),
        _ => return None,
    };
    let order = client.get_order(api::GetOrderRequest { account_id, order, consistency: None }).await.ok()?.order?;
    let price = match (limit_price, order.pricing) {
        (0, Some(api::order::Pricing::LimitPrice(price) | api::order::Pricing::WorstPrice(price))) => price,
        (0, _) => return None,
        (price, _) => price,
    };
    let terms = api::NewOrder {
        account_id: order.account_id,
        market_id: order.market_id,
        side: order.side,
        quantity: if quantity == 0 { order.quantity } else { quantity },
        stop_price,
        pricing: Some(Pricing::LimitPrice(price)),
        stop_limit_price: order.stop_limit_price,
        stop_worst_price: order.stop_worst_price,
        ..api::NewOrder::default()
    };
    Some(RejectedOrder { terms, filled: order.filled, reserved: order.reserved })
}

/// Returns the account, asset and amount that a transfer or stock movement debits.
fn debit_of(body: &Body) -> Option<(u64, u32, u64)> {
    let of_transfer = |transfer: &api::Transfer| (transfer.debit_account_id, transfer.asset_id, transfer.amount);
    match body {
        Body::Transfer(transfer) => Some(of_transfer(transfer)),
        Body::ReverseTransfer(reverse) => reverse.transfer.as_ref().map(of_transfer),
        Body::ReceiveStock(it) => Some((it.from_account_id, it.asset_id, it.quantity)),
        Body::IssueStock(it) => Some((it.location_id, it.asset_id, it.quantity)),
        Body::ScrapStock(it) => Some((it.location_id, it.asset_id, it.quantity)),
        Body::MoveStock(it) => Some((it.from_location_id, it.asset_id, it.quantity)),
        Body::AdjustStock(it) if it.difference < 0 => Some((it.location_id, it.asset_id, it.difference.unsigned_abs())),
        _ => None,
    }
}

fn join(first: String, second: Option<String>) -> String {
    match second {
        Some(second) => format!("{first} {second}"),
        None => first,
    }
}

fn with_code(number: impl Into<i128>, asset: &api::Asset) -> String {
    format!("{} {}", amounts::format(number, asset.scale), asset.code)
}

/// Returns the asset that an order on this side reserves.
fn reserved_asset(market: &Market, side: api::Side) -> &api::Asset {
    if side == api::Side::Buy { &market.quote } else { &market.base }
}

/// Returns the notional of `quantity` at the order's highest price, rounded up, or the budget of a budget order.
fn notional(market: &Market, order: &api::NewOrder, quantity: u64) -> Option<i128> {
    let price = match order.pricing? {
        Pricing::QuoteBudget(budget) => return Some(budget.into()),
        Pricing::LimitPrice(price) | Pricing::WorstPrice(price) => price,
    };
    let price = price.max(order.stop_limit_price).max(order.stop_worst_price);
    let unit = 10_u128.checked_pow(market.base.scale)?;
    i128::try_from((u128::from(price) * u128::from(quantity)).div_ceil(unit)).ok()
}

/// Describes the amount that an order has to reserve.
fn requirement(market: &Market, order: &RejectedOrder) -> Option<String> {
    let (side, open) = (order.terms.side(), order.terms.quantity.saturating_sub(order.filled));
    let asset = reserved_asset(market, side);
    let is_buy = side == api::Side::Buy;
    let required = if is_buy { notional(market, &order.terms, open)? } else { i128::from(open) };
    // A budget already includes the fees.
    let adds_fees = is_buy
        && !matches!(order.terms.pricing, Some(Pricing::QuoteBudget(_)))
        && market.market.maker_fee.max(market.market.taker_fee) > 0;
    let fees = if adds_fees { " plus fees" } else { "" };
    let reserved = match order.reserved {
        0 => String::new(),
        reserved => format!(", and currently has {} reserved", with_code(reserved, asset)),
    };
    Some(format!("The order requires {}{fees}{reserved}.", with_code(required, asset)))
}

fn account_label(account: &api::GetAccountResponse) -> String {
    account.account.as_ref().map(|it| name_or_number(&it.name, it.account_id)).unwrap_or_default()
}

/// Describes an account's available balance and credit limit in one asset.
fn available(account: &api::GetAccountResponse, asset: &api::Asset) -> String {
    let balance = account.balances.iter().find(|balance| balance.asset_id == asset.asset_id);
    let (available, credit_limit) = balance.map_or((0, 0), |balance| (balance.available, balance.credit_limit));
    // A credit limit does not apply while part of the balance is blocked.
    let credit = match (balance.map_or(0, |balance| balance.blocked), credit_limit) {
        (0, 0) => String::new(),
        (0, limit) => format!(" and a credit limit of {}", with_code(limit, asset)),
        (blocked, _) => format!(" and {} in expired or quarantined lots", with_code(blocked, asset)),
    };
    format!("Account {} currently has {} available{credit}.", account_label(account), with_code(available, asset))
}

/// Describes the account's trading limits that apply to an order on this side.
fn trading_limits(account: &api::GetAccountResponse, market: &Market, side: api::Side) -> Option<String> {
    let limits_of = |asset: &api::Asset| {
        let set = account.trading_limits.iter().find(|set| set.asset_id == asset.asset_id);
        set.and_then(|set| set.limits).unwrap_or_default()
    };
    let balance_of = |asset: &api::Asset| {
        let balance = account.balances.iter().find(|balance| balance.asset_id == asset.asset_id);
        balance.map_or((0, 0), |balance| (balance.posted, balance.reserved))
    };
    let asset = reserved_asset(market, side);
    let (limits, position_max) = (limits_of(asset), limits_of(&market.base).position_max);
    let mut parts = Vec::new();
    if limits.order_max > 0 {
        parts.push(format!("{} per order", with_code(limits.order_max, asset)));
    }
    if limits.open_max > 0 {
        let used = with_code(balance_of(asset).1, asset);
        parts.push(format!("{} reserved in total ({used} in use)", with_code(limits.open_max, asset)));
    }
    if side == api::Side::Buy && position_max > 0 {
        let (limit, held) =
            (with_code(position_max, &market.base), with_code(balance_of(&market.base).0, &market.base));
        parts.push(format!("a position of {limit} including open buy orders ({held} held)"));
    }
    (!parts.is_empty())
        .then(|| format!("Account {} is currently limited to {}.", account_label(account), parts.join(", ")))
}

/// Describes the rule of the market that an order violated, with the order's value and the market's limit.
fn market_rule(rejection: Rejection, market: &Market, order: &api::NewOrder) -> Option<String> {
    let rules = &market.market;
    let quantity = with_code(order.quantity, &market.base);
    match rejection {
        Rejection::PriceNotOnTick => {
            let price = match order.pricing? {
                Pricing::LimitPrice(price) | Pricing::WorstPrice(price) => price,
                Pricing::QuoteBudget(_) => 0,
            };
            let prices = [price, order.stop_price, order.trail, order.stop_limit_price, order.stop_worst_price];
            let price =
                prices.into_iter().chain([order.activation_price]).find(|price| !price.is_multiple_of(rules.tick))?;
            Some(format!("The price is {}; the tick size is {}.", market.price(price), market.price(rules.tick)))
        }
        Rejection::QuantityNotInLots => {
            let lot = with_code(rules.lot, &market.base);
            if order.quantity.is_multiple_of(rules.lot) && order.display_quantity > 0 {
                let display = with_code(order.display_quantity, &market.base);
                return Some(format!("The display quantity is {display}; the lot size is {lot}."));
            }
            Some(format!("The quantity is {quantity}; the lot size is {lot}."))
        }
        Rejection::QuantityAboveMax => {
            Some(format!("The quantity is {quantity}; the maximum is {}.", with_code(rules.quantity_max, &market.base)))
        }
        Rejection::NotionalAboveMax => {
            let notional = with_code(notional(market, order, order.quantity)?, &market.quote);
            Some(format!(
                "The notional is {notional}; the maximum is {}.",
                with_code(rules.notional_max, &market.quote)
            ))
        }
        // An order outside the price bands is not rejected for that reason, but the bands limit how much of a
        // fill-or-kill order can be filled.
        Rejection::NotFillable => Some(join(format!("The quantity is {quantity}."), price_bands(market))),
        Rejection::MarketHalted | Rejection::OrderNotForPhase if rules.reopens_at != 0 => {
            let until = dates::format_time_ms(rules.reopens_at / 1_000_000);
            Some(join(
                format!("A price band has interrupted continuous trading until {until} UTC."),
                price_bands(market),
            ))
        }
        _ => None,
    }
}

/// Describes the price bands that are in effect. A band without a reference price has no effect.
fn price_bands(market: &Market) -> Option<String> {
    let rules = &market.market;
    if rules.band_low > rules.band_high {
        return Some("The price bands currently contain no price, so nothing can trade.".to_owned());
    }
    if rules.band_high > 0 {
        let [low, high] = [rules.band_low, rules.band_high].map(|price| market.price(price));
        return Some(format!("Price bands currently limit trades to prices from {low} to {high}."));
    }
    // Older nodes do not return the range.
    let bands = rules.bands?;
    let parts: Vec<String> = [
        (bands.static_band, rules.auction_price, "last auction price"),
        (bands.dynamic_band, rules.last_price, "last trade price"),
    ]
    .into_iter()
    .filter(|(band, reference, _)| *band > 0 && *reference > 0)
    .map(|(band, reference, name)| {
        format!("{} of the {name} {}", amounts::format_percent(band), market.price(reference))
    })
    .collect();
    (!parts.is_empty()).then(|| format!("Price bands currently limit trades to within {}.", parts.join(" and ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn market() -> Market {
        let asset = |asset_id, code: &str, scale| api::Asset { asset_id, code: code.to_owned(), scale, kind: 0 };
        let market = api::Market {
            tick: 5,
            lot: 10,
            taker_fee: 100,
            quantity_max: 1_000,
            notional_max: 500_000,
            last_price: 10_000,
            bands: Some(api::PriceBands { static_band: 100_000, dynamic_band: 25_000, auction_seconds: 0 }),
            ..api::Market::default()
        };
        Market { market, base: asset(2, "AAPL", 0), quote: asset(1, "USD", 2) }
    }

    fn buy(quantity: u64, price: u64) -> api::NewOrder {
        let (side, pricing) = (api::Side::Buy.into(), Some(Pricing::LimitPrice(price)));
        api::NewOrder { side, quantity, pricing, ..api::NewOrder::default() }
    }

    fn account() -> api::GetAccountResponse {
        let balance = api::Balance {
            asset_id: 1,
            posted: 8_000,
            reserved: 3_000,
            available: 5_000,
            credit_limit: 100,
            ..api::Balance::default()
        };
        let limits = |asset_id, order_max, open_max, position_max| api::SetTradingLimits {
            account_id: 7,
            asset_id,
            limits: Some(api::TradingLimits { order_max, open_max, position_max }),
        };
        api::GetAccountResponse {
            account: Some(api::Account { account_id: 7, ..api::Account::default() }),
            balances: vec![balance],
            trading_limits: vec![limits(1, 2_000, 4_000, 0), limits(2, 0, 0, 50)],
            ..api::GetAccountResponse::default()
        }
    }

    #[test]
    fn a_market_rule_shows_the_value_and_the_limit() {
        let stop = api::NewOrder { stop_price: 9_999, ..buy(10, 10_000) };
        for (rejection, order, expected) in [
            (Rejection::PriceNotOnTick, buy(10, 10_003), "The price is 100.03; the tick size is 0.05."),
            (Rejection::PriceNotOnTick, stop, "The price is 99.99; the tick size is 0.05."),
            (Rejection::QuantityNotInLots, buy(15, 100), "The quantity is 15 AAPL; the lot size is 10 AAPL."),
            (Rejection::QuantityAboveMax, buy(2_000, 100), "The quantity is 2000 AAPL; the maximum is 1000 AAPL."),
            (Rejection::NotionalAboveMax, buy(60, 10_000), "The notional is 6000.00 USD; the maximum is 5000.00 USD."),
        ] {
            assert_eq!(market_rule(rejection, &market(), &order).as_deref(), Some(expected));
        }
        assert_eq!(market_rule(Rejection::MarketHalted, &market(), &buy(10, 100)), None);
    }

    #[test]
    fn only_price_bands_with_a_reference_price_are_shown() {
        let expected = "Price bands currently limit trades to within 2.5% of the last trade price 100.00.";
        assert_eq!(price_bands(&market()).as_deref(), Some(expected));
    }

    #[test]
    fn a_buy_requires_the_quote_asset_and_a_sell_the_base_asset() {
        let required = |terms, filled, reserved| requirement(&market(), &RejectedOrder { terms, filled, reserved });
        assert_eq!(required(buy(10, 10_000), 0, 0).as_deref(), Some("The order requires 1000.00 USD plus fees."));
        let budget = api::NewOrder { pricing: Some(Pricing::QuoteBudget(700)), ..buy(10, 0) };
        assert_eq!(required(budget, 0, 0).as_deref(), Some("The order requires 7.00 USD."));
        let sell = api::NewOrder { side: api::Side::Sell.into(), ..buy(50, 100) };
        let replaced = "The order requires 40 AAPL, and currently has 20 AAPL reserved.";
        assert_eq!(required(sell, 10, 20).as_deref(), Some(replaced));
    }

    #[test]
    fn balances_and_limits_are_described_as_current() {
        let (market, account) = (market(), account());
        let usd = "Account 7 currently has 50.00 USD available and a credit limit of 1.00 USD.";
        assert_eq!(available(&account, &market.quote), usd);
        assert_eq!(available(&account, &market.base), "Account 7 currently has 0 AAPL available.");
        let limits = "Account 7 is currently limited to 20.00 USD per order, 40.00 USD reserved in total \
                      (30.00 USD in use), a position of 50 AAPL including open buy orders (0 AAPL held).";
        assert_eq!(trading_limits(&account, &market, api::Side::Buy).as_deref(), Some(limits));
        assert_eq!(trading_limits(&account, &market, api::Side::Sell), None);
    }
}
