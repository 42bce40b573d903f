//! The ledger's basic types: identifiers, amounts, prices, time and log positions.
//!
//! All numbers are integers in the smallest unit of what they count. There is no floating point.

mod access;
mod accounting;
mod compact_text;
mod production;
pub mod quantities;
mod text;
mod value;

use crate::codec::{Decode, DecodeError, Encode, Input, Output, newtype, numbered, record};

pub use access::{AuditAct, Over, PrefixId, PrincipalId, PrincipalName, Role};
pub use accounting::{AccountName, AccountType, Memo, Metadata, MetadataEntry, TextKey};
pub use production::{
    Attrition, BomVersion, Day, LotRule, OverIssue, PlanId, PlanLineId, PlanState, PlantId, PurchaseId, Source,
    StockMoveKind, WorkOrderChange, WorkOrderId, WorkOrderState,
};
pub use text::{Line, LongText, Text, UnitName};
pub use value::{ExactPrice, StockCause, ValueAccount, ValueStage};

newtype! {
    /// An account id, chosen by the client that creates the account or assigned by the ledger. Never zero.
    pub struct AccountId(u64);
}
newtype! {
    /// An asset id, chosen by the client that creates the asset. Never zero.
    pub struct AssetId(u32);
}
newtype! {
    /// A market id, chosen by the client that creates the market. Never zero.
    pub struct MarketId(u32);
}
newtype! {
    /// A 128-bit command id, chosen by the client as the idempotency key (see
    /// [`CommandKey`](crate::command::CommandKey)). It is also the transfer id of a transfer, and the client order id
    /// of an order (FIX tag 11). Never zero.
    pub struct CommandId(u128);
}
newtype! {
    /// The sequence number of an event: 1, 2, 3 … without gaps, and the same on every node.
    pub struct Sequence(u64);
}
newtype! {
    /// An order id (FIX tag 37): the [`Sequence`] of the event that accepted the order.
    pub struct OrderId(u64);
}
newtype! {
    /// A signed amount of one asset in its smallest unit.
    pub struct Amount(i64);
}
newtype! {
    /// A non-negative quantity of an asset, such as a market's base asset or a stock item, in its smallest unit.
    pub struct Quantity(u64);
}
newtype! {
    /// A price: the number of smallest units of the quote asset for one *whole* unit of the base asset (10^scale of its
    /// smallest units). See [`notional`].
    pub struct Price(u64);
}
newtype! {
    /// Nanoseconds since the Unix epoch.
    pub struct Timestamp(u64);
}
newtype! {
    /// A Raft log index.
    pub struct LogIndex(u64);
}
newtype! {
    /// A Raft term.
    pub struct Term(u64);
}
newtype! {
    /// A fee rate in hundredths of a basis point (10⁻⁶ of the notional); negative is a rebate.
    pub struct FeeRate(i32);
}
newtype! {
    /// A number that a client chooses to group the orders that one cancel-on-disconnect timer covers. As the id of a
    /// timer, zero covers all of the account's orders.
    pub struct SessionId(u64);
}
newtype! {
    /// The id of a lease, which is unique within an account. Never zero.
    pub struct LeaseId(u64);
}

newtype! {
    /// The random id of a gateway's connection, which can own a gateway session. Never zero.
    pub struct OwnerId(u64);
}

impl LeaseId {
    /// The lowest id that a node assigns. Clients choose lower ids.
    const ANONYMOUS_MIN: u64 = 1 << 63;
    /// The bit that marks an assigned id as derived from a client id.
    const OF_CLIENT: u64 = 1 << 62;

    /// Returns the id that a node assigns to a connection whose client has not chosen one.
    #[must_use]
    #[inline]
    pub const fn anonymous(random: u64) -> Self {
        Self((random & !Self::OF_CLIENT) | Self::ANONYMOUS_MIN)
    }

    /// Returns the id that a node assigns to every connection of one client.
    #[must_use]
    #[inline]
    pub const fn of_client(hash: u64) -> Self {
        Self(hash | Self::OF_CLIENT | Self::ANONYMOUS_MIN)
    }

    /// Returns whether this id is from [`Self::of_client`].
    #[must_use]
    #[inline]
    pub const fn is_of_client(self) -> bool {
        self.is_anonymous() && self.0 & Self::OF_CLIENT != 0
    }

