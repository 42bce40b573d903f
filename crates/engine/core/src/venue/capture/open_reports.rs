//! The table of the trade reports that await confirmation or settlement.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use crate::base::{CaptureKey, Deadline, Due, LedgerOf, PieceKey};
use crate::books::BooksHooks;
use crate::command::ReportTrade;
use crate::event::{FeeBasis, ReportState, TradeReport};
use crate::types::{AccountId, Amount, AssetId, MarketId, Sequence, Side, Timestamp};
use crate::venue::Venue;
use crate::venue::hooks::VenueHooks;

const SECOND: u64 = 1_000_000_000;

/// The open reports and their indexes.
#[derive(Debug, Default)]
pub struct OpenReports {
    by_id: BTreeMap<Sequence, TradeReport>,
    /// The reports of each buyer and seller.
    by_account: BTreeSet<(AccountId, Sequence)>,
    /// The reports to which each account has agreed, by reporting or confirming them. Only these count towards an
    /// account's limits, so another account cannot exhaust those limits by reporting trades against it.
    agreed: BTreeMap<AccountId, BTreeSet<Sequence>>,
    /// The amount that each account receives from the reports to which it has agreed.
    incoming: BTreeMap<(AccountId, AssetId), i128>,
    unconfirmed: BTreeSet<(MarketId, Sequence)>,
}

impl OpenReports {
    /// Returns the number of reports to which an account has agreed.
    pub fn agreed_count(&self, account: AccountId) -> usize {
        self.agreed.get(&account).map_or(0, BTreeSet::len)
    }

    /// Returns a market's unconfirmed reports, oldest first.
    pub fn unconfirmed_in(&self, market: MarketId) -> impl Iterator<Item = Sequence> {
        self.unconfirmed.range((market, Sequence(0))..=(market, Sequence(u64::MAX))).map(|(_, id)| *id)
    }
}

/// Returns the time at which an open report expires or settles.
fn deadline_of(report: &TradeReport) -> Deadline {
    let expiry = report.reported_at.0.saturating_add(u64::from(ReportTrade::CONFIRMATION_SECONDS) * SECOND);
    let at = match report.settles_at {
        Some(at) if report.state == ReportState::Confirmed || at.0 < expiry => at,
        _ => Timestamp(expiry),
    };
    Deadline { at, due: Due::Report(report.id) }
}

