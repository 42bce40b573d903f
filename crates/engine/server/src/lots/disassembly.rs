//! Resolves a disassembly: locates the products, finds the work orders that made them, and selects the parts.

use std::collections::BTreeSet;

use super::allocation::{Conflict, Portion, Request, allocate, draw_available};
use super::batch::{DrawTotals, Rounding};
use super::outcome::{Failure, Selection, has_role};
use super::provenance::{Provenance, Search};
use crate::history::{HistoryReader, ReadFault};
use crate::query::{components, name_of};
use counterfoil_core::command::{BatchDraw, Disassemble, DisassemblyOptions, LotResolution, Material, RecoveredPart};
use counterfoil_core::production::EXPLOSION_MAX;
use counterfoil_core::types::{AssetId, Code, PlantId, PrincipalId, Quantity, Role, Sequence};
use counterfoil_core::{Ledger, Rejection, decimal};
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

/// The maximum number of draws and source lots in a resolution, which one event must hold.
const ENTRIES_MAX: usize = 8_192;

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
    /// The quantity of each lot. Products that are not lot-tracked have one entry.
    lots: Vec<Material>,
    /// The lot that holds all the products, if there is one.
    only_lot: Option<Code>,
    /// The plants to search for work orders, starting with the location's plant.
    plants: Vec<PlantId>,
    valued_since: Option<Sequence>,
    provenance: Provenance,
}

impl Disassembly {
    pub fn new(command: &Disassemble) -> Self {
        Self { options: command.options.clone().unwrap_or_default(), command: command.clone() }
    }

