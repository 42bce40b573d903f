//! A work centre's working time as a continuous axis of seconds, and the intervals that are booked on it.
//!
//! Non-working days have zero length on the axis, so an operation is a single interval however many days it spans.

use std::collections::BTreeMap;
use std::ops::Range;

use super::calendar::{Calendar, Day};
use crate::command::Capacity;

/// The scheduling horizon in days: ten years.
const HORIZON_DAYS: usize = 3_653;

/// A point in working time: a day, and the seconds of working time elapsed on that day. All work centres start their
/// days at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Moment {
    pub day: Day,
    pub seconds: u64,
}

/// The working time from a first day to the horizon.
#[derive(Debug)]
pub(super) struct Timeline {
    first: Day,
    /// The offset at which each day starts, plus a final end offset.
    starts: Vec<u64>,
}

impl Timeline {
    /// Creates a work centre's timeline. Without a capacity, it uses the calendar's working time.
    pub(super) fn new(first: Day, calendar: &Calendar, capacity: Option<&Capacity>) -> Self {
        let usual = capacity.map_or(calendar.seconds_per_day(), |it| it.seconds_per_day);
        let differing = capacity.map_or(&[][..], |it| &it.days);
        let (mut starts, mut end) = (vec![0], 0);
        for day in (first.0..=i32::MAX).take(HORIZON_DAYS).map(Day) {
            end += u64::from(match differing.binary_search_by_key(&day, |it| it.day) {
                Ok(position) => differing[position].seconds,
                Err(_) if calendar.is_working(day) => usual,
                Err(_) => 0,
            });
            starts.push(end);
        }
        Self { first, starts }
    }

    /// Returns the offset of a moment, or the end of the timeline for a moment after the horizon.
    pub(super) fn at(&self, moment: Moment) -> u64 {
        let last = self.starts.len() - 1;
        let position = usize::try_from(i64::from(moment.day.0) - i64::from(self.first.0)).unwrap_or(0).min(last);
        (self.starts[position] + moment.seconds).min(self.starts[(position + 1).min(last)])
    }

    /// Returns the moment at which work ending at offset `point` finishes, or `None` after the horizon.
    pub(super) fn moment(&self, point: u64) -> Option<Moment> {
        let position = self.starts.partition_point(|start| *start < point).checked_sub(1)?;
        self.starts.get(position + 1)?;
        Some(Moment { day: Day(self.first.0 + position as i32), seconds: point - self.starts[position] })
    }
}

/// The booked intervals of a timeline. Adjacent intervals are merged.
#[derive(Debug, Default)]
pub(super) struct Bookings(BTreeMap<u64, u64>);

impl Bookings {
    /// Books the first free `seconds` at or after `from`, across as many gaps as needed. Returns the range from the
    /// first to the last booked second.
    pub(super) fn take(&mut self, from: u64, seconds: u64) -> Range<u64> {
        let around = self.0.range(..=from).next_back().filter(|(_, end)| **end >= from);
        let (start, first) = around.map_or((from, from), |(start, end)| (*start, *end));
        let mut end = first.saturating_add(seconds);
        // Merge every booked interval that the search passes into the new booking, so that later searches skip them all
        // in one step.
        while let Some((&next, &next_end)) = self.0.range(first..end).next() {
            self.0.remove(&next);
            end = end.saturating_add(next_end - next);
        }
        let joined = self.0.remove(&end).unwrap_or(end);
        self.0.insert(start, joined);
        first..end
    }

    pub(super) fn intervals(&self) -> impl Iterator<Item = Range<u64>> {
        self.0.iter().map(|(start, end)| *start..*end)
    }
}
