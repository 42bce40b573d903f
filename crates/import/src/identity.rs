//! Which asset each part of the files is.
//!
//! An import gives a new part an id that follows from what the part is known by, so that the next import finds it. Two
//! parts can lead to one id, and somebody else may have taken it: an asset is a part only where its code says so, or
//! the command that created it, whose id follows from the part too. A part whose id is taken by something else gets
//! the next one that follows from it.
//!
//! Imports of the first release created assets by commands of random ids. Of theirs that have another name than the
//! part, the numbers are tried that could have led there.

use std::collections::{BTreeMap, BTreeSet};

use counterfoil_client::{Client, ClientError, api, derived_id, id_to_bytes};
use counterfoil_core::types::CommandId;
use futures::{StreamExt as _, TryStreamExt as _};

use crate::catalogue::{BY_NAME, BY_NUMBER, Catalogue, INVENTREE, Part, PartKey};
use crate::codes::{self, written};
use crate::error::ImportError;
use crate::ids::{DERIVED, number, retry_id};
use crate::known::{LedgerState, QUERIES_IN_FLIGHT};

/// Ids of one part among which it is looked for. Hardly one in 10,000 needs its second.
const IDS_PROBED: u32 = 8;
/// Part numbers that are tried at least, and at most.
const NUMBERS_TRIED: std::ops::RangeInclusive<u64> = 1 << 16..=1 << 23;
/// How far above the highest number of the files others are expected.
const NUMBERS_ABOVE: u64 = 4;
/// Letters that two names have to share to be taken for names of one part.
const LETTERS_SHARED: usize = 3;

/// What the parts of the files are in the ledger.
#[derive(Debug)]
pub struct Parts {
    /// The asset of each.
    pub ids: BTreeMap<PartKey, u32>,
    /// Its decimal places.
    pub scales: BTreeMap<PartKey, u32>,
}

/// An asset that has an id of a part, and another name.
type Candidate = (PartKey, u32);

/// The number that follows from a name, or a later one when those before are taken.
fn nth_number(parts: &[&str], attempt: u32) -> u32 {
    match attempt {
        0 => number(parts),
        _ => number(&[parts, &[attempt.to_string().as_str()]].concat()),
    }
}

/// The first number that follows from a name and is free.
pub fn free_number(parts: &[&str], is_free: impl Fn(&u32) -> bool) -> u32 {
    (0..).map(|attempt| nth_number(parts, attempt)).find(is_free).expect("there are more numbers than anything")
}

/// The asset id that a part leads to.
fn asset_id(key: &PartKey, attempt: u32) -> u32 {
    nth_number(&["asset", key.0, &key.1], attempt)
}

/// The id of the command that creates the asset of a part.
pub fn creation(key: &PartKey, asset_id: u32) -> CommandId {
    derived_id(&[b"import asset", key.0.as_bytes(), key.1.as_bytes(), &asset_id.to_le_bytes()])
}

/// Whether an asset has a code that an import gives to the part.
fn is_named_after(asset: &api::Asset, key: &PartKey, part: &Part) -> bool {
    is_made(asset) && codes::is_of(&asset.code, key, part)
}

/// Whether an asset can be a part at all.
pub fn is_made(asset: &api::Asset) -> bool {
    matches!(asset.kind(), api::AssetKind::Material | api::AssetKind::Product)
}

/// The decimal places of a new part's asset. They are for good, and a later file may well have grams of what is kept in
/// kilograms.
fn new_scale(part: &Part) -> u32 {
    let has_thousandths = ["kg", "m", "l"].iter().any(|unit| part.unit.eq_ignore_ascii_case(unit));
    part.places.max(if has_thousandths { 3 } else { 0 })
}

/// The search for the assets of all parts.
struct Search<'a> {
    catalogue: &'a Catalogue,
    known: &'a LedgerState,
    found: BTreeMap<PartKey, u32>,
    /// The same, by asset.
    taken: BTreeSet<u32>,
}

/// Finds the assets of all parts, and ids for those that have none.
pub async fn find(client: &Client, catalogue: &Catalogue, known: &LedgerState) -> Result<Parts, ImportError> {
    let mut search = Search::by_codes(catalogue, known);
    let questions = futures::stream::iter(search.candidates()).map(async |(key, asset_id)| {
        let created = was_applied(client, api::CommandScope::Admin, creation(&key, asset_id)).await?;
        Ok::<_, ImportError>(created.then_some((key, asset_id)))
    });
    let created: Vec<Option<Candidate>> = questions.buffered(QUERIES_IN_FLIGHT).try_collect().await?;
    for (key, asset_id) in created.into_iter().flatten() {
        search.take(key, asset_id);
    }
    search.finish()
}

