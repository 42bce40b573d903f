//! Plants and their calendars.

use super::Plants;
use super::hooks::PlantsHooks;
use super::records::{Calendar, Plant};
use crate::base::slots::Keyed;
use crate::base::{Context, LedgerOf};
use crate::books::BooksHooks;
use crate::command::{DefinePlant, SetCalendar};
use crate::event::EventBody;
use crate::rejection::Rejection;
use crate::state::Table;
use crate::table::Slot;
use crate::types::{AccountId, PlantId};
use crate::venue::Venue;

/// The in-memory form of a plant.
#[derive(Debug)]
pub struct PlantEntry {
    /// The stored record.
    pub plant: Plant,
    /// The plant's calendar, stored as a separate record with the same slot.
    pub calendar: Calendar,
}

impl Keyed for PlantEntry {
    type Key = PlantId;

    fn key(&self) -> PlantId {
        self.plant.id
    }
}

impl<P: BooksHooks<Venue = Venue, Plants = Plants>> LedgerOf<P> {
    /// Returns the plant that a location belongs to.
    pub(crate) fn plant_of(&self, location: AccountId) -> Result<&Plant, Rejection> {
        self.known_account(location)?;
        self.plant_at(location).ok_or(Rejection::NotALocation)
    }
}

impl<P: PlantsHooks> LedgerOf<P> {
    /// Creates or redefines a plant. A redefinition can change the name and accounts and add locations, but cannot
    /// remove a location. Names must be unique, because users refer to plants by name.
    pub(crate) fn define_plant(&mut self, new: &DefinePlant, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let new = DefinePlant { plant: self.plants.entries.id_or_unused(new.plant.0, PlantId), ..new.clone() };
        let offset_accounts = [new.production, new.scrap, new.adjustment];
        for account in offset_accounts {
            self.check_offset_account(self.active_account(account)?)?;
        }
        // Existing locations stay, even if they are closed.
        let existing = self.plants.entries.slot(new.plant);
        let kept = existing.map_or(&[][..], |slot| &self.plants.entries[slot].plant.locations);
        for location in new.locations.iter().filter(|location| !kept.contains(location)) {
            self.active_account(*location)?;
        }
        let plant = Plant {
            id: new.plant,
            name: new.name,
            production: new.production,
            scrap: new.scrap,
            adjustment: new.adjustment,
            locations: new.locations.clone(),
        };
        if self.plants.plant_names.get(&new.name).is_some_and(|&of| Some(of) != existing) {
            return Err(Rejection::PlantNameTaken);
        }
        self.check_locations(&plant, existing)?;
        if kept.iter().any(|location| !plant.locations.contains(location)) {
            return Err(Rejection::LocationInUse);
        }

        let added: Vec<AccountId> = new.locations.iter().copied().filter(|location| !kept.contains(location)).collect();
        offset_accounts.into_iter().for_each(|account| self.add_offset_account(account));
        let slot = match existing {
            Some(slot) => {
                self.plants.put_plant(slot, plant);
                slot
            }
            None => self.plants.add_plant(plant),
        };
        self.update_usage(|usage, ledger| usage.add_plant(ledger, slot));
        self.touch(Table::Plant, slot);
        self.touch(Table::Calendar, slot);
        self.note_new_locations(&added);
        self.emit(EventBody::PlantDefined(new), cx);
        for location in added {
            self.block_stock_in(location, cx);
        }
        Ok(())
    }

    /// Rejects locations that keep no lots, are listed twice or belong to another plant.
    pub(super) fn check_locations(&self, plant: &Plant, slot: Option<Slot>) -> Result<(), Rejection> {
        if plant.locations.len() > DefinePlant::LOCATIONS_MAX {
            return Err(Rejection::Overflow);
        }
        for (index, location) in plant.locations.iter().enumerate() {
            let owner = self.known_account(*location)?;
            let is_own = [plant.production, plant.scrap, plant.adjustment].contains(location);
            if is_own || self.books.accounts()[owner].issues_goods() {
                return Err(Rejection::IssuerAsLocation);
            }
            let others = self.plants.locations.get(location).is_some_and(|&of| Some(of) != slot);
            if others || plant.locations[..index].contains(location) {
                return Err(Rejection::LocationInUse);
            }
        }
        Ok(())
    }

    /// Sets a plant's calendar. It affects only future calculations.
    pub(crate) fn set_calendar(&mut self, set: &SetCalendar, cx: &mut Context<'_>) -> Result<(), Rejection> {
        let slot = self.plants.known_plant(set.plant)?;
        let SetCalendar { plant, weekdays, seconds_per_day, .. } = *set;
        let calendar = Calendar { plant, weekdays, holidays: set.holidays.clone(), seconds_per_day };
        if !calendar.is_whole() {
            return Err(Rejection::Overflow);
        }
        self.plants.entries[slot].calendar = calendar;
        self.touch(Table::Calendar, slot);
        self.header.planning_changed = self.next_sequence();
        self.emit(EventBody::CalendarSet(set.clone()), cx);
        Ok(())
    }
}

impl Plants {
    /// Adds a plant with the default calendar.
    pub(super) fn add_plant(&mut self, plant: Plant) -> Slot {
        let (name, locations) = (plant.name, plant.locations.clone());
        let calendar = Calendar::every_day(plant.id);
        let slot = self.entries.push(PlantEntry { plant, calendar });
        self.plant_names.insert(name, slot);
        self.locations.extend(locations.into_iter().map(|location| (location, slot)));
        slot
    }

