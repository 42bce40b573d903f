//! What the ledger says happened.
//!
//! One command makes one [`Record`] of one or more events, numbered without gaps. Every change of a
//! balance is a [`Posting`] of the event that caused it, with the balance it left, so that the
//! state is a fold over records, and any balance at any past sequence can be read from one posting.

mod access;
mod effects;
mod execution;
mod lots;
mod plan;
mod production;
mod record;
mod reversal;
mod rework;
mod sales;
mod subjects;
mod supply;

use crate::codec::{record, tagged};
use crate::command::{
    AddAuditEntry, CreateAccount, CreateAsset, CreateMarket, DefineBom, DefineItem, DefinePlant, DescribeItem,
    NewOrder, OrderTerm, SetAccountAsset, SetAccountState, SetCalendar, SetMarketPhase, SetMarketSchedule,
    SetPlanLines, SetPriceBands, SetStockPolicy, SetTradingLimits, SetWorkCentre, Transfer,
};
use crate::rejection::Rejection;
use crate::types::{
    AccountId, Amount, AssetId, CancelReason, CommandId, MarketId, OrderId, Price, Quantity, Side, Timestamp,
};

pub use access::{AccessSet, PrincipalSuspended, Right, RoleSet, TokenAdded, TokenRemoved};
pub(crate) use effects::EffectsMark;
pub use effects::{Effects, Outcome};
pub use execution::{ExecType, Execution};
pub use lots::{LotExpired, LotSet};
pub use plan::{
    DeliveredLine, DemandDelivered, OrderPeg, PlanClosed, PlanCreated, PlanFirmed, PurchaseClosed, PurchaseLinked,
    PurchasePlanned, PurchaseReceived,
};
pub use production::{
    LotMove, LotsMoved, MaterialMoved, MaterialsIssued, MaterialsMissing, MaterialsReturned, MissingMaterial,
    OperationReported, ReservationLost, StockMoved, WorkOrderChanged, WorkOrderCompleted, WorkOrderCreated,
    WorkOrderReleased,
};
pub use record::{Event, Origin, Record, RecordHead, RecordView};
pub use reversal::{Reversible, TransferReversed};
pub use rework::{CompletionUndone, MaterialsChanged, WorkOrderReplanned};
pub use sales::CustomerOrderPlaced;
pub use subjects::Subjects;
pub use supply::{PurchaseConfirmed, PurchaseOrdered, PurchaseReturned};

record! {
    /// One signed change of one balance, and what it left.
    #[derive(Copy)]
    pub struct Posting {
        /// Whose balance.
        pub account: AccountId,
        /// Of what.
        pub asset: AssetId,
        /// Change of `posted`. Over the postings of one event these sum to zero per asset.
        pub amount: Amount,
        /// Change of `reserved`.
        pub hold: Amount,
        /// `posted` afterwards.
        pub posted: Amount,
        /// `reserved` afterwards.
        pub reserved: Amount,
        /// Which posting of this balance it is, counted from one.
        pub number: u64,
        /// How many events before this one the posting before it stands: zero when it is of the same event.
        /// The first of a balance leads to the event of number zero, which there is none.
        pub back: u64,
    }
}

