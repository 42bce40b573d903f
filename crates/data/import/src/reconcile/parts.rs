//! Checks a parts list against its own line totals, extended quantities and total rows.

use std::collections::{BTreeMap, BTreeSet};

use crate::base::{Question, argument, listed, ranges};
use crate::interpret::{Entry, Reader, is_text, tree};
use crate::map::{Field, Kind, PARENTS, amount};
use crate::notation::vocabulary::{BARE_COSTS, TOTALS, folded};
use crate::notation::{Decimal, PLACES_MAX, format_finest};
use crate::read::Row;
use crate::reconcile::sums::{ColumnSums, Term, wrong_totals};

/// The number of decimal places to which a file is assumed to round money, unless it shows more.
const MONEY_PLACES: u32 = 2;
/// Further decimal places are the noise of floating-point arithmetic.
const SIGNIFICANT_PLACES: u32 = 8;

/// A table whose rows have been interpreted.
pub struct PartsTable<'a> {
    pub reader: &'a Reader<'a>,
    pub rows: &'a [Row],
    pub entries: &'a [Entry<'a>],
    /// The lines of the total rows.
    pub totals: &'a BTreeSet<usize>,
}

/// Returns the largest error of a number that was rounded for display.
fn rounding_error(number: Decimal) -> f64 {
    0.501 / 10_f64.powf(number.places().clamp(MONEY_PLACES, SIGNIFICANT_PLACES).into())
}

