//! Reads the archive's volumes and the forks from a stored state, which may be too large to build in memory.

use super::piece_key::PieceKey;
use super::pieces::Piece;
use super::rows::{read_into, restore_error};
use crate::archive_records::{Fork, Volume};
use crate::codec::Decode;
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;

/// Collects the volumes and the forks from the records of a state.
#[derive(Debug, Default)]
pub struct StoredHistory {
    pieces: Vec<(Slot, Piece)>,
    error: Option<RestoreError>,
}

impl StoredHistory {
    /// Adds a record of any table. The records may be in any order.
    pub fn add(&mut self, key: RecordKey, bytes: &[u8]) {
        if key.table != Table::Piece {
            return;
        }
        if let Err(error) = read_into(&mut self.pieces, key, bytes) {
            self.error = Some(error);
        }
        self.pieces.pop_if(|(_, piece)| !matches!(piece.of, PieceKey::Volume(_) | PieceKey::Fork(_)));
    }

    /// Returns the volumes, oldest first.
    ///
    /// # Errors
    /// Returns an error if a record or a volume fails to decode.
    pub fn volumes(self) -> Result<Vec<Volume>, RestoreError> {
        self.values(|key| matches!(key, PieceKey::Volume(_)))
    }

    /// Returns the forks, oldest first.
    ///
    /// # Errors
    /// Returns an error if a record or a fork fails to decode.
    pub fn forks(self) -> Result<Vec<Fork>, RestoreError> {
        self.values(|key| matches!(key, PieceKey::Fork(_)))
    }

    fn values<T: Decode>(mut self, is_selected: fn(PieceKey) -> bool) -> Result<Vec<T>, RestoreError> {
        if let Some(error) = self.error {
            return Err(error);
        }
        self.pieces.retain(|(_, piece)| is_selected(piece.of));
        self.pieces.sort_by_key(|(_, piece)| (piece.of, piece.index));
        self.pieces.chunk_by(|one, next| one.1.of == next.1.of).map(assemble).collect()
    }
}

fn assemble<T: Decode>(pieces: &[(Slot, Piece)]) -> Result<T, RestoreError> {
    let bytes: Vec<u8> = pieces.iter().flat_map(|(_, piece)| &piece.bytes).copied().collect();
    T::from_bytes(&bytes).map_err(|error| restore_error(Table::Piece, pieces[0].0, error.to_string()))
}
