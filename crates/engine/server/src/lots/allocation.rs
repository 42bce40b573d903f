//! Allocates a disassembly to batches, and its parts to lots. Reads neither the state nor the history.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::batch::{Batch, DrawTotals, Rounding, leniency};
use counterfoil_core::command::{BatchDraw, Material, RecoveredPart};
use counterfoil_core::production::records::LotTerms;
use counterfoil_core::types::{AssetId, Code, Quantity, WorkOrderId};

/// The products that a disassembly takes from one lot.
#[derive(Debug, Clone)]
pub struct Portion {
    pub units: u64,
    /// The batches that the products may belong to.
    pub batches: Vec<Batch>,
    /// Whether the lot received units of other lots. Its share of each batch is then unknown, so none can be selected.
    pub is_mixed: bool,
}

/// The caller's choices.
#[derive(Debug, Clone)]
pub struct Request {
    /// The parts to recover, with each item once. Empty for all parts.
    pub listed: Vec<Material>,
    pub part_lots: Vec<Code>,
    pub work_order: Option<WorkOrderId>,
    pub rounding: Rounding,
    /// Whether the ledger will quarantine the parts, because the products are blocked.
    pub is_quarantined: bool,
    pub is_released: bool,
}

/// The reason why a disassembly cannot be allocated.
#[derive(Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The batches have only this many products left.
    TooFewProducts(u64),
    BatchesDiffer,
    /// The products contain only this quantity of the item.
    TooFewParts(AssetId, u64),
    /// The item came from one of these lots, and a new lot would lose an expiry date or a quarantine.
    SeveralLots(AssetId, Vec<Code>),
    /// The item may have come from this blocked lot, and would become available.
    FromBlocked(AssetId, Code),
    /// The specified lot cannot take the units of the other lots.
    AboveSource(Code),
    /// No part came from this entry of `part_lots`.
    NotASource(Code),
    /// The parts that came from this entry of `part_lots` already have a lot.
    SecondLot(Code),
}

/// Returns the parts that a disassembly recovers, and the draws to record.
pub fn allocate(
    portions: &[Portion],
    before: &DrawTotals,
    request: &Request,
) -> Result<(Vec<RecoveredPart>, Vec<BatchDraw>), Conflict> {
    let batches: Vec<&Batch> = portions.iter().flat_map(|portion| &portion.batches).collect();
    let mut wanted = wanted_parts(&batches, request)?;
    // A lot identifies a batch in the same way, whether it is listed with its part or in `part_lots`.
    let request = &Request { listed: wanted[..request.listed.len()].to_vec(), ..request.clone() };
    let mut after = before.clone();
    let mut draws = Vec::new();
    let mut candidates: Vec<&Batch> = Vec::new();
    for portion in portions {
        let mut units = portion.units;
        let selected = select_batches(portion, &after, request)?;
        let swapped = swapped_batches(portion, &selected, before, request);
        let is_guess = requires_guess(&selected, &after, units);
        candidates.extend(swapped);
        for batch in selected {
            candidates.push(batch);
            if units > 0 {
                let draw = BatchDraw { is_guess, ..after.draw(batch, units, &mut wanted, request.rounding) };
                units -= draw.units.0;
                after.add(&draw);
                draws.push(draw);
            }
        }
    }
    if let Some((listed, missing)) = request.listed.iter().zip(&wanted).find(|(_, missing)| missing.quantity.0 > 0) {
        return Err(Conflict::TooFewParts(listed.component, listed.quantity.0 - missing.quantity.0));
    }
    let mut parts = Vec::new();
    for Material { component: item, lot, .. } in wanted {
        let possible = candidates.iter().flat_map(|batch| before.lots_left(batch, item));
        let part = Part {
            item,
            drawn: quantities_by_lot(&draws, item),
            possible: possible.map(|(terms, _)| (terms.number, terms)).collect(),
            is_exhausted: candidates.iter().all(|batch| after.lots_left(batch, item).is_empty()),
        };
        let source = batches.iter().find_map(|batch| batch.source(item, lot));
        parts.extend(part.assign_lots(lot, source, request)?);
        if source.is_none() && part.possible.len() > 1 && !part.is_exhausted {
            // A guess must not rule out a lot for the remaining products.
            let drawn = draws.iter_mut().flat_map(|draw| &mut draw.parts);
            drawn.filter(|it| it.component == item).for_each(|it| it.lot = None);
        }
    }
    Ok((parts, draws))
}

