//! The handler of each command.

use super::Ledger;
use crate::base::Context;
use crate::command::{Body, Command};
use crate::rejection::Rejection;

impl Ledger {
    /// Calls the command's handler.
    #[inline]
    pub(super) fn dispatch(&mut self, command: &Command, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let id = command.id;
        let effective_date = || command.annotations.as_ref().and_then(|it| it.effective_date);
        match &command.body {
            Body::CreateAsset(it) => self.create_asset(it, cx),
            Body::CreateAccount(it) => self.create_account(it, cx),
            Body::SetAccountState(it) => self.set_account_state(it, cx),
            Body::SetAccountAsset(it) => self.set_account_asset(it, cx),
            Body::CreateMarket(it) => self.create_market(it, cx),
            Body::SetMarketPhase(it) => self.set_market_phase(it, cx),
            Body::Transfer(it) => self.transfer(id, it, cx),
            Body::PostPending(it) => self.post_pending(it, cx),
            Body::VoidPending(it) => self.void_pending(it, cx),
            Body::ReverseTransfer(it) => self.reverse_transfer(id, it, cx),
            Body::NewOrder(it) => self.new_order(id, it, None, cx),
            Body::CancelOrder(it) => self.cancel_order(it, cx),
            Body::MassCancel(it) => self.mass_cancel(it, cx),
            Body::BuyPurchase(it) => {
                let purchase = self.purchase_to_buy(id, it, cx)?;
                self.new_order(id, &it.order, Some(purchase), cx)
            }
            Body::EnterOrder(it) => self.enter_order(id, it, cx),
            Body::CancelAllAfter(it) => self.cancel_all_after(it, cx),
            Body::SetPriceBands(it) => self.set_price_bands(it, cx),
            Body::SetTradingLimits(it) => self.set_trading_limits(it, cx),
            Body::DefinePlant(it) => self.define_plant(it, cx),
            Body::SetCalendar(it) => self.set_calendar(it, cx),
            Body::DefineItem(it) => self.define_item(it, cx),
            Body::DefineBom(it) => self.define_bom(it, cx),
            Body::SetStockPolicy(it) => self.set_stock_policy(it, cx),
            Body::SetWorkCentre(it) => self.set_work_centre(it, cx),
            Body::UpdateItem(it) => self.update_item(it, cx),
            Body::IssueStock(it) => self.issue_stock(it, cx),
            Body::AdjustStock(it) => self.adjust_stock(it, cx),
            Body::CountStock(it) => self.count_stock(it, cx),
            Body::ScrapStock(it) => self.scrap_stock(it, cx),
            Body::MoveStock(it) => self.move_stock(it, cx),
            Body::SetLot(it) => self.set_lot(it, cx),
            Body::Disassemble(it) => self.disassemble(it, cx),
            Body::ReceiveGoods(it) => self.receive_goods(it, cx),
            Body::CreateWorkOrder(it) => self.create_work_order(id, it, cx),
            Body::ReleaseWorkOrder(it) => self.release_work_order(it, cx),
            Body::SetWorkOrder(it) => self.set_work_order(it, cx),
            Body::IssueMaterials(it) => self.issue_materials(it, cx),
            Body::ReturnMaterials(it) => self.return_materials(it, cx),
            Body::ReportOperation(it) => self.report_operation(it, cx),
            Body::CompleteWorkOrder(it) => self.complete_work_order(it, cx),
            Body::ReplanWorkOrder(it) => self.replan_work_order(it, cx),
            Body::UndoCompletion(it) => self.undo_completion(it, cx),
            Body::ChangeMaterials(it) => self.change_materials(it, cx),
            Body::CreatePlan(it) => self.create_plan(it, cx),
            Body::SetPlanLines(it) => self.set_plan_lines(it, cx),
            Body::FirmPlan(it) => self.firm_plan(id, it, cx),
            Body::ClosePlan(it) => self.close_plan(it, cx),
            Body::ClosePurchase(it) => self.close_purchase(it, cx),
            Body::LinkPurchase(it) => self.link_purchase(it, cx),
            Body::ConfirmPurchase(it) => self.confirm_purchase(it, cx),
            Body::ReturnPurchase(it) => self.return_purchase(it, cx),
            Body::SetRole(it) => self.set_role(it, cx),
            Body::SuspendPrincipal(it) => self.suspend_principal(it, cx),
            Body::AddToken(it) => self.add_token(id, it, cx),
            Body::RemoveToken(it) => self.remove_token(it, cx),
            Body::SetAccess(it) => self.set_access(it, cx),
            Body::AddAuditEntry(it) => self.add_audit_entry(it, cx),
            Body::PlaceCustomerOrder(it) => self.place_customer_order(it, cx),
            Body::PlacePricedOrder(it) => self.place_priced_order(it, cx),
            Body::ReleaseIssuedLot(it) => self.release_issued_lot(it, cx),
            Body::RevalueStock(it) => self.revalue_stock(it, cx),
            Body::CarryOverValue(it) => self.carry_over_value(it, cx),
            Body::DescribeAccount(it) => self.describe_account(it, cx),
            Body::Transaction(it) => self.transaction(id, it, cx),
            Body::PostTransaction(it) => self.post_transaction(it, cx),
            Body::VoidTransaction(it) => self.void_transaction(it, cx),
            Body::IncreaseTransaction(it) => self.increase_transaction(it, cx),
            Body::ReverseTransaction(it) => self.reverse_transaction(id, it, effective_date(), cx),
            Body::ClosePeriod(it) => self.close_period(it, cx),
            Body::AmendMarket(it) => self.amend_market(it, cx),
            Body::DelistMarket(it) => self.delist_market(it, cx),
            Body::SetFeeTier(it) => self.set_fee_tier(it, cx),
            Body::AssignFeeTier(it) => self.assign_fee_tier(it, cx),
            Body::SuspendMarket(it) => self.suspend_market(it, cx),
            Body::SetReferencePrice(it) => self.set_reference_price(it, cx),
            Body::SetAuctionRules(it) => self.set_auction_rules(it, cx),
            Body::SetTradingHours(it) => self.set_trading_hours(it, cx),
            Body::AmendOrder(it) => self.amend_order(it, cx),
            Body::CancelSessionAfter(it) => self.cancel_session_after(it, cx),
            Body::ReportTrade(it) => self.report_trade(it, cx),
            Body::ConfirmTrade(it) => self.confirm_trade(it, cx),
            Body::WithdrawTrade(it) => self.withdraw_trade(it, cx),
            Body::CancelTrade(it) => self.cancel_trade(it, cx),
            Body::SetKeyWindow(it) => self.set_key_window(*it, cx),
            Body::EditTradingCalendar(it) => self.edit_trading_calendar(it, cx),
            Body::CancelMarketOrders(it) => self.cancel_market_orders(it, cx),
            Body::AssignSelfTradeGroup(it) => self.assign_self_trade_group(it, cx),
            Body::UpdateGatewaySession(it) => self.update_gateway_session(it, cx),
        }
    }
}
