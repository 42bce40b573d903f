//! Positions per market: the running totals of an account's trades, by the average cost method.
//!
//! A reduction moves a rounded share of the cost into the realised profit, and leaves the rest in the position. No unit
//! is lost: `realised - cost` always equals the notional received minus the notional paid.
//!
//! A cancelled or corrected trade changes the share of every later reduction. The cost is then unknown until the position
//! next reaches or crosses zero, and queries compute it from the history. All other totals stay exact.
//!
//! Commands only list the changes. The records are in the [view](super::position_view).

use super::average_cost::scaled;
use super::earlier_trades::EarlierTrades;
use super::hooks::VenueHooks;
use crate::base::LedgerOf;
use crate::base::slots::Keyed;
use crate::codec::record;
use crate::event::{SettledTrade, Trade, TradeTerms};
use crate::rules::Rule;
use crate::types::{AccountId, Amount, MarketId, Price, Quantity, Side};

record! {
    /// The result of an account's trades in one market. Quantities and costs are negative for a short position.
    #[derive(Copy, Default)]
    pub struct TradeTotals {
        /// The quantity bought, minus the quantity sold.
        pub quantity: i128,
        /// The notional of the open quantity, in quote units.
        pub cost: i128,
        /// Price × quantity of the open quantity. The rounded notionals in `cost` would distort a small position's average.
        pub weighted_prices: i128,
        /// The profit on the closed quantity, before fees.
        pub realised: i128,
        /// The fees paid, minus rebates.
        pub fees: i128,
        /// The price of the newest trade.
        pub last_fill_price: Price,
    }
}

record! {
    /// The stored totals of the trades from feature level 4 on.
    #[derive(Copy)]
    pub struct MarketPosition {
        /// The account.
        pub account: AccountId,
        /// The market.
        pub market: MarketId,
        /// The totals.
        pub totals: TradeTotals,
        /// Whether a revision has left the cost unknown.
        pub is_revised: bool,
    }
}

impl Keyed for MarketPosition {
    type Key = (AccountId, MarketId);

    fn key(&self) -> Self::Key {
        (self.account, self.market)
    }
}

/// A change of a position by market.
#[derive(Debug, Clone, Copy)]
pub struct MarketChange {
    pub account: AccountId,
    pub market: MarketId,
    fill: Fill,
    step: MarketStep,
}

#[derive(Debug, Clone, Copy)]
enum MarketStep {
    Fill,
    /// The fill is cancelled, or replaced by a correction.
    Removal,
    /// The fill replaces one that was removed.
    Correction,
}

impl MarketChange {
    fn new(account: AccountId, terms: &TradeTerms, step: MarketStep) -> Self {
        Self { account, market: terms.market, fill: Fill::of(account, terms), step }
    }

    #[inline]
    pub fn apply_to(&self, position: &mut MarketPosition) {
        let side = position.totals.quantity.signum();
        match self.step {
            MarketStep::Fill => position.totals.add(self.fill),
            MarketStep::Removal => position.totals.revise(self.fill, -1),
            MarketStep::Correction => position.totals.revise(self.fill, 1),
        }
        position.is_revised = match self.step {
            MarketStep::Fill => position.is_revised && position.totals.quantity.signum() == side,
            MarketStep::Removal | MarketStep::Correction => true,
        };
    }
}

/// One side of a trade. The quantity and the notional are negative for a sale.
#[derive(Debug, Clone, Copy)]
struct Fill {
    quantity: i64,
    notional: i64,
    price: Price,
    fee: i64,
}

impl Fill {
    fn new(side: Side, quantity: Quantity, notional: Amount, price: Price, fee: Amount) -> Self {
        let sign = if side == Side::Buy { 1 } else { -1 };
        Self { quantity: sign * quantity.0.cast_signed(), notional: sign * notional.0, price, fee: fee.0 }
    }

    fn of(account: AccountId, trade: &TradeTerms) -> Self {
        let (side, fee) =
            if account == trade.buyer { (Side::Buy, trade.fees.buyer) } else { (Side::Sell, trade.fees.seller) };
        Self::new(side, trade.quantity, trade.notional, trade.price, fee)
    }
}

impl TradeTotals {
    /// Applies the account's side of a trade.
    pub fn apply(&mut self, account: AccountId, trade: &TradeTerms) {
        self.add(Fill::of(account, trade));
    }

