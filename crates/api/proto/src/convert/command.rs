//! Validation and conversion of incoming commands.

use super::shape::{
    account, amount, amount_or_zero, asset, at_most, code, command_id, market, optional, optional_enum, order, price,
    quantity, required_enum, time, user_data,
};
use super::{
    Invalid, Reason, access, accounting, inventory, keys, lots, market, master_data, planning, production, supply,
    venue,
};
use crate::v1 as pb;
use counterfoil_core::command::{
    AmendOrder, Body, BuyPurchase, CancelAllAfter, CancelOrder, CancelSessionAfter, Command, CreateAccount,
    CreateAsset, CreateMarket, EnterOrder, MassCancel, NewOrder, OrderRef, OrderTerm, PostPending, Pricing,
    ReplaceOrder, ReverseTransfer, SetAccountAsset, SetAccountState, SetKeyWindow, SetMarketPhase, Transfer,
    TransferMode, VoidPending,
};
use counterfoil_core::types::{
    AccountState, AssetKind, FeeRate, Phase, SelfTradePrevention, SessionId, Side, TimeInForce,
};

type Validated<T> = Result<T, Invalid>;

/// The largest trailing rate, in millionths. At 100%, the stop price of a sell would be zero.
const TRAIL_RATE_MAX: u32 = 999_999;

/// Validates and converts a command.
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn command(wire: &pb::Command) -> Validated<Command> {
    let id = command_id(&wire.id, "id")?;
    let wire_body = wire.body.as_ref().ok_or_else(|| Invalid::missing("body"))?;
    let body = body(wire_body)?;
    if wire.linked && !body.is_linkable() {
        return Err(Invalid::not_allowed(
            "linked",
            "is allowed only for transfers and their posts, voids and reversals",
        ));
    }
    let mut annotations = accounting::annotations(wire_body)?;
    if let Some(key) = keys::stored_key(&wire.id) {
        annotations.get_or_insert_default().key = Some(key);
    }
    Ok(Command { id, linked: wire.linked, body, annotations })
}

/// Dispatches each command to its validator. An error's field path is prefixed with the command's field name in the
/// API.
macro_rules! checked {
    ($wire:expr; $($command:ident => $check:path as $field:literal,)*) => {
        match $wire {
            pb::command::Body::NewOrder(it) => enter_order(it).map_err(|error| error.within("new_order")),
            pb::command::Body::OpenAccount(it) => {
                accounting::open_account(it).map(Body::CreateAccount).map_err(|error| error.within("open_account"))
            }
            pb::command::Body::SetPrefixRole(it) => {
                access::set_prefix_role(it).map(Body::SetRole).map_err(|error| error.within("set_prefix_role"))
            }
            pb::command::Body::CorrectTrade(it) => {
                venue::correct_trade(it).map(Body::CancelTrade).map_err(|error| error.within("correct_trade"))
            }
            $(
            pb::command::Body::$command(it) => $check(it).map(Body::$command).map_err(|error| error.within($field)),
        )*}
    };
}

