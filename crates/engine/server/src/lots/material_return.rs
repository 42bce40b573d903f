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
}

impl MaterialReturn {
    /// Returns `None` if the order has no products to disassemble, or if the ledger will reject the order or the item.
    pub fn of(command: &ReturnMaterials, ledger: &Ledger) -> Option<Self> {
        let ReturnMaterials { work_order: order, material } = *command;
        let view = ledger.work_order(order).filter(|view| view.order.completed > Quantity(0))?;
        let issued = view.lines.iter().find(|line| line.component == material.component)?.issued.0;
        let lots = ledger.issued_lots(order).filter(|lot| lot.component == material.component);
        let lots = lots.map(|lot| (lot.number, lot.quantity.0)).collect();
        Some(Self { plant: view.order.plant, order, material, issued, lots })
    }

    /// Returns the lot to return to, or `None` if the command applies as it was sent.
    pub fn select(&self, draws: &DrawTotals) -> Result<Option<Code>, Rejection> {
        let Material { component, quantity, lot } = self.material;
        if quantity.0 > draws.left_in_order(self.order, Counter::Item(component), self.issued) {
            return Err(Rejection::ReturnAboveIssued);
        }
        let mut is_drawn = false;
        let mut candidates = Vec::new();
        for &(number, issued) in self.lots.iter().filter(|(number, _)| lot.is_none_or(|lot| lot == *number)) {
            let left = draws.left_in_order(self.order, Counter::Lot(component, number), issued);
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
