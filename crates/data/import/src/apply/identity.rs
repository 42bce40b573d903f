//! Matches the parts in the files to assets in the ledger.
//!
//! A new part gets an asset id derived from its key, so that the next import finds it. Derived ids can collide with
//! each other or with existing assets. An asset therefore counts as the part only if its code matches, or if it was
//! created by the command whose id is derived from the part. If a part's id is taken, the part gets the next id in its
//! derived sequence. A part that matches no derived id is matched to the item with its part number, or to the asset
//! that is named after it. A part from an export of `counterfoil ctl` is always matched by its asset code.
//!
//! The first release created assets with random command ids. If such an asset has the part's derived id but its code
//! does not match the part's name, the part may have been renamed, or the id may belong to another part. To tell the
//! two cases apart, the import searches for other part numbers that derive the same asset id (the *collision search*).

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::{Client, api, derived_id, id_to_bytes};
use counterfoil_vocabulary::types::CommandId;
use futures::{StreamExt as _, TryStreamExt as _};

use crate::apply::codes;
use crate::apply::known::{LedgerState, QUERIES_IN_FLIGHT, found};
use crate::base::{DERIVED, ImportError, number, retry_id, unrestricted};
use crate::interpret::{BY_CODE, BY_NAME, BY_NUMBER, Catalogue, INVENTREE, Part, PartKey};
use crate::notation::written;

/// The number of derived ids probed for each part. Fewer than about 1 in 10,000 parts needs its second id.
const IDS_PROBED: u32 = 8;
/// The minimum and maximum number of part numbers tried in the search for another part number that derives the same
/// asset id.
const NUMBERS_TRIED: std::ops::RangeInclusive<u64> = 1 << 16..=1 << 23;
/// The search for colliding part numbers tries the numbers from 1 up to this multiple of the highest part number among
/// the unmatched parts.
const NUMBERS_ABOVE: u64 = 4;
/// A part is treated as renamed if an asset has the part's derived id, and the asset's code shares this many
/// consecutive letters or digits with the part's name. Parts with an InvenTree id skip this check.
const LETTERS_SHARED: usize = 3;

/// The assets that correspond to the parts in the files.
#[derive(Debug)]
pub struct Parts {
    /// The asset id of each part.
    pub ids: BTreeMap<PartKey, u32>,
    /// The scale of each part's asset.
    pub scales: BTreeMap<PartKey, u32>,
}

/// A part, and an asset that has one of the part's derived ids but a different code.
type Candidate = (PartKey, u32);

/// Returns the id derived from a name on the given attempt. Later attempts resolve collisions.
pub fn nth_number(parts: &[&str], attempt: u32) -> u32 {
    match attempt {
        0 => number(parts),
        _ => number(&[parts, &[attempt.to_string().as_str()]].concat()),
    }
}

/// Returns the first free id derived from a name.
pub fn free_number(parts: &[&str], is_free: impl Fn(&u32) -> bool) -> u32 {
    (0..).map(|attempt| nth_number(parts, attempt)).find(is_free).expect("the id space is never exhausted")
}

/// Returns the asset id derived from a part's key on the given attempt.
fn asset_id(key: &PartKey, attempt: u32) -> u32 {
    nth_number(&["asset", key.0, &key.1], attempt)
}

/// Returns the id of the command that creates a part's asset.
pub fn creation(key: &PartKey, asset_id: u32) -> CommandId {
    derived_id(&[b"import asset", key.0.as_bytes(), key.1.as_bytes(), &asset_id.to_le_bytes()])
}

/// Returns whether an import could have given the asset's code to the part.
fn is_named_after(asset: &api::Asset, key: &PartKey, part: &Part) -> bool {
    is_made(asset) && codes::is_of(&asset.code, key, part)
}

/// Returns whether the asset is a material or product, and so can be a part.
pub fn is_made(asset: &api::Asset) -> bool {
    matches!(asset.kind(), api::AssetKind::Material | api::AssetKind::Product)
}

/// Returns the scale of a new part's asset. Parts in kg, m or l get at least 3 places, because the scale is permanent
/// and a later file may use grams, for example.
pub fn new_scale(part: &Part) -> u32 {
    let has_thousandths = ["kg", "m", "l"].iter().any(|unit| part.unit.eq_ignore_ascii_case(unit));
    let exported = part.settings.as_ref().and_then(|settings| settings.scale);
    part.places.max(exported.unwrap_or(if has_thousandths { 3 } else { 0 }))
}

/// The state of matching parts to assets.
struct Search<'a> {
    catalogue: &'a Catalogue,
    known: &'a LedgerState,
    found: BTreeMap<PartKey, u32>,
    /// The asset ids that are already assigned to a part.
    taken: BTreeSet<u32>,
}

