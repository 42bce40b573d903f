//! The keys that the configuration files of version 0.4.0 may have, and that no longer exist.
//!
//! The `strict_` keys are ignored, because a node always behaves as if they were set.

use toml::{Table, Value};

const FORMER_KEYS: [(&str, &str); 4] = [
    ("console", "unprotected"),
    ("server", "strict_authorization"),
    ("server", "strict_command_ids"),
    ("server", "strict_currencies"),
];

/// Adds the former keys to the defaults, so that a file, a variable or a flag may set them.
pub(super) fn add(table: &mut Table) {
    for (name, key) in FORMER_KEYS {
        section(table, name).insert(key.to_owned(), Value::Boolean(false));
    }
}

/// Removes the former keys. `console.unprotected` becomes `node.unprotected`.
pub(super) fn remove(table: &mut Table) {
    if table["console"]["unprotected"] == Value::Boolean(true) {
        section(table, "node").insert("unprotected".to_owned(), Value::Boolean(true));
    }
    for (name, key) in FORMER_KEYS {
        section(table, name).remove(key);
    }
}

fn section<'a>(table: &'a mut Table, name: &str) -> &'a mut Table {
    table.get_mut(name).and_then(Value::as_table_mut).expect("the defaults have every section")
}