    pub(super) fn locate(self, ledger: &Ledger, by: PrincipalId) -> Result<Products, Failure> {
        let location = self.command.location;
        let own_plant = ledger.plant_at(location).map(|plant| plant.id);
        let mut plants = Vec::new();
        match own_plant {
            Some(plant) if !has_role(ledger, by, Role::Planner, plant) => return Err(Failure::Denied),
            // The ledger rejects the command.
            Some(_) if repeats_item(self.command.recovered.iter()) => {}
            Some(own) => {
                let holding = ledger.plants_holding(self.command.product.component).map(|plant| plant.id);
                plants.extend(holding.filter(|plant| *plant != own));
                plants.sort_unstable();
                plants.insert(0, own);
            }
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
            valued_since: ledger.valued_since(),
            provenance: Provenance::default(),
        })
    }

    /// Returns the lots that the products are taken from, and the lot that holds them all, if there is one.
    fn product_lots(&self, ledger: &Ledger) -> Result<(Vec<Material>, Option<Code>), Failure> {
        let Disassemble { location, product, .. } = self.command;
        let mut lots = vec![product];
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
                lots = ledger.next_lots(location, product.component, product.quantity);
                if lots.iter().map(|lot| lot.quantity.0).sum::<u64>() < product.quantity.0 {
                    let message =
                        "the location has too few products in lots that are not blocked (expired or quarantined)";
                    self.unavailable(Rejection::InsufficientAvailable, LOT, message)?;
                } else if let [only] = lots[..] {
                    only_lot = only.lot;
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
    /// Reads the products' history through event `last`.
    pub fn with_history(mut self, reader: &HistoryReader, last: Sequence) -> Result<Self, ReadFault> {
        if !self.plants.is_empty() {
            let work_order = self.disassembly.options.work_order;
            let search = Search {
                item: self.product().component,
                plants: &self.plants,
                work_order,
                valued_since: self.valued_since,
                last,
            };
            self.provenance = search.read(reader, self.lots.iter().map(|product| product.lot).collect())?;
        }
        Ok(self)
    }

    /// Selects the parts and their lots.
    pub fn select(&self, ledger: &Ledger) -> Result<Selection, Failure> {
        self.check_search()?;
        let options = &self.disassembly.options;
        let (portions, totals) = self.provenance.portions(ledger, &self.lots, options.as_made_on);
        let product_lots = self.lots.iter().copied().filter(|it| it.lot.is_some() && self.only_lot.is_none()).collect();
        let mut resolution = LotResolution { lot: self.only_lot, product_lots, ..LotResolution::default() };
        let batches = portions.iter().flat_map(|portion| &portion.batches);
        let units_left = batches.map(|batch| totals.units_left(batch)).reduce(u64::saturating_add);
        if units_left.is_some_and(|left| left < self.product().quantity.0)
            && let Some(reason) = ledger.product_rejection(&self.disassembly.command)
        {
            // A stock shortage is a rejection, not an invalid request.
            resolution.rejection = Some(reason);
        } else if !options.all_parts && self.disassembly.command.recovered.is_empty() {
            resolution.draws = self.draws_for(ledger, &portions, totals, &[])?;
        } else if let Some(left) = units_left.filter(|&left| left > 0 || options.work_order.is_some()) {
            if let Some(materials) = self.partly_external_parts(ledger, &portions, left) {
                resolution.draws = self.draws_for(ledger, &portions, totals, &materials)?;
                resolution.parts = without_sources(materials);
            } else {
                (resolution.parts, resolution.draws) = allocate(&portions, &totals, &self.request(ledger))
                    .map_err(|conflict| self.explain(ledger, conflict))?;
            }
            self.require_parts(ledger, &resolution.parts)?;
        } else {
            let materials = self.without_history(ledger)?;
            self.check_untraced(ledger, &materials)?;
            resolution.parts = without_sources(materials);
        }
        if !resolution.draws.is_empty() {
            check_size(&resolution)?;
        }
        let merged = resolution.parts.iter().filter(|part| part.material.lot.is_none() && part.source_lots.len() > 1);
        let merged = merged.map(|part| part.material.component).collect();
        let is_search_truncated = self.provenance.is_truncated && resolution.draws.is_empty();
        Ok(Selection { resolution, merged, is_search_truncated })
    }

    /// Returns the parts of more products than their work orders have `left`, so that some came from elsewhere.
    /// The ledger does not bound a resolution with draws, so listed parts must fit one order's content per product.
    fn partly_external_parts(&self, ledger: &Ledger, portions: &[Portion], left: u64) -> Option<Vec<Material>> {
        let [portion] = portions else { return None };
        if portion.units <= left {
            return None;
        }
        let parts = self.without_history(ledger).ok()?;
        self.check_untraced(ledger, &parts).ok()?;
        let listed = &self.disassembly.command.recovered;
        let fits = portion.batches.iter().any(|batch| {
            listed.iter().all(|part| part.quantity.0 <= batch.share(part.component, portion.units, Rounding::Down))
        });
        fits.then_some(parts)
    }

    /// Returns the draws of a disassembly that recovers `parts`, none of them lot-tracked, from each portion.
    fn draws_for(
        &self,
        ledger: &Ledger,
        portions: &[Portion],
        mut totals: DrawTotals,
        parts: &[Material],
    ) -> Result<Vec<BatchDraw>, Failure> {
        let options = &self.disassembly.options;
        if let Some(&lot) = options.part_lots.first() {
            return Err(self.explain(ledger, Conflict::NotASource(lot)));
        }
        let mut draws = Vec::new();
        for portion in portions {
            let order = options.work_order.filter(|_| !portion.is_mixed);
            let batches = portion.batches.iter().filter(|batch| order.is_none_or(|id| id == batch.order)).collect();
            draws.extend(draw_available(&mut totals, batches, portion.units, parts));
        }
        let units: u64 = draws.iter().map(|draw| draw.units.0).sum();
        if options.work_order.is_some() && units < self.product().quantity.0 {
            return Err(self.explain(ledger, Conflict::TooFewProducts(units)));
        }
        Ok(draws)
    }

    /// Requires that the search found the specified work order, or else every order that made a lot.
    fn check_search(&self) -> Result<(), Failure> {
        match self.disassembly.options.work_order {
            Some(id) if !self.plants.is_empty() && !self.provenance.orders().contains_key(&id) => {
                let limit = if self.provenance.is_truncated { ", or its history is too long to read" } else { "" };
                let message = format!("order {id} did not make these products{limit}");
                Err(Failure::rule(Rejection::LotNotFromOrder, WORK_ORDER, &message))
            }
            None if self.provenance.is_truncated && self.lots.iter().any(|product| product.lot.is_some()) => {
                let message = "the products' history is too long to search; specify one lot and its work order";
                Err(Failure::rule(Rejection::PartsUnknown, WORK_ORDER, message))
            }
            _ => Ok(()),
        }
    }

    fn request(&self, ledger: &Ledger) -> Request {
        let Disassembly { command, options } = &self.disassembly;
        let is_blocked = self.only_lot.is_some_and(|lot| ledger.lot_terms(command.product.component, lot).is_blocked());
        let is_released = command.release_reason.is_some();
        Request {
            listed: command.recovered.clone(),
            part_lots: options.part_lots.clone(),
            work_order: options.work_order,
            rounding: if options.all_parts { Rounding::Down } else { Rounding::Up },
            is_quarantined: is_blocked && !is_released,
            is_released,
        }
    }

    const fn product(&self) -> Material {
        self.disassembly.command.product
    }

    /// Returns the parts of products that no work order made. The ledger bounds them by the bills of materials.
    fn without_history(&self, ledger: &Ledger) -> Result<Vec<Material>, Failure> {
        let Disassembly { command, options, .. } = &self.disassembly;
        if !options.all_parts {
            return Ok(command.recovered.clone());
        }
        let Some(day) = options.as_made_on else {
            let orders = if self.provenance.is_truncated { "no recent work order" } else { "no work order" };
            let message =
                format!("{orders} made these products; specify the date of their bill of materials, or list the parts");
            return Err(Failure::rule(Rejection::PartsUnknown, AS_MADE_ON, &message));
        };
        let parts = components(ledger, command.product.component, command.product.quantity.0, day)
            .map_err(|error| Failure::rule(Rejection::PartsUnknown, AS_MADE_ON, &error.to_string()))?;
        Ok(parts.iter().map(from_wire).collect())
    }

    /// Rejects lot-tracked parts of products that an unknown work order may have made. Their terms are unknown.
    fn check_untraced(&self, ledger: &Ledger, parts: &[Material]) -> Result<(), Failure> {
        let is_tracked = |part: &Material| ledger.item(part.component).is_some_and(|item| item.lot_tracked);
        if !self.provenance.is_external() && parts.iter().any(is_tracked) {
            return Err(untraceable());
        }
        Ok(())
    }

    fn require_parts(&self, ledger: &Ledger, parts: &[RecoveredPart]) -> Result<(), Failure> {
        if parts.is_empty() {
            let orders = self.describe_orders(ledger);
            let message = format!("this quantity has no recoverable parts, according to {orders}; scrap it instead");
            return Err(Failure::rule(Rejection::NotBuiltIn, QUANTITY, &message));
        }
        Ok(())
    }

    fn explain(&self, ledger: &Ledger, conflict: Conflict) -> Failure {
        let orders = self.describe_orders(ledger);
        let (rejection, field, message) = match conflict {
            Conflict::TooFewProducts(_) | Conflict::BatchesDiffer | Conflict::SeveralLots(..)
                if self.lots.len() > 1 =>
            {
                let count = self.lots.len();
                let lots = list(self.lots.iter().filter_map(|product| product.lot));
                let message =
                    format!("the products would come from {count} lots whose parts may differ; specify one of {lots}");
                (Rejection::LotRequired, LOT, message)
            }
            Conflict::TooFewProducts(left) => {
                let left = at_most(ledger, self.product().component, left);
                let message =
                    format!("exceeds what the selected orders made: {left} left to disassemble (found {orders})");
                (Rejection::LotNotFromOrder, QUANTITY, message)
            }
            Conflict::BatchesDiffer if self.provenance.is_mixed() => return untraceable(),
            Conflict::BatchesDiffer => {
                let message = format!("{orders} made these products from different parts or lots; specify the order");
                (Rejection::PartsUnknown, WORK_ORDER, message)
            }
            Conflict::TooFewParts(item, most) => {
                let message = format!("these products contain {}, according to {orders}", at_most(ledger, item, most));
                (Rejection::NotBuiltIn, RECOVERED, message)
            }
            Conflict::SeveralLots(item, lots) => {
                let lots = list(lots.into_iter());
                let message =
                    format!("{} came from lots {lots}; specify the lot to return it to", name_of(ledger, item));
                (Rejection::LotRequired, PART_LOTS, message)
            }
            Conflict::FromBlocked(item, lot) => {
                let code = name_of(ledger, item);
                let message = format!(
                    "{code} came from lot {lot}, which is blocked; return it to that lot, or release the parts"
                );
                (Rejection::SourceBlocked, PART_LOTS, message)
            }
            Conflict::AboveSource(lot) => {
                let message = format!("the products do not contain this quantity of lot {lot}; specify another lot");
                (Rejection::NotBuiltIn, RECOVERED, message)
            }
            Conflict::NotASource(lot) => {
                (Rejection::NotBuiltIn, PART_LOTS, format!("no recovered part came from lot {lot}"))
            }
            Conflict::SecondLot(lot) => {
                let message =
                    format!("no part returns to lot {lot}, because another lot is already specified for that part");
                (Rejection::ComponentTwice, PART_LOTS, message)
            }
        };
        Failure::rule(rejection, field, &message)
    }

    /// Names the work orders that made the products, if the caller may read them.
    fn describe_orders(&self, ledger: &Ledger) -> String {
        let orders = self.provenance.orders();
        if !orders.values().all(|plant| has_role(ledger, self.by, Role::Reader, *plant)) {
            return "another plant's work orders".to_owned();
        }
        format!("work order{} {}", if orders.len() == 1 { "" } else { "s" }, list(orders.keys().rev()))
    }
}

/// Rejects a resolution with more lots than one command can move.
fn check_size(resolution: &LotResolution) -> Result<(), Failure> {
    let LotResolution { parts, draws, .. } = resolution;
    let entries = draws.iter().map(|it| 1 + it.parts.len()).chain(parts.iter().map(|it| it.source_lots.len()));
    if entries.sum::<usize>() > ENTRIES_MAX || parts.len() > EXPLOSION_MAX {
        let message = "the parts came from too many lots; disassemble fewer products, and specify the parts' lots";
        return Err(Failure::rule(Rejection::LotsAboveMax, PART_LOTS, message));
    }
    Ok(())
}

fn without_sources(materials: Vec<Material>) -> Vec<RecoveredPart> {
    materials.into_iter().map(|material| RecoveredPart { material, expires: None, source_lots: Vec::new() }).collect()
}

fn untraceable() -> Failure {
    let message = "the products cannot be traced to a work order, so their parts' lots are unknown; list only parts \
                   that are not lot-tracked, and add the others with a stock adjustment";
    Failure::rule(Rejection::PartsUnknown, RECOVERED, message)
}

fn repeats_item<'a>(mut parts: impl Iterator<Item = &'a Material>) -> bool {
    let mut items = BTreeSet::new();
    !parts.all(|part| items.insert(part.component))
}

fn list(mut values: impl Iterator<Item = impl ToString>) -> String {
    let listed: Vec<String> = values.by_ref().take(SOURCES_LISTED_MAX).map(|value| value.to_string()).collect();
    format!("{}{}", listed.join(", "), if values.next().is_some() { " and others" } else { "" })
}

/// Formats a limit, such as `at most 2 PIN` or `no PIN`.
fn at_most(ledger: &Ledger, item: AssetId, most: u64) -> String {
    match ledger.asset(item) {
        Some(asset) if most > 0 => format!("at most {} {}", decimal::format(most.into(), asset.scale), asset.code),
        _ => format!("no {}", name_of(ledger, item)),
    }
}

/// Converts a derived part. The ledger validates its quantity.
fn from_wire(material: &pb::Material) -> Material {
    Material {
        component: AssetId(material.component_id),
        quantity: Quantity(material.quantity),
        lot: Code::new(&material.lot),
    }
}
