//! Models the lots that a reversal, a return or a cancelled trade takes back. Each original has a stack of what it moved.

use std::collections::BTreeMap;

use counterfoil_core::Rejection;
use counterfoil_core::command::{ByProduct, ReceiveStock, TransferMode};
use counterfoil_core::event::{EventBody, LotMove, SettledTrade};
use counterfoil_core::types::{AccountId, AssetId, Code, CommandId, Sequence};

use super::lots::Lot;
use super::{Gap, Model};

/// The first feature level at which an undo replays its original.
pub const UNDO_RULES: u32 = 4;

/// The first feature level at which an undo accepts equal lots, and the units that a return has left.
pub const NARROW_UNDO_RULES: u32 = 5;

/// The event of units that replace missing ones.
const REPLACEMENT: u64 = u64::MAX;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Original {
    Transfer(CommandId),
    Leg(CommandId, u16),
    Trade(Sequence),
}

/// Units of a lot that an account received in an event.
#[derive(Debug, Clone, Copy)]
pub struct Received {
    pub account: AccountId,
    pub asset: AssetId,
    pub number: Code,
    pub event: u64,
    pub quantity: i128,
}

#[derive(Debug, Clone, Default)]
pub struct Undo {
    by_event: BTreeMap<u64, Vec<Received>>,
    stacks: BTreeMap<Original, Vec<Received>>,
    /// The units that were taken from each stack, last taken last.
    undone: BTreeMap<Original, Vec<Received>>,
    /// The units that the next event gives back.
    pub next: Vec<Received>,
}

/// Moves `wanted` from its account's acceptable lots in `stock` to `taken`. Returns the units that are still missing.
fn take_from(
    stock: &mut [Lot],
    mut wanted: Received,
    accepts: impl Fn(Code) -> bool,
    taken: &mut Vec<Received>,
) -> Option<Received> {
    let owner = (wanted.account, wanted.asset);
    for lot in stock.iter_mut().filter(|lot| (lot.account, lot.asset) == owner && accepts(lot.number)) {
        let quantity = wanted.quantity.min(lot.quantity);
        lot.quantity -= quantity;
        wanted.quantity -= quantity;
        match taken.last_mut() {
            _ if quantity == 0 => {}
            // The replacements that follow each other in one lot move as one.
            Some(last)
                if [last.event, wanted.event] == [REPLACEMENT; 2]
                    && (last.account, last.asset, last.number) == (lot.account, lot.asset, lot.number) =>
            {
                last.quantity += quantity
            }
            _ => taken.push(Received { number: lot.number, quantity, ..wanted }),
        }
    }
    (wanted.quantity > 0).then_some(Received { event: REPLACEMENT, ..wanted })
}

impl Model {
    pub(super) fn remember_received(&mut self, body: &EventBody, event: u64, moves: &[LotMove]) {
        let convert = |it: &LotMove| Received {
            account: it.to,
            asset: it.asset,
            number: it.lot,
            event,
            quantity: it.quantity.0.into(),
        };
        let mut received: Vec<_> = moves.iter().map(convert).collect();
        if received.is_empty() {
            return;
        }
        self.undo.by_event.insert(event, received.clone());
        let original = match body {
            EventBody::Transferred(it) if it.transfer.mode == TransferMode::Immediate => Original::Transfer(it.id),
            EventBody::PendingPosted(it) => Original::Transfer(it.transfer),
            EventBody::LegChanged(it) => Original::Leg(it.transaction, it.leg),
            _ => {
                let Some(trade) = SettledTrade::of(Sequence(event), self.time, body) else { return };
                let base = self.market(trade.terms.market).expect("a trade's market exists").0.base;
                received.retain(|it| it.asset == base);
                Original::Trade(trade.original)
            }
        };
        self.undo.stacks.entry(original).or_default().extend(received);
    }

