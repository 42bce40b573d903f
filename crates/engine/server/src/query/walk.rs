//! Pages of a list whose candidates come from the index.

use std::ops::RangeInclusive;

use crate::errors::ApiError;
use crate::history::{EventReader, HistoryReader, Keys, ReadFault, Scan};
use crate::limits::LIST_EVENTS_MAX;
use crate::paging::{Cursor, PageQuery};
use counterfoil_core::Record;
use counterfoil_core::event::EventBody;
use counterfoil_core::types::Sequence;
use counterfoil_store::index::Direction;

/// Returns a scan of the events that the index lists under the keys, from the end of the previous page and in the page's
/// direction.
pub(super) fn scan_from<'a>(
    reading: &'a HistoryReader,
    keys: impl Into<Keys>,
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
) -> Result<Scan<'a>, ApiError> {
    let range = remainder(page, range)?;
    let direction = if page.descending { Direction::Backward } else { Direction::Forward };
    Ok(Scan::new(reading, keys, range, direction).with_step(page.size + 1))
}

/// Returns the events of a range that follow the previous page.
fn remainder(page: &PageQuery, range: RangeInclusive<Sequence>) -> Result<RangeInclusive<Sequence>, ApiError> {
    let (first, last) = range.into_inner();
    Ok(match page.after_within(last)? {
        None => first..=last,
        Some(after) if page.descending => first..=Sequence(after.key.saturating_sub(1)),
        Some(after) => first.max(Sequence(after.key).plus(1))..=last,
    })
}

/// Passes the events of [`scan_from`] to `visit`, until it returns `false`. Returns the position after which the list
/// continues, or `None` at its end. A partial read also stops at the first event that it cannot read.
pub(super) fn walk(
    reading: &HistoryReader,
    keys: impl Into<Keys>,
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
    mut visit: impl FnMut(Sequence) -> Result<bool, ReadFault>,
) -> Result<Option<Cursor>, ReadFault> {
    let mut scan = scan_from(reading, keys, page, range)?;
    let start = scan.next_step();
    loop {
        let (at, visited) = match scan.next() {
            None => return Ok(None),
            Some(Ok(sequence)) => (sequence, visit(sequence)),
            Some(Err(fault)) => (scan.next_step(), Err(fault)),
        };
        match visited {
            Ok(true) => {}
            Ok(false) => return Ok(Some(Cursor::at(at.0))),
            Err(fault) if reading.tolerates(&fault) && at != start => {
                return Ok(Some(Cursor::at(if page.descending { at.0 + 1 } else { at.0 - 1 })));
            }
            Err(fault) => return Err(fault),
        }
    }
}

/// Splits the rest of a list after event `boundary`. Returns the parts that have events, in the page's direction, each
/// with whether it is the later part.
pub(super) fn split_after(
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
    boundary: Sequence,
) -> Result<impl Iterator<Item = (bool, RangeInclusive<Sequence>)>, ApiError> {
    let (first, last) = remainder(page, range)?.into_inner();
    let boundary = boundary.min(last);
    let mut parts = [(false, first..=boundary), (true, first.max(boundary.plus(1))..=last)];
    if page.descending {
        parts.reverse();
    }
    Ok(parts.into_iter().filter(|(_, part)| !part.is_empty()))
}

/// Fills one page from the parts of [`split_after`]. `read` lists a part, given a page with the room that is left.
pub(super) fn page_of_parts<T>(
    reading: &HistoryReader,
    page: &PageQuery,
    parts: impl Iterator<Item = (bool, RangeInclusive<Sequence>)>,
    read: impl Fn(bool, &PageQuery, RangeInclusive<Sequence>) -> Result<(Vec<T>, String), ReadFault>,
) -> Result<(Vec<T>, String), ReadFault> {
    let mut items = Vec::new();
    for (index, (is_later, range)) in parts.enumerate() {
        let before = Cursor::at(if page.descending { range.end().0 + 1 } else { range.start().0 - 1 });
        if items.len() == page.size {
            return Ok((items, page.token(before)));
        }
        let mut rest = page.sized(page.size - items.len());
        rest.after = None;
        let (found, token) = match read(is_later, &rest, range) {
            Err(fault) if reading.tolerates(&fault) && index > 0 => return Ok((items, page.token(before))),
            listed => listed?,
        };
        items.extend(found);
        if !token.is_empty() {
            return Ok((items, token));
        }
    }
    Ok((items, String::new()))
}

