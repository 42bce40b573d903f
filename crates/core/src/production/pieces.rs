//! Storage of variable-length values in fixed-size records.
//!
//! An item's details take from a few bytes to 10,000 bytes. Records sized for the maximum would make the state of a
//! large catalogue 100 times larger. The encoded value is therefore split into pieces. Each piece is one record, which
//! also holds the key of the whole value.

use std::collections::BTreeMap;

use super::records::{Piece, PieceKey};
use crate::codec::{Decode, DecodeError, Encode};
use crate::ledger::Ledger;
use crate::ledger::persist::{in_order, restore_error};
use crate::ledger::slots::Slab;
use crate::state::{RestoreError, Table};
use crate::table::Slot;

/// The payload size of a piece: the space left in a record after the longest [`PieceKey`].
const PIECE_BYTES: usize = 88;

/// All stored pieces.
#[derive(Debug, Default)]
pub struct Pieces {
    /// The stored records.
    pub entries: Slab<Piece>,
    /// The slots of each value's pieces, in order.
    slots: BTreeMap<PieceKey, Vec<Slot>>,
}

impl Ledger {
    /// Stores a value, replacing the previous one. `None` deletes it.
    pub(super) fn put_pieces(&mut self, of: PieceKey, value: Option<&impl Encode>) {
        for slot in self.production.pieces.slots.remove(&of).unwrap_or_default() {
            self.production.pieces.entries.remove(slot);
            self.touch(Table::Piece, slot);
        }
        let bytes = value.map(Encode::to_bytes).unwrap_or_default();
        for (index, bytes) in (0..).zip(bytes.chunks(PIECE_BYTES)) {
            let pieces = &mut self.production.pieces;
            let slot = pieces.entries.insert(Piece { of, index, bytes: bytes.to_vec() });
            pieces.slots.entry(of).or_default().push(slot);
            self.touch(Table::Piece, slot);
        }
    }

    /// Reassembles the values from their pieces.
    pub(super) fn restore_pieces(&mut self, rows: Vec<(Slot, Piece)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::Piece, rows)?;
        let mut by_place: Vec<&(Slot, Piece)> = rows.iter().collect();
        by_place.sort_by_key(|(_, piece)| (piece.of, piece.index));
        for pieces in by_place.chunk_by(|one, next| one.1.of == next.1.of) {
            let (first, of) = (pieces[0].0, pieces[0].1.of);
            if !(0..).zip(pieces).all(|(index, (_, piece))| piece.index == index) {
                return Err(restore_error(Table::Piece, first, "a piece of the same value is missing or duplicated"));
            }
            let bytes: Vec<u8> = pieces.iter().flat_map(|(_, piece)| &piece.bytes).copied().collect();
            self.restore_whole(of, &bytes).map_err(|error| restore_error(Table::Piece, first, error.to_string()))?;
            self.production.pieces.slots.insert(of, pieces.iter().map(|(slot, _)| *slot).collect());
        }
        self.production.pieces.entries = Slab::with_rows(rows.into_iter());
        Ok(())
    }

    fn restore_whole(&mut self, of: PieceKey, bytes: &[u8]) -> Result<(), DecodeError> {
        fn read<K: Ord, V: Decode>(into: &mut BTreeMap<K, V>, key: K, bytes: &[u8]) -> Result<(), DecodeError> {
            into.insert(key, V::from_bytes(bytes)?);
            Ok(())
        }
        let production = &mut self.production;
        match of {
            PieceKey::Details(asset) => read(&mut production.details, asset, bytes),
            PieceKey::Policy(key) => read(&mut production.policies, key, bytes),
            PieceKey::Capacity(key) => read(&mut production.capacities, key, bytes),
            PieceKey::Deviations(order) => read(&mut production.deviations, order, bytes),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::WorkCentreKey;
    use crate::types::{Code, PlantId};

    #[test]
    fn the_longest_piece_fits_its_record() {
        let of = PieceKey::Capacity(WorkCentreKey { plant: PlantId(1), name: Code::LAST });
        let piece = Piece { of, index: 0, bytes: vec![1; PIECE_BYTES] };
        assert!(piece.to_bytes().len() < Table::Piece.record_len(), "the version prefix must also fit");
    }
}
