//! Models trading limits.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{Pricing, TradingLimits};
use counterfoil_core::event::EventBody;
use counterfoil_core::types::{Price, Side};

use super::{AccountId, Amount, AssetId, Model, Order, VENUE_RULES};

fn exceeds(limit: Amount, amount: i128) -> bool {
    limit.0 > 0 && amount > i128::from(limit.0)
}

impl Model {
    fn limits_of(&self, account: AccountId, asset: AssetId) -> TradingLimits {
        self.limits.get(&(account, asset)).copied().unwrap_or_default()
    }

    fn asset_received(&self, order: &Order) -> AssetId {
        let (market, _) = self.terms_of(order);
        if order.new.side == Side::Buy { market.base } else { market.quote }
    }

    /// Returns the amount that `quantity` of an order adds to its account's position in the asset that it receives. A
    /// sell's proceeds use the highest of its limit, its stop leg's limit and `price`.
    fn proceeds(&self, order: &Order, price: Option<Price>, quantity: i128) -> i128 {
        let (_, unit) = self.terms_of(order);
        let price = order.limit().max(order.terms.stop_leg.and_then(Pricing::limit)).max(price).unwrap_or_default();
        match order.new.side {
            Side::Buy => quantity,
            Side::Sell if self.level < VENUE_RULES => 0,
            Side::Sell => (i128::from(price.0) * quantity + unit - 1) / unit,
        }
    }

    /// Returns the reason if the balance, the open orders, the open reports and `increase` exceed a limit.
    fn exceeds_position(&self, account: AccountId, asset: AssetId, increase: i128) -> Option<Rejection> {
        self.exceeds_limits(account, asset, increase, true)
    }

    /// Checks a hold or a reversal, to which position limits do not apply.
    pub(super) fn exceeds_max(&self, account: AccountId, asset: AssetId, increase: i128) -> Option<Rejection> {
        self.exceeds_position(account, asset, increase).filter(|it| increase > 0 && *it == Rejection::BalanceAboveMax)
    }

    pub(super) fn capture_exceeds(&self, account: AccountId, asset: AssetId, increase: i128) -> Option<Rejection> {
        self.exceeds_limits(account, asset, increase, false).filter(|_| self.level >= VENUE_RULES && increase > 0)
    }

    fn held_for(&self, account: AccountId, asset: AssetId) -> i128 {
        let legs = self.holds().flat_map(|(_, hold)| &hold.legs).map(|it| (it.credit, it.asset, it.held));
        let transfers = self.pending.iter().map(|it| (it.transfer.credit, it.transfer.asset, it.transfer.amount.0));
        legs.chain(transfers).filter(|it| (it.0, it.1) == (account, asset)).map(|it| i128::from(it.2)).sum()
    }

    fn exceeds_limits(
        &self,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        counts_holds: bool,
    ) -> Option<Rejection> {
        let orders = self.orders.iter().filter(|it| it.new.account == account && self.asset_received(it) == asset);
        let ordered = orders.map(|order| self.proceeds(order, None, order.open));
        let reported = self.reports.values().map(|report| self.committed(report, account, asset)[1]);
        let limit = self.limits_of(account, asset).position_max;
        let balance = self.balance(account, asset);
        if limit.0 == 0 && balance.max.is_none() {
            return None;
        }
        let position = balance.posted + ordered.chain(reported).sum::<i128>() + increase;
        let held = if counts_holds { self.held_for(account, asset) } else { 0 };
        let above_max = balance.max.filter(|max| position + held > *max).map(|_| Rejection::BalanceAboveMax);
        above_max.or(exceeds(limit, position).then_some(Rejection::AboveTradingLimit))
    }

    /// Rejects an increase of a balance that would exceed the position limit. Orders are checked separately.
    pub(super) fn check_position(
        &self,
        account: AccountId,
        asset: AssetId,
        increase: i128,
        rejections: &mut Vec<Rejection>,
    ) {
        if self.level >= VENUE_RULES && increase > 0 {
            rejections.extend(self.exceeds_position(account, asset, increase));
        }
    }

    /// Returns whether an open sell would exceed its account's position limit by trading at `price`, because that price
    /// brings in more than the order's limit price would.
    pub(super) fn is_too_good_for_limit(&self, order: &Order, price: Option<Price>, quantity: i128) -> bool {
        let increase = self.proceeds(order, price, quantity) - self.proceeds(order, None, quantity);
        let is_listed = self.orders.iter().any(|other| other.id == order.id);
        let own = if is_listed { 0 } else { self.proceeds(order, None, order.open) };
        increase > 0 && self.exceeds_position(order.new.account, self.asset_received(order), own + increase).is_some()
    }

    /// Returns whether the sellers in these trades have the room that a fill-or-kill order requires. In a market that
    /// rounds, a sale above its limit price counts one unit more than its gain.
    pub(super) fn sellers_have_margin(&self, events: &[EventBody]) -> bool {
        let mut sales = BTreeMap::new();
        for event in events {
            if let EventBody::Trade(trade) = event {
                sales.entry(trade.maker).or_insert((trade.price, 0)).1 += i128::from(trade.quantity.0);
            }
        }
        let mut margins = BTreeMap::new();
        for order in self.orders.iter().filter(|it| it.new.side == Side::Sell && self.rounds(&self.terms_of(it).0)) {
            if let Some(&(price, quantity)) = sales.get(&order.id).filter(|(price, _)| Some(*price) > order.limit()) {
                let gain = self.proceeds(order, Some(price), quantity) - self.proceeds(order, None, quantity);
                *margins.entry((order.new.account, self.asset_received(order))).or_default() += gain + 1;
            }
        }
        margins.into_iter().all(|((account, asset), margin)| self.exceeds_position(account, asset, margin).is_none())
    }

    /// Rejects a new or replaced order that exceeds a limit.
    pub(super) fn check_limits(&self, order: &Order, rejections: &mut Vec<Rejection>) {
        let (account, given, holds) = (order.new.account, self.asset_held(order), self.worst_case(order));
        let (limits, more) = (self.limits_of(account, given), holds - order.held);
        let is_old_rule = self.level < VENUE_RULES;
        let reserves_too_much = (more > 0 || is_old_rule)
            && (exceeds(limits.order_max, holds)
                || exceeds(limits.open_max, self.balance(account, given).reserved + more));
        let bid = self.best_bid(order.new.market).filter(|_| !order.terms.waits() && self.trades(order.new.market));
        let before = self.orders.iter().find(|it| it.id == order.id).map_or(0, |it| self.proceeds(it, None, it.open));
        let increase = self.proceeds(order, bid, order.open) - before;
        if increase > 0 || (is_old_rule && order.new.side == Side::Buy) {
            rejections.extend(self.exceeds_position(account, self.asset_received(order), increase));
        }
        rejections.extend(reserves_too_much.then_some(Rejection::AboveTradingLimit));
    }
}
