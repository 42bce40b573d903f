//! The merged contents of all files: parts and bills of materials.
//!
//! A part is identified by its `InvenTree` id, or else its part number, or else its name. Assemblies, stock rows and
//! supplier rows can refer to a part by any of these. The exports of `counterfoil ctl` identify a part by its asset
//! code. Quantities remain decimals until each part's scale is known.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::Question;
use crate::interpret::conflicts::{Dated, Terms, superseded, superseded_prices};
use crate::interpret::conversion::{Converter, Rate, in_pieces};
use crate::interpret::lists::{Bill, List, Loss, PartRow, Usage};
use crate::interpret::naming::{self, PartName};
pub use crate::interpret::part::Part;
use crate::map::Kind;
use crate::notation::{Decimal, alike, written};

/// A part's identity: the kind of identifier and its value. Both are inputs to derived ids.
pub type PartKey = (&'static str, String);

/// The key kind of a part identified by its `InvenTree` id.
pub const INVENTREE: &str = "inventree";
/// The key kind of a part identified by its part number.
pub const BY_NUMBER: &str = "part number";
/// The key kind of a part identified by its name.
pub const BY_NAME: &str = "name";
/// The key kind of a part identified by its asset code.
pub const BY_CODE: &str = "code";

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
    /// The unit of `output`, until it is converted to the product's own. Empty for pieces or if unspecified.
    pub unit: String,
    /// The lines in file order, with rows for the same part merged.
    pub lines: Vec<Line>,
    /// The component of each row, and its line as `--skip-rows` takes it.
    pub rows: Vec<(PartKey, String)>,
    /// The first day on which all lines apply, if the files date any.
    pub first_day: Option<i32>,
}

impl Recipe {
    fn has_batch_of(&self, other: &Self) -> bool {
        self.output == other.output && (self.unit == other.unit || self.unit.is_empty() || other.unit.is_empty())
    }

    /// Returns whether both require the same quantities per unit of the product.
    fn is_equivalent(&self, other: &Self) -> bool {
        let has_units = !self.unit.is_empty() && !other.unit.is_empty();
        let rates = |recipe: &Self| {
            let batch = Some((recipe.output, if has_units { recipe.unit.as_str() } else { "" }));
            let rate = |it: &Line| (it.component.clone(), Rate::new(it.quantity, "", batch), it.optional, it.loss);
            Vec::from_iter(recipe.lines.iter().map(rate))
        };
        rates(self) == rates(other)
    }

    /// Converts the output to the unit in which the files count the product, if they specify one.
    pub fn convert_output(&mut self, product: &Part) -> Result<(), String> {
        if self.unit.is_empty() || product.unit.is_empty() && !product.is_pieces {
            return Ok(());
        }
        if product.is_pieces {
            self.output = in_pieces(self.output, &self.unit)?;
        } else if let Some(to) = Converter::to_first(&self.unit, &product.unit) {
            self.output = to.quantity(self.output)?;
        }
        self.unit.clear();
        Ok(())
    }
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
    /// The rows of the current list that conflict with earlier rows, by line.
    pub conflicts: Vec<(usize, Question)>,
    /// Indexes of the parts by part number and by name. Complete once all bills of materials are added.
    numbers: BTreeMap<String, Vec<PartKey>>,
    names: BTreeMap<String, Vec<PartKey>>,
    /// The parts that exports list, by asset code.
    codes: BTreeMap<String, PartKey>,
    terms: Terms,
}

/// Returns the key for `naming` without matching it against other parts.
fn own_key(naming: &PartName) -> PartKey {
    match (naming.id.as_str(), naming.number.as_str()) {
        ("", "") => (BY_NAME, naming.name.clone()),
        ("", number) => (BY_NUMBER, number.to_owned()),
        (id, _) => (INVENTREE, id.to_owned()),
    }
}

/// Parts by their normalized names and numbers.
type Index = BTreeMap<String, BTreeSet<PartKey>>;

