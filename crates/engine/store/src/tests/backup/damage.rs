//! Corrupts every object of a backup chain in every way.

use std::sync::Arc;

use super::*;
use crate::backup::check::survey;
use crate::backup::encryption::{EncryptedVault, EncryptionKey};

/// A way to corrupt an object.
#[derive(Debug, Clone, Copy)]
enum Corruption<'a> {
    Bit(usize, u8),
    Cut(usize),
    Missing,
    /// The object is replaced with another object's bytes.
    Swapped(&'a str),
}

/// Returns bit flips and truncations at many positions of an object of this length, plus deletion and swaps.
fn corruptions(len: usize, others: &[String]) -> Vec<Corruption<'_>> {
    let positions = counterfoil_testkit::scale::scaled(50).max(6) as usize;
    let nth = |round: usize| round * (len - 1) / (positions - 1);
    let bits = (0..positions).map(|round| Corruption::Bit(nth(round), (round % 8) as u8));
    let cuts = (0..positions).step_by(5).map(|round| Corruption::Cut(nth(round)));
    let swapped = others.iter().map(|other| Corruption::Swapped(other));
    bits.chain(cuts).chain([Corruption::Missing]).chain(swapped).collect()
}

fn spoil(vault: &MemoryVault, name: &str, corruption: Corruption<'_>) {
    let object = |name: &str| vault.get(name).expect("read").expect("exists");
    let bad = match corruption {
        Corruption::Missing => return vault.remove(name).expect("removed"),
        Corruption::Cut(at) => object(name).slice(..at),
        Corruption::Swapped(other) => object(other),
        Corruption::Bit(at, bit) => {
            let mut bad = object(name).to_vec();
            bad[at] ^= 1 << bit;
            bad.into()
        }
    };
    vault.put(name, bad).expect("written");
}

/// Creates two full backups with an incremental backup between them.
fn short_chain(vault: &dyn Vault) -> Catalogue {
    let mut node = Node::new();
    node.apply_to(150);
    node.snapshot();
    node.apply_to(200);
    node.back_up(vault, Kind::Full).expect("written");
    node.apply_to(300);
    node.back_up(vault, Kind::Incremental).expect("written");
    node.snapshot();
    node.back_up(vault, Kind::Full).expect("written");
    node.running.close();
    catalogue(vault)
}

fn expect_corruption_is_reported(raw: &MemoryVault, vault: &dyn Vault) {
    let whole = short_chain(vault);
    for manifest in &whole.backups[..2] {
        for part in &manifest.parts {
            let name = manifest.part_object(part);
            let good = raw.get(&name).expect("read").expect("exists");
            let stranger = whole.backups.iter().filter(|other| other.id != manifest.id);
            let others: Vec<String> =
                stranger.flat_map(|other| other.parts.iter().map(|part| other.part_object(part))).collect();
            for (round, corruption) in corruptions(good.len(), &others).into_iter().enumerate() {
                spoil(raw, &name, corruption);
                let error = check_parts(vault, manifest, &Control::default()).expect_err(&name);
                assert!(error.is_corruption() && error.to_string().contains(&name), "{name} {corruption:?}: {error}");
                expect_restore_fails(vault, &whole.backups[1], &name, &format!("{corruption:?}"));
                if round % 10 == 0 {
                    expect_test_restore_fails(vault, &whole.backups[1], &name);
                }
                raw.put(&name, good.clone()).expect("written");
            }
            check_parts(vault, manifest, &Control::default()).expect("intact again");
        }
        let object = Manifest::object(&manifest.id);
        let good = raw.get(&object).expect("read").expect("exists");
        let other = [Manifest::object(&whole.backups[2].id)];
        for corruption in corruptions(good.len(), &other) {
            spoil(raw, &object, corruption);
            let (found, problems) = read_catalogue(vault).expect("listed");
            assert!(found.find(&manifest.id).is_none(), "{object} {corruption:?}");
            // A deleted manifest is noticed only if another backup references it, which is not the case at the end of a
            // chain.
            let trace = !matches!(corruption, Corruption::Missing) || manifest.kind == Kind::Full;
            let named = problems.iter().any(|problem| problem.to_string().contains(&object));
            assert_eq!(named, trace, "{object} {corruption:?}: {problems:?}");
            let plan = found.without(&id_of(3, Kind::Full)).plan(&Goal::Backup(id_of(2, Kind::Incremental))).map(drop);
            let error = plan.expect_err(&object).to_string();
            assert!(error.contains(&manifest.id), "{object} {corruption:?}: {error}");
            raw.put(&object, good.clone()).expect("written");
        }
    }
}

