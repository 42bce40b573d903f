//! The commands that clients submit to the ledger.
//!
//! A malformed command (a zero id, an amount below one) never reaches the ledger: the service validates each field when
//! it converts the request. The ledger makes all other checks, including those that depend on the state, and they fail
//! with a [`Rejection`](crate::Rejection).

mod access;
mod accounting;
mod archive;
mod capture;
mod key;
mod lots;
mod master_data;
mod orders;
mod plan;
mod production;
mod proposal;
mod receipts;
mod rework;
mod sales;
mod supply;
mod terms;
mod value;
mod venue;

use crate::codec::{Decode, DecodeError, Encode, Input, Output, optional, record, tagged};
use crate::digest::hash64;
use crate::types::{
    AccountId, AccountState, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, MarketId, Phase, Price, Quantity,
    Timestamp,
};

pub use access::{AddAuditEntry, AddToken, CallerRun, RemoveToken, SetAccess, SetRole, SuspendPrincipal};
pub use accounting::{
    AccountDescription, AccountRef, Annotations, ClosePeriod, DescribeAccount, IncreaseTransaction, Leg,
    PostTransaction, ReverseTransaction, Transaction, VoidTransaction,
};
pub use archive::SetKeyWindow;
pub use capture::{CancelTrade, ConfirmTrade, Correction, ReportTrade, TradeFees, WithdrawTrade};
pub use key::{CommandKey, Scope};
pub use lots::{LotChange, ReleaseIssuedLot, SetLot};
pub use master_data::{
    Capacity, Conversion, DayCapacity, DescribeItem, PolicyKey, PriceBreak, SetStockPolicy, SetWorkCentre, StockPolicy,
    Substitute, Supplier, SupplierPrice, Units, UpdateItem, WorkCentreKey,
};
pub use orders::{
    AmendOrder, CancelAllAfter, CancelOrder, CancelSessionAfter, EnterOrder, MassCancel, NewOrder, OrderRef, OrderTerm,
    OrderTerms, Pricing, ReplaceOrder,
};
pub use plan::{
    BuyPurchase, ClosePlan, ClosePurchase, CreatePlan, DemandLine, DemandPeg, FirmPlan, LinkPurchase, OrderToFirm,
    PurchaseReceipt, ReceivePurchase, SetPlanLines,
};
pub use production::{
    AdjustStock, BomLine, ByProduct, CompleteWorkOrder, CountStock, CreateWorkOrder, DefineBom, DefineItem,
    DefinePlant, IssueMaterials, IssueStock, Material, MoveStock, Operation, ReceiveStock, ReleaseWorkOrder,
    ReportOperation, ReturnMaterials, ScrapStock, SetCalendar, SetWorkOrder,
};
pub(crate) use proposal::Callers;
pub use proposal::{Proposal, Ticket, append_attached, append_callers};
pub use receipts::{Receipt, ReceiptTerms, ReceiveGoods};
pub use rework::{
    ChangeMaterials, Disassemble, MaterialChange, ReplanWorkOrder, Salvage, Substitution, UndoCompletion,
};
pub use sales::PlaceCustomerOrder;
pub use supply::{ConfirmPurchase, PlacePricedOrder, PlacePurchaseOrder, PurchaseOrderLine, ReturnPurchase};
pub use terms::{
    PhaseChange, PriceBands, SetMarketSchedule, SetPriceBands, SetTradingHours, SetTradingLimits, TradingLimits,
};
pub use value::{CarryOverValue, Revaluation, RevalueStock};
pub use venue::{
    AmendMarket, AssignFeeTier, AuctionRules, DelistMarket, EarlyClose, FeeRates, SetAuctionRules, SetFeeTier,
    SetReferencePrice, SuspendMarket, TradingCalendar, TradingPeriod,
};

/// A command and its idempotency key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    /// The id, which is unique within its scope. It stays in use permanently, unless a key window is set
    /// ([`SetKeyWindow`]). See [`Command::key`].
    pub id: CommandId,
    /// Whether the command is linked to the next command of the same batch. A linked chain is applied atomically.
    /// Only transfers and their posts, voids and reversals can be linked.
    pub linked: bool,
    /// The requested operation.
    pub body: Body,
    /// The text and the effective date to record with the command. If present, at least one field is set.
    pub annotations: Option<Box<Annotations>>,
}