fn body(wire: &pb::command::Body) -> Validated<Body> {
    checked! { wire;
        CreateAsset => create_asset as "create_asset",
        CreateAccount => create_account as "create_account",
        SetAccountState => set_account_state as "set_account_state",
        SetAccountAsset => set_account_asset as "set_account_asset",
        CreateMarket => create_market as "create_market",
        SetMarketPhase => set_market_phase as "set_market_phase",
        SetMarketSchedule => market::set_schedule as "set_market_schedule",
        SetPriceBands => market::set_price_bands as "set_price_bands",
        SetTradingLimits => market::set_trading_limits as "set_trading_limits",
        AmendMarket => venue::amend_market as "amend_market",
        DelistMarket => venue::delist_market as "delist_market",
        SetFeeTier => venue::set_fee_tier as "set_fee_tier",
        AssignFeeTier => venue::assign_fee_tier as "assign_fee_tier",
        SuspendMarket => venue::suspend_market as "suspend_market",
        SetReferencePrice => venue::set_reference_price as "set_reference_price",
        SetAuctionRules => venue::set_auction_rules as "set_auction_rules",
        SetTradingHours => venue::set_trading_hours as "set_trading_hours",
        ReportTrade => venue::report_trade as "report_trade",
        ConfirmTrade => venue::confirm_trade as "confirm_trade",
        WithdrawTrade => venue::withdraw_trade as "withdraw_trade",
        CancelTrade => venue::cancel_trade as "cancel_trade",
        Transfer => transfer as "transfer",
        PostPending => post_pending as "post_pending",
        VoidPending => void_pending as "void_pending",
        ReverseTransfer => reverse_transfer as "reverse_transfer",
        DescribeAccount => accounting::describe_account as "describe_account",
        Transaction => accounting::transaction as "transaction",
        PostTransaction => accounting::post_transaction as "post_transaction",
        VoidTransaction => accounting::void_transaction as "void_transaction",
        IncreaseTransaction => accounting::increase_transaction as "increase_transaction",
        ReverseTransaction => accounting::reverse_transaction as "reverse_transaction",
        ClosePeriod => accounting::close_period as "close_period",
        BuyPurchase => buy_purchase as "buy_purchase",
        ReplaceOrder => replace_order as "replace_order",
        AmendOrder => amend_order as "amend_order",
        CancelOrder => cancel_order as "cancel_order",
        MassCancel => mass_cancel as "mass_cancel",
        CancelAllAfter => cancel_all_after as "cancel_all_after",
        CancelSessionAfter => cancel_session_after as "cancel_session_after",
        DefinePlant => production::define_plant as "define_plant",
        SetCalendar => production::set_calendar as "set_calendar",
        DefineItem => production::define_item as "define_item",
        DefineBom => production::define_bom as "define_bom",
        ReceiveStock => production::receive_stock as "receive_stock",
        IssueStock => production::issue_stock as "issue_stock",
        AdjustStock => production::adjust_stock as "adjust_stock",
        CountStock => production::count_stock as "count_stock",
        ScrapStock => production::scrap_stock as "scrap_stock",
        MoveStock => production::move_stock as "move_stock",
        SetLot => lots::set_lot as "set_lot",
        CreateWorkOrder => production::create_work_order as "create_work_order",
        ReleaseWorkOrder => production::release_work_order as "release_work_order",
        SetWorkOrder => production::set_work_order as "set_work_order",
        IssueMaterials => production::issue_materials as "issue_materials",
        ReturnMaterials => production::return_materials as "return_materials",
        ReportOperation => production::report_operation as "report_operation",
        CompleteWorkOrder => production::complete_work_order as "complete_work_order",
        ReplanWorkOrder => supply::replan_work_order as "replan_work_order",
        ChangeMaterials => supply::change_materials as "change_materials",
        Disassemble => supply::disassemble as "disassemble",
        DescribeItem => master_data::describe_item as "describe_item",
        SetStockPolicy => master_data::set_stock_policy as "set_stock_policy",
        SetWorkCentre => master_data::set_work_centre as "set_work_centre",
        UndoCompletion => supply::undo_completion as "undo_completion",
        PlacePurchaseOrder => supply::place_purchase_order as "place_purchase_order",
        PlaceCustomerOrder => planning::place_customer_order as "place_customer_order",
        ConfirmPurchase => supply::confirm_purchase as "confirm_purchase",
        ReturnPurchase => supply::return_purchase as "return_purchase",
        CreatePlan => planning::create_plan as "create_plan",
        SetPlanLines => planning::set_plan_lines as "set_plan_lines",
        FirmPlan => planning::firm_plan as "firm_plan",
        ClosePlan => planning::close_plan as "close_plan",
        ReceivePurchase => planning::receive_purchase as "receive_purchase",
        LinkPurchase => planning::link_purchase as "link_purchase",
        ClosePurchase => planning::close_purchase as "close_purchase",
        ReceiveGoods => inventory::receive_goods as "receive_goods",
        Salvage => inventory::salvage as "salvage",
        UpdateItem => inventory::update_item as "update_item",
        PlacePricedOrder => inventory::place_priced_order as "place_priced_order",
        ReleaseIssuedLot => inventory::release_issued_lot as "release_issued_lot",
        RevalueStock => inventory::revalue_stock as "revalue_stock",
        CarryOverValue => inventory::carry_over_value as "carry_over_value",
        SetRole => access::set_role as "set_role",
        SuspendPrincipal => access::suspend_principal as "suspend_principal",
        AddToken => access::add_token as "add_token",
        RemoveToken => access::remove_token as "remove_token",
        SetAccess => access::set_access as "set_access",
        SetKeyWindow => set_key_window as "set_key_window",
        AddAuditEntry => access::add_audit_entry as "add_audit_entry",
    }
}

