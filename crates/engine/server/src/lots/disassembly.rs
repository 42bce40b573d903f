//! Resolves a disassembly: locates the products, finds the work orders that made them, and selects the parts.

use super::outcome::{Failure, Selection, has_role};
use super::parts::{self, Part, Unclear};
use super::recoveries::is_recovered_lot;
use crate::history::{EventReader, HistoryReader, ReadFault};
use crate::query::{OrderHistory, ProductFilter, components, find_orders, name_of};
use counterfoil_core::command::{Disassemble, DisassemblyOptions, LotResolution, Material, RecoveredPart};
use counterfoil_core::types::{AssetId, Code, Day, PlantId, PrincipalId, Quantity, Role, Sequence};
use counterfoil_core::{Ledger, Rejection, decimal};
use counterfoil_proto::convert::ToWire as _;
use counterfoil_proto::v1 as pb;

// The fields of `DisassembleProductsRequest` that errors name.
const LOCATION: &str = "location_id";
const LOT: &str = "product.lot";
const QUANTITY: &str = "product.quantity";
const RECOVERED: &str = "recovered";
const WORK_ORDER: &str = "options.work_order_id";
const AS_MADE_ON: &str = "options.as_made_on_day";
const PART_LOTS: &str = "options.part_lots";

/// The maximum number of lots or work orders that an error lists. A gRPC status must fit in a header.
const SOURCES_LISTED_MAX: usize = 16;

/// A disassembly, as the client sent it.
#[derive(Debug, Clone)]
pub struct Disassembly {
    command: Disassemble,
    options: DisassemblyOptions,
}

/// The products that a disassembly takes.
#[derive(Debug)]
pub(super) struct Products {
    disassembly: Disassembly,
    by: PrincipalId,
    /// The products' lots, or one `None` if they are not lot-tracked.
    lots: Vec<Option<Code>>,
    /// The lot that holds all the products, if there is one.
    only_lot: Option<Code>,
    /// The plants to search for work orders, starting with the location's plant.
    plants: Vec<PlantId>,
    orders: Vec<OrderHistory>,
    /// The number of `lots` that one of the `orders` made.
    lots_made: usize,
    is_truncated: bool,
    /// Whether no work order made the products, and a disassembly created one of their lots.
    is_recovered: bool,
}

impl Disassembly {
    pub fn new(command: &Disassemble) -> Self {
        Self { options: command.options.clone().unwrap_or_default(), command: command.clone() }
    }

    pub(super) fn locate(self, ledger: &Ledger, by: PrincipalId) -> Result<Products, Failure> {
        let location = self.command.location;
        let own_plant = ledger.plants().find(|plant| plant.locations.contains(&location)).map(|plant| plant.id);
        let mut plants = Vec::new();
        match own_plant {
            Some(plant) if !has_role(ledger, by, Role::Planner, plant) => return Err(Failure::Denied),
            Some(_) if self.options.all_parts || !self.command.recovered.is_empty() => {
                plants.extend(ledger.plants().map(|plant| plant.id));
                plants.sort_unstable_by_key(|plant| (Some(*plant) != own_plant, *plant));
            }
            Some(_) => {}
            None if ledger.access_control_enabled()
                && !ledger.plants().any(|it| has_role(ledger, by, Role::Planner, it.id)) =>
            {
                return Err(Failure::Denied);
            }
            None => self.unavailable(Rejection::NotALocation, LOCATION, "is not a location of a plant")?,
        }
        let (lots, only_lot) = self.product_lots(ledger)?;
        Ok(Products {
            disassembly: self,
            by,
            lots,
            only_lot,
            plants,
            orders: Vec::new(),
            lots_made: 0,
            is_truncated: false,
            is_recovered: false,
        })
    }

