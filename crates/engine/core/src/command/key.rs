//! Idempotency keys, and the scope in which the id of each kind of command is unique.

use super::{Body, Command, WithdrawTrade};
use crate::codec::{numbered, record};
use crate::types::{AccountId, CommandId, Side};

numbered! {
    /// A namespace of command ids.
    pub enum Scope {
        /// Assets, accounts, markets and their terms, and access control.
        Admin = 1,
        /// Transfers and transactions, and their posts, voids and reversals.
        Transfer = 2,
        /// Orders, replaces and cancels of one account.
        Trading = 3,
        /// Plants, items, bills of materials, stock, work orders, plans, purchases.
        Production = 4,
    }
}

record! {
    /// A command's idempotency key: its id within its scope.
    #[derive(Copy, PartialOrd, Ord, Hash)]
    pub struct CommandKey {
        /// The id namespace.
        pub scope: Scope,
        /// The account, in [`Scope::Trading`]; otherwise zero.
        pub account: AccountId,
        /// The id that the client chose.
        pub id: CommandId,
    }
}

impl CommandKey {
    /// Returns the key of the transfer or transaction with this id.
    #[must_use]
    pub const fn transfer(id: CommandId) -> Self {
        Self { scope: Scope::Transfer, account: AccountId(0), id }
    }
}

impl Command {
    /// Returns the idempotency key, which makes the command take effect once no matter how often it is retried.
    #[must_use]
    pub fn key(&self) -> CommandKey {
        let (scope, account) = match &self.body {
            Body::CreateAsset(_)
            | Body::CreateAccount(_)
            | Body::SetAccountState(_)
            | Body::SetAccountAsset(_)
            | Body::CreateMarket(_)
            | Body::SetMarketPhase(_)
            | Body::SetMarketSchedule(_)
            | Body::SetPriceBands(_)
            | Body::SetTradingLimits(_)
            | Body::SetRole(_)
            | Body::SuspendPrincipal(_)
            | Body::AddToken(_)
            | Body::RemoveToken(_)
            | Body::SetAccess(_)
            | Body::SetKeyWindow(_)
            | Body::AddAuditEntry(_)
            | Body::CarryOverValue(_)
            | Body::DescribeAccount(_)
            | Body::ClosePeriod(_)
            | Body::AmendMarket(_)
            | Body::DelistMarket(_)
            | Body::SetFeeTier(_)
            | Body::AssignFeeTier(_)
            | Body::SuspendMarket(_)
            | Body::SetReferencePrice(_)
            | Body::SetAuctionRules(_)
            | Body::SetTradingHours(_)
            | Body::CancelTrade(_) => (Scope::Admin, AccountId(0)),
            Body::AmendOrder(amend) => (Scope::Trading, amend.account),
            Body::CancelSessionAfter(set) => (Scope::Trading, set.account),
            Body::ReportTrade(report) => match report.reporter {
                Some(Side::Buy) => (Scope::Trading, report.buyer),
                Some(Side::Sell) => (Scope::Trading, report.seller),
                None => (Scope::Admin, AccountId(0)),
            },
            Body::ConfirmTrade(confirm) => (Scope::Trading, confirm.account),
            Body::WithdrawTrade(WithdrawTrade { account: AccountId(0), .. }) => (Scope::Admin, AccountId(0)),
            Body::WithdrawTrade(withdraw) => (Scope::Trading, withdraw.account),
            Body::Transfer(_)
            | Body::PostPending(_)
            | Body::VoidPending(_)
            | Body::ReverseTransfer(_)
            | Body::Transaction(_)
            | Body::PostTransaction(_)
            | Body::VoidTransaction(_)
            | Body::IncreaseTransaction(_)
            | Body::ReverseTransaction(_) => (Scope::Transfer, AccountId(0)),
            Body::NewOrder(order) => (Scope::Trading, order.account),
            Body::BuyPurchase(buy) => (Scope::Trading, buy.order.account),
            Body::EnterOrder(enter) => (Scope::Trading, enter.order.account),
            Body::ReplaceOrder(replace) => (Scope::Trading, replace.account),
            Body::CancelOrder(cancel) => (Scope::Trading, cancel.account),
            Body::MassCancel(cancel) => (Scope::Trading, cancel.account),
            Body::CancelAllAfter(set) => (Scope::Trading, set.account),
            Body::DefinePlant(_)
            | Body::SetCalendar(_)
            | Body::DefineItem(_)
            | Body::DefineBom(_)
            | Body::ReceiveStock(_)
            | Body::IssueStock(_)
            | Body::AdjustStock(_)
            | Body::CountStock(_)
            | Body::ScrapStock(_)
            | Body::MoveStock(_)
            | Body::SetLot(_)
            | Body::DescribeItem(_)
            | Body::SetStockPolicy(_)
            | Body::SetWorkCentre(_)
            | Body::Disassemble(_)
            | Body::ChangeMaterials(_)
            | Body::CreateWorkOrder(_)
            | Body::ReleaseWorkOrder(_)
            | Body::SetWorkOrder(_)
            | Body::IssueMaterials(_)
            | Body::ReturnMaterials(_)
            | Body::ReportOperation(_)
            | Body::CompleteWorkOrder(_)
            | Body::CreatePlan(_)
            | Body::SetPlanLines(_)
            | Body::FirmPlan(_)
            | Body::ClosePlan(_)
            | Body::ReceivePurchase(_)
            | Body::ClosePurchase(_)
            | Body::LinkPurchase(_)
            | Body::ReplanWorkOrder(_)
            | Body::UndoCompletion(_)
            | Body::PlacePurchaseOrder(_)
            | Body::ConfirmPurchase(_)
            | Body::ReturnPurchase(_)
            | Body::ReceiveGoods(_)
            | Body::Salvage(_)
            | Body::UpdateItem(_)
            | Body::PlacePricedOrder(_)
            | Body::ReleaseIssuedLot(_)
            | Body::RevalueStock(_)
            | Body::PlaceCustomerOrder(_) => (Scope::Production, AccountId(0)),
        };
        CommandKey { scope, account, id: self.id }
    }
}
