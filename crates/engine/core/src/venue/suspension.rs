//! Suspensions: halts that last until an operator lifts them.
//!
//! A suspended market stays halted. Its schedule continues in the background, and determines the phase in which the
//! market resumes.

use super::auction_end::Cause;
use super::hooks::VenueHooks;
use super::markets::MarketEntry;
use crate::base::{Context, LedgerOf};
use crate::command::SuspendMarket;
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{MarketId, Phase};

impl MarketEntry {
    pub(crate) fn check_not_suspended(&self) -> Result<(), Rejection> {
        if self.control.state.resumes_in.is_some() { Err(Rejection::MarketSuspended) } else { Ok(()) }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Returns whether the market is suspended.
    #[must_use]
    pub fn is_suspended(&self, market: MarketId) -> bool {
        self.venue.markets.find(market).is_some_and(|entry| entry.control.state.resumes_in.is_some())
    }

    pub(crate) fn suspend_market(&mut self, suspend: &SuspendMarket, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let market = self.venue.controlled_market(suspend.market)?;
        self.emit(EventBody::MarketSuspended(suspend.clone()), cx);
        let entry = &self.venue.markets[market];
        match (suspend.suspended, entry.control.state.resumes_in) {
            (true, None) => {
                let phase = entry.target_phase();
                self.update_control(market, |state| state.resumes_in = Some(phase));
                self.change_phase(market, Phase::Halted, cx);
            }
            (false, Some(phase)) => {
                self.update_control(market, |state| state.resumes_in = None);
                self.request_phase(market, phase, Cause::Operator, cx);
            }
            (true, Some(_)) | (false, None) => {}
        }
        Ok(())
    }

    /// Applies a scheduled change to a suspended market. A close still ends the orders of the trading day.
    pub(super) fn change_while_suspended(&mut self, market: Slot, phase: Phase, cx: &mut Context<'_>) {
        self.update_control(market, |state| state.resumes_in = Some(phase));
        self.set_phase(market, Phase::Halted, cx);
        if phase == Phase::Closed {
            self.start_uncrossing(market, false, Some(self.sequence()), cx);
            self.forget_auction(market);
        }
    }
}
