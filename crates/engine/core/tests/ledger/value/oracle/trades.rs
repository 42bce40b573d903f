//! The oracle's rules for trades.

use super::*;

impl Oracle {
    pub(super) fn trade(
        &mut self,
        record: &Record,
        (event, body, postings): (Sequence, &EventBody, &[Posting]),
        fold: &Fold,
    ) {
        let settled = |(event, body, _)| SettledTrade::of(event, record.stamp.time, body);
        let goods =
            |it: SettledTrade| Valuation { quantity: it.terms.quantity.0.into(), value: it.terms.notional.0.into() };
        let (trade, old, new) = match (body, settled((event, body, postings))) {
            (EventBody::TradeCancelled(it), _) => {
                let correction = record.view().events().filter_map(settled).find(|new| new.corrects == it.trade.id);
                (it.trade, goods(it.trade), correction.map(goods).unwrap_or_default())
            }
            (_, Some(trade)) if trade.id == trade.original => (trade, Valuation::default(), goods(trade)),
            (_, correction) => (correction.unwrap(), Valuation::default(), Valuation::default()),
        };
        let market = &fold.markets[&trade.terms.market].0;
        let is_priced = fold.production.items[&market.base].currency == market.quote;
        self.exchange_goods(fold, &trade, (market.base, is_priced), old, new);
        let mut paid: BTreeMap<Key, i128> = BTreeMap::new();
        for posting in postings.iter().filter(|it| it.asset == market.quote) {
            if let Some(key) = key_of(fold, posting.account, posting.asset) {
                *paid.entry(key).or_default() += i128::from(posting.amount.0);
            }
        }
        paid.into_iter().for_each(|(key, change)| _ = self.change_at_average(fold, key, Traded, change));
    }

    fn exchange_goods(
        &mut self,
        fold: &Fold,
        trade: &SettledTrade,
        (item, is_priced): (AssetId, bool),
        mut old: Valuation,
        mut new: Valuation,
    ) {
        let (buyer, seller, name) = (trade.terms.buyer, trade.terms.seller, (Some(trade.original), None));
        let (more, keys) = (new.quantity - old.quantity, [buyer, seller].map(|it| key_of(fold, it, item)));
        match keys {
            [buying, selling] if buying == selling => return,
            [Some(key), _] if is_priced => {
                self.coverage.see(if old.quantity == 0 { "bought" } else { "cancelled or corrected purchase" });
                let is_repriced = old.value * new.quantity != new.value * old.quantity;
                self.note_late_price(fold, key.1, is_repriced);
                let kept = old.quantity.min(new.quantity);
                let difference = take(&mut new, kept).value - take(&mut old, kept).value;
                take_newest(self.received.entry(key).or_default(), old.quantity, |it| it.has_name(name));
                self.send_back(key, Traded, old);
                self.reprice(key, Traded, kept, difference);
                self.receive(key, Traded, name, new, Kind::Priced);
            }
            [Some(key), selling] if more >= 0 => {
                self.coverage.see_if(selling.is_some() && more > 0, "trade between plants in another currency");
                let goods = self.at_average(fold, key, more);
                self.receive(key, Traded, name, goods, Kind::Unpriced);
            }
            [Some(key), _] => {
                let rest = self.undo_receipt(key, -more, Traded, Some(name));
                self.deliver(fold, key, (seller, rest), Traded, name);
            }
            [None, _] => {}
        }
        let Some(key) = keys[1] else { return };
        if more >= 0 {
            self.deliver(fold, key, (buyer, more), Traded, name);
        } else {
            let rest = self.take_back(fold, key, (buyer, -more), Traded, Some(name));
            self.change_at_average(fold, key, Traded, rest);
        }
    }
}
