//! Checkpoints identify a state. They are stored with the pages and in snapshot headers, and reported to Raft.

use bytes::Bytes;

use crate::Position;
use counterfoil_core::StateDigest;
use counterfoil_core::archive::Horizons;
use counterfoil_core::codec::{Decode, DecodeError, Encode, Input, Output};
use counterfoil_core::types::{LogIndex, Sequence, Term};

/// The flags in a checkpoint's first byte. The horizons are stored only if they are not zero, which requires feature
/// level 3. An earlier release, which cannot decode horizons, can therefore read the checkpoints of any cluster whose
/// feature level it supports.
const HAS_POSITION: u8 = 1;
const HAS_HORIZONS: u8 = 2;

/// The log position that a state has reached, with the digest and record count that its content must match.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Checkpoint {
    /// The last log entry applied; `None` before the first.
    pub position: Option<Position>,
    /// The last membership applied, with the entry that set it. The bytes are opaque to the store.
    pub membership: Option<(Position, Bytes)>,
    /// The sequence of the last event.
    pub sequence: Sequence,
    /// The digest of all records.
    pub digest: StateDigest,
    /// The number of records.
    pub records: u64,
    /// The ledger's horizons. Applying entries to this state needs the history after them.
    pub horizons: Horizons,
}

impl Checkpoint {
    /// Checks a digest and a record count against this checkpoint.
    ///
    /// # Errors
    /// Returns a description of the mismatch.
    pub fn check(&self, (digest, records): (StateDigest, u64)) -> Result<(), String> {
        if records != self.records {
            return Err(format!("{records} records, expected {}", self.records));
        }
        if digest != self.digest {
            return Err(format!("the state's digest is {digest}, expected {}", self.digest));
        }
        Ok(())
    }
}

fn encode_position<O: Output>(position: Position, out: &mut O) {
    position.term.encode(out);
    position.index.encode(out);
}

fn decode_position<I: Input>(input: &mut I) -> Result<Position, DecodeError> {
    Ok(Position { term: Term::decode(input)?, index: LogIndex::decode(input)? })
}

impl Encode for Checkpoint {
    fn encode<O: Output>(&self, out: &mut O) {
        let has_horizons = self.horizons != Horizons::default();
        (self.position.map_or(0, |_| HAS_POSITION) | if has_horizons { HAS_HORIZONS } else { 0 }).encode(out);
        if let Some(position) = self.position {
            encode_position(position, out);
        }
        self.membership.is_some().encode(out);
        if let Some((position, bytes)) = &self.membership {
            encode_position(*position, out);
            (bytes.len() as u32).encode(out);
            out.put(bytes);
        }
        self.sequence.encode(out);
        self.digest.to_u128().encode(out);
        self.records.encode(out);
        if has_horizons {
            self.horizons.encode(out);
        }
    }
}

impl Decode for Checkpoint {
    const BYTES_MIN: usize = 2 * bool::BYTES_MIN + Sequence::BYTES_MIN + u128::BYTES_MIN + u64::BYTES_MIN;

    fn decode<I: Input>(input: &mut I) -> Result<Self, DecodeError> {
        let flags = u8::decode(input)?;
        if flags & !(HAS_POSITION | HAS_HORIZONS) != 0 {
            return Err(DecodeError::UnknownTag("Checkpoint", flags));
        }
        let position = if flags & HAS_POSITION != 0 { Some(decode_position(input)?) } else { None };
        let membership = if bool::decode(input)? {
            let set_by = decode_position(input)?;
            let len = u32::decode(input)? as usize;
            Some((set_by, Bytes::copy_from_slice(input.take(len, "membership")?)))
        } else {
            None
        };
        Ok(Self {
            position,
            membership,
            sequence: Sequence::decode(input)?,
            digest: StateDigest::from_u128(u128::decode(input)?),
            records: u64::decode(input)?,
            horizons: if flags & HAS_HORIZONS != 0 { Horizons::decode(input)? } else { Horizons::default() },
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checkpoint_reads_back() {
        let position = |term, index| Position { term: Term(term), index: LogIndex(index) };
        let full = Checkpoint {
            position: Some(position(3, 99)),
            membership: Some((position(1, 0), Bytes::from_static(b"one, two, three"))),
            sequence: Sequence(1_234),
            digest: StateDigest::from_u128(u128::MAX / 3),
            records: 17,
            horizons: Horizons::default(),
        };
        let archived = Checkpoint { horizons: Horizons { records: Sequence(900), keys: Sequence(0) }, ..full.clone() };
        assert_eq!(full.to_bytes()[0], 1, "the encoding without horizons is that of earlier releases");
        for checkpoint in [full, archived, Checkpoint::default()] {
            let bytes = checkpoint.to_bytes();
            assert_eq!(Checkpoint::from_bytes(&bytes), Ok(checkpoint));
            for cut in 0..bytes.len() {
                assert!(Checkpoint::from_bytes(&bytes[..cut]).is_err(), "truncated at {cut}");
            }
        }
    }
}
