//! Chooses among the possible meanings of each heading by the values below it.

use std::collections::BTreeSet;

use crate::base::{Question, list};
use crate::map::evidence::{self, Values};
use crate::map::header::{Candidate, Header};
use crate::map::headings::{FALLBACK_RANK, Field, Heading, IDENTITY, Kind, PARENTS, STOCK_RANKS, hints, key, lookup};
use crate::map::options::Options;
use crate::map::{flows, products};
use crate::notation::vocabulary::{BILL_IDS, COMPONENTS, NOT_IDENTIFYING, PRODUCTS, PURCHASE_PRICES, REMARKS};
use crate::notation::{currencies, in_english, mentions, words};
use crate::read::{Cell, Row};

/// The fields that must map to exactly one column. If two columns match such a field equally well and their values
/// differ, the import fails and the user must choose.
const ONE_ONLY: &[Field] = {
    use Field::*;
    &[ParentNumber, ParentName, Number, Name, Quantity, Unit, Level, Price, Minimum, Lot, Expiry]
};
/// The fields that are read from every matching column.
const SEVERAL: &[Field] = {
    use Field::*;
    &[Value, Variant, SupplierNumber, NotPlaced, Placed, Blocked, Status]
};
/// A quantity heading with this rank or a higher (worse) one, such as `Count` or `Amount`, is ambiguous. It is accepted
/// only if the column's values look like quantities.
const WEAK_QUANTITY_RANK: usize = 2;
/// A part number heading with this rank or a higher (worse) one, such as `No.` or `Code`, is ambiguous. It is accepted
/// only if the column's values look like part numbers.
const WEAK_NUMBER_RANK: usize = 4;
/// The minimum length of a part number under an ambiguous heading. Shorter values are positions or quantities.
const NUMBER_LETTERS_MIN: usize = 3;

/// The significance of a column that is not read.
pub enum Role {
    Unknown,
    Remark,
    Harmless,
}

/// The candidates that remain while the values are examined.
pub struct Choice<'a> {
    header: &'a Header,
    rows: &'a [&'a Row],
    candidates: Vec<Candidate>,
    pub kind: Kind,
}

impl<'a> Choice<'a> {
    pub fn settle(header: &'a Header, rows: &'a [&'a Row], kind: Kind, options: &Options) -> Result<Self, Question> {
        let mut choice = Self { header, rows, candidates: header.candidates.clone(), kind };
        choice.drop_flags();
        choice.settle_fallbacks();
        if header.program.is_none() {
            choice.settle_quantities();
            choice.settle_positions();
            choice.settle_designators();
            choice.settle_products();
            choice.settle_codes();
        }
        if header.program.is_none_or(|program| program.is_extensible) {
            choice.settle_values();
        }
        choice.settle_counts();
        choice.settle_kind(options.product.is_some());
        choice.settle_prices(&options.currency);
        choice.settle_totals();
        if choice.kind == Kind::Bill && header.program.is_none() {
            choice.settle_roles(options.product.is_some())?;
        }
        Ok(choice)
    }

    fn values(&self, column: usize) -> Values<'a> {
        Values { rows: self.rows, column }
    }

    fn key(&self, column: usize) -> String {
        self.header.keys.get(column).cloned().unwrap_or_default()
    }

    fn of(&self, field: Field) -> Vec<Candidate> {
        self.candidates.iter().filter(|it| it.field == field).copied().collect()
    }

    fn best(&self, field: Field) -> Option<Candidate> {
        self.of(field).into_iter().min_by_key(|it| (self.values(it.column).is_empty(), it.rank))
    }

    /// Returns the columns that hold or may hold one of the fields.
    fn columns(&self, fields: &[Field]) -> Vec<usize> {
        let all = self.header.chosen.iter().copied().chain(self.candidates.iter().map(|it| (it.field, it.column)));
        all.filter(|(field, _)| fields.contains(field)).map(|(_, column)| column).collect()
    }

    fn has(&self, fields: &[Field]) -> bool {
        !self.columns(fields).is_empty()
    }

    fn remove(&mut self, candidate: Candidate) {
        self.candidates.retain(|other| *other != candidate);
    }

    /// Makes `candidate` the only possible meaning of its column.
    fn fix(&mut self, candidate: Candidate) {
        self.candidates.retain(|other| other.column != candidate.column);
        self.candidates.push(candidate);
    }