/// The byte that holds `linked` also flags the annotations, which follow the body as [`optional`] fields.
impl Encode for Command {
    fn encode<O: Output>(&self, out: &mut O) {
        self.id.encode(out);
        let annotations = self.annotations.as_ref().filter(|annotations| annotations.has_optional());
        out.put(&[u8::from(self.linked) | if annotations.is_some() { optional::FLAG } else { 0 }]);
        self.body.encode(out);
        if let Some(annotations) = annotations {
            optional::put_last(annotations, out);
        }
    }
}

impl Decode for Command {
    const BYTES_MIN: usize = CommandId::BYTES_MIN + 1 + Body::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let (id, flags) = (CommandId::decode(input)?, u8::decode(input)?);
        if flags & !optional::FLAG > 1 {
            return Err(DecodeError::UnknownTag("Command", flags));
        }
        let body = Body::decode(input)?;
        let annotations = if flags & optional::FLAG == 0 { None } else { Some(optional::take_flagged(input)?) };
        Ok(Self { id, linked: flags & 1 == 1, body, annotations })
    }
}

tagged! {
    /// The operation that a command requests.
    pub enum Body {
        /// Creates an asset.
        1 => CreateAsset(CreateAsset),
        /// Creates an account.
        2 => CreateAccount(CreateAccount),
        /// Freezes, unfreezes or closes an account.
        3 => SetAccountState(SetAccountState),
        /// Sets whether an account may receive an asset, and its credit limit in that asset.
        4 => SetAccountAsset(SetAccountAsset),
        /// Creates a market.
        5 => CreateMarket(CreateMarket),
        /// Moves a market to another trading phase.
        6 => SetMarketPhase(SetMarketPhase),
        /// Transfers an amount between two accounts, either immediately or as a pending transfer.
        10 => Transfer(Transfer),
        /// Posts a pending transfer, in full or in part.
        11 => PostPending(PostPending),
        /// Voids a pending transfer and releases its reservation.
        12 => VoidPending(VoidPending),
        /// Reverses a transfer, in full or in part.
        13 => ReverseTransfer(Box<ReverseTransfer>),
        /// Enters an order (FIX NewOrderSingle).
        20 => NewOrder(NewOrder),
        /// Changes the price or quantity of an open order (FIX OrderCancelReplaceRequest).
        21 => ReplaceOrder(ReplaceOrder),
        /// Cancels an open order (FIX OrderCancelRequest).
        22 => CancelOrder(CancelOrder),
        /// Cancels open orders of an account (FIX OrderMassCancelRequest).
        23 => MassCancel(MassCancel),
        /// Enters an order that fulfils a planned purchase.
        24 => BuyPurchase(BuyPurchase),
        /// Enters an order with additional terms, such as a stop price or an iceberg display quantity.
        25 => EnterOrder(Box<EnterOrder>),
        /// Cancels an account's open orders after a timeout, unless the timer is reset first.
        26 => CancelAllAfter(CancelAllAfter),
        /// Sets a market's schedule of phase changes.
        27 => SetMarketSchedule(Box<SetMarketSchedule>),
        /// Sets a market's price bands.
        28 => SetPriceBands(SetPriceBands),
        /// Sets an account's trading limits for an asset.
        29 => SetTradingLimits(SetTradingLimits),
        /// Defines a plant.
        30 => DefinePlant(DefinePlant),
        /// Sets a plant's working days.
        31 => SetCalendar(SetCalendar),
        /// Defines how an asset is planned.
        32 => DefineItem(DefineItem),
        /// Adds a version of a bill of materials.
        33 => DefineBom(DefineBom),
        /// Sets additional master data of an item.
        34 => DescribeItem(Box<DescribeItem>),
        /// Sets the stock policy of an item at a plant or location.
        35 => SetStockPolicy(Box<SetStockPolicy>),
        /// Sets the capacity of a work centre.
        36 => SetWorkCentre(Box<SetWorkCentre>),
        /// Receives goods into stock.
        40 => ReceiveStock(ReceiveStock),
        /// Issues goods from stock.
        41 => IssueStock(IssueStock),
        /// Adjusts stock by a known difference.
        42 => AdjustStock(AdjustStock),
        /// Records a stock count and posts the difference.
        43 => CountStock(CountStock),
        /// Scraps goods.
        44 => ScrapStock(ScrapStock),
        /// Moves goods between locations.
        45 => MoveStock(MoveStock),
        /// Changes a lot's expiry date or quarantine status.
        46 => SetLot(SetLot),
        /// Disassembles products.
        47 => Disassemble(Box<Disassemble>),
        /// Creates a work order.
        50 => CreateWorkOrder(CreateWorkOrder),
        /// Reserves a work order's materials.
        51 => ReleaseWorkOrder(ReleaseWorkOrder),
        /// Starts, holds, resumes or ends a work order.
        52 => SetWorkOrder(SetWorkOrder),
        /// Issues materials to a work order.
        53 => IssueMaterials(IssueMaterials),
        /// Returns materials from a work order to stock.
        54 => ReturnMaterials(ReturnMaterials),
        /// Reports work on an operation.
        55 => ReportOperation(ReportOperation),
        /// Completes products of a work order.
        56 => CompleteWorkOrder(CompleteWorkOrder),
        /// Changes a work order's quantity and dates.
        57 => ReplanWorkOrder(ReplanWorkOrder),
        /// Reverses a reported completion.
        58 => UndoCompletion(UndoCompletion),
        /// Changes a work order's material requirements.
        59 => ChangeMaterials(ChangeMaterials),
        /// Creates a production plan.
        60 => CreatePlan(CreatePlan),
        /// Sets and removes lines of a plan's demand.
        61 => SetPlanLines(SetPlanLines),
        /// Turns a plan's calculated orders into planned orders.
        62 => FirmPlan(FirmPlan),
        /// Closes a plan.
        63 => ClosePlan(ClosePlan),
        /// Records a receipt against a planned purchase.
        64 => ReceivePurchase(ReceivePurchase),
        /// Closes a planned purchase.
        65 => ClosePurchase(ClosePurchase),
        /// Links a planned purchase to the order that fulfils it.
        66 => LinkPurchase(LinkPurchase),
        /// Places a purchase order with a supplier.
        67 => PlacePurchaseOrder(PlacePurchaseOrder),
        /// Records a supplier's confirmation.
        68 => ConfirmPurchase(ConfirmPurchase),
        /// Returns goods to a supplier.
        69 => ReturnPurchase(ReturnPurchase),
        /// Grants or revokes a role.
        70 => SetRole(Box<SetRole>),
        /// Suspends or reinstates a principal.
        71 => SuspendPrincipal(Box<SuspendPrincipal>),
        /// Adds a token for a principal.
        72 => AddToken(Box<AddToken>),
        /// Revokes a token.
        73 => RemoveToken(RemoveToken),
        /// Enables or disables access control.
        74 => SetAccess(SetAccess),
        /// Records an action other than a command in the audit trail.
        75 => AddAuditEntry(Box<AddAuditEntry>),
        /// Places a customer order.
        80 => PlaceCustomerOrder(PlaceCustomerOrder),
        /// Sets an account's name, type or metadata.
        90 => DescribeAccount(Box<DescribeAccount>),
        /// Applies several legs atomically, either immediately or as a hold.
        91 => Transaction(Transaction),
        /// Posts a pending transaction, in full or in part.
        92 => PostTransaction(PostTransaction),
        /// Voids a pending transaction and releases what it holds.
        93 => VoidTransaction(VoidTransaction),
        /// Increases or extends a pending transaction.
        94 => IncreaseTransaction(IncreaseTransaction),
        /// Reverses a transaction, in full or in part.
        95 => ReverseTransaction(ReverseTransaction),
        /// Closes or reopens accounting periods.
        96 => ClosePeriod(ClosePeriod),
        /// Changes a market's tick, lot, size limits or fees.
        100 => AmendMarket(Box<AmendMarket>),
        /// Closes a market permanently.
        101 => DelistMarket(DelistMarket),
        /// Sets or removes the rates of a fee tier.
        102 => SetFeeTier(Box<SetFeeTier>),
        /// Assigns an account to a fee tier.
        103 => AssignFeeTier(Box<AssignFeeTier>),
        /// Suspends a market, or lifts its suspension.
        104 => SuspendMarket(SuspendMarket),
        /// Sets a market's reference price.
        105 => SetReferencePrice(SetReferencePrice),
        /// Sets how a market's auctions end.
        106 => SetAuctionRules(SetAuctionRules),
        /// Sets a market's calendar and schedule, with immediate effect.
        107 => SetTradingHours(Box<SetTradingHours>),
        /// Changes the price, quantity or stop price of an open order.
        108 => AmendOrder(Box<AmendOrder>),
        /// Cancels a session's orders after a timeout, unless the timer is reset first.
        109 => CancelSessionAfter(CancelSessionAfter),
        /// Reports a trade that was agreed elsewhere.
        110 => ReportTrade(Box<ReportTrade>),
        /// Confirms a reported trade.
        111 => ConfirmTrade(ConfirmTrade),
        /// Withdraws or declines a reported trade.
        112 => WithdrawTrade(WithdrawTrade),
        /// Cancels or corrects a settled trade.
        113 => CancelTrade(Box<CancelTrade>),
        /// Receives goods together with their expiry date or price.
        48 => ReceiveGoods(Box<ReceiveGoods>),
        /// Disassembles products of a blocked lot, and releases the parts.
        49 => Salvage(Box<Salvage>),
        /// Changes some fields of an item.
        37 => UpdateItem(Box<UpdateItem>),
        /// Places a purchase order with exact prices.
        81 => PlacePricedOrder(Box<PlacePricedOrder>),
        /// Releases a blocked lot for one work order to which it was issued.
        82 => ReleaseIssuedLot(Box<ReleaseIssuedLot>),
        /// Changes the value of stock.
        83 => RevalueStock(Box<RevalueStock>),
        /// Carries the value of stock over from an earlier feature level.
        84 => CarryOverValue(CarryOverValue),
        /// Sets the time for which ids stay in use.
        115 => SetKeyWindow(SetKeyWindow),
    }
}