fn set_key_window(wire: &pb::SetKeyWindow) -> Validated<SetKeyWindow> {
    if (1..SetKeyWindow::SECONDS_MIN).contains(&wire.seconds) {
        let message = format!("must be at least {}, or 0 for an unlimited window", SetKeyWindow::SECONDS_MIN);
        return Err(Invalid::new("seconds", Reason::OutOfRange, message));
    }
    Ok(SetKeyWindow { seconds: (wire.seconds > 0).then_some(wire.seconds) })
}

fn create_asset(wire: &pb::CreateAsset) -> Validated<CreateAsset> {
    let too_fine = || {
        let message = format!("must be between 0 and {}", CreateAsset::SCALE_MAX);
        Invalid::new("scale", Reason::OutOfRange, message)
    };
    Ok(CreateAsset {
        asset: asset(wire.asset_id, "asset_id")?,
        code: code(&wire.code, "code")?,
        scale: u8::try_from(wire.scale).ok().filter(|&scale| scale <= CreateAsset::SCALE_MAX).ok_or_else(too_fine)?,
        kind: required_enum(wire.kind, AssetKind::from_number, "kind")?,
    })
}

fn create_account(wire: &pb::CreateAccount) -> Validated<CreateAccount> {
    Ok(CreateAccount {
        account: account(wire.account_id, "account_id")?,
        issuer: wire.issuer,
        restricted: wire.restricted,
        user_data: user_data(&wire.user_data, "user_data")?,
        description: None,
    })
}

fn set_account_state(wire: &pb::SetAccountState) -> Validated<SetAccountState> {
    Ok(SetAccountState {
        account: account(wire.account_id, "account_id")?,
        state: required_enum(wire.state, AccountState::from_number, "state")?,
    })
}

