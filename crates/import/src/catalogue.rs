//! The merged contents of all files: parts, bills of materials and stock counts.
//!
//! A part is identified by its `InvenTree` id, or else its part number, or else its name. Assemblies and stock rows can
//! refer to a part by any of these. Quantities remain decimals until each part's scale is known.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::FileError;
use crate::lists::{Bill, List, Loss, PartRow, Usage};
use crate::naming::{self, PartName};
use crate::numbers::Decimal;
use crate::units::Converter;

/// A part's identity: the kind of identifier and its value. Both are inputs to derived ids.
pub type PartKey = (&'static str, String);

/// The key kind of a part identified by its `InvenTree` id.
pub const INVENTREE: &str = "inventree";
/// The key kind of a part identified by its part number.
pub const BY_NUMBER: &str = "part number";
/// The key kind of a part identified by its name.
pub const BY_NAME: &str = "name";

/// A material or product.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Part {
    /// The full name.
    pub name: String,
    /// The description, or empty.
    pub description: String,
    /// The part number, or empty.
    pub number: String,
    /// The unit cost.
    pub cost: Option<Decimal>,
    /// The stock level at which the part is reordered.
    pub reorder_point: Option<Decimal>,
    /// The quantity on hand.
    pub counted: Option<Decimal>,
    /// The unit of measure; empty for pieces or if unspecified.
    pub unit: String,
    /// The number of decimal places that its quantities require.
    pub places: u32,
    /// Whether the part is a kit (phantom), which is never stocked.
    pub kit: bool,
    /// The part's line in a stock list, if no imported bill of materials mentions it.
    pub only_in_stock: Option<usize>,
}

/// A component line of an assembly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// The component.
    pub component: PartKey,
    /// The quantity required.
    pub quantity: Decimal,
    /// Whether the component is optional.
    pub optional: bool,
    /// The component's losses; `None` if no file specifies them.
    pub loss: Option<Loss>,
}

/// An assembly's bill of materials, as read from the files.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recipe {
    /// The number of units that the lines' quantities produce.
    pub output: Decimal,
    /// The lines in file order, with rows for the same part merged.
    pub lines: Vec<Line>,
}

/// The merged contents of all files.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Catalogue {
    /// The parts, by key.
    pub parts: BTreeMap<PartKey, Part>,
    /// The bills of materials, by assembly.
    pub boms: BTreeMap<PartKey, Recipe>,
    /// Notes for the user.
    pub notes: Vec<String>,
    /// Indexes of the parts by part number and by name. Complete once all bills of materials are added.
    numbers: BTreeMap<String, Vec<PartKey>>,
    names: BTreeMap<String, Vec<PartKey>>,
}

/// Returns the key for `naming` without matching it against other parts.
fn own_key(naming: &PartName) -> PartKey {
    match (naming.id.as_str(), naming.number.as_str()) {
        ("", "") => (BY_NAME, naming.name.clone()),
        ("", number) => (BY_NUMBER, number.to_owned()),
        (id, _) => (INVENTREE, id.to_owned()),
    }
}

/// Normalizes a name for approximate matching: ignores case, and treats any run of spaces, hyphens and underscores as
/// one space.
pub fn alike(name: &str) -> String {
    let words =
        name.split(|letter: char| letter.is_whitespace() || "-_".contains(letter)).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect::<Vec<_>>().join(" ")
}

fn differs(line: usize, part: &str, reason: String) -> FileError {
    FileError::Part { line, part: part.to_owned(), reason }
}

/// Returns the part whose normalized name or number matches, if there is exactly one.
fn called_nearly(nearly: &BTreeMap<String, BTreeSet<PartKey>>, naming: &PartName) -> Option<PartKey> {
    // An InvenTree id identifies a part exactly, so names are not matched.
    if !naming.id.is_empty() {
        return None;
    }
    let texts = [&naming.number, &naming.name].map(|text| alike(text));
    let found: BTreeSet<&PartKey> =
        texts.iter().filter(|text| !text.is_empty()).filter_map(|text| nearly.get(text)).flatten().collect();
    found.first().filter(|_| found.len() == 1).map(|key| (*key).clone())
}

impl Catalogue {
    /// Creates a catalogue for tests.
    #[cfg(test)]
    pub fn of(parts: impl IntoIterator<Item = (PartKey, Part)>, boms: BTreeMap<PartKey, Recipe>) -> Self {
        Self { parts: parts.into_iter().collect(), boms, ..Self::default() }
    }

    /// Adds the parts of a file's bills of materials.
    pub fn add_parts(&mut self, list: &List) -> Result<(), FileError> {
        for fact in list.facts.iter().filter(|fact| fact.counted.is_none()) {
            let key = own_key(&fact.part);
            self.part(&key, &fact.part, fact.line)?;
            self.learn(&key, fact)?;
        }
        Ok(())
    }

