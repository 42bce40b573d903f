//! Feature levels: which rules replicas go by, and since which level each rule is.
//!
//! An entry of the log that was applied by an old rule has to give the old result when it is replayed. So the state
//! carries its level, and the log says when it is raised ([`Proposal::level`](crate::command::Proposal::level)). A rule
//! that changed is a [`Rule`], asked for where it matters; when no cluster is below its level any more, the variant is
//! removed, and the compiler names the places where the old rule stood.

use crate::codec::{Decode as _, Reader};
use crate::command::{Body, BuyPurchase, CreateMarket, NewOrder, SetMarketPhase};
use crate::event::{Effects, EventBody, FeatureLevelRaised};
use crate::ledger::Ledger;
use crate::ledger::records::Header;
use crate::state::{RecordKey, Table};
use crate::types::{Phase, Sequence, Stamp, TimeInForce};

/// The rules of the first release.
pub const LEVEL_FIRST: u32 = 1;

/// The newest level that this version knows: new clusters begin with it.
pub const LEVEL_NEWEST: u32 = 2;

/// The level from which on proposals say who gave their commands.
pub const CALLERS_SINCE: u32 = 2;

/// A rule that the first release did not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Rule {
    /// What self-trade prevention takes off an order is taken off its total quantity, too: who replaces the order by
    /// that quantity does not get it back.
    ReducedInTotal,
    /// An order that is replaced down to what was filled is filled (FIX 4.3, appendix D13); it was cancelled.
    ReplacedToFilled,
    /// A market order that bought what its budget pays for is filled; it was cancelled, as not filled.
    BudgetSpent,
    /// A market trades also where price × quantity can be a fraction of a quote unit (`trading/rounding.rs`).
    Fractions,
    /// What leaves a plant uses up the demand of its firmed plans.
    DemandUsedUp,
    /// Demand may be due on a day on which the plant does not work.
    DueOnDayOff,
    /// Goods that a count, an adjustment or scrap finds gone are booked, though somebody holds them.
    GoneThoughHeld,
    /// A release brings what the order's location lacks from the other locations of its plant.
    BroughtToOrder,
    /// A refused release says what is missing.
    MissingTold,
    /// An order that may be issued more than it requires may also make more than it is for.
    MoreThanOrdered,
}

impl Rule {
    /// The level that brought it.
    const fn since(self) -> u32 {
        match self {
            Self::ReducedInTotal
            | Self::ReplacedToFilled
            | Self::BudgetSpent
            | Self::Fractions
            | Self::DemandUsedUp
            | Self::DueOnDayOff
            | Self::GoneThoughHeld
            | Self::BroughtToOrder
            | Self::MissingTold
            | Self::MoreThanOrdered => 2,
        }
    }
}

impl Body {
    /// The level that brought the command. Nodes that do not know it could not read the log any more: one of a later level
    /// than the state's must not get there.
    #[must_use]
    pub const fn since(&self) -> u32 {
        match self {
            Self::SetRole(_)
            | Self::SuspendPrincipal(_)
            | Self::AddToken(_)
            | Self::RemoveToken(_)
            | Self::SetAccess(_)
            | Self::AddAuditEntry(_)
            | Self::ReverseTransfer(_)
            | Self::EnterOrder(_)
            | Self::CancelAllAfter(_)
            | Self::SetMarketSchedule(_)
            | Self::SetPriceBands(_)
            | Self::SetTradingLimits(_)
            | Self::CreateMarket(CreateMarket { phase: Phase::Auction, .. })
            | Self::SetMarketPhase(SetMarketPhase { phase: Phase::Auction, .. })
            | Self::NewOrder(NewOrder { time_in_force: TimeInForce::Day | TimeInForce::GoodForAuction, .. })
            | Self::BuyPurchase(BuyPurchase {
                order: NewOrder { time_in_force: TimeInForce::Day | TimeInForce::GoodForAuction, .. },
                ..
            })
            | Self::SetLot(_)
            | Self::DescribeItem(_)
            | Self::SetStockPolicy(_)
            | Self::SetWorkCentre(_)
            | Self::Disassemble(_)
            | Self::ChangeMaterials(_)
            | Self::ReplanWorkOrder(_)
            | Self::UndoCompletion(_)
            | Self::PlacePurchaseOrder(_)
            | Self::ConfirmPurchase(_)
            | Self::ReturnPurchase(_)
            | Self::PlaceCustomerOrder(_) => 2,
            _ => LEVEL_FIRST,
        }
    }
}

impl Ledger {
    /// Goes by other rules from here on, and says so. One without a history had none.
    pub(crate) fn raise_level(&mut self, to: u32, stamp: Stamp, effects: &mut Effects) {
        let from = std::mem::replace(&mut self.header.feature_level, to);
        if self.sequence() > Sequence(0) {
            self.begin_record(stamp, None, effects);
            self.emit(EventBody::FeatureLevelRaised(FeatureLevelRaised { from, to }), effects);
        }
    }

    /// Whether this state goes by a rule.
    pub(crate) fn has(&self, rule: Rule) -> bool {
        self.header.feature_level >= rule.since()
    }
}

/// The level of a stored state, from its records. It is asked for first: a later version may have stored
/// what this one cannot read.
pub fn stored_level<'a>(mut records: impl Iterator<Item = (RecordKey, &'a [u8])>) -> Option<u32> {
    let (_, bytes) = records.find(|(key, _)| key.table == Table::Header)?;
    let header = Header::decode(&mut Reader::new(bytes.get(1..)?)).ok()?;
    Some(header.feature_level)
}
