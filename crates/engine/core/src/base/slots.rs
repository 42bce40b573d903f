//! In-memory containers for records: append-only keyed tables, slabs that reuse their slots, and linked lists over the
//! slots of either.

use std::ops::{Index as IndexOp, IndexMut as IndexMutOp};

use crate::prefetch::prefetch_at;
use crate::table::{Hash, HashSeed, Index, Key, NO_SLOT, Slot};

/// A table that reaches this size reserves [`RESERVE_BYTES`] of address space, so that it is never reallocated again.
const LARGE_BYTES: usize = 1 << 20;
/// The address space to reserve for a large table, which is more than any table needs. Reserved address space uses no
/// memory until it is touched.
const RESERVE_BYTES: usize = 1 << 36;

/// Appends a row. A large table reserves address space up front, because all commands would wait while a reallocation
/// copied the rows. If the address space cannot be reserved, the table grows normally.
fn push<T>(rows: &mut Vec<T>, row: T) {
    if rows.len() == rows.capacity() && size_of_val(rows.as_slice()) >= LARGE_BYTES {
        let _ = rows.try_reserve_exact(RESERVE_BYTES / size_of::<T>());
    }
    rows.push(row);
}

/// A record that is looked up by a key.
pub trait Keyed {
    /// The key.
    type Key: Key;

    /// Returns the record's key.
    fn key(&self) -> Self::Key;
}

/// Records in the order of creation, with an index by key.
#[derive(Debug)]
pub struct KeyedTable<T: Keyed> {
    rows: Vec<T>,
    index: Index,
}

impl<T: Keyed> KeyedTable<T> {
    /// Creates an empty table.
    pub fn new(seed: HashSeed) -> Self {
        Self { rows: Vec::new(), index: Index::new(seed) }
    }

    /// Sizes the index of an empty table for this many records.
    pub fn reserve(&mut self, records: usize) {
        assert!(self.rows.is_empty(), "only an empty index is replaced");
        self.index = Index::with_capacity(self.seed(), records);
    }

    /// Returns the hash seed.
    pub fn seed(&self) -> HashSeed {
        self.index.seed()
    }

    /// Returns the slot of the record with this key.
    #[inline]
    pub fn slot(&self, key: T::Key) -> Option<Slot> {
        self.index.find(key, |slot| self[slot].key() == key)
    }

    /// Prefetches the index bucket for this key, and returns the hash to pass to [`Self::guess`].
    #[inline]
    pub fn prefetch(&self, key: T::Key) -> Hash {
        self.index.prefetch(key)
    }

    /// Returns the likely slot for a key's hash, and prefetches the record.
    #[inline]
    pub fn guess(&self, hash: Hash) -> Option<Slot> {
        self.index.guess(hash).inspect(|slot| self.prefetch_slot(*slot))
    }

    /// Prefetches the record in this slot.
    #[inline]
    pub fn prefetch_slot(&self, slot: Slot) {
        prefetch_at(&self.rows, slot as usize);
    }

    /// Returns the record with this key.
    pub fn find(&self, key: T::Key) -> Option<&T> {
        self.slot(key).map(|slot| &self[slot])
    }

    /// Returns the requested id of a new row or, if that is 0, an unused one. Assigned ids are far above those that
    /// people choose, and fit in a signed 32-bit column.
    pub fn id_or_unused(&self, requested: u32, key: fn(u32) -> T::Key) -> T::Key {
        const ASSIGNED_FROM: u32 = 1_000_000_001;
        if requested != 0 {
            return key(requested);
        }
        let unused = (ASSIGNED_FROM + self.len()..).find(|id| self.slot(key(*id)).is_none());
        key(unused.expect("a table has fewer rows than there are ids"))
    }

    /// Returns the record in this slot.
    pub fn get(&self, slot: Slot) -> Option<&T> {
        self.rows.get(slot as usize)
    }

    /// Adds a record whose key is new.
    pub fn push(&mut self, row: T) -> Slot {
        let slot = self.len();
        self.index.insert(row.key(), slot);
        push(&mut self.rows, row);
        slot
    }

    /// Removes and returns the last record.
    pub fn pop(&mut self) -> Option<T> {
        let row = self.rows.pop()?;
        self.index.remove(row.key(), self.len());
        Some(row)
    }

    /// Returns the number of records.
    pub fn len(&self) -> Slot {
        self.rows.len() as Slot
    }

    /// Returns all records, in creation order.
    pub fn iter(&self) -> std::slice::Iter<'_, T> {
        self.rows.iter()
    }
}

impl<T: Keyed> IndexOp<Slot> for KeyedTable<T> {
    type Output = T;

    fn index(&self, slot: Slot) -> &T {
        &self.rows[slot as usize]
    }
}

impl<T: Keyed> IndexMutOp<Slot> for KeyedTable<T> {
    fn index_mut(&mut self, slot: Slot) -> &mut T {
        &mut self.rows[slot as usize]
    }
}

/// A table whose records can be removed. The most recently freed slot is reused first.
#[derive(Debug)]
pub struct Slab<T> {
    rows: Vec<Option<T>>,
    free: Vec<Slot>,
}

