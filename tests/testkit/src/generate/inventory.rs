//! Generates receipts with terms, exact prices, item updates, releases of blocked goods, and revaluations.

use counterfoil_core::command::{
    Body, DescribeItem, Disassemble, IssueStock, LotChange, Material, PlacePricedOrder, Receipt, ReceiptTerms,
    ReceiveGoods, ReceiveStock, ReleaseIssuedLot, Revaluation, RevalueStock, Salvage, SetLot, SupplierPrice,
    UpdateItem,
};
use counterfoil_core::types::{Amount, Code, Day, ExactPrice, LotRule, PlantId, Price, Quantity, Sequence, Text};

use super::Generator;
use super::production::{DUST, GADGET, KIT, PLANT};
use crate::fold::Fold;
use crate::swarm::{AAPL, BANK, BTC};
use counterfoil_rng::Rng;

/// The feature level of these commands.
const INVENTORY_SINCE: u32 = 3;

fn reason() -> Code {
    Code::new("TESTED").expect("a code")
}

impl Generator {
    /// Sometimes replaces a production command by a related one that requires feature level 3.
    pub(super) fn vary_inventory(&self, body: Body, rng: &mut Rng, fold: &Fold) -> Body {
        if fold.level < INVENTORY_SINCE {
            return body;
        }
        let body = match body {
            Body::ReceiveGoods(it) if rng.chance(60) => self.receive_goods(it.receipt, rng, fold),
            // A return from the account that the issue would have delivered to.
            Body::IssueStock(IssueStock { location, asset, quantity, to, .. }) if rng.chance(15) => {
                let receipt = ReceiveStock { location, asset, quantity, from: to, lot: None };
                self.receive_goods(Receipt::Stock(receipt), rng, fold)
            }
            Body::PlacePricedOrder(it) if rng.chance(40) => {
                let order = it.order;
                let prices = order.lines.iter().map(|_| rng.chance(70).then(|| self.exact_price(rng))).collect();
                Body::PlacePricedOrder(Box::new(PlacePricedOrder { order, prices, older_form: false }))
            }
            Body::UpdateItem(it) if rng.chance(50) => self.update_item(it.describe, rng),
            Body::Disassemble(it) => self.vary_disassembly(*it, rng, fold),
            Body::AdjustStock(it) if rng.chance(35) => {
                let plant = if rng.chance(self.swarm.typos + 5) { PlantId(2) } else { PLANT };
                let change = match rng.below(2) {
                    0 => Revaluation::Price(self.exact_price(rng)),
                    _ => Revaluation::By(Amount(it.difference.0.saturating_mul(3))),
                };
                Body::RevalueStock(Box::new(RevalueStock { plant, item: it.asset, change, reason: reason() }))
            }
            Body::SetLot(_) | Body::ReturnMaterials(_) if rng.chance(30) => issued_lot(rng, fold).unwrap_or(body),
            body => body,
        };
        self.name_documents(body, rng, fold)
    }

    pub(super) fn exact_price(&self, rng: &mut Rng) -> ExactPrice {
        let amount = if self.swarm.huge { self.units(rng).0 } else { rng.below(90) };
        let millionths = if rng.chance(50) { rng.below(ExactPrice::UNIT.into()) as u32 } else { 0 };
        ExactPrice { amount: Price(amount), millionths, per: self.units(rng) }
    }