    fn put_plant(&mut self, slot: Slot, plant: Plant) {
        let locations = plant.locations.iter().map(|location| (*location, slot));
        self.locations.extend(locations);
        self.plant_names.remove(&self.entries[slot].plant.name);
        self.plant_names.insert(plant.name, slot);
        self.entries[slot].plant = plant;
    }

    /// Returns the slot of a plant.
    pub(super) fn known_plant(&self, id: PlantId) -> Result<Slot, Rejection> {
        self.entries.slot(id).ok_or(Rejection::UnknownPlant)
    }
}

#[cfg(test)]
mod tests {
    use crate::command::{Body, CreateAccount, DefinePlant, SetAccountState, SetCalendar};
    use crate::fixture::{ANN, Exchange, ISSUER};
    use crate::rejection::Rejection;
    use crate::shop::{PLANT, SHELF, Shop, WORKS};
    use crate::types::{AccountId, AccountState, Code, Day, PlantId};

    fn plant(id: u32, locations: &[AccountId]) -> DefinePlant {
        let name = Code::new("EAST").expect("a code");
        let locations = locations.to_vec();
        DefinePlant { plant: PlantId(id), name, production: WORKS, scrap: WORKS, adjustment: WORKS, locations }
    }

    #[test]
    fn a_location_belongs_to_one_plant_and_stays_there() {
        let mut shop = Shop::new();
        assert_eq!(shop.expect_rejection(Body::DefinePlant(plant(2, &[SHELF]))), Rejection::LocationInUse);
        assert_eq!(
            shop.expect_rejection(Body::DefinePlant(plant(PLANT.0, &[]))),
            Rejection::LocationInUse,
            "a location is removed"
        );
        assert_eq!(shop.expect_rejection(Body::DefinePlant(plant(2, &[ANN, ANN]))), Rejection::LocationInUse, "twice");
        assert_eq!(shop.expect_rejection(Body::DefinePlant(plant(2, &[ISSUER]))), Rejection::IssuerAsLocation);
        shop.accept(Body::DefinePlant(plant(2, &[ANN])));
        let more = AccountId(77);
        let account =
            CreateAccount { account: more, issuer: false, restricted: false, user_data: 0, description: None };
        shop.accept(Body::CreateAccount(account));
        shop.accept(Body::DefinePlant(plant(2, &[more, ANN])));
        // A closed account cannot become a location, but an existing closed location does not prevent redefinition.
        shop.accept(Body::SetAccountState(SetAccountState { account: more, state: AccountState::Closed, lift: false }));
        shop.accept(Body::DefinePlant(plant(2, &[more, ANN])));
        assert_eq!(shop.expect_rejection(Body::DefinePlant(plant(3, &[more]))), Rejection::AccountClosed);
    }

    #[test]
    fn no_two_plants_have_one_name() {
        let mut shop = Shop::new();
        let named = |id, name| DefinePlant { name: Code::new(name).expect("a code"), ..plant(id, &[]) };
        shop.accept(Body::DefinePlant(named(2, "EAST")));
        assert_eq!(shop.expect_rejection(Body::DefinePlant(named(3, "EAST"))), Rejection::PlantNameTaken);
        shop.accept(Body::DefinePlant(named(2, "EAST")));
        // A renamed plant's old name can be reused.
        shop.accept(Body::DefinePlant(named(2, "NORTH")));
        shop.accept(Body::DefinePlant(named(3, "EAST")));
        assert_eq!(shop.expect_rejection(Body::DefinePlant(named(2, "EAST"))), Rejection::PlantNameTaken);
    }

    #[test]
    fn plant_accounts_must_be_issuers() {
        let mut exchange = Exchange::new();
        let mut new = plant(1, &[]);
        (new.production, new.scrap, new.adjustment) = (ISSUER, ANN, ISSUER);
        assert_eq!(exchange.expect_rejection(Body::DefinePlant(new.clone())), Rejection::NotAnIssuer);
        new.scrap = AccountId(99);
        assert_eq!(exchange.expect_rejection(Body::DefinePlant(new)), Rejection::UnknownAccount);
    }

    #[test]
    fn calendar_defines_working_days() {
        let mut shop = Shop::new();
        let calendar = |weekdays, holidays: &[i32]| {
            let (plant, seconds_per_day) = (PLANT, 28_800);
            let holidays = holidays.iter().map(|day| Day(*day)).collect();
            Body::SetCalendar(SetCalendar { plant, weekdays, holidays, seconds_per_day })
        };
        for bad in [calendar(0, &[]), calendar(0x80, &[]), calendar(1, &[5, 5]), calendar(1, &[6, 5])] {
            assert_eq!(shop.expect_rejection(bad), Rejection::Overflow);
        }
        // Monday to Friday. Day 15,512 is a Thursday holiday; day 15,514 is a Saturday anyway.
        shop.accept(calendar(0b1_1111, &[15_512, 15_514]));
        let calendar = shop.ledger.calendar(PLANT).expect("the plant has a calendar");
        let works: Vec<bool> = (15_511..15_517).map(|day| calendar.works(Day(day))).collect();
        assert_eq!(works, [true, false, true, false, false, true]);
    }
}