/// Returns whether taking `units` products from `batches` is a guess among different part lots.
fn requires_guess(batches: &[&Batch], totals: &DrawTotals, units: u64) -> bool {
    let left = batches.iter().map(|batch| totals.units_left(batch)).fold(0, u64::saturating_add);
    // Orders that used the same lots can still have different ones left.
    let has_several_lots = |batch: &Batch| batch.contents.values().any(|content| content.sources.len() > 1);
    let may_differ = |one: &Batch, other: &Batch| {
        parts_of(one, 0) != parts_of(other, 0) || (one.order != other.order && has_several_lots(one))
    };
    left > units && batches.windows(2).any(|pair| may_differ(pair[0], pair[1]))
}

/// Draws as much of `units` and `parts` as `batches` have left, for a disassembly whose parts are already decided.
pub fn draw_available(
    totals: &mut DrawTotals,
    mut batches: Vec<&Batch>,
    mut units: u64,
    parts: &[Material],
) -> Vec<BatchDraw> {
    batches.retain(|batch| totals.units_left(batch) > 0);
    sort_batches(&mut batches, parts);
    let is_guess = requires_guess(&batches, totals, units);
    let mut wanted = parts.to_vec();
    let mut draws = Vec::new();
    for batch in batches {
        let mut draw = BatchDraw { is_guess, ..totals.draw(batch, units, &mut wanted, Rounding::Up) };
        for drawn in &mut draw.parts {
            if !parts.iter().any(|part| (part.component, part.lot) == (drawn.component, drawn.lot)) {
                drawn.lot = None;
            }
        }
        totals.add(&draw);
        units -= draw.units.0;
        draws.push(draw);
        if units == 0 {
            break;
        }
    }
    draws
}

/// Returns the largest quantity to recover of each item, with the lot that the caller specified.
fn wanted_parts(batches: &[&Batch], request: &Request) -> Result<Vec<Material>, Conflict> {
    let mut parts = request.listed.clone();
    if parts.is_empty() {
        let items: BTreeSet<AssetId> = batches.iter().flat_map(|batch| batch.contents.keys().copied()).collect();
        parts.extend(items.into_iter().map(|component| Material {
            component,
            quantity: Quantity(u64::MAX),
            lot: None,
        }));
    }
    for &lot in &request.part_lots {
        let has_lot = |part: &Material| batches.iter().any(|batch| batch.source(part.component, Some(lot)).is_some());
        if !parts.iter().any(has_lot) {
            return Err(Conflict::NotASource(lot));
        }
        parts.iter_mut().filter(|part| part.lot.is_none() && has_lot(part)).for_each(|part| part.lot = Some(lot));
        if parts.iter().all(|part| part.lot != Some(lot)) {
            return Err(Conflict::SecondLot(lot));
        }
    }
    Ok(parts)
}

