//! Models trade reports, and the cancellation and correction of trades. The model keeps every trade in a list.

use counterfoil_core::Rejection;
use counterfoil_core::command::{CancelTrade, ConfirmTrade, ReportTrade, TradeFees, WithdrawTrade};
use counterfoil_core::event::{
    EventBody, FeeBasis, ReportState, SettledTrade, TradeCancelled, TradeRates, TradeReport, TradeTerms,
};
use counterfoil_core::types::{AccountState, FeeRate, Price, Side};

use super::phases::Control;
use super::{AccountId, Amount, AssetId, MarketId, Model, OrderId, Quantity, Sequence, Timestamp, after};

/// A change of one balance.
type Change = (AccountId, AssetId, i128);

/// Returns the sides that have agreed to a report.
fn agreed(report: &TradeReport) -> Vec<Side> {
    match report.reporter {
        Some(side) if report.state == ReportState::Unconfirmed => vec![side],
        _ => vec![Side::Buy, Side::Sell],
    }
}

/// Returns the time at which a report expires or settles.
pub(super) fn report_deadline(report: &TradeReport) -> Option<Timestamp> {
    let expiry = (report.state == ReportState::Unconfirmed).then(|| after(report.reported_at, 24 * 60 * 60));
    expiry.into_iter().chain(report.settles_at).min()
}

/// Returns `amount × numerator ÷ denominator`, rounded up.
fn share(amount: impl Into<i128>, numerator: impl Into<i128>, denominator: impl Into<i128>) -> Amount {
    let up = -(-amount.into() * numerator.into()).div_euclid(denominator.into());
    Amount(up as i64)
}

fn fees_of(basis: FeeBasis, notional: Amount) -> TradeFees {
    let fee = |FeeRate(rate)| share(notional.0, rate, 1_000_000);
    match basis {
        FeeBasis::Rates(rates) => TradeFees { buyer: fee(rates.buyer), seller: fee(rates.seller) },
        FeeBasis::Fixed(fees) => fees,
    }
}

impl Model {
    /// Returns what one side of a trade gives, and what it receives.
    fn part(&self, terms: &TradeTerms, side: Side) -> [Change; 2] {
        let (market, _) = self.market(terms.market).expect("a trade's market exists");
        let TradeTerms { buyer, seller, quantity, notional, fees, .. } = *terms;
        let (quantity, notional) = (i128::from(quantity.0), i128::from(notional.0));
        match side {
            Side::Buy => [(buyer, market.quote, notional + i128::from(fees.buyer.0)), (buyer, market.base, quantity)],
            Side::Sell => {
                [(seller, market.base, quantity), (seller, market.quote, notional - i128::from(fees.seller.0))]
            }
        }
    }

    /// Returns the balance changes that settle a trade.
    fn settlement(&self, terms: &TradeTerms) -> Vec<Change> {
        let (market, _) = self.market(terms.market).expect("a trade's market exists");
        let ([pays, buys], [sells, earns]) = (self.part(terms, Side::Buy), self.part(terms, Side::Sell));
        let fees = (market.fee_account, market.quote, i128::from(terms.fees.buyer.0 + terms.fees.seller.0));
        vec![negated(sells), negated(pays), buys, earns, fees]
    }

    fn post_changes(&mut self, mut changes: Vec<Change>) {
        changes.sort_by_key(|(.., amount)| *amount > 0);
        changes.into_iter().for_each(|(account, asset, amount)| self.change(account, asset, amount, 0));
    }

    /// Returns what a report reserves in a balance, and what it will add to that balance.
    pub(super) fn committed(&self, report: &TradeReport, account: AccountId, asset: AssetId) -> [i128; 2] {
        [0, 1].map(|index| {
            let parts = agreed(report).into_iter().map(|side| self.part(&report.terms, side)[index]);
            parts.filter(|part| (part.0, part.1) == (account, asset)).map(|part| part.2).sum()
        })
    }