    /// Returns the lots that the products are taken from, and the lot that holds them all, if there is one.
    fn product_lots(&self, ledger: &Ledger) -> Result<(Vec<Option<Code>>, Option<Code>), Failure> {
        let Disassemble { location, product, .. } = self.command;
        let mut lots = vec![product.lot];
        let mut only_lot = product.lot;
        let is_tracked = ledger.item(product.component).is_some_and(|item| item.lot_tracked);
        match product.lot {
            None if !is_tracked => {}
            Some(_) if !is_tracked => {
                self.unavailable(Rejection::NotLotTracked, LOT, "the product is not lot-tracked")?
            }
            Some(number) => {
                let mut held = ledger.lots(location, product.component);
                if !held.any(|lot| lot.number == number && lot.quantity >= product.quantity) {
                    self.unavailable(
                        Rejection::LotTooSmall,
                        LOT,
                        "the location does not have this quantity of the lot",
                    )?;
                }
            }
            None => {
                let next = ledger.next_lots(location, product.component, product.quantity);
                lots = next.iter().map(|lot| Some(lot.number)).collect();
                if next.iter().map(|lot| lot.quantity.0).sum::<u64>() < product.quantity.0 {
                    let message =
                        "the location has too few products in lots that are not blocked (expired or quarantined)";
                    self.unavailable(Rejection::InsufficientAvailable, LOT, message)?;
                } else if let [only] = next[..] {
                    only_lot = Some(only.number);
                }
            }
        }
        Ok((lots, only_lot))
    }

    /// Handles products that are not in stock. Fails if only their history could supply the parts. Otherwise the ledger
    /// decides, because a location may have a credit limit.
    fn unavailable(&self, rejection: Rejection, field: &str, message: &str) -> Result<(), Failure> {
        let requires_history = self.options.all_parts && self.options.as_made_on.is_none();
        if requires_history { Err(Failure::rule(rejection, field, message)) } else { Ok(()) }
    }
}

impl Products {
    /// Finds the work orders that made each lot, in the first plant that has any.
    pub fn with_orders(mut self, reader: &HistoryReader, last: Sequence) -> Result<Self, ReadFault> {
        let item = self.product().component;
        let only = self.disassembly.options.work_order;
        let mut events = EventReader::new(reader);
        for &lot in &self.lots {
            for &plant in &self.plants {
                let (orders, is_truncated) = find_orders(&mut events, ProductFilter { plant, item, lot }, only, last)?;
                self.is_truncated |= is_truncated;
                if !orders.is_empty() {
                    self.lots_made += 1;
                    self.orders.extend(orders);
                    break;
                }
            }
        }
        if self.orders.is_empty() && !self.plants.is_empty() {
            for &lot in self.lots.iter().flatten() {
                self.is_recovered |= is_recovered_lot(&mut events, item, lot, last)?;
            }
        }
        Ok(self)
    }

    /// Selects the parts and their lots.
    pub fn select(&self, ledger: &Ledger) -> Result<Selection, Failure> {
        let mut selection = Selection::default();
        let mut recovered = Vec::new();
        if self.orders.is_empty() {
            let materials = self.without_history(ledger)?;
            self.check_lots_specified(ledger, &materials)?;
            recovered.extend(materials.into_iter().map(|material| RecoveredPart { material, expires: None }));
            selection.is_search_truncated = self.is_truncated;
        } else {
            let parts = self.built_in(ledger)?;
            for part in &parts {
                let assigned = self.assign_lot(ledger, part.clone())?;
                if assigned.material.lot.is_none() && part.sources.len() > 1 {
                    selection.merged.push(assigned.material.component);
                }
                if assigned.material.lot.is_some_and(|lot| part.is_limited_to_own_units(lot.as_str())) {
                    selection.returned.push(assigned.material);
                }
                recovered.push(assigned);
            }
        }
        let product_lots = self.lots.iter().flatten().copied().filter(|_| self.only_lot.is_none()).collect();
        selection.resolution = LotResolution { rejection: None, lot: self.only_lot, product_lots, parts: recovered };
        Ok(selection)
    }

    const fn product(&self) -> Material {
        self.disassembly.command.product
    }

    /// Returns the parts of products that no work order made. The ledger bounds them by the bills of materials.
    fn without_history(&self, ledger: &Ledger) -> Result<Vec<Material>, Failure> {
        let Disassembly { command, options, .. } = &self.disassembly;
        if let Some(id) = options.work_order.filter(|_| !self.plants.is_empty()) {
            let message = format!("order {id} did not make these products");
            return Err(Failure::rule(Rejection::LotNotFromOrder, WORK_ORDER, &message));
        }
        if !options.all_parts {
            return Ok(command.recovered.clone());
        }
        let Some(day) = options.as_made_on else {
            let orders = if self.is_truncated { "no recent work order" } else { "no work order" };
            let message =
                format!("{orders} made these products; specify the date of their bill of materials, or list the parts");
            return Err(Failure::rule(Rejection::PartsUnknown, AS_MADE_ON, &message));
        };
        let parts = components(ledger, command.product.component, command.product.quantity.0, day)
            .map_err(|error| Failure::rule(Rejection::PartsUnknown, AS_MADE_ON, &error.to_string()))?;
        Ok(parts.iter().map(from_wire).collect())
    }

