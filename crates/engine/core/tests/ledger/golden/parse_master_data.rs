//! Parses master data for items, locations and work centres, and the commands that depend on it.

use counterfoil_core::command::{
    Body, Capacity, ChangeMaterials, DayCapacity, DescribeItem, Disassemble, MaterialChange, PolicyKey, PriceBreak,
    SetStockPolicy, SetWorkCentre, StockPolicy, Substitute, Substitution, Supplier, WorkCentreKey,
};
use counterfoil_core::types::{Price, Quantity, Text};

use crate::golden::parse::{Parser, Result};

impl Parser<'_, '_> {
    /// Parses a master data command. Returns `None` for any other verb.
    pub fn master_data(&mut self, verb: &str) -> Option<Result<Body>> {
        Some(match verb {
            "describe" => self.describe().map(Body::from),
            "keep" => self.keep(),
            "work-centre" => self.work_centre(),
            "require" | "substitute" => self.change_materials(verb),
            "disassemble" => self.disassemble().map(Box::new).map(Body::Disassemble),
            _ => return self.planning(verb),
        })
    }

    /// Parses a number of hours into seconds.
    pub fn hours(&mut self, key: &str) -> Result<u32> {
        Ok(self.keyed(key, 2, 0)? as u32 * 36)
    }

    pub fn describe(&mut self) -> Result<DescribeItem> {
        let asset = self.known_asset()?;
        let cents = self.names.asset("USD").scale;
        let mut details = DescribeItem { asset: asset.id, ..DescribeItem::default() };
        if self.eat("cost") {
            details.fine_cost = Some(self.decimal("a cost", cents + 6)?);
        }
        while self.eat("substitute") {
            let (quantity, item) = self.goods()?;
            let per = Quantity(self.keyed("for", asset.scale, 1)?);
            details.substitutes.get_or_insert_default().push(Substitute { item: item.id, quantity, per });
        }
        while self.eat("supplier") {
            let mut supplier = Supplier {
                account: self.known_account()?,
                code: Text::default(),
                lead_days: self.eat("lead").then(|| self.small("days")).transpose()?,
                minimum: Quantity(self.keyed("minimum", asset.scale, 0)?),
                multiple: Quantity(self.keyed("multiple", asset.scale, 0)?),
                prices: Vec::new(),
            };
            while self.eat("price") {
                let price = Price(self.decimal("a price", cents)?);
                supplier.prices.push(PriceBreak { from: Quantity(self.keyed("from", asset.scale, 0)?), price });
            }
            details.suppliers.get_or_insert_default().push(supplier);
        }
        Ok(details)
    }

    fn keep(&mut self) -> Result<Body> {
        let plant = self.next("a plant")?;
        let (plant, item) = (self.names.plant(plant), self.known_asset()?);
        let key =
            PolicyKey { plant, item: item.id, location: self.eat("at").then(|| self.known_account()).transpose()? };
        let policy = StockPolicy {
            safety_stock: Quantity(self.keyed("safety", item.scale, 0)?),
            reorder_point: Quantity(self.keyed("reorder", item.scale, 0)?),
            maximum: Quantity(self.keyed("maximum", item.scale, 0)?),
            from: self.eat("from").then(|| self.known_account()).transpose()?,
            lead_days: self.keyed("lead", 0, 0)? as u32,
        };
        Ok(Body::SetStockPolicy(Box::new(SetStockPolicy { key, policy: (!self.eat("no-more")).then_some(policy) })))
    }

    fn work_centre(&mut self) -> Result<Body> {
        let plant = self.next("a plant")?;
        let key = WorkCentreKey { plant: self.names.plant(plant), name: self.code("a work centre")? };
        let mut capacity = Capacity { seconds_per_day: self.hours("hours")?, days: Vec::new() };
        while self.eat("on") {
            capacity.days.push(DayCapacity { day: self.day()?, seconds: self.hours("hours")? });
        }
        Ok(Body::SetWorkCentre(Box::new(SetWorkCentre { key, capacity: Some(capacity) })))
    }

    fn change_materials(&mut self, verb: &str) -> Result<Body> {
        let work_order = self.known_work_order()?;
        let (quantity, component) = self.goods()?;
        let change = match verb {
            "require" => MaterialChange::Require(quantity),
            _ if self.eat("by") => MaterialChange::Substitute(Substitution { quantity, by: self.known_asset()?.id }),
            _ => return Err("by ITEM is missing".to_owned()),
        };
        Ok(Body::ChangeMaterials(ChangeMaterials { work_order, component: component.id, change }))
    }

    pub fn disassemble(&mut self) -> Result<Disassemble> {
        let mut disassemble = Disassemble {
            location: self.known_account()?,
            product: self.material()?,
            recovered: Vec::new(),
            options: None,
            release_reason: None,
        };
        self.eat("into");
        while self.peek().is_some_and(|word| word != "as") {
            disassemble.recovered.push(self.material()?);
        }
        Ok(disassemble)
    }
}