/// Returns a page of the items that `item_at` builds from the events under the keys, and the next page's token. A
/// short page may still have a next page.
pub(super) fn page_of_items<T>(
    reading: &HistoryReader,
    keys: impl Into<Keys>,
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
    mut item_at: impl FnMut(&mut EventReader<'_>, Sequence) -> Result<Option<T>, ReadFault>,
) -> Result<(Vec<T>, String), ReadFault> {
    let (mut events, mut found) = (EventReader::new(reading), Vec::new());
    let end = walk(reading, keys, page, range, |sequence| {
        found.extend(item_at(&mut events, sequence)?.map(|item| (Cursor::at(sequence.0), item)));
        Ok(found.len() <= page.size && events.events_read() < LIST_EVENTS_MAX)
    })?;
    Ok(page.finish(found, end))
}

/// Like [`page_of_items`], for items that `convert_event` builds from the listed event alone.
pub(super) fn page_within<T>(
    reading: &HistoryReader,
    keys: impl Into<Keys>,
    page: &PageQuery,
    range: RangeInclusive<Sequence>,
    convert_event: impl Fn(&Record, Sequence, &EventBody) -> Option<T>,
) -> Result<(Vec<T>, String), ReadFault> {
    page_of_items(reading, keys, page, range, |events, sequence| {
        let (record, body, _) = events.event(sequence)?;
        Ok(convert_event(record, sequence, body))
    })
}

/// Follows the pages of a list to its end.
#[cfg(test)]
pub(super) fn all_pages<T>(
    size: u32,
    descending: bool,
    read: impl Fn(&PageQuery) -> Result<(Vec<T>, String), ReadFault>,
) -> Vec<T> {
    let mut page = counterfoil_proto::v1::Page { size, descending, token: String::new() };
    let mut all = Vec::new();
    loop {
        let (items, token) =
            read(&PageQuery::of(Some(&page), "", &[]).expect("a valid page")).expect("a readable list");
        assert!(items.len() <= size as usize);
        all.extend(items);
        if token.is_empty() {
            return all;
        }
        page.token = token;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::Creation;
    use crate::history::testing::Condition;
    use crate::test_venue::{LATE_ACCOUNT, TRADERS, Venue};
    use counterfoil_core::types::AccountId;
    use counterfoil_proto::v1 as pb;
    use counterfoil_store::index::HistoryKey;

    /// Returns a page of an account's order ids.
    async fn orders(venue: &Venue, account: AccountId, page: &pb::Page) -> Result<(Vec<Sequence>, String), ApiError> {
        let (created, last) = (Creation::of_account(venue.store.ledger(), account), venue.last());
        let page = PageQuery::of(Some(page), "orders", &[])?;
        let read = move |reading: &HistoryReader| {
            let range = reading.first_since(created)..=last;
            page_within(reading, HistoryKey::OrdersOf(account), &page, range, |_, sequence, _| Some(sequence))
        };
        // Allow a partial read only if the object store is not up. Otherwise a slow machine could shorten a page.
        let history = venue.store.history();
        if venue.store.condition() == Condition::Up {
            history.read(read).await
        } else {
            history.read_available(read).await
        }
    }

    #[tokio::test]
    async fn a_list_ends_its_page_where_the_archive_fails_and_continues_later() {
        let mut venue = Venue::archived(3);
        (0..20).for_each(|_| venue.step());
        let mut page = pb::Page { size: 1_000, token: String::new(), descending: false };
        assert_eq!(orders(&venue, LATE_ACCOUNT, &page).await, Ok(Default::default()));
        assert_eq!(venue.store.requests(), 0, "the account is newer than the volumes");

        venue.store.set_condition(Condition::Down);
        page.descending = true;
        let (recent, token) = orders(&venue, TRADERS[0], &page).await.expect("the recent orders");
        let next = pb::Page { token, ..page.clone() };
        assert_eq!(orders(&venue, TRADERS[0], &next).await, Err(ApiError::ArchiveUnavailable));

        venue.store.set_condition(Condition::Up);
        let (older, _) = orders(&venue, TRADERS[0], &next).await.expect("the archived orders");
        assert!(!recent.is_empty() && !older.is_empty());
        assert_eq!(orders(&venue, TRADERS[0], &page).await, Ok(([recent, older].concat(), String::new())));
    }
}
