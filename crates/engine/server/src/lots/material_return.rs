//! Limits a return of material to the units and lots that disassemblies have not recovered from the work order.

use super::batch::{Counter, DrawTotals};
use counterfoil_core::command::{Material, ReturnMaterials};
use counterfoil_core::types::{Code, PlantId, Quantity, WorkOrderId};
use counterfoil_core::{Ledger, Rejection};

/// A return, with the quantities that were issued to its order and not returned.
#[derive(Debug)]
pub(super) struct MaterialReturn {
    pub plant: PlantId,
    order: WorkOrderId,
    material: Material,
    issued: u64,
    lots: Vec<(Code, u64)>,
    blocked: Vec<Code>,
}

impl MaterialReturn {
    /// Returns `None` if the order has no products to disassemble, or if the ledger will reject the order or the item.
    pub fn of(command: &ReturnMaterials, ledger: &Ledger) -> Option<Self> {
        let ReturnMaterials { work_order: order, material } = *command;
        let view = ledger.work_order(order).filter(|view| view.order.completed > Quantity(0))?;
        let issued = view.lines.iter().find(|line| line.component == material.component)?.issued.0;
        let lots = ledger.issued_lots(order).filter(|lot| lot.component == material.component);
        let lots: Vec<(Code, u64)> = lots.map(|lot| (lot.number, lot.quantity.0)).collect();
        let numbers = lots.iter().map(|(number, _)| *number);
        let blocked = numbers.filter(|&number| ledger.lot_terms(material.component, number).is_blocked()).collect();
        Some(Self { plant: view.order.plant, order, material, issued, lots, blocked })
    }

    /// Returns whether the order has several lots of the material, so that a guessed work order affects the return.
    pub fn has_several_lots(&self) -> bool {
        self.lots.len() > 1
    }

    /// Returns the lot to return to, or `None` if the command applies as it was sent.
    pub fn select(&self, draws: &DrawTotals) -> Result<Option<Code>, Rejection> {
        let Material { component, quantity, lot } = self.material;
        let item_left = draws.left_in_order(self.order, Counter::Item(component), self.issued);
        if quantity.0 > item_left {
            return Err(Rejection::ReturnAboveIssued);
        }
        if lot.is_none() && self.has_several_lots() && draws.guessed_parts(component).next().is_some() {
            return Err(Rejection::LotRequired);
        }
        let lot_left = |number, issued| draws.left_in_order(self.order, Counter::Lot(component, number), issued);
        // A draw with a guessed lot reduces no lot, so every blocked unit may still be in the order.
        let blocked = self.lots.iter().filter(|(number, _)| self.blocked.contains(number));
        let mut usable = blocked.map(|&(number, issued)| lot_left(number, issued)).fold(item_left, u64::saturating_sub);
        if !self.blocked.is_empty() {
            // The parts that a guess charged to another order may have been this order's unblocked units.
            let elsewhere = draws.guessed_parts(component).filter(|(order, _)| *order != self.order);
            usable = elsewhere.map(|(_, quantity)| quantity).fold(usable, u64::saturating_sub);
        }
        let mut is_drawn = false;
        let mut candidates = Vec::new();
        for &(number, issued) in self.lots.iter().filter(|(number, _)| lot.is_none_or(|lot| lot == *number)) {
            let limit = if self.blocked.contains(&number) { item_left } else { usable };
            let left = lot_left(number, issued).min(limit);
            is_drawn |= left < issued;
            candidates.extend((left > 0).then_some((number, left)));
        }
        match candidates[..] {
            _ if !is_drawn => Ok(None),
            [(number, left)] if quantity.0 <= left => Ok(Some(number)),
            [] | [_] => Err(Rejection::ReturnAboveIssued),
            _ => Err(Rejection::LotRequired),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::command::BatchDraw;
    use counterfoil_core::types::AssetId;

    #[test]
    fn a_return_after_a_guess_frees_no_blocked_units() {
        let good = Code::new("GOOD").unwrap();
        let bad = Code::new("BAD").unwrap();
        let order = WorkOrderId(1);
        let glue = |quantity, lot| Material { component: AssetId(1), quantity: Quantity(quantity), lot };
        // The lot is a guess, the order is a guess, or a guess charged another order.
        for (work_order, lot, is_guess) in
            [(order, None, false), (order, Some(good), true), (WorkOrderId(2), None, true)]
        {
            let mut draws = DrawTotals::default();
            draws.add(&BatchDraw { work_order, lot: None, units: Quantity(3), parts: vec![glue(3, lot)], is_guess });
            let select = |material| {
                let lots = vec![(good, 5), (bad, 5)];
                MaterialReturn { plant: PlantId(1), order, material, issued: 10, lots, blocked: vec![bad] }
                    .select(&draws)
            };
            assert_eq!(select(glue(1, None)), Err(Rejection::LotRequired));
            assert_eq!(select(glue(3, Some(good))), Err(Rejection::ReturnAboveIssued));
            assert_eq!(select(glue(2, Some(good))), Ok(Some(good)));
            assert_eq!(select(glue(5, Some(bad))), Ok(None));
        }

        // A guess that used up the other lot does not leave the choice to the ledger.
        let mut draws = DrawTotals::default();
        let parts = vec![glue(5, Some(bad))];
        draws.add(&BatchDraw { work_order: order, lot: None, units: Quantity(5), parts, is_guess: true });
        let lots = vec![(good, 5), (bad, 5)];
        let material = glue(1, None);
        let request = MaterialReturn { plant: PlantId(1), order, material, issued: 10, lots, blocked: Vec::new() };
        assert_eq!(request.select(&draws), Err(Rejection::LotRequired));
    }
}
