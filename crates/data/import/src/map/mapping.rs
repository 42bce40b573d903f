//! Column mappings that the user specifies, and can save under a name in a TOML file:
//!
//! ```toml
//! [workshop]
//! part = "Article"
//! quantity = "Pieces"
//! ```

use std::collections::BTreeMap;
use std::path::Path;

use crate::base::ImportError;
use crate::map::headings::Field;
use crate::map::pairs;

/// Pairs of a field and its column's heading or position. An empty heading means that no column has the field.
type ColumnChoices = Vec<(Field, String)>;

/// The saved mappings by name. Each maps field names to column headings.
type SavedMappings = BTreeMap<String, BTreeMap<String, String>>;

fn wrong(reason: String) -> ImportError {
    ImportError::option("--columns", reason)
}

/// Explicit assignments of fields to column headings. The default mapping is empty, so all columns are detected.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ColumnMapping(pub(crate) ColumnChoices);

impl ColumnMapping {
    /// Parses a mapping such as `part=Article,quantity=Pieces`. A heading may contain commas, because only a known
    /// field name starts a new pair.
    ///
    /// # Errors
    /// Returns [`ImportError::InvalidOption`] if the first field is unknown or a field is assigned twice.
    pub fn parse(text: &str) -> Result<Self, ImportError> {
        let mut chosen: ColumnChoices = Vec::new();
        for part in text.split(',') {
            let known = part.split_once('=').and_then(|(name, column)| {
                let field = Field::assignable().find(|(known, _)| *known == name.trim())?;
                Some((field.1, column.trim().to_owned()))
            });

            match (known, chosen.last_mut()) {
                (Some((field, column)), _) => {
                    chosen.retain(|it| it.0 != field || !column.is_empty() && !it.1.is_empty() && it.1 != column);
                    if chosen.iter().any(|it| it.0 == field && !field.is_repeatable()) {
                        return Err(wrong(format!("{part:?} assigns a second column to the same field: keep one")));
                    }
                    chosen.push((field, column));
                }
                (None, Some((_, column))) => *column = format!("{column},{part}"),
                (None, None) => {
                    let known = Field::assignable().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
                    return Err(wrong(format!(
                        "{part:?} is not FIELD=COLUMN, such as part=Article. The fields are {known}"
                    )));
                }
            }
        }
        Ok(Self(chosen))
    }

    /// Returns the assignments of each field, as `FIELD=COLUMN`.
    pub fn assignments(&self) -> impl Iterator<Item = String> {
        self.by_field().into_iter().map(|(field, columns)| format!("{field}={columns}"))
    }

    /// Returns the column of each field. Further columns of the field follow as `,FIELD=COLUMN`.
    fn by_field(&self) -> BTreeMap<String, String> {
        let mut fields = BTreeMap::new();
        for (field, column) in &self.0 {
            let name = field.name();
            fields
                .entry(name.to_owned())
                .and_modify(|it| *it = format!("{it},{name}={column}"))
                .or_insert(column.clone());
        }
        fields
    }

    /// Adds the assignments of another mapping. They replace earlier assignments of the same fields.
    pub fn extend(&mut self, other: Self) {
        self.0.retain(|(field, _)| other.0.iter().all(|(new, _)| new != field));
        self.0.extend(other.0);
    }

    /// Like [`Self::extend`], but a field that can have several columns keeps them. Returns the replaced headings.
    pub fn append(&mut self, other: Self) -> Vec<String> {
        self.0.retain(|old| !other.0.contains(old));
        let replaced = self.0.extract_if(.., |old| {
            other.0.iter().any(|new| new.0 == old.0 && (!new.0.is_repeatable() || new.1.is_empty()))
        });
        let headings = replaced.map(|it| it.1).collect();
        self.0.extend(other.0);
        headings
    }

    /// Loads the mapping that was saved under `name` in the TOML file at `path`.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable or invalid, or has no such mapping.
    pub fn load(path: &Path, name: &str) -> Result<Self, ImportError> {
        let saved = read(path)?;
        let Some(columns) = saved.get(name) else {
            let known = saved.keys().cloned().collect::<Vec<_>>().join(", ");
            let reason = format!(
                "{} has no mapping {name:?}; it has: {known}. Specify a new one as in part=Article",
                path.display()
            );
            return Err(wrong(reason));
        };
        let text = columns.iter().map(|(field, column)| format!("{field}={column}")).collect::<Vec<_>>().join(",");
        Self::parse(&text)
    }