/// The id of the command that creates an account of a plant. Each has one of its own, so that an import which ended
/// between them can go on.
pub fn account_creation(account_id: u64) -> CommandId {
    derived_id(&[b"import account", &account_id.to_le_bytes()])
}

/// The ids of a new plant's accounts: those that an unfinished import made for it, or nobody has.
pub async fn plant_accounts<const COUNT: usize>(
    client: &Client,
    known: &LedgerState,
    plant: &str,
    what: [&str; COUNT],
) -> Result<[u64; COUNT], ImportError> {
    let of_plant = |plant: &api::Plant| {
        let issuers = [plant.production_account_id, plant.scrap_account_id, plant.adjustment_account_id];
        issuers.into_iter().chain(plant.location_ids.clone())
    };
    let taken: BTreeSet<u64> = known.plants.iter().flat_map(of_plant).collect();
    let mut ids = [0; COUNT];
    for (id, what) in ids.iter_mut().zip(what) {
        let mut attempt = 0;
        *id = loop {
            let candidate = u64::from(nth_number(&["account", plant, what], attempt));
            if !taken.contains(&candidate) && is_free_account(client, candidate).await? {
                break candidate;
            }
            attempt += 1;
        };
    }
    Ok(ids)
}

async fn is_free_account(client: &Client, account_id: u64) -> Result<bool, ImportError> {
    match client.get_account(api::GetAccountRequest { account_id, consistency: None }).await {
        Ok(_) => was_applied(client, api::CommandScope::Admin, account_creation(account_id)).await,
        Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => Ok(true),
        Err(error) => Err(error.into()),
    }
}

/// Whether the command with this id, or one that was sent in its stead, was carried out.
pub async fn was_applied(client: &Client, scope: api::CommandScope, mut id: CommandId) -> Result<bool, ImportError> {
    loop {
        let asked = api::GetCommandResultRequest { scope: scope.into(), id: id_to_bytes(id), ..Default::default() };
        match client.get_command_result(asked).await {
            Ok(answer) if answer.result.as_ref().is_some_and(|result| result.rejection == 0) => return Ok(true),
            Ok(_) => id = retry_id(id),
            Err(ClientError::Refused(refusal)) if refusal.reason == "NOT_FOUND" => return Ok(false),
            Err(error) => return Err(error.into()),
        }
    }
}

