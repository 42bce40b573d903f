//! The settings that `[backup]` and `[archive]` have in common: their targets, key and scrub.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use super::{ConfigError, require};
use counterfoil_machine as machine;
use counterfoil_replication::ScrubOptions;
use counterfoil_store::backup::BackupError;
use counterfoil_store::backup::mirror::{Mirror, Opener};
use counterfoil_store::backup::objects::{Options, Timeouts, check_target, is_object_store, open_vault_with};
use counterfoil_store::backup::vault::Vault;

pub(super) const SCRUB_SECONDS: u64 = 24 * 60 * 60;
pub(super) const SCRUB_MIB_PER_SECOND: u64 = 2;

/// The remedies for a missing key file, up to the key that declines encryption.
pub(super) const KEY_ADVICE: &str = "create the file with `counterfoil backup key`, and add the line `unencrypted` to it if \
                                     the target already has objects; or decline encryption with";

/// A target and its `NAME=VALUE` options.
type Target<'a> = (&'a str, &'a [String]);

/// The targets of a section.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Targets<'a> {
    pub(super) first: Target<'a>,
    pub(super) second: Target<'a>,
    pub(super) key_file: Option<&'a Path>,
}

impl<'a> Targets<'a> {
    fn configured(self) -> impl Iterator<Item = Target<'a>> {
        [self.first, self.second].into_iter().filter(|(target, _)| !target.is_empty())
    }

    /// Returns each configured target on its own.
    pub fn separately(self) -> impl Iterator<Item = Self> {
        self.configured().map(move |first| Self { first, second: ("", &[]), ..self })
    }

    /// Opens the targets without sending a request.
    pub fn open(&self, timeouts: Timeouts) -> Result<Arc<dyn Vault>, BackupError> {
        let opener = |(target, options): Target<'_>| -> Opener {
            let target = target.to_owned();
            let options = parse_options(options);
            let key_file = self.key_file.map(Path::to_owned);
            Box::new(move || open_vault_with(&target, &options, key_file.as_deref(), machine::environment(), timeouts))
        };
        let second = Some(self.second).filter(|(target, _)| !target.is_empty());
        Mirror::open(opener(self.first), second.map(opener))
    }

    /// Checks that the targets could be opened, without changing anything.
    pub fn probe(&self) -> Result<(), BackupError> {
        self.configured().try_for_each(|(target, options)| {
            check_target(target, &parse_options(options), self.key_file, machine::environment())
        })
    }

    /// Returns whether either target is an object store.
    pub(super) fn has_object_store(&self) -> bool {
        self.configured().any(|(target, _)| is_object_store(target))
    }

    /// Returns whether the two sections name a common target.
    pub(super) fn overlap(&self, other: &Self) -> bool {
        self.configured().any(|(one, _)| other.configured().any(|(another, _)| is_same(one, another)))
    }

    /// Validates the values of these keys of the section.
    pub(super) fn check(&self, [options, second_target, second_options]: [&'static str; 3]) -> Result<(), ConfigError> {
        let Self { first, second, .. } = *self;
        let is_distinct = !first.0.is_empty() && (!is_same(first.0, second.0) || first.1 != second.1);
        require(second.0.is_empty() || is_distinct, second_target, || {
            "requires a first target, and must differ from it".to_owned()
        })?;
        check_options(options, first.1)?;
        check_options(second_options, second.1)
    }
}

fn is_same(one: &str, other: &str) -> bool {
    one.trim_end_matches('/') == other.trim_end_matches('/')
}

pub(super) fn scrub_options(seconds: u64, mib_per_second: u64) -> ScrubOptions {
    ScrubOptions { interval: Duration::from_secs(seconds), bytes_per_second_max: mib_per_second << 20 }
}

/// Parses a target's `NAME=VALUE` options.
pub(super) fn parse_options(options: &[String]) -> Options {
    let pairs = options.iter().filter_map(|option| option.split_once('='));
    pairs.map(|(name, value)| (name.trim().to_ascii_lowercase(), value.trim().to_owned())).collect()
}

/// Checks that each of a target's options has the form `NAME=VALUE`. The errors omit the text, which may be a secret.
fn check_options(key: &'static str, options: &[String]) -> Result<(), ConfigError> {
    for (number, option) in (1..).zip(options) {
        require(option.contains('='), key, || format!("option {number} is not of the form NAME=VALUE"))?;
        require(!option.contains(super::secrets::HIDDEN), key, || {
            format!("option {number} is hidden; copy it from `counterfoil config show --show-secrets`")
        })?;
    }
    Ok(())
}