    /// Adds a report's reservations (`sign` is 1), or releases them (`sign` is -1).
    fn reserve_for(&mut self, report: &TradeReport, sign: i128) {
        for side in agreed(report) {
            let [(account, asset, amount), _] = self.part(&report.terms, side);
            self.change(account, asset, 0, sign * amount);
        }
    }

    fn reported_terms(&self, new: &ReportTrade) -> TradeTerms {
        let ReportTrade { market, buyer, seller, price, quantity, .. } = *new;
        let notional = self.notional(market, price, quantity);
        let basis = new.fees.map_or(self.current_basis(market, [buyer, seller], None), FeeBasis::Fixed);
        let (fees, fee_basis) = (fees_of(basis, notional), Some(basis).filter(|_| self.level >= 4));
        TradeTerms { market, buyer, seller, price, quantity, notional, fees, fee_basis }
    }

    fn current_basis(&self, market: MarketId, accounts: [AccountId; 2], taker: Option<Side>) -> FeeBasis {
        let [buyer, seller] = accounts.map(|account| self.rates_of(account, market));
        let (buyer, seller) = match taker {
            None => (buyer.taker, seller.taker),
            Some(Side::Buy) => (buyer.taker, seller.maker.max(FeeRate(-buyer.taker.0))),
            Some(Side::Sell) => (buyer.maker.max(FeeRate(-seller.taker.0)), seller.taker),
        };
        FeeBasis::Rates(TradeRates { buyer, seller })
    }

    /// Returns the fees of a trade that is the only fill of its orders.
    fn fees_alone(&self, terms: &TradeTerms, basis: FeeBasis, is_from_book: bool) -> TradeFees {
        let unit = self.unit(&self.market(terms.market).expect("a trade's market exists").0);
        let is_rounded = i128::from(terms.price.0) * i128::from(terms.quantity.0) % unit != 0;
        let fees = fees_of(basis, terms.notional);
        let seller = Amount((fees.seller.0 + i64::from(is_rounded)).min(terms.notional.0));
        if is_from_book { TradeFees { seller, ..fees } } else { fees }
    }

    fn notional(&self, market: MarketId, price: Price, quantity: Quantity) -> Amount {
        share(price.0, quantity.0, self.unit(&self.market(market).expect("checked").0))
    }

    pub(super) fn check_trade_report(&self, new: &ReportTrade, rejections: &mut Vec<Rejection>) {
        let Some((market, _)) = self.market(new.market) else { return rejections.push(Rejection::UnknownMarket) };
        let terms = self.reported_terms(new);
        rejections.extend((new.buyer == new.seller).then_some(Rejection::SameAccount));
        let is_small = i128::from(new.price.0) * i128::from(new.quantity.0) < self.unit(market);
        rejections.extend(is_small.then_some(Rejection::NotionalBelowUnit));
        rejections.extend(new.settles_at.filter(|at| *at <= self.time).map(|_| Rejection::AlreadyExpired));
        let is_excessive = terms.fees.buyer.max(terms.fees.seller) > terms.notional;
        rejections.extend(is_excessive.then_some(Rejection::FeeOutOfRange));
        for side in new.reporter.map_or(vec![Side::Buy, Side::Sell], |side| vec![side]) {
            self.check_agreement(&terms, side, rejections);
        }
    }

    fn check_agreement(&self, terms: &TradeTerms, side: Side, rejections: &mut Vec<Rejection>) {
        self.check_listed(terms.market, rejections);
        self.check_not_suspended(terms.market, rejections);
        self.check_active(terms.buyer, rejections);
        self.check_active(terms.seller, rejections);
        let [(account, given, cost), (_, received, gain)] = self.part(terms, side);
        self.check_spend(account, given, cost, rejections);
        self.check_allowed(account, received, rejections);
        self.check_position(account, received, gain, rejections);
    }

