//! Parses planning commands and queries. crates/engine/core/tests/golden/README.md describes the notation.

use counterfoil_core::command::{
    Body, ClosePlan, ClosePurchase, ConfirmPurchase, CreatePlan, DemandLine, FirmPlan, LinkPurchase,
    PlaceCustomerOrder, PlacePricedOrder, PlacePurchaseOrder, PurchaseOrderLine, PurchaseReceipt, ReceivePurchase,
    ReturnPurchase, SetPlanLines,
};
use counterfoil_core::production::RequirementsQuery;
use counterfoil_core::production::mrp::Scheduling;
use counterfoil_core::types::{AssetId, BomVersion, Code, OverIssue, PlanId, PlanLineId, Price, PurchaseId, Quantity};

use crate::golden::names::Names;
use crate::golden::parse::{Parser, Result, number};

impl Parser<'_, '_> {
    /// Parses a plan or purchase command. Returns `None` for any other verb.
    pub fn planning(&mut self, verb: &str) -> Option<Result<Body>> {
        Some(match verb {
            "plan" => self.create_plan(),
            "demand" => self.set_lines(),
            "no-demand" => self.remove_lines(),
            "firm" => self.firm(),
            "close-plan" => self.known_plan().map(|plan| Body::ClosePlan(ClosePlan { plan })),
            "purchase" => self.receive_purchase(),
            "link" => self.link_purchase(),
            "sell" => self.place_customer_order(),
            "buy" => self.place_purchase_order(),
            "confirm" => self.confirm_purchase(),
            "give-back" => self.return_purchase(),
            "close-purchase" => {
                self.known_purchase().map(|(purchase, _)| Body::ClosePurchase(ClosePurchase { purchase }))
            }
            _ => return None,
        })
    }

    fn create_plan(&mut self) -> Result<Body> {
        let (plant, name) = (self.next("a plant")?, self.next("a name")?);
        let name = Code::new(name).ok_or("a bad name")?;
        Ok(Body::CreatePlan(CreatePlan { plant: self.names.plant(plant), name }))
    }

    pub(super) fn known_plan(&mut self) -> Result<PlanId> {
        let label = self.label()?;
        Ok(self.names.plan(label))
    }

    /// Parses numbered demand lines, such as `1: 12 CART due 15 2: 3 BOX due 18`.
    fn lines(&mut self) -> Result<Vec<DemandLine>> {
        let mut lines = Vec::new();
        while let Some(line) = self.peek().and_then(|word| word.strip_suffix(':')) {
            self.next("a line")?;
            let line = PlanLineId(number(line, 0)? as u32);
            let (quantity, product) = self.goods()?;
            if !self.eat("due") {
                return Err("due DAY is missing".to_owned());
            }
            lines.push(DemandLine { line, product: product.id, quantity, due: self.day()? });
        }
        Ok(lines)
    }

    fn set_lines(&mut self) -> Result<Body> {
        Ok(Body::SetPlanLines(SetPlanLines { plan: self.known_plan()?, set: self.lines()?, remove: Vec::new() }))
    }

    fn remove_lines(&mut self) -> Result<Body> {
        let plan = self.known_plan()?;
        let mut remove = Vec::new();
        while self.peek().is_some_and(|word| word != "as") {
            remove.push(PlanLineId(self.small("a line")?));
        }
        Ok(Body::SetPlanLines(SetPlanLines { plan, set: Vec::new(), remove }))
    }

    /// Builds the command that firms the result of the last `requirements` query.
    fn firm(&mut self) -> Result<Body> {
        let plan = self.known_plan()?;
        let location = self.keyed_account("from")?;
        let output = if self.eat("into") { self.known_account()? } else { location };
        let backflush = self.eat("backflush");
        let over_issue = if self.eat("over-issue") { OverIssue::Warn } else { OverIssue::Refuse };
        let (computed_at, orders) = self.names.calculated.clone().ok_or("nothing was calculated")?;
        Ok(Body::FirmPlan(FirmPlan { plan, computed_at, location, output, backflush, over_issue, orders, more: false }))
    }

    /// Parses a purchase label. Returns the purchase and the scale of its item.
    pub(super) fn known_purchase(&mut self) -> Result<(PurchaseId, u8)> {
        let label = self.next("a purchase")?;
        let (id, scale) = self.names.ordered(label).ok_or(format!("there is no {label}"))?;
        Ok((PurchaseId(id), scale))
    }

    /// Parses a purchase and the order to link it to, such as `spring.5 b1`. A purchase alone, such as `spring.5`,
    /// removes the link.
    fn link_purchase(&mut self) -> Result<Body> {
        let (purchase, _) = self.known_purchase()?;
        let order = if self.peek().is_some_and(|word| word != "as") { Some(self.label()?) } else { None };
        Ok(Body::LinkPurchase(LinkPurchase { purchase, order }))
    }

    /// Parses a customer order, such as `sell SO-1 for WEST to bob 1: 3 CART due 18`.
    fn place_customer_order(&mut self) -> Result<Body> {
        let number = Code::new(self.next("a number")?).ok_or("a bad number")?;
        if !self.eat("for") {
            return Err("for PLANT is missing".to_owned());
        }
        let plant = self.next("a plant")?;
        let plant = self.names.plant(plant);
        let customer = self.keyed_account("to")?;
        Ok(Body::PlaceCustomerOrder(PlaceCustomerOrder { plant, customer, number, lines: self.lines()? }))
    }

