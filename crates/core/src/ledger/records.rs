//! The records of the state's tables, as they are in memory and on disk.

use crate::codec::record;
use crate::command::{NewOrder, PhaseChange, PriceBands, Pricing, Ticket};
use crate::event::{ExecType, Execution};
use crate::types::{
    AccountId, AccountState, Amount, AssetId, AssetKind, CancelReason, Code, CommandId, FeeRate, MarketId, OrderId,
    OrderStatus, Phase, Price, PrincipalId, Quantity, SelfTradePrevention, Sequence, Side, Term, TimeInForce,
    Timestamp,
};

record! {
    /// The singletons of the state.
    pub struct Header {
        /// The last event's number; zero before the first.
        pub sequence: Sequence,
        /// The latest stamp's time.
        pub time: Timestamp,
        /// Which rules apply, see [`rules`](crate::rules).
        pub feature_level: u32,
        /// The last ticket that counted, and the term it counted in.
        pub ticket: Option<TicketInTerm>,
        /// The last event that changed what every plan is calculated from, see
        /// [`FirmPlan`](crate::command::FirmPlan).
        pub planning_changed: Sequence,
        /// Whether rights are asked for.
        pub access_enabled: bool,
    }
}

record! {
    /// A ticket with its leader's term.
    #[derive(Copy)]
    pub struct TicketInTerm {
        /// The term.
        pub term: Term,
        /// The ticket.
        pub ticket: Ticket,
    }
}

record! {
    /// An asset.
    #[derive(Copy)]
    pub struct Asset {
        /// Its id.
        pub id: AssetId,
        /// Its unique code.
        pub code: Code,
        /// Decimal places of a whole unit.
        pub scale: u8,
        /// What it is.
        pub kind: AssetKind,
    }
}

record! {
    /// An account.
    #[derive(Copy)]
    pub struct Account {
        /// Its id.
        pub id: AccountId,
        /// Whether it may be used.
        pub state: AccountState,
        /// May go below zero in every asset.
        pub issuer: bool,
        /// May hold only allowed assets.
        pub restricted: bool,
        /// The client's own number.
        pub user_data: u128,
        /// When its open orders end, unless it calls again before.
        pub cancel_all_at: Option<Timestamp>,
    }
}

record! {
    /// What one account has of one asset.
    #[derive(Copy)]
    pub struct Balance {
        /// The account.
        pub account: AccountId,
        /// The asset.
        pub asset: AssetId,
        /// Settled.
        pub posted: Amount,
        /// Held by open orders and pending transfers; never negative.
        pub reserved: Amount,
        /// How far `posted - reserved` may go below zero.
        pub credit_limit: Amount,
        /// Whether a restricted account may hold the asset.
        pub allowed: bool,
        /// How many postings changed it.
        pub postings: u64,
        /// The event of the last one, from which [`Posting::back`](crate::event::Posting::back) leads to all others.
        pub last_posting: Sequence,
    }
}

impl Balance {
    /// `posted - reserved`: what can be spent, before any credit.
    #[must_use]
    pub fn available(&self) -> Amount {
        Amount(self.posted.0.saturating_sub(self.reserved.0))
    }
}

record! {
    /// A market.
    #[derive(Copy)]
    pub struct Market {
        /// Its id.
        pub id: MarketId,
        /// Its unique symbol.
        pub symbol: Code,
        /// What is traded.
        pub base: AssetId,
        /// What it is traded for.
        pub quote: AssetId,
        /// Prices are multiples of this.
        pub tick: Price,
        /// Quantities are multiples of this.
        pub lot: Quantity,
        /// What the resting side pays.
        pub maker_fee: FeeRate,
        /// What the incoming side pays.
        pub taker_fee: FeeRate,
        /// Where fees go.
        pub fee_account: AccountId,
        /// The largest quantity of one order.
        pub quantity_max: Quantity,
        /// The largest price × quantity of one order.
        pub notional_max: Amount,
        /// The trading phase.
        pub phase: Phase,
        /// The price of the last trade.
        pub last_price: Option<Price>,
        /// How far from the prices of others an order may trade.
        pub bands: PriceBands,
        /// What the market traded at after its last auction; during one that ends, its price.
        pub auction_price: Option<Price>,
        /// When an auction ends that the bands have begun.
        pub reopens_at: Option<Timestamp>,
        /// Whether collected orders still trade at the price of the last auction.
        pub is_uncrossing: bool,
        /// How many changes of its phase are to come.
        pub scheduled: u16,
    }
}

record! {
    /// A change of a market's phase that is to come.
    #[derive(Copy)]
    pub struct ScheduledPhase {
        /// The market.
        pub market: MarketId,
        /// What changes, and when.
        pub change: PhaseChange,
    }
}

