//! The response to a command, derived only from the command's record.
//!
//! The first response is built from the record in memory, and the response to a retry from the same record in the
//! journal, so the two are identical.

use crate::command::{LotChange, Scope};
use crate::event::{
    BlockedStock, EventBody, ExecType, Execution, LotSet, MissingMaterial, Posting, QuoteResult, RecordView,
    ReportState, Right, TradeReport,
};
use crate::figures::{Figure, Rejected};
use crate::production::Shortage;
use crate::production::records::WorkOrder;
use crate::rejection::Rejection;
use crate::types::{
    AccountId, Amount, AssetId, CancelReason, Day, MarketId, OrderId, OrderStatus, PlantId, Quantity, Sequence, Stamp,
};

/// The result of one command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The first event of the record.
    pub sequence: Sequence,
    /// The log position and time at which the command was applied.
    pub stamp: Stamp,
    /// The reason for the rejection, if the command was rejected.
    pub rejection: Option<Rejection>,
    /// The values that explain the rejection.
    pub figures: Box<[Figure]>,
    /// The order that the command entered, replaced or cancelled.
    pub order: Option<OrderSummary>,
    /// The number of orders that a mass cancel, or a market's amendment or delisting, cancelled.
    pub cancelled_count: Option<u32>,
    /// The command's work order, after the command.
    pub work_order: Option<WorkOrder>,
    /// The material shortages of work orders after the command. If the command wrote off reserved goods, the list has
    /// each affected work order's total shortage of those goods. If the command was a rejected release, the list has
    /// the missing materials.
    pub lacking: Vec<Shortage>,
    /// The permission that the caller is missing.
    pub right_missing: Option<Right>,
    /// The resulting values of the balances that the command changed. For an order, only the trading account is
    /// included. For a transfer, a stock movement or a work order, all accounts are included.
    pub balances: Vec<BalanceLeft>,
    /// The id of what the command created.
    pub created: Option<NewId>,
    /// For a command on a transaction: the amount that it moved, reserved or released for each leg, in leg order.
    pub leg_amounts: Vec<Amount>,
    /// The number of the leg that caused the rejection.
    pub rejected_leg: Option<u16>,
    /// The result of a command on a trade report, or of a trade correction.
    pub capture: Option<Box<CaptureSummary>>,
    /// The lots that the command quarantined, up to [`Self::QUARANTINED_MAX`].
    pub quarantined: Vec<LotSet>,
    /// The command's holidays and early closes that were not stored, because they are in the past.
    pub past_dates: Box<[Day]>,
    /// The result for each side of a mass quote.
    pub quotes: Box<[QuoteResult]>,
}

/// The result of a command on a trade report, or of a trade correction.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct CaptureSummary {
    /// The report after the command.
    pub report: Option<TradeReport>,
    /// The reported trade or correction that the command settled.
    pub trade: Option<Sequence>,
}

/// An id that a command chose, or that the ledger assigned.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NewId {
    /// A new account.
    Account(AccountId),
    /// A new asset.
    Asset(AssetId),
    /// A new market.
    Market(MarketId),
    /// A new or redefined plant.
    Plant(PlantId),
}

/// The result for the order that the command entered, replaced or cancelled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OrderSummary {
    /// The order.
    pub order: OrderId,
    /// The order's status after the command.
    pub status: OrderStatus,
    /// The quantity that this command filled.
    pub filled: Quantity,
    /// Price × quantity of these fills, in quote units.
    pub notional: Amount,
    /// Fees of these fills, in quote units.
    pub fee: Amount,
    /// The number of these fills.
    pub trades: u32,
    /// The remaining open quantity.
    pub open: Quantity,
    /// The quantity that this command cancelled or that self-trade prevention removed.
    pub cancelled: Quantity,
    /// The reason why the order was reduced, or ended before it was fully filled.
    pub reason: Option<CancelReason>,
}

impl OrderSummary {
    /// Creates a summary with no fills or cancellations.
    #[must_use]
    #[inline]
    pub const fn new(order: OrderId, status: OrderStatus, open: Quantity) -> Self {
        let (filled, notional, fee, trades) = (Quantity(0), Amount(0), Amount(0), 0);
        Self { order, status, filled, notional, fee, trades, open, cancelled: Quantity(0), reason: None }
    }

    /// Creates the summary of an order that had already ended before the command. The order was cancelled for `reason`,
    /// or fully filled if `reason` is `None`.
    #[must_use]
    #[inline]
    pub fn ended(order: OrderId, reason: Option<CancelReason>) -> Self {
        let status = reason.map_or(OrderStatus::Filled, CancelReason::status);
        Self { reason, ..Self::new(order, status, Quantity(0)) }
    }
}

/// One balance after a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BalanceLeft {
    /// The account.
    pub account: AccountId,
    /// The asset.
    pub asset: AssetId,
    /// The settled amount.
    pub posted: Amount,
    /// The reserved amount.
    pub reserved: Amount,
    /// The quantity in expired or quarantined lots. Records before feature level 3 do not report it.
    pub blocked: Quantity,
}

