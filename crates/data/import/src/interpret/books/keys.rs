//! The text keys of imported transactions. Their format must never change, because later imports depend on it.
//!
//! A key is `import:LABEL:id:ID` for a transaction with an id in its file. Otherwise it is `import:LABEL:hash:DIGEST-N`,
//! where N counts identical transactions. A rejection is final for its key, so further attempts start with `import.1:`,
//! `import.2:` and so on.

use counterfoil_vocabulary::types::CommandId;

use crate::base::ImportError;

/// The metadata key under which every imported transaction has its label.
pub const LABEL_KEY: &str = "import";
/// The metadata key for the voucher number of a transaction without an id.
pub const VOUCHER_KEY: &str = "import-voucher";
/// The maximum lengths of a label and of an id in bytes. Together they leave room for the rest of a key.
const LABEL_BYTES_MAX: usize = 32;
pub const ID_BYTES_MAX: usize = 72;

pub fn check_label(label: &str) -> Result<(), ImportError> {
    if (1..=LABEL_BYTES_MAX).contains(&label.len()) && !label.contains(|it: char| it == ':' || it.is_control()) {
        return Ok(());
    }
    let reason = format!("must be 1 to {LABEL_BYTES_MAX} bytes, without colons or control characters");
    Err(ImportError::option("--label", reason))
}

/// Returns the number of the attempt that follows the one with this key.
pub fn next_attempt(key: &str) -> u32 {
    let attempt = key.strip_prefix("import.").and_then(|rest| rest.split(':').next()?.parse::<u32>().ok());
    attempt.map_or(1, |attempt| attempt.saturating_add(1))
}

/// The part of a key that identifies a transaction within its books.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Identity(Box<str>);

impl Identity {
    pub fn of_id(id: &str) -> Result<Self, String> {
        if id.len() > ID_BYTES_MAX {
            return Err(format!("the transaction id is longer than {ID_BYTES_MAX} bytes"));
        }
        Ok(Self(format!("id:{id}").into()))
    }

    pub fn of_content(digest: CommandId, occurrence: usize) -> Self {
        Self(format!("hash:{:032x}-{occurrence}", digest.0).into())
    }

    /// Returns the identity in a key, or `None` if no import with this label made the key.
    pub fn of_key(key: &str, label: &str) -> Option<Self> {
        let (_, rest) = key.strip_prefix("import")?.split_once(':')?;
        Some(Self(rest.strip_prefix(label)?.strip_prefix(':')?.into()))
    }

    /// Returns the transaction's id in its file, if it has one.
    pub fn id(&self) -> Option<&str> {
        self.0.strip_prefix("id:")
    }

    pub fn key(&self, label: &str, attempt: u32) -> String {
        match attempt {
            0 => format!("import:{label}:{}", self.0),
            _ => format!("import.{attempt}:{label}:{}", self.0),
        }
    }
}

#[cfg(test)]
mod tests {
    use counterfoil_vocabulary::types::TextKey;

    use super::*;

    #[test]
    fn every_attempt_has_its_own_key_with_the_same_identity() {
        let identity = Identity::of_id("7:a").expect("a short id");
        let keys = [0, 2].map(|attempt| identity.key("books", attempt));
        assert_eq!(keys, ["import:books:id:7:a", "import.2:books:id:7:a"]);
        assert!(keys.iter().all(|key| Identity::of_key(key, "books").as_ref() == Some(&identity)));
        assert_eq!(Identity::of_key(&keys[0], "book"), None);
        let longest = Identity::of_id(&"i".repeat(ID_BYTES_MAX)).expect("the longest id");
        assert!(TextKey::new(&longest.key(&"l".repeat(LABEL_BYTES_MAX), u32::MAX)).is_some());
    }
}
