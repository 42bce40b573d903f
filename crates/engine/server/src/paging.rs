//! Pagination: page size, cursor and direction.
//!
//! A page token holds the position at which the previous page ended and a digest of its query, so a token for another
//! list, filter or direction is refused. Tokens are opaque to clients.

use std::fmt::Write as _;
use std::ops::Bound;

use crate::errors::ApiError;
use crate::limits::{ITEM_PAGE_BYTES, PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX, SCAN_ITEMS_MAX, SCAN_ORDERS_MAX};
use counterfoil_core::digest::hash64;
use counterfoil_core::production::ItemCursor;
use counterfoil_core::types::Sequence;
use counterfoil_proto::convert::{Invalid, Reason, request};
use counterfoil_proto::v1 as pb;

/// The end of a page: the key of its last item, and that item's position among items with the same key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Cursor {
    /// An id or a sequence.
    pub key: u64,
    /// The number of items with this key that were already returned.
    pub offset: u32,
}

/// A validated page request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PageQuery {
    /// The maximum number of items.
    pub size: usize,
    /// Whether to list the newest items first.
    pub descending: bool,
    /// The end of the previous page.
    pub after: Option<Cursor>,
    /// A digest of the list's name, filters and direction.
    query: u32,
}

/// The size of a token in bytes, before hexadecimal encoding.
const TOKEN_BYTES: usize = 16;

/// Separates the pinned sequence from the rest of a page token.
const PIN_SEPARATOR: char = '.';

/// Adds the sequence of a list's first page to the token of its next page.
pub(super) fn pin(token: String, pinned: Sequence) -> String {
    if token.is_empty() { token } else { format!("{token}{PIN_SEPARATOR}{pinned}") }
}

/// Splits a page request into the one that it wraps, and the pinned sequence.
pub(super) fn unpin(wire: Option<&pb::Page>) -> Result<(pb::Page, Option<Sequence>), Invalid> {
    let page = wire.cloned().unwrap_or_default();
    let Some((token, pinned)) = page.token.split_once(PIN_SEPARATOR) else { return Ok((page, None)) };
    let pinned =
        pinned.parse().map_err(|_| Invalid::new("page.token", Reason::Malformed, "is not a valid page token"))?;
    Ok((pb::Page { token: token.to_owned(), ..page }, Some(Sequence(pinned))))
}

impl PageQuery {
    /// Validates a page request. `list` and `filters` identify the query that the token must belong to.
    ///
    /// # Errors
    /// Returns [`Invalid`] if the size is too large, or if the token is malformed or belongs to another query.
    pub fn of(wire: Option<&pb::Page>, list: &str, filters: &[u64]) -> Result<Self, Invalid> {
        let page = wire.cloned().unwrap_or_default();
        let size = request::size(page.size, "page.size", PAGE_SIZE_DEFAULT, PAGE_SIZE_MAX)?;
        let mut query = list.as_bytes().to_vec();
        filters.iter().for_each(|filter| query.extend_from_slice(&filter.to_le_bytes()));
        query.push(u8::from(page.descending));
        let query = hash64(&query) as u32;
        let after = if page.token.is_empty() { None } else { Some(read_token(&page.token, query)?) };
        Ok(Self { size, descending: page.descending, after, query })
    }

    /// Returns a request for the first page of a list, with the maximum size.
    #[must_use]
    pub fn largest(list: &str) -> Self {
        Self { size: PAGE_SIZE_MAX, descending: false, after: None, query: hash64(list.as_bytes()) as u32 }
    }

    /// Returns the same request with another size, for queries that scan more items than they return.
    #[must_use]
    pub const fn sized(self, size: usize) -> Self {
        Self { size, ..self }
    }

    /// Returns the token for a page that ended at `end`.
    #[must_use]
    pub fn token(&self, end: Cursor) -> String {
        let mut text = String::with_capacity(2 * TOKEN_BYTES);
        // Writing to a string cannot fail.
        let _ = write!(text, "{:016x}{:08x}{:08x}", end.key, end.offset, self.query);
        text
    }

