//! Generates trading calendars and their edits. The zone is UTC, because this crate has no time zone database.

use counterfoil_core::command::{
    Body, EarlyClose, EditTradingCalendar, OneOffSession, SetTradingHours, TradingCalendar, TradingPeriod, UtcOffset,
};
use counterfoil_core::types::{Day, MarketId, Text};
use counterfoil_rng::Rng;

use super::Generator;
use crate::fold::Fold;

/// The periods of a day. The generator's clock stays just after midnight, when all of these are open.
const PERIODS: [&[(i32, i32)]; 3] = [&[(0, 1_440)], &[(-60, 120)], &[(0, 30), (60, 120)]];
/// The hours of a one-off session. They overlap no other session, even with an opening auction.
const ONE_OFF: TradingPeriod = TradingPeriod { open: 10, close: 100 };

impl Generator {
    /// Sets a market's calendar, or edits it.
    pub(super) fn calendar(&self, rng: &mut Rng, fold: &Fold, market: MarketId) -> Body {
        if rng.chance(if fold.venue.calendars.contains_key(&market) { 80 } else { 25 }) {
            return self.edit_calendar(rng, market);
        }
        let calendar = TradingCalendar {
            zone: Text::cut("UTC"),
            weekdays: *rng.pick(&[0b111_1111, 0b111_1111, 0b1_1111]),
            periods: rng.pick(&PERIODS).iter().map(|&(open, close)| TradingPeriod { open, close }).collect(),
            opening_auction: *rng.pick(&[0, 0, 10]),
            closing_auction: *rng.pick(&[0, 5]),
            holidays: Vec::from_iter(self.near_day(rng, 20)),
            early_closes: Vec::new(),
            last_day: self.near_day(rng, 10),
            offsets: vec![UtcOffset::default()],
            one_off_sessions: Vec::new(),
        };
        Body::SetTradingHours(Box::new(SetTradingHours {
            market,
            changes: Vec::new(),
            calendar: Some(calendar),
            older_form: false,
        }))
    }

    fn edit_calendar(&self, rng: &mut Rng, market: MarketId) -> Body {
        let has_zone = rng.chance(70);
        let close = *rng.pick(&[0, 3, 20, 45, 100, 1_420]);
        Body::EditTradingCalendar(Box::new(EditTradingCalendar {
            market,
            add_holidays: Vec::from_iter(self.near_day(rng, 40)),
            remove_holidays: Vec::from_iter(self.near_day(rng, 20)),
            early_closes: Vec::from_iter(self.near_day(rng, 40).map(|day| EarlyClose { day, close })),
            remove_early_closes: Vec::from_iter(self.near_day(rng, 10)),
            last_day: self.near_day(rng, 10),
            remove_last_day: rng.chance(20),
            zone: has_zone.then(|| Text::cut("UTC")),
            offsets: Vec::from_iter(has_zone.then(UtcOffset::default)),
            one_off_sessions: Vec::from_iter(
                self.near_day(rng, 25).map(|day| OneOffSession { day, periods: vec![ONE_OFF] }),
            ),
            remove_one_off_sessions: Vec::from_iter(self.near_day(rng, 8)),
        }))
    }

    /// Returns today or one of the next 3 days, with a probability in percent.
    fn near_day(&self, rng: &mut Rng, percent: u64) -> Option<Day> {
        rng.chance(percent).then(|| Day(Day::of(self.now).0 + rng.below(4) as i32))
    }
}
