//! The life of a trade report (FIX 35=AE, `TradeCaptureReport`): report, confirmation, withdrawal and settlement.
//!
//! Each side's part is checked and reserved when that side agrees. Settlement then moves both parts in one event
//! (delivery versus payment), and cannot run short of funds.

use super::fees::trade_fees;
use super::postings::notional;
use crate::base::{Context, LedgerOf};
use crate::command::{ConfirmTrade, ReportTrade, WithdrawTrade};
use crate::event::{EventBody, FeeBasis, ReportState, SettledTrade, TradeReport, TradeTerms};
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::types::{AccountId, AssetId, MarketId, OrderId, Sequence, Side};
use crate::venue::hooks::VenueHooks;
use crate::venue::{Fill, MarketEntry};

/// The maximum number of open reports to which one account has agreed. It also limits the number of reports that are
/// ended in one journal record.
pub const REPORTS_MAX: usize = 1 << 16;

impl<P: VenueHooks> LedgerOf<P> {
    #[cold]
    pub(crate) fn report_trade(&mut self, new: &ReportTrade, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let ReportTrade { market, buyer, seller, price, quantity, reporter, settles_at, fees } = *new;
        let entry = self.market_for_reports(market)?;
        if buyer == seller {
            return Err(Rejection::SameAccount);
        }
        let notional = notional(entry, price, quantity)?;
        if u128::from(price.0) * u128::from(quantity.0) < entry.base_unit.into() {
            return Err(Rejection::NotionalBelowUnit);
        }
        self.check_both_active(buyer, seller)?;
        settles_at.map_or(Ok(()), |at| self.check_future(at))?;
        let basis =
            fees.map_or_else(|| FeeBasis::Rates(self.current_rates(market, [buyer, seller], None)), FeeBasis::Fixed);
        let fees = trade_fees(basis, Fill { market: entry, notional: notional.0, quantity }, None, 0);
        let fee_basis = self.has(Rule::CorrectionsRepriced).then_some(basis);
        let terms = TradeTerms { market, buyer, seller, price, quantity, notional, fees, fee_basis };
        terms.check_fees(basis)?;
        let state = if reporter.is_some() { ReportState::Unconfirmed } else { ReportState::Confirmed };
        let (id, reported_at) = (self.next_sequence(), self.header.time);
        let report = TradeReport { id, state, terms, reporter, reported_at, settles_at };
        report.agreed_sides().try_for_each(|side| self.check_agreement(&terms, side, cx))?;

        report.agreed_sides().for_each(|side| self.change_reservation(&terms, side, 1, cx));
        self.advance_report(&report, cx);
        Ok(())
    }

    #[cold]
    pub(crate) fn confirm_trade(&mut self, confirm: &ConfirmTrade, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let (report, side) = self.own_unconfirmed_report(confirm.report, confirm.account)?;
        if report.reporter == Some(side) {
            let other = if side == Side::Buy { report.terms.seller } else { report.terms.buyer };
            return Err(cx.explain(Rejection::ReportNotUnconfirmed, [Figure::WaitingFor(other)]));
        }
        let terms = &report.terms;
        self.market_for_reports(terms.market)?;
        self.check_both_active(terms.buyer, terms.seller)?;
        self.check_agreement(terms, side, cx)?;

        self.remove_report(&report);
        self.change_reservation(terms, side, 1, cx);
        self.advance_report(&TradeReport { state: ReportState::Confirmed, ..report }, cx);
        Ok(())
    }

    /// Ends a report. This also works for frozen accounts, because a reservation can always be released.
    #[cold]
    pub(crate) fn withdraw_trade(&mut self, withdraw: &WithdrawTrade, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let report = match withdraw.account {
            AccountId(0) => *self.open_report(withdraw.report).ok_or(Rejection::UnknownReport)?,
            account => self.own_unconfirmed_report(withdraw.report, account)?.0,
        };
        self.end_report(&report, ReportState::Withdrawn, cx);
        Ok(())
    }

    /// Expires or settles a report whose deadline has come.
    #[cold]
    pub(crate) fn report_due(&mut self, id: Sequence, cx: &mut Context<'_>) {
        let report = *self.open_report(id).expect("a report's deadline is removed when the report ends");
        if report.state == ReportState::Unconfirmed {
            self.end_report(&report, ReportState::Expired, cx);
        } else if self.check_both_active(report.terms.buyer, report.terms.seller).is_err() {
            self.end_report(&report, ReportState::Failed, cx);
        } else {
            self.remove_report(&report);
            self.settle_report(&report, cx);
        }
    }

    /// Ends the unconfirmed reports of a market that is being delisted. If there are too many for one record, the
    /// remaining reports stay open until they expire, but can no longer be confirmed.
    pub(in crate::venue) fn end_unconfirmed_reports(&mut self, market: MarketId, cx: &mut Context<'_>) {
        let ids = self.venue.capture.reports.unconfirmed_in(market).take(REPORTS_MAX);
        let reports: Vec<TradeReport> = ids.filter_map(|id| self.open_report(id).copied()).collect();
        for report in &reports {
            self.end_report(report, ReportState::Failed, cx);
        }
    }