impl PartsTable<'_> {
    /// Returns a question for each figure that the rows do not explain.
    pub fn differences(&self) -> Vec<Question> {
        if let Some(question) = self.leading_subtotals() {
            return vec![question];
        }
        let multipliers = self.multipliers();
        let mut questions = Vec::from_iter(self.line_totals(&multipliers));
        questions.extend(self.extended_quantities(&multipliers));
        questions.extend(self.repeated_rows());
        questions.extend(self.missing_values());
        questions.extend(self.doubtful_prices());
        questions.extend(self.unread_total(&multipliers));
        let mut differences = BTreeMap::from_iter(self.declared_count());
        for field in [Field::Quantity, Field::TotalQuantity, Field::LineTotal, Field::Price] {
            let totals =
                if field == Field::Price { self.unexplained_costs() } else { self.unexplained_totals(field, false) };
            for (row, sum) in totals {
                let total = self.reader.columns.text(row, field);
                let reason = format!("the total is {total}, but the rows add up to {}", format_finest(sum));
                differences.entry(row.line).or_insert(self.reader.columns.invalid(row, field, reason).text);
            }
        }
        questions.extend(wrong_totals(&differences, |lines| self.reader.sheet.option("--skip-rows", lines)));
        questions
    }

    /// Asks if a flat list consists of sections, each below a row whose line total is that of the section.
    fn leading_subtotals(&self) -> Option<Question> {
        /// Fewer different amounts can add up by chance.
        const AMOUNTS_MIN: usize = 6;
        let Reader { columns, sheet, .. } = self.reader;
        if columns.has_any(PARENTS) || self.entries.iter().any(|it| it.parent.is_some()) {
            return None;
        }
        let (mut headings, mut amounts) = (Vec::new(), BTreeSet::new());
        let (mut rest, mut tolerance) = (0.0, 0.0);
        for Entry { row, .. } in self.entries.iter().filter(|it| it.fact.is_some()) {
            let Some(total) = self.reader.figure(row, Field::LineTotal).filter(|it| !it.is_zero()) else { continue };
            amounts.insert(total.at_finest_scale());
            if f64::abs(rest) <= tolerance {
                headings.push(row.line);
                (rest, tolerance) = (total.approximate(), rounding_error(total));
            } else {
                rest -= total.approximate();
            }
        }
        let is_sectioned = f64::abs(rest) <= tolerance && amounts.len() >= AMOUNTS_MIN.max(headings.len() + 1);
        headings.retain(|line| is_sectioned && !sheet.kept.contains(*line));
        let reason = "add up the line totals below them. If they are assemblies, add a column of levels";
        Question::keep_or_skip(&sheet.scope, &ranges(&headings), reason)
    }

    /// Asks about rows that repeat another in every cell, unless a bill of materials may just use the part again.
    fn repeated_rows(&self) -> Option<Question> {
        let Reader { columns, sheet, .. } = self.reader;
        let parts = self.entries.iter().filter(|it| it.fact.is_some() && it.group.is_some());
        let counted: Vec<_> = parts.filter(|it| it.quantity != Some(Decimal::default())).collect();
        let mut seen = BTreeSet::new();
        let copies: Vec<&Row> =
            counted.iter().filter(|it| !seen.insert((it.group, it.row.texts()))).map(|it| it.row).collect();
        let is_unique = |row: &Row| {
            columns.kind == Kind::Stock
                || [Field::Designators, Field::ItemNumber].iter().any(|it| columns.cell(row, *it).has_digit())
        };
        let is_doubled = copies.len() > 1 && copies.len() * 2 == counted.len();
        let doubtful = copies.iter().filter(|row| is_doubled || is_unique(row)).map(|row| row.line);
        let all: BTreeSet<usize> =
            doubtful.chain(self.repeated_assemblies(&counted)).chain(self.restarted_assemblies(&counted)).collect();
        let lines: Vec<usize> = all.into_iter().filter(|line| !sheet.kept.contains(*line)).collect();
        Question::keep_or_skip(&sheet.scope, &ranges(&lines), "repeat earlier rows, and would be added to them")
    }

    /// Returns the lines that list all parts of a named assembly again, with the same quantities.
    fn repeated_assemblies(&self, entries: &[&Entry<'_>]) -> Vec<usize> {
        let columns = self.reader.columns;
        let mut assemblies: BTreeMap<_, BTreeMap<_, Vec<usize>>> = BTreeMap::new();
        for Entry { row, fact, group, .. } in entries.iter().filter(|_| columns.has_any(PARENTS)) {
            let usage = (
                fact.as_ref().map(|it| &it.part),
                [Field::Quantity, Field::Designators].map(|it| columns.text(row, it)),
            );
            assemblies.entry(group).or_default().entry(usage).or_default().push(row.line);
        }
        let mut copies = Vec::new();
        for usages in assemblies.values().filter(|usages| usages.len() > 1) {
            let times = usages.values().map(Vec::len).min().expect("an assembly has parts");
            copies.extend(usages.values().flat_map(|lines| &lines[lines.len() / times..]));
        }
        copies
    }

    /// Returns the lines of each run that starts a named assembly again, and repeats at least half of its own parts. It
    /// may be another version, with other quantities.
    fn restarted_assemblies(&self, entries: &[&Entry<'_>]) -> Vec<usize> {
        let columns = self.reader.columns;
        if columns.kind != Kind::Bill || !columns.has_any(PARENTS) {
            return Vec::new();
        }
        let usage = |entry: &Entry<'_>| {
            let part = entry.fact.as_ref().map(|it| it.part.clone());
            (entry.group, part, columns.text(entry.row, Field::Designators).to_owned())
        };
        let mut listed = BTreeSet::new();
        let mut lines = Vec::new();
        for adjacent in entries.chunk_by(|one, next| one.group == next.group) {
            let first = usage(adjacent[0]);
            let has_row_per_piece = adjacent.iter().all(|it| it.quantity == Some(Decimal::ONE));
            // A second version in another order starts at the first repetition.
            let (mut once, mut again) = (BTreeSet::new(), BTreeMap::new());
            for entry in adjacent.iter().filter(|it| !once.insert(usage(it))) {
                again.entry(usage(entry)).or_insert(entry.row.line);
            }
            let has_versions = again.len() == once.len();
            let restart = adjacent.iter().position(|it| again.get(&usage(it)) == Some(&it.row.line)).filter(|index| {
                let is_reordered = usage(adjacent[*index]) != first;
                has_versions || is_reordered && adjacent[..*index].iter().all(|it| again.contains_key(&usage(it)))
            });
            let starts_run =
                |it: &Entry<'_>| restart.map_or(usage(it) == first, |own| adjacent[own].row.line == it.row.line);
            for (index, run) in adjacent.chunk_by(|_, next| has_row_per_piece || !starts_run(next)).enumerate() {
                let repeated = run.iter().filter(|it| listed.contains(&usage(it))).count();
                let is_similar = repeated * 2 >= run.len() || has_versions && repeated > 1;
                if is_similar && (repeated > 1 || index == 0 && run.len() > 1) {
                    lines.extend(run.iter().map(|it| it.row.line));
                }
                listed.extend(run.iter().map(|it| usage(it)));
            }
        }
        lines
    }

    /// Asks about stock without a value that would take the price of its part's other rows, and so exceed the file's value.
    fn missing_values(&self) -> Option<Question> {
        let Reader { columns, sheet, .. } = self.reader;
        columns
            .column(Field::LineTotal)
            .filter(|_| columns.kind == Kind::Stock && (!columns.has(Field::Price) || !self.totals.is_empty()))?;
        let stock = self.entries.iter().filter(|it| it.quantity != Some(Decimal::default()));
        let (priced, unpriced): (Vec<_>, Vec<_>) =
            stock.filter_map(|it| it.fact.as_ref()).partition(|it| it.price.is_some());
        let parts: BTreeSet<_> = priced.iter().map(|it| (&it.part.number, &it.part.name)).collect();
        let affected = unpriced.iter().filter(|it| parts.contains(&(&it.part.number, &it.part.name)));
        let lines: Vec<usize> = affected.map(|it| it.line).filter(|line| !sheet.kept.contains(*line)).collect();
        let reason =
            "have stock but no value, and would take the part's average price. If they are worth 0, write that";
        Question::keep_or_skip(&sheet.scope, &ranges(&lines), reason)
    }

    /// Returns the line of a count above the header that the rows do not reach, and the reason.
    fn declared_count(&self) -> Option<(usize, String)> {
        let (line, count) = self.reader.sheet.declared_count?;
        let quantities = self.rows.iter().filter_map(|row| self.reader.quantity(row).ok().flatten());
        let sum: i128 = quantities.map(|quantity| quantity.value.at_finest_scale()).sum();
        let reason = format!("line {line}: the count is {count}, but the rows add up to {}", format_finest(sum));
        (sum < Decimal::whole(count).at_finest_scale()).then_some((line, reason))
    }

    /// Returns each entry's parent. Next to an assembly column, only the positions give it.
    fn parents(&self) -> Vec<Option<usize>> {
        let rows: Vec<&Row> = self.entries.iter().map(|entry| entry.row).collect();
        let positioned = tree::parents(self.reader.columns, &rows).unwrap_or_else(|_| vec![None; rows.len()]);
        positioned.into_iter().zip(self.entries).map(|(parent, entry)| parent.or(entry.parent)).collect()
    }

    /// Returns for each entry how many of its assembly the product contains.
    fn multipliers(&self) -> Vec<f64> {
        let mut multipliers: Vec<f64> = Vec::with_capacity(self.entries.len());
        for (Entry { row, .. }, parent) in self.entries.iter().zip(self.parents()) {
            multipliers.push(match parent {
                Some(parent) => multipliers[parent] * self.entries[parent].quantity.map_or(1.0, Decimal::approximate),
                None => self.reader.figure(row, Field::Times).map_or(1.0, Decimal::approximate),
            });
        }
        multipliers
    }

    fn line_totals(&self, multipliers: &[f64]) -> Option<Question> {
        let columns = self.reader.columns;
        let column = columns.column(Field::LineTotal)?;
        let trust_totals = if columns.is_chosen(Field::LineTotal) {
            columns.ignore_option(Field::Price)
        } else if columns.is_chosen(Field::Price) {
            format!("--columns {}", argument(&format!("price=,line-total={}", columns.header.reference(column))))
        } else {
            columns.header.assign_option(Field::LineTotal, column)
        };
        if let Some(entry) = self.unpriced_total() {
            let question = columns.invalid(entry.row, Field::LineTotal, "has no unit price, so the part would cost 0");
            return Some(
                question
                    .answer(trust_totals, "if each total is the price of the quantity in its row")
                    .answer(columns.header.ignore_option(column), "if the totals give no costs"),
            );
        }
        let wrong = self.entries.iter().zip(multipliers).filter_map(|(entry, times)| self.line_total(entry, *times));
        let reasons = listed(wrong, "; ");
        let mut question =
            (!reasons.is_empty()).then(|| Question::new(reasons + ". If a quantity is wrong, correct the file"))?;
        // A derived price is the total divided by the row's own quantity.
        let counts_assemblies = |(entry, times): (&Entry<'_>, &f64)| {
            self.line_total(entry, *times).is_none() && self.line_total(entry, 1.0).is_some()
        };
        if !self.entries.iter().zip(multipliers).any(counts_assemblies) {
            let condition = match multipliers.iter().any(|times| (times - 1.0).abs() > f64::EPSILON) {
                true => "if each total is for the quantity in its row alone, to derive the prices",
                false => "if the quantities and totals are correct, to derive the prices",
            };
            question = question.answer(trust_totals, condition);
        }
        Some(question.answer(columns.header.ignore_option(column), "if the quantities and unit prices are correct"))
    }

    /// Returns a purchased component that has a total, but no price.
    fn unpriced_total(&self) -> Option<&Entry<'_>> {
        let Reader { columns, sheet, .. } = self.reader;
        if columns.kind != Kind::Bill || columns.header.is_declined(Field::Price, sheet.settings) {
            return None;
        }
        let assemblies: BTreeSet<usize> = self.parents().into_iter().flatten().collect();
        let mut leaves = self.entries.iter().enumerate().filter(|it| !assemblies.contains(&it.0)).map(|it| it.1);
        leaves.find(|entry| {
            entry.fact.as_ref().is_some_and(|fact| fact.price.is_none())
                && self.reader.figure(entry.row, Field::LineTotal).is_some_and(|total| !total.is_zero())
        })
    }

    fn line_total(&self, entry: &Entry<'_>, multiplier: f64) -> Option<Question> {
        let fact = entry.fact.as_ref().filter(|fact| fact.price_unit.is_empty())?;
        let price = fact.price.filter(|_| self.reader.price_field(entry.row) == Field::Price)?;
        let quantity = entry.quantity?;
        let total = self.reader.figure(entry.row, Field::LineTotal)?;
        let with_loss = 1.0 + entry.loss.map_or(0.0, |loss| f64::from(loss.attrition) / 1e6);
        let extended = self.reader.figure(entry.row, Field::TotalQuantity).map(Decimal::approximate);
        let minimum = fact.order_minimum.filter(|it| fact.counted.is_none() && !it.is_zero()).map(Decimal::approximate);
        let ordered = minimum.map(|minimum| minimum.max(quantity.approximate()));
        let mut counts = [1.0, multiplier, with_loss]
            .into_iter()
            .map(|it| it * quantity.approximate())
            .chain(extended)
            .chain(ordered);
        // The value of stock is posted, so a rounded price must not change it.
        let price_error =
            if fact.counted.is_some() && price.places() < SIGNIFICANT_PLACES { 0.0 } else { rounding_error(price) };
        let agrees = counts.any(|count| {
            let packs = count / fact.price_per.map_or(1.0, Decimal::approximate);
            (packs * price.approximate() - total.approximate()).abs() <= packs * price_error + rounding_error(total)
        });
        (!agrees).then(|| {
            let per = fact.price_per.map(|count| format!(" per {count}")).unwrap_or_default();
            let reason = format!("{total} is not {quantity} at {price}{per}");
            self.reader.columns.invalid(entry.row, Field::LineTotal, reason)
        })
    }

    /// Checks that all extended quantities are for the same number of products.
    fn extended_quantities(&self, multipliers: &[f64]) -> Option<Question> {
        let columns = self.reader.columns;
        let column = columns.column(Field::TotalQuantity)?;
        let mut products = None;
        let difference = |(entry, multiplier): (&Entry<'_>, &f64)| {
            let total = self.reader.figure(entry.row, Field::TotalQuantity).filter(|_| entry.fact.is_some())?;
            let in_product = entry.quantity?.approximate() * multiplier;
            let expected = in_product * *products.get_or_insert((total.approximate() / in_product).round().max(1.0));
            ((expected - total.approximate()).abs() > rounding_error(total)).then(|| {
                let reason = format!("is {total}, but the quantities give {expected}");
                columns.invalid(entry.row, Field::TotalQuantity, reason)
            })
        };
        let reasons = listed(self.entries.iter().zip(multipliers).filter_map(difference), "; ");
        let mut question = (!reasons.is_empty()).then(|| Question::new(reasons))?;
        if !columns.has_any(PARENTS) {
            let option = columns.header.assign_option(Field::TotalQuantity, column);
            question = question.answer(option, "if one product contains these totals");
        }
        let condition = "if each quantity is correct for one unit of its assembly";
        Some(question.answer(columns.header.ignore_option(column), condition))
    }

    /// Asks if the price column may hold the price of each whole line: a total adds it up, or it is headed `Cost` and
    /// has no total.
    fn doubtful_prices(&self) -> Option<Question> {
        let columns = self.reader.columns;
        let is_open = columns.kind == Kind::Bill && !columns.is_chosen(Field::Price) && !columns.has(Field::LineTotal);
        let column = columns.column(Field::Price).filter(|_| is_open)?;
        // A total that is not exact counts too, if it is much closer to the prices than to the cost of all quantities.
        let errors = |is_extended| -> BTreeMap<usize, i128> {
            let totals = self.unexplained_totals(Field::Price, is_extended).into_iter();
            let error = |row, sum: i128| Some((self.reader.figure(row, Field::Price)?.at_finest_scale() - sum).abs());
            totals.filter_map(|(row, sum)| Some((row.line, error(row, sum)?))).collect()
        };
        let of_costs = errors(true);
        let mut unexplained = errors(false);
        unexplained.retain(|line, error| of_costs.get(line).is_none_or(|other| *error > other / 3));
        let is_sum = |row: &Row| self.reader.figure(row, Field::Price).is_some_and(|sum| !sum.is_zero());
        let totals: Vec<&Row> = self.rows.iter().filter(|it| self.totals.contains(&it.line) && is_sum(it)).collect();
        let is_bare = columns.header.program.is_none() && BARE_COSTS.contains(&columns.header.keys[column]);
        let question = match totals.iter().find(|it| !unexplained.contains_key(&it.line)) {
            Some(row) => Question::new(columns.invalid(row, Field::Price, "adds up the prices").to_string()),
            None if is_bare && totals.is_empty() => {
                Question::new(format!("column {:?} may hold the cost of each whole line", columns.name(Field::Price)))
            }
            None => return None,
        };
        let mut priced = self.entries.iter().filter(|entry| entry.row.cell(column).has_nonzero_digit());
        priced.any(|entry| entry.quantity.is_some_and(|it| it != Decimal::ONE)).then(|| {
            question
                .answer(columns.header.assign_option(Field::LineTotal, column), "if they are the prices of whole lines")
                .answer(columns.header.assign_option(Field::Price, column), "if they are unit prices")
        })
    }

    /// Asks if an unread column of costs has a total that the unit prices of a bill of materials do not explain.
    fn unread_total(&self, multipliers: &[f64]) -> Option<Question> {
        let columns = self.reader.columns;
        let is_open = columns.kind == Kind::Bill && !columns.is_chosen(Field::Price) && !columns.has(Field::LineTotal);
        columns.column(Field::Price).filter(|_| is_open)?;
        let (mut cost, mut tolerance) = (0.0, rounding_error(Decimal::ONE));
        for (entry, multiplier) in self.entries.iter().zip(multipliers) {
            let Some(fact) = &entry.fact else { continue };
            let Some((price, quantity)) = fact.price.zip(entry.quantity) else { continue };
            let packs = multiplier * quantity.approximate() / fact.price_per.map_or(1.0, Decimal::approximate);
            cost += packs * price.approximate();
            tolerance += packs * rounding_error(price);
        }
        columns.ignored.iter().find_map(|&column| {
            let meanings = &columns.header.headings.get(column)?.meanings;
            let is_cost = meanings.iter().any(|it| matches!(it.0, Field::Price | Field::LineTotal))
                && self.entries.iter().any(|entry| entry.row.cell(column).has_digit());
            let rows = self.rows.iter().filter(|row| is_cost && self.totals.contains(&row.line));
            let totals: Vec<(&Row, f64)> =
                rows.filter_map(|row| Some((row, amount(row, column).filter(|it| *it > 0.0)?))).collect();
            let (row, total) = totals.last().filter(|_| totals.iter().all(|it| (it.1 - cost).abs() > tolerance))?;
            let (line, name) = (row.line, columns.header.name(column));
            let text = format!("line {line}, {name}: the total is {total:.2}, but the unit prices give {cost:.2}");
            let trust_totals = columns.header.assign_option(Field::LineTotal, column);
            Some(
                Question::new(text)
                    .answer(trust_totals, "if it holds the prices of whole lines")
                    .answer(columns.header.ignore_option(column), "if the quantities and unit prices are correct"),
            )
        })
    }

    /// Returns the labelled totals below the prices that are neither their sum nor the cost of all quantities.
    fn unexplained_costs(&self) -> Vec<(&Row, i128)> {
        let lines: BTreeSet<usize> = self.unexplained_totals(Field::Price, false).iter().map(|it| it.0.line).collect();
        let mut totals = self.unexplained_totals(Field::Price, true);
        totals.retain(|(row, _)| {
            lines.contains(&row.line)
                && (row.cells.iter().any(is_text) || self.totals.contains(&(row.line - 1)))
                && self.reader.columns.cell(row, Field::LineTotal).is_blank()
        });
        totals
    }

    /// Returns the total rows that match no sum of a column, each with the sum of all imported rows. A total may cover
    /// the imported rows, all rows, the top level or the lowest level. `is_extended` multiplies by the quantities.
    fn unexplained_totals(&self, field: Field, is_extended: bool) -> Vec<(&Row, i128)> {
        if self.totals.is_empty() {
            return Vec::new();
        }
        let parts: BTreeMap<usize, &Entry<'_>> =
            self.entries.iter().filter(|it| it.fact.is_some()).map(|it| (it.row.line, it)).collect();
        let assemblies: BTreeSet<usize> =
            parts.values().filter_map(|it| Some(self.entries[it.parent?].row.line)).collect();
        let is_money = matches!(field, Field::Price | Field::LineTotal);
        let half_cent = if is_money { 10_i128.pow(PLACES_MAX - MONEY_PLACES) / 2 } else { 0 };
        let mut terms = Vec::new();
        for row in self.rows {
            let part = parts.get(&row.line);
            let quantity = part.and_then(|it| it.quantity);
            let value = self.reader.figure(row, field).or(quantity.filter(|_| field == Field::Quantity));
            let factor = quantity.filter(|_| is_extended).unwrap_or(Decimal::ONE);
            let value = value.and_then(|it| it.times(factor)).map(Decimal::at_finest_scale);
            let is_top = part.is_some_and(|it| it.parent.is_none());
            let term = match value {
                Some(total) if self.totals.contains(&row.line) => Term::Total(total),
                Some(value) => Term::Value(value, [part.is_some(), true, is_top, !assemblies.contains(&row.line)]),
                None if part.is_none() => Term::Heading,
                None => continue,
            };
            terms.push((row, term));
            // A skipped total still ends its section.
            if self.reader.sheet.skipped.contains(row.line)
                && row.cells.iter().any(|it| TOTALS.contains(&folded(&it.text)))
            {
                terms.push((row, Term::Heading));
            }
        }
        let ColumnSums { sums: [imported, all, ..], tolerance, mut unexplained } = ColumnSums::of(&terms, half_cent);
        // A total can also be above its rows.
        unexplained.retain(|(_, total, _)| all != 0 && (total - imported).abs() > tolerance);
        unexplained.into_iter().map(|(row, ..)| (row, imported)).collect()
    }
}
