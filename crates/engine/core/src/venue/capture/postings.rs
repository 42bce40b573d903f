//! The amounts that a trade moves, and their postings.

use std::collections::BTreeMap;

use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::event::{Posting, TradeTerms};
use crate::rejection::Rejection;
use crate::table::Slot;
use crate::types::{AccountId, Amount, AssetId, Price, Quantity, Side};
use crate::venue::hooks::VenueHooks;
use crate::venue::{MarketEntry, Venue};

/// The amounts that one side of a trade gives and receives, including its fee.
#[derive(Debug, Clone, Copy)]
pub struct Part {
    pub account: AccountId,
    pub given: AssetId,
    pub gives: i64,
    pub received: AssetId,
    pub receives: i64,
}

/// A change to a balance that has not been posted yet.
#[derive(Debug, Clone, Copy)]
pub struct Movement {
    pub owner: Slot,
    pub asset: Slot,
    pub amount: i64,
    pub hold: i64,
}

/// The movements of a trade: what the seller gives, what the buyer gives, what the buyer receives, what the seller
/// receives, and the fees.
pub type Movements = [Movement; 5];

/// Returns price × quantity in quote units, rounded up. Unlike an order's terms, these need not fit the tick and lot.
pub fn notional(market: &MarketEntry, price: Price, quantity: Quantity) -> Result<Amount, Rejection> {
    let rounded = (u128::from(price.0) * u128::from(quantity.0)).div_ceil(market.base_unit.into());
    let notional = i64::try_from(rounded).ok().filter(|notional| *notional > 0 && i64::try_from(quantity.0).is_ok());
    notional.map(Amount).ok_or(Rejection::Overflow)
}

impl<P: BooksHooks<Venue = Venue>> LedgerOf<P> {
    /// Returns one side's part in a trade whose range has been checked.
    pub(super) fn part(&self, terms: &TradeTerms, side: Side) -> Part {
        let market = self.market(terms.market).expect("markets are never removed");
        let (base, quote, quantity) = (market.base, market.quote, terms.quantity.0.cast_signed());
        match side {
            Side::Buy => {
                let gives = terms.notional.0 + terms.fees.buyer.0;
                Part { account: terms.buyer, given: quote, gives, received: base, receives: quantity }
            }
            Side::Sell => {
                let receives = terms.notional.0 - terms.fees.seller.0;
                Part { account: terms.seller, given: base, gives: quantity, received: quote, receives }
            }
        }
    }

    /// Returns the movements that settle a trade whose range has been checked. They release no reservation.
    pub(super) fn movements(&self, terms: &TradeTerms) -> Movements {
        let market = self.venue.markets.find(terms.market).expect("markets are never removed");
        let [buy, sell] = [Side::Buy, Side::Sell].map(|side| self.part(terms, side));
        let [buyer, seller] =
            [buy, sell].map(|it| self.books.accounts().slot(it.account).expect("accounts are never removed"));
        [
            (seller, market.base, -sell.gives),
            (buyer, market.quote, -buy.gives),
            (buyer, market.base, buy.receives),
            (seller, market.quote, sell.receives),
            (market.fee_account, market.quote, terms.fees.buyer.0 + terms.fees.seller.0),
        ]
        .map(|(owner, asset, amount)| Movement { owner, asset, amount, hold: 0 })
    }

    /// Returns the amounts that settle a trade as postings, debits first.
    pub(crate) fn postings_of(&self, terms: &TradeTerms) -> [Posting; 5] {
        let mut movements = self.movements(terms);
        movements.sort_by_key(|movement| movement.amount >= 0);
        let [hold, posted, reserved] = [Amount(0); 3];
        movements.map(|Movement { owner, asset, amount, .. }| {
            let (account, asset) = (self.books.accounts()[owner].account.id, self.books.assets()[asset].id);
            Posting { account, asset, amount: Amount(amount), hold, posted, reserved, number: 0, back: 0 }
        })
    }
}

impl<P: VenueHooks> LedgerOf<P> {
    /// Applies the net effect of movements to positions, as transfers. `traded` is the base asset, if the accounts'
    /// positions already include its movements.
    pub(super) fn position_movements(&mut self, movements: &[Movement], traded: Option<Slot>) {
        let mut net = BTreeMap::new();
        for movement in
            movements.iter().filter(|it| Some(it.asset) != traded && self.venue.positions.is_valued(it.asset))
        {
            *net.entry((movement.owner, movement.asset)).or_insert(0) += i128::from(movement.amount);
        }
        for ((owner, asset), amount) in net.into_iter().filter(|(_, amount)| *amount != 0) {
            let balance = self.balance_slot(owner, asset);
            self.transfer_position(balance, amount);
        }
    }

    /// Posts movements that the positions already include. Debits go first, because lot tracking and the overflow bounds
    /// on balances both rely on that order.
    pub(super) fn post_movements(&mut self, mut movements: Movements, cx: &mut Context<'_>) {
        movements.sort_by_key(|movement| movement.amount >= 0);
        for Movement { owner, asset, amount, hold } in movements.into_iter().filter(|it| it.amount != 0) {
            let balance = self.balance_slot(owner, asset);
            self.post_without_position(balance, amount, hold, cx);
        }
    }
}
