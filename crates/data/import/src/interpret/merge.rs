//! Merges the lists of all files into one catalogue.

use crate::base::ImportError;
use crate::interpret::catalogue::Catalogue;
use crate::interpret::lists::List;
use crate::map::Kind;

/// Merges named lists. Each file can refer to parts in another, so the lists that define parts come first: bills of
/// materials, then item lists, then stock and suppliers.
pub fn merge(mut lists: Vec<(String, List)>, product: Option<&str>) -> Result<Catalogue, ImportError> {
    let mut catalogue = Catalogue::default();

    for (file, (name, list)) in lists.iter().enumerate().filter(|(_, (_, list))| list.kind == Kind::Bill) {
        catalogue.add_parts(list, file).map_err(|it| ImportError::in_file(name.as_str(), it))?;
    }
    for (name, list) in &mut lists {
        catalogue.add_bills(std::mem::take(&mut list.bills)).map_err(|it| ImportError::in_file(name.as_str(), it))?;
    }
    catalogue.name_the_rest(product);
    let mut others: Vec<_> = lists.iter().enumerate().filter(|(_, (_, list))| list.kind != Kind::Bill).collect();
    others.sort_by_key(|(_, (_, list))| list.kind != Kind::Item);
    for (file, (name, list)) in others {
        catalogue.add_rows(list, file).map_err(|it| ImportError::in_file(name.as_str(), it))?;
    }
    Ok(catalogue)
}
