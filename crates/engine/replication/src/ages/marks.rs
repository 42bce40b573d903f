//! Lower bounds for the ages of events, in bounded space.

use counterfoil_core::codec::{Decode as _, Encode as _, record};
use counterfoil_core::digest::hash64;
use counterfoil_core::types::Sequence;

/// A mark is dropped if that understates no age by more than one part in this many. Ten years then require about
/// 1,000 marks.
const PRECISION: u64 = 32;

/// The first bytes of the file. The last one is the format version.
const MAGIC: &[u8; 8] = b"CFOILAG1";

record! {
    /// The fact that every event up to `sequence` is at least `age_ms` old.
    #[derive(Copy)]
    pub(crate) struct AgeMark {
        pub sequence: Sequence,
        pub age_ms: u64,
    }
}

/// Marks with increasing sequences and decreasing ages.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct AgeMarks(Vec<AgeMark>);

impl AgeMarks {
    pub fn as_slice(&self) -> &[AgeMark] {
        &self.0
    }

    /// Returns a lower bound for the age of an event.
    pub fn age_ms(&self, event: Sequence) -> u64 {
        self.0.get(self.0.partition_point(|mark| mark.sequence < event)).map_or(0, |mark| mark.age_ms)
    }

    pub fn advance(&mut self, elapsed_ms: u64) {
        self.0.iter_mut().for_each(|mark| mark.age_ms = mark.age_ms.saturating_add(elapsed_ms));
    }

    /// Adds marks in any order. Each is a true bound, so the best bound for each event is true too.
    pub fn merge(&mut self, marks: impl IntoIterator<Item = AgeMark>) {
        let mut all = std::mem::take(&mut self.0);
        all.extend(marks);
        all.sort_by_key(|mark| std::cmp::Reverse((mark.age_ms, mark.sequence)));
        for mark in all {
            match self.0[..] {
                [.., last] if mark.sequence <= last.sequence => continue,
                [.., older, _] if older.age_ms - mark.age_ms <= mark.age_ms / PRECISION => _ = self.0.pop(),
                _ => {}
            }
            self.0.push(mark);
        }
    }

    pub fn encode(&self) -> Vec<u8> {
        let body = [MAGIC.as_slice(), &self.0.to_bytes()].concat();
        [body.as_slice(), &hash64(&body).to_le_bytes()].concat()
    }

    pub fn decode(bytes: &[u8]) -> Option<Vec<AgeMark>> {
        let (body, checksum) = bytes.split_last_chunk()?;
        let marks = body.strip_prefix(MAGIC).filter(|_| *checksum == hash64(body).to_le_bytes())?;
        Vec::from_bytes(marks).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mark(sequence: u64, age_ms: u64) -> AgeMark {
        AgeMark { sequence: Sequence(sequence), age_ms }
    }

    #[test]
    fn ages_are_never_overstated_and_the_marks_stay_few() {
        const STEPS: u64 = 5_000;
        let mut marks = AgeMarks::default();
        for event in 1..=STEPS {
            marks.advance(1_000);
            marks.merge([mark(event, 0)]);
        }
        assert!(marks.as_slice().len() < 400, "{}", marks.as_slice().len());
        for event in 1..=STEPS {
            let age = (STEPS - event) * 1_000;
            assert!((age - age / PRECISION..=age).contains(&marks.age_ms(Sequence(event))), "event {event}");
        }
    }

    #[test]
    fn the_marks_of_another_node_improve_the_bounds() {
        let mut marks = AgeMarks::default();
        marks.merge([mark(20, 100), mark(30, 50)]);
        marks.merge([mark(25, 10), mark(10, 900), mark(20, 200)]);
        assert_eq!([10, 11, 25, 31].map(|event| marks.age_ms(Sequence(event))), [900, 200, 50, 0]);
    }

    #[test]
    fn a_damaged_file_proves_no_age() {
        let marks = AgeMarks(vec![mark(1, 2)]);
        let bytes = marks.encode();
        assert_eq!(AgeMarks::decode(&bytes), Some(marks.0));
        for at in 0..bytes.len() {
            let mut flipped = bytes.clone();
            flipped[at] ^= 0x40;
            assert_eq!((AgeMarks::decode(&flipped), AgeMarks::decode(&bytes[..at])), (None, None));
        }
    }
}