impl Catalogue {
    /// Creates a catalogue for tests.
    #[cfg(test)]
    pub fn of(parts: impl IntoIterator<Item = (PartKey, Part)>, boms: BTreeMap<PartKey, Recipe>) -> Self {
        Self { parts: parts.into_iter().collect(), boms, ..Self::default() }
    }

    /// Adds the parts of a file's bills of materials.
    pub fn add_parts(&mut self, list: &List, file: usize) -> Result<(), Question> {
        for fact in &list.facts {
            let key = own_key(&fact.part);
            self.part(&key, &fact.part, fact.line)?;
            self.learn(&key, fact, list, file)?;
        }
        Ok(())
    }

    /// Adds bills of materials. Add the parts of all files first, because an assembly is often used in one file and
    /// defined in another. Two different bills for one assembly are merged if they have the same output and no
    /// component in common, and are an error otherwise.
    pub fn add_bills(&mut self, bills: Vec<Bill>, scope: &str) -> Result<(), Question> {
        for Bill { product, output, unit, kit, needs } in bills {
            let key = match self.find(&product)? {
                Some(key) => key,
                None => {
                    let key = own_key(&product);
                    self.part(&key, &product, 0)?;
                    // A product without a name is named after its number.
                    if let Some(part) = self.parts.get_mut(&key).filter(|part| part.name != part.number) {
                        part.own_number.clone_from(&product.number);
                    }
                    key
                }
            };
            let name = product.name;
            let new = Recipe { unit, ..self.recipe(output, needs, scope)? };
            self.parts.get_mut(&key).expect("the product was found or added").kit |= kit;
            match self.boms.get_mut(&key) {
                None => {
                    self.boms.insert(key, new);
                }
                // An assembly shared by several products is repeated in each product's file.
                Some(known) if known.is_equivalent(&new) => {
                    known.rows.extend(new.rows);
                    known.first_day = known.first_day.max(new.first_day);
                }
                Some(known) => {
                    let there: BTreeSet<&PartKey> = known.lines.iter().map(|line| &line.component).collect();
                    let is_there = |line: &Line| there.contains(&line.component);
                    if !known.has_batch_of(&new) || new.lines.iter().any(is_there) {
                        return Err(Question::new(format!(
                            "has a conflicting bill of materials for {name}: import each product separately, with its own --product"
                        )));
                    }
                    known.first_day = known.first_day.max(new.first_day);
                    known.lines.extend(new.lines);
                    known.rows.extend(new.rows);
                }
            }
        }
        Ok(())
    }

    /// Builds a bill of materials, summing rows for the same part.
    fn recipe(&mut self, output: Decimal, needs: Vec<Usage>, scope: &str) -> Result<Recipe, Question> {
        let dated = needs.iter().map(|it| Dated {
            line: it.line,
            part: &it.part,
            first_day: it.first_day,
            supplier: String::new(),
        });
        self.conflicts.extend(superseded(&Vec::from_iter(dated), "if the quantities of both rows add up"));
        let first_day = needs.iter().filter_map(|usage| usage.first_day).max();
        let mut rows = Vec::new();
        let mut lines: Vec<Line> = Vec::with_capacity(needs.len());
        let mut places: BTreeMap<(PartKey, bool), usize> = BTreeMap::new();
        for Usage { line, part, mut quantity, unit, optional, mut loss, .. } in needs {
            let component = match self.parts.contains_key(&own_key(&part)) {
                true => own_key(&part),
                // A component is missing under its own key only if it is an assembly from a list that has an assembly
                // multiplier column (`Field::Times`).
                false => self.find(&part)?.unwrap_or_else(|| own_key(&part)),
            };
            self.part(&component, &part, 0)?;
            rows.extend((line > 0).then(|| (component.clone(), format!("{scope}{line}"))));
            if let Some(to) = Converter::to_first(&unit, &self.parts[&component].unit) {
                to.need(&mut quantity, &mut loss).map_err(|reason| Question::of_part(line, &part.name, reason))?;
            }
            let set_up = loss.map_or(0, |loss| loss.set_up.places().max(loss.multiple.places()));
            if let Some(part) = self.parts.get_mut(&component) {
                part.places = part.places.max(quantity.places()).max(set_up);
            }
            let index = places.get(&(component.clone(), optional)).copied();
            match index.map(|index| &mut lines[index]) {
                Some(line) if line.loss == loss => {
                    let too_many = || {
                        format!(
                            "has too large a total quantity for part {:?}: check the quantities in its rows",
                            part.name
                        )
                    };
                    line.quantity = line.quantity.plus(quantity).ok_or_else(too_many)?;
                }
                _ => {
                    places.insert((component.clone(), optional), lines.len());
                    lines.push(Line { component, quantity, optional, loss });
                }
            }
        }
        Ok(Recipe { output, unit: String::new(), lines, rows, first_day })
    }