record! {
    /// Creates an asset.
    pub struct CreateAsset {
        /// The new asset's id.
        pub asset: AssetId,
        /// The asset's unique code.
        pub code: Code,
        /// Decimal places of a whole unit, 0 to [`CreateAsset::SCALE_MAX`].
        pub scale: u8,
        /// The kind of asset.
        pub kind: AssetKind,
    }
}

impl CreateAsset {
    /// The maximum scale. With more decimal places, a 63-bit amount could hold too few whole units.
    pub const SCALE_MAX: u8 = 12;
}

record! {
    /// Creates an account.
    pub struct CreateAccount {
        /// The new account's id. For an account with a description, zero lets the ledger assign the id.
        pub account: AccountId,
        /// Whether the account is an issuer, which may have a negative balance in any asset. Value enters the ledger
        /// through issuers.
        pub issuer: bool,
        /// Whether the account may receive only the assets that [`SetAccountAsset`] allows.
        pub restricted: bool,
        /// A client-defined value, such as a customer's id in another system.
        pub user_data: u128,
    }
    optional {
        /// The account's name, type and metadata.
        1 => pub description: Option<Box<AccountDescription>>,
    }
}

record! {
    /// Freezes, unfreezes or closes an account.
    pub struct SetAccountState {
        /// The account.
        pub account: AccountId,
        /// The new state. Closing requires every balance to be zero, and is permanent.
        pub state: AccountState,
    }
}