    /// Splits an original's stack into the units that stay and the last `quantity`, last first.
    fn split_stack(&self, original: Original, mut quantity: i128) -> [Vec<Received>; 2] {
        let (mut kept, mut taken) = (self.undo.stacks.get(&original).cloned().unwrap_or_default(), Vec::new());
        while let Some(last) = kept.pop_if(|_| quantity > 0) {
            let part = last.quantity.min(quantity);
            quantity -= part;
            taken.push(Received { quantity: part, ..last });
            kept.extend((part < last.quantity).then_some(Received { quantity: last.quantity - part, ..last }));
        }
        [kept, taken]
    }

    pub(super) fn last_received(&self, original: Original, quantity: i128) -> Vec<Received> {
        let [_, taken] = self.split_stack(original, quantity);
        taken
    }

    /// Makes the next event undo the last units of an original.
    pub(super) fn undo_last(&mut self, original: Original, quantity: i128) {
        let [kept, taken] = self.split_stack(original, quantity);
        self.undo.stacks.insert(original, kept);
        self.undo.undone.entry(original).or_default().extend(&taken);
        self.give_back(taken);
    }

    /// Puts the units that were last taken from an original's stack back.
    pub(super) fn restore_last(&mut self, original: Original, mut quantity: i128) {
        let undone = self.undo.undone.entry(original).or_default();
        while let Some(last) = undone.pop_if(|_| quantity > 0) {
            let part = last.quantity.min(quantity);
            quantity -= part;
            undone.extend((part < last.quantity).then_some(Received { quantity: last.quantity - part, ..last }));
            let stack = self.undo.stacks.entry(original).or_default();
            let rest = stack.pop_if(|it| (it.event, it.number) == (last.event, last.number));
            stack.push(Received { quantity: part + rest.map_or(0, |it| it.quantity), ..last });
        }
    }

    pub(super) fn give_back(&mut self, units: Vec<Received>) {
        let is_unknown = |it: &Received| {
            self.accounts[&it.account].keeps_no_lots && it.number.to_string() == format!("L{}", it.event)
        };
        let units = self.replace_missing(&units).into_iter();
        let known: Vec<_> = units.filter(|it| self.level >= UNDO_RULES && !is_unknown(it)).collect();
        self.undo.next.extend(known);
    }

    /// Exchanges the units that their account no longer holds for equal ones, or for credit. Those without either stay.
    fn replace_missing(&self, units: &[Received]) -> Vec<Received> {
        if self.level < NARROW_UNDO_RULES {
            return units.to_vec();
        }
        let mut stock = self.lots.clone();
        stock.sort_by_key(|lot| self.turn(lot));
        let (mut result, mut missing) = (Vec::new(), Vec::new());
        for unit in units {
            if self.accounts[&unit.account].keeps_no_lots {
                result.push(*unit);
            } else {
                missing.extend(take_from(&mut stock, *unit, |number| number == unit.number, &mut result));
            }
        }
        let terms =
            |unit: &Received, number| (self.terms(unit.asset, number).expires, self.is_blocked_lot(unit.asset, number));
        missing.sort_by_key(|unit| terms(unit, unit.number));
        let mut unreplaced = Vec::new();
        for unit in missing {
            let own @ (_, is_blocked) = terms(&unit, unit.number);
            unreplaced.extend(take_from(
                &mut stock,
                unit,
                |number| !is_blocked && terms(&unit, number) == own,
                &mut result,
            ));
        }
        let is_on_credit = |unit: &Received| {
            let has_stock =
                stock.iter().any(|it| (it.account, it.asset) == (unit.account, unit.asset) && it.quantity > 0);
            !has_stock && self.balance(unit.account, unit.asset).credit > 0 && terms(unit, unit.number) == (None, false)
        };
        result.extend(unreplaced.into_iter().filter(|unit| !is_on_credit(unit)));
        result
    }

    /// Rejects an undo whose units are missing or, unless `may_be_blocked`, blocked.
    pub(super) fn check_received(&self, units: &[Received], may_be_blocked: bool, rejections: &mut Vec<Rejection>) {
        let units = self.replace_missing(units);
        for unit in units.iter().filter(|it| self.level >= UNDO_RULES && !self.accounts[&it.account].keeps_no_lots) {
            let Received { account, asset, number, .. } = *unit;
            let same = units.iter().filter(|it| (it.account, it.asset, it.number) == (account, asset, number));
            let is_gone = self.lot_quantity(account, asset, number) < same.map(|it| it.quantity).sum();
            rejections.extend(is_gone.then_some(Rejection::LotTooSmall));
            let is_blocked = self.is_blocked_lot(asset, number) && self.plant_of(account).is_some();
            rejections.extend((is_blocked && !may_be_blocked).then_some(Rejection::LotBlocked));
        }
    }

