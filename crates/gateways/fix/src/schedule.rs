//! A session's daily schedule.

use std::cmp::Ordering;

use counterfoil_proto::time_zones;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;

use crate::codec::{CLOCK_SKEW_MAX, Message, Timestamp};
use crate::config::SessionConfig;
use crate::tags;

/// The hours in which a session may be logged on. Each start begins a new trading day.
#[derive(Debug, Clone)]
pub struct Schedule {
    start: Time,
    end: Time,
    zone: TimeZone,
}

/// One day of a schedule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TradingDay {
    /// The local date on which the day starts, as YYYYMMDD.
    pub date: u32,
    pub start: Timestamp,
    pub end: Timestamp,
}

/// The trading day that a session's sequence numbers and ClOrdIDs belong to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SessionDay {
    /// The date, as YYYYMMDD; 0 if no schedule has reset the session yet.
    pub date: u32,
    /// A request that was sent before this time may have been executed under an earlier day's key.
    pub start: Timestamp,
}

impl SessionDay {
    /// Returns the day that follows this one, which was last used at `last_used`. A session whose schedule is new, or has
    /// moved to a later start on the same date, keeps its sequence until it `restarts`: the client sends MsgSeqNum 1, or
    /// has never logged on.
    pub fn after_logon(self, last_used: Timestamp, today: Option<TradingDay>, restarts: bool) -> Self {
        let is_next = |today: &TradingDay| match today.date.cmp(&self.date) {
            Ordering::Greater => self.date != 0 || restarts,
            Ordering::Equal => today.start > self.start && restarts,
            Ordering::Less => false,
        };
        today.filter(is_next).map_or(self, |today| Self { date: today.date, start: today.start.max(last_used) })
    }

    /// Returns whether a resent request may be from an earlier day. PossDupFlag also places a request in today's sequence,
    /// but PossResend has only a time by the client's clock.
    pub fn may_be_after(self, request: &Message) -> bool {
        let is_before = |tag, end| request.get(tag).and_then(Timestamp::parse).is_some_and(|time| time.0 < end);
        let latest_by_client = self.start.0 + CLOCK_SKEW_MAX.as_nanos() as u64;
        (request.flag(tags::POSS_DUP_FLAG) && is_before(tags::ORIG_SENDING_TIME, self.start.0))
            || (request.flag(tags::POSS_RESEND) && is_before(tags::TRANSACT_TIME, latest_by_client))
    }
}

fn time_of_day(key: &str, text: &str) -> Result<Time, String> {
    let time = Time::strptime("%H:%M:%S", text).or_else(|_| Time::strptime("%H:%M", text));
    time.map_err(|_| format!("{key} must be a time of day, such as \"17:00\""))
}

impl Schedule {
    /// Returns a session's schedule, if it has one.
    pub fn of(config: &SessionConfig) -> Result<Option<Self>, String> {
        let Some(start) = &config.start_time else {
            let is_partial = config.end_time.is_some() || config.time_zone.is_some();
            return if is_partial { Err("end_time and time_zone require start_time".to_owned()) } else { Ok(None) };
        };
        let zone = time_zones::find(config.time_zone.as_deref().unwrap_or("UTC"));
        Ok(Some(Self {
            start: time_of_day("start_time", start)?,
            end: time_of_day("end_time", config.end_time.as_ref().unwrap_or(start))?,
            zone: zone.ok_or("time_zone must be an IANA name, such as \"America/New_York\"")?,
        }))
    }

    /// Returns the trading day that is in progress at a time, if any.
    pub fn day_at(&self, now: Timestamp) -> Option<TradingDay> {
        let today = self.zone.to_datetime(jiff::Timestamp::from_nanosecond(now.0.into()).ok()?).date();
        let mut days = [today, today.yesterday().ok()?].into_iter().filter_map(|date| self.day_of(date));
        days.find(|day| (day.start..day.end).contains(&now))
    }

    fn day_of(&self, date: Date) -> Option<TradingDay> {
        let at = |date: Date, time| {
            let nanoseconds = self.zone.to_timestamp(date.to_datetime(time)).ok()?.as_nanosecond();
            Some(Timestamp(nanoseconds.try_into().ok()?))
        };
        let last_date = if self.start < self.end { date } else { date.tomorrow().ok()? };
        let number = date.strftime("%Y%m%d").to_string().parse().ok()?;
        Some(TradingDay { date: number, start: at(date, self.start)?, end: at(last_date, self.end)? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day_at(start: &str, end: Option<&str>, now: &str) -> Option<(u32, String)> {
        let config = SessionConfig {
            start_time: Some(start.to_owned()),
            end_time: end.map(str::to_owned),
            time_zone: Some("America/New_York".to_owned()),
            ..SessionConfig::default()
        };
        let day = Schedule::of(&config).unwrap().unwrap().day_at(Timestamp::parse(now).unwrap())?;
        Some((day.date, format!("{:.14}", day.end.to_string())))
    }

    #[test]
    fn a_first_schedule_refuses_what_was_sent_without_it() {
        let at = |time: &str| Timestamp::parse(&format!("20270104-{time}")).unwrap();
        let today = TradingDay { date: 20_270_104, start: at("08:00:00"), end: at("17:00:00") };
        let day = SessionDay { date: 0, start: Timestamp(0) }.after_logon(at("12:00:00"), Some(today), true);
        let is_refused =
            |time| day.may_be_after(&Message::from_text(&format!("35=D|43=Y|122=20270104-{time}|")).unwrap());
        assert_eq!(["11:59:59", "12:00:01"].map(is_refused), [true, false]);
        let may_repeat =
            |time| day.may_be_after(&Message::from_text(&format!("35=D|97=Y|60=20270104-{time}|")).unwrap());
        assert_eq!(["12:01:59", "12:02:00"].map(may_repeat), [true, false]);
        assert_eq!(day.after_logon(at("13:00:00"), Some(today), true), day);
    }

    #[test]
    fn a_day_follows_the_local_clock() {
        for (start, end, now, expected) in [
            ("08:00", Some("17:00"), "20270104-12:59:59", None),
            ("08:00", Some("17:00"), "20270104-13:00:00", Some((20_270_104, "20270104-22:00"))),
            ("08:00", Some("17:00"), "20270104-22:00:00", None),
            ("18:00", Some("17:00"), "20270105-12:00:00", Some((20_270_104, "20270105-22:00"))),
            ("17:00", None, "20270104-22:00:00", Some((20_270_104, "20270105-22:00"))),
            // Clocks go forward on 14 March, and skip 02:30.
            ("17:00", None, "20270314-12:00:00", Some((20_270_313, "20270314-21:00"))),
            ("02:30", None, "20270314-07:15:00", Some((20_270_313, "20270314-07:30"))),
        ] {
            assert_eq!(day_at(start, end, now), expected.map(|(date, end)| (date, end.to_owned())), "{start} {now}");
        }
    }

    #[test]
    fn a_new_or_moved_schedule_starts_a_day_only_when_the_client_restarts() {
        let today = TradingDay { date: 20_270_104, start: Timestamp(50), end: Timestamp(90) };
        for (date, start, starts_day) in [
            (20_270_103, 10, [true, true]),
            (0, 0, [false, true]),
            (20_270_104, 40, [false, true]),
            (20_270_104, 50, [false, false]),
            (20_270_105, 40, [false, false]),
        ] {
            let day = SessionDay { date, start: Timestamp(start) };
            let found = [false, true].map(|restarts| day.after_logon(Timestamp(45), Some(today), restarts) != day);
            assert_eq!(found, starts_day, "{day:?}");
        }
    }
}
