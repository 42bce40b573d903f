//! Enters a generated network and its situation into a ledger, using indirect features where possible. Stock is entered
//! in boxes and at two locations, safety stock through stock policies, lead times and lot rules through suppliers,
//! receipts as amended orders, and demand as transfers to another plant and as work orders with substitutes. The
//! ledger's plan must equal the reference planner's plan for the original network.

use std::cell::RefCell;
use std::collections::BTreeMap;

use counterfoil_core::command::{self, Body, Command, PolicyKey, Proposal, StockPolicy, Substitute};
use counterfoil_core::event::{Effects, EventBody};
use counterfoil_core::production::mrp::{self, Day, LotRule, Network, Plan, Stock, calculate};
use counterfoil_core::production::{Requirements, RequirementsInput, RequirementsQuery};
use counterfoil_core::rules::LEVEL_NEWEST;
use counterfoil_core::types::{
    AccountId, AssetId, AssetKind, Attrition, BomVersion, Code, CommandId, LogIndex, OverIssue, PlanLineId, PlantId,
    Price, PurchaseId, Quantity, Source, Stamp, Term, Text, Timestamp, UnitName, WorkOrderId,
};
use counterfoil_core::{Ledger, MemoryHistory};

use crate::mrp::generate::Case;
use crate::mrp::{for_all_networks, reference};
use counterfoil_rng::Rng;
use counterfoil_testkit::scale::scaled;

const HERE: PlantId = PlantId(1);
const THERE: PlantId = PlantId(2);
const ISSUER: AccountId = AccountId(1);
const LOCATIONS: [AccountId; 2] = [AccountId(2), AccountId(3)];
const OTHERS: AccountId = AccountId(4);
/// The network's item ids are multiples of three, so these ids are free.
const MONEY: AssetId = AssetId(1);
/// The product of the work orders that represent demand. It is made from `BLANK`.
const JIG: AssetId = AssetId(2);
const BLANK: AssetId = AssetId(4);
/// A decoy value, given to settings that are later overridden or corrected. It must not affect any plan.
const DECOY: u32 = 77;

pub struct Scenario {
    ledger: Ledger,
    history: MemoryHistory,
    rng: Rng,
    commands: u64,
    what_if: Vec<command::DemandLine>,
    /// The items that the other plant supplies.
    transferred: Vec<AssetId>,
    substitutes: BTreeMap<AssetId, Substitute>,
}

fn code(text: &str) -> Code {
    Code::new(text).expect("a code")
}

fn plain(asset: AssetId, source: Source) -> command::DefineItem {
    let (nothing, lot_rule) = (Quantity(0), LotRule::LotForLot);
    let (safety_stock, reorder_point, standard_cost, currency) = (nothing, nothing, Price(1), MONEY);
    command::DefineItem {
        asset,
        source,
        lead_days: 0,
        lot_rule,
        safety_stock,
        reorder_point,
        standard_cost,
        currency,
        phantom: false,
        lot_tracked: false,
    }
}

fn bom(product: AssetId, bom: &mrp::Bom) -> Body {
    let line = |it: &mrp::Line| {
        let mrp::Line { component, quantity, setup, multiple, .. } = *it;
        command::BomLine {
            component,
            quantity,
            attrition: Attrition(it.attrition),
            setup,
            multiple,
            optional: !it.presence.counts(),
        }
    };
    let operation = |it: &mrp::Operation| {
        let mrp::Operation { work_centre, setup_seconds, run_seconds, lead_days, cost_per_hour: hourly_cost } = *it;
        command::Operation { work_centre, setup_seconds, run_seconds, lead_days, hourly_cost }
    };
    Body::DefineBom(Box::new(command::DefineBom {
        product,
        version: BomVersion(bom.version),
        from: bom.effective_from,
        output: bom.output,
        lines: bom.lines.iter().map(line).collect(),
        by_products: bom
            .by_products
            .iter()
            .map(|it| command::ByProduct { asset: it.item, quantity: it.quantity })
            .collect(),
        operations: bom.operations.iter().map(operation).collect(),
    }))
}