    /// Adds a list of stock, suppliers or items. A row can refer to a part by any identifier that an earlier list uses
    /// for it.
    pub fn add_rows(&mut self, list: &List, file: usize) -> Result<(), Question> {
        let mut nearly = Index::new();
        let mut codes = Index::new();
        for (key, part) in &self.parts {
            for text in [&part.number, &part.name].into_iter().filter(|_| part.only_in_stock.is_none()) {
                nearly.entry(alike(text)).or_default().insert(key.clone());
            }
            codes.entry(written(&part.name)).or_default().insert(key.clone());
        }
        let outdated = if list.kind == Kind::Supplier { superseded_prices(&list.facts) } else { Vec::new() };
        let outdated_lines: BTreeSet<usize> = outdated.iter().map(|it| it.0).collect();
        self.conflicts.extend(outdated);
        for fact in list.facts.iter().filter(|fact| !outdated_lines.contains(&fact.line)) {
            let key = match &fact.export {
                Some(export) => self.of_code(&export.code, &fact.part, &codes),
                None => match self.of_row(fact, &nearly) {
                    Ok(key) => key,
                    Err(question) => {
                        self.conflicts.push((fact.line, question.at(format_args!("line {}", fact.line))));
                        continue;
                    }
                },
            };
            let is_new = !self.parts.contains_key(&key);
            self.part(&key, &fact.part, fact.line)?;
            self.learn(&key, fact, list, file)?;
            let Some(part) = self.parts.get_mut(&key) else { continue };
            if is_new && list.kind != Kind::Item {
                part.only_in_stock = Some(fact.line);
            }
            // From now on, a row with the same name and another number is another part.
            if part.number.is_empty() && !fact.part.number.is_empty() {
                part.number.clone_from(&fact.part.number);
                self.numbers.entry(part.number.clone()).or_default().push(key.clone());
            }
            if let Some(export) = fact.export.as_ref().filter(|_| part.code.is_empty()) {
                part.code.clone_from(&export.code);
                self.codes.insert(export.code.clone(), key);
            }
        }
        Ok(())
    }

    /// Returns the key for a row of a `counterfoil ctl` export. `codes` indexes the parts from the other files by the
    /// asset code that is derived from each part's name.
    fn of_code(&self, code: &str, naming: &PartName, codes: &Index) -> PartKey {
        let is_free = |key: &&PartKey| self.parts[*key].code.is_empty() && self.may_be(key, naming);
        let numbered = self.numbers.get(&naming.number).into_iter().flatten();
        let others: BTreeSet<&PartKey> =
            codes.get(code).into_iter().flatten().chain(numbered).filter(is_free).collect();
        let only = others.first().copied().filter(|_| others.len() == 1);
        self.codes.get(code).or(only).cloned().unwrap_or_else(|| (BY_CODE, code.to_owned()))
    }

