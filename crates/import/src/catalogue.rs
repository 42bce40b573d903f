//! What all files say together: parts, what they are made of, and how many there are.
//!
//! A part is its number in an `InvenTree`, or its part number, or its name where it has none. An assembly and a row of
//! stock can name a part by any of these. Numbers stay decimals until the scale of each part is known.

use std::collections::{BTreeMap, BTreeSet};

use crate::error::FileError;
use crate::lists::{Bill, List, Loss, PartRow, Usage};
use crate::naming::{self, PartName};
use crate::numbers::Decimal;
use crate::units::Converter;

/// What one part is known by, in all files of a kind: its kind, and its number or name.
pub type PartKey = (&'static str, String);

/// Known by its number in an `InvenTree`.
pub const INVENTREE: &str = "inventree";
/// Known by its part number.
pub const BY_NUMBER: &str = "part number";
/// Known by its name.
pub const BY_NAME: &str = "name";

/// A material or product.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Part {
    /// As people call it, in full.
    pub name: String,
    /// What else is said of it.
    pub description: String,
    /// Its part number, where it has one.
    pub number: String,
    /// What one costs.
    pub cost: Option<Decimal>,
    /// When it is to be reordered.
    pub reorder_point: Option<Decimal>,
    /// How much there is.
    pub counted: Option<Decimal>,
    /// The unit that it is counted in; empty for pieces, and when nobody says.
    pub unit: String,
    /// Decimal places that its quantities need.
    pub places: u32,
    /// Whether it is never stocked as such.
    pub kit: bool,
    /// The line of a list of stock on which it stands, when no bill of materials of the files has it.
    pub only_in_stock: Option<usize>,
}

/// What goes into an assembly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// The component.
    pub component: PartKey,
    /// How much of it.
    pub quantity: Decimal,
    /// Whether it need not.
    pub optional: bool,
    /// What is lost of it; `None` when no file says.
    pub loss: Option<Loss>,
}

/// What an assembly is made of.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recipe {
    /// How many units the quantities are for.
    pub output: Decimal,
    /// In the order of the files, each part once.
    pub lines: Vec<Line>,
}

/// All that the files say.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Catalogue {
    /// By what they are known by.
    pub parts: BTreeMap<PartKey, Part>,
    /// What each assembly needs.
    pub boms: BTreeMap<PartKey, Recipe>,
    /// What people should know.
    pub notes: Vec<String>,
    /// Parts by their part numbers and by their names, once all bills of materials are there.
    numbers: BTreeMap<String, Vec<PartKey>>,
    names: BTreeMap<String, Vec<PartKey>>,
}

/// What a part is known by when nothing else is known of it.
fn own_key(naming: &PartName) -> PartKey {
    match (naming.id.as_str(), naming.number.as_str()) {
        ("", "") => (BY_NAME, naming.name.clone()),
        ("", number) => (BY_NUMBER, number.to_owned()),
        (id, _) => (INVENTREE, id.to_owned()),
    }
}

/// A name as people compare it: in any case, and with any number of spaces, hyphens or underlines between its words.
pub fn alike(name: &str) -> String {
    let words =
        name.split(|letter: char| letter.is_whitespace() || "-_".contains(letter)).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).collect::<Vec<_>>().join(" ")
}

fn differs(line: usize, part: &str, reason: String) -> FileError {
    FileError::Part { line, part: part.to_owned(), reason }
}

/// The one part that is called nearly so.
fn called_nearly(nearly: &BTreeMap<String, BTreeSet<PartKey>>, naming: &PartName) -> Option<PartKey> {
    // A number in an InvenTree is one part, whatever else is called so.
    if !naming.id.is_empty() {
        return None;
    }
    let texts = [&naming.number, &naming.name].map(|text| alike(text));
    let found: BTreeSet<&PartKey> =
        texts.iter().filter(|text| !text.is_empty()).filter_map(|text| nearly.get(text)).flatten().collect();
    found.first().filter(|_| found.len() == 1).map(|key| (*key).clone())
}

impl Catalogue {
    /// These parts and bills of materials.
    #[cfg(test)]
    pub fn of(parts: impl IntoIterator<Item = (PartKey, Part)>, boms: BTreeMap<PartKey, Recipe>) -> Self {
        Self { parts: parts.into_iter().collect(), boms, ..Self::default() }
    }