    fn is_weak_quantity(&self, candidate: Candidate) -> bool {
        let later = if self.kind == Kind::Stock { STOCK_RANKS } else { 0 };
        self.header.program.is_none() && candidate.rank >= WEAK_QUANTITY_RANK + later
    }

    /// Discards the meanings that a column's values contradict. An `Assembly` column with yes/no values does not name a
    /// product, and a `BOM Structure` column with numbers does not give the kind of part.
    fn drop_flags(&mut self) {
        for candidate in self.of(Field::Structure) {
            if self.values(candidate.column).most(Cell::has_digit) {
                self.remove(candidate);
            }
        }
        // A number is no unit, and a location's id from another program could match an unrelated account.
        let ids =
            self.of(Field::Location).into_iter().filter(|it| lookup("stock-otherwise", &self.key(it.column)).is_some());
        for candidate in ids.chain(self.of(Field::Unit)).collect::<Vec<_>>() {
            if self.values(candidate.column).all(|it| it.has_digit() && !it.text.contains(char::is_alphabetic)) {
                self.remove(candidate);
            }
        }
        let is_flag = |cell: &Cell| cell.text.len() > 1 && words::flag(&cell.text).is_some();
        for candidate in IDENTITY.iter().chain([&Field::ParentName]).flat_map(|it| self.of(*it)).collect::<Vec<_>>() {
            if self.values(candidate.column).all(is_flag) && candidate.field != Field::PartId {
                self.remove(candidate);
            }
        }
    }

    /// Lets a column such as `Material` identify the part if no other column does, and `Part ID` number a named part.
    fn settle_fallbacks(&mut self) {
        let last: Vec<Candidate> = self.candidates.extract_if(.., |it| it.rank > FALLBACK_RANK).collect();
        let fallbacks: Vec<Candidate> = self.candidates.extract_if(.., |it| it.rank == FALLBACK_RANK).collect();
        let is_unnamed = self.columns(IDENTITY).into_iter().all(|column| self.values(column).are_positions());
        let number = fallbacks.iter().find(|it| it.field == Field::Number).map(|it| it.column);
        for candidate in fallbacks {
            let values = self.values(candidate.column);
            // Several numbered parts can be made of one material.
            if self.key(candidate.column) == "material" && number.is_some_and(|it| !values.determine(it)) {
                continue;
            }
            let description = self.best(Field::Description).filter(|_| !values.most(evidence::is_number));
            let is_number = candidate.field == Field::Number
                && self.kind != Kind::Bill
                && !self.has(&[Field::Number, Field::MakerNumber])
                && self.best(Field::Name).or(description).is_some_and(|name| values.determine(name.column));
            // The description remains the name, by which the items of earlier imports are found.
            let name = description.filter(|_| is_number && !self.has(&[Field::Name, Field::Value]));
            self.candidates.extend(name.map(|it| Candidate { field: Field::Name, ..it }));
            let identifiers = self.columns(IDENTITY);
            let is_only_name =
                |row: &&Row| identifiers.iter().all(|it| row.cell(*it).is_blank()) && !row.cell(0).is_blank();
            let is_name = (candidate.field, candidate.column) == (Field::Name, 0)
                && !self.has(&[Field::Name])
                && values.distinct() * 3 > self.rows.len() * 2
                && self.rows.iter().any(is_only_name);
            if is_unnamed || is_number || is_name {
                self.fix(candidate);
            }
        }
        if !self.has(IDENTITY) && !self.has(&[Field::Designators]) {
            self.candidates.extend(last);
        }
    }

    /// Assigns the columns of a list of products and their components.
    fn settle_roles(&mut self, has_product: bool) -> Result<(), Question> {
        let roles = products::roles(self.header, self.rows, has_product);
        let has_parent = self.has(PARENTS);
        if has_parent && roles.is_err() || self.header.chosen.iter().any(|it| PARENTS.contains(&it.0)) {
            return Ok(());
        }
        let roles = roles?;
        let is_new = |it: &(Field, usize)| PARENTS.contains(&it.0) && !self.has(&[it.0]);
        if !roles.iter().any(is_new) || has_parent && !roles.iter().any(|it| self.columns(PARENTS).contains(&it.1)) {
            return Ok(());
        }
        for (field, column) in roles {
            if self.header.chosen.iter().all(|it| it.0 != field && it.1 != column) {
                self.candidates.retain(|it| it.field != field);
                self.fix(Candidate { field, rank: 0, column });
            }
        }
        Ok(())
    }

