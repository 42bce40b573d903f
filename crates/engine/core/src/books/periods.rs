//! Closed accounting periods, and the marks of closing entries.
//!
//! Only a day that has ended can be closed. An entry without an effective date, such as a trade, counts on the day on
//! which it is recorded, so it never falls into a closed period.

use super::hooks::BooksHooks;
use crate::base::{Context, LedgerOf, PieceKey};
use crate::command::{ClosePeriod, Command, MarkClosingEntry};
use crate::event::{ClosingEntryMarked, EventBody, PeriodClosed};
use crate::figures::Figure;
use crate::history::{Original, Topic};
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{Amount, Day, Sequence};

/// Returns a day as an account's `earliest_day`. A day before 1970 gives zero, which sets no bound.
fn short_day(day: Day) -> u16 {
    u16::try_from(day.0.max(0)).unwrap_or(u16::MAX)
}

impl<P: BooksHooks> LedgerOf<P> {
    pub(crate) fn close_period(&mut self, close: &ClosePeriod, cx: &mut Context<'_>) -> Result<(), Rejection> {
        if close.through >= Some(Day::of(self.header.time)) {
            return Err(Rejection::PeriodNotEnded);
        }
        if close.through < self.header.closed_through && !close.reopen {
            return Err(self.period_closed(cx));
        }
        self.header.closed_through = close.through;
        if self.has(Rule::ClosedChart) {
            self.close_chart();
        }
        self.emit(EventBody::PeriodClosed(PeriodClosed { through: close.through }), cx);
        Ok(())
    }

    /// Records a mark, which only reports read. The entry may be in a closed period: the mark changes no balance, and
    /// requires the role that could reopen the period.
    #[cold]
    pub(crate) fn mark_closing_entry(
        &mut self,
        mark: &MarkClosingEntry,
        cx: &mut Context<'_>,
    ) -> Result<(), Rejection> {
        let MarkClosingEntry { entry, ordinary } = *mark;
        let history = cx.history();
        let first = history.entered(Original::Transaction(entry), cx.effects).ok_or(Rejection::UnknownTransaction)?;
        // The leader attaches the archived changes of a hold, but not its first record.
        let change = history.last_between(Topic::ChangesOfTransaction(entry), first, Sequence(u64::MAX), cx.effects);
        if change.is_none() && !history.read_indexed(first, cx.effects, |record| record.starts_entry())? {
            return Err(Rejection::UnknownTransaction);
        }
        self.emit(EventBody::ClosingEntryMarked(ClosingEntryMarked { entry, first, ordinary }), cx);
        Ok(())
    }

    /// Records that the closed periods can include the existing accounts.
    pub(crate) fn close_chart(&mut self) {
        let count = self.books.accounts.len();
        self.books.names.accounts_at_close = Some(count);
        self.put_pieces(PieceKey::AccountsAtClose(0), Some(&count));
    }

    /// Rejects a command whose effective date is in a closed period.
    #[inline]
    pub(crate) fn check_effective_date(&self, command: &Command, cx: &Context<'_>) -> Result<(), Rejection> {
        match command.annotations.as_ref().and_then(|annotations| annotations.effective_date) {
            Some(day) if Some(day) <= self.header.closed_through => Err(self.period_closed(cx)),
            _ => Ok(()),
        }
    }

    /// Rejects a change of an account's name or type, by which reports group, if a closed period can include the account.
    /// An account that was opened after the closing has no entries in it.
    pub(super) fn check_chart_is_open(&self, account: Slot, cx: &Context<'_>) -> Result<(), Rejection> {
        let is_older = self.books.names.accounts_at_close.is_none_or(|count| account < count);
        let is_closed = self.header.closed_through.is_some() && is_older && self.has(Rule::ClosedChart);
        if is_closed && self.may_have_closed_entry(account) { Err(self.period_closed(cx)) } else { Ok(()) }
    }

    /// Returns whether an account from before the last closing can have an entry in a closed period.
    fn may_have_closed_entry(&self, owner: Slot) -> bool {
        let account = &self.books.accounts[owner].account;
        let is_early_enough =
            account.earliest_day == 0 || Some(Day(account.earliest_day.into())) <= self.header.closed_through;
        !self.has(Rule::NarrowGuards) || is_early_enough && self.balances(account.id).any(|it| it.postings > 0)
    }

    /// Returns the `earliest_day` of an account that is opened now.
    pub(super) fn opening_day(&self) -> u16 {
        if self.has(Rule::NarrowGuards) { short_day(Day::of(self.header.time)) } else { 0 }
    }

    /// Notes the accounts of the current record, if its command is backdated.
    #[cold]
    pub(crate) fn note_effective_date(&mut self, date: Day, cx: &Context<'_>) {
        if date >= Day::of(self.header.time) || !self.has(Rule::NarrowGuards) {
            return;
        }
        let record = cx.effects.last_record().expect("the command has a record");
        for posting in record.postings().iter().filter(|it| it.amount != Amount(0)) {
            self.lower_earliest_day(self.known_account(posting.account).expect("a balance has an owner"), date);
        }
    }

    /// Notes that an account can have entries on this day.
    pub(crate) fn lower_earliest_day(&mut self, owner: Slot, day: Day) {
        if short_day(day) < self.books.accounts[owner].account.earliest_day {
            self.touch(Table::Account, owner);
            self.books.accounts[owner].account.earliest_day = short_day(day);
        }
    }

    #[cold]
    fn period_closed(&self, cx: &Context<'_>) -> Rejection {
        cx.explain(Rejection::PeriodClosed, self.header.closed_through.map(Figure::ClosedThrough))
    }

    /// Returns the last day of the closed periods, if any period is closed.
    #[must_use]
    pub fn closed_through(&self) -> Option<Day> {
        self.header.closed_through
    }
}
