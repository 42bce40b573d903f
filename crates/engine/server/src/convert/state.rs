//! Conversion of the ledger's current state to protobuf.

use std::ops::RangeInclusive;

use counterfoil_core::Ledger;
use counterfoil_core::accounting::{AssetTerms, NormalBalance};
use counterfoil_core::command::{OrderTerms, Pricing};
use counterfoil_core::ledger::Hold;
use counterfoil_core::ledger::records::{Account, Asset, Balance, Market, Order};
use counterfoil_core::types::{AccountId, AccountType, Amount, AssetId, CancelReason};
use counterfoil_proto::convert::accounting::date_text;
use counterfoil_proto::convert::{ToWire, order_with_terms, unless_default, unsigned};
use counterfoil_proto::v1 as pb;

/// Converts an asset.
#[must_use]
pub fn asset(asset: &Asset) -> pb::Asset {
    pb::Asset {
        asset_id: asset.id.to_wire(),
        code: asset.code.to_wire(),
        scale: asset.scale.to_wire(),
        kind: asset.kind.to_wire(),
    }
}

/// Converts a market of this ledger, without its schedule and calendar.
#[must_use]
pub fn market(ledger: &Ledger, market: &Market) -> pb::Market {
    let (band_low, band_high) = ledger.band_range(market.id).map(RangeInclusive::into_inner).unwrap_or_default();
    pb::Market {
        market_id: market.id.0,
        symbol: market.symbol.as_str().to_owned(),
        base_asset_id: market.base.0,
        quote_asset_id: market.quote.0,
        tick: market.tick.0,
        lot: market.lot.0,
        maker_fee: market.maker_fee.0,
        taker_fee: market.taker_fee.0,
        fee_account_id: market.fee_account.0,
        quantity_max: market.quantity_max.0,
        notional_max: unsigned(market.notional_max),
        phase: market.phase.to_wire(),
        last_price: market.last_price.to_wire(),
        bands: unless_default(&market.bands),
        auction_price: market.auction_price.to_wire(),
        reopens_at: market.reopens_at.to_wire(),
        schedule: Vec::new(),
        suspended: ledger.is_suspended(market.id),
        delisted: ledger.is_delisted(market.id),
        auction_rules: ledger.auction_rules(market.id).to_wire(),
        calendar: None,
        band_low: band_low.0,
        band_high: band_high.0,
        schedule_ends_at: ledger.schedule_ends_at(market.id).to_wire(),
        reference_price: ledger.reference_price(market.id).to_wire(),
        auction_kind: ledger.auction_kind(market.id).to_wire(),
        trading_date: ledger.trading_day(market.id).map(|day| date_text(day.date)).unwrap_or_default(),
        price_decimals: ledger.price_decimals(market.id).into(),
        unit_fees: unless_default(&ledger.unit_fees(market.id)),
        phase_set_by: ledger.phase_set_by(market.id).to_wire(),
        notional_min: unsigned(ledger.notional_min(market.id)),
    }
}

/// Converts an account of this ledger, with its description.
#[must_use]
pub fn account(ledger: &Ledger, account: &Account) -> pb::Account {
    let description = ledger.profile(account.id).map(|profile| &profile.description);
    let kind = description.and_then(|description| description.kind);
    let is_debit_normal = kind.is_some_and(AccountType::is_debit_normal);
    pb::Account {
        account_id: account.id.0,
        state: account.state.to_wire(),
        issuer: account.issuer,
        restricted: account.restricted,
        user_data: account.user_data.to_wire(),
        name: description.map(|it| it.name.to_wire()).unwrap_or_default(),
        r#type: kind.to_wire(),
        normal_side: if is_debit_normal { pb::EntrySide::Debit } else { pb::EntrySide::Credit }.into(),
        metadata: description.map(|it| it.metadata.to_wire()).unwrap_or_default(),
        self_trade_group: ledger.self_trade_group(account.id).to_wire(),
    }
}

/// Converts a current balance of this ledger.
#[must_use]
pub fn balance(ledger: &Ledger, balance: &Balance) -> pb::Balance {
    let terms = ledger.asset_terms(balance.account, balance.asset);
    let wire = balance_with_blocked(balance, terms, Some(ledger.blocked_stock(balance.account, balance.asset)));
    pb::Balance { normal: Some(normal_balance(ledger, balance.account, balance.asset)), ..wire }
}

