//! The table of commands. A command's permissions are in `access/permissions.rs`.

use super::key::{ADMIN, KeySpace, PRODUCTION, TRANSFER, trading};
#[allow(clippy::wildcard_imports, reason = "the table names every command")]
use super::*;
use crate::codec::{Form as _, tagged};

/// Declares [`Body`] and the `dispatch!` macro from rows of the form `tag => Variant(Type), level, key space, handler;`.
///
/// - The tag is stored in the log. Never reuse one.
/// - The level is the feature level that introduced the command. `levels.rs` has those that depend on a field.
/// - The key space is the set of commands among which the command's id is unique (`key.rs`).
/// - The handler is a method of the ledger. It also receives the effects, as its last argument.
///
/// The first line names the values that a row may use: the variant's content and, in the handler, the command's id, its
/// effective date and the history. `forms` lists the tag and the level of each other form of a command (`forms.rs`).
macro_rules! commands {
    (|$it:ident, $id:ident, $date:ident, $history:ident| forms {
        $($form_tag:literal => $form:ident as $target:ident, $form_level:expr;)*
    } $(
        $(#[$doc:meta])*
        $tag:literal => $variant:ident($ty:ty), $level:expr, $key_space:expr, $handler:ident($($argument:expr),*);
    )*) => {
        tagged! {
            /// The operation that a command requests.
            pub enum Body { $($(#[$doc])* $tag => $variant($ty),)* }
            forms { $($form_tag => $form as $target,)* }
        }

        #[allow(unused_variables, reason = "most rows do not depend on the command's content")]
        impl Body {
            /// Returns the level that introduced this operation. See [`Command::since`].
            #[must_use]
            pub fn since(&self) -> u32 {
                match self {
                    $(Self::$target(command) if let Some($it) = $form::of(command) => $form_level,)*
                    $(Self::$variant($it) => $level,)*
                }
            }

            #[inline]
            pub(super) fn key_space(&self) -> KeySpace {
                match self { $(Self::$variant($it) => $key_space,)* }
            }
        }

        /// Calls a command's handler. It is a macro so that commands do not depend on the ledger.
        macro_rules! dispatch {
            ($ledger:ident, $command:ident, $view:ident, $effects:ident) => {{
                let $id = $command.id;
                let $date = || $command.annotations.as_ref().and_then(|it| it.effective_date);
                let $history = $view;
                match &$command.body { $(Body::$variant($it) => $ledger.$handler($($argument,)* $effects),)* }
            }};
        }
        pub(crate) use dispatch;
    };
}

commands! {
    |it, id, date, history|
    forms {
        21 => ReplaceOrder as AmendOrder, 1;
        27 => SetMarketSchedule as SetTradingHours, 2;
        34 => DescribeItem as UpdateItem, 2;
        40 => ReceiveStock as ReceiveGoods, 1;
        49 => Salvage as Disassemble, it.disassemble.since().max(3);
        64 => ReceivePurchase as ReceiveGoods, 1;
        67 => PlacePurchaseOrder as PlacePricedOrder, 2;
    }

    /// Creates an asset.
    1 => CreateAsset(CreateAsset), it.since(), ADMIN, create_asset(it);
    /// Creates an account.
    2 => CreateAccount(CreateAccount), it.since(), ADMIN, create_account(it);
    /// Freezes, unfreezes or closes an account.
    3 => SetAccountState(SetAccountState), it.state.since(), ADMIN, set_account_state(it);
    /// Sets whether an account may receive an asset, and its credit limit in that asset.
    4 => SetAccountAsset(SetAccountAsset), it.since(), ADMIN, set_account_asset(it);
    /// Creates a market.
    5 => CreateMarket(CreateMarket), it.since(), ADMIN, create_market(it);
    /// Moves a market to another trading phase.
    6 => SetMarketPhase(SetMarketPhase), it.phase.since(), ADMIN, set_market_phase(it);
    /// Transfers an amount between two accounts, either immediately or as a pending transfer.
    10 => Transfer(Transfer), 1, TRANSFER, transfer(id, it);
    /// Posts a pending transfer, in full or in part.
    11 => PostPending(PostPending), 1, TRANSFER, post_pending(it, history);
    /// Voids a pending transfer and releases its reservation.
    12 => VoidPending(VoidPending), 1, TRANSFER, void_pending(it, history);
    /// Reverses a transfer, in full or in part.
    13 => ReverseTransfer(Box<ReverseTransfer>), 2, TRANSFER, reverse_transfer(id, it, history);
    /// Enters an order (FIX NewOrderSingle).
    20 => NewOrder(NewOrder), it.since(), trading(it.account), new_order(id, it, None);
    /// Cancels an open order (FIX OrderCancelRequest).
    22 => CancelOrder(CancelOrder), 1, trading(it.account), cancel_order(it, history);
    /// Cancels open orders of an account (FIX OrderMassCancelRequest).
    23 => MassCancel(MassCancel), 1, trading(it.account), mass_cancel(it);
    /// Enters an order that fulfils a planned purchase.
    24 => BuyPurchase(BuyPurchase), it.order.since(), trading(it.order.account), buy_purchase(id, it, history);
    /// Enters an order with additional terms, such as a stop price or an iceberg display quantity.
    25 => EnterOrder(Box<EnterOrder>), it.since(), trading(it.order.account), enter_order(id, it);
    /// Cancels an account's open orders after a timeout, unless the timer is reset first.
    26 => CancelAllAfter(CancelAllAfter), 2, trading(it.account), cancel_all_after(it);
    /// Sets a market's price bands.
    28 => SetPriceBands(SetPriceBands), 2, ADMIN, set_price_bands(it);
    /// Sets an account's trading limits for an asset.
    29 => SetTradingLimits(SetTradingLimits), 2, ADMIN, set_trading_limits(it);
    /// Defines a plant.
    30 => DefinePlant(DefinePlant), it.since(), PRODUCTION, define_plant(it);
    /// Sets a plant's working days.
    31 => SetCalendar(SetCalendar), 1, PRODUCTION, set_calendar(it);
    /// Defines how an asset is planned.
    32 => DefineItem(DefineItem), 1, PRODUCTION, define_item(it);
    /// Adds a version of a bill of materials.
    33 => DefineBom(Box<DefineBom>), 1, PRODUCTION, define_bom(it);
    /// Sets the stock policy of an item at a plant or location.
    35 => SetStockPolicy(Box<SetStockPolicy>), 2, PRODUCTION, set_stock_policy(it);
    /// Sets the capacity of a work centre.
    36 => SetWorkCentre(Box<SetWorkCentre>), 2, PRODUCTION, set_work_centre(it);
    /// Changes some fields of an item.
    37 => UpdateItem(Box<UpdateItem>), 3, PRODUCTION, update_item(it);
    /// Issues goods from stock.
    41 => IssueStock(IssueStock), 1, PRODUCTION, issue_stock(it);
    /// Adjusts stock by a known difference.
    42 => AdjustStock(AdjustStock), 1, PRODUCTION, adjust_stock(it);
    /// Records a stock count and posts the difference.
    43 => CountStock(CountStock), 1, PRODUCTION, count_stock(it);
    /// Scraps goods.
    44 => ScrapStock(ScrapStock), 1, PRODUCTION, scrap_stock(it);
    /// Moves goods between locations.
    45 => MoveStock(MoveStock), 1, PRODUCTION, move_stock(it);
    /// Changes a lot's expiry date or quarantine status.
    46 => SetLot(SetLot), 2, PRODUCTION, set_lot(it);
    /// Disassembles products.
    47 => Disassemble(Box<Disassemble>), it.since(), PRODUCTION, disassemble(it);
    /// Receives goods into stock, with or without a purchase.
    48 => ReceiveGoods(Box<ReceiveGoods>), 3, PRODUCTION, receive_goods(it, history);
    /// Creates a work order.
    50 => CreateWorkOrder(CreateWorkOrder), 1, PRODUCTION, create_work_order(id, it);
    /// Reserves a work order's materials.
    51 => ReleaseWorkOrder(ReleaseWorkOrder), 1, PRODUCTION, release_work_order(it);
    /// Starts, holds, resumes or ends a work order.
    52 => SetWorkOrder(SetWorkOrder), 1, PRODUCTION, set_work_order(it);
    /// Issues materials to a work order.
    53 => IssueMaterials(IssueMaterials), 1, PRODUCTION, issue_materials(it);
    /// Returns materials from a work order to stock.
    54 => ReturnMaterials(ReturnMaterials), 1, PRODUCTION, return_materials(it);
    /// Reports work on an operation.
    55 => ReportOperation(ReportOperation), 1, PRODUCTION, report_operation(it);
    /// Completes products of a work order.
    56 => CompleteWorkOrder(CompleteWorkOrder), 1, PRODUCTION, complete_work_order(it);
    /// Changes a work order's quantity and dates.
    57 => ReplanWorkOrder(ReplanWorkOrder), 2, PRODUCTION, replan_work_order(it);
    /// Reverses a reported completion.
    58 => UndoCompletion(UndoCompletion), 2, PRODUCTION, undo_completion(it);
    /// Changes a work order's material requirements.
    59 => ChangeMaterials(ChangeMaterials), 2, PRODUCTION, change_materials(it);
    /// Creates a production plan.
    60 => CreatePlan(CreatePlan), 1, PRODUCTION, create_plan(it);
    /// Sets and removes lines of a plan's demand.
    61 => SetPlanLines(SetPlanLines), 1, PRODUCTION, set_plan_lines(it);
    /// Turns a plan's calculated orders into planned orders.
    62 => FirmPlan(FirmPlan), 1, PRODUCTION, firm_plan(id, it);
    /// Closes a plan.
    63 => ClosePlan(ClosePlan), 1, PRODUCTION, close_plan(it);
    /// Closes a planned purchase.
    65 => ClosePurchase(ClosePurchase), 1, PRODUCTION, close_purchase(it);
    /// Links a planned purchase to the order that fulfils it.
    66 => LinkPurchase(LinkPurchase), 1, PRODUCTION, link_purchase(it, history);
    /// Records a supplier's confirmation.
    68 => ConfirmPurchase(ConfirmPurchase), 2, PRODUCTION, confirm_purchase(it);
    /// Returns goods to a supplier.
    69 => ReturnPurchase(ReturnPurchase), 2, PRODUCTION, return_purchase(it);
    /// Grants or revokes a role.
    70 => SetRole(Box<SetRole>), it.since(), ADMIN, set_role(it);
    /// Suspends or reinstates a principal.
    71 => SuspendPrincipal(Box<SuspendPrincipal>), 2, ADMIN, suspend_principal(it);
    /// Adds a token for a principal.
    72 => AddToken(Box<AddToken>), it.since(), ADMIN, add_token(id, it);
    /// Revokes a token.
    73 => RemoveToken(RemoveToken), 2, ADMIN, remove_token(it);
    /// Enables or disables access control.
    74 => SetAccess(SetAccess), 2, ADMIN, set_access(it);
    /// Records an action other than a command in the audit trail.
    75 => AddAuditEntry(Box<AddAuditEntry>), 2, ADMIN, add_audit_entry(it);
    /// Places a customer order.
    80 => PlaceCustomerOrder(PlaceCustomerOrder), 2, PRODUCTION, place_customer_order(it);
    /// Places a purchase order with a supplier.
    81 => PlacePricedOrder(Box<PlacePricedOrder>), 3, PRODUCTION, place_priced_order(it);
    /// Releases a blocked lot for one work order to which it was issued.
    82 => ReleaseIssuedLot(Box<ReleaseIssuedLot>), 3, PRODUCTION, release_issued_lot(it);
    /// Changes the value of stock.
    83 => RevalueStock(Box<RevalueStock>), 3, PRODUCTION, revalue_stock(it);
    /// Carries the value of stock over from an earlier feature level.
    84 => CarryOverValue(CarryOverValue), 3, ADMIN, carry_over_value(it);
    /// Sets an account's name, type or metadata.
    90 => DescribeAccount(Box<DescribeAccount>), 3, ADMIN, describe_account(it);
    /// Applies several legs atomically, either immediately or as a hold.
    91 => Transaction(Transaction), it.since(), TRANSFER, transaction(id, it);
    /// Posts a pending transaction, in full or in part.
    92 => PostTransaction(PostTransaction), 3, TRANSFER, post_transaction(it, history);
    /// Voids a pending transaction and releases what it holds.
    93 => VoidTransaction(VoidTransaction), 3, TRANSFER, void_transaction(it, history);
    /// Increases or extends a pending transaction.
    94 => IncreaseTransaction(IncreaseTransaction), 3, TRANSFER, increase_transaction(it, history);
    /// Reverses a transaction, in full or in part.
    95 => ReverseTransaction(ReverseTransaction), it.since(), TRANSFER, reverse_transaction(id, it, date(), history);
    /// Closes or reopens accounting periods.
    96 => ClosePeriod(ClosePeriod), 3, ADMIN, close_period(it);
    /// Changes a market's tick, lot, size limits or fees.
    100 => AmendMarket(Box<AmendMarket>), it.since(), ADMIN, amend_market(it);
    /// Closes a market permanently.
    101 => DelistMarket(DelistMarket), 3, ADMIN, delist_market(it);
    /// Sets or removes the rates of a fee tier.
    102 => SetFeeTier(Box<SetFeeTier>), it.since(), ADMIN, set_fee_tier(it);
    /// Assigns an account to a fee tier.
    103 => AssignFeeTier(Box<AssignFeeTier>), 3, ADMIN, assign_fee_tier(it);
    /// Suspends a market, or lifts its suspension.
    104 => SuspendMarket(SuspendMarket), 3, ADMIN, suspend_market(it);
    /// Sets a market's reference price.
    105 => SetReferencePrice(SetReferencePrice), it.since(), ADMIN, set_reference_price(it);
    /// Sets how a market's auctions end.
    106 => SetAuctionRules(SetAuctionRules), 3, ADMIN, set_auction_rules(it);
    /// Sets a market's calendar and schedule, with immediate effect.
    107 => SetTradingHours(Box<SetTradingHours>), it.since(), ADMIN, set_trading_hours(it);
    /// Changes the price, quantity or stop price of an open order.
    108 => AmendOrder(AmendOrder), 3, trading(it.account), amend_order(it, history);
    /// Cancels a session's orders after a timeout, unless the timer is reset first.
    109 => CancelSessionAfter(CancelSessionAfter), it.since(), trading(it.account), cancel_session_after(it);
    /// Reports a trade that was agreed elsewhere.
    110 => ReportTrade(Box<ReportTrade>), 3, it.key_space(), report_trade(it);
    /// Confirms a reported trade.
    111 => ConfirmTrade(ConfirmTrade), 3, trading(it.account), confirm_trade(it);
    /// Withdraws or declines a reported trade.
    112 => WithdrawTrade(WithdrawTrade), 3, it.key_space(), withdraw_trade(it);
    /// Cancels or corrects a settled trade.
    113 => CancelTrade(Box<CancelTrade>), 3, ADMIN, cancel_trade(it, history);
    /// Sets the time for which ids stay in use.
    115 => SetKeyWindow(SetKeyWindow), 3, ADMIN, set_key_window(*it);
    /// Changes the dates of a market's calendar.
    116 => EditTradingCalendar(Box<EditTradingCalendar>), 4, ADMIN, edit_trading_calendar(it);
    /// Cancels all orders of a market.
    117 => CancelMarketOrders(CancelMarketOrders), 4, ADMIN, cancel_market_orders(it);
    /// Assigns an account to a self-trade group.
    118 => AssignSelfTradeGroup(Box<AssignSelfTradeGroup>), 4, ADMIN, assign_self_trade_group(it);
    /// Claims, saves, releases or forgets a gateway's session.
    119 => UpdateGatewaySession(Box<UpdateGatewaySession>), 4, ADMIN, update_gateway_session(it);
}

// A proposal holds hundreds of bodies, each as large as the largest variant.
const _: () = assert!(size_of::<Body>() <= 96, "box the new command");