#[test]
fn any_corrupt_part_is_reported_and_never_restored() {
    let vault = MemoryVault::default();
    expect_corruption_is_reported(&vault, &vault);
}

#[test]
fn any_corrupt_encrypted_part_is_reported_and_never_restored() {
    let raw = Arc::new(MemoryVault::default());
    let encrypted = EncryptedVault::new(raw.clone(), EncryptionKey::generate());
    expect_corruption_is_reported(&raw, &encrypted);
}

/// Checks that a restore that needs the corrupt part reports it, and leaves no directory that a node could start on.
fn expect_restore_fails(vault: &dyn Vault, manifest: &Manifest, name: &str, what: &str) {
    let dir = tempfile::tempdir().expect("temp dir");
    let catalogue = catalogue(vault).without(&id_of(3, Kind::Full));
    let plan = catalogue.plan(&Goal::Backup(manifest.id.clone())).expect("exists");
    let error = restore(vault, &plan, dir.path(), &restore_options(), &Control::default()).expect_err(what);
    assert!(error.is_corruption() && error.to_string().contains(name), "{name} {what}: {error}");
    assert!(restore::ensure_no_unfinished_restore(&Disk::real(), dir.path()).is_err(), "{name} {what}");
}

/// Checks that a test restore also reports the part, unless the log replaces it, and that a survey reports what is
/// still restorable.
fn expect_test_restore_fails(vault: &dyn Vault, manifest: &Manifest, name: &str) {
    let dir = tempfile::tempdir().expect("temp dir");
    let catalogue = catalogue(vault).without(&id_of(3, Kind::Full));
    let scratch_dir = dir.path().join("scratch");
    let is_replaceable = name.contains("-incremental-") && name.contains("/journal-");
    // Test with and without building the state in memory.
    for state_bytes_max in [u64::MAX, 0] {
        let scratch =
            Scratch { scratch_dir: &scratch_dir, disk: &Disk::real(), archive: &Archive::default(), state_bytes_max };
        let tried = trial(vault, &catalogue, &manifest.id, scratch, &Control::default());
        if is_replaceable {
            tried.expect("the log reproduces the records");
            continue;
        }
        let error = tried.expect_err(name).to_string();
        assert!(error.contains(name) && !scratch_dir.exists(), "{name}: {error}");
    }
    let found = survey(vault, &catalogue, &Control::default()).expect("read");
    assert_eq!(found.newest == Some(manifest.end), is_replaceable, "{name}");
    assert!(
        found.corrupt_backups.iter().any(|(_, error)| error.to_string().contains(name)),
        "{name}: {:?}",
        found.corrupt_backups
    );
}

#[test]
fn a_damaged_manifest_hides_the_newest_point_only_if_it_may_be_the_newest() {
    let vault = MemoryVault::default();
    let whole = short_chain(&vault);
    for stray in ["manifests/.DS_Store", "manifests/README", &format!("manifests/{} (1)", whole.backups[0].id)] {
        vault.put(stray, "x".into()).expect("written");
    }
    assert_eq!(catalogue(&vault).backups, whole.backups);
    for manifest in &whole.backups {
        vault.put(&format!("checks/{}", manifest.id), "{}".into()).expect("written");
        for harm in crate::backup::testing::Harm::ALL {
            vault.harm(&Manifest::object(&manifest.id), harm);
            let (rest, problems) = read_catalogue(&vault).expect("listed");
            assert_eq!((rest.backups.len(), problems.len()), (2, 1), "{harm:?}");
            assert_eq!(rest.may_lack_newest(&vault, &problems[0]), Some(manifest) == whole.newest());
            vault.put(&Manifest::object(&manifest.id), manifest.encode().into()).expect("written");
        }
    }
}