impl<P: BooksHooks<Venue = Venue>> LedgerOf<P> {
    /// Returns the report with this id, if it awaits confirmation or settlement.
    #[must_use]
    pub fn open_report(&self, id: Sequence) -> Option<&TradeReport> {
        self.venue.capture.reports.by_id.get(&id)
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns the open reports with ids in a range, in id order: those of one buyer or seller, or all.
    pub fn open_reports(
        &self,
        account: Option<AccountId>,
        ids: RangeInclusive<Sequence>,
    ) -> impl DoubleEndedIterator<Item = &TradeReport> {
        let OpenReports { by_id, by_account, .. } = &self.venue.capture.reports;
        let (first, last) = ids.into_inner();
        let all = (account.is_none() && first <= last).then(|| by_id.range(first..=last));
        let own = account.filter(|_| first <= last).map(|it| by_account.range((it, first)..=(it, last)));
        all.into_iter().flatten().map(|(_, report)| report).chain(own.into_iter().flatten().map(|(_, id)| &by_id[id]))
    }

    /// Returns the reports that reserve part of an account's balances, oldest first, each with its asset and amount.
    pub(crate) fn report_holds(&self, account: AccountId) -> impl Iterator<Item = (&TradeReport, AssetId, Amount)> {
        let OpenReports { by_id, agreed, .. } = &self.venue.capture.reports;
        let holds = agreed.get(&account).into_iter().flatten().map(move |id| {
            let report = &by_id[id];
            let part = self.part(&report.terms, if report.terms.buyer == account { Side::Buy } else { Side::Sell });
            (report, part.given, Amount(part.gives))
        });
        holds.filter(|(_, _, amount)| *amount > Amount(0))
    }

    /// Moves the time from which an unconfirmed report's expiry is counted.
    pub(crate) fn move_confirmation_timer(&mut self, id: Sequence, moved: impl Fn(Timestamp) -> Timestamp) {
        if let Some(&report) = self.open_report(id).filter(|report| report.state == ReportState::Unconfirmed) {
            self.remove_report(&report);
            self.add_report(&TradeReport { reported_at: moved(report.reported_at), ..report });
        }
    }

    /// Adds an open report. It does not reserve anything.
    pub(super) fn add_report(&mut self, report: &TradeReport) {
        self.index_report(report);
        self.put_pieces(PieceKey::Capture(CaptureKey::Report(report.id)), Some(report));
    }

    /// Removes an open report. It does not release anything.
    pub(super) fn remove_report(&mut self, report: &TradeReport) {
        let TradeReport { id, terms, .. } = *report;
        for side in report.agreed_sides() {
            let part = self.part(&terms, side);
            let reports = &mut self.venue.capture.reports;
            reports.agreed.entry(part.account).or_default().remove(&id);
            *reports.incoming.entry((part.account, part.received)).or_default() -= i128::from(part.receives);
        }
        let reports = &mut self.venue.capture.reports;
        reports.by_id.remove(&id);
        reports.by_account.remove(&(terms.buyer, id));
        reports.by_account.remove(&(terms.seller, id));
        reports.unconfirmed.remove(&(terms.market, id));
        self.deadlines.remove(&deadline_of(report));
        self.put_pieces(PieceKey::Capture(CaptureKey::Report(id)), None::<&TradeReport>);
    }

    fn index_report(&mut self, report: &TradeReport) {
        let TradeReport { id, terms, state, .. } = *report;
        for side in report.agreed_sides() {
            let part = self.part(&terms, side);
            let reports = &mut self.venue.capture.reports;
            reports.agreed.entry(part.account).or_default().insert(id);
            *reports.incoming.entry((part.account, part.received)).or_default() += i128::from(part.receives);
        }
        let reports = &mut self.venue.capture.reports;
        reports.by_id.insert(id, *report);
        reports.by_account.extend([(terms.buyer, id), (terms.seller, id)]);
        reports.unconfirmed.extend((state == ReportState::Unconfirmed).then_some((terms.market, id)));
        self.deadlines.insert(deadline_of(report));
    }

    pub(super) fn restore_report(&mut self, id: Sequence, report: &TradeReport) -> Result<(), String> {
        let terms = &report.terms;
        let is_open = match report.state {
            ReportState::Unconfirmed => report.reporter.is_some(),
            ReportState::Confirmed => report.settles_at.is_some(),
            _ => false,
        };
        let are_known = [terms.buyer, terms.seller].iter().all(|account| self.account(*account).is_some())
            && self.market(terms.market).is_some();
        let has_own_id = report.id == id && id <= self.sequence();
        let fees = terms.check_fees(terms.fee_basis.unwrap_or(FeeBasis::Fixed(terms.fees)));
        if !(is_open && are_known && has_own_id && terms.buyer != terms.seller && fees.is_ok()) {
            return Err(format!("trade report {id} is invalid"));
        }
        self.index_report(report);
        Ok(())
    }
}

impl Venue {
    /// Returns the amount of an asset that an account will receive from the open reports to which it has agreed.
    pub(in crate::venue) fn incoming_reported(&self, account: AccountId, asset: AssetId) -> i128 {
        self.capture.reports.incoming.get(&(account, asset)).copied().unwrap_or(0)
    }

    /// Returns the deadlines of all open reports.
    pub(in crate::venue) fn report_deadlines(&self) -> impl Iterator<Item = Deadline> {
        self.capture.reports.by_id.values().map(deadline_of)
    }
}
