//! Cancelling and correcting trades, with their lots and the demand that they consumed.

use crate::base::{Context, LedgerOf};
use crate::command::CancelTrade;
use crate::plants::PlantsHooks;
use crate::rejection::Rejection;
use crate::types::Quantity;
use crate::venue::VenueHooks;

impl<P: VenueHooks + PlantsHooks> LedgerOf<P> {
    /// Cancels or corrects a trade. Frozen accounts, restrictions and limits do not prevent it, because an operator
    /// often freezes an account before cancelling its trades.
    #[cold]
    pub(crate) fn cancel_trade(&mut self, cancel: &CancelTrade, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let mut revised = self.revised_trade(cancel, cx)?;
        let read_version = |version| cx.history().trade(version, cx.effects);
        let demand = self.demand_of_trade(&revised.trade, revised.corrected.as_ref(), read_version)?;
        let lines = self.lines_of_trade(&revised.trade, revised.corrected.as_ref(), cx)?;
        let movements = self.revision_movements(&mut revised, cx)?;
        let returned = self.lots_of_reversal(&revised.trade, &movements.reversal, cx)?;
        let overdrawn = self.check_affordable(&movements, cancel.allow_overdraft, cx)?;
        let kept = revised.corrected.map_or(Quantity(0), |terms| terms.quantity);
        self.check_goods_not_returned(&revised.trade, kept, cx)?;
        self.check_undone_demand(&demand)?;
        returned.iter().try_for_each(|it| self.check_recorded_lots(it.account, it.asset, &it.lots, false, cx))?;

        returned.iter().for_each(|it| self.queue_recorded_lots(it.account, it.asset, &it.lots));
        let events = self.apply_revision(revised, movements, overdrawn, cx);
        self.undo_lines(&lines, events.0, cx);
        self.revise_demand(&demand, events, cx);
        Ok(())
    }
}