fn set_account_asset(wire: &pb::SetAccountAsset) -> Validated<SetAccountAsset> {
    Ok(SetAccountAsset {
        account: account(wire.account_id, "account_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        allowed: wire.allowed,
        credit_limit: amount_or_zero(wire.credit_limit, "credit_limit")?,
    })
}

fn create_market(wire: &pb::CreateMarket) -> Validated<CreateMarket> {
    Ok(CreateMarket {
        market: market(wire.market_id, "market_id")?,
        symbol: code(&wire.symbol, "symbol")?,
        base: asset(wire.base_asset_id, "base_asset_id")?,
        quote: asset(wire.quote_asset_id, "quote_asset_id")?,
        tick: price(wire.tick, "tick")?,
        lot: quantity(wire.lot, "lot")?,
        maker_fee: FeeRate(wire.maker_fee),
        taker_fee: FeeRate(wire.taker_fee),
        fee_account: account(wire.fee_account_id, "fee_account_id")?,
        quantity_max: quantity(wire.quantity_max, "quantity_max")?,
        notional_max: amount(wire.notional_max, "notional_max")?,
        phase: optional_enum(wire.phase, Phase::from_number, "phase")?.unwrap_or(Phase::Continuous),
    })
}

fn set_market_phase(wire: &pb::SetMarketPhase) -> Validated<SetMarketPhase> {
    Ok(SetMarketPhase {
        market: market(wire.market_id, "market_id")?,
        phase: required_enum(wire.phase, Phase::from_number, "phase")?,
    })
}

fn transfer(wire: &pb::Transfer) -> Validated<Transfer> {
    let mode = match (wire.pending, time(wire.expires_at)) {
        (true, expires_at) => TransferMode::Pending { expires_at },
        (false, None) => TransferMode::Immediate,
        (false, Some(_)) => return Err(Invalid::not_allowed("expires_at", "is allowed only for pending transfers")),
    };
    Ok(Transfer {
        debit: account(wire.debit_account_id, "debit_account_id")?,
        credit: account(wire.credit_account_id, "credit_account_id")?,
        asset: asset(wire.asset_id, "asset_id")?,
        amount: amount(wire.amount, "amount")?,
        mode,
        user_data: user_data(&wire.user_data, "user_data")?,
        code: wire.code,
    })
}

fn post_pending(wire: &pb::PostPending) -> Validated<PostPending> {
    let part = optional(wire.amount, amount, "amount")?;
    Ok(PostPending { transfer: command_id(&wire.transfer_id, "transfer_id")?, amount: part })
}

fn reverse_transfer(wire: &pb::ReverseTransfer) -> Validated<Box<ReverseTransfer>> {
    let original = command_id(&wire.original_id, "original_id")?;
    let back = wire.transfer.as_ref().ok_or_else(|| Invalid::missing("transfer"))?;
    if back.pending {
        return Err(Invalid::not_allowed("transfer.pending", "is not allowed for reversals"));
    }
    Ok(Box::new(ReverseTransfer { original, transfer: transfer(back).map_err(|error| error.within("transfer"))? }))
}

fn void_pending(wire: &pb::VoidPending) -> Validated<VoidPending> {
    Ok(VoidPending { transfer: command_id(&wire.transfer_id, "transfer_id")? })
}

/// Converts an order. An order without extra terms is still encoded as `NewOrder`, as it was before terms existed, so a
/// retry is still recognized as the same command.
fn enter_order(wire: &pb::NewOrder) -> Validated<Body> {
    let order = new_order(wire)?;
    if first_term(wire).is_none() {
        return Ok(Body::NewOrder(order));
    }
    let terms = terms(wire, &order)?;
    Ok(Body::EnterOrder(Box::new(EnterOrder { order, terms })))
}

/// Returns the name of the first stop, trailing, iceberg or session field that is set, if any.
const fn first_term(wire: &pb::NewOrder) -> Option<&'static str> {
    match wire {
        pb::NewOrder { stop_price: 1.., .. } => Some("stop_price"),
        pb::NewOrder { display_quantity: 1.., .. } => Some("display_quantity"),
        pb::NewOrder { trail: 1.., .. } => Some("trail"),
        pb::NewOrder { stop_limit_price: 1.., .. } => Some("stop_limit_price"),
        pb::NewOrder { stop_worst_price: 1.., .. } => Some("stop_worst_price"),
        pb::NewOrder { trail_rate: 1.., .. } => Some("trail_rate"),
        pb::NewOrder { activation_price: 1.., .. } => Some("activation_price"),
        pb::NewOrder { session_id: 1.., .. } => Some("session_id"),
        _ => None,
    }
}

const fn has_stop(wire: &pb::NewOrder) -> bool {
    wire.stop_price != 0 || wire.trail != 0 || wire.trail_rate != 0
}

fn terms(wire: &pb::NewOrder, order: &NewOrder) -> Validated<Vec<OrderTerm>> {
    if has_stop(wire) && wire.post_only {
        return Err(Invalid::not_allowed("post_only", "is not allowed for stop orders"));
    }
    if has_stop(wire) && matches!(order.pricing, Pricing::MarketForBudget(_)) {
        return Err(Invalid::not_allowed("quote_budget", "is not allowed for stop orders; use worst_price instead"));
    }
    let mut terms = Vec::new();
    if wire.stop_price != 0 {
        terms.push(OrderTerm::Stop(price(wire.stop_price, "stop_price")?));
    }
    if wire.display_quantity != 0 {
        if !rests(order) {
            return Err(Invalid::not_allowed(
                "display_quantity",
                "is allowed only for limit orders that can rest (not IOC or FOK)",
            ));
        }
        terms.push(OrderTerm::Display(quantity(wire.display_quantity, "display_quantity")?));
    }
    if wire.trail != 0 {
        if wire.stop_price != 0 {
            return Err(Invalid::not_allowed("trail", "cannot be combined with stop_price"));
        }
        terms.push(OrderTerm::Trail(price(wire.trail, "trail")?));
    }
    terms.extend(stop_leg(wire, order)?.map(OrderTerm::StopLeg));
    if wire.trail_rate != 0 {
        if wire.stop_price != 0 || wire.trail != 0 {
            return Err(Invalid::not_allowed("trail_rate", "cannot be combined with stop_price or trail"));
        }
        terms.push(OrderTerm::TrailRate(at_most(wire.trail_rate, TRAIL_RATE_MAX, "trail_rate")?));
    }
    if let Some(activation) = optional(wire.activation_price, price, "activation_price")? {
        if wire.trail == 0 && wire.trail_rate == 0 {
            return Err(Invalid::not_allowed("activation_price", "requires trail or trail_rate"));
        }
        terms.push(OrderTerm::Activation(activation));
    }
    terms.extend(optional(wire.session_id, session, "session_id")?.map(OrderTerm::Session));
    Ok(terms)
}

