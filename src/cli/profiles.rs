//! Profiles: named sets of endpoints and credentials, stored in a file in the user's configuration directory.
//!
//! ```toml
//! [books]
//! endpoint = ["10.0.0.1:7400", "10.0.0.2:7400"]
//! ca_file = "/home/ann/books/node-ca.pem"
//! certificate_file = "/home/ann/books/ann.pem"
//! key_file = "/home/ann/books/ann-key.pem"
//! ```

use std::collections::BTreeMap;
use std::io::Write as _;
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::error::CliError;
use crate::machine;

/// The name of the file that holds all profiles.
const FILE: &str = "profiles.toml";
/// The file mode bits for group and others.
const OTHERS: u32 = 0o077;

/// The connection options of one profile. Omitted options keep their defaults.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Profile {
    pub endpoint: Vec<String>,
    pub api_level: Option<u32>,
    pub ca_file: Option<PathBuf>,
    pub certificate_file: Option<PathBuf>,
    pub key_file: Option<PathBuf>,
    pub token: Option<String>,
    pub cluster_id: Option<String>,
    pub ledger_id: Option<String>,
}

/// Returns the path of `file` in Counterfoil's per-user configuration directory.
pub fn configuration(file: &str) -> Option<PathBuf> {
    let of = |name: &str| machine::environment().find(|(key, _)| key == name).map(|(_, value)| PathBuf::from(value));
    let dir = of("XDG_CONFIG_HOME").filter(|path| path.is_absolute());
    Some(dir.or_else(|| of("HOME").map(|home| home.join(".config")))?.join("counterfoil").join(file))
}

/// Like [`configuration`], but fails if there is no such directory.
pub fn required_path(file: &str) -> Result<PathBuf, CliError> {
    configuration(file).ok_or_else(|| usage_error(format!("cannot locate {file}: set HOME or XDG_CONFIG_HOME")))
}

/// Loads the profile with the given name.
pub fn load(name: &str) -> Result<Profile, CliError> {
    read(&required_path(FILE)?, name)
}

/// Loads a profile, or returns `None` if there is none with this name.
pub fn find(name: &str) -> Result<Option<Profile>, CliError> {
    let path = required_path(FILE)?;
    if path.exists() { Ok(read_all(&path)?.remove(name)) } else { Ok(None) }
}

/// Appends a new profile to the file, which keeps its comments and its layout.
pub fn add(name: &str, profile: &Profile) -> Result<(), CliError> {
    let path = required_path(FILE)?;
    let text = toml::to_string(&BTreeMap::from([(name, profile)])).map_err(CliError::failed)?;
    let append = || {
        std::fs::create_dir_all(path.parent().expect("the file is in a directory"))?;
        write!(std::fs::OpenOptions::new().append(true).create(true).mode(0o600).open(&path)?, "\n{text}")
    };
    append().map_err(|source| CliError::File { path: path.clone(), source })
}

fn usage_error(reason: String) -> CliError {
    CliError::usage("--profile", reason)
}

fn read_all(path: &Path) -> Result<BTreeMap<String, Profile>, CliError> {
    let file = |source| CliError::File { path: path.to_owned(), source };
    if std::fs::metadata(path).map_err(file)?.permissions().mode() & OTHERS != 0 {
        return Err(usage_error(format!(
            "{0} may contain secrets but is accessible to other users: run chmod 600 {0}",
            path.display()
        )));
    }
    let text = std::fs::read_to_string(path).map_err(file)?;
    toml::from_str(&text).map_err(|error| usage_error(format!("{}: {error}", path.display())))
}

fn read(path: &Path, name: &str) -> Result<Profile, CliError> {
    let mut profiles = read_all(path)?;
    let known = || profiles.keys().cloned().collect::<Vec<_>>().join(", ");
    let missing = usage_error(format!("{} has no profile {name:?}; available profiles: {}", path.display(), known()));
    profiles.remove(name).ok_or(missing)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_profiles_file_must_be_private() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let path = dir.path().join("profiles.toml");
        std::fs::write(&path, "[books]\nendpoint = [\"10.0.0.1:7400\"]\ntoken = \"cf_1_2\"\n").expect("written");
        let allow = |mode| std::fs::set_permissions(&path, std::fs::Permissions::from_mode(mode)).expect("set");
        allow(0o640);
        assert!(read(&path, "books").is_err_and(|error| error.to_string().contains("accessible to other users")));
        allow(0o600);
        let books = read(&path, "books").expect("a profile");
        assert_eq!((books.endpoint, books.token.as_deref()), (vec!["10.0.0.1:7400".to_owned()], Some("cf_1_2")));
        assert!(read(&path, "stock").is_err_and(|error| error.to_string().contains("available profiles: books")));
    }
}