    /// Decides which columns hold the quantity. Headings are ambiguous: `Amount` can be money, `Units` a unit of
    /// measure, `Nombre` a name, and `In stock` a yes/no flag.
    fn settle_quantities(&mut self) {
        let is_flag = |it: &Candidate| {
            self.key(it.column) == "instock" && self.values(it.column).all(|cell| words::flag(&cell.text).is_some())
        };
        let (flags, counts): (Vec<_>, Vec<_>) = self.of(Field::Quantity).into_iter().partition(is_flag);
        let has_count = counts.iter().any(|it| !self.is_weak_quantity(*it));
        let is_balance = |column| lookup("stock-otherwise", &self.key(column)).is_some();
        let has_balance =
            matches!(counts[..], [it] if is_balance(it.column) && self.values(it.column).most(Cell::has_digit));
        for flag in flags {
            // Flags such as 0 and 1 can be quantities, but words cannot.
            if has_count || has_balance && !self.values(flag.column).cells().any(Cell::has_digit) {
                self.remove(flag);
            }
        }
        for candidate in self.of(Field::Quantity) {
            let values = self.values(candidate.column);
            let is_money = currencies::in_heading(&self.header.name(candidate.column)).is_some()
                || values.cells().any(|cell| currencies::in_heading(&cell.text).is_some())
                || self.key(candidate.column).starts_with("am") && self.has(&[Field::Price]) && !values.are_counts();
            // Two kinds of column hold some other quantity: a stock list's opening, incoming or outgoing quantity, and
            // a circuit board's order quantity, which may be for several boards.
            let is_other = flows::is_term(self.header, self.kind, candidate.column)
                || self.key(candidate.column).contains("order") && self.has(&[Field::Designators]);
            let is_line_total = self.key(candidate.column).starts_with("am")
                && self.columns(&[Field::Price]).into_iter().any(|price| {
                    let mut others = counts.iter().filter(|it| **it != candidate);
                    others.any(|it| !self.is_weak_quantity(*it) || values.are_products(it.column, price))
                });
            if is_line_total && !self.has(&[Field::LineTotal]) {
                self.fix(Candidate { field: Field::LineTotal, ..candidate });
            } else if is_other
                || self.key(candidate.column) == "availability" && values.all(|it| words::flag(&it.text).is_some())
            {
                self.remove(candidate);
            } else if !self.is_weak_quantity(candidate)
                || !is_money && values.most(|it| it.text.starts_with(char::is_numeric))
            {
                self.fix(candidate);
            } else {
                self.remove(candidate);
            }
        }
    }

    /// Decides whether a column such as `Item`, `No.` or `Component` identifies the part or gives its position in the
    /// list. A column is never used for both.
    fn settle_positions(&mut self) {
        let is_short = |cell: &Cell| cell.text.chars().count() < NUMBER_LETTERS_MIN;
        for name in self.of(Field::Name).into_iter().filter(|_| self.kind == Kind::Bill) {
            let is_position = self.columns(&[Field::ItemNumber]).contains(&name.column);
            if !is_position && self.values(name.column).are_row_numbers() && !self.has(PARENTS) {
                self.candidates.push(Candidate { field: Field::ItemNumber, ..name });
            }
        }
        let mut positions = self.of(Field::ItemNumber);
        // Only one position column is used, so prefer one with nested positions such as 1.1.
        positions.sort_by_key(|candidate| !self.values(candidate.column).are_nested_positions());
        let mut is_found = false;
        for candidate in positions {
            let mut others = self.columns(IDENTITY);
            others.retain(|column| *column != candidate.column);
            let is_named = |row: &&Row| others.iter().any(|other| !row.cell(*other).is_blank());
            let values = self.values(candidate.column);
            // Such a column may have named the parts of an earlier import, so only part numbers can replace it.
            let is_numbered = |it: &Candidate| it.rank < WEAK_NUMBER_RANK && self.values(it.column).is_complete();
            let is_sorted_otherwise = values.are_shuffled_row_numbers()
                && !self.has(PARENTS)
                && self.of(Field::Number).iter().any(is_numbered)
                && self.columns(&[Field::Name]).contains(&candidate.column);
            if !(values.are_positions() || is_sorted_otherwise) || !self.rows.iter().any(is_named) {
                self.remove(candidate);
            } else if std::mem::replace(&mut is_found, true) {
                self.candidates.retain(|other| other.column != candidate.column);
            } else {
                self.fix(candidate);
            }
        }
        for candidate in self.of(Field::Number).into_iter().filter(|candidate| candidate.rank == WEAK_NUMBER_RANK) {
            let is_alone = self.columns(IDENTITY).iter().all(|column| *column == candidate.column);
            // Parent columns refer to short ids. A stock list that gained part numbers would be counted again after an upgrade.
            let is_id = self.key(candidate.column).ends_with("id") && self.kind == Kind::Bill && self.has(PARENTS);
            if !is_alone
                && !is_id
                && self.values(candidate.column).cells().any(|cell| is_short(cell) && evidence::is_number(cell))
            {
                self.remove(candidate);
            }
        }
    }

