//! Reads the archive's volumes from a stored state, which may be too large to build in memory.

use super::persist::{read_into, restore_error};
use super::pieces::{Piece, PieceKey};
use crate::archive::Volume;
use crate::codec::Decode as _;
use crate::state::{RecordKey, RestoreError, Table};
use crate::table::Slot;

/// Collects the volumes from the records of a state.
#[derive(Debug, Default)]
pub struct StoredVolumes {
    pieces: Vec<(Slot, Piece)>,
    error: Option<RestoreError>,
}

impl StoredVolumes {
    /// Adds a record of any table. The records may be in any order.
    pub fn add(&mut self, key: RecordKey, bytes: &[u8]) {
        if key.table != Table::Piece {
            return;
        }
        if let Err(error) = read_into(&mut self.pieces, key, bytes) {
            self.error = Some(error);
        }
        self.pieces.pop_if(|(_, piece)| !matches!(piece.of, PieceKey::Volume(_)));
    }

    /// Returns the volumes, oldest first.
    ///
    /// # Errors
    /// Returns an error if a record or a volume fails to decode.
    pub fn finish(mut self) -> Result<Vec<Volume>, RestoreError> {
        if let Some(error) = self.error {
            return Err(error);
        }
        self.pieces.sort_by_key(|(_, piece)| (piece.of, piece.index));
        self.pieces.chunk_by(|one, next| one.1.of == next.1.of).map(assemble).collect()
    }
}

fn assemble(pieces: &[(Slot, Piece)]) -> Result<Volume, RestoreError> {
    let bytes: Vec<u8> = pieces.iter().flat_map(|(_, piece)| &piece.bytes).copied().collect();
    Volume::from_bytes(&bytes).map_err(|error| restore_error(Table::Piece, pieces[0].0, error.to_string()))
}