    /// Returns whether a node assigned this id. A client cannot name such a lease.
    #[must_use]
    #[inline]
    pub const fn is_anonymous(self) -> bool {
        self.0 >= Self::ANONYMOUS_MIN
    }
}

impl Sequence {
    /// Returns the sequence `count` events later.
    #[must_use]
    #[inline]
    pub const fn plus(self, count: u64) -> Self {
        Self(self.0 + count)
    }
}

impl FeeRate {
    /// The denominator of a fee rate: this value equals 100%.
    pub const UNIT: i64 = 1_000_000;
}

record! {
    /// The log position and leader time at which a command is applied. Stamps are the ledger's only source of time.
    /// Time never runs backwards: if a stamp's time is earlier than the ledger's current time, the ledger uses its
    /// current time instead.
    #[derive(Copy)]
    pub struct Stamp {
        /// The term of the log entry.
        pub term: Term,
        /// The index of the log entry.
        pub index: LogIndex,
        /// Cluster time when the leader proposed the entry.
        pub time: Timestamp,
    }
}

/// A short name of printable ASCII without spaces, padded with zero bytes: an asset's code ("USD"),
/// a market's symbol ("AAPL/USD").
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Code([u8; Code::LEN_MAX]);

impl Code {
    /// The maximum length in bytes.
    pub const LEN_MAX: usize = 24;

    /// A sentinel that sorts before every code.
    pub const FIRST: Self = Self([0; Self::LEN_MAX]);
    /// A sentinel that sorts after every code.
    pub const LAST: Self = Self([0xff; Self::LEN_MAX]);

    /// Returns the bytes as 64-bit words, for hashing.
    #[inline]
    pub fn words(self) -> [u64; Self::LEN_MAX / 8] {
        let mut words = [0; Self::LEN_MAX / 8];
        for (word, bytes) in words.iter_mut().zip(self.0.as_chunks().0) {
            *word = u64::from_le_bytes(*bytes);
        }
        words
    }

    /// Generates the lot number for goods received without one: `L` followed by the event's sequence.
    #[inline]
    pub fn numbered(sequence: Sequence) -> Self {
        Self::new(&format!("L{sequence}")).expect("a sequence has at most 20 digits")
    }

    /// Creates a code. Returns `None` if the text is empty, too long, or not printable ASCII without spaces.
    #[must_use]
    #[inline]
    pub fn new(text: &str) -> Option<Self> {
        let legal = !text.is_empty() && text.len() <= Self::LEN_MAX && text.bytes().all(|b| b.is_ascii_graphic());
        legal.then(|| {
            let mut bytes = [0; Self::LEN_MAX];
            bytes[..text.len()].copy_from_slice(text.as_bytes());
            Self(bytes)
        })
    }

    /// Returns the text.
    #[must_use]
    #[inline]
    pub fn as_str(&self) -> &str {
        let len = self.0.iter().position(|&b| b == 0).unwrap_or(Self::LEN_MAX);
        std::str::from_utf8(&self.0[..len]).unwrap_or_default()
    }
}

impl Ord for Code {
    /// Compares the bytes as big-endian numbers, because the indexes of lots would otherwise call `memcmp` at each step.
    #[inline]
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        let numbers = |code: &Self| {
            let [first, second, third] = code.words().map(u64::swap_bytes);
            (first, second, third)
        };
        numbers(self).cmp(&numbers(other))
    }
}

impl PartialOrd for Code {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl std::fmt::Debug for Code {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:?}", self.as_str())
    }
}

impl std::fmt::Display for Code {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(self.as_str())
    }
}

impl Encode for Code {
    fn encode<O: Output>(&self, out: &mut O) {
        self.0.encode(out);
    }
}

impl Decode for Code {
    const BYTES_MIN: usize = Self::LEN_MAX;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let bytes = <[u8; Self::LEN_MAX]>::decode(input)?;
        let len = bytes.iter().position(|&b| b == 0).unwrap_or(Self::LEN_MAX);
        let (text, padding) = bytes.split_at(len);
        let text = std::str::from_utf8(text).map_err(|_| DecodeError::UnknownTag("Code", bytes[0]))?;
        match Self::new(text) {
            Some(code) if padding.iter().all(|&b| b == 0) => Ok(code),
            _ => Err(DecodeError::UnknownTag("Code", bytes[0])),
        }
    }
}