fn session(number: u64, field: &str) -> Validated<SessionId> {
    at_most(number, i64::MAX.cast_unsigned(), field).map(SessionId)
}

fn stop_leg(wire: &pb::NewOrder, order: &NewOrder) -> Validated<Option<Pricing>> {
    let (field, pricing) = match (wire.stop_limit_price, wire.stop_worst_price) {
        (0, 0) => return Ok(None),
        (limit, 0) => ("stop_limit_price", Pricing::Limit(price(limit, "stop_limit_price")?)),
        (0, worst) => ("stop_worst_price", Pricing::MarketToPrice(price(worst, "stop_worst_price")?)),
        _ => return Err(Invalid::not_allowed("stop_worst_price", "cannot be combined with stop_limit_price")),
    };
    if !(has_stop(wire) && rests(order)) {
        return Err(Invalid::not_allowed(
            field,
            "requires a limit order that can rest (not IOC or FOK), and one of stop_price, trail or trail_rate",
        ));
    }
    Ok(Some(pricing))
}

/// Returns whether the order's unfilled remainder stays in the book.
fn rests(order: &NewOrder) -> bool {
    rests_in_book(order.time_in_force) && matches!(order.pricing, Pricing::Limit(_))
}

const fn rests_in_book(time_in_force: TimeInForce) -> bool {
    !matches!(time_in_force, TimeInForce::ImmediateOrCancel | TimeInForce::FillOrKill)
}

fn new_order(wire: &pb::NewOrder) -> Validated<NewOrder> {
    let side = required_enum(wire.side, Side::from_number, "side")?;
    let pricing = pricing(wire.pricing.as_ref().ok_or_else(|| Invalid::missing("pricing"))?, side)?;
    let time_in_force = time_in_force(wire.time_in_force, &pricing, has_stop(wire))?;
    let expires_at = time(wire.expires_at);
    match (time_in_force, expires_at) {
        (TimeInForce::GoodTillDate, None) => return Err(Invalid::missing("expires_at")),
        (TimeInForce::GoodTillDate, Some(_)) | (_, None) => {}
        (_, Some(_)) => return Err(Invalid::not_allowed("expires_at", "is allowed only for good-till-date orders")),
    }
    if wire.post_only && !rests_in_book(time_in_force) {
        return Err(Invalid::not_allowed(
            "post_only",
            "is allowed only for limit orders that can rest (not IOC or FOK)",
        ));
    }
    let prevention =
        optional_enum(wire.self_trade_prevention, SelfTradePrevention::from_number, "self_trade_prevention")?;
    Ok(NewOrder {
        account: account(wire.account_id, "account_id")?,
        market: market(wire.market_id, "market_id")?,
        side,
        quantity: quantity(wire.quantity, "quantity")?,
        pricing,
        time_in_force,
        expires_at,
        post_only: wire.post_only,
        self_trade_prevention: prevention.unwrap_or(SelfTradePrevention::CancelNewest),
    })
}

fn buy_purchase(wire: &pb::BuyPurchase) -> Validated<BuyPurchase> {
    let purchase = planning::purchase(wire.purchase_id)?;
    let order = wire.order.as_ref().ok_or_else(|| Invalid::missing("order"))?;
    if let Some(field) = first_term(order) {
        return Err(Invalid::not_allowed(field, "is not allowed in a BuyPurchase command").within("order"));
    }
    let order = new_order(order).map_err(|e| e.within("order"))?;
    Ok(BuyPurchase { purchase, order })
}

fn pricing(wire: &pb::new_order::Pricing, side: Side) -> Validated<Pricing> {
    use pb::new_order::Pricing as Wire;
    match *wire {
        Wire::LimitPrice(limit) => price(limit, "limit_price").map(Pricing::Limit),
        Wire::WorstPrice(worst) => price(worst, "worst_price").map(Pricing::MarketToPrice),
        Wire::QuoteBudget(_) if side == Side::Sell => {
            Err(Invalid::not_allowed("quote_budget", "is allowed only for buy orders"))
        }
        Wire::QuoteBudget(budget) => amount(budget, "quote_budget").map(Pricing::MarketForBudget),
    }
}