impl Summary {
    /// The maximum number of quarantined lots that a result lists.
    pub const QUARANTINED_MAX: usize = 1_024;

    /// Builds the result from a command's record.
    #[must_use]
    pub fn of(record: RecordView<'_>) -> Self {
        let trader = record.origin.filter(|origin| origin.key.scope == Scope::Trading);
        let trader = trader.map(|origin| origin.key.account);
        let first = record.bodies().next();
        // These commands can release the reservations of many thousands of accounts, which the result does not list.
        let is_bulk_cancellation = first.is_some_and(EventBody::starts_bulk_cancellation);
        let mut summary = Self {
            sequence: record.sequence,
            stamp: record.stamp,
            rejection: None,
            figures: Box::default(),
            order: None,
            cancelled_count: is_bulk_cancellation.then(|| cancelled_orders(record)),
            work_order: None,
            lacking: Vec::new(),
            right_missing: None,
            balances: if is_bulk_cancellation { Vec::new() } else { balances_after(record.postings(), trader) },
            created: None,
            leg_amounts: Vec::new(),
            rejected_leg: None,
            capture: None,
            quarantined: Vec::new(),
            past_dates: Box::default(),
            quotes: Box::default(),
        };
        let mut own = None;
        for (sequence, body, _) in record.events() {
            match body {
                EventBody::Rejected(rejected) => summary.set_rejected(rejected),
                // Firming can create any number of work orders, so the result reports none of them.
                EventBody::PlanFirmed(_) => summary.work_order = None,
                EventBody::RightMissing(right) => summary.right_missing = Some(*right),
                EventBody::AccountCreated(new) => summary.created = Some(NewId::Account(new.account)),
                EventBody::AssetCreated(new) => summary.created = Some(NewId::Asset(new.asset)),
                EventBody::MarketCreated(new) => summary.created = Some(NewId::Market(new.market)),
                EventBody::PlantDefined(new) => summary.created = Some(NewId::Plant(new.plant)),
                EventBody::TradingHoursSet(set) => {
                    if let Some(running) = set.calendar.as_ref().filter(|calendar| !calendar.offsets.is_empty()) {
                        summary.past_dates = running.past_dates(record.stamp.time);
                    }
                }
                EventBody::LegRejected(leg) => summary.rejected_leg = Some(*leg),
                // A write-off can void transactions too, but its result does not report them.
                EventBody::LegChanged(leg) if record.origin.is_some_and(|it| it.key.scope == Scope::Transfer) => {
                    summary.set_leg_amount(leg.leg, leg.amount);
                }
                EventBody::MassCancelled(mass) => summary.cancelled_count = Some(mass.count),
                EventBody::QuotesSet(set) => {
                    summary.cancelled_count = Some(set.cancelled_others);
                    summary.quotes = quotes_after(&set.results, record, sequence);
                }
                // A write-off or a delisting can end reports too, but its result does not report them.
                EventBody::TradeReported(report) if is_about_report(record) => {
                    summary.capture.get_or_insert_default().report = Some(**report);
                }
                EventBody::TradeSettled(_) => summary.capture.get_or_insert_default().trade = Some(sequence),
                EventBody::ReservationLost(lost) => {
                    let (component, short) = (lost.line.component, lost.order.shortage_of(&lost.line));
                    summary.lacking.push(Shortage { work_order: lost.order.id, component, short });
                }
                EventBody::MaterialsMissing(missing) => {
                    let work_order = missing.work_order;
                    let shortage = |&MissingMaterial { component, quantity }: &MissingMaterial| Shortage {
                        work_order,
                        component,
                        short: quantity.0,
                    };
                    summary.lacking.extend(missing.materials.iter().map(shortage));
                }
                EventBody::BlockedStock(stock) => summary.set_blocked(stock),
                EventBody::LotSet(set) => summary.add_quarantined(set),
                _ if trader.is_some() => OwnOrder::follow(&mut own, sequence, body),
                _ => summary.work_order = body.work_order().copied().or(summary.work_order),
            }
        }
        if summary.cancelled_count.is_none() {
            summary.order = own.map(|own: OwnOrder| own.summary);
        }
        summary
    }

    #[cold]
    fn set_rejected(&mut self, rejected: &Rejected) {
        self.rejection = Some(rejected.reason);
        self.figures = rejected.figures.as_slice().into();
    }

    #[cold]
    fn set_blocked(&mut self, stock: &BlockedStock) {
        for blocked in &stock.balances {
            let key = (blocked.account, blocked.asset);
            if let Some(left) = self.balances.iter_mut().find(|left| (left.account, left.asset) == key) {
                left.blocked = blocked.quantity;
            }
        }
    }

    #[cold]
    fn add_quarantined(&mut self, set: &LotSet) {
        if matches!(set.change, LotChange::Quarantine(_)) && self.quarantined.len() < Self::QUARANTINED_MAX {
            self.quarantined.push(LotSet { terms: set.terms, change: set.change });
        }
    }