    pub(super) fn report_trade(&mut self, new: &ReportTrade) -> Vec<EventBody> {
        self.store_report(TradeReport {
            id: Sequence(self.sequence + 1),
            state: if new.reporter.is_some() { ReportState::Unconfirmed } else { ReportState::Confirmed },
            terms: self.reported_terms(new),
            reporter: new.reporter,
            reported_at: self.time,
            settles_at: new.settles_at,
        })
    }

    fn store_report(&mut self, report: TradeReport) -> Vec<EventBody> {
        self.reserve_for(&report, 1);
        self.reports.insert(report.id, report);
        let mut events = vec![EventBody::TradeReported(Box::new(report))];
        if report_deadline(&report).is_none() {
            self.settle_report(report.id, &mut events);
        }
        events
    }

    pub(super) fn check_confirm(&self, confirm: &ConfirmTrade, rejections: &mut Vec<Rejection>) {
        match self.report_of(confirm.account, confirm.report) {
            None => rejections.push(Rejection::UnknownReport),
            Some((report, side)) if agreed(report).contains(&side) => rejections.push(Rejection::ReportNotUnconfirmed),
            Some((report, side)) => self.check_agreement(&report.terms, side, rejections),
        }
    }

    /// Returns an open report and the account's side of it.
    fn report_of(&self, account: AccountId, id: Sequence) -> Option<(&TradeReport, Side)> {
        let report = self.reports.get(&id).filter(|it| [it.terms.buyer, it.terms.seller].contains(&account))?;
        Some((report, if report.terms.buyer == account { Side::Buy } else { Side::Sell }))
    }

    pub(super) fn confirm(&mut self, confirm: &ConfirmTrade) -> Vec<EventBody> {
        let report = self.take_report(confirm.report);
        self.store_report(TradeReport { state: ReportState::Confirmed, ..report })
    }

    pub(super) fn check_withdraw(&self, withdraw: &WithdrawTrade, rejections: &mut Vec<Rejection>) {
        rejections.extend(match self.report_of(withdraw.account, withdraw.report) {
            _ if withdraw.account == AccountId(0) && self.reports.contains_key(&withdraw.report) => None,
            None => Some(Rejection::UnknownReport),
            Some((report, _)) => (report.state != ReportState::Unconfirmed).then_some(Rejection::ReportNotUnconfirmed),
        });
    }

    fn take_report(&mut self, id: Sequence) -> TradeReport {
        let report = self.reports.remove(&id).expect("the report is open");
        self.reserve_for(&report, -1);
        report
    }

    pub(super) fn end_report(&mut self, id: Sequence, state: ReportState) -> EventBody {
        EventBody::TradeReported(Box::new(TradeReport { state, ..self.take_report(id) }))
    }

    pub(super) fn report_due(&mut self, id: Sequence, events: &mut Vec<EventBody>) {
        let TradeReport { state, terms, .. } = self.reports[&id];
        if state == ReportState::Unconfirmed {
            events.push(self.end_report(id, ReportState::Expired));
        } else if [terms.buyer, terms.seller].iter().any(|id| self.accounts[id].state != AccountState::Active) {
            events.push(self.end_report(id, ReportState::Failed));
        } else {
            self.settle_report(id, events);
        }
    }

    fn settle_report(&mut self, report: Sequence, events: &mut Vec<EventBody>) {
        let terms = self.reports[&report].terms;
        let settled = self.end_report(report, ReportState::Settled);
        let trade = SettledTrade { report, ..self.new_trade(terms, events) };
        self.trades.push(trade);
        self.post_changes(self.settlement(&terms));
        self.emit(events, EventBody::TradeSettled(Box::new(trade)));
        events.push(settled);
    }

    /// Returns the trade that the next event settles, without orders or a report.
    pub(super) fn new_trade(&self, terms: TradeTerms, events: &[EventBody]) -> SettledTrade {
        let id = Sequence(self.sequence + events.len() as u64 + 1);
        SettledTrade {
            id,
            terms,
            original: id,
            time: self.time,
            corrects: Sequence(0),
            report: Sequence(0),
            buy_order: OrderId(0),
            sell_order: OrderId(0),
            taker_side: None,
        }
    }

