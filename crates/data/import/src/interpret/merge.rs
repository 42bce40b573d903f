//! Merges the lists of all files into one catalogue.

use std::collections::BTreeSet;

use crate::base::{ImportError, Question, unless_open};
use crate::interpret::catalogue::{Catalogue, PartKey};
use crate::interpret::conversion::is_dozen;
use crate::interpret::lists::List;
use crate::interpret::problems::row_questions;
use crate::map::{Kind, value_option};
use crate::notation::is_measure;

/// Merges named lists. Each file can refer to parts in another, so the lists that define parts come first: bills of
/// materials, then item lists, then stock and suppliers.
pub fn merge(mut lists: Vec<(String, List)>, product: Option<&str>) -> Result<Catalogue, ImportError> {
    let mut catalogue = Catalogue::default();

    for (file, (name, list)) in lists.iter().enumerate().filter(|(_, (_, list))| list.kind == Kind::Bill) {
        catalogue.add_parts(list, file).map_err(|it| ImportError::in_file(name.as_str(), it))?;
        check_conflicts(&catalogue, name, list)?;
    }
    for (name, list) in &mut lists {
        let bills = std::mem::take(&mut list.bills);
        catalogue.add_bills(bills, &list.scope).map_err(|it| ImportError::in_file(name.as_str(), it))?;
        check_conflicts(&catalogue, name, list)?;
    }
    catalogue.name_the_rest(product);
    let mut others: Vec<_> = lists.iter().enumerate().filter(|(_, (_, list))| list.kind != Kind::Bill).collect();
    others.sort_by_key(|(_, (_, list))| list.kind != Kind::Item);
    for (file, (name, list)) in others {
        catalogue.add_rows(list, file).map_err(|it| ImportError::in_file(name.as_str(), it))?;
        check_conflicts(&catalogue, name, list)?;
    }
    convert_outputs(&mut catalogue).map_err(|question| ImportError::Questions(vec![question]))?;
    Ok(catalogue)
}

/// Converts each batch to the unit in which the other rows count its product.
fn convert_outputs(catalogue: &mut Catalogue) -> Result<(), Question> {
    let components: BTreeSet<PartKey> =
        catalogue.boms.values().flat_map(|recipe| &recipe.lines).map(|line| line.component.clone()).collect();
    for (key, recipe) in &mut catalogue.boms {
        let product = &catalogue.parts[key];
        let is_counted = components.contains(key) || !product.stock.is_empty();
        if is_dozen(&recipe.unit) && is_counted && product.unit.is_empty() && !product.is_pieces {
            let text = format!(
                "{} is made in dozens, but its other rows have no unit. If they count pieces, write that",
                product.name
            );
            return Err(Question::new(text).answer(value_option(&recipe.unit, "pcs"), "if they count dozens"));
        }
        if let Err(reason) = recipe.convert_output(product) {
            let mut question = Question::new(format!("{} {reason}", product.name));
            if product.is_pieces && !is_measure(&recipe.unit) {
                question = question.answer(value_option(&recipe.unit, "pcs"), "if that is one piece");
            }
            return Err(question);
        }
    }
    Ok(())
}

fn check_conflicts(catalogue: &Catalogue, file: &str, list: &List) -> Result<(), ImportError> {
    let mut conflicts = catalogue.conflicts.clone();
    conflicts.sort_by_key(|(line, _)| *line);
    unless_open(Ok(()), row_questions(&conflicts, &list.scope).into_iter().map(|it| it.at(file)).collect())
}