fn time_in_force(wire: i32, pricing: &Pricing, waits: bool) -> Validated<TimeInForce> {
    let requested = optional_enum(wire, TimeInForce::from_number, "time_in_force")?;
    // A stop market order waits for its trigger, so it needs the same time-in-force options as a limit order.
    if waits || matches!(pricing, Pricing::Limit(_)) {
        if waits && requested == Some(TimeInForce::GoodForAuction) {
            return Err(Invalid::not_allowed("time_in_force", "cannot be good-for-auction for a stop order"));
        }
        return Ok(requested.unwrap_or(TimeInForce::GoodTillCancel));
    }
    match requested.unwrap_or(TimeInForce::ImmediateOrCancel) {
        TimeInForce::GoodForAuction if matches!(pricing, Pricing::MarketToPrice(_)) => Ok(TimeInForce::GoodForAuction),
        immediate if !rests_in_book(immediate) => Ok(immediate),
        _ => Err(Invalid::not_allowed(
            "time_in_force",
            "of a market order must be immediate-or-cancel or fill-or-kill, or good-for-auction with worst_price",
        )),
    }
}

/// Converts a reference to an order by order id or client order id.
///
/// # Errors
/// Returns [`Invalid`] if the reference is missing or its id is invalid.
pub fn order_reference(wire: Option<&pb::OrderReference>) -> Validated<OrderRef> {
    use pb::order_reference::Reference;
    let reference = wire.and_then(|wire| wire.reference.as_ref()).ok_or_else(|| Invalid::missing("order"))?;
    match reference {
        Reference::OrderId(id) => order(*id, "order_id").map(OrderRef::OrderId),
        Reference::ClientOrderId(id) => command_id(id, "client_order_id").map(OrderRef::ClientOrderId),
    }
    .map_err(|e| e.within("order"))
}

fn replace_order(wire: &pb::ReplaceOrder) -> Validated<ReplaceOrder> {
    let limit = optional(wire.limit_price, price, "limit_price")?;
    Ok(ReplaceOrder {
        account: account(wire.account_id, "account_id")?,
        order: order_reference(wire.order.as_ref())?,
        quantity: quantity(wire.quantity, "quantity")?,
        price: limit,
    })
}

fn amend_order(wire: &pb::AmendOrder) -> Validated<Box<AmendOrder>> {
    if (wire.quantity, wire.limit_price, wire.stop_price) == (0, 0, 0) {
        return Err(Invalid::new("quantity", Reason::Missing, "or limit_price or stop_price is required"));
    }
    Ok(Box::new(AmendOrder {
        account: account(wire.account_id, "account_id")?,
        order: order_reference(wire.order.as_ref())?,
        quantity: optional(wire.quantity, quantity, "quantity")?,
        price: optional(wire.limit_price, price, "limit_price")?,
        stop: optional(wire.stop_price, price, "stop_price")?,
    }))
}

fn cancel_order(wire: &pb::CancelOrder) -> Validated<CancelOrder> {
    Ok(CancelOrder { account: account(wire.account_id, "account_id")?, order: order_reference(wire.order.as_ref())? })
}

fn cancel_all_after(wire: &pb::CancelAllAfter) -> Validated<CancelAllAfter> {
    let seconds = at_most(wire.seconds, CancelAllAfter::SECONDS_MAX, "seconds")?;
    Ok(CancelAllAfter { account: account(wire.account_id, "account_id")?, seconds })
}

fn cancel_session_after(wire: &pb::CancelSessionAfter) -> Validated<CancelSessionAfter> {
    Ok(CancelSessionAfter {
        account: account(wire.account_id, "account_id")?,
        session: session(wire.session_id, "session_id")?,
        seconds: at_most(wire.seconds, CancelAllAfter::SECONDS_MAX, "seconds")?,
    })
}

fn mass_cancel(wire: &pb::MassCancel) -> Validated<MassCancel> {
    Ok(MassCancel {
        account: account(wire.account_id, "account_id")?,
        market: (wire.market_id != 0).then_some(counterfoil_core::types::MarketId(wire.market_id)),
        side: optional_enum(wire.side, Side::from_number, "side")?,
    })
}