    /// Decides which column holds reference designators. `Reference` can hold designators or a part number, and
    /// designators also appear under many other headings.
    fn settle_designators(&mut self) {
        let quantity = self.columns(&[Field::Quantity]).first().copied();
        let is_counted = |values: Values<'_>| quantity.is_some_and(|quantity| values.are_designators_of(quantity));
        for candidate in self.of(Field::Designators).into_iter().filter(|candidate| candidate.rank > 0) {
            let (values, names) = (self.values(candidate.column), self.columns(IDENTITY));
            let is_electronic = self.has(&[Field::Footprint, Field::Value])
                || quantity.is_none()
                || self.kind == Kind::Bill && !self.has(PARENTS) && values.are_circuit_designators();
            let has_list = self.key(candidate.column) == "references"
                && self.has(&[Field::MakerNumber])
                && quantity.is_some_and(|it| values.count_exactly(it))
                || values.cells().any(|cell| cell.text.contains([',', ' ']));
            if values.is_empty() || values.are_designators() && (is_electronic || has_list) && !names.is_empty() {
                continue;
            }
            self.remove(candidate);
            let is_code = values.most(Cell::has_digit) && names.first().is_some_and(|name| values.determine(*name));
            // In French and Russian lists, this heading is the usual one for a part number.
            let is_code = is_code || !self.header.name(candidate.column).is_ascii();
            let is_position = self.kind == Kind::Bill && !self.has(PARENTS) && values.are_consecutive();
            if names.is_empty() || is_code && !is_position && !self.has(&[Field::Number, Field::Footprint]) {
                self.fix(Candidate { field: Field::Number, rank: WEAK_NUMBER_RANK, column: candidate.column });
            }
        }
        if let Some(name) = self.best(Field::Name).filter(|_| self.kind == Kind::Bill && self.has(&[Field::Value]))
            && !self.has(&[Field::Designators])
            && (quantity.is_none() && self.values(name.column).are_circuit_designators()
                || is_counted(self.values(name.column)))
        {
            self.fix(Candidate { field: Field::Designators, rank: 0, ..name });
        }
        let is_free = |column: &usize| {
            let is_vague =
                |it: &Candidate| it.field == Field::Name && it.rank > 0 || self.key(it.column) == "designation";
            self.candidates.iter().filter(|it| it.column == *column).all(is_vague)
                && !self.header.dismissed.contains(column)
                && self.header.chosen.iter().all(|(_, other)| other != column)
                && self.columns(IDENTITY).iter().any(|other| other != column)
        };
        let width = if self.has(&[Field::Designators]) { 0 } else { self.header.names.len() };
        if let Some(column) = (0..width).find(|column| is_counted(self.values(*column)) && is_free(column)) {
            self.fix(Candidate { field: Field::Designators, rank: 0, column });
        }
    }

    /// Reads `Number` as the quantity if it counts the designators.
    fn settle_counts(&mut self) {
        let Some(listed) = self.best(Field::Designators).filter(|_| !self.has(&[Field::Quantity])) else { return };
        let values = self.values(listed.column);
        let is_count = |it: &Candidate| {
            self.key(it.column) == "no"
                && values.count_exactly(it.column)
                && self.values(it.column).distinct() < self.rows.len()
        };
        if let Some(number) = self.of(Field::Number).into_iter().find(is_count) {
            self.fix(Candidate { field: Field::Quantity, ..number });
        }
    }

    /// Stops a `Product` column from naming the part if a list that is not a bill of materials also has a material
    /// column. `Product` is then the product that the material is used for.
    fn settle_products(&mut self) {
        let names = self.of(Field::Name);
        let find =
            |nouns| names.iter().find(|it| products::is_number_of(&self.header.name(it.column), nouns).is_some());
        if let (Some(product), Some(material)) = (find(&PRODUCTS), find(&COMPONENTS))
            && self.kind != Kind::Bill
            && !self.values(product.column).determine(material.column)
        {
            self.remove(*product);
        }
    }