/// Finds the asset of every existing part, and allocates asset ids for new parts.
pub async fn find(client: &Client, catalogue: &Catalogue, known: &LedgerState) -> Result<Parts, ImportError> {
    let mut search = Search::by_codes(catalogue, known);
    let queries = futures::stream::iter(search.candidates()).map(async |(key, asset_id)| {
        let created = was_applied(client, api::CommandScope::Admin, creation(&key, asset_id)).await?;
        Ok::<_, ImportError>(created.then_some((key, asset_id)))
    });
    let created: Vec<Option<Candidate>> = queries.buffered(QUERIES_IN_FLIGHT).try_collect().await?;
    for (key, asset_id) in created.into_iter().flatten() {
        search.take(key, asset_id);
    }
    search.finish()
}

/// Returns whether the command with this id, or one of its retries, was applied successfully. Each id has two forms,
/// because imports before version 0.5.0 could send it without the mark of [`unrestricted`].
pub async fn was_applied(client: &Client, scope: api::CommandScope, mut id: CommandId) -> Result<bool, ImportError> {
    let rejection = async |id| {
        let request = api::GetCommandResultRequest { scope: scope.into(), id: id_to_bytes(id), ..Default::default() };
        let response = found(client.get_command_result(request).await)?;
        Ok::<_, ImportError>(response.and_then(|response| response.result).map(|result| result.rejection))
    };
    loop {
        match futures::try_join!(rejection(id), rejection(unrestricted(id)))? {
            (Some(0), _) | (_, Some(0)) => return Ok(true),
            (None, None) => return Ok(false),
            _ => id = retry_id(id),
        }
    }
}

impl<'a> Search<'a> {
    /// Starts the search by matching the parts whose asset has the expected code.
    fn by_codes(catalogue: &'a Catalogue, known: &'a LedgerState) -> Self {
        let mut search = Self { catalogue, known, found: BTreeMap::new(), taken: BTreeSet::new() };
        for (key, part) in &catalogue.parts {
            if let Some(asset) = known.asset_of_code(&part.code) {
                search.take(key.clone(), asset.asset_id);
            }
        }
        for (key, part) in catalogue.parts.iter().filter(|(key, _)| key.0 != BY_CODE) {
            let is_it = |id: &u32| known.assets.get(id).is_some_and(|asset| is_named_after(asset, key, part));
            if let Some(id) = (0..IDS_PROBED).map(|attempt| asset_id(key, attempt)).find(is_it) {
                search.take(key.clone(), id);
            }
        }
        search
    }

    fn take(&mut self, key: PartKey, asset_id: u32) {
        if !self.taken.contains(&asset_id) && !self.found.contains_key(&key) {
            self.taken.insert(asset_id);
            self.found.insert(key, asset_id);
        }
    }

    /// Returns the unassigned assets that have a derived id of an unmatched part.
    fn candidates(&self) -> Vec<Candidate> {
        let lost = self.catalogue.parts.keys().filter(|key| key.0 != BY_CODE && !self.found.contains_key(*key));
        let ids = lost.flat_map(|key| (0..IDS_PROBED).map(move |attempt| (key, asset_id(key, attempt))));
        let could_be = |id: &u32| !self.taken.contains(id) && self.known.assets.get(id).is_some_and(is_made);
        ids.filter(|(_, id)| could_be(id)).map(|(key, id)| (key.clone(), id)).collect()
    }

    /// Matches each remaining part to the item that has its part number, if there is exactly one.
    fn by_part_numbers(&mut self) {
        let mut items: BTreeMap<&str, Vec<u32>> = BTreeMap::new();
        for (id, item) in &self.known.items {
            let number = item.details.as_ref().map_or("", |details| &details.part_number);
            items.entry(number).or_default().push(*id);
        }
        for (key, part) in &self.catalogue.parts {
            let is_numbered = key.0 != BY_CODE && !part.own_number.is_empty() && !part.shares_number();
            if let Some([id]) = items.get(part.own_number.as_str()).filter(|_| is_numbered).map(Vec::as_slice) {
                self.take(key.clone(), *id);
            }
        }
    }