tagged! {
    /// What happened. One is moved several times on its way; those that are larger than a [`Trade`] stand
    /// in a box, so that trading does not pay for them.
    pub enum EventBody {
        /// The command was refused; nothing else changed.
        1 => Rejected(Rejection),
        /// An asset was added.
        2 => AssetCreated(CreateAsset),
        /// An account was added.
        3 => AccountCreated(CreateAccount),
        /// An account changed state.
        4 => AccountStateSet(SetAccountState),
        /// An account's terms for an asset changed.
        5 => AccountAssetSet(SetAccountAsset),
        /// A market was added.
        6 => MarketCreated(CreateMarket),
        /// A market changed phase.
        7 => MarketPhaseSet(SetMarketPhase),
        /// The ledger goes by other rules from here on.
        8 => FeatureLevelRaised(FeatureLevelRaised),
        /// A transfer settled, or reserved its amount if it is pending.
        10 => Transferred(Transferred),
        /// A pending transfer settled, whole or in part.
        11 => PendingPosted(PendingPosted),
        /// A pending transfer was voided.
        12 => PendingVoided(PendingEnded),
        /// A pending transfer expired.
        13 => PendingExpired(PendingEnded),
        /// The transfer of this record gave back what another one had moved.
        14 => TransferReversed(Box<TransferReversed>),
        /// An order was accepted; the event's sequence is its order id.
        20 => OrderAccepted(OrderAccepted),
        /// Two orders traded; the event's sequence is the trade id.
        21 => Trade(Trade),
        /// An order's price or quantity changed.
        22 => OrderReplaced(OrderReplaced),
        /// Self-trade prevention took quantity off an order, which stays open.
        23 => OrderReduced(OrderReduced),
        /// An order ended before all of its quantity was filled.
        24 => OrderCancelled(OrderCancelled),
        /// A mass cancel was carried out; the orders' own events stand before it.
        25 => MassCancelled(MassCancelled),
        /// The order that was accepted before has these terms, too.
        26 => OrderTermsSet(Box<OrderTermsSet>),
        /// A waiting order's stop price was reached, and it enters.
        27 => OrderTriggered(Box<OrderTriggered>),
        /// An account's open orders end at a time, or not any more.
        28 => CancelAllSet(CancelAllSet),
        /// An order that shows a part of itself at a time shows the next one.
        29 => OrderDisplayed(Box<OrderDisplayed>),
        /// A market's phase will change at these times.
        110 => MarketScheduleSet(Box<SetMarketSchedule>),
        /// A market's price bands were set.
        111 => PriceBandsSet(SetPriceBands),
        /// Orders that were collected trade at one price, or nobody's met.
        112 => AuctionEnded(AuctionEnded),
        /// The price bands have begun an auction.
        113 => AuctionCalled(AuctionCalled),
        /// An account's trading limits were set.
        114 => TradingLimitsSet(SetTradingLimits),
        /// A plant was defined.
        30 => PlantDefined(DefinePlant),
        /// A plant's calendar was set.
        31 => CalendarSet(SetCalendar),
        /// An item was defined.
        32 => ItemDefined(DefineItem),
        /// A version of a bill of materials was added.
        33 => BomDefined(Box<DefineBom>),
        /// More was said of an item.
        34 => ItemDescribed(Box<DescribeItem>),
        /// It was said how much a plant or a location keeps of an item.
        35 => StockPolicySet(Box<SetStockPolicy>),
        /// It was said how long a work centre works.
        36 => WorkCentreSet(Box<SetWorkCentre>),
        /// Stock was received, issued, adjusted, counted, scrapped or moved.
        40 => StockMoved(Box<StockMoved>),
        /// The event before moved these lots.
        41 => LotsMoved(LotsMoved),
        /// Something was said of a lot.
        42 => LotSet(Box<LotSet>),
        /// The last day of a lot is over.
        43 => LotExpired(Box<LotExpired>),
        /// A work order was added; the event's sequence is its id.
        50 => WorkOrderCreated(Box<WorkOrderCreated>),
        /// A work order's materials were reserved.
        51 => WorkOrderReleased(Box<WorkOrderReleased>),
        /// A work order was started, held, resumed or ended.
        52 => WorkOrderChanged(Box<WorkOrderChanged>),
        /// Materials were issued to a work order.
        53 => MaterialsIssued(Box<MaterialsIssued>),
        /// Material came back from a work order.
        54 => MaterialsReturned(Box<MaterialsReturned>),
        /// Work on an operation was reported.
        55 => OperationReported(Box<OperationReported>),
        /// Products of a work order were completed.
        56 => WorkOrderCompleted(Box<WorkOrderCompleted>),
        /// Goods that a work order held were found gone.
        57 => ReservationLost(Box<ReservationLost>),
        /// The release before was refused for want of these materials.
        58 => MaterialsMissing(Box<MaterialsMissing>),
        /// A work order is for another quantity or has other days.
        59 => WorkOrderReplanned(Box<WorkOrderReplanned>),
        /// A plan was added; the event's sequence is its id.
        60 => PlanCreated(Box<PlanCreated>),
        /// Lines of a plan's demand were set or removed.
        61 => PlanLinesSet(Box<SetPlanLines>),
        /// The events before made orders for a plan.
        62 => PlanFirmed(Box<PlanFirmed>),
        /// A plan was closed.
        63 => PlanClosed(Box<PlanClosed>),
        /// A purchase was planned; the event's sequence is its id.
        64 => PurchasePlanned(Box<PurchasePlanned>),
        /// Goods of a planned purchase came.
        65 => PurchaseReceived(Box<PurchaseReceived>),
        /// A planned purchase was ended.
        66 => PurchaseClosed(Box<PurchaseClosed>),
        /// It was said which order buys a planned purchase.
        67 => PurchaseLinked(Box<PurchaseLinked>),
        /// What the events before took out of a plant uses up demand.
        68 => DemandDelivered(Box<DemandDelivered>),
        /// Somebody has a role from now on, or has it no more.
        70 => RoleSet(Box<RoleSet>),
        /// Somebody was suspended, or let in again.
        71 => PrincipalSuspended(Box<PrincipalSuspended>),
        /// A token was added.
        72 => TokenAdded(Box<TokenAdded>),
        /// A token was ended.
        73 => TokenRemoved(TokenRemoved),
        /// Rights are asked for from now on, or not any more.
        74 => AccessSet(AccessSet),
        /// The command before was refused for want of this right.
        75 => RightMissing(Right),
        /// Somebody did something besides giving commands.
        76 => AuditEntryAdded(Box<AddAuditEntry>),
        /// Units that were reported as completed were not.
        80 => CompletionUndone(Box<CompletionUndone>),
        /// A purchase was ordered of a supplier.
        81 => PurchaseOrdered(Box<PurchaseOrdered>),
        /// The supplier has confirmed a purchase.
        82 => PurchaseConfirmed(Box<PurchaseConfirmed>),
        /// Goods of a purchase went back to the supplier.
        83 => PurchaseReturned(Box<PurchaseReturned>),
        /// A customer has ordered goods; the event's sequence is the order's id, which is a plan.
        84 => CustomerOrderPlaced(Box<CustomerOrderPlaced>),
        /// A work order requires other materials.
        85 => MaterialsChanged(Box<MaterialsChanged>),
    }
}

