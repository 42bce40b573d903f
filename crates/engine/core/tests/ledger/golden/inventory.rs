//! Parses and prints receipt terms, exact prices, releases and stock value in transcripts.
//! crates/engine/core/tests/golden/README.md describes the notation.

use std::fmt::Write;

use counterfoil_core::command::{
    BatchDraw, Body, CancelMovement, CarryOverValue, CorrectPrice, LotResolution, OrderLine, ReceiptTerms,
    ReceiveGoods, ReceivedGoods, RecoveredPart, ReleaseIssuedLot, Revaluation, RevalueStock, Salvage, SupplierPrice,
    UpdateItem,
};
use counterfoil_core::decimal::format as decimal;
use counterfoil_core::event::{EventBody, Valuation, ValueChange};
use counterfoil_core::types::{AssetId, ExactPrice, PlanLineId, Price, Quantity, Source, Text, ValueStage};
use counterfoil_core::{Ledger, Rejection};

use crate::golden::names::Names;
use crate::golden::parse::{Parser, Result};
use crate::golden::print::word;
use crate::golden::print_production::goods;

/// The decimal places of the currency in which transcripts value stock.
const CENTS: u8 = 2;

impl Parser<'_, '_> {
    /// Parses an inventory command that requires feature level 3. Returns `None` for any other verb.
    pub fn inventory(&mut self, verb: &str) -> Option<Result<Body>> {
        Some(match verb {
            "with" => self.receive_goods(),
            "salvage" => self.salvage(),
            "update" => self.update_item(),
            "accept" => self.release_issued_lot(),
            "revalue" | "carry-over" => self.revalue(verb),
            "cancel-movement" => self.cancel_movement(),
            "invoice" => self.correct_price(),
            _ => return None,
        })
    }

    /// Parses a price, such as `21.00 per 5000`, for an item with `scale` decimal places.
    pub fn exact_price(&mut self, scale: u8) -> Result<ExactPrice> {
        let (fine, unit) = (self.decimal("a price", CENTS + 6)?, u64::from(ExactPrice::UNIT));
        let per = Quantity(self.keyed("per", scale, 10_u64.pow(scale.into()))?);
        Ok(ExactPrice { amount: Price(fine / unit), millionths: (fine % unit) as u32, per })
    }

    fn receive_goods(&mut self) -> Result<Body> {
        let scale = self.known_asset()?.scale;
        let terms = ReceiptTerms {
            expires: self.eat("expires").then(|| self.day()).transpose()?,
            price: self.eat("price").then(|| self.exact_price(scale)).transpose()?,
            allow_excess: self.eat("excess"),
            delivery: self.eat("delivery").then(|| self.event_sequence()).transpose()?,
            reopen_demand: self.eat("reopen"),
        };
        let verb = self.next("a receipt")?;
        let receipt = match self.production(verb).transpose()? {
            Some(Body::ReceiveGoods(it)) => it.receipt,
            _ => return Err(format!("{verb:?} is not a receipt")),
        };
        Ok(Body::ReceiveGoods(Box::new(ReceiveGoods { receipt, terms, older_form: false })))
    }

    /// Parses the leader's resolution of a command's lots.
    pub fn resolution(&mut self) -> Result<LotResolution> {
        let mut resolution = LotResolution::default();
        while let Ok(word) = self.next("a keyword") {
            match word {
                "reject" => {
                    let code = self.next("a rejection")?;
                    let reason = Rejection::ALL.iter().find(|reason| reason.code() == code);
                    resolution.rejection = Some(*reason.ok_or("unknown rejection")?);
                }
                "lot" => resolution.lot = Some(self.code("a lot")?),
                "from" => resolution.product_lots.push(self.material()?),
                "draw" => {
                    let work_order = self.known_work_order()?;
                    let product = self.material()?;
                    resolution.draws.push(BatchDraw {
                        work_order,
                        lot: product.lot,
                        units: product.quantity,
                        is_guess: false,
                        parts: Vec::new(),
                    });
                }
                "part" => {
                    let material = self.material()?;
                    let expires = self.eat("expires").then(|| self.day()).transpose()?;
                    resolution.parts.push(RecoveredPart { material, expires, source_lots: Vec::new() });
                }
                _ => return Err(format!("{word:?} is not understood")),
            }
        }
        Ok(resolution)
    }