record! {
    /// An open order.
    #[derive(Copy)]
    pub struct Order {
        /// Its id: the sequence of its acceptance.
        pub id: OrderId,
        /// The client order id.
        pub client_order_id: CommandId,
        /// Its owner.
        pub account: AccountId,
        /// Its market.
        pub market: MarketId,
        /// Its side.
        pub side: Side,
        /// What bounds its price. An order in the book has a limit.
        pub pricing: Pricing,
        /// How long it stays.
        pub time_in_force: TimeInForce,
        /// When it ends.
        pub expires_at: Option<Timestamp>,
        /// Entered as post-only.
        pub post_only: bool,
        /// What happens before it trades with its own account.
        pub self_trade_prevention: SelfTradePrevention,
        /// Total quantity.
        pub quantity: Quantity,
        /// Filled so far; the rest of `quantity` is open, but for what self-trade prevention took off at feature level 1.
        pub filled: Quantity,
        /// Open now.
        pub open: Quantity,
        /// Price × quantity of its fills, in quote units.
        pub filled_notional: Amount,
        /// Fees of its fills before rounding, in 10⁻⁶ quote units. In a market of fractions (`trading/rounding.rs`) as many
        /// digits follow as the base asset has decimal places: the part of a unit in the exact sum of its fills.
        pub fee_accrued: i128,
        /// Fees paid, in quote units; negative is a rebate.
        pub fee_paid: Amount,
        /// What it holds now: quote units of a buy, base units of a sell.
        pub reserved: Amount,
        /// Its place in the queue of its price: the sequence that gave it the place. Zero while it waits for its stop price.
        pub priority: Sequence,
        /// Who entered it.
        pub entered_by: PrincipalId,
        /// How much of it the book shows at a time; zero shows all.
        pub display: Quantity,
        /// How much of what is open the book does not show.
        pub hidden: Quantity,
        /// The price of its [`Stop::leg`], for which a buy holds too; zero without one.
        pub leg_price: Price,
    }
}

record! {
    /// What an order waits for; it stands in the slot of its order.
    #[derive(Copy)]
    pub struct Stop {
        /// The order.
        pub order: OrderId,
        /// The price of the trade that reaches it; zero while it trails.
        pub price: Price,
        /// The trade that did; zero while there was none.
        pub reached: Sequence,
        /// How far it trails the best price; zero when it does not, or was reached.
        pub trail: Price,
        /// A best price of this order and all older ones that trail on its side, see `trading/trailing.rs`.
        pub peak: u64,
        /// Of an order that stands in the book meanwhile: the price at which it enters anew.
        pub leg: Option<Pricing>,
    }
}

impl Pricing {
    /// The worst price that it allows; none of a budget.
    #[must_use]
    pub const fn limit(self) -> Option<Price> {
        match self {
            Self::Limit(price) | Self::MarketToPrice(price) => Some(price),
            Self::MarketForBudget(_) => None,
        }
    }

    /// The same at another price.
    #[must_use]
    pub const fn at(self, price: Price) -> Self {
        match self {
            Self::MarketToPrice(_) => Self::MarketToPrice(price),
            Self::Limit(_) | Self::MarketForBudget(_) => Self::Limit(price),
        }
    }
}

impl Order {
    /// Whether it waits for its stop price, and stands in no book.
    #[must_use]
    pub const fn waits(&self) -> bool {
        self.priority.0 == 0
    }

    /// Whether it has a stop leg that is not triggered yet: one cancels the other.
    #[must_use]
    pub const fn has_stop_leg(&self) -> bool {
        self.leg_price.0 != 0
    }

    /// The order that this command enters, as of the event that accepts it.
    #[must_use]
    pub fn entered(accepted: Sequence, client_order_id: CommandId, new: &NewOrder) -> Self {
        Self {
            id: OrderId(accepted.0),
            client_order_id,
            account: new.account,
            market: new.market,
            side: new.side,
            pricing: new.pricing,
            time_in_force: new.time_in_force,
            expires_at: new.expires_at.filter(|_| new.time_in_force.has_end()),
            post_only: new.post_only,
            self_trade_prevention: new.self_trade_prevention,
            quantity: new.quantity,
            filled: Quantity(0),
            open: new.quantity,
            filled_notional: Amount(0),
            fee_accrued: 0,
            fee_paid: Amount(0),
            reserved: Amount(0),
            priority: accepted,
            entered_by: PrincipalId(0),
            display: Quantity(0),
            hidden: Quantity(0),
            leg_price: Price(0),
        }
    }

    /// What the book shows of what is open.
    #[must_use]
    pub const fn shown(&self) -> Quantity {
        Quantity(self.open.0 - self.hidden.0)
    }

    /// Takes in what an event did to it, for who knows the order by its events alone: what it holds they do not say.
    pub fn follow(&mut self, execution: &Execution) {
        self.open = execution.open;
        match execution.exec {
            ExecType::Trade { quantity, notional, fee, .. } => {
                self.filled.0 += quantity.0;
                self.filled_notional.0 += notional.0;
                self.fee_paid.0 += fee.0;
            }
            ExecType::Replaced { quantity, price, .. } => {
                self.quantity = quantity;
                self.pricing = self.pricing.at(price);
            }
            ExecType::Triggered => {}
            ExecType::Restated(less) => self.quantity.0 -= less.0,
            ExecType::Cancelled { .. } => {}
        }
    }

    /// Where it stands; `ended` says why, if it ended before all of it was filled.
    #[must_use]
    pub fn status(&self, ended: Option<CancelReason>) -> OrderStatus {
        match (ended, self.open, self.filled) {
            (Some(reason), ..) => reason.status(),
            (None, Quantity(0), _) => OrderStatus::Filled,
            (None, _, Quantity(0)) => OrderStatus::New,
            _ => OrderStatus::PartiallyFilled,
        }
    }
}

record! {
    /// A pending transfer.
    #[derive(Copy)]
    pub struct Pending {
        /// The transfer's id.
        pub id: CommandId,
        /// Gives.
        pub debit: AccountId,
        /// Receives.
        pub credit: AccountId,
        /// What is moved.
        pub asset: AssetId,
        /// How much is reserved.
        pub amount: Amount,
        /// When it ends by itself.
        pub expires_at: Option<Timestamp>,
        /// The client's own number.
        pub user_data: u128,
        /// The client's own reason.
        pub code: u32,
        /// The sequence of the event that reserved it.
        pub sequence: Sequence,
    }
}