    /// Returns a trade, whether or not it was cancelled.
    pub(super) fn find_trade(&self, id: Sequence) -> Option<SettledTrade> {
        self.trades.iter().find(|trade| trade.id == id).copied()
    }

    fn corrected(&self, trade: &SettledTrade, cancel: &CancelTrade) -> Option<TradeTerms> {
        let (correction, old) = (cancel.correction?, &trade.terms);
        let (price, quantity) = (correction.price.unwrap_or(old.price), correction.quantity.unwrap_or(old.quantity));
        let first = self.find_trade(trade.original).expect("a correction has an original").terms;
        if self.level >= 4 && (first.price, first.quantity) == (price, quantity) {
            return Some(first);
        }
        let current = self.current_basis(old.market, [old.buyer, old.seller], trade.taker_side);
        let expected = self.fees_alone(old, current, trade.is_from_book());
        let fits =
            expected.buyer.0.abs_diff(old.fees.buyer.0) <= 2 && expected.seller.0.abs_diff(old.fees.seller.0) <= 2;
        let fee_basis = old.fee_basis.or(Some(current).filter(|_| fits && self.level >= 4));
        let notional = self.notional(old.market, price, quantity);
        let new = TradeTerms { price, quantity, notional, fee_basis, ..*old };
        let fee = |fee: Amount| if old.notional.0 == 0 { fee } else { share(fee.0, notional.0, old.notional.0) };
        let scaled = TradeFees { buyer: fee(old.fees.buyer), seller: fee(old.fees.seller) };
        let fees = fee_basis.map_or(scaled, |basis| self.fees_alone(&new, basis, trade.is_from_book()));
        Some(TradeTerms { fees, ..new })
    }

    /// Returns the balance changes of a cancellation and of its correction. Lot-tracked goods that the buyer keeps do
    /// not move.
    fn cancellation(&self, old: TradeTerms, new: Option<TradeTerms>) -> [Vec<Change>; 2] {
        let is_tracked = self.is_tracked(self.market(old.market).expect("a trade's market exists").0.base);
        let kept = new.filter(|_| is_tracked).map_or(0, |new| new.quantity.min(old.quantity).0);
        let moved =
            |terms: TradeTerms| self.settlement(&TradeTerms { quantity: Quantity(terms.quantity.0 - kept), ..terms });
        [moved(old).into_iter().map(negated).collect(), new.map(moved).unwrap_or_default()]
    }

    pub(super) fn check_cancel_trade(&self, cancel: &CancelTrade, rejections: &mut Vec<Rejection>) {
        let Some(trade) = self.find_trade(cancel.trade) else { return rejections.push(Rejection::UnknownTrade) };
        rejections.extend(self.cancelled_trades.contains(&trade.id).then_some(Rejection::TradeCancelled));
        let is_closed = |id: &AccountId| self.accounts[id].state == AccountState::Closed;
        rejections
            .extend([trade.terms.buyer, trade.terms.seller].iter().any(is_closed).then_some(Rejection::AccountClosed));
        let tick = self.market(trade.terms.market).expect("a trade's market exists").0.tick;
        let price = cancel.correction.and_then(|it| it.price).filter(|_| trade.taker_side.is_some());
        rejections.extend(price.filter(|price| !price.0.is_multiple_of(tick.0)).map(|_| Rejection::PriceNotOnTick));
        let corrected = self.corrected(&trade, cancel);
        if let Some(TradeTerms { fee_basis: Some(FeeBasis::Fixed(fees)), notional, .. }) = corrected {
            let is_excessive = fees.buyer.0.abs().max(fees.seller.0.abs()) > notional.0;
            rejections.extend(is_excessive.then_some(Rejection::FeeOutOfRange));
        }
        let changes = self.cancellation(trade.terms, corrected).concat();
        for &(account, asset, _) in &changes {
            // The account needs funds only for the net change. For a lot-tracked asset it needs all its debits, because
            // lots must exist before they can move.
            let is_tracked = self.is_tracked(asset);
            let own = changes.iter().filter(|it| (it.0, it.1) == (account, asset) && (it.2 < 0 || !is_tracked));
            let mut shortage = Vec::new();
            self.check_spend(account, asset, -own.map(|it| it.2).sum::<i128>(), &mut shortage);
            let is_spent = !shortage.is_empty() && (is_tracked || !cancel.allow_overdraft);
            rejections.extend(is_spent.then_some(Rejection::ProceedsSpent));
        }
    }