numbered! {
    /// The kind of an asset. It is informational and does not affect accounting.
    pub enum AssetKind {
        /// Money.
        Currency = 1,
        /// A share, a bond or a contract.
        Security = 2,
        /// An input to production.
        Material = 3,
        /// An output of production.
        Product = 4,
    }
}

numbered! {
    /// Whether an account may be used.
    pub enum AccountState {
        /// In use.
        Active = 1,
        /// The account cannot receive, send or reserve anything. Existing reservations can be released.
        Frozen = 2,
        /// Permanently closed, with every balance at zero.
        Closed = 3,
        /// Like `Frozen`, but transfers and transactions can credit the account.
        DebitsFrozen = 4,
        /// Like `Frozen`, but transfers and transactions can debit the account.
        CreditsFrozen = 5,
    }
}

numbered! {
    /// The side of an order (FIX tag 54).
    pub enum Side {
        /// Buys base for quote.
        Buy = 1,
        /// Sells base for quote.
        Sell = 2,
    }
}

impl Side {
    /// Returns the opposite side.
    #[must_use]
    #[inline]
    pub const fn opposite(self) -> Self {
        match self {
            Self::Buy => Self::Sell,
            Self::Sell => Self::Buy,
        }
    }
}

numbered! {
    /// How long an order stays in force (FIX tag 59).
    pub enum TimeInForce {
        /// Good till cancel.
        GoodTillCancel = 1,
        /// Good till date: until the order's expiry time.
        GoodTillDate = 2,
        /// Immediate or cancel: any quantity that does not trade on entry is cancelled.
        ImmediateOrCancel = 3,
        /// Fill or kill: trades in full on entry, or not at all.
        FillOrKill = 4,
        /// Day: until the market's scheduled close.
        Day = 5,
        /// Good for auction: trades in the current auction, and ends with it (FIX 59=B).
        GoodForAuction = 6,
        /// Like `GoodForAuction`, but only in the opening auction (FIX 59=2).
        AtTheOpen = 7,
        /// Like `GoodForAuction`, but only in the closing auction (FIX 59=7).
        AtTheClose = 8,
    }
}

impl TimeInForce {
    /// Returns whether such an order has an expiry time.
    #[inline]
    pub const fn has_end(self) -> bool {
        matches!(self, Self::GoodTillDate | Self::Day)
    }

    /// Returns whether such an order is valid only for the current auction.
    #[must_use]
    #[inline]
    pub const fn is_for_auction(self) -> bool {
        matches!(self, Self::GoodForAuction | Self::AtTheOpen | Self::AtTheClose)
    }
}

numbered! {
    /// The place of an auction in the trading day.
    pub enum AuctionKind {
        /// The auction that precedes continuous trading.
        Opening = 1,
        /// The auction that ends with the close.
        Closing = 2,
    }
}

numbered! {
    /// The action to take when an order would trade with another order of the same account (FIX tag 2964).
    pub enum SelfTradePrevention {
        /// The remainder of the incoming order is cancelled.
        CancelNewest = 1,
        /// The resting order is cancelled, and the incoming order continues matching.
        CancelOldest = 2,
        /// Both are cancelled.
        CancelBoth = 3,
        /// Both orders are reduced by the smaller open quantity. The remainder of the larger order stays active.
        Decrement = 4,
    }
}

numbered! {
    /// The trading phase of a market (FIX tag 340, TradSesStatus).
    pub enum Phase {
        /// Orders match on arrival.
        Continuous = 1,
        /// No orders are accepted or matched. Cancels are still accepted.
        Halted = 2,
        /// Like `Halted`, but closed for the day.
        Closed = 3,
        /// Orders are collected without matching. They trade at a single price when the market next opens or closes.
        Auction = 4,
    }
}

