//! Accounts for every populated column of a parts list, and returns the questions that remain.

use std::collections::BTreeMap;

use crate::base::{Question, lines, list};
use crate::map::advice::{currency, decimal_advice, unreadable_advice};
use crate::map::attributes::{is_attribute, may_be_deadline};
use crate::map::columns::Columns;
use crate::map::evidence::{Values, amount, is_number, whole};
use crate::map::header::Header;
use crate::map::headings::{Field, IDENTITY, Kind, PARENTS, hints, key, lookup};
use crate::map::missing::incomplete;
use crate::map::options::Options;
use crate::map::products::is_number_of;
use crate::map::settings::ReadSettings;
use crate::map::shape::{
    Shape, are_categories, are_record_ids, column_question, has_harmless_noun, has_other_currency, is_all_zero,
    is_code_heading, is_harmless_heading, is_idle_flag, is_site_heading, is_status_heading, or_ignore,
};
use crate::map::titles::Title;
use crate::map::values::{
    BLOCKED_LOT_ADVICE, BLOCKED_VALUE_ADVICE, Binary, LINE_STATUS, STOCK_STATUS, blocked_locations, date_advice,
    of_batch_total, of_scale, unit_questions, value_option,
};
use crate::map::{flows, structure};
use crate::notation::vocabulary::{
    BILL_IDS, BLOCKED, COSTS, DIRECTIONS, DOUBTFUL, DOUBTFUL_STOCK, EXCLUDED, FLOW_QUALIFIERS, HARMLESS,
    HARMLESS_IN_BILLS, HARMLESS_IN_STOCK, HARMLESS_PARTS, INCLUDED, NOT_PLACED, OFFERS, OPTIONAL, OPTIONAL_MARKS,
    PRODUCTS, PURCHASE_PRICES, REVISIONS, SALES_PRICES, STATISTICS, TITLES, TOTALS, Words, folded, groups, text,
};
use crate::notation::{currencies, in_english, mentions, units, words};
use crate::read::{Cell, Row};

/// Checks the columns against the typical rows of their table. Fails if the rows cannot be read at all.
pub fn of_columns(
    columns: &Columns,
    rows: &[&Row],
    options: &Options,
    is_only_table: bool,
) -> Result<Vec<Question>, Question> {
    let settings = &options.reading;
    let has_quantity = columns.has_any(&[Field::Quantity, Field::Designators]) || settings.missing_quantity.is_some();
    if !columns.has_any(IDENTITY) || columns.kind.has_quantities() && !has_quantity {
        return Err(incomplete(&columns.header, rows, columns.kind, |field| columns.has(field)));
    }
    let table = Audit { columns, header: &columns.header, rows, settings, currency: &options.currency };
    let mut questions: Vec<Question> = columns.ignored.iter().filter_map(|column| table.unread(*column)).collect();
    for column in columns.columns(Field::Variant).filter(|_| !columns.is_chosen(Field::Variant)) {
        questions.extend(table.revisions(column));
        if table.may_exclude_rows(column) {
            questions.push(table.question(column, Shape::Labels));
        }
    }
    let has_codes = |column| columns.has(Field::PartId) && table.values(column).all(is_number);
    for column in columns.columns(Field::Status).filter(|column| !has_codes(*column)) {
        // A product requires some lines, so a status that all its lines have does not exclude them.
        let is_shared = is_only_table && columns.kind == Kind::Bill && table.values(column).is_constant();
        if is_shared && !table.may_exclude_rows(column) {
            continue;
        }
        let unknown = table.status().questions(&table.header.name(column), table.values(column), settings);
        let condition = "if all rows can be used, whatever their status";
        questions.extend(unknown.into_iter().map(|it| it.answer(table.header.ignore_option(column), condition)));
    }
    for column in columns.columns(Field::Location).filter(|_| !columns.has_any(&[Field::Status, Field::Blocked])) {
        questions.extend(blocked_locations(&table.header.name(column), table.values(column), settings));
    }
    for column in columns.columns(Field::Unit) {
        questions.extend(unit_questions(&table.header.name(column), table.values(column).lines(), settings));
    }
    for column in columns.columns(Field::Quantity) {
        let suffixes = table.values(column).lines().filter_map(|(line, text)| Some((line, unit_suffix(text)?)));
        questions.extend(unit_questions(&table.header.name(column), suffixes, settings));
    }
    let figures = [Field::Quantity, Field::Price, Field::LineTotal];
    questions.extend(figures.iter().filter_map(|it| of_scale(&columns.name(*it), settings)));
    let batch = columns.column(Field::LineTotal).and_then(|column| columns.header.headings.get(column)?.per);
    questions.extend(
        batch
            .filter(|_| columns.is_chosen(Field::LineTotal))
            .and_then(|it| of_batch_total(&columns.name(Field::LineTotal), it, settings)),
    );
    let value = columns.column(Field::LineTotal).filter(|it| {
        columns.kind == Kind::Stock && !columns.has_stock_values() && table.is_unpriced() && table.may_value_stock(*it)
    });
    questions.extend(value.map(|column| table.question(column, Shape::Numbers)));
    questions.extend(structure::questions(columns, rows, settings));
    Ok(questions)
}

