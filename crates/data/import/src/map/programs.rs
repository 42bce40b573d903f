//! The export formats of programs whose headings do not have their usual meanings.

use std::sync::LazyLock;

use crate::map::headings::Field;
use crate::notation::vocabulary::{LAYOUTS, entries, groups, text};
use crate::notation::{currencies, plain};

/// A program's export format. Headings are in their [plain](crate::notation::words::plain) form.
#[derive(Debug)]
pub struct Program {
    pub name: &'static str,
    /// Groups of headings. The format matches if the header has a heading from every group.
    required: Vec<&'static str>,
    /// The format's headings, in order of preference within a field.
    pub columns: Vec<(&'static str, Field)>,
    /// Whether a row without an assembly belongs to the assembly of the previous row.
    pub continues: bool,
    /// Whether users add columns of their own, which have their usual meanings.
    pub is_extensible: bool,
}

/// Shopify writes a product's title only in the row of its first variant.
pub const SHOPIFY: &str = "Shopify";

static PROGRAMS: LazyLock<Vec<Program>> =
    LazyLock::new(|| LAYOUTS["layout"].as_array().into_iter().flatten().map(Program::load).collect());

impl Program {
    fn load(layout: &'static toml::Value) -> Self {
        let is_set = |key| layout.get(key).and_then(toml::Value::as_bool) == Some(true);
        let mut columns = Vec::new();
        for (field, headings) in entries(&layout["columns"]) {
            columns.extend(text(headings).split_whitespace().map(|heading| (heading, Field::of_vocabulary(field))));
        }
        Self {
            name: text(&layout["program"]),
            required: groups(&layout["requires"]).collect(),
            columns,
            continues: is_set("continues"),
            is_extensible: is_set("extensible"),
        }
    }

    /// Returns whether a heading is one of the program's own, and its column does not change an import.
    pub fn is_harmless(&self, heading: &str) -> bool {
        let heading = plain(heading);
        let matches =
            |pattern: &str| pattern.strip_suffix('*').map_or(pattern == heading, |it| heading.starts_with(it));
        text(&LAYOUTS["harmless"][self.name]).split_whitespace().any(matches)
            || self.columns.iter().any(|it| it.0 == heading)
    }

    /// Returns whether the program exports its part ids under a heading.
    pub fn is_part_id(&self, heading: &str) -> bool {
        self.columns.iter().any(|it| it.1 == Field::PartId && it.0 == plain(heading))
    }
}

/// Returns the format that matches these plain headings.
pub fn find(names: &[String]) -> Option<&'static Program> {
    let has = |any: &&str| any.split_whitespace().any(|name| names.iter().any(|other| other == name));
    PROGRAMS.iter().find(|program| program.required.iter().all(has))
}

/// Returns the columns that describe an order, if these plain headings are those of a distributor's quotation.
pub fn order_columns(names: &[String]) -> Vec<usize> {
    let column = |heading| names.iter().position(|name| currencies::without_code(name).unwrap_or(name) == heading);
    groups(&LAYOUTS["quotations"]).find_map(|headings| headings.split(' ').map(column).collect()).unwrap_or_default()
}

/// Returns whether these headings are those of a report whose quantities include those of the enclosing assemblies.
pub fn has_totals(names: &[String]) -> bool {
    let has = |heading: &str| names.iter().any(|name| plain(name) == heading);
    groups(&LAYOUTS["totals"]).any(|headings| headings.split(' ').all(has))
}
