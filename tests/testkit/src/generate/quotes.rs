//! Generates mass quotes and their protection.

use counterfoil_core::command::{Body, CreateMarket, MassQuote, Quote, QuoteSide, SetQuoteProtection};
use counterfoil_core::types::{AccountId, Amount, LeaseId, Price, Quantity, SelfTradePrevention, SessionId, Side};
use counterfoil_rng::Rng;

use super::Generator;
use crate::fold::Fold;

impl Generator {
    /// Returns a mass quote, or a protection that a few fills trigger.
    pub fn quoting(&self, rng: &mut Rng, fold: &Fold) -> Body {
        let mut quoters = fold.quoting.open.keys().map(|(account, ..)| *account);
        let account = quoters.next().filter(|_| rng.chance(60)).unwrap_or_else(|| self.account(rng));
        let is_protected = fold.quoting.limits.keys().any(|(protected, _)| *protected == account);
        if rng.chance(if is_protected { 10 } else { 45 }) {
            return Body::SetQuoteProtection(Box::new(self.quote_protection(rng, account)));
        }
        let mut quotes: Vec<Quote> = Vec::new();
        for _ in 0..rng.between(1, 4) {
            let market = self.market(rng);
            if quotes.iter().all(|quote| quote.market != market.market) {
                quotes.push(self.quote(rng, fold, account, &market));
            }
        }
        let mut leases = fold.venue.leases.keys().filter(|(holder, _)| *holder == account).map(|(_, lease)| *lease);
        let is_unusual = rng.chance(15);
        Body::MassQuote(Box::new(MassQuote {
            account,
            quotes,
            post_only: rng.chance(10),
            self_trade_prevention: if is_unusual {
                *rng.pick(SelfTradePrevention::ALL)
            } else {
                SelfTradePrevention::CancelNewest
            },
            cancel_others: rng.chance(15),
            reset_protection: rng.chance(25),
            session: rng.chance(8).then_some(SessionId(1)),
            lease: leases.next().filter(|_| rng.chance(70)).or(rng.chance(2).then_some(LeaseId(1))),
            deadline: rng.chance(5).then(|| self.entry_deadline(rng)),
        }))
    }

    fn quote(&self, rng: &mut Rng, fold: &Fold, account: AccountId, market: &CreateMarket) -> Quote {
        let [mut bid, mut ask] = [Side::Buy, Side::Sell].map(|side| {
            let old = fold.quoting.open.get(&(account, market.market, side)).map(|id| &fold.orders[id]);
            let new = QuoteSide { price: self.price(rng, market), quantity: self.quantity(rng, market) };
            match (rng.below(10), old) {
                (0, _) => None,
                (1, _) => Some(QuoteSide::default()),
                (2 | 3, Some(old)) => Some(QuoteSide { price: old.limit(), quantity: Quantity(old.open) }),
                (4 | 5, Some(old)) => Some(QuoteSide { price: old.limit(), ..new }),
                _ => Some(new),
            }
        });
        if let (Some(bid), Some(ask)) = (&mut bid, &mut ask)
            && !ask.is_cancellation()
            && bid.price >= ask.price
        {
            ask.price = Price(bid.price.0.saturating_add(market.tick.0));
        }
        // A price must fit in 63 bits.
        Quote { market: market.market, bid, ask: ask.filter(|ask| i64::try_from(ask.price.0).is_ok()) }
    }

    fn quote_protection(&self, rng: &mut Rng, account: AccountId) -> SetQuoteProtection {
        let market = self.market(rng);
        let [traded_max, net_max] = [(); 2].map(|()| {
            let max = i64::try_from(self.quantity(rng, &market).0).unwrap_or(i64::MAX);
            Amount(if rng.chance(70) { max } else { 0 })
        });
        SetQuoteProtection {
            account,
            asset: if rng.chance(60) { market.base } else { market.quote },
            window_ms: *rng.pick(&[1, 1_000, 60_000]),
            traded_max,
            net_max,
            block_ms: *rng.pick(&[0, 0, 1, 1_000]),
        }
    }
}