fn of_a_blank(product: AssetId) -> Body {
    let mrp::Source::Make(boms) = crate::mrp::shop::made(product.0, DECOY, &[(BLANK.0, 1)]).source else {
        unreachable!("the item is manufactured")
    };
    bom(product, &boms[0])
}

impl Scenario {
    /// Applies a command and returns the sequence of its first event.
    fn apply_command(&mut self, body: Body) -> u64 {
        self.commands += 1;
        let (time, id) = (Timestamp(self.commands), CommandId(self.commands.into()));
        let proposal = Proposal {
            level: Some(LEVEL_NEWEST),
            ..Proposal::new(time, vec![Command { id, linked: false, body, annotations: None }])
        };
        let mut effects = Effects::default();
        self.ledger.apply(
            Stamp { term: Term(1), index: LogIndex(self.commands), time },
            &proposal,
            &mut self.history,
            &mut effects,
        );
        let (sequence, event, _) =
            effects.records().last().and_then(|record| record.events().next()).expect("a record");
        assert!(!matches!(event, EventBody::Rejected(_)), "{event:?} of {:?}", proposal.commands);
        sequence.0
    }

    pub fn of(case: &Case, seed: u64) -> Self {
        let (ledger, history, rng) = (Ledger::default(), MemoryHistory::default(), Rng::new(seed));
        let (what_if, transferred, substitutes) = Default::default();
        let mut scenario = Self { ledger, history, rng, commands: 0, what_if, transferred, substitutes };
        scenario.define_plants(&case.situation);
        for asset in [MONEY, JIG, BLANK].into_iter().chain(case.items.iter().map(|item| item.id)) {
            let code = code(&format!("A{asset}"));
            scenario.apply_command(Body::CreateAsset(command::CreateAsset {
                asset,
                code,
                scale: 0,
                kind: AssetKind::Material,
            }));
        }
        scenario.apply_command(Body::DefineItem(plain(BLANK, Source::Buy)));
        scenario.apply_command(Body::DefineItem(plain(JIG, Source::Make)));
        scenario.apply_command(of_a_blank(JIG));
        for item in &case.items {
            scenario.item(item, has_expiring_stock(case, item.id));
        }
        for item in &case.items {
            if let mrp::Source::Make(boms) = &item.source {
                for it in boms {
                    scenario.apply_command(bom(item.id, it));
                }
            }
            let other = scenario.rng.pick(&case.items).id;
            let substitute = Substitute {
                item: other,
                quantity: Quantity(scenario.rng.between(1, 3)),
                per: Quantity(scenario.rng.between(1, 3)),
            };
            if other != item.id {
                scenario.substitutes.insert(item.id, substitute);
                scenario.describe(command::DescribeItem {
                    asset: item.id,
                    substitutes: Some(vec![substitute]),
                    ..Default::default()
                });
            }
        }
        case.situation.available.iter().for_each(|stock| scenario.stock(stock));
        case.situation.receipts.iter().filter(|it| it.quantity.0 > 0).for_each(|receipt| scenario.receipt(receipt));
        case.situation.demands.iter().filter(|it| it.quantity.0 > 0).for_each(|demand| scenario.demand(demand));
        scenario
    }

    fn describe(&mut self, describe: command::DescribeItem) {
        self.apply_command(Body::from(describe));
    }

    fn set_policy(&mut self, plant: PlantId, item: AssetId, location: Option<AccountId>, policy: StockPolicy) {
        let key = PolicyKey { plant, item, location };
        self.apply_command(Body::SetStockPolicy(Box::new(command::SetStockPolicy { key, policy: Some(policy) })));
    }