    /// Completes the matching. If a part is still unmatched and an asset has the part's first derived id, the first
    /// release may have created that asset for the part, so it is considered as a match.
    fn finish(mut self) -> Result<Parts, ImportError> {
        self.by_part_numbers();
        // Exclude parts that are identified by name: their id is derived from the name, so a different code cannot be
        // the result of a rename.
        let could_be = |(key, id): &Candidate| key.0 != BY_NAME && *id == asset_id(key, 0);
        let candidates: Vec<Candidate> = self.candidates().into_iter().filter(could_be).collect();
        let others = led_to_by_others(&candidates);
        let mut unmatched = BTreeMap::new();
        for (key, id) in candidates.into_iter().filter(|(_, id)| !others.contains(id)) {
            let code = &self.known.assets[&id].code;
            // An InvenTree id still identifies the same part after a rename. For a part number, the asset may belong to
            // an unrelated part, so require the asset's code to resemble the part's name.
            if key.0 == INVENTREE || are_similar(code, &self.catalogue.parts[&key].name) {
                self.take(key, id);
            } else {
                unmatched.insert(key, code);
            }
        }
        let mut names: BTreeMap<String, usize> = BTreeMap::new();
        for part in self.catalogue.parts.values() {
            *names.entry(written(&part.name)).or_default() += 1;
        }
        let mut parts = Parts { ids: BTreeMap::new(), scales: BTreeMap::new() };
        for (key, part) in &self.catalogue.parts {
            let asset = match self.found.get(key) {
                Some(id) => self.known.assets.get(id),
                None if key.0 == BY_CODE => None,
                None => self.of_its_name(key, part, &names)?,
            };
            if asset.is_some_and(|asset| asset.kind() == api::AssetKind::Currency) {
                let reason = format!("{} is a currency and cannot be imported as a part", part.name);
                return Err(ImportError::Invalid(reason));
            }
            if let (None, Some(code)) = (asset, unmatched.get(key)) {
                return Err(ImportError::Invalid(ambiguous_part_message(key, part, code)));
            }
            let id = asset.map_or_else(|| self.free_id(key, part), |asset| asset.asset_id);
            self.taken.insert(id);
            parts.ids.insert(key.clone(), id);
            parts.scales.insert(key.clone(), asset.map_or_else(|| new_scale(part), |asset| asset.scale));
        }
        Ok(parts)
    }

    /// Returns the existing asset whose code is the part's name. The asset must have been created manually, unless the
    /// files identify the part only by name.
    fn of_its_name(
        &self,
        key: &PartKey,
        part: &Part,
        names: &BTreeMap<String, usize>,
    ) -> Result<Option<&'a api::Asset>, ImportError> {
        let name = written(&part.name);
        // An earlier import may have known the part only by its name. It now gets its part number.
        let unnumbered = self.known.assets.get(&asset_id(&(BY_NAME, part.name.clone()), 0)).filter(|asset| {
            let is_free = !self.taken.contains(&asset.asset_id) && names.get(&name) == Some(&1);
            let is_numbered = self.known.has_other_number(asset.asset_id, &part.own_number);
            is_free && !is_numbered && is_named_after(asset, &(BY_NAME, part.name.clone()), part)
        });
        if key.0 == BY_NUMBER && !part.own_number.is_empty() && unnumbered.is_some() {
            return Ok(unnumbered);
        }
        let Some(asset) = self.known.asset_of_code(&name) else { return Ok(None) };
        if self.known.has_other_number(asset.asset_id, &part.own_number) {
            return Ok(None);
        }
        let is_free = !self.taken.contains(&asset.asset_id);
        let same = names.get(&name).copied().unwrap_or_default();
        if asset.asset_id & DERIVED != 0 {
            return Ok(Some(asset).filter(|asset| key.0 == BY_NAME && same == 1 && is_free && is_made(asset)));
        }
        if same > 1 {
            let reason = format!("{same} parts in the files are named {name}, which matches one existing asset");
            return Err(ImportError::Invalid(format!("{reason}: give them distinct names")));
        }
        Ok(is_free.then_some(asset))
    }

    /// Returns the part's exported asset id if it is free, and otherwise its first derived id that is free.
    fn free_id(&self, key: &PartKey, part: &Part) -> u32 {
        let is_free = |id: &u32| !self.known.assets.contains_key(id) && !self.taken.contains(id);
        let exported = part.settings.as_ref().and_then(|settings| settings.asset_id).filter(is_free);
        exported.unwrap_or_else(|| free_number(&["asset", key.0, &key.1], is_free))
    }
}

/// Returns the candidate asset ids that can also be derived from a different part number. Such an asset may belong to
/// another part.
fn led_to_by_others(candidates: &[Candidate]) -> BTreeSet<u32> {
    let Some(highest) = candidates.iter().map(|((_, text), _)| text.parse().unwrap_or(0)).max() else {
        return BTreeSet::new();
    };
    let ids: BTreeMap<u32, &PartKey> = candidates.iter().map(|(key, id)| (*id, key)).collect();
    let numbers = 1..=NUMBERS_ABOVE.saturating_mul(highest).clamp(*NUMBERS_TRIED.start(), *NUMBERS_TRIED.end());
    let keys = numbers.flat_map(|number| [INVENTREE, BY_NUMBER].map(|kind| (kind, number.to_string())));
    let leads = |key: PartKey| {
        let id = asset_id(&key, 0);
        ids.get(&id).is_some_and(|own| **own != key).then_some(id)
    };
    keys.filter_map(leads).collect()
}