numbered! {
    /// Why an order ended before all of its quantity was filled.
    pub enum CancelReason {
        /// The owner cancelled the order.
        Requested = 1,
        /// A mass cancel included the order.
        MassCancel = 2,
        /// There was no more liquidity for an immediate-or-cancel or market order, a triggered fill-or-kill order could
        /// not be filled, or a good-for-auction order's auction ended.
        NotFilled = 3,
        /// Self-trade prevention.
        SelfTrade = 4,
        /// The order's time in force ended.
        Expired = 5,
        /// The account was frozen.
        AccountFrozen = 6,
        /// The order reached the maximum number of matches per command, so the remainder was cancelled.
        MatchLimit = 7,
        /// The order spent its budget.
        BudgetSpent = 8,
        /// The order's budget does not cover one lot.
        BudgetTooSmall = 9,
        /// A total that the order contributes to would have overflowed. This can happen when a stop order is triggered,
        /// or when a sell trades in an auction.
        OutOfRange = 10,
        /// The account's cancel-all timer expired.
        NotCalledAgain = 11,
        /// The order would have traded outside the market's price bands.
        PriceBand = 12,
        /// The order does not fit the market's new tick or lot size.
        MarketAmended = 13,
        /// The market was delisted.
        MarketDelisted = 14,
        /// The order's next trade would have exceeded its account's position limit.
        PositionLimit = 16,
        /// The goods that the order had reserved were written off, or their lot expired or was quarantined.
        GoodsGone = 20,
        /// The principal that entered the order was suspended.
        PrincipalSuspended = 21,
        /// The order was a quote, and its account's quote protection was triggered.
        QuoteProtection = 22,
    }
}

impl CancelReason {
    /// Returns the final status of an order that ended for this reason.
    #[must_use]
    #[inline]
    pub const fn status(self) -> OrderStatus {
        match self {
            Self::Expired => OrderStatus::Expired,
            Self::BudgetSpent => OrderStatus::Filled,
            Self::Requested
            | Self::MassCancel
            | Self::NotFilled
            | Self::SelfTrade
            | Self::AccountFrozen
            | Self::MarketAmended
            | Self::MarketDelisted
            | Self::PositionLimit
            | Self::MatchLimit
            | Self::BudgetTooSmall
            | Self::OutOfRange
            | Self::NotCalledAgain
            | Self::PriceBand
            | Self::GoodsGone
            | Self::PrincipalSuspended
            | Self::QuoteProtection => OrderStatus::Cancelled,
        }
    }
}

numbered! {
    /// The state of an order (FIX tag 39).
    pub enum OrderStatus {
        /// Open, nothing filled.
        New = 1,
        /// Open and partially filled.
        PartiallyFilled = 2,
        /// Fully filled, or the budget is spent.
        Filled = 3,
        /// Ended before it was fully filled.
        Cancelled = 4,
        /// Ended by its time in force.
        Expired = 5,
        /// Never accepted.
        Rejected = 6,
    }
}

/// Returns `price × quantity` in quote units, or `None` if the result is not exact or does not fit in 63 bits.
///
/// The result is exact for every valid price and quantity of a market whose `tick × lot` is divisible by
/// `10^base_scale`.
#[must_use]
#[inline]
pub fn notional(price: Price, quantity: Quantity, base_scale: u8) -> Option<Amount> {
    let unit = 10_u128.checked_pow(u32::from(base_scale))?;
    let product = u128::from(price.0).checked_mul(u128::from(quantity.0))?;
    if product % unit != 0 {
        return None;
    }
    i64::try_from(product / unit).ok().map(Amount)
}

numbered! {
    /// The cause of a market's current phase.
    pub enum PhaseSetter {
        /// The market's hours.
        Schedule = 1,
        /// An operator's command.
        Operator = 2,
        /// An order that would have traded outside the price bands.
        PriceBand = 3,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_short_printable_ascii() {
        assert_eq!(Code::new("AAPL/USD").map(|code| code.to_string()), Some("AAPL/USD".to_owned()));
        for bad in ["", "with space", "ümlaut", "a-code-of-25-bytes-in-all"] {
            assert_eq!(Code::new(bad), None, "{bad:?}");
        }
    }

    #[test]
    fn notional_is_exact_or_none() {
        assert_eq!(notional(Price(18_723), Quantity(100), 0), Some(Amount(1_872_300)));
        assert_eq!(notional(Price(250), Quantity(40), 2), Some(Amount(100)));
        assert_eq!(notional(Price(250), Quantity(1), 2), None, "2.5 units");
        assert_eq!(notional(Price(u64::MAX), Quantity(u64::MAX), 0), None, "overflow");
        assert_eq!(notional(Price(1), Quantity(1), u8::MAX), None, "invalid scale");
    }
}