    fn define_plants(&mut self, situation: &mrp::Situation) {
        for account in [ISSUER, LOCATIONS[0], LOCATIONS[1], OTHERS] {
            self.apply_command(Body::CreateAccount(command::CreateAccount {
                account,
                issuer: account == ISSUER,
                restricted: false,
                user_data: 0,
                description: None,
            }));
        }
        for (plant, locations) in [(HERE, LOCATIONS.to_vec()), (THERE, vec![OTHERS])] {
            let (name, production, scrap, adjustment) = (code(&format!("P{plant}")), ISSUER, ISSUER, ISSUER);
            self.apply_command(Body::DefinePlant(command::DefinePlant {
                plant,
                name,
                production,
                scrap,
                adjustment,
                locations,
            }));
        }
        // A generated calendar has holidays only near the planning date, so a week far in the future shows its working
        // weekdays.
        let works = |day: &Day| situation.calendar.is_working(*day);
        let weekdays = (1_000..1_007).map(Day).filter(works).map(|day| 1 << day.weekday()).sum();
        let holidays = (-20..70).map(Day).filter(|day| !works(day)).collect();
        let seconds_per_day = situation.calendar.seconds_per_day();
        self.apply_command(Body::SetCalendar(command::SetCalendar {
            plant: HERE,
            weekdays,
            holidays,
            seconds_per_day,
        }));
    }

    fn item(&mut self, item: &mrp::Item, lot_tracked: bool) {
        let asset = item.id;
        let mut defined = command::DefineItem {
            lead_days: item.lead_days_min,
            lot_rule: item.lot,
            phantom: item.phantom,
            lot_tracked,
            ..plain(asset, Source::Make)
        };
        let mut policy =
            StockPolicy { safety_stock: item.safety_stock, maximum: item.maximum, ..StockPolicy::default() };
        let mut supplier = None;
        match (&item.source, self.rng.below(3)) {
            (mrp::Source::Make(_), _) => {}
            (mrp::Source::Buy { lead_days }, 0) => (defined.source, defined.lead_days) = (Source::Buy, *lead_days),
            (mrp::Source::Buy { lead_days }, 1) => (policy.from, policy.lead_days) = (Some(OTHERS), *lead_days),
            (mrp::Source::Buy { lead_days }, _) => {
                let (mut minimum, mut multiple) = (Quantity(0), Quantity(0));
                if let LotRule::Multiple { minimum: least, multiple: step } = item.lot {
                    (minimum, multiple, defined.lot_rule) = (least, step, LotRule::LotForLot);
                }
                (defined.source, defined.lead_days) = (Source::Buy, DECOY);
                let (account, code, lead_days, prices) = (ISSUER, Text::default(), Some(*lead_days), Vec::new());
                supplier = Some(command::Supplier { account, code, lead_days, minimum, multiple, prices });
            }
        }
        let has_policy = policy.maximum.0 > 0 || policy.from.is_some() || self.rng.chance(50);
        let in_locations = self.rng.chance(50);
        let own = Quantity(if in_locations { self.rng.below(item.safety_stock.0 + 1) } else { item.safety_stock.0 });
        (policy.safety_stock, defined.safety_stock) = (own, if has_policy { Quantity(DECOY.into()) } else { own });
        self.apply_command(Body::DefineItem(defined));
        if has_policy {
            self.set_policy(HERE, asset, None, policy);
        }
        if policy.from.is_some() {
            self.transferred.push(asset);
            self.apply_command(of_a_blank(asset));
        }
        let first = self.rng.below(item.safety_stock.0 + 1);
        for (location, part) in LOCATIONS.into_iter().zip([first, item.safety_stock.0 - first]).filter(|_| in_locations)
        {
            self.set_policy(
                HERE,
                asset,
                Some(location),
                StockPolicy { safety_stock: Quantity(part), ..StockPolicy::default() },
            );
        }
        let conversions = vec![command::Conversion { unit: UnitName::cut("box"), quantity: Quantity(8) }];
        let units = Some(command::Units { stock: UnitName::cut("g"), conversions });
        self.describe(command::DescribeItem {
            asset,
            units,
            suppliers: supplier.map(|it| vec![it]),
            ..Default::default()
        });
    }

    /// Converts a quantity to a random unit and parses it back using the item's units, as for user input.
    fn typed(&mut self, item: AssetId, quantity: u64) -> Quantity {
        let (thousandths, unit) = *self.rng.pick(&[(125, "box"), (1, "kg"), (1_000_000, "mg")]);
        let number = counterfoil_core::decimal::format((quantity * thousandths).into(), 3);
        self.ledger
            .item_details(item)
            .expect("the item has details")
            .units
            .quantity(&number, unit, 0)
            .expect("whole grams")
    }

