//! Conversion of whole commands. The mapping of each body is in the module of its subject.

use super::prelude::*;
use super::{accounting, keys, lifetime, orders};
use counterfoil_vocabulary::codec::Form as _;
use pb::command::Body as Wire;

/// Validates and converts a command. A lifetime begins at time 0 here; the leader uses [`lifetime::command_at`].
///
/// # Errors
/// Returns [`Invalid`] for the first invalid field.
pub fn command(wire: &pb::Command) -> Validated<Command> {
    if lifetime::has_lifetime(wire) {
        return lifetime::command_at(wire, counterfoil_vocabulary::types::Timestamp(0));
    }
    let id = keys::command_id(&wire.id, "id")?;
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
    let kept = super::settings::kept(wire_body, &body)?;
    if kept != 0 {
        annotations.get_or_insert_default().kept = kept;
    }
    Ok(Command { id, linked: wire.linked, body, annotations })
}

impl ToWire<pb::Command> for Command {
    fn to_wire(&self) -> pb::Command {
        let annotations = self.annotations.as_deref();
        let mut body = wire_body(&self.body);
        if let Some(annotations) = annotations {
            accounting::annotate(&mut body, annotations.to_wire());
            super::settings::set_clear(&mut body, self);
        }
        pb::Command { id: keys::given(self.id, annotations), linked: self.linked, body: Some(body) }
    }
}

impl ToWire<pb::CommandDenied> for CommandDenied {
    fn to_wire(&self) -> pb::CommandDenied {
        // The ledger's `EnterOrder` (an order with extra terms) is also a `NewOrder` in the API.
        let kind = self.kind_name().replace("EnterOrder", "NewOrder");
        let body = self.command.as_ref().map(wire_body);
        pb::CommandDenied { kind, command: body.map(|body| pb::Command { body: Some(body), ..Default::default() }) }
    }
}

/// Converts between the two `Body` enums. A row names a variant that both have. An operation that has another message
/// too lists it first, as `Message as Operation if condition`: the condition identifies the commands in that form.
/// `forms` lists the messages that the core translates, because they also have their own encoding.
macro_rules! bodies {
    (|$it:ident| forms $forms:tt $($message:ident $(as $operation:ident if $condition:expr)?,)*) => {
        bodies!(@matches $it $forms $($message [$($operation)? $message] $(if $condition)?,)*);
    };
    (
        @matches $it:ident { $($form:ident as $target:ident,)* }
        $($message:ident [$operation:ident $($wire_name:ident)?] $(if $condition:expr)?,)*
    ) => {
        fn body(wire: &Wire) -> Validated<Body> {
            match wire {
                Wire::NewOrder(it) => orders::order_body(it).map_err(|error| error.within("new_order")),
                $(Wire::$form(it) => match $form::from_wire(it, "") {
                    Ok(form) => Ok(Body::from(form)),
                    Err(error) => Err(within_variant(error, stringify!($form))),
                },)*
                $(Wire::$message(it) => match FromWire::from_wire(it, "") {
                    Ok(converted) => Ok(Body::$operation(converted)),
                    Err(error) => Err(within_variant(error, stringify!($message))),
                },)*
            }
        }

        fn wire_body(body: &Body) -> Wire {
            match body {
                Body::NewOrder(it) => Wire::NewOrder(it.to_wire()),
                Body::EnterOrder(it) => Wire::NewOrder(it.to_wire()),
                $(Body::$target(it) if let Some(form) = $form::of(it) => Wire::$form(form.to_wire()),)*
                $(Body::$operation($it) $(if $condition)? => Wire::$message($it.to_wire()),)*
            }
        }
    };
}

/// Prefixes an error's path with the field of a oneof's variant, such as `create_asset` for `CreateAsset`.
#[cold]
fn within_variant(error: Invalid, variant: &str) -> Invalid {
    let mut field = String::new();
    for letter in variant.chars() {
        if letter.is_ascii_uppercase() && !field.is_empty() {
            field.push('_');
        }
        field.push(letter.to_ascii_lowercase());
    }
    error.within(&field)
}

two_way! {
    |wire, it|
    CancelMarketOrders { market_id: market };
}

bodies! {
    |it|
    forms {
        ReplaceOrder as AmendOrder,
        SetMarketSchedule as SetTradingHours,
        DescribeItem as UpdateItem,
        ReceiveStock as ReceiveGoods,
        Salvage as Disassemble,
        ReceivePurchase as ReceiveGoods,
        PlacePurchaseOrder as PlacePricedOrder,
    }
    OpenAccount as CreateAccount if it.description.is_some(),
    SetPrefixRole as SetRole if it.prefix.is_some(),
    CorrectTrade as CancelTrade if it.correction.is_some(),
    CreateAsset,
    CreateAccount,
    SetAccountState,
    SetAccountAsset,
    CreateMarket,
    SetMarketPhase,
    SetPriceBands,
    SetTradingLimits,
    AmendMarket,
    DelistMarket,
    SetFeeTier,
    AssignFeeTier,
    AssignSelfTradeGroup,
    UpdateGatewaySession,
    MassQuote,
    SetQuoteProtection,
    SuspendMarket,
    SetReferencePrice,
    SetAuctionRules,
    SetTradingHours,
    ReportTrade,
    ConfirmTrade,
    WithdrawTrade,
    CancelTrade,
    Transfer,
    PostPending,
    VoidPending,
    ReverseTransfer,
    DescribeAccount,
    Transaction,
    PostTransaction,
    VoidTransaction,
    IncreaseTransaction,
    ReverseTransaction,
    ClosePeriod,
    BuyPurchase,
    AmendOrder,
    CancelOrder,
    MassCancel,
    CancelAllAfter,
    CancelSessionAfter,
    DefinePlant,
    SetCalendar,
    DefineItem,
    DefineBom,
    IssueStock,
    AdjustStock,
    CountStock,
    ScrapStock,
    MoveStock,
    SetLot,
    CreateWorkOrder,
    ReleaseWorkOrder,
    SetWorkOrder,
    IssueMaterials,
    ReturnMaterials,
    ReportOperation,
    CompleteWorkOrder,
    ReplanWorkOrder,
    ChangeMaterials,
    Disassemble,
    SetStockPolicy,
    SetWorkCentre,
    UndoCompletion,
    PlaceCustomerOrder,
    ConfirmPurchase,
    ReturnPurchase,
    CreatePlan,
    SetPlanLines,
    FirmPlan,
    ClosePlan,
    LinkPurchase,
    ClosePurchase,
    ReceiveGoods,
    UpdateItem,
    PlacePricedOrder,
    ReleaseIssuedLot,
    RevalueStock,
    CarryOverValue,
    SetRole,
    SuspendPrincipal,
    AddToken,
    RemoveToken,
    SetAccess,
    SetKeyWindow,
    SetRateLimits,
    MarkClosingEntry,
    CancelMovement,
    CorrectPrice,
    SetApprovalPolicy,
    DecideRequest,
    SignIn,
    AddAuditEntry,
    EditTradingCalendar,
    CancelMarketOrders,
}
