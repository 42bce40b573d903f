//! Derives the parts of a disassembly, and their lots, from what work orders built in.

use std::collections::BTreeMap;

use counterfoil_proto::v1 as pb;

/// A part to recover.
#[derive(Debug, Clone, PartialEq)]
pub struct Part {
    /// The item and its quantity, with the lot that the caller specified.
    pub material: pb::Material,
    /// The lots of this part that went into the products, without duplicates. Empty if the part is not lot-tracked.
    pub sources: Vec<pb::BuiltInPart>,
}

/// The reason why the caller must choose a part's lot.
#[derive(Debug, PartialEq, Eq)]
pub enum Unclear {
    /// The part came from several lots, and a new lot would lose their expiry date or quarantine.
    SeveralLots,
    /// The part came from this blocked lot, and would become available in the specified lot.
    FromBlocked(String),
}

fn is_blocked(source: &pb::BuiltInPart) -> bool {
    source.terms.as_ref().is_some_and(|terms| terms.expired || terms.quarantined)
}

/// Orders lots by how long they can be used. Blocked lots come first.
fn usable_until(source: &pb::BuiltInPart) -> i32 {
    let expiry = source.terms.as_ref().and_then(|terms| terms.expires_day);
    if is_blocked(source) { i32::MIN } else { expiry.unwrap_or(i32::MAX) }
}

impl Part {
    fn new(material: pb::Material, compositions: &[&pb::Composition]) -> Self {
        let mut sources = BTreeMap::<&str, pb::BuiltInPart>::new();
        let parts = compositions.iter().flat_map(|composition| &composition.parts);
        for part in parts.filter(|part| part.item_id == material.component_id && !part.lot.is_empty()) {
            let add = |sum: &mut pb::BuiltInPart| sum.quantity = sum.quantity.saturating_add(part.quantity);
            sources.entry(&part.lot).and_modify(add).or_insert_with(|| part.clone());
        }
        Self { material, sources: sources.into_values().collect() }
    }

    /// Returns the source with this lot number.
    pub fn source(&self, lot: &str) -> Option<&pb::BuiltInPart> {
        self.sources.iter().find(|source| source.lot == lot)
    }

    /// Returns the lot that the part returns to. An empty string makes the ledger create a lot, which is quarantined if
    /// the product is blocked and the parts are not released.
    pub fn lot(&self, is_product_blocked: bool, is_released: bool) -> Result<String, Unclear> {
        let is_quarantined = is_product_blocked && !is_released;
        let lot = &self.material.lot;
        if !lot.is_empty() {
            // If any source lot is blocked, the part must not become available without a release. Even an unblocked
            // source lot is not a safe target: earlier disassemblies may already have recovered all of its parts.
            let stays_blocked = self.source(lot).is_some_and(is_blocked);
            return match self.sources.iter().find(|source| is_blocked(source)) {
                Some(blocked) if !(stays_blocked || is_quarantined || is_released) => {
                    Err(Unclear::FromBlocked(blocked.lot.clone()))
                }
                _ => Ok(lot.clone()),
            };
        }
        let has_terms =
            |it: &pb::BuiltInPart| is_blocked(it) || it.terms.as_ref().is_some_and(|it| it.expires_day.is_some());
        match &self.sources[..] {
            [only] if is_blocked(only) || !is_quarantined => Ok(only.lot.clone()),
            several if !is_quarantined && several.iter().any(has_terms) => Err(Unclear::SeveralLots),
            _ => Ok(String::new()),
        }
    }

    /// Returns whether `lot` is a source that may only get its own units back. If the sources' terms differ, the lot
    /// with the strictest terms may also take the other sources' units, because no unit gains by that.
    pub fn is_limited_to_own_units(&self, lot: &str) -> bool {
        let Some(own) = self.source(lot).map(usable_until) else { return false };
        self.sources.iter().any(|it| usable_until(it) < own) || self.sources.iter().all(|it| usable_until(it) == own)
    }

    /// Returns whether the part's lot would take units of a source that expires earlier.
    pub fn extends_expiry(&self) -> bool {
        let Some(own) = self.source(&self.material.lot) else { return false };
        // A serial number's proportional share can round to zero.
        self.material.quantity > own.quantity.max(1)
            && self.sources.iter().any(|it| !is_blocked(it) && usable_until(it) < usable_until(own))
    }