record! {
    /// The [feature level](crate::rules) was raised.
    #[derive(Copy)]
    pub struct FeatureLevelRaised {
        /// The level until now.
        pub from: u32,
        /// The level from now on.
        pub to: u32,
    }
}

record! {
    /// A transfer settled, or reserved its amount if it is pending.
    pub struct Transferred {
        /// The transfer's id.
        pub id: CommandId,
        /// Its content.
        pub transfer: Transfer,
    }
}

record! {
    /// A pending transfer settled.
    pub struct PendingPosted {
        /// The pending transfer.
        pub transfer: CommandId,
        /// How much of it settled; the rest of the reservation was given back.
        pub amount: Amount,
    }
}

record! {
    /// A pending transfer ended without settling.
    pub struct PendingEnded {
        /// The pending transfer.
        pub transfer: CommandId,
        /// The reservation that was given back.
        pub amount: Amount,
    }
}

record! {
    /// An order was accepted.
    pub struct OrderAccepted {
        /// The client order id.
        pub id: CommandId,
        /// Its content.
        pub order: NewOrder,
    }
}

record! {
    /// An order has further terms.
    pub struct OrderTermsSet {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// The terms.
        pub terms: Vec<OrderTerm>,
    }
}

record! {
    /// A waiting order enters. Its trades follow as events of their own.
    pub struct OrderTriggered {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// Its side.
        pub side: Side,
        /// The worst price that it trades at.
        pub price: Price,
        /// What is open, before any trade.
        pub open: Quantity,
    }
}

