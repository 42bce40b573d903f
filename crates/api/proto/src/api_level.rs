//! The API level that a caller declares: the lowest feature level that it requires of the cluster.
//!
//! The level does not change what a request means. The clients always declare one, because a node of version 0.4.0 gives
//! a request without it older meanings.

use std::fmt;
use std::str::FromStr;

use counterfoil_vocabulary::rules::{LEVEL_FLOOR, LEVEL_NEWEST};

/// The request metadata key that declares the API level.
pub const METADATA: &str = "counterfoil-api-level";

/// The environment variable from which the clients read their level.
pub const VARIABLE: &str = "COUNTERFOIL_API_LEVEL";

/// The lowest feature level that a caller requires. The default is the lowest level that any cluster serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ApiLevel(u32);

impl ApiLevel {
    /// The lowest level that this version accepts.
    pub const OLDEST: Self = Self(LEVEL_FLOOR);
    /// The newest level that this version knows.
    pub const NEWEST: Self = Self(LEVEL_NEWEST);

    /// Returns the level with this number.
    ///
    /// # Errors
    /// Returns an error if this version does not know the level, or no longer serves it.
    pub const fn new(number: u32) -> Result<Self, InvalidApiLevel> {
        match number {
            _ if number < Self::OLDEST.0 => Err(InvalidApiLevel::TooOld(number)),
            _ if number > Self::NEWEST.0 => Err(InvalidApiLevel::TooNew(number)),
            _ => Ok(Self(number)),
        }
    }

    /// Returns the level's number.
    #[must_use]
    pub const fn number(self) -> u32 {
        self.0
    }
}

impl Default for ApiLevel {
    fn default() -> Self {
        Self::OLDEST
    }
}

impl fmt::Display for ApiLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl FromStr for ApiLevel {
    type Err = InvalidApiLevel;

    fn from_str(text: &str) -> Result<Self, InvalidApiLevel> {
        let is_digits = text.bytes().all(|byte| byte.is_ascii_digit());
        Self::new(text.parse().ok().filter(|_| is_digits).ok_or(InvalidApiLevel::Malformed)?)
    }
}

/// The reason why a declaration is not an API level.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InvalidApiLevel {
    /// It is not a number.
    Malformed,
    /// It is below [`ApiLevel::OLDEST`]. Such a caller expects meanings that requests no longer have.
    TooOld(u32),
    /// It is the level of a later version.
    TooNew(u32),
}

impl fmt::Display for InvalidApiLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "must be an API level from {} to {}", ApiLevel::OLDEST, ApiLevel::NEWEST)?;
        if let Self::TooOld(number) = self {
            write!(
                f,
                ": level {number} is no longer served; adapt the program as CHANGELOG.md describes under \"Before you \
                 upgrade to 0.5.0\", and remove the declaration"
            )?;
        }
        Ok(())
    }
}

impl std::error::Error for InvalidApiLevel {}

/// Returns whether the RPC with this path refuses an API level above the cluster's feature level. Operational RPCs do
/// not, so that any caller can inspect and upgrade the cluster.
#[must_use]
pub fn is_enforced_for(path: &str) -> bool {
    const EXEMPT: [&str; 4] = [
        "/counterfoil.v1.ClusterService/",
        "/counterfoil.v1.BackupService/",
        "/counterfoil.v1.AccessService/GetCaller",
        "/grpc.",
    ];
    !EXEMPT.iter().any(|prefix| path.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_is_a_known_number() {
        assert_eq!("5".parse(), Ok(ApiLevel::default()));
        assert_eq!(LEVEL_NEWEST.to_string().parse(), Ok(ApiLevel::NEWEST));
        assert_eq!("99".parse::<ApiLevel>(), Err(InvalidApiLevel::TooNew(99)));
        for text in ["", "+5", "5.0", "5, 6", "newest", "99999999999"] {
            assert_eq!(text.parse::<ApiLevel>(), Err(InvalidApiLevel::Malformed), "{text}");
        }
    }

    #[test]
    fn an_old_level_is_refused_with_the_upgrade_step() {
        for number in [3, 4] {
            let error = ApiLevel::new(number).expect_err("the level is no longer served");
            assert_eq!(error, InvalidApiLevel::TooOld(number));
            assert!(error.to_string().contains("Before you upgrade to 0.5.0"), "{error}");
        }
    }
}
