//! Sorts a memtable's rows by grouping them, with few comparisons.
//!
//! Keys are long, but those of one kind usually differ in a few bytes, such as the low bytes of an account's id. The rows
//! are grouped by kind, and then radix-sorted by the first [`DIGITS_MAX`] bytes in which that kind's keys differ. Keys
//! are compared only if they are equal in those bytes and can differ in others.

/// The number of key bytes that fit in a [`Rank`].
const DIGITS_MAX: usize = 4;

/// Below this number of rows, a comparison sort is cheaper than counting.
const RADIX_ROWS_MIN: usize = 256;

/// The digits of a row's key in the upper half, and the row's number in the lower half.
type Rank = u64;

const ROW_BITS: u32 = u32::BITS;

/// Returns the byte at an offset in big-endian words.
#[inline]
fn byte_at<const WORDS: usize>(key: &[u64; WORDS], offset: usize) -> u8 {
    (key[offset / 8] >> (56 - offset % 8 * 8)) as u8
}

/// The rows whose keys start with the same byte.
#[derive(Debug, Clone)]
struct Kind<const WORDS: usize> {
    rows: usize,
    /// The bits that are set in any key, and in all keys.
    any: [u64; WORDS],
    all: [u64; WORDS],
}

impl<const WORDS: usize> Kind<WORDS> {
    const EMPTY: Self = Self { rows: 0, any: [0; WORDS], all: [u64::MAX; WORDS] };

    #[inline]
    fn add(&mut self, key: &[u64; WORDS]) {
        self.rows += 1;
        self.any = std::array::from_fn(|word| self.any[word] | key[word]);
        self.all = std::array::from_fn(|word| self.all[word] & key[word]);
    }

    /// Returns the group of these rows, which starts at `start` in the sorted order.
    fn group(&self, start: usize) -> Group {
        let mut varying = (0..WORDS * 8).filter(|&offset| byte_at(&self.any, offset) != byte_at(&self.all, offset));
        // Byte 0 is the kind, so as a digit it changes nothing.
        let digits = std::array::from_fn(|_| varying.next().unwrap_or(0));
        Group { start, end: start, digits, has_more_digits: varying.next().is_some() }
    }
}

/// The part of the sorted order that holds one kind.
#[derive(Debug)]
struct Group {
    start: usize,
    /// The end of the ranks that were added so far.
    end: usize,
    /// The offsets of the key bytes that make up a rank.
    digits: [usize; DIGITS_MAX],
    has_more_digits: bool,
}

/// Returns the rows in the order of their keys, which are big-endian words whose first byte is the kind. Rows with equal
/// keys keep their order.
///
/// # Panics
/// Panics if there are more than `u32::MAX` rows.
pub(super) fn sorted<T: Copy, const WORDS: usize>(rows: &[T], key_of: impl Fn(&T) -> [u64; WORDS]) -> Vec<T> {
    assert!(u32::try_from(rows.len()).is_ok(), "a memtable is frozen long before its rows overflow");
    let mut groups = groups_of(rows.iter().map(&key_of));
    let mut ranks: Vec<Rank> = vec![0; rows.len()];
    for (key, row) in rows.iter().map(&key_of).zip(0..) {
        let group = &mut groups[usize::from(byte_at(&key, 0))];
        let digits = u32::from_be_bytes(group.digits.map(|offset| byte_at(&key, offset)));
        ranks[group.end] = Rank::from(digits) << ROW_BITS | row;
        group.end += 1;
    }
    let mut scratch = Vec::new();
    for group in &groups {
        sort_ranks(&mut ranks[group.start..group.end], &mut scratch);
    }
    // Another thread wrote the rows, so expect cache misses. Copy the rows in a loop that does nothing else, so
    // that the CPU can overlap the misses.
    let mut sorted: Vec<T> = ranks.iter().map(|rank| rows[*rank as u32 as usize]).collect();
    for group in groups.iter().filter(|group| group.has_more_digits) {
        let mut start = group.start;
        for alike in ranks[group.start..group.end].chunk_by(|one, next| one >> ROW_BITS == next >> ROW_BITS) {
            sorted[start..start + alike.len()].sort_by_key(&key_of);
            start += alike.len();
        }
    }
    sorted
}

/// Returns an empty group for each value of the first byte, with room for these keys.
fn groups_of<const WORDS: usize>(keys: impl Iterator<Item = [u64; WORDS]>) -> Vec<Group> {
    let mut kinds = vec![Kind::EMPTY; 1 << u8::BITS];
    keys.for_each(|key| kinds[usize::from(byte_at(&key, 0))].add(&key));
    let mut start = 0;
    let next_group = |kind: &Kind<WORDS>| {
        let group = kind.group(start);
        start += kind.rows;
        group
    };
    kinds.iter().map(next_group).collect()
}

/// Sorts ranks that are in the order of their rows, with one counting pass for each digit that varies.
fn sort_ranks(ranks: &mut [Rank], scratch: &mut Vec<Rank>) {
    if ranks.len() < RADIX_ROWS_MIN {
        return ranks.sort_unstable();
    }
    // Ids that increase over time need no sorting.
    if ranks.is_sorted() {
        return;
    }
    let varying = ranks.iter().fold(0, |varying, rank| varying | (rank ^ ranks[0]));
    for shift in (ROW_BITS..Rank::BITS).step_by(8).filter(|shift| (varying >> shift) as u8 != 0) {
        let digit = |rank: Rank| usize::from((rank >> shift) as u8);
        let mut next = [0_usize; 1 << u8::BITS];
        ranks.iter().for_each(|rank| next[digit(*rank)] += 1);
        let mut start = 0;
        for count in &mut next {
            start += std::mem::replace(count, start);
        }
        scratch.clear();
        scratch.extend_from_slice(ranks);
        for &rank in scratch.iter() {
            ranks[next[digit(rank)]] = rank;
            next[digit(rank)] += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_rng::Rng;

    /// Each kind varies in its own random bits, so some have more varying bytes than a rank holds.
    #[test]
    fn rows_are_ordered_as_by_a_stable_sort() {
        let mut rng = Rng::new(1);
        for _ in 0..60 {
            let mut mask = || (0..rng.below(5)).fold(0, |mask, _| mask | 3_u64 << rng.below(55));
            let masks = [0, 11, 255].map(|kind: u64| (kind << 56, [mask(), mask() << 8, mask()]));
            let count = *rng.pick(&[0, 1, 300, 3_000]);
            let row = |number| {
                let (kind, masks) = *rng.pick(&masks);
                let [first, second, third] = masks.map(|mask| rng.below(u64::MAX) & mask);
                ([kind | first, second, third], number)
            };
            let rows: Vec<([u64; 3], usize)> = (0..count).map(row).collect();
            let mut expected = rows.clone();
            expected.sort_by_key(|(key, _)| *key);
            assert!(sorted(&rows, |(key, _)| *key) == expected, "{masks:x?}");
        }
    }
}
