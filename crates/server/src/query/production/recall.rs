//! Recalls, which locate the units of a lot and of everything made from it, and lists of expiring lots.

use std::collections::BTreeMap;

use super::known_plant;
use super::trace::Trace;
use crate::errors::Refusal;
use crate::history::Reading;
use crate::query::Queries;
use crate::query::paging::{Cursor, PageQuery};
use counterfoil_core::Ledger;
use counterfoil_core::types::{AccountId, AssetId, Code, Day};
use counterfoil_proto::convert::{lots, request};
use counterfoil_proto::v1 as pb;

/// The role and the plant of each plant account, by account id.
type Places = BTreeMap<u64, (pb::LotPlace, u32)>;

impl Queries {
    /// Traces the lot forward, and nets the units of each lot that each account received and passed on.
    pub(in crate::query) async fn get_recall(
        &self,
        asked: pb::GetRecallRequest,
    ) -> Result<pb::GetRecallResponse, Refusal> {
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let asset = request::asset_id(asked.asset_id, "asset_id")?;
        let number = request::lot_number(&asked.lot, "lot")?;
        let find = move |ledger: &Ledger| super::known_item(ledger, asset).map(|()| places(ledger));
        let seen = self.reads.look(consistency, find).await?;
        let (places, last) = (seen.value?, seen.sequence);
        let read = move |reading: &Reading| {
            let mut trace = Trace::new(reading, last, pb::TraceDirection::Forward);
            trace.follow(asset, number)?;
            Ok((trace.lots, trace.truncated))
        };
        let (traced, truncated) = self.history.read(read).await?;
        if traced.first().is_none_or(|lot| lot.moves.is_empty()) {
            return Err(Refusal::NotFound { what: "lot", key: format!("{number} of asset {asset}") });
        }
        let lots = traced.into_iter().map(|lot| recalled(&lot, &places)).collect();
        let answer = pb::GetRecallResponse { lots, truncated, position: Some(seen.position) };
        // Add the current terms of each lot. A lot found in the history may have none.
        let known = move |ledger: &Ledger| with_terms(ledger, answer);
        Ok(self.reads.look(consistency, known).await?.value)
    }

    pub(in crate::query) async fn list_expiring_lots(
        &self,
        asked: pb::ListExpiringLotsRequest,
    ) -> Result<pb::ListExpiringLotsResponse, Refusal> {
        let consistency = request::consistency(asked.consistency.as_ref())?;
        let plant = request::plant_id(asked.plant_id)?;
        let by = Day(asked.by_day);
        let filters = [u64::from(asked.plant_id), u64::from(asked.by_day.cast_unsigned())];
        let page = PageQuery::of(asked.page.as_ref(), "expiring_lots", &filters)?;
        let list = move |ledger: &Ledger| -> Result<_, Refusal> {
            known_plant(ledger, plant)?;
            let found = ledger.expiring_lots(plant, by).zip(0..);
            let (found, token) = page.pick(found.map(|(found, place)| (Cursor { key: 0, place }, found)));
            Ok((found.into_iter().map(|(lot, terms)| lots::stocked(lot, &terms)).collect(), token))
        };
        let seen = self.reads.look(consistency, list).await?;
        let (lots, next_page_token) = seen.value?;
        Ok(pb::ListExpiringLotsResponse { lots, next_page_token, position: Some(seen.position) })
    }
}

/// Returns the role of each plant account. An account that several plants use is assigned to the first.
fn places(ledger: &Ledger) -> Places {
    let mut places = Places::new();
    for plant in ledger.plants() {
        let locations = plant.locations.iter().map(|location| (*location, pb::LotPlace::Stock));
        // One account may have all three roles. Production wins, because most units pass through for that purpose.
        let issuers = [
            (plant.production, pb::LotPlace::Production),
            (plant.scrap, pb::LotPlace::Scrap),
            (plant.adjustment, pb::LotPlace::Adjustment),
        ];
        for (AccountId(account), place) in locations.chain(issuers) {
            places.entry(account).or_insert((place, plant.id.0));
        }
    }
    places
}

/// Returns the accounts that hold units of a lot, meaning that they received more than they passed on.
fn recalled(lot: &pb::TracedLot, places: &Places) -> pb::RecalledLot {
    let mut held: BTreeMap<u64, (i128, u64)> = BTreeMap::new();
    for moved in &lot.moves {
        held.entry(moved.from_account_id).or_default().0 -= i128::from(moved.quantity);
        let (quantity, last_time) = held.entry(moved.to_account_id).or_default();
        (*quantity, *last_time) = (*quantity + i128::from(moved.quantity), moved.time);
    }
    let whereabouts = held.into_iter().filter_map(|(account_id, (quantity, last_time))| {
        let quantity = u64::try_from(quantity).ok().filter(|quantity| *quantity > 0)?;
        let (place, plant_id) = places.get(&account_id).copied().unwrap_or((pb::LotPlace::Receiver, 0));
        Some(pb::LotWhereabouts { account_id, place: place.into(), plant_id, quantity, last_time })
    });
    pb::RecalledLot {
        terms: Some(pb::LotTerms { asset_id: lot.asset_id, lot: lot.lot.clone(), ..Default::default() }),
        depth: lot.depth,
        by_work_order_id: lot.by_work_order_id,
        whereabouts: whereabouts.collect(),
    }
}

fn with_terms(ledger: &Ledger, mut answer: pb::GetRecallResponse) -> pb::GetRecallResponse {
    for terms in answer.lots.iter_mut().filter_map(|lot| lot.terms.as_mut()) {
        if let Some(number) = Code::new(&terms.lot) {
            *terms = lots::terms(&ledger.lot_terms(AssetId(terms.asset_id), number));
        }
    }
    answer
}
