//! A seeded pseudorandom number generator for tests, the simulation and load generators.
//!
//! A seed produces the same sequence on every platform and in every release, which `rand` does not promise for its
//! small generators. Do not use it for secrets.

const GOLDEN_RATIO: u64 = 0x9e37_79b9_7f4a_7c15;

/// A generator.
#[derive(Debug, Clone)]
pub struct Rng(State);

#[derive(Debug, Clone)]
enum State {
    SplitMix(u64),
    Xorshift(u64),
}

impl Rng {
    /// Creates a SplitMix64 generator (Steele, Lea and Flood, "Fast splittable pseudorandom number generators", 2014).
    #[must_use]
    pub const fn new(seed: u64) -> Self {
        Self(State::SplitMix(seed))
    }

    /// Creates an xorshift64* generator (Vigna, "An experimental exploration of Marsaglia's xorshift generators").
    ///
    /// `bench`, `chaos` and `replay` were released with this sequence. They must keep it, because their command ids are
    /// derived from the seed. With another sequence, a rerun would send different commands under ids that are already
    /// used, and the ledger would reject them.
    #[must_use]
    pub const fn xorshift(seed: u64) -> Self {
        // A state of zero would produce only zeros.
        Self(State::Xorshift(if seed == 0 { GOLDEN_RATIO } else { seed }))
    }

    /// Returns the next 64 bits.
    #[allow(clippy::should_implement_trait)]
    pub fn next(&mut self) -> u64 {
        match &mut self.0 {
            State::SplitMix(state) => {
                *state = state.wrapping_add(GOLDEN_RATIO);
                let z = (*state ^ (*state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
                let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
                z ^ (z >> 31)
            }
            State::Xorshift(state) => {
                *state ^= *state >> 12;
                *state ^= *state << 25;
                *state ^= *state >> 27;
                state.wrapping_mul(0x2545_f491_4f6c_dd1d)
            }
        }
    }

    /// Returns a number in `0..bound`. Panics if `bound` is zero.
    pub fn below(&mut self, bound: u64) -> u64 {
        self.next() % bound
    }

    /// Returns a number in `low..=high`.
    pub fn between(&mut self, low: u64, high: u64) -> u64 {
        low + self.below(high - low + 1)
    }

    /// Returns true with a probability of `percent` %.
    pub fn chance(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// Returns one of `items`. Panics if `items` is empty.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len() as u64) as usize]
    }

    /// Returns 128 bits that are not all zero, for use as a command id.
    pub fn nonzero_u128(&mut self) -> u128 {
        (u128::from(self.next()) << 64 | u128::from(self.next())).max(1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Recorded simulation seeds depend on this sequence.
    #[test]
    fn seed_zero_produces_the_splitmix64_reference_sequence() {
        let mut rng = Rng::new(0);
        assert_eq!([rng.next(), rng.next()], [0xe220_a839_7b1d_cdaf, 0x6e78_9e6a_a1b9_65f4]);
    }

    #[test]
    fn xorshift_produces_the_released_sequence() {
        assert_eq!(Rng::xorshift(1).next(), 5_180_492_295_206_395_165);
    }
}
