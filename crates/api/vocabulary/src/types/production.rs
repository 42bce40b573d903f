//! Production and inventory types.

use crate::codec::{Decode, DecodeError, Encode, Input, Output, newtype, numbered};

use super::{Quantity, Timestamp};

newtype! {
    /// A plant id, chosen by the client that defines the plant. Never zero.
    pub struct PlantId(u32);
}
newtype! {
    /// The version number of a product's bill of materials, chosen by the client that defines it.
    pub struct BomVersion(u32);
}
newtype! {
    /// A work order id: the [`Sequence`](super::Sequence) of the event that created the order.
    pub struct WorkOrderId(u64);
}
newtype! {
    /// A production plan id: the [`Sequence`](super::Sequence) of the event that created the plan.
    pub struct PlanId(u64);
}
newtype! {
    /// The number of a demand line within a plan, chosen by the client. Among lines with the same due date, lower
    /// numbers are served first.
    pub struct PlanLineId(u32);
}
newtype! {
    /// A planned purchase id: the [`Sequence`](super::Sequence) of the event that planned the purchase.
    pub struct PurchaseId(u64);
}
newtype! {
    /// A calendar date, as days since 1970-01-01. It has no time zone, so each plant decides when its day starts. Lot
    /// expiry and accounting periods use UTC days.
    pub struct Day(i32);
}
newtype! {
    /// The loss of a component during production, in millionths of the required quantity.
    pub struct Attrition(u32);
}

impl Attrition {
    /// The denominator. An attrition of this value doubles the requirement.
    pub const UNIT: u32 = 1_000_000;
}

const DAY_NANOSECONDS: u64 = 24 * 60 * 60 * 1_000_000_000;

impl Day {
    /// Returns the day of the week, where 0 is Monday. 1970-01-01 was a Thursday.
    #[must_use]
    #[inline]
    pub const fn weekday(self) -> u32 {
        (self.0.rem_euclid(7) as u32 + 3) % 7
    }

    /// Returns the UTC day that contains `time`.
    #[must_use]
    #[inline]
    pub const fn of(time: Timestamp) -> Self {
        // 2^64 nanoseconds are 213,503 days.
        Self((time.0 / DAY_NANOSECONDS) as i32)
    }

    /// Returns the end of the day in UTC, which is the first instant of the next day. Saturates to the range of
    /// `Timestamp`.
    #[must_use]
    #[inline]
    pub const fn end(self) -> Timestamp {
        let next = self.0 as i64 + 1;
        Timestamp(if next < 0 { 0 } else { next.unsigned_abs().saturating_mul(DAY_NANOSECONDS) })
    }
}

numbered! {
    /// Where an item comes from.
    pub enum Source {
        /// The item is made by work orders, according to its bill of materials.
        Make = 1,
        /// The item is bought.
        Buy = 2,
    }
}

/// A lot-sizing rule: how much to order to cover a requirement.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LotRule {
    /// Exactly the required quantity.
    #[default]
    LotForLot,
    /// A whole number of lots of this size.
    Fixed(Quantity),
    /// The required quantity, raised to `minimum` and rounded up to a multiple.
    Multiple {
        /// The minimum order quantity.
        minimum: Quantity,
        /// The order multiple, at least 1.
        multiple: Quantity,
    },
}

impl Encode for LotRule {
    fn encode<O: Output>(&self, out: &mut O) {
        match self {
            Self::LotForLot => out.put(&[1]),
            Self::Fixed(quantity) => {
                out.put(&[2]);
                quantity.encode(out);
            }
            Self::Multiple { minimum, multiple } => {
                out.put(&[3]);
                minimum.encode(out);
                multiple.encode(out);
            }
        }
    }
}

impl Decode for LotRule {
    const BYTES_MIN: usize = 1;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        match u8::decode(input)? {
            1 => Ok(Self::LotForLot),
            2 => Ok(Self::Fixed(Quantity::decode(input)?)),
            3 => Ok(Self::Multiple { minimum: Quantity::decode(input)?, multiple: Quantity::decode(input)? }),
            tag => Err(DecodeError::UnknownTag("LotRule", tag)),
        }
    }
}

