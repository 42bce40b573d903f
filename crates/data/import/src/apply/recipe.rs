//! Builds a new version of a bill of materials. Components and quantities come from the files, and everything else
//! comes from the previous version.
//!
//! No file format has by-products or operations, and few have losses, so these are carried over. If a component's
//! quantity is finer than its asset's scale, the bill's output quantity (its run size) and all component quantities are
//! multiplied until all quantities are representable.

use std::collections::BTreeMap;

use counterfoil_client::api;

use crate::apply::identity::Parts;
use crate::base::ImportError;
use crate::interpret::{Catalogue, PartKey};
use crate::notation::Decimal;

/// A non-negative rational number.
#[derive(Debug, Clone, Copy)]
struct Fraction {
    above: u128,
    below: u128,
}

impl Fraction {
    /// Multiplies by `by / per` and reduces the result. Returns `None` on overflow.
    fn times(self, by: u64, per: u64) -> Option<Self> {
        let (by, per) = (u128::from(by), u128::from(per));
        let shared = common(by, per);
        let (by, per) = (by / shared, per / shared);
        let (one, other) = (common(self.above, per), common(by, self.below));
        let above = (self.above / one).checked_mul(by / other)?;
        Some(Self { above, below: (self.below / other).checked_mul(per / one)? })
    }
}

/// Returns the greatest common divisor, or 1 if both numbers are 0.
fn common(mut one: u128, mut other: u128) -> u128 {
    while other > 0 {
        (one, other) = (other, one % other);
    }
    one.max(1)
}

/// Returns the version of a product's bill of materials that the files describe. `before` is the preceding version.
/// Without one, the run size is the file's output quantity, usually 1.
pub fn version(
    catalogue: &Catalogue,
    key: &PartKey,
    parts: &Parts,
    before: Option<&api::Bom>,
) -> Result<api::DefineBom, ImportError> {
    let (product, recipe) = (catalogue.parts[key].name.as_str(), &catalogue.boms[key]);
    let wrong =
        |error| ImportError::Invalid(format!("invalid output quantity {} for {product}: {error}", recipe.output));
    let (lines, unit) = (&recipe.lines, recipe.output.at(parts.scales[key]).map_err(wrong)?);
    let output = before.map_or(unit, |before| before.output);
    let mut needs = Vec::with_capacity(lines.len());
    let mut times = 1_u128;
    for line in lines {
        let scale = parts.scales[&line.component];
        let too_fine = || too_fine(product, &catalogue.parts[&line.component].name, &line.quantity, scale);
        let need = per_run(&line.quantity, scale, output, unit).ok_or_else(too_fine)?;
        times = (times / common(times, need.below)).checked_mul(need.below).ok_or_else(too_fine)?;
        let fits = times.checked_mul(u128::from(output)).is_some_and(|output| i64::try_from(output).is_ok());
        if !fits {
            return Err(too_fine());
        }
        needs.push(need);
    }
    let times = u64::try_from(times).unwrap_or(u64::MAX);
    let more = |quantity: u64| quantity.checked_mul(times).ok_or_else(|| too_large(product));
    let mut known: Vec<&api::BomLine> = before.iter().flat_map(|before| &before.lines).collect();
    let mut new = Vec::with_capacity(lines.len());
    for (line, need) in lines.iter().zip(needs) {
        let component_id = parts.ids[&line.component];
        let quantity = need.above.checked_mul(u128::from(times) / need.below);
        let quantity = quantity.and_then(|it| u64::try_from(it).ok()).ok_or_else(|| too_large(product))?;
        // If a component appears on several lines, each line keeps its own settings.
        let index = known.iter().position(|known| known.component_id == component_id);
        let kept = index.map(|index| *known.remove(index)).unwrap_or_default();
        let mut needed = api::BomLine { component_id, quantity, optional: line.optional, ..kept };
        if let Some(loss) = line.loss {
            let scale = parts.scales[&line.component];
            let units = |decimal: Decimal| {
                decimal
                    .at(scale)
                    .map_err(|_| too_fine(product, &catalogue.parts[&line.component].name, &decimal, scale))
            };
            (needed.attrition, needed.setup, needed.multiple) =
                (loss.attrition, units(loss.set_up)?, units(loss.multiple)?);
        }
        new.push(needed);
    }
    let mut version = api::DefineBom { output: more(output)?, lines: new, ..api::DefineBom::default() };
    for by_product in before.iter().flat_map(|before| &before.by_products) {
        version.by_products.push(api::ByProduct { quantity: more(by_product.quantity)?, ..*by_product });
    }
    for operation in before.iter().flat_map(|before| &before.operations) {
        let run = more(u64::from(operation.run_seconds))?;
        let run_seconds = u32::try_from(run).map_err(|_| too_large(product))?;
        version.operations.push(api::Operation { run_seconds, ..operation.clone() });
    }
    Ok(version)
}

/// Returns the quantity of a component, in its smallest unit, for a run that produces `output`.
fn per_run(quantity: &Decimal, scale: u32, output: u64, unit: u64) -> Option<Fraction> {
    let digits = quantity.at(quantity.places()).ok()?;
    let whole =
        Fraction { above: u128::from(digits), below: 1 }.times(10_u64.pow(scale), 10_u64.pow(quantity.places()))?;
    whole.times(output, unit)
}

