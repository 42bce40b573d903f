//! Compares the objects in each target with what should be there, and replaces damaged ones. The scrub, pruning,
//! retention and restores all get their evidence here, for backups and for the archive.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use bytes::Bytes;

use super::encryption::is_encrypted;
use super::vault::{Vault, read_intact};
use super::{BackupError, Control};

/// The number of small objects that are read concurrently.
const CONCURRENT_READS: usize = 8;

/// The size up to which an object is small.
const SMALL_OBJECT_BYTES: u64 = 1 << 20;

/// An object that a target should have.
#[derive(Debug, Clone)]
pub struct ObjectSpec {
    /// The object's name.
    pub name: String,
    /// The length, if it is known.
    pub bytes: Option<u64>,
    /// The test of its content.
    pub content: Content,
}

/// The test that an intact object passes.
#[derive(Debug, Clone, Copy)]
pub enum Content {
    /// It has this BLAKE3 digest.
    Digest([u8; 32]),
    /// This function accepts its name and its bytes.
    Decodes(fn(&str, &[u8]) -> bool),
}

impl ObjectSpec {
    /// Returns the result of a read if it is this object, intact.
    ///
    /// # Errors
    /// Returns [`BackupError::Missing`], [`BackupError::Corrupt`] or [`BackupError::Key`].
    pub fn accept(&self, found: Option<Bytes>) -> Result<Bytes, BackupError> {
        let part = self.name.clone();
        let Some(bytes) = found else { return Err(BackupError::Missing { part }) };
        let reason = match (self.bytes, self.content) {
            (Some(length), _) if length != bytes.len() as u64 => {
                format!("it has {} bytes, but the manifest specifies {length}", bytes.len())
            }
            (_, Content::Digest(digest)) if blake3::hash(&bytes) != digest => "digest mismatch".to_owned(),
            (_, Content::Decodes(decodes)) if !decodes(&part, &bytes) => "it cannot be decoded".to_owned(),
            _ => return Ok(bytes),
        };
        if is_encrypted(&bytes) {
            return Err(BackupError::Key { reason: format!("{part} is encrypted, but no key was given") });
        }
        Err(BackupError::Corrupt { part, reason })
    }

    /// Reads an intact copy.
    ///
    /// # Errors
    /// Same as [`read_intact`].
    pub fn read(&self, vault: &dyn Vault) -> Result<Bytes, BackupError> {
        read_intact(vault, &self.name, |bytes| self.accept(Some(bytes)))
    }
}

/// How much a check reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Extent {
    /// Compares names and lengths with a listing, and reads only the [`Suspects`].
    Listing,
    /// Reads every object.
    Contents,
}

/// The objects whose last read failed. A listing does not show their damage, so every check reads them again. Clones
/// share the set.
#[derive(Debug, Clone, Default)]
pub struct Suspects(Arc<Mutex<SuspectSet>>);

#[derive(Debug, Default)]
struct SuspectSet {
    names: BTreeSet<String>,
    has_grown: bool,
}

impl Suspects {
    fn lock(&self) -> MutexGuard<'_, SuspectSet> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds an object.
    pub fn add(&self, name: &str) {
        let mut set = self.lock();
        set.has_grown |= set.names.insert(name.to_owned());
    }

    /// Returns whether an object has been added since the last call.
    #[must_use]
    pub fn take_growth(&self) -> bool {
        std::mem::take(&mut self.lock().has_grown)
    }
}

/// An object that is missing, corrupt or unreadable in at least one target.
#[derive(Debug, Clone)]
pub struct Damage {
    /// The object.
    pub object: ObjectSpec,
    /// The object's position among those that were checked together, from 1. A volume's manifest has 0.
    pub number: usize,
    /// The problem in each damaged target, by the target's index. Never empty.
    problems: Vec<(usize, BackupError)>,
    target_count: usize,
    /// The number of targets that responded.
    checked_count: usize,
}

impl Damage {
    /// Returns the problem in the first damaged target.
    #[must_use]
    pub fn error(&self) -> &BackupError {
        &self.problems[0].1
    }

