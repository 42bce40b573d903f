//! Columns that users name by `--columns`, and remember under a name of their own.
//!
//! ```toml
//! [workshop]
//! part = "Article"
//! quantity = "Pieces"
//! ```

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::columns::Chosen;
use super::headings::NAMED;
use crate::cli::{CliError, profiles};

/// The file below the user's configuration folder.
const FILE: &str = "columns.toml";

/// By name, what each column says and what it is called.
type Remembered = BTreeMap<String, BTreeMap<String, String>>;

fn wrong(reason: String) -> CliError {
    CliError::Usage { option: "--columns", reason }
}

fn path() -> Result<PathBuf, CliError> {
    profiles::configuration(FILE)
        .ok_or_else(|| wrong("neither HOME nor XDG_CONFIG_HOME says where names are".to_owned()))
}

/// The columns that `text` names, as in `part=Article,quantity=Pieces`, or those that are remembered by that name.
pub fn chosen(text: &str) -> Result<Chosen, CliError> {
    if text.contains('=') { parse(text).map_err(wrong) } else { recall(&path()?, text) }
}

/// Remembers the columns that `text` names.
pub fn remember(name: &str, text: &str) -> Result<(), CliError> {
    keep(&path()?, name, &parse(text).map_err(wrong)?)
}

/// Reads fields and their columns. A column's name may have commas: the next field begins with a name that is known.
fn parse(text: &str) -> Result<Chosen, String> {
    let mut chosen: Chosen = Vec::new();
    for part in text.split(',') {
        let known = part.split_once('=').and_then(|(name, column)| {
            let field = NAMED.iter().find(|(known, _)| *known == name.trim())?;
            Some((field.1, column.trim().to_owned()))
        });
        let is_second = known.as_ref().is_some_and(|(field, _)| chosen.iter().any(|(other, _)| other == field));
        match (known, chosen.last_mut()) {
            _ if is_second => return Err(format!("{part:?} names a second column for the same")),
            (Some(known), _) => chosen.push(known),
            (None, Some((_, column))) => *column = format!("{column},{part}"),
            (None, None) => {
                let known = NAMED.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
                return Err(format!("{part:?} names no column: part=Article does. Besides part there are {known}"));
            }
        }
    }
    Ok(chosen)
}

fn read(path: &Path) -> Result<Remembered, CliError> {
    match std::fs::read_to_string(path) {
        Ok(text) => toml::from_str(&text).map_err(|error| wrong(format!("{}: {error}", path.display()))),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Remembered::new()),
        Err(source) => Err(CliError::File { path: path.to_owned(), source }),
    }
}

fn recall(path: &Path, name: &str) -> Result<Chosen, CliError> {
    let remembered = read(path)?;
    let Some(columns) = remembered.get(name) else {
        let known = remembered.keys().cloned().collect::<Vec<_>>().join(", ");
        let reason =
            format!("{} remembers no {name:?}; it has: {known}. New ones are named as in part=Article", path.display());
        return Err(wrong(reason));
    };
    let text = columns.iter().map(|(field, column)| format!("{field}={column}")).collect::<Vec<_>>().join(",");
    parse(&text).map_err(wrong)
}

fn keep(path: &Path, name: &str, chosen: &Chosen) -> Result<(), CliError> {
    let mut remembered = read(path)?;
    let column = |(field, column): &(_, String)| (super::headings::named(*field).to_owned(), column.clone());
    remembered.insert(name.to_owned(), chosen.iter().map(column).collect());
    let text = toml::to_string(&remembered).map_err(|error| wrong(error.to_string()))?;
    let file = |source| CliError::File { path: path.to_owned(), source };
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).map_err(file)?;
    }
    std::fs::write(path, text).map_err(file)
}

#[cfg(test)]
mod tests {
    use super::super::headings::Field;
    use super::*;

    #[test]
    fn columns_are_named_and_remembered() {
        let chosen = parse("part=Article, A-Z,quantity=Pieces").expect("columns");
        assert_eq!(chosen, [(Field::Name, "Article, A-Z".to_owned()), (Field::Quantity, "Pieces".to_owned())]);
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("new/columns.toml");
        keep(&path, "workshop", &chosen).expect("written");
        keep(&path, "office", &parse("part=Name").expect("a column")).expect("written");
        assert_eq!(recall(&path, "workshop").expect("remembered"), chosen);
        let unknown = recall(&path, "shop").expect_err("never named").to_string();
        assert!(unknown.contains("it has: office, workshop"), "{unknown}");
    }

    #[test]
    fn what_names_no_column_is_refused() {
        assert!(parse("Article=part").is_err_and(|error| error.contains("Besides part there are")));
        assert!(parse("part=A,part=B").is_err());
    }
}
