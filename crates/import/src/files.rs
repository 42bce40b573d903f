//! Reads all files of an import and merges them into a catalogue.

use std::path::Path;

use crate::catalogue::Catalogue;
use crate::columns::{ColumnChoices, Columns};
use crate::error::{FileError, ImportError};
use crate::headings::Kind;
use crate::lists::{self, List, ListOptions};
use crate::options::Options;
use crate::source::{self, ReadOptions};

/// The contents of each file, with its path.
pub type Lists<'a> = Vec<(&'a Path, List)>;

/// Reads all files, and appends the bytes of the stock files to `key`.
pub fn read<'a>(options: &'a Options, key: &mut Vec<u8>) -> Result<Lists<'a>, ImportError> {
    let chosen = &options.columns.0;
    let reading = ReadOptions { encoding: options.encoding, sheet: options.sheet.as_deref() };
    let product = options.product.clone();
    let list_options = ListOptions { product, decimal: options.decimal, currency: options.currency.clone() };
    let files =
        options.boms.iter().map(|path| (path, Kind::Bill)).chain(options.stocks.iter().map(|path| (path, Kind::Stock)));
    let mut lists = Vec::new();
    let (mut used, mut missing) = (chosen.is_empty(), None);
    for (path, kind) in files {
        let wrong = |source| ImportError::File { path: path.clone(), source };
        let bytes = source::bytes(path)?;
        let by = |chosen: &ColumnChoices| source::read(&bytes, &reading, |table| Columns::find(table, kind, chosen));
        let found = match by(chosen) {
            // The column mapping may be intended for another file, so fall back to detection.
            Err(error @ FileError::NoSuchColumn { .. }) => {
                missing = missing.or(Some(wrong(error)));
                by(&Vec::new())
            }
            found => {
                used = true;
                found
            }
        };
        let list = found.and_then(|(table, columns)| lists::read(&table, &columns, &list_options)).map_err(wrong)?;
        lists.push((path.as_path(), list));
        if options.stocks.contains(path) {
            key.extend_from_slice(&bytes);
        }
    }
    match missing {
        Some(error) if !used => Err(error),
        _ => Ok(lists),
    }
}

/// Merges the files in three passes (parts, bills of materials, stock), because each file can refer to parts in
/// another.
pub fn merge(mut lists: Lists<'_>, product: Option<&str>) -> Result<Catalogue, ImportError> {
    let mut catalogue = Catalogue::default();
    let wrong = |path: &Path| {
        let path = path.to_owned();
        |source| ImportError::File { path, source }
    };
    for (path, list) in &mut lists {
        let name = path.file_name().unwrap_or_default().display().to_string();
        catalogue.notes.extend(list.notes.drain(..).map(|note| format!("{name}: {note}")));
        catalogue.add_parts(list).map_err(wrong(path))?;
    }
    for (path, list) in &mut lists {
        catalogue.add_bills(std::mem::take(&mut list.bills)).map_err(wrong(path))?;
    }
    catalogue.name_the_rest(product);
    for (path, list) in &lists {
        catalogue.add_stock(list).map_err(wrong(path))?;
    }
    Ok(catalogue)
}