    pub(super) fn cancel_trade(&mut self, cancel: &CancelTrade) -> Vec<EventBody> {
        let old = self.find_trade(cancel.trade).expect("checked");
        let (market, new) = (old.terms.market, self.corrected(&old, cancel));
        let [reversal, correction] = self.cancellation(old.terms, new);
        self.cancelled_trades.insert(old.id);
        let remaining = self.trades.iter().filter(|trade| !self.cancelled_trades.contains(&trade.id)).copied();
        let remaining = remaining.chain(new.map(|terms| SettledTrade { terms, ..old }));
        let in_book = remaining.filter(|trade| trade.terms.market == market && trade.taker_side.is_some());
        let newest = in_book.max_by_key(|trade| trade.original);
        let last_price = newest.map(|trade| trade.terms.price);
        let mut events = Vec::new();
        self.post_changes(reversal);
        self.emit(&mut events, EventBody::TradeCancelled(Box::new(TradeCancelled { trade: old, last_price })));
        if let Some(terms) = new {
            let trade = SettledTrade { id: self.new_trade(terms, &events).id, terms, corrects: old.id, ..old };
            self.trades.push(trade);
            self.post_changes(correction);
            self.emit(&mut events, EventBody::TradeSettled(Box::new(trade)));
        }
        // Goods that leave a plant in this way are not a delivery to a customer.
        self.taken.clear();
        let before = self.last_prices.remove(&market);
        self.last_prices.extend(last_price.map(|price| (market, price)));
        if old.taker_side.is_some() && new.is_none_or(|new| new.price != old.terms.price) {
            self.revise_bands(&old, newest.map(|trade| trade.original));
            if self.level >= 4 {
                self.revise_stops(&old);
            } else {
                self.restart_stops(&old, before, &events);
            }
        }
        events
    }

    /// Centres the bands after a trade has lost its price. `newest` is the market's newest trade that stands.
    fn revise_bands(&mut self, old: &SettledTrade, newest: Option<Sequence>) {
        let market = old.terms.market;
        let Control { last_reference, auction_ended_at, .. } = self.control(market);
        let set_after = last_reference.map_or(0, |(_, after)| after);
        if self.level >= 4 {
            self.control_mut(market).reference = self.last_prices.get(&market).copied();
        }
        if let Some((price, _)) = last_reference.filter(|_| newest.is_none_or(|newest| newest.0 <= set_after)) {
            self.control_mut(market).reference = Some(price);
            self.auction_prices.insert(market, price);
        }
        let counts = |trade: &SettledTrade| {
            let is_in_time = (set_after + 1..=auction_ended_at).contains(&trade.original.0);
            is_in_time && trade.terms.market == market && trade.is_from_book()
        };
        if counts(old) {
            let standing =
                self.trades.iter().filter(|trade| counts(trade) && !self.cancelled_trades.contains(&trade.id));
            let traded = standing.max_by_key(|trade| trade.original).map(|trade| trade.terms.price);
            self.auction_prices.remove(&market);
            self.auction_prices.extend(traded.or(last_reference.map(|(price, _)| price)).map(|price| (market, price)));
        }
    }
}

fn negated((account, asset, amount): Change) -> Change {
    (account, asset, -amount)
}