    fn cancel_movement(&mut self) -> Result<Body> {
        Ok(Body::CancelMovement(CancelMovement { movement: self.event_sequence()?, reason: self.code("a reason")? }))
    }

    fn correct_price(&mut self) -> Result<Body> {
        let scale = self.known_asset()?.scale;
        let goods = match self.eat("receipt") {
            true => ReceivedGoods::Receipt(self.event_sequence()?),
            false => ReceivedGoods::Purchase(self.known_purchase()?.0),
        };
        self.eat("at");
        let price = self.exact_price(scale)?;
        Ok(Body::CorrectPrice(Box::new(CorrectPrice { goods, price, reason: self.code("a reason")? })))
    }

    /// Parses one of a command's choices after its keyword, such as `unused return`.
    pub fn choice<T: Copy + std::fmt::Debug>(&mut self, key: &str, all: &[T]) -> Result<Option<T>> {
        if !self.eat(key) {
            return Ok(None);
        }
        let given = self.next("a choice")?;
        all.iter().copied().find(|it| word(it) == given).map(Some).ok_or_else(|| format!("{given:?} is not a choice"))
    }

    /// Parses `for ORDER LINE`.
    pub fn order_line(&mut self) -> Result<Option<OrderLine>> {
        self.eat("for")
            .then(|| Ok(OrderLine { plan: self.known_plan()?, line: PlanLineId(self.small("a line")?) }))
            .transpose()
    }

    fn salvage(&mut self) -> Result<Body> {
        let reason = self.code("a reason")?;
        Ok(Body::from(Salvage { disassemble: self.disassemble()?, reason }))
    }

    fn update_item(&mut self) -> Result<Body> {
        let describe = self.describe()?;
        let scale = self.names.asset_code(describe.asset).1;
        let mut update = UpdateItem { describe, ..UpdateItem::default() };
        self.eat("set");
        let sources = [("make", Source::Make), ("buy", Source::Buy)];
        update.source = sources.into_iter().find(|(word, _)| self.eat(word)).map(|(_, source)| source);
        update.standard_cost = self.number_after("standard", CENTS)?.map(Price);
        update.lead_days = self.eat("lead").then(|| self.small("days")).transpose()?;
        update.safety_stock = self.number_after("safety", scale)?.map(Quantity);
        update.reorder_point = self.number_after("reorder", scale)?.map(Quantity);
        update.part_number = self.eat("number").then(|| self.next("a part number").map(Text::cut)).transpose()?;
        while self.eat("exact") {
            let (supplier, price) = (self.known_account()?, self.exact_price(scale)?);
            let from = Quantity(self.keyed("from", scale, 0)?);
            update.exact_prices.get_or_insert_default().push(SupplierPrice { supplier, from, price });
        }
        Ok(Body::UpdateItem(Box::new(update)))
    }

    fn release_issued_lot(&mut self) -> Result<Body> {
        let (work_order, asset) = (self.known_work_order()?, self.known_asset()?.id);
        let (lot, reason) = (self.code("a lot")?, self.code("a reason")?);
        Ok(Body::ReleaseIssuedLot(Box::new(ReleaseIssuedLot { work_order, asset, lot, reason })))
    }

    fn revalue(&mut self, verb: &str) -> Result<Body> {
        let plant = self.next("a plant")?;
        let (plant, item) = (self.names.plant(plant), self.known_asset()?);
        let change = match verb {
            "carry-over" => {
                return Ok(Body::CarryOverValue(CarryOverValue { plant, item: item.id, value: self.signed(CENTS)? }));
            }
            _ if self.eat("by") => Revaluation::By(self.signed(CENTS)?),
            _ if self.eat("at") => Revaluation::Price(self.exact_price(item.scale)?),
            _ => return Err("by AMOUNT or at PRICE is missing".to_owned()),
        };
        Ok(Body::RevalueStock(Box::new(RevalueStock { plant, item: item.id, change, reason: self.code("a reason")? })))
    }
}