record! {
    /// Sets an account's terms for one asset.
    pub struct SetAccountAsset {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// Whether the account may receive the asset, if the account is restricted.
        pub allowed: bool,
        /// How far the available balance may go below zero. Must not be negative.
        pub credit_limit: Amount,
    }
}

record! {
    /// Creates a market, which opens in the given phase.
    pub struct CreateMarket {
        /// The new market's id.
        pub market: MarketId,
        /// The market's unique symbol.
        pub symbol: Code,
        /// The asset that is traded.
        pub base: AssetId,
        /// The asset in which prices are quoted.
        pub quote: AssetId,
        /// The tick size. Prices are multiples of it.
        pub tick: Price,
        /// The lot size. Quantities are multiples of it. At feature level 1, `tick × lot` must be divisible by
        /// 10^base-scale.
        pub lot: Quantity,
        /// The fee rate of the resting order, as a fraction of the notional.
        pub maker_fee: FeeRate,
        /// The fee rate of the incoming order, as a fraction of the notional. Neither this rate nor the sum of both
        /// rates may be negative.
        pub taker_fee: FeeRate,
        /// The account that collects the fees.
        pub fee_account: AccountId,
        /// The maximum quantity of an order.
        pub quantity_max: Quantity,
        /// The maximum notional (price × quantity) of an order.
        pub notional_max: Amount,
        /// The initial phase.
        pub phase: Phase,
    }
}

