//! A model of one item's stock, which keeps only the documents that stand.
//!
//! A cancellation deletes its document, and an invoice changes the price in one. Quantities, values and demand are then
//! computed again from the start, so the model has nothing in common with the ledger's way of undoing a movement.

use std::collections::BTreeMap;

use counterfoil_core::command::OrderLine;
use counterfoil_core::types::{AccountId, Code, Sequence};

/// The cost at which a document's goods arrive or leave.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Cost {
    Average,
    /// In cents per unit.
    Price(f64),
    /// That of an earlier delivery.
    Of(Sequence),
}

#[derive(Debug, Clone)]
pub struct Document {
    pub lot: Option<Code>,
    /// The changes of the locations' stock.
    pub changes: Vec<(AccountId, i64)>,
    pub cost: Cost,
    /// The account outside the plant.
    pub partner: AccountId,
    /// For each unit of a delivery, the line that it filled. For a return, those that it reopened.
    pub lines: Vec<Option<OrderLine>>,
}

impl Document {
    pub fn quantity(&self) -> i64 {
        self.changes.iter().map(|change| change.1).sum()
    }
}

#[derive(Debug, Clone, Default)]
pub struct Documents {
    pub standing: BTreeMap<Sequence, Document>,
}

impl Documents {
    /// Returns the stock by location and lot.
    pub fn stock(&self) -> BTreeMap<(AccountId, Option<Code>), i64> {
        let mut stock = BTreeMap::new();
        for document in self.standing.values() {
            document.changes.iter().for_each(|(at, units)| *stock.entry((*at, document.lot)).or_default() += units);
        }
        stock.retain(|_, units| *units != 0);
        stock
    }

    /// Returns the moving average value of the stock, in cents.
    pub fn value(&self) -> f64 {
        let (mut held, mut average, mut costs) = (0.0, 0.0, BTreeMap::new());
        for (sequence, document) in &self.standing {
            let units = document.quantity() as f64;
            let cost = match document.cost {
                Cost::Average => average,
                Cost::Price(price) => price,
                Cost::Of(delivery) => costs[&delivery],
            };
            if document.cost != Cost::Average {
                average = if held > 0.0 { (held * average + units * cost) / (held + units) } else { cost };
            }
            held += units;
            costs.insert(*sequence, cost);
        }
        held * average
    }

    /// Returns the units of a delivery that have not come back, each with its line.
    pub fn kept_units(&self, delivery: Sequence) -> Vec<Option<OrderLine>> {
        let mut units = self.standing[&delivery].lines.clone();
        for returned in self.standing.values().filter(|it| it.cost == Cost::Of(delivery)).flat_map(|it| &it.lines) {
            units.remove(units.iter().rposition(|line| line == returned).expect("the unit was delivered"));
        }
        units
    }

    pub fn delivered(&self, line: OrderLine) -> i64 {
        let of_line = |it: &Document| it.lines.iter().filter(|own| **own == Some(line)).count() as i64;
        self.standing.values().map(|it| of_line(it) * -it.quantity().signum()).sum()
    }
}