/// Formats a price. Its quantity is in the item's smallest unit.
fn price(price: ExactPrice) -> String {
    let fine = decimal(i128::from(price.amount.0) * 1_000_000 + i128::from(price.millionths), CENTS + 6);
    let (cents, rest) = fine.split_at(fine.len() - 6);
    format!("{cents}{} per {}", rest.trim_end_matches('0'), price.per)
}

fn worth(worth: Valuation, item: AssetId, names: &Names) -> String {
    match worth.quantity {
        0 => decimal(worth.value, CENTS),
        quantity => format!("{} for {}", decimal(quantity, names.asset_code(item).1), decimal(worth.value, CENTS)),
    }
}

fn subject(item: AssetId, stage: ValueStage, names: &Names) -> String {
    format!("{}{}", names.asset_code(item).0, if stage == ValueStage::InProgress { " in progress" } else { "" })
}

/// Formats an event of this module's commands. Returns `None` for any other event.
pub fn event(body: &EventBody, names: &Names) -> Option<String> {
    let code = |asset| names.asset_code(asset).0;
    Some(match body {
        EventBody::ItemUpdated(it) => format!("updated {}", code(it.describe.asset)),
        EventBody::IssuedLotReleased(it) => {
            format!(
                "{} accepts lot {} of {}, {}",
                names.work_order_label(it.work_order),
                it.lot,
                code(it.asset),
                it.reason
            )
        }
        EventBody::PartsReleased(reason) => format!("parts released, {reason}"),
        EventBody::LotsResolved(_) => "lots resolved".to_owned(),
        EventBody::BlockedStock(it) => {
            let balances = it.balances.iter();
            let balances = balances
                .map(|it| format!("{} in {}", goods(it.quantity, it.asset, names), names.account_name(it.account)));
            format!("blocked: {}", balances.collect::<Vec<_>>().join(", "))
        }
        EventBody::ReceiptTermsSet(it) => {
            let terms = [
                it.expires.map(|day| format!("expires on day {day}")),
                it.price.map(price),
                it.allow_excess.then(|| "excess allowed".to_owned()),
                it.delivery.map(|sequence| format!("returns from #{sequence}")),
            ];
            format!("terms: {}", terms.into_iter().flatten().collect::<Vec<_>>().join(", "))
        }
        EventBody::PurchasePriced(it) => format!("priced at {}", price(it.price)),
        EventBody::StockValued(it) => {
            let change = |it: &ValueChange| {
                format!(
                    "{} {} {}",
                    subject(it.item, it.stage, names),
                    word(&it.cause),
                    worth(it.change, it.item, names)
                )
            };
            let changes: Vec<String> = it.changes.iter().map(change).collect();
            format!("value in {}: {}", names.plant_name(it.changes[0].plant), changes.join("; "))
        }
        EventBody::StockRevalued(it) => format!("revalued {}, {}", code(it.item), it.reason),
        EventBody::PriceCorrected(it) => {
            format!("{} {} now at {}, {}", it.quantity, code(it.item), price(it.correction.price), it.correction.reason)
        }
        EventBody::ValueCarriedOver(it) => format!("carried over {}", code(it.item)),
        _ => return None,
    })
}

/// Writes the actual cost of a plant's stock and work in progress, and its changes by cause.
pub fn costs(ledger: &Ledger, plant: &str, names: &Names, out: &mut String) {
    for item in ledger.items().map(|item| item.asset) {
        for &stage in ValueStage::ALL {
            let (mut held, mut causes) = (Valuation::default(), Vec::new());
            for (cause, total) in ledger.value_totals(names.plant(plant), item, stage) {
                held = Valuation { quantity: held.quantity + total.quantity, value: held.value + total.value };
                causes.push(format!("{} {}", word(&cause), worth(total, item, names)));
            }
            if !causes.is_empty() {
                let _ = writeln!(
                    out,
                    "  {} {}: {}",
                    subject(item, stage, names),
                    worth(held, item, names),
                    causes.join(", ")
                );
            }
        }
    }
}
