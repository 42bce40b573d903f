//! What a client can ask of the ledger.
//!
//! A command that cannot be valid in any state (a zero id, an amount below one) is not built at
//! all: the service's conversion checks the shape. What depends on the state is the ledger's to
//! refuse, as a [`Rejection`](crate::Rejection).

mod access;
mod lots;
mod master_data;
mod orders;
mod plan;
mod production;
mod proposal;
mod rework;
mod sales;
mod supply;
mod terms;

use crate::codec::{Decode, DecodeError, Encode, Input, Output, numbered, record, tagged};
use crate::digest::hash64;
use crate::types::{
    AccountId, AccountState, Amount, AssetId, AssetKind, Code, CommandId, FeeRate, MarketId, Phase, Price, Quantity,
    Timestamp,
};

pub use access::{AddAuditEntry, AddToken, CallerRun, RemoveToken, SetAccess, SetRole, SuspendPrincipal};
pub use lots::{LotChange, SetLot};
pub use master_data::{
    Capacity, Conversion, DayCapacity, DescribeItem, PolicyKey, PriceBreak, SetStockPolicy, SetWorkCentre, StockPolicy,
    Substitute, Supplier, Units, WorkCentreKey,
};
pub use orders::{
    CancelAllAfter, CancelOrder, EnterOrder, MassCancel, NewOrder, OrderRef, OrderTerm, OrderTerms, Pricing,
    ReplaceOrder,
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
pub use proposal::{Proposal, Ticket, append_callers};
pub use rework::{ChangeMaterials, Disassemble, MaterialChange, ReplanWorkOrder, Substitution, UndoCompletion};
pub use sales::PlaceCustomerOrder;
pub use supply::{ConfirmPurchase, PlacePurchaseOrder, PurchaseOrderLine, ReturnPurchase};
pub use terms::{PhaseChange, PriceBands, SetMarketSchedule, SetPriceBands, SetTradingLimits, TradingLimits};

record! {
    /// One command with its idempotency key.
    pub struct Command {
        /// Unique within its scope for ever; see [`Command::key`].
        pub id: CommandId,
        /// Chained to the next command of the same batch: the chain is applied whole or not at all.
        /// Only transfers, posts, voids and reversals can be chained.
        pub linked: bool,
        /// What is asked.
        pub body: Body,
    }
}

tagged! {
    /// What a command asks.
    pub enum Body {
        /// Adds an asset.
        1 => CreateAsset(CreateAsset),
        /// Adds an account.
        2 => CreateAccount(CreateAccount),
        /// Freezes, unfreezes or closes an account.
        3 => SetAccountState(SetAccountState),
        /// Allows an account an asset, and sets how far it may go below zero in it.
        4 => SetAccountAsset(SetAccountAsset),
        /// Adds a market.
        5 => CreateMarket(CreateMarket),
        /// Moves a market to another trading phase.
        6 => SetMarketPhase(SetMarketPhase),
        /// Moves an amount between two accounts, at once or pending.
        10 => Transfer(Transfer),
        /// Settles a pending transfer, whole or in part.
        11 => PostPending(PostPending),
        /// Gives a pending transfer's reservation back.
        12 => VoidPending(VoidPending),
        /// Gives back what a transfer has moved, whole or in part.
        13 => ReverseTransfer(Box<ReverseTransfer>),
        /// Enters an order (FIX NewOrderSingle).
        20 => NewOrder(NewOrder),
        /// Changes price or quantity of an open order (FIX OrderCancelReplaceRequest).
        21 => ReplaceOrder(ReplaceOrder),
        /// Cancels an open order (FIX OrderCancelRequest).
        22 => CancelOrder(CancelOrder),
        /// Cancels open orders of an account (FIX OrderMassCancelRequest).
        23 => MassCancel(MassCancel),
        /// Enters an order that buys a planned purchase.
        24 => BuyPurchase(BuyPurchase),
        /// Enters an order with further terms.
        25 => EnterOrder(Box<EnterOrder>),
        /// Cancels an account's open orders after a time, unless this comes again before.
        26 => CancelAllAfter(CancelAllAfter),
        /// Sets when a market's phase changes by itself.
        27 => SetMarketSchedule(Box<SetMarketSchedule>),
        /// Sets how far the price of a market may go at once.
        28 => SetPriceBands(SetPriceBands),
        /// Sets how much of an asset an account may trade at most.
        29 => SetTradingLimits(SetTradingLimits),
        /// Defines a plant.
        30 => DefinePlant(DefinePlant),
        /// Sets the days on which a plant works.
        31 => SetCalendar(SetCalendar),
        /// Defines how an asset is planned.
        32 => DefineItem(DefineItem),
        /// Adds a version of a bill of materials.
        33 => DefineBom(DefineBom),
        /// Says more of an item.
        34 => DescribeItem(Box<DescribeItem>),
        /// Says how much a plant or a location keeps of an item.
        35 => SetStockPolicy(Box<SetStockPolicy>),
        /// Says how long a work centre works.
        36 => SetWorkCentre(Box<SetWorkCentre>),
        /// Takes goods in.
        40 => ReceiveStock(ReceiveStock),
        /// Gives goods out.
        41 => IssueStock(IssueStock),
        /// Books a known difference.
        42 => AdjustStock(AdjustStock),
        /// Books the difference to what was counted.
        43 => CountStock(CountStock),
        /// Throws goods away.
        44 => ScrapStock(ScrapStock),
        /// Moves goods between locations.
        45 => MoveStock(MoveStock),
        /// Says something of a lot.
        46 => SetLot(SetLot),
        /// Takes products apart.
        47 => Disassemble(Box<Disassemble>),
        /// Adds a work order.
        50 => CreateWorkOrder(CreateWorkOrder),
        /// Reserves a work order's materials.
        51 => ReleaseWorkOrder(ReleaseWorkOrder),
        /// Starts, holds, resumes or ends a work order.
        52 => SetWorkOrder(SetWorkOrder),
        /// Issues materials to a work order.
        53 => IssueMaterials(IssueMaterials),
        /// Takes materials of a work order back.
        54 => ReturnMaterials(ReturnMaterials),
        /// Reports work on an operation.
        55 => ReportOperation(ReportOperation),
        /// Completes products of a work order.
        56 => CompleteWorkOrder(CompleteWorkOrder),
        /// Changes how much a work order is for, and its days.
        57 => ReplanWorkOrder(ReplanWorkOrder),
        /// Takes back what was reported as completed.
        58 => UndoCompletion(UndoCompletion),
        /// Changes what a work order requires.
        59 => ChangeMaterials(ChangeMaterials),
        /// Adds a production plan.
        60 => CreatePlan(CreatePlan),
        /// Sets and removes lines of a plan's demand.
        61 => SetPlanLines(SetPlanLines),
        /// Makes planned orders of what was calculated for a plan.
        62 => FirmPlan(FirmPlan),
        /// Ends a plan.
        63 => ClosePlan(ClosePlan),
        /// Says that goods of a planned purchase came.
        64 => ReceivePurchase(ReceivePurchase),
        /// Ends a planned purchase.
        65 => ClosePurchase(ClosePurchase),
        /// Says which order buys a planned purchase.
        66 => LinkPurchase(LinkPurchase),
        /// Orders goods of a supplier.
        67 => PlacePurchaseOrder(PlacePurchaseOrder),
        /// Says what a supplier has confirmed.
        68 => ConfirmPurchase(ConfirmPurchase),
        /// Gives goods back to a supplier.
        69 => ReturnPurchase(ReturnPurchase),
        /// Gives somebody a role, or takes it away.
        70 => SetRole(Box<SetRole>),
        /// Suspends somebody, or lets them in again.
        71 => SuspendPrincipal(Box<SuspendPrincipal>),
        /// Adds a token for somebody.
        72 => AddToken(Box<AddToken>),
        /// Ends a token.
        73 => RemoveToken(RemoveToken),
        /// Says whether rights are asked for.
        74 => SetAccess(SetAccess),
        /// Tells the audit trail what somebody did besides giving commands.
        75 => AddAuditEntry(Box<AddAuditEntry>),
        /// A customer orders goods.
        80 => PlaceCustomerOrder(PlaceCustomerOrder),
    }
}

record! {
    /// Adds an asset.
    pub struct CreateAsset {
        /// The new asset's id.
        pub asset: AssetId,
        /// Its unique code.
        pub code: Code,
        /// Decimal places of a whole unit, 0 to [`CreateAsset::SCALE_MAX`].
        pub scale: u8,
        /// What it is.
        pub kind: AssetKind,
    }
}

impl CreateAsset {
    /// More decimal places would leave no room for whole units in 63 bits.
    pub const SCALE_MAX: u8 = 12;
}

record! {
    /// Adds an account.
    pub struct CreateAccount {
        /// The new account's id.
        pub account: AccountId,
        /// May go below zero in every asset: where value enters the books.
        pub issuer: bool,
        /// May hold only assets that [`SetAccountAsset`] allows.
        pub restricted: bool,
        /// A number of the client's own, such as a customer's in another system.
        pub user_data: u128,
    }
}

record! {
    /// Freezes, unfreezes or closes an account.
    pub struct SetAccountState {
        /// The account.
        pub account: AccountId,
        /// Its new state. Closing needs every balance at zero; a closed account stays closed.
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
        /// Whether a restricted account may hold it.
        pub allowed: bool,
        /// How far below zero its available balance may go; zero or more.
        pub credit_limit: Amount,
    }
}

record! {
    /// Adds a market, which opens in the phase it names.
    pub struct CreateMarket {
        /// The new market's id.
        pub market: MarketId,
        /// Its unique symbol.
        pub symbol: Code,
        /// What is traded.
        pub base: AssetId,
        /// What it is traded for.
        pub quote: AssetId,
        /// Prices are multiples of this.
        pub tick: Price,
        /// Quantities are multiples of this. `tick × lot` divides by 10^base-scale.
        pub lot: Quantity,
        /// What the resting side of a trade pays, of the notional.
        pub maker_fee: FeeRate,
        /// What the incoming side of a trade pays, of the notional; with the maker's never below zero.
        pub taker_fee: FeeRate,
        /// The account that fees go to.
        pub fee_account: AccountId,
        /// The largest quantity of one order.
        pub quantity_max: Quantity,
        /// The largest price × quantity of one order.
        pub notional_max: Amount,
        /// The phase it opens in.
        pub phase: Phase,
    }
}

record! {
    /// Moves a market to another trading phase.
    pub struct SetMarketPhase {
        /// The market.
        pub market: MarketId,
        /// Its new phase.
        pub phase: Phase,
    }
}

record! {
    /// Moves an amount of one asset from the debit to the credit account.
    pub struct Transfer {
        /// Gives.
        pub debit: AccountId,
        /// Receives.
        pub credit: AccountId,
        /// What is moved.
        pub asset: AssetId,
        /// How much, at least 1.
        pub amount: Amount,
        /// Whether it settles at once.
        pub mode: TransferMode,
        /// A number of the client's own.
        pub user_data: u128,
        /// A reason of the client's own.
        pub code: u32,
    }
}

/// Whether a transfer settles at once or waits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TransferMode {
    /// Settles at once.
    Immediate,
    /// Reserves the amount until it is posted, voided, or expires.
    Pending {
        /// Gives the reservation back at this time; never, when `None`.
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
    /// Settles a pending transfer.
    pub struct PostPending {
        /// The pending transfer's id.
        pub transfer: CommandId,
        /// How much of it; all of it when `None`. The rest of the reservation is given back.
        pub amount: Option<Amount>,
    }
}

record! {
    /// Gives a pending transfer's reservation back.
    pub struct VoidPending {
        /// The pending transfer's id.
        pub transfer: CommandId,
    }
}

record! {
    /// A transfer that gives back what another one has moved.
    pub struct ReverseTransfer {
        /// The id of that other transfer.
        pub original: CommandId,
        /// The way back, at once: from who received to who gave.
        pub transfer: Transfer,
    }
}

numbered! {
    /// Which commands share a space of ids.
    pub enum Scope {
        /// Assets, accounts, markets and their terms; who may do what.
        Admin = 1,
        /// Transfers, posts and voids.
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
        /// The space of ids.
        pub scope: Scope,
        /// The account, in [`Scope::Trading`]; otherwise zero.
        pub account: AccountId,
        /// The client's id.
        pub id: CommandId,
    }
}

impl Command {
    /// The key that makes this command take effect once, however often it is sent.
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
            | Body::AddAuditEntry(_) => (Scope::Admin, AccountId(0)),
            Body::Transfer(_) | Body::PostPending(_) | Body::VoidPending(_) | Body::ReverseTransfer(_) => {
                (Scope::Transfer, AccountId(0))
            }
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
            | Body::PlaceCustomerOrder(_) => (Scope::Production, AccountId(0)),
        };
        CommandKey { scope, account, id: self.id }
    }

    /// A digest of the whole content: tells a command sent again from another one under its id.
    #[must_use]
    pub fn fingerprint(&self) -> u64 {
        hash64(&self.to_bytes())
    }
}