record! {
    /// Moves a market to another trading phase.
    pub struct SetMarketPhase {
        /// The market.
        pub market: MarketId,
        /// The new phase.
        pub phase: Phase,
    }
}

record! {
    /// Moves an amount of one asset from the debit to the credit account.
    pub struct Transfer {
        /// The account that pays.
        pub debit: AccountId,
        /// The account that receives.
        pub credit: AccountId,
        /// The asset to transfer.
        pub asset: AssetId,
        /// The amount, at least 1.
        pub amount: Amount,
        /// Whether the transfer is immediate or pending.
        pub mode: TransferMode,
        /// A client-defined value.
        pub user_data: u128,
        /// A client-defined reason code.
        pub code: u32,
    }
}

/// Whether a transfer is immediate or pending.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferMode {
    /// Settles immediately.
    Immediate,
    /// Reserves the amount until the transfer is posted, is voided, or expires.
    Pending {
        /// The time at which the reservation is released. `None` means no expiry.
        expires_at: Option<Timestamp>,
    },
}

impl Encode for TransferMode {
    fn encode<O: Output>(&self, out: &mut O) {
        match self {
            Self::Immediate => out.put(&[0]),
            Self::Pending { expires_at } => {
                out.put(&[1]);
                expires_at.encode(out);
            }
        }
    }
}

impl Decode for TransferMode {
    const BYTES_MIN: usize = 1;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        match u8::decode(input)? {
            0 => Ok(Self::Immediate),
            1 => Ok(Self::Pending { expires_at: Option::decode(input)? }),
            tag => Err(DecodeError::UnknownTag("TransferMode", tag)),
        }
    }
}

record! {
    /// Posts a pending transfer.
    pub struct PostPending {
        /// The pending transfer's id.
        pub transfer: CommandId,
        /// The amount to post, or `None` for the full amount. The rest of the reservation is released.
        pub amount: Option<Amount>,
    }
}

record! {
    /// Voids a pending transfer and releases its reservation.
    pub struct VoidPending {
        /// The pending transfer's id.
        pub transfer: CommandId,
    }
}

record! {
    /// A transfer that reverses an earlier transfer.
    pub struct ReverseTransfer {
        /// The id of the transfer to reverse.
        pub original: CommandId,
        /// The reversing transfer. It is immediate, and goes from the original's credit account to its debit account.
        pub transfer: Transfer,
    }
}

impl Body {
    /// Returns whether this kind of command can be part of a linked chain.
    #[must_use]
    pub const fn is_linkable(&self) -> bool {
        matches!(self, Self::Transfer(_) | Self::PostPending(_) | Self::VoidPending(_) | Self::ReverseTransfer(_))
    }
}

impl Command {
    /// Creates a command that is not linked and has no annotations.
    #[must_use]
    pub const fn new(id: CommandId, body: Body) -> Self {
        Self { id, linked: false, body, annotations: None }
    }

    /// Returns a hash of the whole command. It distinguishes a retry from a different command with the same id.
    #[must_use]
    pub fn fingerprint(&self) -> u64 {
        hash64(&self.to_bytes())
    }
}