    fn stock(&mut self, stock: &Stock) {
        let lot = stock.expires.map(|day| code(&format!("UNTIL-{day}")));
        if let Some(lot) = lot {
            let change = command::LotChange::Expires(stock.expires);
            self.apply_command(Body::SetLot(command::SetLot { asset: stock.item, lot, change }));
        }
        let first = self.rng.below(stock.quantity.0 + 1);
        for (location, part) in
            LOCATIONS.into_iter().zip([first, stock.quantity.0 - first]).filter(|(_, part)| *part > 0)
        {
            let (asset, quantity) = (stock.item, self.typed(stock.item, part));
            self.apply_command(Body::from(command::ReceiveStock { location, asset, quantity, from: ISSUER, lot }));
        }
    }

    /// Places a purchase order with a wrong day and too large a quantity, then confirms it with the correct values.
    fn purchase(
        &mut self,
        (plant, location, supplier): (PlantId, AccountId, AccountId),
        item: AssetId,
        quantity: Quantity,
        due: Day,
    ) {
        let line = command::PurchaseOrderLine {
            planned: None,
            item,
            quantity: Quantity(DECOY.into()),
            due: Day(500),
            price: Price(0),
        };
        let order = command::PlacePurchaseOrder { plant, location, supplier, number: code("PO"), lines: vec![line] };
        let purchase = PurchaseId(self.apply_command(Body::from(order)));
        let quantity = self.typed(item, quantity.0);
        self.apply_command(Body::ConfirmPurchase(command::ConfirmPurchase { purchase, quantity, due }));
    }

    fn receipt(&mut self, receipt: &mrp::Receipt) {
        self.purchase((HERE, LOCATIONS[1], ISSUER), receipt.item, receipt.quantity, receipt.due);
    }

    fn demand(&mut self, demand: &mrp::Demand) {
        let mrp::Demand { item, quantity, due, .. } = *demand;
        match self.rng.below(2) {
            // A manually entered transfer ships immediately, which is on the ledger's first day.
            _ if due.0 <= 0 && !self.transferred.contains(&item) => {
                self.set_policy(THERE, item, None, StockPolicy { from: Some(LOCATIONS[0]), ..StockPolicy::default() });
                self.purchase((THERE, OTHERS, LOCATIONS[0]), item, quantity, Day(300));
            }
            0 => self.what_if.push(command::DemandLine {
                line: PlanLineId(demand.id as u32 + 1),
                product: item,
                quantity,
                due,
            }),
            _ => self.substituted(item, quantity, due),
        }
    }

    /// Creates demand for the item `by` through a work order. The item is substituted for four of the order's `BLANK`
    /// components. The order is then moved to the day `start` and reduced to those four units.
    fn substituted(&mut self, by: AssetId, quantity: Quantity, start: Day) {
        let (location, far) = (LOCATIONS[0], Day(400));
        let (version, backflush, optional, over_issue) = (None, false, false, OverIssue::Refuse);
        let (plant, product, output) = (HERE, JIG, location);
        let new = command::CreateWorkOrder {
            plant,
            product,
            quantity: Quantity(9),
            version,
            location,
            output,
            start: far,
            due: far,
            backflush,
            optional,
            over_issue,
        };
        let work_order = WorkOrderId(self.apply_command(Body::CreateWorkOrder(new)));
        self.apply_command(Body::ReleaseWorkOrder(command::ReleaseWorkOrder { work_order, partial: true }));
        let substitutes = Some(vec![Substitute { item: by, quantity, per: Quantity(4) }]);
        self.describe(command::DescribeItem { asset: BLANK, substitutes, ..Default::default() });
        let change = command::MaterialChange::Substitute(command::Substitution { quantity: Quantity(4), by });
        self.apply_command(Body::ChangeMaterials(command::ChangeMaterials { work_order, component: BLANK, change }));
        self.apply_command(Body::ReplanWorkOrder(command::ReplanWorkOrder {
            work_order,
            quantity: Quantity(4),
            start,
            due: far,
        }));
    }