    /// Parses a purchase order, such as
    /// `buy PO-7 for WEST into shelf from supplier: 4 WHEEL due 18 at 2.50 10 AXLE due 20 for spring.3`.
    fn place_purchase_order(&mut self) -> Result<Body> {
        let number = Code::new(self.next("a number")?).ok_or("a bad number")?;
        if !self.eat("for") {
            return Err("for PLANT is missing".to_owned());
        }
        let plant = self.next("a plant")?;
        let plant = self.names.plant(plant);
        let (location, supplier) = (self.keyed_account("into")?, self.keyed_account("from")?);
        let (mut lines, mut prices) = (Vec::new(), Vec::new());
        while self.peek().is_some_and(|word| word != "as") {
            let (quantity, item) = self.goods()?;
            if !self.eat("due") {
                return Err("due DAY is missing".to_owned());
            }
            let due = self.day()?;
            let price = Price(self.keyed("at", self.names.asset("USD").scale, 0)?);
            prices.push(self.eat("exactly").then(|| self.exact_price(item.scale)).transpose()?);
            let planned = if self.eat("for") { Some(self.known_purchase()?.0) } else { None };
            lines.push(PurchaseOrderLine { planned, item: item.id, quantity, due, price });
        }
        let order = PlacePurchaseOrder { plant, location, supplier, number, lines };
        if prices.iter().any(Option::is_some) {
            return Ok(Body::PlacePricedOrder(Box::new(PlacePricedOrder { order, prices, older_form: false })));
        }
        Ok(Body::from(order))
    }

    /// Parses a supplier's confirmation, such as `confirm PO-7.1 4 by 20`.
    fn confirm_purchase(&mut self) -> Result<Body> {
        let (purchase, scale) = self.known_purchase()?;
        let quantity = Quantity(number(self.next("a quantity")?, scale)?);
        if !self.eat("by") {
            return Err("by DAY is missing".to_owned());
        }
        Ok(Body::ConfirmPurchase(ConfirmPurchase { purchase, quantity, due: self.day()? }))
    }

    /// Parses a return to the supplier, such as `give-back PO-7.1 2 CRACKS lot L-1 replace`.
    fn return_purchase(&mut self) -> Result<Body> {
        let (purchase, scale) = self.known_purchase()?;
        let quantity = Quantity(number(self.next("a quantity")?, scale)?);
        let reason = Code::new(self.next("a reason")?).ok_or("a bad reason")?;
        let (lot, replace) = (self.lot()?, self.eat("replace"));
        Ok(Body::ReturnPurchase(ReturnPurchase { purchase, quantity, lot, reason, replace }))
    }

    fn receive_purchase(&mut self) -> Result<Body> {
        let (purchase, scale) = self.known_purchase()?;
        let text = self.next("a quantity")?;
        let quantity = Quantity(number(text, scale)?);
        let receipt = if self.eat("from") {
            let from = self.known_account()?;
            Some(PurchaseReceipt { from, lot: self.lot()? })
        } else {
            None
        };
        let earlier_receipt = self.eat("receipt").then(|| self.event_sequence()).transpose()?;
        Ok(Body::from(ReceivePurchase {
            purchase,
            quantity,
            receipt,
            earlier_receipt,
            refuse_ambiguous: self.eat("strict"),
        }))
    }
}

/// Parses a requirements query: `WEST on 10 [plan p1] [what-if 1: 12 CART due 15 …] [version CART 2 …]`.
pub fn question(line: &str, names: &mut Names) -> Result<RequirementsQuery> {
    let mut parser = Parser::new(line, names);
    let plant = parser.next("a plant")?;
    let plant = parser.names.plant(plant);
    if !parser.eat("on") {
        return Err("on DAY is missing".to_owned());
    }
    let mut question = RequirementsQuery::new(plant, parser.day()?);
    if parser.eat("plan") {
        question.draft = Some(parser.known_plan()?);
    }
    if parser.eat("what-if") {
        question.what_if = parser.lines()?;
    }
    question.expedited = parser.eat("expedited");
    question.substituted = parser.eat("substituted");
    if parser.eat("scheduled") {
        let bounds = (0..=30).map(|days| counterfoil_core::types::Day(question.planning_date.0 + days)).collect();
        question.scheduling = Some(Scheduling { bounds, ahead_days: parser.keyed("ahead", 0, 0)? as u32 });
    }
    while parser.eat("version") {
        let product = parser.known_asset()?.id;
        question.versions.push((product, BomVersion(parser.small("a version")?)));
    }
    parser.end()?;
    Ok(question)
}

/// Parses an available-to-promise query, such as `CART of WEST on 10`.
pub fn promise(line: &str, names: &mut Names) -> Result<(AssetId, RequirementsQuery)> {
    let mut parser = Parser::new(line, names);
    let item = parser.known_asset()?.id;
    if !parser.eat("of") {
        return Err("of PLANT is missing".to_owned());
    }
    let plant = parser.next("a plant")?;
    let plant = parser.names.plant(plant);
    if !parser.eat("on") {
        return Err("on DAY is missing".to_owned());
    }
    let question = RequirementsQuery::new(plant, parser.day()?);
    parser.end()?;
    Ok((item, question))
}