    fn add(&mut self, fill: Fill) {
        self.fees += i128::from(fill.fee);
        self.last_fill_price = fill.price;
        let mut quantity = i128::from(fill.quantity);
        let mut notional = i128::from(fill.notional);
        if quantity.signum() * self.quantity.signum() < 0 {
            let closed = quantity.abs().min(self.quantity.abs());
            let released = scaled(self.cost, closed, self.quantity.abs());
            let closing_notional = scaled(notional, closed, quantity.abs());
            self.realised -= released + closing_notional;
            self.cost -= released;
            self.weighted_prices -= scaled(self.weighted_prices, closed, self.quantity.abs());
            self.quantity -= closed * self.quantity.signum();
            // The rest of the trade opens a position on the other side.
            quantity -= closed * quantity.signum();
            notional -= closing_notional;
        }
        self.quantity += quantity;
        self.cost += notional;
        self.weighted_prices = self.weighted_prices.saturating_add(quantity.saturating_mul(fill.price.0.into()));
    }

    /// Adds the part of a cancelled trade's fee that the order still owes for its other fills.
    pub fn keep_fee(&mut self, account: AccountId, charged: &TradeTerms, refunded: &TradeTerms) {
        self.fees += i128::from(Fill::of(account, charged).fee) - i128::from(Fill::of(account, refunded).fee);
    }

    /// Adds or removes an earlier fill, except for its effect on the cost.
    fn revise(&mut self, fill: Fill, sign: i128) {
        self.quantity += sign * i128::from(fill.quantity);
        self.realised -= sign * i128::from(fill.notional) + self.cost;
        self.fees += sign * i128::from(fill.fee);
        self.cost = 0;
        self.weighted_prices = 0;
    }
}

impl From<TradeTotals> for EarlierTrades {
    fn from(TradeTotals { quantity, cost, realised, fees, .. }: TradeTotals) -> Self {
        Self { quantity, cost, realised, fees }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    #[inline]
    pub(super) fn queue_book_fills(&mut self, trade: &Trade) {
        let change = |account, side, fee| MarketChange {
            account,
            market: trade.market,
            fill: Fill::new(side, trade.quantity, trade.notional, trade.price, fee),
            step: MarketStep::Fill,
        };
        self.change_market_position(change(trade.taker_account, trade.taker_side, trade.taker_fee));
        self.change_market_position(change(trade.maker_account, trade.taker_side.opposite(), trade.maker_fee));
    }

    pub(super) fn queue_reported_fills(&mut self, terms: &TradeTerms) {
        for account in [terms.buyer, terms.seller] {
            self.change_market_position(MarketChange::new(account, terms, MarketStep::Fill));
        }
    }

    /// Replaces a trade with its correction, or with nothing. The fees of `old` are those that are refunded.
    pub(super) fn revise_market_positions(&mut self, old: &SettledTrade, new: Option<&TradeTerms>) {
        if Some(old.original) <= self.positions_upgraded_at() {
            return;
        }
        for account in [old.terms.buyer, old.terms.seller] {
            self.change_market_position(MarketChange::new(account, &old.terms, MarketStep::Removal));
            if let Some(new) = new {
                self.change_market_position(MarketChange::new(account, new, MarketStep::Correction));
            }
        }
    }

    #[inline]
    fn change_market_position(&mut self, change: MarketChange) {
        if self.has(Rule::Positions) {
            assert!(!self.undo.is_active(), "a trade is never rolled back");
            self.venue.position_changes.push_of_market(change);
        }
    }

    /// Returns the totals of an account's trades after [`Self::positions_upgraded_at`], in one market or in all, in id order.
    /// Returns `None` if only the history has them.
    #[must_use]
    pub fn trade_totals(&self, account: AccountId, market: Option<MarketId>) -> Option<Vec<(MarketId, TradeTotals)>> {
        if !self.has(Rule::Positions) {
            return None;
        }
        let of_balances =
            || self.balances(account).flat_map(|balance| self.markets_of(balance.asset)).map(|it| it.id).collect();
        let mut markets = market.map_or_else(of_balances, |market| vec![market]);
        markets.sort_unstable();
        let stored = self.venue.position_view().by_market();
        let positions = markets.into_iter().filter_map(|market| stored.find((account, market)));
        positions.map(|position| (!position.is_revised).then_some((position.market, position.totals))).collect()
    }
}