    /// Sets the amount of the leg with this number. A reversal applies its legs out of order.
    #[inline]
    fn set_leg_amount(&mut self, leg: u16, amount: Amount) {
        let Some(index) = usize::from(leg).checked_sub(1) else { return };
        self.leg_amounts.resize(self.leg_amounts.len().max(index + 1), Amount(0));
        self.leg_amounts[index] = amount;
    }
}

#[cold]
fn cancelled_orders(record: RecordView<'_>) -> u32 {
    record.bodies().filter(|body| matches!(body, EventBody::OrderCancelled(_))).count() as u32
}

/// Returns the results of a mass quote at the end of its record. The stop orders that its trades trigger follow the
/// event `set_at`, and can trade with the new quotes.
fn quotes_after(results: &[QuoteResult], record: RecordView<'_>, set_at: Sequence) -> Box<[QuoteResult]> {
    let mut results: Box<[QuoteResult]> = results.into();
    let later = record.events().filter(|(sequence, ..)| *sequence > set_at);
    for execution in later.flat_map(|(_, body, _)| body.executions()) {
        if let Some(result) = results.iter_mut().find(|result| result.order == Some(execution.order)) {
            result.open = execution.open;
        }
    }
    results
}

/// Returns whether the record's command reports, confirms or withdraws a trade.
#[inline]
fn is_about_report(record: RecordView<'_>) -> bool {
    matches!(record.bodies().next(), Some(EventBody::TradeReported(report)) if report.state != ReportState::Failed)
}

/// Returns the final value of each balance in the postings, in order of first appearance. If `account` is set, includes
/// only that account.
#[inline]
fn balances_after(postings: &[Posting], account: Option<AccountId>) -> Vec<BalanceLeft> {
    let mut balances: Vec<BalanceLeft> = Vec::new();
    for posting in postings.iter().filter(|posting| account.is_none_or(|account| account == posting.account)) {
        let Posting { account, asset, posted, reserved, .. } = *posting;
        let left = BalanceLeft { account, asset, posted, reserved, blocked: Quantity(0) };
        match balances.iter_mut().find(|existing| (existing.account, existing.asset) == (account, asset)) {
            Some(existing) => *existing = left,
            None => balances.push(left),
        }
    }
    balances
}

/// Tracks the order that the command entered, replaced or cancelled while the record's events are read.
struct OwnOrder {
    summary: OrderSummary,
}

impl OwnOrder {
    #[inline]
    fn new(order: OrderId, status: OrderStatus, open: Quantity) -> Self {
        Self { summary: OrderSummary::new(order, status, open) }
    }

    /// Processes one event. The first event that refers to an order identifies the command's own order.
    fn follow(own: &mut Option<Self>, sequence: Sequence, body: &EventBody) {
        if let EventBody::OrderAccepted(accepted) = body {
            *own = Some(Self::new(OrderId(sequence.0), OrderStatus::New, accepted.order.quantity));
        }
        for execution in body.executions() {
            let Execution { order, open, exec, .. } = execution;
            match exec {
                ExecType::Replaced { quantity, .. } => {
                    let status = match open {
                        Quantity(0) => OrderStatus::Filled,
                        open if open < quantity => OrderStatus::PartiallyFilled,
                        _ => OrderStatus::New,
                    };
                    *own = Some(Self::new(order, status, open));
                }
                ExecType::Cancelled { open_before, .. } if own.is_none() => {
                    *own = Some(Self::new(order, OrderStatus::New, open_before));
                }
                _ => {}
            }
            // Self-trade prevention can also change other orders of the same account.
            if let Some(own) = own.as_mut().filter(|own| own.summary.order == order) {
                own.take(&execution);
            }
        }
    }

    fn take(&mut self, execution: &Execution) {
        let summary = &mut self.summary;
        summary.open = execution.open;
        match execution.exec {
            ExecType::Trade { quantity, notional, fee, .. } => {
                summary.filled.0 += quantity.0;
                // Order entry ensures that the total fits in 63 bits. Saturate anyway, because a record from an
                // external source may be invalid.
                summary.notional.0 = summary.notional.0.saturating_add(notional.0);
                summary.fee.0 = summary.fee.0.saturating_add(fee.0);
                summary.trades += 1;
                let is_open = summary.open > Quantity(0);
                summary.status = if is_open { OrderStatus::PartiallyFilled } else { OrderStatus::Filled };
                if !is_open {
                    summary.reason = None;
                }
            }
            ExecType::Replaced { .. } | ExecType::Triggered => {}
            ExecType::Restated(less) => {
                summary.cancelled.0 += less.0;
                summary.reason = Some(CancelReason::SelfTrade);
            }
            ExecType::Cancelled { reason, open_before } => {
                summary.status = reason.status();
                summary.reason = Some(reason);
                // For a budget order the quantity is only an upper bound, so the remainder does not count as cancelled.
                if summary.status != OrderStatus::Filled {
                    summary.cancelled.0 += open_before.0;
                }
            }
        }
    }
}