    /// Returns the earliest expiry day of the part's sources, unless the part returns to one of them. A release
    /// overrides a day that has passed.
    pub fn inherited_expiry(&self, is_released: bool) -> Option<i32> {
        if self.source(&self.material.lot).is_some() {
            return None;
        }
        let terms = self.sources.iter().filter_map(|source| source.terms.as_ref());
        terms.filter(|terms| !(terms.expired && is_released)).filter_map(|terms| terms.expires_day).min()
    }
}

/// Combines the compositions of all `units` of a lot.
pub fn sum(compositions: &[pb::Composition], units: u64) -> pb::Composition {
    let parts = compositions.iter().flat_map(|composition| composition.parts.iter().cloned()).collect();
    pb::Composition { units, parts, ..Default::default() }
}

/// Returns the quantity of each item in `quantity` products, using `divide` to round.
fn contents(composition: &pb::Composition, quantity: u64, divide: fn(u128, u128) -> u128) -> BTreeMap<u32, u64> {
    let mut totals = BTreeMap::<u32, u64>::new();
    for part in &composition.parts {
        let total = totals.entry(part.item_id).or_default();
        *total = total.saturating_add(part.quantity);
    }
    for total in totals.values_mut() {
        let share = divide(u128::from(*total) * u128::from(quantity), composition.units.max(1).into());
        *total = u64::try_from(share).unwrap_or(u64::MAX);
    }
    totals
}

/// Returns all parts of `quantity` products, rounded down, or `None` if the candidates differ in their parts or lots.
pub fn all(candidates: &[pb::Composition], quantity: u64) -> Option<Vec<Part>> {
    let parts_of = |composition| -> Vec<Part> {
        let contents = contents(composition, quantity, |total, units| total / units).into_iter();
        let materials =
            contents.map(|(component_id, quantity)| pb::Material { component_id, quantity, lot: String::new() });
        materials.filter(|it| it.quantity > 0).map(|material| Part::new(material, &[composition])).collect()
    };
    let is_same = |one: &Part, other: &Part| {
        one.material == other.material
            && one.sources.iter().map(|it| &it.lot).eq(other.sources.iter().map(|it| &it.lot))
    };
    let mut all = candidates.iter().map(parts_of);
    let first = all.next()?;
    all.all(|parts| parts.len() == first.len() && parts.iter().zip(&first).all(|(one, other)| is_same(one, other)))
        .then_some(first)
}

/// Returns the `listed` parts, if `quantity` products of one of the candidates contain them all.
///
/// # Errors
/// Returns an item of which no candidate contains enough, with the largest quantity that one contains. Returns `None`
/// if only the combination of the parts is impossible.
pub fn listed(
    candidates: &[pb::Composition],
    quantity: u64,
    listed: &[pb::Material],
) -> Result<Vec<Part>, Option<(u32, u64)>> {
    let limits: Vec<_> = candidates.iter().map(|it| (it, contents(it, quantity, u128::div_ceil))).collect();
    let limit = |limits: &BTreeMap<u32, u64>, part: &pb::Material| limits.get(&part.component_id).copied().unwrap_or(0);
    let matching = limits.iter().filter(|(_, limits)| listed.iter().all(|part| part.quantity <= limit(limits, part)));
    let matching: Vec<&pb::Composition> = matching.map(|(composition, _)| *composition).collect();
    if matching.is_empty() {
        return Err(listed.iter().find_map(|part| {
            let most = limits.iter().map(|(_, limits)| limit(limits, part)).max()?;
            (part.quantity > most).then_some((part.component_id, most))
        }));
    }
    // The parts' lots identify the work orders, if those orders made enough products.
    let identified: Vec<&pb::Composition> = matching.iter().copied().filter(|it| has_lots(it, listed)).collect();
    let units: u128 = identified.iter().map(|it| u128::from(it.units)).sum();
    let matching = if units >= u128::from(quantity) { identified } else { matching };
    Ok(listed.iter().map(|material| Part::new(material.clone(), &matching)).collect())
}