/// Converts a current balance on its account's normal side.
#[must_use]
pub fn normal_balance(ledger: &Ledger, account: AccountId, asset: AssetId) -> pb::NormalBalance {
    let NormalBalance { posted, pending_in, pending_out, available } = ledger.normal_balance(account, asset);
    pb::NormalBalance { asset_id: asset.0, posted, pending_in, pending_out, available }
}

/// Converts a balance with its quantity in expired or quarantined lots, if that is known.
#[must_use]
pub fn balance_with_blocked(balance: &Balance, terms: AssetTerms, blocked: Option<u64>) -> pb::Balance {
    let quantity = i64::try_from(blocked.unwrap_or(0)).unwrap_or(i64::MAX);
    pb::Balance {
        account_id: balance.account.0,
        asset_id: balance.asset.0,
        posted: balance.posted.0,
        reserved: balance.reserved.0,
        available: balance.available().0.saturating_sub(quantity),
        credit_limit: balance.credit_limit.0,
        allowed: balance.allowed,
        blocked: quantity,
        blocked_unknown: blocked.is_none(),
        version: balance.postings,
        may_issue: terms.may_issue,
        balance_max: terms.balance_max.map(|max| max.0),
        normal: None,
    }
}

/// Converts an order. `reason` is set if the order ended before it was completely filled. `accepted_at` is in
/// nanoseconds since the Unix epoch.
#[must_use]
pub fn order(order: &Order, terms: &OrderTerms, reason: Option<CancelReason>, accepted_at: u64) -> pb::Order {
    use pb::order::Pricing as Wire;
    let without_terms = pb::Order {
        order_id: order.id.0,
        client_order_id: order.client_order_id.to_wire(),
        account_id: order.account.0,
        market_id: order.market.0,
        side: order.side.to_wire(),
        status: order.status(reason).to_wire(),
        quantity: order.quantity.0,
        filled: order.filled.0,
        open: order.open.0,
        pricing: Some(match order.pricing {
            Pricing::Limit(price) => Wire::LimitPrice(price.0),
            Pricing::MarketToPrice(price) => Wire::WorstPrice(price.0),
            Pricing::MarketForBudget(budget) => Wire::QuoteBudget(unsigned(budget)),
        }),
        time_in_force: order.time_in_force.to_wire(),
        expires_at: order.expires_at.to_wire(),
        post_only: order.post_only,
        self_trade_prevention: order.self_trade_prevention.to_wire(),
        filled_notional: unsigned(order.filled_notional),
        fees: order.fee_paid.0,
        reserved: order.reserved.0,
        accepted_at,
        end_reason: reason.to_wire(),
        principal_id: order.entered_by.0,
        waiting: order.waits(),
        ..pb::Order::default()
    };
    order_with_terms(without_terms, terms)
}

/// Converts an open order as it is displayed in the book.
#[must_use]
pub fn book_order(order: &Order) -> pb::BookOrder {
    pb::BookOrder {
        order_id: order.id.0,
        account_id: order.account.0,
        side: order.side.to_wire(),
        price: match order.pricing {
            Pricing::Limit(price) | Pricing::MarketToPrice(price) => price.0,
            Pricing::MarketForBudget(_) => 0,
        },
        open: order.shown().0,
        account_hidden: false,
    }
}

/// Converts a hold: the part of a reserved balance that is reserved for one purpose, such as an order.
#[must_use]
pub fn hold(hold: Hold<'_>, asset: AssetId, amount: Amount) -> pb::Hold {
    use pb::hold::Holder;
    pb::Hold {
        asset_id: asset.0,
        amount: amount.0,
        holder: Some(match hold {
            Hold::Order(order) => Holder::OrderId(order.id.0),
            Hold::Pending(leg) if leg.is_leg() => Holder::TransactionId(leg.id.to_wire()),
            Hold::Pending(pending) => Holder::TransferId(pending.id.to_wire()),
            Hold::Report(report) => Holder::ReportId(report.id.0),
            Hold::WorkOrder(order) => Holder::WorkOrderId(order.id.0),
        }),
    }
}