    /// Requires the parts' lots if the products lost their history in a disassembly, because new lots would drop the
    /// parts' expiry dates and quarantines.
    fn check_lots_specified(&self, ledger: &Ledger, parts: &[Material]) -> Result<(), Failure> {
        let needs_lot =
            |part: &Material| part.lot.is_none() && ledger.item(part.component).is_some_and(|item| item.lot_tracked);
        if self.is_recovered && parts.iter().any(needs_lot) {
            let message = "the products were recovered into a new lot, which has no history; specify each part's lot";
            return Err(Failure::rule(Rejection::LotRequired, RECOVERED, message));
        }
        Ok(())
    }

    /// Rejects more products than the candidates made, if other orders may have made the rest from other parts.
    fn check_units(&self, ledger: &Ledger, candidates: &[pb::Composition]) -> Result<(), Failure> {
        let omits_orders =
            self.is_truncated || self.disassembly.options.work_order.is_some() || candidates.len() < self.orders.len();
        let units: u128 = candidates.iter().map(|it| u128::from(it.units)).sum();
        if omits_orders && units < u128::from(self.product().quantity.0) {
            let orders = self.describe_orders(ledger);
            let message =
                format!("exceeds what the selected orders made; specify one order at a time (found {orders})");
            return Err(Failure::rule(Rejection::LotNotFromOrder, QUANTITY, &message));
        }
        Ok(())
    }

    /// Returns the parts to recover, with the lots that the command specifies for them.
    fn built_in(&self, ledger: &Ledger) -> Result<Vec<Part>, Failure> {
        let compositions: Vec<_> = self.orders.iter().map(|order| order.composition(ledger)).collect();
        self.check_lots_agree(&compositions)?;
        let candidates = self.candidates(ledger, compositions);
        self.check_units(ledger, &candidates)?;
        let mut parts = if self.disassembly.options.all_parts {
            self.all_parts(ledger, &candidates)?
        } else {
            self.listed_parts(ledger, &candidates)?
        };
        for lot in &self.disassembly.options.part_lots {
            specify_lot(&mut parts, lot.as_str())?;
        }
        Ok(parts)
    }

    /// Rejects products from several lots, unless those lots are known to contain the same parts.
    fn check_lots_agree(&self, compositions: &[pb::Composition]) -> Result<(), Failure> {
        let [Some(first), _, ..] = self.lots[..] else { return Ok(()) };
        let count = self.lots.len();
        if self.lots_made == count
            && !self.is_truncated
            && parts::all(compositions, self.product().quantity.0).is_some()
        {
            return Ok(());
        }
        let message =
            format!("the products would come from {count} lots whose parts may differ; specify one, such as {first}");
        Err(Failure::rule(Rejection::LotRequired, LOT, &message))
    }

    /// Returns the compositions that the products may have.
    fn candidates(&self, ledger: &Ledger, mut compositions: Vec<pb::Composition>) -> Vec<pb::Composition> {
        let Material { component, quantity, .. } = self.product();
        let units: u128 = compositions.iter().map(|it| u128::from(it.units)).sum();
        if self.only_lot.is_some() && !self.is_truncated && units == u128::from(quantity.0) {
            return vec![parts::sum(&compositions, quantity.0)];
        }
        if let Some(view) = self.disassembly.options.as_made_on.and_then(|day| ledger.bom_on(component, day))
            && compositions.iter().any(|it| it.version == view.bom.version.0)
        {
            compositions.retain(|it| it.version == view.bom.version.0);
        }
        compositions
    }

    fn all_parts(&self, ledger: &Ledger, candidates: &[pb::Composition]) -> Result<Vec<Part>, Failure> {
        let orders = self.describe_orders(ledger);
        let is_lot_incomplete = self.only_lot.is_some() && self.is_truncated;
        let Some(parts) = parts::all(candidates, self.product().quantity.0).filter(|_| !is_lot_incomplete) else {
            let message = format!("{orders} made these products from different parts or lots; specify the order");
            return Err(Failure::rule(Rejection::PartsUnknown, WORK_ORDER, &message));
        };
        if parts.is_empty() {
            let message = format!("this quantity has no recoverable parts, according to {orders}; scrap it instead");
            return Err(Failure::rule(Rejection::NotBuiltIn, QUANTITY, &message));
        }
        Ok(parts)
    }