    /// Returns the number of damaged copies.
    #[must_use]
    pub fn copies(&self) -> usize {
        self.problems.len()
    }

    /// Returns whether the object is damaged in every target.
    #[must_use]
    pub fn is_total(&self) -> bool {
        self.copies() == self.target_count
    }

    /// Returns whether the object is damaged in every target that responded.
    #[must_use]
    pub fn is_unavailable(&self) -> bool {
        self.copies() == self.checked_count
    }

    /// Returns whether this node lacks the object's key. The object may then be intact, and must not be overwritten.
    #[must_use]
    pub fn lacks_key(&self) -> bool {
        self.is_unavailable() && self.problems.iter().any(|(_, error)| matches!(error, BackupError::Key { .. }))
    }
}

impl std::fmt::Display for Damage {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.problems[0].0 {
            _ if self.is_total() => write!(f, "{}", self.error()),
            0 => write!(f, "in the first target, {}", self.error()),
            _ => write!(f, "in the second target, {}", self.error()),
        }
    }
}

/// One target, during a series of checks.
#[derive(Debug)]
struct TargetView<'a> {
    vault: &'a dyn Vault,
    /// The lengths of the objects in the last listing.
    lengths: BTreeMap<String, u64>,
    /// The failure after which this target is skipped.
    outage: Option<BackupError>,
}

/// Runs a series of checks and repairs. It continues while one target responds, so call [`Self::all_responded`] before
/// concluding that nothing is damaged.
#[derive(Debug)]
pub struct Inspector<'a> {
    vault: &'a dyn Vault,
    targets: Vec<TargetView<'a>>,
    suspects: Suspects,
    control: &'a Control,
    repaired: u64,
}

impl<'a> Inspector<'a> {
    /// Creates an inspector for each target of `vault`. `control` limits the rate of its reads.
    #[must_use]
    pub fn new(vault: &'a dyn Vault, suspects: &Suspects, control: &'a Control) -> Self {
        let copies = vault.copies();
        Self::of(vault, if copies.is_empty() { vec![vault] } else { copies }, suspects, control)
    }

    /// Creates an inspector that sees both targets as one, and so never waits for a target that is down. It reads
    /// only one copy of each suspect, so it leaves `suspects` unchanged.
    #[must_use]
    pub fn combined(vault: &'a dyn Vault, suspects: &Suspects, control: &'a Control) -> Self {
        let copy = Suspects::default();
        copy.lock().names.clone_from(&suspects.lock().names);
        Self::of(vault, vec![vault], &copy, control)
    }

    fn of(vault: &'a dyn Vault, copies: Vec<&'a dyn Vault>, suspects: &Suspects, control: &'a Control) -> Self {
        let view = |vault| TargetView { vault, lengths: BTreeMap::new(), outage: None };
        Self {
            vault,
            targets: copies.into_iter().map(view).collect(),
            suspects: suspects.clone(),
            control,
            repaired: 0,
        }
    }

