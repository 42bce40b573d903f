//! Merges the lists of all files into one catalogue.

use crate::base::{ImportError, Question, unless_open};
use crate::interpret::catalogue::Catalogue;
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
    for (key, recipe) in &mut catalogue.boms {
        let product = &catalogue.parts[key];
        if let Err(reason) = recipe.convert_output(product) {
            let mut question = Question::new(format!("{} {reason}", product.name));
            if product.is_pieces && !is_measure(&recipe.unit) {
                question = question.answer(value_option(&recipe.unit, "pcs"), "if that is one piece");
            }
            return Err(ImportError::Questions(vec![question]));
        }
    }
    Ok(catalogue)
}

fn check_conflicts(catalogue: &Catalogue, file: &str, list: &List) -> Result<(), ImportError> {
    let mut conflicts = catalogue.conflicts.clone();
    conflicts.sort_by_key(|(line, _)| *line);
    unless_open(Ok(()), row_questions(&conflicts, &list.scope).into_iter().map(|it| it.at(file)).collect())
}