    /// Returns the key for a row of a stock or supplier list.
    fn of_row(&mut self, fact: &PartRow, nearly: &Index) -> Result<PartKey, Question> {
        let mut displayed = fact.part.clone();
        naming::display_name(&mut displayed);
        let known = self.find(&fact.part)?;
        if let Some(key) = known.map_or_else(|| self.find(&displayed), |key| Ok(Some(key)))? {
            return Ok(key);
        }
        // An InvenTree id identifies a part exactly, so names are not matched.
        let texts = [&fact.part.number, &fact.part.name].map(|text| alike(text));
        let texts = texts.iter().filter(|text| !text.is_empty() && fact.part.id.is_empty());
        let found: BTreeSet<&PartKey> =
            texts.filter_map(|text| nearly.get(text)).flatten().filter(|key| self.may_be(key, &fact.part)).collect();
        let (Some(&key), 1) = (found.first(), found.len()) else { return Ok(own_key(&fact.part)) };
        let (written, name) = (&fact.part.name, &self.parts[key].name);
        self.notes.push(format!("line {}: {written} was matched to {name}", fact.line));
        Ok(key.clone())
    }

    /// Returns false if the part and `naming` have different part numbers. They are then different parts, even if their
    /// names match.
    fn may_be(&self, key: &PartKey, naming: &PartName) -> bool {
        let number = &self.parts[key].number;
        naming.number.is_empty() || number.is_empty() || alike(number) == alike(&naming.number)
    }

    /// Adds the part if it is new. Otherwise completes its name, and checks that all rows with the same `InvenTree` id
    /// agree on the name.
    fn part(&mut self, key: &PartKey, naming: &PartName, line: usize) -> Result<(), Question> {
        if let Some(part) = self.parts.get_mut(key) {
            if part.name.is_empty() || part.name == part.number && !naming.name.is_empty() {
                part.name.clone_from(&naming.name);
            }
            // Some InvenTree exports prefix the name with the part number.
            let same = part.name.contains(&naming.name) || naming.name.contains(&part.name);
            let other = || {
                let reason = format!("has id {}, which is named {} elsewhere", key.1, part.name);
                Question::of_part(line, &naming.name, reason)
            };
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
    fn find(&self, naming: &PartName) -> Result<Option<PartKey>, Question> {
        let own = own_key(naming);
        if self.parts.contains_key(&own) || own.0 == INVENTREE {
            return Ok(Some(own).filter(|own| self.parts.contains_key(own)));
        }
        let text = &own.1;
        let named = |name: &String| self.names.get(name).into_iter().flatten().filter(|key| self.may_be(key, naming));
        let candidates: [Vec<&PartKey>; 4] = [
            self.numbers.get(text).into_iter().flatten().collect(),
            self.codes.get(text).into_iter().collect(),
            named(text).collect(),
            named(&naming.name).collect(),
        ];
        let found = candidates.into_iter().find(|keys| !keys.is_empty()).unwrap_or_default();
        match found[..] {
            [] => Ok(None),
            [key] => Ok(Some(key.clone())),
            _ => Err(format!("refers to {text:?}, which matches several parts: use the part number").into()),
        }
    }

    /// Records what a row says about a part.
    fn learn(&mut self, key: &PartKey, fact: &PartRow, list: &List, file: usize) -> Result<(), Question> {
        let Some(part) = self.parts.get_mut(key) else { return Ok(()) };
        let result = self.terms.add(key, fact, list.kind).and_then(|()| part.learn(fact, list.kind, file));
        match result.map_err(|reason| Question::of_part(fact.line, &part.name, reason)) {
            // The rows of an export cannot be skipped.
            Err(question) if fact.export.is_some() => return Err(question),
            Err(question) => self.conflicts.push((fact.line, question)),
            Ok(()) if fact.is_line_total && part.line_totals == 2 => {
                self.notes.push(format!("{} gets the average cost of its line totals", part.name))
            }
            Ok(()) => {}
        }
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