    /// Returns the lots in which a trade was paid, last first.
    pub(super) fn payment_of(&self, trade: &SettledTrade) -> Vec<Received> {
        let quote = self.market(trade.terms.market).expect("a trade's market exists").0.quote;
        let received = self.undo.by_event.get(&trade.id.0).into_iter().flatten();
        received.filter(|it| it.asset == quote).rev().copied().collect()
    }

    /// Returns the lots that an event moved.
    pub(super) fn moved_by(&self, event: u64) -> &[Received] {
        self.undo.by_event.get(&event).map_or(&[], Vec::as_slice)
    }

    /// Returns the lots of a delivery. Those of a trade include its corrections.
    pub(super) fn delivered_by(&self, delivery: Sequence) -> &[Received] {
        self.undo.stacks.get(&Original::Trade(delivery)).map_or(self.moved_by(delivery.0), Vec::as_slice)
    }

    /// Returns the lots in which a customer returns a delivery, unless the receipt names one.
    pub(super) fn returned_lots(&self, receipt: &ReceiveStock, delivery: Sequence) -> Result<Vec<Received>, Rejection> {
        if self.level < UNDO_RULES || !self.is_tracked(receipt.asset) {
            return Ok(Vec::new());
        }
        let delivered = self.unreturned_lots(receipt, delivery);
        let (quantity, total) = (i128::from(receipt.quantity.0), delivered.iter().map(|it| it.quantity).sum::<i128>());
        if receipt.lot.is_some() {
            return if quantity > total { Err(Rejection::UnknownDelivery) } else { Ok(Vec::new()) };
        }
        if quantity > total || quantity < total && delivered.iter().any(|it| it.number != delivered[0].number) {
            return if self.does_lot_matter(receipt.asset) { Err(Rejection::LotRequired) } else { Ok(Vec::new()) };
        }
        Ok(if quantity == total { delivered } else { vec![Received { quantity, ..delivered[0] }] })
    }

    /// Rejects undoing `quantity` units of an original, if they or the lots in `units` are missing, blocked or returned.
    pub(super) fn check_undone(
        &self,
        original: Original,
        quantity: i128,
        units: &[Received],
        rejections: &mut Vec<Rejection>,
    ) {
        if self.level >= UNDO_RULES && units.iter().any(|it| self.may_have_returned_earlier(it)) {
            self.note_gap(Gap::EarlierReturn);
        }
        self.check_not_returned(original, quantity, rejections);
        rejections.extend(self.deliveries.is_summary_ambiguous.then_some(Rejection::DemandRefilled));
        self.check_received(units, false, rejections);
    }

    /// Returns whether an issuer may have returned units below feature level 4, because their lot moved again.
    fn may_have_returned_earlier(&self, unit: &Received) -> bool {
        let later = self.undo.by_event.range(unit.event + 1..).take_while(|it| self.precedes_undo_rules(*it.0));
        let mut moved = later.flat_map(|it| it.1);
        self.accounts[&unit.account].keeps_no_lots && moved.any(|it| (it.asset, it.number) == (unit.asset, unit.number))
    }

    /// Returns the lots of a by-product that the leader has resolved.
    pub(super) fn yielded_lots(&self, account: AccountId, product: AssetId, by_product: &ByProduct) -> Vec<Received> {
        let (asset, mut left, mut lots) = (by_product.asset, i128::from(by_product.quantity.0), Vec::new());
        for part in self.resolution.iter().flat_map(|it| &it.parts).map(|it| it.material) {
            if let Some(number) = part.lot.filter(|_| part.component == asset && asset != product && left > 0) {
                let quantity = left.min(part.quantity.0.into());
                left -= quantity;
                lots.push(Received { account, asset, number, event: 0, quantity });
            }
        }
        lots
    }
}