impl<'a> Search<'a> {
    /// Finds the parts whose assets have their names.
    fn by_codes(catalogue: &'a Catalogue, known: &'a LedgerState) -> Self {
        let mut search = Self { catalogue, known, found: BTreeMap::new(), taken: BTreeSet::new() };
        for (key, part) in &catalogue.parts {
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

    /// The assets that could be parts that were not found, and are no others of the files.
    fn candidates(&self) -> Vec<Candidate> {
        let lost = self.catalogue.parts.keys().filter(|key| !self.found.contains_key(*key));
        let ids = lost.flat_map(|key| (0..IDS_PROBED).map(move |attempt| (key, asset_id(key, attempt))));
        let could_be = |id: &u32| !self.taken.contains(id) && self.known.assets.get(id).is_some_and(is_made);
        ids.filter(|(_, id)| could_be(id)).map(|(key, id)| (key.clone(), id)).collect()
    }

    /// Of what is still in doubt the first release may have created the first.
    fn finish(mut self) -> Result<Parts, ImportError> {
        // What is known by its name has had no other.
        let could_be = |(key, id): &Candidate| key.0 != BY_NAME && *id == asset_id(key, 0);
        let candidates: Vec<Candidate> = self.candidates().into_iter().filter(could_be).collect();
        let others = led_to_by_others(&candidates);
        let mut unmatched = BTreeMap::new();
        for (key, id) in candidates.into_iter().filter(|(_, id)| !others.contains(id)) {
            let code = &self.known.assets[&id].code;
            // A number of InvenTree has one name at a time, and a part number any: a new name for it proves nothing.
            if key.0 == INVENTREE || share_a_word(code, &self.catalogue.parts[&key].name) {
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
                None => self.of_its_name(key, part, &names)?,
            };
            if let (None, Some(code)) = (asset, unmatched.get(key)) {
                return Err(ImportError::Invalid(ambiguous_part_message(key, part, code)));
            }
            let id = asset.map_or_else(|| self.free_id(key), |asset| asset.asset_id);
            self.taken.insert(id);
            parts.ids.insert(key.clone(), id);
            parts.scales.insert(key.clone(), asset.map_or_else(|| new_scale(part), |asset| asset.scale));
        }
        Ok(parts)
    }

    /// The asset that has a part's name already: one that somebody made by hand, or, where the files know the part by its
    /// name alone, any.
    fn of_its_name(
        &self,
        key: &PartKey,
        part: &Part,
        names: &BTreeMap<String, usize>,
    ) -> Result<Option<&'a api::Asset>, ImportError> {
        let name = written(&part.name);
        let Some(asset) = self.known.asset_of_code(&name) else { return Ok(None) };
        let same = names.get(&name).copied().unwrap_or_default();
        if asset.asset_id & DERIVED != 0 {
            let is_free = same == 1 && !self.taken.contains(&asset.asset_id);
            return Ok(Some(asset).filter(|asset| key.0 == BY_NAME && is_free && is_made(asset)));
        }
        if same > 1 {
            let reason = format!("{same} parts of the files are called {name}, and there is one asset {name}");
            return Err(ImportError::Invalid(format!("{reason}: give them names of their own")));
        }
        if asset.kind() == api::AssetKind::Currency {
            return Err(ImportError::Invalid(format!("{name} is a currency, and a part of the files")));
        }
        Ok(Some(asset))
    }

    /// The first id of a part that nobody has.
    fn free_id(&self, key: &PartKey) -> u32 {
        let is_free = |id: &u32| !self.known.assets.contains_key(id) && !self.taken.contains(id);
        free_number(&["asset", key.0, &key.1], is_free)
    }
}

/// Those of the assets in doubt that another number than the part's own leads to.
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

/// Whether two names have some letters in a row in common, whatever stands between them.
fn share_a_word(one: &str, other: &str) -> bool {
    let letters = |name: &str| -> Vec<u8> {
        name.bytes().filter(u8::is_ascii_alphanumeric).map(|letter| letter.to_ascii_lowercase()).collect()
    };
    let (one, other) = (letters(one), letters(other));
    one.windows(LETTERS_SHARED).any(|shared| other.windows(LETTERS_SHARED).any(|letters| letters == shared))
}

fn ambiguous_part_message(key: &PartKey, part: &Part, code: &str) -> String {
    let (number, name) = (&key.1, &part.name);
    format!(
        "part number {number} is called {name} here, and an import before may have called it {code}. If that is one part, \
         give it the name {code} in the file; if not, create the asset of {name} first (ctl asset create)"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two numbers of InvenTree that lead to one id.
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
    fn two_parts_that_lead_to_one_id_are_two_assets_and_stay_so() {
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
    fn what_the_first_release_made_is_found_under_any_name_that_it_had() {
        let (screw, other) = (first("7"), first("8"));
        let made = known(&[(screw, "Screw.7"), (other, "Old-name")]);
        let parts = catalogue(INVENTREE, &[("7", "M3 screw"), ("8", "New name")]);
        assert_eq!(ids(&parts, &made), [screw, other]);
        // A list that names the part otherwise; and something else that has the id of the part.
        let number = (BY_NUMBER, "B-11/20".to_owned());
        let channel = known(&[(asset_id(&number, 0), "2-Hole-U-channel")]);
        assert_eq!(ids(&catalogue(BY_NUMBER, &[("B-11/20", "Uchannel")]), &channel), [asset_id(&number, 0)]);
        let bolt = catalogue(BY_NUMBER, &[("B-11/20", "Bolt")]);
        let refused = Search::by_codes(&bolt, &channel).finish().expect_err("nobody knows").to_string();
        assert!(refused.contains("B-11/20") && refused.contains("2-Hole-U-channel"), "{refused}");
    }

    #[test]
    fn an_asset_that_somebody_made_is_the_part_of_its_name_and_a_currency_is_none() {
        let parts = catalogue(BY_NAME, &[("bolt", "bolt")]);
        let own = asset_id(&(BY_NAME, "bolt".to_owned()), 0);
        assert_eq!(ids(&parts, &known(&[(12, "bolt"), (own, "something-else")])), [12]);
        let mut taken = known(&[(own, "bolt")]);
        taken.assets.values_mut().for_each(|asset| asset.kind = api::AssetKind::Currency.into());
        assert_eq!(ids(&parts, &taken), [asset_id(&(BY_NAME, "bolt".to_owned()), 1)]);
    }
}