record! {
    /// What the book does not show of an order changed. A trade with it changes what is shown alone, and is not followed by this.
    pub struct OrderDisplayed {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// What the book shows of it.
        pub shown: Quantity,
        /// What is open of it in all.
        pub open: Quantity,
        /// Whether it stands behind the others of its price now.
        pub queued: bool,
    }
}

record! {
    /// Two orders traded. The trade settles in this event's postings.
    pub struct Trade {
        /// Where.
        pub market: MarketId,
        /// The maker's price.
        pub price: Price,
        /// How much of the base asset.
        pub quantity: Quantity,
        /// Price × quantity, in quote units.
        pub notional: Amount,
        /// The incoming order's side.
        pub taker_side: Side,
        /// The resting order.
        pub maker: OrderId,
        /// Its account.
        pub maker_account: AccountId,
        /// The incoming order.
        pub taker: OrderId,
        /// Its account.
        pub taker_account: AccountId,
        /// What the maker paid, in quote units; negative is a rebate.
        pub maker_fee: Amount,
        /// What the taker paid, in quote units.
        pub taker_fee: Amount,
        /// What the maker still has open.
        pub maker_open: Quantity,
        /// What the taker still has open.
        pub taker_open: Quantity,
    }
}

record! {
    /// An order's price or quantity changed. Trades of the new price follow as events of their own.
    pub struct OrderReplaced {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// Its side.
        pub side: Side,
        /// Its total quantity now.
        pub quantity: Quantity,
        /// Its limit price now.
        pub price: Price,
        /// What is open now, before any trade.
        pub open: Quantity,
        /// Whether it kept its place in the queue.
        pub priority_kept: bool,
    }
}

record! {
    /// Self-trade prevention took quantity off an order.
    pub struct OrderReduced {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// How much was taken off.
        pub reduced: Quantity,
        /// What is open now.
        pub open: Quantity,
    }
}

record! {
    /// An order ended before all of its quantity was filled. What it is then, its reason says.
    pub struct OrderCancelled {
        /// The order.
        pub order: OrderId,
        /// Its account.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// The quantity that was open.
        pub open: Quantity,
        /// Why.
        pub reason: CancelReason,
    }
}

record! {
    /// An account's open orders end at a time, unless it is set anew before.
    pub struct CancelAllSet {
        /// Whose orders.
        pub account: AccountId,
        /// When; `None` when they do not end so.
        pub at: Option<Timestamp>,
    }
}

record! {
    /// An auction has found its price. Its trades follow.
    pub struct AuctionEnded {
        /// The market.
        pub market: MarketId,
        /// The price of all its trades; `None` when nobody's orders met.
        pub price: Option<Price>,
        /// What can trade at it.
        pub quantity: Quantity,
    }
}

record! {
    /// An order would have traded outside of the price bands: the market collects orders for a while.
    pub struct AuctionCalled {
        /// The market.
        pub market: MarketId,
        /// When it goes on, unless its phase is set before.
        pub until: Timestamp,
    }
}

record! {
    /// A mass cancel was carried out.
    pub struct MassCancelled {
        /// Whose orders.
        pub account: AccountId,
        /// Of which market; of all when `None`.
        pub market: Option<MarketId>,
        /// Of which side; of both when `None`.
        pub side: Option<Side>,
        /// How many orders it cancelled.
        pub count: u32,
    }
}

// Trading makes these by the million: a variant that is larger than a trade belongs in a box.
const _: () = assert!(size_of::<EventBody>() <= size_of::<Trade>(), "an event is as large as a trade");
