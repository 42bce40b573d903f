//! Queries that span the parts.

use super::Ledger;
use crate::books::records::Pending;
use crate::event::TradeReport;
use crate::plants::records::WorkOrder;
use crate::types::{AccountId, Amount, AssetId, Side};
use crate::venue::records::Order;

/// The order, pending transfer, work order or trade report that has reserved part of a balance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hold<'a> {
    /// An open order.
    Order(&'a Order),
    /// A pending transfer, or a leg of a pending transaction.
    Pending(&'a Pending),
    /// A released work order.
    WorkOrder(&'a WorkOrder),
    /// An open trade report.
    Report(&'a TradeReport),
}

impl Ledger {
    /// Returns the holders of an account's reservations, each with its asset and amount: open orders, then pending
    /// transfers, work orders and trade reports, each oldest first. For each asset, the amounts add up to the
    /// balance's `reserved`.
    pub fn holds(&self, account: AccountId) -> impl Iterator<Item = (Hold<'_>, AssetId, Amount)> {
        let orders = self.orders(account).filter_map(|order| {
            let market = self.market(order.market)?;
            let asset = if order.side == Side::Buy { market.quote } else { market.base };
            Some((Hold::Order(order), asset, order.reserved))
        });
        let pendings = self.pendings(account).filter(|pending| !pending.from_proceeds.0);
        let pendings = pendings.map(|pending| (Hold::Pending(pending), pending.asset, pending.amount));
        let work_orders = self.plants.work_order_holds(account);
        let work_orders = work_orders.map(|(order, asset, amount)| (Hold::WorkOrder(order), asset, amount));
        let reports = self.report_holds(account).map(|(report, asset, amount)| (Hold::Report(report), asset, amount));
        orders.chain(pendings).chain(work_orders).chain(reports)
    }
}