impl<T> Default for Slab<T> {
    fn default() -> Self {
        Self { rows: Vec::new(), free: Vec::new() }
    }
}

impl<T> Slab<T> {
    /// Creates a slab with these records in these slots. The slots must be distinct.
    pub fn with_rows(rows: impl Iterator<Item = (Slot, T)>) -> Self {
        let mut slab = Self::default();
        rows.for_each(|(slot, row)| slab.restore(slot, row));
        slab.find_free_slots();
        slab
    }

    /// Puts a stored record in its slot. Call [`Self::find_free_slots`] after the last one.
    pub fn restore(&mut self, slot: Slot, row: T) {
        while slot as usize >= self.rows.len() {
            push(&mut self.rows, None);
        }
        self.rows[slot as usize] = Some(row);
    }

    /// Lists the gaps between the restored records.
    pub fn find_free_slots(&mut self) {
        self.free = (0..self.places()).rev().filter(|&slot| self.get(slot).is_none()).collect();
    }

    /// Returns the record in this slot.
    pub fn get(&self, slot: Slot) -> Option<&T> {
        self.rows.get(slot as usize)?.as_ref()
    }

    /// Prefetches the record in this slot.
    #[inline]
    pub fn prefetch(&self, slot: Slot) {
        prefetch_at(&self.rows, slot as usize);
    }

    /// Adds a record.
    pub fn insert(&mut self, row: T) -> Slot {
        if let Some(slot) = self.free.pop() {
            self.rows[slot as usize] = Some(row);
            return slot;
        }
        push(&mut self.rows, Some(row));
        (self.rows.len() - 1) as Slot
    }

    /// Removes and returns a record.
    pub fn remove(&mut self, slot: Slot) -> T {
        let row = self.rows[slot as usize].take().expect("the slot to remove is occupied");
        self.free.push(slot);
        row
    }

    /// Undoes the most recent [`Self::remove`] that has not been undone yet.
    pub fn put_back(&mut self, slot: Slot, row: T) {
        let last = self.free.pop();
        assert_eq!(last, Some(slot), "removals are undone in reverse order");
        self.rows[slot as usize] = Some(row);
    }

    /// Returns the number of records.
    pub fn len(&self) -> usize {
        self.rows.len() - self.free.len()
    }

    /// Returns the number of slots, both occupied and free.
    pub fn places(&self) -> Slot {
        self.rows.len() as Slot
    }

    /// Returns all records with their slots.
    pub fn iter(&self) -> impl Iterator<Item = (Slot, &T)> {
        (0..).zip(&self.rows).filter_map(|(slot, row)| row.as_ref().map(|row| (slot, row)))
    }
}

impl<T> IndexOp<Slot> for Slab<T> {
    type Output = T;

    fn index(&self, slot: Slot) -> &T {
        self.rows[slot as usize].as_ref().expect("a referenced slot is occupied")
    }
}

impl<T> IndexMutOp<Slot> for Slab<T> {
    fn index_mut(&mut self, slot: Slot) -> &mut T {
        self.rows[slot as usize].as_mut().expect("a referenced slot is occupied")
    }
}

/// A record's previous and next slots in one list, which give its current or former position.
#[derive(Debug, Clone, Copy)]
#[repr(align(8))]
pub struct Neighbours {
    prev: Slot,
    next: Slot,
}

impl Neighbours {
    const NONE: Self = Self { prev: NO_SLOT, next: NO_SLOT };
}

/// The previous and next links of one table's records in the lists tagged `LIST`. The links are stored in a compact
/// array, apart from the records. Inserting or removing a record updates its neighbours' links, and the neighbours'
/// records are scattered in memory, so links inside the records would cause more cache misses.
#[derive(Debug, Default)]
pub struct Links<const LIST: u8> {
    /// Indexed by slot.
    neighbours: Vec<Neighbours>,
}

impl<const LIST: u8> Links<LIST> {
    /// Prefetches the record's links.
    #[inline]
    pub fn prefetch(&self, slot: Slot) {
        prefetch_at(&self.neighbours, slot as usize);
    }

    /// Prefetches the links of the record's neighbours, which change when the record is removed.
    #[inline]
    pub fn prefetch_neighbours(&self, slot: Slot) {
        if let Some(&Neighbours { prev, next }) = self.neighbours.get(slot as usize) {
            self.prefetch(prev);
            self.prefetch(next);
        }
    }

    fn at(&self, slot: Slot) -> Neighbours {
        self.neighbours[slot as usize]
    }

    fn at_mut(&mut self, slot: Slot) -> &mut Neighbours {
        &mut self.neighbours[slot as usize]
    }

    fn set(&mut self, slot: Slot, neighbours: Neighbours) {
        let row_index = slot as usize;
        while row_index >= self.neighbours.len() {
            push(&mut self.neighbours, Neighbours::NONE);
        }
        self.neighbours[row_index] = neighbours;
    }
}