    pub fn input(&self, today: Day, substituted: bool) -> RequirementsInput {
        let query =
            RequirementsQuery { what_if: self.what_if.clone(), substituted, ..RequirementsQuery::new(HERE, today) };
        self.ledger.requirements_input(&query).expect("the query is valid")
    }

    fn plan(&self, today: Day, substituted: bool) -> Requirements {
        self.input(today, substituted).calculate().expect("generated numbers are small")
    }
}

fn has_expiring_stock(case: &Case, item: AssetId) -> bool {
    case.situation.available.iter().any(|stock| stock.item == item && stock.expires.is_some())
}

fn orders(plan: &Plan) -> reference::Orders {
    let mut orders = reference::Orders::new();
    for (_, order) in plan.orders() {
        *orders.entry((order.item, order.release, order.due)).or_default() += i128::from(order.quantity.0);
    }
    orders
}

fn agrees(rules: bool) {
    let proposals = RefCell::new(0);
    for_all_networks(rules, |case, network: &Network, plan| {
        let mut case = case.clone();
        case.situation.stocked_elsewhere.clear();
        let expected = |case: &Case| match rules {
            false => reference::orders(&case.items, &case.situation),
            // The reference planner does not support lot, loss and rounding rules. With those rules, compare with
            // `calculate` on the original network, which other tests check.
            true => orders(&calculate(network, &case.situation).expect("generated numbers are small")),
        };
        let (scenario, today) = (Scenario::of(&case, plan.requirement_count() as u64), case.situation.planning_date);
        let found = scenario.plan(today, false);
        let before = expected(&case);
        assert_eq!(orders(&found.plan), before);

        let sum = |orders: &reference::Orders, item| {
            orders.iter().filter(|(key, _)| key.0 == item).map(|(_, it)| it).sum::<i128>()
        };
        for it in &found.substitutes {
            let ratio = scenario.substitutes[&it.item];
            assert_eq!(
                (it.by, it.by_quantity.0),
                (ratio.item, (it.quantity.0 * ratio.quantity.0).div_ceil(ratio.per.0))
            );
            let mut left = it.by_quantity.0;
            for stock in case.situation.available.iter_mut().filter(|stock| stock.item == it.by) {
                let part = left.min(stock.quantity.0);
                (stock.quantity.0, left) = (stock.quantity.0 - part, left - part);
            }
            assert_eq!(left, 0, "{it:?} is in stock");
            case.situation.available.push(Stock { item: it.item, quantity: it.quantity, expires: None });
            assert!(found.plan.requirements_of(it.item).any(|(_, row)| row.need.is_use()), "{it:?} is a material");
        }
        if found.substitutes.is_empty() {
            return;
        }
        let after = orders(&scenario.plan(today, true).plan);
        // The loop above does not know which lots a proposal uses.
        if !found.substitutes.iter().any(|it| has_expiring_stock(&case, it.by)) {
            assert_eq!(after, expected(&case));
        }
        for it in &found.substitutes {
            let of_substitute = |orders: &reference::Orders| {
                orders.clone().into_iter().filter(|(key, _)| key.0 == it.by).collect::<Vec<_>>()
            };
            if found.substitutes.iter().all(|other| other.item != it.by) {
                assert_eq!(of_substitute(&after), of_substitute(&before), "{it:?} must use only surplus stock");
            }
            assert!(
                rules || sum(&before, it.item) - sum(&after, it.item) == it.quantity.0.into(),
                "{it:?} must reduce the purchases"
            );
        }
        *proposals.borrow_mut() += 1;
    });
    let proposals = proposals.into_inner();
    assert!(proposals as u64 >= scaled(200), "{proposals}");
}

#[test]
fn ledger_plan_matches_reference_planner() {
    agrees(false);
}

#[test]
fn ledger_plan_uses_supplier_lots_and_plant_maximum() {
    agrees(true);
}
