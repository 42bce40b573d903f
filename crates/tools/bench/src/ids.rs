//! Generates time-ordered command ids.

use std::time::{SystemTime, UNIX_EPOCH};

use counterfoil_core::types::CommandId;
use counterfoil_rng::Rng;

/// The number of random bits after the timestamp.
const RANDOM_BITS: u32 = 80;

/// A generator of ids laid out like ULID and UUID version 7 (RFC 9562): milliseconds, then random bits. A node can tell
/// immediately that an id above all known ids is unused, and the random bits prevent collisions between clients.
#[derive(Debug)]
pub struct Ids {
    last: u128,
}

impl Ids {
    /// Creates a generator.
    pub const fn fresh() -> Self {
        Self { last: 0 }
    }

    /// Returns the next id. Ids increase even if the clock goes backwards.
    pub fn next(&mut self, random: &mut Rng) -> CommandId {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_millis());
        if now > self.last >> RANDOM_BITS {
            self.last = now << RANDOM_BITS | random.nonzero_u128() >> (u128::BITS - RANDOM_BITS);
        } else {
            // Within one millisecond, count up from the first random value.
            self.last += 1;
        }
        CommandId(self.last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_increase_and_two_generators_do_not_collide() {
        let (mut random, mut other) = (Rng::new(1), Rng::new(2));
        let (mut ids, mut others) = (Ids::fresh(), Ids::fresh());
        let mine: Vec<CommandId> = (0..10_000).map(|_| ids.next(&mut random)).collect();
        assert!(mine.is_sorted_by(|one, next| one < next));
        assert!((0..10_000).map(|_| others.next(&mut other)).all(|id| mine.binary_search(&id).is_err()));
    }
}
