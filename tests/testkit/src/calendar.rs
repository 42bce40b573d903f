//! A reference for trading calendars, which evaluates the phase of every minute. Clocks must not change in a session.

use counterfoil_core::command::{PhaseChange, TradingCalendar, TradingPeriod};
use counterfoil_core::types::{Day, Phase, Timestamp};

/// Returns whether a date has a one-off session, or is a trading weekday and not a holiday.
#[must_use]
pub fn trades_on(calendar: &TradingCalendar, day: Day) -> bool {
    let is_usual = (calendar.weekdays >> day.weekday()) & 1 == 1 && !calendar.holidays.contains(&day);
    is_usual || calendar.one_off_sessions.iter().any(|session| session.day == day)
}

/// Returns the periods of a trading date.
#[must_use]
pub fn periods(calendar: &TradingCalendar, day: Day) -> &[TradingPeriod] {
    calendar.one_off_sessions.iter().find(|session| session.day == day).map_or(&calendar.periods, |it| &it.periods)
}

/// Returns the trading date at a time, in a calendar of UTC. An overnight session starts its date early.
#[must_use]
pub fn date_at(calendar: &TradingCalendar, time: Timestamp) -> Day {
    let minutes_early = (i32::from(calendar.opening_auction) - calendar.periods[0].open).max(0);
    Day::of(Timestamp(time.0 + u64::from(minutes_early.unsigned_abs()) * 60_000_000_000))
}

/// Returns the phase changes of a trading date, in nanoseconds.
fn session(calendar: &TradingCalendar, day: Day) -> Vec<(i64, Phase)> {
    let early = calendar.early_closes.iter().find(|early| early.day == day).map_or(i32::MAX, |early| early.close);
    let periods = periods(calendar, day);
    let trades = |minute: &i32| *minute < early && periods.iter().any(|it| it.open <= *minute && *minute < it.close);
    let open = periods[0].open;
    let close = 1 + (open..periods[periods.len() - 1].close).rfind(trades).expect("the market opens");
    let mut changes: Vec<(i64, Phase)> = Vec::new();
    for minute in open - i32::from(calendar.opening_auction)..=close {
        let phase = match minute {
            _ if minute == close => Phase::Closed,
            _ if minute < open || minute >= close - i32::from(calendar.closing_auction) => Phase::Auction,
            _ if trades(&minute) => Phase::Continuous,
            _ => Phase::Halted,
        };
        if changes.last().is_none_or(|last| last.1 != phase) {
            let local = i64::from(day.0) * 86_400 + i64::from(minute) * 60;
            let offset = calendar.offsets.iter().rfind(|it| it.from + i64::from(it.seconds) <= local);
            changes.push(((local - i64::from(offset.unwrap_or(&calendar.offsets[0]).seconds)) * 1_000_000_000, phase));
        }
    }
    changes
}

/// Returns the scheduled phase at a time, and the changes from then to the next close.
///
/// # Panics
/// Panics if the calendar is invalid.
#[must_use]
pub fn outlook(calendar: &TradingCalendar, now: Timestamp) -> (Phase, Vec<PhaseChange>) {
    let days = (Day::of(now).0 - 2..=calendar.last_day.map_or(i32::MAX, |day| day.0)).map(Day);
    let mut current = Phase::Closed;
    let mut upcoming = Vec::new();
    let mut previous = None;
    for (nominal, phase) in days.filter(|day| trades_on(calendar, *day)).flat_map(|day| session(calendar, day)) {
        let at = nominal + i64::from(previous.replace(nominal) == Some(nominal));
        if at <= now.0.cast_signed() {
            current = phase;
            continue;
        }
        upcoming.push(PhaseChange { at: Timestamp(at.cast_unsigned()), phase });
        if phase == Phase::Closed {
            break;
        }
    }
    (current, upcoming)
}