numbered! {
    /// The state of a production plan. Closed plans are removed from the state.
    pub enum PlanState {
        /// The plan's demand counts only in calculations that name this plan as their draft, not in other plans'
        /// calculations.
        Draft = 1,
        /// Orders were created for the plan. Its demand counts in every calculation for its plant, including other
        /// plans' calculations.
        Firmed = 2,
    }
}

numbered! {
    /// The kind of a stock movement.
    pub enum StockMoveKind {
        /// Goods were received.
        Receipt = 1,
        /// Goods were issued.
        Issue = 2,
        /// A known difference was posted, with a reason.
        Adjustment = 3,
        /// Stock was counted, and the difference was posted.
        Count = 4,
        /// Goods were scrapped.
        Scrap = 5,
        /// Goods were moved between locations.
        Move = 6,
        /// Goods were returned to their supplier.
        Return = 7,
        /// A product was issued for disassembly, or a part was recovered from it.
        Disassembly = 8,
        /// An earlier movement was cancelled.
        Cancellation = 9,
    }
}

numbered! {
    /// What happens when more is issued to a work order than it requires.
    pub enum OverIssue {
        /// The issue is rejected.
        Refuse = 1,
        /// The issue is applied, and its event reports the excess. Such an order may also produce more than its
        /// quantity.
        Warn = 2,
    }
}

numbered! {
    /// The state of a work order.
    pub enum WorkOrderState {
        /// Created, with nothing reserved.
        Planned = 1,
        /// The materials are reserved.
        Released = 2,
        /// Materials were issued, operations reported, or products completed.
        InProgress = 3,
        /// Nothing is left to make. Materials can still be returned.
        Completed = 4,
        /// Ended after work had started. Nothing is reserved.
        Closed = 5,
        /// Ended before completion. Nothing is reserved.
        Cancelled = 6,
    }
}

numbered! {
    /// An explicit change to a work order's state.
    pub enum WorkOrderChange {
        /// Starts the order. Reporting work also starts it.
        Start = 1,
        /// Puts the order on hold and keeps its reservations. An order on hold can only be resumed, closed or
        /// cancelled.
        Hold = 2,
        /// Resumes the order.
        Resume = 3,
        /// Closes an order that is in progress or completed, with the quantity made so far, and releases its
        /// reservations.
        Close = 4,
        /// Cancels the order before completion, and releases its reservations.
        Cancel = 5,
    }
}

impl StockMoveKind {
    /// Returns whether this kind of movement records a loss, rather than requesting goods.
    #[inline]
    pub const fn is_write_off(self) -> bool {
        matches!(self, Self::Adjustment | Self::Count | Self::Scrap)
    }
}

impl StockMoveKind {
    /// Returns whether this kind of movement is allowed for blocked lots.
    #[inline]
    pub const fn is_for_blocked(self) -> bool {
        self.is_write_off() || matches!(self, Self::Move | Self::Return | Self::Disassembly)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_week_begins_on_monday() {
        assert_eq!(Day(0).weekday(), 3, "1970-01-01 was a Thursday");
        assert_eq!(Day(15_512).weekday(), 3, "2012-06-21 was a Thursday");
        assert_eq!([4, 5, 10, 11, -1].map(|day| Day(day).weekday()), [0, 1, 6, 0, 2]);
    }

    #[test]
    fn a_day_ends_where_the_next_begins() {
        let ends = [i32::MIN, -1, 0, 15_512, i32::MAX].map(|day| Day(day).end().0);
        assert_eq!([Timestamp(0), Day(7).end(), Timestamp(Day(7).end().0 - 1)].map(Day::of), [0, 8, 7].map(Day));
        assert_eq!(ends, [0, 0, 86_400_000_000_000, 1_340_323_200_000_000_000, u64::MAX]);
    }

    #[test]
    fn lot_rule_round_trips() {
        let (minimum, multiple) = (Quantity(7), Quantity(5));
        for rule in [LotRule::LotForLot, LotRule::Fixed(Quantity(9)), LotRule::Multiple { minimum, multiple }] {
            assert_eq!(LotRule::from_bytes(&rule.to_bytes()), Ok(rule));
        }
        assert_eq!(LotRule::from_bytes(&[4]), Err(DecodeError::UnknownTag("LotRule", 4)));
    }
}