    /// Finds a part number under a general heading. If there is an `Item name` column, `Item` is the part number.
    /// Likewise, `Material` is the part number if there is SAP's `Material description`.
    fn settle_codes(&mut self) {
        let names = self.of(Field::Name);
        let is_sap = |it: &&Candidate| it.rank > 1 && self.key(it.column).starts_with("material");
        let (name, code) = match names.iter().find(is_sap) {
            Some(name) => {
                (Some(name), self.of(Field::Variant).into_iter().find(|it| self.key(it.column) == "material"))
            }
            None => (names.iter().find(|it| it.rank == 0), names.iter().find(|it| it.rank == 1).copied()),
        };
        if let (Some(name), Some(code)) = (name, code)
            && !self.has(&[Field::Number])
            && self.values(code.column).determine(name.column)
        {
            self.fix(Candidate { field: Field::Number, ..code });
        }
    }

    /// Decides which columns hold a component's value, such as `100n`. `Comment` does so only in the exports of
    /// electronic design (EDA) programs, and `Value` can be an amount of money.
    fn settle_values(&mut self) {
        let is_electronic = self.has(&[Field::Footprint, Field::Designators]);
        for candidate in self.of(Field::Value) {
            let (key, values) = (self.key(candidate.column), self.values(candidate.column));
            let is_alone = |fields| self.columns(fields).iter().all(|column| *column == candidate.column);
            let is_altium = self.best(Field::Designators).is_some_and(|it| self.key(it.column) == "designator");
            let is_value = is_alone(IDENTITY)
                || is_electronic && !self.has(&[Field::Name]) && (is_altium || is_alone(&[Field::Value]));
            let is_money = currencies::in_heading(&self.header.name(candidate.column)).is_some()
                || values.all(|cell| cell.has_digit() && currencies::in_heading(&cell.text).is_some())
                || self.kind != Kind::Bill && !is_electronic && key.is_ascii() && values.all(evidence::is_number);
            if key == "comment" && !is_value || is_money && (!is_alone(IDENTITY) || self.has(&[Field::Price])) {
                self.remove(candidate);
                let is_valued = self.has(&[Field::Price]) || self.kind == Kind::Stock;
                if is_money && key != "comment" && is_valued && !self.has(&[Field::LineTotal]) {
                    self.fix(Candidate { field: Field::LineTotal, ..candidate });
                }
            }
        }
    }

    /// Overrides the specified kind: a minimum stock column indicates a stock list, unless the list has assemblies or
    /// describes a product. An assembly id or multiplier column indicates a bill of materials.
    fn settle_kind(&mut self, has_product: bool) {
        let is_of_product = self.has(PARENTS) || has_product && self.header.program.is_none();
        self.kind = match self.kind {
            Kind::Bill if self.has(&[Field::Minimum]) && !is_of_product => Kind::Stock,
            Kind::Stock if self.has(&[Field::ParentId, Field::Times]) => Kind::Bill,
            kind => kind,
        };
        let kind = self.kind;
        self.candidates.retain(|candidate| candidate.field.applies_to(kind));
        for candidate in self.of(Field::CatalogNumber).into_iter().filter(|_| kind == Kind::Supplier) {
            self.fix(Candidate { field: Field::SupplierNumber, ..candidate });
        }
    }

    /// Discards the price columns in other currencies, unless the import's currency would be left without one.
    fn settle_prices(&mut self, currency: &str) {
        let is_foreign = |it: &Candidate| {
            currencies::in_heading(&self.header.name(it.column))
                .is_some_and(|codes| !currencies::includes(codes, currency))
        };
        let (foreign, own): (Vec<Candidate>, Vec<Candidate>) = self.of(Field::Price).into_iter().partition(is_foreign);
        foreign.into_iter().filter(|_| !own.is_empty()).for_each(|candidate| self.remove(candidate));
        // A cost that ties with a price replaces it later, if the values allow that.
        let is_cost = |it: &Candidate| mentions(&in_english(&self.header.name(it.column)), &PURCHASE_PRICES);
        let (costs, prices): (Vec<_>, Vec<_>) = self.of(Field::Price).into_iter().partition(is_cost);
        if let ([cost], [price], Kind::Stock) = (&costs[..], &prices[..], self.kind)
            && cost.rank == price.rank
        {
            self.remove(*cost);
        }
    }