    /// Returns the vault.
    #[must_use]
    pub fn vault(&self) -> &'a dyn Vault {
        self.vault
    }

    /// Returns the control of this series.
    #[must_use]
    pub fn control(&self) -> &'a Control {
        self.control
    }

    /// Returns the number of copies that have been repaired.
    #[must_use]
    pub fn repaired(&self) -> u64 {
        self.repaired
    }

    /// Checks that no target has been skipped.
    ///
    /// # Errors
    /// Returns the first target's failure.
    pub fn all_responded(&self) -> Result<(), BackupError> {
        self.targets.iter().find_map(|target| target.outage.clone()).map_or(Ok(()), Err)
    }

    fn any_responds(&self) -> Result<(), BackupError> {
        self.control.check()?;
        if self.targets.iter().any(|target| target.outage.is_none()) { Ok(()) } else { self.all_responded() }
    }

    /// Lists the directories of the objects that the next checks of [`Extent::Listing`] concern.
    ///
    /// # Errors
    /// Returns an error if no target responds, or if the work is cancelled.
    pub fn list(&mut self, directories: &[&str]) -> Result<(), BackupError> {
        for target in self.targets.iter_mut().filter(|target| target.outage.is_none()) {
            match directories.iter().map(|directory| target.vault.list(directory)).collect::<Result<Vec<_>, _>>() {
                Ok(all) => target.lengths = all.into_iter().flatten().map(|it| (it.name, it.bytes)).collect(),
                Err(error) => target.outage = Some(error),
            }
        }
        self.any_responds()
    }

    /// Returns the damaged ones of these objects.
    ///
    /// # Errors
    /// Same as [`Self::list`].
    pub fn check(&mut self, objects: &[ObjectSpec], extent: Extent) -> Result<Vec<Damage>, BackupError> {
        let are_small = objects.iter().all(|object| object.bytes.is_none_or(|bytes| bytes <= SMALL_OBJECT_BYTES));
        let mut damage = Vec::new();
        let group_len = if are_small { CONCURRENT_READS } else { 1 };
        for (index, group) in objects.chunks(group_len).enumerate() {
            if extent == Extent::Contents && group.len() > 1 && self.reads_intact(group) {
                self.any_responds()?;
                continue;
            }
            for (number, object) in (index * group_len + 1..).zip(group) {
                damage.extend(self.check_object(object, number, extent));
                self.any_responds()?;
            }
        }
        Ok(damage)
    }

    /// Reads objects concurrently, and returns whether all are intact.
    fn reads_intact(&self, objects: &[ObjectSpec]) -> bool {
        let names: Vec<String> = objects.iter().map(|object| object.name.clone()).collect();
        self.targets.iter().filter(|target| target.outage.is_none()).all(|target| {
            let Ok(found) = target.vault.get_many(&names) else { return false };
            self.control.record_transfer(found.iter().flatten().map(|bytes| bytes.len() as u64).sum());
            objects.iter().zip(found).all(|(object, bytes)| object.accept(bytes).is_ok())
        })
    }

    fn check_object(&mut self, object: &ObjectSpec, number: usize, extent: Extent) -> Option<Damage> {
        let is_suspect = self.suspects.lock().names.contains(&object.name);
        let mut problems = Vec::new();
        for (index, target) in self.targets.iter_mut().enumerate().filter(|(_, target)| target.outage.is_none()) {
            let found = match (extent, target.lengths.get(&object.name)) {
                (Extent::Listing, None) => Ok(None),
                (Extent::Listing, Some(length)) if !is_suspect && object.bytes.is_none_or(|it| it == *length) => {
                    continue;
                }
                _ => target.vault.get(&object.name),
            };
            if let Ok(Some(bytes)) = &found {
                self.control.record_transfer(bytes.len() as u64);
            }
            match found.and_then(|found| object.accept(found)) {
                Ok(_) => {}
                Err(outage @ BackupError::Target { .. }) => {
                    // The target may fail only reads, which its listings would never show.
                    self.suspects.add(&object.name);
                    target.outage = Some(outage);
                }
                Err(error) => problems.push((index, error)),
            }
        }
        if problems.is_empty() {
            if is_suspect && self.all_responded().is_ok() {
                self.suspects.lock().names.remove(&object.name);
            }
            return None;
        }
        if extent == Extent::Contents {
            self.suspects.add(&object.name);
        }
        let checked_count = self.targets.iter().filter(|target| target.outage.is_none()).count();
        Some(Damage { object: object.clone(), number, problems, target_count: self.targets.len(), checked_count })
    }

    /// Repairs what another target has intact, and returns the rest.
    ///
    /// # Errors
    /// Same as [`Self::repair_from`].
    pub fn repair_from_copies(&mut self, damage: Vec<Damage>) -> Result<Vec<Damage>, BackupError> {
        if self.all_responded().is_err() {
            return Ok(damage);
        }
        let vault = self.vault;
        let suspects = self.suspects.clone();
        self.repair_from(damage, &|damage| {
            if damage.is_total() {
                return None;
            }
            // The other copy may only have been listed so far.
            damage.object.read(vault).inspect_err(|_| suspects.add(&damage.object.name)).ok()
        })
    }

    /// Repairs the objects for which `source` has intact bytes, and returns the rest. Other bytes are never written, so
    /// a repair cannot make anything worse.
    ///
    /// # Errors
    /// Returns an error if a write fails, or if the work is cancelled.
    pub fn repair_from(
        &mut self,
        damage: Vec<Damage>,
        source: &dyn Fn(&Damage) -> Option<Bytes>,
    ) -> Result<Vec<Damage>, BackupError> {
        let mut rest = Vec::new();
        for damage in damage {
            self.control.check()?;
            let found = if damage.lacks_key() { None } else { source(&damage) };
            match damage.object.accept(found) {
                Ok(bytes) => rest.extend(self.overwrite(damage, &bytes)?),
                Err(_) => rest.push(damage),
            }
        }
        Ok(rest)
    }

    /// Replaces the damaged copies and reads them back. Returns the damage that remains.
    fn overwrite(&mut self, mut damage: Damage, bytes: &Bytes) -> Result<Option<Damage>, BackupError> {
        let name = &damage.object.name;
        for (index, cause) in std::mem::take(&mut damage.problems) {
            let target = &mut self.targets[index];
            target.vault.put(name, bytes.clone())?;
            self.control.record_transfer(bytes.len() as u64);
            if let Err(error) = damage.object.read(target.vault) {
                self.suspects.add(name);
                damage.problems.push((index, error));
                continue;
            }
            tracing::debug!(%cause, target = index + 1, "repaired an object");
            target.lengths.insert(name.clone(), bytes.len() as u64);
            self.repaired += 1;
        }
        Ok(Some(damage).filter(|damage| !damage.problems.is_empty()))
    }
}

