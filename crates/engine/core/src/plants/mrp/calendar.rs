//! The planning calendar: working days, and offsetting a day by a lead time.
//!
//! Working days are calculated rather than iterated, so a lead time of years costs no more than a lead time of one day.

pub use crate::types::Day;

/// The working days of the week, starting with Monday.
pub type Week = [bool; WEEK];

const WEEK: usize = 7;
/// The number of days from the preceding Monday to day zero (Thursday, 1970-01-01).
const MONDAY_TO_EPOCH: i64 = 3;

/// The reason why a calendar is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CalendarError {
    /// No day of the week is a working day.
    NoWorkingDay,
    /// The working time per day is zero.
    NoWorkingTime,
}

impl std::fmt::Display for CalendarError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::NoWorkingDay => write!(f, "the calendar has no working days"),
            Self::NoWorkingTime => write!(f, "the calendar's working time per day is zero"),
        }
    }
}

impl std::error::Error for CalendarError {}

/// The working days and the working time per day.
///
/// Working days are numbered consecutively across all weeks. A day's number is first calculated from the weekly
/// pattern, and then reduced by one for each earlier holiday. Converting between a day and its number therefore takes
/// one binary search over the holidays, in either direction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Calendar {
    seconds_per_day: u32,
    /// For each day of the week: the number of working weekdays before it in the same week.
    before: [i64; WEEK],
    week: Week,
    /// The working weekdays, with 0 for Monday.
    worked: Vec<i64>,
    /// The holidays that fall on working weekdays, in ascending order. Each is stored as the working-day number that it
    /// would have in a calendar without holidays.
    holidays: Vec<i64>,
    /// For each of `holidays`: the number of actual working days before it. Ascending.
    worked_before_holiday: Vec<i64>,
}

impl Calendar {
    /// Creates a calendar from the working weekdays, the holidays (in any order) and the working time per day.
    ///
    /// # Errors
    /// Returns an error if there is no working weekday or the working time is zero.
    pub fn new(week: Week, holidays: &[Day], seconds_per_day: u32) -> Result<Self, CalendarError> {
        let worked: Vec<i64> = (0..).zip(week).filter(|(_, works)| *works).map(|(day, _)| day).collect();
        if worked.is_empty() {
            return Err(CalendarError::NoWorkingDay);
        }
        if seconds_per_day == 0 {
            return Err(CalendarError::NoWorkingTime);
        }
        let mut before = [0; WEEK];
        for day in 1..WEEK {
            before[day] = before[day - 1] + i64::from(week[day - 1]);
        }
        let mut calendar =
            Self { seconds_per_day, before, week, worked, holidays: Vec::new(), worked_before_holiday: Vec::new() };
        let mut numbers: Vec<i64> = holidays
            .iter()
            .filter(|day| calendar.week[weekday(i64::from(day.0))])
            .map(|day| calendar.number_by_week(i64::from(day.0)))
            .collect();
        numbers.sort_unstable();
        numbers.dedup();
        calendar.worked_before_holiday = (0..).zip(&numbers).map(|(taken, number)| number - taken).collect();
        calendar.holidays = numbers;
        Ok(calendar)
    }

    /// Returns the working time per day, in seconds. Never zero.
    #[must_use]
    pub fn seconds_per_day(&self) -> u32 {
        self.seconds_per_day
    }

    /// Returns whether `day` is a working day.
    #[must_use]
    pub fn is_working(&self, day: Day) -> bool {
        let day = i64::from(day.0);
        self.week[weekday(day)] && self.holidays.binary_search(&self.number_by_week(day)).is_err()
    }

    /// Counts back `days` working days from the last working day on or before `day`. Returns `None` if the result is
    /// out of range.
    #[must_use]
    pub fn back(&self, day: Day, days: u32) -> Option<Day> {
        let last = self.number(day) - i64::from(!self.is_working(day));
        self.day(last - i64::from(days))
    }

    /// Counts forward `days` working days from the first working day on or after `day`. Returns `None` if the result is
    /// out of range.
    #[must_use]
    pub fn forward(&self, day: Day, days: u32) -> Option<Day> {
        self.day(self.number(day) + i64::from(days))
    }

