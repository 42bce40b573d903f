//! Storage of variable-length values in fixed-size records.
//!
//! An item's details take from a few bytes to 10,000 bytes. Records sized for the maximum would make the state of a
//! large catalogue 100 times larger. The encoded value is therefore split into pieces. Each piece is one record, which
//! also holds the key of the whole value.
//!
//! Pieces stay in memory, so that they can be written at any time. Every named account has a profile, which usually fits in
//! one piece. That first piece is encoded from the account when it is written.

use super::composition::{LedgerOf, Parts};
use super::piece_key::PieceKey;
use super::rows::RECORD_VERSION;
use super::slots::Slab;
use crate::codec::{Encode, optional, record};
use crate::state::Table;
use crate::table::{HashSeed, Index, Slot};
use crate::types::AccountId;

/// The payload size of a piece: the space left in a record after the longest [`PieceKey`].
pub(crate) const PIECE_BYTES: usize = 88;

record! {
    /// One piece of a variable-length value.
    pub struct Piece {
        /// The value that the piece belongs to.
        pub of: PieceKey,
        /// The piece's index within the value.
        pub index: u32,
        /// The piece's part of the encoded value.
        pub bytes: Vec<u8>,
    }
}

impl Piece {
    pub fn starts_profile(&self) -> bool {
        matches!(self.of, PieceKey::Profile(_)) && self.index == 0
    }
}

/// A piece in memory.
#[derive(Debug)]
enum StoredPiece {
    /// An encoded [`Piece`].
    Encoded(Box<[u8]>),
    /// The first piece of the profile of the account in this slot.
    ProfileOf(Slot),
}

/// All stored pieces.
#[derive(Debug)]
pub struct Pieces {
    entries: Slab<StoredPiece>,
    /// The encoded pieces, by the encoding of their value's key and their index.
    by_key: Index,
    /// Reusable buffers for a value and for one of its pieces.
    buffers: [Vec<u8>; 2],
}

impl Pieces {
    pub fn new(seed: HashSeed) -> Self {
        Self { entries: Slab::default(), by_key: Index::new(seed), buffers: Default::default() }
    }

    /// Returns the occupied slots.
    pub fn slots(&self) -> impl Iterator<Item = Slot> {
        self.entries.iter().map(|(slot, _)| slot)
    }

    fn encoded(&self, slot: Slot) -> &[u8] {
        match &self.entries[slot] {
            StoredPiece::Encoded(bytes) => bytes,
            StoredPiece::ProfileOf(_) => unreachable!("the index has only encoded pieces"),
        }
    }

    fn find(&self, key: &[u8]) -> Option<Slot> {
        self.by_key.find(key, |slot| self.encoded(slot).starts_with(key))
    }

    /// Appends the record of a piece, unless the slot is empty. `profile_of` returns the id and the profile of the account
    /// in a slot.
    pub fn encode<'a, T: Encode + 'a>(
        &self,
        slot: Slot,
        profile_of: impl FnOnce(Slot) -> (AccountId, &'a T),
        out: &mut Vec<u8>,
    ) {
        let Some(piece) = self.entries.get(slot) else { return };
        out.push(RECORD_VERSION);
        match piece {
            StoredPiece::Encoded(bytes) => out.extend_from_slice(bytes),
            StoredPiece::ProfileOf(owner) => {
                let (id, profile) = profile_of(*owner);
                let mut bytes = Vec::with_capacity(PIECE_BYTES);
                profile.encode(&mut bytes);
                bytes.truncate(PIECE_BYTES);
                Piece { of: PieceKey::Profile(id), index: 0, bytes }.encode(out);
            }
        }
    }

    /// Restores the first piece of the profile of the account in the slot `owner`.
    pub fn restore_first_of_profile(&mut self, slot: Slot, owner: Slot) {
        self.entries.restore(slot, StoredPiece::ProfileOf(owner));
    }

    /// Must run after the last piece is restored.
    pub fn finish_restore(&mut self) {
        self.entries.find_free_slots();
    }

    pub fn restore(&mut self, slot: Slot, piece: &Piece) {
        let mut key = Vec::new();
        encode_key(piece.of, piece.index, &mut key);
        self.by_key.insert(&key[..], slot);
        self.entries.restore(slot, StoredPiece::Encoded(piece.to_bytes().into()));
    }
}

/// Appends the first two fields of a [`Piece`].
fn encode_key(of: PieceKey, index: u32, out: &mut Vec<u8>) {
    of.encode(out);
    index.encode(out);
}

impl<P: Parts> LedgerOf<P> {
    /// Stores a value, replacing the previous one. `None` deletes it.
    pub(crate) fn put_pieces(&mut self, of: PieceKey, value: Option<&impl Encode>) {
        self.put_pieces_from(0, of, &|out| value.into_iter().for_each(|value| optional::put_last(value, out)));
    }

    fn put_pieces_from(&mut self, first: u32, of: PieceKey, encode: &dyn Fn(&mut Vec<u8>)) {
        let [mut value, mut piece] = std::mem::take(&mut self.pieces.buffers);
        value.clear();
        encode(&mut value);
        let mut chunks = value.chunks(PIECE_BYTES).skip(first as usize);
        for index in first.. {
            piece.clear();
            encode_key(of, index, &mut piece);
            match (self.pieces.find(&piece), chunks.next()) {
                (slot, Some(bytes)) => self.put_piece(slot, &mut piece, bytes),
                (Some(slot), None) => {
                    self.touch(Table::Piece, slot);
                    self.pieces.by_key.remove(&piece[..], slot);
                    self.pieces.entries.remove(slot);
                }
                (None, None) => break,
            }
        }
        self.pieces.buffers = [value, piece];
    }

    /// Stores one piece. `piece` has its encoded key, and `slot` its previous version.
    fn put_piece(&mut self, slot: Option<Slot>, piece: &mut Vec<u8>, bytes: &[u8]) {
        let key_len = piece.len();
        (bytes.len() as u32).encode(piece);
        piece.extend_from_slice(bytes);
        match slot {
            Some(slot) if self.pieces.encoded(slot) == &piece[..] => {}
            Some(slot) => {
                self.touch(Table::Piece, slot);
                self.pieces.entries[slot] = StoredPiece::Encoded(piece[..].into());
            }
            None => {
                let slot = self.add_piece(StoredPiece::Encoded(piece[..].into()));
                self.pieces.by_key.insert(&piece[..key_len], slot);
            }
        }
    }

    fn add_piece(&mut self, piece: StoredPiece) -> Slot {
        let slot = self.pieces.entries.insert(piece);
        self.touch_new(Table::Piece, slot);
        slot
    }

    /// Stores an account's profile, and returns the slot of its first piece. `first_piece` is that slot, if there is one.
    /// The piece is encoded from the account in the slot `owner` when it is written.
    pub(crate) fn put_profile_pieces(
        &mut self,
        id: AccountId,
        owner: Slot,
        first_piece: Option<Slot>,
        profile: &impl Encode,
    ) -> Slot {
        let first_piece = first_piece.inspect(|slot| self.touch(Table::Piece, *slot));
        let first_piece = first_piece.unwrap_or_else(|| self.add_piece(StoredPiece::ProfileOf(owner)));
        self.put_pieces_from(1, PieceKey::Profile(id), &|out| profile.encode(out));
        first_piece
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