    /// Truncates `items`, which may hold more than a page, to the page size. Returns the next page's token, or an empty
    /// string if nothing was removed.
    pub fn cut<T>(&self, items: &mut Vec<T>, cursor: impl Fn(&T) -> Cursor) -> String {
        if items.len() <= self.size {
            return String::new();
        }
        items.truncate(self.size);
        items.last().map(|last| self.token(cursor(last))).unwrap_or_default()
    }

    /// Like [`Self::cut`], for the items of a scan. If they all fit, the next page starts after `scan_end`, and there
    /// is none if that is `None`.
    pub fn finish<T>(&self, mut items: Vec<(Cursor, T)>, scan_end: Option<Cursor>) -> (Vec<T>, String) {
        let cut = self.cut(&mut items, |(at, _)| *at);
        let token = scan_end.filter(|_| cut.is_empty()).map_or(cut, |end| self.token(end));
        (items.into_iter().map(|(_, item)| item).collect(), token)
    }

    /// Fills a page with items that may be large. It ends at the page size, or once it holds [`ITEM_PAGE_BYTES`]. If
    /// all items fit, the next page starts after `scan_end`, and there is none if that is `None`.
    pub fn fill<T: prost::Message>(
        &self,
        items: impl Iterator<Item = (Cursor, T)>,
        scan_end: Option<Cursor>,
    ) -> (Vec<T>, String) {
        let (mut listed, mut bytes, mut end) = (Vec::new(), 0, None);
        for (at, item) in items {
            if let Some(end) = end.filter(|_| listed.len() >= self.size || bytes >= ITEM_PAGE_BYTES) {
                return (listed, self.token(end));
            }
            bytes += item.encoded_len();
            listed.push(item);
            end = Some(at);
        }
        (listed, scan_end.map(|end| self.token(end)).unwrap_or_default())
    }

    /// Returns the end of the previous page, for a list whose keys are sequences up to `last`. Clients can forge a
    /// token with any key, and even a genuine key can be after `last` on a lagging node.
    ///
    /// # Errors
    /// Returns [`ApiError::SequenceOutOfRange`] if the key is after `last`.
    pub fn after_within(&self, last: Sequence) -> Result<Option<Cursor>, ApiError> {
        match self.after {
            Some(after) if after.key > last.0 => {
                Err(ApiError::SequenceOutOfRange { field: "page.token", requested: Sequence(after.key), last })
            }
            after => Ok(after),
        }
    }

    /// Returns a page of items from the live state, by id. One read scans a bounded number of items, so the page may be
    /// short. `from` yields the items after an id, in the page's direction.
    ///
    /// # Errors
    /// Returns [`ApiError::SequenceOutOfRange`] if the previous page ended after `last`.
    pub fn scan_by_id<T, I: Iterator<Item = T>>(
        &self,
        last: Sequence,
        from: impl FnOnce(Bound<u64>) -> I,
        id: impl Fn(&T) -> u64,
        shows: impl Fn(&T) -> bool,
    ) -> Result<(Vec<T>, String), ApiError> {
        let after = self.after_within(last)?.map_or(Bound::Unbounded, |after| Bound::Excluded(after.key));
        let (mut scanned, mut end) = (0, None);
        let candidates = from(after).take(SCAN_ORDERS_MAX).inspect(|item| {
            scanned += 1;
            end = (scanned == SCAN_ORDERS_MAX).then(|| id(item));
        });
        let mut listed: Vec<T> = candidates.filter(shows).take(self.size + 1).collect();
        let token = self.cut(&mut listed, |item| Cursor::at(id(item)));
        let token = if token.is_empty() { end.map(|id| self.token(Cursor::at(id))).unwrap_or_default() } else { token };
        Ok((listed, token))
    }