    /// Saves the mapping under `name` in the TOML file at `path`, and keeps the file's other mappings.
    ///
    /// # Errors
    /// Returns an error if the file is invalid or cannot be read or written.
    pub fn save(&self, path: &Path, name: &str) -> Result<(), ImportError> {
        let mut saved = read(path)?;
        saved.insert(name.to_owned(), self.by_field());
        let text = toml::to_string(&saved).map_err(|error| wrong(error.to_string()))?;
        let file = |source| ImportError::Io { path: path.to_owned(), source };
        if let Some(directory) = path.parent() {
            std::fs::create_dir_all(directory).map_err(file)?;
        }
        std::fs::write(path, text).map_err(file)
    }
}

fn read(path: &Path) -> Result<SavedMappings, ImportError> {
    match std::fs::read_to_string(path) {
        Ok(text) => toml::from_str(&text).map_err(|error| wrong(format!("{}: {error}", path.display()))),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(SavedMappings::new()),
        Err(source) => Err(ImportError::Io { path: path.to_owned(), source }),
    }
}

/// The answers to an import's questions, as a mapping file stores them: the values of each option, by its name.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Answers(BTreeMap<String, Vec<String>>);

impl Answers {
    /// Reads a mapping file.
    ///
    /// # Errors
    /// Returns an error if the file is unreadable or invalid.
    pub fn load(path: &Path) -> Result<Self, ImportError> {
        let text = std::fs::read_to_string(path).map_err(|source| ImportError::Io { path: path.to_owned(), source })?;
        toml::from_str(&text)
            .map(Self)
            .map_err(|error| ImportError::option("--mapping", format!("{}: {error}", path.display())))
    }

    /// Writes a mapping file. Line numbers and the product are left out, because the next file has others.
    ///
    /// # Errors
    /// Returns an error if the file cannot be written, or exists and is not a mapping file.
    pub fn save(&self, path: &Path) -> Result<(), ImportError> {
        let invalid = |reason| ImportError::option("--save-mapping", reason);
        if path.exists() && Self::load(path).is_err() {
            return Err(invalid(format!("{} exists and is not a mapping file", path.display())));
        }
        let mut reusable = Self::default();
        for (name, value) in self.pairs().filter(|it| !["skip-rows", "keep-rows", "product"].contains(&it.0)) {
            if name != "value" || value.trim().is_empty() {
                reusable.add(name, value);
                continue;
            }
            let all = pairs::parse(value).ok_or_else(|| invalid(format!("{value:?} is not VALUE=MEANING")))?;
            for (text, meaning) in all.iter().filter(|it| !it.0.trim().to_lowercase().starts_with("(line ")) {
                reusable.add(name, &pairs::pair(text, meaning));
            }
        }
        let text = toml::to_string(&reusable.0).map_err(|error| invalid(error.to_string()))?;
        std::fs::write(path, text).map_err(|source| ImportError::Io { path: path.to_owned(), source })
    }

    /// Adds a value after the option's other values.
    pub fn add(&mut self, name: &str, value: &str) {
        let values = self.0.entry(name.to_owned()).or_default();
        values.retain(|other| other != value);
        values.push(value.to_owned());
    }

    /// Returns the names and values of the options.
    pub fn pairs(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().flat_map(|(name, values)| values.iter().map(move |value| (name.as_str(), value.as_str())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mappings_are_parsed_saved_and_loaded() {
        let chosen = ColumnMapping::parse("part=Article, A-Z,quantity=Pieces").expect("columns");
        assert_eq!(chosen.0, [(Field::Name, "Article, A-Z".to_owned()), (Field::Quantity, "Pieces".to_owned())]);
        let directory = tempfile::tempdir().expect("a temporary directory");
        let path = directory.path().join("new/columns.toml");
        chosen.save(&path, "workshop").expect("written");
        ColumnMapping::parse("part=Name").expect("a column").save(&path, "office").expect("written");
        assert_eq!(ColumnMapping::load(&path, "workshop").expect("remembered"), chosen);
        let unknown = ColumnMapping::load(&path, "shop").expect_err("the mapping was not saved").to_string();
        assert!(unknown.contains("it has: office, workshop"), "{unknown}");
    }

    #[test]
    fn invalid_mappings_are_errors() {
        assert!(ColumnMapping::parse("Article=part").is_err_and(|error| error.to_string().contains("The fields are")));
        assert!(ColumnMapping::parse("part=A,part=B").is_err());
    }
}
