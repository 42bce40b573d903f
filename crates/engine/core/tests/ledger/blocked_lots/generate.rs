//! Generates the commands of a small factory in which lots are often blocked, as lines of a transcript.

use counterfoil_core::event::{EventBody, Record};
use counterfoil_core::types::{Day, Sequence};
use counterfoil_rng::Rng;
use counterfoil_testkit::fold::Fold;

use crate::golden::names::Names;

/// The day on which a history starts.
pub const FIRST_DAY: i32 = 100;

/// The factory. The yard and the dealer have credit, the depot can become a location, and boxes are not lot-tracked.
pub const SETUP: &str = "\
asset USD 0; asset GLUE 0 material; asset PANEL 0 product; asset OFFCUT 0 material; asset CART 0 product
asset BOX 0 product; account house; account shelf; account yard; account depot; account dealer
account bank issuer; account supplier issuer; account customer issuer
account works issuer; account dump issuer; account found issuer
item GLUE buy tracked; item OFFCUT buy tracked; item PANEL make tracked; item CART make tracked; item BOX make
describe GLUE substitute 2 OFFCUT
plant WEST production works scrap dump adjustment found at shelf yard; market GLUE/USD
bom PANEL 1 from 0 needs 2 GLUE yields 1 OFFCUT; bom PANEL 2 from 1 needs 2 GLUE yields 1 OFFCUT steps PRESS
bom CART 1 needs 1 PANEL 1 GLUE; bom BOX 1 needs 1 GLUE
allow yard GLUE credit 6; allow dealer GLUE credit 6
transfer bank shelf 999 USD; transfer bank yard 999 USD; transfer bank depot 999 USD; transfer bank dealer 999 USD
buy PO for WEST into shelf from supplier 999 GLUE due 200
receive shelf 12 GLUE from supplier lot A; receive shelf 12 GLUE from supplier lot B
receive shelf 3 PANEL from supplier lot A";

const LOCATIONS: [&str; 4] = ["shelf", "shelf", "shelf", "yard"];
const OTHERS: [&str; 8] = ["customer", "customer", "dealer", "dealer", "depot", "supplier", "dump", "works"];
const ITEMS: [&str; 8] = ["GLUE", "GLUE", "GLUE", "GLUE", "PANEL", "PANEL", "CART", "OFFCUT"];

/// One step of a history.
pub enum Step {
    /// Proposals, each with one command or one chain.
    Commands(Vec<Vec<String>>),
    NextDay,
}

/// A generator of one kind of step.
type Kind = fn(&mut Generator, &mut Rng, &Fold) -> Vec<String>;

pub struct Generator {
    pub names: Names,
    has_releases: bool,
    /// The kinds of step in this history. Leaving some out makes the others interact more often.
    kinds: Vec<Kind>,
    today: i32,
    labels: u32,
    /// The commands that settle or reverse earlier ones.
    follow_ups: Vec<String>,
    trades: Vec<Sequence>,
}

impl Generator {
    pub fn new(level: u32, seed: u64) -> Self {
        let optional: [(Kind, usize); 5] =
            [(Self::stock, 4), (Self::ledger, 4), (Self::trade, 2), (Self::work, 8), (Self::disassemble, 1)];
        let mut rng = Rng::new(seed);
        let chosen = optional.into_iter().filter(|_| rng.chance(70));
        let kinds =
            chosen.flat_map(|(kind, weight)| vec![kind; weight]).chain([Self::lot as Kind, Self::lot, Self::receive]);
        let (names, has_releases, kinds) = (Names::default(), level >= 3, kinds.collect());
        Self { names, has_releases, kinds, today: FIRST_DAY, labels: 0, follow_ups: Vec::new(), trades: Vec::new() }
    }

    /// Notes the ids that a record assigned.
    pub fn observe(&mut self, record: &Record) {
        for (sequence, body, _) in record.view().events() {
            match body {
                EventBody::WorkOrderCreated(it) => self.names.add_work_order(it.order.command, it.order.id),
                EventBody::PurchaseOrdered(it) => self.names.add_bought("PO", it.purchase.id.0, it.purchase.item),
                EventBody::Trade(_) | EventBody::TradeSettled(_) => self.trades.push(sequence),
                _ => {}
            }
        }
    }

    pub fn step(&mut self, rng: &mut Rng, fold: &Fold, today: Day) -> Step {
        self.today = today.0;
        if rng.chance(4) {
            return Step::NextDay;
        }
        let lines = rng.pick(&self.kinds)(self, rng, fold);
        Step::Commands(lines.split_inclusive(|line| !line.starts_with("linked")).map(<[String]>::to_vec).collect())
    }

    fn label(&mut self) -> String {
        self.labels += 1;
        format!("c{}", self.labels)
    }

    /// Returns one of an account's lot numbers, or a common number if the account has none.
    fn number(&self, rng: &mut Rng, fold: &Fold, account: &str, item: &str) -> String {
        let lots = fold.lots_of(self.names.account(account), self.names.asset(item).id);
        if lots.is_empty() { (*rng.pick(&["A", "B", "C"])).to_owned() } else { rng.pick(&lots).to_string() }
    }