    fn listed_parts(&self, ledger: &Ledger, candidates: &[pb::Composition]) -> Result<Vec<Part>, Failure> {
        let listed: Vec<pb::Material> = self.disassembly.command.recovered.to_wire();
        let orders = self.describe_orders(ledger);
        let problem = match parts::listed(candidates, self.product().quantity.0, &listed) {
            Ok(parts) => return Ok(parts),
            Err(None) => format!("no single work order used all of these parts; checked {orders}"),
            Err(Some((item, most))) => {
                let most = match ledger.asset(AssetId(item)) {
                    Some(asset) if most > 0 => format!("at most {}", decimal::format(most.into(), asset.scale)),
                    _ => "no".to_owned(),
                };
                format!("these products contain {most} {}, according to {orders}", name_of(ledger, AssetId(item)))
            }
        };
        let hint = if self.is_truncated { "; specify an earlier work order" } else { "" };
        Err(Failure::rule(Rejection::NotBuiltIn, RECOVERED, &format!("{problem}{hint}")))
    }

    fn assign_lot(&self, ledger: &Ledger, mut part: Part) -> Result<RecoveredPart, Failure> {
        let is_blocked = self.only_lot.is_some_and(|lot| ledger.lot_terms(self.product().component, lot).is_blocked());
        let is_released = self.disassembly.command.release_reason.is_some();
        let code = name_of(ledger, AssetId(part.material.component_id));
        part.material.lot = part.lot(is_blocked, is_released).map_err(|problem| match problem {
            Unclear::SeveralLots => {
                let lots: Vec<&str> =
                    part.sources.iter().map(|source| source.lot.as_str()).take(SOURCES_LISTED_MAX).collect();
                let more = if part.sources.len() > lots.len() { " and others" } else { "" };
                let message =
                    format!("{code} came from lots {}{more}; specify the lot to return it to", lots.join(", "));
                Failure::rule(Rejection::LotRequired, PART_LOTS, &message)
            }
            Unclear::FromBlocked(lot) => {
                let message = format!(
                    "{code} came from lot {lot}, which is blocked; return it to that lot, or release the parts"
                );
                Failure::rule(Rejection::SourceBlocked, PART_LOTS, &message)
            }
        })?;
        if part.extends_expiry() {
            return Err(above_source(&part.material.lot));
        }
        Ok(RecoveredPart { material: from_wire(&part.material), expires: part.inherited_expiry(is_released).map(Day) })
    }

    /// Names the work orders that made the products, if the caller may read them.
    fn describe_orders(&self, ledger: &Ledger) -> String {
        if !self.orders.iter().all(|history| has_role(ledger, self.by, Role::Reader, history.order().plant)) {
            return "another plant's work orders".to_owned();
        }
        let mut ids: Vec<String> = self.orders.iter().map(|history| history.order().id.to_string()).collect();
        ids.dedup();
        let more = if self.is_truncated || ids.len() > SOURCES_LISTED_MAX { " and others" } else { "" };
        ids.truncate(SOURCES_LISTED_MAX);
        format!("work order{} {}{more}", if ids.len() == 1 { "" } else { "s" }, ids.join(", "))
    }
}

/// Returns the failure for more parts than their lot can have in the products.
pub(super) fn above_source(lot: &str) -> Failure {
    let message = format!("the products are not known to contain this quantity of lot {lot}; specify another lot");
    Failure::rule(Rejection::NotBuiltIn, RECOVERED, &message)
}

/// Specifies `lot` for each part that came from it and has no lot yet.
fn specify_lot(parts: &mut [Part], lot: &str) -> Result<(), Failure> {
    if parts.iter().all(|part| part.source(lot).is_none()) {
        return Err(Failure::rule(Rejection::NotBuiltIn, PART_LOTS, &format!("no recovered part came from lot {lot}")));
    }
    for part in parts.iter_mut().filter(|part| part.material.lot.is_empty() && part.source(lot).is_some()) {
        lot.clone_into(&mut part.material.lot);
    }
    if parts.iter().all(|part| part.material.lot != lot) {
        let message = format!("no part returns to lot {lot}, because another lot is already specified for that part");
        return Err(Failure::rule(Rejection::ComponentTwice, PART_LOTS, &message));
    }
    Ok(())
}

/// Converts a derived part. The ledger validates its quantity.
fn from_wire(material: &pb::Material) -> Material {
    Material {
        component: AssetId(material.component_id),
        quantity: Quantity(material.quantity),
        lot: Code::new(&material.lot),
    }
}
