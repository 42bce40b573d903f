//! The start of the day in a market whose trading days the ledger does not record: one without a calendar, or with a
//! fixed schedule.

use jiff::tz::{TimeZone, TimeZoneDatabase};
use jiff::{SignedDuration, ToSpan as _};

use super::candles::Interval;
use counterfoil_core::command::TradingCalendar;
use counterfoil_core::types::{Text, Timestamp};

const DAY_MINUTES: i32 = 24 * 60;

/// The local time at which a market's trading days start. Weekends and holidays are days too.
#[derive(Debug, Clone)]
pub struct DayStart {
    zone: Text,
    /// Minutes after local midnight.
    minute: i32,
}

impl DayStart {
    /// Returns the time at which a calendar's trading days start. If the market opens on the evening before the trading
    /// date, as every session that spans midnight does, the day starts at the open. Otherwise it starts at midnight.
    pub fn of(calendar: &TradingCalendar) -> Self {
        let open = calendar.periods.first().map_or(0, |period| period.open);
        Self { zone: calendar.zone.clone(), minute: open.min(0).rem_euclid(DAY_MINUTES) }
    }

    /// Returns the start of the day that contains `now`. A time that daylight saving skips is moved forward by the
    /// length of the gap, and a time that it repeats counts once, at its first occurrence.
    fn latest(&self, now: Timestamp) -> Option<Timestamp> {
        // Use the bundled time zone database, so that all nodes of one version agree, whichever database their systems
        // have installed.
        let zone = TimeZoneDatabase::bundled().get(self.zone.as_str()).unwrap_or(TimeZone::UTC);
        let now = jiff::Timestamp::from_nanosecond(now.0.into()).ok()?;
        let today =
            zone.to_datetime(now).start_of_day().checked_add(SignedDuration::from_mins(self.minute.into())).ok()?;
        // Check tomorrow too: its start may already have passed if the clocks were set back across midnight.
        let mut starts =
            [1, 0, -1, -2].into_iter().filter_map(|days| zone.to_timestamp(today.checked_add(days.days()).ok()?).ok());
        starts.find(|start| *start <= now)?.as_nanosecond().try_into().ok().map(Timestamp)
    }
}

/// Returns the start of the trading day that contains `now`. Without a calendar, days start at midnight UTC.
pub fn day_start(start: Option<&DayStart>, now: Timestamp) -> Timestamp {
    start.and_then(|start| start.latest(now)).unwrap_or_else(|| Interval::DAY.begin_of(now))
}

#[cfg(test)]
mod tests {
    use super::*;
    use counterfoil_core::command::TradingPeriod;

    fn time(text: &str) -> Timestamp {
        let time: jiff::Timestamp = format!("{text}:00Z").parse().expect("a time");
        Timestamp(time.as_nanosecond().try_into().expect("a time after the epoch"))
    }

    #[test]
    fn the_day_starts_at_local_midnight_or_at_an_overnight_open() {
        let (daytime, from_17, from_2_30) = ((540, 1_050), (-420, 960), (-1_290, 60));
        for (zone, (open, close), now, expected) in [
            ("Asia/Tokyo", daytime, "2027-01-14T14:59", "2027-01-13T15:00"),
            ("Asia/Tokyo", daytime, "2027-01-14T15:00", "2027-01-14T15:00"),
            ("Asia/Kathmandu", daytime, "2027-01-14T12:00", "2027-01-13T18:15"),
            // Days of 23 and of 25 hours.
            ("Europe/Berlin", daytime, "2027-03-28T21:59", "2027-03-27T23:00"),
            ("Europe/Berlin", daytime, "2027-03-28T22:00", "2027-03-28T22:00"),
            ("Europe/Berlin", daytime, "2027-10-31T22:59", "2027-10-30T22:00"),
            // Cuba's clocks skip midnight.
            ("America/Havana", daytime, "2024-03-10T05:00", "2024-03-10T05:00"),
            ("America/Chicago", from_17, "2027-03-14T21:59", "2027-03-13T23:00"),
            ("America/Chicago", from_17, "2027-03-15T12:00", "2027-03-14T22:00"),
            // Sessions of 24 hours.
            ("America/Chicago", (-420, 1_020), "2027-03-15T12:00", "2027-03-14T22:00"),
            ("Asia/Tokyo", (0, 1_440), "2027-01-14T15:00", "2027-01-14T15:00"),
            // An open that daylight saving skips, and one that it repeats.
            ("Europe/Berlin", from_2_30, "2027-03-28T01:29", "2027-03-27T01:30"),
            ("Europe/Berlin", from_2_30, "2027-10-31T01:15", "2027-10-31T00:30"),
            ("Europe/Atlantis", daytime, "2027-01-14T12:00", "2027-01-14T00:00"),
        ] {
            let periods = vec![TradingPeriod { open, close }];
            let start = DayStart::of(&TradingCalendar { zone: Text::cut(zone), periods, ..TradingCalendar::default() });
            assert_eq!(day_start(Some(&start), time(now)), time(expected), "{zone} at {now}");
        }
        assert_eq!(day_start(None, time("2027-01-14T23:59")), time("2027-01-14T00:00"));
    }
}