    /// Ends the reports that reserve an account's asset, newest first, until at least `missing` has been released.
    pub(crate) fn fail_newest_reports(
        &mut self,
        account: AccountId,
        asset: AssetId,
        mut missing: u64,
        cx: &mut Context<'_>,
    ) {
        let holds = self.report_holds(account).filter(|(_, held, _)| *held == asset);
        let mut holds: Vec<_> = holds.map(|(report, _, amount)| (*report, amount)).collect();
        while let Some((report, amount)) = holds.pop().filter(|_| missing > 0) {
            missing = missing.saturating_sub(amount.0.unsigned_abs());
            self.end_report(&report, ReportState::Failed, cx);
        }
    }

    fn market_for_reports(&self, id: MarketId) -> Result<&MarketEntry, Rejection> {
        let entry = self.venue.markets.find(id).ok_or(Rejection::UnknownMarket)?;
        if self.is_delisted(id) {
            return Err(Rejection::MarketDelisted);
        }
        if self.is_suspended(id) { Err(Rejection::MarketSuspended) } else { Ok(entry) }
    }

    fn check_both_active(&self, buyer: AccountId, seller: AccountId) -> Result<(), Rejection> {
        self.active_account(buyer).and(self.active_account(seller)).map(drop)
    }

    /// Returns an unconfirmed report and the account's side in it. Another account's report is rejected like an unknown
    /// one, so that callers cannot probe for reports.
    fn own_unconfirmed_report(&self, id: Sequence, account: AccountId) -> Result<(TradeReport, Side), Rejection> {
        let report = self.open_report(id).filter(|it| [it.terms.buyer, it.terms.seller].contains(&account));
        let report = *report.ok_or(Rejection::UnknownReport)?;
        if report.state != ReportState::Unconfirmed {
            return Err(Rejection::ReportNotUnconfirmed);
        }
        Ok((report, if report.terms.buyer == account { Side::Buy } else { Side::Sell }))
    }

    /// Checks that one side may receive its part of a trade, and can reserve what it gives.
    fn check_agreement(&self, terms: &TradeTerms, side: Side, cx: &Context<'_>) -> Result<(), Rejection> {
        let part = self.part(terms, side);
        if self.venue.capture.reports.agreed_count(part.account) >= REPORTS_MAX {
            return Err(cx.explain(Rejection::ReportsAboveMax, [Figure::MaximumCount(REPORTS_MAX as u64)]));
        }
        let owner = self.known_account(part.account)?;
        self.check_allowed(owner, part.received)?;
        self.check_position(part.account, part.received, part.receives.into(), cx)?;
        self.check_spend(owner, self.books.known_asset(part.given)?, part.gives, cx)?;
        self.check_outflow(owner, None, self.books.known_asset(part.given)?, part.gives, cx)
    }

    /// Reserves the amount that one side must pay or deliver if `sign` is 1, and releases that amount if `sign` is -1.
    fn change_reservation(&mut self, terms: &TradeTerms, side: Side, sign: i64, cx: &mut Context<'_>) {
        let [by_seller, by_buyer, ..] = self.movements(terms);
        let given = if side == Side::Buy { by_buyer } else { by_seller };
        if given.amount != 0 {
            let balance = self.balance_slot(given.owner, given.asset);
            self.post(balance, 0, -given.amount * sign, cx);
        }
    }

    /// Emits a report to which a side has just agreed, and either settles it or stores it as open.
    fn advance_report(&mut self, report: &TradeReport, cx: &mut Context<'_>) {
        self.emit(EventBody::TradeReported(Box::new(*report)), cx);
        if report.state == ReportState::Confirmed && report.settles_at.is_none() {
            self.settle_report(report, cx);
        } else {
            self.add_report(report);
        }
    }

    fn settle_report(&mut self, report: &TradeReport, cx: &mut Context<'_>) {
        let mut movements = self.movements(&report.terms);
        for given in &mut movements[..2] {
            given.hold = given.amount;
        }
        let market = self.venue.markets.slot(report.terms.market).expect("markets are never removed");
        self.note_trade_date(market);
        let traded = self.position_reported_trade(market, &report.terms).then_some(self.venue.markets[market].base);
        self.position_movements(&movements, traded);
        self.post_movements(movements, cx);
        let id = self.next_sequence();
        let trade = SettledTrade {
            id,
            terms: report.terms,
            original: id,
            time: self.header.time,
            corrects: Sequence(0),
            report: report.id,
            buy_order: OrderId(0),
            sell_order: OrderId(0),
            taker_side: None,
            is_indexed: self.has(Rule::CompoundKeys),
            is_listed_by_market: self.has(Rule::Level5Keys),
        };
        self.emit(EventBody::TradeSettled(Box::new(trade)), cx);
        self.emit(EventBody::TradeReported(Box::new(TradeReport { state: ReportState::Settled, ..*report })), cx);
    }

    /// Ends an open report without a trade, and releases its reservations.
    fn end_report(&mut self, report: &TradeReport, state: ReportState, cx: &mut Context<'_>) {
        self.remove_report(report);
        report.agreed_sides().for_each(|side| self.change_reservation(&report.terms, side, -1, cx));
        self.emit(EventBody::TradeReported(Box::new(TradeReport { state, ..*report })), cx);
    }
}
