//! The expiry dates of expired lots, stored in a few bytes each.
//!
//! A lot can come back years after its last unit left, and must then still be blocked. The ledger therefore never
//! forgets an expired lot. It keeps them in sorted blocks, in which each lot number omits the prefix that it shares with
//! the previous one (front coding). An entry is:
//!
//! ```text
//! prefix length (1), suffix length (1), suffix, day (4, only if the first byte has NEW_DAY)
//! ```

use std::collections::BTreeMap;

use super::hooks::PlantsHooks;
use crate::base::{BlockKey, LedgerOf, PieceKey};
use crate::types::{AssetId, Code, Day};

/// The maximum number of lots in a block. A lookup decodes one block.
const BLOCK_LOTS_MAX: usize = 128;

/// The bit that marks an entry whose day differs from the previous entry's.
const NEW_DAY: u8 = 0x80;

/// The lots that have expired and are not quarantined.
#[derive(Debug, Default)]
pub struct ExpiredLots {
    blocks: BTreeMap<BlockKey, Box<[u8]>>,
}

impl ExpiredLots {
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// Returns whether any lot of the asset is stored here.
    pub fn has_asset(&self, asset: AssetId) -> bool {
        self.block_for(asset, Code::LAST).is_some()
    }

    /// Returns a lot's last day, if the lot is stored here.
    pub fn day_of(&self, asset: AssetId, number: Code) -> Option<Day> {
        let (found, day) = decode(&self.blocks[&self.block_for(asset, number)?]).find(|(other, _)| *other >= number)?;
        (found == number).then_some(day)
    }

    /// Returns all lots with their last days, in order.
    pub fn iter(&self) -> impl Iterator<Item = (AssetId, Code, Day)> {
        self.blocks.iter().flat_map(|(key, block)| decode(block).map(|(number, day)| (key.asset, number, day)))
    }

    /// Adds a stored block.
    pub fn restore(&mut self, key: BlockKey, block: Vec<u8>) -> Result<(), String> {
        let lots: Vec<_> = decode(&block).collect();
        if lots.first().map(|(number, _)| *number) != Some(key.first) || encode(&lots) != block {
            return Err("is not a block of expired lots".to_owned());
        }
        self.blocks.insert(key, block.into());
        Ok(())
    }

    /// Returns the block that has a lot, or that it would join.
    fn block_for(&self, asset: AssetId, number: Code) -> Option<BlockKey> {
        let key = |first| BlockKey { asset, first };
        let before = self.blocks.range(key(Code::FIRST)..=key(number)).next_back();
        before.or_else(|| self.blocks.range(key(number)..=key(Code::LAST)).next()).map(|(key, _)| *key)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Adds a lot to the expired lots, or removes it if `day` is `None`.
    pub(super) fn put_expired_lot(&mut self, asset: AssetId, number: Code, day: Option<Day>) {
        let expired = &mut self.plants.lots.terms.expired;
        if expired.day_of(asset, number) == day {
            return;
        }
        let mut lots = Vec::new();
        if let Some((key, block)) = expired.block_for(asset, number).and_then(|key| expired.blocks.remove_entry(&key)) {
            lots.extend(decode(&block).filter(|(other, _)| *other != number));
            self.put_pieces(PieceKey::ExpiredLots(key), None::<&Vec<u8>>);
        }
        if let Some(day) = day {
            lots.insert(lots.partition_point(|(other, _)| *other < number), (number, day));
        }
        let size = if lots.len() > BLOCK_LOTS_MAX { lots.len().div_ceil(2) } else { BLOCK_LOTS_MAX };
        for lots in lots.chunks(size) {
            let key = BlockKey { asset, first: lots[0].0 };
            let block = encode(lots);
            self.put_pieces(PieceKey::ExpiredLots(key), Some(&block));
            self.plants.lots.terms.expired.blocks.insert(key, block.into());
        }
    }
}

fn encode(lots: &[(Code, Day)]) -> Vec<u8> {
    let mut block = Vec::new();
    let mut previous = ("", Day(0));
    for (number, day) in lots {
        let number = number.as_str();
        let shared = number.bytes().zip(previous.0.bytes()).take_while(|(own, other)| own == other).count();
        let has_day = *day != previous.1;
        block.push(shared as u8 | if has_day { NEW_DAY } else { 0 });
        block.push((number.len() - shared) as u8);
        block.extend(&number.as_bytes()[shared..]);
        if has_day {
            block.extend(day.0.to_le_bytes());
        }
        previous = (number, *day);
    }
    block
}

/// Returns a block's lots, up to the first invalid entry.
fn decode(mut block: &[u8]) -> impl Iterator<Item = (Code, Day)> {
    let mut text = [0; Code::LEN_MAX];
    let mut day = Day(0);
    std::iter::from_fn(move || {
        let head = *block.split_off_first()?;
        let shared = usize::from(head & !NEW_DAY);
        let added = usize::from(*block.split_off_first()?);
        text.get_mut(shared..shared + added)?.copy_from_slice(block.split_off(..added)?);
        if head & NEW_DAY != 0 {
            day = Day(i32::from_le_bytes(*block.split_off(..size_of::<i32>())?.first_chunk()?));
        }
        Some((Code::new(std::str::from_utf8(&text[..shared + added]).ok()?)?, day))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ledger::Ledger;

    #[test]
    fn blocks_hold_what_a_map_holds_in_a_few_bytes_per_lot() {
        let mut ledger = Ledger::new();
        let mut expected = BTreeMap::new();
        for step in 0..3_000_u32 {
            let index = step * 7_919 % 1_201;
            let asset = AssetId(1 + index % 2);
            let number = Code::new(&format!("BATCH-2027-{index}")).expect("a code");
            let day = (step % 5 > 0).then_some(Day(20_000 + (index / 100).cast_signed()));
            assert_eq!(ledger.lot_terms(asset, number).expires, expected.remove(&(asset, number)));
            expected.extend(day.map(|day| ((asset, number), day)));
            ledger.put_expired_lot(asset, number, day);
        }
        let expired = &ledger.plants.lots.terms.expired;
        assert!(expired.iter().eq(expected.iter().map(|(&(asset, number), &day)| (asset, number, day))));
        assert!(expired.blocks.values().map(|block| block.len()).sum::<usize>() < 5 * expected.len());
    }
}
