//! An ordered set of slots that stays small when it holds most of a table.

use std::collections::BTreeMap;

use crate::table::Slot;

/// A bitmap that stores only the words with a set bit.
#[derive(Debug, Default)]
pub struct SlotSet(BTreeMap<Slot, u64>);

impl SlotSet {
    /// Adds or removes a slot.
    pub fn set(&mut self, slot: Slot, is_member: bool) {
        let bit = 1 << (slot % u64::BITS);
        let word = self.0.entry(slot / u64::BITS).or_default();
        *word = if is_member { *word | bit } else { *word & !bit };
        if *word == 0 {
            self.0.remove(&(slot / u64::BITS));
        }
    }

    /// Returns the slots from `first` on, in ascending order.
    pub fn starting_at(&self, first: Slot) -> impl Iterator<Item = Slot> {
        let words = self.0.range(first / u64::BITS..);
        let slots = words.flat_map(|(index, word)| ones(*word).map(move |bit| index * u64::BITS + bit as Slot));
        slots.skip_while(move |slot| *slot < first)
    }
}

/// Returns the indexes of the set bits, lowest first.
pub fn ones(mut bits: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize);
        bits &= bits.wrapping_sub(1);
        lowest
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slots_are_listed_in_order_across_words() {
        let mut slots = SlotSet::default();
        [Slot::MAX, 64, 3, 63, 200, 5].into_iter().for_each(|slot| slots.set(slot, true));
        [200, 5, 900].into_iter().for_each(|slot| slots.set(slot, false));
        assert_eq!(Vec::from_iter(slots.starting_at(4)), [63, 64, Slot::MAX]);
        assert_eq!(slots.0.len(), 3, "empty words take no memory");
    }
}