    /// Returns the items after an id, in the page's direction. `within` returns those in an id range, in ascending order.
    pub fn in_direction<'a, I: DoubleEndedIterator + 'a>(
        &self,
        after: Bound<u64>,
        within: impl FnOnce((Bound<u64>, Bound<u64>)) -> I,
    ) -> Box<dyn Iterator<Item = I::Item> + 'a> {
        if self.descending {
            Box::new(within((Bound::Unbounded, after)).rev())
        } else {
            Box::new(within((after, Bound::Unbounded)))
        }
    }

    /// Returns where the page starts in the list of all items.
    #[must_use]
    pub fn item_cursor(&self) -> ItemCursor {
        ItemCursor { after: self.after.map(|after| after.key), descending: self.descending }
    }

    /// Like [`Self::filtered_slice`], with the same tokens, but scans only the candidates from [`Self::item_cursor`] on.
    /// Each comes with its index in the whole list.
    pub fn filtered_candidates<T>(
        &self,
        candidates: impl Iterator<Item = (usize, T)>,
        shows: impl Fn(&T) -> bool,
    ) -> (Vec<(usize, T)>, String) {
        let mut listed = Vec::new();
        for (scanned, (index, item)) in candidates.enumerate() {
            if scanned == SCAN_ITEMS_MAX {
                return (listed, self.token_before(index));
            }
            if shows(&item) {
                listed.push((index, item));
            }
            if listed.len() > self.size {
                break;
            }
        }
        let token = self.cut(&mut listed, |(index, _)| Cursor::at(*index as u64 + 1));
        (listed, token)
    }

    /// Returns a page of a list sorted by cursor. Items may have been removed since the previous page.
    pub fn pick<T>(&self, all: impl Iterator<Item = (Cursor, T)>) -> (Vec<T>, String) {
        self.finish(self.following(all, self.after.as_ref()), None)
    }

    /// Returns a page and one more of the items that follow a key in the page's direction. `all` is sorted by key.
    pub fn following<K: Ord, T>(&self, all: impl Iterator<Item = (K, T)>, after: Option<&K>) -> Vec<(K, T)> {
        let follows = |at: &K| after.is_none_or(|after| if self.descending { at < after } else { at > after });
        let wanted = if self.descending { usize::MAX } else { self.size + 1 };
        let mut listed: Vec<_> = all.filter(|(at, _)| follows(at)).take(wanted).collect();
        if self.descending {
            listed.reverse();
        }
        listed.truncate(self.size + 1);
        listed
    }

    /// Returns a filtered page of an append-only in-memory list. One read scans a bounded number of items, so the page
    /// may be short.
    pub fn filtered_slice<T>(
        &self,
        all: impl DoubleEndedIterator<Item = T> + ExactSizeIterator,
        shows: impl Fn(&T) -> bool,
    ) -> (Vec<T>, String) {
        let count = all.len();
        // The key is the 1-based position of the last item scanned.
        let key = self.after.map(|after| usize::try_from(after.key).unwrap_or(usize::MAX));
        let scanned = match key {
            None => 0,
            Some(key) if self.descending => (count + 1).saturating_sub(key).min(count),
            Some(key) => key.min(count),
        };
        let cursor = |scanned: usize| Cursor::at(if self.descending { count + 1 - scanned } else { scanned } as u64);
        let in_order: Box<dyn Iterator<Item = T>> = if self.descending { Box::new(all.rev()) } else { Box::new(all) };
        let (mut listed, mut end) = (Vec::new(), scanned);
        for item in in_order.skip(scanned).take(SCAN_ITEMS_MAX) {
            end += 1;
            if shows(&item) {
                listed.push((cursor(end), item));
            }
            if listed.len() > self.size {
                break;
            }
        }
        let mut token = self.cut(&mut listed, |(at, _)| *at);
        if token.is_empty() && end < count {
            token = self.token(cursor(end));
        }
        (listed.into_iter().map(|(_, item)| item).collect(), token)
    }

    /// Returns the token for a page of [`Self::slice`] or [`Self::filtered_slice`] that ends early, before the item at
    /// index `offset` of the whole list.
    #[must_use]
    pub fn token_before(&self, offset: usize) -> String {
        // A key is the 1-based position of the last item returned.
        self.token(Cursor::at(if self.descending { offset + 2 } else { offset } as u64))
    }

    /// Returns a page of an append-only in-memory list.
    pub fn slice<T>(&self, all: impl DoubleEndedIterator<Item = T> + ExactSizeIterator) -> (Vec<T>, String) {
        let count = all.len();
        let listed = self.after.map_or(0, |after| usize::try_from(after.key).unwrap_or(usize::MAX));
        if self.descending {
            // The key is the 1-based position of the last item returned.
            let end = self.after.map_or(count, |_| listed.saturating_sub(1).min(count));
            let start = end.saturating_sub(self.size);
            let token = if start > 0 { self.token(Cursor::at(start as u64 + 1)) } else { String::new() };
            (all.rev().skip(count - end).take(end - start).collect(), token)
        } else {
            let start = listed.min(count);
            let end = start.saturating_add(self.size).min(count);
            let token = if end < count { self.token(Cursor::at(end as u64)) } else { String::new() };
            (all.skip(start).take(end - start).collect(), token)
        }
    }
}

