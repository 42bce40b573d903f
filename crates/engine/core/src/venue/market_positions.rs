//! Positions per market: the running totals of an account's trades, by the average cost method.
//!
//! A reduction moves a rounded share of the cost into the realised profit, and leaves the rest in the position. No unit
//! is lost: `realised - cost` always equals the notional received minus the notional paid.
//!
//! A cancelled or corrected trade changes the share of every later reduction. The cost is then unknown until the position
//! next reaches or crosses zero, and queries compute it from the history. All other totals stay exact.
//!
//! No command reads these positions, so fills are queued and added in batches, whose cache misses overlap.

use super::average_cost::scaled;
use super::earlier_trades::EarlierTrades;
use super::hooks::VenueHooks;
use crate::base::LedgerOf;
use crate::base::slots::{Keyed, KeyedTable};
use crate::codec::record;
use crate::event::{SettledTrade, Trade, TradeTerms};
use crate::rules::Rule;
use crate::state::Table;
use crate::table::HashSeed;
use crate::types::{AccountId, Amount, MarketId, Price, Quantity, Side};

/// The number of fills whose positions are prefetched together.
const BATCH_FILLS: usize = 32;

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

/// The positions of all accounts.
#[derive(Debug)]
pub struct MarketPositions {
    pub entries: KeyedTable<MarketPosition>,
    /// Empty between proposals.
    queue: Vec<((AccountId, MarketId), Fill)>,
}

impl MarketPositions {
    pub fn new(seed: HashSeed) -> Self {
        Self { entries: KeyedTable::new(seed), queue: Vec::new() }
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
        let fill = |side, fee| Fill::new(side, trade.quantity, trade.notional, trade.price, fee);
        self.queue_fill((trade.taker_account, trade.market), fill(trade.taker_side, trade.taker_fee));
        self.queue_fill((trade.maker_account, trade.market), fill(trade.taker_side.opposite(), trade.maker_fee));
    }

    pub(super) fn queue_reported_fills(&mut self, terms: &TradeTerms) {
        for account in [terms.buyer, terms.seller] {
            self.queue_fill((account, terms.market), Fill::of(account, terms));
        }
    }

    fn queue_fill(&mut self, key: (AccountId, MarketId), fill: Fill) {
        if !self.has(Rule::Positions) {
            return;
        }
        assert!(!self.undo.is_active(), "a trade is never rolled back");
        if self.venue.market_positions.queue.len() == BATCH_FILLS {
            self.add_queued_fills();
        }
        self.venue.market_positions.entries.prefetch(key);
        self.venue.market_positions.queue.push((key, fill));
    }

    pub(crate) fn add_queued_fills(&mut self) {
        let mut queue = std::mem::take(&mut self.venue.market_positions.queue);
        let entries = &self.venue.market_positions.entries;
        queue.iter().for_each(|(key, _)| _ = entries.guess(entries.prefetch(*key)));
        for (key, fill) in queue.drain(..) {
            let position = self.market_position_mut(key);
            let side = position.totals.quantity.signum();
            position.totals.add(fill);
            position.is_revised &= position.totals.quantity.signum() == side;
        }
        self.venue.market_positions.queue = queue;
    }

    /// Replaces a trade with its correction, or with nothing. The fees of `old` are those that are refunded.
    pub(super) fn revise_market_positions(&mut self, old: &SettledTrade, new: Option<&TradeTerms>) {
        if !self.has(Rule::Positions) || Some(old.original) <= self.positions_upgraded_at() {
            return;
        }
        self.add_queued_fills();
        for account in [old.terms.buyer, old.terms.seller] {
            let position = self.market_position_mut((account, old.terms.market));
            position.is_revised = true;
            position.totals.revise(Fill::of(account, &old.terms), -1);
            if let Some(new) = new {
                position.totals.revise(Fill::of(account, new), 1);
            }
        }
    }

    fn market_position_mut(&mut self, (account, market): (AccountId, MarketId)) -> &mut MarketPosition {
        if let Some(slot) = self.venue.market_positions.entries.slot((account, market)) {
            self.touch(Table::MarketPosition, slot);
            return &mut self.venue.market_positions.entries[slot];
        }
        let position = MarketPosition { account, market, totals: TradeTotals::default(), is_revised: false };
        let slot = self.venue.market_positions.entries.push(position);
        self.touch_new(Table::MarketPosition, slot);
        &mut self.venue.market_positions.entries[slot]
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
        let positions =
            markets.into_iter().filter_map(|market| self.venue.market_positions.entries.find((account, market)));
        positions.map(|position| (!position.is_revised).then_some((position.market, position.totals))).collect()
    }
}