    /// Reads one of two price columns as the line totals, if it is the other times the quantity.
    fn settle_totals(&mut self) {
        let prices = self.of(Field::Price);
        let ([quantity], false) = (&self.columns(&[Field::Quantity])[..], self.has(&[Field::LineTotal])) else {
            return;
        };
        let is_total = |total: &&Candidate| {
            let values = self.values(total.column);
            let mut others = prices.iter().map(|it| self.values(it.column));
            others.any(|it| values.are_products(*quantity, it.column) && !it.are_products(*quantity, total.column))
        };
        if let Some(total) = prices.iter().find(is_total) {
            self.fix(Candidate { field: Field::LineTotal, ..*total });
        }
    }

    /// Returns the best columns of each field.
    pub fn fields(&self) -> Result<Vec<(Field, usize)>, Question> {
        let mut fields = Vec::new();
        for field in self.candidates.iter().map(|candidate| candidate.field).collect::<BTreeSet<Field>>() {
            let Some(best) = self.best(field) else { continue };
            let mut columns: Vec<usize> =
                self.of(field).iter().filter(|it| it.rank == best.rank).map(|it| it.column).collect();
            let is_numbered = |column| field == Field::Description && self.key(column).ends_with(char::is_numeric);
            columns.sort_unstable_by_key(|column| (is_numbered(*column) && self.has(&[Field::Name]), *column));
            if SEVERAL.contains(&field) {
                fields.extend(columns.into_iter().map(|column| (field, column)));
                continue;
            }
            columns.retain(|column| *column == best.column || !self.values(*column).is_empty());
            if ONE_ONLY.contains(&field) && !columns.iter().all(|column| self.values(*column).equal(best.column)) {
                let columns: BTreeSet<usize> = self.header.series(best.column).chain(columns).collect();
                let names = list(columns.iter().map(|column| self.header.name(*column)));
                let question = Question::new(format!("has several {} columns ({names})", field.name()));
                let options = columns.iter().map(|column| self.header.assign_option(field, *column));
                let question = question.or_assuming(options.clone().skip(2));
                return Err(options.fold(question, |question, option| question.answer(option, "to use this column")));
            }
            fields.push((field, columns[0]));
        }
        Ok(fields)
    }

    pub fn role(&self, column: usize) -> Role {
        let name = self.header.names.get(column).map_or("", String::as_str);
        let meanings = self.header.headings.get(column).map_or(&[][..], |heading| &heading.meanings);
        let values = self.values(column);
        let is_harmless = |(field, _): &(Field, usize)| match field {
            Field::ItemNumber | Field::Number if meanings.iter().any(|it| it.0 == Field::ItemNumber) => {
                !values.are_nested_positions() && (self.kind == Kind::Bill || values.are_consecutive())
            }
            Field::Name if self.kind == Kind::Bill => values.are_row_numbers(),
            Field::ParentName => self.kind != Kind::Bill || !self.has(PARENTS),
            Field::Quantity => self.has(&[Field::Quantity]),
            Field::LineTotal | Field::Price | Field::Supplier | Field::Maker => true,
            Field::Minimum | Field::Location | Field::Status => true,
            Field::Designators => values.are_designators() || self.has(&[Field::Designators]),
            field => !field.applies_to(self.kind),
        };
        let is_count = Heading::translate(name, self.kind).is_some_and(|it| it.0.meanings[0].0 == Field::Quantity);
        if is_count && self.has(&[Field::Quantity]) || flows::is_term(self.header, self.kind, column) {
            return Role::Harmless;
        }
        if !meanings.is_empty() {
            return if meanings.iter().all(is_harmless) { Role::Harmless } else { Role::Unknown };
        }
        match hints(name, self.kind).first() {
            Some(Field::Expiry | Field::Lot | Field::Blocked | Field::ParentName) => Role::Unknown,
            Some(Field::Quantity) if !self.has(&[Field::Quantity]) => Role::Unknown,
            _ if BILL_IDS.contains(&key(name)) && values.distinct() == self.rows.len() => Role::Harmless,
            _ if lookup("fallback", &key(name)).is_some() => Role::Unknown,
            _ if mentions(name, &REMARKS) || mentions(&in_english(name), &REMARKS) => Role::Remark,
            _ if mentions(name, &NOT_IDENTIFYING) || values.is_empty() || values.are_consecutive() => Role::Harmless,
            _ => Role::Unknown,
        }
    }
}