    fn receive_goods(&self, receipt: Receipt, rng: &mut Rng, fold: &Fold) -> Body {
        let (is_purchase, moves_goods) = match &receipt {
            Receipt::Stock(_) => (false, true),
            Receipt::Purchase(it) => (true, it.receipt.is_some()),
        };
        let today = (self.now.0 / super::DAY) as i32;
        let delivery =
            (!is_purchase && rng.chance(25)).then(|| Sequence(fold.sequence - rng.below(9).min(fold.sequence)));
        let terms = ReceiptTerms {
            expires: (moves_goods && rng.chance(35)).then(|| Day(today - 1 + rng.below(3) as i32)),
            price: (delivery.is_none() && rng.chance(60)).then(|| self.exact_price(rng)),
            allow_excess: is_purchase && rng.chance(60),
            delivery,
            reopen_demand: false,
        };
        // An expiry date often comes with a lot number that is already in use.
        let receipt = match receipt {
            Receipt::Stock(it) if terms.expires.is_some() && rng.chance(70) => {
                let dated = fold.production.lot_terms.values().find(|terms| terms.expires.is_some());
                let (asset, lot) =
                    dated.map_or((it.asset, Code::new("LOT-0")), |terms| (terms.asset, Some(terms.number)));
                Receipt::Stock(ReceiveStock { asset, lot, ..it })
            }
            Receipt::Purchase(mut it) if terms.expires.is_some() => {
                it.receipt.iter_mut().for_each(|receipt| receipt.lot = Code::new(&format!("LOT-{}", rng.below(4))));
                Receipt::Purchase(it)
            }
            receipt => receipt,
        };
        Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false }))
    }

    fn update_item(&self, describe: DescribeItem, rng: &mut Rng) -> Body {
        let price = |rng: &mut Rng, step: u64| SupplierPrice {
            supplier: BANK,
            from: Quantity(2 * step),
            price: self.exact_price(rng),
        };
        Body::UpdateItem(Box::new(UpdateItem {
            describe,
            lead_days: rng.chance(30).then(|| rng.below(4) as u32),
            lot_rule: rng.chance(20).then(|| LotRule::Fixed(self.units(rng))),
            safety_stock: rng.chance(20).then(|| Quantity(rng.below(5))),
            standard_cost: rng.chance(30).then(|| Price(rng.below(20))),
            part_number: rng.chance(30).then(|| Text::cut("HB-7, Größe 3")),
            exact_prices: rng.chance(40).then(|| (0..rng.below(3)).map(|step| price(rng, step)).collect()),
            ..UpdateItem::default()
        }))
    }

    /// Usually makes a disassembly plausible, because few random parts were ever built into the product.
    fn vary_disassembly(&self, mut it: Disassemble, rng: &mut Rng, fold: &Fold) -> Body {
        if rng.chance(70) {
            let material = |component, rng: &mut Rng| Material {
                component,
                quantity: Quantity(1),
                lot: self.lot(rng, fold, it.location, component),
            };
            let (product, parts) = *rng.pick(&[(GADGET, [AAPL, BTC]), (KIT, [BTC, DUST])]);
            let recovered = parts[..rng.below(3) as usize].iter().map(|part| material(*part, rng)).collect();
            it = Disassemble {
                location: it.location,
                product: material(product, rng),
                recovered,
                options: None,
                release_reason: None,
            };
        }
        if rng.chance(30) {
            Body::from(Salvage { disassemble: it, reason: reason() })
        } else {
            Body::Disassemble(Box::new(it))
        }
    }
}

/// Quarantines a lot that was issued to an open work order or, if the lot is blocked, releases it for that order.
fn issued_lot(rng: &mut Rng, fold: &Fold) -> Option<Body> {
    let orders = fold.production.orders.values();
    let issued: Vec<_> = orders.flat_map(|open| open.lots.keys().map(|lot| (open.order.id, *lot))).collect();
    let (work_order, (asset, lot)) = *(!issued.is_empty()).then(|| rng.pick(&issued))?;
    let is_blocked = fold.production.lot_terms.get(&(asset, lot)).is_some_and(|terms| terms.is_blocked());
    Some(if is_blocked || rng.chance(20) {
        Body::ReleaseIssuedLot(Box::new(ReleaseIssuedLot { work_order, asset, lot, reason: reason() }))
    } else {
        Body::SetLot(SetLot { asset, lot, change: LotChange::Quarantine(reason()) })
    })
}