/// Returns the questions about the titles that may change a table's prices or quantities.
pub fn of_titles(columns: &Columns, titles: &[Title], currency: &str) -> Vec<Question> {
    let is_priced = columns.has_any(&[Field::Price, Field::LineTotal]);
    let mut questions = Vec::new();
    for title in titles {
        questions.extend(title.check_price_basis().filter(|_| is_priced && !columns.has(Field::PricePer)));
        questions.extend(title.check_unit().filter(|_| columns.has(Field::Quantity) && !columns.has(Field::Unit)));
        questions.extend(title.check_money(|codes| is_priced && !currencies::includes(codes, currency)));
        let has_basis = columns.has_any(&[Field::Output, Field::Designators, Field::TotalQuantity]);
        if columns.kind == Kind::Bill && !has_basis && title.line < columns.header.line {
            questions.extend(title.check_batch());
        }
    }
    questions
}

fn is_cost(heading: &str) -> bool {
    let heading = in_english(heading);
    (mentions(&heading, &COSTS) || currencies::in_heading(&heading).is_some()) && !mentions(&heading, &SALES_PRICES)
}

fn is_statistic(heading: &str) -> bool {
    words(&in_english(heading)).any(|word| STATISTICS.contains(&word)) && !is_status_heading(heading)
}

fn is_required_or_optional(cell: &Cell) -> bool {
    let word = folded(&cell.text);
    word == "yes" || INCLUDED.contains(&word) || OPTIONAL_MARKS.contains(&word)
}

/// Returns the word after a number.
fn unit_suffix(text: &str) -> Option<&str> {
    let suffix = text.trim_start_matches(|letter: char| letter.is_numeric() || "., ".contains(letter));
    (suffix != text && suffix.trim_end_matches('.').chars().all(char::is_alphabetic)).then_some(suffix)
}

struct Audit<'a> {
    columns: &'a Columns,
    header: &'a Header,
    rows: &'a [&'a Row],
    settings: &'a ReadSettings,
    currency: &'a str,
}

