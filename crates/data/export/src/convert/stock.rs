//! The rows of `stock_movements`, `lot_movements` and `value_postings`.

use counterfoil_client::api::event::Body;
use counterfoil_client::api::{self, StockMoveKind};
use counterfoil_client::stock::value_accounts;

use super::text::{ShortText, optional};
use super::{Converter, decimal, optional_id};
use crate::rows::Value::{self, Integer, Null, Text};
use crate::schema::Table;

impl Converter<'_> {
    pub(super) fn stock(&mut self, body: &Body, postings: &[api::Posting]) {
        let order = match body {
            Body::StockMoved(it) => {
                return self.movement(ShortText::word(it.kind().as_str_name(), "STOCK_MOVE_KIND_").required(), it, 0);
            }
            Body::MaterialsIssued(it) => &it.work_order,
            Body::MaterialsReturned(it) => &it.work_order,
            Body::OperationReported(it) => &it.work_order,
            Body::WorkOrderCompleted(it) => &it.work_order,
            Body::CompletionUndone(it) => &it.work_order,
            _ => return,
        };
        for moved in movements(postings) {
            self.movement(Text("work_order"), &moved, order.as_ref().map_or(0, |order| order.work_order_id));
        }
    }

    /// `first` is the sequence of the record's first event.
    pub(super) fn lots_and_value(&mut self, body: &Body, first: u64, date: Value<'_>) {
        match body {
            Body::LotsMoved(it) => it.moves.iter().for_each(|moved| self.lot_movement(moved)),
            Body::StockValued(it) => it.changes.iter().for_each(|change| self.value_postings(change, first, date)),
            _ => {}
        }
    }

    fn lot_movement(&mut self, it: &api::LotMove) {
        let (from_id, from) = self.account(it.from_account_id);
        let (to_id, to) = self.account(it.to_account_id);
        let asset = self.asset(it.asset_id);
        let row = [
            Integer(self.sequence.cast_signed() - 1),
            from_id,
            from,
            to_id,
            to,
            Integer(it.asset_id.into()),
            Text(&asset.code),
            Text(&it.lot),
            decimal(asset, it.quantity),
            optional(&it.counted_to),
        ];
        self.push(Table::LotMovements, &row);
    }

    fn value_postings(&mut self, it: &api::ValueChange, first: u64, date: Value<'_>) {
        let item = self.asset(it.item_id);
        let Some(&currency_id) = self.catalog.currencies.get(&it.item_id) else {
            self.missing.items.insert(it.item_id);
            return;
        };
        let currency = self.asset(currency_id);
        let cause = ShortText::word(it.cause().as_str_name(), "STOCK_CAUSE_");
        for ((account, kind), sign) in value_accounts(it).zip([-1, 1]) {
            let name = ShortText::word(account.as_str_name(), "VALUE_ACCOUNT_");
            let kind = ShortText::word(kind.as_str_name(), "ACCOUNT_TYPE_");
            let row = [
                Integer(it.plant_id.into()),
                name.required(),
                kind.required(),
                Integer(currency_id.into()),
                Text(&currency.code),
                decimal(currency, sign * i128::from(it.value)),
                Integer(it.item_id.into()),
                Text(&item.code),
                if account == api::ValueAccount::Inventory { decimal(item, it.quantity) } else { Null },
                cause.required(),
                optional_id(it.work_order_id),
                date,
                Integer(first.cast_signed()),
            ];
            self.push(Table::ValuePostings, &row);
        }
    }

    fn movement(&mut self, kind: Value<'_>, it: &api::StockMoved, work_order_id: u64) {
        let (from, to) = (self.account(it.from_account_id), self.account(it.to_account_id));
        let asset = self.asset(it.asset_id);
        let row = [
            kind,
            from.0,
            from.1,
            to.0,
            to.1,
            Integer(it.asset_id.into()),
            Text(&asset.code),
            decimal(asset, it.quantity),
            if it.kind() == StockMoveKind::Count { decimal(asset, it.counted) } else { Null },
            optional(&it.lot),
            optional(&it.reason),
            optional_id(work_order_id),
        ];
        self.push(Table::StockMovements, &row);
    }
}

/// Pairs each asset's debits with its credits, in order. An account is 0 if its posting is hidden from the principal.
fn movements(postings: &[api::Posting]) -> Vec<api::StockMoved> {
    let moved = |asset_id, from_account_id, to_account_id, quantity| api::StockMoved {
        asset_id,
        from_account_id,
        to_account_id,
        quantity,
        ..api::StockMoved::default()
    };
    let side = |sign: i64| {
        postings.iter().filter(move |it| it.amount.signum() == sign).map(|it| (it, it.amount.unsigned_abs()))
    };
    let (mut movements, mut credits) = (Vec::new(), side(1).collect::<Vec<_>>());
    for (debit, mut unpaired) in side(-1) {
        for (credit, open) in credits.iter_mut().filter(|(credit, _)| credit.asset_id == debit.asset_id) {
            let quantity = unpaired.min(*open);
            movements.push(moved(debit.asset_id, debit.account_id, credit.account_id, quantity));
            (unpaired, *open) = (unpaired - quantity, *open - quantity);
        }
        movements.push(moved(debit.asset_id, debit.account_id, 0, unpaired));
    }
    movements.extend(credits.into_iter().map(|(credit, open)| moved(credit.asset_id, 0, credit.account_id, open)));
    movements.retain(|moved| moved.quantity > 0);
    movements
}