    /// Returns the number of working weekdays from a fixed origin to `day`, ignoring holidays.
    fn number_by_week(&self, day: i64) -> i64 {
        let weeks = (day + MONDAY_TO_EPOCH).div_euclid(WEEK as i64);
        weeks * self.worked.len() as i64 + self.before[weekday(day)]
    }

    /// Returns the number of actual working days from the same origin to `day`.
    fn number(&self, day: Day) -> i64 {
        let number = self.number_by_week(i64::from(day.0));
        number - self.holidays.partition_point(|holiday| *holiday < number) as i64
    }

    /// Returns the working day with this number.
    fn day(&self, number: i64) -> Option<Day> {
        let holidays = self.worked_before_holiday.partition_point(|before| *before <= number);
        let by_week = number + holidays as i64;
        let per_week = self.worked.len() as i64;
        let weekday = self.worked[by_week.rem_euclid(per_week) as usize];
        i32::try_from(by_week.div_euclid(per_week) * WEEK as i64 + weekday - MONDAY_TO_EPOCH).ok().map(Day)
    }
}

fn weekday(day: i64) -> usize {
    (day + MONDAY_TO_EPOCH).rem_euclid(WEEK as i64) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    const OFFICE: Week = [true, true, true, true, true, false, false];

    /// Counts one day at a time, as a reference implementation.
    fn walked(calendar: &Calendar, day: Day, days: u32, step: i32) -> Day {
        let mut day = day;
        while !calendar.is_working(day) {
            day.0 += step;
        }
        for _ in 0..days {
            day.0 += step;
            while !calendar.is_working(day) {
                day.0 += step;
            }
        }
        day
    }

    #[test]
    fn offsets_match_day_by_day_counting() {
        let weeks: [Week; 4] = [OFFICE, [true; 7], [false, false, false, false, false, false, true], {
            [true, false, true, false, true, true, false]
        }];
        for week in weeks {
            let holidays = [Day(8), Day(1), Day(2), Day(2), Day(-6), Day(30), Day(31), Day(32)];
            let calendar = Calendar::new(week, &holidays, 1).expect("the calendar is valid");
            for day in -40..60 {
                for days in 0..25 {
                    let day = Day(day);
                    assert_eq!(calendar.back(day, days), Some(walked(&calendar, day, days, -1)), "{day} back {days}");
                    assert_eq!(calendar.forward(day, days), Some(walked(&calendar, day, days, 1)), "{day} plus {days}");
                }
            }
        }
    }

    #[test]
    fn weekends_and_holidays_are_not_worked() {
        let calendar = Calendar::new(OFFICE, &[Day(1)], 8 * 3_600).expect("the calendar is valid");
        let worked: Vec<i32> = (0..14).filter(|day| calendar.is_working(Day(*day))).collect();
        // Day 0 is a Thursday, and the Friday after it is a holiday.
        assert_eq!(worked, [0, 4, 5, 6, 7, 8, 11, 12, 13]);
        assert_eq!(calendar.back(Day(4), 1), Some(Day(0)), "from Monday to Thursday, over the holiday");
        assert_eq!(calendar.back(Day(10), 0), Some(Day(8)), "work due on a Sunday is done on the Friday");
        assert_eq!(calendar.forward(Day(1), 0), Some(Day(4)));
    }

    #[test]
    fn out_of_range_days_return_none() {
        let calendar = Calendar::new([true; 7], &[Day(i32::MIN), Day(i32::MAX)], 1).expect("the calendar is valid");
        assert_eq!(calendar.back(Day(i32::MIN + 1), 0), Some(Day(i32::MIN + 1)));
        assert_eq!(calendar.back(Day(i32::MIN + 1), 1), None);
        assert_eq!(calendar.back(Day(i32::MAX), u32::MAX - 2), Some(Day(i32::MIN + 1)));
        assert_eq!(calendar.forward(Day(i32::MAX), 0), None);
        assert_eq!(calendar.forward(Day(0), u32::MAX), None);
    }

    #[test]
    fn calendar_requires_working_days_and_time() {
        assert_eq!(Calendar::new([false; 7], &[], 1), Err(CalendarError::NoWorkingDay));
        assert_eq!(Calendar::new(OFFICE, &[], 0), Err(CalendarError::NoWorkingTime));
    }
}
