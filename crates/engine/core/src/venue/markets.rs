//! Markets: creation, phase checks and notional calculation.

use std::collections::BTreeSet;

use super::Venue;
use super::amend::{Listing, Steps};
use super::book::Book;
use super::control::MarketControl;
use super::fee_classes::FeeClasses;
use super::fees::check_rates;
use super::hooks::VenueHooks;
use super::records::{Market, Order};
use super::stops::Stops;
use crate::base::slots::Keyed;
use crate::base::{Context, LedgerOf, TermsKey};
use crate::codec::record;
use crate::command::{CreateAsset, CreateMarket, FeeSchedule, PriceBands, UnitFees};
use crate::event::EventBody;
use crate::figures::Figure;
use crate::rejection::Rejection;
use crate::rules::Rule;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, MarketId, OrderId, Phase, Price, Quantity, Sequence, Side};

record! {
    /// The price of a reported trade.
    #[derive(Copy)]
    pub struct ReportedPrice {
        /// The first trade in its chain of corrections.
        pub original: Sequence,
        /// The price.
        pub price: Price,
    }
}

/// A market in memory.
#[derive(Debug)]
pub struct MarketEntry {
    /// The record.
    pub market: Market,
    /// The base asset's slot.
    pub base: Slot,
    /// The quote asset's slot.
    pub quote: Slot,
    /// The fee account's slot.
    pub fee_account: Slot,
    /// The divisor that converts price × quantity to quote units: 10^(base scale + `price_decimals`).
    pub base_unit: u64,
    /// See [`CreateMarket::price_decimals`].
    pub price_decimals: u8,
    /// The fees per unit of new orders whose account has no tier.
    pub unit_fees: UnitFees,
    /// The minimum notional of an order, or zero.
    pub notional_min: Amount,
    /// The newest reported trades that stand, oldest first. They mark positions if the market has no reference price.
    pub(super) reported: Vec<ReportedPrice>,
    /// Whether price × quantity can be a fraction of a quote unit. See [`rounding`](super::rounding).
    pub fractions: bool,
    /// The resting orders.
    pub book: Book,
    /// The stop orders that are waiting for a trade.
    pub stops: Stops,
    /// The orders in the book that end with the auction.
    pub for_auction: BTreeSet<OrderId>,
    /// The fee rates of the open orders.
    pub fees: FeeClasses,
    /// Whether the market is being amended or is delisted.
    pub listing: Listing,
    /// The state of the market's auctions, reference prices, calendar and suspension.
    pub control: MarketControl,
}

impl Keyed for MarketEntry {
    type Key = MarketId;

    fn key(&self) -> MarketId {
        self.market.id
    }
}

impl MarketEntry {
    /// Returns the number of smallest units in one whole unit of the base asset.
    pub fn whole_base_unit(&self) -> u64 {
        self.base_unit / 10_u64.pow(self.price_decimals.into())
    }

    /// Returns the fees of new orders whose account has no tier.
    #[inline]
    pub fn schedule(&self) -> FeeSchedule {
        FeeSchedule { rates: self.market.rates(), unit_fees: self.unit_fees }
    }

    /// Returns price × quantity in quote units for a valid price and quantity, or `None` if it does not fit in 63 bits.
    /// The result is exact if `tick × lot` is divisible by the base unit, and rounded up otherwise.
    pub fn notional(&self, price: Price, quantity: Quantity) -> Option<i64> {
        let product = u128::from(price.0).checked_mul(u128::from(quantity.0))?;
        if self.fractions {
            return self.rounded_up(product);
        }
        match u64::try_from(product) {
            // Fast path: 64-bit division is several times faster.
            Ok(small) => i64::try_from(small / self.base_unit).ok(),
            Err(_) => i64::try_from(product / u128::from(self.base_unit)).ok(),
        }
    }

    /// Returns the slot of the asset that an order on this side pays or delivers.
    pub fn given(&self, side: Side) -> Slot {
        match side {
            Side::Buy => self.quote,
            Side::Sell => self.base,
        }
    }

    /// Returns the id of the asset that an order on this side receives.
    pub fn received_asset(&self, side: Side) -> AssetId {
        match side {
            Side::Buy => self.market.base,
            Side::Sell => self.market.quote,
        }
    }

