//! The changes that commands make to positions. Each carries all that it needs of the ledger, so that the
//! [view](super::position_view) can apply it later, on another thread.

use super::average_cost::{Deal, FinePrice, Position, value};
use super::market_positions::MarketChange;
use super::opening::{Holding, Opening};
use super::undo::UndoneEvent;
use crate::types::Sequence;

/// The changes that the view has not applied yet, in order.
#[derive(Debug, Default)]
pub struct PositionChanges {
    pub(super) of_assets: Vec<AssetChange>,
    pub(super) of_markets: Vec<MarketChange>,
    /// The index of the first change of an asset that may still be rolled back.
    provisional_from: Option<usize>,
}

/// A change of a position by asset.
#[derive(Debug)]
pub struct AssetChange {
    /// The balance before the change.
    pub before: Holding,
    pub opening: Opening,
    /// The asset's decimal places.
    pub scale: u8,
    /// The event that makes the change.
    pub at: Sequence,
    pub step: AssetStep,
}

/// The cause of an [`AssetChange`]. A movement without a mark counts at the position's average price.
#[derive(Debug)]
pub enum AssetStep {
    Trade(Deal),
    Transfer {
        quantity: i128,
        mark: Option<FinePrice>,
    },
    /// A transfer that undoes another movement.
    Reversal {
        change: i64,
        undone: Option<UndoneEvent>,
        mark: Option<FinePrice>,
    },
    Revision(Box<TradeRevision>),
    /// The gain and the fee of a trade in another currency. Its quantity follows as a transfer at the same mark.
    CrossTrade {
        /// The trade in the asset's currency. Its price is not used.
        deal: Box<Deal>,
        mark: FinePrice,
    },
    /// A revision of a trade from before the asset's first price, which changes the opening quantity by this much.
    OpeningQuantity(i64),
}

/// The cancellation or the correction of a trade.
#[derive(Debug)]
pub struct TradeRevision {
    pub old: Deal,
    pub new: Option<Deal>,
    /// The trade's first event.
    pub original: Sequence,
}

impl PositionChanges {
    /// Returns the number of changes.
    #[must_use]
    pub fn len(&self) -> usize {
        self.of_assets.len() + self.of_markets.len()
    }

    /// Returns whether there are no changes.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    #[inline]
    pub(super) fn push_of_asset(&mut self, change: AssetChange, is_provisional: bool) {
        if is_provisional {
            self.provisional_from.get_or_insert(self.of_assets.len());
        }
        self.of_assets.push(change);
    }

    #[inline]
    pub(super) fn push_of_market(&mut self, change: MarketChange) {
        self.of_markets.push(change);
    }

    /// Makes the provisional changes final.
    #[inline]
    pub(super) fn commit(&mut self) {
        self.provisional_from = None;
    }

    /// Discards the provisional changes.
    pub(super) fn roll_back(&mut self) {
        if let Some(first) = self.provisional_from.take() {
            self.of_assets.truncate(first);
        }
    }
}

impl AssetChange {
    /// Returns the position of the balance, if it has not changed since the asset's first price.
    pub fn opening_position(&self) -> Position {
        self.opening.position(self.before, self.whole_unit())
    }

    #[inline]
    pub fn apply_to(&self, position: &mut Position) {
        if !self.opening.has_started(position) {
            *position = self.opening_position();
        }
        let held = self.before.quantity.into();
        match &self.step {
            AssetStep::Trade(deal) => position.apply(held, *deal, self.at),
            AssetStep::Transfer { quantity, mark } => self.transfer(position, *quantity, *mark),
            AssetStep::Reversal { change, undone, mark } => self.reverse(position, *change, *undone, *mark),
            AssetStep::Revision(it) => position.revise(held, it.old, it.new, it.original, self.at),
            AssetStep::CrossTrade { deal, mark } => {
                let transfer = self.deal_at(deal.quantity, *mark);
                position.proceeds = position.proceeds.saturating_add(deal.proceeds.saturating_sub(transfer.proceeds));
                position.fees = position.fees.saturating_add(deal.fee);
            }
            AssetStep::OpeningQuantity(change) => {
                position.revise_opening_quantity(held, *change, self.opening.price, self.whole_unit(), self.at);
            }
        }
    }

    fn transfer(&self, position: &mut Position, quantity: i128, mark: Option<FinePrice>) {
        let price = mark.unwrap_or(position.average.price);
        position.apply(self.before.quantity.into(), self.deal_at(quantity, price), self.at);
        position.transferred_at = self.at;
        position.transfer_price = price;
    }

    /// A position keeps the mark of only its last transfer. The reversal of any other counts at the current mark, and makes
    /// the cost an estimate.
    fn reverse(&self, position: &mut Position, change: i64, undone: Option<UndoneEvent>, mark: Option<FinePrice>) {
        let Some(undone) = undone.filter(|it| it.sequence == position.transferred_at) else {
            self.transfer(position, change.into(), mark);
            position.average.is_estimate = true;
            return;
        };
        let standing = -i128::from(change.signum()) * i128::from(undone.standing);
        let old = self.deal_at(standing, position.transfer_price);
        let new =
            Some(self.deal_at(standing + i128::from(change), position.transfer_price)).filter(|it| it.quantity != 0);
        position.revise(self.before.quantity.into(), old, new, undone.sequence, self.at);
    }

    /// Returns a transfer of a quantity into the balance.
    fn deal_at(&self, quantity: i128, price: FinePrice) -> Deal {
        Deal { quantity, price, proceeds: value(-quantity, price, self.whole_unit()), fee: 0 }
    }

    fn whole_unit(&self) -> u64 {
        10_u64.pow(self.scale.into())
    }
}