/// Returns whether a composition has every lot that the parts specify.
fn has_lots(composition: &pb::Composition, parts: &[pb::Material]) -> bool {
    let mut specified = parts.iter().filter(|part| !part.lot.is_empty());
    specified.all(|part| composition.parts.iter().any(|it| it.item_id == part.component_id && it.lot == part.lot))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a composition. Lots that start with `BAD` are quarantined, and those that start with `DATED` expire.
    fn made(units: u64, parts: &[(u32, &str, u64)]) -> pb::Composition {
        let part = |&(item_id, lot, quantity): &(u32, &str, u64)| {
            let (quarantined, expires_day) = (lot.starts_with("BAD"), lot.starts_with("DATED").then_some(30_000));
            let terms = Some(pb::LotTerms { quarantined, expires_day, ..Default::default() });
            pb::BuiltInPart { item_id, lot: lot.to_owned(), quantity, terms }
        };
        pb::Composition { units, parts: parts.iter().map(part).collect(), ..Default::default() }
    }

    fn material(component_id: u32, quantity: u64, lot: &str) -> pb::Material {
        pb::Material { component_id, quantity, lot: lot.to_owned() }
    }

    #[test]
    fn orders_must_agree_on_parts_and_lots() {
        let first = made(10, &[(1, "A", 20), (2, "", 3)]);
        let parts = all(&[first.clone(), made(5, &[(1, "A", 10), (2, "", 1)])], 2).expect("the orders agree");
        assert_eq!(parts.iter().map(|part| &part.material).collect::<Vec<_>>(), [&material(1, 4, "")]);
        for other in [made(5, &[(1, "B", 10)]), made(5, &[(3, "A", 10)]), made(5, &[(1, "A", 15)])] {
            assert_eq!(all(&[first.clone(), other], 2), None);
        }
    }

    #[test]
    fn listed_parts_must_all_come_from_one_order() {
        let orders = [made(10, &[(1, "", 25)]), made(10, &[(2, "", 20)])];
        let check = |parts: &[pb::Material]| listed(&orders, 1, parts).map(|parts| parts.len());
        assert_eq!(check(&[material(1, 3, "")]), Ok(1));
        assert_eq!(check(&[material(1, 4, "")]), Err(Some((1, 3))));
        assert_eq!(check(&[material(9, 1, "")]), Err(Some((9, 0))));
        assert_eq!(check(&[material(1, 1, ""), material(2, 1, "")]), Err(None));
    }

    #[test]
    fn a_part_never_loses_its_block_or_date_silently() {
        let lot = |sources: &[&str], given: &str, is_blocked, is_released| {
            let sources: Vec<_> = sources.iter().map(|lot| (1, *lot, 2)).collect();
            Part::new(material(1, 2, given), &[&made(1, &sources)]).lot(is_blocked, is_released)
        };
        let to = |lot: &str| Ok(lot.to_owned());
        assert_eq!(lot(&["A"], "", false, false), to("A"));
        assert_eq!(lot(&["A"], "", true, false), to(""), "a new lot is quarantined");
        assert_eq!(lot(&["A"], "", true, true), to("A"));
        assert_eq!(lot(&["BAD"], "", true, true), to("BAD"), "releasing the parts does not release their lot");
        assert_eq!(lot(&["A", "B"], "", false, false), to(""));
        assert_eq!(lot(&["A", "DATED"], "", false, false), Err(Unclear::SeveralLots));
        assert_eq!(lot(&["A", "BAD"], "", false, false), Err(Unclear::SeveralLots));
        assert_eq!(lot(&["A", "BAD"], "A", false, false), Err(Unclear::FromBlocked("BAD".to_owned())));
        assert_eq!(lot(&["A", "BAD"], "A", false, true), to("A"));
        assert_eq!(lot(&["A", "BAD"], "BAD", false, false), to("BAD"));
        assert_eq!(lot(&["BAD"], "NEW", false, false), Err(Unclear::FromBlocked("BAD".to_owned())));
        assert_eq!(lot(&["BAD"], "NEW", false, true), to("NEW"));
    }

    #[test]
    fn a_part_in_another_lot_keeps_its_date() {
        let expiry =
            |lot| Part::new(material(1, 2, lot), &[&made(1, &[(1, "A", 1), (1, "DATED", 1)])]).inherited_expiry(false);
        assert_eq!(["", "NEW", "A", "DATED"].map(expiry), [Some(30_000), Some(30_000), None, None]);
    }
}
