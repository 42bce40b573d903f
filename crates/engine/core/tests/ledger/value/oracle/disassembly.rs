//! Predicts how a disassembly spreads a product's value over its parts.

use counterfoil_core::command::{Disassemble, Material};
use counterfoil_core::event::Valuation;
use counterfoil_core::types::StockCause::{Disassembled, Scrapped};
use counterfoil_testkit::fold::Fold;

use super::{Key, Oracle, key_of, take};

impl Oracle {
    pub(super) fn disassemble(&mut self, it: &Disassemble, fold: &Fold) {
        let key = |item| key_of(fold, it.location, item).unwrap();
        let estimate =
            |part: &Material| (key(part.component), self.at_average(fold, key(part.component), part.quantity.0.into()));
        let parts: Vec<(Key, Valuation)> = it.recovered.iter().map(estimate).collect();
        let by_cost = parts.iter().any(|(_, part)| part.value > 0);
        let (case, cause) = match (parts.is_empty(), by_cost) {
            (true, _) => ("disassembly without parts", Scrapped),
            (_, true) => ("disassembly by cost", Disassembled),
            _ => ("disassembly by quantity", Disassembled),
        };
        self.coverage.see(case);
        let weight = |part: &Valuation| if by_cost { part.value } else { part.quantity };
        let product =
            self.change_at_average(fold, key(it.product.component), cause, -i128::from(it.product.quantity.0));
        let mut left = Valuation { quantity: parts.iter().map(|(_, part)| weight(part)).sum(), value: -product.value };
        for (key, part) in parts {
            self.change(key, Disassembled, Valuation { value: take(&mut left, weight(&part)).value, ..part });
        }
    }
}