    /// Returns a clause that names a lot, or nothing.
    fn lot_clause(&self, rng: &mut Rng, fold: &Fold, account: &str, item: &str) -> String {
        if rng.chance(50) { format!("lot {}", self.number(rng, fold, account, item)) } else { String::new() }
    }

    fn lot(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<String> {
        let production = &fold.production;
        let lots: Vec<_> = match rng.below(4) {
            0 => production.lot_terms.keys().copied().collect(),
            1 => production.orders.values().flat_map(|open| open.lots.keys().copied()).collect(),
            _ => production.lots.keys().map(|(_, asset, number)| (*asset, *number)).collect(),
        };
        let Some(&(asset, number)) = (!lots.is_empty()).then(|| rng.pick(&lots)) else { return Vec::new() };
        let is_quarantined = production.lot_terms.get(&(asset, number)).is_some_and(|terms| terms.quarantined);
        let change = match rng.below(10) {
            0..7 if is_quarantined => "free TESTED".to_owned(),
            0..6 => "quarantine CRACKS".to_owned(),
            6 => "expires never".to_owned(),
            _ => format!("expires {}", self.today - 1 + rng.below(3) as i32),
        };
        vec![format!("lot {} {number} {change}", self.names.asset_code(asset).0)]
    }

    fn receive(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<String> {
        let (location, lot) = (*rng.pick(&LOCATIONS), self.lot_clause(rng, fold, "supplier", "GLUE"));
        let receipt = match rng.below(3) {
            0 => format!("purchase PO.1 6 from {} {lot}", rng.pick(&["supplier", "supplier", "dump"])),
            _ => format!("receive {location} 6 GLUE from supplier {lot}"),
        };
        let is_dated = self.has_releases && !lot.is_empty() && rng.chance(50);
        vec![if is_dated {
            format!("with GLUE expires {} {receipt}", self.today + rng.below(2) as i32)
        } else if self.has_releases && rng.chance(25) {
            format!("with GLUE price 1 {receipt}")
        } else {
            receipt
        }]
    }

    fn stock(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<String> {
        let (location, other, item) = (*rng.pick(&LOCATIONS), *rng.pick(&OTHERS), *rng.pick(&ITEMS));
        let (quantity, lot) = (rng.between(1, 4), self.lot_clause(rng, fold, location, item));
        let on_hand = fold.held(self.names.account(location), self.names.asset(item).id).posted;
        // Goods that are written off in one location turn up in another.
        if rng.chance(10) {
            return vec![format!("adjust shelf -1 {item} LOST {lot}"), format!("adjust yard 1 {item} FOUND")];
        }
        vec![match rng.below(20) {
            0..4 => format!("issue {location} {quantity} {item} to {other} {lot}"),
            4..8 => {
                format!("receive {location} {quantity} {item} from {other} {}", self.lot_clause(rng, fold, other, item))
            }
            8..11 => format!("move {location} {} {quantity} {item} {lot}", rng.pick(&["yard", "shelf", "depot"])),
            11..13 => format!("scrap {location} {quantity} {item} BROKEN {lot}"),
            13..16 => format!("adjust {location} {}{quantity} {item} FOUND {lot}", rng.pick(&["-", ""])),
            16..18 => format!("count {location} {} {item} YEARLY {lot}", (on_hand + 2 - quantity as i64).max(0)),
            18 => format!("give-back PO.1 {quantity} CRACKS {lot}"),
            _ => "plant WEST production works scrap dump adjustment found at shelf yard depot".to_owned(),
        }]
    }

    /// Generates transfers, chains and transactions, and the commands that settle or reverse them.
    fn ledger(&mut self, rng: &mut Rng, _: &Fold) -> Vec<String> {
        if !self.follow_ups.is_empty() && rng.chance(35) {
            let follow_up = self.follow_ups.swap_remove(rng.below(self.follow_ups.len() as u64) as usize);
            return vec![follow_up];
        }
        let accounts = ["shelf", "shelf", "yard", "yard", "depot", "dealer", "dealer", "customer", "customer", "dump"];
        let [from, to, onward] = [(); 3].map(|()| *rng.pick(&accounts));
        let (goods, label) = (format!("{} GLUE", rng.between(1, 4)), self.label());
        let (follow_up, lines) = match rng.below(8) {
            0..3 => (
                format!("reverse {label} {to} {from} {goods}"),
                vec![format!("transfer {from} {to} {goods} as {label}")],
            ),
            3..5 => (format!("post {label}"), vec![format!("transfer {from} {to} {goods} pending as {label}")]),
            5 => (format!("capture {label}"), vec![format!("authorize {from} {to} {goods} as {label}")]),
            6 => (
                format!("refund {label}"),
                vec![format!("transaction {from} {to} {goods} and {to} {onward} {goods} as {label}")],
            ),
            _ => (
                format!("reverse {label} {to} {from} {goods}"),
                vec![
                    format!("linked transfer {from} {to} {goods} as {label}"),
                    format!("transfer {to} {onward} {goods}"),
                ],
            ),
        };
        let is_transaction = !lines[0].contains("transfer");
        if is_transaction && !self.has_releases {
            return Vec::new();
        }
        self.follow_ups.push(follow_up);
        lines
    }

    fn trade(&mut self, rng: &mut Rng, _: &Fold) -> Vec<String> {
        let [one, other] = [(); 2].map(|()| *rng.pick(&["shelf", "yard", "depot", "dealer", "customer"]));
        let quantity = rng.between(1, 4);
        vec![match rng.below(8) {
            0 | 1 if self.has_releases && !self.trades.is_empty() => {
                format!("cancel-trade #{}", rng.pick(&self.trades))
            }
            2 if self.has_releases => format!("report-trade {one} {other} {quantity} GLUE/USD @ 1"),
            _ => format!("order {one} {} {quantity} GLUE/USD @ 1", rng.pick(&["buy", "sell"])),
        }]
    }

    fn new_order(&mut self, rng: &mut Rng) -> Vec<String> {
        let (product, version) = *rng.pick(&[("PANEL", 1), ("PANEL", 1), ("PANEL", 2), ("CART", 1), ("BOX", 1)]);
        let (location, label, is_backflush) = (*rng.pick(&LOCATIONS), self.label(), rng.chance(30));
        let backflush = if is_backflush { "backflush" } else { "" };
        let over_issue = if rng.chance(60) { "over-issue" } else { "" };
        let terms = format!("from {location} into shelf version {version} {backflush} {over_issue}");
        let mut lines =
            vec![format!("work-order WEST 3 {product} {terms} as {label}"), format!("release {label} partial")];
        lines.extend((!is_backflush && rng.chance(70)).then(|| format!("issue-to {label}")));
        lines
    }

    fn work(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<String> {
        let orders: Vec<_> = fold.production.orders.values().collect();
        if orders.is_empty() || orders.len() < 3 && rng.chance(15) {
            return self.new_order(rng);
        }
        let open = *rng.pick(&orders);
        let (order, product) =
            (self.names.work_order_label(open.order.id), self.names.asset_code(open.order.product).0);
        let lot = if product == "BOX" { String::new() } else { self.lot_clause(rng, fold, "shelf", &product) };
        let issued: Vec<_> =
            open.lots.keys().map(|(asset, number)| (self.names.asset_code(*asset).0, *number)).collect();
        let issued = (!issued.is_empty()).then(|| rng.pick(&issued).clone());
        let line = match (rng.below(28), issued) {
            (24 | 25, Some((item, number))) => format!("lot {item} {number} expires {}", self.today - 1),
            (26, _) => format!("require {order} {} GLUE", rng.between(1, 20)),
            (0..2, _) => format!("issue-to {order} 2 GLUE {}", self.lot_clause(rng, fold, "shelf", "GLUE")),
            (2, _) => format!("issue-to {order}"),
            (3, Some((item, number))) => format!("return-from {order} 2 {item} lot {number}"),
            (4, _) => format!("return-from {order} 1 GLUE"),
            (5 | 6, Some((item, number))) if self.has_releases => format!("accept {order} {item} {number} TESTED"),
            (7, _) if self.has_releases => format!("accept {order} {product} {} TESTED", rng.pick(&["A", "B", "C"])),
            (8..10, _) => format!("undo {order} good 1 {lot}"),
            // The lot of a completion is blocked before or after the completion is undone.
            (10, _) if product != "BOX" => {
                let mut lines = [
                    format!("complete {order} good 1 lot C"),
                    format!("lot {product} C quarantine CRACKS"),
                    format!("undo {order} good 1 lot C"),
                ];
                lines.swap(1, 1 + rng.below(2) as usize);
                return lines.to_vec();
            }
            (11, _) => format!("{} {order} scrap 1 {lot}", rng.pick(&["complete", "undo"])),
            (12, _) => format!("{} {order}", rng.pick(&["finish", "abandon"])),
            (13, _) => format!("replan {order} to {} {product}", rng.between(1, 5)),
            (14, _) if rng.chance(50) => format!("substitute {order} 1 GLUE by OFFCUT"),
            (14, _) => format!("require {order} 3 OFFCUT"),
            (15..19, _) if !open.operations.is_empty() => {
                format!("report {order} 0 {}", rng.pick(&["good 2", "scrap 1"]))
            }
            _ => format!("complete {order} good 1 {lot}"),
        };
        vec![line]
    }

    fn disassemble(&mut self, rng: &mut Rng, fold: &Fold) -> Vec<String> {
        let (product, part) = *rng.pick(&[("PANEL", "GLUE"), ("PANEL", "OFFCUT"), ("CART", "PANEL"), ("BOX", "GLUE")]);
        let verb = if self.has_releases && rng.chance(30) { "salvage TESTED" } else { "disassemble" };
        let lot =
            if product == "BOX" { String::new() } else { format!("lot {}", self.number(rng, fold, "shelf", product)) };
        let (quantity, part_lot) = (*rng.pick(&[1, 1, 1, 2, 3, 5]), self.lot_clause(rng, fold, "shelf", part));
        vec![format!("{verb} shelf 1 {product} {lot} into {quantity} {part} {part_lot}")]
    }
}