impl<'a> Audit<'a> {
    fn values(&self, column: usize) -> Values<'a> {
        Values { rows: self.rows, column }
    }

    fn is_copy(&self, column: usize) -> bool {
        let fields = [Field::Quantity, Field::Unit, Field::Name, Field::Number, Field::Price];
        fields.iter().filter_map(|it| self.columns.column(*it)).any(|it| self.values(column).equal(it))
    }

    /// Returns whether a column such as `Qty for 10` holds each quantity times the number in its heading.
    fn is_multiple(&self, column: usize) -> bool {
        let name = self.header.name(column);
        let factor = name.trim_matches(|it: char| !it.is_ascii_digit()).parse::<u32>().ok();
        let Some((factor, quantity)) = factor.zip(self.columns.column(Field::Quantity)) else { return false };
        let agrees = |row: &&Row| {
            let pair = amount(row, quantity).zip(amount(row, column));
            pair.is_some_and(|(one, all)| (one * f64::from(factor) - all).abs() < 1e-6)
        };
        self.columns.kind == Kind::Bill && self.rows.iter().all(agrees)
    }

    /// Returns whether line totals state the value or another count of the stock. A bare `Total` names no money.
    fn may_value_stock(&self, column: usize) -> bool {
        let name = self.header.name(column);
        let values = self.values(column);
        let is_bare = folded(&name) == "total" && currency(&name, values).is_none();
        values.most(Cell::has_digit) && !self.is_copy(column) && (!is_bare || values.are_counts())
    }

    /// Asks if an assembly lists a part in several revisions, which may be revisions of the whole bill of materials.
    fn revisions(&self, column: usize) -> Option<Question> {
        let name = self.header.name(column);
        let parent =
            PARENTS.iter().rev().find_map(|it| self.columns.column(*it)).filter(|_| REVISIONS.contains(&key(&name)))?;
        let part = IDENTITY.iter().find_map(|field| self.columns.column(*field))?;
        let mut first = BTreeMap::new();
        let row = self.rows.iter().find(|row| {
            let [parent, part, revision] = [parent, part, column].map(|it| &row.cell(it).text);
            *first.entry((parent, part)).or_insert(revision) != revision
        })?;
        let question = Question::new("may start another bill of materials of the assembly: keep one with --skip-rows");
        let option = self.header.assign_option(Field::Variant, column);
        Some(question.in_cell(row.line, &name).answer(option, "if it requires all these parts"))
    }

    /// Returns the question about a column that is not read, unless the column is harmless.
    fn unread(&self, column: usize) -> Option<Question> {
        let columns = self.columns;
        let name = self.header.name(column);
        let values = self.values(column);
        let is_hinted = hints(&name, columns.kind)
            .iter()
            .any(|field| !columns.has(*field) && !matches!(field, Field::PricePer | Field::LeadTime));
        let is_standard = self.header.program.is_some_and(|program| program.is_harmless(&name));
        if self.is_only_location(column, is_standard) || self.has_shared_shelves(column) {
            return Some(self.question(column, Shape::Labels));
        }
        if values.is_empty() || self.is_copy(column) && !is_hinted || is_standard || self.is_cost_summary(column) {
            return None;
        }
        // A title would replace the description as the identifier, so a repeated import would create other parts.
        let is_title = TITLES.contains(&key(&name))
            && !columns.has_any(&[Field::Name, Field::Value, Field::Number, Field::MakerNumber]);
        // A lone `Supplier code` may identify the supplier instead of the part.
        let has_own_identity =
            IDENTITY.iter().any(|it| columns.has(*it) && ![Field::SupplierNumber, Field::CatalogNumber].contains(it));
        let is_identity = columns.kind != Kind::Bill && !has_own_identity && is_number_of(&name, &PRODUCTS).is_some();
        if is_title || is_identity || self.may_exclude_rows(column) {
            return Some(self.question(column, Shape::Labels));
        }
        let parent = PARENTS.iter().find_map(|field| columns.column(*field));
        let groups_rows = (2..values.cells().count()).contains(&values.distinct());
        let is_bill_id = BILL_IDS.contains(&key(&name));
        if is_bill_id && groups_rows && parent.is_some_and(|parent| !self.values(parent).determine(column)) {
            let text =
                format!("column {name:?} gives an assembly several bills of materials: keep one with --skip-rows");
            return Some(
                Question::new(text).answer(self.header.ignore_option(column), "if it requires all their lines"),
            );
        }
        let is_flat = columns.kind == Kind::Bill && !columns.has_any(PARENTS) && !columns.has(Field::Level);
        let names_products = is_number_of(&name, &PRODUCTS).is_some()
            || is_bill_id
            || column == 0
                && is_code_heading(&name)
                && in_english(&name).contains([' ', '_'])
                && values.is_complete()
                && !is_harmless_heading(&name, &[&HARMLESS, &HARMLESS_IN_BILLS]);
        if is_flat && names_products && groups_rows {
            return Some(self.question(column, Shape::References));
        }
        let mut parts = [Field::Number, Field::Name].into_iter().filter_map(|field| columns.column(field));
        let is_reference =
            columns.kind == Kind::Bill && !values.are_consecutive() && parts.any(|part| values.refer_to(part));
        let shape = if is_reference { Shape::References } else { Shape::of(&name, values) };
        let has_no_quantity = columns.kind.has_quantities() && !columns.has(Field::Quantity);
        let matters = match shape {
            Shape::Currencies => {
                columns.has_any(&[Field::Price, Field::LineTotal])
                    && !columns.has(Field::Currency)
                    && has_other_currency(values, self.currency)
            }
            Shape::Units if values.all(|cell| cell.text == "T") && self.has_harmless_heading(column) => false,
            // Counted designators have no unit.
            Shape::Units if !(columns.has(Field::Unit) || has_no_quantity && columns.has(Field::Designators)) => true,
            Shape::Numbers if has_no_quantity && self.meanings(column).contains(&Field::Quantity) => true,
            Shape::Numbers if has_no_quantity && key(&name) == "no" && values.are_counts() && groups_rows => true,
            Shape::Numbers
                if column == 0
                    && self.header.names.first().is_some_and(String::is_empty)
                    && !has_no_quantity
                    && values.are_row_numbers()
                    && values.is_complete() =>
            {
                false
            }
            Shape::Dates if may_be_deadline(columns, &name) => true,
            _ if is_site_heading(&name) && is_code_heading(&name) && values.is_constant() => false,
            _ if self.competes(column, shape) => true,
            _ if self.has_harmless_heading(column) => false,
            Shape::Numbers if self.is_multiple(column) => false,
            _ if columns.kind == Kind::Stock && is_all_zero(&name, values) => is_hinted,
            Shape::Numbers if self.is_price_next_to_cost(&name) => is_hinted,
            // Only line totals show which of two prices applies.
            Shape::Numbers if is_cost(&name) && !is_statistic(&name) && !columns.has(Field::LineTotal) => true,
            Shape::Numbers | Shape::Labels | Shape::Codes if has_harmless_noun(&name) => is_hinted,
            Shape::Numbers if columns.kind == Kind::Stock && is_statistic(&name) => is_hinted,
            Shape::Numbers | Shape::Codes if columns.kind == Kind::Stock && are_record_ids(&name, values) => is_hinted,
            // In a flat bill of materials, the categories could be products.
            Shape::Labels if !is_flat && are_categories(&name, values) => is_hinted,
            Shape::Labels if self.status().accepts_all(values) => false,
            // Each optional line is a question of its own.
            Shape::Labels
                if columns.kind == Kind::Bill && values.is_complete() && values.all(is_required_or_optional) =>
            {
                false
            }
            _ if is_attribute(columns, values, shape) => is_hinted,
            Shape::Flags if is_idle_flag(&name, values) && (columns.kind != Kind::Stock || values.all(is_number)) => {
                is_hinted
            }
            Shape::Numbers | Shape::Units => true,
            _ if columns.kind == Kind::Item => false,
            Shape::Codes if columns.kind == Kind::Stock && !columns.has(Field::Lot) => true,
            Shape::Inert | Shape::Text | Shape::Codes => is_hinted,
            Shape::Labels if columns.kind != Kind::Stock && self.is_shared_label(column) => is_hinted,
            Shape::Labels | Shape::References | Shape::Dates | Shape::Flags => true,
        };
        matters.then(|| self.question(column, shape))
    }

    /// Returns whether an unread column is the only one that names the locations of stock.
    fn is_only_location(&self, column: usize, is_standard: bool) -> bool {
        let values = self.values(column);
        // A program's own stock export names its locations in a separate, optional column.
        let is_export =
            is_standard && self.header.program.is_some_and(|it| it.columns.iter().any(|it| it.1 == Field::Location));
        let is_own = is_standard && self.meanings(column).contains(&Field::Location);
        self.columns.kind == Kind::Stock
            && !self.columns.has(Field::Location)
            && !self.header.is_declined(Field::Location, self.settings)
            && (is_own || is_site_heading(&self.header.name(column)))
            && (!is_export && values.distinct() > 1 || is_own && values.most(|cell| !is_number(cell)))
    }

    /// Returns whether the locations are shelves or areas, and a column has several sites that use the same ones.
    fn has_shared_shelves(&self, column: usize) -> bool {
        let Some(location) = self.columns.column(Field::Location) else { return false };
        let mut meanings = lookup("any", &key(&self.header.name(location))).into_iter().flatten();
        let sites = self.values(column);
        meanings.any(|it| it.0 == Field::Location && it.1 > 0)
            && !self.columns.is_chosen(Field::Location)
            && is_site_heading(&self.header.name(column))
            && self.values(location).is_complete()
            && !self.values(location).determine(column)
            && !sites.determine(location)
    }

    /// Returns whether a column is set apart from a priced table, and holds only a few total costs below their labels.
    fn is_cost_summary(&self, column: usize) -> bool {
        let is_gap = |it: usize| self.header.names.get(it).is_none_or(String::is_empty) && self.values(it).is_empty();
        if !self.columns.has(Field::Price) || !column.checked_sub(1).is_some_and(is_gap) {
            return false;
        }
        let heading = Cell::text(&self.header.name(column));
        let cells: Vec<&Cell> = [&heading].into_iter().chain(self.values(column).cells()).collect();
        let is_label = |cell: &Cell| !cell.has_digit() && mentions(&cell.text, &TOTALS) && is_cost(&cell.text);
        let mut named = cells.iter().filter_map(|cell| currencies::in_heading(&cell.text));
        cells.len() * 2 <= self.rows.len()
            && cells.chunks(2).all(|pair| matches!(pair, [label, figure] if is_label(label) && figure.has_digit()))
            && named.all(|codes| currencies::includes(codes, self.currency))
    }

    /// Returns whether all lines of the table, or of each assembly, have one label, which singles out none of them.
    fn is_shared_label(&self, column: usize) -> bool {
        let values = self.values(column);
        let mut parents = PARENTS.iter().filter_map(|field| self.columns.column(*field)).map(|it| self.values(it));
        let is_per_assembly = parents.any(|it| it.distinct() * 2 <= self.rows.len() && it.determine(column))
            && values.is_complete()
            && !is_status_heading(&self.header.name(column));
        (is_per_assembly || values.is_constant() && self.rows.len() > 1)
            && !values.most(|cell| currencies::of_price(&cell.text).is_some())
    }

    fn status(&self) -> &'static Binary {
        if self.columns.kind == Kind::Stock { &STOCK_STATUS } else { &LINE_STATUS }
    }

    /// Returns whether a heading names a price of stock whose cost is known. That price is a sales price.
    fn is_price_next_to_cost(&self, heading: &str) -> bool {
        let is_purchase = |heading: &str| mentions(&in_english(heading), &PURCHASE_PRICES);
        self.columns.kind == Kind::Stock
            && is_purchase(&self.columns.name(Field::Price))
            && key(heading).ends_with("price")
            && !is_purchase(heading)
    }

    /// Returns whether the parts would have no prices, although the user has not excluded them.
    fn is_unpriced(&self) -> bool {
        let is_decided = self.settings.columns.0.iter().any(|it| matches!(it.0, Field::Price | Field::LineTotal))
            || self.header.is_declined(Field::Price, self.settings);
        !self.columns.has(Field::Price) && !is_decided
    }

    /// Returns whether a column's values may replace or qualify the quantity or the price, whatever its heading.
    fn competes(&self, column: usize, shape: Shape) -> bool {
        let name = self.header.name(column);
        let values = self.values(column);
        let is_stock = self.columns.kind == Kind::Stock;
        if shape == Shape::Flags && (!values.all(is_number) || key(&name) == "instock") {
            let is_denied = |row: &&Row| {
                words::flag(&row.cell(column).text) == Some(false) && self.columns.text(row, Field::Quantity) != "0"
            };
            return (is_stock || self.columns.kind == Kind::Supplier)
                && !is_attribute(self.columns, values, shape)
                && self.rows.iter().any(is_denied);
        }
        if !self.header.locations.is_empty() && self.meanings(column).contains(&Field::Quantity) {
            let sum = |row| self.header.locations.iter().filter_map(|it| amount(row, *it)).sum::<f64>();
            return self.rows.iter().any(|row| amount(row, column).is_none_or(|total| (total - sum(row)).abs() > 1e-6));
        }
        let is_quantity = self.meanings(column).contains(&Field::Quantity) && !self.columns.is_chosen(Field::Quantity);
        // Next to incoming and outgoing quantities, `Balance` or `Available` may be the closing stock.
        let is_derived =
            lookup("stock-otherwise", &key(&name)).is_some() && flows::flows(self.header, Kind::Stock).is_none();
        let is_count = is_stock && is_quantity && !is_derived && !flows::is_term(self.header, Kind::Stock, column);
        let is_missing_term = |field: &Field| {
            (*field == Field::SafetyStock
                || *field == Field::Discount && self.columns.has(Field::Price)
                || self.columns.kind == Kind::Supplier)
                && !self.columns.has(*field)
        };
        let is_term =
            hints(&name, self.columns.kind).iter().any(is_missing_term) && !values.all(|cell| cell.text == "0");
        let is_unit = self.columns.has(Field::LeadTime) && values.most(|cell| units::is_time(&cell.text))
            || self.columns.has(Field::Price) && values.most(|cell| cell.text.to_lowercase().starts_with("per "));
        let is_cost = is_cost(&name);
        let is_basis = key(&name).ends_with("per") || values.all(|cell| cell.text.trim_end_matches('0') == "1");
        // Next to a cost, a price is usually the sales price.
        let is_better = self.columns.kind != Kind::Bill
            && !self.columns.is_chosen(Field::Price)
            && self.columns.has(Field::Price)
            && mentions(&in_english(&name), &PURCHASE_PRICES)
            && !mentions(&in_english(&self.columns.name(Field::Price)), &PURCHASE_PRICES);
        let pack =
            self.columns.column(Field::Price).and_then(|it| self.header.headings.get(it)).map(|it| folded(&it.unit));
        is_unit
            || pack.is_some_and(|pack| !pack.is_empty() && !is_cost && key(&name).ends_with(&pack))
            || is_cost && shape == Shape::Units
            || values.most(|cell| cell.has_digit() && !cell.text.contains("://"))
                && (is_count || is_term || is_cost && (is_basis || is_better || self.is_unpriced()))
    }

    /// Returns the further options that a column requires if it is assigned to a field.
    fn advice(&self, field: Field, values: Values<'_>) -> String {
        match field {
            Field::Status => self.status().preview(values, self.settings),
            Field::Expiry | Field::ValidFrom | Field::ValidTo => date_advice(values, self.settings).to_owned(),

            Field::BlockedQuantity | Field::BlockedExtra => {
                let mut advice = unreadable_advice(values) + decimal_advice(values, self.settings);
                advice.extend(self.columns.has(Field::Lot).then(|| format!("; {BLOCKED_LOT_ADVICE}")));
                let may_use_totals = field == Field::BlockedExtra && !self.columns.has(Field::Price);
                if may_use_totals { format!("{advice}; {BLOCKED_VALUE_ADVICE}") } else { advice }
            }
            Field::ParentName => "; add --value '(assemblies)=parts' if --product has one of each".to_owned(),
            Field::Location => "; --unknown-locations add creates the missing ones".to_owned(),
            Field::Unit => {
                let unknown =
                    list(unit_questions("", values.lines(), self.settings).into_iter().filter_map(|it| it.assumption));
                if unknown.is_empty() { unknown } else { format!("; confirm each new unit with {unknown}") }
            }
            _ => {
                let name = self.header.name(values.column);
                let factor = of_scale(&name, self.settings).and_then(|it| it.assumption);
                let mut advice =
                    factor.map(|option| format!("; give their factor, as in {option}")).unwrap_or_default();
                if matches!(field, Field::Price | Field::LineTotal)
                    && let Some(codes) = currency(&name, values)
                    && !currencies::includes(codes, self.currency)
                {
                    advice += &format!("; also specify --currency {}", codes.replace(' ', " or "));
                }
                advice + if field.is_figure() { decimal_advice(values, self.settings) } else { "" }
            }
        }
    }

    fn may_exclude_rows(&self, column: usize) -> bool {
        let texts = self.values(column).distinct_texts();
        let has_outputs = texts.len() > 1 && texts.iter().all(|text| DIRECTIONS.contains(&folded(text)));
        has_outputs
            || texts.into_iter().any(|text| {
                let word = folded(text);
                match self.columns.kind {
                    Kind::Stock => {
                        BLOCKED.contains(&word) || DOUBTFUL_STOCK.contains(&word) || words::mentions_blocked(text)
                    }
                    Kind::Bill | Kind::Supplier => {
                        EXCLUDED.contains(&word)
                            || DOUBTFUL.contains(&word)
                            || OPTIONAL.contains(&word)
                                && !(self.columns.kind == Kind::Bill && OPTIONAL_MARKS.contains(&word))
                                && !self.columns.has(Field::Optional)
                    }
                    Kind::Item => false,
                }
            })
    }

    fn has_harmless_heading(&self, column: usize) -> bool {
        let kind = self.columns.kind;
        let name = self.header.name(column);
        let meanings = self.meanings(column);
        let lists: &[&Words] = match kind {
            Kind::Bill => &[&HARMLESS, &HARMLESS_PARTS, &HARMLESS_IN_BILLS],
            _ => &[&HARMLESS, &HARMLESS_PARTS, &HARMLESS_IN_STOCK, &FLOW_QUALIFIERS],
        };
        // `Stock` and `Qty` are harmless only as a part of a heading such as `Reserved Qty`.
        let is_quantity = kind != Kind::Bill
            && !HARMLESS_IN_STOCK.contains(&key(&name))
            && is_harmless_heading(&name, &[&FLOW_QUALIFIERS]);
        let has_heading = self.header.names.get(column).is_some_and(|name| !name.is_empty());
        let is_past = kind == Kind::Stock
            && flows::flow(&name) == Some(flows::Flow::Opening)
            && lookup("stock", &key(&self.columns.name(Field::Quantity))).is_some();
        is_past
            || flows::is_term(self.header, kind, column)
            || has_heading && !is_quantity && is_harmless_heading(&name, lists)
            || !meanings.is_empty() && meanings.iter().all(|field| self.is_dispensable(*field))
    }

    fn meanings(&self, column: usize) -> Vec<Field> {
        self.header.headings.get(column).iter().flat_map(|it| &it.meanings).map(|it| it.0).collect()
    }

    /// Returns whether a recognized column can stay unread.
    fn is_dispensable(&self, field: Field) -> bool {
        let columns = self.columns;
        match field {
            _ if columns.is_chosen(field) || field.is_text() && field != Field::Lot => true,
            Field::Quantity => columns.kind == Kind::Stock,
            // In a bill of materials, a lot can be the quantity that the price is for.
            Field::Lot if columns.kind == Kind::Bill => !columns.has(Field::Price) || columns.has(Field::LineTotal),
            Field::Price | Field::LineTotal | Field::Minimum | Field::LeadTime => true,
            Field::ItemNumber | Field::Structure => true,
            Field::Location | Field::Lot | Field::ParentName if columns.has(field) => true,
            Field::Expiry | Field::ValidTo | Field::Blocked | Field::TotalQuantity => columns.kind == Kind::Item,
            _ => !field.applies_to(columns.kind),
        }
    }

    /// Offers the fields that the heading suggests, and those that fit the values.
    fn question(&self, column: usize, shape: Shape) -> Question {
        let name = self.header.name(column);
        let kind = self.columns.kind;
        let offers = match shape {
            Shape::Numbers => "numbers",
            Shape::Dates => "dates",
            Shape::Flags => "flags",
            Shape::Units => "units",
            Shape::Currencies => "currencies",
            Shape::References => "references",
            _ => "labels",
        };
        let mut suggested = [self.meanings(column), hints(&name, kind)].concat();
        if self.columns.column(Field::LineTotal) == Some(column) {
            suggested = vec![Field::LineTotal, Field::Price];
        }
        suggested.extend((kind == Kind::Stock && words::mentions_blocked(&name)).then_some(Field::Blocked));
        suggested.extend(
            words(&in_english(&name)).any(|word| word == "date" && shape != Shape::Dates).then_some(Field::Expiry),
        );
        suggested.extend(is_site_heading(&name).then_some(Field::Location));
        suggested.extend(TITLES.contains(&key(&name)).then_some(Field::Name));
        suggested
            .retain(|field| *field != Field::Unit || shape != Shape::Numbers || !self.values(column).all(is_number));
        suggested.retain(|field| *field != Field::Quantity || self.values(column).cells().any(Cell::has_digit));
        suggested.retain(|field| *field != Field::Price || self.values(column).most(Cell::has_digit));
        if shape == Shape::Numbers {
            suggested.iter_mut().filter(|it| **it == Field::Blocked).for_each(|it| *it = Field::BlockedQuantity);
        }
        suggested.extend(match shape {
            Shape::Numbers if (is_cost(&name) || key(&name) == "unit") && !suggested.contains(&Field::LineTotal) => {
                Some(Field::Price)
            }
            Shape::Units if !self.columns.has(Field::Unit) => Some(Field::Unit),
            Shape::Currencies => Some(Field::Currency),
            Shape::References => Some(Field::ParentName),
            _ => None,
        });
        let mut fields: BTreeMap<Field, &str> = suggested.iter().map(|field| (*field, "that field")).collect();
        for (field, contents) in groups(&OFFERS["parts"][offers]).filter_map(|offer| offer.split_once(": ")) {
            let field = Field::of_vocabulary(field);
            let is_open =
                !self.columns.has(field) || field.is_condition() || matches!(field, Field::Quantity | Field::Price);
            let has_subject = field != Field::OutputUnit || self.columns.has_any(PARENTS);
            if is_open && has_subject || suggested.contains(&field) {
                fields.insert(field, contents);
            }
        }
        let mut fields: Vec<_> = fields.into_iter().filter(|(field, _)| field.applies_to(kind)).collect();
        fields.sort_by_key(|(field, _)| !suggested.contains(field));
        let mut question = column_question(&name, self.values(column));
        for (field, contents) in fields {
            let condition = format!("if it holds {contents}{}", self.advice(field, self.values(column)));
            let option = self.header.assign_option(field, column);
            let is_tried = text(&OFFERS["parts"]["tried"]).split(' ').any(|it| it == field.name());
            let is_unlikely = self.columns.has(field)
                || field == Field::ParentName && !self.values(column).is_complete()
                || (field, shape) == (Field::ParentName, Shape::Numbers) && !is_code_heading(&name)
                || IDENTITY.contains(&field)
                    && !matches!(shape, Shape::Codes | Shape::Text)
                    && (field, shape) != (Field::Name, Shape::Labels)
                    && self.values(column).distinct() * 2 <= self.rows.len()
                || matches!(field, Field::Minimum | Field::SafetyStock) && !self.values(column).most(is_number)
                || field == Field::Number
                    && shape == Shape::Numbers
                    && !self.values(column).all(|it| whole(&it.text).is_some())
                || field == Field::LineTotal && self.columns.has(Field::Price);
            let is_likely = suggested.contains(&field) && field != Field::Status || is_tried && !is_unlikely;
            question = question.answer(&option, condition).or_assuming(is_likely.then_some(option));
        }
        if kind == Kind::Stock && shape == Shape::Numbers && !is_cost(&name) {
            let condition = "if it holds the stock of one location; repeat it for each such column, and specify \
                             --unknown-locations add and, for empty cells, --missing-quantity 0";
            question = question.answer(value_option(&self.header.value_name(column), "location"), condition);
        }
        let ignore = self.header.ignore_option(column);
        if suggested.contains(&Field::Unit) && !self.columns.has(Field::Unit) {
            return question.answer(&ignore, "only if all quantities count pieces").assuming(ignore);
        }
        let unplaced = self.values(column).lines().filter(|it| NOT_PLACED.contains(&folded(it.1)));
        let unplaced: Vec<usize> = unplaced.map(|it| it.0).collect();
        if kind == Kind::Bill && !unplaced.is_empty() {
            let condition = format!("only with --skip-rows for {}, which it marks as not placed", lines(&unplaced));
            return question.answer(&ignore, condition).assuming(ignore);
        }
        or_ignore(question, ignore)
    }
}