    /// Adds bills of materials. Add the parts of all files first, because an assembly is often used in one file and
    /// defined in another. Two different bills for one assembly are merged if they have the same output and no
    /// component in common, and are an error otherwise.
    pub fn add_bills(&mut self, bills: Vec<Bill>) -> Result<(), FileError> {
        for Bill { product, output, kit, needs } in bills {
            let key = match self.find(&product)? {
                Some(key) => key,
                None => {
                    let key = own_key(&product);
                    self.part(&key, &product, 0)?;
                    key
                }
            };
            let name = product.name;
            let lines = self.lines(needs)?;
            if let Some(part) = self.parts.get_mut(&key) {
                part.kit |= kit;
            }
            let new = Recipe { output, lines };
            match self.boms.get_mut(&key) {
                None => {
                    self.boms.insert(key, new);
                }
                // An assembly shared by several products is repeated in each product's file.
                Some(known) if known.output == new.output && known.lines == new.lines => {}
                Some(known) => {
                    let there: BTreeSet<&PartKey> = known.lines.iter().map(|line| &line.component).collect();
                    let is_there = |line: &Line| there.contains(&line.component);
                    if known.output != new.output || new.lines.iter().any(is_there) {
                        return Err(FileError::TwoBills(name));
                    }
                    known.lines.extend(new.lines);
                }
            }
        }
        Ok(())
    }

    /// Builds the lines of a bill of materials, summing rows for the same part.
    fn lines(&mut self, needs: Vec<Usage>) -> Result<Vec<Line>, FileError> {
        let mut lines: Vec<Line> = Vec::with_capacity(needs.len());
        let mut places: BTreeMap<(PartKey, bool), usize> = BTreeMap::new();
        for Usage { line, part, mut quantity, unit, optional, mut loss } in needs {
            let component = match self.parts.contains_key(&own_key(&part)) {
                true => own_key(&part),
                // A component is missing under its own key only if it is an assembly from a list that has an assembly
                // multiplier column (`Field::Times`).
                false => self.find(&part)?.unwrap_or_else(|| own_key(&part)),
            };
            self.part(&component, &part, 0)?;
            if let Some(to) = Converter::to_first(&unit, &self.parts[&component].unit) {
                to.need(&mut quantity, &mut loss).map_err(|reason| differs(line, &part.name, reason))?;
            }
            let set_up = loss.map_or(0, |loss| loss.set_up.places().max(loss.multiple.places()));
            if let Some(part) = self.parts.get_mut(&component) {
                part.places = part.places.max(quantity.places()).max(set_up);
            }
            let index = places.get(&(component.clone(), optional)).copied();
            match index.map(|index| &mut lines[index]) {
                Some(line) if line.loss == loss => {
                    let too_many = || FileError::TooMany(part.name.clone());
                    line.quantity = line.quantity.plus(quantity).ok_or_else(too_many)?;
                }
                _ => {
                    places.insert((component.clone(), optional), lines.len());
                    lines.push(Line { component, quantity, optional, loss });
                }
            }
        }
        Ok(lines)
    }

    /// Adds stock counts. A row can refer to a part by any identifier that a bill of materials uses for it.
    pub fn add_stock(&mut self, list: &List) -> Result<(), FileError> {
        let mut nearly: BTreeMap<String, BTreeSet<PartKey>> = BTreeMap::new();
        for (key, part) in self.parts.iter().filter(|(_, part)| part.only_in_stock.is_none()) {
            for text in [&part.number, &part.name].map(|text| alike(text)) {
                nearly.entry(text).or_default().insert(key.clone());
            }
        }
        for fact in list.facts.iter().filter(|fact| fact.counted.is_some()) {
            let mut shown = fact.part.clone();
            naming::display_name(&mut shown);
            let known = self.find(&fact.part)?;
            let key = match known.map_or_else(|| self.find(&shown), |key| Ok(Some(key)))? {
                Some(key) => key,
                None => match called_nearly(&nearly, &fact.part) {
                    Some(key) => {
                        let (written, name) = (&fact.part.name, &self.parts[&key].name);
                        self.notes.push(format!("line {}: {written} was matched to {name}", fact.line));
                        key
                    }
                    None => own_key(&fact.part),
                },
            };
            let is_new = !self.parts.contains_key(&key);
            self.part(&key, &fact.part, fact.line)?;
            self.learn(&key, fact)?;
            if let Some(part) = self.parts.get_mut(&key).filter(|_| is_new) {
                part.only_in_stock = Some(fact.line);
            }
        }
        Ok(())
    }