/// Returns whether two versions have the same output and components, regardless of how the lines are ordered or split.
pub fn is_the_same(version: &api::DefineBom, before: &api::Bom) -> bool {
    let needs = |lines: &[api::BomLine]| {
        let mut needs: BTreeMap<_, u128> = BTreeMap::new();
        for line in lines {
            let rest = (line.component_id, line.optional, line.attrition, line.setup, line.multiple);
            *needs.entry(rest).or_default() += u128::from(line.quantity);
        }
        needs
    };
    version.output == before.output && needs(&version.lines) == needs(&before.lines)
}

fn too_fine(product: &str, component: &str, quantity: &Decimal, scale: u32) -> ImportError {
    let places = if scale == 0 { "whole units".to_owned() } else { format!("units of {scale} decimal places") };
    let reason = format!(
        "{product} requires {quantity} of {component}, but {component} is counted in {places}, which cannot change"
    );
    ImportError::Invalid(format!("{reason}: round the quantity in the file, or give the part a new part number"))
}

fn too_large(product: &str) -> ImportError {
    ImportError::Invalid(format!("the bill of materials of {product} has a quantity that is too large"))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::interpret::catalogue::{BY_NAME, Line, Part, Recipe};

    fn key(name: &str) -> PartKey {
        (BY_NAME, name.to_owned())
    }

    fn parts(scales: &[(&str, u32)]) -> Parts {
        let ids: BTreeMap<PartKey, u32> = (1..).zip(scales).map(|(id, (name, _))| (key(name), id)).collect();
        Parts { ids, scales: scales.iter().map(|(name, scale)| (key(name), *scale)).collect() }
    }

    fn line(name: &str, quantity: &str) -> Line {
        Line {
            component: key(name),
            quantity: Decimal::read(quantity).expect("a decimal"),
            optional: false,
            loss: None,
        }
    }

    /// Builds the version for `PRODUCT`, the first of the parts.
    fn make(lines: &[Line], parts: &Parts, before: Option<&api::Bom>) -> Result<api::DefineBom, ImportError> {
        let part = |key: &PartKey| (key.clone(), Part { name: key.1.clone(), ..Part::default() });
        let recipe = Recipe {
            output: Decimal::ONE,
            unit: String::new(),
            lines: lines.to_vec(),
            rows: Vec::new(),
            first_day: None,
        };
        let boms = [(key("PRODUCT"), recipe)].into();
        let catalogue = Catalogue::of(parts.ids.keys().map(part), boms);
        version(&catalogue, &key("PRODUCT"), parts, before)
    }

    fn needs(version: &api::DefineBom) -> (u64, Vec<u64>) {
        (version.output, version.lines.iter().map(|line| line.quantity).collect())
    }

    #[test]
    fn fractional_quantities_enlarge_the_run() {
        let parts = parts(&[("PRODUCT", 1), ("glue", 0), ("wire", 2)]);
        let made = |lines: &[Line]| make(lines, &parts, None).map(|version| needs(&version));
        assert_eq!(made(&[line("glue", "0.5"), line("wire", "1.25")]).ok(), Some((20, vec![1, 250])));
        assert_eq!(
            made(&[line("glue", "3"), line("wire", "0.5")]).ok(),
            Some((10, vec![3, 50])),
            "the run size is unchanged"
        );
        assert_eq!(made(&[line("glue", "0.125"), line("glue", "0.1")]).ok(), Some((400, vec![5, 4])));
        let large = api::Bom { output: 1 << 40, ..Default::default() };
        let error = make(&[line("glue", "0.000000000007")], &parts, Some(&large)).expect_err("the run size overflows");
        assert!(error.to_string().contains("glue is counted in whole units"), "{error}");
    }

    #[test]
    fn a_changed_quantity_changes_nothing_else() {
        let parts = parts(&[("PRODUCT", 0), ("wood", 0), ("glue", 0)]);
        let wood = api::BomLine { component_id: 2, quantity: 10, attrition: 50_000, setup: 2, ..Default::default() };
        let before = api::Bom {
            output: 10,
            lines: vec![wood],
            by_products: vec![api::ByProduct { asset_id: 9, quantity: 3 }],
            operations: vec![api::Operation { run_seconds: 600, lead_days: 3, ..Default::default() }],
            ..Default::default()
        };
        let same = make(&[line("wood", "1")], &parts, Some(&before)).expect("a version");
        assert!(is_the_same(&same, &before), "losses and run size are carried over");
        let changed = make(&[line("wood", "2"), line("glue", "0.05")], &parts, Some(&before));
        let changed = changed.expect("a version");
        assert_eq!(needs(&changed), (20, vec![40, 1]));
        assert_eq!((changed.lines[0].attrition, changed.lines[0].setup), (50_000, 2));
        assert_eq!((changed.by_products[0].quantity, changed.operations[0].run_seconds), (6, 1_200));
        assert_eq!(changed.operations[0].lead_days, 3);
    }
}