/// A doubly linked list of records, stored in the table's [`Links`]. Removal takes constant time.
#[derive(Debug, Clone, Copy)]
pub struct List<const LIST: u8> {
    head: Slot,
    tail: Slot,
    len: u32,
}

impl<const LIST: u8> Default for List<LIST> {
    fn default() -> Self {
        Self { head: NO_SLOT, tail: NO_SLOT, len: 0 }
    }
}

impl<const LIST: u8> List<LIST> {
    /// Returns the first record's slot.
    pub fn head(&self) -> Option<Slot> {
        (self.head != NO_SLOT).then_some(self.head)
    }

    /// Prefetches the tail's links, which change when a record is appended.
    #[inline]
    pub fn prefetch_tail(&self, links: &Links<LIST>) {
        links.prefetch(self.tail);
    }

    /// Returns the number of records in the list.
    pub fn len(&self) -> u32 {
        self.len
    }

    /// Appends a record.
    pub fn push_back(&mut self, links: &mut Links<LIST>, slot: Slot) {
        self.put_back(links, slot, Neighbours { prev: self.tail, next: NO_SLOT });
    }

    /// Removes a record and returns its former neighbours.
    pub fn remove(&mut self, links: &mut Links<LIST>, slot: Slot) -> Neighbours {
        let position @ Neighbours { prev, next } = links.at(slot);
        match prev {
            NO_SLOT => self.head = next,
            prev => links.at_mut(prev).next = next,
        }
        match next {
            NO_SLOT => self.tail = prev,
            next => links.at_mut(next).prev = prev,
        }
        self.len -= 1;
        position
    }

    /// Undoes the most recent [`Self::remove`] that has not been undone yet.
    pub fn put_back(&mut self, links: &mut Links<LIST>, slot: Slot, position: Neighbours) {
        links.set(slot, position);
        let Neighbours { prev, next } = position;
        match prev {
            NO_SLOT => self.head = slot,
            prev => links.at_mut(prev).next = slot,
        }
        match next {
            NO_SLOT => self.tail = slot,
            next => links.at_mut(next).prev = slot,
        }
        self.len += 1;
    }

    /// Returns the slots in list order.
    pub fn iter(self, links: &Links<LIST>) -> impl Iterator<Item = Slot> + '_ {
        std::iter::successors(self.head(), |&slot| Some(links.at(slot).next).filter(|&next| next != NO_SLOT))
    }

    /// Returns the slots in reverse order.
    pub fn iter_back(self, links: &Links<LIST>) -> impl Iterator<Item = Slot> + '_ {
        let tail = (self.tail != NO_SLOT).then_some(self.tail);
        std::iter::successors(tail, |&slot| Some(links.at(slot).prev).filter(|&prev| prev != NO_SLOT))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn numbers(list: List<0>, links: &Links<0>, rows: &Slab<u32>) -> Vec<u32> {
        list.iter(links).map(|slot| rows[slot]).collect()
    }

    #[test]
    fn list_order_survives_remove_and_undo() {
        let (mut rows, mut links) = (Slab::default(), Links::default());
        let mut list = List::<0>::default();
        let slots: Vec<Slot> = (0..5).map(|number| rows.insert(number)).collect();
        for &slot in &slots {
            list.push_back(&mut links, slot);
        }
        let mut removed = Vec::new();
        for row_index in [2, 0, 4, 1] {
            let position = list.remove(&mut links, slots[row_index]);
            removed.push((slots[row_index], position, rows.remove(slots[row_index])));
        }
        assert_eq!(numbers(list, &links, &rows), [3]);
        let in_a_freed_slot = rows.insert(9);
        list.push_back(&mut links, in_a_freed_slot);
        assert_eq!(numbers(list, &links, &rows), [3, 9]);
        list.remove(&mut links, in_a_freed_slot);
        rows.remove(in_a_freed_slot);
        for (slot, position, row) in removed.into_iter().rev() {
            rows.put_back(slot, row);
            list.put_back(&mut links, slot, position);
        }
        assert_eq!(numbers(list, &links, &rows), [0, 1, 2, 3, 4]);
        let back: Vec<u32> = list.iter_back(&links).map(|slot| rows[slot]).collect();
        assert_eq!(back, [4, 3, 2, 1, 0]);
        assert_eq!((list.len(), rows.len()), (5, 5));
    }

    #[test]
    fn slab_reuses_freed_slots() {
        let mut slab = Slab::default();
        let first = slab.insert('a');
        slab.insert('b');
        assert_eq!(slab.remove(first), 'a');
        assert_eq!(slab.get(first), None);
        assert_eq!(slab.insert('c'), first);
        assert_eq!(slab.iter().collect::<Vec<_>>(), [(0, &'c'), (1, &'b')]);
    }

    #[test]
    fn a_rebuilt_slab_fills_its_gaps_first() {
        let mut slab = Slab::with_rows([(3, 'd'), (1, 'b')].into_iter());
        assert_eq!(slab.len(), 2);
        assert_eq!([slab.insert('x'), slab.insert('y'), slab.insert('z')], [0, 2, 4]);
    }
}