/// Returns whether two names have `LETTERS_SHARED` consecutive letters or digits in common, ignoring case and
/// punctuation.
fn are_similar(one: &str, other: &str) -> bool {
    let letters = |name: &str| -> Vec<u8> {
        name.bytes().filter(u8::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase()).collect()
    };
    let (one, other) = (letters(one), letters(other));
    one.windows(LETTERS_SHARED).any(|shared| other.windows(LETTERS_SHARED).any(|letters| letters == shared))
}

fn ambiguous_part_message(key: &PartKey, part: &Part, code: &str) -> String {
    let (number, name) = (&key.1, &part.name);
    format!(
        "part number {number} is named {name} here, but an earlier import may have named it {code}. If they are \
         the same part, name it {code} in the file; otherwise create the asset for {name} first \
         (ctl asset create)"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two InvenTree ids that derive the same asset id.
    const LEG: &str = "9811";
    const BELL: &str = "63919";

    fn catalogue(kind: &'static str, parts: &[(&str, &str)]) -> Catalogue {
        let part = |name: &str| Part { name: name.to_owned(), ..Part::default() };
        let parts = parts.iter().map(|(number, name)| ((kind, (*number).to_owned()), part(name)));
        Catalogue::of(parts, BTreeMap::new())
    }

    fn known(assets: &[(u32, &str)]) -> LedgerState {
        let kind = api::AssetKind::Material.into();
        let asset = |(asset_id, code): &(u32, &str)| api::Asset {
            asset_id: *asset_id,
            code: (*code).to_owned(),
            scale: 0,
            kind,
        };
        LedgerState::of_assets(assets.iter().map(asset))
    }

    fn ids(catalogue: &Catalogue, known: &LedgerState) -> Vec<u32> {
        Search::by_codes(catalogue, known).finish().expect("assets").ids.into_values().collect()
    }

    fn first(number: &str) -> u32 {
        asset_id(&(INVENTREE, number.to_owned()), 0)
    }

    #[test]
    fn colliding_parts_get_distinct_and_stable_ids() {
        assert_eq!(first(LEG), first(BELL));
        let leg = known(&[(first(LEG), "TABLE-LEG")]);
        let bell = catalogue(INVENTREE, &[(BELL, "BIKE-BELL")]);
        let next = asset_id(&(INVENTREE, BELL.to_owned()), 1);
        assert_eq!(ids(&bell, &leg), [next]);
        let both = catalogue(INVENTREE, &[(LEG, "TABLE-LEG"), (BELL, "BIKE-BELL")]);
        assert_eq!(ids(&both, &leg), [next, first(LEG)], "in the order of their numbers as text");
        let again = known(&[(first(LEG), "TABLE-LEG"), (next, "BIKE-BELL")]);
        assert_eq!((ids(&both, &again), ids(&bell, &again)), (vec![next, first(LEG)], vec![next]));
        assert_ne!(ids(&both, &known(&[]))[0], ids(&both, &known(&[]))[1], "also when both are new");
    }

    #[test]
    fn renamed_assets_from_the_first_release_are_found() {
        let (screw, other) = (first("7"), first("8"));
        let made = known(&[(screw, "Screw.7"), (other, "Old-name")]);
        let parts = catalogue(INVENTREE, &[("7", "M3 screw"), ("8", "New name")]);
        assert_eq!(ids(&parts, &made), [screw, other]);
        // The existing asset matches the same part number with a similar name. With an unrelated name, the match is
        // ambiguous and is an error.
        let number = (BY_NUMBER, "B-11/20".to_owned());
        let channel = known(&[(asset_id(&number, 0), "2-Hole-U-channel")]);
        assert_eq!(ids(&catalogue(BY_NUMBER, &[("B-11/20", "Uchannel")]), &channel), [asset_id(&number, 0)]);
        let bolt = catalogue(BY_NUMBER, &[("B-11/20", "Bolt")]);
        let error = Search::by_codes(&bolt, &channel).finish().expect_err("the match is ambiguous").to_string();
        assert!(error.contains("B-11/20") && error.contains("2-Hole-U-channel"), "{error}");
    }

    #[test]
    fn manual_assets_match_by_name_but_currencies_do_not() {
        let parts = catalogue(BY_NAME, &[("bolt", "bolt")]);
        let own = asset_id(&(BY_NAME, "bolt".to_owned()), 0);
        assert_eq!(ids(&parts, &known(&[(12, "bolt"), (own, "something-else")])), [12]);
        let mut taken = known(&[(own, "bolt")]);
        taken.assets.values_mut().for_each(|asset| asset.kind = api::AssetKind::Currency.into());
        assert_eq!(ids(&parts, &taken), [asset_id(&(BY_NAME, "bolt".to_owned()), 1)]);
    }
}