/// Returns the batches that a portion may come from, in the order in which to draw from them.
fn select_batches<'a>(
    portion: &'a Portion,
    totals: &DrawTotals,
    request: &Request,
) -> Result<Vec<&'a Batch>, Conflict> {
    let units = portion.units;
    let left = |batches: &[&Batch]| batches.iter().map(|batch| totals.units_left(batch)).fold(0, u64::saturating_add);
    let mut batches: Vec<&Batch> = portion.batches.iter().filter(|batch| totals.units_left(batch) > 0).collect();
    if !portion.is_mixed {
        batches.retain(|batch| request.work_order.is_none_or(|order| order == batch.order));
        // The released `ctl` does not send the work order, so the listed parts and lots must identify it.
        for part in &request.listed {
            let mut matching = batches.clone();
            matching.retain(|batch| batch.source(part.component, part.lot).is_some());
            if left(&matching) >= units {
                batches = matching;
            }
        }
        // The bill and the quantities are weaker evidence, and never rule out a specified lot.
        let mut narrow = |matches: &dyn Fn(&Batch) -> bool| {
            let matching: Vec<&Batch> = batches.iter().copied().filter(|batch| matches(batch)).collect();
            if left(&matching) >= units && specified_lots(&matching, request) == specified_lots(&batches, request) {
                batches = matching;
            }
        };
        narrow(&|batch| batch.is_preferred);
        for part in &request.listed {
            narrow(&|batch| batch.share(part.component, units, Rounding::Up) >= part.quantity.0);
        }
    }
    if left(&batches) < units {
        return Err(Conflict::TooFewProducts(left(&batches)));
    }
    let has_tracked_parts =
        request.listed.iter().any(|it| batches.iter().any(|of| !of.sources(it.component).is_empty()));
    let must_agree = left(&batches) > units && (request.listed.is_empty() || (portion.is_mixed && has_tracked_parts));
    if must_agree && batches.windows(2).any(|pair| parts_of(pair[0], units) != parts_of(pair[1], units)) {
        return Err(Conflict::BatchesDiffer);
    }
    sort_batches(&mut batches, &request.listed);
    Ok(batches)
}

/// Returns the lots that the request specifies and that `batches` used.
fn specified_lots(batches: &[&Batch], request: &Request) -> BTreeSet<(AssetId, Code)> {
    let contents = batches.iter().flat_map(|batch| &batch.contents);
    let lots = contents.flat_map(|(&item, content)| content.sources.iter().map(move |it| (item, it.terms.number)));
    let is_listed = |item, lot| request.listed.iter().any(|part| (part.component, part.lot) == (item, Some(lot)));
    lots.filter(|&(item, lot)| request.part_lots.contains(&lot) || is_listed(item, lot)).collect()
}

/// Returns the batches that only a guess has used up. The products may still contain their lots, unless the caller's
/// work order or lots rule them out.
fn swapped_batches<'a>(
    portion: &'a Portion,
    selected: &[&Batch],
    totals: &DrawTotals,
    request: &Request,
) -> Vec<&'a Batch> {
    let has_lot = |batch: &Batch, part: &Material| batch.source(part.component, part.lot).is_some();
    let identifying: Vec<&Material> =
        request.listed.iter().filter(|part| selected.iter().any(|batch| has_lot(batch, part))).collect();
    let is_allowed =
        |batch: &Batch| request.work_order.is_none() && identifying.iter().all(|part| has_lot(batch, part));
    let used_up = portion.batches.iter().filter(|batch| totals.units_left(batch) == 0);
    let allowed = used_up.filter(|batch| portion.is_mixed || is_allowed(batch));
    allowed.filter(|batch| totals.may_be_swapped(batch)).collect()
}

/// Returns each item in `units` products, with its quantity and its lots.
fn parts_of(batch: &Batch, units: u64) -> Vec<(AssetId, u64, Vec<Code>)> {
    let describe = |&item: &AssetId| {
        let lots: Vec<Code> = batch.sources(item).iter().map(|source| source.terms.number).collect();
        (item, batch.share(item, units, Rounding::Down), lots)
    };
    batch.contents.keys().map(describe).filter(|(_, quantity, lots)| *quantity > 0 || !lots.is_empty()).collect()
}

/// Puts the batches that match `parts` best first. Among equals, the batches with the strictest lots and the most parts
/// come last, so that they still apply to the remaining products.
fn sort_batches(batches: &mut [&Batch], parts: &[Material]) {
    batches.sort_by_cached_key(|batch| {
        let items = parts.iter().filter(|part| batch.contents.contains_key(&part.component)).count();
        let lots = parts.iter().filter(|part| batch.source(part.component, part.lot).is_some()).count();
        let strictest = batch.contents.values().flat_map(|it| &it.sources).map(|it| leniency(&it.terms)).min();
        let size: u128 = batch.contents.values().map(|it| u128::from(it.quantity.div_ceil(batch.units))).sum();
        (Reverse((items, lots, strictest.unwrap_or((true, i32::MAX)))), size, batch.order)
    });
}