    /// Takes in the parts of a file's bills of materials.
    pub fn add_parts(&mut self, list: &List) -> Result<(), FileError> {
        for fact in list.facts.iter().filter(|fact| fact.counted.is_none()) {
            let key = own_key(&fact.part);
            self.part(&key, &fact.part, fact.line)?;
            self.learn(&key, fact)?;
        }
        Ok(())
    }

    /// Takes in what is made of them. All parts have to be there, since an assembly is often named in one file and made in
    /// another.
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
                // An assembly that several products need stands in the file of each.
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

    /// The lines of a bill of materials: rows of one part are added up.
    fn lines(&mut self, needs: Vec<Usage>) -> Result<Vec<Line>, FileError> {
        let mut lines: Vec<Line> = Vec::with_capacity(needs.len());
        let mut places: BTreeMap<(PartKey, bool), usize> = BTreeMap::new();
        for Usage { line, part, mut quantity, unit, optional, mut loss } in needs {
            let component = match self.parts.contains_key(&own_key(&part)) {
                true => own_key(&part),
                // Only the assemblies of a list that says how many of each there are.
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
            let place = places.get(&(component.clone(), optional)).copied();
            match place.map(|place| &mut lines[place]) {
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

    /// Takes in what is in stock. A row can call a part by anything that a bill of materials calls it.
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
                        self.notes.push(format!("line {}: {written} was taken for {name}", fact.line));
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

    /// The part known by `key`, under the name that every file gives it.
    fn part(&mut self, key: &PartKey, naming: &PartName, line: usize) -> Result<(), FileError> {
        if let Some(part) = self.parts.get_mut(key) {
            if part.name.is_empty() || part.name == part.number && !naming.name.is_empty() {
                part.name.clone_from(&naming.name);
            }
            // InvenTree writes a part's number before its name in some lists.
            let same = part.name.contains(&naming.name) || naming.name.contains(&part.name);
            let other = || differs(line, &naming.name, format!("{} is called {} elsewhere", key.1, part.name));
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

    /// The part that is meant, if there is one.
    fn find(&self, naming: &PartName) -> Result<Option<PartKey>, FileError> {
        let own = own_key(naming);
        if self.parts.contains_key(&own) || own.0 == INVENTREE {
            return Ok(Some(own).filter(|own| self.parts.contains_key(own)));
        }
        let text = &own.1;
        // What has a number of its own is no part that has another.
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

    /// Takes in what a row says of a part besides.
    fn learn(&mut self, key: &PartKey, fact: &PartRow) -> Result<(), FileError> {
        let Some(part) = self.parts.get_mut(key) else { return Ok(()) };
        let differs = |reason: String| differs(fact.line, &part.name, reason);
        let (mut counted, mut minimum) = (fact.counted, fact.minimum);
        if let Some(to) = Converter::to_first(&fact.unit, &part.unit) {
            // Whether the units fit is asked of a row without quantities too.
            for value in [&mut Some(Decimal::default()), &mut counted, &mut minimum].into_iter().flatten() {
                *value = to.quantity(*value).map_err(differs)?;
            }
            to.price(fact.price).map_err(differs)?;
        }
        match (part.cost, fact.price) {
            (Some(known), Some(price)) if known != price => {
                return Err(differs(format!("costs {price} here, and {known} before")));
            }
            (known, price) => part.cost = known.or(price),
        }
        match (part.reorder_point, minimum) {
            (Some(known), Some(minimum)) if known != minimum => {
                return Err(differs(format!("is reordered at {minimum} here, and at {known} before")));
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

    /// Names what no file names: InvenTree lists an assembly by its number alone.
    pub fn name_the_rest(&mut self, product: Option<&str>) {
        let mut unnamed: Vec<(&PartKey, &mut Part)> =
            self.parts.iter_mut().filter(|(_, part)| part.name.is_empty()).collect();
        match (&mut unnamed[..], product) {
            ([(_, part)], Some(product)) => part.name = product.to_owned(),
            (parts, _) => parts.iter_mut().for_each(|(key, part)| part.name = format!("Part {}", key.1)),
        }
    }
}