    /// Adds the part if it is new. Otherwise completes its name, and checks that all rows with the same `InvenTree` id
    /// agree on the name.
    fn part(&mut self, key: &PartKey, naming: &PartName, line: usize) -> Result<(), FileError> {
        if let Some(part) = self.parts.get_mut(key) {
            if part.name.is_empty() || part.name == part.number && !naming.name.is_empty() {
                part.name.clone_from(&naming.name);
            }
            // Some InvenTree exports prefix the name with the part number.
            let same = part.name.contains(&naming.name) || naming.name.contains(&part.name);
            let other =
                || differs(line, &naming.name, format!("has id {}, which is named {} elsewhere", key.1, part.name));
            return if key.0 != INVENTREE || same { Ok(()) } else { Err(other()) };
        }
        let (mut name, number) = (naming.name.clone(), naming.number.clone());
        if name.is_empty() {
            name.clone_from(&number);
        }
        for (index, text) in [(&mut self.numbers, &number), (&mut self.names, &name)] {
            if !text.is_empty() {
                index.entry(text.clone()).or_default().push(key.clone());
            }
        }
        self.parts.insert(key.clone(), Part { name, number, ..Part::default() });
        Ok(())
    }

    /// Finds the part that `naming` refers to. Fails if several parts match.
    fn find(&self, naming: &PartName) -> Result<Option<PartKey>, FileError> {
        let own = own_key(naming);
        if self.parts.contains_key(&own) || own.0 == INVENTREE {
            return Ok(Some(own).filter(|own| self.parts.contains_key(own)));
        }
        let text = &own.1;
        // Two parts with different part numbers are different, even if their names match.
        let unnumbered = |key: &&PartKey| naming.number.is_empty() || self.parts[*key].number.is_empty();
        let by_name = || self.names.get(&naming.name).into_iter().flatten().filter(unnumbered);
        let found: Vec<&PartKey> = match self.numbers.get(text).or_else(|| self.names.get(text)) {
            Some(keys) => keys.iter().collect(),
            None => by_name().collect(),
        };
        match found[..] {
            [] => Ok(None),
            [key] => Ok(Some(key.clone())),
            _ => Err(FileError::SeveralParts(text.clone())),
        }
    }

    /// Records a row's price, reorder point, description, unit and count for a part.
    fn learn(&mut self, key: &PartKey, fact: &PartRow) -> Result<(), FileError> {
        let Some(part) = self.parts.get_mut(key) else { return Ok(()) };
        let differs = |reason: String| differs(fact.line, &part.name, reason);
        let (mut counted, mut minimum) = (fact.counted, fact.minimum);
        if let Some(to) = Converter::to_first(&fact.unit, &part.unit) {
            // Also convert a dummy zero, so that incompatible units are detected even in a row without quantities.
            for value in [&mut Some(Decimal::default()), &mut counted, &mut minimum].into_iter().flatten() {
                *value = to.quantity(*value).map_err(differs)?;
            }
            to.price(fact.price).map_err(differs)?;
        }
        match (part.cost, fact.price) {
            (Some(known), Some(price)) if known != price => {
                return Err(differs(format!("costs {price} here but {known} in an earlier row")));
            }
            (known, price) => part.cost = known.or(price),
        }
        match (part.reorder_point, minimum) {
            (Some(known), Some(minimum)) if known != minimum => {
                return Err(differs(format!("has reorder point {minimum} here but {known} in an earlier row")));
            }
            (known, minimum) => part.reorder_point = known.or(minimum),
        }
        if part.description.is_empty() && fact.description != part.name {
            part.description.clone_from(&fact.description);
        }
        if part.unit.is_empty() {
            part.unit.clone_from(&fact.unit);
        }
        if let Some(counted) = counted {
            let sum = part.counted.unwrap_or_default().plus(counted);
            part.counted = Some(sum.ok_or_else(|| FileError::TooMany(part.name.clone()))?);
        }
        let needed = [part.counted, part.reorder_point].into_iter().flatten().map(Decimal::places);
        part.places = needed.chain([part.places]).max().unwrap_or_default();
        Ok(())
    }

    /// Gives a name to each part that has none. An InvenTree export identifies an assembly only by its id.
    pub fn name_the_rest(&mut self, product: Option<&str>) {
        let mut unnamed: Vec<(&PartKey, &mut Part)> =
            self.parts.iter_mut().filter(|(_, part)| part.name.is_empty()).collect();
        match (&mut unnamed[..], product) {
            ([(_, part)], Some(product)) => part.name = product.to_owned(),
            (parts, _) => parts.iter_mut().for_each(|(key, part)| part.name = format!("Part {}", key.1)),
        }
    }
}