impl Cursor {
    /// Returns the cursor for an item with a unique key.
    #[must_use]
    pub const fn at(key: u64) -> Self {
        Self { key, offset: 0 }
    }
}

fn read_token(text: &str, query: u32) -> Result<Cursor, Invalid> {
    let malformed = || Invalid::new("page.token", Reason::Malformed, "is not a valid page token");
    if text.len() != 2 * TOKEN_BYTES || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return Err(malformed());
    }
    let number = |range: std::ops::Range<usize>| u64::from_str_radix(&text[range], 16).map_err(|_| malformed());
    let cursor = Cursor { key: number(0..16)?, offset: number(16..24)? as u32 };
    if number(24..32)? != u64::from(query) {
        return Err(Invalid::not_allowed("page.token", "belongs to another list, filter or direction"));
    }
    Ok(cursor)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(size: u32, token: &str, descending: bool) -> pb::Page {
        pb::Page { size, token: token.to_owned(), descending }
    }

    #[test]
    fn every_item_is_listed_once_in_both_directions() {
        let all: Vec<u32> = (1..=23).collect();
        for descending in [false, true] {
            let mut state_read = Vec::new();
            let mut token = String::new();
            loop {
                let query = PageQuery::of(Some(&page(5, &token, descending)), "list", &[]).expect("valid page");
                let (mut items, next) = query.slice(all.iter().copied());
                state_read.append(&mut items);
                token = next;
                if token.is_empty() {
                    break;
                }
            }
            let mut expected = all.clone();
            if descending {
                expected.reverse();
            }
            assert_eq!(state_read, expected, "descending {descending}");
        }
    }

    #[test]
    fn one_read_scans_a_bounded_part_of_a_long_list() {
        let all: Vec<usize> = (1..=2 * SCAN_ITEMS_MAX + 5).collect();
        let rare = |item: &usize| item.is_multiple_of(SCAN_ITEMS_MAX - 3);
        for descending in [false, true] {
            let (mut state_read, mut token, mut scan_counts) = (Vec::new(), String::new(), Vec::new());
            loop {
                let query = PageQuery::of(Some(&page(5, &token, descending)), "list", &[]).expect("valid page");
                let scanned = std::cell::Cell::new(0);
                let shows = |item: &usize| {
                    scanned.set(scanned.get() + 1);
                    rare(item)
                };
                let (mut items, next) = query.filtered_slice(all.iter().copied(), shows);
                state_read.append(&mut items);
                scan_counts.push(scanned.get());
                token = next;
                if token.is_empty() {
                    break;
                }
            }
            state_read.sort_unstable();
            assert_eq!(state_read, all.iter().copied().filter(rare).collect::<Vec<_>>(), "descending {descending}");
            assert_eq!(scan_counts, [SCAN_ITEMS_MAX, SCAN_ITEMS_MAX, 5], "descending {descending}");
        }
    }

    #[test]
    fn remaining_items_appear_once_despite_removals() {
        for descending in [false, true] {
            let mut all: Vec<u64> = (1..=23).collect();
            let (mut state_read, mut token) = (Vec::new(), String::new());
            loop {
                let query = PageQuery::of(Some(&page(5, &token, descending)), "list", &[]).expect("valid page");
                let (mut items, next) = query.pick(all.iter().map(|item| (Cursor::at(*item), *item)));
                state_read.append(&mut items);
                token = next;
                if token.is_empty() {
                    break;
                }
                // Remove some items that were already returned and some that were not.
                all.retain(|item| !matches!(item, 2 | 3 | 12 | 21 | 22));
            }
            let stays = |item: &u64| !matches!(item, 2 | 3 | 12 | 21 | 22);
            let listed: Vec<u64> = state_read.into_iter().filter(stays).collect();
            let mut expected: Vec<u64> = (1..=23).filter(stays).collect();
            if descending {
                expected.reverse();
            }
            assert_eq!(listed, expected, "descending {descending}");
        }
    }

    #[test]
    fn a_list_that_ends_with_its_page_has_no_further_token() {
        let query = PageQuery::of(Some(&page(3, "", false)), "list", &[]).expect("valid page");
        assert_eq!(query.slice([1, 2, 3].into_iter()), (vec![1, 2, 3], String::new()));
        let mut items = vec![1, 2, 3];
        assert_eq!(query.cut(&mut items, |item| Cursor::at(*item)), "");
    }

    #[test]
    fn a_foreign_or_broken_token_is_refused() {
        let query = PageQuery::of(Some(&page(1, "", false)), "orders", &[7]).expect("valid page");
        let token = query.token(Cursor { key: 9, offset: 2 });
        let again = PageQuery::of(Some(&page(1, &token, false)), "orders", &[7]).expect("same query");
        assert_eq!(again.after, Some(Cursor { key: 9, offset: 2 }));
        for (list, filters, descending) in
            [("orders", &[8][..], false), ("trades", &[7], false), ("orders", &[7], true)]
        {
            let refused = PageQuery::of(Some(&page(1, &token, descending)), list, filters).expect_err("foreign");
            assert_eq!(refused.field, "page.token");
        }
        let forged = query.token(Cursor::at(u64::MAX));
        for descending in [false, true] {
            let forged =
                PageQuery { after: Some(read_token(&forged, query.query).expect("well formed")), descending, ..query };
            assert!(matches!(
                forged.after_within(Sequence(9)),
                Err(ApiError::SequenceOutOfRange {
                    field: "page.token",
                    requested: Sequence(u64::MAX),
                    last: Sequence(9)
                })
            ));
            let listed = forged.slice([1, 2, 3].into_iter()).0;
            assert_eq!(listed, if descending { vec![3] } else { Vec::new() }, "the key is clamped to the list's end");
        }
        for broken in ["x", "é".repeat(16).as_str(), &token[1..], &"+".repeat(32)] {
            let refused = PageQuery::of(Some(&page(1, broken, false)), "orders", &[7]).expect_err("broken");
            assert_eq!(refused.reason, Reason::Malformed, "{broken}");
        }
        let refused = PageQuery::of(Some(&page(1_001, "", false)), "orders", &[]).expect_err("too large");
        assert_eq!((refused.field.as_str(), refused.reason), ("page.size", Reason::OutOfRange));
    }
}