    /// Rejects an order that is not valid in the current phase. `waits` is whether the order is a stop order that waits
    /// outside the book. Such an order does not take part in an auction.
    #[inline]
    pub(super) fn check_phase(&self, order: &Order, waits: bool) -> Result<(), Rejection> {
        let is_for_auction = order.time_in_force.is_for_auction();
        let fits = match self.collects() {
            true => (order.rests() || waits) && self.auction_admits(order.time_in_force),
            false => !is_for_auction,
        };
        if fits && !(is_for_auction && waits) { Ok(()) } else { Err(Rejection::OrderNotForPhase) }
    }

    #[inline]
    fn check_open(&self) -> Result<(), Rejection> {
        match (self.market.phase, self.listing) {
            (Phase::Continuous | Phase::Auction, Listing::Listed) => Ok(()),
            _ => Err(self.reason_not_open()),
        }
    }

    #[cold]
    fn reason_not_open(&self) -> Rejection {
        match self.check_not_suspended() {
            _ if self.listing == Listing::Delisted => Rejection::MarketDelisted,
            Err(suspended) => suspended,
            Ok(()) if self.market.phase == Phase::Closed => Rejection::MarketClosed,
            Ok(()) => Rejection::MarketHalted,
        }
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    pub(crate) fn create_market(&mut self, new: &CreateMarket, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let new = CreateMarket { market: self.venue.markets.id_or_unused(new.market.0, MarketId), ..*new };
        self.check_price_decimals([new.base, new.quote], new.price_decimals, cx)?;
        let slot = self.add_market(Market {
            id: new.market,
            symbol: new.symbol,
            base: new.base,
            quote: new.quote,
            tick: new.tick,
            lot: new.lot,
            maker_fee: new.maker_fee,
            taker_fee: new.taker_fee,
            fee_account: new.fee_account,
            quantity_max: new.quantity_max,
            notional_max: new.notional_max,
            phase: new.phase,
            last_price: None,
            bands: PriceBands::default(),
            auction_price: None,
            reopens_at: None,
            is_uncrossing: false,
            scheduled: 0,
        })?;
        self.touch(Table::Market, slot);
        if new.price_decimals > 0 {
            self.venue.set_price_decimals(slot, new.price_decimals);
            self.store_term(TermsKey::PriceDecimals(new.market), Some(new.price_decimals));
        }
        self.emit(EventBody::MarketCreated(new), cx);
        Ok(())
    }

    /// Returns the price decimals beyond which a price, or a price per smallest base unit, has more places than an asset
    /// can have.
    pub(super) fn price_decimals_max(&self, assets: [AssetId; 2]) -> u8 {
        let scale = assets.into_iter().filter_map(|id| self.asset(id)).map(|asset| asset.scale).max();
        CreateAsset::SCALE_MAX - scale.unwrap_or_default()
    }

    fn check_price_decimals(&self, assets: [AssetId; 2], decimals: u8, cx: &Context<'_>) -> Result<(), Rejection> {
        let most = self.price_decimals_max(assets);
        if decimals <= most {
            return Ok(());
        }
        Err(cx.explain(Rejection::PriceDecimalsAboveMax, [Figure::MaximumCount(most.into())]))
    }

    /// Returns the decimal places that a market's prices have beyond those of its quote asset.
    #[must_use]
    pub fn price_decimals(&self, market: MarketId) -> u8 {
        self.venue.markets.find(market).map_or(0, |entry| entry.price_decimals)
    }

    /// Returns the number by which a market's price × quantity is divided to give quote units.
    #[must_use]
    pub fn notional_divisor(&self, market: MarketId) -> Option<u64> {
        Some(self.venue.markets.find(market)?.base_unit)
    }

    /// Returns the fees per unit of a market's new orders, unless their account has a tier.
    #[must_use]
    pub fn unit_fees(&self, market: MarketId) -> UnitFees {
        self.venue.markets.find(market).map(|entry| entry.unit_fees).unwrap_or_default()
    }

    /// Returns the minimum notional of a market's orders, or zero if it has none.
    #[must_use]
    pub fn notional_min(&self, market: MarketId) -> Amount {
        self.venue.markets.find(market).map(|entry| entry.notional_min).unwrap_or_default()
    }

    /// Validates a market and adds it with an empty book.
    pub(super) fn add_market(&mut self, market: Market) -> Result<Slot, Rejection> {
        if self.venue.markets.slot(market.id).is_some() || self.market_by_symbol(market.symbol).is_some() {
            return Err(Rejection::MarketExists);
        }
        let base = self.books.known_asset(market.base)?;
        let quote = self.books.known_asset(market.quote)?;
        if base == quote {
            return Err(Rejection::SameAsset);
        }
        let base_unit = 10_u64.pow(u32::from(self.books.assets()[base].scale));
        let steps = Steps { tick: market.tick, lot: market.lot };
        let fractions = steps.give_fractions(base_unit);
        if !steps.are_positive() || (fractions && !self.has(Rule::Fractions)) {
            return Err(Rejection::TickLotInexact);
        }
        check_rates(market.rates())?;
        let fee_account = self.active_account(market.fee_account)?;
        self.check_allowed(fee_account, market.quote)?;
        if self.books.balance_max(market.fee_account, market.quote).is_some() {
            return Err(Rejection::BalanceAboveMax);
        }
        let (book, symbol) = (Book::new(self.venue.markets.seed()), market.symbol);
        let paid = (market.fee_account, market.quote);
        let entry = MarketEntry {
            market,
            base,
            quote,
            fee_account,
            base_unit,
            price_decimals: 0,
            unit_fees: UnitFees::default(),
            notional_min: Amount(0),
            reported: Vec::new(),
            fractions,
            book,
            stops: Stops::default(),
            for_auction: BTreeSet::new(),
            fees: FeeClasses::new(market.rates()),
            listing: Listing::Listed,
            control: MarketControl::default(),
        };
        let slot = self.venue.markets.push(entry);
        self.venue.market_symbols.insert(symbol, slot);
        self.venue.fees_paid.insert(paid);
        self.venue.positions.add_market(base, slot);
        Ok(slot)
    }

    /// Returns a market's resting orders: bids and then asks, each in matching order.
    pub fn market_orders(&self, market: MarketId) -> impl Iterator<Item = &Order> {
        let book = self.book(market).into_iter();
        book.flat_map(|book| book.orders(Side::Buy).chain(book.orders(Side::Sell)))
    }

    /// Returns all open orders of a market: bids and then asks, each in matching order. The waiting stop orders follow,
    /// oldest first.
    pub fn market_open_orders(&self, market: MarketId) -> impl Iterator<Item = &Order> {
        let with_stop = self.venue.markets.find(market).into_iter().flat_map(|entry| entry.stops.slots());
        let waiting = with_stop.map(|slot| &self.venue.orders.entries[slot].order).filter(|order| order.waits());
        self.market_orders(market).chain(waiting)
    }

    /// Returns the number of a market's open orders, including waiting stop orders.
    #[must_use]
    pub fn market_order_count(&self, market: MarketId) -> usize {
        let resting = self.book(market).map_or(0, |book| book.order_count(Side::Buy) + book.order_count(Side::Sell));
        resting + self.venue.markets.find(market).map_or(0, |entry| entry.stops.outside_book())
    }
}

impl Venue {
    /// Rejects a new price for an order or a trade, if its sender does not know the market's decimal places.
    #[inline]
    pub(super) fn check_price_is_understood(
        &self,
        market: Slot,
        price: Option<Price>,
        cx: &Context<'_>,
    ) -> Result<(), Rejection> {
        let is_misread = cx.is_coarse && price.is_some() && self.markets[market].price_decimals > 0;
        if is_misread { Err(Rejection::FinePrices) } else { Ok(()) }
    }

    /// Gives the prices of a market that was just added further decimal places, which must have been checked.
    pub(super) fn set_price_decimals(&mut self, market: Slot, decimals: u8) {
        let entry = &mut self.markets[market];
        entry.price_decimals = decimals;
        entry.base_unit *= 10_u64.pow(decimals.into());
        entry.fractions = Steps { tick: entry.market.tick, lot: entry.market.lot }.give_fractions(entry.base_unit);
    }

    /// Returns the slot of a market that accepts orders.
    pub(super) fn open_market(&self, id: MarketId) -> Result<Slot, Rejection> {
        let slot = self.markets.slot(id).ok_or(Rejection::UnknownMarket)?;
        self.markets[slot].check_open()?;
        Ok(slot)
    }

    /// Returns whether the account collects a market's fees in `asset`, or in any asset if `asset` is `None`.
    pub(crate) fn collects_fees(&self, account: AccountId, asset: Option<AssetId>) -> bool {
        let (first, last) = asset.map_or((AssetId(0), AssetId(u32::MAX)), |asset| (asset, asset));
        self.fees_paid.range((account, first)..=(account, last)).next().is_some()
    }
}