#[cfg(test)]
mod tests {
    use super::super::mirror::Mirror;
    use super::super::testing::{Harm, MemoryVault};
    use super::*;

    const NAME: &str = "parts/a";

    /// Returns two targets whose second copy of an object is corrupt, the first target, and the object.
    fn corrupt_second_copy() -> (Arc<dyn Vault>, Arc<MemoryVault>, [ObjectSpec; 1]) {
        let first = Arc::new(MemoryVault::default());
        let second = Arc::new(MemoryVault::default());
        let vault = Mirror::of(first.clone(), Some(second.clone()));
        vault.put(NAME, "x".into()).expect("written");
        second.harm(NAME, Harm::Corrupt);
        let content = Content::Digest(blake3::hash(b"x").into());
        (vault, first, [ObjectSpec { name: NAME.to_owned(), bytes: Some(1), content }])
    }

    fn survey(inspector: &mut Inspector<'_>, objects: &[ObjectSpec]) -> Vec<Damage> {
        inspector.list(&["parts"]).expect("listed");
        inspector.check(objects, Extent::Listing).expect("checked")
    }

    #[test]
    fn reading_one_copy_does_not_clear_a_suspect() {
        let (vault, _, objects) = corrupt_second_copy();
        let control = Control::default();
        let suspects = Suspects::default();
        suspects.add(NAME);
        assert!(survey(&mut Inspector::combined(vault.as_ref(), &suspects, &control), &objects).is_empty());
        assert_eq!(survey(&mut Inspector::new(vault.as_ref(), &suspects, &control), &objects).len(), 1);
    }

    #[test]
    fn a_repair_that_finds_the_other_copy_corrupt_reveals_a_total_loss() {
        let (vault, first, objects) = corrupt_second_copy();
        first.harm(NAME, Harm::Delete);
        let control = Control::default();
        let mut inspector = Inspector::new(vault.as_ref(), &Suspects::default(), &control);
        let damage = survey(&mut inspector, &objects);
        assert!(!damage[0].is_total(), "a listing does not show corruption");
        assert_eq!(inspector.repair_from_copies(damage).expect("the targets work").len(), 1);
        assert!(survey(&mut inspector, &objects)[0].is_total());
    }
}