fn quantities_by_lot(draws: &[BatchDraw], item: AssetId) -> BTreeMap<Option<Code>, u64> {
    let mut quantities = BTreeMap::new();
    for part in draws.iter().flat_map(|draw| &draw.parts).filter(|part| part.component == item) {
        *quantities.entry(part.lot).or_default() += part.quantity.0;
    }
    quantities
}

/// The units of one item that a disassembly recovers.
struct Part {
    item: AssetId,
    drawn: BTreeMap<Option<Code>, u64>,
    /// The lots that the units may have come from. Empty if the item is not lot-tracked.
    possible: BTreeMap<Code, LotTerms>,
    /// Whether the disassembly takes all that was left of those lots, so that `drawn` is certain.
    is_exhausted: bool,
}

impl Part {
    /// Assigns the units to lots. `source` has the terms of the `specified` lot, if it went into the products.
    fn assign_lots(
        &self,
        specified: Option<Code>,
        source: Option<LotTerms>,
        request: &Request,
    ) -> Result<Vec<RecoveredPart>, Conflict> {
        if self.drawn.is_empty() {
            return Ok(Vec::new());
        }
        if specified.is_some() {
            let is_safe = request.is_quarantined || request.is_released || source.is_some_and(|it| it.is_blocked());
            return match (self.possible.values().find(|terms| terms.is_blocked()), source) {
                (Some(blocked), _) if !is_safe => Err(Conflict::FromBlocked(self.item, blocked.number)),
                (_, Some(target)) => self.in_source_lot(&target),
                (_, None) => Ok(vec![self.in_other_lot(specified, request)]),
            };
        }
        let is_certain = self.possible.len() == 1 || self.is_exhausted;
        let forms_new_lot = if request.is_quarantined {
            !(is_certain && self.possible.values().all(LotTerms::is_blocked))
        } else {
            self.possible.len() > 1 && self.possible.values().all(|it| !it.is_blocked() && it.expires.is_none())
        };
        if forms_new_lot {
            Ok(vec![self.in_other_lot(None, request)])
        } else if is_certain {
            Ok(self.drawn.iter().map(|(&lot, &quantity)| self.in_lot(lot, quantity)).collect())
        } else {
            Err(Conflict::SeveralLots(self.item, self.possible.keys().copied().collect()))
        }
    }

    fn in_lot(&self, lot: Option<Code>, quantity: u64) -> RecoveredPart {
        let material = Material { component: self.item, quantity: Quantity(quantity), lot };
        RecoveredPart { material, expires: None, source_lots: Vec::new() }
    }

    /// Gives the units the earliest expiry date that they may have. A release overrides a date that has passed.
    fn in_other_lot(&self, lot: Option<Code>, request: &Request) -> RecoveredPart {
        let binding = self.possible.values().filter(|terms| !(terms.expired && request.is_released));
        RecoveredPart {
            expires: binding.filter_map(|terms| terms.expires).min(),
            source_lots: self.possible.keys().copied().collect(),
            ..self.in_lot(lot, self.drawn.values().sum())
        }
    }

    /// Returns the units of `target` to it. Other units join them if that restricts them, or else keep their own lot.
    fn in_source_lot(&self, target: &LotTerms) -> Result<Vec<RecoveredPart>, Conflict> {
        let is_strictest = target.is_blocked() || self.possible.values().all(|it| leniency(target) <= leniency(it));
        let mut joined = self.in_lot(Some(target.number), 0);
        let mut parts = Vec::new();
        for (&lot, terms) in &self.possible {
            let Some(&quantity) = self.drawn.get(&Some(lot)) else { continue };
            let keeps_date = terms.expires.is_none_or(|day| target.expires.is_some_and(|own| own <= day));
            if lot == target.number {
                joined.material.quantity.0 += quantity;
            } else if !is_strictest {
                return Err(Conflict::AboveSource(target.number));
            } else if keeps_date && !terms.is_blocked() && leniency(target) < leniency(terms) {
                joined.material.quantity.0 += quantity;
                joined.source_lots.push(lot);
            } else {
                parts.push(self.in_lot(Some(lot), quantity));
            }
        }
        if joined.material.quantity.0 == 0 {
            return Err(Conflict::AboveSource(target.number));
        }
        parts.insert(0, joined);
        Ok(parts)
    }
}
