//! An index of items by code, name, part number and supplier's code.
//!
//! Texts are compared after Unicode normalisation, for which the core has no tables. The searches therefore supply the
//! function, and update the index. The index is not stored, and no command reads it.

use std::collections::BTreeSet;

use super::ItemCursor;
use super::hooks::PlantsHooks;
use super::records::Item;
use crate::base::LedgerOf;
use crate::digest::hash64;
use crate::table::Slot;
use crate::types::AssetId;

/// The maximum number of items that one search adds to the index, so that commands do not wait long.
const STEP_ITEMS_MAX: usize = 10_000;

/// A Bloom filter of the three-byte sequences in some texts. If one of them contains another text, the filter has all the
/// bits of that text.
#[derive(Debug, Clone, Copy, Default)]
struct Trigrams([u64; 4]);

impl Trigrams {
    fn of<'a>(texts: impl IntoIterator<Item = &'a str>) -> Self {
        let mut words = [0; 4];
        for trigram in texts.into_iter().flat_map(|text| text.as_bytes().windows(3)) {
            let bit = hash64(trigram) as u8;
            words[usize::from(bit / 64)] |= 1 << (bit % 64);
        }
        Self(words)
    }

    fn contains(&self, part: &Self) -> bool {
        self.0.iter().zip(part.0).fold(0, |missing, (word, bits)| missing | !word & bits) == 0
    }
}

/// The items, by the hashes of their normalised texts.
#[derive(Debug, Default)]
pub struct SearchIndex {
    by_hash: BTreeSet<(u64, Slot)>,
    /// The hashes of each item that has been indexed, by slot.
    hashes: Vec<Vec<u64>>,
    trigrams: Vec<Trigrams>,
    /// The indexed items whose texts may have changed.
    outdated: BTreeSet<Slot>,
}

impl SearchIndex {
    /// Notes that an item's texts have changed.
    pub fn outdate(&mut self, item: Slot) {
        if (item as usize) < self.hashes.len() {
            self.outdated.insert(item);
        }
    }

    /// Indexes changed and new items. Returns whether the index is complete.
    fn update(&mut self, ledger: &LedgerOf<impl PlantsHooks>, normalise: fn(&str) -> String) -> bool {
        for _ in 0..STEP_ITEMS_MAX {
            let slot = self.outdated.pop_first().unwrap_or(self.hashes.len() as Slot);
            let Some(entry) = ledger.plants.items.get(slot) else { return true };
            self.hashes.resize(self.hashes.len().max(slot as usize + 1), Vec::new());
            self.trigrams.resize(self.hashes.len(), Trigrams::default());
            let texts: Vec<String> = ledger.item_texts(entry.item.asset).map(normalise).collect();
            self.trigrams[slot as usize] = Trigrams::of(texts.iter().map(String::as_str));
            let hashes = &mut self.hashes[slot as usize];
            for hash in hashes.drain(..) {
                self.by_hash.remove(&(hash, slot));
            }
            hashes.extend(texts.iter().map(|text| hash64(text.as_bytes())));
            self.by_hash.extend(hashes.iter().map(|hash| (*hash, slot)));
        }
        false
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Returns the texts by which an item can be found.
    pub fn item_texts(&self, item: AssetId) -> impl Iterator<Item = &str> {
        let described = self.item_details(item).into_iter().flat_map(|details| {
            let codes = details.suppliers.iter().map(|supplier| supplier.code.as_str());
            [details.part_number.as_str(), details.name.as_str()].into_iter().chain(codes)
        });
        self.asset(item).map(|asset| asset.code.as_str()).into_iter().chain(described).filter(|text| !text.is_empty())
    }

    /// Returns the items that may have the normalised text `key`, or contain it if `is_partial`, with their indexes in
    /// [`Self::items`]. Returns `None` while the index is incomplete. All calls must pass the same `normalise`.
    pub fn items_with_text(
        &self,
        key: &str,
        is_partial: bool,
        normalise: fn(&str) -> String,
        mut cursor: ItemCursor,
    ) -> Option<impl Iterator<Item = (usize, &Item)>> {
        let index = &self.plants.search;
        let hash = hash64(key.as_bytes());
        let part = Trigrams::of([key]);
        let slots = std::iter::from_fn(move || match is_partial {
            true => cursor.advance_to(&index.borrow().trigrams, |trigrams| trigrams.contains(&part)),
            false => cursor.advance(&index.borrow().by_hash, &[hash]),
        });
        index.borrow_mut().update(self, normalise).then(|| slots.map(|slot| self.plants.indexed_item(slot)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{Body, DescribeItem};
    use crate::shop::{AXLE, Shop, WHEEL};
    use crate::types::LongText;

    fn find(shop: &Shop, key: &str) -> Vec<AssetId> {
        let items = shop.ledger.items_with_text(key, false, str::to_lowercase, ItemCursor::default());
        items.expect("one step indexes a few items").map(|(_, item)| item.asset).collect()
    }

    #[test]
    fn a_partial_search_skips_other_items_in_both_directions() {
        let mut shop = Shop::new();
        for (asset, name, found) in
            [(AXLE, "Spoked rod", &[AXLE][..]), (WHEEL, "A SPOKED wheel", &[WHEEL, AXLE]), (AXLE, "Bar", &[WHEEL])]
        {
            let name = Some(LongText::new(name).expect("valid name"));
            shop.accept(Body::from(DescribeItem { asset, name, ..DescribeItem::default() }));
            let find = |descending| {
                let items = shop.ledger.items_with_text(
                    "poked",
                    true,
                    str::to_lowercase,
                    ItemCursor { after: None, descending },
                );
                items.expect("one step indexes a few items").map(|(_, item)| item.asset)
            };
            assert!(find(false).eq(found.iter().copied()), "{found:?}");
            assert!(find(true).eq(found.iter().rev().copied()), "{found:?}");
        }
    }

    #[test]
    fn the_search_index_follows_renamed_items() {
        let mut shop = Shop::new();
        assert_eq!(find(&shop, "item-11"), [WHEEL]);
        for (asset, name, found) in
            [(AXLE, "Rod", &[AXLE][..]), (WHEEL, "ROD", &[WHEEL, AXLE]), (AXLE, "Bar", &[WHEEL])]
        {
            let name = Some(LongText::new(name).expect("valid name"));
            shop.accept(Body::from(DescribeItem { asset, name, ..DescribeItem::default() }));
            assert_eq!(find(&shop, "rod"), found);
        }
        shop.restore();
        assert_eq!(find(&shop, "bar"), [AXLE]);
    }
}
